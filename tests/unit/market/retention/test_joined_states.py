"""A state that customers enter on joining acts for all its months."""

import pytest
from tests.support.market.small_town import town

from journeysim.market.projection.replication import project_options
from journeysim.running.tasks import build_alternatives

WAYS = ["word_of_mouth", "general_impression", "size", "convenience"]


def project(scenario):
    options = build_alternatives(scenario.options, None, "auto")
    return project_options(options, 0, seed=1, replication=0, target_wait_min=10.0)[-1].months


@pytest.mark.parametrize("length", [1, 2])
def test_new_customers_are_at_risk_and_earn_in_the_state_for_its_months(length):
    state = {"joined_by": WAYS, "months": length, "churn_factor": 0}
    months = project(town({"Today": {}, "Bonus": {"market.states.S": state}}, months=4))
    won = sum(month["acquired"] for month in months[-1 - length : -1])
    for metric in ("customer_months", "customers"):
        assert months[-1].values["state", "S", metric] == pytest.approx(won, rel=0.03)


def test_those_who_joined_in_the_last_month_of_the_warm_up_start_in_the_state():
    states = {"S": {"joined_by": WAYS, "months": 1}}
    (month,) = project(town(states=states, months=1, customers=700))
    assert month.values["state", "S", "customer_months"] > 0
