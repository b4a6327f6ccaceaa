"""Public holidays of a country as a map names them, with the weekends that are worked for them."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from tests.support.strategies import to_text
from tests.unit.journey.calendar.test_days import branch

from journeysim.errors import InputError
from journeysim.journey import (
    Journey,
    find_time_zone_country,
    format_calendar,
    get_holiday_name,
    list_holiday_notes,
    parse_journey,
)
from journeysim.language import use_language

HOURS = {"mon-fri, working weekend": "09:00-17:00", "holiday": "closed"}


def in_country(country: str, **sections: object) -> Journey:
    return parse_journey(to_text(branch(days={}, hours=HOURS, country=country, **sections)), "map.yaml")


def test_china_works_on_weekends_around_the_national_day():
    journey = in_country("CN")
    dates = [date(2026, 9, 18) + timedelta(days=number) for number in range(24)]
    assert [f"{day:%m%d}" for day in dates if journey.hours_on(day) is not None] == [
        "0918", "0920", "0921", "0922", "0923", "0924", "0928", "0929", "0930", "1008", "1009", "1010",
    ]  # fmt: skip
    assert [f"{day:%m%d}" for day in dates if journey.calendar.holds("before holiday", day)] == [
        "0924",
        "0930",
    ]
    assert [f"{day:%m%d}" for day in dates if journey.calendar.holds("节假日", day)] == [
        "0925", "1001", "1002", "1003", "1004", "1005", "1006", "1007",
    ]  # fmt: skip


def test_a_map_of_its_own_days_keeps_their_meaning():
    text = to_text(branch(country="CN", days={"holiday": ["2027-01-04"]}))
    journey = parse_journey(text, "map.yaml")
    assert journey.calendar.holds("holiday", date(2027, 1, 4))
    assert not journey.calendar.holds("holiday", date(2027, 10, 1))


@pytest.mark.parametrize("country", ["XX", "china", "CN-ZZ"])
def test_an_unknown_country_is_refused(country):
    with pytest.raises(InputError, match="a country whose public holidays are known is required, found"):
        in_country(country)


def test_without_a_country_the_hint_says_what_to_add():
    with pytest.raises(InputError, match="add country: CN, or write the dates under days"):
        in_country("")


def test_holidays_are_named_in_the_language_that_is_spoken():
    assert get_holiday_name("CN", date(2026, 10, 1)) == "National Day"
    with use_language("zh"):
        assert get_holiday_name("CN", date(2026, 10, 1)) == "国庆节"
    assert get_holiday_name("CN", date(2026, 10, 9)) == ""


def test_a_time_zone_tells_the_country():
    assert find_time_zone_country("Europe/Warsaw") in ("PL", "")
    assert find_time_zone_country("Mars/Base") == ""


def test_banks_are_shut_on_their_own_holidays_but_not_on_half_days():
    """As the package knows: Luxembourg's banks shut on Good Friday, and in the afternoon of 24 December."""
    journey = in_country("LU")
    assert journey.hours_on(date(2027, 3, 26)) is None
    assert journey.hours_on(date(2027, 12, 24)) is not None
    assert in_country("AT").hours_on(date(2027, 12, 24)) is None
    assert get_holiday_name("LU", date(2027, 3, 26)) == "Good Friday"


@pytest.mark.parametrize(
    ("country", "first", "note"),
    [
        ("GB", date(2027, 3, 22), "2027-03-29 is a holiday in GB-ENG, GB-NIR, GB-WLS alone"),
        ("IE", date(2027, 12, 13), "IE: public holidays; days on which only banks are shut are not known"),
        ("CN", date(2028, 1, 3), "CN has not said yet which weekends it works in 2028"),
    ],
)
def test_the_calendar_says_what_is_not_known_of_holidays(country, first, note):
    assert note in format_calendar(in_country(country), first)
    assert "not" not in format_calendar(in_country("LU"), first)


def test_an_open_holiday_is_asked_about():
    journey = parse_journey(
        to_text(branch(days={}, hours={"mon-fri": "09:00-17:00"}, country="CN")), "map.yaml"
    )
    with use_language("zh"):
        (question,) = list_holiday_notes(journey, [date(2027, 1, 1), date(2027, 1, 4)])
    assert question.startswith("2027-01-01 是元旦")


def test_windows_has_zones_in_a_package(monkeypatch):
    monkeypatch.setattr("journeysim.journey.calendar.public_holidays.TZPATH", ())
    assert find_time_zone_country("Europe/Warsaw") == "PL"


@pytest.mark.parametrize("holiday", ["", "off"])
def test_a_roster_of_a_week_with_a_holiday_holds_in_other_weeks(tmp_path, holiday):
    """On later Fridays as many are there as on the Thursday before Good Friday, left out or off."""
    days = [f"2027-03-{day}" for day in range(22, 27 if holiday else 26)]
    duties = ",9-17" * 4 + (f",{holiday}" if holiday else "")
    (tmp_path / "week.csv").write_text(f"Name,{','.join(days)}\nZoe{duties}\n")
    hours = {"mon-fri": "09:00-17:00", "holiday": "closed"}
    tellers = {"count": {"file": "week.csv"}}
    text = to_text(branch(tellers, days={}, hours=hours, country="DE"))
    journey = parse_journey(text, "map.yaml", tmp_path)
    friday, thursday = (journey.roster_on("tellers", day) for day in (date(2027, 4, 2), date(2027, 3, 25)))
    assert friday == thursday
    assert max(count for _, count in friday) == 1
