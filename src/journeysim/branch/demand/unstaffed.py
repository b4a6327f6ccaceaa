"""Touchpoints that are staffed in the baseline but unstaffed all day in an option.

Customers learn about the change and stop coming for these touchpoints. A customer who is routed to one after
a failed service is turned away.
"""

from __future__ import annotations

from collections.abc import Hashable
from datetime import date

from journeysim.branch.model.day_plan import DayPlan, plan_day
from journeysim.branch.model.plan import compile_map
from journeysim.journey.schema.model import Journey
from journeysim.utils.identity_key import IdentityKey, cache_by_identity


def find_unstaffed_touchpoints(baseline: Journey, option: Journey, day: date) -> frozenset[str]:
    """Return the touchpoints that a what-if option leaves without their usual staff on a date."""
    if (day_plan := plan_day(option, day)) is None or (usual := plan_day(baseline, day)) is None:
        return frozenset()
    return _find_unstaffed_in_plans(baseline, usual, option, day_plan)


def _make_roster_key(baseline: Journey, option: Journey, days: tuple[date, ...]) -> Hashable:
    # Parameter sampling changes only a map's numbers, so its rosters and document identify the result.
    return IdentityKey(baseline.document, baseline.staff, option.document, option.staff), days


@cache_by_identity(maxsize=256, key=_make_roster_key)
def has_unstaffed_touchpoints(baseline: Journey, option: Journey, days: tuple[date, ...]) -> bool:
    """Return whether an option leaves a normally staffed touchpoint unstaffed on at least one date."""
    return any(find_unstaffed_touchpoints(baseline, option, day) for day in days)


@cache_by_identity(maxsize=256)
def _find_unstaffed_in_plans(
    baseline: Journey, usual: DayPlan, option: Journey, day_plan: DayPlan
) -> frozenset[str]:
    lost = _find_staffed_touchpoints(baseline, usual) - _find_staffed_touchpoints(option, day_plan)
    return lost.intersection(option.touchpoints)


def _find_staffed_touchpoints(journey: Journey, day: DayPlan) -> frozenset[str]:
    """Return the touchpoints that have staff at some time on a day, or that need no staff."""
    plan = compile_map(journey)
    on_duty = [max(roster.counts) > 0 for roster in day.rosters]
    served = [any(on_duty[group] for group in line.groups) for line in plan.queue_plans]
    return frozenset(
        name
        for name, point in zip(plan.touchpoints, plan.touchpoint_plans, strict=True)
        if not point.queues
        or point.is_courtesy
        or point.without_customer  # files wait for the staff to return
        or any(served[line] for line in point.queues)
    )
