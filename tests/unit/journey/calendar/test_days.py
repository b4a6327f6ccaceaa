"""Day keys: which entry applies on a date, and the resulting hours, arrival rates and rosters."""

# ruff: noqa: E501 (one mistake and one message a line read best)

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

import pytest
from tests.support.strategies import Data, to_text

from journeysim.errors import InputError
from journeysim.journey.calendar.days import get_step_value
from journeysim.journey.checks.day_texts import format_day_key, format_days_heading
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.model import Journey
from journeysim.language import use_language

NAMES = {"holiday": ["2027-01-01", "2027-02-08..2027-02-12"], "pay day": ["10th or before", "25th or before"]}
HOURS = {"mon-fri": "09:00-17:00", "sat": "09:00-12:00", "holiday": "closed"}
MONDAY, SATURDAY = date(2027, 1, 4), date(2027, 1, 9)


def branch(tellers: Data | None = None, **sections: Any) -> Data:
    """Return a one-counter map, with the given tellers and sections replacing the defaults."""
    return {
        "journey": "Days",
        "day_types": NAMES,
        "hours": HOURS,
        "segments": {"all": {"share": 1}},
        "needs": {"cash": {"share": 1, "start": "counter"}},
        "arrivals": {"per_hour": 6},
        "staff": {"tellers": {"serves": ["line"], **(tellers or {"count": 2})}},
        "queues": {"line": {}},
        "touchpoints": {"counter": {"stage": "Pay", "queue": "line", "service_time": {"constant": "3 min"}}},
        **sections,
    }


def read(tellers: Data | None = None, **sections: Any) -> Journey:
    return parse_journey(to_text(branch(tellers, **sections)), "map.yaml")


@pytest.mark.parametrize(
    ("key", "dates"),
    [
        ("sat", "01-02 01-09 01-16 01-23 01-30 02-06 02-13 02-20 02-27"),
        ("sat-mon, every day", " ".join(f"{date(2027, 1, 1) + timedelta(day):%m-%d}" for day in range(59))),
        ("1st sat", "01-02 02-06"),
        ("5th sat", "01-30"),
        ("last fri", "01-29 02-26"),
        ("10th", "01-10 02-10"),
        ("31st", "01-31"),
        ("last day", "01-31 02-28"),
        ("2027-01-30..2027-02-02", "01-30 01-31 02-01 02-02"),
        ("2027-01-05, 1st sat", "01-02 01-05 02-06"),
        # 10 January is a Sunday, and 10 February falls in a holiday week.
        ("10th or before", "01-08 02-05"),
        ("10th or after", "01-11 02-15"),
        ("last day or before", "01-29 02-26"),
        ("1st or after", "01-04 02-01"),
        ("pay day", "01-08 01-25 02-05 02-25"),
        ("after pay day", "01-11 01-26 02-15 02-26"),
        ("after holiday", "01-04 02-15"),
        ("before holiday", "02-05"),
        ("周六", "01-02 01-09 01-16 01-23 01-30 02-06 02-13 02-20 02-27"),
        ("10号、15号", "01-10 01-15 02-10 02-15"),
        ("每月1、15日", "01-01 01-15 02-01 02-15"),
        ("25-27日", "01-25 01-26 01-27 02-25 02-26 02-27"),
        ("1st-3rd", "01-01 01-02 01-03 02-01 02-02 02-03"),
        ("每月最后一天", "01-31 02-28"),
        ("10日 or before", "01-08 02-05"),
        ("after Sunday", "01-04 01-11 01-18 01-25 02-01 02-15 02-22"),
        ("last Friday", "01-29 02-26"),
        ("2027年1月30日至2月2日", "01-30 01-31 02-01 02-02"),
        ("2027/1/5", "01-05"),
    ],
)
def test_day_key_matches_expected_dates(key: str, dates: str) -> None:
    calendar = read().calendar
    days = [date(2027, 1, 1) + timedelta(number) for number in range(59)]
    assert " ".join(f"{day:%m-%d}" for day in days if calendar.holds(key, day)) == dates


