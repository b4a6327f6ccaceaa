"""The direction and ranking of options' one-year effects on the measured branch."""

from __future__ import annotations

import pytest
from tests.support.market.claims import Town, assert_falls, assert_rises, simulate_town

pytestmark = pytest.mark.claims

ALL_STAFF = ("greeters", "tellers", "advisers", "vip_window")
TWO_FEWER = {"staff.tellers.count": 2}
SILENT = {
    "behaviour.word_of_mouth.probability": 0,
    "behaviour.complaints.media_reach": 0,
    "behaviour.churn.contagion": 0,
}
MONTH = {"from": "2027-03-04", "until": "2027-04-03"}
OPTIONS: dict[str, object] = {
    "Today": {},
    "Two tellers fewer": {"set": TWO_FEWER},
    "Attentive staff": {"set": {f"staff.{group}.attentive_share": 0.9 for group in ALL_STAFF}},
    "More demand": {"set": {"arrivals.volume_factor": 1.6}},
    "Slow recovery": {"set": {"behaviour.complaints.recovery": "slow"}},
    "Fast recovery": {"set": {"behaviour.complaints.recovery": "fast"}},
    "Bad month": {"set": TWO_FEWER, "period": MONTH},
    "Silent": {"set": SILENT},
    "Bad month, silent": {"set": TWO_FEWER | SILENT, "period": MONTH},
}
BOTH = ("retained_fraction", "satisfied_fraction")


@pytest.fixture(scope="module")
def town() -> Town:
    return simulate_town("measured-branch.yaml", 4, customers=12000, months=12, options=OPTIONS)


@pytest.mark.parametrize("metric", BOTH)
def test_long_queues_lose_customers_and_attentive_staff_keep_them(town: Town, metric: str) -> None:
    for option in ("Two tellers fewer", "More demand"):
        assert_falls(town.differences(option, metric), by=0.01)
    assert_rises(town.differences("Attentive staff", metric), by=0.01)


def test_faster_service_recovery_raises_satisfaction(town: Town) -> None:
    """The baseline leaves complaints unresolved, and 10% of bad visits lead to a complaint."""
    assert town.differences("Slow recovery", "satisfaction_mean").min() > 0
    assert town.differences("Fast recovery", "satisfaction_mean", less="Slow recovery").min() > 0


def test_word_of_mouth_amplifies_a_bad_month(town: Town) -> None:
    """A bad month loses customers without word of mouth, and loses more with word of mouth."""
    without = town.differences("Bad month, silent", "retained_fraction", less="Silent")
    assert_falls(without)
    assert (town.differences("Bad month", "retained_fraction") - without).mean() < 0
    assert (town.differences("Bad month", "heard_mean") < 0).all()
