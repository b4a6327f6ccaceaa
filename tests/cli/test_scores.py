"""Tests of satisfaction scores in the command's output."""

from __future__ import annotations

import json

import pytest
from rich.cells import cell_len

FEW = ("--replications", "3", "--jobs", "1")
BRANCH = """\
journey: Two lines
hours: {open: 09:00, close: 11:00}
segments:
  regular: {share: 0.8, acceptable_wait: {constant: 4 min}}
  贵宾: {share: 0.2, acceptable_wait: {constant: 2 min}}
needs:
  cash: {share: 1, start: hello}
arrivals: {per_hour: 40}
staff:
  greeters: {count: 5, serves: [door]}
  tellers: {count: 3, serves: [line], attentive_share: 0.1}
queues:
  door: {}
  line: {}
touchpoints:
  hello:
    stage: Arrive
    queue: door
    kano: attractive
    service_time: {constant: 30 s}
    next: [{to: counter}]
  counter:
    stage: Transact
    queue: line
    service_time: {gamma: {mean: 4 min, cv: 0.7}}
    next: [{to: form}]
  form:
    stage: Leave
    service_time: {constant: 1 min}
"""


@pytest.mark.slow
def test_json_has_scores_overall_by_touchpoint_and_by_segment(cli):
    document = json.loads(cli("run", "scenario.yaml", "--json", *FEW).stdout)
    today, more, same = document["options"]
    for option in document["options"]:
        parts = [option["metrics"], *option["by_segment"].values()]
        assert len(parts) == 3
        for part in parts:
            assert (
                -1 <= part["score_mean"]["low"] < part["score_mean"]["mean"] < part["score_mean"]["high"] <= 1
            )
            assert 0 < part["good_visits_fraction"]["mean"] < 1
            assert -1 < part["visit_promoter_score"]["mean"] < 1
        point = option["by_touchpoint"]["counter"]
        assert {"score_mean", "wait_score_mean", "encounter_score_mean"} <= set(point)
        assert "visit_promoter_score" not in point
    for metric in ("score_mean", "good_visits_fraction", "visit_promoter_score"):
        assert more["versus_baseline"][metric]["difference"] > 0
        assert more["metrics"][metric]["mean"] > today["metrics"][metric]["mean"]
        difference = same["versus_baseline"][metric]
        assert [difference[key] for key in ("difference", "low", "high", "p")] == [0.0, 0.0, 0.0, 1.0]


@pytest.mark.slow
def test_option_behaviour_affects_scores_but_not_waits(cli):
    text = (cli.folder / "scenario.yaml").read_text()
    changed = text.replace("  Nothing changed: {}", "  Touchy: {set: {behaviour.waiting.overestimation: 4}}")
    document = json.loads(cli("run", cli.write("touchy.yaml", changed).name, "--json", *FEW).stdout)
    versus = document["options"][2]["versus_baseline"]
    assert versus["score_mean"]["high"] < 0
    assert versus["wait_mean_min"]["difference"] == 0


@pytest.mark.slow
def test_tables_show_scores_and_name_the_worst_point(cli):
    cli.write("two.yaml", BRANCH)
    done = cli("run", "two.yaml", "--table", "all", *FEW)
    assert done.returncode == 0
    lines = done.stdout.splitlines()
    assert max(cell_len(line) for line in lines[:-1]) <= 100
    # A wide table continues below, so the three headings need not share a line.
    tables = done.stdout.partition("By touchpoint")[0]
    assert all(heading in tables for heading in ("NPS of", "score", "satisfied"))
    assert any(line.startswith("Worst point") and "“Counter”" in line for line in lines)
    form = done.stdout.partition("By touchpoint")[2].partition("\nform")[2].lstrip().splitlines()[0]
    assert "-" in form.split()


@pytest.mark.slow
def test_single_touchpoint_has_no_emotion_curve(cli):
    done = cli("run", "map.yaml", "--table", "all", *FEW)
    assert "By touchpoint" in done.stdout
    assert "emotion curve" not in done.stdout
