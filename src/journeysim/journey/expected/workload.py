"""Expected arrivals and workload per day, and detection of touchpoints with too few staff."""

from __future__ import annotations

import math
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import pairwise, product, takewhile
from typing import NamedTuple

import numpy as np

from journeysim.journey.calendar.days import OpeningHours, StepFunction, get_step_value
from journeysim.journey.expected.attendance import estimate_attendance
from journeysim.journey.expected.channel_hours import count_out_of_hours_arrivals
from journeysim.journey.expected.enquiries import compute_steps_with_enquiries
from journeysim.journey.expected.own_shifts import (
    MAX_CLOSED_DAYS,
    count_staff_outside_hours,
    find_file_queues,
    list_groups_with_own_shifts,
    sum_over_date,
)
from journeysim.journey.expected.routes import (
    compute_case_steps,
    compute_destination_shares,
)
from journeysim.journey.expected.server_flows import compute_server_flows
from journeysim.journey.schema.demand import BookedArrivals, ListedArrivals, Population
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import RosterFile
from journeysim.journey.schema.touchpoints import LEAVE, Touchpoint
from journeysim.language import join_with_commas, lazy_format
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import MINUTES_PER_DAY, FloatArray, format_end_time, format_time


@dataclass(frozen=True, eq=False)
class ArrivalSource:
    """One source of arriving customers, such as walk-ins, appointments or the queue at opening time."""

    per_hour: tuple[tuple[int, float], ...]  # step function of the arrivals per hour
    at_opening: float  # number of customers who are waiting at opening time, or came out of hours
    mix: FloatArray  # share of each segment and need, shape (segments, needs), summing to 1
    start: str | None = None  # first touchpoint, or None for the start of each need
    is_out_of_hours: bool = False
    is_booked: bool = False

    def count_per_day(self, hours: OpeningHours) -> float:
        """Return the expected number of customers per day from one source, such as walk-ins.

        ``hours`` gives the opening hours of the day.
        """
        edges = {hours.open_min, hours.close_min, *(minute for minute, _ in self.per_hour)}
        breakpoints = sorted(edge for edge in edges if hours.open_min <= edge <= hours.close_min)
        customers = sum(
            get_step_value(self.per_hour, start) * (end - start) / 60 for start, end in pairwise(breakpoints)
        )
        return customers + self.at_opening


@cache_by_identity(maxsize=64)
def find_busiest_day(journey: Journey) -> date:
    """Return the open date with the highest peak arrival rate, or the earliest one in a tie."""

    def compute_peak(day: date) -> tuple[float, float]:
        peak = max((rate for _, rate in journey.per_hour_on(day)), default=0.0)
        return peak, journey.arrivals.factor_on(journey.calendar, day)

    return max(journey.distinct_open_dates, key=compute_peak)


def list_arrival_sources(
    journey: Journey, day: date, similar_dates: Collection[date] = ()
) -> list[ArrivalSource]:
    """Return all sources of arriving customers on a date.

    Parameters
    ----------
    similar_dates : the dates over which to average a file with dates; by default, all dates in the file.
    """
    arrivals, hours = journey.arrivals, journey.hours_on(day)
    sources: list[ArrivalSource] = []
    if hours is None:
        return sources
    if arrivals.recorded is not None:
        sources.append(
            _build_file_source(
                journey, arrivals.recorded, hours, similar_dates, attendance=arrivals.total_scale
            )
        )
    elif journey.has_arrival_rates:
        mix = journey.walk_in_shares_on(day)[:, None] * _build_need_shares(journey)
        sources.append(ArrivalSource(journey.per_hour_on(day), 0, mix))
    if arrivals.population is not None:
        sources.append(_build_population_source(journey, arrivals.population))
    booked = journey.booked_on(day)
    if booked is not None and arrivals.appointments is not None:
        attendance = 1 - arrivals.appointments.missing
        source = _build_file_source(journey, booked, hours, similar_dates, attendance)
        sources.append(replace(source, is_booked=True))
    for queue in journey.queues.values():
        line = queue.start_with
        if line is not None:
            sources.append(ArrivalSource((), line.count, compute_mix_from_shares(journey), line.touchpoint))
    if journey.channels and (count := _count_out_of_hours_before(journey, day)).any():
        sources.append(ArrivalSource((), count.sum(), count / count.sum(), is_out_of_hours=True))
    return sources


