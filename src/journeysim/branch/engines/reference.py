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
from journeysim.branch.model.day_plan import Change
from journeysim.branch.model.plan import Outcome, Plan, QueuePlan, Rank, TouchpointPlan
from journeysim.branch.model.routing import GAVE_UP, KEEPS_SERVER, LEAVE, FollowUp
from journeysim.branch.sampling.draws import Draws, StepDraws
from journeysim.compiled import STEPS_NAMED
from journeysim.errors import RouteError
from journeysim.language import filled
from journeysim.units import NEVER

MOST_STEPS = 1_000
"""A visit that takes more steps than this is going round in circles."""

# 11. Kinds of events in their order at one tick; the visit's address is added.
CLOSING = 0
CAPACITY = 1 << 48
END_OF_SERVICE = 2 << 48
END_OF_PATIENCE = 3 << 48
ARRIVAL = 4 << 48


def simulate_days(plan: Plan, draws: Draws) -> StepArrays:
    """Simulate the branch days of a batch.

    Returns
    -------
    Every step of every visit, by visit, then step; visits numbered as in ``draws``.

    Raises
    ------
    RouteError
        if a visit takes more than `MOST_STEPS` steps.
    """
    with no_garbage_sought():
        return steps_of(BranchDay(plan, draws, day).run() for day in range(len(draws.capacity)))


@contextmanager
def no_garbage_sought() -> Iterator[None]:
    """Spare Python the search for unused rings of objects, a sixth of the time: visits form none."""
    is_sought = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if is_sought:
            gc.enable()


Place = tuple[int, int, int]
"""Level, time of joining less the head start, and real time of joining."""


@dataclass(slots=True, eq=False)
class Step:
    """One step of a visit; see `StepArrays` for the fields.

    ``luck`` holds the draws for it. A server who is kept for a customer may serve others meanwhile;
    ``helper`` is then the step for which the server is kept. Of that step, ``is_away`` says that its server
    is helping elsewhere, and ``left_by`` which customer has gone meanwhile.
    """

    touchpoint: int
    luck: StepDraws
    joined: int
    group: Group
    queue: int = NONE
    started: int = NONE
    ended: int = NONE
    server: int = NONE
    queue_length_seen: int = NONE
    outcome: Outcome = Outcome.IN_PROGRESS
    released: int = NONE
    follow_up: int = NONE
    helper: Step | None = None
    is_away: bool = False
    left_by: Visit | None = None


@dataclass(slots=True, eq=False)
class Visit:
    """A customer in the branch.

    Waits count from ``expected`` on, the arrival or a later appointment. Who waits has a ``place`` in line:
    the lowest is served first. ``kept`` is a step whose server the customer keeps while others work.
    """

    number: int
    address: int
    arrives: int
    expected: int
    start: int
    steps: list[Step] = field(default_factory=list)
    waited: int = 0
    has_failed: bool = False
    place: Place = (0, 0, 0)
    gives_up: int = NEVER
    kept: Step | None = None


@dataclass(slots=True, eq=False)
class Group:
    """A staff group; ``free`` is negative after its roster has dropped below those who are busy.

    ``at_work`` are the numbers of those who serve, wrap up or are kept, ``down`` those of broken machines;
    ``kept`` are the steps whose server waits for the customer to come back. ``has_gone`` says that nobody is
    on the roster any more today, ``stays`` that the last one is still there for those who wait.
    ``from_length`` is, by queue, how long it gets before the group serves it.
    """

    number: int
    time_factor: float = 1.0
    from_length: tuple[int, ...] = ()
    queues: list[Queue] = field(default_factory=list)
    beside: list[Queue] = field(default_factory=list)
    on_duty: int = 0
    free: int = 0
    at_work: set[int] = field(default_factory=set)
    down: frozenset[int] = frozenset()
    kept: list[Step] = field(default_factory=list)
    has_gone: bool = False
    stays: bool = False

    def is_serving(self, queue: Queue) -> bool:
        """Whether the group serves a queue now: some only do while it is long."""
        return self.from_length[queue.number] <= queue.longest


