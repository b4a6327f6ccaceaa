"""Rules of work: what a roster breaks is named, however it came about."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

import pytest
from tests.support.strategies import to_text
from tests.unit.journey.calendar.test_days import branch

from journeysim.journey import Journey, describe_violations, find_roster_violations, parse_journey

MONDAY = date(2027, 2, 1)
WEEK = [MONDAY + timedelta(days=number) for number in range(5)]


def read(shifts: dict[str, str], people: dict[str, Any], **more: Any) -> Journey:
    """A branch open from 7 to 22, of which ``shifts`` says who works when: ``Anna mon`` to hours."""
    written = {
        key: {"people": [key.split()[0]], "on": key.split()[1], "hours": hours}
        for key, hours in shifts.items()
    }
    group = {"people": people, "shifts": written, **more.pop("staff", {})}
    return parse_journey(to_text(branch(group, hours={"mon-fri": "07:00-22:00"}) | more), "map.yaml")


def said(journey: Journey, dates: list[date] = WEEK, week_from: date | None = None) -> list[str]:
    lacks = find_roster_violations(journey, dates, week_from)
    return [*describe_violations(journey, lacks, lambda day: f"{day:%a}")]


def all_day(*people: str) -> dict[str, str]:
    return {f"{name} mon-fri": "07:00-22:00" for name in people}


def test_nine_hours_between_two_duties_are_named() -> None:
    people = {"Anna": 40, "Ben": 40, "Cleo": 40}
    duties = {"Anna tue": "14:00-22:00", "Anna wed": "07:00-15:00"}
    both = {f"{name} {day}": "07:00-22:00" for name, day in (("Ben", "mon"), ("Cleo", "tue"))}
    journey = read(duties | both, people)
    assert "Anna: only 9 h of rest before Wed." in said(journey)
    assert not [text for text in said(journey.patched({"rules.rest": "9 h"})) if "rest" in text]


def test_the_weeks_beside_count() -> None:
    duties = {
        "Anna 2027-02-01": "07:00-15:00",
        "Anna 2027-01-31": "14:00-22:00",
        "Ben 2027-02-02": "14:00-22:00",
        "Ben 2027-02-03": "07:00-15:00",
    }
    journey = read(duties, {"Anna": 40, "Ben": 40}, hours={"every day": "07:00-22:00"})
    assert "Anna: only 9 h of rest before Mon." in said(journey, [MONDAY])
    assert "Ben: only 9 h of rest before Wed." in said(journey, [MONDAY + timedelta(days=1)])


@pytest.mark.parametrize(
    ("keys", "rules", "text"),
    [
        ("AB", {}, None),
        ("A", {}, "Thu at 21:30-22:00: nobody is there who may open the safe."),
        ("", {}, None),
        ("AB", {"keys": 2}, "Thu at 21:30-22:00: too few are there who may open the safe."),
    ],
)
def test_somebody_with_keys_closes(keys: str, rules: dict[str, int], text: str | None) -> None:
    duties = all_day("Ben", "Cleo") | {
        "Anna mon-wed": "07:00-22:00",
        "Anna thu": "07:00-15:00",
        "Anna fri": "07:00-22:00",
    }
    people = {name: {"hours": 40, "keys": name[0] in keys} for name in ("Anna", "Ben", "Cleo")}
    of_keys = [line for line in said(read(duties, people, rules=rules)) if "safe" in line]
    assert of_keys == ([text] if text else [])


def test_who_comes_at_a_time_at_which_they_cannot_is_named() -> None:
    ben = {"hours": 40, "on": {"mon-thu": "until 15:00"}}
    journey = read(
        all_day("Anna", "Cleo") | {"Ben mon": "07:00-15:00", "Ben tue": "08:00-16:00"},
        {"Anna": 75, "Cleo": 75, "Ben": ben},
    )
    journey = journey.patched({"rules.rest": "9 h"})
    assert said(journey) == ["Ben: planned on Tue at a time at which they cannot come."]


def test_one_alone_may_neither_open_nor_close() -> None:
    journey = read(all_day("Anna"), {"Anna": 75, "Ben": 40}, rules={"rest": "9 h"})
    assert said(journey, WEEK[:1]) == [
        "Mon at 07:00-07:30, 21:30-22:00: two people have to open and close, and one of them is missing."
    ]


def test_hours_of_a_contract_are_counted_over_the_month() -> None:
    """Who worked more in the weeks before may work less now; leave and closed days count as worked."""
    people = {"Anna": 40, "Ben": 40}
    before = {f"{name} 2027-01-2{day}": "08:00-16:00" for name in people for day in range(5, 10)}
    before["Ben 2027-01-29"] = "08:00-20:00"
    week = {f"{name} 2027-02-0{day}": "08:00-16:00" for name in people for day in range(1, 5)}
    lacking = [text for text in said(read(before | week, people), week_from=MONDAY) if "hours" in text]
    assert lacking == ["Fewer hours than agreed: Ben 4, Anna 8."]
    absent = {"staff": {"absent": {"2027-02-05": ["Anna", "Ben"]}}}
    assert not [
        text for text in said(read(before | week, people, **absent), week_from=MONDAY) if "hours" in text
    ]
