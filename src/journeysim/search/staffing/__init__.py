"""Shift optimisation, which finds the cheapest shifts that meet every touchpoint's service target.

- ``targets``: service-level targets, and the staff groups that serve each touchpoint.
- ``shifts``: allowed shifts and breaks, and the day types that need their own shifts.
- ``curves``: simulated curves of late customers against staff on duty.
- ``roster_problem``: the inputs and results of roster planning, including named employees.
- ``program``: the integer program that finds the cheapest roster.
- ``search``: `staff`, which alternates between solving the program and simulating its roster.
- ``findings``: what the search recommends.
"""

from journeysim.journey import RosterViolation
from journeysim.search.staffing.curves import ExtraShift, propose_extra_shifts
from journeysim.search.staffing.roster_problem import Illness, RosterPlan, Staffing
from journeysim.search.staffing.search import staff
from journeysim.search.staffing.shifts import RosterDayKind, ShiftRule, classify_days
from journeysim.search.staffing.targets import Target, find_file_groups, suggest_headcounts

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
    "find_file_groups",
    "propose_extra_shifts",
    "staff",
    "suggest_headcounts",
]  # fmt: skip
