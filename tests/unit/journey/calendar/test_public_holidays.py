"""A country's public holidays and make-up working weekends in a map."""

from __future__ import annotations

from datetime import date, timedelta

import holidays
import pytest
from tests.support.strategies import to_text
from tests.unit.journey.calendar.test_days import branch

import journeysim
from journeysim.errors import InputError
from journeysim.journey.calendar.public_holidays import (
    find_time_zone_country,
    get_holiday_name,
    has_bank_holiday_data,
    is_working_day,
)
from journeysim.journey.checks.day_texts import format_calendar, list_holiday_notes
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.model import Journey
from journeysim.language import use_language

HOURS = {"mon-fri, working weekend": "09:00-17:00", "holiday": "closed"}


def in_country(country: str, **sections: object) -> Journey:
    return parse_journey(to_text(branch(day_types={}, hours=HOURS, country=country, **sections)), "map.yaml")


def test_china_has_working_weekends_around_national_day():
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
        "0925", "0926", "0927", "1001", "1002", "1003", "1004", "1005", "1006", "1007",
    ]  # fmt: skip


def test_custom_holiday_dates_override_country():
    text = to_text(branch(country="CN", day_types={"holiday": ["2027-01-04"]}))
    journey = parse_journey(text, "map.yaml")
    assert journey.calendar.holds("holiday", date(2027, 1, 4))
    assert not journey.calendar.holds("holiday", date(2027, 10, 1))


@pytest.mark.parametrize("country", ["XX", "china", "CN-ZZ"])
def test_unknown_country_is_rejected(country):
    with pytest.raises(InputError, match="no public holiday data is available for this country, found"):
        in_country(country)


def test_holiday_without_country_gets_hint():
    with pytest.raises(InputError, match="add country: CN, or list the dates under day_types"):
        in_country("")


def test_holiday_names_follow_active_language():
    assert get_holiday_name("CN", date(2026, 10, 1)) == "National Day"
    with use_language("zh"):
        assert get_holiday_name("CN", date(2026, 10, 1)) == "国庆节"
    assert get_holiday_name("CN", date(2026, 10, 9)) == ""


def test_country_is_inferred_from_time_zone():
    assert find_time_zone_country("Europe/Warsaw") in ("PL", "")
    assert find_time_zone_country("Mars/Base") == ""


def test_banks_close_on_bank_holidays_but_not_half_days():
    """In the holidays package, Luxembourg's banks close on Good Friday and for half of 24 December."""
    journey = in_country("LU")
    assert journey.hours_on(date(2027, 3, 26)) is None
    assert journey.hours_on(date(2027, 12, 24)) is not None
    assert in_country("AT").hours_on(date(2027, 12, 24)) is None
    assert get_holiday_name("LU", date(2027, 3, 26)) == "Good Friday"


@pytest.mark.parametrize(
    ("country", "first", "note"),
    [
        ("GB", date(2027, 3, 22), "2027-03-29 is a holiday only in GB-ENG, GB-NIR, GB-WLS."),
        (
            "IE",
            date(2027, 12, 13),
            "IE: only public holidays are included; there is no data on additional bank holidays",
        ),
        ("CN", date(2040, 1, 3), "CN has no holiday schedule for 2040 yet"),
    ],
)
def test_calendar_notes_missing_holiday_data(country, first, note):
    assert note in format_calendar(in_country(country), first)
    without_notes = format_calendar(in_country("LU"), first)
    assert not [word for word in ("not", "only", "no data") if word in without_notes]


@pytest.mark.parametrize("country", ["TR", "CO", "PK"])
def test_a_holiday_on_1_july_is_not_a_working_weekend(country):
    assert "working weekends" not in format_calendar(in_country(country), date(2027, 1, 4))


def test_opening_on_holiday_gets_note():
    journey = parse_journey(
        to_text(branch(day_types={}, hours={"mon-fri": "09:00-17:00"}, country="CN")), "map.yaml"
    )
    with use_language("zh"):
        (question,) = list_holiday_notes(journey, [date(2027, 1, 1), date(2027, 1, 4)])
    assert question.startswith("2027-01-01 是元旦")


