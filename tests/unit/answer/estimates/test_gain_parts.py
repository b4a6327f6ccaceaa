"""The parts of an option's gain, and the 80% range around it."""

from __future__ import annotations

import numpy as np
import pytest

import journeysim
from journeysim.answer.estimates.uncertainty import GainDistribution
from journeysim.answer.recommendation import describe_payoff
from journeysim.market.money import CustomerLedger
from journeysim.market.parameters.behaviour import MoneyRules
from journeysim.report import report_html

SHOP = """
scenario: Shop
journey:
  journey: Shop
  hours: {{mon: 09:00-17:00, wed: 09:00-17:00}}
  arrivals: 10 per hour
  patience: 30 min
  segments: {{all: {{share: 1, margin_per_year: {margin}}}}}
  staff: {{clerks: {{count: 1}}}}
  touchpoints: {{counter: {{served_by: clerks, service_time: 5 min}}}}
behaviour:
  preset: rules-of-thumb
  set: {{churn.hazard_ratio_per_minute: {ratio}, churn.annual_rate: 0.11{more}}}
market: {{customers: 600, months: {months}, word_of_mouth: {{model: {model}}}}}
parameter_sampling: none
options:
  Today: {{}}
  Two: {{set: {{staff.clerks.count: 2}}}}
"""


def simulate(folder, replications, margin=0, ratio=1, months=6, model="cascade", more=""):
    (folder / "s.yaml").write_text(
        SHOP.format(margin=margin, ratio=ratio, months=months, model=model, more=more)
    )
    return journeysim.run(folder / "s.yaml", replications=replications, jobs=1, progress=None)


@pytest.mark.slow
@pytest.mark.parametrize("count", [10, 16, 32])
def test_range_encloses_80_percent_of_further_replications(count):
    """For uniform gains, a range's width is the share of further gains that it encloses."""
    strata = (np.arange(count) + 0.5) / count
    assert GainDistribution(strata).percentiles == pytest.approx((0.1, 0.9))
    samples = np.random.default_rng(1).random((2000, count))
    for sampling in ("random", "none"):
        widths = [np.ptp(GainDistribution(each, sampling=sampling).percentiles) for each in samples]
        assert np.mean(widths) == pytest.approx(0.8, abs=0.007)


def test_removed_customers_take_their_margins_and_acquisition_costs_with_them():
    ones, lost = np.ones((3, 1)), np.full((3, 1), 10.0)
    ledger = CustomerLedger(
        1200 * ones, 1000 * ones, lost, lost, ones, 0 * ones, ones, np.array([5000]), 1000 * ones, 0 * ones
    )
    rules = MoneyRules.model_construct(acquisition_cost_ratio=2, retention_share=0.1, served_share=0)
    others = ledger.remove_customers(np.array([5.0, 5.0, 0.0]))
    # Five join, 1% of them are replaced, and then all leave: each earns 90 a month and costs 240 to win.
    expected = [5 * 90 - 5 * 240, 5 * 90 - 0.05 * 240, 4.95 * 240]
    assert ledger.compute_cash_flow(rules) - others.compute_cash_flow(rules) == pytest.approx(expected)


@pytest.mark.slow
@pytest.mark.parametrize(("ratio", "verdict"), [(1, "gains customers"), (1.1, "retains more customers")])
def test_option_is_said_to_retain_customers_only_if_churn_falls(ratio, verdict, tmp_path):
    # Stories only win newcomers here, or they too would lower churn.
    run = simulate(tmp_path, 6, ratio=ratio, more=", churn.reputation: 0")
    assert describe_payoff(run, "Two") == verdict
    assert ("rests on word of mouth" in run.answers["Two"]) == (ratio == 1)
    assert ("no clear effect of waits on churn" in run.answers["Two"]) == (ratio == 1)


@pytest.mark.slow
def test_npv_without_word_of_mouth_is_that_of_a_market_without_stories(tmp_path):
    def get_gain(run, metric):
        return run.differences.filter(option="Two", scope="all", metric=metric, month=0)["difference"].item()

    told, silent = (
        simulate(tmp_path, 3, margin=1000, ratio=1.05, months=12, model=model)
        for model in ("cascade", "none")
    )
    whole, part = (get_gain(told, metric) for metric in ("npv_3_years", "npv_by_word_of_mouth"))
    assert get_gain(silent, "npv_by_word_of_mouth") == 0
    assert part == pytest.approx(whole - get_gain(silent, "npv_3_years"), rel=0.15)
    assert "Where the NPV of “Two” comes from" in report_html(told)
