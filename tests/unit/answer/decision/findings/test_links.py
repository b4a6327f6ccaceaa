"""The answer says which links from waiting to churn are the bank's own, and when to doubt them."""

from __future__ import annotations

import pytest
from tests.support.answers import read_main_caveats
from tests.support.records.churning_bank import MAP

import journeysim
from journeysim import report
from journeysim.answer.recommendation import describe_basis
from journeysim.answer.remarks import collect_assumptions

pytestmark = pytest.mark.rough_npv

RATIO = "behaviour.churn.hazard_ratio_per_minute"


def run(changes, options=None, **market):
    scenario = journeysim.what_if(
        MAP,
        {"Today": {}, **(options or {})},
        set={"arrivals.volume_factor": 0.1, "staff.tellers.count": 1} | changes,
        market={"customers": 600, "months": 2, "rivals": {"Rival": {"share": 0.5}}} | market,
    )
    return journeysim.run(scenario, replications=2, jobs=1, progress=None)


@pytest.mark.slow
def test_nothing_is_said_without_the_banks_own_links():
    result = run({})
    assert not any("own data" in line or "hazard" in line for line in describe_basis(result, None))
    assert "hazard_ratio_per_minute" not in result.metrics["metric"]
    assert not any("hazard" in each.path for each in collect_assumptions(result.scenario).parameters)


@pytest.mark.slow
def test_own_and_assumed_links_are_listed():
    result = run({RATIO: "1.04 to 1.06"}, tenures=[5, 50])
    assert read_main_caveats(result)[-2:] == (
        "from the bank's own data: arrivals and service times, how waits affect churn, customers' tenures",
        "still assumed: how waits affect satisfaction, the churn rate, the effect of word of mouth",
    )
    assert "Still assumed" in report.notebook_html(result)


@pytest.mark.slow
def test_weak_evidence_and_a_doubled_wait_are_warned_of():
    changes = {RATIO: "0.5 to 0.9", "behaviour.churn.hazard_ratio_source": "table"}
    options = {"Busy": {"arrivals.volume_factor": 0.22}, "Two": {"staff.tellers.count": 2}}
    basis = "\n".join(read_main_caveats(run(changes, options)))
    for warning in (
        "too few to help",
        "confounding",
        "in 2 of 2 simulations",
        "\nBusy: the mean wait more than",
    ):
        assert warning in basis


@pytest.mark.slow
def test_a_ratio_beyond_the_models_reach_is_reported():
    assert "the most that the model can reproduce" in read_main_caveats(run({RATIO: 9}))[-1]


def test_assumptions_list_a_ratio_that_only_an_option_sets():
    options = {"Today": {}, "Other": {RATIO: 1.1, "staff.tellers.count": 5}}
    (change,) = collect_assumptions(journeysim.what_if(MAP, options, market={"customers": 600})).changes
    assert (change.before.value, change.after.value) == ("unknown", 1.1)
