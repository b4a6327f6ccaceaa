"""Retention through the market: churn by segment, churn by tenure, and customer lifetime value."""

from __future__ import annotations

import numpy as np
import polars as pl
import pytest
from tests.support.market.fader_hardie import RETAINED_PERCENT, fit_first_years
from tests.support.market.small_town import simulate, simulate_months, town

from journeysim import MarketRules

SPREAD = {"behaviour.churn.heterogeneity": 1.2}


def values(run, metric, name="", option="Today"):
    return run.metrics.filter(metric=metric, name=name, option=option, month=0)["value"].to_numpy()


def by_month(run, metric):
    rows = run.months.filter(metric=metric, scope="all", option="Today")
    return rows.group_by("month").agg(pl.col("value").mean()).sort("month")["value"].to_numpy()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("young", "old", "changes"),
    [
        (0.5, 0.02, {}),
        pytest.param(0.15, 0.04, {"behaviour.churn.annual_rate": 0.3}, marks=pytest.mark.slow),
        pytest.param(0.02, 0.3, SPREAD, marks=pytest.mark.slow),
        pytest.param(0.3, 0.5, {"market.programmes.Calls": {"win_back": 0.3}}, marks=pytest.mark.slow),
    ],
)
def test_every_replication_reproduces_the_churn_of_each_segment(young, old, changes):
    market = {"customers": 1000, "months": 12, "warm_up_months": 12}
    settings = {"parameter_sampling": "spread", "set": changes}
    run = simulate_months(
        town(replications=2, settings=settings, churn_per_year={"young": young, "old": old}, **market)
    )
    assert 1 - values(run, "retained_fraction", "young") == pytest.approx(young, abs=0.01)
    assert 1 - values(run, "retained_fraction", "old") == pytest.approx(old, abs=0.01)
    assert values(run, "customers_end").mean() == pytest.approx(1000, rel=0.06)


@pytest.mark.slow
def test_other_segments_keep_the_default_churn_rate():
    settings = {"set": {"behaviour.churn.annual_rate": 0.1}}
    run = simulate_months(
        town(customers=1000, warm_up_months=12, churn_per_year={"young": 0.4}, settings=settings)
    )
    assert 1 - values(run, "retained_fraction", "old") ** 4 == pytest.approx(0.1, abs=0.015)


@pytest.mark.slow
def test_baseline_event_adds_to_calibrated_churn():
    video = {"Video": {"date": "2027-01-10", "story": "bad", "reach": 1000, "retold": 0.5}}
    run = simulate_months(
        town(customers=700, months=12, churn_per_year={"young": 0.2, "old": 0.2}, events=video)
    )
    assert values(run, "retained_fraction") < 0.795


class ConstantHazard(MarketRules):
    def churn_hazard(self, customers):
        return 0.3


@pytest.mark.slow
@pytest.mark.parametrize("discount", [pytest.param(0, marks=pytest.mark.slow), 0.1])
def test_lifetime_value_at_a_constant_hazard_is_a_geometric_series(discount):
    changes = {"churn.died": 0, "churn.moved": 0, "money.served_share": 0, "money.discount_rate": discount}
    settings = {"behaviour": {"set": changes}, "set": {"segments.old.margin_per_year": 900}}
    options = {"Today": {}, "Onboarding": {"market.programmes.All": {"churn_factor": 0.5}}}
    run = simulate(town(options, settings=settings), rules=ConstantHazard())
    for option, hazard in (("Today", 0.3), ("Onboarding", 0.15)):
        ratio = (np.exp(-hazard) / (1 + discount)) ** (1 / 12)
        years = (1 - 0.05) / 12 * ratio / (1 - ratio)  # keeping a customer costs 5% of the margin
        old = values(run, "customers_end", "old", option) / values(run, "customers_end", "", option)
        for name, margin in (("young", 300), ("old", 900), ("", 300 + 600 * old)):
            value = values(run, "customer_lifetime_value", name, option)
            assert value == pytest.approx(margin * years, rel=0.01 if name == "" else 0.001)


@pytest.mark.claims
@pytest.mark.parametrize("level", [{"behaviour.churn.annual_rate": 0.12}, {}], ids=["given", "unknown"])
def test_baseline_is_stationary_with_heterogeneous_churn(level):
    market = {"replications": 8, "customers": 2000, "warm_up_months": 48}
    run = simulate_months(town(settings={"set": SPREAD | level}, months=36, **market))
    without = simulate_months(town(settings={"set": level}, **market))
    lost = by_month(run, "lost").reshape(3, 12).sum(axis=1)
    assert lost == pytest.approx(12 * by_month(without, "lost").mean(), rel=0.12)
    assert by_month(run, "customers") == pytest.approx(2000, rel=0.02)


@pytest.mark.slow
@pytest.mark.claims
@pytest.mark.parametrize("cohort", ["regular", "high_end"])
def test_fader_hardie_2007_seven_year_fit_predicts_twelve(cohort):
    fit = fit_first_years(cohort)
    assert not fit.is_poor
    busier = {"arrivals.per_hour": 32, "staff.tellers.count": 6}
    settings = {"behaviour": fit, "parameter_sampling": "spread", "set": busier}
    run = simulate(town(replications=4, customers=10_000, months=144, settings=settings))

    # Kaplan-Meier estimate for the customers who joined during the simulation
    joiners = run.customers.filter(pl.col("joined") > 0)
    duration, churned = joiners["duration"].to_numpy(), joiners["churned"].to_numpy()
    at_risk = np.bincount(duration, minlength=145)[::-1].cumsum()[::-1]
    survival = 100 * np.cumprod(1 - np.bincount(duration[churned], minlength=145) / np.maximum(at_risk, 1))
    assert survival[::12] == pytest.approx(RETAINED_PERCENT[cohort], abs=2)
