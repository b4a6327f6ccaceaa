"""Reading of log files: assigns column roles, converts to local time, and numbers the rows.

Logs of tickets, process steps and queue displays differ only in their columns; see `LogLayout`.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

import polars as pl

from journeysim.errors import Problem, preview_value, suggest_name
from journeysim.language import LazyMessage, gettext_noop, join_messages, lazy_format
from journeysim.tables.cell_dates import DateOrder, find_possible_orders, infer_date_order
from journeysim.tables.column_names import (
    find_longest_word,
    infer_unit_seconds,
    match_columns_by_name,
    normalise_name,
)
from journeysim.tables.date_pieces import normalise_dotted_times
from journeysim.tables.faults import DataFileError
from journeysim.tables.limits import MAX_COLUMNS_READ, MAX_ROWS
from journeysim.tables.logs.hand_kept.days import AssumedDates
from journeysim.tables.logs.hand_kept.tidy import TidySheet
from journeysim.tables.logs.split_times import JOINED_ROLES, complete_log_dates
from journeysim.tables.quoted_cells import quote_cells
from journeysim.tables.rows import DataFile, build_row_problems, load_table
from journeysim.tables.spreadsheets import RawTable, read_table
from journeysim.tables.timestamps import (
    NEARLY_ALL_SHARE,
    PLACEHOLDER_YEAR,
    ParsedTimes,
    compute_utc_offsets,
    find_ambiguous_dates,
    guess_date_order,
    infer_orders_from_columns,
    parse_date_order,
    parse_times,
)

MAX_MISSING_TIME_SHARE = 0.2
"""Maximum share of rows without a time before the column itself is considered wrong."""
_MAX_EXAMPLE_LENGTH = 90
_TRANSLATED_ROLES = (
    gettext_noop("arrived"), gettext_noop("called"), gettext_noop("started"), gettext_noop("ended"),
    gettext_noop("left"), gettext_noop("day"), gettext_noop("need"), gettext_noop("segment"),
    gettext_noop("server"), gettext_noop("place"), gettext_noop("rating"), gettext_noop("outcome"),
    gettext_noop("id"), gettext_noop("wait"), gettext_noop("service"),
)  # fmt: skip
"""Column roles that are translated in messages; other roles are shown as they are."""
_WRONG_ORDER_MESSAGES = {
    "dmy": gettext_noop("the dates do not have the day first"),
    "mdy": gettext_noop("the dates do not have the month first"),
}
_LETTER = re.compile(r"[^\W\d_]")
_DATE_OR_TIME = re.compile(r"\d:\d\d|\d[-/.]\d{1,2}[-/.]\d")


@dataclass(frozen=True)
class LogLayout:
    """The columns expected in one type of log file, with the headings that they can have."""

    aliases: Mapping[str, Sequence[str]]  # known names by role; see `match_columns_by_name`
    time_roles: tuple[str, ...]  # the roles that hold timestamps
    required_role: str  # the role that every row needs
    required_label: str  # description of the required role in messages
    # keywords that identify a role within a longer name
    words: Mapping[str, Sequence[str]] = field(default_factory=dict)
    fallback_roles: tuple[str, ...] = ()  # timestamps that can replace a missing required role
    time_kinds: tuple[str, ...] = ("moment",)  # with "day", dates without a time of day are accepted too

    def is_header(self, cells: Sequence[str | None]) -> bool:
        """Return whether a row of a log file looks like the header row.

        A header names the required column, a case and an activity, or several other columns.
        """
        names = [name for name in cells if name]
        if any(map(_DATE_OR_TIME.search, names)):
            return False  # a data row, even if its words resemble column names
        has_first = any(normalise_name(name) in self.aliases[self.required_role] for name in names)
        roles = match_columns_by_name(names, self.aliases).keys()
        if has_first or len(roles) > 2 or {"case", "activity"} <= roles:
            return True
        words = [word for role_words in self.words.values() for word in role_words]
        texts = [name for name in names if ":" not in name and _LETTER.search(name)][:MAX_COLUMNS_READ]
        return sum(find_longest_word(normalise_name(name), words) != "" for name in texts) > 2


class AmbiguousDatesError(DataFileError):
    """The error raised when the day/month order is ambiguous; ``example`` holds one such date."""

    def __init__(self, key: str, first: str) -> None:
        hint = "specify the order with date_order: dmy or date_order: mdy"
        answers = [("--date-order", order) for order in ("dmy", "mdy")]
        super().__init__(
            key, gettext_noop("the order of day and month is ambiguous"), preview_value(first), hint, answers
        )
        self.example = first


class MissingDatesError(DataFileError):
    """The error raised when a log has times of day but no dates."""

    def __init__(self, key: str, found: str) -> None:
        hint = "if the date is in another column, specify that column as day"
        super().__init__(key, gettext_noop("a column of dates with times is required"), found, hint)


@dataclass(frozen=True)
class LogSources:
    """A log's source files and unparsed tables, with the meaning of each column.

    They are used to show example rows.
    """

    files: tuple[DataFile, ...]
    tables: tuple[RawTable, ...]
    columns: tuple[Mapping[str, str], ...] = ()

    @property
    def folder(self) -> Path:
        """The folder of the first log file, which is searched for user-defined column names."""
        return self.files[0].path.parent

    @property
    def names(self) -> tuple[str, ...]:
        """The names of all the log's files and columns."""
        columns = (name for table in self.tables for name in table.cells.columns)
        return tuple(dict.fromkeys([*(file.shown for file in self.files), *columns]))

    def example(self, rows: pl.DataFrame) -> str:
        """Return the file name, row number and text of a log row to quote in a message.

        The first of the given rows is used.
        """
        file = int(rows["file"][0])
        row = int(rows["row"][0])
        table = self.tables[file]
        cells = ["" if cell is None else str(cell) for cell in table.written.row(row)]
        text = table.ragged.get(row) or ", ".join(cells).rstrip(", ")
        shown = text if len(text) <= _MAX_EXAMPLE_LENGTH else text[: _MAX_EXAMPLE_LENGTH - 1] + "…"
        number = table.row_numbers[row] if table.row_numbers else row
        quote = quote_cells(shown) if shown else lazy_format("empty")
        return lazy_format("{}, row {}: {}", self.files[file].shown, number + 1, quote)


