"""The meaning of a cohort table's cells: their unit of time, what they count, and which were observed."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

import numpy as np

from journeysim.calibration.churn.cells import (
    PERIOD_MONTHS,
    Period,
    find_spacing,
    find_unit,
    name_unit,
    parse_age,
    parse_periods,
    to_calendar_months,
)
from journeysim.calibration.churn.life_tables import LifeTable
from journeysim.calibration.churn.records import ChurnRecords
from journeysim.calibration.churn.roles import LEAVING_WORDS, PERCENT_WORDS, RATE_WORDS, STAYING_WORDS
from journeysim.calibration.churn.sheet_table import Reading, SheetTable
from journeysim.language import gettext_noop, join_with_commas, lazy_format
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.tables.column_names import normalise_heading
from journeysim.tables.faults import DataFileError
from journeysim.tables.spreadsheets import Cell
from journeysim.utils.units import FloatArray

CUMULATIVE_WORDS = r"cumul|累计|累积"
_RENEWAL_WORDS = r"renewal|previous|prior|\b(yoy|mom)\b|(year|month) (on|over) (year|month)|续[约费签]|环比"
_NEGATIONS = r"\b(not|non) ?\w+|(in|de)activ\w*|[未不非]\w\w"
_MEASURE_NAMES = {
    "remaining": gettext_noop("customers who remain"),
    "lost": gettext_noop("customers who left in each period"),
    "cumulative": gettext_noop("customers who have left so far"),
    "renewed": gettext_noop("customers kept from the period before"),
}
_KIND_NAMES = {
    "counts": gettext_noop("counts"),
    "shares": gettext_noop("shares"),
    "percent": gettext_noop("percentages"),
}
_WHOLES = {"shares": 1, "percent": 100}
_FEW_REMAINING = 0.2
"""The share of a cohort from which it can fall to 0 in one period, and to which it hardly falls at once."""
_FALLS_PER_RISE = 3
"""How many times further a curve must fall than rise for its rises to be customers who came back."""


@dataclass(frozen=True)
class CohortGrid:
    """The cells of a cohort table, with a row for each cohort."""

    names: Sequence[str]
    labels: Sequence[Cell]  # when each cohort joined
    segments: Sequence[str | None]
    sizes: FloatArray  # shape (cohorts,); NaN if not given
    axis: Sequence[Cell]  # the ages or calendar periods of the columns
    values: FloatArray  # shape (cohorts, columns); NaN if empty
    axis_heading: Cell  # the text most likely to name the unit of the ages
    value_words: str  # the normalised text that describes the values
    value_columns: Sequence[int]  # the table's columns that hold the values


def read_grid(table: SheetTable, grid: CohortGrid) -> ChurnRecords | None:
    """Convert the cells of a cohort table to a life table for each cohort."""
    joined = parse_periods(grid.labels, table.options.date_order)
    dates = parse_periods(grid.axis, table.options.date_order)
    order = np.argsort(
        [
            period.start.toordinal() if period else (parse_age(cell) or 0) * (find_unit(cell) or 1)
            for cell, period in zip(grid.axis, dates, strict=True)
        ]
    )
    grid = replace(grid, axis=[grid.axis[at] for at in order.tolist()], values=grid.values[:, order])
    grid = replace(grid, values=_drop_unlabelled_total(table, grid, joined))
    found = _find_calendar_ages(table, grid, joined) if all(dates) else _find_ages(table, grid, joined)
    if found is None:
        return None
    ages, unit = found
    values = np.where(ages >= 0, grid.values, np.nan)
    if np.isnan(values).all():
        return None
    kind = _find_value_kind(table, grid, values)
    measure = table.options.measure or _choose_measure(table, grid, values, kind)
    values = _drop_future_zeros(table, values, ages, joined, unit, measure)
    if measure == "renewed":
        values = _fill_missing_rates(table, values, ages)
    for at in grid.value_columns:
        table.meanings[at] = lazy_format(
            "{} ({}), by {} since joining",
            lazy_format(_MEASURE_NAMES[measure]),
            lazy_format(_KIND_NAMES[kind]),
            name_unit(unit),
        )
    whole = grid.sizes if kind == "counts" else _WHOLES[kind]
    if measure == "remaining" and np.isclose(np.nanmin(ages), unit) and not (values[:, 0] < whole).any():
        sentence = gettext_noop(
            "{}: period 1 was read as the time of joining. If nobody left in it, as under a minimum term, "
            "add a period 0 with the same figures."
        )
        table.add_note(sentence)
        ages = ages - unit
    tables = []
    for row, name in enumerate(grid.names):
        if (seen := ~np.isnan(values[row])).any():
            cohort = _Cohort(name, ages[row, seen], values[row, seen], grid.sizes[row], kind != "counts")
            cohort = _count_remaining(_to_counts(cohort, kind), measure)
            tables.append(_tabulate(table, _add_origin(table, cohort), grid.segments[row] or ""))
    tables = [each for each in tables if each.lost.size]
    return table.build_records(
        lazy_format("a table of {} cohorts", len(tables)) if len(tables) > 1 else lazy_format("one cohort"),
        tables=tuple(tables),
        segment_tables=tuple(tables),
    )


def _drop_unlabelled_total(
    table: SheetTable, grid: CohortGrid, joined: Sequence[Period | None]
) -> FloatArray:
    """Blank an undated row that is the sum of the others, whatever its label."""
    values = np.nan_to_num(grid.values)
    is_sum = np.isclose(2 * values, values.sum(axis=0)).all(axis=1) & (len(values) > 2) & values.any()
    is_sum &= [period is None for period in joined]
    if is_sum.any():
        table.note_totals([grid.names[row] for row in np.flatnonzero(is_sum).tolist()])
    return np.where(is_sum[:, None], np.nan, grid.values)


def _to_positions(periods: Sequence[Period | None], step: float) -> FloatArray:
    return np.array([to_calendar_months(each.start, step) if each else np.nan for each in periods])


def _find_calendar_ages(
    table: SheetTable, grid: CohortGrid, joined: Sequence[Period | None]
) -> tuple[FloatArray, float] | None:
    """Return each cell's age and the period's length in months, or None if the rows are not cohorts."""
    dates = parse_periods(grid.axis, table.options.date_order)
    step = find_spacing(filter(None, dates))
    if step is None or not any(joined):
        return None
    ages = _to_positions(dates, step) - _to_positions(joined, step)[:, None]
    grain = min(step, find_spacing(filter(None, joined)) or step)
    ages = np.floor(ages / grain + 1e-6) * grain
    if (grid.values[ages < 0] > 0).any():
        return None
    if undated := [
        name
        for name, period, row in zip(grid.names, joined, grid.values, strict=True)
        if not period and (row > 0).any()
    ]:
        table.add_note(
            gettext_noop("{}: cohorts without a date of joining were left out: {}."),
            join_with_commas(undated),
        )
    return ages, step


def _find_ages(
    table: SheetTable, grid: CohortGrid, joined: Sequence[Period | None]
) -> tuple[FloatArray, float]:
    """Return each cell's age and the unit of the ages, both in months."""
    ages = np.array(list(map(parse_age, grid.axis)), np.float64)
    unit = (
        table.options.period_months
        or find_unit(*grid.axis, grid.axis_heading)
        or _infer_unit(table, grid, ages, joined)
    )
    units = [table.options.period_months or find_unit(cell) or unit for cell in grid.axis]
    return np.tile(ages * units, (len(joined), 1)), unit


