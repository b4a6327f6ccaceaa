"""The rosters that a search has tried, and the rules for which to try next and when to stop."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from statistics import fmean

from journeysim.roster.curves import StaffingCurves
from journeysim.roster.program import solve_cheapest_roster, solve_most_even_roster
from journeysim.roster.roster_problem import RosterPlan, RosterProblem, merge_plans

_TARGET_TOLERANCE = 0.005
"""The shortfall in service level that is tolerated, because it does not justify another shift."""
_SAFETY_MARGIN = 0.005
"""The margin that the integer program adds to each target service level."""
_MIN_SAVING = 0.01
"""The share of its cost that a roster must save to be worth simulating."""
_MIN_PROSPECT, _MIN_COARSE_PROSPECT = 0.005, 0.03
"""The share of all paid hours that further rounds must be likely to save, if the search is to go on."""
_USUAL_LATE_SHARE = 0.2
"""Assumption: if this share of customers or more may wait too long, a point of service costs 1% of the hours.

Under a stricter target, a point costs more in proportion.
"""
_SAVING_PER_SURPLUS, _COARSE_SAVING_PER_SURPLUS = 1 / 4, 2 / 3
"""The percentage of the cost that a round tries to save for each point by which the targets are exceeded."""


@dataclass(eq=False)
class RosterAttempt:
    """A candidate staff roster, with its cost and how far it missed the service targets.

    The worst service-level shortfall is kept for each round.
    """

    plan: RosterPlan
    cost: float
    shortfalls: list[float] = field(default_factory=list)

    @property
    def mean_shortfall(self) -> float:
        """The gap between a roster's service level and the target.

        The gap is averaged over the last 2 rounds. The tolerance is subtracted, and the result is at least 0.
        """
        return max(fmean(self.shortfalls[-2:]) - _TARGET_TOLERANCE, 0.0)

    @property
    def has_passed_recheck(self) -> bool:
        """Whether the roster has been simulated more than once, and met the targets the last time."""
        return len(self.shortfalls) > 1 and self.shortfalls[-1] <= _TARGET_TOLERANCE


@dataclass
class Subproblem:
    """A set of days and staff groups that can be scheduled separately.

    The rosters tried so far are kept with it.
    """

    problem: RosterProblem
    shares: Mapping[tuple[str, str], float]
    is_coarse: bool = False
    """Whether an estimate of the cost is enough, which allows larger steps and a less exact solver."""
    tries_left: int = 1
    """The number of further attempts without improvement that are allowed before the search ends."""
    attempts: list[RosterAttempt] = field(default_factory=list)

    @property
    def best(self) -> RosterAttempt:
        """The best staff roster tried so far.

        Rosters are ranked by broken rules, then by missed targets, then by cost.
        """
        return min(
            self.attempts,
            key=lambda attempt: (attempt.plan.broken_rules, attempt.mean_shortfall, attempt.cost),
        )

    @property
    def meets_targets(self) -> bool:
        """Whether the best roster so far meets the service targets."""
        return bool(self.attempts) and not self.best.mean_shortfall

    @property
    def paid_hours(self) -> float:
        """The hours of the best roster so far, summed over the simulated dates."""
        return sum(
            len(kind.dates) * people * shift.paid_hours
            for kind in self.problem.kinds
            for shift, people in self.best.plan.rosters[kind.name].items()
        )

    def estimate_spare_hours(self) -> float:
        """Estimate how many of the `paid_hours` further rounds could save by giving up surplus service."""
        if not self.tries_left:
            return 0.0
        surplus = _TARGET_TOLERANCE - fmean(self.best.shortfalls[-2:])
        late_share = min([_USUAL_LATE_SHARE, *(1 - share for share in self.shares.values())])
        return self.paid_hours * surplus * _USUAL_LATE_SHARE / late_share

    def propose_attempt(self, curves: StaffingCurves) -> RosterAttempt:
        """Return the next staff roster to simulate.

        This is a new candidate, or the best one if no tries are left.
        """
        if self.meets_targets and not self.best.cost:
            self.tries_left = 0  # a roster that costs nothing cannot be beaten
        if not self.tries_left:
            return self.best
        plan = solve_cheapest_roster(
            self.problem,
            curves,
            self.shares,
            margin=_SAFETY_MARGIN,
            cost_ceiling=self._compute_cost_ceiling(),
            is_coarse=self.is_coarse,
        )
        attempt = RosterAttempt(plan, self.problem.compute_cost(plan.rosters))
        if self.meets_targets and plan.broken_rules > self.best.plan.broken_rules:
            self.tries_left = 0
            return self.best
        return next((known for known in self.attempts if known.plan.rosters == plan.rosters), attempt)

    def propose_more_even(self, curves: StaffingCurves) -> RosterPlan:
        """Return a roster that costs no more than the best and may have a better worst hour, or the best."""
        best = self.best
        if self.problem.workers or not (self.meets_targets and best.cost):
            return best.plan
        plan = solve_most_even_roster(self.problem, curves, self.shares, best.cost)
        is_new = plan.rosters != best.plan.rosters and plan.broken_rules <= best.plan.broken_rules
        return replace(plan, gap=best.plan.gap) if is_new else best.plan

    def prefer(self, plan: RosterPlan, *, usual: float, shortfall: float) -> None:
        """End the search with another roster, unless its shortfall exceeds the best one's ``usual``."""
        if shortfall <= max(usual, 0.0) + _TARGET_TOLERANCE:
            self.attempts = [replace(self.best, plan=plan, cost=self.problem.compute_cost(plan.rosters))]

    def _compute_cost_ceiling(self) -> float:
        """Return the most that the next roster may cost, which falls with the best one's surplus service."""
        if not self.meets_targets:
            return math.inf
        surplus = -fmean(self.best.shortfalls)
        saving = surplus * (_COARSE_SAVING_PER_SURPLUS if self.is_coarse else _SAVING_PER_SURPLUS)
        return self.best.cost * (1 - max(saving, _MIN_SAVING))

    def record_attempt(self, attempt: RosterAttempt, shortfall: float) -> None:
        """Record how far a simulated staff roster fell short of the service targets.

        The number of tries left is updated too. The shortfall is measured with new random numbers.
        """
        met_targets, known = self.meets_targets, bool(attempt.shortfalls)
        attempt.shortfalls.append(shortfall)
        self.attempts += [] if known else [attempt]
        if self.problem.workers and self.meets_targets:
            self.tries_left = 0  # contracted staff cost the same with any roster
        elif self.tries_left and (known or (met_targets and self.best is not attempt)):
            self.tries_left -= 1
        elif not self.meets_targets:
            self.tries_left = 1  # it met the targets until other groups changed


