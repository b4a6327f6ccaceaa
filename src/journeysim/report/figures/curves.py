"""Plots of reputation and customer retention by month, drawn from a market's saved metrics."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from math import ceil

import polars as pl
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.ticker import MaxNLocator

from journeysim.answer.derived import estimate_retention
from journeysim.answer.run_result import Run
from journeysim.errors import suggest_name
from journeysim.language import Language, _, gettext_noop, translate_name, use_language
from journeysim.report.caller_axes import AxesLike
from journeysim.report.run_inputs import choose_language
from journeysim.report.sheet import (
    TEXT_COLOUR,
    WIDTH_IN,
    add_option_legend,
    create_panels,
    draw_lines_with_bands,
    get_interval_bounds,
    list_unique_names,
    make_line_styles,
    open_figure,
    require_table,
    select_estimates,
    wrap_label,
)
from journeysim.utils.units import FloatArray

Curves = Mapping[str, Sequence[FloatArray]]
"""Months, means, and lower and upper confidence bounds, keyed by the name of each line."""

_NO_MARKET = "the scenario has no market"


def reputation_by_month(
    run: Run | pl.DataFrame,
    *,
    ax: AxesLike | None = None,
    title: str = gettext_noop("Reputation of our bank"),
    language: Language | None = None,
) -> Figure:
    """Plot our bank's reputation at the end of each month, with one line per what-if option.

    Reputation runs from -1 to 1. It is the mean of what everybody in the market has heard about the bank.

    Parameters
    ----------
    run : a run with a market, or its `Run.summary`. Pass `Run.differences` to plot the paired differences
        from the baseline, whose confidence intervals are much narrower.
    ax : axes to draw on. By default, a new figure is created.
    language : language of the labels. The default is the language of the run's map.

    Returns
    -------
    The figure. Bands are 95% confidence intervals of the mean (omitted for a single replication).

    Raises
    ------
    ValueError
        If the run has no market.
    """
    table = require_table(run, "summary", ["option"])
    is_difference = "difference" in table.columns
    curves = select_curves(table, "heard_mean")
    with (
        use_language(choose_language(run, language)),
        _open_curve_axes(ax, _(title), list(curves)) as (figure, axes),
    ):
        draw_curves(axes, curves)
        if is_difference:
            axes.axhline(0, color=TEXT_COLOUR, linewidth=0.8)
        axes.set_ylabel(_("difference from the baseline") if is_difference else _("reputation, −1 to 1"))
    return figure


def retention_curve(
    run: Run | pl.DataFrame,
    *,
    segment: str | None = None,
    ax: AxesLike | None = None,
    title: str = gettext_noop("Retention of the initial customers"),
    language: Language | None = None,
) -> Figure:
    """Plot the share of initial customers retained after each month, by what-if option and segment.

    Parameters
    ----------
    run : a run with a market, or its `Run.metrics`.
    segment : plot only this segment.
    ax : axes to draw on. By default, a new figure is created.
    language : language of the labels. The default is the language of the run's map.

    Returns
    -------
    The figure. With several options, each option is a line, and there is one panel for all customers and one
    per
    segment (or just one panel, given a single ``ax`` or a ``segment``). With one option, each segment is a
    line.
    Every curve ends at ``retained_fraction``. Bands are 95% confidence intervals of the mean (omitted for a
    single replication).

    Raises
    ------
    ValueError
        If the run has no market or no such segment.
    """
    columns = ["name", "option", "replication", "scope", "metric", "month", "value"]
    curves = estimate_retention(require_table(run, "metrics", columns))
    if not curves:
        raise ValueError(f"metrics: retained by month is required, none found: {_NO_MARKET}")
    segments = [name for name in curves if name]
    if segment is not None and segment not in segments:
        raise ValueError(
            f"segment: no segment has this name, found {segment}, hint: {suggest_name(segment, segments)}"
        )
    with use_language(choose_language(run, language)):
        shown = [segment] if segment else list(curves)[: 1 if len(segments) == 1 else None]
        groups = {name or _("all customers"): curves[name] for name in shown}
        first = next(iter(groups.values()))
        if len(first) > 1 and len(groups) > 1 and not isinstance(ax, Axes):
            return _draw_retention_panels(groups, _(title), ax)
        lines = (
            first if len(first) > 1 else {name: next(iter(each.values())) for name, each in groups.items()}
        )
        with _open_curve_axes(
            ax, f"{_(title)} ({translate_name(segment)})" if segment else _(title), list(lines)
        ) as (
            figure,
            axes,
        ):
            _draw_retention(axes, lines)
            axes.set_ylabel(_("customers retained"))
    return figure


def select_curves(table: pl.DataFrame, metric: str) -> Curves:
    """Return the month-by-month values of a metric for each what-if option.

    ``table`` is `Run.summary` or `Run.differences`.
    """
    table = table.rename({"difference": "mean"}, strict=False)
    rows = select_estimates(table, "all", [metric], monthly=True, missing_reason=_NO_MARKET)
    by_option = {option: rows.filter(option=option).sort("month") for option in list_unique_names(rows)}
    return {
        option: (months["month"].to_numpy(), months["mean"].to_numpy(), *get_interval_bounds(months))
        for option, months in by_option.items()
    }


def draw_curves(axes: Axes, curves: Curves) -> None:
    """Draw monthly curves with their confidence bands."""
    draw_lines_with_bands(axes, curves)
    axes.xaxis.set_major_locator(MaxNLocator(nbins=6, integer=True, min_n_ticks=1, steps=[1, 2, 3, 6, 10]))
    axes.set_xlabel(_("month"))


def format_percent(share: float, _position: float) -> str:
    """Format a fraction as a percentage tick label, with decimals only where needed."""
    return f"{round(100 * share, 4):g}%"


def _draw_retention(axes: Axes, curves: Curves) -> None:
    draw_curves(axes, curves)
    axes.yaxis.set_major_locator(MaxNLocator(nbins=6, steps=[1, 2, 5, 10]))
    axes.yaxis.set_major_formatter(format_percent)
    axes.margins(x=0.01)


def _draw_retention_panels(groups: Mapping[str, Curves], title: str, ax: AxesLike | None) -> Figure:
    """Draw one panel of retention curves per customer group, all on the same scale."""
    columns = 2 if len(groups) == 4 else min(len(groups), 3)
    with open_figure(title, 2.1 * ceil(len(groups) / columns) + 0.7, ax) as figure:
        grid = create_panels(figure, len(groups), columns)
        for axes, (name, curves) in zip(grid, groups.items(), strict=True):
            _draw_retention(axes, curves)
            axes.set_title(wrap_label(name, int(WIDTH_IN * 12 / columns) - 5))
        for axes in grid[:-columns]:
            axes.set_xlabel("")
        for axes in grid[::columns]:
            axes.set_ylabel(_("customers retained"))
        options = list(next(iter(groups.values())))
        add_option_legend(figure, options, make_line_styles(len(options)), linewidth=1.8)
    return figure


@contextmanager
def _open_curve_axes(ax: AxesLike | None, title: str, names: Sequence[str]) -> Iterator[tuple[Figure, Axes]]:
    """Yield a figure and its single panel, then add a legend for the named lines."""
    with open_figure(title, 3.2, ax) as figure:
        (axes,) = create_panels(figure, 1)
        yield figure, axes
        add_option_legend(figure, names, make_line_styles(len(names)), linewidth=1.8)
