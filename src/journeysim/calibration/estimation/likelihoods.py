"""Maximum likelihood fits of service time and patience distributions.

Closed-form estimators are used where they exist. Otherwise, SciPy's optimisers are applied to likelihoods
defined here, because SciPy's own censored fit takes 8 seconds per distribution.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

import numpy as np
from scipy import optimize, special

from journeysim.utils.units import BoolArray, FloatArray, IntArray

Z_95 = 1.959964
"""The 0.975 quantile of the standard normal distribution, for large-sample 95% confidence intervals."""
MIN_DURATION_S = 0.5
"""Duration substituted for a recorded 0 s, because the fitted distributions need positive values."""
MAX_SURVIVAL_GAP = 0.03
"""Largest deviation from the Kaplan-Meier curve at which a parametric patience distribution is accepted."""
MIN_SAMPLE_SIZE = 30
"""Minimum number of observations for a separate estimate."""
CURVE_POINTS = 400
_MAX_MEAN_PATIENCE_S = math.exp(18)
"""Cap on the mean patience (about 2 years), which is reached only if almost nobody abandons the queue."""
_MAX_LOG_PARAMETERS = np.array([[700.0, 18.0, 20.0], [18.0, 18.0, 20.0]])
"""Caps on the log mean and log shape of patience (estimate, low, high), to fit in floats and in maps."""
_SHAPE_LIMITS = {"weibull": (0.1, 2000.0), "lognormal": (0.001, 5.0)}
"""The range of each patience distribution's second parameter that a journey map accepts."""
_MIN_SHAPE_EVIDENCE = 3.3
"""Gain in log-likelihood that justifies a shape parameter, in a likelihood ratio test at the 1% level."""
_CONSTANT_TOLERANCE = 1e-6
_CHECK_QUANTILES = np.linspace(0.02, 0.98, 60)


@dataclass(frozen=True)
class IntervalEstimate:
    """An estimate from recorded data, with its 95% confidence interval."""

    # value, low, high: in the unit given by the name of the field that holds the estimate
    value: float
    low: float
    high: float
    n: int  # number of observations

    @classmethod
    def about(cls, value: float, standard_error: float, n: int) -> IntervalEstimate:
        """Create an estimate with a symmetric 95% confidence interval from its standard error."""
        return cls(value, value - Z_95 * standard_error, value + Z_95 * standard_error, n)

    def holds(self, truth: float) -> bool:
        """Return whether the confidence interval contains a value."""
        return self.low <= truth <= self.high


def estimate_share(count: int, n: int) -> IntervalEstimate:
    """Estimate the proportion ``count / n``, with its Wilson score interval.

    References
    ----------
    Wilson (1927).
    """
    if n == 0:
        return IntervalEstimate(math.nan, math.nan, math.nan, 0)
    p, spread = count / n, Z_95 * Z_95 / n
    centre = (p + spread / 2) / (1 + spread)
    half = Z_95 * math.sqrt(p * (1 - p) / n + spread / (4 * n)) / (1 + spread)
    return IntervalEstimate(p, centre - half if count else 0.0, centre + half if count < n else 1.0, n)


@dataclass(frozen=True)
class DistributionFit:
    """A probability distribution fitted to durations."""

    family: str  # name of the distribution, as used in a map
    mean_s: IntervalEstimate  # mean, in seconds
    # the second parameter: ``shape``, or ``sigma`` for a lognormal; None if there is no second parameter
    shape: IntervalEstimate | None
    log_likelihood: float  # of the selected distribution

    def share_below(self, seconds: FloatArray) -> FloatArray:
        """Return the probability that a duration is at most the given number of seconds.

        The result is 0.5 for a constant duration.
        """
        x = np.maximum(seconds, MIN_DURATION_S) / self.mean_s.value
        shape = 1.0 if self.shape is None else self.shape.value
        match self.family:
            case "exponential" | "weibull":
                return -np.expm1(-((x * math.gamma(1 + 1 / shape)) ** shape))
            case "gamma":
                return np.asarray(special.gammainc(shape, shape * x))
            case "lognormal":
                return np.asarray(special.ndtr(np.log(x) / shape + shape / 2))
        return np.full(x.size, 0.5)


