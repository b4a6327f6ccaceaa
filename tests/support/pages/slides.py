"""Checks of a persona map's counts and layout."""

from __future__ import annotations

from journeysim.report.drawing import PersonaMap
from journeysim.report.drawing.shapes import TextBlock
from journeysim.report.drawing.slide import MIN_FONT_SIZE, lay_out_slide
from tests.support.pages.drawings import find_overlaps


def check_counts(content: PersonaMap) -> None:
    """Assert that the customers who arrive at each step finish, are lost or continue, in every option."""
    for side in ("value", "before")[: len(content.options)]:
        arriving, all_lost = 100, 0
        for step in content.steps:
            counts = [
                getattr(each, side) for each in (step.reached, step.finished, step.lost, step.continuing)
            ]
            reached, finished, lost, continuing = counts
            assert all(count >= 0 and count == int(count) for count in counts)
            assert finished + lost + continuing == arriving
            assert finished + lost <= reached <= arriving
            arriving, all_lost = continuing, all_lost + lost
        assert arriving == 0
        assert all_lost == getattr(content.lost, side)


def check_layout(content: PersonaMap) -> None:
    """Assert that a persona map fills a 16:9 page without overlaps, and that only its footnote is small."""
    slide = lay_out_slide(content)
    assert round(slide.width / slide.height, 6) == round(16 / 9, 6)
    assert find_overlaps(slide) == []
    *texts, _footnote = (shape for shape in slide.shapes if isinstance(shape, TextBlock))
    assert min(text.font.size for text in texts) >= MIN_FONT_SIZE
