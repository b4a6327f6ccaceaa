"""The answer says when NPVs rest on a mean over branches."""

from __future__ import annotations

import pytest
from tests.support.market.money_laws import measure_npv_gain, run_bank

from journeysim.answer.decision import npv_basis
from journeysim.answer.estimates.scorecard import get_scorecard

pytestmark = pytest.mark.slow

MONDAYS = {"hours": {"mon": "09:00-13:00"}}
MARKET = {"customers": 200, "months": 3, "warm_up_months": 1}
RISE = {"margin_per_year": 330}
STATE = {"entering_per_year": 0.2, "initial_share": 0, "margin_factor": 0.8}
CARE = {"staff.tellers.attentive_share": 0.99, "staff.tellers.time_factor": 0.3}
TWINS = {"Plain": CARE, "Dated": {"set": CARE, "period": {"from": "2027-01-01"}}}


def read(run):
    return " ".join(str(run).split())


def test_a_change_has_one_npv_however_its_dates_are_written():
    run = run_bank(TWINS, MONDAYS, MARKET)
    assert measure_npv_gain(run, "Plain") == pytest.approx(measure_npv_gain(run, "Dated"))


def run_branches(changes, customers=200, **keys):
    market = {"months": 2, "warm_up_months": 1, "branches": {name: {"customers": customers} for name in "AB"}}
    return run_bank({"Rise": changes}, MONDAYS, market | keys)


def test_only_what_is_still_a_mean_over_branches_is_said_to_be():
    at_one, upset = {"branches.B.margin_per_year": 330}, {"upset": STATE}
    assert not [*npv_basis.find_unequal_branches(get_scorecard(run_branches(at_one)))]
    assert "a mean over" not in read(run_branches(RISE, customers=50, states=upset))
    assert "lower the value of each is a mean over all branches" in read(run_branches(at_one, customers=50))
    assert "states on it is a mean over all branches" in read(run_branches(at_one, states=upset))
