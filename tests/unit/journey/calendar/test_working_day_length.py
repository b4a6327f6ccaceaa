"""Estimates of delays in working days follow the country's weekend."""

from __future__ import annotations

from journeysim.journey.calendar.public_holidays import days_per_working_day


def test_a_working_day_lasts_as_long_as_the_weekend_implies():
    assert [*map(days_per_working_day, ("", "DE", "IL", "nowhere", "HK"))] == [*[7 / 5] * 4, 7 / 6]
