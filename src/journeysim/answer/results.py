"""Estimates and comparisons of a run's metrics, as tables and as parts of the JSON document."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, NamedTuple

import numpy as np
import polars as pl

from journeysim.metric_table import MetricDict
from journeysim.scenario import Contrast
from journeysim.statistics import (
    Difference,
    Estimate,
    adjust_holm,
    differences_of_differences,
    estimate_means,
    finite_or_none,
    is_significant,
    paired_differences,
)
from journeysim.units import FloatArray

Estimates = Mapping[str, Estimate]

_SCOPE_KEYS = {
    "touchpoint": "by_touchpoint",
    "segment": "by_segment",
    "staff": "by_staff",
    "half_hour": "by_half_hour",
    "day": "by_day",
    "outcome": "by_outcome",
    "funnel": "by_funnel_step",
    "exit": "by_exit",
}
_MARKET_SCOPE_KEYS = {
    "branch": "by_branch",
    "rung": "by_rung",
    "reason": "by_reason",
    "complaint": "by_complaint",
    "bank": "by_bank",
}


class MetricKey(NamedTuple):
    """Key of a number: its metric, and the visits, touchpoint, segment or staff group that it describes."""

    # ``all``, ``touchpoint``, ``segment``, ``staff``, ``half_hour``, (kind of) ``day`` or
    # ``changed_days``; of a market also
    # ``rung``, ``reason``, ``complaint``, ``bank``, ``flow`` (from one bank to another),
    # ``branch`` or ``ahead`` (what is earned within so many months)
    scope: str
    name: str  # within the scope; empty for all
    metric: str  # such as ``wait_mean_min``
    month: int = 0  # of a market's horizon, from 1; 0 for a whole replication

    @property
    def of_all(self) -> bool:
        """Whether the number covers all visits of the whole replication."""
        return self.scope == "all" and self.month == 0


@dataclass(frozen=True)
class Comparison:
    """A difference from the baseline, with its p adjusted for the number of options."""

    difference: Difference  # paired by replication, with its unadjusted p
    p_adjusted: float  # Holm's p over the options, for this metric; NaN where there is no p
    real: bool  # whether ``p_adjusted`` lies below 0.05


@dataclass(frozen=True)
class OptionResult:
    """The results of one option."""

    name: str  # the option's name
    description: str  # as the scenario gives it; may be empty
    replications: int  # number of replications behind every estimate
    estimates: Mapping[MetricKey, Estimate] = field(repr=False)  # by metric
    # with the baseline, by metric; empty for the baseline itself
    comparisons: Mapping[MetricKey, Comparison] = field(repr=False)

    @cached_property
    def metrics(self) -> dict[str, Estimate]:
        """Estimates over all visits, by metric name."""
        return MetricDict({key.metric: estimate for key, estimate in self.estimates.items() if key.of_all})

    @cached_property
    def versus_baseline(self) -> dict[str, Comparison]:
        """Comparisons over all visits, by metric name; empty for the baseline itself."""
        return MetricDict(
            {key.metric: comparison for key, comparison in self.comparisons.items() if key.of_all}
        )

    @cached_property
    def payback_month(self) -> int | None:
        """First month from which the option's worth stays clearly above 0; None if it never does."""
        npv = {
            int(key.name): comparison.difference
            for key, comparison in self.comparisons.items()
            if key.scope == "ahead"
        }
        last_unpaid = max((month for month, difference in npv.items() if not difference.low > 0), default=0)
        return last_unpaid + 1 if last_unpaid + 1 in npv else None

    def by(self, scope: str) -> dict[str, dict[str, Estimate]]:
        """Estimates for each part of a scope such as ``touchpoint``, by name and metric."""
        by_name: dict[str, dict[str, Estimate]] = {}
        for key, estimate in self.estimates.items():
            if key.scope == scope and key.month == 0:
                by_name.setdefault(key.name, MetricDict())[key.metric] = estimate
        return by_name

    def by_month(self) -> dict[str, list[Estimate]]:
        """Estimates of each month of a market's horizon, by metric, over all customers; empty without one.

        Values of a part stand under its scope, name and metric, such as ``rung/active/customers``.
        """
        by_metric: dict[str, list[Estimate]] = {}
        for key, estimate in self.estimates.items():
            if key.month > 0:
                path = key.metric if key.scope == "all" else f"{key.scope}/{key.name}/{key.metric}"
                by_metric.setdefault(path, []).append(estimate)
        return by_metric


def summarise_options(
    metrics: pl.DataFrame,
    options: Sequence[str],
    baseline: str,
    descriptions: Mapping[str, str],
    replications: int | None = None,
) -> tuple[OptionResult, ...]:
    """Estimate every metric of every option and compare the options with the baseline.

    Parameters
    ----------
    metrics : columns option, replication, scope, name, metric, value; one row each.
    options : names, in the order wanted.
    baseline : the option that the others are compared with.
    descriptions : of the options that have one, by name.
    replications : behind the metrics; None: as many as there are values.
    """
    observed = group_values_by_option(metrics)
    values = {option: observed.get(option, {}) for option in options}
    comparisons = _compare_with_baseline(values, baseline)
    return tuple(
        OptionResult(
            name=option,
            description=descriptions.get(option, ""),
            replications=len(next(iter(by_metric.values()), ())) if replications is None else replications,
            estimates=dict(zip(by_metric, estimate_means(np.array([*by_metric.values()])), strict=True)),
            comparisons=comparisons[option],
        )
        for option, by_metric in values.items()
    )


