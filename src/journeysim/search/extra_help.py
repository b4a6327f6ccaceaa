"""The change to a map that adds one employee at certain hours."""

from __future__ import annotations

from itertools import count
from typing import Any

from journeysim.journey.calendar.days import format_span
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.journey.schema.shift_work import Employee
from journeysim.scenario.scenario import Option
from journeysim.tables.cell_dates import Span


def write_extra_help(option: Option, group: str, on: str, hours: Span, name: str = "") -> dict[str, Any]:
    """Return the path and value of one more shift or, where contracts make the roster, one more contract.

    Those who follow their contracts would fill a shift without names, which would then add nobody.
    """
    journey, staff = option.journey, option.journey.staff[group]
    taken = {
        *(staff.shifts or ()),
        *(person for each in journey.staff.values() for person in each.people or ()),
    }
    name = name or next(each for number in count(1) if (each := f"extra {number}") not in taken)
    if not any(staff.list_on_contract(journey.calendar, day.date) for day in option.days):
        return {
            join_path("staff", group, "shifts", name): {"people": 1, "on": on, "hours": format_span(hours)}
        }
    contract = {"hours": _count_weekly_min(journey, on, hours) / 60, "on": {on: format_span(hours)}}
    return {join_path("staff", group, "people", name): contract}


def _count_weekly_min(journey: Journey, on: str, hours: Span) -> int:
    """Return the working time of a usual week or, for days such as the 15th, of one such day."""
    employee = Employee.model_construct(hours=0, on={on: hours})
    weekly_min = sum(
        employee.compute_workable_min(journey.calendar, day, open_hours)
        for day in journey.calendar.open_weekdays
        if (open_hours := journey.hours_on(day))
    )
    return weekly_min or hours[1] - hours[0]
