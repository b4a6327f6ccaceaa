"""The background of the animation: the slide's columns and bands as SVG, and their geometry."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import asdict, replace
from html import escape
from typing import Any, NamedTuple

import numpy as np

from journeysim.language import _
from journeysim.report.drawing.curve import Mood, build_face
from journeysim.report.drawing.shapes import (
    POINTS_PER_INCH,
    Align,
    Box,
    Font,
    Outline,
    Shape,
    TextBlock,
    TextRole,
    centre_text,
    measure_text,
    outline_box,
    wrap_to_width,
)
from journeysim.report.drawing.slide import Band, SlideContent, lay_out_columns, lay_out_headings, shade_waits
from journeysim.report.drawing.slide.band import (
    FINISHED_COLOUR,
    OPEN_COLOUR,
    STEP_COLOUR,
    WAITING_COLOUR,
    lay_out_flow,
    lay_out_times,
    lay_out_work,
)
from journeysim.report.drawing.slide.columns import measure_captions
from journeysim.report.drawing.slide.labels import GAP
from journeysim.utils.tones import BASELINE_COLOUR, OPTION_COLOUR

_LEFT, _WIDTH, _HEIGHT = 1.0, 10.7, 5.75
"""The picture in inches, which leaves room on a slide for the headline, the totals and the controls."""
_COLUMN_WIDTH = 0.5
"""The mean width of a column below which the picture grows."""
_TITLE_HEIGHT, _EXITS_HEIGHT, _LANE_HEIGHTS = 0.34, 0.33, (0.8, 3.6)
_TINTS = {
    STEP_COLOUR: "#A9C6E3",
    WAITING_COLOUR: "#C3D8EC",
    OPEN_COLOUR: "#DAE7F4",
    FINISHED_COLOUR: "#ECF0F4",
}
"""The band is paler than on the slide, so that the faces stand out."""
_ANCHORS = {Align.LEFT: "start", Align.CENTRE: "middle", Align.RIGHT: "end"}
_FACE_POINTS = 24
_EXIT_FONTS, _MAX_EXIT_WIDTH = (Font(13.5, bold=True), Font(8)), 1.0
"""The fonts of a running count and its label, as in ``player.css``, and the width of the longest label."""


class ExitCounter(NamedTuple):
    """A running count below the bands."""

    column: int
    kind: str  # gave_up, lost or enquiries
    label: str
    most: int  # the largest number that it will show


def find_main_wait(content: SlideContent) -> int | None:
    """Return the column of the wait that the headline is about, or else of the one that takes most time."""
    minutes = {
        number: cell.reached.value * cell.duration_min.value
        for number, (column, cell) in enumerate(zip(content.columns, content.bands[0].cells, strict=True))
        if column.is_wait
    }
    return content.focus if content.focus in minutes else max(minutes, key=minutes.__getitem__, default=None)


def lay_out_scene(content: SlideContent, exits: Sequence[ExitCounter]) -> dict[str, Any]:
    """Return the picture and the faces as SVG, with the geometry of the columns and bands."""
    main = find_main_wait(content)
    boxes = lay_out_columns(content, _LEFT, max(_WIDTH, _LEFT + _COLUMN_WIDTH * len(content.columns)))
    headings, first = lay_out_headings(content, boxes, 0.0)
    top, width = first + measure_captions(content) + 0.03, boxes[-1].right + 0.1
    margins = sum(_lay_out_band(content, band, boxes, 0.0, 0.0).bottom for band in content.bands)
    room = _HEIGHT * width / (_WIDTH + 0.1) - top - margins
    lane = min(max(room / len(content.bands), _LANE_HEIGHTS[0]), _LANE_HEIGHTS[1])
    shapes, times, bands = [*headings], [], []
    for band in content.bands:
        layout = _lay_out_band(content, band, boxes, top, lane)
        title, right = _lay_out_title(band.title, top, width, is_option=band is not content.bands[0])
        shapes += [*layout.shapes, *title]
        times += layout.times
        geometry = {"lane": asdict(layout.lane), "blocks": [*map(asdict, layout.blocks)]}
        bands.append({"top": top, "height": layout.bottom - top, "title_width": right, **geometry})
        top = layout.bottom
    size = f"{width * POINTS_PER_INCH:.1f} {top * POINTS_PER_INCH:.1f}"
    unmarked = replace(content, columns=tuple(replace(each, is_worst=False) for each in content.columns))
    svg = _format_svg([*shade_waits(unmarked, boxes, first, top), *shapes])
    faces = [build_face((0, 0), _FACE_POINTS / POINTS_PER_INCH, mood) for mood in Mood]
    return {
        "picture": f'<svg viewBox="0 0 {size}">{svg}<g class="average">{_format_svg(times)}</g></svg>',
        "width": width,
        "height": top,
        "faces": [[*map(_describe_path, face)] for face in faces],
        "columns": [
            {"x": box.x, "width": box.width, "is_wait": column.is_wait, "is_focus": number == main}
            | {"title": column.name}
            for number, (column, box) in enumerate(zip(content.columns, boxes, strict=True))
        ],
        "exits": _lay_out_exits(exits, boxes),
        "bands": bands,
    }


def _lay_out_exits(exits: Sequence[ExitCounter], boxes: Sequence[Box]) -> list[dict[str, Any]]:
    """Place the counts side by side, without the longest labels where one is pushed out of its column."""
    centres, reach = (
        np.array([getattr(boxes[each.column], key) for each in exits]) for key in ("middle", "width")
    )
    numbers = np.array([measure_text(f"{each.most:,}", _EXIT_FONTS[0]) for each in exits])
    texts = [wrap_to_width(each.label, _EXIT_FONTS[1], _MAX_EXIT_WIDTH, 1)[0] for each in exits]
    labels = np.array([measure_text(text, _EXIT_FONTS[1]) for text in texts])
    while True:
        widths = np.maximum(numbers, labels) + GAP
        packed = widths.cumsum() - widths / 2
        shifts = centres - packed
        xs = packed + (np.maximum.accumulate(shifts) + np.minimum.accumulate(shifts[::-1])[::-1]) / 2
        strays = centres[abs(xs - centres) > reach / 2 + GAP]
        excess = (labels - numbers) * (abs(centres[:, np.newaxis] - strays) < _MAX_EXIT_WIDTH).any(axis=1)
        if not (excess > 0).any():
            break
        labels[excess.argmax()] = 0.0
    return [
        {
            "column": each.column,
            "kind": each.kind,
            "x": x,
            "label": text if width else "",
            "title": each.label,
        }
        for each, x, text, width in zip(exits, xs.tolist(), texts, labels, strict=True)
    ]


class _BandLayout(NamedTuple):
    shapes: list[Shape]
    times: list[Shape]  # the averages, which a lesson hides until its answer
    lane: Box
    blocks: Sequence[Box]
    bottom: float


def _lay_out_band(
    content: SlideContent, band: Band, boxes: Sequence[Box], top: float, lane_height: float
) -> _BandLayout:
    """Stack the slide's rows, with room above and below for the page's running counts."""
    times, y = lay_out_times(content, band, boxes, top + _TITLE_HEIGHT)
    at = (0.02, top + _TITLE_HEIGHT + 0.11)
    label = centre_text(_("Average"), Font(9, bold=True), at, TextRole.FAINT, Align.LEFT)
    lane = Box(boxes[0].x, y, boxes[-1].right - boxes[0].x, lane_height)
    flow, blocks = lay_out_flow(content, band, boxes, lane)
    work, bottom = lay_out_work(band, boxes, lane.bottom + _EXITS_HEIGHT)
    pale = [
        replace(each, fill=_TINTS.get(each.fill, each.fill)) for each in flow if isinstance(each, Outline)
    ]
    return _BandLayout([*pale, *work], [label, *times], lane, blocks, bottom + 0.02)


def _lay_out_title(title: str, top: float, width: float, *, is_option: bool) -> tuple[list[Shape], float]:
    """Return the line above a band with the option's name, and the right edge of that name."""
    ink, colour = (TextRole.ON_DARK, OPTION_COLOUR) if is_option else (TextRole.STRONG, BASELINE_COLOUR)
    text = centre_text(title, Font(12, bold=True), (0.1, top + 0.135), ink, Align.LEFT)
    line, label = (
        Outline(((0, top), (width, top)), stroke=colour, width=1.2),
        Box(0, top, text.box.width + 0.2, 0.27),
    )
    return [line, outline_box(label, colour), text], label.right


