"""Layout of a journey diagram: title, stages, lanes and legend, as positioned shapes.

This module also builds the lanes that show results: the emotion curve, and the bars of planned and simulated
values. It does no painting.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial

import numpy as np
from scipy.interpolate import PchipInterpolator

from journeysim.language import _
from journeysim.report.drawing.content import (
    NO_SIMULATED_RESULTS,
    DrawingContent,
    SimulatedTouchpoint,
    describe_visit_outcome,
    format_duration,
    format_mean_count,
    format_score,
)
from journeysim.report.drawing.lanes import (
    LANE_FONT,
    SMALL_FONT,
    Lane,
    build_queue_lane,
    build_row_links_lane,
    build_staff_lane,
    build_touchpoint_lane,
)
from journeysim.report.drawing.planned import LostVisit, PlannedTouchpoint, RouteKind, group_into_chains
from journeysim.report.drawing.rows import GAP, GUTTER, MARGIN, CardRow, split_into_rows
from journeysim.report.drawing.shapes import (
    Align,
    Box,
    Drawing,
    Font,
    Icon,
    IconKind,
    Panel,
    PanelKind,
    Polyline,
    Ribbon,
    Shape,
    StrokeKind,
    TextBlock,
    TextRole,
    compute_line_height,
    measure_stack_height,
    measure_text,
    measure_widest_line,
    place_text,
    stack_texts,
    wrap_to_width,
)
from journeysim.statistics import Estimate

_TEXT_FONT, _BOLD_FONT = Font(8), Font(8, bold=True)
_STAGE_FONT = Font(10.5, bold=True)
_NOTE_FONT = Font(8.5)
_LANE_PAD, _NAME_GAP = 0.09, 0.02
_ROW_GAP = 0.35
_BOTTOM_MARGIN = 0.22
_MAX_SHEET_HEIGHT = 9.35
"""Maximum height of a sheet with several rows, in inches. The smallest text is then 6 pt on landscape A4."""


def lay_out_drawing(content: DrawingContent) -> Drawing:
    """Lay out a journey diagram and return its shapes in painting order.

    No two texts overlap, and no two cards or other boxes overlap.
    """
    rows = split_into_rows(content)
    width = max(row.width for row in rows)
    head, y = _lay_out_header(content, width)
    if len(rows) == 1:
        bands, body, y = _lay_out_row(content, rows[0], y)
        legend, y = _lay_out_legend(content, width, y + 0.16)
        return Drawing(width, y + _BOTTOM_MARGIN, (*bands, *head, *body, *legend))
    # With several rows, the legend goes at the top, where readers see it first.
    legend, y = _lay_out_legend(content, width, y)
    shapes = [*head, *legend]
    breaks = [0.0]
    for row in rows:
        between = y + _ROW_GAP / 2
        bands, body, y = _lay_out_row(content, row, y + _ROW_GAP)
        shapes += [*bands, *body]
        if y + _BOTTOM_MARGIN - breaks[-1] > _MAX_SHEET_HEIGHT:
            breaks.append(between)
    return Drawing(width, y + _BOTTOM_MARGIN, tuple(shapes), tuple(breaks[1:]))


def _lay_out_row(content: DrawingContent, row: CardRow, y: float) -> tuple[list[Shape], list[Shape], float]:
    """Lay out one row of touchpoints; return its background bands, other shapes and bottom edge."""
    stages = [*_lay_out_stages(content, row, y)]
    shapes: list[Shape] = [*stages]
    top = y = stages[0].box.bottom
    for number, lane in enumerate(lane for lane in _build_lanes(content, row) if lane.height > 0):
        if number > 0:
            shapes.append(Polyline(((MARGIN, y), (row.width - MARGIN, y)), StrokeKind.LANE, 0.6))
        width = GUTTER - GAP / 2 - 0.05
        names = [
            (wrap_to_width(lane.title, LANE_FONT, width, 3), LANE_FONT, TextRole.STRONG),
            (wrap_to_width(lane.note, SMALL_FONT, width - lane.inset, 8), SMALL_FONT, TextRole.FAINT),
        ]
        shapes += stack_texts(names, MARGIN, y + _LANE_PAD, gap=_NAME_GAP)
        shapes += lane.build_shapes(y + _LANE_PAD)
        y += max(lane.height, measure_stack_height(names) + _NAME_GAP) + 2 * _LANE_PAD
    bands: list[Shape] = [
        Panel(Box(box.x, top, box.width, y - top), PanelKind.BAND, number)
        for number, box in row.stages.items()
    ]
    return bands, shapes, y


def _build_lanes(content: DrawingContent, row: CardRow) -> Iterator[Lane]:
    """Yield the horizontal strips that make up one row of the journey diagram, from top to bottom."""
    yield build_touchpoint_lane(content, row)
    yield build_row_links_lane(row)
    yield build_queue_lane(row)
    yield build_staff_lane(row)
    if content.has_results:
        yield _build_emotion_lane(content, row)
    yield from _build_metric_lanes(content, row)


def _lay_out_header(content: DrawingContent, page_width: float) -> tuple[list[TextBlock], float]:
    """Lay out the title, description and caption; return the text blocks and their bottom edge."""
    width = page_width - 2 * MARGIN
    parts = [
        (wrap_to_width(text, font, width, 3), font, ink)
        for text, font, ink in (
            (content.title, Font(17, bold=True), TextRole.STRONG),
            (content.description, Font(9), TextRole.PLAIN),
            (content.caption, Font(9, bold=True), TextRole.PLAIN),
        )
    ]
    texts = stack_texts(parts, MARGIN, MARGIN, gap=0.05)
    return texts, (texts[-1].box.bottom + 0.05 if texts else MARGIN) + 0.1


def _lay_out_stages(content: DrawingContent, row: CardRow, y: float) -> Iterator[Panel | TextBlock]:
    """Yield an arrow-shaped heading for each journey stage in one row of the diagram.

    Each heading is above the stage's columns.
    """
    wrapped = {
        number: wrap_to_width(content.stages[number], _STAGE_FONT, box.width - 0.5, 3)
        for number, box in row.stages.items()
    }
    height = max(len(lines) * compute_line_height(_STAGE_FONT) for lines in wrapped.values()) + 0.16
    for number, box in row.stages.items():
        yield Panel(Box(box.x, y, box.width, height), PanelKind.STAGE, number)
        top = y + (height - len(wrapped[number]) * compute_line_height(_STAGE_FONT)) / 2
        yield place_text(
            wrapped[number], _STAGE_FONT, box.middle, top, align=Align.CENTRE, ink=TextRole.ON_DARK
        )


_LEGEND_ICON_SIZE = 0.17
_LEGEND_SWATCH_WIDTH = 0.38
_LEGEND_GAP = 0.3


def _lay_out_legend(content: DrawingContent, width: float, y: float) -> tuple[list[Shape], float]:
    """Lay out the legend and the notes; return their shapes and bottom edge."""
    shapes: list[Shape] = []
    row, left, right = compute_line_height(_TEXT_FONT) + 0.08, MARGIN, width - MARGIN
    for key, text in _list_legend_entries(content):
        room = (_LEGEND_ICON_SIZE if isinstance(key, IconKind) else _LEGEND_SWATCH_WIDTH) + 0.07
        lines = wrap_to_width(text, _TEXT_FONT, width - 2 * MARGIN - room, 1)
        needed = room + measure_widest_line(lines, _TEXT_FONT)
        if left > MARGIN and left + needed > right:
            left, y = MARGIN, y + row
        middle = y + compute_line_height(_TEXT_FONT) / 2
        if isinstance(key, StrokeKind):
            ends = ((left, middle), (left + _LEGEND_SWATCH_WIDTH, middle))
            shapes.append(Polyline(ends, key, 1.6, has_arrow=True))
        elif isinstance(key, PanelKind):
            shapes.append(Panel(Box(left, middle - _BAR_HEIGHT / 2, _LEGEND_SWATCH_WIDTH, _BAR_HEIGHT), key))
        else:
            shapes.append(
                Icon(Box(left, middle - _LEGEND_ICON_SIZE / 2, _LEGEND_ICON_SIZE, _LEGEND_ICON_SIZE), key)
            )
        shapes.append(place_text(lines, _TEXT_FONT, left + room, y))
        left += needed + _LEGEND_GAP
    y += row + 0.04
    notes = [
        (wrap_to_width(note, _NOTE_FONT, width - 2 * MARGIN, 4), _NOTE_FONT, TextRole.PLAIN)
        for note in content.notes
    ]
    texts = stack_texts(notes, MARGIN, y, gap=0.04)
    return [*shapes, *texts], texts[-1].box.bottom + 0.04 if texts else y


def _list_legend_entries(content: DrawingContent) -> Iterator[tuple[IconKind | StrokeKind | PanelKind, str]]:
    """Return each symbol that the diagram uses, paired with its legend text."""
    cards, route_kinds = content.cards, {route.kind for route in content.routes}
    kinds = {group.is_machine for card in cards for group in card.groups}
    has_star = any(card.has_star for card in cards)
    onward = _(
        "route: wider means more customers; the label is the share of those served who take it (no label: "
        "all)"
    )
    moment = _("most visited moments of truth, which weigh more in customers' memory")
    entries: tuple[tuple[object, IconKind | StrokeKind | PanelKind, str], ...] = (
        (has_star, IconKind.MOMENT_OF_TRUTH, moment),
        (content.golden, IconKind.GOLDEN, _("golden point: the improvement with the best return")),
        (False in kinds, IconKind.PERSON, _("staff")),
        (True in kinds, IconKind.MACHINE, _("machines")),
        (RouteKind.DIRECT in route_kinds, StrokeKind.ROUTE, onward),
        (RouteKind.LATER in route_kinds, StrokeKind.LATER, _("on a later day")),
        (
            RouteKind.OCCASIONAL in route_kinds,
            StrokeKind.OCCASIONAL,
            _("only after a long wait or at a full queue"),
        ),
        (True, PanelKind.PLANNED, _("expected from the map")),
        (content.has_results, PanelKind.SIMULATED, _("simulated")),
    )
    return ((key, text) for is_there, key, text in entries if is_there)


_FLAG_FONT = Font(8.5, bold=True)
_FACE_SIZE = 0.25
_PLOT_HEIGHT = 1.8
_TICK_LABEL_WIDTH = 0.3
"""Width of the tick labels of the emotion curve, in inches."""
_LOST_FACE_OFFSET = 0.28
"""Horizontal offset of the lost visit's faces from the faces of the mean scores, in inches."""
_CURVE_POINTS = 24
"""Number of points on the emotion curve between two touchpoints."""
_GRID_STEPS = (0.1, 0.25, 0.5)


