"""The game "Who eats at noon?": the effect of each lunch plan on abandonment and on yearly churn."""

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
"""The hours at which a one-hour lunch break can start."""
LUNCH_START_MIN, LUNCH_MIDDLE_MIN, LUNCH_END_MIN = (
    60 * LUNCH_HOURS[0],
    60 * LUNCH_HOURS[2],
    60 * (LUNCH_HOURS[-1] + 1),
)
"""The start, middle and end of the lunch period, in minutes after midnight."""
DEMAND_SHIFTS = (0.4, 0.55, 0.25)
"""Relative shifts in arrivals between the first and second half of the lunch period.

Assumption: pension day shifts demand by this much. The first shift that changes the best plan is used.
"""
SEED = 1
_SELECTION_DAYS, _TEST_DAYS = 20, 20
"""Number of days used to select the best plan, and number of held-out days used to test it."""
_MIN_RELATIVE_DIFFERENCE = 0.2
_MIN_PLAYERS = 8


@dataclass(frozen=True)
class LunchCrowd:
    """The customers who queue at lunchtime on one day, least patient first.

    An audience of 21 people plays the 21 least patient customers.
    """

    visits: IntArray  # visit indices within the day, sorted by patience
    patience_min: FloatArray  # patience in minutes; infinite for customers who never abandon
    abandoned: BoolArray  # whether each customer abandons the queue, shape (plans, people)


@dataclass(frozen=True)
class LunchPlanResults:
    """The results of simulating every lunch plan on days with the same arrival profile."""

    journeys: Sequence[Journey]  # the map for each plan
    days: Sequence[OpenDay]  # the same date, each with independent random numbers
    abandonments: IntArray  # number of customers who abandon, shape (plans, days)
    crowds: Sequence[LunchCrowd]  # one per day

    @cached_property
    def best_plan(self) -> int:
        """The index of the lunch break schedule under which the fewest customers abandon the queue.

        Only the selection days count, not the held-out days.
        """
        return int(self.abandonments[:, :_SELECTION_DAYS].mean(axis=1).argmin())

    def is_clearly_worse(self, plan: int, other: int) -> bool:
        """Return whether clearly more customers abandon the queue under one lunch plan than another.

        ``plan`` is compared with ``other`` on the held-out days.
        """
        tested = self.abandonments[:, _SELECTION_DAYS:].astype(np.float64)
        least = _MIN_RELATIVE_DIFFERENCE * float(tested[other].mean())
        return paired_difference(tested[plan], tested[other]).low > least

    def select_typical_days(self, count: int, worse: int | None = None) -> list[int]:
        """Return the indices of the simulated days on which queue abandonment is closest to average.

        Parameters
        ----------
        worse : a plan that should lose more customers than the best plan for any audience size. Days on which
            it does are preferred.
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
    """Simulate every lunch plan on the same days, with common random numbers.

    Parameters
    ----------
    journeys : the map for each plan.
    group : the staff group whose lunch breaks are planned.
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
    """Find two demand patterns, an early and a late peak, that need different lunch break plans.

    The results of both are returned.

    Returns
    -------
    None if no shift in demand makes each peak's best plan significantly worse on the other peak.
    """
    for shift in DEMAND_SHIFTS:
        try:
            early, late = (
                simulate_lunch_plans(_shift_arrivals(journeys, day, part), day, group)
                for part in (shift, -shift)
            )
        except InputError:  # arrivals from a log can supply a customer mix that the map itself lacks
            return None
        if late.is_clearly_worse(early.best_plan, late.best_plan) and early.is_clearly_worse(
            late.best_plan, early.best_plan
        ):
            return early, late
    return None


def _shift_arrivals(journeys: Sequence[Journey], day: OpenDay, shift: float) -> list[Journey]:
    """Return copies of journey maps with some lunchtime arrivals moved earlier.

    ``shift`` sets how much arrivals rise early in the lunch period and fall late in it.
    """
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
    # Rebuild each map, to discard values that were cached for the old arrivals.
    return [each.model_copy(update={"arrivals": arrivals}).with_staff({}) for each in journeys]


