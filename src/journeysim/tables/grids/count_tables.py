"""Detection and parsing of tables of counts by day and time; see `find_count_grid`.

A table can have times in rows and weekdays or dates in columns, the transposed layout, or one row per date
and time. Surrounding titles, totals and empty rows are ignored.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from itertools import pairwise
from typing import NamedTuple

from journeysim.language import gettext_noop, lazy_format
from journeysim.tables.cell_dates import (
    NoCountsError,
    Span,
    format_day,
    is_timestamp_log,
    is_weekday_placeholder,
    parse_day_headers,
)
from journeysim.tables.faults import DataFileError
from journeysim.tables.grids.count_columns import ChooseColumns, choose_arrival_columns
from journeysim.tables.grids.count_rows import (
    DayColumnTable,
    describe_zone,
    find_afternoon_times,
    is_number,
    merge_day_columns,
    parse_time_cell,
    pivot_rows,
)
from journeysim.tables.plain_text import NULL_MARKERS, format_short_list
from journeysim.tables.quoted_cells import quote_cells
from journeysim.tables.serial_dates import convert_serial_dates
from journeysim.tables.spreadsheets import Sheet, format_cell, preview_rows, to_rows_and_columns
from journeysim.utils.units import MINUTES_PER_DAY, format_time

_LAYOUT_HINT = gettext_noop(
    "put times of day in rows and weekdays (such as mon) or dates in columns, or the other way round; or "
    "use one row for each date and time"
)
_RARE_SHARE, _MAX_DAYS_UNFILTERED = 0.1, 3
_MAX_HEADERS_TRIED = 50


class RosterRow(NamedTuple):
    """One person's row in a roster."""

    labels: tuple[str, ...]  # the cells before the days, such as a team and a name
    hours: Mapping[date, Sequence[Span]]  # working hours by date
    leave: frozenset[date] = frozenset()  # dates of leave or sickness, as opposed to days off
    team: str = ""  # from a team column or a heading above the row; may be empty


