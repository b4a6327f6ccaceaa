"""Finite-source arrivals: a fixed population that keeps returning, such as machines needing repair.

Each member has a clock that stops while the member is in the branch. Arrival times on this clock are drawn in
advance, the engines add the duration of each visit, and `iter_realised_visits` selects the visits that took
place. Modelling a machine as a loop in the map would instead give one visit per day with hours of total wait.
Members keep coming back whether or not they were served.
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
from journeysim.journey.schema.demand import Population
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.model import Journey

_MAX_CYCLES = 1 << 20
_ZERO_DURATION = Distribution.model_construct(constant=0.0)


def draw_population_arrivals(
    plan: BranchPlan,
    days: Sequence[OpenDay],
    streams: RandomStreams,
    journey: Journey,
    population: Population,
) -> ArrivalArrays:
    """Draw the arrivals from a finite population of returning customers.

    Time spent in the branch is ignored. Each member's clock continues from one day to the next. The
    population is split by the segments' shares, and ``person`` is the zero-based index of the member.
    """
    begins = np.array([count_prior_open_ticks(journey, day) for day in days], dtype=np.int64)
    opened = plan.day.closes - plan.day.opens
    until = ceil((begins[-1] + opened) * plan.volume_factor)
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
        opening_time = np.rint(return_ticks / plan.volume_factor).astype(np.int64)
        day = np.searchsorted(begins, opening_time, side="right") - 1
        number, cycle = np.nonzero((day >= 0) & (opening_time < begins[day] + opened))
        day, tick = day[number, cycle], opening_time[number, cycle]
        draw_index = number * _MAX_CYCLES + cycle % _MAX_CYCLES
        draw_id = DrawId.of(draw_index, hash_name(name), day_number[day])
        segments = np.full_like(day, segment)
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
    """Yield the inputs and results of the visits that took place, batch by batch.

    The visits of a finite population are moved to their actual day and time.

    Parameters
    ----------
    batches : all days that are simulated together without a break.
    steps : the steps of each batch.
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
    visits = replace(visits, day=day_index[day], tick=began - offset)
    all_steps = all_steps.shift_earlier(offset[visit])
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
