"""Searches that run a what-if many times over to answer one question.

- ``golden_point`` (`golden`): which single small change helps customers most?
- ``budget`` (`golden --budget`): which changes together bring most for a yearly sum?
- ``branches`` (`run` of a question about all branches): where does an option do most?
- ``selection`` (`select`): which of many options is best? ``kim_nelson`` is its statistical procedure.
- ``sensitivity_analysis`` (`sensitivity`): which assumptions carry the answer?
- ``staffing`` (`staff`): which shifts meet the targets for the least money?
- ``first_ideas`` (`run` of a map alone): what is worth trying first?

`golden` and `sensitivity` move a scenario's numbers: ``parameters`` says how each kind of number moves,
``moves`` lists those of a scenario, and ``ranking`` compares them under the same luck.

Must not know the command line, nor how a run is simulated beyond calling it.
"""

from journeysim.answer import amount
from journeysim.search.branches import (
    BranchRanking,
    Offer,
    Spread,
    best_for,
    in_some_branch,
    rank_branches,
)
from journeysim.search.budget import Change, Spending, Step, budget_answer, budget_document, spend
from journeysim.search.compatibility import kind_text, setting_text, write_shifts
from journeysim.search.first_ideas import (
    load_suggested_options as load_suggested_options,
    run_suggested_options as run_suggested_options,
)
from journeysim.search.golden_point import (
    DEFAULT_FRESH,
    DEFAULT_SCREENING,
    Gain,
    Golden,
    golden,
    golden_answer,
    golden_document,
)
from journeysim.search.kim_nelson import Selection, SelectionRule
from journeysim.search.ranking import for_a_year, sign_of, usual_metric
from journeysim.search.selection import Selected, select, usual_lead
from journeysim.search.sensitivity_analysis import (
    End,
    Sensitivity,
    Swing,
    Unknown,
    Unknowns,
    metric_column,
    sensitivity,
    sensitivity_answer,
    sensitivity_document,
    unit_text,
    value_text,
)
from journeysim.search.staffing import Illness, ShiftRule, Staffing, Target, staff
from journeysim.search.staffing.roster_problem import TODAY
from journeysim.search.staffing.search import DEFAULT_REPLICATIONS
from journeysim.search.staffing.shifts import parse_lengths, parse_minutes
from journeysim.search.staffing.targets import parse_target

__all__ = [
    "DEFAULT_FRESH", "DEFAULT_REPLICATIONS", "DEFAULT_SCREENING", "TODAY", "BranchRanking", "Change", "End",
    "Gain", "Golden", "Illness", "Offer", "Selected", "Selection", "SelectionRule", "Sensitivity",
    "ShiftRule", "Spending", "Spread", "Staffing", "Step", "Swing", "Target", "Unknown", "Unknowns",
    "amount", "best_for", "budget_answer", "budget_document", "for_a_year", "golden", "golden_answer",
    "golden_document", "in_some_branch", "kind_text", "metric_column", "parse_lengths", "parse_minutes",
    "parse_target", "rank_branches", "select", "sensitivity", "sensitivity_answer", "sensitivity_document",
    "setting_text", "sign_of", "spend", "staff", "unit_text", "usual_lead", "usual_metric", "value_text",
    "write_shifts",
]  # fmt: skip
