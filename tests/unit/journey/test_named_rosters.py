"""Roster workbooks with one row of shifts per named employee."""

from __future__ import annotations

from datetime import date, timedelta
from pathlib import Path

import pytest

from journeysim.errors import InputError
from journeysim.journey.checks.duties import list_daily_work
from journeysim.journey.load import load_journey
from journeysim.journey.schema.model import Journey
from journeysim.roster.map_file import merge_roster_leave

MONDAY, TUESDAY = date(2027, 2, 1), date(2027, 2, 2)
MAP = """\
journey: High Street
hours: {mon-fri: 09:00-17:00}
arrivals: {per_hour: 20}
segments: {all: {share: 1}}
needs: {cash: {share: 0.9, start: till}, advice: {share: 0.1, start: desk}}
staff:
  tellers:
    people: {Anna Berger: 38, Ben: 38, 林凯: 38}
    count: {file: week.csv}
    serves: line
  advisers:
    people: {Farah Aziz: 38, Georg: {hours: 38, also: tellers}}
    count: {file: week.csv}
    serves: desk line
queues: {line: {}, desk line: {}}
touchpoints:
  till: {stage: Pay, queue: line, service_time: {constant: 4 min}}
  desk: {stage: Advise, queue: desk line, service_time: {constant: 20 min}}
"""
DAYS = "Team,Name," + ",".join(f"2027-02-0{day}" for day in range(1, 6)) + "\n"
BOTH_TEAMS = """\
Tellers,"Berger, Anna","9-12, 12:30-17",F,F,F,F
,ben (trainee),off,F,F,F,F
,Kai Lin 林凯,F,F,F,F,F
Advisers,Farah  AZIZ,F,U,F,F,F
,Georg,10-14,F,F,F,F
F = 9-17,,,,,,
"""


def read(folder: Path, rows: str, text: str = MAP) -> Journey:
    (folder / "week.csv").write_text(DAYS + rows, encoding="utf-8")
    (folder / "map.yaml").write_text(text, encoding="utf-8")
    return load_journey(folder / "map.yaml")


def at_work(journey: Journey, group: str, day: date) -> dict[int | str, tuple[int, int]]:
    return {
        work.person: (work.spans[0][0], work.spans[-1][1]) for work in list_daily_work(journey, group, day)
    }


def test_rows_are_matched_to_employees_and_staff_groups(tmp_path: Path) -> None:
    journey = read(tmp_path, BOTH_TEAMS)
    assert at_work(journey, "tellers", MONDAY) == {"Anna Berger": (540, 1020), "林凯": (540, 1020)}
    assert at_work(journey, "advisers", MONDAY) == {"Farah Aziz": (540, 1020), "Georg": (600, 840)}
    assert at_work(journey, "advisers", TUESDAY) == {"Georg": (540, 1020)}
    # Only Anna has a lunch break.
    assert (720, 1) in journey.roster_on("tellers", MONDAY)
    assert not any(".count" in warning.path for warning in journey.warnings)


def test_absence_in_map_overrides_workbook(tmp_path: Path) -> None:
    journey = read(tmp_path, BOTH_TEAMS).patched({"staff.tellers.absent": {"2027-02-01": "Anna Berger"}})
    assert [*at_work(journey, "tellers", MONDAY)] == ["林凯"]


def test_workbook_leave_counts_as_absence_but_day_off_does_not(tmp_path: Path) -> None:
    journey = read(tmp_path, BOTH_TEAMS.replace("Farah  AZIZ,F,U", "Farah  AZIZ,–,U"))
    advisers = journey.staff["advisers"]
    days = [day for day in (MONDAY, TUESDAY) if advisers.is_away("Farah Aziz", journey.calendar, day)]
    assert days == [TUESDAY]
    # The leave is preserved when a roster is written into the map.
    assert merge_roster_leave(advisers) == {"2027-02-02": ["Farah Aziz"]}


def test_adjacent_time_ranges_merge_without_break(tmp_path: Path) -> None:
    journey = read(tmp_path, BOTH_TEAMS.replace("10-14", '"9-13, 13-17"'))
    shifts = journey.staff["advisers"].shifts_on(journey.calendar, MONDAY, None)
    (georg,) = (shift.written for shift in shifts.values() if shift.names == ("Georg",))
    assert georg == {"people": ["Georg"], "on": "2027-02-01", "hours": "09:00-17:00"}


def test_other_weeks_repeat_workbook_roster(tmp_path: Path) -> None:
    journey = read(tmp_path, BOTH_TEAMS)
    later = date(2027, 3, 1)
    assert at_work(journey, "tellers", later) == at_work(journey, "tellers", MONDAY)
    # The later week does not count as planned.
    planned = [journey.staff["tellers"].is_planned(journey.calendar, day) for day in (MONDAY, later)]
    assert planned == [True, False]


