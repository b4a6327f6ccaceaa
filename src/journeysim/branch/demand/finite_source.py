"""A fixed number who come again and again, such as machines that break down and are mended.

Each has a clock that stands still while they are in the branch. When they come by this clock is drawn
beforehand; the engines add the time that their visits take, and `as_they_came` leaves those that took place.
As a loop on the map a machine would be one visit a day, whose waits add up to hours.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from math import ceil

import numpy as np

from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import DAY, OpenDay, opened_before
from journeysim.branch.model.plan import Plan
from journeysim.branch.sampling.arrivals import POPULATION_PLACE, STRANGER, Arrivals, draw_needs, in_order
from journeysim.branch.sampling.draws import Draws, machine_changes
from journeysim.branch.sampling.streams import Address, Luck, name_tag
from journeysim.journey import Distribution, Journey, Population

_MOST_TURNS = 1 << 20
_AT_ONCE = Distribution.model_construct(constant=0.0)


def population_arrivals(
    plan: Plan, days: Sequence[OpenDay], luck: Luck, journey: Journey, population: Population
) -> Arrivals:
    """When each of them comes on a batch of days by their own clock, which goes on from day to day.

    There are as many of each segment as its share says. ``person`` is the number of each, from 0.
    """
    begins = np.array([opened_before(journey, day) for day in days], dtype=np.int64)
    opened = plan.day.closes - plan.day.opens
    until = ceil((begins[-1] + opened) * plan.scale)
    numbers = np.rint(np.cumsum([0.0, *plan.segment_share]) * population.count).astype(np.int64).tolist()
    day_number = np.array([day.number for day in days], dtype=np.int64)
    parts = []
    for segment, (first, end) in enumerate(pairwise(numbers)):
        if first == end:
            continue
        name = f"population\0{plan.segments[segment]}"
        away = population.back_after.resolve(plan.segments[segment], "")
        comes = np.stack(machine_changes(name, (away, _AT_ONCE), end - first, until, luck))[:, ::2]
        opening_time = np.rint(comes / plan.scale).astype(np.int64)
        day = np.searchsorted(begins, opening_time, side="right") - 1
        number, turn = np.nonzero((day >= 0) & (opening_time < begins[day] + opened))
        day, tick = day[number, turn], opening_time[number, turn]
        address = number * _MOST_TURNS + turn % _MOST_TURNS
        who, of_segment = Address.of(address, name_tag(name), day_number[day]), np.full_like(day, segment)
        parts.append(
            Arrivals.first_contacts(
                plan=plan,
                day=day,
                tick=tick - begins[day] + plan.day.opens,
                segment=of_segment,
                need=draw_needs(plan, of_segment, who, luck),
                order=POPULATION_PLACE | (address + first * _MOST_TURNS),
                luck_address=who,
                person=number + first,
            )
        )
    return Arrivals.together(parts)


def as_they_came(
    batches: Sequence[tuple[Sequence[OpenDay], Draws]], steps: Iterable[StepArrays]
) -> Iterator[tuple[Draws, StepArrays]]:
    """The visits that took place, in the batch of their day and at their time, with their steps.

    Parameters
    ----------
    batches : all days that go on from one to the next.
    steps : of each batch.
    """
    if batches[0][1].plan.population is None:
        yield from zip((draws for _, draws in batches), steps, strict=True)
        return
    sizes = np.cumsum([0, *(draws.arrivals.tick.size for _, draws in batches)])
    everybody = Arrivals.together([draws.arrivals for _, draws in batches])
    done = StepArrays.together(
        [replace(part, visit=part.visit + first) for part, first in zip(steps, sizes, strict=False)]
    )
    first, visit = np.flatnonzero(done.step == 1), np.cumsum(done.step == 1) - 1
    visits = everybody[done.visit[first]]
    began = np.where(visits.person == STRANGER, visits.tick, done.joined[first])
    days = sorted(
        (day.number, draws.plan.day.opens, batch, place)
        for batch, (of_batch, draws) in enumerate(batches)
        for place, day in enumerate(of_batch)
    )
    number, opens, batch_of, place_of = np.array(days, dtype=np.int64).T
    drawn_for = visits.luck_address.day_number
    day = np.searchsorted(number * DAY + opens, drawn_for * DAY + began, side="right") - 1
    since = (number[day] - drawn_for) * DAY
    visits, done = replace(visits, day=place_of[day], tick=began - since), done.earlier(since[visit])
    for batch, (_, draws) in enumerate(batches):
        came = np.flatnonzero(batch_of[day] == batch)
        came = came[in_order(visits[came])]
        numbered = np.full_like(day, -1)
        numbered[came] = np.arange(came.size)
        rows = np.argsort(numbered[visit], kind="stable")[np.count_nonzero(numbered[visit] < 0) :]
        yield replace(draws, arrivals=visits[came]), replace(done[rows], visit=numbered[visit[rows]])
