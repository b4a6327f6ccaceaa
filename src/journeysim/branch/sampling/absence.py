"""Who is ill by chance, and who is on duty then.

Luck belongs to a person of a group, by shift and number: who is ill is ill in every option.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, timedelta

import numpy as np

from journeysim.branch.model.day_plan import Counts, OpenDay, roster_without
from journeysim.branch.sampling.streams import Address, Luck, name_tag
from journeysim.journey import Journey, Person


def rosters_of_the_well(
    journey: Journey, complete: Mapping[str, Counts], days: Sequence[OpenDay], luck: Luck
) -> dict[str, list[Counts]]:
    """Rosters of groups on some days without those who are ill.

    Where all of a group are ill, a colleague takes the place of the first of them: from the group in which
    most are well, if that leaves somebody there.

    Parameters
    ----------
    complete : roster of each group, the same on all the days, if nobody is ill.

    Returns
    -------
    By group of people, then day; nothing where nobody is ever ill.
    """
    groups = [name for name, group in journey.staff.items() if group.kind == "person"]
    if not any(journey.staff[name].sick for name in groups):
        return {}
    first = days[0].date - timedelta(days=days[0].number)
    known: dict[date, dict[str, set[Person]]] = {}

    def ill_on(day: date) -> dict[str, set[Person]]:
        if day not in known:
            known[day] = _who_is_ill(journey, groups, day, (day - first).days, luck)
        return known[day]

    def roster(group: str, day: date) -> Counts:
        # Who began last night may still be at work.
        if not ill_on(day)[group] and not ill_on(day - timedelta(days=1))[group]:
            return complete[group]
        return roster_without(journey, group, day, lambda date_: ill_on(date_)[group])

    return {name: [roster(name, day.date) for day in days] for name in groups}


def _who_is_ill(
    journey: Journey, groups: Sequence[str], day: date, number: int, luck: Luck
) -> dict[str, set[Person]]:
    """Who of each group is missing on a date: the ill, and colleagues who stand in for a whole group."""
    hours = journey.hours_on(day)
    people = {name: journey.staff[name].people_on(journey.calendar, day, hours) for name in groups}
    everybody = [(name, person) for name in groups for person in people[name]]
    # Who has a name is the same person in every group and shift.
    marks_of = [
        (f"\0{person}", 1) if isinstance(person, str) else (f"{name}\0{shift}", person)
        for name, (shift, person) in everybody
    ]
    tags = np.array([name_tag(text) for text, _ in marks_of], dtype=np.uint32)
    numbers = np.array([number for _, number in marks_of], dtype=np.int64)
    marks = luck.uniforms("sick", Address.of(numbers, tags, np.full(len(everybody), number)))
    missing: dict[str, set[Person]] = {name: set() for name in groups}
    for (name, person), mark in zip(everybody, marks.tolist(), strict=True):
        if mark < (journey.staff[name].sick or 0):
            missing[name].add(person)
    for name in groups:
        if people[name] and len(missing[name]) == len(people[name]):
            helper = max(groups, key=lambda other: len(people[other]) - len(missing[other]))
            well = [person for person in people[helper] if person not in missing[helper]]
            if len(well) > 1:
                missing[name].remove(people[name][0])
                missing[helper].add(well[-1])
    return missing
