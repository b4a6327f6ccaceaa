"""Parsing of staff rosters with one row per person, one column per day, and hours in the cells."""

from __future__ import annotations

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date
from itertools import accumulate, pairwise
from typing import NamedTuple

from journeysim.language import lazy_format
from journeysim.tables.cell_dates import (
    PARTS_OF_DAY,
    RANGE_SEPARATOR,
    Span,
    is_timestamp_log,
    is_weekday_placeholder,
    parse_day_headers,
    parse_time_of_day,
    parse_time_range,
    parse_title_dates,
    parse_title_month,
    parse_weekday,
)
from journeysim.tables.faults import DataFileError
from journeysim.tables.grids.count_columns import choose_staff_column
from journeysim.tables.grids.count_rows import is_number
from journeysim.tables.grids.count_tables import CountGrid, RosterRow, find_count_grid
from journeysim.tables.grids.roster_teams import find_row_teams
from journeysim.tables.serial_dates import convert_serial_dates
from journeysim.tables.spreadsheets import Cell, Sheet, format_cell, preview_rows, to_rows_and_columns
from journeysim.utils.units import MINUTES_PER_DAY, NOON_MIN

OnDuty = dict[date, dict[int, float]]
_TIME = rf"(?:(?:{'|'.join(PARTS_OF_DAY)}) ?)?\d{{1,2}}(?:[:.\uff1a点](?:\d\d|半)|点)?(?: ?[AaPp][Mm]\b)?"
_SPAN = re.compile(f"{_TIME}{RANGE_SEPARATOR.pattern}{_TIME}")
_HOURS = re.compile(rf"{_SPAN.pattern}(?:[\s,;/]+{_SPAN.pattern})*")
_LEAVE = re.compile(r"(?i).*[假病].*|leave|away|absent|holiday|vacation|urlaub|ill|sick|krank|[uk]")
"""Cell values that mean leave or sickness, unless a legend says otherwise."""
_DAY_OFF = re.compile(rf"{_LEAVE.pattern}|.*休.*|off|free|frei|[-\u2013\u2014\u2212/x×]?")
"""Cell values that mean a day off, unless a legend says otherwise."""
_LEGEND_SEPARATOR = r"\s*(?:[=:\uff1a\uff1d]|\s[-\u2013]\s)\s*"
"""The separator between a shift code and its meaning in a legend."""
_AM_PM_MARKER = re.compile(rf"(?i)^\s*0|[ap]m|{'|'.join(PARTS_OF_DAY)}|(?<![\d:.\uff1a点])(?:1[3-9]|2\d)")
"""Evidence for the half of the day: a leading zero, an AM/PM word, or an hour above 12."""
_EARLIEST_BEFORE_OPENING_MIN = 120


class TwelveHourSpan(NamedTuple):
    """A shift written without am or pm, such as "1-5" for one o'clock to five o'clock."""

    start: int
    end: int


def find_roster(
    sheets: Mapping[str, Sheet],
    opening_hours: Callable[[date], Sequence[Span]] = lambda _: (),
    choose_columns: Callable[[Sequence[str]], list[str]] = lambda _: [],
) -> CountGrid:
    """Read the number of staff on duty by day and time from a spreadsheet.

    The spreadsheet holds either a roster of individuals or a table of staff counts. Shift names are defined
    by legend rows such as ``早班 09:00-14:00``.

    Parameters
    ----------
    opening_hours : returns a day's opening hours, which decide whether ``1-5`` is in the afternoon.
    choose_columns : selects the headings to sum if each day and time has several staff counts. If it selects
        none, the total or the first column is used.

    Raises
    ------
    DataFileError
        If there is neither kind of table, or if a shift's hours are not defined.
    """
    return fit_to_opening_hours(find_written_roster(sheets, choose_columns), opening_hours)


