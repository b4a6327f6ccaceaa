"""Appointment and roster files: their values for each date, and their errors and warnings."""

from __future__ import annotations

import pickle
from datetime import date, datetime, time
from pathlib import Path
from typing import Any

import polars as pl
import pytest
from tests.support.strategies import Data, to_text

from journeysim.errors import InputError, Problem
from journeysim.journey.checks.day_texts import format_calendar
from journeysim.journey.expected.workload import compute_arrival_mix, find_overloads
from journeysim.journey.load import load_journey
from journeysim.journey.schema.demand import BookedArrivals, RecordedArrivals
from journeysim.journey.schema.model import Journey

MONDAY = date(2027, 1, 4)
BOOKED: Data = {"file": "booked.csv", "time": "slot"}
AGENTS: Data = {"file": "agents.csv", "time": "from", "count": "agents"}
BY_DAY: Data = {**AGENTS, "day": "date"}
LOG: Data = {"file": "log.csv", "time": "at"}


def branch(**changes: Any) -> Data:
    """Return a one-desk map, open 09:00-17:00 except on Sundays.

    ``changes`` sets values by path, with ``__`` in place of dots.
    """
    data: Data = {
        "journey": "Desk",
        "hours": {"open": "09:00", "close": "17:00"},
        "segments": {"regular": {"share": 0.9}, "vip": {"share": 0.1}},
        "needs": {"cash": {"share": 0.8, "start": "desk"}, "loan": {"share": 0.2, "start": "desk"}},
        "arrivals": {"per_hour": 0, "day_of_week": {"sun": 0}},
        "staff": {"advisers": {"count": 1, "serves": ["line"]}},
        "queues": {"line": {}},
        "touchpoints": {"desk": {"stage": "Advise", "queue": "line", "service_time": {"constant": "10 min"}}},
    }
    for path, value in changes.items():
        *parents, last = path.split("__")
        inner = data
        for key in parents:
            inner = inner[key]
        inner[last] = value
    return data


class Folder:
    """A temporary folder with a map and its data files."""

    def __init__(self, path: Path) -> None:
        self.path = path

    def write(self, name: str, *lines: str) -> None:
        (self.path / name).write_text("\n".join(lines) + "\n", encoding="utf-8")

    def read(self, data: Data) -> Journey:
        self.write("map.yaml", to_text(data))
        return load_journey(self.path / "map.yaml", "map.yaml")

    def problems(self, data: Data) -> list[str]:
        with pytest.raises(InputError) as caught:
            self.read(data)
        return [str(problem) for problem in caught.value.problems]

    def problem(self, data: Data) -> Problem:
        with pytest.raises(InputError) as caught:
            self.read(data)
        (problem,) = caught.value.problems
        return problem

    def warnings(self, data: Data) -> list[str]:
        return [warning.problem + ", " + warning.found for warning in self.read(data).warnings]

    def booked(self, **appointments: Any) -> BookedArrivals:
        booked = self.read(branch(arrivals__appointments={**BOOKED, **appointments})).arrivals.booked
        assert booked is not None
        return booked

    def roster(self, count: Data) -> Journey:
        return self.read(branch(staff__advisers__count=count))


@pytest.fixture
def folder(tmp_path: Path) -> Folder:
    return Folder(tmp_path)


def week(*lines: str, days: int = 6) -> list[str]:
    """Return roster rows that repeat ``lines`` on each date of a week."""
    dates = [date(2027, 1, 4 + day) for day in range(days)]
    return ["date,from,agents", *(f"{day},{line}" for day in dates for line in lines)]


# Appointments


def test_undated_appointments_apply_every_day(folder: Folder) -> None:
    folder.write("booked.csv", "slot,what,who", "09:15,loan,vip", "10:30:30,cash,regular")
    booked = folder.booked(need="what", segment="who")
    assert (booked.dates, booked.day) == ((), None)
    assert booked.minute.tolist() == [555, 630.5]
    assert booked.need is not None
    assert booked.segment is not None
    assert (booked.need.tolist(), booked.segment.tolist()) == ([1, 0], [1, 0])


