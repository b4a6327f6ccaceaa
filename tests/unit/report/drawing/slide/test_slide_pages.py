"""What a slide keeps on its page, and the file of the notes that do not fit."""

from __future__ import annotations

from itertools import pairwise
from xml.etree import ElementTree as ET

import pytest
import yaml
from matplotlib.image import imread
from tests.support.commands import journeysim as command
from tests.support.pages.slides import find_broken_words, list_texts

import journeysim
from journeysim.report.drawing import build_drawing_content, build_slide, save_drawing
from journeysim.report.drawing.blueprint.layout import lay_out_drawing
from journeysim.report.drawing.shapes import Box
from journeysim.report.drawing.slide import lay_out_slide
from journeysim.report.drawing.slide.headings import lay_out_title
from journeysim.report.drawing.slide.labels import share_row
from journeysim.report.drawing.slide.planned import build_planned_slide, lay_out_planned_slide
from journeysim.report.sheet import wrap_lines

pytestmark = pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
LONG_NOTE = "She looks for the letter in every drawer, and then rings her brother to ask about the card. " * 2


def write_map(count, **notes):
    points = {f"step {number}": {"stage": "Visit", "feeling": 3} | notes for number in range(count)}
    return {"journey": "Lost card", "touchpoints": points}


def plan(count, **notes):
    return build_planned_slide(
        journeysim.load_journey(write_map(count, **notes) | {"arrivals": "5 per hour"})
    )


def list_files(folder):
    return sorted(each.name for each in folder.glob("[!.]*"))


@pytest.mark.slow
def test_pain_points_stay_on_the_page_and_no_action_is_lost():
    slide = lay_out_planned_slide(plan(8, action=LONG_NOTE, pain_point="Nobody explains."))
    first, *others = slide.split_into_sheets()
    assert list_texts(first).count("Nobody explains.") == 8
    assert LONG_NOTE.strip() not in list_texts(first)
    assert sum(list_texts(each).count(LONG_NOTE.strip()) for each in others) == 8
    assert lay_out_planned_slide(plan(8, action=LONG_NOTE)).notes_top == 7.5


@pytest.mark.slow
def test_further_notes_have_one_file_which_goes_when_the_slide_needs_none(tmp_path):
    slide = tmp_path / "a.png"
    for _time in range(2):
        assert save_drawing(plan(12, thought=LONG_NOTE), slide) == tmp_path / "a-notes.png"
    assert list_files(tmp_path) == ["a-notes.png", "a.png"]
    assert imread(slide).shape[:2] == imread(tmp_path / "a-notes.png").shape[:2] == (1125, 2000)
    assert save_drawing(plan(2), slide) is None
    assert list_files(tmp_path) == ["a.png"]


@pytest.mark.slow
def test_the_command_names_the_notes_and_spares_a_file_of_that_name(tmp_path):
    (tmp_path / "map.yaml").write_text(yaml.safe_dump(write_map(12, thought=LONG_NOTE)))
    (tmp_path / "a-notes.svg").write_text("mine")
    drawn = command("draw", "map.yaml", "--slide", "-o", "a.svg", folder=tmp_path)
    assert "a-notes-2.svg: all notes" in drawn.stdout
    assert "drawer" in "".join(ET.parse(tmp_path / "a-notes-2.svg").getroot().itertext())
    save_drawing(plan(2), tmp_path / "a.svg")
    assert list_files(tmp_path) == ["a-notes.svg", "a.svg", "map.yaml"]
    assert (tmp_path / "a-notes.svg").read_text() == "mine"


@pytest.mark.slow
@pytest.mark.parametrize(("count", "name", "mark"), [(12, "a.pdf", b"/Count 2"), (15, "a.svg", b"drawer")])
def test_a_pdf_and_a_longer_journey_keep_their_notes_in_one_file(tmp_path, count, name, mark):
    assert save_drawing(plan(count, thought=LONG_NOTE), tmp_path / name) is None
    assert list_files(tmp_path) == [name]
    assert mark in (tmp_path / name).read_bytes()


