"""Figures from the records agree with the headline, and with the same figures taken from the raw tables."""

from __future__ import annotations

import json
import pickle
from dataclasses import replace
from pathlib import Path

import numpy as np
import polars as pl
import pytest
from tests.support.shortcuts import shorten_settling

import journeysim
from journeysim import InputError
from journeysim.answer.records import replaying
from journeysim.answer.records.lookup import can_answer, find_record_tables, save_record_tables
from journeysim.answer.records.table import RecordTable
from journeysim.market.projection import replication
from journeysim.running.caches import locate_cache_folder
from journeysim.running.execution import Execution
from journeysim.running.progress import Watchers
from journeysim.running.reuse.lookup import Reuse
from journeysim.scenario.questions.measures import DIMENSIONS, MEASURES, Limit, RecordQuestion as Question
from journeysim.statistics import estimate_mean

pytestmark = pytest.mark.rough_npv

(EARLIER,) = Path("tests/kept/3/runs").resolve().glob("a-quarter-of-loans-*")
BY_WAIT = Question("satisfaction", dimension="wait")
DESK = {
    "journey": "Desk",
    "arrivals": "11 per hour",
    "patience": "30 min",
    "segments": {"vip": {"share": "20%"}, "others": {"share": "80%"}},
    "staff": {"tellers": 1},
    "touchpoints": {"desk": {"served_by": "tellers", "service_time": "5 min"}},
}
PERMIT = {
    "journey": "Permit",
    "arrivals": "30 per day",
    "outcomes": {"granted": {"kind": "success"}},
    "staff": {"clerks": 1},
    "touchpoints": {
        "apply": {
            "served_by": "clerks",
            "service_time": "5 min",
            "next": [
                {"to": "collect", "after": {"constant": "7 days"}, "probability": "80%"},
                {"to": "check", "after": {"constant": "35 days"}},
            ],
        },
        "check": {"served_by": "clerks", "service_time": "5 min", "next": "collect"},
        "collect": {
            "served_by": "clerks",
            "service_time": "5 min",
            "next": [{"to": "leave", "outcome": "granted"}],
        },
    },
}


def simulate(journey, options=None, replications=3, **settings):
    scenario = {"scenario": "S", "journey": journey, "options": {"Today": {}, **(options or {})}, **settings}
    return journeysim.run(scenario, replications=replications, jobs=1, progress=None)


def ask(run, *questions):
    return find_record_tables(run, questions, Execution(jobs=1))


def read_values(run, question, column="value"):
    rows = ask(run, question)[0].to_frame(run.keys()).filter(option="Today")
    return dict(rows["group", column].iter_rows())


def forget(run):
    return replace(run, _record_tables={})


def forbid_replays(monkeypatch):
    monkeypatch.setattr(replaying, "run_chunks", lambda *_, **__: pytest.fail("simulated again"))


@pytest.fixture(scope="module")
def desk():
    return simulate(DESK, {"Two": {"set": {"staff.tellers": 2}}}, days=10)


@pytest.fixture(scope="module")
def town():
    """Return a market with two branches, whose slow cases outlast half of its two months."""
    market = {"months": 2, "branches": {"North": {"customers": 900}, "South": {"customers": 600}}}
    market["churn_per_year"] = "25%"  # which is matched in trial months that must leave no records
    with shorten_settling():
        yield simulate(PERMIT, replications=2, market=market, set={"behaviour.churn.moved": 0.1})


