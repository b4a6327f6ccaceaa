"""The pattern of a day's arrivals, which later contacts and status enquiries follow."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from journeysim.branch.model.day_plan import DayPlan
from journeysim.branch.model.plan import BranchPlan
from journeysim.journey.schema.demand import RecordedArrivals
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import FloatArray, array_to_ticks


class ArrivalProfile(NamedTuple):
    """Converts between a time of day and the share of the day's arrivals that come earlier."""

    ticks: FloatArray  # whole numbers, ascending from opening to closing
    arrivals: FloatArray  # the expected arrivals up to each

    @staticmethod
    def of(plan: BranchPlan) -> ArrivalProfile:
        """Return the pattern of the day's arrival rates or of a log, and otherwise a uniform one.

        All dates of a log are pooled and times are interpolated between recorded arrivals, so that a rush on
        one date does not attract follow-ups.
        """
        return _build_profile(plan.day, plan.recorded)

    def to_tick(self, share: float) -> int:
        """Convert a share from 0 to 1 to a time before closing, in ticks."""
        tick = np.rint(np.interp(share * self.arrivals[-1], self.arrivals, self.ticks))
        return int(min(tick, self.ticks[-1] - 1))

    def to_share(self, tick: int) -> float:
        """Convert a time to a share, which is 0 before opening and 1 after closing."""
        return float(np.interp(tick, self.ticks, self.arrivals) / self.arrivals[-1])


@cache_by_identity(maxsize=32)
def _build_profile(day: DayPlan, log: RecordedArrivals | None) -> ArrivalProfile:
    ticks, arrivals = day.cumulative_arrivals
    if log is not None:
        recorded = array_to_ticks(log.minute)
        inside = np.sort(recorded[(recorded >= day.opens) & (recorded < day.closes)])
        ticks = np.concatenate([[day.opens], inside, [day.closes]])
        arrivals = np.arange(ticks.size, dtype=np.float64)
    times = ticks.astype(np.float64)
    return ArrivalProfile(times, arrivals if arrivals[-1] else times - times[0])
