"""The mixed-integer program that finds the cheapest roster for a set of days.

The variables are the number of staff on each shift, the assignment of named employees to shifts, and the
number of late customers in each half hour. Rules and targets are soft constraints with high penalties, so the
program always has a solution, which reports what it violates.
"""

from __future__ import annotations

import contextlib
import math
import os
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import pairwise, product
from pathlib import Path
from typing import NamedTuple

import numpy as np

from journeysim.errors import JourneySimError
from journeysim.journey.checks.duties import RosterViolation
from journeysim.roster.curves import StaffingCurves
from journeysim.roster.hours import group_slots_by_hour
from journeysim.roster.roster_problem import NamedWorker, RosterPlan, RosterProblem, ShiftAssignments
from journeysim.roster.shifts import SATURDAY, PlannedShift, Roster, is_late_shift
from journeysim.utils.units import MINUTES_PER_DAY, FloatArray

_TIME_LIMIT_S = 60.0
"""The solver's time limit for very large branches. It applies only once a solution has been found."""

LinearTerms = dict[int, float]
"""A linear expression, as coefficients keyed by variable index."""


class SolverResult(NamedTuple):
    """The best solution that the solver found within its limits."""

    values: FloatArray  # the value of each variable
    gap: float  # the relative optimality gap
    saving: float  # the absolute optimality gap, in hours at the highest wage
    bound: float  # the cost, including penalties, below which there is no solution


class IntegerProgram:
    """A mixed-integer linear program that is built incrementally and solved with HiGHS via SciPy.

    Constraints that may be infeasible are added as soft constraints, so there is always a solution.

    Parameters
    ----------
    max_hourly_cost : the hourly cost of the most expensive staff group, which is the unit of all penalties.
    """

    def __init__(self, max_hourly_cost: float) -> None:
        self.max_hourly_cost = max_hourly_cost
        self.shortfalls: dict[int, RosterViolation] = {}
        self.costs: list[float] = []
        self._upper_bounds: list[float] = []
        self._is_integer: list[bool] = []
        self._constraints: list[tuple[LinearTerms, float, float]] = []

    def add_variable(self, cost: float = 0.0, upper: float = np.inf, *, is_integer: bool = False) -> int:
        """Add a non-negative variable with the given objective cost, and return its index."""
        self.costs.append(cost)
        self._upper_bounds.append(upper)
        self._is_integer.append(is_integer)
        return len(self.costs) - 1

    def add_constraint(self, terms: LinearTerms, lower: float, upper: float = np.inf) -> None:
        """Constrain a linear expression to lie between ``lower`` and ``upper``."""
        self._constraints.append((terms, lower, upper))

    def add_soft_constraint(
        self, terms: LinearTerms, lower: float, shortfall: RosterViolation, penalty_hours: float = 10
    ) -> None:
        """Add a lower-bound constraint that the solver may violate at a penalty.

        The penalty is ``penalty_hours`` of pay per unit.
        """
        variable = self.add_variable(penalty_hours * self.max_hourly_cost)
        self.shortfalls[variable] = shortfall
        self.add_constraint({**terms, variable: 1.0}, lower)

    def solve(self, nodes: int, gap: float, presolve: bool = True) -> SolverResult:
        """Solve the integer program, stopping at a given optimality gap or number of search nodes.

        ``gap`` is relative, and at most ``nodes`` nodes are explored. Unlike a time limit, a node limit gives
        the same result however busy the machine is.
        """
        from scipy.optimize import Bounds, LinearConstraint, milp
        from scipy.sparse import csr_array

        rows = [terms for terms, _, _ in self._constraints]
        lower = [bound for _, bound, _ in self._constraints]
        upper = [bound for _, _, bound in self._constraints]
        factors = [factor for terms in rows for factor in terms.values()]
        variables = [variable for terms in rows for variable in terms]
        ends = np.cumsum([0, *map(len, rows)])
        matrix = csr_array((factors, variables, ends), shape=(len(rows), len(self.costs)))
        for seconds in (_TIME_LIMIT_S, math.inf):
            with _silence_stdout():
                answer = milp(
                    np.array(self.costs),
                    constraints=LinearConstraint(matrix, lower, upper),
                    integrality=np.array(self._is_integer, dtype=np.int64),
                    bounds=Bounds(0, np.array(self._upper_bounds)),
                    options={
                        "node_limit": nodes,
                        "time_limit": seconds,
                        "mip_rel_gap": gap,
                        "presolve": presolve,
                    },
                )
            if answer.x is not None:
                break
        else:
            raise JourneySimError(f"no roster was found: {answer.message}")
        bound = float(answer.mip_dual_bound or 0.0)
        saving = (float(answer.fun) - bound) / self.max_hourly_cost
        return SolverResult(np.asarray(answer.x), float(answer.mip_gap or 0.0), saving, bound)


