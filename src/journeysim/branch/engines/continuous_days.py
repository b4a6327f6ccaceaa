"""Days without a break between them, simulated as one: who waits at midnight still waits at 00:01.

A visit belongs to the day on which it began; its steps are in ticks after the midnight of that day.
Who comes for a follow-up is known only when a day is over, so with follow-ups days stay apart.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

import numpy as np

from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import DAY, CountsInARow, OpenDay
from journeysim.branch.model.plan import Plan
from journeysim.branch.sampling.arrivals import Arrivals
from journeysim.branch.sampling.draws import Draws


class _Day(NamedTuple):
    """A day by its number, with the draws of its batch and its place there."""

    number: int
    draws: Draws
    place: int


def simulate_stretches(
    batches: Sequence[tuple[Sequence[OpenDay], Draws]], engine: Callable[[Plan, Draws], StepArrays]
) -> Iterator[StepArrays]:
    """Simulate days, those without a break between them as one; yields the steps of each batch."""
    everybody = Arrivals.together([draws.arrivals for _, draws in batches])
    steps = StepArrays.together([_simulated(stretch, everybody, engine) for stretch in _stretches(batches)])
    steps = steps[np.argsort(steps.visit, kind="stable")]
    first = 0
    for _, draws in batches:
        end = first + draws.arrivals.tick.size
        of_batch = steps[slice(*np.searchsorted(steps.visit, [first, end]))]
        yield replace(of_batch, visit=of_batch.visit - first)
        first = end


def _stretches(batches: Sequence[tuple[Sequence[OpenDay], Draws]]) -> list[list[_Day]]:
    """All days in order, those without a break between them together."""
    days = [
        _Day(day.number, draws, place) for of_batch, draws in batches for place, day in enumerate(of_batch)
    ]
    stretches: list[list[_Day]] = []
    for day in sorted(days, key=lambda day: day.number):
        before = stretches[-1][-1] if stretches else None
        if before is None or not before.draws.plan.goes_on or before.number + 1 != day.number:
            stretches.append([])
        stretches[-1].append(day)
    return stretches


def _simulated(
    stretch: Sequence[_Day], everybody: Arrivals, engine: Callable[[Plan, Draws], StepArrays]
) -> StepArrays:
    """Steps of the visits of a stretch, numbered as among ``everybody``, in ticks of their own days."""
    first, last = stretch[0], stretch[-1]
    number = everybody.luck_address.day_number
    visit = np.flatnonzero((number >= first.number) & (number <= last.number))
    moment = everybody.tick[visit] + number[visit] * DAY
    visit = visit[np.argsort(moment, kind="stable")]  # which is quick, as each batch is in order
    arrivals = everybody[visit]
    midnight = (number[visit] - first.number) * DAY
    order = np.empty_like(visit)
    order[np.argsort(arrivals.visit_id)] = np.arange(visit.size)
    arrivals = replace(arrivals, day=np.zeros_like(midnight), tick=arrivals.tick + midnight, order=order)
    closes = last.draws.plan.day.closes + (last.number - first.number) * DAY
    serves_out = last.draws.plan.day.serves_out or last.draws.plan.goes_on
    day = replace(first.draws.plan.day, closes=closes, serves_out=serves_out)
    rosters = zip(*(each.draws.capacity[each.place] for each in stretch), strict=True)
    capacity = (tuple(map(CountsInARow, rosters)),)
    plan = replace(first.draws.plan, day=day)
    steps = engine(plan, Draws(plan, arrivals, capacity, first.draws.luck, midnight))
    return replace(steps.earlier(midnight[steps.visit]), visit=visit[steps.visit])
