"""The days that a run without a market simulates, unless the scenario gives ``days``."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date

from journeysim.branch.model.day_plan import is_open, list_open_days, plan_days
from journeysim.branch.model.plan import compile_map
from journeysim.journey.schema.model import Journey
from journeysim.market.money import NPV_MONTHS
from journeysim.market.settings import MONTHS_PER_YEAR, add_months, count_whole_months
from journeysim.market.timing import list_dates, list_own_dates
from journeysim.scenario.calendar.named_days import has_alike_weeks, list_dated_terms
from journeysim.scenario.scenario import Option

_LAST_DAYS = 28
"""A roster has run out if it leaves a queue unstaffed on this many open days at the end of the year."""
_MAX_WEEKS, _MIN_MONTHS = 8, 7
"""The longest plan that reaches a map's monthly days, and the months in which such a day must be open."""
_DAYS_AHEAD = 366


def list_default_dates(
    options: Sequence[Option], baseline: Option, start: date, closed: Collection[date]
) -> list[date]:
    """Return the dates of the one to three years that reach every date which an option names.

    The list is empty if four weeks are exact, or if a log or a roster describes only some weeks.
    """
    if baseline.journey.arrivals.recorded or roster_runs_out(baseline.journey, start):
        return []
    named = set[date]().union(*(list_own_dates(each.journey, baseline.journey) for each in options))
    last = max((day for day in named if start <= day < add_months(start, NPV_MONTHS)), default=start)
    years = count_whole_months(start, last) // MONTHS_PER_YEAR + 1
    dates = list_dates(start, add_months(start, years * MONTHS_PER_YEAR))
    is_exact = all(
        has_alike_weeks(each.journey, dates, closed) and not carries_over(each.journey) for each in options
    )
    return [] if is_exact else [day for day in dates if day not in closed]


def carries_over(journey: Journey) -> bool:
    """Return whether a case can outlast its day, so that one week depends on those before it."""
    return bool(compile_map(journey).follow_ups)


def roster_runs_out(journey: Journey, start: date) -> bool:
    """Return whether a queue has staff early in a year but not at its end, as with a month's roster."""
    if not (journey.has_files_by_day or list_dated_terms(journey)):
        return False
    year = [day for day in list_dates(start, add_months(start, MONTHS_PER_YEAR)) if is_open(journey, day)]
    first, last = (_list_staffed_queues(journey, days) for days in (year[:_LAST_DAYS], year[-_LAST_DAYS:]))
    return not first <= last


def _list_staffed_queues(journey: Journey, days: Sequence[date]) -> set[str]:
    queues = set[str]()
    for plan in filter(None, plan_days(journey, days)):
        for group, ticks in zip(journey.staff.values(), plan.rostered_ticks, strict=True):
            if ticks:
                queues.update(group.serves)
    return queues


def count_days_to_monthly_days(baseline: Option, start_date: date, closed: Collection[date]) -> int:
    """Return the open days in the whole weeks, at most 8, that reach each monthly day of the baseline."""
    journey, end = baseline.journey, 0
    terms = {term for _place, term in list_dated_terms(journey)}
    if not terms or journey.arrivals.recorded:
        return 0
    year = [
        day for day in list_open_days(journey, start_date, _DAYS_AHEAD, closed) if day.number < _DAYS_AHEAD
    ]
    for term in terms:
        days = [day for day in year if journey.calendar.holds(term, day.date)]
        is_monthly = len({day.date.month for day in days}) >= _MIN_MONTHS
        if is_monthly and days[0].number < 7 * _MAX_WEEKS:
            end = max(end, 7 * (days[0].number // 7 + 1))
    return sum(day.number < end for day in year)
