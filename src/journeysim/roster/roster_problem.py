"""The inputs and results of roster planning: available staff, planned shifts, costs and service levels.

For a week planned by date, this module also derives each employee's availability and current shifts from the
map.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import date, timedelta
from functools import cached_property
from itertools import product
from typing import Any, NamedTuple

import numpy as np

from journeysim.answer.estimates.results import serialise_estimate
from journeysim.answer.run_result import Run
from journeysim.branch.model.day_plan import compute_weekly_paid_hours
from journeysim.catalogue.hints import HintsAtNames
from journeysim.errors import InputError, suggest_name
from journeysim.journey.calendar.days import parse_weekdays
from journeysim.journey.checks.duties import (
    MAX_WORKDAYS_PER_WEEK,
    DailyWork,
    RosterViolation,
    WorkByName,
    collect_work_by_name,
    compute_unplanned_hours,
    compute_work_due,
    find_rostered_dates,
    find_week_start,
    list_daily_work,
)
from journeysim.journey.checks.salaries import FULL_TIME_HOURS
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.language import Language, gettext_noop
from journeysim.roster.curves import StaffOnDuty
from journeysim.roster.findings import list_near_misses
from journeysim.roster.hours import HourlyLevels
from journeysim.roster.shifts import (
    SATURDAY,
    SHIFTS_FOUND,
    TODAY,
    PlannedShift,
    Roster,
    RosterDayKind,
    ShiftRule,
    is_late_shift,
    list_allowed_shifts,
)
from journeysim.roster.summary import format_staffing, list_shift_rows
from journeysim.roster.targets import ServingGroups, Target, find_serving_groups
from journeysim.roster.workforce import Workforce, parse_shrinkage, size_workforce
from journeysim.statistics import Estimate
from journeysim.tables.cell_dates import Span
from journeysim.utils.results import PlottedResult
from journeysim.utils.units import (
    HALF_HOUR_MIN,
    MINUTES_PER_DAY,
    ONE_DAY,
    ONE_WEEK,
    WEEKDAYS,
    IntArray,
    format_time,
)

ShiftAssignments = Mapping[tuple[str, str], PlannedShift]
"""The shift of each named employee, keyed by (day type, name)."""


@dataclass(frozen=True)
class NamedWorker:
    """A named employee's availability, contract and recent history, for roster planning."""

    name: str
    groups: tuple[str, ...]  # the staff groups they can work in, own group first
    shifts_on: Mapping[str, frozenset[PlannedShift]]  # the shifts they can work, by day type
    most_days: int  # the maximum number of planned days they should work
    # contracted paid hours remaining for the planned days, or None for no limit
    hours: float | None = None
    keys: bool = False  # whether they are a keyholder, who can open and close the safe
    turns: tuple[int, int] = (0, 0)  # the number of (Saturdays, late shifts) in recent weeks
    # their published shifts by day type, or None if no roster has been published
    before: Mapping[str, PlannedShift] | None = None


@dataclass(frozen=True)
class RosterPlan:
    """A planned roster, with the assignments of named employees and any violated rules."""

    rosters: Mapping[str, Roster] = field(default_factory=dict)  # staff per shift, by day type
    works: ShiftAssignments = field(default_factory=dict)
    lacks: tuple[RosterViolation, ...] = ()  # the rules that the roster violates
    # the share of the wages that a longer search might save, or 0 if it is negligible
    gap: float = 0.0
    wages: float = 0.0  # the pay for the shifts on all planned dates

    @property
    def broken_rules(self) -> float:
        """A score for how badly a roster breaks the staffing rules.

        The score is the sum of all shortfalls, except unused contracted hours.
        """
        return sum(shortfall.missing for shortfall in self.lacks if shortfall.rule != "hours")


def merge_plans(plans: Iterable[RosterPlan]) -> RosterPlan:
    """Merge the roster plans of different days or staff groups into one plan."""
    plans = list(plans)
    rosters = defaultdict[str, dict[PlannedShift, int]](dict)
    for kind, roster in (pair for plan in plans for pair in plan.rosters.items()):
        rosters[kind] |= roster
    assignments = {key: shift for plan in plans for key, shift in plan.works.items()}
    shortfalls = sorted(shortfall for plan in plans for shortfall in plan.lacks)
    wages = math.fsum(plan.wages for plan in plans)
    saving = math.fsum(plan.gap * plan.wages for plan in plans)
    return RosterPlan(dict(rosters), assignments, tuple(shortfalls), saving / wages if wages else 0.0, wages)


