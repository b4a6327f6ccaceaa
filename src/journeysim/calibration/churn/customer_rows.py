"""Reading of tables with a row per customer or contract, by dates or by tenure and a flag."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date

import numpy as np
import polars as pl

from journeysim.calibration.churn.cells import (
    DAYS_PER_MONTH,
    Period,
    find_unit,
    find_whole_periods,
    is_date,
    is_missing_date,
    name_unit,
    parse_duration,
    to_days,
)
from journeysim.calibration.churn.contracts import Contracts, count_repeats, identify_holders, join_contracts
from journeysim.calibration.churn.life_tables import LifeTable, pool_tables
from journeysim.calibration.churn.records import ChurnRecords
from journeysim.calibration.churn.roles import COUNT_WORDS, ROLES
from journeysim.calibration.churn.sheet_table import SheetTable
from journeysim.calibration.churn.stray_rows import Exposure, find_longest_tenure
from journeysim.language import gettext_noop, lazy_format
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.tables.column_names import normalise_heading
from journeysim.tables.faults import DataFileError
from journeysim.tables.plain_text import format_short_list, parse_number
from journeysim.tables.spreadsheets import Cell, format_cell
from journeysim.utils.units import BoolArray, FloatArray

_YES = r"1|true|t|yes|y|x|ja|wahr|是"
_NO = r"0|false|f|no|n|nein|falsch|否"
_CHURNED_STATUS = (
    r"churn(ed)?|closed|left|lost|exited|cancell?ed|attrited|terminated|former|inactive|deceased"
    r"|已?(流失|销户|注销|关闭|离网)(客户)?"
)
_ACTIVE_STATUS = (
    r"active|open|stayed|retained|existing|current|joined|new|live|dormant|frozen|suspended|censored"
    r"|not? churn(ed)?|未流失|未销户|(正常|在网|在行|有效|活跃|存续|存量|留存|睡眠|休眠|冻结|挂失)(客户|户)?"
)
_AGGREGATE = re.compile(
    f"{COUNT_WORDS}|{ROLES['start'][1]}|{ROLES['end'][1]}|at risk|remain|^(total|active)$"
)
_MAX_PERIODS = 12
"""Rows up to which a column of 0 and 1 can be a rate in percent."""
_MAX_TENURE_MONTHS = 120 * MONTHS_PER_YEAR
_FEW_ROWS = 0.05
"""The share of a table's rows that can be faulty without casting doubt on how it is read."""


@dataclass(frozen=True)
class _Spells:
    """The time for which each row's customers were observed. The arrays have the shape (rows,)."""

    entry: FloatArray  # tenure in months when observation began
    exit: FloatArray  # tenure in months on leaving or at the end of observation
    has_left: BoolArray
    step: float = 1.0  # the precision of the tenures, in months
    joined: Sequence[date | None] | None = None
    left: Sequence[date | None] | None = None
    since: date | None = None
    until: date | None = None


@dataclass(frozen=True)
class _CustomerColumns:
    """The positions of the columns that say how long customers stayed and whether they left."""

    joined: int | None
    left: int | None
    tenure: int | None
    entry: int | None  # the tenure at which observation began
    flag: int | None
    means_leaving: bool | None  # whether a yes under ``flag`` means that the customer left
    ids: int | None
    has_dates: bool  # whether the dates are read instead of the tenures


def read_customer_rows(table: SheetTable) -> ChurnRecords | None:
    """Read a table with a row per customer or per group of like customers; return None for other layouts."""
    columns = _find_customer_columns(table)
    if columns is None:
        return None
    if not columns.has_dates and columns.tenure is None:
        if columns.flag is not None and _is_customer_list(table, columns.flag, columns.means_leaving):
            raise _explain_missing_tenure(table)
        return None
    _release_unused_times(table, columns)
    segment = table.find_segment()
    count = table.find("count", lambda at: columns.ids is None and table.has_numbers(at))
    time, left = (columns.joined, columns.left) if columns.has_dates else (columns.tenure, None)
    table.drop_totals(time, columns.flag, columns.ids, segment if count is not None else None)
    _drop_incomplete(table, time, columns.flag, columns.means_leaving, left)
    if not table.rows:
        return None
    table.merge_spellings(segment)
    contracts = (
        None
        if time is None or left is None or count is not None
        else join_contracts(table, columns.ids, time, left)
    )
    spells, counts = _read_spells(table, columns, count, contracts)
    return _build_records(table, spells, counts, columns.ids, segment, contracts)


