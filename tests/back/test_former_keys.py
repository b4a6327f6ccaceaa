"""Files of earlier releases open with today's keys and defaults, and with a note about what has changed."""

from pathlib import Path

import pytest
from pydantic import BaseModel
from tests.support.small_branch import SMALL_MAP, small_scenario

import journeysim
from journeysim.journey.yaml.spelling import respell_text
from journeysim.market.parameters.presets import load_behaviour, load_preset
from journeysim.migration.keys import FORMER_KEYS, REMOVED_KEYS, to_current_path
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.teach.lesson_loader import load_lesson

KEPT = Path(__file__).parents[1] / "kept"
FORMER_MAP = SMALL_MAP.replace("service_time:", "fails: 0.1, service:")
MAP_NOTE = (
    "some keys have new names: fails is now failure_rate (on line 9), service is now service_time (on line 9)"
)


def list_notes(warnings):
    notes = [each for each in warnings if "new names" in each.problem or "no longer exist" in each.problem]
    return sorted((Path(each.file).name, each.problem) for each in notes)


def list_models(model=BaseModel):
    return [each for child in model.__subclasses__() for each in (child, *list_models(child))]


def test_the_tables_agree_with_the_formats():
    fields = {model.__name__: model.model_fields.keys() for model in list_models()}
    for section in FORMER_KEYS.keys() - {"Metrics"}:
        assert set(FORMER_KEYS[section].values()) <= fields[section]
        assert fields[section].isdisjoint(FORMER_KEYS[section])
    assert all(fields[section].isdisjoint(keys) for section, keys in REMOVED_KEYS.items())


def test_paths_are_translated_within_their_model():
    assert to_current_path("behaviour.leaving.per_year") == "behaviour.churn.annual_rate"
    assert to_current_path("touchpoints.service.service") == "touchpoints.service.service_time"
    assert to_current_path("churn", "Programme") == "churn_factor"


def test_each_file_has_one_note(tmp_path):
    files = {
        "map.yaml": FORMER_MAP,
        "ours.yaml": "behaviour: Ours\npreset: evidence\ntelling: {told_bad: 9}\n",
        "base.yaml": "scenario: B\njourney: map.yaml\nbehaviour: ours.yaml\nfirst_day: 2027-03-01\n",
        "own.yaml": "scenario: S\nextends: base.yaml\noptions:\n  Today: {}\n"
        "  More: {arrivals.scale: 1.1}\n  Most: {set: {arrivals.scale: 1.2}}\n",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    assert list_notes(journeysim.load_scenario(tmp_path / "own.yaml").warnings) == [
        ("base.yaml", "some keys have new names: first_day is now start_date (on line 4)"),
        ("map.yaml", MAP_NOTE),
        ("ours.yaml", "some keys have new names: telling is now word_of_mouth (on line 3)"),
        (
            "own.yaml",
            "some keys have new names: arrivals.scale is now arrivals.volume_factor (on lines 5, 6)",
        ),
    ]
    assert list_notes(journeysim.load_journey(tmp_path / "map.yaml").warnings) == [("map.yaml", MAP_NOTE)]
    for name, text in files.items():
        (tmp_path / name).write_text(respell_text(text))
    assert not list_notes(journeysim.load_scenario(tmp_path / "own.yaml").warnings)


def test_a_lesson_has_a_note(tmp_path):
    (path := tmp_path / "ours.yaml").write_text(
        f"lesson: Ours\nextends: {KEPT.parents[1]}/lessons/bad-month.yaml\nworlds: none\nthen: ours\n"
    )
    note = "some keys have new names: worlds is now parameter_sampling (on line 3)"
    assert list_notes(load_lesson(path).notes) == [("ours.yaml", note)]


@pytest.mark.parametrize(
    "rest",
    [
        "set: {behaviour.encounters.app_channels: app}",
        "options: {Today: {}, Old: {behaviour.encounters.app_channels: app, staff.tellers.count: 4}}",
        "grid: {behaviour.encounters.app_channels: [app, digital]}",
        "behaviour: {preset: evidence, set: {leaving.reasons.died: 0.5}}",
        "behaviour: {behaviour: Ours, preset: evidence, churn: {attraction: 7}}",
    ],
)
def test_a_key_that_no_longer_exists_is_dropped_with_a_note(rest):
    notes = dict(list_notes(parse_scenario(small_scenario(rest)).warnings))
    assert notes["<text>"].startswith("these keys no longer exist and were ignored")


def test_a_key_that_no_longer_exists_is_refused_outside_a_file():
    with pytest.raises(journeysim.InputError, match="no longer exists"):
        parse_scenario(SMALL_MAP).patched(["behaviour.encounters.app_channels=app"])


@pytest.mark.parametrize("file", ["whole-behaviour-1.2.yaml", "whole-behaviour.yaml", "behaviour.yaml"])
def test_a_behaviour_takes_what_it_lacks_from_its_preset(file):
    loaded, preset = load_behaviour(file, KEPT / "3").behaviour, load_preset("rules-of-thumb").behaviour
    assert (loaded.waiting.late, loaded.effort.time) == (preset.waiting.late, preset.effort.time)


def test_a_behaviour_keeps_the_values_that_it_holds(tmp_path):
    text = (
        "behaviour: Ours\npreset: evidence\neffort: {time: 0}\nencounters: {app_channels: app, machine: 0.3}"
    )
    (tmp_path / "ours.yaml").write_text(text)
    loaded = load_behaviour("ours.yaml", tmp_path)
    assert (loaded.behaviour.effort.time, loaded.behaviour.encounters.machine) == (0, 0.3)
    note = "these keys no longer exist and were ignored: app_channels (on line 4)"
    assert list_notes(loaded.warnings) == [("ours.yaml", note)]