@pytest.mark.parametrize(
    ("written", "key"),
    [
        ("周一至周五", "mon-fri"),
        ("星期一到五", "mon-fri"),
        ("周六、周日", "sat, sun"),
        ("周一、三，星期天", "mon, wed, sun"),
        ("每周六、日", "sat-sun"),
        ("周末", "sat-sun"),
        ("Monday to Friday", "mon-fri"),
        ("Mon-Wed, Saturday", "mon-wed, sat"),
        ("礼拜天~礼拜二, 10th", "sun-tue, 10th"),
    ],
)
def test_weekdays_are_parsed_in_common_notations(written: str, key: str) -> None:
    hours = {written: "09:00-17:00", "周四": "不营业"}
    english = read(hours={key: "09:00-17:00", "thu": "closed"})
    assert read(hours=hours).open_dates == english.open_dates


def test_day_names_can_be_chinese_weekdays_or_contain_chinese_commas() -> None:
    names = {"周末": "周六、周日", "春节、元宵": "2027-02-06..2027-02-12", "周一": "mon"}
    journey = read(
        day_types=names, hours={"周一至周六": "09:00-17:00", "周末": "休息", "春节、元宵": "closed"}
    )
    assert [journey.hours_on(date(2027, 2, day)) is None for day in (5, 6, 8, 13, 15)] == [
        False, True, True, True, False
    ]  # fmt: skip


def test_day_name_defined_in_map_overrides_built_in_meaning() -> None:
    journey = read(day_types={"周三": "15th"}, hours={"周一至周六": "09:00-17:00", "周三": "休息"})
    assert journey.hours_on(date(2027, 2, 15)) is None
    assert journey.hours_on(date(2027, 2, 17)) is not None


def test_last_matching_entry_wins() -> None:
    journey = read(hours={**HOURS, "after holiday": "10:00-17:00", "2027-02-20": "10:00-11:00"})
    opening = {day: journey.hours_on(date(2027, 2, day)) for day in (1, 6, 7, 8, 15, 16, 20)}
    spans = {day: None if hours is None else hours.spans for day, hours in opening.items()}
    usual, short = ((540, 1020),), ((540, 720),)
    assert spans == {
        1: usual, 6: short, 7: None, 8: None, 15: ((600, 1020),), 16: usual, 20: ((600, 660),)
    }  # fmt: skip


def test_matching_day_factors_multiply() -> None:
    factors = {"mon": 1.5, "pay day": 2, "sat": 0}
    per_hour = {"mon-fri": {"09:00": 10, "12:00": 20}, "sat": 4}
    journey = read(arrivals={"per_hour": per_hour, "volume_factor": 2, "day_factor": factors})
    assert journey.per_hour_on(MONDAY) == ((540, 30), (720, 60))
    assert journey.per_hour_on(date(2027, 1, 25)) == ((540, 60), (720, 120))
    assert journey.per_hour_on(date(2027, 1, 8)) == ((540, 40), (720, 80))
    assert journey.hours_on(SATURDAY) is None


def test_no_arrivals_during_midday_closure() -> None:
    journey = read(
        hours={"mon-fri": "09:00-12:30, 14:00-16:30"}, arrivals={"per_hour": {"09:00": 6, "13:00": 12}}
    )
    assert journey.per_hour_on(MONDAY) == ((540, 6), (750, 0), (840, 12))


def test_single_hours_value_applies_daily_and_accepts_exceptions() -> None:
    journey = read(hours="09:00-12:30, 14:00-16:30")
    assert journey.hours_on(SATURDAY) == journey.hours_on(MONDAY)
    assert journey.hours_on(MONDAY).spans == ((540, 750), (840, 990))
    closed = journey.patched({"hours.sat": "closed"})
    assert closed.hours_on(SATURDAY) is None
    assert closed.hours_on(MONDAY) is not None


def test_always_closed_branch_is_rejected_with_hint() -> None:
    with pytest.raises(InputError, match=r"map.yaml:.*: hours: the branch is closed.*hint: in an option"):
        read(hours="closed")


def test_no_staff_during_midday_closure_unless_shift_covers_it() -> None:
    hours = {"mon-fri": "09:00-12:30, 14:00-16:30"}
    shifts = {
        "usual": {"people": 2, "on": "mon-fri"},
        "long": {"people": 1, "on": "mon", "hours": "09:00-16:30"},
    }
    tuesday = MONDAY + timedelta(days=1)
    assert read({"count": 3}, hours=hours).roster_on("tellers", MONDAY) == ((0, 3), (750, 0), (840, 3))
    by_shifts = read({"shifts": shifts}, hours=hours)
    assert by_shifts.roster_on("tellers", MONDAY) == ((540, 3), (750, 1), (840, 3), (990, 0))
    assert by_shifts.roster_on("tellers", tuesday) == ((540, 2), (750, 0), (840, 2), (990, 0))


