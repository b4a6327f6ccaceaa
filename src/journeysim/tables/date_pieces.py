"""Completion of dates, times and names that are split across columns, inconsistent or incomplete."""

from __future__ import annotations

from calendar import isleap
from collections.abc import Sequence
from datetime import UTC, date, datetime
from itertools import pairwise
from pathlib import Path

import numpy as np

from journeysim.language import lazy_format
from journeysim.tables.cell_dates import MONTHS_PER_YEAR, DateOrder, infer_date_order, parse_title_dates
from journeysim.tables.column_names import get_known_names, match_columns_by_name, normalise_name
from journeysim.tables.spreadsheets import SheetTitle
from journeysim.utils.deferred import pl
from journeysim.utils.units import BoolArray, FloatArray, IntArray

DATETIME_COLUMN = "date and time"
"""Name of the column that combines year, month, day, hour, minute and second."""
_FIRST_NAME, _LAST_NAME = "first name", "last name"
_DATE = (
    r"\d[-/.年년] ?\d{1,2}[-/.月월] ?\d|\d-[A-Za-z]{3}-\d|[A-Za-z]{3}[-. ]+(?:\d{1,2},? )?20\d\d"
    r"|^(?:20\d{6}|20\d{12}|1\d{9}|1\d{12}|[2-7]\d{4}\.\d+)$"
)
"""A pattern that matches a date, written as text or as an epoch or spreadsheet serial number."""
_NUMERIC_DATE = r"^\d{1,4}[-/.]\d{1,2}[-/.]\d"
_CLOCK = r"(^|[^\d.])\d{1,2}[:.hH时点]\d\d([^\d]|$)"
_DOTTED_TIME = r"^([01]?\d|2[0-3])\.[0-5]\d(\.[0-5]\d)?$"
_DASH_BEFORE_CLOCK = r"^(\d{4}-\d\d-\d\d)[-_](\d\d)[.:-](\d\d)[.:-](\d\d)"
"""A timestamp in IBM Db2 format, such as 2027-03-01-07.00.57."""
_MAX_INVALID_DATE_SHARE = 0.1
"""Maximum share of impossible dates in a column that is still treated as dates."""
_YEAR_LAST = r"^(?<one>\d{1,2})(?<mark>[-/.])(?<other>\d{1,2})[-/.](?<year>\d{4}|\d\d)"
_DATE_TOLERANCE_DAYS = 7
_LEAP_YEAR, _LEAP_DAY = 2000, (2, 29)
_DATE_WITHOUT_YEAR = (
    r"^(?<first>\d{1,2})(?<mark>[./-])(?<second>\d{1,2})[./-]?(?: -)? +(?<clock>\d{1,2}:\d\d.*)$"
)


def complete_dates(
    cells: pl.DataFrame, titles: Sequence[SheetTitle], file: Path, order: DateOrder | None = None
) -> tuple[pl.DataFrame, str]:
    """Convert a table's partial or inconsistently written dates to full dates.

    Separate date columns are joined, formats are unified and missing years are added.

    Parameters
    ----------
    titles : the titles of the table's sheets, which can contain the date.
    file : the source file, whose name can also contain the date. Dates without a year are taken to be the
        latest ones before the file was saved.
    order : the order of day and month in those dates, if it is known.

    Returns
    -------
    The table, and a note on what was changed.
    """
    saved = datetime.fromtimestamp(file.stat().st_mtime, UTC).astimezone().date()
    cells = _join_name_parts(_join_date_parts(cells))
    cells = pl.DataFrame(
        [normalise_dotted_times(column) if _are_times_not_dates(column) else column for column in cells]
    )
    cells, note = _add_title_dates(cells, saved, titles, file.stem)
    yearless = []
    for name in cells.columns:
        column = cells[name]
        if column.dtype != pl.String:
            continue
        examples = column.drop_nulls().head(20)
        if examples.str.contains(_DASH_BEFORE_CLOCK).any():
            column = column.str.replace(_DASH_BEFORE_CLOCK, "$1 $2:$3:$4")
            cells = cells.with_columns(column)
        if (resolved := resolve_date_formats(column)) is not column:
            cells, column = cells.with_columns(resolved), resolved
            note = lazy_format("dates in several formats, with the day/month order detected for each format")
        if examples.str.contains(_NUMERIC_DATE).all() and (unified := unify_date_order(column)) is not None:
            cells = cells.with_columns(unified)
            note = lazy_format(
                "a mix of day-first and month-first dates, resolved from the neighbouring rows"
            )
        if examples.str.contains(_DATE_WITHOUT_YEAR).any():
            yearless.append(column)
    if yearless:
        order = order or _infer_yearless_order(pl.concat(yearless), saved)
        latest = _find_latest_date(pl.concat(yearless), saved, order)
        cells = cells.with_columns(_add_year(column, latest, order) for column in yearless)
        note = lazy_format(
            "dates without a year, assumed to be the most recent ones before the file was saved on {}", saved
        )
    return cells, note


