"""Runs from Python: reproducibility, and which runs a folder accepts."""

from __future__ import annotations

import json
import shutil

import polars as pl
import pytest
from polars.testing import assert_frame_equal
from tests.support.earlier_runs import open_as_of
from tests.support.small_branch import SMALL_MAP, small_scenario
from tests.support.synthetic_runs import make_run

from journeysim.answer.finished_run import open_run, run
from journeysim.errors import InputError, InputWarning, JourneySimError
from journeysim.journey.load import load_journey, parse_journey
from journeysim.scenario.loading.scenario_loader import load_scenario, parse_scenario
from journeysim.scenario.resolved import RESULTS

MAP = """\
journey: Small branch
hours: {open: 09:00, close: 10:00}
segments:
  regular: {share: 0.8, priority: 2, patience: {exponential: {mean: 8 min}}}
  vip: {share: 0.2}
needs: {cash: {share: 1, start: counter}}
arrivals: {per_hour: 40}
staff: {tellers: {count: 3, serves: [line], cost_per_hour: 60}}
queues: {line: {discipline: priority}}
touchpoints:
  counter: {stage: Transact, queue: line, service_time: {gamma: {mean: 4 min, cv: 0.7}}}
"""
OPTIONS = {
    "Today": "  Today: {}\n",
    "More": "  More: {set: {staff.tellers.count: 4}}\n",
    "Same": "  Same: {}\n",
    "Slower": "  Slower: {set: {touchpoints.counter.service_time: {constant: 5 min}}}\n",
}


def format_scenario(*options, head="days: 2\nreplications: 5\nseed: 3\n", plan="map.yaml"):
    return f"scenario: Small\njourney: {plan}\n{head}options:\n" + "".join(OPTIONS[name] for name in options)


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "map.yaml").write_text(MAP)
    return tmp_path


def build_scenario(folder, *options, **more):
    return parse_scenario(format_scenario(*options, **more), "scenario.yaml", folder)


def assert_same(result, expected):
    assert_frame_equal(result.metrics, expected.metrics, check_exact=True)
    assert_frame_equal(result.steps, expected.steps, check_exact=True)
    assert result.document["options"] == expected.document["options"]


@pytest.mark.slow
def test_an_option_that_changes_nothing_differs_by_exactly_zero(folder):
    result = run(build_scenario(folder, "Today", "More", "Same"), jobs=1)
    same = result.differences.filter(pl.col("option") == "Same")
    with_interval = same.filter(pl.col("n") > 1)
    assert with_interval.height > 50
    assert with_interval.select(pl.col("difference", "low", "high").abs().max()).row(0) == (0.0, 0.0, 0.0)
    assert with_interval["p"].unique().to_list() == [1.0]
    assert not same["real"].any()
    more = result.options[1].versus_baseline["wait_mean_min"]
    assert more.difference.difference < 0


@pytest.mark.slow
def test_option_order_does_not_change_results(folder):
    usual = run(build_scenario(folder, "Today", "More", "Slower"), jobs=1)
    reordered = run(
        build_scenario(
            folder, "Slower", "Today", "More", head="days: 2\nreplications: 5\nseed: 3\nbaseline: Today\n"
        ),
        jobs=1,
    )
    by_name = {option["name"]: option for option in reordered.document["options"]}
    for option in usual.document["options"]:
        assert by_name[option["name"]] == option


@pytest.mark.slow
def test_adding_an_option_does_not_change_the_others(folder):
    few = run(build_scenario(folder, "Today", "More"), jobs=1)
    more = run(build_scenario(folder, "Today", "Slower", "More"), jobs=1)
    kept = more.metrics.filter(pl.col("option") != "Slower")
    assert_frame_equal(kept, few.metrics, check_exact=True)