def _build_emotion_lane(content: DrawingContent, row: CardRow) -> Lane:
    """Build the strip of the diagram that plots customer experience scores at each touchpoint.

    It includes the example lost visit, the flags and the score labels.

    All rows of the diagram use the same scale.
    """
    scores = {
        card.name: card.simulated.score
        for card in content.cards
        if card.simulated is not None and not math.isnan(card.simulated.score.mean)
    }
    visit = content.lost_visit
    lost, lost_at = ({}, None) if visit is None else (visit.scores, visit.touchpoint)
    boxes = {card.name: box for card, box in zip(row.cards, row.boxes, strict=True)}
    lost_numbers = {} if visit is None else _format_lost_visit_scores(visit, boxes)
    signs = ((IconKind.GOLDEN, content.golden), (IconKind.WORST, (content.worst,)))
    flags = {name: [sign for sign, flagged in signs if name in flagged] for name in boxes}
    flag_height = max(map(len, flags.values())) * (compute_line_height(_FLAG_FONT) + 0.05)
    numbers_height = compute_line_height(_BOLD_FONT) + compute_line_height(SMALL_FONT)
    lost_height = max(
        (len(lines) * compute_line_height(SMALL_FONT) for lines in lost_numbers.values()), default=0.0
    )
    height = flag_height + _PLOT_HEIGHT + 0.1 + numbers_height + lost_height

    def build_shapes(y: float) -> Iterator[Shape]:
        top = y + flag_height
        numbers_y = top + _PLOT_HEIGHT + 0.08
        ends = [end for score in scores.values() for end in (score.mean, score.low, score.high)]
        scale = _ScoreScale(
            [*ends, *lost.values()], top + _FACE_SIZE / 2 + 0.06, _PLOT_HEIGHT - _FACE_SIZE - 0.12
        )
        means = {
            name: (boxes[name].middle, scale.to_y(scores[name].mean)) for name in scores if name in boxes
        }
        path = {
            name: (boxes[name].middle + _LOST_FACE_OFFSET, scale.to_y(lost[name]))
            for name in lost
            if name in boxes
        }
        yield from _build_grid(scale, row)
        for chain in group_into_chains(scores, content.routes):
            yield from _build_curve({means[name][0]: scores[name] for name in chain if name in means}, scale)
        for is_here, names in itertools.groupby(lost, path.__contains__):
            points = tuple(path[name] for name in names if is_here)
            if len(points) > 1:
                yield Polyline(points, StrokeKind.LOST, 1.6)
        for name, point in means.items():
            yield from _build_flags(flags[name], point[0], top, path[name] if name == lost_at else point)
            yield _build_face(point, IconKind.FACE, scores[name].mean)
            half = scores[name].half_width
            within = ("± <0.01" if 0 < half < 0.005 else f"±{half:.2f}",)
            numbers = [
                ((format_score(scores[name].mean),), _BOLD_FONT, TextRole.STRONG),
                (() if math.isnan(half) else within, SMALL_FONT, TextRole.FAINT),
            ]
            yield from stack_texts(numbers, point[0], numbers_y, align=Align.CENTRE)
        for name, point in path.items():
            x, below = boxes[name].middle, numbers_y + numbers_height
            yield _build_face(point, IconKind.LOST_FACE, lost[name])
            yield place_text(lost_numbers[name], SMALL_FONT, x, below, align=Align.CENTRE, ink=TextRole.WORST)

    note = _("mean score, −1 to 1, with 95% confidence interval")
    if lost_numbers:
        note = _("{mean}; red: one customer who left unserved").format(mean=note)
    return Lane(
        _("Emotion"), note, height if scores.keys() & boxes else 0.0, build_shapes, inset=_TICK_LABEL_WIDTH
    )


