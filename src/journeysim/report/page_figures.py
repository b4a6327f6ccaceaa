"""The few figures that carry a run's answer, each with a text for those who cannot see it."""

from __future__ import annotations

import base64
import io
import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import islice
from typing import Any

import polars as pl
from matplotlib.figure import Figure

from journeysim.answer import (
    NET_VALUE,
    NPV_COLUMN,
    OptionComparer,
    OptionResult,
    Run,
    find_largest_amount,
    format_part_name,
    format_with_interval,
    get_touchpoint_scores,
    has_values_to_show,
    select_headline_columns,
)
from journeysim.language import _
from journeysim.report.day_figures import joined_waits, waits_by_hour
from journeysim.report.drawing import drawing_content, drawn_sheets
from journeysim.report.market_figures import churn_by_reason, customers_by_rung, told_by_month
from journeysim.report.option_figures import is_yearly_money, metric_label, option_differences
from journeysim.report.page_sections import SHOWN, in_a_row, left_out, shown_options, typeset
from journeysim.report.sheet import options_of, quiet_style
from journeysim.report.visit_figures import emotion_curve
from journeysim.statistics import Difference, Estimate
from journeysim.units import show_time

MOST_FIGURES = 5
MOST_LINES = 6
"""Options that can be told apart in one figure of lines."""

_MOST_ROWS = 24
"""Options that fit below one another on a printed page."""
_MOST_ROWS_OF_PANELS = 12
"""Options beyond which a figure of differences has one row of panels."""
_PANELS = 3
_LARGEST_SVG, _LARGEST_DRAWING = 250_000, 500_000
"""Bytes beyond which a figure is made of dots, so that the page stays small."""
_DOTS_PER_INCH, _WIDEST_DOTS, _MOST_DOTS = 150, 2400, 30_000_000
_PIXELS_PER_INCH, _PIXELS_PER_INCH_IN_ROWS = 84, 96


@dataclass(frozen=True)
class Picture:
    """A figure of the page as a data URI; ``alt`` has its numbers, ``caption`` says how to read it.

    ``width_px`` is the width at which its words can be read; 0: it is as wide as the page. One that
    ``is_landscape`` is printed on a sheet of its own, turned. One of many rows goes on in ``further`` images,
    each for a sheet.
    """

    source: str
    alt: str
    caption: str
    width_px: int = 0
    is_landscape: bool = False
    further: tuple[str, ...] = ()


def pictures_of(run: Run) -> tuple[Picture, ...]:
    """Draw the figures that carry the answer, the most telling first, at most `MOST_FIGURES`."""
    return tuple(islice(_pictures(run), MOST_FIGURES))


def drawing_of(run: Run) -> Picture | None:
    """Draw the journey of the baseline with the results of the run; None for a bank of several branches."""
    option = run.scenario.baseline_option
    if option.branches > 1:
        return None
    content = drawing_content(option.journey, run)
    # The page says in text of its own size what else stands above and below the drawing.
    sheets = drawn_sheets(replace(content, title="", description="", caption="", notes=()))
    source, *further = _sources(sheets, _LARGEST_DRAWING)
    caption = _(
        "{option}: the map as planned (hollow) and as simulated (solid). The emotion curve is the mean "
        "score of what customers go through, with its 95% interval."
    ).format(option=option.name)
    width, height = sheets[0].get_size_inches()
    return Picture(
        source=source,
        alt=_journey_text(run),
        caption=in_a_row([caption, *content.notes]),
        width_px=round(width * (_PIXELS_PER_INCH_IN_ROWS if further else _PIXELS_PER_INCH)),
        is_landscape=width > 1.1 * height,
        further=tuple(further),
    )