def merge_best_plans(parts: Sequence[Subproblem]) -> RosterPlan:
    """Return the plan that consists of each part's best roster so far."""
    return merge_plans(part.best.plan for part in parts)


def end_unpromising_tries(parts: Sequence[Subproblem]) -> None:
    """Stop looking for cheaper rosters if all parts meet their targets and little is left to save."""
    if all(part.meets_targets for part in parts):
        least = sum(
            part.paid_hours * (_MIN_COARSE_PROSPECT if part.is_coarse else _MIN_PROSPECT) for part in parts
        )
        if sum(part.estimate_spare_hours() for part in parts) < least:
            for part in parts:
                part.tries_left = 0


def is_settled(
    parts: Sequence[Subproblem], last: Sequence[RosterAttempt], before: Sequence[RosterAttempt]
) -> bool:
    """Return whether a search can stop, given the attempts of its last round and of the round before.

    Groups affect each other, so the best rosters must have been simulated together. Once is enough if each
    met its targets again in that round. A coarse search does without this check.
    """
    if all(part.is_coarse and part.meets_targets and not part.tries_left for part in parts):
        return True
    if any(part.tries_left for part in parts) or last != [part.best for part in parts]:
        return False
    return last == before or all(attempt.has_passed_recheck for attempt in last)
