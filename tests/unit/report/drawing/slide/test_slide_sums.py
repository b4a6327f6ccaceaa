"""What a room checks on a drawing: its sums, its worst point, and who is blamed for a delay."""

import re

import numpy as np
import pytest
from tests.support.pages.drawings import find_overlaps
from tests.support.pages.slides import check_counts, check_layout, list_texts, read_count
from tests.support.printed import format_run_tables

from journeysim import load_journey, run
from journeysim.report.drawing import build_drawing_content, build_slide
from journeysim.report.drawing.blueprint.layout import lay_out_drawing
from journeysim.report.drawing.formats import format_per_hundred, format_score
from journeysim.report.drawing.slide import lay_out_slide
from journeysim.report.html.journey_picture import render_journey_picture

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")


def make_card(**delay):
    touchpoints = {
        "apply": {"stage": "Applying", "next": [{"to": "check", "acceptable_wait": "3 days"}]},
        "check": {
            "stage": "Approval",
            "without_customer": True,
            "lane": "back",
            "service_time": {"constant": "25 min"},
            "next": [{"to": "activate", "after": "10 days", **delay}],
        },
        "activate": {"stage": "Use", "service_time": "5 min", "next": [{"to": "leave", "outcome": "active"}]},
    }
    journey = {"journey": "Card", "arrivals": "10 per day", "outcomes": {"active": {"kind": "success"}}}
    return load_journey(journey | {"touchpoints": touchpoints})


@pytest.fixture(scope="module")
def branch():
    points = {
        "door": {"served_by": "hosts", "service_time": "1 min", "next": {"counter": "88%", "advice": "12%"}},
        "counter": {"served_by": "cashiers", "service_time": "6 min", "next": "leave"},
        "advice": {"served_by": "advisers", "service_time": "15 min", "failure_rate": 0.1},
    }
    journey = {"journey": "Branch", "arrivals": "22 per hour", "patience": "15 min", "touchpoints": points}
    staff = {"hosts": 1, "cashiers": 2, "advisers": 1}
    return run(journey | {"staff": staff}, days=10, replications=2, jobs=1)


def test_each_number_of_a_band_follows_from_those_before_it(branch):
    content = build_slide(branch, with_queues=True)
    check_counts(content)
    cells = content.bands[0].cells
    coming = [read_count(cell.reached) for cell in cells]
    going = [read_count(cell.reached) - sum(read_count(each.share) for each in cell.exits) for cell in cells]
    # The queue and the step of the door, the counter and advice, and then the end.
    assert [coming[at] for at in (0, 1, 3, 5)] == [100, going[0], going[2], going[4]]
    assert coming[2] + coming[4] == going[1]
    assert going[3] + going[5] == coming[6]


def test_the_ways_out_of_each_touchpoint_of_a_blueprint_add_up(branch):
    texts = list_texts(
        lay_out_drawing(build_drawing_content(branch.scenario.baseline_option.journey, branch))
    )
    shares = [
        re.fullmatch(r"(?:[✓✗] )?(\d+)%(?: finish here| give up| drop out| turned away)?", t) for t in texts
    ]
    assert sum(int(each[1]) for each in shares if each) == 300


def test_the_table_names_the_worst_point_of_the_slide_and_not_the_lowest_score(branch):
    content, scores = build_slide(branch), branch.baseline.by("touchpoint")
    assert scores["advice"]["score_mean"].mean < scores["counter"]["score_mean"].mean
    assert content.figures.worst == ("queue", "counter")
    assert f"Worst point: {content.worst_point}." in format_run_tables(branch)


def test_the_table_names_the_lowest_rated_step_among_those_that_upset_many(branch):
    (tally,) = build_slide(branch).figures.tallies
    advice, counter = (tally.parts["queue", place].score.value for place in ("advice", "counter"))
    assert advice < counter
    sentence = f"Lowest-rated step: the queue for “Counter”, with a mean score of {format_score(counter)}."
    assert sentence in format_run_tables(branch)


@pytest.mark.slow
def test_both_drawings_label_the_worst_point_with_the_fall_of_the_curve(branch):
    content = build_slide(branch)
    assert content.flag.stretch.column.parts == (("queue", "counter"),)
    fall = f"{format_per_hundred(content.flag.stretch.falls[0])} in 100 turn dissatisfied"
    blueprint = lay_out_drawing(build_drawing_content(branch.scenario.baseline_option.journey, branch))
    assert f"worst point: {fall}" in list_texts(blueprint)
    assert f"Worst point: {fall}" in list_texts(lay_out_slide(content))
    assert content.worst_point.endswith(fall)


