"""Detection of gaps in a bank's exported records."""

from datetime import date, timedelta

from journeysim.review.other_branches import ExportGap, find_export_gaps


def open_days(first: date, last: date) -> dict[date, int]:
    days = (first + timedelta(number) for number in range((last - first).days + 1))
    return {day: 100 for day in days if day.weekday() < 5}


QUARTER = open_days(date(2026, 11, 2), date(2027, 1, 29))
NOVEMBER = open_days(date(2026, 11, 2), date(2026, 11, 30))
JANUARY = open_days(date(2027, 1, 4), date(2027, 1, 29))


DECEMBER = date(2026, 12, 1), date(2027, 1, 1)


def test_complete_records_have_no_gaps():
    holidays = {day: n for day, n in QUARTER.items() if not date(2026, 12, 24) <= day <= date(2027, 1, 3)}
    assert not find_export_gaps({"Ashton": QUARTER, "Kelby": holidays})
    assert not find_export_gaps({})


def test_month_missing_for_all_branches_is_reported_once():
    asked = find_export_gaps({"Ashton": NOVEMBER | JANUARY, "Kelby": NOVEMBER | JANUARY})
    assert asked == [ExportGap("", *DECEMBER)]


def test_month_missing_for_one_branch_is_reported():
    asked = find_export_gaps({"Ashton": QUARTER, "Kelby": NOVEMBER | JANUARY, "Lowick": NOVEMBER})
    assert asked == [ExportGap("Kelby", *DECEMBER), ExportGap("Lowick", DECEMBER[0], None)]


def test_missing_week_is_reported_if_other_branches_have_records():
    half = {day: n for day, n in QUARTER.items() if day < date(2027, 1, 25)}
    asked = find_export_gaps({"Ashton": QUARTER, "Burwell": QUARTER, "Kelby": half})
    assert asked == [ExportGap("Kelby", date(2027, 1, 25), None)]
    assert not find_export_gaps({"Ashton": QUARTER, "Kelby": half})


def test_renamed_branch_is_detected():
    later = open_days(date(2026, 12, 3), date(2027, 1, 29))
    asked = find_export_gaps({"Ashton": QUARTER, "Garton": NOVEMBER, "Garton Station": later})
    assert asked == [ExportGap("Garton", DECEMBER[0], None, "Garton Station")]


def test_old_gaps_are_not_reported():
    summer = open_days(date(2027, 6, 1), date(2027, 6, 30))
    later = QUARTER | open_days(date(2027, 2, 1), date(2027, 6, 30))
    assert not find_export_gaps({"Ashton": later, "Kelby": NOVEMBER | JANUARY, "Lowick": NOVEMBER})
    (gap,) = find_export_gaps({"Ashton": later, "Kelby": JANUARY | summer})
    assert (gap.branch, gap.until) == ("Kelby", date(2027, 5, 31))
