"""Export of runs to CSV, Parquet, XES, OCEL, vidigi and Mermaid files."""

from __future__ import annotations

import json
import locale
import math
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import datetime
from functools import partial
from itertools import count, groupby, product
from pathlib import Path
from typing import Any

import polars as pl

from journeysim.answer.estimates.results import MetricKey, OptionResult
from journeysim.answer.estimates.rows import Row
from journeysim.answer.names import TableName
from journeysim.answer.run_result import Run
from journeysim.answer.short.replies import route_question
from journeysim.answer.tables.by_name import (
    CURVE_TABLE,
    RECORD_TABLES,
    REPLAYED_TABLES,
    RESULT_TABLES,
    VARIANTS_TABLE,
    check_table_name,
    refuse_table,
)
from journeysim.answer.traces import scan_replayed_table
from journeysim.answer.variant_comparison import VariantComparison, list_input_files
from journeysim.branch.visits_table import visits_from_steps
from journeysim.catalogue.metric_table import add_metric_names
from journeysim.errors import InputError, JourneySimError, Problem, format_command, suggest_name
from journeysim.journey.schema.model import Journey
from journeysim.language import gettext_noop, lazy_format
from journeysim.report.curve_table import build_curve_frame
from journeysim.report.event_log import (
    ExportedLog,
    ExportedStep,
    StepEvent,
    StepEventKind,
    build_event_log,
    check_replication,
    find_option,
    format_local_timestamp,
    format_utc_timestamp,
    scan_steps,
)
from journeysim.roster.tables import build_roster_table
from journeysim.running.storage.store import EXPORTS_FOLDER
from journeysim.scenario.questions.measures import RecordQuestion
from journeysim.scenario.scenario import Option
from journeysim.tables.csv_files import write_csv
from journeysim.tables.parquet_files import KeepPart, keep_parts_beside, stream_parquet
from journeysim.utils.default_outputs import claim_output
from journeysim.utils.files import make_folder, replace_atomically
from journeysim.utils.overwriting import check_output

STEPS_TABLE = "steps"
ROSTER_TABLE = "roster"
TABLES = (*RESULT_TABLES, *RECORD_TABLES)
"""Tables of a run that can be written as CSV or Parquet."""

FORMATS = {
    "xes": ".xes",
    "ocel": ".ocel.json",
    "csv": ".csv",
    "parquet": ".parquet",
    "mermaid": ".mmd",
    "vidigi": ".vidigi.csv",
}
"""File extension of each export format."""
_FORMATS_BY_PARAMETER = {
    "table": ("csv", "parquet"),
    "option": tuple(FORMATS),
    "replication": ("xes", "ocel", "vidigi"),
    "excel": ("csv", "vidigi"),
}
"""The formats to which each parameter of `export` applies."""
_MAX_EXCEL_ROWS = 1_048_576
"""Maximum number of rows in an Excel worksheet."""


def export(
    run: Run | VariantComparison,
    to: str,
    path: str | Path | None = None,
    *,
    table: TableName | str | None = None,
    option: str | None = None,
    replication: int | None = None,
    excel: bool = False,
) -> Path:
    """Export a simulation run to a file that another program can read.

    Parameters
    ----------
    run : the run to export. Event logs and the steps and visits tables require a run with saved steps.
    to : the format, one of `FORMATS`.
    path : the output file. By default, the file is named after its content and written to ``exports`` in the
        run's folder, with a number if that name holds anything but an unedited export.
    table : for CSV and Parquet, one of `TABLES`, or a question as in `Run.table`. The default is the steps
        or, for a run with variants, the table that compares the variants.
    option : the option to export. The default is all in a table, and the baseline in a log, journey or
        roster.
    replication : the replication (starting at 1) of an event log, or of a table that is built by simulating
        the run again. Logs use the first by default, and tables those of the run's attribute.
    excel : write CSV for Excel rather than for scripts, with a byte order mark and the locale's separators.

    Returns
    -------
    The path of the file. It is written atomically, so a failure never leaves a partial file.

    Raises
    ------
    InputError
        If the format, table, option or replication does not exist, if an argument does not apply to the
        format, or if the run did not save its steps.
    JourneySimError
        If no path is given and the run has no folder.
    StoppedEarly
        If the file cannot be written.
    """
    check_export_options(to, table=table, option=option, replication=replication, excel=excel or None)
    name = _choose_table(run, table)
    if path is not None:
        return _write_export(run, to, Path(path), name, option, replication, excel=excel)
    with claim_output(_name_export(run, to, name)) as file:
        return _write_export(run, to, file, name, option, replication, excel=excel)


