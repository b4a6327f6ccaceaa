"""The chain picture: how a wait becomes a feeling, stories, customers and money.

Everything is drawn on one set of axes, in inches of a slide of 16 by 9.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any, NamedTuple

import numpy as np
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.textpath import text_to_path

from journeysim.answer import CUSTOMERS, NPV, format_range_heading, format_signed
from journeysim.answer.estimates.comparison import BY_WORD_OF_MOUTH, RETENTION
from journeysim.answer.short.cells import AnswerRow
from journeysim.answer.short.money_rows import NPV_RANGE
from journeysim.answer.wording.figures import UNCERTAIN_MARK
from journeysim.language import _
from journeysim.market.projection.programme_controls import NPV_WITH_TERMINAL_VALUE
from journeysim.report.caller_axes import AxesLike, parse_target_axes
from journeysim.report.drawing.formats import format_option_name
from journeysim.report.figures.chain_content import ChainContent
from journeysim.report.fonts import describe_missing_fonts, list_font_families, make_font
from journeysim.report.sheet import encode_svg, wrap_lines
from journeysim.report.style import OwnFigure, use_own_style
from journeysim.utils.tones import BASELINE_COLOUR, OPTION_COLOUR, TONES, Tone

_SOFT, _PALE = "#5c6874", "#e9edf1"
_NO_TONE = Tone("", _SOFT, _PALE, "#c9d0d7", "")
_WIDTH, _HEIGHT, _MARGIN = 16.0, 9.0, 0.4
_BAR_LINK_WIDTH, _MONEY_LINK_WIDTH = 2.4, 2.9
_FOOTER, _REMARK, _FLOOR, _CEILING, _CAPTION, _BANNER, _LEGEND, _TITLE = (
    0.4,
    1.15,
    1.95,
    5.2,
    6.3,
    6.75,
    7.45,
    8.3,
)
"""The heights of the picture's bands."""
_UNTITLED_SPAN = (_REMARK - 0.45, _LEGEND + 0.3)
_LABEL_GAP = 0.6
_MIN_CUSTOMER_SCALE = 10
"""A lead of one or two customers should look small."""


class _Sheet:
    """Axes on which text is wrapped and shrunk to fit, and scaled with the picture."""

    def __init__(self, axes: Axes, scale: float) -> None:
        self.axes, self.scale = axes, scale

    def write(
        self, x: float, y: float, text: str, size: float, width: float, *, lines: int = 1, **style: Any
    ) -> float:
        """Write a text within a width and a number of lines, and return the width that it takes."""
        style = {"color": _SOFT, "ha": "center", "va": "center", "weight": "normal"} | style
        font = make_font(list_font_families(text), weight=style.pop("weight"))

        def measure(line: str) -> float:
            font.set_size(size)
            return text_to_path.get_text_width_height_descent(line, font, ismath=False)[0] / 72

        parts, room = text.split("\n"), width if lines == 1 else 0.85 * width * lines
        size *= min(1.0, max(0.6, 0.99 * room / (max(map(measure, parts)) or 1.0)))
        wrapped = [line for part in parts for line in wrap_lines(part, width, lines, measure)]
        if len(parts) < len(wrapped) == 2:
            evener = wrap_lines(text, min(width, 0.62 * measure(text)), 3, measure)
            wrapped = [*evener] if len(evener) == 2 else wrapped
        self.axes.text(x, y, "\n".join(wrapped), fontproperties=font, size=size * self.scale, **style)
        return max(map(measure, wrapped), default=0.0)

    def draw_line(self, x: Any, y: Any, colour: str, *, has_dot: bool = False) -> None:
        """Draw a thick line, which can end in a dot."""
        marker, size = "o" * has_dot, 9 * self.scale
        self.axes.plot(x, y, color=colour, lw=3.5 * self.scale, marker=marker, ms=size, markevery=[-1])


def draw_chain(content: ChainContent, ax: AxesLike | None = None, *, has_title: bool = True) -> Figure:
    """Draw the chain. A page that already gives the verdict and the footer can leave out both."""
    bottom, top = (0.0, _HEIGHT) if has_title else _UNTITLED_SPAN
    with use_own_style():
        if ax is None:
            figure: Figure = OwnFigure((_WIDTH, top - bottom))
            axes = figure.add_axes((0, 0, 1, 1))
        else:
            target = parse_target_axes(ax)
            figure, axes = target.figure, target.axes[0]
            # The picture's colours need white paper, whatever the colour of the caller's figure.
            axes.axhspan(bottom, top, color="white", linewidth=0, zorder=0)
        axes.set(xlim=(0, _WIDTH), ylim=(bottom, top), aspect="equal")
        axes.set_axis_off()
        sheet = _Sheet(axes, axes.get_position().width * figure.get_figwidth() / _WIDTH)
        if has_title:
            _draw_title(sheet, content)
        _draw_legend(sheet, content)
        left, right = _MARGIN, _WIDTH - _MARGIN - _MONEY_LINK_WIDTH * (content.npv is not None)
        for row in content.bars:
            _draw_bars(sheet, content, row, left)
            left += _BAR_LINK_WIDTH
        _draw_customers(sheet, content, left, right - left)
        _draw_money(sheet, content, right)
    return figure


