"""Opening hours, arrival rates and rosters for each date, and the open days of a run."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from functools import cached_property, lru_cache
from itertools import groupby, pairwise
from operator import itemgetter
from typing import Any, NamedTuple

import numpy as np

from journeysim.journey.calendar.days import StepFunction, clear_spans, get_step_value, get_value_for_date
from journeysim.journey.checks.closed_hours_pay import compute_closed_hours_min
from journeysim.journey.checks.paid_time import (
    compute_contract_balance_min,
    list_new_closures,
    sum_closed_weeks_min,
    sum_paid_break_min,
)
from journeysim.journey.expected.own_shifts import (
    count_days_to_reopening,
    count_staff_outside_hours,
    list_groups_with_own_shifts,
    sum_over_date,
)
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import StaffMemberId
from journeysim.tables.cell_dates import Span
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import (
    MINUTES_PER_DAY,
    NEVER,
    TICKS_PER_MINUTE,
    BoolArray,
    FloatArray,
    IntArray,
    array_to_ticks,
    to_ticks,
)

TICKS_PER_DAY = to_ticks(MINUTES_PER_DAY)


class CapacityChange(NamedTuple):
    """A change in the number of servers on duty in a staff group.

    Attributes
    ----------
    tick, servers : the time of the change and the new number of servers.
    machine : number of the machine that breaks down or is repaired, or 0. Simultaneous events get one row
        each.
    is_off_roster : whether the group has no more shifts that day.
    """

    tick: int
    servers: int
    machine: int
    is_off_roster: bool


@dataclass(frozen=True)
class ServerSchedule:
    """Number of available servers over one day, as a step function of time."""

    # ticks, counts: equal in length; each count applies from its tick onwards, the first from opening
    ticks: tuple[int, ...]
    counts: tuple[int, ...]
    # by tick, the numbers (from 1) of the rostered machines that are broken; () for a plain roster
    down: tuple[frozenset[int], ...] = ()

    def sum_server_ticks(self, closes: int) -> int:
        """Sum the on-duty time of all staff or machines until closing, in ticks."""
        ends = (*self.ticks[1:], closes)
        return sum(
            count * (end - tick) for tick, count, end in zip(self.ticks, self.counts, ends, strict=True)
        )

    def list_periods(self, closes: int) -> list[tuple[float, float, int]]:
        """Return the start and end, in minutes after midnight, and the count of each period."""
        minutes = [tick / TICKS_PER_MINUTE for tick in (*self.ticks, closes)]
        return list(zip(minutes, minutes[1:], self.counts, strict=False))

    @property
    def rostered(self) -> tuple[int, ...]:
        """Number of staff or machines scheduled in each interval, including broken machines."""
        broken = self.down or (frozenset(),) * len(self.counts)
        return tuple(count + len(down) for count, down in zip(self.counts, broken, strict=True))

    @property
    def is_off_roster(self) -> tuple[bool, ...]:
        """One flag per interval of the schedule, true once the last shift of the day has ended."""
        last = max((index for index, servers in enumerate(self.rostered) if servers), default=-1)
        return tuple(index > last for index in range(len(self.counts)))

    def iter_changes(self, was_down: frozenset[int] = frozenset()) -> Iterator[CapacityChange]:
        """Yield every change in the number of servers on duty, starting at opening time.

        Parameters
        ----------
        was_down : the machines that were broken before the day began.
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
    """Staffing levels over several days of round-the-clock opening."""

    days: tuple[ServerSchedule, ...]

    def iter_changes(self) -> Iterator[CapacityChange]:
        """Yield every change in the number of staff or machines on duty.

        Times are in ticks from the start of the first day. Staff whose shift ends at midnight count as having
        left for the day.
        """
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
class OvernightSchedule(ServerSchedule):
    """One day's servers, followed by the next day's for the customers who are still there at midnight."""

    tomorrow: ServerSchedule = field(kw_only=True)

    def iter_changes(self, was_down: frozenset[int] = frozenset()) -> Iterator[CapacityChange]:  # noqa: ARG002
        """Yield the changes of both days."""
        today = ServerSchedule(self.ticks, self.counts, self.down)
        return MultiDaySchedule((today, self.tomorrow)).iter_changes()


