"""The same days, as exported by many ticket machines, phone systems and spreadsheets, read identically."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from tests.support.records.visits import NO_SHOW_TIMEOUT, Visit, measures, read, truth, visits, write
from xlsxwriter import Workbook

from journeysim.calibration import read_log
from journeysim.errors import InputError

Row = Callable[[Visit], Sequence[Any]]


def epoch(moment: datetime | None) -> int | None:
    return None if moment is None else int(moment.replace(tzinfo=UTC).timestamp())


def millis(moment: datetime | None) -> int | None:
    return None if moment is None else epoch(moment) * 1000  # type: ignore[operator]


def digits(moment: datetime | None) -> str | None:
    return None if moment is None else f"{moment:%H%M%S}"


def dashed(moment: datetime | None) -> str:
    return "" if moment is None else f"{moment:%d/%m/%Y %H:%M:%S}"


def seconds(length: timedelta) -> int:
    return int(length.total_seconds())


def gone(visit: Visit) -> datetime:
    """Return the time at which a caller hung up or finished service."""
    return visit.ended if visit.came else visit.called


def agent(visit: Visit) -> str | None:
    return f"Agent {visit.server}" if visit.came else None


MACHINES: dict[str, tuple[str, Row]] = {
    "status code for no-shows": (
        "Ticket,Service,Counter,Issued,Called,Finished,Status",
        lambda v: [v.number, v.need, v.server, v.arrived, v.called, v.ended, 1 if v.came else 2],
    ),
    "mark for no-shows only": (
        "Ticket,Service,Counter,Issued,Called,Finished,Absent",
        lambda v: [v.number, v.need, v.server, v.arrived, v.called, v.ended, "" if v.came else "X"],
    ),
    "yes/no column for no-shows": (
        "Ticket,Service,Counter,Issued,Called,Finished,No show",
        lambda v: [v.number, v.need, v.server, v.arrived, v.called, v.ended, "no" if v.came else "yes"],
    ),
    "arrival at the counter and at the branch": (
        "Queue,Joined Line,Summoned,Arrived,Began,Ended,Employee",
        lambda v: [v.need, v.arrived, v.called, v.started, v.started, v.ended if v.came else None, v.server],
    ),
    "departure time for served and unserved customers": (
        "Visit type,Checked in,Seen at,Left at,Room",
        lambda v: [v.need, v.arrived, v.started, v.ended, v.server],
    ),
    "milliseconds since 1970, and `served` for the start": (
        "Created,Served,Finished,Desk,Service",
        lambda v: [
            millis(v.arrived),
            millis(v.started) if v.came else None,
            millis(v.ended) if v.came else None,
            v.server if v.came else None,
            v.need,
        ],
    ),
    "`served` for the start, and a departure time": (
        "Joined,Served,Left,Desk,Service",
        lambda v: [v.arrived, v.started if v.came else None, gone(v), v.server if v.came else None, v.need],
    ),
    "earlier stage, and an unrecognised end column": (
        "Visit ID,Reason,Desk,Arrival Time,Triage Start,Triage End,Doctor Seen,Exit Time",
        lambda v: [
            v.number,
            v.need,
            v.server,
            v.arrived,
            v.arrived + timedelta(seconds=1),
            v.arrived + timedelta(seconds=3),
            v.started,
            v.ended if v.came else None,
        ],
    ),
    "stages before and after service, with unknown column names": (
        "Szám,Ügy,Orvos,Kiadva,Irat,Be,Ki,Fizetve,Gyógyszer",
        lambda v: [
            v.number,
            v.need,
            v.server,
            v.arrived,
            v.arrived + timedelta(seconds=3),
            v.started,
            v.ended if v.came else None,
            v.ended + timedelta(seconds=200) if v.came else None,
            v.ended + timedelta(seconds=300) if v.came else None,
        ],
    ),
    "unknown language": (
        "Szám,Ügy,Ablak,Kiadva,Hívva,Kész,Állapot",
        lambda v: [
            v.number,
            v.need,
            f"a{v.server}",
            v.arrived,
            v.called,
            v.ended,
            "jött" if v.came else "nem",
        ],
    ),
    "call time for all, start time only if served": (
        "id,servico_id,num_local,dt_age,dt_cheg,dt_cha,dt_ini,dt_fim,status",
        lambda v: [
            v.number,
            len(v.need),
            v.server,
            None,
            v.arrived,
            v.called,
            v.started,
            v.ended,
            "x" if v.came else "y",
        ],
    ),
    "dates and times as digits in two columns": (
        "work_date,queue_num,bs_name_ch,win_num,queue_status,en_queue_time,de_queue_time,start_serv_time,finish_serv_time",
        lambda v: [
            f"{v.arrived:%Y%m%d}",
            v.number,
            v.need,
            v.server,
            2 if v.came else 3,
            digits(v.arrived),
            digits(v.called),
            digits(v.started),
            digits(v.ended if v.came else None),
        ],
    ),
    "dates in six columns, names in two": (
        "YEAR,MONTH,DAY,HOUR,MINUTE,SECONDS,STAFF FIRST_NAME,STAFF LAST_NAME,Unit,WAITING_TIME,SERVICE_TIME",
        lambda v: [*v.arrived.timetuple()[:6], "Ann", v.server, v.need, seconds(v.wait), seconds(v.service)],
    ),
    "timestamp names with extra words": (
        (
            "visit_id,service_name,service_point_name,visit_transaction_create_ts,visit_transaction_call_ts,"
            "delivered_service_start_ts,delivered_service_end_ts,waiting_time,outcome"
        ),
        lambda v: [
            v.number,
            v.need,
            v.server,
            v.arrived,
            v.called,
            v.called,
            v.ended,
            v.wait,
            "NORMAL" if v.came else "NO_SHOW",
        ],
    ),
    "`served` for the end": (
        "id,status,line,created.date,called.date,served.date,assigned.assignee",
        lambda v: [
            v.number,
            "OK" if v.came else "NOSHOW",
            v.need,
            f"{v.arrived:%Y-%m-%dT%H:%M:%S}.000Z",
            f"{v.called:%Y-%m-%dT%H:%M:%S}.000Z",
            f"{v.ended:%Y-%m-%dT%H:%M:%S}.000Z" if v.came else None,
            v.server,
        ],
    ),
    "zero durations for no-shows, day first": (
        "Số vé,Dịch vụ,Quầy,Thời điểm in vé,Thời điểm gọi vé,Thời gian đợi,Thời gian phục vụ,Trạng thái",
        lambda v: [v.number, v.need, v.server, dashed(v.arrived), dashed(v.called), v.wait, v.service, "x"],
    ),
    "names without spaces, timestamps as digits": (
        "BRCODE,TICKETNO,TRXCODE,TELLERID,ISSUETIME,CALLTIME,ENDTIME,STATUS",
        lambda v: [
            *("001", v.number, v.need, v.server),
            *(f"{at:%Y%m%d%H%M%S}" for at in (v.arrived, v.called, v.ended)),
            9 if v.came else 8,
        ],
    ),
    "call time as the only timestamp": (
        "Ticket,Sache,Schalter,Moment,Wartezeit,Bearbeitungszeit",
        lambda v: [v.number, v.need, v.server, v.called, v.wait, v.service],
    ),
    "no header": (
        "",
        lambda v: [
            v.number,
            v.need,
            v.server,
            v.arrived,
            v.called,
            v.ended,
            "Served" if v.came else "No show",
        ],
    ),
    "Chinese 12-hour times and full-width digits": (
        "票号,业务类型,取号时间,叫号时间,完成时间,处理窗口,状态",
        lambda v: [
            v.number,
            v.need,
            *(
                f"{at:%Y/%m/%d} {'上午' if at.hour < 12 else '下午'} {at:%I:%M:%S}"
                for at in (v.arrived, v.called)
            ),
            f"{v.ended:%Y-%m-%d %H:%M:%S}".translate({48 + n: 0xFF10 + n for n in range(10)} | {58: 0xFF1A}),
            v.server,
            "已完成" if v.came else "已过号",
        ],
    ),
    "UTC offset without minutes": (
        "ticket,service,taken,called,finished,counter,status",
        lambda v: [
            v.number,
            v.need,
            f"{v.arrived}+01",
            f"{v.called}+01",
            f"{v.ended}+01",
            v.server,
            "done" if v.came else "DID NOT WAIT",
        ],
    ),
}

PHONES: dict[str, tuple[str, Row]] = {
    "duration that includes the wait": (
        "Call ID,Queue,Enqueued,Answered,Ended,Duration,Agent",
        lambda v: [v.number, v.need, v.arrived, v.started, gone(v), gone(v) - v.arrived, agent(v)],
    ),
    "start as the arrival, otherwise only durations": (
        "call_id,start_at,total_time,talk_time,wait_time,ring_groups,user_name",
        lambda v: [
            v.number,
            v.arrived,
            seconds(gone(v) - v.arrived),
            seconds(v.service),
            seconds(v.wait),
            v.need,
            agent(v),
        ],
    ),
    "call time as a duration, with separate ring time": (
        "CALL ID,TIMESTAMP,SKILL,AGENT,CALL TIME,QUEUE WAIT TIME,RING TIME,TALK TIME,ACW TIME,ABANDONED",
        lambda v: [
            v.number,
            v.arrived,
            v.need,
            agent(v),
            gone(v) - v.arrived,
            v.wait - timedelta(seconds=3) * v.came,
            timedelta(seconds=3) * v.came,
            v.service,
            timedelta(minutes=1),
            int(not v.came),
        ],
    ),
    "dates without a year, and duration as talk time": (
        "Дата,Звонящий,Очередь,Ожидание,Продолжительность,Завершение,Агент",
        lambda v: [
            f"{v.arrived:%m/%d - %H:%M:%S}",
            555,
            v.need,
            v.wait,
            v.service if v.came else None,
            "x" if v.came else "Отказы",
            agent(v),
        ],
    ),
    "seconds since 1970, and calls that were cancelled": (
        (
            "uuid,start_epoch,answer_epoch,end_epoch,duration,billsec,cc_queue,cc_queue_joined_epoch,"
            "cc_queue_answered_epoch,cc_queue_canceled_epoch,cc_agent"
        ),
        lambda v: [
            v.number,
            epoch(v.arrived),
            epoch(v.arrived),
            epoch(gone(v)),
            seconds(gone(v) - v.arrived),
            seconds(gone(v) - v.arrived),
            v.need,
            epoch(v.arrived),
            epoch(v.started),
            None if v.came else epoch(gone(v)),
            agent(v),
        ],
    ),
    "start before queueing, and a type for abandoned calls": (
        "call_id,type,date_started,date_queued,date_connected,date_ended,missed_reason,number_name,user_name",
        lambda v: [
            v.number,
            "inbound" if v.came else "abandoned",
            v.arrived - timedelta(seconds=20),
            v.arrived,
            v.started,
            gone(v),
            None if v.came else "short",
            v.need,
            agent(v),
        ],
    ),
    "wait and an unrecognised duration": (
        "Date,Queue,Wait (s),Palaver (s),Agent",
        lambda v: [v.arrived, v.need, seconds(v.wait), seconds(v.service), agent(v)],
    ),
    "unrecognised timestamps that span wait and service": (
        "SEGSTART,SEGSTOP,SPLIT,TALKTIME,LOGIN",
        lambda v: [v.arrived, gone(v), v.need, seconds(v.service), agent(v)],
    ),
    "whole calls only, with answer times inferred from their order": (
        "Queue Name,Started At,Ended At,Agent Name",
        lambda v: [v.need, v.arrived, gone(v), agent(v)],
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("form", [*MACHINES, *PHONES])
def test_all_export_formats_give_the_same_statistics(tmp_path: Path, form: str) -> None:
    head, row = (MACHINES | PHONES)[form]
    found = read(write(tmp_path / "log.csv", head, map(row, visits())))
    if form.startswith("whole calls"):  # an agent may have been idle between two calls
        assert found[0::3] == truth()[0::3]
        assert found[1] == pytest.approx(truth()[1], abs=5)
    else:
        assert found == truth()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("need", "segment", "server"),
    [
        ("Transaction Type", "Customer Category", "Officer"),
        ("Purpose of visit", "Priority", "Booth"),
        ("服务类型", "是否VIP", "工号"),
        ("科室名称", "客户等级", "医生姓名"),
        ("SERVICE_ID", "CUSTOMER_TYPE", "COUNTER_NO"),
    ],
)
def test_needs_segments_and_servers_have_many_names(
    tmp_path: Path, need: str, segment: str, server: str
) -> None:
    rows = [
        [2 + (v.need == "Cash"), "VIP" if at % 5 == 0 else "other", v.server, v.arrived, v.called, v.ended]
        for at, v in enumerate(visits())
    ]
    log = read_log(write(tmp_path / "log.csv", f"{need},{segment},{server},Issued,Called,Finished", rows))
    assert {f"need: column {need}", f"segment: column {segment}", f"server: column {server}"} <= {
        *log.reading
    }


@pytest.mark.slow
def test_event_rows_are_merged_into_tickets(tmp_path: Path) -> None:
    """Covers known event names, unknown event names and a log without a header."""
    for words in (("Issued", "Called", "Finished", "No show"), ("Emesso", "Chiamato", "Concluso", "Assente")):
        rows = [
            [moment, v.number, word, v.need, v.server if at else None]
            for v in visits()
            for at, (moment, word) in enumerate(
                zip((v.arrived, v.called, v.ended), [*words[:2], words[2 if v.came else 3]], strict=True)
            )
        ]
        assert read(write(tmp_path / "log.csv", "time,ticket,event,service,counter", rows)) == truth()
    lines = [[epoch(visits()[0].arrived), "REALTIME", "600", "SIP/1", "ADDMEMBER", ""]]
    for number, v in enumerate(visits()):
        lines.append([epoch(v.arrived), number, v.need, "NONE", "ENTERQUEUE", "", "555", "1"])
        if v.came:
            lines.append([epoch(v.called), number, v.need, f"SIP/{v.server}", "CONNECT", seconds(v.wait)])
        last = "COMPLETECALLER" if v.came else "ABANDON"
        lines.append([epoch(gone(v)), number, v.need, f"SIP/{v.server}" if v.came else "NONE", last, "1"])
    assert read(write(tmp_path / "queue_log.csv", None, lines, "|")) == truth()


@pytest.mark.slow
def test_call_legs_are_merged_into_calls(tmp_path: Path) -> None:
    none = timedelta()
    legs = [[visits()[0].arrived, "out", "555", "Outbound", "Answered", none, timedelta(minutes=3)]]
    for number, v in enumerate(visits()):
        status = "Waiting" if v.came else "Unanswered"
        legs.append([v.arrived, number, f"{v.need} queue", "Inbound Queue", status, none, v.wait])
        if v.came:
            rings = v.called - timedelta(seconds=2)
            legs.append([rings, number, agent(v), "Inbound", "Answered", timedelta(seconds=2), v.service])
    path = write(
        tmp_path / "log.csv", "Call Time,Call ID,To,Direction,Status,Ringing,Talking", reversed(legs)
    )
    assert read(path) == truth()


@pytest.mark.slow
def test_waits_are_derived_from_legs_with_or_without_a_queue(tmp_path: Path) -> None:
    """A queue leg is answered immediately; without a queue, the agents' phones ring in turn."""
    of_queue, of_agents = [], []
    for number, v in enumerate(visits()):
        of_queue.append([number, v.arrived, v.arrived, v.called, v.need])
        ring = [v.wait / 2, v.wait - v.wait / 2]
        of_agents.append([v.arrived, number, "Agent 2", "Unanswered", ring[0], timedelta()])
        if v.came:
            of_queue.append([number, v.arrived, v.called, v.ended, agent(v)])
            of_agents.append([v.arrived + ring[0], number, agent(v), "Answered", ring[1], v.service])
    head = "callid,time_start,time_answered,time_end,to_no"
    assert read(write(tmp_path / "log.csv", head, of_queue)) == truth()
    head = "Call Time,Call ID,To,Status,Ringing,Talking"
    found = read(write(tmp_path / "agents.csv", head, of_agents))
    assert found[1] == pytest.approx(truth()[1], abs=1)
    assert (found[0], *found[2:]) == (truth()[0], *truth()[2:4], 1, 2)


