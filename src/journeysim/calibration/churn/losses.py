"""Recognition of a cohort's losses by their values alone: they are exactly the fall in its customers."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import numpy as np

from journeysim.utils.units import BoolArray, FloatArray

_MIN_FALLS = 2
"""A single fall can equal another figure by chance."""
_TOLERANCE = 1e-6


@dataclass(frozen=True)
class Losses:
    """A series of figures that only repeats how another falls."""

    at: int
    counts: tuple[int, ...]  # the series that fall by it, such as the customers at the start and at the end
    is_per_period: bool  # False for a running total


def find_losses(series: Mapping[int, FloatArray]) -> list[Losses]:
    """Find the losses among the columns or rows of a table, given in order of age with NaN if empty.

    They can stand beside the count before or after the fall, and can have a minus sign or be a running total.
    """
    if len(series) < 2:
        return []
    places, falls = np.array([*series]), -np.diff([*series.values()])
    found = []
    for at, values in series.items():
        lost = np.abs(values)
        per_period = _match_falls(falls, lost[1:]) | _match_falls(falls, lost[:-1])
        is_count = (per_period | _match_falls(falls, np.diff(lost))) & (places != at)
        if is_count.any():
            found.append(Losses(at, tuple(places[is_count].tolist()), bool(per_period[is_count].any())))
    return found


def _match_falls(falls: FloatArray, lost: FloatArray) -> BoolArray:
    """Return which rows of ``falls`` equal ``lost`` wherever both are known."""
    gaps = np.abs(falls - lost)
    matches = ((gaps <= _TOLERANCE) & (falls > 0)).sum(axis=1)
    return np.asarray((matches >= _MIN_FALLS) & ~((gaps > _TOLERANCE) | (falls < 0)).any(axis=1))
