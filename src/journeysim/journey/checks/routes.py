"""Where customers go on to, how often they come to each touchpoint, and whether all are sure to leave.

What happens to a customer at a touchpoint depends on luck (a service fails, a rule applies) and on how full
the branch is (there is no room, patience runs out). Luck is counted with its probabilities. `compute_visit_steps`
and its like take it that nobody has to wait; `RouteAnalysis` takes fullness at its worst, so everybody leaves a map
that passes, whatever the demand.
"""

from __future__ import annotations

import functools
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import chain
from typing import NamedTuple

import numpy as np

from journeysim.journey.calendar.public_holidays import compute_days_per_workday
from journeysim.journey.checks.withdrawals import compute_retained_share
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.model import Journey, Segment
from journeysim.journey.schema.touchpoints import (
    LEAVE,
    RoutingRule,
    Touchpoint,
    find_reachable_nodes,
    to_target_shares,
)
from journeysim.language import lazy_format
from journeysim.units import MINUTES_PER_DAY, FloatArray

IMPLICIT_EXIT = RoutingRule.model_construct(to=LEAVE)
"""The rule for customers whom no rule of a touchpoint takes."""
_DAMPING = 1e-11


@dataclass(frozen=True)
class RuleDestination:
    """Where a rule takes a customer."""

    touchpoint: str  # its name, or ``leave``
    is_later_contact: bool = (
        False  # whether this visit ends and the case's next contact, on a later day, is there
    )
    keeps_server: bool = False  # whether the server waits while the customer is there


