"""A fixed number who come again and again, such as machines that break down and are mended.

Each has a clock that stands still while they are in the branch. When they come by this clock is drawn
beforehand; the engines add the time that their visits take, and `iter_realised_visits` leaves those that took place.
As a loop on the map a machine would be one visit a day, whose waits add up to hours.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from math import ceil

import numpy as np

from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import TICKS_PER_DAY, OpenDay, count_prior_open_ticks
from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.sampling.arrivals import (
    ANONYMOUS,
    POPULATION_ID_BASE,
    ArrivalArrays,
    argsort_arrivals,
    draw_needs,
)
from journeysim.branch.sampling.draws import Draws, draw_machine_transitions
from journeysim.branch.sampling.streams import DrawId, RandomStreams, hash_name
from journeysim.journey import Distribution, Journey, Population

_MAX_CYCLES = 1 << 20
_ZERO_DURATION = Distribution.model_construct(constant=0.0)


def draw_population_arrivals(
    plan: BranchPlan,
    days: Sequence[OpenDay],
    streams: RandomStreams,
    journey: Journey,
    population: Population,
) -> ArrivalArrays:
    """When each of them comes on a batch of days by their own clock, which goes on from day to day.

    There are as many of each segment as its share says. ``person`` is the number of each, from 0.
    """
    begins = np.array([count_prior_open_ticks(journey, day) for day in days], dtype=np.int64)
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
        return_ticks = np.stack(
            draw_machine_transitions(name, (away, _ZERO_DURATION), end - first, until, streams)
        )[:, ::2]
        opening_time = np.rint(return_ticks / plan.scale).astype(np.int64)
        day = np.searchsorted(begins, opening_time, side="right") - 1
        number, cycle = np.nonzero((day >= 0) & (opening_time < begins[day] + opened))
        day, tick = day[number, cycle], opening_time[number, cycle]
        draw_index = number * _MAX_CYCLES + cycle % _MAX_CYCLES
        draw_id, segments = (
            DrawId.of(draw_index, hash_name(name), day_number[day]),
            np.full_like(day, segment),
        )
        parts.append(
            ArrivalArrays.from_first_contacts(
                plan=plan,
                day=day,
                tick=tick - begins[day] + plan.day.opens,
                segment=segments,
                need=draw_needs(plan, segments, draw_id, streams),
                order=POPULATION_ID_BASE | (draw_index + first * _MAX_CYCLES),
                draw_id=draw_id,
                person=number + first,
            )
        )
    return ArrivalArrays.together(parts)


def iter_realised_visits(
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
    all_arrivals = ArrivalArrays.together([draws.arrivals for _, draws in batches])
    all_steps = StepArrays.together(
        [replace(part, visit=part.visit + first) for part, first in zip(steps, sizes, strict=False)]
    )
    first, visit = np.flatnonzero(all_steps.step == 1), np.cumsum(all_steps.step == 1) - 1
    visits = all_arrivals[all_steps.visit[first]]
    began = np.where(visits.person == ANONYMOUS, visits.tick, all_steps.joined[first])
    days = sorted(
        (day.number, draws.plan.day.opens, batch, index)
        for batch, (batch_days, draws) in enumerate(batches)
        for index, day in enumerate(batch_days)
    )
    number, opens, batch_index, day_index = np.array(days, dtype=np.int64).T
    drawn_day = visits.draw_id.day_number
    day = np.searchsorted(number * TICKS_PER_DAY + opens, drawn_day * TICKS_PER_DAY + began, side="right") - 1
    offset = (number[day] - drawn_day) * TICKS_PER_DAY
    visits, all_steps = (
        replace(visits, day=day_index[day], tick=began - offset),
        all_steps.shift_earlier(offset[visit]),
    )
    for batch, (_, draws) in enumerate(batches):
        realised = np.flatnonzero(batch_index[day] == batch)
        realised = realised[argsort_arrivals(visits[realised])]
        new_index = np.full_like(day, -1)
        new_index[realised] = np.arange(realised.size)
        rows = np.argsort(new_index[visit], kind="stable")[np.count_nonzero(new_index[visit] < 0) :]
        yield (
            replace(draws, arrivals=visits[realised]),
            replace(all_steps[rows], visit=new_index[visit[rows]]),
        )