def _pictures(run: Run) -> Iterator[Picture]:
    lines = shown_options(run, MOST_LINES)
    names = [option.name for option in lines]
    summary = run.summary.filter(pl.col("option").is_in(names))
    others = left_out(run, lines, SHOWN)
    in_market = run.scenario.baseline_option.market is not None
    if len(run.options) > 1:
        yield _differences(run)
    if run.has_steps and run.scenario.baseline_option.branches == 1:
        steps = run.steps.filter(pl.col("option").is_in(names))
        yield from _if_any(
            lambda: waits_by_hour(steps),
            lambda: _waits_text(steps),
            _(
                "How long customers wait who join a queue in each hour, over all queues. Where the 90th "
                "percentile lies far above the mean, a few wait very long."
            ),
            others,
        )
    if run.scenario.baseline_option.branches == 1 and len(run.options) > 1 and _has_curve(lines):
        yield from _if_any(
            lambda: emotion_curve(summary, run.scenario.baseline_option.journey),
            lambda: _emotion_text(lines),
            _("Mean score of what customers go through at each touchpoint, from −1 to 1."),
            others,
        )
    if in_market:
        yield from _if_any(
            lambda: told_by_month(summary),
            lambda: _telling_text(lines),
            _("How many people hear of good and bad visits, month by month."),
            others,
        )
        yield from _if_any(
            lambda: churn_by_reason(summary),
            lambda: _parts_text(_("Customers lost over the horizon, by reason"), lines, "reason", "lost"),
            _("Why customers leave, over the whole horizon."),
            others,
        )
        yield from _if_any(
            lambda: customers_by_rung(summary),
            lambda: _parts_text(
                _("Customers at the end, by rung of loyalty"), lines, "rung", "customers_end"
            ),
            _("Customers on each rung of loyalty at the end of each month."),
            others,
        )


def _has_curve(options: Sequence[OptionResult]) -> bool:
    """Whether more than one touchpoint was scored: one alone makes no curve."""
    return len({name for option in options for name in get_touchpoint_scores(option)}) > 1


def _differences(run: Run) -> Picture:
    run = run.on_equal_terms
    has_weekly_cost = OptionComparer(run).cost_period == "week"
    options = shown_options(run, _MOST_ROWS + 1)
    others = [option for option in options if option is not run.baseline]
    differences = run.differences.filter(pl.col("option").is_in([option.name for option in others]))
    # The tables have it by the week.
    left_to_tables = {"staff_cost_per_day"} if has_weekly_cost else set()
    metrics = [metric for metric in _compared_metrics(run) if metric not in left_to_tables]
    if len(others) > _MOST_ROWS_OF_PANELS:
        metrics = metrics[:_PANELS]
    baseline = run.scenario.baseline
    currency = run.scenario.baseline_option.journey.currency
    # Money in the unit of the tables.
    amount = find_largest_amount((NET_VALUE, NPV_COLUMN), run.options)
    figure = option_differences(
        differences,
        metrics,
        currency=currency,
        largest_amount=amount,
        title=_("Difference from {baseline}").format(baseline=baseline),
    )
    caption = _(
        "Each dot is an option's difference from {baseline}, each line its 95% interval. A filled dot is a "
        "real difference, a hollow one may be chance."
    ).format(baseline=baseline)
    text = _differences_text(others, metrics, baseline, currency, amount)
    return Picture(_source(figure), text, in_a_row([caption, left_out(run, options, SHOWN)]))


def _compared_metrics(run: Run) -> list[str]:
    """Metrics to compare the options by: those that differ, the most important first."""
    in_market = run.scenario.baseline_option.market is not None
    columns = select_headline_columns(run.options, "", has_market=in_market)
    rows = {option.name: option.metrics for option in run.options}
    changes = {
        column.metric: [
            comparison.difference.difference
            for option in run.options
            if (comparison := option.versus_baseline.get(column.metric)) is not None
            and not math.isnan(comparison.difference.difference)
        ]
        for column in columns
        if has_values_to_show(column, rows)
    }
    moved = [metric for metric, differences in changes.items() if any(differences)]
    return (moved or [metric for metric, differences in changes.items() if differences])[: 2 * _PANELS]


