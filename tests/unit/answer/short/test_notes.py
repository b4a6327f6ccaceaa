"""Notes tell what neither the option nor the verdict says, and ask only for what is missing."""

import pytest
from tests.support.ferry import simulate
from tests.support.market.money_laws import run_bank

from journeysim.answer.decision.findings.closure_pay import suggest_closure_pay_line
from journeysim.answer.short.answer import build_short_answer
from journeysim.answer.wording.changes import describe_costs
from journeysim.language import use_language
from journeysim.scenario.loading.scenario_loader import parse_scenario

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")

POST_OFFICE = """
scenario: Post office
replications: 4
days: 6
journey:
  journey: Post office
  currency: EUR
  hours: {mon-fri: 09:00-17:00, sat: 09:00-12:00}
  arrivals: 24 per hour
  staff:
    clerks:
      cost_per_hour: 20
      shifts:
        week: {people: 3, on: mon-fri, hours: 09:00-17:00, break: 30 min, between: 11:00-15:00}
        weekend: {people: 3, on: sat, hours: 09:00-12:00}
  touchpoints: {window: {served_by: clerks, service_time: 5 min, patience: 10 min}}
options:
  Today: {}
  Plan: {%s}
"""
WEEK = "staff.clerks.shifts.week"


def write_notes(changes):
    return " ".join(build_short_answer(simulate(POST_OFFICE % changes)).notes)


@pytest.mark.parametrize(
    "changes",
    [
        f"{WEEK}.people: 2",
        f"{WEEK}.hours: 09:00-16:30",
        "hours: {mon-fri: 09:00-17:00, sat: closed}",
        "staff.clerks.cost_per_hour: 18",
    ],
)
def test_no_note_repeats_a_cut_that_the_option_spells_out(changes):
    assert '"clerks"' not in write_notes(changes)


@pytest.mark.parametrize(
    "changes", [f"{WEEK}.break: 60 min", f"{WEEK}.people: 2, staff.clerks.shifts.weekend.people: 4"]
)
def test_a_note_tells_of_paid_time_that_falls_as_a_side_effect(changes):
    assert 'the paid time of "clerks" falls' in write_notes(changes)


def test_the_advice_to_add_a_market_does_not_repeat_the_verdict():
    notes = write_notes(f"{WEEK}.people: 2, arrivals: -30%")
    assert "Only a run with a market" in notes
    assert "saves money" not in notes


def test_wages_for_a_closure_are_not_asked_for_again_after_a_round_sum():
    def suggest(cost):
        changes = f"hours: {{mon-fri: 09:00-17:00, sat: closed}}, cost_per_year: {cost}"
        today, plan = parse_scenario(POST_OFFICE % changes).options
        return suggest_closure_pay_line(plan, today)

    assert suggest(0) == "cost_per_year: 9360"  # 52 Saturdays of 9 hours at 20
    assert suggest(9000) == ""
    assert suggest(1000) == "cost_per_year: 10360"


@pytest.mark.parametrize(
    ("question", "reason"),
    [
        ("net gain", "That figure needs outcomes with a value."),
        ("one-off cost", "No option has a cost_once, or a change with a cost that ends."),
    ],
)
def test_an_unanswered_question_does_not_ask_for_costs_that_are_entered(question, reason):
    run = simulate(POST_OFFICE % f"{WEEK}.people: 4")
    assert reason in build_short_answer(run.ask(question)).absences[0]


def test_an_extra_cost_reads_as_an_extra_in_chinese():
    run = simulate(POST_OFFICE % f"{WEEK}.people: 4, cost_once: 700").ask("service level at least 95%")
    with use_language("zh"):
        answer = build_short_answer(run)
    text = "".join((*answer.verdict, *answer.notes))
    assert "每年多花" in text
    assert "另需一次性投入 700" in text


def test_a_negative_cost_is_read_back_as_a_saving():
    _today, plan = parse_scenario(POST_OFFICE % "cost_per_year: -900").options
    assert describe_costs(plan) == ["saves 900 EUR a year"]


@pytest.mark.slow
@pytest.mark.rough_npv
def test_closing_a_branch_gets_no_note_on_its_paid_time():
    market = {
        "months": 3,
        "warm_up_months": 1,
        "branches": {"A": {"customers": 600}, "B": {"customers": 300}},
    }
    run = run_bank({"Close B": {"branches.B.arrivals.volume_factor": 0}}, None, market, replications=4)
    assert not any("paid time" in note for note in build_short_answer(run).notes)
