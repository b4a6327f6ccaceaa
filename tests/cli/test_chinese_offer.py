"""A map with Chinese names that is answered in English, because no language was chosen, offers Chinese."""

from __future__ import annotations

import json

import pytest
from tests.support.commands import journeysim

OFFER = "要看中文，请加上 --lang zh，或在旅程图里写一行 language: zh。\n"
MAP = """\
journey: Branch 7
hours: 09:00-10:00
arrivals: 5 per hour
touchpoints:
  柜台: {served_by: 柜员, service_time: 5 min}
"""
ENGLISH_MAP = MAP.replace("柜台", "counter").replace("柜员", "tellers")
SCENARIO = "scenario: More\njourney: map.yaml\ndays: 2\noptions: {a: {}, b: {staff.柜员.count: +1}}\n"
FEW = "--replications 2 --jobs 1"


@pytest.fixture
def call(tmp_path):
    def run(line, journey=MAP, scenario=SCENARIO):
        (tmp_path / "map.yaml").write_text(journey, encoding="utf-8")
        (tmp_path / "what-if.yaml").write_text(scenario, encoding="utf-8")
        return journeysim(*line.split(), folder=tmp_path)

    return run


@pytest.mark.parametrize("files", ["map.yaml", "what-if.yaml", "map.yaml what-if.yaml"])
def test_offer_is_one_line_and_leaves_the_answer_alone(call, files):
    done, chosen = call(f"check {files}"), call(f"check {files} --lang en")
    assert (done.stdout, done.stderr, chosen.stderr) == (chosen.stdout, OFFER, "")


def test_both_remedies_give_chinese_without_the_offer(call):
    for done in (call("check map.yaml --lang zh"), call("check map.yaml", f"{MAP}language: zh\n")):
        assert done.stdout.startswith("map.yaml：正确")
        assert done.stderr == ""


@pytest.mark.parametrize(
    "journey",
    [
        MAP.replace("5 min", "5"),
        MAP.replace("柜台: {", "柜台：{"),
        MAP.replace("}", ""),
        "旅程: 网点\n触点: {柜台: {}}\n",
    ],
)
@pytest.mark.parametrize("line", ["check map.yaml", "run what-if.yaml"])
def test_an_error_in_the_map_comes_with_the_offer(call, line, journey):
    done = call(line, journey)
    assert done.returncode == 2
    assert done.stderr.startswith(f"{OFFER}error: ")
    assert done.stderr.count(OFFER) == 1


@pytest.mark.parametrize("encoding", ["gbk", "utf-16", "utf-8-sig"])
def test_offer_is_made_for_the_encodings_of_windows(tmp_path, encoding):
    (tmp_path / "map.yaml").write_text(MAP, encoding=encoding, newline="\r\n")
    assert journeysim("check", "map.yaml", folder=tmp_path).stderr.startswith(OFFER)


@pytest.mark.parametrize(
    ("journey", "scenario"),
    [
        (f"{MAP}language: en\n", SCENARIO),
        (MAP, f"{SCENARIO}set: {{language: en}}\n"),
        (MAP.replace("柜台", "まどぐち"), SCENARIO),
        (f"{ENGLISH_MAP}# 注释\n", SCENARIO),
        (f"{ENGLISH_MAP}labels:\n  zh:\n    names: {{counter: 柜台\n", SCENARIO),
        (f"{ENGLISH_MAP}segments: {{regular: {{share: 90%}}, 贵宾: {{share: 10%}}}}\n", SCENARIO),
    ],
)
def test_no_offer_if_a_file_chooses_or_the_names_are_not_chinese(call, journey, scenario):
    assert OFFER not in call("check what-if.yaml", journey, scenario).stderr


def test_no_offer_with_json_a_setting_or_a_chinese_system(call, monkeypatch):
    done = call("check map.yaml --json")
    assert (json.loads(done.stdout)["ok"], done.stderr) == (True, "")
    assert OFFER not in call("run missing.yaml").stderr
    assert OFFER not in call("run map.yaml --set language=en --set wrong=1").stderr
    monkeypatch.setenv("LC_ALL", "zh_CN.UTF-8")
    assert call("check map.yaml").stderr == ""


def test_no_offer_from_commands_that_do_not_read_the_map(call):
    assert OFFER not in call("new map").stderr + call("schema map").stderr


@pytest.mark.slow
@pytest.mark.parametrize(
    "line",
    [
        *(f"{command} what-if.yaml" for command in ("optimise", "roster", "sensitivity", "assumptions")),
        *(f"{command} map.yaml -o out.html" for command in ("explore", "animate", "teach")),
        "best what-if.yaml --metric wait_mean_min",
        "draw map.yaml",
        "arrivals map.yaml counts.csv",
        "backtest map.yaml log.csv",
        "fit-churn customers.csv --map map.yaml",
    ],
)
def test_every_command_that_reads_a_map_offers_once(call, line):
    """The map has an error, so that nothing is simulated."""
    done = call(line, MAP.replace("5 min", "5"))
    assert (done.returncode, done.stderr.count(OFFER)) == (2, 1)


@pytest.mark.slow
def test_a_saved_run_offers_once_however_it_is_named(call, tmp_path):
    assert call(f"run what-if.yaml {FEW}").stderr.count(OFFER) == 1
    (run,) = (tmp_path / "runs").glob("more-*")
    export = "export --format csv --table metrics"
    for line in (f"run {run}", "run runs", f"{export} {run}", export, "report -o book.xlsx"):
        done = call(line)
        assert (done.returncode, done.stderr.count(OFFER)) == (0, 1), line
    assert OFFER not in call(f"{export} --lang en").stderr
