"""Data files for overnight opening: a night belongs to the day on which it starts."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from tests.support.strategies import Data, to_text
from tests.unit.journey.calendar.test_days import branch
from xlsxwriter import Workbook

from journeysim.branch.model.day_plan import plan_day
from journeysim.journey.checks.day_texts import format_calendar
from journeysim.journey.load import parse_journey
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import to_ticks

THURSDAY, FRIDAY, SATURDAY = date(2027, 2, 4), date(2027, 2, 5), date(2027, 2, 6)
NIGHTS = {"thu-fri": "22:00-02:00"}


def read(folder: Path, text: str, tellers: Data | None = None, **arrivals: Any) -> Journey:
    (folder / "t.csv").write_text(text, encoding="utf-8")
    sections = {"arrivals": arrivals} if arrivals else {}
    return parse_journey(to_text(branch(tellers, day_types={}, hours=NIGHTS, **sections)), "map.yaml", folder)


COUNTS = {
    "weekdays from 22:00 on": "time,thu,fri\n22:00,1,5\n23:00,2,6\n00:00,3,7\n01:00,4,8\n",
    "weekdays of the calendar": "time,thu,fri,sat\n00:00,0,3,7\n01:00,0,4,8\n22:00,1,5,0\n23:00,2,6,0\n",
    "a column for each night": "time,thu,fri\n00:00,3,7\n01:00,4,8\n22:00,1,5\n23:00,2,6\n",
    "nights down": "night,22:00,23:00,00:00,01:00\n2027-02-04,1,2,3,4\n2027-02-05,5,6,7,8\n",
    "dates of the calendar": "t,2027-2-4,2027-2-5,2027-2-6\n00:00,,3,7\n01:00,,4,8\n22:00,1,5,\n23:00,2,6,\n",
    "German rows": (
        "Datum;Uhrzeit;Anzahl\n04.02.2027;22:00;1\n04.02.2027;23:00;2\n05.02.2027;00:00;3\n05.02.2027;01:00;4\n"
        "05.02.2027;22:00;5\n05.02.2027;23:00;6\n06.02.2027;00:00;7\n06.02.2027;01:00;8\n"
    ),
    "Chinese rows": (
        "时间,人数\n2027年2月4日 22:00,1\n2027年2月4日 23:00,2\n2027年2月5日 00:00,3\n2027年2月5日 01:00,4\n"
        "2027年2月5日 22:00,5\n2027年2月5日 23:00,6\n2027年2月6日 00:00,7\n2027年2月6日 01:00,8\n"
    ),
}  # fmt: skip


@pytest.mark.parametrize("form", COUNTS)
def test_counts_after_midnight_belong_to_previous_day(tmp_path: Path, form: str) -> None:
    journey = read(tmp_path, COUNTS[form], counts={"file": "t.csv"})
    assert journey.per_hour_on(THURSDAY)[-5:] == ((1320, 1), (1380, 2), (1440, 3), (1500, 4), (1560, 0))
    assert journey.per_hour_on(FRIDAY)[-5:] == ((1320, 5), (1380, 6), (1440, 7), (1500, 8), (1560, 0))
    assert journey.warnings == ()


MOMENTS = "at,people\n2027-02-04 22:00,1\n2027-02-05 00:30,3\n2027-02-05 22:00,2\n2027-02-06 00:30,4\n"
ROSTERS = {
    "moments": (MOMENTS, {"time": "at", "count": "people"}),
    "ends of nights": (
        MOMENTS.replace("2027-02-05 22", "2027-02-05 02:15,0\n2027-02-05 22") + "2027-02-06 02:15,0\n",
        {"time": "at", "count": "people"},
    ),
    "25 hours a day": (
        "day,at,people\n2027-02-04,22:00,1\n2027-02-04,24:30,3\n2027-02-05,22:00,2\n2027-02-05,24:30,4\n",
        {"day": "day", "time": "at", "count": "people"},
    ),
    "a table": ("time,thu,fri\n22:00,1,2\n23:00,1,2\n00:00,1,2\n00:30,3,4\n", {}),
}


@pytest.mark.parametrize("form", ROSTERS)
def test_rosters_continue_past_midnight(tmp_path: Path, form: str) -> None:
    text, columns = ROSTERS[form]
    journey = read(tmp_path, text, {"count": {"file": "t.csv", **columns}})
    lines = format_calendar(journey, THURSDAY).splitlines()
    # Later weeks repeat the roster in the file.
    for line in (*lines[:2], *lines[7:9]):
        assert line.endswith(("tellers 1, 3 from 00:30", "tellers 2, 4 from 00:30")[" fri " in line])
    assert journey.warnings == ()


def test_excel_midnight_is_read_as_timestamp(tmp_path: Path) -> None:
    rows = [(datetime(2027, 2, 4, 22) + timedelta(hours=hour), hour + 1) for hour in range(4)]  # noqa: DTZ001
    with Workbook(tmp_path / "t.xlsx") as book:
        sheet, moment = book.add_worksheet(), book.add_format({"num_format": "dd.mm.yyyy hh:mm"})
        sheet.write_row(0, 0, ["at", "people"])
        for number, (at, people) in enumerate(rows, 1):
            sheet.write_datetime(number, 0, at, moment)
            sheet.write(number, 1, people)
    columns = {"file": "t.xlsx", "time": "at", "count": "people"}
    arrivals = {"counts": {"file": "t.xlsx"}}
    data = branch({"count": columns}, day_types={}, hours={"thu": "22:00-02:00"}, arrivals=arrivals)
    journey = parse_journey(to_text(data), "map.yaml", tmp_path)
    assert journey.roster_on("tellers", THURSDAY) == ((1320, 1), (1380, 2), (1440, 3), (1500, 4))
    assert journey.per_hour_on(THURSDAY) == ((1320, 1), (1380, 2), (1440, 3), (1500, 4), (1560, 0))
    assert journey.warnings == ()


def test_roster_end_at_midnight_does_not_start_next_day(tmp_path: Path) -> None:
    rows = "at,n\n2027-02-04 18:00,1\n2027-02-05 00:00,0\n2027-02-05 18:00,2\n2027-02-12 00:00,0\n"
    (tmp_path / "t.csv").write_text(rows)
    tellers = {"count": {"file": "t.csv", "time": "at", "count": "n"}}
    data = branch(tellers, day_types={}, hours={"thu-fri": "18:00-24:00"})
    journey = parse_journey(to_text(data), "map.yaml", tmp_path)
    assert {journey.roster_on("tellers", FRIDAY + timedelta(weeks=week)) for week in range(3)} == {
        ((1080, 2),)
    }


def test_undated_and_daily_rosters_apply_overnight(tmp_path: Path) -> None:
    every_night = read(
        tmp_path, "at,n\n22:00,1\n00:30,3\n", {"count": {"file": "t.csv", "time": "at", "count": "n"}}
    )
    assert every_night.roster_on("tellers", FRIDAY) == ((1320, 1), (1470, 3))
    dates = "at,n\n2027-02-04 00:00,1\n2027-02-05 00:00,2\n2027-02-06 00:00,3\n"
    by_date = read(tmp_path, dates, {"count": {"file": "t.csv", "time": "at", "count": "n"}})
    assert by_date.roster_on("tellers", FRIDAY) == ((1320, 2), (1440, 3))


def test_night_shift_carries_over_to_next_morning() -> None:
    night = {"people": 2, "on": "mon-tue", "hours": "22:00-06:00", "break": "1 h", "between": "00:00-02:00"}
    shifts = {"day": {"people": 3, "on": "mon-tue", "hours": "06:00-22:00"}, "night": night}
    data = branch({"shifts": shifts}, hours={"mon-tue": "00:00-24:00"})
    journey = parse_journey(to_text(data), "map.yaml")
    rosters = {day.weekday(): plan_day(journey, day).rosters[0] for day in journey.open_dates[:2]}
    hours = {day: [tick // to_ticks(60) for tick in roster.ticks] for day, roster in rosters.items()}
    assert (hours[0], rosters[0].counts) == ([0, 6, 22], (0, 3, 2))
    assert (hours[1], rosters[1].counts) == ([0, 2, 6, 22], (1, 2, 3, 2))


def test_arrivals_and_appointments_after_midnight_belong_to_previous_day(tmp_path: Path) -> None:
    # The last customer arrives after closing.
    log = "at\n2027-02-04 23:30\n2027-02-05 00:15\n2027-02-05 22:10\n2027-02-06 01:45\n2027-02-06 02:05\n"
    recorded = read(tmp_path, log, from_log={"file": "t.csv", "time": "at"}).arrivals.recorded
    assert recorded is not None
    assert recorded.dates == (THURSDAY, FRIDAY)
    assert recorded.minute.tolist() == [1410, 1455, 1330, 1545, 1565]
    dated = read(tmp_path, log, appointments={"file": "t.csv", "time": "at"}).booked_on(FRIDAY)
    assert dated is not None
    assert (dated.dates, dated.minute.tolist()) == (recorded.dates, recorded.minute.tolist())
    journey = read(tmp_path, "at\n23:30\n00:15\n", appointments={"file": "t.csv", "time": "at"})
    every_night = journey.booked_on(FRIDAY)
    assert every_night is not None
    assert every_night.minute.tolist() == [1410, 1455]
    assert journey.warnings == ()


@pytest.mark.parametrize(
    ("hours", "spans"),
    [
        ("22:00-01:00, 02:00-06:00", [(22, 25), (26, 30)]),
        ("18:00-22:00, 23:00-03:00", [(18, 22), (23, 27)]),
        ("18:00-23:00, 01:00-05:00", [(18, 23), (25, 29)]),
        ("08:00-12:00, 22:00-03:00, 04:00-07:00", [(8, 12), (22, 27), (28, 31)]),
        ("00:00-03:00, 22:00-24:00", [(0, 3), (22, 24)]),
    ],
)
def test_overnight_hours_allow_closure_around_midnight(hours: str, spans: list[tuple[int, int]]) -> None:
    rates = {f"{hour:02d}:00": hour + 1 for hour in range(24)}
    data = branch({"count": {"00:00": 1, "12:00": 2}}, hours={"fri": hours}, arrivals={"per_hour": rates})
    journey = parse_journey(to_text(data), "map.yaml")
    opening = journey.hours_on(FRIDAY)
    assert opening is not None
    assert [(opens // 60, closes // 60) for opens, closes in opening.spans] == spans
    plan = plan_day(journey, FRIDAY)
    assert plan is not None
    open_hours = [hour for opens, closes in spans for hour in range(opens, closes)]
    assert plan.cumulative_arrivals[1][-1] == pytest.approx(sum(hour % 24 + 1 for hour in open_hours))
    assert plan.sum_paid_ticks(0) == to_ticks(60) * sum(1 + (hour % 24 >= 12) for hour in open_hours)


@pytest.mark.parametrize(
    ("hours", "rates"),
    [
        ({"every day": "00:00-06:00"}, ((0, 40), (180, 20), (1320, 40))),
        ({"open": "01:00", "close": "06:00"}, ((60, 40), (180, 20), (1320, 40))),
        # Opening at 03:00 uses the 03:00 rate. If the map is open around the clock, rates restart at
        # midnight.
        ({"every day": "03:00-06:00"}, ((180, 20), (1320, 40))),
        ({"sat": "00:00-06:00", "mon-fri": "00:00-24:00"}, ((180, 20), (1320, 40))),
        ({"sat": "00:00-06:00", "mon-fri": "22:00-06:00"}, ((0, 40), (180, 20), (1320, 40))),
        ({"every day": "20:00-06:00"}, ((1320, 40), (1620, 20))),
    ],
)
def test_opening_after_midnight_continues_evening_rate(hours: dict[str, str], rates: Any) -> None:
    data = branch(hours=hours, arrivals={"per_hour": {"22:00": 40, "03:00": 20}})
    assert parse_journey(to_text(data), "map.yaml").per_hour_on(SATURDAY) == rates


def test_rate_at_opening_depends_on_order_of_times() -> None:
    """Times listed from the morning are clock times, and times listed from the evening describe a night."""
    rates = {"00:00": 5, "08:00": 30}
    data = branch(hours={"every day": "06:00-02:00"}, arrivals={"per_hour": rates})
    journey = parse_journey(to_text(data), "map.yaml")
    assert journey.per_hour_on(FRIDAY) == ((360, 5), (480, 30), (1440, 5))
    written_as_a_night = journey.patched({"arrivals.per_hour": dict(reversed(rates.items()))})
    assert written_as_a_night.per_hour_on(FRIDAY) == ((480, 30), (1440, 5))


def test_opening_before_previous_night_ends_warns() -> None:
    data = branch(hours={"fri": "22:00-06:00", "sat": "04:00-12:00"})
    (warning,) = parse_journey(to_text(data), "map.yaml").warnings
    assert (
        "hours: the branch opens at 04:00 on sat, but the previous night's hours last until 06:00, hint:"
        in str(warning)
    )
    data = branch(hours={"fri": "22:00-06:00", "sat": "06:00-12:00"})
    assert parse_journey(to_text(data), "map.yaml").warnings == ()


def test_night_shift_covers_opening_after_midnight() -> None:
    night = {"shifts": {"night": {"people": 2, "on": "mon-thu", "hours": "22:00-06:00"}}}
    journey = parse_journey(to_text(branch(night, hours={"tue-fri": "00:00-06:00"})), "map.yaml")
    assert journey.roster_on("tellers", FRIDAY)[:2] == ((0, 2), (360, 0))
    (warning,) = journey.warnings  # the hours before midnight are not paid
    assert warning.problem == "this shift is cut to the opening hours (00:00-06:00)"


def test_appointment_after_overnight_closing_stays_in_same_night(tmp_path: Path) -> None:
    journey = read(tmp_path, "at\n21:50\n01:30\n02:30\n", appointments={"file": "t.csv", "time": "at"})
    booked = journey.booked_on(FRIDAY)
    assert booked is not None
    assert booked.minute.tolist() == [1310, 1530, 1590]
