"""The layouts of cohort tables: triangles, one row per cohort and age, and one row per tenure."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import compress

import numpy as np

from journeysim.calibration.churn.cells import find_unit, name_unit, parse_age, parse_periods
from journeysim.calibration.churn.cohort_grid import CUMULATIVE_WORDS, CohortGrid, describe_measure, read_grid
from journeysim.calibration.churn.life_tables import LifeTable
from journeysim.calibration.churn.losses import Losses, fill_losses, find_losses
from journeysim.calibration.churn.records import ChurnRecords
from journeysim.calibration.churn.roles import COUNT_WORDS, LEAVING_WORDS, RATE_WORDS, ROLES
from journeysim.calibration.churn.sheet_table import SheetTable
from journeysim.language import gettext_noop, lazy_format
from journeysim.tables.column_names import normalise_heading
from journeysim.tables.plain_text import parse_number
from journeysim.tables.spreadsheets import Cell, format_cell
from journeysim.utils.units import BoolArray, FloatArray

_MAX_FIRST_AGE = 30
"""The largest number that can head the first column of ages without a unit."""
_RATE_ROUNDING = 0.0051
"""The largest error of a rate that is written in whole percent."""


@dataclass(frozen=True)
class _CohortColumns:
    """The positions of the columns that describe a cohort."""

    cohort: int | None
    segment: int | None
    size: int | None
    labels: Sequence[int]  # those that together name it


def read_triangle(table: SheetTable, *, can_be_totals: bool = True) -> ChurnRecords | None:
    """Read a table with a row per cohort and a column per age or date; return None for other layouts.

    While it ``can_be_totals`` by period, a row that is headed as losses leaves it to the other readers.
    """
    columns = _find_axis(table)
    if not columns:
        return None
    about = _find_triangle_cohorts(table, columns)
    table.drop_totals(*about.labels)
    table.keep_rows([any(re.search(r"\d", str(row[at])) for at in columns) for row in table.rows])
    names = _join_labels(table, about.labels)
    if not any(map(table.has_numbers, columns)):
        return None
    cohorts = _drop_losses(table, names, columns)
    # Totals by numbered month also form a grid, but its rows are kinds of figure.
    has_several_pairs = len(names) - len(cohorts) > 1 and len(cohorts) > 1
    labels = names if can_be_totals and not has_several_pairs else cohorts
    if re.search(f"{LEAVING_WORDS}|satisf|满意", normalise_heading(" ".join(labels))):
        return None
    names = cohorts
    is_cohort = _flag_cohort_rows(table, names, columns)
    table.keep_rows(is_cohort)
    names = list(compress(names, is_cohort))
    grid = CohortGrid(
        names,
        table.get_cells(about.cohort),
        table.get_texts(about.segment),
        table.read_numbers(about.size),
        [table.header[at] for at in columns],
        np.column_stack([table.read_numbers(at) for at in columns]),
        # Above dates of joining, a heading such as "cohort month" describes those and not the ages.
        next(
            (
                cell
                for cell in table.header[: columns[0]]
                if not re.search("|".join(ROLES["cohort"][1:]), normalise_heading(cell))
            ),
            None,
        ),
        " ".join(table.words[at] for at in columns),
        columns,
    )
    return read_grid(table, grid)


def _drop_losses(table: SheetTable, names: Sequence[str], columns: Sequence[int]) -> list[str]:
    """Drop the rows that only repeat how another row falls, and return the names of the rest."""
    by_age = sorted(columns, key=lambda at: _to_months(table.header[at]))
    rows = np.array([[parse_number(row[at]) for at in by_age] for row in table.rows], np.float64)
    keep = [True] * len(names)
    for losses in find_losses(dict(enumerate(rows))):
        cohort = max(losses.counts, key=lambda at: np.nanmax(rows[at]))
        for at in sorted({losses.at, *losses.counts} - {cohort}):
            keep[at] = False
            sentence = gettext_noop("{}: {} follows from the fall in {}, so it was not read as a cohort.")
            table.add_note(sentence, names[at], names[cohort])
    table.keep_rows(keep, is_noted=True)
    return list(compress(names, keep))


def _to_months(age: Cell) -> float:
    return (parse_age(age) or 0) * (find_unit(age) or 1)


def _flag_cohort_rows(table: SheetTable, names: Sequence[str], columns: Sequence[int]) -> list[bool]:
    """Return whether each row is a cohort, and not just another row's counts by age written as rates."""
    if any(parse_periods([table.header[at] for at in columns], table.options.date_order)):
        return [True] * len(names)
    rows = np.array([[parse_number(row[at]) for at in columns] for row in table.rows], np.float64)
    is_rate = [bool(re.search(f"{RATE_WORDS}|retention|survival", normalise_heading(each))) for each in names]
    counts = [row for row, rate in zip(rows, is_rate, strict=True) if not rate and row[0] not in (1, 100)]
    return [
        not (rate and any(_are_rates_of(row, each) for each in counts))
        for row, rate in zip(rows, is_rate, strict=True)
    ]


