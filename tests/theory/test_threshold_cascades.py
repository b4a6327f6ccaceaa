"""The threshold model against the results of Watts (2002) and of Centola and Macy (2007)."""

from __future__ import annotations

import numpy as np
import pytest
from scipy import stats
from tests.support.market import thresholds
from tests.support.market.thresholds import RING_PEOPLE, RING_TIES, SHARE, spread_on_ring


@pytest.mark.slow
@pytest.mark.parametrize("mean_ties", [0.7, 1.5, 3, 5, 7])
def test_a_cascade_reaches_the_same_people_in_the_same_months_as_by_definition(mean_ties):
    network = thresholds.random_network(500, mean_ties, seed=1)
    for seed in range(4):
        simulated = thresholds.spread(network, [seed], contacts=1, share=SHARE)
        assert np.array_equal(simulated, thresholds.spread_by_definition(network, [seed], share=SHARE))


def test_the_cascade_window_solves_the_cascade_condition():
    assert thresholds.find_window() == pytest.approx((1.02, 5.76), abs=0.005)
    ties = np.arange(6)  # one contact convinces those with up to 1 / 0.18 ties
    for mean in thresholds.find_window():
        assert (ties * (ties - 1)) @ stats.poisson.pmf(ties, mean) == pytest.approx(mean)


@pytest.mark.slow
@pytest.mark.parametrize("mean_ties", [0.7, 1.5, 5, 7])
def test_global_cascades_occur_only_within_the_window(mean_ties):
    reached = thresholds.simulate_cascades(mean_ties, networks=2).ravel()
    chance, size = thresholds.predict_cascades(mean_ties)
    is_global = reached > thresholds.GLOBAL_SHARE
    assert is_global.any() == (1.02 < mean_ties < 5.76)
    assert stats.binomtest(is_global.sum(), reached.size, chance).pvalue > 0.001
    # The largest component of 10,000 people with 1.5 ties varies by about 0.013 between networks.
    assert reached[is_global] == pytest.approx(size, abs=0.04)


@pytest.mark.parametrize("contacts", [1, 2, 3, 4, 5])
def test_both_fronts_on_a_ring_move_at_the_exact_speed(contacts):
    *_, months = spread_on_ring(0, contacts)
    speed = 2 * max(RING_TIES // 2 - contacts + 1, 0)
    assert np.bincount(months[months >= 0], minlength=41)[1:41].tolist() == [speed] * 40


def test_rewiring_speeds_up_a_simple_contagion_and_stops_a_complex_one():
    results = {}
    for contacts in (1, 3):
        for rewire in (0, 0.1, 0.3):
            network, seeds, months = spread_on_ring(rewire, contacts)
            assert np.array_equal(months, thresholds.spread_by_definition(network, seeds, contacts))
            results[contacts, rewire] = months
    assert results[1, 0.1].min() == 0
    assert results[1, 0.1].max() < results[1, 0].max() / 5
    assert results[3, 0].min() == 0
    assert (results[3, 0.3] >= 0).sum() < RING_PEOPLE / 10