def test_unnamed_timestamps_are_identified_from_service_order(tmp_path: Path) -> None:
    rows = [[v.need, v.arrived, v.called, v.ended] for v in visits() if v.came]
    assert read(write(tmp_path / "log.csv", "a,b,c,d", rows))[:4] == truth(lambda visit: visit.came)[:4]


@pytest.mark.slow
def test_zero_length_services_are_no_shows_however_frequent(tmp_path: Path) -> None:
    log = [v for number, v in enumerate(visits()) if not v.came or number % 4 == 0]
    rows = [[v.number, v.need, v.server, v.arrived, v.called, v.ended if v.came else v.called] for v in log]
    found = read(write(tmp_path / "log.csv", "Ticket,Service,Counter,Issued,Called,Finished", rows))
    assert found[0] == len(log)
    assert found[3] == 8 > 0.2 * len(log)


@pytest.mark.slow
def test_customers_still_present_at_export_have_not_abandoned(tmp_path: Path) -> None:
    rows = [[v.number, v.need, v.server, v.arrived, v.called, v.ended, "已完成"] for v in visits() if v.came]
    last = max(v.ended for v in visits())
    rows += [["C98", "Cash", "", last, "", "", "等待中"], ["C97", "Cash", "1", last, last, "", "叫号中"]]
    path = write(tmp_path / "log.csv", "号码,业务类型,处理窗口,取号时间,叫号时间,完成时间,状态", rows)
    assert read(path) == truth(lambda visit: visit.came)


