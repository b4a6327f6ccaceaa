"""Data quality rules for logs, which count bad rows, show an example, and fix or drop them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

import polars as pl

from journeysim.language import lazy_format
from journeysim.tables.faults import DataFileError
from journeysim.tables.logs.log_files import LogRows, LogSources

STRAY_GAP_DAYS = 31
"""A few rows that are more than this many days from all others are attributed to a wrong clock."""
MAX_STRAY_SHARE = 0.05
UNREADABLE_TIME = "a time or duration that cannot be read"


@dataclass(frozen=True)
class QualityFinding:
    """A data quality problem found in a log, with the action taken."""

    rule: str  # description of the problem
    rows: int  # number of rows affected
    done: str  # the action taken
    example: str  # file, row number and text of one affected row
    column: str = ""  # role of the column to suspect if many rows are affected; may be empty

    def __str__(self) -> str:
        return lazy_format(
            "{} ({:,}): {}, such as {}",
            lazy_format(self.rule),
            self.rows,
            lazy_format(self.done),
            self.example,
        )


class LogCleaner:
    """A helper that applies data quality rules to a log's rows and records the findings.

    Parameters
    ----------
    rows : log rows, including the zero-based ``file`` and ``row`` numbers.

    Attributes
    ----------
    sources : the original files, used to show example rows.
    findings : the findings of the rules applied so far.
    """

    def __init__(self, rows: pl.DataFrame, sources: LogSources) -> None:
        self.rows = rows
        self.findings: list[QualityFinding] = []
        self.sources = sources

    def flag_rows(self, rule: str, bad: pl.Expr, done: str, column: str = "") -> pl.Series | None:
        """Report a data quality problem for the log rows that meet a condition.

        Return the mask of the rows that match ``bad``, or None if none match.
        """
        mask = self.rows.select(bad.fill_null(value=False)).to_series()
        count = int(mask.sum())
        if not count:
            return None
        first = self.rows.slice(mask.arg_max() or 0, 1)
        self.findings.append(QualityFinding(rule, count, done, self.sources.example(first), column))
        return mask

    def drop_rows(self, rule: str, bad: pl.Expr, column: str = "") -> None:
        """Drop the log rows that meet a condition, and report them as a data quality problem."""
        mask = self.flag_rows(rule, bad, "left out", column)
        if mask is not None:
            self.rows = self.rows.filter(~mask)

    def fix_rows(self, rule: str, bad: pl.Expr, done: str, column: str = "", /, **changed: pl.Expr) -> None:
        """Correct values in the log rows that meet a condition, and report the correction."""
        mask = self.flag_rows(rule, bad, done, column)
        if mask is not None:
            self.rows = self.rows.with_columns(
                pl.when(mask).then(value).otherwise(pl.col(name)).alias(name)
                for name, value in changed.items()
            )


@dataclass(frozen=True)
class CleanRows(LogRows):
    """The usable rows of a log, with a report on the rows that had problems.

    ``joined`` is true if several rows per customer were merged into one.
    """

    findings: tuple[QualityFinding, ...]
    joined: bool = False


def filter_by_place(rows: pl.DataFrame, place: str | None) -> pl.DataFrame:
    """Return the log rows of one branch or office.

    Parameters
    ----------
    rows : log rows, optionally with a ``place`` column.
    place : the name of the branch; can be None if the log has only one.

    Raises
    ------
    DataFileError
        If the place does not exist, or if there are several places and none is given.
    """
    name = pl.col("place").cast(pl.String).str.strip_chars()
    places = rows.select(name.drop_nulls().unique().sort())["place"].to_list() if "place" in rows else []
    if place in places:
        return rows.filter(name == place)
    if place is None and len(places) < 2:
        return rows
    problem = (
        "the records cover several branches, so choose one"
        if place is None
        else "there is no such branch in the records"
    )
    listed = ", ".join(places[:20])
    listed = lazy_format("{} and {} more", listed, len(places) - 20) if len(places) > 20 else listed
    hint = lazy_format("one of {}", listed)
    if not places:
        problem, hint = "no column seems to hold the branch", ""
    answers = [("--branch", name) for name in places[:9]] if place is None else ()
    raise DataFileError("place", problem, place or "", hint, answers)


def fix_week_years(cleaner: LogCleaner, key: str, times: Sequence[str]) -> None:
    """Correct late-December dates in a log that were mistakenly given the following year.

    This happens when a system writes the week-based year.

    Some systems write the year that the week belongs to, so 31 December 2019 becomes 2020-12-31.
    """
    dates = cleaner.rows[key].dt.date().unique().drop_nulls().to_list()
    others = {day for day in dates if (day.month, day.day) < (12, 26)}
    wrong = [
        day
        for day in dates
        if (day.month, day.day) >= (12, 26)
        and not any(0 < abs((day - other).days) <= STRAY_GAP_DAYS for other in others)
        and any(abs((day.replace(year=day.year - 1) - other).days) <= STRAY_GAP_DAYS for other in others)
    ]
    if wrong:
        changed = {name: pl.col(name).dt.offset_by("-1y") for name in times if name in cleaner.rows.columns}
        rule = "late-December dates recorded a year too late (week-based year)"
        cleaner.fix_rows(rule, pl.col(key).dt.date().is_in(wrong), "moved back one year", **changed)


def drop_stray_dates(cleaner: LogCleaner, key: str) -> None:
    """Drop the few rows dated far from all others, which indicates a wrong clock."""
    stray = _find_stray_dates(cleaner.rows[key])
    if stray:
        rule = lazy_format("a date more than {} days away from all other dates", STRAY_GAP_DAYS)
        cleaner.drop_rows(rule, pl.col(key).dt.date().is_in(stray))


def _find_stray_dates(arrived: pl.Series) -> list[date]:
    """Return outlier dates, which have few rows and are much earlier or later than the rest."""
    counts = arrived.dt.date().value_counts().sort(arrived.name)
    if counts.height < 2:
        return []
    is_gap = (pl.col(arrived.name).diff().dt.total_days() > STRAY_GAP_DAYS).fill_null(value=False)
    spans = counts.with_columns(span=is_gap.cum_sum())
    sizes = spans.group_by("span").agg(rows=pl.col("count").sum(), a_day=pl.col("count").median())
    largest = sizes.sort("rows", "span").tail(1)
    is_small = (pl.col("rows") <= MAX_STRAY_SHARE * len(arrived)) & (
        pl.col("a_day") < largest["a_day"][0] / 2
    )
    wrong = sizes.filter(is_small)["span"]
    return spans.filter(pl.col("span").is_in(wrong.implode()))[arrived.name].to_list()
