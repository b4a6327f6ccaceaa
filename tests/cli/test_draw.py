"""End-to-end tests of ``journeysim draw``: output files, errors and messages."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from tests.cli.conftest import MAP
from tests.support.commands import journeysim

from journeysim.answer.finished_run import run
from journeysim.scenario.loading.scenario_loader import load_scenario


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """Create a folder with a map, a scenario and a saved run."""
    folder = tmp_path_factory.mktemp("draw")
    (folder / "map.yaml").write_text(MAP, encoding="utf-8")
    options = "options: {Today: {}, One more: {set: {staff.tellers.count: 4}}}\n"
    scenario = "scenario: Question\njourney: map.yaml\ndays: 2\nreplications: 2\n" + options
    (folder / "scenario.yaml").write_text(scenario, encoding="utf-8")
    done = run(load_scenario(folder / "scenario.yaml"), jobs=1, out=folder, steps=False)
    done.folder.rename(folder / "run")
    return folder


def call(folder: Path, journey: str = "map.yaml", output: str = "out.svg", **more: str):
    """Run ``draw``, passing keyword arguments as flags."""
    options = [word for name, value in more.items() for word in (f"--{name}", value)]
    return journeysim("draw", journey, "-o", output, *options, folder=folder)


def draw(folder: Path, journey: str = "map.yaml", output: str = "out.svg", **more: str) -> bytes:
    """Run ``draw`` and return the contents of the output file."""
    done = call(folder, journey, output, **more)
    assert done.returncode == 0, done.stderr
    return (folder / output).read_bytes()


def refused(folder: Path, journey: str = "map.yaml", output: str = "out.svg", **more: str) -> str:
    """Run ``draw``, check that it exits with code 2, and return its error output."""
    done = call(folder, journey, output, **more)
    assert done.returncode == 2
    return done.stderr


@pytest.mark.slow
def test_draws_a_valid_map_and_rejects_an_invalid_one(shared_cli):
    drawn = shared_cli("draw", "map.yaml")
    assert drawn.returncode == 0, drawn.stderr
    assert drawn.stdout == "map.svg: Small branch, 1 touchpoint\n"
    assert (shared_cli.folder / "map.svg").read_text(encoding="utf-8").lstrip().startswith("<?xml")
    shared_cli.write("wrong.yaml", MAP.replace("discipline", "disciplin"))
    wrong = shared_cli("draw", "wrong.yaml", "-o", "wrong.svg")
    assert wrong.returncode == 2
    assert wrong.stderr.startswith("error: wrong.yaml:12:10: queues.line.disciplin: unknown key")
    assert "Traceback" not in wrong.stderr
    assert not (shared_cli.folder / "wrong.svg").exists()


@pytest.mark.slow
@pytest.mark.parametrize(("name", "begins"), [("a.svg", b"<?xml"), ("a.PNG", b"\x89PNG"), ("a.pdf", b"%PDF")])
def test_extension_selects_the_format_and_output_is_reproducible(folder, name, begins):
    first = draw(folder, output=name, journey="run")
    assert first.startswith(begins)
    assert draw(folder, output=name, journey="run") == first
    assert b"CreationDate" not in first
    assert b"<dc:date>" not in first


def test_unsupported_extension_is_rejected_before_reading_input(folder):
    problem = refused(folder, output="a.jpg", journey="none.yaml")
    assert "a.jpg: the file name must end in one of .svg, .png, .pdf, found .jpg" in problem


@pytest.mark.slow
def test_option_flag_selects_the_option_to_draw(folder):
    today = draw(folder, "run")
    more = draw(folder, "run", option="One more")
    assert today != more
    assert "the options are Today, One more" in refused(folder, "run", option="Todya")
    # Without a run, the scenario's option is drawn with no simulation results.
    planned = draw(folder, journey="scenario.yaml", option="One more")
    assert planned != draw(folder, journey="scenario.yaml")


@pytest.mark.slow
def test_golden_point_is_read_from_json_or_given_by_name(folder):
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
        ("{", "the file must contain JSON"),
        ("[]", "the file must contain the output of `journeysim optimise --json`"),
        ('{"answer": "x"}', "the file does not name a golden point"),
        (
            '{"answer": "x", "golden_point": {"touchpoints": [3]}}',
            "the golden point must list its touchpoints",
        ),
    ],
)
def test_invalid_golden_file_is_rejected(folder, text, message):
    answer = folder / "bad.json"
    answer.write_text(text, encoding="utf-8")
    assert f"{answer}: {message}" in refused(folder, golden=str(answer))
    assert "the file cannot be read" in refused(folder, golden="none.json")


def test_missing_font_warning_appears_once_and_names_the_package(folder, monkeypatch):
    monkeypatch.setattr("journeysim.report.fonts._FONTS", ("DejaVu Sans",))
    monkeypatch.setattr("journeysim.report.fonts._FONT_FILES", ("no such font",))
    (folder / "网点.yaml").write_text(MAP.replace("Small branch", "城区网点"), encoding="utf-8")
    notes = call(folder, "网点.yaml").stderr
    assert notes.count("fonts-noto-cjk") == 1
    assert "城区网点" in notes


def test_weekly_roster_is_written_as_html_or_xlsx(folder):
    page = draw(folder, "scenario.yaml", "wall.html", week="2027-02-01", option="One more").decode()
    assert "Week of 1 February 2027" in page
    assert page.count("one of the tellers") == 4
    assert "2027年2月1日起一周" in draw(folder, output="wall.html", week="2027-02-01", lang="zh").decode()
    assert draw(folder, output="wall.xlsx", week="2027-02-01").startswith(b"PK")
    assert "the file name must end in .html or .xlsx" in refused(folder, week="2027-02-01")


@pytest.mark.slow
def test_persona_is_drawn_from_a_run_without_steps_or_from_its_scenario(folder):
    segment = next(iter(load_scenario(folder / "scenario.yaml").baseline_option.journey.segments))
    flags = {"persona": segment, "compare": "One more"}
    assert draw(folder, "run", "a.svg", **flags) == draw(folder, "scenario.yaml", "b.svg", **flags)


@pytest.mark.slow
def test_compare_changes_the_diagram(folder):
    assert draw(folder, "run", compare="One more") != draw(folder, "run", option="One more")


def test_persona_is_refused_with_a_wrong_name_or_a_roster(folder):
    assert "a customer segment of the map is required" in refused(folder, "run", persona="nobody")
    assert "--week cannot be combined with --persona" in refused(folder, persona="all", week="2027-01-04")
