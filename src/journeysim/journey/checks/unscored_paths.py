"""The warning about customers who count as served, although nothing on their way gives them a score."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from journeysim.journey.checks.routes import RuleShare, iter_rule_shares
from journeysim.journey.checks.workload import find_arriving_kinds
from journeysim.journey.schema.model import SELF_SERVICE_CHANNELS, Journey
from journeysim.journey.schema.problems import MapChecker
from journeysim.journey.schema.touchpoints import LEAVE, Touchpoint, find_reachable_nodes
from journeysim.language import gettext_noop


def warn_of_unscored_paths(checker: MapChecker) -> None:
    """Warn at each step after which a case can end as served without having had a scored step."""
    journey = checker.journey
    ends = {name for kind in find_arriving_kinds(journey) for name in _iter_unscored_ends(journey, *kind)}
    for name in filter(ends.__contains__, journey.touchpoints):
        checker.warn(
            ("touchpoints", name),
            gettext_noop(
                "customers can leave here without having had a step that is scored, so their mood alone "
                "leaves about half of them dissatisfied"
            ),
            hint=gettext_noop("if this step serves them, add blame: product to it"),
        )


def _iter_unscored_ends(journey: Journey, segment: str, need: str) -> Iterator[str]:
    """Yield the steps at which some customers' only visit ends, with no score before or at that step."""
    list_routes = partial(_list_unscored_routes, journey, segment, need)
    reached = find_reachable_nodes(
        [journey.needs[need].start], lambda name: {route.target for route in list_routes(name)} - {LEAVE}
    )
    for name in reached:
        if journey.touchpoints[name].lane == "front" and any(
            _is_plain_exit(journey, route) for route in list_routes(name)
        ):
            yield name


def _list_unscored_routes(journey: Journey, segment: str, need: str, name: str) -> list[RuleShare]:
    """Return the routes on which a visit goes on or ends after a step, or none if that step is scored."""
    point = journey.touchpoints[name]
    if _is_scored(point) or point.without_customer:  # the news of work on a file is scored
        return []
    routes = iter_rule_shares(point, segment, need, failed_before=False)
    return [route for route in routes if route.share > 0 and route.rule.after is None]


def _is_scored(point: Touchpoint) -> bool:
    """Return whether a step of a first visit is an encounter even if it does not fail."""
    return bool(point.queue or point.blame or point.channel in SELF_SERVICE_CHANNELS)


def _is_plain_exit(journey: Journey, route: RuleShare) -> bool:
    """Return whether a route ends a case that is not lost, and whose outcome has no score either."""
    outcome = journey.outcomes.get(route.rule.outcome or "")
    return route.target == LEAVE and not (outcome and (outcome.score or outcome.kind == "loss"))