def exports_steps(run: Run | VariantComparison, to: str, table: str | None) -> bool:
    """Return whether `export` writes steps or visits, as a table or as an event log."""
    if to not in _FORMATS_BY_PARAMETER["table"]:
        return to != "mermaid"
    return _choose_table(run, table) in (STEPS_TABLE, "visits")


def _choose_table(run: Run | VariantComparison, table: str | None) -> str:
    usual = VARIANTS_TABLE if isinstance(run, VariantComparison) else STEPS_TABLE
    return usual if table is None else table


def _write_export(
    run: Run | VariantComparison,
    to: str,
    file: Path,
    name: str,
    option: str | None,
    replication: int | None,
    *,
    excel: bool,
) -> Path:
    check_output(file, list_input_files(run))
    if to in ("csv", "parquet"):
        # Stream the table, so that it can be larger than the available memory.
        with keep_parts_beside(file) as keep:
            if isinstance(run, VariantComparison):
                frame = stack_variants(run, name, option, replication, keep)
            else:
                frame = select_export_table(run, name, option, replication, keep)
            return _export_csv(file, frame, excel) if to == "csv" else _export_parquet(file, frame)
    if isinstance(run, VariantComparison):
        first = next(iter(run.runs.values())).folder or "comparison[NAME]"
        problem = lazy_format("the {} format can hold only one variant", to)
        raise InputError.at("--format", problem, "", lazy_format("export one variant, such as {}", first))
    if to == "mermaid":
        text = format_mermaid_journey(run, find_option(run, option))
        return _write_atomically(file, lambda temporary: temporary.write_text(text, encoding="utf-8"))
    log = build_event_log(run, option, 1 if replication is None else replication)
    if to == "vidigi":
        return _export_csv(file, build_vidigi_table(log).lazy(), excel)
    write = {"xes": write_xes, "ocel": write_ocel}[to]
    return _write_atomically(file, lambda temporary: write(log, temporary))


def infer_export_format(path: Path | None) -> str:
    """Return the format that the ending of a file's name stands for, or raise `InputError`."""
    name = "" if path is None else path.name.lower()
    if matching := [to for to, ending in FORMATS.items() if name.endswith(ending)]:
        return max(matching, key=lambda to: len(FORMATS[to]))
    hint = lazy_format(
        "add --format, or give -o a file name that ends in one of {}", ", ".join(FORMATS.values())
    )
    if name.endswith((".xlsx", ".html")):
        hint = lazy_format("write this file with {}", format_command("report", "-o", str(path)))
    raise InputError.at(str(path or "--format"), "the format of the export is not known", hint=hint)


def check_export_options(to: str, **values: object) -> None:
    """Reject an unknown export format, and arguments that do not apply to the format.

    Parameters
    ----------
    values : the ``table``, ``option``, ``replication`` and ``excel`` arguments of `export`; None if not set.

    Raises
    ------
    InputError
        If the format is unknown, or with one problem for each argument that does not apply.
    """
    if to not in FORMATS:
        raise InputError.at("--format", "no format has this name", to, suggest_name(to, list(FORMATS)))
    if values.get("table") in REPLAYED_TABLES and to in _FORMATS_BY_PARAMETER["table"]:
        values.pop("replication", None)
    ignored = [
        name for name, value in values.items() if value is not None and to not in _FORMATS_BY_PARAMETER[name]
    ]
    if ignored:
        raise InputError([_make_unused_option_problem(to, name, values[name]) for name in ignored])


def _make_unused_option_problem(to: str, name: str, value: object) -> Problem:
    hint = lazy_format("remove this flag; it applies only to: {}", ", ".join(_FORMATS_BY_PARAMETER[name]))
    text = "" if value is True else str(value)
    return Problem(
        "", 0, 0, f"--{name}", lazy_format("this flag does not apply to the {} format", to), text, hint
    )


def _write_atomically(file: Path, write: Callable[[Path], object]) -> Path:
    make_folder(file.parent)
    with replace_atomically(file) as temporary:
        write(temporary)
    return file


