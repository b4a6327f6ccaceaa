"""Breakdowns whose right values are known. `tests/property/test_figure_laws.py` has the general laws."""

import re
from dataclasses import replace

import polars as pl
import pytest
from tests.support.shortcuts import shorten_settling

import journeysim
from journeysim.answer.records.lookup import find_record_tables
from journeysim.answer.records.table import Note
from journeysim.answer.short.replies import route_question
from journeysim.running.execution import Execution
from journeysim.scenario.questions.measures import RecordQuestion

pytestmark = [pytest.mark.slow, pytest.mark.rough_npv]

COUNTER = {"served_by": "tellers", "service_time": "5 min"}
BRANCH = {
    "journey": "Branch",
    "hours": {"mon-fri": "09:00-17:00"},
    "arrivals": "20 per hour",
    "patience": "10-30 min",
    "staff": {"tellers": 2},
    "touchpoints": {"counter": COUNTER},
}


def simulate(changes, option=None, **settings):
    options = {"Today": {}} | ({"Other": option} if option else {})
    scenario = {"scenario": "S", "journey": BRANCH | changes, "options": options, "replications": 2}
    return journeysim.run(scenario | settings, jobs=1, progress=None)


def replay(run, question):
    """Compute a question's table, if it needs one, without starting other processes."""
    route = route_question(run, question)
    return find_record_tables(run, [route] if isinstance(route, RecordQuestion) else [], Execution(jobs=1))


def read(run, question, column="value", option="Today"):
    replay(run, question)
    return dict(run.table(question).filter(option=option)["group", column].rows())


@pytest.fixture(scope="module")
def market():
    with shorten_settling():
        size = {"customers": 1000, "months": 3, "warm_up_months": 1}
        run = simulate({"arrivals": "4 per hour", "margin_per_year": 300}, market=size, replications=5)
        yield run, run.table("customer-months")


@pytest.fixture(scope="module")
def saturday():
    segments = {"senior": {"share": "30%"}, "regular": {"share": "50%"}, "premier": {"share": "20%"}}
    return simulate({"segments": segments}, {"hours.sat": "09:00-12:00"}, days=10)


def test_churn_by_tenure_has_no_trend_that_the_replications_lack(market):
    run, months = market
    risk, start = pl.col("churn_probability"), pl.col("start")
    ratio = risk.filter(start >= 12, start < 36).mean() / risk.filter(start >= 120).mean()
    ratios, shown = months.group_by("replication").agg(ratio=ratio)["ratio"], read(run, "churn by tenure")
    assert ratios.min() <= shown["1-3 years"] / shown["10 years or more"] <= ratios.max()


def test_total_churn_is_that_of_the_only_segment_and_lies_among_the_months(market):
    run, _months = market
    total, by_month = run["Today"]["churn_per_year"], read(run, "churn by month")
    assert by_month.pop("all") == pytest.approx(total)
    assert min(by_month.values()) <= total <= max(by_month.values())
    assert run.table("churn by segment")["value"][-1] == pytest.approx(total)


def test_customer_months_give_the_stored_losses_without_their_weights(market):
    run, months = market
    assert not {"customer_months", "lost"} & {*months.columns}
    assert months["churn_probability"].sum() / 5 == pytest.approx(run["Today"]["lost"], rel=0.02)


def test_daily_parts_use_the_days_of_their_total(saturday):
    parts = read(saturday, "visits by segment", option="Other")
    assert parts.pop("all") == pytest.approx(sum(parts.values()))


def test_time_by_segment_has_a_row_for_each(saturday):
    text = str(saturday.ask("time by segment"))
    for segment in ("senior", "regular", "premier"):
        assert re.search(rf"time.*{segment}\S* min +\d", text), text


def test_a_saved_table_keeps_its_warning_of_a_gap(saturday):
    (table,) = replay(saturday, "median wait")
    assert "80% of the total" in replace(table, notes=[Note("gap", 0, 0.8)]).describe_notes(["Today"])[0]


def test_a_large_part_is_shown_although_no_option_changes_it():
    steps = {
        "welcome": {"service_time": "30 s", "next": {"counter": "60%", "machine": "25%", "leaflet": "15%"}},
        "leaflet": {"service_time": "2 min"},
        "machine": {"service_time": "2 min", "failure_rate": "10%", "if_failed": "counter"},
        "counter": COUNTER | {"if_abandoned": "goes home"},
        "goes home": {"next": [{"to": "welcome", "after": "1 day", "probability": "50%"}, {"to": "leave"}]},
    }
    journey = {"arrivals": "36 per hour", "patience": "5-20 min", "touchpoints": steps}
    run = simulate(journey, {"staff.tellers": 3}, days=20, replications=4)
    replay(run, "cases by path")
    lines = str(run.ask("cases by path")).splitlines()
    assert any(re.search(r"welcome\W+leaflet", line) for line in lines if "goes home" not in line)


def test_hang_ups_have_one_value_although_callers_try_again():
    call = COUNTER | {"channel": "phone", "if_abandoned": {"call": "50%", "leave": "50%"}}
    run = simulate({"patience": "1-5 min", "touchpoints": {"call": call}}, days=5)
    assert read(run, "hang-ups by hour")["all"] == pytest.approx(run.table("hang-ups")["value"][0])
    cases, calls = (read(run, f"{each} by wait", "records") for each in ("satisfaction", "calls"))
    assert cases["gave up"] == calls["gave up"]


def test_a_steady_process_has_no_monthly_trend():
    wait = {"to": "sign", "after": "20 days", "patience": "10-30 days"}
    steps = {"apply": COUNTER | {"next": wait}, "sign": COUNTER | {"outcome": "signed"}}
    journey = {"arrivals": "60 per day", "outcomes": {"signed": {"kind": "success"}}, "touchpoints": steps}
    shares = read(simulate(journey, start_date="2027-01-04", days=63), "success rate by month")
    assert [*shares.values()] == pytest.approx([shares["all"]] * 4, abs=0.04)


def test_a_percentile_has_an_interval_although_its_values_share_a_bin():
    # Most customers give up, and their waits agree in three digits.
    steps = {"counter": COUNTER | {"service_time": {"constant": "60 min"}}}
    patience = {"uniform": {"low": "10.01 min", "high": "10.04 min"}}
    run = simulate({"patience": patience, "touchpoints": steps}, days=1, replications=6)
    assert read(run, "p95 wait", "high")["all"] - read(run, "p95 wait", "low")["all"] > 1e-5


def test_options_on_both_sides_of_the_size_limit_share_a_percentile_estimator():
    few, many = {"arrivals": "15 per hour"}, {"arrivals": "20 per hour"}  # 360 and 480 visits, against 400
    beside_few = simulate(many, few, days=3, replications=4)
    waits = beside_few.visits.filter(option="Today")
    own = waits.group_by("replication").agg(pl.col("wait_min").quantile(0.95, "equiprobable"))["wait_min"]
    assert read(simulate(many, days=3, replications=4), "p95 wait")["all"] == pytest.approx(own.mean())
    pooled = read(beside_few, "p95 wait")["all"]
    assert pooled != pytest.approx(own.mean())
    assert pooled == pytest.approx(waits["wait_min"].quantile(0.95), rel=0.02)


def test_the_stored_percentile_is_also_the_total_of_small_replications():
    run = simulate({}, days=1, replications=8)
    assert read(run, "p90 wait by wait")["all"] == pytest.approx(run["Today"]["wait_p90_min"], rel=0.02)