def test_time_zones_fall_back_to_tzdata_package(monkeypatch):
    monkeypatch.setattr("journeysim.journey.calendar.public_holidays.TZPATH", ())
    assert find_time_zone_country("Europe/Warsaw") == "PL"


@pytest.mark.parametrize("holiday", ["", "off"])
def test_roster_of_holiday_week_applies_to_other_weeks(tmp_path, holiday):
    """Later Fridays use Thursday's roster, whether Good Friday is omitted or marked as off."""
    days = [f"2027-03-{day}" for day in range(22, 27 if holiday else 26)]
    duties = ",9-17" * 4 + (f",{holiday}" if holiday else "")
    (tmp_path / "week.csv").write_text(f"Name,{','.join(days)}\nZoe{duties}\n")
    hours = {"mon-fri": "09:00-17:00", "holiday": "closed"}
    tellers = {"count": {"file": "week.csv"}}
    text = to_text(branch(tellers, day_types={}, hours=hours, country="DE"))
    journey = parse_journey(text, "map.yaml", tmp_path)
    friday, thursday = (journey.roster_on("tellers", day) for day in (date(2027, 4, 2), date(2027, 3, 25)))
    assert friday == thursday
    assert max(count for _, count in friday) == 1


@pytest.mark.parametrize(
    ("country", "day", "name"),
    [
        ("HK", date(2027, 3, 26), "Good Friday"),
        ("HKG", date(2027, 3, 26), "Good Friday"),
        ("CA", date(2027, 5, 24), "Victoria Day"),
        ("CA-AB", date(2027, 9, 30), "National Day for Truth and Reconciliation"),
        ("CA", date(2027, 12, 28), "Boxing Day (observed)"),
    ],
)
def test_bank_holidays_in_other_categories_are_known(country, day, name):
    assert not is_working_day(country, day)
    assert get_holiday_name(country, day) == name
    assert has_bank_holiday_data(country)


def test_a_year_beyond_the_holiday_data_is_noted():
    last = holidays.country_holidays("LK").end_year
    notes = list_holiday_notes(in_country("LK"), [date(last, 6, 9), date(last + 1, 6, 9)])
    assert [note for note in notes if "no holiday data" in note] == [
        f"LK: there is no holiday data for {last + 1}; list the closed dates under hours"
    ]


def test_china_closes_on_exactly_the_official_days_off_of_2027():
    breaks = {(1, 1): 3, (2, 5): 9, (4, 3): 3, (5, 1): 5, (6, 9): 1, (9, 15): 1, (10, 1): 7}
    official = {date(2027, *first) + timedelta(n) for first, length in breaks.items() for n in range(length)}
    calendar, year = in_country("CN").calendar, (date(2027, 1, 1) + timedelta(n) for n in range(360))
    assert {day for day in year if calendar.holds("holiday", day)} == official


@pytest.mark.parametrize(
    ("country", "year", "closed", "day_types", "warns"),
    [
        ("CN", 2040, "节假日", {}, True),
        ("CN", 2040, "rest", {"rest": "holiday"}, True),
        ("CN", 2027, "holiday", {}, False),
        ("CN", 2040, "sun", {}, False),
        ("CN", 2040, "holiday", {"holiday": "2040-02-02"}, False),
        ("TW", 2027, "holiday", {}, False),
        ("DE", 2040, "holiday", {}, False),
    ],
)
def test_run_warns_if_it_needs_a_schedule_that_is_missing(country, year, closed, day_types, warns):
    data = branch(country=country, day_types=day_types, hours={"mon-fri": "09:00-17:00", closed: "closed"})
    scenario = journeysim.what_if(data, start_date=f"{year}-02-01", days=5)
    assert any(f"no holiday schedule for {year}" in each.problem for each in scenario.warnings) == warns
