"""Logs whose columns and words seem to say something else than they do, and logs that lack a part."""

from __future__ import annotations

import re
from base64 import b64decode, b64encode
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path

import polars as pl
import pytest
from tests.support.records.visits import Visit, measures, read, truth, visits, write

from journeysim.calibration import kind_of_log, read_log, read_step_log
from journeysim.calibration.validation.log_kinds import LOG_LAYOUTS
from journeysim.errors import AmbiguousInputError, InputError
from journeysim.tables import CUSTOM_NAMES_FILE, check_data_file, split_by_branch

HEAD = "Ticket,Service,Issued,Called,Finished,Counter"


def plain(visit: Visit) -> list[object]:
    return [visit.number, visit.need, visit.arrived, visit.started, visit.ended, visit.server]


def came(visit: Visit) -> bool:
    return visit.came


@pytest.mark.parametrize("word", ["BLINDTRANSFER", "ATTENDEDTRANSFER", "TRANSFER", "COMPLETECALLER"])
def test_calls_that_asterisk_transferred_were_answered(tmp_path: Path, word: str) -> None:
    rows = []
    for at, visit in enumerate(filter(came, visits())):
        moments = ((visit.arrived, "ENTERQUEUE"), (visit.called, "CONNECT"))
        for moment, event in (*moments, (visit.ended, word if at % 3 else "COMPLETEAGENT")):
            agent = "NONE" if event == "ENTERQUEUE" else f"PJSIP/20{visit.server}"
            rows.append(
                [int(moment.timestamp()), f"call-{visit.arrived:%d}{visit.number}", "desk", agent, event]
            )
    path = write(tmp_path / "queue_log", None, rows, "|")  # as the system names it
    assert read(path) == (*truth(came)[:4], 1, 2)


def test_a_quotation_mark_that_never_closes_is_a_letter(tmp_path: Path) -> None:
    served = filter(came, visits())
    rows = [[*plain(visit), ('"' if at == 2 else "") + 2000 * "x"] for at, visit in enumerate(served)]
    assert read(write(tmp_path / "log.csv", f"{HEAD},Note", rows)) == truth(came)


def test_a_type_of_call_is_a_direction_only_if_it_says_one(tmp_path: Path) -> None:
    def log(kinds: dict[str, str]) -> Path:
        rows = [[*plain(visit)[2:], kinds[visit.need]] for visit in visits() if visit.came]
        return write(tmp_path / "log.csv", "Issued,Called,Finished,Agent,Call Type", rows)

    assert read(log({"Cash": "Sales", "Advice": "Complaint"})) == truth(came)
    outbound = read(log({"Cash": "Inbound", "Advice": "Outbound"}))
    assert outbound[0] == sum(visit.came and visit.need == "Cash" for visit in visits())


def test_a_row_with_a_time_is_no_head(tmp_path: Path) -> None:
    rows = [[visit.number, "Registration", visit.arrived, f"P{visit.number}"] for visit in visits()]
    path = write(tmp_path / "steps.csv", "CaseId,ActivityName,ActivityTime,PatientID", rows)
    with pytest.raises(InputError, match="the start of each step, found columns CaseId, ActivityName"):
        read_step_log([path])


def test_korean_dates_and_halves_of_the_day(tmp_path: Path) -> None:
    def korean(moment: object) -> str:
        part = "오전" if f"{moment:%p}" == "AM" else "오후"
        return f"{moment:%Y. %-m. %-d.} {part} {moment:%-I:%M:%S}"

    later = timedelta(hours=2)  # so that some come in the afternoon
    rows = [
        [v.number, v.need, *(korean(at + later) for at in (v.arrived, v.called, v.ended)), v.server]
        for v in visits()
        if v.came
    ]
    assert read(write(tmp_path / "log.csv", HEAD, rows)) == truth(came)