def test_option_can_have_different_staff_groups(folder):
    text = format_scenario("Today") + (
        "  Renamed:\n    set: {staff.clerks: {count: 3, serves: [line]}}\n    remove: [staff.tellers]\n"
    )
    today, renamed = run(parse_scenario(text, "s.yaml", folder), jobs=1).options
    assert list(today.by("staff")) == ["tellers"]
    assert list(renamed.by("staff")) == ["clerks"]
    assert "wait_mean_min" in renamed.versus_baseline
    assert not [key for key in renamed.comparisons if key.scope == "staff"]


@pytest.mark.slow
def test_more_replications_extend_a_run(folder):
    small = build_scenario(folder, "Today", "More")
    stored = run(small, jobs=1, out=folder / "runs").folder
    before = (stored / "run.json").read_bytes()
    extended = run(small, replications=9, jobs=1, out=folder / "runs")
    at_once = run(small, replications=9, jobs=1)
    assert_same(extended, at_once)
    assert (stored / "run.json").read_bytes() == before
    assert json.loads((stored / "result.json").read_text())["options"] == at_once.document["options"]
    assert "replications: 9" in (stored / "scenario.yaml").read_text()
    fewer = run(small, replications=3, jobs=1, out=folder / "runs")
    assert_same(fewer, run(small, replications=3, jobs=1))
    assert json.loads((stored / "result.json").read_text())["options"][0]["replications"] == 9


def test_a_finished_run_is_not_simulated_again(folder):
    small, reports = build_scenario(folder, "Today"), []
    first = run(small, jobs=1, out=folder / "runs")
    again = run(
        small, jobs=1, out=folder / "runs", progress=lambda done, total: reports.append((done, total))
    )
    assert again.document == first.document
    assert set(reports) <= {(5, 5)}


@pytest.mark.slow
def test_saved_run_reopens_unchanged(folder):
    finished = run(build_scenario(folder, "Today", "More"), out=folder / "runs", steps=True)
    opened = open_run(finished.folder)
    assert opened.document == finished.document
    for table in ("metrics", "summary", "differences", "steps", "visits"):
        assert_frame_equal(getattr(opened, table), getattr(finished, table), check_exact=True)


@pytest.mark.slow
def test_reopened_run_has_its_stopping_reason(folder):
    head = "days: 1\nseed: 3\nreplications: {until: {wait_mean_min: 0.001}, at_most: 3}\n"
    finished = run(build_scenario(folder, "Today", "More", head=head), out=folder / "runs", steps=False)
    opened = open_run(finished.folder)
    assert opened.stop == finished.stop
    assert opened.document == finished.document


@pytest.mark.parametrize("missing", ["run.json", "result.json"])
def test_incomplete_folder_is_not_opened(folder, missing):
    finished = run(build_scenario(folder, "Today"), out=folder / "runs", steps=False)
    (finished.folder / missing).unlink()
    with pytest.raises(InputError, match=r"does not contain a saved run|unfinished"):
        open_run(finished.folder)


def test_unfinished_run_resumes_only_on_request(folder):
    def stop(done, total):
        raise ArithmeticError

    small = build_scenario(folder, "Today")
    with pytest.raises(ArithmeticError):
        run(small, jobs=1, out=folder / "runs", progress=stop)
    with pytest.raises(
        InputError, match=r"contains an unfinished run of this scenario, hint: add resume=True"
    ):
        run(small, jobs=1, out=next((folder / "runs").iterdir()))
    assert "--resume continues it" in run(small, jobs=1, out=folder / "runs").notes[0]


@pytest.mark.slow
def test_folder_of_another_run_is_rejected_with_the_difference(folder):
    kept_folder = run(build_scenario(folder, "Today"), jobs=1, out=folder / "runs").folder
    with pytest.raises(
        InputError, match=r"contains another run, which differs in seed \(saved: 3, now: 4\), hint"
    ):
        run(build_scenario(folder, "Today"), seed=4, jobs=1, out=kept_folder)
    with pytest.raises(InputError, match=r"options\.More \(saved: [a-z ]+, now: \{set: "):
        run(build_scenario(folder, "Today", "More"), jobs=1, out=kept_folder)


