"""Kinds of days that a map tells apart, such as pay days; each has results of its own."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date

from journeysim.branch.model.day_plan import DayPlan, OpenDay, plan_day
from journeysim.journey import Journey, format_weekdays_key, group_weekdays, is_weekday_term, parse_day_terms

_DATE_PATTERN = re.compile(r"\d{4}-\d\d-\d\d.*")
_TAG_SEPARATOR = "\x1f"
"""Separates a kind from its tags; no name in a map contains a control character."""


def classify_dates(
    journey: Journey, dates: Iterable[date], *, by_arrivals: bool = True, extra_keys: Iterable[str] = ()
) -> dict[date, str]:
    """Return the kind of each open date, by the map's own word for it: ``pay day``, ``10th``, ``mon-fri``.

    Of several words that name a date the last one counts. Dates without any are of one kind with those of all
    weekdays that have the same hours, arrivals and rosters; a change on a single date makes no kind.

    Parameters
    ----------
    by_arrivals : whether weekdays also differ by their arrivals.
    extra_keys : keys for days that the map itself does not use, such as those of a usual day beside recorded ones.

    Returns
    -------
    Nothing where all dates are of one kind.
    """
    calendar, open_dates = journey.calendar, [day for day in dates if journey.hours_on(day) is not None]
    terms = dict.fromkeys(
        term for key in (*extra_keys, *journey.day_keys) for term in parse_day_terms(key, journey.days)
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
    """Return the kinds, tagged with the names of other sets of days that contain each date."""
    return {**kinds} | {day: _TAG_SEPARATOR.join((kinds.get(day, ""), *names)) for day, names in tags.items()}


def split_kind(kind: str) -> tuple[str, list[str]]:
    """Return the map's own kind of a day, which may be empty, and the names that `tag_kinds` added."""
    base_kind, *tags = kind.split(_TAG_SEPARATOR)
    return base_kind, tags


def with_kinds(days: Sequence[OpenDay], kinds: Mapping[date, str]) -> tuple[OpenDay, ...]:
    """The same days with their kinds, as `classify_dates` gives them."""
    return tuple(day._replace(kind=kinds.get(day.date, "")) for day in days)
