"""A change saved by 1.0.0 opens as what that version simulated, or is named in one warning."""

from __future__ import annotations

import shutil

import pytest
from tests.conftest import ROOT

import journeysim
from journeysim.journey.yaml.reader import parse_document
from journeysim.running.storage.older_changes import AS_TYPED_SINCE, load_saved_scenario
from journeysim.running.storage.older_runs import drop_removed_parameters
from journeysim.scenario.grid import list_grid_points
from journeysim.utils.files import to_yaml

MAP = """
journey:
  journey: Branch
  arrivals: {per_day: 80}
  patience: 20 min
  margin_per_year: 300
  segments: {young: {share: 0.6}, old: {share: 0.4}}
  staff: {tellers: {count: 3}, advisers: {count: 2}}
  touchpoints:
    counter: {service_time: 5 min, served_by: [tellers, advisers], next: advice}
    advice: {service_time: 9 min, served_by: advisers, next: [{to: sign, after: 4-8 days}]}
    sign: {service_time: 1 min}
"""
SERVICE, DELAY = "touchpoints.counter.service_time", "touchpoints.advice.next.sign.after"
SERVES, COUNT, MARGIN = "staff.advisers.serves", "staff.tellers.count", "segments.old.margin_per_year"
LONGER = {"hours": {"mon-fri": "09:00-19:00"}}


def save(own, name="X", **keys):
    return parse_document(to_yaml({"scenario": "S", "options": {name: {"set": own}}, **keys}) + MAP, "saved")


def reopen(own, name="X", **keys):
    return load_saved_scenario(save(own, name, **keys), AS_TYPED_SINCE - 1)


@pytest.mark.parametrize(
    ("path", "saved", "simulated"),
    [
        (SERVICE, "+1 min", "1 min"),
        (SERVICE, "+=1 min", "+1 min"),
        (f"{SERVICE}.mean", "+=-1 min", "-1 min"),
        (SERVICE, {"mean": "+4 min", "sd": "1 min"}, {"mean": "4 min", "sd": "1 min"}),
        (
            "touchpoints.advice.next",
            [{"to": "sign", "after": "+2 days"}],
            [{"to": "sign", "after": "2 days"}],
        ),
        ("segments.old.acceptable_wait", "+=+5 min", "5 min"),
        ("touchpoints.counter.patience", "+=+5 min", "5 min"),
        (SERVES, ["advice"], ["advice", "counter"]),
    ],
)
def test_a_plain_rewrite_restores_what_was_simulated(path, saved, simulated):
    opened = reopen({path: saved})
    assert opened.loaded.settings["options"]["X"]["set"] == {path: simulated}
    assert not opened.reread_paths


@pytest.mark.parametrize(
    ("own", "said"),
    [
        ({SERVICE: "+2 min"}, "+2 min as 2 min"),
        ({"touchpoints.counter.patience": "+=+5 min"}, "+5 min as 5 min"),
        ({SERVES: ["advice"]}, "[advice] as [advice, counter]"),
        ({SERVICE: "+=+2 min"}, ""),
        ({"touchpoints.counter.wrap_up": "+2 min"}, ""),
        ({"touchpoints.advice.next": [{"to": "sign", "after": "+2 days"}]}, ""),
        ({"touchpoints.advice.next": {"to": "sign", "after": "+2 days"}}, ""),
    ],
)
def test_a_note_gives_the_simulated_value_only_if_the_change_now_means_another(own, said):
    notes = [note.partition("this run simulated ")[2] for note in reopen(own).notes]
    assert notes == ([said] if said else [])


@pytest.mark.parametrize("name", ["+70", "+90 days"])
def test_a_name_with_a_sign_is_neither_rewritten_nor_named(name):
    own = {"touchpoints.counter.next": [{"to": "advice", "when": {"segment": name}}, {"to": "leave"}]}
    text = to_yaml({"scenario": "S", "options": {"X": {"set": own}}}) + MAP.replace("old:", f"'{name}':")
    opened = load_saved_scenario(parse_document(text, "saved"), AS_TYPED_SINCE - 1)
    assert opened.loaded.settings["options"]["X"]["set"] == own
    assert opened.reread_paths == opened.notes == ()