def _are_rates_of(rates: FloatArray, counts: FloatArray) -> bool:
    """Return whether rates give each count as a share of the first or of the one before, within rounding."""
    shares = rates[1:] / (100 if (rates > 1).any() else 1)
    gaps = (np.abs(shares * base - counts[1:]) - _RATE_ROUNDING * base for base in (counts[0], counts[:-1]))
    return any((each <= 0).any() and not (each > 0).any() for each in gaps)


def _find_triangle_cohorts(table: SheetTable, columns: Sequence[int]) -> _CohortColumns:
    """Find what describes the cohorts of a triangle, beside its ``columns`` of ages or dates."""
    # Figures to the right of the ages are totals, unless the cohorts are named there too.
    before = [at for at in range(len(table.header)) if at not in columns and table.sample_cells(at)]
    before = [at for at in before if at < columns[0]] or before
    cohort = table.find(
        "cohort", lambda at: at in before and (table.has_dates(at) or not table.has_numbers(at))
    )
    if cohort is None and before:
        cohort = next(filter(table.has_dates, before), before[0])
        table.meanings[cohort] = lazy_format("cohort")
    segment = table.find_segment()
    size = _find_triangle_size(table, before, cohort)
    labels = [at for at in before if at in (cohort, segment) or not table.has_numbers(at)]
    return _CohortColumns(cohort, segment, size, labels)


def _find_triangle_size(table: SheetTable, before: Sequence[int], cohort: int | None) -> int | None:
    """Find the column of cohort sizes by its heading, or else take the last numbers after the cohort."""
    others = [at for at in before if at not in table.meanings]
    numeric = [at for at in others if table.has_numbers(at) and table.words[at]]
    if (size := table.find("size", numeric.__contains__)) is None and max(numeric, default=0) > (cohort or 0):
        size = numeric[-1]
        table.meanings[size] = lazy_format("size of the cohort")
    return size


def _find_axis(table: SheetTable) -> list[int]:
    """Return the columns that are headed by ages or by dates, if there are at least two."""
    dates = parse_periods(table.header, table.options.date_order)
    dated = [at for at, period in enumerate(dates) if period and at]
    if len(dated) > 1 and not dates[0]:
        return dated
    numbers = {at: age for at, cell in enumerate(table.header) if (age := parse_age(cell)) is not None}
    ages = {at: age * (find_unit(table.header[at]) or 1) for at, age in numbers.items()}
    # A second set of the same ages gives the same cohorts in percent.
    firsts = {age: at for at, age in reversed(ages.items())}
    columns = sorted(firsts.values())
    if len(columns) < max(2, len(ages) / 2):
        return []
    is_rising = columns == [firsts[age] for age in sorted(firsts)] and min(firsts) <= _MAX_FIRST_AGE
    # Sorted as text, the headings run 0, 1, 10, 2.
    is_complete = sorted(ages.values()) in (list(range(len(ages))), list(range(1, len(ages) + 1)))
    return columns if is_rising or is_complete or all(find_unit(table.header[at]) for at in columns) else []


def _join_labels(table: SheetTable, columns: Sequence[int]) -> list[str]:
    """Name each row's cohort by its labels, repeating those that are written once above several rows."""
    current, names = dict.fromkeys(columns, ""), []
    for row in table.rows:
        current |= {
            at: str(format_cell(row[at])).removesuffix(" 00:00:00") for at in columns if row[at] is not None
        }
        names.append(" ".join(current.values()).strip() or table.source)
    table.meanings |= {at: lazy_format("cohort") for at in columns if at not in table.meanings}
    return names