@pytest.mark.slow
def test_satisfaction_by_wait_is_that_of_the_visits(desk):
    visits = desk.visits.filter(option="Today").with_columns(weight=1 / pl.len().over("replication"))
    served = visits.filter(outcome="served")
    groups = {
        "all": visits,
        "under 2 min": served.filter(pl.col("wait_min") < 2),
        "10-15 min": served.filter(pl.col("wait_min").is_between(10, 15, closed="left")),
        "gave up": visits.filter(outcome="reneged"),
    }
    values, records = (read_values(desk, BY_WAIT, column) for column in ("value", "records"))
    for name, rows in groups.items():
        assert values[name] == pytest.approx(np.average(rows["score"] >= 0, weights=rows["weight"]))
        assert records[name] == rows.height
    assert [*values] == [
        "all", "under 2 min", "2-5 min", "5-10 min", "10-15 min", "15-30 min", "30 min or more", "gave up",
    ]  # fmt: skip
    assert read_values(desk, BY_WAIT, "thin") == {name: count < 100 for name, count in records.items()}


def test_longest_wait_of_one_segment_is_that_of_a_typical_replication(desk):
    waits = desk.visits.filter(option="Today", segment="vip").group_by("replication").agg(pl.max("wait_min"))
    expected, question = (
        estimate_mean(waits["wait_min"].to_numpy()),
        Question("wait", "longest", only=(Limit("segment", "vip"),)),
    )
    assert read_values(desk, question) == {"all": pytest.approx(expected.mean)}
    assert read_values(desk, question, "high") == {"all": pytest.approx(expected.high)}


@pytest.mark.slow
def test_a_count_has_the_stored_interval_and_difference(desk):
    rows = desk.table("cases by path").filter(group="desk")
    stored = desk.summary.filter(scope="all", metric="visits_per_day")
    assert rows["value", "low", "high"].to_numpy() == pytest.approx(stored["mean", "low", "high"].to_numpy())
    waits = desk.table("wait by month", option="Two").row(1, named=True)
    assert waits["difference"] == pytest.approx(desk["Two"]["wait_mean_min"] - desk["Today"]["wait_mean_min"])
    assert waits["significant"]


def test_a_stored_breakdown_has_the_same_tidy_table(desk, tmp_path):
    table = desk.table("satisfaction by segment")
    assert table.columns == desk.table("satisfaction by wait").columns
    stored = desk.summary.filter(option="Two", name="vip", metric="good_visits_fraction")
    assert table.filter(option="Two", group="vip")["value"].item() == pytest.approx(stored["mean"].item())
    file = journeysim.report.export(desk, "csv", tmp_path / "t.csv", table="satisfaction by segment")
    assert pl.read_csv(file)["group"].to_list() == ["all", "vip", "others"] * 2
    with pytest.raises(InputError, match="did you mean segments"):
        desk.table("segmnts")


@pytest.mark.slow
def test_slow_cases_count_although_they_began_in_the_warm_up():
    run = simulate(PERMIT, replications=2, days=10)
    assert run.cases["duration_min"].max() < 8 * 1440
    assert read_values(run, Question("days", "p90"))["all"] == pytest.approx(35, abs=0.3)
    assert [*read_values(run, BY_WAIT)][1:4] == ["under 3 days", "3-7 days", "7-14 days"]


@pytest.mark.slow
def test_calls_count_only_the_phone_and_wait_in_seconds():
    journey = {
        "journey": "Help",
        "arrivals": "400 per day",
        "needs": {"online": {"share": "50%", "start": "app"}, "direct": {"share": "50%", "start": "call"}},
        "staff": {"agents": 4},
        "touchpoints": {
            "app": {"channel": "app", "service_time": "2 min", "next": {"call": "10%", "leave": "90%"}},
            "call": {"channel": "phone", "served_by": "agents", "service_time": "5 min"},
        },
    }
    run = simulate(journey, replications=2, days=2)
    calls = run.steps.filter(touchpoint="call", need="online").height / 4
    assert read_values(run, Question("calls", dimension="need"))["online"] == pytest.approx(calls)
    assert [*read_values(run, BY_WAIT)][1:3] in (["no queue", "under 10 s"], ["no queue", "under 20 s"])


