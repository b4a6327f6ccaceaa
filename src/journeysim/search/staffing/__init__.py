"""The cheapest shifts of all groups of people together, with which every touchpoint meets its target.

Owns the targets, the kinds of days, the shifts that may be worked, and the search.
"""

from journeysim.journey import RosterViolation
from journeysim.search.staffing.curves import ExtraShift, propose_extra_shifts
from journeysim.search.staffing.roster_problem import Illness, RosterPlan, Staffing
from journeysim.search.staffing.search import staff
from journeysim.search.staffing.shifts import RosterDayKind, ShiftRule, classify_days
from journeysim.search.staffing.targets import Target

__all__ = [
    "ExtraShift",
    "Illness",
    "RosterDayKind",
    "RosterPlan",
    "RosterViolation",
    "ShiftRule",
    "Staffing",
    "Target",
    "classify_days",
    "propose_extra_shifts",
    "staff",
]  # fmt: skip
