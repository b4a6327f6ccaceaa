"""A table in a sheet: which column has which role, and a record of how each one was read."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

import numpy as np

from journeysim.calibration.churn.cells import (
    Period,
    is_date,
    is_missing_date,
    is_total,
    name_unit,
    parse_periods,
)
from journeysim.calibration.churn.records import ChurnRecords, TableOptions
from journeysim.calibration.churn.roles import COUNT_WORDS, ROLES
from journeysim.errors import preview_value
from journeysim.language import gettext_noop, join_messages, join_with_commas, lazy_format
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.tables.column_names import normalise_heading
from journeysim.tables.faults import DataFileError
from journeysim.tables.labels import choose_spellings, describe_spellings
from journeysim.tables.plain_text import format_short_list, parse_number
from journeysim.tables.spreadsheets import Cell, format_cell, preview_rows
from journeysim.utils.units import FloatArray

_NumberParser = Callable[[Cell], float | None]
_SCALES = {r"万[户人]|[(（]万[)）]": 1e4, r"千[户人]|(?i:thousands)|[('’]000s?\b": 1e3, "‰": 1e-3}
_SAMPLE_ROWS = 200
_MAX_SEGMENTS = 50
_MAX_UNITLESS_YEARS = 15
"""Ages without a unit are read as years if none is larger than this, and otherwise as months."""


@dataclass(frozen=True)
class Reading:
    """One thing that a table's figures could mean."""

    name: str
    meaning: str  # in words
    flag: str  # what the user adds to choose it
    is_contradicted: bool  # by the table's own headings or arithmetic


