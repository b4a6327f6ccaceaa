"""Which waits of a map are open, and which contacts can affect them."""

from __future__ import annotations

from dataclasses import dataclass
from functools import lru_cache

import numpy as np

from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.model.routing import HOLDS_SERVER, LEAVE, FollowUp
from journeysim.identity_key import IdentityKey
from journeysim.journey import Journey
from journeysim.units import BoolArray


@dataclass(frozen=True)
class Timing:
    """Which waits are open, and what a contact at each touchpoint can affect."""

    is_held: BoolArray  # shape (needs, follow-ups), whether the rule begins an open wait
    has_dated_waits: bool  # whether any does not
    is_queued: BoolArray  # shape (touchpoints,), whether a visit that starts here can reach a queue
    needs_branch: BoolArray  # shape (touchpoints,), whether it can reach a queue or a custom rule
    must_stop: BoolArray  # shape (touchpoints,), whether such a visit can affect the open cases
    has_timed_contacts: bool  # whether a wait can end with a contact at a moment instead of on a date
    queues_matter: bool  # whether what happens in the queues can affect the open cases
    is_interleaved: bool  # whether a contact during the day can move the beginning of another wait


def compile_timing(journey: Journey, plan: BranchPlan, ruled: frozenset[str]) -> Timing:
    """Return the cached `Timing` of a map, given the touchpoints with custom rules."""
    parts = plan.touchpoint_plans, plan.queue_plans, plan.follow_ups, plan.group_plans
    return _compile_timing(IdentityKey(journey, *parts), ruled)


def list_file_groups(plan: BranchPlan) -> list[int]:
    """Return the staff groups that work on files."""
    queues = {queue for point in plan.touchpoint_plans if point.without_customer for queue in point.queues}
    return sorted({group for queue in queues for group in plan.queue_plans[queue].groups})


@lru_cache(maxsize=64)
def _compile_timing(key: IdentityKey, ruled: frozenset[str]) -> Timing:
    journey, points, queues, rules, _ = key.objects
    names = {name: number for number, name in enumerate(journey.touchpoints)}
    is_held = [
        bool(journey.channels or rule.is_timed or rule.enquiries or points[rule.touchpoint].without_customer)
        for rule in rules
    ]
    has_deadline = np.array([need.deadline is not None for need in journey.needs.values()])
    is_open = has_deadline[:, None] | np.array(is_held, dtype=np.bool_)
    reaches, begins_wait = np.eye(len(points), dtype=np.bool_), np.zeros(len(points), dtype=np.bool_)
    timed = {rule.touchpoint for rule in rules if rule.is_timed}
    for number, point in enumerate(points):
        if point.without_customer:
            timed.add(point.if_failed)
            continue
        for target in {
            *point.route.targets.ravel().tolist(),
            point.if_failed,
            point.if_balked,
            point.if_rejected,
        }:
            if target > LEAVE:
                reaches[number, target % HOLDS_SERVER] = True
            elif target < LEAVE and (rule := FollowUp.decode_target(target)) < len(rules):
                begins_wait[number] |= is_open[:, rule].any()
    has_queue = np.array([bool(point.queues) and not point.without_customer for point in points])
    # A custom rule can read any queue, and send the customer anywhere.
    has_rule = np.array([name in ruled for name in names])
    is_queued, needs_branch, leads_to_wait = (
        _flag_origins(reaches, each) for each in (has_queue, has_queue | has_rule, begins_wait | has_rule)
    )
    in_person, on_files = (
        {g for p in points if p.without_customer == is_file for q in p.queues for g in queues[q].groups}
        for is_file in (False, True)
    )
    queues_matter = bool(ruled or (has_queue & leads_to_wait).any() or in_person & on_files)
    contacts = [number for number in timed - {LEAVE} if not points[number].without_customer]
    enquiries = [names[rule.enquiries[0]] for rule in rules if rule.enquiries]
    return Timing(
        is_held=is_open,
        has_dated_waits=not is_open.all(),
        is_queued=is_queued,
        needs_branch=needs_branch,
        must_stop=leads_to_wait | (is_queued & queues_matter),
        has_timed_contacts=bool(contacts),
        queues_matter=queues_matter,
        is_interleaved=queues_matter and bool(needs_branch[contacts + enquiries].any()),
    )


def _flag_origins(reaches: BoolArray, targets: BoolArray) -> BoolArray:
    """Return the touchpoints from which a visit can get to a target, given its single moves."""
    while not np.array_equal(origins := reaches @ targets, targets):
        targets = origins
    return targets
