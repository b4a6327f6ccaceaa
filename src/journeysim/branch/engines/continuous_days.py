"""Simulation of consecutive days as one period, so that queues carry over at midnight.

A visit belongs to the day on which it began, and its steps are timed in ticks after that day's midnight.
Maps with follow-ups are simulated day by day instead; see `branch.overnight`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

import numpy as np

from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import TICKS_PER_DAY, MultiDaySchedule, OpenDay
from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.sampling.arrivals import ArrivalArrays
from journeysim.branch.sampling.draws import Draws


class _BatchDay(NamedTuple):
    """A reference to one simulated day within a batch of days.

    It holds the day's number, the batch's random draws and the day's position in the batch.
    """

    number: int
    draws: Draws
    position: int


def simulate_continuous_days(
    batches: Sequence[tuple[Sequence[OpenDay], Draws]], engine: Callable[[BranchPlan, Draws], StepArrays]
) -> Iterator[StepArrays]:
    """Simulate consecutive days of a 24-hour branch without emptying the queues at midnight.

    Each unbroken stretch of days is simulated as one period. The steps are yielded batch by batch.
    """
    all_arrivals = ArrivalArrays.together([draws.arrivals for _, draws in batches])
    steps = StepArrays.together(
        [_simulate_stretch(stretch, all_arrivals, engine) for stretch in _group_continuous_days(batches)]
    )
    steps = steps[np.argsort(steps.visit, kind="stable")]
    first = 0
    for _, draws in batches:
        end = first + draws.arrivals.tick.size
        batch_steps = steps[slice(*np.searchsorted(steps.visit, [first, end]))]
        yield replace(batch_steps, visit=batch_steps.visit - first)
        first = end


def _group_continuous_days(batches: Sequence[tuple[Sequence[OpenDay], Draws]]) -> list[list[_BatchDay]]:
    """Group the simulated days into stretches during which the branch never closes."""
    days = [
        _BatchDay(day.number, draws, position)
        for batch_days, draws in batches
        for position, day in enumerate(batch_days)
    ]
    stretches: list[list[_BatchDay]] = []
    for day in sorted(days, key=lambda day: day.number):
        previous = stretches[-1][-1] if stretches else None
        if previous is None or not previous.draws.plan.is_open_overnight or previous.number + 1 != day.number:
            stretches.append([])
        stretches[-1].append(day)
    return stretches


def _simulate_stretch(
    stretch: Sequence[_BatchDay],
    all_arrivals: ArrivalArrays,
    engine: Callable[[BranchPlan, Draws], StepArrays],
) -> StepArrays:
    """Simulate consecutive days with no closure in between, and return the steps of all visits.

    Visits are indices into ``all_arrivals``, and times are ticks after the midnight of each visit's own day.
    """
    first, last = stretch[0], stretch[-1]
    number = all_arrivals.draw_id.day_number
    visit = np.flatnonzero((number >= first.number) & (number <= last.number))
    moment = all_arrivals.tick[visit] + number[visit] * TICKS_PER_DAY
    visit = visit[np.argsort(moment, kind="stable")]  # fast, because each batch is already sorted
    arrivals = all_arrivals[visit]
    midnight = (number[visit] - first.number) * TICKS_PER_DAY
    order = np.empty_like(visit)
    order[np.argsort(arrivals.visit_id)] = np.arange(visit.size)
    arrivals = replace(arrivals, day=np.zeros_like(midnight), tick=arrivals.tick + midnight, order=order)
    closes = last.draws.plan.day.closes + (last.number - first.number) * TICKS_PER_DAY
    serves_after_close = last.draws.plan.serves_after_close
    # The last day is repeated, because it can stay open past the time at which the days change over.
    tickets = tuple(limits for each in (*stretch, last) for limits in each.draws.plan.day.ticket_limits)
    day = replace(
        first.draws.plan.day, closes=closes, serves_after_close=serves_after_close, ticket_limits=tickets
    )
    rosters = zip(*(each.draws.capacity[each.position] for each in stretch), strict=True)
    capacity = (tuple(map(MultiDaySchedule, rosters)),)
    plan = replace(first.draws.plan, day=day, is_open_overnight=False)
    changeover = first.draws.plan.day.closes - TICKS_PER_DAY if len(stretch) > 1 else None
    steps = engine(plan, Draws(plan, arrivals, capacity, first.draws.streams, midnight, changeover))
    return replace(steps.shift_earlier(midnight[steps.visit]), visit=visit[steps.visit])
