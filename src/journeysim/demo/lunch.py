"""The game "Who eats at noon?": what every plan of lunches does to a branch, on some days and in a year."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from itertools import combinations_with_replacement, pairwise
from math import inf
from typing import Any, NamedTuple

import numpy as np

from journeysim.answer import run
from journeysim.branch import OpenDay, RandomStreams, SimulatedDays, list_warm_up_days, simulate_batches
from journeysim.demo.lesson_loader import Lesson, build_scenario_with_options
from journeysim.demo.playback import REPLICATION, UNSERVED_OUTCOMES, PlaybackDay, simulate_playback_day
from journeysim.demo.year_projection import count_initial_customers, load_saved_year, save_year
from journeysim.errors import InputError
from journeysim.journey import Journey, StepFunction, get_step_value, join_path
from journeysim.language import lazy_format
from journeysim.running import Progress
from journeysim.scenario import Option, compute_run_id
from journeysim.statistics import paired_difference
from journeysim.units import (
    NEVER,
    WEEKDAYS,
    BoolArray,
    FloatArray,
    IntArray,
    format_time,
    to_minutes,
    to_ticks,
)

LUNCH_HOURS = (11, 12, 13, 14)
"""When a lunch can begin; it lasts an hour."""
LUNCH_START_MIN, LUNCH_MIDDLE_MIN, LUNCH_END_MIN = (
    60 * LUNCH_HOURS[0],
    60 * LUNCH_HOURS[2],
    60 * (LUNCH_HOURS[-1] + 1),
)
"""Lunchtime in minutes after midnight, and its middle."""
DEMAND_SHIFTS = (0.4, 0.55, 0.25)
"""By how much more than usual come before the middle of lunchtime, and less after it, or the other way round.
Assumption: pension day moves that many; the first that changes the answer is taken."""
SEED = 1
_SELECTION_DAYS, _TEST_DAYS = 20, 20
"""Days on which the best plan is chosen, and others on which it has to prove so."""
_MIN_RELATIVE_DIFFERENCE = 0.2
_MIN_PLAYERS = 8


@dataclass(frozen=True)
class LunchCrowd:
    """Who comes to the line at lunchtime on a day; a room of 21 people are the 21 with the least patience."""

    visits: IntArray  # their numbers on that day, by patience
    patience_min: FloatArray  # minutes that each would wait; infinite for those who never give up
    abandoned: BoolArray  # whether each does, shape (plans, people)


@dataclass(frozen=True)
class LunchPlanResults:
    """Days on which customers come at the same hours, simulated with every plan."""

    journeys: Sequence[Journey]  # the branch with each plan
    days: Sequence[OpenDay]  # all of one date, each with luck of its own
    abandonments: IntArray  # how many do, shape (plans, days)
    crowds: Sequence[LunchCrowd]  # of each day

    @cached_property
    def best_plan(self) -> int:
        """Number of the plan with which fewest give up, on the days on which it is chosen."""
        return int(self.abandonments[:, :_SELECTION_DAYS].mean(axis=1).argmin())

    def is_clearly_worse(self, plan: int, other: int) -> bool:
        """Whether clearly more give up with a plan than with another, on days that chose neither."""
        tested = self.abandonments[:, _SELECTION_DAYS:].astype(np.float64)
        least = _MIN_RELATIVE_DIFFERENCE * float(tested[other].mean())
        return paired_difference(tested[plan], tested[other]).low > least

    def select_typical_days(self, count: int, worse: int | None = None) -> list[int]:
        """Places of the days to show: those most like the mean.

        Parameters
        ----------
        worse : a plan with which more are to give up than with the best one, in a room of any size.
        """
        means = self.abandonments.mean(axis=1, keepdims=True)
        distances = np.abs(self.abandonments - means).sum(axis=0)

        def count_reversals(place: int) -> int:
            if worse is None:
                return 0
            lost = self.crowds[place].abandoned[[worse, self.best_plan]].cumsum(axis=1)[:, _MIN_PLAYERS - 1 :]
            return int((lost[0] <= lost[1]).sum())

        return sorted(range(len(self.days)), key=lambda place: (count_reversals(place), distances[place]))[
            :count
        ]


def simulate_lunch_plans(journeys: Sequence[Journey], day: OpenDay, group: str) -> LunchPlanResults:
    """Simulate some days with every plan; all have the same customers.

    Parameters
    ----------
    journeys : the branch with each plan.
    group : staff group that eats.
    """
    days = [OpenDay(number, day.date) for number in range(_SELECTION_DAYS + _TEST_DAYS)]
    streams = RandomStreams(SEED, REPLICATION)
    by_plan = [list(simulate_batches(journey, days, streams)) for journey in journeys]
    lines = [list(journeys[0].queues).index(queue) for queue in journeys[0].staff[group].serves]
    lost: list[IntArray] = []
    crowds: list[LunchCrowd] = []
    for batches in zip(*by_plan, strict=True):
        day_of, count = batches[0].arrivals.day, len(batches[0].days)
        abandoned = np.array([_find_abandoned_visits(batch, lines) for batch in batches])
        lost.append(np.array([np.bincount(day_of[each], minlength=count) for each in abandoned]))
        crowds += _build_crowds(batches[0], abandoned, lines)
    return LunchPlanResults(journeys, days, np.concatenate(lost, axis=1), crowds)


def find_contrasting_days(
    journeys: Sequence[Journey], day: OpenDay, group: str
) -> tuple[LunchPlanResults, LunchPlanResults] | None:
    """Days on which most come early, and others on which most come late, each with another best plan.

    Returns
    -------
    None where no shift of customers makes the best plan of either day lose more than that of the other,
    beyond luck.
    """
    for shift in DEMAND_SHIFTS:
        try:
            early, late = (
                simulate_lunch_plans(_shift_arrivals(journeys, day, part), day, group)
                for part in (shift, -shift)
            )
        except InputError:  # arrivals on record may say who comes, which the map then does not
            return None
        if late.is_clearly_worse(early.best_plan, late.best_plan) and early.is_clearly_worse(
            late.best_plan, early.best_plan
        ):
            return early, late
    return None


def _shift_arrivals(journeys: Sequence[Journey], day: OpenDay, shift: float) -> list[Journey]:
    """The branch with as many more customers before the middle of lunchtime, and as many fewer after it."""
    journey = journeys[0]
    steps = journey.per_hour_on(day.date)
    minutes = sorted({minute for minute, _rate in steps} | {LUNCH_START_MIN, LUNCH_MIDDLE_MIN, LUNCH_END_MIN})

    def factor(minute: int) -> float:
        return 1 + shift * (
            (LUNCH_START_MIN <= minute < LUNCH_MIDDLE_MIN) - (LUNCH_MIDDLE_MIN <= minute < LUNCH_END_MIN)
        )

    per_hour = {format_time(minute): get_step_value(steps, minute) * factor(minute) for minute in minutes}
    others = ("counts", "from_log", "day_factor", "day_of_week")
    gone = [f"arrivals.{name}" for name in others if getattr(journey.arrivals, name) is not None]
    arrivals = journey.patched({"arrivals.per_hour": per_hour, "arrivals.scale": 1}, gone).arrivals
    # Written anew, so that nothing is kept that was worked out for other customers.
    return [each.model_copy(update={"arrivals": arrivals}).with_staff({}) for each in journeys]


def _find_abandoned_visits(batch: SimulatedDays, lines: Sequence[int]) -> BoolArray:
    """Whether each visitor left one of some lines in vain, shape (visits,)."""
    steps = batch.steps
    abandoned = np.zeros(batch.arrivals.tick.size, dtype=np.bool_)
    abandoned[steps.visit[np.isin(steps.queue, lines) & np.isin(steps.outcome, UNSERVED_OUTCOMES)]] = True
    return abandoned


def _build_crowds(batch: SimulatedDays, abandoned: BoolArray, lines: Sequence[int]) -> Iterator[LunchCrowd]:
    """Yield the crowd of each day."""
    steps, came = batch.steps, batch.arrivals.tick
    patience = np.full(came.size, -1, dtype=np.int64)
    in_line = np.isin(steps.queue, lines)
    for point in np.unique(steps.touchpoint[in_line]):
        visits = steps.visit[in_line & (steps.touchpoint == point)]
        patience[visits] = batch.draws.get_step_draws(int(point), 0).patience[visits]
    comes = (patience >= 0) & (came >= to_ticks(LUNCH_START_MIN)) & (came < to_ticks(LUNCH_END_MIN))
    begins = np.searchsorted(batch.arrivals.day, range(len(batch.days) + 1))
    for begin, end in pairwise(begins.tolist()):
        visits = begin + np.flatnonzero(comes[begin:end])
        visits = visits[np.argsort(patience[visits], kind="stable")]
        minutes = np.where(patience[visits] < NEVER, to_minutes(patience[visits]), np.inf)
        yield LunchCrowd(visits - begin, minutes, abandoned[:, visits])


_STAFF_COUNT_RANGE = range(3, 7)
_ROUNDS = 3
"""Days of each kind that can be played."""
_MAX_PLAYERS = 60
"""In the room."""

LunchPlan = str
"""How many eat from each of `LUNCH_HOURS` on: ``0310``."""


class UnplayableGameError(InputError):
    """A branch in which nobody can plan who eats when, and why."""


class LunchGame:
    """All plans of a branch's lunches, with their days and their years.

    Parameters
    ----------
    lesson : whose page is the game.

    Attributes
    ----------
    lost : by plan, customers lost in a year beside the best one; 0 where that may be luck.
    year_progress : share of the years that is simulated, of those that are being simulated.

    Raises
    ------
    Unplayable
        The plan cannot be chosen there.
    """

    def __init__(self, lesson: Lesson) -> None:
        self._lesson = lesson
        self._staff = staff = _choose_lunch_staff(lesson.today)
        slots = combinations_with_replacement(range(len(LUNCH_HOURS)), staff.people)
        self.plans = tuple(
            "".join(str(each.count(slot)) for slot in range(len(LUNCH_HOURS))) for each in slots
        )
        path = join_path("staff", staff.group, "count")
        self._options = build_scenario_with_options(
            lesson, {plan: {path: _apply_lunch_plan(staff.roster, plan)} for plan in self.plans}
        )
        self._identity = compute_run_id(self._options.resolved, self._options.files)
        saved = load_saved_year(lesson)
        self.lost: dict[LunchPlan, float] = saved["lost"] if saved.get("run") == self._identity else {}
        self.year_progress = 0.0
        self._best = self.plans[0]
        self._simulation_lock = threading.Lock()
        self._requested_plans: set[LunchPlan] = set()

    @property
    def journeys(self) -> list[Journey]:
        """The branch with each plan."""
        return [option.journey for option in self._options.options]

    def build_game_data(
        self, pack: Callable[[Sequence[PlaybackDay]], int] = lambda _days: 0, progress: Progress | None = None
    ) -> dict[str, Any]:
        """Simulate some days of all plans, and return all that the page needs to know.

        Parameters
        ----------
        pack : keeps days, and returns the number of their pack.

        Raises
        ------
        Unplayable
            Nobody ever gives up, so that no plan is better than another.
        """
        group, day = self._staff.group, self._lesson.today.days[0]
        journeys = self.journeys
        typical = simulate_lunch_plans(journeys, day, group)
        abandoned = dict(zip(self.plans, typical.abandonments.mean(axis=1).tolist(), strict=True))
        if not any(abandoned.values()):
            raise _make_unplayable_error(lazy_format("nobody gives up there, no matter who eats when"))
        # So few days do not tell apart what differs by a customer a day: then the one that shares it is best.
        self._best = min(self.plans, key=lambda plan: abandoned[plan] + max(map(int, plan)))
        two = find_contrasting_days(journeys, day, group)
        kinds = (
            [
                (kind, kind.select_typical_days(_ROUNDS, worse=other.best_plan))
                for kind, other in (two, two[::-1])
            ]
            if two
            else [(typical, typical.select_typical_days(_ROUNDS))]
        )
        days = []
        for kind, places in kinds:
            days.append(self._build_day_data(kind, places, pack))
            if progress is not None:
                progress(_ROUNDS * len(days), _ROUNDS * len(kinds))
        return {
            "group": list(journeys[0].staff).index(group),  # staff group that eats, by number
            "eaters": self._staff.people,
            "plans": self.plans,
            "best": self._best,
            # how many give up on a usual day with the best plan, and with the worst
            "usual": (round(abandoned[self._best]), round(max(abandoned.values()))),
            # two, of which the second has another best plan; or the usual one alone
            "days": days,
            "customers": count_initial_customers(self._lesson),  # of the bank before a year; 0 without one
            # by plan, customers lost in a year; a served page asks for those that are missing. None: no year.
            "lost": self.lost if self._lesson.year else None,
        }

    def _build_day_data(
        self, kind: LunchPlanResults, places: Sequence[int], pack: Callable[[Sequence[PlaybackDay]], int]
    ) -> dict[str, Any]:
        """A kind of day as the page needs it, with the days of some rounds."""
        behaviour, date = self._lesson.today.behaviour, kind.days[0].date
        per_hour = kind.journeys[0].per_hour_on(date)
        return {
            "best": self.plans[kind.best_plan],
            "coming": [
                round(get_step_value(per_hour, 60 * hour)) for hour in LUNCH_HOURS
            ],  # customers an hour
            # by round, the pack with a day of all plans, in order
            "packs": [
                pack(
                    [
                        simulate_playback_day(journey, behaviour, kind.days[place], SEED)
                        for journey in kind.journeys
                    ]
                )
                for place in places
            ],
            # by round, who comes at lunchtime, those with the least patience first: the number of the visit,
            # and minutes of patience; 0: for ever. The people of a room are the first of them.
            "crowds": [
                [
                    (int(visit), 0 if patience == inf else round(patience, 1))
                    for visit, patience in zip(crowd.visits, crowd.patience_min, strict=True)
                ][:_MAX_PLAYERS]
                for crowd in (kind.crowds[place] for place in places)
            ],
        }

    def request_year(self, plan: LunchPlan) -> dict[str, float]:
        """Customers lost in a year of a plan, or how much of it is simulated; the first to ask begins it."""
        if plan in self.lost:
            return {"lost": self.lost[plan]}
        if plan not in self._requested_plans:
            self._requested_plans.add(plan)
            # In this process alone, which can then be stopped at any time.
            threading.Thread(target=self.simulate_years, args=([plan], None, 1), daemon=True).start()
        return {"done": self.year_progress}

    def simulate_years(
        self, plans: Iterable[LunchPlan], progress: Progress | None = None, jobs: int | None = None
    ) -> None:
        """Simulate years of plans beside that of the best one, unless they are known, and keep them."""
        with self._simulation_lock:
            asked = [plan for plan in plans if plan not in self.lost]
            if not asked or self._lesson.year is None:
                return

            def report_progress(done: int, total: int) -> None:
                self.year_progress = done / total
                if progress is not None:
                    progress(done, total)

            self.year_progress = 0.0
            wanted = tuple(each for each in self._options.options if each.name in (self._best, *asked))
            scenario = replace(self._options, options=wanted, baseline=self._best)
            self.lost[self._best] = 0.0
            for option in run(scenario, jobs=jobs, steps=False, progress=report_progress).options:
                if option.name != self._best:
                    lost = option.versus_baseline["customers_end"].difference
                    self.lost[option.name] = round(-lost.difference, 1) if lost.high < 0 else 0.0
            save_year(self._lesson, {"run": self._identity, "lost": dict(sorted(self.lost.items()))})


class _LunchStaff(NamedTuple):
    """A staff group, how many of it eat, and how many are on duty if nobody does, by day and time."""

    group: str
    people: int
    roster: Mapping[str, Mapping[str, int]]


def _apply_lunch_plan(roster: Mapping[str, Mapping[str, int]], plan: LunchPlan) -> dict[str, dict[str, int]]:
    """A roster with the lunches of a plan."""
    away = {60 * hour: int(eat) for hour, eat in zip(LUNCH_HOURS, plan, strict=True)}

    def on_duty(steps: StepFunction) -> dict[str, int]:
        times = sorted(
            {minute for minute, _count in steps} | {*range(LUNCH_START_MIN, LUNCH_END_MIN + 1, 60)}
        )
        counts = {time: int(get_step_value(steps, time)) - away.get(time // 60 * 60, 0) for time in times}
        return {format_time(time): max(count, 0) for time, count in counts.items()}

    return {day: on_duty(_to_roster_steps(counts)) for day, counts in roster.items()}


def _to_roster_steps(counts: Mapping[str, int]) -> StepFunction:
    """Counts by time of day as steps."""
    return tuple((60 * int(time[:2]) + int(time[3:]), count) for time, count in counts.items())


def _choose_lunch_staff(option: Option) -> _LunchStaff:
    """The largest staff group that fits the game; whoever only helps out at lunchtime does not eat."""
    journey, day = option.journey, option.days[0]
    hours = journey.hours_on(day.date)
    if hours is None or not any(
        opens <= LUNCH_START_MIN and shuts >= LUNCH_END_MIN for opens, shuts in hours.spans
    ):
        raise _make_unplayable_error(
            lazy_format(
                "it is not open from {} to {}", format_time(LUNCH_START_MIN), format_time(LUNCH_END_MIN)
            )
        )
    if list_warm_up_days(journey, day) or journey.arrivals.population is not None:
        raise _make_unplayable_error(lazy_format("customers have to be finished on the day they come"))
    breaks = [
        join_path("staff", name, "shifts", key, "break")
        for name, group in journey.staff.items()
        for key, shift in (group.shifts or {}).items()
        if shift.break_min
    ]
    journey = journey.patched({}, breaks)
    # The back office is seen by no customer.
    points = [point for point in journey.touchpoints.values() if point.lane == "front"]
    groups = journey.groups_serving(line for point in points for line in journey.lines_of(point))
    candidates = [
        _build_lunch_staff(journey, name, day.date) for name in groups if journey.staff[name].kind == "person"
    ]
    largest = max(
        candidates,
        key=lambda each: (each.people in _STAFF_COUNT_RANGE, each.people),
        default=_LunchStaff("", 0, {}),
    )
    if largest.people not in _STAFF_COUNT_RANGE:
        who = lazy_format("{}: {}", largest.group, largest.people) if largest.group else lazy_format("nobody")
        raise _make_unplayable_error(
            lazy_format("it takes 3 to 6 people who serve the same line all lunchtime, found {}", who)
        )
    return largest


def _build_lunch_staff(journey: Journey, group: str, day: date) -> _LunchStaff:
    counts = journey.count_of(group)
    if counts is None:  # dates of one weekday differ
        counts = {format_time(minute): int(count) for minute, count in journey.roster_on(group, day)}
    is_by_day = any(isinstance(value, dict) for value in counts.values())
    steps = _to_roster_steps(counts.get(WEEKDAYS[day.weekday()], {}) if is_by_day else counts)
    count = int(min(get_step_value(steps, minute) for minute in range(LUNCH_START_MIN, LUNCH_END_MIN)))
    return _LunchStaff(group, count, counts if is_by_day else {"every day": counts})


def _make_unplayable_error(reason: str) -> UnplayableGameError:
    return UnplayableGameError.at("", lazy_format('"Who eats at noon?" cannot be played there: {}', reason))