def _find_abandoned_visits(batch: SimulatedDays, lines: Sequence[int]) -> BoolArray:
    """Return whether each visitor left one of the given queues unserved, shape (visits,)."""
    steps = batch.steps
    abandoned = np.zeros(batch.arrivals.tick.size, dtype=np.bool_)
    abandoned[steps.visit[np.isin(steps.queue, lines) & np.isin(steps.outcome, UNSERVED_OUTCOMES)]] = True
    return abandoned


def _build_crowds(batch: SimulatedDays, abandoned: BoolArray, lines: Sequence[int]) -> Iterator[LunchCrowd]:
    """Yield the customers who queue at lunchtime on each simulated day."""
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
"""Number of playable days for each demand profile."""
_MAX_PLAYERS = 60
"""Maximum size of the audience."""

LunchPlan = str
"""The number of staff who start lunch at each of `LUNCH_HOURS`, as digits: ``0310``."""


class UnplayableGameError(InputError):
    """An error that explains why the lunch game cannot be played with a map."""


class LunchGame:
    """All possible lunch plans of a branch, with their simulated days and years.

    Parameters
    ----------
    lesson : a lesson whose page is the lunch game.

    Attributes
    ----------
    lost : customers lost in a year by each plan, compared with the best plan; 0 if not significant.
    year_progress : completed share of the one-year simulation that is in progress.

    Raises
    ------
    UnplayableGameError
        If the branch's opening hours or staffing do not suit the game.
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
        """The journey map for each possible schedule of staff lunch breaks."""
        return [option.journey for option in self._options.options]

    def build_game_data(
        self, pack: Callable[[Sequence[PlaybackDay]], int] = lambda _days: 0, progress: Progress | None = None
    ) -> dict[str, Any]:
        """Simulate every lunch plan on several days and return the game's page data.

        Parameters
        ----------
        pack : a function that stores days and returns the index of their pack.

        Raises
        ------
        UnplayableGameError
            If no customer ever abandons the queue, so that all plans are equally good.
        """
        group, day = self._staff.group, self._lesson.today.days[0]
        journeys = self.journeys
        typical = simulate_lunch_plans(journeys, day, group)
        abandoned = dict(zip(self.plans, typical.abandonments.mean(axis=1).tolist(), strict=True))
        if not any(abandoned.values()):
            raise _make_unplayable_error(lazy_format("nobody gives up, whatever the lunch plan"))
        # Too few days to resolve a difference of one customer a day, so prefer plans that stagger lunches.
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
            "group": list(journeys[0].staff).index(group),  # index of the staff group
            "eaters": self._staff.people,
            "plans": self.plans,
            "best": self._best,
            # abandonments on a typical day with the best plan and with the worst
            "usual": (round(abandoned[self._best]), round(max(abandoned.values()))),
            # two demand profiles with different best plans, or only the typical profile
            "days": days,
            # at the start of the year; 0 if there is no year
            "customers": count_initial_customers(self._lesson),
            # customers lost in a year by plan, or None without a year; a served page fetches missing plans
            "lost": self.lost if self._lesson.year else None,
        }

    def _build_day_data(
        self, kind: LunchPlanResults, places: Sequence[int], pack: Callable[[Sequence[PlaybackDay]], int]
    ) -> dict[str, Any]:
        """Return the lunch game's page data for one pattern of customer arrivals.

        Each round of the game has one simulated day.
        """
        behaviour, date = self._lesson.today.behaviour, kind.days[0].date
        per_hour = kind.journeys[0].per_hour_on(date)
        return {
            "best": self.plans[kind.best_plan],
            # arrivals per hour
            "coming": [round(get_step_value(per_hour, 60 * hour)) for hour in LUNCH_HOURS],
            # for each round, the pack that holds the day under every plan, in plan order
            "packs": [
                pack(
                    [
                        simulate_playback_day(journey, behaviour, kind.days[place], SEED)
                        for journey in kind.journeys
                    ]
                )
                for place in places
            ],
            # for each round, the lunchtime customers as (visit index, patience in minutes or 0 if unlimited),
            # least patient first. The audience plays the first customers in the list.
            "crowds": [
                [
                    (int(visit), 0 if patience == inf else round(patience, 1))
                    for visit, patience in zip(crowd.visits, crowd.patience_min, strict=True)
                ][:_MAX_PLAYERS]
                for crowd in (kind.crowds[place] for place in places)
            ],
        }

    def request_year(self, plan: LunchPlan) -> dict[str, float]:
        """Return the customers lost in a year under a lunch plan, if already simulated.

        Otherwise start the simulation and return its progress.
        """
        if plan in self.lost:
            return {"lost": self.lost[plan]}
        if plan not in self._requested_plans:
            self._requested_plans.add(plan)
            # Use no worker processes, so that the program can be stopped at any time.
            threading.Thread(target=self.simulate_years, args=([plan], None, 1), daemon=True).start()
        return {"done": self.year_progress}

    def simulate_years(
        self, plans: Iterable[LunchPlan], progress: Progress | None = None, jobs: int | None = None
    ) -> None:
        """Simulate and save how many customers each lunch plan loses in a year.

        Losses are relative to the best plan. Plans with known results are skipped.
        """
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
    """The staff group whose lunch breaks the player schedules in the training game.

    It holds the number of staff who take a break and the group's roster without breaks.
    """

    group: str
    people: int
    roster: Mapping[str, Mapping[str, int]]


def _apply_lunch_plan(roster: Mapping[str, Mapping[str, int]], plan: LunchPlan) -> dict[str, dict[str, int]]:
    """Return a roster with the lunch breaks of a plan subtracted."""
    away = {60 * hour: int(eat) for hour, eat in zip(LUNCH_HOURS, plan, strict=True)}

    def on_duty(steps: StepFunction) -> dict[str, int]:
        times = sorted(
            {minute for minute, _count in steps} | {*range(LUNCH_START_MIN, LUNCH_END_MIN + 1, 60)}
        )
        counts = {time: int(get_step_value(steps, time)) - away.get(time // 60 * 60, 0) for time in times}
        return {format_time(time): max(count, 0) for time, count in counts.items()}

    return {day: on_duty(_to_roster_steps(counts)) for day, counts in roster.items()}


def _to_roster_steps(counts: Mapping[str, int]) -> StepFunction:
    """Convert staff counts keyed by ``HH:MM`` to a step function."""
    return tuple((60 * int(time[:2]) + int(time[3:]), count) for time, count in counts.items())


def _choose_lunch_staff(option: Option) -> _LunchStaff:
    """Choose the staff group whose lunch breaks the player schedules in the training game.

    This is the largest suitable group, not counting lunchtime relief staff.
    """
    journey, day = option.journey, option.days[0]
    hours = journey.hours_on(day.date)
    if hours is None or not any(
        opens <= LUNCH_START_MIN and shuts >= LUNCH_END_MIN for opens, shuts in hours.spans
    ):
        raise _make_unplayable_error(
            lazy_format(
                "the branch is not open throughout {} to {}",
                format_time(LUNCH_START_MIN),
                format_time(LUNCH_END_MIN),
            )
        )
    if list_warm_up_days(journey, day) or journey.arrivals.population is not None:
        raise _make_unplayable_error(lazy_format("every customer's case must end on the day it starts"))
    breaks = [
        join_path("staff", name, "shifts", key, "break")
        for name, group in journey.staff.items()
        for key, shift in (group.shifts or {}).items()
        if shift.break_min
    ]
    journey = journey.patched({}, breaks)
    # Only consider staff who face customers.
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
            lazy_format(
                "the game needs 3 to 6 staff who serve the same queue throughout lunchtime, found {}", who
            )
        )
    return largest


def _build_lunch_staff(journey: Journey, group: str, day: date) -> _LunchStaff:
    counts = journey.count_of(group)
    if counts is None:  # the roster differs between dates of the same weekday
        counts = {format_time(minute): int(count) for minute, count in journey.roster_on(group, day)}
    is_by_day = any(isinstance(value, dict) for value in counts.values())
    steps = _to_roster_steps(counts.get(WEEKDAYS[day.weekday()], {}) if is_by_day else counts)
    count = int(min(get_step_value(steps, minute) for minute in range(LUNCH_START_MIN, LUNCH_END_MIN)))
    return _LunchStaff(group, count, counts if is_by_day else {"every day": counts})


def _make_unplayable_error(reason: str) -> UnplayableGameError:
    return UnplayableGameError.at(
        "", lazy_format('"Who eats at noon?" cannot be played with this map: {}', reason)
    )