@pytest.mark.slow
def test_recalled_ticket_waits_until_the_last_call(tmp_path: Path) -> None:
    rows = []
    for v in visits():
        if not v.came:
            before = v.called - timedelta(seconds=80)
            rows.append([v.number, v.need, v.server, v.arrived, before, before + NO_SHOW_TIMEOUT, "RECYCLE"])
        rows.append(
            [v.number, v.need, v.server, v.arrived, v.called, v.ended, "NORMAL" if v.came else "NO_SHOW"]
        )
    path = write(tmp_path / "log.csv", "Ticket,Service,Counter,Issued,Called,Finished,Status", rows)
    assert read(path) == truth()


@pytest.mark.slow
def test_repeated_headers_subtotals_and_unanswered_legs_are_handled(tmp_path: Path) -> None:
    head = "Session - Sequence No,Call Start Time,Call End Time,Agent Name,Queue,Queue Time,Talk Time"
    rows: list[Sequence[Any]] = []
    for number, v in enumerate(visits()):
        if number % 20 == 0:
            rows += [["Summary", "", "", "", "", timedelta(hours=2), timedelta(hours=9)], head.split(",")]
        legs = [v.arrived, v.arrived + v.wait / 2] if number % 7 == 0 else [v.arrived]
        if len(legs) > 1:
            rows.append([f"1-{number}-0", *legs, "Agent 1", v.need, v.wait / 2, timedelta()])
        start = legs[-1]
        rows.append(
            [f"1-{number}-{len(legs) - 1}", start, gone(v), agent(v), v.need, v.called - start, v.service]
        )
    found, expected = read(write(tmp_path / "log.csv", head, rows)), truth()
    assert found[1] == pytest.approx(expected[1], abs=1)  # half seconds are truncated
    assert found[:1] + found[2:] == expected[:1] + expected[2:]


