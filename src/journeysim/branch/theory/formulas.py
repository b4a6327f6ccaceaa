"""Queueing formulas: Erlang B, C and A, M/M/c/K, M/G/1 and priority classes.

These formulas describe the steady state. Waits are shorter on a day that starts empty, which `queue_day` and
`single_server_day` solve from opening time.

``MINUTES_PER_HOUR`` is 60.

Arrivals are Poisson. The *offered load* is the arrival rate times the mean service time, in servers
(erlangs). *Joined* includes customers who are served immediately and excludes those who are rejected.

The formulas do not account for a journey map's optional queue rules: ``callback``, ``from_wait``,
``call_ratio``, ``last_ticket``, ``tickets_per_day``, ``no_show_time``, ``speeds_up``, ``waiting_areas`` and
``extra_wait``. Simulate such queues with `journeysim.run`.

For invalid input, each function raises a ``ValueError`` that names the argument, the requirement and the
value.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

import numpy as np

from journeysim.branch.theory.offered_load import (
    MINUTES_PER_HOUR,
    offered_load,
    require_integer,
    require_non_negative,
)
from journeysim.utils.units import FloatArray

if TYPE_CHECKING:
    from journeysim.branch.theory.transient import (
        ArrivalWaits,
        Period,
        QueueDay,
        SingleServerDay,
        queue_day,
        single_server_day,
    )

__all__ = [
    "MINUTES_PER_HOUR",
    "ArrivalWaits",
    "ExponentialWaiting",
    "ImpatientWaiting",
    "LimitedWaiting",
    "Loss",
    "Period",
    "PriorityWaiting",
    "QueueDay",
    "SingleServerDay",
    "Waiting",
    "erlang_a",
    "erlang_b",
    "erlang_c",
    "limited_queue",
    "many_server_priorities",
    "offered_load",
    "queue_day",
    "single_server",
    "single_server_day",
    "single_server_priorities",
]

_REMOVED_NAMES = [
    "Line",
    "LinePeriod",
    "LinesDay",
    "NetworkDay",
    "NetworkWaiting",
    "Patience",
    "Phases",
    "PriorityClass",
    "StepWaits",
    "TooMuchWork",
    "cumulated_arrivals",
    "fitted_phases",
    "lines_day",
    "network_day",
    "open_network",
    "priority_day",
    "traffic_equations",
]
"""Names of removed formulas, whose queues can be simulated with `journeysim.run` instead."""


@dataclass(frozen=True)
class Loss:
    """Steady-state results for a loss system with no waiting room (M/G/c/c).

    Parameters
    ----------
    offered_load : arrival rate times mean service time, in servers.
    rejected_fraction : share of arrivals that find all servers busy and are lost, 0..1.
    utilisation : share of the servers' time that is busy, 0..1.
    """

    offered_load: float
    rejected_fraction: float
    utilisation: float


@dataclass(frozen=True)
class Waiting:
    """Steady-state results for a queue with unlimited capacity and no abandonment.

    Parameters
    ----------
    offered_load : arrival rate times mean service time, in servers.
    waited_fraction : share of arrivals that have to wait, 0..1.
    wait_mean_min : mean wait over all arrivals, in minutes.
    queue_length_mean : time-average number of customers waiting.
    utilisation : share of the servers' time that is busy, 0..1.
    """

    offered_load: float
    waited_fraction: float
    wait_mean_min: float
    queue_length_mean: float
    utilisation: float


@dataclass(frozen=True)
class ExponentialWaiting(Waiting):
    """Steady-state results for a first-come-first-served M/M/c queue, with its wait distribution.

    Parameters
    ----------
    wait_if_waiting_mean_min : mean of the exponential wait of customers who have to wait, in minutes.
    """

    wait_if_waiting_mean_min: float

    def within_fraction(self, wait_min: float) -> float:
        """Return the service level: the share of arrivals that wait at most ``wait_min`` (>= 0) minutes.

        References
        ----------
        Gross, Shortle, Thompson & Harris (2008), Fundamentals of Queueing Theory, section 2.3.
        """
        require_non_negative("wait_min", wait_min)
        return 1.0 - self.waited_fraction * math.exp(-wait_min / self.wait_if_waiting_mean_min)

    def wait_quantile_min(self, probability: float) -> float:
        """Return the ``probability`` quantile of the wait, in minutes, for 0 <= probability < 1."""
        if not 0.0 <= probability < 1.0:
            raise ValueError(f"probability: must be at least 0 and below 1, found {probability}")
        longer = 1.0 - probability
        if longer >= self.waited_fraction:
            return 0.0
        return self.wait_if_waiting_mean_min * math.log(self.waited_fraction / longer)


@dataclass(frozen=True)
class LimitedWaiting:
    """Steady-state results for a queue with limited waiting room (M/M/c/K).

    Parameters
    ----------
    offered_load : arrival rate times mean service time, in servers.
    rejected_fraction : share of arrivals that find the queue full, 0..1.
    waited_fraction : share of the customers who joined that have to wait, 0..1.
    wait_mean_min : mean wait of the customers who joined, in minutes.
    queue_length_mean : time-average number of customers waiting.
    utilisation : share of the servers' time that is busy, 0..1.
    """

    offered_load: float
    rejected_fraction: float
    waited_fraction: float
    wait_mean_min: float
    queue_length_mean: float
    utilisation: float


@dataclass(frozen=True)
class ImpatientWaiting:
    """Steady-state results for a queue with exponential abandonment (Erlang A, M/M/c+M).

    Parameters
    ----------
    offered_load : arrival rate times mean service time, in servers.
    waited_fraction : share of arrivals that have to wait, 0..1.
    reneged_fraction : share of arrivals that abandon before service, 0..1.
    wait_mean_min : mean wait over all arrivals, until service or abandonment, in minutes.
    wait_served_mean_min : mean wait of the customers who are served, in minutes.
    queue_length_mean : time-average number of customers waiting.
    utilisation : share of the servers' time that is busy, 0..1.
    """

    offered_load: float
    waited_fraction: float
    reneged_fraction: float
    wait_mean_min: float
    wait_served_mean_min: float
    queue_length_mean: float
    utilisation: float


def erlang_b(arrivals_per_hour: float, service_mean_min: float, servers: int) -> Loss:
    """Compute the probability that an arrival finds all servers busy and is lost (Erlang B).

    The result holds for any service-time distribution.

    Parameters
    ----------
    arrivals_per_hour : > 0.
    service_mean_min : minutes, > 0.
    servers : >= 0. With no servers, all arrivals are lost.

    References
    ----------
    Erlang (1917), by the recursion B(n) = a B(n-1) / (n + a B(n-1)), B(0) = 1, where a is the offered load.
    """
    load = offered_load(arrivals_per_hour, service_mean_min)
    require_integer("servers", servers, 0)
    blocked = 1.0
    for count in range(1, servers + 1):
        blocked = load * blocked / (count + load * blocked)
    return Loss(load, blocked, load * (1.0 - blocked) / servers if servers else math.nan)


def erlang_c(arrivals_per_hour: float, service_mean_min: float, servers: int) -> ExponentialWaiting:
    """Compute the steady-state waits of an M/M/c queue without abandonment (Erlang C).

    Parameters
    ----------
    arrivals_per_hour : > 0.
    service_mean_min : minutes, > 0.
    servers : >= 1, more than the offered load.

    References
    ----------
    Erlang (1917); C = B / (1 - (a/c)(1 - B)) with B of `erlang_b`, mean wait C s / (c - a), as in
    Gross, Shortle, Thompson & Harris (2008), section 2.3.
    """
    load = _compute_stable_load(arrivals_per_hour, service_mean_min, servers)
    blocked = erlang_b(arrivals_per_hour, service_mean_min, servers).rejected_fraction
    utilisation = load / servers
    waited = blocked / (1.0 - utilisation * (1.0 - blocked))
    if_waiting_min = service_mean_min / (servers - load)
    return ExponentialWaiting(
        offered_load=load,
        waited_fraction=waited,
        wait_mean_min=waited * if_waiting_min,
        queue_length_mean=waited * if_waiting_min * arrivals_per_hour / MINUTES_PER_HOUR,
        utilisation=utilisation,
        wait_if_waiting_mean_min=if_waiting_min,
    )


def limited_queue(
    arrivals_per_hour: float, service_mean_min: float, servers: int, waiting_places: int
) -> LimitedWaiting:
    """Compute the steady-state waits of an M/M/c/K queue, which rejects arrivals when it is full.

    Parameters
    ----------
    arrivals_per_hour : > 0.
    service_mean_min : minutes, > 0.
    servers : >= 1.
    waiting_places : >= 0, excluding customers in service (K = servers + waiting_places).

    References
    ----------
    Gross, Shortle, Thompson & Harris (2008), section 2.5, from the balance equations.
    """
    load = offered_load(arrivals_per_hour, service_mean_min)
    require_integer("servers", servers, 1)
    require_integer("waiting_places", waiting_places, 0)
    present = np.arange(servers + waiting_places + 1)
    probabilities = _solve_birth_death(load / np.minimum(present[1:], servers))
    rejected = float(probabilities[-1])
    length = float(np.maximum(present - servers, 0) @ probabilities)
    joined_per_min = arrivals_per_hour / MINUTES_PER_HOUR * (1.0 - rejected)
    return LimitedWaiting(
        offered_load=load,
        rejected_fraction=rejected,
        waited_fraction=float(probabilities[servers:-1].sum()) / (1.0 - rejected),
        wait_mean_min=length / joined_per_min,
        queue_length_mean=length,
        utilisation=load * (1.0 - rejected) / servers,
    )


def erlang_a(
    arrivals_per_hour: float, service_mean_min: float, servers: int, patience_mean_min: float
) -> ImpatientWaiting:
    """Compute the waits and abandonment in a queue with impatient customers (Erlang A).

    The model is an M/M/c queue with exponential patience.

    Parameters
    ----------
    arrivals_per_hour : > 0.
    service_mean_min : minutes, > 0.
    servers : >= 1. It can be less than the offered load, because abandonment keeps the queue finite.
    patience_mean_min : minutes, > 0. Infinity gives `erlang_c`.

    References
    ----------
    Palm (1957); Mandelbaum & Zeltyn (2007), "Service engineering in action: the Palm/Erlang-A queue". A
    customer with j others ahead is served with probability c m / (c m + (j+1) t), where m is the service rate
    and t the abandonment rate. The mean wait follows from the same first-step argument.
    """
    if not patience_mean_min > 0.0:
        raise ValueError(f"patience_mean_min: must be above 0, found {patience_mean_min}")
    if math.isinf(patience_mean_min):
        patient = erlang_c(arrivals_per_hour, service_mean_min, servers)
        return ImpatientWaiting(
            offered_load=patient.offered_load,
            waited_fraction=patient.waited_fraction,
            reneged_fraction=0.0,
            wait_mean_min=patient.wait_mean_min,
            wait_served_mean_min=patient.wait_mean_min,
            queue_length_mean=patient.queue_length_mean,
            utilisation=patient.utilisation,
        )
    load = offered_load(arrivals_per_hour, service_mean_min)
    require_integer("servers", servers, 1)
    arrivals_per_min = arrivals_per_hour / MINUTES_PER_HOUR
    served_per_min = servers / service_mean_min
    places = _find_truncation_length(arrivals_per_min, served_per_min, 1.0 / patience_mean_min)
    departure_per_min = served_per_min + np.arange(1, places + 1) / patience_mean_min
    ratios = np.concatenate((load / np.arange(1, servers + 1), arrivals_per_min / departure_per_min))
    probabilities = _solve_birth_death(ratios)
    length = float(np.arange(places + 1) @ probabilities[servers:])
    served = served_per_min / departure_per_min
    wait_if_served = served * np.cumsum(1.0 / departure_per_min)
    reneged = length / patience_mean_min / arrivals_per_min
    return ImpatientWaiting(
        offered_load=load,
        waited_fraction=float(probabilities[servers:].sum()),
        reneged_fraction=reneged,
        wait_mean_min=length / arrivals_per_min,
        wait_served_mean_min=float(probabilities[servers:-1] @ wait_if_served) / (1.0 - reneged),
        queue_length_mean=length,
        utilisation=min(
            1.0, float(np.minimum(np.arange(probabilities.size), servers) @ probabilities) / servers
        ),
    )


def single_server(arrivals_per_hour: float, service_mean_min: float, service_cv: float) -> Waiting:
    """Compute the mean wait of an M/G/1 queue with the Pollaczek-Khinchine formula.

    Parameters
    ----------
    arrivals_per_hour : > 0.
    service_mean_min : minutes, > 0; the offered load must stay below 1.
    service_cv : standard deviation of the service divided by its mean, >= 0 (constant 0, exponential 1).

    References
    ----------
    Pollaczek (1930), Khinchine (1932): mean wait = u/(1-u) (1 + cv^2)/2 s, with utilisation u.
    """
    load = _compute_stable_load(arrivals_per_hour, service_mean_min, 1)
    require_non_negative("service_cv", service_cv)
    wait_min = load / (1.0 - load) * (1.0 + service_cv**2) / 2.0 * service_mean_min
    return Waiting(load, load, wait_min, wait_min * arrivals_per_hour / MINUTES_PER_HOUR, load)


def _compute_stable_load(arrivals_per_hour: float, service_mean_min: float, servers: int) -> float:
    """Return the offered load, or raise ``ValueError`` if the queue would be unstable."""
    load = offered_load(arrivals_per_hour, service_mean_min)
    require_integer("servers", servers, 1)
    if load >= servers:
        raise ValueError(
            f"servers: must be above the offered load of {load:g} for the queue to have a steady state, "
            f"found {servers}, hint: use erlang_a (abandonment) or limited_queue (limited waiting room)"
        )
    return load


def _solve_birth_death(ratios: FloatArray) -> FloatArray:
    """Return the stationary distribution of a birth-death chain.

    Each ratio is a state's birth rate divided by the next state's death rate.
    """
    logarithms = np.concatenate(([0.0], np.cumsum(np.log(ratios))))
    weights = np.exp(logarithms - logarithms.max())
    return np.asarray(weights / weights.sum(), dtype=np.float64)


def _find_truncation_length(arrivals_per_min: float, served_per_min: float, reneging_per_min: float) -> int:
    """Return a queue length that is practically never exceeded in the Erlang A model.

    Longer queues have a probability of about 1e-20.
    """
    places, logarithm, peak = 0, 0.0, 0.0
    while logarithm > peak - 46.0:
        places += 1
        logarithm += math.log(arrivals_per_min / (served_per_min + places * reneging_per_min))
        peak = max(peak, logarithm)
    return places


@dataclass(frozen=True)
class PriorityWaiting:
    """Long-run results for a priority queue in which service is never interrupted.

    Parameters
    ----------
    wait_mean_by_class_min : mean wait of each class, highest priority first, in minutes.
    queue_length_mean_by_class : time-average number of customers waiting in each class.
    wait_mean_min : mean wait over all arrivals, in minutes.
    utilisation : share of the servers' time that is busy, 0..1.
    """

    wait_mean_by_class_min: tuple[float, ...]
    queue_length_mean_by_class: tuple[float, ...]
    wait_mean_min: float
    utilisation: float


def single_server_priorities(
    arrivals_per_hour: Sequence[float], service_mean_min: Sequence[float], service_cv: Sequence[float]
) -> PriorityWaiting:
    """Compute the mean wait of each class in a non-preemptive M/G/1 priority queue.

    Parameters
    ----------
    arrivals_per_hour : by class, highest priority first, > 0.
    service_mean_min : by class, minutes, > 0; the offered loads must sum to less than 1.
    service_cv : standard deviation of each class's service divided by its mean, >= 0.

    References
    ----------
    Cobham (1954), "Priority assignment in waiting line problems":
    W(k) = R / ((1 - s(k-1)) (1 - s(k))), R the mean remaining service found by an arrival and s(k) the load
    of classes 1..k.
    """
    classes = len(arrivals_per_hour)
    if not classes or len(service_mean_min) != classes or len(service_cv) != classes:
        raise ValueError(
            "arrivals_per_hour, service_mean_min, service_cv: must have one number for each class, "
            f"found {classes}, {len(service_mean_min)} and {len(service_cv)}"
        )
    loads, remaining_min = [], 0.0
    for arrivals, mean, cv in zip(arrivals_per_hour, service_mean_min, service_cv, strict=True):
        require_non_negative("service_cv", cv)
        loads.append(offered_load(arrivals, mean))
        remaining_min += loads[-1] * mean * (1.0 + cv**2) / 2.0
    return _compute_priority_waits(arrivals_per_hour, loads, 1, remaining_min)


def many_server_priorities(
    arrivals_per_hour: Sequence[float], service_mean_min: float, servers: int
) -> PriorityWaiting:
    """Compute the mean wait of each class in a non-preemptive M/M/c priority queue.

    Parameters
    ----------
    arrivals_per_hour : by class, highest priority first, > 0.
    service_mean_min : minutes, > 0, the same for all classes.
    servers : >= 1, more than the offered load of all classes.

    References
    ----------
    Cobham (1954); Kella & Yechiali (1985), "Waiting times in the non-preemptive priority M/M/c
    queue": W(k) = (C s / c) / ((1 - s(k-1)) (1 - s(k))), C of `erlang_c` and s(k) the load per server of
    classes 1..k.
    """
    if not len(arrivals_per_hour):
        raise ValueError("arrivals_per_hour: must have one number for each class, found none")
    waited = erlang_c(sum(arrivals_per_hour), service_mean_min, servers).waited_fraction
    loads = [offered_load(arrivals, service_mean_min) for arrivals in arrivals_per_hour]
    return _compute_priority_waits(arrivals_per_hour, loads, servers, waited * service_mean_min / servers)


def _compute_priority_waits(
    arrivals_per_hour: Sequence[float], loads: Sequence[float], servers: int, until_free_min: float
) -> PriorityWaiting:
    """Compute the mean waits in a non-preemptive priority queue with Cobham's formula."""
    require_integer("servers", servers, 1)
    cumulative_load = np.concatenate(([0.0], np.cumsum(loads))) / servers
    if cumulative_load[-1] >= 1.0:
        raise ValueError(f"servers: must be above the offered load of {sum(loads):g}, found {servers}")
    waits = until_free_min / ((1.0 - cumulative_load[:-1]) * (1.0 - cumulative_load[1:]))
    arrivals = np.asarray(arrivals_per_hour, dtype=np.float64)
    return PriorityWaiting(
        wait_mean_by_class_min=tuple(waits.tolist()),
        queue_length_mean_by_class=tuple((waits * arrivals / MINUTES_PER_HOUR).tolist()),
        wait_mean_min=float(waits @ arrivals / arrivals.sum()),
        utilisation=float(cumulative_load[-1]),
    )


def __getattr__(name: str) -> object:
    """Import the transient formulas on first use, because SciPy is slow to load."""
    if name in __all__:
        from journeysim.branch.theory import transient

        return getattr(transient, name)
    message = f"module 'journeysim.formulas' has no attribute {name!r}"
    if name in _REMOVED_NAMES:
        message += (
            " any more: simulate the queue with journeysim.run, using a map of its queues, routes and "
            "service times"
        )
        raise AttributeError(message, name=None)  # or Python would add a hint of its own
    raise AttributeError(message)


def __dir__() -> list[str]:
    return sorted(__all__)
