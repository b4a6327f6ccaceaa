"""The expected share of customers who wait through a delay, for loads and shares that are not simulated."""

from __future__ import annotations

import math
from functools import lru_cache

import numpy as np

from journeysim.identity_key import Same
from journeysim.journey.calendar.public_holidays import days_per_working_day
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.touchpoints import Rule
from journeysim.units import MINUTES_PER_DAY, FloatArray

_DAYS = np.arange(1.0, 3 * 366)
_JUST_BELOW = 1 - 1e-9


def staying_share(rule: Rule, segment: str, need: str, country: str = "") -> float:
    """Return the probability that a customer does not withdraw during a rule's delay.

    A working day counts as its mean length in the country, such as 7/5 days, and no contact waits for the
    next open day.
    """
    return 1.0 if rule.patience is None else _staying_share(Same(rule), segment, need, country)


@lru_cache(maxsize=1024)
def _staying_share(key: Same, segment: str, need: str, country: str) -> float:
    (rule,) = key.objects
    after = (
        rule.after
        if isinstance(rule.after, Distribution)
        else Distribution.model_construct(constant=rule.after)
    )
    is_longer = _survival(after.resolve(segment, need), _DAYS * MINUTES_PER_DAY)
    by_day = -np.diff(is_longer, prepend=1.0)  # delays are rounded up to whole days
    elapsed_min = _DAYS * MINUTES_PER_DAY * (days_per_working_day(country) if rule.in_working_days else 1)
    return float(by_day @ _survival(rule.patience.resolve(segment, need), elapsed_min * _JUST_BELOW))


def _survival(plain: Distribution, minutes: FloatArray) -> FloatArray:
    """Return the probability that a duration is longer than each of some ``minutes`` above 0."""
    if plain.mixture is not None:
        return np.asarray(sum(part.share * _survival(part.of, minutes) for part in plain.mixture))
    if plain.exponential is not None:
        return np.exp(-minutes / plain.exponential.mean_min)
    if plain.weibull is not None:
        with np.errstate(over="ignore"):
            return np.exp(-((minutes / plain.weibull.scale_min) ** plain.weibull.shape_value))
    if plain.lognormal is not None and plain.lognormal.sigma_log > 0:
        return _normal_survival(np.log(minutes / plain.lognormal.median_min) / plain.lognormal.sigma_log)
    if (normal := plain.normal) is not None:
        above = _normal_survival((np.append(0.0, minutes) - normal.location_min) / normal.sd_min)
        return np.asarray(above[1:] / above[0])
    if (gamma := plain.gamma or plain.erlang) is not None:
        from scipy.special import gammaincc  # takes a third of a second to import

        return np.asarray(gammaincc(gamma.shape_value, minutes / gamma.scale_min))
    values = np.sort(_equally_likely_values(plain))
    return np.asarray(1 - np.searchsorted(values, minutes, side="right") / values.size)


def _normal_survival(deviates: FloatArray) -> FloatArray:
    return np.array([math.erfc(deviate / math.sqrt(2)) / 2 for deviate in deviates.tolist()])


def _equally_likely_values(plain: Distribution) -> FloatArray:
    """Return values that represent a bounded distribution, in minutes."""
    u = (np.arange(1000) + 0.5) / 1000
    if plain.uniform is not None:
        return plain.uniform.low_min + u * (plain.uniform.high_min - plain.uniform.low_min)
    if plain.triangular is not None:
        low, mode, high = plain.triangular.low_min, plain.triangular.mode_min, plain.triangular.high_min
        rising = low + np.sqrt(u * (high - low) * (mode - low))
        return np.where(rising <= mode, rising, high - np.sqrt((1 - u) * (high - low) * (high - mode)))
    return np.array([plain.mean_min()] if plain.empirical is None else plain.empirical.values_min)
