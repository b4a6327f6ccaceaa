"""The days of a year, the weight of an option that acts on only some of them, and the wages for all."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import TypeVar

import numpy as np

from journeysim.answer.estimates.results import MetricKey
from journeysim.branch.model.day_plan import (
    OpenDay,
    compute_daily_staff_cost,
    compute_weekly_paid_hours,
    group_dates_by_plan,
    is_open,
    list_open_days,
)
from journeysim.journey.checks.salaries import sum_over_year
from journeysim.journey.expected.closed_dates import get_closed_dates
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import StaffGroup
from journeysim.market.customers.state import OURS
from journeysim.market.money import NPV_MONTHS
from journeysim.market.settings import MONTHS_PER_YEAR, Market, Timeline
from journeysim.scenario.calendar.year import (
    LOG_YEAR_WEEKS,
    count_changed_days,
    has_dates,
    has_short_roster,
    has_uneven_weekdays,
    is_replayed,
    iter_log_year,
    list_own_terms,
    list_run_days,
    list_year_days,
    misses_dates,
    select_changed_days,
    sum_log_year,
)
from journeysim.scenario.scenario import Option
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import FloatArray

DAYS_PER_YEAR = 365.25
WEEKS_PER_YEAR = DAYS_PER_YEAR / 7
PAYBACK_YEARS = NPV_MONTHS // MONTHS_PER_YEAR
"""Years over which a one-off cost or value is spread in the daily net result, equal to the NPV horizon."""
_Amount = TypeVar("_Amount", float, FloatArray)


# The days of the year


def get_representative_days(option: Option) -> Sequence[OpenDay]:
    """Return the business days from which annual figures are extrapolated.

    These are the simulated days or, if those span less than a week and are not recorded, the weeks that start
    on the first simulated day.
    """
    days = option.days
    if days[-1].number >= 6 or option.journey.arrivals.recorded is not None:
        return days
    return list_open_days(option.journey, days[0].date)


def count_open_days_per_year(option: Option) -> float:
    """Return the number of open days in a year, from the calendar or else from whole simulated weeks."""
    if has_dates(option, option) and (year := list_year_days(option, option)):
        return len(year)
    if is_replayed(option):
        return len(list(iter_log_year(option))) / LOG_YEAR_WEEKS * WEEKS_PER_YEAR
    days = get_representative_days(option)
    last = days[-1]
    rest = (last.date + timedelta(days=number) for number in range(1, 7 - last.number % 7))
    weeks = last.number // 7
    if not any(is_open(option.journey, day) for day in rest):  # the last week is whole too
        weeks += 1
    weeks = max(weeks, 1)
    return max(sum(day.number < 7 * weeks for day in days), 1) / weeks * WEEKS_PER_YEAR


def count_metric_days_per_year(option: Option, baseline: Option, place: str = "") -> float:
    """Return the days a year to which a comparable daily metric refers, given the name of its place.

    These are the baseline's open days or, in a market, those of the place's branch or else of any branch.
    """
    most_open = max(split_by_branch(baseline), key=lambda branch: len(branch.days))
    usual = count_open_days_per_year(most_open)
    if option.market is None:
        return usual
    by_branch = find_open_dates(option.market)
    own = [dates for branch, dates in by_branch.items() if f"{place}: ".startswith(f"{branch}: ")]
    open_dates = set[date]().union(*(own or by_branch.values()))
    return usual * len(open_dates) / len(most_open.days)


@cache_by_identity(maxsize=16)
def split_by_branch(option: Option) -> tuple[Option, ...]:
    """Return an option once for each of our branches, with that branch's map and open days."""
    if option.market is None:
        return (option,)
    timeline, others = Timeline.of(option.market, 0), option.market.banks[OURS].branches[1:]
    return option, *(
        replace(option, journey=each.journey, days=timeline.all_open_days(each)) for each in others
    )


@cache_by_identity(maxsize=16)
def find_open_dates(market: Market) -> dict[str, set[date]]:
    """Return the dates of the horizon on which each of our branches is open."""
    timeline = Timeline.of(market, 0)
    months = range(market.months)
    return {
        branch.name: {day.date for month in months for day in timeline.open_days(branch, month)}
        for branch in market.banks[OURS].branches
    }


# Options that act on some days only


def compute_weight(option: Option, baseline: Option) -> float:
    """Return how much more often an option acts in the year than in the run: 1/12 for one month's change.

    Help on some dates is not weighted beside a lasting change, such as faster service, and is then charged as
    often as it occurs in the simulated weeks.
    """
    if (changed := count_changed_days(option, baseline)) is None:
        return 1.0
    in_year, in_run = changed
    return in_year / in_run * len(baseline.days) / count_open_days_per_year(baseline)


def spread_over_year(change: _Amount, option: Option, baseline: Option) -> _Amount:
    """Return the year's average of a difference that an option makes on the simulated days.

    It applies to all simulated costs and gains alike, so it cannot tip the balance between them.
    """
    return change * compute_weight(option, baseline)