@dataclass(frozen=True)
class RosterProblem:
    """The inputs to one staff scheduling problem, which covers a set of days and staff groups."""

    kinds: Sequence[RosterDayKind]
    shifts: Mapping[str, Sequence[PlannedShift]]
    serving: ServingGroups
    cost_per_hour: Mapping[str, float]  # by staff group; all 1 if the map has no costs, to minimise hours
    rule: ShiftRule
    always_staffed: Mapping[str, bool]  # see `find_always_staffed`
    workers: Sequence[NamedWorker] = ()  # named employees; their groups get no unnamed staff
    # rosters that are worked in any case, by day type
    fixed_rosters: Mapping[str, Sequence[Roster]] = field(default_factory=dict)
    # the day type into which each day type's night shifts continue
    next_day_kind: Mapping[str, str] = field(default_factory=dict)
    rest_min: int = 660  # the minimum rest between working days, in minutes
    # keyholders required at opening and at closing; 0 means 2 if possible on every day, otherwise 1
    keyholder_count: int = 0

    def filter_shares(self, shares: Mapping[tuple[str, str], float]) -> dict[tuple[str, str], float]:
        """Return the target service levels for the touchpoints and types of day being planned."""
        return {key: n for key, n in shares.items() if key[0] in self.serving and key[1] in self.slots}

    def compute_cost(self, rosters: Mapping[str, Roster]) -> float:
        """Return the wage cost of rosters, counting contracted hours whether or not they are worked."""
        contracts = {worker.groups[0] for worker in self.workers if worker.hours is not None}
        worked = [(shift, people) for roster in rosters.values() for shift, people in roster.items()]
        hours = [(shift.group, n * shift.paid_hours) for shift, n in worked if shift.group not in contracts]
        hours += [(worker.groups[0], worker.hours or 0.0) for worker in self.workers]
        return math.fsum(self.cost_per_hour[group] * n for group, n in hours)

    def list_shift_slots(self, kind: str, shift: PlannedShift) -> Iterator[tuple[str, int, bool]]:
        """Yield each half hour of a shift and whether the employee is on duty or on a break.

        Each item is (day type, slot index, is on duty).
        """
        for on, offset_min in ((kind, 0), (self.next_day_kind.get(kind, ""), MINUTES_PER_DAY)):
            for number, slot in enumerate(self.slots.get(on, ())):
                if shift.start <= slot + offset_min < shift.end:
                    yield on, number, shift.covers(slot + offset_min)

    @cached_property
    def slots(self) -> dict[str, tuple[int, ...]]:
        """The start times of the half-hour slots during opening hours, for each type of day.

        The times are in minutes after midnight.
        """
        return {kind.name: kind.slots for kind in self.kinds}

    def count_on_duty(self, rosters: Mapping[str, Roster]) -> StaffOnDuty:
        """Return the number of staff on duty in each half hour, including staff with fixed shifts."""
        duty: dict[tuple[str, str], IntArray] = {}
        for group in self.cost_per_hour:
            for kind, slots in self.slots.items():
                fixed_staff = [
                    [sum(n for s, n in roster.items() if s.group == group and s.covers(t)) for t in slots]
                    for roster in self.fixed_rosters.get(kind, ())
                ]
                # Fixed staffing can differ between the dates of a day type, so use the minimum.
                duty[group, kind] = np.min(fixed_staff or [[0] * len(slots)], axis=0)
        for kind, roster in rosters.items():
            for shift, people in roster.items():
                for on, number, on_duty in self.list_shift_slots(kind, shift):
                    duty[shift.group, on][number] += people * on_duty
        return duty


_ROTATION_WEEKS = 8
"""The number of past weeks considered when rotating Saturdays and late shifts."""


@dataclass(frozen=True)
class Illness:
    """A named employee's sick leave on one date."""

    name: str
    day: date

    @property
    def other_days(self) -> list[date]:
        """The other six dates of the week in which an employee is off sick.

        Weeks run from Monday to Sunday.
        """
        return [
            day for day in _list_week_dates(self.day - timedelta(days=self.day.weekday())) if day != self.day
        ]

    def as_leave(self, journey: Journey) -> Journey:
        """Return a copy of the journey map in which a sick employee is marked as absent for the day."""
        group = next(name for name, group in journey.staff.items() if self.name in (group.people or ()))
        day, absent = self.day.isoformat(), journey.staff[group].absent or {}
        others = absent.get(day, ())
        if isinstance(others, int):  # the entry is a count rather than a list of names
            day, others = f"{day}..{day}", ()
        return journey.patched({join_path("staff", group, "absent", day): sorted({*others, self.name})})

    def able_to_help(
        self, journey: Journey, workers: Iterable[NamedWorker], before: RosterPlan
    ) -> list[NamedWorker]:
        """Return the employees who can cover for a colleague on sick leave.

        An employee who is off that day is excluded if they already work 5 other days of the week.
        """
        days = Counter(name for _, name in read_current_roster(journey, self.other_days).works)
        return [
            replace(worker, most_days=1, hours=None)
            for worker in workers
            if (self.day.isoformat(), worker.name) in before.works
            or days[worker.name] < MAX_WORKDAYS_PER_WEEK
        ]


