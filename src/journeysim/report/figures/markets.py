"""Plots of a market: word of mouth, loyalty tiers, reasons for churn and switching between banks."""

from __future__ import annotations

from math import ceil

import numpy as np
import polars as pl
from matplotlib.figure import Figure

from journeysim.answer.metric_columns import format_part_name
from journeysim.answer.run_result import Run
from journeysim.answer.short.answer import rank_rows
from journeysim.language import Language, _, gettext_noop, use_language
from journeysim.market.projection.records import format_flow_name
from journeysim.report.caller_axes import AxesLike
from journeysim.report.figures.findings import state_stories
from journeysim.report.figures.monthly import Scale, find_subject, make_panel, plot_months, read_curves
from journeysim.report.run_inputs import NO_MARKET, admit_guesses, choose_language
from journeysim.report.sheet import (
    TEXT_COLOUR,
    WIDTH_IN,
    add_option_legend,
    compute_dodge_offsets,
    create_option_panels,
    create_panels,
    describe_bars,
    draw_heat_map,
    get_interval_bounds,
    label_rows,
    list_unique_names,
    make_dot_styles,
    open_figure,
    pair_intervals,
    select_estimates,
    wrap_label,
)
from journeysim.utils.quantities import format_axis_number, format_signed
from journeysim.utils.units import FloatArray


def told_by_month(
    summary: Run | pl.DataFrame,
    *,
    ax: AxesLike | None = None,
    title: str | None = None,
    language: Language | None = None,
) -> Figure:
    """Plot how many people hear good and bad word of mouth about our bank each month.

    Every what-if option is shown.

    Parameters
    ----------
    summary : a run with a market, or its `Run.summary`. The monthly ``told_good`` and ``told_bad`` are used.
    title : by default, the result for the option that the verdict names. A table gets a plain heading.
    language : language of the labels. The default is the language of the run's map.
    ax : axes to draw on: one per panel, or a single subplot to subdivide. By default, a new figure is
        created.

    Returns
    -------
    The figure, with one panel for good and one for bad stories, on the same scale from 0. The last month's
    value stands beside each line. The bands are as in `retention_curve`.

    Raises
    ------
    ValueError
        If the scenario has no market, so that the summary has no monthly metrics.
    """
    people = select_estimates(
        summary, "all", ("told_good", "told_bad"), monthly=True, missing_reason=NO_MARKET
    )
    with use_language(choose_language(summary, language)):
        labels = {"told_good": _("good stories"), "told_bad": _("bad stories")}
        panels = [
            make_panel(label, read_curves(summary, people.filter(metric=metric)), format_axis_number)
            for metric, label in labels.items()
        ]
        if title is None and isinstance(summary, Run):
            heading = state_stories(rank_rows(summary).card, find_subject(summary))
        else:
            heading = _("What people are told about the bank") if title is None else _(title)
        return plot_months(summary, panels, Scale(_("stories heard per month"), is_count=True), heading, ax)


def customers_by_rung(
    summary: Run | pl.DataFrame,
    *,
    ax: AxesLike | None = None,
    title: str = gettext_noop("Customers by loyalty tier"),
    language: Language | None = None,
) -> Figure:
    """Plot the number of customers in each loyalty tier by month, for each what-if option.

    The numbers are those at the end of each month.

    Parameters
    ----------
    summary : a run with a market, or its `Run.summary`. The monthly ``customers`` of each tier are used.
    language : language of the labels. The default is the language of the run's map.
    ax : axes to draw on: one per panel, or a single subplot to subdivide. By default, a new figure is
        created.

    Returns
    -------
    The figure, with one panel per tier in the order of the table, each with its own scale. The last
    month's value stands beside each line. The bands are as in `retention_curve`.

    Raises
    ------
    ValueError
        If the scenario has no market, so that the summary has no loyalty tiers.
    """
    language = choose_language(summary, language)
    customers = select_estimates(summary, "rung", ("customers",), monthly=True, missing_reason=NO_MARKET)
    tiers = list_unique_names(customers, "name")
    with use_language(language):
        curves = {format_part_name(tier): read_curves(summary, customers.filter(name=tier)) for tier in tiers}
        panels = [make_panel(name, each, format_axis_number) for name, each in curves.items()]
        return plot_months(summary, panels, Scale(_("customers"), is_shared=False), _(title), ax)


