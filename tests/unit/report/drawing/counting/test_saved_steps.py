"""A picture of saved steps has the same worst point as one of a new simulation."""

from __future__ import annotations

import shutil
from dataclasses import replace

import polars as pl
import pytest
from tests.conftest import ROOT
from tests.support.earlier_runs import open_as_of
from tests.support.pages.slides import check_counts, check_layout, list_levels

import journeysim
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.report.drawing import build_drawing_content, build_slide
from journeysim.report.drawing.counting.tally import Part

pytestmark = pytest.mark.slow

DESK = {"served_by": "clerks", "service_time": "8 min"}
FILE = {"lane": "back", "without_customer": True, "service_time": {"constant": "6 days"}}
DONE = {"next": [{"to": "leave", "outcome": "done"}]}
LATE = {"after": "7 days", "acceptable_wait": {"lognormal": {"median": "4 days", "sigma": 0.5}}}
STRICT = {"acceptable_wait": {"constant": "2 days"}}
PROMISE = {
    "needs": {"card": {"share": 1, "start": "ask", "promised_within": "3 days", "score_if_late": -0.8}}
}
CASES = {
    "overdue delay": (LATE, DESK | DONE, {}, "delay"),
    "delay longer than the run": (LATE | {"after": "28 days"}, DESK | DONE, {}, "delay"),
    "withdrawals": ({"after": "7 days", "patience": "10 days"}, DESK | DONE, {}, "delay"),
    "back office first": (LATE, DESK | {"lane": "back", "next": "tell"}, {}, "delay"),
    "delay before a file": (LATE | {"patience": "20 days"}, FILE | DESK | DONE, {}, "delay"),
    "slow file, then a call": (STRICT, FILE | {"next": "tell"}, {}, "step"),
    "slow file at the end": (STRICT | {"patience": "20 days"}, FILE | DONE, {}, "step"),
    "broken promise": ({}, FILE | DONE, PROMISE, "step"),
    "queue": ({}, {"served_by": "expert", "service_time": "25 min"} | DONE, {}, "queue"),
}


def find_worst_point(run):
    slide = build_slide(run)
    check_counts(slide)
    check_layout(slide)
    worst, (tally,) = slide.figures.worst, slide.figures.tallies
    assert worst in slide.flag.stretch.column.parts
    assert worst == tally.find_lowest_rated()
    assert list_levels(slide)[-1] == pytest.approx(1 - tally.dissatisfied.value)
    assert any("worst moment" in note for note in slide.notes) == (not tally.has_scores_so_far)
    assert not (run.has_own_rules and tally.has_scores_so_far)
    assert build_drawing_content(run.scenario.baseline_option.journey, run).worst == worst
    return worst, tally.parts[worst].score.value


@pytest.mark.parametrize("name", CASES)
def test_custom_rules_that_change_nothing_keep_the_worst_point(name):
    route, second, more, kind = CASES[name]
    points = {"ask": DESK | {"next": [{"to": "decide", **route}]}, "decide": second}
    points |= {"tell": DESK | DONE} if second["next"] == "tell" else {}
    journey = {
        "journey": "Cards",
        "arrivals": "16 per day",
        "staff": {second.get("served_by", "clerks"): 1, "clerks": 4},
    }
    journey = journeysim.load_journey(
        journey | more | {"outcomes": {"done": {"kind": "success"}}, "touchpoints": points}
    )
    (expected, depth), found = (
        find_worst_point(journeysim.run(journey, days=12, replications=1, jobs=1, steps=True, rules=rules))
        for rules in (None, OwnRules())
    )
    assert expected == Part(kind, "decide")
    assert found == (expected, pytest.approx(depth, abs=0.1))


def test_wait_that_began_before_the_run_is_judged_across_the_back_office():
    points = {
        "ask": DESK | {"next": [{"to": "decide", **STRICT}]},
        "decide": FILE | {"service_time": "5 min", "next": [{"to": "tell", "after": "14 days"}]},
        "tell": DESK | DONE,
    }
    journey = journeysim.load_journey(
        {"journey": "Cards", "arrivals": "16 per day", "staff": {"clerks": 4}, "touchpoints": points}
        | {"outcomes": {"done": {"kind": "success"}}}
    )
    run = journeysim.run(journey, days=12, replications=1, jobs=1, steps=True, rules=OwnRules())
    assert find_worst_point(run) == (Part("delay", "tell"), pytest.approx(-1, abs=0.1))


@pytest.mark.parametrize("results", [22, 23])
def test_older_run_names_its_delay_as_the_worst_point(results, tmp_path):
    folder = shutil.copytree(ROOT / "tests/kept/3/runs/mortgages-step-by-step-79fd1d7c", tmp_path / "run")
    run = open_as_of(folder, results)
    if results == 22:  # its tables could put all the blame on the next step
        is_blame = (pl.col("scope") == "need_delay") & (pl.col("metric") == "dissatisfied_fraction")
        run = replace(run, metrics=run.metrics.with_columns(pl.col("value") * ~is_blame))
    assert find_worst_point(run)[0] == Part("delay", "decision")