class TicketLimits(NamedTuple):
    """The limits on the tickets that one queue issues on one day.

    Attributes
    ----------
    last_ticket : time of day, in ticks, from which customers without a ticket are turned away, or `NEVER`.
    last_ticket_lead : ticks before closing from which such customers are turned away, or 0.
    tickets_per_day : the daily quota, or `NEVER`.
    """

    last_ticket: int
    last_ticket_lead: int
    tickets_per_day: int


class OutsideRoster(NamedTuple):
    """The shifts that a group works on files outside the opening hours, around one open day.

    An open day pays for its own date and for the closed days that follow it. Its files are worked on from its
    opening until the next, so the work of an early shift counts towards the day before.
    """

    group: int
    # (tick, number on duty) from the day's midnight until the next opening; 0 while the branch is open
    changes: tuple[tuple[int, int], ...]
    days: int  # number of dates that the day pays for
    paid_ticks: int  # including absence

    def list_periods(self) -> list[tuple[int, int, int]]:
        """Return the first tick, the end and the count of each period with staff on duty."""
        return [(start, end, count) for (start, count), (end, _) in pairwise(self.changes) if count]


@dataclass(frozen=True)
class DayPlan:
    """Opening hours, arrival rates and rosters of one date.

    Equivalent dates have equal plans.
    """

    # opens, closes: ticks after midnight
    opens: int
    closes: int
    # start and end of each closure during the day, in ticks after midnight
    pauses: tuple[tuple[int, int], ...]
    serves_after_close: bool  # whether customers still waiting at closing are served or sent home
    # rate_ticks, rates: equal in length; scaled arrivals per hour of all segments from each tick onwards
    rate_ticks: tuple[int, ...]
    rates: tuple[float, ...]
    # by staff group; staff stay on through a pause to serve the customers who are inside
    rosters: tuple[ServerSchedule, ...]
    paid_rosters: tuple[ServerSchedule, ...]  # by staff group, without the extension through pauses
    absent_ticks: tuple[int, ...]  # by staff group, ticks of paid absence
    # by queue, for each calendar day of a continuous period in turn; empty if no queue limits its tickets
    ticket_limits: tuple[TicketLimits, ...] = ()
    outside_rosters: tuple[OutsideRoster, ...] = ()  # of the groups that follow their own shifts
    segment_shares: tuple[float, ...] = ()  # each segment's share of ``rates``; empty for the map's shares
    # by staff group, the time that is paid beyond rosters and absence; empty if there is none
    unrostered_ticks: tuple[int, ...] = ()

    @cached_property
    def rostered_ticks(self) -> tuple[int, ...]:
        """The time in which each staff group can work from this day's opening until the next."""
        ticks = [roster.sum_server_ticks(self.closes) for roster in self.paid_rosters]
        for each in self.outside_rosters:
            ticks[each.group] += sum(
                n * (end - start) for start, end, n in each.list_periods() if start > self.opens
            )
        return tuple(ticks)

    def list_paid_periods(self, index: int) -> list[tuple[float, float, int]]:
        """Return a group's roster as in `ServerSchedule.list_periods`, with any shifts outside the hours."""
        outside = [
            (start / TICKS_PER_MINUTE, min(end, each.days * TICKS_PER_DAY) / TICKS_PER_MINUTE, count)
            for each in self.outside_rosters
            for start, end, count in each.list_periods()
            if each.group == index and start < each.days * TICKS_PER_DAY
        ]
        return sorted(self.paid_rosters[index].list_periods(self.closes) + outside)

    def sum_paid_ticks(self, index: int) -> int:
        """Return a staff group's paid time in ticks, with absence and whole contracts but no overtime."""
        return self._paid_ticks[index]

    @cached_property
    def _paid_ticks(self) -> list[int]:
        parts = zip(self.paid_rosters, self.absent_ticks, strict=True)
        ticks = [roster.sum_server_ticks(self.closes) + absent for roster, absent in parts]
        for each in self.outside_rosters:
            ticks[each.group] += each.paid_ticks
        for group, unrostered in enumerate(self.unrostered_ticks):
            ticks[group] += unrostered
        return ticks

    def is_open(self, tick: IntArray) -> BoolArray:
        """Return whether the branch is open at each of the given times, which are in ticks."""
        is_open: BoolArray = (tick >= self.opens) & (tick < self.closes)
        for shut, opened in self.pauses:
            is_open &= (tick < shut) | (tick >= opened)
        return is_open

    def get_rate(self, tick: IntArray) -> FloatArray:
        """Return the total arrival rate per hour at each given time of day.

        The rate covers all segments, and is 0 before the day's first rate.
        """
        rates = np.concatenate([[0.0], self.rates])
        return np.asarray(rates[np.searchsorted(np.array(self.rate_ticks), tick, side="right")])

    @cached_property
    def cumulative_arrivals(self) -> tuple[IntArray, FloatArray]:
        """The ticks of opening, of each rate change and of closing, and the expected arrivals up to each."""
        inside = [tick for tick in self.rate_ticks if self.opens < tick < self.closes]
        ticks = np.array([self.opens, *inside, self.closes])
        arrivals = self.get_rate(ticks[:-1]) * np.diff(ticks) / to_ticks(60)
        return ticks, np.concatenate([[0.0], np.cumsum(arrivals)])