def list_planning_dates(
    journey: Journey, first: date, closed: Collection[str] = (), absence: Illness | None = None
) -> list[date]:
    """Return the dates for which shifts must be planned.

    These are the open dates in the week from ``first``, or only the sick day if there is an absence.
    `InputError` is raised if no date is open or the absent employee is not in the map.
    """
    if absence is not None and absence.name not in journey.people:
        problem = "the name of an employee in the map is required"
        raise InputError.at("--sick", problem, absence.name, suggest_name(absence.name, journey.people))
    week = _list_week_dates(first) if absence is None else [absence.day]
    dates = [day for day in week if journey.hours_on(day) and day.isoformat() not in closed]
    if not dates:
        problem = gettext_noop("at least one day on which the branch is open is required")
        raise InputError.at("--week" if absence is None else "--sick", problem, week[0].isoformat())
    return dates


@dataclass(frozen=True)
class RosterSettings:
    """The settings for assigning shifts to individual employees."""

    shift_rule: ShiftRule  # the allowed shifts
    from_scratch: bool = False  # whether to ignore a roster that the map already has for the week
    # a sick employee to cover for, changing other shifts as little as possible
    absence: Illness | None = None
    never_closes: bool = False  # whether shifts can continue past midnight


def list_workers(
    journey: Journey, kinds: Sequence[RosterDayKind], groups: Collection[str], rules: RosterSettings
) -> tuple[NamedWorker, ...]:
    """Return the named employees of the given groups, with their availability on the planned dates."""
    planned = {day: kind for kind in kinds for day in kind.dates}
    first = find_week_start(planned)
    dates = set(find_rostered_dates(journey, first - _ROTATION_WEEKS * ONE_WEEK, max(planned) + 2 * ONE_DAY))
    existing_work = collect_work_by_name(
        journey, sorted(dates | set(_list_week_dates(first)) if rules.absence else dates)
    )
    people = _WorkerBuilder(journey, planned, frozenset(groups), rules, existing_work, first)
    workers = [
        people.build_worker(name, group)
        for group, members in journey.staff.items()
        for name in (members.people or ())
        if group in groups
    ]
    if rules.absence:
        workers = rules.absence.able_to_help(journey, workers, read_current_roster(journey, planned))
    return tuple(workers)


