"""The bars that show which steps form one conversation, in the journey diagram and on a slide."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import groupby

from journeysim.language import _
from journeysim.report.drawing.shapes import (
    Box,
    Font,
    Shape,
    TextRole,
    centre_text,
    measure_text,
    outline_box,
)

BAR_HEIGHT = 0.18
_FILL, _EDGE, _FONT, _INSET = "#DCE8F3", "#8FAAC4", Font(8), 0.02


def lay_out_conversations(steps: Iterable[tuple[int, Box]], top: float) -> Iterator[Shape]:
    """Yield a bar across neighbouring steps, given each step's conversation (0 for none) and its column.

    A conversation that is interrupted, or continues in another row, has several bars with one number.
    """
    for number, run in groupby(steps, lambda step: step[0]):
        if not number:
            continue
        boxes = [box for _number, box in run]
        bar = Box(boxes[0].x + _INSET, top, boxes[-1].right - boxes[0].x - 2 * _INSET, BAR_HEIGHT)
        label = _("conversation {n}").format(n=number)
        if measure_text(label, _FONT) > bar.width - 2 * _INSET:
            label = str(number)
        yield outline_box(bar, _FILL, _EDGE, radius=0.06)
        yield centre_text(label, _FONT, (bar.middle, top + BAR_HEIGHT / 2), TextRole.STRONG)