def normalise_dotted_times(column: pl.Series) -> pl.Series:
    """Rewrite times of day such as 09.04 or 09.04.57 with colons, unless they are numbers or dates."""
    texts = _find_dotted_times(column)
    if texts is None:
        return column
    has_seconds = texts.str.count_matches(".", literal=True).max() == 2
    if has_seconds and texts.n_unique() < len(texts) / 2 and not _are_times_not_dates(column):
        return column  # a value such as 02.03.27 that repeats in many rows is a date
    return column.str.replace_all(".", ":", literal=True).zip_with(column.str.contains(_DOTTED_TIME), column)


def _find_dotted_times(column: pl.Series) -> pl.Series | None:
    """Find the cells of a column that hold times written with dots, such as 09.04.

    Return None unless nearly all cells with digits look like such times.
    """
    if column.dtype != pl.String or not column.drop_nulls().head(20).str.contains(_DOTTED_TIME).any():
        return None
    texts = column.filter(column.str.contains(r"\d"))
    dotted = texts.filter(texts.str.contains(_DOTTED_TIME))
    # Without seconds, a single 25.70 shows that the column holds numbers.
    needed = _MIN_MATCH_SHARE if dotted.str.contains(r"\..*\.").all() else 1.0
    return dotted if len(dotted) >= needed * len(texts) else None


def _are_times_not_dates(column: pl.Series) -> bool:
    """Return whether a column of values such as 07.00.57 holds times of day rather than dates."""
    texts = _find_dotted_times(column)
    if texts is None or not texts.str.contains(r"\..*\.").all():
        return False
    parts = texts.unique().str.split(".")
    first, second = (parts.list.get(at).cast(pl.Int64) for at in (0, 1))
    impossible = (
        (first == 0)
        | (second == 0)
        | (second > 31)
        | ((first > MONTHS_PER_YEAR) & (second > MONTHS_PER_YEAR))
    )
    return bool(impossible.sum() > _MAX_INVALID_DATE_SHARE * len(parts))


def resolve_date_formats(column: pl.Series) -> pl.Series:
    """Rewrite a column of mixed date formats, such as 03-15-2027 and 15/03/2027, as year-month-day.

    One unambiguous date determines the order of all dates with the same separator. If there is none, the
    order that falls within the range of the year-first dates is used; failing that, dotted dates are day
    first. A column that can be read in a single order is returned unchanged.
    """
    if column.dtype != pl.String or not column.drop_nulls().head(20).str.contains(_NUMERIC_DATE).any():
        return column
    starts = column.filter(column.str.contains(r"^\d{1,2}[-/.]")).str.head(10).unique()
    dates = starts.str.extract_groups(_YEAR_LAST).struct.unnest().drop_nulls()
    if dates.is_empty():
        return column
    known = column.str.extract(r"^(\d{4}-\d\d-\d\d)").str.to_date("%F", strict=False).drop_nulls()
    is_day_first, is_inferred = {}, False
    for (separator,), of_form in dates.group_by("mark"):
        one, other, year = (of_form[at].cast(pl.Float64).to_numpy() for at in ("one", "other", "year"))
        year = np.where(year < 100, year + 2000, year)
        readings = (_to_epoch_days(year, other, one), _to_epoch_days(year, one, other))
        day_first, month_first = (
            bool((np.isfinite(own) & np.isnan(rival)).any()) for own, rival in (readings, readings[::-1])
        )
        if not day_first and not month_first and len(known):
            days = known.to_physical().to_numpy()
            near = [
                int(
                    np.sum(
                        (reading >= days.min() - _DATE_TOLERANCE_DAYS)
                        & (reading <= days.max() + _DATE_TOLERANCE_DAYS)
                    )
                )
                for reading in readings
            ]
            day_first = near[0] > near[1] or (near[0] == near[1] and separator == ".")
            month_first = near[0] < near[1]
            is_inferred |= day_first != month_first
        if day_first != month_first or (separator == "." and not day_first):
            is_day_first[separator] = not month_first
    if len(set(is_day_first.values())) < 2 and not is_inferred:
        return column
    for separator, day_first in is_day_first.items():
        month_day = "${2}-${1}" if day_first else "${1}-${2}"
        two = rf"^(\d{{1,2}})[{separator}](\d{{1,2}})[{separator}]"
        column = column.str.replace(rf"{two}(?:20)?(\d\d)\b", f"20${{3}}-{month_day}")
        column = column.str.replace(rf"{two}(\d{{4}})\b", f"${{3}}-{month_day}")
    return column


