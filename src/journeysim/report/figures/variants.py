"""The figures that `VariantComparison.plot` draws."""

from __future__ import annotations

from math import ceil

import numpy as np
from matplotlib.figure import Figure

from journeysim.answer import CUSTOMERS, Scorecard, VariantComparison
from journeysim.language import Language, _, use_language
from journeysim.report.caller_axes import AxesLike
from journeysim.report.figures.options import build_metric_label
from journeysim.report.figures.sweep import choose_main_metrics, get_difference, get_level, plot_sweep
from journeysim.report.sheet import (
    TEXT_COLOUR,
    add_option_legend,
    compute_dodge_offsets,
    create_panels,
    label_rows,
    make_dot_styles,
    open_figure,
    wrap_label,
)


def plot_comparison(
    comparison: VariantComparison, kind: str, ax: AxesLike | None, language: Language | None
) -> Figure:
    """Plot the variants side by side; see `VariantComparison.plot`."""
    if kind == "sweep":
        return plot_sweep(comparison, ax, language)
    if kind != "overview":
        raise ValueError(
            f"kind: overview or sweep is required, found {kind!r}; comparison[name].plot has more"
        )
    with use_language(comparison.scenario.spoken(language)):
        return _plot_overview(comparison, ax)


def _plot_overview(comparison: VariantComparison, ax: AxesLike | None) -> Figure:
    """Plot each option's differences from its variant's baseline, or the levels of a single option."""
    cards = [Scorecard(run) for run in comparison.runs.values()]
    others = [option.name for option in cards[0].others]
    options, metrics = others or [cards[0].baseline.name], choose_main_metrics(cards[0])
    if cards[0].has_market:
        metrics += ["told_bad", *(["customers_by_word_of_mouth"] if others else []), CUSTOMERS]
    get_values = get_difference if others else get_level
    title = _("Difference from the baseline") if others else comparison.name
    styles, offsets = make_dot_styles(len(cards)), compute_dodge_offsets(len(cards), 0.7)
    panel_height_in = 0.8 + len(options) * (0.2 + 0.12 * len(cards))
    with open_figure(title, ceil(len(metrics) / 3) * panel_height_in + 0.4, ax) as figure:
        for metric, axes in zip(metrics, create_panels(figure, len(metrics), 3, share_x=False), strict=True):
            for card, style, offset in zip(cards, styles, offsets, strict=True):
                mean, low, high = np.array([get_values(card, name, metric) for name in options]).T
                places = np.arange(len(options)) + offset
                axes.plot(mean, places, markersize=5, **style)
                axes.hlines(places, low, high, color=style["color"])
            if others:
                axes.axvline(0, color=TEXT_COLOUR, linewidth=0.8)
            label = build_metric_label(metric)
            axes.set_xlabel(
                wrap_label(label.format_for_difference() if others else label.format_for_value(), 26, 3)
            )
            axes.locator_params(axis="x", nbins=3)
            label_rows(axes, [wrap_label(name, 26) for name in options])
        add_option_legend(figure, [*comparison], styles)
    return figure
