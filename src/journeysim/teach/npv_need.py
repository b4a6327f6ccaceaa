"""Written lessons show no money, so their market need not be simulated for the NPV's 36 months."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from journeysim.catalogue.metric_table import FIGURES
from journeysim.market.projection.programme_controls import ALL_FOLLOW_UP_CALLS, FOLLOW_UP_CALLS
from journeysim.scenario.scenario import Scenario


def omit_npv(scenario: Scenario) -> Scenario:
    """Return a scenario that is simulated without an NPV, unless a stopping rule may depend on it."""
    if scenario.stop_rule is not None and _may_need_npv(scenario.stop_rule.until):
        return scenario
    return replace(scenario, has_break_even=False, _has_npv=False)


def _may_need_npv(figures: Iterable[str]) -> bool:
    """Return whether some figures may be missing from a run without an NPV."""
    return any(
        each in (FOLLOW_UP_CALLS, ALL_FOLLOW_UP_CALLS)
        or each not in FIGURES
        or "money" in (FIGURES[each].unit, FIGURES[each].link)
        for each in figures
    )
