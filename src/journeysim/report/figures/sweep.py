"""The sweep picture: the links of the chain, each against the value that a grid varies."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from itertools import cycle, pairwise
from typing import Any, NamedTuple

import numpy as np
from matplotlib.figure import Figure

from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.run_result import Run
from journeysim.answer.short.cells import AnswerRow, Cell
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.answer.wording.figures import format_amount, format_range_heading
from journeysim.language import Language, _, use_language
from journeysim.metric_table import LINKS
from journeysim.report.caller_axes import AxesLike
from journeysim.report.drawing.formats import label_baseline
from journeysim.report.figures.board import BANNER, MARGIN, NO_TONE, PALE, STRONG, WIDTH, Board, open_board
from journeysim.report.figures.chain_content import get_drawn_value
from journeysim.report.figures.sweep_content import Point, SweepContent, build_sweep_content
from journeysim.report.line_scales import choose_levels
from journeysim.report.sheet import compute_dodge_offsets, format_axis_numbers
from journeysim.utils.text_tables import measure_display_width
from journeysim.utils.tones import (
    BASELINE_COLOUR,
    GOOD_COLOUR,
    OPTION_COLOUR,
    SEVERAL_OPTION_COLOURS,
    TONES,
    Tone,
)
from journeysim.utils.units import FloatArray

_FLOOR, _CEILING, _INSET, _LABEL_WIDTH = 2.3, 5.3, 0.6, 1.15
_AXIS_WIDTH, _DODGE = 0.5, 0.16
"""The room for the numbers of a vertical axis, and the most by which variants stand apart at one value."""
_LINE_MARKERS = "^vPX<>*"
"""Shapes that tell several lines apart without their colours. Dots and diamonds are taken."""
_RING: Mapping[str, Any] = {"color": GOOD_COLOUR, "mfc": "none", "size": 24}
_RANGE: Mapping[str, Any] = {"color": NO_TONE.colour_on_dark, "marker": "s"}
_Styles = Mapping[str, Mapping[str, Any]]
_HALF_LINE, _MARK_RADIUS = 0.12, 0.09


class _Box(NamedTuple):
    """The room that something takes in a panel."""

    x: float
    y: float
    half_width: float = 0.02
    half_height: float = 0.02

    def is_clear_of(self, others: Sequence[_Box]) -> bool:
        return all(
            abs(self.x - each.x) > self.half_width + each.half_width
            or abs(self.y - each.y) > self.half_height + each.half_height
            for each in others
        )


class _Spot(NamedTuple):
    """Where a point stands in a panel, and what its label says."""

    x: float
    y: float
    band: FloatArray  # the heights of its range
    cell: Cell
    gap: float  # between the point and its label


def plot_sweep(
    result: Run | VariantComparison, ax: AxesLike | None = None, language: Language | None = None
) -> Figure:
    """Plot the main results against the first swept key, with a line for each variant or further value.

    Every axis but that of retention includes zero. Variants stand slightly apart at each value and have
    numbered axes, since only the first one's points are labelled. A `ValueError` is raised without a sweep.
    """
    with (
        use_language(result.scenario.spoken(language)),
        use_language(label_baseline()),
        open_board(ax) as (figure, board),
    ):
        content = build_sweep_content(result)
        styles, (first, *others) = _choose_styles(content), content.panels.values()
        legend = {name: style for name, style in styles.items() if name}
        if any(each.is_recommended for each in content.points):
            legend[_("Recommended")] = _RING
        if any(each.ranges for each in first.values()):
            legend[format_range_heading(result.scenario.replications)] = _RANGE
        board.write_title(content.title, content.footer)
        board.draw_legend(legend)
        keys = [key for key in first if all(key in each for each in others)]
        edges = np.linspace(MARGIN, WIDTH - MARGIN, len(keys) + 1)
        with board.explain_marks():
            for key, left, right in zip(keys, edges, edges[1:], strict=False):
                middle, width, row = (left + right) / 2, right - left - 0.3, first[key].row
                board.draw_banner(left, right, BANNER, _(LINKS[row.link]))
                board.write(middle, BANNER - 0.4, row.label, 16, width, lines=2, va="top")
                board.write(middle, _FLOOR - 0.88, content.key, 15, width, lines=2, va="top")
                room = _AXIS_WIDTH * content.has_variants
                places = _place_points(content.points, left + room + _INSET, right - _INSET)
                _draw_panel(board, content, key, styles, places)
    return figure


def _choose_styles(content: SweepContent) -> _Styles:
    """Return the mark of the baseline, of each line and of any option outside the grid, by name."""
    lines = dict.fromkeys(each.line for each in content.points if each.place is not None)
    colours = cycle(SEVERAL_OPTION_COLOURS if len(lines) > 1 else [OPTION_COLOUR])
    markers = cycle(_LINE_MARKERS if len(lines) > 1 else "o")
    return {
        **{
            each.line: {"color": OPTION_COLOUR, "marker": "D"}
            for each in content.points
            if each.place is None
        },
        content.baseline: {"color": BASELINE_COLOUR},
        **{line: {"color": next(colours), "marker": next(markers)} for line in lines},
    }


def _place_points(points: Sequence[Point], left: float, right: float) -> dict[Point, float]:
    """Return the position of each point. Those outside the grid stand to its left."""
    apart = [*dict.fromkeys(each.line for each in points if each.place is None)]
    places = sorted({each.place for each in points if each.place is not None})
    step = (right - left) / (len(apart) + min(len(places), 3))
    return {
        each: left + step * apart.index(each.line)
        if each.place is None
        else float(np.interp(each.place, (places[0], places[-1]), (left + step * len(apart), right)))
        for each in points
    }


def _draw_panel(
    board: Board, content: SweepContent, key: MetricKey, styles: _Styles, x: Mapping[Point, float]
) -> None:
    panels = {each: content.panels[each.variant][key] for each in x}
    cells = {each: panel.row.cells[each.option] for each, panel in panels.items()}
    ranges = {each: panel.ranges.get(each.option, ()) for each, panel in panels.items()}
    panel = panels[content.points[0]]
    values = np.concatenate([[panel.origin, *map(get_drawn_value, cells.values())], *ranges.values()])
    low = np.nanmin(values)
    if panel.origin:  # a short axis of retention grows downwards, so that it stays below 100%
        low = min(low, np.nanmax(values) - panel.least_scale)
    gaps = {each: 0.33 + 0.2 * cell.text.count("\n") for each, cell in cells.items()}
    # A loss is labelled below its point, which needs room above the ticks.
    floor = _FLOOR + max(
        (2 * gaps[each] - 0.4 for each in x if cells[each].value < panel.origin), default=0.0
    )
    high = max(np.nanmax(values), low + panel.least_scale)
    levels = choose_levels([low, high]) if content.has_variants else [low, high]
    scale = (levels[0], levels[-1]), (floor, _CEILING)
    y = {each: float(np.interp(get_drawn_value(cell), *scale)) for each, cell in cells.items()}
    ends, zero = (min(x.values()), max(x.values())), float(np.interp(panel.origin, *scale))
    if content.has_variants:
        numbers = _format_levels(levels, panel.row)
        _draw_axis(board, ends[0] - 0.4, ends[1] + 0.3, numbers, np.interp(levels, *scale))
    board.draw_line([ends[0] - 0.3, ends[1] + 0.3], [zero] * 2, BASELINE_COLOUR)
    dodged, weight = _dodge_variants(x, [*content.panels]), 0.6 if content.has_variants else 1.0
    taken = _draw_lines(board, styles, dodged, y, 3 * weight)
    taken.append(_Box(sum(ends) / 2, zero, (ends[1] - ends[0]) / 2 + 0.3))
    order = sorted(x, key=lambda each: (not each.is_recommended, not each.is_baseline, x[each] not in ends))
    spots = {
        each: _Spot(x[each], y[each], np.interp(ranges[each], *scale), cells[each], gaps[each])
        for each in order
    }
    for point, spot in spots.items():
        style = styles[content.baseline if point.is_baseline else point.line]
        _draw_point(board, point, style, (dodged[point], spot.y), spot.band, weight)
        if not np.isnan(spot.y):
            radius = _MARK_RADIUS * weight * (2 if point.is_recommended else 1)
            taken.append(_Box(dodged[point], spot.y, radius, radius))
        if spot.band.size:
            taken.append(_Box(dodged[point], spot.band.mean(), _MARK_RADIUS, np.ptp(spot.band) / 2))
    taken += _write_ticks(board, {x[each]: each.tick for each in order if each.tick})
    # Labels keep out of the neighbouring panels and off the numbers of the axis.
    left = ends[0] - (0.45 if content.has_variants else _INSET)
    taken += [_Box(side, zero, 0, np.inf) for side in (left, ends[1] + _INSET)]
    labelled = {each: spot for each, spot in spots.items() if each.variant == content.points[0].variant}
    _label_points(board, labelled, taken, panel.row.link, zero, 13 if content.has_variants else 16)


def _draw_lines(
    board: Board, styles: _Styles, x: Mapping[Point, float], y: Mapping[Point, float], width: float
) -> list[_Box]:
    """Draw the lines, and return the room that they take."""
    taken: list[_Box] = []
    for name, style in styles.items():
        line = [each for each in x if each.line == name and each.place is not None]
        board.draw_line([x[each] for each in line], [y[each] for each in line], style["color"], width)
        for start, end in pairwise((x[each], y[each]) for each in line):
            if (length := math.dist(start, end)) > 0:
                taken += (_Box(*at) for at in np.linspace(start, end, math.ceil(length / 0.04)).tolist())
    return taken


def _measure(text: str, size: float) -> float:
    """Return roughly the width of a label."""
    return min(max(map(measure_display_width, text.split("\n"))) * size / 102, _LABEL_WIDTH)


def _write_ticks(board: Board, ticks: Mapping[float, str]) -> list[_Box]:
    """Write the ticks on one row, smaller if they are close. Those that still collide are left out."""
    fitting = (
        1.6 * (right - left) / (_measure(ticks[left], 1) + _measure(ticks[right], 1))
        for left, right in pairwise(sorted(ticks))
    )
    size = max(min([16, *fitting]), 11)
    room = max(0.9 * min(np.diff(sorted(ticks)), default=_LABEL_WIDTH), _LABEL_WIDTH / 2)
    taken: list[_Box] = []
    for x, text in ticks.items():
        box = _Box(x, _FLOOR - 0.62, min(_measure(text, size), room) / 2 + 0.01, _HALF_LINE)
        if box.is_clear_of(taken):
            board.write(box.x, box.y, text, size, min(room, _LABEL_WIDTH), lines=2)
            taken.append(box)
    return taken


def _label_points(
    board: Board, spots: Mapping[Point, _Spot], taken: list[_Box], link: str, zero: float, size: float
) -> None:
    """Write each point's figure in the first free place beside it, if there is one."""
    size *= 0.87 if any(measure_display_width(each.cell.text) > 6 for each in spots.values()) else 1
    written: list[_Spot] = []
    for point, spot in spots.items():
        text = spot.cell.text
        if not text or any(_is_crowded(spot, each) for each in written):
            continue
        places = _list_label_places(spot, [*spots.values()], _measure(text, size) / 2, zero)
        if box := next((each for each in places if each.is_clear_of(taken)), None):
            style = _choose_label_style(point, TONES.get(spot.cell.judgement) if link == "money" else None)
            board.write(box.x, box.y, text, size, _LABEL_WIDTH, lines=1 + (" " in text), **style)
            written.append(spot)
            taken.append(box)


