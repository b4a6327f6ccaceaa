"""Reports, slides and lessons agree with the answer and with arithmetic."""

from __future__ import annotations

import pytest
from tests.support.answers import read_table

import journeysim
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.metric_columns import MetricColumn, format_estimate_cells
from journeysim.answer.short.accounts import build_account
from journeysim.answer.wording.changes import summarise_changes
from journeysim.report.drawing import build_slide
from journeysim.report.html.chain import build_chain
from journeysim.report.html.first_page import build_first_page
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.statistics import Estimate
from journeysim.teach.generated_lessons import generate_lessons

pytestmark = [
    pytest.mark.slow,
    pytest.mark.filterwarnings("ignore::journeysim.InputWarning"),
    pytest.mark.rough_npv,
]

BRANCH = """
scenario: Help
days: 5
journey:
  journey: Branch
  arrivals: {per_day: 100, day_factor: {mon: 1.2}}
  patience: 60-90 min
  needs: {cash: {share: 90%, start: counter}, loan: {share: 10%, start: advice}}
  staff: {tellers: 1, advisers: 2}
  touchpoints:
    counter: {served_by: tellers, service_time: {constant: 3 min}}
    advice: {served_by: advisers, service_time: {constant: 30 min}}
options: {Today: {}, Help: {staff.advisers.serves: [advice, counter]}}
"""
MORTGAGE = """
scenario: How do we lose fewer applicants?
days: 90
journey:
  journey: Mortgage
  currency: EUR
  arrivals: 6 per day
  staff:
    advisers: {count: 3, cost_per_hour: 42}
    analysts: {count: 2, cost_per_hour: 45}
  outcomes:
    signed: {kind: success, value: 2000}
    declined: {kind: loss, score: -0.5}
  touchpoints:
    online form:
      channel: app
      service_time: 10 min
      next:
        to: interview
        after: 4-8 working days
        acceptable_wait: 7-14 days
        patience: 7-60 days
    interview:
      served_by: advisers
      service_time: 40-60 min
      next:
        to: credit check
        acceptable_wait: 10-25 days
        patience: 14-60 days
    credit check:
      lane: back
      without_customer: true
      served_by: analysts
      service_time: 2 h
      next:
        - {to: leave, outcome: declined, probability: 25%}
        - {to: signing, after: 5-12 days}
    signing: {served_by: advisers, service_time: 30 min, outcome: signed}
options:
  Today: {}
  Earlier interview:
    touchpoints.online form.next.interview.after: -50%
    cost_per_year: 30000
  Third analyst: {staff.analysts.count: +1}
"""


def simulate(text):
    return journeysim.run(parse_scenario(text), replications=4, jobs=1, steps=False, progress=None)


@pytest.fixture(scope="module")
def mortgage():
    return simulate(MORTGAGE)


def test_customers_of_groups_add_up_when_one_helps_with_shorter_work():
    card = Scorecard(simulate(BRANCH))
    volumes = {each.name: each.volume.after for each in card.get_workloads(card.others[0])}
    served = volumes["tellers"] + volumes["advisers"]
    assert served == pytest.approx(volumes["counter"] + volumes["advice"], rel=0.01)


def test_lesson_does_not_call_mondays_wait_that_of_all_days():
    (lesson,) = generate_lessons(parse_scenario(BRANCH))
    assert "On such days, the mean wait" in lesson.file.reveal


def test_report_quotes_the_answers_net_loss_when_the_income_is_unclear(mortgage):
    loss = read_table(mortgage)["net loss, EUR in 90 days"][1]
    assert loss.endswith("?")
    assert f"earns {loss[:-1]} EUR less" in build_chain(Scorecard(mortgage))[-1].sentence


def test_an_idle_analyst_in_a_steady_process_earns_neither_yearly_nor_once(mortgage):
    card = Scorecard(mortgage)
    account = build_account(card, card.others[1])
    assert account.income == account.one_off_value == 0


def test_slide_calls_only_the_answers_option_a_trade_off(mortgage):
    assert build_slide(mortgage, compare="Earlier interview").context.endswith("A trade-off")
    assert build_slide(mortgage, compare="Third analyst").context.endswith("Third analyst")


@pytest.mark.parametrize(("margin", "text"), [(3, "102 ±3"), (0.3, "101.4 ±0.3")])
def test_only_whole_customers_are_rounded_towards_the_gain(margin, text):
    today, option = (Estimate(mean, mean - margin, mean + margin, 4) for mean in (100.6, 101.4))
    assert format_estimate_cells(MetricColumn("customers", ""), [option], [{"customers": today}]) == [text]


def test_first_page_and_lesson_give_the_dates_of_a_temporary_change():
    result = simulate("""
scenario: Help
start_date: 2027-01-04
journey:
  journey: Branch
  arrivals: 5 per day
  staff: {tellers: 1}
  touchpoints: {counter: {served_by: tellers, service_time: 5 min}}
market: {months: 1, customers: 200}
options:
  Today: {}
  Help: {staff.tellers.count: +1, period: {from: 2027-01-11, until: 2027-01-15}}
""")
    expected = "Tellers raised from 1 to 2; only from 2027-01-11 until 2027-01-15."
    assert build_first_page(result).options[0].changes == expected
    assert summarise_changes(result.scenario, result.scenario.options[1]) == expected