def read_long_cohorts(table: SheetTable) -> ChurnRecords | None:
    """Read a table with a row for each cohort and age or date; return None for other layouts."""
    is_count = partial(_is_count, table)
    age = table.find("age", partial(_has_ages, table))
    cohort = table.find("cohort", partial(_is_cohort_label, table))
    axis = table.find("period", table.has_dates) if age is None and cohort is not None else age
    if axis is None or sum(parse_age(cell) is not None for cell in table.header) > 1:
        return None
    size = table.find("size", is_count) if cohort is not None else None
    closed = table.find("closed", lambda at: is_count(at) and not table.has_shares(at))
    segment = table.find_segment()
    table.merge_spellings(segment, cohort, axis)
    remaining = table.find("remaining", is_count)
    if cohort is None:
        losses = _find_loss_columns(table, axis) if segment is None else []
        if len({each.counts for each in losses}) > 1:
            return None  # each cohort has its own column of losses
        is_one_cohort = bool(losses) and _are_only_figures(table, axis, losses)
        if not _is_by_age(table, axis, is_one_cohort=is_one_cohort):
            return None
        if is_one_cohort:
            return _read_counts_and_losses(table, axis, losses)
        if (leavers := _find_life_table_leavers(table, remaining, closed)) is not None:
            if leavers == closed or not _are_rates_cumulative(table, axis, leavers):
                return _read_life_table(table, axis, remaining, leavers, segment)
            table.options = replace(table.options, measure="cumulative")
            table.meanings = {at: how for at, how in table.meanings.items() if at != remaining}
            remaining = leavers
        headings = " | ".join(table.words)
        has_rates = remaining is not None and re.search(f"{RATE_WORDS}|retention", headings)
        if segment is None and not has_rates and not re.search(LEAVING_WORDS, headings):
            return None  # each column is a cohort
    value, size = _choose_value_and_size(table, remaining, closed, size)
    if value is None:
        return None
    about = _CohortColumns(cohort, segment, size, _list_label_columns(table, cohort, segment))
    grid = _pivot_cohorts(table, about, axis, value)
    return None if grid is None else read_grid(table, grid)


def _has_ages(table: SheetTable, at: int) -> bool:
    cells = table.sample_cells(at)
    ages = [age for age in map(parse_age, cells) if age is not None]
    is_count = re.search(rf"{COUNT_WORDS}|{RATE_WORDS}|{LEAVING_WORDS}", table.words[at])
    return len(ages) == len(cells) > 1 and min(ages) <= _MAX_FIRST_AGE and not is_count


def _is_count(table: SheetTable, at: int) -> bool:
    return table.has_numbers(at) and not re.search(rf"{RATE_WORDS}|retention", table.words[at])


def _is_cohort_label(table: SheetTable, at: int) -> bool:
    is_named = re.search(r"cohort|vintage|year|month|date|[年月期批]", table.words[at])
    is_total = re.search(ROLES["start"][1], table.words[at])
    return not table.has_numbers(at) or bool(is_named and not is_total and table.has_dates(at))


def _is_by_age(table: SheetTable, axis: int, *, is_one_cohort: bool) -> bool:
    """Return whether a column's heading, its first value or the user says that it holds ages."""
    ages = list(map(parse_age, table.sample_cells(axis)))
    # Year 1 is no calendar year, and losses alone are no totals by period.
    only_losses = all(re.search(LEAVING_WORDS, each) for at, each in enumerate(table.words) if at != axis)
    return bool(
        re.search(ROLES["age"][1], table.words[axis])
        or 0 in ages
        or (
            1 in ages
            and (only_losses or is_one_cohort)
            and find_unit(table.header[axis]) == find_unit("year")
        )
        or "age" in table.options.columns
    )


def _find_loss_columns(table: SheetTable, axis: int) -> list[Losses]:
    """Find the columns that are exactly the fall in another, unless the user said what the columns hold."""
    if table.options.measure or table.options.columns.keys() & {"remaining", "closed", "churn_rate"}:
        return []
    rows = [row for row in table.rows if parse_age(row[axis]) is not None]
    rows.sort(key=lambda row: _to_months(row[axis]))
    figures = {
        at: np.array([parse_number(row[at]) for row in rows], np.float64)
        for at in range(len(table.header))
        if at != axis and table.has_numbers(at)
    }
    counts = {at: values for at, values in figures.items() if _is_count(table, at)}
    # Rates follow one cohort, as counts do, only if they start from all of it or from none.
    curves = {at: values for at, values in figures.items() if np.nan_to_num(values[0]) in (0, 1, 100)}
    return find_losses(counts) or find_losses(curves)


