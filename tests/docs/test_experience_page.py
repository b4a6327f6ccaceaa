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
    """Equal lower and upper bounds fix the encounter qualities at 0.8 and 0.3."""
    quality = {"attentive": {"low": 0.8, "high": 0.8}, "indifferent": {"low": 0.3, "high": 0.3}}
    sure = rules(**PLAIN, **{f"encounters__{kind}": bounds for kind, bounds in quality.items()})
    visit = [[Step("door", 0.5), Step("counter", 8.0)]]
    changes = {
        "staff.greeters.attentive_share": 1,
        "staff.tellers.attentive_share": 0,
        "touchpoints.counter.moment_of_truth": True,
    }
    scores = build_visits(visit, sure, changes).scores(10.0)
    assert scores.score[0] == pytest.approx(-0.288, abs=0.001)
    moments = np.column_stack([scores.wait_moment, scores.encounter_moment]).ravel()
    assert moments == pytest.approx([np.nan, 0.357, 0.260, -0.350], abs=0.001, nan_ok=True)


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
