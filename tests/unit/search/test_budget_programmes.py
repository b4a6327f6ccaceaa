"""A budget is spent on the scenario's own programmes too, at the cost that simulating them shows."""

from __future__ import annotations

import pytest
from tests.support.market.small_town import BRANCH

import journeysim
from journeysim.running.execution import Execution
from journeysim.search.budget import budget_document, spend
from journeysim.search.texts.budget import format_budget_answer

PROGRAMMES = {
    "Save call": {"market.programmes": {"Call": {"win_back": 0.5, "cost_each": 12}}},
    "Gifts": {"market.programmes": {"Gift": {"churn_factor": 0.3, "cost_each": 1}}},
}


def allocate_budget(options, budget, months=36):
    branch = BRANCH | {"staff": {"tellers": {"count": 1, "serves": ["line"], "cost_per_hour": 200}}}
    market = {
        "customers": 300,
        "months": months,
        "warm_up_months": 2,
        "churn_per_year": {"young": 0.3, "old": 0.3},
    }
    scenario = journeysim.what_if(
        journeysim.load_journey(branch),
        {"Today": {}} | options,
        market=market,
        parameter_sampling="none",
        seed=1,
    )
    return spend(scenario, budget, replications=2, fresh=2, execution=Execution(jobs=1))


def list_change_names(result):
    return [step.change.name for step in result.steps]


@pytest.mark.slow
def test_a_programme_is_bought_only_if_its_simulated_cost_fits():
    result = allocate_budget(PROGRAMMES, 3000)
    assert list_change_names(result) == ["Save call"]
    assert result.cost == pytest.approx(result.run["Save call"]["option_cost_per_year"])
    assert "pays off if it wins back more than" in format_budget_answer(result)


@pytest.mark.slow
@pytest.mark.claims
def test_programmes_are_combined_where_the_budget_allows():
    result = allocate_budget(
        PROGRAMMES | {"Save call": {"market.programmes": {"Call": {"referral_conversion_rate": 0.1}}}}, 7000
    )
    assert sorted(list_change_names(result)) == ["Gifts", "Save call"]
    assert 3600 < result.cost <= 7000


@pytest.mark.slow
def test_too_small_a_budget_names_the_cheapest_programme():
    result = allocate_budget(PROGRAMMES, 400, months=12)
    change, cost = result.cheapest
    assert (list_change_names(result), change.name) == ([], "Save call")
    assert 400 < cost < 3000


@pytest.mark.slow
def test_no_programme_is_invented():
    assert "programmes" not in str(budget_document(allocate_budget({}, 7000, months=3)))
