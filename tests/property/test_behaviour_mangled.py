"""Fuzz tests: any behaviour input is either accepted or raises a well-formed InputError."""

from __future__ import annotations

import copy
from typing import Any

import pytest
from hypothesis import given, strategies as st
from tests.conftest import ROOT
from tests.property.test_journey_mangled import TOKENS, VALUES, spots

from journeysim.answer.remarks import collect_assumptions
from journeysim.errors import InputError
from journeysim.market.parameters.presets import PRESETS, list_parameters, load_behaviour, load_preset
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils.files import to_yaml

PATHS = [one.path for one in list_parameters(load_preset(PRESETS[0]).behaviour)]
NUMBERS = st.one_of(
    VALUES, st.floats(allow_nan=False, allow_infinity=False), st.sampled_from(["fast", "1 min"])
)
SCENARIO = "scenario: S\njourney: classic-bank.yaml\n"


def assert_well_formed_error(error: InputError) -> None:
    assert error.problems
    for problem in error.problems:
        str(problem).encode("utf-8")
        assert problem.problem
        assert "\n" not in str(problem)
    assert list(error.problems) == sorted(error.problems, key=lambda p: (p.file, p.line, p.column, p.path))


def assert_valid_behaviour(behaviour: Any) -> None:
    """Assert the invariants of every accepted behaviour."""
    assert abs(behaviour.visits.peak + behaviour.visits.end + behaviour.visits.mean - 1) < 1e-5
    assert behaviour.word_of_mouth.bad_below <= behaviour.word_of_mouth.good_above
    assert behaviour.encounters.attentive.low <= behaviour.encounters.attentive.high
    tiers = [getattr(behaviour.ladder, rung) for rung in ("enthusiast", "active", "stable", "indifferent")]
    assert tiers == sorted(tiers, reverse=True)
    assert max(behaviour.hearing.strong, behaviour.hearing.weak) < 1
    assert behaviour.churn.annual_rate == "unknown" or behaviour.churn.annual_rate < 1


@st.composite
def mangled_texts(draw: st.DrawFn) -> str:
    text = load_preset(draw(st.sampled_from(PRESETS))).text
    for _ in range(draw(st.integers(1, 3))):
        start = draw(st.integers(0, len(text)))
        end = min(len(text), start + draw(st.sampled_from([0, 0, 1, 2, 5, 30, 400])))
        middle = draw(st.one_of(st.sampled_from(TOKENS), st.just(text[start:end] * 2), st.text(max_size=4)))
        text = text[:start] + middle + text[end:]
    return text


@pytest.mark.slow
@given(mangled_texts())
def test_mangled_file_is_accepted_or_rejected(tmp_path_factory: pytest.TempPathFactory, text: str) -> None:
    folder = tmp_path_factory.getbasetemp()
    (folder / "b.yaml").write_text(text, encoding="utf-8")
    try:
        loaded = load_behaviour("b.yaml", folder)
    except InputError as error:
        assert_well_formed_error(error)
        return
    assert_valid_behaviour(loaded.behaviour)
    assert len(collect_assumptions(loaded).parameters) == len(PATHS)


@pytest.mark.slow
@given(st.data())
def test_mangled_values_are_accepted_or_rejected(data: st.DataObject) -> None:
    value = copy.deepcopy(load_preset("evidence").data)
    for _ in range(data.draw(st.integers(1, 3))):
        container, key = data.draw(st.sampled_from(spots(value)))
        if data.draw(st.booleans()):
            container[key] = data.draw(NUMBERS)
        else:
            container[data.draw(st.sampled_from(["x", "told_bad", "set", "preset", "behaviour"]))] = (
                container.pop(key)
            )
    try:
        assert_valid_behaviour(load_behaviour(value).behaviour)
    except InputError as error:
        assert_well_formed_error(error)


@pytest.mark.slow
@given(st.dictionaries(st.sampled_from(PATHS), NUMBERS, max_size=4), NUMBERS, st.sampled_from(["set", "all"]))
def test_any_behaviour_section_is_accepted_or_rejected(changes: Any, odd: Any, form: str) -> None:
    value = {"preset": "evidence", "set": changes} if form == "set" else odd
    try:
        text = SCENARIO + to_yaml({"behaviour": value})
        found = parse_scenario(text, "s.yaml", ROOT / "journeys")
    except InputError as error:
        assert_well_formed_error(error)
        return
    assert_valid_behaviour(found.options[0].behaviour)
    again = parse_scenario(to_yaml(dict(found.settings)), "r.yaml", ROOT / "journeys")
    assert again.options[0].behaviour == found.options[0].behaviour


@pytest.mark.slow
@given(st.text(st.characters(exclude_categories=["Cs"]), max_size=30), NUMBERS)
def test_any_behaviour_path_is_set_or_rejected(path: str, value: Any) -> None:
    text = SCENARIO + to_yaml({"set": {f"behaviour.{path}": value}})
    try:
        parse_scenario(text, "s.yaml", ROOT / "journeys")
    except InputError as error:
        assert_well_formed_error(error)


def test_key_named_after_its_document_is_rejected():
    value = copy.deepcopy(load_preset("evidence").data)
    value["churn"]["behaviour"] = value["churn"].pop("contagion")
    with pytest.raises(InputError, match=r"churn\.behaviour"):
        load_behaviour(value)
