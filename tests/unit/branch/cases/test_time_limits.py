"""Escalations and broken promises: their checks, and their effect in a market."""

from math import exp

import polars as pl
import pytest
from tests.support.branch.days import make_journey
from tests.support.claims import DONE, claims, contact, work

import journeysim
from journeysim.errors import InputError
from journeysim.journey.expected.withdrawals import compute_retained_share
from journeysim.teach.npv_need import omit_npv

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
SLOW = {"work": work({"constant": "9 days"})}


@pytest.mark.parametrize(
    ("need", "key", "hint"),
    [
        ({"deadline": {"after": "3 days"}}, "needs.claim.deadline", "to: escalate"),
        (
            {"deadline": {"after": "3 days", "to": "work", "outcome": "expired"}},
            "needs.claim.deadline",
            "to: ",
        ),
        ({"deadline": {"after": "3 days", "to": "wrok"}}, "needs.claim.deadline.to", "work"),
        ({"score_if_late": -0.2}, "needs.claim.score_if_late", "promised_within"),
        ({"score_if_late": 0.2, "promised_within": "3 days"}, "needs.claim.score_if_late", ""),
    ],
)
def test_incomplete_limit_is_refused(need, key, hint):
    with pytest.raises(InputError) as raised:
        make_journey(claims(1, SLOW, need=need))
    (line,) = str(raised.value).splitlines()
    assert f" {key}: " in line
    assert hint in line


def test_estimate_of_withdrawals_does_not_round_a_short_delay():
    rule = {"after": "1 h", "patience": {"exponential": {"mean": "4 h"}}}
    (rule,) = make_journey(claims(1, {"work": contact(next=DONE)}, rule)).touchpoints["report"].next
    assert compute_retained_share(rule, "regular", "claim") == pytest.approx(exp(-1 / 4))


@pytest.mark.slow
def test_escalation_and_lateness_reach_the_market():
    steps = SLOW | {"review": work({"constant": "1 h"})}
    need = {"promised_within": "5 days", "deadline": {"after": "30 days", "to": "review"}}
    journey = claims(0.5, steps, need=need, segments={"regular": {"share": 1, "margin_per_year": 300}})
    felt = {"needs.claim.score_if_late": -0.8}
    options = {
        "Today": {},
        "Felt": {"set": felt},
        "Escalate": {"set": felt | {"needs.claim.deadline.after": "2 days"}},
    }
    market = {"customers": 300, "months": 4, "warm_up_months": 1}
    scenario = {"scenario": "Late", "journey": journey, "market": market, "options": options}
    run = journeysim.run(omit_npv(journeysim.load_scenario(scenario, replications=2)), jobs=1, progress=None)
    assert run["Felt"]["customers_end"] < run["Today"]["customers_end"]
    assert run["Escalate"]["customers_end"] > run["Felt"]["customers_end"]
    cases = run.cases.filter(outcome="closed")
    assert cases["customer_id"].null_count() == 0
    by_option = cases.group_by("option", maintain_order=True).agg(pl.col("late", "missed_deadline").mean())
    assert by_option.rows() == [("Today", 1, 0), ("Felt", 1, 0), ("Escalate", 0, 1)]
