"""Step logs, XES event logs and snapshots of queue displays."""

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


def test_step_log_is_read_and_cleaned(tmp_path: Path) -> None:
    (tmp_path / "steps.csv").write_text(STEPS, encoding="utf-8")
    assert kind_of_log([tmp_path / "steps.csv"]) is LogKind.STEPS
    log = read_step_log([tmp_path / "steps.csv"])
    assert log.rows["case"].to_list() == ["loan 1"] * 2 + ["loan 2"] * 3
    assert log.rows["service_s"].to_list() == [1200, 330, None, None, 60]
    assert {found.rule: found.rows for found in log.findings} == {
        "no timestamp, as in totals, titles and empty rows": 1,
        "a duplicate step": 1,
        "ended before it started": 1,
        "open for more than 4 hours, probably never closed": 1,
    }
    assert read_step_log([tmp_path / "steps.csv"], until=date(2027, 3, 1)).rows.height == 3


def office(path: Path, begins: str, second: timedelta, length: timedelta) -> Path:
    """Write 48 cases that start from Monday to Friday, each with a delayed second step."""
    first = datetime.fromisoformat(begins)
    rows = []
    for case in range(48):
        start = first + timedelta(days=case // 2 // 5 * 7 + case // 2 % 5, minutes=35 * (case % 2))
        decided = start + second
        rows += [f"{case},check,Ann,{start},{start + timedelta(minutes=20)}"]
        rows += [f"{case},decide,Bob,{decided},{decided + length * (1 + case % 3)}"]
    path.write_text("\n".join([STEPS.splitlines()[0], *rows]), encoding="utf-8")
    return path


def test_long_back_office_steps_are_accepted(tmp_path: Path) -> None:
    path = office(tmp_path / "steps.csv", "2027-03-01 09:00:00", timedelta(hours=1), timedelta(hours=3))
    log = read_step_log([path])
    assert log.rows["service_s"].max() == 9 * 3600
    assert log.findings == ()


def test_steps_can_occur_on_days_without_new_cases(tmp_path: Path) -> None:
    path = office(tmp_path / "steps.csv", "2027-03-01 09:00:00", timedelta(days=1), timedelta(minutes=5))
    maps = maps_from_log(path, tmp_path / "map.yaml")
    saturday = date(2027, 3, 6)
    assert saturday in maps.fit.dates
    assert saturday.weekday() not in maps.fit.days.hours


def test_timestamp_is_the_end_time_if_a_start_column_exists(tmp_path: Path) -> None:
    head = "case:concept:name,concept:name,org:resource,start_timestamp,time:timestamp"
    (tmp_path / "steps.csv").write_text(STEPS.replace(STEPS.splitlines()[0], head), encoding="utf-8")
    assert read_step_log([tmp_path / "steps.csv"]).rows["service_s"].to_list() == [1200, 330, None, None, 60]


def test_enabled_time_is_read_as_the_queueing_time(tmp_path: Path) -> None:
    """The column is recognised by name or assigned the `arrived` role of ticket logs."""
    head, *rows = STEPS.splitlines()[:5]
    for name, columns in (("enabled_time", {}), ("seit", {"arrived": "seit"})):
        lines = [f"{head},{name}", *(f"{row},{row.split(',')[3][:-2]}00" for row in rows)]
        (tmp_path / "steps.csv").write_text("\n".join(lines), encoding="utf-8")
        steps = read_step_log([tmp_path / "steps.csv"], columns=columns).rows
        assert (steps["start"] - steps["queued"]).dt.total_seconds().to_list() == [10, 0, 0, 0]


def test_step_log_with_several_branches_requires_a_choice(tmp_path: Path) -> None:
    head, *rows = STEPS.splitlines()[:-1]
    path = tmp_path / "steps.csv"
    of_case = [f"{row},{'North' if row.startswith('loan 1') else 'South'}" for row in rows]
    path.write_text("\n".join([f"{head},Filiale", *of_case]), encoding="utf-8")
    with pytest.raises(
        InputError, match="the records cover several branches, so choose one, hint: one of North, South"
    ):
        read_step_log([path])
    assert read_step_log([path], place="North").rows["case"].unique().to_list() == ["loan 1"]
    # Locations that share cases are offices within one process, not branches.
    of_step = [f"{row},{'North' if 'Ann' in row else 'South'}" for row in rows]
    path.write_text("\n".join([f"{head},Office", *of_step]), encoding="utf-8")
    assert read_step_log([path]).rows.height == 5


def test_xes_events_are_merged_into_steps(tmp_path: Path) -> None:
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
def test_map_language_follows_the_event_log(tmp_path: Path, names: tuple[str, str], spoken: str) -> None:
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
        ("case,activity", "the event log cannot be read, found invalid XML in line 1"),
        ("<log></log>", "the event log has no timestamps"),
    ],
)
def test_invalid_or_malicious_xes_files_are_rejected(tmp_path: Path, text: str, words: str) -> None:
    (tmp_path / "log.xes").write_text(text, encoding="utf-8")
    with pytest.raises(InputError, match=words):
        read_step_log([tmp_path / "log.xes"])


def test_display_snapshots_with_faulty_clocks_are_cleaned(tmp_path: Path) -> None:
    readings = []
    for minutes in range(0, 40 * 24 * 60, 5):
        at = datetime(2019, 12, 27, 8) + timedelta(minutes=minutes)  # noqa: DTZ001
        if not 8 <= at.hour < 18:
            continue
        # The display shows the ISO week year instead of the calendar year.
        shown = at.replace(year=at.isocalendar().year) if at.month == 12 else at
        readings.append(["North", "passports", shown, minutes % 7, 2, minutes // 5])
    stuck = datetime(2012, 2, 9, 8)  # noqa: DTZ001
    readings += [["South", "passports", stuck + timedelta(minutes=5 * at), 0, 1, None] for at in range(30)]
    frame = pl.DataFrame(
        readings,
        schema=["office", "group_name", "t", "waiting", "counters_open", "current_ticket"],
        orient="row",
    )
    # A column with the display's service time estimate does not make this a ticket log.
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


def test_queue_lengths_are_parsed_in_any_number_format(tmp_path: Path) -> None:
    rows = "".join(f"2027-03-01 09:{at:02d}; {at}.0;１\n" for at in range(9))
    (tmp_path / "log.csv").write_text(f"time;waiting;open counters\n{rows}", encoding="utf-8")
    shown = read_snapshots([tmp_path / "log.csv"]).rows
    assert shown["waiting"].to_list() == list(range(9))
    assert shown["counters_open"].to_list() == [1] * 9


def test_ticket_log_is_recognised(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text("Export of March\n\nAnkunft;Aufruf\n", encoding="utf-8")
    assert kind_of_log([tmp_path / "log.csv"]) is LogKind.TICKETS
