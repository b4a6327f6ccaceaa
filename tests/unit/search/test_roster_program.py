"""The cheapest roster by curves that are given: what it costs, who is there, and what it says it lacks."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import date
from itertools import pairwise

import numpy as np
import pytest

from journeysim.journey import RosterViolation
from journeysim.search import ShiftRule
from journeysim.search.staffing.curves import StaffingCurves
from journeysim.search.staffing.program import IntegerProgram, solve_cheapest_roster
from journeysim.search.staffing.roster_problem import NamedWorker, RosterPlan, RosterProblem
from journeysim.search.staffing.shifts import PlannedShift, RosterDayKind, list_allowed_shifts

DAY, MONDAY = ((540, 1020),), date(2027, 2, 1)
COST = {"clerks": 25.0, "advisers": 35.0}
SERVING = {"till": dict.fromkeys(COST, 1.0), "desk": {"advisers": 1.0}}


def curves(needed: Mapping[str, int | list[int]], kinds: list[str]) -> StaffingCurves:
    """Ten customers in each half hour, all late for each person who is missing."""
    late, come = {}, {}
    for point, people in {**dict.fromkeys(SERVING, 0), **needed}.items():
        for kind in kinds:
            wanted = np.broadcast_to(people, 16)
            come[point, kind] = np.where(wanted, 10.0, 0.0)
            late[point, kind] = 10.0 * np.clip(wanted[:, None] - np.arange(6), 0, None)
    return StaffingCurves(late, come)


def problem(rule: ShiftRule, workers: list[NamedWorker] | None = None, *, days: int = 1) -> RosterProblem:
    names = [date.fromordinal(MONDAY.toordinal() + number) for number in range(days)]
    kinds = [RosterDayKind(day.isoformat(), (day,), DAY) for day in names]
    shifts = list_allowed_shifts(DAY, rule, COST)
    return RosterProblem(
        kinds,
        {kind.name: shifts for kind in kinds},
        SERVING,
        COST,
        rule,
        dict.fromkeys(SERVING, True),
        workers or [],
    )


def solved(asked: RosterProblem, needed: Mapping[str, int | list[int]], share: float = 0.99) -> RosterPlan:
    known = curves(needed, list(asked.slots))
    return solve_cheapest_roster(asked, known, dict.fromkeys(known.late, share))


def test_a_dear_group_comes_only_for_what_it_alone_can_do() -> None:
    asked = problem(ShiftRule((240,), 0))
    plan = solved(asked, {"till": 2, "desk": 1})
    # One of each all day, in two halves: 8 h at 25 and 8 h at 35.
    assert asked.compute_cost(plan.rosters) == 480
    assert {group: {*people} for (group, _), people in asked.count_on_duty(plan.rosters).items()} == {
        "clerks": {1},
        "advisers": {1},
    }
    assert plan.lacks == ()


def test_a_weak_half_hour_is_paid_for_by_the_others() -> None:
    """One person more at one time would cost four hours; a twentieth of the customers may wait."""
    needed = [1] * 16
    needed[6] = 2
    asked = problem(ShiftRule((240,), 0))
    dear, cheap = (solved(asked, {"till": needed}, share) for share in (0.99, 0.9))
    assert (asked.compute_cost(dear.rosters), asked.compute_cost(cheap.rosters)) == (300, 200)


def test_a_window_is_left_only_where_the_planner_says_so() -> None:
    """Half of the customers may wait, and still somebody is there for the others: 8 h at 35, or 4 h."""
    costs = []
    for rule in (ShiftRule((240,), 0), ShiftRule((240,), 0, least_of={"advisers": 0})):
        asked = problem(rule)
        costs.append(asked.compute_cost(solved(asked, {"desk": 1}, 0.5).rosters))
    assert costs == [280, 140]


def test_whoever_is_alone_at_a_window_shuts_it_for_their_break_unless_a_colleague_waits() -> None:
    costs = []
    for waited_for in (False, True):
        asked = replace(problem(ShiftRule((240, 480), 30)), always_staffed={"desk": waited_for})
        costs.append(asked.compute_cost(solved(asked, {"desk": 1}, 0.5).rosters))
    assert costs == [7.5 * 35, 8 * 35]


def test_a_cheaper_roster_lets_customers_wait_and_keeps_the_rules() -> None:
    asked, needed = problem(ShiftRule((240,), 0)), {"till": 2, "desk": 1}
    known = curves(needed, list(asked.slots))
    plan = solve_cheapest_roster(asked, known, dict.fromkeys(known.late, 0.99), cost_ceiling=480)
    assert asked.compute_cost(plan.rosters) == 380
    assert not plan.lacks


def test_breaks_are_taken_in_turn() -> None:
    asked = problem(ShiftRule((480,), 30))
    (roster,) = solved(asked, {"till": 3}, 0.5).rosters.values()
    assert sum(roster.values()) > 1
    assert len({shift.break_start for shift in roster}) == sum(roster.values())


def test_too_few_people_are_there_when_most_are_needed_and_the_rest_is_named() -> None:
    asked = problem(ShiftRule((240,), 0, most_of={"": 1}))
    plan = solved(asked, {"till": [1] * 4 + [3] * 8 + [1] * 4})
    (roster,) = plan.rosters.values()
    assert sum(roster.values()) == 1
    assert {lack.rule for lack in plan.lacks} == {"on duty"}
    assert len({lack.at for lack in plan.lacks}) == 8


def test_whoever_works_past_midnight_is_there_in_the_morning() -> None:
    rule, spans = ShiftRule((480,), 0), ((0, 1440),)
    kind = RosterDayKind("every day", (MONDAY,), spans)
    shifts = {kind.name: list_allowed_shifts(spans, rule, ["clerks"], never_closes=True)}
    night = {kind.name: kind.name}
    cost = {"clerks": 1.0}
    asked = RosterProblem([kind], shifts, {"till": cost}, cost, rule, {"till": True}, next_day_kind=night)
    come, late = np.full(48, 10.0), np.tile([10.0, 0.0, 0.0], (48, 1))
    plan = solve_cheapest_roster(
        asked, StaffingCurves({("till", "every day"): late}, {("till", "every day"): come}), {}
    )
    assert asked.compute_cost(plan.rosters) == 24
    assert {*asked.count_on_duty(plan.rosters)["clerks", "every day"]} == {1}


LENGTHS = ShiftRule((240, 480), 30)


def week(days: int) -> list[str]:
    return [date.fromordinal(MONDAY.toordinal() + number).isoformat() for number in range(days)]


def names(*, keys: int = 2, hours: float | None = 37.5, days: int = 5) -> list[NamedWorker]:
    groups = {
        "Anna": "clerks",
        "Ben": "clerks",
        "Chiara": "clerks",
        "Farah": "advisers",
        "George": "advisers",
    }
    return [
        NamedWorker(
            name,
            (group,),
            dict.fromkeys(week(days), frozenset(list_allowed_shifts(DAY, LENGTHS, [group]))),
            min(5, days),
            hours,
            number < keys,
        )
        for number, (name, group) in enumerate(groups.items())
    ]


def away(worker: NamedWorker, *days: str) -> NamedWorker:
    left = {day: shifts for day, shifts in worker.shifts_on.items() if day not in days}
    return replace(worker, shifts_on=left, most_days=min(worker.most_days, len(left)))


def test_people_have_their_hours_their_days_and_lunch_in_turn() -> None:
    people = names(keys=3)
    people[0] = replace(away(people[0], "2027-02-03"), hours=30)
    plan = solved(problem(LENGTHS, people, days=5), {"till": 1, "desk": 1}, 0.8)
    assert ("2027-02-03", "Anna") not in plan.works
    for worker in people:
        paid = sum(shift.paid_hours for (_, name), shift in plan.works.items() if name == worker.name)
        assert paid == worker.hours
    for day in week(5):
        at_work = [(shift.group, shift) for (on, _), shift in plan.works.items() if on == day]
        for group in COST:
            assert len({shift.break_start for name, shift in at_work if name == group}) > 1
    assert plan.lacks == ()


@pytest.mark.parametrize(
    ("people", "lack"),
    [
        (
            [names(days=1, hours=7.5)[0], away(names(days=1)[3], "2027-02-01")],
            RosterViolation("open and close", "2027-02-01", 1, "", 540),
        ),
        (names(days=1, hours=60), RosterViolation("hours", "", 52, "Anna")),
        ([*names(days=1, keys=1, hours=7.5)[1:], away(names(keys=1, days=1)[0], "2027-02-01")], "keys"),
    ],
)
def test_what_cannot_be_held_is_named(people: list[NamedWorker], lack: RosterViolation | str) -> None:
    lacks = solved(problem(LENGTHS, people), {"till": 1}, 0.8).lacks
    assert lack in lacks or lack in {found.rule for found in lacks}


@pytest.mark.parametrize("rest_h", [11, 18])
def test_people_rest_between_two_days(rest_h: int) -> None:
    """Nobody may leave at 17:00 and begin at 09:00 if that is too soon."""
    asked = replace(problem(LENGTHS, names(hours=None), days=3), rest_min=rest_h * 60)
    works = solved(asked, {"till": 1, "desk": 1}, 0.8).works
    nights = [
        works[later, name].start + 1440 - shift.end
        for day, later in pairwise(week(3))
        for (on, name), shift in works.items()
        if on == day and (later, name) in works
    ]
    assert min(nights) >= rest_h * 60
    assert (min(nights) < 17 * 60) is (rest_h == 11)


@pytest.mark.parametrize(
    ("holders", "keys", "fewest"), [(3, 0, 2), (2, 0, 1), (2, 1, 1), (3, 2, 2), (1, 0, 1)]
)
def test_somebody_with_keys_opens_and_closes_and_two_if_it_can_be_every_day(
    holders: int, keys: int, fewest: int
) -> None:
    """Everybody has one day off: of two holders one is alone then, and never are both away."""
    people = names(keys=holders, hours=None)
    people = [away(worker, week(5)[number]) for number, worker in enumerate(people)]
    if holders == 1:
        people[0] = names(keys=1, hours=None)[0]
    plan = solved(
        replace(problem(LENGTHS, people, days=5), keyholder_count=keys), {"till": 1, "desk": 1}, 0.8
    )
    there = [
        sum(
            shift.start <= minute < shift.end
            for (on, name), shift in plan.works.items()
            if on == day and name in names_
        )
        for names_ in ({worker.name for worker in people if worker.keys},)
        for day in week(5)
        for minute in (540, 1019)
    ]
    assert min(there) == fewest


def test_saturdays_go_to_whoever_had_fewest() -> None:
    had = {"Anna": 4, "Ben": 4, "Chiara": 0, "Farah": 4, "George": 0}
    people = [replace(worker, turns=(had[worker.name], 0)) for worker in names(keys=0, hours=None, days=6)]
    plan = solved(problem(LENGTHS, people, days=6), {"till": 1}, 0.8)
    assert {name for on, name in plan.works if on == "2027-02-06"} == {"Chiara", "George"}


def test_of_a_roster_that_people_know_only_what_must_be_changes() -> None:
    people = names(keys=0, hours=None, days=1)
    late = PlannedShift("clerks", 780, 1020, 1020, 1020)
    lunch = PlannedShift("advisers", 540, 1020, 780, 810)
    before = {"Ben": late, "Farah": lunch}
    people = [
        replace(worker, before={"2027-02-01": before[worker.name]} if worker.name in before else {})
        for worker in people
    ]
    asked = problem(LENGTHS, people)
    for needed in ({}, {"till": [1] * 8 + [2] * 8, "desk": 1}):
        plan = solved(asked, needed, 0.8)
        works = {name: shift for (_, name), shift in plan.works.items()}
        # Two people have to open, so one more comes, or one of them earlier; lunch stays as it is.
        assert len({*works.items()} - {*before.items()}) == 1
        assert works["Farah"] == lunch


def test_a_roster_that_is_far_from_the_best_says_so(monkeypatch: pytest.MonkeyPatch) -> None:
    asked, needed = problem(LENGTHS, names(), days=5), {"till": 2, "desk": 1}
    assert solved(asked, needed).gap == 0
    solve = IntegerProgram.solve
    monkeypatch.setattr(
        IntegerProgram, "solve", lambda program, *_: solve(program, 100, 0.02)._replace(gap=0.37, saving=9.0)
    )
    assert solved(asked, needed).gap == 0.37
