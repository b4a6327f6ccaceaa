"""Records of any kind: tickets, steps of cases, or what a display showed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import Enum
from pathlib import Path
from typing import Unpack

import polars as pl

from journeysim.calibration.estimation.fit import BranchFit, fit_branch
from journeysim.calibration.logs.records import Log, LogReadOptions, read_files, read_log, to_paths
from journeysim.calibration.logs.step_logs import EVENT_LAYOUT, STEP_LAYOUT, is_exported_step_log, read_cases
from journeysim.calibration.validation.displays import (
    DISPLAY_LAYOUT,
    fit_displays,
    infer_display_arrivals,
    read_snapshots,
)
from journeysim.tables import TICKET_LAYOUT, match_columns_by_name, read_column_names

LOG_LAYOUTS = (TICKET_LAYOUT, STEP_LAYOUT, EVENT_LAYOUT, DISPLAY_LAYOUT)
"""Of all logs that can be read."""


class LogKind(Enum):
    """What one row of a log is, and which function reads it.

    ``TICKETS``: a ticket or call, `read_log`. ``STEPS``: a step of a case, `read_cases`. ``DISPLAYS``: a
    queue as a display showed it, `read_snapshots`.
    """

    TICKETS = "tickets"
    STEPS = "steps"
    DISPLAYS = "displays"


def kind_of_log(
    paths: str | Path | Iterable[str | Path], columns: Mapping[str, str] | None = None
) -> LogKind:
    """Tell the kind of a log by its columns.

    Parameters
    ----------
    paths : its files; the first one tells.
    columns : names of columns by what they mean, as somebody gave them.

    Raises
    ------
    InputError
        It cannot be read.
    """
    files = to_paths(paths)[:1]
    if _is_xes(files[0]) or is_exported_step_log(files):
        return LogKind.STEPS
    names = read_headings(files)
    named = columns or {}
    if {"case", "activity"} <= set(match_columns_by_name(names, STEP_LAYOUT.aliases, named)):
        return LogKind.STEPS
    display_columns = set(match_columns_by_name(names, DISPLAY_LAYOUT.aliases, named))
    # A ticket is served some time. A display may estimate one, and then says how many counters are open.
    ticket_columns = {"started", "ended", "service"} & set(
        match_columns_by_name(names, TICKET_LAYOUT.aliases, named)
    )
    is_display = {"at", "waiting"} <= display_columns and (
        "counters_open" in display_columns or not ticket_columns
    )
    return LogKind.DISPLAYS if is_display else LogKind.TICKETS


def read_headings(paths: str | Path | Iterable[str | Path]) -> list[str]:
    """Names of the columns of a log's first file; none where it has no columns."""
    first = to_paths(paths)[:1]
    if _is_xes(first[0]):
        return []
    return read_files(first, None, lambda files, _: read_column_names(files[0], LOG_LAYOUTS))


def _is_xes(path: Path) -> bool:
    return path.suffix.lower() == ".xes"


@dataclass(frozen=True)
class CleanedRecords:
    """Records of any kind, cleaned."""

    kind: LogKind
    rows: pl.DataFrame  # tickets, steps of cases or readings, by kind
    log: Log  # how they were read; its tickets are those who drew one, where displays were read
    sources: tuple[str, ...] = ()  # what a map says that it was made from
    country: str = ""  # whose public holidays were told apart
    by_speed: bool = False  # whether a fit puts slower people into groups of their own

    def fit(self) -> BranchFit:
        """Estimate all that a map needs; see `fit_branch` and `fit_displays`."""
        if self.kind is LogKind.DISPLAYS:
            return fit_displays(self.rows, self.country)
        recurring = self.log.returning if self.kind is LogKind.TICKETS else None
        return fit_branch(self.rows, by_speed=self.by_speed, returning=recurring, country=self.country)


def read_records(
    paths: str | Path | Iterable[str | Path], *, country: str = "", **read_options: Unpack[LogReadOptions]
) -> CleanedRecords:
    """Read and clean records of any kind; ``country`` is that of `read_log`."""
    files = to_paths(paths)
    sources = tuple(file.name for file in files)
    kind = kind_of_log(files, read_options.get("columns"))
    if kind is LogKind.DISPLAYS:
        snapshots = read_snapshots(files, **read_options)
        log = Log(
            infer_display_arrivals(snapshots.rows),
            snapshots.reading,
            snapshots.findings,
            snapshots.sources.names,
        )
        return CleanedRecords(kind, snapshots.rows, log, sources, country)
    log = (
        read_cases(files, **read_options)
        if kind is LogKind.STEPS
        else read_log(files, country=country, **read_options)
    )
    return CleanedRecords(kind, log.tickets, log, sources, country)
