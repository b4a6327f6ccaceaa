"""Reading of life tables from a cohort table or from a table with one row per customer."""

from __future__ import annotations

import math
import re
from dataclasses import dataclass

import numpy as np

from journeysim.errors import preview_value
from journeysim.language import gettext_noop, lazy_format
from journeysim.market import MONTHS_PER_YEAR
from journeysim.tables import BLANK_MARKERS, Cell, DataFileError, Sheet, format_cell
from journeysim.units import BoolArray, FloatArray

MAX_HEADER_ROWS = 20
"""Number of rows at the top of a sheet that are searched for the header."""

_PERIOD_HEADING = re.compile(
    r"(?i)(years?|months?|tenure)(\b|_)|(第几|开户|在网|在行|入行)?(年[数限]?|月数?)$"
)
_MONTH_HEADING = re.compile(r"(?i)month|月|\b\d{4}-\d\d\b")
_TENURE_HEADING = re.compile(
    r"(?i)tenure|duration|lifetime|months|years|days|dauer|在网|时长|年限|[年月天]数|户龄"
)
_ENTRY_HEADING = re.compile(r"(?i)entry")
_CHURN_HEADING = re.compile(r"(?i)churn|exit|left|closed|attrit|event|lost|cancel|kündig|流失|销户")
_STATUS_HEADING = re.compile(r"(?i)status|状态")
_MONTHS_PER_UNIT = {"month|monat|月": 1.0, "year|jahr|年": 12.0, "day|tage|天": 12 / 365.25}
_YES = frozenset({"1", "true", "yes", "y", "ja", "是"})
_NO = frozenset({"0", "false", "no", "n", "nein", "否"})
_CHURNED_STATUS = re.compile(r"churned|closed|left|lost|exited|cancell?ed|attrited.*|已?流失|已?销户")
_ACTIVE_STATUS = re.compile(r"active|open|stayed|retained|existing.*|未流失|未销户|正常|在网")
_MAX_UNITLESS_YEARS = 15
"""Tenures without a unit are read as years if none is larger than this, and otherwise as months."""
_MAX_TENURE_MONTHS = 120 * MONTHS_PER_YEAR
_FULL_SHARE_VALUES = (1.0, 100.0)
"""Starting values that mark a cohort as shares or percentages. Any other value is a customer count."""


@dataclass(frozen=True)
class LifeTable:
    """Counts of remaining and churned customers in a cohort, by time since they joined the bank."""

    name: str  # name of the cohort or the file
    period_months: int
    at_risk: FloatArray  # shape (periods,), all above 0
    lost: FloatArray  # shape (periods,)
    start: FloatArray  # shape (periods,), the tenure in months at which each period begins
    has_counts: bool  # False for shares or percentages, which say nothing about precision

    @classmethod
    def from_periods(
        cls, name: str, period_months: int, at_risk: FloatArray, lost: FloatArray, *, has_counts: bool = True
    ) -> LifeTable:
        """Create a life table from counts of customers in each period since they joined the bank.

        The counts start at tenure 0, and unobserved periods are dropped.
        """
        seen = (at_risk > 0) & ~np.isnan(lost)
        start = (np.flatnonzero(seen) * period_months).astype(np.float64)
        return cls(name, period_months, at_risk[seen], lost[seen], start, has_counts)

    @property
    def end(self) -> FloatArray:
        """The end of each period of the life table, in months since the customers joined."""
        return self.start + self.period_months


def read_life_tables(rows: Sheet, file: str, notes: list[str]) -> list[LifeTable] | None:
    """Read life tables of customer churn from a spreadsheet.

    Return None if the sheet has neither cohorts nor one row per customer. Notes on assumptions and skipped
    rows are appended to ``notes``.

    Raises
    ------
    DataFileError
        The sheet has one of these layouts but contains an impossible value.
    """
    filled_rows = [row for row in rows if any(cell is not None for cell in row)]
    for at in range(min(MAX_HEADER_ROWS, len(rows))):
        if (columns := _find_customer_columns(rows, at)) is not None:
            return [_read_customers(rows, at, columns, file, notes)]
    cohorts = next(filter(None, (_find_cohorts(filled_rows[at:]) for at in range(MAX_HEADER_ROWS))), None)
    return None if cohorts is None else _read_cohorts(cohorts, file)


def parse_number(cell: Cell) -> float | None:
    """Parse a cell as a number (84% is 0.84), returning NaN if it is empty and None if it is not numeric."""
    if cell is None or str(cell).lower() in BLANK_MARKERS:
        return math.nan
    if isinstance(cell, int | float):
        return float(cell)
    match = re.fullmatch(r"([-+]?\d+(?:[.,]\d+)?)\s*%", str(cell).strip())
    return float(match[1].replace(",", ".")) / 100 if match else None


