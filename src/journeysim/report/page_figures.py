"""Selection and encoding of the figures in the HTML report, each with a caption and alternative text."""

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
from journeysim.report.day_figures import compute_queue_waits, waits_by_hour
from journeysim.report.drawing import build_drawing_content, render_sheets
from journeysim.report.market_figures import churn_by_reason, customers_by_rung, told_by_month
from journeysim.report.option_figures import build_metric_label, is_yearly_money, option_differences
from journeysim.report.page_sections import (
    SHOWN_OPTIONS_NOTE,
    describe_omitted_options,
    join_page_sentences,
    select_shown_options,
    typeset_minus_signs,
)
from journeysim.report.sheet import list_unique_names, quiet_style
from journeysim.report.visit_figures import emotion_curve
from journeysim.statistics import Difference, Estimate
from journeysim.units import format_time

MAX_FIGURES = 5
MAX_LINES = 6
"""Maximum number of options that remain distinguishable in one line chart."""

_MAX_ROWS = 24
"""Maximum number of option rows that fit on a printed page."""
_MAX_OPTIONS_FOR_PANEL_GRID = 12
"""With more options than this, the figure of differences has only one row of panels."""
_PANELS_PER_ROW = 3
_MAX_SVG_BYTES, _MAX_DRAWING_BYTES = 250_000, 500_000
"""Size limits for SVG. Larger figures are rasterised to keep the report small."""
_RASTER_DPI, _MAX_RASTER_WIDTH_PX, _MAX_RASTER_PIXELS = 150, 2400, 30_000_000
_PIXELS_PER_INCH, _PIXELS_PER_INCH_IN_ROWS = 84, 96


@dataclass(frozen=True)
class ReportImage:
    """A report figure as a data URI, with its alternative text and caption.

    ``alt`` gives the figure's numbers, and ``caption`` explains how to read it. ``width_px`` is the width at
    which the text is legible, or 0 for the full page width. If ``is_landscape``, the figure is printed on its
    own
    landscape page. A diagram with several pages continues in ``extra_sources``, with one image per page.
    """

    source: str
    alt: str
    caption: str
    width_px: int = 0
    is_landscape: bool = False
    extra_sources: tuple[str, ...] = ()


def render_report_figures(run: Run) -> tuple[ReportImage, ...]:
    """Render up to `MAX_FIGURES` figures that support a run's answer, most informative first."""
    return tuple(islice(_iter_report_figures(run), MAX_FIGURES))


def render_journey_image(run: Run) -> ReportImage | None:
    """Render the baseline's journey diagram with results, or return None if there are several branches."""
    option = run.scenario.baseline_option
    if option.branches > 1:
        return None
    content = build_drawing_content(option.journey, run)
    # The report shows the title and notes as ordinary HTML text instead.
    sheets = render_sheets(replace(content, title="", description="", caption="", notes=()))
    source, *further = _encode_figures(sheets, _MAX_DRAWING_BYTES)
    caption = _(
        "{option}: values expected from the map (outlined bars) and simulated values (solid bars). The "
        "emotion curve shows the mean customer experience score with its 95% confidence interval."
    ).format(option=option.name)
    width, height = sheets[0].get_size_inches()
    return ReportImage(
        source=source,
        alt=_describe_journey(run),
        caption=join_page_sentences([caption, *content.notes]),
        width_px=round(width * (_PIXELS_PER_INCH_IN_ROWS if further else _PIXELS_PER_INCH)),
        is_landscape=width > 1.1 * height,
        extra_sources=tuple(further),
    )