@dataclass(slots=True, eq=False)
class Queue:
    """A queue: who waits, in the order in which they are served, and the groups that serve it.

    ``longest`` is how many have waited at once since nobody did while a server was free. It is ``least`` at
    least: where all who always serve the queue are away today, whoever helps where it is long stands in.
    ``is_closed`` says that all who serve the queue have gone for the day.
    """

    number: int
    plan: QueuePlan
    groups: list[Group]
    waiting: list[Visit] = field(default_factory=list)
    longest: int = 0
    least: int = 0
    in_service: int = 0
    is_closed: bool = False

    @property
    def is_deserted(self) -> bool:
        """Whether nobody is on duty who ever serves it."""
        return not any(group.on_duty for group in self.groups)

    @property
    def on_duty(self) -> int:
        """Servers on duty in all groups that serve the queue now."""
        return sum(group.on_duty for group in self.groups if group.is_serving(self))

    @property
    def pace(self) -> float:
        """The same as servers who take as long as the touchpoints say."""
        pace = 0.0
        for group in self.groups:  # not sum(), which rounds differently from C
            if group.is_serving(self):
                pace += group.on_duty / group.time_factor
        return pace


class Happening(Event):
    """Something that happens to a visit or a step; SimPy's own Timeout has no precedence."""

    _ok, _value = True, None

    def __init__(
        self, day: BranchDay, tick: int, happens: Callable[..., None], to: tuple[Visit | Step, ...]
    ) -> None:
        self.env, self.callbacks = day.env, [self.happen]
        self.day, self.tick, self.happens, self.to = day, tick, happens, to

    def happen(self, _: Event) -> None:
        """Let it happen."""
        self.day.now = self.tick
        self.happens(*self.to)


