"""Rewriting of a hand-kept sheet as a table of clock times and dates, as the reader of logs expects."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np
import polars as pl

from journeysim.language import gettext_noop, lazy_format
from journeysim.tables.logs.hand_kept.days import AssumedDates
from journeysim.tables.logs.hand_kept.headings import has_role
from journeysim.tables.logs.hand_kept.notations import CLOCK, DAY_S, HOUR_S
from journeysim.tables.logs.hand_kept.roles import choose_time_roles
from journeysim.tables.logs.hand_kept.sheet_days import LABEL_COLUMN, SheetDays
from journeysim.tables.logs.hand_kept.sheet_rows import SheetRows
from journeysim.tables.logs.hand_kept.sheet_times import SHEET_ROLES, SheetTimes
from journeysim.tables.plain_text import format_short_list
from journeysim.tables.rows import DataFile
from journeysim.tables.spreadsheets import RawTable
from journeysim.utils.units import FloatArray

_MAX_ROWS = 5000
"""Nobody keeps more rows than this by hand."""
_DATE_COLUMN = "date of the sheet"
_ASSUMED_START_H = 9
_ASSUMED_START_NOTE = gettext_noop("the sheet has no clock times, so each day is taken to start at {}")
_TIMESTAMP = "|".join(
    [
        r"\d[-/.年]\w{1,4}[-/.月]\d.*\d:\d\d",
        r"\d[-/.月]\d+日? +\d+:\d\d",
        r"[A-Za-z]{3}.*20\d\d.*\d:\d\d",
        r"^\d{10,}",
        r"^[2-7]\d{4}\.\d{3}",
    ]
)
"""A date with a time, as text or as the number that a program or a spreadsheet stores."""


@dataclass(frozen=True)
class TidySheet:
    """A hand-kept sheet, rewritten as an ordinary log."""

    table: RawTable
    roles: Mapping[str, str]  # the columns whose roles are settled, including the user's
    notations: Mapping[str, str]  # how each rewritten column was written
    notes: Sequence[str] = ()


def tidy_sheet(
    file: DataFile,
    table: RawTable,
    given: Mapping[str, str],
    assumed: AssumedDates,
    *,
    has_stages: bool = False,
) -> TidySheet | None:
    """Return a sheet as a tidy table, or None if it is one already or has no customers' times.

    Parameters
    ----------
    table : the file, read as an ordinary table.
    given : the columns that the user named, by role.
    has_stages : whether a row has several services, whose columns are chosen later.

    Raises
    ------
    DataFileError
        If the sheet leaves a unit, a label or the times of a service open. The error lists the answers.
    """
    if table.cells.height > _MAX_ROWS or _has_timestamps(table.cells):
        return None
    rows = SheetRows.read(file, table, given)
    if rows is None:
        return None
    times = SheetTimes(rows, given)
    if not times.has_arrivals or not (rows.blocks or times.needs_rewriting):
        return None
    sheet = _rewrite_times(times, replace(table, cells=rows.cells))
    if not has_stages:
        sheet = _settle_time_roles(sheet, times)
    days = SheetDays(rows, given, next(iter(times.moments.seconds.values())))
    sheet = _add_labels(_add_dates(sheet, days, assumed, file), days)
    return _drop_empty_rows(sheet, times, file) if rows.blocks else sheet


def _has_timestamps(cells: pl.DataFrame) -> bool:
    if any(dtype != pl.String for dtype in cells.dtypes):
        return True  # typed columns come from a program
    is_timestamp = pl.all().str.replace(" 00:00:00$", "").str.contains(_TIMESTAMP)
    counts = cells.head(20).select(is_timestamp.sum())
    return any(count > 2 for row in counts.iter_rows() for count in row)


def _rewrite_times(times: SheetTimes, table: RawTable) -> TidySheet:
    moments = times.moments
    notes = []
    start_h = 0
    if moments.is_elapsed:
        if _ASSUMED_START_H * HOUR_S + np.nanmax(list(moments.seconds.values())) < DAY_S:
            start_h = _ASSUMED_START_H
        notes.append(lazy_format(_ASSUMED_START_NOTE, f"{start_h:02}:00"))
    seconds = {name: (each + start_h * HOUR_S) % DAY_S for name, each in moments.seconds.items()}
    notations = dict.fromkeys(seconds, times.describe_moments())
    for length in times.lengths:
        seconds |= length.seconds
        notations |= dict.fromkeys(length.seconds, lazy_format(length.notation))
    cells = table.cells.with_columns(_format_clock(table.cells[name], each) for name, each in seconds.items())
    roles = {"arrived" if role in SHEET_ROLES else role: name for role, name in times.given.items()}
    return TidySheet(replace(table, cells=cells), roles, notations, notes)


def _format_clock(written: pl.Series, seconds: FloatArray) -> pl.Series:
    """Return seconds as 09:05:30. A number that breaks the notation stays unreadable, to be reported."""
    texts: list[str | None] = []
    for text, value in zip(written, seconds.round().tolist(), strict=True):
        if not np.isnan(value):
            minutes, second = divmod(int(value), 60)
            texts.append(f"{minutes // 60:02}:{minutes % 60:02}:{second:02}")
        elif text and any(map(str.isdigit, text)):
            texts.append(f"?{text}?")
        else:
            texts.append(None)
    return pl.Series(written.name, texts, dtype=pl.String)


def _settle_time_roles(sheet: TidySheet, times: SheetTimes) -> TidySheet:
    """Add the roles that the moments show. Lengths beside three moments were worked out, often wrongly."""
    is_rewritten = times.moments.notation != CLOCK
    roles = {
        **choose_time_roles(times.moments.seconds, sheet.roles, is_rewritten=is_rewritten),
        **sheet.roles,
    }
    if not {"arrived", "started", "ended"} <= roles.keys():
        return replace(sheet, roles=roles)
    lengths = (each.name for each in times.length_columns if each.is_varied)
    spare = [name for name in lengths if name not in roles.values() and not _is_needed(name)]
    unused = [*spare, *(() if times.rows.blocks else sheet.table.unused)]
    table = replace(sheet.table, cells=sheet.table.cells.drop(spare), unused=unused)
    return replace(sheet, table=table, roles=roles)


def _is_needed(heading: str) -> bool:
    """Return whether numbers are headed as a wrap-up, or as the codes of needs."""
    is_need = has_role(heading, "need") and not has_role(heading, "service", "wait")
    return is_need or has_role(heading, "after")


def _add_dates(sheet: TidySheet, days: SheetDays, assumed: AssumedDates, file: DataFile) -> TidySheet:
    if days.rows.date_column:
        return replace(sheet, roles={**sheet.roles, "day": days.rows.date_column})
    dates, notes = days.list_dates(assumed, file.path)
    cells = sheet.table.cells.drop(days.rows.day_column or [], strict=False)
    sheet = replace(sheet, table=replace(sheet.table, cells=cells), notes=[*sheet.notes, *notes])
    return _add_column(sheet, "day", pl.Series(_DATE_COLUMN, dates))


def _add_labels(sheet: TidySheet, days: SheetDays) -> TidySheet:
    """Add the servers and branches that the labels name, unless a column does."""
    name = LABEL_COLUMN
    for role in ("server", "place"):
        is_wanted = days.rows.find_column(role, days.given) in (None, LABEL_COLUMN)
        if is_wanted and role in days.labels_by_role:
            sheet = _add_column(sheet, role, pl.Series(name, days.rows.spread(days.labels_by_role[role])))
            name = f"{LABEL_COLUMN} 2"
    return sheet


def _add_column(sheet: TidySheet, role: str, column: pl.Series) -> TidySheet:
    table = replace(sheet.table, cells=sheet.table.cells.with_columns(column))
    return replace(sheet, table=table, roles={**sheet.roles, role: column.name})


def _drop_empty_rows(sheet: TidySheet, times: SheetTimes, file: DataFile) -> TidySheet:
    """Leave out the rows of the stacked blocks that were only numbered in advance."""
    blocks = times.rows.blocks
    is_kept = pl.Series(np.isfinite(np.array(list(times.moments.seconds.values()))).any(axis=0))
    written = times.rows.cells
    form = sheet.table.form if file.is_text else ""
    if len(blocks) > 1:
        labels = (
            each.labels.own if file.is_text else f"{each.labels.sheet} {each.labels.own}" for each in blocks
        )
        names = pl.Series(f"{LABEL_COLUMN} label", times.rows.spread(map(str.strip, labels)))
        written = written.select(names, pl.all())
        if filled := list(filter(None, names.filter(is_kept).unique(maintain_order=True))):
            form = lazy_format("tables {}", format_short_list(filled))
    numbers = pl.Series([number for block in blocks for number in block.rows])
    table = RawTable(
        sheet.table.cells.filter(is_kept),
        form,
        blocks[0].above,
        unused=[name for name in sheet.table.unused if name in written],
        original=written.filter(is_kept),
        row_numbers=numbers.filter(is_kept).to_list(),
    )
    return replace(sheet, table=table)
