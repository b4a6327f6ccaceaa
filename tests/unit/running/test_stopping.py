"""Sequential stopping rules: when and why a run stops, regardless of scheduling or interruptions."""

from __future__ import annotations

import math

import numpy as np
import polars as pl
import pytest
from polars.testing import assert_frame_equal
from tests.support.market.maps import write_market
from tests.support.small_branch import small_scenario

from journeysim.answer.finished_run import run
from journeysim.catalogue.metric_table import list_metric_names
from journeysim.errors import InputError
from journeysim.running.stopping import StopRuleMonitor
from journeysim.running.storage.store import Chunk
from journeysim.running.tasks import METRICS_SCHEMA
from journeysim.scenario.loading.scenario_loader import load_scenario, parse_scenario
from journeysim.scenario.scenario import StopRule
from journeysim.statistics import estimate_mean

SCENARIO = small_scenario("""\
days: 1
replications: {until: {wait_mean_min: 0.8}, at_most: 90}
options:
  Today: {}
  More: {set: {staff.tellers.count: 4}}
""")
WAIT = "wait_mean_min"


def make_scenario(text=SCENARIO, **replaced):
    for old, new in replaced.items():
        text = text.replace({"half": "0.8", "ceiling": "90"}[old], str(new))
    return parse_scenario(text, "s.yaml")


def rows(values, option="Today", metric=WAIT, first=0):
    """Build metric rows for replications from ``first`` onwards; NaN becomes null."""
    data = [(option, first + at, "all", "", metric, 0, value) for at, value in enumerate(values)]
    return pl.DataFrame(data, schema=METRICS_SCHEMA, orient="row").with_columns(
        pl.col("value").fill_nan(None)
    )


def feed_monitor(values, rule, **more):
    """Return a stop rule monitor that has received one option's values in order."""
    monitor = StopRuleMonitor(rule, rule.at_most, 1, ["Today"], **more)
    for at, value in enumerate(values):
        monitor.record_chunks([Chunk(0, at, 1)], rows([value], first=at))
    return monitor


def spread(count, half):
    """Return ``count`` alternating values with mean 10 and confidence half-width ``half``."""
    signs = np.resize([1.0, -1.0], count)
    return 10 + signs * half / estimate_mean(signs).half_width


def test_precision_is_checked_at_20_then_every_10_and_at_the_limit():
    rule = StopRule({WAIT: 1.0}, 47)
    checks = [rule.next_look(0)]
    while checks[-1] < 47:
        checks.append(rule.next_look(checks[-1]))
    assert checks == [20, 30, 40, 47]
    assert StopRule({WAIT: 1.0}, 7).next_look(0) == 7


@pytest.mark.parametrize(("factor", "stops"), [(1.0 - 1e-9, 40), (1.0 + 1e-9, 50)])
def test_run_stops_at_the_first_check_that_meets_the_target(factor, stops):
    values = spread(40, 0.5 * factor)
    more = np.concatenate([values, spread(60, 0.5)[:60]])
    monitor = feed_monitor(more, StopRule({WAIT: 0.5}, 100))
    assert monitor.stop.replications == stops
    assert monitor.stop.reason == "reached"
    (precision,) = monitor.stop.precisions
    assert precision.half_width == estimate_mean(more[:stops]).half_width <= 0.5


@pytest.mark.slow
def test_completion_order_does_not_affect_stopping():
    values = np.random.default_rng(5).normal(10, 1, 200)
    rule = StopRule({WAIT: 0.3}, 200)
    in_order = feed_monitor(values, rule).stop
    monitor = StopRuleMonitor(rule, 200, 1, ["Today"])
    for at in reversed(range(200)):
        monitor.record_chunks([Chunk(0, at, 1)], rows([values[at]], first=at))
    assert monitor.stop == in_order
    assert 20 < in_order.replications < 200


def test_all_options_and_metrics_must_meet_the_target():
    rule = StopRule({WAIT: 0.5, "served_fraction": 0.5}, 60)
    monitor = StopRuleMonitor(rule, 60, 2, ["Today", "More"])
    data = {
        ("Today", WAIT): spread(60, 0.1), ("More", WAIT): spread(60, 0.1),
        ("Today", "served_fraction"): spread(60, 0.1), ("More", "served_fraction"): spread(60, 0.49),
    }  # fmt: skip
    for (option, metric), values in data.items():
        if option == "Today":
            monitor.record_chunks([], rows(values, option, metric))
    monitor.record_chunks([Chunk(0, 0, 60)], rows([], "Today"))
    assert monitor.stop is None
    assert monitor.goal == 20
    more = [rows(values, *key) for key, values in data.items() if key[0] == "More"]
    monitor.record_chunks([Chunk(1, 0, 60)], pl.concat(more))
    assert monitor.stop.replications == 60
    assert [precision.option for precision in monitor.stop.precisions][1] == "More"
    assert monitor.stop.reason == "reached"


