"""Mood, merged waits, broken promises and repairs: what explains the curve's falls, and where it is named."""

from __future__ import annotations

import polars as pl
import pytest
from tests.support.printed import format_run_tables

import journeysim
from journeysim.animation.people import _list_turns, build_record
from journeysim.branch.metrics import Metric
from journeysim.explore.steps import format_key, measure_steps
from journeysim.report.drawing import build_drawing_content, build_slide
from journeysim.report.drawing.counting.tally import Part

pytestmark = [
    pytest.mark.slow,
    pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning"),
]
TABLE = "satisfied-so-far"
DESK = {"served_by": "clerks", "service_time": "8 min"}
FILE = {"lane": "back", "without_customer": True}
DONE = {"outcome": "done"}


def simulate(points, *, days=25, arrivals="12 per day", replications=1, options=None, changes=None, **more):
    journey = {"journey": "Permit", "arrivals": arrivals, "staff": {"clerks": 5}, "touchpoints": points}
    journey |= {"outcomes": {"done": {"kind": "success"}}} | more
    return journeysim.run(
        journeysim.what_if(journey, options or {"Today": {}}, set=changes or {}, start_date="2027-01-04"),
        days=days,
        replications=replications,
        jobs=1,
    )


def list_stretches(slide):
    return [each for stop in slide.stops for each in stop.stretches]


@pytest.fixture(scope="module")
def lockers():
    """A machine whose shorter second step moves the first real service on to the third."""
    machine = {"served_by": "lockers", "same_server": True}
    points = {
        "scan": {"served_by": "lockers", "service_time": "15 s"},
        "choose": machine | {"service_time": "60 s"},
        "collect": machine | {"service_time": "40 s"} | DONE,
    }
    options = {"Today": {}, "Short": {"touchpoints.choose.service_time": "10 s"}}
    staff = {"lockers": {"count": 1, "kind": "machine"}}
    return simulate(points, days=6, arrivals="25 per hour", replications=4, options=options, staff=staff)


def test_mood_has_row_0_and_the_falls_add_up_to_the_dissatisfied(lockers):
    for option in lockers:
        rows = lockers.table(TABLE).filter(option=option)
        assert rows.select("position", "kind", "touchpoint", "label").row(0) == (0, "mood", None, "Mood")
        assert 0.1 < rows["fall_fraction"][0] < 0.2
        assert rows["fall_fraction"].sum() == pytest.approx(1 - lockers[option]["good_cases_fraction"])


def test_the_flag_credits_the_queue_and_not_a_fall_that_only_moved(lockers):
    slide = build_slide(lockers, compare="Short")
    assert slide.flag.stretch.column.parts[0] == ("queue", "scan")
    steps = [each for each in list_stretches(slide) if each.column.kind == "step"]
    assert max(abs(fall) for each in steps for fall in each.falls) < 0.04


def test_animated_people_are_moody_when_they_arrive(lockers):
    slide = build_slide(lockers)
    (tally,) = slide.figures.tallies
    record = build_record(slide, tally)
    record = record.keep(record.stays.filter(replication=0))
    turns = _list_turns(tally, record).join(record.cases, "case_id").filter(turn=1)
    on_arrival = turns.filter(pl.col("time") == pl.col("start")).height / record.cases.height
    assert on_arrival == pytest.approx(tally.mood, abs=0.03)
    assert tally.mood > 0.1


def test_three_faultless_pages_leave_most_satisfied_and_a_long_first_form_is_not_mood():
    def draw(*minutes):
        points = {f"page {n}": {"channel": "app", "service_time": f"{n} min"} for n in minutes}
        return build_slide(simulate(points, days=10, arrivals="150 per day", staff={}, outcomes={}))

    assert draw(8, 17, 20).satisfied[0] > 60
    short, long = (draw(minutes).figures for minutes in (4, 120))
    assert long.tallies[0].mood == pytest.approx(short.tallies[0].mood, abs=0.02)
    assert long.worst == ("step", "page 120")


def test_consecutive_waits_are_one_worst_point_with_one_figure():
    points = {
        "apply": DESK | {"next": "check"},
        "check": FILE | {"service_time": {"constant": "4 days"}, "next": {"to": "sign", "after": "9 days"}},
        "sign": DESK | DONE,
    }
    run = simulate(points, days=35, arrivals="20 per day", changes={"behaviour.effort.time": 0.2})
    slide = build_slide(run)
    falls = [slide.figures.tallies[0].falls[part] for part in slide.columns[slide.worst].timed]
    assert len(falls) == 2
    assert min(falls) > 0.03
    fall = f"{100 * slide.flag.stretch.falls[0]:.0f} in 100 turn dissatisfied"
    assert slide.flag.text == f"Worst point: {fall}"
    assert f"Worst point: the wait for “Sign”, where {fall}." in format_run_tables(run)
    assert build_drawing_content(run.scenario.baseline_option.journey, run).worst_reason == fall