def _format_lost_visit_scores(visit: LostVisit, boxes: Mapping[str, Box]) -> dict[str, tuple[str, ...]]:
    """Return the score labels for the example of an unserved visit, one for each touchpoint.

    The last label also gives the outcome.
    """
    numbers: dict[str, tuple[str, ...]] = {
        name: (format_score(score),) for name, score in visit.scores.items() if name in boxes
    }
    if visit.touchpoint not in boxes:
        return numbers
    ending = wrap_to_width(describe_visit_outcome(visit), SMALL_FONT, boxes[visit.touchpoint].width, 3)
    return {**numbers, visit.touchpoint: (*numbers[visit.touchpoint], *ending)}


def _build_face(point: tuple[float, float], sign: IconKind, mood: float) -> Icon:
    x, y = point
    return Icon(Box(x - _FACE_SIZE / 2, y - _FACE_SIZE / 2, _FACE_SIZE, _FACE_SIZE), sign, mood)


class _ScoreScale:
    """The vertical scale of the customer experience curve in the journey diagram.

    The scale covers 0 and all scores, and ends at whole grid steps.
    """

    def __init__(self, scores: Sequence[float], top: float, height: float) -> None:
        known = [score for score in scores if not math.isnan(score)]
        low, high = min([0.0, *known]), max([0.0, *known])
        self.step = step = next((step for step in _GRID_STEPS if (high - low) / step <= 5), _GRID_STEPS[-1])
        low, high = math.floor(low / step + 1e-9) * step, math.ceil(high / step - 1e-9) * step
        self.low, self.high = max(low, -1.0), min(max(high, low + step), 1.0)
        self._top, self._height = top, height

    def to_y(self, score: float) -> float:
        """Return the y position of a score, clipped to the range of the scale."""
        within = min(max(score, self.low), self.high)
        return self._top + (self.high - within) / (self.high - self.low) * self._height

    def list_ticks(self) -> list[float]:
        """Return the scores at which grid lines are drawn."""
        count = round((self.high - self.low) / self.step)
        return [self.low + self.step * number for number in range(count + 1)]


