"""The SimPy reference engine, which simulates branch days by event scheduling.

The engine is a deterministic function ``(plan, draws) -> steps``, and all times are integer ticks. It is
written for readability and follows the numbered rules in docs/explanation/branch-day.md. The C engine,
compiled/branch_day.c, mirrors its functions and produces the same steps many times faster. The optional queue
rules are in ``reference_queue_rules``, and ``reference_hooks`` runs the engine.

Notes
-----
The engine schedules events directly on SimPy's event queue instead of using processes and resources, for two
reasons:

- Both engines must break ties identically. Simultaneous events are ordered by type and then by visit id
  (rule 11), whereas SimPy processes resume in the order in which their events happened to be scheduled.
- ``simpy.Resource`` has a fixed capacity and a single queue. Here a staff group serves several queues and
  changes size with its roster, customers jockey between the lines of a line group, and a server who is held
  for one customer can help another in the meantime.

bench/textbook_simpy.py shows the conventional style, with processes and resources, for simpler models.
"""

from __future__ import annotations

from bisect import insort
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from operator import attrgetter

import numpy as np
from simpy import Environment, Event
from simpy.events import EventPriority

from journeysim.branch.engines.steps import NONE, StepArrays
from journeysim.branch.model.day_plan import CapacityChange
from journeysim.branch.model.plan import BranchPlan, QueuePlan, Rank, StepOutcome, TouchpointPlan
from journeysim.branch.model.routing import HOLDS_SERVER, LEAVE, RENEGED_SITUATION, FollowUp
from journeysim.branch.sampling.draws import Draws, StepDraws
from journeysim.compiled import REPORTED_STEPS, RULE_EFFECTS_DTYPE
from journeysim.errors import RouteError
from journeysim.language import lazy_format
from journeysim.units import NEVER

MAX_STEPS = 1_000
"""A visit with more steps than this is assumed to be in an endless loop."""

# Rule 11: priorities of the event types within one tick. The visit's id within its day is added to break
# ties.
CLOSING = 0
CAPACITY = 1 << 48
END_OF_SERVICE = 2 << 48
TIMER = 3 << 48
END_OF_PATIENCE = 4 << 48
ARRIVAL = 5 << 48


QueuePosition = tuple[int, int, int]
"""Sort key in a queue: priority level, joining time minus the head start, and actual joining time."""


@dataclass(slots=True, eq=False)
class StepState:
    """Mutable state of one step of a visit, with fields as in `StepArrays`.

    ``draws`` holds the step's random inputs. A server who is held for one customer can serve another in the
    meantime, and ``lending_step`` is then the step that holds the server. On the lending step, ``is_lent`` is
    true while its server helps elsewhere, and ``departed_visit`` is its customer if they have left in the
    meantime.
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
    # effects of the optional queue rules, as in `RuleEffects` in branch_day.h
    callback_wait: int = 0
    standing: int = 0
    no_show_delay: int = 0
    no_show_time: int = 0
    no_show_group: int = 0


@dataclass(slots=True, eq=False)
class VisitState:
    """Mutable state of a customer in the branch.

    Waiting time counts from ``wait_start``, which is the arrival or a later appointment time. In a queue, the
    lowest ``position`` is served first. ``held`` is an earlier step whose server is waiting for the customer.
    ``entered`` is the tick at which the customer reached the current queue, after any extra wait.
    """

    number: int
    order: int
    arrival_tick: int
    wait_start: int
    start: int
    steps: list[StepState] = field(default_factory=list)
    entered: int = 0
    waited: int = 0
    has_failed: bool = False
    position: QueuePosition = (0, 0, 0)
    reneges_at: int = NEVER
    held: StepState | None = None


@dataclass(slots=True, eq=False)
class GroupState:
    """Mutable state of a staff group during a day.

    Attributes
    ----------
    from_length : by queue, the length at which the group starts to serve it.
    free : idle servers; negative if the roster has dropped below the number of busy servers.
    busy : numbers of the servers who are serving, wrapping up or held.
    down : numbers of the broken machines.
    held : the steps whose server is waiting for the customer to return.
    is_off_roster : whether the group has no more shifts today.
    stays_late : whether the last server is staying on for the customers who are still waiting.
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
        """Return whether the staff group currently takes customers from a given queue.

        The answer can depend on a threshold for the queue's length.
        """
        return self.from_length[queue.number] <= queue.peak_length