def test_stop_at_the_limit_reports_the_missed_targets():
    monitor = feed_monitor(spread(25, 0.3), StopRule({WAIT: 0.299}, 25))
    assert (monitor.stop.replications, monitor.stop.reason) == (25, "ceiling")
    assert monitor.stop.lines() == [
        (
            "Stopped at the limit of 25 replications, with confidence intervals wider than the target: "
            "wait_mean_min "
            "±0.3 (target 0.299)"
        )
    ]


def test_near_miss_is_not_rounded_to_the_target():
    assert (
        "±0.2001 (target 0.2)" in feed_monitor(spread(20, 0.20009), StopRule({WAIT: 0.2}, 20)).stop.lines()[0]
    )
    assert "±0.199 (target 0.2)" in feed_monitor(spread(20, 0.199), StopRule({WAIT: 0.2}, 20)).stop.lines()[0]


def test_replications_without_a_value_are_reported():
    values = spread(40, 0.1)
    values[[3, 4, 5]] = math.nan
    stop = feed_monitor(values, StopRule({WAIT: 0.5}, 40)).stop
    assert stop.replications == 20
    assert stop.lines()[1] == (
        "wait_mean_min has no value in 3 of 20 replications of Today; these replications are ignored"
    )


def test_metric_without_values_stops_the_run_with_a_message():
    monitor = feed_monitor([math.nan] * 20, StopRule({WAIT: 0.5}, 500))
    assert (monitor.stop.replications, monitor.stop.reason) == (20, "unobserved")
    assert monitor.stop.lines() == [
        "Stopped after 20 replications: wait_mean_min has no value in Today; more replications would not help"
    ]
    document = monitor.stop.document()
    assert document["until"][WAIT] == {
        "asked": 0.5, "half_width": None, "option": "Today", "without_value": 20, "without_value_in": "Today",
    }  # fmt: skip


def test_limit_of_one_replication_stops_without_an_interval():
    assert feed_monitor([4.0], StopRule({WAIT: 0.5}, 1)).stop.reason == "ceiling"


@pytest.fixture(scope="module")
def stopped():
    return run(make_scenario(), jobs=1, steps=False)


@pytest.mark.slow
def test_run_stops_when_the_target_precision_is_reached(stopped):
    count = stopped.stop.replications
    assert 20 < count < 90
    assert stopped.stop.reason == "reached"
    assert (stopped.scenario.replications, stopped.asked) == (count, count)
    assert {option.replications for option in stopped.options} == {count}
    halves = [option.metrics[WAIT].half_width for option in stopped.options]
    assert max(halves) == stopped.stop.precisions[0].half_width <= 0.8
    # At the previous check, the target had not been met.
    before = run(make_scenario(), replications=count - 10, jobs=1, steps=False)
    assert max(option.metrics[WAIT].half_width for option in before.options) > 0.8
    assert before.stop is None
    plain = run(make_scenario(), replications=count, jobs=1, steps=False)
    assert_frame_equal(plain.metrics, stopped.metrics, check_exact=True)
    assert stopped.document["stop"]["replications"] == count


@pytest.mark.slow
def test_stopping_point_does_not_depend_on_the_process_count(stopped):
    two = run(make_scenario(), jobs=2, steps=False)
    assert two.stop == stopped.stop
    assert_frame_equal(two.metrics, stopped.metrics, check_exact=True)


class Killed(Exception):
    pass


@pytest.mark.slow
@pytest.mark.parametrize("after", [3, 47])
def test_killed_run_resumes_with_identical_results(tmp_path, stopped, after):
    def progress(done, total):
        assert done <= total
        if done >= after:
            raise Killed

    with pytest.raises(Killed):
        run(make_scenario(), jobs=1, steps=False, out=tmp_path, progress=progress)
    (folder,) = tmp_path.iterdir()
    assert "until:" in (folder / "scenario.yaml").read_text()
    with pytest.raises(InputError, match="resume=True"):
        run(make_scenario(), jobs=1, steps=False, out=folder)
    again = run(make_scenario(), jobs=1, steps=False, out=tmp_path, resume=True)
    assert again.stop == stopped.stop
    assert_frame_equal(again.metrics, stopped.metrics, check_exact=True)
    assert again.document["options"] == stopped.document["options"]
    count = again.stop.replications
    assert f"replications: {count}\n" in (folder / "scenario.yaml").read_text()
    assert load_scenario(folder / "scenario.yaml").replications == count


@pytest.mark.slow
def test_finished_run_is_reused_for_tighter_and_looser_targets(tmp_path, stopped):
    first = run(make_scenario(), jobs=1, steps=False, out=tmp_path)
    chunks = set((first.folder / "chunks").iterdir())
    written = (first.folder / "result.json").stat().st_mtime_ns
    again = run(make_scenario(), jobs=1, steps=False, out=tmp_path)
    assert again.stop == first.stop
    assert set((first.folder / "chunks").iterdir()) == chunks
    assert (first.folder / "result.json").stat().st_mtime_ns == written
    narrower = run(make_scenario(half=0.6), jobs=1, steps=False, out=tmp_path)
    assert narrower.folder == first.folder
    assert narrower.stop.replications > first.stop.replications
    assert_frame_equal(
        narrower.metrics, run(make_scenario(half=0.6), jobs=1, steps=False).metrics, check_exact=True
    )
    wider = run(make_scenario(), jobs=1, steps=False, out=tmp_path)
    assert wider.stop == stopped.stop
    kept = (first.folder / "scenario.yaml").read_text()
    assert f"replications: {narrower.stop.replications}\n" in kept
    number = run(make_scenario(), replications=90, jobs=1, steps=False, out=tmp_path)
    assert (number.options[0].replications, number.stop) == (90, None)