def test_steps_cannot_be_added_to_an_existing_run(folder):
    small = build_scenario(folder, "Today")
    saved = run(small, jobs=1, out=folder / "runs", steps=False)
    with pytest.raises(InputError, match=r"started without steps=True"):
        run(small, jobs=1, out=saved.folder, steps=True)


def test_run_with_another_results_version_is_rejected(folder):
    small = build_scenario(folder, "Today")
    path = run(small, jobs=1, out=folder / "runs").folder / "run.json"
    path.write_text(json.dumps(json.loads(path.read_text()) | {"results": 0}))
    with pytest.raises(InputError, match=rf"cannot be extended \(RESULTS 0, now {RESULTS}\), hint: .* out="):
        run(small, jobs=1, out=folder / "runs", resume=True)


def test_changed_package_versions_are_noted(folder):
    small = build_scenario(folder, "Today")
    first = run(small, jobs=1, out=folder / "runs")
    assert first.notes == ()
    path = first.folder / "run.json"
    header = json.loads(path.read_text())
    header["versions"]["numpy"] = "1.0"
    path.write_text(json.dumps(header))
    (note,) = run(small, jobs=1, out=first.folder).notes
    assert "numpy was 1.0" in note


@pytest.mark.slow
def test_the_resolved_scenario_alone_reproduces_the_run(folder, tmp_path_factory):
    small = build_scenario(folder, "Today", "More")
    original = run(small, jobs=1, out=folder / "runs")
    elsewhere = tmp_path_factory.mktemp("elsewhere") / "moved"
    shutil.copytree(original.folder, elsewhere)
    again = load_scenario(elsewhere / "scenario.yaml")
    assert again.settings == small.settings
    assert_same(run(again, jobs=1), original)
    # The run id is the same, so the folder accepts the run.
    assert run(again, jobs=1, out=elsewhere).folder == elsewhere


@pytest.mark.slow
def test_steps_and_visits(folder):
    result = run(build_scenario(folder, "Today", "More"), jobs=1)
    assert result.steps.columns[:4] == ["option", "replication", "day", "date"]
    assert result.steps["option"].unique(maintain_order=True).to_list() == ["Today", "More"]
    today = result.visits.filter(pl.col("option") == "Today")
    per_day = result.options[0].metrics["visits_per_day"].mean
    assert today.height == pytest.approx(per_day * 2 * 5)
    with pytest.raises(
        JourneySimError, match=r"steps: the run did not record its steps, hint: run\(\.\.\., steps=True\)"
    ):
        _ = run(build_scenario(folder, "Today"), jobs=1, steps=False).steps


def test_journey_without_scenario_has_one_option(folder):
    result = run(parse_journey(MAP).patched({"staff.tellers.count": 4}), replications=2, jobs=1)
    assert [option.name for option in result.options] == ["Today"]
    assert result.document["run"] is None
    assert result.scenario.name == "Small branch"


@pytest.mark.slow
def test_result_document_keys(folder):
    result = run(build_scenario(folder, "Today", "More"), jobs=1, out=folder / "runs")
    document = result.document
    assert list(document) == ["scenario", "seed", "engine", "run", "recommendation", "decision", "options"]
    assert document["run"] == str(result.folder)
    today, more = document["options"]
    assert list(today) == [
        "name", "replications", "metrics", "by_touchpoint", "by_segment", "by_staff", "by_channel",
        "by_half_hour",
        "by_day", "by_outcome", "by_funnel_step", "by_work_step", "by_need", "by_need_and_funnel_step",
        "by_need_and_exit", "by_exit", "by_need_step", "by_need_delay", "by_work_date", "versus_baseline",
        "answer",
    ]  # fmt: skip
    assert list(today["metrics"]["wait_mean_min"]) == ["mean", "low", "high", "n"]
    assert today["metrics"]["wait_mean_min"]["n"] == 5
    assert list(today["by_touchpoint"]) == ["counter"]
    assert list(today["by_segment"]) == ["regular", "vip"]
    assert "utilisation" in today["by_staff"]["tellers"]
    assert today["versus_baseline"] == {}
    comparison = more["versus_baseline"]["wait_mean_min"]
    assert list(comparison) == [
        "difference", "low", "high", "p", "p_adjusted", "real", "variance_removed_fraction",
    ]  # fmt: skip
    assert json.loads((result.folder / "result.json").read_text()) == document


