"""Pictures show the rules after a setback, and where those who return bend the curve."""

import pytest
from tests.support.pages.slides import check_counts, check_layout, list_levels

import journeysim
from journeysim.report.drawing import build_drawing_content, build_slide
from journeysim.report.drawing.blueprint.levels import Slot
from journeysim.report.drawing.blueprint.setbacks import describe_unserved
from journeysim.report.drawing.planned import compute_planned_flows
from journeysim.report.sheet import wrap_lines

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")

BACK = {"to": "welcome", "after": "1 day", "probability": 0.5}
GONE = {"to": "leave", "outcome": "gone"}


def build_map(back=BACK):
    retry = {"to": "counter", "after": "3 days", "probability": 0.6, "name": "fetching papers"}
    return {
        "journey": "High Street",
        "hours": {"mon-fri": "09:00-17:00"},
        "arrivals": "6 per hour",
        "patience": "8 min",
        "needs": {"cash": {"share": 1, "start": "welcome"}},
        "staff": {"tellers": 1},
        "outcomes": {"gone": {"kind": "loss"}, "refused": {"kind": "loss"}},
        "touchpoints": {
            "welcome": {"service_time": "1 min", "next": "counter"},
            "counter": {
                "served_by": "tellers",
                "service_time": "5 min",
                "failure_rate": 0.1,
                "if_failed": [retry, {"to": "leave", "outcome": "refused"}],
                "if_abandoned": [back, GONE],
            },
        },
    }


@pytest.fixture(scope="module")
def run():
    options = {"Today": {}, "Later": {"touchpoints.counter.if_abandoned": [BACK | {"after": "2 days"}, GONE]}}
    scenario = {"scenario": "Returns", "journey": build_map(), "days": 10, "options": options}
    return journeysim.run(scenario, replications=2, jobs=1, progress=None)


def test_failure_rules_have_their_share_delay_and_outcome():
    points, routes = compute_planned_flows(journeysim.load_journey(build_map()))
    (retry,) = (each for each in routes if each.source == each.target)
    assert (retry.delay, retry.delay_name) == ("3 days", "Fetching papers")
    assert retry.taken_share == pytest.approx(0.06)
    assert points["counter"].outcomes == (("refused", "loss", pytest.approx(0.04)),)
    assert points["counter"].drop_out_share == 0


@pytest.mark.parametrize(("condition", "share"), [({}, "50%"), ({"when": {"waited_over": "5 min"}}, "some")])
def test_box_says_where_the_unserved_go(condition, share):
    points, _routes = compute_planned_flows(journeysim.load_journey(build_map(BACK | condition)))
    (text,) = describe_unserved(points["counter"].setbacks)
    assert text == f"if they leave the queue: {share} to welcome after 1 day, {share} gone"


@pytest.mark.slow
def test_slide_shows_returns_but_starts_its_curve_at_the_queue(run):
    slide = build_slide(run)
    returning, welcome, fetching, queue = slide.columns[:4]
    assert returning.is_return
    assert fetching.title == "Fetching papers"
    assert (welcome.place, queue.kind) == ("welcome", "queue")
    assert list_levels(slide)[0] == 1
    exits = {(each.kind, each.label) for cell in slide.bands[0].cells for each in cell.exits}
    assert exits == {("gave_up", "gone"), ("lost", "refused")}
    check_counts(slide)
    check_layout(slide)


@pytest.mark.slow
def test_blueprint_marks_the_changed_rule_and_draws_returns_after_their_step(run):
    today, later = run.scenario.options
    content = build_drawing_content(later.journey, run, option="Later", before=today)
    assert content.cards[1].changes[0].text == "routes of those who leave the queue at counter changed"
    slots = [each.slot for each in content.curve.stretches if each.place == "counter"]
    assert slots == [Slot.QUEUE, Slot.STEP, Slot.RETURN]
    assert content.curve.stretches[-1].name == "Fetching papers"


@pytest.mark.slow
def test_impatient_returners_are_not_the_worst_point():
    journey = build_map(BACK | {"probability": 0.65, "acceptable_wait": "2 h"})
    slide = build_slide(journeysim.run(journey, days=10, replications=2, jobs=1, progress=None))
    assert slide.figures.worst == ("queue", "counter")
    assert slide.columns[0].name == "the wait to return to “Welcome”"


@pytest.mark.slow
def test_comparison_says_that_fewer_return_to_a_step_that_everybody_needs():
    options = {"Today": {}, "More": {"staff.tellers.count": 3}}
    scenario = {"scenario": "Returns", "journey": build_map(), "days": 10, "options": options}
    slide = build_slide(journeysim.run(scenario, replications=4, jobs=1, progress=None), compare="More")
    # With three tellers, the only customer who returns gave up during the warm-up.
    assert "<1 of 100 return to “Welcome” instead of" in slide.change


def test_a_number_stays_with_its_unit_if_they_fit():
    assert wrap_lines("a wait of 10 min, or more", 13) == ("a wait of", "10 min, or", "more")
    assert wrap_lines("10 min", 4) == ("10", "min")