@dataclass
class SheetTable:
    """The cells below a header, for one attempt to read them in one layout."""

    source: str  # the file's name
    title: str  # the sheet's name and any text above the header
    header: Sequence[Cell]
    rows: Sequence[Sequence[Cell]]  # as wide as the header, with None for a missing value
    row_numbers: Sequence[int]  # as a spreadsheet shows them
    options: TableOptions
    omitted: Sequence[str] = ()  # the start of each row that is not used, unless a note accounts for it
    meanings: dict[int, str] = field(default_factory=dict)  # how each column is read, by index
    notes: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.words = list(map(normalise_heading, self.header))
        self._roles: dict[int | None, str] = {}

    def get_cells(self, at: int | None) -> list[Cell]:
        """Return a column, which is empty throughout if ``at`` is None."""
        return [None] * len(self.rows) if at is None else [row[at] for row in self.rows]

    def get_texts(self, at: int | None) -> list[str | None]:
        """Return a column as text."""
        return list(map(format_cell, self.get_cells(at)))

    def sample_cells(self, at: int) -> list[Cell]:
        """Return the first distinct values of a column, without labels of totals."""
        distinct = list(dict.fromkeys(self.get_cells(at)))[:_SAMPLE_ROWS]
        return [cell for cell in distinct if cell is not None and not is_total(cell)]

    def find(self, role: str, accepts: Callable[[int], bool] = lambda _: True) -> int | None:
        """Find the column with a role and record that it is used.

        It is the one that the user named, or else the first free one that has a known heading and whose
        content passes the test ``accepts``.
        """
        meaning, *patterns = ROLES[role]
        named = {role: normalise_heading(name) for role, name in self.options.columns.items()}
        free = [(at, words) for at, words in enumerate(self.words) if at not in self.meanings]
        if role in named:
            found = (at for at, words in free if words == named[role])
        else:
            free = [(at, words) for at, words in free if words not in named.values()]
            found = (at for each in patterns for at, words in free if re.search(each, words) and accepts(at))
        if (at := next(found, None)) is not None:
            self.meanings[at], self._roles[at] = lazy_format(meaning), role
        return at

    def find_segment(self) -> int | None:
        """Find the column of customer segments."""
        return self.find("segment", lambda at: 0 < len(self.sample_cells(at)) <= _MAX_SEGMENTS)

    def peek(self, role: str) -> int | None:
        """Find the column with a role, without recording that it is used."""
        return replace(self, meanings={**self.meanings}).find(role)

    def merge_spellings(self, at: int | None, *keys: int | None) -> None:
        """Give each label in a column its commonest spelling, and note the others.

        Rows that differ only in that spelling and not in the columns ``keys`` have figures of their own, so
        the spellings then stay apart until the results are pooled.
        """
        labels = self.get_texts(at)
        usual = choose_spellings(Counter(filter(None, labels)))
        if at is None or not (notes := describe_spellings(usual)):
            return
        merged = [usual.get(label or "") for label in labels]
        others = list(map(self.get_cells, keys))
        if not keys or len(set(zip(merged, *others, strict=True))) == len(
            set(zip(labels, *others, strict=True))
        ):
            self.rows = [
                [*row[:at], label, *row[at + 1 :]] for row, label in zip(self.rows, merged, strict=True)
            ]
            self.add_note(gettext_noop("{}: {}."), *notes)

    def add_detail(self, at: int, detail: str) -> None:
        """Add a detail, such as the unit, to how a column is read."""
        self.meanings[at] = lazy_format("{} ({})", self.meanings[at], detail)

    def has_numbers(self, at: int, parse: _NumberParser = parse_number) -> bool:
        """Return whether a column holds mostly numbers."""
        return _is_most([parse(cell) is not None for cell in self.sample_cells(at)])

    def has_shares(self, at: int) -> bool:
        """Return whether a column holds shares of a whole, which are neither counts nor yes and no."""
        numbers = set(map(parse_number, self.sample_cells(at))) - {0, 1}
        return _is_most([0 < each < 1 for each in numbers if each is not None])

    def has_dates(self, at: int) -> bool:
        """Return whether a column holds mostly dates or calendar periods."""
        if re.search(COUNT_WORDS, self.words[at]) and self.has_numbers(at):
            return False  # 2000 customers are no year
        cells = [cell for cell in self.sample_cells(at) if not is_missing_date(cell)]
        return _is_most(list(map(is_date, cells)))

    def keep_rows(self, keep: Sequence[bool], *, is_noted: bool = False) -> None:
        """Drop the rows for which ``keep`` is false, and list them as not used unless a note covers them."""
        dropped = (row for row, is_kept in zip(self.rows, keep, strict=True) if not is_kept)
        self.omitted = self.omitted if is_noted else [*self.omitted, *preview_rows(dropped)]
        self.rows = [row for row, is_kept in zip(self.rows, keep, strict=True) if is_kept]
        self.row_numbers = [number for number, is_kept in zip(self.row_numbers, keep, strict=True) if is_kept]

    def drop_totals(self, *labels: int | None) -> None:
        """Drop the rows that are labelled as totals in the given columns, unless all rows are."""
        for at in labels:
            cells = self.get_cells(at)
            totals = [cell for cell in dict.fromkeys(cells) if is_total(cell)]
            if totals and not all(keep := [cell not in totals for cell in cells]) and any(keep):
                self.keep_rows(keep, is_noted=True)
                self.note_totals(list(map(str, totals)))

    def note_totals(self, labels: Sequence[str]) -> None:
        """Record that totals were left out."""
        self.add_note(gettext_noop("{}: totals and averages were left out: {}."), join_with_commas(labels))

    def read_numbers(self, at: int | None, parse: _NumberParser = parse_number) -> FloatArray:
        """Return a column of numbers, with NaN for empty cells, scaled as its heading says."""
        cells = self.get_cells(at)
        numbers = {cell: parse(cell) for cell in dict.fromkeys(cells)}
        is_wrong = [cell is not None and numbers[cell] is None for cell in cells]
        self.refuse_rows(at, is_wrong, gettext_noop("row {}: a number is required"))
        heading = "" if at is None else str(self.header[at])
        scale = next((factor for pattern, factor in _SCALES.items() if re.search(pattern, heading)), 1.0)
        return scale * np.array([numbers[cell] for cell in cells], np.float64)

    def read_periods(self, *columns: int | None) -> list[list[Period | None]]:
        """Return columns of dates, which share one order of day and month, with None for empty cells."""
        cells = [cell for at in columns for cell in self.get_cells(at)]
        periods = parse_periods(cells, self.options.date_order)
        size = len(self.rows)
        wrong = {
            cell
            for cell, period in dict(zip(cells, periods, strict=True)).items()
            if not period and not is_missing_date(cell)
        }
        if wrong:
            for at in columns:
                is_wrong = [cell in wrong for cell in self.get_cells(at)]
                self.refuse_rows(
                    at,
                    is_wrong,
                    gettext_noop("row {}: a date is required"),
                    gettext_noop("for example 2027-05-31"),
                )
        return [periods[place * size : (place + 1) * size] for place in range(len(columns))]

    def refuse_rows(self, at: int | None, is_wrong: Any, problem: str, hint: str = "") -> None:
        """Raise an error for the first row that is wrong. ``problem`` has a placeholder for its number."""
        wrong_rows = np.flatnonzero(is_wrong)
        if not wrong_rows.size:
            return
        row = int(wrong_rows[0])
        cell = self.get_texts(at)[row]
        found = lazy_format("nothing") if cell is None else preview_value(cell)
        if at is not None:
            found = lazy_format("{} in column {}", found, self._name_column(at))
        if at in self._roles and "--column" not in hint and self._roles[at] not in self.options.columns:
            other = gettext_noop("if this is the wrong column, name the right one with --column {}=NAME")
            hint = join_messages(
                filter(None, (hint and lazy_format(hint), lazy_format(other, self._roles[at])))
            )
        raise DataFileError("file", lazy_format(problem, self.row_numbers[row]), found, hint)

    def _name_column(self, at: int) -> str:
        return format_cell(self.header[at]) or f"#{at + 1}"

    def choose_reading(self, readings: Sequence[Reading]) -> str | None:
        """Return the name of the first reading that is not contradicted, and note how to choose another."""
        possible = [each for each in readings if not each.is_contradicted]
        if len(possible) > 1:
            hints = (lazy_format("for {}, add {}", each.meaning, each.flag) for each in possible[1:])
            sentence = gettext_noop("{}: the figures were read as {} ({}).")
            self.add_note(sentence, possible[0].meaning, join_messages(hints))
        return possible[0].name if possible else None

    def guess_unit(self, largest_age: float) -> float:
        """Return the likely unit of ages in months if nothing names it, and warn of the guess."""
        unit = float(MONTHS_PER_YEAR if largest_age <= _MAX_UNITLESS_YEARS else 1)
        sentence = gettext_noop(
            "{}: the time since joining has no unit and was read as {}. If that is wrong, add --period with "
            "day, week, month, quarter or year."
        )
        self.add_warning(sentence, name_unit(unit))
        return unit

    def add_note(self, sentence: str, *values: object) -> None:
        """Record an assumption. The first placeholder of ``sentence`` is for the file's name."""
        self.notes.append(lazy_format(sentence, self.source, *values))

    def add_warning(self, sentence: str, *values: object) -> None:
        """Record a reason to doubt the reading; see `add_note`."""
        self.warnings.append(lazy_format(sentence, self.source, *values))

    def build_records(self, layout: str, **contents: Any) -> ChurnRecords:
        """Return the contents that a reader found, together with the record of how they were read."""
        if self.omitted:
            self.add_note(gettext_noop("{}: these rows were not used: {}."), format_short_list(self.omitted))
        by_meaning: dict[str, list[str]] = {}
        for at, meaning in sorted(self.meanings.items()):
            by_meaning.setdefault(meaning, []).append(self._name_column(at))
        columns = [
            (" … ".join(dict.fromkeys([names[0], names[-1]])), how) for how, names in by_meaning.items()
        ]
        return ChurnRecords(
            self.source,
            layout,
            columns=tuple(columns),
            unused=tuple(
                self._name_column(at)
                for at, words in enumerate(self.header)
                if at not in self.meanings and (words is not None or self.sample_cells(at))
            ),
            notes=tuple(dict.fromkeys(self.notes)),
            warnings=tuple(dict.fromkeys(self.warnings)),
            **contents,
        )


def _is_most(tests: Sequence[bool]) -> bool:
    return 2 * sum(tests) >= len(tests) and any(tests)
