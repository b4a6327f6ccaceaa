"""The parameter list is complete, gives a source for each value and marks a scenario's changes."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from rich.cells import cell_len
from tests.support.commands import journeysim
from tests.unit.market.parameters.test_presets import MAP

from journeysim.answer.remarks import collect_assumptions
from journeysim.journey.yaml.document import get_nested
from journeysim.market.parameters.presets import (
    PRESETS,
    default_behaviour,
    find_parameter_sources,
    list_parameters,
    load_behaviour,
    load_preset,
)
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils.files import to_yaml

SOURCE = re.compile(r"\bassumption\b|\bservice training\b|\bTARP\b|\bsurveys?\b|\b(19|20)\d\d\b")
HEAD = "scenario: S\njourney: map.yaml\n"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "map.yaml").write_text(MAP)
    return tmp_path


def leaves(data: Any, path: str = "") -> list[str]:
    if path == "parameter_sampling":
        return []
    if not isinstance(data, dict):
        return [path]
    return [leaf for key, inner in data.items() for leaf in leaves(inner, f"{path}.{key}" if path else key)]


@pytest.mark.parametrize("name", PRESETS)
def test_every_preset_parameter_has_a_source(name: str) -> None:
    preset = load_preset(name)
    listed = list_parameters(preset.behaviour, find_parameter_sources(preset))
    without = [parameter.path for parameter in listed if not SOURCE.search(parameter.source)]
    assert not without
    assert [parameter.path for parameter in listed if not parameter.meaning] == []


@pytest.mark.parametrize("name", PRESETS)
def test_list_is_complete_and_matches_the_preset(name: str) -> None:
    preset = load_preset(name)
    listed = list_parameters(preset.behaviour)
    assert [parameter.path for parameter in listed] == [
        path for path in leaves(preset.data) if path not in ("behaviour", "description")
    ]
    assert [parameter.value for parameter in listed] == [
        get_nested(preset.data, parameter.path.split(".")) for parameter in listed
    ]


def test_values_set_by_the_scenario_are_marked(folder: Path) -> None:
    text = HEAD + (
        "behaviour: {preset: evidence, set: {word_of_mouth.told_bad: 12, word_of_mouth.told_good: 4.5}}\n"
        "set: {behaviour.waiting.unnoticed: 90 s}\n"
        "options:\n  A: {}\n  B:\n"
        "    set: {behaviour.complaints.recovery: fast, behaviour.word_of_mouth.told_bad: 12}\n"
    )
    assumptions = collect_assumptions(parse_scenario(text, "s.yaml", folder))
    by_path = {parameter.path: parameter for parameter in assumptions.parameters}
    assert assumptions.name == "Evidence"
    assert by_path["word_of_mouth.told_bad"].value == 12
    assert by_path["word_of_mouth.told_bad"].source == "set by the scenario, in place of 9.0"
    assert by_path["word_of_mouth.told_good"].source.startswith("set by the scenario")
    assert by_path["waiting.unnoticed"].value == "1.5 min"
    assert by_path["waiting.unnoticed"].source == "set by the scenario, in place of 1 min"
    assert by_path["waiting.power"].source.endswith("(Tversky & Kahneman 1992)")
    (change,) = assumptions.changes
    assert (change.option, change.after.path) == ("B", "complaints.recovery")
    assert (change.before.value, change.after.value) == ("unresolved", "fast")
    assert assumptions.to_document()["options"] == [
        {
            "name": "B",
            "changes": [{"path": "complaints.recovery", "value": "fast", "before": "unresolved"}],
        }
    ]


def test_sources_are_read_from_end_of_line_comments(folder: Path) -> None:
    text = load_preset("evidence").text
    for path, line in {
        "  told_bad: ": "7  # branch survey # 2026",
        "  told_good: ": "3",
        "    median: ": '"12 min"   # quoted',
    }.items():
        text = re.sub(rf"(?m)^{path}.*", path + line, text)
    text = re.sub(
        r"(?s)\neffort:.*?\n\n", "\neffort: {contact: 0, handover: 0, failure: 0, most: 0}  # flow\n\n", text
    )
    (folder / "own.yaml").write_text("\ufeff" + text)
    sources = {
        parameter.path: parameter.source
        for parameter in collect_assumptions(load_behaviour("own.yaml", folder)).parameters
    }
    assert sources["word_of_mouth.told_bad"] == "branch survey # 2026"
    assert sources["word_of_mouth.told_good"] == "no source given"
    assert sources["waiting.acceptable.median"] == "quoted"
    assert {sources[f"effort.{name}"] for name in ("contact", "handover", "failure", "most")} == {"flow"}


def test_resolved_scenario_keeps_inherited_sources(folder: Path) -> None:
    text = HEAD + "behaviour: {preset: evidence, set: {word_of_mouth.told_bad: 12}}\n"
    resolved = parse_scenario(text, "s.yaml", folder).settings
    again = parse_scenario(to_yaml(dict(resolved)), "r.yaml", folder)
    sources = {parameter.path: parameter.source for parameter in collect_assumptions(again).parameters}
    assert sources["word_of_mouth.told_bad"] == "set in this scenario; 9.0 in the preset evidence"
    assert sources["word_of_mouth.dispersion"].startswith("TARP")


def test_table_fits_the_width_with_long_names(folder: Path) -> None:
    name = "柜台[/red]" * 9
    text = HEAD + f"options: {{A: {{}}, '{name}': {{set: {{behaviour.word_of_mouth.told_bad: 3}}}}}}\n"
    # The parameters that no preset has are listed once they are set.
    text += (
        "set: {behaviour.visits.satisfied_score: 0.1, behaviour.churn.hazard_ratio_per_minute: 1.05, "
        "behaviour.churn.hazard_ratio_source: tickets}\n"
    )
    (folder / "s.yaml").write_text(text)
    lines = journeysim("assumptions", "s.yaml", folder=folder).stdout.splitlines()
    assert max(cell_len(line) for line in lines) <= 100
    assert any(name[:20] in line for line in lines)
    column = next(line for line in lines if line.startswith("path ")).index("meaning")
    joined = " ".join(line[column:].strip() for line in lines)
    assert "service training teaches that a dissatisfied customer tells 8 to 10 people" in joined
    for path in leaves(default_behaviour().model_dump()):
        if path not in ("behaviour", "description", "preset", "known"):
            assert any(line.startswith(path + " ") for line in lines), path