@contextlib.contextmanager
def _silence_stdout() -> Iterator[None]:
    """Redirect stdout to the null device, so that stray HiGHS output cannot corrupt JSON output."""
    print(end="", flush=True)
    try:
        stdout = os.dup(1)
    except OSError:  # stdout is closed
        yield
        return
    with Path(os.devnull).open("wb") as null_device:
        os.dup2(null_device.fileno(), 1)
    try:
        yield
    finally:
        os.dup2(stdout, 1)
        os.close(stdout)


_NO_KEY_PENALTY, _FEW_KEYS_PENALTY, _SINGLE_KEY_PENALTY = 30.0, 15.0, 8.0
_CHANGED_SHIFT_PENALTY, _CHANGED_BREAK_PENALTY = 6.0, 0.4
_UNPOPULAR_SHIFT_PENALTY, _REPEAT_PENALTY, _EXTRA_DAY_PENALTY, _UNUSED_HOUR_PENALTY = 2.0, 1.0, 1.0, 0.3
"""The roster's penalties, in hours of pay. All are assumptions.

Keyholders: none at opening or closing, fewer than the map requires, or only one if the map sets no number.
Changes to a published roster: a different shift or a different break. Workload: a Saturday or late shift,
each such shift that the employee has had before, an extra working day, and an unused contracted hour.
"""
_OTHER_GROUP_PENALTY = 0.005
"""A small penalty that keeps employees in their own staff group when the cost is otherwise equal."""