def _if_any(draw: Callable[[], Figure], describe: Callable[[], str], *caption: str) -> Iterator[Picture]:
    """A picture, or none where the figure finds nothing to draw."""
    try:
        figure = draw()
    except ValueError:
        return
    yield Picture(_source(figure), describe(), in_a_row(caption))


def _source(figure: Figure) -> str:
    """A figure as a data URI, the same whenever it is made."""
    (source,) = _sources([figure], _LARGEST_SVG)
    return source


def _sources(figures: Sequence[Figure], largest: int) -> list[str]:
    """Figures as data URIs: as SVG, or where that takes more than ``largest`` bytes in all as dots."""
    vectors = [_saved(figure, "svg", metadata={"Date": None, "Creator": None}) for figure in figures]
    if sum(map(len, vectors)) <= largest:
        return [_data_uri("svg+xml", vector) for vector in vectors]
    sizes = [figure.get_size_inches() for figure in figures]
    area = sum(width * height for width, height in sizes)
    dots = min(_DOTS_PER_INCH, _WIDEST_DOTS / sizes[0][0], math.sqrt(_MOST_DOTS / area))
    # A quarter of the bytes of a PNG with the same dots.
    return [
        _data_uri("webp", _saved(figure, "webp", dpi=dots, pil_kwargs={"lossless": True}))
        for figure in figures
    ]


def _saved(figure: Figure, kind: str, **settings: Any) -> bytes:
    figure.set_facecolor("white")
    buffer = io.BytesIO()
    with quiet_style():
        figure.savefig(buffer, format=kind, **settings)
    return buffer.getvalue()


def _data_uri(kind: str, content: bytes) -> str:
    return f"data:image/{kind};base64,{base64.b64encode(content).decode('ascii')}"


_MOST_DESCRIBED = 8
"""Options in the text of a figure; the tables have all."""
_MOST_DECIMALS = 6


def _differences_text(
    others: Sequence[OptionResult],
    metrics: Sequence[str],
    baseline: str,
    currency: str,
    largest_amount: float = 0.0,
) -> str:
    """Differences of every metric and option with their intervals; the amount as in `option_differences`."""
    parts = []
    for metric in metrics:
        amount = largest_amount if is_yearly_money(metric) else 0.0
        display = metric_label(metric, currency, amount)
        texts = [
            f"{option.name} {_with_interval(versus.difference, display.factor)}"
            f"{_(', real') if versus.real else ''}"
            for option in others[:_MOST_DESCRIBED]
            if (versus := option.versus_baseline.get(metric)) is not None
            and not math.isnan(versus.difference.difference)
        ]
        if texts:
            parts.append(
                _("{subject}: {text}").format(subject=display.of_difference(), text=_("; ").join(texts))
            )
    title = _("Differences from {baseline} with 95% intervals").format(baseline=baseline)
    return _(". ").join([title, *parts]) + _(".") + _further_options(others)


def _by_option(title: str, texts: Mapping[str, str]) -> str:
    """A title, then each option's text if it has one."""
    parts = [
        _("{subject}: {text}").format(subject=option, text=text) for option, text in texts.items() if text
    ]
    return _(". ").join([title, *parts]) + _(".")


def _waits_text(steps: pl.DataFrame) -> str:
    """The hours with the shortest and the longest mean wait, for each option."""
    joined = joined_waits(steps, None, 60)
    means = joined.group_by("option", "slot").agg(pl.col("wait").mean()).sort("option", "slot")
    texts = {}
    for option in options_of(steps):
        hours = dict(means.filter(pl.col("option") == option).select("slot", "wait").rows())
        if hours:
            low, high = min(hours, key=hours.__getitem__), max(hours, key=hours.__getitem__)
            texts[option] = _(
                "the mean wait is shortest from {quiet}, {shortest} min, and longest from {busy}, {longest} "
                "min"
            ).format(
                quiet=show_time(low),
                shortest=f"{hours[low]:.1f}",
                busy=show_time(high),
                longest=f"{hours[high]:.1f}",
            )
    return _by_option(_("Waits by hour of joining"), texts)


