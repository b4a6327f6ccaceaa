"""Who works when in one week of a map."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, timedelta

from journeysim.errors import InputError
from journeysim.journey.checks.duties import DailyWork, list_daily_work
from journeysim.journey.schema.model import Journey
from journeysim.language import (
    _,
)


@dataclass(frozen=True)
class RosteredPerson:
    """One employee's row in a weekly roster, with their work on each date."""

    name: str  # display name; "one of the <group>" for unnamed staff
    group: str
    work: dict[date, DailyWork]
    person: int | str  # the employee's name, or number within the group


@dataclass(frozen=True)
class RosterWeek:
    """The working hours of all employees in one week."""

    journey: Journey
    first: date
    dates: tuple[date, ...]  # the open ones
    people: tuple[RosteredPerson, ...]

    @property
    def workdays(self) -> list[date]:
        """The open dates, and the closed ones on which somebody works on files."""
        return sorted({*self.dates, *(day for employee in self.people for day in employee.work)})


def build_roster_week(journey: Journey, day: date) -> RosterWeek:
    """Build the roster for the seven days that start on ``day``.

    Raises
    ------
    InputError
        If the branch is closed all week.
    """
    week = [day + timedelta(days=number) for number in range(7)]
    dates = tuple(day for day in week if journey.hours_on(day) is not None)
    if not dates:
        raise InputError.at(journey.file, "the branch is closed all week", str(day))
    by_name: dict[tuple[str, int | str], dict[date, DailyWork]] = {}
    groups = [name for name, group in journey.staff.items() if group.kind == "person"]
    for group in groups:
        by_name |= {("", name): {} for name in journey.staff[group].people or {}}
    for group in groups:
        for day_ in week:
            for work in list_daily_work(journey, group, day_):
                # Staff added to a group of named people, for example by `count: +1`, are called +1.
                has_name = isinstance(work.person, str) and not work.person.startswith("+")
                by_name.setdefault(("" if has_name else group, work.person), {})[day_] = work
    home_groups = {name: group for group in groups for name in journey.staff[group].people or {}}
    people = [
        RosteredPerson(_("one of the {group}").format(group=group), group, work, person)
        if group
        else RosteredPerson(
            str(person), home_groups.get(str(person)) or next(iter(work.values())).group, work, person
        )
        for (group, person), work in by_name.items()
    ]
    return RosterWeek(
        journey, day, dates, tuple(sorted(people, key=lambda employee: groups.index(employee.group)))
    )


def format_roster_day(day: date) -> str:
    """Format a date as its weekday and day of the month, such as ``Mon 4``."""
    weekdays = _("Mon"), _("Tue"), _("Wed"), _("Thu"), _("Fri"), _("Sat"), _("Sun")
    return f"{weekdays[day.weekday()]} {day.day}"
