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
    require_not_negative,
    require_positive,
    require_whole,
)
from journeysim.units import BoolArray, FloatArray, IntArray

_BLOCK = 16
"""Terms that are summed together; `evolve` checks after each block whether the vector has settled."""


@dataclass(frozen=True)
class Moves:
    """Transitions of one kind: from each ``source`` to the ``target`` at the same place."""

    # source, target: shape (moves,), numbers of states
    source: IntArray
    target: IntArray
    per_min: FloatArray  # shape (moves,), rates >= 0, per minute


@dataclass(frozen=True)
class Evolution:
    """What `evolve` returns, both of the shape of its vector."""

    end: FloatArray  # the vector after the given minutes
    integral: FloatArray  # the vector integrated over those minutes


def generator(states: int, moves: Sequence[Moves]) -> sparse.csr_array:
    """Generator of a chain: rates off the diagonal, minus each state's total rate on it, per minute."""
    source = np.concatenate([move.source for move in moves])
    target = np.concatenate([move.target for move in moves])
    per_min = np.concatenate([move.per_min for move in moves])
    leaving = np.bincount(source, weights=per_min, minlength=states)
    everyone = np.arange(states)
    rates = np.concatenate((per_min, -leaving))
    places = (np.concatenate((source, everyone)), np.concatenate((target, everyone)))
    return sparse.csr_array((rates, places), shape=(states, states))


def terms_needed(matrix: sparse.csr_array, minutes: float, deviations: float = 10.0) -> int:
    """Products of matrix and vector that `evolve` takes."""
    expected = _fastest_per_min(matrix) * minutes
    return int(expected + deviations * (math.sqrt(expected) + 4.0))


