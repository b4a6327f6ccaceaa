"""Tables with a column for each option: retention by month, and waits by time of day."""

from __future__ import annotations

from collections.abc import Sequence

import polars as pl

from journeysim.answer.derived import estimate_retention
from journeysim.answer.estimates.compared_run import ComparedRun
from journeysim.answer.estimates.comparison import SERVICE_LEVEL
from journeysim.answer.estimates.effects import MEAN_WAIT
from journeysim.answer.metric_columns import build_column, format_estimate_cells
from journeysim.language import _, translate_name
from journeysim.utils.text_tables import DataTable, wrap_heading
from journeysim.utils.units import format_duration

_HEADING_WIDTH = 18
_RETENTION_SCHEMA = pl.Schema({"option": str, "month": int, "mean": float, "low": float, "high": float})


def select_retention(run: ComparedRun) -> pl.DataFrame:
    """Return the share of the initial customers who remain, with a row for each option and month."""
    curves = estimate_retention(run.metrics).get("", {})
    rows = [
        (option, int(month), *map(float, shares))
        for option, curve in curves.items()
        for month, *shares in zip(*curve, strict=True)
    ]
    return pl.DataFrame(rows, _RETENTION_SCHEMA, orient="row")


def build_retention_tables(run: ComparedRun) -> list[DataTable]:
    """Build the table of retention by month and option."""
    curves = estimate_retention(run.metrics).get("", {})
    if run.baseline.name not in curves:
        return []
    months = [_("month {n}").format(n=int(month)) for month in curves[run.baseline.name].months[1:]]
    columns = {option: [f"{share:.1%}" for share in curve.mean[1:]] for option, curve in curves.items()}
    return [_tabulate(_("Retention: the share of the initial customers who remain"), months, columns)]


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
            column = build_column(metric, decimals=1 + (metric == MEAN_WAIT))
            cells = {name: [*format_estimate_cells(column, each)] for name, each in estimates.items()}
            tables.append(_tabulate(caption, times, cells))
    return tables


def _tabulate(caption: str, names: Sequence[str], columns: dict[str, list[str]]) -> DataTable:
    head = ("", *(wrap_heading(translate_name(option), _HEADING_WIDTH) for option in columns))
    return DataTable(caption, head, tuple(zip(names, *columns.values(), strict=True)))
