"""Layout of the band that shows how many of 100 customers continue, with its times, exits and back office."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

import numpy as np

from journeysim.language import _
from journeysim.report.drawing.curve import WHITE
from journeysim.report.drawing.shapes import (
    Align,
    Box,
    Font,
    Outline,
    Point,
    Shape,
    TextRole,
    centre_text,
    compute_line_height,
    measure_text,
    outline_box,
)
from journeysim.report.drawing.slide.content import Band, Cell, Column, Exit
from journeysim.report.drawing.slide.labels import (
    MIN_FONT_SIZE,
    Room,
    choose_font,
    highlight,
    mark_change,
    measure_longest_word,
    share_room,
)
from journeysim.report.drawing.slide.story import SlideContent
from journeysim.utils.tones import BAD_COLOUR, BASELINE_COLOUR, GOOD_COLOUR, OPTION_COLOUR, Tone
from journeysim.utils.units import FloatArray

STEP_COLOUR, WAITING_COLOUR, OPEN_COLOUR, FINISHED_COLOUR = GOOD_COLOUR, "#86B0D8", "#BCD5EC", "#DDE6EE"
EXIT_COLOURS = {"gave_up": BAD_COLOUR, "lost": "#66727F"}
_EXIT_INKS = {"gave_up": TextRole.WORSE, "lost": TextRole.PLAIN}
_ARROW_LENGTHS = 0.22, 0.12
"""How far an arrow reaches below a single band, and below each of two."""
_SMALL, _SMALL_BOLD = Font(MIN_FONT_SIZE), Font(MIN_FONT_SIZE, bold=True)
_MIN_SHOWN_TIMES = 1.15
_LABEL_X = 0.98
"""Distance from the left edge of the row titles to the first column, in inches."""


def measure_band_texts(content: SlideContent, band: Band, boxes: Sequence[Box]) -> float:
    """Return the height that a band needs besides its lane."""
    rows = (
        lay_out_times(content, band, boxes, 0),
        _lay_out_exits(content, band, boxes, 0),
        lay_out_work(band, boxes, 0),
    )
    return sum(row[-1] for row in rows)


def lay_out_band(
    content: SlideContent, band: Band, boxes: Sequence[Box], top: float, lane_height: float
) -> list[Shape]:
    """Lay out a band with its numbers. 100 customers fill ``lane_height`` inches."""
    times, y = lay_out_times(content, band, boxes, top)
    lane = Box(boxes[0].x, y, boxes[-1].right - boxes[0].x, lane_height)
    exits, y = _lay_out_exits(content, band, boxes, lane.bottom)
    flow, blocks = lay_out_flow(content, band, boxes, lane)
    bars = _build_time_bars(content, band, boxes, lane.y - 0.02)
    arrows: list[Shape] = []
    labels = [*_label_rows(top, lane)]
    for column, cell, box, block in zip(content.columns, band.cells, boxes, blocks, strict=True):
        arrows += _build_exit_arrows(cell, box, lane, _ARROW_LENGTHS[len(content.bands) - 1])
        labels += _label_block(column, cell, block, lane, _measure_step_width(content, boxes))
    return [*arrows, *flow, *bars, *labels, *times, *exits, *lay_out_work(band, boxes, y)[0]]


def lay_out_flow(
    content: SlideContent, band: Band, boxes: Sequence[Box], lane: Box
) -> tuple[list[Shape], tuple[Box, ...]]:
    """Return the shapes of a band without its numbers, and the area that each column's customers fill."""
    cells, width = (
        [*zip(content.columns, band.cells, boxes, strict=True)],
        _measure_step_width(content, boxes),
    )
    blocks = tuple(_place_block(*each, lane, width) for each in cells)
    shapes: list[Shape] = [*_build_flow(cells, blocks, lane)]
    for (column, cell, _box), block in zip(cells, blocks, strict=True):
        if cell.reached.value > 0 and (not column.is_wait or cell.is_partial):
            shapes.append(outline_box(block, WAITING_COLOUR if column.is_wait else STEP_COLOUR, radius=0.035))
    return shapes, blocks


def _measure_step_width(content: SlideContent, boxes: Sequence[Box]) -> float:
    return min(
        [
            0.62,
            *(0.85 * box.width for each, box in zip(content.columns, boxes, strict=True) if not each.is_wait),
        ]
    )


