"""The reference engine: branch days on SimPy, by the numbered rules of the branch day.

``(plan, draws) -> steps``, deterministic. All times are whole ticks. It is written to be read, beside
docs/explanation/branch-day.md; the compiled engine, compiled/branch_day.c, has the same functions in the same
order and gives the same steps many times as fast.
"""

from __future__ import annotations

import gc
from bisect import insort
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from operator import attrgetter

import numpy as np
from simpy import Environment, Event
from simpy.events import EventPriority

from journeysim.branch.engines.steps import NONE, StepArrays
from journeysim.branch.model.day_plan import CapacityChange
from journeysim.branch.model.plan import BranchPlan, QueuePlan, Rank, StepOutcome, TouchpointPlan
from journeysim.branch.model.routing import HOLDS_SERVER, LEAVE, RENEGED_SITUATION, FollowUp
from journeysim.branch.sampling.draws import Draws, StepDraws
from journeysim.compiled import REPORTED_STEPS
from journeysim.errors import RouteError
from journeysim.language import lazy_format
from journeysim.units import NEVER

MAX_STEPS = 1_000
"""A visit that takes more steps than this is going round in circles."""

# 11. Kinds of events in their order at one tick; the visit's address is added.
CLOSING = 0
CAPACITY = 1 << 48
END_OF_SERVICE = 2 << 48
END_OF_PATIENCE = 3 << 48
ARRIVAL = 4 << 48


def simulate_days(plan: BranchPlan, draws: Draws) -> StepArrays:
    """Simulate the branch days of a batch.

    Returns
    -------
    Every step of every visit, by visit, then step; visits numbered as in ``draws``.

    Raises
    ------
    RouteError
        if a visit takes more than `MAX_STEPS` steps.
    """
    with gc_disabled():
        return collect_steps(BranchDay(plan, draws, day).run() for day in range(len(draws.capacity)))


@contextmanager
def gc_disabled() -> Iterator[None]:
    """Spare Python the search for unused rings of objects, a sixth of the time: visits form none."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


QueuePosition = tuple[int, int, int]
"""Level, time of joining less the head start, and real time of joining."""


@dataclass(slots=True, eq=False)
class StepState:
    """One step of a visit; see `StepArrays` for the fields.

    ``draws`` holds the draws for it. A server who is kept for a customer may serve others meanwhile;
    ``lending_step`` is then the step for which the server is kept. Of that step, ``is_lent`` says that its server
    is helping elsewhere, and ``departed_visit`` which customer has gone meanwhile.
    """

    touchpoint: int
    draws: StepDraws
    joined: int
    group: GroupState
    queue: int = NONE
    started: int = NONE
    ended: int = NONE
    server: int = NONE
    queue_length_seen: int = NONE
    outcome: StepOutcome = StepOutcome.IN_PROGRESS
    released: int = NONE
    follow_up: int = NONE
    lending_step: StepState | None = None
    is_lent: bool = False
    departed_visit: VisitState | None = None


@dataclass(slots=True, eq=False)
class VisitState:
    """A customer in the branch.

    Waits count from ``wait_start`` on, the arrival or a later appointment. Who waits has a ``position`` in line:
    the lowest is served first. ``held`` is a step whose server the customer keeps while others work.
    """

    number: int
    order: int
    arrival_tick: int
    wait_start: int
    start: int
    steps: list[StepState] = field(default_factory=list)
    waited: int = 0
    has_failed: bool = False
    position: QueuePosition = (0, 0, 0)
    reneges_at: int = NEVER
    held: StepState | None = None


@dataclass(slots=True, eq=False)
class GroupState:
    """A staff group; ``free`` is negative after its roster has dropped below those who are busy.

    ``busy`` are the numbers of those who serve, wrap up or are kept, ``down`` those of broken machines;
    ``held`` are the steps whose server waits for the customer to come back. ``is_off_roster`` says that nobody is
    on the roster any more today, ``stays_late`` that the last one is still there for those who wait.
    ``from_length`` is, by queue, how long it gets before the group serves it.
    """

    number: int
    time_factor: float = 1.0
    from_length: tuple[int, ...] = ()
    queues: list[QueueState] = field(default_factory=list)
    adjacent: list[QueueState] = field(default_factory=list)
    on_duty: int = 0
    free: int = 0
    busy: set[int] = field(default_factory=set)
    down: frozenset[int] = frozenset()
    held: list[StepState] = field(default_factory=list)
    is_off_roster: bool = False
    stays_late: bool = False

    def is_serving(self, queue: QueueState) -> bool:
        """Whether the group serves a queue now: some only do while it is long."""
        return self.from_length[queue.number] <= queue.peak_length


@dataclass(slots=True, eq=False)
class QueueState:
    """A queue: who waits, in the order in which they are served, and the groups that serve it.

    ``peak_length`` is how many have waited at once since nobody did while a server was free. It is ``peak_floor`` at
    least: where all who always serve the queue are away today, whoever helps where it is long stands in.
    ``is_closed`` says that all who serve the queue have gone for the day.
    """

    number: int
    plan: QueuePlan
    groups: list[GroupState]
    waiting: list[VisitState] = field(default_factory=list)
    peak_length: int = 0
    peak_floor: int = 0
    in_service: int = 0
    is_closed: bool = False

    @property
    def is_unstaffed(self) -> bool:
        """Whether nobody is on duty who ever serves it."""
        return not any(group.on_duty for group in self.groups)

    @property
    def on_duty(self) -> int:
        """Servers on duty in all groups that serve the queue now."""
        return sum(group.on_duty for group in self.groups if group.is_serving(self))

    @property
    def effective_servers(self) -> float:
        """The same as servers who take as long as the touchpoints say."""
        pace = 0.0
        for group in self.groups:  # not sum(), which rounds differently from C
            if group.is_serving(self):
                pace += group.on_duty / group.time_factor
        return pace


class ScheduledCall(Event):
    """Something that happens to a visit or a step; SimPy's own Timeout has no precedence."""

    _ok, _value = True, None

    def __init__(
        self, day: BranchDay, tick: int, action: Callable[..., None], args: tuple[VisitState | StepState, ...]
    ) -> None:
        self.env, self.callbacks = day.env, [self.fire]
        self.day, self.tick, self.action, self.args = day, tick, action, args

    def fire(self, _: Event) -> None:
        """Let it happen."""
        self.day.now = self.tick
        self.action(*self.args)


