"""The customers that an animation shows: their stays in the picture's columns, and the choice of a period."""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from typing import NamedTuple

import numpy as np
import polars as pl

from journeysim.experience.visits import SATISFIED_THRESHOLD
from journeysim.report.drawing.counting.saved_steps import CASE
from journeysim.utils.units import FloatArray

_MAX_CASES, _MAX_STAYS = 3_000, 30_000
"""The most that one option shows, which keeps a page under 2 MB and its frames fast."""
_LONG_CASE = timedelta(hours=12)
"""A journey is shown over days if one case in ten takes longer than this."""
_MAX_DAYS = 120
_SHARES_OF_PERIOD = (1, 0.8, 0.6, 0.4, 0.25)
"""The lengths to try for a long journey's period, until one agrees with the averages."""
_MISFIT_OF_UNKNOWN = 9.0
"""A figure that a period lacks counts like one that is 3 standard deviations off."""
CASE_FIGURES = {
    "finished": pl.col("kind") == "finished",
    "gave_up": pl.col("kind") == "gave_up",
    "bad": pl.col("case_score") < SATISFIED_THRESHOLD,
    "duration": pl.when(kind="finished").then("minutes"),
}
"""What one case contributes to each average that is not the time of a column."""


@dataclass(frozen=True)
class Record:
    """The cases of one option."""

    # `CASE`, is_whole (began after the warm-up), start, end, cause, kind (finished, gave_up or lost),
    # case_score and minutes. The last five are null while the case is open.
    cases: pl.DataFrame
    # `CASE`, column, stop, parallel, start, end, extra_wait (seconds, null outside a queue) and minutes (null
    # unless it counts for the column's mean)
    stays: pl.DataFrame

    def keep(self, cases: pl.DataFrame) -> Record:
        """Return the part that belongs to some cases."""
        tables = (each.join(cases, CASE, "semi", maintain_order="left") for each in (self.cases, self.stays))
        return Record(*tables)


class Average(NamedTuple):
    """A figure of the whole run."""

    values: Sequence[float]  # by option
    is_clear: bool  # whether the options clearly differ


@dataclass(frozen=True)
class Sample:
    """The cases that are under way in some days of one replication."""

    replication: int
    first_day: date
    days: int
    is_long: bool  # whether the cases take days
    one_in: int = 1  # every n-th case is shown
    records: tuple[Record, ...] = ()


def choose_sample(
    records: Sequence[Record], averages: Mapping[str, Average], dates: Collection[date] = ()
) -> Sample | None:
    """Return the period that is most like the averages, among those that contradict no clear difference.

    The keys of ``averages`` are ``finished``, ``gave_up`` and ``bad``, with shares, and ``duration``
    and the numbers of columns, with minutes. The result is None if every period contradicts one of them.
    If possible, the period includes one of the ``dates``.
    """
    cases = pl.concat(each.cases for each in records).sort("replication", "start", "case_id")
    customers, one_in = cases.select(CASE).unique(maintain_order=True), 1
    while True:
        thinned = [each.keep(customers.gather_every(one_in)) for each in records]
        if (sample := _choose_period(thinned, averages, dates)) is None:
            return None
        is_under_way = (
            pl.col("replication") == sample.replication,
            pl.col("start") < sample.first_day + timedelta(sample.days),
            (pl.col("end") >= sample.first_day).fill_null(True),
        )
        shown = tuple(each.keep(each.cases.filter(*is_under_way)) for each in thinned)
        excess = max(max(each.cases.height / _MAX_CASES, each.stays.height / _MAX_STAYS) for each in shown)
        if excess <= 1:
            return replace(sample, one_in=one_in, records=shown)
        one_in = math.ceil(one_in * excess)


def _choose_period(
    records: Sequence[Record], averages: Mapping[str, Average], dates: Collection[date]
) -> Sample | None:
    first, last, replications, is_long = (
        pl.concat(each.cases for each in records)
        .select(
            first=pl.col("start").filter("is_whole").min().dt.date(),
            last=pl.max_horizontal("start", "end").max().dt.date(),
            replications=pl.col("replication").max() + 1,
            is_long=((pl.col("end") - pl.col("start")) > _LONG_CASE).fill_null(True).mean() > 0.1,
        )
        .row(0)
    )
    span = (last - first).days + 1
    totals = np.array([_accumulate(each, list(averages), first, (replications, span)) for each in records])
    expected = np.array([each.values for each in averages.values()]).T[..., None, None]
    is_clear = np.array([each.is_clear for each in averages.values()])
    lengths = [math.ceil(share * min(span, _MAX_DAYS)) for share in _SHARES_OF_PERIOD] if is_long else [1]
    dates_so_far = np.cumsum([0, *(first + timedelta(day) in dates for day in range(span))])
    # A period in which the options are level is the last resort.
    for least_agreement in (1, 0):
        for days in lengths:
            sums, counts = (totals[..., days:] - totals[..., :-days]).swapaxes(0, 1)
            with np.errstate(invalid="ignore"):
                means = sums / counts  # by option, figure, replication and first day
            signs = np.sign(np.nan_to_num((means[-1] - means[0]) * (expected[-1] - expected[0])))
            agrees = (signs[is_clear] >= least_agreement).all(axis=0) & counts.any(axis=(0, 1))
            with_dates = agrees & (dates_so_far[days:] > dates_so_far[:-days])
            if with_dates.any():
                agrees = with_dates
            if agrees.any():
                misfit = np.where(agrees, _measure_misfit(means - expected), np.inf)
                replication, day = np.unravel_index(misfit.argmin(), misfit.shape)
                return Sample(int(replication), first + timedelta(int(day)), days, is_long)
    return None


def _accumulate(record: Record, figures: Sequence[str], first: date, shape: tuple[int, int]) -> FloatArray:
    """Return the running sum and count of each figure's observations, by replication and day."""
    day = (pl.col("end").dt.date() - first).dt.total_days()
    totals = np.zeros((2, len(figures), shape[0], shape[1] + 1))
    for number, figure in enumerate(figures):
        table = record.cases if figure in CASE_FIGURES else record.stays.filter(column=int(figure))
        rows = table.select("replication", day, CASE_FIGURES.get(figure, pl.col("minutes")).cast(pl.Float64))
        replication, days, values = rows.drop_nulls().filter(pl.col("end").is_between(0, shape[1] - 1))
        for total, amounts in zip(totals[:, number], (values.to_numpy(), np.ones(len(values))), strict=True):
            np.add.at(total, (replication.to_numpy(), days.to_numpy() + 1), amounts)
    return totals.cumsum(axis=-1)


def _measure_misfit(errors: FloatArray) -> FloatArray:
    """Sum the squared errors of the figures and of their differences, each relative to its usual size."""
    squares = np.concatenate([*errors, errors[-1] - errors[0]]) ** 2
    known = np.maximum(np.isfinite(squares).sum(axis=(1, 2), keepdims=True), 1)
    usual = np.nansum(squares, axis=(1, 2), keepdims=True) / known
    misfit: FloatArray = np.nan_to_num(squares / (usual + 1e-12), nan=_MISFIT_OF_UNKNOWN).sum(axis=0)
    return misfit
