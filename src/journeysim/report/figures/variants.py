"""The figures that `VariantComparison.plot` draws."""

from __future__ import annotations

from math import ceil, nan

import numpy as np
from matplotlib.figure import Figure

from journeysim.answer.estimates.comparison import CUSTOMERS, DAYS_TO_RESOLUTION, choose_satisfaction_metric
from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.language import Language, _, use_language
from journeysim.report.caller_axes import AxesLike
from journeysim.report.figures.options import build_metric_label
from journeysim.report.figures.sweep import plot_sweep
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
from journeysim.statistics import to_interval_tuple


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
    options, metrics = others or [cards[0].baseline.name], _choose_main_metrics(cards[0])
    if cards[0].has_market:
        metrics += ["told_bad", *(["customers_by_word_of_mouth"] if others else []), CUSTOMERS]
    get_values = _get_difference if others else _get_level
    title = _("Difference from the baseline") if others else comparison.name
    styles = make_dot_styles(len(cards) + 1)[1:]  # the first stands for the baseline, which no variant is
    offsets = compute_dodge_offsets(len(cards), 0.7)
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


def _choose_main_metrics(card: Scorecard) -> list[str]:
    """Return those metrics of waits, satisfaction and retention for which some option has a value."""
    chain = [
        "wait_mean_min",
        DAYS_TO_RESOLUTION,
        choose_satisfaction_metric(card.options),
        "retained_fraction",
    ]
    minimum = {DAYS_TO_RESOLUTION: 1}  # a single visit has no wait of days
    return [
        metric
        for metric in chain
        if any(_get_level(card, each.name, metric)[0] >= minimum.get(metric, 0) for each in card.options)
    ]


def _get_level(card: Scorecard, name: str, metric: str) -> tuple[float, ...]:
    """Return an option's mean and confidence bounds in the plotted unit; NaN if unknown or still rising."""
    option = next(each for each in card.options if each.name == name)
    estimate = option.metrics.get(metric)
    if estimate is None or card.is_rising(option, MetricKey("all", "", metric)):
        return nan, nan, nan
    label = build_metric_label(metric)
    values = np.array([estimate.mean, estimate.low, estimate.high]) * label.factor
    return tuple(values.clip(0, 100 if label.unit == "%" else None))


def _get_difference(card: Scorecard, name: str, metric: str) -> tuple[float, ...]:
    """Return an option's difference from the baseline with its confidence bounds, in the plotted unit."""
    option = next(each for each in card.options if each.name == name)
    is_rising = any(card.is_rising(each, MetricKey("all", "", metric)) for each in (option, card.baseline))
    if is_rising or metric not in option.versus_baseline:
        return nan, nan, nan
    factor = build_metric_label(metric).factor
    return tuple(factor * value for value in to_interval_tuple(option.versus_baseline[metric].difference))
