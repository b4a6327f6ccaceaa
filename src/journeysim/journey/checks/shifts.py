"""Warnings about shifts that are not worked as they are written, and about files that nobody works on."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import date

from journeysim.errors import format_inline_value
from journeysim.journey.calendar.days import format_span, is_weekday_term, parse_day_terms
from journeysim.journey.checks.day_texts import describe_dates, describe_weekdays, format_weekdays_key
from journeysim.journey.checks.duties import list_duties
from journeysim.journey.expected.own_shifts import (
    find_file_queues,
    is_meant_for_closed_day,
    list_groups_with_own_shifts,
)
from journeysim.journey.schema.contract_weeks import MIN_USED_SHARE, compute_due_min, count_places
from journeysim.journey.schema.hints.problems import MapChecker
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import RosterFile
from journeysim.journey.schema.shift_work import Employee, Shift, build_contract_shifts, to_day_keys
from journeysim.journey.yaml.document import Loc
from journeysim.language import gettext_noop, lazy_format
from journeysim.utils.units import DAYS_PER_WEEK, MINUTES_PER_DAY, ONE_DAY

LOST_SHIFT_MESSAGE = gettext_noop("this shift is not worked on {}, when the branch is closed")
_OWN_SHIFTS_HINT = gettext_noop(
    "time outside them is not worked and earns no hourly wage, except in a group that works only on files"
)


def warn_of_cut_shifts(checker: MapChecker) -> None:
    """Warn about each shift of which a part is lost because the branch is closed."""
    journey, calendar = checker.journey, checker.journey.calendar
    own = list_groups_with_own_shifts(journey)
    dates = calendar.sample(journey.day_keys)
    opened = {day.weekday() for day in calendar.open_weekdays}
    closed = [day for day in calendar.example_week if day.weekday() not in opened]
    for group_name, group in journey.staff.items():
        for name, shift in (group.shifts or {}).items():
            loc: Loc = ("staff", group_name, "shifts", name)
            is_own = group_name in own and shift.hours is not None
            if is_own and closed and any("every day" in parse_day_terms(key) for key in shift.keys):
                weekdays = format_weekdays_key([day.weekday() for day in calendar.open_weekdays])
                problem = gettext_noop("every day means every day on which the branch is open")
                hint = lazy_format("write {} for these days, or mon-sun for the whole week", weekdays)
                checker.warn((*loc, "on"), problem, hint=hint)
            if not is_own:
                _warn_if_cut(
                    checker, loc, [(day, shift) for day in dates if shift.is_worked_on(calendar, day)]
                )
                named = (day for day in closed if is_meant_for_closed_day(shift, calendar, day))
                lost = [day.weekday() for day in named if not _is_cut(journey, day, shift)]
                _warn_if_lost(checker, loc, lost, works_on_files=group_name in own)
        table = group.count.table if isinstance(group.count, RosterFile) else None
        # On recorded days, staff really did arrive early or stay late.
        if table is not None and group_name not in own and journey.arrivals.recorded is None:
            listed = [
                (day, shift) for day, shifts in (table.shifts or {}).items() for shift in shifts.values()
            ]
            _warn_if_cut(checker, ("staff", group_name, "count"), listed)


def _warn_if_lost(checker: MapChecker, loc: Loc, weekdays: list[int], *, works_on_files: bool) -> None:
    if weekdays:
        checker.warn(
            (*loc, "on"),
            lazy_format(LOST_SHIFT_MESSAGE, describe_weekdays(weekdays)),
            hint=gettext_noop("give the shift its own hours, such as hours: 09:00-13:00")
            if works_on_files
            else gettext_noop(
                "add the day under hours; only a group that works only on files can work while the branch "
                "is closed"
            ),
        )


def _warn_if_cut(checker: MapChecker, loc: Loc, worked: Iterable[tuple[date, Shift]]) -> None:
    """Warn once if any of the shifts on the given dates reaches beyond the opening hours."""
    journey = checker.journey
    if cut := [(day, shift) for day, shift in worked if _is_cut(journey, day, shift)]:
        (day, shift), dates = cut[0], [day for day, _ in cut]
        hours, is_in_file = journey.hours_on(day) or journey.hours_on(day + ONE_DAY), loc[-1] == "count"
        assert hours is not None
        assert shift.hours is not None
        found = format_span(shift.hours)
        days = str(day) if is_in_file else describe_dates(journey, dates)
        checker.warn(
            loc if is_in_file else (*loc, "hours"),
            lazy_format(
                "this shift is cut to the opening hours ({})", ", ".join(map(format_span, hours.spans))
            ),
            lazy_format("{load} on {days}", load=found, days=days) if days else found,
            _OWN_SHIFTS_HINT,
        )


def _is_cut(journey: Journey, day: date, shift: Shift) -> bool:
    """Return whether a shift has time before opening or after closing, unless it is on a closed day."""
    if shift.hours is None:
        return False
    if (hours := journey.hours_on(day)) is None:  # a night shift can reach into the next day's hours
        following = journey.hours_on(day + ONE_DAY)
        return following is not None and shift.hours[1] > following.open_min + MINUTES_PER_DAY
    start, end = shift.times(hours)
    for opens, closes in _iter_adjacent_hours(journey, day):
        start = closes if opens <= start < closes else start
    return start < end


def _iter_adjacent_hours(journey: Journey, day: date) -> Iterator[tuple[int, int]]:
    for number in (-1, 0, 1):
        if hours := journey.hours_on(day + number * ONE_DAY):
            yield hours.open_min + number * MINUTES_PER_DAY, hours.close_min + number * MINUTES_PER_DAY


UNUSED_CONTRACTS = gettext_noop(
    "these contracts are paid in full, but their hours do not all fit into the opening hours"
)


def warn_of_unused_contracts(checker: MapChecker) -> None:
    """Warn about each group with contracted hours that the opening hours of a usual week cannot use.

    A usual week is one in which none of the map's dates falls, unless the map describes no other open days.
    """
    journey = checker.journey
    own = list_groups_with_own_shifts(journey)
    for group_name, group in journey.staff.items():
        spread = group.list_on_contract(journey.calendar, journey.calendar.example_week[0])
        unused = [
            f"{name} {hours:g}"
            for name, employee in (group.people or {}).items()
            if (hours := _compute_unusable_hours(journey, employee, is_spread=name in spread)) > 0
        ]
        if unused and (spread or group_name not in own):
            people = (group.people or {}).values()
            is_week_short = any(
                _compute_unusable_hours(journey, each, is_spread=False) > 0 for each in people
            )
            checker.warn(
                ("staff", group_name, "people"),
                UNUSED_CONTRACTS,
                lazy_format("unused hours a week: {}", ", ".join(unused)),
                gettext_noop("to use them, open for longer or plan shifts; to pay less, lower the contracts")
                if is_week_short
                else gettext_noop(
                    "contracts are spread evenly over the days, and some days are too short: plan shifts"
                ),
            )


def _compute_unusable_hours(journey: Journey, employee: Employee, *, is_spread: bool) -> float:
    """Return the hours of a contract that fit into no day or, if they are spread evenly, not into theirs."""
    calendar, contract_min = journey.calendar, 60 * employee.hours
    days = [day for day in calendar.open_weekdays if employee.can_work_on(calendar, day)]
    if not days and not all(map(is_weekday_term, parse_day_terms(", ".join(to_day_keys(employee.on))))):
        return 0.0  # an employee who works on certain dates has no usual week
    daily_min = contract_min / len(days) if is_spread and days else contract_min
    usable_min = sum(
        min(daily_min, employee.compute_workable_min(calendar, day, hours))
        for day in days
        if (hours := journey.hours_on(day))
    )
    return round((contract_min - usable_min) / 60, 2)


IDLE_CONTRACTS = gettext_noop(
    "these employees fill the shifts without names, and are paid for many more hours than those have"
)


def warn_of_idle_contracts(checker: MapChecker) -> None:
    """Warn about each group whose shifts without names leave those who fill them mostly idle."""
    journey = checker.journey
    for group in journey.staff:
        if idle := find_idle_employees(journey, group):
            hint = lazy_format(
                "to let the contracts give the roster, remove shifts and add any help under people; "
                "to plan the whole roster, give each of them a shift too, as in {}",
                _write_own_shift(journey, idle[0]),
            )
            checker.warn(("staff", group, "shifts"), IDLE_CONTRACTS, ", ".join(idle), hint)


def find_idle_employees(journey: Journey, group: str) -> list[str]:
    """Return a group's employees who fill a few short shifts without names, while others have no place."""
    staff, calendar = journey.staff[group], journey.calendar
    if not staff.people or not staff.shifts or staff.count is not None:
        return []
    shifts = (shift for each in journey.staff.values() for shift in (each.shifts or {}).values())
    named = {name for shift in shifts for name in shift.names}
    others = {name: each for name, each in staff.people.items() if name not in named}
    mondays = sorted({day - day.weekday() * ONE_DAY for day in journey.open_dates}) if others else []
    for monday in mondays:
        if staff.is_planned(calendar, monday) and (
            idle := _find_idle_in_week(journey, group, others, monday)
        ):
            return idle
    return []


