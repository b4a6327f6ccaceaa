"""Tests that the examples in the scenario reference behave as described."""

from __future__ import annotations

import re
from datetime import date

import pytest
from tests.conftest import ROOT

from journeysim.catalogue.metric_table import FIGURES
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.scenario import Scenario

PAGE = (ROOT / "docs" / "reference" / "scenario.md").read_text(encoding="utf-8")
BLOCKS = {
    text.split("\n", 1)[0].removeprefix("scenario: "): text
    for text in re.findall(r"```yaml\n(.*?)```", PAGE, re.DOTALL)
}


def block(name: str) -> Scenario:
    return parse_scenario(BLOCKS[name], f"{name}.yaml", ROOT / "scenarios")


def test_every_metric_is_documented() -> None:
    page = (ROOT / "docs/reference/metrics.md").read_text(encoding="utf-8")
    listed = re.findall(r"^- `(\w+)`: ", page, re.MULTILINE)
    assert sorted(listed) == sorted(FIGURES)


@pytest.mark.slow
def test_option_example() -> None:
    options = block("One more teller").options
    assert [option.name for option in options] == ["Today", "Five tellers", "2 machines", "4 machines"]
    assert {option.journey.arrivals.volume_factor for option in options} == {1.1}


def test_market_example() -> None:
    assert block("What is it worth?").baseline_option.market.people == 30_000
    assert "30,000 people" in PAGE


@pytest.mark.slow
def test_branches_are_changed_together_or_singly() -> None:
    counts = [
        [
            branch.journey.roster_on("tellers", date(2027, 1, 4))[0][1]
            for branch in option.market.banks[0].branches
        ]
        for option in block("Three branches").options
    ]
    assert counts == [[4, 4, 4], [4, 5, 5], [4, 4, 5]]


@pytest.mark.slow
def test_period_and_contrast_example() -> None:
    bad = block("A bad month")
    assert [option.passes for option in bad.options] == [False, True, False, True]
    (echo,) = bad.contrasts
    assert (echo.of, echo.less) == (("Bad", "Today"), ("Both", "Silent"))


def test_linked_files_exist() -> None:
    for name in re.findall(r"\]\(([^)#]+)", PAGE):
        assert (ROOT / "docs/reference" / name).exists(), name
