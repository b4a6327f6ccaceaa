"""The acceptable wait that a customer keeps if an option lets her file go past a contact.

Without the contact, two of the baseline's waits become one. She accepts as much for it as for both, because
sparing her a trip does not make her less patient.
"""

from __future__ import annotations

from collections.abc import Iterator

from journeysim.journey.checks.rework import Route, find_rework, map_planned_routes
from journeysim.journey.expected.withdrawals import get_delay
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import LEAVE, RoutingRule, find_reachable_nodes


def find_skipped_limits(journey: Journey) -> dict[Route, Distribution]:
    """Return what each route that takes a file past a contact adds to the acceptable wait.

    There must be a limit to add it to, so the waits of rework then repeat the one that they interrupt.
    """
    if (baseline := journey._roles_basis) is None:
        return {}
    routes = [
        (name, target)
        for name, point in journey.touchpoints.items()
        for rule in point.get_rules("next")
        for target, _share in rule.targets
        if target != LEAVE and (rule.after is not None or journey.touchpoints[target].without_customer)
    ]
    rework, limits = find_rework(journey), {}
    for origin, target in routes:
        is_file = journey.touchpoints[origin].without_customer
        if (
            is_file
            and (origin, target) not in rework.routes
            and not _has_new_limit(journey, baseline, origin)
        ):
            limits[origin, target] = _find_limit_between(baseline, origin, target)
    if any(limits.values()):
        for origin, target in routes:
            if origin in rework.side_steps:
                limits[origin, target] = next(filter(None, _list_limits(journey, target)), None)
    return {route: limit for route, limit in limits.items() if limit is not None}


def _find_limit_between(baseline: Journey, file: str, step: str) -> Distribution | None:
    """Return the limit of the wait for a step, if a contact always separates that step from a file."""
    planned = map_planned_routes(baseline)
    if not {file, step} <= planned.keys() or step in _follow_file(baseline, planned, file):
        return None
    passed = find_reachable_nodes([file], lambda name: planned[name] - {step})
    wait = next((rule for contact, rule in _iter_waits_for(baseline, step) if contact in passed), None)
    if wait is None:
        return None
    if wait.acceptable_wait is not None:
        return wait.acceptable_wait
    # A wait without a limit brings its length, so that it uses up none of the other's.
    return get_delay(wait) if wait.after is not None else baseline.touchpoints[step].service_time


def _has_new_limit(journey: Journey, baseline: Journey, file: str) -> bool:
    """Return whether an option states its own limit for the wait that a file is part of."""
    usual = _list_limits(baseline, file)
    return any(limit not in usual for limit in _list_limits(journey, file))


def _list_limits(journey: Journey, step: str) -> list[Distribution | None]:
    return [rule.acceptable_wait for _contact, rule in _iter_waits_for(journey, step)]


def _iter_waits_for(journey: Journey, step: str) -> Iterator[tuple[str, RoutingRule]]:
    """Yield the planned contacts, and their rules, after which a case comes to a step without another."""
    planned, side_steps = map_planned_routes(journey), find_rework(journey).side_steps
    for name, point in journey.touchpoints.items():
        for rule in () if point.without_customer or name in side_steps else point.get_rules("next"):
            targets = planned[name].intersection(dict(rule.targets))
            if any(step in _follow_file(journey, planned, each) for each in targets):
                yield name, rule


def _follow_file(journey: Journey, planned: dict[str, set[str]], start: str) -> set[str]:
    """Return the steps from one to the next contacts, including these."""
    points = journey.touchpoints
    return find_reachable_nodes([start], lambda name: planned[name] if points[name].without_customer else ())