def test_changed_appointment_file_is_reloaded(folder: Folder) -> None:
    folder.write("booked.csv", "slot", "09:15")
    first = folder.booked()
    assert folder.booked() is first
    folder.write("booked.csv", "slot", "09:16")
    assert folder.booked().minute.tolist() == [556]


@pytest.mark.parametrize("form", ["column", "moment", "T", "parquet", "parquet times"])
def test_appointment_dates_are_parsed(folder: Folder, form: str) -> None:
    texts = ["2027-01-05 09:15", "2027-01-04 16:00", "2027-01-05 09:00"]
    moments = [datetime.fromisoformat(text) for text in texts]
    also: Data = {}
    if form == "column":
        rows = [f"{m:%Y-%m-%d},{m:%H:%M}" for m in moments]
        folder.write("booked.csv", "date,slot", *rows)
        also = {"day": "date"}
    elif form in ("moment", "T"):
        middle = " " if form == "moment" else "T"
        folder.write("booked.csv", "slot", *(f"{m:%Y-%m-%d}{middle}{m:%H:%M}" for m in moments))
    else:
        days = [m.date() for m in moments]
        slots = [m.time() for m in moments] if form == "parquet times" else moments
        pl.DataFrame({"slot": slots, "date": days}).write_parquet(folder.path / "booked.parquet")
        also = {"file": "booked.parquet"} | ({"day": "date"} if form == "parquet times" else {})
    booked = folder.booked(**also)
    assert booked.dates == (MONDAY, date(2027, 1, 5))
    assert booked.day is not None
    assert booked.day.tolist() == [1, 0, 1]
    assert booked.minute.tolist() == [555, 960, 540]
    assert (booked.segment, booked.need) == (None, None)


def test_invalid_appointment_rows_are_reported(folder: Folder) -> None:
    folder.write("booked.csv", "slot,what", "09:15,loan", "9-30,cash", "2027-01-04 10:00,cash", "11:00,lone")
    problems = folder.problems(branch(arrivals__appointments={**BOOKED, "need": "what"}))
    required = "column slot: a time of day is required, found"
    assert problems == [
        f"booked.csv:3:1: row 2, {required} 9-30, hint: for example 09:12:30",
        f"booked.csv:4:1: row 3, {required} 2027-01-04 10:00, hint: for example 09:12:30",
        "booked.csv:5:1: row 4, column what: unknown need, found lone, hint: known: cash, loan",
    ]


@pytest.mark.parametrize(
    ("appointments", "path", "words"),
    [
        ({"file": "../booked.csv"}, "file", "data files must be in the map's folder or a subfolder"),
        ({"file": "none.csv"}, "file", "this data file does not exist"),
        ({"time": "slots"}, "time", "the data file has no such column"),
        ({"need": "what"}, "need", "the data file has no such column"),
        ({"day": "dates"}, "day", "the data file has no such column"),
    ],
)
def test_unusable_appointment_file_is_rejected(
    folder: Folder, appointments: Data, path: str, words: str
) -> None:
    folder.write("booked.csv", "slot,date", "09:15,2027-01-04")
    folder.write("../booked.csv", "slot", "09:15")
    problem = folder.problem(branch(arrivals__appointments={**BOOKED, **appointments}))
    assert (problem.file, problem.path) == ("map.yaml", f"arrivals.appointments.{path}")
    assert problem.line > 1
    assert words in problem.problem


def test_appointments_outside_opening_hours_warn_or_fail(folder: Folder) -> None:
    data = branch(arrivals__appointments=BOOKED)
    folder.write("booked.csv", "slot", "08:59", "09:00", "16:59", "17:00")
    assert folder.warnings(data) == ["some appointments are outside the opening hours, 2 of 4"]
    folder.write("booked.csv", "slot", "08:59", "17:00")
    assert folder.problem(data).problem == "no appointment is within the opening hours"