class UnusableLogError(Exception):
    """The error raised when a log cannot be read.

    Parameters
    ----------
    faults : errors that concern a whole file, each with its file.
    problems : problems with individual rows.
    """

    def __init__(
        self, faults: Sequence[tuple[DataFile, DataFileError]], problems: Sequence[Problem] = ()
    ) -> None:
        super().__init__("the log cannot be read")
        self.faults = tuple(faults)
        self.problems = tuple(problems)


@dataclass(frozen=True)
class LogRows:
    """All rows of a log, in file order."""

    # The columns by role, with local times and durations in seconds, plus ``file`` and ``row`` (numbered from
    # 0), ``ragged`` (too many cells) and ``unread`` (an unreadable time or duration). If the clocks changed,
    # columns such as ``started_ahead_s`` hold the UTC offset.
    rows: pl.DataFrame
    reading: tuple[str, ...]  # notes on how the files and columns were read
    sources: LogSources  # the original files, used to show example rows

    def describe(self, kind: str) -> tuple[str, ...]:
        """Return the notes on the reading, with one on what a row is before those on the columns."""
        return (*self.reading[:1], kind, *self.reading[1:])


def read_column_names(file: DataFile, layouts: Sequence[LogLayout]) -> list[str]:
    """Return the column names in the first recognised header row of a log file.

    Raises
    ------
    UnusableLogError
        If the file cannot be read.
    """

    def is_header(cells: Sequence[str | None]) -> bool:
        return any(layout.is_header(cells) for layout in layouts)

    try:
        table = read_table(file.path, is_header, 0, keep_ragged=True)
    except DataFileError as fault:
        raise UnusableLogError([(file, fault)]) from None
    return [*table.cells.columns, *table.skipped]