def _iter_report_figures(run: Run) -> Iterator[ReportImage]:
    lines = select_shown_options(run, MAX_LINES)
    names = [option.name for option in lines]
    summary = run.summary.filter(pl.col("option").is_in(names))
    others = describe_omitted_options(run, lines, SHOWN_OPTIONS_NOTE)
    in_market = run.scenario.baseline_option.market is not None
    if len(run.options) > 1:
        yield _render_differences(run)
    if run.has_steps and run.scenario.baseline_option.branches == 1:
        steps = run.steps.filter(pl.col("option").is_in(names))
        yield from _try_render(
            lambda: waits_by_hour(steps),
            lambda: _describe_waits(steps),
            _(
                "Waiting times by the hour in which customers join a queue, across all queues. A 90th "
                "percentile far above the mean shows that a few customers wait a very long time."
            ),
            others,
        )
    if run.scenario.baseline_option.branches == 1 and len(run.options) > 1 and _has_emotion_curve(lines):
        yield from _try_render(
            lambda: emotion_curve(summary, run.scenario.baseline_option.journey),
            lambda: _describe_emotion_curve(lines),
            _("Mean customer experience score at each touchpoint, from −1 to 1."),
            others,
        )
    if in_market:
        yield from _try_render(
            lambda: told_by_month(summary),
            lambda: _describe_word_of_mouth(lines),
            _("Number of people told about good and bad visits each month."),
            others,
        )
        yield from _try_render(
            lambda: churn_by_reason(summary),
            lambda: _describe_metric_by_scope(
                _("Customers lost over the horizon, by reason"), lines, "reason", "lost"
            ),
            _("Reasons for churn over the whole horizon."),
            others,
        )
        yield from _try_render(
            lambda: customers_by_rung(summary),
            lambda: _describe_metric_by_scope(
                _("Customers at the end, by loyalty tier"), lines, "rung", "customers_end"
            ),
            _("Customers in each loyalty tier at the end of each month."),
            others,
        )


def _has_emotion_curve(options: Sequence[OptionResult]) -> bool:
    """Return whether enough touchpoints (at least two) have scores to plot an experience curve."""
    return len({name for option in options for name in get_touchpoint_scores(option)}) > 1


def _render_differences(run: Run) -> ReportImage:
    run = run.on_equal_terms
    has_weekly_cost = OptionComparer(run).cost_period == "week"
    options = select_shown_options(run, _MAX_ROWS + 1)
    others = [option for option in options if option is not run.baseline]
    differences = run.differences.filter(pl.col("option").is_in([option.name for option in others]))
    # The tables show the weekly staff cost, so a daily figure would be inconsistent.
    left_to_tables = {"staff_cost_per_day"} if has_weekly_cost else set()
    metrics = [metric for metric in _select_compared_metrics(run) if metric not in left_to_tables]
    if len(others) > _MAX_OPTIONS_FOR_PANEL_GRID:
        metrics = metrics[:_PANELS_PER_ROW]
    baseline = run.scenario.baseline
    currency = run.scenario.baseline_option.journey.currency
    # Use the same monetary unit as the tables.
    amount = find_largest_amount((NET_VALUE, NPV_COLUMN), run.options)
    figure = option_differences(
        differences,
        metrics,
        currency=currency,
        largest_amount=amount,
        title=_("Difference from {baseline}").format(baseline=baseline),
    )
    caption = _(
        "Each dot is an option's difference from {baseline}, and each line is its 95% confidence interval. "
        "A filled dot marks a clear difference; a hollow dot could be due to random variation."
    ).format(baseline=baseline)
    text = _describe_differences(others, metrics, baseline, currency, amount)
    return ReportImage(
        _encode_figure(figure),
        text,
        join_page_sentences([caption, describe_omitted_options(run, options, SHOWN_OPTIONS_NOTE)]),
    )


def _select_compared_metrics(run: Run) -> list[str]:
    """Select the headline metrics that differ between options, most important first."""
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
    return (moved or [metric for metric, differences in changes.items() if differences])[
        : 2 * _PANELS_PER_ROW
    ]


def _try_render(
    draw: Callable[[], Figure], describe: Callable[[], str], *caption: str
) -> Iterator[ReportImage]:
    """Yield the rendered figure, or nothing if the plotting function finds no data."""
    try:
        figure = draw()
    except ValueError:
        return
    yield ReportImage(_encode_figure(figure), describe(), join_page_sentences(caption))


