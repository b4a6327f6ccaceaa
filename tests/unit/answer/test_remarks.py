"""Remarks on results: the share of an effect realised within the horizon, and behavioural assumptions."""

from __future__ import annotations

import re
from importlib.resources import files

import numpy as np
import pytest
from tests.support.market.small_markets import make_scenario
from tests.support.small_branch import small_scenario

from journeysim.answer.estimates.results import Comparison, MetricKey, OptionResult
from journeysim.answer.remarks import (
    SET_BY_SCENARIO,
    SourceKind,
    classify_source,
    describe_behaviour,
    describe_horizon,
    describe_option_costs,
    estimate_realised_fraction,
)
from journeysim.language import lazy_format
from journeysim.market.parameters.presets import OVERRIDE_SOURCE, PRESETS
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.statistics import Difference
from journeysim.utils.files import to_yaml

MONTH = np.arange(1, 13, dtype=float)


@pytest.mark.parametrize("final", [0.08, -0.3])
@pytest.mark.parametrize("months", [1.0, 4.0, 11.0])
def test_time_constant_is_recovered(final, months):
    shown = estimate_realised_fraction(final * (1 - np.exp(-MONTH / months)))
    assert shown == pytest.approx(1 - np.exp(-12 / months), rel=1e-3)


def test_estimate_is_robust_to_small_noise():
    noise = 0.002 * np.array([1, -1, -1, 1, 1, 1, -1, -1, 1, -1, 1, -1])
    shown = estimate_realised_fraction(0.1 * (1 - np.exp(-MONTH / 5)) + noise)
    assert shown == pytest.approx(1 - np.exp(-12 / 5), abs=0.05)


def test_immediate_effect_is_fully_realised():
    assert estimate_realised_fraction(np.full(12, 0.2)) == pytest.approx(1)


@pytest.mark.parametrize(
    "path",
    [
        0.1 * (1 - np.exp(-MONTH[:3] / 2)),
        np.zeros(12),
        0.01 * MONTH,
        0.3 - 0.02 * MONTH,
        np.where(MONTH < 7, 0.1, 0.0),
        0.1 * np.cos(MONTH),
        0.32 - 0.009 * MONTH,
        0.1 + 0.06 * (-1) ** MONTH,
        np.array([0.1, np.nan, 0.1, 0.1, 0.1]),
    ],
    ids=[
        "too short",
        "nothing",
        "has not begun to level off",
        "shrinks",
        "ends",
        "comes and goes",
        "wears off",
        "jumps about",
        "unknown",
    ],
)
def test_path_without_a_long_run_effect_gives_none(path):
    assert estimate_realised_fraction(path) is None


def build_option_result(name, path, real=True):
    """Build an option whose monthly mean satisfaction differs from the baseline by `path`."""
    compared = {
        MetricKey("all", "", "satisfaction_mean", month): Comparison(
            Difference(value, value, value, 0.0, 9, 1.0), 0.0 if real else 1.0, real
        )
        for month, value in enumerate(path, start=1)
    }
    return OptionResult(name, "", 9, {}, compared)


def test_horizon_remark_covers_options_with_a_long_run_effect():
    slow = 0.1 * (1 - np.exp(-MONTH / 6))
    options = [
        build_option_result("Slow", slow),
        build_option_result("Quick", -0.2 * (1 - np.exp(-MONTH / 3))),
        build_option_result("Chance", slow, real=False),
        build_option_result("At once", np.full(12, 0.1)),
        build_option_result("Growing", 0.01 * MONTH),
    ]
    assert describe_horizon(options, 12) == (
        "Opinions change slowly, so a horizon of 12 months captures about 86% of the long-run effect on "
        "satisfaction for Slow, 98% for Quick"
    )
    assert describe_horizon(options[2:], 12) == ""


@pytest.mark.parametrize(
    ("source", "kind"),
    [
        ("Tversky & Kahneman 1992", SourceKind.PUBLISHED),
        ("Nitzan & Libai 2011: most in the first month; the constant is an assumption", SourceKind.PARTLY),
        ("service training: half as many as for a bad one", SourceKind.TRAINING),
        ("assumption; measured at 1.30 to 1.36 (Stone 2012)", SourceKind.ASSUMPTION),
        (lazy_format(SET_BY_SCENARIO[1], value="9.0"), SourceKind.SCENARIO),
        (lazy_format(OVERRIDE_SOURCE, "9.0", "evidence"), SourceKind.SCENARIO),
        ("TARP, according to secondary sources: 2 to 20", SourceKind.SECONDARY),
        ("no source given", SourceKind.NONE),
    ],
)
def test_classify_source(source: str, kind: SourceKind) -> None:
    assert classify_source(source) is kind


@pytest.mark.parametrize("preset", PRESETS)
def test_training_and_assumptions_are_not_classified_as_published(preset: str) -> None:
    text = (files("journeysim.market") / "presets" / f"{preset}.yaml").read_text(encoding="utf-8")
    comments = re.findall(r"^ +[\w.]+: [^#\s][^#\n]*# (.*)$", text, re.MULTILINE)
    unmeasured = [
        comment
        for comment in comments
        # A study is cited with its year.
        if re.search("training|assum", comment, re.IGNORECASE) and not re.search(r"(19|20)\d\d", comment)
    ]
    assert unmeasured
    assert [comment for comment in unmeasured if classify_source(comment) is SourceKind.PUBLISHED] == []
    unchecked = [
        comment for comment in comments if re.search("TARP|Stone|industry|call centre|ICBC", comment)
    ]
    assert SourceKind.PUBLISHED not in set(map(classify_source, unchecked))


@pytest.mark.parametrize(
    ("behaviour", "beginning"),
    [
        ("evidence", "Behaviour: Evidence. Treat"),
        ({"set": {"word_of_mouth.relay": 0.2}}, "Behaviour: Rules of thumb, with changes. Treat"),
        ({"set": {"word_of_mouth.relay": 0.1}}, "Behaviour: Rules of thumb. Treat"),
    ],
)
def test_behaviour_is_named_for_saved_scenarios(behaviour, beginning):
    scenario = make_scenario(behaviour=behaviour)
    kept = parse_scenario(to_yaml(scenario.settings), "scenario.yaml")
    for either in (scenario, kept):
        assert describe_behaviour(either).startswith(beginning)
        assert "as illustrative until you have calibrated the behaviour" in describe_behaviour(either)


def test_a_negative_cost_is_called_a_saving():
    options = "options:\n  Today: {}\n  Rented out: {cost_per_year: -5000, cost_once: 90}\n"
    options += "  Painted: {cost_per_year: 800}\n  Sold: {cost_once: -7000}\n"
    assert describe_option_costs(parse_scenario(small_scenario(options))) == [
        "Apart from staff, Rented out saves 5,000 a year",
        "Rented out has a one-off cost of 90",
        "Apart from staff, Painted costs 800 a year",
        "Sold brings a one-off gain of 7,000",
    ]
