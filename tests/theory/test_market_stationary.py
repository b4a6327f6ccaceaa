"""Stationarity of the baseline: drift over 3 years is within Monte Carlo noise."""

from __future__ import annotations

import numpy as np
import pytest
from scipy import stats
from tests.support.market.claims import simulate_town

from journeysim.market.customers.satisfaction import LOYALTY_TIERS

YEARS, REPLICATIONS = 3, 8
DRIFTING = [
    *((metric, "all", "") for metric in ("share", "satisfaction_mean", "lost", "acquired")),
    *(("customers", "rung", rung) for rung in LOYALTY_TIERS),
    *(("customers", "segment", segment) for segment in ("regular", "vip")),
]
MAX_RELATIVE_HALF_WIDTH = 0.15
"""The largest acceptable confidence half-width of a metric's drift, as a fraction of its level."""
MAX_REPUTATION_DRIFT = 0.015
"""The allowed drift in reputation (scale -1 to 1), which starts at an assumed share of the mean score."""


@pytest.mark.claims
def test_baseline_has_no_significant_drift() -> None:
    """Compare year 1 with year 3, with each replication calibrated separately."""
    today = simulate_town("city-branch.yaml", REPLICATIONS, customers=12000, months=12 * YEARS).today
    # A Bonferroni correction gives 99% confidence for all metrics together.
    quantile = stats.t.ppf(1 - 0.005 / len(DRIFTING), REPLICATIONS - 1)
    for key in DRIFTING:
        by_month = np.array([today.values(*key, month=month) for month in range(1, 12 * YEARS + 1)])
        by_year = by_month.reshape(YEARS, 12, REPLICATIONS).mean(axis=1)
        drift = by_year[-1] - by_year[0]
        half_width = quantile * drift.std(ddof=1) / np.sqrt(REPLICATIONS)
        assert abs(drift.mean()) < half_width, key
        # The interval must also be narrow enough to be informative.
        assert half_width < MAX_RELATIVE_HALF_WIDTH * abs(by_year.mean()), key
    reputation = [today.mean("heard_mean", month=month) for month in (1, 12 * YEARS)]
    assert abs(reputation[1] - reputation[0]) < MAX_REPUTATION_DRIFT