def _encode_figure(figure: Figure) -> str:
    """Encode a figure as a reproducible data URI."""
    (source,) = _encode_figures([figure], _MAX_SVG_BYTES)
    return source


def _encode_figures(figures: Sequence[Figure], max_bytes: int) -> list[str]:
    """Encode figures as SVG data URIs, or as WebP if the SVGs would exceed ``max_bytes`` in total."""
    vectors = [_save_to_bytes(figure, "svg", metadata={"Date": None, "Creator": None}) for figure in figures]
    if sum(map(len, vectors)) <= max_bytes:
        return [_to_data_uri("svg+xml", vector) for vector in vectors]
    sizes = [figure.get_size_inches() for figure in figures]
    area = sum(width * height for width, height in sizes)
    dpi = min(_RASTER_DPI, _MAX_RASTER_WIDTH_PX / sizes[0][0], math.sqrt(_MAX_RASTER_PIXELS / area))
    # Lossless WebP is about 25% of the size of the equivalent PNG.
    return [
        _to_data_uri("webp", _save_to_bytes(figure, "webp", dpi=dpi, pil_kwargs={"lossless": True}))
        for figure in figures
    ]


def _save_to_bytes(figure: Figure, kind: str, **settings: Any) -> bytes:
    figure.set_facecolor("white")
    buffer = io.BytesIO()
    with quiet_style():
        figure.savefig(buffer, format=kind, **settings)
    return buffer.getvalue()


def _to_data_uri(kind: str, content: bytes) -> str:
    return f"data:image/{kind};base64,{base64.b64encode(content).decode('ascii')}"


_MAX_DESCRIBED_OPTIONS = 8
"""Maximum number of options in a figure's alternative text. The tables list all options."""
_MAX_DECIMALS = 6


def _describe_differences(
    others: Sequence[OptionResult],
    metrics: Sequence[str],
    baseline: str,
    currency: str,
    largest_amount: float = 0.0,
) -> str:
    """Return alternative text that lists each option's differences and confidence intervals.

    ``largest_amount`` has the same meaning as in `option_differences`.
    """
    parts = []
    for metric in metrics:
        amount = largest_amount if is_yearly_money(metric) else 0.0
        display = build_metric_label(metric, currency, amount)
        texts = [
            f"{option.name} {_format_difference(versus.difference, display.factor)}"
            f"{_(', clear difference') if versus.real else ''}"
            for option in others[:_MAX_DESCRIBED_OPTIONS]
            if (versus := option.versus_baseline.get(metric)) is not None
            and not math.isnan(versus.difference.difference)
        ]
        if texts:
            parts.append(
                _("{subject}: {text}").format(
                    subject=display.format_for_difference(), text=_("; ").join(texts)
                )
            )
    title = _("Differences from {baseline} with 95% confidence intervals").format(baseline=baseline)
    return _(". ").join([title, *parts]) + _(".") + _describe_remaining_options(others)


def _join_option_texts(title: str, texts: Mapping[str, str]) -> str:
    """Join a title and each option's non-empty text into one paragraph."""
    parts = [
        _("{subject}: {text}").format(subject=option, text=text) for option, text in texts.items() if text
    ]
    return _(". ").join([title, *parts]) + _(".")


def _describe_waits(steps: pl.DataFrame) -> str:
    """Return alternative text giving each option's hours with the shortest and longest mean wait."""
    joined = compute_queue_waits(steps, None, 60)
    means = joined.group_by("option", "slot").agg(pl.col("wait").mean()).sort("option", "slot")
    texts = {}
    for option in list_unique_names(steps):
        hours = dict(means.filter(pl.col("option") == option).select("slot", "wait").rows())
        if hours:
            low, high = min(hours, key=hours.__getitem__), max(hours, key=hours.__getitem__)
            texts[option] = _(
                "the mean wait is shortest in the hour from {quiet} ({shortest} min) and longest in the "
                "hour from {busy} ({longest} min)"
            ).format(
                quiet=format_time(low),
                shortest=f"{hours[low]:.1f}",
                busy=format_time(high),
                longest=f"{hours[high]:.1f}",
            )
    return _join_option_texts(_("Waits by hour of joining the queue"), texts)


