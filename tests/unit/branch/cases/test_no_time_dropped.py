"""Steps of days, midnight and a channel's hours neither drop nor add time, on either engine."""

from datetime import date

import polars as pl
import pytest
from polars.testing import assert_frame_equal
from tests.support.branch.days import changed, make_journey

from journeysim.branch.cases.warm_up import list_warm_up_days
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.simulate import ENGINES, simulate_replication

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
MONDAY = date(2027, 3, 1)
DONE = [{"to": "leave", "outcome": "done"}]


def fixed(duration):
    return {"constant": duration}


def simulate(data, days=10, engine="compiled"):
    journey = make_journey(data)
    opened = list_open_days(journey, MONDAY, days)
    all_days = (*list_warm_up_days(journey, opened[0]), *opened)
    return simulate_replication(
        journey, all_days, seed=3, replication=0, target_wait_min=10, engine=engine, keep_steps=True
    )


def measure(data, *names, days=10):
    metrics = {each.metric: each.value for each in simulate(data, days).metrics if each.scope == "all"}
    return [metrics[name] for name in names]


DOCUMENTS = {
    "journey": "Documents",
    "hours": {"mon-sun": "09:00-17:00"},
    "arrivals": "6 per day",
    "staff": {"analysts": 4},
    "touchpoints": {
        "review": {"served_by": "analysts", "service_time": fixed("1 s"), "next": "documents"},
        "documents": {"service_time": fixed("4 days"), "next": "second review"},
        "second review": {"served_by": "analysts", "service_time": fixed("1 s")},
    },
}
WITH_OUTCOME = {"outcomes": {"done": {"kind": "success"}}}


@pytest.mark.parametrize(
    ("changes", "days"),
    [
        ({}, 4),
        ({"touchpoints.documents.next": [{"to": "second review", "after": "2 days"}]}, 6),
        ({"touchpoints.documents.next": {"leave": 0.5, "second review": 0.5}}, 4),
        ({"needs": {"loan": {"share": 1, "start": "documents"}}, "touchpoints.second review.next": "review"}
         | {"touchpoints.review.next": "leave"}, 4),
    ],
)  # fmt: skip
def test_a_step_of_days_without_staff_takes_them_while_the_customer_is_at_home(changes, days):
    names = "days_to_resolution_mean", "time_in_branch_mean_min", "overtime_min_per_day"
    assert measure(changed(DOCUMENTS, changes), *names) == pytest.approx([days, 0, 0], abs=0.05)


def test_a_case_that_ends_with_a_step_of_days_closes_after_them_and_can_be_late():
    changes = {
        "touchpoints.documents.next": [DONE[0] | {"probability": 0.5}, {"to": "second review"}],
        "touchpoints.second review.next": DONE,
        "needs": {"loan": {"share": 1, "start": "review", "promised_within": "3 days"}},
    }
    data = changed(DOCUMENTS, WITH_OUTCOME | changes)
    assert measure(data, "days_to_close_mean", "closed_in_time_fraction") == [4, 0]


def test_a_step_ends_only_the_visits_for_which_it_takes_days():
    changes = {
        "needs": {name: {"share": 0.5, "start": "review"} for name in ("loan", "card")},
        "touchpoints.documents.service_time": {"by_need": {"loan": fixed("4 days"), "card": fixed("1 min")}},
    }
    steps = simulate(changed(DOCUMENTS, changes)).steps
    assert set(steps.filter(pl.col("case_id") != pl.col("visit_id"))["need"]) == {"loan"}


LINE = {
    "journey": "Line",
    "hours": {"mon-sun": "00:00-24:00"},
    "arrivals": "4.7 per hour",
    "staff": {"agents": 2},
    "touchpoints": {"call": {"served_by": "agents", "service_time": {"exponential": {"mean": "24 min"}}}},
}
SHIFTS = {"staff.agents": {"count": {"00:00": 1, "03:00": 2, "12:00": 3}}}
URGENT = {
    "segments": {"urgent": {"share": 0.3, "priority": 1}, "rest": {"share": 0.7, "priority": 2}},
    "queues": {"call": {"discipline": "priority"}},
}


def call_again(after, probability=1e-9):
    return {"touchpoints.call.next": [{"to": "call", "after": after, "probability": probability}, "leave"]}


