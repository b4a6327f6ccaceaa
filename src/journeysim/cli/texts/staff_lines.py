"""The lines in which ``check`` reads back a map's staff groups, their shifts and their contracts."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date

from journeysim.branch.model.day_plan import compute_daily_staff_cost
from journeysim.cli.texts.phrases import (
    Line,
    describe_settings,
    format_extremes,
    format_file,
    format_timetable,
    group_alike,
    join_alternatives,
    join_clauses,
    list_briefly,
    list_days,
)
from journeysim.journey.calendar.days import format_span
from journeysim.journey.checks.salaries import sum_over_year
from journeysim.journey.expected.closed_dates import get_actual_hours
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.recorded_days import is_roster_unchanged
from journeysim.journey.schema.servers import RosterFile, StaffGroup
from journeysim.journey.schema.shift_work import Shift
from journeysim.language import _, add_details, gettext_noop, translate_name, translate_plural
from journeysim.tables.cell_dates import Span
from journeysim.utils.quantities import format_mean_duration
from journeysim.utils.units import MINUTES_PER_DAY, format_end_time, format_time

_GROUP_PHRASES = {
    "sickness_rate": gettext_noop("{share} are off sick"),
    "time_factor": gettext_noop("service times ×{n}"),
    "attentive_share": gettext_noop("attentive to {share} of customers"),
}
_BREAKDOWN_PHRASES = {
    "uptime": gettext_noop("a breakdown after {time}"),
    "repair": gettext_noop("repaired in {time}"),
}
_THRESHOLD_PHRASES = {
    "from_length": gettext_noop("once {n} are waiting"),
    "from_wait_min": gettext_noop("once a customer has waited {time}"),
}
_CONTRACT_PHRASES = {
    "hours": gettext_noop("{n} hours a week"),
    "also": gettext_noop("can also work as {names}"),
}


def describe_staff(journey: Journey, first_day: date) -> Iterator[Line]:
    """Yield each group's number on duty, duties and cost, followed by its shifts and contracts."""
    for name, group in journey.staff.items():
        clauses = [
            *_describe_roster(journey, name),
            *_describe_duties(journey, group),
            _describe_cost(journey, name, first_day),
        ]
        yield Line(join_clauses(name, clauses))
        for label, shift in (group.shifts or {}).items():
            title = _("{group}, shift {name}").format(group=translate_name(name), name=translate_name(label))
            yield Line(join_clauses(title, _describe_shift(shift)), label)
        people = group.people or ()
        for line in group_alike({person: _describe_contract(journey, group, person) for person in people}):
            yield line._replace(text=_(", ").join((translate_name(name), line.text)))


def _describe_cost(journey: Journey, name: str, first_day: date) -> str:
    """Say what one member of a group costs, and the whole group in the year from ``first_day``."""
    group = journey.staff[name]
    if not group.cost_per_hour:
        return _("no cost")

    def pay(day: date) -> float:
        is_open = get_actual_hours(journey, day) is not None
        return compute_daily_staff_cost(journey, day).get(name, 0.0) if is_open else 0.0

    def show(amount: float) -> str:
        return f"{amount:,.12g} {journey.currency}".strip()

    total = show(round(sum_over_year(pay, first_day)))
    if group.cost_per_year is None:
        text = _("{cost} an hour each, {total} a year in all")
        return text.format(cost=show(group.cost_per_hour), total=total)
    text = _("{salary} a year each ({cost} an hour), {total} a year in all")
    return text.format(
        salary=show(group.cost_per_year), cost=show(round(group.cost_per_hour, 2)), total=total
    )


def _describe_roster(journey: Journey, name: str) -> Iterator[str]:
    group, counts = journey.staff[name], journey.counts_on_duty(name) or (0,)
    if group.kind == "machine":
        size = translate_plural("{n} machine", "{n} machines", counts[-1])
    else:
        size = translate_plural("{n} person on duty", "{n} people on duty", counts[-1])
    yield size.format(n=format_extremes(map(str, counts)))
    if isinstance(group.count, RosterFile | dict):
        yield _format_count(group.count)
    if group.replaced_shifts:
        if group.shifts != group.replaced_shifts:
            yield _("the difference between those shifts and the present ones is applied on top")
    elif group.count and group.shifts:
        yield _("count and shifts are added up")
    if group.more:
        yield _("extra staff: {timetable}").format(timetable=format_timetable(group.more, "{:+}".format))
    if group.absent:
        absent = format_timetable(group.absent, _format_people)
        yield _("absent: {timetable}").format(timetable=absent)
    if journey.recorded and (recorded := journey.recorded.staff.get(name)):
        written = journey.document.data
        if is_roster_unchanged(written["staff"][name], written["recorded"]["staff"][name]):
            yield _("on recorded days: {roster}").format(roster=_format_count(recorded.count))


def _format_count(count: object) -> str:
    if not isinstance(count, RosterFile):
        return format_timetable(count)
    file = format_file(count, "instead_of")
    if not count.instead_of:
        return _("rostered in {file}").format(file=file)
    shifts = (
        add_details(translate_name(name), _describe_shift(each)) for name, each in count.instead_of.items()
    )
    return _("rostered in {file}, which replaces the shifts {names}").format(
        file=file, names=list_briefly(shifts)
    )


def _format_people(people: int | tuple[str, ...]) -> str:
    if isinstance(people, int):
        return translate_plural("{n} person", "{n} people", people).format(n=people)
    return list_briefly(people)


def _describe_duties(journey: Journey, group: StaffGroup) -> Iterator[str]:
    """Yield which queues a group prefers or only helps with, and how fast and reliably it works."""
    if len(group.serves) > 1 and group.takes == "by_preference":
        yield _("queues in order of preference: {names}").format(names=list_briefly(group.serves))
    for _loc, queue, threshold in group.served_from():
        if limits := join_alternatives(describe_settings(journey, threshold, _THRESHOLD_PHRASES)):
            yield _("help at {queue} only {limits}").format(queue=translate_name(queue), limits=limits)
    yield from describe_settings(journey, group, _GROUP_PHRASES)
    if rule := group.speeds_up:
        text = _("service times ×{factor:g} once {n} are waiting")
        yield text.format(factor=rule.time_factor, n=rule.from_length)
    yield from describe_settings(journey, group.breakdown, _BREAKDOWN_PHRASES)


def _describe_shift(shift: Shift) -> Iterator[str]:
    yield _format_people(shift.people)
    yield " ".join([list_days(shift.on), *([format_span(shift.hours)] if shift.hours else [])])
    if shift.not_on:
        yield _("except {days}").format(days=list_days(shift.not_on))
    if shift.break_min:
        text = _("breaks of {time}").format(time=format_mean_duration(shift.break_min))
        yield add_details(text, [format_span(shift.between)] if shift.between else [])


def _describe_contract(journey: Journey, group: StaffGroup, name: str) -> Iterator[str]:
    employee = journey.people[name]
    yield from describe_settings(journey, employee, _CONTRACT_PHRASES)
    if isinstance(employee.on, dict):
        yield format_timetable(employee.on, _format_availability)
    elif employee.on != "every day":
        yield list_days(employee.on)
    if group.shifts and any(
        name in group.list_on_contract(journey.calendar, day) for day in journey.open_dates
    ):
        yield _("hours spread evenly in weeks without a shift")


def _format_availability(window: Span) -> str:
    start, end = window
    if start == end:
        return _("day off")
    if end < 2 * MINUTES_PER_DAY:
        return format_span(window) if start else _("until {time}").format(time=format_end_time(end))
    return _("from {time}").format(time=format_time(start)) if start else _("all day")
