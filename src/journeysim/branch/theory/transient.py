"""The exact truth of a day that opens empty: one queue, hour by hour, until the last customer has gone.

Erlang's formulas are not the truth of an eight-hour day. Here the chance of every state of the queue is
followed through the day by uniformisation (Jensen 1953, Grassmann 1977); tests hold simulated days to it.
`journeysim.formulas` offers what is public here.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import reduce
from itertools import accumulate
from operator import add

import numpy as np
from scipy import sparse, special
from scipy.sparse.linalg import splu

from journeysim.branch.theory.offered_load import (
    MINUTES_PER_HOUR,
    offered_load,
    require_integer,
    require_non_negative,
    require_positive,
)
from journeysim.units import BoolArray, FloatArray, IntArray

_TERMS_PER_BLOCK = 16
"""Terms that are summed together; `evolve` checks after each block whether the vector has settled."""


@dataclass(frozen=True)
class ChainTransitions:
    """Transitions of one kind: from each ``source`` to the ``target`` at the same place."""

    # source, target: shape (moves,), numbers of states
    source: IntArray
    target: IntArray
    per_min: FloatArray  # shape (moves,), rates >= 0, per minute


@dataclass(frozen=True)
class TransientSolution:
    """What `evolve` returns, both of the shape of its vector."""

    end: FloatArray  # the vector after the given minutes
    integral: FloatArray  # the vector integrated over those minutes


def build_generator(states: int, transitions: Sequence[ChainTransitions]) -> sparse.csr_array:
    """Generator of a chain: rates off the diagonal, minus each state's total rate on it, per minute."""
    source = np.concatenate([transition.source for transition in transitions])
    target = np.concatenate([transition.target for transition in transitions])
    per_min = np.concatenate([transition.per_min for transition in transitions])
    exit_rate = np.bincount(source, weights=per_min, minlength=states)
    all_states = np.arange(states)
    rates = np.concatenate((per_min, -exit_rate))
    places = (np.concatenate((source, all_states)), np.concatenate((target, all_states)))
    return sparse.csr_array((rates, places), shape=(states, states))


def count_series_terms(matrix: sparse.csr_array, minutes: float, deviations: float = 10.0) -> int:
    """Products of matrix and vector that `evolve` takes."""
    expected = _find_max_exit_rate(matrix) * minutes
    return int(expected + deviations * (math.sqrt(expected) + 4.0))


def evolve(
    matrix: sparse.csr_array,
    vector: FloatArray,
    minutes: float,
    deviations: float = 10.0,
    tolerance: float = 0.0,
) -> TransientSolution:
    """Solve y' = matrix y from ``vector`` over ``minutes``, exactly but for rounding.

    Uniformisation: the matrix exponential becomes a Poisson mixture of powers of I + matrix / r, r the
    largest total rate. Nothing negative is ever added, so small probabilities keep their relative accuracy;
    the mixture ends where what is left is below 1e-18, or below 1e-9 with 6 ``deviations``.

    Parameters
    ----------
    matrix : square, off-diagonal entries >= 0, diagonal <= 0, per minute: the transpose of a generator for
        probabilities (forwards), a generator for expected rewards (backwards).
    vector : shape (states,), >= 0.
    minutes : >= 0.
    deviations : standard deviations of the Poisson mixture that are taken in.
    tolerance : for probabilities: change still to come, summed over the states, below which the vector is taken
        to have settled. The bound holds, for a step of a chain never makes a difference larger.

    References
    ----------
    Jensen (1953); Grassmann (1977), "Transient solutions in Markovian queueing systems".
    """
    max_rate_per_min = _find_max_exit_rate(matrix)
    expected = max_rate_per_min * minutes
    terms = count_series_terms(matrix, minutes, deviations)
    counts = np.arange(1, terms + 1)
    with np.errstate(divide="ignore"):
        exponents = counts * np.log(expected) - np.cumsum(np.log(counts))
    weights = np.exp(np.concatenate(([0.0], exponents)) - expected)
    weights /= weights.sum()
    later = np.concatenate((np.cumsum(weights[:0:-1])[::-1], [0.0])) / max_rate_per_min
    step = sparse.csr_array(sparse.eye_array(matrix.shape[0]) + matrix / max_rate_per_min)
    shares = np.array([weights, later])
    sums = shares[:, :1] * vector
    block = np.empty((_TERMS_PER_BLOCK, vector.size))
    current = vector
    for first in range(1, weights.size, _TERMS_PER_BLOCK):
        block_rows = block[: min(_TERMS_PER_BLOCK, weights.size - first)]
        for row in block_rows:
            current = step @ current
            row[:] = current
        last = first + len(block_rows)
        sums += shares[:, first:last] @ block_rows
        if tolerance and last < weights.size:
            change = float(np.abs(step @ current - current).sum())
            if change * (weights.size - last) < tolerance:
                sums += shares[:, last:].sum(axis=1, keepdims=True) * current
                break
    return TransientSolution(*sums)


