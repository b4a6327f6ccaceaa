"""Units of time: ticks, in which the simulation computes, and minutes and weekdays, which people read.

A tick is 2**-20 minutes (57 microseconds). Whole ticks add without rounding, so the order of addition
cannot matter, which is what makes engines, chunks and machines agree.
"""

from __future__ import annotations

import math
from datetime import date

import numpy as np
from numpy.typing import NDArray

from journeysim.language import _, gettext_noop

FloatArray = NDArray[np.float64]
IntArray = NDArray[np.int64]
BoolArray = NDArray[np.bool_]

TICKS_PER_MINUTE = 1 << 20
NEVER = 1 << 62
"""A tick that no simulated day reaches: the patience of somebody who never gives up."""

MINUTES_PER_DAY = 24 * 60
HALF_HOUR_MIN = 30
WEEKDAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
REFERENCE_MONDAY = date(2027, 1, 4)
"""Stands, with the six dates after it, for the weekdays where a date is needed and none is given."""
MAX_DURATION_TICKS = 3660 * MINUTES_PER_DAY * TICKS_PER_MINUTE
"""Ticks in ten years, the longest duration that a map may give, so that sums of them stay inside 64 bits."""


def to_ticks(minutes: float) -> int:
    """Nearest whole number of ticks to a duration or time of day in minutes."""
    return round(minutes * TICKS_PER_MINUTE)


def array_to_ticks(minutes: FloatArray) -> IntArray:
    """Nearest whole ticks to each of ``minutes``; anything longer than `MAX_DURATION_TICKS` becomes `NEVER`."""
    scaled = np.rint(minutes * TICKS_PER_MINUTE)
    return np.where(scaled <= MAX_DURATION_TICKS, scaled, NEVER).astype(np.int64)


def to_minutes(ticks: IntArray | int) -> FloatArray:
    """Minutes that a number of ticks lasts (exact: a division by a power of two)."""
    return np.asarray(ticks, dtype=np.float64) / TICKS_PER_MINUTE


def format_time(minute: int) -> str:
    """``HH:MM`` by the clock of a minute after midnight; from 1440 on it is of the next morning."""
    return f"{minute // 60 % 24:02d}:{minute % 60:02d}"


def format_end_time(minute: int) -> str:
    """The same of an end, where midnight is ``24:00``."""
    return "24:00" if minute == MINUTES_PER_DAY else format_time(minute)


_DISPLAY_UNITS = (
    (MINUTES_PER_DAY, gettext_noop("{n} days"), 2),
    (60, gettext_noop("{n} h"), 2),
    (1, gettext_noop("{n} min"), 1),
)
"""Minutes in each, its text, and the least of it that is said."""


def format_duration(minutes: float) -> str:
    """A duration that somebody set, such as a target, in the unit that suits it: ``20 s``, ``1.5 min``."""
    for unit_min, text, minimum in _DISPLAY_UNITS:
        number = minutes / unit_min
        if number >= minimum and math.isclose(number, round(number, 2)):
            return _(text).format(n=f"{number:g}")
    return _("{n} s").format(n=f"{minutes * 60:.6g}")
