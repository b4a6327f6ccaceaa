"""Layout of the designer's rows: what customers do and think, their pain points and the opportunities."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from journeysim.language import _
from journeysim.report.drawing.formats import RESEARCH_TITLES
from journeysim.report.drawing.shapes import (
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
from journeysim.report.drawing.slide.labels import MIN_FONT_SIZE, Room, choose_font, share_room

_COLOURS = ("#EEF1F4", "#FFF4C2", "#FDE3D8", "#DFF1DA")
_PAD, _MIN_WIDTH = 0.04, 1.05
_MAX_LINES_ON_SLIDE, _MAX_LINES_ON_PAGE = 4, 12
_MIN_STEPS_IN_TABLE, _MAX_STEPS_IN_TABLE = 3, 6


def list_steps(columns: Sequence[Column]) -> list[Column]:
    """List the columns that can have notes, or nothing if none has any."""
    steps = [column for column in columns if column.kind in ("step", "back")]
    return steps if any(any(column.notes) for column in steps) else []


def lay_out_notes(
    columns: Sequence[Column], boxes: Sequence[Box], margin: float, top: float, largest: int
) -> tuple[list[Shape], float]:
    """Lay out the rows under the steps of a slide. The bottom edge is infinite if they do not fit."""
    steps = list_steps(columns)
    own = [box for column, box in zip(columns, boxes, strict=True) if column in steps]
    rooms = share_room(own, [1.0] * len(own), boxes[0].x, boxes[-1].right)
    rooms = [_centre_room(room) for room in rooms]
    widths = [room.width - 2 * _PAD for room in rooms for _note in _COLOURS]
    font = choose_font(
        [note for step in steps for note in step.notes], widths, Font(largest), _MAX_LINES_ON_SLIDE
    )
    return ([], math.inf) if font is None else _lay_out_rows(steps, rooms, font, margin, top)


def _centre_room(room: Room) -> Room:
    """Trim a room to lie evenly under its step, as far as that leaves enough width."""
    width = min(room.width, max(2 * min(room.centre - room.left, room.right - room.centre), _MIN_WIDTH))
    middle = room.find_middle(width)
    return Room(room.centre, middle - width / 2, middle + width / 2)


def iter_note_tables(
    columns: Sequence[Column], left: float, right: float, margin: float
) -> Iterator[tuple[list[Shape], float]]:
    """Yield tables of the notes for further pages, each with a few steps, its top at 0, and its height."""
    steps = [step for step in list_steps(columns) if any(step.notes)]
    size = math.ceil(len(steps) / math.ceil(len(steps) / _MAX_STEPS_IN_TABLE)) if steps else 1
    width = (right - left) / max(size, _MIN_STEPS_IN_TABLE)
    for first in range(0, len(steps), size):
        part = steps[first : first + size]
        rooms = [
            Room(left + (n + 0.5) * width, left + n * width + 0.03, left + (n + 1) * width - 0.03)
            for n in range(len(part))
        ]
        names = [
            room.place(step.title, Font(11, bold=True), 0.0, TextRole.STRONG)
            for step, room in zip(part, rooms, strict=True)
        ]
        notes = [note for step in part for note in step.notes]
        font = choose_font(notes, [width - 0.15] * len(notes), Font(11), 6) or Font(MIN_FONT_SIZE)
        rows, bottom = _lay_out_rows(part, rooms, font, margin, max(each.box.bottom for each in names) + 0.05)
        yield [*names, *rows], bottom


def _lay_out_rows(
    steps: Sequence[Column], rooms: Sequence[Room], font: Font, margin: float, top: float
) -> tuple[list[Shape], float]:
    shapes: list[Shape] = []
    for row, title in enumerate((_("Action"), *map(_, RESEARCH_TITLES))):
        wrapped = [
            wrap_to_width(step.notes[row], font, room.width - 2 * _PAD, _MAX_LINES_ON_PAGE)
            for step, room in zip(steps, rooms, strict=True)
        ]
        if not any(wrapped):
            continue
        height = max(map(len, wrapped)) * compute_line_height(font) + 2 * _PAD
        label = Font(9, bold=True)
        shapes.append(
            place_text(
                (title,), label, margin, top + (height - compute_line_height(label)) / 2, ink=TextRole.FAINT
            )
        )
        for lines, room in zip(wrapped, rooms, strict=True):
            if lines:
                y = top + (height - len(lines) * compute_line_height(font)) / 2
                shapes.append(
                    outline_box(Box(room.left, top, room.width, height), _COLOURS[row], radius=0.04)
                )
                shapes.append(
                    place_text(
                        lines, font, room.left + room.width / 2, y, align=Align.CENTRE, ink=TextRole.STRONG
                    )
                )
        top += height + 0.04
    return shapes, top