def test_shift_is_not_worked_on_excepted_days() -> None:
    tuesday = MONDAY + timedelta(days=1)
    shift = {"people": 2, "on": "mon-fri", "except": f"{MONDAY}..{MONDAY}, fri"}
    # Tuesday's count is 0, so the absence is taken from the shift.
    group = {
        "shifts": {"usual": shift},
        "count": {"every day": 1, str(tuesday): 0},
        "absent": {str(tuesday): 1},
    }
    journey = read(group)
    week = [MONDAY + timedelta(days=number) for number in range(5)]
    on_duty = [get_step_value(journey.roster_on("tellers", day), 600) for day in week]
    assert on_duty == [1, 1, 3, 3, 1]
    with pytest.raises(
        InputError,
        match="except: this is not a recognised day or a name defined under day_types, found someday",
    ):
        read({"shifts": {"usual": {**shift, "except": ["someday"]}}})


def test_overnight_hours_belong_to_their_start_day() -> None:
    night = {
        "people": 2,
        "on": "every day",
        "hours": "22:00-06:00",
        "break": "30 min",
        "between": "01:00-02:00",
    }
    help_ = {"people": 1, "on": ["fri", "sat"], "hours": "23:00-02:00"}
    journey = read(
        {"shifts": {"night": night, "help": help_}},
        hours={"every day": "22:00-06:00"},
        arrivals={"per_hour": {"22:00": 30, "00:00": 18, "03:00": 8}},
    )
    assert journey.per_hour_on(MONDAY) == ((1320, 30), (1440, 18), (1620, 8))
    assert journey.roster_on("tellers", MONDAY) == ((1320, 2), (1500, 1), (1560, 2), (1800, 0))
    assert journey.roster_on("tellers", SATURDAY) == (
        (1320, 2), (1380, 3), (1500, 2), (1800, 0)
    )  # fmt: skip


@pytest.mark.parametrize(
    ("people", "length", "between", "steps"),
    [
        (4, "1 h", "12:00-14:00", ((540, 4), (720, 2), (840, 4), (1020, 0))),
        (4, "1 h", "11:30-14:30", ((540, 4), (690, 2), (750, 3), (870, 4), (1020, 0))),
        # Two breaks overlap for 15 minutes.
        (3, "45 min", "12:00-14:00", ((540, 3), (720, 2), (795, 1), (810, 2), (840, 3), (1020, 0))),
    ],
)
def test_breaks_overlap_minimally(people: int, length: str, between: str, steps: Any) -> None:
    shift = {"people": people, "on": "mon-fri", "hours": "09:00-17:00", "break": length, "between": between}
    journey = read({"shifts": {"full day": shift}}, hours={"mon-fri": "09:00-17:00"})
    assert journey.roster_on("tellers", MONDAY) == steps


def test_breaks_are_taken_during_midday_closure() -> None:
    shift = {"people": 3, "on": "mon-fri", "break": "1 h", "between": "12:00-14:00"}
    hours = {"mon-fri": "09:00-12:30, 13:30-17:00"}
    for hours_of_shift in ({}, {"hours": "09:00-17:00"}):
        journey = read({"shifts": {"full day": shift | hours_of_shift}}, hours=hours)
        assert journey.roster_on("tellers", MONDAY) == ((540, 3), (750, 0), (810, 3), (1020, 0))


def test_shifts_add_to_count() -> None:
    group = {"count": {"09:00": 2, "15:00": 1}, "absent": {"2027-01-05": 1}}
    lunch = {"people": 1, "on": "mon-fri", "hours": "12:00-14:00"}
    journey = read(group, hours={"mon-fri": "09:00-17:00"}).patched({"staff.tellers.shifts.lunch": lunch})
    assert journey.roster_on("tellers", MONDAY) == ((540, 2), (720, 3), (840, 2), (900, 1))
    assert journey.roster_on("tellers", date(2027, 1, 5)) == ((540, 1), (720, 2), (840, 1), (900, 0))
    one_more = journey.patched({"staff.tellers.count": "+1"})
    assert one_more.roster_on("tellers", MONDAY) == ((540, 3), (720, 4), (840, 3), (900, 2))