def test_result_document_has_the_currency():
    result = run(parse_journey(MAP).patched({"currency": "CNY"}), replications=1, jobs=1)
    assert list(result.document) == [
        "scenario",
        "seed",
        "engine",
        "run",
        "currency",
        "recommendation",
        "decision",
        "options",
    ]
    assert result.document["currency"] == "CNY"


@pytest.mark.slow
def test_document_comparisons_match_the_result_objects(folder):
    result = run(build_scenario(folder, "Today", "More", "Slower"), jobs=1)
    wait = result.options[1].versus_baseline["wait_mean_min"]
    comparison = result.document["options"][1]["versus_baseline"]["wait_mean_min"]
    assert comparison["p_adjusted"] == wait.p_adjusted > comparison["p"]
    assert comparison["real"] is wait.real
    assert comparison["variance_removed_fraction"] == wait.difference.variance_removed


def test_undefined_interval_is_null(folder):
    option = run(build_scenario(folder, "Today"), replications=1, jobs=1).document["options"][0]
    wait = option["metrics"]["wait_mean_min"]
    assert wait["low"] is None
    assert wait["n"] == 1


def test_progress_increases_to_the_total(folder):
    reports = []
    run(
        build_scenario(folder, "Today", "More"),
        jobs=1,
        progress=lambda done, total: reports.append((done, total)),
    )
    assert reports == sorted(reports)
    assert reports[-1] == (10, 10)


@pytest.mark.parametrize(
    "wrong", [{"replications": 0}, {"replications": "3"}, {"seed": -1}, {"jobs": 0}, {"rules": 5}]
)
def test_out_of_range_argument_is_rejected(folder, wrong):
    (name,) = wrong
    with pytest.raises(JourneySimError, match=f"^{name}: (.* is required|expected .*), found "):
        run(build_scenario(folder, "Today"), **wrong)


def test_all_invalid_arguments_are_reported_together(folder):
    with pytest.raises(JourneySimError, match=r"replications: [^\n]*\nseed: [^\n]*\njobs: "):
        run(build_scenario(folder, "Today"), replications=0, seed=-1, jobs=0)


def test_unknown_engine_is_rejected(folder):
    with pytest.raises(
        JourneySimError, match="engine: auto or one of compiled, simpy is required, found 'fast'"
    ):
        run(build_scenario(folder, "Today"), engine="fast")


@pytest.mark.slow
def test_few_visits_per_replication_add_a_note_on_intervals():
    quiet = SMALL_MAP.replace("per_hour: 40", "per_hour: 10")
    few, enough = (
        run(parse_scenario(small_scenario(f"days: {days}\nreplications: 20\n", quiet)), jobs=1, progress=None)
        for days in (1, 10)
    )
    (note,) = few.notes
    days = int(note.rpartition("days: ")[2])
    assert 8 <= days <= 13
    assert enough.notes == ()


@pytest.fixture
def nine_replications(folder):
    return build_scenario(folder, "Today", "More", head="days: 1\nreplications: 9\n")


@pytest.mark.slow
def test_time_limited_run_equals_run_with_as_many_replications(nine_replications):
    short = run(nine_replications, jobs=1, within_s=1e-6)
    assert (short.scenario.replications, short.asked) == (2, 9)
    assert {option.replications for option in short.options} == {2}
    two = run(nine_replications, replications=2, jobs=1)
    assert_frame_equal(short.metrics, two.metrics, check_exact=True)
    assert short.document == two.document
    enough = run(nine_replications, jobs=1, within_s=600)
    assert (enough.scenario.replications, enough.asked) == (9, 9)


