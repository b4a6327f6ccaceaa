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
SMALL_MARKET = [
    *("--set", "market.customers=600", "--set", "market.months=12"),
    *("--set", "market.warm_up_months=2"),
]
FEWER_VISITS = ["--set", "arrivals.volume_factor=0.2"]


def questions(language: str) -> str:
    return "".join(block.text for block in blocks(PAGES[language]) if "options" in block.marks)


def test_both_languages_have_the_same_questions() -> None:
    settings = [re.findall(r"^    (\w+):", questions(language), re.MULTILINE) for language in PAGES]
    assert settings[0] == settings[1]


def needs_market(option: str) -> bool:
    """Return whether an option has no effect on a branch's ordinary weeks."""
    keys = r"2027-|market\.|complaints|margin_per_year|sales_factor"
    return "set:" not in option or bool(re.search(keys, option))


def check_options_differ(text: str, language: str, tmp_path: Path, settings: list[str]) -> int:
    """Add options to a new branch, check that each changes a result, and return how many were run."""
    folder = tmp_path / "my-branch"
    flags = [] if "--days" in settings else ["--market"]
    assert journeysim("new", str(folder), *flags, "--lang", language).returncode == 0
    what_if = folder / "what-if.yaml"
    what_if.write_text(what_if.read_text(encoding="utf-8") + text, encoding="utf-8")
    done = journeysim(
        *("run", str(what_if), "--json", "--jobs", "1", "--replications", "1"),
        *settings,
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
    for in_market, group in groupby(sorted(options, key=needs_market), needs_market):
        texts = list(group)
        folder = tmp_path_factory.mktemp("recipes")
        settings = [*SMALL_MARKET, *FEWER_VISITS] if in_market else ["--days", "20"]
        assert check_options_differ("".join(texts), "en", folder, settings) >= len(texts)


@pytest.mark.claims
def test_every_chinese_option_differs_from_the_baseline_over_a_year(tmp_path: Path) -> None:
    assert check_options_differ(questions("zh"), "zh", tmp_path, SMALL_MARKET) > 30
