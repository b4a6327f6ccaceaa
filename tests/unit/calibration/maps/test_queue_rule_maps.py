"""Fitted maps with calling ratios, no-show times and speed-ups: predictions, validation and refits."""

from __future__ import annotations

from dataclasses import replace

import polars as pl
import pytest
import yaml
from tests.support.records.ruled_branch import RuledBranch, write_log

import journeysim as js
from journeysim.calibration import build_verdict, maps_from_log, predict_days
from journeysim.calibration.maps.merge_edits import merge_map
from journeysim.calibration.texts.fit import describe_edit_conflicts, format_fit
from journeysim.language import use_language

PLAIN = """\
segments:
  regular:
    share: 0.7
  vip:
    share: 0.3
queues:
  calls: {}
"""
RULES = """\
  calls:
    call_ratio: {vip: 1, regular: 3}    # 600 decisions
    no_show_time: 2 min    # 400 tickets
"""
RULED = PLAIN.replace("  calls: {}\n", RULES)


def merge_queue(base, edited, fitted):
    return yaml.safe_load(merge_map(base, edited, fitted).text)["queues"]["calls"]


@pytest.mark.parametrize(
    "edit",
    [
        "{capacity: 9, balk: {at_length: 5}}",
        "{capacity: 9, balk: {  # guess\n    at_length: 5}}",
        "\n    capacity: 9\n    balk: {at_length: 5}",
    ],
)
def test_new_rules_are_added_to_a_queue_that_the_user_edited(edit):
    assert merge_queue(PLAIN, PLAIN.replace("{}", edit), RULED) == {
        "call_ratio": {"vip": 1, "regular": 3},
        "no_show_time": "2 min",
        "capacity": 9,
        "balk": {"at_length": 5},
    }


def test_rules_that_the_records_no_longer_show_are_removed():
    assert merge_map(RULED, RULED, PLAIN).text == PLAIN
    assert merge_queue(RULED, RULED + "    capacity: 9\n", PLAIN) == {"capacity": 9}


def test_edited_and_deleted_rules_stay_as_the_user_left_them():
    edited = RULED.replace("regular: 3}", "regular: 2}").replace(
        "    no_show_time: 2 min    # 400 tickets\n", ""
    )
    assert merge_queue(RULED, edited, RULED.replace("2 min", "90 s")) == {
        "call_ratio": {"vip": 1, "regular": 2}
    }


def test_calling_ratio_follows_renamed_and_added_segments():
    assert merge_queue(PLAIN, PLAIN.replace("vip:", "gold:"), RULED)["call_ratio"] == {
        "gold": 1,
        "regular": 3,
    }
    added = PLAIN.replace("queues:", "  firm:\n    share: 0.1\nqueues:")
    assert merge_queue(PLAIN, added, RULED)["call_ratio"] == {"vip": 1, "regular": 3, "other": 1}


STAFFED = """\
staff:
  tellers:
    serves: [calls]
queues:
  calls: {}
touchpoints:
  counter:
    queue: calls
    service_time: {constant: 5 min}
"""


def test_refit_that_adds_a_speed_up_warns_once_about_an_edited_service_time():
    hurried = STAFFED.replace("[calls]", "[calls]\n    speeds_up: {from_length: 3, time_factor: 0.5}")
    hurried, edited = hurried.replace("5 min", "6 min"), STAFFED.replace("5 min", "4 min")
    merge = merge_map(STAFFED, edited, hurried)
    assert "4 min" in merge.text
    assert (
        "touchpoints.counter.service_time: the map now has speeds_up" in [*describe_edit_conflicts(merge)][-1]
    )
    assert merge_map(STAFFED, STAFFED, hurried).hurried == []
    assert merge_map(hurried, merge.text, hurried).hurried == []


def test_refit_keeps_staff_who_help_after_a_wait():
    helper = "  manager:\n    serves: [{calls: {from_wait: 5 min}}]\nqueues:"
    edited = STAFFED.replace("queues:", helper)
    assert merge_map(STAFFED, edited, STAFFED).text == edited


BRANCHES = {
    "calls": RuledBranch(shares={"vip": 0.3, "regular": 0.7}, calls={"vip": 1, "regular": 1}),
    "no_show_time": RuledBranch(per_hour=27, patience=25, no_show=2),
    "speeds_up": RuledBranch(per_hour=24, service=6, speed_up=(3, 0.5)),
}


@pytest.mark.slow
@pytest.mark.parametrize("key", BRANCHES)
def test_fitted_map_predicts_the_waits_with_other_numbers_of_tellers(key, tmp_path):
    made = maps_from_log(write_log(BRANCHES[key].simulate(40), tmp_path), tmp_path / "map.yaml")
    assert f"({key} in the map" in " ".join(format_fit(made).split())
    with use_language("zh"):
        assert f"旅程图中的{key}" in "".join(format_fit(made).split())
    assert made.trust in ("what-ifs", "too-few-days")
    assert made.again.test.service_level == pytest.approx(1, abs=0.06)
    options = {f"{tellers} tellers": {"staff.people.count": tellers} for tellers in (1, 2, 3)}
    steps = js.run(made.journey, options=options, replications=2, jobs=1).steps
    for tellers, option in enumerate(options, 1):
        wait_min = (pl.col("started_min") - pl.col("joined_min")).mean()
        simulated = dict(steps.filter(option=option).group_by("segment").agg(wait_min).iter_rows())
        truth = replace(BRANCHES[key], tellers=tellers).simulate(40).filter(status="served")
        wait_min = (pl.col("called") - pl.col("arrived")).dt.total_seconds().mean() / 60
        assert simulated == pytest.approx(dict(truth.group_by("segment").agg(wait_min).iter_rows()), rel=0.25)


@pytest.mark.slow
@pytest.mark.parametrize("key", BRANCHES)
def test_validation_names_the_rule_that_a_map_lacks(key, tmp_path):
    without = replace(BRANCHES[key], calls={}, no_show=0, speed_up=(1, 1))
    made = maps_from_log(
        write_log(without.simulate(seed=2), tmp_path), tmp_path / "map.yaml", tested="what-ifs"
    )
    log = write_log(BRANCHES[key].simulate(), tmp_path)
    verdict = build_verdict(predict_days(made.path, log, replications=1))
    assert f"({key})" in verdict.sentence
    assert verdict.trust == "today"
    refitted = maps_from_log(log, made.path, tested="what-ifs")
    assert predict_days(refitted.path, log, replications=1).missing_rules == ()
