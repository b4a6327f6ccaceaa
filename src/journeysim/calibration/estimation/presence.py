"""Inference of the number of staff on duty from the services in progress, since logs do not record it."""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date

import numpy as np
import polars as pl
from scipy.ndimage import grey_closing, grey_opening, maximum_filter1d
from scipy.special import expit

from journeysim.calibration.estimation.likelihoods import MIN_SAMPLE_SIZE
from journeysim.calibration.estimation.log_times import find_resolution_s
from journeysim.journey.expected.workload import merge_overlapping_sets
from journeysim.tables.cell_dates import Span
from journeysim.utils.units import BoolArray, FloatArray, IntArray

DAY_S = 86_400
STEP_S = 300
"""Time step of a dated roster. Finer steps add little, and half hours blur when staff came and went."""
HALF_HOUR_S = 1800
BRIEF_GAP_S = 30
"""Longest gap between services that always counts as busy time, for wrap-up and the walk to the counter."""
MAX_IDLE_GAP_S = 900
"""Assumption: a server who serves again within this time stayed on duty, unless a customer was waiting."""
EVIDENCE_WINDOW_S = 3600
"""Assumption: the headcount seen while a customer waits is informative for 1 hour before and after."""

_CELL_S = 10
_FAR_CELL = 10**9
_DAYS_PER_BATCH = 500
_WRAP_UP_SPREADS = 16
"""How far a wrap-up may exceed the median, in distances from the lower quartile to the median.

This covers over 99% of exponential times. The upper quartile is not used because breaks distort it.
"""
_MAX_LASTING_OVERLAP = 0.5
"""Overlaps between services can be due to rounding if less than this share of their time outlasts it."""
_NO_QUEUE_WEIGHT = 0.05
"""Weight of periods without a queue, relative to periods with one, when averaging a typical roster."""
_MEDIAN_TOLERANCE = 0.25
"""The median headcount is used in place of the mean if the two differ by less than this."""
_MAX_HEADCOUNT_ERROR = 0.6
"""Largest error in the headcount, at any one time, before a typical roster changes."""
_MAX_CARRIED_ERROR = 1.5
"""Largest accumulated error, in staff half hours, before a typical roster changes."""


