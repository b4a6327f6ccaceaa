"""The picture on the report's first page: the results that change most, with a row for each option.

Its panels are rows of the answer's table. Positions are percentages of a panel's width.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from journeysim.answer.estimates.comparable_metrics import DAILY_NET_VALUE
from journeysim.answer.estimates.comparison import STAFF_HOURS
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.workloads import STAFF_MINUTES
from journeysim.answer.metric_columns import add_full_stop
from journeysim.answer.recommendation import describe_payoff
from journeysim.answer.short.cells import AnswerRow
from journeysim.answer.wording.figures import format_range_heading
from journeysim.language import _, join_sentences, translate_name
from journeysim.report.figures.chain_content import get_drawn_value
from journeysim.report.figures.options import DOT_NOTE, compute_dot_diameter, compute_swarm_offsets
from journeysim.report.html.page_charts import Tone, make_scale
from journeysim.scenario.calendar.period import to_yearly_key

_MAX_PANELS = 3
_DOT_DIAMETER_PX, _DOTS_HEIGHT_PX, _DOTS_WIDTH_PX = 7, 24, 200
"""The width is that of a narrow panel, in which the dots must not overlap."""
_DECIDING_ROWS = {STAFF_MINUTES: STAFF_HOURS, DAILY_NET_VALUE: "net_gain_per_year"}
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
    card: Scorecard, rows: Sequence[AnswerRow], options: Sequence[OptionResult], metric: str
) -> ResultPicture | None:
    """Draw any asked rows, the deciding ``metric`` and other rows that change, for some options.

    The result is None if there is nothing to compare.
    """
    # The dots of a market need the room of two panels.
    room = _MAX_PANELS - 1 if card.has_market else _MAX_PANELS
    drawn = _choose_rows(rows, options, metric)[:room]
    if len(options) < 2 or not drawn:
        return None
    panels = []
    for row in drawn:
        if row.key.of_all and row.key.metric == card.market_metric:
            panels.append(_plot_gains(card, row, options))
        else:
            panels.append(_plot_bars(row, options, with_intervals=row is drawn[0]))
    notes = []
    if any(panel.has_dots for panel in panels):
        band = _("The band marks their spread ({range}).")
        notes += [
            add_full_stop(_(DOT_NOTE)),
            band.format(range=format_range_heading(card.baseline.replications)),
        ]
    if any(mark.interval for panel in panels for mark in panel.marks):
        notes.append(_("A line across the end of a bar marks its likely range."))
    names = tuple(translate_name(each.name) for each in options)
    return ResultPicture(names, tuple(panels), join_sentences(notes))


def _choose_rows(rows: Sequence[AnswerRow], options: Sequence[OptionResult], metric: str) -> list[AnswerRow]:
    """Return the asked rows, and then the deciding row and those that change, with one for each link."""
    deciding_metric = _DECIDING_ROWS.get(metric, metric)
    asked = [row for row in rows if row.is_asked]
    deciding = [row for row in rows if deciding_metric in (row.key.metric, to_yearly_key(row.key.metric))]
    changed = [row for row in rows if any(row.cells[each.name].judgement in _TONES for each in options)]
    candidates = asked + deciding[:1] + changed
    if not candidates:
        return list(rows[:1])
    by_link: dict[str, AnswerRow] = {}
    for row in candidates:
        by_link.setdefault(row.label if row.is_asked else row.link, row)
    return list(by_link.values())


def _find_interval(row: AnswerRow, option: OptionResult) -> tuple[float, ...]:
    """Return the likely range of a bar's end, if the row is a stored metric whose difference varies."""
    cell, comparison = row.cells[option.name], option.comparisons.get(row.key)
    if comparison is None or not cell.judgement or not comparison.difference.low < comparison.difference.high:
        return ()
    factor, change = cell.value / (option.estimates[row.key].mean or 1.0), comparison.difference
    ends = [cell.value + (end - change.difference) * factor for end in (change.low, change.high)]
    return tuple(np.clip(ends, 0, 100 if "%" in cell.text else None).tolist())


def _plot_bars(row: AnswerRow, options: Sequence[OptionResult], *, with_intervals: bool) -> Panel:
    """Return a bar for each option's level or difference, coloured by whether it is better or worse."""
    bars: list[tuple[str, Tone, float, tuple[float, ...]]] = []
    for option in options:
        cell, ends = row.cells[option.name], _find_interval(row, option) if with_intervals else ()
        bars.append((cell.text, _TONES.get(cell.judgement, "neutral"), get_drawn_value(cell), ends))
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
    return Panel(row.label, marks, x(0.0))


def _plot_gains(card: Scorecard, row: AnswerRow, options: Sequence[OptionResult]) -> Panel:
    """Return a dot for each option's gain in each replication of a market."""
    gains = {
        option.name: card.get_gain_distribution(option)
        for option in options
        if option is not card.baseline and (option.name not in card.exclusions or card.has_npv(option))
    }
    numbers = [0.0, *(gain for each in gains.values() for gain in each.gains.tolist())]
    x, marks = make_scale(min(numbers), max(numbers)), []
    for option in options:
        if (summary := gains.get(option.name)) is None:
            marks.append(Mark(row.cells[option.name].text))
            continue
        places = np.array(list(map(x, summary.gains.tolist())))
        diameter = compute_dot_diameter(summary.sample_count, _DOT_DIAMETER_PX)
        offsets = compute_swarm_offsets(places * _DOTS_WIDTH_PX / 100, diameter, _DOTS_HEIGHT_PX)
        dots = tuple(
            Dot(place, round(offset, 1), round(diameter / 2, 2), gain > 0)
            for place, offset, gain in zip(
                places.tolist(), offsets.tolist(), summary.gains.tolist(), strict=True
            )
        )
        wins = _("better in {n} of {all}").format(n=summary.win_count, all=summary.sample_count)
        is_doubted = summary.pays_off and summary.range[0] < 0  # as in the verdict
        payoff = "" if is_doubted else describe_payoff(card.run, option.name)
        verdict = _("; ").join(filter(None, (payoff, wins)))
        low, high = map(x, summary.range)
        marks.append(Mark(row.cells[option.name].text, span=(low, high), dots=dots, verdict=verdict))
    return Panel(row.label, tuple(marks), x(0.0))
