"""``journeysim draw`` from end to end: files, what is refused, and what is said."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from tests.cli.conftest import MAP
from tests.support.commands import journeysim

from journeysim.answer.finished_run import run
from journeysim.scenario.scenario_loader import load_scenario


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """A map, a scenario of it, and a run of that."""
    folder = tmp_path_factory.mktemp("draw")
    (folder / "map.yaml").write_text(MAP, encoding="utf-8")
    options = "options: {Today: {}, One more: {set: {staff.tellers.count: 4}}}\n"
    scenario = "scenario: Question\njourney: map.yaml\ndays: 2\nreplications: 2\n" + options
    (folder / "scenario.yaml").write_text(scenario, encoding="utf-8")
    done = run(load_scenario(folder / "scenario.yaml"), jobs=1, out=folder, steps=False)
    done.folder.rename(folder / "run")
    return folder


def call(folder: Path, journey: str = "map.yaml", output: str = "out.svg", **more: str):
    """Call the command with options by name."""
    options = [word for name, value in more.items() for word in (f"--{name}", value)]
    return journeysim("draw", journey, "-o", output, *options, folder=folder)


def draw(folder: Path, journey: str = "map.yaml", output: str = "out.svg", **more: str) -> bytes:
    """What the command writes."""
    done = call(folder, journey, output, **more)
    assert done.returncode == 0, done.stderr
    return (folder / output).read_bytes()


def refused(folder: Path, journey: str = "map.yaml", output: str = "out.svg", **more: str) -> str:
    """What it says where it writes nothing."""
    done = call(folder, journey, output, **more)
    assert done.returncode == 2
    return done.stderr


def test_the_command_draws_and_a_wrong_map_is_told_as_ever(shared_cli):
    drawn = shared_cli("draw", "map.yaml")
    assert drawn.returncode == 0, drawn.stderr
    assert drawn.stdout == "map.svg: Small branch, 1 touchpoint\n"
    assert (shared_cli.folder / "map.svg").read_text(encoding="utf-8").lstrip().startswith("<?xml")
    shared_cli.write("wrong.yaml", MAP.replace("discipline", "disciplin"))
    wrong = shared_cli("draw", "wrong.yaml", "-o", "wrong.svg")
    assert wrong.returncode == 2
    assert wrong.stderr.startswith("wrong.yaml:12:10: queues.line.disciplin: unknown key")
    assert "Traceback" not in wrong.stderr
    assert not (shared_cli.folder / "wrong.svg").exists()


@pytest.mark.parametrize(("name", "begins"), [("a.svg", b"<?xml"), ("a.PNG", b"\x89PNG"), ("a.pdf", b"%PDF")])
def test_the_ending_says_the_format_and_the_bytes_repeat(folder, name, begins):
    first = draw(folder, output=name, journey="run")
    assert first.startswith(begins)
    assert draw(folder, output=name, journey="run") == first
    assert b"CreationDate" not in first
    assert b"<dc:date>" not in first


def test_a_map_and_its_run_may_be_named_apart(folder):
    assert draw(folder, run="run") == draw(folder, "run")
    (folder / "other.yaml").write_text(MAP.replace("counter:", "desk:").replace("counter", "desk"), "utf-8")
    assert "run: a run of other.yaml is required" in refused(folder, "other.yaml", run="run")


def test_another_ending_is_refused_before_anything_is_read(folder):
    problem = refused(folder, output="a.jpg", journey="none.yaml")
    assert "a.jpg: a name that ends in .svg, .png, .pdf is required, found .jpg" in problem


def test_an_option_is_drawn_as_it_was_run(folder):
    today = draw(folder, "run")
    more = draw(folder, "run", option="One more")
    assert today != more
    assert "it has Today, One more" in refused(folder, "run", option="Todya")
    # Without a run, an option of a scenario as it is planned.
    planned = draw(folder, journey="scenario.yaml", option="One more")
    assert planned != draw(folder, journey="scenario.yaml")


def test_the_golden_point_comes_from_a_kept_answer_or_by_name(folder):
    answer = folder / "golden.json"
    without = draw(folder, "run")
    answer.write_text(json.dumps({"answer": "None.", "golden_point": None}), encoding="utf-8")
    none = draw(folder, "run", golden=str(answer))
    answer.write_text(
        json.dumps({"answer": "It is.", "golden_point": {"touchpoints": ["counter"]}}), encoding="utf-8"
    )
    kept = draw(folder, "run", golden=str(answer))
    assert len({without, none, kept, draw(folder, "run", golden="counter")}) == 4
    assert "golden: a touchpoint of the map is required, found kounter" in refused(folder, golden="kounter")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("{", "JSON is required"),
        ("[]", "an answer of `journeysim golden --json` is required"),
        ('{"answer": "x"}', "an answer that names its golden point is required"),
        ('{"answer": "x", "golden_point": {"touchpoints": [3]}}', "a golden point with its touchpoints"),
    ],
)
def test_what_is_no_answer_is_refused(folder, text, message):
    answer = folder / "bad.json"
    answer.write_text(text, encoding="utf-8")
    assert f"{answer}: {message}" in refused(folder, golden=str(answer))
    assert "the file cannot be read" in refused(folder, golden="none.json")


def test_missing_fonts_are_told_once_with_their_package(folder, monkeypatch):
    monkeypatch.setattr("journeysim.report.sheet._FONTS", ("DejaVu Sans",))
    monkeypatch.setattr("journeysim.report.sheet._FONT_FILES", ("no such font",))
    (folder / "网点.yaml").write_text(MAP.replace("Small branch", "城区网点"), encoding="utf-8")
    notes = call(folder, "网点.yaml").stderr
    assert notes.count("fonts-noto-cjk") == 1
    assert "城区网点" in notes


def test_the_roster_of_a_week_is_a_page_for_the_wall_or_a_workbook(folder):
    page = draw(folder, "scenario.yaml", "wall.html", week="2027-02-01", option="One more").decode()
    assert "Week of 1 February 2027" in page
    assert page.count("one of the tellers") == 4
    assert "2027年2月1日起一周" in draw(folder, output="wall.html", week="2027-02-01", lang="zh").decode()
    assert draw(folder, output="wall.xlsx", week="2027-02-01").startswith(b"PK")
    assert "a name that ends in .html, .xlsx is required" in refused(folder, week="2027-02-01")
