"""A market reproduces a given hazard ratio per minute waited, and starts from given tenures."""

from __future__ import annotations

import numpy as np
import pytest
from tests.support.records.churning_bank import MAP

import journeysim
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.customers.remembered_waits import CustomerMonths, Tickets, WaitMemory
from journeysim.market.customers.state import OURS
from journeysim.market.parameters.presets import default_behaviour
from journeysim.market.parameters.uncertainty import apply_parameter_sample
from journeysim.market.projection.replication import warm_up_market
from journeysim.market.retention.tenure import TenureCurve
from journeysim.running.tasks import build_market_task

RATIO = "behaviour.churn.hazard_ratio_per_minute"
ONE_TELLER = {"arrivals.volume_factor": 0.2, "staff.tellers.count": 1}


def build(changes, options=None, **market):
    market = {
        "customers": 1500,
        "rivals": {"Rival": {"share": 0.5}},
        "word_of_mouth": {"model": "none"},
    } | market
    return journeysim.what_if(
        MAP, options, set=ONE_TELLER | changes, market=market, parameter_sampling="none"
    )


def warm_up(changes, **market):
    (baseline,) = build_market_task(build(changes, **market)).alternatives
    return warm_up_market(baseline, RandomStreams(1, 0), 10.0).option_state


def test_regression_has_the_closed_form_of_two_groups():
    months = CustomerMonths(
        np.array([0.0, 2]), np.array([100.0, 242]), np.zeros(2, int), np.array([1e4, 2e4])
    )
    slope, error = months.fit_log_ratio()
    assert np.exp(slope) == pytest.approx(1.1)
    assert error == pytest.approx(np.sqrt(1 / 100 + 1 / 242) / 2, rel=1e-4)


def test_regression_compares_only_within_strata():
    wait, left = np.array([0.0, 1, 5, 6]), np.array([0.01, 0.01, 0.2, 0.2])
    assert CustomerMonths(wait, left, np.array([0, 0, 1, 1])).fit_log_ratio()[0] == pytest.approx(0)
    assert CustomerMonths(wait, left, np.zeros(4, int)).fit_log_ratio()[0] > 0.3


def test_tickets_of_one_day_are_one_visit_and_later_visits_count_more():
    memory = WaitMemory.empty(2)
    memory.add_month(np.array([0, 0, 1, 0]), np.array([9, 3, 3, 3]), np.array([20.0, 4, 1, 6]))
    assert memory.wait_min == pytest.approx([0.7 * 0.3 * 10 + 0.3 * 20, 0.3])


def test_waits_that_depend_only_on_the_line_and_hour_explain_nothing():
    day, line = np.repeat(np.arange(10), 2), np.tile([0, 1], 10)
    tickets = Tickets(np.arange(20), line, day, np.full(20, 600.0), 5.0 + 10 * line, np.ones(20, bool))
    assert tickets.compute_congestion_waits() == pytest.approx(0)


@pytest.mark.slow
@pytest.mark.parametrize("ratio", [1.03, 1.1])
def test_customers_hazards_have_the_given_ratio(ratio):
    none, effect = (warm_up({RATIO: each}).wait_effect for each in (1, ratio))
    assert (none.ratio, effect.ratio) == (1, ratio)
    slope = effect.customers.fit_log_ratio()[0] - none.customers.fit_log_ratio()[0]
    assert np.exp(slope) == pytest.approx(ratio, abs=0.015)


@pytest.mark.slow
@pytest.mark.parametrize(("ratio", "strength", "low", "high"), [(0.9, 0, 0.96, 0.99), (5, 20, 1.1, 2)])
def test_a_ratio_out_of_reach_is_clipped(ratio, strength, low, high):
    """The lowest ratio is just below 1, because those who abandon never meet an indifferent employee."""
    effect = warm_up({RATIO: ratio}).wait_effect
    assert effect.strength == strength
    assert low <= effect.ratio <= high


