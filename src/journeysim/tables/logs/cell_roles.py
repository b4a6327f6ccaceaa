"""Inference of column roles and status meanings from cell values, for when names are no help.

The main rule is that a server serves one customer at a time. A server's services therefore do not overlap,
whereas intervals that include waiting do.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from datetime import time
from pathlib import Path
from typing import Literal

import numpy as np
import polars as pl

from journeysim.language import gettext_noop
from journeysim.tables.cell_dates import infer_date_order
from journeysim.tables.column_names import get_known_names, infer_unit_seconds, normalise_name
from journeysim.tables.date_pieces import normalise_dotted_times
from journeysim.tables.plain_text import BLANK_MARKERS
from journeysim.tables.timestamps import (
    MIN_EPOCH_S,
    NEARLY_ALL_SHARE,
    ParsedTimes,
    find_ambiguous_dates,
    guess_date_order,
    parse_durations_with_units,
    parse_times,
)
from journeysim.utils.units import BoolArray

RARE_SHARE, FREQUENT_SHARE = 0.03, 0.1
"""A rule holds if violations are rarer than the first share, and fails if they exceed the second."""
_SLACK_MS = 2_000
_MIN_ROWS_PER_CATEGORY = 5
"""Minimum average number of rows per distinct value in a categorical column."""
_MIN_STATUS_ROWS, _MAX_TIMEOUT_SPREAD_S = 3, 10
_SAMPLE_ROWS, MAJORITY_SHARE = 400, 0.5
_MAX_DURATION_H, MIN_TIME_OF_DAY_H = 3, 5
"""Values such as 01:30:00 are durations below the first median, and times of day above the second."""
ContentKind = Literal["moment", "day", "length", "name"]
_SERIAL_ROWS, _MIN_SERIALS = 20_000, 8
_MIN_LEG_SHARE, _MAX_LEG_GAP_S = 0.15, 3600
_MAX_CATEGORIES = 60
_MAX_STAFF_PER_ROW, _FEW_STAFF = 2 / 3, 20
_MAX_ARRIVALS_PER_TICKET, _MAX_ARRIVALS_PER_TICKET_AND_NEED = 3, 1.25
_MIN_EXPLAINED_VARIANCE = 0.15
"""Minimum share of the variance in log service time that a column of needs must explain."""


def compute_overlap_share(server: pl.Series, start: pl.Series, end: pl.Series) -> float:
    """Return the share of services that start before the same server's previous service has ended."""
    frame = pl.DataFrame({"server": server.cast(pl.String), "start": start, "end": end}).drop_nulls()
    frame = frame.filter(pl.col("end") > pl.col("start")).sort("start", "end")
    late = pl.col("start") + pl.duration(milliseconds=_SLACK_MS) < pl.col("end").shift(1)
    return float(frame.select(late.over("server").fill_null(value=False).mean()).item() or 0.0)


def share_true(rows: pl.Series | BoolArray) -> float:
    """Return the share of true values in a series or an array, ignoring nulls, or 0 if it has none."""
    return float(rows.mean() or 0.0) if len(rows) else 0.0  # type: ignore[arg-type]


def find_categorical_columns(cells: pl.DataFrame, names: Collection[str]) -> list[str]:
    """Return the columns that have few distinct values, each repeated in several rows."""
    categorical = []
    for name in names:
        values = cells[name].drop_nulls().n_unique()
        if 1 < values <= _MAX_CATEGORIES and values * _MIN_ROWS_PER_CATEGORY <= cells.height:
            categorical.append(name)
    return categorical


def could_be_staff(column: pl.Series) -> bool:
    """Return whether a column's values repeat as those of employees do, unlike the ids of customers."""
    return column.drop_nulls().n_unique() <= max(_MAX_STAFF_PER_ROW * column.count(), _FEW_STAFF)


def could_be_tickets(
    column: pl.Series, arrived: pl.Series, place: pl.Series | None, need: pl.Series | None
) -> bool:
    """Return whether a column's values repeat as seldom within a day and branch as ticket numbers do.

    A number can recur after a transfer or a recall, and each need can have its own series.
    """
    rows = pl.DataFrame({"id": column, "day": arrived.dt.date(), "arrived": arrived})
    rows = rows.with_columns(place=place, need=need).drop_nulls(["id", "arrived"])
    ticket = ["id", "day", "place"]
    return rows.n_unique([*ticket, "arrived"]) <= max(
        _MAX_ARRIVALS_PER_TICKET * rows.n_unique(ticket),
        _MAX_ARRIVALS_PER_TICKET_AND_NEED * rows.n_unique([*ticket, "need"]),
    )


