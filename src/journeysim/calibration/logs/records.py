"""Reading and cleaning of ticket machine and call centre logs, with a report of every rule applied.

Waits and service times are computed from timestamps. Impossible values are discarded, but their rows still
count as arrivals.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Protocol, TypedDict, TypeVar, runtime_checkable
from zoneinfo import ZoneInfo

import polars as pl

from journeysim.calibration.estimation.arrival_rates import (
    MIN_COMPARABLE,
    ArrivalFit,
    RecurringDays,
    find_recurring_days,
)
from journeysim.calibration.estimation.case_outcomes import CASE_OUTCOME, assign_outcomes, read_outcome_text
from journeysim.calibration.estimation.change_points import (
    ChangePoint,
    detect_changes,
    detect_renamed_needs,
    find_stable_period_start,
)
from journeysim.calibration.estimation.log_times import ROUNDING_S, find_time_step_s
from journeysim.calibration.logs.row_texts import describe_rows
from journeysim.calibration.logs.ticket_rules import (
    ANY_NEED,
    HALF_DAY_H,
    ColumnAmbiguity,
    add_wait_and_service_columns,
    check_unusable_rows,
    find_column_ambiguity,
)
from journeysim.errors import AmbiguousInputError, InputError, Problem, suggest_name
from journeysim.examples import resolve_records_file
from journeysim.journey.calendar.public_holidays import (
    get_holiday_name,
    is_public_holiday,
    is_working_weekend,
)
from journeysim.journey.yaml.scalars import MAX_KINDS, sanitise_name
from journeysim.language import contains_message, gettext_noop, join_messages, lazy_format
from journeysim.tables.cell_dates import FIRST_ASSUMED_DATE, DateOrder
from journeysim.tables.column_names import load_column_answers
from journeysim.tables.faults import DataFileError
from journeysim.tables.labels import choose_spellings, describe_spellings
from journeysim.tables.logs.cell_roles import build_status_expr, classify_statuses
from journeysim.tables.logs.cleaning import CleanRows, LogCleaner, QualityFinding, filter_by_place
from journeysim.tables.logs.hand_kept.sheet_days import NO_WEEKDAYS_NOTE, WEEKDAYS_ONLY_NOTE
from journeysim.tables.logs.hand_kept.sheet_times import SHEET_ROLES
from journeysim.tables.logs.log_files import AmbiguousDatesError, MissingDatesError, UnusableLogError
from journeysim.tables.logs.ticket_columns import TICKET_ROLES
from journeysim.tables.logs.ticket_log import TIME_COLUMNS, read_tickets
from journeysim.tables.parquet_files import stream_parquet
from journeysim.tables.plain_text import BLANK_MARKERS, NAMES_LIKE_MARKERS
from journeysim.tables.rows import DataFile, check_data_file, to_polars
from journeysim.utils.guesses import hint_at_arguments

__all__ = ["Log", "QualityFinding", "read_files", "read_log"]

RowsT = TypeVar("RowsT")

UNUSUAL_LOW_RATIO, UNUSUAL_HIGH_RATIO, SURGE_RATIO = 0.6, 1.5, 2.5
"""Limits on a day's arrivals relative to its weekday's median, and a half hour's relative to its median."""
_MAX_LISTED_DAYS = 12
_TEXT_COLUMNS = ("need", "segment", "server", "id", "rating")
TICKET_COLUMNS: Mapping[str, Any] = {
    **dict.fromkeys((*TIME_COLUMNS, "called"), pl.Datetime("us")),
    **dict.fromkeys(_TEXT_COLUMNS, pl.String),
    "date": pl.Date,
    **dict.fromkeys(("wait_s", "service_s", "after_s", "no_show_s"), pl.Float64),
    "served": pl.Boolean,
    "usual_day": pl.Boolean,
}
"""Names and types of the columns of `Log.tickets`."""
COLUMN_HINT = gettext_noop("specify the column with --column {}=NAME")
OTHER_CATEGORY = "Other"
"""Name under which needs or segments that are too rare to model separately are pooled."""