@pytest.mark.slow
def test_a_part_that_outlasts_the_whole_journey_says_whom_it_covers(branch):
    content = build_slide(branch)
    *parts, whole = (cell.duration_min.value for cell in content.bands[0].cells)
    assert max(parts) > whole
    assert "Each time covers" in " ".join(list_texts(lay_out_slide(content)))
    assert "Each time covers" in " ".join(render_journey_picture(branch).basis)


@pytest.mark.slow
def test_a_wait_of_several_parts_has_one_share_of_dissatisfied_customers():
    check = {"lane": "back", "without_customer": True, "service_time": "12-48 h"}
    points = {
        "apply": {"next": {"to": "check", "acceptable_wait": "1-4 days"}},
        "check": check | {"next": {"to": "sign", "after": "1-2 days"}},
        "sign": {"served_by": "advisers", "service_time": "5 min", "outcome": "signed"},
    }
    journey = {"journey": "Loan", "arrivals": "15 per day", "staff": {"advisers": 1}, "touchpoints": points}
    done = run(journey | {"outcomes": {"signed": {"kind": "success"}}}, days=30, replications=1, jobs=1)
    slide, animated = (build_slide(done, with_queues=each) for each in (False, True))
    share = slide.bands[0].cells[slide.worst].dissatisfied.value
    tally = slide.figures.tallies[0]
    assert share > tally.count_dissatisfied(slide.figures.worst) + 0.02
    fall = slide.flag.stretch.falls[0] + tally.falls["queue", "sign"]  # the wait includes that queue
    assert f"Worst point: {100 * fall:.0f} in 100 turn dissatisfied" in list_texts(lay_out_slide(slide))
    assert tally.count_dissatisfied(("queue", "sign")) > 0
    assert animated.bands[0].cells[animated.worst].dissatisfied.value == share


@pytest.mark.slow
def test_a_named_delay_has_its_own_column_in_the_stage_where_it_begins():
    journey = make_card(name="posting the card")
    done = run(journey, days=20, replications=1, jobs=1)
    content = build_slide(done)
    check_layout(content)
    assert [(each.title, each.stage) for each in content.columns[1:4]] == [
        ("Check", "Approval"), ("Posting the card", "Approval"), ("Activate", "Use"),
    ]  # fmt: skip
    check, posting = (cell.duration_min.value / 1440 for cell in content.bands[0].cells[1:3])
    assert check < 1 < 9 < posting
    assert content.headline.endswith("the worst point is “Posting the card”")
    assert "Posting the card" in list_texts(lay_out_slide(content))
    assert "posting the card → activate" in format_run_tables(done)
    blueprint = lay_out_drawing(build_drawing_content(journey, done))
    assert find_overlaps(blueprint) == []
    assert any(text.startswith("Worst point: “Posting the card”") for text in list_texts(blueprint))


@pytest.mark.slow
def test_work_within_an_unnamed_wait_keeps_its_stage_and_states_its_own_time():
    content = build_slide(run(make_card(), days=20, replications=1, jobs=1))
    assert content.columns[1].stage == "Approval"
    assert content.bands[0].cells[1].work == (("Check", "25.0 min"),)


@pytest.mark.parametrize("minutes", [12, 40])
def test_the_flag_of_a_steep_first_fall_leaves_its_dot_in_view(minutes):
    steps = {f"step {n}": {"service_time": "1 min", "next": f"step {n + 1}"} for n in range(9)}
    steps["step 0"]["served_by"], steps["step 8"]["next"] = "tellers", "leave"
    bank = {"journey": "Bank", "arrivals": "10 per hour", "staff": {"tellers": 3}, "touchpoints": steps}
    slow = load_journey(bank).patched({"queues.step 0.extra_wait": f"{minutes} min"})
    shapes = lay_out_slide(build_slide(run(slow, days=2, replications=2, jobs=1))).shapes
    label = next(n for n, each in enumerate(shapes) if "Worst point:" in "".join(getattr(each, "lines", "")))
    (left, top), (right, bottom) = np.min(shapes[label - 1].points, 0), np.max(shapes[label - 1].points, 0)
    assert not any(left < x < right and top < y < bottom for x, y in shapes[label - 2].points)


def test_the_blueprint_and_the_report_give_the_cost_of_a_rejected_option():
    bank = make_card(after="2 days").patched({"currency": "EUR"})
    options = {"Today": {}, "Dear": {"set": {"arrivals.volume_factor": 0.9}, "cost_per_year": 70_000}}
    done = run(bank, options=options, days=5, replications=2, jobs=1)
    today, dear = done.scenario.options
    cost = "costs 1,340 EUR more in 5 days"  # of 261
    assert cost in build_drawing_content(dear.journey, done, option="Dear", before=today).caption
    assert cost in render_journey_picture(done).sentence
