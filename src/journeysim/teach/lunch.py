"""The game "Who eats at noon?": the effect of each lunch plan on abandonment and on yearly churn."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import date
from functools import cached_property
from itertools import combinations_with_replacement
from math import inf
from typing import Any, NamedTuple

from journeysim.branch.cases.warm_up import list_warm_up_days
from journeysim.errors import InputError
from journeysim.journey.calendar.days import StepFunction, get_step_value
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.language import lazy_format
from journeysim.running.progress import Progress
from journeysim.scenario.scenario import Option, Scenario
from journeysim.teach.lesson_loader import Lesson, build_scenario_with_options
from journeysim.teach.lunch_days import (
    LUNCH_END_MIN,
    LUNCH_HOURS,
    LUNCH_START_MIN,
    MAX_PLAYERS,
    SEED,
    LunchPlanResults,
    find_contrasting_days,
    select_rounds,
    simulate_lunch_plans,
)
from journeysim.teach.npv_need import omit_npv
from journeysim.teach.playback import PlaybackDay, simulate_playback_day
from journeysim.teach.stored_years import load_year, write_cache
from journeysim.teach.year_projection import compute_year_id, count_initial_customers, run_year
from journeysim.utils.units import WEEKDAYS, format_time

_STAFF_COUNT_RANGE = range(3, 7)
_ROUNDS = 3
"""Number of playable days for each demand profile."""

LunchPlan = str
"""The number of staff who start lunch at each of `LUNCH_HOURS`, as digits: ``0310``."""


class UnplayableGameError(InputError):
    """An error raised when a branch is unsuitable for the lunch break scheduling game."""


class LunchGame:
    """A training game in which players schedule the lunch breaks of a branch's staff.

    The game holds all possible lunch plans, with their simulated days and years.

    Parameters
    ----------
    lesson : a lesson whose page is the lunch game.

    Attributes
    ----------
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
        self._options = self._build_scenario(self.plans, {})
        self.year_progress = 0.0
        self._simulation_lock = threading.Lock()
        self._requested_plans: set[LunchPlan] = set()

    def _build_scenario(self, plans: Iterable[LunchPlan], changes: Mapping[str, Any]) -> Scenario:
        path = join_path("staff", self._staff.group, "count")
        options = {plan: {**changes, path: _apply_lunch_plan(self._staff.roster, plan)} for plan in plans}
        return build_scenario_with_options(self._lesson, options)

    @property
    def journeys(self) -> list[Journey]:
        """The journey map for each possible schedule of staff lunch breaks."""
        return [option.journey for option in self._options.options]

    @cached_property
    def _typical_days(self) -> LunchPlanResults:
        return simulate_lunch_plans(self.journeys, self._lesson.today.days[0], self._staff.group)

    @cached_property
    def played_days(self) -> tuple[LunchPlanResults, ...]:
        """The simulation results for the days shown in the lunch break scheduling game.

        The days have an early and a late peak if possible, and are otherwise typical days.
        """
        two = find_contrasting_days(self.journeys, self._lesson.today.days[0], self._staff.group)
        return two or (self._typical_days,)

    @cached_property
    def best_plan(self) -> LunchPlan:
        """The staff lunch break schedule under which the fewest customers abandon the queue.

        Schedules are judged on days like the game's first day.
        """
        first, *others = self.played_days
        return self.plans[first.best_plan if others else self._best_typical_plan]

    @cached_property
    def _best_typical_plan(self) -> int:
        means = self._typical_days.abandonments.mean(axis=1)
        # Too few days to resolve a difference of one customer a day, so prefer plans that stagger lunches.
        return int((means + [max(map(int, plan)) for plan in self.plans]).argmin())

    def build_year_scenario(self, plans: Iterable[LunchPlan]) -> Scenario:
        """Return a one-year scenario for comparing lunch break schedules.

        The game's best schedule is always included. Every day of the year has the arrival rates of the game's
        first day, which the audience has seen.
        """
        return self._build_scenario(dict.fromkeys((self.best_plan, *plans)), self.played_days[0].changes)

    @cached_property
    def _year_id(self) -> str:
        return compute_year_id(self._options, self.best_plan, self.played_days[0].changes)

    @cached_property
    def lost(self) -> dict[LunchPlan, float]:
        """The extra customers lost in a year under each lunch break schedule, relative to the best one.

        Only schedules that have been simulated are included. The reference is `best_plan`. A loss is 0 if it
        is not significant, and negative if the lunch plan keeps more customers.
        """
        return dict(load_year(self._year_id).get("lost", {}))

    @property
    def year_data(self) -> dict[str, Any]:
        """The losses that are known so far, in the form in which they are stored."""
        return {"run": self._year_id, "lost": dict(sorted(self.lost.items()))}

    def build_game_data(
        self, pack: Callable[[Sequence[PlaybackDay]], int] = lambda _days: 0, progress: Progress | None = None
    ) -> dict[str, Any]:
        """Simulate all lunch break schedules, and return the data for a game that compares them.

        Parameters
        ----------
        pack : a function that stores days and returns the index of their pack.

        Raises
        ------
        UnplayableGameError
            If no customer ever abandons the queue, so that all plans are equally good.
        """
        abandoned = self._typical_days.abandonments.mean(axis=1).tolist()
        if not any(abandoned):
            raise _make_unplayable_error(lazy_format("nobody gives up, whatever the lunch plan"))
        kinds, days = self.played_days, []
        for kind, places in zip(kinds, zip(*select_rounds(kinds, _ROUNDS), strict=True), strict=True):
            days.append(self._build_day_data(kind, places, pack))
            if progress is not None:
                progress(_ROUNDS * len(days), _ROUNDS * len(kinds))
        return {
            "id": f"{self._lesson.name} {self._year_id}",  # under which the browser keeps the teams' plans
            "group": list(self.journeys[0].staff).index(self._staff.group),  # index of the staff group
            "eaters": self._staff.people,
            "plans": self.plans,
            "best": self.best_plan,
            # abandonments on a typical day with the best plan and with the worst
            "usual": (round(abandoned[self._best_typical_plan]), round(max(abandoned))),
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
        """Return the web page data for one customer arrival pattern in the lunch break scheduling game.

        Each round of the game has one simulated day.
        """
        behaviour, date = self._lesson.today.behaviour, kind.days[0].date
        per_hour = kind.journeys[0].per_hour_on(date)
        return {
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
                ][:MAX_PLAYERS]
                for crowd in (kind.crowds[place] for place in places)
            ],
        }

    def request_year(self, plan: LunchPlan) -> dict[str, float]:
        """Look up how many customers a lunch break schedule loses in a year.

        If the result is not known yet, start the simulation and return its progress.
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
        """Simulate how many customers the bank loses in a year under each staff lunch break schedule.

        The results are cached. Losses are relative to the best plan. Plans with known results are skipped.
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
            result = run_year(omit_npv(self.build_year_scenario(asked)), report_progress, jobs)
            self.lost[self.best_plan] = 0.0
            for option in result.options[1:]:
                gain = option.versus_baseline["customers_end"].difference
                self.lost[option.name] = round(-gain.difference, 1) if gain.high < 0 or gain.low > 0 else 0.0
            write_cache("year", self._year_id, self.year_data)


class _LunchStaff(NamedTuple):
    """The staff group whose lunch breaks the player schedules in the training game.

    It holds the number of staff who take a break and the group's roster without breaks.
    """

    group: str
    people: int
    roster: Mapping[str, Mapping[str, int]]


def _apply_lunch_plan(roster: Mapping[str, Mapping[str, int]], plan: LunchPlan) -> dict[str, dict[str, int]]:
    """Subtract the planned lunch breaks from a roster and return the result."""
    away = {60 * hour: int(eat) for hour, eat in zip(LUNCH_HOURS, plan, strict=True)}

    def on_duty(steps: StepFunction) -> dict[str, int]:
        times = sorted(
            {minute for minute, _count in steps} | set(range(LUNCH_START_MIN, LUNCH_END_MIN + 1, 60))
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