def _describe_emotion_curve(options: Sequence[OptionResult]) -> str:
    """Return alternative text giving each option's highest-scoring and lowest-scoring touchpoint."""
    texts = {}
    for option in options:
        if scores := get_touchpoint_scores(option):
            best, worst = max(scores, key=scores.__getitem__), min(scores, key=scores.__getitem__)
            high, low = (typeset_minus_signs(f"{scores[name]:.2f}") for name in (best, worst))
            texts[option.name] = _("highest {high} at {best}, lowest {low} at {worst}").format(
                high=high, best=best, low=low, worst=worst
            )
    return _join_option_texts(_("Mean score at each touchpoint, from −1 to 1"), texts)


def _describe_journey(run: Run) -> str:
    """Return alternative text that lists the touchpoints by stage, with mean scores and waits."""
    journey, results = run.scenario.baseline_option.journey, run.baseline.by("touchpoint")
    stages: dict[str, list[str]] = {}
    for name, touchpoint in journey.touchpoints.items():
        metrics = results.get(name, {})
        numbers = [
            typeset_minus_signs(text.format(metrics[metric].mean))
            for metric, text in (("score_mean", _("score {:.2f}")), ("wait_mean_min", _("wait {:.1f} min")))
            if metric in metrics and not math.isnan(metrics[metric].mean)
        ]
        stages.setdefault(touchpoint.stage, []).append(_(", ").join([name, *numbers]))
    texts = {stage: _("; ").join(points) for stage, points in stages.items()}
    title = _("The journey of {map}, {option}, stage by stage").format(
        map=journey.name, option=run.baseline.name
    )
    return _join_option_texts(title, texts)


def _describe_word_of_mouth(options: Sequence[OptionResult]) -> str:
    """Return alt text for the word-of-mouth chart.

    It gives the number of people told good and bad stories in the first and last month.
    """
    texts = {}
    for option in options:
        months = option.by_month()
        good, bad = months.get("told_good", []), months.get("told_bad", [])
        if good and bad:
            texts[option.name] = _("good visits {good}; bad visits {bad}").format(
                good=_format_first_and_last_month(good), bad=_format_first_and_last_month(bad)
            )
    return _join_option_texts(_("People told about visits per month"), texts)


def _describe_metric_by_scope(title: str, options: Sequence[OptionResult], scope: str, metric: str) -> str:
    """Return alt text for a chart of one metric, broken down by option and subgroup."""
    texts = {
        option.name: _("; ").join(
            f"{format_part_name(name)} {format_with_interval(estimates[metric])}"
            for name, estimates in option.by(scope).items()
            if metric in estimates and not math.isnan(estimates[metric].mean)
        )
        for option in options
    }
    return _join_option_texts(title, texts)


def _format_first_and_last_month(months: Sequence[Estimate]) -> str:
    first, last = (format_with_interval(month) for month in (months[0], months[-1]))
    if len(months) == 1:
        return first
    return _("{first} in month 1 and {last} in month {n}").format(first=first, last=last, n=len(months))


def _format_difference(difference: Difference, factor: float) -> str:
    """Format a difference and any confidence interval, rounded to suit the width of the interval."""
    ends = (difference.difference * factor, difference.low * factor, difference.high * factor)
    half = (difference.high - difference.low) / 2 * factor
    size = half if half > 0 else abs(ends[0])
    digits = max(0, min(_MAX_DECIMALS, math.ceil(-math.log10(size)))) if size > 0 else 0
    middle, low, high = (typeset_minus_signs(f"{value:+,.{digits}f}") for value in ends)
    text = _("{middle} ({low} to {high})")
    return text.format(middle=middle, low=low, high=high) if half > 0 else middle


def _describe_remaining_options(others: Sequence[OptionResult]) -> str:
    more = len(others) - _MAX_DESCRIBED_OPTIONS
    return _(" The table has {n} more options.").format(n=more) if more > 0 else ""