def _label_rows(top: float, lane: Box) -> Iterator[Shape]:
    for text, y in ((_("Time"), top + 0.11), (_("Of 100"), lane.y + min(lane.height / 2, 0.3))):
        yield centre_text(text, Font(9, bold=True), (lane.x - _LABEL_X, y), TextRole.FAINT, Align.LEFT)


def _place_block(column: Column, cell: Cell, box: Box, lane: Box, step_width: float) -> Box:
    width = box.width - 0.08 if column.is_wait else step_width
    above = 0.0 if column.kind == "end" else cell.finished[0]
    share = min(cell.reached.value, cell.kept[0] - above)
    return Box(box.middle - width / 2, lane.y + above * lane.height, width, max(share * lane.height, 0.025))


def _build_flow(
    cells: Sequence[tuple[Column, Cell, Box]], blocks: Sequence[Box], lane: Box
) -> Iterator[Outline]:
    """Yield the band. It narrows from below where customers are lost, and fades from above as they finish."""
    has_block = np.array([not column.is_wait or cell.is_partial for column, cell, _box in cells])
    lefts, middles, rights = np.array([(box.x, box.middle, box.right) for _column, _cell, box in cells]).T
    # It changes after a step's block, and before the next one.
    starts = np.where(has_block, [each.right for each in blocks], middles + 0.1)
    limits = np.append(np.where(has_block, [each.x for each in blocks], middles)[1:], lane.right)
    ends = np.maximum(rights, np.minimum(limits, starts + 0.7))
    right = middles[-1].item() if cells[-1][0].kind == "end" else lane.right

    def trace_edge(
        shares: Sequence[tuple[float, float]], start: FloatArray, end: FloatArray
    ) -> tuple[Point, ...]:
        changes = np.diff(shares)[:, 0]
        xs = np.unique([lane.x, *np.linspace(start, end, 9)[:, changes != 0].ravel(), right])[::-1]
        ramps = np.clip((xs[:, np.newaxis] - start) / (end - start), 0, 1)
        ys = lane.y + (shares[0][0] + (ramps * ramps * (3 - 2 * ramps)) @ changes) * lane.height
        return (lane.x, lane.y), (right, lane.y), *zip(xs.tolist(), ys.tolist(), strict=True)

    # In a wait that all share, it narrows early enough to make room for the arrows.
    narrowing = np.where(has_block, starts, lefts), np.where(has_block, ends, starts)
    yield Outline(trace_edge([cell.kept for _column, cell, _box in cells], *narrowing), OPEN_COLOUR)
    if any(cell.finished[0] > 0.005 for column, cell, _box in cells if column.kind != "end"):
        yield Outline(
            trace_edge([cell.finished for _column, cell, _box in cells], starts, ends), FINISHED_COLOUR
        )


def _build_exit_arrows(cell: Cell, box: Box, lane: Box, length: float) -> Iterator[Outline]:
    """Yield an arrow for each kind of exit, whose width grows with its share."""
    shares = {
        kind: sum(each.share.value for each in cell.exits if each.kind == kind) for kind in EXIT_COLOURS
    }
    widths = {
        kind: min(max(share * lane.height, 0.025), box.width / 3, 1.6 * length)
        for kind, share in shares.items()
        if any(each.has_arrow for each in cell.exits if each.kind == kind)
    }
    left = box.middle - (sum(widths.values()) + 0.09 * (len(widths) - 1)) / 2
    top, tip = lane.y + cell.kept[1] * lane.height, lane.bottom + length
    for kind, width in widths.items():
        right, neck = left + width, tip - min(0.06 + 0.3 * width, 0.7 * length)
        head = (
            (right, neck),
            (right + 0.04, neck),
            (left + width / 2, tip),
            (left - 0.04, neck),
            (left, neck),
        )
        yield Outline(((left, top), (right, top), *head), EXIT_COLOURS[kind])
        left = right + 0.09


