"""The cheapest shifts of all groups of people together, with which every touchpoint meets its target.

Owns the targets, the kinds of days, the shifts that may be worked, and the search.
"""

from journeysim.journey import RosterViolation
from journeysim.search.staffing.curves import MoreHours, late_hours
from journeysim.search.staffing.roster_problem import Illness, Plan, Staffing
from journeysim.search.staffing.search import staff
from journeysim.search.staffing.shifts import KindOfDay, ShiftRule, kinds_of_days
from journeysim.search.staffing.targets import Target

__all__ = [
    "Illness",
    "KindOfDay",
    "MoreHours",
    "Plan",
    "RosterViolation",
    "ShiftRule",
    "Staffing",
    "Target",
    "kinds_of_days",
    "late_hours",
    "staff",
]  # fmt: skip
