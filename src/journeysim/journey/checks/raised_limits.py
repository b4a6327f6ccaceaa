"""The waits for which a changed map lets customers accept more than the original does.

A stretch leads from one contact that both maps have to the next. Its waits replace those of the original
between the same contacts, so their mean ``acceptable_wait`` must not add up to more. Rework is left out.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Iterator
from itertools import product
from math import inf
from operator import attrgetter
from typing import NamedTuple

from journeysim.journey.calendar.public_holidays import compute_days_per_workday
from journeysim.journey.checks.rework import find_rework, iter_open_rules
from journeysim.journey.expected.extras import find_steps_ahead
from journeysim.journey.expected.routes import IMPLICIT_EXIT, find_steps_from
from journeysim.journey.expected.withdrawals import get_delay
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.journey.schema.touchpoints import LEAVE, ROUTE_KEYS, RoutingRule, find_reachable_nodes
from journeysim.utils.identity_key import cache_by_identity

_TOLERANCE = 1.02
"""Allows for the rounding of divided limits."""
_HARMLESS_SHARE = 0.5
"""A wait that is cut to this share of its limit would hardly ever be overdue, so it can do without it."""
_MAX_PATHS = 2000
"""The most paths that are followed from one contact, because a densely connected map has countless ones."""
_ARRIVAL = ""
"""Stands for the start of a case."""


class Wait(NamedTuple):
    """A wait between two contacts, with mean times in minutes."""

    route: str  # the path of the rule that begins it
    length: float  # without any backlog
    limit: float  # infinite if it has none
    has_backlog: bool  # whether a file can queue meanwhile


class RaisedLimit(NamedTuple):
    """Some waits of a changed map, and the original's smaller limit for them in minutes."""

    parts: tuple[Wait, ...]
    limit: float

    def divide(self) -> dict[str, float]:
        """Return each part's share of the limit by route, in proportion to its length."""
        total = sum(part.length for part in self.parts)
        return {part.route: part.length / total if total else 1 / len(self.parts) for part in self.parts}


class _Stretch(NamedTuple):
    end: str  # a contact, or `LEAVE`
    waits: tuple[Wait, ...]
    passed: tuple[str, ...]  # the contacts on the way

    @property
    def limit(self) -> float:
        return sum(wait.limit for wait in self.waits) if self.waits else inf


@cache_by_identity(maxsize=256)
def find_raised_limit(original: Journey, changed: Journey) -> RaisedLimit | None:
    """Return the first stretch of a changed map in which customers accept more, if there is one."""
    has_limits = any(rule.acceptable_wait for point in original.touchpoints.values() for rule in point.rules)
    if not has_limits or (original.touchpoints, original.needs) == (changed.touchpoints, changed.needs):
        return None
    kinds = product(original.segments, original.needs)
    shared = (kind for kind in kinds if kind[0] in changed.segments and kind[1] in changed.needs)
    found = (each for kind in shared for each in _compare(_Paths(original, kind), _Paths(changed, kind)))
    return next(found, None)


def _compare(original: _Paths, changed: _Paths) -> Iterator[RaisedLimit]:
    common = original.contacts & changed.contacts
    starts = [(name, key) for name in original.journey.touchpoints if name in common for key in ROUTE_KEYS]
    for start in ((_ARRIVAL, "next"), *starts):
        direct = list(original.iter_stretches(*start, ends=common))
        for stretch in changed.iter_stretches(*start, ends=common):
            replaced = [each for each in direct if each.end == stretch.end]
            longer = (
                each for each in original.iter_stretches(*start, {stretch.end}) if each.end == stretch.end
            )
            before = max(replaced or longer, key=attrgetter("limit"), default=None)
            if before is not None and _accepts_more(before, stretch):
                yield RaisedLimit(stretch.waits, before.limit)


