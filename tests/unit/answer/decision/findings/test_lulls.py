"""A changed delay leaves a lull or a surge in a market, and the answer says that it does not last."""

from __future__ import annotations

import pytest
from tests.support.market.money_laws import DESK, make_bank, run_bank

from journeysim.answer.decision.findings.lulls import find_lulls_and_surges
from journeysim.journey.expected.step_days import compute_postponement_days

RETURN = {"to": "sign", "after": "10 days", "probability": 0.5}
CASES = {"touchpoints": {"desk": DESK | {"next": [RETURN, "leave"]}, "sign": DESK}}
DELAY = "touchpoints.desk.next.sign.after"
OPTIONS = {
    "Later": {DELAY: "22 days"},
    "Sooner": {DELAY: "1 day"},
    "Hardly later": {DELAY: "11 days"},
    "Rarer": {"touchpoints.desk.next.sign.probability": 0.1},
    "Quicker": {"touchpoints.sign.service_time": "2 min"},
}


def list_findings(scenario):
    return [(each.facts["option"], each.kind) for each in find_lulls_and_surges(scenario)]


def test_a_third_of_the_steps_put_off_by_twelve_days_is_four_days_of_work():
    today, later, *_ = (option.journey for option in make_bank(OPTIONS, CASES).options)
    assert compute_postponement_days(today, later) == pytest.approx(4)
    assert compute_postponement_days(later, today) == pytest.approx(-4)


def test_only_a_notably_changed_delay_has_a_note():
    assert list_findings(make_bank(OPTIONS, CASES)) == [
        ("Later", "one_off_lull"),
        ("Sooner", "one_off_surge"),
    ]


def test_a_delay_at_one_of_two_branches_has_the_note():
    market = {"months": 6, "branches": {name: {"customers": 500} for name in "AB"}}
    scenario = make_bank({"Later": {f"branches.B.{DELAY}": "22 days"}}, CASES, market)
    assert list_findings(scenario) == [("Later", "one_off_lull")]


@pytest.mark.parametrize(
    ("period", "has_note"),
    [
        ({"from": "2027-02-01", "until": "2027-03-31"}, True),
        ({"from": "2027-06-14"}, True),
        ({"from": "2027-06-25"}, False),  # the first return that it puts off was due in July
        ({"from": "2027-08-01"}, False),
    ],
)
def test_a_period_has_the_note_if_its_lull_begins_within_the_run(period, has_note):
    scenario = make_bank({"Later": {"set": OPTIONS["Later"], "period": period}}, CASES)
    assert list_findings(scenario) == ([("Later", "one_off_lull")] if has_note else [])


def test_without_a_market_each_option_starts_with_its_own_open_cases():
    run = run_bank({"Later": OPTIONS["Later"]}, CASES, None, replications=20, days=10)
    assert list_findings(run.scenario) == []
    assert run["Later"]["visits_per_day"] == pytest.approx(run["Today"]["visits_per_day"], rel=0.05)


@pytest.mark.slow
def test_the_answer_says_that_the_waits_do_not_last():
    market = {"customers": 300, "months": 2, "warm_up_months": 1}
    answer = " ".join(str(run_bank({"Later": OPTIONS["Later"]}, CASES, market, replications=2)).split())
    assert "one-off lull, so the shorter waits that this brings do not last" in answer