@dataclass(slots=True, eq=False)
class QueueState:
    """Mutable state of a queue: the waiting customers in service order, and the groups serving them.

    ``peak_length`` is the greatest length since the queue was last empty with a server free. It never drops
    below ``peak_floor``, which is raised so that overflow staff cover the queue if its regular staff are away
    all day. ``is_closed`` is true once all of the queue's staff have left for the day.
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
        """Whether none of the queue's staff groups has a server on duty."""
        return not any(group.on_duty for group in self.groups)

    @property
    def on_duty(self) -> int:
        """Number of servers on duty in the groups that currently serve the queue."""
        return sum(group.on_duty for group in self.groups if group.is_serving(self))

    @property
    def effective_servers(self) -> float:
        """Number of servers currently on duty for the queue, weighted by their speed."""
        pace = 0.0
        for group in self.groups:  # not sum(), which rounds differently from C
            if group.is_serving(self):
                pace += group.on_duty / group.time_factor
        return pace


class ScheduledCall(Event):
    """A SimPy event that calls a function at a given simulation time.

    SimPy's own ``Timeout`` cannot be given a priority.
    """

    _ok, _value = True, None

    def __init__(
        self, day: BranchDay, tick: int, action: Callable[..., None], args: tuple[VisitState | StepState, ...]
    ) -> None:
        self.env, self.callbacks = day.env, [self.fire]
        self.day, self.tick, self.action, self.args = day, tick, action, args

    def fire(self, _: Event) -> None:
        """Advance the simulation clock to the time of this event and call its function."""
        self.day.now = self.tick
        self.action(*self.args)


