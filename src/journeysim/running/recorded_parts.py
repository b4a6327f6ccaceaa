"""How sure the numbers of recorded days are: by how these days differ, not by simulating them again.

Replications of recorded days have the same customers and the same people on duty, so they are nearly equal,
and say nothing of other days. So the days are cut into parts, the first replications also compute every
metric without each part in turn, and intervals come from how much that changes it.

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
"""Parts into which recorded days are cut; each is a single day where there are no more."""
JACKKNIFE_REPLICATIONS = 2
"""Replications, the first ones, that compute metrics without each part; more would take out little chance."""
_METRIC_KEYS = ("option", "scope", "name", "metric")


def assign_jackknife_parts(scenario: Scenario) -> dict[date, int]:
    """Part of each recorded date, from 1; days that follow each other go together.

    Fewer than `MIN_JACKKNIFE_DAYS` have none: they say next to nothing of others.
    """
    if scenario.baseline_option.journey.arrivals.recorded is None:
        return {}
    days = sorted({day.date for option in scenario.options for day in option.days})
    if len(days) < MIN_JACKKNIFE_DAYS:
        return {}
    parts = min(len(days), MAX_JACKKNIFE_PARTS)
    return {day: 1 + number * parts // len(days) for number, day in enumerate(days)}


def tag_leave_one_out_metrics(metrics: Iterable[Iterable[Metric]]) -> Iterator[Metric]:
    """Metrics without each part, to be kept beside those of all days: ``month`` is minus the part."""
    for part, rows in enumerate(metrics, 1):
        yield from (row._replace(month=-part) for row in rows)


def is_leave_one_out_row() -> pl.Expr:
    """Which rows of a table of metrics `tag_leave_one_out_metrics` gave."""
    return pl.col("month") < 0


def compute_pseudovalues(whole: pl.DataFrame, leave_one_out: pl.DataFrame) -> pl.DataFrame:
    """A value of each metric for each part of the days, whose spread is that between days.

    Parameters
    ----------
    whole : metrics of whole replications; see `Run.metrics`.
    leave_one_out : rows of `tag_leave_one_out_metrics`.

    Returns
    -------
    The columns of ``whole``, with a part in place of each replication. The mean over parts is that over
    replications, and its standard error that of the jackknife.
    """
    means = _group_into_lists(whole, _METRIC_KEYS).select(*_METRIC_KEYS, mean=pl.col("value").list.mean())
    # What nobody can observe, such as waits without a queue, has no value in any part.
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
    """A metric without each part, from its values by part."""
    mean = values.mean()
    return np.asarray(mean - (values - mean) / (values.size - 1))


def to_pseudovalues(leave_one_out: FloatArray) -> FloatArray:
    """Values of a metric by part, from what it is without each part."""
    mean = leave_one_out.mean()
    return np.asarray(mean + (leave_one_out.size - 1) * (mean - leave_one_out))


def compute_pseudovalue_deviations(leave_one_out: pl.DataFrame) -> pl.DataFrame:
    """How far the value of each part, see `compute_pseudovalues`, lies from the mean."""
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
    """Values in lists in their order, in which they are then added: `group_by` itself adds them in any."""
    order = [name for name in ("month", "replication") if name in metrics.columns and name not in keys]
    return metrics.sort(*keys, *order).group_by(keys, maintain_order=True).agg("value", *order)
