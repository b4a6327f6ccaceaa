"""Extension of `BranchDay` that applies the optional queue rules.

The rules are numbered 13 to 19 in docs/explanation/branch-day.md. The C engine has them in
compiled/branch/queue_rules.h.
"""

from __future__ import annotations

from bisect import insort
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from operator import attrgetter

from simpy import Event

from journeysim.branch.engines.steps import NONE
from journeysim.branch.model.day_plan import TICKS_PER_DAY
from journeysim.branch.model.plan import BranchPlan, StepOutcome
from journeysim.branch.model.queue_rules import LineRules
from journeysim.branch.sampling.draws import Draws
from journeysim.branch.simpy_engine.environment import END_OF_SERVICE, TIMER
from journeysim.branch.simpy_engine.resource import BranchDay
from journeysim.branch.simpy_engine.state import (
    SKIPPED,
    GroupState,
    QueuePosition,
    QueueState,
    StepState,
    VisitState,
    WaitOutcome,
)
from journeysim.utils.units import NEVER

_TURNED_AWAY = (StepOutcome.BALKED, StepOutcome.REJECTED)


@dataclass(slots=True, eq=False)
class Ticket:
    """A customer's numbered ticket, which stays in the queue even if the customer leaves."""

    visit: VisitState
    step: StepState
    position: QueuePosition
    turn: int  # index into the queue's calling ratio
    since: int  # tick from which the time in the queue counts
    is_no_show: bool = False


@dataclass(slots=True, eq=False)
class WaitState:
    """Mutable state of a waiting customer."""

    ticket: Ticket | None = None
    issue: tuple[int, int] | None = None  # the day and queue from whose quota a ticket was taken
    is_delayed: bool = False  # whether an extra wait is in progress
    was_delayed: bool = False  # whether an extra wait is over, during which patience began to run
    offer_at: int = NEVER  # tick at which the customer will accept a callback
    hung_up_at: int = NEVER  # tick at which the customer accepted a callback
    area: int = NONE  # the waiting area that the customer is in
    stood_until: int = 0  # tick at which the customer found a seat or left without one


@dataclass(slots=True, eq=False)
class LineState:
    """Mutable state of a queue's optional features, such as tickets and callbacks."""

    rules: LineRules
    tickets: list[Ticket] = field(default_factory=list)  # in calling order, including no-shows
    # turn, calls_in_turn: the turn of the latest call, and its number of calls in a row
    turn: int = 0
    calls_in_turn: int = 0
    delayed: int = 0  # customers in an extra wait
    callbacks: int = 0  # customers in the queue who are waiting for a callback


@dataclass(slots=True, eq=False)
class AreaState:
    """Mutable state of a waiting area."""

    present: int = 0
    standing: list[WaitState] = field(default_factory=list)  # the customer who has stood longest is first


