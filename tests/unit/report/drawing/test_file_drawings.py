"""Files, work in parallel and status enquiries in the drawings of a journey."""

import math

import pytest
from tests.support.back_office import HIRE, make_claims
from tests.support.pages.slides import check_layout

from journeysim import run, what_if
from journeysim.report.drawing.blueprint.content import build_drawing_content
from journeysim.report.drawing.planned import RouteKind, compute_planned_flows
from journeysim.report.drawing.slide import build_slide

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
    assert [name for name, each in points.items() if each.finish_share or each.outcomes] == ["investigate"]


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
def test_slide_puts_enquiries_before_the_wait_and_parallel_work_below_it(claims):
    content = build_slide(claims, compare="Hire")
    columns = [(each.place, each.is_side, each.work) for each in content.columns if each.kind != "queue"]
    assert columns[:-1] == [
        ("report", False, ()),
        ("status", True, ()),
        ("investigate", False, ("investigate", "merchant")),
    ]
    assert [band.cells[-2].is_rising for band in content.bands] == [True, False]
    assert content.bands[1].totals["finished"].text == "100"
    assert content.columns[content.focus].place == "investigate"
    check_layout(content)
