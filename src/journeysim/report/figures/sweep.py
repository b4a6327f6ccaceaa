"""The plot of waits, satisfaction and retention against the value that a sweep varies."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from math import ceil, nan
from typing import Any, NamedTuple

import numpy as np
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.lines import Line2D

from journeysim.answer import (
    DAYS_TO_RESOLUTION,
    MetricKey,
    Run,
    Scorecard,
    VariantComparison,
    choose_satisfaction_metric,
)
from journeysim.errors import format_inline_value
from journeysim.journey import split_path
from journeysim.journey.yaml.scalars import is_duration, parse_duration
from journeysim.language import Language, _, translate_name, use_language
from journeysim.report.caller_axes import AxesLike
from journeysim.report.figures.options import build_metric_label
from journeysim.report.sheet import (
    TEXT_COLOUR,
    add_legend_below,
    create_panels,
    make_line_styles,
    open_figure,
    set_number_formatter,
    wrap_label,
)
from journeysim.scenario import Scenario, list_grid_points, list_swept_paths
from journeysim.statistics import to_interval_tuple

_AMOUNT = re.compile(r"([+-]?\d+(?:\.\d+)?) ?([^\d,]*)")
_MAX_TICKS = 6
_BASELINE_STYLE: Mapping[str, Any] = {"color": TEXT_COLOUR, "linestyle": ":", "linewidth": 1}
_BAR_STYLE = {
    "color": TEXT_COLOUR,
    "alpha": 0.4,
    "linestyle": "none",
    "marker": "|",
    "markersize": 12,
    "markeredgewidth": 1.5,
}


class _Line(NamedTuple):
    """The points of a sweep that differ only in the plotted key."""

    card: Scorecard
    options: dict[str, str]  # the options' names, by their value as text


class _Scale(NamedTuple):
    """The horizontal axis of a sweep."""

    places: dict[str, float]  # by value as text
    unit: str | None  # None if the values are not amounts


def plot_sweep(
    result: Run | VariantComparison, ax: AxesLike | None = None, language: Language | None = None
) -> Figure:
    """Plot the main results against the first swept key, with a line for each variant or further value.

    Bars are 95% confidence intervals of the difference from the baseline, because the uncertainty that all
    points share would hide the slope. A `ValueError` is raised if no key is swept.
    """
    scenario, runs = result.scenario, {"": result} if isinstance(result, Run) else result.runs
    points = _find_points(scenario)
    path, *other_paths = list_swept_paths(points)
    with use_language(scenario.spoken(language)):
        lines: dict[str, _Line] = {}
        for variant, run in runs.items():
            card = Scorecard(run)
            for option, values in points.items():
                others = [_("{}: {}").format(_name_key(each), _to_text(values[each])) for each in other_paths]
                name = _("; ").join(filter(None, (translate_name(variant), *others)))
                lines.setdefault(name, _Line(card, {})).options[_to_text(values[path])] = option
        scale = _choose_scale([*dict.fromkeys(_to_text(values[path]) for values in points.values())])
        metrics = choose_main_metrics(card)
        columns = 2 if len(metrics) == 4 else 3
        title = _("Results by {key}").format(key=_name_key(path))
        with open_figure(title, 2.5 * ceil(len(metrics) / columns) + 0.4, ax) as figure:
            panels = create_panels(figure, len(metrics), columns, share_y=False, share_x=False)
            for metric, axes in zip(metrics, panels, strict=True):
                _draw_panel(axes, metric, [*lines.values()], scale)
                _label_values(axes, _name_key(path).rpartition(" › ")[2], scale)
                if isinstance(result, Run):  # each variant has a baseline of its own
                    axes.axhline(get_level(card, scenario.baseline, metric)[0], **_BASELINE_STYLE)
            legend: dict[str, Mapping[str, Any]] = dict(zip(lines, make_line_styles(len(lines)), strict=True))
            legend |= {scenario.baseline: _BASELINE_STYLE} if isinstance(result, Run) else {}
            legend.pop("", None)
            legend[_("95% interval of the difference")] = _BAR_STYLE
            add_legend_below(figure, [Line2D([], [], **style) for style in legend.values()], [*legend])
    return figure


def choose_main_metrics(card: Scorecard) -> list[str]:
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
        if any(get_level(card, each.name, metric)[0] >= minimum.get(metric, 0) for each in card.options)
    ]


def get_level(card: Scorecard, name: str, metric: str) -> tuple[float, ...]:
    """Return an option's mean and confidence bounds in the plotted unit; NaN if unknown or still rising."""
    option = next(each for each in card.options if each.name == name)
    estimate = option.metrics.get(metric)
    if estimate is None or card.is_rising(option, MetricKey("all", "", metric)):
        return nan, nan, nan
    label = build_metric_label(metric)
    values = np.array([estimate.mean, estimate.low, estimate.high]) * label.factor
    return tuple(values.clip(0, 100 if label.unit == "%" else None))


