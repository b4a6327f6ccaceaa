"""What the blueprint says about delays, shares, outcomes and feelings."""

from __future__ import annotations

import pytest
from tests.support.branch.days import BUSY, changed, make_journey
from tests.support.pages.drawings import find_overlaps
from tests.support.pages.slides import list_texts

from journeysim import load_journey, run
from journeysim.report.drawing import build_drawing_content
from journeysim.report.drawing.blueprint.layout import lay_out_drawing
from journeysim.report.drawing.curve import RESEARCH_COLOUR
from journeysim.report.drawing.shapes import Icon, IconKind, Outline

PERMIT = {
    "journey": "Permit",
    "arrivals": "6 per day",
    "outcomes": {"issued": {"kind": "success"}, "refused": {"kind": "loss"}},
    "touchpoints": {
        "apply": {
            "service_time": "5 min",
            "next": [
                {"to": "correct", "probability": "40%", "after": "3 days", "patience": "5 days"},
                {"to": "decide", "after": "5 working days"},
            ],
        },
        "correct": {"service_time": "5 min", "next": {"to": "decide", "after": "1 day"}},
        "decide": {
            "service_time": "5 min",
            "next": [
                {"to": "leave", "outcome": "refused", "probability": "30%"},
                {"to": "leave", "outcome": "issued"},
            ],
        },
    },
}


def test_routes_have_their_typed_shares_and_delays_and_counts_are_per_case():
    content = build_drawing_content(load_journey(PERMIT), None)
    drawing = lay_out_drawing(content)
    expected = {"40%", "3 days", "60% 5 working days", "1 day", "✗ 30% refused", "✓ 70% issued"}
    assert expected <= set(list_texts(drawing))
    assert content.cards[0].planned.per_hundred == 100
    assert find_overlaps(drawing) == []


def test_a_sketch_shows_the_feelings_from_research_as_a_dashed_curve():
    steps = {"find": {"feeling": 5}, "queue": {}, "pay": {"feeling": 1}, "go": {"feeling": 3}}
    drawing = lay_out_drawing(
        build_drawing_content(load_journey({"journey": "Shop", "touchpoints": steps}), None)
    )
    (curve,) = (each for each in drawing.shapes if isinstance(each, Outline) and each.dash)
    heights = [y for _x, y in curve.points]
    assert curve.stroke == RESEARCH_COLOUR
    assert heights[0] == min(heights)
    assert round(heights[-1] - (min(heights) + max(heights)) / 2, 6) == 0


def test_guessed_values_are_marked(tmp_path):
    lines = [
        "journey: Shop",
        "touchpoints:",
        "  pay:",
        "    service_time: 5 min  # guess",
        "  pack:",
        "    service_time: 2 min",
    ]
    (tmp_path / "map.yaml").write_text("\n".join(lines), encoding="utf-8")
    texts = list_texts(lay_out_drawing(build_drawing_content(load_journey(tmp_path / "map.yaml"), None)))
    assert {"5.0 min?", "2.0 min"} <= set(texts)


@pytest.mark.slow
def test_only_three_most_visited_moments_of_truth_are_starred():
    every = {f"touchpoints.{name}.moment_of_truth": True for name in BUSY["touchpoints"]}
    journey = make_journey(changed(BUSY, every))
    planned = build_drawing_content(journey, None)
    expected = sorted(planned.cards, key=lambda card: -card.planned.per_hundred)
    assert {card.name for card in planned.cards if card.has_star} == {card.name for card in expected[:3]}
    after = build_drawing_content(journey, run(journey, replications=2, jobs=1, steps=False))
    visits = [card.simulated.per_hundred for card in after.cards if card.simulated and card.has_star]
    others = [card.simulated.per_hundred for card in after.cards if card.simulated and not card.has_star]
    assert len(visits) == 3
    assert min(visits) > max(others)
    stars = [shape for shape in lay_out_drawing(after).shapes if isinstance(shape, Icon)]
    # The fourth star is in the legend.
    assert [star.sign for star in stars].count(IconKind.MOMENT_OF_TRUTH) == 4