def _is_crowded(spot: _Spot, other: _Spot) -> bool:
    """Return whether a point's label would repeat another's, or could be mistaken for it."""
    if spot.x == other.x:
        return spot.cell.text == other.cell.text
    return math.dist(spot[:2], other[:2]) < 3 * _MARK_RADIUS


def _list_label_places(spot: _Spot, spots: Sequence[_Spot], half_width: float, zero: float) -> list[_Box]:
    """Return the places for a label, best first: above or below its point, beside it, and further out."""
    y = float(np.nan_to_num(spot.y, nan=_CEILING))
    neighbours = [each.y - y for each in spots if each.x == spot.x]
    sides = _list_free_sides(-spot.gap if y < zero else spot.gap, neighbours)
    shifts = [share * half_width for share in (0, 0.5, -0.5, 1, -1)]
    near, far = (
        [(shift, _clear_range(y, reach * side, spot.band)) for shift in shifts for side in sides]
        for reach in (1, 1.7)
    )
    beside = [(sign * (half_width + 2 * _MARK_RADIUS), y) for sign in (1, -1)]
    half_height = _HALF_LINE * (1 + 2 * spot.cell.text.count("\n"))
    return [_Box(spot.x + shift, at, half_width, half_height) for shift, at in (*near, *beside, *far)]


