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
from journeysim.errors import InputError, nearest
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
from journeysim.language import marked
from journeysim.search.ranking import folder_document
from journeysim.search.staffing.curves import Duty
from journeysim.search.staffing.shifts import (
    SATURDAY,
    KindOfDay,
    Roster,
    Shift,
    ShiftRule,
    allowed_shifts,
    is_late,
    people_needed,
)
from journeysim.search.staffing.targets import Serving, Target
from journeysim.statistics import Estimate
from journeysim.units import HALF_HOUR_MIN, MINUTES_PER_DAY, WEEKDAYS, IntArray

Works = Mapping[tuple[str, str], Shift]
"""The shift of each person with a name, by kind of day and name."""


@dataclass(frozen=True)
class Worker:
    """Somebody with a name who can be planned."""

    name: str
    groups: tuple[str, ...]  # in which they can work, their own first
    shifts_on: Mapping[str, frozenset[Shift]]  # what they can work on each kind of day
    most_days: int  # on how many of them they should at most
    # paid hours that their contract leaves for these days; None: as many as are needed
    hours: float | None = None
    keys: bool = False  # whether they may open and close the safe
    turns: tuple[int, int] = (0, 0)  # Saturdays and late shifts that they had in the weeks before
    # what they were to work, if people know that already; None: nobody does
    before: Mapping[str, Shift] | None = None


@dataclass(frozen=True)
class Plan:
    """Who works when."""

    rosters: Mapping[str, Roster] = field(default_factory=dict)  # people by shift, by name of the kind of day
    works: Works = field(default_factory=dict)
    lacks: tuple[RosterViolation, ...] = ()  # what cannot be held
    # share by which a better one might be cheaper, rules and customers counted; 0: next to nothing
    gap: float = 0.0

    @property
    def broken_rules(self) -> float:
        """How many people the rules miss, contracts apart."""
        return sum(lack.missing for lack in self.lacks if lack.rule != "hours")


def together(plans: Iterable[Plan]) -> Plan:
    """The plans of different days or groups as one."""
    plans, rosters = [*plans], defaultdict[str, dict[Shift, int]](dict)
    for kind, roster in (pair for plan in plans for pair in plan.rosters.items()):
        rosters[kind] |= roster
    works = {key: shift for plan in plans for key, shift in plan.works.items()}
    lacks = sorted(lack for plan in plans for lack in plan.lacks)
    return Plan(dict(rosters), works, tuple(lacks), max((plan.gap for plan in plans), default=0.0))


@dataclass(frozen=True)
class RosterProblem:
    """Days that are planned together."""

    kinds: Sequence[KindOfDay]
    shifts: Mapping[str, Sequence[Shift]]
    serving: Serving
    cost_per_hour: Mapping[str, float]  # by group; all 1 where hours are to be few
    rule: ShiftRule
    never_left: Mapping[str, bool]  # see `never_left`
    workers: Sequence[Worker] = ()  # people with names; in their own groups nobody else works
    # people who are there anyway, by group and kind of day
    beside: Mapping[str, Sequence[Roster]] = field(default_factory=dict)
    # kind of day into which the nights of another go on
    after: Mapping[str, str] = field(default_factory=dict)
    rest_min: int = 660  # least time between two days of work
    # how many with keys open, and how many close; 0: two if there can be two every day, else one
    keys: int = 0

    def own(self, shares: Mapping[tuple[str, str], float]) -> dict[tuple[str, str], float]:
        """Of shares by touchpoint and kind of day, those of these days and groups."""
        return {key: n for key, n in shares.items() if key[0] in self.serving and key[1] in self.slots}

    def cost(self, rosters: Mapping[str, Roster]) -> float:
        """Cost of rosters; the hours of a contract are paid anyway."""
        contracts = {worker.groups[0] for worker in self.workers if worker.hours is not None}
        worked = [(shift, people) for roster in rosters.values() for shift, people in roster.items()]
        hours = [(shift.group, n * shift.paid_hours) for shift, n in worked if shift.group not in contracts]
        hours += [(worker.groups[0], worker.hours or 0.0) for worker in self.workers]
        return math.fsum(self.cost_per_hour[group] * n for group, n in hours)

    def at_work(self, kind: str, shift: Shift) -> Iterator[tuple[str, int, bool]]:
        """Kind of day and number of each half hour of a shift, and whether somebody on it is on duty then."""
        for on, later in ((kind, 0), (self.after.get(kind, ""), MINUTES_PER_DAY)):
            for number, slot in enumerate(self.slots.get(on, ())):
                if shift.start <= slot + later < shift.end:
                    yield on, number, shift.covers(slot + later)

    @cached_property
    def slots(self) -> dict[str, tuple[int, ...]]:
        """Half hours of each kind of day, minutes after midnight."""
        return {kind.name: kind.slots for kind in self.kinds}

    def duty(self, rosters: Mapping[str, Roster]) -> Duty:
        """People on duty in each half hour, beside those who are there anyway."""
        duty: dict[tuple[str, str], IntArray] = {}
        for group in self.cost_per_hour:
            for kind, slots in self.slots.items():
                there = [
                    [sum(n for s, n in roster.items() if s.group == group and s.covers(t)) for t in slots]
                    for roster in self.beside.get(kind, ())
                ]
                # Some of the days on which this kind falls may have fewer of them than others.
                duty[group, kind] = np.min(there or [[0] * len(slots)], axis=0)
        for kind, roster in rosters.items():
            for shift, people in roster.items():
                for on, number, on_duty in self.at_work(kind, shift):
                    duty[shift.group, on][number] += people * on_duty
        return duty


