"""A log is read by what its rows and values are, whatever its headings suggest."""

from datetime import datetime, timedelta

import numpy as np
import polars as pl
import pytest

from journeysim.calibration import LogKind, kind_of_log, maps_from_log, read_log
from journeysim.calibration.churn.customer_tickets import read_customer_tickets
from journeysim.calibration.validation.log_kinds import read_records
from journeysim.errors import InputError


def make_visits():
    """Return the arrival, starts and ends of visits to two desks in a row."""
    draw, rows = np.random.default_rng(3), []
    for day in range(1, 5):
        free = [0, 0]
        for now in np.cumsum(draw.integers(1, 900, 50)):
            times = [now]
            for desk, scale_s in enumerate((60, 100)):
                start = max(times[-1], free[desk])
                free[desk] = start + 20 + int(draw.gamma(3, scale_s))
                times += [start, free[desk]]
            rows.append([datetime(2027, 3, day, 9) + timedelta(seconds=int(at)) for at in times])  # noqa: DTZ001
    return pl.DataFrame(rows, schema=TIMES, orient="row")


def minutes(start, end):
    return (pl.col(end) - pl.col(start)).dt.total_seconds() / 60


TIMES = ["a", "s1", "e1", "s2", "e2"]
VISITS, ROW, ARRIVAL = make_visits(), pl.int_range(pl.len()), pl.col("a").dt
W1, D1, W2, D2 = LENGTHS = [*map(minutes, TIMES, TIMES[1:])]
CLOCKS = [pl.col(name).dt.to_string("%T") for name in TIMES]
DATE = [ARRIVAL.year(), ARRIVAL.month(), ARRIVAL.day()]
PLAIN = "Arrival,Desk Start,Desk End,Loan Start,Loan End"


@pytest.fixture
def write(tmp_path):
    def write_log(headings, columns):
        rows = VISITS.select(**{str(at): column for at, column in enumerate(columns)})
        text = rows.write_csv(include_header=False, datetime_format="%F %T")
        (tmp_path / "log.csv").write_text(f"{headings}\n{text}", encoding="utf-8")
        return tmp_path / "log.csv"

    return write_log


@pytest.mark.slow
@pytest.mark.parametrize(
    ("headings", "columns", "names"),
    [
        (PLAIN, TIMES, "Desk,Loan"),
        (PLAIN, [pl.col(name).dt.epoch("s") / 86400 + 25569 for name in TIMES], "Desk,Loan"),
        ("Loan End,Loan Start,Desk End,Desk Start,Arrival", TIMES[::-1], "Desk,Loan"),
        ("取号时间,预审开始时间,预审结束时间,柜台叫号时间,柜台办结时间", TIMES, "预审,柜台"),
        ("日期,到店时间,开始接待,结束接待,开始办理,结束办理", [ARRIVAL.date(), *CLOCKS], "接待,办理"),
        ("arrived,start1,end1,start2,end2", ["a", *CLOCKS[1:]], "step 1,step 2"),
        ("Arrival,Start,End,Start,End", TIMES, "service,step 2"),
        ("Arrival,Desk,,Loan,\n,Start,End,Start,End", TIMES, "service,step 2"),
        ("Door,DeskIn,DeskOut,LoanIn,LoanOut", TIMES, "Desk,Loan"),
        ("Arrival,Check-in start,Check-in end,Service start,Service end", TIMES, "Check-in,Service"),
        ("Arrival,Desk Start,Desk End,Loan Start,Departure", TIMES, "Desk,Loan"),
        ("Ankunft,Büro Beginn,Büro Ende,Kreditbeginn,Kreditende", TIMES, "Büro,Kredit"),
        ("Stay Start,Desk Start,Desk End,Loan Start,Loan End,Stay End", [*TIMES, "e2"], "Desk,Loan"),
        (
            "Desk arrival,Desk start,Desk end,Loan start,Loan end,Loan queue start",
            [*TIMES, "e1"],
            "Desk,Loan",
        ),
        ("arrival,desk_start,desk_min,loan_start,loan_min", ["a", "s1", D1, "s2", D2], "desk,loan"),
        ("arrival,wait1_min,service1_min,wait2_min,service2_min", ["a", *LENGTHS], "step 1,step 2"),
        (
            "取号时间,预审等候(分钟),预审时长(分钟),柜台等候(分钟),柜台时长(分钟)",
            ["a", *LENGTHS],
            "预审,柜台",
        ),
    ],
)
def test_stages_side_by_side_become_steps(write, headings, columns, names):
    log = read_records(write(headings, columns)).log
    means = log.tickets.group_by("step", "place").agg(pl.mean("wait_s", "service_s") / 60).sort("step")
    assert ",".join(means["place"]) == names
    truth = VISITS.select(LENGTHS).mean().row(0)
    assert means[:, 2:].to_numpy().ravel() == pytest.approx(truth, abs=0.001)
    assert "each row is read as a visit with several stages" in log.reading