def _describe_path(outline: Outline) -> dict[str, Any]:
    """Return the attributes of an SVG path, in points."""
    points = " ".join(f"{x * POINTS_PER_INCH:.2f},{y * POINTS_PER_INCH:.2f}" for x, y in outline.points)
    return {
        "d": f"M{points}{'Z' if outline.fill else ''}",
        "fill": outline.fill or "none",
        "stroke": outline.stroke or "none",
        "stroke-width": outline.width,
    } | ({"stroke-dasharray": " ".join(map(str, outline.dash))} if outline.dash else {})


def _format_svg(shapes: Iterable[Shape]) -> str:
    elements = []
    for shape in shapes:
        if isinstance(shape, TextBlock):
            style = (
                f'font-size="{shape.font.size:.3g}" font-weight="{700 if shape.font.bold else 400}" '
                f'fill="{shape.colour}" text-anchor="{_ANCHORS[shape.align]}"'
            )
            for x, y, line in shape.list_lines():
                position = f'x="{x * POINTS_PER_INCH:.1f}" y="{y * POINTS_PER_INCH:.1f}"'
                elements.append(f"<text {position} {style}>{escape(line)}</text>")
        else:
            assert isinstance(shape, Outline)
            attributes = " ".join(f'{name}="{value}"' for name, value in _describe_path(shape).items())
            elements.append(f"<path {attributes}/>")
    return "".join(elements)
