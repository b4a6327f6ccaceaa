"""The baseline stays where it is: three years on, nothing has drifted by more than luck explains."""

from __future__ import annotations

import numpy as np
import pytest
from scipy import stats
from tests.support.market.claims import town_of

from journeysim.market.customers.satisfaction import LOYALTY_TIERS

YEARS, REPLICATIONS = 3, 8
DRIFTING = [
    *((metric, "all", "") for metric in ("share", "satisfaction_mean", "lost", "acquired")),
    *(("customers", "rung", rung) for rung in LOYALTY_TIERS),
    *(("customers", "segment", segment) for segment in ("regular", "vip")),
]
MOST = 0.15
"""Of its level, what the interval of a number's drift may leave open."""
HEARD_MOVES = 0.015
"""By how much what circulates about us may settle, -1..1: it begins at an assumed part of the mean score."""


@pytest.mark.claims
def test_the_baseline_drifts_by_less_than_its_intervals() -> None:
    """From the first year to the last of three; every replication finds its constants anew."""
    today = town_of("city-branch.yaml", REPLICATIONS, customers=12000, months=12 * YEARS).today
    # Several numbers at once: each at a level at which all together hold in 99 of 100 cases.
    quantile = stats.t.ppf(1 - 0.005 / len(DRIFTING), REPLICATIONS - 1)
    for key in DRIFTING:
        by_month = np.array([today.values(*key, month=month) for month in range(1, 12 * YEARS + 1)])
        by_year = by_month.reshape(YEARS, 12, REPLICATIONS).mean(axis=1)
        drift = by_year[-1] - by_year[0]
        half_width = quantile * drift.std(ddof=1) / np.sqrt(REPLICATIONS)
        assert abs(drift.mean()) < half_width, key
        # And the interval is short enough to say something.
        assert half_width < MOST * abs(by_year.mean()), key
    heard = [today.mean("heard_mean", month=month) for month in (1, 12 * YEARS)]
    assert abs(heard[1] - heard[0]) < HEARD_MOVES
