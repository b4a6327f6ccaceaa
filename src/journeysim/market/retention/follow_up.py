"""Follow-up calls to customers whose case was bad enough for a complaint, but who made none.

A call changes only what the case does to the customer's own attitude. Their stories and reviews stay as
they are.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

import numpy as np

from journeysim.branch.sampling.streams import RandomStreams
from journeysim.market.customers.satisfaction import VisitReaction, Visits, compute_complaint_share
from journeysim.market.customers.state import OURS
from journeysim.market.retention.programmes import apply_filters, iter_active_programmes
from journeysim.utils.units import BoolArray, FloatArray, IntArray

if TYPE_CHECKING:
    from journeysim.market.dynamics.option_state import OptionState


@dataclass(frozen=True)
class CallPlan:
    """The cases that our bank follows up if they go badly and draw no complaint."""

    chosen: dict[str, BoolArray]  # by programme, shape (visits,)
    forgiven: FloatArray  # shape (visits,), the share of the harm that the customer would then forgive
    # shape (2, visits), the customer's satisfaction and remembered manner before the month's cases
    attitude: FloatArray


def plan_calls(option: OptionState, visits: Visits, elapsed: int, streams: RandomStreams) -> CallPlan | None:
    """Draw the cases that each follow-up programme would call about, or return None if none is running.

    A programme makes one call per case. Several choose independently, so a customer can be called twice, and
    then forgives a share of what is left.
    """
    chosen, remains = {}, np.ones(visits.person.size)
    for name, programme, effect in iter_active_programmes(option, "follow_up", elapsed):
        is_covered = apply_filters(option, programme, option.state.tenure)[visits.person]
        is_drawn = streams.uniforms(f"follow_up/{name}", visits.luck_address) < programme.contacted_share
        chosen[name] = (visits.bank == OURS) & is_covered & is_drawn
        remains[chosen[name]] *= 1 - effect
    if not chosen:
        return None
    attitude = np.array([option.state.satisfaction[visits.person], option.state.manner[visits.person]])
    return CallPlan(chosen, 1 - remains, attitude)


def record_calls(option: OptionState, plan: CallPlan, visits: Visits, reactions: IntArray) -> None:
    """Count each programme's calls, and note what was forgiven in the cases that are still open."""
    is_silent = reactions == VisitReaction.GRUMBLES
    option.treated_counts |= {name: float((each & is_silent).sum()) for name, each in plan.chosen.items()}
    rows = np.flatnonzero(is_silent & (plan.forgiven > 0))
    for branch in option.get_our_branches():
        branch.forgive_open_cases(visits[rows], plan.forgiven[rows], plan.attitude[:, rows])


def estimate_past_forgiveness(
    option: OptionState, visits: Visits, streams: RandomStreams
) -> FloatArray | float:
    """Return the share of each case's harm that today's calls undo, on average over who complains."""
    if (plan := plan_calls(option, visits, -1, streams)) is None:
        return 0.0
    rules = option.behaviour.complaints
    silent = 1 - rules.media - compute_complaint_share(rules, option.market.complaint_factor)
    return np.asarray(plan.forgiven * silent * (visits.score < option.behaviour.word_of_mouth.bad_below))
