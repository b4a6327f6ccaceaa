"""A withdrawal from a dated wait counts on the day that it happens, and figures say how they count it."""

from collections import Counter

import pytest
from tests.support.branch.days import make_journey
from tests.support.claims import DONE, INSTANT, MONDAY, claims, contact, follow, work
from tests.support.market.money_laws import run_bank

import journeysim
from journeysim.answer.short.answer import build_short_answer
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import simulate_batches
from journeysim.journey.checks.outcomes import can_end_between_visits

pytestmark = [pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning"), pytest.mark.rough_npv]
SIGN = {"work": contact(next=DONE)}
GIVES_UP = {"after": {"constant": "10 days"}, "patience": {"constant": "3 days"}}


def run_claims(journey, **settings):
    scenario = {"scenario": "Claims", "start_date": str(MONDAY), "days": 7, "options": {"Today": {}}}
    return journeysim.run(scenario | settings | {"journey": journey}, replications=2, jobs=1, progress=None)


@pytest.mark.parametrize("engine", ["compiled", "simpy"])
@pytest.mark.parametrize(("promise", "is_broken"), [("2 days", True), ("3 days", False)])
def test_case_and_promise_count_on_the_first_open_day_from_the_withdrawal(engine, promise, is_broken):
    need = {"promised_within": promise, "promised_from": "report"}
    journey = make_journey(claims(1, SIGN, GIVES_UP, need, hours={"mon-fri": "09:00-17:00"}))
    days, due = list_open_days(journey, MONDAY, 8), Counter()
    for batch in simulate_batches(journey, days, RandomStreams(1, 0), engine=engine):
        today, cases = batch.days[0].number, batch.compute_totals(10).cases
        due[7 if today in (2, 3) else today + 3] += batch.arrivals.tick.size
        assert cases.cases_by_outcome.total() == due[today]
        assert cases.counts["promised", "claim"] == due[today] * is_broken


def test_days_to_close_run_to_the_withdrawal_of_a_case_from_the_warm_up():
    metrics, _ = follow(make_journey(claims(1, SIGN, GIVES_UP)), 2)
    for place in ("all", ""), ("need", "claim"), ("segment", "regular"):
        assert metrics[*place, "days_to_close_mean"] == 3
        assert metrics[*place, "days_to_resolution_mean"] == 0
        assert metrics[*place, "contacts_per_case"] == 1


@pytest.mark.parametrize(
    ("steps", "rule", "can_end"),
    [
        (SIGN, GIVES_UP, True),
        (SIGN, {"after": "3 days"}, False),
        ({"work": work(INSTANT)}, None, True),
        ({"work": work(INSTANT, next=[{"to": "sign"}]), "sign": contact(next=DONE)}, None, False),
    ],
)
def test_which_cases_can_end_between_visits(steps, rule, can_end):
    assert can_end_between_visits(make_journey(claims(1, steps, rule)), "claim") == can_end


@pytest.mark.slow
def test_answer_gives_the_whole_case_and_says_that_ratings_include_endings():
    answer = build_short_answer(run_claims(claims(1, SIGN, GIVES_UP), ask=["days to close", "nps"]))
    (days,) = (row for row in answer.rows if row.label == "days to close a case")
    assert days.cells["Today"].value == 3
    assert "end between visits" in " ".join(answer.footer)
    patient = build_short_answer(run_claims(claims(1, SIGN, {"after": "3 days"}), ask=["nps"]))
    assert "end between visits" not in " ".join(patient.footer)


@pytest.mark.slow
def test_market_rates_and_counts_a_withdrawal_on_its_own_kind_of_day():
    hours = {"mon-fri": "09:00-17:00", "sat": "09:00-10:00"}
    journey = claims(2, SIGN, GIVES_UP, hours=hours) | {"staff": {}}
    run = run_bank({}, journey, {"customers": 500, "months": 2, "warm_up_months": 1})
    saturday = run.baseline.by("day")["sat"]
    # Wednesday's sixteen applicants withdraw on a day with two visits.
    assert saturday["cases_per_day"].mean == pytest.approx(16, rel=0.3)
    assert saturday["good_visits_fraction"].mean < 0.25


@pytest.mark.slow
def test_stored_days_agree_with_the_cases_of_a_market_that_loses_applicants():
    rule = {"after": "20 days", "patience": "10-40 days"}
    journey = claims(1, SIGN, rule, {"promised_within": "15 days"}) | {"staff": {}}
    option = {"set": {"needs.claim.promised_within": "60 days"}}
    market = {"customers": 500, "months": 2, "warm_up_months": 1, "churn_per_year": "40%"}
    run = run_bank({"Later": option}, journey, market)
    records = run.table("days to close by outcome")
    total = records.filter(option="Today", group="all")["value"].item()
    assert run["Today"]["days_to_close_mean"] == pytest.approx(total)
    assert run["Later"]["closed_in_time_fraction"] == 1  # inherited cases have the option's promise