def test_absence_also_removes_the_break() -> None:
    """If one of two tellers with consecutive breaks is absent, the counter is unstaffed for only 1 h."""
    lunch_break = {"break": "1 h", "between": "12:00-14:00"}
    all_day = {"people": 2, "on": "mon-fri", "hours": "09:00-17:00", **lunch_break}
    journey = read({"shifts": {"all day": all_day}, "absent": {"2027-01-05": 1}, "more": {"wed": -1}})
    assert journey.roster_on("tellers", MONDAY) == ((540, 2), (720, 1), (840, 2), (1020, 0))
    alone = ((540, 1), (720, 0), (780, 1), (1020, 0))
    assert journey.roster_on("tellers", date(2027, 1, 5)) == alone
    assert journey.roster_on("tellers", date(2027, 1, 6)) == alone
    hours = journey.hours_on(MONDAY)
    ill = journey.staff["tellers"].roster_on(
        journey.calendar, MONDAY, hours, ill_on=lambda _: [("all day", 1)]
    )
    assert ill == alone


def test_absences_reduce_count() -> None:
    journey = read({"count": {"mon-fri": {"09:00": 3, "12:00": 1}, "sat": 1}, "absent": {"mon": 2}})
    assert journey.roster_on("tellers", MONDAY) == ((540, 1), (720, 0))
    assert journey.roster_on("tellers", date(2027, 1, 5)) == ((540, 3), (720, 1))
    assert journey.roster_on("tellers", SATURDAY) == ((0, 1),)


SHIFT = {"people": 1, "on": "fri", "hours": "09:00-15:00"}