def churn_by_reason(
    summary: Run | pl.DataFrame,
    *,
    ax: AxesLike | None = None,
    title: str = gettext_noop("Customers lost, by reason"),
    language: Language | None = None,
) -> Figure:
    """Plot how many customers leave the bank for each reason, with one dot per what-if option.

    The numbers cover the whole simulated period.

    Parameters
    ----------
    summary : a run with a market, or its `Run.summary`. The metric ``lost`` of each reason is used.
    language : language of the labels. The default is the language of the run's map.
    ax : axes to draw on. By default, a new figure is created.

    Returns
    -------
    The figure, with one row for each reason that occurred, sorted by the first option's losses with the
    largest at the top. Lines are 95% confidence intervals: of the difference from the baseline if a run has
    options, and otherwise of the mean. One replication has none.

    Raises
    ------
    ValueError
        If the scenario has no market, so that the summary has no reasons for churn.
    """
    language = choose_language(summary, language)
    lost = pair_intervals(summary, select_estimates(summary, "reason", ("lost",), missing_reason=NO_MARKET))
    nonzero = lost.filter(pl.col("mean").max().over("name") > 0)
    lost = lost if nonzero.is_empty() else nonzero
    options = list_unique_names(lost)
    first_option_rows = lost.filter(pl.col("option") == options[0]).sort(
        "mean", descending=True, maintain_order=True
    )
    reasons = [str(name) for name in dict.fromkeys([*first_option_rows["name"], *lost["name"]])]
    styles = make_dot_styles(len(options))
    with (
        use_language(language),
        open_figure(_(title), 0.8 + len(reasons) * max(0.32, 0.14 * len(options)), ax) as figure,
    ):
        (axes,) = create_panels(figure, 1)
        for option, style, offset in zip(
            options, styles, compute_dodge_offsets(len(options), 0.75), strict=True
        ):
            option_rows = lost.filter(pl.col("option") == option)
            place = np.array([reasons.index(name) for name in option_rows["name"]]) + offset
            low, high = get_interval_bounds(option_rows)
            axes.hlines(place, low, high, color=style["color"], linewidth=1.6)
            axes.plot(option_rows["mean"].to_numpy(), place, markersize=5.5, **style)
        label_rows(axes, [wrap_label(format_part_name(name), 26) for name in reasons])
        axes.set(xlim=(0, None), xlabel=_("customers lost over the horizon"))
        for between in range(1, len(reasons)):
            axes.axhline(between - 0.5, color="#EEEEEE", linewidth=0.8, zorder=0)
        add_option_legend(figure, options, styles, describe_bars(summary, lost))
    return figure


@admit_guesses
def bank_flows(
    summary: Run | pl.DataFrame,
    *,
    ax: AxesLike | None = None,
    title: str = "Switching between banks over the horizon",
) -> Figure:
    """Plot a matrix of how many people switched between banks, for each what-if option.

    The numbers cover the whole simulated period.

    Parameters
    ----------
    summary : a run with a market, or its `Run.summary`. The metric ``went`` of each flow and the metrics
        ``gained`` and ``lost`` of each bank are used.
    ax : axes to draw on: one per panel, or a single subplot to subdivide. By default, a new figure is
        created.

    Returns
    -------
    The figure. Each cell shows the mean number of people who moved from the row's bank to the column's bank,
    including newcomers who replace people who died or moved away. The last column shows each bank's net gain
    and sums to 0.

    Raises
    ------
    ValueError
        If there are no flows, because the scenario has no market or the run predates the recording of flows.
    """
    flows = select_estimates(
        summary,
        "flow",
        ("went",),
        missing_reason="the scenario has no market, or the run is from an older version",
    )
    moves = select_estimates(summary, "bank", ("gained", "lost"), missing_reason="the scenario has no market")
    options = list_unique_names(flows)
    banks = list_unique_names(moves, "name")
    matrices = [_build_flow_matrix(flows.filter(pl.col("option") == option), banks) for option in options]
    nets = [_compute_net_gains(moves.filter(pl.col("option") == option), banks) for option in options]
    most = max(float(np.nanmax(matrix, initial=0.0)) for matrix in matrices) or 1.0
    columns = 2 if len(banks) <= 4 and len(options) > 1 else 1
    width = max(4, int(WIDTH_IN * 14 / columns / (len(banks) + 3)))
    names = [wrap_label(name, 16, lines=1) for name in banks]
    heads = [*(wrap_label(name, width) for name in banks), "net"]
    with open_figure(title, ceil(len(options) / columns) * (0.9 + 0.3 * len(banks)) + 0.4, ax) as figure:
        grid = create_option_panels(figure, options, columns, share=False)
        for matrix, net, axes in zip(matrices, nets, grid, strict=True):
            shown = np.column_stack([matrix, np.full(len(banks), np.nan)])
            draw_heat_map(axes, shown, names, heads, vmax=most, number_format="{:,.0f}")
            for row, gain in enumerate(np.round(net)):
                text = format_signed(gain)
                axes.text(
                    len(banks),
                    row,
                    text,
                    ha="center",
                    va="center",
                    fontsize=8,
                    weight="bold",
                    color=TEXT_COLOUR,
                )
            axes.axvline(len(banks) - 0.5, color=TEXT_COLOUR, linewidth=1.2)
            axes.tick_params(labelsize=8)
            axes.set(xlabel="to, and net gain", ylabel="from")
    return figure


def _build_flow_matrix(flows: pl.DataFrame, banks: list[str]) -> FloatArray:
    """Return a matrix of the number of people who switch from each bank to each other bank.

    People move from the row's bank to the column's bank. The diagonal is NaN.
    """
    flow_by_name = dict(zip(flows["name"], flows["mean"], strict=True))
    return np.array(
        [[flow_by_name.get(format_flow_name(source, target), np.nan) for target in banks] for source in banks]
    )


def _compute_net_gains(moves: pl.DataFrame, banks: list[str]) -> FloatArray:
    """Return the customers gained minus the customers lost for each bank."""
    means = {(name, metric): mean for name, metric, mean in moves.select("name", "metric", "mean").rows()}
    return np.array(
        [means.get((bank, "gained"), np.nan) - means.get((bank, "lost"), np.nan) for bank in banks]
    )
