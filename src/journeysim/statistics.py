"""Estimates over replications, and paired differences between options.

Every number here is over replications, never over customers: a metric is each replication's ratio of sums,
and a replication in which nothing was observed (NaN) is left out of that metric.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass
from functools import lru_cache

import numpy as np

from journeysim.compiled import two_sided_p
from journeysim.units import BoolArray, FloatArray

CONFIDENCE = 0.95
SIGNIFICANCE_LEVEL = 0.05
"""A difference is real when its Holm-adjusted p lies below this."""

MIN_IDENTICAL_REPLICATIONS = 4
"""Replications from which on a difference that is the same in all of them counts as having no variance.

Its interval is then a point and p 0, and two or three replications of something counted can agree by chance.
"""

_ROUNDING_TOLERANCE = 1e-12
_INTERVAL_TOLERANCE = 1e-9
"""Sizes below which a spread, or a distance from the interval, is the rounding of floats."""


@dataclass(frozen=True)
class Estimate:
    """Mean over replications with its 95% confidence interval."""

    mean: float  # NaN where no replication observed anything
    # low, high: ends of the t-interval; NaN with fewer than two replications
    low: float
    high: float
    n: int  # replications with a value

    @property
    def half_width(self) -> float:
        """Half the width of the interval; NaN where there is none."""
        return (self.high - self.low) / 2

    def contains(self, value: float) -> bool | None:
        """Whether a value lies in the interval; None where there is none.

        There is none where nothing was observed, or nothing varied and the value is another.
        """
        if math.isnan(value) or not self.low <= self.high:
            return None
        within = self.low - _INTERVAL_TOLERANCE <= value <= self.high + _INTERVAL_TOLERANCE
        return within if within or self.low < self.high else None


@dataclass(frozen=True)
class Difference:
    """An option minus the baseline, replication by replication."""

    difference: float  # mean of the paired differences; NaN where no replication has both values
    # low, high: ends of the unadjusted 95% t-interval; NaN with fewer than two pairs, and where two or
    # three have the very same difference
    low: float
    high: float
    p: float  # two-sided p of "no difference", unadjusted; NaN where there is no interval
    n: int  # replications in which both have a value
    # share of the variance of an unpaired difference that pairing took away, at most 1; negative where
    # pairing added; NaN where there was no variance
    variance_removed: float


def estimate_mean(values: FloatArray) -> Estimate:
    """Mean and t-interval of a metric over replications.

    Parameters
    ----------
    values : shape (replications,), in replication order; NaN where nothing was observed.

    References
    ----------
    Law (2015), Simulation Modeling and Analysis, 5th ed., section 9.4.1 (replication approach).
    """
    return estimate_means(values[np.newaxis])[0]


def estimate_means(values: FloatArray) -> list[Estimate]:
    """Estimate many metrics at once: ``values`` has the shape (metrics, replications); see `estimate_mean`."""
    estimates = [Estimate(math.nan, math.nan, math.nan, 0)] * len(values)
    for rows, (observed,) in _group_by_count(~np.isnan(values), values):
        count = observed.shape[1]
        mean = _row_means(observed)
        half_width = np.full(mean.shape, math.nan)
        if count > 1:
            half_width = (
                _t_quantile(count - 1) * _row_std(observed, np.abs(observed).max(axis=1)) / math.sqrt(count)
            )
        ends = zip(
            rows, mean.tolist(), (mean - half_width).tolist(), (mean + half_width).tolist(), strict=True
        )
        for row, middle, low, high in ends:
            estimates[row] = Estimate(middle, low, high, count)
    return estimates


def paired_difference(option: FloatArray, baseline: FloatArray) -> Difference:
    """Difference of an option from the baseline under common random numbers.

    Parameters
    ----------
    option, baseline : shape (replications,), the same replications in the same order; NaN where nothing
        was observed.

    Notes
    -----
    Differences without variance get the interval [d, d], and p is 1 if d is 0, else 0; but two or three that
    agree in a d other than 0 get neither, as customers who are counted do agree by chance. A spread within
    the rounding of floats (1e-12 of the largest value) counts as no variance.

    References
    ----------
    Law (2015), Simulation Modeling and Analysis, 5th ed., section 10.2.1 (paired-t interval).
    """
    return paired_differences(option[np.newaxis], baseline[np.newaxis])[0]


def paired_differences(option: FloatArray, baseline: FloatArray) -> list[Difference]:
    """Compare many metrics at once, both of the shape (metrics, replications); see `paired_difference`."""
    return _estimate_differences(option - baseline, option, baseline)


def difference_of_differences(
    first: FloatArray, second: FloatArray, third: FloatArray, fourth: FloatArray
) -> Difference:
    """Contrast (first - second) - (third - fourth) of four options under common random numbers.

    Parameters
    ----------
    first, second, third, fourth : shape (replications,) each, as in `paired_difference`, whose notes hold
        here too.

    Returns
    -------
    ``variance_removed`` compares with the variance of four independent sets of replications.
    """
    return differences_of_differences(*(option[np.newaxis] for option in (first, second, third, fourth)))[0]


def differences_of_differences(
    first: FloatArray, second: FloatArray, third: FloatArray, fourth: FloatArray
) -> list[Difference]:
    """Contrast many metrics at once, each of the shape (metrics, replications)."""
    return _estimate_differences((first - second) - (third - fourth), first, second, third, fourth)


def ratio_of_means(numerator: FloatArray, denominator: FloatArray) -> Estimate:
    """Ratio of two means over the same replications, with its 95% interval.

    Parameters
    ----------
    numerator, denominator : shape (replications,), paired; NaN where nothing was observed.

    Returns
    -------
    ends are NaN where the interval of the denominator's mean reaches 0, or with fewer than two pairs.

    References
    ----------
    Fieller (1954), Some problems in interval estimation.
    """
    both = ~(np.isnan(numerator) | np.isnan(denominator))
    numerators, denominators = numerator[both], denominator[both]
    count = int(numerators.size)
    mean_numerator, mean_denominator = (
        float(_row_means(values[np.newaxis])[0]) if count else math.nan
        for values in (numerators, denominators)
    )
    ratio = mean_numerator / mean_denominator if mean_denominator else math.nan
    if count < 2:
        return Estimate(ratio, math.nan, math.nan, count)
    scaled = np.cov(numerators, denominators) * _t_quantile(count - 1) ** 2 / count
    # |mean of (numerator - r denominator)| within t standard errors: a quadratic inequality in r.
    a = mean_denominator**2 - float(scaled[1, 1])
    b = mean_numerator * mean_denominator - float(scaled[0, 1])
    c = mean_numerator**2 - float(scaled[0, 0])
    if not a > 0:
        return Estimate(ratio, math.nan, math.nan, count)
    half_width = math.sqrt(max(0.0, b * b - a * c))
    return Estimate(ratio, min((b - half_width) / a, ratio), max((b + half_width) / a, ratio), count)


def _estimate_differences(deltas: FloatArray, *options: FloatArray) -> list[Difference]:
    """Means of ``deltas`` between options, replication by replication; NaN where an option has no value.

    Parameters
    ----------
    deltas, options : shape (metrics, replications) each.
    """
    differences = [Difference(math.nan, math.nan, math.nan, math.nan, 0, math.nan)] * len(deltas)
    for rows, (known_deltas, *known_options) in _group_by_count(~np.isnan(deltas), deltas, *options):
        count, mean = known_deltas.shape[1], _row_means(known_deltas).tolist()
        if count == 1:
            for row, middle in zip(rows, mean, strict=True):
                differences[row] = Difference(middle, math.nan, math.nan, math.nan, 1, math.nan)
            continue
        scale = np.max([np.abs(values).max(axis=1) for values in known_options], axis=0)
        std = _row_std(known_deltas, scale).tolist()
        unpaired = zip(*(_row_std(values, scale).tolist() for values in known_options), strict=True)
        for row, *sizes in zip(rows, mean, std, unpaired, scale.tolist(), strict=True):
            differences[row] = _build_difference(count, *sizes)
    return differences


def _build_difference(
    count: int, mean: float, std: float, unpaired: tuple[float, ...], scale: float
) -> Difference:
    """Difference of one metric, from its mean, its spread, those of the options, and their largest value."""
    variance = sum(option_std**2 for option_std in unpaired)
    removed = 1 - std**2 / variance if variance > 0 else math.nan
    if std == 0:
        if abs(mean) <= _ROUNDING_TOLERANCE * scale:
            return Difference(mean, mean, mean, 1.0, count, removed)
        if count < MIN_IDENTICAL_REPLICATIONS:
            return Difference(mean, math.nan, math.nan, math.nan, count, removed)
        return Difference(mean, mean, mean, 0.0, count, removed)
    error = std / math.sqrt(count)
    half_width = _t_quantile(count - 1) * error
    return Difference(
        mean, mean - half_width, mean + half_width, two_sided_p(mean / error, count - 1), count, removed
    )


def adjust_holm(p: FloatArray) -> FloatArray:
    """Adjust p values of families of comparisons for their number.

    Parameters
    ----------
    p : shape (..., comparisons), each row a family, 0..1; NaN where there was nothing to compare, which does
        not count.

    Returns
    -------
    shape of ``p``, 0..1, never below it; NaN where ``p`` is.

    References
    ----------
    Holm (1979), A simple sequentially rejective multiple test procedure.
    """
    adjusted = np.empty(p.shape)
    # NaN comes last, and stays NaN.
    order = np.argsort(p, axis=-1, kind="stable")
    factors = np.count_nonzero(~np.isnan(p), axis=-1, keepdims=True) - np.arange(p.shape[-1])
    monotone = np.maximum.accumulate(np.take_along_axis(p, order, axis=-1) * factors, axis=-1)
    np.put_along_axis(adjusted, order, np.minimum(1.0, monotone), axis=-1)
    return adjusted


def is_significant(adjusted_p: FloatArray) -> BoolArray:
    """Whether each difference is taken for real; False where its p is NaN."""
    return np.asarray(adjusted_p < SIGNIFICANCE_LEVEL, dtype=np.bool_)


def _group_by_count(known: BoolArray, *tables: FloatArray) -> Iterator[tuple[list[int], list[FloatArray]]]:
    """Rows with the same number of known values, and those values of each table: shape (rows, count)."""
    counts = np.count_nonzero(known, axis=1)
    for count in set(counts.tolist()) - {0}:
        rows = np.flatnonzero(counts == count)
        yield rows.tolist(), [table[rows][known[rows]].reshape(-1, count) for table in tables]


def _row_means(values: FloatArray) -> FloatArray:
    """Mean of each row, kept within its values where rounding would carry it out."""
    mean, low, high = values.sum(axis=1) / values.shape[1], values.min(axis=1), values.max(axis=1)
    return np.asarray(np.clip(mean, low, high), dtype=np.float64)


def _row_std(values: FloatArray, scale: FloatArray) -> FloatArray:
    """Standard deviation of each row with n - 1, exactly 0 where all that varies is the rounding."""
    count = values.shape[1]
    deltas = values - values.sum(axis=1, keepdims=True) / count
    varies = values.max(axis=1) - values.min(axis=1) > _ROUNDING_TOLERANCE * scale
    return np.where(varies, np.sqrt((deltas * deltas).sum(axis=1) / (count - 1)), 0.0)


@lru_cache(maxsize=4096)
def _t_quantile(degrees: int) -> float:
    """How many standard errors the interval reaches to either side, by bisection."""
    low, high = 1.0, 13.0
    while low < (middle := (low + high) / 2) < high:
        if two_sided_p(middle, degrees) > 1 - CONFIDENCE:
            low = middle
        else:
            high = middle
    return high


def finite_or_none(value: float) -> float | None:
    """JSON has no NaN: None where nothing was observed."""
    return value if math.isfinite(value) else None


def to_interval_tuple(difference: Difference) -> tuple[float, float, float]:
    """A difference, and the ends of its interval."""
    return difference.difference, difference.low, difference.high