def evolve(
    matrix: sparse.csr_array,
    vector: FloatArray,
    minutes: float,
    deviations: float = 10.0,
    settled: float = 0.0,
) -> Evolution:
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
    settled : for probabilities: change still to come, summed over the states, below which the vector is taken
        to have settled. The bound holds, for a step of a chain never makes a difference larger.

    References
    ----------
    Jensen (1953); Grassmann (1977), "Transient solutions in Markovian queueing systems".
    """
    fastest_per_min = _fastest_per_min(matrix)
    expected = fastest_per_min * minutes
    terms = terms_needed(matrix, minutes, deviations)
    counts = np.arange(1, terms + 1)
    with np.errstate(divide="ignore"):
        exponents = counts * np.log(expected) - np.cumsum(np.log(counts))
    weights = np.exp(np.concatenate(([0.0], exponents)) - expected)
    weights /= weights.sum()
    later = np.concatenate((np.cumsum(weights[:0:-1])[::-1], [0.0])) / fastest_per_min
    step = sparse.csr_array(sparse.eye_array(matrix.shape[0]) + matrix / fastest_per_min)
    shares = np.array([weights, later])
    sums = shares[:, :1] * vector
    block = np.empty((_BLOCK, vector.size))
    current = vector
    for first in range(1, weights.size, _BLOCK):
        of_block = block[: min(_BLOCK, weights.size - first)]
        for row in of_block:
            current = step @ current
            row[:] = current
        last = first + len(of_block)
        sums += shares[:, first:last] @ of_block
        if settled and last < weights.size:
            change = float(np.abs(step @ current - current).sum())
            if change * (weights.size - last) < settled:
                sums += shares[:, last:].sum(axis=1, keepdims=True) * current
                break
    return Evolution(*sums)


def _fastest_per_min(matrix: sparse.csr_array) -> float:
    return float(-matrix.diagonal().min(initial=0.0)) or 1.0


class QueueChain:
    """One period as a Markov chain over (busy servers, customers waiting).

    While fewer servers are busy than on duty nobody waits. More can be busy than on duty after the roster
    fell, for service is not interrupted; whoever then finishes leaves, and takes no next customer.

    Parameters
    ----------
    servers : on duty, >= 0.
    most_busy : servers that can be busy at once, >= servers.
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
        most_busy: int,
        places: int,
        *,
        arrivals_per_min: float,
        service_mean_min: float,
        patience_mean_min: float,
    ) -> None:
        self.servers, self.places = servers, places
        self.arrivals_per_min = arrivals_per_min
        self.reneging_per_min = 1.0 / patience_mean_min
        full_busy = np.arange(servers, most_busy + 1)
        nobody = np.zeros(servers, dtype=np.int64)
        self.busy = np.concatenate((np.arange(servers), np.repeat(full_busy, places + 1)))
        self.waiting = np.concatenate((nobody, np.tile(np.arange(places + 1), full_busy.size)))
        self.service_per_min = self.busy / service_mean_min
        self.states = self.busy.size
        self.has_free = self.busy < self.servers
        self.has_room = ~self.has_free & (self.waiting < places)
        self.has_waiting = self.waiting > 0
        self.takes_next = self.has_waiting & (self.busy == self.servers)

    def state(self, busy: IntArray, waiting: IntArray) -> IntArray:
        """Number of the state with so many busy and waiting."""
        full = self.servers + (busy - self.servers) * (self.places + 1) + waiting
        return np.where(busy < self.servers, busy, full)

    def successor(self, following: QueueChain) -> IntArray:
        """State of the ``following`` period that each becomes: servers who come on duty take customers."""
        taken = np.clip(following.servers - self.busy, 0, self.waiting)
        return following.state(self.busy + taken, self.waiting - taken)

    def queue_generator(self) -> sparse.csr_array:
        """Rates of the queue."""
        arriving = np.full(self.states, self.arrivals_per_min)
        moves = [
            self._moves(self.has_free, arriving, busy=1),
            self._moves(self.has_room, arriving, waiting=1),
            self._moves(self.takes_next, self.service_per_min, waiting=-1),
            self._moves(~self.takes_next & (self.busy > 0), self.service_per_min, busy=-1),
            self._moves(self.has_waiting, self._giving_up(self.waiting), waiting=-1),
        ]
        return generator(self.states, moves)

    def last_in_line_generator(self) -> sparse.csr_array:
        """Rates of the line up to one waiting customer; the customer's own giving up only drains."""
        moves = [
            self._moves(self.takes_next, self.service_per_min, waiting=-1),
            self._moves(self.has_waiting & ~self.takes_next, self.service_per_min, busy=-1),
            self._moves(self.waiting > 1, self._giving_up(self.waiting - 1), waiting=-1),
        ]
        own_reneging = sparse.diags_array(self.has_waiting * self.reneging_per_min)
        return sparse.csr_array(generator(self.states, moves) - own_reneging)

    def _giving_up(self, customers: IntArray) -> FloatArray:
        """Rate at which so many waiting customers lose one, per minute."""
        return customers.astype(np.float64) * self.reneging_per_min

    def _moves(self, where: BoolArray, per_min: FloatArray, busy: int = 0, waiting: int = 0) -> Moves:
        """Transitions from the states ``where`` that change the numbers busy and waiting by so much."""
        source = np.flatnonzero(where)
        target = self.state(self.busy[source] + busy, self.waiting[source] + waiting)
        return Moves(source, target, per_min[source])


def after_closing(chain: QueueChain) -> FloatArray:
    """Value of the last in line, by state, once nobody comes any more and the servers stay.

    Returns
    -------
    shape (3, states): expected wait in minutes, probability of service, expected wait times whether served.
    """
    values = np.zeros((3, chain.states))
    values[1, ~chain.has_waiting] = 1.0
    line = np.flatnonzero(chain.has_waiting)
    if line.size:
        rates = chain.last_in_line_generator()[line]
        solve = splu(sparse.csc_array(-rates[:, line])).solve
        values[0, line] = solve(np.ones(line.size))
        values[1, line] = solve(rates @ values[1])
        values[2, line] = solve(values[1, line])
    return values


