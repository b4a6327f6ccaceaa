"""Estimation of annual churn and survey results from a bank's customer tables, for a behaviour file.

A monthly table has one row per month (and segment) with the customers at the start and end, the accounts
closed and opened, and a survey's satisfied share or Net Promoter Score. Cohort tables and tables with one row
per customer are read by `life_tables` and fitted by `tenure_fit`.
"""

from __future__ import annotations

import math
import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from pathlib import Path
from typing import Any, TypeVar

import numpy as np
import polars as pl

from journeysim.calibration.retention.life_tables import (
    MAX_HEADER_ROWS,
    LifeTable,
    parse_number,
    read_life_tables,
)
from journeysim.calibration.retention.tenure_fit import RetentionFit, fit_retention
from journeysim.errors import InputError, Problem, preview_value, raise_if_problems
from journeysim.files import write_atomically
from journeysim.journey import parse_document, read_document
from journeysim.language import Language, gettext_noop, lazy_format, translate_lazy, use_language
from journeysim.market import (
    CALIBRATED_PRESET_LABEL,
    DEFAULT_PRESET,
    LIFETIME_MONTHS,
    MONTHS_PER_YEAR,
    LoadedBehaviour,
    TenureCurve,
    find_parameter_sources,
    is_file_name,
    list_parameters,
    load_behaviour,
    load_behaviour_document,
)
from journeysim.statistics import estimate_mean, ratio_of_means
from journeysim.tables import (
    Cell,
    DataFileError,
    Sheet,
    get_known_names,
    infer_month_position,
    normalise_name,
    parse_month,
    read_sheets,
    to_polars,
)
from journeysim.units import FloatArray

_TOTAL_LABELS = ("total", "sum", "gesamt", "合计")
_RATE_HEADING = re.compile("(?i)rate|quote|share|percent|%|率")
_MAX_MONTHLY_CHURN = 0.2
"""Highest plausible monthly churn as a fraction. Larger values are read as percentages."""
_BALANCE_TOLERANCE = 0.005
"""Share of customers by which a month's counts can fail to balance without a warning."""
_NUMERIC_COLUMNS = ("start", "end", "closed", "opened", "satisfied", "promoter_score")
"""The numeric columns of a monthly table."""
_Z_95 = 1.96
ShareT = TypeVar("ShareT", float, FloatArray)


@dataclass(frozen=True)
class FittedParameter:
    """A parameter of customer behaviour, such as annual churn, estimated from the bank's own data."""

    path: str  # such as ``leaving.per_year``
    value: float  # the value to write to the behaviour
    source: str  # the evidence, for the comment in the behaviour file
    sentence: str  # the estimate and its evidence as a sentence for the user


@dataclass(frozen=True, eq=False)
class CustomerFit(Mapping[str, Any]):
    """Behaviour parameters estimated from a bank's customer data.

    Pass it to `journeysim.what_if` as ``behaviour``. As a mapping, it holds what a scenario file would have
    under ``behaviour``. Printing it describes the estimates and notes in sentences.

    Attributes
    ----------
    found : the estimates, each with its ``path`` in the behaviour, its ``value`` and its ``source``.
    notes : inconsistencies in the tables, assumptions made in reading them, and whether the fit is poor.
    survival : a table with ``cohort``, ``tenure_months``, the ``observed`` and ``fitted`` survival, and
        ``is_poor`` for large gaps between the two. None if there were only monthly tables.
    base : the preset or file that supplies all other parameters.
    """

    found: tuple[FittedParameter, ...]
    notes: tuple[str, ...]
    survival: pl.DataFrame | None = None
    base: str = DEFAULT_PRESET

    @property
    def parameters(self) -> dict[str, float]:
        """The estimated customer behaviour parameters, keyed by dotted name such as ``leaving.spread``."""
        return {parameter.path: parameter.value for parameter in self.found}

    @property
    def is_poor(self) -> bool:
        """Whether the fitted customer retention curve clearly differs from the observed one.

        The difference must be statistically significant and above 2 percentage points.
        """
        return self.survival is not None and bool(self.survival["is_poor"].any())

    def _to_behaviour(self) -> dict[str, Any]:
        return {"file" if is_file_name(self.base) else "preset": self.base, "set": self.parameters}

    def __getitem__(self, key: str) -> Any:
        return self._to_behaviour()[key]

    def __iter__(self) -> Iterator[str]:
        return iter(self._to_behaviour())

    def __len__(self) -> int:
        return len(self._to_behaviour())

    def __repr__(self) -> str:
        return "\n".join(
            map(translate_lazy, (*(parameter.sentence for parameter in self.found), *self.notes))
        )