def compute_destination_shares(
    touchpoint: Touchpoint, segment: str, need: str, *, failed_before: bool, waited_min: float = 0.0
) -> dict[RuleDestination, float]:
    """Probability of each goal after a service that succeeded.

    Parameters
    ----------
    failed_before : whether a service failed earlier in the visit.
    waited_min : total wait so far in the visit, minutes.

    Returns
    -------
    probability by goal, in order of first mention; they sum to 1.
    """
    return _sum_by_destination(
        iter_rule_shares(touchpoint, segment, need, failed_before=failed_before, waited_min=waited_min)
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
    """The share of served customers that one rule sends to one target."""

    position: int  # of the rule in ``next``; one past the last for customers whom no rule takes
    rule: RoutingRule
    target: str  # a touchpoint, or ``leave``
    share: float


def iter_rule_shares(
    touchpoint: Touchpoint, segment: str, need: str, *, failed_before: bool, waited_min: float = 0.0
) -> Iterator[RuleShare]:
    """Yield the routing share of each rule and target; the shares sum to 1. See `compute_destination_shares`."""
    left = 1.0
    for position, rule in enumerate(touchpoint.next):
        if not rule_applies(rule, segment, need, failed_before=failed_before, waited_min=waited_min):
            continue
        for target, share in rule.targets:
            yield RuleShare(position, rule, target, left * rule.probability * share)
        left *= 1 - rule.probability
        if left == 0:
            return
    yield RuleShare(len(touchpoint.next), IMPLICIT_EXIT, LEAVE, left)


def _iter_retained_shares(
    touchpoint: Touchpoint, segment: str, need: str, country: str, *, failed_before: bool
) -> Iterator[RuleShare]:
    """Yield the routing shares, less the customers who withdraw during a delay."""
    for rule_share in iter_rule_shares(touchpoint, segment, need, failed_before=failed_before):
        yield rule_share._replace(
            share=rule_share.share * compute_retained_share(rule_share.rule, segment, need, country)
        )


def rule_applies(
    rule: RoutingRule, segment: str, need: str, *, failed_before: bool, waited_min: float
) -> bool:
    """Whether a rule's conditions hold for a customer."""
    when = rule.when
    if when is None:
        return True
    return (
        (when.segments is None or segment in when.segments)
        and (when.needs is None or need in when.needs)
        and (when.failed_before is None or when.failed_before == failed_before)
        and (when.waited_over_min is None or waited_min > when.waited_over_min)
    )


def build_routing_matrix(journey: Journey, segment: str, need: str, *, contacts: bool = False) -> FloatArray:
    """Probabilities of going from one state to another for one kind of customer.

    Parameters
    ----------
    contacts : whether the next contact of a case counts as going on, unless the customer withdraws.

    Returns
    -------
    shape (2 × touchpoints, 2 × touchpoints): row and column ``i`` are touchpoint i with no failure so far in
    the visit, ``touchpoints + i`` the same after one. What a row lacks to 1 leaves.
    """
    names = list(journey.touchpoints)
    index = {name: number for number, name in enumerate(names)}
    count = len(names)
    matrix = np.zeros((2 * count, 2 * count))
    for row, touchpoint in enumerate(journey.touchpoints.values()):
        for failed in (False, True):
            source = row + count * failed
            destinations = _sum_by_destination(
                _iter_retained_shares(touchpoint, segment, need, journey.country, failed_before=failed)
            )
            for destination, probability in destinations.items():
                if destination.touchpoint != LEAVE and (contacts or not destination.is_later_contact):
                    state = index[destination.touchpoint] + count * (
                        failed and not destination.is_later_contact
                    )
                    matrix[source, state] += probability * (1 - touchpoint.fails)
            if touchpoint.fails > 0 and touchpoint.if_failed != LEAVE:
                matrix[source, index[touchpoint.if_failed] + count] += touchpoint.fails
    return matrix


def compute_visit_steps(journey: Journey) -> FloatArray:
    """Expected number of steps at each touchpoint in a customer's first visit, for each kind of customer.

    Returns
    -------
    shape (touchpoints, segments × needs), 0 or more; column ``s * len(needs) + n`` is segment s with need n,
    all in the map's order. A route that never leaves gives infinity.

    Notes
    -----
    Assumption: nobody balks, reneges or is rejected, and no rule with ``waited_over`` holds. Failures count:
    their share goes to ``if_failed``, and ``failed_before`` is followed exactly.

    References
    ----------
    Jackson (1957), Networks of waiting lines, for the traffic equations.
    """
    return _sum_by_touchpoint(_compute_expected_steps(journey, None, contacts=False))


def compute_case_steps(journey: Journey) -> FloatArray:
    """Expected number of steps at each touchpoint in all contacts of a case, for each kind of customer.

    As `compute_visit_steps`, but a rule with ``after`` leads on to the case's next contact.
    """
    return _sum_by_touchpoint(compute_case_state_steps(journey))


def compute_case_state_steps(journey: Journey, start: str | None = None) -> FloatArray:
    """Expected number of steps in all contacts of a case, by what has happened before in the visit.

    Parameters
    ----------
    start : touchpoint where the first contact starts; None: where the need does.

    Returns
    -------
    shape (2 × touchpoints, segments × needs): rows as in `build_routing_matrix`, columns as in `compute_visit_steps`.
    """
    return _compute_expected_steps(journey, start, contacts=True)


def compute_case_contacts(journey: Journey) -> tuple[float, float]:
    """Expected number of contacts of a case that goes on ``after`` some days, and of days between two.

    Both are those of the kind of customer with most contacts; infinite where a case never ends.
    """
    states = compute_case_state_steps(journey)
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
    """Return the expected steps in each state (columns) of a visit that is now in another state (rows).

    States and ``contacts`` are as in `build_routing_matrix`.
    """
    matrix = build_routing_matrix(journey, segment, need, contacts=contacts)
    # States that this kind of customer never reaches may form a closed loop, which would be singular.
    return np.asarray(np.linalg.inv(np.eye(len(matrix)) - matrix * (1 - _DAMPING)))


def _compute_mean_delay_days(touchpoint: Touchpoint, segment: str, need: str, country: str) -> float:
    """Mean over the rules that lead to a later contact; the next open day is about one more."""
    minutes = [
        (rule.after.mean_min(segment, need) if isinstance(rule.after, Distribution) else rule.after)
        * (compute_days_per_workday(country) if rule.in_working_days else 1)
        for rule in touchpoint.next
        if rule.after is not None
    ]
    return 1 + sum(minutes) / len(minutes) / MINUTES_PER_DAY if minutes else 0.0


def _compute_expected_steps(journey: Journey, start: str | None, *, contacts: bool) -> FloatArray:
    """Expected steps by state and kind of customer."""
    index = {name: number for number, name in enumerate(journey.touchpoints)}
    states = np.zeros((2 * len(index), len(journey.segments) * len(journey.needs)))
    solved: dict[bytes, FloatArray] = {}
    column = 0
    for segment in journey.segments:
        for need_name, need in journey.needs.items():
            matrix = build_routing_matrix(journey, segment, need_name, contacts=contacts)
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
    """Expected steps in each state; infinite where customers go round for ever."""
    reached = find_reachable_nodes([start], lambda state: np.flatnonzero(matrix[state]).tolist())
    # What nobody reaches may go round for ever.
    matrix = np.where(np.isin(np.arange(len(matrix)), list(reached))[:, None], matrix, 0)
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
"""Steps in one visit beyond which the simulation stops with an error."""

NEGLIGIBLE_PROBABILITY = 1e-12
"""Probability that a visit takes more than `MAX_STEPS` steps below which a map is accepted."""

_ENDLESS_THRESHOLD = 0.999
"""Probability of going on for so many steps above which a case never ends."""

MAX_TOUCHPOINTS_SHOWN = 8
"""Touchpoints of a loop that a message names."""


@dataclass(frozen=True)
class RouteLoop:
    """A loop that some customers never leave, or hardly ever."""

    touchpoints: tuple[str, ...]  # in the order of the loop, from the one that the map names first
    outcomes: tuple[str, ...]  # how each is left on the way to the next, such as ``rejected``
    survival: float  # largest probability of more than `MAX_STEPS` steps

    @property
    def description(self) -> str:
        """The way round, as people read it."""
        steps = [
            lazy_format("{} ({})", name, outcome)
            for name, outcome in zip(self.touchpoints, self.outcomes, strict=True)
        ]
        if len(steps) > MAX_TOUCHPOINTS_SHOWN:
            steps = [
                *steps[:MAX_TOUCHPOINTS_SHOWN],
                lazy_format("{} more", len(steps) - MAX_TOUCHPOINTS_SHOWN),
            ]
        return functools.reduce(functools.partial(lazy_format, "{} → {}"), [*steps, self.touchpoints[0]])


_SERVED, _FAILED, _SERVED_OR_FAILED = (
    lazy_format("served"),
    lazy_format("failed"),
    lazy_format("served or failed"),
)
_BALKED, _RENEGED, _REJECTED = lazy_format("balked"), lazy_format("reneged"), lazy_format("rejected")


@dataclass(frozen=True)
class _StateTransition:
    """One thing that may happen at a state: its outcome, and the states and contacts that may follow."""

    outcome: str
    targets: tuple[tuple[int, float], ...]
    later_targets: tuple[tuple[int, float], ...] = ()

    def scale(self, factor: float) -> _StateTransition:
        """Return the same with all probabilities times ``factor``."""
        return _StateTransition(
            self.outcome,
            tuple((state, probability * factor) for state, probability in self.targets),
            tuple((state, probability * factor) for state, probability in self.later_targets),
        )


def find_all_targets(touchpoint: Touchpoint) -> set[str]:
    """Every touchpoint that may come next, however unlikely."""
    named = {touchpoint.if_failed, touchpoint.if_balked, touchpoint.if_rejected}
    for targets in (to_target_shares(touchpoint.if_reneged), *(rule.targets for rule in touchpoint.next)):
        named.update(name for name, _ in targets)
    return named - {LEAVE}


def list_opening_touchpoints(journey: Journey) -> list[str]:
    """Touchpoints for which somebody waits when the doors open."""
    return [queue.start_with.touchpoint for queue in journey.queues.values() if queue.start_with is not None]


def find_reachable_touchpoints(journey: Journey) -> set[str]:
    """Touchpoints that can be reached from some start, however unlikely."""
    starts = [need.start for need in journey.needs.values()] + list_opening_touchpoints(journey)
    return find_reachable_nodes(starts, lambda name: find_all_targets(journey.touchpoints[name]))


class RouteAnalysis:
    """Everything that can happen to every kind of customer of a map whose references are known to hold.

    Parameters
    ----------
    arriving_kinds : pairs of segment and need that do come.

    Attributes
    ----------
    reached : touchpoints reached with a probability above 0.
    loops : loops that not everybody leaves soon enough.
    endless_loops : touchpoints of loops over later contacts that no case ever leaves unless somebody has to wait.
    """

    def __init__(self, journey: Journey, arriving_kinds: Collection[tuple[str, str]]) -> None:
        self._journey = journey
        self._names = list(journey.touchpoints)
        self._index = {name: number for number, name in enumerate(self._names)}
        self.reached: set[str] = set()
        self.loops: list[RouteLoop] = []
        self.endless_loops: list[tuple[str, ...]] = []
        self._analyse(arriving_kinds)

    def _analyse(self, arriving_kinds: Collection[tuple[str, str]]) -> None:
        seen: set[tuple[object, ...]] = set()
        at_opening = [self._index[name] for name in list_opening_touchpoints(self._journey)]
        for segment_name, segment in self._journey.segments.items():
            for need_name, need in self._journey.needs.items():
                transitions = self._build_transitions(segment_name, segment, need_name)
                starts = [self._index[need.start], *at_opening]
                reached = find_reachable_nodes(starts, partial(_find_successors, transitions))
                if (segment_name, need_name) in arriving_kinds:
                    self.reached.update(self._names[state % len(self._names)] for state in reached)
                key = (need.start, tuple(map(tuple, transitions)))
                if key in seen:
                    continue
                seen.add(key)
                self._find_loops(transitions, sorted(reached))
                self._find_endless_cases(transitions, sorted(reached))

    def _build_transitions(
        self, segment_name: str, segment: Segment, need: str
    ) -> list[list[_StateTransition]]:
        """For each state (touchpoint, then touchpoint after a failure) what may happen there.

        The first of each is a service without any wait.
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
        after_joining = self._build_service_transitions(touchpoint, segment_name, need, failed)
        if touchpoint.queue is None:
            return after_joining
        # Lines of a group differ in nothing that matters here but room and length, so any may turn away.
        lines = [self._journey.queues[name] for name in self._journey.lines_of(touchpoint)]
        queue = lines[0]
        if queue.patience is not None or (segment.patience is not None and not queue.never_reneges):
            onward = [
                self._build_targets(name, share, failed)
                for name, share in to_target_shares(touchpoint.if_reneged)
            ]
            after_joining.append(_StateTransition(_RENEGED, tuple(chain.from_iterable(onward))))
        transitions = list(after_joining)
        if any(line.capacity is not None for line in lines):
            transitions.append(
                _StateTransition(_REJECTED, self._build_targets(touchpoint.if_rejected, 1.0, failed))
            )
        balks = [line.balk for line in lines if line.balk is not None and line.balk.probability > 0]
        can_balk = any(
            balk.at_length is not None or (balk.expected_wait and segment.acceptable_wait is not None)
            for balk in balks
        )
        if can_balk:
            probability = balks[0].probability
            balk_targets = self._build_targets(touchpoint.if_balked, probability, failed)
            for transition in after_joining if probability < 1 else [_StateTransition("", ())]:
                joining = transition.scale(1 - probability)
                outcome = (
                    lazy_format("{} or {}", _BALKED, transition.outcome) if transition.outcome else _BALKED
                )
                transitions.append(
                    _StateTransition(outcome, balk_targets + joining.targets, joining.later_targets)
                )
        return transitions

    def _build_service_transitions(
        self, touchpoint: Touchpoint, segment: str, need: str, failed: int
    ) -> list[_StateTransition]:
        limits = sorted(
            {
                rule.when.waited_over_min
                for rule in touchpoint.next
                if rule.when is not None and rule.when.waited_over_min is not None
            }
        )
        transitions: dict[_StateTransition, None] = {}
        for waited in (0.0, *(limit + 1 for limit in limits)):
            targets: list[tuple[int, float]] = []
            later: list[tuple[int, float]] = []
            if touchpoint.fails < 1:
                destinations = compute_destination_shares(
                    touchpoint, segment, need, failed_before=failed > 0, waited_min=waited
                )
                for destination, probability in destinations.items():
                    chance = probability * (1 - touchpoint.fails)
                    if destination.is_later_contact:
                        later += self._build_targets(destination.touchpoint, chance, 0)
                    else:
                        targets += self._build_targets(destination.touchpoint, chance, failed)
            targets += self._build_targets(touchpoint.if_failed, touchpoint.fails, len(self._names))
            outcome = (
                _SERVED if touchpoint.fails == 0 else _FAILED if touchpoint.fails == 1 else _SERVED_OR_FAILED
            )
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
        """Note loops over later contacts that no case leaves as long as everybody is served at once."""
        without_waits = [
            [
                _StateTransition(transition.outcome, transition.targets + transition.later_targets)
                for transition in state_transitions[:1]
            ]
            for state_transitions in transitions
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
        """Follow the likeliest of the worst ways on until they close a loop."""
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
    """States to which a case may go on."""
    return {
        target
        for transition in transitions[state]
        for target, _ in transition.targets + transition.later_targets
    }


def _find_cyclic_components(
    transitions: list[list[_StateTransition]], states: Sequence[int]
) -> list[list[int]]:
    """Groups of states that lead to one another."""
    place = {state: number for number, state in enumerate(states)}
    reachable = np.zeros((len(place), len(place)), dtype=np.float32)
    for state, row in place.items():
        for transition in transitions[state]:
            for target, _ in transition.targets:
                reachable[row, place[target]] = 1
    # Each time, twice as many steps are looked ahead.
    for _ in range(len(place).bit_length()):
        reachable = np.minimum(reachable + reachable @ reachable, 1)
    mutual = (reachable * reachable.T).astype(bool)
    groups = dict.fromkeys(tuple(np.flatnonzero(row).tolist()) for row in mutual if row.any())
    return [[states[number] for number in group] for group in groups]


def _compute_worst_survival(
    transitions: list[list[_StateTransition]], group: list[int]
) -> tuple[dict[int, float], dict[int, _StateTransition]]:
    """Largest probability of still being in ``group`` after `MAX_STEPS` steps, and the way that leads to it.

    Returns
    -------
    for each state of the group: the probability, and the way taken first.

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
        # Dividing by the largest keeps the choice among ways sharp long after it stopped to matter.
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
