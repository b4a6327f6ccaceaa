"""An option's roster on the first page, in the workbook and as a file that a map can read."""

from __future__ import annotations

from datetime import date

import pytest
from python_calamine import load_workbook
from tests.support.small_branch import SMALL_MAP

from journeysim.answer.finished_run import run
from journeysim.journey.checks.duties import find_typical_duties
from journeysim.journey.load import load_journey
from journeysim.report import export, write_workbook
from journeysim.roster.tables import build_roster_table, build_wall_roster
from journeysim.scenario.loading.scenario_loader import what_if

MAP = """\
journey: Branch
hours: {mon-fri: 09:00-17:00, sat: 09:00-13:00}
arrivals: {per_hour: 20}
segments: {all: {share: 1}}
needs: {cash: {share: 1, start: till}}
staff:
  tellers:
    shifts:
      day: {people: 2, on: mon-fri, hours: 09:00-17:00, break: 1 h, between: 12:00-14:00}
      sat: {people: 2, on: sat}
    serves: line
  advisers: {count: {09:00: 1, 12:00: 2, 14:00: 1}, serves: line}
queues: {line: {}}
touchpoints: {till: {stage: Pay, queue: line, service_time: {constant: 4 min}}}
"""
MORE = {"staff.tellers.shifts.pay day": {"people": 1, "on": "25th or before", "hours": "10:00-16:00"}}


@pytest.fixture(scope="module")
def finished(tmp_path_factory):
    path = tmp_path_factory.mktemp("branch") / "map.yaml"
    path.write_text(MAP)
    options = {"Today": {}, "Help on pay day": MORE}
    return run(what_if(path, options, replications=2), jobs=1, progress=None), path


def test_wall_roster_summarises_shifts(finished):
    roster = build_wall_roster(finished[0], None)
    assert roster.days == ("Mon to Fri", "Sat", "25th or before: additional staff")
    assert roster.rows == (
        (
            "tellers",
            (("2 × 09:00–17:00, break 12:00 and 13:00",), ("2 × 09:00–13:00",), ("1 × 10:00–16:00",)),
        ),
        ("advisers", (("1 × 09:00–17:00", "1 × 12:00–14:00"), ("1 × 09:00–13:00", "1 × 12:00–13:00"), ())),
    )


@pytest.mark.parametrize(
    ("own_days", "headings"), [("", ["mon-fri", "sat"]), ("周六: sat", ["mon-fri", "周六"])]
)
def test_shift_on_a_chinese_weekday_is_in_the_typical_week(own_days, headings, tmp_path):
    text = MAP.replace("on: sat}", "on: 周六}") + f"day_types: {{{own_days}}}\n"
    (tmp_path / "map.yaml").write_text(text, encoding="utf-8")
    week = [date(2027, 1, 4 + number) for number in range(6)]
    assert list(find_typical_duties(load_journey(tmp_path / "map.yaml"), week)) == headings


@pytest.mark.slow
def test_workbook_has_a_roster_sheet(finished, tmp_path):
    book = load_workbook(str(write_workbook(finished[0], tmp_path / "run.xlsx")))
    rows = book.get_sheet_by_name("Roster", load_merged_cells=False).to_python()
    assert rows[0][0] == "Roster: Help on pay day"
    assert rows[3][2] == "2 × 09:00–13:00"


def test_night_shift_is_counted_once_in_a_24_hour_roster(tmp_path):
    night = "{people: 1, on: every day, hours: '22:00-06:00'}"
    shifts = f"{{day: {{people: 2, on: every day, hours: '06:00-22:00'}}, night: {night}}}"
    text = SMALL_MAP.replace("{open: 09:00, close: 10:00}", "{open: 00:00, close: 24:00}")
    (tmp_path / "map.yaml").write_text(text.replace("count: 3", f"shifts: {shifts}"))
    table = build_roster_table(what_if(tmp_path / "map.yaml", {}, days=2).baseline_option)
    assert table["from"].to_list() == ["00:00", "06:00", "22:00"] * 2
    assert table["tellers"].to_list() == [1, 2, 1] * 2


def test_exported_roster_round_trips_through_a_map(finished):
    result, path = finished
    export(result, "csv", path.with_name("roster.csv"), table="roster", option="Help on pay day")
    changed = result.scenario.options[1]
    start, end = MAP.index("    shifts:"), MAP.index("    serves: line\n  advisers")
    count = "    count: {file: roster.csv, day: date, time: from, count: tellers}\n"
    path.with_name("again.yaml").write_text(MAP[:start] + count + MAP[end:])
    again = load_journey(path.with_name("again.yaml"))
    for day in changed.days:
        written = dict(again.roster_on("tellers", day.date))
        assert {
            m: n for m, n in changed.journey.roster_on("tellers", day.date) if m < 1020
        }.items() <= written.items()


@pytest.mark.slow
@pytest.mark.parametrize("length", [{"days": 5}, {"closed": ["2027-07-01"]}], ids=["week", "year"])
def test_named_employees_have_their_own_rows(tmp_path, length):
    shift = "{people: 2, on: mon-fri, hours: 09:00-17:00, break: 1 h, between: 12:00-14:00}"
    names = MAP.replace(shift, shift.replace("2", "[Anna, Ben]", 1))
    (tmp_path / "map.yaml").write_text(
        names.replace("    shifts:", "    people: {Anna: 40, Ben: 40}\n    shifts:", 1)
    )
    options = {"Today": {}, "Ben comes late": {"staff.tellers.shifts.day.hours": "10:00-17:00"}}
    finished = run(what_if(tmp_path / "map.yaml", options, replications=2, **length), jobs=1, progress=None)
    roster = build_wall_roster(finished, None)
    assert roster.days[0] == "Mon 4"
    book = load_workbook(write_workbook(finished, tmp_path / "a.xlsx"))
    assert book.get_sheet_by_name("Roster", load_merged_cells=False).to_python()[2][1] == date(2027, 1, 4)
    by_name = dict(roster.rows)
    assert sorted(by_name[name][0] for name in ("Anna", "Ben")) == [
        ("10:00–17:00, break 12:00",),
        ("10:00–17:00, break 13:00",),
    ]
    assert [row[0] for name, row in roster.rows if name == "one of the advisers"] == [
        ("09:00–17:00",),
        ("12:00–14:00",),
    ]