NO_DAY = DayPlan(0, 0, (), True, (), (), (), (), ())
"""Placeholder day for a `BranchPlan` that is not tied to a date."""


def plan_day(journey: Journey, day: date) -> DayPlan | None:
    """Return the opening hours, arrival rates and rosters of a date, or None if the branch is closed."""
    plans = _get_plan_cache(journey)
    if day not in plans:
        outside = _plan_outside_rosters(journey, day)
        contract_ticks = _list_contract_ticks(journey, day)
        weekday = None if journey.arrivals.recorded is None else day.weekday()  # a log's rates depend on it
        kind = journey.kind_of(day), weekday, outside, list_new_closures(journey, day), contract_ticks
        if kind not in plans:
            plans[kind] = _build_day_plan(journey, day, outside, contract_ticks)
        plans[day] = plans[kind]
    return plans[day]


def plan_days(journey: Journey, days: Iterable[date]) -> list[DayPlan | None]:
    """Return `plan_day` for many dates, which is faster than asking for each."""
    plans = _get_plan_cache(journey)
    return [plans[day] if day in plans else plan_day(journey, day) for day in days]


def _list_contract_ticks(journey: Journey, day: date) -> tuple[int, ...]:
    """Return, by staff group, the time beyond its shifts for which a date pays contracts and salaries."""
    if not (journey.people or journey._salary_basis) or journey.hours_on(day) is None:
        return (0,) * len(journey.staff)
    parts = compute_contract_balance_min, sum_closed_weeks_min, compute_closed_hours_min
    return tuple(to_ticks(sum(part(journey, name, day) for part in parts)) for name in journey.staff)


def _plan_outside_rosters(journey: Journey, day: date) -> tuple[OutsideRoster, ...]:
    groups, cached = _get_outside_cache(journey)
    if groups and day not in cached and journey.hours_on(day):
        cached[day] = tuple(build_outside_roster(journey, group, day) for group in groups)
    return cached.get(day, ())


@cache_by_identity(maxsize=256)
def _get_outside_cache(journey: Journey) -> tuple[tuple[str, ...], dict[Hashable, tuple[OutsideRoster, ...]]]:
    """Return the groups that follow their own shifts, and their rosters by date for all parameter samples."""
    groups = list_groups_with_own_shifts(journey)
    shared = get_calendar_cache(journey.calendar, journey.staff, journey.document) if groups else {}
    return groups, shared


def build_outside_roster(
    journey: Journey,
    group: str,
    day: date,
    get_absentees: Callable[[date], Collection[StaffMemberId]] = lambda _: (),
) -> OutsideRoster:
    """Return the `OutsideRoster` of a group that follows its own shifts, on an open date.

    A Friday under the scenario's ``closed`` does not cancel the group's Saturday shift.
    """
    days = count_days_to_reopening(journey, day) or 1
    dates = [day + timedelta(days=number) for number in range(days + 1)]
    following = journey.hours_on(dates[-1])
    end = to_ticks(days * MINUTES_PER_DAY + (following.open_min if following else 0))
    changes = [
        (tick, int(count))
        for number, date_ in enumerate(dates)
        for minute, count in count_staff_outside_hours(journey, group, date_, ill_on=get_absentees)
        if (tick := to_ticks(number * MINUTES_PER_DAY + minute)) < end
    ]
    paid_min = sum(
        sum_over_date(count_staff_outside_hours(journey, group, date_, with_absent=True))
        for date_ in dates[:-1]
    )
    distinct = [next(run) for _, run in groupby([*changes, (end, 0)], itemgetter(1))]
    return OutsideRoster(list(journey.staff).index(group), tuple(distinct), days, to_ticks(paid_min))


