"""Drawings of long maps: splitting into rows, links between rows and printing."""

from __future__ import annotations

import re
from itertools import groupby, pairwise

import pypdf
import pytest
from tests.support.branch.days import make_journey, one_queue
from tests.support.pages.drawings import find_overlaps

from journeysim import run
from journeysim.report.drawing import build_drawing_content, save_drawing
from journeysim.report.drawing.blueprint.layout import lay_out_drawing
from journeysim.report.drawing.blueprint.rows import split_into_rows
from journeysim.report.drawing.shapes import Panel, PanelKind, Polyline, StrokeKind, TextBlock

SCREEN_INCHES = 1280 / 96


def long_journey(count: int, of_stage: int):
    """Build a sequential map with a shortcut from step 3 and loops back from every tenth step."""
    data = one_queue(needs__any__start="step 1")
    data["touchpoints"] = {
        f"step {number}": {
            "stage": f"stage {(number - 1) // of_stage + 1}",
            "lane": "back" if number % 8 == 5 else "front",
            "service_time": {"constant": "1 min"},
            "next": [{"to": f"step {number + 1}" if number < count else "leave"}],
        }
        for number in range(1, count + 1)
    }
    points = data["touchpoints"]
    points["step 2"]["queue"] = "line"
    points["step 3"]["next"] = [{"to": {"step 4": 0.7, f"step {count}": 0.3}}]
    for number in range(10, min(count, 60), 10):
        points[f"step {number}"]["next"] = [{"to": {f"step {number + 1}": 0.9, "step 1": 0.1}}]
    return make_journey(data)


def texts(picture) -> list[str]:
    return [" ".join(shape.lines) for shape in picture.shapes if isinstance(shape, TextBlock)]


@pytest.mark.slow
@pytest.mark.parametrize(("count", "of_stage"), [(25, 25), (60, 2), (60, 20), (125, 9)])
def test_rows_fit_the_screen_and_keep_touchpoint_order(count, of_stage):
    content = build_drawing_content(long_journey(count, of_stage), None)
    picture = lay_out_drawing(content)
    assert find_overlaps(picture) == []
    assert picture.width < 1.02 * SCREEN_INCHES
    boxes = [
        shape.box
        for shape in picture.shapes
        if isinstance(shape, Panel) and shape.surface in {PanelKind.TOUCHPOINT, PanelKind.BACK_TOUCHPOINT}
    ]
    assert len(boxes) == count
    rows = split_into_rows(content)
    assert [card.number for row in rows for card in row.cards] == list(range(1, count + 1))
    # Only the last row can be nearly empty.
    assert all(len(row.cards) > 2 for row in rows[:-1])


def test_stage_is_not_split_if_it_fits_a_row():
    rows = split_into_rows(build_drawing_content(long_journey(60, 5), None))
    assert [{card.stage for card in row.cards} for row in rows] == [{stage} for stage in range(12)]


def test_each_route_is_drawn_or_labelled_at_both_ends():
    content = build_drawing_content(long_journey(60, 6), None)
    rows = split_into_rows(content)
    drawn = [
        route
        for row in rows
        for routes in (row.routing.straight, *row.routing.buses.values())
        for route in routes
    ]
    assert [row.before for row in rows[1:]] == [row.after for row in rows[:-1]]
    onward = [row.after.route for row in rows[:-1]]
    linked = [link.route for row in rows for link in row.links]
    assert sorted(map(str, drawn + onward + linked[::2] + linked[1::2])) == sorted(
        map(str, [*content.routes, *(way for way in content.routes if way in linked)])
    )
    words = texts(lay_out_drawing(content))
    assert "60 step 60, 30%" in words
    assert "from 3" in words
    assert "from 10, 20, 30, 40, 50" in words


def test_arrows_connect_consecutive_rows():
    picture = lay_out_drawing(build_drawing_content(long_journey(30, 6), None))
    bands = [
        shape.box for shape in picture.shapes if isinstance(shape, Panel) and shape.surface is PanelKind.BAND
    ]
    ways = [
        shape.points
        for shape in picture.shapes
        if isinstance(shape, Polyline) and shape.stroke is StrokeKind.ROUTE
    ]
    for before, after in pairwise(bands):
        assert any(
            start[0] < before.right < end[0] and before.y < end[1] < before.bottom for start, *_, end in ways
        )
        assert any(start[0] < after.x < end[0] and after.y < end[1] < after.bottom for start, *_, end in ways)


def test_rows_share_their_scales():
    """Equal service times have equally long bars in every row."""
    picture = lay_out_drawing(build_drawing_content(long_journey(60, 6), None))
    bars = [
        shape.box
        for shape in picture.shapes
        if isinstance(shape, Panel) and shape.surface is PanelKind.PLANNED
    ]
    lanes = [list(boxes) for _, boxes in groupby(bars[1:], key=lambda box: box.y)]
    services = [lane for lane in lanes if len(lane) == 6][::2]
    assert len({round(box.width, 6) for lane in services for box in lane}) == 1


@pytest.mark.slow
def test_rows_print_unsplit_at_a_legible_size(tmp_path):
    save_drawing(build_drawing_content(long_journey(60, 6), None), tmp_path / "map.pdf")
    pages = pypdf.PdfReader(tmp_path / "map.pdf").pages
    stages = [re.findall(r"stage \d+", page.extract_text()) for page in pages]
    assert [stage for page in stages for stage in page] == [f"stage {number}" for number in range(1, 11)]
    # The smallest text is 7.5 pt, and landscape A4 has a printable height of 7.5 inches.
    assert all(page.mediabox.height / 72 <= 7.5 / 6 * 7.5 for page in pages)


@pytest.mark.slow
def test_title_shares_the_first_page_with_a_tall_row():
    journey = long_journey(20, 4)
    content = build_drawing_content(journey, run(journey, days=2, replications=2, jobs=1, progress=None))
    first, *_ = lay_out_drawing(content).split_into_sheets()
    assert {content.title, "stage 1"} <= set(texts(first))