def arrivals_and_line(chain: QueueChain) -> sparse.csr_array:
    """Backward equations of a period.

    Returns
    -------
    shape (6 states + 1, 6 states + 1): for each state the three values of `after_closing` summed over the
    arrivals still to come in the period, then the three values themselves, then the constant 1.
    """
    queue, line = chain.queue_generator(), chain.last_in_line_generator()
    waits = sparse.diags_array(chain.has_waiting.astype(np.float64))
    joiners = np.flatnonzero(chain.has_room)
    last = chain.state(chain.busy[joiners], chain.waiting[joiners] + 1)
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


LOST_FRACTION = 1e-13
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
class _Sums:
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

    def __add__(self, other: _Sums) -> _Sums:
        return _Sums(*(getattr(self, name) + getattr(other, name) for name in self.__dataclass_fields__))

    def waits(self) -> ArrivalWaits:
        return ArrivalWaits(
            arrivals_mean=self.arrivals,
            rejected_fraction=_ratio(max(0.0, self.arrivals - self.joined), self.arrivals),
            waited_fraction=_ratio(self.waited, self.joined),
            reneged_fraction=_ratio(max(0.0, self.joined - self.served), self.arrivals),
            wait_mean_min=_ratio(self.wait_min, self.joined),
            wait_served_mean_min=_ratio(self.wait_served_min, self.served),
            queue_length_mean=self.queue_min / self.minutes,
            utilisation=_ratio(self.busy_rostered_min, self.rostered_min),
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
    one_stays = [replace(period, arrivals_per_hour=0.0, servers=1) for period in periods[staffed:]]
    while True:
        chains = _chains([*periods[:staffed], *one_stays], places, service_mean_min, patience_mean_min)
        openings, sums = _forwards(periods, chains)
        joinable = reduce(add, sums[:staffed], _Sums())
        lost = joinable.arrivals - joinable.joined
        if waiting_places is not None or lost <= LOST_FRACTION * joinable.arrivals:
            break
        places *= 2
    waits = _backwards(periods, chains, openings)
    sums = [part + wait for part, wait in zip(sums, waits, strict=True)]
    total = reduce(add, sums)
    after_closing_min = total.served * service_mean_min - total.busy_min
    return QueueDay(
        periods=tuple(part.waits() for part in sums),
        day=total.waits(),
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
        require_not_negative(f"periods[{number}].arrivals_per_hour", period.arrivals_per_hour)
        require_whole(f"periods[{number}].servers", period.servers, 0)
    require_positive("service_mean_min", service_mean_min)
    if not patience_mean_min > 0.0:
        raise ValueError(f"patience_mean_min: must be above 0, found {patience_mean_min}")
    if waiting_places is not None:
        require_whole("waiting_places", waiting_places, 0)


def _chains(
    periods: Sequence[Period], places: int, service_mean_min: float, patience_mean_min: float
) -> list[QueueChain]:
    """Each period's chain, with room for the busy servers that earlier periods may leave behind."""
    most_busy = accumulate((period.servers for period in periods), max)
    return [
        QueueChain(
            period.servers,
            busy,
            places,
            arrivals_per_min=period.arrivals_per_hour / MINUTES_PER_HOUR,
            service_mean_min=service_mean_min,
            patience_mean_min=patience_mean_min,
        )
        for period, busy in zip(periods, most_busy, strict=True)
    ]


def _forwards(
    periods: Sequence[Period], chains: Sequence[QueueChain]
) -> tuple[list[FloatArray], list[_Sums]]:
    """Distribution at the start of each period, and what can be summed while the clock runs."""
    chance: FloatArray = np.eye(1, chains[0].states)[0]
    openings, sums = [], []
    for number, (period, chain) in enumerate(zip(periods, chains, strict=True)):
        minutes = period.hours * MINUTES_PER_HOUR
        if number:
            becomes = chains[number - 1].successor(chain)
            chance = np.bincount(becomes, weights=chance, minlength=chain.states).astype(np.float64)
        openings.append(chance)
        evolution = evolve(sparse.csr_array(chain.queue_generator().T), chance, minutes)
        chance, during = evolution.end, evolution.integral
        at_once = chain.arrivals_per_min * float(during[chain.has_free].sum())
        waited = chain.arrivals_per_min * float(during[chain.has_room].sum())
        sums.append(
            _Sums(
                minutes=minutes,
                arrivals=period.arrivals_per_hour * period.hours,
                joined=at_once + waited,
                waited=waited,
                served=at_once,
                queue_min=float(chain.waiting @ during),
                busy_min=float(chain.busy @ during),
                busy_rostered_min=float(np.minimum(chain.busy, period.servers) @ during),
                rostered_min=period.servers * minutes,
            )
        )
    return openings, sums


def _backwards(
    periods: Sequence[Period], chains: Sequence[QueueChain], openings: Sequence[FloatArray]
) -> list[_Sums]:
    """What becomes of those who had to wait, by period of arrival.

    Three values are carried back from closing for the customer last in line: expected wait, probability of
    service, expected wait times whether served. Within a period their sums over its arrivals obey linear
    equations with constant coefficients together with them, so that one exponential gives both.
    """
    sums: list[_Sums] = []
    values = after_closing(chains[-1])
    for number in reversed(range(len(chains))):
        chain = chains[number]
        if number + 1 < len(chains):
            values = values[:, chain.successor(chains[number + 1])]
        start = np.concatenate((np.zeros(3 * chain.states), values.ravel(), [1.0]))
        end = evolve(arrivals_and_line(chain), start, periods[number].hours * MINUTES_PER_HOUR).end
        by_arrivals, values = end[:-1].reshape(2, 3, chain.states)
        wait, served, wait_served = (by_arrivals @ openings[number]).tolist()
        sums.append(_Sums(served=served, wait_min=wait, wait_served_min=wait_served))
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
    require_not_negative("service_cv", service_cv)
    load = offered_load(arrivals_per_hour, service_mean_min)
    minutes = hours * MINUTES_PER_HOUR
    nodes, weights = np.polynomial.legendre.leggauss(16)
    edges = _panel_edges(minutes, service_mean_min)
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


def _panel_edges(minutes: float, service_mean_min: float) -> FloatArray:
    """Quadrature panels: kinks of a constant service fall on edges, and the first panels shrink towards 0."""
    regular = np.arange(1.0, math.ceil(2.0 * minutes / service_mean_min)) * service_mean_min / 2.0
    first = min(service_mean_min / 2.0, minutes) * 0.5 ** np.arange(40.0, 0.0, -1.0)
    return np.concatenate(([0.0], first, regular[regular < minutes], [minutes]))


def _empty_probability(
    minutes: FloatArray, arrivals_per_min: float, service_mean_min: float, service_cv: float
) -> FloatArray:
    """Chance that an M/G/1 queue with gamma service, empty at 0, is empty at each of ``minutes``."""
    expected = arrivals_per_min * minutes
    most = expected.max()
    chance = np.exp(-expected)
    for count in range(1, int(most + 10.0 * math.sqrt(most) + 40.0)):
        weight = np.exp(count * np.log(expected) - expected - math.lgamma(count + 1.0))
        if service_cv:
            shape, scale = count / service_cv**2, service_mean_min * service_cv**2
            below = special.gammainc(shape, minutes / scale)
            idle = below - shape * scale / minutes * special.gammainc(shape + 1.0, minutes / scale)
        else:
            idle = np.maximum(0.0, 1.0 - count * service_mean_min / minutes)
        chance = chance + weight * idle
    return chance


def _ratio(numerator: float, denominator: float) -> float:
    return numerator / denominator if denominator > 0.0 else math.nan