def fit_customers(paths: Any, *, behaviour: str | Path = DEFAULT_PRESET) -> CustomerFit:
    """Estimate behaviour parameters, such as the churn rate, from tables of customer data.

    A monthly table gives ``leaving.per_year`` and the survey results. A cohort table, or a table with one row
    per customer, gives ``leaving.per_year``, ``leaving.newcomer`` and ``leaving.spread`` together. If both
    kinds are given, ``leaving.per_year`` comes from the monthly table.

    Parameters
    ----------
    paths : a file, a pandas or polars DataFrame, or a list of them. A table with one row per customer needs
        the columns ``tenure_months`` (or ``tenure_years``, ``tenure_days``) and ``churned``, and also
        ``entry`` if customers were observed only from a certain tenure onwards.
    behaviour : the preset or file that supplies all other parameters, such as the hazard of death.

    Returns
    -------
    The estimates, which `journeysim.what_if` accepts as ``behaviour``.

    Raises
    ------
    InputError
        A file cannot be read, or contains none of these kinds of table.

    Examples
    --------
    >>> import polars as pl
    >>> cohort = pl.DataFrame({"year": range(6), "customers": [2000, 1500, 1270, 1120, 1010, 930]})
    >>> fit = fit_customers(cohort)
    >>> list(fit.parameters), fit.is_poor
    (['leaving.per_year', 'leaving.newcomer', 'leaving.spread'], False)
    """
    is_one = isinstance(paths, str | os.PathLike) or hasattr(paths, "columns")
    given = [paths] if is_one or not isinstance(paths, Iterable) else list(paths)
    if not given:
        raise InputError.at("paths", "a file or a DataFrame is required")
    by_month, tables, files = dict[str, FittedParameter](), list[LifeTable](), list[str]()
    notes, problems = list[str](), list[Problem]()
    for source in given:
        name = " ".join(Path(_describe_source(source)).name.split())
        try:
            estimates, life_tables = _read_source(source, name, notes)
        except DataFileError as fault:
            problems.append(Problem(_describe_source(source), 0, 0, "", *fault.parts))
            continue
        by_month |= {parameter.path: parameter for parameter in estimates}
        tables += life_tables
        files += [name] if life_tables else []
    if not by_month and not problems and not any(table.lost.any() for table in tables):
        problem = "the file does not say how many customers leave"
        hint = (
            "provide one row per month, with the customers at its start and end and the accounts closed; or "
            "a cohort table; or one row per customer, with tenure_months and churned"
        )
        problems.append(Problem(_describe_source(given[0]), 0, 0, "", problem, "", hint))
    raise_if_problems(problems)
    base = str(Path(behaviour).resolve() if is_file_name(str(behaviour)) else behaviour)
    if not any(table.lost.any() for table in tables):
        return CustomerFit(tuple(by_month.values()), tuple(notes), None, base)
    fit = fit_retention(tables, TenureCurve.from_rules(load_behaviour(base).behaviour.leaving))
    survival = fit.compare_survival()
    by_tenure = {parameter.path: parameter for parameter in _describe_fit(fit, ", ".join(files))}
    notes += _assess_fit(fit, survival)
    # Monthly tables take precedence: they measure current churn, whereas cohorts only imply it.
    return CustomerFit(tuple((by_tenure | by_month).values()), tuple(notes), survival, base)