def find_written_roster(
    sheets: Mapping[str, Sheet], choose_columns: Callable[[Sequence[str]], list[str]]
) -> CountGrid:
    """Do the part of `find_roster` that needs no opening hours, which leaves people's hours uncounted."""
    notes = [row for sheet in sheets.values() for row in sheet]
    for name, sheet in sheets.items():
        if not is_timestamp_log(sheet):
            for table in to_rows_and_columns(convert_serial_dates(sheet) or sheet):
                if grid := _parse_roster(table, notes):
                    others = [
                        lazy_format("sheet {}", other)
                        for other, cells in sheets.items()
                        if other != name and any(map(any, cells)) and not _is_legend_sheet(cells)
                    ]
                    return replace(grid, left_out=(*grid.left_out, *others))
    return find_count_grid(
        sheets,
        choose=lambda columns, labels: choose_columns(list(columns)) or choose_staff_column(columns, labels),
    )


def fit_to_opening_hours(grid: CountGrid, opening_hours: Callable[[date], Sequence[Span]]) -> CountGrid:
    """Decide which shifts of a written roster are in the afternoon, and count the people on duty."""
    if not grid.people:
        return grid
    people = [
        row._replace(
            hours={
                day: _align_to_opening_hours(spans, opening_hours(day)) for day, spans in row.hours.items()
            }
        )
        for row in grid.people
    ]
    return replace(grid, counts=count_on_duty(people), people=tuple(people))


def parse_shift(text: str, opening: Sequence[Span]) -> Span | None:
    """Parse a shift such as ``1-5``, using the opening hours to resolve AM or PM; None if invalid."""
    span = _parse_span(text)
    return None if span is None else _align_to_opening_hours([span], opening)[0]


def _align_to_opening_hours(spans: Sequence[Span], opening: Sequence[Span]) -> list[Span]:
    """Treat a shift such as 1-5 as an afternoon shift if that fits the opening hours better.

    A shift that already fits the opening hours is left unchanged.
    """

    def minutes_open(start: int, end: int) -> int:
        return sum(max(min(end, closes) - max(start, opens), 0) for opens, closes in opening)

    fitted = []
    for span in spans:
        start, end = span
        fits = minutes_open(start, end) > 0 and start >= opening[0][0] - _EARLIEST_BEFORE_OPENING_MIN
        is_afternoon = (
            isinstance(span, TwelveHourSpan)
            and not fits
            and minutes_open(start + NOON_MIN, end + NOON_MIN) > minutes_open(start, end)
        )
        fitted.append((start + NOON_MIN, end + NOON_MIN) if is_afternoon else (start, end))
    return fitted


def _parse_span(text: str) -> Span | None:
    """Parse a shift's hours, returning a `TwelveHourSpan` if AM or PM is ambiguous."""
    span = parse_time_range(text)
    if span is None or _AM_PM_MARKER.search(text) or not 60 <= span[0] < min(span[1], NOON_MIN):
        return span
    return TwelveHourSpan(*span)


def count_on_duty(rows: Iterable[RosterRow]) -> OnDuty:
    """Return the number of staff on duty throughout each date, as a step function of time.

    Time is in minutes.
    """
    changes: defaultdict[date, Counter[int]] = defaultdict(Counter)
    for row in rows:
        for day, hours in row.hours.items():
            changes[day].update()  # include dates on which nobody works
            for start, end in hours:
                changes[day][start] += 1
                changes[day][end if end > start else end + MINUTES_PER_DAY] -= 1
    minutes = {day: sorted(deltas) for day, deltas in changes.items()}
    return {
        day: dict(zip(minutes[day], accumulate(float(deltas[at]) for at in minutes[day]), strict=True))
        for day, deltas in changes.items()
    }


@dataclass(frozen=True)
class _RosterLayout:
    """The rows of a sheet, divided by where they stand in relation to a roster."""

    days: Mapping[int, date]  # by column
    header: Sequence[Sequence[Cell]]  # the row of days, after the row above it if there is one
    labelled: Sequence[Sequence[Cell]]  # the roster's rows that have a label before the first day
    outside: Sequence[Sequence[Cell]]  # all other rows that are not empty, apart from the row of days


