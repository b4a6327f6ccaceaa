"""Hypothesis strategies for journey drawings, and checks of their layout."""

from __future__ import annotations

import math
from itertools import pairwise

import numpy as np
from hypothesis import strategies as st

from journeysim.report.drawing.blueprint.content import (
    CardStaffGroup,
    DrawingContent,
    SimulatedTouchpoint,
    TouchpointCard,
)
from journeysim.report.drawing.blueprint.levels import CurveStretch, SatisfactionCurve, Slot
from journeysim.report.drawing.counting.tally import PART_KINDS, Part
from journeysim.report.drawing.planned import DrawnRoute, PlannedTouchpoint, RouteKind
from journeysim.report.drawing.shapes import (
    NOTE_KINDS,
    Box,
    Drawing,
    Icon,
    Panel,
    PanelKind,
    Polyline,
    StrokeKind,
    TextBlock,
)
from journeysim.statistics import Estimate

ROUTE_STROKES = (StrokeKind.ROUTE, StrokeKind.LATER, StrokeKind.OCCASIONAL)
SOLID = (PanelKind.STAGE, PanelKind.TOUCHPOINT, PanelKind.BACK_TOUCHPOINT, PanelKind.QUEUE, *NOTE_KINDS)
BARS = (PanelKind.PLANNED, PanelKind.SIMULATED, PanelKind.TAIL)
TOLERANCE = 1e-4
"""Tolerance for overlaps, in inches."""

NAMES = st.sampled_from(
    [
        "counter",
        "Wealth management consultation with the relationship manager",
        "Kundenberatungsgespraechsvorbereitungsunterlagenpruefung und Unterschriftenabgleichsstelle",
        "理财经理洽谈与资产配置建议及风险承受能力评估（含后续跟进与回访安排）",
        "$100 or more, $5 fee {x} \\frac",
        "A",
        "Приём документов",
        "W" * 80,
    ]
)
NUMBERS = st.sampled_from([math.nan, 0.0, 0.02, 0.9, 5.5, 12.0, 99.4, 480.0, 99_000.0])
SCORES = st.one_of(st.floats(-1, 1), st.just(math.nan))


@st.composite
def cards(draw: st.DrawFn, number: int, stages: int, was_run: bool) -> TouchpointCard:
    score, half = draw(SCORES), draw(st.sampled_from([0.0, 0.003, 0.2, math.nan]))
    simulated = SimulatedTouchpoint(
        draw(NUMBERS),
        draw(NUMBERS),
        draw(NUMBERS),
        draw(NUMBERS),
        Estimate(score, score - half, score + half, 3),
        *(draw(st.sampled_from([math.nan, 0.0, 0.3])) for _share in range(3)),
    )
    return TouchpointCard(
        name=f"t{number}",
        title=draw(NAMES),
        channel=draw(st.sampled_from(["", "desk", "the branch's own video-consultation room"])),
        stage=draw(st.integers(0, stages - 1)),
        is_front=draw(st.sampled_from([True, True, False])),
        has_star=draw(st.booleans()),
        queue=draw(st.one_of(st.just(""), NAMES)),
        queue_description=draw(st.sampled_from(["", "seated, informed"])),
        groups=tuple(
            draw(st.lists(st.builds(CardStaffGroup, NAMES, st.just("3–4"), st.booleans()), max_size=3))
        ),
        fail_share=draw(st.sampled_from([0.0, 0.08])),
        planned=PlannedTouchpoint(
            service_min=draw(NUMBERS),
            acceptable_min=draw(NUMBERS),
            per_hundred=draw(st.sampled_from([0.0, 0.3, 52.0, 180.0])),
            start_share=draw(st.sampled_from([0.0, 0.3, 1.0])),
            finish_share=draw(st.sampled_from([0.0, 0.6])),
        ),
        simulated=simulated if was_run else None,
        feeling=draw(st.sampled_from([None, 1, 4.5])),
    )


@st.composite
def curves(draw: st.DrawFn, places: list[str]) -> SatisfactionCurve:
    """Generate the curves of one or two options, with any levels and any waits in each column."""
    levels = st.tuples(*[st.sampled_from([0.0, 0.1, 0.5, 0.53, 0.97, 1.0])] * draw(st.integers(1, 2)))
    stretches = []
    for place in places:
        for slot in sorted(draw(st.sets(st.sampled_from(Slot)))):
            parts = (Part(slot.name.lower(), place),) if slot.name.lower() in PART_KINDS else ()
            time, shares = "3.0 → 15 days" * (slot in (Slot.DELAY, Slot.RETURN)), draw(levels)
            stretches.append(CurveStretch(place, slot, parts, shares, shares, draw(NAMES), time))
    return SatisfactionCurve(tuple(stretches), tuple(round(100 * n) for n in draw(levels)), draw(NAMES))