def test_appointments_on_closed_days_are_outside_opening_hours(folder: Folder) -> None:
    data = branch(arrivals__appointments={**BOOKED, "day": "date"})
    folder.write("booked.csv", "date,slot", "2027-01-09,10:00", "2027-01-10,10:00")
    assert folder.warnings(data) == ["some appointments are outside the opening hours, 1 of 2"]
    data["arrivals"]["day_of_week"] = {"sun": 1}
    assert folder.warnings(data) == []
    data["hours"] = {"sun": {"open": "09:00", "close": "17:00"}}
    assert folder.warnings(data) == ["some appointments are outside the opening hours, 1 of 2"]


def test_appointments_on_dates_missing_from_log_are_ignored(folder: Folder) -> None:
    folder.write("log.csv", "at", "2027-01-04 09:30", "2027-01-06 09:30")
    folder.write("booked.csv", "slot", "2027-01-04 10:00", "2027-01-05 10:00")
    data = branch(arrivals={"from_log": LOG, "appointments": BOOKED})
    problem = "appointments on dates without recorded arrivals are ignored, 1 of 2"
    assert folder.warnings(data) == [problem]


def test_appointments_can_be_the_only_arrivals(folder: Folder) -> None:
    folder.write("booked.csv", "slot", "09:15")
    data = branch(
        arrivals={"appointments": BOOKED, "volume_factor": 2, "day_cv": 0.5, "day_of_week": {"sun": 0}}
    )
    expected = ["volume_factor has no effect on appointments, ", "day_cv has no effect on appointments, "]
    assert folder.warnings(data) == expected
    data["arrivals"] = {}
    assert folder.problem(data).found == "neither"


@pytest.mark.slow
def test_shares_are_required_unless_files_give_segment_and_need(folder: Folder) -> None:
    folder.write("booked.csv", "slot,who,what", "09:15,vip,loan")
    folder.write("log.csv", "at,who,what", "2027-01-04 09:15,vip,loan")
    named: Data = {"segment": "who", "need": "what"}
    data = branch(arrivals={"appointments": {**BOOKED, **named}})
    data["segments"] = {"regular": {}, "vip": {}}
    data["needs"] = {"cash": {"start": "desk"}, "loan": {"start": "desk"}}
    folder.read(data)
    data["arrivals"]["from_log"] = {**LOG, **named}
    folder.read(data)
    segments = ["segments.regular", "segments.vip"]
    needs = ["needs.cash", "needs.loan"]

    def lacking() -> list[str]:
        with pytest.raises(InputError) as caught:
            folder.read(data)
        assert {problem.problem for problem in caught.value.problems} == {"the key share is missing"}
        return [problem.path.removesuffix(".share") for problem in caught.value.problems]

    data["arrivals"]["from_log"] = {**LOG, "need": "what"}
    assert lacking() == segments
    data["arrivals"]["from_log"] = {**LOG, **named}
    data["arrivals"]["appointments"] = {**BOOKED, "segment": "who"}
    assert lacking() == needs
    del data["arrivals"]["appointments"]
    folder.read(data)
    data["queues"]["line"]["start_with"] = {"touchpoint": "desk", "count": 1}
    assert lacking() == segments + needs
    del data["queues"]["line"]["start_with"]
    data["arrivals"] = {"per_hour": 3, "appointments": {**BOOKED, **named}}
    assert lacking() == segments + needs


def test_touchpoint_is_reachable_through_appointments(folder: Folder) -> None:
    data = branch(arrivals={"per_hour": 1})
    data["needs"] = {"cash": {"share": 1, "start": "desk"}, "loan": {"share": 0, "start": "room"}}
    data["touchpoints"]["room"] = {
        "stage": "Advise",
        "blame": "staff",
        "service_time": {"constant": "10 min"},
    }
    assert folder.warnings(data) == ["no customers reach this touchpoint, because its probability is 0, "]
    folder.write("booked.csv", "slot,what", "09:15,loan")
    data["arrivals"]["appointments"] = {**BOOKED, "need": "what"}
    assert folder.warnings(data) == []