_DAY, _WEEK = timedelta(days=1), timedelta(weeks=1)
_WEEKS_IN_TURN = 8
"""Weeks of the map that count for whose turn it is."""


@dataclass(frozen=True)
class Illness:
    """Somebody who cannot work on a date."""

    name: str
    day: date

    @property
    def other_days(self) -> list[date]:
        """The rest of that week, which begins on Monday."""
        return [day for day in _week_from(self.day - timedelta(days=self.day.weekday())) if day != self.day]

    def as_leave(self, journey: Journey) -> Journey:
        """The map with the person on leave on that date."""
        group = next(name for name, group in journey.staff.items() if self.name in (group.people or ()))
        day, absent = self.day.isoformat(), journey.staff[group].absent or {}
        others = absent.get(day, ())
        if isinstance(others, int):  # a number of people, and not who
            day, others = f"{day}..{day}", ()
        return journey.patched({join_path("staff", group, "absent", day): sorted({*others, self.name})})

    def able_to_help(self, journey: Journey, workers: Iterable[Worker], before: Plan) -> list[Worker]:
        """Who may be asked to work on that date: nobody who works on five others of that week."""
        days = Counter(name for _, name in works_on(journey, self.other_days).works)
        return [
            replace(worker, most_days=1, hours=None)
            for worker in workers
            if (self.day.isoformat(), worker.name) in before.works
            or days[worker.name] < MAX_WORKDAYS_PER_WEEK
        ]


def open_dates_of(
    journey: Journey, first: date, closed: Collection[str] = (), ill: Illness | None = None
) -> list[date]:
    """The open dates of seven days, or the one on which somebody is ill; refuses to plan without any."""
    if ill is not None and ill.name not in journey.people:
        problem = "the name of somebody on the map is required"
        raise InputError.at("--ill", problem, ill.name, nearest(ill.name, journey.people))
    week = _week_from(first) if ill is None else [ill.day]
    dates = [day for day in week if journey.hours_on(day) and day.isoformat() not in closed]
    if not dates:
        problem = marked("days on which the branch is open are required")
        raise InputError.at("--week" if ill is None else "--ill", problem, week[0].isoformat())
    return dates


@dataclass(frozen=True)
class RosterRules:
    """How people with names are planned."""

    shifts: ShiftRule  # which may be worked
    anew: bool = False  # whether a week that stands on the map may change as a whole
    ill: Illness | None = None  # somebody who is ill: then everybody else's day stands
    never_closes: bool = False  # whether work goes on past midnight


def workers_on(
    journey: Journey, kinds: Sequence[KindOfDay], groups: Collection[str], rules: RosterRules
) -> tuple[Worker, ...]:
    """Everybody with a name in some groups, and what they may work on the dates that are planned."""
    planned = {day: kind for kind in kinds for day in kind.dates}
    first = find_week_start(planned)
    dates = {*find_rostered_dates(journey, first - _WEEKS_IN_TURN * _WEEK, max(planned) + 2 * _DAY)}
    known = collect_work_by_name(journey, sorted(dates | {*_week_from(first)} if rules.ill else dates))
    people = _PeopleOfWeek(journey, planned, frozenset(groups), rules, known, first)
    workers = [
        people.worker(name, group)
        for group, members in journey.staff.items()
        for name in (members.people or ())
        if group in groups
    ]
    if rules.ill:
        workers = rules.ill.able_to_help(journey, workers, works_on(journey, planned))
    return tuple(workers)