def _accepts_more(before: _Stretch, after: _Stretch) -> bool:
    if not after.waits or after.limit <= before.limit * _TOLERANCE:
        return False
    if all(any(_keeps(part, wait) for part in after.waits) for wait in before.waits):
        return False  # the other parts are added waits
    only, *others = after.waits
    is_cut = only.length < sum(wait.length for wait in before.waits) and not only.has_backlog
    return bool(others) or not is_cut or only.length > _HARMLESS_SHARE * before.limit


def _keeps(part: Wait, wait: Wait) -> bool:
    """Return whether a part is at least a whole wait, with no more than its limit."""
    return part.length * _TOLERANCE >= wait.length and part.limit <= wait.limit * _TOLERANCE


class _Paths:
    """The ways from contact to contact that one segment and need can take without rework."""

    def __init__(self, journey: Journey, kind: tuple[str, str]) -> None:
        self.journey, self._kind = journey, kind
        self._rework = find_rework(journey)
        self._files = {name for name, point in journey.touchpoints.items() if point.without_customer}
        self._moves: dict[tuple[str, str], list[_Stretch]] = {}
        reached = find_steps_from(journey, journey.needs[kind[1]].entry_points)
        self.contacts = reached - self._files - self._rework.side_steps

    def iter_stretches(self, origin: str, key: str, ends: Collection[str]) -> Iterator[_Stretch]:
        """Yield the ways from a contact's routes under a key to the first of ``ends``, or out of the case."""
        pending = deque(self._list_moves(origin, key))
        for _ in range(_MAX_PATHS):
            if not pending:
                return
            end, waits, passed = stretch = pending.popleft()
            if end in ends or end == LEAVE:
                yield stretch
            elif end not in passed:
                moves = self._list_moves(end, "next")
                pending += (_Stretch(move.end, waits + move.waits, (*passed, end)) for move in moves)

    def _list_moves(self, origin: str, key: str) -> list[_Stretch]:
        if origin == _ARRIVAL:
            return [_Stretch(self.journey.needs[self._kind[1]].start, (), ())]
        if (origin, key) not in self._moves:
            self._moves[origin, key] = list(self._iter_moves(origin, key))
        return self._moves[origin, key]

    def _iter_moves(self, origin: str, key: str) -> Iterator[_Stretch]:
        for rule, target in self._list_routes(origin, key):
            files = find_reachable_nodes(
                {target} & self._files, lambda at: self._find_onward(at) & self._files
            )
            ends = {target}.union(*map(self._find_onward, files)) - self._files
            is_wait = (rule.after is not None or files) and find_steps_ahead(self.journey, target)
            waits = (self._measure(origin, key, rule, files),) if is_wait else ()
            yield from (_Stretch(end, waits, ()) for end in sorted(ends))

    def _list_routes(self, origin: str, key: str) -> list[tuple[RoutingRule, str]]:
        rules = list(iter_open_rules(self.journey.touchpoints[origin], key, self._kind))
        routes = ((rule, target) for rule in rules or [IMPLICIT_EXIT] for target, _share in rule.targets)
        return [(rule, target) for rule, target in routes if (origin, target) not in self._rework.routes]

    def _find_onward(self, file: str) -> set[str]:
        return {target for _rule, target in self._list_routes(file, "next")}

    def _measure(self, origin: str, key: str, rule: RoutingRule, files: Collection[str]) -> Wait:
        points = [self.journey.touchpoints[name] for name in files]
        onward = (self._list_routes(name, "next") for name in files)
        delays = [max((self._measure_delay(each) for each, _ in routes), default=0.0) for routes in onward]
        work = [point.estimate_service_min(*self._kind) for point in points]
        return Wait(
            route=join_path("touchpoints", origin, key, *([rule.name] if rule.name else [])),
            length=self._measure_delay(rule) + sum(delays) + sum(work),
            limit=inf if rule.acceptable_wait is None else rule.acceptable_wait.mean_min(*self._kind),
            has_backlog=any(point.queue for point in points),
        )

    def _measure_delay(self, rule: RoutingRule) -> float:
        stretch = compute_days_per_workday(self.journey.country) if rule.in_working_days else 1.0
        return get_delay(rule).mean_min(*self._kind) * stretch
