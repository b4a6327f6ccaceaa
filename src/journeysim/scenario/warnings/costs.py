"""Costs that an option misstates: staff without a wage, and a ``cost_per_year`` beside a change that ends."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from datetime import date, timedelta
from itertools import pairwise

import numpy as np

from journeysim.branch.model.day_plan import plan_day
from journeysim.errors import Problem
from journeysim.journey.schema.hints.problems import make_problem
from journeysim.journey.schema.servers import StaffGroup
from journeysim.journey.yaml.document import Document
from journeysim.language import gettext_noop, lazy_format
from journeysim.market.money import NPV_MONTHS, compute_discount_factors
from journeysim.market.settings import MONTHS_PER_YEAR, DateRange, add_months, count_whole_months
from journeysim.market.timing import find_timing
from journeysim.scenario.calendar.option_calendar import OptionCalendar, find_calendar
from journeysim.scenario.scenario import Option
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import FloatArray

_PROBLEM = gettext_noop("cost_per_year is paid every year, even outside the dates of this change")
_HINT = gettext_noop(
    "for the period alone ({} before discounting), remove cost_per_year and write cost_once: {}"
)
_HINT_BESIDE_COST_ONCE = gettext_noop(
    "for the period alone ({} before discounting), replace both costs with cost_once: {}"
)
_HINT_BESIDE_BASELINE = gettext_noop(
    "for the period alone ({} before discounting), write cost_per_year: {} and cost_once: {}"
)


def collect_wages(option: Option) -> dict[str, float]:
    """Return the hourly wage of each group of people that has one."""
    groups = (item for journey in option.branch_maps for item in journey.staff.items())
    return {name: each.cost_per_hour for name, each in groups if each.kind == "person" and each.cost_per_hour}


def find_unwaged_additions(option: Option, baseline: Option) -> list[str]:
    """Return the groups without a wage whose hours grow, unless the option's own cost may pay for them.

    Longer opening hours or a move between such groups add nobody, and ``cost_per_hour: 0`` is a wage.
    """
    is_paid_once = option.cost_once > baseline.cost_once and find_timing(option, baseline).is_temporary
    if is_paid_once or option.cost_per_year > baseline.cost_per_year:
        return []
    usual = _list_unwaged_rosters(baseline)
    if not (
        changed := {name for name, roster in _list_unwaged_rosters(option) if (name, roster) not in usual}
    ):
        return []
    before = _sum_unwaged_ticks(baseline)
    after = _sum_unwaged_ticks(option)
    return sorted(changed.intersection(after - before)) if after.total() > before.total() else []


def _is_unwaged(group: StaffGroup) -> bool:
    return group.kind == "person" and "cost_per_hour" not in group.model_fields_set


def _list_unwaged_rosters(option: Option) -> list[tuple[str, object]]:
    return [
        (name, (branch, group.count, group.shifts, group.people, group.more))
        for branch, journey in enumerate(option.branch_maps)
        for name, group in journey.staff.items()
        if _is_unwaged(group)
    ]


@cache_by_identity(maxsize=256)
def _sum_unwaged_ticks(option: Option) -> Counter[str]:
    ticks = Counter[str]()
    for journey in option.branch_maps:
        for index, (name, group) in enumerate(journey.staff.items()):
            if _is_unwaged(group):
                plans = (plan_day(journey, day.date) for day in option.days)
                ticks[name] += sum(plan.sum_paid_ticks(index) for plan in plans if plan)
    return ticks


def lint_wages(scenario: Document, option: Option, baseline: Option) -> Iterator[Problem]:
    """Warn if an option adds people without a wage to a map that has wages."""
    wages = collect_wages(baseline)
    if wages and option is not baseline:
        for name in find_unwaged_additions(option, baseline):
            is_implied = name not in baseline.journey.staff and option.journey.document.is_default(
                ("staff", name)
            )
            if is_implied or name in wages:  # ``unasked_changes`` reports an implied group and a dropped wage
                continue
            problem = lazy_format(
                "this option adds staff without a wage ({}), so its cost is understated", name
            )
            hint = lazy_format(
                "add a wage where the group is defined, such as cost_per_hour: {}, or 0 if it costs nothing",
                f"{min(wages.values()):g}",
            )
            yield make_problem(scenario, ("options", option.name), problem, hint=hint, key=True)


def lint_costs(scenario: Document, option: Option, baseline: Option) -> Iterator[Problem]:
    """Warn of an annual cost beside a change for some dates, with the ``cost_once`` that covers just these.

    The amount is discounted to the month in which it is paid, or a long period would cost more than all three
    years.
    """
    yearly = option.cost_per_year - baseline.cost_per_year
    if not (option.cost_per_year and yearly):
        return
    calendar = find_calendar(option, baseline)
    period = _find_dates_of_change(calendar)
    first = calendar.reported.first
    last = add_months(first, NPV_MONTHS) - timedelta(days=1)
    if period is None or (first in period and last in period):
        return
    begins = max(period.first, first)
    payments = _split_into_months(begins, min(period.last, last)) * yearly / MONTHS_PER_YEAR
    discount = compute_discount_factors(option.behaviour.money) if option.market else np.ones(NPV_MONTHS)
    # A programme's cost_once is paid in the first month, however late it begins.
    is_paid_early = not (option.market and option.market.period) and calendar.timing.delayed_start is None
    early_months = min(count_whole_months(first, begins), NPV_MONTHS - 1) if is_paid_early else 0
    present_value = float(payments @ discount / discount[0] * discount[early_months] / discount[0])
    amounts = round(payments.sum()), round(option.cost_once + present_value)
    if baseline.cost_per_year:
        hint = lazy_format(_HINT_BESIDE_BASELINE, amounts[0], f"{baseline.cost_per_year:.12g}", amounts[1])
    else:
        hint = lazy_format(_HINT_BESIDE_COST_ONCE if option.cost_once else _HINT, *amounts)
    yield make_problem(scenario, ("options", option.name, "cost_per_year"), _PROBLEM, hint=hint, key=True)


def _find_dates_of_change(calendar: OptionCalendar) -> DateRange | None:
    """Return an option's period or, if its changes end, their dates as written, even on closed days."""
    option, timing = calendar.option, calendar.timing
    if option.market and option.market.period:
        return option.market.period
    if not timing.ends or timing.span is None or option.processes != calendar.baseline.processes:
        return None
    named = {day for each in timing.branches for day in each.own_dates}
    first, last = timing.span.first, timing.span.last
    return DateRange(
        max((day for day in named if day <= first), default=first),
        min((day for day in named if day >= last), default=last),
    )


def _split_into_months(first: date, last: date) -> FloatArray:
    """Return the share of each of `NPV_MONTHS` months from ``first`` that has passed when ``last`` ends."""
    starts = [add_months(first, month) for month in range(NPV_MONTHS + 1)]
    end = last + timedelta(days=1)
    return np.clip([(end - start) / (following - start) for start, following in pairwise(starts)], 0.0, 1.0)
