"""The picture on the report's first page: the results that change most, with a row for each option.

Its panels are columns of the answer's main table. Positions are percentages of a panel's width.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from journeysim.answer import (
    EffectSize,
    HeadlineColumn,
    HeadlineTable,
    OptionResult,
    Scorecard,
    add_full_stop,
    describe_payoff,
    format_currency,
    format_range_heading,
)
from journeysim.language import _, get_language, join_sentences, translate_name
from journeysim.report.figures.options import DOT_NOTE, compute_dot_diameter, compute_swarm_offsets
from journeysim.report.html.page_charts import Tone, make_scale

_MAX_PANELS = 3
_DOT_DIAMETER_PX, _DOTS_HEIGHT_PX, _DOTS_WIDTH_PX = 7, 24, 200
"""The width is that of a narrow panel, in which the dots must not overlap."""
_TONES: dict[str, Tone] = {"better": "good", "worse": "bad"}


@dataclass(frozen=True)
class Dot:
    """An option's gain over the baseline in one replication."""

    x: float
    y_px: float  # from the middle of the row
    radius_px: float
    is_better: bool


@dataclass(frozen=True)
class Mark:
    """One option's result in a panel: a bar, or dots on a band."""

    text: str  # the cell of the main table
    tone: Tone = "neutral"
    span: tuple[float, float] | None = None  # the ends of the bar, or of the band behind the dots
    interval: tuple[float, float] | None = None  # the likely range of the bar's end
    dots: tuple[Dot, ...] = ()
    verdict: str = ""


@dataclass(frozen=True)
class Panel:
    """One result, with a mark for each option."""

    title: str
    marks: tuple[Mark, ...]
    zero: float

    @property
    def has_dots(self) -> bool:
        """Whether the panel shows every replication instead of bars."""
        return any(mark.dots for mark in self.marks)


@dataclass(frozen=True)
class ResultPicture:
    """Up to three results side by side, beginning with the one that decides."""

    names: tuple[str, ...]
    panels: tuple[Panel, ...]
    caption: str


def build_result_picture(
    card: Scorecard, table: HeadlineTable, options: Sequence[OptionResult], metric: str
) -> ResultPicture | None:
    """Draw the deciding ``metric``, and other columns of the table that change, for some options.

    The result is None if there is nothing to compare.
    """

    def is_deciding(column: HeadlineColumn) -> bool:
        return (column.key or column).metric == metric

    results = [column for column in table.columns if column.key or column.metric]
    changed = [each for each in results if is_deciding(each) or each.size >= EffectSize.SMALL]
    # The dots of a market need the room of two panels.
    columns = sorted(changed or results[:1], key=lambda column: not is_deciding(column))
    columns = columns[: _MAX_PANELS - card.has_market]
    if len(options) < 2 or not columns:
        return None
    rows = [(option, table.options.index(option.name)) for option in options]
    panels = tuple(
        _plot_gains(card, column, rows)
        if column.key and column.key.of_all and column.key.metric == card.market_metric
        else _plot_bars(card, column, rows, with_intervals=column is columns[0])
        for column in columns
    )
    notes = []
    if any(panel.has_dots for panel in panels):
        band = _("The band marks their spread ({range}).")
        notes += [
            add_full_stop(_(DOT_NOTE)),
            band.format(range=format_range_heading(card.baseline.replications)),
        ]
    if any(mark.interval for panel in panels for mark in panel.marks):
        notes.append(_("A line across the end of a bar marks its likely range."))
    return ResultPicture(tuple(translate_name(each.name) for each in options), panels, join_sentences(notes))


def format_title(column: HeadlineColumn, currency: str) -> str:
    """Return a column's heading on one line, with a comma before a unit of money, a need or days."""
    title, *lines = (column.text_heading or column.heading).split("\n")
    unit, gap = format_currency(currency), "" if get_language() == "zh" else " "
    label = lines[-1] if column.key and not column.key.of_all else None
    for line in filter(None, lines):
        is_apart = line == label or (unit and line.endswith(unit))
        title = _("{name}, {detail}").format(name=title, detail=line) if is_apart else title + gap + line
    return title


def _plot_bars(
    card: Scorecard, column: HeadlineColumn, rows: Sequence[tuple[OptionResult, int]], *, with_intervals: bool
) -> Panel:
    """Return a bar for each option's level or difference, coloured by whether it is better or worse."""
    bars: list[tuple[str, Tone, float, tuple[float, ...]]] = []
    for option, row in rows:
        is_reference = column.is_change and option is card.baseline
        value, tone, ends = math.nan if is_reference else column.numbers[row], None, []
        if (key := column.key) is not None:
            effect = card.get_effect(option, key.metric, key.scope, key.name)
            tone = _TONES.get(effect.judgement)
            if with_intervals and effect.size and effect.low < effect.high and not math.isnan(value):
                change = effect.after - effect.before
                ends = [value + (end - change) * effect.display.factor for end in (effect.low, effect.high)]
                if effect.display.is_share and not column.is_change:
                    ends = np.clip(ends, 0, 100).tolist()
        bars.append(("" if is_reference else column.texts[row], tone or "neutral", value, tuple(ends)))
    numbers = [0.0, *(each for _text, _tone, value, ends in bars for each in (value, *ends))]
    x = make_scale(float(np.nanmin(numbers)), float(np.nanmax(numbers)))
    marks = tuple(
        Mark(
            text,
            tone,
            None if math.isnan(value) else (x(min(value, 0)), x(max(value, 0))),
            (x(ends[0]), x(ends[1])) if ends else None,
        )
        for text, tone, value, ends in bars
    )
    return Panel(format_title(column, card.currency), marks, x(0.0))


def _plot_gains(card: Scorecard, column: HeadlineColumn, rows: Sequence[tuple[OptionResult, int]]) -> Panel:
    """Return a dot for each option's gain in each replication of a market."""
    gains = {
        option.name: card.get_gain_distribution(option)
        for option, _row in rows
        if option is not card.baseline and (option.name not in card.exclusions or card.has_npv(option))
    }
    numbers = [0.0, *(gain for each in gains.values() for gain in each.gains.tolist())]
    x, marks = make_scale(min(numbers), max(numbers)), []
    for option, row in rows:
        if (summary := gains.get(option.name)) is None:
            marks.append(Mark("" if option is card.baseline else column.texts[row]))
            continue
        places = np.array([*map(x, summary.gains.tolist())])
        diameter = compute_dot_diameter(summary.sample_count, _DOT_DIAMETER_PX)
        offsets = compute_swarm_offsets(places * _DOTS_WIDTH_PX / 100, diameter, _DOTS_HEIGHT_PX)
        dots = tuple(
            Dot(place, round(offset, 1), round(diameter / 2, 2), gain > 0)
            for place, offset, gain in zip(
                places.tolist(), offsets.tolist(), summary.gains.tolist(), strict=True
            )
        )
        wins = _("better in {n} of {all}").format(n=summary.win_count, all=summary.sample_count)
        verdict = _("; ").join(filter(None, (describe_payoff(card.run, option.name), wins)))
        low, high = map(x, summary.range)
        marks.append(Mark(column.texts[row], span=(low, high), dots=dots, verdict=verdict))
    return Panel(format_title(column, card.currency), tuple(marks), x(0.0))
