"""The service level in each hour of the day, which the day's figure can hide."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from journeysim.answer.estimates.peak_hours import MIN_HOUR_REACH
from journeysim.utils.units import FloatArray

HourlyLevels = dict[int, float]
"""The share served in time, by the start of the hour in minutes after midnight."""


def group_slots_by_hour(slots: Sequence[int], arrivals: FloatArray) -> dict[int, list[int]]:
    """Return the indices of each hour's half hours, leaving out hours in which hardly anybody comes."""
    hours: dict[int, list[int]] = {}
    for number, slot in enumerate(slots):
        hours.setdefault(slot - slot % 60, []).append(number)
    least = MIN_HOUR_REACH * arrivals.sum()
    return {start: own for start, own in hours.items() if np.mean(arrivals[own]) > least}


def compute_hourly_levels(slots: Sequence[int], counts: FloatArray) -> HourlyLevels:
    """Return each hour's service level from the arrivals and late customers of `count_by_slot`."""
    arrivals, late = counts
    hours = group_slots_by_hour(slots, arrivals)
    return {start: float(1 - late[own].sum() / arrivals[own].sum()) for start, own in hours.items()}
