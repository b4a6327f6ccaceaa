"""A wait is judged by what was acceptable, and a loss weighs more than a gain."""

from __future__ import annotations

import math

import numpy as np
import pytest
from tests.support.branch.worked_visits import rules

from journeysim.experience import condition_factor, perceived_wait_min, wait_score

WAITING = rules().waiting


@pytest.mark.parametrize(("wait_min", "score"), [(2, 0.66), (5, 0.42), (8, 0.06), (10, -0.50), (15, -0.95)])
def test_scores_of_waits_where_ten_minutes_are_acceptable(wait_min: float, score: float) -> None:
    perceived = perceived_wait_min(np.array([float(wait_min)]), 1.0, WAITING)
    assert wait_score(perceived, np.array([10.0]), WAITING)[0] == pytest.approx(score, abs=0.005)


def test_a_wait_feels_longer_than_it_is() -> None:
    assert perceived_wait_min(np.array([10.0]), 1.0, WAITING)[0] == pytest.approx(12.0)
    assert perceived_wait_min(np.array([10.0]), np.array([0.5]), WAITING)[0] == pytest.approx(6.0)


def test_conditions_multiply() -> None:
    assert condition_factor((), WAITING) == 1.0
    assert condition_factor(("seated", "informed"), WAITING) == pytest.approx(0.81)
    assert condition_factor(("alone", "anxious"), WAITING) == pytest.approx(1.32)


def test_a_wait_that_is_just_acceptable_is_neutral_and_none_is_the_best() -> None:
    scores = wait_score(np.array([10.0, 0.0, 1e9]), np.full(3, 10.0), WAITING)
    assert scores == pytest.approx([0.0, math.tanh(1.0), -1.0])


@pytest.mark.parametrize("power", [0.1, 0.88, 1.0, 7.0])
def test_scores_are_exact_to_the_last_digits(power: float) -> None:
    """The library has an exponential and a logarithm of its own."""
    perceived = np.concatenate([np.linspace(0, 30, 5000), np.geomspace(1e-9, 1e12, 5000)])
    gap = 1 - perceived / 16
    value = np.where(gap < 0, -2.25, 1.0) * np.abs(gap) ** power
    scores = wait_score(perceived, np.full(perceived.size, 16.0), rules(waiting__power=power).waiting)
    assert np.abs(scores - np.tanh(value)).max() < 2e-15