@pytest.mark.slow
def test_time_limited_run_is_finished_and_extendable(nine_replications, tmp_path):
    short = run(nine_replications, jobs=1, within_s=1e-6, out=tmp_path / "runs")
    again = run(nine_replications, jobs=1, within_s=1e-6, out=tmp_path / "runs")
    assert again.scenario.replications == short.scenario.replications < 9
    assert f"replications: {short.scenario.replications}\n" in (short.folder / "scenario.yaml").read_text()
    extended = run(nine_replications, jobs=1, out=tmp_path / "runs")
    assert extended.folder == short.folder
    assert extended.options[0].replications == 9
    assert_frame_equal(extended.metrics, run(nine_replications, jobs=1).metrics, check_exact=True)


def test_zero_time_limit_is_rejected(nine_replications):
    with pytest.raises(JourneySimError, match="within_s: a positive number of seconds is required, found 0"):
        run(nine_replications, within_s=0)


@pytest.mark.parametrize(
    "change",
    ["hours.wed: closed", "staff.tellers.count: {every day: 3, wed: 0}", "arrivals.day_factor: {wed: 0}"],
)
def test_most_customers_of_a_closed_day_come_on_another(change):
    options = f"days: 14\nreplications: 10\noptions:\n  Today: {{}}\n  Closed: {{set: {{{change}}}}}\n"
    closed = run(parse_scenario(small_scenario(options)), jobs=1, steps=False)
    today, fewer = (
        option.metrics["visits_per_day"].mean * len(defined.days)
        for option, defined in zip(closed.options, closed.scenario.options, strict=True)
    )
    assert fewer / today == pytest.approx(1 - 0.2 / 7, abs=0.015)


@pytest.mark.slow
def test_saved_run_keeps_the_displacement_that_it_reported(tmp_path):
    options = "days: 7\nreplications: 2\noptions: {Today: {}, Closed: {set: {hours.wed: closed}}}\n"
    made = run(parse_scenario(small_scenario(options)), jobs=1, steps=False, out=tmp_path)
    assert "32 come at another time and 8 stay away" in made.answers["Closed"]
    assert open_as_of(made.folder, 9).answers["Closed"] == made.answers["Closed"]


def test_option_values_table():
    lunch = "{set: {staff.tellers.count: {09:00: 3, 12:00: 4}, arrivals.volume_factor: 1.1}}"
    run = make_run(f"  Today: {{}}\n  Five: {{set: {{staff.tellers.count: 5}}}}\n  Lunch: {lunch}\n", {})
    assert run.option_values.rows(named=True) == [
        {"option": "Today", "staff.tellers.count": "3", "arrivals.volume_factor": 1.0},
        {"option": "Five", "staff.tellers.count": "5", "arrivals.volume_factor": 1.0},
        {"option": "Lunch", "staff.tellers.count": '{"09:00": 3, "12:00": 4}', "arrivals.volume_factor": 1.1},
    ]


def test_journey_runs_with_options_indexed_by_name():
    journey = load_journey(parse_journey(SMALL_MAP).to_dict())
    assert parse_journey(journey.to_yaml()).document.data == journey.document.data
    options = {"Today": {}, "Six": {"staff.tellers.count": 6}}
    result = run(journey, options=options, days=2, replications=2, jobs=1, progress=None)
    assert result["Six"]["wait_mean_min"] < result["Today"]["wait_mean_min"]
    assert result.scenario.baseline == "Today"
    with pytest.raises(KeyError, match="no option has this name"):
        result["Seven"]
    with pytest.raises(JourneySimError, match="a journey map is required"):
        run(result.scenario, options=options)


def test_input_warnings_reach_the_caller():
    journey = parse_journey(SMALL_MAP).patched({"arrivals.per_hour": 400})
    with pytest.warns(InputWarning, match="queues will build up"):
        run(journey, days=1, replications=1, jobs=1, progress=None)
