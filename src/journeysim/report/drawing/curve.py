"""The emotion curve and its faces, as both drawings and the animation show them."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum

from journeysim.report.drawing.shapes import (
    TEXT_COLOURS,
    Align,
    Box,
    Font,
    Outline,
    Point,
    Shape,
    TextRole,
    centre_text,
    interpolate_curve,
    trace_arc,
)
from journeysim.tones import WORSE

WHITE, INK, RESEARCH_COLOUR = "#FFFFFF", TEXT_COLOURS[TextRole.STRONG], TEXT_COLOURS[TextRole.RESEARCH]
SPREAD_COLOUR, TO_BE_COLOUR = "#DDE5EC", "#63CBB9"
FACE_SIZE = 0.23
_MIXED_SCORES = -0.1, 0.15


class Mood(StrEnum):
    """How a customer feels. Each mood has its own shape, so that it survives a grey printout."""

    GOOD = "good"
    FAIR = "fair"
    BAD = "bad"
    GAVE_UP = "gave up"


_FACES = {  # colour, colour of the features, first corner and step in degrees, radius, smile
    Mood.GOOD: ("#2F7FC4", WHITE, 0, 15, 1.0, 1.0),
    Mood.FAIR: ("#D5D2C6", INK, 0, 60, 1.1, 0.0),
    Mood.BAD: ("#F2981F", INK, 45, 90, 1.27, -1.0),
    Mood.GAVE_UP: (WORSE.colour, WHITE, 0, 90, 1.25, -1.0),
}


def _classify_mean(score: float) -> Mood:
    """Return the mood of many customers, whose feelings are mixed if their mean score is near 0."""
    return Mood.BAD if score < _MIXED_SCORES[0] else Mood.GOOD if score > _MIXED_SCORES[1] else Mood.FAIR


def build_face(centre: Point, size: float, mood: Mood) -> list[Outline]:
    """Build a face that is about ``size`` inches wide."""
    colour, ink, start, step, stretch, smile = _FACES[mood]
    (x, y), radius = centre, size / 2
    eyes = (
        trace_arc((x + side * radius, y - 0.26 * radius), 0.13 * radius, step=45) for side in (-0.33, 0.33)
    )
    mouth = (
        (x + 0.11 * n * radius, y + (0.37 + smile * (0.14 - 0.016 * n * n)) * radius) for n in range(-4, 5)
    )
    return [
        Outline(tuple(trace_arc(centre, radius * stretch, start, start + 360, step)), colour, WHITE, 0.7),
        *(Outline(tuple(eye), ink) for eye in eyes),
        Outline(tuple(mouth), stroke=ink, width=4.6 * size),
    ]


@dataclass(frozen=True)
class CurvePoint:
    """The feelings in one part of a journey, from -1 to 1, with NaN for those that are unknown."""

    scores: tuple[float, ...] = ()  # the mean of one option, or of as-is and to-be
    spread: tuple[float, float] = (math.nan, math.nan)  # the 10th and 90th percentiles of the first
    has_face: bool = False  # false if customers merely keep their previous feeling
    is_changed: bool = False
    feeling: float | None = None  # from research, from 1 to 5


def build_curve_line(points: Sequence[Point], option: int, options: int) -> Outline:
    """Build the line of one of the options. To-be is wide and light, so that as-is can lie on top of it."""
    is_to_be = option == 1
    width = 4.5 if is_to_be else 2.2 if options == 1 else 1.6
    return Outline(tuple(points), stroke=TO_BE_COLOUR if is_to_be else INK, width=width)


def build_research_line(points: Sequence[Point]) -> Outline:
    """Build the dashed line of the feelings from research."""
    return Outline(tuple(points), stroke=RESEARCH_COLOUR, width=1.2, dash=(4, 2.5))


def lay_out_curve(points: Sequence[tuple[float, CurvePoint]], area: Box) -> Iterator[Shape]:
    """Yield the curves through points at increasing x positions, with an axis to the left of the area.

    The scale is linear and always runs from -1 to 1, which is 1 to 5 for research.
    """

    def to_y(score: float) -> float:
        inset = FACE_SIZE / 2 + 0.01
        return area.y + inset + (1 - min(max(score, -1.0), 1.0)) / 2 * (area.height - 2 * inset)

    def trace(scores: Sequence[float]) -> tuple[Point, ...]:
        """Return an unbroken line from the first point to the last."""
        known = {
            x: to_y(score) for (x, _), score in zip(points, scores, strict=True) if not math.isnan(score)
        }
        if not known or len(points) < 2:
            return ()
        return interpolate_curve({points[0][0]: known[min(known)], **known, points[-1][0]: known[max(known)]})

    options = max(len(each.scores) for _x, each in points)
    if options == 1 and (low := trace([each.spread[0] for _x, each in points])):
        yield Outline((*low, *reversed(trace([each.spread[1] for _x, each in points]))), SPREAD_COLOUR)
    for tick, label, mood in ((1, "+1", Mood.GOOD), (0, "0", None), (-1, "−1", Mood.BAD)):
        y = to_y(tick)
        yield Outline(((area.x, y), (area.right, y)), stroke="#D7DDE3" if tick else "#9AA5B0", width=0.6)
        text = label if options else str(3 + 2 * tick)
        yield centre_text(text, Font(8), (area.x - 0.05, y), TextRole.FAINT, Align.RIGHT)
        yield from build_face((area.x - 0.38, y), 0.16, mood) if mood else ()
    research = {x: each.feeling for x, each in points if each.feeling is not None}
    heights = {x: to_y((feeling - 3) / 2) for x, feeling in research.items()}
    if len(heights) > 1:
        yield build_research_line(interpolate_curve(heights))
    for option in reversed(range(options)):
        if line := trace([each.scores[option] if each.scores else math.nan for _x, each in points]):
            yield build_curve_line(line, option, options)
    for x, point in points:
        known = [score for score in point.scores if not math.isnan(score)]
        is_apart = (
            point.is_changed and len(known) > 1 and abs(to_y(known[0]) - to_y(known[1])) > FACE_SIZE * 0.9
        )
        faces = (known if is_apart else known[-1:]) if point.has_face else []
        if x in research:
            is_covered = any(abs(to_y(score) - heights[x]) < FACE_SIZE for score in faces)
            at = (x - FACE_SIZE * is_covered, heights[x])
            yield Outline(tuple(trace_arc(at, 0.1)), WHITE, RESEARCH_COLOUR, 0.9)
            text = f"{round(research[x], 1):g}"
            yield centre_text(text, Font(8 if len(text) == 1 else 6, bold=True), at, TextRole.RESEARCH)
        for score in faces:
            yield from build_face((x, to_y(score)), FACE_SIZE, _classify_mean(score))
