"""Every kept run opens with each number that it stored, and shows its stored answer under today's names."""

import json
import pickle
import re
import shlex
import shutil
from html import unescape

import polars as pl
import pytest
import yaml
from polars.testing import assert_frame_equal
from python_calamine import CalamineWorkbook
from tests.conftest import ROOT
from tests.support.commands import journeysim as command

import journeysim
from journeysim.errors import InputError, InputWarning
from journeysim.report import notebook_html
from journeysim.scenario.resolved import RESULTS

KEPT = ROOT / "tests/kept"
HEADERS = {path.parent: json.loads(path.read_bytes()) for path in sorted(KEPT.rglob("run.json"))}
RUNS = list(HEADERS)
VARIANTS = [path.parent for path in sorted(KEPT.rglob("variants.json"))]
EARLIER = [run for run in RUNS if HEADERS[run]["results"] < RESULTS]
RENAMED = {
    "worth_3_years": "npv_3_years",
    "reneged_fraction": "abandonment_rate",
    "wait_within_target_fraction": "service_level",
}
OF_VISITS = {"satisfied_fraction": "good_visits_fraction", "net_promoter_score": "visit_promoter_score"}
FORMER_NAME = re.compile("|".join(RENAMED))


def name_run(path):
    return str(path.relative_to(KEPT))


def find_run(name):
    (folder,) = KEPT.glob(f"*/runs/{name}-*")
    return folder


def copy_run(name, folder):
    return shutil.copytree(find_run(name), folder / "run")


def read_result(folder):
    return json.loads((folder / "result.json").read_bytes())


def read_files(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def squash(text):
    return "".join(text.split())


def list_numbers(data):
    if isinstance(data, dict | list):
        values = data.values() if isinstance(data, dict) else data
        return [number for value in values for number in list_numbers(value)]
    return [data] if isinstance(data, int | float) else []


def expect_names(table, folder):
    """Return a stored table with the names that the manual gives its metrics today."""
    metric = pl.col("metric").replace(RENAMED)
    if folder.is_relative_to(KEPT / "1"):
        is_of_customers = pl.col("scope").is_in(["all", "segment"]) & ("months" in read_result(folder))
        metric = pl.when(is_of_customers).then(metric).otherwise(metric.replace(OF_VISITS))
    return table.with_columns(metric) if "metric" in table.columns else table


@pytest.mark.slow
@pytest.mark.parametrize("folder", [*RUNS, *VARIANTS], ids=name_run)
def test_every_stored_number_comes_back(folder):
    before = read_files(folder)
    opened = journeysim.open_run(folder)
    for file in folder.glob("tables/*.parquet"):
        stored = pl.read_parquet(file, glob=False)
        returned = opened.table(file.stem)
        assert_frame_equal(returned.select(stored.columns), expect_names(stored, folder), check_dtypes=False)
        if "metric" in stored.columns:
            assert returned["metric_name"].equals(returned["metric"])
    assert list_numbers(opened.document) == list_numbers(read_result(folder))
    assert not FORMER_NAME.search(opened.to_json())
    assert read_files(folder) == before


@pytest.mark.slow
@pytest.mark.parametrize("folder", [run for run in RUNS if HEADERS[run]["steps"]], ids=name_run)
def test_every_stored_step_comes_back(folder):
    stored = pl.concat(pl.read_parquet(file, glob=False) for file in sorted(folder.glob("chunks/steps-*")))
    returned = journeysim.open_run(folder).steps.select(stored.columns)
    assert_frame_equal(returned, stored.cast(returned.schema), check_row_order=False)


@pytest.mark.slow
@pytest.mark.parametrize("folder", EARLIER, ids=name_run)
def test_every_output_gives_the_stored_answer(folder, tmp_path, monkeypatch):
    monkeypatch.setattr("journeysim.answer.decision.decide._build_decision", None)
    stored = read_result(folder).get("recommendation", {})
    # Python's outputs name arguments in place of flags.
    sentences = [each.partition("--")[0] for each in stored.get("sentences", [])]
    cells = [cell["text"] for row in stored.get("rows", []) for cell in row["cells"]]
    run = journeysim.open_run(folder)
    book = CalamineWorkbook.from_path(str(run.to_excel(tmp_path / "run.xlsx")))
    sheet = book.get_sheet_by_index(0, load_merged_cells=False)
    workbook = " ".join(str(cell) for row in sheet.to_python() for cell in row)
    pages = map(unescape, (journeysim.report.report_html(run), notebook_html(run)))
    texts = [str(run), *pages]
    origin = "This is the answer that it stored." if stored else "stored its tables but no answer"
    for text in map(squash, [*texts, workbook]):
        assert all(squash(each) in text for each in [*sentences, origin])
        assert str(KEPT) not in text or text == squash(str(run))
        assert ("Pythoncall" if run.has_own_rules else "scenario.yaml") in text
    assert all(squash(cell) in text for text in map(squash, texts) for cell in cells)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["a-year-of-it-afa59f21", "a-market-in-1-3", "variants-in-1-3"])
