"""A branch day that the cases' clock moves on tick by tick, and to which it can add visits."""

from __future__ import annotations

from bisect import bisect_right, insort
from collections.abc import Iterable, Mapping
from dataclasses import replace
from math import inf

from simpy.events import ProcessGenerator

from journeysim.branch.engines.custom_processes import AttachedProcesses
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.branch.engines.hook_adapter import RuleAdapter
from journeysim.branch.engines.steps import NONE
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.sampling.arrivals import ArrivalArrays
from journeysim.branch.sampling.draws import Draws
from journeysim.branch.simpy_engine.customer import customer
from journeysim.branch.simpy_engine.day import closing, roster
from journeysim.branch.simpy_engine.environment import ARRIVAL
from journeysim.branch.simpy_engine.simulate import iter_branch_days
from journeysim.branch.simpy_engine.staff_moves import StaffMoves
from journeysim.branch.simpy_engine.state import VisitState
from journeysim.branch.simpy_engine.user_processes import BranchHandle
from journeysim.branch.simpy_engine.user_rules import CustomRulesDay
from journeysim.utils.units import NEVER, TICKS_PER_MINUTE


class LiveDay:
    """One day of the SimPy engine, as in live_day.h."""

    def __init__(
        self,
        draws: Draws,
        day: OpenDay,
        rules: OwnRules | None,
        processes: AttachedProcesses,
        files: Mapping[str, int],
    ) -> None:
        (branch,) = iter_branch_days(draws.plan, draws, rules)
        self._branch, self._rules, self._moves = branch, rules, StaffMoves(branch)
        if processes.selected:
            handle = BranchHandle(branch, day, processes.branch, files)
            branch.env.start(handle._start(processes))
            self._moves = handle._moves
        for process in (closing, roster):
            branch.env.start(process(branch.env, branch))
        for visit in branch.visits:
            branch.schedule(visit.arrival_tick, ARRIVAL + visit.order, self._arrive, visit)
        keys = zip(draws.arrivals.case.tolist(), draws.arrivals.contact.tolist(), strict=True)
        self._by_key = dict(zip(keys, branch.visits, strict=True))
        self._cancelled: set[VisitState | None] = set()
        self._departed: list[VisitState] = []
        self._passed = (NONE, NONE)  # the tick and id before which nobody can arrive any more

    def peek(self) -> int:
        """Return the tick of the next event, or `NEVER`."""
        minute = self._branch.env.peek()
        return NEVER if minute == inf else int(minute * TICKS_PER_MINUTE)

    def advance(self, until: int) -> list[VisitState]:
        """Handle the events up to and including a tick, and return the visits that led to a follow-up."""
        env, minute, self._departed = self._branch.env, until / TICKS_PER_MINUTE, []
        while env.peek() <= minute:
            env.step()
        self._passed = max(self._passed, (until, NONE))
        return self._departed

    def add(self, visits: ArrivalArrays) -> bool:
        """Add sorted visits, or return False if rule 11 puts one before an event that has happened."""
        branch, draws = self._branch, replace(self._branch.draws, arrivals=visits)
        rows = zip(visits.tick.tolist(), visits.order.tolist(), visits.start.tolist(), strict=True)
        for number, (tick, order, start) in enumerate(rows):
            if (tick, order) < self._passed:
                return False
            visit = VisitState(draws, number, order, tick, tick, start)
            insort(branch.visits, visit, key=lambda each: (each.arrival_tick, each.order))
            if self._rules is not None and isinstance(branch, CustomRulesDay):
                branch.added[visit] = RuleAdapter(self._rules, draws)
            branch.schedule(tick, ARRIVAL + order, self._arrive, visit)
        return True

    def cancel(self, keys: Iterable[tuple[int, int]]) -> None:
        """Take back visits of the morning, given their cases and contact numbers."""
        self._cancelled.update(map(self._by_key.get, keys))

    def count_spare(self, number: int, tick: int) -> int:
        """Return how many of a group's staff are present, paid and needed by no customer."""
        group, paid = self._branch.groups[number], self._branch.plan.day.paid_rosters[number]
        if paid.counts[bisect_right(paid.ticks, tick) - 1] + group.added <= 0:
            return 0
        present = group.rostered.servers + group.added - group.away
        return max(present + self._moves.count_busy_elsewhere(group) - len(group.busy), 0)

    def _arrive(self, visit: VisitState) -> None:
        if visit not in self._cancelled:
            self._passed = visit.arrival_tick, visit.order
            visit.process = self._branch.env.start(self._follow(visit))

    def _follow(self, visit: VisitState) -> ProcessGenerator:
        yield from customer(self._branch.env, self._branch, visit)
        if visit.steps and visit.steps[-1].follow_up != NONE:
            self._departed.append(visit)
