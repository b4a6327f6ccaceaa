"""The random numbers of open waits, which are drawn one at a time, when they are needed.

They are addressed by the visit that began the wait, and equal those that `Draws` would give that visit.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Callable
from functools import lru_cache
from math import nan

from journeysim.branch.cases.delays import DelayTables, compile_delays
from journeysim.branch.cases.waits import WaitingCase
from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.sampling.draws import compile_durations
from journeysim.branch.sampling.durations import NO_DURATION
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.identity_key import IdentityKey
from journeysim.units import MAX_DURATION_TICKS, MINUTES_PER_DAY, TICKS_PER_MINUTE, IntArray


class CaseDraws:
    """Draws the work, the routes and the delays of one map, for the cases of one seed.

    An ``occurrence`` is the number of a case's earlier tasks at a touchpoint during the same wait.
    """

    def __init__(self, plan: BranchPlan, seed: int) -> None:
        self._plan, self._seed_streams = plan, RandomStreams(seed, 0)
        self._step_table, self._durations = compile_durations(plan)
        self._need_numbers = {name: number for number, name in enumerate(plan.needs)}
        self._bounds = [point.route.bounds[:, 0].tolist() for point in plan.touchpoint_plans]
        self._targets = [point.route.targets[:, 0].tolist() for point in plan.touchpoint_plans]
        self.delays: DelayTables = compile_delays(plan)
        # by occurrence
        self._step_samplers: dict[int, Callable[[int, int, int], float]] = {}
        self._delay_samplers: dict[int, Callable[[int, int, int], float]] = {}

    def find_class(self, case: WaitingCase) -> int:
        """Return a case's customer class. A need that the map lacks counts as its first."""
        return case.segment * len(self._need_numbers) + self._need_numbers.get(case.need, 0)

    def draw_work(self, case: WaitingCase, touchpoint: int, occurrence: int) -> tuple[int, bool]:
        """Return the ticks that a task takes, including the wrap-up, and whether it fails."""
        if occurrence not in self._step_samplers:
            self._step_samplers[occurrence] = self._step_table.bind(self._seed_streams, str(occurrence))
        durations, kind, ticks = self._durations[touchpoint], self.find_class(case), 0
        for number in (durations.service[kind], durations.wrap_up[kind]):
            if number != NO_DURATION:
                drawn = self._step_samplers[occurrence](number, *case.address) * TICKS_PER_MINUTE
                ticks += round(drawn) if drawn < MAX_DURATION_TICKS else MAX_DURATION_TICKS
        fails = self._plan.touchpoint_plans[touchpoint].fails
        return ticks, fails > 0 and self._draw_uniform(case, "failure", touchpoint, occurrence) < fails

    def draw_target(self, case: WaitingCase, touchpoint: int, occurrence: int) -> int:
        """Return where a file goes after a successful task, encoded as in `RouteTable`."""
        kind = self.find_class(case)
        bounds = self._bounds[touchpoint][kind]
        u = self._draw_uniform(case, "route", touchpoint, occurrence) if len(bounds) > 1 else 0.0
        target: int = self._targets[touchpoint][kind][bisect_right(bounds, u)]
        return target

    def draw_days(self, case: WaitingCase, quantity: IntArray, rule: int, occurrence: int = 0) -> float:
        """Return a rule's delay, patience or acceptable wait, or NaN if the rule does not set it.

        ``quantity`` is a field of ``delays``. An ``occurrence`` of 0 gives the number of `draw_delays`.
        """
        if (number := quantity.item(rule, self.find_class(case))) == NO_DURATION:
            return nan
        if occurrence not in self._delay_samplers:
            suffix = f"\0{occurrence}" if occurrence else ""
            self._delay_samplers[occurrence] = self.delays.durations.bind(self._seed_streams, suffix)
        return self._delay_samplers[occurrence](number, *case.address) / MINUTES_PER_DAY

    def _draw_uniform(self, case: WaitingCase, quantity: str, touchpoint: int, occurrence: int) -> float:
        stream = f"{quantity}\0{self._plan.touchpoints[touchpoint]}\0{occurrence}"
        return case.streams.draw_one_uniform(stream, case.address)


@lru_cache(maxsize=64)
def compile_case_draws(plan: IdentityKey, seed: int) -> CaseDraws:
    """Return the cached `CaseDraws` of a plan."""
    return CaseDraws(plan.objects[0], seed)