def _name_export(run: Run | VariantComparison, to: str, table: str) -> Path:
    if run.folder is None:
        raise JourneySimError("path: required for a run that is not saved in a folder")
    stem = (
        re.sub(r"[^\w-]+", "-", table)
        if to in ("csv", "parquet")
        else "journey"
        if to == "mermaid"
        else "log"
    )
    return run.folder / EXPORTS_FOLDER / f"{stem}{FORMATS[to]}"


def _export_csv(file: Path, frame: pl.LazyFrame, excel: bool) -> Path:
    make_folder(file.parent)
    write_csv(file, frame, exact_ids=excel, **(_get_excel_csv_options() if excel else {}))
    return file


def _export_parquet(file: Path, frame: pl.LazyFrame) -> Path:
    make_folder(file.parent)
    stream_parquet(file, frame)
    return file


def describe_excel_row_limit(path: Path) -> str:
    """Return a warning if a CSV file has more rows than Excel can open, otherwise an empty string."""
    with path.open("rb") as stream:
        rows = sum(part.count(b"\n") for part in iter(partial(stream.read, 1 << 20), b""))
    if rows <= _MAX_EXCEL_ROWS:
        return ""
    advice = gettext_noop(
        "Excel opens only the first {:,} of these {:,} rows: export a run with fewer replications"
    )
    return lazy_format(advice, _MAX_EXCEL_ROWS, rows)


def _get_excel_csv_options() -> dict[str, Any]:
    """Return the CSV settings that let Excel open the file directly in this computer's locale.

    Without a byte order mark, Excel reads UTF-8 as the legacy local code page. In locales with a decimal
    comma, Excel expects semicolons as separators.
    """
    before = locale.setlocale(locale.LC_NUMERIC)
    try:
        locale.setlocale(locale.LC_NUMERIC, "")
        comma = locale.localeconv()["decimal_point"] == ","
    except locale.Error:  # the environment names a locale that is not installed
        comma = False
    finally:
        locale.setlocale(locale.LC_NUMERIC, before)
    return {"include_bom": True, "separator": ";" if comma else ",", "decimal_comma": comma}


def stack_variants(
    comparison: VariantComparison,
    name: str,
    option: str | None,
    replication: int | None = None,
    keep: KeepPart | None = None,
) -> pl.LazyFrame:
    """Return one table for export that combines the results of several versions of the model.

    This is the variant comparison table, or one table of all variants with a ``variant`` column.
    """
    if name == VARIANTS_TABLE and replication is None:
        return _keep_option(comparison.table.lazy(), next(iter(comparison.runs.values())), option)
    tables = [
        select_export_table(run, name, option, replication, keep).select(
            pl.lit(variant).alias("variant"), pl.all()
        )
        for variant, run in comparison.runs.items()
    ]
    # The categories of a column, such as the names of touchpoints, can differ between variants.
    return pl.concat([each.cast({pl.selectors.enum(): pl.String}) for each in tables], how="diagonal_relaxed")


def select_export_table(
    run: Run,
    name: str,
    option: str | None = None,
    replication: int | None = None,
    keep: KeepPart | None = None,
) -> pl.LazyFrame:
    """Return one of a run's `TABLES`, or the table behind a question; see `export`.

    With ``keep``, a replayed table is handed to it in parts, instead of staying in the run's memory.
    """
    try:
        name = check_table_name(name)
    except InputError as unknown:
        try:
            question = route_question(run, name)
        except InputError as unanswered:
            raise (unknown if re.fullmatch(r"[\w-]*", name, re.ASCII) else unanswered) from None
        return _keep_option(_tabulate_question(run, question).lazy(), run, option)
    if name == ROSTER_TABLE:
        return build_roster_table(find_option(run, option)).lazy()
    if name == CURVE_TABLE:
        options = run.scenario.options if option is None else [find_option(run, option)]
        return build_curve_frame(run, options).lazy()
    return _keep_option(_select_all_options(run, name, replication, keep), run, option)


def _tabulate_question(run: Run, question: RecordQuestion | list[Row]) -> pl.DataFrame:
    from journeysim.answer.records.lookup import find_record_tables  # only questions need these
    from journeysim.answer.records.table import tabulate_rows

    if isinstance(question, RecordQuestion):
        return find_record_tables(run, [question])[0].to_frame(run.keys())
    return tabulate_rows(question, run.scenario.baseline)


