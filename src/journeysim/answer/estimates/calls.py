"""The count of follow-up calls that compares a run's options, and the time that it covers."""

from __future__ import annotations

from dataclasses import replace

from journeysim.answer.estimates.comparison import OptionComparer
from journeysim.answer.estimates.results import OptionResult
from journeysim.market.projection.programme_controls import ALL_FOLLOW_UP_CALLS, FOLLOW_UP_CALLS
from journeysim.scenario.calendar.period import Period, find_npv_period


def name_call_metric(card: OptionComparer) -> str:
    """Return the metric of yearly calls or, if any option's calls begin late or end, that of all calls."""
    recur = all(_has_metric(each, FOLLOW_UP_CALLS) for each in _list_callers(card))
    return FOLLOW_UP_CALLS if recur else ALL_FOLLOW_UP_CALLS


def find_call_period(card: OptionComparer) -> Period:
    """Return the period of `ALL_FOLLOW_UP_CALLS`, which is "once" if all the calls end."""
    market = card.run.scenario.baseline_option.market
    assert market is not None
    period = find_npv_period(market)
    all_end = all(card.get_calendar(each).programmes_end for each in _list_callers(card))
    return replace(period, kind="once") if all_end else period


def _list_callers(card: OptionComparer) -> list[OptionResult]:
    return [each for each in card.options if _has_metric(each, ALL_FOLLOW_UP_CALLS)]


def _has_metric(option: OptionResult, metric: str) -> bool:
    return metric in option.metrics and option.metrics[metric].n > 0
