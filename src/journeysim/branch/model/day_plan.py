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

from journeysim.identity_key import IdentityKey
from journeysim.journey import Journey, Span, StaffMemberId, StepFunction, get_step_value
from journeysim.units import MINUTES_PER_DAY, BoolArray, FloatArray, IntArray, array_to_ticks, to_ticks

TICKS_PER_DAY = to_ticks(MINUTES_PER_DAY)


class CapacityChange(NamedTuple):
    """A change in the number of servers.

    Attributes
    ----------
    tick, servers : from when on how many there are.
    machine : number of one that breaks down or is up again, or 0; where several do at once, each has a row.
    is_off_roster : whether nobody is on the roster any more that day.
    """

    tick: int
    servers: int
    machine: int
    is_off_roster: bool


@dataclass(frozen=True)
class ServerSchedule:
    """Number of servers over the day: a roster, or what breakdowns leave of it."""

    # ticks, counts: of equal length; each count holds from its tick on, the first from opening
    ticks: tuple[int, ...]
    counts: tuple[int, ...]
    # likewise the numbers, from 1, of machines that would be on duty and are broken; () for a roster
    down: tuple[frozenset[int], ...] = ()

    def sum_server_ticks(self, closes: int) -> int:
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
    def is_off_roster(self) -> tuple[bool, ...]:
        """Whether from each tick on nobody is on the roster any more that day."""
        last = max((index for index, servers in enumerate(self.rostered) if servers), default=-1)
        return tuple(index > last for index in range(len(self.counts)))

    def iter_changes(self, was_down: frozenset[int] = frozenset()) -> Iterator[CapacityChange]:
        """Yield every change, from the first count on.

        Parameters
        ----------
        was_down : machines that were broken before.
        """
        for index, (tick, count, is_off_roster) in enumerate(
            zip(self.ticks, self.counts, self.is_off_roster, strict=True)
        ):
            down = self.down[index] if self.down else was_down
            for machine in sorted(was_down ^ down) or [0]:
                yield CapacityChange(tick, count, machine, is_off_roster)
            was_down = down


@dataclass(frozen=True)
class MultiDaySchedule:
    """Number of servers over days without a break between them."""

    days: tuple[ServerSchedule, ...]

    def iter_changes(self) -> Iterator[CapacityChange]:
        """Yield every change in ticks after the first midnight; who goes at midnight has gone for the day."""
        rostered, was_down = 0, frozenset[int]()
        for number, counts in enumerate(self.days):
            leaves_at_midnight = rostered > 0 == counts.rostered[0]
            for change in counts.iter_changes(was_down):
                is_off_roster = change.is_off_roster or (
                    leaves_at_midnight and change.tick == counts.ticks[0]
                )
                yield change._replace(tick=change.tick + number * TICKS_PER_DAY, is_off_roster=is_off_roster)
            rostered, was_down = counts.rostered[-1], counts.down[-1] if counts.down else was_down


@dataclass(frozen=True)
class DayPlan:
    """Hours, rates and rosters of a date; equal for dates that are alike."""

    # opens, closes: ticks after midnight
    opens: int
    closes: int
    # from when to when the doors are shut in between, in ticks after midnight
    pauses: tuple[tuple[int, int], ...]
    serves_after_close: bool  # whether people inside at closing are served; else those who wait are sent home
    # rate_ticks, rates: of equal length; arrivals an hour of all segments from each tick on, scaled
    rate_ticks: tuple[int, ...]
    rates: tuple[float, ...]
    # by staff group; between two parts of a day whoever was there stays, for those who are inside
    rosters: tuple[ServerSchedule, ...]
    paid_rosters: tuple[ServerSchedule, ...]  # by staff group, without that time
    absent_ticks: tuple[int, ...]  # by staff group, ticks of those who are paid though they are missing

    def sum_paid_ticks(self, index: int) -> int:
        """For how long a staff group, given by its place in the map, is paid: the absent too, no overtime."""
        return self.paid_rosters[index].sum_server_ticks(self.closes) + self.absent_ticks[index]

    def is_open(self, tick: IntArray) -> BoolArray:
        """Whether the doors are open at each tick."""
        is_open: BoolArray = (tick >= self.opens) & (tick < self.closes)
        for shut, opened in self.pauses:
            is_open &= (tick < shut) | (tick >= opened)
        return is_open

    def get_rate(self, tick: IntArray) -> FloatArray:
        """Arrivals an hour of all segments at each tick; 0 before the first rate of the day."""
        rates = np.concatenate([[0.0], self.rates])
        return rates[np.searchsorted(np.array(self.rate_ticks), tick, side="right")]

    @cached_property
    def cumulative_arrivals(self) -> tuple[IntArray, FloatArray]:
        """Ticks from opening to closing where the rate changes, and the arrivals expected until each."""
        inside = [tick for tick in self.rate_ticks if self.opens < tick < self.closes]
        ticks = np.array([self.opens, *inside, self.closes])
        arrivals = self.get_rate(ticks[:-1]) * np.diff(ticks) / to_ticks(60)
        return ticks, np.concatenate([[0.0], np.cumsum(arrivals)])