def _describe_source(source: Any) -> str:
    """Return a name for a data source to show in messages: its file path or its Python type."""
    return str(source) if isinstance(source, str | os.PathLike) else type(source).__name__


def _read_source(source: Any, name: str, notes: list[str]) -> tuple[list[FittedParameter], list[LifeTable]]:
    """Estimate customer behaviour parameters from one file or DataFrame.

    Both monthly tables and life tables are used.
    """
    estimates, tables, unrecognised = list[FittedParameter](), list[LifeTable](), []
    sheets = [
        sheet for sheet in _read_cells(source) if any(cell is not None for row in sheet for cell in row)
    ]
    for sheet in sheets:
        if (life_tables := read_life_tables(sheet, name, notes)) is not None:
            tables += [table for table in life_tables if table.lost.size]
        elif (header := _find_monthly_header(sheet)) is not None:
            estimates += _estimate_from_months(_read_monthly_table(sheet, header), name, notes)
        else:
            unrecognised.append(next(row for row in sheet if any(cell is not None for cell in row)))
    if unrecognised and len(unrecognised) == len(sheets):
        headings = ", ".join(str(cell or "").lower() for cell in unrecognised[0])
        hint = (
            "use headings such as month, customers_start and closed; for cohorts, use year (from 0) and one "
            "column per cohort; for one row per customer, use tenure_months and churned"
        )
        raise DataFileError("file", "a column with the month is required", headings, hint)
    return estimates, tables


def _read_cells(source: Any) -> list[Sheet]:
    """Return the sheets of a file, or a DataFrame as one sheet."""
    if hasattr(source, "columns"):
        table = to_polars(source).fill_nan(None)
        return [[list(table.columns), *([_to_cell(value) for value in row] for row in table.iter_rows())]]
    if not isinstance(source, str | os.PathLike):
        raise DataFileError("file", "a file or a DataFrame is required")
    if not Path(source).is_file():
        raise DataFileError("file", "there is no such file")
    return list(read_sheets(Path(source)).values())


def _to_cell(value: object) -> Cell:
    if isinstance(value, int | float | Decimal):
        return float(value)
    return value if value is None or isinstance(value, date) else str(value)


def _find_monthly_columns(header: Sequence[Cell]) -> dict[str, int]:
    """Identify the columns in a table of monthly customer figures from their headings.

    Return the column indices.
    """
    headings = [normalise_name(str(cell or "")) for cell in header]
    at: dict[str, int] = {}
    for name, words in get_known_names("customers").items():
        free = [number for number in range(len(headings)) if number not in at.values()]
        named = [number for number in free if any(word in headings[number] for word in words)]
        at |= {name: named[0]} if named else {}
    if "total" in at and not {"start", "end"} & at.keys():
        at["start"] = at["total"]
    return at


def _find_monthly_header(sheet: Sheet) -> int | None:
    """Return the index of the header row in a sheet of monthly customer figures, or None."""
    columns = [_find_monthly_columns(row) for row in sheet[:MAX_HEADER_ROWS]]
    heads = [at for at, names in enumerate(columns) if "month" in names]
    return max(heads, key=lambda at: len(columns[at]), default=None)