def _count_out_of_hours_before(journey: Journey, day: date) -> FloatArray:
    """Return the out-of-hours arrivals of an open date and of the closed days just before it."""
    earlier = (day - timedelta(days=number + 1) for number in range(MAX_CLOSED_DAYS))
    return count_out_of_hours_arrivals(journey, [day, *takewhile(lambda d: not journey.hours_on(d), earlier)])


def _build_population_source(journey: Journey, population: Population) -> ArrivalSource:
    """Estimate the arrival rate from a fixed population of returning customers.

    The time between a customer's arrivals is taken as the time away plus the service time, with no waiting.
    """
    mix, frequency = compute_mix_from_shares(journey), journey.arrivals.total_scale
    away_min = sum(
        share * population.back_after.mean_min(segment)
        for share, segment in zip(mix.sum(axis=1), journey.segments, strict=True)
    )
    service_min = sum(compute_work_by_touchpoint(journey, mix).values())
    return ArrivalSource(
        ((0, population.count * frequency * 60 / (away_min + frequency * service_min)),), 0, mix
    )


def _build_file_source(
    journey: Journey,
    file: ListedArrivals,
    hours: OpeningHours,
    similar_dates: Collection[date],
    attendance: float = 1.0,
) -> ArrivalSource:
    """Compute hourly arrival rates and the customer mix from a data file.

    Only the share ``attendance`` of these customers arrive. See `list_arrival_sources` for ``similar_dates``.
    """
    days = len(file.dates)
    if similar_dates and file.day is not None:
        chosen = np.array([day in similar_dates for day in file.dates], dtype=bool)
        days, rows = int(chosen.sum()), chosen[file.day]
        segment, need = (None if column is None else column[rows] for column in (file.segment, file.need))
        file = BookedArrivals((), None, file.minute[rows], segment, need)
    rates = _compute_hourly_rates(file.minute, max(days, 1), hours)
    return ArrivalSource(
        tuple((minute, rate * attendance) for minute, rate in rates), 0, _compute_file_mix(journey, file)
    )


def compute_mix_from_shares(journey: Journey) -> FloatArray:
    """Return the expected share of customers for each segment and request type in a journey map.

    The result has shape (segments, needs). A missing share counts as 0.
    """
    shares = np.array([segment.share or 0.0 for segment in journey.segments.values()])
    return np.asarray(shares[:, None] * _build_need_shares(journey))


def find_arriving_kinds(journey: Journey) -> set[tuple[str, str]]:
    """Return the combinations of customer segment and request type that can arrive at the branch.

    Both the map's shares and its data files are taken into account. A missing share is assumed to be above 0.
    """
    slots = journey.arrivals.appointments
    booker, booked = (slots.segment, slots.need) if slots is not None and slots.has_slots else (None, None)
    kinds = {
        (segment_name, need_name)
        for segment_name, segment in journey.segments.items()
        for need_name, need in journey.needs.items()
        if (segment.share != 0 or segment_name == booker)
        and (need.share is None or need.share_for(segment_name) > 0 or need_name == booked)
    }
    segments = list(journey.segments)
    needs = list(journey.needs)
    for file in (journey.arrivals.recorded, journey.arrivals.booked):
        if file is not None:
            cells = np.argwhere(_compute_file_mix(journey, file) > 0).tolist()
            kinds |= {(segments[segment], needs[need]) for segment, need in cells}
    return kinds


def compute_daily_steps(journey: Journey, touchpoint: str) -> float:
    """Return the expected number of steps at a touchpoint per calendar day of a typical week."""
    by_class = compute_case_steps(journey)[list(journey.touchpoints).index(touchpoint)]
    per_week = sum(
        source.count_per_day(hours) * float(source.mix.ravel() @ by_class)
        for day, hours in journey.hours_of(journey.calendar.open_weekdays).items()
        for source in list_arrival_sources(journey, day)
    )
    return per_week / 7


