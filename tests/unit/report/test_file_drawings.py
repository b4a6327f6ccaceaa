"""Files, work in parallel and status enquiries in the drawings of a journey."""

import math

import pytest
from tests.support.back_office import HIRE, make_claims

from journeysim import run, what_if
from journeysim.report.drawing.content import build_drawing_content
from journeysim.report.drawing.persona import build_persona_map
from journeysim.report.drawing.planned import RouteKind, compute_planned_flows

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")


@pytest.fixture(scope="module")
def claims():
    journey = make_claims().patched({"needs.claim.deadline.after": "60 days"})
    return run(what_if(journey, HIRE, days=20), replications=3, jobs=1, progress=None)


def test_side_routes_are_drawn_and_finish_no_case():
    points, routes = compute_planned_flows(make_claims())
    kinds = {(route.source, route.target): route.kind for route in routes}
    assert kinds["report", "status"] is RouteKind.ENQUIRY
    assert kinds["investigate", "merchant"] is RouteKind.DIRECT
    assert [name for name, point in points.items() if point.finish_share] == ["investigate"]


@pytest.mark.slow
def test_overloaded_step_shows_its_growth_instead_of_a_duration(claims):
    today, hired = (
        next(
            card.simulated
            for card in build_drawing_content(each.journey, claims, option=each.name).cards
            if card.name == "investigate"
        )
        for each in claims.scenario.options
    )
    assert today.overload_per_day > 0
    assert math.isnan(today.turnaround_days)
    assert math.isnan(hired.overload_per_day)
    assert hired.turnaround_days < 1
    assert hired.backlog < today.backlog


@pytest.mark.slow
def test_slide_ends_cases_at_the_file_and_never_at_an_enquiry(claims):
    steps = {step.touchpoints[0]: step for step in build_persona_map(claims, option="Hire").steps}
    assert steps["investigate"].finished.value == 100
    assert steps["status"].wait.value < 10
    assert not any(step.lost.value for step in steps.values())


@pytest.mark.slow
def test_slide_shows_a_growing_backlog_as_a_pain_point_and_not_as_a_duration(claims):
    today, compared = build_persona_map(claims), build_persona_map(claims, compare="Hire")
    assert [step.touchpoints[0] for step in today.steps] == ["report", "status", "merchant", "investigate"]
    assert today.steps[-1].wait.text == "rising"
    assert "the backlog keeps growing" in today.pain_points[0].sentence
    assert "stops growing" in compared.headline
    assert math.isnan(compared.steps[2].unhappy.value)