def _find_customer_columns(table: SheetTable) -> _CustomerColumns | None:
    """Find the columns of a customer list, or return None if nothing says who left."""
    joined = table.find("joined", table.has_dates)
    left = table.find("left", table.has_dates)
    flag, means_leaving = _find_flag(table)
    ids = table.find("id")
    tenure = table.find("tenure", lambda at: table.has_numbers(at, parse_duration))
    has_contracts = joined is not None and count_repeats(identify_holders(table, ids)) > _FEW_ROWS * len(
        table.rows
    )
    if left is None and (has_contracts or "expires" in table.options.columns):
        left = table.find("expires", table.has_dates)
    if left is tenure is None and flag is not None:
        left = table.find("last_seen", table.has_dates)
    if left is flag is None and tenure is not None:  # two unknown answers are refused below, by name
        flag = table.find(
            "churned", lambda at: not table.has_numbers(at) and len(table.sample_cells(at)) == 2
        )
        means_leaving = True
    has_open_ends = left is not None and _has_open_ends(table, joined, left)
    if flag is None and not has_open_ends and None in (left, ids):
        return None
    entry = None if tenure is None else table.find("entry", lambda at: _is_within(table, at, tenure))
    # Dates say more than tenures, but only if they are complete and the second is that of leaving.
    has_dates = None not in (joined, left) and (
        tenure is None
        or ((has_open_ends or has_contracts) and entry is None and _are_dates_clean(table, joined, left))
    )
    return _CustomerColumns(joined, left, tenure, entry, flag, means_leaving, ids, has_dates)


def _release_unused_times(table: SheetTable, columns: _CustomerColumns) -> None:
    """Mark the tenures as unused if the dates are read, and otherwise the dates that are not needed."""
    dates = (columns.joined,) if columns.flag is None else (columns.joined, columns.left)
    unused = (columns.tenure,) if columns.has_dates else dates
    table.meanings = {at: how for at, how in table.meanings.items() if at not in unused}


def _read_spells(
    table: SheetTable, columns: _CustomerColumns, count: int | None, contracts: Contracts | None
) -> tuple[_Spells, FloatArray]:
    """Return each row's time as a customer, and the number of customers for whom it stands."""
    has_left = (
        _read_flags(table, columns.flag, columns.means_leaving)
        if columns.flag is not None and not columns.has_dates
        else _find_leavers(table, columns.left, columns.flag, columns.means_leaving)
    )
    counts = np.ones(len(table.rows)) if count is None else np.nan_to_num(table.read_numbers(count))
    table.refuse_rows(count, counts < 0, gettext_noop("row {}: a count of 0 or more is required"))
    if columns.has_dates or columns.tenure is None:
        return _read_dates(table, columns.joined, columns.left, has_left, counts, contracts), counts
    return _read_tenures(table, columns.tenure, columns.entry, has_left), counts


def _is_customer_list(table: SheetTable, flag: int, means_leaving: bool | None) -> bool:
    """Return whether a column's answers are those of single customers, and not small counts or rates."""
    answers = table.sample_cells(flag)
    is_aggregate = len(table.rows) <= _MAX_PERIODS or any(map(_AGGREGATE.search, table.words))
    are_figures = table.has_numbers(flag) and (is_aggregate or not set(map(parse_number, answers)) <= {0, 1})
    return {_parse_flag(cell, means_leaving) for cell in answers} == {True, False} and not are_figures


