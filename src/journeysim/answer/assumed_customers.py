"""The number of customers to assume for a branch whose scenario has no customer market."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from statistics import fmean

from journeysim.branch.model.day_plan import OpenDay, compute_expected_arrivals
from journeysim.journey.schema.model import Journey
from journeysim.running.tasks import build_first_weeks_task
from journeysim.scenario.calendar.year_length import count_open_days_per_year
from journeysim.scenario.loading.scenario_loader import scenario_from_journey
from journeysim.scenario.scenario import Scenario

_VISITS_PER_CUSTOMER_PER_YEAR = 6.85
"""Assumption: customers visit as often as at the example city branch, which has 12,000 customers."""
_MIN_ASSUMED_CUSTOMERS = 100


def estimate_customers(scenario: Scenario) -> int:
    """Estimate a branch's number of customers from its simulated visits, to two significant digits.

    The estimate depends on the baseline's map alone, not on the scenario's dates or seed.
    """
    scenario = scenario_from_journey(scenario.baseline_option.journey)
    today = scenario.baseline_option
    task = replace(build_first_weeks_task(scenario, today), keep_steps=False)
    (result,) = task.run_replication(0)
    visits = next(row.value for row in result.metrics if (row.scope, row.metric) == ("all", "visits_per_day"))
    if first := _expect_daily_arrivals(today.journey, task.days):  # which may be a busy or a quiet season
        visits *= _expect_daily_arrivals(today.journey, today.days) / first
    customers = visits * count_open_days_per_year(today) / _VISITS_PER_CUSTOMER_PER_YEAR
    return max(_MIN_ASSUMED_CUSTOMERS, round(float(f"{customers:.2g}")))


def _expect_daily_arrivals(journey: Journey, days: Sequence[OpenDay]) -> float:
    return fmean(compute_expected_arrivals(journey, day.date) for day in days)
