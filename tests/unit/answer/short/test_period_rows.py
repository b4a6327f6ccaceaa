"""Options whose money covers different periods each have their amount, and no other."""

from __future__ import annotations

import pytest

import journeysim
from journeysim.answer.decision.decide import decide
from journeysim.answer.estimates.needs_met import count_fewer_served, count_in_period
from journeysim.answer.estimates.scorecard import get_scorecard

pytestmark = pytest.mark.slow

JOURNEY = {
    "journey": "Desk",
    "hours": {"mon": "09:00-13:00"},
    "arrivals": {"appointments": {"per_day": 2}},
    "staff": {"clerks": {"count": 1, "cost_per_hour": 30}},
    "touchpoints": {"desk": {"served_by": "clerks", "service_time": {"constant": "1 min"}}},
}
LATE = {"staff.clerks.more": {"2027-07-01..2040-12-31": 1}}


def run(options):
    scenario = {"scenario": "Help", "journey": JOURNEY, "options": {"Today": {}} | options}
    return journeysim.run(scenario, replications=2, jobs=1, progress=None, steps=False)


def read_costs(result, option):
    cells = ((row["metric"], cell) for row in result.recommendation["rows"] for cell in row["cells"])
    own = {metric: cell["value"] for metric, cell in cells if cell["option"] == option}
    return {metric: value for metric, value in own.items() if "cost" in metric and value is not None}


def test_every_option_has_its_cost_in_one_row_even_without_a_column():
    days = {f"Day {n}": {"staff.clerks.more": {f"2027-03-{n:02}": 1}} for n in (1, 8, 15, 22, 29)}
    result = run(days | {"Always": {"staff.clerks.count": 2}, "Late": LATE})
    assert read_costs(result, "Day 29") == {"one_off_cost": 120}
    assert read_costs(result, "Always") == {"extra_cost_per_year": 52 * 120}
    assert read_costs(result, "Late") == {"extra_cost_in_period": 26 * 120}


def test_a_question_on_cost_quotes_the_period_of_a_late_start():
    sentence = run({"Late": LATE}).ask("cost").recommendation["sentences"][0]
    assert "in 2027" in sentence
    assert "3,120" in sentence


def test_a_question_on_cost_names_the_options_of_every_period():
    asked = run({"Late": LATE, "Always": {"staff.clerks.count": 2}}).ask("cost")
    sentences = " ".join(asked.recommendation["sentences"])
    assert "3,120" in sentences
    assert "6,240" in sentences


def run_queue(options, **settings):
    journey = JOURNEY | {
        "hours": {"mon-fri": "09:00-13:00"},
        "arrivals": {"per_hour": 12, "day_factor": {"2027-12-01..2027-12-31": 1.1}},
        "patience": "15-40 min",
        "staff": {"clerks": {"count": 2, "cost_per_hour": 30}},
        "touchpoints": {"desk": {"served_by": "clerks", "service_time": "8 min"}},
    }
    scenario = {"scenario": "Help", "journey": journey, "options": {"Today": {}} | options} | settings
    return journeysim.run(scenario, replications=6, jobs=1, progress=None, steps=False)


def test_the_numbers_of_a_period_do_not_crowd_the_price_out_of_the_verdict():
    result = run_queue({"Buy": {"touchpoints.desk.service_time": "-20%", "cost_once": 900}}, days=15)
    verdict = " ".join(result.recommendation["sentences"])
    assert "in 15 days" in verdict
    assert "900 once" in verdict


def test_a_change_that_ends_after_a_short_run_competes_with_its_simulated_days_once():
    result = run_queue({"Help": {"staff.clerks.more": {"2027-01-04..2027-03-31": 1}}}, days=10)
    card = get_scorecard(result)
    assert card.compute_yearly_cost(card.others[0]) == pytest.approx(10 * 120 / 3, rel=0.15)


def test_customers_lost_in_a_short_closure_are_counted():
    card = get_scorecard(run_queue({"Shut": {"hours.2027-08-02..2027-08-13": "closed"}}))
    lost = count_in_period(card, card.others[0], count_fewer_served(card, card.others[0]))
    assert 0.1 * 480 < lost < 0.6 * 480  # of those who meet the closure, most come on another day


def test_the_price_of_a_gain_on_some_days_is_shared_by_the_cases_of_those_days():
    march = {"staff.clerks.more": {"2027-03-01..2027-03-31": 1}}
    december = {"staff.clerks.more": {"2027-12-01..2027-12-31": 1}}
    demand = {"arrivals.per_hour": 10, "arrivals.day_factor": {"2027-12-01..2027-12-31": 1.8}}
    result = run_queue({"March": march, "December": december}, set=demand)
    findings = (each for reason in decide(result).reasons for each in (reason, *reason.iter_facts()))
    (offer,) = (each for each in findings if getattr(each, "kind", "") == "paid_gain")
    assert offer.facts["price"] == pytest.approx(120 / 40, rel=0.1)  # a shift, and a day's customers