def _explain_missing_tenure(table: SheetTable) -> DataFileError:
    """Return the error for a list of customers that says who left, but not after how long."""
    free = [
        str(format_cell(cell)) for at, cell in enumerate(table.header) if cell and at not in table.meanings
    ]
    hint = (
        "add the tenure or the dates of joining and leaving, or name their columns with --column tenure=NAME "
        "or --column joined=NAME --column left=NAME"
    )
    found = lazy_format("columns {}", format_short_list(free, 20)) if free else ""
    return DataFileError("file", "the table does not say when customers left", found, hint)


def _has_open_ends(table: SheetTable, joined: int | None, left: int) -> bool:
    """Return whether some rows lack a date of leaving, as totals with a start and an end would not."""
    ends = [row[left] for row in table.rows if joined is None or is_date(row[joined])]
    # Counts can look like years or serial dates, and the latest count may be missing.
    return sum(map(is_missing_date, ends)) > (len(ends) / 3 if table.has_numbers(left) else 0)


def _are_dates_clean(table: SheetTable, joined: int | None, left: int | None) -> bool:
    """Return whether all dates are readable and none of joining is missing, unless a tenure was named."""
    try:
        return "tenure" not in table.options.columns and all(table.read_periods(joined, left)[0])
    except DataFileError:
        return False


def _is_within(table: SheetTable, entry: int, tenure: int) -> bool:
    """Return whether a column can hold the tenures at entry, which a person's age or a year cannot."""
    pairs = np.array(
        [(parse_number(row[entry]), parse_duration(row[tenure])) for row in table.rows], np.float64
    )
    units = [find_unit(table.header[at]) for at in (entry, tenure)]
    scale = units[0] / units[1] if units[0] and units[1] else 1
    return table.has_numbers(entry) and bool(np.mean(pairs[:, 0] * scale > pairs[:, 1] + 1) < _FEW_ROWS)


def _parse_flag(cell: Cell, yes_means_leaving: bool | None) -> bool | None:
    """Return whether a cell says that the customer has left, or None if it is not recognised."""
    if (parse_number(cell) or 0) % 1 > 0:
        return None
    words = re.sub(r"^\d+ (?=\D)", "", normalise_heading(cell))  # a code, as in "1 - closed"
    for pattern, meaning in (
        (_CHURNED_STATUS, True),
        (_ACTIVE_STATUS, False),
        (_YES, yes_means_leaving),
        (_NO, None if yes_means_leaving is None else not yes_means_leaving),
    ):
        if re.match(rf"({pattern})( |$)", words):
            return meaning
    return None


def _find_flag(table: SheetTable) -> tuple[int | None, bool | None]:
    """Find the column that says who has left, and whether a yes in it means leaving."""
    # A status of 1 could mean either, so a status must be in words.
    roles = {"churned": True, "status": None, "active": False}
    for role in sorted(roles, key=lambda role: role not in table.options.columns):

        def is_flag(at: int, means_leaving: bool | None = roles[role]) -> bool:
            cells = Counter(cell for cell in table.get_cells(at) if cell is not None)
            known = sum(
                n for cell, n in cells.most_common(10) if _parse_flag(cell, means_leaving) is not None
            )
            is_curve = table.has_shares(at) and known < (1 - _FEW_ROWS) * cells.total()
            return 2 * known > cells.total() and not is_curve

        if (at := table.find(role, is_flag)) is not None:
            return at, roles[role]
    return None, None


