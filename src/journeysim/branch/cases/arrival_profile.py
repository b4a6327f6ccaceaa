"""The pattern of a day's arrivals, which later contacts and status enquiries follow."""

from __future__ import annotations

from functools import lru_cache
from typing import NamedTuple

import numpy as np

from journeysim.branch.model.plan import BranchPlan
from journeysim.journey import RecordedArrivals
from journeysim.units import FloatArray, IntArray, array_to_ticks


class ArrivalProfile(NamedTuple):
    """Converts between a time of day and the share of the day's arrivals that come earlier."""

    ticks: IntArray  # ascending, from opening to closing
    arrivals: FloatArray  # the expected arrivals up to each

    @classmethod
    def of(cls, plan: BranchPlan, log: RecordedArrivals | None) -> ArrivalProfile:
        """Return the pattern of the day's arrival rates or of a log, and otherwise a uniform one.

        All dates of a log are pooled and times are interpolated between recorded arrivals, so that a rush on
        one date does not attract follow-ups.
        """
        ticks, arrivals = plan.day.cumulative_arrivals
        if log is not None:
            recorded = _sort_recorded_times(log)
            inside = recorded[(recorded >= plan.day.opens) & (recorded < plan.day.closes)]
            ticks = np.concatenate([[plan.day.opens], inside, [plan.day.closes]])
            arrivals = np.arange(ticks.size, dtype=np.float64)
        return cls(ticks, arrivals if arrivals[-1] else (ticks - ticks[0]).astype(np.float64))

    def to_ticks(self, shares: FloatArray) -> IntArray:
        """Convert shares from 0 to 1 to times before closing, in ticks."""
        ticks = np.rint(np.interp(shares * self.arrivals[-1], self.arrivals, self.ticks)).astype(np.int64)
        return np.asarray(np.minimum(ticks, self.ticks[-1] - 1))

    def to_tick(self, share: float) -> int:
        """Convert one share to a time."""
        return int(self.to_ticks(np.array(share)))

    def to_share(self, tick: int) -> float:
        """Convert a time to a share, which is 0 before opening and 1 after closing."""
        return float(np.interp(tick, self.ticks, self.arrivals) / self.arrivals[-1])


@lru_cache(maxsize=4)
def _sort_recorded_times(log: RecordedArrivals) -> IntArray:
    """Return the sorted arrival times in a log, in ticks after midnight."""
    return np.sort(array_to_ticks(log.minute))
