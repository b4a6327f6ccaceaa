"""The curve by wait shows an effect of waiting on leaving where the model has one, and only there."""

from __future__ import annotations

from dataclasses import replace

import pytest
from tests.support.market.small_markets import run_months
from tests.support.shortcuts import shorten_settling

import journeysim
from journeysim.answer.records.lookup import find_record_tables
from journeysim.report.figures.by_wait import _state_finding
from journeysim.running.execution import Execution
from journeysim.running.reuse.lookup import Reuse
from journeysim.scenario.questions.measures import CURVE_QUESTIONS

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("with_reuse")]

BRANCH = {
    "journey": "Desk",
    "arrivals": "12 per hour",
    "patience": "30 min",
    "staff": {"tellers": 1},
    "touchpoints": {"desk": {"served_by": "tellers", "service_time": "5 min"}},
}
HARMLESS = {
    f"behaviour.churn.{key}": 0
    for key in ("waiting", "indifferent_staff", "satisfaction_effect", "pull_if_satisfied")
}


def simulate(journey=BRANCH, changes=None, replications=2, **market):
    market = {"customers": 2000, "months": 3, **market}
    scenario = {"scenario": "S", "journey": journey, "market": market, "options": {"Today": {}}}
    with shorten_settling():
        run = run_months(journeysim.load_scenario(scenario, changes=changes or ()), replications=replications)
        find_record_tables(run, CURVE_QUESTIONS, Execution(jobs=1, reuse=Reuse(None)))
    return run


def read_leaving(run):
    return dict(run.table("leaving by wait").filter(thin=False)["group", "value"].iter_rows())


def test_leaving_rises_with_the_wait():
    run = simulate(replications=4)
    leaving = read_leaving(run)
    assert leaving["under 2 min"] < leaving["10-15 min"] < leaving["15-30 min"]
    assert leaving["gave up"] > 1.1 * leaving["under 2 min"]
    figure = run.plot("by_wait")
    title, note = (" ".join(text.split()) for text in (figure.get_suptitle(), figure.get_supxlabel()))
    assert f"chance of leaving rises from {leaving['under 2 min']:.1%} to" in title
    assert title.endswith("after one such visit")
    assert figure.axes[2].get_title("left").endswith("after one such visit")
    assert "the model's assumptions" in note
    assert len(figure.axes) == 3
    assert f"{100 * leaving['gave up']:.1f}" in [text.get_text() for text in figure.axes[2].texts]

    satisfaction, _stories, table = find_record_tables(run, CURVE_QUESTIONS)
    few_bands = replace(table, groups=table.groups[:3])
    assert _state_finding([satisfaction, few_bands]) == _state_finding([satisfaction])


def test_leaving_is_flat_if_neither_waiting_nor_staff_cause_churn():
    run = simulate(changes=HARMLESS)
    leaving = read_leaving(run)
    assert len(leaving) > 5
    assert max(leaving.values()) < 1.03 * min(leaving.values())
    assert "leaving" not in run.plot("by_wait").get_suptitle()


def test_an_impatient_and_disloyal_segment_fakes_no_effect():
    segments = {
        "loyal": {"share": "70%", "patience": "3 h"},
        "restless": {"share": "30%", "patience": "3 min"},
    }
    run = simulate(
        BRANCH | {"segments": segments}, HARMLESS, churn_per_year={"loyal": "5%", "restless": "25%"}
    )
    months = run.customer_months.filter(visits=1)
    risks = [months.filter(gave_up=count)["churn_probability"].mean() for count in (0, 1)]
    assert risks[1] > 2 * risks[0]
    leaving = read_leaving(run)
    assert "gave up" in leaving
    assert max(leaving.values()) < 1.03 * min(leaving.values())
