"""Touchpoints at which nobody works all day in an option, though somebody does on the baseline.

People learn that, and no longer come for them. Whoever is still led there by a failure is turned away.
"""

from __future__ import annotations

from datetime import date
from functools import lru_cache

from journeysim.branch.model.day_plan import plan_day
from journeysim.branch.model.plan import compile_map
from journeysim.identity_key import IdentityKey
from journeysim.journey import Journey


def find_unstaffed_touchpoints(baseline: Journey, option: Journey, day: date) -> frozenset[str]:
    """Touchpoints that somebody serves at some time of a date on the baseline, and nobody in an option."""
    if plan_day(option, day) is None:
        return frozenset()
    return frozenset(option.touchpoints) & _find_staffed_touchpoints(
        baseline, day
    ) - _find_staffed_touchpoints(option, day)


def has_unstaffed_touchpoints(baseline: Journey, option: Journey, days: tuple[date, ...]) -> bool:
    """Whether any touchpoint is `find_unstaffed_touchpoints` on some of the dates."""
    # Plausible worlds change numbers of a map, and neither its rosters nor its document.
    cached = _get_result_cache(
        IdentityKey(baseline.document, baseline.staff, option.document, option.staff), days
    )
    if not cached:
        cached.append(any(find_unstaffed_touchpoints(baseline, option, day) for day in days))
    return cached[0]


@lru_cache(maxsize=256)
def _get_result_cache(maps: IdentityKey, days: tuple[date, ...]) -> list[bool]:  # noqa: ARG001
    """Where the answer is kept for the next replication."""
    return []


def _find_staffed_touchpoints(journey: Journey, day: date) -> frozenset[str]:
    """Touchpoints where customers are served on a date: without a queue, or with staff at some time."""
    day_plan = plan_day(journey, day)
    return (
        frozenset()
        if day_plan is None
        else _find_staffed_in_plan(IdentityKey(compile_map(journey), day_plan))
    )


@lru_cache(maxsize=256)
def _find_staffed_in_plan(plans: IdentityKey) -> frozenset[str]:
    plan, day = plans.objects
    on_duty = [max(roster.counts) > 0 for roster in day.rosters]
    served = [any(on_duty[group] for group in line.groups) for line in plan.queue_plans]
    return frozenset(
        name
        for name, point in zip(plan.touchpoints, plan.touchpoint_plans, strict=True)
        if not point.queues or point.is_courtesy or any(served[line] for line in point.queues)
    )