def _parse_roster(table: Sequence[Sequence[Cell]], notes: Sequence[Sequence[Cell]]) -> CountGrid | None:
    """Return each person's working hours and what was not used, or None if the table is not a roster."""
    layout = _locate_roster(table)
    if layout is None:
        return None
    days = layout.days
    names = {str(row[at]).strip() for row in layout.labelled for at in days if isinstance(row[at], str)} - {
        ""
    }
    shift_hours = _parse_legend(notes, names)
    rows = [row for row in layout.labelled if not _is_legend(row, shift_hours)]
    people, unknown = _read_people(layout, rows, shift_hours, notes)
    if any(parse_time_of_day(name) is not None for name in unknown):
        return None
    if unknown:
        first, *others = unknown
        legend = ", ".join([f"{first} = 09:00-14:00", *(f"{name} = off" for name in others)])
        hint = lazy_format("define the shift in a row below the table, for example {}", legend)
        raise DataFileError("file", "the hours of a shift are not defined", ", ".join(unknown), hint)
    if not any(any(row.hours.values()) for row in people):
        return None
    outside = [row for row in layout.outside if not _is_legend(row, shift_hours)]
    shifts = preview_rows(row for row in outside if _has_shifts(row, shift_hours))
    known = {*shifts, *preview_rows([row.team] for row in people)}
    return CountGrid(
        {}, 1, tuple(shifts), (), tuple(people), unused=_list_unused(layout, rows, outside, known)
    )


def _locate_roster(table: Sequence[Sequence[Cell]]) -> _RosterLayout | None:
    """Find the row with the most days and the rows that it heads, or None if there is no such row."""
    heads = [_parse_header_days(table, at) for at in range(len(table))]
    days = max(heads, key=len, default={})
    if len(days) < 2 or len(set(days.values())) < len(days):
        return None
    top = heads.index(days)
    # Other dates head another table, such as the next week's, whose rows are no further people.
    end = next((at for at in range(top + 2, len(table)) if _are_other_dates(heads[at], days)), len(table))
    labelled = [row for row in table[top + 1 : end] if any(row[: min(days)])]
    unlabelled = [row for row in table[top + 1 : end] if not any(row[: min(days)])]
    outside = list(filter(any, (*table[:top], *unlabelled, *table[end:])))
    return _RosterLayout(days, table[max(top - 1, 0) : top + 1], labelled, outside)


def _read_people(
    layout: _RosterLayout,
    rows: Sequence[Sequence[Cell]],
    shift_hours: Mapping[str, list[Span]],
    notes: Sequence[Sequence[Cell]],
) -> tuple[list[RosterRow], list[str]]:
    """Return each row's hours, leave and team, and the names of the shifts that are not defined."""
    days = layout.days
    people, unknown = [], dict[str, None]()
    for row, team in zip(rows, find_row_teams(layout.header, rows, days), strict=True):
        hours_by_day = {day: _parse_hours_cell(row[at], shift_hours) for at, day in days.items()}
        unknown |= {str(row[at]).strip(): None for at, day in days.items() if hours_by_day[day] is None}
        labels = tuple(cell.strip() for cell in row[: min(days)] if isinstance(cell, str) and cell.strip())
        leave = frozenset(
            day for at, day in days.items() if not hours_by_day[day] and _is_leave(row[at], notes)
        )
        people.append(
            RosterRow(labels, {day: hours or () for day, hours in hours_by_day.items()}, leave, team)
        )
    return people, list(unknown)


def _has_shifts(row: Sequence[Cell], shifts: Collection[str]) -> bool:
    return any(_SPAN.fullmatch(str(cell)) or cell in shifts for cell in row)


def _list_unused(
    layout: _RosterLayout,
    rows: Sequence[Sequence[Cell]],
    outside: Sequence[Sequence[Cell]],
    known: Collection[str],
) -> list[str]:
    """List a roster's further columns, totals and remarks, apart from the rows that are ``known``."""
    days = layout.days
    # Numbers are no shifts, and a row without any is a total, a remark or the heading of a team.
    totals = (
        row for row in rows if any(is_number(row[at]) for at in days) or not any(row[at] for at in days)
    )
    columns = [
        str(format_cell(cell))
        for at, cell in enumerate(layout.header[-1])
        if cell and at > min(days) and at not in days
    ]
    return [*columns, *(text for text in preview_rows([*outside, *totals]) if text not in known)]