@pytest.mark.parametrize("after", ["1 day", "1 hour"])
@pytest.mark.parametrize("changes", [{}, {"hours.at_close": "leave"}, SHIFTS])
def test_a_delay_that_nobody_takes_leaves_the_waits_after_midnight_as_they_are(after, changes):
    plain, delayed = (simulate(changed(LINE, changes | each)).steps for each in ({}, call_again(after)))
    assert plain.filter(pl.col("started_min") > 1440 + 30).height > 3
    assert_frame_equal(*(each.select("visit_id", "started_min", "outcome") for each in (plain, delayed)))


def test_urgent_callers_after_midnight_still_get_ahead_of_those_who_were_waiting():
    plain, delayed = (
        simulate(changed(LINE, URGENT | each)).steps.filter(segment="urgent")
        for each in ({}, call_again("1 day"))
    )
    wait = (pl.col("started_min") - pl.col("joined_min")).mean()
    assert delayed.select(wait).item() == pytest.approx(plain.select(wait).item(), rel=0.02)


APP = {
    "journey": "App",
    "arrivals": "4 per hour",
    "staff": {"agents": 4},
    "touchpoints": {
        "app": {"channel": "app", "service_time": fixed("50 min"), "failure_rate": 0.5, "if_failed": "help"},
        "help": {
            "served_by": "agents",
            "service_time": "3 min",
            "next": [{"to": "fix", "when": {"failed_before": True}}, "leave"],
        },
        "fix": {"served_by": "agents", "service_time": "10 min"},
    },
}
ALL_DAY = {"channels": {"app": {"hours": "00:00-24:00", "out_of_hours_per_hour": 0.3}}}


def test_writing_out_the_hours_that_a_channel_has_changes_no_step():
    written = changed(APP, {"channels": {"app": {"hours": {"mon-fri": "09:00-17:00"}}}})
    assert_frame_equal(simulate(APP).steps, simulate(written).steps)


@pytest.mark.parametrize("hours", ["09:00-17:00", "09:00-12:00, 14:00-17:00"])
def test_a_contact_ends_only_if_the_next_step_is_closed_and_its_failure_is_remembered(hours):
    steps = simulate(changed(APP, ALL_DAY | {"hours": {"mon-fri": hours}})).steps
    failed = steps.filter(touchpoint="app", outcome="failed")
    goes_on = pl.col("visit_id").is_in(steps.filter(touchpoint="help")["visit_id"].implode())
    is_open = (pl.col("ended_min") < 17 * 60) & (
        ("12:00" not in hours) | (pl.col("ended_min") < 12 * 60) | (pl.col("joined_min") >= 14 * 60)
    )
    assert failed.select(goes_on == is_open).to_series().all()
    assert 0.2 < failed.select(goes_on.mean()).item() < 0.9
    assert steps.filter(touchpoint="fix").height == steps.filter(touchpoint="help").height


def test_a_contact_goes_on_at_night_to_a_channel_that_is_open_too():
    changes = {
        "channels": {
            "app": {"hours": "06:00-22:00", "out_of_hours_per_hour": 1},
            "sms": {"hours": "00:00-24:00"},
        },
        "touchpoints.app.next": "code",
        "touchpoints.code": {"channel": "sms", "service_time": "1 min"},
    }
    codes = simulate(changed(APP, changes)).steps.filter(touchpoint="code")
    assert (codes["joined_min"] > 18 * 60).any()
    assert (codes["case_id"] == codes["visit_id"]).all()


@pytest.mark.parametrize(
    "data",
    [
        changed(DOCUMENTS, {"touchpoints.documents.service_time": {"exponential": {"mean": "2 days"}}}),
        changed(
            LINE, SHIFTS | call_again("1 hour", 0.1) | {"segments": {"all": {"share": 1, "patience": "3 h"}}}
        ),
        changed(LINE, URGENT | call_again("1 day", 0.05) | {"hours": {"mon-tue": "00:00-24:00"}}),
        changed(APP, ALL_DAY | {"hours": {"mon-fri": "09:00-12:00, 14:00-17:00"}}),
        changed(
            APP,
            ALL_DAY | {"touchpoints.fix.next": [{"to": "app", "after": "3 h", "probability": 0.3}, "leave"]},
        ),
    ],
)
def test_engines_agree(data):
    assert_frame_equal(*(simulate(data, 3, engine).steps for engine in ENGINES), check_exact=True)
