"""Tests that the examples in the scenario reference behave as described."""

from __future__ import annotations

import re
from datetime import date

from tests.conftest import ROOT

from journeysim.metric_table import list_metric_names, to_current_metric
from journeysim.scenario.scenario import Scenario
from journeysim.scenario.scenario_loader import parse_scenario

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
    assert sorted(listed) == sorted(map(to_current_metric, list_metric_names(in_market=True)))


def test_option_examples() -> None:
    assert [option.name for option in block("As it is").options] == ["Today"]
    named = block("One more teller")
    assert [option.name for option in named.options] == ["Today", "Fifth teller at lunch", "No machines"]
    assert {option.journey.arrivals.scale for option in named.options} == {1.1}
    assert "machines" not in named.options[2].journey.staff
    assert "5 tellers and 3 machines" in [option.name for option in block("How many").options]
    assert len(block("How many").options) == 5
    assert block("One more remedy").options[0].name == "Three machines"
    assert block("One more remedy").options[-1].name == "Five machines"


def test_market_examples() -> None:
    worth = [option.market for option in block("What is it worth?").options]
    assert worth[0] is not None
    assert worth[0].people == 30_000
    assert [bank.opens for market in worth if market for bank in market.banks[3:]] == [3, 3, None]
    usual = block("A bad month").baseline_option.market
    assert usual is not None
    assert [bank.share for bank in usual.banks[1:]] == [0.4, 0.25]
    both = block("Two branches")
    assert [option.branches for option in both.options] == [2, 2]
    counts = [
        [
            branch.journey.roster_on("tellers", date(2027, 1, 4))[0][1]
            for branch in option.market.banks[0].branches
        ]
        for option in both.options
        if option.market
    ]
    assert counts[1][0] == counts[0][0]
    assert counts[1][1] == 5


def test_period_and_contrast_example() -> None:
    bad = block("A bad month")
    assert [option.passes for option in bad.options] == [False, True, False, True]
    (echo,) = bad.contrasts
    assert (echo.of, echo.less) == (("Bad month", "Today"), ("Bad and silent", "Silent"))


def test_linked_files_exist() -> None:
    for name in re.findall(r"\]\(([^)#]+)", PAGE):
        assert (ROOT / "docs/reference" / name).exists(), name