def _build_grid(scale: _ScoreScale, row: CardRow) -> Iterator[Shape]:
    left, right = MARGIN + GUTTER, row.width - MARGIN
    for tick in scale.list_ticks():
        y, is_zero = scale.to_y(tick), abs(tick) < 1e-9
        yield Polyline(((left, y), (right, y)), StrokeKind.ZERO if is_zero else StrokeKind.GRID, 0.7)
        text = "0" if is_zero else format_score(tick).rstrip("0").rstrip(".")
        top = y - compute_line_height(SMALL_FONT) / 2
        yield place_text((text,), SMALL_FONT, left - 0.06, top, align=Align.RIGHT, ink=TextRole.FAINT)


def _build_curve(scores: dict[float, Estimate], scale: _ScoreScale) -> list[Shape]:
    """Build a shape-preserving curve through the mean scores, and its confidence band."""
    if len(scores) < 2:
        return []
    at = np.array(list(scores))
    x = np.concatenate(
        [np.linspace(a, b, _CURVE_POINTS, endpoint=False) for a, b in itertools.pairwise(at)] + [at[-1:]]
    )
    mean = PchipInterpolator(at, np.array([score.mean for score in scores.values()]))(x)
    half = np.interp(x, at, np.nan_to_num([score.half_width for score in scores.values()]))
    curve, high, low = (
        tuple((float(a), scale.to_y(float(b))) for a, b in zip(x, heights, strict=True))
        for heights in (mean, mean + half, mean - half)
    )
    return [Ribbon(high, low), Polyline(curve, StrokeKind.EMOTION, 2.2)]


