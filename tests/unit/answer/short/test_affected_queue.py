"""The answer is about the queue that an option changes, even if the whole map's figures dilute it."""

import re
import warnings

import pytest
from tests.support.answers import check_short_answer, read_table, read_verdict

import journeysim
from journeysim.answer.decision.decide import decide
from journeysim.answer.short.answer import build_short_answer
from journeysim.language import use_language
from journeysim.scenario.questions.parsing import parse_question

pytestmark = pytest.mark.rough_npv


def run_desks(options, share="20%", tellers=3, agents=2, arrivals=20, **settings):
    journey = {
        "journey": "Two desks",
        "currency": "EUR",
        "arrivals": f"{arrivals} per hour",
        "patience": "10-40 min",
        "margin_per_year": 300,
        "needs": {"cash": {"start": "counter"}, "loan": {"share": share, "start": "advice"}},
        "staff": {
            "tellers": {"count": tellers, "cost_per_hour": 25},
            "advisers": {"count": agents, "cost_per_hour": 35},
        },
        "touchpoints": {
            "counter": {"served_by": "tellers", "service_time": "5 min"},
            "advice": {"served_by": "advisers", "service_time": "20 min"},
        },
    }
    journey["needs"]["cash"]["share"] = f"{100 - float(share[:-1])}%"
    scenario = {"scenario": "Desks", "journey": journey, "options": {"Today": {}} | options}
    scenario |= {"replications": 8} | settings
    with warnings.catch_warnings(action="ignore"):
        return journeysim.run(scenario, jobs=1, progress=False, steps=False)


FEWER = {"One adviser": {"staff.advisers.count": 1}}
MARKET = {"market": {"customers": 2000, "months": 3, "warm_up_months": 1}, "parameter_sampling": "central"}


@pytest.mark.parametrize("settings", [{}, pytest.param(MARKET, marks=pytest.mark.slow)])
def test_the_queue_that_loses_staff_shows_its_own_unserved_share(settings):
    run = run_desks(FEWER, **settings)
    shown = read_table(run)['left unserved at "advice"']
    assert shown == read_table(run.ask("unserved at advice"))['left unserved at "advice"']
    assert float(shown[1][:-1]) > 25
    assert f'left unserved at "advice" rises from {shown[0]} to {shown[1]}' in read_verdict(run)
    assert 'mean wait at "advice", min' in read_table(run)
    check_short_answer(run)


def test_a_queue_shows_for_an_option_that_the_verdict_is_not_about():
    run = run_desks(FEWER | {"Quicker": {"touchpoints.counter.service_time": "3 min"}})
    assert decide(run).option == "Quicker"
    assert 'left unserved at "advice"' in read_table(run)


def test_a_large_harm_at_a_small_queue_is_a_drawback():
    run = run_desks(FEWER, share="2%", tellers=7, arrivals=60)
    assert decide(run).verdict == "trade_off"
    assert 'at "advice" rises' in read_verdict(run)


def test_a_longer_wait_at_one_queue_is_no_drawback_if_the_whole_map_waits_less():
    run = run_desks({"Help": {"staff.advisers.serves": ["advice", "counter"]}}, "12%", tellers=2, arrivals=24)
    before, after = map(float, read_table(run)['mean wait at "advice", min'])
    assert after > before + 0.5
    assert decide(run).option == "Help"
    assert "advice" not in read_verdict(run)


TELLERS = {f"{count} tellers": {"staff.tellers.count": count} for count in (3, 4, 5)}


@pytest.mark.parametrize(
    ("target", "language"),
    [
        ("mean wait at most 90 s", "en"),
        ("served within 10 min at least 94%", "en"),
        ("平均等候不超过 90 秒", "zh"),
    ],
)
def test_a_pooled_target_offers_the_line_for_the_staffed_queue(target, language):
    run = run_desks(TELLERS, tellers=2, ask=target)
    with use_language(language):
        answer = build_short_answer(run)
    line = re.search(r"ask: (.+)", answer.notes[0])[1]
    pooled, own = (row for row in answer.rows if row.is_asked)
    assert own.cells[decide(run).option or "Today"].text in answer.notes[0]
    followed = run.ask(line)
    (asked,) = (row for row in build_short_answer(followed).rows if row.is_asked)
    assert pooled.key.of_all
    assert asked.key == own.key
    old, new = (parse_question(each, run.scenario) for each in (target, line))
    assert (new.direction, new.target, new.name) == (old.direction, old.target, "counter")
    assert not any("pools" in note for note in build_short_answer(followed).notes)


def test_a_target_gets_no_such_note_if_the_options_staff_both_queues():
    run = run_desks(TELLERS | FEWER, tellers=2, ask="mean wait at most 90 s")
    assert not any("pools" in note for note in build_short_answer(run).notes)


def test_the_longest_time_weighs_each_delay_by_the_cases_that_pass_it():
    journey = {
        "journey": "Refund",
        "arrivals": "30 per day",
        "outcomes": {"paid": {"kind": "success"}},
        "touchpoints": {
            "form": {
                "service_time": "2 min",
                "next": [{"to": "proof", "probability": "4%", "after": "9 days"}, {"to": "review"}],
            },
            "proof": {"service_time": "2 min", "next": "review"},
            "review": {"service_time": "2 min", "next": {"to": "payment", "after": "3 days"}},
            "payment": {"service_time": "1 min", "outcome": "paid"},
        },
    }
    scenario = {"scenario": "Where?", "journey": journey, "options": {"Today": {}}, "replications": 3}
    run = journeysim.run(scenario, jobs=1, progress=False, steps=False)
    assert 'time is spent between "review" and "payment"' in read_verdict(run)
