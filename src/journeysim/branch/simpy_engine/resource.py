"""The queues and staff of a branch, as the one resource that all customers share.

A customer calls `BranchDay.request` and later `BranchDay.release`. The methods follow the numbered rules in
docs/explanation/branch-day.md, and all times are integer ticks.

Notes
-----
``simpy.Resource`` has a fixed capacity and a single queue. Here a staff group serves several queues and
changes size with its roster, customers jockey between the lines of a line group, and a server who is held for
one customer can help another in the meantime. The whole branch is therefore one resource.

Like ``simpy.Resource``, it grants a request at once, and the customer's process resumes afterwards. The grant
also fixes the service time, because speed-ups and custom rules depend on the queues at that moment.
"""

from __future__ import annotations

from bisect import insort
from collections import defaultdict
from collections.abc import Callable, Iterable
from operator import attrgetter

import numpy as np
from simpy import Event

from journeysim.branch.engines.steps import MAX_STEPS, NONE, make_endless_route_error
from journeysim.branch.model.day_plan import CapacityChange
from journeysim.branch.model.plan import BranchPlan, Rank, StepOutcome, TouchpointPlan
from journeysim.branch.model.routing import HOLDS_SERVER, LEAVE, FollowUp
from journeysim.branch.sampling.draws import Draws
from journeysim.branch.simpy_engine.environment import (
    END_OF_PATIENCE,
    END_OF_SERVICE,
    BranchEnvironment,
)
from journeysim.branch.simpy_engine.state import (
    CALLED,
    SKIPPED,
    GroupState,
    QueueState,
    Request,
    StepState,
    VisitState,
    WaitOutcome,
)
from journeysim.compiled import REPORTED_STEPS
from journeysim.utils.units import NEVER, TICKS_PER_MINUTE