def test_appointments_count_in_load(folder: Folder) -> None:
    folder.write("booked.csv", "slot", *(f"16:{minute:02d}" for minute in range(0, 60, 5)))
    data = branch(arrivals__appointments=BOOKED)
    # One adviser has 12 appointments of 10 min in an hour.
    assert folder.warnings(data) == [
        "the workload exceeds staff capacity at desk, 2.00 times capacity from 16:00 to 17:00"
    ]
    data["arrivals"]["appointments"] = {**BOOKED, "no_show": 0.25}
    assert folder.warnings(data) == [
        "the workload exceeds staff capacity at desk, 1.50 times capacity from 16:00 to 17:00"
    ]
    data["arrivals"]["per_hour"] = 3
    assert folder.warnings(data) == [
        "the workload exceeds staff capacity at desk, 2.00 times capacity from 16:00 to 17:00"
    ]
    folder.write("booked.csv", "slot", *(f"2027-01-{day:02d} 16:{2 * day}" for day in range(11, 17)))
    data["arrivals"]["appointments"] = BOOKED
    # Dated appointments are averaged over their dates, which gives one a day.
    data["arrivals"]["per_hour"] = 6
    overload = (
        "the workload exceeds staff capacity at desk, 1.02 times capacity over the whole day on days with "
        "appointments"
    )
    assert folder.warnings(data) == [overload]


def test_dated_appointments_add_load_only_on_their_dates(folder: Folder) -> None:
    days = ("2027-01-12", "2027-02-12")
    folder.write("booked.csv", "slot", *(f"{day} 16:{minute}" for day in days for minute in range(10, 60, 5)))
    data = branch(arrivals={"per_hour": 2, "appointments": BOOKED}, hours={"mon-fri": "09:00-17:00"})
    # One hour has 10 appointments and 2 walk-in customers, at 10 min each.
    overload = "the workload exceeds staff capacity at desk, 2.00 times capacity from 16:00 to 17:00"
    assert folder.warnings(data) == [f"{overload} on days with appointments"]
    data["day_types"], data["staff"]["advisers"]["absent"] = {"busy day": "12th"}, {"busy day": 0}
    assert folder.warnings(data) == [f"{overload} on busy day"]
    calendar = format_calendar(folder.read(data), MONDAY).splitlines()
    assert [line.split("customers")[0].split()[-1] for line in calendar[:5]] == ["16"] * 5
    assert calendar[8] == "  tue 2027-01-12  09:00-17:00    26 customers  advisers 1  (busy day)"


def test_calendar_counts_recorded_arrivals(folder: Folder) -> None:
    folder.write("log.csv", "at", "2027-01-04 10:00", "2027-01-05 10:00", "2027-01-05 11:00")
    calendar = format_calendar(folder.read(branch(arrivals={"from_log": LOG})), MONDAY).splitlines()
    assert [line.split()[3] for line in calendar[:3]] == ["1", "2", "0"]


def test_arrival_mix_includes_appointments(folder: Folder) -> None:
    folder.write("booked.csv", "slot,what", *["09:15,loan"] * 8)
    data = branch(arrivals={"per_hour": 1, "appointments": {**BOOKED, "need": "what"}})
    # Each day, 8 walk-in customers follow the shares and 8 appointments are all for loans.
    mix = compute_arrival_mix(folder.read(data))
    assert mix.ravel().tolist() == pytest.approx([0.36, 0.54, 0.04, 0.06])


# Rosters


def test_undated_roster_applies_every_day(folder: Folder) -> None:
    folder.write("agents.csv", "from,agents", "12:00,3", "09:00,2", "14:30:00,0")
    journey = folder.roster(AGENTS)
    for day in (MONDAY, date(1999, 7, 1)):
        assert journey.roster_on("advisers", day) == ((540, 2), (720, 3), (870, 0))


def test_more_key_adjusts_roster_file(folder: Folder) -> None:
    folder.write("agents.csv", "from,agents", "09:00,2")
    for more, people in ((-1, 1), ("+1", 3), (1, 3)):
        changed = folder.roster(AGENTS).patched({"staff.advisers.count.more": more})
        assert changed.roster_on("advisers", MONDAY) == ((540, people),)


