"""Pictures and answers show a conversation as one service with one queue."""

import re

import pytest
from tests.support.answers import explain_choice
from tests.support.branch.conversations import APPROVAL, CARRY_ON, make_small_map, split_service, step
from tests.support.branch.days import make_journey
from tests.support.pages.drawings import find_overlaps
from tests.support.pages.slides import check_counts, check_layout, list_texts

from journeysim import run
from journeysim.answer.recommendation import describe_bottlenecks
from journeysim.report.drawing import build_drawing_content, build_slide
from journeysim.report.drawing.blueprint.layout import lay_out_drawing
from journeysim.report.drawing.counting.tally import Part
from journeysim.report.drawing.slide import lay_out_slide

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")]


def test_diagram_marks_a_conversation_on_both_sides_of_an_approval():
    content = build_drawing_content(make_small_map(APPROVAL), None)
    assert [(card.conversation, card.queue) for card in content.cards] == [(1, "a"), (0, "b"), (1, "")]
    drawing = lay_out_drawing(content)
    assert list_texts(drawing).count("conversation 1") == 2
    assert not find_overlaps(drawing)
    plain = build_drawing_content(make_small_map({"a": step(2), "b": step(2)}), None)
    assert "Conversations" not in list_texts(lay_out_drawing(plain))


def test_slide_marks_the_conversations_of_each_option():
    options = {"Today": {}, "Split": {"touchpoints.s2.same_server": False}}
    result = run(make_journey(split_service(3)), options=options, days=5, replications=2, jobs=1)
    single, compared = build_slide(result), build_slide(result, compare="Split")
    assert single.locate_part(Part("queue", "s1")) is None
    assert [sum(cell.conversation for cell in band.cells) for band in compared.bands] == [3, 2]
    for content in (single, compared):
        assert list_texts(lay_out_slide(content)).count("conversation 1") == 1
        check_counts(content)
        check_layout(content)


def test_bottleneck_does_not_count_customers_who_carry_on_as_late():
    needs = {"long": {"share": 0.8, "start": "a"}, "short": {"share": 0.2, "start": "b"}}
    journey = make_small_map({"a": step(5, next="b"), "b": CARRY_ON}, needs=needs, arrivals="9 per hour")
    result = run(journey, days=5, replications=2, jobs=1)
    steps = result.steps.filter(touchpoint="b")
    late_per_day = (steps["started_min"] - steps["joined_min"] > 10).sum() / 10
    (reported,) = re.findall(r"(?i)\bb: (\d+) of", " ".join(describe_bottlenecks(result)))
    assert int(reported) == pytest.approx(late_per_day, abs=1)


def test_answer_does_not_count_steps_as_customers():
    journey = make_small_map({name: step(4) for name in "abcd"}, arrivals="2 per hour", patience="20 min")
    result = run(journey, options={"Today": {}, "Two": {"staff.tellers.count": 2}}, replications=4, jobs=1)
    assert "tellers: 16 customers a day" in str(explain_choice(result))