@st.composite
def contents(draw: st.DrawFn, counts: st.SearchStrategy[int]) -> DrawingContent:
    """Generate the content of a drawing with long names and arbitrary routes."""
    count = draw(counts)
    stages = draw(st.integers(1, min(count, 6)))
    was_run = draw(st.booleans())
    touchpoints = [draw(cards(number, stages, was_run)) for number in range(count)]
    # As in a real map, every stage has a touchpoint and touchpoints are grouped by stage.
    used = sorted({card.stage for card in touchpoints})
    touchpoints = sorted(
        (TouchpointCard(**{**vars(card), "stage": used.index(card.stage)}) for card in touchpoints),
        key=lambda card: card.stage,
    )
    end = st.integers(0, count - 1)
    # Up to half of the routes can lead to one touchpoint, such as a counter.
    target = draw(st.sampled_from([end, st.one_of(end, st.just(draw(end)))]))
    way = st.tuples(
        end, target, st.sampled_from(list(RouteKind)), st.sampled_from([math.nan, 0.001, 0.4, 1.0])
    )
    pairs = draw(st.lists(way, min_size=count // 2, max_size=3 * count, unique_by=lambda way: way[:3]))
    delay = draw(st.sampled_from(["", "15 working days"]))
    return DrawingContent(
        title=draw(NAMES),
        description=draw(NAMES) * 3,
        caption="Today: 314 visits a day",
        stages=tuple(draw(NAMES) for _ in used),
        cards=tuple(touchpoints),
        routes=tuple(
            DrawnRoute(
                touchpoints[a].name,
                touchpoints[b].name,
                kind,
                share,
                100 * share,
                delay * (kind is RouteKind.LATER),
            )
            for a, b, kind, share in pairs
        ),
        worst=Part(draw(st.sampled_from(PART_KINDS)), touchpoints[0].name),
        golden=tuple(card.name for card in touchpoints[:2]),
        notes=("Worst point: " + draw(NAMES),),
        curve=draw(st.none() | curves([card.name for card in touchpoints])) if was_run else None,
    )


def find_overlaps(picture: Drawing) -> list[str]:
    """List the elements of a drawing that overlap or lie outside the page."""
    words = [shape for shape in picture.shapes if isinstance(shape, TextBlock)]
    ways = [
        shape for shape in picture.shapes if isinstance(shape, Polyline) and shape.stroke in ROUTE_STROKES
    ]
    texts = edges([word.box for word in words])
    solid = edges(panels(picture, SOLID))
    touchpoints = edges(panels(picture, (PanelKind.TOUCHPOINT, PanelKind.BACK_TOUCHPOINT)))
    bars = edges(panels(picture, BARS))
    signs = edges([shape.box for shape in picture.shapes if isinstance(shape, Icon)])
    ends = edges([Box(x, y, 0, 0) for way in ways for x, y in way.points])
    parts = edges([part for way in ways for part in split_into_segments(way)])
    of_way = np.array(
        [number for number, way in enumerate(ways) for _ in split_into_segments(way)], dtype=int
    )
    page = edges([Box(0, 0, picture.width, picture.height)])
    over_edge = overlapping(texts, solid) & ~within(texts, solid)
    faults = [
        f"{what}: {count}"
        for what, count in (
            ("outside", sum((~within(boxes, page)).sum() for boxes in (texts, solid, bars, signs, ends))),
            ("texts", np.triu(overlapping(texts, texts), 1).sum()),
            ("boxes", np.triu(overlapping(solid, solid), 1).sum()),
            ("texts over an edge", over_edge.sum()),
            ("texts on a bar", overlapping(texts, bars).sum()),
            ("texts on a sign", overlapping(texts, signs).sum()),
            ("ways through a touchpoint", overlapping(parts, touchpoints).sum()),
        )
        if count
    ]
    crossed = overlapping(texts, parts)
    for number, word in enumerate(words):
        over = set(of_way[crossed[number]])
        if len(over) > (1 if word.has_background else 0):
            faults.append(f"ways over a text: {word.lines}")
    return faults


def panels(picture: Drawing, surfaces: tuple[PanelKind, ...]) -> list[Box]:
    """Return the boxes of the panels of the given kinds."""
    return [shape.box for shape in picture.shapes if isinstance(shape, Panel) and shape.surface in surfaces]


def split_into_segments(path: Polyline) -> list[Box]:
    """Return the horizontal and vertical segments of a line as thin boxes."""
    return [
        Box(
            min(x0, x1) - TOLERANCE,
            min(y0, y1) - TOLERANCE,
            abs(x1 - x0) + 2 * TOLERANCE,
            abs(y1 - y0) + 2 * TOLERANCE,
        )
        for (x0, y0), (x1, y1) in pairwise(path.points)
    ]


def edges(boxes: list[Box]) -> np.ndarray:
    """Return the left, top, right and bottom edges, shape (boxes, 4)."""
    return np.array([(box.x, box.y, box.right, box.bottom) for box in boxes]).reshape(-1, 4)


def overlapping(some: np.ndarray, others: np.ndarray) -> np.ndarray:
    """Return a mask of the pairs of boxes that overlap, shape (some, others)."""
    low = np.maximum(some[:, None, :2], others[None, :, :2])
    high = np.minimum(some[:, None, 2:], others[None, :, 2:])
    return ((high - low) > 1.5 * TOLERANCE).all(axis=2)


def within(some: np.ndarray, others: np.ndarray) -> np.ndarray:
    """Return a mask of the boxes in ``some`` that lie inside those in ``others``, shape (some, others)."""
    return (
        (some[:, None, :2] >= others[None, :, :2] - TOLERANCE)
        & (some[:, None, 2:] <= others[None, :, 2:] + TOLERANCE)
    ).all(axis=2)
