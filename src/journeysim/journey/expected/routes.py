"""Analysis of customer routing: transition probabilities, expected visits and endless loops.

A customer's route depends on random events (a service fails, a rule applies) and on congestion (a queue is
full, patience runs out). Random events are weighted by their probabilities. `compute_visit_steps` and related
functions assume that no customer waits. `RouteAnalysis` assumes worst-case congestion, so in a map that
passes it every visit ends, whatever the demand.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial, reduce
from itertools import product
from typing import NamedTuple

import numpy as np

from journeysim.journey.calendar.public_holidays import compute_days_per_workday
from journeysim.journey.expected.withdrawals import compute_retained_share
from journeysim.journey.schema.customers import Segment
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import LEAVE, RoutingRule, Touchpoint, find_reachable_nodes
from journeysim.language import lazy_format
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import MINUTES_PER_DAY, FloatArray

IMPLICIT_EXIT = RoutingRule.model_construct(to=LEAVE)
"""The default routing rule: customers who match no rule of a touchpoint leave."""
_DAMPING = 1e-11


@dataclass(frozen=True)
class RuleDestination:
    """The destination to which a routing rule sends a customer."""

    touchpoint: str  # a touchpoint name, or ``leave``
    is_later_contact: bool = False  # whether the visit ends and the case continues there on a later day
    keeps_server: bool = False  # whether the current server is held while the customer is there


def compute_destination_shares(
    touchpoint: Touchpoint,
    segment: str,
    need: str,
    *,
    failed_before: bool,
    waited_min: float = 0.0,
    key: str = "next",
) -> dict[RuleDestination, float]:
    """Return the probability of each next destination after a successful service.

    Parameters
    ----------
    failed_before : whether a service failed earlier in the case.
    waited_min : total wait so far in the visit, in minutes.
    key : one of `ROUTE_KEYS`, for another result than a successful service.

    Returns
    -------
    Probabilities by destination, in order of first appearance in the rules. They sum to 1.
    """
    return _sum_by_destination(
        iter_rule_shares(
            touchpoint, segment, need, failed_before=failed_before, waited_min=waited_min, key=key
        )
    )


def _sum_by_destination(shares: Iterable[RuleShare]) -> dict[RuleDestination, float]:
    destinations: dict[RuleDestination, float] = {}
    for rule_share in shares:
        destination = RuleDestination(
            rule_share.target, rule_share.rule.after is not None, rule_share.rule.keep_server
        )
        destinations[destination] = destinations.get(destination, 0.0) + rule_share.share
    return destinations


class RuleShare(NamedTuple):
    """The share of served customers who go on to one destination."""

    position: int  # index of the rule in its route; the number of rules for customers who match none
    rule: RoutingRule
    target: str  # a touchpoint, or ``leave``
    share: float


def iter_rule_shares(
    touchpoint: Touchpoint,
    segment: str,
    need: str,
    *,
    failed_before: bool,
    waited_min: float = 0.0,
    key: str = "next",
) -> Iterator[RuleShare]:
    """Yield the share of served customers that each routing rule sends to each destination.

    The shares sum to 1. See `compute_destination_shares` for the parameters.
    """
    left, rules = 1.0, touchpoint.get_rules(key)
    for position, rule in enumerate(rules):
        if not rule_applies(rule, segment, need, failed_before=failed_before, waited_min=waited_min):
            continue
        for target, share in rule.targets:
            yield RuleShare(position, rule, target, left * rule.probability * share)
        left *= 1 - rule.probability
        if left == 0:
            return
    yield RuleShare(len(rules), IMPLICIT_EXIT, LEAVE, left)


def iter_service_routes(
    touchpoint: Touchpoint, segment: str, need: str, *, failed_before: bool
) -> Iterator[tuple[str, RuleShare]]:
    """Yield the key of each route after a service, failed or not, with its share of all services."""
    for key, share in touchpoint.result_shares.items():
        for route in iter_rule_shares(touchpoint, segment, need, failed_before=failed_before, key=key):
            yield key, route._replace(share=share * route.share)


def _iter_retained_shares(
    touchpoint: Touchpoint, segment: str, need: str, country: str, *, failed_before: bool, key: str
) -> Iterator[RuleShare]:
    """Yield the share of customers who go on to each next step of their journey without dropping out.

    Customers drop out (withdraw) during a delay.
    """
    for rule_share in iter_rule_shares(touchpoint, segment, need, failed_before=failed_before, key=key):
        yield rule_share._replace(
            share=rule_share.share * compute_retained_share(rule_share.rule, segment, need, country)
        )


def rule_applies(
    rule: RoutingRule, segment: str, need: str, *, failed_before: bool, waited_min: float
) -> bool:
    """Return whether a customer meets all conditions of a routing rule."""
    when = rule.when
    if when is None:
        return True
    return (
        (when.segments is None or segment in when.segments)
        and (when.needs is None or need in when.needs)
        and (when.failed_before is None or when.failed_before == failed_before)
        and (when.waited_over_min is None or waited_min > when.waited_over_min)
    )


@cache_by_identity(maxsize=64)
def remembers_failures(journey: Journey) -> bool:
    """Return whether any route depends on the failures of a case's earlier contacts.

    If a case could then never end, ``failed_before`` can only be meant for the current contact.
    """
    conditions = (rule.when for point in journey.touchpoints.values() for rule in point.rules if rule.when)
    if all(when.failed_before is None for when in conditions):
        return False
    routes = RouteAnalysis(journey, (), remembers=True)
    return not (routes.loops or routes.endless_loops)


def build_routing_matrix(journey: Journey, segment: str, need: str, *, contacts: bool = False) -> FloatArray:
    """Build the transition matrix between touchpoints for one customer segment and request type.

    Parameters
    ----------
    contacts : whether to include transitions to a case's next contact on a later day, less withdrawals.

    Returns
    -------
    Array of shape (2 × touchpoints, 2 × touchpoints). State ``i`` is touchpoint i with no failed service so
    far, and state ``touchpoints + i`` is the same touchpoint after a failure. The probability of
    leaving is 1 minus the row sum.
    """
    names = list(journey.touchpoints)
    index = {name: number for number, name in enumerate(names)}
    count = len(names)
    matrix = np.zeros((2 * count, 2 * count))
    remembers = contacts and remembers_failures(journey)
    for row, touchpoint in enumerate(journey.touchpoints.values()):
        for failed, (key, share) in product((False, True), touchpoint.result_shares.items()):
            source = row + count * failed
            destinations = _sum_by_destination(
                _iter_retained_shares(
                    touchpoint, segment, need, journey.country, failed_before=failed, key=key
                )
            )
            for destination, probability in destinations.items():
                if destination.touchpoint != LEAVE and (contacts or not destination.is_later_contact):
                    has_failed = (failed or key == "if_failed") and (
                        remembers or not destination.is_later_contact
                    )
                    matrix[source, index[destination.touchpoint] + count * has_failed] += probability * share
    return matrix


def find_parallel_steps(journey: Journey) -> set[str]:
    """Return the steps that can run beside the main line of a case, and those that follow them."""
    first = (name for point in journey.touchpoints.values() for name in point.in_parallel)
    return find_steps_from(journey, first)


def name_ending(key: str, rule: RoutingRule) -> str:
    """Return the outcome of a case that leaves by a rule under one of `ROUTE_KEYS`."""
    return rule.outcome or ("other" if key == "next" else "unserved")


def compute_parallel_endings(journey: Journey, segment: str, need: str) -> dict[str, dict[str, float]]:
    """Return, for each step that starts parallel work, the shares of its cases that this work ends.

    The shares are by outcome. Parallel work ends the case by a named outcome or by an unmended failure.

    Assumption: if several pieces of work would end a case, the one with the shortest first step does.
    """
    points = journey.touchpoints
    endings = {name: dict[str, float]() for name in sorted(find_parallel_steps(journey))}

    def end_beside(name: str) -> dict[str, float]:
        shares = dict[str, float]()
        first = points[name].in_parallel
        for other in sorted(first, key=lambda at: points[at].estimate_service_min(segment, need)):
            _add_shares(shares, endings[other], 1 - sum(shares.values()))
        return shares

    def end_from(name: str) -> dict[str, float]:
        shares = end_beside(name)
        staying = 1 - sum(shares.values())
        for key, route in iter_service_routes(points[name], segment, need, failed_before=False):
            if route.target != LEAVE:
                _add_shares(shares, endings[route.target], staying * route.share)
            elif (outcome := name_ending(key, route.rule)) != "other":
                _add_shares(shares, {outcome: 1.0}, staying * route.share)
        return shares

    for _ in range(MAX_STEPS):  # work can be sent back, so repeat until the shares settle
        before, endings = endings, {name: end_from(name) for name in endings}
        if endings == before:
            break
    return {name: end_beside(name) for name, point in points.items() if point.in_parallel}


def _add_shares(total: dict[str, float], shares: dict[str, float], factor: float) -> None:
    for name, share in shares.items():
        total[name] = total.get(name, 0.0) + share * factor


def build_main_line_matrix(journey: Journey, segment: str, need: str, *, contacts: bool = True) -> FloatArray:
    """Return `build_routing_matrix` without the cases that parallel work ends before they can move on."""
    ended = compute_parallel_endings(journey, segment, need)
    staying = [1 - sum(ended.get(name, {}).values()) for name in journey.touchpoints]
    matrix = build_routing_matrix(journey, segment, need, contacts=contacts)
    return np.asarray(matrix * np.tile(staying, 2)[:, np.newaxis])


def compute_visit_steps(journey: Journey) -> FloatArray:
    """Return the expected number of times that a customer uses each touchpoint in one visit.

    Follow-up visits are not counted.

    Returns
    -------
    Non-negative array of shape (touchpoints, segments × needs). Column ``s * len(needs) + n`` is segment s
    with need n, both in map order. A route that never ends gives infinity.

    Notes
    -----
    Assumption: no customer balks, reneges or is rejected, and no rule with ``waited_over`` applies. Failed
    services are included: they lead to ``if_failed``, and ``failed_before`` is tracked exactly.

    References
    ----------
    Jackson (1957), Networks of waiting lines, for the traffic equations.
    """
    return _sum_by_touchpoint(compute_expected_steps(journey, build_routing_matrix))


def compute_case_steps(journey: Journey) -> FloatArray:
    """Return a customer's expected number of uses of each touchpoint, including follow-up visits.

    The result is given by segment and need. Unlike `compute_visit_steps`, this follows rules with ``after``
    to the case's later contacts, and includes work in parallel.
    """
    return _sum_by_touchpoint(compute_case_state_steps(journey))


def compute_case_state_steps(journey: Journey, start: str | None = None) -> FloatArray:
    """Return how often a customer is expected to reach each touchpoint, including follow-up visits.

    Steps before and after a failed service are counted separately.

    Parameters
    ----------
    start : the touchpoint at which the first contact starts; by default, the start of each need.

    Returns
    -------
    Array of shape (2 × touchpoints, segments × needs), with rows as in `build_routing_matrix` and columns as
    in `compute_visit_steps`.
    """
    return compute_expected_steps(journey, build_main_line_matrix, start, with_parallel=True)


def compute_case_contacts(journey: Journey) -> tuple[float, float]:
    """Return the expected number of visits per case and their spacing in days.

    Both values are for the segment and need with the most contacts. They are infinite if a case never ends.
    Calls count as visits, and parallel work is taken to end no case, which errs on the long side.
    """
    states = compute_expected_steps(journey, partial(build_routing_matrix, contacts=True), with_parallel=True)
    kinds = [(segment, need) for segment in journey.segments for need in journey.needs]
    contacts_and_gaps = []
    for visits, kind in zip(states.T, kinds, strict=True):
        in_case = build_routing_matrix(journey, *kind, contacts=True).sum(axis=1)
        in_visit = build_routing_matrix(journey, *kind, contacts=False).sum(axis=1)
        continuing = (in_case - in_visit) * visits
        delay = np.array(
            [
                _compute_mean_delay_days(point, *kind, journey.country)
                for point in journey.touchpoints.values()
            ]
        )
        later = float(continuing.sum())
        contacts_and_gaps.append((1 + later, float(continuing @ np.tile(delay, 2)) / later if later else 0.0))
    return max(contacts_and_gaps)


def compute_fundamental_matrix(
    journey: Journey, segment: str, need: str, *, contacts: bool = False
) -> FloatArray:
    """Return the expected number of times a customer passes through each routing state.

    This is the fundamental matrix of the Markov chain for one segment and need. Entry (i, j) is the expected
    number of steps in state j for a visit that is now in state i. The states and ``contacts`` are as in
    `build_routing_matrix`.
    """
    matrix = build_routing_matrix(journey, segment, need, contacts=contacts)
    # Damping keeps the matrix invertible when states that these customers never reach form a closed loop.
    return np.asarray(np.linalg.inv(np.eye(len(matrix)) - matrix * (1 - _DAMPING)))


def _compute_mean_delay_days(touchpoint: Touchpoint, segment: str, need: str, country: str) -> float:
    """Return the mean number of days between a customer's service at a touchpoint and the next visit.

    This is the mean delay of the touchpoint's ``after`` rules, plus 1 for the next open day.
    """
    minutes = [
        (rule.after.mean_min(segment, need) if isinstance(rule.after, Distribution) else rule.after)
        * (compute_days_per_workday(country) if rule.in_working_days else 1)
        for key in touchpoint.result_shares
        for rule in touchpoint.get_rules(key)
        if rule.after is not None
    ]
    return 1 + sum(minutes) / len(minutes) / MINUTES_PER_DAY if minutes else 0.0


def compute_expected_steps(
    journey: Journey,
    build_matrix: Callable[[Journey, str, str], FloatArray],
    start: str | None = None,
    *,
    with_parallel: bool = False,
) -> FloatArray:
    """Return how often each type of customer is expected to reach each step of the journey.

    Rows are the states of the Markov chain that routes customers; columns are segments and needs.
    """
    index = {name: number for number, name in enumerate(journey.touchpoints)}
    states = np.zeros((2 * len(index), len(journey.segments) * len(journey.needs)))
    solved: dict[bytes, FloatArray] = {}
    column = 0
    for segment in journey.segments:
        for need_name, need in journey.needs.items():
            matrix = build_matrix(journey, segment, need_name)
            for row, point in enumerate(journey.touchpoints.values()):
                if with_parallel:
                    for other in point.in_parallel:
                        matrix[[row, row + len(index)], index[other]] += 1
            first = index[need.start if start is None else start]
            key = matrix.tobytes() + first.to_bytes(4, "big")
            if key not in solved:
                solved[key] = _solve_traffic_equations(matrix, first)
            states[:, column] = solved[key]
            column += 1
    return states


def _sum_by_touchpoint(states: FloatArray) -> FloatArray:
    count = len(states) // 2
    return np.asarray(states[:count] + states[count:])


def _solve_traffic_equations(matrix: FloatArray, start: int) -> FloatArray:
    """Return the expected number of visits to each state of a Markov chain.

    The result is infinite if a loop never ends.
    """
    reached = find_reachable_nodes([start], lambda state: np.flatnonzero(matrix[state]).tolist())
    # Drop unreachable states, because an endless loop among them would make the system singular.
    matrix = np.where([[state in reached] for state in range(len(matrix))], matrix, 0)
    entry = np.zeros(len(matrix))
    entry[start] = 1
    try:
        steps = np.linalg.solve(np.eye(len(matrix)) - matrix.T, entry)
    except np.linalg.LinAlgError:
        return np.full(len(matrix), np.inf)
    if not np.isfinite(steps).all() or steps.min() < -1e-6:
        return np.full(len(matrix), np.inf)
    return np.asarray(np.maximum(steps, 0))


MAX_STEPS = 1000
"""Maximum number of steps in one visit. The simulation stops with an error beyond it."""

NEGLIGIBLE_PROBABILITY = 1e-12
"""A map is accepted if the probability that a visit exceeds `MAX_STEPS` steps is below this value."""

_ENDLESS_THRESHOLD = 0.999
"""A case counts as endless if the probability that it exceeds `MAX_STEPS` steps is above this value."""

MAX_TOUCHPOINTS_SHOWN = 8
"""Maximum number of touchpoints of a loop to list in a message."""


@dataclass(frozen=True)
class RouteLoop:
    """A routing loop that some customers never leave, or leave only with a very low probability."""

    touchpoints: tuple[str, ...]  # in loop order, starting with the first one defined in the map
    outcomes: tuple[str, ...]  # the outcome of each step, such as ``rejected``
    survival: float  # worst-case probability of exceeding `MAX_STEPS` steps

    @property
    def description(self) -> str:
        """A description of a loop in a customer's route, for use in error messages.

        Each touchpoint is shown with its outcome, and the touchpoints are joined by arrows.
        """
        steps = [
            lazy_format("{} ({})", name, outcome)
            for name, outcome in zip(self.touchpoints, self.outcomes, strict=True)
        ]
        if len(steps) > MAX_TOUCHPOINTS_SHOWN:
            steps = [
                *steps[:MAX_TOUCHPOINTS_SHOWN],
                lazy_format("{} more", len(steps) - MAX_TOUCHPOINTS_SHOWN),
            ]
        return reduce(partial(lazy_format, "{} → {}"), [*steps, self.touchpoints[0]])


_SERVED = lazy_format("served")
_FAILED = lazy_format("failed")
_SERVED_OR_FAILED = lazy_format("served or failed")
_BALKED = lazy_format("balked")
_RENEGED = lazy_format("reneged")
_REJECTED = lazy_format("rejected")


@dataclass(frozen=True)
class _StateTransition:
    """The probabilities of a customer's next states after one service outcome.

    Next states on the same day and on later days are kept separately.
    """

    outcome: str
    targets: tuple[tuple[int, float], ...]
    later_targets: tuple[tuple[int, float], ...] = ()

    def scale(self, factor: float) -> _StateTransition:
        """Return a copy with all probabilities multiplied by a factor."""
        return _StateTransition(
            self.outcome,
            tuple((state, probability * factor) for state, probability in self.targets),
            tuple((state, probability * factor) for state, probability in self.later_targets),
        )


def has_waits(journey: Journey) -> bool:
    """Return whether a map has delays, work on files or steps of days, during which customers are at home."""
    points = journey.touchpoints.values()
    if any(
        point.is_waited_out(*kind) for point in points for kind in product(journey.segments, journey.needs)
    ):
        return True
    return any(point.without_customer or any(rule.after for rule in point.rules) for point in points)


def find_all_targets(touchpoint: Touchpoint) -> set[str]:
    """Return every touchpoint that can directly follow a given touchpoint, however unlikely."""
    return set(touchpoint.list_targets("route")) - {LEAVE}


def find_next_targets(touchpoint: Touchpoint) -> set[str]:
    """Return where a customer can go after a successful service, which may include leaving."""
    return {name for rule in touchpoint.get_rules("next") for name, _ in rule.targets}


def find_steps_from(
    journey: Journey, starts: Iterable[str], *, avoiding: Collection[str] = (), stop_at: Collection[str] = ()
) -> set[str]:
    """Return some touchpoints and all that can follow them by any route, even an unlikely one.

    A name that is no touchpoint leads nowhere, so the map need not have been checked.

    Parameters
    ----------
    avoiding : touchpoints that are never entered, although the walk may start at them.
    stop_at : touchpoints that are included, but from which no route is followed.
    """

    def find_onward(name: str) -> set[str]:
        if name in stop_at or name not in journey.touchpoints:
            return set()
        return find_all_targets(journey.touchpoints[name]).difference(avoiding)

    return find_reachable_nodes(starts, find_onward)


def find_steps_within(journey: Journey, starts: Iterable[str], steps: set[str]) -> set[str]:
    """Return those of some steps that can be reached from the starts without leaving these steps."""
    return find_steps_from(journey, steps.intersection(starts), avoiding=journey.touchpoints.keys() - steps)


def find_planned_steps(journey: Journey, starts: Iterable[str]) -> set[str]:
    """Return some touchpoints and those that can follow them if nothing goes wrong."""
    points = journey.touchpoints

    def find_onward(name: str) -> set[str]:
        return find_next_targets(points[name]).union(points[name].in_parallel) & points.keys()

    return find_reachable_nodes(starts, find_onward)


def follow_next_routes(journey: Journey, starts: Iterable[str], through: Collection[str]) -> set[str]:
    """Return the starts and where successful services at the steps ``through`` lead, perhaps to ``leave``."""

    def find_onward(name: str) -> set[str]:
        return find_next_targets(journey.touchpoints[name]) if name in through else set()

    return find_reachable_nodes(starts, find_onward)


def list_opening_touchpoints(journey: Journey) -> list[str]:
    """Return the touchpoints for which customers are already queueing at opening time."""
    return [queue.start_with.touchpoint for queue in journey.queues.values() if queue.start_with is not None]


def find_reachable_touchpoints(journey: Journey) -> set[str]:
    """Return the touchpoints that customers can reach by any route, even an unlikely one."""
    starts = [name for need in journey.needs.values() for name in need.entry_points]
    starts += list_opening_touchpoints(journey)
    starts += list_enquiry_touchpoints(journey)
    return find_steps_from(journey, starts)


def list_enquiry_touchpoints(journey: Journey) -> list[str]:
    """Return the touchpoints at which customers ask about the status of their cases."""
    rules = (rule for point in journey.touchpoints.values() for rule in point.rules)
    return [rule.status_enquiries.to for rule in rules if rule.status_enquiries is not None]


class RouteAnalysis:
    """An analysis of which touchpoints customers can reach and where they can get stuck in a loop.

    All names that the map refers to must be defined.

    Parameters
    ----------
    arriving_kinds : the (segment, need) pairs that actually arrive.
    remembers : the result of `remembers_failures`.

    Attributes
    ----------
    reached : for each touchpoint that is reached with a probability above 0, the (segment, need) pairs that
        reach it.
    loops : loops in which a visit can exceed `MAX_STEPS` steps.
    endless_loops : the touchpoints of each loop over later contacts that no case leaves unless customers
        wait.
    """

    def __init__(
        self, journey: Journey, arriving_kinds: Collection[tuple[str, str]], *, remembers: bool
    ) -> None:
        self._journey = journey
        self._remembers = remembers
        self._names = list(journey.touchpoints)
        self._index = {name: number for number, name in enumerate(self._names)}
        self.reached: dict[str, set[tuple[str, str]]] = {}
        self.loops: list[RouteLoop] = []
        self.endless_loops: list[tuple[str, ...]] = []
        self._analyse(arriving_kinds)

    def _analyse(self, arriving_kinds: Collection[tuple[str, str]]) -> None:
        seen: set[tuple[object, ...]] = set()
        side_starts = [
            *list_opening_touchpoints(self._journey),
            *list_enquiry_touchpoints(self._journey),
            *(name for point in self._journey.touchpoints.values() for name in point.in_parallel),
        ]
        for segment_name, segment in self._journey.segments.items():
            for need_name, need in self._journey.needs.items():
                transitions = self._build_transitions(segment_name, segment, need_name)
                starts = [self._index[name] for name in (*need.entry_points, *side_starts)]
                reached = find_reachable_nodes(starts, partial(_find_successors, transitions))
                if (segment_name, need_name) in arriving_kinds:
                    for name in (self._names[state % len(self._names)] for state in reached):
                        self.reached.setdefault(name, set()).add((segment_name, need_name))
                key = (need.entry_points, tuple(map(tuple, transitions)))
                if key in seen:
                    continue
                seen.add(key)
                self._find_loops(transitions, sorted(reached))
                self._find_endless_cases(transitions, sorted(reached))

    def _build_transitions(
        self, segment_name: str, segment: Segment, need: str
    ) -> list[list[_StateTransition]]:
        """Build the possible moves between touchpoints for one type of customer.

        A type of customer is one segment with one type of request. The states are the touchpoints, followed
        by the touchpoints after a failed service. The first transition of each state is service without a
        wait.
        """
        count = len(self._names)
        return [
            self._build_state_transitions(touchpoint, segment_name, segment, need, failed)
            for failed in (0, count)
            for touchpoint in self._journey.touchpoints.values()
        ]

    def _build_state_transitions(
        self, touchpoint: Touchpoint, segment_name: str, segment: Segment, need: str, failed: int
    ) -> list[_StateTransition]:
        follow = partial(self._follow_routes, touchpoint, segment_name, need, failed)
        result = {0.0: _SERVED, 1.0: _FAILED}.get(touchpoint.failure_rate, _SERVED_OR_FAILED)
        after_joining = follow(result, touchpoint.result_shares)
        if touchpoint.queue is None:
            return after_joining
        # Queues in a line group differ only in capacity and balking length, so any of them can turn a
        # customer away.
        lines = [self._journey.queues[name] for name in self._journey.lines_of(touchpoint)]
        queue = lines[0]
        if queue.patience is not None or (segment.patience is not None and not queue.never_reneges):
            after_joining += follow(_RENEGED, {"if_abandoned": 1.0})
        transitions = list(after_joining)
        if any(map(self._journey.can_turn_away, self._journey.lines_of(touchpoint))):
            transitions += follow(_REJECTED, {"if_rejected": 1.0})
        balks = [line.balk for line in lines if line.balk is not None and line.balk.probability > 0]
        can_balk = any(
            balk.at_length is not None or (balk.expected_wait and segment.acceptable_wait is not None)
            for balk in balks
        )
        if can_balk:
            probability = balks[0].probability
            staying = after_joining if probability < 1 else [_StateTransition("", ())]
            for balking, transition in product(follow(_BALKED, {"if_balked": probability}), staying):
                joining = transition.scale(1 - probability)
                outcome = (
                    lazy_format("{} or {}", _BALKED, transition.outcome) if transition.outcome else _BALKED
                )
                later = balking.later_targets + joining.later_targets
                transitions.append(_StateTransition(outcome, balking.targets + joining.targets, later))
        return transitions

    def _follow_routes(
        self,
        touchpoint: Touchpoint,
        segment: str,
        need: str,
        failed: int,
        outcome: str,
        keys: dict[str, float],
    ) -> list[_StateTransition]:
        """Return the transition after each length of wait, given the probability of each route by its key."""
        if not any(map(touchpoint.get_rules, keys)):
            return [_StateTransition(outcome, ())]
        limits = sorted(
            {
                rule.when.waited_over_min
                for key in keys
                for rule in touchpoint.get_rules(key)
                if rule.when is not None and rule.when.waited_over_min is not None
            }
        )
        transitions: dict[_StateTransition, None] = {}
        for waited in (0.0, *(limit + 1 for limit in limits)):
            targets: list[tuple[int, float]] = []
            later: list[tuple[int, float]] = []
            for key, share in keys.items():
                offset = len(self._names) if key == "if_failed" else failed
                destinations = compute_destination_shares(
                    touchpoint, segment, need, failed_before=failed > 0, waited_min=waited, key=key
                )
                for destination, probability in destinations.items():
                    chance = probability * share
                    if destination.is_later_contact:
                        later += self._build_targets(destination.touchpoint, chance, offset * self._remembers)
                    else:
                        targets += self._build_targets(destination.touchpoint, chance, offset)
            transitions[_StateTransition(outcome, tuple(targets), tuple(later))] = None
        return list(transitions)

    def _build_targets(self, name: str, probability: float, failed: int) -> tuple[tuple[int, float], ...]:
        if name == LEAVE or probability == 0:
            return ()
        return ((self._index[name] + failed, probability),)

    def _find_loops(self, transitions: list[list[_StateTransition]], reached: list[int]) -> None:
        for group in _find_cyclic_components(transitions, reached):
            survival, choice = _compute_worst_survival(transitions, group)
            worst = max(survival.values())
            if worst > NEGLIGIBLE_PROBABILITY:
                loop = self._trace_loop(choice, survival, worst)
                if all(set(loop.touchpoints) != set(other.touchpoints) for other in self.loops):
                    self.loops.append(loop)

    def _find_endless_cases(self, transitions: list[list[_StateTransition]], reached: list[int]) -> None:
        """Record the loops in a journey map that make customers return for further visits forever.

        All customers are assumed to be served at once.
        """
        without_waits = [
            [_StateTransition(first.outcome, first.targets + first.later_targets)]
            for first, *_ in transitions
        ]
        for group in _find_cyclic_components(without_waits, reached):
            survival, _ = _compute_worst_survival(without_waits, group)
            names = tuple(dict.fromkeys(self._names[state % len(self._names)] for state in group))
            if (
                min(survival.values()) > _ENDLESS_THRESHOLD
                and not self.loops
                and names not in self.endless_loops
            ):
                self.endless_loops.append(names)

    def _trace_loop(
        self, choice: dict[int, _StateTransition], survival: dict[int, float], worst: float
    ) -> RouteLoop:
        """Trace a loop in a customer's route by following the most likely next step until a step repeats.

        The worst-case transitions are used.
        """
        state = max(survival, key=lambda candidate: (survival[candidate], -candidate))
        path: list[int] = []
        while state not in path:
            path.append(state)
            onward = [target for target in choice[state].targets if target[0] in survival]
            state = max(onward, key=lambda target: (target[1] * survival[target[0]], -target[0]))[0]
        cycle = path[path.index(state) :]
        first = min(range(len(cycle)), key=lambda place: cycle[place] % len(self._names))
        cycle = cycle[first:] + cycle[:first]
        names = tuple(self._names[state % len(self._names)] for state in cycle)
        return RouteLoop(names, tuple(choice[state].outcome for state in cycle), worst)


def _find_successors(transitions: list[list[_StateTransition]], state: int) -> set[int]:
    """Return the states that a customer can reach in one transition.

    Transitions to a later day are included.
    """
    return {
        target
        for transition in transitions[state]
        for target, _ in transition.targets + transition.later_targets
    }


def _find_cyclic_components(
    transitions: list[list[_StateTransition]], states: Sequence[int]
) -> list[list[int]]:
    """Return the strongly connected components of the routing graph that contain a cycle."""
    place = {state: number for number, state in enumerate(states)}
    reachable = np.zeros((len(place), len(place)), dtype=np.float32)
    for state, row in place.items():
        for transition in transitions[state]:
            for target, _ in transition.targets:
                reachable[row, place[target]] = 1
    # Transitive closure by repeated squaring: each iteration doubles the path length.
    for _ in range(len(place).bit_length()):
        reachable = np.minimum(reachable + reachable @ reachable, 1)
    mutual = (reachable * reachable.T).astype(bool)
    groups = dict.fromkeys(tuple(np.flatnonzero(row).tolist()) for row in mutual if row.any())
    return [[states[number] for number in group] for group in groups]


def _compute_worst_survival(
    transitions: list[list[_StateTransition]], group: list[int]
) -> tuple[dict[int, float], dict[int, _StateTransition]]:
    """Compute the worst-case probability that a customer gets stuck in a routing loop.

    The loop is a set of states. A customer who is still in it after `MAX_STEPS` steps counts as stuck.

    Returns
    -------
    Two dictionaries by state of ``group``: the probability, and the first transition of the worst case.

    References
    ----------
    Puterman (1994), Markov Decision Processes, chapter 4: backward induction.
    """
    position = {state: number for number, state in enumerate(group)}
    flat = [transition for state in group for transition in transitions[state]]
    starts = np.cumsum([0, *(len(transitions[state]) for state in group)])[:-1]
    matrix: FloatArray = np.zeros((len(flat), len(group)))
    for row, transition in enumerate(flat):
        for target, probability in transition.targets:
            if target in position:
                matrix[row, position[target]] += probability
    survival = np.ones(len(group))
    for _ in range(MAX_STEPS):
        # Keep the previous values, from which the worst-case transitions are chosen below.
        before = survival
        survival = np.maximum.reduceat(matrix @ before, starts)
        if survival.max() <= NEGLIGIBLE_PROBABILITY or np.array_equal(survival, before):
            break
    values = matrix @ before
    ends = [*starts[1:], len(flat)]
    best = [int(start + np.argmax(values[start:end])) for start, end in zip(starts, ends, strict=True)]
    return (
        {state: float(survival[number]) for number, state in enumerate(group)},
        {state: flat[best[number]] for number, state in enumerate(group)},
    )