def _find_max_exit_rate(matrix: sparse.csr_array) -> float:
    return float(-matrix.diagonal().min(initial=0.0)) or 1.0


class QueueChain:
    """One period as a Markov chain over (busy servers, customers waiting).

    While fewer servers are busy than on duty nobody waits. More can be busy than on duty after the roster
    fell, for service is not interrupted; whoever then finishes leaves, and takes no next customer.

    Parameters
    ----------
    servers : on duty, >= 0.
    max_busy : servers that can be busy at once, >= servers.
    places : customers who can wait, >= 0.
    arrivals_per_min : >= 0.
    service_mean_min, patience_mean_min : means of exponentials, minutes, > 0; patience may be infinite.

    Notes
    -----
    The same states follow one customer who waits last in line and whom no later arrival concerns: the number
    waiting then counts those ahead and the customer; 0 means that the customer's service has started.
    """

    def __init__(
        self,
        servers: int,
        max_busy: int,
        places: int,
        *,
        arrivals_per_min: float,
        service_mean_min: float,
        patience_mean_min: float,
    ) -> None:
        self.servers, self.places = servers, places
        self.arrivals_per_min = arrivals_per_min
        self.reneging_per_min = 1.0 / patience_mean_min
        full_busy = np.arange(servers, max_busy + 1)
        nobody = np.zeros(servers, dtype=np.int64)
        self.busy = np.concatenate((np.arange(servers), np.repeat(full_busy, places + 1)))
        self.waiting = np.concatenate((nobody, np.tile(np.arange(places + 1), full_busy.size)))
        self.service_per_min = self.busy / service_mean_min
        self.states = self.busy.size
        self.has_free = self.busy < self.servers
        self.has_room = ~self.has_free & (self.waiting < places)
        self.has_waiting = self.waiting > 0
        self.starts_next_service = self.has_waiting & (self.busy == self.servers)

    def get_state_index(self, busy: IntArray, waiting: IntArray) -> IntArray:
        """Number of the state with so many busy and waiting."""
        full = self.servers + (busy - self.servers) * (self.places + 1) + waiting
        return np.where(busy < self.servers, busy, full)

    def map_to_next_period(self, following: QueueChain) -> IntArray:
        """State of the ``following`` period that each becomes: servers who come on duty take customers."""
        taken = np.clip(following.servers - self.busy, 0, self.waiting)
        return following.get_state_index(self.busy + taken, self.waiting - taken)

    def build_queue_generator(self) -> sparse.csr_array:
        """Rates of the queue."""
        arriving = np.full(self.states, self.arrivals_per_min)
        transitions = [
            self._build_transitions(self.has_free, arriving, busy=1),
            self._build_transitions(self.has_room, arriving, waiting=1),
            self._build_transitions(self.starts_next_service, self.service_per_min, waiting=-1),
            self._build_transitions(
                ~self.starts_next_service & (self.busy > 0), self.service_per_min, busy=-1
            ),
            self._build_transitions(self.has_waiting, self._compute_reneging_rate(self.waiting), waiting=-1),
        ]
        return build_generator(self.states, transitions)

    def build_tagged_generator(self) -> sparse.csr_array:
        """Rates of the line up to one waiting customer; the customer's own giving up only drains."""
        transitions = [
            self._build_transitions(self.starts_next_service, self.service_per_min, waiting=-1),
            self._build_transitions(
                self.has_waiting & ~self.starts_next_service, self.service_per_min, busy=-1
            ),
            self._build_transitions(
                self.waiting > 1, self._compute_reneging_rate(self.waiting - 1), waiting=-1
            ),
        ]
        own_reneging = sparse.diags_array(self.has_waiting * self.reneging_per_min)
        return sparse.csr_array(build_generator(self.states, transitions) - own_reneging)

    def _compute_reneging_rate(self, customers: IntArray) -> FloatArray:
        """Rate at which so many waiting customers lose one, per minute."""
        return customers.astype(np.float64) * self.reneging_per_min

    def _build_transitions(
        self, where: BoolArray, per_min: FloatArray, busy: int = 0, waiting: int = 0
    ) -> ChainTransitions:
        """Transitions from the states ``where`` that change the numbers busy and waiting by so much."""
        source = np.flatnonzero(where)
        target = self.get_state_index(self.busy[source] + busy, self.waiting[source] + waiting)
        return ChainTransitions(source, target, per_min[source])