def _build_flags(
    signs: Sequence[IconKind], x: float, bottom: float, face: tuple[float, float]
) -> Iterator[Shape]:
    """Yield the labels that mark the worst touchpoint and the best one to improve.

    The labels are stacked, with a leader line to the face icon below.
    """
    if signs:
        yield Polyline(((face[0], bottom), face), StrokeKind.LEADER, 0.9)
    height, icon, gap = compute_line_height(_FLAG_FONT), 0.17, 0.05
    for row, sign in enumerate(signs):
        text, ink = (
            (_("worst point"), TextRole.WORST)
            if sign is IconKind.WORST
            else (_("golden point"), TextRole.GOLDEN)
        )
        left = x - (measure_text(text, _FLAG_FONT) + icon + gap) / 2
        top = bottom - (height + 0.05) * (row + 1)
        yield Icon(Box(left, top + (height - icon) / 2, icon, icon), sign)
        yield place_text((text,), _FLAG_FONT, left + icon + gap, top, ink=ink)


_BAR_HEIGHT = 0.105
_BAR_STEP = 0.19
_BAR_LABEL_GAP = 0.06
_WIDEST_LABEL = "88.8 days"


BarValues = tuple[float, float, float]
"""The planned value, the simulated mean and the simulated 90th percentile, with NaN for missing values."""