@dataclass(frozen=True)
class Log:
    """A cleaned log, with a report on how it was read and what was corrected.

    Parameters
    ----------
    tickets : one row per ticket or call, in order of arrival. The times ``arrived``, ``started``, ``ended``,
        ``left`` and ``called`` are local, and null if unknown. A customer who had already left has a call
        time but no start. ``need``, ``segment``, ``server``, ``id`` and ``rating`` are text, and null if
        unknown. If there is only one need, it is called "any". ``date`` is the business day, which can end
        after midnight. ``wait_s`` and ``service_s`` are in seconds, and null if unusable. ``after_s`` is the
        wrap-up time, and ``no_show_s`` is the recorded duration of the call of a customer who had left.
        ``served`` says whether the customer was served, and ``usual_day`` is false on days that are excluded
        from a fit.
    reading : notes on how each column was interpreted.
    quality : the problems found in the rows, and how each was handled.
    names : names of the log's files and their columns.
    doubt : an alternative interpretation of the columns. None if the data do not suggest one, or if the user
        named the columns.
    place : the branch's name in the records, or empty if they do not name it.
    changes, returning : lasting changes in the branch, in date order, and recurring days with unusual demand.
        Only for logs of tickets and calls.
    renamed : mapping from former names of needs to the current names, which ``tickets`` uses throughout.
    """

    tickets: pl.DataFrame
    reading: tuple[str, ...]
    quality: tuple[QualityFinding, ...]
    names: tuple[str, ...] = ()
    changes: tuple[ChangePoint, ...] = ()
    returning: tuple[RecurringDays, ...] = ()
    doubt: ColumnAmbiguity | None = None
    place: str = ""
    renamed: Mapping[str, str] = field(default_factory=dict)

    def complete_week(self, days: ArrivalFit) -> ArrivalFit:
        """Return estimated hours and rates, which hold for Monday to Friday if the weekdays are assumed."""
        days = replace(days, has_assumed_dates=self.has_assumed_dates)
        return days.spread_over_week() if self.has_assumed_weekdays else days

    @property
    def has_assumed_dates(self) -> bool:
        """Whether the records have no dates, so that those of ``tickets`` are made up."""
        return _has_assumed_dates(self.reading, self.tickets)

    @property
    def has_assumed_weekdays(self) -> bool:
        """Whether the records do not even name weekdays, so that all days are stored as Mondays."""
        return self.has_assumed_dates and any(
            contains_message(note, NO_WEEKDAYS_NOTE) for note in self.reading
        )


def _has_assumed_dates(reading: Iterable[str], rows: pl.DataFrame) -> bool:
    """Return whether all dates are made up, which they are not if another file has real ones."""
    notes = NO_WEEKDAYS_NOTE, WEEKDAYS_ONLY_NOTE
    if not any(contains_message(line, note) for line in reading for note in notes):
        return False
    return bool((rows["date"].dt.year() <= FIRST_ASSUMED_DATE.year + 1).all())


class LogReadOptions(TypedDict, total=False):
    """The user's options for reading a log of any kind; see `read_log`."""

    columns: Mapping[str, str] | None
    zone: str | None
    date_order: DateOrder | None
    until: date | None
    place: str | None


@runtime_checkable
class DataFrameLike(Protocol):
    """A polars or pandas DataFrame."""

    @property
    def columns(self) -> Any: ...


