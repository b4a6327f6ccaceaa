"""The page of a slide, the widths of its columns, and the shapes that all its parts share."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import accumulate

import numpy as np

from journeysim.language import _
from journeysim.report.drawing.shapes import (
    Align,
    Box,
    Font,
    Outline,
    Shape,
    TextBlock,
    TextRole,
    centre_text,
    measure_text,
    wrap_to_width,
)
from journeysim.report.drawing.slide.labels import (
    choose_font,
    measure_longest_word,
)
from journeysim.report.drawing.slide.stops import Stop

WIDTH, HEIGHT = 40 / 3, 7.5
MARGIN, GUTTER, BAR = 0.3, 0.93, 0.27
"""The page's margin, the width of the rows' titles, and the height of a stage's arrow, in inches."""
FEW_STOPS = 3
"""Up to this many columns are wide enough to put each time under its own stretch of the curve."""
DARK, LIGHT, RULE = "#33475B", "#F3F5F8", "#DDE2E8"


def share_width(stops: Sequence[Stop], left: float, right: float) -> list[Box]:
    """Give each column what its longest words need, and even out the rest, with a little more for a queue."""
    needs = np.array(
        [
            max(
                0.85 if each.shows_queue else 0.55,
                measure_longest_word(name_stop(each), Font(9, bold=True)) + 0.08,
                *(min(measure_text(note, Font(8)) / 2.6 + 0.12, 1.3) for note in each.main.column.notes),
            )
            for each in stops
        ]
    )
    even = np.array([1 + 0.25 * each.shows_queue for each in stops])
    wanted = np.maximum(even * (right - left) / even.sum() - needs, 1e-6)
    widths = needs + max(right - left - needs.sum(), 0.0) * wanted / wanted.sum()
    scaled: list[float] = (widths * (right - left) / widths.sum()).tolist()
    return [Box(x, 0, width, 0) for x, width in zip(accumulate(scaled, initial=left), scaled, strict=False)]


def name_stop(stop: Stop) -> str:
    """Return the heading of a column."""
    column = stop.main.column
    if column.is_named or column.parts[0].kind == "step":
        return column.title
    text = _("Returning to “{step}”") if column.is_return else _("Waiting for “{step}”")
    return text.format(step=column.title)


def build_arrow(text: str, left: float, right: float, top: float, *, tip: float = 0.09) -> list[Shape]:
    """Build the labelled arrow above some columns."""
    middle, bottom = top + BAR / 2, top + BAR
    corners = ((left, top), (right - tip, top), (right, middle), (right - tip, bottom), (left, bottom))
    font = choose_font([text], [right - left - 0.12], Font(11, bold=True), 1) or Font(8, bold=True)
    line = "".join(wrap_to_width(text, font, right - left - 0.1, 1))
    return [
        Outline(corners, DARK),
        centre_text(line, font, ((left + right - tip / 2) / 2, middle), TextRole.ON_DARK),
    ]


def title_row(title: str, top: float, height: float) -> Shape:
    """Return the title of a row, in the left gutter."""
    return centre_text(title, Font(9, bold=True), (MARGIN, top + height / 2), TextRole.FAINT, Align.LEFT)


def move_down(shape: Shape, distance: float) -> Shape:
    """Return an outline or a text, lower by some inches."""
    if isinstance(shape, Outline):
        return replace(shape, points=tuple((x, y + distance) for x, y in shape.points))
    assert isinstance(shape, TextBlock)
    return replace(shape, box=replace(shape.box, y=shape.box.y + distance))