def _build_metric_lanes(content: DrawingContent, row: CardRow) -> Iterator[Lane]:
    """Yield the diagram strips that compare planned and simulated values at each touchpoint.

    The values are waits, service times and customer counts.

    Simulated bars appear below planned bars. All rows of the diagram use the same scale.
    """
    lane = partial(_build_bar_lane, content, row)
    accepted = any(not math.isnan(card.planned.acceptable_min) for card in content.cards)
    if content.has_results or accepted:
        note = _("mean") if content.has_results else _("mean acceptable per visit")
        if content.has_results and accepted:
            note = _("outline: acceptable per visit; solid: mean")
        yield lane(
            _("Wait"),
            note,
            format_duration,
            lambda plan, run: (plan.acceptable_min, run.wait_mean_min, run.wait_p90_min),
        )
    yield lane(
        _("Service"),
        _("mean time"),
        format_duration,
        lambda plan, run: (plan.service_min, run.service_min, math.nan),
    )
    yield lane(
        _("Customers"),
        _("per 100 visits"),
        format_mean_count,
        lambda plan, run: (plan.per_hundred, run.per_hundred, math.nan),
    )


def _build_bar_lane(
    content: DrawingContent,
    row: CardRow,
    title: str,
    note: str,
    format_value: Callable[[float], str],
    get_bar_values: Callable[[PlannedTouchpoint, SimulatedTouchpoint], BarValues],
) -> Lane:
    bars = {
        card.name: get_bar_values(card.planned, card.simulated or NO_SIMULATED_RESULTS)
        for card in content.cards
    }
    table = np.array(list(bars.values()))
    largest = float(np.nan_to_num(table).max())
    has_plan, _has_mean, has_tail = (~np.isnan(table).all(axis=0)).tolist()
    height = (content.has_results + has_plan) * _BAR_STEP + (
        compute_line_height(SMALL_FONT) if has_tail else 0.0
    )
    room = measure_text(_WIDEST_LABEL, _BOLD_FONT) + _BAR_LABEL_GAP

    def build_shapes(y: float) -> Iterator[Shape]:
        below = y + _BAR_STEP * has_plan
        for card, box in zip(row.cards, row.boxes, strict=True):
            plan, mean, tail = bars[card.name]
            scale = (box.width - room) / largest if largest > 0 else 0.0
            if math.isnan(plan) and math.isnan(mean):
                continue
            if has_plan:
                planned = {PanelKind.PLANNED: plan * scale}
                yield from _build_bar(box, y, planned, format_value(plan), _TEXT_FONT, TextRole.FAINT)
            if content.has_results:
                simulated = {PanelKind.TAIL: tail * scale, PanelKind.SIMULATED: mean * scale}
                yield from _build_bar(box, below, simulated, format_value(mean), _BOLD_FONT, TextRole.STRONG)
                if not math.isnan(tail):
                    text = _("90% within {time}") if tail > 0 else _("90% do not wait")
                    lines = wrap_to_width(text.format(time=format_value(tail)), SMALL_FONT, box.width, 1)
                    yield place_text(lines, SMALL_FONT, box.x, below + _BAR_STEP - 0.02, ink=TextRole.FAINT)

    return Lane(title, note, height, build_shapes)


def _build_bar(
    box: Box,
    y: float,
    lengths: Mapping[PanelKind, float],
    number: str,
    font: Font,
    ink: TextRole,
) -> Iterator[Shape]:
    """Yield overlaid bars with one value label on the right, skipping bars whose length is NaN."""
    for surface, length in lengths.items():
        if not math.isnan(length):
            yield Panel(
                Box(box.x, y + (_BAR_STEP - _BAR_HEIGHT) / 2, max(length, 0.02), _BAR_HEIGHT), surface
            )
    # max() skips NaN here, because comparisons with NaN are always false.
    end = box.x + max(0.02, *lengths.values())
    yield place_text(
        (number,), font, end + _BAR_LABEL_GAP, y + (_BAR_STEP - compute_line_height(font)) / 2, ink=ink
    )
