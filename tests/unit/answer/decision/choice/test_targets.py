"""The answer shows the metric that an option is meant to change."""

from __future__ import annotations

from dataclasses import replace

import polars as pl
import pytest

import journeysim
from journeysim.answer.targets import list_target_metrics

MAP = {
    "journey": "Counter",
    "hours": {"mon-fri": "09:00-11:00"},
    "segments": {"everybody": {"share": 1, "margin_per_year": 200}},
    "needs": {"cash": {"share": 1, "start": "counter"}},
    "arrivals": {"per_hour": 9},
    "staff": {"tellers": {"count": 1, "serves": ["line"], "cost_per_hour": 20}},
    "queues": {"line": {}},
    "touchpoints": {
        "counter": {"stage": "Pay", "queue": "line", "service_time": {"exponential": {"mean": "5 min"}}}
    },
}
CHANGES = {
    "rating_stars": {"market.programmes.Answers": {"stars": 1, "up_to_stars": 2}},
    "complaints": {"behaviour.complaints.complain": 0.3, "behaviour.complaints.grumble": 0.67},
    "lost": {"market.programmes.Calls": {"churn_factor": 0.5}},
    "acquired": {"market.programmes.Friends": {"referral_conversion_rate": 0.2}},
    "told_bad": {"behaviour.word_of_mouth.told_bad": 20},
    "": {"staff.tellers.count": 2},
}


@pytest.fixture(scope="module")
def scenario():
    options = {"Today": {}} | {f"For {metric}".strip(): changes for metric, changes in CHANGES.items()}
    market = {"customers": 600, "months": 2, "word_of_mouth": {"reviews": {"rating": 3.6}}}
    return journeysim.what_if(journeysim.load_journey(MAP), options, market=market, replications=2)


def test_each_option_has_its_own_target(scenario):
    targets = [list_target_metrics(option, scenario.baseline_option) for option in scenario.options]
    assert targets == [[], *([metric] if metric else [] for metric in CHANGES)]


@pytest.mark.slow
@pytest.mark.rough_npv
def test_the_main_table_has_a_row_for_every_target(scenario):
    run = journeysim.run(scenario, jobs=1, steps=False, progress=None)
    for metric in ("rating_stars", "complaints", "acquired", "told_bad", "lost"):
        names = ("Today", f"For {metric}")
        pair = replace(scenario, options=tuple(each for each in scenario.options if each.name in names))
        part = replace(run, scenario=pair, metrics=run.metrics.filter(pl.col("option").is_in(names)))
        shown = {row["metric"] for row in part.recommendation["rows"]}
        assert metric.replace("lost", "retained_fraction") in shown