class BranchDay:
    """The branch on one day; methods stand in the order of the rules."""

    def __init__(self, plan: BranchPlan, draws: Draws, day: int) -> None:
        self.plan = plan
        self.draws = draws
        self.now = plan.day.opens
        self.env = Environment(self.now)
        self.groups = [
            GroupState(number, group.time_factor, group.from_length)
            for number, group in enumerate(plan.group_plans)
        ]
        self.queues = [
            QueueState(number, queue, [self.groups[group] for group in queue.groups])
            for number, queue in enumerate(plan.queue_plans)
        ]
        for group, group_plan in zip(self.groups, plan.group_plans, strict=True):
            group.queues = [self.queues[number] for number in group_plan.serves]
            group.adjacent = [self.queues[number] for number in group_plan.adjacent]
        self.null_group = GroupState(NONE)
        self.is_sending_home = False
        self.is_over = False
        arrivals = draws.arrivals
        first, end = np.searchsorted(arrivals.day, [day, day + 1]).tolist()
        columns = (arrivals.order, arrivals.tick, arrivals.wait_start, arrivals.start)
        rows = zip(*(column[first:end].tolist() for column in columns), strict=True)
        self.visits = [VisitState(number, *row) for number, row in enumerate(rows, first)]
        later = enumerate(draws.next_visit[first:end].tolist())
        self.next_visit = {
            self.visits[index]: self.visits[number - first] for index, number in later if number != NONE
        }
        returning = set(self.next_visit.values())
        self.upcoming = iter([visit for visit in self.visits if visit not in returning])
        self.capacity = draws.capacity[day]
        self.changes: defaultdict[int, list[tuple[GroupState, CapacityChange]]] = defaultdict(list)

    def schedule(
        self, tick: int, priority: int, action: Callable[..., None], *args: VisitState | StepState
    ) -> None:
        """Let something happen at a tick, after what has a lower precedence."""
        self.env.schedule(ScheduledCall(self, tick, action, args), EventPriority(priority), tick - self.now)

    def run(self) -> list[VisitState]:
        """Run the day to its end; returns its visits."""
        if self.visits:
            self.schedule(self.plan.day.closes, CLOSING, self.close_doors)
            self.schedule_capacity_changes()
            self.schedule_next_arrival()
            self.env.run()
            self.end_day()
        return self.visits

    # -- 1. arrivals ---------------------------------------------------------------------------------------

    def schedule_next_arrival(self) -> None:
        """Let the next customer come."""
        for visit in self.upcoming:
            self.schedule(visit.arrival_tick, ARRIVAL + visit.order, self.arrive, visit)
            return

    def schedule_return(self, visit: VisitState) -> None:
        """Let one of a fixed number, who leaves now, come again after a time, if that is before closing."""
        later = self.next_visit.get(visit)
        if later is not None:
            tick = self.now + later.arrival_tick - visit.arrival_tick
            if tick < self.plan.day.closes:
                self.schedule(tick, END_OF_SERVICE + later.order, self.enter, later)

    def first_touchpoint(self, visit: VisitState) -> int:
        """The touchpoint at which a customer begins."""
        return visit.start

    def arrive(self, visit: VisitState) -> None:
        """Come in, and let the next customer come."""
        self.schedule_next_arrival()
        self.enter(visit)

    def enter(self, visit: VisitState) -> None:
        """Take the first step; whoever comes at closing or later finds the doors shut."""
        if self.now < self.plan.day.closes:
            self.advance_visit(visit, self.first_touchpoint(visit))
            return
        queues = self.plan.touchpoint_plans[visit.start].queues
        self.begin_step(visit, visit.start).queue = queues[0] if queues else NONE
        self.end_unserved(visit, StepOutcome.CLOSED)

    # -- 2. steps ------------------------------------------------------------------------------------------

    def begin_step(self, visit: VisitState, touchpoint: int) -> StepState:
        """Begin a step at a touchpoint, with the draws for this time there."""
        if len(visit.steps) == MAX_STEPS:
            raise make_endless_route_error(
                self.plan, [step.touchpoint for step in visit.steps[-REPORTED_STEPS:]]
            )
        occurrence = [step.touchpoint for step in visit.steps].count(touchpoint)
        step = StepState(
            touchpoint, self.draws.get_step_draws(touchpoint, occurrence), self.now, self.null_group
        )
        visit.steps.append(step)
        return step

    def advance_visit(self, visit: VisitState, touchpoint: int) -> None:
        """Take steps until one takes time or the customer leaves."""
        while touchpoint > LEAVE:
            point = self.plan.touchpoint_plans[touchpoint]
            step = self.begin_step(visit, touchpoint)
            if not point.queues:
                self.start_service(visit, self.null_group)
                return
            queue = self.choose_line(visit, point)
            step.queue = queue.number
            if self.is_sending_home:
                self.end_unserved(visit, StepOutcome.CLOSED)
                return
            if point.is_courtesy and queue.is_unstaffed:
                touchpoint = self.skip_courtesy(visit)
                continue
            step.queue_length_seen = len(queue.waiting)
            for group in queue.groups:
                if group.free > 0 and group.is_serving(queue):
                    self.start_service(visit, group)
                    return
            for group in queue.groups:
                lending_step = self.find_held_server(visit, group)
                if lending_step is not None and group.is_serving(queue):
                    self.start_service(visit, group, lending_step)
                    return
            outcome = self.balk_or_reject(visit, queue)
            if outcome is None:
                self.join_queue(visit, queue)
                return
            self.end_unserved(visit, outcome)
            touchpoint = point.if_rejected if outcome == StepOutcome.REJECTED else point.if_balked
        self.schedule_return(visit)

    # -- 3. dispatch ---------------------------------------------------------------------------------------

    def find_first_waiting(
        self, queue: QueueState, predicate: Callable[[VisitState], bool]
    ) -> VisitState | None:
        """Who is next of those who ``predicate``."""
        return next(filter(predicate, queue.waiting), None)

    def select_next_customer(self, group: GroupState) -> VisitState | None:
        """The first of the group's first queue in which anybody waits, or whoever has waited longest."""
        heads = [
            queue.waiting[0]
            for queue in group.queues
            if queue.waiting and group.is_serving(queue) and self.is_still_serving(group, queue)
        ]
        if self.plan.group_plans[group.number].takes_longest_wait:
            return min(heads, key=lambda visit: visit.position[1:], default=None)
        return heads[0] if heads else None

    def dispatch(self, group: GroupState) -> None:
        """A group uses its free capacity until it is full or its queues are empty; then kept servers help."""
        while group.free > 0:
            visit = self.select_next_customer(group) or self.jockey_to_idle_server(group)
            if visit is None:
                break
            self.dequeue(visit)
            self.start_service(visit, group)
        if group.free > 0:
            for queue in group.queues:
                if not queue.waiting:
                    queue.peak_length = queue.peak_floor
        if group.stays_late and group.free > 0:
            group.stays_late = False
            group.free -= 1
        self.dispatch_held_servers(group)

    # -- 4. rosters and 9. machines ------------------------------------------------------------------------

    def skip_unstaffed_courtesies(self) -> None:
        """Let people who wait for a courtesy go on where nobody is left to do it."""

        def waits_for_courtesy(visit: VisitState) -> bool:
            return self.plan.touchpoint_plans[visit.steps[-1].touchpoint].is_courtesy

        for queue in self.queues:
            while queue.is_unstaffed and (visit := self.find_first_waiting(queue, waits_for_courtesy)):
                self.dequeue(visit)
                self.advance_visit(visit, self.skip_courtesy(visit))

    def schedule_capacity_changes(self) -> None:
        """Schedule all changes in the number of servers."""
        for group, counts in zip(self.groups, self.capacity, strict=True):
            for change in counts.iter_changes():
                self.changes[change.tick].append((group, change))
        for tick in sorted(self.changes):
            self.schedule(tick, CAPACITY, self.change_capacity)

    def change_capacity(self) -> None:
        """All counts that change now first, then people move over, then groups take work in map order."""
        for group, change in self.changes[self.now]:
            group.is_off_roster = change.is_off_roster
            stays_late = group.is_off_roster and (group.stays_late or group.on_duty > 0)
            group.free += change.servers - group.on_duty + stays_late - group.stays_late
            group.stays_late, group.on_duty = stays_late, change.servers
            if change.machine:
                group.down ^= {change.machine}
        if self.now == min(self.changes):
            self.cover_absences()
        for queue in self.queues:
            # A window for a long line keeps it open only where there is no other today.
            first = max(queue.plan.from_length, queue.peak_floor)
            queue.is_closed = all(
                group.is_off_roster or group.from_length[queue.number] > first for group in queue.groups
            )
        self.jockey_from_unstaffed_lines()
        for group in self.groups:
            self.dispatch(group)
        self.skip_unstaffed_courtesies()

    def cover_absences(self) -> None:
        """Where all who always serve a queue are away today, those who help where it is long serve it."""
        for queue in self.queues:
            thresholds = [
                group.from_length[queue.number] for group in queue.groups if not group.is_off_roster
            ]
            if min(thresholds, default=0) > queue.plan.from_length:
                queue.peak_floor = min(thresholds)
                queue.peak_length = max(queue.peak_length, queue.peak_floor)

    def is_still_serving(self, group: GroupState, queue: QueueState) -> bool:
        """Whether a group takes from a queue: the last to go only where nobody else will today."""
        return not group.stays_late or queue.is_closed

    # -- 5. joining ----------------------------------------------------------------------------------------

    def get_rank(self, visit: VisitState, queue: QueueState) -> Rank:
        """A customer's rank in a queue."""
        return queue.plan.ranks[visit.steps[-1].touchpoint][self.draws.customer_class.item(visit.number)]

    def is_expected_wait_too_long(self, visit: VisitState, queue: QueueState) -> bool:
        """Whether the wait that the line suggests is longer than acceptable (in whole ticks, so exact)."""
        acceptable = self.draws.acceptable_wait.item(visit.number)
        level = self.get_rank(visit, queue).level
        ahead = sum(other.position[0] <= level for other in queue.waiting)
        if acceptable >= NEVER:
            return False
        acceptable += max(visit.wait_start - self.now, 0)
        # Where nobody is on duty the wait has no end, however short a service is.
        return (
            queue.on_duty == 0 or (ahead + 1) * queue.plan.mean_service > acceptable * queue.effective_servers
        )

    def balk_or_reject(self, visit: VisitState, queue: QueueState) -> StepOutcome | None:
        """Why a customer does not join: rejected or balked; None for one who does."""
        plan, waiting = queue.plan, len(queue.waiting)
        if waiting >= plan.capacity or queue.is_closed:
            return StepOutcome.REJECTED
        may_balk = waiting >= plan.balk_length or (
            plan.balks_at_expected_wait and self.is_expected_wait_too_long(visit, queue)
        )
        balks = may_balk and visit.steps[-1].draws.balks[visit.number]
        return StepOutcome.BALKED if balks else None

    def get_patience_ticks(self, visit: VisitState) -> int:
        """How long a customer who joins a queue now would wait."""
        return visit.steps[-1].draws.patience.item(visit.number)

    def enqueue(self, visit: VisitState, queue: QueueState) -> None:
        """Take the place in a line that rank and time of joining give."""
        rank, joined = self.get_rank(visit, queue), visit.steps[-1].joined
        visit.position = rank.level, joined - rank.head_start, joined
        insort(queue.waiting, visit, key=attrgetter("position"))
        queue.peak_length = max(queue.peak_length, len(queue.waiting))

    def join_queue(self, visit: VisitState, queue: QueueState) -> None:
        """Stand in line, and give up when patience ends."""
        visit.reneges_at = max(self.now, visit.wait_start) + self.get_patience_ticks(visit)
        self.enqueue(visit, queue)
        if visit.reneges_at < NEVER:
            self.schedule(visit.reneges_at, END_OF_PATIENCE + visit.order, self.renege, visit)
        length = len(queue.waiting)
        for group in queue.groups:
            if group.from_length[queue.number] == length:  # a window that opens now
                self.dispatch(group)

    def dequeue(self, visit: VisitState) -> None:
        """Leave the line."""
        step = visit.steps[-1]
        self.queues[step.queue].waiting.remove(visit)
        visit.reneges_at = NEVER
        step.joined = max(step.joined, min(visit.wait_start, self.now))
        visit.waited += self.now - step.joined

    def renege(self, visit: VisitState) -> None:
        """Give up, if still waiting."""
        if visit.reneges_at != self.now:
            return  # served meanwhile
        self.dequeue(visit)
        self.end_unserved(visit, StepOutcome.RENEGED)
        self.advance_visit(visit, visit.steps[-1].draws.destination.item(RENEGED_SITUATION, visit.number))

    # -- 6. lines ------------------------------------------------------------------------------------------

    def choose_line(self, visit: VisitState, point: TouchpointPlan) -> QueueState:
        """The best line of a touchpoint; of equals the first named.

        Who stood in one at opening leaves it only for a free server, or because nobody serves it.
        """
        if len(point.queues) == 1:
            return self.queues[point.queues[0]]
        best = min((self.queues[number] for number in point.queues), key=self.compute_line_load)
        starting_line = self.draws.arrivals.line.item(visit.number)
        if starting_line != NONE and len(visit.steps) == 1 and visit.steps[-1].touchpoint == visit.start:
            present = self.queues[starting_line]
            return present if self.compute_line_load(present)[0] == self.compute_line_load(best)[0] else best
        return best

    def compute_line_load(self, line: QueueState) -> tuple[int, float]:
        """The lowest is joined: where a server is free, then by people for each server.

        Lines that nobody serves come last, by when they open.
        """
        people = len(line.waiting) + line.in_service
        if line.on_duty == 0:
            return self.find_opening_tick(line), people
        is_free = not line.waiting and any(group.free > 0 and group.is_serving(line) for group in line.groups)
        return 0 if is_free else 1, people / line.on_duty

    def find_opening_tick(self, line: QueueState) -> int:
        """When somebody will serve a line that nobody serves now."""
        opens = (
            tick
            for tick, changes in self.changes.items()
            if tick > self.now
            and any(group in line.groups and change.servers > 0 for group, change in changes)
        )
        return min(opens, default=NEVER)

    def can_jockey(self, visit: VisitState) -> bool:
        """Whether a customer waits for a touchpoint that has several lines."""
        return len(self.plan.touchpoint_plans[visit.steps[-1].touchpoint].queues) > 1

    def jockey(self, visit: VisitState, line: QueueState) -> None:
        """Stand in another line, with the same time of joining and the same patience."""
        step = visit.steps[-1]
        self.queues[step.queue].waiting.remove(visit)
        step.queue = line.number
        self.enqueue(visit, line)

    def jockey_from_unstaffed_lines(self) -> None:
        """Move people from lines that nobody serves to one that is served, if there is one."""
        for line in self.queues:
            while line.on_duty == 0 and (visit := self.find_first_waiting(line, self.can_jockey)):
                point = self.plan.touchpoint_plans[visit.steps[-1].touchpoint]
                other = self.choose_line(visit, point)
                if other.on_duty == 0:
                    break
                self.jockey(visit, other)

    def jockey_to_idle_server(self, group: GroupState) -> VisitState | None:
        """The customer who comes over to idle staff: the first in the longest line next to theirs."""
        adjacent = [line for line in group.adjacent if self.is_still_serving(group, line)]
        lines = [line for line in adjacent if any(map(self.can_jockey, line.waiting))]
        if not lines:
            return None
        longest = max(lines, key=lambda line: len(line.waiting))
        visit = self.find_first_waiting(longest, self.can_jockey)
        assert visit is not None
        served = next(
            line
            for line in group.queues
            if line.plan.line_group == longest.plan.line_group and group.is_serving(line)
        )
        self.jockey(visit, served)
        return visit

    # -- 7. service, failure and what follows --------------------------------------------------------------

    def get_service_ticks(self, visit: VisitState, group: GroupState) -> int:
        """How long the service that starts now takes."""
        return round(visit.steps[-1].draws.service.item(visit.number) * group.time_factor)

    def start_service(
        self, visit: VisitState, group: GroupState, lending_step: StepState | None = None
    ) -> None:
        """A server of the group serves, a free one or a kept ``lending_step``; nothing interrupts that."""
        step = visit.steps[-1]
        if lending_step is None:
            group.free -= 1
            if group is not self.null_group:
                step.server = 1
                while step.server in group.busy or step.server in group.down:
                    step.server += 1
                group.busy.add(step.server)
        else:
            group.held.remove(lending_step)
            lending_step.is_lent, step.lending_step = True, lending_step
            step.server = lending_step.server
        if step.queue != NONE:
            self.queues[step.queue].in_service += 1
        step.started = self.now
        step.ended = self.now + self.get_service_ticks(visit, group)
        step.released = step.ended if lending_step is None else self.now
        step.group = group
        step.outcome = StepOutcome.FAILED if step.draws.fails[visit.number] else StepOutcome.SERVED
        self.schedule(step.ended, END_OF_SERVICE + visit.order, self.end_service, visit)

    def next_touchpoint(self, visit: VisitState) -> int:
        """Where a served customer goes: by class, earlier failures and the total wait so far."""
        step = visit.steps[-1]
        route = self.plan.touchpoint_plans[step.touchpoint].route
        return step.draws.destination.item(route.find_situation(visit.has_failed, visit.waited), visit.number)

    def skip_courtesy(self, visit: VisitState) -> int:
        """Where a customer goes on to who passes a courtesy by: as if served, without a step."""
        target = BranchDay.next_touchpoint(self, visit)  # an analyst's rule is asked after a service
        visit.steps.pop()
        return target - HOLDS_SERVER if target >= HOLDS_SERVER else target

    def end_service(self, visit: VisitState) -> None:
        """The server is free, wraps up or is kept, and the customer moves on."""
        step, held = visit.steps[-1], visit.held
        if step.outcome == StepOutcome.FAILED:
            visit.has_failed = True
            target = self.plan.touchpoint_plans[step.touchpoint].if_failed
        else:
            target = self.next_touchpoint(visit)
        if step.queue != NONE:
            self.queues[step.queue].in_service -= 1
        visit.held = None
        if target >= HOLDS_SERVER:
            target -= HOLDS_SERVER
            visit.held = step
            self.hold_server(step)
        else:
            self.release_server(visit, step)
        if held is not None:
            self.release_server(visit, held)
        if target > LEAVE:
            self.advance_visit(visit, target)
            return
        if target < LEAVE:
            step.follow_up = FollowUp.decode_target(target)
        self.schedule_return(visit)

    def end_unserved(self, visit: VisitState, outcome: StepOutcome) -> None:
        """End a step in which nobody served."""
        step, held = visit.steps[-1], visit.held
        step.ended = step.released = self.now
        step.outcome = outcome
        visit.held = None
        if held is not None:
            self.release_server(visit, held)

    def free_server(self, step: StepState, wrap_up: int = 0) -> None:
        """The server of a step is free and takes the next customer; one who was kept goes back there."""
        lending_step = step.lending_step
        if lending_step is None:
            step.released = self.now + wrap_up
            step.group.free += 1
            step.group.busy.discard(step.server)
        else:
            lending_step.is_lent = False
            if lending_step.departed_visit is None:
                lending_step.group.held.append(lending_step)
            else:
                self.release_server(lending_step.departed_visit, lending_step)
        self.dispatch(step.group)

    def release_server(self, visit: VisitState, step: StepState) -> None:
        """The server of a step wraps up, or is free at once; one who helps elsewhere does so afterwards."""
        if step.is_lent:
            step.departed_visit = visit
            return
        if step in step.group.held:
            step.group.held.remove(step)
        wrap_up = round(step.draws.wrap_up.item(visit.number) * step.group.time_factor)
        if wrap_up and not self.is_over:
            self.schedule(self.now + wrap_up, END_OF_SERVICE + visit.order, self.free_server, step)
        else:
            self.free_server(step, wrap_up)

    def hold_server(self, step: StepState) -> None:
        """The server of a step waits for the customer, and helps meanwhile."""
        step.group.held.append(step)
        self.dispatch_held_servers(step.group)

    def find_held_server(self, visit: VisitState, group: GroupState) -> StepState | None:
        """A kept server who may do what a customer waits for on the back lane.

        Never the customer's own, unless that one is alone on duty.
        """
        step = visit.steps[-1]
        if not self.plan.touchpoint_plans[step.touchpoint].is_back:
            return None
        is_alone = self.queues[step.queue].on_duty <= 1
        return next((held for held in group.held if is_alone or held is not visit.held), None)

    def dispatch_held_servers(self, group: GroupState) -> None:
        """Kept servers take work of the back lane from the queues of their group."""
        if not group.held:
            return

        def can_use_held_server(visit: VisitState) -> bool:
            return self.find_held_server(visit, group) is not None

        for queue in filter(group.is_serving, group.queues):
            while group.held and (visit := self.find_first_waiting(queue, can_use_held_server)):
                lending_step = self.find_held_server(visit, group)
                self.dequeue(visit)
                self.start_service(visit, group, lending_step)

    # -- 8. closing ----------------------------------------------------------------------------------------

    def send_home(self) -> None:
        """Everybody who waits leaves at once, so that a server kept by one of them does not take another."""
        waiting = [visit for queue in self.queues for visit in queue.waiting]
        for visit in waiting:
            self.dequeue(visit)
        for visit in waiting:
            self.end_unserved(visit, StepOutcome.CLOSED)

    def close_doors(self) -> None:
        """Everybody inside is served, or those who wait are sent home, as the map says."""
        self.is_sending_home = not self.plan.day.serves_after_close
        if self.is_sending_home:
            self.send_home()

    def end_day(self) -> None:
        """When no event is left, whoever still waits leaves as closed, at the end of all that was done."""
        if any(queue.waiting for queue in self.queues):
            steps = [step for visit in self.visits for step in visit.steps]
            ends = [max(step.joined, step.ended, step.released) for step in steps]
            self.now = max(self.plan.day.closes, *ends)
            self.is_over = True
            self.send_home()


def make_endless_route_error(plan: BranchPlan, latest: Sequence[int]) -> RouteError:
    """The error of a visit that goes round in circles, with the touchpoints at which it was last."""
    names = " -> ".join(plan.touchpoints[touchpoint] for touchpoint in latest)
    return RouteError(
        lazy_format(
            "a visit took more than {} steps; the last were {}: "
            "give this route a way out (a rule to leave, or a probability below 1)",
            MAX_STEPS,
            names,
        )
    )


def collect_steps(days: Iterable[Sequence[VisitState]]) -> StepArrays:
    """The steps of all visits as arrays."""
    rows = [
        (
            visit.number, index, step.touchpoint, step.queue, step.joined, step.started, step.ended,
            step.group.number, step.server, step.queue_length_seen, step.outcome, step.released,
            step.follow_up,
        )
        for visits in days
        for visit in visits
        for index, step in enumerate(visit.steps, start=1)
    ]  # fmt: skip
    return StepArrays(*np.ascontiguousarray(np.array(rows, dtype=np.int64).reshape(-1, 13).T))
