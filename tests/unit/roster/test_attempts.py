"""When a roster search stops."""

from __future__ import annotations

from datetime import date

import pytest

from journeysim.roster.attempts import RosterAttempt, Subproblem, end_unpromising_tries, is_settled
from journeysim.roster.roster_problem import RosterPlan, RosterProblem
from journeysim.roster.shifts import PlannedShift, RosterDayKind, ShiftRule

MONDAY = RosterDayKind("mon", (date(2027, 2, 1),), ((540, 780),))


def build_part(people: int, shortfall: float, share: float = 0.8, *, is_coarse: bool = False) -> Subproblem:
    """Return a part after its first round, in which some people worked for four hours."""
    problem = RosterProblem([MONDAY], {}, {}, {"clerks": 20}, ShiftRule(), {})
    part = Subproblem(problem, {("till", "mon"): share}, is_coarse)
    plan = RosterPlan({"mon": {PlannedShift("clerks", 540, 780, 780, 780): people}})
    part.record_attempt(RosterAttempt(plan, problem.compute_cost(plan.rosters)), shortfall)
    return part


@pytest.mark.parametrize(
    ("large", "small", "share", "goes_on"),
    [
        (0.004, -0.04, 0.8, False),  # only the small team has service to spare
        (-0.04, 0.004, 0.8, True),
        (0.004, 0.04, 0.8, True),  # the small team misses its target
        (0.004, -0.04, 0.95, True),  # a point is worth more under a strict target
    ],
)
def test_search_goes_on_only_for_a_missed_target_or_a_likely_saving(
    large: float, small: float, share: float, goes_on: bool
) -> None:
    parts = [build_part(40, large, share), build_part(2, small, share)]
    end_unpromising_tries(parts)
    assert [bool(part.tries_left) for part in parts] == [goes_on, goes_on]


@pytest.mark.parametrize(("recheck", "stops"), [(-0.01, True), (0.006, False), (0.02, False)])
def test_search_stops_only_after_its_best_roster_passes_again(recheck: float, stops: bool) -> None:
    part = build_part(40, 0.002)
    end_unpromising_tries([part])
    assert not part.tries_left
    assert not is_settled([part], [part.best], [])
    part.record_attempt(part.best, recheck)
    assert is_settled([part], [part.best], []) is stops


@pytest.mark.parametrize(("shortfall", "stops"), [(-0.01, True), (-0.05, False), (0.02, False)])
def test_coarse_search_stops_once_it_is_near_the_targets(shortfall: float, stops: bool) -> None:
    part = build_part(40, shortfall, is_coarse=True)
    end_unpromising_tries([part])
    assert is_settled([part], [part.best], []) is stops