def test_a_promise_that_breaks_in_either_of_two_waits_is_named():
    points = {
        "apply": DESK | {"next": {"to": "visit", "after": {"uniform": {"low": "1 day", "high": "12 days"}}}},
        "visit": DESK | {"next": {"to": "sign", "after": "9 days"}},
        "sign": DESK | DONE,
    }

    def run_with(limit):
        need = {"share": 1, "start": "apply", "promised_within": limit, "score_if_late": -1}
        return simulate(points, days=35, needs={"permit": need})

    run = run_with("7 days")
    slide = build_slide(run)
    assert slide.headline.endswith("; the largest cause is a broken promise")
    assert slide.flag.text == "Broken promise of 7 days"
    clause = slide.detail.split(" · ")[0]
    assert clause.endswith(" in 100 turn dissatisfied as the promise of 7 days is broken")
    assert int(clause.split()[0]) > 60
    assert clause in format_run_tables(run)
    kept = build_slide(run_with("90 days"))
    assert "promise" not in kept.headline + kept.detail


@pytest.mark.parametrize("fails", [False, True])
def test_only_a_repair_wins_customers_back(fails):
    form = {"channel": "app", "service_time": "4 min", "next": "help"}
    if fails:
        form |= {"failure_rate": 0.6, "if_failed": "help", "next": {"to": "leave"} | DONE}
    run = simulate({"form": form, "help": DESK | DONE}, days=10, arrivals="60 per day")
    slide = build_slide(run)
    assert list_stretches(slide)[-1].falls[0] < -0.03
    assert ("won back at “Help”" in slide.detail) == fails


def test_an_enquiry_follows_its_wait_on_the_slide_but_keeps_its_position_in_the_table():
    asking = {"to": "review", "status_enquiries": {"to": "ask", "per_week": 0.5}}
    points = {
        "apply": DESK | {"next": [{"to": "photos", "after": "2 days", "probability": 0.4}, asking]},
        "photos": {"channel": "app", "service_time": "4 min", "next": asking},
        "review": FILE | {"service_time": "12 days", "next": "answer"},
        "ask": DESK | {"channel": "phone", "next": "leave"},
        "answer": DESK | DONE,
    }
    run = simulate(points, days=30)
    assert [stop.main.column.place for stop in build_slide(run).stops] == [
        "apply", "photos", "photos", "review", "ask", "answer",
    ]  # fmt: skip
    rows = run.table(TABLE).filter(pl.col("kind").is_in(["step", "wait"]))
    assert rows["touchpoint"].to_list() == ["apply", "ask", "photos", "photos", "review", "answer"]


def test_a_withdrawal_in_some_replications_does_not_hide_a_shorter_wait():
    points = {
        "talk": DESK | {"next": {"to": "survey", "patience": "19-90 days"}},
        "survey": FILE | {"service_time": "7-21 days", "next": {"to": "sign", "after": "1 day"}},
        "sign": DESK | DONE,
    }
    options = {"Today": {}, "Faster": {"touchpoints.survey.service_time": "-60%"}}
    run = simulate(points, days=60, arrivals="5 per day", replications=4, options=options)
    full = run.metrics.filter(option="Today", scope="need_delay", metric="full_duration_mean_min")
    assert 0 < full["value"].fill_nan(None).count() < 4
    slide = build_slide(run, compare="Faster")
    time = slide.bands[1].cells[slide.locate_part(Part("step", "survey"))].duration_min
    assert time.judge()
    assert time.value < 0.6 * time.before


def test_the_explorer_takes_a_delay_from_all_replications(lockers):
    def list_rows(full, mean):
        values = {"full_duration_mean_min": full, "duration_mean_min": mean}
        return [Metric(scope="need_delay", name="a -> b", metric=key, value=n) for key, n in values.items()]

    means = measure_steps([list_rows(30.0, 28.0), list_rows(float("nan"), 10.0)], lockers.scenario.options[0])
    assert means[format_key("need_delay", "a -> b", "full_duration_mean_min")] == 20