class WorkerAssignment:
    """The variables and constraints that assign named employees to shifts in the integer program.

    Parameters
    ----------
    shifts : the program's variable for the number of staff on each shift, keyed by (day type, shift).
    """

    def __init__(
        self, program: IntegerProgram, problem: RosterProblem, shifts: Mapping[tuple[str, PlannedShift], int]
    ) -> None:
        self._program, self._problem = program, problem
        self._variables_by_worker: dict[str, dict[tuple[str, PlannedShift], int]] = {}
        """Each employee's binary variables for working given hours on a day type, by name."""
        at_work: defaultdict[tuple[str, PlannedShift], LinearTerms] = defaultdict(dict)
        known_breaks = Counter[tuple[str, PlannedShift]]()
        for (kind, shift), variable in shifts.items():
            at_work[kind, _move_break_to_end(shift)][variable] = 1.0
        for worker in problem.workers:
            own_variables = self._variables_by_worker[worker.name] = self._add_shift_variables(worker)
            for duty in (worker.before or {}).items():
                known_breaks[duty] += duty in shifts
            for duty, variable in own_variables.items():
                at_work[duty][variable] = -1.0
            self._add_contract_constraints(worker, own_variables)
            self._add_rest_constraints(own_variables)
            self._add_rotation_penalties(worker, own_variables)
        for duty, people in known_breaks.items():
            if people:
                other = program.add_variable(_CHANGED_BREAK_PENALTY * program.max_hourly_cost)
                program.add_constraint({shifts[duty]: 1.0, other: 1.0}, people)
        named = {worker.groups[0] for worker in problem.workers}
        for (_, hours), terms in at_work.items():
            # A group without named members can also be staffed by unnamed employees.
            program.add_constraint(terms, 0, 0 if hours.group in named else math.inf)
        if not problem.next_day_kind:
            self._add_keyholder_constraints()

    def _add_shift_variables(self, worker: NamedWorker) -> dict[tuple[str, PlannedShift], int]:
        """Add an employee's binary shift variables, allowing at most one shift a day.

        Any departure from the employee's published shift is penalised.
        """
        own_variables, program = dict[tuple[str, PlannedShift], int](), self._program
        for kind, shifts in worker.shifts_on.items():
            known = None if worker.before is None else worker.before.get(kind)
            same = known and _move_break_to_end(known)
            for hours in sorted({_move_break_to_end(shift) for shift in shifts}):
                is_new = worker.before is not None and hours != same
                cost = (
                    _OTHER_GROUP_PENALTY * worker.groups.index(hours.group) + _CHANGED_SHIFT_PENALTY * is_new
                )
                own_variables[kind, hours] = program.add_variable(
                    cost * program.max_hourly_cost, 1, is_integer=True
                )
            today = {variable: 1.0 for (on, _), variable in own_variables.items() if on == kind}
            program.add_constraint(today, 0, 1)
            if known:  # losing a published shift also counts as a change
                program.add_constraint(
                    {**today, program.add_variable(_CHANGED_SHIFT_PENALTY * program.max_hourly_cost): 1.0}, 1
                )
        return own_variables

    def _add_contract_constraints(
        self, worker: NamedWorker, own_variables: Mapping[tuple[str, PlannedShift], int]
    ) -> None:
        """Constrain an employee's working days and paid hours to match their contract."""
        program = self._program
        one_more = program.add_variable(_EXTRA_DAY_PENALTY * program.max_hourly_cost, 1)
        program.add_constraint(
            {**dict.fromkeys(own_variables.values(), 1.0), one_more: -1.0}, -math.inf, worker.most_days
        )
        if worker.hours is None:
            return
        paid = {variable: hours.paid_hours for (_, hours), variable in own_variables.items()}
        program.add_soft_constraint(
            paid, worker.hours, RosterViolation("hours", "", 1, worker.name), _UNUSED_HOUR_PENALTY
        )
        if worker.before is None:
            program.add_constraint(paid, 0, worker.hours + 0.5)

    def _add_rest_constraints(self, own_variables: Mapping[tuple[str, PlannedShift], int]) -> None:
        """Require the minimum rest between an employee's shifts on consecutive days."""
        for before, after in pairwise(self._problem.kinds):
            if (after.dates[0] - before.dates[0]).days > 1:
                continue
            rest = self._problem.rest_min - MINUTES_PER_DAY
            for end in sorted({hours.end for kind, hours in own_variables if kind == before.name}):
                late = [v for (kind, h), v in own_variables.items() if kind == before.name and h.end >= end]
                early = [
                    v for (kind, h), v in own_variables.items() if kind == after.name and h.start < end + rest
                ]
                if early:
                    self._program.add_constraint(dict.fromkeys([*late, *early], 1.0), 0, 1)

    def _add_rotation_penalties(
        self, worker: NamedWorker, own_variables: Mapping[tuple[str, PlannedShift], int]
    ) -> None:
        """Add penalties that make the solver share Saturday and late shifts fairly among employees.

        These shifts go to the employees who recently had the fewest.
        """
        program = self._program
        saturdays = {kind.name for kind in self._problem.kinds if kind.dates[0].weekday() == SATURDAY}
        on_saturday = {kind: [v for (on, _), v in own_variables.items() if on == kind] for kind in saturdays}
        late = {
            kind.name: [
                v
                for (on, h), v in own_variables.items()
                if on == kind.name and is_late_shift(h.end, kind.spans[-1][1])
            ]
            for kind in self._problem.kinds
            if kind.name not in saturdays
        }
        for past_turns, by_day in zip(worker.turns, (on_saturday, late), strict=True):
            variables = [variable for day_variables in by_day.values() for variable in day_variables]
            costs = [
                _UNPOPULAR_SHIFT_PENALTY + _REPEAT_PENALTY * (past_turns + number)
                for number in range(sum(map(bool, by_day.values())))
            ]
            turns = [program.add_variable(cost * program.max_hourly_cost, 1) for cost in costs]
            program.add_constraint(
                {**dict.fromkeys(variables, 1.0), **dict.fromkeys(turns, -1.0)}, -math.inf, 0
            )

    def _add_keyholder_constraints(self) -> None:
        """Require an employee who holds keys to be present when the branch opens and closes.

        More are required if the map says so. If the map sets no number, two are preferred if that is possible
        on every day.
        """
        program, required_keys = self._program, self._problem.keyholder_count
        holders = [worker.name for worker in self._problem.workers if worker.keys]
        if not holders:
            return
        always_one = program.add_variable(_SINGLE_KEY_PENALTY * program.max_hourly_cost, 1, is_integer=True)
        for kind in self._problem.kinds:
            for slot, minute in ((kind.slots[0], kind.spans[0][0]), (kind.slots[-1], kind.spans[-1][1] - 1)):
                present = {
                    variable: 1.0
                    for name in holders
                    for (on, hours), variable in self._variables_by_worker[name].items()
                    if on == kind.name and hours.start <= minute < hours.end
                }
                program.add_soft_constraint(
                    present, 1, RosterViolation("keys", kind.name, 1, at=slot), _NO_KEY_PENALTY
                )
                for number in range(2, min(required_keys, len(holders)) + 1):
                    program.add_soft_constraint(
                        present,
                        number,
                        RosterViolation("second key", kind.name, 1, at=slot),
                        _FEW_KEYS_PENALTY,
                    )
                if not required_keys and len(holders) > 1:
                    program.add_constraint({**present, always_one: 1.0}, 2)

    def assign_shifts(self, rosters: Mapping[str, Roster], numbers: Sequence[int]) -> ShiftAssignments:
        """Extract each employee's shifts from the solver's solution.

        Employees keep their published break if possible. Those who recently had late breaks get early ones.
        """
        before = {
            (kind, worker.name): shift
            for worker in self._problem.workers
            for kind, shift in (worker.before or {}).items()
        }
        assigned_hours = {
            (kind, name): hours
            for name, own_variables in self._variables_by_worker.items()
            for (kind, hours), variable in own_variables.items()
            if numbers[variable]
        }
        assignments: dict[tuple[str, str], PlannedShift] = {}
        break_history: defaultdict[str, float] = defaultdict(float)
        for kind, roster in rosters.items():
            left = Counter(roster)
            today = [name for on, name in assigned_hours if on == kind]
            for name in sorted(today, key=lambda name: ((kind, name) not in before, -break_history[name])):
                free = [shift for shift in +left if _move_break_to_end(shift) == assigned_hours[kind, name]]
                previous_shift = before.get((kind, name))
                shift = previous_shift if previous_shift in free else min(free)
                left[shift] -= 1
                assignments[kind, name] = shift
                break_history[name] = break_history[name] / 2 + shift.break_start
        return assignments


