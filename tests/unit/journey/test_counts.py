"""Arrival counts and rosters in users' own tables, from any CSV dialect or from Excel."""

# ruff: noqa: E501 (one table and one message a line read best)

from __future__ import annotations

import shutil
from datetime import date, time
from pathlib import Path
from typing import Any

import pytest
from tests.conftest import ROOT
from tests.support.strategies import Data, to_text
from tests.unit.journey.calendar.test_days import branch

from journeysim.errors import InputError
from journeysim.journey.load import parse_journey
from journeysim.journey.measured import estimate_arrivals_yaml
from journeysim.journey.schema.model import Journey
from journeysim.tables.grids.count_tables import find_count_grid

MONDAY, WEDNESDAY = date(2027, 2, 1), date(2027, 2, 3)
ROSTER = {"file": "t.csv", "day": "date", "time": "from", "count": "staff"}
WEEK = {"mon-wed": "08:30-10:00"}


def read(folder: Path, tellers: Data | None = None, **sections: Any) -> Journey:
    data = branch(tellers, **{"day_types": {}, "hours": WEEK, **sections})
    return parse_journey(to_text(data), "map.yaml", folder)


def counted(folder: Path, text: str | bytes, **more: Any) -> Journey:
    raw = text.encode() if isinstance(text, str) else text
    (folder / "t.csv").write_bytes(raw)
    return read(folder, arrivals={"counts": {"file": "t.csv"}, **more})


GRIDS = {
    "commas": "time,mon,tue,wed\n08:30,10,12,8\n09:00,14,16,9\n",
    "semicolons and decimal commas": "\ufeffUhrzeit;Mo;Di;Mi\n8:30;10,0;12;8\n9:00;14;16;9\n",
    "dots in times": "time;mon;tue;wed\n08.30;10;12;8\n09.00;14;16;9\n",
    "tabs": "time\tMonday\tTuesday\tWednesday\n08:30-09:00\t10\t12\t8\n09:00-09:30\t14\t16\t9\n",
    "turned": "day,08:30,09:00\nmon,10,14\ntue,12,16\nwed,8,9\n",
    "dates": "time;01.02.2027;02.02.2027;03.02.2027\n08:30;10;12;8\n09:00;14;16;9\n",
    "below a title": "Tickets\n\nZeit,2027-02-01,2027-02-02,2027-02-03\n08:30,10,12,8\n09:00,14,16,9\n",
    "Chinese": "时间,周一,周二,周三\n08:30,10,12,8\n09:00,14,16,9\n".encode("gb18030"),
    "Excel's short dates": "time,1-Feb-27,2-Feb-27,3-Feb-27\n08:30,10,12,8\n09:00,14,16,9\n",
    "American dates": "time,2/1/2027,2/2/2027,2/3/2027,2/15/27\n08:30,10,12,8,\n09:00,14,16,9,\n",
    "a period above": "Tickets;1.2.2027 - 3.2.2027\n\nZeit;01.02.27;02.02.27;03.02.27\n08:30;10;12;8\n09:00;14;16;9\n",
    "old Mac": "time,mon,tue,wed\r08:30,10,12,8\r09:00,14,16,9\r",
    "either decimal sign": 'time,mon,tue,wed\n08:30,"10,0",12.0,8\n09:00,1.4E+01,16,9\n',
    "old Polish Excel": "Wpłaty;Mo;Di;Mi\n8:30;10;12;8\n9:00;14;16;9\n".encode("cp1250"),
    "old Excel": "Zählung;Mo;Di;Mi\n8:30;10;12;8\n9:00;14;16;9\n".encode("cp1252"),
}


@pytest.mark.parametrize("name", GRIDS)
def test_counts_give_arrival_rates_in_every_file_format(tmp_path: Path, name: str) -> None:
    journey = counted(tmp_path, GRIDS[name], scale=2)
    # A count of 10 in 30 min is 20 an hour, which is then scaled by 2.
    assert journey.per_hour_on(MONDAY) == ((510, 40), (540, 56), (570, 0))
    assert journey.per_hour_on(date(2027, 2, 10)) == ((510, 32), (540, 36), (570, 0))


def test_listed_dates_use_own_counts_and_others_weekday_mean(tmp_path: Path) -> None:
    table = "t,2027-02-01,2027-02-08,2027-02-02,2027-02-03\n08:30,10,20,1,1\n09:00,4,,1,1\n"
    journey = counted(tmp_path, table)
    assert journey.per_hour_on(MONDAY) == ((510, 20), (540, 8), (570, 0))
    assert journey.per_hour_on(date(2027, 2, 15)) == ((510, 30), (540, 8), (570, 0))
    assert "empty cells are treated as unknown, not as 0, found 2027-02-08 09:00" in str(journey.warnings[0])


