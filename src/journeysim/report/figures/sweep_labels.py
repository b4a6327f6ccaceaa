"""Where a sweep writes the value of a point: beside its own dot, or else at the end of a short leader."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from typing import NamedTuple

import numpy as np

_GAP, _LEADERS = 0.05, (0.2, 0.35, 0.5)
"""The distance from the edge of a dot to its label, and the longer ones that a leader line bridges."""
_DEGREES = (90, 270, 65, 115, 295, 245, 0, 180, 40, 140, 320, 220, 20, 160, 340, 200)
"""The directions from a dot to its label, best first."""


class Box(NamedTuple):
    """The room that something takes in a panel."""

    x: float
    y: float
    half_width: float = 0.02
    half_height: float = 0.02

    def is_clear_of(self, others: Sequence[Box]) -> bool:
        """Return whether it overlaps none of some boxes."""
        return all(
            abs(self.x - each.x) > self.half_width + each.half_width
            or abs(self.y - each.y) > self.half_height + each.half_height
            for each in others
        )

    def find_nearest(self, dot: Box) -> tuple[float, float]:
        """Return its point that is nearest to a dot."""
        return (
            min(max(dot.x, self.x - self.half_width), self.x + self.half_width),
            min(max(dot.y, self.y - self.half_height), self.y + self.half_height),
        )

    def measure_gap(self, dot: Box) -> float:
        """Return its distance from the edge of a dot."""
        return math.dist(self.find_nearest(dot), dot[:2]) - dot.half_width


def cover_line(start: Sequence[float], end: Sequence[float]) -> list[Box]:
    """Return the room that a straight line takes, which is none if either end is unknown."""
    length = np.nan_to_num(math.dist(start, end))
    return [Box(*at) for at in np.linspace(start, end, math.ceil(length / 0.04)).tolist()]


def find_label_place(
    label: Box, dot: Box, rivals: Sequence[Box], taken: Sequence[Box], avoided: Sequence[Box]
) -> tuple[Box, list[Box]] | None:
    """Return the best free place for the label of a dot, with the course of its leader if it needs one.

    ``label`` gives only the size. Without a leader, a label is nearer to its dot than to the ``rivals``.
    It covers nothing that is ``taken``, and what is ``avoided`` only if it cannot otherwise stay by its dot.
    """
    for box in sorted(_surround(dot, label, _GAP), key=lambda each: not each.is_clear_of(avoided)):
        if box.is_clear_of(taken) and all(_is_nearer(box, dot, each) for each in rivals):
            return box, []
    for box in (each for length in _LEADERS for each in _surround(dot, label, length)):
        leader = cover_line(dot[:2], box.find_nearest(dot))
        is_apart = all(box.measure_gap(each) > 2 * _GAP and each.is_clear_of(leader) for each in rivals)
        if is_apart and all(each.is_clear_of(taken) for each in (box, *leader[-3:])):
            return box, leader
    return None


def _is_nearer(label: Box, dot: Box, rival: Box) -> bool:
    """Return whether both the middle and the edge of a label are plainly nearer to a dot than to another."""
    margin = min(math.dist(dot[:2], rival[:2]) / 2, _GAP)
    by_middle = math.dist(label[:2], rival[:2]) - math.dist(label[:2], dot[:2])
    return min(by_middle, label.measure_gap(rival) - label.measure_gap(dot)) > margin


def _surround(dot: Box, label: Box, gap: float) -> Iterator[Box]:
    """Yield the places of a label at a distance from a dot, in all directions."""
    across, up = (dot.half_width + gap + half for half in label[2:])
    for angle in map(math.radians, _DEGREES):
        reach = 1 / max(abs(math.cos(angle)), abs(math.sin(angle)))  # onto a rectangle, not an ellipse
        yield label._replace(
            x=dot.x + across * reach * math.cos(angle), y=dot.y + up * reach * math.sin(angle)
        )