def get_plan_date(journey: Journey, day: OpenDay) -> date:
    """Return the date to use when looking up a simulated day's opening hours and rosters.

    If the day replays a date of an arrival log, that date is returned.
    """
    if day.log_day is None:
        return day.date
    log = journey.arrivals.recorded
    return day.date if log is None else log.dates[day.log_day]


def is_open_overnight(journey: Journey, day: date) -> bool:
    """Return whether the next day opens at the moment this day closes.

    This is equivalent to `Journey.goes_on`, but uses the cached day plans.
    """
    today = plan_day(journey, day)
    tomorrow = plan_day(journey, day + timedelta(days=1))
    return today is not None and tomorrow is not None and today.closes == tomorrow.opens + TICKS_PER_DAY


@cache_by_identity(maxsize=256)
def _get_plan_cache(journey: Journey) -> dict[Hashable, DayPlan | None]:  # noqa: ARG001
    """Return the cache of a journey map's daily opening hours, arrival rates and rosters.

    The cache is keyed by date and by day type.
    """
    return {}


def group_dates_by_plan(journey: Journey, days: Collection[date]) -> tuple[tuple[date, int], ...]:
    """Group the open dates that have the same schedule, and return each group's first date and size."""
    cached = get_calendar_cache(journey.calendar)
    key = tuple(days)
    if key not in cached:
        plans = {day: plan for day in key if (plan := plan_day(journey, day)) is not None}
        first = {id(plan): day for day, plan in reversed(plans.items())}
        cached[key] = tuple(
            (first[plan], number) for plan, number in Counter(map(id, plans.values())).items()
        )
    equivalent: tuple[tuple[date, int], ...] = cached[key]
    return equivalent


@cache_by_identity(maxsize=256)
def get_calendar_cache(*calendars: object) -> dict[Hashable, Any]:  # noqa: ARG001
    """Return a cache of date calculations, shared by all journey maps with the same calendar.

    Maps that differ only in parameter values share their calendar.
    """
    return {}


def _build_day_plan(
    journey: Journey, day: date, outside: tuple[OutsideRoster, ...], contract_ticks: tuple[int, ...]
) -> DayPlan | None:
    hours = journey.hours_on(day)
    if hours is None:
        return None
    groups = journey.staff.values()
    rosters = full_rosters = tuple(group.roster_on(journey.calendar, day, hours) for group in groups)
    if any(group.absent for group in groups):  # an employee on leave is absent from all of their groups
        full_rosters = tuple(
            group.roster_on(journey.calendar, day, hours, with_absent=True) for group in groups
        )
    if closed := list_new_closures(journey, day):
        # Staff who meet customers are not assumed to keep working during hours that an option closes.
        own = {each.group for each in outside}
        rosters, full_rosters = (
            tuple(steps if group in own else clear_spans(steps, closed) for group, steps in enumerate(each))
            for each in (rosters, full_rosters)
        )
    arrivals = journey.arrivals
    rates, shares = tuple(journey.per_hour_on(day)), journey.segment_demand_on(day).shares
    tickets = _list_ticket_limits(journey, day)
    unrostered = tuple(
        ticks + to_ticks(sum_paid_break_min(journey, name, day))
        for name, ticks in zip(journey.staff, contract_ticks, strict=True)
    )
    plan = _intern_day_plan(
        hours.spans,
        hours.at_close == "serve",
        rates,
        shares,
        rosters,
        full_rosters,
        tickets,
        outside,
        unrostered if any(unrostered) else (),
    )
    if arrivals.volume_factor == 0 and arrivals.appointments is None and arrivals.population is None:
        # A branch with no arrivals counts as closed, so its staff are not paid.
        empty_schedule = ServerSchedule((plan.opens,), (0,))
        return replace(
            plan,
            paid_rosters=(empty_schedule,) * len(rosters),
            absent_ticks=(0,) * len(rosters),
            outside_rosters=(),
            unrostered_ticks=(),
        )
    return plan


def _list_ticket_limits(journey: Journey, day: date) -> tuple[TicketLimits, ...]:
    """Return each queue's ticket limits on a date, or nothing if the map sets none."""
    queues, limits = journey.queues.values(), []
    if not any(queue.limits_tickets for queue in queues):
        return ()
    for queue in queues:
        last, lead = queue.get_last_ticket(journey.calendar, day)
        quota = get_value_for_date(queue.tickets_per_day, journey.calendar, day)
        last_tick = NEVER if last is None else to_ticks(last)
        limits.append(TicketLimits(last_tick, to_ticks(lead), NEVER if quota is None else quota))
    return tuple(limits)


