"""Offered load, and the argument checks that all queueing formulas share."""

from __future__ import annotations

import math

MINUTES_PER_HOUR = 60.0


def offered_load(arrivals_per_hour: float, service_mean_min: float) -> float:
    """Return the offered load: the mean number of busy servers if no customer were lost.

    Both the arrival rate and the mean service time must be positive.
    """
    require_positive("arrivals_per_hour", arrivals_per_hour)
    require_positive("service_mean_min", service_mean_min)
    return arrivals_per_hour * service_mean_min / MINUTES_PER_HOUR


def require_positive(name: str, value: float) -> None:
    """Raise ``ValueError`` unless ``value`` is finite and greater than 0."""
    if not 0.0 < value < math.inf:
        raise ValueError(f"{name}: must be a number above 0, found {value}")


def require_non_negative(name: str, value: float) -> None:
    """Raise ``ValueError`` unless ``value`` is finite and at least 0."""
    if not 0.0 <= value < math.inf:
        raise ValueError(f"{name}: must be a number of at least 0, found {value}")


def require_integer(name: str, value: float, minimum: int) -> None:
    """Raise ``ValueError`` unless ``value`` is an integer of at least ``minimum``."""
    if not minimum <= value < math.inf or value != int(value):
        raise ValueError(f"{name}: must be a whole number of at least {minimum}, found {value}")