def _infer_unit(
    table: SheetTable, grid: CohortGrid, ages: FloatArray, joined: Sequence[Period | None]
) -> float:
    """Infer the unit of numbered columns from the triangle's edge, the title or the cohorts' dates."""
    dated = [period for period in joined if period]
    # Every cohort that stops short of the last column stops on the same date.
    start = _to_positions(joined, 0)
    last = np.where(grid.values > 0, ages, -1).max(axis=1)
    is_cut = ~np.isnan(start) & (last >= 0) & (last < last.max())
    is_cut |= start == start[last == last.max()].max()
    if is_cut.any() and np.ptp(last[is_cut]) and np.ptp(start[is_cut]):
        slope = -np.polyfit(last[is_cut], start[is_cut], 1)[0]
        for months in PERIOD_MONTHS.values():
            if abs(slope / months - 1) < 0.15:
                return months
    if unit := find_unit(*re.findall(r"(?i)\w+(?= (?:since|after))|(?:第|后)\w*", table.title)):
        return unit
    unit = (dated[0].months or find_spacing(dated)) if dated else find_unit(table.header[0])
    is_months = unit == MONTHS_PER_YEAR and np.diff(ages).min() >= PERIOD_MONTHS["quarter"]
    return unit if unit and not is_months else table.guess_unit(ages.max())


