"""Tests of the options suggested when a map is run without a scenario."""

import json
import re

import pytest
from tests.cli.conftest import MAP


@pytest.fixture
def busy_map(cli):
    """Write a map with a long queue from 10:00 to 11:00."""
    text = MAP.replace("close: 11:00", "close: 14:00").replace("10:00: 38", "10:00: 70, 11:00: 20")
    (cli.folder / "map.yaml").write_text(text, encoding="utf-8")
    return "map.yaml"


@pytest.mark.slow
def test_bare_map_gets_two_suggested_options(cli, busy_map):
    shown = cli("run", busy_map, "--replications", "4", "--report", "--lang", "en").stdout
    assert "Small branch\nThe worst hour is from 10:00 to 11:00: " in shown
    verdict = " ".join(shown.split("\n\n")[1].split())
    assert re.search(r'"One more teller from (09:00 to 11|09:30 to 11|10:00 to 12):\d0"', verdict)
    assert '"One more teller all day"' in verdict
    assert "scenario" not in shown
    (folder,) = (cli.folder / "runs").iterdir()
    page = (folder / "report.html").read_text(encoding="utf-8")
    assert "The worst hour is from" in page
    assert "One more teller all day" in page
    # The saved run has one option, but its report also shows the suggested options.
    assert [option["name"] for option in json.loads((folder / "result.json").read_text())["options"]] == [
        "Today"
    ]
    assert cli("report", str(folder)).returncode == 0
    assert "One more teller all day" in (folder / "report.html").read_text(encoding="utf-8")
    assert "One more teller all day" in " ".join(cli("run", str(folder), "--lang", "en").stdout.split())


@pytest.mark.slow
def test_commands_accept_the_label_of_a_suggested_option(cli, busy_map):
    cli("run", busy_map, "--replications", "2", "--lang", "en")
    (folder,), label = map(str, (cli.folder / "runs").iterdir()), "One more teller all day"
    for command, *flags, file, expected in (
        ("draw", "--slide", "--compare", "slide.svg", label),
        ("animate", "--option", "day.html", label),
        ("export", "--table", "summary", "--option", "summary.csv", "One more of the tellers all day"),
    ):
        done = cli(command, folder, *flags, label, "-o", file)
        assert done.returncode == 0, done.stderr
        assert expected in (cli.folder / file).read_text(encoding="utf-8")


def test_json_output_has_no_suggested_options(cli, busy_map):
    document = json.loads(cli("run", busy_map, "--replications", "2", "--json").stdout)
    assert [option["name"] for option in document["options"]] == ["Today"]
    assert not [*(cli.folder / "runs").glob("*/ideas")]


def test_no_suggestions_when_waits_are_short(cli):
    text = MAP.replace("count: 3", "count: 9")
    (cli.folder / "map.yaml").write_text(text, encoding="utf-8")
    shown = cli("run", "map.yaml", "--replications", "2").stdout
    assert "One more" not in shown
    assert "scenario" not in shown.partition("Based on")[0]


@pytest.mark.slow
def test_no_suggestions_for_a_long_run(cli, busy_map):
    assert "One more" not in cli("run", busy_map, "--replications", "92").stdout


@pytest.mark.slow
@pytest.mark.parametrize("options", ["options: {Today: {}}\n", ""])
def test_single_option_scenario_keeps_its_description_without_suggestions(cli, busy_map, options):
    text = (
        f"scenario: Our branch\ndescription: For the annual review\njourney: {busy_map}\ndays: 2\n{options}"
    )
    (cli.folder / "today.yaml").write_text(text, encoding="utf-8")
    shown = cli("run", "today.yaml", "--replications", "2", "--lang", "en").stdout
    (folder,) = (cli.folder / "runs").iterdir()
    continued = cli("run", str(folder), "--replications", "3", "--lang", "en").stdout
    for answer in (shown, continued):
        assert "Our branch\nFor the annual review\n" in answer
        assert "One more teller all day" not in answer
    assert not (folder / "ideas").exists()