def read_log_files(
    files: Sequence[DataFile],
    layout: LogLayout,
    columns: Mapping[str, str],
    *,
    times: Collection[str] | None = None,
    zone: str | None = None,
    order: DateOrder | None = None,
    reader_class: type[LogFileReader] | None = None,
) -> LogRows:
    """Read the files of a log into one table with standard column names.

    Parameters
    ----------
    layout : the kind of log.
    columns : column names by role, as given by the user. Other roles are found by name.
    times : the timestamp roles to parse, by default all. Other columns are left as written.
    zone : time zone of the branch.
    order : order of day, month and year for ambiguous dates.
    reader_class : the reader for each file. The default matches whole column names.

    Raises
    ------
    InputError
        If ``order`` is invalid.
    UnusableLogError
        If any file cannot be read. All problems are reported at once.
    """
    wanted = layout.time_roles if times is None else times
    readers = [(reader_class or LogFileReader)(file, layout, columns, wanted, zone) for file in files]
    for reader in readers:
        reader.assumed_dates = readers[0].assumed_dates
    frames = [reader.read(parse_date_order(order)) for reader in readers]
    for at, reader in enumerate(readers):
        # A column given by the user applies only to the files that have it.
        if elsewhere := reader.missing_roles - frozenset.intersection(
            *(other.missing_roles for other in readers)
        ):
            reader.forget_given_columns(elsewhere)
            frames[at] = reader.read(parse_date_order(order))
    orders = {reader.order for reader in readers if reader.order is not None}
    if len(orders) == 1:
        # Files from one system share a date format, and a short file may have only ambiguous dates.
        known = next(iter(orders))
        for at, reader in enumerate(readers):
            if any(isinstance(fault, AmbiguousDatesError) for fault in reader.faults):
                frames[at] = reader.read(known)
    faults = [(reader.file, fault) for reader in readers for fault in reader.faults]
    problems = [problem for reader in readers for problem in reader.problems]
    if faults or problems:
        raise UnusableLogError(faults, problems)
    rows = [
        frame.with_columns(file=pl.lit(number, pl.Int32))
        for number, frame in enumerate(frames)
        if frame is not None
    ]
    notes = tuple(dict.fromkeys(line for reader in readers for line in reader.notes))
    sources = LogSources(
        tuple(reader.file for reader in readers),
        tuple(reader.table for reader in readers),
        tuple(reader.names for reader in readers),
    )
    return LogRows(pl.concat(rows, how="diagonal_relaxed"), notes, sources)