def test_empty_cell_warns_only_during_opening_hours(tmp_path: Path) -> None:
    table = "time,mon,tue,wed\n08:00,,1,1\n09:00,1,1,1\n10:00,,1,1\n"
    assert str(counted(tmp_path, table).warnings[0]).endswith("found mon 08:00")


def test_excel_times_and_dates_are_read(tmp_path: Path) -> None:
    shutil.copy(ROOT / "tests" / "data" / "tickets.xlsx", tmp_path)
    journey = read(tmp_path, arrivals={"counts": {"file": "tickets.xlsx"}})
    assert journey.per_hour_on(MONDAY)[:2] == ((510, 20), (540, 22))
    assert "titles, totals and other sheets were ignored, found Summe, Gesamt, sheet Wochentage" in str(
        journey.warnings[0]
    )
    with pytest.raises(InputError, match="no such sheet, found March, hint: known: Februar, Wochentage"):
        read(tmp_path, arrivals={"counts": {"file": "tickets.xlsx", "sheet": "March"}})


@pytest.mark.parametrize(
    ("table", "words"),
    [
        ("t,02/03/2027,03/03/2027\n08:30,1,2\n09:00,1,2\n", ("a date is ambiguous (day first or month first), found 02/03/2027, hint: write 2027-03-02 or "
            "2027-02-03")),
        ("t,mon,tue,wed\n08:30,1,x,2\n09:00,1,2,3\n", "a count is required at tue 08:30, found x"),
        ("a,b\n1,2\n", "no table of counts was found, hint: put times of day in rows and weekdays"),
        ("ticket,called\n1,2027-02-01 09:12\n2,2027-02-01 09:15\n", "no table of counts was found"),
        ("t,Mo,Di,Mo,Di\n08:30,1,2,3,4\n09:00,1,2,3,4\n", "two columns have the same day, found Mo, hint: write dates with their year"),
        ("t,mon,tue\n08:30,1,2\n09:00,1,2\n", "the table has no counts for some weekdays on which the branch is open, found wed"),
    ],
)  # fmt: skip
def test_invalid_count_table_is_rejected(tmp_path: Path, table: str, words: str) -> None:
    with pytest.raises(InputError) as caught:
        counted(tmp_path, table)
    (problem,) = caught.value.problems
    assert problem.path.startswith("arrivals.counts")
    assert words in str(problem)


ROSTERS = {
    "rows": ("\ufeffdate; from;staff\n01.02.2027;8:30;4\n01.02.2027;09:00:00;2\n;;\n02.02.2027;8:30;1\n03.02.2027;8:30;1\n;;\n", ROSTER),
    "table": ("from,mon,tue,wed\n08:30,4,1,1\n09:00,2,1,1\n", {"file": "t.csv"}),
    "days in a row": ("date,from,staff\n01/02/2027,8:30,4\n01/02/2027,9:00,2\n02/02/2027,8:30,1\n03/02/2027,8:30,1\n", ROSTER),
}  # fmt: skip


@pytest.mark.parametrize("name", ROSTERS)
def test_rosters_are_read_in_long_and_wide_format(tmp_path: Path, name: str) -> None:
    text, count = ROSTERS[name]
    (tmp_path / "t.csv").write_text(text, encoding="utf-8")
    journey = read(tmp_path, {"count": count})
    assert journey.roster_on("tellers", MONDAY) == ((510, 4), (540, 2))
    assert journey.roster_on("tellers", WEDNESDAY)[0] == (510, 1)


def test_roster_reports_ignored_cells_and_requires_whole_numbers(tmp_path: Path) -> None:
    text = "from,mon,tue,wed\n08:30,4,1,1\n09:00,2,,1\nall,6,1,2\n"
    (tmp_path / "t.csv").write_text(text, encoding="utf-8")
    warnings = "\n".join(map(str, read(tmp_path, {"count": {"file": "t.csv"}}).warnings))
    assert "staff.tellers.count: titles, totals and other sheets were ignored, found all" in warnings
    assert "staff.tellers.count: empty cells are treated as unknown, not as 0, found tue 09:00" in warnings
    (tmp_path / "t.csv").write_text(text.replace("4", "4.5"), encoding="utf-8")
    with pytest.raises(InputError, match="staff counts must be whole numbers, found 4"):
        read(tmp_path, {"count": {"file": "t.csv"}})


