"""Which routes of a map are rework, for which a customer has no new acceptable wait.

Unless its ``rework`` says otherwise, a route is rework if it leads back to a step that the customer must have
passed, or from work on her file to contacts without which that work could have gone on. A loop that most
customers repeat is planned. In an option, the routes and contacts of the baseline keep their roles.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from itertools import compress, product
from typing import NamedTuple

import numpy as np

from journeysim.journey.checks.unscored_paths import find_notices
from journeysim.journey.expected.extras import is_loss
from journeysim.journey.expected.planned_flows import count_passages
from journeysim.journey.expected.routes import (
    RuleShare,
    find_all_targets,
    has_waits,
    iter_rule_shares,
    rule_applies,
)
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import LEAVE, RoutingRule, Touchpoint, find_reachable_nodes
from journeysim.utils.identity_key import cache_by_identity

MESSAGE_MIN = 5.0
"""Assumption: a letter or screen of up to this many minutes between two waits is only a message."""
_SERIES_ROUNDS = 2.01
"""Assumption: a loop that most customers repeat, such as of sessions, is a planned series."""
_FILE_SERIES_ROUNDS = 4.0
"""Assumption: work on a file fails often enough that its loop is planned only beyond this many rounds."""
_ROUNDING = 1e-9

Route = tuple[str, str]
"""The names of a route's origin and target."""
_Graph = Mapping[str, Collection[str]]
"""The steps that can directly follow each step."""


class Rework(NamedTuple):
    """The rework in a map."""

    routes: frozenset[Route] = frozenset()
    side_steps: frozenset[str] = frozenset()  # the contacts that only these routes lead to


class _Precedent(NamedTuple):
    """The roles that a baseline has decided."""

    rework: Rework = Rework()
    planned_routes: frozenset[Route] = frozenset()
    planned_steps: frozenset[str] = frozenset()
    series: frozenset[str] = frozenset()  # the steps of planned loops


def find_rework(journey: Journey) -> Rework:
    """Return the rework in a map, with the roles of its baseline if it is an option's."""
    return _find_rework(journey, journey._roles_basis)


def inherit_rework(journey: Journey, baseline: Journey | None) -> Journey:
    """Return an option's map with the roles of a baseline, or the map itself if it needs none."""
    if baseline is None or journey.touchpoints == baseline.touchpoints:
        return journey
    usual = _list_routes(_map_routes(baseline))
    new_origins = (route[0] for route in _list_routes(_map_routes(journey)) if route not in usual)
    may_skip = any(journey.touchpoints[name].without_customer for name in new_origins)  # see `skipped_limits`
    if not may_skip and _find_rework(journey, baseline) == find_rework(journey):
        return journey
    heir = journey.with_sections()
    heir._roles_basis = baseline
    return heir


def map_planned_routes(journey: Journey) -> dict[str, set[str]]:
    """Return the steps that can directly follow each step without rework or a setback in person."""
    return _drop_routes(_map_routes(journey), find_rework(journey).routes)


@cache_by_identity(maxsize=256)
def _find_rework(journey: Journey, baseline: Journey | None) -> Rework:
    if not has_waits(journey):
        return Rework()
    known = _Precedent() if baseline is None else _describe_precedent(baseline)
    stated = _list_stated_roles(journey)
    inferred = set[Route]().union(*(each.infer_rework() for each in _list_views(journey, known, stated)))
    graph = _map_all_routes(journey)
    usual, side_steps = known.rework
    routes = frozenset(
        route
        for route in _list_routes(graph)
        if stated.get(
            route,
            route in usual
            or (route[1] in side_steps and route[0] not in side_steps)
            or (route in inferred and route not in known.planned_routes),
        )
    )
    return Rework(routes, _find_side_steps(journey, graph, routes))


def _describe_precedent(baseline: Journey) -> _Precedent:
    rework, planned = find_rework(baseline), map_planned_routes(baseline)
    return _Precedent(
        rework=rework,
        planned_routes=frozenset(_list_routes(_map_all_routes(baseline))) - rework.routes,
        planned_steps=frozenset(_walk(planned, _list_starts(baseline))) - rework.side_steps,
        series=frozenset(name for name, targets in planned.items() if name in _walk(planned, targets)),
    )


