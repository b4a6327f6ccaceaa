"""Tests that every example option in "What-if recipes" runs and affects the results."""

from __future__ import annotations

import json
import re
from itertools import groupby
from pathlib import Path

import pytest
from tests.conftest import ROOT
from tests.support.commands import journeysim
from tests.support.docs.blocks import blocks

PAGES = {"en": ROOT / "docs/how-to/what-you-can-ask.md", "zh": ROOT / "docs/zh/what-you-can-ask.md"}


def questions(language: str) -> str:
    return "".join(block.text for block in blocks(PAGES[language]) if "options" in block.marks)


def test_both_languages_have_the_same_questions() -> None:
    settings = [re.findall(r"^    (\w+):", questions(language), re.MULTILINE) for language in PAGES]
    assert settings[0] == settings[1]


def count_months_needed(option: str) -> int:
    """Return a length of run that covers an option's dates and lets its effect appear."""
    if re.search(r"2027-(0[5-9]|1)|half_life", option):
        return 12
    return 6 if re.search(r"2027-|market\.|complaints", option) else 2


def check_options_differ(text: str, language: str, months: int, tmp_path: Path) -> int:
    """Add options to a new branch, check that each changes a result, and return how many were run."""
    folder = tmp_path / "my-branch"
    assert journeysim("new", str(folder), "--market", "--lang", language).returncode == 0
    what_if = folder / "what-if.yaml"
    what_if.write_text(what_if.read_text(encoding="utf-8") + text, encoding="utf-8")
    done = journeysim(
        *("run", str(what_if), "--json", "--jobs", "1", "--replications", "1"),
        *("--set", "market.customers=600", "--set", f"market.months={months}"),
        *("--set", "market.warm_up_months=2"),
        *("--runs-dir", str(tmp_path / "run")),
    )
    assert done.returncode == 0, done.stderr
    _, *options = json.loads(done.stdout)["options"]
    for option in options:
        differs = [
            name for name, metric in option["versus_baseline"].items() if metric and metric["difference"]
        ]
        assert differs, option["name"]
    return len(options)


@pytest.mark.slow
def test_every_example_option_differs_from_the_baseline(tmp_path_factory: pytest.TempPathFactory) -> None:
    options = re.split(r"^(?=  \w)", questions("en"), flags=re.MULTILINE)[1:]
    assert len(options) > 30
    for months, group in groupby(sorted(options, key=count_months_needed), count_months_needed):
        texts = list(group)
        folder = tmp_path_factory.mktemp("recipes")
        assert check_options_differ("".join(texts), "en", months, folder) >= len(texts)


@pytest.mark.claims
def test_every_chinese_option_differs_from_the_baseline_over_a_year(tmp_path: Path) -> None:
    assert check_options_differ(questions("zh"), "zh", 12, tmp_path) > 30