def build_summary_frame(options: Sequence[OptionResult]) -> pl.DataFrame:
    """Estimates as a table, a row for each option and metric; null where nothing was observed."""
    rows = [
        (option.name, *key, estimate.mean, estimate.low, estimate.high, estimate.n)
        for option in options
        for key, estimate in option.estimates.items()
    ]
    return _build_frame(rows, ("mean", "low", "high"), {"n": pl.Int64})


def build_differences_frame(options: Sequence[OptionResult]) -> pl.DataFrame:
    """Comparisons with the baseline as a table, a row for each option and metric."""
    rows = [
        (
            option.name, *key, difference.difference, difference.low, difference.high, difference.p,
            comparison.p_adjusted, difference.variance_removed, difference.n, comparison.real,
        )
        for option in options
        for key, comparison in option.comparisons.items()
        for difference in (comparison.difference,)
    ]  # fmt: skip
    numbers = ("difference", "low", "high", "p", "p_adjusted", "variance_removed_fraction")
    return _build_frame(rows, numbers, {"n": pl.Int64, "real": pl.Boolean})


def serialise_option(option: OptionResult) -> dict[str, Any]:
    """One entry of ``options`` in the JSON document."""
    document: dict[str, Any] = {
        "name": option.name,
        "replications": option.replications,
        "metrics": _serialise_estimates(option.metrics),
    }
    for scope, part in _SCOPE_KEYS.items():
        document[part] = {
            name: _serialise_estimates(estimates) for name, estimates in option.by(scope).items()
        }
    if changed_days := option.by("changed_days"):
        document["by_changed_days"] = {
            name: _serialise_estimates(estimates) for name, estimates in changed_days.items()
        }
    months = option.by_month()
    if months:
        for scope, part in _MARKET_SCOPE_KEYS.items():
            document[part] = {
                name: _serialise_estimates(estimates) for name, estimates in option.by(scope).items()
            }
        document["by_month"] = {
            metric: [serialise_estimate(estimate) for estimate in estimates]
            for metric, estimates in months.items()
        }
        document["payback_month"] = option.payback_month
    document["versus_baseline"] = {
        metric: serialise_comparison(comparison) for metric, comparison in option.versus_baseline.items()
    }
    return document


def _serialise_estimates(estimates: Estimates) -> dict[str, Any]:
    return {metric: serialise_estimate(estimate) for metric, estimate in estimates.items()}


def serialise_estimate(estimate: Estimate) -> dict[str, Any]:
    """An estimate in a JSON document; null where nothing was observed."""
    return {
        "mean": finite_or_none(estimate.mean),
        "low": finite_or_none(estimate.low),
        "high": finite_or_none(estimate.high),
        "n": estimate.n,
    }


def serialise_difference(difference: Difference) -> dict[str, Any]:
    """A difference in a JSON document; null where there is none."""
    return {
        "difference": finite_or_none(difference.difference),
        "low": finite_or_none(difference.low),
        "high": finite_or_none(difference.high),
        "p": finite_or_none(difference.p),
    }


def serialise_comparison(comparison: Comparison) -> dict[str, Any]:
    """A comparison in a JSON document: the difference, with its p adjusted for the number of options."""
    return serialise_difference(comparison.difference) | {
        "p_adjusted": finite_or_none(comparison.p_adjusted),
        "real": comparison.real,
        "variance_removed_fraction": finite_or_none(comparison.difference.variance_removed),
    }


def group_values_by_metric(metrics: pl.DataFrame, option: str) -> dict[MetricKey, FloatArray]:
    """Values of each metric over the replications of an option, in order of replication."""
    return group_values_by_option(metrics.filter(pl.col("option") == option)).get(option, {})


def group_values_by_option(metrics: pl.DataFrame) -> dict[str, dict[MetricKey, FloatArray]]:
    """Values of each metric over the replications, in their order, by option; NaN where there is none."""
    keys = ("option", "scope", "name", "metric", "month")
    place = pl.col("replication").rank("dense") - 1
    by_metric = (
        metrics.lazy()
        .with_columns(place=place)
        .group_by(keys, maintain_order=True)
        .agg("place", "value")
        .collect()
    )
    if not by_metric.height:
        return {}
    places = by_metric["place"].explode().to_numpy()
    rows = np.repeat(np.arange(by_metric.height), by_metric["place"].list.len())
    values = np.full((by_metric.height, int(places.max()) + 1), math.nan)
    values[rows, places] = by_metric["value"].explode().fill_null(math.nan)
    by_option: dict[str, dict[MetricKey, FloatArray]] = {}
    for (option, *key), row in zip(by_metric.select(keys).iter_rows(), values, strict=True):
        by_option.setdefault(option, {})[MetricKey._make(key)] = row
    # A branch that is closed for good has no visits to measure.
    overall_keys = dict.fromkeys(key for by_key in by_option.values() for key in by_key if key.of_all)
    missing = np.full(values.shape[1], math.nan)
    return {
        option: by_key | {key: missing for key in overall_keys if key not in by_key}
        for option, by_key in by_option.items()
    }


