"""Where the customers of one segment and need go if nothing goes wrong."""

from __future__ import annotations

from collections.abc import Collection

import numpy as np

from journeysim.journey.expected.routes import iter_rule_shares
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import LEAVE
from journeysim.utils.units import FloatArray

_DAMPING = 1e-9
"""Keeps the counts finite on a route that loops for ever."""


def count_planned_steps(
    journey: Journey, segment: str, need: str, stop_at: Collection[str] = ()
) -> FloatArray:
    """Return how often a case at one step comes to another, shape (steps, steps).

    A case that reaches one of ``stop_at`` goes no further.
    """
    moves = np.zeros((len(journey.touchpoints), len(journey.touchpoints)))
    for number, name in enumerate(journey.touchpoints):
        if name not in stop_at:
            moves[number] = compute_next_shares(journey, segment, need, name)
    return count_passages(moves)


def count_passages(moves: FloatArray) -> FloatArray:
    """Return how often a case in one state comes to another, given the shares that move on from each."""
    return np.asarray(np.linalg.inv(np.eye(len(moves)) - moves * (1 - _DAMPING)))


def compute_next_shares(
    journey: Journey, segment: str, need: str, name: str, key: str = "next"
) -> FloatArray:
    """Return the shares of a route's customers who go on to each step, shape (steps,)."""
    shares = dict.fromkeys(journey.touchpoints, 0.0)
    point = journey.touchpoints[name]
    for route in iter_rule_shares(point, segment, need, failed_before=key == "if_failed", key=key):
        if route.target != LEAVE:
            shares[route.target] += route.share
    return np.array(list(shares.values()))