def _add_title_dates(
    cells: pl.DataFrame, saved: date, titles: Sequence[SheetTitle], file: str
) -> tuple[pl.DataFrame, str]:
    """Add a missing date column, taking the dates from titles, sheet names or the file name.

    This applies only to a table that records times of day without dates.
    """
    own = cells.select(pl.exclude("sheet"))
    texts = [column.drop_nulls().head(20) for column in own if column.dtype == pl.String]
    has_dates = len(texts) < own.width or any(text.str.contains(_DATE).any() for text in texts)
    if has_dates or not any(len(text) and text.str.contains(_CLOCK).all() for text in texts):
        return cells, ""
    above = [title.above for title in titles]
    context = " ".join([file, *above])
    for named in ([title.sheet for title in titles], above, [file] if len(titles) == 1 else []):
        if days := parse_title_dates(named, context, saved):
            rows = [
                day.isoformat() for day, title in zip(days, titles, strict=True) for _ in range(title.rows)
            ]
            span = lazy_format("{} to {}", min(days), max(days)) if len(days) > 1 else str(days[0])
            return cells.with_columns(pl.Series("date", rows)), lazy_format(
                "dates taken from the title: {}", span
            )
    return cells, ""


def _join_date_parts(cells: pl.DataFrame) -> pl.DataFrame:
    """Combine separate year, month, day, hour, minute and second columns into one column."""
    pieces = match_columns_by_name(cells.columns, get_known_names("pieces"))
    if not {"year", "month", "day"} <= pieces.keys():
        return cells

    def piece(key: str) -> pl.Expr:
        if key not in pieces:
            return pl.lit("00")
        return pl.col(pieces[key]).cast(pl.String).str.replace(r"\.0+$", "").str.zfill(2)

    day = pl.concat_str([piece(key) for key in ("year", "month", "day")], separator="-")
    clock = pl.concat_str([piece(key) for key in ("hour", "minute", "second")], separator=":")
    combined = pl.concat_str([day, clock], separator=" ") if "hour" in pieces else day
    return cells.select(
        combined.alias(DATETIME_COLUMN if "hour" in pieces else "date"), pl.exclude(list(pieces.values()))
    )


def _join_name_parts(cells: pl.DataFrame) -> pl.DataFrame:
    """Combine first-name and last-name columns, so that different people are not confused."""
    plain = {normalise_name(name): name for name in cells.columns}
    for key, last in plain.items():
        first = plain.get(key.replace(_LAST_NAME, _FIRST_NAME))
        if key.endswith(_LAST_NAME) and first is not None:
            combined = pl.concat_str(first, last, separator=" ").alias(key.removesuffix(_LAST_NAME) + "name")
            cells = cells.with_columns(combined).drop(first, last)
    return cells


