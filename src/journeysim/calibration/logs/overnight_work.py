"""The working time of steps that pause overnight, which a log shows only as a start and an end."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import polars as pl

from journeysim.calibration.estimation.presence import DAY_S
from journeysim.utils.units import FloatArray, IntArray

_MIN_NIGHT_S, _MAX_NIGHT_S = 8 * 3600, 22 * 3600
_MIN_TIMESTAMPS = 20
_OVERTIME_SHARE = 0.01
"""The share of the timestamps that can fall at night, or on a weekday without work."""
_BUSY_DAY_TIMESTAMPS = 10
"""Timestamps on a typical day, from which a day without any is a holiday rather than chance."""
_MIN_DAYTIME_S = 1800
"""An activity that always spans the night with less than this by day runs overnight, as a batch job does."""


@dataclass(frozen=True)
class _WorkingHours:
    """The hours and days on which steps start and end. Times are local seconds since 1970."""

    opens_s: int  # after midnight
    length_s: int
    days: IntArray  # the working days since 1970, in order

    @classmethod
    def infer(cls, times: IntArray) -> _WorkingHours | None:
        """Take the longest quiet time of day to be the night; return None if there is no such time."""
        clock = np.sort(times % DAY_S, axis=None)
        following = np.roll(clock, -1 - int(_OVERTIME_SHARE * clock.size))
        gaps = (following - clock) % DAY_S
        if clock.size < _MIN_TIMESTAMPS or not _MIN_NIGHT_S <= gaps.max() <= _MAX_NIGHT_S:
            return None
        opens_s, night_s = following[gaps.argmax()], gaps.max()
        day = (times.ravel() - opens_s + night_s // 2) // DAY_S
        days = np.arange(day.min(), day.max() + 1)
        counts = np.bincount(day - day.min())
        is_worked = np.bincount(day % 7, minlength=7)[days % 7] > _OVERTIME_SHARE * day.size
        if np.median(counts[is_worked]) >= _BUSY_DAY_TIMESTAMPS:
            is_worked &= counts > 0
        return cls(int(opens_s), int(DAY_S - night_s), days[is_worked])

    def measure(self, spans: IntArray) -> FloatArray:
        """Return the working seconds between starts and ends, which have the shape (steps, 2)."""
        opens, before = self.days * DAY_S + self.opens_s, np.arange(self.days.size) * self.length_s
        edges, worked = (np.add.outer(each, [0, self.length_s]).ravel() for each in (opens, before))
        return np.diff(np.interp(spans, edges, worked))[:, 0]


def measure_overnight_work(steps: pl.DataFrame) -> pl.Series:
    """Return the working seconds of each step that pauses overnight, and null for the other steps.

    If the log names employees, an activity without any is a wait, such as for the post, and never pauses.
    """
    is_named = pl.col("resource").is_not_null().any()
    work = steps.select("activity", "resource", "service_s", pl.col("start", "end").dt.epoch("s"))
    work = work.with_row_index().filter(pl.col("service_s") > 0, is_named.over("activity") | ~is_named)
    seconds = np.full(steps.height, np.nan)
    everybody = work.select("start", "end").to_numpy()
    for rows in work.filter(pl.col("service_s").max().over("activity") > _MIN_NIGHT_S).partition_by(
        "activity"
    ):
        seconds[rows["index"].to_numpy()] = _measure_activity(
            rows.select("start", "end").to_numpy(), everybody
        )
    return pl.Series(seconds, nan_to_null=True)


def _measure_activity(spans: IntArray, everybody: IntArray) -> FloatArray:
    """Return the working seconds of one activity's steps, or NaN for those that do not pause."""
    elapsed, is_overnight = np.diff(spans)[:, 0], np.diff(spans // DAY_S)[:, 0] > 0
    unchanged = np.full(elapsed.size, np.nan)
    # Teams keep different hours, but an activity that never ends on the same day says little about its own.
    if (hours := _WorkingHours.infer(everybody if is_overnight.all() else spans)) is None:
        return unchanged
    worked = hours.measure(spans)
    pauses = is_overnight & (elapsed - worked >= _MIN_NIGHT_S)
    if not pauses.any() or (pauses.all() and worked.mean() < _MIN_DAYTIME_S):
        return unchanged
    if not pauses.all():
        # A sparse log hides the edges of the working day, but work that pauses is no shorter than the rest.
        worked += max(elapsed[~pauses].mean() - worked[pauses].mean(), 0)
    return np.where(pauses, worked, unchanged)