@hint_at_arguments
def read_log(
    paths: str | Path | Iterable[str | Path] | DataFrameLike,
    *,
    columns: Mapping[str, str] | None = None,
    zone: str | None = None,
    date_order: DateOrder | None = None,
    until: date | str | None = None,
    place: str | None = None,
    country: str = "",
) -> Log:
    """Read and clean the log of a ticket machine or call centre.

    Parameters
    ----------
    paths : one or more CSV, Excel or Parquet files with one row per ticket or call, or a polars or pandas
        DataFrame.
    columns : mapping from column roles to the column names in the files. The roles are ``arrived``,
        ``started``, ``ended``, ``left``, ``day``, ``need``, ``segment``, ``server``, ``place``, ``outcome``,
        ``id``, ``case_outcome``, and the durations ``wait_min``, ``wait_s``, ``service_min`` and
        ``service_s``. On a sheet without clock times, ``arrived_min`` or ``arrived_s`` is the time since the
        start, and ``gap_min`` or ``gap_s`` that since the previous arrival. Columns that are not given are
        recognised by name.
    zone : time zone of the branch, such as ``Europe/Warsaw``.
    date_order : order of day, month and year, for ambiguous dates.
    until : last date to include.
    place : the branch to read, if the files cover several.
    country : country code, such as ``CN``, used to recognise public holidays.

    Raises
    ------
    InputError
        The log cannot be used. The error lists all the problems found.
    """
    known = [*TICKET_ROLES, *SHEET_ROLES, "wait", "service", CASE_OUTCOME]
    unknown = [key for key in columns or () if key not in known]
    if unknown:
        problem = "this is not a known column role"
        raise InputError(
            [Problem("", 0, 0, f"columns.{key}", problem, "", suggest_name(key, known)) for key in unknown]
        )
    last = parse_date_argument("until", until)
    with TemporaryDirectory() as folder:
        files = (
            [write_frame_to_file(paths, Path(folder))]
            if isinstance(paths, DataFrameLike)
            else to_paths(paths)
        )
        rows = read_files(
            files, zone, lambda files, zone: read_tickets(files, columns or {}, zone=zone, order=date_order)
        )
        log = _clean_tickets(rows, last, place, country)
        if set(columns or ()) - {CASE_OUTCOME} or any(
            load_column_answers(file.path.parent) for file in rows.sources.files
        ):
            return log
        ambiguity = find_column_ambiguity(
            rows,
            log.tickets,
            lambda columns: (
                read_log(
                    paths,
                    columns=columns,
                    zone=zone,
                    date_order=date_order,
                    until=last,
                    place=place,
                    country=country,
                ).tickets
            ),
        )
        check_unusable_rows(rows, log.quality, ambiguity)
        return replace(log, doubt=ambiguity)


def write_frame_to_file(table: DataFrameLike, folder: Path, name: str = "DataFrame") -> DataFile:
    """Write a DataFrame to a Parquet file, because all log readers take files."""
    path = folder / "DataFrame.parquet"
    stream_parquet(path, to_polars(table).with_columns(pl.col(pl.Null).cast(pl.String)))
    return DataFile(path, name, is_text=False)


def to_paths(paths: str | Path | Iterable[str | Path] | DataFrameLike) -> list[Path]:
    """Convert one file name or several to a list of paths."""
    several = [paths] if isinstance(paths, str | Path) else [] if hasattr(paths, "columns") else list(paths)
    if several and all(isinstance(path, str | Path) for path in several):
        return [Path(path) for path in several]
    type_name = type(paths if hasattr(paths, "columns") or not several else several[0]).__name__
    hint = "save the table to a file, such as log.csv"
    raise InputError.at("", "the name of a log file is required", type_name, hint)


def parse_date_argument(name: str, day: date | str | None) -> date | None:
    """Parse an argument that is a date, an ISO date string such as 2027-03-31, or None."""
    try:
        return date.fromisoformat(day) if isinstance(day, str) else day
    except ValueError:
        raise InputError.at(name, "a date is required", str(day), "for example 2027-05-31") from None