def fit_durations(seconds: FloatArray) -> DistributionFit:
    """Fit exponential, lognormal, gamma and Weibull distributions and return the one with the lowest AIC.

    If all durations are equal, the result is a constant.

    The mean is always the sample mean, because waits depend mainly on the workload. The family and its shape
    are chosen by maximum likelihood.

    Parameters
    ----------
    seconds : durations, of shape (services,).
    """
    x = np.maximum(seconds, MIN_DURATION_S)
    if float(seconds.max() - seconds.min()) <= _CONSTANT_TOLERANCE * float(seconds.max()):
        length = float(seconds.mean())
        return DistributionFit("constant", IntervalEstimate(length, length, length, x.size), None, 0.0)
    n = x.size
    mean = float(x.mean())
    logs = np.log(x)
    mean_s = IntervalEstimate.about(mean, float(x.std(ddof=1)) / math.sqrt(n), n)
    mu = float(logs.mean())
    sigma = max(float(logs.std()), 1e-3)
    k = _fit_gamma_shape(math.log(mean) - mu)
    c = _fit_weibull_shape(x, mu)
    scale = float((x**c).mean()) ** (1 / c)
    # The exponential has one parameter fewer, which under AIC is worth 1 unit of log-likelihood.
    likelihood = {
        "exponential": -n * (1 + math.log(mean)) + 1,
        "lognormal": -n * (mu + math.log(sigma) + 0.5 * math.log(2 * math.pi) + 0.5),
        "gamma": n * (-math.lgamma(k) - k * math.log(mean / k)) + (k - 1) * n * mu - n * k,
        "weibull": n * math.log(c) - n * c * math.log(scale) + (c - 1) * n * mu - n,
    }
    shape = {
        "exponential": None,
        "lognormal": IntervalEstimate.about(sigma, sigma / math.sqrt(2 * n), n),
        "gamma": IntervalEstimate.about(k, 1 / math.sqrt(n * (special.polygamma(1, k) - 1 / k)), n),
        # Asymptotic variance of the shape: 6 c² / (π² n).
        "weibull": IntervalEstimate.about(c, c * math.sqrt(6 / n) / math.pi, n),
    }
    best = max(likelihood, key=likelihood.__getitem__)
    return DistributionFit(best, mean_s, shape[best], likelihood[best])


def _fit_gamma_shape(gap: float) -> float:
    """Estimate the shape parameter of a gamma distribution by Newton's method.

    ``gap`` is log(mean(x)) - mean(log(x)).
    """
    gap = max(gap, 1e-9)
    k = (3 - gap + math.sqrt((gap - 3) ** 2 + 24 * gap)) / (12 * gap)
    for _ in range(5):
        k -= float((math.log(k) - special.digamma(k) - gap) / (1 / k - special.polygamma(1, k)))
    return min(max(k, 0.01), 1e6)


def _fit_weibull_shape(x: FloatArray, mean_log: float) -> float:
    # Weight each distinct duration by its count. Dividing by the mean keeps the powers from overflowing.
    lengths, times = np.unique(x, return_counts=True)
    logs, relative = np.log(lengths), lengths / x.mean()

    def slope(c: float) -> float:
        powers = times * relative**c
        return float((powers @ logs) / powers.sum() - 1 / c - mean_log)

    low, high = 0.1, 30.0
    if slope(low) > 0 or slope(high) < 0:
        return low if slope(low) > 0 else high
    return float(optimize.brentq(slope, low, high, xtol=1e-6))


@dataclass(frozen=True)
class PatienceFit:
    """The estimated distribution of customers' patience: how long they wait before abandoning the queue."""

    fitted: DistributionFit | None  # None if no parametric family fits, in which case ``curve_s`` is used
    # evenly spaced quantiles in seconds, shape (`CURVE_POINTS`,); Kaplan-Meier if leaving times are known
    curve_s: FloatArray
    largest_gap: float  # largest deviation between the curve and the best-fitting family
    gave_up: IntervalEstimate  # abandonment rate