class BranchDay:
    """The queues and staff of a branch during one day.

    The methods are grouped by the numbered rules of the simulation.
    """

    def __init__(self, plan: BranchPlan, draws: Draws, day: int) -> None:
        self.plan = plan
        self.draws = draws
        self.env = BranchEnvironment(plan.day.opens)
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
        self.visits = [VisitState(draws, number, *row) for number, row in enumerate(rows, first)]
        later = enumerate(draws.next_visit[first:end].tolist())
        self.next_visit = {
            self.visits[index]: self.visits[number - first] for index, number in later if number != NONE
        }
        returning = set(self.next_visit.values())
        self.first_visits = [visit for visit in self.visits if visit not in returning]
        self.changes: defaultdict[int, list[tuple[GroupState, CapacityChange]]] = defaultdict(list)
        for group, counts in zip(self.groups, draws.capacity[day], strict=True):
            for change in counts.iter_changes():
                self.changes[change.tick].append((group, change))

    @property
    def now(self) -> int:
        """The environment's time, in ticks."""
        return int(self.env.now * TICKS_PER_MINUTE)

    def schedule(
        self, tick: int, rank: int, action: Callable[..., None], *args: VisitState | StepState
    ) -> None:
        """Call a function at a given time, for work that no customer waits for, such as wrapping up."""
        self.env.at(tick, rank).callbacks.append(lambda _: action(*args))

    # -- 1. arrivals ---------------------------------------------------------------------------------------

    def first_touchpoint(self, visit: VisitState) -> int:
        """Return the touchpoint at which a customer starts."""
        return visit.start

    def enter(self, visit: VisitState) -> int:
        """Return an arriving customer's first touchpoint, or `LEAVE` if the branch has closed."""
        if self.now < self.plan.day.closes:
            return self.first_touchpoint(visit)
        queues = self.plan.touchpoint_plans[visit.start].queues
        self.begin_step(visit, visit.start).queue = queues[0] if queues else NONE
        return self.leave_unserved(visit, StepOutcome.CLOSED)

    # -- 2. steps ------------------------------------------------------------------------------------------

    def begin_step(self, visit: VisitState, touchpoint: int) -> StepState:
        """Start a customer's next step at a touchpoint.

        Each repetition of the touchpoint uses its own random draws.
        """
        if len(visit.steps) == MAX_STEPS:
            raise make_endless_route_error(
                self.plan, [step.touchpoint for step in visit.steps[-REPORTED_STEPS:]]
            )
        occurrence = 0
        for earlier in visit.steps:
            occurrence += earlier.touchpoint == touchpoint
        step = StepState(
            touchpoint, visit.draws.get_step_draws(touchpoint, occurrence), self.now, self.null_group
        )
        visit.steps.append(step)
        visit.entered = step.joined
        return step

    def admit(self, visit: VisitState) -> WaitOutcome | None:
        """Choose a customer's line, and return the reason why the customer cannot go there, if any."""
        step = visit.steps[-1]
        point = self.plan.touchpoint_plans[step.touchpoint]
        if not point.queues:
            return None
        queue = self.choose_line(visit, point)
        step.queue = queue.number
        if self.is_sending_home:
            return StepOutcome.CLOSED
        if point.is_courtesy and queue.is_unstaffed:
            return SKIPPED
        step.queue_length_seen = len(queue.waiting)
        return None

    def start_extra_wait(self, visit: VisitState) -> Event | None:  # noqa: ARG002
        """Return the end of the delay before a queue, if there is one. See ``queue_rules``."""
        return None

    def finish_extra_wait(self, visit: VisitState) -> WaitOutcome | None:
        """End the delay that `start_extra_wait` began."""
        raise NotImplementedError

    def request(self, visit: VisitState) -> Request:
        """Request a server. A customer who has to wait joins the queue, and ``visit.patience`` starts."""
        request = visit.request = Request(self.env)
        if (queue := visit.steps[-1].queue) == NONE:
            self.start_service(visit, self.null_group)
        elif (refusal := self.reach_queue(visit, self.queues[queue])) is not None:
            request.answer(refusal)
        return request

    def reach_queue(self, visit: VisitState, queue: QueueState) -> StepOutcome | None:
        """Serve or enqueue an arriving customer, or return the reason why they do not join.

        Of several groups with a free server, the one that lists the queue earliest in ``serves`` takes the
        customer. Ties go to the first group in the map.
        """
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

    def leave_unserved(self, visit: VisitState, outcome: StepOutcome) -> int:
        """End a step without service, and return where the customer goes next."""
        self.end_unserved(visit, outcome)
        target = LEAVE if outcome == StepOutcome.CLOSED else self.find_target(visit, outcome)
        if target < LEAVE:
            visit.steps[-1].follow_up = FollowUp.decode_target(target)
        return target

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
        chosen = None
        for queue in group.queues:
            if queue.waiting and group.is_serving(queue) and self.is_still_serving(group, queue):
                head = queue.waiting[0]
                if not self.plan.group_plans[group.number].takes_longest_wait:
                    return head
                if chosen is None or head.position[1:] < chosen.position[1:]:
                    chosen = head
        return chosen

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

    def waits_for_courtesy(self, visit: VisitState) -> bool:
        """Return whether a customer is waiting for an optional touchpoint."""
        return self.plan.touchpoint_plans[visit.steps[-1].touchpoint].is_courtesy

    def change_capacity(self, changes: Iterable[tuple[GroupState, CapacityChange]]) -> None:
        """Apply the staffing changes and breakdowns that are due now, and reassign waiting customers.

        All server counts change first, then customers switch lines, then groups take customers in map order.
        Nobody thus reacts to a counter that is empty only for the instant of a handover.
        """
        for group, change in changes:
            group.rostered, servers = change, max(change.servers + group.added - group.away, 0)
            group.is_off_roster = change.is_off_roster and group.added <= 0
            stays_late = group.is_off_roster and (group.stays_late or group.on_duty > 0)
            group.free += servers - group.on_duty + stays_late - group.stays_late
            group.stays_late, group.on_duty = stays_late, servers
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

    def cover_absences(self) -> None:
        """Assign backup staff to any queue whose regular staff are all absent today.

        They help however short the queue is, since the first few customers would otherwise wait for nobody.
        """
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
        return queue.plan.ranks[visit.steps[-1].touchpoint][visit.draws.customer_class.item(visit.number)]

    def count_ahead(self, visit: VisitState, queue: QueueState) -> int:
        """Count the waiting customers who have the same or higher priority than a new arrival."""
        level = self.get_rank(visit, queue).level
        return sum(other.position[0] <= level for other in queue.waiting)

    def is_expected_wait_too_long(self, visit: VisitState, queue: QueueState) -> bool:
        """Return whether a customer who sees a queue expects to wait longer than they find acceptable.

        The comparison is in integer ticks, so it is exact.
        """
        acceptable = visit.draws.acceptable_wait.item(visit.number)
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
        """Return REJECTED if a customer is turned away, BALKED if they will not queue, or else None.

        A queue is closed once its regular staff have gone home, as backup staff come only for a long queue.
        """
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
        """Create the event at which a customer's patience runs out."""
        tick = max(self.now, visit.wait_start) + self.get_patience_ticks(visit)
        visit.patience = self.env.at(tick, END_OF_PATIENCE + visit.order) if tick < NEVER else Event(self.env)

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
        step, now = visit.steps[-1], self.now
        step.joined = max(step.joined, min(visit.wait_start, now))
        visit.waited += now - step.joined

    def renege(self, visit: VisitState) -> StepOutcome:
        """Withdraw the request of a customer who has run out of patience."""
        self.dequeue(visit)
        return StepOutcome.RENEGED

    # -- 6. lines ------------------------------------------------------------------------------------------

    def choose_line(self, visit: VisitState, point: TouchpointPlan) -> QueueState:
        """Return the least busy queue at a touchpoint, or the first one listed if there is a tie.

        A customer who was already in a line at opening switches only to a free server, or if their line is
        unstaffed.
        """
        if len(point.queues) == 1:
            return self.queues[point.queues[0]]
        best = min((self.queues[number] for number in point.queues), key=self.compute_line_load)
        starting_line = visit.draws.arrivals.line.item(visit.number)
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
        """Move a customer to another line without restarting their wait.

        As they are already waiting, the line's ``capacity`` is ignored. Results show their last line.
        """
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
        if not group.adjacent:
            return None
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
        """Grant a customer's request and start a non-preemptive service.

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
        self.serve(visit, group)

    def serve(self, visit: VisitState, group: GroupState) -> None:
        """Start the current step's service with the server who has been taken for it."""
        step = visit.steps[-1]
        if step.queue != NONE:
            self.queues[step.queue].in_service += 1
        step.started = self.now
        step.ended = step.started + self.get_service_ticks(visit, group)
        step.released = step.ended if step.lending_step is None else step.started
        step.group = group
        step.outcome = StepOutcome.FAILED if step.draws.fails[visit.number] else StepOutcome.SERVED
        step.service = self.env.at(step.ended, END_OF_SERVICE + visit.order)
        visit.request.answer(CALLED)

    def next_touchpoint(self, visit: VisitState) -> int:
        """Return where a customer goes after being served."""
        return self.find_target(visit, StepOutcome.SERVED)

    def find_target(self, visit: VisitState, outcome: StepOutcome) -> int:
        """Return where the map sends a customer whose step ends in a given way.

        The target depends on the customer's class, earlier failures, total wait and the opening hours.
        """
        step, plan = visit.steps[-1], self.plan
        route = plan.touchpoint_plans[step.touchpoint].route
        failed_earlier = plan.remembers_failures and bool(visit.draws.arrivals.has_failed[visit.number])
        is_closed = route.checks_hours and route.meets_closure(plan.closures, visit.steps[0].joined, self.now)
        situation = route.find_situation(visit.has_failed or failed_earlier, visit.waited, outcome, is_closed)
        return step.draws.destination.item(situation, visit.number)

    def skip_courtesy(self, visit: VisitState) -> int:
        """Skip an optional touchpoint that has no staff, and return where the customer goes next.

        The customer is routed as if served, but no step is recorded.
        """
        target = BranchDay.next_touchpoint(self, visit)  # custom rules apply only after a real service
        visit.steps.pop()
        target -= HOLDS_SERVER if target >= HOLDS_SERVER else 0
        self.stay_with_customer(visit, target, None)
        return target

    def route_after_service(self, visit: VisitState) -> tuple[int, bool]:
        """Return where a customer goes after a service, and whether the server waits for the customer."""
        step = visit.steps[-1]
        if step.outcome == StepOutcome.FAILED:
            target = self.find_target(visit, StepOutcome.FAILED)
            visit.has_failed = True
        else:
            target = self.next_touchpoint(visit)
        if target < LEAVE:
            step.follow_up = FollowUp.decode_target(target)
        return (target - HOLDS_SERVER, True) if target >= HOLDS_SERVER else (target, False)

    def release(self, visit: VisitState, target: int, keeps_server: bool) -> None:
        """Release or hold the server of a finished service, and release any server held until now.

        The server calls the next customer before this one can queue again, so nobody jumps the queue by
        coming straight back.
        """
        step, held = visit.steps[-1], visit.held
        if step.queue != NONE:
            self.queues[step.queue].in_service -= 1
        if self.stay_with_customer(visit, target, step):
            return
        visit.held = step if keeps_server else None
        if keeps_server:
            self.hold_server(step)
        else:
            self.release_server(visit, step)
        if held is not None:
            self.release_server(visit, held)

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
            if (visit := lending_step.departed_visit) and lending_step.is_awaited:
                self.continue_conversation(visit, lending_step)
            elif visit:
                self.release_server(visit, lending_step)
            elif not lending_step.is_awaited:
                lending_step.group.held.append(lending_step)
        self.dispatch(step.group)

    def release_server(self, visit: VisitState, step: StepState) -> None:
        """Release the staff member or machine that served a customer, after any wrap-up time.

        A server who is helping another customer is released when that service ends. The wrap-up of all steps
        of a conversation comes at its end, but each counts as work of its own step.
        """
        if step.is_lent:
            step.departed_visit = visit
            return
        if step in step.group.held:
            step.group.held.remove(step)
        wrap_up = 0
        part: StepState | None = step
        while part:
            ticks = round(part.draws.wrap_up.item(visit.number) * step.group.time_factor)
            wrap_up += ticks
            # A lent server's time counts at the lending step.
            if part is not step and step.lending_step is None:
                part.deferred_work += ticks
                step.deferred_work -= ticks
            part = part.continues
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
        server is on duty. The server who has been held longest goes first.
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

    # -- 20. conversations ---------------------------------------------------------------------------------

    def can_continue(self, group: GroupState, point: TouchpointPlan) -> bool:
        """Return whether a group serves a touchpoint, if only as backup or in place of another group."""
        roles = (group.number, *group.stands_in_for)
        return any(role in self.plan.queue_plans[queue].groups for queue in point.queues for role in roles)

    def stay_with_customer(self, visit: VisitState, target: int, served: StepState | None) -> bool:
        """Reserve the latest or the held server for a step with ``same_server``, if either can serve it.

        If both can, the held one takes the customer back, except for more back-office work.
        """
        if target <= LEAVE or not (point := self.plan.touchpoint_plans[target]).same_server:
            return False
        held = visit.held if visit.held and self.can_continue(visit.held.group, point) else None
        if served and self.can_continue(served.group, point) and (point.is_back or not held):
            visit.staying = served
        elif held:
            visit.staying, visit.held, held.is_awaited = held, None, True
            if held in held.group.held:
                held.group.held.remove(held)
            if served:
                self.release_server(visit, served)
        return visit.staying is not None

    def request_same_server(self, visit: VisitState, before: StepState) -> Request:
        """Request the server of the step ``before``, who is already reserved for the customer."""
        visit.request = Request(self.env)
        self.continue_conversation(visit, before)
        return visit.request

    def continue_conversation(self, visit: VisitState, before: StepState) -> None:
        """Start the current step with the reserved server, once that server is back from helping others.

        A conversation is sped up (rule 19) throughout or not at all. Balking and ``shortest_service`` use the
        mean length of all its steps. While the server approves someone else's work, the customer waits
        without abandoning.
        """
        step = visit.steps[-1]
        step.queue = before.queue  # the customer is still at the counter of that line
        if before.is_lent:
            before.departed_visit = visit
            return
        visit.staying = None
        if self.is_over:
            visit.held = before
            self.end_unserved(visit, StepOutcome.CLOSED)
            return
        visit.waited += self.now - step.joined
        if before.lending_step is None:
            before.released = self.now
        step.continues, step.server = before, before.server
        step.lending_step, step.is_hurried = before.lending_step, before.is_hurried
        self.serve(visit, before.group)

    # -- 8. closing ----------------------------------------------------------------------------------------

    def empty_queues(self) -> list[VisitState]:
        """Take all waiting customers out of their queues and return them."""
        waiting = [visit for queue in self.queues for visit in queue.waiting]
        for visit in waiting:
            self.dequeue(visit)
        return waiting

    def send_home(self) -> None:
        """Interrupt all waiting customers, whose visits then end with the outcome CLOSED.

        All queues are emptied first, so that a server released by one customer does not start serving
        another.
        """
        for visit in self.empty_queues():
            visit.process.interrupt(StepOutcome.CLOSED)

    def end_day(self) -> None:
        """End the visits of any customers who are still waiting after the day's last event.

        They leave when the last step ended. Unused patience timeouts may have moved the clock beyond that
        time, and a SimPy clock cannot be put back, so it is replaced.

        A visit that waits for a broken machine thus ends as closed, even with ``at_close: serve``.
        """
        if any(queue.waiting for queue in self.queues):
            steps = [step for visit in self.visits for step in visit.steps]
            ends = [max(step.joined, step.ended, step.released) for step in steps]
            self.env = BranchEnvironment(max(self.plan.day.closes, *ends))
            self.is_over = True
            for visit in self.empty_queues():
                self.end_unserved(visit, StepOutcome.CLOSED)