REFUSED: dict[str, tuple[Data, str]] = {
    "reserved name": ({"day_types": {"mon": ["2027-01-04"]}, "hours": {"mon-fri": "09:00-17:00"}}, "day_types.mon: this name is reserved or already in use, found mon, hint: choose another name"),
    "number": ({"day_types": {**NAMES, "rent": [10]}}, ("day_types.rent[1]: this is not a recognised day or a name defined under day_types, found 10, hint: write "
        "10th for the day of the month")),
    "self-reference": ({"day_types": {**NAMES, "rent": ["rent"]}}, "day_types.rent: this is not a recognised day or a name defined under day_types, found rent"),
    "last working day": ({"day_types": {**NAMES, "rent": "last working day"}}, ("day_types.rent: this is not a recognised day or a name defined under day_types, found last working day, "
        "hint: write last day or before, which means the last day of the month, or the previous working day "
        "if the branch is closed then")),
    "month": ({"day_types": {**NAMES, "rent": "august"}}, ("day_types.rent: this is not a recognised day or a name defined under day_types, found august, hint: write "
        "2027-08-01..2027-08-31")),
    "date with dots": ({"hours": {**HOURS, "24.12.2027": "closed"}}, ('hours."24.12.2027": this is not a recognised day or a name defined under day_types, found 24.12.2027, '
        "hint: write 2027-12-24")),
    "a holiday in Chinese": ({"hours": {**HOURS, "春节": "closed"}}, "hint: list its dates under day_types, such as 春节: 2027-10-01..2027-10-07"),
    "no such date": ({"hours": {**HOURS, "2027-02-30": "closed"}}, "hours.2027-02-30: this is not a recognised day or a name defined under day_types"),
    "hours without minutes": ({"hours": {**HOURS, "sun": "9-12"}}, ("hours.sun: a start and end time are required, in the form HH:MM-HH:MM, found 9-12, hint: write "
        "09:00-12:00")),
    "hours of an afternoon": ({"hours": {**HOURS, "sun": "9-5"}}, "found 9-5, hint: write 09:00-17:00"),
    "hours with dots": ({"hours": {**HOURS, "sun": "8.30-12.00"}}, "found 8.30-12.00, hint: write 08:30-12:00"),
    "these time ranges overlap": ({"hours": {"mon-fri": "09:00-14:00, 12:00-17:00"}}, "hours.mon-fri: these time ranges overlap, found 09:00-14:00, 12:00-17:00"),
    "these time ranges overlap at night": ({"hours": {"fri": "22:00-02:00, 01:00-06:00"}}, "hours.fri: these time ranges overlap"),
    "hours that last until the next day": ({"hours": {"fri": "08:00-12:00, 22:00-03:00, 05:00-09:00"}}, "hours.fri: these time ranges overlap"),
    "afternoon first": ({"hours": {"fri": "14:00-16:30, 09:00-12:30"}}, ("hours.fri: these time ranges are out of order, found 14:00-16:30, 09:00-12:30, hint: write "
        "09:00-12:30, 14:00-16:30")),
    "hours from midnight": ({"hours": {"fri": "22:00-23:00, 24:00-03:00"}}, ("hours.fri: a start and end time are required, found 22:00-23:00, 24:00-03:00, hint: write "
        "00:00-03:00")),
    "unknown name": ({"arrivals": {"per_hour": 6, "day_factor": {"payday": 2}}}, ("arrivals.day_factor.payday: this is not a recognised day or a name defined under day_types, found "
        "payday, hint: did you mean pay day?")),
    "unknown name after": ({"arrivals": {"per_hour": 6, "day_factor": {"after holidays": 2}}}, "found after holidays, hint: did you mean after holiday?"),
    "no entry for a day": ({"arrivals": {"per_hour": {"mon-fri": 6}}}, ("arrivals.per_hour: there is no entry for sat 2027-01-02, although the branch is open, hint: add "
        "sat: 0")),
    "time among days": ({"arrivals": {"per_hour": {"mon-sat": 6, "09:00": 7}}}, ("arrivals.per_hour.09:00: this is not a recognised day or a name defined under day_types, found 09:00, "
        "hint: put times under a day, such as every day: {09:00: 3}")),
    "key and its alias": ({"arrivals": {"per_hour": 6, "day_factor": {"mon": 2}, "day_of_week": {"mon": 2}}}, "arrivals.day_of_week: use either day_factor or day_of_week, not both"),
    "break outside": ({"tellers": {"shifts": {"a": {**SHIFT, "break": "1 h", "between": "14:30-15:30"}}}}, ("staff.tellers.shifts.a.between: the break is outside the shift, found 14:30-15:30, hint: choose "
        "times within 09:00-15:00")),
    "break too long": ({"tellers": {"shifts": {"a": {**SHIFT, "break": "1 h", "between": "12:00-12:30"}}}}, ("staff.tellers.shifts.a.between: the break is too long for this time window, or shorter than 1 min, "
        "found 12:00-12:30")),
    "break without unit": ({"tellers": {"shifts": {"a": {**SHIFT, "break": 30, "between": "12:00-13:00"}}}}, "staff.tellers.shifts.a.break: the unit is missing, found 30, hint: write 30 min"),
    "break without hours": ({"tellers": {"shifts": {"a": {**SHIFT, "break": "30 min"}}}}, "staff.tellers.shifts.a.break: this break has no time window, hint: add between: 11:30-14:30"),
}  # fmt: skip


@pytest.mark.parametrize("name", REFUSED)
def test_invalid_day_settings_are_reported(name: str) -> None:
    sections, words = REFUSED[name]
    with pytest.raises(InputError) as caught:
        read(**sections)
    (problem,) = caught.value.problems
    assert words in str(problem)


def warnings(**sections: Any) -> list[str]:
    return [str(warning).partition(": ")[2] for warning in read(**sections).warnings]


def test_shadowed_entry_warns() -> None:
    assert warnings(hours={"fri": "09:00-12:00", "mon-fri": "09:00-17:00"}) == [
        (
            "hours.fri: this entry is never used, because mon-fri below it covers the same days, hint: put "
            "entries for special days below the entries for typical days"
        )
    ]


def test_shift_outside_opening_hours_only_warns() -> None:
    late = {"shifts": {"a": {**SHIFT, "hours": "18:00-20:00"}}}
    assert (
        "staff.tellers.shifts.a.hours: this shift is cut to the opening hours (09:00-17:00), found 18:00-20:00"
    ) in "".join(warnings(tellers=late))