def _keep_option(table: pl.LazyFrame, run: Run, option: str | None) -> pl.LazyFrame:
    if option is None:
        return table
    if "option" not in table.collect_schema():
        raise InputError.at("--option", "this table has no rows by option", option, "remove it")
    return table.filter(option=find_option(run, option).name)


def _select_all_options(run: Run, name: str, replication: int | None, keep: KeepPart | None) -> pl.LazyFrame:
    if name in (STEPS_TABLE, "visits"):
        steps = scan_steps(run)
        return steps if name == STEPS_TABLE else run.visits.lazy()
    if name in RESULT_TABLES:
        frame = RESULT_TABLES[name].extract(run)
        # Scripts may rely on getting these three for any run.
        if frame.is_empty() and name not in ("differences", "contrasts", "months"):
            raise refuse_table([run], name)
        return add_metric_names(frame).lazy()
    if name in REPLAYED_TABLES and keep and replication is None:
        return scan_replayed_table(run, run._rules, name, keep)
    source = run if replication is None else run.trace(check_replication(run, replication))
    records: pl.DataFrame = getattr(source, name.replace("-", "_"))
    return records.lazy()


_XES_TRANSITIONS = {
    StepEventKind.JOINED: "schedule",
    StepEventKind.STARTED: "start",
    StepEventKind.ENDED: "complete",
    StepEventKind.LEFT: "withdraw",
}
"""The transition in the XES lifecycle extension for each kind of event."""

_XES_HEADER = (
    """\
<?xml version="1.0" encoding="UTF-8"?>
<log xes.version="1849.2016" xes.features="" xmlns="http://www.xes-standard.org/">
"""
    + "".join(
        f'  <extension name="{name}" prefix="{prefix}" uri="http://www.xes-standard.org/{prefix}.xesext"/>\n'
        for name, prefix in (
            ("Concept", "concept"), ("Lifecycle", "lifecycle"), ("Organizational", "org"), ("Time", "time"),
            ("Cost", "cost"),
        )
    )
    + """\
  <global scope="trace">
    <string key="concept:name" value=""/>
  </global>
  <global scope="event">
    <string key="concept:name" value=""/>
    <string key="lifecycle:transition" value="complete"/>
    <date key="time:timestamp" value="1970-01-01T00:00:00.000+00:00"/>
  </global>
  <classifier name="Activity" keys="concept:name"/>
  <classifier name="Activity_and_transition" keys="concept:name lifecycle:transition"/>
"""
)  # fmt: skip
_INVALID_XML_CHARACTERS = re.compile("[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")
"""Characters that XML 1.0 forbids, even when escaped."""
_XML_TYPES = {str: "string", int: "int", float: "float", datetime: "date"}


def write_xes(log: ExportedLog, path: Path) -> None:
    """Write an event log as XES (IEEE 1849-2016), with one trace per customer case."""
    with path.open("w", encoding="utf-8", newline="\n") as out:
        out.write(
            _XES_HEADER
            + _format_xes_attributes("  ", {"concept:name": log.name, "lifecycle:model": "standard"})
        )
        for case, steps in groupby(log.iter_steps(), key=lambda step: step.case):
            out.writelines(_format_xes_trace(log, case, list(steps)))
        out.write("</log>\n")


def _format_xes_trace(log: ExportedLog, case: str, steps: list[ExportedStep]) -> Iterator[str]:
    first = steps[0]
    case_attributes = {
        "concept:name": case, "customer": first.customer, "segment": first.segment, "need": first.need,
        "branch": first.branch, "case_outcome": log.case_outcomes.get(case), "node_id": first.node_id,
    }  # fmt: skip
    yield "  <trace>\n" + _format_xes_attributes("    ", case_attributes)
    events = []
    for step in steps:
        point, cost = log.get_journey(step.branch).touchpoints[step.touchpoint], log.compute_step_cost(step)
        step_attributes = {
            "visit": step.visit, "stage": point.stage, "lane": point.lane, "channel": point.channel,
            "queue": step.queue, "org:group": step.staff_group,
            "org:resource": f"{step.staff_group} {step.server}" if step.server else None,
        }  # fmt: skip
        ending = {
            "outcome": step.outcome, "wait_min": step.wait_min, "score": step.score, "cost:total": cost,
            "cost:currency": log.option.journey.currency if cost is not None else None,
        }  # fmt: skip
        event_attributes: dict[StepEventKind, dict[str, Any]] = {
            StepEventKind.JOINED: {"queue_length_seen": step.queue_length_seen},
            StepEventKind.ENDED: ending,
            StepEventKind.LEFT: ending,
        }
        for event in step.iter_events():
            named = {"concept:name": step.touchpoint, "lifecycle:transition": _XES_TRANSITIONS[event.kind]}
            values = {
                **named,
                "time:timestamp": event.timestamp,
                **step_attributes,
                **event_attributes.get(event.kind, {}),
            }
            events.append((event.timestamp, _format_xes_attributes("      ", values)))
    if not all(step.visit for step in steps):  # files overlap with each other and with enquiries
        events.sort(key=lambda event: event[0])
    yield from (f"    <event>\n{attributes}    </event>\n" for _, attributes in events)
    yield "  </trace>\n"


