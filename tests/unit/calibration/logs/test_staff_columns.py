"""Of two columns that are headed like employees, the one whose people serve one case at a time is used."""

from __future__ import annotations

from datetime import datetime, timedelta

import polars as pl
import pytest

from journeysim.calibration import read_log
from journeysim.calibration.logs.step_logs import read_step_log
from journeysim.tables.logs.stage_columns import find_stages

pytestmark = pytest.mark.slow

WORKERS, OWNERS = {"Ana", "Bo", "Cy", "Di"}, {"Kim", "Lee", "Max"}


@pytest.fixture
def work():
    """Return the services of four employees, for cases that belong to three others."""
    rows = []
    for at in range(160):
        start = datetime.fromisoformat("2027-03-01 09:00") + timedelta(
            days=at // 80, seconds=at % 80 * 150 + at * 7 % 20
        )
        times = (
            start - timedelta(seconds=at * 37 % 200),
            start,
            start + timedelta(seconds=300 + at * 53 % 270),
        )
        rows.append((f"T{at}", *times, sorted(OWNERS)[at * at // 7 % 3], sorted(WORKERS)[at % 4]))
    return pl.DataFrame(rows, ["Ticket", "Arrived", "Started", "Ended", "owner", "worker"], orient="row")


@pytest.fixture
def save(tmp_path):
    def save_log(rows, owner, worker):
        rows.rename({"owner": owner, "worker": worker}).write_csv(path := tmp_path / "log.csv")
        return path

    return save_log


def to_events(work, column, **words):
    events = (work.with_columns(pl.lit(word).alias(column), Time=time) for time, word in words.items())
    return pl.concat(events).drop("Arrived", "Started", "Ended").sort("Time")


@pytest.mark.parametrize("headings", [("Agent", "Handled by"), ("Handled by", "Agent"), ("柜员", "客户经理")])
def test_ticket_log(work, save, headings):
    assert {*read_log(save(work, *headings)).tickets["server"]} == WORKERS


def test_named_column_is_kept(work, save):
    path = save(work, "Agent", "Handled by")
    assert {*read_log(path, columns={"server": "Agent"}).tickets["server"]} == OWNERS
    (path.parent / "journeysim-columns.yaml").write_text("tickets: {server: Agent}\n", encoding="utf-8")
    assert {*read_log(path).tickets["server"]} == OWNERS


def test_ids_of_customers_are_no_employees(work, save):
    rows = work.with_columns(worker=pl.format("U{}", pl.int_range(pl.len()) % 100))
    assert {*read_log(save(rows, "Agent", "User")).tickets["server"]} == OWNERS


def test_counters_of_two_branches_still_reveal_the_branches(work, save):
    seat = pl.int_range(pl.len()) % 4
    rows = work.with_columns(
        owner=seat % 2 + 1, Xq=pl.when(seat < 2).then(pl.lit("N")).otherwise(pl.lit("S"))
    )
    log = read_log(save(rows, "Counter", "Employee"), place="N")
    assert (log.tickets.height, {*log.tickets["server"]}) == (80, {"1", "2"})


def test_events_of_tickets(work, save):
    events = to_events(work, "Event", Arrived="issued", Started="called", Ended="finished")
    assert {*read_log(save(events, "Agent", "Handled by")).tickets["server"]} == WORKERS


@pytest.mark.parametrize("has_events", [False, True])
@pytest.mark.parametrize("headings", [("Resource", "User"), ("User", "Resource"), ("Agent", "Handled by")])
def test_log_of_cases(work, save, headings, has_events):
    steps = work.rename({"Ticket": "Case"}).with_columns(Activity=pl.lit("check"))
    steps = to_events(steps, "Lifecycle", Started="start", Ended="complete") if has_events else steps
    path = save(steps, *headings)
    assert {*read_step_log([path]).rows["resource"]} == WORKERS
    assert {*read_step_log([path], columns={"server": headings[0]}).rows["resource"]} == OWNERS


def test_stage_of_a_visit(work):
    names = {"Started": "Adviser start", "Ended": "Adviser end", "owner": "Adviser", "worker": "Adviser ID"}
    (stage,) = find_stages(work.rename(names))
    assert stage.columns["server"] == "Adviser ID"