def _compare_with_baseline(
    values: Mapping[str, Mapping[MetricKey, FloatArray]], baseline: str
) -> dict[str, dict[MetricKey, Comparison]]:
    """Compare every option with the baseline, with Holm's p over the options for each metric."""
    reference = values[baseline]
    differences = {
        option: _compute_differences(by_key, reference)
        for option, by_key in values.items()
        if option != baseline
    }
    p = [
        [changes[key].p if key in changes else math.nan for changes in differences.values()]
        for key in reference
    ]
    adjusted = adjust_holm(np.array(p))
    by_option = zip(
        differences.items(), adjusted.T.tolist(), is_significant(adjusted).T.tolist(), strict=True
    )
    return {baseline: {}} | {
        option: {
            key: Comparison(changes[key], p_adjusted, significant)
            for key, p_adjusted, significant in zip(reference, option_p, option_significant, strict=True)
            if key in changes
        }
        for (option, changes), option_p, option_significant in by_option
    }


def _compute_differences(
    option: Mapping[MetricKey, FloatArray], baseline: Mapping[MetricKey, FloatArray]
) -> dict[MetricKey, Difference]:
    """Difference from the baseline in every metric that both have."""
    keys = [key for key in baseline if key in option]
    both = (np.array([values[key] for key in keys]) for values in (option, baseline))
    return dict(zip(keys, paired_differences(*both), strict=True))


def _build_frame(
    rows: Sequence[tuple[Any, ...]], numbers: Sequence[str], others: Mapping[str, Any], first: str = "option"
) -> pl.DataFrame:
    """Rows as a table; NaN among the ``numbers`` becomes null."""
    schema: dict[str, Any] = dict.fromkeys((first, "scope", "name", "metric"), pl.String)
    schema |= {"month": pl.Int64, **dict.fromkeys(numbers, pl.Float64), **others}
    # Column by column is several times as quick as row by row.
    columns = zip(*rows, strict=True) if rows else [()] * len(schema)
    frame = pl.DataFrame(dict(zip(schema, columns, strict=True)), schema=schema)
    return frame.with_columns(pl.col(numbers).fill_nan(None))


@dataclass(frozen=True)
class ContrastResult:
    """The result of a contrast."""

    contrast: Contrast  # as the scenario asks for it
    # by metric, with the unadjusted interval and p
    differences: Mapping[MetricKey, Difference] = field(repr=False)

    @property
    def metrics(self) -> dict[str, Difference]:
        """Differences over all visits or customers and whole replications, by metric name."""
        return {key.metric: difference for key, difference in self.differences.items() if key.of_all}


def compute_contrasts(metrics: pl.DataFrame, contrasts: Sequence[Contrast]) -> tuple[ContrastResult, ...]:
    """Compute every contrast for all metrics that its four options share, paired by replication.

    Parameters
    ----------
    metrics : columns option, replication, scope, name, metric, month, value; one row each.
    contrasts : between options in ``metrics``.
    """
    names = dict.fromkeys(name for contrast in contrasts for name in (*contrast.of, *contrast.less))
    values = {name: group_values_by_metric(metrics, name) for name in names}
    results = []
    for contrast in contrasts:
        option_values = [values[name] for name in (*contrast.of, *contrast.less)]
        keys = [key for key in option_values[0] if all(key in option for option in option_values)]
        differences = differences_of_differences(
            *(np.array([option[key] for key in keys]) for option in option_values)
        )
        results.append(ContrastResult(contrast, dict(zip(keys, differences, strict=True))))
    return tuple(results)


def build_contrasts_frame(results: Sequence[ContrastResult]) -> pl.DataFrame:
    """Contrasts as a table: contrast, scope, name, metric, month, difference, low, high, p, n.

    Null where there is no value; ``month`` is 0 for a whole replication.
    """
    rows = [
        (
            result.contrast.name, *key, difference.difference, difference.low, difference.high, difference.p,
            difference.variance_removed, difference.n,
        )
        for result in results
        for key, difference in result.differences.items()
    ]  # fmt: skip
    numbers = ("difference", "low", "high", "p", "variance_removed_fraction")
    return _build_frame(rows, numbers, {"n": pl.Int64}, first="contrast")


def serialise_contrasts(results: Sequence[ContrastResult]) -> dict[str, Any]:
    """Entry ``contrasts`` of the JSON document: the four options and the differences, by contrast."""
    return {
        result.contrast.name: {
            "of": list(result.contrast.of),
            "less": list(result.contrast.less),
            "metrics": {
                metric: serialise_difference(difference) for metric, difference in result.metrics.items()
            },
        }
        for result in results
    }
