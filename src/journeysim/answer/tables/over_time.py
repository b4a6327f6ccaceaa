"""Tables with a column for each option: retention by month, and waits by time of day."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import date

import polars as pl

from journeysim.answer.derived import estimate_retention
from journeysim.answer.estimates.compared_run import ComparedRun
from journeysim.answer.estimates.comparison import SERVICE_LEVEL
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.estimates.yearly.calendar_parts import MonthDates
from journeysim.answer.metric_columns import build_column, format_estimate_cells
from journeysim.language import _, translate_name
from journeysim.utils.quantities import format_duration
from journeysim.utils.text_tables import DataTable, wrap_heading

_HEADING_WIDTH = 18
_RETENTION_SCHEMA = pl.Schema({"option": str, "month": int, "mean": float, "low": float, "high": float})


def compute_month_dates(run: ComparedRun, month: int) -> MonthDates:
    """Return the first and last day of a market's month."""
    market = run.scenario.baseline_option.market
    assert market is not None
    return MonthDates.of_market(market, month)


def add_dates_to_table(run: ComparedRun, table: DataTable, months: Iterable[int]) -> DataTable:
    """Return a table that has a row for each of the months with their dates as its second column."""
    dates = (compute_month_dates(run, month).describe() for month in months)
    rows = zip((table.head, *table.rows), (_("calendar dates"), *dates), strict=True)
    head, *body = ((row[0], text, *row[1:]) for row, text in rows)
    return replace(table, head=head, rows=tuple(body))


def add_dates_to_frame(run: ComparedRun, frame: pl.DataFrame) -> pl.DataFrame:
    """Append the ``first_day`` and ``last_day`` of each row's month, which are null for month 0."""
    rows = [(month, *compute_month_dates(run, month)) for month in frame["month"].unique() if month > 0]
    schema = pl.Schema({"month": int, "first_day": date, "last_day": date})
    return frame.join(pl.DataFrame(rows, schema, orient="row"), "month", "left", maintain_order="left")


def select_retention(run: ComparedRun) -> pl.DataFrame:
    """Return the share of the initial customers who remain, with a row for each option and month."""
    curves = estimate_retention(run.metrics).get("", {})
    rows = [
        (option, int(month), *map(float, shares))
        for option, curve in curves.items()
        for month, *shares in zip(*curve, strict=True)
    ]
    return add_dates_to_frame(run, pl.DataFrame(rows, _RETENTION_SCHEMA, orient="row"))


def build_retention_tables(run: ComparedRun) -> list[DataTable]:
    """Build the table of retention by month and option."""
    curves = estimate_retention(run.metrics).get("", {})
    if run.baseline.name not in curves:
        return []
    months = list(map(int, curves[run.baseline.name].months[1:]))
    names = [_("month {n}").format(n=month) for month in months]
    columns = {option: [f"{share:.1%}" for share in curve.mean[1:]] for option, curve in curves.items()}
    table = _tabulate(_("Retention: the share of the initial customers who remain"), names, columns)
    return [add_dates_to_table(run, table, months)]


def build_hours_tables(run: ComparedRun) -> list[DataTable]:
    """Build the tables of the mean wait and of the service level, by half hour of arrival and option."""
    by_option = {option.name: option.by("half_hour") for option in run.options}
    times = sorted({time for half_hours in by_option.values() for time in half_hours})
    target, tables = format_duration(run.scenario.target_wait_min), []
    for metric, caption in (
        (MEAN_WAIT, _("Mean wait by time of arrival, min")),
        (SERVICE_LEVEL, _("Served within {target} by time of arrival, %").format(target=target)),
    ):
        estimates = {
            name: [each.get(time, {}).get(metric) for time in times] for name, each in by_option.items()
        }
        if any(each and each.n for column in estimates.values() for each in column):
            column = build_column(metric, decimals=2 if metric == MEAN_WAIT else 1)
            cells = {name: list(format_estimate_cells(column, each)) for name, each in estimates.items()}
            tables.append(_tabulate(caption, times, cells))
    return tables


def _tabulate(caption: str, names: Sequence[str], columns: dict[str, list[str]]) -> DataTable:
    head = ("", *(wrap_heading(translate_name(option), _HEADING_WIDTH) for option in columns))
    return DataTable(caption, head, tuple(zip(names, *columns.values(), strict=True)))