def read_files(
    paths: Sequence[Path | DataFile],
    zone: str | None,
    read: Callable[[Sequence[DataFile], str | None], RowsT],
) -> RowsT:
    """Read a log's files with the given reader function, after checking the paths and time zone.

    The reader is called as ``read(files, zone)``.

    Raises
    ------
    InputError
        The error lists all problems together: missing files, files that are not tables, an unknown time zone,
        and anything that ``read`` rejects.
    """
    problems: list[Problem] = []
    files: list[DataFile] = []
    for path in paths:
        if isinstance(path, DataFile):
            files.append(path)
            continue
        try:
            file = resolve_records_file(path)
            if not file.is_file():
                raise DataFileError("file", "there is no such file")
            files.append(check_data_file(file, str(path), path.name))
        except DataFileError as fault:
            problems.append(Problem(str(path), 0, 0, "", *fault.parts))
    if zone is not None:
        try:
            ZoneInfo(zone)
            pl.Series([datetime(2027, 1, 4)]).dt.replace_time_zone(zone)  # noqa: DTZ001 (it gets one)
        except KeyError, OSError, ValueError, pl.exceptions.PolarsError:
            hint = "write it as Europe/Warsaw or Asia/Shanghai"
            problems.append(Problem("--timezone", 0, 0, "", "there is no such time zone", zone[:60], hint))
            zone = None
    try:
        rows = read(files, zone) if files else None
    except UnusableLogError as error:
        log_problems = _list_log_problems(error)
        open_answers = {fault.answers for _, fault in error.faults}
        if problems or error.problems or len(open_answers) != 1 or open_answers == {()}:
            raise InputError([*problems, *log_problems]) from None
        raise AmbiguousInputError(log_problems, open_answers.pop()) from None
    if problems or rows is None:
        raise InputError(problems or [Problem("", 0, 0, "", "a log is required")])
    return rows


def _list_log_problems(error: UnusableLogError) -> list[Problem]:
    """Convert an error from reading a log to messages that suggest command-line options as fixes."""
    problems = []
    for file, fault in error.faults:
        problem, found, hint = fault.parts
        if isinstance(fault, AmbiguousDatesError):
            hint = lazy_format(
                "add --date-order dmy if {} starts with the day, or --date-order mdy if it starts with the "
                "month",
                fault.example,
            )
        elif isinstance(fault, MissingDatesError):
            hint = "if another column has the date, add --column day=NAME"
        elif fault.key != "file" and not hint:
            hint = lazy_format(COLUMN_HINT, fault.key)
        problems.append(
            Problem(file.shown, 0, 0, "" if fault.key == "file" else fault.key, problem, found, hint)
        )
    return [*problems, *error.problems]


def filter_place(rows: pl.DataFrame, place: str | None) -> pl.DataFrame:
    """Select the log rows of one branch or office; see `filter_by_place`."""
    try:
        return filter_by_place(rows, place)
    except DataFileError as fault:
        problem, found, hint = fault.parts
        problems = [
            Problem(
                "--branch",
                0,
                0,
                "",
                problem,
                found,
                hint or "if a column has the branch, add --column place=NAME",
            )
        ]
        raise (
            AmbiguousInputError(problems, fault.answers) if fault.answers else InputError(problems)
        ) from None


def clean_branch_rows(read: CleanRows, place_rows: pl.DataFrame) -> tuple[LogCleaner, list[str]]:
    """Add business dates, waits and service times to the rows of one branch, with notes on its labels."""
    log_columns = set(read.rows.columns)
    place_rows = add_missing_columns(
        add_missing_columns(place_rows, pl.Datetime("us"), (*TIME_COLUMNS, "called")),
        pl.String,
        _TEXT_COLUMNS,
    )
    rows = place_rows.with_columns(map(_clean_text_column, _TEXT_COLUMNS))
    notes = [note for key in ("need", "segment") for note in describe_spellings(_choose_spellings(rows[key]))]
    cleaning = LogCleaner(normalise_names(rows, "need", "segment"), read.sources)
    if rows["need"].count():
        cleaning.fix_rows(
            "no need recorded",
            pl.col("need").is_null(),
            lazy_format("treated as {}", OTHER_CATEGORY),
            need=pl.lit(OTHER_CATEGORY),
        )
    for key in ("need", "segment"):
        pool_rare_names(cleaning, key)
    step_s = find_time_step_s(cleaning.rows["arrived"])
    notes += _classify_statuses(cleaning)
    cleaning.rows = cleaning.rows.with_columns(date=compute_business_date(cleaning.rows["arrived"]))
    add_wait_and_service_columns(cleaning, log_columns, max(step_s, ROUNDING_S))
    clean_outcomes(cleaning, pl.struct("file", "row"), pl.col("arrived"))
    if step_s > 1:
        written = lazy_format("whole minutes") if step_s == 60 else lazy_format("steps of {} s", step_s)
        done = "kept, so waits and service times are only this precise"
        cleaning.flag_rows(
            lazy_format("times recorded in {}", written), pl.col("arrived").is_not_null(), done
        )
    if "wait" in log_columns:
        differs = (pl.col("wait") - pl.col("wait_s")).abs() > 60
        cleaning.flag_rows(
            "a recorded wait that does not match the timestamps", differs, "recalculated from the timestamps"
        )
    return cleaning, notes