@pytest.mark.slow
def test_end_of_day_closure_is_not_the_abandonment_time(tmp_path: Path) -> None:
    def closed(visit: Visit) -> datetime:
        return visit.ended if visit.came else visit.ended.replace(hour=18, minute=0, second=0)

    rows = [
        [v.number, v.need, v.server if v.came else None, v.arrived, v.started, closed(v)] for v in visits()
    ]
    log = read_log(write(tmp_path / "log.csv", "Ticket,Service,Counter,Issued,Called,Finished", rows))
    assert log.tickets.filter(~log.tickets["served"])["wait_s"].max() < 3600
    assert any("closed at the same time of day" in found.rule for found in log.quality)


@pytest.mark.slow
def test_waits_are_inferred_from_check_in_and_check_out_times(tmp_path: Path) -> None:
    """This file's wait column holds the total time in the branch, in minutes."""

    def clock(moment: datetime) -> int:
        return 100 * moment.hour + moment.minute

    rows = [
        [
            f"{v.arrived:%d%m%Y}",
            clock(v.arrived),
            clock(v.ended),
            round(seconds(v.ended - v.arrived) / 60),
            v.need,
        ]
        for v in visits()
        if v.came
    ]
    path = write(tmp_path / "log.csv", "date,checkin_time,checkout_time,wait_time,reason_visit", rows)
    found, expected = read(path), truth(lambda visit: visit.came)
    assert found[0::2] == (expected[0], found[2], 2)
    assert found[1:3] == pytest.approx(expected[1:3], abs=45)