NO_DAY = DayPlan(0, 0, (), True, (), (), (), (), ())
"""Stands for the day in a plan that belongs to no date."""


def plan_day(journey: Journey, day: date) -> DayPlan | None:
    """Hours, rates and rosters of a date; None where the branch is closed."""
    plans = _get_plan_cache(IdentityKey(journey))
    if day not in plans:
        kind = journey.kind_of(day)
        if kind not in plans:
            plans[kind] = _build_day_plan(journey, day)
        plans[day] = plans[kind]
    return plans[day]


def is_open_overnight(journey: Journey, day: date) -> bool:
    """What `Journey.goes_on` says, from plans that are known."""
    today, tomorrow = plan_day(journey, day), plan_day(journey, day + timedelta(days=1))
    return today is not None and tomorrow is not None and today.closes == tomorrow.opens + TICKS_PER_DAY


@lru_cache(maxsize=256)
def _get_plan_cache(key: IdentityKey) -> dict[Hashable, DayPlan | None]:  # noqa: ARG001
    """Plans by date and by kind of day: a market asks for the same ones again and again."""
    return {}


def group_dates_by_plan(journey: Journey, days: Collection[date]) -> tuple[tuple[date, int], ...]:
    """The first of some dates with each plan, and how many have it; closed ones are left out."""
    cached, key = get_calendar_cache(IdentityKey(journey.calendar)), tuple(days)
    if key not in cached:
        plans = {day: plan for day in key if (plan := plan_day(journey, day)) is not None}
        first = {id(plan): day for day, plan in reversed(plans.items())}
        cached[key] = tuple(
            (first[plan], number) for plan, number in Counter(map(id, plans.values())).items()
        )
    equivalent: tuple[tuple[date, int], ...] = cached[key]
    return equivalent


@lru_cache(maxsize=256)
def get_calendar_cache(calendars: IdentityKey) -> dict[Hashable, Any]:  # noqa: ARG001
    """What was worked out of days, for all maps that differ in numbers alone: these share their calendars."""
    return {}


def _build_day_plan(journey: Journey, day: date) -> DayPlan | None:
    hours = journey.hours_on(day)
    if hours is None:
        return None
    groups = journey.staff.values()
    rosters = full_rosters = tuple(group.roster_on(journey.calendar, day, hours) for group in groups)
    if any(group.absent for group in groups):  # who is on leave in one group is missing in others, too
        full_rosters = tuple(
            group.roster_on(journey.calendar, day, hours, with_absent=True) for group in groups
        )
    if journey.has_other_hours:
        # Nobody said that people work on behind doors that an option shuts.
        rosters, full_rosters = (tuple(map(hours.while_open, steps)) for steps in (rosters, full_rosters))
    arrivals = journey.arrivals
    rates = tuple(arrivals.per_hour_on(journey.calendar, day, hours))
    plan = _intern_day_plan(hours.spans, hours.at_close == "serve", rates, rosters, full_rosters)
    if arrivals.scale == 0 and arrivals.appointments is None and arrivals.population is None:
        # Closed, as by its hours.
        empty_schedule = ServerSchedule((plan.opens,), (0,))
        return replace(plan, paid_rosters=(empty_schedule,) * len(rosters), absent_ticks=(0,) * len(rosters))
    return plan


@lru_cache(maxsize=4096)
def _intern_day_plan(
    spans: tuple[Span, ...],
    serves_after_close: bool,
    rates: StepFunction,
    rosters: tuple[StepFunction, ...],
    full_rosters: tuple[StepFunction, ...],
) -> DayPlan:
    """Dates that are alike share one plan, and so are drawn together."""
    opens, closes = to_ticks(spans[0][0]), to_ticks(spans[-1][1])
    pauses = [(span[1], next_span[0]) for span, next_span in pairwise(spans)]
    continuous = [_bridge_roster_gaps(roster, pauses, spans[-1][1]) for roster in rosters]
    paid = tuple(_clip_roster(roster, opens, closes) for roster in rosters)
    with_absent = (_clip_roster(roster, opens, closes) for roster in full_rosters)
    return DayPlan(
        opens=opens,
        closes=closes,
        pauses=tuple((to_ticks(shut), to_ticks(opened)) for shut, opened in pauses),
        serves_after_close=serves_after_close,
        rate_ticks=tuple(to_ticks(minute) for minute, _ in rates),
        rates=tuple(rate for _, rate in rates),
        rosters=tuple(_clip_roster(roster, opens, closes) for roster in continuous),
        paid_rosters=paid,
        absent_ticks=tuple(
            full.sum_server_ticks(closes) - present.sum_server_ticks(closes)
            for full, present in zip(with_absent, paid, strict=True)
        ),
    )


