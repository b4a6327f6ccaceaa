"""Loading a behaviour from presets, files and overrides, and rejecting invalid input."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import jsonschema
import pytest
from tests.support.small_branch import SMALL_MAP

from journeysim.answer.finished_run import run
from journeysim.errors import InputError
from journeysim.journey.yaml.document import get_nested
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.parameters.presets import (
    PRESETS,
    default_behaviour,
    list_parameters,
    load_behaviour,
    load_preset,
)
from journeysim.scenario.loading.scenario_loader import load_scenario, parse_scenario
from journeysim.scenario.resolved import compute_run_id
from journeysim.scenario.scenario import build_scenario_schema
from journeysim.utils.files import to_yaml

MAP = SMALL_MAP.replace("per_hour: 40", "per_hour: 30")
HEAD = "scenario: S\njourney: map.yaml\n"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "map.yaml").write_text(MAP)
    (tmp_path / "own.yaml").write_text(load_preset("evidence").text.replace("told_bad: 9.0", "told_bad: 7"))
    return tmp_path


def behaviour_problems(value: Any, folder: Path | None = None) -> list[str]:
    with pytest.raises(InputError) as caught:
        load_behaviour(value, folder)
    return [str(problem) for problem in caught.value.problems]


def scenario_problems(text: str, folder: Path) -> list[str]:
    with pytest.raises(InputError) as caught:
        parse_scenario(HEAD + text, "s.yaml", folder)
    return [str(problem) for problem in caught.value.problems]


def told_bad(text: str, folder: Path) -> list[float]:
    scenario = parse_scenario(HEAD + text, "s.yaml", folder)
    return [option.behaviour.word_of_mouth.told_bad for option in scenario.options]


def test_default_preset_is_rules_of_thumb() -> None:
    default = default_behaviour()
    assert default.behaviour == "Rules of thumb"
    assert load_behaviour().behaviour == load_behaviour("rules-of-thumb").behaviour == default
    assert default_behaviour() is default
    assert default.word_of_mouth.told_bad == 9
    assert default.waiting.acceptable.median == 15.0


@pytest.mark.parametrize("name", PRESETS)
def test_preset_data_round_trips(name: str) -> None:
    loaded = load_preset(name)
    assert load_behaviour(loaded.data).behaviour == loaded.behaviour
    assert loaded.data == loaded.base.data


def test_presets_have_the_same_keys_in_the_same_order() -> None:
    def keys(data: Any) -> Any:
        return {name: keys(inner) for name, inner in data.items()} if isinstance(data, dict) else None

    first, second = (keys(load_preset(name).data) for name in PRESETS)
    for switched_off in ("word_of_mouth.intensity", "churn.contagion_strong"):
        del second["parameter_sampling"]["word_of_mouth"][
            switched_off
        ]  # the default preset has no range for these
    assert to_yaml_order(first) == to_yaml_order(second)


def to_yaml_order(keys: Any) -> list[Any]:
    return [(name, to_yaml_order(inner)) for name, inner in keys.items()] if keys else []


def test_evidence_preset_uses_published_values() -> None:
    training, evidence = (load_preset(name).behaviour for name in PRESETS)
    assert (training.waiting.overestimation, evidence.waiting.overestimation) == (1.2, 1.36)
    # Mortality is about 1% a year. With 6 good visits per bad one, good stories outnumber bad ones 3 to 1.
    assert evidence.churn.died == pytest.approx(0.01, abs=0.001)
    assert 6 * evidence.word_of_mouth.told_good / evidence.word_of_mouth.told_bad == pytest.approx(3)
    assert evidence.churn.contagion == 0.8


def test_behaviour_file_in_the_scenario_folder(folder: Path) -> None:
    assert load_behaviour("own.yaml", folder).behaviour.word_of_mouth.told_bad == 7
    assert load_behaviour({"file": "own.yaml"}, folder).behaviour.waiting.overestimation == 1.36
    changed = load_behaviour({"file": "own.yaml", "set": {"word_of_mouth.told_bad": 8}}, folder)
    assert (changed.behaviour.word_of_mouth.told_bad, changed.data["word_of_mouth"]["told_bad"]) == (8, 8)
    assert changed.base.data["word_of_mouth"]["told_bad"] == 7
    assert told_bad("behaviour: own.yaml\n", folder) == [7]


def test_preset_with_overrides(folder: Path) -> None:
    loaded = load_behaviour({"preset": "evidence", "set": {"waiting.acceptable.median": "12 min"}})
    assert (loaded.behaviour.behaviour, loaded.behaviour.waiting.acceptable.median) == ("Evidence", 12)
    only_changes = load_behaviour({"set": {"word_of_mouth.told_good": 1}}).behaviour
    assert (only_changes.behaviour, only_changes.word_of_mouth.told_good) == ("Rules of thumb", 1)
    assert told_bad("behaviour:\n  set:\n    word_of_mouth.told_bad: 3\n", folder) == [3]
    assert default_behaviour().word_of_mouth.told_bad == 9


def test_override_precedence(folder: Path) -> None:
    text = (
        "behaviour: {preset: evidence, set: {word_of_mouth.told_bad: 1, word_of_mouth.told_good: 1}}\n"
        "set: {behaviour.word_of_mouth.told_bad: 2, staff.tellers.count: 4}\n"
        "options: {A: {}, B: {set: {behaviour.word_of_mouth.told_bad: 3}}}\n"
        "grid: {behaviour.word_of_mouth.told_bad: [4, 5]}\n"
    )
    assert told_bad(text, folder) == [2, 3, 4, 5]
    (folder / "s.yaml").write_text(HEAD + text)
    scenario = load_scenario(folder / "s.yaml", changes=["behaviour.word_of_mouth.told_good=6"])
    assert [option.behaviour.word_of_mouth.told_good for option in scenario.options] == [6] * 4
    assert [option.name for option in scenario.options][-1] == "word_of_mouth.told_bad=5"
    assert scenario.options[0].journey.staff["tellers"].roster_steps() == [(0, 4)]
    assert scenario.behaviour.behaviour.word_of_mouth.told_bad == 2
    bare = load_scenario(folder / "map.yaml", changes=["behaviour.word_of_mouth.told_bad=12"])
    assert bare.options[0].behaviour.word_of_mouth.told_bad == 12


def test_resolved_scenario_includes_the_behaviour(folder: Path) -> None:
    text = (
        "behaviour: {file: own.yaml, set: {word_of_mouth.told_good: 3}}\n"
        "set: {behaviour.waiting.unnoticed: 90 s}\n"
        "options: {A: {}, B: {set: {behaviour.complaints.recovery: fast}}}\n"
    )
    scenario = parse_scenario(HEAD + text, "s.yaml", folder)
    again = parse_scenario(to_yaml(dict(scenario.settings)), "resolved.yaml", folder / "elsewhere")
    assert again.settings == scenario.settings
    assert [option.behaviour for option in again.options] == [option.behaviour for option in scenario.options]
    assert compute_run_id(again.settings, {}) == compute_run_id(scenario.settings, {})
    assert scenario.settings["behaviour"]["word_of_mouth"]["told_good"] == 3
    plain = parse_scenario(HEAD, "s.yaml", folder)
    assert compute_run_id(plain.settings, {}) != compute_run_id(scenario.settings, {})
    assert Behaviour.model_validate(plain.settings["behaviour"]) == default_behaviour()


def test_saved_run_reproduces_its_behaviour(folder: Path) -> None:
    (folder / "s.yaml").write_text(HEAD + "days: 1\nreplications: 2\nbehaviour: own.yaml\n")
    done = run(load_scenario(folder / "s.yaml"), jobs=1, out=folder / "runs")
    assert done.folder is not None
    (folder / "own.yaml").unlink()
    assert load_scenario(done.folder / "scenario.yaml").options[0].behaviour.word_of_mouth.told_bad == 7


def test_extends_resolves_behaviour_relative_to_the_base(folder: Path) -> None:
    (folder / "base").mkdir()
    (folder / "own.yaml").rename(folder / "base" / "own.yaml")
    for form in ("own.yaml", "{file: own.yaml, set: {word_of_mouth.told_good: 3}}"):
        (folder / "base" / "base.yaml").write_text(f"scenario: B\njourney: ../map.yaml\nbehaviour: {form}\n")
        extending = parse_scenario("scenario: S\nextends: base/base.yaml\n", "s.yaml", folder)
        assert extending.options[0].behaviour.word_of_mouth.told_bad == 7
    changed = parse_scenario("scenario: S\nextends: base/base.yaml\nbehaviour: evidence\n", "s.yaml", folder)
    assert changed.options[0].behaviour.word_of_mouth.told_bad == 9


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            "behaviour: evidenc",
            "s.yaml:3:12: behaviour: unknown preset, found evidenc, hint: did you mean evidence?",
        ),
        (
            "behaviour: 7",
            "s.yaml:3:12: behaviour: a preset, a file or a mapping is required, found 7",
        ),
        (
            "behaviour: []",
            "s.yaml:3:1: behaviour: a preset, a file or a mapping is required, found []",
        ),
        ("behaviour: nowhere.yaml", "s.yaml:3:12: behaviour: there is no such file, found nowhere.yaml"),
        (
            "behaviour: map.yaml",
            "s.yaml:3:12: behaviour: a behaviour file is required, found a journey: map.yaml",
        ),
        ("behaviour:", "s.yaml:3:1: behaviour: this key has no value"),
        ("behaviour: {prset: x}", "s.yaml:3:13: behaviour.prset: unknown key, hint: did you mean preset?"),
        ("behaviour: {preset: 7}", "s.yaml:3:21: behaviour.preset: a preset name is required, found 7"),
        ("behaviour: {file: [x]}", "s.yaml:3:13: behaviour.file: a file name is required, found [x]"),
        (
            "behaviour: {preset: evidence, set: 7}",
            "s.yaml:3:36: behaviour.set: a mapping of paths to values is",
        ),
        (
            "behaviour: {preset: evidence, file: own.yaml}",
            "s.yaml:3:31: behaviour.file: give either a preset or a file, not both",
        ),
        (
            "behaviour: {set: {word_of_mouth.tolld_bad: 3}}",
            "s.yaml:3:19: behaviour.word_of_mouth.tolld_bad: unknown path, found tolld_bad, hint: did",
        ),
        (
            "behaviour: {set: {word_of_mouth.told_bad: -1}}",
            "s.yaml:3:43: behaviour.word_of_mouth.told_bad: a number of 0 or more",
        ),
        (
            "behaviour: {behaviour: Own, waitin: {}}",
            "s.yaml:3:29: behaviour.waitin: unknown key, hint: did you mean",
        ),
        (
            "set: {behaviour.waiting.unnoticed: 3}",
            "s.yaml:3:36: behaviour.waiting.unnoticed: the unit is missing",
        ),
        (
            "set: {behaviour.teling.told_bad: 3}",
            "s.yaml:3:7: behaviour.teling.told_bad: unknown path, found teling",
        ),
        ("set: {behaviour: evidence}", "s.yaml:3:7: behaviour: the path must name a key inside this section"),
        ("set: {behaviour.: 3}", "s.yaml:3:7: behaviour: a path of names joined by dots is required"),
        (
            "remove: [behaviour.word_of_mouth]",
            "s.yaml:3:10: behaviour.word_of_mouth: a behaviour parameter cannot be removed",
        ),
        (
            "options: {A: {}, B: {set: {behaviour.complaints.recovery: quick}}}",
            "s.yaml:3:59: behaviour.complaints.recovery: one of 'none', 'unresolved', 'slow' or 'fast'",
        ),
        (
            "grid: {behaviour.word_of_mouth.told_bad: [3, many]}",
            "s.yaml:3:46: behaviour.word_of_mouth.told_bad: a number is",
        ),
    ],
)
def test_errors_give_their_location_in_the_scenario(folder: Path, text: str, expected: str) -> None:
    problems = scenario_problems(text + "\n", folder)
    assert any(line.startswith(expected) for line in problems), problems
    assert len(problems) == len(set(problems))


def test_error_names_the_command_line_setting(folder: Path) -> None:
    with pytest.raises(
        InputError,
        match=r"behaviour\.word_of_mouth\.told_bad=x: behaviour\.word_of_mouth\.told_bad: a num",
    ):
        load_scenario(folder / "map.yaml", changes=["behaviour.word_of_mouth.told_bad=x"])


def test_all_errors_in_a_file_are_reported_together(folder: Path) -> None:
    text = (
        load_preset("evidence")
        .text.replace("told_bad: 9.0", "told_bad: nine")
        .replace("  overestimation:", "  overestimaton:")
        .replace("grumble: 0.87", "grumble: 0.9")
        .replace("median: 10 min", "median: 10")
        .replace("  rival: 0.0225 ", "  rival: .inf ")
        .replace("contagion_months: 1.0", "contagion_months:")
    )
    (folder / "bad.yaml").write_text(text)
    problems = scenario_problems("behaviour: bad.yaml\nseed: -1\nset: {staff.tellers.cuont: 3}\n", folder)
    starts = (
        "word_of_mouth.told_bad: a number is required, found nine",
        "waiting.overestimaton: unknown key",
    )
    starts += (
        "complaints: grumble, complain, media must sum to 1, found 1.03",
        "waiting.acceptable.median: the unit",
    )
    starts += ("churn.contagion_months: this key has no value",)
    for start in starts:
        assert any(line.startswith("bad.yaml:") and f": {start}" in line for line in problems), start
    assert any("churn.rival" in line for line in problems)
    assert not any("indifferent_staff" in line for line in problems)
    assert any(line.startswith("s.yaml:4:7: seed") for line in problems)
    assert any(line.startswith("s.yaml:5:7: staff.tellers.cuont") for line in problems)
    line = next(line for line in problems if "nine" in line)
    number, column = (int(part) for part in line.split(":")[1:3])
    assert text.splitlines()[number - 1][column - 1 :].startswith("nine")


SUMS = [
    ("visits", "peak"),
    ("complaints", "media"),
    ("choosing", "by_convenience"),
]


@pytest.mark.parametrize(("section", "name"), SUMS)
def test_shares_must_sum_to_one(section: str, name: str) -> None:
    (line,) = behaviour_problems({"set": {f"{section}.{name}": 0.5}})
    # The error points to the changed value, not to a line of the preset, which users cannot edit.
    assert line.startswith(f"behaviour: behaviour.{section}.{name}: ")
    assert "must sum to 1, found 1." in line


@pytest.mark.parametrize(
    ("path", "word", "limit"),
    [
        ("encounters.attentive.low", "at most", "encounters.attentive.high"),
        ("encounters.indifferent.high", "at least", "encounters.indifferent.low"),
        ("encounters.linear.best", "at least", "encounters.linear.worst"),
        ("encounters.attractive.worst", "at most", "encounters.attractive.best"),
        ("encounters.must_be.worst", "at most", "encounters.must_be.best"),
        ("ladder.active", "at most", "ladder.enthusiast"),
        ("ladder.active", "at least", "ladder.stable"),
        ("ladder.indifferent", "at most", "ladder.stable"),
        ("word_of_mouth.bad_below", "at most", "word_of_mouth.good_above"),
    ],
)
def test_ordering_constraints_between_parameters(path: str, word: str, limit: str) -> None:
    bound = get_nested(load_preset("rules-of-thumb").data, limit.split("."))
    assert get_nested(load_behaviour({"set": {path: bound}}).data, path.split(".")) == bound
    beyond = bound + 0.001 if word == "at most" else bound - 0.001
    if path == "encounters.attentive.low":
        # The upper quality bound is already 1, so lower that bound instead.
        path, word, limit, bound, beyond = limit, "at least", path, 0.6, 0.599
    (line,) = behaviour_problems({"set": {path: beyond}})
    assert line.startswith(
        f"behaviour: behaviour.{path}: the value must be {word} {limit} ({bound}), found {beyond}"
    )


@pytest.mark.parametrize("path", ["hearing.strong", "hearing.weak", "churn.annual_rate"])
def test_shares_that_must_be_below_one(path: str) -> None:
    assert get_nested(load_behaviour({"set": {path: 0.999}}).data, path.split(".")) == 0.999
    (line,) = behaviour_problems({"set": {path: 1}})
    assert line.startswith(f"behaviour: behaviour.{path}: a number below 1 is required, found 1")


def test_sum_error_in_a_file_points_to_its_section(folder: Path) -> None:
    text = load_preset("evidence").text.replace("  media: 0.03 ", "  media: 0.04 ")
    (folder / "bad.yaml").write_text(text)
    (line,) = behaviour_problems("bad.yaml", folder)
    number = next(n for n, row in enumerate(text.splitlines(), 1) if row.startswith("complaints:"))
    assert line.startswith(f"bad.yaml:{number}:1: complaints: grumble, complain, media ")


def test_missing_parameters_are_taken_from_the_preset() -> None:
    evidence, taught = (load_preset(name).behaviour for name in ("evidence", "rules-of-thumb"))
    assert (
        evidence.word_of_mouth.relay != taught.word_of_mouth.relay or evidence.churn.died != taught.churn.died
    )
    lacking = {"behaviour": "Evidence", "word_of_mouth": {"told_bad": 3}}
    loaded = load_behaviour(lacking)
    assert loaded.behaviour.churn == evidence.churn
    assert loaded.behaviour.word_of_mouth == evidence.word_of_mouth.model_copy(update={"told_bad": 3})
    (warning,) = loaded.warnings
    assert "taken from the current preset evidence: waiting.overestimation" in warning.problem
    named = load_behaviour({"behaviour": "Ours", "preset": "evidence", "word_of_mouth": {"told_bad": 3}})
    assert (named.behaviour.churn, named.warnings) == (evidence.churn, ())
    assert behaviour_problems({"behaviour": "Ours", "preset": "evidenc"}) == [
        "behaviour: behaviour.preset: unknown preset, found evidenc, hint: did you mean evidence?"
    ]


@pytest.mark.parametrize(
    ("behaviour", "right"),
    [
        ("evidence", True),
        ("own.yaml", True),
        ({"preset": "evidence"}, True),
        ({"file": "own.yaml", "set": {"word_of_mouth.told_bad": 3, "churn.annual_rate": "unknown"}}, True),
        (load_preset("evidence").data, True),
        ("evidenc", False),
        ({"prest": "evidence"}, False),
        ({"preset": "evidenc"}, False),
        ({**load_preset("evidence").data, "hearing": {"strong": 2}}, False),
        (7, False),
    ],
)
def test_schema_validates_behaviour_forms(behaviour: Any, right: bool) -> None:
    document = {"scenario": "S", "journey": "map.yaml", "behaviour": behaviour}
    assert jsonschema.Draft202012Validator(build_scenario_schema()).is_valid(document) is right


def test_schema_lists_parameter_paths() -> None:
    choice = build_scenario_schema()["$defs"]["BehaviourChoice"]["properties"]["set"]
    assert choice["properties"]["word_of_mouth.told_bad"]["description"]
    parameters = list_parameters(default_behaviour(), with_unset=True)
    assert list(choice["properties"]) == [each.path for each in parameters]