def _read_monthly_table(sheet: Sheet, header: int) -> pl.DataFrame:
    """Read a sheet of monthly customer figures into a table with standard column names.

    The columns are ``month``, ``segment`` and `_NUMERIC_COLUMNS`, with null for blanks. If the table gives a
    churn rate instead of the number of accounts closed, the rate is in ``churn``.
    """
    at, rows = _find_monthly_columns(sheet[header]), []
    month_at = infer_month_position(
        [row[at["month"]] for row in sheet[header + 1 :] if at["month"] < len(row)]
    )
    for number, row in enumerate(sheet[header + 1 :], start=header + 2):
        cells = {name: row[place] if place < len(row) else None for name, place in at.items()}
        month = parse_month(cells["month"], month_at)
        if all(cell is None for cell in row) or (
            month is None and str(cells["month"] or "").lower().startswith(_TOTAL_LABELS)
        ):
            continue
        if month is None:
            shown = lazy_format("nothing") if cells["month"] is None else preview_value(cells["month"])
            problem = lazy_format("row {}: a month is required", number)
            raise DataFileError("file", problem, shown, "for example 2027-01")
        counts = {name: parse_number(cells.get(name)) for name in _NUMERIC_COLUMNS}
        if wrong := [name for name, value in counts.items() if value is None]:
            raise DataFileError(
                "file", lazy_format("row {}: a number is required", number), preview_value(cells[wrong[0]])
            )
        rows.append((month, str(cells.get("segment") or ""), *counts.values()))
    schema = {"month": pl.Date, "segment": pl.String, **dict.fromkeys(_NUMERIC_COLUMNS, pl.Float64)}
    months = pl.DataFrame(rows, schema, orient="row").with_columns(pl.col(_NUMERIC_COLUMNS).fill_nan(None))
    lost = months["closed"].drop_nulls()
    is_share = "closed" in at and _RATE_HEADING.search(str(sheet[header][at["closed"]]))
    if not is_share and (lost % 1 == 0).all():
        return months.with_columns(churn=pl.lit(None, pl.Float64))
    share = pl.col("closed") / (100 if (lost > _MAX_MONTHLY_CHURN).any() else 1)
    return months.with_columns(
        churn=pl.when(pl.col("start").is_null()).then(share), closed=share * pl.col("start")
    )


def _estimate_from_months(months: pl.DataFrame, file: str, notes: list[str]) -> Iterator[FittedParameter]:
    """Yield the churn and survey estimates from a table of monthly customer figures.

    Any inconsistencies are appended to ``notes``. The table comes from `_read_monthly_table`.
    """
    months = months.sort(pl.int_range(pl.len()).min().over("segment"), "month", maintain_order=True)
    duplicates = months.filter(pl.struct("segment", "month").is_duplicated())
    if duplicates.height:
        hint = "write one row per month, or add a column with the segment"
        month, segment = duplicates.row(0)[:2]
        raise DataFileError("file", "the same month appears twice", f"{month:%Y-%m} {segment}".strip(), hint)
    counts = _reconcile_counts(months, notes)
    by_month = counts.group_by("month").agg(pl.col("start", "closed").sum()).sort("month")
    if by_month.height:
        yield _estimate_annual_churn(by_month, file)
    lost = pl.col("closed").sum() / pl.col("start").sum()
    segments = counts.filter(pl.col("segment") != "").group_by("segment", maintain_order=True).agg(lost)
    if segments.height > 1:
        sentence = gettext_noop(
            "Annual churn by segment: {}. A behaviour has one rate for all segments. To give each segment "
            "its own rate, set market.churn_per_year in the scenario."
        )
        rates = [f"{segment} {_annualise(share):.1%}" for segment, share in segments.iter_rows()]
        notes.append(lazy_format(sentence, ", ".join(rates)))
    yield from _estimate_monthly_means(months, file)


