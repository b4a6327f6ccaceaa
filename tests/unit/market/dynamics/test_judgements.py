"""Customers judge each case once, and harm has the entered price or that of a typical branch."""

import pytest
import yaml
from tests.support.market.laws import fixed, later, points
from tests.support.market.small_markets import run_months

import journeysim

LOAN = {
    "journey": "Loan",
    "arrivals": "1 per hour",
    "staff": {"advisers": {"count": 4, "attentive_share": 0.95}},
    "touchpoints": {
        "talk": {
            "served_by": "advisers",
            "service_time": "5 min",
            "next": [later("sign", 14)[0] | {"name": "wait", "acceptable_wait": fixed(15, "days")}],
        },
        "sign": {"served_by": "advisers", "service_time": "5 min"},
    },
}
ALL_COMPLAIN = {"set": {"complaints.complain": 1, "complaints.media": 0, "complaints.grumble": 0}}


def run(options=None, **scenario):
    market = {"market": {"customers": 600, "months": 6}, "options": {"Today": {}} | (options or {})}
    scenario = {"scenario": "Loan", "journey": LOAN, **market, **scenario}
    return run_months(journeysim.load_scenario(scenario), replications=1)


@pytest.mark.slow
def test_a_case_that_is_never_answered_brings_one_complaint():
    found = run({"Never": {"set": points(talk__next__wait__after="900 days")}}, behaviour=ALL_COMPLAIN)
    cases = found.cases.filter(option="Never").height
    assert 0.8 * cases < found["Never"]["complaints"] < cases  # the last weeks' cases are not yet overdue
    assert found["Today"]["complaints"] < 0.05 * cases


@pytest.mark.slow
def test_nobody_goes_on_waiting_for_a_contact_that_an_option_removes():
    at_once = {"remove": ["touchpoints.sign", "touchpoints.talk.next"]}
    found = run({"At once": at_once}, behaviour=ALL_COMPLAIN, set={"behaviour.effort.time": 0})
    today, without = (each.by("reason")["waiting"]["lost"].mean for each in found.options)
    assert without <= today < 1  # hardly any delay is overdue


def share_of_service(found):
    lost = {reason: metrics["lost"].mean for reason, metrics in found.baseline.by("reason").items()}
    return (lost["waiting"] + lost["indifferent_staff"]) / sum(lost.values())


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::UserWarning")
@pytest.mark.parametrize("known", [{}, {"known": ["churn.annual_rate"]}])
def test_values_entered_in_an_older_behaviour_file_are_matched_at_a_good_branch(root, tmp_path, known):
    saved = root / "tests/kept/3/runs/one-more-at-the-counter-da844cc3/scenario.yaml"
    behaviour = yaml.safe_load(saved.read_text(encoding="utf-8"))["behaviour"]
    behaviour.pop("known", None)
    behaviour["leaving"] |= {"per_year": 0.1, "for_service": 0.5}
    behaviour["complaints"] |= {"media": 0.8, "grumble": 0.1}
    (tmp_path / "behaviour.yaml").write_text(yaml.safe_dump(behaviour | known), encoding="utf-8")
    found = run(behaviour=str(tmp_path / "behaviour.yaml"), market={"customers": 2000, "months": 6})
    assert share_of_service(found) == pytest.approx(0.5, rel=0.15)
    assert found["Today"]["churn_per_year"] == pytest.approx(0.1, rel=0.1)
    assert found["Today"]["public_complaints"] > found["Today"]["complaints"]


@pytest.mark.slow
def test_a_good_branch_loses_less_over_service_than_any_sampled_share():
    assert share_of_service(run(set=points(talk__next="sign"))) < 0.18
