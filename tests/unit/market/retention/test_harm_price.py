"""Harm has one price, and the answer says when an entered churn rate lowers it."""

import pytest
from tests.support.market.small_town import simulate

import journeysim
from journeysim.market.projection.churn_calibration import count_churn_warm_up_months
from journeysim.market.retention.harm_price import Switching, fit_price

TYPICAL = Switching(unrelated=2.0, product=1.0, service=4.0)


@pytest.mark.parametrize(("service", "price"), [(0.0, 1.25), (4.0, 1.25), (6.0, 1.25), (17.0, 0.5)])
def test_price_gives_way_only_if_harm_would_explain_nearly_all_switching(service, price):
    bank = TYPICAL._replace(service=service)
    factors = fit_price(bank, TYPICAL, 10.0, 5.0, is_share_ours=False)
    assert (factors.service, factors.product, bank.weigh(factors)) == pytest.approx((price, price, 10.0))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("wait", "entered", "language", "is_noted"),
    [(30, True, "en", True), (30, True, "zh", True), (1, True, "en", False), (30, False, "en", False)],
)
@pytest.mark.rough_npv
def test_answer_notes_a_churn_rate_that_lowers_the_price(wait, entered, language, is_noted):
    journey = {
        "journey": "Slow",
        "language": language,
        "arrivals": "1 per hour",
        "margin_per_year": 300,
        "staff": {"tellers": 3},
        "queues": {"counter": {"extra_wait": f"{wait} min", "patience": "none"}},
        "touchpoints": {"counter": {"served_by": "tellers", "service_time": "3 min"}},
    }
    scenario = {
        "scenario": "Price",
        "journey": journey,
        "set": {"behaviour.churn.annual_rate": 0.05} if entered else {},
        "market": {"customers": 300, "months": 2, "warm_up_months": 2},
        "options": {"Today": {}, "Quick": {"set": {"queues.counter.extra_wait": "0.5 min"}}},
    }
    note = {"en": "churn rate is too low", "zh": "流失率偏低"}[language]
    assert (note in str(simulate(scenario, replications=4))) == is_noted


@pytest.mark.filterwarnings("error::UserWarning")
def test_listing_an_app_neither_shortens_the_warm_up_nor_warns_of_too_many_visits():
    journey = {
        "journey": "Rare visits",
        "arrivals": "100 per hour",
        "margin_per_year": 300,
        "needs": {"cash": {"share": 0.01, "start": "counter"}, "pay": {"share": 0.99, "start": "app"}},
        "touchpoints": {
            "counter": {"served_by": "tellers", "service_time": "3 min"},
            "app": {"channel": "app", "service_time": "1 min"},
        },
    }
    entered = {"behaviour.churn.annual_rate": 0.1}
    today = journeysim.what_if(journey, market={"customers": 1040}, set=entered).options[0]
    assert count_churn_warm_up_months(today) == 36  # for two visits a year