def get_difference(card: Scorecard, name: str, metric: str) -> tuple[float, ...]:
    """Return an option's difference from the baseline with its confidence bounds, in the plotted unit."""
    option = next(each for each in card.options if each.name == name)
    is_rising = any(card.is_rising(each, MetricKey("all", "", metric)) for each in (option, card.baseline))
    if is_rising or metric not in option.versus_baseline:
        return nan, nan, nan
    factor = build_metric_label(metric).factor
    return tuple(factor * value for value in to_interval_tuple(option.versus_baseline[metric].difference))


def _find_points(scenario: Scenario) -> dict[str, Mapping[str, Any]]:
    """Return the values of a grid's options or, without a grid, of options that all set the same keys."""
    written = {name: entry["set"] for name, entry in scenario.settings["options"].items() if "set" in entry}
    points = list_grid_points(scenario.settings) or written
    if len({frozenset(values) for values in points.values()}) != 1 or not list_swept_paths(points):
        raise ValueError(
            'run: a sweep of at least two values is required, such as grid={"staff.tellers.count": [3, 4, 5]}'
        )
    return points


def _to_text(value: Any) -> str:
    if isinstance(value, float):
        return np.format_float_positional(value, 12, trim="-")
    return value if isinstance(value, str) else format_inline_value(value)


def _name_key(path: str) -> str:
    """Return a path for readers, such as "number of tellers" or "counter › service time"."""
    parts = split_path(path)
    if parts[::2] == ["staff", "count"] and len(parts) == 3:
        return _("number of {group}").format(group=parts[1])
    named = parts[1:] if len(parts) > 2 else parts
    return " › ".join(translate_name(part).replace("_", " ") for part in named)


def _choose_scale(texts: Sequence[str]) -> _Scale:
    """Place numbers and durations by their size, and any other values in their order."""
    amounts = [*filter(None, map(_AMOUNT.fullmatch, texts))]
    units = {amount[2].removesuffix("s"): amount[2] for amount in amounts}
    mixes_changes = any(text.startswith("+") for text in texts) and any(text[:1].isdigit() for text in texts)
    if len(amounts) == len(texts) and len(units) == 1 and not mixes_changes:
        return _Scale({amount[0]: float(amount[1]) for amount in amounts}, max(units.values()))
    if all(map(is_duration, texts)):
        return _Scale({text: parse_duration(text) for text in texts}, "min")
    return _Scale({text: place for place, text in enumerate(texts)}, None)


def _draw_panel(axes: Axes, metric: str, lines: Sequence[_Line], scale: _Scale) -> None:
    label = build_metric_label(metric)
    for line, style in zip(lines, make_line_styles(len(lines)), strict=True):
        places, names = zip(
            *sorted((scale.places[text], name) for text, name in line.options.items()), strict=True
        )
        mean = np.array([get_level(line.card, name, metric)[0] for name in names])
        change, *bounds = np.array([get_difference(line.card, name, metric) for name in names]).T
        low, high = np.clip(mean - change + bounds, 0, 100 if label.unit == "%" else None)
        axes.plot(places, mean, marker="o", markersize=4, linewidth=1.8, **style)
        axes.vlines(places, low, high, color=style["color"], alpha=0.4)
    axes.set_title(wrap_label(label.format_for_value(), 28))
    set_number_formatter(axes.yaxis)


def _label_values(axes: Axes, key: str, scale: _Scale) -> None:
    places = [*scale.places.values()]
    if scale.unit is None:
        labels = [wrap_label(text, 20) for text in scale.places]
        axes.set_xticks(places, labels, rotation=40, ha="right", rotation_mode="anchor")
    else:
        axes.locator_params(axis="x", nbins=_MAX_TICKS - 1, integer=all(each % 1 == 0 for each in places))
        if any(text.startswith("+") for text in scale.places):
            axes.xaxis.set_major_formatter("{x:+g}")
    unit = _("min") if scale.unit == "min" else scale.unit
    axes.set_xlabel(wrap_label(_("{metric}, {unit}").format(metric=key, unit=unit) if unit else key, 28, 4))