def compute_arrival_mix(journey: Journey) -> FloatArray:
    """Return the share of arrivals for each combination of customer segment and request type.

    The result has shape (segments, needs) and sums to 1. The shares are for the busiest day, with an average
    day's arrivals out of hours, and exclude customers who are already waiting at opening time.
    """
    day = find_busiest_day(journey)
    day_sources = [
        source
        for source in list_arrival_sources(journey, day)
        if source.start is None and not source.is_out_of_hours
    ]
    if journey.segment_day_factors:  # one segment's peak day must not set the walk-ins' mix for all days
        day_sources[0] = replace(day_sources[0], mix=compute_mix_from_shares(journey))
    if (weekly := count_out_of_hours_arrivals(journey, journey.calendar.usual_week)).any():
        per_open_day = weekly.sum() / max(len(journey.calendar.open_weekdays), 1)
        day_sources.append(ArrivalSource((), per_open_day, weekly / weekly.sum()))
    hours = journey.hours_on(day)
    per_day = [0.0 if hours is None else source.count_per_day(hours) for source in day_sources]
    if sum(per_day) == 0:
        return day_sources[0].mix if len(day_sources) == 1 else compute_mix_from_shares(journey)
    total = sum(count * source.mix for count, source in zip(per_day, day_sources, strict=True))
    return np.asarray(total / sum(per_day))


def _build_need_shares(journey: Journey) -> FloatArray:
    needs = journey.needs.values()
    return np.array([[need.share_for(segment) for need in needs] for segment in journey.segments])


def _compute_file_mix(journey: Journey, file: ListedArrivals) -> FloatArray:
    """Return the mix of customer segments and request types in a file of arrivals.

    The map's shares are used for missing columns.
    """
    count = len(journey.segments), len(journey.needs)
    rows = len(file.minute)
    if rows == 0:
        return compute_mix_from_shares(journey)
    shares = (
        np.bincount(file.segment, minlength=count[0]) / rows
        if file.segment is not None
        else np.array([segment.share or 0.0 for segment in journey.segments.values()])
    )
    if file.need is None:
        return np.asarray(shares[:, None] * _build_need_shares(journey))
    if file.segment is None:
        return np.asarray(shares[:, None] * np.bincount(file.need, minlength=count[1]) / rows)
    cells = np.bincount(file.segment * count[1] + file.need, minlength=count[0] * count[1])
    return np.asarray(cells.reshape(count) / rows)


def _compute_hourly_rates(
    minute: FloatArray, days: int, hours: OpeningHours
) -> tuple[tuple[int, float], ...]:
    """Return the mean arrival rate in each opening hour, as a step function in arrivals per hour."""
    edges = [*range(hours.open_min, hours.close_min, 60), hours.close_min]
    counts, _ = np.histogram(minute, edges)
    return tuple(
        (start, float(count) / days / ((end - start) / 60))
        for (start, end), count in zip(pairwise(edges), counts, strict=True)
    )


LOAD_TOLERANCE = 1e-9
_MAX_RUSH_MIN = 240
"""An overload that goes on for longer is a lasting one, even if its queue is gone by closing time."""
_RULES_THAT_CHANGE_LOAD = ("last_ticket", "tickets_per_day", "waiting_areas", "no_show_time", "speeds_up")
"""Queue rules whose effect on the workload only a simulation shows. The other rules only reorder the work."""


@dataclass(frozen=True)
class Overload:
    """A set of touchpoints whose combined workload exceeds the capacity of their shared staff."""

    touchpoints: tuple[str, ...]  # the touchpoints that have work, in map order
    load: float  # workload ÷ capacity, above 1; infinite if no staff are on duty
    span: tuple[int, int]  # start and end of the whole day, or of its worst period
    # The dates on which the workload exceeds capacity. ``load`` is for the worst of them.
    days: tuple[date, ...]
    is_whole_day: bool  # whether capacity is exceeded over the whole day, not only in one period
    varies: bool = False  # whether the load is lower on some of these dates
    ignored_rules: tuple[str, ...] = ()  # keys of the map's queue rules that ``load`` does not account for
    # For work without the customer, the staff hours by which the backlog grows in a typical week.
    weekly_growth_hours: float = 0.0
    clears: bool = False  # whether it is only a rush, whose queue the staff work off before closing time

    @property
    def description(self) -> str:
        """A warning text that says when and by how much the workload exceeds staff capacity."""
        if not self.ignored_rules or self.load == math.inf:
            return self._extent
        rules = join_with_commas(self.ignored_rules)
        return lazy_format("{load} (not accounting for {rules})", load=self._extent, rules=rules)

    @property
    def _extent(self) -> str:
        start = format_time(self.span[0])
        end = format_end_time(self.span[1])
        if self.load == math.inf:
            return lazy_format("no staff on duty from {start} to {end}", start=start, end=end)
        load = f"{self.load:.2f}"
        if self.varies:
            load = lazy_format("up to {load}", load=load)
        if self.is_whole_day:
            return lazy_format("{load} times capacity over the whole day", load=load)
        return lazy_format("{load} times capacity from {start} to {end}", load=load, start=start, end=end)