def test_commands_show_a_run_without_simulating_it(name, tmp_path):
    (folder,) = KEPT.glob(f"*/runs/{name}*")
    shutil.copytree(folder, tmp_path / "run")
    for arguments in (
        ["run", "run"],
        ["run", "run", "--details", "--lang", "zh"],
        ["run", "run", "--table", "all"],
        ["run", "run", "--json"],
        ["report", "run"],
        ["report", "run", "-o", "run.xlsx"],
        ["export", "run", "--format", "csv", "--table", "summary"],
    ):
        done = command(*arguments, folder=tmp_path)
        assert done.returncode == 0, done.stderr
        assert done.stdout
        assert not FORMER_NAME.search(done.stdout)
    assert not FORMER_NAME.search((tmp_path / "run/exports/summary.csv").read_text(encoding="utf-8"))


@pytest.mark.slow
def test_the_command_for_a_rerun_gives_the_same_numbers_in_a_new_folder(tmp_path):
    folder = copy_run("a-desk-in-1-3", tmp_path)
    before = read_files(folder)
    last_line = command("run", "run", folder=tmp_path).stdout.splitlines()[-1]
    _program, *arguments = shlex.split(last_line.partition(": ")[2])
    new = json.loads(command(*arguments, "--json", folder=tmp_path).stdout)
    assert new["options"][1]["metrics"]["service_level"] == pytest.approx(
        read_result(folder)["options"][1]["metrics"]["wait_within_target_fraction"]
    )
    assert read_files(folder) == before


def test_a_new_question_is_refused_with_the_command_that_answers_it():
    run = journeysim.open_run(find_run("a-desk-in-1-3"))
    assert run.ask("service level", "wait by hour") is run
    with pytest.raises(InputError, match=r"run \S+scenario.yaml --ask 'wait by segment'"):
        run.ask("wait by segment")
    with pytest.raises(InputError, match=r"run \S+scenario.yaml --table changes"):
        run.table("changes")


def test_estimates_are_read_and_not_computed_again(tmp_path):
    folder = copy_run("a-desk-in-1-3", tmp_path)
    file = folder / "tables/summary.parquet"
    pl.read_parquet(file).with_columns(low=-1.0).write_parquet(file)
    run = journeysim.open_run(folder)
    assert run.baseline.metrics["service_level"].low == -1
    assert pickle.loads(pickle.dumps(run)).summary.equals(run.summary)
    file.unlink()
    assert journeysim.open_run(folder).baseline.metrics["service_level"].low >= 0


@pytest.mark.slow
def test_npv_is_the_stored_one():
    folder = find_run("a-market-in-1-3")
    stored = read_result(folder)["options"][1]["in_worlds"]
    npv = journeysim.open_run(folder).npv.row(1, named=True)
    assert (npv["low"], npv["high"], npv["positive_in"]) == (
        stored["low"],
        stored["high"],
        stored["ahead_in"],
    )
    assert npv["npv"] == pytest.approx(sum(stored["gains"]) / 2)


def test_the_verdict_of_a_search_replaces_that_of_its_run(tmp_path):
    folder = copy_run("a-desk-in-1-3", tmp_path)
    answer = {"option": "Second cashier", "sentences": ["The search chose the second cashier."]}
    (folder / "answer.json").write_text(json.dumps({"en": answer, "zh": answer}))
    run = journeysim.open_run(folder)
    assert run.recommendation["option"] == "Second cashier"
    assert answer["sentences"][0] in str(run)


def test_a_stopped_extension_leaves_the_stored_run(tmp_path):
    folder = copy_run("a-desk-in-1-3", tmp_path)
    file = folder / "scenario.yaml"
    file.write_text(file.read_text(encoding="utf-8").replace("replications: 2", "replications: 9"), "utf-8")
    run = journeysim.open_run(folder)
    assert (run.scenario.replications, len(run.notes)) == (2, 1)


def test_a_change_that_is_now_refused_is_left_out_with_a_note(tmp_path):
    folder = copy_run("a-second-cashier", tmp_path)
    file = folder / "scenario.yaml"
    saved = yaml.safe_load(file.read_bytes())
    saved["options"]["Second cashier"]["set"]["touchpoints.cash.service_time"] = "-9 min"
    file.write_text(yaml.safe_dump(saved, sort_keys=False))
    run = journeysim.open_run(folder)
    assert "the change to touchpoints.cash.service_time is now read differently" in run.notes[-1]
    assert run.scenario.options[1].journey.staff["cashiers"].count == 2