def _emotion_text(options: Sequence[OptionResult]) -> str:
    """The highest and the lowest touchpoint of each option's emotion curve."""
    texts = {}
    for option in options:
        if scores := get_touchpoint_scores(option):
            best, worst = max(scores, key=scores.__getitem__), min(scores, key=scores.__getitem__)
            high, low = (typeset(f"{scores[name]:.2f}") for name in (best, worst))
            texts[option.name] = _("highest {high} at {best}, lowest {low} at {worst}").format(
                high=high, best=best, low=low, worst=worst
            )
    return _by_option(_("Mean score at each touchpoint, from −1 to 1"), texts)


def _journey_text(run: Run) -> str:
    """Stages and touchpoints in their order, each with its mean score and wait."""
    journey, results = run.scenario.baseline_option.journey, run.baseline.by("touchpoint")
    stages: dict[str, list[str]] = {}
    for name, touchpoint in journey.touchpoints.items():
        metrics = results.get(name, {})
        numbers = [
            typeset(text.format(metrics[metric].mean))
            for metric, text in (("score_mean", _("score {:.2f}")), ("wait_mean_min", _("wait {:.1f} min")))
            if metric in metrics and not math.isnan(metrics[metric].mean)
        ]
        stages.setdefault(touchpoint.stage, []).append(_(", ").join([name, *numbers]))
    texts = {stage: _("; ").join(points) for stage, points in stages.items()}
    title = _("The journey of {map}, {option}, stage by stage").format(
        map=journey.name, option=run.baseline.name
    )
    return _by_option(title, texts)


def _telling_text(options: Sequence[OptionResult]) -> str:
    """How many people are told good and bad in the first and the last month, for each option."""
    texts = {}
    for option in options:
        months = option.by_month()
        good, bad = months.get("told_good", []), months.get("told_bad", [])
        if good and bad:
            texts[option.name] = _("of good visits {good}; of bad visits {bad}").format(
                good=_first_and_last(good), bad=_first_and_last(bad)
            )
    return _by_option(_("People told of visits, a month"), texts)


def _parts_text(title: str, options: Sequence[OptionResult], scope: str, metric: str) -> str:
    """A metric of each part of a scope, for each option."""
    texts = {
        option.name: _("; ").join(
            f"{format_part_name(name)} {format_with_interval(estimates[metric])}"
            for name, estimates in option.by(scope).items()
            if metric in estimates and not math.isnan(estimates[metric].mean)
        )
        for option in options
    }
    return _by_option(title, texts)


def _first_and_last(months: Sequence[Estimate]) -> str:
    first, last = (format_with_interval(month) for month in (months[0], months[-1]))
    if len(months) == 1:
        return first
    return _("{first} in month 1 and {last} in month {n}").format(first=first, last=last, n=len(months))


def _with_interval(difference: Difference, factor: float) -> str:
    """A difference and its interval, if it has one, with as many digits as the interval allows."""
    ends = (difference.difference * factor, difference.low * factor, difference.high * factor)
    half = (difference.high - difference.low) / 2 * factor
    size = half if half > 0 else abs(ends[0])
    digits = max(0, min(_MOST_DECIMALS, math.ceil(-math.log10(size)))) if size > 0 else 0
    middle, low, high = (typeset(f"{value:+,.{digits}f}") for value in ends)
    text = _("{middle} ({low} to {high})")
    return text.format(middle=middle, low=low, high=high) if half > 0 else middle


def _further_options(others: Sequence[OptionResult]) -> str:
    more = len(others) - _MOST_DESCRIBED
    return _(" The table has {n} more options.").format(n=more) if more > 0 else ""