def _find_cohorts(rows: Sheet) -> Sheet | None:
    """Find a customer retention table in a spreadsheet, or return None.

    The first column of the result holds the periods, starting from 0. The sheet can also have one cohort per
    row, with the years or months across the top, optionally after a column of cohort sizes.
    """
    if len(rows) < 2 or not rows[0]:
        return None
    first = [row[0] for row in rows[1:] if row]
    if isinstance(rows[0][0], str) and _PERIOD_HEADING.match(rows[0][0]) and first == list(range(len(first))):
        return rows if len(first) > 1 else None
    periods = [_parse_period(cell) for cell in rows[0][1:]]
    periods = [0.0, *periods[1:]] if periods[:1] == [None] else periods
    width = len(periods) + 1
    if len(periods) < 3 or periods != list(range(len(periods))):
        return None
    padded = ([*row, *[None] * width][:width] for row in rows[1:])
    cohorts = [row for row in padded if row[1] is not None and parse_number(row[1]) is not None]
    by_month = _MONTH_HEADING.search(" ".join(map(str, (*rows[0], first[0]))))
    groups = [row[0] for row in cohorts]
    table = [[row[at] for row in cohorts] for at in range(1, width)]
    return [
        ["month" if by_month else "year", *groups],
        *([periods[at], *row] for at, row in enumerate(table)),
    ]


def _parse_period(cell: Cell) -> float | None:
    """Return the years or months since a cohort joined, from a heading such as 1 or ``Month 1``."""
    if isinstance(cell, int | float):
        return float(cell)
    numbers = re.findall(r"\d+", str(cell or ""))
    return float(numbers[0]) if len(numbers) == 1 else None


def _read_cohorts(rows: Sheet, file: str) -> list[LifeTable]:
    """Read how many customers of each cohort left in each period.

    Each cohort is a column. Blank cells are periods not yet reached.
    """
    period = 1 if _MONTH_HEADING.search(str(rows[0][0])) else MONTHS_PER_YEAR
    tables = []
    for at, heading in enumerate(rows[0][1:], start=1):
        survivors = np.array(
            [parse_number(row[at] if at < len(row) else None) for row in rows[1:]], np.float64
        )
        if np.isnan(survivors[1:]).all():
            continue
        if np.nanmax(survivors[1:]) <= 1 < survivors[0] and (survivors[1:] % 1 > 0).any():
            survivors[1:] *= survivors[0]  # shares of the cohort's size
        lost = -np.diff(survivors)
        if (lost < 0).any() or (survivors < 0).any() or not survivors[0] > 0:
            hint = "each column must give the number of customers remaining in one cohort"
            found = lazy_format("a number larger than the one above it")
            raise DataFileError("file", "a cohort cannot grow", found, hint)
        has_counts = survivors[0] not in _FULL_SHARE_VALUES
        size = 1.0 if has_counts else 100 / survivors[0]
        name = format_cell(heading) or file
        tables.append(
            LifeTable.from_periods(name, period, size * survivors[:-1], size * lost, has_counts=has_counts)
        )
    return tables


def _parse_churned(cell: Cell) -> bool | None:
    """Return whether a cell says that the customer has churned, or None if it is not recognised."""
    text = (f"{cell:g}" if isinstance(cell, float) else str(cell)).strip().lower()
    if text in _YES or _CHURNED_STATUS.fullmatch(text):
        return True
    return False if text in _NO or _ACTIVE_STATUS.fullmatch(text) else None


def _find_customer_columns(rows: Sheet, header: int) -> tuple[int, int] | None:
    """Return the indices of the tenure column and the churn flag column, or None if either is missing."""
    headings = [cell if isinstance(cell, str) else "" for cell in rows[header]]

    def sample_cells(at: int) -> list[Cell]:
        return [row[at] for row in rows[header + 1 : header + 201] if at < len(row) and row[at] is not None]

    def is_flag(at: int) -> bool:
        # A status of 1 could mean either, so a status must be in words.
        known = [
            _parse_churned(cell) is not None
            and bool(
                _CHURN_HEADING.search(headings[at]) or str(cell).lower() not in _YES | _NO | {"0.0", "1.0"}
            )
            for cell in sample_cells(at)
        ]
        return sum(known) > len(known) / 2

    flags = [
        at
        for names in (_CHURN_HEADING, _STATUS_HEADING)
        for at, text in enumerate(headings)
        if names.search(text)
    ]
    tenures = sorted(
        (
            at
            for at, text in enumerate(headings)
            if _TENURE_HEADING.search(text) and not _ENTRY_HEADING.match(text)
        ),
        key=lambda at: not re.search("(?i)tenure|duration|在网", headings[at]),
    )
    # `Run.customers` has a column "left", with a month, before "churned".
    flags.sort(key=lambda at: "churn" not in headings[at].lower())
    churned = next((at for at in flags if is_flag(at)), None)
    tenure = next((at for at in tenures if at != churned), None)
    return None if churned is None or tenure is None else (tenure, churned)