class QueueRulesDay(BranchDay):
    """Simulation of one day in a branch whose journey map has optional queue rules."""

    def __init__(self, plan: BranchPlan, draws: Draws, day: int) -> None:
        super().__init__(plan, draws, day)
        assert plan.queue_rules is not None
        self.lines = [LineState(rules) for rules in plan.queue_rules.lines]
        self.server_rules = plan.queue_rules.servers
        self.waits: defaultdict[VisitState, WaitState] = defaultdict(WaitState)
        self.areas: defaultdict[int, AreaState] = defaultdict(AreaState)
        self.issued: Counter[tuple[int, int]] = Counter()  # tickets by day and queue
        self.waited_once: Counter[VisitState] = Counter()  # ticks of once-per-visit extra wait so far

    # -- the course of a wait ------------------------------------------------------------------------------

    def admit(self, visit: VisitState) -> WaitOutcome | None:
        """Admit a customer to a queue that has extra rules, such as a limit on tickets."""
        step = visit.steps[-1]
        if (refusal := super().admit(visit)) is not None or step.queue == NONE:
            return refusal
        line = self.lines[step.queue]
        step.queue_length_seen += line.delayed - line.callbacks
        if not self.issue_ticket(visit, line.rules):
            return StepOutcome.REJECTED
        if self.get_extra_wait(visit) and self.is_area_full(visit, line.rules):
            return StepOutcome.REJECTED
        return None

    def is_full(self, visit: VisitState, queue: QueueState) -> bool:
        """Return whether a queue or its waiting area has no room for another customer.

        Customers who are waiting for a callback take up no room. Those in an extra wait take up room in the
        waiting area.
        """
        line = self.lines[queue.number]
        return len(queue.waiting) - line.callbacks >= queue.plan.capacity or self.is_area_full(
            visit, line.rules
        )

    def join_queue(self, visit: VisitState, queue: QueueState) -> None:
        """Add a customer to a queue, and set timers for offering a callback and for calling extra staff.

        The extra staff help once the customer has waited long enough. An extra wait does not count towards
        that time, because more staff could not have shortened it.
        """
        rules, since = self.lines[queue.number].rules, max(self.now, visit.wait_start)
        self.enter_area(visit, rules)
        if visit.draws.rule_draws["u_callback"][visit.number] < rules.callback_probability:
            self.waits[visit].offer_at = since + rules.callback_after
            self.set_timer(visit, since + rules.callback_after)
        for number in self.plan.touchpoint_plans[visit.steps[-1].touchpoint].queues:
            for group in self.queues[number].groups:
                if (from_wait := self.server_rules[group.number].from_wait[number]) != NEVER:
                    self.set_timer(visit, since + from_wait)
        super().join_queue(visit, queue)
        self.open_reserve_lines(queue)

    def enqueue(self, visit: VisitState, queue: QueueState) -> None:
        """Insert a customer into a queue and record the customer's ticket."""
        super().enqueue(visit, queue)
        line, wait = self.lines[queue.number], self.waits[visit]
        since = max(visit.entered, visit.wait_start)
        wait.ticket = Ticket(visit, visit.steps[-1], visit.position, self.get_turn(visit, line), since)
        insort(line.tickets, wait.ticket, key=attrgetter("position"))
        line.callbacks += wait.hung_up_at != NEVER
        for reserve in self.list_reserve_lines(queue):
            reserve.peak_length = max(reserve.peak_length, self.count_line_group(queue))

    def unlink(self, visit: VisitState) -> None:
        """Take a customer out of their queue.

        The customer's ticket is removed too, unless it remains to be called as a no-show.
        """
        super().unlink(visit)
        line, wait = self.lines[visit.steps[-1].queue], self.waits[visit]
        assert wait.ticket is not None
        if not wait.ticket.is_no_show:
            line.tickets.remove(wait.ticket)
        wait.ticket = None
        line.callbacks -= wait.hung_up_at != NEVER

    def dequeue(self, visit: VisitState) -> None:
        """End a customer's current wait and add it to their total waiting time.

        Time spent waiting for a callback is not added to the total.
        """
        wait = self.waits[visit]
        if wait.is_delayed:
            self.end_extra_wait(visit)
            return
        super().dequeue(visit)
        visit.waited -= max(self.now - wait.hung_up_at, 0)

    def end_wait(self, visit: VisitState) -> WaitState:
        """End a wait, and record the time spent standing and the time spent waiting for a callback.

        The final state of the wait is returned.
        """
        wait, step = self.waits.pop(visit, None) or WaitState(), visit.steps[-1]
        self.leave_area(wait)
        step.standing = max(wait.stood_until - step.joined, 0)
        step.callback_wait = max(self.now - wait.hung_up_at, 0)
        return wait

    def start_service(
        self, visit: VisitState, group: GroupState, lending_step: StepState | None = None
    ) -> None:
        """Start serving a customer who has been called.

        The call counts towards the queue's calling ratio. So does a service that starts without a wait.
        """
        self.end_wait(visit)
        if (queue := visit.steps[-1].queue) != NONE:
            self.count_call(self.lines[queue], self.get_turn(visit, self.lines[queue]))
            length = self.server_rules[group.number].speed_up_length
            visit.steps[-1].is_hurried = len(self.queues[queue].waiting) >= length
        super().start_service(visit, group, lending_step)

    def end_unserved(self, visit: VisitState, outcome: StepOutcome) -> None:
        """End the current step of a visit without serving the customer.

        A customer who does not join the queue uses up no ticket.
        """
        wait = self.end_wait(visit)
        if wait.issue is not None and outcome in _TURNED_AWAY:
            self.issued[wait.issue] -= 1
        super().end_unserved(visit, outcome)

    def skip_courtesy(self, visit: VisitState) -> int:
        """Let a customer skip an optional service, such as an absent greeter, and return their next stop.

        Any wait for the skipped touchpoint ends.
        """
        self.end_wait(visit)
        return super().skip_courtesy(visit)

    def empty_queues(self) -> list[VisitState]:
        """End the waits of all customers, including those who have not yet joined a queue.

        Outstanding callbacks end too.
        """
        waiting = super().empty_queues()
        delayed = [visit for visit in self.visits if visit in self.waits and self.waits[visit].is_delayed]
        for visit in delayed:
            self.dequeue(visit)
        return waiting + delayed

    def set_timer(self, visit: VisitState, tick: int) -> None:
        """Schedule a check of whether a customer's wait triggers an action, such as a callback offer."""
        self.schedule(tick, TIMER + visit.order, self.check_timers, visit)

    def check_timers(self, visit: VisitState) -> None:
        """Take the action that is due for a waiting customer, such as offering a callback.

        The other action is calling other staff to help.
        """
        wait = self.waits[visit]
        if (ticket := wait.ticket) is not None:
            queue = self.queues[ticket.step.queue]
            if wait.offer_at == self.now:
                self.accept_callback(visit)
            for group in queue.groups:
                if self.server_rules[group.number].from_wait[queue.number] == self.now - ticket.since:
                    self.dispatch(group)

    # -- 13. extra waits -----------------------------------------------------------------------------------

    def get_extra_wait(self, visit: VisitState) -> int:
        """Return the delay, in ticks, before a customer can join the queue of the current step."""
        if (queue := visit.steps[-1].queue) == NONE:
            return 0
        rules = self.lines[queue].rules
        return rules.extra_wait + max(rules.extra_wait_once - self.waited_once[visit], 0)

    def start_extra_wait(self, visit: VisitState) -> Event | None:
        """Start the delay before a queue and return its end, or None if there is no delay."""
        if not (extra := self.get_extra_wait(visit)):
            return None
        line = self.lines[visit.steps[-1].queue]
        self.enter_area(visit, line.rules)
        self.start_patience(visit)
        line.delayed += 1
        self.waits[visit].is_delayed = True
        return self.env.at(self.now + extra, TIMER + visit.order)

    def end_extra_wait(self, visit: VisitState) -> None:
        """End the delay that precedes a queue, such as the time taken by a recorded announcement.

        The time is added to the customer's total wait.
        """
        line = self.lines[visit.steps[-1].queue]
        line.delayed -= 1
        self.waits[visit].is_delayed = False
        self.waited_once[visit] += max(self.now - visit.entered - line.rules.extra_wait, 0)
        self.count_wait(visit)

    def finish_extra_wait(self, visit: VisitState) -> WaitOutcome | None:
        """Send a customer to a queue after a preliminary wait, such as a recorded announcement.

        The customer is treated as arriving at the queue now.
        """
        step = visit.steps[-1]
        point = self.plan.touchpoint_plans[step.touchpoint]
        self.waits[visit].was_delayed = True
        self.end_extra_wait(visit)
        visit.entered = self.now
        queue = self.choose_line(visit, point)
        step.queue = queue.number
        return SKIPPED if point.is_courtesy and queue.is_unstaffed else None

    def start_patience(self, visit: VisitState) -> None:
        """Schedule the time at which a waiting customer will give up and leave the queue.

        If the customer's patience began to run during an extra wait, the original deadline is kept.
        """
        if not self.waits[visit].was_delayed:
            super().start_patience(visit)
        else:
            visit.waited -= self.now - visit.steps[-1].joined  # counted again at the end of the whole wait

    # -- 14. last ticket and daily quota -------------------------------------------------------------------

    def issue_ticket(self, visit: VisitState, rules: LineRules) -> bool:
        """Issue a queue ticket to a customer who needs one, and return whether the customer is admitted.

        A line group shares one quota, which resets with each day's hours. ``before_close`` refers to the
        day's final closing, not to a midday closure. Those who balk or find the queue full use none of the
        quota.
        """
        if rules.ticket_line == NONE or self.has_ticket(visit, rules):
            return True
        day_start, closes = self.draws.day_start, self.plan.day.closes
        day = (min(self.now, closes - 1) - day_start) // TICKS_PER_DAY  # above 0 if the branch never closes
        limits = self.plan.day.ticket_limits[day * len(self.lines) + rules.ticket_line]
        last_ticket = limits.last_ticket
        if last_ticket <= min(day_start, closes - TICKS_PER_DAY):
            last_ticket += TICKS_PER_DAY  # after midnight, in a branch that opened the day before
        if limits.last_ticket_lead:
            day_end = min(closes - day * TICKS_PER_DAY, day_start + TICKS_PER_DAY)
            last_ticket = day_end - limits.last_ticket_lead
        issue = day, rules.ticket_line
        if self.now - day * TICKS_PER_DAY >= last_ticket or self.issued[issue] >= limits.tickets_per_day:
            return False
        self.issued[issue] += 1
        self.waits[visit].issue = issue
        return True

    def has_ticket(self, visit: VisitState, rules: LineRules) -> bool:
        """Return whether a customer already holds a queue ticket or has an appointment.

        A customer holds a ticket after being admitted, earlier in the visit, to a queue that shares these
        tickets.
        """
        return bool(visit.draws.rule_draws["has_appointment"][visit.number]) or any(
            self.lines[step.queue].rules.ticket_line == rules.ticket_line
            for step in visit.steps[:-1]
            if step.queue != NONE and step.outcome not in _TURNED_AWAY
        )

    # -- 15. waiting areas ---------------------------------------------------------------------------------

    def is_area_full(self, visit: VisitState, rules: LineRules) -> bool:
        """Return whether a customer cannot enter a queue's waiting area because it is full."""
        is_outside = rules.area != NONE and self.waits[visit].area == NONE
        return is_outside and self.areas[rules.area].present >= rules.area_capacity

    def enter_area(self, visit: VisitState, rules: LineRules) -> None:
        """Let a customer into a queue's waiting area.

        The customer stands if all seats are taken.
        """
        wait = self.waits[visit]
        if rules.area != NONE and wait.area == NONE:
            wait.area, area = rules.area, self.areas[rules.area]
            area.present += 1
            if area.present > rules.seats:
                area.standing.append(wait)

    def leave_area(self, wait: WaitState) -> None:
        """Take a customer out of a waiting area.

        If a seat becomes free, it goes to the customer who has stood longest.
        """
        if wait.area == NONE:
            return
        wait.area, area = NONE, self.areas[wait.area]
        area.present -= 1
        if area.standing:
            stops_standing = wait if wait in area.standing else area.standing[0]
            area.standing.remove(stops_standing)
            stops_standing.stood_until = self.now

    # -- 16. calling ratios and no-shows -------------------------------------------------------------------

    def get_turn(self, visit: VisitState, line: LineState) -> int:
        """Return a customer's group in a serving ratio, such as one VIP to three others.

        The group is 0 if the queue has no calling ratio.
        """
        turns = line.rules.turn_of_class
        return turns[visit.draws.customer_class.item(visit.number)] if turns else 0

    def count_call(self, line: LineState, turn: int) -> None:
        """Count a called ticket towards a serving ratio, such as one VIP to three others."""
        line.calls_in_turn = line.calls_in_turn + 1 if turn == line.turn else 1
        line.turn = turn

    def count_ahead(self, visit: VisitState, queue: QueueState) -> int:
        """Count the waiting customers who would be called before a customer who joins a queue now.

        At a ratio of 1 VIP to 3 others, the second VIP in line expects up to 6 others to go first.
        """
        line = self.lines[queue.number]
        if not (calls := line.rules.call_ratio):
            return super().count_ahead(visit, queue)
        own = self.get_turn(visit, line)
        waiting = Counter(ticket.turn for ticket in line.tickets if not ticket.is_no_show)
        return sum(
            min(count, (waiting[own] + 1) * calls[turn] // calls[own]) for turn, count in waiting.items()
        )

    def find_next_ticket(self, group: GroupState, queue: QueueState) -> Ticket | None:
        """Return the ticket that a staff group would call next from a queue, or None."""
        line = self.lines[queue.number]
        if not queue.waiting and (self.now >= self.plan.day.closes or group.stays_late):
            line.tickets.clear()  # nobody works overtime to call an empty room
        tickets = line.tickets
        if not group.is_serving(queue):
            from_wait = self.server_rules[group.number].from_wait[queue.number]
            tickets = [each for each in tickets if not each.is_no_show and self.now - each.since >= from_wait]
        if not (calls := line.rules.call_ratio):
            return next(iter(tickets), None)
        due = line.turn + (line.calls_in_turn >= calls[line.turn])
        return min(tickets, key=lambda ticket: (ticket.turn - due) % len(calls), default=None)

    def select_next_ticket(self, group: GroupState) -> Ticket | None:
        """Choose the ticket that a staff group calls next from among all of the group's queues.

        The group takes either the next ticket of its preferred queue or the oldest of its queues' next
        tickets.
        """
        queues = (queue for queue in group.queues if self.is_still_serving(group, queue))
        heads = filter(None, (self.find_next_ticket(group, queue) for queue in queues))
        if self.plan.group_plans[group.number].takes_longest_wait:
            return min(heads, key=lambda ticket: ticket.position[1:], default=None)
        return next(heads, None)

    def dispatch(self, group: GroupState) -> None:
        """Let the free servers of a staff group call waiting customers in ticket order.

        Tickets are called before the servers take any other work.
        """
        while group.free > 0 and (ticket := self.select_next_ticket(group)):
            if ticket.is_no_show:
                self.call_no_show(ticket, group)
            else:
                self.dequeue(ticket.visit)
                self.start_service(ticket.visit, group)
        super().dispatch(group)

    def renege(self, visit: VisitState) -> StepOutcome:
        """Let a customer who has run out of patience leave a queue.

        If the queue has a no-show time, the customer's ticket keeps its place in the calling order.
        """
        ticket = self.waits[visit].ticket
        if ticket is not None:
            ticket.is_no_show = self.lines[ticket.step.queue].rules.no_show_time > 0
        return super().renege(visit)

    def call_no_show(self, ticket: Ticket, group: GroupState) -> None:
        """Keep a server busy calling the ticket of a customer who has already left.

        Such a ticket does not count towards the queue's length. Once the branch is closed and empty, the
        remaining ones are dropped, since nobody works overtime to call an empty room.
        """
        step, line = ticket.step, self.lines[ticket.step.queue]
        line.tickets.remove(ticket)
        self.count_call(line, ticket.turn)
        step.no_show_delay, step.no_show_time = self.now - step.ended, line.rules.no_show_time
        step.no_show_group = group.number
        group.free -= 1
        server = self.claim_free_server(group)

        def end_call() -> None:
            group.free += 1
            group.busy.remove(server)
            self.dispatch(group)

        self.schedule(self.now + step.no_show_time, END_OF_SERVICE + ticket.visit.order, end_call)

    # -- 17. callbacks -------------------------------------------------------------------------------------

    def accept_callback(self, visit: VisitState) -> None:
        """Let a customer stop waiting and be called back, without losing their place in the queue."""
        wait = self.waits[visit]
        wait.offer_at, wait.hung_up_at, visit.request.is_callback = NEVER, self.now, True
        self.lines[visit.steps[-1].queue].callbacks += 1
        self.leave_area(wait)

    # -- 18. reserve lines ---------------------------------------------------------------------------------

    def list_line_group(self, queue: QueueState) -> list[QueueState]:
        """Return the parallel queues at the same touchpoint, including the given queue.

        The list is empty if the queue is not in a line group.
        """
        line_group = queue.plan.line_group
        return (
            [] if line_group == NONE else [line for line in self.queues if line.plan.line_group == line_group]
        )

    def list_reserve_lines(self, queue: QueueState) -> list[QueueState]:
        """Return the reserve queues, which open only when many customers are waiting.

        Only the line group of the given queue is searched.
        """
        return [line for line in self.list_line_group(queue) if self.lines[line.number].rules.is_reserve]

    def count_line_group(self, queue: QueueState) -> int:
        """Count the customers waiting in a group of side-by-side lines.

        The count is 0 if the queue is not in a line group.
        """
        return sum(len(line.waiting) for line in self.list_line_group(queue))

    def open_reserve_lines(self, queue: QueueState) -> None:
        """Open additional service windows if enough customers are waiting in a set of parallel queues."""
        for reserve in self.list_reserve_lines(queue):
            for group in reserve.groups:
                if group.from_length[reserve.number] <= self.count_line_group(queue):
                    self.dispatch(group)

    def close_overflow_windows(self, queue: QueueState) -> None:
        """Close the extra service windows that opened for a long queue, once nobody is waiting.

        Reserve lines close when their whole line group is empty. A reserve line also closes when it is empty
        and its own server is idle.
        """
        super().close_overflow_windows(queue)
        if not self.count_line_group(queue):
            for reserve in self.list_reserve_lines(queue):
                super().close_overflow_windows(reserve)

    def cover_absences(self) -> None:
        """Assign backup staff to any queue whose regular staff are all absent today.

        Reserve lines open too if the regular staff of their line group are absent all day.
        """
        super().cover_absences()
        for queue in self.queues:
            reserves = self.list_reserve_lines(queue)
            groups = [
                group for line in self.list_line_group(queue) if line not in reserves for group in line.groups
            ]
            if queue in reserves and groups and all(group.is_off_roster for group in groups):
                queue.peak_floor = max(queue.peak_floor, queue.plan.from_length)
                queue.peak_length = max(queue.peak_length, queue.peak_floor)

    # -- 19. speed-ups -------------------------------------------------------------------------------------

    def get_service_ticks(self, visit: VisitState, group: GroupState) -> int:
        """Return the duration, in ticks, of the service that starts now, shortened if the queue is long.

        Sampled and recorded times are shortened, but not a time that a custom rule has set.
        """
        ticks = super().get_service_ticks(visit, group)
        if not visit.steps[-1].is_hurried:
            return ticks
        return round(ticks * self.server_rules[group.number].speed_up_factor)