def test_weekday_missing_for_holiday_is_unplanned_in_other_weeks(tmp_path: Path) -> None:
    """A later Friday uses the roster of the file's last day, but does not count as planned."""
    text = MAP.replace("09:00-17:00}", "09:00-17:00, 2027-02-05: closed}")
    days, duties = ",".join(f"2027-02-0{day}" for day in range(1, 5)), ",9-17" * 4
    rows = f"Name,{days}\nBen{duties}\nFarah Aziz{duties}\n"
    rows += "".join(f"{name}{',off' * 4}\n" for name in ("Anna Berger", "林凯"))
    (tmp_path / "week.csv").write_text(rows, encoding="utf-8")
    (tmp_path / "map.yaml").write_text(text, encoding="utf-8")
    journey = load_journey(tmp_path / "map.yaml")
    friday = date(2027, 2, 12)
    assert [*at_work(journey, "tellers", friday)] == ["Ben"]
    assert not journey.staff["tellers"].is_planned(journey.calendar, friday)


@pytest.mark.parametrize(("more", "people"), [("+1", 3), (-1, 1)])
def test_relative_count_change_applies_to_workbook(tmp_path: Path, more: str | int, people: int) -> None:
    journey = read(tmp_path, BOTH_TEAMS).patched({"staff.tellers.count": more})
    assert len(at_work(journey, "tellers", MONDAY)) == people


def test_unknown_and_ambiguous_names_count_as_unnamed_staff(tmp_path: Path) -> None:
    own = MAP.replace("count: {file: week.csv}\n    serves: desk line", "serves: desk line")
    journey = read(tmp_path, "Tellers,Ben,9-17,9-17,9-17,9-17,9-17\n,Anna Vogt,9-13,off,off,off,off\n", own)
    # The unknown name stands for Anna Berger's contract, which is the longer of those without a row.
    assert at_work(journey, "tellers", MONDAY) == {"Ben": (540, 1020), "林凯": (540, 1020), 1: (540, 780)}
    assert [(w.problem, w.found) for w in journey.warnings if w.path == "staff.tellers.count"] == [
        ("these names are not in the map, so they are counted as unnamed staff", "Anna Vogt")
    ]
    people = own.replace("{Anna Berger: 38", "{Anna: 38")
    rows = (
        ",Anna Vogt,9-17,9-17,9-17,9-17,9-17\n,Anna Berger,9-13,off,off,off,off\n,Ben,off,off,off,off,off\n"
    )
    assert {*at_work(read(tmp_path, rows, people), "tellers", MONDAY)} == {1, 2}


def test_undefined_shift_codes_give_one_error(tmp_path: Path) -> None:
    with pytest.raises(InputError) as error:
        read(tmp_path, BOTH_TEAMS.replace("F = 9-17", "") + ",Ben,M,M,F,M,F\n")
    assert len(error.value.problems) == 1
    assert "the hours of a shift are not defined, found F, M, hint" in str(error.value)


@pytest.mark.parametrize("monday", [date(2026, 1, 5), date(2027, 1, 4), date(2028, 1, 3)])
def test_leave_in_a_dated_roster_holds_for_its_date_in_every_year(tmp_path: Path, monday: date) -> None:
    dates = [str(monday + timedelta(days=number)) for number in range(5)]
    (tmp_path / "week.csv").write_text(f"Team,Name,{','.join(dates)}\n{BOTH_TEAMS}", encoding="utf-8")
    (tmp_path / "map.yaml").write_text(MAP, encoding="utf-8")
    table = load_journey(tmp_path / "map.yaml").staff["advisers"].count.table
    assert table.leave == {"Farah Aziz": [dates[1]]}
    assert not table.has(monday + timedelta(weeks=1))


@pytest.mark.parametrize("closed", ["2027-01-06", "2028-01-05"])
def test_weekly_roster_ignores_a_closure_in_any_year(tmp_path: Path, closed: str) -> None:
    (tmp_path / "week.csv").write_text(f"Team,Name,Mon,Tue,Wed,Thu,Fri\n{BOTH_TEAMS}", encoding="utf-8")
    (tmp_path / "map.yaml").write_text(MAP.replace("17:00}", f"17:00, {closed}: closed}}"), encoding="utf-8")
    journey = load_journey(tmp_path / "map.yaml")
    assert [*at_work(journey, "advisers", date(2027, 2, 3))] == ["Farah Aziz", "Georg"]
    assert not any(".count" in warning.path for warning in journey.warnings)


@pytest.mark.parametrize("day", ["2027-01-05", "2029-06-05"])
def test_weekly_roster_serves_a_log_of_any_year(tmp_path: Path, day: str) -> None:
    (tmp_path / "week.csv").write_text(f"Team,Name,Mon,Tue,Wed,Thu,Fri\n{BOTH_TEAMS}", encoding="utf-8")
    (tmp_path / "log.csv").write_text(f"at\n{day} 09:30\n", encoding="utf-8")
    text = MAP.replace("{per_hour: 20}", "{from_log: {file: log.csv, time: at}}")
    (tmp_path / "map.yaml").write_text(text, encoding="utf-8")
    assert [*at_work(load_journey(tmp_path / "map.yaml"), "advisers", date.fromisoformat(day))] == ["Georg"]