class BranchDay:
    """The branch on one day; methods stand in the order of the rules."""

    def __init__(self, plan: Plan, draws: Draws, day: int) -> None:
        self.plan = plan
        self.draws = draws
        self.now = plan.day.opens
        self.env = Environment(self.now)
        self.groups = [
            Group(number, group.time_factor, group.from_length)
            for number, group in enumerate(plan.group_plans)
        ]
        self.queues = [
            Queue(number, queue, [self.groups[group] for group in queue.groups])
            for number, queue in enumerate(plan.queue_plans)
        ]
        for group, group_plan in zip(self.groups, plan.group_plans, strict=True):
            group.queues = [self.queues[number] for number in group_plan.serves]
            group.beside = [self.queues[number] for number in group_plan.beside]
        self.nobody = Group(NONE)
        self.sends_home = False
        self.is_over = False
        arrivals = draws.arrivals
        first, end = np.searchsorted(arrivals.day, [day, day + 1]).tolist()
        columns = (arrivals.order, arrivals.tick, arrivals.expected, arrivals.start)
        rows = zip(*(column[first:end].tolist() for column in columns), strict=True)
        self.visits = [Visit(number, *row) for number, row in enumerate(rows, first)]
        later = enumerate(draws.next_visit[first:end].tolist())
        self.next_visit = {
            self.visits[place]: self.visits[number - first] for place, number in later if number != NONE
        }
        come_again = set(self.next_visit.values())
        self.coming = iter([visit for visit in self.visits if visit not in come_again])
        self.capacity = draws.capacity[day]
        self.changes: defaultdict[int, list[tuple[Group, Change]]] = defaultdict(list)

    def at(self, tick: int, precedence: int, happens: Callable[..., None], *to: Visit | Step) -> None:
        """Let something happen at a tick, after what has a lower precedence."""
        self.env.schedule(Happening(self, tick, happens, to), EventPriority(precedence), tick - self.now)

    def run(self) -> list[Visit]:
        """Run the day to its end; returns its visits."""
        if self.visits:
            self.at(self.plan.day.closes, CLOSING, self.close_doors)
            self.expect_capacity()
            self.expect_arrival()
            self.env.run()
            self.end_day()
        return self.visits

    # -- 1. arrivals ---------------------------------------------------------------------------------------

    def expect_arrival(self) -> None:
        """Let the next customer come."""
        for visit in self.coming:
            self.at(visit.arrives, ARRIVAL + visit.address, self.arrive, visit)
            return

    def expect_again(self, visit: Visit) -> None:
        """Let one of a fixed number, who leaves now, come again after a time, if that is before closing."""
        later = self.next_visit.get(visit)
        if later is not None:
            tick = self.now + later.arrives - visit.arrives
            if tick < self.plan.day.closes:
                self.at(tick, END_OF_SERVICE + later.address, self.enter, later)

    def starts_at(self, visit: Visit) -> int:
        """The touchpoint at which a customer begins."""
        return visit.start

    def arrive(self, visit: Visit) -> None:
        """Come in, and let the next customer come."""
        self.expect_arrival()
        self.enter(visit)

    def enter(self, visit: Visit) -> None:
        """Take the first step; whoever comes at closing or later finds the doors shut."""
        if self.now < self.plan.day.closes:
            self.go_to(visit, self.starts_at(visit))
            return
        queues = self.plan.touchpoint_plans[visit.start].queues
        self.begin_step(visit, visit.start).queue = queues[0] if queues else NONE
        self.end_unserved(visit, Outcome.CLOSED)

    # -- 2. steps ------------------------------------------------------------------------------------------

    def begin_step(self, visit: Visit, touchpoint: int) -> Step:
        """Begin a step at a touchpoint, with the draws for this time there."""
        if len(visit.steps) == MOST_STEPS:
            raise endless_route(self.plan, [step.touchpoint for step in visit.steps[-STEPS_NAMED:]])
        occurrence = [step.touchpoint for step in visit.steps].count(touchpoint)
        step = Step(touchpoint, self.draws.step(touchpoint, occurrence), self.now, self.nobody)
        visit.steps.append(step)
        return step

    def go_to(self, visit: Visit, touchpoint: int) -> None:
        """Take steps until one takes time or the customer leaves."""
        while touchpoint > LEAVE:
            point = self.plan.touchpoint_plans[touchpoint]
            step = self.begin_step(visit, touchpoint)
            if not point.queues:
                self.start_service(visit, self.nobody)
                return
            queue = self.choose_line(visit, point)
            step.queue = queue.number
            if self.sends_home:
                self.end_unserved(visit, Outcome.CLOSED)
                return
            if point.is_courtesy and queue.is_deserted:
                touchpoint = self.way_past(visit)
                continue
            step.queue_length_seen = len(queue.waiting)
            for group in queue.groups:
                if group.free > 0 and group.is_serving(queue):
                    self.start_service(visit, group)
                    return
            for group in queue.groups:
                helper = self.helper_for(visit, group)
                if helper is not None and group.is_serving(queue):
                    self.start_service(visit, group, helper)
                    return
            outcome = self.turned_away(visit, queue)
            if outcome is None:
                self.join(visit, queue)
                return
            self.end_unserved(visit, outcome)
            touchpoint = point.if_rejected if outcome == Outcome.REJECTED else point.if_balked
        self.expect_again(visit)

    # -- 3. dispatch ---------------------------------------------------------------------------------------

    def first_in_queue(self, queue: Queue, may: Callable[[Visit], bool]) -> Visit | None:
        """Who is next of those who ``may``."""
        return next(filter(may, queue.waiting), None)

    def next_customer(self, group: Group) -> Visit | None:
        """The first of the group's first queue in which anybody waits, or whoever has waited longest."""
        firsts = [
            queue.waiting[0]
            for queue in group.queues
            if queue.waiting and group.is_serving(queue) and self.still_serves(group, queue)
        ]
        if self.plan.group_plans[group.number].takes_longest_wait:
            return min(firsts, key=lambda visit: visit.place[1:], default=None)
        return firsts[0] if firsts else None

    def take_next(self, group: Group) -> None:
        """A group uses its free capacity until it is full or its queues are empty; then kept servers help."""
        while group.free > 0:
            visit = self.next_customer(group) or self.call_over(group)
            if visit is None:
                break
            self.step_out(visit)
            self.start_service(visit, group)
        if group.free > 0:
            for queue in group.queues:
                if not queue.waiting:
                    queue.longest = queue.least
        if group.stays and group.free > 0:
            group.stays = False
            group.free -= 1
        self.help_out(group)

    # -- 4. rosters and 9. machines ------------------------------------------------------------------------

    def pass_by(self) -> None:
        """Let people who wait for a courtesy go on where nobody is left to do it."""

        def waits_for_courtesy(visit: Visit) -> bool:
            return self.plan.touchpoint_plans[visit.steps[-1].touchpoint].is_courtesy

        for queue in self.queues:
            while queue.is_deserted and (visit := self.first_in_queue(queue, waits_for_courtesy)):
                self.step_out(visit)
                self.go_to(visit, self.way_past(visit))

    def expect_capacity(self) -> None:
        """Schedule all changes in the number of servers."""
        for group, counts in zip(self.groups, self.capacity, strict=True):
            for change in counts.changes():
                self.changes[change.tick].append((group, change))
        for tick in sorted(self.changes):
            self.at(tick, CAPACITY, self.change_capacity)

    def change_capacity(self) -> None:
        """All counts that change now first, then people move over, then groups take work in map order."""
        for group, change in self.changes[self.now]:
            group.has_gone = change.gone
            stays = group.has_gone and (group.stays or group.on_duty > 0)
            group.free += change.servers - group.on_duty + stays - group.stays
            group.stays, group.on_duty = stays, change.servers
            if change.machine:
                group.down ^= {change.machine}
        if self.now == min(self.changes):
            self.stand_in_for_absent()
        for queue in self.queues:
            # A window for a long line keeps it open only where there is no other today.
            first = max(queue.plan.from_length, queue.least)
            queue.is_closed = all(
                group.has_gone or group.from_length[queue.number] > first for group in queue.groups
            )
        self.leave_unserved_lines()
        for group in self.groups:
            self.take_next(group)
        self.pass_by()

    def stand_in_for_absent(self) -> None:
        """Where all who always serve a queue are away today, those who help where it is long serve it."""
        for queue in self.queues:
            there = [group.from_length[queue.number] for group in queue.groups if not group.has_gone]
            if min(there, default=0) > queue.plan.from_length:
                queue.least = min(there)
                queue.longest = max(queue.longest, queue.least)

    def still_serves(self, group: Group, queue: Queue) -> bool:
        """Whether a group takes from a queue: the last to go only where nobody else will today."""
        return not group.stays or queue.is_closed

    # -- 5. joining ----------------------------------------------------------------------------------------

    def rank_of(self, visit: Visit, queue: Queue) -> Rank:
        """A customer's rank in a queue."""
        return queue.plan.ranks[visit.steps[-1].touchpoint][self.draws.class_of.item(visit.number)]

    def expects_too_long(self, visit: Visit, queue: Queue) -> bool:
        """Whether the wait that the line suggests is longer than acceptable (in whole ticks, so exact)."""
        acceptable = self.draws.acceptable_wait.item(visit.number)
        level = self.rank_of(visit, queue).level
        ahead = sum(other.place[0] <= level for other in queue.waiting)
        if acceptable >= NEVER:
            return False
        acceptable += max(visit.expected - self.now, 0)
        # Where nobody is on duty the wait has no end, however short a service is.
        return queue.on_duty == 0 or (ahead + 1) * queue.plan.mean_service > acceptable * queue.pace

    def turned_away(self, visit: Visit, queue: Queue) -> Outcome | None:
        """Why a customer does not join: rejected or balked; None for one who does."""
        plan, waiting = queue.plan, len(queue.waiting)
        if waiting >= plan.capacity or queue.is_closed:
            return Outcome.REJECTED
        considers = waiting >= plan.balk_length or (
            plan.balks_at_expected_wait and self.expects_too_long(visit, queue)
        )
        balks = considers and visit.steps[-1].luck.balks[visit.number]
        return Outcome.BALKED if balks else None

    def patience_ticks(self, visit: Visit) -> int:
        """How long a customer who joins a queue now would wait."""
        return visit.steps[-1].luck.patience.item(visit.number)

    def stand_in(self, visit: Visit, queue: Queue) -> None:
        """Take the place in a line that rank and time of joining give."""
        rank, joined = self.rank_of(visit, queue), visit.steps[-1].joined
        visit.place = rank.level, joined - rank.head_start, joined
        insort(queue.waiting, visit, key=attrgetter("place"))
        queue.longest = max(queue.longest, len(queue.waiting))

    def join(self, visit: Visit, queue: Queue) -> None:
        """Stand in line, and give up when patience ends."""
        visit.gives_up = max(self.now, visit.expected) + self.patience_ticks(visit)
        self.stand_in(visit, queue)
        if visit.gives_up < NEVER:
            self.at(visit.gives_up, END_OF_PATIENCE + visit.address, self.end_patience, visit)
        length = len(queue.waiting)
        for group in queue.groups:
            if group.from_length[queue.number] == length:  # a window that opens now
                self.take_next(group)

    def step_out(self, visit: Visit) -> None:
        """Leave the line."""
        step = visit.steps[-1]
        self.queues[step.queue].waiting.remove(visit)
        visit.gives_up = NEVER
        step.joined = max(step.joined, min(visit.expected, self.now))
        visit.waited += self.now - step.joined

    def end_patience(self, visit: Visit) -> None:
        """Give up, if still waiting."""
        if visit.gives_up != self.now:
            return  # served meanwhile
        self.step_out(visit)
        self.end_unserved(visit, Outcome.RENEGED)
        self.go_to(visit, visit.steps[-1].luck.goes_to.item(GAVE_UP, visit.number))

    # -- 6. lines ------------------------------------------------------------------------------------------

    def choose_line(self, visit: Visit, point: TouchpointPlan) -> Queue:
        """The best line of a touchpoint; of equals the first named.

        Who stood in one at opening leaves it only for a free server, or because nobody serves it.
        """
        if len(point.queues) == 1:
            return self.queues[point.queues[0]]
        best = min((self.queues[number] for number in point.queues), key=self.how_full)
        stands_in = self.draws.arrivals.line.item(visit.number)
        if stands_in != NONE and len(visit.steps) == 1 and visit.steps[-1].touchpoint == visit.start:
            present = self.queues[stands_in]
            return present if self.how_full(present)[0] == self.how_full(best)[0] else best
        return best

    def how_full(self, line: Queue) -> tuple[int, float]:
        """The lowest is joined: where a server is free, then by people for each server.

        Lines that nobody serves come last, by when they open.
        """
        people = len(line.waiting) + line.in_service
        if line.on_duty == 0:
            return self.opens_at(line), people
        is_free = not line.waiting and any(group.free > 0 and group.is_serving(line) for group in line.groups)
        return 0 if is_free else 1, people / line.on_duty

    def opens_at(self, line: Queue) -> int:
        """When somebody will serve a line that nobody serves now."""
        opens = (
            tick
            for tick, changes in self.changes.items()
            if tick > self.now
            and any(group in line.groups and change.servers > 0 for group, change in changes)
        )
        return min(opens, default=NEVER)

    def may_change_lines(self, visit: Visit) -> bool:
        """Whether a customer waits for a touchpoint that has several lines."""
        return len(self.plan.touchpoint_plans[visit.steps[-1].touchpoint].queues) > 1

    def change_lines(self, visit: Visit, line: Queue) -> None:
        """Stand in another line, with the same time of joining and the same patience."""
        step = visit.steps[-1]
        self.queues[step.queue].waiting.remove(visit)
        step.queue = line.number
        self.stand_in(visit, line)

    def leave_unserved_lines(self) -> None:
        """Move people from lines that nobody serves to one that is served, if there is one."""
        for line in self.queues:
            while line.on_duty == 0 and (visit := self.first_in_queue(line, self.may_change_lines)):
                point = self.plan.touchpoint_plans[visit.steps[-1].touchpoint]
                other = self.choose_line(visit, point)
                if other.on_duty == 0:
                    break
                self.change_lines(visit, other)

    def call_over(self, group: Group) -> Visit | None:
        """The customer who comes over to idle staff: the first in the longest line next to theirs."""
        beside = [line for line in group.beside if self.still_serves(group, line)]
        lines = [line for line in beside if any(map(self.may_change_lines, line.waiting))]
        if not lines:
            return None
        longest = max(lines, key=lambda line: len(line.waiting))
        visit = self.first_in_queue(longest, self.may_change_lines)
        assert visit is not None
        served = next(
            line
            for line in group.queues
            if line.plan.line_group == longest.plan.line_group and group.is_serving(line)
        )
        self.change_lines(visit, served)
        return visit

    # -- 7. service, failure and what follows --------------------------------------------------------------

    def service_ticks(self, visit: Visit, group: Group) -> int:
        """How long the service that starts now takes."""
        return round(visit.steps[-1].luck.service.item(visit.number) * group.time_factor)

    def start_service(self, visit: Visit, group: Group, helper: Step | None = None) -> None:
        """A server of the group serves, a free one or a kept ``helper``; nothing interrupts that."""
        step = visit.steps[-1]
        if helper is None:
            group.free -= 1
            if group is not self.nobody:
                step.server = 1
                while step.server in group.at_work or step.server in group.down:
                    step.server += 1
                group.at_work.add(step.server)
        else:
            group.kept.remove(helper)
            helper.is_away, step.helper = True, helper
            step.server = helper.server
        if step.queue != NONE:
            self.queues[step.queue].in_service += 1
        step.started = self.now
        step.ended = self.now + self.service_ticks(visit, group)
        step.released = step.ended if helper is None else self.now
        step.group = group
        step.outcome = Outcome.FAILED if step.luck.fails[visit.number] else Outcome.SERVED
        self.at(step.ended, END_OF_SERVICE + visit.address, self.end_service, visit)

    def way_on(self, visit: Visit) -> int:
        """Where a served customer goes: by class, earlier failures and the total wait so far."""
        step = visit.steps[-1]
        route = self.plan.touchpoint_plans[step.touchpoint].route
        return step.luck.goes_to.item(route.situation(visit.has_failed, visit.waited), visit.number)

    def way_past(self, visit: Visit) -> int:
        """Where a customer goes on to who passes a courtesy by: as if served, without a step."""
        target = BranchDay.way_on(self, visit)  # an analyst's rule is asked after a service
        visit.steps.pop()
        return target - KEEPS_SERVER if target >= KEEPS_SERVER else target

    def end_service(self, visit: Visit) -> None:
        """The server is free, wraps up or is kept, and the customer moves on."""
        step, kept = visit.steps[-1], visit.kept
        if step.outcome == Outcome.FAILED:
            visit.has_failed = True
            target = self.plan.touchpoint_plans[step.touchpoint].if_failed
        else:
            target = self.way_on(visit)
        if step.queue != NONE:
            self.queues[step.queue].in_service -= 1
        visit.kept = None
        if target >= KEEPS_SERVER:
            target -= KEEPS_SERVER
            visit.kept = step
            self.keep(step)
        else:
            self.let_go(visit, step)
        if kept is not None:
            self.let_go(visit, kept)
        if target > LEAVE:
            self.go_to(visit, target)
            return
        if target < LEAVE:
            step.follow_up = FollowUp.number(target)
        self.expect_again(visit)

    def end_unserved(self, visit: Visit, outcome: Outcome) -> None:
        """End a step in which nobody served."""
        step, kept = visit.steps[-1], visit.kept
        step.ended = step.released = self.now
        step.outcome = outcome
        visit.kept = None
        if kept is not None:
            self.let_go(visit, kept)

    def free_server(self, step: Step, wrap_up: int = 0) -> None:
        """The server of a step is free and takes the next customer; one who was kept goes back there."""
        helper = step.helper
        if helper is None:
            step.released = self.now + wrap_up
            step.group.free += 1
            step.group.at_work.discard(step.server)
        else:
            helper.is_away = False
            if helper.left_by is None:
                helper.group.kept.append(helper)
            else:
                self.let_go(helper.left_by, helper)
        self.take_next(step.group)

    def let_go(self, visit: Visit, step: Step) -> None:
        """The server of a step wraps up, or is free at once; one who helps elsewhere does so afterwards."""
        if step.is_away:
            step.left_by = visit
            return
        if step in step.group.kept:
            step.group.kept.remove(step)
        wrap_up = round(step.luck.wrap_up.item(visit.number) * step.group.time_factor)
        if wrap_up and not self.is_over:
            self.at(self.now + wrap_up, END_OF_SERVICE + visit.address, self.free_server, step)
        else:
            self.free_server(step, wrap_up)

    def keep(self, step: Step) -> None:
        """The server of a step waits for the customer, and helps meanwhile."""
        step.group.kept.append(step)
        self.help_out(step.group)

    def helper_for(self, visit: Visit, group: Group) -> Step | None:
        """A kept server who may do what a customer waits for on the back lane.

        Never the customer's own, unless that one is alone on duty.
        """
        step = visit.steps[-1]
        if not self.plan.touchpoint_plans[step.touchpoint].is_back:
            return None
        is_alone = self.queues[step.queue].on_duty <= 1
        return next((kept for kept in group.kept if is_alone or kept is not visit.kept), None)

    def help_out(self, group: Group) -> None:
        """Kept servers take work of the back lane from the queues of their group."""
        if not group.kept:
            return

        def can_be_helped(visit: Visit) -> bool:
            return self.helper_for(visit, group) is not None

        for queue in filter(group.is_serving, group.queues):
            while group.kept and (visit := self.first_in_queue(queue, can_be_helped)):
                helper = self.helper_for(visit, group)
                self.step_out(visit)
                self.start_service(visit, group, helper)

    # -- 8. closing ----------------------------------------------------------------------------------------

    def send_home(self) -> None:
        """Everybody who waits leaves at once, so that a server kept by one of them does not take another."""
        left = [visit for queue in self.queues for visit in queue.waiting]
        for visit in left:
            self.step_out(visit)
        for visit in left:
            self.end_unserved(visit, Outcome.CLOSED)

    def close_doors(self) -> None:
        """Everybody inside is served, or those who wait are sent home, as the map says."""
        self.sends_home = not self.plan.day.serves_out
        if self.sends_home:
            self.send_home()

    def end_day(self) -> None:
        """When no event is left, whoever still waits leaves as closed, at the end of all that was done."""
        if any(queue.waiting for queue in self.queues):
            steps = [step for visit in self.visits for step in visit.steps]
            ends = [max(step.joined, step.ended, step.released) for step in steps]
            self.now = max(self.plan.day.closes, *ends)
            self.is_over = True
            self.send_home()


def endless_route(plan: Plan, latest: Sequence[int]) -> RouteError:
    """The error of a visit that goes round in circles, with the touchpoints at which it was last."""
    names = " -> ".join(plan.touchpoints[touchpoint] for touchpoint in latest)
    return RouteError(
        filled(
            "a visit took more than {} steps; the last were {}: "
            "give this route a way out (a rule to leave, or a probability below 1)",
            MOST_STEPS,
            names,
        )
    )


def steps_of(days: Iterable[Sequence[Visit]]) -> StepArrays:
    """The steps of all visits as arrays."""
    rows = [
        (
            visit.number, place, step.touchpoint, step.queue, step.joined, step.started, step.ended,
            step.group.number, step.server, step.queue_length_seen, step.outcome, step.released,
            step.follow_up,
        )
        for visits in days
        for visit in visits
        for place, step in enumerate(visit.steps, start=1)
    ]  # fmt: skip
    return StepArrays(*np.ascontiguousarray(np.array(rows, dtype=np.int64).reshape(-1, 13).T))