def test_days_with_missing_counts_are_still_used() -> None:
    """Saturdays have no afternoon counts, and one Monday has a missing count."""
    days = [date(2027, 1, day) for day in (4, 9, 11, 16)]
    cells = [["t", *days], [time(9), 20.0, 8.0, 20.0, 12.0], [time(13), 40.0, None, None, None]]
    journey = parse_journey(to_text(branch(day_types={}, hours={"mon-sat": "09:00-17:00"})))
    assert estimate_arrivals_yaml(find_count_grid({"a": cells}), journey).splitlines()[1:4] == [
        "  per_hour:  # from 4 days",
        "    mon: {09:00: 5.0, 13:00: 10.0}",
        "    sat: {09:00: 2.5}",
    ]


def test_named_weekday_gets_no_day_factor() -> None:
    days = [date(2027, 2, number) for number in range(1, 20) if number % 7 not in (6, 0)]
    cells = [
        ["", *days],
        [time(9), *(16 if day.weekday() == 3 else 10 for day in days)],
        [time(10), *[10] * 15],
    ]
    text = to_text(branch(day_types={"market day": ["thu"]}, hours={"mon-fri": "09:00-11:00"}))
    lines = estimate_arrivals_yaml(find_count_grid({"a": cells}), parse_journey(text)).splitlines()
    assert [line.split()[0] for line in lines[2:]] == ["mon:", "tue:", "wed:", "thu:", "fri:", "day_cv:"]


def test_arrival_rates_are_estimated_from_dated_counts() -> None:
    # Two typical Mondays have 40 arrivals and a pay day has 80. The two Tuesdays differ.
    dates = ["2027-01-04", "2027-01-11", "2027-01-25", "2027-01-05", "2027-01-12"]
    cells = [["t", *map(date.fromisoformat, dates)], [time(9), 10.0, 10.0, 20.0, 5.0, 35.0]]
    grid = find_count_grid({"a": [*cells, [time(9, 30), 30.0, 30.0, 60.0, 15.0, 25.0]]})
    days = {"pay day": ["25th or before"]}
    journey = parse_journey(to_text(branch(day_types=days, hours={"mon-fri": "09:00-10:00"})))
    # Tuesday totals of 20 and 60 give ratios of 0.5 and 1.5, so day_cv² = 0.5 / 2 - 1 / 40.
    assert estimate_arrivals_yaml(grid, journey).splitlines() == [
        "arrivals:",
        "  per_hour:  # from 5 days",
        "    mon: {09:00: 20.0, 09:30: 60.0}",
        "    tue: {09:00: 40.0, 09:30: 40.0}",
        "  day_factor:",
        "    pay day: 2.00  # 1 day",
        "  day_cv: 0.47",
    ]


def list_rows(*gaps: str) -> str:
    """Return counts from 09:00 to 12:00 on two Mondays and a Tuesday, without the rows that start so."""
    rows = (f"2027-02-{day:02} {hour:02}:00,24\n" for day in (1, 2, 8) for hour in (9, 10, 11))
    return "time,visits\n" + "".join(row for row in rows if not row.startswith(gaps))


def read_rows(folder: Path, text: str, hours: Any) -> Journey:
    (folder / "t.csv").write_text(text, encoding="utf-8")
    return read(folder, arrivals={"counts": {"file": "t.csv"}}, hours=hours)


def test_a_missing_row_counts_as_zero_with_advice_that_works(tmp_path: Path) -> None:
    text, hours, later = list_rows("2027-02-01 10"), {"mon-tue": "09:00-12:00"}, date(2027, 2, 15)
    journey = read_rows(tmp_path, text, hours)
    assert dict(journey.per_hour_on(later))[600] == 12
    (warning,) = journey.warnings
    assert "counted as 0 (2027-02-01 10:00); to mark a time as unknown, add its row" in str(warning)
    journey = read_rows(tmp_path, f"{text}2027-02-01 10:00,\n", hours)
    assert {rate for minute, rate in journey.per_hour_on(later) if minute < 720} == {24}
    assert "counted as 0" not in str(journey.warnings)


def test_closed_hours_need_no_rows(tmp_path: Path) -> None:
    hours = {"mon": "09:00-12:00", "tue": "09:00-11:00"}
    assert not read_rows(tmp_path, list_rows("2027-02-02 11"), hours).warnings


def test_opening_hours_beyond_the_table_are_reported(tmp_path: Path) -> None:
    (warning,) = read_rows(tmp_path, list_rows(), {"mon": "08:00-12:15", "tue": "09:00-15:00"}).warnings
    assert "nobody arrives then, found mon 08:00-09:00, tue 12:00-15:00, hint" in str(warning)