def _are_other_dates(head: Mapping[int, date], days: Mapping[int, date]) -> bool:
    """Return whether a row heads a table of other days, and is no row of shifts that turned into dates."""
    dates = list(head.values())
    is_calendar = len(dates) > 1 and all(0 < (later - day).days <= 3 for day, later in pairwise(dates))
    return is_calendar and not is_weekday_placeholder(dates[0]) and set(dates).isdisjoint(days.values())


def _is_legend_sheet(sheet: Sheet) -> bool:
    """Return whether a sheet gives hours but has no days, so that it can only define shifts."""
    has_days = any(
        len(_parse_header_days(table, at)) > 1
        for table in to_rows_and_columns(convert_serial_dates(sheet) or sheet)
        for at in range(len(table))
    )
    return not has_days and any(_SPAN.search(str(cell)) for row in sheet for cell in row)


def _is_legend(row: Sequence[Cell], shifts: Collection[str]) -> bool:
    first = next(str(cell).strip() for cell in row if cell)
    return first in shifts or any("=" in str(cell) for cell in row) or _is_legend_entry(first, shifts)


def _parse_header_days(table: Sequence[Sequence[Cell]], number: int) -> dict[int, date]:
    """Return the dates in the header row of a staff roster.

    Day numbers 1, 2, 3, ... take their month from a title.
    """
    with suppress(DataFileError):
        if days := parse_day_headers(table[number]):
            return _resolve_weekday_dates(days, table, number)
    numbers = {at: int(cell) for at, cell in enumerate(table[number]) if isinstance(cell, int | float)}
    if len(numbers) < 2 or list(numbers.values()) != list(range(1, len(numbers) + 1)):
        return {}
    month = parse_title_month(" ".join(str(cell) for row in table[:number] for cell in row if cell))
    if month is None:
        return {}
    with suppress(ValueError):
        return {at: date(*month, day) for at, day in numbers.items()}
    return {}


def _resolve_weekday_dates(
    days: dict[int, date], table: Sequence[Sequence[Cell]], number: int
) -> dict[int, date]:
    """Convert headers such as ``Mo 25.1.`` to full dates, using the year in a title above them."""
    if len(days) < 2 or not all(map(is_weekday_placeholder, days.values())):
        return days
    above = " ".join(str(cell) for row in table[:number] for cell in row if cell is not None)
    if not re.search(r"(?<!\d)20\d\d(?!\d)", above):
        return days
    dates = parse_title_dates([str(table[number][at]) for at in days], above, date.min)
    is_same = [day.weekday() for day in dates] == [day.weekday() for day in days.values()]
    return dict(zip(days, dates, strict=True)) if is_same else days


def _parse_legend(rows: Sequence[Sequence[Cell]], names_used: set[str]) -> dict[str, list[Span]]:
    """Read a roster's legend and return the working hours for each shift name.

    Legend rows start with the shift name or a title.
    """
    leading: dict[str, list[Span]] = {}
    titled: dict[str, list[Span]] = {}
    for row in rows:
        cells = [str(cell) for cell in row if cell is not None]
        works = [bool(_HOURS.fullmatch(cell)) for cell in cells]
        if cells and cells[0] not in names_used:
            # Skip people's rows, in which hours follow hours or a shift name has no hours after it.
            is_alone = any(
                cell in names_used and not (is_hours or has_hours)
                for cell, is_hours, has_hours in zip(cells, works, [*works[1:], False], strict=True)
            )
            if is_alone or any(map(all, pairwise(works))):
                continue
        text = " ".join(cells)
        names: list[str] = []
        end = 0
        for match in _SPAN.finditer(text):
            words = re.findall(r"[^\s:\uff1a,\uff0c;\uff1b、=()\uff08\uff09]+", text[end : match.start()])
            names, end = [*names, *words[-1:]], match.end()
            if names and names[0] in names_used and (span := _parse_span(match[0])):
                shift_hours = leading if text.startswith(names[0]) else titled
                shift_hours.setdefault(names[-1], []).append(span)
    for row in rows:
        cells = [str(cell).strip() for cell in row if cell is not None]
        for name in names_used - leading.keys():
            if meaning := _find_legend_entry(name, cells):
                # A meaning without hours, such as a training course, counts as not on duty.
                leading[name] = [span for part in _SPAN.findall(meaning) if (span := _parse_span(part))]
    # A titled row can be a person's row, in which a day off is followed by another day's hours.
    return {name: hours for name, hours in titled.items() if not _DAY_OFF.fullmatch(name)} | leading