def _move_break_to_end(shift: PlannedShift) -> PlannedShift:
    """Return a shift in a standard form that ignores when the break is.

    The break is moved to the end, so shifts that differ only in their break times compare equal. Employees
    are assigned their hours first and their breaks afterwards.
    """
    return replace(shift, break_start=shift.end - shift.break_end + shift.break_start, break_end=shift.end)


_OPTIMALITY_GAP, _WIDE_OPTIMALITY_GAP = 0.005, 0.02
"""The accepted relative optimality gaps. The wider one is negligible for a week of named staff."""
_NODE_LIMIT = 100
_NEGLIGIBLE_GAP_HOURS = 0.25
"""The hours of pay below which a gap can hide neither a needless half hour nor a break that overlaps."""
_REPORTED_GAP_HOURS = 2.0
"""The hours of pay that a possible saving must exceed to count."""
_TIE_BREAK_COST = 0.001
"""A small cost per shift that breaks ties in favour of the roster with the fewest employees."""
_WORST_HOUR_PENALTY, _WORST_HOUR_PENALTY_WITH_NAMES = 100.0, 1.0
"""The hours of pay that it costs if everybody in the worst hour is late. With names, it only breaks ties."""
_EVEN_ROSTER_MARGIN = 0.015
"""The margin on the targets of a more even roster, whose day the curves tend to overrate."""
_MIN_ARRIVALS_TO_STAFF = 0.04
"""The expected arrivals per half hour below which a touchpoint can be left unstaffed."""