class BranchDay:
    """Simulation of one day in a branch.

    The methods are grouped by the numbered rules of the simulation.
    """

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
        """Schedule a function call at a given simulation time; ties go to the lowest ``priority``."""
        self.env.schedule(ScheduledCall(self, tick, action, args), EventPriority(priority), tick - self.now)

    def run(self) -> list[VisitState]:
        """Simulate the day to its end and return its visits."""
        if self.visits:
            self.schedule(self.plan.day.closes, CLOSING, self.close_doors)
            self.schedule_capacity_changes()
            self.schedule_next_arrival()
            self.env.run()
            self.end_day()
        return self.visits

    # -- 1. arrivals ---------------------------------------------------------------------------------------

    def schedule_next_arrival(self) -> None:
        """Schedule the arrival of the next customer, if there is one."""
        for visit in self.upcoming:
            self.schedule(visit.arrival_tick, ARRIVAL + visit.order, self.arrive, visit)
            return

    def schedule_return(self, visit: VisitState) -> None:
        """Schedule a departing customer's next visit.

        This applies to members of a finite population, if the visit falls before closing.
        """
        later = self.next_visit.get(visit)
        if later is not None:
            tick = self.now + later.arrival_tick - visit.arrival_tick
            if tick < self.plan.day.closes:
                self.schedule(tick, END_OF_SERVICE + later.order, self.enter, later)

    def first_touchpoint(self, visit: VisitState) -> int:
        """Return the touchpoint at which a customer starts."""
        return visit.start

    def arrive(self, visit: VisitState) -> None:
        """Handle a customer's arrival and schedule the next arrival."""
        self.schedule_next_arrival()
        self.enter(visit)

    def enter(self, visit: VisitState) -> None:
        """Start an arriving customer's visit, or turn the customer away if the branch has closed."""
        if self.now < self.plan.day.closes:
            self.advance_visit(visit, self.first_touchpoint(visit))
            return
        queues = self.plan.touchpoint_plans[visit.start].queues
        self.begin_step(visit, visit.start).queue = queues[0] if queues else NONE
        self.end_unserved(visit, StepOutcome.CLOSED)

    # -- 2. steps ------------------------------------------------------------------------------------------

    def begin_step(self, visit: VisitState, touchpoint: int) -> StepState:
        """Start a customer's next step at a touchpoint.

        Each repetition of the touchpoint uses its own random draws.
        """
        if len(visit.steps) == MAX_STEPS:
            raise make_endless_route_error(
                self.plan, [step.touchpoint for step in visit.steps[-REPORTED_STEPS:]]
            )
        occurrence = [step.touchpoint for step in visit.steps].count(touchpoint)
        step = StepState(
            touchpoint, self.draws.get_step_draws(touchpoint, occurrence), self.now, self.null_group
        )
        visit.steps.append(step)
        visit.entered = self.now
        return step

    def advance_visit(self, visit: VisitState, touchpoint: int) -> None:
        """Route a customer through touchpoints until they wait, start a service or leave."""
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
            outcome = self.reach_queue(visit, queue)
            if outcome is None:
                return
            touchpoint = self.turn_away(visit, outcome)
        self.schedule_return(visit)

    def reach_queue(self, visit: VisitState, queue: QueueState) -> StepOutcome | None:
        """Serve or enqueue an arriving customer, or return the reason why they do not join."""
        for group in queue.groups:
            if group.free > 0 and group.is_serving(queue):
                self.start_service(visit, group)
                return None
        for group in queue.groups:
            lending_step = self.find_held_server(visit, group)
            if lending_step is not None and group.is_serving(queue):
                self.start_service(visit, group, lending_step)
                return None
        outcome = self.balk_or_reject(visit, queue)
        if outcome is None:
            self.join_queue(visit, queue)
        return outcome

    def turn_away(self, visit: VisitState, outcome: StepOutcome) -> int:
        """Record that a customer refuses to join a queue or is not admitted.

        The result is where the customer goes next.
        """
        point = self.plan.touchpoint_plans[visit.steps[-1].touchpoint]
        self.end_unserved(visit, outcome)
        return point.if_rejected if outcome == StepOutcome.REJECTED else point.if_balked

    # -- 3. dispatch ---------------------------------------------------------------------------------------

    def find_first_waiting(
        self, queue: QueueState, predicate: Callable[[VisitState], bool]
    ) -> VisitState | None:
        """Return the first waiting customer who satisfies ``predicate``, or None."""
        return next(filter(predicate, queue.waiting), None)

    def select_next_customer(self, group: GroupState) -> VisitState | None:
        """Return the customer whom a staff group serves next, or None if nobody is waiting.

        Depending on the group's setting, this is the head of its first non-empty queue, or the head that has
        waited longest.
        """
        heads = [
            queue.waiting[0]
            for queue in group.queues
            if queue.waiting and group.is_serving(queue) and self.is_still_serving(group, queue)
        ]
        if self.plan.group_plans[group.number].takes_longest_wait:
            return min(heads, key=lambda visit: visit.position[1:], default=None)
        return heads[0] if heads else None

    def dispatch(self, group: GroupState) -> None:
        """Assign waiting customers to the available servers of a staff group.

        Free servers are used first, and then servers that are held for a customer.
        """
        while group.free > 0:
            visit = self.select_next_customer(group) or self.jockey_to_idle_server(group)
            if visit is None:
                break
            self.dequeue(visit)
            self.start_service(visit, group)
        if group.free > 0:
            for queue in group.queues:
                self.close_overflow_windows(queue)
        if group.stays_late and group.free > 0:
            group.stays_late = False
            group.free -= 1
        self.dispatch_held_servers(group)

    def close_overflow_windows(self, queue: QueueState) -> None:
        """Close the extra service windows that opened for a long queue, if the queue is now empty."""
        if not queue.waiting:
            queue.peak_length = queue.peak_floor

    # -- 4. rosters and 9. machines ------------------------------------------------------------------------

    def skip_unstaffed_courtesies(self) -> None:
        """Let waiting customers skip an optional touchpoint that no longer has staff."""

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
        """Apply the staffing changes and breakdowns that are due now, and reassign waiting customers.

        All server counts change first, then customers switch lines, then groups take customers in map order.
        """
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
            # An overflow window keeps a queue open only if the queue has no regular staff today.
            first = max(queue.plan.from_length, queue.peak_floor)
            queue.is_closed = all(
                group.is_off_roster or group.from_length[queue.number] > first for group in queue.groups
            )
        self.jockey_from_unstaffed_lines()
        for group in self.groups:
            self.dispatch(group)
        self.skip_unstaffed_courtesies()

    def cover_absences(self) -> None:
        """Assign backup staff to any queue whose regular staff are all absent today."""
        for queue in self.queues:
            thresholds = [
                group.from_length[queue.number] for group in queue.groups if not group.is_off_roster
            ]
            if min(thresholds, default=0) > queue.plan.from_length:
                queue.peak_floor = min(thresholds)
                queue.peak_length = max(queue.peak_length, queue.peak_floor)

    def is_still_serving(self, group: GroupState, queue: QueueState) -> bool:
        """Return whether a staff group still takes customers from a queue.

        A server who stays late does so only for queues that nobody else will serve today.
        """
        return not group.stays_late or queue.is_closed

    # -- 5. joining ----------------------------------------------------------------------------------------

    def get_rank(self, visit: VisitState, queue: QueueState) -> Rank:
        """Return the priority values that determine a customer's position in a queue.

        The values are the priority level and the head start.
        """
        return queue.plan.ranks[visit.steps[-1].touchpoint][self.draws.customer_class.item(visit.number)]

    def count_ahead(self, visit: VisitState, queue: QueueState) -> int:
        """Count the waiting customers who have the same or higher priority than a new arrival."""
        level = self.get_rank(visit, queue).level
        return sum(other.position[0] <= level for other in queue.waiting)

    def is_expected_wait_too_long(self, visit: VisitState, queue: QueueState) -> bool:
        """Return whether a customer who sees a queue expects to wait longer than they find acceptable.

        The comparison is in integer ticks, so it is exact.
        """
        acceptable = self.draws.acceptable_wait.item(visit.number)
        ahead = self.count_ahead(visit, queue)
        if acceptable >= NEVER:
            return False
        acceptable += max(visit.wait_start - self.now, 0)
        # With no server on duty the expected wait is infinite, however short the service.
        return (
            queue.on_duty == 0 or (ahead + 1) * queue.plan.mean_service > acceptable * queue.effective_servers
        )

    def is_full(self, visit: VisitState, queue: QueueState) -> bool:  # noqa: ARG002
        """Return whether a queue has no room for a customer."""
        return len(queue.waiting) >= queue.plan.capacity

    def balk_or_reject(self, visit: VisitState, queue: QueueState) -> StepOutcome | None:
        """Return REJECTED if a customer is turned away, BALKED if they will not queue, or else None."""
        plan, waiting = queue.plan, len(queue.waiting)
        if self.is_full(visit, queue) or queue.is_closed:
            return StepOutcome.REJECTED
        may_balk = waiting >= plan.balk_length or (
            plan.balks_at_expected_wait and self.is_expected_wait_too_long(visit, queue)
        )
        balks = may_balk and visit.steps[-1].draws.balks[visit.number]
        return StepOutcome.BALKED if balks else None

    def get_patience_ticks(self, visit: VisitState) -> int:
        """Return how long a customer is willing to queue, in ticks."""
        return visit.steps[-1].draws.patience.item(visit.number)

    def enqueue(self, visit: VisitState, queue: QueueState) -> None:
        """Insert a customer into a queue at the position given by their priority and joining time."""
        rank = self.get_rank(visit, queue)
        visit.position = rank.level, visit.entered - rank.head_start, visit.entered
        insort(queue.waiting, visit, key=attrgetter("position"))
        queue.peak_length = max(queue.peak_length, len(queue.waiting))

    def start_patience(self, visit: VisitState) -> None:
        """Schedule a customer's abandonment for when their patience runs out."""
        visit.reneges_at = max(self.now, visit.wait_start) + self.get_patience_ticks(visit)
        if visit.reneges_at < NEVER:
            self.schedule(visit.reneges_at, END_OF_PATIENCE + visit.order, self.renege, visit)

    def join_queue(self, visit: VisitState, queue: QueueState) -> None:
        """Add a customer to a queue, and call in extra staff if the queue gets long."""
        self.start_patience(visit)
        self.enqueue(visit, queue)
        length = len(queue.waiting)
        for group in queue.groups:
            if group.from_length[queue.number] == length:  # an overflow window opens now
                self.dispatch(group)

    def unlink(self, visit: VisitState) -> None:
        """Take a customer out of their queue."""
        self.queues[visit.steps[-1].queue].waiting.remove(visit)

    def dequeue(self, visit: VisitState) -> None:
        """Remove a customer from a queue and add the time spent there to the customer's total wait."""
        self.unlink(visit)
        self.count_wait(visit)

    def count_wait(self, visit: VisitState) -> None:
        """End a customer's wait and add it to their total waiting time."""
        step = visit.steps[-1]
        visit.reneges_at = NEVER
        step.joined = max(step.joined, min(visit.wait_start, self.now))
        visit.waited += self.now - step.joined

    def renege(self, visit: VisitState) -> None:
        """Make a customer who has run out of patience leave the queue."""
        if visit.reneges_at != self.now:
            return  # stale event: the customer has already left the queue
        self.dequeue(visit)
        self.end_unserved(visit, StepOutcome.RENEGED)
        self.advance_visit(visit, visit.steps[-1].draws.destination.item(RENEGED_SITUATION, visit.number))

    # -- 6. lines ------------------------------------------------------------------------------------------

    def choose_line(self, visit: VisitState, point: TouchpointPlan) -> QueueState:
        """Return the least busy queue at a touchpoint, or the first one listed if there is a tie.

        A customer who was already in a line at opening switches only to a free server, or if their line is
        unstaffed.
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
        """Rate how busy a waiting line is, so that customers can choose the least busy.

        Lines with a free server come first, then lines by customers per server, then unstaffed lines by the
        time at which they open.
        """
        people = len(line.waiting) + line.in_service
        if line.on_duty == 0:
            return self.find_opening_tick(line), people
        is_free = not line.waiting and any(group.free > 0 and group.is_serving(line) for group in line.groups)
        return 0 if is_free else 1, people / line.on_duty

    def find_opening_tick(self, line: QueueState) -> int:
        """Return the tick at which an unstaffed line next gets a server, or `NEVER`."""
        opens = (
            tick
            for tick, changes in self.changes.items()
            if tick > self.now
            and any(group in line.groups and change.servers > 0 for group, change in changes)
        )
        return min(opens, default=NEVER)

    def can_jockey(self, visit: VisitState) -> bool:
        """Return whether a waiting customer's touchpoint has other lines to switch to."""
        return len(self.plan.touchpoint_plans[visit.steps[-1].touchpoint].queues) > 1

    def jockey(self, visit: VisitState, line: QueueState) -> None:
        """Move a customer to another line without restarting their wait."""
        self.unlink(visit)
        visit.steps[-1].queue = line.number
        self.enqueue(visit, line)

    def jockey_from_unstaffed_lines(self) -> None:
        """Move customers from unstaffed lines to a staffed line, if there is one."""
        for line in self.queues:
            while line.on_duty == 0 and (visit := self.find_first_waiting(line, self.can_jockey)):
                point = self.plan.touchpoint_plans[visit.steps[-1].touchpoint]
                other = self.choose_line(visit, point)
                if other.on_duty == 0:
                    break
                self.jockey(visit, other)

    def find_open_line(self, group: GroupState, queue: QueueState) -> QueueState | None:
        """Return the line that a staff group is currently serving, or None.

        Only the lines that are side by side with ``queue`` are searched.
        """
        lines = (line for line in group.queues if line.plan.line_group == queue.plan.line_group)
        return next(filter(group.is_serving, lines), None)

    def jockey_to_idle_server(self, group: GroupState) -> VisitState | None:
        """Move a waiting customer from the longest adjacent line to an idle server.

        The first customer in that line is moved and returned.
        """
        adjacent = [line for line in group.adjacent if self.is_still_serving(group, line)]
        lines = [
            line
            for line in adjacent
            if any(map(self.can_jockey, line.waiting)) and self.find_open_line(group, line)
        ]
        if not lines:
            return None
        longest = max(lines, key=lambda line: len(line.waiting))
        visit = self.find_first_waiting(longest, self.can_jockey)
        served = self.find_open_line(group, longest)
        assert visit is not None
        assert served is not None
        self.jockey(visit, served)
        return visit

    # -- 7. service, failure and routing -------------------------------------------------------------------

    def get_service_ticks(self, visit: VisitState, group: GroupState) -> int:
        """Return the duration of the service that starts now, in ticks."""
        return round(visit.steps[-1].draws.service.item(visit.number) * group.time_factor)

    def claim_free_server(self, group: GroupState) -> int:
        """Mark the first available server in a staff group as busy, and return its number."""
        server = 1
        while server in group.busy or server in group.down:
            server += 1
        group.busy.add(server)
        return server

    def start_service(
        self, visit: VisitState, group: GroupState, lending_step: StepState | None = None
    ) -> None:
        """Start a non-preemptive service for a customer.

        The server is either a free one or the one held by ``lending_step``.
        """
        step = visit.steps[-1]
        if lending_step is None:
            group.free -= 1
            if group is not self.null_group:
                step.server = self.claim_free_server(group)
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
        """Return where a customer goes after being served.

        The target depends on the customer's class, earlier failures and total wait.
        """
        step = visit.steps[-1]
        route = self.plan.touchpoint_plans[step.touchpoint].route
        return step.draws.destination.item(route.find_situation(visit.has_failed, visit.waited), visit.number)

    def skip_courtesy(self, visit: VisitState) -> int:
        """Skip an optional touchpoint that has no staff, and return where the customer goes next.

        The customer is routed as if served, but no step is recorded.
        """
        target = BranchDay.next_touchpoint(self, visit)  # custom rules apply only after a real service
        visit.steps.pop()
        return target - HOLDS_SERVER if target >= HOLDS_SERVER else target

    def end_service(self, visit: VisitState) -> None:
        """Finish serving a customer and send the customer to the next step of the visit.

        The server is either released or kept for the same customer.
        """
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
        """End a step in which the customer was not served, and release any server reserved for them."""
        step, held = visit.steps[-1], visit.held
        step.ended = step.released = self.now
        step.outcome = outcome
        visit.held = None
        if held is not None:
            self.release_server(visit, held)

    def free_server(self, step: StepState, wrap_up: int = 0) -> None:
        """Make a staff member or machine available for the next customer.

        A server borrowed from another customer goes back to being held for that customer.
        """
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
        """Release the staff member or machine that served a customer, after any wrap-up time.

        A server who is helping another customer is released when that service ends.
        """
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
        """Keep a staff member or machine reserved for a customer after their service ends.

        The server remains available for back-office work.
        """
        step.group.held.append(step)
        self.dispatch_held_servers(step.group)

    def find_held_server(self, visit: VisitState, group: GroupState) -> StepState | None:
        """Find a reserved but idle staff member who can take on a back-office task.

        Return the step that holds the server, or None. The customer's own server is eligible only if no other
        server is on duty.
        """
        step = visit.steps[-1]
        if not self.plan.touchpoint_plans[step.touchpoint].is_back:
            return None
        is_alone = self.queues[step.queue].on_duty <= 1
        return next((held for held in group.held if is_alone or held is not visit.held), None)

    def dispatch_held_servers(self, group: GroupState) -> None:
        """Give back-office tasks to staff who are reserved for a customer but idle."""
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
        """End the visits of all waiting customers with the outcome CLOSED.

        All queues are emptied first, so that a server released by one customer does not start serving
        another.
        """
        waiting = [visit for queue in self.queues for visit in queue.waiting]
        for visit in waiting:
            self.dequeue(visit)
        for visit in waiting:
            self.end_unserved(visit, StepOutcome.CLOSED)

    def close_doors(self) -> None:
        """Close the branch's doors at the end of opening hours.

        Waiting customers are sent home unless the journey map serves them after closing.
        """
        self.is_sending_home = not self.plan.day.serves_after_close
        if self.is_sending_home:
            self.send_home()

    def end_day(self) -> None:
        """Send home any customers who are still waiting after the day's last event."""
        if any(queue.waiting for queue in self.queues):
            steps = [step for visit in self.visits for step in visit.steps]
            ends = [max(step.joined, step.ended, step.released) for step in steps]
            self.now = max(self.plan.day.closes, *ends)
            self.is_over = True
            self.send_home()


