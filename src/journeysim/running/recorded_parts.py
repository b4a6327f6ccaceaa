"""Jackknife confidence intervals for runs that replay recorded days.

Replications of recorded days have the same customers and the same staff on duty, so they are nearly identical
and say nothing about other days. The days are therefore divided into groups, called parts. The first
replications also compute every metric with each part left out in turn, and the confidence intervals come from
the variation between these values.

References
----------
Efron & Tibshirani (1993), An introduction to the bootstrap, chapter 11 (the jackknife).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import date

import numpy as np
import polars as pl

from journeysim.branch import Metric
from journeysim.scenario import Scenario
from journeysim.units import FloatArray

MIN_JACKKNIFE_DAYS = 4
MAX_JACKKNIFE_PARTS = 20
"""The maximum number of parts. With no more days than this, each part is a single day."""
JACKKNIFE_REPLICATIONS = 2
"""The number of initial replications that compute leave-one-out metrics. More would remove little noise."""
_METRIC_KEYS = ("option", "scope", "name", "metric")


def assign_jackknife_parts(scenario: Scenario) -> dict[date, int]:
    """Assign each recorded date to a jackknife group, numbered from 1, keeping consecutive days together.

    The result is empty for fewer than `MIN_JACKKNIFE_DAYS` days, which are too few to generalise from.
    """
    if scenario.baseline_option.journey.arrivals.recorded is None:
        return {}
    days = sorted({day.date for option in scenario.options for day in option.days})
    if len(days) < MIN_JACKKNIFE_DAYS:
        return {}
    parts = min(len(days), MAX_JACKKNIFE_PARTS)
    return {day: 1 + number * parts // len(days) for number, day in enumerate(days)}


def tag_leave_one_out_metrics(metrics: Iterable[Iterable[Metric]]) -> Iterator[Metric]:
    """Label jackknife metrics with the group of days that was left out, and yield them.

    The ``month`` field is set to minus the number of the omitted group.

    The tag lets these rows be stored in the same table as the ordinary metrics.
    """
    for part, rows in enumerate(metrics, 1):
        yield from (row._replace(month=-part) for row in rows)


def is_leave_one_out_row() -> pl.Expr:
    """Return a polars expression that selects the leave-one-out rows of a metrics table.

    `tag_leave_one_out_metrics` tags these rows.
    """
    return pl.col("month") < 0


def compute_pseudovalues(whole: pl.DataFrame, leave_one_out: pl.DataFrame) -> pl.DataFrame:
    """Return the jackknife pseudo-value of each metric for each group of recorded days.

    Parameters
    ----------
    whole : the metrics of whole replications; see `Run.metrics`.
    leave_one_out : rows from `tag_leave_one_out_metrics`.

    Returns
    -------
    A table with the columns of ``whole`` and a part in place of each replication. The mean over parts equals
    the mean over replications, and its standard error is the jackknife estimate.
    """
    means = _group_into_lists(whole, _METRIC_KEYS).select(*_METRIC_KEYS, mean=pl.col("value").list.mean())
    # An unobservable metric, such as the wait where there is no queue, has no value in any part.
    unobserved = means.filter(pl.col("mean").is_null()).select(
        *_METRIC_KEYS, month=pl.lit(-1, pl.Int64), value="mean"
    )
    return (
        pl.concat(
            [
                compute_pseudovalue_deviations(leave_one_out).select(*_METRIC_KEYS, "month", "value"),
                unobserved,
            ]
        )
        .join(means, on=_METRIC_KEYS, maintain_order="left")
        .select(
            "option",
            (-1 - pl.col("month")).alias("replication"),
            "scope",
            "name",
            "metric",
            month=pl.lit(0, pl.Int64),
            value=pl.col("mean") + pl.col("value"),
        )
    )


def to_leave_one_out(values: FloatArray) -> FloatArray:
    """Convert jackknife pseudo-values to leave-one-out estimates."""
    mean = values.mean()
    return np.asarray(mean - (values - mean) / (values.size - 1))


def to_pseudovalues(leave_one_out: FloatArray) -> FloatArray:
    """Convert leave-one-out estimates to jackknife pseudo-values."""
    mean = leave_one_out.mean()
    return np.asarray(mean + (leave_one_out.size - 1) * (mean - leave_one_out))


def compute_pseudovalue_deviations(leave_one_out: pl.DataFrame) -> pl.DataFrame:
    """Return the deviation of each jackknife pseudo-value from its metric's mean."""
    left = (
        _group_into_lists(leave_one_out, (*_METRIC_KEYS, "month"))
        .with_columns(pl.col("value").list.mean())
        .drop_nulls("value")
    )
    change = (pl.element().len() - 1) * (pl.element().mean() - pl.element())
    return (
        _group_into_lists(left, _METRIC_KEYS)
        .with_columns(pl.col("value").list.eval(change))
        .explode("month", "value")
    )


def _group_into_lists(metrics: pl.DataFrame, keys: Sequence[str]) -> pl.DataFrame:
    """Group values into sorted lists, so that sums over them are reproducible.

    A plain ``group_by`` aggregation would add the values in an arbitrary order.
    """
    order = [name for name in ("month", "replication") if name in metrics.columns and name not in keys]
    return metrics.sort(*keys, *order).group_by(keys, maintain_order=True).agg("value", *order)
