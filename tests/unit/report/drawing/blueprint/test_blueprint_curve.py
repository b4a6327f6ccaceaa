"""The blueprint draws the slide's curve, and keeps its notes, queues and bars readable."""

from __future__ import annotations

import numpy as np
import pytest
from tests.support.pages.drawings import find_overlaps, panels
from tests.support.pages.slides import list_texts

import journeysim
from journeysim.report.drawing import build_drawing_content, build_slide
from journeysim.report.drawing.blueprint.layout import lay_out_drawing
from journeysim.report.drawing.blueprint.levels import Slot
from journeysim.report.drawing.shapes import NOTE_KINDS, Outline, PanelKind, Polyline, StrokeKind, TextBlock
from journeysim.utils.tones import BASELINE_COLOUR, OPTION_COLOUR

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")


def make_desks(*waits_min):
    points = {
        f"desk {n}": {"served_by": "clerks", "service_time": "2 min", "queue": {"extra_wait": f"{wait} min"}}
        | {"next": f"desk {n + 1}" if n + 1 < len(waits_min) else "leave"}
        for n, wait in enumerate(waits_min)
    }
    return {"journey": "Registry", "arrivals": "8 per hour", "staff": {"clerks": 20}, "touchpoints": points}


def simulate(source, **more):
    return journeysim.run(source, days=4, replications=2, jobs=1, progress=None, **more)


def build_content(run):
    before, now = run.scenario.options[0], run.scenario.options[-1]
    return build_drawing_content(now.journey, run, option=now.name, before=None if now is before else before)


def read_curves(drawing, colour=OPTION_COLOUR):
    """Return the levels of one option's line in each row, read off against that row's axis."""
    outlines = [each for each in drawing.shapes if isinstance(each, Outline)]
    axes = np.reshape([each.points[0][1] for each in outlines if each.width == 0.6], (-1, 3))
    lines = [np.array(each.points)[:, 1] for each in outlines if each.stroke == colour and each.width > 2]
    return [100 * (zero - ys) / (zero - top) for (top, _half, zero), ys in zip(axes, lines, strict=True)]


def read_satisfied(run):
    return [100 * each.metrics["good_visits_fraction"].mean for each in run.options]


@pytest.mark.slow
def test_two_curves_have_the_slides_levels_and_worst_point_and_end_at_the_answer():
    options = {"Today": {}, "Quicker": {"queues.desk 1.extra_wait": "1 min"}}
    run = simulate(make_desks(1, 15, 1), options=options)
    content, slide = build_content(run), build_slide(run, compare="Quicker")
    steps = [each.levels for each in content.curve.stretches if each.slot is Slot.STEP]
    assert np.allclose(steps, [stop.main.levels for stop in slide.stops])
    assert content.worst == slide.figures.worst == ("queue", "desk 1")
    drawing = lay_out_drawing(content)
    (before,), (now,) = read_curves(drawing, BASELINE_COLOUR), read_curves(drawing)
    assert [before[0], now[0], before[-1], now[-1]] == pytest.approx([100, 100, *read_satisfied(run)])
    assert "{} → {} of 100 end satisfied".format(*slide.satisfied) in list_texts(drawing)
    assert find_overlaps(drawing) == []


@pytest.mark.slow
def test_the_curve_carries_on_across_rows():
    run = simulate(make_desks(*[1] * 15))
    first, *_others, last = rows = read_curves(lay_out_drawing(build_content(run)))
    assert [row[0] for row in rows[1:]] == pytest.approx([row[-1] for row in rows[:-1]])
    assert [first[0], last[-1]] == pytest.approx([100, *read_satisfied(run)])
    assert first[0] > first[-1] > last[-1]


@pytest.mark.slow
def test_with_several_needs_the_curve_is_that_of_the_flagged_point():
    journey = make_desks(9, 40)
    journey["touchpoints"]["desk 0"]["next"] = "leave"
    journey["needs"] = {"stamp": {"share": 0.6, "start": "desk 0"}, "deed": {"share": 0.4, "start": "desk 1"}}
    run = simulate(journey)
    content, slide = build_content(run), build_slide(run)
    steepest = max(content.curve.stretches, key=lambda each: each.falls)
    assert steepest.parts == (content.worst,) == (slide.figures.worst,)
    assert content.worst.place == "desk 0"
    assert content.curve.satisfied == slide.satisfied
    assert (
        f"The curve follows “stamp”. Over all needs, {read_satisfied(run)[0]:.0f} of 100 end satisfied, "
        "and the largest fall is at the queue for “Desk 1”."
    ) in content.notes
    assert {"of 100 who come for stamp", "only other needs"} <= set(list_texts(lay_out_drawing(content)))