def _drop_incomplete(
    table: SheetTable, time: int | None, flag: int | None, means_leaving: bool | None, left: int | None
) -> None:
    """Drop the rows that do not say when the customer joined, or whether and when they left."""
    flags = table.get_cells(flag)
    meanings = {cell: _parse_flag(cell, means_leaving) for cell in set(flags) - {None}}
    # A column with only one answer leaves the other answer blank.
    is_blank_known = left is not None or len(set(meanings.values())) < 2
    keep = [
        (cell is not None if left is None else not is_missing_date(cell))
        and (said is not None or is_blank_known)
        and not (left is not None and meanings.get(said) and is_missing_date(end))
        for cell, said, end in zip(table.get_cells(time), flags, table.get_cells(left), strict=True)
    ]
    if dropped := keep.count(False):
        sentence = gettext_noop("{}: {:,} rows without a tenure or a status were left out.")
        if left is not None:
            sentence = gettext_noop("{}: {:,} rows without a date of joining or leaving were left out.")
        is_many = dropped > _FEW_ROWS * len(keep)
        (table.add_warning if is_many else table.add_note)(sentence, dropped)
        table.keep_rows(keep, is_noted=True)


def _read_flags(table: SheetTable, at: int, means_leaving: bool | None) -> BoolArray:
    """Return who has left. An empty cell means the opposite of the column's only answer."""
    cells = table.get_cells(at)
    meanings = {cell: _parse_flag(cell, means_leaving) for cell in set(cells) - {None}}
    problem = gettext_noop("row {}: a value that says whether the customer left is required")
    is_wrong = [meanings.get(cell, False) is None for cell in cells]
    table.refuse_rows(at, is_wrong, problem, gettext_noop("write 1 or 0, or yes or no"))
    blank = not any(meanings.values()) and bool(meanings)
    if None in cells:
        table.add_detail(
            at, lazy_format("empty means left") if blank else lazy_format("empty means still a customer")
        )
    return np.array([meanings.get(cell, blank) for cell in cells])


def _find_leavers(
    table: SheetTable, left: int | None, flag: int | None, means_leaving: bool | None
) -> BoolArray:
    """Return who has a date of leaving, unless their status says that they are still a customer."""
    ends = table.get_cells(left)
    flags = table.get_cells(flag)
    stays = {cell for cell in set(flags) if _parse_flag(cell, means_leaving) is False}
    # Without a status, a date that a large share of the customers have in common is that of the export.
    ((commonest, rows),) = Counter(ends).most_common(1)
    is_export = flag is None and rows > len(ends) / 5 and not any(map(is_missing_date, set(ends)))
    if is_export:
        table.add_note(
            gettext_noop("{}: customers whose last date is {} were counted as current ones."),
            format_cell(commonest),
        )
    return np.array(
        [
            not (is_missing_date(end) or said in stays or (is_export and end == commonest))
            for end, said in zip(ends, flags, strict=True)
        ]
    )


def _read_tenures(table: SheetTable, at: int, entry_at: int | None, has_left: BoolArray) -> _Spells:
    """Read tenures, and place those in whole months or years within their unfinished period."""
    tenure = table.read_numbers(at, parse_duration)
    entry = np.nan_to_num(table.read_numbers(entry_at))
    for column, ages in ((at, tenure), (entry_at, entry)):
        table.refuse_rows(column, ages < 0, gettext_noop("row {}: a tenure of 0 or more is required"))
    unit = (
        table.options.period_months
        or find_unit(table.header[at], table.rows[0][at])
        or table.guess_unit(tenure.max())
    )
    if unit * tenure.max() > _MAX_TENURE_MONTHS:
        hint = "name the column tenure_days, or add --period day"
        raise DataFileError("file", "a tenure of at most 120 years is required", f"{tenure.max():g}", hint)
    table.add_detail(at, name_unit(unit))
    if entry_at is not None:
        entry_unit = find_unit(table.header[entry_at]) or unit
        table.add_detail(entry_at, name_unit(entry_unit))
        entry = entry * entry_unit / unit
        if faulty := np.count_nonzero(entry > tenure + 1):
            table.add_note(gettext_noop("{}: {:,} rows that end before their entry were left out."), faulty)
    if unit < 1 or (tenure % 1).any():
        return _Spells(entry * unit, tenure * unit, has_left)
    # A tenure of 0 shows that the periods are completed ones, so the customer was on average halfway through
    # the next. Otherwise a former customer's tenure is the period in which they left.
    is_completed = np.where(has_left, (tenure[has_left] == 0).any(), (tenure == 0).any())
    if is_completed.any():
        table.meanings[at] = lazy_format("tenure (completed {})", name_unit(unit))
        entry = entry + 0.5 * ((entry > 0) & (entry % 1 == 0))
    exit_ = tenure + 0.5 * is_completed
    # If nobody left in the last period, the records end where it begins.
    if tenure.max() >= np.ceil(exit_[has_left].max(initial=0)):
        exit_ = np.minimum(exit_, tenure.max())
    return _Spells(entry * unit, exit_ * unit, has_left, unit)