def make_endless_route_error(plan: BranchPlan, latest: Sequence[int]) -> RouteError:
    """Build the error for a visit that is stuck in a routing loop, naming its latest touchpoints."""
    names = " -> ".join(plan.touchpoints[touchpoint] for touchpoint in latest)
    return RouteError(
        lazy_format(
            "a visit took more than {} steps, ending with {}: give this loop an exit (a rule that leads to "
            "leave, or a probability below 1)",
            MAX_STEPS,
            names,
        )
    )


def collect_steps(plan: BranchPlan, days: Iterable[Sequence[VisitState]]) -> StepArrays:
    """Convert the steps of all simulated visits to `StepArrays`."""
    rows, effects, get_effects = [], [], attrgetter(*RULE_EFFECTS_DTYPE.names or ())
    for visits in days:
        rows += [
            (
                visit.number, index, step.touchpoint, step.queue, step.joined, step.started, step.ended,
                step.group.number, step.server, step.queue_length_seen, step.outcome, step.released,
                step.follow_up,
            )
            for visit in visits
            for index, step in enumerate(visit.steps, start=1)
        ]  # fmt: skip
        if plan.queue_rules is not None:
            effects += [get_effects(step) for visit in visits for step in visit.steps]
    steps = StepArrays(*np.ascontiguousarray(np.array(rows, dtype=np.int64).reshape(-1, 13).T))
    return (
        steps if plan.queue_rules is None else replace(steps, effects=np.array(effects, RULE_EFFECTS_DTYPE))
    )
