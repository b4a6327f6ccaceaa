"""Layout of the top of a slide: its headline, its stages and the names of its steps."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby

from journeysim.language import _, capitalise
from journeysim.report.drawing.conversations import BAR_HEIGHT, lay_out_conversations
from journeysim.report.drawing.shapes import (
    TEXT_COLOURS,
    Align,
    Box,
    Font,
    Shape,
    TextRole,
    place_text,
    stack_texts,
    wrap_to_width,
)
from journeysim.report.drawing.slide.grid import (
    BAR,
    FEW_STOPS,
    MARGIN,
    WIDTH,
    build_arrow,
    name_stop,
)
from journeysim.report.drawing.slide.icons import build_icon
from journeysim.report.drawing.slide.labels import (
    choose_font,
    measure_longest_word,
)
from journeysim.report.drawing.slide.stops import Stop


def lay_out_title(context: str, title: str, detail: str) -> tuple[list[Shape], float]:
    """Return the context, the headline and the line below it, and their bottom edge."""
    width, parts = WIDTH - 2 * MARGIN, []
    for text, largest, least, ink in (
        (context, Font(10), 9, TextRole.FAINT),
        (capitalise(title), Font(22, bold=True), 15, TextRole.STRONG),
        (detail, Font(12), 9, TextRole.PLAIN),
    ):
        font = choose_font([text], [width], largest, 1)
        font = font if font and font.size >= least else replace(largest, size=least)
        parts.append((wrap_to_width(text, font, width, 3), font, ink))
    blocks = stack_texts(parts, MARGIN, 0.15)
    return [*blocks], blocks[-1].box.bottom + 0.09


def lay_out_headings(
    stops: Sequence[Stop], boxes: Sequence[Box], top: float, *, has_icons: bool
) -> tuple[list[Shape], float]:
    """Return the arrows of the stages, each step's icon and name, and any conversations."""
    columns, shapes = [each.main.column for each in stops], []
    has_stages = any(each.stage != each.title for each in columns if not each.is_named)
    stages = groupby(
        zip(columns, boxes, strict=True), lambda each: each[0].stage if has_stages else _("The journey")
    )
    for stage, pairs in stages:
        its = [box for _column, box in pairs]
        shapes += build_arrow(stage, its[0].x, its[-1].right - 0.02, top)
    widths = [box.width - 0.05 for box in boxes]
    names = [name_stop(each) for each in stops]
    is_wide, has_notes = len(stops) <= FEW_STOPS, any(any(each.notes) for each in columns)
    font = choose_font(names, widths, Font(17 if is_wide else 11 if has_notes else 13, bold=True), 2)
    if font is None or font.size < 9:
        font = choose_font(names, widths, Font(9, bold=True), 3) or _choose_narrow_font(names, widths)
    icon = (0.36 if is_wide else 0.21) * has_icons
    y = bottom = top + BAR + 0.05 + 1.35 * icon
    for stop, name, box in zip(stops, names, boxes, strict=True):
        ink = TextRole.FAINT if stop.main.column.is_wait else TextRole.STRONG
        if has_icons:
            shapes += build_icon(stop.icon, (box.middle, y - 0.65 * icon), icon, TEXT_COLOURS[TextRole.FAINT])
        lines = wrap_to_width(name, font, box.width - 0.05)
        shapes.append(block := place_text(lines, font, box.middle, y, align=Align.CENTRE, ink=ink))
        bottom = max(bottom, block.box.bottom)
    talks = [(stop.conversation, box) for stop, box in zip(stops, boxes, strict=True)]
    if bars := [*lay_out_conversations(talks, bottom + 0.02)]:
        shapes, bottom = [*shapes, *bars], bottom + 0.02 + BAR_HEIGHT
    return shapes, bottom + (0.12 if is_wide else 0.04)


def _choose_narrow_font(names: Sequence[str], widths: Sequence[float]) -> Font:
    """Return the first of the smallest fonts in which no word must be split, or else the narrowest."""
    for font in (Font(8, bold=True), Font(8), Font(7)):
        if all(measure_longest_word(name, font) <= width for name, width in zip(names, widths, strict=True)):
            break
    return font