def _reconcile_counts(months: pl.DataFrame, notes: list[str]) -> pl.DataFrame:
    """Select the months for which a churn rate can be computed.

    This needs the initial number of customers and the number of accounts closed, either given or derived.
    """
    before = pl.col("month", "end").shift(1).over("segment").name.prefix("last_")
    follows = (pl.col("month") - pl.col("last_month")).dt.total_days() <= 31
    start = pl.coalesce("start", pl.when(follows).then("last_end"))
    counts = months.with_columns(before).with_columns(start=start)
    left = pl.col("start") + pl.col("opened") - pl.col("end")
    counts = counts.with_columns(
        closed=pl.coalesce("closed", left),
        differs=(left - pl.col("closed")).abs() > _BALANCE_TOLERANCE * pl.col("start"),
    ).drop_nulls("closed")
    is_known = (pl.col("start") > 0) & pl.col("closed").is_between(0, pl.col("start"))
    counts = counts.with_columns(
        known=is_known.fill_null(value=False), start=pl.col("start").fill_null(math.nan)
    )
    for row in counts.iter_rows(named=True):
        month, start, opened, closed = (row[name] for name in ("month", "start", "opened", "closed"))
        if row["differs"]:
            sentence = gettext_noop(
                "{}: {:.0f} customers plus {:.0f} accounts opened minus {:.0f} closed is {:.0f}, but the "
                "table has {:.0f} at the end of the month."
            )
            name = f"{month:%Y-%m} {row['segment']}".strip()
            notes.append(
                lazy_format(sentence, name, start, opened, closed, start + opened - closed, row["end"])
            )
        if not row["known"]:
            sentence = gettext_noop(
                "{:%Y-%m}: {:.0f} accounts were closed, but there were only {:.0f} customers, so the month "
                "was left out."
            )
            notes.append(lazy_format(sentence, month, closed, start))
    return counts.filter("known")


def _annualise(monthly: ShareT) -> ShareT:
    """Convert a constant monthly churn rate to an annual rate."""
    return 1 - (1 - monthly) ** MONTHS_PER_YEAR


def _estimate_annual_churn(by_month: pl.DataFrame, file: str) -> FittedParameter:
    """Estimate the annual churn rate from monthly counts of customers and closed accounts."""
    start, lost = (by_month[name].to_numpy() for name in ("start", "closed"))
    monthly = ratio_of_means(lost, start)
    # A few months can agree more closely than chance implies, so use the Poisson error as a minimum.
    poisson_half_width = _Z_95 * math.sqrt(max(float(lost.sum()), 1.0)) / float(start.sum())
    half = max(poisson_half_width, 0.0 if math.isnan(monthly.half_width) else monthly.half_width)
    share, low, high = (_annualise(min(max(monthly.mean + d, 0.0), 1.0)) for d in (0.0, -half, half))
    counted = lazy_format("{:.0f} accounts closed in {}", lost.sum(), _format_month_range(by_month["month"]))
    sentence = gettext_noop("Annual churn is {:.1%} (95% confidence interval {:.1%} to {:.1%}), based on {}.")
    return FittedParameter(
        "leaving.per_year",
        round(min(share, 0.9999), 4),
        f"{file}: {counted}, n = {start.sum():.0f} customer-months; "
        f"95% confidence interval {low:.4f} to {high:.4f}",
        lazy_format(sentence, share, low, high, counted),
    )


def _format_month_range(months: pl.Series) -> str:
    """Describe a series of months by giving the first month, the last month and the count."""
    if len(months) == 1:
        return f"{months[0]:%Y-%m}"
    return lazy_format("{} months, {:%Y-%m} to {:%Y-%m}", len(months), months[0], months[-1])