@pytest.mark.parametrize("agent", [True, False])
def test_a_service_of_unknown_length_was_one(tmp_path: Path, agent: bool) -> None:
    """Status and agent say so, and no wait is made up where none was noted."""
    rows = [
        [
            visit.number, visit.need, visit.arrived, None if at % 40 == 5 else visit.wait.seconds,
            None if at % 10 == 5 else visit.service.seconds, "Completed", visit.server if agent else None,
        ]
        for at, visit in enumerate(filter(came, visits()))
    ]  # fmt: skip
    log = read_log(write(tmp_path / "log.csv", "id,need,arrived,wait_sec,duration_sec,status,agent", rows))
    assert log.tickets["served"].all()
    assert log.tickets["service_s"].null_count() == sum(row[4] is None for row in rows)
    assert log.tickets["wait_s"].null_count() == sum(row[3] is None for row in rows)


def test_who_has_no_service_and_nobody_who_served_gave_up(tmp_path: Path) -> None:
    rows = [
        [v.number, v.need, v.arrived, v.wait.seconds, v.service.seconds or None, v.server if v.came else None]
        for v in visits()
    ]
    assert read(write(tmp_path / "log.csv", "id,need,start_time,wait_sec,talk_sec,agent", rows)) == truth()


def test_how_long_somebody_was_held_is_not_who_served(tmp_path: Path) -> None:
    head = "ContactId,Queue.Name,Queue.EnqueueTimestamp,Agent.ConnectedToAgentTimestamp,DisconnectTimestamp"
    rows = [[*plain(visit)[:5], visit.arrived.minute // 20 * 30, f"T{visit.server}"] for visit in visits()]
    path = write(tmp_path / "log.csv", f"{head},Agent.CustomerHoldDuration,Agent.Username", rows)
    assert set(read_log(path).tickets["server"].drop_nulls()) == {"T1", "T2"}


def test_people_arrive_when_they_come_not_when_they_book(tmp_path: Path) -> None:
    rows = [[v.number, v.arrived, v.arrived - timedelta(days=1 + at % 3)] for at, v in enumerate(visits())]
    log = read_log(write(tmp_path / "log.csv", "ID,visit_datetime,reserve_datetime", rows))
    assert log.tickets["arrived"].to_list() == [visit.arrived for visit in visits()]


def test_the_first_of_three_times_of_day_is_the_arrival_whatever_its_name(tmp_path: Path) -> None:
    """A time without seconds could be a length, but goes on with the others."""
    served = [visit for visit in visits() if visit.came]
    rows = [
        [v.number, f"{v.arrived:%Y-%m-%d}", *(f"{at:%H:%M}" for at in (v.arrived, v.called, v.ended))]
        for v in served
    ]
    log = read_log(write(tmp_path / "log.csv", "Ticket,Date,Heure de prise,Heure appel,Heure fin", rows))
    assert log.tickets["arrived"].to_list() == sorted(v.arrived.replace(second=0) for v in served)
    assert log.tickets["wait_s"].mean() == pytest.approx(truth(came)[1], abs=5)


def test_lengths_may_be_in_milliseconds(tmp_path: Path) -> None:
    rows = [[*plain(v)[:3], v.wait.seconds * 1000, v.service.seconds * 1000, v.server] for v in visits()]
    path = write(tmp_path / "log.csv", "Ticket,Service,Issued,Total Queue,Total Handle,Counter", rows)
    assert read(path, columns={"wait_ms": "Total Queue", "service_ms": "Total Handle"}) == truth()


def test_moments_in_milliseconds_are_no_lengths(tmp_path: Path) -> None:
    moments = [(v.number, v.need, v.arrived, v.called, v.ended, v.server) for v in visits() if v.came]
    rows = [[f"{m.timestamp() * 1000:.0f}" if hasattr(m, "year") else m for m in row] for row in moments]
    path = write(tmp_path / "log.csv", "uuid,skill,enqueued_ms,answered_ms,hangup_ms,operator", rows)
    assert read(path) == truth(came)


@pytest.mark.parametrize(
    "cells",
    [
        lambda v: [v.number, v.arrived, v.ended, v.wait, v.service, v.server],
        lambda v: [v.number, v.arrived, v.wait.seconds, v.service.seconds, v.server],
        lambda v: [v.arrived, 1000 * v.wait.seconds, 1000 * v.service.seconds, v.server],
        lambda v: [
            f"{v.arrived:%d.%m.%y}",
            *(f"{at:%H:%M:%S}" for at in (v.arrived, v.called, v.ended)),
            v.need,
        ],
        lambda v: [
            f"{v.arrived:%Y%m%d}",
            *(f"{at:%H%M%S}" for at in (v.arrived, v.called, v.ended)),
            v.server,
        ],
    ],
    ids=["moments and lengths", "a single moment", "milliseconds", "a column of dates", "digits"],
)
def test_numbers_tell_what_no_name_does(tmp_path: Path, cells: Callable[[Visit], list[object]]) -> None:
    rows = [cells(visit) for visit in visits() if visit.came]
    assert read(write(tmp_path / "log.csv", ",".join("ABCDEF"[: len(rows[0])]), rows))[:4] == truth(came)[:4]


def test_the_hint_for_columns_without_names_is_right_if_followed(tmp_path: Path) -> None:
    """Where hardly anybody waits, numbers alone do not show what is what."""
    rows = []
    for at, visit in enumerate(visits()):
        called = visit.arrived + timedelta(seconds=3 + at % 7)
        rows.append(
            [visit.number, visit.arrived, called, called + timedelta(seconds=40 + (at * 37 % 101) ** 2 // 60)]
        )
    path = write(tmp_path / "log.csv", "A,B,C,D", rows)
    with pytest.raises(AmbiguousInputError, match="judging by the numbers") as caught:
        read_log(path)
    (answer,) = caught.value.answers
    assert answer[1::2] == ("arrived=B", "started=C", "ended=D")
    assert read(path, columns=dict(pair.split("=") for pair in answer[1::2]))[0] == len(rows)


@pytest.mark.parametrize(("zone", "hours"), [(None, 0), ("Asia/Dubai", -1.5)])
def test_times_in_a_parquet_file_may_have_a_distance_from_utc(
    tmp_path: Path, zone: str | None, hours: float
) -> None:
    path = tmp_path / "log.parquet"
    log = pl.DataFrame(
        [(v.arrived, v.called, v.ended) for v in visits()], ["issued", "called", "finished"], orient="row"
    )
    # Half past five hours ahead of UTC, written with a name as long as the distance.
    utc = pl.all().dt.replace_time_zone("Asia/Kolkata").dt.convert_time_zone("Poland")
    log.with_columns(utc).write_parquet(path)

    def with_offset(schema: re.Match[bytes]) -> bytes:
        return b64encode(b64decode(schema[0]).replace(b"Poland", b"+05:30"))

    path.write_bytes(re.sub(rb"[A-Za-z0-9+/]{60,}=*", with_offset, path.read_bytes()))
    arrived = read_log(path, zone=zone).tickets["arrived"]
    assert arrived.to_list() == sorted(v.arrived + timedelta(hours=hours) for v in visits())


@pytest.mark.parametrize("zone", ["localtime", "posix/Europe/Berlin"])
def test_a_zone_that_only_python_knows_is_refused(tmp_path: Path, zone: str) -> None:
    path = write(tmp_path / "log.csv", HEAD, map(plain, visits()))
    with pytest.raises(InputError, match="there is no such time zone"):
        read_log(path, zone=zone)


def test_automatic_steps_have_an_end_and_no_start(tmp_path: Path) -> None:
    rows = [
        [visit.number + visit.need + str(visit.arrived.day), activity, start, end]
        for visit in filter(came, visits())
        for activity, start, end in (
            ("Serve", visit.called, visit.ended),
            ("Notify", None, visit.ended + timedelta(seconds=1)),
        )
    ]
    path = write(tmp_path / "steps.csv", "case_id,activity,start_time,end_time", rows)
    assert kind_of_log(path).value == "steps"
    steps = read_step_log([path]).rows
    assert set(steps.filter(activity="Notify")["service_s"]) == {0.0}
    assert steps.filter(activity="Serve")["service_s"].mean() == pytest.approx(truth(came)[2], abs=0.6)


# -- exports of several branches ---------------------------------------------------------------------------


def exports(folder: Path, **columns: str) -> dict[str, tuple[float, ...]]:
    """What is measured in the branches of a bank's exports, each read as the month of a bank reads it."""
    files = [path for path in sorted((folder / "records").iterdir()) if path.name != CUSTOM_NAMES_FILE]
    checked = [check_data_file(path, path.name, path.name) for path in files]
    found = {}
    for name, rows in split_by_branch(checked, LOG_LAYOUTS, columns, folder / "records", {}).items():
        own = folder / name
        own.mkdir(exist_ok=True)
        (own / CUSTOM_NAMES_FILE).write_text(str(rows.names).replace("'", '"'), encoding="utf-8")
        for at, table in enumerate(rows.tables):
            table.write_parquet(own / f"{at}.parquet")
        given = {key: column for key, column in columns.items() if rows.has_column(column)}
        log = read_log(sorted(own.glob("*.parquet")), columns=given)
        found[name] = measures(log.tickets)
    return found


SPANISH = "Oficina,Turno,Servicio,Hora emisión,Hora llamada,Hora fin,Puesto"


def test_a_quiet_branch_is_read_as_the_others_of_its_file(tmp_path: Path) -> None:
    """Hardly anybody waits in Lugo, so there the times alone do not tell; and a total is no branch."""
    (tmp_path / "records").mkdir()
    served = [visit for visit in visits() if visit.came]
    rows = [["Zamora", v.number, v.need, v.arrived, v.called, v.ended, v.server] for v in served]
    rows += [["Lugo", v.number, v.need, v.called, v.called, v.ended, v.server] for v in served]
    rows.append([f"Total registros: {len(rows)}", *[None] * 6])
    write(tmp_path / "records" / "turnos.csv", SPANISH, rows)
    found = exports(tmp_path)
    assert found["Zamora"] == truth(came)
    assert found.keys() == {"Lugo", "Zamora"}
    assert found["Lugo"] == (len(served), 0, *truth(came)[2:])


def test_names_of_columns_hold_for_the_files_that_have_them(tmp_path: Path) -> None:
    """Those that somebody gives, and those of a file beside the records; others are read as before."""
    (tmp_path / "records").mkdir()
    served = [visit for visit in visits() if visit.came]
    write(tmp_path / "records" / "kelby.csv", HEAD, map(plain, served))
    head = "Nr,Was,Wann,Called,Finished,Counter"
    write(tmp_path / "records" / "garton.csv", head, map(plain, served))
    (tmp_path / "records" / CUSTOM_NAMES_FILE).write_text("tickets: {need: Was}\n", encoding="utf-8")
    assert exports(tmp_path, arrived="Wann") == {"garton": truth(came), "kelby": truth(came)}


def test_a_column_that_one_of_several_files_has(tmp_path: Path) -> None:
    served = [visit for visit in visits() if visit.came]
    first = write(tmp_path / "a.csv", HEAD, map(plain, served[:50]))
    second = write(tmp_path / "b.csv", HEAD.replace("Issued", "Wann"), map(plain, served[50:]))
    log = read_log([first, second], columns={"arrived": "Wann"})
    assert measures(log.tickets) == truth(came)
    with pytest.raises(InputError, match="has no such column"):
        read_log([first, second], columns={"arrived": "When"})