def _are_only_figures(table: SheetTable, axis: int, losses: Sequence[Losses]) -> bool:
    """Return whether a table has no other counts than one cohort's customers and their losses."""
    known = {axis, *losses[0].counts, *(each.at for each in losses)}
    return not any(_is_count(table, at) for at in range(len(table.header)) if at not in known)


def _read_counts_and_losses(table: SheetTable, axis: int, losses: Sequence[Losses]) -> ChurnRecords | None:
    """Read one cohort whose columns are known by their values, whatever their headings say."""
    table.meanings = {axis: table.meanings[axis]}
    count = max(losses[0].counts, key=lambda at: np.nanmax(table.read_numbers(at)))
    for each in losses:
        closed, adds_to_count = each.at, each.adds_period or len(each.counts) > 1
        if each.is_per_period and adds_to_count and not (table.read_numbers(closed) < 0).any():
            table.meanings[closed] = lazy_format(ROLES["closed"][0])
            return _read_life_table(table, axis, count, closed, None)
    table.options = replace(table.options, measure="remaining")
    grid = _pivot_cohorts(table, _CohortColumns(None, None, None, []), axis, count)
    return None if grid is None else read_grid(table, grid)


def _find_life_table_leavers(table: SheetTable, remaining: int | None, closed: int | None) -> int | None:
    """Find the column that says how many of those who reached each tenure then left, or what share."""
    if closed is not None and remaining is not None:
        return None if re.search(CUMULATIVE_WORDS, table.words[closed]) else closed
    return table.find("churn_rate", lambda at: not re.search(CUMULATIVE_WORDS, table.words[at]))


def _are_rates_cumulative(table: SheetTable, axis: int, at: int) -> bool:
    """Return whether churn rates by tenure are the share lost so far, and not that of each period."""
    rows = [row for row in table.rows if parse_age(row[axis]) is not None and row[at] is not None]
    columns = np.array([list(map(parse_number, row)) for row in rows], np.float64).T
    if len(rows) <= 2 or not (np.diff(columns[at]) > 0).all():
        return False
    kept = 1 - columns[at] / (100 if columns[at].max() > 1 else 1)
    # Another column can show the same customers falling from 100% by just these shares.
    is_mirrored = any(each[0] > 0 and np.allclose(each / each[0], kept, atol=1e-3) for each in columns)
    allowed = ("cumulative",) if is_mirrored else ("lost", "cumulative")
    readings = [describe_measure(each, allowed) for each in ("lost", "cumulative")]
    return (table.options.measure or table.choose_reading(readings)) == "cumulative"


def _choose_value_and_size(
    table: SheetTable, remaining: int | None, closed: int | None, size: int | None
) -> tuple[int | None, int | None]:
    """Return the column that follows each cohort over time, and that of its size if this is another."""
    for role in ("remaining", "churn_rate"):
        remaining = table.find(role, table.has_numbers) if remaining is closed is None else remaining
    others = [at for at in range(len(table.header)) if at not in table.meanings and table.has_numbers(at)]
    if remaining is closed is None:
        remaining, size = (others[0], size) if len(others) == 1 else (size, None)
    value = closed if remaining is None else remaining
    if closed not in (value, None):
        del table.meanings[closed]
    return value, size


def _list_label_columns(table: SheetTable, cohort: int | None, segment: int | None) -> list[int]:
    """List the columns of the cohort and the segment, and the unused columns of text."""
    return [
        at
        for at in range(len(table.header))
        if at in (cohort, segment)
        or (
            at not in table.meanings
            and table.sample_cells(at)
            and not table.has_numbers(at)
            and not table.has_dates(at)
        )
    ]


