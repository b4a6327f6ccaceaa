"""The shifts of staff who work only on files, which do not depend on the opening hours."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from datetime import date
from functools import lru_cache
from itertools import pairwise

from journeysim.journey.calendar.days import (
    Calendar,
    OpeningHours,
    StepFunction,
    get_step_value,
    parse_day_terms,
)
from journeysim.journey.expected.closed_dates import get_actual_hours
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import RosterFile, StaffGroup, StaffMemberId
from journeysim.journey.schema.shift_work import Shift
from journeysim.tables.cell_dates import Span
from journeysim.utils.units import MINUTES_PER_DAY, ONE_DAY

MAX_CLOSED_DAYS = 31
"""Assumption: if the branch is closed for longer than this, its back office and its channels close too."""
_WHOLE_DAY = OpeningHours(((0, MINUTES_PER_DAY),), "serve")


def find_file_queues(journey: Journey) -> set[str]:
    """Return the queues in which files wait, rather than customers."""
    points = journey.touchpoints.values()
    return {point.queue for point in points if point.without_customer and point.queue is not None}


def list_groups_with_own_shifts(journey: Journey) -> tuple[str, ...]:
    """Return the staff groups that have shifts and work only on files."""
    files = find_file_queues(journey)
    return tuple(
        name
        for name, group in journey.staff.items()
        if files.issuperset(group.serves)
        and (group.shifts or (isinstance(group.count, RosterFile) and group.count.names_people))
    )


def count_days_to_reopening(journey: Journey, day: date) -> int | None:
    """Return the days from a date to the next open day, or None if that is over `MAX_CLOSED_DAYS` later."""
    later = range(1, MAX_CLOSED_DAYS + 2)
    return next((days for days in later if get_actual_hours(journey, day + days * ONE_DAY)), None)


def is_shut_down(journey: Journey, day: date) -> bool:
    """Return whether a date falls in a closure of more than `MAX_CLOSED_DAYS`."""
    earlier = (day - days * ONE_DAY for days in range(MAX_CLOSED_DAYS + 1))
    last_open = next((each for each in earlier if get_actual_hours(journey, each)), None)
    return last_open != day and (last_open is None or count_days_to_reopening(journey, last_open) is None)


def is_meant_for_closed_day(shift: Shift, calendar: Calendar, day: date) -> bool:
    """Return whether a shift names a date on which the branch is closed.

    ``every day`` and date ranges of over a week mean the open days among them, and a public holiday is a day
    off unless the shift names ``holiday`` or the date.
    """
    if not shift.is_worked_on(calendar, day):
        return False
    terms = {term for key in shift.keys for term in _iter_matching_terms(key, calendar, day)}
    if calendar.holds("holiday", day):
        return not terms.isdisjoint({"holiday", day.isoformat()})
    return not all(map(_means_open_days, terms))


def _iter_matching_terms(key: str, calendar: Calendar, day: date) -> Iterator[str]:
    """Yield the terms of a day key that match a date, replacing each day type by its definition."""
    for term in parse_day_terms(key, calendar.names):
        if term in calendar.names and term != "holiday":
            for meaning in calendar.names[term]:
                yield from _iter_matching_terms(meaning, calendar, day)
        elif calendar.holds(term, day):
            yield term


def _means_open_days(term: str) -> bool:
    first, _, last = term.partition("..")
    return (date.fromisoformat(last) - date.fromisoformat(first)).days >= 7 if last else term == "every day"


def find_workforce(journey: Journey, name: str, day: date) -> tuple[StaffGroup, OpeningHours] | None:
    """Return a staff group as it works on a date, with the hours to which its roster refers.

    On a closed day, the group has only the shifts that go on, and the result is None if there are none.
    """
    group, calendar = journey.staff[name], journey.calendar
    if hours := journey.hours_on(day):
        return (group, hours) if get_actual_hours(journey, day) else None
    if name not in list_groups_with_own_shifts(journey) or is_shut_down(journey, day):
        return None
    shifts = {
        key: shift
        for key, shift in group.shifts_on(calendar, day, None).items()
        if shift.hours is not None and is_meant_for_closed_day(shift, calendar, day)
    }
    only_shifts = {"shifts": shifts, "count": None, "people": None, "more": None}
    return (group.model_copy(update=only_shifts), _WHOLE_DAY) if shifts else None


def count_staff_outside_hours(
    journey: Journey,
    name: str,
    day: date,
    *,
    with_absent: bool = False,
    ill_on: Callable[[date], Collection[StaffMemberId]] = lambda _: (),
) -> StepFunction:
    """Return how many of a group with its own shifts are on duty before opening and after closing.

    The steps cover one calendar date from 00:00, with the end of the previous night's shifts, and are 0 from
    opening to closing. ``with_absent`` and ``ill_on`` are as in `StaffGroup.roster_on`.
    """

    def count_on_shift(date_: date) -> StepFunction:
        if (workforce := find_workforce(journey, name, date_)) is None:
            return ()
        group, hours = workforce
        return group.count_on_shift(journey.calendar, date_, hours, ill_on(date_), with_absent=with_absent)

    opened = tuple(
        (hours.open_min - earlier * MINUTES_PER_DAY, hours.close_min - earlier * MINUTES_PER_DAY)
        for earlier in (0, 1)
        if (hours := journey.hours_on(day - earlier * ONE_DAY))
    )
    return _add_shifts_outside(count_on_shift(day), count_on_shift(day - ONE_DAY), opened)


@lru_cache(maxsize=1024)
def _add_shifts_outside(
    today: StepFunction, yesterday: StepFunction, opened: tuple[Span, ...]
) -> StepFunction:
    night = [(minute - MINUTES_PER_DAY, count) for minute, count in yesterday]
    edges = {0, *(edge for span in opened for edge in span), *(minute for minute, _ in (*today, *night))}
    return tuple(
        (
            minute,
            0
            if any(opens <= minute < closes for opens, closes in opened)
            else get_step_value(today, minute) + get_step_value(night, minute),
        )
        for minute in sorted(edges)
        if 0 <= minute < MINUTES_PER_DAY
    )


def sum_over_date(steps: StepFunction) -> float:
    """Return the integral of a calendar date's step function, such as its staff minutes."""
    return sum((end - start) * value for (start, value), (end, _) in pairwise([*steps, (MINUTES_PER_DAY, 0)]))
