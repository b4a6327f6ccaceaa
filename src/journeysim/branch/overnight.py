"""Queues that carry over midnight in a map with follow-ups, whose days must be simulated one by one.

A day's customers are followed to their end, under the next day's roster. The servers whom they keep busy
after midnight are then missing from the next day. Where newcomers can get ahead of those customers, the
two days are first simulated together, to see when that is. `continuous_days` needs none of this.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from typing import cast

import numpy as np

from journeysim.branch.cases.follow_ups import BusySpan, NightWork, PendingContacts
from journeysim.branch.day_engine import Engine, EngineDay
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
from journeysim.branch.sampling.arrivals import ArrivalArrays
from journeysim.branch.sampling.draws import Draws, draw_capacities
from journeysim.journey.schema.model import Journey
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import NEVER


@dataclass
class Nights:
    """Passes the work that is left at midnight from each day of a branch to the next."""

    journey: Journey
    calendar: PendingContacts  # which keeps that work between months
    engine: Engine
    _yesterday: tuple[EngineDay, NightWork] | None = None  # with what it had inherited
    _rosters: Draws | None = None  # today's draws with the full rosters, if they were changed

    def begin(self, day: OpenDay, draws: Draws) -> Draws:
        """Return the draws with which to simulate a day."""
        self._rosters = draws if draws.plan.is_open_overnight or self.calendar.night_work else None
        if self._rosters is None:
            return draws
        if self._yesterday and (work := _interleave(*self._yesterday, draws, self.engine)) is not None:
            self.calendar.night_work = work
        return _staff_through_night(self.journey, day, draws, self.calendar.night_work)

    def end(self, day: EngineDay) -> EngineDay:
        """Note what a day leaves to the next, and return it with its full rosters."""
        if self._rosters is None:
            return day
        plan, inherited = day.draws.plan, self.calendar.night_work
        self._yesterday = (day, inherited) if plan.is_open_overnight else None
        self.calendar.night_work = _list_night_work(plan, day.steps, inherited)
        return day._replace(draws=replace(day.draws, capacity=self._rosters.capacity))


def _staff_through_night(journey: Journey, day: OpenDay, draws: Draws, inherited: NightWork) -> Draws:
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


def _interleave(yesterday: EngineDay, inherited: NightWork, draws: Draws, engine: Engine) -> NightWork | None:
    """Return the night work of a day whose last customers compete with the next day's, given its draws.

    The result is None if they are certain to be served first.
    """
    before, steps = yesterday.draws, yesterday.steps
    plan = before.plan
    keeps_order = (
        len(plan.queues) == steps.step.max(initial=1) == 1 and plan.queue_plans[0].discipline == "fifo"
    )
    if keeps_order or plan.population or not (steps.started > plan.day.closes).any():
        return None
    sizes = before.arrivals.tick.size, draws.arrivals.tick.size
    midnight = np.repeat([0, TICKS_PER_DAY], sizes)
    both = ArrivalArrays.together([before.arrivals, draws.arrivals])
    both = replace(both, tick=both.tick + midnight, order=np.arange(midnight.size))
    two_days = _add_a_day(plan)
    steps = engine(two_days, replace(before, plan=two_days, arrivals=both, midnight=midnight))
    return _list_night_work(plan, steps[steps.visit < sizes[0]], inherited)


@cache_by_identity(maxsize=64)
def _add_a_day(plan: BranchPlan) -> BranchPlan:
    day = replace(plan.day, closes=plan.day.closes + TICKS_PER_DAY, ticket_limits=2 * plan.day.ticket_limits)
    return replace(plan, day=day)


def _list_night_work(plan: BranchPlan, steps: StepArrays, inherited: NightWork) -> NightWork:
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