def find_overloads(journey: Journey) -> list[Overload]:
    """Find the service points that have more work than their staff can handle.

    For each type of day, the workload of every queue, line group and set of queues with shared staff is
    compared with the capacity of all staff who can serve it. Nobody is assumed to balk or renege.

    Assumption: a log is averaged over its dates, and appointments over the dates of the same type that have
    any. Machines count in proportion to their long-run uptime, and a server who takes twice as long counts as
    half a server. All work of a case is counted when the case starts, including later contacts, wrap-up and
    any service for which a server is held, but not the wait for that service. Customers who are waiting at
    opening time count towards the whole day, not towards any one period. Files can wait for another day, so
    their work is compared with the capacity of a whole week, less the expected sick leave.

    Each type of day is checked, and escalated cases are omitted. A rush of up to four hours whose queue
    clears by closing time is only read back, and draws no warning.
    """
    log = journey.arrivals.recorded

    @cache_by_identity(maxsize=64, key=lambda source: (source.mix.tobytes(), source.start))
    def list_work(source: ArrivalSource) -> list[tuple[frozenset[str], float]]:
        return _group_work_by_lines(journey, compute_work_by_touchpoint(journey, source.mix, source.start))

    kinds = {
        days: [
            (source, list_work(source))
            for source in list_arrival_sources(journey, days[0], days if log is None else ())
        ]
        for days in _group_equivalent_days(journey)
    }
    overloaded: list[Overload] = []
    # The queues reported so far, by type of day. Their rushes must not hide an overload of shared staff.
    covered = {days: set[str]() for days in kinds}
    rushed = {days: set[str]() for days in kinds}
    covered_files: set[str] = set()
    files = find_file_queues(journey)

    def select_work(queues: frozenset[str]) -> dict[tuple[date, ...], list[tuple[ArrivalSource, float]]]:
        return {
            days: [
                (source, sum(minutes for lines, minutes in by_lines if lines <= queues))
                for source, by_lines in day_sources
            ]
            for days, day_sources in kinds.items()
        }

    def iter_new_overloads(lines: frozenset[str]) -> Iterator[Overload]:
        for days, work in select_work(lines).items():
            if lines <= covered[days] or (overload := _compute_overload(journey, lines, work, days)) is None:
                continue
            if not (overload.clears and lines <= rushed[days] | covered[days]):
                yield overload
            (rushed if overload.clears else covered)[days].update(lines)

    for queues in _iter_queue_sets(journey):
        overloaded += _merge_alike_overloads(list(iter_new_overloads(queues - files)))
        if (queues & files) - covered_files and (
            weekly := _compute_weekly_overload(journey, queues, select_work(queues))
        ):
            overloaded.append(weekly)
            covered_files |= queues & files
    return overloaded


def _compute_weekly_overload(
    journey: Journey,
    queues: frozenset[str],
    work: Mapping[tuple[date, ...], Sequence[tuple[ArrivalSource, float]]],
) -> Overload | None:
    """Return how far a week's work in queues that include files exceeds staff capacity, if it does."""
    groups = journey.groups_serving(queues)
    own = list_groups_with_own_shifts(journey)
    demand, rostered = 0.0, dict.fromkeys(groups, 0.0)
    for group, day in product(filter(own.__contains__, groups), journey.calendar.usual_week):
        rostered[group] += (
            sum_over_date(count_staff_outside_hours(journey, group, day)) / journey.staff[group].time_factor
        )
    for day, hours in journey.hours_of(journey.calendar.usual_week).items():
        similar = max(work, key=lambda days: (day in days, sum(d.weekday() == day.weekday() for d in days)))
        demand += sum(source.count_per_day(hours) * minutes for source, minutes in work[similar])
        for group in groups:
            roster = _compute_mean_roster(journey, group, day)
            spans = ((hours.open_min, hours.close_min),) if group in own else hours.spans
            rostered[group] += sum(
                get_step_value(roster, minute) for span in spans for minute in range(*span)
            )
    capacity = sum(minutes * estimate_attendance(journey, group) for group, minutes in rostered.items())
    if not capacity or demand <= capacity * (1 + LOAD_TOLERANCE):
        return None
    points = {name: point for name, point in journey.touchpoints.items() if point.queue in queues}
    names = sorted(points, key=lambda name: not points[name].without_customer)
    return Overload(
        tuple(names),
        demand / capacity,
        (0, MINUTES_PER_DAY),
        journey.open_dates,
        is_whole_day=True,
        weekly_growth_hours=(demand - capacity) / 60,
    )