def _draw_point(
    board: Board,
    point: Point,
    style: Mapping[str, Any],
    place: tuple[float, float],
    band: FloatArray,
    weight: float,
) -> None:
    """Draw a point with its range and any ring, at ``weight`` times their usual size."""
    x, y = place
    board.draw_line([x] * band.size, band, _RANGE["color"], 14 * weight, zorder=1, solid_capstyle="butt")
    board.draw_mark(x, y, 11 * weight, **style)
    if point.is_recommended:
        board.draw_mark(x, y, **{**_RING, "size": _RING["size"] * weight})


def _format_levels(levels: Sequence[float], row: AnswerRow) -> list[str]:
    """Return the numbers of an axis, written like the row's own."""
    written = "".join(cell.text for cell in row.cells.values())
    if row.link != "money":
        return [text + "%" * ("%" in written) for text in format_axis_numbers(levels)]
    is_saving = levels[-1] <= 0 and "−" not in written  # the row's label then replaces the minus signs
    return ["−" * (each < 0 and not is_saving) + format_amount(abs(each)) for each in levels]


def _draw_axis(board: Board, left: float, right: float, numbers: Sequence[str], heights: FloatArray) -> None:
    """Draw a vertical axis with a number and a grid line at each level."""
    board.draw_line([left] * 2, heights[[0, -1]], BASELINE_COLOUR)
    for text, y in zip(numbers, heights, strict=True):
        board.draw_line([left, right], [y] * 2, PALE, zorder=0.5)
        board.write(left - 0.07, y, text, 13, _AXIS_WIDTH + 0.3, ha="right")