@dataclass(frozen=True)
class Presence:
    """The number of staff on duty by group, date and time step."""

    groups: tuple[str, ...]  # names of the staff groups
    dates: tuple[date, ...]  # in ascending order
    open_s: int  # start of the first time step, in seconds after midnight
    people: FloatArray  # mean headcount in each step of `STEP_S`, shape (groups, dates, steps)
    # Share of each step in which the headcount is certain because a customer was waiting, with the same shape
    # as ``people``. None if it is certain throughout.
    known: FloatArray | None = None
    notes: tuple[str, ...] = ()  # how a roster file was interpreted, and which parts were ignored

    def within(self, hours: Mapping[int, Span]) -> Presence:
        """Return a copy with headcounts held constant outside opening hours.

        Weekdays without opening hours are left unchanged, because a back office may work on earlier cases
        then.
        """
        # Round first. Otherwise, rounding half a person later would make staff come and go all night.
        people, last = round_headcounts(self.people).astype(np.float64), self.people.shape[2]
        for day, of_day in zip(self.dates, people.transpose(1, 0, 2), strict=True):
            if day.weekday() not in hours:
                continue
            opens, closes = ((60 * minute - self.open_s) // STEP_S for minute in hours[day.weekday()])
            of_day[:, :opens] = of_day[:, opens, None]
            of_day[:, closes:] = of_day[:, min(closes, last) - 1, None]
        return replace(self, people=people)

    def table(self, hours: Mapping[int, Span] | None = None) -> pl.DataFrame:
        """Return the staffing on each date as a table with one row per change in headcount.

        The table has the format of a map's dated roster. The columns are ``date``, ``from`` and one per staff
        group. If any of the ``hours`` pass midnight, each day also gets a row at its opening time, because a
        map could read an earlier row as the end of the previous night.
        """
        counts = round_headcounts(self.people)
        changes = np.ones(counts.shape[1:], bool)
        changes[:, 1:] = (np.diff(counts, axis=2) != 0).any(axis=0)
        if hours and any(60 * closes >= DAY_S for _, closes in hours.values()):
            for changes_of_day, on in zip(changes, self.dates, strict=True):
                if on.weekday() in hours:
                    changes_of_day[(60 * hours[on.weekday()][0] - self.open_s) // STEP_S] = True
        day, step = np.nonzero(changes)
        midnight = pl.Series(self.dates, dtype=pl.Date).cast(pl.Datetime("ms")).gather(day)
        moment = midnight + pl.Series(1000 * (self.open_s + step * STEP_S)).cast(pl.Duration("ms"))
        people = {name: counts[number, day, step] for number, name in enumerate(self.groups)}
        return pl.DataFrame({"date": moment.dt.date(), "from": moment.dt.time()} | people)

    def typical(
        self, chosen: Sequence[date] | None = None, lines: Sequence[Collection[str]] | None = None
    ) -> IntArray:
        """Return each staff group's median headcount for every half hour of the day.

        The median is taken over the chosen dates or over all dates. Groups that share queues cover for each
        other from day to day, so separate medians would undercount staff. Their means are rounded jointly
        instead.

        Parameters
        ----------
        lines : the queues that each group serves. If None, no queues are shared.

        Returns
        -------
        Integers, of shape (groups, half hours).
        """
        rows = [chosen is None or day in chosen for day in self.dates]
        of_days = self.people[:, rows]
        counts = np.floor(np.median(_average_over_half_hours(of_days), axis=1) + 0.5).astype(np.int64)
        for pool in merge_overlapping_sets(map(frozenset, lines or ())):
            together = [number for number, own in enumerate(lines or ()) if not pool.isdisjoint(own)]
            if len(together) > 1:
                known = None if self.known is None else self.known[together][:, rows]
                counts[together] = smooth_headcounts(_compute_typical_means(of_days[together], known))
        return counts


def infer_presence(
    tickets: pl.DataFrame, groups: Mapping[str, frozenset[str]], open_s: int, close_s: int
) -> Presence:
    """Infer the number of staff on duty throughout each date of a log.

    While a customer is waiting, the headcount equals the number of services in progress. At other times it is
    the typical headcount for that time, bounded by the headcounts at the previous and next wait. Dips of up
    to `MAX_IDLE_GAP_S` in the number of services are filled, and at least one person is on duty. The
    headcount is therefore never below the number of services in progress. If no customer ever waits, it is
    the peak number of services, because idle staff leave no trace in the log.

    Parameters
    ----------
    tickets : with ``date``, ``arrived``, ``started``, ``wait_s``, ``service_s``, ``server`` and ``line`` (the
        queue in which the customer waited, null if unknown). The optional ``kept_s`` is the time the server
        spent with the customer at another touchpoint, and ``after_s`` is the wrap-up time.
    groups : the queues that each staff group serves. Each day, a server is assigned to the group that best
        matches the queues they served, unless a ``group`` column names it.
    open_s, close_s : opening hours, in seconds after midnight.
    """
    dates = tuple(tickets["date"].unique().sort().to_list())
    steps = -(-(close_s - open_s) // STEP_S)
    if not groups:
        return Presence((), dates, open_s, np.zeros((0, len(dates), steps)))
    if len(dates) > _DAYS_PER_BATCH:
        # Work in batches: each day has thousands of cells, so many years at once would exhaust memory.
        count = -(-len(dates) // _DAYS_PER_BATCH)
        parts = [
            infer_presence(tickets.filter(pl.col("date").is_in(some)), groups, open_s, close_s)
            for some in (dates[len(dates) * n // count : len(dates) * (n + 1) // count] for n in range(count))
        ]
        people, certainty = (
            np.concatenate([getattr(part, name) for part in parts], axis=1) for name in ("people", "known")
        )
        return Presence(tuple(groups), dates, open_s, people, certainty)
    grid = _OccupancyGrid.from_tickets(tickets, groups, open_s, close_s)
    waited = np.stack([grid.waiting[serves_line].any(axis=0) for serves_line in grid.serves_line])
    if (resolution_s := find_resolution_s(tickets)) > BRIEF_GAP_S:
        for busy, own in zip(grid.busy, waited, strict=True):
            np.minimum(busy, _count_certain_servers(busy, own, resolution_s), out=busy)
            own[_flag_rounded_waits(busy, own, resolution_s)] = False
    weekday = np.array([day.weekday() for day in dates])
    people = np.stack(
        [_infer_group_headcount(busy, own, weekday) for busy, own in zip(grid.busy, waited, strict=True)]
    )
    for pool in merge_overlapping_sets(groups.values()):
        of_pool = np.array([not pool.isdisjoint(lines) for lines in groups.values()])
        nobody = (people[of_pool].sum(axis=0) == 0) & ~waited[of_pool].any(axis=0)
        people[of_pool.argmax(), nobody] = 1
    of_steps, busy, certainty = (
        average_over_steps(cells)[:, :, :steps] for cells in (people, grid.busy, waited)
    )
    return Presence(tuple(groups), dates, open_s, _limit_to_servers(of_steps, busy, tickets), certainty)


def _count_certain_servers(busy: IntArray, waited: BoolArray, resolution_s: int) -> int:
    """Return the most services in progress at once, without overlaps that only rounding has caused.

    Those are brief, and exceed the number of services at which customers usually have to wait.
    """
    usual = int(np.bincount(busy[waited]).argmax()) if waited.any() else 0
    lasting = grey_opening(busy, (1, resolution_s // _CELL_S + 1))
    if usual and (lasting > usual).sum() < _MAX_LASTING_OVERLAP * (busy > usual).sum():
        return usual
    return int(busy.max())


def _flag_rounded_waits(busy: IntArray, waited: BoolArray, resolution_s: int) -> BoolArray:
    """Flag the waits beside an idle server that are no longer than the rounding of a log's times."""
    is_brief = fill_dips(np.where(waited, busy, busy.max() + 1), resolution_s) > busy
    on_duty = maximum_filter1d(busy, MAX_IDLE_GAP_S // _CELL_S + 1).clip(1)
    return np.asarray(is_brief & (busy < on_duty))


def _limit_to_servers(people: FloatArray, busy: FloatArray, tickets: pl.DataFrame) -> FloatArray:
    """Remove the idle staff in excess of the servers that a log names.

    Somebody who changes groups from day to day would otherwise count as idle in each of them.
    """
    servers = tickets.filter("served", pl.col("line").is_not_null())["server"]
    named = servers.n_unique()
    # Names are no headcount if they are missing or shared.
    if servers.has_nulls() or np.median(busy.sum(axis=0).max(axis=1)).round(6) > named:
        return people
    idle, excess = people - busy, people.sum(axis=0) - named
    return np.asarray(people - idle * np.clip(excess / np.maximum(idle.sum(axis=0), 1e-9), 0, 1))


def average_over_steps(cells: IntArray | BoolArray) -> FloatArray:
    """Resample a time series to longer intervals by averaging.

    Each interval lasts `STEP_S` seconds. Time is the last axis.
    """
    return np.asarray(cells.reshape(*cells.shape[:-1], -1, STEP_S // _CELL_S).mean(axis=-1))


def _infer_group_headcount(busy: IntArray, waited: BoolArray, weekday: IntArray) -> IntArray:
    """Infer how many members of a staff group were on duty at each time of each day.

    The evidence is the group's services and its customers' waits. The result has shape (days, cells).
    """
    before, after = count_at_nearest_waits(fill_dips(busy, BRIEF_GAP_S), waited)
    fewer = np.fmin(before, after)
    more = np.fmax(before, after)
    between = np.fmax(
        np.fmin(compute_typical_headcount(fewer, weekday, compute_rolling_peak(busy)), more), fewer
    )
    without_queue = np.maximum(fill_dips(busy, MAX_IDLE_GAP_S), between.astype(np.int64))
    return np.where(waited, busy, without_queue)


def count_at_nearest_waits(busy: IntArray, waited: BoolArray) -> tuple[FloatArray, FloatArray]:
    """Estimate the staff on duty from the number busy while customers waited.

    Each time of day gets the counts of the nearest earlier and the nearest later moment with a wait.

    Parameters
    ----------
    busy, waited : number of busy servers and whether a customer was waiting, of shape (days, cells).

    Returns
    -------
    Two arrays of the same shape, with NaN where no wait on that day is within `EVIDENCE_WINDOW_S`.
    """
    cells = np.arange(busy.shape[-1])
    last = np.maximum.accumulate(np.where(waited, cells, -_FAR_CELL), axis=-1)
    following = np.minimum.accumulate(np.where(waited, cells, _FAR_CELL)[:, ::-1], axis=-1)[:, ::-1]

    def count_at(at: IntArray) -> FloatArray:
        there = np.take_along_axis(busy, at.clip(0, cells[-1]), axis=-1)
        return np.where(abs(at - cells) <= EVIDENCE_WINDOW_S // _CELL_S, there, np.nan)

    return count_at(last), count_at(following)


def compute_rolling_peak(busy: IntArray) -> IntArray:
    """Return the rolling maximum of the number of busy employees.

    The maximum is over all days and all times within `EVIDENCE_WINDOW_S`. The result has shape (cells,).
    """
    return np.asarray(
        maximum_filter1d(busy.max(axis=0), 2 * EVIDENCE_WINDOW_S // _CELL_S + 1, mode="constant")
    )


def compute_typical_headcount(known: FloatArray, weekday: IntArray, peak: IntArray) -> FloatArray:
    """Return the median number of staff on duty for each day of the week.

    The fallbacks are the median of all days and then ``peak``.

    Parameters
    ----------
    known : headcounts, of shape (days, cells), with NaN where unknown.
    weekday : shape (days,).
    peak : shape (cells,).

    Returns
    -------
    An array of shape (days, cells) that is constant within each step of `STEP_S`.
    """
    per = STEP_S // _CELL_S
    steps = known[:, per // 2 :: per]
    typical = np.tile(peak[per // 2 :: per].astype(np.float64), (weekday.size, 1))
    for same_days in (np.ones_like(weekday, bool), *(weekday == day for day in np.unique(weekday))):
        own = np.sort(steps[same_days], axis=0)  # NaN sorts last
        count = np.isfinite(own).sum(axis=0, keepdims=True)
        median = np.take_along_axis(own, np.minimum(count // 2, own.shape[0] - 1), axis=0)
        typical[same_days] = np.where(count > 0, median, typical[same_days])
    return np.repeat(typical, per, axis=1)


def fill_dips(busy: IntArray, longest_s: float) -> IntArray:
    """Smooth out short drops in the number of busy servers during each day.

    Drops of up to ``longest_s`` are filled, including those at either end of the day. This is a morphological
    closing: each value becomes the minimum, over all windows of that length that contain it, of the window's
    maximum.
    """
    size = (*(1 for _ in busy.shape[1:]), 2 * math.ceil(longest_s / _CELL_S / 2) + 1)
    return np.asarray(grey_closing(busy, size, mode="constant", cval=float(busy.max(initial=0))))


@dataclass(frozen=True)
class IdleServerWaits:
    """Statistics on the waits of customers who arrived while a server appeared to be idle.

    A server appears idle when fewer services are in progress than shortly before and after.
    """

    share: float  # these customers' share of the total waiting time
    # Their mean wait divided by that of all other customers. It is near 0 if any free server takes the next
    # customer. It is near 1 if waits are not caused by queueing, in which case no roster can change them.
    ratio: float

    @classmethod
    def from_waits(cls, wait_s: FloatArray, found_free: BoolArray, resolution_s: int) -> IdleServerWaits:
        """Compare the waits of customers who found a server idle with the others', ignoring mere rounding."""
        if resolution_s > BRIEF_GAP_S:
            wait_s = np.where(found_free & (wait_s <= resolution_s), 0.0, wait_s)
        count, waited = (np.bincount(found_free, weights, 2) for weights in (None, wait_s))
        means = waited / np.maximum(count, 1)
        return cls(float(waited[1] / max(waited.sum(), 1.0)), float(means[1] / max(means[0], 1.0)))


def measure_idle_server_waits(
    tickets: pl.DataFrame, groups: Mapping[str, frozenset[str]], open_s: int, close_s: int
) -> IdleServerWaits:
    """Measure how much customers wait while a server is idle.

    See `infer_presence` for the parameters.
    """
    grid = _OccupancyGrid.from_tickets(tickets, groups, open_s, close_s)
    free = fill_dips(grid.busy, BRIEF_GAP_S) < fill_dips(grid.busy, MAX_IDLE_GAP_S)
    lines = sorted(frozenset().union(*groups.values()))
    arrivals = tickets.filter(pl.col("wait_s").is_not_null(), pl.col("line").is_in(lines)).select(
        "wait_s",
        day=encode_as_index("date", tickets["date"].unique().sort().to_list()),
        line=encode_as_index("line", lines),
        # Use the previous cell, because a customer who finds an idle server makes that server busy at once.
        cell=((_to_second_of_day("arrived") - open_s) // _CELL_S - 1)
        .clip(0, free.shape[2] - 1)
        .cast(pl.Int64),
    )
    wait, day, line, cell = (arrivals[name].to_numpy() for name in ("wait_s", "day", "line", "cell"))
    found_free = np.stack([free[serves_line].any(axis=0) for serves_line in grid.serves_line.T])[
        line, day, cell
    ]
    return IdleServerWaits.from_waits(wait, found_free, find_resolution_s(tickets))


@dataclass(frozen=True)
class _OccupancyGrid:
    """The number of customers in service and waiting at each time step of each day.

    A time step lasts `_CELL_S` seconds.
    """

    serves_line: BoolArray  # which queues each group serves, shape (groups, lines)
    busy: IntArray  # services in progress, shape (groups, days, cells)
    waiting: IntArray  # customers in a wait longer than `BRIEF_GAP_S`, shape (lines, days, cells)

    @classmethod
    def from_tickets(
        cls, tickets: pl.DataFrame, groups: Mapping[str, frozenset[str]], open_s: int, close_s: int
    ) -> _OccupancyGrid:
        lines = sorted(frozenset().union(*groups.values()))
        serves_line = np.array([[line in own for line in lines] for own in groups.values()])
        known = tickets.filter(pl.col("line").is_in(lines)).with_columns(
            day=encode_as_index("date", tickets["date"].unique().sort().to_list()),
            line_number=encode_as_index("line", lines),
            # Treat each service without a recorded server as having a server of its own.
            server=pl.coalesce("server", pl.format("row {}", pl.int_range(pl.len()))),
        )
        served = _add_busy_times(known.filter("served", pl.col("started").is_not_null()))
        shifts = _add_group_numbers(served, ("date", "server"), groups)
        if "group" in served.columns:
            recorded_group = encode_as_index("group", list(groups))
            shifts = shifts.with_columns(group_number=pl.coalesce(recorded_group, "group_number"))
        waited = known.filter(pl.col("wait_s") > BRIEF_GAP_S)

        def count_intervals(
            rows: pl.DataFrame, what: str, since: str, length: pl.Expr, kinds: int
        ) -> IntArray:
            begin = _to_second_of_day(since)
            columns = rows.select(what, "day", begin=begin, end=begin + length).to_numpy().T
            return count_covering_intervals(columns, (kinds, tickets["date"].n_unique()), open_s, close_s)

        busy = count_intervals(shifts, "group_number", "started", pl.col("busy_s"), len(groups))
        return cls(
            serves_line, busy, count_intervals(waited, "line_number", "arrived", pl.col("wait_s"), len(lines))
        )


def count_covering_intervals(
    intervals: FloatArray, shape: tuple[int, int], open_s: int, close_s: int
) -> IntArray:
    """Count how many of the given time intervals cover each moment of the opening hours.

    Parameters
    ----------
    intervals : shape (4, intervals). The rows are the index of the kind, the index of the day, and the start
        and end in seconds after midnight.
    shape : the number of kinds and of days.

    Returns
    -------
    An array of shape (kinds, days, cells). The cells span a whole number of half hours.
    """
    cells = -(-(close_s - open_s) // HALF_HOUR_S) * (HALF_HOUR_S // _CELL_S)
    kind, day = intervals[:2].astype(np.int64)
    change = np.zeros(shape[0] * shape[1] * (cells + 1), np.int64)
    for edge, sign in zip(intervals[2:], (1, -1), strict=True):
        cell = np.clip((edge - open_s) / _CELL_S, 0, cells).astype(np.int64)
        change += sign * np.bincount((kind * shape[1] + day) * (cells + 1) + cell, minlength=change.size)
    return np.asarray(np.cumsum(change.reshape(*shape, cells + 1), axis=2)[:, :, :cells])


def _add_busy_times(services: pl.DataFrame) -> pl.DataFrame:
    """Add ``busy_s``, the time for which each service occupied its server, including wrap-up.

    A service of unknown length lasts until the server's next service, or otherwise for the mean time of its
    need. Wrap-up is the recorded time or else is inferred by `add_wrap_up_limits`. It counts as busy time
    because a map models wrap-up separately from staffing.
    """
    between_starts_s = (pl.col("started").shift(-1) - pl.col("started")).dt.total_milliseconds() / 1000
    # As expressions, these windows would be computed again at each use.
    windows = services.select(
        next_s=between_starts_s.over("date", "server", order_by="started"),
        next_wait_s=pl.col("wait_s").shift(-1).over("date", "server", order_by="started"),
        mean_s=pl.col("service_s").mean().over("need"),
    )
    next_s = pl.lit(windows["next_s"])
    mean_s = pl.lit(windows["mean_s"])
    until_next = pl.when(next_s <= mean_s + MAX_IDLE_GAP_S).then(next_s).otherwise(mean_s)
    kept_s = pl.col("kept_s") if "kept_s" in services.columns else 0.0
    served_s = pl.coalesce("service_s", until_next, 0.0) + kept_s
    gaps = add_wrap_up_limits(services.with_columns(windows["next_wait_s"], gap_s=next_s - served_s))
    gap_s = pl.col("gap_s").clip(0)
    after_s = pl.col("after_s") if "after_s" in services.columns else pl.lit(None, pl.Float64)
    longest_s = pl.when(after_s > 0).then(BRIEF_GAP_S).otherwise("longest_wrap_up_s")
    expected_s = pl.when(after_s > 0).then(after_s).otherwise("usual_wrap_up_s")
    wrap_up_s = pl.when(gap_s <= longest_s).then(gap_s).otherwise(pl.min_horizontal(expected_s, gap_s))
    return gaps.with_columns(busy_s=served_s + wrap_up_s)


def add_wrap_up_limits(services: pl.DataFrame) -> pl.DataFrame:
    """Add ``longest_wrap_up_s``, beyond which a gap is a break or idle time, and ``usual_wrap_up_s``.

    Wrap-up follows most services even while the next customer waits, whereas breaks follow few. It is judged
    for each touchpoint, and for each need with enough such gaps. The values are `BRIEF_GAP_S` and 0 unless
    the log shows a longer wrap-up.

    Parameters
    ----------
    services : with ``gap_s`` (time to the server's next service) and ``next_wait_s`` (that customer's wait).
    """
    gap_s = pl.col("gap_s")
    next_wait_s = pl.col("next_wait_s")
    awaited_s = gap_s.filter(gap_s >= 0, next_wait_s > gap_s)
    median_s = awaited_s.median()
    tail_s = median_s + _WRAP_UP_SPREADS * (median_s - awaited_s.quantile(0.25))
    longest_s = pl.max_horizontal(2 * median_s, tail_s.clip(upper_bound=MAX_IDLE_GAP_S))
    # If customers also wait for a server who has long been free, wrap-up is not what delays them.
    idle_wait_s = next_wait_s.filter(gap_s - next_wait_s > 2 * median_s, gap_s < longest_s + MAX_IDLE_GAP_S)
    is_other_delay = (idle_wait_s.count() >= MIN_SAMPLE_SIZE) & (idle_wait_s.quantile(0.25) > BRIEF_GAP_S)
    is_wrap_up = median_s.is_between(BRIEF_GAP_S / 3, HALF_HOUR_S) & ~is_other_delay
    limits = {
        "longest_wrap_up_s": pl.when(is_wrap_up).then(longest_s.clip(BRIEF_GAP_S)).otherwise(BRIEF_GAP_S),
        "usual_wrap_up_s": pl.when(is_wrap_up).then(median_s).otherwise(0.0),
    }
    place = "place" if "place" in services.columns else "line"
    services = services.with_columns(longest_wrap_up_s=float(BRIEF_GAP_S), usual_wrap_up_s=0.0)
    for kind in ([place], [place, "need"]):
        found = services.group_by(kind).agg(gaps=awaited_s.count(), **limits)
        services = services.update(found.filter(pl.col("gaps") >= MIN_SAMPLE_SIZE), on=kind)
    return services


def _to_second_of_day(column: str) -> pl.Expr:
    """Convert a timestamp column to seconds after midnight on the ticket's date."""
    return (pl.col(column) - pl.col("date").cast(pl.Datetime("us"))).dt.total_milliseconds() / 1000


def encode_as_index(column: str, names: Sequence[object]) -> pl.Expr:
    """Replace each value of a column with its position in a list of names.

    Values that are not in ``names`` become null.
    """
    return pl.col(column).replace_strict(
        list(names), list(range(len(names))), default=None, return_dtype=pl.Int64
    )


def _add_group_numbers(
    services: pl.DataFrame, by: tuple[str, ...], groups: Mapping[str, frozenset[str]]
) -> pl.DataFrame:
    """Add a ``group_number`` column that identifies each server's staff group.

    A server belongs to the group whose queues cover most of that server's services. Ties go to the group with
    the fewest queues. A queue with under 1% of a server's services counts as occasional help rather than a
    duty.

    Parameters
    ----------
    by : the columns that identify the services to be assigned to one group together.
    """
    lines = sorted(frozenset().union(*groups.values()))
    serves_line = np.array([[line in own for line in lines] for own in groups.values()])
    counts = services.group_by(by).agg((pl.col("line") == line).sum().alias(f"line {line}") for line in lines)
    share = counts.drop(by).to_numpy() / np.maximum(counts.drop(by).to_numpy().sum(axis=1, keepdims=True), 1)
    spare = ((share < 0.01) @ serves_line.T) / len(lines)
    nearest = np.argmax(np.round(share @ serves_line.T, 2) - 0.02 * spare, axis=1)
    return services.join(counts.select(by).with_columns(group_number=nearest), on=by, maintain_order="left")


def assign_server_groups(tickets: pl.DataFrame, groups: Mapping[str, frozenset[str]]) -> dict[str, str]:
    """Assign each server to a staff group based on the queues they served; see `infer_presence`."""
    lines = frozenset().union(*groups.values())
    served = tickets.filter(pl.col("served"), pl.col("server").is_not_null(), pl.col("line").is_in(lines))
    names = list(groups)
    of_server = _add_group_numbers(served, ("server",), groups)
    return {
        server: names[number] for server, number in of_server.select("server", "group_number").iter_rows()
    }


def round_headcounts(people: FloatArray) -> IntArray:
    """Round each staff group's headcount to whole people, preserving the total over all groups.

    Each headcount, and the total, becomes one of the two nearest whole numbers. Rounding errors are carried
    to later time steps, and must add up to a whole person before they change the roster.

    Parameters
    ----------
    people : shape (groups, days, steps).
    """
    people = people.round(9)
    counts = np.zeros(people.shape, np.int64)
    carry, previous = np.zeros(people.shape[:-1]), people[..., 0]
    for step in range(people.shape[-1]):
        exact = people[..., step]
        total = _steer_headcount(exact.sum(axis=0).round(6), carry.sum(axis=0), previous.sum(axis=0))
        counts[..., step] = _round_to_total(_steer_headcount(exact, carry, previous), total)
        previous = counts[..., step].astype(np.float64)
        carry += exact - previous
    return counts


def _steer_headcount(exact: FloatArray, carry: FloatArray | float, previous: FloatArray) -> FloatArray:
    """Move a headcount towards the whole number to round it to, favouring the previous one."""
    wanted = exact + carry + np.sign(previous - exact) / 2
    low = np.floor(exact)
    # The logistic curve keeps the order of the groups' claims without reaching the next whole number.
    return np.where(exact > low, low + expit(wanted - low - 0.5), exact)


def _round_to_total(wanted: FloatArray, total: FloatArray | float) -> IntArray:
    """Round the headcounts of staff groups by the largest remainder method.

    The groups (the first axis) add up to the rounded ``total``.
    """
    low = np.maximum(np.floor(wanted), 0)
    more = np.round(total) - low.sum(axis=0)
    rank = np.argsort(np.argsort(low - wanted, axis=0, kind="stable"), axis=0, kind="stable")
    return np.asarray(low + (rank < more), np.int64)


def _average_over_half_hours(people: FloatArray) -> FloatArray:
    """Average a fine-grained time series over each half hour.

    The last axis holds time steps of `STEP_S` seconds.
    """
    per = HALF_HOUR_S // STEP_S
    missing = [(0, 0)] * (people.ndim - 1) + [(0, -people.shape[-1] % per)]
    return np.asarray(np.pad(people, missing, mode="edge").reshape(*people.shape[:-1], -1, per).mean(axis=-1))


def _compute_typical_means(people: FloatArray, known: FloatArray | None) -> FloatArray:
    """Return the typical number of staff on duty in each half hour.

    This is the mean over days, or the median where the two are close, so that an absence on a few days does
    not shorten a shift on all days.

    Parameters
    ----------
    people, known : as in `Presence`.
    """
    weights = np.ones(people.shape) if known is None else _NO_QUEUE_WEIGHT + known
    means = np.average(people, axis=1, weights=weights)
    medians = np.median(people, axis=1)
    return _average_over_half_hours(np.where(np.abs(means - medians) < _MEDIAN_TOLERANCE, medians, means))


def smooth_headcounts(people: FloatArray) -> IntArray:
    """Round average staff counts to whole numbers that change as rarely as possible over time.

    The integers change when the total is off by about one person, or when a smaller error in the total or in
    one group has persisted. They never exceed the peak, rounded up.

    Parameters
    ----------
    people : shape (groups, steps).
    """
    counts = np.zeros(people.shape, np.int64)
    peak = np.ceil(people.sum(axis=0).max().round(6))
    limits = np.ceil(people.max(axis=1)) - 1e-9  # just below, so that rounding up cannot pass them
    now = _round_to_total(people[:, 0], people[:, 0].sum())
    carry = np.zeros(people.shape[0])
    for step, wanted in enumerate(people.T):
        error = carry + wanted - now
        exceeds_tolerance = (
            abs(float((wanted - now).sum())) > _MAX_HEADCOUNT_ERROR
            or abs(float(error.sum())) > _MAX_CARRIED_ERROR
        )
        if exceeds_tolerance or np.abs(error).max() > 2 * _MAX_CARRIED_ERROR:
            owed = np.maximum(wanted + carry, 0)
            owed *= peak / max(owed.sum(), peak, 1)
            now = _round_to_total(np.minimum(owed, limits), owed.sum())
        carry = np.clip(carry + wanted - now, -_MAX_CARRIED_ERROR, _MAX_CARRIED_ERROR)
        counts[:, step] = now
    return counts