def _label_block(column: Column, cell: Cell, block: Box, lane: Box, step_width: float) -> Iterator[Shape]:
    """Yield the number of customers in a column, inside its block if there is room."""
    if column.timed and column.timed[0].kind != "step" and not cell.is_partial:
        return
    text = cell.reached.text
    size = min(14.0, 14 * (step_width - 0.04) / measure_text("100", Font(14, bold=True)))
    font = Font(max(min(size, block.height * 62), min(size, 10)), bold=True)
    height, ink = compute_line_height(font), TextRole.STRONG if column.is_wait else TextRole.ON_DARK
    y = block.y + block.height / 2
    is_inside = block.height >= height * 0.8
    if not is_inside:
        is_above = block.y - lane.y >= height
        y, ink = block.y - height / 2 if is_above else block.bottom + height / 2, TextRole.STRONG
    label = centre_text(text, font, (block.middle, y), ink)
    # More customers also get this far if fewer are lost earlier, which is marked where it happens.
    if cell.reached.is_changed and cell.is_partial:
        label = replace(label, ink=TextRole.STRONG)
        width = label.box.width + 0.1
        yield outline_box(replace(label.box, x=block.middle - width / 2, width=width), WHITE, "#16202B", 0.06)
    yield label
    if cell.times >= _MIN_SHOWN_TIMES and not column.is_wait:
        below = max(label.box.bottom, block.bottom if block.height < height + 0.3 else 0.0)
        is_dark = below < block.bottom
        if below + 0.14 <= lane.bottom + (0.0 if cell.exits else 0.15):
            ink = TextRole.ON_DARK if is_dark else TextRole.PLAIN
            yield centre_text(f"×{cell.times:.1f}", _SMALL, (block.middle, below + 0.075), ink)


def lay_out_times(
    content: SlideContent, band: Band, boxes: Sequence[Box], top: float
) -> tuple[list[Shape], float]:
    """Lay out the waits and any clear change of a service time. Other times are added if there is room.

    All bands use the same positions and fonts.
    """
    columns, last = content.columns, content.bands[-1].cells
    is_main = [
        each.kind != "step" or bool(cell.duration_min.judge())
        for each, cell in zip(columns, last, strict=True)
    ]
    is_roomy = min(box.width for box in boxes) >= 0.6
    shown = [number for number in range(len(columns)) if is_main[number] or is_roomy]
    longest = [
        max(
            (_format_time(columns[n], each.cells[n]) for each in content.bands),
            key=lambda text: measure_text(text, _SMALL),
        )
        for n in shown
    ]
    weights = [1.0 if is_main[number] else 0.7 for number in shown]
    needs = [measure_text(text, _SMALL_BOLD) * weight for text, weight in zip(longest, weights, strict=True)]
    rooms = share_room([boxes[number] for number in shown], needs, boxes[0].x - 0.3, boxes[-1].right + 0.05)
    widths = [room.width / weight for room, weight in zip(rooms, weights, strict=True)]
    largest = (
        choose_font(longest, widths, Font(12 if len(content.bands) == 1 else 11, bold=True), 1) or _SMALL_BOLD
    )
    shapes: list[Shape] = []
    bottom = top + 0.2
    for number, room in zip(shown, rooms, strict=True):
        column, cell = columns[number], band.cells[number]
        if cell.duration_min.value > 0 or (column.is_wait and cell.duration_min.value == 0):
            font = largest if is_main[number] else Font(max(MIN_FONT_SIZE, round(largest.size * 0.75)))
            y, ink = (
                top + 0.11 - compute_line_height(font) / 2,
                TextRole.STRONG if is_main[number] else TextRole.FAINT,
            )
            block = room.place(_format_time(column, cell), font, y, ink)
            shapes += highlight(block, _judge_time(cell))
            bottom = max(bottom, block.box.bottom)
    return shapes, bottom + 0.03


def _format_time(column: Column, cell: Cell) -> str:
    template = _("{time}, rising") if cell.is_rising else _("in {time}") if column.kind == "end" else "{time}"
    text = mark_change(template.format(time=cell.duration_min.text), cell.duration_min.judge())
    return f"{text} + {mark_change(cell.queue_min.text, cell.queue_min.judge())}" if cell.queue_min else text


def _judge_time(cell: Cell) -> Tone | None:
    return cell.duration_min.judge() or (cell.queue_min.judge() if cell.queue_min else None)


def _build_time_bars(content: SlideContent, band: Band, boxes: Sequence[Box], y: float) -> Iterator[Outline]:
    """Yield a bar above each wait, on one linear scale for all waits and options."""
    colour = BASELINE_COLOUR if band is content.bands[0] else OPTION_COLOUR
    waits = [n for n, each in enumerate(content.columns) if each.is_wait]
    minutes_per_inch = max((content.longest_min[n] / (boxes[n].width - 0.08) for n in waits), default=0.0)
    for n in waits:
        if (minutes := band.cells[n].duration_min.value) > 0:
            yield outline_box(Box(boxes[n].x + 0.04, y, minutes / minutes_per_inch, 0.06), colour)


