"""Weekends differ by country, and US banks follow the Federal Reserve's calendar."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from tests.support.strategies import to_text
from tests.unit.journey.calendar.test_days import branch

from journeysim.errors import InputError
from journeysim.journey.calendar.public_holidays import (
    get_holiday_name,
    is_public_holiday,
    is_working_weekend,
)
from journeysim.journey.checks.day_texts import list_holiday_notes
from journeysim.journey.load import parse_journey

YEAR = [date(2027, 1, 1) + timedelta(days=number) for number in range(365)]


def load(country, hours, days=None):
    return parse_journey(to_text(branch(day_types=days or {}, hours=hours, country=country)), "map.yaml")


@pytest.mark.parametrize("country", ["HK", "IL", "EG", "SA", "IN", "DE", "US"])
def test_ordinary_working_days_are_not_working_weekends(country):
    assert [day for day in YEAR if is_working_weekend(country, day)] == []


@pytest.mark.parametrize(
    ("country", "weekdays"), [("IL", [6, 0, 1, 2, 3]), ("HK", [0, 1, 2, 3, 4, 5]), ("DE", [0, 1, 2, 3, 4])]
)
def test_bank_days_follow_national_weekend(country, weekdays):
    calendar = load(country, "09:00-17:00").calendar
    assert [day.weekday() for day in YEAR[9:16] if calendar.is_bank_day(day)] == weekdays


def test_egyptian_friday_pay_day_moves_to_thursday_or_sunday():
    calendar = load("EG", "09:00-17:00").calendar
    moved = {
        key: [day.day for day in YEAR[:31] if calendar.holds(f"15th or {key}", day)]
        for key in ("before", "after")
    }
    assert moved == {"before": [14], "after": [17]}


@pytest.mark.parametrize(
    ("country", "word", "key"),
    [
        ("IL", "weekend", "fri-sat"),
        ("IL", "weekdays", "sun-thu"),
        ("HK", "weekend", "sun"),
        ("DE", "weekend", "sat-sun"),
    ],
)
def test_weekend_hint_lists_national_weekend_days(country, word, key):
    with pytest.raises(InputError, match=f"write {key}"):
        load(country, {word: "09:00-17:00"})


@pytest.mark.parametrize("country", ["US", "US-NY"])
def test_us_banks_close_on_federal_reserve_holidays_only(country):
    closed = [f"{day:%m-%d}" for day in YEAR if day.weekday() < 5 and is_public_holiday(country, day)]
    assert closed == ["01-01", "01-18", "02-15", "05-31", "07-05", "09-06", "10-11", "11-11", "11-25"]
    assert is_public_holiday(country, date(2027, 12, 25))
    assert get_holiday_name(country, date(2027, 7, 5)) == "Independence Day"
    assert list_holiday_notes(load(country, {"mon-fri": "09:00-17:00", "holiday": "closed"}), YEAR) == []