@pytest.mark.slow
def test_a_plain_wait_is_a_gap_and_the_notes_of_back_office_work_have_its_heading():
    points = {
        "Ask": {
            "action": LONG_NOTE,
            "thought": LONG_NOTE,
            "pain_point": LONG_NOTE,
            "next": {"to": "Form", "after": "2 min"},
        },
        "Form": {"opportunity": LONG_NOTE, "next": {"to": "Checking", "acceptable_wait": "1 day"}},
        "Checking": {"lane": "back", "without_customer": True, "pain_point": "Silence."}
        | {"next": {"to": "Signing", "after": "3 days"}},
        "Signing": {"pain_point": "Small print.", "outcome": "done"},
    }
    source = {
        "journey": "Request",
        "arrivals": "10 per day",
        "outcomes": {"done": {"kind": "success"}},
        "touchpoints": {
            name: point | {"stage": "Apply", "service_time": "3 min"} for name, point in points.items()
        },
    }
    run = journeysim.run(source, days=10, replications=2, jobs=1, progress=None)
    first, notes = map(list_texts, lay_out_slide(build_slide(run)).split_into_sheets())
    assert "Waiting for “Form”" not in first
    assert "Waiting for “Signing”" in first
    assert notes.count("Signing") == notes.count("Waiting for “Signing”") == 1


def test_a_long_line_below_the_headline_continues_beside_the_context():
    clauses = [f"the {number}th clause has some forty letters in it" for number in range(5)]
    shapes, _bottom = lay_out_title("Lost card", "All is well", " · ".join(clauses))
    assert len({each.box.y for each in shapes}) == 3
    assert all(len(each.lines) == 1 for each in shapes)
    assert all(clause in " ".join(each.lines[0].lower() for each in shapes) for clause in clauses)


@pytest.mark.parametrize(("need", "tiers"), [(0.4, 1), (0.8, 2), (1.3, 3)])
def test_labels_get_the_width_they_need_and_are_staggered_only_if_they_must_be(need, tiers):
    rooms = share_row([Box(0.5 * n, 0, 0.5, 0) for n in range(14)], [0, 0, *[need] * 10, 0, 0])[2:-2]
    assert min(room.width for room in rooms) >= need
    assert len({room.tier for room in rooms}) == tiers
    for tier in range(tiers):
        assert all(a.right < b.left for a, b in pairwise(each for each in rooms if each.tier == tier))


def test_a_last_line_of_one_character_does_not_split_the_word_before_it():
    assert wrap_lines("Documentation 1", 13) == ("Documentation", "1")
    assert wrap_lines("排队领取报告。", 12) == ("排队领取", "报告。")


@pytest.mark.slow
def test_stage_names_wrap_between_words_in_both_drawings():
    stages = ["Communication", *(f"Comparison and choice {letter}" for letter in "abcdef")]
    points = {f"step {n}": {"stage": stage, "service_time": "1 min"} for n, stage in enumerate(stages)}
    journey = journeysim.load_journey({"journey": "J", "arrivals": "5 per hour", "touchpoints": points})
    slide = lay_out_planned_slide(build_planned_slide(journey))
    for drawing in (slide, lay_out_drawing(build_drawing_content(journey, None))):
        assert find_broken_words(drawing, " ".join(stages).split()) == []
        assert set(stages) <= set(list_texts(drawing))


@pytest.mark.slow
def test_a_crowded_row_is_filled_with_pain_points_and_keeps_the_one_at_a_large_fall():
    pain = "Nobody at desk {} can say what is wrong, or how long it is going to take."
    points = {
        f"step {n}": {"stage": "Visit", "service_time": "1 min", "feeling": 2, "pain_point": pain.format(n)}
        for n in range(13)
    }
    for name, following in pairwise(points):
        points[name]["next"] = following
    points["step 3"] |= {"feeling": 3, "failure_rate": "15%", "if_failed": "step 4"}
    points["step 9"] |= {"served_by": "clerks", "service_time": "6 min"}
    source = {"journey": "J", "arrivals": "10 per hour", "staff": {"clerks": 1}, "touchpoints": points}
    run = journeysim.run(source, days=5, replications=2, jobs=1, progress=None)
    first, *_notes = map(list_texts, lay_out_slide(build_slide(run)).split_into_sheets())
    kept = [n for n in range(13) if pain.format(n) in first]
    assert 6 <= len(kept) < 13
    assert {3, 9} <= set(kept)


@pytest.mark.slow
@pytest.mark.parametrize(("note", "is_left_out"), [(LONG_NOTE, True), ("Why?", False)])
def test_the_footnote_says_when_notes_are_left_out(note, is_left_out):
    first, *_notes = lay_out_planned_slide(plan(12, thought=note)).split_into_sheets()
    assert ("More notes on a separate page." in " ".join(list_texts(first))) == is_left_out