def test_inline_roster_applies_every_day(folder: Folder) -> None:
    for count, steps in [(2, [(0, 2)]), ({"12:00": 1, "09:00": 3}, [(540, 3), (720, 1)])]:
        journey = folder.read(branch(staff__advisers__count=count))
        assert list(journey.roster_on("advisers", MONDAY)) == steps
        assert journey.staff["advisers"].roster_steps() == steps


@pytest.mark.parametrize("form", ["csv", "moments", "parquet"])
def test_roster_by_date(folder: Folder, form: str) -> None:
    rows = [(date(2027, 1, day), time(hour), day + hour) for day in range(4, 10) for hour in (12, 9)]
    count = BY_DAY
    if form == "csv":
        folder.write("agents.csv", "date,from,agents", *(f"{d},{t:%H:%M},{n}" for d, t, n in rows))
    elif form == "moments":
        folder.write("agents.csv", "from,agents", *(f"{d} {t:%H:%M},{n}" for d, t, n in rows))
        count = AGENTS
    else:
        frame = pl.DataFrame(rows, schema=["date", "from", "agents"], orient="row")
        frame.write_parquet(folder.path / "agents.parquet")
        count = {**BY_DAY, "file": "agents.parquet"}
    journey = folder.roster(count)
    for day in range(4, 10):
        assert journey.roster_on("advisers", date(2027, 1, day)) == ((540, day + 9), (720, day + 12))


def test_roster_weeks_repeat_beyond_file(folder: Folder) -> None:
    rows = week("09:00,1")
    rows += ["2027-01-11,09:00,2", "2027-01-18,10:00,3", "2027-01-25,11:00,4"]
    folder.write("agents.csv", *rows)
    journey = folder.roster(BY_DAY)
    mondays = [date.fromordinal(MONDAY.toordinal() + 7 * number) for number in range(-4, 8)]
    in_turn = [((540, 1),), ((540, 2),), ((600, 3),), ((660, 4),)]
    assert [journey.roster_on("advisers", day) for day in mondays] == [
        in_turn[number % 4] for number in range(-4, 8)
    ]
    assert journey.roster_on("advisers", date(2030, 1, 1)) == ((540, 1),)
    # The branch is closed on Sundays, so the file needs none.
    assert journey.roster_on("advisers", date(2027, 1, 10)) == ()


def test_listed_date_uses_own_roster_despite_gaps(folder: Folder) -> None:
    folder.write("agents.csv", *week("09:00,1"), "2027-02-01,09:00,5", "2027-03-15,09:00,7")
    journey = folder.roster(BY_DAY)
    assert journey.roster_on("advisers", date(2027, 2, 1)) == ((540, 5),)
    assert journey.roster_on("advisers", date(2027, 3, 15)) == ((540, 7),)


@pytest.mark.parametrize(
    ("rows", "line", "words"),
    [
        (
            ["09:00,2", "09:30:30,1"],
            3,
            "a time in whole minutes is required, found 09:30:30, hint: for example 09:30",
        ),
        (["09:00,2", "9-30,1"], 3, "a time of day is required, found 9-30"),
        (["09:00,2", "34:00,1"], 3, "a time of day is required, found 34:00"),
        (["09:00,2.5"], 2, "a whole number from 0 to 1000000 is required, found 2.5"),
        (["09:00,-1"], 2, "a whole number from 0 to 1000000 is required, found -1"),
        (["09:00,1000001"], 2, "a whole number from 0 to 1000000 is required, found 1000001"),
        (["09:00,two"], 2, "a whole number from 0 to 1000000 is required, found two"),
        (["09:00,"], 2, "a whole number from 0 to 1000000 is required, found nothing"),
        ([",2"], 2, "a time of day is required, found nothing"),
        (["09:00,2", "10:00,1", "09:00,2"], 4, "this time already has a count, found 09:00"),
        (["09:00,2", "10:00,1", "09:00:00,3"], 4, "this time already has a count, found 09:00:00"),
    ],
)
def test_invalid_roster_rows_are_reported(folder: Folder, rows: list[str], line: int, words: str) -> None:
    folder.write("agents.csv", "from,agents", *rows)
    problem = folder.problem(branch(staff__advisers__count=AGENTS))
    assert (problem.file, problem.line) == ("agents.csv", line)
    assert words in str(problem)


