"""What the search for shifts is asked, and its answer: who works when, what it costs, whom it serves in time.

Of a week by date it says who can work on which day, and who does on the map.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import date, timedelta
from functools import cached_property
from itertools import product
from typing import Any

import numpy as np

from journeysim.answer import Run, serialise_estimate
from journeysim.branch import compute_weekly_paid_hours
from journeysim.errors import InputError, suggest_name
from journeysim.journey import (
    MAX_WORKDAYS_PER_WEEK,
    DailyWork,
    Journey,
    RosterViolation,
    Span,
    WorkByName,
    collect_work_by_name,
    compute_unplanned_hours,
    compute_work_due,
    find_rostered_dates,
    find_week_start,
    join_path,
    list_daily_work,
    parse_weekdays,
)
from journeysim.language import gettext_noop
from journeysim.search.ranking import serialise_folder
from journeysim.search.staffing.curves import StaffOnDuty
from journeysim.search.staffing.shifts import (
    SATURDAY,
    PlannedShift,
    Roster,
    RosterDayKind,
    ShiftRule,
    compute_headcount,
    is_late_shift,
    list_allowed_shifts,
)
from journeysim.search.staffing.targets import ServingGroups, Target
from journeysim.statistics import Estimate
from journeysim.units import HALF_HOUR_MIN, MINUTES_PER_DAY, WEEKDAYS, IntArray

ShiftAssignments = Mapping[tuple[str, str], PlannedShift]
"""The shift of each person with a name, by kind of day and name."""


@dataclass(frozen=True)
class NamedWorker:
    """Somebody with a name who can be planned."""

    name: str
    groups: tuple[str, ...]  # in which they can work, their own first
    shifts_on: Mapping[str, frozenset[PlannedShift]]  # what they can work on each kind of day
    most_days: int  # on how many of them they should at most
    # paid hours that their contract leaves for these days; None: as many as are needed
    hours: float | None = None
    keys: bool = False  # whether they may open and close the safe
    turns: tuple[int, int] = (0, 0)  # Saturdays and late shifts that they had in the weeks before
    # what they were to work, if people know that already; None: nobody does
    before: Mapping[str, PlannedShift] | None = None


@dataclass(frozen=True)
class RosterPlan:
    """Who works when."""

    rosters: Mapping[str, Roster] = field(default_factory=dict)  # people by shift, by name of the kind of day
    works: ShiftAssignments = field(default_factory=dict)
    lacks: tuple[RosterViolation, ...] = ()  # what cannot be held
    # share by which a better one might be cheaper, rules and customers counted; 0: next to nothing
    gap: float = 0.0

    @property
    def broken_rules(self) -> float:
        """How many people the rules miss, contracts apart."""
        return sum(shortfall.missing for shortfall in self.lacks if shortfall.rule != "hours")


def merge_plans(plans: Iterable[RosterPlan]) -> RosterPlan:
    """The plans of different days or groups as one."""
    plans, rosters = [*plans], defaultdict[str, dict[PlannedShift, int]](dict)
    for kind, roster in (pair for plan in plans for pair in plan.rosters.items()):
        rosters[kind] |= roster
    assignments = {key: shift for plan in plans for key, shift in plan.works.items()}
    shortfalls = sorted(shortfall for plan in plans for shortfall in plan.lacks)
    return RosterPlan(
        dict(rosters), assignments, tuple(shortfalls), max((plan.gap for plan in plans), default=0.0)
    )


@dataclass(frozen=True)
class RosterProblem:
    """Days that are planned together."""

    kinds: Sequence[RosterDayKind]
    shifts: Mapping[str, Sequence[PlannedShift]]
    serving: ServingGroups
    cost_per_hour: Mapping[str, float]  # by group; all 1 where hours are to be few
    rule: ShiftRule
    always_staffed: Mapping[str, bool]  # see `find_always_staffed`
    workers: Sequence[NamedWorker] = ()  # people with names; in their own groups nobody else works
    # people who are there anyway, by group and kind of day
    fixed_rosters: Mapping[str, Sequence[Roster]] = field(default_factory=dict)
    # kind of day into which the nights of another go on
    next_day_kind: Mapping[str, str] = field(default_factory=dict)
    rest_min: int = 660  # least time between two days of work
    # how many with keys open, and how many close; 0: two if there can be two every day, else one
    keyholder_count: int = 0

    def filter_shares(self, shares: Mapping[tuple[str, str], float]) -> dict[tuple[str, str], float]:
        """Of shares by touchpoint and kind of day, those of these days and groups."""
        return {key: n for key, n in shares.items() if key[0] in self.serving and key[1] in self.slots}

    def compute_cost(self, rosters: Mapping[str, Roster]) -> float:
        """Cost of rosters; the hours of a contract are paid anyway."""
        contracts = {worker.groups[0] for worker in self.workers if worker.hours is not None}
        worked = [(shift, people) for roster in rosters.values() for shift, people in roster.items()]
        hours = [(shift.group, n * shift.paid_hours) for shift, n in worked if shift.group not in contracts]
        hours += [(worker.groups[0], worker.hours or 0.0) for worker in self.workers]
        return math.fsum(self.cost_per_hour[group] * n for group, n in hours)

    def list_shift_slots(self, kind: str, shift: PlannedShift) -> Iterator[tuple[str, int, bool]]:
        """Kind of day and number of each half hour of a shift, and whether somebody on it is on duty then."""
        for on, offset_min in ((kind, 0), (self.next_day_kind.get(kind, ""), MINUTES_PER_DAY)):
            for number, slot in enumerate(self.slots.get(on, ())):
                if shift.start <= slot + offset_min < shift.end:
                    yield on, number, shift.covers(slot + offset_min)

    @cached_property
    def slots(self) -> dict[str, tuple[int, ...]]:
        """Half hours of each kind of day, minutes after midnight."""
        return {kind.name: kind.slots for kind in self.kinds}

    def count_on_duty(self, rosters: Mapping[str, Roster]) -> StaffOnDuty:
        """People on duty in each half hour, beside those who are there anyway."""
        duty: dict[tuple[str, str], IntArray] = {}
        for group in self.cost_per_hour:
            for kind, slots in self.slots.items():
                fixed_staff = [
                    [sum(n for s, n in roster.items() if s.group == group and s.covers(t)) for t in slots]
                    for roster in self.fixed_rosters.get(kind, ())
                ]
                # Some of the days on which this kind falls may have fewer of them than others.
                duty[group, kind] = np.min(fixed_staff or [[0] * len(slots)], axis=0)
        for kind, roster in rosters.items():
            for shift, people in roster.items():
                for on, number, on_duty in self.list_shift_slots(kind, shift):
                    duty[shift.group, on][number] += people * on_duty
        return duty


_DAY, _WEEK = timedelta(days=1), timedelta(weeks=1)
_ROTATION_WEEKS = 8
"""Weeks of the map that count for whose turn it is."""


@dataclass(frozen=True)
class Illness:
    """Somebody who cannot work on a date."""

    name: str
    day: date

    @property
    def other_days(self) -> list[date]:
        """The rest of that week, which begins on Monday."""
        return [
            day for day in _list_week_dates(self.day - timedelta(days=self.day.weekday())) if day != self.day
        ]

    def as_leave(self, journey: Journey) -> Journey:
        """The map with the person on leave on that date."""
        group = next(name for name, group in journey.staff.items() if self.name in (group.people or ()))
        day, absent = self.day.isoformat(), journey.staff[group].absent or {}
        others = absent.get(day, ())
        if isinstance(others, int):  # a number of people, and not who
            day, others = f"{day}..{day}", ()
        return journey.patched({join_path("staff", group, "absent", day): sorted({*others, self.name})})

    def able_to_help(
        self, journey: Journey, workers: Iterable[NamedWorker], before: RosterPlan
    ) -> list[NamedWorker]:
        """Who may be asked to work on that date: nobody who works on five others of that week."""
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
    """The open dates of seven days, or the one on which somebody is ill; refuses to plan without any."""
    if absence is not None and absence.name not in journey.people:
        problem = "the name of somebody on the map is required"
        raise InputError.at("--ill", problem, absence.name, suggest_name(absence.name, journey.people))
    week = _list_week_dates(first) if absence is None else [absence.day]
    dates = [day for day in week if journey.hours_on(day) and day.isoformat() not in closed]
    if not dates:
        problem = gettext_noop("days on which the branch is open are required")
        raise InputError.at("--week" if absence is None else "--ill", problem, week[0].isoformat())
    return dates


@dataclass(frozen=True)
class RosterSettings:
    """How people with names are planned."""

    shift_rule: ShiftRule  # which may be worked
    from_scratch: bool = False  # whether a week that stands on the map may change as a whole
    absence: Illness | None = None  # somebody who is ill: then everybody else's day stands
    never_closes: bool = False  # whether work goes on past midnight


def list_workers(
    journey: Journey, kinds: Sequence[RosterDayKind], groups: Collection[str], rules: RosterSettings
) -> tuple[NamedWorker, ...]:
    """Everybody with a name in some groups, and what they may work on the dates that are planned."""
    planned = {day: kind for kind in kinds for day in kind.dates}
    first = find_week_start(planned)
    dates = {*find_rostered_dates(journey, first - _ROTATION_WEEKS * _WEEK, max(planned) + 2 * _DAY)}
    existing_work = collect_work_by_name(
        journey, sorted(dates | {*_list_week_dates(first)} if rules.absence else dates)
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
    """What contracts, leave and the weeks that stand on a map leave for people to work."""

    journey: Journey
    planned: Mapping[date, RosterDayKind]
    groups: frozenset[str]
    rules: RosterSettings
    existing_work: WorkByName
    week_start: date  # of the seven days by which contracts are counted

    def build_worker(self, name: str, group: str) -> NamedWorker:
        """Somebody, with what they may work."""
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
        """From when to when somebody can work on a date, rested from the day before and for the day after."""
        begin, end = self.journey.people[name].window_on(self.journey.calendar, day)
        rest = int(self.journey.rules.rest)
        if night := other_days.get(day - _DAY):
            begin = max(begin, night.spans[-1][1] + rest - MINUTES_PER_DAY)
        if morning := other_days.get(day + _DAY):
            end = min(end, morning.spans[0][0] - rest + MINUTES_PER_DAY)
        return begin, end

    def _list_shifts_in_window(
        self, hours: Sequence[Span], window: Span, groups: Collection[str]
    ) -> set[PlannedShift]:
        """Shifts within somebody's own hours, which begin at the branch's half hours."""
        spans = []
        for opened, closed_min in hours:
            late = -(-max(window[0] - opened, 0) // HALF_HOUR_MIN) * HALF_HOUR_MIN
            if opened + late < min(closed_min, window[1]):
                spans.append((opened + late, min(closed_min, window[1])))
        if not spans:
            return set()
        never_closes = self.rules.never_closes and spans == [*hours]
        return {
            *list_allowed_shifts(
                spans, self.rules.shift_rule, groups, never_closes=never_closes, few_starts=True
            )
        }


def _list_week_dates(first: date) -> list[date]:
    return [first + timedelta(days=number) for number in range(_WEEK.days)]


def read_current_roster(journey: Journey, dates: Iterable[date]) -> RosterPlan:
    """Who works when on the map."""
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
    """What somebody does on a day as a shift with one break."""
    start, end = work.spans[0][0], work.spans[-1][1]
    break_span = (work.spans[0][1], work.spans[1][0]) if len(work.spans) > 1 else (end, end)
    return PlannedShift(work.group, start, end, *break_span)


TODAY, SHIFTS_FOUND = gettext_noop("Today"), gettext_noop("Shifts found")
"""Options of the run, in this order; there they are named in the language of the search."""


@dataclass(frozen=True)
class Staffing:
    """The cheapest shifts found.

    Parameters
    ----------
    run : a run of today's roster and the shifts found, on fresh luck.
    journey : the map with the shifts.
    patches : what the shifts change in the map, by path.
    served_in_time : share of customers served in time on fresh luck, by option, kind of day and touchpoint;
        without those at which nobody came.
    rounds : number of rosters that were simulated.
    replications : of each of them.
    to_match_today : weekly cost (hours on a map without costs) of the cheapest shifts found that serve as
        many in time as today's roster does; None where today's roster meets every target or costs no more.
    weeks : replications on which the shares served in time rest.
    before : who was to work on these dates, where people know that already; None where nobody does.
    ill : who is ill, if somebody is.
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

    @property
    def rosters(self) -> Mapping[str, Roster]:
        """People by shift, by name of the kind of day."""
        return self.plan.rosters

    @property
    def missed(self) -> tuple[tuple[str, str], ...]:
        """Kinds of days and touchpoints that miss their target on fresh luck."""
        return tuple(
            (kind.name, t.touchpoint) for kind, t, _, proposed in self.results() if t.missed_by(proposed)
        )

    @property
    def nearly_met(self) -> tuple[tuple[str, str, float], ...]:
        """Kinds of days and touchpoints just short of a target that counts as met, and their share."""
        return tuple(
            (kind.name, target.touchpoint, proposed.mean)
            for kind, target, _, proposed in self.results()
            if proposed.mean < target.share and not target.missed_by(proposed)
        )

    @property
    def missed_today(self) -> tuple[tuple[str, str], ...]:
        """The same of today's roster."""
        return tuple((kind.name, t.touchpoint) for kind, t, today, _ in self.results() if t.missed_by(today))

    def results(self) -> Iterator[tuple[RosterDayKind, Target, Estimate, Estimate]]:
        """Share served in time today and with the shifts found, for each kind of day and touchpoint."""
        for kind, target in product(self.kinds, self.targets):
            today = self.served_in_time.get((TODAY, kind.name, target.touchpoint))
            proposed = self.served_in_time.get((SHIFTS_FOUND, kind.name, target.touchpoint))
            if today and proposed:
                yield kind, target, today, proposed

    @property
    def by_date(self) -> bool:
        """Whether dates were planned, and no kinds of days."""
        return self.kinds[0].name == self.kinds[0].dates[0].isoformat()

    @property
    def keeps_today(self) -> bool:
        """Whether today's roster also meets every target, and costs no more; a week by date needs its own."""
        today, proposed = self.amounts_per_week
        return not self.by_date and not self.missed_today and today <= proposed

    @property
    def amounts_per_week(self) -> tuple[float, float]:
        """Costs of today's roster and of the shifts found; hours on a map without costs."""
        costs = self.cost_per_week(TODAY), self.cost_per_week(SHIFTS_FOUND)
        return costs if any(costs) else (self.hours_per_week(TODAY), self.hours_per_week(SHIFTS_FOUND))

    def cost_per_week(self, option: str) -> float:
        """Cost of all staff in a week with every weekday that is open; see `compute_weekly_paid_hours`."""
        staff = self.journey.staff
        return math.fsum(
            n * staff[name].cost_per_hour for name, n in self._compute_paid_hours(option).items()
        )

    def hours_per_week(self, option: str) -> float:
        """Hours for which people are paid in such a week."""
        staff = self.journey.staff
        return math.fsum(
            n for name, n in self._compute_paid_hours(option).items() if staff[name].kind == "person"
        )

    @property
    def unplanned_hours(self) -> tuple[float, float]:
        """Hours of the week for which contracts pay though nobody is planned, today and with these shifts."""
        dates = [kind.dates[0] for kind in self.kinds if self.by_date]
        before, after = (option.journey for option in self.run.scenario.options[:2])
        return (
            (compute_unplanned_hours(before, dates), compute_unplanned_hours(after, dates))
            if dates
            else (0.0, 0.0)
        )

    def _compute_paid_hours(self, option: str) -> dict[str, float]:
        today = self.run.scenario.baseline_option
        journey = today.journey if option == TODAY else self.journey
        return compute_weekly_paid_hours(journey, [day.date for day in today.days])

    def usual_week(self) -> dict[str, Roster]:
        """Shifts found for each weekday that is open, by its name; without those that busier dates add."""
        return {
            WEEKDAYS[day]: self.rosters[kind.name]
            for kind in self.kinds
            if not kind.beside
            for day in sorted(parse_weekdays(kind.name) or {kind.dates[0].weekday()})
        }

    def people_needed(self, hours_a_week: float) -> dict[str, int]:
        """How many people of each group the shifts of a usual week take, if each works so many hours."""
        week = [[shift for shift, n in day.items() for _ in range(n)] for day in self.usual_week().values()]
        return {
            group: compute_headcount(
                [[s.paid_hours for s in day if s.group == group] for day in week], hours_a_week
            )
            for group in sorted({shift.group for day in week for shift in day})
        }

    @property
    def document(self) -> dict[str, Any]:
        """The answer as plain data, as ``--json`` prints it."""
        assignments: dict[str, dict[str, Any]] = {on: {} for on in self.rosters if self.plan.works}
        for (on, name), shift in sorted(self.plan.works.items()):
            assignments[on][name] = shift.written([name], on)
        shortfalls = [asdict(shortfall) for shortfall in self.plan.lacks]
        return {
            "scenario": self.run.scenario.name,
            **self.run.scenario.scale_document,
            "run": serialise_folder(self.run.folder),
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
                }
                for kind, target, today, with_shifts in self.results()
            ],
            **({"week": {"works": assignments, "lacks": shortfalls}} if assignments else {}),
            "set": dict(self.patches),
        }
