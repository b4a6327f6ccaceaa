"""Tests of ``journeysim assumptions``, and of behaviour files in ``check`` and ``run``."""

from __future__ import annotations

import json
import re

import pytest

from journeysim.market.parameters.presets import list_parameters, load_preset

HEAD = "scenario: S\njourney: map.yaml\ndays: 1\nreplications: 2\n"


@pytest.fixture
def printed(cli):
    """Return a function that runs ``assumptions`` and returns its standard output."""

    def call(*arguments):
        done = cli("assumptions", *arguments)
        assert (done.returncode, done.stderr) == (0, "")
        return done.stdout

    return call


def test_accepts_presets_scenarios_maps_and_behaviour_files(cli, printed):
    default = printed()
    assert default.startswith("Rules of thumb: ")
    assert "word_of_mouth.told_bad" in default
    assert printed("rules-of-thumb") == printed("map.yaml") == printed("scenario.yaml") == default
    assert printed("evidence").startswith("Evidence: ")
    cli.write("own.yaml", load_preset("evidence").text.replace("behaviour: Evidence", "behaviour: Ours"))
    assert printed("own.yaml").startswith("Ours: ")


def test_file_takes_precedence_over_preset_of_same_name(cli, printed):
    cli.write("evidence", load_preset("evidence").text.replace("behaviour: Evidence", "behaviour: Ours"))
    assert printed("evidence").startswith("Ours: ")


def test_json_lists_parameters_and_option_changes(cli):
    cli.write(
        "s.yaml",
        HEAD + "behaviour: {set: {word_of_mouth.told_bad: 12}}\n"
        "options: {Today: {}, '[red]快': {set: {behaviour.complaints.recovery: fast}}}\n",
    )
    done = cli("assumptions", "s.yaml", "--json")
    assert (done.returncode, done.stderr) == (0, "")
    document = json.loads(done.stdout)
    assert document["behaviour"] == "Rules of thumb"
    by_path = {constant["path"]: constant for constant in document["constants"]}
    assert by_path["word_of_mouth.told_bad"]["value"] == 12
    assert by_path["word_of_mouth.told_bad"]["source"].startswith("set by the scenario")
    assert document["options"] == [
        {
            "name": "[red]快",
            "changes": [{"path": "complaints.recovery", "value": "fast", "before": "unresolved"}],
        }
    ]


def test_lists_sampled_parameters_and_scenario_overrides(cli, printed):
    market = HEAD.replace("days: 1\n", "") + "market: {customers: 500, months: 1}\n"
    cli.write("s.yaml", market + "set: {behaviour.churn.annual_rate: 0.05, assumed: [arrivals]}\n")
    numbers = {number["path"]: number for number in json.loads(printed("s.yaml", "--json"))["worlds"]}
    entered = [path for path, number in numbers.items() if number["entered"]]
    assert entered == ["churn.annual_rate", "map.margin_per_year", "map.service"]
    assert (
        numbers["money.acquisition_cost_ratio"]["low"],
        numbers["money.acquisition_cost_ratio"]["high"],
    ) == (2, 20)
    assert numbers["money.acquisition_cost_ratio"]["source"].startswith(
        "TARP, according to secondary sources: 2 to 20"
    )
    text = printed("s.yaml")
    assert re.search(r"^churn\.annual_rate +your own value +CMA 2014", text, re.MULTILINE)
    assert re.search(r"^money\.acquisition_cost_ratio +2 to 20 +TARP", text, re.MULTILINE)


@pytest.mark.parametrize(
    ("argument", "message"),
    [
        ("evidenc", "evidenc: there is no such file\nhint: did you mean evidence?"),
        ("nowhere.yaml", "nowhere.yaml: there is no such file"),
        (".", ".: a file is required, found a folder"),
        ("", "a file is required"),
        ("x" * 5000, "the file cannot be read"),
        ("a\0b", "the file cannot be read"),
    ],
)
def test_missing_or_unreadable_file_is_rejected(cli, argument, message):
    done = cli("assumptions", argument)
    assert (done.returncode, done.stdout) == (2, "")
    assert message in done.stderr


def test_check_validates_behaviour_files(cli):
    text = load_preset("evidence").text
    wrong = text.replace("told_bad: 9.0", "told_bad: -9").replace("grumble: 0.87", "grumble: 0.8")
    cli.write("own.yaml", text)
    cli.write("bad.yaml", wrong)
    cli.write("bare.yaml", re.sub(r"(told_bad: 9\.0) +#.*", r"\1", text))
    good = cli("check", "own.yaml", "map.yaml", "scenario.yaml", "bare.yaml").stdout
    count = len(list_parameters(load_preset("evidence").behaviour))
    assert f"own.yaml: ok, Evidence: {count} assumptions\n" in good
    assert f"bare.yaml: ok, Evidence: {count} assumptions, 1 without a source\n" in good
    bad = cli("check", "bad.yaml", "own.yaml")
    assert bad.returncode == 2
    assert "word_of_mouth.told_bad: a number of 0 or more is required, found -9" in bad.stderr
    assert "complaints: grumble, complain, media must sum to 1, found 0.93" in bad.stderr
    assert "own.yaml: ok" in bad.stdout


def test_run_rejects_a_behaviour_file(cli):
    cli.write("own.yaml", load_preset("evidence").text)
    done = cli("run", "own.yaml")
    assert done.returncode == 2
    assert done.stderr.startswith(
        "error: own.yaml:11:1: a scenario or a journey map is required, found a behaviour"
    )


@pytest.mark.slow
def test_saved_run_stores_the_complete_behaviour(cli, printed):
    cli.write("s.yaml", HEAD + "behaviour: evidence\n")
    done = cli("run", "s.yaml", "--set", "behaviour.word_of_mouth.told_bad=12", "--jobs", "1")
    assert done.returncode == 0, done.stderr
    (folder,) = (cli.folder / "runs").iterdir()
    kept = json.loads(printed(str(folder / "scenario.yaml"), "--json"))
    by_path = {constant["path"]: constant for constant in kept["constants"]}
    assert by_path["word_of_mouth.told_bad"]["value"] == 12
    assert by_path["churn.contagion"]["source"].endswith("(Nitzan & Libai 2011)")
    wrong = cli("run", "s.yaml", "--set", "behaviour.word_of_mouth.told_bat=12")
    assert wrong.returncode == 2
    assert (
        "behaviour.word_of_mouth.told_bat: unknown path, found told_bat\nhint: did you mean" in wrong.stderr
    )


@pytest.mark.slow
def test_output_is_chinese_for_a_chinese_map(printed):
    chinese = printed("yanglaojin")
    assert chinese.startswith("经验法则：")
    assert "弃号" in chinese  # this map uses tickets; the preset has no branch
    preset_text = printed("rules-of-thumb", "--lang", "zh")
    assert "".join(preset_text.replace("中途离开", "弃号").split()) == "".join(chinese.split())
    # Only parameter names, values, commands and capitalised source names remain in English.
    text = re.sub(r"(?a:`.*?`|--set \S+|[\w.]+\.\w+)", "", chinese)
    values = {"none", "unresolved", "slow", "fast", "linear", "digital", "min", "map", "set", "unknown"}
    assert set(re.findall(r"(?a:\b[a-z]{3,}\b)", text)) <= values
