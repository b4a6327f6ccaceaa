"""Logs of steps, event logs in XES, and what displays of take-a-number machines showed."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from pathlib import Path

import polars as pl
import pytest

from journeysim.calibration import LogKind, kind_of_log, maps_from_log, read_snapshots, read_step_log
from journeysim.errors import InputError

STEPS = """\
case_id,activity,resource,start_time,end_time
loan 1,check papers,Ann,2027-03-01 09:00:10,2027-03-01 09:20:10
loan 1,decide,Bob,2027-03-02 10:00:00,2027-03-02 10:05:30
loan 2,check papers,Ann,2027-03-01 09:30:00,2027-03-01 09:10:00
loan 2,check papers,Ann,2027-03-01 11:00:00,2027-03-02 09:10:00
loan 2,decide,Bob,2027-03-03 11:00:00,2027-03-03 11:01:00
loan 2,decide,Bob,2027-03-03 11:00:00,2027-03-03 11:01:00
Total,,,,
"""


def event(name: str, moment: str, at: str, who: str = "") -> str:
    resource = f'<string key="org:resource" value="{who}"/>' if who else ""
    return (
        f'<event><string key="concept:name" value="{name}"/>'
        f'<string key="lifecycle:transition" value="{moment}"/>'
        f'<date key="time:timestamp" value="2027-03-01T{at}.000+01:00"/>{resource}</event>'
    )


XES = (
    '<?xml version="1.0"?><log xmlns="http://www.xes-standard.org/"><global scope="event">'
    '<string key="concept:name" value="unknown"/></global><trace>'
    + event("check", "schedule", "09:00:00")
    + event("check", "start", "09:05:00", "Ann")
    + event("check", "complete", "09:15:00", "Ann")
    + event("check", "schedule", "10:00:00")
    + event("check", "withdraw", "10:30:00")
    + event("check", "schedule", "11:00:00")
    + event("check", "start", "11:00:30", "Bob")
    + event("check", "complete", "11:01:00", "Bob")
    + event("letter", "complete", "12:00:00")
    + '<string key="concept:name" value="loan 1"/></trace></log>'
)


def test_steps_of_cases_are_read_and_cleaned(tmp_path: Path) -> None:
    (tmp_path / "steps.csv").write_text(STEPS, encoding="utf-8")
    assert kind_of_log([tmp_path / "steps.csv"]) is LogKind.STEPS
    log = read_step_log([tmp_path / "steps.csv"])
    assert log.rows["case"].to_list() == ["loan 1"] * 2 + ["loan 2"] * 3
    assert log.rows["service_s"].to_list() == [1200, 330, None, None, 60]
    assert {found.rule: found.rows for found in log.findings} == {
        "no time at all, as in totals, titles and empty rows": 1,
        "the same step a second time": 1,
        "ended before the start": 1,
        "open for more than 4 hours, as if nobody had closed it": 1,
    }
    assert read_step_log([tmp_path / "steps.csv"], until=date(2027, 3, 1)).rows.height == 3


def office(path: Path, begins: str, second: timedelta, length: timedelta) -> Path:
    """Steps of 48 cases that begin from Monday to Friday, each with a second step some time later."""
    first = datetime.fromisoformat(begins)
    rows = []
    for case in range(48):
        start = first + timedelta(days=case // 2 // 5 * 7 + case // 2 % 5, minutes=35 * (case % 2))
        decided = start + second
        rows += [f"{case},check,Ann,{start},{start + timedelta(minutes=20)}"]
        rows += [f"{case},decide,Bob,{decided},{decided + length * (1 + case % 3)}"]
    path.write_text("\n".join([STEPS.splitlines()[0], *rows]), encoding="utf-8")
    return path


def test_a_back_office_may_take_days_for_a_step(tmp_path: Path) -> None:
    path = office(tmp_path / "steps.csv", "2027-03-01 09:00:00", timedelta(hours=1), timedelta(hours=3))
    log = read_step_log([path])
    assert log.rows["service_s"].max() == 9 * 3600
    assert log.findings == ()


def test_a_back_office_may_work_on_days_on_which_no_case_begins(tmp_path: Path) -> None:
    path = office(tmp_path / "steps.csv", "2027-03-01 09:00:00", timedelta(days=1), timedelta(minutes=5))
    maps = maps_from_log(path, tmp_path / "map.yaml")
    saturday = date(2027, 3, 6)
    assert saturday in maps.fit.dates
    assert saturday.weekday() not in maps.fit.days.hours


def test_a_timestamp_beside_a_start_is_the_end(tmp_path: Path) -> None:
    head = "case:concept:name,concept:name,org:resource,start_timestamp,time:timestamp"
    (tmp_path / "steps.csv").write_text(STEPS.replace(STEPS.splitlines()[0], head), encoding="utf-8")
    assert read_step_log([tmp_path / "steps.csv"]).rows["service_s"].to_list() == [1200, 330, None, None, 60]


def test_steps_may_say_when_they_were_ready(tmp_path: Path) -> None:
    """The column is known, and may be called what it is in logs of tickets."""
    head, *rows = STEPS.splitlines()[:5]
    for name, columns in (("enabled_time", {}), ("seit", {"arrived": "seit"})):
        lines = [f"{head},{name}", *(f"{row},{row.split(',')[3][:-2]}00" for row in rows)]
        (tmp_path / "steps.csv").write_text("\n".join(lines), encoding="utf-8")
        steps = read_step_log([tmp_path / "steps.csv"], columns=columns).rows
        assert (steps["start"] - steps["queued"]).dt.total_seconds().to_list() == [10, 0, 0, 0]


def test_steps_with_one_time_each_make_no_map(tmp_path: Path) -> None:
    rows = [
        f"{case},{step},2027-03-0{1 + case % 5} 1{step}:{case:02}:00" for case in range(40) for step in (0, 1)
    ]
    (tmp_path / "steps.csv").write_text("\n".join(["case_id,activity,timestamp", *rows]), encoding="utf-8")
    with pytest.raises(InputError, match="export both when each step began and when it ended"):
        maps_from_log(tmp_path / "steps.csv", tmp_path / "map.yaml", until="2027-12-31")
    assert not (tmp_path / "map.yaml").exists()


def test_steps_of_several_branches_are_told_apart(tmp_path: Path) -> None:
    head, *rows = STEPS.splitlines()[:-1]
    path = tmp_path / "steps.csv"
    of_case = [f"{row},{'North' if row.startswith('loan 1') else 'South'}" for row in rows]
    path.write_text("\n".join([f"{head},Filiale", *of_case]), encoding="utf-8")
    with pytest.raises(
        InputError, match="the records have several places, so name one, hint: one of North, South"
    ):
        read_step_log([path])
    assert read_step_log([path], place="North").rows["case"].unique().to_list() == ["loan 1"]
    # Where cases go through several, they are not branches, but offices of one process.
    of_step = [f"{row},{'North' if 'Ann' in row else 'South'}" for row in rows]
    path.write_text("\n".join([f"{head},Office", *of_step]), encoding="utf-8")
    assert read_step_log([path]).rows.height == 5


def test_events_become_steps(tmp_path: Path) -> None:
    (tmp_path / "log.xes").write_text(XES, encoding="utf-8")
    assert kind_of_log([tmp_path / "log.xes"]) is LogKind.STEPS
    steps = read_step_log([tmp_path / "log.xes"]).rows.sort("activity", "queued")
    assert steps["case"].unique().to_list() == ["loan 1"]
    assert steps["activity"].to_list() == ["check"] * 3 + ["letter"]
    assert steps["resource"].to_list() == ["Ann", None, "Bob", None]
    assert steps["service_s"].to_list() == [600, None, 30, None]
    assert steps["left"][1] == datetime(2027, 3, 1, 10, 30)  # noqa: DTZ001
    assert steps["queued"][1] == datetime(2027, 3, 1, 10)  # noqa: DTZ001 (local time)
    assert steps["end"][3] == datetime(2027, 3, 1, 12)  # noqa: DTZ001


@pytest.mark.parametrize(("names", "spoken"), [(("审核", "审批"), "zh"), (("Prüfung", "Решение"), "en")])
def test_a_map_of_an_event_log_speaks_its_language(
    tmp_path: Path, names: tuple[str, str], spoken: str
) -> None:
    traces = []
    for case in range(40):
        steps = (
            event(name, moment, f"{9 + case % 7:02}:{minute + case % 9:02}:00", "Ann")
            for at, name in enumerate(names)
            for moment, minute in (("start", 20 * at), ("complete", 20 * at + 9))
        )
        traces.append(f"<trace>{''.join(steps)}<string key='concept:name' value='{case}'/></trace>")
    (tmp_path / "log.xes").write_text(f"<log>{''.join(traces)}</log>", encoding="utf-8")
    maps = maps_from_log(tmp_path / "log.xes", tmp_path / "map.yaml", language=None)
    assert maps.language == spoken
    assert set(maps.fit.places) == set(names)


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ('<!DOCTYPE log [<!ENTITY a "x">]><log>&a;</log>', "declares a document type"),
        ("<log>" + "<list>" * 100, "elements nested more than 64 deep"),
        ("case,activity", "the event log cannot be read, found syntax error"),
        ("<log></log>", "the event log has no times"),
    ],
)
def test_event_logs_that_are_none_or_mean_harm(tmp_path: Path, text: str, words: str) -> None:
    (tmp_path / "log.xes").write_text(text, encoding="utf-8")
    with pytest.raises(InputError, match=words):
        read_step_log([tmp_path / "log.xes"])


def test_what_displays_showed_with_clocks_that_are_wrong(tmp_path: Path) -> None:
    readings = []
    for minutes in range(0, 40 * 24 * 60, 5):
        at = datetime(2019, 12, 27, 8) + timedelta(minutes=minutes)  # noqa: DTZ001
        if not 8 <= at.hour < 18:
            continue
        # The year of the week to which the day belongs.
        shown = at.replace(year=at.isocalendar().year) if at.month == 12 else at
        readings.append(["North", "passports", shown, minutes % 7, 2, minutes // 5])
    stuck = datetime(2012, 2, 9, 8)  # noqa: DTZ001
    readings += [["South", "passports", stuck + timedelta(minutes=5 * at), 0, 1, None] for at in range(30)]
    frame = pl.DataFrame(
        readings,
        schema=["office", "group_name", "t", "waiting", "counters_open", "current_ticket"],
        orient="row",
    )
    # The display's own estimate does not make a ticket of it.
    frame.with_columns(service_min=pl.lit(10)).write_parquet(tmp_path / "displays.parquet")
    assert kind_of_log([tmp_path / "displays.parquet"]) is LogKind.DISPLAYS
    read = read_snapshots([tmp_path / "displays.parquet"])
    assert read.rows.height == len(readings) - 30
    assert read.rows["place"].unique().to_list() == ["North"]
    assert read.rows["at"].is_sorted()
    assert read.rows["ticket"].is_sorted()
    assert read.rows["date"][0] == date(2019, 12, 27)
    # The ticket number also jumps overnight, before each day but the first.
    assert [found.rows for found in read.findings] == [240, 30, 39]


def test_people_waiting_are_counted_however_numbers_are_written(tmp_path: Path) -> None:
    rows = "".join(f"2027-03-01 09:{at:02d}; {at}.0;１\n" for at in range(9))
    (tmp_path / "log.csv").write_text(f"time;waiting;open counters\n{rows}", encoding="utf-8")
    shown = read_snapshots([tmp_path / "log.csv"]).rows
    assert shown["waiting"].to_list() == list(range(9))
    assert shown["counters_open"].to_list() == [1] * 9


def test_a_ticket_log_is_told_from_the_others(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text("Export of March\n\nAnkunft;Aufruf\n", encoding="utf-8")
    assert kind_of_log([tmp_path / "log.csv"]) is LogKind.TICKETS
