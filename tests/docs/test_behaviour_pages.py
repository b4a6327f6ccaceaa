"""Tests that the pages on customer behaviour match the models and presets."""

from __future__ import annotations

import math
import re
from pathlib import Path

import pytest
from tests.conftest import ROOT
from tools.reference import render_behaviour_reference

from journeysim.market.parameters.presets import PRESETS, list_parameters, load_preset
from journeysim.scenario.loading.scenario_loader import parse_scenario

PAGE = (ROOT / "docs/explanation/evidence.md").read_text(encoding="utf-8")
LISTED = {name: {one.path: one for one in list_parameters(load_preset(name).behaviour)} for name in PRESETS}
DIFFERENT = [path for path in LISTED["evidence"] if len({LISTED[name][path].value for name in PRESETS}) > 1]


def test_reference_lists_every_parameter_once() -> None:
    text = render_behaviour_reference()
    parameters = list_parameters(load_preset("evidence").behaviour, with_unset=True)
    listed = re.findall(r"^- [*]*`([\w.]+): ", text, re.MULTILINE)
    assert listed == [one.path for one in parameters]
    bold = re.findall(r"^- \*\*`([\w.]+): ", text, re.MULTILINE)
    assert bold == list(DIFFERENT)


def test_reference_shows_every_sampled_range() -> None:
    lines = render_behaviour_reference().splitlines()
    for name in PRESETS:
        for group in load_preset(name).behaviour.parameter_sampling.values():
            for path, ends in group.items():
                (line,) = (line for line in lines if re.match(rf"- \**`{path}[:`]", line))
                assert f"{min(ends):g}–{max(ends):g}" in line


def test_derived_values_of_the_presets_match_their_sources() -> None:
    evidence = load_preset("evidence").behaviour
    large, small = (9, 19, 54, 82), (37, 46, 70, 95)
    ratios = [
        sum(math.log(row[at] / 100) / math.log(row[0] / 100) for row in (large, small)) / 2 for at in range(4)
    ]
    for name in PRESETS:
        left = load_preset(name).behaviour.complaints.harm_left
        assert [left.none, left.unresolved, left.slow, left.fast] == pytest.approx(ratios, abs=0.006)
        for low, high in zip(large, small, strict=True):
            assert f"{low} to {high}% of customers bought again" in load_preset(name).text
    word_of_mouth = evidence.word_of_mouth
    assert 6 * word_of_mouth.told_good / word_of_mouth.told_bad == pytest.approx(3)
    # P(told > 20) of a negative binomial of this mean and dispersion; the page and the preset say 13%.
    k, mean = word_of_mouth.dispersion, word_of_mouth.told_bad
    p = k / (k + mean)
    up_to_twenty = sum(
        math.exp(math.lgamma(n + k) - math.lgamma(k) - math.lgamma(n + 1)) * p**k * (1 - p) ** n
        for n in range(21)
    )
    assert 1 - up_to_twenty == pytest.approx(0.13, abs=0.002)
    assert evidence.churn.died == pytest.approx(0.01)


def test_behaviour_forms_in_the_reference_are_accepted(tmp_path: Path) -> None:
    forms = re.findall(r"`(behaviour: [^`]+)`", render_behaviour_reference())
    (tmp_path / "our-customers.yaml").write_text(load_preset("evidence").text, encoding="utf-8")
    (tmp_path / "map.yaml").write_bytes((ROOT / "journeys/classic-bank.yaml").read_bytes())
    told = []
    for line in forms:
        found = parse_scenario(f"scenario: S\njourney: map.yaml\n{line}\n", "s.yaml", tmp_path)
        told.append(found.options[0].behaviour.word_of_mouth.told_bad)
    assert told == [9, 9, 12]


def test_parameters_named_on_the_page_exist() -> None:
    for path in re.findall(r"`behaviour\.([\w.]+)`", PAGE):
        assert path in LISTED["evidence"]


def test_keys_to_change_first_exist() -> None:
    guide = (ROOT / "docs/how-to/retention.md").read_text(encoding="utf-8")
    keys = re.findall(r"`(\w+\.[\w.]+)`", guide.split("\n## ")[1])
    known = list_parameters(load_preset("evidence").behaviour, with_unset=True)
    assert keys
    assert set(keys) <= {one.path for one in known}
