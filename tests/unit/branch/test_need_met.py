"""Tables, metrics and pictures all tell the state "need met"."""

import polars as pl
import pytest
from tests.support.branch.need_maps import (
    DONE,
    KINDS,
    RECEPTION,
    application,
    bank,
    busy,
    failing,
    half,
    later,
    staffed,
)

import journeysim
from journeysim.journey.expected.endings import LEFT_UNSERVED, compute_endings
from journeysim.migration.runs import add_missing_step_columns
from journeysim.report.drawing.planned import compute_planned_flows

pytestmark = pytest.mark.filterwarnings("ignore::UserWarning")
LETTER = {"channel": "letter"}


def simulate(journey, days=20):
    return journeysim.run(
        journeysim.what_if(journey, {"Today": {}}, days=days, replications=1), jobs=1, progress=None
    )


@pytest.mark.parametrize(
    ("journey", "outcome", "metric", "share"),
    [
        (busy(to=half("counter")), "left_early", "left_early_fraction", 0.5),
        (failing("x", "x", x=staffed("65 s")), "failed", "failed_fraction", 0.3),
    ],
    ids=["sent home", "survey"],
)
def test_visits_cases_and_metrics_agree_on_who_is_unserved(journey, outcome, metric, share):
    run = simulate(journey)
    assert set(run.visits["outcome"]) == {"served", outcome}
    counted = (run.visits["outcome"] == outcome).mean()
    assert counted == pytest.approx(share, abs=0.05)
    assert [run["Today"][metric], 1 - run["Today"]["served_fraction"]] == pytest.approx([counted] * 2)
    assert run["Today"]["rejected_fraction"] == 0
    assert (run.cases["outcome"] == "unserved").mean() == pytest.approx(counted)


@pytest.mark.parametrize("first", [{}, RECEPTION | {"meets_need": False}], ids=["door", "reception"])
def test_those_who_are_sent_home_are_not_served_in_time_and_blame_that_step(first):
    run = simulate(busy(first, half("counter"), tellers=4))
    assert run["Today"]["wait_all_within_target_fraction"] == pytest.approx(
        run["Today"]["served_fraction"], abs=0.01
    )
    sent_home = run.steps.filter(visit_outcome="left_early")
    assert sent_home["score"].max() == pytest.approx(-0.6, abs=1e-5)


@pytest.mark.parametrize(
    ("journey", "step", "leaving", "unserved"),
    [(busy(to=half("counter")), "first", 0.5, 0.5), (failing("x", "x", x=staffed("65 s")), "x", 1, 0.3)],
)
def test_the_blueprint_and_check_expect_as_many_to_leave_unserved(journey, step, leaving, unserved):
    journey = journeysim.load_journey(journey)
    planned = compute_planned_flows(journey)[0][step]
    assert (planned.finish_share, planned.drop_out_share) == pytest.approx((leaving - unserved, unserved))
    assert compute_endings(journey).shares == pytest.approx({"other": 1 - unserved, LEFT_UNSERVED: unserved})


def test_a_map_without_staff_and_times_serves_everybody():
    assert (
        simulate(bank(apply={"next": later("decision", 5)}, decision={}))["Today"]["never_served_fraction"]
        == 0
    )


def test_a_letter_does_not_hide_that_the_visit_before_it_failed():
    run = simulate(failing(later("x"), x=LETTER))
    ended = run.cases["outcome"].drop_nulls()
    assert (ended == "unserved").mean() == pytest.approx(0.3, abs=0.06)
    assert run["Today"]["never_served_fraction"] == pytest.approx(0.3, abs=0.06)


def test_the_share_never_served_cannot_exceed_all_cases():
    journey = bank(counter=staffed("4 min", failure_rate=1, if_failed=later("x", 9)), x=LETTER)
    journey["arrivals"] = {"per_hour": 2, "day_factor": {"2027-01-18..2027-01-29": 3}}
    assert simulate(journey)["Today"]["never_served_fraction"] == 1


def test_a_withdrawal_is_never_served():
    run = simulate(application(patience={"constant": "3 days"}))
    assert run["Today"]["never_served_fraction"] == 1


def test_the_funnel_counts_those_who_leave_before_any_service():
    journey = bank(settings={"outcomes": KINDS}, door={"next": half("x")}, x=staffed("4 min", next=[DONE]))
    run = simulate(journey)
    assert set(run.visits["case_outcome"]) == {"done", "unserved"}
    exits = run.metrics.filter(pl.col("name").str.ends_with("door: unserved"), metric="cases_per_day")
    assert exits["value"].max() == pytest.approx(run["Today"]["visits_per_day"] / 2, rel=0.15)


def test_older_steps_get_the_outcome_under_which_their_visit_was_counted():
    rows = [
        (1, "line", "reneged"), (2, None, "served"),
        (1, "line", "failed"), (2, "line", "served"),
        (0, "files", "failed"),
        (1, None, "failed"),
    ]  # fmt: skip
    steps = pl.DataFrame(rows, ["step", "queue", "outcome"], orient="row").with_columns(staff_group=None)
    found = add_missing_step_columns(steps)["visit_outcome"].to_list()
    assert found == ["reneged", "reneged", "served", "served", None, "failed"]
