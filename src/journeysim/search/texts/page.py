"""The layout that the texts of ``optimise``, ``best`` and ``sensitivity`` share."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from journeysim.answer.metric_columns import MetricColumn, build_column, choose_decimals
from journeysim.answer.remarks import format_simulated_time
from journeysim.catalogue.metric_table import METRICS
from journeysim.language import (
    _,
    translate_name,
    translate_plural,
)
from journeysim.language.illustration import mark_illustration
from journeysim.scenario.scenario import Scenario
from journeysim.utils.quantities import choose_money_unit
from journeysim.utils.text_tables import DEFAULT_WIDTH, DataTable, format_labelled, wrap_text

MAX_ROWS = 10
"""The maximum number of rows in the table below an answer. ``--details`` prints all rows."""


def format_page(
    scenario: str,
    question: str,
    answer: str,
    table: DataTable,
    omitted: int,
    notes: Mapping[str, Sequence[str]],
    second_table: list[str] | None = None,
) -> str:
    """Lay out the question, conclusion, table and notes of an analysis for the terminal.

    The style is that of the ``run`` command's output.

    Parameters
    ----------
    omitted : the number of rows that were left out of the table.
    notes : the texts printed below the table, by label.
    second_table : the lines of an optional second table.
    """
    more = [_("and {n} more").format(n=omitted)] if omitted > 0 else []
    below = []
    for label, texts in notes.items():
        width = sys.maxsize if label == _("Next steps") else DEFAULT_WIDTH  # a command must stay pastable
        below += format_labelled(label, texts, width=width)
    above = [translate_name(scenario), *wrap_text(question, "")]
    parts = [
        above,
        format_labelled(_("Answer"), [mark_illustration(answer)]),
        [*table.format_lines(), *more] if table.rows else [],
    ]
    parts += [second_table or [], below]
    return "\n\n".join("\n".join(part) for part in parts if part)


def describe_saved_folders(folders: Iterable[Path | None]) -> list[str]:
    """Return a ``run saved in ...`` message for each folder of simulation results."""
    return [_("run saved in {folder}").format(folder=folder) for folder in folders if folder is not None]


def format_run_count(scenario: Scenario) -> str:
    """Return the number and the length of a scenario's simulations, in words."""
    count = scenario.replications
    return translate_plural(
        "{runs} simulation of {span}", "{runs} simulations of {span}", max(count, 2)
    ).format(runs=count, span=format_simulated_time(scenario))


def metric_column(metric: str) -> MetricColumn:
    """Return the format in which a table displays a metric, such as a percentage for a share."""
    return build_column(metric, heading=metric, decimals=2)


def build_metric_column(
    metric: str, scenario: Scenario, values: Iterable[float], half_widths: Iterable[float]
) -> MetricColumn:
    """Return the display format of a metric's table column, with the unit as its heading.

    Shares are shown as percentages, and money in a unit that suits its magnitude.

    Parameters
    ----------
    values, half_widths : the values to display and the half-widths of their confidence intervals.
    """
    column = metric_column(metric)
    unit = "%" if METRICS[metric].unit == "share" else ""
    if metric.endswith("_min"):
        unit = _("min")
    if METRICS[metric].is_money:
        currency = scenario.baseline_option.journey.currency
        factor, unit = choose_money_unit(max(map(abs, values), default=0.0), currency)
        column = replace(column, factor=factor)
    return replace(
        column, heading=unit, decimals=choose_decimals([half * column.factor for half in half_widths])
    )