@pytest.mark.parametrize(
    ("head", "row", "words"),
    [
        (
            "Senha,Chamada,Início,Fim,Atendente",
            lambda v: [v.number, v.called, v.called + timedelta(seconds=5), v.ended, v.server],
            "not say when customers arrived, found only Chamada (called), Início (started), Fim (ended)",
        ),
        (
            "calldate,src,dst,duration,billsec,disposition",
            lambda v: [
                v.arrived,
                555,
                v.need,
                seconds(v.ended - v.arrived),
                seconds(v.ended - v.arrived),
                "ANSWERED",
            ],
            "export the queue's own log",
        ),
        (
            "arrival_time,start_time,finish_time",
            lambda v: [v.arrived, v.called, f"{v.ended:%M:%S}.0"],
            "the times in column finish_time have no hour",
        ),
    ],
)
def test_missing_data_is_reported_with_an_export_hint(
    tmp_path: Path, head: str, row: Row, words: str
) -> None:
    with pytest.raises(InputError) as caught:
        read(write(tmp_path / "log.csv", head, map(row, visits())))
    assert words in str(caught.value)


def test_log_of_only_abandoned_calls_is_rejected(tmp_path: Path) -> None:
    rows = [
        [v.need, v.arrived, f"Agent {number}", v.wait] for v in visits() if not v.came for number in (1, 2, 3)
    ]
    with pytest.raises(InputError, match="only abandoned calls, so nobody was served"):
        read(write(tmp_path / "log.csv", "Queue,Call Time,Agent,Waiting Time", rows))


