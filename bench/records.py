"""Benchmark of ``journeysim fit`` on ticket logs of two sizes, compared with a polars read and sort."""

from __future__ import annotations

import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import polars as pl

from bench.targets import measure_cpu_time

ROWS = (250_000, 1_250_000)
MAX_TIME_RATIO = 5
"""Largest acceptable increase in run time for a log with 5 times as many rows."""
MAX_MEMORY_MB = 4000
_COUNTERS = 28
_TICKETS_PER_DAY = 1600
_READ_AND_SORT = "import polars, sys; polars.read_csv(sys.argv[1], try_parse_dates=True).sort('arrived')"


@dataclass(frozen=True)
class FitTiming:
    """CPU time and memory needed to fit a map to one ticket log.

    Attributes
    ----------
    rows : number of tickets in the log.
    seconds : CPU time of ``journeysim fit``.
    polars_s : CPU time that polars needs to read and sort the same file.
    peak_mb : peak memory of ``journeysim fit``.
    """

    rows: int
    seconds: float
    polars_s: float
    peak_mb: float


def measure_fits(sizes: list[int]) -> list[FitTiming]:
    """Time ``journeysim fit`` on logs of the given sizes, each in a separate process."""
    fits = []
    for rows in sizes:
        with tempfile.TemporaryDirectory() as folder:
            log, out = Path(folder) / "log.csv", Path(folder) / "map.yaml"
            generate_tickets(rows).write_csv(log, datetime_format="%Y-%m-%d %H:%M:%S")
            polars_s, _ = measure_cpu_time([sys.executable, "-c", _READ_AND_SORT, str(log)])
            fit = [sys.executable, "-m", "journeysim", "fit", str(log), "-o", str(out)]
            seconds, peak_mb = measure_cpu_time(fit)
        fits.append(FitTiming(rows, seconds, polars_s, peak_mb))
    return fits


def print_fits(fits: list[FitTiming]) -> None:
    """Print the timing of each log, marking those over the time or memory limit as MISSED."""
    print(f"\nFitting a log{'CPU s':>20}{'x polars':>10}{'x first':>9}{'at most':>9}{'peak MB':>9}")
    for fitted in fits:
        ratio, max_ratio = fitted.seconds / fits[0].seconds, MAX_TIME_RATIO / 5 * fitted.rows / fits[0].rows
        verdict = "" if ratio <= max(max_ratio, 1) and fitted.peak_mb <= MAX_MEMORY_MB else "   MISSED"
        print(
            f"{fitted.rows:12,} rows{fitted.seconds:16.1f}{fitted.seconds / fitted.polars_s:10.1f}"
            f"{ratio:9.1f}{max_ratio:9.1f}{fitted.peak_mb:9,.0f}{verdict}"
        )


def generate_tickets(rows: int) -> pl.DataFrame:
    """Generate the ticket log of a busy first-come, first-served branch open from 09:00 to 17:00."""
    rng = np.random.default_rng(1)
    days = -(-rows // _TICKETS_PER_DAY)
    arrived = np.sort(rng.uniform(9 * 3600, 17 * 3600, (days, _TICKETS_PER_DAY)), axis=1)
    is_advice = rng.random(arrived.shape) < 0.3
    service = rng.lognormal(np.log(np.where(is_advice, 850, 210)), 0.5)
    started, counter = np.empty_like(arrived), np.empty(arrived.shape, np.int64)
    free, every = np.zeros((days, _COUNTERS)), np.arange(days)
    for turn in range(_TICKETS_PER_DAY):  # vectorised over days
        counter[:, turn] = free.argmin(axis=1)
        started[:, turn] = np.maximum(arrived[:, turn], free[every, counter[:, turn]])
        free[every, counter[:, turn]] = started[:, turn] + service[:, turn]
    midnight = np.busday_offset("2015-01-05", every, roll="forward").astype("datetime64[s]").astype(np.int64)
    moments = {"arrived": arrived, "started": started, "ended": started + service}
    return pl.DataFrame(
        {
            **{
                name: pl.from_epoch(pl.Series((midnight[:, None] + at.astype(np.int64)).ravel()), "s")
                for name, at in moments.items()
            },
            "counter": counter.ravel(),
            "need": np.where(is_advice, "advice", "cash").ravel(),
        }
    ).head(rows)
