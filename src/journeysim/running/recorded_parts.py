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

from journeysim.branch.metrics import Metric
from journeysim.scenario.scenario import Scenario
from journeysim.utils.units import FloatArray

MIN_JACKKNIFE_DAYS = 4
MAX_JACKKNIFE_PARTS = 20
"""The maximum number of parts. With no more days than this, each part is a single day."""
JACKKNIFE_REPLICATIONS = 2
"""The number of initial replications that compute leave-one-out metrics. More would remove little noise."""
_METRIC_KEYS = ("option", "scope", "name", "metric")


def assign_jackknife_parts(scenario: Scenario) -> dict[date, int]:
    """Split the dates of the recorded data into consecutive blocks, numbered from 1.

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
    """Yield metrics computed with a block of days left out, labelled with that block's number.

    An option numbers only the blocks in which it is open. The ``month`` field is set to minus that number, so
    that these rows can be stored in the same table as the ordinary metrics.
    """
    for part, rows in enumerate(metrics, 1):
        yield from (row._replace(month=-part) for row in rows)


def is_leave_one_out_row() -> pl.Expr:
    """Return a polars filter for metrics that were computed with some days left out.

    `tag_leave_one_out_metrics` tags these rows.
    """
    return pl.col("month") < 0


def compute_pseudovalues(
    whole: pl.DataFrame, leave_one_out: pl.DataFrame, scenario: Scenario
) -> pl.DataFrame:
    """Estimate each metric for each block of days, as a jackknife pseudo-value.

    Parameters
    ----------
    whole : the metrics of whole replications; see `Run.metrics`.
    leave_one_out : rows from `tag_leave_one_out_metrics`.

    Returns
    -------
    A table with the columns of ``whole`` and a part in place of each replication. A part has the same number,
    from 0, in every option, and an option lacks the parts in which it is closed. The mean over parts equals
    the mean over replications, and its standard error is the jackknife estimate.
    """
    means = _group_into_lists(whole, _METRIC_KEYS).select(*_METRIC_KEYS, mean=pl.col("value").list.mean())
    # An unobservable metric, such as the wait where there is no queue, has no value in any part, and an
    # option that is open in a single part cannot leave it out.
    has_parts = pl.col("option").is_in(leave_one_out["option"].unique().to_list())
    unobserved = means.filter(pl.col("mean").is_null() | ~has_parts).select(
        *_METRIC_KEYS, month=pl.lit(-1, pl.Int64), value=0.0
    )
    return (
        pl.concat(
            [
                compute_pseudovalue_deviations(leave_one_out).select(*_METRIC_KEYS, "month", "value"),
                unobserved,
            ]
        )
        .join(means, on=_METRIC_KEYS, maintain_order="left")
        .join(_list_open_parts(scenario), on=["option", "month"], how="left", maintain_order="left")
        .select(
            "option",
            pl.col("part").fill_null(-1 - pl.col("month")).alias("replication"),
            "scope",
            "name",
            "metric",
            month=pl.lit(0, pl.Int64),
            value=pl.col("mean") + pl.col("value"),
        )
    )


def _list_open_parts(scenario: Scenario) -> pl.DataFrame:
    """Return the ``part``, from 0, for which each ``month`` of an option's leave-one-out rows stands."""
    parts = assign_jackknife_parts(scenario)
    rows = [
        (option.name, -place, part - 1)
        for option in scenario.options
        for place, part in enumerate(sorted({parts[day.date] for day in option.days if parts}), 1)
    ]
    return pl.DataFrame(rows, {"option": pl.String, "month": pl.Int64, "part": pl.Int64}, orient="row")


def to_pseudovalues(leave_one_out: FloatArray) -> FloatArray:
    """Convert leave-one-out estimates to jackknife pseudo-values."""
    mean = leave_one_out.mean()
    return np.asarray(mean + (leave_one_out.size - 1) * (mean - leave_one_out))


def compute_pseudovalue_deviations(leave_one_out: pl.DataFrame) -> pl.DataFrame:
    """Return how far each block of days is from the overall mean, as estimated by the jackknife."""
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
    """Group a table by ``keys``, collecting the values into lists in a fixed order.

    A plain ``group_by`` aggregation would add the values in an arbitrary order, so rounding would vary.
    """
    order = [name for name in ("month", "replication") if name in metrics.columns and name not in keys]
    return metrics.sort(*keys, *order).group_by(keys, maintain_order=True).agg("value", *order)
