"""Work on files while the customer is away, which exported steps mark and date by its last day."""

from __future__ import annotations

import polars as pl

IS_FILE = pl.any_horizontal(pl.col("^without_customer$"), pl.lit(value=False))
"""Selects the work on files, of which there is none in a log without that column."""


def spread_files_over_days(steps: pl.DataFrame) -> pl.DataFrame:
    """Repeat each file on every recorded day on which it waited or occupied an employee.

    Staff on duty are inferred day by day, so whoever works on an unfinished file would otherwise seem absent.
    """
    files = steps.filter(IS_FILE)
    if files.is_empty():
        return steps
    daily = files.with_columns(
        date=pl.date_ranges(pl.min_horizontal(pl.col("arrived").dt.date(), "date"), "date"),
        service_s=(pl.col("ended") - pl.col("started")).dt.total_microseconds() / 1e6,
    ).explode("date")
    recorded = daily.join(steps, on=["date", "last_date"], how="semi", maintain_order="left")
    return pl.concat([steps.filter(~IS_FILE), recorded])