def _format_xes_attributes(indent: str, values: Mapping[str, object]) -> str:
    """Format values as typed XES attribute elements, omitting None and empty strings."""
    from xml.sax.saxutils import quoteattr  # it loads an HTTP client, which every picture would wait for

    texts = {
        key: format_utc_timestamp(value)
        if isinstance(value, datetime)
        else _INVALID_XML_CHARACTERS.sub("\N{REPLACEMENT CHARACTER}", str(value))
        for key, value in values.items()
        if value not in (None, "")
    }
    return "".join(
        f'{indent}<{_XML_TYPES[type(values[key])]} key="{key}" value={quoteattr(text)}/>\n'
        for key, text in texts.items()
    )


_OCEL_EPOCH = "1970-01-01T00:00:00.000+00:00"
"""Timestamp that the OCEL standard uses for object attributes that never change."""

_OBJECT_TYPES = {
    "visit": {"date": "string", "outcome": "string", "score": "float", "wait_min": "float"},
    "case": {"segment": "string", "need": "string", "case_outcome": "string"},
    "customer": {"segment": "string", "node_id": "string"},
    "queue": {"discipline": "string"},
    "staff group": {"kind": "string", "cost_per_hour": "float"},
}
_EVENT_ATTRIBUTES = {
    StepEventKind.JOINED: {"queue_length_seen": "integer"},
    StepEventKind.STARTED: {"wait_min": "float"},
    StepEventKind.ENDED: {"outcome": "string", "score": "float", "service_min": "float", "cost": "float"},
    StepEventKind.LEFT: {"outcome": "string", "score": "float", "wait_min": "float"},
}


def write_ocel(log: ExportedLog, path: Path) -> None:
    """Write an event log as OCEL 2.0 JSON, with one event type per touchpoint and kind of event."""
    objects: dict[str, dict[str, Any]] = {}
    object_types, event_types = (
        _to_json([
            {"name": name, "attributes": [{"name": key, "type": kind} for key, kind in attributes.items()]}
            for name, attributes in types
        ])
        for types in (_OBJECT_TYPES.items(), _list_event_types(log))
    )  # fmt: skip
    with path.open("w", encoding="utf-8", newline="\n") as out:
        out.write(f'{{"objectTypes": {object_types},\n"eventTypes": {event_types},\n"events": [')
        out.writelines(_format_json_lines(_build_ocel_events(log, objects)))
        out.write('],\n"objects": [')
        out.writelines(_format_json_lines(objects.values()))
        out.write("]}\n")


_to_json = partial(json.dumps, ensure_ascii=False, allow_nan=False)


def _format_json_lines(entries: Iterable[dict[str, Any]]) -> Iterator[str]:
    """Format the entries of a JSON array, one per line."""
    return (f"{',' if number else ''}\n{_to_json(entry)}" for number, entry in enumerate(entries))


def format_event_type(touchpoint: str, moment: StepEventKind) -> str:
    """Return the name of an OCEL event type, such as ``counter: started``."""
    return f"{touchpoint}: {moment}"


def _list_event_types(log: ExportedLog) -> list[tuple[str, dict[str, str]]]:
    """List the event types and their attributes for export in the OCEL event log format."""
    branches = log.steps["branch"].unique().to_list() if "branch" in log.steps.columns else [""]
    names = dict.fromkeys(name for branch in branches for name in log.get_journey(branch).touchpoints)
    logged = {(step.touchpoint, event.kind) for step in log.iter_steps() for event in step.iter_events()}
    return [
        (format_event_type(name, moment), _EVENT_ATTRIBUTES[moment])
        for name, moment in product(names, StepEventKind)
        if (name, moment) in logged
    ]


