"""Formatting of fitted durations, distributions, shares and confidence intervals for a map's text."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from journeysim.calibration.estimation.likelihoods import DistributionFit, IntervalEstimate
from journeysim.calibration.estimation.presence import DAY_S
from journeysim.language import _


def format_assumption(sentence: str) -> str:
    """Label a comment in a journey map as an assumption rather than a measurement."""
    return f"{_('ASSUMED')}: {sentence}"


def format_interval(measured: IntervalEstimate, form: str) -> str:
    """Format both ends of a confidence interval with the given number format."""
    return _("{} to {}").format(f"{measured.low:{form}}", f"{measured.high:{form}}")


def format_intervals(fitted: DistributionFit) -> str:
    """Format the confidence intervals of a distribution's mean and shape."""
    mean = _("mean {} to {}").format(format_duration(fitted.mean_s.low), format_duration(fitted.mean_s.high))
    if fitted.shape is None:
        return mean
    if fitted.shape.n == 0:
        shape = _("shape {:g}, because individual service times were not recorded").format(fitted.shape.value)
        return join_clauses(mean, format_assumption(shape))
    return f"{mean}, {_name_shape(fitted.family)} {format_interval(fitted.shape, '.3g')}"


def join_clauses(*clauses: str) -> str:
    """Join phrases with semicolons, using the punctuation of the current language."""
    return _("; ").join(clauses)


def round_shares(shares: Sequence[float]) -> list[float]:
    """Round shares to 4 decimal places, adjusting the largest so that they still sum to 1."""
    result = np.round(shares, 4)
    result[result.argmax()] += 1 - result.sum()
    return [float(share) for share in np.round(result, 4)]


def format_duration(seconds: float) -> str:
    """Format a duration for a journey map file, to 4 significant digits."""
    if seconds < 90:
        return f"{seconds:.4g} s"
    return f"{seconds / 60:.4g} min" if seconds < DAY_S else f"{seconds / DAY_S:.4g} days"


def format_distribution(fitted: DistributionFit) -> str:
    """Format a fitted distribution as a YAML key and value."""
    mean = format_duration(fitted.mean_s.value)
    if fitted.family == "constant":
        return f"constant: {mean}"
    other = "" if fitted.shape is None else f", {_name_shape(fitted.family)}: {fitted.shape.value:.4g}"
    return f"{fitted.family}: {{mean: {mean}{other}}}"


def _name_shape(family: str) -> str:
    """Return the YAML key for the shape parameter of a probability distribution."""
    return "sigma" if family == "lognormal" else "shape"
