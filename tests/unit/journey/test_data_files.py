"""Data files of a map: recorded arrivals, empirical values, allowed locations and invalid files."""

# ruff: noqa: DTZ001, E501 (logs hold local times; one case a line reads best)

from __future__ import annotations

import pickle
import sys
from datetime import date, datetime, time
from pathlib import Path
from typing import Any

import numpy as np
import polars as pl
import pytest
from tests.support.strategies import Data, to_text

from journeysim.errors import InputError
from journeysim.journey.expected.workload import compute_arrival_mix, find_overloads
from journeysim.journey.load import load_journey, parse_journey
from journeysim.journey.schema.model import Journey

LOG: Data = {"file": "log.csv", "time": "at", "segment": "who", "need": "why"}

CSV = """\
at,who,why,wait,became
2027-01-05 09:30:30,vip,cash,1.5,served
2027-01-04 09:00,regular,advice,,reneged
2027-01-04T10:15:00.5,regular,cash,0,
"""


def recorded_map(log: Data | None = None, **more: Any) -> Data:
    """Return a map with recorded arrivals and no segment or need shares."""
    data: Data = {
        "journey": "recorded",
        "hours": {"open": "09:00", "close": "17:00"},
        "segments": {"regular": {}, "vip": {}},
        "needs": {"cash": {"start": "counter"}, "advice": {"start": "counter"}},
        "arrivals": {"from_log": LOG if log is None else log},
        "staff": {"tellers": {"count": 2, "serves": ["line"]}},
        "queues": {"line": {}},
        "touchpoints": {
            "counter": {"stage": "Transact", "queue": "line", "service_time": {"constant": "5 min"}}
        },
    }
    return {**data, **more}


def load(folder: Path, data: Data) -> Journey:
    file = folder / "map.yaml"
    file.write_text(to_text(data), encoding="utf-8")
    return load_journey(file, "maps/map.yaml")


def collect_errors(folder: Path, data: Data) -> list[str]:
    with pytest.raises(InputError) as caught:
        load(folder, data)
    return [str(problem) for problem in caught.value.problems]


def values_map(**empirical: Any) -> Data:
    service = {"empirical": {"file": "values.csv", "column": "secs", "unit": "s", **empirical}}
    shares = {"segments": {"regular": {"share": 1}}, "needs": {"cash": {"share": 1, "start": "counter"}}}
    points = {"counter": {"stage": "Transact", "queue": "line", "service_time": service}}
    return recorded_map(arrivals={"per_hour": 5}, touchpoints=points, **shares)