class ChainImage(NamedTuple):
    """The chain for a page that gives the verdict and the footer itself."""

    source: str  # a data URI
    alt: str
    halves: tuple[float, float]  # the aspect ratios of the bars and of the rest, which a phone stacks


def encode_chain(content: ChainContent) -> ChainImage:
    """Draw the chain for a web page."""
    alt = content.describe()
    # Where this computer lacks a font, the reader's browser may have one.
    font_type = "none" if describe_missing_fonts(alt) else "path"
    source = encode_svg(draw_chain(content, has_title=False), font_type)
    cut, height = _MARGIN + _BAR_LINK_WIDTH * len(content.bars), _UNTITLED_SPAN[1] - _UNTITLED_SPAN[0]
    return ChainImage(source, alt, (cut / height, (_WIDTH - cut) / height))


def _draw_title(sheet: _Sheet, content: ChainContent) -> None:
    width = _WIDTH - 2 * _MARGIN
    sheet.write(
        _MARGIN, _TITLE, content.title, 25, width, lines=2, ha="left", color=OPTION_COLOUR, weight="bold"
    )
    sheet.write(_MARGIN, _FOOTER, content.footer, 13, width, lines=2, ha="left")


def _draw_legend(sheet: _Sheet, content: ChainContent) -> None:
    x = _MARGIN
    for name, colour in ((content.baseline, BASELINE_COLOUR), (content.option, OPTION_COLOUR)):
        sheet.axes.bar(x + 0.13, 0.26, 0.26, _LEGEND - 0.12, color=colour)
        label = format_option_name(name)
        x += 0.8 + sheet.write(x + 0.38, _LEGEND, label, 16, 5.2, lines=2, ha="left", color=OPTION_COLOUR)


def _draw_banner(sheet: _Sheet, content: ChainContent, row: AnswerRow, left: float, width: float) -> Tone:
    """Draw a link's arrow, and return the tone of its change."""
    tone, right = TONES.get(row.cells[content.option].judgement, _NO_TONE), left + width
    corners = [left, right - 0.2, right, right - 0.2, left, left + 0.2]
    sheet.axes.fill(corners, _BANNER + 0.33 * np.array([-1, -1, 0, 1, 1, 0]), color=tone.tint, lw=0)
    heading = content.name_link(row)
    sheet.write(left + width / 2 + 0.05, _BANNER, heading, 16, width - 0.45, color=tone.colour, weight="bold")
    return tone


def _draw_bars(sheet: _Sheet, content: ChainContent, row: AnswerRow, left: float) -> None:
    _draw_banner(sheet, content, row, left, _BAR_LINK_WIDTH)
    middle, width = left + _BAR_LINK_WIDTH / 2, _BAR_LINK_WIDTH - 0.2
    sheet.write(middle, _CAPTION, row.label, 16, width, lines=3, va="top")
    before, after = (row.cells[name] for name in (content.baseline, content.option))
    top = max(0.0, before.value, after.value) or 1.0
    strong: dict[str, Any] = {"color": OPTION_COLOUR, "weight": "bold"}
    for x, cell, colour, style in (
        (middle - 0.52, before, BASELINE_COLOUR, {}),
        (middle + 0.52, after, OPTION_COLOUR, strong),
    ):
        height = 0.0 if math.isnan(cell.value) else (_CEILING - _FLOOR - 0.3) * cell.value / top
        sheet.axes.bar(x, height, 0.62, _FLOOR, color=colour)
        sheet.write(x, _FLOOR + height + 0.22, cell.text, 19 if len(after.text) < 6 else 17, 1.02, **style)
    sheet.axes.plot([middle - 1, middle + 1], [_FLOOR] * 2, color=BASELINE_COLOUR, lw=sheet.scale)
    if after.judgement not in TONES:
        sheet.write(middle, _REMARK, _("no clear effect"), 16, width)


def _draw_customers(sheet: _Sheet, content: ChainContent, left: float, width: float) -> None:
    """Draw the retention rates, and the lead in customers, whose two levels would almost coincide."""
    names, middle = (content.baseline, content.option), left + width / 2
    retention, customers = content.overall[RETENTION], content.overall[CUSTOMERS]
    tone = _draw_banner(sheet, content, customers, left, width)
    rates = " → ".join(retention.cells[name].text for name in names)
    sheet.write(middle, _CAPTION, retention.label, 16, width, va="top")
    sheet.write(middle, _CAPTION - 0.52, rates, 21, width, color=OPTION_COLOUR, weight="bold")
    total = customers.cells[content.option].value - customers.cells[names[0]].value
    _draw_lead(sheet, content, left + 0.55, left + width - 2.1, tone, total)
    parts = _("{total} customers: {kept} who stay, {joined} who join").format(
        total=format_signed(total),
        kept=format_signed(content.lead.kept),
        joined=format_signed(total - content.lead.kept),
    )
    sheet.write(middle, _REMARK, _("no clear effect") if tone is _NO_TONE else parts, 16, width - 0.2)


