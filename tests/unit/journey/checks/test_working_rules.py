"""Reporting of rosters that violate the working rules."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

import pytest
from tests.support.strategies import to_text
from tests.unit.journey.calendar.test_days import branch

from journeysim.journey.checks.duties import describe_violations, find_roster_violations
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.model import Journey

MONDAY = date(2027, 2, 1)
WEEK = [MONDAY + timedelta(days=number) for number in range(5)]


def read(shifts: dict[str, str], people: dict[str, Any], **more: Any) -> Journey:
    """Return a map open 07:00-22:00, where ``shifts`` maps keys such as ``Anna mon`` to working hours."""
    written = {
        key: {"people": [key.split()[0]], "on": key.split()[1], "hours": hours}
        for key, hours in shifts.items()
    }
    group = {"people": people, "shifts": written, **more.pop("staff", {})}
    return parse_journey(to_text(branch(group, hours={"mon-fri": "07:00-22:00"}) | more), "map.yaml")


def list_violations(journey: Journey, dates: list[date] = WEEK, week_from: date | None = None) -> list[str]:
    violations = find_roster_violations(journey, dates, week_from)
    return [*describe_violations(journey, violations, lambda day: f"{day:%a}")]


def all_day(*people: str) -> dict[str, str]:
    return {f"{name} mon-fri": "07:00-22:00" for name in people}


def test_short_rest_between_shifts_is_reported() -> None:
    people = {"Anna": 40, "Ben": 40, "Cleo": 40}
    duties = {"Anna tue": "14:00-22:00", "Anna wed": "07:00-15:00"}
    both = {f"{name} {day}": "07:00-22:00" for name, day in (("Ben", "mon"), ("Cleo", "tue"))}
    journey = read(duties | both, people)
    assert "Anna: only 9 h of rest before Wed." in list_violations(journey)
    assert not [text for text in list_violations(journey.patched({"rules.rest": "9 h"})) if "rest" in text]


def test_rest_check_includes_adjacent_days() -> None:
    duties = {
        "Anna 2027-02-01": "07:00-15:00",
        "Anna 2027-01-31": "14:00-22:00",
        "Ben 2027-02-02": "14:00-22:00",
        "Ben 2027-02-03": "07:00-15:00",
    }
    journey = read(duties, {"Anna": 40, "Ben": 40}, hours={"every day": "07:00-22:00"})
    assert "Anna: only 9 h of rest before Mon." in list_violations(journey, [MONDAY])
    assert "Ben: only 9 h of rest before Wed." in list_violations(journey, [MONDAY + timedelta(days=1)])


@pytest.mark.parametrize(
    ("keys", "rules", "text"),
    [
        ("AB", {}, None),
        ("A", {}, "Thu at 21:30-22:00: no keyholder for the safe is on duty."),
        ("", {}, None),
        ("AB", {"keys": 2}, "Thu at 21:30-22:00: too few keyholders for the safe are on duty."),
    ],
)
def test_closing_requires_keyholder(keys: str, rules: dict[str, int], text: str | None) -> None:
    duties = all_day("Ben", "Cleo") | {
        "Anna mon-wed": "07:00-22:00",
        "Anna thu": "07:00-15:00",
        "Anna fri": "07:00-22:00",
    }
    people = {name: {"hours": 40, "keys": name[0] in keys} for name in ("Anna", "Ben", "Cleo")}
    key_violations = [line for line in list_violations(read(duties, people, rules=rules)) if "safe" in line]
    assert key_violations == ([text] if text else [])


def test_shift_outside_availability_is_reported() -> None:
    ben = {"hours": 40, "on": {"mon-thu": "until 15:00"}}
    journey = read(
        all_day("Anna", "Cleo") | {"Ben mon": "07:00-15:00", "Ben tue": "08:00-16:00"},
        {"Anna": 75, "Cleo": 75, "Ben": ben},
    )
    journey = journey.patched({"rules.rest": "9 h"})
    assert list_violations(journey) == ["Ben: rostered on Tue outside their available hours."]


def test_opening_and_closing_require_two_employees() -> None:
    shifts = all_day("Anna") | {"Ben fri": "07:00-15:00"}
    journey = read(shifts, {"Anna": 75, "Ben": 40}, rules={"rest": "9 h"})
    assert list_violations(journey, WEEK[:1]) == [
        "Mon at 07:00-07:30, 21:30-22:00: opening and closing need 2 employees, and too few are on duty."
    ]


def test_contract_hours_are_balanced_over_month() -> None:
    """Earlier overtime offsets a shortfall, and leave and closed days count as hours worked."""
    people = {"Anna": 40, "Ben": 40}
    before = {f"{name} 2027-01-2{day}": "08:00-16:00" for name in people for day in range(5, 10)}
    before["Ben 2027-01-29"] = "08:00-20:00"
    week = {f"{name} 2027-02-0{day}": "08:00-16:00" for name in people for day in range(1, 5)}
    shortfalls = [
        text
        for text in list_violations(read(before | week, people), week_from=MONDAY)
        if "hours" in text.lower()
    ]
    assert shortfalls == ["Hours short of contract: Ben 4, Anna 8."]
    absent = {"staff": {"absent": {"2027-02-05": ["Anna", "Ben"]}}}
    assert not [
        text
        for text in list_violations(read(before | week, people, **absent), week_from=MONDAY)
        if "hours" in text.lower()
    ]