@lru_cache(maxsize=4096)
def _intern_day_plan(
    spans: tuple[Span, ...],
    serves_after_close: bool,
    rates: StepFunction,
    segment_shares: tuple[float, ...],
    rosters: tuple[StepFunction, ...],
    full_rosters: tuple[StepFunction, ...],
    ticket_limits: tuple[TicketLimits, ...],
    outside: tuple[OutsideRoster, ...],
    unrostered_ticks: tuple[int, ...],
) -> DayPlan:
    """Build and cache the opening hours, arrival rates and rosters of a day.

    Equivalent dates share one cached object, so that they are batched together.
    """
    opens = to_ticks(spans[0][0])
    closes = to_ticks(spans[-1][1])
    pauses = [(span[1], next_span[0]) for span, next_span in pairwise(spans)]
    own = {each.group for each in outside}
    continuous = [
        roster if group in own else _bridge_roster_gaps(roster, pauses, spans[-1][1])
        for group, roster in enumerate(rosters)
    ]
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
        ticket_limits=ticket_limits,
        outside_rosters=outside,
        segment_shares=segment_shares,
        unrostered_ticks=unrostered_ticks,
    )


def build_roster_with_absences(
    journey: Journey, group: str, day: date, get_absentees: Callable[[date], Collection[StaffMemberId]]
) -> ServerSchedule:
    """Return a group's roster on an open date without the staff who are off sick.

    See `StaffGroup.roster_on`.
    """
    hours = journey.hours_on(day)
    if hours is None:
        raise ValueError(f"the branch is closed on {day}")
    roster = journey.staff[group].roster_on(journey.calendar, day, hours, ill_on=get_absentees)
    opens = to_ticks(hours.open_min)
    closes = to_ticks(hours.close_min)
    if group not in list_groups_with_own_shifts(journey):
        roster = _bridge_roster_gaps(roster, hours.pauses, hours.close_min)
    return _clip_roster(roster, opens, closes)


_CLOSING_GRACE_MIN = 5
"""Assumption: a group's last server stays for the customers inside if closing is at most this many minutes
away.
"""


def _bridge_roster_gaps(steps: StepFunction, pauses: Iterable[Span], closes: int) -> StepFunction:
    """Keep staff on duty through daytime closures and the last minutes before closing."""
    inside = [step for step in steps if step[0] < closes]
    if inside and inside[-1][1] == 0 and inside[-1][0] >= closes - _CLOSING_GRACE_MIN:
        steps = tuple(inside[:-1])
    for shut, opened in pauses:
        others = [step for step in steps if not shut <= step[0] <= opened]
        steps = tuple(sorted([*others, (opened, get_step_value(steps, opened))]))
    return steps


def _clip_roster(steps: Iterable[tuple[int, float]], opens: int, closes: int) -> ServerSchedule:
    """Clip a roster to the opening hours and convert it to a `ServerSchedule`."""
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

    # Days since the first day of the run. This is part of every draw id, so an option with different opening
    # days leaves each date's random numbers unchanged.
    number: int
    date: date  # the calendar date
    # index of the recorded date that this day replays; None if arrivals are generated
    log_day: int | None = None
    kind: str = ""  # day type for which separate results are reported; empty for none
    part: int = 0  # block of the run whose totals are accumulated separately
    is_run_out: bool = False  # whether the day only finishes the cases of a log; see `add_run_out_days`


_MAX_SEARCH_DAYS = 366
_DEFAULT_DAYS, _MIN_OPEN_DAYS = 28, 20
"""Whole weeks contain each weekday equally often, so that the mean day is representative of a week."""