def test_duplicate_time_is_detected_per_date(folder: Folder) -> None:
    folder.write("agents.csv", *week("09:00,2"), "2027-01-05,09:00,2")
    problem = folder.problem(branch(staff__advisers__count=BY_DAY))
    assert (problem.line, problem.problem) == (8, "this time already has a count")


@pytest.mark.parametrize(
    ("count", "path", "words"),
    [
        (
            {**BY_DAY, "file": "../agents.csv"},
            "file",
            "data files must be in the map's folder or a subfolder",
        ),
        ({**BY_DAY, "day": "day"}, "day", "the data file has no such column, found day, hint: known: "),
        ({**BY_DAY, "time": "since"}, "time", "the data file has no such column"),
        ({**BY_DAY, "count": "agent"}, "count", "did you mean agents?"),
    ],
)
def test_unusable_roster_file_is_rejected(folder: Folder, count: Data, path: str, words: str) -> None:
    folder.write("agents.csv", *week("09:00,2"))
    folder.write("../agents.csv", *week("09:00,2"))
    problem = folder.problem(branch(staff__advisers__count=count))
    assert (problem.file, problem.path) == ("map.yaml", f"staff.advisers.count.{path}")
    assert words in str(problem)


def test_roster_must_cover_every_open_weekday(folder: Folder) -> None:
    data = branch(staff__advisers__count=BY_DAY)
    folder.write("agents.csv", *week("09:00,2", days=4))
    problem = folder.problem(data)
    assert problem.path == "staff.advisers.count"
    assert problem.problem == "the roster has no counts for some weekdays on which the branch is open"
    assert problem.found == "fri, sat"
    data["arrivals"]["day_of_week"] = {"fri": 0, "sat": 0, "sun": 0}
    folder.read(data)
    data["arrivals"]["day_of_week"] = {"sun": 0}
    data["hours"] = {"mon": data["hours"], "wed": data["hours"]}
    folder.read(data)


def test_roster_must_cover_every_logged_date(folder: Folder) -> None:
    data = branch(arrivals={"from_log": LOG}, staff__advisers__count=BY_DAY)
    folder.write("agents.csv", *week("09:00,2"))
    folder.write("log.csv", "at", "2027-01-04 10:00", "2027-01-05 10:00")
    folder.read(data)
    folder.write("log.csv", "at", "2027-01-04 10:00", "2027-01-12 10:00", "2027-01-11 10:00")
    problem = folder.problem(data)
    assert problem.problem == "the roster has no counts for some dates of the recorded arrivals"
    assert problem.found == "2 of 3, starting with 2027-01-11"
    # Closed dates need no roster.
    data["hours"] = {"mon": {"open": "09:00", "close": "17:00"}}
    assert folder.problem(data).found == "1 of 2, starting with 2027-01-11"


def test_roster_counts_outside_opening_hours_warn_or_fail(folder: Folder) -> None:
    # The map has no arrivals, which avoids overload warnings.
    data, nobody = branch(staff__advisers__count=BY_DAY), "no customers ever arrive, "
    folder.write("agents.csv", *week("08:00,2", "12:00,3", "17:00,0", "18:00,0"))
    assert folder.warnings(data) == [nobody]
    folder.write("agents.csv", *week("07:00,1", "08:00,2", "09:00,2", "17:00,1"))
    idle = "some counts in the roster are for times outside the opening hours, "
    assert folder.warnings(data) == [nobody, idle + "18 of 24"]
    folder.write("agents.csv", *week("08:00,2"), "2027-01-10,09:00,2")
    assert folder.warnings(data) == [nobody, idle + "1 of 7"]
    folder.write("agents.csv", *week("07:00,2", "08:00,0", "17:00,2"))
    problem = folder.problem(data)
    assert problem.problem == "the roster has no staff on duty during the opening hours"
    assert problem.path == "staff.advisers.count"
    folder.write("agents.csv", "from,agents", "07:00,2", "08:00,0", "17:00,2")
    data["staff"]["advisers"]["count"] = AGENTS
    assert folder.problem(data).problem == problem.problem
    folder.write("agents.csv", "from,agents", "08:00,0")
    alone = "this queue is unstaffed on mon-sat from 09:00 to 17:00, "
    assert folder.warnings(data) == [nobody, alone]