def _read_dates(
    table: SheetTable,
    joined_at: int | None,
    left_at: int | None,
    has_left: BoolArray,
    count: FloatArray,
    contracts: Contracts | None,
) -> _Spells:
    """Read the dates of joining and leaving, and find the dates between which departures were recorded."""
    periods = table.read_periods(joined_at, left_at, table.find("as_of", table.has_dates))
    if not (contracts and contracts.are_ends_planned) and (
        leaving := find_whole_periods(periods[1], count * has_left)
    ):
        periods[1] = _widen_dates(table, left_at, periods[1], leaving)
        # Those who join on the first of a month and leave on the last have stayed for all of it.
        if leaving.keys() & (joining := find_whole_periods(periods[0], count)):
            periods[0] = _widen_dates(table, joined_at, periods[0], joining)
    # On average, customers join halfway through the day, month or year that is recorded.
    joined = to_days(periods[0], 0)
    arrived = to_days(periods[0], 0.5)
    left = to_days(periods[1], 0.75)
    is_early = has_left & (to_days(periods[1], 1) <= joined)
    problem = gettext_noop("row {}: the date of leaving must not be before the date of joining")
    if is_early.mean() > _FEW_ROWS:
        table.refuse_rows(
            left_at,
            is_early,
            problem,
            gettext_noop(
                "correct the dates, or name the columns with --column joined=NAME --column left=NAME"
            ),
        )
    elif is_early.any():
        table.add_note(
            gettext_noop("{}: {:,} rows with a date of leaving before the date of joining were left out."),
            is_early.sum(),
        )
        count[is_early] = 0
    ends = [to_days(each, 1) for each in periods]
    end = _find_end(table, joined, ends, has_left, count, contracts)
    has_left = has_left & (left < end)
    if contracts and (is_pending := has_left & (left >= end - contracts.delay_days)).any():
        sentence = gettext_noop(
            "{}: contracts that ended in the last {} days ({:,}) may yet be renewed, and are no departures."
        )
        table.add_note(sentence, contracts.delay_days, is_pending.sum())
        has_left = has_left & ~is_pending
    exit_ = np.where(has_left, left, np.fmin(ends[1], end))
    arrived = np.where(arrived < exit_, arrived, joined)
    departures = np.where(has_left, to_days(periods[1], 0), np.nan)
    begin = _find_first_day(table, Exposure(arrived, exit_, count), departures)
    return _Spells(
        (np.maximum(begin, arrived) - joined) / DAYS_PER_MONTH,
        (exit_ - joined) / DAYS_PER_MONTH,
        has_left,
        max(1.0, *(each.months for each in {*periods[0], *periods[1]} if each)),
        [each and each.start for each in periods[0]],
        [
            each.start if each and is_gone else None
            for each, is_gone in zip(periods[1], has_left, strict=True)
        ],
        date.fromordinal(begin),
        date.fromordinal(end - 1),
    )


def _widen_dates(
    table: SheetTable, at: int | None, dates: Sequence[Period | None], whole: Mapping[Period | None, Period]
) -> list[Period | None]:
    """Replace a column's dates with the periods that they stand for, and note that it is read so.

    If all who leave in a month have the same date, such as the first or the last, it stands for the whole
    month. The same holds for quarters and years, and for dates of joining that are written alike.
    """
    assert at is not None
    table.add_detail(at, lazy_format("read as whole {}", name_unit(min(whole.values()).months)))
    return [whole.get(each, each) for each in dates]


