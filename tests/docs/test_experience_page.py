"""Tests that docs/explanation/experience.md matches the scoring model."""

from __future__ import annotations

from pathlib import Path

import numpy as np
import pytest
from tests.support.branch.worked_visits import PLAIN, Step, build_visits, rules

from journeysim.experience import DETRACTOR_THRESHOLD, PROMOTER_THRESHOLD, SATISFIED_THRESHOLD
from journeysim.market import default_behaviour


@pytest.fixture(scope="module")
def text(root: Path) -> str:
    return (root / "docs/explanation/experience.md").read_text(encoding="utf-8")


def test_worked_example_matches_the_computed_score() -> None:
    """Equal lower and upper bounds fix the quality of the encounter at 0.8."""
    sure = rules(**PLAIN, encounters__attentive={"low": 0.8, "high": 0.8})
    visit = [[Step("machine"), Step("counter", 8.0), Step("check", 1.0, 3.0)]]
    scores = build_visits(visit, sure, {"staff.tellers.attentive_share": 1}).scores(10.0)
    assert scores.score[0] == pytest.approx(-0.146, abs=0.001)
    assert scores.harm[:, 0] == pytest.approx([0.593, 0, 0], abs=0.001)
    moments = np.column_stack([scores.wait_moment, scores.encounter_moment]).ravel()
    assert moments == pytest.approx([np.nan, 0.25, 0.26, 0.4, 0.51, np.nan], abs=0.001, nan_ok=True)


def test_parameters_on_the_page_match_the_preset(text: str) -> None:
    found = default_behaviour()
    unwrapped = " ".join(text.split())
    for value, phrase in (
        (found.waiting.overestimation, "feels {} times as long"),
        (found.waiting.conditions.seated, "or {} while seated"),
        (found.waiting.power, "(1 - w/a)^{{{}}}"),
        (found.waiting.loss_aversion, r"\tanh\left(-{} \, (w/a - 1)"),
        (-found.waiting.given_up, "at most −{}."),
        (found.encounters.machine, "machine has a quality of {}."),
        (found.encounters.nobody, "a harm of {} against the staff"),
        (found.encounters.linear.best, "| `linear` | −0.8 | {} |"),
        (found.encounters.attractive.best, "| `attractive` | 0 | {} |"),
        (found.encounters.must_be.best, "| `must_be` | −0.9 | {} |"),
        (-found.encounters.must_be.worst, "| `must_be` | −{} |"),
        (-found.encounters.failed, "A failed service scores −{},"),
        (found.visits.peak, "`{} × peak"),
        (found.visits.bad_weight, "is felt {} times as strongly"),
        (found.visits.moment_of_truth, "counts {} times in the peak"),
        (SATISFIED_THRESHOLD, "*satisfied* if it scores {} or more"),
        (PROMOTER_THRESHOLD, "scoring {} or more minus the share below 0"),
    ):
        assert phrase.format(f"{value:g}") in unwrapped, phrase
    assert DETRACTOR_THRESHOLD == 0
