"""Offered load, and the checks of numbers that all queueing formulas share."""

from __future__ import annotations

import math

MINUTES_PER_HOUR = 60.0


def offered_load(arrivals_per_hour: float, service_mean_min: float) -> float:
    """Servers kept busy on average if nobody were lost: arrivals per hour (> 0) times service (> 0)."""
    require_positive("arrivals_per_hour", arrivals_per_hour)
    require_positive("service_mean_min", service_mean_min)
    return arrivals_per_hour * service_mean_min / MINUTES_PER_HOUR


def require_positive(name: str, value: float) -> None:
    """Refuse a number that is not above 0."""
    if not 0.0 < value < math.inf:
        raise ValueError(f"{name}: must be a number above 0, found {value}")


def require_non_negative(name: str, value: float) -> None:
    """Refuse a number below 0."""
    if not 0.0 <= value < math.inf:
        raise ValueError(f"{name}: must be a number of at least 0, found {value}")


def require_integer(name: str, value: float, minimum: int) -> None:
    """Refuse what is no whole number of at least ``minimum``."""
    if not minimum <= value < math.inf or value != int(value):
        raise ValueError(f"{name}: must be a whole number of at least {minimum}, found {value}")