class _RosterProgram(IntegerProgram):
    """The integer program for one roster problem, with a method to add each kind of constraint."""

    def __init__(self, problem: RosterProblem, most_per_shift: float) -> None:
        super().__init__(max(problem.cost_per_hour.values()))
        self._problem = problem
        self._fixed_staff = problem.count_on_duty({})
        self._missed_target_variables: list[int] = []
        self._late_variables: defaultdict[tuple[str, str], dict[int, int]] = defaultdict(dict)
        """The variable for the late customers in each half hour, by (touchpoint, day type)."""
        self._named_groups = {worker.groups[0] for worker in problem.workers}
        self._shift_variables: dict[tuple[str, PlannedShift], int] = {}
        """The variable for the number of staff on each (day type, shift)."""
        people = sum(map(len, problem.shifts.values()))
        self._on_duty = {
            key: np.zeros((len(fixed_staff), people)) for key, fixed_staff in self._fixed_staff.items()
        }
        """Indicators of when each shift is on duty, by (group, day type), shape (half hours, shifts)."""
        self._on_break = {key: np.zeros_like(on_duty) for key, on_duty in self._on_duty.items()}
        """Indicators of when each shift is on its break, in the same layout as ``_on_duty``."""
        for kind, shifts in problem.shifts.items():
            for shift in shifts:
                # Named staff are paid by contract anyway, so their hours have only a token cost.
                share = 0.02 if shift.group in self._named_groups else 1
                wage = problem.cost_per_hour[shift.group] * shift.paid_hours * share
                variable = self.add_variable(
                    wage + _TIE_BREAK_COST * self.max_hourly_cost, most_per_shift, is_integer=True
                )
                self._shift_variables[kind, shift] = variable
                for on, number, on_duty in problem.list_shift_slots(kind, shift):
                    where = self._on_duty if on_duty else self._on_break
                    where[shift.group, on][number, variable] = 1.0

    def add_coverage_constraints(self, curves: StaffingCurves) -> None:
        """Add constraints for minimum staffing and maximum daily headcount.

        The minimums apply to each half hour. They come from the shift rule and from touchpoints that must be
        staffed whenever customers come.
        """
        problem, all_groups = self._problem, set(self._problem.cost_per_hour)
        for kind, slots in problem.slots.items():
            for number, slot in enumerate(slots):
                needs = [("on duty", "", problem.rule.least, all_groups)]
                needs += [
                    ("on duty", name, minimum, {name}) for name, minimum in problem.rule.least_of.items()
                ]
                needs += [
                    ("on duty", point, 1, set(groups))
                    for point, groups in problem.serving.items()
                    if point in problem.always_staffed
                    and curves.arrivals[point, kind][number] > _MIN_ARRIVALS_TO_STAFF
                    # An explicit minimum of 0, such as `--min-staff vip=0`, lifts this requirement.
                    and any(problem.rule.least_of.get(name, 1) for name in groups)
                ]
                if slot in (slots[0], slots[-1]) and not problem.next_day_kind:
                    needs.append(("open and close", "", min(2, len(problem.workers)), all_groups))
                for rule, where, people, groups in needs:
                    if people and groups <= all_groups:
                        fixed_count = sum(int(self._fixed_staff[group, kind][number]) for group in groups)
                        on_duty = np.sum([self._on_duty[group, kind][number] for group in groups], axis=0)
                        if not problem.always_staffed.get(where, True):
                            on_break = [self._on_break[name, kind][number] for name in groups]
                            on_duty += np.sum(on_break, axis=0)
                        self.add_soft_constraint(
                            _to_terms(on_duty),
                            people - fixed_count,
                            RosterViolation(rule, kind, 1, where, slot),
                        )
            for name, maximum in problem.rule.most_of.items():
                pool = {name} if name else all_groups
                scheduled = {
                    variable: 1.0
                    for (on, shift), variable in self._shift_variables.items()
                    if on == kind and shift.group in pool
                }
                rosters = problem.fixed_rosters.get(kind, ())
                fixed_staff = [
                    sum(n for shift, n in roster.items() if shift.group in pool) for roster in rosters
                ]
                self.add_constraint(scheduled, 0, max(maximum - max(fixed_staff, default=0), 0))

    def add_service_level_constraints(
        self, curves: StaffingCurves, shares: Mapping[tuple[str, str], float], margin: float
    ) -> None:
        """Add constraints that limit how many customers wait too long at each service point.

        The limit on each day type is what the touchpoint's target allows.
        """
        for (point, kind), share in shares.items():
            arrivals = float(curves.arrivals[point, kind].sum())
            weights = curves.build_carry_over_matrix((point, kind))
            groups = self._problem.serving[point].items()
            total = LinearTerms()
            fixed_staff = weights @ np.sum(
                [n * self._fixed_staff[group, kind] for group, n in groups], axis=0
            )
            on_duty = weights @ np.sum([n * self._on_duty[group, kind] for group, n in groups], axis=0)
            for number, curve in enumerate(curves.late[point, kind]):
                if curve[0] > 1e-9:
                    late = self._late_variables[point, kind][number] = self.add_variable()
                    total[late] = 1.0
                    for people, slope in _compute_tangents(curve):
                        line = {late: 1.0, **_to_terms(-slope * on_duty[number])}
                        self.add_constraint(line, curve[people] + slope * (fixed_staff[number] - people))
            unit = max(arrivals * 0.02, 0.2)
            allowed = max(1 - share - margin, 0.004) * arrivals
            missed = self.add_variable(20 * self.max_hourly_cost / unit)
            self._missed_target_variables.append(missed)
            self.add_constraint({**total, missed: -1.0}, -np.inf, allowed)
            # Penalise all lateness, so that contracted staff exceed the target. Otherwise this only breaks
            # ties.
            lateness_weight = 0.3 if self._named_groups else 0.02
            self.add_constraint(
                {**total, self.add_variable(lateness_weight * self.max_hourly_cost / unit): -1.0}, -np.inf, 0
            )

    def penalise_worst_hours(self, curves: StaffingCurves, penalty_hours: float) -> None:
        """Charge for the share of late customers in the worst hour of each touchpoint and day type."""
        for (point, kind), late in self._late_variables.items():
            worst = self.add_variable(penalty_hours * self.max_hourly_cost)
            arrivals = curves.arrivals[point, kind]
            for own in group_slots_by_hour(self._problem.slots[kind], arrivals).values():
                terms = {late[number]: 1.0 for number in own if number in late}
                self.add_constraint({**terms, worst: -float(arrivals[own].sum())}, -np.inf, 0)

    def add_cost_ceiling(self, cost_ceiling: float) -> None:
        """Add a constraint that keeps total wages within ``cost_ceiling``.

        Missing a service target is preferred to breaking a working rule.
        """
        costs = self._problem.cost_per_hour
        wages = {v: shift.paid_hours * costs[shift.group] for (_, shift), v in self._shift_variables.items()}
        self.add_constraint(wages, 0, cost_ceiling)
        for shortfall in self.shortfalls:
            self.costs[shortfall] *= 10

    def stagger_breaks(self) -> None:
        """Limit how many employees of a staff group can take a break at the same time.

        The limit is 1 employee, plus 1 for every 8 at work.
        """
        for group, (kind, slots) in product(self._problem.cost_per_hour, self._problem.slots.items()):
            shifts = [
                (s, v) for (on, s), v in self._shift_variables.items() if (on, s.group) == (kind, group)
            ]
            too_many = self.add_variable(2 * self.max_hourly_cost)
            for slot in slots:
                away = {
                    variable: float(shift.break_start <= slot < shift.break_end) - 1 / 8
                    for shift, variable in shifts
                    if shift.start <= slot < shift.end
                }
                if max(away.values(), default=0.0) > 0:
                    self.add_constraint({**away, too_many: -1.0}, -np.inf, 1)

    def solve_roster(self, gap: float, *, is_trial: bool) -> RosterPlan:
        """Solve the integer program and return the cheapest staff roster found.

        Named employees are assigned to the roster's shifts. Without them, a trial is not solved exactly.
        """
        assignment = (
            WorkerAssignment(self, self._problem, self._shift_variables) if self._problem.workers else None
        )
        # Without names, presolving and the restarts that follow it take longer than they save.
        solve = partial(self.solve, _NODE_LIMIT, presolve=bool(assignment))
        solution = solve(gap)
        penalty_variables = (*self.shortfalls, *self._missed_target_variables)
        is_penalised = any(solution.values[variable] > 0 for variable in penalty_variables)
        # A solve that ran out of nodes before it reached the gap would only do so again.
        may_improve = not is_trial and solution.gap <= gap and solution.saving > _NEGLIGIBLE_GAP_HOURS
        if len(self._problem.slots) == 1 and is_penalised and (assignment or may_improve):
            # Large penalties hide staggered breaks and unchanged shifts within the gap, so solve exactly.
            solution = solve(0.0)
        numbers = [round(value) for value in solution.values.tolist()]
        rosters: dict[str, dict[PlannedShift, int]] = {kind: {} for kind in self._problem.slots}
        for (kind, shift), variable in self._shift_variables.items():
            if numbers[variable]:
                rosters[kind][shift] = numbers[variable]
        shortfalls = [
            replace(shortfall, missing=numbers[v]) for v, shortfall in self.shortfalls.items() if numbers[v]
        ]
        assignments = assignment.assign_shifts(rosters, numbers) if assignment else {}
        wages = self._sum_wages(rosters)
        gap_in_wages = self._measure_possible_saving(rosters, solution.bound)
        return RosterPlan(rosters, assignments, tuple(sorted(shortfalls)), gap_in_wages, wages)

    def _sum_wages(self, rosters: Mapping[str, Roster]) -> float:
        """Return the pay for the shifts on all planned dates."""
        return math.fsum(
            len(kind.dates) * people * shift.paid_hours * self._problem.cost_per_hour[shift.group]
            for kind in self._problem.kinds
            for shift, people in rosters[kind.name].items()
        )

    def _measure_possible_saving(self, rosters: Mapping[str, Roster], bound: float) -> float:
        """Return the largest share of the wages that a roster which meets all rules and targets could save.

        Such a roster has no large penalties, so the solver's bound applies to its wages.
        """
        if self._problem.workers:
            return 0.0  # named staff are paid by contract anyway
        wages = self._problem.compute_cost(rosters)
        saving = wages - bound
        return saving / wages if saving > _REPORTED_GAP_HOURS * self.max_hourly_cost else 0.0


