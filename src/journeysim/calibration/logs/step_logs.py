"""Reading of logs with one row per step: CSV, Excel, Parquet and XES files, and journeysim's exports.

Planned times are ignored. An export's replications are shifted by whole weeks, so a day can fall on one of
the map's holidays, and a backtest then leaves out its customers as outside the opening hours.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from datetime import date
from pathlib import Path
from typing import Unpack
from xml.parsers import expat

import polars as pl

from journeysim.branch.engines.steps import STEPS_COLUMNS
from journeysim.branch.sampling.arrivals import is_booked_visit
from journeysim.branch.visits_table import IS_VISIT_STEP
from journeysim.calibration.estimation.arrival_rates import MIN_COMPARABLE
from journeysim.calibration.estimation.case_outcomes import CASE_OUTCOME, rename_built_in
from journeysim.calibration.estimation.log_times import MAX_DURATION_S
from journeysim.calibration.logs.censoring import STEP_MOMENT, censor_open_cases, find_earlier_cases
from journeysim.calibration.logs.overnight_work import measure_overnight_work
from journeysim.calibration.logs.records import (
    Log,
    LogReadOptions,
    add_missing_columns,
    clean_outcomes,
    compute_business_date,
    drop_later_rows,
    filter_place,
    normalise_names,
    pool_rare_names,
    read_files,
)
from journeysim.calibration.logs.step_columns import read_step_tables
from journeysim.errors import InputError, Problem, suggest_name
from journeysim.language import describe_os_error, gettext_noop, join_with_commas, lazy_format
from journeysim.tables.cell_dates import DateOrder
from journeysim.tables.csv_files import unescape_table
from journeysim.tables.faults import DataFileError
from journeysim.tables.limits import MAX_FILE_BYTES, MAX_ROWS
from journeysim.tables.logs.cleaning import (
    UNREADABLE_TIME,
    CleanRows,
    LogCleaner,
    QualityFinding,
    drop_stray_dates,
    fix_week_years,
)
from journeysim.tables.logs.log_files import LogRows, LogSources
from journeysim.tables.plain_text import format_short_list
from journeysim.tables.rows import DataFile
from journeysim.tables.spreadsheets import RawTable, read_parquet_columns
from journeysim.tables.timestamps import NEARLY_ALL_SHARE, parse_times
from journeysim.utils.polars_files import read_csv, read_parquet
from journeysim.utils.units import GOLDEN_FRACTION

_TIME_COLUMNS = ("queued", "start", "end", "left")
_TICKET_TO_STEP_COLUMNS = {
    "arrived": "queued", "started": "start", "ended": "end", "server": "resource", "id": "case",
    "need": "activity",
}  # fmt: skip
"""Mapping from the column roles of ticket logs to those of step logs."""
_XES_KEYS = {
    "concept:name": "activity",
    "org:resource": "resource",
    "time:timestamp": "at",
    "lifecycle:transition": "lifecycle",
}
_MAX_ACTIVITIES = 499
"""Maximum number of activities. A map allows 500 touchpoints, and one is reserved for `ENTRY_TOUCHPOINT`."""
_MAX_XES_DEPTH = 64
"""Maximum nesting depth of an XES file. The examples in the standard have a depth of 5."""
_OPENING_TRANSITIONS = ("schedule", "start", "complete")
"""The XES lifecycle transitions that can begin a step, earliest first."""
_ABORTING_TRANSITIONS = ("withdraw", "ate_abort", "pi_abort")
_TRANSITION = pl.col("lifecycle").cast(pl.String).str.to_lowercase().fill_null("complete")


def read_step_log(
    paths: Sequence[Path],
    *,
    columns: Mapping[str, str] | None = None,
    zone: str | None = None,
    date_order: DateOrder | None = None,
    until: date | None = None,
    place: str | None = None,
) -> CleanRows:
    """Read and clean a log of the steps in customer cases, such as loan applications.

    The log has one row per step, or one row per event within a step.

    Parameters
    ----------
    paths : CSV, Excel, Parquet or XES files. XES files cannot be mixed with tables.
    columns : mapping from column roles to the column names in the files. The roles are ``case``,
        ``activity``, ``resource``, ``queued``, ``start`` and ``end``, or ``at`` and ``lifecycle`` if each row
        is an event. ``case_outcome`` holds each case's result (in XES, it is the key of an attribute).
    zone, date_order, until, place : see `read_log`. ``until`` is the last date on which a step can start.

    Returns
    -------
    One row per step, sorted by case and start. ``case``, ``activity`` and ``resource`` are text. ``queued``,
    ``start``, ``end`` and ``left`` (when the step was abandoned) are local times. ``service_s`` is in
    seconds of working time. Unknown or unusable values are null.

    Raises
    ------
    InputError
        The log cannot be used. The error lists all the problems found.
    """
    events = [path for path in paths if path.suffix.lower() == ".xes"]
    if events:
        others = [path for path in paths if path not in events]
        if others:
            problem = "XES files and tables cannot be read together"
            raise InputError([Problem(str(path), 0, 0, "", problem) for path in others])
        read = _read_xes_files(events, zone, (columns or {}).get(CASE_OUTCOME))
    else:
        step_columns = {_TICKET_TO_STEP_COLUMNS.get(key, key): name for key, name in (columns or {}).items()}
        read = read_files(
            paths, zone, lambda files, zone: read_step_tables(files, step_columns, zone, date_order)
        )
    cleaning = LogCleaner(_filter_branch(read.rows, place), read.sources)
    cleaning.drop_rows("more cells than the table has columns", pl.col("ragged"))
    undated = pl.all_horizontal(
        pl.col(key).is_null() for key in (*_TIME_COLUMNS, "at") if key in cleaning.rows
    )
    cleaning.drop_rows(UNREADABLE_TIME, pl.col("unread") & undated)
    cleaning.flag_rows(UNREADABLE_TIME, pl.col("unread"), "not used")
    cleaning.drop_rows("no timestamp, as in totals, titles and empty rows", undated)
    if "start" not in cleaning.rows.columns:
        if "lifecycle" in cleaning.rows.columns:
            is_used = _TRANSITION.is_in([*_OPENING_TRANSITIONS, *_ABORTING_TRANSITIONS])
            cleaning.flag_rows("an event that neither starts nor ends a step", ~is_used, "time not used")
        cleaning.rows = _pair_events(cleaning.rows)
    elif {"activity", "end"} <= set(cleaning.rows.columns):
        is_automatic = (pl.col("start").is_null().all() & pl.col("end").is_not_null().all()).over("activity")
        rule = "automatic steps, which have an end time but no start time"
        cleaning.fix_rows(rule, is_automatic, "treated as taking no time", start=pl.col("end"))
    _clean_steps(cleaning)
    if cleaning.rows.is_empty():
        raise InputError.at(str(paths[0]), "a table with at least one step is required")
    cleaning.rows = normalise_names(
        cleaning.rows.with_columns(pl.col("activity").cast(pl.String)), "activity"
    )
    pool_rare_names(cleaning, "activity", _MAX_ACTIVITIES)
    outcome = clean_outcomes(cleaning, pl.col("case"), STEP_MOMENT)
    if outcome:
        censor_open_cases(cleaning)
    if outcome and until is not None:
        # The result of a case that continues after the cut-off is not known by then.
        has_ended = STEP_MOMENT.max().over("case").dt.date() <= until
        cleaning.rows = cleaning.rows.with_columns(pl.when(has_ended).then(CASE_OUTCOME))
    steps = cleaning.rows.sort("case", "start", "end", maintain_order=True)
    steps, cutoff_notes = drop_later_rows(steps, STEP_MOMENT.dt.date(), until)
    texts = [pl.col(key).cast(pl.String) for key in ("case", "activity", "resource")]
    named = steps.select(*texts, *_TIME_COLUMNS, "service_s", *outcome)
    kind = (
        lazy_format("each row is read as a step of a case")
        if "start" in read.rows
        else lazy_format("each row is read as an event of a case")
    )
    return CleanRows(named, (*read.describe(kind), *cutoff_notes), read.sources, tuple(cleaning.findings))


def _filter_branch(rows: pl.DataFrame, place: str | None) -> pl.DataFrame:
    """Select the log rows of one branch.

    All rows are selected if no branch is named and cases move between places.
    """
    if place is None and {"case", "place"} <= set(rows.columns):
        places = rows.group_by("case").agg(pl.col("place").drop_nulls().n_unique())["place"]
        if (places > 1).sum() > (1 - NEARLY_ALL_SHARE) * len(places):
            return rows
    return filter_place(rows, place)


def _pair_events(events: pl.DataFrame) -> pl.DataFrame:
    """Combine the start event and the end event of each service step into one log row."""
    if "lifecycle" not in events.columns:
        events = events.with_columns(lifecycle=pl.lit("complete"))
    events = events.with_columns(moment=_TRANSITION).sort("case", "at", maintain_order=True)
    opening = pl.coalesce(
        pl.when((pl.col("moment") == word).any().over("activity")).then(pl.lit(word))
        for word in _OPENING_TRANSITIONS
    )
    begins = (pl.col("moment") == opening).cast(pl.Int32).cum_sum().over("case", "activity")

    def select_times(*words: str) -> pl.Expr:
        return pl.col("at").filter(pl.col("moment").is_in(words))

    return (
        events.with_columns(step=begins)
        .group_by("case", "activity", "step", maintain_order=True)
        .agg(
            pl.col("file", "row").first(),
            pl.col(f"^{CASE_OUTCOME}$").drop_nulls().last(),
            pl.col("resource").drop_nulls().last()
            if "resource" in events.columns
            else pl.lit(None, pl.String).alias("resource"),
            queued=select_times("schedule").first(),
            start=select_times("start").first(),
            end=select_times("complete").last(),
            left=select_times(*_ABORTING_TRANSITIONS).last(),
        )
    )


def _clean_steps(cleaning: LogCleaner) -> None:
    """Remove invalid rows and impossible durations from a log of service steps."""
    rows = add_missing_columns(cleaning.rows, pl.String, ("case", "activity", "resource"))
    cleaning.rows = add_missing_columns(rows, pl.Datetime("us"), _TIME_COLUMNS)
    cleaning.drop_rows(
        "a step with neither a start time nor an end time", pl.all_horizontal(pl.col(_TIME_COLUMNS).is_null())
    )
    cleaning.drop_rows("no case recorded", pl.col("case").is_null())
    cleaning.drop_rows("no activity recorded", pl.col("activity").is_null())
    is_duplicate = ~pl.struct("case", "activity", "resource", "start", "end").is_first_distinct()
    cleaning.drop_rows("a duplicate step", is_duplicate)
    key = "start" if cleaning.rows["start"].is_not_null().any() else "end"
    fix_week_years(cleaning, key, _TIME_COLUMNS)
    drop_stray_dates(cleaning, key)
    if sum(cleaning.rows[name].is_not_null().any() for name in ("queued", "start", "end")) == 1:
        _make_steps_instant(cleaning, key)
    service = (pl.col("end") - pl.col("start")).dt.total_milliseconds() / 1000
    cleaning.rows = cleaning.rows.with_columns(service_s=service)
    is_long = pl.col("service_s") > MAX_DURATION_S
    # A back office can work on a case for days, in which case long steps are common and are not errors.
    is_usual = (is_long.sum() >= MIN_COMPARABLE) & (is_long.mean() > 1 - NEARLY_ALL_SHARE)
    for rule, bad in (
        ("ended before it started", pl.col("service_s") < 0),
        ("open for more than 4 hours, probably never closed", is_long & ~is_usual.over("activity")),
    ):
        cleaning.fix_rows(rule, bad, "durations not used", service_s=pl.lit(None, pl.Float64))
    worked = pl.lit(measure_overnight_work(cleaning.rows))
    rule = gettext_noop("work that paused overnight")
    done = gettext_noop("only working hours counted")
    cleaning.fix_rows(rule, worked.is_not_null(), done, service_s=worked)
    cleaning.flag_rows(
        "no end time", pl.col("start").is_not_null() & pl.col("end").is_null(), "durations not used"
    )
    is_early = pl.coalesce("start", "left") < pl.col("queued")
    cleaning.fix_rows(
        "started before it was queued", is_early, "treated as no wait", queued=pl.coalesce("start", "left")
    )


def _make_steps_instant(cleaning: LogCleaner, key: str) -> None:
    """Let each step start and end at its only timestamp, which is in the column ``key``."""
    at = pl.col(key)
    time_of_day = pl.duration(minutes=9 * 60 + 8 * 60 * (pl.col("case").rank("dense") * GOLDEN_FRACTION % 1))
    cleaning.fix_rows(
        "a date without a time of day",
        at.is_not_null() & (at == at.dt.truncate("1d")).all(),
        "assumed to be between 09:00 and 17:00",
        **{key: at + time_of_day},
    )
    cleaning.fix_rows(
        "only one timestamp for each step", at.is_not_null(), "treated as taking no time", start=at, end=at
    )


def _read_xes_files(paths: Sequence[Path], zone: str | None, outcome_key: str | None) -> LogRows:
    """Read the events of process logs in the XES format.

    Each case's result is taken from the attribute ``outcome_key``.
    """
    keys = _XES_KEYS | ({outcome_key: CASE_OUTCOME} if outcome_key else {})
    problems = list[Problem]()
    frames = list[pl.DataFrame]()
    reading = list[str]()
    for number, path in enumerate(paths):
        try:
            events = _XesParser(path, keys)
        except (OSError, ValueError, expat.ExpatError) as error:
            reason = describe_os_error(error) if isinstance(error, OSError) else error.args[0]
            if isinstance(error, expat.ExpatError):
                reason = lazy_format("{} in line {}", lazy_format("invalid {}", "XML"), error.lineno)
            problems.append(Problem(str(path), 0, 0, "", "the event log cannot be read", reason))
            continue
        frame = pl.DataFrame(
            events.rows, schema=dict.fromkeys(("case", *keys.values()), pl.String), orient="row"
        )
        reading.append(lazy_format("{}: {:,} events", path, frame.height))
        reading += (
            [lazy_format("not used: {}", format_short_list(list(events.unused), 20))] if events.unused else []
        )
        times = parse_times(frame["at"], zone=zone)
        if times is None or times.kind != "moment":
            problems.append(Problem(str(path), 0, 0, "", "the event log has no timestamps"))
            continue
        frames.append(
            frame.with_columns(
                times.local.alias("at"),
                row=pl.int_range(pl.len()),
                file=pl.lit(number, pl.Int32),
                ragged=pl.lit(value=False),
                unread=pl.lit(value=False),
            )
        )
    if problems:
        raise InputError(problems)
    files = tuple(DataFile(path, str(path), is_text=False) for path in paths)
    cells = tuple(RawTable(frame.select("case", *keys.values())) for frame in frames)
    return LogRows(pl.concat(frames), tuple(reading), LogSources(files, cells))


class _XesParser:
    """A parser for event logs in the XES process mining format (IEEE 1849-2016).

    The parser never expands entities. It rejects a file that declares a document type, is nested too deeply
    or has too many events.
    """

    def __init__(self, path: Path, keys: Mapping[str, str]) -> None:
        if path.stat().st_size > MAX_FILE_BYTES:
            raise ValueError(lazy_format("more than {} MB", MAX_FILE_BYTES // 1_000_000))
        self.rows: list[tuple[str | None, ...]] = []
        self._keys, self.unused = keys, dict[str, None]()  # the other attributes, in order
        self._open_elements: list[str] = []
        self._trace_attributes: dict[str, str | None] = {}
        self._trace_events: list[dict[str, str]] = []
        parser = expat.ParserCreate()
        parser.StartDoctypeDeclHandler = self._reject_doctype
        parser.StartElementHandler = self._start_element
        parser.EndElementHandler = self._end_element
        with path.open("rb") as stream:
            parser.ParseFile(stream)

    def _reject_doctype(self, *_: object) -> None:
        raise ValueError(
            lazy_format("it declares a document type (DTD), which is not allowed in an event log")
        )

    def _start_element(self, name: str, attributes: dict[str, str]) -> None:
        name = name.rpartition(":")[2]
        parent = self._open_elements[-1] if self._open_elements else ""
        self._open_elements.append(name)
        if len(self._open_elements) > _MAX_XES_DEPTH:
            raise ValueError(lazy_format("elements nested more than {} deep", _MAX_XES_DEPTH))
        key = attributes.get("key", "")
        value = attributes.get("value")
        if name == "trace":
            self._trace_attributes, self._trace_events = {}, []
        elif name == "event" and parent != "trace":
            self.unused[lazy_format("events outside a trace")] = None
            self._trace_events = [{}]
        elif name == "event":
            self._trace_events.append({})
        elif parent == "event" and key in self._keys and value is not None:
            self._trace_events[-1][self._keys[key]] = value
        elif parent == "trace" and key == "concept:name":
            self._trace_attributes["case"] = value
        elif parent == "trace" and self._keys.get(key) == CASE_OUTCOME:
            self._trace_attributes[CASE_OUTCOME] = value
        elif parent in ("event", "trace") and key:
            self.unused[key] = None

    def _end_element(self, name: str) -> None:
        self._open_elements.pop()
        if len(self.rows) + len(self._trace_events) > MAX_ROWS:
            raise ValueError(lazy_format("more than {} events", MAX_ROWS))
        if name.endswith("trace"):
            # A case's name can appear after its events, so the rows are built when the trace ends.
            columns = ("case", *self._keys.values())
            self.rows += [
                tuple(map({**event, **self._trace_attributes}.get, columns)) for event in self._trace_events
            ]


ENTRY_TOUCHPOINT = "entry"
"""Name of the zero-duration touchpoint that is added as a common start if cases begin at different steps."""
_EXPORT_SIGNATURE = {"visit_id", "touchpoint", "joined_min", "started_min", "ended_min", "outcome"}
_TEXT_COLUMNS = (
    "visit_outcome",
    "option",
    "branch",
    "segment",
    "need",
    "touchpoint",
    "queue",
    "staff_group",
    "outcome",
    CASE_OUTCOME,
)
_IS_ENDING = ~IS_VISIT_STEP & pl.col("queue").is_null() & pl.col("started_min").is_null()
"""Selects the exported rows that only say that a case ended between visits."""
_MINUTE_COLUMNS = ("joined_min", "started_min", "ended_min")


def read_cases(paths: Sequence[Path], **read_options: Unpack[LogReadOptions]) -> Log:
    """Read a log of service steps and convert it to the format of a ticket log.

    Logs exported by journeysim are also accepted; see `read_step_log`.
    """
    if is_exported_step_log(paths):
        outcome = (read_options.get("columns") or {}).get(CASE_OUTCOME)
        tickets = read_own_steps(paths, read_options.get("place"), read_options.get("until"), outcome)
        reading = [
            lazy_format("steps exported by journeysim; if there are several options, only the first is used"),
            lazy_format("exports do not mark machines, so a fitted map treats any as employees"),
        ]
        booked = is_booked_visit(tickets.filter("begins")["id"].cast(pl.Int64).to_numpy()).sum()
        if booked:
            reading.append(
                lazy_format(
                    "{:,} customers had an appointment; the map treats them like all other customers", booked
                )
            )
        if tickets["without_customer"].any():
            reading.append(
                lazy_format(
                    "not recovered: pauses within a day's work on a file, working days in delays, and "
                    "patience between visits"
                )
            )
        return Log(tickets, tuple(reading), ())
    log = read_step_log(paths, **read_options)
    earlier = find_earlier_cases(log.rows)
    findings = list(log.findings)
    if earlier:
        findings.append(
            QualityFinding(
                gettext_noop("a case that began before the log"),
                int(log.rows["case"].is_in(earlier).sum()),
                gettext_noop("kept, but not counted as a new case"),
                join_with_commas(earlier[:3]),
            )
        )
    return Log(case_steps_to_tickets(log.rows, earlier), log.reading, tuple(findings), log.sources.names)


def is_exported_step_log(paths: Sequence[Path]) -> bool:
    """Return whether all the given files are logs of simulated steps written by journeysim."""
    try:
        return bool(paths) and all(set(_read_column_names(path)) >= _EXPORT_SIGNATURE for path in paths)
    except OSError, ValueError, DataFileError:
        return False


def _read_column_names(path: Path) -> list[str]:
    """Read the column names of a Parquet or CSV file without loading its rows."""
    return (
        read_parquet_columns(path)
        if path.suffix.lower() == ".parquet"
        else re.split("[,;]", _read_first_line(path))
    )


def read_own_steps(
    paths: Sequence[Path], place: str | None = None, until: date | None = None, outcome: str | None = None
) -> pl.DataFrame:
    """Read exported simulation results as if they were a branch's own records.

    See `exported_steps_to_tickets`.

    Parameters
    ----------
    place : the branch to read, if there are several.
    until : last date to include.
    outcome : the column with each case's result, if the map should have outcomes.
    """
    parts = [
        read_parquet(path) if path.suffix.lower() == ".parquet" else _read_exported_csv(path)
        for path in paths
    ]
    columns = [name for name in (*STEPS_COLUMNS, "branch") if name != CASE_OUTCOME]
    has_files = any(part.filter(~IS_VISIT_STEP, ~_IS_ENDING).height for part in parts)
    if outcome is None and has_files and all(CASE_OUTCOME in part.columns for part in parts):
        outcome = CASE_OUTCOME  # only a map with outcomes can have work on files
    if outcome is not None:
        if not all(outcome in part.columns for part in parts):
            hint = suggest_name(outcome, parts[0].columns)
            raise InputError.at(str(paths[0]), "the data file has no such column", outcome, hint)
        result = pl.col(outcome).cast(pl.String).replace("other", None)  # the name of an unnamed exit
        parts = [part.with_columns(rename_built_in(result).alias(CASE_OUTCOME)) for part in parts]
        columns.append(CASE_OUTCOME)
    steps = pl.concat([part.select([name for name in columns if name in part.columns]) for part in parts])
    if until is not None:
        steps = steps.filter(pl.col("date") <= until)
    if steps.is_empty():
        raise InputError.at(str(paths[0]), "a table with at least one step is required")
    return exported_steps_to_tickets(filter_place(steps.rename({"branch": "place"}, strict=False), place))


def _read_first_line(path: Path) -> str:
    """Read the first line of a CSV file, including one that was written for Excel."""
    with path.open(encoding="utf-8") as stream:
        return stream.readline(10_000).strip()


def _read_exported_csv(path: Path) -> pl.DataFrame:
    """Read an exported CSV file of steps, undoing any escaping that was added for Excel."""
    ids = [name for name in STEPS_COLUMNS if name.endswith("_id")]
    types = {
        **dict.fromkeys(STEPS_COLUMNS, pl.Int64),
        **dict.fromkeys(ids, pl.String),
        **dict.fromkeys(_TEXT_COLUMNS, pl.String),
        **dict.fromkeys(_MINUTE_COLUMNS, pl.Float64),
        "date": pl.Date,
    }
    separator = ";" if ";" in _read_first_line(path) else ","
    try:
        steps = read_csv(path, separator=separator, decimal_comma=separator == ";", schema_overrides=types)
        # Excel would round long numbers, so exports for Excel write them as text, such as
        # ="1234567890123456".
        steps = steps.with_columns(pl.col(ids).str.strip_chars('="').cast(pl.Int64))
    except pl.exceptions.PolarsError:
        problem = "this file of steps was modified after journeysim exported it"
        hint = "spreadsheets truncate the long visit IDs when saving, so export the steps again"
        raise InputError.at(str(path), problem, "", hint) from None
    return unescape_table(steps)


def exported_steps_to_tickets(steps: pl.DataFrame) -> pl.DataFrame:
    """Convert simulation output to the table format used for real queue records.

    Only the first option is used. See `fit_branch` for the columns. Replications are independent histories.
    They are laid end to end, shifted by whole weeks to preserve weekdays. The wait is unknown for customers
    who balked or found the queue full. Each piece of work on a file is a visit of its own.
    """
    steps = _drop_endings(steps.filter(pl.col("option") == pl.col("option").first()))
    dates = steps["date"].unique().sort().to_list()
    weeks = (dates[-1] - dates[0]).days // 7 + 1
    history = pl.col("replication").cast(pl.Int64) - pl.col("replication").min()
    steps = steps.with_columns(date=pl.col("date") + pl.duration(weeks=weeks * history))
    file_number = pl.when(~IS_VISIT_STEP).then(pl.int_range(pl.len()))
    steps = steps.with_columns(
        visit=pl.struct("replication", "visit_id", "date", file=file_number).rank("dense")
    )

    def to_timestamp(minutes: str) -> pl.Expr:
        return pl.col("date").cast(pl.Datetime("us")) + pl.duration(microseconds=pl.col(minutes) * 60e6)

    # A file that is unfinished, or whose case ends first, does not show how long its work takes.
    is_finished = IS_VISIT_STEP | pl.col("outcome").is_in(["served", "failed"])
    served = pl.col("started_min").is_not_null() & is_finished
    reneged = IS_VISIT_STEP & (pl.col("outcome") == "reneged")
    tickets = (
        steps.with_columns(
            last_date=pl.col("date").max().over("replication"),
            case=pl.struct("replication", "case_id").rank("dense"),
            came=to_timestamp("joined_min").first().over("visit"),
        )
        .select(
            "date", "last_date", "need", "segment", "step", "visit", "case", "came", f"^{CASE_OUTCOME}$",
            arrived=to_timestamp("joined_min"),
            started=to_timestamp("started_min"),
            ended=pl.when(served).then(to_timestamp("ended_min")),
            left=pl.when(reneged).then(to_timestamp("ended_min")),
            server=pl.concat_str("staff_group", "server", separator=" "),
            id=pl.col("visit_id").cast(pl.String),
            place="touchpoint",
            line="queue",
            group="staff_group",
            begins=(pl.col("step") == 1) & (pl.col("case_id") == pl.col("visit_id")),
            failed=pl.col("outcome") == "failed",
            served=served,
            seen="queue_length_seen",
            turned=pl.when(pl.col("outcome").is_in(["balked", "rejected"])).then("outcome"),
            wait_s=pl.when(served | reneged).then(
                60 * (pl.coalesce("started_min", "ended_min") - pl.col("joined_min"))
            ),
            service_s=pl.when(served).then(60 * (pl.col("ended_min") - pl.col("started_min"))),
            usual_day=pl.lit(value=True),
            without_customer=~IS_VISIT_STEP,
        )
        .sort("arrived")
    )  # fmt: skip
    return _exclude_nights(tickets) if tickets["without_customer"].any() else tickets


def _drop_endings(steps: pl.DataFrame) -> pl.DataFrame:
    """Drop the endings between visits, and give their outcomes to the steps before them."""
    if CASE_OUTCOME in steps.columns:
        following = pl.when(_IS_ENDING).then(CASE_OUTCOME).shift(-1).over("replication", "case_id")
        steps = steps.with_columns(pl.col(CASE_OUTCOME).fill_null(following))
    return steps.filter(~_IS_ENDING)


def _exclude_nights(tickets: pl.DataFrame) -> pl.DataFrame:
    """Count only working hours in the service times of the files that need an employee."""
    work = tickets.select("service_s", activity="place", resource="group", start="started", end="ended")
    worked = pl.when("without_customer", pl.col("line").is_not_null()).then(measure_overnight_work(work))
    return tickets.with_columns(service_s=worked.fill_null(pl.col("service_s")))


def case_steps_to_tickets(steps: pl.DataFrame, earlier: Collection[str] = ()) -> pl.DataFrame:
    """Convert a log of multi-step cases, such as loan applications, to the ticket log format.

    See `fit_branch` for the columns. All the steps of a case on one day form a visit. If the log does not
    record when an activity's steps were ready to start, their waits are unknown and the touchpoint has no
    queue. If cases begin with different activities, all start at `ENTRY_TOUCHPOINT`.

    Parameters
    ----------
    steps : as returned by `read_step_log`, optionally with ``need`` and ``segment``.
    earlier : the cases that began before the log. None of their steps is an arrival.
    """
    begun = pl.coalesce("start", "left", "end")
    table = (
        steps.with_columns(arrived=pl.coalesce("queued", begun), started=begun)
        .with_columns(date=pl.col("arrived").map_batches(compute_business_date, pl.Date))
        .sort("case", "arrived", "started", maintain_order=True)
        .with_columns(
            step=pl.int_range(1, pl.len() + 1).over("case", "date"),
            visit=pl.struct("case", "date").rank("dense"),
            came=pl.col("arrived").first().over("case", "date"),
            begins=(pl.int_range(pl.len()).over("case") == 0) & ~pl.col("case").is_in(earlier),
            served=pl.col("start").is_not_null() | pl.col("end").is_not_null(),
            queues=pl.col("queued").is_not_null().any().over("activity"),
        )
    )
    wait = (pl.coalesce("start", "left") - pl.col("queued")).dt.total_milliseconds() / 1000
    tickets = table.select(
        "date", "step", "visit", "came", "arrived", "begins", "served", "service_s",
        "left", f"^{CASE_OUTCOME}$",
        last_date=pl.col("date").max(),
        started=pl.when("served").then("started"),
        ended="end",
        case=pl.col("case").rank("dense"),
        need="need" if "need" in steps else pl.lit("any"),
        segment="segment" if "segment" in steps else pl.lit(None, pl.String),
        server="resource",
        id="case",
        place="activity",
        line=pl.when("queues").then(pl.col("activity") + " line"),
        group=pl.lit(None, pl.String),
        failed=pl.lit(value=False),
        seen=pl.lit(None, pl.Int32),
        turned=pl.lit(None, pl.String),
        wait_s=pl.when("queues").then(wait),
        usual_day=pl.lit(value=True),
    )  # fmt: skip
    first = tickets.filter("begins")
    if first["place"].n_unique() == 1:
        return tickets
    tickets = tickets.with_columns(
        pl.col("place").replace(ENTRY_TOUCHPOINT, ENTRY_TOUCHPOINT.capitalize())
    )  # rename a real activity that has the same name
    entry = first.with_columns(
        step=pl.lit(0, pl.Int64),
        place=pl.lit(ENTRY_TOUCHPOINT),
        line=pl.lit(None, pl.String),
        server=pl.lit(None, pl.String),
        started="arrived",
        ended="arrived",
        served=pl.lit(value=True),
        service_s=pl.lit(0.0),
        wait_s=pl.lit(None, pl.Float64),
    )
    return pl.concat([entry, tickets.with_columns(begins=pl.lit(value=False))]).sort("arrived", "step")
