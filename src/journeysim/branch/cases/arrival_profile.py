"""The pattern of a day's arrivals, which later contacts and status enquiries follow."""

from __future__ import annotations

from bisect import bisect_right
from functools import lru_cache

import numpy as np

from journeysim.branch.model.plan import BranchPlan
from journeysim.identity_key import IdentityKey
from journeysim.journey import RecordedArrivals
from journeysim.units import FloatArray, IntArray, array_to_ticks


class ArrivalProfile:
    """Converts between a time of day and the share of the day's arrivals that come earlier.

    ``ticks`` ascend from opening to closing, and ``arrivals`` holds the expected arrivals up to each.
    """

    def __init__(self, ticks: IntArray, arrivals: FloatArray) -> None:
        self._arrays = arrivals, ticks.astype(np.float64)
        self._ticks: list[int] = ticks.tolist()
        self._arrivals: list[float] = arrivals.tolist()

    @staticmethod
    def of(plan: BranchPlan, log: RecordedArrivals | None) -> ArrivalProfile:
        """Return the pattern of the day's arrival rates or of a log, and otherwise a uniform one.

        All dates of a log are pooled and times are interpolated between recorded arrivals, so that a rush on
        one date does not attract follow-ups.
        """
        return _build_profile(IdentityKey(plan.day, log))

    def to_ticks(self, shares: FloatArray) -> IntArray:
        """Convert shares from 0 to 1 to times before closing, in ticks."""
        ticks = np.rint(np.interp(shares * self._arrivals[-1], *self._arrays)).astype(np.int64)
        return np.asarray(np.minimum(ticks, self._ticks[-1] - 1))

    def to_tick(self, share: float) -> int:
        """Convert one share to a time."""
        tick = round(_interpolate(share * self._arrivals[-1], self._arrivals, self._ticks))
        return min(tick, self._ticks[-1] - 1)

    def to_share(self, tick: int) -> float:
        """Convert a time to a share, which is 0 before opening and 1 after closing."""
        return _interpolate(tick, self._ticks, self._arrivals) / self._arrivals[-1]


def _interpolate(x: float, xs: list[int] | list[float], ys: list[int] | list[float]) -> float:
    """Return what `numpy.interp` does for one number, many times faster."""
    above = bisect_right(xs, x)
    if above in (0, len(xs)):
        return ys[-1] if above else ys[0]
    below = above - 1
    return (ys[above] - ys[below]) / (xs[above] - xs[below]) * (x - xs[below]) + ys[below]


@lru_cache(maxsize=32)
def _build_profile(key: IdentityKey) -> ArrivalProfile:
    day, log = key.objects
    ticks, arrivals = day.cumulative_arrivals
    if log is not None:
        recorded = array_to_ticks(log.minute)
        inside = np.sort(recorded[(recorded >= day.opens) & (recorded < day.closes)])
        ticks = np.concatenate([[day.opens], inside, [day.closes]])
        arrivals = np.arange(ticks.size, dtype=np.float64)
    return ArrivalProfile(ticks, arrivals if arrivals[-1] else (ticks - ticks[0]).astype(np.float64))
