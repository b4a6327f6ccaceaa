"""Place the people of a network on a disc, evenly spaced and with tied people close together.

Force-directed layouts need minutes for a town. Here people are put in an order in which neighbours are close,
and that order is laid along a space-filling curve.
"""

from __future__ import annotations

import numpy as np

from journeysim.units import FloatArray, IntArray

_SMOOTHING_STEPS = 40
_LEAF_GROUP_SIZE = 8
_GOLDEN_ANGLE = np.pi * (3 - 5**0.5)


def order_by_ties(people: int, source: IntArray, target: IntArray) -> IntArray:
    """Return the people in an order in which tied people are close, by recursive spectral bisection.

    Each group is halved along an approximate Fiedler vector, found by repeatedly averaging over ties within
    the group. All groups of a level are handled at once.
    """
    group = np.zeros(people, dtype=np.int64)
    one, other = np.concatenate([source, target]), np.concatenate([target, source])
    start = np.cos(np.arange(people) ** 2 * _GOLDEN_ANGLE)  # irregular, but the same every time
    has_ties = np.bincount(one, minlength=people) > 0  # the others are kept together
    while (size := np.bincount(group)).max() > _LEAF_GROUP_SIZE:
        within = group[one] == group[other]
        one, other = one[within], other[within]
        ties, value = np.bincount(one, minlength=people), start
        for _ in range(_SMOOTHING_STEPS):
            value = (value + np.bincount(one, value[other], people)) / (1 + ties)
        order = np.lexsort((np.where(has_ties, value, np.inf), group))
        rank = np.empty(people, dtype=np.int64)
        rank[order] = np.arange(people) - (np.cumsum(size) - size)[group[order]]
        group = 2 * group + (2 * rank >= size[group])
    return np.argsort(group, kind="stable")


def place_on_disc(order: IntArray) -> FloatArray:
    """Return each person's position in the unit disc, shape (people, 2); neighbours in order are close."""
    number = np.arange(order.size)
    # Sunflower seeds fill a disc evenly (Vogel 1979).
    radius, angle = np.sqrt((number + 0.5) / order.size), number * _GOLDEN_ANGLE
    points = np.column_stack([radius * np.cos(angle), radius * np.sin(angle)])
    positions = np.empty_like(points)
    positions[order] = points[np.argsort(_find_hilbert_index(points), kind="stable")]
    return positions


def _find_hilbert_index(points: FloatArray, bits: int = 12) -> IntArray:
    """Return the place of points of the square from -1 to 1 along a Hilbert curve."""
    last = 2**bits - 1
    x, y = ((points.T + 1) / 2 * last).astype(np.int64)
    index = np.zeros(len(points), dtype=np.int64)
    for bit in reversed(range(bits)):
        right, up = x >> bit & 1, y >> bit & 1
        index = 4 * index + (3 * right ^ up)
        mirror = last * (right & (1 - up))
        x, y = np.where(up, x, y ^ mirror), np.where(up, y, x ^ mirror)
    return index