def _lay_out_exits(
    content: SlideContent, band: Band, boxes: Sequence[Box], top: float
) -> tuple[list[Shape], float]:
    """Lay out how many customers leave in each column and how, on one line each if there is room."""
    numbers = [n for n in range(len(boxes)) if any(each.cells[n].exits for each in content.bands)]
    exits = [[one for each in content.bands for one in each.cells[n].exits] for n in numbers]
    needs = [max(measure_longest_word(each.label, _SMALL) for each in its) for its in exits]
    rooms = share_room([boxes[number] for number in numbers], needs, boxes[0].x - 0.3, boxes[-1].right)
    widths = [room.width for room, its in zip(rooms, exits, strict=True) for _exit in its]
    inline = choose_font(
        [_format_exit(each) for its in exits for each in its], widths, Font(11, bold=True), 1
    )
    font = choose_font([each.label for its in exits for each in its], widths, Font(9), 1) or _SMALL
    shapes: list[Shape] = []
    first, bottom = top + _ARROW_LENGTHS[len(content.bands) - 1] + 0.02, top + 0.06
    for number, room in zip(numbers, rooms, strict=True):
        y = first
        # Where even one word is too wide, the colour and the legend must do.
        for each in (
            one if measure_longest_word(one.label, font) <= room.width else replace(one, label="")
            for one in band.cells[number].exits
        ):
            tone, ink = each.share.judge(), _EXIT_INKS[each.kind]
            texts = [(_format_exit(each), inline or font)]
            if inline is None and y == first:
                texts = [(mark_change(each.share.text, tone), Font(11, bold=True)), (each.label, font)]
            for line, (text, its) in enumerate(texts):
                block = room.place(text, its, y, ink)
                shapes += highlight(block, None if line else tone)
                y = block.box.bottom
            bottom = max(bottom, y)
    return shapes, bottom


def _format_exit(exit_: Exit) -> str:
    text = _("{people} {leave}").format(people=exit_.share.text, leave=exit_.label)
    return mark_change(text if exit_.label else exit_.share.text, exit_.share.judge())


def lay_out_work(band: Band, boxes: Sequence[Box], top: float) -> tuple[list[Shape], float]:
    """Lay out the line of visibility and the work below it, and return their bottom edge too."""
    numbers = [number for number, cell in enumerate(band.cells) if cell.work]
    if not numbers:
        return [], top
    left, right, line = boxes[0].x, boxes[-1].right, top + 0.04
    needs = [max(measure_text(title, _SMALL) for title, _detail in band.cells[n].work) for n in numbers]
    rooms = share_room([boxes[number] for number in numbers], needs, left + 0.2, right)
    shapes: list[Shape] = [
        Outline(((left - _LABEL_X, line), (right, line)), stroke="#5C6874", width=0.9, dash=(5, 3)),
        centre_text(
            _("line of visibility"), _SMALL, (left - _LABEL_X, line + 0.1), TextRole.FAINT, Align.LEFT
        ),
        centre_text(
            _("Back office"), Font(9, bold=True), (left - _LABEL_X, line + 0.26), TextRole.FAINT, Align.LEFT
        ),
    ]
    top, lowest = line + 0.05, line + 0.32
    for number, room in zip(numbers, rooms, strict=True):
        work = band.cells[number].work
        width = min(
            room.width, max(boxes[number].width - 0.1, len(work) * (max(map(_measure_work, work)) + 0.16))
        )
        left = room.find_middle(width) - width / 2
        # Work in parallel stands side by side if there is room, and otherwise underneath.
        across = len(work) if width / len(work) >= max(map(_measure_work, work)) + 0.1 else 1
        y = bottom = top
        for index, (title, detail) in enumerate(work):
            box = Box(left + width / across * (index % across), y, width / across - 0.03 * (across > 1), 0.0)
            inner = Room(box.middle, box.x + 0.03, box.right - 0.03)
            name = inner.place(title, _SMALL_BOLD, y + 0.015, TextRole.STRONG)
            note = inner.place(detail, _SMALL, name.box.bottom, TextRole.FAINT)
            shapes += [
                outline_box(replace(box, height=note.box.bottom - y), WHITE, "#7C8894", 0.05),
                name,
                note,
            ]
            bottom = max(bottom, note.box.bottom)
            y = top if across > 1 else bottom + 0.03
        lowest = max(lowest, bottom)
    return shapes, lowest + 0.04


def _measure_work(work: tuple[str, str]) -> float:
    return max(measure_text(work[0], _SMALL_BOLD), measure_text(work[1], _SMALL))