def _read_customers(
    rows: Sheet, header: int, columns: tuple[int, int], file: str, notes: list[str]
) -> LifeTable:
    """Build a life table of customer churn from a sheet with one row per customer.

    An ``entry`` column, if present, gives the tenure at which observation began (delayed entry).
    """
    headings = [str(cell or "") for cell in rows[header]]
    entry_at = next((at for at, text in enumerate(headings) if _ENTRY_HEADING.fullmatch(text)), None)
    values, blank = [], 0
    for number, row in enumerate(rows[header + 1 :], start=header + 2):
        cells = [row[at] if at is not None and at < len(row) else None for at in (*columns, entry_at)]
        if any(cell is None or str(cell).lower() in BLANK_MARKERS for cell in cells[:2]):
            blank += any(cell is not None for cell in row)
            continue
        for cell in (cells[0], cells[2] or 0.0):
            if not isinstance(cell, int | float) or not 0 <= cell < math.inf:
                raise DataFileError(
                    "file",
                    lazy_format("row {}: a tenure of 0 or more is required", number),
                    preview_value(cell),
                )
        if (has_churned := _parse_churned(cells[1])) is None:
            problem = lazy_format("row {}: a value that says whether the customer left is required", number)
            raise DataFileError("file", problem, preview_value(cells[1]), "write 1 or 0, or yes or no")
        values.append((cells[0], has_churned, cells[2] or 0.0))
    if blank:
        notes.append(lazy_format("{}: {:,} rows without a tenure or a status were left out.", file, blank))
    tenure, churned, entry = np.array(values, dtype=np.float64).reshape(-1, 3).T
    unit = _find_unit(headings[columns[0]], tenure, file, notes)
    if unit * tenure.max(initial=0.0) > _MAX_TENURE_MONTHS:
        hint = "name the column tenure_days, tenure_months or tenure_years"
        raise DataFileError("file", "a tenure of at most 120 years is required", f"{tenure.max():g}", hint)
    return _tabulate(file, unit, tenure, churned > 0, entry)


def _find_unit(heading: str, tenure: FloatArray, file: str, notes: list[str]) -> float:
    """Determine whether a column gives customers' time with the bank in months, years or another unit.

    The result is the length of the unit in months. A note is added if the unit is guessed.
    """
    for words, months in _MONTHS_PER_UNIT.items():
        if re.search(words, heading, re.IGNORECASE):
            return months
    is_years = tenure.max(initial=0.0) <= _MAX_UNITLESS_YEARS
    sentence = (
        gettext_noop("{}: the column {} was read as years. If it is in months, rename it tenure_months.")
        if is_years
        else gettext_noop("{}: the column {} was read as months. If it is in years, rename it tenure_years.")
    )
    notes.append(lazy_format(sentence, file, heading))
    return MONTHS_PER_YEAR if is_years else 1.0


def _tabulate(name: str, unit: float, tenure: FloatArray, churned: BoolArray, entry: FloatArray) -> LifeTable:
    """Count the remaining and the churned customers in each period since joining the bank.

    Tenures are given in units of ``unit`` months.
    """
    is_whole = unit >= 1 and not (tenure % 1).any()
    period = int(unit) if is_whole else 1
    tenure, entry = (np.round(each * unit / period, 9) for each in (tenure, entry))
    # A churned customer's integer tenure is the period in which they left. If any such tenure is 0, it is the
    # number of periods completed.
    counts_completed = is_whole and (tenure[churned] == 0).any()
    last = tenure + 1 if counts_completed else np.maximum(np.ceil(tenure), 1)
    end = np.where(churned, last, np.floor(tenure)).astype(np.int64)
    begin = np.ceil(entry).astype(np.int64)
    seen, size = end > begin, int(end.max(initial=0)) + 1
    at_risk = np.cumsum(np.bincount(begin[seen], minlength=size) - np.bincount(end[seen], minlength=size))
    lost = np.bincount(end[seen & churned] - 1, minlength=size)
    return LifeTable.from_periods(name, period, at_risk.astype(np.float64), lost.astype(np.float64))