def test_recorded_arrivals_from_csv(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text(CSV, encoding="utf-8")
    log = {**LOG, "observed": {"wait": "wait", "outcome": "became"}}
    journey = load(tmp_path, recorded_map(log))
    recorded = journey.arrivals.recorded
    assert recorded is not None
    assert recorded.dates == (date(2027, 1, 4), date(2027, 1, 5))
    assert recorded.day.tolist() == [1, 0, 0]
    assert recorded.minute == pytest.approx([570.5, 540, 615 + 0.5 / 60])
    assert recorded.segment is not None
    assert recorded.need is not None
    assert recorded.observed_wait_min is not None
    assert recorded.segment.tolist() == [1, 0, 0]
    assert recorded.need.tolist() == [0, 1, 0]
    assert np.isnan(recorded.observed_wait_min).tolist() == [False, True, False]
    assert recorded.observed_outcome == ("served", "reneged", "")
    assert compute_arrival_mix(journey) == pytest.approx(np.array([[1, 1], [1, 0]]) / 3)
    assert journey.arrivals.per_hour is None


LENGTHS = "at,who,why,long\n2027-01-05 09:30,vip,cash,0.25\n2027-01-05 09:40,vip,cash,\n2027-01-05 09:50,vip,cash,{}\n"


@pytest.mark.slow
def test_recorded_service_times_belong_to_touchpoint(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text(LENGTHS.format(0.5), encoding="utf-8")
    journey = load(tmp_path, recorded_map({**LOG, "service": {"counter": "long"}}))
    recorded = journey.arrivals.recorded
    assert recorded is not None
    np.testing.assert_equal(recorded.service["counter"], [0.25, np.nan, 0.5])
    # Removing a touchpoint also removes its recorded service times.
    desk = {"stage": "Transact", "queue": "line", "service_time": {"constant": "3 min"}}
    changes = {"touchpoints.desk": desk, "needs.cash.start": "desk", "needs.advice.start": "desk"}
    changed = journey.patched(changes, ["touchpoints.counter"]).arrivals.recorded
    assert changed is not None
    assert not changed.service
    (message,) = collect_errors(tmp_path, recorded_map({**LOG, "service": {"No. 3": "long"}}))
    assert 'arrivals.from_log.service."No. 3": unknown touchpoint' in message
    (message,) = collect_errors(tmp_path, recorded_map({**LOG, "service": {"counter": "lang"}}))
    assert "arrivals.from_log.service.counter: the data file has no such column" in message


@pytest.mark.parametrize("cell", ["7.5", "0", "1", "-0.1", "long"])
def test_recorded_service_time_must_be_quantile(cell: str, tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text(LENGTHS.format(cell), encoding="utf-8")
    (message,) = collect_errors(tmp_path, recorded_map({**LOG, "service": {"counter": "long"}}))
    assert f"row 3, column long: a share above 0 and below 1 is required, found {cell}" in message


@pytest.mark.parametrize(
    "form", ["datetime", "datetime with zone", "date and time", "texts", "date and datetime"]
)
def test_recorded_arrivals_from_parquet(tmp_path: Path, form: str) -> None:
    moments = [datetime(2027, 1, 4, 9, 30, 30), datetime(2027, 1, 6, 23, 59, 59, 500_000)]
    log = {"file": "log.parquet", "time": "at", "segment": "who", "need": "why"}
    frame = pl.DataFrame({"at": moments, "who": ["vip", "regular"], "why": ["cash", "cash"]})
    if form == "datetime with zone":
        frame = frame.with_columns(pl.col("at").dt.replace_time_zone("Asia/Shanghai"))
    if form in {"date and time", "texts", "date and datetime"}:
        log["day"] = "day"
        frame = frame.with_columns(pl.col("at").dt.date().alias("day"))
        if form != "date and datetime":
            frame = frame.with_columns(pl.col("at").dt.time())
    if form == "texts":
        frame = frame.with_columns(pl.col("at").dt.to_string("%H:%M:%S%.3f"), pl.col("day").cast(pl.String))
    frame.with_columns(pl.col("who").cast(pl.Categorical)).write_parquet(tmp_path / "log.parquet")
    recorded = load(tmp_path, recorded_map(log)).arrivals.recorded
    assert recorded is not None
    assert recorded.dates == (date(2027, 1, 4), date(2027, 1, 6))
    assert recorded.minute == pytest.approx([570.5, 1439 + 59.5 / 60])
    assert recorded.observed_outcome is None


def test_shares_are_required_if_log_lacks_segment_and_need(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text(CSV, encoding="utf-8")
    messages = collect_errors(tmp_path, recorded_map({"file": "log.csv", "time": "at"}))
    assert sum("the key share is missing" in message for message in messages) == 4
    shared = recorded_map(
        {"file": "log.csv", "time": "at"},
        segments={"regular": {"share": 0.75}, "vip": {"share": 0.25}},
        needs={"cash": {"share": 0.5, "start": "counter"}, "advice": {"share": 0.5, "start": "counter"}},
    )
    journey = load(tmp_path, shared)
    assert journey.arrivals.recorded is not None
    assert journey.arrivals.recorded.segment is None
    assert compute_arrival_mix(journey) == pytest.approx(np.array([[0.375, 0.375], [0.125, 0.125]]))


def test_patched_map_reloads_log(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text(CSV, encoding="utf-8")
    journey = load(tmp_path, recorded_map())
    assert journey.patched({"staff.tellers.count": 3}).arrivals.recorded is not None
    live = journey.patched(
        {"arrivals.per_hour": 5, "segments.regular.share": 1, "segments.vip.share": 0, "needs.cash.share": 1, "needs.advice.share": 0},
        ["arrivals.from_log"],
    )  # fmt: skip
    assert live.arrivals.recorded is None


@pytest.mark.parametrize(
    ("row", "words"),
    [
        ("2027-01-04,vip,cash", "row 2, column at: a date and time is required, found 2027-01-04"),
        ("2027-13-04 09:00,vip,cash", "row 2, column at: a date and time is required"),
        ("2027-01-04 24:00,vip,cash", "row 2, column at: a date and time is required"),
        ("2027-01-04 09:60,vip,cash", "row 2, column at"),
        ("32.13.2027 09:00,vip,cash", "row 2, column at"),
        (",vip,cash", "row 2, column at: a date and time is required, found nothing"),
        (
            "2027-01-04 09:00,vipp,cash",
            "row 2, column who: unknown segment, found vipp, hint: did you mean vip?",
        ),
        ("2027-01-04 09:00,,cash", "row 2, column who: unknown segment, found nothing"),
        (
            "2027-01-04 09:00,vip,loan",
            "row 2, column why: unknown need, found loan, hint: known: cash, advice",
        ),
    ],
)
def test_invalid_rows_are_reported(tmp_path: Path, row: str, words: str) -> None:
    (tmp_path / "log.csv").write_text(f"at,who,why\n2027-01-04 09:00,vip,cash\n{row}\n", encoding="utf-8")
    (message,) = collect_errors(tmp_path, recorded_map())
    assert message.startswith("maps/log.csv:3:1: ")
    assert words in message


def test_non_arrival_rows_are_ignored_with_warning(tmp_path: Path) -> None:
    rows = [f"B{number:02d},2027-01-04 09:{number:02d}:07,vip,cash" for number in range(40)]
    rows[11] = rows[11].replace("2027-", "2012-")
    rows[12] = "B12,,vip,cash"
    rows[13] += ",extra"
    text = "\n".join(
        ["ticket;at;who;why", *(row.replace(",", ";") for row in [*rows, rows[20], "Total,40,,"])]
    )
    (tmp_path / "log.csv").write_text(text, encoding="utf-16")
    journey = load(tmp_path, recorded_map())
    recorded = journey.arrivals.recorded
    assert recorded is not None
    assert recorded.dates == (date(2027, 1, 4),)
    assert len(recorded.minute) == 37
    warnings = [str(warning) for warning in journey.warnings]
    assert all(warning.startswith("maps/map.yaml:") for warning in warnings)
    for words in (
        "more cells than the table has columns (1): left out, such as maps/log.csv, row 14: B13, 2027",
        "a record with no arrival, start or end time (1): left out, such as maps/log.csv, row 13: B12",
        "no timestamp, as in totals, titles and empty rows (1): left out, such as maps/log.csv, row 42",
        "a duplicate ticket (1): left out",
        (
            "a date more than 31 days away from all other dates (1): left out, such as maps/log.csv, row 12: "
            "B11, 2012-01-04"
        ),
    ):
        assert sum(words in warning for warning in warnings) == 1, warnings


def test_observed_waits_and_outcomes_are_validated(tmp_path: Path) -> None:
    rows = (
        "at,wait,became\n2027-01-04 09:00,-1,served\n2027-01-04 09:00,soon,gone\n2027-01-04 09:00,3,served\n"
    )
    (tmp_path / "log.csv").write_text(rows, encoding="utf-8")
    log = {"file": "log.csv", "time": "at", "observed": {"wait": "wait", "outcome": "became"}}
    data = recorded_map(log, segments={"r": {"share": 1}}, needs={"n": {"share": 1, "start": "counter"}})
    messages = collect_errors(tmp_path, data)
    assert [message.split(":")[1] for message in messages] == ["2", "3", "3"]
    assert "row 1, column wait: a duration of 0 minutes or more is required, found -1" in messages[0]
    assert "row 2, column became: unknown outcome, found gone, hint: known: served" in messages[1]
    assert "found soon" in messages[2]


def test_ambiguous_date_requires_date_order(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text("at,who,why\n04/01/2027 09:12,vip,cash\n", encoding="utf-8")
    (message,) = collect_errors(tmp_path, recorded_map())
    assert message.endswith(
        "found 04/01/2027 09:12, hint: specify the order with date_order: dmy or date_order: mdy"
    )
    for order, day in (("dmy", date(2027, 1, 4)), ("mdy", date(2027, 4, 1))):
        recorded = load(tmp_path, recorded_map({**LOG, "date_order": order})).arrivals.recorded
        assert recorded is not None
        assert recorded.dates == (day,)


def test_log_with_several_branches_requires_place(tmp_path: Path) -> None:
    rows = ["2027-01-04 09:12,vip,cash,North", "2027-01-04 09:14,vip,cash,South"]
    (tmp_path / "log.csv").write_text("\n".join(["at,who,why,branch", *rows]), encoding="utf-8")
    (message,) = collect_errors(tmp_path, recorded_map())
    assert message.endswith(
        "from_log.place: the records cover several branches, so choose one, hint: one of North, South"
    )
    recorded = load(tmp_path, recorded_map({**LOG, "place": "South"})).arrivals.recorded
    assert recorded is not None
    assert recorded.minute.tolist() == [9 * 60 + 14]


def test_line_number_accounts_for_title_rows(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text(
        f"Tickets of January\n\n{CSV}2027-01-04 09:00,nobody,cash,1,served\n", encoding="utf-8"
    )
    assert collect_errors(tmp_path, recorded_map())[0].startswith(
        "maps/log.csv:7:1: row 4, column who: unknown segment"
    )


def test_many_invalid_rows_are_summarised(tmp_path: Path) -> None:
    rows = "".join(f"2027-01-04 09:00,x{number},cash\n" for number in range(500))
    (tmp_path / "log.csv").write_text(f"at,who,why\n{rows}", encoding="utf-8")
    messages = collect_errors(tmp_path, recorded_map())
    assert len(messages) == 11
    assert "and 490 more rows like these" in messages[-1]


def test_parquet_row_is_reported_without_line_number(tmp_path: Path) -> None:
    pl.DataFrame({"at": [datetime(2027, 1, 4, 9)], "who": ["x"], "why": ["cash"]}).write_parquet(
        tmp_path / "log.parquet"
    )
    (message,) = collect_errors(tmp_path, recorded_map({**LOG, "file": "log.parquet"}))
    assert message.startswith("maps/log.parquet: row 1, column who: unknown segment, found x")


@pytest.mark.parametrize(
    ("columns", "log", "words"),
    [
        ({"at": [5.0]}, {}, "arrivals.from_log.time: a column of dates with times is required, found 5.0"),
        ({"at": [time(9)]}, {}, "arrivals.from_log.time: a column of dates with times is required, found 09:00:00"),
        ({"at": [True], "d": [date(2027, 1, 4)]}, {"day": "d"}, "arrivals.from_log.time: a column of dates with times"),
        ({"at": [time(9)], "d": [5]}, {"day": "d"}, "arrivals.from_log.day: a column of dates is required, found 5"),
        ({"at": [datetime(2027, 1, 4)], "who": [5]}, {"segment": "who"}, "arrivals.from_log.segment: a column of text is required"),
        ({"at": [datetime(2027, 1, 4)], "w": ["x"]}, {"observed": {"wait": "w"}}, "column w: a duration of 0 minutes or more is required, found x"),
        ({"at": [datetime(2027, 1, 4)], "w": [True]}, {"observed": {"wait": "w"}}, "arrivals.from_log.observed.wait: a column of numbers"),
    ],
    ids=str,
)  # fmt: skip
def test_column_of_wrong_type_is_rejected(tmp_path: Path, columns: Data, log: Data, words: str) -> None:
    pl.DataFrame(columns).write_parquet(tmp_path / "log.parquet")
    shares = {"segments": {"regular": {"share": 1}}, "needs": {"cash": {"share": 1, "start": "counter"}}}
    (message,) = collect_errors(
        tmp_path, recorded_map({"file": "log.parquet", "time": "at", **log}, **shares)
    )
    assert words in message


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("missing.csv", "this data file does not exist, found missing.csv"),
        ("../outside.csv", "data files must be in the map's folder or a subfolder, found ../outside.csv"),
        ("/etc/passwd", "data files must be in the map's folder or a subfolder"),
        ("below/../../outside.csv", "data files must be in the map's folder or a subfolder"),
        ("link.csv", "data files must be in the map's folder or a subfolder, found link.csv"),
        ("linked/outside.csv", "data files must be in the map's folder or a subfolder"),
        ("loop.csv", "data file"),
        ("below", "this data file does not exist"),
        ("map.yaml", "a .csv, .xlsx or .parquet file is required, found map.yaml"),
        ("a\0b.csv", "the data file cannot be found"),
        ("x" * 5000, "does not exist"),
        ("", "this data file does not exist"),
        ("empty.csv", "the data file is empty"),
        ("header.csv", "the data file has no rows"),
        ("broken.parquet", "the data file cannot be read"),
        ("cut.parquet", "the data file cannot be read"),
        ("other.csv", "the data file has no such column, found at, hint: did you mean art?"),
    ],
)
def test_unusable_file_is_rejected(tmp_path: Path, name: str, words: str) -> None:
    folder = tmp_path / "maps"
    (folder / "below").mkdir(parents=True)
    (tmp_path / "outside.csv").write_text(CSV, encoding="utf-8")
    (folder / "link.csv").symlink_to(tmp_path / "outside.csv")
    (folder / "linked").symlink_to(tmp_path)
    (folder / "loop.csv").symlink_to(folder / "loop.csv")
    (folder / "empty.csv").write_text("", encoding="utf-8")
    (folder / "header.csv").write_text("at,who,why\n", encoding="utf-8")
    (folder / "broken.parquet").write_bytes(b"PAR1" + bytes(range(256)) + b"PAR1")
    pl.DataFrame({"at": [1] * 1000}).write_parquet(folder / "cut.parquet")
    (folder / "cut.parquet").write_bytes((folder / "cut.parquet").read_bytes()[:-20])
    (folder / "other.csv").write_text("art,who,why\n1,2,3\n", encoding="utf-8")
    (message,) = collect_errors(folder, recorded_map({**LOG, "file": name}))
    assert message.startswith("maps/map.yaml:")
    assert words in message


def test_symlink_into_subfolder_is_accepted(tmp_path: Path) -> None:
    (tmp_path / "data").mkdir()
    (tmp_path / "data" / "real.csv").write_text(CSV, encoding="utf-8")
    (tmp_path / "log.csv").symlink_to(tmp_path / "data" / "real.csv")
    assert load(tmp_path, recorded_map()).arrivals.recorded is not None
    assert load(tmp_path, recorded_map({**LOG, "file": "data/real.csv"})).arrivals.recorded is not None


@pytest.mark.slow
def test_file_sizes_are_limited(tmp_path: Path) -> None:
    (tmp_path / "values.csv").write_text("secs\n" + "1\n" * 1_000_001, encoding="utf-8")
    assert "a distribution can have at most 1000000 values" in collect_errors(tmp_path, values_map())[0]
    log = tmp_path / "log.csv"
    log.write_text("at,who,why\n" + ",,\n" * 5_000_001, encoding="utf-8")
    assert "a data file must not have more than 5000000 rows" in collect_errors(tmp_path, recorded_map())[0]
    with log.open("wb") as file:
        file.truncate(500_000_001)
    assert "a data file must not be larger than 500 MB" in collect_errors(tmp_path, recorded_map())[0]


def test_empirical_values_are_read_from_file(tmp_path: Path) -> None:
    (tmp_path / "values.csv").write_text("x,secs\na,30\nb, 90 \n", encoding="utf-8")
    service = load(tmp_path, values_map()).touchpoints["counter"].service_time
    assert service.params.values_min == pytest.approx((0.5, 1.5))
    assert service.mean_min() == pytest.approx(1)
    pl.DataFrame({"secs": [60, 180]}).write_parquet(tmp_path / "values.parquet")
    service = (
        load(tmp_path, values_map(file="values.parquet", unit="min")).touchpoints["counter"].service_time
    )
    assert service.params.values_min == (60.0, 180.0)


@pytest.mark.parametrize(
    ("rows", "minutes"),
    [
        ("a;1.250,5\nb;30\n", (20.841667, 0.5)),
        ('a,"1,250.5"\nb,30\n', (20.841667, 0.5)),
        ("a;121.250\nb;30.000\n", (2.020833, 0.5)),
        ("a,7.125\nb,3\n", (0.11875, 0.05)),
        ("a\t1 250\nb\t30\n", (20.833333, 0.5)),
    ],
)
def test_numbers_are_parsed_in_common_formats(
    tmp_path: Path, rows: str, minutes: tuple[float, float]
) -> None:
    (tmp_path / "values.csv").write_text(f"x{rows[1]}secs\n{rows}", encoding="utf-8")
    service = load(tmp_path, values_map()).touchpoints["counter"].service_time
    assert service.params.values_min == pytest.approx(minutes, abs=1e-6)


def test_names_match_after_unicode_normalisation(tmp_path: Path) -> None:
    need, copied = "Überweisung groß", "U\u0308berweisung\u00a0groß"
    (tmp_path / "log.csv").write_text(
        f"at,warum\u00a0hier\n2027-01-04\u00a009:00,{copied}\n", encoding="utf-8"
    )
    data = recorded_map(
        {"file": "log.csv", "time": "at", "need": "warum hier"}, needs={need: {"start": "counter"}}
    )
    data["segments"] = {"regular": {"share": 1}}
    assert load(tmp_path, data).arrivals.recorded.minute.tolist() == [540]
    text = to_text({**data, "needs": {copied: {"start": "counter"}}})
    assert list(parse_journey(text, "map.yaml", tmp_path).needs) == [need]


def test_ambiguous_thousands_separator_is_rejected(tmp_path: Path) -> None:
    (tmp_path / "values.csv").write_text("x;secs\na;1.250\nb;30\n", encoding="utf-8")
    (message,) = collect_errors(tmp_path, values_map())
    assert (
        "a number is ambiguous (decimal mark or thousands separator), found 1.250, hint: write 1250, or "
        "1.2500"
    ) in message


@pytest.mark.parametrize("cell", ["-5", "", "x", "nan", "inf", "1e300"])
def test_invalid_empirical_value_is_rejected(tmp_path: Path, cell: str) -> None:
    (tmp_path / "values.csv").write_text(f"secs,x\n30,a\n{cell},b\n", encoding="utf-8")
    (message,) = collect_errors(tmp_path, values_map())
    assert message.startswith("maps/values.csv:3:1: row 2, column secs: a duration between 0 and 10 years")


def test_file_and_map_errors_are_reported_together(tmp_path: Path) -> None:
    data = values_map(file="missing.csv")
    data["segments"]["regular"]["share"] = 0.5
    data["currncy"] = "CNY"
    messages = collect_errors(tmp_path, data)
    assert len(messages) == 3
    assert any("this data file does not exist" in message for message in messages)


def test_arrivals_outside_opening_hours_warn_or_fail(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text(CSV, encoding="utf-8")
    journey = load(tmp_path, recorded_map(hours={"open": "09:15", "close": "10:00"}))
    assert ["found 2 of 3" in str(warning) for warning in journey.warnings] == [True]
    (message,) = collect_errors(tmp_path, recorded_map(hours={"open": "11:00", "close": "12:00"}))
    assert "arrivals.from_log: no recorded arrival is within the opening hours" in message
    closed = {"hours": {"wed": {"open": "09:00", "close": "17:00"}}}
    assert "no recorded arrival is within" in collect_errors(tmp_path, recorded_map(**closed))[0]


def test_rate_settings_have_no_effect_on_log(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text(CSV, encoding="utf-8")
    arrivals = {"from_log": LOG, "day_cv": 0.5, "day_of_week": {"mon": 2}}
    journey = load(tmp_path, recorded_map(arrivals=arrivals))
    assert sum("has no effect on recorded arrivals" in str(warning) for warning in journey.warnings) == 2
    both = recorded_map(arrivals={"from_log": LOG, "per_hour": 5})
    assert "either per_hour or from_log is required, found both" in collect_errors(tmp_path, both)[0]


def test_load_of_recorded_arrivals_is_mean_over_days(tmp_path: Path) -> None:
    rows = "".join(
        f"2027-01-0{4 + day} 11:{minute:02d},regular,cash\n" for day in range(2) for minute in range(60)
    )
    (tmp_path / "log.csv").write_text(f"at,who,why\n{rows}", encoding="utf-8")
    (overload,) = find_overloads(load(tmp_path, recorded_map()))
    # There are 60 arrivals an hour at 5 min each, and two tellers.
    assert overload.description == "2.50 times capacity from 11:00 to 12:00"


@pytest.mark.slow
def test_loading_map_imports_neither_scipy_nor_matplotlib() -> None:
    import subprocess

    code = (
        "import sys; from tests.support.example_map import EXAMPLE; from journeysim.journey.load import parse_journey;"
        "parse_journey(EXAMPLE, 'x');"
        "print([name for name in ('scipy', 'matplotlib') if name in sys.modules])"
    )
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "[]"


def test_journey_survives_pickling(tmp_path: Path) -> None:
    (tmp_path / "log.csv").write_text(CSV, encoding="utf-8")
    journey = load(tmp_path, recorded_map(hours={"open": "09:15", "close": "10:00"}))
    unpickled = pickle.loads(pickle.dumps(journey))
    assert unpickled.model_dump() == journey.model_dump()
    assert unpickled.warnings == journey.warnings
    assert len(unpickled.warnings) == 1
    assert unpickled.document.data == journey.document.data
    assert unpickled.arrivals.recorded.minute.tolist() == journey.arrivals.recorded.minute.tolist()  # type: ignore[union-attr]
    assert unpickled.patched({"staff.tellers.count": 1}).arrivals.recorded is not None
