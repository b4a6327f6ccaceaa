"""Which employees a week's planned shifts have no place for, so that they work their contract hours."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, timedelta

from journeysim.journey.calendar.days import Calendar
from journeysim.journey.schema.shift_work import Employee, Shift
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import DAYS_PER_WEEK

MIN_USED_SHARE = 0.5
"""Assumption: part-timers share a place without a name if it still has this much of their hours."""

DaysByName = Mapping[str, list[str]]
"""The day keys of each employee."""


@cache_by_identity(maxsize=4096, by_value=["monday"])
def list_unplanned_people(
    calendar: Calendar,
    people: Mapping[str, Employee],
    shifts: Mapping[str, Shift] | None,
    lent: DaysByName,
    leave: DaysByName,
    monday: date,
) -> tuple[str, ...]:
    """Return the employees for whom a week's shifts have no place. A shift's ``except`` is time off.

    Those whom no shift names fill the places without names, the longest contracts first.
    """
    week = [monday + timedelta(days=number) for number in range(DAYS_PER_WEEK)]
    own = list((shifts or {}).values())
    named = {name for shift in own if _list_days(calendar, shift.keys, week) for name in shift.names}
    others = [name for name in people if name not in named]
    others = [name for name in others if not _list_days(calendar, lent.get(name, ()), week)]
    places, free_min = count_places(calendar, own, week)
    if not places:
        return tuple(others)
    unplanned = []
    for name in sorted(others, key=lambda name: -people[name].hours):
        away = _list_days(calendar, leave.get(name, ()), week)
        due_min = compute_due_min(calendar, people[name], [day for day in week if day not in away])
        if not due_min:
            continue
        if places > 0 or free_min >= MIN_USED_SHARE * due_min:
            places -= 1
            free_min -= due_min
        else:
            unplanned.append(name)
    return tuple(name for name in others if name in unplanned)


def _list_days(calendar: Calendar, keys: Iterable[str], week: Sequence[date]) -> set[date]:
    return {day for key in keys for day in week if calendar.holds(key, day)}


def count_places(calendar: Calendar, shifts: Sequence[Shift], week: Sequence[date]) -> tuple[int, float]:
    """Return the most places without names on any day of a week, and the minutes of work in all of them."""
    most, total_min = 0, 0.0
    for day in week:
        if (hours := calendar.get_written_hours(day)) is None:
            continue
        unnamed = [shift for shift in shifts if not shift.names and shift.is_worked_on(calendar, day)]
        most = max(most, sum(shift.size for shift in unnamed))
        total_min += sum(shift.size * shift.compute_working_min(hours) for shift in unnamed)
    return most, total_min


def compute_due_min(calendar: Calendar, employee: Employee, days: Sequence[date]) -> float:
    """Return the part of a week's contract that falls on some of its dates."""
    usual = sum(employee.can_work_on(calendar, day) for day in calendar.open_weekdays)
    possible = sum(employee.can_work_on(calendar, day) for day in filter(calendar.get_written_hours, days))
    return 60 * employee.hours * possible / max(usual, possible, 1)