def test_load_uses_mean_roster(folder: Folder) -> None:
    # Mondays are busiest, with 12 h of work in 8 h. One Monday has two advisers and the other has one.
    data = branch(
        arrivals={"per_hour": 6, "day_of_week": {"mon": 1.5, "sun": 0}}, staff__advisers__count=BY_DAY
    )
    folder.write("agents.csv", *week("09:00,2"), "2027-01-11,09:00,1")
    assert folder.warnings(data) == []
    folder.write("agents.csv", *week("09:00,2"), "2027-01-11,13:00,1")
    overload = "the workload exceeds staff capacity at desk, "
    assert folder.warnings(data) == [overload + "1.20 times capacity over the whole day on mon"]
    # The log has two dates: one is unstaffed until noon and the other has one adviser.
    folder.write("agents.csv", *week("12:00,2"), "2027-01-12,09:00,1", "2027-01-12,12:00,2")
    at = [f"2027-01-{day} 10:{minute}" for day in ("04", "12") for minute in range(10, 60, 5)]
    folder.write("log.csv", "at", *at)
    data["arrivals"] = {"from_log": LOG}
    alone = "this queue is unstaffed on 2027-01-04 from 09:00 to 12:00, "
    assert folder.warnings(data) == [alone]
    assert find_overloads(folder.read(data))[0].description == "3.33 times capacity from 10:00 to 11:00"


def test_invalid_file_causes_no_follow_on_errors(folder: Folder) -> None:
    folder.write("log.csv", "at,what", "2027-01-04 10:00,lone")
    folder.write("booked.csv", "slot", "34:00")
    folder.write("agents.csv", "date,from,agents", "2027-01-04,09:00,x")
    data = branch(
        arrivals={"from_log": {**LOG, "need": "what"}, "appointments": BOOKED}, staff__advisers__count=BY_DAY
    )
    files = [problem.split(":")[0] for problem in folder.problems(data)]
    assert files == ["agents.csv", "booked.csv", "log.csv"]


def test_map_with_files_can_be_patched_and_pickled(folder: Folder) -> None:
    folder.write("agents.csv", *week("09:00,2"))
    folder.write("booked.csv", "slot", "09:15")
    folder.write("log.csv", "at", "2027-01-04 10:00")
    journey = folder.read(branch(staff__advisers__count=BY_DAY, arrivals__appointments=BOOKED))
    after = journey.patched({"staff.advisers.count": 5})
    assert after.roster_on("advisers", MONDAY) == ((0, 5),)
    assert after.patched({"staff.advisers.count": BY_DAY}).roster_on("advisers", MONDAY) == ((540, 2),)
    assert journey.patched({"arrivals.appointments.no_show": 0.5}).arrivals.booked is not None
    assert journey.patched({}, remove=["arrivals.appointments"]).arrivals.booked is None
    logged = journey.patched({"arrivals": {"from_log": LOG}}).arrivals.recorded
    assert isinstance(logged, RecordedArrivals)
    again: Journey = pickle.loads(pickle.dumps(journey))
    assert again.roster_on("advisers", MONDAY) == ((540, 2),)
    assert again.arrivals.booked is not None
    assert again.arrivals.booked.minute.tolist() == [555]


def test_unloaded_roster_raises() -> None:
    journey = Journey.model_validate(branch(staff__advisers__count=BY_DAY))
    with pytest.raises(ValueError, match="the roster file has not been read"):
        journey.roster_on("advisers", MONDAY)
    with pytest.raises(TypeError, match="for a specific date"):
        journey.staff["advisers"].roster_steps()
