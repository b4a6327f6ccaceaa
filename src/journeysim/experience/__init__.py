"""Scores of visits: steps turned into moments, moments into scores.

Owns the rules by which a wait, an encounter and a whole visit are judged, as pure functions over arrays, and
their sums over visits. Must not know customers beyond the one visit, other banks, options, or how
anything is printed.
"""

from typing import TYPE_CHECKING

from journeysim.experience.parameters import ExperienceRules, Score
from journeysim.experience.perception import (
    KANO_CATEGORIES,
    SELF_SERVICE_CHANNELS,
    ExperiencePlan,
    Kano,
    compile_experience,
    condition_factor,
    encounter_score,
    perceived_wait_min,
    wait_score,
)
from journeysim.experience.score_metrics import (
    DETRACTOR_THRESHOLD,
    PROMOTER_THRESHOLD,
    SATISFIED_THRESHOLD,
    ScoredReplication,
    ScoreSum,
    ScoreTotals,
    TotalsByDayKind,
    build_scored_table,
    compute_score_metrics,
    score_replication,
    sum_scores,
    with_withdrawals,
)
from journeysim.experience.visits import HARM_CAUSES, SCORE_SCALE, VisitScores, score_visits
from journeysim.former_names import forward_former_names

__all__ = [
    "DETRACTOR_THRESHOLD",
    "HARM_CAUSES",
    "KANO_CATEGORIES",
    "PROMOTER_THRESHOLD",
    "SATISFIED_THRESHOLD",
    "SCORE_SCALE",
    "SELF_SERVICE_CHANNELS",
    "ExperiencePlan",
    "ExperienceRules",
    "Kano",
    "Score",
    "ScoreSum",
    "ScoreTotals",
    "ScoredReplication",
    "TotalsByDayKind",
    "VisitScores",
    "build_scored_table",
    "compile_experience",
    "compute_score_metrics",
    "condition_factor",
    "encounter_score",
    "perceived_wait_min",
    "score_replication",
    "score_visits",
    "sum_scores",
    "wait_score",
    "with_withdrawals",
]  # fmt: skip

if not TYPE_CHECKING:
    __getattr__ = forward_former_names(__name__)