def _draw_lead(
    sheet: _Sheet, content: ChainContent, left: float, right: float, tone: Tone, total: float
) -> None:
    lead = content.lead
    curves = np.array([lead.mean, lead.low, lead.high, lead.without_stories, np.zeros_like(lead.mean)])
    span = max(np.ptp(curves), _MIN_CUSTOMER_SCALE)
    mean, low, high, own, zero = _FLOOR + (curves - curves.min()) / span * (_CEILING - _FLOOR)
    x = np.linspace(left, right, mean.size)
    sheet.axes.fill_between(x, low, high, color=_PALE, lw=0)
    ends = _("{low} to {high}").format(low=format_signed(lead.low[-1]), high=format_signed(lead.high[-1]))
    spread = f"{format_range_heading(content.replications)}\n{ends}"
    mark = UNCERTAIN_MARK * (content.overall[CUSTOMERS].cells[content.option].judgement == "uncertain")
    labels: list[tuple[float, str, float, dict[str, Any]]] = [
        (mean[-1], format_signed(total) + mark, 28, {"color": tone.colour, "weight": "bold"}),
    ]
    if round(lead.low[-1]) != round(lead.high[-1]):
        labels.append((high[-1] if total >= 0 else low[-1], spread, 14, {}))
    if BY_WORD_OF_MOUTH in content.overall:
        heard = content.overall[BY_WORD_OF_MOUTH].cells[content.option]
        if round(heard.value) and heard.judgement != "uncertain":
            colour = TONES["better" if heard.value > 0 else "worse"].colour_on_dark
            sheet.axes.fill_between(x, own, mean, color=colour, lw=0)
            style: dict[str, Any] = {
                "lines": 2,
                "color": OPTION_COLOUR,
                "bbox": {"fc": colour, "lw": 0, "pad": 3 * sheet.scale},
            }
            labels.append((own[-1], _("{n} of them by word of mouth").format(n=heard.text), 15, style))
    sheet.draw_line(x, zero, BASELINE_COLOUR)
    sheet.draw_line(x, mean, OPTION_COLOUR, has_dot=True)
    labels.sort(key=lambda label: label[0])
    for y, (_y, text, size, style) in zip(_spread([label[0] for label in labels]), labels, strict=True):
        sheet.write(right + 0.18, y, text, size, 1.8, ha="left", **style)
    corner = _CEILING - 0.3 if total >= 0 else _FLOOR + 0.3
    sheet.write(left - 0.2, corner, _("change in customers"), 15, 1.3, lines=2, ha="left")
    for at, month in ((left, 0), (right, mean.size - 1)):
        sheet.write(at, _FLOOR - 0.25, _("month {n}").format(n=month), 14, 1.5)


def _spread(heights: Sequence[float]) -> list[float]:
    """Move labels, given from the lowest up, apart and into the plot."""
    spread = [_FLOOR + 0.25 - _LABEL_GAP]
    for height in heights:
        spread.append(max(height, spread[-1] + _LABEL_GAP))
    return [min(y, _CEILING - _LABEL_GAP * (len(heights) - rank)) for rank, y in enumerate(spread)][1:]


def _draw_money(sheet: _Sheet, content: ChainContent, left: float) -> None:
    """Draw the NPV on its range, and below it the figure that most qualifies it."""
    if (npv := content.npv) is None:
        return
    rows, middle, at = content.overall, left + _MONEY_LINK_WIDTH / 2, left + 0.5
    texts = {metric: row.cells[content.option].text for metric, row in rows.items()}
    tone = _draw_banner(sheet, content, rows[NPV], left, _MONEY_LINK_WIDTH)
    sheet.write(middle, _CAPTION, rows[NPV].label, 16, _MONEY_LINK_WIDTH - 0.2, va="top")
    zero, mean, low, high = np.interp([0, *npv], (min(0, *npv), max(0, *npv)), (_FLOOR, _CEILING))
    sheet.axes.bar(at, high - low, 0.55, low, color=_PALE)
    sheet.draw_line([at - 0.28, at + 0.28], [zero] * 2, BASELINE_COLOUR)
    sheet.draw_line([at] * 2, [zero, mean], OPTION_COLOUR, has_dot=True)
    x, y, width = at + 0.4, max(mean, _FLOOR + 0.7), _MONEY_LINK_WIDTH - 0.8
    sheet.write(x, y, texts[NPV], 28, width, ha="left", color=tone.colour, weight="bold")
    sheet.write(x, y - 0.42, rows[NPV_RANGE].label.strip(), 14, width, ha="left")
    sheet.write(x, y - 0.68, texts[NPV_RANGE], 14, width, ha="left")
    for metric in [*filter(texts.get, (NPV_WITH_TERMINAL_VALUE, "extra_cost_per_year", "one_off_cost"))][:1]:
        sheet.write(middle, _REMARK + 0.15, rows[metric].label.strip(), 16, _MONEY_LINK_WIDTH)
        sheet.write(
            middle, _REMARK - 0.17, texts[metric], 16, _MONEY_LINK_WIDTH, color=OPTION_COLOUR, weight="bold"
        )
