"""Staff are unpaid during closures, and the answer suggests the line to add if they are still paid."""

from __future__ import annotations

from typing import Any

import pytest
from tests.support.answers import explain_choice
from tests.support.market.small_markets import make_scenario

from journeysim.answer.decision.findings.closure_pay import suggest_closure_pay_line
from journeysim.answer.finished_run import run

SHIFT = {"shifts": {"day": {"people": 2, "on": "every day", "hours": "08:30-17:30"}}, "serves": ["line"]}


def suggest_cost_line(option: dict[str, Any], market: dict[str, Any] | None = None, **common: Any) -> str:
    """Return the suggested cost line for 2 tellers at 60 an hour who work Mondays and Tuesdays, 9 to 11."""
    scenario = make_scenario({"Today": {}, "Closes": option}, market, set=common)
    return suggest_closure_pay_line(scenario.options[1], scenario.options[0])


@pytest.mark.slow
@pytest.mark.parametrize("tellers", [{}, {"staff.tellers": SHIFT | {"cost_per_hour": 60}}])
@pytest.mark.parametrize(
    ("changes", "hours"),
    [
        # 2027 has 12 first Tuesdays, 52 Tuesdays and 52 Mondays.
        ({"hours": {"every day": "09:00-11:00", "1st tue": "09:00-10:00"}}, 12),
        ({"hours": {"every day": "09:00-11:00", "tue": "09:00-09:30, 10:30-11:00"}}, 52),
        ({"hours": {"every day": "09:00-11:00", "tue": "closed"}}, 104),
        ({"arrivals.volume_factor": 0}, 208),
    ],
)
def test_suggested_cost_covers_every_closed_hour(
    tellers: dict[str, Any], changes: dict[str, Any], hours: int
) -> None:
    assert suggest_cost_line({"set": changes}, **tellers) == f"cost_per_year: {hours * 2 * 60}"


@pytest.mark.slow
def test_suggested_cost_includes_existing_option_cost():
    closed = {"set": {"hours": {"every day": "09:00-11:00", "1st tue": "09:00-10:00"}}}
    assert suggest_cost_line(closed | {"cost_per_year": 100}) == "cost_per_year: 1540"
    assert suggest_cost_line(closed | {"cost_per_year": 1440}) == ""
    assert suggest_cost_line({"set": {"staff.tellers.count": 1}}) == ""
    moved = {"hours": {"every day": "10:00-12:00"}, "arrivals.per_hour": {"10:00": 20}}
    assert suggest_cost_line({"set": moved}) == ""


@pytest.mark.slow
def test_staff_moved_to_another_branch_are_paid_there():
    branches = {"branches": {"Centre": {"customers": 200}, "Station": {"customers": 100}}}
    closed = {"branches.Station.arrivals.volume_factor": 0}
    assert suggest_cost_line({"set": closed}, branches) == f"cost_per_year: {208 * 2 * 60}"
    assert (
        suggest_cost_line({"set": closed | {"branches.Centre.staff.tellers.count": 3}}, branches)
        == "cost_per_year: 12480"
    )
    assert suggest_cost_line({"set": closed | {"branches.Centre.staff.tellers.count": 4}}, branches) == ""


def test_staff_moved_to_another_day_are_paid():
    """The year from Monday 4 January has 53 Mondays and 52 Saturdays."""
    tuesdays, saturdays = {"every day": "closed", "tue": "09:00-11:00"}, {"arrivals.day_of_week.sat": 1}
    assert suggest_cost_line({"set": {"hours": tuesdays | {"sat": "09:00-11:00"}, **saturdays}}) == ""
    shorter = suggest_cost_line({"set": {"hours": tuesdays | {"sat": "09:00-10:00"}, **saturdays}})
    assert shorter.startswith("cost_per_year: ")


@pytest.mark.slow
def test_several_closing_options_share_one_remark():
    closed, earlier = (
        {"set": {"hours": {"every day": "09:00-11:00", "tue": tuesday}}}
        for tuesday in ("closed", "09:00-10:00")
    )
    options = {"Today": {}, "Closed": closed, "Shut": closed, "Half": earlier}
    said = " ".join(explain_choice(run(make_scenario(options), jobs=1, steps=False)).sentences)
    assert said.count("paid") == 2
    assert (
        "The costs assume that staff are not paid while the branch is closed. If they are still paid, "
        "add cost_per_year: 12480 to Closed and Shut; cost_per_year: 6240 to Half."
    ) in said


def test_one_off_closure_suggests_a_one_off_cost():
    weeks = {"from": "2027-02-01", "until": "2027-02-14"}
    option = {"set": {"hours": {"every day": "09:00-10:00"}}, "period": weeks}
    assert suggest_cost_line(option) == "cost_once: 480"


@pytest.mark.slow
def test_suggested_line_restores_the_baseline_cost():
    closed = {"set": {"hours": {"every day": "09:00-11:00", "tue": "closed"}}}
    options = {"Today": {}, "Closed": closed, "Paid": closed | {"cost_per_year": 12480}}
    found = run(make_scenario(options, {"months": 12}, parameter_sampling="none"), jobs=1, steps=False)
    said = " ".join(explain_choice(found).sentences)
    assert "Closed: the cost assumes that staff are not paid while the branch is closed." in said
    assert "add cost_per_year: 12480 to this option" in said
    assert "Paid: the cost assumes" not in said
    today, _, paid = (option.metrics for option in found.options)
    costs = [each["staff_cost_per_year"].mean + each["option_cost_per_year"].mean for each in (today, paid)]
    assert costs[1] == pytest.approx(costs[0], rel=0.02)
