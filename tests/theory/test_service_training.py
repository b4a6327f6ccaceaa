"""The default preset reproduces the claims of bank service training, with one test per claim.

The tests use 2 one-year replications of the shipped city branch, or 6 under the ``claims`` marker. Churn
reasons are in test_churn_reasons.py. Claims about individual customers are in
test_service_training_town.py, with hand-built cases in test_service_training_people.py. Claims that compare
an option with the baseline are in test_service_training_levers.py, and claims that need no market are in
test_service_training_branch.py.
"""

from __future__ import annotations

import math

import numpy as np
import pytest
from tests.support.market.claims import Z_CRITICAL, Town, assert_share

from journeysim.market.customers.satisfaction import LOYALTY_TIERS

KINDS = {"grumble": 0.87, "complain": 0.10, "media": 0.03}
TOLD = {"bad": 9.0, "good": 4.5}
BANKS = ("ours", "Rival A", "Rival B")
MARGIN = {"regular": 900.0, "vip": 9000.0}


@pytest.mark.parametrize("word", TOLD)
def test_bad_story_reaches_nine_people_and_good_story_half(city: Town, word: str) -> None:
    """Audiences are negative binomial with dispersion 0.6; only first-hand recipients are counted."""
    senders = sum(city.today.total(f"tellers_{word}", month=month) for month in range(1, 13))
    told = sum(city.today.total(f"first_told_{word}", month=month) for month in range(1, 13))
    error = math.sqrt((TOLD[word] + TOLD[word] ** 2 / 0.6) / senders)
    assert error < 0.3
    assert abs(told / senders - TOLD[word]) < Z_CRITICAL * error


def test_bad_stories_reach_twice_as_many_as_good_ones(city: Town) -> None:
    """Test the ratio of two negative binomial means on the log scale."""
    told, variance = {}, 0.0
    for word, mean in TOLD.items():
        senders = sum(city.today.total(f"tellers_{word}", month=month) for month in range(1, 13))
        people = sum(city.today.total(f"first_told_{word}", month=month) for month in range(1, 13))
        told[word] = people / senders
        variance += (mean + mean**2 / 0.6) / mean**2 / senders
    assert math.sqrt(variance) < 0.03
    assert abs(math.log(told["bad"] / told["good"] / 2)) < Z_CRITICAL * math.sqrt(variance)


@pytest.mark.parametrize("kind", KINDS)
def test_complaint_pyramid(city: Town, kind: str) -> None:
    """After a bad visit, 85-95% only grumble to friends, 5-15% complain and 1-5% go to the media."""
    bad = sum(city.today.total("complaints", "complaint", other) for other in KINDS)
    assert_share(city.today.total("complaints", "complaint", kind), bad, KINDS[kind])


def test_acquisition_costs_six_times_retention(city: Town) -> None:
    """Compare acquisition cost per unit of new margin with retention cost per unit of annual margin."""
    for number in range(len(city.today.found)):
        won, kept = 0.0, 0.0
        for segment, margin in MARGIN.items():
            won += margin * city.today.values("acquired", "segment", segment)[number]
            kept += margin * sum(
                city.today.values("customers", "segment", segment, month)[number] / 12
                for month in range(1, 13)
            )
        winning = city.today.values("acquisition_cost_per_year")[number] / won
        keeping = city.today.values("retention_cost_per_year")[number] / kept
        assert winning / keeping == pytest.approx(6)


def test_most_revenue_comes_from_existing_customers(city: Town) -> None:
    """The share is 85% to 95%, or about 1 - a/2 if a fraction a of the customers joined this year."""
    existing = city.today.values("revenue_from_existing_fraction")
    assert 0.85 < existing.min() <= existing.max() < 0.95
    new = city.today.values("acquired") / city.today.values("customers_end")
    # New customers join evenly over the year and churn more often. Customers are counted at month ends.
    expected = 1 - new * 13 / 24
    assert existing == pytest.approx(expected, abs=0.03)


def test_margin_from_existing_customers_is_cheaper(city: Town) -> None:
    """A unit of margin costs several times more from new customers than from existing ones."""
    existing, new = city.today.values("cost_per_margin_existing"), city.today.values("cost_per_margin_new")
    assert existing == pytest.approx(0.05, abs=0.001)
    assert (new > 6 * existing).all()


def test_every_loyalty_tier_has_customers(city: Town) -> None:
    """The tiers are enthusiast, active, stable, indifferent, dormant and at risk."""
    customers = city.today.values("customers_end")
    peopled = np.array([city.today.values("customers_end", "rung", tier) for tier in LOYALTY_TIERS])
    assert peopled.sum(axis=0) == pytest.approx(customers, abs=1e-6)
    assert (peopled > 0.01 * customers).all()


def test_every_bank_has_a_stable_core_and_an_at_risk_fringe(city: Town) -> None:
    """Dissatisfied customers are more than twice as likely to churn as the satisfied core."""
    ladder = city.today.projected[0].option_state.behaviour.ladder
    months = [month for year in city.watched for month in year]
    for bank in range(len(BANKS)):
        mine = [month.after.bank == bank for month in months]
        satisfaction, risk = (
            np.concatenate([values[own] for values, own in zip(all_, mine, strict=True)])
            for all_ in ([month.after.satisfaction for month in months], [month.risk for month in months])
        )
        core, fringe = satisfaction >= ladder.active, satisfaction < ladder.indifferent
        assert core.mean() > 0.1
        assert fringe.mean() > 0.02
        assert risk[fringe].mean() > 2 * risk[core].mean()


def test_customer_flows_between_banks_are_zero_sum(city: Town) -> None:
    """Each bank changes by its gains minus its losses, and these changes sum to zero over all banks."""
    today = city.today
    for month in range(1, 13):
        gained = np.array([today.values("gained", "bank", name, month) for name in BANKS])
        lost = np.array([today.values("lost", "bank", name, month) for name in BANKS])
        assert lost.min() > 0
        assert gained.sum(axis=0) == pytest.approx(lost.sum(axis=0), abs=1e-6)
        customers = np.array([today.values("customers", "bank", name, month) for name in BANKS])
        assert customers.sum(axis=0) == pytest.approx([market_size(city)] * len(today.found), abs=1e-6)
        if month > 1:
            before = np.array([today.values("customers", "bank", name, month - 1) for name in BANKS])
            assert customers - before == pytest.approx(gained - lost, abs=1e-6)


def market_size(city: Town) -> int:
    """Return the number of people in the market."""
    market = city.scenario.options[0].market
    assert market is not None
    return market.people