@dataclass(frozen=True)
class _PeopleOfWeek:
    """What contracts, leave and the weeks that stand on a map leave for people to work."""

    journey: Journey
    planned: Mapping[date, KindOfDay]
    groups: frozenset[str]
    rules: RosterRules
    known: WorkByName
    first: date  # of the seven days by which contracts are counted

    def worker(self, name: str, group: str) -> Worker:
        """Somebody, with what they may work."""
        journey, members, rules = self.journey, self.journey.staff[group], self.rules
        worked = {day: of_day[name] for day, of_day in self.known.items() if name in of_day}
        beside = {day: work for day, work in worked.items() if day not in self.planned}
        before = {kind.name: _shift_of(worked[day]) for day, kind in self.planned.items() if day in worked}
        can = (group, *(other for other in journey.people[name].also or () if other in self.groups))
        shifts_on = {}
        for day, kind in self.planned.items():
            window = self._window_on(name, day, beside)
            if window[0] < window[1] and not members.is_away(name, journey.calendar, day):
                shifts = self._shifts_in(kind.spans, window, can)
                now = before.get(kind.name)
                if now and now.group in self.groups and window[0] <= now.start and now.end <= window[1]:
                    shifts |= {now}
                shifts_on[kind.name] = frozenset(shifts)
        days, hours = compute_work_due(journey, name, self.first, self.planned, self.known)
        stands = any(members.is_planned(journey.calendar, day) for day in self.planned)
        past = [
            (day.weekday() == SATURDAY, is_late(work.spans[-1][1], opened.close_min))
            for day, work in worked.items()
            if day < self.first and (opened := journey.hours_on(day))
        ]
        return Worker(
            name,
            groups=can,
            shifts_on=shifts_on,
            most_days=days,
            hours=hours,
            keys=journey.people[name].keys,
            turns=(
                sum(saturday for saturday, _ in past),
                sum(late and not saturday for saturday, late in past),
            ),
            before=before if rules.ill or (stands and not rules.anew) else None,
        )

    def _window_on(self, name: str, day: date, beside: Mapping[date, DailyWork]) -> Span:
        """From when to when somebody can work on a date, rested from the day before and for the day after."""
        begin, end = self.journey.people[name].window_on(self.journey.calendar, day)
        rest = int(self.journey.rules.rest)
        if night := beside.get(day - _DAY):
            begin = max(begin, night.spans[-1][1] + rest - MINUTES_PER_DAY)
        if morning := beside.get(day + _DAY):
            end = min(end, morning.spans[0][0] - rest + MINUTES_PER_DAY)
        return begin, end

    def _shifts_in(self, hours: Sequence[Span], window: Span, groups: Collection[str]) -> set[Shift]:
        """Shifts within somebody's own hours, which begin at the branch's half hours."""
        spans = []
        for opened, shut in hours:
            late = -(-max(window[0] - opened, 0) // HALF_HOUR_MIN) * HALF_HOUR_MIN
            if opened + late < min(shut, window[1]):
                spans.append((opened + late, min(shut, window[1])))
        if not spans:
            return set()
        never_closes = self.rules.never_closes and spans == [*hours]
        return {*allowed_shifts(spans, self.rules.shifts, groups, never_closes=never_closes, few_starts=True)}


def _week_from(first: date) -> list[date]:
    return [first + timedelta(days=number) for number in range(_WEEK.days)]


def works_on(journey: Journey, dates: Iterable[date]) -> Plan:
    """Who works when on the map."""
    rosters: dict[str, Counter[Shift]] = {}
    works: dict[tuple[str, str], Shift] = {}
    for day in dates:
        roster = rosters[day.isoformat()] = Counter()
        people = [name for name, group in journey.staff.items() if group.kind == "person"]
        for work in (work for group in people for work in list_daily_work(journey, group, day)):
            shift = _shift_of(work)
            roster[shift] += 1
            if isinstance(work.person, str):
                works[day.isoformat(), work.person] = shift
    return Plan(rosters, works)


def _shift_of(work: DailyWork) -> Shift:
    """What somebody does on a day as a shift with one break."""
    start, end = work.spans[0][0], work.spans[-1][1]
    pause = (work.spans[0][1], work.spans[1][0]) if len(work.spans) > 1 else (end, end)
    return Shift(work.group, start, end, *pause)


TODAY, FOUND = marked("Today"), marked("Shifts found")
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
    kinds: tuple[KindOfDay, ...]
    plan: Plan
    targets: tuple[Target, ...]
    served_in_time: Mapping[tuple[str, str, str], Estimate]
    rounds: int
    replications: int
    to_match_today: float | None = None
    before: Plan | None = None
    weeks: int = 0
    ill: Illness | None = None

    @property
    def rosters(self) -> Mapping[str, Roster]:
        """People by shift, by name of the kind of day."""
        return self.plan.rosters

    @property
    def missed(self) -> tuple[tuple[str, str], ...]:
        """Kinds of days and touchpoints that miss their target on fresh luck."""
        return tuple((kind.name, t.touchpoint) for kind, t, _, found in self.results() if t.missed_by(found))

    @property
    def nearly_met(self) -> tuple[tuple[str, str, float], ...]:
        """Kinds of days and touchpoints just short of a target that counts as met, and their share."""
        return tuple(
            (kind.name, target.touchpoint, found.mean)
            for kind, target, _, found in self.results()
            if found.mean < target.share and not target.missed_by(found)
        )

    @property
    def missed_today(self) -> tuple[tuple[str, str], ...]:
        """The same of today's roster."""
        return tuple((kind.name, t.touchpoint) for kind, t, today, _ in self.results() if t.missed_by(today))

    def results(self) -> Iterator[tuple[KindOfDay, Target, Estimate, Estimate]]:
        """Share served in time today and with the shifts found, for each kind of day and touchpoint."""
        for kind, target in product(self.kinds, self.targets):
            today = self.served_in_time.get((TODAY, kind.name, target.touchpoint))
            found = self.served_in_time.get((FOUND, kind.name, target.touchpoint))
            if today and found:
                yield kind, target, today, found

    @property
    def by_date(self) -> bool:
        """Whether dates were planned, and no kinds of days."""
        return self.kinds[0].name == self.kinds[0].dates[0].isoformat()

    @property
    def keeps_today(self) -> bool:
        """Whether today's roster also meets every target, and costs no more; a week by date needs its own."""
        today, found = self.amounts_per_week
        return not self.by_date and not self.missed_today and today <= found

    @property
    def amounts_per_week(self) -> tuple[float, float]:
        """Costs of today's roster and of the shifts found; hours on a map without costs."""
        costs = self.cost_per_week(TODAY), self.cost_per_week(FOUND)
        return costs if any(costs) else (self.hours_per_week(TODAY), self.hours_per_week(FOUND))

    def cost_per_week(self, option: str) -> float:
        """Cost of all staff in a week with every weekday that is open; see `compute_weekly_paid_hours`."""
        staff = self.journey.staff
        return math.fsum(n * staff[name].cost_per_hour for name, n in self._paid_hours(option).items())

    def hours_per_week(self, option: str) -> float:
        """Hours for which people are paid in such a week."""
        staff = self.journey.staff
        return math.fsum(n for name, n in self._paid_hours(option).items() if staff[name].kind == "person")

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

    def _paid_hours(self, option: str) -> dict[str, float]:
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
            group: people_needed(
                [[s.paid_hours for s in day if s.group == group] for day in week], hours_a_week
            )
            for group in sorted({shift.group for day in week for shift in day})
        }

    @property
    def document(self) -> dict[str, Any]:
        """The answer as plain data, as ``--json`` prints it."""
        works: dict[str, dict[str, Any]] = {on: {} for on in self.rosters if self.plan.works}
        for (on, name), shift in sorted(self.plan.works.items()):
            works[on][name] = shift.written([name], on)
        lacks = [asdict(lack) for lack in self.plan.lacks]
        return {
            "scenario": self.run.scenario.name,
            **self.run.scenario.scale_document,
            "run": folder_document(self.run.folder),
            "seed": self.run.scenario.seed,
            "currency": self.journey.currency or None,
            "meets_targets": not self.missed,
            "keeps_today": self.keeps_today,
            "cost_per_week": {"today": self.cost_per_week(TODAY), "found": self.cost_per_week(FOUND)},
            "hours_per_week": {"today": self.hours_per_week(TODAY), "found": self.hours_per_week(FOUND)},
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
            **({"week": {"works": works, "lacks": lacks}} if works else {}),
            "set": dict(self.patches),
        }