def _estimate_monthly_means(months: pl.DataFrame, file: str) -> Iterator[FittedParameter]:
    """Yield the averages of a bank's monthly churn and customer survey figures.

    The figures are annual churn, the share of satisfied customers and the Net Promoter Score.
    """
    meanings = {
        "churn": ("leaving.per_year", gettext_noop("Annual churn is {:.1%}")),
        "satisfied": ("survey.satisfied", gettext_noop("{:.1%} of customers say that they are satisfied")),
        "promoter_score": ("survey.promoter_score", gettext_noop("NPS is {:.0f}")),
    }
    size = pl.when(pl.col("start") > 0).then("start").otherwise(1.0)
    for name, (path, meaning) in meanings.items():
        mean_of_month = (pl.col(name) * size).sum() / size.sum()
        known = months.drop_nulls(name).group_by("month").agg(mean_of_month).sort("month")
        if known.is_empty():
            continue
        values = known[name].to_numpy()
        values = values / 100 if np.abs(values).max() > 1 else values
        lower_bound = -1.0 if name == "promoter_score" else 0.0
        if np.abs(values).max() > 1 or (name == "satisfied" and values.min() < 0):
            problem = lazy_format("{}: a share or a percentage is required", name)
            raise DataFileError("file", problem, f"{values.min():g}")
        mean, span = (
            estimate_mean(_annualise(values) if name == "churn" else values),
            _format_month_range(known["month"]),
        )
        sentence, interval = lazy_format(meaning, mean.mean * (100 if name == "promoter_score" else 1)), ""
        if not math.isnan(mean.low):
            low, high = max(mean.low, lower_bound), min(mean.high, 1.0)
            if name == "promoter_score":
                sentence = lazy_format(
                    "{} (95% confidence interval {:.0f} to {:.0f})", sentence, 100 * low, 100 * high
                )
            else:
                sentence = lazy_format("{} (95% confidence interval {:.1%} to {:.1%})", sentence, low, high)
            interval = f"; 95% confidence interval {low:.3f} to {high:.3f}"
        source = f"{file}: mean of {span}{interval}"
        yield FittedParameter(
            path, round(mean.mean, 3), source, lazy_format("{}, averaged over {}.", sentence, span)
        )