def _choose_measure(table: SheetTable, grid: CohortGrid, values: FloatArray, kind: str) -> str:
    """Return what the cells count, out of the `MEASURES` that their headings and arithmetic allow."""
    changes = _find_changes(np.where(values == 0, np.nan, values))
    is_small = _are_small(grid, values, kind)
    is_relative = is_small or not np.isnan(grid.sizes).all() or np.nanmax(values) < 1
    only_rises = is_relative and (changes > 0).any() and not (changes < 0).any()
    others = ("lost", "cumulative", "renewed") if is_small else ("renewed", "lost", "cumulative")
    order = dict.fromkeys(("cumulative" if only_rises else "remaining", "remaining", *others))
    named = _list_named_measures(table, grid, values, kind)
    possible = _list_possible_measures(grid, values, kind)
    measure = table.choose_reading([describe_measure(each, named & possible) for each in order])
    if measure is None:
        return next(each for each in order if each in named)  # refused later, with the cells at fault
    if "remaining" in named and measure != "remaining" and not only_rises:
        sentence = gettext_noop(
            "{}: the figures rise, so they were read as {}. If customers come back, add --measure remaining."
        )
        table.add_warning(sentence, lazy_format(_MEASURE_NAMES[measure]))
    return measure


def describe_measure(measure: str, allowed: Collection[str]) -> Reading:
    """Return one of the `MEASURES` as a reading, which is contradicted unless it is among the ``allowed``."""
    meaning = lazy_format(_MEASURE_NAMES[measure])
    return Reading(measure, meaning, f"--measure {measure}", measure not in allowed)


def _find_changes(values: FloatArray) -> FloatArray:
    """Return the changes within all cohorts, across empty cells and without zeros for future periods."""
    return np.concatenate([np.diff(np.trim_zeros(row[~np.isnan(row)], "b")) for row in values])


def _are_small(grid: CohortGrid, values: FloatArray, kind: str, limit: float = _FEW_REMAINING) -> bool:
    """Return whether the first cells are a small part of their cohorts, as departures are."""
    whole = _WHOLES.get(kind) or np.nan_to_num(grid.sizes, nan=1).clip(1)
    return bool(np.nanmedian(_get_first_values(values) / whole) < limit)


def _get_context(table: SheetTable, grid: CohortGrid) -> str:
    """Return the words of the title, the corner, and labels such as "retention" that name every row."""
    names = list(map(normalise_heading, table.get_cells(0) if table.source in grid.names else grid.names))
    are_headings = all(re.search(f"{STAYING_WORDS}|{_RENEWAL_WORDS}", name) for name in names)
    corner = (
        table.words[0] if re.search(STAYING_WORDS, table.words[0]) and not find_unit(table.header[0]) else ""
    )
    return " | ".join([normalise_heading(table.title), corner, *(names if are_headings else ())])


def _list_named_measures(table: SheetTable, grid: CohortGrid, values: FloatArray, kind: str) -> set[str]:
    """Return the measures that the headings do not contradict."""
    staying, words = f"{STAYING_WORDS}|{_RENEWAL_WORDS}", grid.value_words
    context = _get_context(table, grid)
    # A title can mention churn above the customers who remain, so it counts only if their number agrees.
    is_small = _are_small(grid, values, kind)
    if re.search(LEAVING_WORDS, f"{words} {context}" if is_small else words):
        return {"cumulative"} if re.search(CUMULATIVE_WORDS, words) else {"lost", "cumulative"}
    if not _are_small(grid, values, kind, limit=0.5) and not re.search(LEAVING_WORDS, context):
        words = f"{words} {context}"
    if not re.search(staying, re.sub(_NEGATIONS, "", words)):
        return set(_MEASURE_NAMES)
    if re.search(CUMULATIVE_WORDS, words):
        return {"remaining"}
    # A title such as "Retention of prior cohorts" does not rule out a curve.
    headings = words.replace(normalise_heading(table.title), "", 1)
    is_renewal = re.search(_RENEWAL_WORDS, headings) and re.search(RATE_WORDS, words)
    return {"renewed"} if is_renewal and not _starts_whole(values) else {"remaining", "renewed"}


def _starts_whole(values: FloatArray) -> bool:
    """Return whether a cohort starts with 100% or its size, as a curve does and a list of rates does not."""
    first = _get_first_values(values)
    return bool(((first == 1) | (first >= _WHOLES["percent"])).any())


def _is_level(cohort: _Cohort) -> bool:
    """Return whether most of a cohort stays, and its figures vary by far less than its first loss."""
    first_loss = cohort.size - cohort.values[0]
    return bool(2 * np.ptp(cohort.values) < first_loss < cohort.size / 2)