def _list_stated_roles(journey: Journey) -> dict[Route, bool]:
    return {
        (name, target): rule.rework
        for name, point in journey.touchpoints.items()
        for rule in point.rules
        if rule.rework is not None
        for target, _share in rule.targets
    }


def _find_side_steps(journey: Journey, graph: _Graph, routes: Collection[Route]) -> frozenset[str]:
    """Return the contacts from each route of rework up to the next work on the file or planned step."""
    planned = _walk(_drop_routes(graph, routes), _list_starts(journey))
    rejoined = planned | {name for name, point in journey.touchpoints.items() if point.without_customer}
    first = {target for _origin, target in routes} - rejoined
    onward = _walk(graph, first, stop_at=rejoined) - rejoined
    return frozenset(first | {name for name in onward if _walk(graph, [name]) & rejoined})


class _CustomerView:
    """The routes of a map that are open to one segment and need."""

    def __init__(
        self, journey: Journey, kind: tuple[str, str], known: _Precedent, stated: Mapping[Route, bool]
    ) -> None:
        self._journey, self._kind, self._known, self._stated = journey, kind, known, stated
        self._points = journey.touchpoints
        self._files = {name for name, point in self._points.items() if point.without_customer}
        self.starts = journey.needs[kind[1]].entry_points
        self.graph = _map_routes(journey, kind)
        self._all_routes = _map_all_routes(journey)
        self._unskippable: dict[str, set[str]] = {}

    def infer_rework(self) -> Iterator[Route]:
        """Yield the routes that look like rework."""
        reached = _walk(self._all_routes, self.starts)
        routes = [route for route in _list_routes(self.graph) if route[0] in reached]
        explained = set[str]()
        for route in routes:
            if contacts := self._find_side_trip(*route):
                explained |= {name for name in contacts if not self._must_pass(name, route[0])}
                if all(role for (origin, _), role in self._stated.items() if origin in contacts):
                    yield route
        yield from (route for route in routes if route[0] not in explained and self._leads_back(*route))

    def _find_side_trip(self, origin: str, target: str) -> set[str]:
        """Return the contacts that hold up a file after a route, or none if these are planned."""
        if origin not in self._files or target in self._files:
            return set()
        ahead = _walk(self.graph, [target], stop_at=self._files)
        contacts, work = ahead - self._files, ahead & self._files
        points = [self._points[name] for name in contacts]
        if any(each.moment_of_truth for each in points) or all(each.kano == "attractive" for each in points):
            return set()
        repeated = {name for name in work - self._known.series if self._must_pass(name, origin)}
        if work and work == repeated and not any(map(self._can_end_case, contacts)):
            return set() if any(map(self._is_series, work)) else contacts
        if contacts & self._known.planned_steps:
            return set()
        silent = (self._files | self._find_messages()) - contacts
        without_her = _walk(self.graph, [origin], stop_at=self._points.keys() - silent)
        return contacts if any(not self._must_pass(name, origin) for name in work & without_her) else set()

    def _leads_back(self, origin: str, target: str) -> bool:
        """Return whether a route takes some customers back to a step that they passed before a wait."""
        if target in self._known.series or not self._must_pass(target, origin):
            return False
        if origin not in _walk(self.graph, [target]):
            return False  # she comes back after a setback
        in_visit = find_reachable_nodes([target], self._find_steps_in_visit)
        is_one_visit = origin in in_visit and target in self._find_steps_in_visit(origin)
        return not is_one_visit and not self._is_series(target)

    def _must_pass(self, step: str, later: str) -> bool:
        """Return whether a customer can reach a step only through another one, or that is the same."""
        if step not in self._unskippable:
            around = _walk(self._all_routes, self.starts[:1], stop_at={step}) - {step}
            self._unskippable[step] = _walk(self._all_routes, self.starts[:1]) - around
        return later in self._unskippable[step]

    def _is_series(self, step: str) -> bool:
        """Return whether a step comes round so often that the loop is planned. Losses are left out."""
        names = list(self._points)
        moves = np.zeros((len(names), len(names) + 1))
        for row, name in zip(moves, names, strict=True):
            for route in self._list_kept_routes(name):
                row[-1 if route.target == LEAVE else names.index(route.target)] += route.share
            row[:] /= row.sum() or 1.0
        passages, number = count_passages(moves[:, :-1]), names.index(step)
        loop = compress(names, passages[number] * passages[:, number] > _ROUNDING)
        least = _SERIES_ROUNDS if self._files.isdisjoint(loop) else _FILE_SERIES_ROUNDS
        return bool(passages[number, number] > least)

    def _can_end_case(self, name: str) -> bool:
        return any(route.target == LEAVE for route in self._list_kept_routes(name))

    def _list_kept_routes(self, name: str) -> list[RuleShare]:
        routes = iter_rule_shares(self._points[name], *self._kind, failed_before=False)
        return [each for each in routes if each.share > 0 and not is_loss(self._journey, each.rule.outcome)]

    def _find_steps_in_visit(self, name: str) -> set[str]:
        rules = () if name in self._files else self._points[name].rules
        targets = {target for rule in rules if rule.after is None for target, _share in rule.targets}
        return targets - self._files - {LEAVE}

    def _find_messages(self) -> set[str]:
        notices = find_notices(self._journey)
        return {
            name for name in notices if self._points[name].estimate_service_min(*self._kind) <= MESSAGE_MIN
        }