def _describe_fit(fit: RetentionFit, files: str) -> Iterator[FittedParameter]:
    """Yield the churn parameters estimated from customer life tables, with confidence intervals."""
    names = ", ".join(table.name for table in fit.tables)
    months = max(table.end.max() for table in fit.tables)
    source = f"{files}: {'' if names == files else f'cohorts {names}, '}{months:.0f} months"

    def describe_interval(bounds: tuple[float, float] | None, form: str = ".2f") -> str:
        if bounds is None:
            return lazy_format("no confidence interval, because the table has shares instead of counts")
        return lazy_format("95% confidence interval {} to {}", *(format(bound, form) for bound in bounds))

    curve, bounds = fit.curve, fit.compute_interval(lambda curve: curve.annual_churn)
    interval = describe_interval(bounds and (bounds[0], min(bounds[1], 1.0)), ".1%")
    sentence = gettext_noop(
        "Annual churn across all customers is {:.1%}, assuming that the same number joined in each of the "
        "last {} years ({})."
    )
    yield FittedParameter(
        "leaving.per_year",
        round(min(curve.annual_churn, 0.9999), 4),
        f"{source}; {interval}; assumption: the same number joined in each year",
        lazy_format(sentence, curve.annual_churn, LIFETIME_MONTHS // MONTHS_PER_YEAR, interval),
    )
    if fit.has_newcomer:
        interval = describe_interval(fit.compute_interval(lambda curve: curve.newcomer))
        sentence = gettext_noop(
            "A new customer is {:.2f} times as likely to switch banks as the same customer is later on ({})."
        )
        text = lazy_format(sentence, curve.newcomer, interval)
        yield FittedParameter("leaving.newcomer", round(curve.newcomer, 3), f"{source}; {interval}", text)
    if fit.has_spread:
        bounds, spread = fit.compute_interval(lambda curve: curve.variance), math.sqrt(curve.variance)
        interval = describe_interval(bounds and (math.sqrt(bounds[0]), math.sqrt(bounds[1])))
        sentence = gettext_noop(
            "The spread in customers' long-term tendency to churn is {:.2f}, where 0 means that all "
            "customers are alike ({})."
        )
        text = lazy_format(sentence, spread, interval)
        yield FittedParameter("leaving.spread", round(spread, 3), f"{source}; {interval}", text)


def _assess_fit(fit: RetentionFit, survival: pl.DataFrame) -> Iterator[str]:
    """Yield sentences on how well the fitted survival curve matches the observed survival."""
    by_gap = survival.with_columns(gap=(pl.col("observed") - pl.col("fitted")).abs()).sort("is_poor", "gap")
    worst = by_gap.row(-1, named=True)
    if worst["is_poor"]:
        sentence = gettext_noop(
            "The fit is poor: after {} months, {:.1%} of {} are still customers, but the fitted curve gives "
            "{:.1%}. If the cohorts differ, fit them one at a time. The model cannot represent churn that "
            "rises with tenure or that peaks when contracts end."
        )
        yield lazy_format(
            sentence, *(worst[name] for name in ("tenure_months", "observed", "cohort", "fitted"))
        )
    elif survival["tenure_months"].n_unique() > fit.parameters.size:
        yield lazy_format(
            "The fitted retention curve is within {:.1f} percentage points of the observed one.",
            100 * worst["gap"],
        )
    if not fit.has_spread:
        yield lazy_format(
            "The spread was not estimated, because that requires at least 3 periods covering both the first "
            "year and later years."
        )


_NEW_FILE_HEADER = f"""\
# Parameters fitted to your bank's own data. All others come from the preset; see `journeysim assumptions`.
behaviour: {CALIBRATED_PRESET_LABEL}
preset: {DEFAULT_PRESET}
"""


def write_behaviour(fit: CustomerFit, path: Path) -> LoadedBehaviour:
    """Write the estimated parameters of customer behaviour, such as churn, to a YAML file.

    The parameters are returned as loaded from that file. A new file takes all other parameters from the
    preset. An existing file keeps its other parameters.

    Raises
    ------
    InputError
        The existing file is not a behaviour, or its layout cannot be edited. The file is left unchanged.
    """
    text = load_behaviour_document(read_document(path), path).text if path.exists() else _NEW_FILE_HEADER
    try:
        for parameter in fit.found:
            text = _set_parameter(text, parameter)
        load_behaviour_document(parse_document(text, str(path)), path)
    except InputError as error:
        hint = "put each parameter on its own line, or choose another file"
        raise InputError.at(str(path), "the estimates cannot be added to this file", "", hint) from error
    write_atomically(path, text.encode())
    return load_behaviour_document(read_document(path), path)


def _set_parameter(text: str, parameter: FittedParameter) -> str:
    """Set one parameter in the YAML text of a customer behaviour file.

    The parameter's line is replaced, or a line is added to its section.
    """
    document, lines = parse_document(text, "behaviour"), text.splitlines()
    section, key = parameter.path.split(".")
    line = f"{f'  {key}: {parameter.value:g}':<33} # {parameter.source}"
    if (section, key) in document.marks:
        lines[document.where((section, key)).line - 1] = line
    elif (section,) in document.marks:
        lines.insert(document.where_key((section,)).line, line)
    else:
        lines += ["", f"{section}:", line]
    return "\n".join(lines) + "\n"


def customers_text(
    fit: CustomerFit, loaded: LoadedBehaviour, path: Path, language: Language | None = None
) -> str:
    """Describe for the user which customer behaviour parameters were estimated from their data.

    The text also names the file that was written and the remaining assumptions.
    """
    with use_language(language):
        listed = list_parameters(loaded.behaviour, find_parameter_sources(loaded))
        assumed = [parameter.path for parameter in listed if "assumption" in parameter.source]
        churn_assumed = [path.split(".")[1] for path in assumed if path.startswith("leaving.")]
        assumed_note = lazy_format("{} of its {} parameters are still assumptions", len(assumed), len(listed))
        assumed_note = (
            lazy_format("{}; the assumed churn parameters are: {}", assumed_note, ", ".join(churn_assumed))
            if churn_assumed
            else assumed_note
        )
        lines = [
            *(parameter.sentence for parameter in fit.found),
            *fit.notes,
            "",
            lazy_format("Wrote {}. To use it, add `behaviour: {}` to a scenario.", path, path.name),
            lazy_format("{}.", assumed_note),
            lazy_format("`journeysim assumptions {}` lists them all.", path),
        ]
        return "\n".join(translate_lazy(line) for line in lines)
