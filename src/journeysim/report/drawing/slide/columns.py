"""Layout of a slide's columns: their widths, their stages and names, and the stripes behind waits."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import accumulate, groupby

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
    compute_line_height,
    measure_text,
    outline_box,
    place_text,
    wrap_to_width,
)
from journeysim.report.drawing.slide.content import Column
from journeysim.report.drawing.slide.labels import (
    GAP,
    MIN_FONT_SIZE,
    Room,
    choose_font,
    measure_longest_word,
    share_room,
)
from journeysim.report.drawing.slide.story import SlideContent

WAIT_COLOUR, _WORST_COLOUR, _FOCUS_COLOUR, _STAGE_COLOUR = "#F5F3EC", "#FCECE7", "#ECEFF3", "#33475B"
_CAPTION_HEIGHT, _MAX_NAMED_COLUMNS = 0.19, 12
"""With more columns, waits have a one-word caption, and leave their heading to the step beside them."""
_MIN_WIDTHS = {"step": 0.42, "end": 0.5, "back": 0.6, "queue": 0.44, "delay": 0.4}
_SMALL_BOLD = Font(MIN_FONT_SIZE, bold=True)
_TIP = 0.09
"""Length of the point of a stage's arrow, in inches."""


def _group_stages(columns: Sequence[Column]) -> list[tuple[str, list[int]]]:
    """Return each stage with the indices of its columns; nothing if the stages only repeat the steps."""
    if all(each.stage == each.title for each in columns if each.parts and not each.is_named):
        return []
    groups = groupby(range(len(columns)), lambda number: columns[number].stage)
    return [(stage, [*numbers]) for stage, numbers in groups]


def measure_captions(content: SlideContent) -> float:
    """Return the height of the captions of waits, which is 0 if they have headings instead."""
    return _CAPTION_HEIGHT * (len(content.columns) > _MAX_NAMED_COLUMNS)


def _name_columns(content: SlideContent) -> list[Column]:
    """Return the columns with their headings as titles, which are empty where a caption must do."""
    waiting = _("Waiting for “{step}”")
    texts = {"queue": _("Queue for “{step}”"), "delay": waiting, "back": waiting}
    texts["return"] = _("Returning to “{step}”")
    texts = {"queue": "", "delay": "", "return": ""} if measure_captions(content) else texts

    def build_title(column: Column) -> str:
        return texts.get("return" if column.is_return else column.kind, "{step}").format(step=column.title)

    return [each if each.is_named else replace(each, title=build_title(each)) for each in content.columns]


def _measure_two_lines(text: str, font: Font) -> float:
    """Return roughly the width at which a text takes at most two lines."""
    return max(measure_longest_word(text, font), 0.55 * measure_text(text, font))


def lay_out_columns(content: SlideContent, left: float, right: float) -> tuple[Box, ...]:
    """Return the horizontal extent of each column. Each gets what its texts need, and a part of the rest."""
    columns = _name_columns(content)
    widths = np.array([_MIN_WIDTHS[each.kind] for each in columns])
    for number, column in enumerate(columns):
        if column.title:
            # A name can spread over half of each wait beside it.
            beside = [each for each in columns[max(number - 1, 0) : number + 2] if not each.title]
            titles = [column.title, *(title for title, _detail in content.bands[0].cells[number].work)]
            need = max(measure_longest_word(title, Font(9, bold=True)) for title in titles)
            need = max(need, min(measure_text(column.title, _SMALL_BOLD) / (2 + column.is_wait), 0.9)) + GAP
            widths[number] = max(widths[number], min(need, 1.3) - 0.2 * len(beside))
        labels = [each.label for band in content.bands for each in band.cells[number].exits]
        need = max((_measure_two_lines(label, Font(MIN_FONT_SIZE)) + GAP for label in labels), default=0.0)
        widths[number] = max(widths[number], min(need, 0.9))
    for stage, numbers in _group_stages(content.columns):
        need = min(measure_longest_word(stage, _SMALL_BOLD), 1.2) + 2 * _TIP
        widths[numbers] *= max(1.0, need / widths[numbers].sum())
    # A longer wait is always wider, unless only those who come back have it.
    minutes = content.longest_min * [each.kind != "end" and not each.is_return for each in columns]
    waits = [number for number in minutes.argsort() if columns[number].is_wait]
    widths[waits] = np.maximum.accumulate(widths[waits])
    shares = np.ones(len(columns))
    shares[waits] = 7 * minutes[waits] / (minutes.max() or 1.0) + 1
    widths += max(right - left - widths.sum(), 0.3) * shares / shares.sum()
    scaled: list[float] = (widths * (right - left) / widths.sum()).tolist()
    return tuple(
        Box(x, 0.0, width, 0.0) for x, width in zip(accumulate(scaled, initial=left), scaled, strict=False)
    )