def _infer_yearless_order(texts: pl.Series, saved: date) -> DateOrder:
    """Infer the order of day and month in dates such as 03/02, from their values or else their notation."""
    parts = texts.str.extract_groups(_DATE_WITHOUT_YEAR).struct.unnest().drop_nulls()
    pairs = parts.select(pl.col("first", "second").cast(pl.Int64)).unique().rows()
    dates = [(a, b, _LEAP_YEAR) for a, b in pairs if min(a, b) <= MONTHS_PER_YEAR and max(a, b) <= 31]
    if order := infer_date_order(dates, "dmy" if parts["mark"][0] == "." else None):
        return order
    if parts["clock"].str.contains(r"(?i)[ap]\.? ?m").any():
        return "mdy"
    # The dates stay ambiguous as they are written. Whatever settles them, a recent year is the likelier one.
    return "mdy" if max(pairs) <= (saved.month, saved.day) else "dmy"


def _find_latest_date(texts: pl.Series, saved: date, order: DateOrder) -> date:
    """Return the day up to which dates without a year reach: ``saved``, unless 29 February rules that out."""
    parts = texts.str.extract_groups(_DATE_WITHOUT_YEAR).struct.unnest()
    month, day = ("second", "first") if order == "dmy" else ("first", "second")
    written = parts.select(pl.format(f"{_LEAP_YEAR}-{{}}-{{}}", month, day).unique()).to_series()
    days: list[date] = written.str.to_date("%F", strict=False).drop_nulls().unique().sort().to_list()
    year = saved.year - ((saved.month, saved.day) < _LEAP_DAY)
    if date(_LEAP_YEAR, *_LEAP_DAY) not in days or isleap(year):
        return saved
    # The log moves as a whole to the last leap day. It ends where the longest gap in its year begins.
    _gap, last = max(((after - each).days % 366, each) for each, after in pairwise([*days, days[0]]))
    leap_year = next(filter(isleap, range(year, 0, -1)))
    return last.replace(year=leap_year + ((last.month, last.day) < _LEAP_DAY))


def _add_year(column: pl.Series, saved: date, order: DateOrder) -> pl.Series:
    """Add the missing year to dates such as 03/02.

    The latest year that is not after ``saved`` is chosen.
    """
    parts = column.str.extract_groups(_DATE_WITHOUT_YEAR).struct.unnest()
    first, second = (pl.col(key).cast(pl.Int64) for key in ("first", "second"))
    day, month = (first, second) if order == "dmy" else (second, first)
    is_later = 100 * month + day > 100 * saved.month + saved.day
    year = pl.when(is_later).then(pl.lit(str(saved.year - 1))).otherwise(pl.lit(str(saved.year)))
    combined = pl.format("{}{}{}{}{} {}", "first", "mark", "second", "mark", year, "clock")
    return parts.select(pl.coalesce(combined, column).alias(column.name)).to_series()


_WORD_BEFORE_TIME = r"^(?<date>.*?)(?<word>[^\W\d_][^\d:]*?) ?(?<hour>\d{1,2})(?<rest>:\d\d(?::\d\d)?)$"
_WORD_AFTER_TIME = r"^(?<date>.*?)(?<hour>\d{1,2})(?<rest>:\d\d(?::\d\d)?) ?(?<word>[^\W\d_][^\d:]*)$"
"""A time preceded or followed by a word, such as 오후 1:04 or 1:04 μ.μ."""
_DATE_PARTS = r"^(?<first>\d{1,4})[-/.](?<second>\d{1,2})[-/.](?<third>\d{1,4})(?<rest>\D.*)?$"
_MIN_MATCH_SHARE, _MAX_BACKWARD_SHARE, _MIN_SCORE_GAP = 0.95, 0.05, 0.002
_HALF_DAY_HOURS = 12
_DAYTIME_HOURS = (7, 20)


