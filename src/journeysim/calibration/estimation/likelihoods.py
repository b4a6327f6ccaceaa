"""Families of durations by maximum likelihood, and how long people wait before they give up.

Closed forms where they exist; where they do not, SciPy's optimisers on likelihoods written here: its own
censored fit takes eight seconds a family.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

import numpy as np
from scipy import optimize, special

from journeysim.units import BoolArray, FloatArray, IntArray

Z_95 = 1.959964
"""Standard normal quantile of 0.975: intervals here are those of large samples."""
MIN_DURATION_S = 0.5
"""Durations noted as 0 s lasted something; a family of positive numbers needs that."""
MAX_SURVIVAL_GAP = 0.03
"""A family of patience is taken where it stays this close to the Kaplan-Meier curve."""
MIN_SAMPLE_SIZE = 30
"""Observations from which on something is estimated by itself."""
CURVE_POINTS = 400
_MAX_MEAN_PATIENCE_S = math.exp(18)
"""Hardly anybody gave up where the mean patience would be years."""
_MAX_LOG_PARAMETERS = np.array([[700.0, 18.0, 20.0], [18.0, 18.0, 20.0]])
"""Most that floats and maps hold: logarithms of the mean patience and of its shape, with their intervals."""
_CONSTANT_TOLERANCE = 1e-6
_CHECK_QUANTILES = np.linspace(0.02, 0.98, 60)


@dataclass(frozen=True)
class IntervalEstimate:
    """A number measured from records, with its 95% confidence interval."""

    # value, low, high: in the unit that the field which holds it says
    value: float
    low: float
    high: float
    n: int  # observations it rests on

    @classmethod
    def about(cls, value: float, standard_error: float, n: int) -> IntervalEstimate:
        """A number with a symmetric interval of `Z_95` standard errors."""
        return cls(value, value - Z_95 * standard_error, value + Z_95 * standard_error, n)

    def holds(self, truth: float) -> bool:
        """Whether the interval holds a value."""
        return self.low <= truth <= self.high


def estimate_share(count: int, n: int) -> IntervalEstimate:
    """A share with its interval.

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
    """A family of durations that was fitted."""

    family: str  # as a map calls it
    mean_s: IntervalEstimate  # mean, seconds
    # the family's other parameter: ``shape``, of a lognormal ``sigma``; None where it has none
    shape: IntervalEstimate | None
    log_likelihood: float  # of the family taken

    def share_below(self, seconds: FloatArray) -> FloatArray:
        """Share of the family that is shorter; half of it where all are equally long."""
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
    """Fit exponential, lognormal, gamma and Weibull, and take the one with the smallest AIC.

    Durations that are all the same are constant.

    The mean is that of the records, whatever the family: work is what waits hang on. The family and its shape
    come from the likelihood.

    Parameters
    ----------
    seconds : shape (services,).
    """
    x = np.maximum(seconds, MIN_DURATION_S)
    if float(seconds.max() - seconds.min()) <= _CONSTANT_TOLERANCE * float(seconds.max()):
        length = float(seconds.mean())
        return DistributionFit("constant", IntervalEstimate(length, length, length, x.size), None, 0.0)
    n, mean, logs = x.size, float(x.mean()), np.log(x)
    mean_s = IntervalEstimate.about(mean, float(x.std(ddof=1)) / math.sqrt(n), n)
    mu, sigma = float(logs.mean()), max(float(logs.std()), 1e-3)
    k = _fit_gamma_shape(math.log(mean) - mu)
    c = _fit_weibull_shape(x, mu)
    scale = float((x**c).mean()) ** (1 / c)
    # The exponential has a parameter less, which is worth 1.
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
    """Shape of a gamma whose log of the mean lies ``gap`` above the mean of the logs, by Newton's method."""
    gap = max(gap, 1e-9)
    k = (3 - gap + math.sqrt((gap - 3) ** 2 + 24 * gap)) / (12 * gap)
    for _ in range(5):
        k -= (math.log(k) - special.digamma(k) - gap) / (1 / k - special.polygamma(1, k))
    return min(max(float(k), 0.01), 1e6)


