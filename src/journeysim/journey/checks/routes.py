"""Where customers go on to, how often they come to each touchpoint, and whether all are sure to leave.

What happens to a customer at a touchpoint depends on luck (a service fails, a rule applies) and on how full
the branch is (there is no room, patience runs out). Luck is counted with its probabilities. `expected_visits`
and its like take it that nobody has to wait; `Routes` takes fullness at its worst, so everybody leaves a map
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

from journeysim.journey.calendar.public_holidays import days_per_working_day
from journeysim.journey.checks.withdrawals import staying_share
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.model import Journey, Segment
from journeysim.journey.schema.touchpoints import LEAVE, Rule, Touchpoint, reached_from, shares_of
from journeysim.language import filled
from journeysim.units import MINUTES_PER_DAY, FloatArray

IMPLICIT_EXIT = Rule.model_construct(to=LEAVE)
"""The rule for customers whom no rule of a touchpoint takes."""
_DAMPING = 1e-11


@dataclass(frozen=True)
class Goal:
    """Where a rule takes a customer."""

    touchpoint: str  # its name, or ``leave``
    later: bool = False  # whether this visit ends and the case's next contact, on a later day, is there
    keeps_server: bool = False  # whether the server waits while the customer is there


def route(
    touchpoint: Touchpoint, segment: str, need: str, *, failed_before: bool, waited_min: float = 0.0
) -> dict[Goal, float]:
    """Probability of each goal after a service that succeeded.

    Parameters
    ----------
    failed_before : whether a service failed earlier in the visit.
    waited_min : total wait so far in the visit, minutes.

    Returns
    -------
    probability by goal, in order of first mention; they sum to 1.
    """
    return _goals(rule_shares(touchpoint, segment, need, failed_before=failed_before, waited_min=waited_min))


def _goals(shares: Iterable[RuleShare]) -> dict[Goal, float]:
    goals: dict[Goal, float] = {}
    for taken in shares:
        goal = Goal(taken.target, taken.rule.after is not None, taken.rule.keep_server)
        goals[goal] = goals.get(goal, 0.0) + taken.share
    return goals


class RuleShare(NamedTuple):
    """The share of served customers that one rule sends to one target."""

    position: int  # of the rule in ``next``; one past the last for customers whom no rule takes
    rule: Rule
    target: str  # a touchpoint, or ``leave``
    share: float


def rule_shares(
    touchpoint: Touchpoint, segment: str, need: str, *, failed_before: bool, waited_min: float = 0.0
) -> Iterator[RuleShare]:
    """Yield the routing share of each rule and target; the shares sum to 1. See `route`."""
    left = 1.0
    for position, rule in enumerate(touchpoint.next):
        if not holds(rule, segment, need, failed_before=failed_before, waited_min=waited_min):
            continue
        for target, share in rule.targets:
            yield RuleShare(position, rule, target, left * rule.probability * share)
        left *= 1 - rule.probability
        if left == 0:
            return
    yield RuleShare(len(touchpoint.next), IMPLICIT_EXIT, LEAVE, left)


def _without_withdrawals(
    touchpoint: Touchpoint, segment: str, need: str, country: str, *, failed_before: bool
) -> Iterator[RuleShare]:
    """Yield the routing shares, less the customers who withdraw during a delay."""
    for taken in rule_shares(touchpoint, segment, need, failed_before=failed_before):
        yield taken._replace(share=taken.share * staying_share(taken.rule, segment, need, country))


def holds(rule: Rule, segment: str, need: str, *, failed_before: bool, waited_min: float) -> bool:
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


def routing_matrix(journey: Journey, segment: str, need: str, *, contacts: bool = False) -> FloatArray:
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
            goals = _goals(
                _without_withdrawals(touchpoint, segment, need, journey.country, failed_before=failed)
            )
            for goal, probability in goals.items():
                if goal.touchpoint != LEAVE and (contacts or not goal.later):
                    state = index[goal.touchpoint] + count * (failed and not goal.later)
                    matrix[source, state] += probability * (1 - touchpoint.fails)
            if touchpoint.fails > 0 and touchpoint.if_failed != LEAVE:
                matrix[source, index[touchpoint.if_failed] + count] += touchpoint.fails
    return matrix


def expected_visits(journey: Journey) -> FloatArray:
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
    return _sums_of_states(_expected(journey, None, contacts=False))


def expected_case_visits(journey: Journey) -> FloatArray:
    """Expected number of steps at each touchpoint in all contacts of a case, for each kind of customer.

    As `expected_visits`, but a rule with ``after`` leads on to the case's next contact.
    """
    return _sums_of_states(expected_case_states(journey))


def expected_case_states(journey: Journey, start: str | None = None) -> FloatArray:
    """Expected number of steps in all contacts of a case, by what has happened before in the visit.

    Parameters
    ----------
    start : touchpoint where the first contact starts; None: where the need does.

    Returns
    -------
    shape (2 × touchpoints, segments × needs): rows as in `routing_matrix`, columns as in `expected_visits`.
    """
    return _expected(journey, start, contacts=True)


def contacts_of_cases(journey: Journey) -> tuple[float, float]:
    """Expected number of contacts of a case that goes on ``after`` some days, and of days between two.

    Both are those of the kind of customer with most contacts; infinite where a case never ends.
    """
    states = expected_case_states(journey)
    kinds = [(segment, need) for segment in journey.segments for need in journey.needs]
    contacts_and_gaps = []
    for visits, kind in zip(states.T, kinds, strict=True):
        in_case = routing_matrix(journey, *kind, contacts=True).sum(axis=1)
        in_visit = routing_matrix(journey, *kind, contacts=False).sum(axis=1)
        goes_on = (in_case - in_visit) * visits
        delay = np.array(
            [_days_until_next(point, *kind, journey.country) for point in journey.touchpoints.values()]
        )
        later = float(goes_on.sum())
        contacts_and_gaps.append((1 + later, float(goes_on @ np.tile(delay, 2)) / later if later else 0.0))
    return max(contacts_and_gaps)


def steps_per_visit(journey: Journey, segment: str, need: str, *, contacts: bool = False) -> FloatArray:
    """Return the expected steps in each state (columns) of a visit that is now in another state (rows).

    States and ``contacts`` are as in `routing_matrix`.
    """
    matrix = routing_matrix(journey, segment, need, contacts=contacts)
    # States that this kind of customer never reaches may form a closed loop, which would be singular.
    return np.asarray(np.linalg.inv(np.eye(len(matrix)) - matrix * (1 - _DAMPING)))


def _days_until_next(touchpoint: Touchpoint, segment: str, need: str, country: str) -> float:
    """Mean over the rules that lead to a later contact; the next open day is about one more."""
    minutes = [
        (rule.after.mean_min(segment, need) if isinstance(rule.after, Distribution) else rule.after)
        * (days_per_working_day(country) if rule.in_working_days else 1)
        for rule in touchpoint.next
        if rule.after is not None
    ]
    return 1 + sum(minutes) / len(minutes) / MINUTES_PER_DAY if minutes else 0.0


def _expected(journey: Journey, start: str | None, *, contacts: bool) -> FloatArray:
    """Expected steps by state and kind of customer."""
    index = {name: number for number, name in enumerate(journey.touchpoints)}
    states = np.zeros((2 * len(index), len(journey.segments) * len(journey.needs)))
    solved: dict[bytes, FloatArray] = {}
    column = 0
    for segment in journey.segments:
        for need_name, need in journey.needs.items():
            matrix = routing_matrix(journey, segment, need_name, contacts=contacts)
            first = index[need.start if start is None else start]
            key = matrix.tobytes() + first.to_bytes(4, "big")
            if key not in solved:
                solved[key] = _solve(matrix, first)
            states[:, column] = solved[key]
            column += 1
    return states


def _sums_of_states(states: FloatArray) -> FloatArray:
    count = len(states) // 2
    return np.asarray(states[:count] + states[count:])


def _solve(matrix: FloatArray, start: int) -> FloatArray:
    """Expected steps in each state; infinite where customers go round for ever."""
    reached = reached_from([start], lambda state: np.flatnonzero(matrix[state]).tolist())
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

NEGLIGIBLE = 1e-12
"""Probability that a visit takes more than `MAX_STEPS` steps below which a map is accepted."""

_FOR_EVER = 0.999
"""Probability of going on for so many steps above which a case never ends."""

MAX_SHOWN = 8
"""Touchpoints of a loop that a message names."""


@dataclass(frozen=True)
class Loop:
    """A loop that some customers never leave, or hardly ever."""

    touchpoints: tuple[str, ...]  # in the order of the loop, from the one that the map names first
    outcomes: tuple[str, ...]  # how each is left on the way to the next, such as ``rejected``
    survival: float  # largest probability of more than `MAX_STEPS` steps

    @property
    def text(self) -> str:
        """The way round, as people read it."""
        steps = [
            filled("{} ({})", name, outcome)
            for name, outcome in zip(self.touchpoints, self.outcomes, strict=True)
        ]
        if len(steps) > MAX_SHOWN:
            steps = [*steps[:MAX_SHOWN], filled("{} more", len(steps) - MAX_SHOWN)]
        return functools.reduce(functools.partial(filled, "{} → {}"), [*steps, self.touchpoints[0]])


_SERVED, _FAILED, _EITHER = filled("served"), filled("failed"), filled("served or failed")
_BALKED, _RENEGED, _REJECTED = filled("balked"), filled("reneged"), filled("rejected")


@dataclass(frozen=True)
class _Way:
    """One thing that may happen at a state: its outcome, and the states and contacts that may follow."""

    outcome: str
    targets: tuple[tuple[int, float], ...]
    later: tuple[tuple[int, float], ...] = ()

    def scaled(self, factor: float) -> _Way:
        """Return the same with all probabilities times ``factor``."""
        return _Way(
            self.outcome,
            tuple((state, probability * factor) for state, probability in self.targets),
            tuple((state, probability * factor) for state, probability in self.later),
        )


def all_targets(touchpoint: Touchpoint) -> set[str]:
    """Every touchpoint that may come next, however unlikely."""
    named = {touchpoint.if_failed, touchpoint.if_balked, touchpoint.if_rejected}
    for targets in (shares_of(touchpoint.if_reneged), *(rule.targets for rule in touchpoint.next)):
        named.update(name for name, _ in targets)
    return named - {LEAVE}


def starting_touchpoints(journey: Journey) -> list[str]:
    """Touchpoints for which somebody waits when the doors open."""
    return [queue.start_with.touchpoint for queue in journey.queues.values() if queue.start_with is not None]


def reached_by_name(journey: Journey) -> set[str]:
    """Touchpoints that can be reached from some start, however unlikely."""
    starts = [need.start for need in journey.needs.values()] + starting_touchpoints(journey)
    return reached_from(starts, lambda name: all_targets(journey.touchpoints[name]))


class Routes:
    """Everything that can happen to every kind of customer of a map whose references are known to hold.

    Parameters
    ----------
    coming : pairs of segment and need that do come.

    Attributes
    ----------
    reached : touchpoints reached with a probability above 0.
    loops : loops that not everybody leaves soon enough.
    endless : touchpoints of loops over later contacts that no case ever leaves unless somebody has to wait.
    """

    def __init__(self, journey: Journey, coming: Collection[tuple[str, str]]) -> None:
        self._journey = journey
        self._names = list(journey.touchpoints)
        self._index = {name: number for number, name in enumerate(self._names)}
        self.reached: set[str] = set()
        self.loops: list[Loop] = []
        self.endless: list[tuple[str, ...]] = []
        self._walk(coming)

    def _walk(self, coming: Collection[tuple[str, str]]) -> None:
        walked: set[tuple[object, ...]] = set()
        at_opening = [self._index[name] for name in starting_touchpoints(self._journey)]
        for segment_name, segment in self._journey.segments.items():
            for need_name, need in self._journey.needs.items():
                ways = self._ways(segment_name, segment, need_name)
                starts = [self._index[need.start], *at_opening]
                reached = reached_from(starts, partial(_leads_to, ways))
                if (segment_name, need_name) in coming:
                    self.reached.update(self._names[state % len(self._names)] for state in reached)
                key = (need.start, tuple(map(tuple, ways)))
                if key in walked:
                    continue
                walked.add(key)
                self._find_loops(ways, sorted(reached))
                self._find_endless(ways, sorted(reached))

    def _ways(self, segment_name: str, segment: Segment, need: str) -> list[list[_Way]]:
        """For each state (touchpoint, then touchpoint after a failure) what may happen there.

        The first of each is a service without any wait.
        """
        count = len(self._names)
        return [
            self._ways_at(touchpoint, segment_name, segment, need, failed)
            for failed in (0, count)
            for touchpoint in self._journey.touchpoints.values()
        ]

    def _ways_at(
        self, touchpoint: Touchpoint, segment_name: str, segment: Segment, need: str, failed: int
    ) -> list[_Way]:
        joined = self._services(touchpoint, segment_name, need, failed)
        if touchpoint.queue is None:
            return joined
        # Lines of a group differ in nothing that matters here but room and length, so any may turn away.
        lines = [self._journey.queues[name] for name in self._journey.lines_of(touchpoint)]
        queue = lines[0]
        if queue.patience is not None or (segment.patience is not None and not queue.never_reneges):
            onward = [self._to(name, share, failed) for name, share in shares_of(touchpoint.if_reneged)]
            joined.append(_Way(_RENEGED, tuple(chain.from_iterable(onward))))
        ways = list(joined)
        if any(line.capacity is not None for line in lines):
            ways.append(_Way(_REJECTED, self._to(touchpoint.if_rejected, 1.0, failed)))
        balks = [line.balk for line in lines if line.balk is not None and line.balk.probability > 0]
        can_balk = any(
            balk.at_length is not None or (balk.expected_wait and segment.acceptable_wait is not None)
            for balk in balks
        )
        if can_balk:
            probability = balks[0].probability
            away = self._to(touchpoint.if_balked, probability, failed)
            for way in joined if probability < 1 else [_Way("", ())]:
                joining = way.scaled(1 - probability)
                outcome = filled("{} or {}", _BALKED, way.outcome) if way.outcome else _BALKED
                ways.append(_Way(outcome, away + joining.targets, joining.later))
        return ways

    def _services(self, touchpoint: Touchpoint, segment: str, need: str, failed: int) -> list[_Way]:
        limits = sorted(
            {
                rule.when.waited_over_min
                for rule in touchpoint.next
                if rule.when is not None and rule.when.waited_over_min is not None
            }
        )
        ways: dict[_Way, None] = {}
        for waited in (0.0, *(limit + 1 for limit in limits)):
            targets: list[tuple[int, float]] = []
            later: list[tuple[int, float]] = []
            if touchpoint.fails < 1:
                goals = route(touchpoint, segment, need, failed_before=failed > 0, waited_min=waited)
                for goal, probability in goals.items():
                    chance = probability * (1 - touchpoint.fails)
                    if goal.later:
                        later += self._to(goal.touchpoint, chance, 0)
                    else:
                        targets += self._to(goal.touchpoint, chance, failed)
            targets += self._to(touchpoint.if_failed, touchpoint.fails, len(self._names))
            outcome = _SERVED if touchpoint.fails == 0 else _FAILED if touchpoint.fails == 1 else _EITHER
            ways[_Way(outcome, tuple(targets), tuple(later))] = None
        return list(ways)

    def _to(self, name: str, probability: float, failed: int) -> tuple[tuple[int, float], ...]:
        if name == LEAVE or probability == 0:
            return ()
        return ((self._index[name] + failed, probability),)

    def _find_loops(self, ways: list[list[_Way]], reached: list[int]) -> None:
        for group in _cyclic_groups(ways, reached):
            survival, choice = _worst_survival(ways, group)
            worst = max(survival.values())
            if worst > NEGLIGIBLE:
                loop = self._named(choice, survival, worst)
                if all(set(loop.touchpoints) != set(other.touchpoints) for other in self.loops):
                    self.loops.append(loop)

    def _find_endless(self, ways: list[list[_Way]], reached: list[int]) -> None:
        """Note loops over later contacts that no case leaves as long as everybody is served at once."""
        at_once = [[_Way(way.outcome, way.targets + way.later) for way in of_state[:1]] for of_state in ways]
        for group in _cyclic_groups(at_once, reached):
            survival, _ = _worst_survival(at_once, group)
            names = tuple(dict.fromkeys(self._names[state % len(self._names)] for state in group))
            if min(survival.values()) > _FOR_EVER and not self.loops and names not in self.endless:
                self.endless.append(names)

    def _named(self, choice: dict[int, _Way], survival: dict[int, float], worst: float) -> Loop:
        """Follow the likeliest of the worst ways on until they close a loop."""
        state = max(survival, key=lambda candidate: (survival[candidate], -candidate))
        path: list[int] = []
        while state not in path:
            path.append(state)
            onward = [target for target in choice[state].targets if target[0] in survival]
            state = max(onward, key=lambda target: (target[1] * survival[target[0]], -target[0]))[0]
        circle = path[path.index(state) :]
        first = min(range(len(circle)), key=lambda place: circle[place] % len(self._names))
        circle = circle[first:] + circle[:first]
        names = tuple(self._names[state % len(self._names)] for state in circle)
        return Loop(names, tuple(choice[state].outcome for state in circle), worst)


def _leads_to(ways: list[list[_Way]], state: int) -> set[int]:
    """States to which a case may go on."""
    return {target for way in ways[state] for target, _ in way.targets + way.later}


def _cyclic_groups(ways: list[list[_Way]], states: Sequence[int]) -> list[list[int]]:
    """Groups of states that lead to one another."""
    place = {state: number for number, state in enumerate(states)}
    leads = np.zeros((len(place), len(place)), dtype=np.float32)
    for state, row in place.items():
        for way in ways[state]:
            for target, _ in way.targets:
                leads[row, place[target]] = 1
    # Each time, twice as many steps are looked ahead.
    for _ in range(len(place).bit_length()):
        leads = np.minimum(leads + leads @ leads, 1)
    mutual = (leads * leads.T).astype(bool)
    groups = dict.fromkeys(tuple(np.flatnonzero(row).tolist()) for row in mutual if row.any())
    return [[states[number] for number in group] for group in groups]


def _worst_survival(ways: list[list[_Way]], group: list[int]) -> tuple[dict[int, float], dict[int, _Way]]:
    """Largest probability of still being in ``group`` after `MAX_STEPS` steps, and the way that leads to it.

    Returns
    -------
    for each state of the group: the probability, and the way taken first.

    References
    ----------
    Puterman (1994), Markov Decision Processes, chapter 4: backward induction.
    """
    position = {state: number for number, state in enumerate(group)}
    flat = [way for state in group for way in ways[state]]
    starts = np.cumsum([0, *(len(ways[state]) for state in group)])[:-1]
    matrix: FloatArray = np.zeros((len(flat), len(group)))
    for row, way in enumerate(flat):
        for target, probability in way.targets:
            if target in position:
                matrix[row, position[target]] += probability
    survival = np.ones(len(group))
    for _ in range(MAX_STEPS):
        # Dividing by the largest keeps the choice among ways sharp long after it stopped to matter.
        before = survival
        survival = np.maximum.reduceat(matrix @ before, starts)
        if survival.max() <= NEGLIGIBLE or np.array_equal(survival, before):
            break
    values = matrix @ before
    ends = [*starts[1:], len(flat)]
    best = [int(start + np.argmax(values[start:end])) for start, end in zip(starts, ends, strict=True)]
    return (
        {state: float(survival[number]) for number, state in enumerate(group)},
        {state: flat[best[number]] for number, state in enumerate(group)},
    )
