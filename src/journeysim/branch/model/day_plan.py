"""Days of a branch: hours, rates and rosters of a date, and which days of a run are open."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import date, timedelta
from functools import cached_property, lru_cache
from itertools import pairwise
from typing import Any, NamedTuple

import numpy as np

from journeysim.identity_key import Same
from journeysim.journey import Journey, Person, Span, Steps, value_at
from journeysim.units import MINUTES_PER_DAY, BoolArray, FloatArray, IntArray, array_to_ticks, to_ticks

DAY = to_ticks(MINUTES_PER_DAY)


class Change(NamedTuple):
    """A change in the number of servers.

    Attributes
    ----------
    tick, servers : from when on how many there are.
    machine : number of one that breaks down or is up again, or 0; where several do at once, each has a row.
    gone : whether nobody is on the roster any more that day.
    """

    tick: int
    servers: int
    machine: int
    gone: bool


@dataclass(frozen=True)
class Counts:
    """Number of servers over the day: a roster, or what breakdowns leave of it."""

    # ticks, counts: of equal length; each count holds from its tick on, the first from opening
    ticks: tuple[int, ...]
    counts: tuple[int, ...]
    # likewise the numbers, from 1, of machines that would be on duty and are broken; () for a roster
    down: tuple[frozenset[int], ...] = ()

    def total(self, closes: int) -> int:
        """Ticks of all servers together until closing."""
        ends = (*self.ticks[1:], closes)
        return sum(
            count * (end - tick) for tick, count, end in zip(self.ticks, self.counts, ends, strict=True)
        )

    @property
    def rostered(self) -> tuple[int, ...]:
        """The counts with broken machines."""
        broken = self.down or (frozenset(),) * len(self.counts)
        return tuple(count + len(down) for count, down in zip(self.counts, broken, strict=True))

    @property
    def gone(self) -> tuple[bool, ...]:
        """Whether from each tick on nobody is on the roster any more that day."""
        last = max((place for place, servers in enumerate(self.rostered) if servers), default=-1)
        return tuple(place > last for place in range(len(self.counts)))

    def changes(self, was_down: frozenset[int] = frozenset()) -> Iterator[Change]:
        """Yield every change, from the first count on.

        Parameters
        ----------
        was_down : machines that were broken before.
        """
        for place, (tick, count, gone) in enumerate(zip(self.ticks, self.counts, self.gone, strict=True)):
            down = self.down[place] if self.down else was_down
            for machine in sorted(was_down ^ down) or [0]:
                yield Change(tick, count, machine, gone)
            was_down = down


@dataclass(frozen=True)
class CountsInARow:
    """Number of servers over days without a break between them."""

    days: tuple[Counts, ...]

    def changes(self) -> Iterator[Change]:
        """Yield every change in ticks after the first midnight; who goes at midnight has gone for the day."""
        rostered, was_down = 0, frozenset[int]()
        for number, counts in enumerate(self.days):
            goes = rostered > 0 == counts.rostered[0]
            for change in counts.changes(was_down):
                gone = change.gone or (goes and change.tick == counts.ticks[0])
                yield change._replace(tick=change.tick + number * DAY, gone=gone)
            rostered, was_down = counts.rostered[-1], counts.down[-1] if counts.down else was_down


@dataclass(frozen=True)
class DayPlan:
    """Hours, rates and rosters of a date; equal for dates that are alike."""

    # opens, closes: ticks after midnight
    opens: int
    closes: int
    # from when to when the doors are shut in between, in ticks after midnight
    pauses: tuple[tuple[int, int], ...]
    serves_out: bool  # whether people inside at closing are served; else those who wait are sent home
    # rate_ticks, rates: of equal length; arrivals an hour of all segments from each tick on, scaled
    rate_ticks: tuple[int, ...]
    rates: tuple[float, ...]
    # by staff group; between two parts of a day whoever was there stays, for those who are inside
    rosters: tuple[Counts, ...]
    paid: tuple[Counts, ...]  # by staff group, without that time
    absent: tuple[int, ...]  # by staff group, ticks of those who are paid though they are missing

    def paid_ticks(self, place: int) -> int:
        """For how long a staff group, given by its place in the map, is paid: the absent too, no overtime."""
        return self.paid[place].total(self.closes) + self.absent[place]

    def is_open(self, tick: IntArray) -> BoolArray:
        """Whether the doors are open at each tick."""
        is_open: BoolArray = (tick >= self.opens) & (tick < self.closes)
        for shut, opened in self.pauses:
            is_open &= (tick < shut) | (tick >= opened)
        return is_open

    def rate_at(self, tick: IntArray) -> FloatArray:
        """Arrivals an hour of all segments at each tick; 0 before the first rate of the day."""
        rates = np.concatenate([[0.0], self.rates])
        return rates[np.searchsorted(np.array(self.rate_ticks), tick, side="right")]

    @cached_property
    def cumulated_rate(self) -> tuple[IntArray, FloatArray]:
        """Ticks from opening to closing where the rate changes, and the arrivals expected until each."""
        inside = [tick for tick in self.rate_ticks if self.opens < tick < self.closes]
        ticks = np.array([self.opens, *inside, self.closes])
        arrivals = self.rate_at(ticks[:-1]) * np.diff(ticks) / to_ticks(60)
        return ticks, np.concatenate([[0.0], np.cumsum(arrivals)])


NO_DAY = DayPlan(0, 0, (), True, (), (), (), (), ())
"""Stands for the day in a plan that belongs to no date."""


def plan_day(journey: Journey, day: date) -> DayPlan | None:
    """Hours, rates and rosters of a date; None where the branch is closed."""
    plans = _known_plans(Same(journey))
    if day not in plans:
        kind = journey.kind_of(day)
        if kind not in plans:
            plans[kind] = _new_plan(journey, day)
        plans[day] = plans[kind]
    return plans[day]


def goes_on(journey: Journey, day: date) -> bool:
    """What `Journey.goes_on` says, from plans that are known."""
    today, tomorrow = plan_day(journey, day), plan_day(journey, day + timedelta(days=1))
    return today is not None and tomorrow is not None and today.closes == tomorrow.opens + DAY


@lru_cache(maxsize=256)
def _known_plans(key: Same) -> dict[Hashable, DayPlan | None]:  # noqa: ARG001
    """Plans by date and by kind of day: a market asks for the same ones again and again."""
    return {}


def dates_alike(journey: Journey, days: Collection[date]) -> tuple[tuple[date, int], ...]:
    """The first of some dates with each plan, and how many have it; closed ones are left out."""
    known, key = known_of_days(Same(journey.calendar)), tuple(days)
    if key not in known:
        plans = {day: plan for day in key if (plan := plan_day(journey, day)) is not None}
        first = {id(plan): day for day, plan in reversed(plans.items())}
        known[key] = tuple((first[plan], number) for plan, number in Counter(map(id, plans.values())).items())
    alike: tuple[tuple[date, int], ...] = known[key]
    return alike


@lru_cache(maxsize=256)
def known_of_days(calendars: Same) -> dict[Hashable, Any]:  # noqa: ARG001
    """What was worked out of days, for all maps that differ in numbers alone: these share their calendars."""
    return {}


def _new_plan(journey: Journey, day: date) -> DayPlan | None:
    hours = journey.hours_on(day)
    if hours is None:
        return None
    groups = journey.staff.values()
    rosters = complete = tuple(group.roster_on(journey.calendar, day, hours) for group in groups)
    if any(group.absent for group in groups):  # who is on leave in one group is missing in others, too
        complete = tuple(group.roster_on(journey.calendar, day, hours, with_absent=True) for group in groups)
    if journey.has_other_hours:
        # Nobody said that people work on behind doors that an option shuts.
        rosters, complete = (tuple(map(hours.while_open, steps)) for steps in (rosters, complete))
    arrivals = journey.arrivals
    rates = tuple(arrivals.per_hour_on(journey.calendar, day, hours))
    plan = _shared_plan(hours.spans, hours.at_close == "serve", rates, rosters, complete)
    if arrivals.scale == 0 and arrivals.appointments is None and arrivals.population is None:
        # Closed, as by its hours.
        nobody = Counts((plan.opens,), (0,))
        return replace(plan, paid=(nobody,) * len(rosters), absent=(0,) * len(rosters))
    return plan


@lru_cache(maxsize=4096)
def _shared_plan(
    spans: tuple[Span, ...],
    serves_out: bool,
    rates: Steps,
    rosters: tuple[Steps, ...],
    complete: tuple[Steps, ...],
) -> DayPlan:
    """Dates that are alike share one plan, and so are drawn together."""
    opens, closes = to_ticks(spans[0][0]), to_ticks(spans[-1][1])
    pauses = [(span[1], next_span[0]) for span, next_span in pairwise(spans)]
    continuous = [_continuous(roster, pauses, spans[-1][1]) for roster in rosters]
    paid = tuple(_roster_within(roster, opens, closes) for roster in rosters)
    with_absent = (_roster_within(roster, opens, closes) for roster in complete)
    return DayPlan(
        opens=opens,
        closes=closes,
        pauses=tuple((to_ticks(shut), to_ticks(opened)) for shut, opened in pauses),
        serves_out=serves_out,
        rate_ticks=tuple(to_ticks(minute) for minute, _ in rates),
        rates=tuple(rate for _, rate in rates),
        rosters=tuple(_roster_within(roster, opens, closes) for roster in continuous),
        paid=paid,
        absent=tuple(
            everybody.total(closes) - present.total(closes)
            for everybody, present in zip(with_absent, paid, strict=True)
        ),
    )


def roster_without(
    journey: Journey, group: str, day: date, ill_on: Callable[[date], Collection[Person]]
) -> Counts:
    """Servers of a group on duty on an open date while some are ill; see `StaffGroup.roster_on`."""
    hours = journey.hours_on(day)
    if hours is None:
        raise ValueError(f"the branch is closed on {day}")
    roster = journey.staff[group].roster_on(journey.calendar, day, hours, ill_on=ill_on)
    pauses = [(before[1], after[0]) for before, after in pairwise(hours.spans)]
    opens, closes = to_ticks(hours.open_min), to_ticks(hours.close_min)
    return _roster_within(_continuous(roster, pauses, hours.close_min), opens, closes)


_LAST_MIN = 5
"""Assumption: the last of a group to go stays for those inside if closing is at most so many minutes away."""


def _continuous(steps: Steps, pauses: Iterable[Span], closes: int) -> Steps:
    """The roster if nobody came or went between two parts of a day, and nobody left who is still needed."""
    inside = [step for step in steps if step[0] < closes]
    if inside and inside[-1][1] == 0 and inside[-1][0] >= closes - _LAST_MIN:
        steps = tuple(inside[:-1])
    for shut, opened in pauses:
        others = [step for step in steps if not shut <= step[0] <= opened]
        steps = tuple(sorted([*others, (opened, value_at(steps, opened))]))
    return steps


def _roster_within(steps: Iterable[tuple[int, float]], opens: int, closes: int) -> Counts:
    """The roster from opening on: what holds at opening, then each change before closing."""
    at_opening = 0
    ticks, counts = [opens], []
    for minute, count in steps:
        tick = to_ticks(minute)
        if tick <= opens:
            at_opening = int(count)
        elif tick < closes:
            ticks.append(tick)
            counts.append(int(count))
    return Counts(tuple(ticks), (at_opening, *counts))


class OpenDay(NamedTuple):
    """A day on which the branch is open."""

    # days since the first day of the run; the address of the day's luck, so that an option with other
    # opening days leaves the luck of every date as it was
    number: int
    date: date  # the calendar date
    # which date of the recorded arrivals it repeats; None where arrivals are generated
    log_day: int | None = None
    kind: str = ""  # the kind of day that has results of its own; empty for none
    part: int = 0  # of the run, whose sums are kept apart from those of others


_LONGEST_SEARCH_DAYS = 366
_USUAL_DAYS, _FEWEST_OPEN_DAYS = 28, 20
"""Whole weeks have each weekday equally often, so that a mean day is a seventh or a sixth of a week."""


def open_days(
    journey: Journey, first_day: date, days: int | None = None, closed: Collection[date] = ()
) -> tuple[OpenDay, ...]:
    """The open days of one replication.

    Parameters
    ----------
    first_day : where the calendar starts; for recorded arrivals the log's own first date counts instead.
    days : how many open days; None for all dates of the log or, where arrivals are generated, for whole
        weeks: four, and more until 20 days are open.
    closed : dates on which the branch is shut.

    Returns
    -------
    In date order; fewer than ``days`` where a log has no more dates, or where the branch is never open.
    """
    log = journey.arrivals.recorded
    if log is not None:
        recorded = [
            OpenDay((day - log.dates[0]).days, day, position)
            for position, day in enumerate(log.dates)
            if day not in closed and is_open(journey, day)
        ]
        return tuple(recorded[:days])
    opened: list[OpenDay] = []
    number = since_open = 0

    def are_enough() -> bool:
        if days is not None:
            return len(opened) >= days
        return number % 7 == 0 and number >= _USUAL_DAYS and len(opened) >= _FEWEST_OPEN_DAYS

    while not are_enough() and since_open <= _LONGEST_SEARCH_DAYS:
        day = first_day + timedelta(days=number)
        if day not in closed and is_open(journey, day):
            opened.append(OpenDay(number, day))
            since_open = 0
        number += 1
        since_open += 1
    return tuple(opened)


def is_open(journey: Journey, day: date) -> bool:
    """Whether the branch is open on a date."""
    return plan_day(journey, day) is not None


def opened_before(journey: Journey, day: OpenDay) -> int:
    """Ticks of opening time from the first day of the run until a day; below 0 for days before the run."""
    years_before = max(-(day.number // _LONGEST_SEARCH_DAYS), 0)
    place = years_before * _LONGEST_SEARCH_DAYS
    start = day.date - timedelta(days=day.number + place)
    years = years_before + 1 + max(day.number, 0) // _LONGEST_SEARCH_DAYS
    opened = _opened_by_day(Same(journey), start, years)
    return int(opened[place + day.number] - opened[place])


@lru_cache(maxsize=64)
def _opened_by_day(key: Same, first: date, years: int) -> IntArray:
    (journey,) = key.objects
    dates = (first + timedelta(days=number) for number in range(years * _LONGEST_SEARCH_DAYS))
    hours = [journey.hours_on(day) for day in dates]
    opened = [0 if day is None else to_ticks(day.close_min) - to_ticks(day.open_min) for day in hours]
    return np.cumsum([0, *opened])


def pay_on(journey: Journey, day: date) -> dict[str, float]:
    """Cost of each staff group on a date, of the absent too and without overtime; empty if it is closed."""
    plan = plan_day(journey, day)
    if plan is None:
        return {}
    return {
        name: group.cost_per_hour * plan.paid_ticks(place) / to_ticks(60)
        for place, (name, group) in enumerate(journey.staff.items())
    }


def paid_hours_per_week(journey: Journey, dates: Iterable[date]) -> dict[str, float]:
    """Hours for which each staff group is paid in a week: overtime left out, the absent included.

    Each weekday counts once, with the mean of its open dates, however often it is among ``dates``.
    """
    by_weekday: dict[int, list[DayPlan]] = {}
    for day in dates:
        if plan := plan_day(journey, day):
            by_weekday.setdefault(day.weekday(), []).append(plan)
    hours = dict.fromkeys(journey.staff, 0.0)
    for plans in by_weekday.values():
        for place, name in enumerate(journey.staff):
            ticks = sum(plan.paid_ticks(place) for plan in plans)
            hours[name] += ticks / len(plans) / to_ticks(60)
    return hours


def expected_arrivals(journey: Journey, day: date, within: IntArray | None = None) -> float:
    """Arrivals that a map expects on a day: recorded ones as on a mean day of its weekday.

    Parameters
    ----------
    within : shape (parts, 2), from which tick to which they count, ascending; None: all day.
    """
    plan, log = plan_day(journey, day), journey.arrivals.recorded
    if plan is None:
        return 0.0
    ends = np.array([[plan.opens, plan.closes]]) if within is None else within
    if log is None:
        until = np.interp(ends, *plan.cumulated_rate)
    else:
        alike = log.dates_like(day)
        came = array_to_ticks(log.minute[np.isin(log.day, alike)])
        came = np.sort(came[plan.is_open(came)])
        until = np.searchsorted(came, ends) * (journey.arrivals.total_scale / max(len(alike), 1))
    return float(np.maximum(until[:, 1] - until[:, 0], 0.0).sum())