def solve_after_closing(chain: QueueChain) -> FloatArray:
    """Value of the last in line, by state, once nobody comes any more and the servers stay.

    Returns
    -------
    shape (3, states): expected wait in minutes, probability of service, expected wait times whether served.
    """
    values = np.zeros((3, chain.states))
    values[1, ~chain.has_waiting] = 1.0
    line = np.flatnonzero(chain.has_waiting)
    if line.size:
        rates = chain.build_tagged_generator()[line]
        solve = splu(sparse.csc_array(-rates[:, line])).solve
        values[0, line] = solve(np.ones(line.size))
        values[1, line] = solve(rates @ values[1])
        values[2, line] = solve(values[1, line])
    return values


def build_backward_matrix(chain: QueueChain) -> sparse.csr_array:
    """Backward equations of a period.

    Returns
    -------
    shape (6 states + 1, 6 states + 1): for each state the three values of `solve_after_closing` summed over the
    arrivals still to come in the period, then the three values themselves, then the constant 1.
    """
    queue, line = chain.build_queue_generator(), chain.build_tagged_generator()
    waits = sparse.diags_array(chain.has_waiting.astype(np.float64))
    joiners = np.flatnonzero(chain.has_room)
    last = chain.get_state_index(chain.busy[joiners], chain.waiting[joiners] + 1)
    per_min = np.full(joiners.size, chain.arrivals_per_min)
    joining = sparse.csr_array((per_min, (joiners, last)), shape=queue.shape)
    each = sparse.eye_array(3)
    while_served = sparse.csr_array(([1.0], ([2], [1])), shape=(3, 3))
    values = sparse.kron(each, line) + sparse.kron(while_served, waits)
    sums = sparse.hstack([sparse.kron(each, queue), sparse.kron(each, joining)])
    together = sparse.vstack([sums, sparse.hstack([sparse.csr_array(values.shape), values])])
    growth = np.zeros((6, chain.states, 1))
    growth[3, :, 0] = chain.has_waiting
    with_growth = sparse.hstack([together, sparse.csr_array(growth.reshape(-1, 1))])
    return sparse.csr_array(sparse.vstack([with_growth, sparse.csr_array((1, with_growth.shape[1]))]))


TRUNCATION_TOLERANCE = 1e-13
"""Share of arrivals that may fall off the end of a cut-off queue before it is made longer."""


@dataclass(frozen=True)
class Period:
    """A part of the day in which arrivals and servers stay the same.

    Parameters
    ----------
    hours : its length, > 0.
    arrivals_per_hour : >= 0.
    servers : on duty, >= 0.
    """

    hours: float
    arrivals_per_hour: float
    servers: int


@dataclass(frozen=True)
class ArrivalWaits:
    """Expected values for the customers who arrive within some part of a day.

    Their waits are followed until service or giving up, even beyond that part or beyond closing. A share is
    a ratio of expectations; NaN where nobody can have been observed.

    Parameters
    ----------
    arrivals_mean : expected arrivals.
    rejected_fraction : of arrivals: found no place to wait in.
    waited_fraction : of those who joined: wait above 0.
    reneged_fraction : of arrivals: joined and gave up.
    wait_mean_min : over those who joined, until service or giving up, minutes.
    wait_served_mean_min : over those who are served, minutes.
    queue_length_mean : number waiting, averaged over that part of the day.
    utilisation : busy servers within the roster, over servers on the roster.
    """

    arrivals_mean: float
    rejected_fraction: float
    waited_fraction: float
    reneged_fraction: float
    wait_mean_min: float
    wait_served_mean_min: float
    queue_length_mean: float
    utilisation: float


