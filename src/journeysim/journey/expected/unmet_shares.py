"""How many of the customers who pass a step still have an unmet need, computed without simulation."""

from __future__ import annotations

from itertools import product

import numpy as np

from journeysim.journey.expected.need_roles import assign_need_roles
from journeysim.journey.expected.planned_flows import compute_next_shares, count_passages
from journeysim.journey.schema.model import Journey

_UNMET, _MET = range(2)


def compute_unmet_shares(journey: Journey, segment: str, need: str) -> dict[str, float]:
    """Return the share of those for whom a step succeeds whose need is still unmet, if there are any.

    Assumption: nobody leaves a queue or misses a deadline, and no route depends on an earlier failure.
    """
    roles, points = assign_need_roles(journey)[need], journey.touchpoints
    if not (roles.unserved_exits or roles.unrepaired_exits):
        return {}
    repairs, names = roles.services - roles.sequels, list(points)
    moves = np.zeros((2, len(names), 2, len(names)))
    for state, (number, name) in product((_UNMET, _MET), enumerate(names)):
        for key, share in points[name].result_shares.items():
            if key == "next":
                after = _MET if name in repairs else state
            else:
                after = _UNMET if name in roles.needed else state
            moves[state, number, after] += share * compute_next_shares(journey, segment, need, name, key)
    passages = count_passages(moves.reshape(2 * len(names), -1))
    unmet, met = passages[names.index(journey.needs[need].start)].reshape(2, -1).round(9).tolist()
    return {
        name: without / (without + served)
        for name, without, served in zip(names, unmet, met, strict=True)
        if without and name not in repairs
    }
