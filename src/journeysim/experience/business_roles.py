"""What each touchpoint of a map means for the customer's business; see `experience/business.py`."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass

import numpy as np

from journeysim.experience.substance import BRIEF_MIN, REPAIR_MIN, find_real_work, find_rest
from journeysim.journey.expected.routes import find_all_targets, find_next_targets, follow_next_routes
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import BoolArray, FloatArray

_MESSAGE_CHANNELS = frozenset({"sms", "text", "email", "mail", "post", "letter", "短信", "邮件", "信函"})


@dataclass(frozen=True)
class BusinessRoles:
    """The roles of a map's touchpoints. The arrays have shape (touchpoints,)."""

    is_courtesy: BoolArray
    is_aside: BoolArray  # a courtesy, a message or a mere passage, none of which does any business
    is_needed: BoolArray  # whether it does business, or always leads to a step that does
    is_fix: BoolArray  # whether it is what the map does about a failure or a missed deadline
    is_repeated: BoolArray  # whether a case can come back to it
    repair_share: FloatArray  # how much of a repair its service makes; see `REPAIR_MIN`
    has_eventful_waits: bool  # whether business can be lost or repaired between contacts


def assign_roles(
    journey: Journey, names: Collection[str], substance: Mapping[str, float], machines: Collection[str]
) -> BusinessRoles:
    """Return the roles of the named touchpoints, of which the ``machines`` serve without staff."""
    points = journey.touchpoints
    served = {name for name, point in points.items() if point.queue or point.same_server or point.blame}
    served.update(machines)
    back = {name for name, point in points.items() if point.lane == "back"}
    unserved = points.keys() - served - back
    courtesies = {name for name, point in points.items() if point.kano == "attractive"}
    length = {name: substance[name] * BRIEF_MIN / REPAIR_MIN for name in names}
    messages = {n for n in unserved if length[n] < 1 or points[n].channel.lower() in _MESSAGE_CHANNELS}
    asides = courtesies | messages
    fixes = _find_fixes(journey, asides, unserved)
    real_work = {name for name in find_real_work(journey) if substance[name] >= 1}
    repeated = {name for name in served if name in find_rest(journey, find_all_targets(points[name]))}

    def flag(members: Collection[str]) -> BoolArray:
        return np.array([name in members for name in names], dtype=np.bool_)

    files = [name for name, point in points.items() if point.without_customer]
    lengths = np.array(list(length.values()), dtype=np.float64)
    has_deadline = any(need.deadline for need in journey.needs.values())
    return BusinessRoles(
        is_courtesy=flag(courtesies),
        is_aside=flag(asides),
        is_needed=flag(_find_needed(journey, asides, served | back)),
        is_fix=flag(fixes),
        is_repeated=flag(repeated - asides),
        repair_share=np.maximum(lengths, flag(real_work)) * flag(served - back - asides),
        has_eventful_waits=has_deadline or any(name in fixes or points[name].failure_rate for name in files),
    )


def _find_fixes(journey: Journey, asides: set[str], unserved: set[str]) -> set[str]:
    """Return the first steps of business after a failure or a missed deadline.

    A step without a server that the usual route takes too, such as the walk to the door, fixes nothing.
    """
    points = journey.touchpoints
    usual = follow_next_routes(journey, (need.start for need in journey.needs.values()), points)
    passed = asides | (unserved & usual)
    starts = [to for point in points.values() if point.failure_rate for to in point.list_targets("failed")]
    starts += [name for need in journey.needs.values() for name in need.entry_points[1:]]
    return follow_next_routes(journey, starts, passed) - passed


def _find_needed(journey: Journey, asides: set[str], services: set[str]) -> set[str]:
    """Return the steps of business, and the asides from which every route leads on to a service."""
    routes = {name: find_next_targets(journey.touchpoints[name]) for name in asides}
    ahead = services - asides
    while gates := {name for name in asides - ahead if routes[name] and routes[name] <= ahead}:
        ahead |= gates
    return ahead | (journey.touchpoints.keys() - asides)