@pytest.mark.slow
def test_custom_column_names_take_precedence(tmp_path: Path) -> None:
    head = "Ticket,Sache,Schalter,Xa,Xb,Xc"
    path = write(
        tmp_path / "log.csv",
        head,
        ([v.number, "x", v.server, v.arrived, v.called, v.ended] for v in visits()),
    )
    own = "tickets:\n  arrived: Xa\n  called: {names: Xb}\n  ended: Xc\n  need: Sache\n"
    (tmp_path / "journeysim-columns.yaml").write_text(own, encoding="utf-8")
    reading = "\n".join(read_log(path).reading)
    assert "additional column names read from" in reading
    assert "arrived: column Xa" in reading
    assert "need: column Sache" in reading
    for wrong in ("arrived", "tickets: [Xa", "[" * 5000):
        (tmp_path / "journeysim-columns.yaml").write_text(wrong, encoding="utf-8")
        with pytest.raises(InputError, match=r"journeysim-columns\.yaml: "):
            read(path)


@pytest.mark.slow
def test_custom_status_words_take_precedence(tmp_path: Path) -> None:
    """By default, the timestamps imply that all were served and "cancelled" means not served."""
    rows = [[v.arrived, v.called, v.ended, "cancelled" if v.came else "verfallen"] for v in visits()]
    path = write(tmp_path / "log.csv", "arrived,called,finished,status", rows)
    own = "statuses:\n  served: cancelled\n  never came: verfallen\n"
    (tmp_path / "journeysim-columns.yaml").write_text(own, encoding="utf-8")
    assert "outcomes: cancelled (92) means served; verfallen (8) means never came" in read_log(path).reading
    (tmp_path / "journeysim-columns.yaml").write_text("statuses: {no customer: verfallen}", encoding="utf-8")
    assert len(read_log(path).tickets) == 92


@pytest.mark.slow
def test_wrap_up_time_is_recognised_by_name(tmp_path: Path) -> None:
    head, row = PHONES["call time as a duration, with separate ring time"]
    log = read_log(write(tmp_path / "log.csv", head, map(row, visits())))
    assert log.tickets["after_s"].unique().to_list() == [60]


def test_revenue_column_is_not_a_service_time(tmp_path: Path) -> None:
    rows = [[v.arrived, v.called, 7.7] for v in visits()]
    log = read_log(write(tmp_path / "log.csv", "arrived,called,ConsultationRevenue", rows))
    assert log.tickets["service_s"].null_count() == len(rows)
    assert "not used: ConsultationRevenue" in log.reading