@pytest.mark.slow
def test_recorded_days_give_the_interval_between_days(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    counts = (10, 22, 16, 40, 25)
    times = [f"2027-03-0{day} 09:{minute:02}:00" for day, n in enumerate(counts, 1) for minute in range(n)]
    (tmp_path / "log.csv").write_text("\n".join(["at", *times]), encoding="utf-8")
    log = {"from_log": {"file": "log.csv", "time": "at"}}
    run = simulate(DESK | {"arrivals": log}, replications=2)
    expected = estimate_mean(np.array(counts, dtype=float))
    assert read_values(run, Question("cases", dimension="path"), "high")["desk"] == pytest.approx(
        expected.high
    )
    assert read_values(run, Question("visits", dimension="weekday"))["Thu"] == pytest.approx(40)


def test_what_a_run_lacks_is_known_without_a_replay(desk, monkeypatch):
    forbid_replays(monkeypatch)
    lacking = (
        Question("days", "p90"),
        Question("leaving", dimension="wait"),
        Question("wait", dimension="path"),
    )
    assert not any(can_answer(desk, each) for each in lacking)


@pytest.mark.slow
def test_a_saved_table_is_read_back_unless_it_covers_other_replications(desk, tmp_path, monkeypatch):
    (table,) = ask(desk, BY_WAIT)
    folder = desk.save(tmp_path / "run")
    save_record_tables(folder, [table])
    shorter = journeysim.open_run(folder)
    shorter = replace(shorter, scenario=shorter.scenario.overridden(2))
    assert ask(shorter, BY_WAIT)[0].get(0).records < table.get(0).records
    forbid_replays(monkeypatch)
    for run in (journeysim.open_run(folder), pickle.loads(pickle.dumps(desk))):
        assert ask(run, BY_WAIT)[0].to_frame(desk.keys()).equals(table.to_frame(desk.keys()))


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_a_later_question_comes_from_the_cache_unless_that_is_damaged(desk, tmp_path, monkeypatch):
    run, progress = journeysim.open_run(desk.save(tmp_path / "run")), []
    execution = Execution(jobs=1, reuse=Reuse(None), watchers=Watchers(lambda *done: progress.append(done)))
    find_record_tables(run, [BY_WAIT], execution)
    assert (progress[0], progress[-1]) == ((0, 6), (6, 6))
    entry = next(locate_cache_folder().glob("*.npy"))
    entry.write_bytes(entry.read_bytes()[:500] + b"damaged" + entry.read_bytes()[507:])
    find_record_tables(forget(run), [BY_WAIT], execution)
    assert progress[-1] in ((1, 1), (2, 2))  # an entry holds the replications of one batch
    longest = ask(desk, Question("wait", "longest"))[0].get(1).value
    forbid_replays(monkeypatch)
    assert find_record_tables(run, [Question("wait", "longest")], execution)[0].get(1).value == longest


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_a_market_is_replayed_from_its_stored_warm_up(monkeypatch):
    options = {"Two": {"set": {"staff.tellers": 2}, "cost_per_year": 9000}}
    run = simulate(DESK, options, replications=2, market={"customers": 1500, "months": 1})
    (expected,) = ask(forget(run), Question("leaving", dimension="wait"))
    monkeypatch.setattr(replication, "warm_up_market", lambda *_: pytest.fail("warmed up again"))
    (table,) = find_record_tables(run, [expected.question], Execution(jobs=1, reuse=Reuse(None)))
    assert table.to_document() == expected.to_document()


@pytest.mark.slow
def test_workers_give_the_same_table(desk):
    (table,) = find_record_tables(forget(desk), [BY_WAIT], Execution(jobs=2))
    assert table.to_document() == ask(desk, BY_WAIT)[0].to_document()


@pytest.mark.slow
def test_an_older_run_is_answered_only_if_its_replay_agrees():
    with pytest.raises(InputError, match=r"run it again with .*journeysim run .*scenario\.yaml"):
        ask(journeysim.open_run(EARLIER), BY_WAIT)
    desk = journeysim.open_run(next(EARLIER.parent.glob("a-second-cashier-*")))
    stored = desk[desk.scenario.baseline]["wait_mean_min"]
    assert ask(desk, Question("wait", dimension="hour"))[0].get(0).value == pytest.approx(stored)


@pytest.mark.slow
def test_every_measure_and_dimension_is_answered_with_the_headline_total(town):
    pairs = [Question(measure, dimension="segment") for measure in MEASURES]
    pairs += [Question(measure, dimension=by) for measure in ("cases", "wait", "churn") for by in DIMENSIONS]
    pairs += [Question("bad stories", dimension="branch"), Question("cases", dimension="path")]
    tables = ask(town, *(each for each in pairs if can_answer(town, each)))
    assert {each.reading.measure for each in tables} == {*MEASURES}
    assert {each.question.dimension for each in tables} == {*DIMENSIONS} - {"time"}  # which only limits
    for table in tables:
        assert not table.is_empty, table.question
        restored = RecordTable.from_document(json.loads(json.dumps(table.to_document(), allow_nan=False)))
        assert restored.to_frame(["Today"]).equals(table.to_frame(["Today"]))
    stories = read_values(town, Question("bad stories", dimension="branch"))
    assert stories["North"] + stories["South"] == pytest.approx(town["Today"]["told_bad"])


@pytest.mark.slow
def test_a_market_knows_the_paths_that_began_in_its_warm_up(town):
    shares = read_values(town, Question("cases", dimension="path"), "share")
    assert shares["apply > check > collect"] == pytest.approx(0.2, abs=0.03)
    assert all(path.startswith("apply") for path in shares.keys() - {"all"})


@pytest.mark.slow
def test_customer_months_are_the_spells_of_the_table_of_customers(town):
    months = town.table("customer-months")
    spells = months.group_by("spell_id", "replication", "customer_id").agg(
        entry=pl.min("start"), duration=pl.max("stop"), churned=pl.sum("churned"), months=pl.len()
    )
    columns = ["replication", "customer_id", "entry", "duration", "churned"]
    assert spells["spell_id"].is_unique().all()
    assert (spells["months"] == spells["duration"] - spells["entry"]).all()
    assert sorted(spells[columns].rows()) == sorted(town.customers[columns].rows())
    assert spells.select(pl.struct("replication", "customer_id").is_duplicated().any()).item()
    keys = ["replication", "customer_id"]
    waits = town.visits.group_by(keys).agg(pl.max("wait_min")).join(months.group_by(keys).max(), keys)
    assert waits["wait_max_min"].to_numpy() == pytest.approx(waits["wait_min"].to_numpy())
    assert months["visits"].sum() == town.visits.height


@pytest.mark.slow
def test_small_replications_are_tabulated_together_with_the_same_answers(monkeypatch):
    run, batches, tabulate = simulate(PERMIT, replications=4, days=3), [], replaying.tabulate_branch
    questions = BY_WAIT, Question("wait", "p90", "hour"), Question("cases", dimension="path")
    monkeypatch.setattr("journeysim.running.parallel.processes.CHUNK_SECONDS", 1e6)
    monkeypatch.setattr(replaying, "tabulate_branch", lambda *given: batches.append(1) or tabulate(*given))
    together = [table.to_document() for table in ask(run, *questions)]
    assert len(batches) == 2  # the first replication is timed alone
    monkeypatch.setattr(replaying, "_BATCH_ROWS", 1)
    assert [table.to_document() for table in ask(forget(run), *questions)] == together
    assert len(batches) == 2 + 4


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_cached_batches_serve_shorter_and_longer_runs():
    for replications in (4, 3, 6):
        run = simulate(DESK, replications=replications, days=2)
        (cached,) = find_record_tables(run, [BY_WAIT], Execution(jobs=1, reuse=Reuse(None)))
        assert cached.to_document() == ask(forget(run), BY_WAIT)[0].to_document()
