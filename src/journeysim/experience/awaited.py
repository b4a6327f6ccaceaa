"""The waits between contacts in which the customer is waiting for the bank, so that their days count.

The rules are explained in docs/explanation/experience.md.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

import numpy as np

from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.model.routing import FollowUp
from journeysim.experience.substance import BRIEF_MIN, can_be_felt
from journeysim.journey.expected.extras import find_steps_ahead, is_loss
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import MINUTES_PER_DAY, BoolArray


def flag_counted_waits(
    journey: Journey,
    plan: BranchPlan,
    substance: Mapping[str, float],
    is_detour: BoolArray,
    is_by_bank: BoolArray,
) -> BoolArray:
    """Mark the waits whose days count, shape (follow-ups, needs).

    ``is_detour`` comes from `flag_detours`, and ``is_by_bank`` marks the back-office steps and notices.
    """
    counts_days = np.zeros_like(is_detour)
    for number, wait in enumerate(plan.follow_ups):
        # A map does not say who chose a delay. After a setback it is the customer, unless the bank moves
        # or has turned her away.
        is_own_timing = is_detour[number] & ~is_by_bank[wait.touchpoint] & (wait.key != "if_rejected")
        counts_days[number] = _is_awaited(journey, plan, wait, substance) & ~is_own_timing
    return counts_days


def _is_awaited(journey: Journey, plan: BranchPlan, wait: FollowUp, substance: Mapping[str, float]) -> bool:
    """Return whether a wait leads to a service or a decision, and not to an extra, a message or filing."""
    ahead = find_steps_ahead(journey, plan.touchpoints[wait.touchpoint])
    if not ahead:
        return False
    is_felt = can_be_felt(journey, plan, wait, ahead, substance)
    return is_felt or _brings_decision(journey, wait, ahead, substance)


def _brings_decision(
    journey: Journey, wait: FollowUp, ahead: Collection[str], substance: Mapping[str, float]
) -> bool:
    """Return whether some steps without a real service settle something that the customer does not know yet.

    They do if the case can still be lost, or if the bank works on its file to an outcome or for days.
    """
    points = {name: journey.touchpoints[name] for name in ahead}
    rules = [rule for point in points.values() for rule in point.rules]
    if any(is_loss(journey, rule.outcome) for rule in rules):
        return True
    files = [name for name, point in points.items() if point.without_customer]
    if not files:
        return False
    has_outcome = any(rule.outcome for rule in rules)
    has_delay = not wait.is_immediate or any(rule.after is not None for rule in rules)
    takes_days = any(substance[name] * BRIEF_MIN >= MINUTES_PER_DAY for name in files)
    return has_outcome or has_delay or takes_days