def _list_views(journey: Journey, known: _Precedent, stated: Mapping[Route, bool]) -> Iterable[_CustomerView]:
    """Return one view for all the segments and needs that have the same routes."""
    views = (_CustomerView(journey, kind, known, stated) for kind in product(journey.segments, journey.needs))
    return {(view.starts, frozenset(_list_routes(view.graph))): view for view in views}.values()


def _map_routes(journey: Journey, kind: tuple[str, str] | None = None) -> dict[str, set[str]]:
    """Return the routes after a service, and after any work on a file, perhaps only for a segment and need.

    Shares are ignored, so that a role does not depend on whether 0%, 1% or 100% take a route.
    """
    graph = {}
    for name, point in journey.touchpoints.items():
        keys = ("next", "if_failed") if point.without_customer else ("next",)
        rules = (rule for key in keys for rule in iter_open_rules(point, key, kind))
        graph[name] = {target for rule in rules for target, _share in rule.targets} - {LEAVE}
    return graph


def iter_open_rules(point: Touchpoint, key: str, kind: tuple[str, str] | None) -> Iterator[RoutingRule]:
    """Yield the rules under a key that are meant for a segment and need, or all for a ``kind`` of None."""
    for rule in point.get_rules(key):
        if kind is None or (when := rule.when) is None or when.is_empty:
            yield rule
        elif rule_applies(rule, *kind, failed_before=bool(when.failed_before), waited_min=np.inf):
            yield rule
            if rule.probability == 1 and (when.failed_before, when.waited_over_min) == (None, None):
                return  # the other rules are for other customers


def _map_all_routes(journey: Journey) -> dict[str, set[str]]:
    return {name: find_all_targets(point) for name, point in journey.touchpoints.items()}


def _list_starts(journey: Journey) -> list[str]:
    return [name for need in journey.needs.values() for name in need.entry_points]


def _list_routes(graph: _Graph) -> list[Route]:
    return [(origin, target) for origin, targets in graph.items() for target in targets]


def _drop_routes(graph: _Graph, routes: Collection[Route]) -> dict[str, set[str]]:
    return {origin: {each for each in graph[origin] if (origin, each) not in routes} for origin in graph}


def _walk(graph: _Graph, starts: Iterable[str], stop_at: Collection[str] = ()) -> set[str]:
    """Return some steps and all that can follow them, without going on from those in ``stop_at``."""
    return find_reachable_nodes(starts, lambda name: () if name in stop_at else graph[name])
