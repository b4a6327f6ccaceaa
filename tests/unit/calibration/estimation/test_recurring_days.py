"""Recurring busy days of the month are detected, without false alarms from noise."""

from __future__ import annotations

from datetime import date, timedelta

import numpy as np
import pytest

from journeysim.calibration.estimation.arrival_rates import find_recurring_days

WEEK = np.array([1.25, 0.95, 0.92, 0.95, 1.08, 0.4])
PAY_DAYS = {date(2026, 7, 10), date(2026, 7, 15), date(2026, 8, 10), date(2026, 8, 14), date(2026, 9, 10)}
PAY_DAYS |= {date(2026, 9, 15), date(2026, 10, 9), date(2026, 10, 15)}
"""The 10th and 15th, or the bank day before, from July to October 2026."""


def generate_arrivals(seed: int, first: date, days: int, day_cv: float = 0.08) -> dict[date, int]:
    """Generate daily arrivals from Monday to Saturday, with outliers on 2% of the days."""
    rng = np.random.default_rng(seed)
    dates = [day for number in range(days) if (day := first + timedelta(days=number)).weekday() < 6]
    mean = rng.choice([60, 120, 250]) * WEEK[[day.weekday() for day in dates]]
    mean *= rng.lognormal(0, day_cv, len(dates)) * rng.choice([0.4, 1, 1.7], len(dates), p=[0.01, 0.98, 0.01])
    return dict(zip(dates, rng.poisson(mean).tolist(), strict=True))


def test_pay_days_are_detected_even_when_moved_to_a_working_day():
    found = 0
    for seed in range(10):
        branch = generate_arrivals(seed, date(2026, 7, 1), 123)
        busier = {day: round(came * 1.6) if day in PAY_DAYS else came for day, came in branch.items()}
        kinds = {kind.terms: kind.dates for kind in find_recurring_days(busier)}
        found += any({*terms} == {"10th or before", "15th or before"} for terms in kinds) and (
            {day for dates in kinds.values() for day in dates} == PAY_DAYS
        )
    assert found >= 8


@pytest.mark.slow
def test_branch_without_recurring_days_rarely_raises_a_false_alarm():
    false_alarms = [
        kind.terms
        for seed in range(150)
        for kind in find_recurring_days(
            generate_arrivals(seed, date(2026, 1, 1) + timedelta(days=7 * seed), 92 + seed)
        )
    ]
    assert len(false_alarms) <= 3, false_alarms


def test_last_working_day_of_the_month_is_detected():
    branch = generate_arrivals(5, date(2026, 1, 1), 365, day_cv=0.05)
    lasts = [max(day for day in branch if day.month == month and day.weekday() < 5) for month in range(1, 13)]
    quieter = {day: came // 2 if day in lasts else came for day, came in branch.items()}
    assert [kind.terms for kind in find_recurring_days(quieter)] == [("last day or before",)]


def test_too_few_days_give_no_recurring_days():
    assert find_recurring_days({}) == ()
    assert find_recurring_days({date(2026, 7, 10): 400, date(2026, 7, 13): 20}) == ()


def test_day_before_a_holiday_is_detected_if_the_country_is_known():
    eves = {date(2026, *day) for day in ((4, 3), (4, 30), (6, 18), (9, 24), (9, 30))}
    branch = generate_arrivals(7, date(2026, 3, 2), 240, day_cv=0.05)
    busier = {day: round(came * 1.5) if day in eves else came for day, came in branch.items()}
    assert find_recurring_days(busier) == ()
    (kind,) = find_recurring_days(busier, "CN")
    assert (kind.terms, kind.dates) == (("before holiday",), tuple(sorted(eves)))
    assert kind.factor.low < 1.5 < kind.factor.high