def parse_time_column(column: pl.Series, *, has_date_column: bool = False) -> ParsedTimes | None:
    """Parse a column of times, inferring the day/month order from its dates; see `parse_times`."""
    column = normalise_dotted_times(column)
    order = infer_date_order(find_ambiguous_dates(column), guess_date_order(column)) or "dmy"
    return parse_times(column, order=order, has_date_column=has_date_column)


def parse_timestamp_columns(
    cells: pl.DataFrame, names: Iterable[str], *, has_date_column: bool = False
) -> dict[str, pl.Series]:
    """Parse the given columns of a table as timestamps.

    Return nothing if only some of the columns include a date.
    """
    parsed: dict[str, pl.Series] = {}
    kinds = set()
    for name in names:
        times = parse_time_column(cells[name], has_date_column=has_date_column)
        if times is not None and times.kind != "day":
            parsed[name] = times.local
            kinds.add(times.kind)
    return parsed if len(kinds) == 1 else {}


def are_call_legs(ids: pl.Series, at: pl.Series) -> bool:
    """Return whether a call centre log splits each call over several rows.

    Rows with the same id must be close in time, because ticket numbers can be reused.
    """
    rows = pl.DataFrame({"id": ids, "at": at}).drop_nulls().sort("at")
    later = rows.select(pl.col("at").diff().over("id").dt.total_seconds().drop_nulls())["at"]
    return (
        len(later) > _MIN_LEG_SHARE * rows.height and share_true(later < _MAX_LEG_GAP_S) > 1 - FREQUENT_SHARE
    )


def infer_server_column(
    cells: pl.DataFrame, unassigned: Collection[str], start: pl.Series, end: pl.Series
) -> str | None:
    """Return the log column that identifies the staff member who served each customer, or None.

    Services must overlap in the log as a whole, but not within any one value of the column.
    """
    everybody = pl.repeat("", cells.height, eager=True)
    if compute_overlap_share(everybody, start, end) < FREQUENT_SHARE:
        return None
    candidates = [
        name
        for name in find_categorical_columns(cells, unassigned)
        if compute_overlap_share(cells[name], start, end) < RARE_SHARE
    ]
    # Prefer fewer values, because with many values overlaps are rare by chance alone.
    return min(candidates, key=lambda name: cells[name].n_unique(), default=None)


def infer_place_column(
    cells: pl.DataFrame,
    unassigned: Collection[str],
    server: pl.Series | None,
    start: pl.Series,
    end: pl.Series,
) -> str | None:
    """Return the column that identifies the branch, or None.

    If several branches each have a counter 1, that counter appears to serve several customers at once. The
    branch column is the one that removes these overlaps.
    """
    if server is None or compute_overlap_share(server, start, end) < FREQUENT_SHARE:
        return None
    for name in find_categorical_columns(cells, unassigned):
        pairs = pl.DataFrame({"place": cells[name].cast(pl.String), "server": server.cast(pl.String)})
        servers = pairs.drop_nulls().group_by("place").agg(pl.col("server").n_unique())["server"]
        place_servers = pairs.select(pl.concat_str("place", "server", separator=" ")).to_series()
        if min(servers, default=0) > 1 and compute_overlap_share(place_servers, start, end) < RARE_SHARE:
            return name
    return None


def infer_need_column(cells: pl.DataFrame, unassigned: Collection[str], service_s: pl.Series) -> str | None:
    """Guess which log column holds the type of customer request, or return None.

    The guess is the categorical column that best explains service times.
    """
    explained = {}
    for name in find_categorical_columns(cells, unassigned):
        frame = pl.DataFrame({"need": cells[name].cast(pl.String), "log_s": service_s.log()})
        frame = frame.filter(pl.col("log_s").is_finite()).drop_nulls()
        if cells[name].null_count() > RARE_SHARE * cells.height or frame["need"].n_unique() < 2:
            continue
        need_means = frame.select(pl.col("log_s").mean().over("need")).to_series()
        explained[name] = float(need_means.var() or 0.0) / float(frame["log_s"].var() or 1.0)  # type: ignore[arg-type]
    best = max(explained, key=lambda name: explained[name], default=None)
    return best if best is not None and explained[best] > _MIN_EXPLAINED_VARIANCE else None


def infer_outcome_column(
    cells: pl.DataFrame, unassigned: Collection[str], start: pl.Series, end: pl.Series, folder: Path
) -> str | None:
    """Guess which log column holds the ticket status by looking for a value that means no-show.

    Return None if there is no such column.

    Short services alone are not enough evidence, because some needs are quick. They must also all have about
    the same length, as a timeout does.
    """
    marks = cells.select(pl.col(unassigned).cast(pl.String).fill_null("")) if unassigned else cells
    for name in find_categorical_columns(marks, unassigned):
        frame = pl.DataFrame({"outcome": marks[name], "started": start, "ended": end})
        statuses = classify_statuses(frame, folder)
        if statuses is None or statuses["fate"].n_unique() < 2:
            continue
        length = (pl.col("ended") - pl.col("started")).dt.total_seconds()
        spread = frame.group_by("outcome").agg(spread_s=length.max() - length.min())
        no_shows = statuses.filter(pl.col("fate").is_in([NO_SHOW, NEVER_CALLED])).join(spread, on="outcome")
        if no_shows.filter(
            pl.col("rows") >= _MIN_STATUS_ROWS, pl.col("spread_s").fill_null(0) <= _MAX_TIMEOUT_SPREAD_S
        ).height:
            return name
    return None