def _find_end(
    table: SheetTable,
    joined: FloatArray,
    ends: Sequence[FloatArray],
    has_left: BoolArray,
    count: FloatArray,
    contracts: Contracts | None,
) -> int:
    """Return the ordinal day after the records end, given the days after joining, leaving and the export."""
    if table.options.until:
        return table.options.until.toordinal() + 1
    joining, leaving, export = ends
    # Current customers can have the date of the export in place of a date of leaving.
    is_seen = has_left | (np.unique(leaving[~has_left]).size == 1)
    is_stated = not np.isnan(export).all()
    if contracts:
        joining, is_seen = contracts.last_start, is_seen & (not contracts.are_ends_planned)
    events = np.array([export] if is_stated else [joining, np.where(is_seen, leaving, np.nan)])
    exposure = Exposure(joined, np.fmin(leaving, np.nanmax(events)), count)
    end = round(max(np.nanmin(events), *map(exposure.find_last_day, events)))
    if strays := np.count_nonzero((events.round() > end).any(axis=0) & (count > 0)):
        sentence = gettext_noop(
            "{}: the records were taken to end on {}, because the few rows with later dates ({:,}) look like "
            "notices or typing errors. If they end on another day, add --until DATE."
        )
        table.add_warning(sentence, date.fromordinal(end - 1), strays)
    elif not is_stated:
        sentence = gettext_noop(
            "{}: the records were taken to end on {}, their latest date. If they end later, add --until DATE."
        )
        if contracts and contracts.are_ends_planned:
            sentence = gettext_noop(
                "{}: the records were taken to end on {}, when the latest contract began. If they end later, "
                "add --until DATE."
            )
        table.add_note(sentence, date.fromordinal(end - 1))
    return int(end)


def _find_first_day(table: SheetTable, exposure: Exposure, departures: FloatArray) -> int:
    """Return the ordinal day on which the records began.

    Banks often list all current customers but only the recent leavers. Counting the years in which nobody
    could be seen to leave would greatly underestimate churn.
    """
    if table.options.since:
        return table.options.since.toordinal()
    if (first := exposure.find_late_start(departures)) is None:
        return int(exposure.begin.min())
    term = exposure.find_minimum_term(departures, first)
    if term and term.is_clear:
        sentence = gettext_noop(
            "{}: hardly anybody left in their first {:.0f} months or so, whenever they joined, which was "
            "read as a minimum term."
        )
        table.add_note(sentence, term.months)
        return int(exposure.begin.min())
    if term and term.is_usual:
        sentence = gettext_noop(
            "{}: hardly anybody left in their first {:.0f} months or so, which was read as a minimum term. "
            "If instead the records lack the departures before {}, add --since DATE."
        )
        table.add_warning(sentence, term.months, date.fromordinal(int(first)))
        return int(exposure.begin.min())
    if strays := np.count_nonzero((departures < first) & (exposure.count > 0)):
        sentence = gettext_noop(
            "{}: the records were taken to begin on {}, because they have far too few earlier departures "
            "({:,}). If they begin on another day, add --since DATE."
        )
        table.add_warning(sentence, date.fromordinal(int(first)), strays)
    else:
        sentence = gettext_noop(
            "{}: nobody left before {}, although many had joined, so the records were taken to begin then. "
            "If they begin on another day, add --since DATE."
        )
        table.add_note(sentence, date.fromordinal(int(first)))
    if term:
        sentence = gettext_noop(
            "{}: a minimum term of about {:.0f} months would look the same. If there is one, add "
            "--since DATE with the first day of joining, {}."
        )
        table.add_note(sentence, term.months, date.fromordinal(int(exposure.begin.min())))
    return int(first)