def _clean_tickets(
    read: CleanRows,
    until: date | None,
    place: str | None,
    country: str,
) -> Log:
    """Clean ticket rows into a `Log`, adding waits, service times and data quality findings."""
    log_columns = set(read.rows.columns)
    place_rows = filter_place(read.rows, place)
    places = (
        place_rows["place"].cast(pl.String).str.strip_chars().drop_nulls().unique().to_list()
        if "place" in place_rows
        else []
    )
    place_name = places[0] if len(places) == 1 and re.search(r"[^\W\d_]", places[0]) else ""
    cleaning, notes = clean_branch_rows(read, place_rows)
    reading, outcome = [*read.reading, *notes], log_columns & {CASE_OUTCOME}
    rows = cleaning.rows.with_columns(
        pl.col("need").fill_null(ANY_NEED),
        called=pl.coalesce("called", "started"),
        after_s=pl.col("after") if "after" in log_columns else pl.lit(None, pl.Float64),
    ).sort("arrived", maintain_order=True)
    rows, cutoff_notes = drop_later_rows(rows, pl.col("date"), until)
    reading += [*cutoff_notes, *describe_rows(rows)]
    if renamed := detect_renamed_needs(rows):
        rows = rows.with_columns(pl.col("need").replace(renamed))
        names = join_messages([lazy_format("{} is now {}", old, new) for old, new in renamed.items()])
        reading.append(lazy_format("renamed services: {}", names))
    changes: tuple[ChangePoint, ...] = ()
    recurring: tuple[RecurringDays, ...] = ()
    if _has_assumed_dates(reading, rows):
        country = ""
    else:
        changes = detect_changes(rows)
        recurring = find_recurring_days(dict(rows.group_by("date").len().iter_rows()), country)
    recurring_dates = [day for kind in recurring for day in kind.dates]
    since = find_stable_period_start((change.since for change in changes), rows["date"])
    days, findings = _find_unusual_days(rows, since, recurring_dates, country)
    tickets = rows.with_columns(usual_day=~pl.col("date").is_in(days)).select(*TICKET_COLUMNS, *outcome)
    return Log(
        tickets,
        tuple(reading),
        (*read.findings, *cleaning.findings, *findings),
        read.sources.names,
        changes,
        recurring,
        place=place_name,
        renamed=renamed,
    )


def drop_later_rows(rows: pl.DataFrame, day: pl.Expr, until: date | None) -> tuple[pl.DataFrame, list[str]]:
    """Drop the log rows after a given date.

    Return the remaining rows, with a note on how many were dropped, if any.

    Raises
    ------
    InputError
        All rows are after the date.
    """
    retained = rows if until is None else rows.filter(day <= until)
    if retained.height == rows.height:
        return rows, []
    if retained.is_empty():
        hint = lazy_format("the records begin on {}", rows.select(day.min()).item())
        raise InputError.at("--until", "a date within the log is required", str(until), hint)
    return retained, [
        lazy_format("up to {}: {:,} later rows were not used", until, rows.height - retained.height)
    ]


def clean_outcomes(cleaning: LogCleaner, case: pl.Expr, order: pl.Expr) -> list[str]:
    """Clean the log column that records how each customer's case ended.

    Return the column's name in a list, or an empty list if there is no such column. See `assign_outcomes`.
    """
    if CASE_OUTCOME not in cleaning.rows.columns:
        return []
    cleaning.rows = normalise_names(cleaning.rows.with_columns(read_outcome_text()), CASE_OUTCOME)
    assign_outcomes(cleaning, case, order)
    return [CASE_OUTCOME]


