"""After a day: who complains to whom, who is answered, and how many hear of a bad visit."""

from __future__ import annotations

import numpy as np
import pytest
from tests.conftest import ROOT

from journeysim import what_if
from journeysim.demo import PlaybackDay, simulate_playback_day
from journeysim.demo.playback import COMPLAINTS, Pile
from journeysim.journey import load_journey

SEEDS = range(1, 21)


@pytest.fixture(scope="module")
def days() -> dict[str, list[PlaybackDay]]:
    """Twenty days of the city branch, also with complaints solved at once, and with nobody who tells."""
    options = {
        "today": {},
        "solved": {"behaviour.complaints.recovery": "fast"},
        "silent": {"behaviour.telling.told_bad": 0},
    }
    scenario = what_if(load_journey(ROOT / "journeys/city-branch.yaml"), options)
    return {
        option.name: [
            simulate_playback_day(option.journey, option.behaviour, option.days[0], seed) for seed in SEEDS
        ]
        for option in scenario.options
    }


def total(days: list[PlaybackDay], name: str) -> float:
    return sum(day.compute_metrics()[name] for day in days)


def test_most_complain_to_their_own_circle_one_in_ten_to_the_bank_and_few_to_everybody(
    days: dict[str, list[PlaybackDay]],
) -> None:
    """As it is taught: 85 to 95%, 5 to 15% and 1 to 5%."""
    complaints = np.array([total(days["today"], name) for name in COMPLAINTS])
    circle, bank, everybody = complaints / complaints.sum()
    assert 0.85 < circle < 0.95
    assert 0.05 < bank < 0.15
    assert 0.01 < everybody < 0.05


def test_who_tells_of_a_bad_visit_tells_eight_to_ten_people(days: dict[str, list[PlaybackDay]]) -> None:
    tellers = sum(int((day.aftermath.bad_story_recipients > 0).sum()) for day in days["today"])
    bad = sum(int((day.scores.score < -0.2).sum()) for day in days["today"])
    assert 0 < tellers < bad / 3
    # Some mean to tell and meet nobody, so those who do tell a few more than nine.
    assert 8 < total(days["today"], "told_bad") / tellers < 14
    assert total(days["silent"], "told_bad") == 0


def test_a_complaint_that_is_solved_at_once_leaves_nobody_unhappy_and_changes_nobody_else(
    days: dict[str, list[PlaybackDay]],
) -> None:
    solved = 0
    for before, after in zip(days["today"], days["solved"], strict=True):
        other = before.pile != after.pile
        solved += int(other.sum())
        assert after.aftermath.is_answered[other].all()
        assert (before.pile[other] == Pile.UNHAPPY).all()
        assert (after.pile[other] == Pile.FINE).all()
        assert not before.aftermath.is_answered.any()
    assert 0 < solved <= total(days["solved"], "complain")
