"""The share of a staff group's rostered time that is left after sick leave."""

from __future__ import annotations

from datetime import date
from math import prod

from journeysim.journey.schema.model import Journey


def estimate_attendance(journey: Journey, name: str) -> float:
    """Return the expected share of a group's rostered employees who work in it in a typical week."""
    if journey.staff[name].kind != "person" or not any(each.sickness_rate for each in journey.staff.values()):
        return 1.0
    days = [_count_rostered(journey, day) for day in journey.calendar.open_weekdays]
    rostered = sum(counts.get(name, 0) for counts in days)
    present = sum(_estimate_present(journey, name, counts) for counts in days if name in counts)
    return present / rostered if rostered else 1 - (journey.staff[name].sickness_rate or 0.0)


def _count_rostered(journey: Journey, day: date) -> dict[str, int]:
    """Return the number of employees of each group that works on a date."""
    hours = journey.hours_on(day)
    return {
        name: len(people)
        for name, group in journey.staff.items()
        if group.kind == "person" and (people := group.people_on(journey.calendar, day, hours))
    }


def _estimate_present(journey: Journey, name: str, counts: dict[str, int]) -> float:
    """Return a group's expected employees at work, given that a wholly sick group borrows one.

    Assumption: the lender is the largest other group on the roster, whoever is present that day.
    """
    healthy, all_sick, can_lend = {}, {}, {}
    for group, count in counts.items():
        sickness = journey.staff[group].sickness_rate or 0.0
        healthy[group], all_sick[group] = count * (1 - sickness), sickness**count
        one_left = healthy[group] * sickness ** (count - 1)
        can_lend[group] = 1 - all_sick[group] - one_left

    def find_lender(borrower: str) -> str:
        return max((group for group in counts if group != borrower), key=healthy.__getitem__)

    others = [group for group in counts if group != name]
    borrowed = all_sick[name] * (1 - prod(1 - can_lend[group] for group in others))
    lent = can_lend[name] * sum(all_sick[group] for group in others if find_lender(group) == name)
    return max(healthy[name] + borrowed - lent, 1 - all_sick[name])