def test_a_sign_that_meant_something_else_is_named():
    notes = journeysim.open_run(find_run("relative-changes")).notes
    assert "touchpoints.cash.service_time is now read differently" in notes[-1]


def test_rosters_come_with_a_warning_since_they_are_not_stored():
    with pytest.warns(InputWarning, match="an earlier version saved this run"):
        assert journeysim.open_run(find_run("a-desk-in-1-3")).rosters.height


def test_stored_paths_have_the_current_names(tmp_path):
    folder = copy_run("a-desk-in-1-3", tmp_path)
    result = read_result(folder)
    result["decision"]["caveats"] = [{"kind": "assumed", "key": "behaviour.leaving.per_year"}]
    result["options"][1]["break_even"] = {"effects": [{"effect": "churn"}]}
    (folder / "result.json").write_text(json.dumps(result))
    document = journeysim.open_run(folder).document
    assert document["decision"]["caveats"][0]["key"] == "behaviour.churn.annual_rate"
    assert document["options"][1]["break_even"]["effects"] == [{"effect": "churn_factor"}]


def save_as_earlier(folder, *arguments):
    """Run a command, and mark the runs that it saves as those of the previous results version."""
    done = command("run", *arguments, "--replications", "2", "--days", "6", "--jobs", "1", folder=folder)
    for file in folder.glob("runs/**/run.json"):
        file.write_text(json.dumps(json.loads(file.read_bytes()) | {"results": RESULTS - 1}))
    (run,) = folder.glob("runs/*/run.json")
    return run.parent, done.stdout


DESK = """\
journey: Desk
hours: {mon-fri: 09:00-12:00}
arrivals: 22 per hour
patience: 15 min
staff: {tellers: {count: 2, cost_per_hour: 20}}
touchpoints:
  counter: {served_by: tellers, service_time: 5 min}
"""


@pytest.mark.slow
def test_suggested_options_keep_their_stored_answer_and_come_back_in_a_rerun(tmp_path):
    (tmp_path / "desk.yaml").write_text(DESK)
    run, first = save_as_earlier(tmp_path, "desk.yaml")
    shown = command("run", str(run), folder=tmp_path).stdout
    assert "This is the answer that it stored." in shown
    assert "One more teller" in shown
    assert command("report", str(run), folder=tmp_path).returncode == 0
    again = command("run", str(run / "scenario.yaml"), "--runs-dir", "new", "--jobs", "1", folder=tmp_path)
    assert again.stdout.splitlines()[:5] == first.splitlines()[:5]


@pytest.mark.slow
def test_stored_costs_of_options_with_other_days_stay_daily(tmp_path):
    (tmp_path / "desk.yaml").write_text(DESK)
    options = "{Today: {}, Closed: {set: {hours.fri: closed}}}"
    (tmp_path / "days.yaml").write_text(f"scenario: Days\njourney: desk.yaml\noptions: {options}\n")
    run, _first = save_as_earlier(tmp_path, "days.yaml")
    table = squash(command("run", str(run), "--table", "differences", folder=tmp_path).stdout)
    assert "weekly" not in table
    assert squash("cover only each option's own open days") in table


@pytest.mark.parametrize("ask", ["reneged_fraction by hour", ["reneged_fraction by hour", "wait"]])
def test_a_former_metric_in_a_question_opens(ask, tmp_path):
    folder = copy_run("a-desk-in-1-3", tmp_path)
    file = folder / "scenario.yaml"
    file.write_text(yaml.safe_dump(yaml.safe_load(file.read_bytes()) | {"ask": ask}, sort_keys=False))
    assert len(journeysim.open_run(folder).notes) == 1
    scenario = journeysim.load_scenario(file)
    assert "abandonment_rate by hour" in str(scenario.settings["ask"])
    assert "reneged_fraction by hour is now abandonment_rate by hour" in scenario.warnings[0].problem


def test_the_result_of_a_search_is_completed_to_that_of_a_run(tmp_path):
    folder = copy_run("a-desk-in-1-3", tmp_path)
    options = [{"name": name, "replications": 2, "behind": 1.5} for name in ("Today", "Second cashier")]
    (folder / "result.json").write_text(json.dumps({"options": options, "best": "Today"}))
    document = journeysim.open_run(folder).document
    assert (document["best"], document["engine"]) == ("Today", "compiled")
    assert document["options"][0].keys() >= {"behind", "metrics"}