def _build_ocel_events(log: ExportedLog, objects: dict[str, dict[str, Any]]) -> Iterator[dict[str, Any]]:
    names = dict.fromkeys(step.visit for step in log.iter_steps() if step.visit)
    ends = visits_from_steps(log.steps).select("wait_min", "outcome").iter_rows()
    visits = dict(zip(names, ends, strict=True)) | {"": (0.0, "")}
    numbers = count(1)
    for step in log.iter_steps():
        related = _add_objects(log, step, objects, *visits[step.visit])
        for event in step.iter_events():
            is_served = event.kind in (StepEventKind.STARTED, StepEventKind.ENDED)
            yield {
                "id": f"e{next(numbers)}",
                "type": format_event_type(step.touchpoint, event.kind),
                "time": format_utc_timestamp(event.timestamp),
                "attributes": [
                    {"name": name, "value": value}
                    for name in _EVENT_ATTRIBUTES[event.kind]
                    if (value := log.compute_step_cost(step) if name == "cost" else getattr(step, name))
                    is not None
                ],
                "relationships": _build_relationships(
                    {
                        identity: qualifier
                        for identity, qualifier in related.items()
                        if qualifier != "served by" or is_served
                    }
                ),
            }


def _add_objects(
    log: ExportedLog, step: ExportedStep, objects: dict[str, dict[str, Any]], wait_min: float, outcome: str
) -> dict[str, str]:
    """Record the customer, staff and other objects that take part in a step of a visit.

    New objects are added to ``objects``, in OCEL format. Return each related object's id and qualifier.
    """
    journey = log.get_journey(step.branch)
    prefix = f"{step.branch}/" if step.branch else ""
    queue = journey.queues.get(step.queue)
    staff = journey.staff.get(step.staff_group)
    case = {"segment": step.segment, "need": step.need, "case_outcome": log.case_outcomes.get(step.case)}
    visit = {
        "date": str(step.date),
        "outcome": outcome,
        "score": step.visit_score,
        "wait_min": wait_min,
    }
    customer_relation = {f"customer {step.customer}": "of"} if step.customer else {}
    related = {}
    for kind, name, qualifier, attributes, belongs_to in (
        (
            "customer",
            step.customer,
            "lived by",
            {"segment": step.segment, "node_id": step.node_id or None},
            {},
        ),
        ("case", step.case, "contact of", case, customer_relation),
        ("visit", step.visit, "step of", visit, {f"case {step.case}": "part of"}),
        ("queue", queue and prefix + step.queue, "waited in", queue and {"discipline": queue.discipline}, {}),
        (
            "staff group",
            staff and prefix + step.staff_group,
            "served by",
            staff and {"kind": staff.kind, "cost_per_hour": staff.cost_per_hour},
            {},
        ),
    ):
        if name:
            identity = f"{kind} {name}"
            related[identity] = qualifier
            if identity not in objects:
                objects[identity] = {
                    "id": identity,
                    "type": kind,
                    "attributes": [
                        {"name": key, "time": _OCEL_EPOCH, "value": value}
                        for key, value in (attributes or {}).items()
                        if value is not None
                    ],
                    "relationships": _build_relationships(belongs_to),
                }
    return related


def _build_relationships(related: Mapping[str, str]) -> list[dict[str, str]]:
    return [{"objectId": identity, "qualifier": qualifier} for identity, qualifier in related.items()]


_VIDIGI_COLUMNS = (
    "entity_id", "event_type", "event", "time", "resource_id", "pathway", "run_number", "timestamp",
    "segment", "outcome", "case_outcome",
)  # fmt: skip
"""Vidigi's animations read the first six columns and its logger the next two. It ignores the rest."""

_VidigiRow = tuple[int, str, str, float, int | None, str, int, str, str, str, str | None]


def build_vidigi_table(log: ExportedLog) -> pl.DataFrame:
    """Convert an event log to the table format of vidigi, a library that animates queues.

    Each visit and each piece of work on a file is one entity, and rows are sorted by time. ``resource_id`` is
    the server's number in its group.
    """
    with_events = (
        step for step in log.iter_steps() if step.visit or step.queue or step.started_min is not None
    )
    visits = groupby(with_events, key=lambda step: step.visit or step)
    rows = [
        row for number, (_, steps) in enumerate(visits, 1) for row in _build_vidigi_rows(log, number, steps)
    ]
    rows.sort(key=lambda row: row[3])
    return pl.DataFrame(rows, schema=_VIDIGI_COLUMNS, orient="row", infer_schema_length=None).cast(
        {"case_outcome": pl.String}
    )