@pytest.mark.slow
def test_a_removed_touchpoint_keeps_its_fall_in_the_former_curve():
    shorter = {"set": {"touchpoints.desk 0.next": "desk 2"}, "remove": ["touchpoints.desk 1"]}
    options = {"Today": {}, "Shorter": shorter}
    run = simulate({"scenario": "Fewer desks", "journey": make_desks(1, 15, 1), "options": options})
    content = build_content(run)
    (removed,) = (each for each in content.curve.stretches if content.worst in each.parts)
    assert (removed.place, removed.slot, removed.falls[1]) == ("desk 2", Slot.REMOVED_BEFORE, 0)
    (before,) = read_curves(lay_out_drawing(content), BASELINE_COLOUR)
    assert [before[0], before[-1]] == pytest.approx([100, read_satisfied(run)[0]])


@pytest.mark.slow
def test_a_footnote_tells_if_customers_pass_the_steps_in_another_order():
    journey = make_desks(5, 5)
    assert not any("another order" in note for note in build_content(simulate(journey)).notes)
    journey["touchpoints"] = dict(reversed(journey["touchpoints"].items()))
    journey["needs"] = {"stamp": {"share": 1, "start": "desk 0"}}
    assert any("another order" in note for note in build_content(simulate(journey)).notes)


@pytest.mark.slow
def test_a_run_without_cases_shows_the_score_of_each_step_under_that_title(monkeypatch):
    run = simulate(make_desks(1, 15), steps=False)
    monkeypatch.setattr("journeysim.report.drawing.blueprint.content.has_case_sample", lambda _run: False)
    drawing = lay_out_drawing(build_content(run))
    texts = list_texts(drawing)
    assert "Score of each step" in texts
    assert "Satisfied so far" not in texts
    assert len(read_curves(drawing)) == 1


@pytest.mark.slow
def test_each_bar_of_a_wait_ends_with_its_own_value_and_has_a_key():
    journey = make_desks(0) | {"staff": {"clerks": 1}, "arrivals": "24 per hour"}
    content = build_content(simulate(journey))
    drawing, simulated = lay_out_drawing(content), content.cards[0].simulated
    tail, _key = panels(drawing, (PanelKind.TAIL,))

    def read_label(bar):
        texts = (each for each in drawing.shapes if isinstance(each, TextBlock))
        (label,) = (each for each in texts if each.box.x > bar.right and each.box.y < bar.y < each.box.bottom)
        return float(label.lines[0].removesuffix(" min"))

    assert read_label(panels(drawing, (PanelKind.SIMULATED,))[0]) == round(simulated.wait_mean_min, 1)
    assert read_label(tail) == round(simulated.wait_p90_min, 1)
    assert "wait that 90% do not exceed" in list_texts(drawing)


def draw_plan(journey):
    return lay_out_drawing(build_drawing_content(journeysim.load_journey(journey), None))


def test_actions_and_thoughts_stand_above_the_line_of_visibility():
    journey = make_desks(1)
    journey["touchpoints"]["desk 0"] |= dict.fromkeys(("action", "thought", "pain_point", "opportunity"), "x")
    drawing = draw_plan(journey)
    lines = (each for each in drawing.shapes if isinstance(each, Polyline))
    (line,) = (each.points[0][1] for each in lines if each.stroke is StrokeKind.VISIBILITY)
    assert [panels(drawing, (kind,))[0].bottom < line for kind in NOTE_KINDS] == [True, True, False, False]


def test_queues_have_a_row_only_if_it_says_more_than_the_steps():
    journey = make_desks(1, 1)
    assert "Queues" not in list_texts(draw_plan(journey))
    journey["touchpoints"]["desk 1"]["queue"]["capacity"] = 4
    assert {"Queues", "room for 4"} <= set(list_texts(draw_plan(journey)))
