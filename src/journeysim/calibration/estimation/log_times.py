"""The resolution and plausible range of the times in a log, which cleaning and estimation share."""

from __future__ import annotations

import polars as pl

from journeysim.tables import NEARLY_ALL_SHARE

ROUNDING_S = 5
"""Seconds by which events can be out of order because clocks round or disagree."""
MAX_DURATION_S = 4 * 3600
"""The longest plausible wait or service; a longer service was never closed in the system."""
GOLDEN_RATIO_CONJUGATE = (5**0.5 - 1) / 2
"""The fractional parts of its multiples are spread evenly between 0 and 1, however many there are."""

_RESOLUTIONS_S = (900, 300, 60, 30, 10)
_MIN_TIMES = 3


def find_time_step_s(times: pl.Series) -> int:
    """Return the number of seconds to which times are rounded, or 1 if they are not rounded."""
    seconds = times.dt.epoch("s").to_numpy()
    if len(seconds) < _MIN_TIMES:
        return 1
    return next((step for step in _RESOLUTIONS_S if (seconds % step == 0).mean() > NEARLY_ALL_SHARE), 1)