def build_roster_with_absences(
    journey: Journey, group: str, day: date, get_absentees: Callable[[date], Collection[StaffMemberId]]
) -> ServerSchedule:
    """Servers of a group on duty on an open date while some are ill; see `StaffGroup.roster_on`."""
    hours = journey.hours_on(day)
    if hours is None:
        raise ValueError(f"the branch is closed on {day}")
    roster = journey.staff[group].roster_on(journey.calendar, day, hours, ill_on=get_absentees)
    pauses = [(before[1], after[0]) for before, after in pairwise(hours.spans)]
    opens, closes = to_ticks(hours.open_min), to_ticks(hours.close_min)
    return _clip_roster(_bridge_roster_gaps(roster, pauses, hours.close_min), opens, closes)


_CLOSING_GRACE_MIN = 5
"""Assumption: the last of a group to go stays for those inside if closing is at most so many minutes away."""


def _bridge_roster_gaps(steps: StepFunction, pauses: Iterable[Span], closes: int) -> StepFunction:
    """The roster if nobody came or went between two parts of a day, and nobody left who is still needed."""
    inside = [step for step in steps if step[0] < closes]
    if inside and inside[-1][1] == 0 and inside[-1][0] >= closes - _CLOSING_GRACE_MIN:
        steps = tuple(inside[:-1])
    for shut, opened in pauses:
        others = [step for step in steps if not shut <= step[0] <= opened]
        steps = tuple(sorted([*others, (opened, get_step_value(steps, opened))]))
    return steps


def _clip_roster(steps: Iterable[tuple[int, float]], opens: int, closes: int) -> ServerSchedule:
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
    return ServerSchedule(tuple(ticks), (at_opening, *counts))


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


_MAX_SEARCH_DAYS = 366
_DEFAULT_DAYS, _MIN_OPEN_DAYS = 28, 20
"""Whole weeks have each weekday equally often, so that a mean day is a seventh or a sixth of a week."""


def list_open_days(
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

    def has_enough_days() -> bool:
        if days is not None:
            return len(opened) >= days
        return number % 7 == 0 and number >= _DEFAULT_DAYS and len(opened) >= _MIN_OPEN_DAYS

    while not has_enough_days() and since_open <= _MAX_SEARCH_DAYS:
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


def count_prior_open_ticks(journey: Journey, day: OpenDay) -> int:
    """Ticks of opening time from the first day of the run until a day; below 0 for days before the run."""
    years_before = max(-(day.number // _MAX_SEARCH_DAYS), 0)
    index = years_before * _MAX_SEARCH_DAYS
    start = day.date - timedelta(days=day.number + index)
    years = years_before + 1 + max(day.number, 0) // _MAX_SEARCH_DAYS
    opened = _accumulate_open_ticks(IdentityKey(journey), start, years)
    return int(opened[index + day.number] - opened[index])


@lru_cache(maxsize=64)
def _accumulate_open_ticks(key: IdentityKey, first: date, years: int) -> IntArray:
    (journey,) = key.objects
    dates = (first + timedelta(days=number) for number in range(years * _MAX_SEARCH_DAYS))
    hours = [journey.hours_on(day) for day in dates]
    opened = [0 if day is None else to_ticks(day.close_min) - to_ticks(day.open_min) for day in hours]
    return np.cumsum([0, *opened])


def compute_daily_staff_cost(journey: Journey, day: date) -> dict[str, float]:
    """Cost of each staff group on a date, of the absent too and without overtime; empty if it is closed."""
    plan = plan_day(journey, day)
    if plan is None:
        return {}
    return {
        name: group.cost_per_hour * plan.sum_paid_ticks(index) / to_ticks(60)
        for index, (name, group) in enumerate(journey.staff.items())
    }


def compute_weekly_paid_hours(journey: Journey, dates: Iterable[date]) -> dict[str, float]:
    """Hours for which each staff group is paid in a week: overtime left out, the absent included.

    Each weekday counts once, with the mean of its open dates, however often it is among ``dates``.
    """
    by_weekday: dict[int, list[DayPlan]] = {}
    for day in dates:
        if plan := plan_day(journey, day):
            by_weekday.setdefault(day.weekday(), []).append(plan)
    hours = dict.fromkeys(journey.staff, 0.0)
    for plans in by_weekday.values():
        for index, name in enumerate(journey.staff):
            ticks = sum(plan.sum_paid_ticks(index) for plan in plans)
            hours[name] += ticks / len(plans) / to_ticks(60)
    return hours


def compute_expected_arrivals(journey: Journey, day: date, within: IntArray | None = None) -> float:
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
        until = np.interp(ends, *plan.cumulative_arrivals)
    else:
        equivalent = log.dates_like(day)
        arrival_ticks = array_to_ticks(log.minute[np.isin(log.day, equivalent)])
        arrival_ticks = np.sort(arrival_ticks[plan.is_open(arrival_ticks)])
        until = np.searchsorted(arrival_ticks, ends) * (
            journey.arrivals.total_scale / max(len(equivalent), 1)
        )
    return float(np.maximum(until[:, 1] - until[:, 0], 0.0).sum())