@pytest.mark.slow
def test_an_older_grid_is_shown_under_the_value_that_it_simulated():
    run = journeysim.open_run(ROOT / "tests/kept/3/runs/relative-changes-32235af4")
    (name,) = (option.name for option in run.scenario.options if option.name.endswith("=+1 min"))
    assert run.scenario.spoken("en").wording.get_label(name) == name.replace("+", "")
    assert any(note.endswith("simulated +1 min as 1 min") for note in run.notes)


def test_a_current_run_is_not_rewritten():
    saved = save({SERVICE: "+1 min"})
    assert load_saved_scenario(saved, AS_TYPED_SINCE).written is saved


@pytest.mark.parametrize(
    ("shared", "own", "named"),
    [
        ({}, {DELAY: "-50%"}, [DELAY]),
        ({}, {DELAY: "+100%"}, []),
        ({"margin_per_year": 200}, {MARGIN: "-10%"}, [MARGIN]),
        ({"margin_per_year": 200}, {MARGIN: 250}, []),
        ({}, {"segments.old.patience.mean": "5 min"}, ["segments.old.patience.mean"]),
        ({"patience.mean": "9 min"}, {"segments.old.patience": "+10%"}, []),
        ({"arrivals.per_day": 90}, LONGER, ["arrivals.per_day"]),
        (LONGER, {"arrivals.per_day": "+10"}, ["arrivals.per_day"]),
        ({}, {"arrivals.per_day": 90, **LONGER}, []),
    ],
)
def test_only_a_change_that_has_another_effect_is_named(shared, own, named):
    assert [*reopen(own, set=shared).reread_paths] == named


@pytest.mark.parametrize(
    ("own", "named"),
    [
        ({"segments.old.patience.mean": "5 min"}, []),
        ({"patience.mean": "10 min", "segments.old.patience": "+50%"}, ["segments.old.patience"]),
    ],
)
def test_segments_with_shares_in_per_cent_had_a_patience_each(own, named):
    journey = MAP.replace("0.6", "60%").replace("0.4", "40%").replace("20 min", "{mean: 20 min, cv: 0.5}")
    saved = parse_document(to_yaml({"scenario": "S", "options": {"X": {"set": own}}}) + journey, "saved")
    assert [*load_saved_scenario(saved, AS_TYPED_SINCE - 1).reread_paths] == named


@pytest.mark.parametrize(("shared", "is_named"), [(5, True), ("+1", False)])
def test_a_shared_change_to_one_branch_used_to_come_last(shared, is_named):
    market = {"months": 1, "branches": {"North": {"customers": 3000}}}
    opened = reopen({COUNT: "+1"}, set={f"branches.North.{COUNT}": shared}, market=market)
    assert bool(opened.reread_paths) == is_named


@pytest.mark.parametrize(
    ("name", "path", "saved"),
    [("counter.service_time=+1 min", SERVICE, "+1 min"), ("advisers.serves=[advice]", SERVES, ["advice"])],
)
def test_a_rewritten_option_stays_in_its_grid(name, path, saved):
    assert [*list_grid_points(reopen({path: saved}, name).written.data)] == [name]


@pytest.mark.slow
def test_a_run_with_a_refused_change_opens_with_its_numbers_and_one_warning(tmp_path):
    kept = ROOT / "tests/kept/3/runs/relative-changes-32235af4"
    file = shutil.copytree(kept, tmp_path / "run") / "scenario.yaml"
    # Of a capacity under `set` and a +1 from the command line, only the latter was saved.
    file.write_text(file.read_text().replace("\nset:\n", '\nset:\n  queues.cash.capacity: "+1"\n'))
    intact, run = journeysim.open_run(kept), journeysim.open_run(file.parent)
    (warning,) = (note for note in run.notes if note not in intact.notes)
    assert "queues.cash.capacity is now read differently" in warning
    assert run.summary.equals(intact.summary)
    assert run.scenario.settings == intact.scenario.settings


def test_an_obsolete_parameter_is_dropped_from_the_earlier_shared_changes():
    saved = save({}, set_before=[{"behaviour.waiting.gone": 1, COUNT: 5}], behaviour={})
    scenario, paths = drop_removed_parameters(saved)
    assert (scenario.data["set_before"], paths) == ([{COUNT: 5}], ("behaviour.waiting.gone",))