@pytest.mark.slow
def test_time_limit_can_stop_the_run_first(tmp_path):
    for out in (None, tmp_path):
        short = run(make_scenario(), jobs=1, steps=False, within_s=1e-6, out=out)
        assert (short.scenario.replications, short.asked, short.stop.reason) == (2, 90, "time")
        assert "with confidence intervals wider than the target: wait_mean_min" in short.stop.lines()[0]
    finished = run(make_scenario(), jobs=1, steps=False, out=tmp_path)
    assert finished.stop.reason == "reached"
    enough = run(make_scenario(), jobs=1, steps=False, within_s=600)
    assert enough.stop == finished.stop


@pytest.mark.slow
def test_run_stops_at_the_replication_limit(tmp_path):
    finished = run(make_scenario(half=0.001, ceiling=25), jobs=1, steps=False)
    assert (finished.stop.replications, finished.stop.reason) == (25, "ceiling")


@pytest.mark.slow
@pytest.mark.rough_npv
def test_stop_rule_applies_to_market_runs(tmp_path):
    text = write_market(tmp_path).read_text()
    rule = "replications: {until: {satisfied_fraction: 0.5, customers_end: 50}, at_most: 60}"
    scenario = parse_scenario(text.replace("replications: 3", rule), "s.yaml", tmp_path)
    finished = run(scenario, jobs=1, steps=False, out=tmp_path / "runs")
    assert (finished.stop.replications, finished.stop.reason) == (16, "reached")
    assert tuple(finished.options[0].metrics) == without_optional(list_metric_names(in_market=True))


def test_listed_metric_names_match_those_of_a_run(stopped):
    assert tuple(stopped.options[0].metrics) == without_optional(list_metric_names(in_market=False))


def without_optional(names):
    """Return the metrics of a plain map, which uses none of the features that add metrics."""
    optional = {
        "away_fraction", "cases_per_day", "success_fraction", "successes_per_day", "days_to_success_mean",
        "value_per_day", "step_cost_per_day", "net_value_per_day", "rating_stars", "callback_fraction",
        "callback_wait_mean_min", "backlog_mean", "backlog_growth_per_day", "files_per_day",
        "turnaround_days_mean", "closed_in_time_fraction", "status_enquiries_per_day",
        "status_enquiries_per_case", "hazard_ratio_per_minute", "survey_recommended_fraction",
        "survey_warned_fraction", "survey_new_customers_fraction", "harm_price_factor",
        "successes_in_time_fraction", "follow_up_calls_per_year", "follow_up_calls_3_years",
        "days_to_close_mean",
        "open_cases_growth_per_day", "later_success_fraction", "later_value_mean", "never_served_fraction",
        "desk_backlog_mean", "value_lost_at_branches",
    }  # fmt: skip
    return tuple(name for name in names if name not in optional)


@pytest.mark.parametrize(
    ("rule", "said"),
    [
        (
            "{until: {wait_maen_min: 0.2}}",
            "s.yaml:13:24: replications.until.wait_maen_min: unknown metric",
        ),
        (
            "{until: {retained_fraction: 0.2}}",
            "s.yaml:13:24: replications.until.retained_fraction: unknown metric",
        ),
        ("{until: {wait_mean_min: 0}}", "s.yaml:13:39: replications.until.wait_mean_min: a number above 0"),
        ("{until: {}}", "s.yaml:13:16: replications.until: at least one metric"),
        ("{at_most: 40}", "s.yaml:13:1: replications: the key until is missing"),
        ("{until: {wait_mean_min: 0.2}, at_most: 0}", "s.yaml:13:54: replications.at_most: a number of 1"),
    ],
)
def test_invalid_stop_rules_are_rejected(rule, said):
    with pytest.raises(InputError) as caught:
        parse_scenario(SCENARIO.replace("{until: {wait_mean_min: 0.8}, at_most: 90}", rule), "s.yaml")
    assert any(str(problem).startswith(said) for problem in caught.value.problems), caught.value.problems


def test_stop_rule_is_in_the_resolved_scenario_and_can_be_overridden(tmp_path):
    scenario = make_scenario()
    assert scenario.settings["replications"] == {"until": {WAIT: 0.8}, "at_most": 90}
    assert (scenario.replications, scenario.stop_rule) == (90, StopRule({WAIT: 0.8}, 90))
    number = scenario.overridden(replications=7)
    assert (number.replications, number.stop_rule, number.settings["replications"]) == (7, None, 7)
    assert scenario.overridden(seed=5).stop_rule == scenario.stop_rule
