"""In a sweep, the height of a change can be read from an axis, and each value stands by its own dot."""

from __future__ import annotations

import math

import numpy as np
import pytest
from tests.support.synthetic_runs import make_run

from journeysim.answer.estimates.comparison import NPV, RETENTION, SATISFIED_VISITS
from journeysim.report.figures.sweep_labels import Box, find_label_place

VALUES = {
    "Satisfaction": ("78%", "87%", "88%"),
    "Retention": ("9.5%", "8.0%", "7.9%"),
    "Money": ("0", "−19,000?", "−150,000"),
}


@pytest.fixture(scope="module")
def board():
    changes = {
        "Today": {RETENTION: (0.905, 0), SATISFIED_VISITS: (-0.02, 0)},
        "4 tellers": {RETENTION: (0.92, 1e-4), SATISFIED_VISITS: (0.07, 1e-4), NPV: (-19_000, 40_000)},
        "5 tellers": {RETENTION: (0.921, 1e-4), SATISFIED_VISITS: (0.08, 1e-4), NPV: (-150_000, 40_000)},
    }
    changes["3 tellers"] = changes["Today"]
    run = make_run("  Today: {}\ngrid: {staff.tellers.count: [3, 4, 5]}\n", changes, months=12)
    return run.plot("sweep").axes[0]


def read_panel(board, heading):
    """Return the heights of a panel's axis numbers, the places of its other texts, and its dots."""
    (middle,) = (text.get_position()[0] for text in board.texts if text.get_text() == heading)
    texts = [text for text in board.texts if abs(text.get_position()[0] - middle) < 1.5]
    axis = {text.get_text(): text.get_position()[1] for text in texts if text.get_ha() == "right"}
    labels = {text.get_text(): text.get_position() for text in texts if text.get_ha() == "center"}
    marks = (line.get_xydata()[0] for line in board.lines if line.get_marker() == "o")
    return axis, labels, sorted({(x, y) for x, y in marks if abs(x - middle) < 1.5 and y < 6})


@pytest.mark.slow
@pytest.mark.parametrize("heading", VALUES)
def test_a_dot_has_its_height_on_an_axis_with_zero_and_its_value_beside_it(board, heading):
    def read_number(text):
        return float(text.strip("%?").replace("−", "-").replace(",", "").replace("k", "e3"))

    axis, labels, dots = read_panel(board, heading)
    levels = [*map(read_number, axis)]
    assert 0 in levels
    for text, dot in zip(VALUES[heading], dots, strict=True):
        assert np.interp(dot[1], [*axis.values()], levels) == pytest.approx(read_number(text), rel=0.01)
        assert min(dots, key=lambda each: math.dist(each, labels[text])) == dot
        assert abs(labels[text][1] - dot[1]) < 0.4


@pytest.mark.slow
def test_a_sweep_explains_its_marks_and_leaves_its_ranges_in_view(board):
    _axis, labels, dots = read_panel(board, "Money")
    assert dots[-1][0] - labels["−150,000"][0] > 0.5
    assert '"?" marks a difference that may be chance.' in [text.get_text() for text in board.texts]


def test_a_label_that_cannot_stay_by_its_dot_is_tied_to_it():
    dot, *rivals = (Box(x, 0, 0.09, 0.09) for x in (0, -0.2, 0.2))
    box, leader = find_label_place(Box(0, 0, 0.4, 0.1), dot, rivals, [dot, *rivals], [])
    assert (leader[0][:2], leader[-1][:2]) == (dot[:2], box.find_nearest(dot))
    assert find_label_place(Box(0, 0, 0.4, 0.1), dot, [], [dot], [])[1] == []


def test_a_long_level_stretch_has_one_label():
    changes = {f"{n} tellers": {SATISFIED_VISITS: (0.08, 1e-4)} for n in range(5, 11)}
    changes["Today"] = changes["4 tellers"] = {SATISFIED_VISITS: (-0.2, 0)}
    run = make_run("  Today: {}\ngrid: {staff.tellers.count: [4, 5, 6, 7, 8, 9, 10]}\n", changes, months=12)
    assert [text.get_text() for text in run.plot("sweep").axes[0].texts].count("88%") == 1
