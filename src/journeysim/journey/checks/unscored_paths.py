"""Which steps without staff are scored, and the warning about customers who are served without any score."""

from __future__ import annotations

from collections.abc import Collection

from journeysim.journey.expected.routes import RuleShare, find_all_targets, iter_rule_shares
from journeysim.journey.expected.workload import find_arriving_kinds
from journeysim.journey.schema.channel_kinds import is_self_service_channel
from journeysim.journey.schema.hints.problems import MapChecker
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import LEAVE, Touchpoint, find_reachable_nodes
from journeysim.language import gettext_noop, lazy_format


def find_notices(journey: Journey) -> set[str]:
    """Return the touchpoints that end a wait with news and no service, such as a letter.

    A notice is scored like a self-service step that works, and costs the customer no effort.
    """
    points = journey.touchpoints
    after_waits = {name for need in journey.needs.values() for name in need.entry_points[1:]}
    for origin in points.values():
        if origin.without_customer:
            after_waits |= find_all_targets(origin)
        after_waits.update(
            name for rule in origin.rules if rule.after is not None for name, _ in rule.targets
        )

    def is_bare(name: str) -> bool:
        point = points[name]
        stays = [
            target for rule in point.get_rules("next") if rule.after is None for target, _ in rule.targets
        ]
        goes_on = any(target in points and not points[target].without_customer for target in stays)
        return point.lane == "front" and not _has_service(point) and not goes_on

    return set(filter(is_bare, after_waits & points.keys()))


def _has_service(point: Touchpoint) -> bool:
    """Return whether the customer feels a step even if it does not fail."""
    has_server = point.queue or point.blame or is_self_service_channel(point.channel)
    return bool(has_server) and not point.without_customer


def warn_of_unscored_paths(checker: MapChecker) -> None:
    """Warn at the longest step of each path on which a case ends as served without a scored step."""
    journey, points = checker.journey, checker.journey.touchpoints
    scored = find_notices(journey) | {name for name, point in points.items() if _has_service(point)}
    blamed = set[str]()
    for kind in find_arriving_kinds(journey):
        while minutes := _measure_unscored_steps(journey, *kind, scored | blamed):
            blamed.add(max(minutes, key=minutes.__getitem__))
    for name in filter(blamed.__contains__, points):
        checker.warn(
            ("touchpoints", name),
            gettext_noop(
                "customers can come here and leave without any step that is scored, so their mood alone "
                "leaves about half of them dissatisfied"
            ),
            hint=_build_hint(journey),
        )


def _build_hint(journey: Journey) -> str:
    hint = lazy_format(
        "if this step serves them, add blame: product to it; if they walk away unserved, end their "
        "route as in {}, and add {} under outcomes",
        "{to: leave, outcome: walked away}",
        "walked away: {kind: loss}",
    )
    if any(each.kind == "success" for each in journey.outcomes.values()):
        return hint
    return lazy_format("{}; the others then need an outcome of kind: success", hint)


def _measure_unscored_steps(
    journey: Journey, segment: str, need: str, scored: Collection[str]
) -> dict[str, float]:
    """Return the mean minutes of each front-office step on a path that ends without any score."""
    routes = {
        name: [each for each in iter_rule_shares(point, segment, need, failed_before=False) if each.share > 0]
        for name, point in journey.touchpoints.items()
        if name not in scored
    }

    def find_unscored_from(start: str) -> set[str]:
        return find_reachable_nodes(
            {start} & routes.keys(), lambda name: {route.target for route in routes[name]} & routes.keys()
        )

    reached = find_unscored_from(journey.needs[need].start)
    # A case that ends in the back office is scored by the news of it.
    front = {
        name: each for name, each in journey.touchpoints.items() if name in reached and each.lane == "front"
    }
    ends = {name for name in front if any(_is_plain_exit(journey, route) for route in routes[name])}
    return {
        name: point.estimate_service_min(segment, need)
        for name, point in front.items()
        if ends & find_unscored_from(name)
    }


def _is_plain_exit(journey: Journey, route: RuleShare) -> bool:
    """Return whether a route ends a case that is not lost, and whose outcome has no score either."""
    outcome = journey.outcomes.get(route.rule.outcome or "")
    return route.target == LEAVE and not (outcome and (outcome.score or outcome.kind == "loss"))
