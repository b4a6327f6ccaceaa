"""The answer says which NPVs are extrapolated, and when they rest on a mean over branches."""

from __future__ import annotations

from dataclasses import replace

import pytest
from tests.support.market.money_laws import measure_npv_gain, run_bank

from journeysim.answer.decision import npv_basis
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.short.answer import build_short_answer
from journeysim.scenario.custom_code import set_process_names

pytestmark = pytest.mark.slow

MONDAYS = {"hours": {"mon": "09:00-13:00"}}
MARKET = {"customers": 200, "months": 3, "warm_up_months": 1}
RISE = {"margin_per_year": 330}
STATE = {"entering_per_year": 0.2, "initial_share": 0, "margin_factor": 0.8}
CARE = {"staff.tellers.attentive_share": 0.99, "staff.tellers.time_factor": 0.3}
TWINS = {"Plain": CARE, "Dated": {"set": CARE, "period": {"from": "2027-01-01"}}}


@pytest.fixture(scope="module")
def twins():
    return run_bank(TWINS, MONDAYS, MARKET)


def read(run):
    return " ".join(str(run).split())


def list_simulated(run):
    return [
        name for each in npv_basis.find_long_horizon(get_scorecard(run)) for name in each.facts["options"]
    ]


def test_a_close_choice_between_two_methods_gets_advice_that_settles_it(twins):
    assert "Confirm this close choice by simulating 36 months" in read(twins)
    assert any("--months 36" in note for note in build_short_answer(twins, reader="terminal").notes)
    full = run_bank(TWINS, MONDAYS, MARKET | {"months": 36})
    assert "close choice" not in read(full)
    assert measure_npv_gain(full, "Plain") == pytest.approx(measure_npv_gain(full, "Dated"))


def test_neither_a_distant_option_nor_one_of_the_same_method_gets_the_advice():
    options = TWINS | {
        "Dated": TWINS["Dated"] | {"cost_once": 50_000},
        "Alike": CARE | {"patience": "11-40 min"},
    }
    assert "close choice" not in read(run_bank(options, MONDAYS, MARKET))


def test_a_price_and_a_dated_change_are_simulated_in_full():
    run = run_bank(TWINS | {"Rise": RISE}, MONDAYS, MARKET)
    assert list_simulated(run) == ["Dated", "Rise"]


@pytest.mark.parametrize("names", [{"Plain": ["manager"]}, ["manager"]])
def test_processes_are_known_by_their_names(twins, names):
    run = replace(twins, scenario=set_process_names(twins.scenario, names))
    assert list_simulated(run) == ["Plain", "Dated"]


def run_branches(changes, customers=200, **keys):
    market = {"months": 2, "warm_up_months": 1, "branches": {name: {"customers": customers} for name in "AB"}}
    return run_bank({"Rise": changes}, MONDAYS, market | keys)


def test_only_what_is_still_a_mean_over_branches_is_said_to_be():
    at_one, upset = {"branches.B.margin_per_year": 330}, {"upset": STATE}
    assert not [*npv_basis.find_unequal_branches(get_scorecard(run_branches(at_one)))]
    assert "a mean over" not in read(run_branches(RISE, customers=50, states=upset))
    assert "lower the value of each is a mean over all branches" in read(run_branches(at_one, customers=50))
    assert "states on it is a mean over all branches" in read(run_branches(at_one, states=upset))


@pytest.mark.parametrize(("months", "is_close"), [(3, True), (12, False)])
def test_less_than_a_year_makes_a_wider_gap_close(months, is_close):
    options = TWINS | {"Dated": TWINS["Dated"] | {"cost_once": 4000}, "Plain": {"set": CARE, "cost_once": 1}}
    assert ("close choice" in read(run_bank(options, MONDAYS, MARKET | {"months": months}))) == is_close