def list_open_days(
    journey: Journey, start_date: date, days: int | None = None, closed: Collection[date] = ()
) -> tuple[OpenDay, ...]:
    """Return the open days of one replication.

    Parameters
    ----------
    start_date : the first date of the calendar. Recorded arrivals start on the log's first date instead.
    days : number of open days. None means all dates of the log or, for generated arrivals, at least 4 whole
        weeks with at least 20 open days.
    closed : dates on which the branch is closed.

    Returns
    -------
    The days in date order. There are fewer than ``days`` if the log runs out or the branch never opens.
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
        day = start_date + timedelta(days=number)
        if day not in closed and is_open(journey, day):
            opened.append(OpenDay(number, day))
            since_open = 0
        number += 1
        since_open += 1
    return tuple(opened)


def list_ordinary_days(journey: Journey, days: int | None) -> tuple[OpenDay, ...]:
    """Return open days that represent a map without a scenario, leaving out those that it lists by date.

    A map that replays a log has its recorded days.
    """
    calendar = journey.calendar
    start = calendar.example_week[0]
    if journey.arrivals.recorded is not None or any(map(calendar.is_dated, calendar.example_week)):
        return list_open_days(journey, start, days)
    year = (start + timedelta(days=number) for number in range(_MAX_SEARCH_DAYS))
    return list_open_days(journey, start, days, set(filter(calendar.is_dated, year)))


def is_open(journey: Journey, day: date) -> bool:
    """Return whether the branch is open on a date."""
    return journey.hours_on(day) is not None


def count_prior_open_ticks(journey: Journey, day: OpenDay) -> int:
    """Sum the opening time from the start of the run to a given day, in ticks.

    The result is negative for days before the run.
    """
    years_before = max(-(day.number // _MAX_SEARCH_DAYS), 0)
    index = years_before * _MAX_SEARCH_DAYS
    start = day.date - timedelta(days=day.number + index)
    years = years_before + 1 + max(day.number, 0) // _MAX_SEARCH_DAYS
    opened = _accumulate_open_ticks(journey, start, years)
    return int(opened[index + day.number] - opened[index])


@cache_by_identity(maxsize=64, by_value=["first", "years"])
def _accumulate_open_ticks(journey: Journey, first: date, years: int) -> IntArray:
    dates = (first + timedelta(days=number) for number in range(years * _MAX_SEARCH_DAYS))
    hours = [journey.hours_on(day) for day in dates]
    opened = [0 if day is None else to_ticks(day.close_min) - to_ticks(day.open_min) for day in hours]
    return np.cumsum([0, *opened])


def compute_daily_staff_cost(journey: Journey, day: date) -> dict[str, float]:
    """Return each staff group's cost on a date, including paid absence but excluding overtime.

    The result is empty if the branch is closed: shifts on closed days count towards the preceding open day.
    """
    plan = plan_day(journey, day)
    if plan is None:
        return {}
    return {
        name: group.cost_per_hour * plan.sum_paid_ticks(index) / (60 * TICKS_PER_MINUTE)
        for index, (name, group) in enumerate(journey.staff.items())
    }


def compute_weekly_paid_hours(journey: Journey, dates: Iterable[date]) -> dict[str, float]:
    """Return each staff group's paid hours per week, including absence but excluding overtime.

    Each weekday counts once, as the mean of its open dates, however often it occurs in ``dates``.
    """
    by_weekday: dict[int, list[tuple[date, DayPlan]]] = {}
    for day in dates:
        if plan := plan_day(journey, day):
            by_weekday.setdefault(day.weekday(), []).append((day, plan))
    hours = dict.fromkeys(journey.staff, 0.0)
    for plans in by_weekday.values():
        for index, name in enumerate(journey.staff):
            ticks = sum(plan.sum_paid_ticks(index) for _, plan in plans)
            of_closed_weeks = sum(to_ticks(sum_closed_weeks_min(journey, name, day)) for day, _ in plans)
            hours[name] += max(ticks - of_closed_weeks, 0) / len(plans) / to_ticks(60)
    # A contract's daily shares are rounded to ticks, which must not show in its weekly hours.
    is_spread = {name: group.people or group.cost_per_year for name, group in journey.staff.items()}
    return {name: round(n, 4) if is_spread[name] else n for name, n in hours.items()}


def compute_expected_arrivals(journey: Journey, day: date, within: IntArray | None = None) -> float:
    """Return the expected number of walk-in arrivals on a date.

    For recorded arrivals, this is the mean over the log's dates with the same weekday.

    Parameters
    ----------
    within : shape (intervals, 2), ascending start and end ticks of the intervals to count; None for the whole
        day.
    """
    plan, log = plan_day(journey, day), journey.arrivals.recorded
    if plan is None:
        return 0.0
    if within is None and log is None:
        return float(plan.cumulative_arrivals[1][-1])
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