def _dodge_variants(x: Mapping[Point, float], variants: Sequence[str]) -> dict[Point, float]:
    """Move the variants apart at each value, so that none hides another where their results coincide."""
    nearest = float(min(np.diff(sorted({*x.values()})), default=1.0))
    offsets = compute_dodge_offsets(len(variants), min(_DODGE * len(variants), 0.7 * nearest, 0.8))
    return {point: at + offsets[variants.index(point.variant)] for point, at in x.items()}


def _list_free_sides(offset: float, neighbours: Sequence[float]) -> list[float]:
    """Return the offsets, preferred first, at which a label is not nearer to another line's point."""
    near = [each for each in neighbours if abs(each) < 2 * abs(offset)]
    return [side for side in (offset, -offset) if all(side * each <= 0 for each in near)]


def _clear_range(y: float, offset: float, band: FloatArray) -> float:
    """Return the height of a label at an offset from its point, or further out if it would hide the range."""
    if offset > 0:
        return float(max([y, *(band - 0.1)]) + offset)
    return float(min([y, *(band + 0.1)]) + offset)


def _choose_label_style(point: Point, tone: Tone | None) -> Mapping[str, Any]:
    if tone:
        return {**STRONG, "color": tone.colour}
    return STRONG if point.is_recommended else {"color": OPTION_COLOUR}
