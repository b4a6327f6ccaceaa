"""Units of time: the integer ticks used by the simulation, and formatting of times of day.

A tick is 2**-20 minutes (57 microseconds). Integer ticks add without rounding, so the order of addition does
not matter. This is why results are identical across engines, chunk sizes and machines.
"""

from __future__ import annotations

from datetime import date, timedelta

import numpy as np
from numpy.typing import NDArray

FloatArray = NDArray[np.float64]
IntArray = NDArray[np.int64]
BoolArray = NDArray[np.bool_]

TICKS_PER_MINUTE = 1 << 20
NEVER = 1 << 62
"""A tick that no simulation reaches, used as the patience of a customer who never abandons the queue."""

MINUTES_PER_DAY = 24 * 60
NOON_MIN = MINUTES_PER_DAY // 2
HALF_HOUR_MIN = 30
DAYS_PER_WEEK = 7
ONE_DAY = timedelta(days=1)
ONE_WEEK = timedelta(weeks=1)
WEEKDAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
REFERENCE_MONDAY = date(2027, 1, 4)
"""The Monday of the reference week, whose dates represent the weekdays when no actual date is given."""
MAX_DURATION_TICKS = 3660 * MINUTES_PER_DAY * TICKS_PER_MINUTE
"""The longest duration allowed in a map (10 years) in ticks, so that sums of durations fit in 64 bits."""

GOLDEN_FRACTION = (5**0.5 - 1) / 2
"""The fractional parts of this number's multiples are spread evenly and irregularly over 0 to 1."""


def to_ticks(minutes: float) -> int:
    """Convert minutes to the nearest number of ticks, the integer time unit (2**20 per minute)."""
    return round(minutes * TICKS_PER_MINUTE)


def array_to_ticks(minutes: FloatArray) -> IntArray:
    """Convert an array of minutes to ticks, the simulation's integer unit of time.

    Values above `MAX_DURATION_TICKS` become `NEVER`.
    """
    scaled = np.rint(minutes * TICKS_PER_MINUTE)
    return np.where(scaled <= MAX_DURATION_TICKS, scaled, NEVER).astype(np.int64)


def to_minutes(ticks: IntArray | int) -> FloatArray:
    """Convert ticks, the simulation's integer unit of time, to minutes.

    The conversion is exact because it divides by a power of 2.
    """
    return np.asarray(ticks, dtype=np.float64) / TICKS_PER_MINUTE


def format_time(minute: int) -> str:
    """Format minutes after midnight as ``HH:MM``, wrapping around to the next day from 1440 on."""
    return f"{minute // 60 % 24:02d}:{minute % 60:02d}"


def format_end_time(minute: int) -> str:
    """Format an end time in minutes after midnight as ``HH:MM``, showing midnight as ``24:00``."""
    return "24:00" if minute == MINUTES_PER_DAY else format_time(minute)