def _merge_alike_overloads(over: list[Overload]) -> list[Overload]:
    """Merge the days on which the same touchpoints have the same kind of overload at the same time.

    The gravest come first: whole-day overloads, then other lasting ones, then rushes.
    """
    # Unstaffed queues are reported separately and must not hide a finite overload on other days.
    over = [overload for overload in over if overload.load < math.inf] or over
    alike: dict[Hashable, list[Overload]] = {}
    for overload in sorted(over, key=lambda each: (not each.is_whole_day, each.clears, -each.load)):
        period = None if overload.is_whole_day else overload.span
        alike.setdefault((overload.clears, period), []).append(overload)
    return [_merge_overloads(group) for group in alike.values()]


def _merge_overloads(over: list[Overload]) -> Overload:
    """Return the worst of some overloads, with the dates of all of them."""
    worst = max(over, key=lambda overload: overload.load)
    varies = any(f"{overload.load:.2f}" != f"{worst.load:.2f}" for overload in over)
    return replace(
        worst, days=tuple(sorted(day for overload in over for day in overload.days)), varies=varies
    )


@cache_by_identity(maxsize=64)
def _group_equivalent_days(journey: Journey) -> Sequence[tuple[date, ...]]:
    """Group the dates on which a branch has the same opening hours, arrivals and staffing.

    Dates with appointments are kept apart from dates without them.
    """
    if journey.arrivals.recorded is not None:
        return [(find_busiest_day(journey),)]
    booked = () if journey.arrivals.booked is None else journey.arrivals.booked.dates
    kinds: dict[Hashable, list[date]] = {}
    alike: dict[Hashable, Hashable] = {}
    for day, hours in journey.hours_of(sorted({*journey.open_dates, *booked})).items():
        if (kind := journey.kind_of(day)) not in alike:
            rosters = tuple(_compute_mean_roster(journey, group, day) for group in journey.staff)
            alike[kind] = hours, journey.per_hour_on(day), journey.segment_demand_on(day).shares, rosters
        outside = bool(journey.channels) and _count_out_of_hours_before(journey, day).sum()
        kinds.setdefault((alike[kind], outside, day in booked), []).append(day)
    return [tuple(days) for days in kinds.values()]


def compute_work_by_touchpoint(
    journey: Journey, mix: FloatArray, start: str | None = None
) -> dict[str, float]:
    """Return the mean minutes of staff time that one customer's request takes at each touchpoint.

    All visits of a multi-visit case are included, and so are its status enquiries. ``mix`` and ``start`` are
    as in `ArrivalSource`.
    """
    states = compute_steps_with_enquiries(journey, start)
    shares = mix.ravel()
    kinds = [(segment, need) for segment in journey.segments for need in journey.needs]
    points, flows = journey.touchpoints, compute_server_flows(journey)
    count = len(points)

    def compute_busy_min(touchpoint: Touchpoint, state: int, column: int) -> float:
        """Return the mean minutes of service, wrap-up and any time for which the server is then held."""
        kind = kinds[column]
        minutes = touchpoint.estimate_service_min(*kind)
        if touchpoint.wrap_up is not None:
            minutes += touchpoint.wrap_up.mean_min(*kind)
        awaited = (
            zip(points, flows.waiting[column, state % count], strict=True)
            if flows
            else _iter_awaited_steps(touchpoint, *kind, state >= count)
        )
        for name, times in awaited:
            if times:
                minutes += times * points[name].estimate_service_min(*kind)
        return minutes

    return {
        name: float(
            sum(
                shares[column] * states[state, column] * compute_busy_min(touchpoint, state, column)
                for column in range(len(kinds))
                for state in (row, row + count)
                if shares[column] * states[state, column] > 0
            )
        )
        for row, (name, touchpoint) in enumerate(points.items())
    }


