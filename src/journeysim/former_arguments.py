"""Exports of ``experience`` that also accept the arguments of 0.8.0, which needed fewer parameters."""

from __future__ import annotations

import warnings

from journeysim.branch.batches import SimulatedDays
from journeysim.experience.outcomes import (
    FeltEndings,
    add_outcome_scores as _add_outcome_scores,
    score_endings as _score_endings,
)
from journeysim.experience.parameters import ExperienceRules, WaitingRules
from journeysim.experience.visits import VisitScores
from journeysim.market.parameters.presets import default_behaviour


def add_outcome_scores(
    scores: VisitScores, batch: SimulatedDays, rules: ExperienceRules | None = None
) -> VisitScores:
    """Add the scores of each case's outcome and of a broken promise to its last visit."""
    return _add_outcome_scores(scores, batch, _complete_rules(rules))


def score_endings(batch: SimulatedDays, rules: ExperienceRules | WaitingRules) -> FeltEndings | None:
    """Rate the cases that ended between visits, or return None if there are none."""
    return _score_endings(batch, _complete_rules(rules))


def _complete_rules(rules: ExperienceRules | WaitingRules | None) -> ExperienceRules:
    """Take any missing parameters from the default behaviour, with a warning."""
    if isinstance(rules, ExperienceRules):
        return rules
    message = "pass the whole behaviour as `rules`; the missing parameters are taken from the default one"
    warnings.warn(message, DeprecationWarning, stacklevel=3)
    return default_behaviour().model_copy(update={} if rules is None else {"waiting": rules})