@pytest.mark.parametrize(
    ("headings", "columns"),
    [
        ("Queue Start,Queue End,Service Start,Service End", ["a", "s1", "s1", "e1"]),
        ("Lobby Start,Lobby End,Service Start,Service End", ["a", "s1", "s1", "e1"]),
        ("Stay Start,Stay End,Service Start,Service End", ["a", "e1", "s1", "e1"]),
        ("Arrival,Start,End,Planned Start,Planned End", TIMES),
        ("Arrival,Talk Start,Talk End,Wrap-up Start,Wrap-up End", TIMES),
        ("取号时间,办理开始时间,办理结束时间,评价开始时间,评价结束时间", TIMES),
        ("Arrival,Start,End,Survey Start,Survey End", TIMES),
        ("Arrival,Service Start,Service End,Free From,Free Until", [*TIMES[:3], "e1", "e2"]),
        (
            "Arrival,Start,End,Transfer Start,Transfer End",
            [*TIMES[:3], *(pl.when(ROW % 50 == 0).then(at) for at in TIMES[3:])],
        ),
        ("Arrival,Start,End,Agent wait,Agent time", [*TIMES[:3], W1, D1]),
        ("Arrival,Start,End,Customer wait (min),Customer service (min)", [*TIMES[:3], W1, D1]),
        (
            "Arrival,Start,End,Start UTC,End UTC",
            [*TIMES[:3], *(pl.col(at).dt.offset_by("-2h") for at in TIMES[1:3])],
        ),
    ],
)
def test_other_pairs_of_times_are_no_stages(write, headings, columns):
    assert kind_of_log(write(headings, columns)) is LogKind.TICKETS


def test_naming_the_start_reads_one_service(write):
    log = read_records(write(PLAIN, TIMES), columns={"started": "Desk Start", "ended": "Desk End"}).log
    assert log.tickets["ended"].to_list() == VISITS["e1"].to_list()
    assert "each row is read as one service" in log.reading


@pytest.mark.slow
def test_visits_keep_their_routes_abandonments_and_labels(write, tmp_path):
    kind = ROW % 10  # 0 gives up at the desk, 1 gives up after it, and 2 needs no loan
    times = [pl.when(kind > last).then(name) for name, last in zip(TIMES, (-1, 0, 0, 2, 2), strict=True)]
    status = kind.replace_strict({0: "abandoned", 1: "abandoned"}, default="done")
    segment = (ROW % 7).replace_strict({0: "VIP", 1: "RETAIL"}, default="Retail")
    need = (ROW % 3).replace_strict({0: "car"}, default="house")
    path = write(
        f"{PLAIN},Status,Segment,Purpose,Desk clerk,Loan clerk", [*times, status, segment, need, 1, 1]
    )
    maps = maps_from_log(path, tmp_path / "map.yaml")
    counts = maps.log.tickets.group_by("place").agg(pl.len(), pl.sum("served")).sort("place")
    assert counts.rows() == [("Desk", 200, 180), ("Loan", 160, 140)]
    assert ({*maps.journey.segments}, {*maps.journey.needs}) == ({"Retail", "VIP"}, {"car", "house"})
    assert len(maps.journey.staff) == 2
    assert "spellings of one name were merged: RETAIL = Retail" in maps.log.reading


@pytest.mark.slow
def test_churn_uses_the_waits_of_all_stages(write):
    tickets = read_customer_tickets(write(f"{PLAIN},customer_id", [*TIMES, ROW]), {}, None)
    assert tickets.rows["wait_min"].to_list() == pytest.approx(VISITS.select(W1 + W2).to_series().to_list())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("headings", "columns", "named"),
    [
        ("year,month,day,hour", [*DATE, CLOCKS[0]], {}),
        ("year,month,day,hour", [*DATE, CLOCKS[0]], {"arrived": "hour", "day": "day"}),
        ("año,mes,día,hora", [*DATE, ARRIVAL.to_string("%H.%M.%S")], {}),
        ("年,月,日,小时", [*DATE, CLOCKS[0]], {}),
        ("year,month,day,hour", [*DATE, ARRIVAL.to_string("%H%M%S")], {}),
        ("year,month,day,hour", [*DATE, "a"], {}),
        ("year,month,day,hour", [*DATE[:2], ARRIVAL.date(), CLOCKS[0]], {}),
        ("year,month,day,hour,arrival", [*DATE, ARRIVAL.hour(), CLOCKS[0]], {}),
        ("date,year,month,day,hour", [ARRIVAL.date(), *DATE, CLOCKS[0]], {}),
        ("date,hour", [ARRIVAL.date(), CLOCKS[0]], {}),
    ],
)
def test_hour_can_hold_whole_times(write, headings, columns, named):
    log = read_log(write(f"{headings},wait_min,service_min", [*columns, W1, D1]), columns=named)
    assert log.tickets["arrived"].to_list() == VISITS["a"].to_list()


def test_error_quotes_the_cells_of_a_joined_time(write):
    with pytest.raises(InputError, match=r"column year, month, day, hour, minute: .* 2027, 3, 1, 77, 5"):
        read_log(write("year,month,day,hour,minute,wait_min,service_min", [*DATE, 77, 5, W1, D1]))


@pytest.mark.slow
def test_id_that_hardly_repeats_is_no_employee_unless_named(write):
    path = write("arrived,started,ended,user_id", [*TIMES[:3], ROW % 190])
    log = read_log(path)
    assert log.tickets["server"].count() == 0
    assert any("user_id hardly ever repeats" in line for line in log.reading)
    assert read_log(path, columns={"server": "user_id"}).tickets["server"].n_unique() == 190


def test_values_never_overrule_a_named_duration(write):
    log = read_log(
        write("arrived,wait_min,service_min,other", ["a", W1, D1, D2]), columns={"service_min": "other"}
    )
    assert log.tickets["service_s"].mean() / 60 == pytest.approx(VISITS.select(D2.mean()).item(), abs=0.001)