@dataclass(frozen=True)
class QueueDay:
    """A day of one queue.

    Parameters
    ----------
    periods : of each period, the customers who arrive in it.
    day : all customers of the day.
    overtime_min : expected server-minutes worked above the roster before closing, and any after closing.
    """

    periods: tuple[ArrivalWaits, ...]
    day: ArrivalWaits
    overtime_min: float


@dataclass(frozen=True)
class SingleServerDay:
    """A day of an M/G/1 queue.

    Parameters
    ----------
    arrivals_mean : expected arrivals.
    waited_fraction : share of arrivals with a wait above 0.
    wait_mean_min : mean wait over all arrivals of the day, minutes.
    """

    arrivals_mean: float
    waited_fraction: float
    wait_mean_min: float


@dataclass(frozen=True)
class _PeriodSums:
    """Expected totals over the customers of a period, and over its time."""

    minutes: float = 0.0
    arrivals: float = 0.0
    joined: float = 0.0
    waited: float = 0.0
    served: float = 0.0
    wait_min: float = 0.0
    wait_served_min: float = 0.0
    queue_min: float = 0.0
    busy_min: float = 0.0
    busy_rostered_min: float = 0.0
    rostered_min: float = 0.0

    def __add__(self, other: _PeriodSums) -> _PeriodSums:
        return _PeriodSums(
            *(getattr(self, name) + getattr(other, name) for name in self.__dataclass_fields__)
        )

    def to_arrival_waits(self) -> ArrivalWaits:
        return ArrivalWaits(
            arrivals_mean=self.arrivals,
            rejected_fraction=_divide_or_nan(max(0.0, self.arrivals - self.joined), self.arrivals),
            waited_fraction=_divide_or_nan(self.waited, self.joined),
            reneged_fraction=_divide_or_nan(max(0.0, self.joined - self.served), self.arrivals),
            wait_mean_min=_divide_or_nan(self.wait_min, self.joined),
            wait_served_mean_min=_divide_or_nan(self.wait_served_min, self.served),
            queue_length_mean=self.queue_min / self.minutes,
            utilisation=_divide_or_nan(self.busy_rostered_min, self.rostered_min),
        )


def queue_day(
    periods: Sequence[Period],
    service_mean_min: float,
    *,
    patience_mean_min: float = math.inf,
    waiting_places: int | None = None,
) -> QueueDay:
    """Follow an M/M/c queue through a day that opens empty and serves all who are inside at closing.

    Customers are served in order of arrival. With a patience this is Erlang A, with a number of places
    M/M/c/K. When the roster falls, services in hand finish first; the last period's servers stay until
    nobody is inside. Where all have gone before, one of them first serves who waits, and nobody joins after.

    Accuracy: the queue is followed by uniformisation in the states (busy, waiting), which is exact; a queue
    without limit is cut off where less than 1e-13 of the arrivals fall off. A customer's wait is the expected
    time from its arrival until service or giving up, given what it finds, later rosters included. Values are
    good to about 1e-9.

    Parameters
    ----------
    periods : from opening to closing, at least one.
    service_mean_min : mean of an exponential service, minutes, > 0.
    patience_mean_min : mean of an exponential patience, minutes, > 0; infinity: nobody gives up.
    waiting_places : who finds so many waiting goes away, >= 0; None: no limit.

    References
    ----------
    Kolmogorov's equations of the birth-death queue; Grassmann (1977) for their solution. Assumption:
    Poisson arrivals, exponential service and patience.
    """
    _check_day(periods, service_mean_min, patience_mean_min, waiting_places)
    places = 50 if waiting_places is None else waiting_places
    staffed = max((number for number, period in enumerate(periods, start=1) if period.servers), default=0)
    drain_periods = [replace(period, arrivals_per_hour=0.0, servers=1) for period in periods[staffed:]]
    while True:
        chains = _build_chains(
            [*periods[:staffed], *drain_periods], places, service_mean_min, patience_mean_min
        )
        initial, sums = _solve_forward(periods, chains)
        joinable = reduce(add, sums[:staffed], _PeriodSums())
        lost = joinable.arrivals - joinable.joined
        if waiting_places is not None or lost <= TRUNCATION_TOLERANCE * joinable.arrivals:
            break
        places *= 2
    waits = _solve_backward(periods, chains, initial)
    sums = [part + wait for part, wait in zip(sums, waits, strict=True)]
    total = reduce(add, sums)
    after_closing_min = total.served * service_mean_min - total.busy_min
    return QueueDay(
        periods=tuple(part.to_arrival_waits() for part in sums),
        day=total.to_arrival_waits(),
        overtime_min=total.busy_min - total.busy_rostered_min + after_closing_min,
    )


