"""Simulated quantities together with the samples by which options are compared."""

from __future__ import annotations

import math
from dataclasses import dataclass

import numpy as np

from journeysim.statistics import Samples, estimate_mean, paired_difference


@dataclass(frozen=True)
class ReplicatedValue:
    """A simulated quantity, with its overall value and its value in each replication or period."""

    value: float  # NaN if nothing was observed
    samples: Samples

    @classmethod
    def of(cls, samples: Samples) -> ReplicatedValue:
        """Return the mean of some samples."""
        return cls(estimate_mean(samples.values).mean, samples)

    def differs_from(self, other: ReplicatedValue) -> bool:
        """Return whether the 95% confidence interval of the paired difference excludes 0."""
        if self.samples.unit != other.samples.unit:
            return False
        difference = paired_difference(self.samples, other.samples)
        return difference.low > 0 or difference.high < 0

    def scale(self, factor: float, offset: float = 0.0) -> ReplicatedValue:
        """Return a copy in which every value is multiplied by ``factor``, and ``offset`` is added."""
        values = self.samples.values * factor + offset
        return ReplicatedValue(self.value * factor + offset, self.samples.with_values(values))

    def __add__(self, other: ReplicatedValue) -> ReplicatedValue:
        """Return the sum. A value with other samples than the first counts as a constant."""
        is_paired = (self.samples.numbers, self.samples.unit) == (other.samples.numbers, other.samples.unit)
        values = self.samples.values + (other.samples.values if is_paired else other.value)
        return ReplicatedValue(self.value + other.value, self.samples.with_values(values))

    def __truediv__(self, whole: ReplicatedValue) -> ReplicatedValue:
        """Return the ratio of the means. Its samples are linearised, so that an empty one does no harm."""
        if not whole.value > 0:
            return self.scale(math.nan)
        ratio = self.value / whole.value
        deviations = np.nan_to_num(self.samples.values - ratio * whole.samples.values) / whole.value
        return ReplicatedValue(ratio, self.samples.with_values(ratio + deviations))


UNKNOWN = ReplicatedValue(math.nan, Samples.of(np.array([math.nan])))
