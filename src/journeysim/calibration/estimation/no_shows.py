"""Estimation of the time that staff lose by calling the tickets of customers who have already left.

Some logs record these calls. In other logs, they show only as a pause before the server's next service
whenever the next ticket belongs to a customer who has left.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping

import numpy as np
import polars as pl

from journeysim.calibration.estimation.likelihoods import MIN_SAMPLE_SIZE, IntervalEstimate
from journeysim.calibration.estimation.log_times import compute_seconds_between

_MIN_NO_SHOW_S = 10
"""Shortest time lost per no-show that is worth modelling."""
_MIN_CALLED_SHARE = 0.8
"""Share of the abandoned tickets whose call must be in the log for the recorded calls to be used."""
_BREAK_FACTOR, _BREAK_MARGIN_S = 3, 60
"""A pause after a no-show is a break if it exceeds this multiple of the typical time, plus this margin."""
_MEDIAN_ERROR_FACTOR = math.sqrt(math.pi / 2) / 1.349
"""Standard error of a median, times the root of the sample size, per unit of interquartile range."""
_OPTIONAL_COLUMNS = {"called": pl.Datetime("us"), "no_show_s": pl.Float64(), "group": pl.String()}


def add_call_times(steps: pl.DataFrame) -> pl.DataFrame:
    """Add a ``call`` column with the time at which staff called each ticket number.

    The time is the recorded one, whether or not the customer came.
    """
    steps = steps.with_columns(
        pl.lit(None, kind).alias(name)
        for name, kind in _OPTIONAL_COLUMNS.items()
        if name not in steps.columns
    )
    # A ticket that was never called has an estimated call time, but neither a server nor a duration.
    is_recorded = pl.col("server").is_not_null() | pl.col("no_show_s").is_not_null()
    return steps.with_columns(call=pl.when("served").then("started").when(is_recorded).then("called"))


def _add_next_calls(steps: pl.DataFrame) -> pl.DataFrame:
    """Add columns to a log that describe each employee's next customer.

    The columns hold the times at which that customer was called and arrived.
    """
    is_known = pl.col("server").is_not_null() & pl.col("call").is_not_null()
    following = (
        pl.col("call", "arrived").shift(-1).over("date", "server", is_known, order_by=["call", "served"])
    )
    return add_call_times(steps).with_columns(pl.when(is_known).then(following).name.prefix("next_"))


def _has_recorded_calls(tickets: pl.DataFrame) -> bool:
    """Return whether nearly all tickets of unserved customers have a call time."""
    calls = tickets.filter(~pl.col("served"))["call"]
    return calls.count() >= _MIN_CALLED_SHARE * calls.len()


def detect_no_show_times(steps: pl.DataFrame) -> dict[str, IntervalEstimate]:
    """Estimate how many seconds staff lose by calling a customer who has already left.

    There is one estimate for each queue that shows such a loss.

    Parameters
    ----------
    steps : see `to_steps`.
    """
    if (~steps["served"]).sum() < MIN_SAMPLE_SIZE:
        return {}
    times = {}
    for (line,), tickets in _add_next_calls(steps).drop_nulls("line").group_by("line", maintain_order=True):
        lost = _measure_recorded_calls(tickets) if _has_recorded_calls(tickets) else _measure_pauses(tickets)
        if lost is not None and lost.value >= _MIN_NO_SHOW_S:
            times[str(line)] = lost
    return times


def _measure_recorded_calls(tickets: pl.DataFrame) -> IntervalEstimate | None:
    """Estimate the time lost announcing a ticket whose holder has left.

    The best evidence is the time until the server called the next waiting customer, because a ticket can be
    closed at once or left open. Without enough such evidence, the recorded durations are used.
    """
    calls = tickets.filter(~pl.col("served"))
    followed = calls.filter(pl.col("next_arrived") <= pl.col("call"))
    lost = followed.select(compute_seconds_between("call", "next_call")).to_series().to_numpy()
    if lost.size < MIN_SAMPLE_SIZE:
        lost = calls["no_show_s"].drop_nulls().to_numpy()
    if lost.size < MIN_SAMPLE_SIZE:
        return None
    lost = lost[(lost >= 0) & (lost <= _BREAK_FACTOR * abs(np.median(lost)) + _BREAK_MARGIN_S)]
    if lost.size < 2:
        return None
    return IntervalEstimate.about(
        float(lost.mean()), float(lost.std(ddof=1)) / math.sqrt(lost.size), lost.size
    )


def _measure_pauses(tickets: pl.DataFrame) -> IntervalEstimate | None:
    """Estimate the time that staff lose calling an absent customer, from the pauses between services.

    This method is for logs that do not record such calls, and requires the server's name.

    After a waiting customer has been called, the next ticket goes to the next server who finishes. That
    server's pause is compared between tickets whose holder had left and tickets whose holder came. The pauses
    for no-shows must be alike, because breaks of any length also make customers leave.
    """
    ahead = {
        f"{name}_{step}": pl.col(name).shift(-step).over("date")
        for name, step in (("served", 1), ("served", 2), ("arrived", 1), ("left", 1), ("called", 1))
    }
    calls = tickets.sort("arrived", maintain_order=True).with_columns(**ahead)
    calls = calls.filter("served", "served_2", pl.col("wait_s") > 0).select("date", "started", *ahead)
    ends = tickets.filter("served").drop_nulls(["ended", "next_call"])
    ends = ends.select(
        "ended", "next_arrived", end_date="date", pause_s=compute_seconds_between("ended", "next_call")
    )
    turns = (
        calls.drop_nulls("started")
        .sort("started")
        .join_asof(
            ends.sort("ended"),
            left_on="started",
            right_on="ended",
            strategy="forward",
            allow_exact_matches=False,
        )
        .filter(
            pl.col("date") == pl.col("end_date"),
            pl.max_horizontal("arrived_1", "next_arrived") <= pl.col("ended"),
            pl.col("pause_s") >= 0,
        )
    )
    had_left = ~pl.col("served_1") & (
        pl.col("called_1").is_not_null() | (pl.col("left_1") <= pl.col("ended"))
    )
    for_no_shows, for_others = (turns.filter(rows)["pause_s"].to_numpy() for rows in (had_left, "served_1"))
    if min(for_no_shows.size, for_others.size) < MIN_SAMPLE_SIZE:
        return None
    usual, upper_quartile = np.quantile(for_others, [0.5, 0.75])
    extra = for_no_shows - usual
    low, lost, high = np.quantile(extra, [0.25, 0.5, 0.75]).tolist()
    if upper_quartile - usual >= lost / 2 or np.mean(np.abs(extra - lost) <= lost / 2) <= 0.5:
        return None
    return IntervalEstimate.about(
        lost, _MEDIAN_ERROR_FACTOR * (high - low) / math.sqrt(extra.size), extra.size
    )


def bound_no_show_waits(waited: pl.DataFrame, lines: Collection[str]) -> pl.DataFrame:
    """Set an upper bound on the wait of customers who left unnoticed.

    The bound is the time from arrival until the customer was called, which is what a log records. The added
    column ``left_earlier`` marks these waits as upper bounds on the customers' patience.

    Parameters
    ----------
    lines : the queues in which no-shows are called.
    """
    if not lines:
        return waited.with_columns(left_earlier=False)
    is_bound = pl.col("line").is_in(list(lines)) & ~pl.col("served") & pl.col("called").is_not_null()
    wait_s = pl.when(is_bound).then(compute_seconds_between("arrived", "called")).otherwise("wait_s")
    return add_call_times(waited).with_columns(wait_s=wait_s, left_earlier=is_bound)


def append_no_show_calls(steps: pl.DataFrame, no_show_s: Mapping[str, float]) -> pl.DataFrame:
    """Add log rows for the time that staff spent calling customers who had already left.

    The rows look like services without a wait. The server then counts as on duty and busy, instead of absent
    or idle while customers wait.

    Parameters
    ----------
    no_show_s : the time lost per no-show, by queue.
    """
    if not no_show_s:
        return steps
    followed, parts = _add_next_calls(steps), [steps]
    for line, lost_s in no_show_s.items():
        tickets = followed.filter(pl.col("line") == line)
        find_calls = _list_recorded_calls if _has_recorded_calls(tickets) else _infer_calls
        calls = find_calls(tickets, lost_s).filter(pl.col("service_s") > 0)
        ended = pl.col("started") + pl.duration(milliseconds=1000 * pl.col("service_s"))
        calls = calls.with_columns(arrived="started", ended=ended, served=True, kept_s=0.0)
        names = (
            "date",
            "line",
            "server",
            "group",
            "arrived",
            "started",
            "ended",
            "service_s",
            "served",
            "kept_s",
        )
        parts.append(calls.select(name for name in names if name in steps.columns))
    return pl.concat(parts, how="diagonal_relaxed")


def _list_recorded_calls(tickets: pl.DataFrame, lost_s: float) -> pl.DataFrame:
    """Return the tickets that were announced after their holders had left.

    ``started`` and ``service_s`` are set to the start and the length of the time lost.
    """
    until_next = compute_seconds_between("call", "next_call")
    is_followed = (pl.col("next_arrived") <= pl.col("call")) & (
        until_next <= _BREAK_FACTOR * lost_s + _BREAK_MARGIN_S
    )
    length_s = pl.when(is_followed).then(until_next).otherwise(pl.min_horizontal(until_next, lost_s))
    calls = tickets.filter(~pl.col("served")).drop_nulls("call")
    return calls.with_columns(started="call", service_s=length_s)


def _infer_calls(tickets: pl.DataFrame, lost_s: float) -> pl.DataFrame:
    """Infer when staff were calling customers who had already left, from the pauses between services.

    A pause can contain the calls of the abandoned tickets whose turn came during it. The result holds the
    parts of the pauses that these unrecorded calls explain.
    """
    turn = pl.col("started").cum_min(reverse=True).backward_fill().over("date", order_by="arrived")
    turns = tickets.with_columns(turn=turn).filter(~pl.col("served"))["turn"].drop_nulls().sort()
    pauses = tickets.filter("served").drop_nulls(["ended", "next_call"])
    before, by_end = (
        turns.search_sorted(pauses[name], "right").cast(pl.Int64) for name in ("ended", "next_call")
    )
    length_s = pl.min_horizontal(compute_seconds_between("ended", "next_call"), lost_s * (by_end - before))
    return pauses.with_columns(started="ended", service_s=length_s)
