"""The outcomes of cases that begin or end outside the simulated days, so that a year has one for each."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Sequence
from datetime import date

import numpy as np

from journeysim.answer.estimates.results import MetricKey
from journeysim.answer.estimates.yearly.year import find_open_dates
from journeysim.journey.checks.outcomes import can_succeed_later_without, iter_reachable_rules
from journeysim.journey.schema.model import Journey
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.scenario.scenario import Option
from journeysim.utils.units import FloatArray

SETTLED_METRICS = (
    "cases_per_day",
    "successes_per_day",
    "success_fraction",
    "value_per_day",
    "net_value_per_day",
    "net_value_per_year",
)
"""The metrics that depend on how many cases happen to end within the simulated days."""
CASES, SUCCESSES, SUCCESS_RATE, VALUE, NET_VALUE, YEARLY_NET_VALUE = SETTLED_METRICS
GROWTH = "open_cases_growth_per_day"
LATER_SUCCESS_RATE, LATER_VALUE = "later_success_fraction", "later_value_mean"

Values = dict[MetricKey, FloatArray]


def read_need(values: Values, need: str, metric: str) -> FloatArray | float:
    """Return a need's samples of a metric without gaps, or 0 if it has none."""
    key = MetricKey("need", need, metric)
    return fill_gaps(values[key]) if key in values else 0.0


def count_metric_days(option: Option, baseline: Option) -> int:
    """Return the simulated days to which a comparable daily metric refers."""
    return len(
        set[date]().union(*find_open_dates(option.market).values()) if option.market else baseline.days
    )


def settle_open_cases(
    values: Values, option: Option, baseline: Option, overloaded_steps: Sequence[str]
) -> Values:
    """Count the outcomes of as many cases as began, because ending a case sooner wins no further one.

    The difference fares like the other cases of its need that outlast their first day.

    Staff hours and the costs of steps are not adjusted.
    """
    added = defaultdict[MetricKey, list[FloatArray]](list)
    # Only a market has a yearly net value, which is that of whole years.
    months = option.market.months_of_whole_years if option.market else math.nan
    days = count_metric_days(option, baseline) * MONTHS_PER_YEAR / months
    for need, cases in _count_open_cases(values, option.journey, overloaded_steps).items():
        successes = cases * read_need(values, need, LATER_SUCCESS_RATE)
        value = cases * read_need(values, need, LATER_VALUE)
        for metric, amount in (
            (CASES, cases),
            (SUCCESSES, successes),
            (VALUE, value),
            (NET_VALUE, value),
            (YEARLY_NET_VALUE, value * days),
        ):
            added[MetricKey("need", need, metric)].append(amount)
            added[MetricKey("all", "", metric)].append(amount)
    settled = {key: values[key] + sum(amounts) for key, amounts in added.items() if key in values}
    rates = {
        key._replace(metric=SUCCESS_RATE): settled[key._replace(metric=SUCCESSES)]
        / np.where(cases > 0, cases, math.nan)
        for key, cases in settled.items()
        if key.metric == CASES
    }
    return values | settled | rates


def _count_open_cases(
    values: Values, journey: Journey, overloaded_steps: Sequence[str]
) -> dict[str, FloatArray]:
    """Return each need's daily growth in open cases, without those that an overloaded team never reaches."""
    growth = {
        key.name: fill_gaps(each)
        for key, each in values.items()
        if (key.scope, key.metric) == ("need", GROWTH)
    }
    rises = {
        need: max(float(growth[need].mean()), 0.0)
        for need in journey.needs
        if need in growth
        and any(step in overloaded_steps for step, *_ in iter_reachable_rules(journey, need))
    }
    if not any(rises.values()):
        return growth
    stuck = sum(values[MetricKey("work", step, "backlog_growth_per_day")] for step in overloaded_steps)
    if any(point.in_parallel for point in journey.touchpoints.values()):  # a case can have several files
        stuck = np.minimum(stuck, sum(growth[need] for need in rises))
    for need, rise in rises.items():
        if can_succeed_later_without(journey, need, overloaded_steps):
            growth[need] = growth[need] - stuck * rise / sum(rises.values())
        else:  # those still on their way to the team only lengthen its backlog
            growth[need] = np.zeros_like(growth[need])
    return growth


def fill_gaps(values: FloatArray) -> FloatArray:
    """Return samples with the mean of the others, or else 0, wherever one is missing."""
    known = values[~np.isnan(values)]
    return np.nan_to_num(values, nan=known.mean() if known.size else 0.0)