def test_unstaffed_queue_warns_except_during_sole_server_break() -> None:
    shift = {"people": 1, "on": "mon-fri", "hours": "09:00-17:00"}
    alone = {"a": {**shift, "break": "30 min", "between": "12:00-12:30"}}
    halves = {"a": {**shift, "hours": "09:00-12:00"}, "b": {**shift, "hours": "12:30-17:00"}}
    found_warnings = [
        warnings(tellers={"shifts": shifts}, hours={"mon-fri": "09:00-17:00"}, arrivals={"per_hour": 0.1})
        for shifts in (alone, halves)
    ]
    assert found_warnings == [[], ["queues.line: this queue is unstaffed on mon-fri from 12:00 to 12:30"]]


@pytest.mark.parametrize("pension_day", ["10th", "10th or before"])
def test_overload_warning_names_affected_days(pension_day: str) -> None:
    # 10 January 2027 is a Sunday, and on the Friday before it the branch is closed for the noon peak.
    usual = {"09:00": 10, "16:00": 36}
    hours = {"mon-thu": "09:00-17:00", "fri": "09:00-12:00, 13:00-16:00"}
    arrivals = {"per_hour": usual, "day_factor": {"pension day": 1.5}}
    overload = "touchpoints.counter: the workload exceeds staff capacity at counter, found"
    queue_up = "hint: queues will build up"

    def found(**change: Any) -> list[str]:
        days = {"pension day": pension_day}
        return warnings(day_types=days, hours=hours, arrivals={**arrivals, **change})

    assert found() == [f"{overload} 1.35 times capacity from 16:00 to 17:00 on pension day, {queue_up}"]
    assert found(volume_factor=1.2) == [
        f"{overload} up to 1.62 times capacity from 16:00 to 17:00 on mon-thu, {queue_up}"
    ]


COUNTS = {
    "number": ({"count": 2}, ((0, 3),)),
    "by time": ({"count": {"09:00": 2, "12:00": 1}}, ((540, 3), (720, 2))),
    "by day": ({"count": {"mon-fri": {"09:00": 2}, "sat": 1}}, ((540, 3),)),
    "shifts": (
        {"shifts": {"a": {"people": 2, "on": "mon-sat", "hours": "10:00-12:00"}}},
        ((600, 3), (720, 0)),
    ),
}


@pytest.mark.parametrize("form", COUNTS)
def test_count_can_be_incremented_for_every_roster_form(form: str) -> None:
    tellers, steps = COUNTS[form]
    journey = read(tellers)
    assert journey.patched({"staff.tellers.count": "+1"}).roster_on("tellers", MONDAY) == steps
    five = ((600, 5), (720, 0)) if form == "shifts" else ((0, 5),)
    assert journey.patched({"staff.tellers.count": 5}).roster_on("tellers", MONDAY) == five


@pytest.mark.parametrize("form", COUNTS)
def test_count_can_be_decremented_for_every_roster_form(form: str) -> None:
    tellers, one_more = COUNTS[form]
    fewer = tuple((minute, max(count - 2, 0)) for minute, count in one_more)
    assert read(tellers).patched({"staff.tellers.count": -1}).roster_on("tellers", MONDAY) == fewer


def test_decrementing_shifts_removes_one_employee_per_day() -> None:
    shifts = {
        "full day": {"people": 2, "on": ["mon", "tue", "thu-sat"]},
        "wednesday": {"people": 2, "on": "wed"},
        "part time": {"people": 1, "on": "mon-fri"},
    }
    journey = read({"shifts": shifts})
    after = journey.patched({"staff.tellers.count": -1})
    week = [MONDAY + timedelta(days=number) for number in range(6)]
    on_duty = [[either.roster_on("tellers", day)[0][1] for day in week] for either in (journey, after)]
    assert on_duty == [[3, 3, 3, 3, 3, 2], [2, 2, 2, 2, 2, 1]]
    nobody = journey.patched({"staff.tellers.count": -3})
    assert [nobody.roster_on("tellers", day) for day in week] == [()] * 6


def test_daily_value_can_be_overridden_for_specific_days() -> None:
    journey = read(hours={"open": "09:00", "close": "17:00", "at_close": "leave"})
    changes = {"hours.2027-01-05": "closed", "staff.tellers.count.sat": 1, "arrivals.per_hour.mon, wed": 12}
    after = journey.patched({**changes, "arrivals.per_hour.every day": "+1"})
    opening = after.hours_on(MONDAY)
    assert opening is not None
    assert (opening.spans, opening.at_close) == (((540, 1020),), "leave")
    assert after.hours_on(date(2027, 1, 5)) is None
    assert after.roster_on("tellers", SATURDAY) == ((0, 1),)
    assert after.roster_on("tellers", MONDAY) == ((0, 2),)
    assert after.per_hour_on(MONDAY) == ((0, 12),)
    assert after.per_hour_on(SATURDAY) == ((0, 7),)


