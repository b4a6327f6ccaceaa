"""An option's roster as a table for the report, and as one that a map can read."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, timedelta
from itertools import pairwise

import polars as pl

from journeysim.answer.run_result import Run
from journeysim.journey.calendar.days import StepFunction, get_step_value, is_weekday_term
from journeysim.journey.checks.day_texts import format_days_heading
from journeysim.journey.checks.duties import DailyWork, Duties, Duty, add_closed_workdays, find_typical_duties
from journeysim.journey.expected.own_shifts import count_staff_outside_hours, list_groups_with_own_shifts
from journeysim.language import (
    _,
    join_names,
    translate_lazy,
)
from journeysim.roster.week import RosterWeek, build_roster_week, format_roster_day
from journeysim.scenario.scenario import Option
from journeysim.utils.units import MINUTES_PER_DAY, format_end_time, format_time

_ROSTER_DAYS = 28
"""Number of days at the start of a run from which the typical roster is derived."""


@dataclass(frozen=True)
class WallRoster:
    """The roster table on the first page of the report."""

    title: str
    days: tuple[str, ...]  # column headings
    # One row per staff group or named employee, with the text lines for each column.
    rows: tuple[tuple[str, tuple[tuple[str, ...], ...]], ...]
    dates: tuple[date, ...] = ()  # of the columns, unless they stand for typical days


def build_wall_roster(run: Run, recommended: str | None) -> WallRoster | None:
    """Build the staff roster table of the recommended what-if option.

    Without a recommended option, the table shows the only alternative to the baseline.

    The result is None if there is no such option, if it has several branches, or if its roster is the same as
    the baseline's.

    Parameters
    ----------
    recommended : name of the recommended option, or None.
    """
    scenario = run.scenario
    others = [option for option in scenario.options if option.name != scenario.baseline]
    chosen = [option for option in others if option.name == recommended]
    if not chosen and len(others) == 1:
        chosen = others
    if not chosen or chosen[0].branches > 1:
        return None
    week = _find_typical_duties(chosen[0])
    if week == _find_typical_duties(scenario.baseline_option):
        return None
    title = _("Roster: {option}").format(option=chosen[0].name)
    if chosen[0].journey.people:
        return _build_named_roster(title, build_roster_week(chosen[0].journey, _find_shown_week(chosen[0])))
    rows = [
        (name, tuple(tuple(_format_duty(duty) for duty in duties[name]) for duties in week.values()))
        for name in next(iter(week.values()), {})
    ]
    days = tuple(
        format_days_heading(key)
        if all(map(is_weekday_term, key.split(", ")))
        else _("{day}: additional staff").format(day=format_days_heading(key))
        for key in week
    )
    return WallRoster(title, days, tuple(row for row in rows if any(row[1])))


def _find_shown_week(option: Option) -> date:
    """Return the first simulated day or, in a year that begins on any weekday, the first Monday."""
    first = option.days[0].date
    if option.market is None and not option.simulates_year:
        return first
    return first + timedelta(days=-first.weekday() % 7)


def _build_named_roster(title: str, week: RosterWeek) -> WallRoster:
    """Build a roster table for one week, with one row per employee."""
    days = tuple(map(format_roster_day, week.workdays))
    rows = []
    for employee in week.people:
        duties = [_to_duty(employee.work.get(day)) for day in week.workdays]
        rows.append(
            (
                employee.name,
                tuple(() if duty is None else (_format_duty(duty, is_one=True),) for duty in duties),
            )
        )
    return WallRoster(title, days, tuple(rows), tuple(week.workdays))


def _to_duty(work: DailyWork | None) -> Duty | None:
    """Convert one employee's working periods to a `Duty`, treating the gaps as breaks."""
    if work is None:
        return None
    breaks = tuple((until, begin) for (_start, until), (begin, _end) in pairwise(work.spans))
    return Duty(work.spans[0][0], work.spans[-1][1], 1, breaks)


def _find_typical_duties(option: Option) -> dict[str, dict[str, Duties]]:
    return find_typical_duties(option.journey, [day.date for day in option.days if day.number < _ROSTER_DAYS])


def _format_duty(duty: Duty, *, is_one: bool = False) -> str:
    """Format a work shift as text, with its headcount, hours and break times."""
    line = f"{format_time(duty.start)}\N{EN DASH}{format_end_time(duty.end)}"
    if not is_one:
        line = f"{duty.people} × {line}"
    if not duty.breaks:
        return line
    times = translate_lazy(join_names(format_time(start) for start, _ in duty.breaks))
    return _("{hours}, break {times}").format(hours=line, times=times)


def build_roster_table(option: Option) -> pl.DataFrame:
    """Return a what-if option's staffing levels over time, as a table that a journey map can import.

    The map's ``count`` key reads the table.

    Returns
    -------
    A table with the columns ``date`` and ``from``, and one column per staff group other than machines.
    """
    journey = option.journey
    people = [name for name, group in journey.staff.items() if group.kind == "person"]
    rows = []
    # A map repeats a table of four weeks, which would move a year's pay days and holidays.
    dates = (day.date for day in option.days if option.simulates_year or day.number < _ROSTER_DAYS)
    for day in add_closed_workdays(journey, dates):
        hours = journey.hours_on(day)
        rosters = {name: journey.roster_on(name, day) for name in people}
        opens, closes = (hours.open_min, hours.close_min) if hours else (0, 0)
        if own := list_groups_with_own_shifts(journey):
            for name, roster in rosters.items():
                outside = count_staff_outside_hours(journey, name, day) if name in own else ()
                rosters[name] = _join_rosters(roster, outside, opens, closes)
            opens = min(
                (minute for roster in rosters.values() for minute, count in roster if count), default=opens
            )
        minutes = {minute for roster in rosters.values() for minute, _ in roster}
        # Work that continues past closing and midnight belongs to the next day's roster.
        last = max(closes, MINUTES_PER_DAY)
        for minute in sorted({opens, *(minute for minute in minutes if opens < minute < last)}):
            counts = {name: int(get_step_value(roster, minute)) for name, roster in rosters.items()}
            # Times after midnight are written with the next date, although they belong to this opening day.
            then = day + timedelta(days=minute // MINUTES_PER_DAY)
            rows.append({"date": then, "from": format_time(minute), **counts})
    return pl.DataFrame(rows, schema={"date": pl.Date, "from": pl.String, **dict.fromkeys(people, pl.Int64)})


def _join_rosters(inside: StepFunction, outside: StepFunction, opens: int, closes: int) -> StepFunction:
    """Return a roster that follows ``inside`` from opening to closing, and ``outside`` at other times."""
    minutes = sorted({opens, closes, *(minute for minute, _ in (*inside, *outside))})
    steps = [(at, get_step_value(inside if opens <= at < closes else outside, at)) for at in minutes]
    return tuple(step for before, step in pairwise([(0, 0.0), *steps]) if step[1] != before[1])