def fit_patience(
    wait_s: FloatArray, reneged: BoolArray, min_reneged: int = MIN_SAMPLE_SIZE
) -> PatienceFit | None:
    """Estimate the distribution of how long customers will wait before abandoning the queue.

    The waits of served customers are treated as censored.

    A parametric family is used if it stays within `MAX_SURVIVAL_GAP` of the Kaplan-Meier curve. Otherwise the
    curve itself is used, with its remaining probability placed at the longest observed wait. With fewer than
    `MIN_SAMPLE_SIZE` abandonments, the shape cannot be estimated and patience is assumed to be exponential.

    Parameters
    ----------
    wait_s : waits in seconds, of shape (people,). Waits of 0 carry no information and are ignored.
    reneged : whether each wait ended in abandonment, of shape (people,).
    min_reneged : minimum number of abandonments needed for a fit.

    Returns
    -------
    The fit, or None if there are fewer than ``min_reneged`` abandonments.
    """
    waited = wait_s > 0
    x, ended = np.maximum(wait_s[waited], MIN_DURATION_S), reneged[waited]
    count = int(ended.sum())
    if count < min_reneged:
        return None
    # Waits are recorded to the second, so even millions of them have only a few thousand distinct values.
    at, place = np.unique(x, return_inverse=True)
    reneged_counts, served = (np.bincount(place[which], minlength=at.size) for which in (ended, ~ended))
    survival = kaplan_meier(reneged_counts, served)
    points = np.quantile(x, _CHECK_QUANTILES)
    curve = survival[np.searchsorted(at, points, side="right") - 1]
    exponential, *others = _fit_patience_families(at, reneged_counts, served)
    is_small_sample = count < MIN_SAMPLE_SIZE
    fitted = (
        exponential
        if is_small_sample
        else max(exponential, *others, key=lambda family: family.log_likelihood)
    )
    gap = float(np.abs(1 - fitted.share_below(points) - curve).max())
    below = 1 - (np.arange(CURVE_POINTS) + 0.5) / CURVE_POINTS
    place = np.searchsorted(-survival, -below)
    values = np.where(place < at.size, at[np.minimum(place, at.size - 1)], at[-1])
    mean_s = replace(fitted.mean_s, value=min(fitted.mean_s.value, _MAX_MEAN_PATIENCE_S))
    is_poor_fit = gap > MAX_SURVIVAL_GAP and not is_small_sample
    return PatienceFit(
        None if is_poor_fit else replace(fitted, mean_s=mean_s),
        values,
        gap,
        estimate_share(count, wait_s.size),
    )


def fit_bounded_patience(
    wait_s: FloatArray, reneged: BoolArray, left_earlier: BoolArray, min_reneged: int = MIN_SAMPLE_SIZE
) -> PatienceFit | None:
    """Estimate how long customers will wait, from a log that does not show exactly when they left.

    The log shows only that a customer had left by the time of their call.

    Such current status data say little about the shape of the distribution. Patience is therefore exponential
    unless a Weibull or lognormal distribution is clearly more likely.

    Parameters
    ----------
    wait_s, reneged, min_reneged : see `fit_patience`.
    left_earlier : whether each wait is only an upper bound on the customer's patience, of shape (people,).

    References
    ----------
    Sun (2006), The statistical analysis of interval-censored failure time data, chapter 2.
    """
    waited = wait_s > 0
    count = int(reneged[waited].sum())
    if count < min_reneged:
        return None
    at, place = np.unique(np.maximum(wait_s[waited], MIN_DURATION_S), return_inverse=True)
    exact, bounded, served = (
        np.bincount(place[which[waited]], minlength=at.size)
        for which in (reneged & ~left_earlier, left_earlier, ~reneged)
    )
    logs = np.log(at)
    start = math.log(float(wait_s.sum()) / count)

    def fit_family(name: str, log_terms: _LogLikelihoodTerms, guess: list[float]) -> DistributionFit:
        def cost(parameters: FloatArray) -> float:
            log_mean, log_shape = np.append(parameters, 0.0)[:2].clip([-5, -3], [30, 3])
            density, survival = log_terms(logs, log_mean, log_shape)
            has_left = np.log(np.maximum(-np.expm1(survival), 1e-300))
            return -float(exact @ density + bounded @ has_left + served @ survival)

        return _maximise_likelihood(name, cost, guess, count)

    fitted = fit_family("exponential", _weibull_log_terms, [start])
    if count >= MIN_SAMPLE_SIZE:
        others = (fit_family(name, terms, [start, 0.0]) for name, terms in _TWO_PARAMETER_FAMILIES.items())
        best = max(others, key=lambda family: family.log_likelihood)
        fitted = best if best.log_likelihood - fitted.log_likelihood > _MIN_SHAPE_EVIDENCE else fitted
    fitted = replace(
        fitted, mean_s=replace(fitted.mean_s, value=min(fitted.mean_s.value, _MAX_MEAN_PATIENCE_S))
    )
    grid_s = np.geomspace(MIN_DURATION_S, _MAX_MEAN_PATIENCE_S, 10 * CURVE_POINTS)
    curve_s = np.interp((np.arange(CURVE_POINTS) + 0.5) / CURVE_POINTS, fitted.share_below(grid_s), grid_s)
    return PatienceFit(fitted, curve_s, 0.0, estimate_share(count, wait_s.size))


