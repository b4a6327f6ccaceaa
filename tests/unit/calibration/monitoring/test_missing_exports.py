"""Which times without records a bank is asked about."""

from datetime import date, timedelta

from journeysim.calibration import Missing, missing_exports


def open_days(first: date, last: date) -> dict[date, int]:
    days = (first + timedelta(number) for number in range((last - first).days + 1))
    return {day: 100 for day in days if day.weekday() < 5}


QUARTER = open_days(date(2026, 11, 2), date(2027, 1, 29))
NOVEMBER = open_days(date(2026, 11, 2), date(2026, 11, 30))
JANUARY = open_days(date(2027, 1, 4), date(2027, 1, 29))


DECEMBER = date(2026, 12, 1), date(2027, 1, 1)


def test_whole_records_raise_no_question():
    holidays = {day: n for day, n in QUARTER.items() if not date(2026, 12, 24) <= day <= date(2027, 1, 3)}
    assert not missing_exports({"Ashton": QUARTER, "Kelby": holidays})
    assert not missing_exports({})


def test_a_month_that_all_branches_lack_is_asked_about_once():
    asked = missing_exports({"Ashton": NOVEMBER | JANUARY, "Kelby": NOVEMBER | JANUARY})
    assert asked == [Missing("", *DECEMBER)]


def test_a_month_that_one_branch_lacks():
    asked = missing_exports({"Ashton": QUARTER, "Kelby": NOVEMBER | JANUARY, "Lowick": NOVEMBER})
    assert asked == [Missing("Kelby", *DECEMBER), Missing("Lowick", DECEMBER[0], None)]


def test_a_week_is_enough_where_other_branches_have_records():
    half = {day: n for day, n in QUARTER.items() if day < date(2027, 1, 25)}
    asked = missing_exports({"Ashton": QUARTER, "Burwell": QUARTER, "Kelby": half})
    assert asked == [Missing("Kelby", date(2027, 1, 25), None)]
    assert not missing_exports({"Ashton": QUARTER, "Kelby": half})


def test_a_branch_that_went_on_under_another_name():
    later = open_days(date(2026, 12, 3), date(2027, 1, 29))
    asked = missing_exports({"Ashton": QUARTER, "Garton": NOVEMBER, "Garton Station": later})
    assert asked == [Missing("Garton", DECEMBER[0], None, "Garton Station")]


def test_what_has_long_been_missing_is_known():
    summer = open_days(date(2027, 6, 1), date(2027, 6, 30))
    later = QUARTER | open_days(date(2027, 2, 1), date(2027, 6, 30))
    assert not missing_exports({"Ashton": later, "Kelby": NOVEMBER | JANUARY, "Lowick": NOVEMBER})
    (gap,) = missing_exports({"Ashton": later, "Kelby": JANUARY | summer})
    assert (gap.branch, gap.until) == ("Kelby", date(2027, 5, 31))