def _iter_awaited_steps(
    touchpoint: Touchpoint, segment: str, need: str, failed: bool
) -> Iterator[tuple[str, float]]:
    """Yield each next step for which the server is held, with its probability."""
    if any(rule.keep_server for rule in touchpoint.get_rules("next")):
        for destination, probability in compute_destination_shares(
            touchpoint, segment, need, failed_before=failed
        ).items():
            if destination.keeps_server and destination.touchpoint != LEAVE:
                yield destination.touchpoint, probability * (1 - touchpoint.failure_rate)


def _group_work_by_lines(journey: Journey, work: dict[str, float]) -> list[tuple[frozenset[str], float]]:
    """Pair each service point's queues with its workload."""
    return [
        (frozenset(journey.lines_of(touchpoint)), work[name])
        for name, touchpoint in journey.touchpoints.items()
        if touchpoint.queue is not None
    ]


def _iter_queue_sets(journey: Journey) -> Iterator[frozenset[str]]:
    """Yield the sets of queues to check for overload.

    Each queue and line group comes first, followed by each set of queues that are connected by shared staff.
    """
    groups = [frozenset(lines) for lines in journey.line_groups().values()]
    singles = [frozenset([name]) for name in journey.queues]
    units = list(dict.fromkeys([*singles, *groups]))
    yield from units
    sharing = merge_overlapping_sets([*units, *(frozenset(group.serves) for group in journey.staff.values())])
    yield from (component for component in sharing if component not in units)


def merge_overlapping_sets(sets: Iterable[frozenset[str]]) -> list[frozenset[str]]:
    """Merge sets that overlap, directly or through other sets, into connected components."""
    components: list[frozenset[str]] = []
    for members in sets:
        touching = [other for other in components if other & members]
        components = [*(other for other in components if not other & members), members.union(*touching)]
    return components


def _compute_overload(
    journey: Journey,
    queues: frozenset[str],
    work: Sequence[tuple[ArrivalSource, float]],
    days: tuple[date, ...],
) -> Overload | None:
    """Return how far the workload of a set of queues exceeds staff capacity, or None if staff suffice.

    The calculation covers one group of equivalent days. ``work`` gives the server minutes per customer for
    each arrival source.
    """
    hours = journey.hours_on(days[0])
    if hours is None:
        return None
    rosters = [_compute_mean_roster(journey, group, days[0]) for group in journey.groups_serving(queues)]
    periods = _split_day(hours, work, rosters)
    all_day = _sum_periods(hours, work, periods)
    worst = all_day if _is_overloaded(all_day) else _find_worst_period(periods)
    if worst is None:
        return None
    names = tuple(
        name
        for name, touchpoint in journey.touchpoints.items()
        if touchpoint.queue is not None and queues.issuperset(journey.lines_of(touchpoint))
    )
    ignored = tuple(key for key in list_queue_rules(journey, queues) if key in _RULES_THAT_CHANGE_LOAD)
    return Overload(
        names,
        _compute_load(worst),
        (worst.start, worst.end),
        days,
        is_whole_day=worst is all_day,
        ignored_rules=ignored,
        clears=worst is not all_day and worst.capacity > 0 and _is_rush(periods),
    )


class _Period(NamedTuple):
    """The workload and capacity in a part of the day, in servers, or in a whole day, in server minutes."""

    start: int
    end: int
    demand: float
    capacity: float


def _split_day(
    hours: OpeningHours, work: Sequence[tuple[ArrivalSource, float]], rosters: Sequence[StepFunction]
) -> list[_Period]:
    """Split the opening hours into periods of constant workload and capacity."""
    changes = {
        minute for steps in (*(source.per_hour for source, _ in work), *rosters) for minute, _ in steps
    }
    edges = changes | {edge for span in hours.spans for edge in span}
    breakpoints = sorted(edge for edge in edges if hours.open_min <= edge <= hours.close_min)
    periods = [
        _Period(
            start,
            end,
            sum(get_step_value(source.per_hour, start) / 60 * minutes for source, minutes in work),
            sum(get_step_value(roster, start) for roster in rosters),
        )
        for start, end in pairwise(breakpoints)
        if hours.includes(start)
    ]
    # Customers cannot join a queue after its last server has left for the day.
    last = max((period.start for period in periods if period.capacity), default=hours.close_min)
    return [period for period in periods if period.start <= last]