def convert_to_24_hour(text: pl.Series) -> pl.Series:
    """Convert times with AM/PM words in any language to the 24-hour clock; leave others unchanged.

    The data shows which word means PM: with the wrong choice, times go backwards at noon and fall at night.
    """
    for pattern in (_WORD_BEFORE_TIME, _WORD_AFTER_TIME):
        parts = text.str.extract_groups(pattern).struct.unnest()
        known = parts.drop_nulls("word")
        words = known["word"].str.strip_chars().unique().sort().to_list()
        if len(words) != 2 or known.height < _MIN_MATCH_SHARE * text.count():
            continue
        hour = parts["hour"].cast(pl.Int64)
        if int(hour.max() or 0) > _HALF_DAY_HOURS:  # type: ignore[arg-type]
            return text
        penalties = []
        for afternoon in words:
            is_later = parts["word"].str.strip_chars() == afternoon
            hours = hour % 12 + 12 * is_later.cast(pl.Int64)
            at = hours * 60 + parts["rest"].str.slice(1, 2).cast(pl.Int64)
            goes_back = (at.diff() < 0) & (parts["date"] == parts["date"].shift(1))
            at_night = ~hours.is_between(*_DAYTIME_HOURS)
            penalties.append((float(goes_back.mean() or 0) + float(at_night.mean() or 0), hours))
        (least, hours), (more, _) = sorted(penalties, key=lambda one: one[0])
        if more - least < _MIN_SCORE_GAP:
            return text
        combined = parts.select(pl.concat_str("date", hours.cast(pl.String).str.zfill(2), "rest"))
        return combined.to_series().alias(text.name)
    return text


def unify_date_order(column: pl.Series) -> pl.Series | None:
    """Rewrite a column that mixes day-first and month-first dates as year-month-day.

    Mixed orders arise when a spreadsheet swaps 01/02 but leaves 13/02, or when two exports are concatenated.
    An ambiguous date is resolved to the reading closest to the unambiguous dates around it.

    Returns
    -------
    None if all dates have the same order, or if the rows are not chronological.
    """
    parts = column.str.extract_groups(_DATE_PARTS).struct.unnest()
    if parts["first"].count() < _MIN_MATCH_SHARE * column.count() or not parts["first"].count():
        return None
    first, second, third = (
        parts[name].cast(pl.Float64).fill_null(np.nan).to_numpy() for name in ("first", "second", "third")
    )
    is_iso = first > 31
    year = np.where(is_iso, first, np.where(third < 100, third + 2000, third))
    one, other = np.where(is_iso, third, first), second
    if not _has_mixed_orders(is_iso, one, other):
        return None
    readings = np.stack(
        [_to_epoch_days(year, other, one), _to_epoch_days(year, one, other)]
    )  # day first, then month first
    is_unambiguous = np.isfinite(readings).sum(axis=0) == 1
    unambiguous = pl.Series(
        np.where(is_unambiguous, np.nanmin(np.where(np.isfinite(readings), readings, np.inf), axis=0), np.nan)
    )
    neighbours = [
        unambiguous.fill_nan(None).fill_null(strategy=candidate).to_numpy()
        for candidate in ("forward", "backward")
    ]
    distances = np.stack(
        [np.fmin(*(np.abs(candidate - near) for near in neighbours)) for candidate in readings]
    )
    days = np.where(
        np.nan_to_num(distances[0], nan=np.inf) <= np.nan_to_num(distances[1], nan=np.inf), *readings
    )
    known = days[np.isfinite(days)]
    if not is_unambiguous.any() or np.mean(np.diff(known) < -1) > _MAX_BACKWARD_SHARE:
        return None
    date = pl.Series(days).fill_nan(None).cast(pl.Int32).cast(pl.Date).dt.to_string("%Y-%m-%d")
    combined = parts.select(pl.concat_str(date, pl.col("rest").fill_null("")))
    return combined.to_series().alias(column.name)


def _has_mixed_orders(is_iso: BoolArray, one: FloatArray, other: FloatArray) -> bool:
    """Return whether a column mixes day-first and month-first dates.

    This includes ISO dates whose day and month may be swapped.
    """
    both = (one[~is_iso] > MONTHS_PER_YEAR).any() and (other[~is_iso] > MONTHS_PER_YEAR).any()
    swapped = is_iso.any() and not is_iso.all() and not (np.fmax(one, other)[is_iso] > MONTHS_PER_YEAR).any()
    return bool(both or swapped)


def _to_epoch_days(year: FloatArray, month: FloatArray, day: FloatArray) -> FloatArray:
    """Return the days since 1970 for each date, or NaN for an invalid date."""
    is_date = (month >= 1) & (month <= MONTHS_PER_YEAR) & (day >= 1) & (day <= 31) & np.isfinite(year)
    months: IntArray = np.where(is_date, (year - 1970) * 12 + month - 1, 0).astype(np.int64)
    first = months.astype("datetime64[M]").astype("datetime64[D]").astype(np.float64)
    return np.where(is_date, first + day - 1, np.nan)