def _find_legend_entry(name: str, cells: Sequence[str]) -> str:
    """Look up the meaning of a shift code in a roster's legend, such as ``U = leave, K = ill``.

    The code and its meaning can also be in two cells.
    """
    if len(cells) == 2 and cells[0] == name:
        return cells[1]
    meaning = r"((?:[^=,;\uff0c\uff1b\u3001]|,(?= ?\d))+)"
    entry = re.search(rf"(?<!\w){re.escape(name)}{_LEGEND_SEPARATOR}{meaning}", ", ".join(cells))
    if entry is None and len(cells) == 1 and _SPAN.search(cells[0]):
        entry = re.match(rf"{re.escape(name)}\s+{meaning}", cells[0])
    return entry[1].strip() if entry else ""


def _is_legend_entry(text: str, names: Iterable[str]) -> bool:
    """Return whether a text explains a shift code, as the legend of a staff roster does.

    Such a text starts with one of ``names``, followed by its meaning.
    """
    return any(re.match(rf"{re.escape(name)}(?:{_LEGEND_SEPARATOR}| (?=.*\d))", text) for name in names)


def _parse_hours_cell(cell: Cell, shift_hours: Mapping[str, list[Span]]) -> Sequence[Span] | None:
    """Return the working hours in a roster cell, or None if it holds an undefined shift name."""
    if cell is None or isinstance(cell, int | float):
        return ()  # numbers are totals below the roster
    # Spreadsheets turn 9-17 into the date 17 September.
    text = f"{cell.month}-{cell.day}" if isinstance(cell, date) else str(cell).strip()
    if text in shift_hours:
        return shift_hours[text]
    whole = _parse_span(text)
    spans = [whole] if whole else [span for part in _SPAN.findall(text) if (span := _parse_span(part))]
    if spans:
        return _resolve_afternoon_spans(spans)
    return () if _DAY_OFF.fullmatch(_normalise_cell(text)) or parse_weekday(text) is not None else None


def _is_leave(cell: Cell, notes: Sequence[Sequence[Cell]]) -> bool:
    """Return whether a roster cell means that the person is on leave or sick.

    The cell has no hours, and says so directly or through the legend.
    """
    text = _normalise_cell(cell) if isinstance(cell, str) else ""
    if not text or (_DAY_OFF.fullmatch(text) and not _LEAVE.fullmatch(text)):
        return False
    rows = ([str(other).strip() for other in row if other is not None] for row in notes)
    meaning = next(filter(None, (_find_legend_entry(text, row) for row in rows)), text)
    return _LEAVE.fullmatch(_normalise_cell(meaning)) is not None


def _normalise_cell(text: str) -> str:
    return unicodedata.normalize("NFKC", text).strip(" .")


def _resolve_afternoon_spans(spans: Sequence[Span]) -> list[Span]:
    """Interpret the later hours of a split shift as p.m., so that "9-12, 1-5" ends at 17:00."""
    parts: list[Span] = []
    for span in spans:
        start, end = span
        is_afternoon = parts and start < parts[-1][1] <= start + MINUTES_PER_DAY // 2 < MINUTES_PER_DAY
        offset = MINUTES_PER_DAY // 2 if is_afternoon and end <= MINUTES_PER_DAY // 2 else 0
        parts.append((start + offset, end + offset) if offset else span)
    return parts
