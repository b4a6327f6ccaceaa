"""Classification of dates into day types, such as pay days, for which results are reported separately."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date

from journeysim.branch.model.day_plan import DayPlan, OpenDay, plan_day
from journeysim.journey.calendar.days import is_weekday_term, parse_day_terms
from journeysim.journey.checks.day_texts import format_weekdays_key, group_weekdays
from journeysim.journey.schema.model import Journey

_DATE_PATTERN = re.compile(r"\d{4}-\d\d-\d\d.*")
_TAG_SEPARATOR = "\x1f"
"""Separator between a day type and its tags. Names in a map never contain control characters."""


def classify_dates(
    journey: Journey, dates: Iterable[date], *, by_arrivals: bool = True, extra_keys: Iterable[str] = ()
) -> dict[date, str]:
    """Return the day type of each open date, such as ``pay day``, ``10th`` or ``mon-fri``.

    The types use the map's own terms, and the last matching term wins. Other dates are grouped by weekdays
    that have the same hours, arrivals and rosters. A change on a single date does not create a type.

    Parameters
    ----------
    by_arrivals : whether weekdays with different arrival rates are different types.
    extra_keys : day keys that the map itself does not use, such as those of a typical day that is compared
        with recorded days.

    Returns
    -------
    The type of each date, or an empty dictionary if all dates are of the same type.
    """
    calendar, open_dates = journey.calendar, [day for day in dates if journey.hours_on(day) is not None]
    terms = dict.fromkeys(
        term for key in (*extra_keys, *journey.day_keys) for term in parse_day_terms(key, journey.day_types)
    )
    single = [term for term in terms if _DATE_PATTERN.fullmatch(term)]
    words = [term for term in terms if term not in single and not is_weekday_term(term)]
    kinds: dict[date, str] = {}
    weekday_plans: dict[int, DayPlan | None] = dict.fromkeys(day.weekday() for day in open_dates)
    for day in open_dates:
        word = next((term for term in reversed(words) if calendar.holds(term, day)), None)
        if word is not None:
            kinds[day] = word
        elif weekday_plans[day.weekday()] is None and not any(calendar.holds(term, day) for term in single):
            plan = plan_day(journey, day)
            if plan is not None and not by_arrivals:
                plan = replace(plan, rate_ticks=(), rates=())
            weekday_plans[day.weekday()] = plan
    names = {
        weekday: format_weekdays_key(group)
        for group in group_weekdays(weekday_plans).values()
        for weekday in group
    }
    kinds = {day: kinds.get(day, names[day.weekday()]) for day in open_dates}
    return kinds if len(set(kinds.values())) > 1 else {}


def tag_kinds(kinds: Mapping[date, str], tags: Mapping[date, Sequence[str]]) -> dict[date, str]:
    """Append extra labels to each date's category, such as pay day."""
    return {**kinds} | {day: _TAG_SEPARATOR.join((kinds.get(day, ""), *names)) for day, names in tags.items()}


def split_kind(kind: str) -> tuple[str, list[str]]:
    """Split a day's description into its main category, such as pay day, and extra labels.

    The main category can be empty.
    """
    base_kind, *tags = kind.split(_TAG_SEPARATOR)
    return base_kind, tags


def with_kinds(days: Sequence[OpenDay], kinds: Mapping[date, str]) -> tuple[OpenDay, ...]:
    """Return the given open days, each labelled with its day type, such as pay day.

    The day types come from `classify_dates`.
    """
    return tuple(day._replace(kind=kinds.get(day.date, "")) for day in days)