def _list_possible_measures(grid: CohortGrid, values: FloatArray, kind: str) -> set[str]:
    """Return the measures under which no cohort grows, or loses more customers than it had."""
    cohorts = [
        _to_counts(
            _Cohort("", np.flatnonzero(seen).astype(np.float64), row[seen], size, is_relative=False), kind
        )
        for row, seen, size in zip(values, ~np.isnan(values), grid.sizes, strict=True)
        if seen.any()
    ]
    changes = _find_changes(values)
    rise, fall = changes.clip(min=0).sum(), -changes.clip(max=0).sum()
    is_curve = fall > _FALLS_PER_RISE * rise and not all(map(_is_level, cohorts))
    is_within = all(each.values.max() <= each.size + 1e-6 for each in cohorts)
    # Shares that fall from 100%, or fall apart from a few who came back, follow one group of customers.
    can_be_rates = kind != "counts" and is_within and not (is_curve and (rise or _starts_whole(values)))
    is_possible = {
        "remaining": not rise,
        "renewed": can_be_rates,
        "lost": all(each.values.sum() <= each.size + 1e-6 for each in cohorts),
        "cumulative": is_within and not fall,
    }
    return {measure for measure, holds in is_possible.items() if holds}


def _get_first_values(values: FloatArray) -> FloatArray:
    return np.asarray(values[np.arange(len(values)), np.argmax(~np.isnan(values), axis=1)])


def _find_value_kind(table: SheetTable, grid: CohortGrid, values: FloatArray) -> str:
    """Return whether the cells are counts, shares or percentages; see `VALUE_KINDS`."""
    if table.options.values:
        return table.options.values
    # The first column can hold the cohorts' sizes.
    later = values[:, 1:][~np.isnan(values[:, 1:])]
    if later.max(initial=0) <= 1 and ((values % 1 > 0).any() or np.nanmax(values) <= 1):
        return "shares"
    first, sizes = _get_first_values(values), grid.sizes[~np.isnan(grid.sizes)]
    first = first[~np.isnan(first)]
    words = f"{grid.value_words} {_get_context(table, grid)}"
    is_named = re.search(f"{PERCENT_WORDS}|{RATE_WORDS}", words)
    is_implied = (
        (first == 100).all()
        or (later % 1 > 0).any()
        or ("retention" in words and not sizes.size and (_find_changes(values) > 0).any())
        or (sizes.size and sizes.min() > 200 and first.min() > 50)
    )
    return "percent" if later.max(initial=0) <= 100 and (is_named or is_implied) else "counts"


def _fill_missing_rates(table: SheetTable, values: FloatArray, ages: FloatArray) -> FloatArray:
    """Give a period without a retention rate the next one's, since a gap would mean that nobody left."""
    filled = values.copy()
    for at in reversed(range(values.shape[1] - 1)):
        is_missing = np.isnan(filled[:, at]) & (ages[:, at] > 0)
        filled[is_missing, at] = filled[is_missing, at + 1]
    if not np.array_equal(filled, values, equal_nan=True):
        table.add_note(gettext_noop("{}: where a rate is missing, the next period's was used."))
    return filled


def _drop_future_zeros(
    table: SheetTable,
    values: FloatArray,
    ages: FloatArray,
    joined: Sequence[Period | None],
    unit: float,
    measure: str,
) -> FloatArray:
    """Blank the zeros that stand for periods that have not happened yet."""
    is_filled = values > 0
    is_future = (values == 0) & (np.cumsum(is_filled[:, ::-1], axis=1)[:, ::-1] == 0)
    dates = _to_positions(joined, unit)[:, None] + ages
    if len(set(joined) - {None}) > 1:
        is_future &= dates > np.nanmax(np.where(is_filled, dates, -np.inf)) + unit / 2
    elif measure in ("remaining", "renewed"):
        lowest = np.where(is_filled, values, np.inf).min(axis=1)
        highest = np.nan_to_num(values).max(axis=1)
        is_future &= (lowest > _FEW_REMAINING * highest)[:, None]
    else:
        is_future &= measure == "cumulative" and is_filled.any(axis=1, keepdims=True)
    if is_future.any():
        table.add_note(
            gettext_noop("{}: {:,} zeros at the ends of cohorts were treated as not yet observed."),
            is_future.sum(),
        )
    return np.where(is_future, np.nan, values)


