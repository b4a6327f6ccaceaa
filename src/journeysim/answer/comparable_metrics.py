"""What a run's metrics are turned into, so that options can be held against each other.

Metrics are of those who come, on the days on which an option is open. By them it would look better for
turning people away, and dearer for closing on a quiet day. So whoever wants to come and never does counts as
not served here, and what is counted a day is counted for each day on which the baseline is open.

Metrics of waits are of those who come to a queue. By them an option would look worse for sparing people the
queue. So where options differ in how many queue, whoever needs no queue counts as well, as served at once.

The net result of a day is reduced by the costs that are entered for the option.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from datetime import timedelta

import polars as pl

from journeysim.branch import OpenDay, compute_queueing_share, is_open, list_open_days
from journeysim.market import MONTHS_PER_YEAR, NPV_MONTHS, OURS
from journeysim.scenario import Option, Scenario

DAILY_NET_VALUE = "net_value_per_day"
WEEKS_PER_YEAR = 365.25 / 7
PAYBACK_YEARS = NPV_MONTHS // MONTHS_PER_YEAR
"""Years over which a one-off cost is spread in the net result of a day: the horizon of the NPV."""

_ALL_VISIT_METRICS = {
    "wait_mean_min": "wait_all_mean_min",
    "wait_p90_min": "wait_all_p90_min",
    "wait_within_target_fraction": "wait_all_within_target_fraction",
}
"""Metrics of waits by which answers judge, and the same of all who come."""
_NO_QUEUE_VALUES = {"wait_mean_min": 0.0, "wait_p90_min": 0.0, "wait_within_target_fraction": 1.0}
"""What they are where nobody queues."""
_SERVED_METRICS = ("served_fraction", "wait_within_target_fraction", "wait_all_within_target_fraction")
_DAILY_METRICS = (
    "visits_per_day", "staff_cost_per_day", "overtime_min_per_day", "step_cost_per_day", "successes_per_day",
    "value_per_day", DAILY_NET_VALUE,
)  # fmt: skip
_SHARE_TOLERANCE = 1e-6


def waits_cover_all_visits(scenario: Scenario) -> bool:
    """Whether whoever needs no queue counts in waits: options differ in how many do, or nobody queues."""
    baseline, *others = sorted(scenario.options, key=lambda option: option.name != scenario.baseline)
    baseline_shares = _compute_queueing_shares(baseline)
    return not any(baseline_shares) or any(
        abs(share - before) > _SHARE_TOLERANCE
        for option in others
        for share, before in zip(_compute_queueing_shares(option), baseline_shares, strict=True)
    )


def _compute_queueing_shares(option: Option) -> list[float]:
    """Share of the visits to each of our branches that come to a queue."""
    if option.market is None:
        return [compute_queueing_share(option.journey)]
    return [compute_queueing_share(branch.journey) for branch in option.market.banks[OURS].branches]


def get_comparable_metric(metric: str, scenario: Scenario) -> str:
    """The metric whose values stand for one that an answer judges by."""
    return _ALL_VISIT_METRICS.get(metric, metric) if waits_cover_all_visits(scenario) else metric


def get_representative_days(option: Option) -> Sequence[OpenDay]:
    """Open days by which a year is reckoned: those simulated, or where they are no week, the weeks after."""
    days = option.days
    if days[-1].number >= 6 or option.journey.arrivals.recorded is not None:
        return days
    return list_open_days(option.journey, days[0].date)


def count_open_days_per_year(option: Option) -> float:
    """Open days of a year like the days that are simulated, by whole weeks."""
    days = get_representative_days(option)
    last = days[-1]
    rest = (last.date + timedelta(days=number) for number in range(1, 7 - last.number % 7))
    weeks = max(last.number // 7 + (not any(is_open(option.journey, day) for day in rest)), 1)
    return max(sum(day.number < 7 * weeks for day in days), 1) / weeks * WEEKS_PER_YEAR


def compute_metric_factors(scenario: Scenario) -> dict[str, dict[str, float]]:
    """Factors on the metrics of all visits, by option and metric, without options that need none."""
    baseline, factors = scenario.baseline_option, {}
    for option in scenario.options:
        # What passes turns nobody away for good.
        admitted_share = 1.0 if option.passes else option.expected_beside(baseline).let_in
        # In a market what days cost is summed up by the year.
        days = 1.0 if option.market is not None else len(option.days) / len(baseline.days)
        option_factors = dict.fromkeys(_SERVED_METRICS, admitted_share) | dict.fromkeys(_DAILY_METRICS, days)
        if not all(math.isclose(factor, 1) for factor in option_factors.values()):
            factors[option.name] = option_factors
    return factors


def compute_daily_option_costs(scenario: Scenario) -> dict[str, float]:
    """Return the entered costs for each open day of the baseline, by option, for options that have any."""
    days = count_open_days_per_year(scenario.baseline_option)
    return {
        option.name: (option.cost_per_year + option.cost_once / PAYBACK_YEARS) / days
        for option in scenario.options
        if option.cost_per_year or option.cost_once
    }


def make_metrics_comparable(metrics: pl.DataFrame, scenario: Scenario) -> pl.DataFrame:
    """Metrics of a run, see `Run.metrics`, with which options can be held against each other."""
    if waits_cover_all_visits(scenario):
        metrics = _substitute_all_visit_waits(metrics)
    is_overall = (pl.col("scope") == "all") & (pl.col("month") == 0)
    rows = [
        (name, metric, factor)
        for name, option_factors in compute_metric_factors(scenario).items()
        for metric, factor in option_factors.items()
    ]
    if rows:
        factors = pl.DataFrame(rows, schema=["option", "metric", "factor"], orient="row")
        value = pl.when(is_overall).then(pl.col("value") * pl.col("factor").fill_null(1.0)).otherwise("value")
        joined = metrics.join(factors, on=["option", "metric"], how="left", maintain_order="left")
        metrics = joined.with_columns(value=value).drop("factor")
    if (metrics["metric"] == DAILY_NET_VALUE).any() and (costs := compute_daily_option_costs(scenario)):
        cost = pl.col("option").replace_strict(costs, default=0.0, return_dtype=pl.Float64)
        is_net = is_overall & (pl.col("metric") == DAILY_NET_VALUE)
        metrics = metrics.with_columns(value=pl.when(is_net).then(pl.col("value") - cost).otherwise("value"))
    return metrics


def _substitute_all_visit_waits(metrics: pl.DataFrame) -> pl.DataFrame:
    """The same with waits of all who come in place of those of who queues.

    Runs of earlier versions do not have them, but for options in which nobody queues.
    """
    original_names = {all_visits: metric for metric, all_visits in _ALL_VISIT_METRICS.items()}
    is_all_visit_metric = pl.col("metric").is_in([*original_names])
    if metrics.filter(is_all_visit_metric).is_empty():
        no_queue_value = pl.col("metric").replace_strict(
            _NO_QUEUE_VALUES, default=None, return_dtype=pl.Float64
        )
        fill_value = pl.when(pl.col("scope") != "touchpoint").then(no_queue_value)
        return metrics.with_columns(pl.col("value").fill_null(fill_value))
    all_visits = metrics.filter(is_all_visit_metric).with_columns(pl.col("metric").replace(original_names))
    keys = ["option", "scope", "name", "metric"]
    names = pl.when(is_all_visit_metric).then(
        pl.concat_list(pl.col("metric").replace(original_names), "metric")
    )
    return (
        metrics.join(all_visits, on=keys, how="anti", maintain_order="left")
        .with_columns(metric=names.otherwise(pl.concat_list("metric")))
        .explode("metric")
    )