def _check_day(
    periods: Sequence[Period], service_mean_min: float, patience_mean_min: float, waiting_places: int | None
) -> None:
    """Refuse a day that cannot be."""
    if not periods:
        raise ValueError("periods: must be at least one, found none")
    for number, period in enumerate(periods):
        require_positive(f"periods[{number}].hours", period.hours)
        require_non_negative(f"periods[{number}].arrivals_per_hour", period.arrivals_per_hour)
        require_integer(f"periods[{number}].servers", period.servers, 0)
    require_positive("service_mean_min", service_mean_min)
    if not patience_mean_min > 0.0:
        raise ValueError(f"patience_mean_min: must be above 0, found {patience_mean_min}")
    if waiting_places is not None:
        require_integer("waiting_places", waiting_places, 0)


def _build_chains(
    periods: Sequence[Period], places: int, service_mean_min: float, patience_mean_min: float
) -> list[QueueChain]:
    """Each period's chain, with room for the busy servers that earlier periods may leave behind."""
    max_busy = accumulate((period.servers for period in periods), max)
    return [
        QueueChain(
            period.servers,
            busy,
            places,
            arrivals_per_min=period.arrivals_per_hour / MINUTES_PER_HOUR,
            service_mean_min=service_mean_min,
            patience_mean_min=patience_mean_min,
        )
        for period, busy in zip(periods, max_busy, strict=True)
    ]


def _solve_forward(
    periods: Sequence[Period], chains: Sequence[QueueChain]
) -> tuple[list[FloatArray], list[_PeriodSums]]:
    """Distribution at the start of each period, and what can be summed while the clock runs."""
    probabilities: FloatArray = np.eye(1, chains[0].states)[0]
    initial, sums = [], []
    for number, (period, chain) in enumerate(zip(periods, chains, strict=True)):
        minutes = period.hours * MINUTES_PER_HOUR
        if number:
            successor = chains[number - 1].map_to_next_period(chain)
            probabilities = np.bincount(successor, weights=probabilities, minlength=chain.states).astype(
                np.float64
            )
        initial.append(probabilities)
        evolution = evolve(sparse.csr_array(chain.build_queue_generator().T), probabilities, minutes)
        probabilities, during = evolution.end, evolution.integral
        immediate = chain.arrivals_per_min * float(during[chain.has_free].sum())
        waited = chain.arrivals_per_min * float(during[chain.has_room].sum())
        sums.append(
            _PeriodSums(
                minutes=minutes,
                arrivals=period.arrivals_per_hour * period.hours,
                joined=immediate + waited,
                waited=waited,
                served=immediate,
                queue_min=float(chain.waiting @ during),
                busy_min=float(chain.busy @ during),
                busy_rostered_min=float(np.minimum(chain.busy, period.servers) @ during),
                rostered_min=period.servers * minutes,
            )
        )
    return initial, sums


def _solve_backward(
    periods: Sequence[Period], chains: Sequence[QueueChain], initial: Sequence[FloatArray]
) -> list[_PeriodSums]:
    """What becomes of those who had to wait, by period of arrival.

    Three values are carried back from closing for the customer last in line: expected wait, probability of
    service, expected wait times whether served. Within a period their sums over its arrivals obey linear
    equations with constant coefficients together with them, so that one exponential gives both.
    """
    sums: list[_PeriodSums] = []
    values = solve_after_closing(chains[-1])
    for number in reversed(range(len(chains))):
        chain = chains[number]
        if number + 1 < len(chains):
            values = values[:, chain.map_to_next_period(chains[number + 1])]
        start = np.concatenate((np.zeros(3 * chain.states), values.ravel(), [1.0]))
        end = evolve(build_backward_matrix(chain), start, periods[number].hours * MINUTES_PER_HOUR).end
        by_arrivals, values = end[:-1].reshape(2, 3, chain.states)
        wait, served, wait_served = (by_arrivals @ initial[number]).tolist()
        sums.append(_PeriodSums(served=served, wait_min=wait, wait_served_min=wait_served))
    return sums[::-1]