def test_statuses_and_unused_columns_are_listed(tmp_path: Path) -> None:
    rows = [[v.arrived, v.called, v.ended, "ok" if v.came else "absent", "-5"] for v in visits()]
    reading = read_log(write(tmp_path / "log.csv", "arrived,called,finished,status,mood", rows)).reading
    assert "outcomes: ok (92) means served; absent (8) means never came" in reading
    assert "not used: mood" in reading


@pytest.mark.slow
@pytest.mark.parametrize(
    ("file", "sheet", "title"),
    [
        ("log", "{:%m月%d日}", "城东支行 {:%Y年%m月%d日} 叫号明细"),
        ("log", "Sheet {:%j}", "Tickets of {:%d/%m/%Y}"),
        ("queue 2027-03", "{:%d}", ""),
        ("2027年3月", "{:%m.%d}", "叫号明细 2027年3月1日至3月31日"),
        ("2027", "{:%d.%m.}", ""),
        ("log", "{:%d %b %Y}", "printed on 2027-04-01 08:12"),
        ("log", "{:%a %d.%m.}", "Filiale Mitte, {:%d.%m.%Y}"),
    ],
)
def test_workbook_can_have_a_sheet_per_day(tmp_path: Path, file: str, sheet: str, title: str) -> None:
    with Workbook(tmp_path / f"{file}.xlsx") as book:
        for day in sorted({v.arrived.date() for v in visits()}):
            page = book.add_worksheet(sheet.format(day))
            page.write(0, 0, title.format(day))
            page.write_row(1, 0, ["Ticket", "Service", "Counter", "Issued", "Called", "Finished", "Status"])
            for number, v in enumerate((v for v in visits() if v.arrived.date() == day), 2):
                times = [f"{moment:%H:%M:%S}" for moment in (v.arrived, v.called, v.ended)]
                page.write_row(number, 0, [v.number, v.need, v.server, *times, "ok" if v.came else "absent"])
    log = read_log(tmp_path / f"{file}.xlsx")
    assert measures(log.tickets) == truth()
    assert log.tickets["arrived"].to_list() == [v.arrived for v in visits()]


@pytest.mark.slow
def test_one_file_per_day_and_one_sheet_per_branch(tmp_path: Path) -> None:
    head = "Ticket,Service,Counter,Issued,Called,Finished,Status"
    files = []
    for day in sorted({v.arrived.date() for v in visits()}):
        rows = [
            [v.number, v.need, v.server, *(f"{at:%H:%M:%S}" for at in (v.arrived, v.called, v.ended)), v.came]
            for v in visits()
            if v.arrived.date() == day
        ]
        files.append(write(tmp_path / f"queue_{day:%Y%m%d}.csv", head, rows))
    assert measures(read_log(files).tickets) == truth()
    with Workbook(tmp_path / "log.xlsx") as book:
        for name in ("North", "South"):
            page = book.add_worksheet(name)
            page.write_row(0, 0, head.split(",")[:-1])
            for number, v in enumerate(visits(), 1):
                page.write_row(
                    number, 0, [v.number, v.need, v.server, *map(str, (v.arrived, v.called, v.ended))]
                )
    with pytest.raises(
        InputError, match="the records cover several branches, so choose one, hint: one of North, South"
    ):
        read(tmp_path / "log.xlsx")


@pytest.mark.parametrize(
    ("head", "cells"),
    [
        (
            "Day,Date,Interval,Calls_Offered,Calls_Answered,Average_Handle_Time_Seconds",
            "{day:%A},{day},{at},9,8,258",
        ),
        ("日期,时段,取号人数,平均等候分钟", "{day},{at},9,4"),
    ],
)
def test_count_table_is_rejected_with_the_command_that_reads_it(
    tmp_path: Path, head: str, cells: str
) -> None:
    days = [datetime(2027, 3, number) for number in (1, 2, 3)]  # noqa: DTZ001 (no zone)
    times = [f"{minute // 60}:{minute % 60:02}" for minute in range(540, 1020, 15)]
    rows = [[cells.format(day=day, at=at)] for day in days for at in times]
    with pytest.raises(
        InputError,
        match="found 864 customers in 3 days, hint: "
        "to create a map from these counts, run journeysim new log --from",
    ):
        read(write(tmp_path / "log.csv", head, rows))