def _censor_stray_tenures(table: SheetTable, customers: pl.DataFrame, step: float) -> pl.DataFrame:
    """Stop following the few customers whose tenures far exceed all others, lest they shape the curve."""
    longest = find_longest_tenure(customers["tenure_months"].to_numpy(), customers["count"].to_numpy())
    longest = np.ceil(longest / step) * step
    is_stray = customers["tenure_months"] > longest
    if is_stray.any():
        sentence = gettext_noop(
            "{}: tenure beyond {:,.0f} months was not fitted, as few rows reach it ({:,})."
        )
        table.add_note(sentence, longest, is_stray.sum())
    return customers.with_columns(
        pl.col("tenure_months").clip(upper_bound=longest), pl.col("churned") & ~is_stray
    )


def _build_records(
    table: SheetTable,
    spells: _Spells,
    count: FloatArray,
    ids: int | None,
    segment: int | None,
    contracts: Contracts | None,
) -> ChurnRecords:
    """Read the remaining columns, and count the customers of each segment in a life table."""
    branch = table.find("branch")
    wait = table.find("wait_min", table.has_numbers)
    table.merge_spellings(branch)
    is_seconds = wait is not None and re.search(r"\b(s|secs?|seconds)\b|秒", table.words[wait])
    if wait is not None:
        table.add_detail(wait, lazy_format("seconds") if is_seconds else lazy_format("minutes"))
    waits = pl.Series(list(map(parse_number, table.get_cells(wait))), dtype=pl.Float64).fill_nan(None)
    customers = pl.DataFrame({
        "id": pl.Series(table.get_texts(ids), dtype=pl.String),
        "joined": pl.Series(spells.joined or table.get_cells(None), dtype=pl.Date),
        "left": pl.Series(spells.left or table.get_cells(None), dtype=pl.Date),
        "entry_months": spells.entry,
        "tenure_months": spells.exit,
        "churned": spells.has_left,
        "count": count,
        "segment": pl.Series(table.get_texts(segment), dtype=pl.String),
        "branch": pl.Series(table.get_texts(branch), dtype=pl.String),
        "mean_wait_min": waits / (60 if is_seconds else 1),
    })  # fmt: skip
    is_observed = pl.col("joined").is_null() | (pl.col("tenure_months") > pl.col("entry_months"))
    if unobserved := customers.filter(~is_observed, pl.col("count") > 0).height:
        table.add_note(
            gettext_noop("{}: {:,} rows outside the period of observation were left out."), unobserved
        )
    customers = customers.filter(is_observed, pl.col("count") > 0)
    if customers.is_empty():
        raise DataFileError("file", "no customer was observed", "", "check the counts, --since and --until")
    layout = lazy_format("a list of {:,.0f} customers", customers["count"].sum())
    if contracts:
        holders = len(table.rows) - count_repeats(identify_holders(table, ids))
        layout = lazy_format(
            "a list of {:,} contracts or accounts of {:,} customers", contracts.rows, holders
        )
    elif repeated := count_repeats(customers["id"]):
        sentence = gettext_noop(
            "{}: {:,} rows repeat a customer id, and each was counted as another customer."
        )
        table.add_warning(sentence, repeated)
        if spells.joined is None:
            table.add_warning(
                gettext_noop("{}: to join a customer's contracts, add their start and end dates.")
            )
    if spells.has_left.all():
        sentence = gettext_noop(
            "{}: everybody in the table has left. Unless current customers are included, churn is "
            "overestimated."
        )
        table.add_warning(sentence)
    followed = _censor_stray_tenures(table, customers, spells.step)
    by_segment = [
        LifeTable.from_spells(
            table.source,
            *(rows[column].to_numpy() for column in ("entry_months", "tenure_months", "churned", "count")),
            step=spells.step,
            segment=str(name or ""),
        )
        for (name,), rows in followed.group_by("segment", maintain_order=True)
    ]
    return table.build_records(
        layout,
        tables=(pool_tables(by_segment, table.source),),
        segment_tables=tuple(by_segment),
        customers=customers,
        since=spells.since,
        until=spells.until,
        has_terms=contracts is not None and contracts.has_terms,
    )
