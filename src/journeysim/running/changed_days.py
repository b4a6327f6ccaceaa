"""The days on which an option differs from the baseline, if it differs on some days only.

A mean over all days dilutes such a change, so every option is also measured on these days alone, in the scope
``changed_days``.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from journeysim.branch.model.day_plan import plan_day
from journeysim.journey.calendar.days import parse_day_terms
from journeysim.journey.schema.model import Journey
from journeysim.market.settings import DateRange
from journeysim.scenario.calendar.option_calendar import collect_open_dates, find_calendar
from journeysim.scenario.scenario import Option, Scenario

_MAX_CHANGED_SHARE = 2 / 3
"""If an option changes more than this share of the open days, the mean over all days is adequate."""
_MAX_DAY_SETS = 12
"""The maximum number of distinct sets of days. Each set adds a result row for every metric and option."""
_DATE_RANGE = re.compile(r"(\d{4}-\d\d-\d\d)\.\.(\d{4}-\d\d-\d\d)")


@dataclass(frozen=True)
class ChangedDays:
    """The simulated days on which a what-if option differs from the baseline.

    On these days it changes hours, arrivals or rosters, or is in effect.
    """

    name: str  # in the map's notation, such as ``1st``, ``fri`` or ``2027-03-04..2027-04-02``
    dates: frozenset[date]


def find_changed_days(scenario: Scenario) -> dict[str, ChangedDays]:
    """Return the dates affected by each what-if option that applies only on some days."""
    baseline = scenario.baseline_option
    known: dict[frozenset[date], ChangedDays] = {}
    by_option = {}
    for option in scenario.options:
        if option is baseline or option.processes != baseline.processes:
            continue
        calendar = find_calendar(option, baseline)
        shared, dates = calendar.shared_dates, calendar.changed_dates
        if not 0 < len(dates) <= _MAX_CHANGED_SHARE * len(shared):
            continue
        if dates not in known and len(known) < _MAX_DAY_SETS:
            known[dates] = ChangedDays(name_dates(dates, shared, option.journey), dates)
        if dates in known:
            by_option[option.name] = known[dates]
    return by_option


def clip_set_name(name: str, scenario: Scenario) -> str:
    """Return the name of a set of days for display, with its date ranges cut to the simulated dates."""
    if not _DATE_RANGE.search(name):
        return name
    dates = collect_open_dates(scenario.baseline_option)

    def clip(match: re.Match[str]) -> str:
        first = max(match[1], str(min(dates)))
        last = min(match[2], str(max(dates)))
        return first if first == last else f"{first}..{last}"

    return _DATE_RANGE.sub(clip, name)


def find_option_with_pooled_days(scenario: Scenario) -> Option | None:
    """Return an option that makes days differ which are alike in the baseline and share their results."""
    baseline, changed = scenario.baseline_option, find_changed_days(scenario)
    pooled = (each for each in scenario.options if _has_pooled_days(each, baseline, changed.get(each.name)))
    return next(pooled, None)


def _has_pooled_days(option: Option, baseline: Option, changed: ChangedDays | None) -> bool:
    dates = {day.date for day in baseline.days} & {day.date for day in option.days}
    periods = list_own_periods(option, baseline)
    acting = {day for day in dates if not periods or any(day in period for period in periods)}
    for before, after in _pair_maps(option, baseline):
        pools = {day: (plan_day(before, day), bool(changed and day in changed.dates)) for day in dates}
        kinds = {(pool, day in acting and plan_day(after, day)) for day, pool in pools.items()}
        if len(kinds) > len(set(pools.values())):
            return True
    return False


def group_set_names_by_date(changed: Mapping[str, ChangedDays]) -> dict[date, tuple[str, ...]]:
    """Map each date to the labels of all proposed changes that apply on it.

    Each label names the set of days that an option changes.
    """
    names: dict[date, tuple[str, ...]] = {}
    for days in dict.fromkeys(changed.values()):
        for day in sorted(days.dates):
            names[day] = (*names.get(day, ()), days.name)
    return names


def list_own_periods(option: Option, baseline: Option) -> list[DateRange]:
    """Return the periods of an option's branches that the baseline does not share."""
    return [
        branch.period
        for baseline_branch, branch in option.branches_beside(baseline)
        if branch.period is not None and branch.period != baseline_branch.period
    ]


def _pair_maps(option: Option, baseline: Option) -> list[tuple[Journey, Journey]]:
    """Return the baseline's and the option's map of each branch that the option changes."""
    maps = [(before.journey, after.journey) for before, after in option.branches_beside(baseline)]
    pairs = maps or [(baseline.journey, option.journey)]
    return [(before, after) for before, after in pairs if before is not after]


def name_dates(dates: frozenset[date], among: Sequence[date], journey: Journey) -> str:
    """Return a short label for a set of dates.

    The label uses the map's day keys if they match exactly, and otherwise a date range.
    """
    terms, covered = [], set[date]()
    for term in (term for key in journey.day_keys for term in parse_day_terms(key, journey.day_types)):
        selected = {day for day in among if journey.calendar.holds(term, day)}
        if selected <= dates and not selected <= covered:
            terms.append(term)
            covered |= selected
    if covered == dates:
        return ", ".join(terms)
    first = min(dates)
    last = max(dates)
    span = str(first) if first == last else f"{first}..{last}"
    between = sum(first <= day <= last for day in among)
    return span if between == len(dates) else f"{span} ({len(dates)}/{between})"
