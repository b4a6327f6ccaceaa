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
from journeysim.demo.lesson_loader import Lesson, with_options
from journeysim.demo.playback import LEFT_THE_LINE, REPLICATION, ShownDay, shown_day
from journeysim.demo.year_projection import customers_before, keep_year, kept_year
from journeysim.errors import InputError
from journeysim.journey import Journey, StepFunction, get_step_value, join_path
from journeysim.language import filled
from journeysim.running import Progress
from journeysim.scenario import Option, compute_run_id
from journeysim.statistics import paired_difference
from journeysim.units import NEVER, WEEKDAYS, BoolArray, FloatArray, IntArray, show_time, to_minutes, to_ticks

HOURS = (11, 12, 13, 14)
"""When a lunch can begin; it lasts an hour."""
BEGINS, TURNS, ENDS = 60 * HOURS[0], 60 * HOURS[2], 60 * (HOURS[-1] + 1)
"""Lunchtime in minutes after midnight, and its middle."""
SHIFTS = (0.4, 0.55, 0.25)
"""By how much more than usual come before the middle of lunchtime, and less after it, or the other way round.
Assumption: pension day moves that many; the first that changes the answer is taken."""
SEED = 1
_CHOSEN_ON, _TESTED_ON = 20, 20
"""Days on which the best plan is chosen, and others on which it has to prove so."""
_CLEARLY_MORE = 0.2
_FEWEST_PEOPLE = 8


@dataclass(frozen=True)
class Crowd:
    """Who comes to the line at lunchtime on a day; a room of 21 people are the 21 with the least patience."""

    visits: IntArray  # their numbers on that day, by patience
    patience_min: FloatArray  # minutes that each would wait; infinite for those who never give up
    gave_up: BoolArray  # whether each does, shape (plans, people)


@dataclass(frozen=True)
class KindOfDay:
    """Days on which customers come at the same hours, simulated with every plan."""

    journeys: Sequence[Journey]  # the branch with each plan
    days: Sequence[OpenDay]  # all of one date, each with luck of its own
    gave_up: IntArray  # how many do, shape (plans, days)
    crowds: Sequence[Crowd]  # of each day

    @cached_property
    def best(self) -> int:
        """Number of the plan with which fewest give up, on the days on which it is chosen."""
        return int(self.gave_up[:, :_CHOSEN_ON].mean(axis=1).argmin())

    def loses_more(self, plan: int, other: int) -> bool:
        """Whether clearly more give up with a plan than with another, on days that chose neither."""
        tested = self.gave_up[:, _CHOSEN_ON:].astype(np.float64)
        least = _CLEARLY_MORE * float(tested[other].mean())
        return paired_difference(tested[plan], tested[other]).low > least

    def usual_days(self, count: int, worse: int | None = None) -> list[int]:
        """Places of the days to show: those most like the mean.

        Parameters
        ----------
        worse : a plan with which more are to give up than with the best one, in a room of any size.
        """
        means = self.gave_up.mean(axis=1, keepdims=True)
        far = np.abs(self.gave_up - means).sum(axis=0)

        def misleads(place: int) -> int:
            if worse is None:
                return 0
            lost = self.crowds[place].gave_up[[worse, self.best]].cumsum(axis=1)[:, _FEWEST_PEOPLE - 1 :]
            return int((lost[0] <= lost[1]).sum())

        return sorted(range(len(self.days)), key=lambda place: (misleads(place), far[place]))[:count]


def kind_of_day(journeys: Sequence[Journey], day: OpenDay, group: str) -> KindOfDay:
    """Simulate some days with every plan; all have the same customers.

    Parameters
    ----------
    journeys : the branch with each plan.
    group : staff group that eats.
    """
    days = [OpenDay(number, day.date) for number in range(_CHOSEN_ON + _TESTED_ON)]
    luck = RandomStreams(SEED, REPLICATION)
    by_plan = [list(simulate_batches(journey, days, luck)) for journey in journeys]
    lines = [list(journeys[0].queues).index(queue) for queue in journeys[0].staff[group].serves]
    lost: list[IntArray] = []
    crowds: list[Crowd] = []
    for batches in zip(*by_plan, strict=True):
        day_of, count = batches[0].arrivals.day, len(batches[0].days)
        gave_up = np.array([_gave_up(batch, lines) for batch in batches])
        lost.append(np.array([np.bincount(day_of[each], minlength=count) for each in gave_up]))
        crowds += _crowds(batches[0], gave_up, lines)
    return KindOfDay(journeys, days, np.concatenate(lost, axis=1), crowds)