def _pivot_cohorts(table: SheetTable, about: _CohortColumns, axis: int, value: int) -> CohortGrid | None:
    """Arrange the values with a row per cohort and a column per period, or return None if they form none."""
    table.drop_totals(axis, *about.labels)
    table.keep_rows([cell is not None for cell in table.get_cells(axis)])
    names = _join_labels(table, about.labels)
    cells = table.get_cells(axis)
    rows = {name: at for at, name in enumerate(dict.fromkeys(names))}
    columns = {cell: at for at, cell in enumerate(dict.fromkeys(cells))}
    if len(rows) > len(names) * 2 / 3:
        return None  # the labels do not repeat, so they are dates or figures of another layout
    places = [(rows[name], columns[cell]) for name, cell in zip(names, cells, strict=True)]
    firsts = {place: at for at, place in reversed(list(enumerate(places)))}
    problem = gettext_noop("row {}: the same cohort and period appear twice")
    hint = "write one row for each, or name the column that tells them apart with --column segment=NAME"
    table.refuse_rows(axis, [firsts[place] != at for at, place in enumerate(places)], problem, hint)
    values = np.full((len(rows), len(columns)), np.nan)
    values[tuple(np.transpose(places))] = table.read_numbers(value)
    tops = list(map(names.index, rows))
    joined = table.get_cells(about.cohort)
    segments = table.get_texts(about.segment)
    return CohortGrid(
        list(rows),
        [joined[at] for at in tops],
        [segments[at] for at in tops],
        table.read_numbers(about.size)[tops],
        list(columns),
        values,
        table.header[axis],
        table.words[value],
        [value],
    )


def _count_leavers(counts: FloatArray, rates: FloatArray, follows: BoolArray) -> FloatArray:
    """Return the departures, by the falls in the counts if each row's rate explains the fall to that row."""
    falls = -np.diff(counts)
    own_gap, previous_gap = (
        np.abs(each * counts[:-1] - falls)[follows].sum() for each in (rates[1:], rates[:-1])
    )
    if own_gap >= (previous_gap - follows.sum()) / 2 or rates.max() >= 1:
        return rates * counts
    lost = counts * rates / (1 - rates)
    lost[1:][follows] = falls[follows]
    return lost


def _read_life_table(
    table: SheetTable, age: int, count: int | None, closed: int, segment: int | None
) -> ChurnRecords:
    """Read a table of how many customers reached each tenure, and how many or what share then left."""
    table.drop_totals(age, segment)
    table.keep_rows([None not in (row[age], row[closed if count is None else count]) for row in table.rows])
    ages = np.array([parse_age(cell) for cell in table.get_cells(age)], np.float64)
    at_risk = np.nan_to_num(table.read_numbers(count), nan=100)
    lost = table.read_numbers(closed)
    follows = np.diff(ages) > 0
    if count is None or re.search(RATE_WORDS, table.words[closed]) or table.has_shares(closed):
        lost = np.nan_to_num(lost)
        rates = lost / (100 if lost.max() > 1 or table.options.values == "percent" else 1)
        lost = rates * at_risk if count is None else _count_leavers(at_risk, rates, follows)
    lost = fill_losses(at_risk, lost, follows)
    is_known, lost = ~np.isnan(lost), np.nan_to_num(lost)
    unit = (
        table.options.period_months
        or find_unit(table.rows[0][age], table.header[age])
        or table.guess_unit(ages.max())
    )
    table.add_detail(age, name_unit(unit))
    edges = np.unique(ages)
    lengths = np.diff(edges, append=2 * edges[-1] - edges[-2])[np.searchsorted(edges, ages)]
    # The count is that of the period's end if it falls by the departures in its own row.
    is_at_end = (-np.diff(at_risk) == lost[1:])[follows].all() and (lost[1:] != lost[:-1])[follows].any()
    at_risk = at_risk + lost * is_at_end
    if count is not None:
        table.meanings[count] = lazy_format(ROLES["end" if is_at_end else "start"][0])
    table.refuse_rows(
        closed,
        (lost < 0) | (lost > at_risk),
        gettext_noop("row {}: the customers who left must be among those counted"),
    )
    is_named_by_end = bool(edges[0] == 1 or (is_at_end and not lost[ages == 0].any()))
    start = ages - lengths * is_named_by_end
    if (~is_known & (at_risk > 0) & (start >= 0)).any():
        sentence = gettext_noop(
            "{}: periods whose departures are empty were left out. If nobody left, write 0."
        )
        table.add_note(sentence)
    segments, tables = np.array([text or "" for text in table.get_texts(segment)]), []
    for name in dict.fromkeys(segments.tolist()):
        rows = np.flatnonzero((segments == name) & is_known & (at_risk > 0) & (start >= 0))
        rows = rows[np.argsort(start[rows])]
        times = start[rows] * unit, (start + lengths)[rows] * unit
        tables.append(
            LifeTable(
                name or table.source,
                *times,
                at_risk[rows],
                lost[rows],
                count is not None,
                name,
                at_risk[rows].sum(),
            )
        )
    return table.build_records(
        lazy_format("a table of customers by tenure"), tables=tuple(tables), segment_tables=tuple(tables)
    )
