"""Queues that carry over midnight in a map with follow-ups, whose days must be simulated one by one.

A day's customers are followed to their end, under the next day's roster. The servers whom they keep busy
after midnight are then missing from the next day, so those who wait at midnight are served before any
newcomer. `continuous_days` needs no such rule.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import cast

import numpy as np

from journeysim.branch.engines.steps import NONE, StepArrays
from journeysim.branch.model.day_plan import (
    TICKS_PER_DAY,
    OpenDay,
    OvernightSchedule,
    ServerSchedule,
    get_plan_date,
    plan_day,
)
from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.sampling.draws import Draws, draw_capacities
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import NEVER

BusySpan = tuple[int, int, int]
"""A first tick, an end, and the number of the server who is busy in between."""
NightWork = Mapping[str, Sequence[BusySpan]]
"""By staff group, the work that a day inherits from the customers of earlier days."""


def staff_through_night(journey: Journey, day: OpenDay, draws: Draws, inherited: NightWork) -> Draws:
    """Return one day's draws without the servers who are still busy, and with the staff after midnight."""
    plan, today = draws.plan, cast(Sequence[ServerSchedule], draws.capacity[0])
    spans = [inherited.get(group, ()) for group in plan.groups]
    if not plan.is_open_overnight:
        return replace(draws, capacity=(tuple(map(_occupy, today, spans)),))
    following = plan_day(journey, get_plan_date(journey, day) + timedelta(1))
    assert following is not None
    next_day = OpenDay(day.number + 1, day.date + timedelta(1))
    tomorrow = draw_capacities(plan.with_day(following, None), [next_day], draws.streams, journey)[0]
    schedules = []
    for first, second, busy in zip(today, tomorrow, spans, strict=True):
        free = _occupy(first, busy, until=plan.day.closes)
        after_midnight = _occupy(second, _pass_on(busy, plan.day.closes))
        schedules.append(OvernightSchedule(free.ticks, free.counts, free.down, tomorrow=after_midnight))
    return replace(draws, capacity=(tuple(schedules),))


def list_night_work(plan: BranchPlan, steps: StepArrays, inherited: NightWork) -> NightWork:
    """Return the work that a day leaves to the next, which is none if the branch closes in between."""
    if not plan.is_open_overnight:
        return {}
    spans = defaultdict(list, {group: list(busy) for group, busy in inherited.items()})
    rows = np.flatnonzero((steps.released > plan.day.closes) & (steps.group != NONE))
    columns = steps.group, steps.started, steps.released, steps.server
    for group, start, end, server in zip(*(column[rows].tolist() for column in columns), strict=True):
        spans[plan.groups[group]].append((start, end, server))
    return {group: left for group, busy in spans.items() if (left := _pass_on(busy, plan.day.closes))}


def _pass_on(spans: Sequence[BusySpan], closes: int) -> list[BusySpan]:
    """Return the parts of some spans that lie in the next day, in its ticks."""
    return [
        (max(start, closes) - TICKS_PER_DAY, end - TICKS_PER_DAY, server)
        for start, end, server in spans
        if end > max(start, closes)
    ]


def _occupy(schedule: ServerSchedule, spans: Sequence[BusySpan], until: int = NEVER) -> ServerSchedule:
    """Return a schedule in which busy servers are out of action, like broken machines."""
    if not spans:
        return schedule
    moves = defaultdict[int, list[tuple[int, int]]](list)
    for start, end, server in spans:
        moves[max(start, schedule.ticks[0])].append((server, 1))
        moves[max(end, schedule.ticks[0])].append((server, -1))
    rostered, tasks = schedule.rostered, defaultdict[int, int](int)
    changes: list[tuple[int, int, frozenset[int]]] = []
    for tick in sorted(tick for tick in {*schedule.ticks, *moves} if tick < until):
        for server, change in moves[tick]:
            tasks[server] += change
        period = bisect_right(schedule.ticks, tick) - 1
        broken = schedule.down[period] if schedule.down else frozenset()
        working = [server for server in range(1, rostered[period] + 1) if server not in broken]
        # A server who stays beyond the shift takes the place of another, as in the engines.
        working.sort(key=lambda server: not tasks.get(server))
        down = broken.union(working[: sum(map(bool, tasks.values()))])
        state = rostered[period] - len(down), down
        if not changes or changes[-1][1:] != state:
            changes.append((tick, *state))
    return ServerSchedule(*zip(*changes, strict=True))
