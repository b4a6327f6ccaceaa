"""Estimates of delays in working days follow the country's weekend."""

from __future__ import annotations

from journeysim.journey.calendar.public_holidays import compute_days_per_workday


def test_days_per_workday_follow_national_weekend():
    assert [*map(compute_days_per_workday, ("", "DE", "IL", "nowhere", "HK"))] == [*[7 / 5] * 4, 7 / 6]