@dataclass(frozen=True)
class _Cohort:
    """The observed cells of one cohort."""

    name: str
    ages: FloatArray  # in months
    values: FloatArray
    size: float  # NaN if not given
    is_relative: bool  # whether the cohort's true size is unknown


def _to_counts(cohort: _Cohort, kind: str) -> _Cohort:
    """Convert shares to counts, out of 100 if the cohort's size is unknown."""
    is_shares = cohort.values[1:].max(initial=0) <= 1 and (cohort.values % 1).any()
    if kind == "counts" and not is_shares:
        return cohort
    whole = _WHOLES.get(kind, 1)
    values, size = cohort.values / whole, cohort.size
    if values[0] > 1 and np.isnan(size):
        values, size = np.r_[1.0, values[1:]], cohort.values[0]
    is_relative = bool(np.isnan(size))
    size = 100.0 if is_relative else size
    return replace(cohort, values=values * size, size=size, is_relative=is_relative)


def _count_remaining(cohort: _Cohort, measure: str) -> _Cohort:
    """Convert departures or retention rates to counts of the customers who remain."""
    if measure == "remaining":
        return cohort
    if measure == "renewed":
        if not cohort.values.max() <= cohort.size:
            hint = "check the cohort's size, and say what the cells count with --measure and --values"
            raise DataFileError("file", "retention rates of up to 100% are required", cohort.name, hint)
        # A rate in period 0 is that of the first period, unless it only marks the start.
        is_from_zero = cohort.ages[0] == 0 and cohort.values[0] < cohort.size
        ages = cohort.ages + (cohort.ages[:2].max() if is_from_zero else 0)
        kept = np.cumprod(cohort.values / cohort.size, dtype=np.float64)
        return replace(cohort, ages=ages, values=kept * cohort.size)
    if np.isnan(cohort.size):
        hint = (
            "add a column with the size of each cohort, or --measure remaining if the cells count those who "
            "remain"
        )
        raise DataFileError("file", "a table of departures needs the size of each cohort", cohort.name, hint)
    return replace(
        cohort, values=cohort.size - (np.cumsum(cohort.values) if measure == "lost" else cohort.values)
    )


def _add_origin(table: SheetTable, cohort: _Cohort) -> _Cohort:
    """Make a cohort start with all its customers at age 0, if the table says how many they were."""
    ages, values = cohort.ages, cohort.values
    if np.isnan(cohort.size) or (ages[0] == 0 and np.isclose(values[0], cohort.size)):
        return cohort
    if values[0] < _FEW_REMAINING * cohort.size and table.options.measure is None:
        table.add_warning(
            gettext_noop(
                "{}: most customers seem to leave at once. If the cells count those who left, add --measure "
                "lost."
            )
        )
    if ages[0] == 0:
        sentence = gettext_noop(
            "{}: period 0 is not 100%. Each cohort was rescaled to start there, so customers who left in the "
            "period of joining are not counted."
        )
        table.add_warning(sentence)
        return cohort
    return replace(cohort, ages=np.r_[0.0, ages], values=np.r_[cohort.size, values])


def _tabulate(table: SheetTable, cohort: _Cohort, segment: str) -> LifeTable:
    """Return a cohort's life table, after checking that its customers only ever leave."""
    remaining = np.minimum.accumulate(cohort.values)
    if (remaining < -1e-6).any():
        hint = "check the cohort's size, and say what the cells count with --measure and --values"
        raise DataFileError("file", "more customers left than the cohort had", cohort.name, hint)
    if (rises := np.flatnonzero(cohort.values > remaining)).size:
        if table.options.measure != "remaining":
            found = lazy_format(
                "{}: {:g}, then {:g}", cohort.name, *cohort.values[rises[0] - 1 : rises[0] + 1]
            )
            hint = (
                "if the cells count those who left, add --measure lost or --measure cumulative; if they are "
                "retention rates per period, add --measure renewed; if customers come back, add --measure "
                "remaining to use the lowest count so far"
            )
            raise DataFileError("file", "a cohort cannot grow", found, hint)
        table.add_note(gettext_noop("{}: where a cohort grows, its lowest count so far was used."))
    seen, lost = remaining[:-1] > 0, -np.diff(remaining.clip(0))
    start, end, at_risk = cohort.ages[:-1][seen], cohort.ages[1:][seen], remaining[:-1][seen]
    return LifeTable(
        cohort.name, start, end, at_risk, lost[seen], not cohort.is_relative, segment, remaining[-1]
    )