def kaplan_meier(reneged: IntArray, served: IntArray) -> FloatArray:
    """Estimate the share of customers willing to wait each length of time, by the Kaplan-Meier method.

    The waits of served customers are treated as censored.

    Parameters
    ----------
    reneged, served : number of waits of each length that ended in abandonment and in service, of shape
        (lengths,), shortest wait first.

    References
    ----------
    Kaplan & Meier (1958).
    """
    at_risk = np.cumsum((reneged + served)[::-1])[::-1]
    return np.asarray(np.cumprod(1 - reneged / at_risk))


def _fit_patience_families(at: FloatArray, reneged: IntArray, served: IntArray) -> Iterator[DistributionFit]:
    """Yield exponential, Weibull and lognormal fits of how long customers will wait.

    The fits allow for censoring. These families have survival functions that are cheap to evaluate.
    """
    count = int(reneged.sum())
    logs = np.log(at)
    mean = float((reneged + served) @ at) / count
    mean_s = IntervalEstimate.about(mean, mean / math.sqrt(count), count)
    # Add 1 because the exponential has one parameter fewer, as in `fit_durations`.
    yield DistributionFit("exponential", mean_s, None, 1 - count * (math.log(mean) + 1))
    for name, log_terms in _TWO_PARAMETER_FAMILIES.items():

        def cost(parameters: FloatArray, log_terms: _LogLikelihoodTerms = log_terms) -> float:
            density, survival = log_terms(logs, *parameters)
            return -float(reneged @ density + served @ survival)

        yield _maximise_likelihood(name, cost, [math.log(mean), 0.0], count)


def _maximise_likelihood(
    family: str, cost: Callable[[FloatArray], float], guess: list[float], n: int
) -> DistributionFit:
    """Fit a probability distribution by numerical maximum likelihood estimation.

    The negative log-likelihood is minimised over the log of the mean and, optionally, the log of the shape.
    If a journey map cannot hold the best parameters, the search is repeated within the map's limits.
    """
    best = optimize.minimize(cost, guess, method="Nelder-Mead", options={"xatol": 1e-4})
    if family in _SHAPE_LIMITS:
        low, high = np.log([(MIN_DURATION_S, _MAX_MEAN_PATIENCE_S), _SHAPE_LIMITS[family]]).T
        if not np.array_equal(best.x, best.x.clip(low, high)):
            start = np.clip(guess, low, high)
            bounds = optimize.Bounds(low, high)
            best = optimize.minimize(
                cost, start, method="Nelder-Mead", bounds=bounds, options={"xatol": 1e-4}
            )
    errors = np.sqrt(np.maximum(np.diag(np.linalg.pinv(_compute_hessian(cost, best.x))), 0))
    ends = np.minimum(
        best.x[:, None] + Z_95 * errors[:, None] * [0, -1, 1], _MAX_LOG_PARAMETERS[: len(guess)]
    )
    mean_s, *shape = (IntervalEstimate(value, low, high, n) for value, low, high in np.exp(ends).tolist())
    return DistributionFit(family, mean_s, shape[0] if shape else None, -float(best.fun))


_LogLikelihoodTerms = Callable[[FloatArray, float, float], tuple[FloatArray, FloatArray]]
"""A function from log times, log mean and log shape to the log density and log survival."""


def _weibull_log_terms(log_t: FloatArray, log_mean: float, log_shape: float) -> tuple[FloatArray, FloatArray]:
    shape = math.exp(log_shape)
    z = shape * (log_t - log_mean + math.lgamma(1 + 1 / shape))
    hazard = np.exp(np.minimum(z, 100))
    return log_shape + z - log_t - hazard, -hazard


def _lognormal_log_terms(
    log_t: FloatArray, log_mean: float, log_sigma: float
) -> tuple[FloatArray, FloatArray]:
    sigma = math.exp(log_sigma)
    z = (log_t - log_mean) / sigma + sigma / 2
    return -(z**2) / 2 - log_sigma - log_t - 0.5 * math.log(2 * math.pi), special.log_ndtr(-z)


_TWO_PARAMETER_FAMILIES = {"weibull": _weibull_log_terms, "lognormal": _lognormal_log_terms}


def _compute_hessian(cost: Callable[[FloatArray], float], at: FloatArray) -> FloatArray:
    """Return the Hessian of a negative log-likelihood (the observed information) by finite differences."""
    step = 1e-3
    mixed = [
        [
            cost(at + one + other) - cost(at + one - other) - cost(at - one + other) + cost(at - one - other)
            for other in step * np.eye(at.size)
        ]
        for one in step * np.eye(at.size)
    ]
    return np.array(mixed) / (4 * step**2)