@dataclass(frozen=True)
class _WorkerBuilder:
    """A helper that works out when each employee is available."""

    journey: Journey
    planned: Mapping[date, RosterDayKind]
    groups: frozenset[str]
    rules: RosterSettings
    existing_work: WorkByName
    week_start: date  # the first of the 7 days over which contracted hours are counted

    def build_worker(self, name: str, group: str) -> NamedWorker:
        """Collect the data needed to schedule one employee, such as allowed shifts and remaining hours.

        The returned `NamedWorker` also holds the employee's history.
        """
        journey, members, rules = self.journey, self.journey.staff[group], self.rules
        worked = {day: day_work[name] for day, day_work in self.existing_work.items() if name in day_work}
        other_days = {day: work for day, work in worked.items() if day not in self.planned}
        before = {
            kind.name: _convert_to_shift(worked[day]) for day, kind in self.planned.items() if day in worked
        }
        eligible_groups = (
            group,
            *(other for other in journey.people[name].also or () if other in self.groups),
        )
        shifts_on = {}
        for day, kind in self.planned.items():
            window = self._compute_available_window(name, day, other_days)
            if window[0] < window[1] and not members.is_away(name, journey.calendar, day):
                shifts = self._list_shifts_in_window(kind.spans, window, eligible_groups)
                current_shift = before.get(kind.name)
                if (
                    current_shift
                    and current_shift.group in self.groups
                    and window[0] <= current_shift.start
                    and current_shift.end <= window[1]
                ):
                    shifts |= {current_shift}
                shifts_on[kind.name] = frozenset(shifts)
        days, hours = compute_work_due(journey, name, self.week_start, self.planned, self.existing_work)
        is_planned = any(members.is_planned(journey.calendar, day) for day in self.planned)
        past = [
            (day.weekday() == SATURDAY, is_late_shift(work.spans[-1][1], opened.close_min))
            for day, work in worked.items()
            if day < self.week_start and (opened := journey.hours_on(day))
        ]
        return NamedWorker(
            name,
            groups=eligible_groups,
            shifts_on=shifts_on,
            most_days=days,
            hours=hours,
            keys=journey.people[name].keys,
            turns=(
                sum(saturday for saturday, _ in past),
                sum(late and not saturday for saturday, late in past),
            ),
            before=before if rules.absence or (is_planned and not rules.from_scratch) else None,
        )

    def _compute_available_window(self, name: str, day: date, other_days: Mapping[date, DailyWork]) -> Span:
        """Return the hours in which an employee can work on a date, allowing for rest between days."""
        begin, end = self.journey.people[name].window_on(self.journey.calendar, day)
        rest = int(self.journey.working_time_rules.rest)
        if night := other_days.get(day - ONE_DAY):
            begin = max(begin, night.spans[-1][1] + rest - MINUTES_PER_DAY)
        if morning := other_days.get(day + ONE_DAY):
            end = min(end, morning.spans[0][0] - rest + MINUTES_PER_DAY)
        return begin, end

    def _list_shifts_in_window(
        self, hours: Sequence[Span], window: Span, groups: Collection[str]
    ) -> set[PlannedShift]:
        """Return the allowed shifts within an employee's available hours."""
        spans = []
        for opened, closed_min in hours:
            late = -(-max(window[0] - opened, 0) // HALF_HOUR_MIN) * HALF_HOUR_MIN
            if opened + late < min(closed_min, window[1]):
                spans.append((opened + late, min(closed_min, window[1])))
        if not spans:
            return set()
        never_closes = self.rules.never_closes and spans == list(hours)
        return set(
            list_allowed_shifts(
                spans, self.rules.shift_rule, groups, never_closes=never_closes, few_starts=True
            )
        )


def _list_week_dates(first: date) -> list[date]:
    return [first + timedelta(days=number) for number in range(ONE_WEEK.days)]


def read_current_roster(journey: Journey, dates: Iterable[date]) -> RosterPlan:
    """Return the staff roster that the journey map currently specifies for the given dates."""
    rosters: dict[str, Counter[PlannedShift]] = {}
    assignments: dict[tuple[str, str], PlannedShift] = {}
    for day in dates:
        roster = rosters[day.isoformat()] = Counter()
        people = [name for name, group in journey.staff.items() if group.kind == "person"]
        for work in (work for group in people for work in list_daily_work(journey, group, day)):
            shift = _convert_to_shift(work)
            roster[shift] += 1
            if isinstance(work.person, str):
                assignments[day.isoformat(), work.person] = shift
    return RosterPlan(rosters, assignments)


def _convert_to_shift(work: DailyWork) -> PlannedShift:
    """Convert an employee's working periods on one day to a shift with at most one break."""
    start, end = work.spans[0][0], work.spans[-1][1]
    break_span = (work.spans[0][1], work.spans[1][0]) if len(work.spans) > 1 else (end, end)
    return PlannedShift(work.group, start, end, *break_span)


class WeeklyPay(NamedTuple):
    """What a map's staff are paid for in a full week."""

    cost: float
    hours: float  # without those of machines


def compute_weekly_pay(journey: Journey, dates: Iterable[date]) -> WeeklyPay:
    """Return the weekly cost and paid hours of a map's staff; see `compute_weekly_paid_hours`."""
    paid = [(journey.staff[name], hours) for name, hours in compute_weekly_paid_hours(journey, dates).items()]
    return WeeklyPay(
        math.fsum(hours * group.cost_per_hour for group, hours in paid),
        math.fsum(hours for group, hours in paid if group.kind == "person"),
    )


@dataclass(frozen=True, repr=False)
class Staffing(PlottedResult, HintsAtNames):
    """The cheapest staff schedule found, as returned by `journeysim.search.roster`.

    Parameters
    ----------
    run : the confirmation run of today's roster and the proposed shifts, on independent replications.
    journey : the map with the proposed shifts.
    patches : the changes that the proposed shifts make to the map, by path.
    served_in_time : the service level in the independent replications, keyed by (option, day type,
        touchpoint). Touchpoints without arrivals are omitted.
    rounds : the number of rosters that were simulated.
    replications : the replications of each of those rosters.
    to_match_today : the weekly cost (or hours, if the map has no costs) of the cheapest shifts found that
        match today's service level. None if today's roster meets every target or costs no more.
    weeks : the number of replications on which the service levels are based.
    before : the roster that was already published for these dates, or None.
    ill : the sick employee and date, or None.
    language : the language in which the result prints, or None for the map's.
    unplanned_targets : the scenario's targets for which shifts cannot be planned, if no others were given.
    served_by_hour : the service level by the start of each hour in minutes, keyed like ``served_in_time``.
    """

    run: Run
    journey: Journey = field(repr=False)
    patches: Mapping[str, Any] = field(repr=False)
    kinds: tuple[RosterDayKind, ...]
    plan: RosterPlan
    targets: tuple[Target, ...]
    served_in_time: Mapping[tuple[str, str, str], Estimate]
    rounds: int
    replications: int
    to_match_today: float | None = None
    before: RosterPlan | None = None
    weeks: int = 0
    ill: Illness | None = None
    language: Language | None = None
    unplanned_targets: tuple[str, ...] = ()
    served_by_hour: Mapping[tuple[str, str, str], HourlyLevels] = field(default_factory=dict)

    @property
    def rosters(self) -> Mapping[str, Roster]:
        """The number of staff on each proposed shift, by day type."""
        return self.plan.rosters

    @property
    def missed(self) -> tuple[tuple[str, str], ...]:
        """The service targets that the proposed shifts miss, as (day type, touchpoint) pairs."""
        return tuple(
            (kind.name, t.touchpoint) for kind, t, _, proposed in self.results() if t.missed_by(proposed)
        )

    @property
    def nearly_met(self) -> tuple[tuple[str, str, float], ...]:
        """The service targets that the proposed shifts miss by an acceptably small margin.

        Each is given as (day type, touchpoint, service level).
        """
        return tuple(list_near_misses(self, of_today=False))

    @property
    def missed_today(self) -> tuple[tuple[str, str], ...]:
        """The service targets that the current roster misses, as (day type, touchpoint) pairs."""
        return tuple((kind.name, t.touchpoint) for kind, t, today, _ in self.results() if t.missed_by(today))

    def results(self) -> Iterator[tuple[RosterDayKind, Target, Estimate, Estimate]]:
        """Yield the service levels of the current and proposed rosters for each service target.

        Each item is (day type, target, current service level, proposed service level).
        """
        for kind, target in product(self.kinds, self.targets):
            today = self.served_in_time.get((TODAY, kind.name, target.touchpoint))
            proposed = self.served_in_time.get((SHIFTS_FOUND, kind.name, target.touchpoint))
            if today and proposed:
                yield kind, target, today, proposed

    @property
    def by_date(self) -> bool:
        """Whether shifts are planned for specific dates rather than for recurring types of day."""
        return self.kinds[0].name == self.kinds[0].dates[0].isoformat()

    @property
    def helper_groups(self) -> list[str]:
        """The staff groups that are not scheduled because they only help when queues or waits are long."""
        planned = {name for groups in find_serving_groups(self.journey).values() for name in groups}
        return [
            name
            for name, group in self.journey.staff.items()
            if group.kind == "person" and name not in planned and all(map(group.get_threshold, group.serves))
        ]

    @property
    def recommended_option(self) -> str | None:
        """The option of ``run`` that has the proposed roster, unless it misses a target or is not needed."""
        return None if self.missed or self.keeps_today else self.run.scenario.options[1].name

    @property
    def keeps_today(self) -> bool:
        """Whether the current staff roster should be kept instead of the proposed roster.

        The current roster is kept if it meets every service target and costs no more. This is always false
        for a plan by date.
        """
        today, proposed = self.amounts_per_week
        return not self.by_date and not self.missed_today and today <= proposed

    @property
    def amounts_per_week(self) -> tuple[float, float]:
        """The weekly costs of the current and proposed staff rosters.

        Hours are given instead if there are no costs.
        """
        costs = self.cost_per_week(TODAY), self.cost_per_week(SHIFTS_FOUND)
        return costs if any(costs) else (self.hours_per_week(TODAY), self.hours_per_week(SHIFTS_FOUND))

    def cost_per_week(self, option: str) -> float:
        """Return the weekly staff cost of the current or the proposed roster.

        The cost covers a full week (see `compute_weekly_paid_hours`).
        """
        return self._compute_weekly_pay(option).cost

    def hours_per_week(self, option: str) -> float:
        """Return the paid staff hours per week of the current or the proposed roster.

        The hours cover a full week and exclude machines.
        """
        return self._compute_weekly_pay(option).hours

    @property
    def unplanned_hours(self) -> tuple[float, float]:
        """The weekly hours that employees are paid for by contract but not scheduled to work.

        The result is a pair for the current and the proposed roster.
        """
        dates = [kind.dates[0] for kind in self.kinds if self.by_date]
        before, after = (option.journey for option in self.run.scenario.options[:2])
        return (
            (compute_unplanned_hours(before, dates), compute_unplanned_hours(after, dates))
            if dates
            else (0.0, 0.0)
        )

    def _compute_weekly_pay(self, option: str) -> WeeklyPay:
        today = self.run.scenario.baseline_option
        journey = today.journey if option == TODAY else self.journey
        return compute_weekly_pay(journey, [day.date for day in today.days])

    def usual_week(self) -> dict[str, Roster]:
        """Return the proposed shifts by weekday name, excluding extra shifts for busier dates."""
        return {
            WEEKDAYS[day]: self.rosters[kind.name]
            for kind in self.kinds
            if not kind.beside
            for day in sorted(parse_weekdays(kind.name) or {kind.dates[0].weekday()})
        }

    def people_needed(self, hours_a_week: float) -> dict[str, int]:
        """Return the headcount each staff group needs for a typical week, given the hours per employee."""
        return {name: each.people for name, each in self.workforce(hours_a_week).items()}

    def workforce(
        self, hours_a_week: float = FULL_TIME_HOURS, shrinkage: float | str = 0.0
    ) -> dict[str, Workforce]:
        """Return each group's ``paid_hours``, ``full_time_equivalents``, ``people`` and ``cost`` for a week.

        ``shrinkage`` is the share of paid time for leave, sickness and training, such as ``"30%"``.
        """
        return size_workforce(self, hours_a_week, parse_shrinkage(shrinkage))

    def find_worst_hour(self, option: str, kind: str, touchpoint: str) -> tuple[int, float] | None:
        """Return the start in minutes and the service level of the hour in which that level is lowest."""
        levels = self.served_by_hour.get((option, kind, touchpoint), {})
        return min(levels.items(), key=lambda hour: hour[1], default=None)

    @property
    def document(self) -> dict[str, Any]:
        """The result of the search for staff shifts, as JSON-compatible data.

        The ``--json`` flag prints this data.
        """
        assignments: dict[str, dict[str, Any]] = {on: {} for on in self.rosters if self.plan.works}
        for (on, name), shift in sorted(self.plan.works.items()):
            assignments[on][name] = shift.written([name], on)
        shortfalls = [asdict(shortfall) for shortfall in self.plan.lacks]
        return {
            "scenario": self.run.scenario.name,
            **self.run.scenario.scale_document,
            "run": self.run.folder and str(self.run.folder),
            "seed": self.run.scenario.seed,
            "currency": self.journey.currency or None,
            "meets_targets": not self.missed,
            "keeps_today": self.keeps_today,
            "cost_per_week": {"today": self.cost_per_week(TODAY), "found": self.cost_per_week(SHIFTS_FOUND)},
            "hours_per_week": {
                "today": self.hours_per_week(TODAY),
                "found": self.hours_per_week(SHIFTS_FOUND),
            },
            "unplanned_hours_per_week": dict(zip(("today", "found"), self.unplanned_hours, strict=True)),
            "touchpoints": [
                {
                    "touchpoint": target.touchpoint,
                    "on": kind.name,
                    "target_fraction": target.share,
                    "within_min": target.limit_min,
                    "today": serialise_estimate(today),
                    "found": serialise_estimate(with_shifts),
                    "worst_hour": {
                        key: {"from": format_time(worst[0]), "service_level": worst[1]}
                        for key, option in (("today", TODAY), ("found", SHIFTS_FOUND))
                        if (worst := self.find_worst_hour(option, kind.name, target.touchpoint))
                    },
                }
                for kind, target, today, with_shifts in self.results()
            ],
            **({"week": {"works": assignments, "lacks": shortfalls}} if assignments else {}),
            "set": dict(self.patches),
        }

    def _describe(self) -> str:
        return format_staffing(self, None, self.run.scenario)

    def _list_rows(self) -> Iterator[dict[str, Any]]:
        return list_shift_rows(self)

    def _get_run(self) -> Run:
        return self.run