def _fit_weibull_shape(x: FloatArray, mean_log: float) -> float:
    # Each length counts as often as it was noted. Relative to the mean, powers stay within what floats hold.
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
    """How long people wait before they give up."""

    fitted: DistributionFit | None  # None where no family follows the curve, which is taken itself
    curve_s: FloatArray  # shape (`CURVE_POINTS`,), evenly spaced quantiles of the Kaplan-Meier curve, seconds
    largest_gap: float  # between the curve and the family that fits best
    gave_up: IntervalEstimate  # share who gave up

    # Programs of analysts read these of `fit_branch`.

    @property
    def family(self) -> str:
        """Family as a map calls it; ``empirical`` where the curve itself is taken."""
        return "empirical" if self.fitted is None else self.fitted.family

    @property
    def mean_s(self) -> IntervalEstimate | None:
        """Mean of the family, seconds."""
        return None if self.fitted is None else self.fitted.mean_s

    @property
    def shape(self) -> IntervalEstimate | None:
        """Its other parameter."""
        return None if self.fitted is None else self.fitted.shape


def fit_patience(
    wait_s: FloatArray, reneged: BoolArray, min_reneged: int = MIN_SAMPLE_SIZE
) -> PatienceFit | None:
    """Fit patience from waits, of which some were ended by being served.

    A family is taken where its largest gap from the Kaplan-Meier curve stays under `MAX_SURVIVAL_GAP`, else the
    curve itself, whose rest beyond the longest wait seen is taken to last as long as that wait. Fewer than
    `MIN_SAMPLE_SIZE` who gave up tell no form: then patience is exponential.

    Parameters
    ----------
    wait_s : shape (people,), seconds; those who did not wait at all tell nothing and are left out.
    reneged : shape (people,), whether patience ended the wait.
    min_reneged : who gave up from whom on patience is told.

    Returns
    -------
    None with fewer than ``min_reneged`` who gave up.
    """
    waited = wait_s > 0
    x, ended = np.maximum(wait_s[waited], MIN_DURATION_S), reneged[waited]
    count = int(ended.sum())
    if count < min_reneged:
        return None
    # Millions of waits, noted to the second, have a few thousand lengths.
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


def kaplan_meier(reneged: IntArray, served: IntArray) -> FloatArray:
    """Share whose patience is longer than each length of a wait, those served being censored.

    Parameters
    ----------
    reneged, served : shape (lengths,), whose waits ended so, the shortest first.

    References
    ----------
    Kaplan & Meier (1958).
    """
    at_risk = np.cumsum((reneged + served)[::-1])[::-1]
    return np.asarray(np.cumprod(1 - reneged / at_risk))


def _fit_patience_families(at: FloatArray, reneged: IntArray, served: IntArray) -> Iterator[DistributionFit]:
    """Exponential, Weibull and lognormal, whose survival has a form that is quick to compute."""
    count, logs = int(reneged.sum()), np.log(at)
    mean = float((reneged + served) @ at) / count
    mean_s = IntervalEstimate.about(mean, mean / math.sqrt(count), count)
    # It has a parameter less, as in `fit_durations`.
    yield DistributionFit("exponential", mean_s, None, 1 - count * (math.log(mean) + 1))
    for name, log_terms in (("weibull", _weibull_log_terms), ("lognormal", _lognormal_log_terms)):

        def cost(parameters: FloatArray, log_terms: _LogLikelihoodTerms = log_terms) -> float:
            density, survival = log_terms(logs, *parameters)
            return -float(reneged @ density + served @ survival)

        best = optimize.minimize(cost, [math.log(mean), 0.0], method="Nelder-Mead", options={"xatol": 1e-4})
        errors = np.sqrt(np.maximum(np.diag(np.linalg.pinv(_compute_hessian(cost, best.x))), 0))
        ends = np.minimum(best.x[:, None] + Z_95 * errors[:, None] * [0, -1, 1], _MAX_LOG_PARAMETERS)
        mean_s, shape = (
            IntervalEstimate(value, low, high, count) for value, low, high in np.exp(ends).tolist()
        )
        yield DistributionFit(name, mean_s, shape, -float(best.fun))


_LogLikelihoodTerms = Callable[[FloatArray, float, float], tuple[FloatArray, FloatArray]]
"""Logs of a density and of the survival, from logs of times, of the mean and of the shape."""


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


def _compute_hessian(cost: Callable[[FloatArray], float], at: FloatArray) -> FloatArray:
    """Second derivatives of a cost: the observed information."""
    step = 1e-3
    mixed = [
        [
            cost(at + one + other) - cost(at + one - other) - cost(at - one + other) + cost(at - one - other)
            for other in step * np.eye(at.size)
        ]
        for one in step * np.eye(at.size)
    ]
    return np.array(mixed) / (4 * step**2)
