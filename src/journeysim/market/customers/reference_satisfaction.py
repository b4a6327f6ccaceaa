"""The effect of visits on satisfaction in plain Python, as a readable reference for ``satisfaction.c``.

Runs use only the C code. The sources are listed in ``satisfaction``.
"""

from __future__ import annotations

from journeysim.branch import RandomStreams
from journeysim.market.customers.satisfaction import VisitReaction, Visits, compute_complaint_share
from journeysim.market.customers.state import OURS, State
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.units import FloatArray


def update_reference_satisfaction(
    state: State,
    visits: Visits,
    behaviour: Behaviour,
    residual_harm: FloatArray,
    streams: RandomStreams,
    complaint_factor: float = 1.0,
) -> list[VisitReaction]:
    """Update ``state`` visit by visit and return the reactions, exactly as `update_satisfaction` does."""
    rules, complaints, reactions = behaviour.satisfaction, behaviour.complaints, []
    luck = streams.uniforms("complaint", visits.luck_address)
    for person, bank, score, harm, u in zip(
        visits.person, visits.bank, visits.score, visits.harm.T, luck, strict=True
    ):
        complain = compute_complaint_share(complaints, complaint_factor if bank == OURS else 1.0)
        if score >= behaviour.word_of_mouth.bad_below:
            reaction = VisitReaction.CONTENT
        elif u < complaints.media:
            reaction = VisitReaction.GOES_PUBLIC
        else:
            reaction = VisitReaction.COMPLAINS if u < complaints.media + complain else VisitReaction.GRUMBLES
        reactions.append(reaction)
        # The bank's answer to a complaint undoes part of the damage.
        remains = residual_harm[bank] if reaction == VisitReaction.COMPLAINS else 1.0
        step = rules.later_visit if state.visits[person] else rules.first_visit
        gap = score - state.satisfaction[person]
        state.satisfaction[person] += gap * (step if gap >= 0 else remains * min(step * rules.downwards, 1.0))
        state.memory[:, person] += step * (remains * harm - state.memory[:, person])
        state.visits[person] += 1
        state.idle[person] = 0
    return reactions