def add_missing_columns(rows: pl.DataFrame, kind: Any, names: Iterable[str]) -> pl.DataFrame:
    """Add a null column for each of the given names that the table lacks."""
    return rows.with_columns(pl.lit(None, kind).alias(name) for name in names if name not in rows.columns)


def normalise_names(rows: pl.DataFrame, *columns: str) -> pl.DataFrame:
    """Convert the values in the given log columns to names that are valid in a journey map.

    Names that differ only in case, full-width letters or a final full stop are merged into the most common
    spelling.
    """
    return rows.with_columns(
        pl.col(key).replace(
            {name: sanitise_name(usual) for name, usual in _choose_spellings(rows[key]).items()}
        )
        for key in columns
    )


def _choose_spellings(names: pl.Series) -> dict[str, str]:
    return choose_spellings(dict(names.drop_nulls().value_counts().iter_rows()))


def _classify_statuses(cleaning: LogCleaner) -> list[str]:
    """Add a column that says whether each customer was served, based on the ticket's status.

    The column is named ``fate``. Also return a note on the statuses.
    """
    statuses = classify_statuses(cleaning.rows, cleaning.sources.folder)
    if statuses is None:
        cleaning.rows = cleaning.rows.with_columns(
            fate=pl.lit(None, pl.String), outcome=pl.lit(None, pl.String)
        )
        return []
    fate = build_status_expr().replace_strict(statuses["outcome"], statuses["fate"], default=None)
    cleaning.rows = cleaning.rows.with_columns(fate=fate, outcome=build_status_expr())
    listed = []
    for status, count, fate, reason, typical_s in statuses.iter_rows():
        fate_text = (
            lazy_format("{} ({})", lazy_format(fate), lazy_format(reason, typical_s))
            if reason
            else lazy_format(fate)
        )
        listed.append(lazy_format("{} ({:,}) means {}", status, count, fate_text))
    return [lazy_format("outcomes: {}", join_messages(listed))]


def pool_rare_names(cleaning: LogCleaner, key: str, max_names: int = MAX_KINDS) -> None:
    """Merge the rarest categories of a log column into "Other" if there are too many categories.

    The limit is the number of names that a map allows.
    """
    counts = cleaning.rows[key].drop_nulls().value_counts()
    names = counts.sort("count", key, descending=[True, False])[key]
    if len(names) > max_names:
        rare = pl.col(key).is_in(names[max_names - 1 :].implode())
        rule = lazy_format(
            "a {} that is not among the {} most frequent",
            key if key != "activity" else lazy_format("step"),
            max_names - 1,
        )
        cleaning.fix_rows(
            rule, rare, lazy_format("treated as {}", OTHER_CATEGORY), **{key: pl.lit(OTHER_CATEGORY)}
        )


def _clean_text_column(key: str) -> pl.Expr:
    """Strip whitespace from a column of names, and replace placeholders for missing values with null."""
    text = pl.col(key).cast(pl.String).str.strip_chars()
    return (
        pl.when(~text.str.to_lowercase().is_in(BLANK_MARKERS) | text.is_in(NAMES_LIKE_MARKERS))
        .then(text)
        .alias(key)
    )


def compute_business_date(arrived: pl.Series) -> pl.Series:
    """Return the date of the working day on which each customer arrived.

    If the branch operates overnight, a working day ends in the quiet hours of the morning.
    """
    import numpy as np

    by_hour = np.bincount(arrived.dt.hour().to_numpy(), minlength=24)
    quiet = by_hour < by_hour.max() / 100
    if quiet[0] or quiet[23] or not quiet.any():
        return arrived.dt.date()
    first = int(np.argmax(quiet))
    length = int(np.argmin(np.append(quiet[first:], [False])))
    ends_h = first + length // 2 if first < HALF_DAY_H else 0
    return arrived.dt.offset_by(f"-{ends_h}h").dt.date()