def infer_content_kinds(column: pl.Series, *, has_date_column: bool = False) -> set[ContentKind]:
    """Infer from a column's values whether it could hold timestamps, dates, durations or names.

    Parameters
    ----------
    has_date_column : whether another column holds dates, so that 900 can mean 9:00.
    """
    known = column.drop_nulls()
    if known.is_empty():
        return set()
    numbers = known.head(_SAMPLE_ROWS).cast(pl.String).cast(pl.Float64, strict=False)
    is_epoch_time = (
        not column.dtype.is_temporal() and share_true(numbers.fill_null(0) > MIN_EPOCH_S) > MAJORITY_SHARE
    )
    if isinstance(column.dtype, pl.Duration) or (infer_unit_seconds(column.name) and not is_epoch_time):
        times = None if not column.dtype.is_temporal() else parse_times(known.head(1))
        if times is not None and times.kind != "clock":
            return {"moment"}
        return {"length", "moment"} if has_date_column else {"length"}
    sample = known.gather_every(max(len(known) // _SAMPLE_ROWS, 1))
    if has_date_column:
        sample = normalise_dotted_times(sample)
    times = parse_times(sample)
    if _are_mostly_numbers(sample, column.dtype):
        return _infer_number_kinds(sample, times, has_date_column=has_date_column)
    if times is None or _are_mostly_names(sample, times):
        return (
            {"length"}
            if column.dtype == pl.String and parse_durations_with_units(sample) is not None
            else {"name"}
        )
    return _infer_clock_kinds(sample, times, column.dtype) if times.kind == "clock" else {times.kind}


def _are_mostly_numbers(sample: pl.Series, dtype: pl.DataType) -> bool:
    return dtype.is_numeric() or (
        dtype == pl.String and sample.str.contains(r"^-?\d+(\.\d+)?$").sum() > len(sample) / 2
    )


def _infer_number_kinds(
    sample: pl.Series, times: ParsedTimes | None, *, has_date_column: bool
) -> set[ContentKind]:
    """Infer what plain numbers could be, given how they read as ``times``."""
    possible: set[ContentKind] = {"length", "name"}
    if has_date_column and parse_times(sample, has_date_column=True) is not None:
        possible |= {"moment", "day"} if times is not None and times.kind == "day" else {"moment"}
    elif times is not None and times.kind != "clock" and times.local.null_count() < len(sample) / 2:
        # No duration is as large as a timestamp counted from 1970 or 1900.
        possible = {"name", "moment"} if times.kind == "moment" else {*possible, times.kind}
    return possible


def _infer_clock_kinds(sample: pl.Series, times: ParsedTimes, dtype: pl.DataType) -> set[ContentKind]:
    """Infer whether values such as 04:30 are times of day or durations, or could be either."""
    # Midnight is a placeholder for "never" or for a missing time.
    by_day = times.local.filter(times.local.dt.time() != time())
    if by_day.is_empty():
        return {"moment", "length"}
    hours = float(by_day.dt.hour().median())  # type: ignore[arg-type]
    if hours < _MAX_DURATION_H:
        return {"length"}
    has_seconds = dtype != pl.String or bool(sample.str.contains(r"(?i):\d+:|[ap]\.?m").any())
    return {"moment"} if hours >= MIN_TIME_OF_DAY_H and has_seconds else {"moment", "length"}


def _are_mostly_names(sample: pl.Series, times: ParsedTimes) -> bool:
    """Return whether a text column holds names, even if a few values look like times.

    An example is a need called 24:00.
    """
    if sample.dtype != pl.String:
        return False
    is_time = times.local.is_not_null()
    words = sample.filter(
        ~is_time & ~sample.str.contains(r"\d") & ~sample.str.to_lowercase().is_in(BLANK_MARKERS)
    )
    return words.n_unique() > sample.filter(is_time).n_unique()


def are_serial_numbers(column: pl.Series) -> bool:
    """Return whether a column holds ticket or receipt numbers rather than durations or categories.

    Serial numbers count up (possibly restarting each day), fill their range without gaps, or are large and
    evenly spread. Durations go up and down, and most of them are short.
    """
    if column.dtype != pl.String and not column.dtype.is_numeric():
        return False
    known = column.drop_nulls().head(_SERIAL_ROWS)
    values = known.cast(pl.Float64, strict=False).drop_nulls()
    distinct = np.unique(values.to_numpy())
    if len(values) < NEARLY_ALL_SHARE * len(known) or len(distinct) < _MIN_SERIALS or (distinct % 1).any():
        return False
    steps = np.diff(values.to_numpy())
    if len(distinct) < min(len(values) / _MIN_ROWS_PER_CATEGORY, _MAX_CATEGORIES):
        # A few distinct values are categories, unless they rise by 1 every few rows and then restart.
        by_one = max(np.sum(steps == 1), np.sum(steps == -1))
        return bool(
            by_one
            >= max((1 - FREQUENT_SHARE) * np.count_nonzero(steps), len(values) / _MIN_ROWS_PER_CATEGORY)
        )
    rising = float(np.mean(steps[steps != 0] > 0))
    first, last = distinct[0], distinct[-1]
    has_no_gaps = len(distinct) >= max(0.99 * (last - first + 1), len(values) / 3, _MAX_CATEGORIES)
    is_even = abs(distinct.mean() - (first + last) / 2) < 0.1 * (last - first)
    is_large = first > MIN_TIME_OF_DAY_H * 3600 and is_even and len(distinct) > _MAX_CATEGORIES
    return bool(max(rising, 1 - rising) >= 1 - FREQUENT_SHARE or has_no_gaps or is_large)


SERVED = gettext_noop("served")
NO_SHOW = gettext_noop("never came")
CALLED_AGAIN = gettext_noop("called again")
STILL_WAITING = gettext_noop("still there")
NEVER_CALLED = gettext_noop("never called")
"""The category of a status whose customers were almost never called; the few called did show up."""
_MAX_STATUSES = 50
"""Maximum number of distinct values in a status column."""
_MAX_NO_SHOW_SERVICE_S = 60
"""Maximum recorded service time of a no-show, which must also be under a third of the typical time."""


def build_status_expr() -> pl.Expr:
    """Return a polars expression for a log's status column, with nulls replaced by "empty"."""
    return pl.col("outcome").cast(pl.String).fill_null("empty")


def classify_statuses(rows: pl.DataFrame, folder: Path | None = None) -> pl.DataFrame | None:
    """Work out what each status value in a log means, such as served or abandoned.

    Parameters
    ----------
    rows : log rows with an ``outcome`` column and timestamps.
    folder : the folder of the records, which can contain the user's own status words.

    Returns
    -------
    One row per status, most frequent first, or None if there is no status column. The columns are
    ``outcome``, ``rows`` (the count), ``fate`` (the category), ``why`` (a translatable reason, empty for a
    known word) and ``usual_s`` (the median service time, which fills the placeholder in ``why``).
    """
    if "outcome" not in rows.columns:
        return None
    length = (pl.col("ended") - pl.col("started")).dt.total_seconds()
    by_status = (
        rows.group_by(build_status_expr())
        .agg(
            rows=pl.len(),
            called=pl.col("started").is_not_null().mean(),
            ended=pl.col("ended").is_not_null().mean(),
            usual_s=length.median(),
            longest_s=length.quantile(NEARLY_ALL_SHARE),
        )
        .sort("rows", "outcome", descending=[True, False])
    )
    if not 0 < by_status.height <= _MAX_STATUSES:
        return None
    typical = by_status.filter(pl.col("called") > 0, pl.col("ended") > 0).head(1)
    classified = []
    for status in by_status.iter_rows(named=True):
        category, evidence = look_up_status(status["outcome"], folder), ""
        if not category:
            category = SERVED
            if status["called"] < 1 - NEARLY_ALL_SHARE:
                category = NEVER_CALLED
            elif typical.height and status["ended"] == 0 < typical["ended"][0] - 0.5:
                category, evidence = NO_SHOW, gettext_noop("no end time")
            elif typical.height and _is_brief(status, typical["usual_s"][0]):
                category, evidence = NO_SHOW, gettext_noop("{:.0f} s each")
        classified.append((status["outcome"], status["rows"], category, evidence, status["usual_s"]))
    return pl.DataFrame(classified, schema=["outcome", "rows", "fate", "why", "usual_s"], orient="row")


def look_up_status(status: str, folder: Path | None = None) -> str:
    """Return the category of a known status word, or an empty string if the word is unknown."""
    word = normalise_name(status)
    return next(
        (category for category, words in get_known_names("statuses", folder).items() if word in words), ""
    )


def _is_brief(status: Mapping[str, float | None], typical_s: float) -> bool:
    longest_s = status["longest_s"]
    return longest_s is not None and longest_s <= _MAX_NO_SHOW_SERVICE_S and longest_s < typical_s / 3