def _sum_periods(
    hours: OpeningHours, work: Sequence[tuple[ArrivalSource, float]], periods: Sequence[_Period]
) -> _Period:
    """Return the totals of a day, including the work for customers who are waiting at opening time."""
    demand = sum((period.end - period.start) * period.demand for period in periods)
    demand += sum(source.at_opening * minutes for source, minutes in work)
    capacity = sum((period.end - period.start) * period.capacity for period in periods)
    return _Period(hours.open_min, hours.close_min, demand, capacity)


def _find_worst_period(periods: Sequence[_Period]) -> _Period | None:
    """Return the most overloaded period, if any, preferring those in which somebody is on duty."""
    over = [period for period in periods if _is_overloaded(period)]
    return max([period for period in over if period.capacity] or over, key=_compute_load, default=None)


def _is_rush(periods: Sequence[_Period]) -> bool:
    """Return whether a day's overloads are short, and the spare capacity after them absorbs their work."""
    backlog_min = overloaded_min = 0.0
    for period in periods:
        length_min = period.end - period.start
        backlog_min = max(backlog_min + length_min * (period.demand - period.capacity), 0.0)
        overloaded_min = overloaded_min + length_min if _is_overloaded(period) else 0.0
        if overloaded_min > _MAX_RUSH_MIN:
            return False
    return backlog_min <= LOAD_TOLERANCE


def _is_overloaded(period: _Period) -> bool:
    return _compute_load(period) > 1 + LOAD_TOLERANCE


def _compute_load(period: _Period) -> float:
    """Return the ratio of workload to staff capacity in one period of the day."""
    return period.demand / period.capacity if period.capacity else math.inf if period.demand else 0.0


def _compute_mean_roster(journey: Journey, name: str, day: date) -> StepFunction:
    """Return a staff group's mean service capacity over a day, as a step function.

    The capacity is the number of servers, averaged over comparable dates and adjusted for service speed and
    for machine uptime.
    """
    group = journey.staff[name]
    share = 1 / group.time_factor
    if group.breakdown is not None:
        uptime = group.breakdown.uptime.mean_min()
        repair = group.breakdown.repair.mean_min()
        share *= uptime / (uptime + repair)
    if not isinstance(group.count, RosterFile):
        return tuple((minute, count * share) for minute, count in journey.roster_on(name, day))
    rosters = [
        journey.roster_on(name, similar_day)
        for similar_day in _select_roster_dates(journey, group.count, day)
    ]
    breakpoints = sorted({minute for roster in rosters for minute, _ in roster})
    total = np.zeros(len(breakpoints))
    for roster in rosters:
        counts = np.array([0, *(count for _, count in roster)])
        total += counts[np.searchsorted([minute for minute, _ in roster], breakpoints, side="right")]
    return tuple(zip(breakpoints, (total * share / max(len(rosters), 1)).tolist(), strict=True))


def _select_roster_dates(journey: Journey, roster: RosterFile, day: date) -> list[date]:
    """Choose the dates in a roster file from which to compute average staffing.

    These are the dates of the arrival log if there is one, and otherwise the file's dates on the same
    weekday.
    """
    recorded = journey.arrivals.recorded
    if recorded is not None:
        return list(journey.hours_of(recorded.dates))
    return (roster.table.dates_like(day) if roster.table is not None else []) or [day]


def list_queue_rules(journey: Journey, queues: Collection[str] | None = None) -> tuple[str, ...]:
    """Return the keys of the optional queue rules that a journey map uses, such as ``callback``.

    Parameters
    ----------
    queues : the queues whose rules, and whose staff's rules, are listed. By default, all queues.
    """
    names = list(journey.queues if queues is None else queues)
    lines = [journey.queues[name] for name in names]
    groups = [journey.staff[name] for name in journey.groups_serving(names)]
    thresholds = [threshold for group in groups for threshold in map(group.get_threshold, names) if threshold]
    is_used = {
        "extra_wait": any(any(line.extra_waits_min) for line in lines),
        "last_ticket": any(line.last_ticket is not None for line in lines),
        "tickets_per_day": any(line.tickets_per_day for line in lines),
        "waiting_areas": any(map(journey.find_waiting_area, names)),
        "calls": any(line.call_ratio for line in lines),
        "no_show_time": any(line.no_show_time_min for line in lines),
        "callback": any(line.callback for line in lines),
        "from_wait": any(threshold.from_wait_min for threshold in thresholds),
        "speeds_up": any(group.speeds_up for group in groups),
    }
    return tuple(key for key, used in is_used.items() if used)