def _find_unusual_days(
    rows: pl.DataFrame, since: date | None, recurring: Collection[date], country: str
) -> tuple[list[date], list[QualityFinding]]:
    """Find the days in a log with an unusual number of customer arrivals, and report why.

    A day is unusual if it differs from the same weekday in other weeks or has a half-hour surge.

    Parameters
    ----------
    since : date of a lasting change in the branch. Earlier days are compared only with each other.
    recurring : dates that belong to a recurring pattern, and so are not unusual.
    country : country whose public holidays are reported as such; empty for none.
    """
    arrivals = pl.col("arrivals")
    median = pl.col("usual")
    weekday = pl.col("date").dt.weekday() + 7 * (pl.col("date") >= (since or date.min))
    counts = rows.group_by("date").len("arrivals").sort("date")
    counts = counts.with_columns(usual=arrivals.median().over(weekday), alike=pl.len().over(weekday))
    dates = counts["date"].to_list() if country else []
    holidays = [day for day in dates if is_public_holiday(country, day)]
    # If the branch normally closes at weekends, make-up working days say nothing about a typical weekend.
    opened = {day.weekday() for day in dates if not is_working_weekend(country, day)}
    exchanged = [day for day in dates if day.weekday() not in opened] if opened else []
    worked = counts.filter(pl.col("date").is_in(exchanged))
    unusual = counts.filter(
        (arrivals - median).abs() > 4 * median.sqrt(),
        (arrivals < UNUSUAL_LOW_RATIO * median) | (arrivals > UNUSUAL_HIGH_RATIO * median),
        pl.col("alike") >= MIN_COMPARABLE,
        ~pl.col("date").is_in([*recurring, *worked["date"]]),
    )
    others = rows.filter(~pl.col("date").is_in([*unusual["date"], *worked["date"], *recurring]))
    half_hours = others.group_by("date", slot=pl.col("arrived").dt.truncate("30m")).len("arrivals")
    at = pl.col("slot").dt.time()
    half_hours = half_hours.with_columns(usual=arrivals.median().over(at), alike=pl.len().over(at))
    surges = half_hours.filter(
        pl.col("alike") >= MIN_COMPARABLE,
        arrivals > SURGE_RATIO * median,
        arrivals > median + 6 * median.sqrt() + 10,
    )
    surges = surges.sort("slot").unique("date", keep="first", maintain_order=True)
    is_holiday, findings = pl.col("date").is_in(holidays), []
    day = pl.col("date").dt.to_string("%Y-%m-%d")
    moment = pl.col("slot").dt.to_string("%Y-%m-%d %H:%M")
    for rule, days, written in (
        (gettext_noop("a public holiday"), unusual.filter(is_holiday), _label_holidays(holidays, country)),
        (gettext_noop("a weekend day worked in exchange for a public holiday"), worked, day),
        (
            gettext_noop("a day with unusually many or few customers for its weekday"),
            unusual.filter(~is_holiday),
            day,
        ),
        (gettext_noop("a day with a half-hour surge in arrivals"), surges, moment),
    ):
        if days.height:
            against = pl.format("{} ({} vs {})", written, "arrivals", median.round().cast(pl.Int64))
            example = ", ".join(
                days.head(_MAX_LISTED_DAYS).select(written if days is worked else against).to_series()
            )
            if days.height > _MAX_LISTED_DAYS:
                example = lazy_format("{} and {} more", example, days.height - _MAX_LISTED_DAYS)
            affected_rows = int(rows["date"].is_in(days["date"].implode()).sum())
            findings.append(QualityFinding(rule, affected_rows, gettext_noop("left out of the fit"), example))
    return [*unusual["date"], *worked["date"], *surges["date"]], findings


def _label_holidays(holidays: Sequence[date], country: str) -> pl.Expr:
    """Label each date with the name of its holiday, as in ``2026-10-01 National Day``."""
    names = {day: f"{day} {get_holiday_name(country, day)}".rstrip() for day in holidays}
    return pl.col("date").replace_strict(names, default="", return_dtype=pl.String)