@pytest.mark.slow
def test_without_a_queue_the_assumed_strength_stays():
    effect = warm_up(
        {RATIO: 1.1, "touchpoints.counter": {"service_time": "3 min"}}, customers=300
    ).wait_effect
    assert (effect.strength, effect.ratio, {*effect.customers.wait_min}) == (1, 1, {0})


@pytest.mark.slow
def test_the_ratio_changes_an_options_effect_but_not_total_churn():
    def compute_churn(ratio):
        changes = {RATIO: ratio, "behaviour.churn.annual_rate": 0.12}
        scenario = build(changes, {"Today": {}, "Two": {"staff.tellers.count": 2}})
        run = journeysim.run(scenario, replications=1, jobs=1, progress=None)
        return run["Today"]["churn_per_year"], run["Two"]["churn_per_year"]

    (none, none_after), (strong, strong_after) = compute_churn(1), compute_churn(1.1)
    assert [none, strong] == pytest.approx([0.12, 0.12], abs=0.008)
    assert abs(none_after - none) < 0.012 < strong - strong_after


def test_replications_sample_the_interval_as_a_95_percent_interval():
    options = build_market_task(build({RATIO: "1.07 to 1.12"})).alternatives
    sampled = [apply_parameter_sample(options, 0, 1, number, "spread") for number in range(16)]
    ratios = [option.behaviour.churn.hazard_ratio_per_minute for (option,), _ in sampled]
    assert ratios == [values["hazard_ratio"] for _, values in sampled]
    assert np.log(ratios).mean() == pytest.approx(np.log(1.07 * 1.12) / 2)
    assert np.log(ratios).std(ddof=1) == pytest.approx(np.log(1.12 / 1.07) / 3.92, rel=0.02)


@pytest.mark.parametrize("value", ["1.12 to 1.07", "10%", 0, -1.1, True, [1.07, 1.12], "0 to 1.1"])
def test_an_invalid_ratio_is_refused_with_an_example(value):
    with pytest.raises(journeysim.InputError, match=r"1\.07 to 1\.12"):
        build({RATIO: value})


@pytest.mark.slow
@pytest.mark.parametrize(
    "changes", [{}, {"behaviour.churn.annual_rate": 0.05, "behaviour.churn.heterogeneity": 1}]
)
def test_the_horizon_starts_with_the_recorded_tenures(changes):
    state = warm_up(changes, tenures=[40, 2.5, 40, 40]).state
    tenures, counts = np.unique(state.tenure[state.bank == OURS], return_counts=True)
    assert tenures.tolist() == [2, 40]
    assert counts[0] / counts.sum() == pytest.approx(0.25, abs=0.04)


@pytest.mark.slow
def test_a_young_bank_loses_customers_as_its_cohorts_do():
    rules = {"annual_rate": 0.04, "heterogeneity": 1.5}
    scenario = build(
        {f"behaviour.churn.{key}": value for key, value in rules.items()}, tenures=list(range(72))
    )
    shape = TenureCurve.from_rules(default_behaviour().churn.model_copy(update={"heterogeneity": 1.5}))
    curve, tenures = shape.solve_level(lambda each: each.annual_churn, 0.04), np.arange(72)
    expected = 1 - np.exp(curve.log_survival(tenures + 12) - curve.log_survival(tenures)).mean()
    run = journeysim.run(scenario, replications=2, jobs=1, progress=None)
    assert expected > 0.07
    assert 1 - run["Today"]["retained_fraction"] == pytest.approx(expected, abs=0.012)


@pytest.mark.slow
def test_churn_by_segment_refers_to_the_recorded_customers():
    churn = {"student": 0.2, "retail": 0.2}
    scenario = build({"behaviour.churn.heterogeneity": 1.5}, tenures=list(range(24)), churn_per_year=churn)
    run = journeysim.run(scenario, replications=1, jobs=1, progress=None)
    assert run["Today"]["retained_fraction"] == pytest.approx(0.8, abs=0.01)
