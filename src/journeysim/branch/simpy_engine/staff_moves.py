"""The staff whom users' processes add, remove, pause or lend during one day. Times are integer ticks."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace

from journeysim.branch.model.day_plan import ServerSchedule
from journeysim.branch.sampling.draws import Draws
from journeysim.branch.simpy_engine.day import wave_on
from journeysim.branch.simpy_engine.resource import BranchDay
from journeysim.branch.simpy_engine.state import GroupState, QueueState


class StaffMoves:
    """A day's departures from the roster.

    Lent staff work at a *desk*, which is a further `GroupState` that serves only the borrowing queue. A desk
    has the number of its staff group, so that speed, pay and utilisation remain those of the group.
    """

    def __init__(self, branch: BranchDay) -> None:
        self._branch = branch
        # by staff group and tick, the change in the number of servers who are paid, and who are available
        self._paid = [Counter[int]() for _ in branch.groups]
        self._available = [Counter[int]() for _ in branch.groups]
        self._paused = Counter[GroupState]()
        self._desks: dict[GroupState, dict[QueueState, GroupState]] = {}
        self._lent = Counter[GroupState]()  # by desk, with those who have yet to finish a service at home

    def add(self, group: GroupState, count: int) -> None:
        """Put servers on duty and on pay or, with a negative count, take them off both."""
        group.added += count
        self._paid[group.number][self._branch.now] += count
        self._available[group.number][self._branch.now] += count
        self._restaff(group, is_changed=True)

    def pause(self, group: GroupState, count: int) -> None:
        """Take servers off duty at unchanged pay or, with a negative count, bring them back."""
        self._paused[group] += count
        self._restaff(group)

    def lend(self, group: GroupState, queue: QueueState, count: int) -> None:
        """Send servers to a queue at unchanged pay or, with a negative count, bring them back."""
        desks = self._desks.setdefault(group, {})
        if queue not in desks:
            from_length = (0,) * len(self._branch.queues)
            desks[queue] = GroupState(
                group.number, group.time_factor, from_length, [queue], busy=group.busy, is_off_roster=True
            )
            desks[queue].stands_in_for = self._branch.plan.queue_plans[queue.number].groups
            queue.groups.append(desks[queue])
        self._lent[desks[queue]] += count
        self._restaff(group)

    def settle(self) -> None:
        """Let lent staff change places once they finish a service, and go home when their shift ends."""
        for group in self._desks:
            self._restaff(group)

    def _restaff(self, group: GroupState, *, is_changed: bool = False) -> None:
        """Share a group's servers between its own queues and its desks, so that nobody is in two places."""
        branch, desks = self._branch, self._desks.get(group, {}).values()
        away = self._paused[group]
        idle = group.rostered.servers + group.added - away - sum(map(_count_busy, (group, *desks)))
        for desk in desks:
            busy = _count_busy(desk)
            on_duty = max(min(self._lent[desk], busy + idle), 0)
            is_changed |= on_duty != desk.on_duty
            desk.on_duty, desk.free, desk.is_off_roster = on_duty, on_duty - busy, not on_duty
            idle -= max(desk.free, 0)
            away += max(self._lent[desk], busy)
        if is_changed or away != group.away:
            self._available[group.number][branch.now] += group.away - away
            group.away = away
            branch.change_capacity([(group, group.rostered._replace(machine=0))])
            for desk in desks:
                branch.dispatch(desk)
            branch.env.start(wave_on(branch.env, branch))

    def count_busy_elsewhere(self, group: GroupState) -> int:
        """Return the number of a group's lent staff who are serving."""
        return sum(map(_count_busy, self._desks.get(group, {}).values()))

    def list_changed_rosters(self) -> dict[int, ServerSchedule]:
        """Return the paid rosters that differ from the plan, by staff group."""
        day = self._branch.plan.day
        return {
            group: _change_roster(day.paid_rosters[group], changes, day.closes)
            for group, changes in enumerate(self._paid)
            if changes
        }

    def apply_to(self, draws: Draws) -> Draws:
        """Return the finished day's inputs with the staffing that really applied."""
        plan, (present,) = draws.plan, draws.capacity
        if changed := self.list_changed_rosters():
            paid = tuple(changed.get(group, roster) for group, roster in enumerate(plan.day.paid_rosters))
            plan = replace(plan, day=replace(plan.day, paid_rosters=paid))
        available = [changes.copy() for changes in self._available]
        for step in (step for visit in self._branch.visits for step in visit.steps):
            if step.group in self._lent:
                # The work on files gets whoever is available and not busy, and must not lose them twice.
                available[step.group.number][step.started] += 1
                available[step.group.number][step.released] -= 1
        capacity = (
            _change_roster(roster, changes, plan.day.closes) if changes else roster
            for roster, changes in zip(present, available, strict=True)
        )
        return replace(draws, plan=plan, capacity=(tuple(capacity),))


def _count_busy(group: GroupState) -> int:
    return group.on_duty + group.stays_late - group.free


def _change_roster(roster: object, changes: Mapping[int, int], closes: int) -> ServerSchedule:
    assert isinstance(roster, ServerSchedule)
    rostered = dict(zip(roster.ticks, roster.counts, strict=True))
    totals: dict[int, int] = {}
    count, extra, last = 0, 0, None
    for tick in sorted(tick for tick in {*rostered, *changes} if tick < closes):
        count, extra = rostered.get(tick, count), extra + changes.get(tick, 0)
        if (total := max(count + extra, 0)) != last:
            totals[tick] = last = total
    return ServerSchedule(tuple(totals), tuple(totals.values()))