def lay_out_headings(content: SlideContent, boxes: Sequence[Box], top: float) -> tuple[list[Shape], float]:
    """Return the arrows of the stages and the names of the steps, and their bottom edge."""
    shapes, top = _lay_out_stages(content.columns, boxes, top)
    named = [(column, box) for column, box in zip(_name_columns(content), boxes, strict=True) if column.title]
    # Names that do not fit side by side alternate between two rows.
    for rows in (1, 2):
        parts = [named[row::rows] for row in range(rows)]
        rooms = [room for part in parts for room in _share_room(part, boxes)]
        titles = [column.title for part in parts for column, _box in part]
        widths, largest = (
            [each.width for each in rooms],
            Font(13 if len(content.bands) == 1 else 11, bold=True),
        )
        font = choose_font(titles, [width - GAP for width in widths], largest, 2)
        if font is None or font.size < 10:
            # A third line buys larger type only where the names are in one row.
            two_lines = choose_font(titles, widths, Font(10, bold=True), 2) if rows == 2 else None
            font = two_lines or choose_font(titles, widths, Font(10 if rows == 1 else 8, bold=True), 3)
        if font is not None:
            break
    remaining = iter(rooms)
    names: list[list[TextBlock]] = []
    for part in parts:
        blocks = [
            next(remaining).place(
                column.title, font or _SMALL_BOLD, top, TextRole.FAINT if column.is_wait else TextRole.STRONG
            )
            for column, _box in part
        ]
        height = max((each.box.height for each in blocks), default=0.0)
        names.append(
            [replace(each, box=replace(each.box, y=top + (height - each.box.height) / 2)) for each in blocks]
        )
        top += height + 0.03
    return [*shapes, *(block for row in names for block in row)], top


def _share_room(named: Sequence[tuple[Column, Box]], boxes: Sequence[Box]) -> list[Room]:
    needs = [measure_longest_word(column.title, _SMALL_BOLD) for column, _box in named]
    return share_room([box for _column, box in named], needs, boxes[0].x - 0.3, boxes[-1].right + 0.08)


def _lay_out_stages(columns: Sequence[Column], boxes: Sequence[Box], top: float) -> tuple[list[Shape], float]:
    if not (stages := _group_stages(columns)):
        return [], top
    spans = [(boxes[numbers[0]].x, boxes[numbers[-1]].right - 0.03) for _stage, numbers in stages]
    titles, widths = [stage for stage, _numbers in stages], [right - left - _TIP for left, right in spans]
    largest = Font(11, bold=True)
    font = (
        choose_font(titles, widths, largest, 1)
        or choose_font(titles, widths, Font(9, bold=True), 2)
        or _SMALL_BOLD
    )
    wrapped = [wrap_to_width(title, font, width) for title, width in zip(titles, widths, strict=True)]
    bottom = top + max(map(len, wrapped)) * compute_line_height(font) + 0.07
    middle = (top + bottom) / 2
    shapes: list[Shape] = []
    for lines, (left, right) in zip(wrapped, spans, strict=True):
        corners = ((left, top), (right - _TIP, top), (right, middle), (right - _TIP, bottom), (left, bottom))
        x, y = (left + right - _TIP / 2) / 2, middle - len(lines) * compute_line_height(font) / 2
        shapes += [
            Outline(corners, _STAGE_COLOUR),
            place_text(lines, font, x, y, align=Align.CENTRE, ink=TextRole.ON_DARK),
        ]
    return shapes, bottom + 0.04


def shade_waits(content: SlideContent, boxes: Sequence[Box], top: float, bottom: float) -> Iterator[Shape]:
    """Yield a stripe for each wait, with any caption at its top."""
    for column, box in zip(content.columns, boxes, strict=True):
        if column.is_wait or column.is_worst or column.is_focus:
            colour = _FOCUS_COLOUR if column.is_focus else _WORST_COLOUR if column.is_worst else WAIT_COLOUR
            yield outline_box(Box(box.x + 0.01, top, box.width - 0.02, bottom - top), colour, radius=0.05)
        if column.is_wait and measure_captions(content):
            caption = _("queue") if column.kind == "queue" else _("wait")
            font = Font(min(9.0, 9 * (box.width - 0.03) / measure_text(caption, Font(9))))
            yield centre_text(caption, font, (box.middle, top + _CAPTION_HEIGHT / 2 + 0.01), TextRole.FAINT)
