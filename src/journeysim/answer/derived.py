"""Series and shares that are derived from a run's metrics, so that every chart shows the same numbers."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
import polars as pl

from journeysim.statistics import estimate_means
from journeysim.utils.units import FloatArray


class Curve(NamedTuple):
    """The mean of a monthly value, with the bounds of its 95% confidence interval."""

    months: FloatArray
    mean: FloatArray
    low: FloatArray
    high: FloatArray


def compute_retained_shares(metrics: pl.DataFrame) -> pl.DataFrame:
    """Return the monthly rows of ``retained``, with each value as a share of the initial customers."""
    keys = ["name", "option", "replication"]
    metrics = metrics.filter(pl.col("scope").is_in(["all", "segment"]))
    retained = metrics.filter(pl.col("month") > 0, metric="retained")
    # The initial number is not stored, but retained_fraction is the last month's number divided by it.
    fraction = metrics.filter(metric="retained_fraction", month=0).select(*keys, fraction="value")
    share = pl.col("value") / pl.col("value").sort_by("month").last().over(keys) * pl.col("fraction")
    shares = retained.join(fraction, on=keys, maintain_order="left").with_columns(value=share.fill_nan(None))
    return shares.drop_nulls("value")


def estimate_retention(metrics: pl.DataFrame) -> dict[str, dict[str, Curve]]:
    """Return the share of the initial customers who remain, from month 0, by segment and option.

    The segment "" stands for all customers. Every curve ends at the mean of ``retained_fraction``, and there
    are none without a market.
    """
    curves: dict[str, dict[str, Curve]] = {}
    shares = compute_retained_shares(metrics)
    for (name, option), rows in shares.group_by("name", "option", maintain_order=True):
        by_month = rows.pivot("replication", index="month", values="value").sort("month")
        means = [
            (each.mean, each.low, each.high) for each in estimate_means(by_month.drop("month").to_numpy())
        ]
        mean, low, high = np.clip([(1.0, 1.0, 1.0), *means], 0, 1).T
        months = np.array([0, *by_month["month"]], dtype=np.float64)
        curves.setdefault(name, {})[option] = Curve(months, mean, np.fmin(low, mean), np.fmax(high, mean))
    return curves


def compute_very_satisfied_share(satisfied: float, promoter_score: float) -> float:
    """Return the share who are very satisfied, which is part of the share ``satisfied``; NaN if unknown."""
    # The NPS is the very satisfied share minus the dissatisfied share.
    return float(np.clip(promoter_score + 1 - satisfied, 0.0, satisfied))
