"""Tests that every example option in "What-if recipes" runs and affects the results."""

from __future__ import annotations

import json
import re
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


@pytest.mark.slow
@pytest.mark.usefixtures("without_long_horizon")
@pytest.mark.parametrize("language", ["en", pytest.param("zh", marks=pytest.mark.claims)])
def test_every_example_option_differs_from_the_baseline(language: str, tmp_path: Path) -> None:
    folder = tmp_path / "my-branch"
    assert journeysim("new", str(folder), "--market", "--lang", language).returncode == 0
    what_if = folder / "what-if.yaml"
    what_if.write_text(what_if.read_text(encoding="utf-8") + questions(language), encoding="utf-8")
    done = journeysim(
        *("run", str(what_if), "--json", "--jobs", "1", "--replications", "1"),
        *("--set", "market.customers=600", "--runs-dir", str(tmp_path / "run")),
    )
    assert done.returncode == 0, done.stderr
    _, *options = json.loads(done.stdout)["options"]
    assert len(options) > 30
    for option in options:
        differs = [
            name for name, metric in option["versus_baseline"].items() if metric and metric["difference"]
        ]
        assert differs, option["name"]