def single_server_day(
    hours: float, arrivals_per_hour: float, service_mean_min: float, service_cv: float
) -> SingleServerDay:
    """Follow an M/G/1 queue with gamma service through a day that opens empty and serves all who came.

    The wait of an arrival is the work in the system, whose mean is the work that has come less the time the
    server was busy. The probability of an empty system at minute t is E[max(0, 1 - S/t)], S the work that
    comes in t minutes.

    Accuracy: a sum over the number of arrivals and Gauss-Legendre quadrature, together good to about 1e-9.

    Parameters
    ----------
    hours : from opening to closing, > 0.
    arrivals_per_hour : > 0.
    service_mean_min : minutes, > 0; the offered load may exceed 1.
    service_cv : standard deviation of the service divided by its mean, >= 0 (constant 0, exponential 1).

    References
    ----------
    Takacs (1962), Introduction to the Theory of Queues, chapter 3; Benes (1963). Assumption: gamma service
    (constant for cv 0): in a day, unlike in the steady state, mean and cv alone do not fix the mean wait.
    """
    require_positive("hours", hours)
    require_non_negative("service_cv", service_cv)
    load = offered_load(arrivals_per_hour, service_mean_min)
    minutes = hours * MINUTES_PER_HOUR
    nodes, weights = np.polynomial.legendre.leggauss(16)
    edges = _compute_panel_edges(minutes, service_mean_min)
    halves = np.diff(edges)[:, np.newaxis] / 2.0
    moments = (edges[:-1, np.newaxis] + halves * (nodes + 1.0)).ravel()
    widths = (halves * weights).ravel()
    empty = _empty_probability(moments, arrivals_per_hour / MINUTES_PER_HOUR, service_mean_min, service_cv)
    idle_min = float(widths @ empty)
    idle_so_far_mean_min = float(widths @ (empty * (minutes - moments))) / minutes
    return SingleServerDay(
        arrivals_mean=hours * arrivals_per_hour,
        waited_fraction=1.0 - idle_min / minutes,
        wait_mean_min=(load - 1.0) * minutes / 2.0 + idle_so_far_mean_min,
    )


def _compute_panel_edges(minutes: float, service_mean_min: float) -> FloatArray:
    """Quadrature panels: kinks of a constant service fall on edges, and the first panels shrink towards 0."""
    regular = np.arange(1.0, math.ceil(2.0 * minutes / service_mean_min)) * service_mean_min / 2.0
    first = min(service_mean_min / 2.0, minutes) * 0.5 ** np.arange(40.0, 0.0, -1.0)
    return np.concatenate(([0.0], first, regular[regular < minutes], [minutes]))


def _empty_probability(
    minutes: FloatArray, arrivals_per_min: float, service_mean_min: float, service_cv: float
) -> FloatArray:
    """Chance that an M/G/1 queue with gamma service, empty at 0, is empty at each of ``minutes``."""
    expected = arrivals_per_min * minutes
    max_expected = expected.max()
    probabilities = np.exp(-expected)
    for count in range(1, int(max_expected + 10.0 * math.sqrt(max_expected) + 40.0)):
        weight = np.exp(count * np.log(expected) - expected - math.lgamma(count + 1.0))
        if service_cv:
            shape, scale = count / service_cv**2, service_mean_min * service_cv**2
            below = special.gammainc(shape, minutes / scale)
            idle = below - shape * scale / minutes * special.gammainc(shape + 1.0, minutes / scale)
        else:
            idle = np.maximum(0.0, 1.0 - count * service_mean_min / minutes)
        probabilities = probabilities + weight * idle
    return probabilities


def _divide_or_nan(numerator: float, denominator: float) -> float:
    return numerator / denominator if denominator > 0.0 else math.nan
