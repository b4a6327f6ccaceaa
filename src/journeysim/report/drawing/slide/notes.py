"""Layout of the designer's rows: what customers do and think, their pain points and the opportunities."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from journeysim.language import _
from journeysim.report.drawing.formats import RESEARCH_TITLES
from journeysim.report.drawing.shapes import (
    NOTE_COLOURS,
    Align,
    Box,
    Font,
    Shape,
    TextRole,
    compute_line_height,
    outline_box,
    place_text,
    wrap_to_width,
)
from journeysim.report.drawing.slide.content import Column
from journeysim.report.drawing.slide.grid import (
    GUTTER,
    MARGIN,
    WIDTH,
    title_row,
)
from journeysim.report.drawing.slide.labels import (
    MIN_FONT_SIZE,
    Room,
    choose_font,
)

ABOVE_CURVE, BELOW_CURVE = (0, 1), (2, 3)
"""The rows of actions and thoughts, and those of pain points and opportunities."""
_PAD, _GAP = 0.035, 0.04
_MAX_LINES = 6
_MIN_STEPS_IN_TABLE, _MAX_STEPS_IN_TABLE = 3, 6


def can_fit_notes(columns: Sequence[Column], boxes: Sequence[Box], font: Font) -> bool:
    """Return whether every note fits its column in a font, in a few lines and without splitting a word."""
    notes = [note for column in columns for note in column.notes]
    return (
        choose_font(notes, [_get_text_width(box) for box in boxes for _row in NOTE_COLOURS], font, _MAX_LINES)
        == font
    )


def _get_text_width(box: Box) -> float:
    return box.width - 2 * _PAD - _GAP


def lay_out_notes(
    columns: Sequence[Column], boxes: Sequence[Box], rows: Sequence[int], font: Font, top: float = 0.0
) -> tuple[list[Shape], float]:
    """Return some rows of notes, and their bottom edge."""
    shapes: list[Shape] = []
    titles, line_height = (_("Action"), *map(_, RESEARCH_TITLES)), compute_line_height(font)
    for row in rows:
        wrapped = [
            wrap_to_width(column.notes[row], font, _get_text_width(box), 2 * _MAX_LINES)
            for column, box in zip(columns, boxes, strict=True)
        ]
        if not any(wrapped):
            continue
        height = max(map(len, wrapped)) * line_height + 2 * _PAD
        shapes.append(title_row(titles[row], top, height))
        for lines, box in zip(wrapped, boxes, strict=True):
            if lines:
                card, y = (
                    Box(box.x + _GAP / 2, top, box.width - _GAP, height),
                    top + (height - len(lines) * line_height) / 2,
                )
                shapes.append(outline_box(card, NOTE_COLOURS[row], radius=0.04))
                shapes.append(place_text(lines, font, box.middle, y, align=Align.CENTRE, ink=TextRole.STRONG))
        top += height + _GAP
    return shapes, top


def iter_note_tables(columns: Sequence[Column]) -> Iterator[tuple[list[Shape], float]]:
    """Yield tables of the notes for further pages, each with a few steps, its top at 0, and its height."""
    steps, left = [column for column in columns if any(column.notes)], MARGIN + GUTTER
    size = math.ceil(len(steps) / math.ceil(len(steps) / _MAX_STEPS_IN_TABLE)) if steps else 1
    width = (WIDTH - MARGIN - left) / max(size, _MIN_STEPS_IN_TABLE)
    for first in range(0, len(steps), size):
        part = steps[first : first + size]
        boxes = [Box(left + number * width, 0, width, 0) for number in range(len(part))]
        names = [
            Room(box.middle, box.x + 0.03, box.right - 0.03).place(
                step.title, Font(11, bold=True), 0.0, TextRole.STRONG
            )
            for step, box in zip(part, boxes, strict=True)
        ]
        fonts = map(Font, range(11, MIN_FONT_SIZE, -1))
        font = next((each for each in fonts if can_fit_notes(part, boxes, each)), Font(MIN_FONT_SIZE))
        top = max(each.box.bottom for each in names) + 0.05
        rows, bottom = lay_out_notes(part, boxes, (*ABOVE_CURVE, *BELOW_CURVE), font, top)
        yield [*names, *rows], bottom
