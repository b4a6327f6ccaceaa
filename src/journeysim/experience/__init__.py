"""Scores of visits: steps turned into moments, moments into scores.

Owns the rules by which a wait, an encounter and a whole visit are judged, as pure functions over arrays, and
their sums over visits. Must not know customers beyond the one visit, other banks, options, or how
anything is printed.
"""

from journeysim.experience.parameters import ExperienceRules, Score
from journeysim.experience.perception import (
    KANO,
    SELF_SERVICE,
    ExperiencePlan,
    Kano,
    compile_experience,
    condition_factor,
    encounter_score,
    perceived_wait_min,
    wait_score,
)
from journeysim.experience.score_metrics import (
    DETRACTOR,
    PROMOTER,
    SATISFIED,
    DaySums,
    ScoredReplication,
    ScoreSum,
    ScoreTotals,
    score_metrics,
    score_replication,
    scored_table,
    sum_scores,
    with_withdrawals,
)
from journeysim.experience.visits import CAUSES, SCORE_STEPS, VisitScores, score_visits

__all__ = [
    "CAUSES", "DETRACTOR", "KANO", "PROMOTER", "SATISFIED", "SCORE_STEPS", "SELF_SERVICE", "DaySums",
    "ExperiencePlan", "ExperienceRules", "Kano", "Score", "ScoreSum", "ScoreTotals", "ScoredReplication",
    "VisitScores", "compile_experience", "condition_factor", "encounter_score", "perceived_wait_min",
    "score_metrics", "score_replication", "score_visits", "scored_table", "sum_scores", "wait_score",
    "with_withdrawals",
]  # fmt: skip
