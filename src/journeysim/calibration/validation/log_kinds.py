"""Records of any kind: tickets, steps of cases, or what a display showed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import Enum
from pathlib import Path
from typing import Unpack

import polars as pl

from journeysim.calibration.estimation.fit import BranchFit, fit_branch
from journeysim.calibration.logs.records import Asked, Log, files_named, read_files, read_log
from journeysim.calibration.logs.step_logs import EVENTS, STEPS, are_own_steps, read_cases
from journeysim.calibration.validation.displays import DISPLAYS, customers_of, fit_displays, read_snapshots
from journeysim.tables import TICKETS, column_names_of, columns_by_meaning

LAYOUTS = (TICKETS, STEPS, EVENTS, DISPLAYS)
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
    files = files_named(paths)[:1]
    if _is_xes(files[0]) or are_own_steps(files):
        return LogKind.STEPS
    names = headings(files)
    named = columns or {}
    if {"case", "activity"} <= set(columns_by_meaning(names, STEPS.known, named)):
        return LogKind.STEPS
    shown = set(columns_by_meaning(names, DISPLAYS.known, named))
    # A ticket is served some time. A display may estimate one, and then says how many counters are open.
    of_ticket = {"started", "ended", "service"} & set(columns_by_meaning(names, TICKETS.known, named))
    is_display = {"at", "waiting"} <= shown and ("counters_open" in shown or not of_ticket)
    return LogKind.DISPLAYS if is_display else LogKind.TICKETS


def headings(paths: str | Path | Iterable[str | Path]) -> list[str]:
    """Names of the columns of a log's first file; none where it has no columns."""
    first = files_named(paths)[:1]
    if _is_xes(first[0]):
        return []
    return read_files(first, None, lambda files, _: column_names_of(files[0], LAYOUTS))


def _is_xes(path: Path) -> bool:
    return path.suffix.lower() == ".xes"


@dataclass(frozen=True)
class Records:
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
        returning = self.log.returning if self.kind is LogKind.TICKETS else None
        return fit_branch(self.rows, by_speed=self.by_speed, returning=returning, country=self.country)


def read_records(
    paths: str | Path | Iterable[str | Path], *, country: str = "", **asked: Unpack[Asked]
) -> Records:
    """Read and clean records of any kind; ``country`` is that of `read_log`."""
    files = files_named(paths)
    sources = tuple(file.name for file in files)
    kind = kind_of_log(files, asked.get("columns"))
    if kind is LogKind.DISPLAYS:
        shown = read_snapshots(files, **asked)
        log = Log(customers_of(shown.rows), shown.reading, shown.findings, shown.sources.names)
        return Records(kind, shown.rows, log, sources, country)
    log = read_cases(files, **asked) if kind is LogKind.STEPS else read_log(files, country=country, **asked)
    return Records(kind, log.tickets, log, sources, country)