def test_appointment_slots_follow_servers_on_duty() -> None:
    shift = {"people": 3, "on": "mon-fri", "hours": "09:00-17:00", "break": "1 h", "between": "12:00-14:00"}
    rule = {"every": "1 h", "taken": 0.8, "no_show": 0.05}
    journey = read(
        {"shifts": {"a": shift}}, arrivals={"appointments": rule}, hours={"mon-fri": "09:00-17:00"}
    )
    booked = journey.booked_on(MONDAY)
    assert booked is not None
    hours = [9, 9, 9, 10, 10, 10, 11, 11, 11, 12, 13, 13, 14, 14, 14, 15, 15, 15, 16, 16, 16]
    assert booked.minute.tolist() == [60 * hour for hour in hours]
    assert journey.arrivals.appointments is not None
    assert journey.arrivals.appointments.missing == pytest.approx(0.24)
    split = read({"count": 1}, arrivals={"appointments": rule}, hours={"mon-fri": "08:30-12:00, 14:00-16:30"})
    booked = split.booked_on(MONDAY)
    assert booked is not None
    assert booked.minute.tolist() == [510, 570, 630, 840, 900]


def test_appointment_slots_exclude_greeters() -> None:
    data = branch({"count": 3}, arrivals={"appointments": {"every": "1 h"}}, hours={"mon-fri": "09:00-10:00"})
    greeting = {"stage": "Pay", "kano": "attractive", "queue": "door", "service_time": {"constant": "9 s"}}
    data["touchpoints"]["welcome"] = greeting | {"next": [{"to": "counter"}]}
    data["needs"]["cash"]["start"] = "welcome"
    data["queues"]["door"] = {}
    data["staff"]["greeters"] = {"count": 1, "serves": "door"}
    booked = parse_journey(to_text(data), "map.yaml").booked_on(MONDAY)
    assert booked is not None
    assert booked.minute.tolist() == [540] * 3


def test_shift_roster_can_be_partly_overridden() -> None:
    lunch = {"people": 2, "on": "mon-sat", "break": "30 min", "between": "11:30-12:00"}
    hours = {"mon-fri": "09:00-17:00"}
    journey = read({"shifts": {"a": lunch}}, hours=hours)
    at_noon = journey.patched({"staff.tellers.count.12:00": 5})
    assert at_noon.roster_on("tellers", MONDAY) == ((540, 2), (690, 0), (720, 5))
    on_monday = journey.patched({"staff.tellers.count.mon": 5})
    assert on_monday.roster_on("tellers", MONDAY) == ((0, 5),)
    assert on_monday.roster_on("tellers", date(2027, 1, 5)) == ((540, 2), (690, 0), (720, 2))
    by_day = read({"shifts": {"a": lunch, "sat": {"people": 1, "on": "sat"}}})
    with pytest.raises(
        InputError, match=r"this group has shifts instead of a count, hint: set the whole count"
    ):
        by_day.patched({"staff.tellers.count.12:00": 5})


def test_headings_translate_days_of_month_but_not_custom_names():
    assert format_day_key("15th or before") == format_days_heading("15th or before") == "15th or before"
    assert format_days_heading("周末") == "周末"
    with use_language("zh"):
        assert format_day_key("payday") == "payday"
        assert format_days_heading("周末") == "周末"
        assert format_day_key("15th or before, mon-fri") == "每月 15 日（非工作日则提前）、周一至周五"


def test_overflow_helper_covers_queue_during_absence() -> None:
    def find_unserved(staff: Data) -> list[str]:
        problems = [warning.problem for warning in read(staff=staff).warnings]
        return [problem for problem in problems if "is unstaffed" in problem or "is not served" in problem]

    helper = {"count": 1, "serves": [{"line": {"from_length": 3}}]}
    staff = {"tellers": {"count": 1, "serves": ["line"], "absent": {"mon": 1}}, "helper": helper}
    assert not find_unserved(staff)
    without = {"tellers": staff["tellers"]}
    assert find_unserved(without)
