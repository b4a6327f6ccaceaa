"""The harm of a case's days: of a delay that is overdue, and of their sheer number."""

from __future__ import annotations

import numpy as np

from journeysim import compiled
from journeysim.experience.parameters import ExperienceRules
from journeysim.experience.perception import wait_score
from journeysim.experience.visits import round_scores
from journeysim.utils.units import FloatArray

HOURS_PER_DAY = 8
"""Assumption: a wait of this many hours within one day is as bad as a wait until tomorrow."""


def weigh_hours(days: FloatArray) -> FloatArray:
    """Return the days that waits within one day count as, given their lengths in fractions of a day."""
    return round_scores(np.clip(days * (24 / HOURS_PER_DAY), 0.0, 1.0))


def measure_overdue(ratio: FloatArray, rules: ExperienceRules) -> FloatArray:
    """Return the harm of delays, given each as a multiple of the acceptable wait."""
    return np.maximum(-wait_score(ratio, np.ones_like(ratio), rules.waiting), 0.0)


def measure_time_costs(
    days: FloatArray, work_days: FloatArray, effort: FloatArray, rules: ExperienceRules
) -> tuple[FloatArray, FloatArray]:
    """Return what each case's days of waiting, and its forms, cost beyond its repeat contacts."""
    # Both share one logarithm, so it does not matter into how many parts a map cuts them.
    total_days = days + work_days
    alone = compiled.compute_time_costs(total_days, rules.effort.time)
    # A long case is expected to take several contacts, so the two burdens overlap.
    cost = round_scores(np.sqrt(alone * alone + effort * effort) - effort)
    cost_of_days = round_scores(cost * days / np.where(total_days > 0, total_days, 1.0))
    return cost_of_days, cost - cost_of_days
