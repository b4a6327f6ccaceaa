"""A ferry office with an app and a phone line, about which tests ask questions."""

from functools import cache

import journeysim
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.records.lookup import find_record_tables, list_curve_questions
from journeysim.answer.short.replies import choose_records
from journeysim.running.execution import Execution
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.questions.parsing import parse_question

FERRY = """
scenario: Ferry office
replications: 6
days: 5
target_wait: 1 min
journey:
  journey: Ferry office
  currency: EUR
  arrivals: 80 per hour
  patience: 3 min
  segments: {islanders: {share: 0.3}, tourists: {share: 0.7}}
  needs: {book: {share: 0.75, start: web}, change: {share: 0.25, start: line}}
  staff: {agents: {count: 2, cost_per_hour: 20}}
  touchpoints:
    web: {channel: app, service_time: 2 min}
    line: {channel: phone, served_by: agents, service_time: 6 min}
labels: {zh: {names: {islanders: 岛民}}}
"""
GRID = "grid: {staff.agents.count: [3, 4, 5]}\n"


@cache
def simulate(text=FERRY):
    return journeysim.run(parse_scenario(text), jobs=1, steps=False, progress=None)


def learn(run, texts):
    """Return a run that has the tables of some questions, from one replay in this process."""
    questions = (choose_records(get_scorecard(run), parse_question(text, run.scenario)) for text in texts)
    find_record_tables(run, [*filter(None, questions), *list_curve_questions(run)], Execution(jobs=1))
    return run
