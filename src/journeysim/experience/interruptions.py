"""The contacts that only interrupt a wait for the bank: messages, which are no service, and rework.

The rules are explained in docs/explanation/experience.md.
"""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np

from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.model.routing import FollowUp
from journeysim.experience.substance import BRIEF_MIN
from journeysim.journey.checks.rework import MESSAGE_MIN, find_rework, map_planned_routes
from journeysim.journey.expected.routes import find_steps_from
from journeysim.journey.schema.channel_kinds import is_app_channel
from journeysim.journey.schema.model import PHONE_CHANNELS, Journey
from journeysim.journey.schema.touchpoints import find_reachable_nodes
from journeysim.utils.units import FloatArray

STAGE_MIN = 25.0
"""Assumption: this much of the customer's own work between two waits divides them as fully as a visit."""


def list_message_minutes(journey: Journey, plan: BranchPlan, substance: Mapping[str, float]) -> FloatArray:
    """Return each step's usual minutes if it can be part of a message, or else infinity, shape (steps,)."""

    def measure(name: str) -> float:
        point = journey.touchpoints[name]
        if point.lane == "back":
            return 0.0
        needs_no_trip = (
            is_app_channel(point.channel) or point.channel in PHONE_CHANNELS or not substance[name]
        )
        return substance[name] * BRIEF_MIN if needs_no_trip and not point.moment_of_truth else np.inf

    return np.array(list(map(measure, plan.touchpoints)))


def compute_stage_shares(minutes: FloatArray) -> FloatArray:
    """Return how far contacts of some lengths are a stage of their own, from 0 for a mere message to 1."""
    return np.clip((minutes - MESSAGE_MIN) / (STAGE_MIN - MESSAGE_MIN), 0.0, 1.0)


def rank_waits(journey: Journey, plan: BranchPlan) -> FloatArray:
    """Return `Clock.place` for each follow-up, and then for no wait. The array is empty without rework."""
    rework, points = find_rework(journey), journey.touchpoints
    if not rework.routes:
        return np.zeros(0)
    planned = map_planned_routes(journey)
    ahead = {name: find_steps_from(journey, [name]) for name in points}

    def rank(wait: FollowUp) -> float:
        origin, target = wait.origin, plan.touchpoints[wait.touchpoint]
        if origin in rework.side_steps:
            return np.inf
        if wait.key != "next":
            return np.nan  # the return after a setback is judged as a repair
        is_in_loop = origin in ahead[target]
        if (origin, target) in rework.routes:
            return np.inf if is_in_loop or points[target].without_customer else np.nan
        steps_left = find_reachable_nodes([target], planned.__getitem__)
        return len(steps_left) if is_in_loop and origin not in steps_left else np.nan

    return np.array([*map(rank, plan.follow_ups), np.nan])
