"""Custom market rules on a Dask cluster on loopback."""

from __future__ import annotations

import pytest
from polars.testing import assert_frame_equal
from tests.support.local_cluster import LocalDaskCluster
from tests.support.market.small_town import VIDEO, simulate, town

import journeysim


class Restless(journeysim.MarketRules):
    """Custom rules defined in a module that the workers cannot import."""

    def spread(self, month):
        told = month.first_hand()
        return told[month.uniform("listens", told.recipient, told.story) < 0.5]

    def churn_hazard(self, customers):
        return customers.hazard_per_year * (1 + (customers.idle_months > 2))


@pytest.mark.slow
def test_cluster_matches_local_run(tmp_path):
    scenario = town({"Today": {}, "Video": VIDEO}, replications=2)
    with LocalDaskCluster(tmp_path) as dask:
        dask.add_worker()
        dask.wait_for_workers(1)
        there = simulate(scenario, rules=Restless(), jobs=None, cluster=dask.address)
    assert_frame_equal(there.metrics, simulate(scenario, rules=Restless()).metrics, check_exact=True)
