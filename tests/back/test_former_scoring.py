"""The scoring of 1.2.0 stays with its runs and behaviour files, and a few parameters restore it exactly."""

import shutil
from pathlib import Path

import pytest
import yaml
from polars.testing import assert_series_equal

import journeysim
from journeysim.journey.yaml.document import Document
from journeysim.market.parameters.former_presets import FORMER_SCORING
from journeysim.market.parameters.presets import (
    find_parameter_sources,
    is_modified_preset,
    list_parameters,
    load_behaviour,
    load_preset,
)
from journeysim.running.storage.older_runs import restore_former_meanings

KEPT = Path("tests/kept/3").resolve()
RUNS = {
    "online-loan-steps.yaml": "online-loans-step-by-step-e0278921",
    "online-loan-market.yaml": "a-quarter-of-online-loans-10c8beab",
}
pytestmark = pytest.mark.filterwarnings("ignore::journeysim.InputWarning")


def get_scoring(behaviour):
    return {each.path: each.value for each in list_parameters(behaviour) if each.path in FORMER_SCORING}


def read_upgrade_lines(page="docs/reference/results.md"):
    """Return the changes that a page gives for the former scoring."""
    blocks = Path(page).read_text(encoding="utf-8").split("```")
    (block,) = [each for each in blocks if each.startswith("yaml") and "effort.time" in each]
    return yaml.safe_load(block.removeprefix("yaml"))["set"]


def test_changelog_gives_the_same_lines_as_the_upgrade_notes():
    assert read_upgrade_lines("CHANGELOG.md") == read_upgrade_lines()


@pytest.mark.slow
@pytest.mark.parametrize("scenario", RUNS)
def test_the_lines_in_the_upgrade_notes_give_the_metrics_of_1_2_0(scenario):
    kept = journeysim.open_run(KEPT / "runs" / RUNS[scenario]).metrics
    again = journeysim.run(KEPT / scenario, set=read_upgrade_lines(), jobs=1, progress=None).metrics
    both = kept.join(again, on=["option", "replication", "scope", "name", "metric", "month"])
    assert both.height == kept.height
    assert_series_equal(both["value_right"], both["value"], check_names=False, rel_tol=1e-9, abs_tol=1e-9)


@pytest.mark.parametrize("file", ["whole-behaviour-1.2.yaml", "whole-behaviour.yaml", "behaviour.yaml"])
def test_behaviour_file_of_an_earlier_release_keeps_the_former_scoring(file):
    loaded = load_behaviour(file, KEPT)
    assert get_scoring(loaded.behaviour) == FORMER_SCORING
    assert "earlier release" in find_parameter_sources(loaded)["effort.time"]


def test_unedited_copy_of_an_earlier_preset_is_no_modified_preset(tmp_path):
    text = (KEPT / "whole-behaviour-1.2.yaml").read_text(encoding="utf-8")
    (tmp_path / "copy.yaml").write_text(text.replace("Our copy of 1.2", "Rules of thumb"), encoding="utf-8")
    loaded = load_behaviour("copy.yaml", tmp_path)
    assert not loaded.warnings
    assert not is_modified_preset(loaded)


@pytest.mark.parametrize(
    "text",
    [
        "behaviour: Ours\npreset: rules-of-thumb\nchurn: {annual_rate: 0.1}\n",
        "# Written by journeysim 1.3.0, RESULTS 34\n" + (KEPT / "behaviour.yaml").read_text(encoding="utf-8"),
    ],
)
def test_new_file_takes_the_scoring_of_its_preset(text, tmp_path):
    (tmp_path / "ours.yaml").write_text(text, encoding="utf-8")
    scoring = get_scoring(load_behaviour("ours.yaml", tmp_path).behaviour)
    assert scoring == get_scoring(load_preset("rules-of-thumb").behaviour) != FORMER_SCORING


@pytest.mark.parametrize("run", sorted(KEPT.parent.glob("*/runs/*")), ids=lambda path: path.name)
def test_saved_run_keeps_the_former_scoring(run):
    assert get_scoring(journeysim.open_run(run).scenario.baseline_option.behaviour) == FORMER_SCORING


def test_saved_scenario_without_a_behaviour_gets_the_former_scoring():
    restored = restore_former_meanings(Document({"scenario": "Bare"}, "saved"), 33).data
    assert get_scoring(load_behaviour(restored["behaviour"]).behaviour) == FORMER_SCORING


@pytest.mark.slow
def test_rerun_of_a_new_run_keeps_the_former_scoring_of_its_behaviour_file(tmp_path):
    shutil.copy(KEPT / "behaviour.yaml", tmp_path)
    (tmp_path / "ours.yaml").write_text(
        f"scenario: Ours\njourney: {KEPT}/desk.yaml\nbehaviour: behaviour.yaml\n"
    )
    run = journeysim.run(tmp_path / "ours.yaml", days=1, replications=2, jobs=1, progress=None, out=tmp_path)
    again = journeysim.load_scenario(run.folder / "scenario.yaml")
    assert get_scoring(again.baseline_option.behaviour) == FORMER_SCORING