def _find_idle_in_week(
    journey: Journey, group: str, others: Mapping[str, Employee], monday: date
) -> list[str]:
    """Return `find_idle_employees` for one planned week, given the employees whom no shift names."""
    staff, calendar = journey.staff[group], journey.calendar
    on_contract = staff.list_on_contract(calendar, monday)
    week = [monday + number * ONE_DAY for number in range(DAYS_PER_WEEK)]
    due = {
        name: compute_due_min(calendar, each, [day for day in week if not staff.is_away(name, calendar, day)])
        for name, each in others.items()
        if name not in on_contract
    }
    due = {name: minutes for name, minutes in due.items() if minutes}
    places, worked_min = count_places(calendar, list((staff.shifts or {}).values()), week)
    is_short = bool(on_contract) or len(due) > places
    is_idle = bool(due) and sum(due.values()) - worked_min > (1 - MIN_USED_SHARE) * min(due.values())
    return list(due) if is_short and is_idle else []


def _write_own_shift(journey: Journey, name: str) -> str:
    """Return the line for an employee's first shift of the week, as their contract would give it."""
    calendar, people = journey.calendar, {name: journey.people[name]}
    shifts = {
        day.weekday(): shift
        for day, hours in journey.hours_of(calendar.open_weekdays).items()
        for shift in build_contract_shifts(people, calendar, day, hours).values()
    }
    written: dict[str, object] = {"people": [name], "on": list(to_day_keys(people[name].on))}
    if shifts:  # unless the employee works only on certain dates
        first = shifts[min(shifts)]
        written = first.written | {
            "on": format_weekdays_key(sorted(day for day in shifts if shifts[day] == first))
        }
    return f"{name}: {format_inline_value(written)}"


def warn_of_untouched_files(checker: MapChecker) -> None:
    """Warn about each queue of files for which nobody is ever on duty."""
    journey = checker.journey
    for queue in filter(find_file_queues(journey).__contains__, journey.queues):
        groups = journey.groups_serving([queue])
        dates = journey.calendar.sample(journey.day_keys)
        if not any(list_duties(journey, group, day) for day in dates for group in groups):
            problem = gettext_noop("nobody is ever on duty for these files, so they are never finished")
            hint = gettext_noop("give a group that serves this queue a count or a shift")
            checker.warn(("queues", queue), problem, hint=hint)
