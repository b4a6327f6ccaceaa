"""Whether a lesson needs the NPV, for which a market is simulated for 36 months instead of its own."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from journeysim.answer.estimates.scorecard import list_changed_exits
from journeysim.catalogue.metric_table import FIGURES
from journeysim.market.projection.programme_controls import ALL_FOLLOW_UP_CALLS, FOLLOW_UP_CALLS
from journeysim.scenario.questions.parsing import read_questions
from journeysim.scenario.scenario import Scenario


def may_show_npv(scenario: Scenario) -> bool:
    """Return whether generated lessons can end with a chain that has figures from the NPV's 36 months.

    The chain is that of the verdict's option, which is not known yet, so any option counts.
    """
    # These are slow to import, and written lessons do not need them.
    from journeysim.report.figures.chain_content import works_through_service
    from journeysim.search.ranking import earns_money

    today = scenario.baseline_option
    can_have_chain = (scenario.stop_rule is not None or scenario.replications > 1) and any(
        works_through_service(today, option) and not list_changed_exits(today, option)
        for option in scenario.options
        if option.name != today.name
    )
    # The cost of a programme that ends is its total over the 36 months.
    return can_have_chain and (
        any(earns_money(each) or (each.market and each.market.programmes) for each in scenario.options)
        or any(_may_need_npv(question.figures) for question in read_questions(scenario))
    )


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