def charge_to_simulated_day(own: float, usual: float, option: Option, baseline: Option) -> float:
    """Return a simulated day's share of an option's yearly cost, given the baseline's.

    What the option adds is borne by the days on which it acts, which also bring its gains.
    """
    extra = (own - usual) / compute_weight(option, baseline)
    return (usual + extra) / count_open_days_per_year(baseline)


def is_spread_over_year(key: MetricKey) -> bool:
    """Return whether a `RunYear` weights a figure by an option's dates. Waits and most shares it does not."""
    is_total = key.metric.endswith("_per_day") and not key.of_some_days
    return is_total or key.metric == "success_fraction"


# Planned wages, which include absence but no overtime, and so need no simulation

_PLANNED_WEEKS = 52
"""The weeks of wages from which planners work out a budget or a price, if the weeks just repeat."""


def compute_yearly_wages(option: Option) -> dict[str, float]:
    """Return each group's wages a year without a market."""
    staff = option.journey.staff
    if not (has_dates(option, option) and list_year_days(option, option)):
        hours = compute_weekly_paid_hours(
            option.journey, (day.date for day in get_representative_days(option))
        )
        weeks = {name: WEEKS_PER_YEAR if staff[name].cost_per_year else _PLANNED_WEEKS for name in hours}
        return {name: weeks[name] * staff[name].cost_per_hour * paid for name, paid in hours.items()}
    by_calendar = list_calendar_groups(option, option)
    wages = {name: _sum_wages(option, option, (name,)).tolist() for name in staff}
    return {name: in_year if name in by_calendar else from_run for name, (in_year, from_run) in wages.items()}


def compute_extra_wages(option: Option, baseline: Option) -> float:
    """Return what an option adds to the baseline's `compute_yearly_wages`."""
    pair = option, baseline
    if not (has_dates(*pair) and list_year_days(*pair)):
        own, usual = (math.fsum(compute_yearly_wages(each).values()) for each in pair)
        return own - usual
    own, usual = (float(_sum_wages(each, baseline, tuple(each.journey.staff))[1]) for each in pair)
    return spread_over_year(own - usual, *pair) + compute_missed_extra_wages(*pair)


# Wages that the simulated days misjudge, and that are read from the calendar instead


def compute_missed_extra_wages(option: Option, baseline: Option) -> float:
    """Return the part of an option's extra wages a year that its simulated days miss, such as holiday pay."""
    if not (groups := list_calendar_groups(option, baseline)):
        return 0.0
    in_year, from_run = _sum_wages(option, baseline, groups) - _sum_wages(baseline, baseline, groups)
    return float(in_year - spread_over_year(from_run, option, baseline))


def compute_missed_wages(option: Option, baseline: Option) -> float:
    """Return the part of all of an option's wages a year that its simulated days miss."""
    missed = compute_missed_extra_wages(option, baseline)
    if groups := list_calendar_groups(baseline, baseline):
        in_year, from_run = _sum_wages(baseline, baseline, groups)
        missed += in_year - from_run
    return float(missed)


@cache_by_identity(maxsize=256)
def list_calendar_groups(option: Option, baseline: Option) -> tuple[str, ...]:
    """Return the groups of either map whose yearly wages are read from the calendar.

    Contracts and salaries are paid by the week, however many of its days are open. Other wages need the
    calendar if the run has uneven weekdays or misses an option's dates. On dates that it reaches, they weigh
    as the gains do.
    """
    pair = option, baseline
    has_calendar = bool(list_year_days(*pair)) and not has_short_roster(*pair)
    if not (has_calendar or is_replayed(baseline)):
        return ()
    needs_all = misses_dates(*pair) or (has_uneven_weekdays(*pair) and not list_own_terms(*pair))
    groups = (item for each in pair for item in each.journey.staff.items())
    names = {name for name, group in groups if needs_all or (has_calendar and _has_fixed_pay(group))}
    return tuple(sorted(names))


def _has_fixed_pay(group: StaffGroup) -> bool:
    return bool(group.people) or group.cost_per_year is not None


@cache_by_identity(maxsize=256, by_value=["groups"])
def _sum_wages(option: Option, baseline: Option, groups: tuple[str, ...]) -> FloatArray:
    """Return some groups' wages a year, from the calendar's whole weeks and from the simulated days."""

    def pay(day: date, journey: Journey = option.journey) -> float:
        costs = compute_daily_staff_cost(journey, day)
        return sum(costs.get(group, 0.0) for group in groups)

    if is_replayed(baseline):
        usual = sum_log_year(baseline, baseline, lambda day: pay(day, baseline.journey))
        extra = sum_log_year(option, baseline, lambda day: pay(day) - pay(day, baseline.journey))
        if not select_changed_days(option, baseline, list_run_days(option, baseline)):
            extra = max(extra, 0.0)  # a saving would win, because the log cannot show what it loses
        in_year = (usual + extra) / LOG_YEAR_WEEKS * WEEKS_PER_YEAR
    else:
        closed = get_closed_dates(option.journey)
        in_year = sum_over_year(lambda day: 0.0 if day in closed else pay(day), baseline.days[0].date)
    alike = group_dates_by_plan(option.journey, [day.date for day in option.days])
    daily = sum(pay(day) * count for day, count in alike) / len(baseline.days)
    return np.array([in_year, daily * count_open_days_per_year(baseline)])
