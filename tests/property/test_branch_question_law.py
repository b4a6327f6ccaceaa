"""A figure that a market gives by branch can be asked for under each of its names."""

from __future__ import annotations

from collections import defaultdict

import pytest
from tests.conftest import ROOT

from journeysim import run
from journeysim.answer.estimates.asked_rows import find_rows
from journeysim.answer.estimates.scorecard import get_scorecard
from journeysim.answer.short.replies import choose_records, find_reply
from journeysim.catalogue.metric_table import FIGURES
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.questions.measures import MEASURES
from journeysim.scenario.questions.parsing import OF_WHOLE_OPTIONS, parse_question
from journeysim.scenario.questions.words import list_vocabulary

pytestmark = [pytest.mark.slow, pytest.mark.rough_npv]

BANK = """
scenario: Loans
parameter_sampling: central
journey:
  journey: Branch
  arrivals: 10 per day
  patience: 10-20 min
  margin_per_year: 350
  staff: {tellers: {count: 1, cost_per_hour: 22}}
  outcomes: {signed: {kind: success, value: 100}}
  touchpoints:
    call: {channel: phone, served_by: tellers, service_time: 6 min, next: {to: sign, after: 2 days}}
    sign: {served_by: tellers, service_time: 6 min, outcome: signed}
market: {months: 2, warm_up_months: 1, branches: {A: {customers: 400}, B: {customers: 200}}}
options:
  Today: {}
  Close B: {branches.B.arrivals.volume_factor: 0}
"""


@pytest.fixture(scope="module")
def card():
    return get_scorecard(run(parse_scenario(BANK, "bank", ROOT), replications=2, jobs=1, steps=False))


def list_names():
    """Return the names of each figure, from the catalogues of the stored figures and of the records."""
    names = defaultdict(list)
    for entry in list_vocabulary():
        if not {*entry["figures"]} & {*OF_WHOLE_OPTIONS}:
            names[entry["figures"][0]] += [*entry["en"], *entry["zh"]]
    for measure in MEASURES.values():
        names[measure.like] += measure.words.split(", ")
    return names


def is_given_by_branch(card, words):
    question = parse_question(
        f"{words} by branch" if words.isascii() else f"按网点的{words}", card.run.scenario
    )
    return bool(choose_records(card, question) or find_rows(card, question))


def test_all_names_of_a_figure_agree(card):
    refused = {
        figure: [words for words in names if not is_given_by_branch(card, words)]
        for figure, names in list_names().items()
        if any(is_given_by_branch(card, words) for words in names)
    }
    assert {"churn_per_year", "lost", "wait_mean_min"} <= refused.keys()
    assert {figure: names for figure, names in refused.items() if names} == {}


def test_figures_stored_by_branch_answer_to_their_keys_and_labels(card):
    stored = {key.metric for key in card.baseline.estimates if key.scope == "branch"}
    names = [words for key in stored for words in (key, *FIGURES[key].labels.values()) if "{" not in words]
    assert stored
    assert [words for words in names if not is_given_by_branch(card, words)] == []


def test_customers_are_lost_at_their_own_branch_and_make_the_total(card):
    lost, churn = (
        find_reply(card, parse_question(f"{words} by branch", card.run.scenario))
        for words in ("customers lost", "churn")
    )
    for option in ("Today", "Close B"):
        assert sum(row.levels[option] for row in lost.rows) == pytest.approx(lost.total.levels[option])
    by_name = {row.key.name: row.levels for row in churn.rows}
    assert by_name["A"]["Close B"] == pytest.approx(by_name["A"]["Today"], rel=0.25)
    assert (
        by_name["B"]["Close B"] > 1.5 * by_name["B"]["Today"]
    )  # those who move switch at 1.6 times the rate
