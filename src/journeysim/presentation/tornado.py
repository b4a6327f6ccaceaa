"""The chart of a sensitivity analysis."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import polars as pl

from journeysim.language import translate_lazy
from journeysim.presentation.searches import format_sensitivity_question
from journeysim.report import tornado
from journeysim.search import Sensitivity

if TYPE_CHECKING:
    from matplotlib.figure import Figure


def plot_sensitivity(result: Sensitivity, ax: Any = None) -> Figure:
    """Draw the tornado chart of a sensitivity analysis."""
    is_significant = (pl.col("low") > 0) | (pl.col("high") < 0)
    # Plot only the parameters with a significant effect, or all parameters if none is significant.
    significant = result.table.filter(is_significant.any().over("parameter"))
    table = significant if significant.height else result.table
    texts = {end.text: translate_lazy(end.text) for swing in result.swings for end in swing.ends}
    table = table.with_columns(pl.col("value").replace(texts))
    currency = result.scenario.baseline_option.journey.currency
    return tornado(table, result.metric, ax=ax, currency=currency, title=format_sensitivity_question(result))