class LogFileReader:
    """A reader for one file of a log.

    Attributes
    ----------
    faults, problems : errors in the file as a whole, and in individual rows.
    notes : notes on how the file was read.
    order : the day/month order inferred from the file's dates, if any.
    table : the raw cells.
    names : column names by role.
    missing_roles : roles for which the user gave a column that the file lacks.
    assumed_dates : the dates that stand in for the days of undated sheets.
    """

    def __init__(
        self,
        file: DataFile,
        layout: LogLayout,
        columns: Mapping[str, str],
        times: Collection[str],
        zone: str | None,
    ) -> None:
        self.file = file
        self.faults: list[DataFileError] = []
        self.problems: list[Problem] = []
        self.notes: list[str] = []
        self.order: DateOrder | None = None
        self.table = RawTable(None)  # type: ignore[arg-type]
        self.names: dict[str, str] = {}
        self.missing_roles = frozenset[str]()
        self.assumed_dates = AssumedDates()
        self._layout, self._times, self._zone = layout, times, zone
        self._given = dict(columns)
        self._columns = dict(columns)  # also those that tidying has settled
        self._sheet: TidySheet | None = None

    def read(self, order: DateOrder | None) -> pl.DataFrame | None:
        """Return a log file's rows with standard column names, or None if the file has an error."""
        self.faults, self.problems, self.notes = [], [], []
        self._columns = dict(self._given)
        try:
            self.table = self._read_table(order)
            self._sheet = self._tidy_sheet()
            if self._sheet is not None:
                self.table = self._sheet.table
                self._columns = dict(self._sheet.roles)
            return self._build_rows(order)
        except DataFileError as fault:
            self.faults.append(fault)
            return None

    def forget_given_columns(self, roles: Collection[str]) -> None:
        """Discard some of the user's choices of log columns, so that they are detected automatically."""
        self._given = {key: name for key, name in self._given.items() if key not in roles}

    def find_columns(self, cells: pl.DataFrame) -> dict[str, str]:
        """Identify which column of a log file holds each field, such as the arrival time."""
        return match_columns_by_name(cells.columns, self._layout.aliases, self._columns)

    def describe_columns(self) -> str:
        """List the first headings in the file, for an error."""
        return lazy_format("columns {}", ", ".join(self.table.written.columns[:12]))

    @property
    def parsed_roles(self) -> frozenset[str]:
        """The log fields that are parsed as times or durations rather than copied unchanged."""
        return frozenset({"day", *self._times})

    def derive_times(self, parsed: dict[str, pl.Series]) -> None:
        """Add any times that can be computed from other columns to ``parsed``.

        The default implementation does nothing.
        """

    def _read_table(self, order: DateOrder | None) -> RawTable:
        self.file, table = load_table(
            self.file, self._is_header, MAX_ROWS, keep_ragged=True, required=self._columns.values()
        )
        table = replace(table, cells=_blank_repeated_headers(table.cells))
        cells, dated = complete_log_dates(table, self.file.path, order, self._columns)
        self._columns |= {
            role: cells.columns[0]
            for role, name in self._columns.items()
            if role in JOINED_ROLES and name in table.cells and name not in cells
        }
        # polars 2.1 panics when it combines columns with different chunk layouts.
        return replace(
            table,
            original=table.cells,
            cells=cells.rechunk(),
            form=join_messages(filter(None, (table.form, dated)), "{}, {}"),
        )

    def _tidy_sheet(self) -> TidySheet | None:
        """Return the file as a tidy table, if this kind of log can be kept by hand and the file needs it."""
        return None

    def _get_notation(self, role: str) -> str | None:
        """Return how a role's column was written, if tidying has rewritten it."""
        return None if self._sheet is None else self._sheet.notations.get(self.names[role])

    def _is_header(self, cells: Sequence[str | None]) -> bool:
        # Also accept the layout's headers, because the user may have misspelt a column.
        named = bool(self._columns) and set(self._columns.values()) <= set(cells)
        return named or self._layout.is_header(cells)

    def _build_rows(self, order: DateOrder | None) -> pl.DataFrame:
        cells = self.table.cells
        self.missing_roles = frozenset(
            key for key, name in self._columns.items() if name not in cells.columns
        )
        self.names = names = self.find_columns(cells)
        self._check_columns_exist(names)
        self._check_required_column(names)
        rows = lazy_format("{}: {:,} rows", self.file.shown, cells.height)
        self.notes.append(lazy_format("{}, {}", rows, self.table.form) if self.table.form else rows)
        if self._sheet is not None:
            self.notes += self._sheet.notes
        raw = self._prepare_time_columns(names)
        wanted = {key: column for key, column in raw.items() if key in self._times or key == "day"}
        parsed = self._parse_timestamps(wanted, self._infer_date_order(wanted, order))
        unreadable = self._flag_unreadable(parsed)
        self.derive_times(parsed)
        unreadable |= self._flag_unreadable(
            {key: values for key, values in parsed.items() if key not in self._layout.time_roles}
        )
        others = {
            key: cells[name]
            for key, name in names.items()
            if key not in parsed and key not in self.parsed_roles
        }
        columns = [column.alias(key) for key, column in (others | parsed).items()]
        frame = pl.DataFrame([pl.int_range(cells.height, eager=True).alias("row"), *columns])
        self._note_other_columns(names, others)
        self._check_missing_times(frame)
        ragged = pl.col("row").is_in(list(self.table.ragged)) if self.table.ragged else pl.lit(value=False)
        return frame.with_columns(ragged=ragged, unread=self._unflag_totals(unreadable, raw, frame))

    def _check_columns_exist(self, names: Mapping[str, str]) -> None:
        cells = self.table.cells
        for key, name in names.items():
            if name not in cells.columns:
                hint = suggest_name(name, self.table.written.columns)
                self.faults.append(
                    DataFileError(key, "the data file has no such column", preview_value(name), hint)
                )
        if self.faults:
            raise self.faults.pop()

    def _prepare_time_columns(self, names: Mapping[str, str]) -> dict[str, pl.Series]:
        """Return the columns of times and dates by role, ready to be parsed."""
        cells = self.table.cells
        raw = {key: cells[names[key]] for key in (*self._layout.time_roles, "day") if key in names}
        if "day" in raw:
            raw |= {key: normalise_dotted_times(column) for key, column in raw.items() if key != "day"}
            if raw["day"].null_count() > MAX_MISSING_TIME_SHARE * cells.height:
                # Some reports write the date only in the first row of each day.
                raw["day"] = raw["day"].fill_null(strategy="forward")
        return raw

    def _note_other_columns(self, names: Mapping[str, str], others: Collection[str]) -> None:
        """Note the columns of the roles in ``others``, which hold no times, and what is left out."""
        cells = self.table.cells
        listed = {line.args[0] for line in self.notes if isinstance(line, LazyMessage) and line.args}
        self.notes += [
            lazy_format("{}: column {}", lazy_format(key), names[key]) for key in others if key not in listed
        ]
        unused = self.table.list_unused(names.values())
        self.notes += [lazy_format("not used: {}", join_messages(unused, "{}, {}"))] if unused else []
        if "place" in names and (places := cells[names["place"]]).n_unique() > 2 and places.has_nulls():
            note = gettext_noop("{:,} rows name no branch, and are left out if one is chosen")
            self.notes.append(lazy_format(note, places.null_count()))
        if skipped := self.table.skipped:
            note = gettext_noop(
                "not read because the table is very wide: {:,} columns, such as {}; use --column to read "
                "any of them"
            )
            self.notes.append(lazy_format(note, len(skipped), skipped[0]))

    def _unflag_totals(
        self, unreadable: pl.Series, raw: Mapping[str, pl.Series], frame: pl.DataFrame
    ) -> pl.Series:
        """Clear the flag of rows with a plain number in the required time column, which is a total."""
        role = self._layout.required_role
        if role not in raw or role not in frame.columns or raw[role].dtype != pl.String:
            return unreadable
        is_number = raw[role].str.contains(r"^[\d.]{1,7}$").fill_null(value=False)
        return unreadable & ~(frame[role].is_null() & is_number)

    def _check_required_column(self, names: Mapping[str, str]) -> None:
        """Raise `DataFileError` if a log file lacks an essential column, such as the arrival time."""
        first = self._layout.required_role
        if first not in names:
            raise DataFileError(
                first,
                lazy_format("no column seems to hold {}", lazy_format(self._layout.required_label)),
                self.describe_columns(),
            )

    def _flag_unreadable(self, parsed: Mapping[str, pl.Series]) -> pl.Series:
        """Return a mask of the rows that contain an unreadable time or duration.

        If a column that is needed to derive times has many such rows, they are reported as problems.
        """
        cells = self.table.cells
        unreadable = pl.repeat(value=False, n=cells.height, eager=True)
        for key, values in parsed.items():
            name = self.names.get(key, "")
            if not name or cells[name].dtype != pl.String:
                continue
            digit = r"\d" if key not in self._layout.time_roles else "[1-9]"
            text = cells[name].set(values.is_not_null(), None)
            wrong = (text.str.contains(digit) & ~text.str.contains(PLACEHOLDER_YEAR)).fill_null(value=False)
            unreadable |= wrong
            is_needed = {"wait": "started", "service": "ended"}.get(key, key) not in self.names
            if is_needed and wrong.sum() > MAX_MISSING_TIME_SHARE * cells.height:
                hint = "write a plain number such as 2.5, and put the unit in the column name"
                self._report_rows(name, wrong, "a number is required", hint)
        return unreadable

    def _check_missing_times(self, frame: pl.DataFrame) -> None:
        """Report an error if so many log rows lack a time that the wrong column was probably chosen."""
        name = self.names.get(self._layout.required_role)
        if name is None:
            return
        cells = self.table.cells
        filled = cells.select(pl.any_horizontal(pl.all().is_not_null())).to_series()
        first = [
            key for key in (self._layout.required_role, *self._layout.fallback_roles) if key in frame.columns
        ]
        missing = frame.select(pl.all_horizontal(pl.col(first).is_null())).to_series() & filled
        if missing.sum() > MAX_MISSING_TIME_SHARE * frame.height:
            self._report_rows(name, missing, "a date and time is required", "for example 2027-01-04 09:12:30")

    def _report_rows(self, name: str, rows: pl.Series, problem: str, hint: str) -> None:
        """Record a validation error for each of the given rows in one column of a log.

        ``rows`` is a Boolean mask.
        """
        written = self.table.quote_column(name)
        bad_cells = [(row, written[row]) for row in rows.arg_true().to_list()]
        self.problems += build_row_problems(self.file, written.name, bad_cells, problem, hint)

    def _quote_first(self, role: str) -> str:
        return str(next(iter(self.table.quote_column(self.names[role]).drop_nulls()), ""))

    def _infer_date_order(self, raw: Mapping[str, pl.Series], given: DateOrder | None) -> DateOrder:
        """Infer the order of day, month and year in a log's dates.

        An order given by the user is checked against the dates.
        """
        dates_by_key = {key: dates for key, column in raw.items() if (dates := find_ambiguous_dates(column))}
        if not dates_by_key:
            return given or "dmy"
        key, column = next((key, raw[key]) for key in dates_by_key)
        possible = frozenset.intersection(*map(find_possible_orders, dates_by_key.values()))
        if len(possible) == 2:
            others = [other for name, other in raw.items() if name not in dates_by_key]
            implied = infer_orders_from_columns(column, others)
            possible = possible if implied is None else implied
        first = self._quote_first(key)
        if not possible:
            problem = "some dates have the day first and others the month first"
            raise DataFileError(
                key, problem, preview_value(first), "ask for a new export with dates in the form 2027-03-01"
            )
        if given is not None and given != "ymd" and given not in possible:
            raise DataFileError(
                key,
                _WRONG_ORDER_MESSAGES[given],
                preview_value(first),
                "omit the date order, which is clear from the dates",
            )
        if given is not None:
            return given
        self.order = next(iter(possible))
        if len(possible) == 2:
            self.order = infer_date_order(dates_by_key[key], guess_date_order(column))
        if self.order is None:
            raise AmbiguousDatesError(key, first)
        return self.order

    def _parse_timestamps(self, raw: Mapping[str, pl.Series], order: DateOrder) -> dict[str, pl.Series]:
        """Parse the timestamp columns, combining times of day with a separate date column if needed."""
        has_day = "day" in raw
        unknown = pl.repeat(None, self.table.cells.height, dtype=pl.Datetime("us"), eager=True)
        times = {
            key: parse_times(
                column,
                order=order,
                zone=self._zone,
                epoch=self.file.epoch,
                has_date_column=has_day and key != "day",
                unit_s=infer_unit_seconds(self.names[key]) if has_day and key != "day" else None,
            )
            for key, column in raw.items()
        }
        day = times.pop("day", None)
        if has_day and (day is None or day.kind == "clock"):
            if raw["day"].dtype != pl.String:
                raise DataFileError("day", "a column of dates is required", self._quote_first("day"))
            day = ParsedTimes("day", unknown, None, "")
        timestamps: dict[str, pl.Series] = {}
        for key, parsed in times.items():
            if parsed is not None and day is not None and (parsed.kind == "clock" or "day" in self._columns):
                timestamps[key] = day.local.dt.truncate("1d") + (
                    parsed.local - parsed.local.dt.truncate("1d")
                )
                form = lazy_format(
                    "{}; date: column {}, {}", parsed.description, self.names["day"], day.description
                )
            elif parsed is not None and parsed.kind in self._layout.time_kinds:
                timestamps[key], form, utc_offsets = parsed.local, parsed.description, parsed.utc_offset_s
                if utc_offsets is None and self._zone is not None:
                    utc_offsets = compute_utc_offsets(parsed.local, self._zone)
                if utc_offsets is not None:
                    timestamps[f"{key}_ahead_s"] = utc_offsets
            elif (key == self._layout.required_role and raw[key].dtype != pl.String) or (
                key == self._layout.required_role and parsed is not None and parsed.kind == "clock"
            ):
                raise MissingDatesError(key, preview_value(self._quote_first(key)))
            else:
                _check_truncated_times(key, raw[key])
                timestamps[key], form = unknown, lazy_format("which contains no times")
            form = self._get_notation(key) or form
            self.notes.append(lazy_format("{}: column {}, {}", lazy_format(key), self.names[key], form))
        return timestamps


def _blank_repeated_headers(cells: pl.DataFrame) -> pl.DataFrame:
    """Blank out header rows that are repeated above each page or group of a table."""
    texts = [name for name in cells.columns if cells[name].dtype == pl.String]
    if len(texts) < 2:
        return cells
    is_repeat = (
        pl.sum_horizontal((pl.col(name) == name).fill_null(value=False) for name in texts) > len(texts) / 2
    )
    is_header = cells.select(is_repeat).to_series()
    return cells.with_columns(pl.when(~is_header).then(pl.all()).name.keep()) if is_header.any() else cells


def _check_truncated_times(key: str, column: pl.Series) -> None:
    """Raise `DataFileError` for times such as 46:29.0, whose hour a spreadsheet has dropped."""
    known = column.drop_nulls()
    if column.dtype != pl.String or known.is_empty():
        return
    if known.str.contains(r"^\d{1,2}:\d\d\.\d+$").sum() > NEARLY_ALL_SHARE * len(known):
        hint = (
            "a spreadsheet program has removed the hours; export the file again and do not save it from a "
            "spreadsheet"
        )
        raise DataFileError(
            key, lazy_format("the times in column {} have no hour", column.name), known[0], hint
        )