@dataclass(frozen=True)
class CountGrid:
    """Counts by day and time of day."""

    # Counts by date and by the start minute of each slot; unknown counts are omitted. If the table continues
    # past midnight, the next morning's minutes are 1440 or more.
    counts: Mapping[date, Mapping[int, float]]
    slot_min: int  # length of a time slot in minutes
    left_out: tuple[str, ...]  # the titles, totals and other sheets that were ignored
    unknown: tuple[tuple[date, int], ...]  # date and minute of each empty or missing cell
    people: tuple[RosterRow, ...] = ()  # the individual rows, if the table is a roster
    notes: tuple[str, ...] = ()  # which of several numeric columns were used, and how the times were read
    unused: Sequence[str] = ()  # titles, remarks and columns of text, which are no reason for doubt
    filled: tuple[tuple[date, int], ...] = ()  # date and minute of each count that is 0 for want of a row
    skipped: frozenset[tuple[date, int]] = frozenset()  # the unknown counts whose time the table skips

    @property
    def doubts(self) -> tuple[tuple[str, str], ...]:
        """Warnings about the parts of a table of counts that were not used, or are missing.

        Each warning is a pair of a message and the cells concerned.
        """
        unknown = [
            _format_slot(day, minute) for day, minute in self.unknown if (day, minute) not in self.skipped
        ]
        messages = []
        if self.left_out:
            problem = gettext_noop("titles, totals and other sheets were ignored")
            messages.append((problem, quote_cells(format_short_list(self.left_out))))
        if unknown:
            problem = gettext_noop("empty cells are treated as unknown, not as 0")
            messages.append((problem, format_short_list(unknown)))
        return (
            *((note, "") for note in (*self.notes, *self._describe_filled(), *self._describe_skipped())),
            *messages,
        )

    def _describe_skipped(self) -> list[str]:
        note = gettext_noop(
            "times that the table skips get the rate of the time before ({}); if nobody comes then, leave "
            "them out of the opening hours or add rows of 0"
        )
        slots = [_format_slot(*slot) for slot in self.unknown if slot in self.skipped]
        return [lazy_format(note, format_short_list(slots))] if slots else []

    def _describe_filled(self) -> list[str]:
        note = gettext_noop(
            "times without a row are counted as 0 ({}); to mark a time as unknown, add its row and leave the "
            "count empty"
        )
        slots = [_format_slot(day, minute) for day, minute in self.filled]
        return [lazy_format(note, format_short_list(slots))] if slots else []

    @property
    def account(self) -> tuple[tuple[str, str], ...]:
        """The `doubts`, and in the same form the other parts of the file that were not used."""
        if not self.unused:
            return tuple(self.doubts)
        return (*self.doubts, (gettext_noop("not used"), format_short_list(self.unused)))

    def is_continued_by(self, other: CountGrid) -> bool:
        """Return whether another table of counts extends this table with new dates.

        Both tables must have the same slot length.
        """
        dates = self.counts.keys() | other.counts.keys()
        are_disjoint = len(dates) == len(self.counts) + len(other.counts)
        dated = all(any(not is_weekday_placeholder(day) for day in grid.counts) for grid in (self, other))
        return are_disjoint and dated and other.slot_min == self.slot_min

    def per_hour_on(self, day: date) -> tuple[tuple[int, float], ...]:
        """Return the hourly customer arrival rate throughout one date, as a step function.

        Gaps are filled with the weekday's mean. A time that is unknown on every such weekday keeps the rate
        of the time before.
        """
        same_weekday = self.by_weekday.get(day.weekday(), [])
        own = self.counts.get(day, {})
        rates = []
        if same_weekday:
            for minute in self._minutes:
                days = [own] if minute in own else same_weekday
                known = [counts[minute] for counts in days if minute in counts]
                if known:
                    rates.append((minute, sum(known) / len(known) * 60 / self.slot_min))
        return (*rates, (rates[-1][0] + self.slot_min, 0.0)) if rates else ()

    @cached_property
    def _minutes(self) -> list[int]:
        """The sorted start times of all time slots, in minutes after midnight."""
        return sorted({minute for counts in self.counts.values() for minute in counts})

    @cached_property
    def by_weekday(self) -> dict[int, list[Mapping[int, float]]]:
        """The daily tables of customer arrivals, grouped by weekday."""
        by_weekday: dict[int, list[Mapping[int, float]]] = {}
        for day, counts in self.counts.items():
            by_weekday.setdefault(day.weekday(), []).append(counts)
        return by_weekday


def find_typical_span(days: Sequence[Mapping[int, float]], slot_min: int) -> tuple[int, int] | None:
    """Return the time span in which customers typically arrive, or None if there are no arrivals.

    Stray arrivals, in slots that are rarely used and have few customers, are ignored.
    """
    arrivals: dict[int, list[float]] = {}
    for counts in days:
        for minute, count in counts.items():
            if count > 0:
                arrivals.setdefault(minute, []).append(count)
    peak = max(map(sum, arrivals.values()), default=0.0)
    min_days = max(_RARE_SHARE * len(days), len(days) > _MAX_DAYS_UNFILTERED)
    typical = [
        minute
        for minute, counts in arrivals.items()
        if len(counts) > min_days or sum(counts) >= _RARE_SHARE * peak
    ]
    return (min(typical), max(typical) + slot_min) if typical else None


def find_count_grid(
    sheets: Mapping[str, Sheet],
    fill_value: float | None = None,
    choose: ChooseColumns = choose_arrival_columns,
) -> CountGrid:
    """Find the table of counts by day and time in a file's sheets.

    The first sheet with counts is used, merged with any sheets that add further dates.

    Parameters
    ----------
    fill_value : the count for a time slot that has no row on a day that has other rows; None means unknown.
        Databases omit slots with no arrivals, so 0 is right for customer counts.
    choose : selects the columns to sum if each day and time has several numbers.

    Raises
    ------
    DataFileError
        If there is no count table, or if one of its cells is not a valid count.
    """
    merged: CountGrid | None = None
    first_error: DataFileError | None = None
    omitted = []
    for name, sheet in sheets.items():
        grid = None
        try:
            grid = _find_grid_in_sheet(sheet, fill_value, choose)
        except DataFileError as fault:
            first_error = first_error or fault
        if merged is None and grid is not None:
            merged = grid
        elif merged is not None and grid is not None and merged.is_continued_by(grid):
            merged = CountGrid(
                {**merged.counts, **grid.counts},
                grid.slot_min,
                merged.left_out + grid.left_out,
                merged.unknown + grid.unknown,
                notes=tuple(dict.fromkeys(merged.notes + grid.notes)),
                unused=list(dict.fromkeys((*merged.unused, *grid.unused))),
                filled=merged.filled + grid.filled,
                skipped=merged.skipped | grid.skipped,
            )
        elif any(map(any, sheet)):
            omitted.append(lazy_format("sheet {}", name))
    if merged is None:
        raise first_error or NoCountsError("", _LAYOUT_HINT)
    return replace(merged, left_out=(*merged.left_out, *omitted))