def two_days(journeys: Sequence[Journey], day: OpenDay, group: str) -> tuple[KindOfDay, KindOfDay] | None:
    """Days on which most come early, and others on which most come late, each with another best plan.

    Returns
    -------
    None where no shift of customers makes the best plan of either day lose more than that of the other,
    beyond luck.
    """
    for shift in SHIFTS:
        try:
            early, late = (kind_of_day(_shifted(journeys, day, part), day, group) for part in (shift, -shift))
        except InputError:  # arrivals on record may say who comes, which the map then does not
            return None
        if late.loses_more(early.best, late.best) and early.loses_more(late.best, early.best):
            return early, late
    return None


def _shifted(journeys: Sequence[Journey], day: OpenDay, shift: float) -> list[Journey]:
    """The branch with as many more customers before the middle of lunchtime, and as many fewer after it."""
    journey = journeys[0]
    steps = journey.per_hour_on(day.date)
    minutes = sorted({minute for minute, _rate in steps} | {BEGINS, TURNS, ENDS})

    def factor(minute: int) -> float:
        return 1 + shift * ((BEGINS <= minute < TURNS) - (TURNS <= minute < ENDS))

    per_hour = {show_time(minute): get_step_value(steps, minute) * factor(minute) for minute in minutes}
    others = ("counts", "from_log", "day_factor", "day_of_week")
    gone = [f"arrivals.{name}" for name in others if getattr(journey.arrivals, name) is not None]
    arrivals = journey.patched({"arrivals.per_hour": per_hour, "arrivals.scale": 1}, gone).arrivals
    # Written anew, so that nothing is kept that was worked out for other customers.
    return [each.model_copy(update={"arrivals": arrivals}).with_staff({}) for each in journeys]


def _gave_up(batch: SimulatedDays, lines: Sequence[int]) -> BoolArray:
    """Whether each visitor left one of some lines in vain, shape (visits,)."""
    steps = batch.steps
    gave_up = np.zeros(batch.arrivals.tick.size, dtype=np.bool_)
    gave_up[steps.visit[np.isin(steps.queue, lines) & np.isin(steps.outcome, LEFT_THE_LINE)]] = True
    return gave_up


def _crowds(batch: SimulatedDays, gave_up: BoolArray, lines: Sequence[int]) -> Iterator[Crowd]:
    """Yield the crowd of each day."""
    steps, came = batch.steps, batch.arrivals.tick
    patience = np.full(came.size, -1, dtype=np.int64)
    in_line = np.isin(steps.queue, lines)
    for point in np.unique(steps.touchpoint[in_line]):
        visits = steps.visit[in_line & (steps.touchpoint == point)]
        patience[visits] = batch.draws.get_step_draws(int(point), 0).patience[visits]
    comes = (patience >= 0) & (came >= to_ticks(BEGINS)) & (came < to_ticks(ENDS))
    begins = np.searchsorted(batch.arrivals.day, range(len(batch.days) + 1))
    for begin, end in pairwise(begins.tolist()):
        visits = begin + np.flatnonzero(comes[begin:end])
        visits = visits[np.argsort(patience[visits], kind="stable")]
        minutes = np.where(patience[visits] < NEVER, to_minutes(patience[visits]), np.inf)
        yield Crowd(visits - begin, minutes, gave_up[:, visits])


_EATERS = range(3, 7)
_ROUNDS = 3
"""Days of each kind that can be played."""
_MOST_PEOPLE = 60
"""In the room."""

Plan = str
"""How many eat from each of `HOURS` on: ``0310``."""


class Unplayable(InputError):
    """A branch in which nobody can plan who eats when, and why."""


