"""The year for which a run's simulated days stand, from which every yearly figure is taken.

`build_year` turns the simulated day into the year's average day, and leaves the run's daily figures as they
are. The two are the same for whole weeks that just repeat, if every case ends on its first day.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np

from journeysim.answer.estimates.results import MetricKey, OptionResult, SampleTable, summarise_options
from journeysim.answer.estimates.yearly.one_off_values import measure_one_off_value, spread_one_off_value
from journeysim.answer.estimates.yearly.settled_cases import (
    NET_VALUE,
    SETTLED_METRICS,
    SUCCESSES,
    VALUE,
    Values,
    settle_open_cases,
)
from journeysim.answer.estimates.yearly.year import (
    compute_missed_wages,
    compute_weight,
    count_open_days_per_year,
    is_spread_over_year,
    list_calendar_groups,
)
from journeysim.branch.model.plan import compile_map
from journeysim.scenario.calendar.year import (
    count_changed_days,
    list_year_days,
)
from journeysim.scenario.scenario import Option, Scenario
from journeysim.statistics import Samples

_VISIBLE_SHARE = 0.01


@dataclass(frozen=True)
class RunYear:
    """A run's metrics on the average day of its year."""

    days: float  # the baseline's open days, by which a daily metric gives its yearly total
    samples: SampleTable
    options: Mapping[str, OptionResult]
    one_off_values: Mapping[str, Samples]  # of the options that have one, against the baseline

    def differs_visibly(self, simulated: OptionResult) -> bool:
        """Return whether an option's outcomes or wages differ from those of its simulated days."""
        yearly, daily = self.options[simulated.name].metrics, simulated.metrics
        return any(
            abs(yearly[metric].mean - daily[metric].mean) > _VISIBLE_SHARE * abs(daily[metric].mean)
            for metric in (SUCCESSES, VALUE, "staff_cost_per_day")
            if metric in daily
        )


def build_year(
    scenario: Scenario,
    table: SampleTable,
    results: Sequence[OptionResult],
    overloaded_steps: Mapping[str, Sequence[str]],
) -> RunYear:
    """Return the year of a run on equal terms, given the steps at which each option's backlog keeps growing.

    Each option is measured against the baseline alone, so that its dates cannot move another's figures.
    """
    today, simulated = scenario.baseline_option, table
    one_off_values = {}
    if uneven := [each for each in scenario.options if _is_uneven(each, today)]:
        settled = copy.copy(table)
        settled.values = {
            each.name: settle_open_cases(table.values[each.name], each, today, overloaded_steps[each.name])
            for each in (today, *uneven)
        }
        table = copy.copy(table)
        table.values = dict(simulated.values)
        for option in uneven:
            before, after = settled.values[today.name], settled.values[option.name]
            values = _add_changes(before, after, compute_weight(option, today))
            values = _add_missed_wages(values, option, today)
            once = measure_one_off_value(simulated, settled, option, today, overloaded_steps)
            if once is not None:
                one_off_values[option.name] = once
                values = spread_one_off_value(values, once, today)
            table.values[option.name] = values
        results = summarise_options(
            table, [each.name for each in results], today.name, {}, scenario.replications
        )
    options = {each.name: each for each in results}
    return RunYear(count_open_days_per_year(today), table, options, one_off_values)


def differs_over_year(scenario: Scenario, metric: str) -> bool:
    """Return whether a metric can have another value on the year's average day than in the run."""
    today = scenario.baseline_option
    if metric in SETTLED_METRICS and any(map(_has_open_cases, scenario.options)):
        return True
    if metric in ("staff_cost_per_day", NET_VALUE) and any(
        list_calendar_groups(each, today) for each in scenario.options
    ):
        return True
    is_weighted = is_spread_over_year(MetricKey("all", "", metric))
    return is_weighted and any(count_changed_days(each, today) for each in scenario.options)


def _is_uneven(option: Option, baseline: Option) -> bool:
    """Return whether the simulated days of an option and the baseline do not just repeat all year."""
    pair = option, baseline
    is_weighted = list_year_days(*pair) or count_changed_days(*pair) or list_calendar_groups(*pair)
    return bool(is_weighted) or any(map(_has_open_cases, pair))


def _has_open_cases(option: Option) -> bool:
    """Return whether cases with outcomes can outlast a day. Runs that were saved without a year have none."""
    maps = option.branch_maps if option.year or option.market else ()
    return any(each.outcomes and compile_map(each).follow_ups for each in maps)


def _add_changes(before: Values, after: Values, weight: float) -> Values:
    """Return an option's metrics, with its daily totals as the baseline's plus their weighted change."""
    values = dict(after)
    for key, own in after.items():
        if is_spread_over_year(key):
            usual = np.nan_to_num(before.get(key, 0.0))
            # Rounding errors would otherwise seem real, because they can be equal in all samples.
            values[key] = usual + weight * np.round(own - usual, 9)
    return values


def _add_missed_wages(values: Values, option: Option, baseline: Option) -> Values:
    """Return an option's metrics with the wages of the year's average day."""
    daily = compute_missed_wages(option, baseline) / count_open_days_per_year(baseline)
    changes = {MetricKey("all", "", "staff_cost_per_day"): daily, MetricKey("all", "", NET_VALUE): -daily}
    return values | {key: values[key] + change for key, change in changes.items() if key in values}