def _find_grid_in_sheet(sheet: Sheet, fill_value: float | None, choose: ChooseColumns) -> CountGrid | None:
    """Find a table of counts by day and time in a sheet, allowing for Excel's numeric date codes."""
    if is_timestamp_log(sheet):
        return None
    if (converted := convert_serial_dates(sheet)) is not None:
        # Counts can also look like serial numbers, so fall back to the unconverted sheet.
        try:
            return _find_grid_in_cells(converted, fill_value, choose) or _find_grid_in_cells(
                sheet, fill_value, choose
            )
        except DataFileError:
            if (grid := _find_grid_in_cells(sheet, fill_value, choose)) is None:
                raise
            return grid
    return _find_grid_in_cells(sheet, fill_value, choose)


def _find_grid_in_cells(sheet: Sheet, fill_value: float | None, choose: ChooseColumns) -> CountGrid | None:
    """Find a table of counts by day and time among a sheet's cells.

    The days can be column headers or row headers, or there can be one row per time.
    """
    tables = to_rows_and_columns(sheet)
    first_error: DataFileError | None = None
    for table in tables:
        heads = []
        for number, row in enumerate(table):
            try:
                heads.append((number, parse_day_headers(row)))
            except DataFileError as fault:
                first_error = first_error or fault
        firsts = {min(days) for _, days in heads if days}
        labels = (row[: max(firsts, default=0)] for row in table)
        clocks = [
            next((at for at, cell in enumerate(row) if parse_time_cell(cell) is not None), len(row))
            for row in labels
        ]
        second_last: dict[int, int] = {}
        for first in firsts:
            second_last[first] = [-1, -1, *(at for at, clock in enumerate(clocks) if clock < first)][-2]
        # Require times below the header, because a title can also hold a date range or a print date.
        with_times = [(number, days) for number, days in heads if days and number < second_last[min(days)]]
        for number, days in sorted(with_times, key=lambda head: -len(head[1]))[:_MAX_HEADERS_TRIED]:
            if (grid := _build_grid(merge_day_columns(table[number:], days, choose))) is not None:
                zone = describe_zone(cell for row in table[number + 1 :] for cell in row[: min(days)])
                skipped = [] if fill_value is None else _list_skipped_slots(grid)
                grid = replace(grid, unknown=(*grid.unknown, *skipped), skipped=frozenset(skipped))
                unused = preview_rows(table[:number])
                return replace(grid, notes=(*grid.notes, *zone), unused=unused)
    # A whole column of dates can resolve an ambiguity that a single row cannot.
    pivoted = pivot_rows(tables[1], fill_value, choose)
    if pivoted is None and first_error is not None:
        raise first_error
    return None if pivoted is None else _build_grid(pivoted)


def _list_skipped_slots(grid: CountGrid) -> list[tuple[date, int]]:
    """List the day and time of each slot that a table skips, as one with 09:00, 11:00 and 12:00 does."""
    listed = {*grid._minutes, *(minute for _, minute in grid.unknown)}
    skipped = [at for at in range(min(listed), max(listed), grid.slot_min) if at not in listed]
    return [(day, minute) for minute in skipped for day in grid.counts]