class Lunch:
    """All plans of a branch's lunches, with their days and their years.

    Parameters
    ----------
    lesson : whose page is the game.

    Attributes
    ----------
    lost : by plan, customers lost in a year beside the best one; 0 where that may be luck.
    done : share of the years that is simulated, of those that are being simulated.

    Raises
    ------
    Unplayable
        The plan cannot be chosen there.
    """

    def __init__(self, lesson: Lesson) -> None:
        self._lesson = lesson
        self._eaters = eaters = _who_eats(lesson.today)
        slots = combinations_with_replacement(range(len(HOURS)), eaters.people)
        self.plans = tuple("".join(str(each.count(slot)) for slot in range(len(HOURS))) for each in slots)
        path = join_path("staff", eaters.group, "count")
        self._options = with_options(
            lesson, {plan: {path: _with_lunches(eaters.roster, plan)} for plan in self.plans}
        )
        self._identity = compute_run_id(self._options.resolved, self._options.files)
        kept = kept_year(lesson)
        self.lost: dict[Plan, float] = kept["lost"] if kept.get("run") == self._identity else {}
        self.done = 0.0
        self._best = self.plans[0]
        self._simulating = threading.Lock()
        self._asked: set[Plan] = set()

    @property
    def journeys(self) -> list[Journey]:
        """The branch with each plan."""
        return [option.journey for option in self._options.options]

    def game(
        self, pack: Callable[[Sequence[ShownDay]], int] = lambda _days: 0, progress: Progress | None = None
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
        group, day = self._eaters.group, self._lesson.today.days[0]
        journeys = self.journeys
        usual = kind_of_day(journeys, day, group)
        gave_up = dict(zip(self.plans, usual.gave_up.mean(axis=1).tolist(), strict=True))
        if not any(gave_up.values()):
            raise _refused(filled("nobody gives up there, no matter who eats when"))
        # So few days do not tell apart what differs by a customer a day: then the one that shares it is best.
        self._best = min(self.plans, key=lambda plan: gave_up[plan] + max(map(int, plan)))
        two = two_days(journeys, day, group)
        kinds = (
            [(kind, kind.usual_days(_ROUNDS, worse=other.best)) for kind, other in (two, two[::-1])]
            if two
            else [(usual, usual.usual_days(_ROUNDS))]
        )
        days = []
        for kind, places in kinds:
            days.append(self._lunch_day(kind, places, pack))
            if progress is not None:
                progress(_ROUNDS * len(days), _ROUNDS * len(kinds))
        return {
            "group": list(journeys[0].staff).index(group),  # staff group that eats, by number
            "eaters": self._eaters.people,
            "plans": self.plans,
            "best": self._best,
            # how many give up on a usual day with the best plan, and with the worst
            "usual": (round(gave_up[self._best]), round(max(gave_up.values()))),
            # two, of which the second has another best plan; or the usual one alone
            "days": days,
            "customers": customers_before(self._lesson),  # of the bank before a year; 0 without one
            # by plan, customers lost in a year; a served page asks for those that are missing. None: no year.
            "lost": self.lost if self._lesson.year else None,
        }

    def _lunch_day(
        self, kind: KindOfDay, places: Sequence[int], pack: Callable[[Sequence[ShownDay]], int]
    ) -> dict[str, Any]:
        """A kind of day as the page needs it, with the days of some rounds."""
        behaviour, date = self._lesson.today.behaviour, kind.days[0].date
        per_hour = kind.journeys[0].per_hour_on(date)
        return {
            "best": self.plans[kind.best],
            "coming": [round(get_step_value(per_hour, 60 * hour)) for hour in HOURS],  # customers an hour
            # by round, the pack with a day of all plans, in order
            "packs": [
                pack([shown_day(journey, behaviour, kind.days[place], SEED) for journey in kind.journeys])
                for place in places
            ],
            # by round, who comes at lunchtime, those with the least patience first: the number of the visit,
            # and minutes of patience; 0: for ever. The people of a room are the first of them.
            "crowds": [
                [
                    (int(visit), 0 if patience == inf else round(patience, 1))
                    for visit, patience in zip(crowd.visits, crowd.patience_min, strict=True)
                ][:_MOST_PEOPLE]
                for crowd in (kind.crowds[place] for place in places)
            ],
        }

    def year(self, plan: Plan) -> dict[str, float]:
        """Customers lost in a year of a plan, or how much of it is simulated; the first to ask begins it."""
        if plan in self.lost:
            return {"lost": self.lost[plan]}
        if plan not in self._asked:
            self._asked.add(plan)
            # In this process alone, which can then be stopped at any time.
            threading.Thread(target=self.simulate_years, args=([plan], None, 1), daemon=True).start()
        return {"done": self.done}

    def simulate_years(
        self, plans: Iterable[Plan], progress: Progress | None = None, jobs: int | None = None
    ) -> None:
        """Simulate years of plans beside that of the best one, unless they are known, and keep them."""
        with self._simulating:
            asked = [plan for plan in plans if plan not in self.lost]
            if not asked or self._lesson.year is None:
                return

            def tell(done: int, total: int) -> None:
                self.done = done / total
                if progress is not None:
                    progress(done, total)

            self.done = 0.0
            wanted = tuple(each for each in self._options.options if each.name in (self._best, *asked))
            scenario = replace(self._options, options=wanted, baseline=self._best)
            self.lost[self._best] = 0.0
            for option in run(scenario, jobs=jobs, steps=False, progress=tell).options:
                if option.name != self._best:
                    lost = option.versus_baseline["customers_end"].difference
                    self.lost[option.name] = round(-lost.difference, 1) if lost.high < 0 else 0.0
            keep_year(self._lesson, {"run": self._identity, "lost": dict(sorted(self.lost.items()))})


class _Eaters(NamedTuple):
    """A staff group, how many of it eat, and how many are on duty if nobody does, by day and time."""

    group: str
    people: int
    roster: Mapping[str, Mapping[str, int]]


def _with_lunches(roster: Mapping[str, Mapping[str, int]], plan: Plan) -> dict[str, dict[str, int]]:
    """A roster with the lunches of a plan."""
    away = {60 * hour: int(eat) for hour, eat in zip(HOURS, plan, strict=True)}

    def on_duty(steps: StepFunction) -> dict[str, int]:
        times = sorted({minute for minute, _count in steps} | {*range(BEGINS, ENDS + 1, 60)})
        counts = {time: int(get_step_value(steps, time)) - away.get(time // 60 * 60, 0) for time in times}
        return {show_time(time): max(count, 0) for time, count in counts.items()}

    return {day: on_duty(_steps(counts)) for day, counts in roster.items()}


def _steps(counts: Mapping[str, int]) -> StepFunction:
    """Counts by time of day as steps."""
    return tuple((60 * int(time[:2]) + int(time[3:]), count) for time, count in counts.items())


def _who_eats(option: Option) -> _Eaters:
    """The largest staff group that fits the game; whoever only helps out at lunchtime does not eat."""
    journey, day = option.journey, option.days[0]
    hours = journey.hours_on(day.date)
    if hours is None or not any(opens <= BEGINS and shuts >= ENDS for opens, shuts in hours.spans):
        raise _refused(filled("it is not open from {} to {}", show_time(BEGINS), show_time(ENDS)))
    if list_warm_up_days(journey, day) or journey.arrivals.population is not None:
        raise _refused(filled("customers have to be finished on the day they come"))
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
    found = [_eaters(journey, name, day.date) for name in groups if journey.staff[name].kind == "person"]
    largest = max(found, key=lambda each: (each.people in _EATERS, each.people), default=_Eaters("", 0, {}))
    if largest.people not in _EATERS:
        who = filled("{}: {}", largest.group, largest.people) if largest.group else filled("nobody")
        raise _refused(filled("it takes 3 to 6 people who serve the same line all lunchtime, found {}", who))
    return largest


def _eaters(journey: Journey, group: str, day: date) -> _Eaters:
    counts = journey.count_of(group)
    if counts is None:  # dates of one weekday differ
        counts = {show_time(minute): int(count) for minute, count in journey.roster_on(group, day)}
    is_by_day = any(isinstance(value, dict) for value in counts.values())
    steps = _steps(counts.get(WEEKDAYS[day.weekday()], {}) if is_by_day else counts)
    count = int(min(get_step_value(steps, minute) for minute in range(BEGINS, ENDS)))
    return _Eaters(group, count, counts if is_by_day else {"every day": counts})


def _refused(reason: str) -> Unplayable:
    return Unplayable.at("", filled('"Who eats at noon?" cannot be played there: {}', reason))