def _to_terms(factors: FloatArray) -> LinearTerms:
    """Convert a dense vector of coefficients to a linear expression of its non-zero entries."""
    return {int(variable): float(factors[variable]) for variable in np.flatnonzero(factors)}


def _compute_tangents(curve: FloatArray) -> list[tuple[int, float]]:
    """Approximate a convex curve by a few tangent lines.

    Each line is given as (number of staff, slope). Nearly parallel lines are omitted.
    """
    slopes = np.diff(curve)
    lines = [(0, float(slopes[0]))]
    for people in range(1, len(slopes)):
        if slopes[people] - lines[-1][1] > 0.04 * -slopes[0]:
            lines.append((people, float(slopes[people])))
    return lines if abs(lines[-1][1]) < 1e-9 else [*lines, (len(curve) - 1, 0.0)]


def _compute_most_per_shift(
    problem: RosterProblem, curves: StaffingCurves, keys: Iterable[tuple[str, str]]
) -> float:
    """Return a number of employees that no shift needs to exceed, which shortens the solver's search."""
    if problem.workers:
        return math.inf  # their own variables set a limit
    on_curves: list[int] = [curves.late[key].shape[1] for key in keys]
    return max(1, problem.rule.least, *problem.rule.least_of.values(), *on_curves)


def _build_program(
    problem: RosterProblem, curves: StaffingCurves, shares: Mapping[tuple[str, str], float], margin: float
) -> _RosterProgram:
    program = _RosterProgram(problem, _compute_most_per_shift(problem, curves, shares))
    program.add_coverage_constraints(curves)
    program.add_service_level_constraints(curves, shares, margin)
    program.stagger_breaks()
    return program