def _build_grid(table: DayColumnTable) -> CountGrid | None:
    """Read counts by day and time from a table that has one column per day.

    Return None if the table does not hold counts.
    """
    read = _read_count_rows(table)
    if read is None or len(read.minutes) < 2:
        return None
    minutes = read.minutes
    _refuse_duplicates(table, minutes)
    offsets = dict.fromkeys(find_afternoon_times(minutes), MINUTES_PER_DAY // 2)
    slot = min(b - a for a, b in pairwise(sorted(minute + offsets.get(minute, 0) for minute in minutes)))
    offsets = offsets or dict.fromkeys(_find_times_after_midnight(minutes), MINUTES_PER_DAY)
    since = {minute: minute + offsets.get(minute, 0) for minute in minutes}
    return CountGrid(
        {
            day: {since[minute]: count for minute, count in numbers.items()}
            for day, numbers in read.counts.items()
        },
        slot,
        (*_name_omitted_columns(table), *read.omitted, *table.omitted),
        tuple((day, since[minute]) for day, minute in read.unknown),
        notes=table.notes,
        unused=table.unused,
        filled=tuple((day, since[minute]) for day, minute in table.filled if minute in since),
    )


class _CountRows(NamedTuple):
    """The rows of a table of counts, with their times as written."""

    minutes: list[int]
    counts: dict[date, dict[int, float]]
    unknown: list[tuple[date, int]]  # the day and time of each empty cell
    omitted: list[str]  # the rows without a time


def _read_count_rows(table: DayColumnTable) -> _CountRows | None:
    """Read each row's time and counts, or return None if a date stands in place of a count."""
    first = min(table.days)
    read = _CountRows([], {day: {} for day in table.days.values()}, [], [])
    for row in table.rows[1:]:
        # The label cells can include row numbers or totals, so prefer text to numbers as the time.
        labels = sorted((cell for cell in row[:first] if cell is not None), key=is_number)
        minute = next((minute for cell in labels if (minute := parse_time_cell(cell)) is not None), None)
        if minute is None:
            if labels:
                read.omitted.append(str(format_cell(labels[0])))
            elif any(map(is_number, row)):
                read.omitted.extend(preview_rows([row]))
            continue
        read.minutes.append(minute)
        for at, day in table.days.items():
            cell = row[at]
            if cell is None or str(cell).lower() in NULL_MARKERS:
                read.unknown.append((day, minute))
            elif isinstance(cell, int | float) and cell >= 0:
                read.counts[day][minute] = float(cell)
            elif parse_day_headers([cell]):
                return None
            else:
                hint = "write 0, or leave the cell empty if the count is unknown"
                raise DataFileError(
                    "file",
                    lazy_format("a count is required at {}", _format_slot(day, minute)),
                    str(format_cell(cell)),
                    hint,
                )
    return read


def _refuse_duplicates(table: DayColumnTable, minutes: Sequence[int]) -> None:
    """Refuse a table in which a day or a time appears twice."""
    head, columns_of = table.rows[0], Counter(table.days.values())
    duplicate = next((at for at, day in table.days.items() if columns_of[day] > 1), None)
    if duplicate is not None:
        hint = "write dates with their year, or use one column per weekday"
        raise DataFileError("file", "two columns have the same day", str(format_cell(head[duplicate])), hint)
    if len(set(minutes)) < len(minutes):
        raise DataFileError("file", "two rows have the same time", "", "keep only one of them")


def _name_omitted_columns(table: DayColumnTable) -> list[str]:
    """Name the columns after the first day that have a heading or numbers, but no day."""
    (head, *rows), days, first = table.rows, table.days, min(table.days)
    return [
        lazy_format("column {}", at + 1) if cell is None else str(format_cell(cell))
        for at, cell in enumerate(head)
        if at > first and at not in days and (cell is not None or any(is_number(row[at]) for row in rows))
    ]


def _find_times_after_midnight(minutes: Sequence[int]) -> Collection[int]:
    """Return the times after midnight in an overnight sequence, such as 22:00 to 05:00."""
    begins = next((at for at, (before, after) in enumerate(pairwise(minutes), 1) if after < before), 0)
    evening, morning = minutes[:begins], minutes[begins:]
    if not evening or morning != sorted(morning):
        return ()
    # 8:00 to 12:00 followed by 1:00 to 5:00 is an afternoon, not a night.
    is_night = morning[0] + MINUTES_PER_DAY - evening[-1] <= evening[0] - morning[-1]
    return morning if is_night else ()


def _format_slot(day: date, minute: int) -> str:
    return lazy_format("{} {}", format_day(day), format_time(minute))
