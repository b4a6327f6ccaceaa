"""The control variates for who remains and for how often customers visit have mean zero and reduce noise."""

from __future__ import annotations

import numpy as np
import pytest
from numpy.testing import assert_allclose
from tests.support.market.small_markets import make_move_model, make_scenario, make_state
from tests.support.shortcuts import shorten_settling

from journeysim.branch.sampling.catchment import DrawCache
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.customers.flows import CustomerFlows
from journeysim.market.customers.state import OURS
from journeysim.market.dynamics.risk_selection import RISK_FADING, add_losses, compute_due_losses
from journeysim.market.projection import month, records, served_cases
from journeysim.market.projection.replication import warm_up_market
from journeysim.market.retention.churn import ALL_REASONS, FIRST_VOLUNTARY
from journeysim.market.settings import MarketOption


def sample_month_ends(factor, months):
    model = make_move_model(make_state([0] * factor.size + [1]), factor=np.append(factor, 1.0))
    ends = [model.sample_churn_and_choice(k, RandomStreams(3, 0), DrawCache()) for k in range(months)]
    return model.compute_probabilities().churn[:, :-1], ends


def test_removed_risk_follows_its_formula_and_has_mean_zero():
    churn, ends = sample_month_ends(np.tile([0.5, 40.0], 50), 200)
    switches = churn[FIRST_VOLUNTARY:].sum(axis=0)
    risk = switches / (switches + RISK_FADING)
    moved = np.array([np.isin(np.arange(100), end.moves.person) for end in ends])
    removed = np.array([end.removed_risk.sum() for end in ends])
    assert_allclose(removed, (moved - churn.sum(axis=0)) @ (risk - risk.mean()), atol=1e-9)
    assert removed.std() > 0.1
    assert abs(removed.mean()) < 4 * removed.std() / np.sqrt(removed.size)


def test_customers_at_equal_risk_need_no_correction():
    _, ends = sample_month_ends(np.full(100, 10.0), 5)
    assert_allclose([end.removed_risk for end in ends], 0, atol=1e-9)


def make_flows(customers):
    """Return flows in which 1 of our customers dies and 4 switch banks."""
    by_reason, to_bank = np.zeros((4, 1, len(ALL_REASONS))), np.zeros((4, 1, 3))
    by_reason[OURS, 0, [0, FIRST_VOLUNTARY, FIRST_VOLUNTARY + 1]] = 1.0, 1.0, 3.0
    to_bank[OURS, 0] = 0.5, 3.0, 1.5
    return CustomerFlows(np.array([[customers], [50.0], [50.0], [0.0]]), by_reason, to_bank)


@pytest.mark.parametrize(
    ("balance", "customers", "due"), [(10, 100, 2), (-10, 100, -2), (99, 100, 4), (-99, 100, -4), (99, 6, 1)]
)
def test_corrected_losses_add_up_and_stay_possible(balance, customers, due):
    flows = make_flows(customers)
    losses = compute_due_losses(np.array([[balance], [0.0], [0.0], [0.0]]), flows)
    corrected = add_losses(flows, losses)
    assert_allclose(corrected.lost, 5 + due)
    assert_allclose(corrected.acquired, flows.acquired)
    assert_allclose(corrected.by_reason[OURS, 0, :4], [1, 0, 1 + due / 4, 3 + 3 * due / 4])
    assert_allclose(corrected.after.sum(), flows.before.sum())


def prepare_simulation(metric, months, seeds, behaviour=()):
    """Warm up, and return a function that gives a metric today and with fewer tellers, shape (seeds, 2)."""
    scenario = make_scenario(
        {"Today": {}, "Option": {"set": {"staff.tellers.count": 1}}},
        {"months": months},
        start_date="2027-01-04",
        set={"behaviour.churn.annual_rate": 0.6, **dict(behaviour)},
    )
    options = [MarketOption(each.name, each.market, each.behaviour) for each in scenario.options]
    markets = [warm_up_market(options[0], RandomStreams(seed, 0), 10.0) for seed in seeds]
    return lambda: np.array([[metric(each.months) for each in warm.project(options)] for warm in markets])


def assert_same_mean(corrected, uncorrected):
    change = corrected - uncorrected
    assert change.std() > 0
    assert (np.abs(change.mean(axis=0)) < 4 * change.std(axis=0, ddof=1) / np.sqrt(len(change))).all()


@pytest.mark.slow
@shorten_settling()
def test_risk_correction_keeps_the_mean_and_reduces_the_noise(monkeypatch):
    def measure_retention(months):
        return months[-1]["retained"] / months[0]["customer_months"]

    unequal = {"behaviour.churn.heterogeneity": 1.0}  # the correction matters where risks differ
    simulate = prepare_simulation(measure_retention, 12, range(16), unequal)
    corrected = simulate()
    monkeypatch.setattr(month, "add_losses", lambda flows, _: flows)
    uncorrected = simulate()
    assert_same_mean(corrected, uncorrected)
    assert np.diff(corrected).std() < np.diff(uncorrected).std()


@pytest.mark.slow
def test_visit_correction_keeps_the_mean_and_reduces_the_noise(monkeypatch):
    def measure_cases(months):
        cases, customers = (
            records.sum_metric(months, metric, "segment", "regular")
            for metric in ("served_cases", "customer_months")
        )
        return cases / customers

    corrected = prepare_simulation(measure_cases, 3, range(20))()
    monkeypatch.setattr(served_cases, "_MIN_EXPECTED_VISITS", np.inf)
    uncorrected = prepare_simulation(measure_cases, 3, range(20))()
    assert_same_mean(corrected, uncorrected)
    assert corrected[:, 0].std() < uncorrected[:, 0].std()