def solve_most_even_roster(
    problem: RosterProblem, curves: StaffingCurves, shares: Mapping[tuple[str, str], float], cost: float
) -> RosterPlan:
    """Return the roster with the best worst hour among those that meet the targets for at most a cost."""
    program = _build_program(problem, curves, shares, _EVEN_ROSTER_MARGIN)
    program.add_cost_ceiling(cost + _TIE_BREAK_COST * program.max_hourly_cost)
    program.penalise_worst_hours(curves, _WORST_HOUR_PENALTY)
    return program.solve_roster(_WIDE_OPTIMALITY_GAP, is_trial=True)


def solve_cheapest_roster(
    problem: RosterProblem,
    curves: StaffingCurves,
    shares: Mapping[tuple[str, str], float],
    *,
    margin: float = 0.0,
    cost_ceiling: float = math.inf,
    is_coarse: bool = False,
) -> RosterPlan:
    """Return the cheapest roster that satisfies the rules and, if possible, the service targets.

    Parameters
    ----------
    shares : the target service levels, keyed by (touchpoint, day type).
    margin : a safety margin added to each target, to allow for random variation.
    cost_ceiling : an upper limit on the roster's wages.
    is_coarse : whether a nearly optimal roster is enough.
    """
    program = _build_program(problem, curves, shares, margin)
    if cost_ceiling < math.inf:
        program.add_cost_ceiling(cost_ceiling - 0.1 * program.max_hourly_cost)
    if problem.workers:  # whose rosters all cost the same
        program.penalise_worst_hours(curves, _WORST_HOUR_PENALTY_WITH_NAMES)
    # With a cost ceiling or named staff, little can be saved, so a wider gap is enough.
    is_trial = is_coarse or cost_ceiling < math.inf
    gap = _WIDE_OPTIMALITY_GAP if is_trial or problem.workers else _OPTIMALITY_GAP
    return program.solve_roster(gap, is_trial=is_trial)