def _build_vidigi_rows(log: ExportedLog, number: int, steps: Iterable[ExportedStep]) -> Iterator[_VidigiRow]:
    """Yield the event log rows of one visit, in the format of the vidigi animation package."""

    def row(
        kind: str, name: str, step: ExportedStep, event: StepEvent, server: int | None = None
    ) -> _VidigiRow:
        return (
            number, kind, name, event.day_min, server, step.need, log.replication + 1,
            format_local_timestamp(event.timestamp), step.segment, step.outcome, step.case_outcome or None,
        )  # fmt: skip

    events = [(step, event) for step in steps for event in step.iter_events()]
    yield row("arrival_departure", "arrival", *events[0])
    for step, event in events:
        if event.kind is StepEventKind.JOINED:
            yield row("queue", f"{step.touchpoint} wait", step, event)
        elif event.kind is StepEventKind.STARTED and step.server:
            yield row("resource_use", step.touchpoint, step, event, step.server)
        elif event.kind is StepEventKind.STARTED:
            # An unstaffed touchpoint or a file has no resource, so vidigi draws it as a queue.
            yield row("queue", step.touchpoint, step, event)
        elif event.kind is StepEventKind.ENDED and step.server:
            yield row("resource_use_end", f"{step.touchpoint} ends", step, event, step.server)
    if events[-1][1].kind in (StepEventKind.ENDED, StepEventKind.LEFT):
        yield row("arrival_departure", "depart", *events[-1])


_MERMAID_MID_SCORE, _MERMAID_HALF_RANGE = 3.0, 2.0
"""Midpoint and half-range of Mermaid's scores (1 to 5), used to convert our scores (-1 to 1)."""

_MERMAID_REPLACEMENTS = str.maketrans(
    {"#": "＃", ":": "：", ";": "；", ",": "，", "%": "％", "{": "｛", "}": "｝", "<": "＜", ">": "＞"}
)
"""Replacement of Mermaid's special characters with their full-width equivalents."""
_MERMAID_KEYWORDS = re.compile(r"(journey|title|section|acctitle|accdescr)(?!\w)", re.IGNORECASE)


def format_mermaid_journey(run: Run, option: Option) -> str:
    """Return a Mermaid user journey diagram of the touchpoints by stage, with mean scores and staff.

    A touchpoint without a score appears only as a comment.
    """
    result = next(result for result in run.options if result.name == option.name)
    lines = ["journey", f"    title {_escape_mermaid(f'{option.journey.name} ({option.name})')}"]
    lines += _format_mermaid_stages(option.journey, result)
    return "\n".join([*lines, ""])


def _format_mermaid_stages(journey: Journey, result: OptionResult) -> Iterator[str]:
    stages: dict[str, list[str]] = {}
    for name, point in journey.touchpoints.items():
        stages.setdefault(point.stage, []).append(name)
    for stage, names in stages.items():
        yield f"    section {_escape_mermaid(stage)}"
        for name in names:
            score = result.estimates.get(MetricKey("touchpoint", name, "score_mean"))
            groups = journey.groups_serving(journey.lines_of(journey.touchpoints[name]))
            staff = ", ".join(_escape_mermaid(group) for group in groups)
            actors = f": {staff}" if staff else ""
            if score is None or math.isnan(score.mean):
                lane = "back office, " if journey.touchpoints[name].without_customer else ""
                yield f"      %% {lane}no score for {_escape_mermaid(name)}{actors}"
                continue
            rating = _MERMAID_MID_SCORE + _MERMAID_HALF_RANGE * score.mean
            yield f"      {_escape_mermaid(name)}: {rating:.2f}{actors}"


def _escape_mermaid(text: str) -> str:
    """Convert text to a single line that is safe to use as a name in a Mermaid diagram."""
    plain = " ".join(text.split()).translate(_MERMAID_REPLACEMENTS)
    plain = "".join(char if char.isprintable() else "\N{REPLACEMENT CHARACTER}" for char in plain)
    return f"“{plain}”" if _MERMAID_KEYWORDS.match(plain) or not plain else plain
