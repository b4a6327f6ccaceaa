"""What an answer says of a branch that closes once, beside one that closes every week."""

from __future__ import annotations

import pytest
from tests.support.market.small_markets import scenario_of

from journeysim.answer import Adviser, run

AUGUST = {"hours.2027-08-02..2027-08-20": "closed"}
MONDAYS = {"hours.mon": "closed"}


@pytest.fixture(scope="module")
def adviser():
    options = {"Today": {}, "August": {"set": AUGUST}, "Mondays": {"set": MONDAYS}}
    plan = {"hours": {"mon-tue": "09:00-11:00"}}
    scenario = scenario_of(options, {"months": 12, "customers": 200}, plan=plan, first_day="2027-01-04")
    return Adviser(run(scenario, replications=2, out=None, jobs=1))


def test_a_single_closure_is_told_with_its_dates_and_all_whom_it_concerns(adviser):
    (sentence,) = adviser.describe_displaced_demand(adviser.get_result("August"))
    # Three Mondays and three Tuesdays with 20 and 12 customers in their two hours.
    assert sentence.startswith("From 2027-08-02 to 2027-08-17, 192 customers find it closed.")
    assert "154 come at another time and 38 stay away" in sentence


def test_a_closure_of_every_week_is_told_by_the_week(adviser):
    (sentence,) = adviser.describe_displaced_demand(adviser.get_result("Mondays"))
    assert sentence.startswith("32 customers a week would find it closed.")
