"""Selection of the customer count in a table with several numeric columns: a total or a sum."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import combinations

import numpy as np

from journeysim.language import lazy_format
from journeysim.tables.column_names import (
    find_longest_word,
    get_known_names,
    infer_unit_seconds,
    normalise_name,
)
from journeysim.tables.plain_text import BLANK_MARKERS, format_short_list
from journeysim.tables.spreadsheets import Cell
from journeysim.utils.units import FloatArray

Columns = Mapping[str, Sequence[Cell]]
"""The cells of equal-length columns, by heading."""
ChooseColumns = Callable[[Columns, Collection[str]], list[str]]
"""A function that takes the columns and the likely row labels, and returns the headings to sum."""

_WORDS = get_known_names("counts")
_MIN_AGREEING_SHARE = 0.9
"""Minimum share of rows in which a total equals its parts; hand-typed totals have some mistakes."""
_MAX_SUBTOTAL_COLUMNS = 30


def choose_arrival_columns(columns: Columns, labels: Collection[str]) -> list[str]:
    """Return the column of total arrivals or, if there is none, the columns that add up to the total.

    Columns of waits, rates, staff and similar values are never added. Subsets such as "gave up" are not added
    to a column that already includes those customers.

    The preference is for a column headed "total" or the like, then one that equals the sum of others, and
    then one headed just "customers" or "calls offered".
    """
    values = {name: _to_float_array(cells) for name, cells in columns.items()}
    counts = [name for name in columns if not _has_word(name, "other") and not _has_unit(name)]
    if not counts:
        return [min(columns, key=lambda name: (name in labels, not _has_word(name, "came")))]
    counts = [name for name in counts if name not in labels or _is_arrivals_heading(name)] or counts
    totals = [name for name in counts if _has_word(name, "total") and _is_total_heading(name)]
    if totals:
        return [max(totals, key=lambda name: values[name].sum())]
    counts = _drop_summed_columns(counts, values)
    counts = [name for name in counts if not _has_word(name, "some")] or counts
    if everybody := [name for name in counts if _is_total_heading(name)]:
        return everybody[:1]
    return [name for name in counts if not (values[name] % 1).any()] or counts


def choose_staff_column(columns: Columns, labels: Collection[str]) -> list[str]:
    """Choose the column of a staffing table that holds the number of staff.

    This is the column headed as a total or count, and otherwise the first column.
    """
    return [
        max(columns, key=lambda name: (name not in labels, _has_word(name, "total"), _has_word(name, "came")))
    ]


def is_blank(cell: Cell) -> bool:
    """Return whether a cell is empty or holds a dash or a marker such as n/a."""
    return cell is None or (isinstance(cell, str) and cell.lower() in BLANK_MARKERS)


def sum_counts(cells: Sequence[Cell]) -> Cell:
    """Sum the customer counts in one row of a table.

    Return a blank if all cells are blank, or the first invalid cell if there is one.
    """
    known = [cell for cell in cells if not is_blank(cell)]
    counts = [cell for cell in known if isinstance(cell, int | float) and cell >= 0]
    if len(counts) < len(known):
        return next(cell for cell in known if cell not in counts)
    return sum(counts) if counts else cells[0]


def describe_choice(used: Sequence[str], headings: Sequence[str]) -> tuple[str, ...]:
    """Return a note that says which columns were read as the numbers of customers.

    There is no note if the table had only one such column.
    """
    if len(headings) < 2:
        return ()
    if len(used) == 1:
        note = lazy_format("the counts are taken from the column {}", used[0])
    else:
        note = lazy_format("the counts are the sum of the columns {}", format_short_list(used))
    taken = set(used)
    unused = [heading for heading in headings if heading not in taken]
    return (lazy_format("{}; not used: {}", note, format_short_list(unused)) if unused else note,)


def _to_float_array(cells: Sequence[Cell]) -> FloatArray:
    return np.array([cell if isinstance(cell, int | float) else 0.0 for cell in cells], dtype=np.float64)


def _has_word(heading: str, kind: str) -> bool:
    return find_longest_word(normalise_name(heading), _WORDS[kind]) != ""


def _has_unit(heading: str) -> bool:
    """Return whether a column heading names a time unit or a percentage.

    Rates such as "calls per 30 min" do not count.
    """
    return "%" in heading or (infer_unit_seconds(heading) is not None and not _has_word(heading, "came"))


def _is_total_heading(heading: str) -> bool:
    """Return whether a heading describes all arrivals, as "all visits" or "calls offered" does."""
    rest = normalise_name(heading)
    while word := find_longest_word(rest, (*_WORDS["total"], *_WORDS["came"], *_WORDS["filler"])):
        rest = re.sub(re.escape(word) if word >= "\u2e80" else rf"\b{re.escape(word)}\b", " ", rest)
    return not rest.strip() and (_has_word(heading, "total") or _has_word(heading, "came"))


def _is_arrivals_heading(heading: str) -> bool:
    """Return whether a column heading, such as "customers", clearly names arrival counts.

    Such a column holds counts even if its values are constant all day.
    """
    return _is_total_heading(heading) and normalise_name(heading) != "number"


def _drop_summed_columns(names: list[str], values: Mapping[str, FloatArray]) -> list[str]:
    """Drop the columns that are already included in a total column.

    The total can be the sum of all other columns or of adjacent columns.
    """
    by_size = sorted(names, key=lambda name: -values[name].sum())
    is_small = len(names) <= _MAX_SUBTOTAL_COLUMNS
    possible_totals = by_size if is_small else by_size[:1]
    for total in possible_totals:
        others = [name for name in names if name != total]
        busy = values[total] > 0
        sums = np.cumsum([np.zeros(busy.sum()), *(values[name][busy] for name in others)], axis=0)
        runs = list(combinations(range(len(sums)), 2)) if is_small else [(0, len(others))]
        for start, end in sorted(runs, key=lambda run: run[0] - run[1]):
            is_sum = np.abs(sums[end] - sums[start] - values[total][busy]) < 0.11
            if end - start > 1 and busy.any() and is_sum.mean() >= _MIN_AGREEING_SHARE:
                parts = set(others[start:end])
                return _drop_summed_columns([name for name in names if name not in parts], values)
    return names
