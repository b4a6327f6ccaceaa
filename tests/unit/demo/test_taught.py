"""Taught figures on the page: the reach of a bad visit and the reasons for churn."""

from __future__ import annotations

from pathlib import Path

import pytest
from tests.support.pages.small_lesson import small_lesson
from tests.support.pages.trainer_page import Open, go_to

from journeysim.demo import Lesson, LessonPage, lesson_page, simulate_lesson
from journeysim.demo.year_projection import YearProjection, project_lesson_years
from journeysim.errors import InputError
from journeysim.market.dynamics.churn import BASE_REASONS

TAUGHT = """right: 2
market: {customers: 1000, months: 12}
year_ask: How many here?
year_guesses: [10, 30, 70]
taught: {reason: indifferent_staff, of_100: 68}
year: "{of_100:indifferent_staff} here, and {of_100:waiting} for waiting."
"""

KEEP_NUMBERS = """() => { const { prototype } = CanvasRenderingContext2D, draw = prototype.fillText;
    prototype.fillText = function (text, ...place) {
        if (/^([0-9]+|[?])$/.test(text)) this.canvas.number = text;
        draw.call(this, text, ...place); }; }"""
NUMBERS = "[...document.querySelectorAll('section canvas')].map(canvas => canvas.number).join(' ')"
"""The number last drawn on each panel's canvas."""


def fake_year(_lesson: Lesson, _progress: object) -> list[YearProjection]:
    """Return a year in which 11% of churn is due to indifferent staff and 29% to waiting."""
    side = {"customers": [1000.0] * 12}
    reasons = {**dict.fromkeys(BASE_REASONS, 12.0), "indifferent_staff": 11.4, "waiting": 28.6}
    nothing = dict.fromkeys(("customers_end", "told_bad", "lost"), (0.0, -1.0, 1.0))
    return [YearProjection("", 10, side, side, dict.fromkeys(nothing, 1000.0), nothing, reasons)]


def saved(lesson: Lesson, folder: Path) -> str:
    path = folder / "lesson.html"
    path.write_text(LessonPage([lesson]).build_document().render_html(), encoding="utf-8")
    return path.as_uri()


@pytest.mark.slow
def test_page_shows_all_recipients_of_bad_stories(opened: Open, tmp_path: Path) -> None:
    lesson = small_lesson(('until: "09:40"', 'until: "09:40", pile: told_bad'))
    page = opened(saved(lesson, tmp_path))
    go_to(page, "reveal")
    shown = simulate_lesson(lesson).shown
    heard = [side["told_bad"] for side in (shown.today, shown.changed)]
    assert max(heard) > 0
    page.wait_for_function("heard => `${journeysim.heard()}` === `${heard}`", arg=heard)
    assert page.said == []


@pytest.mark.slow
def test_story_lesson_year_isolates_word_of_mouth() -> None:
    in_market = ("right: 2", "right: 2\nmarket: {customers: 500, months: 2}")
    of_stories, _ = project_lesson_years(
        small_lesson(in_market, ('until: "09:40"', 'until: "09:40", pile: told_bad'))
    )
    of_waits, by_research = project_lesson_years(small_lesson(in_market))
    assert of_waits.run != by_research.run
    # Both sides use the changed branch, so its final customer count matches the other lesson's.
    assert of_stories.changed == of_waits.changed != of_stories.today
    assert of_stories.means["told_bad"] == 0 < of_waits.means["told_bad"]


def test_mistake_in_a_story_lesson_is_reported_once() -> None:
    with pytest.raises(InputError) as caught:
        small_lesson(
            ("right: 2", "right: 2\nmarket: {customers: 500, months: 2}"),
            ('until: "09:40"', 'until: "09:40", pile: told_bad'),
            ("staff.tellers.count", "staff.teller.count"),
        )
    (problem,) = caught.value.problems
    assert str(problem).startswith("lesson.yaml:6:34: staff.teller.count: unknown path")


@pytest.mark.slow
def test_taught_share_is_shown_next_to_the_simulated_share(
    opened: Open, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lesson_page, "project_lesson_years", fake_year)
    page = opened(saved(small_lesson(("right: 2\n", TAUGHT)), tmp_path), reduced_motion="reduce")
    page.evaluate(KEEP_NUMBERS)
    go_to(page, "year")
    assert page.locator("h2").all_inner_texts() == ["As taught", "This branch"]
    # The taught number is shown from the start, and the simulated one appears with the answer.
    page.wait_for_function(f"{NUMBERS} === '68 ?'")
    page.keyboard.press(" ")
    page.wait_for_function(f"{NUMBERS} === '68 11'")
    assert page.locator("h1").inner_text() == "11 here, and 29 for waiting."
    assert page.locator("#guesses .right span").inner_text() == "✓ about 10"
    assert page.said == []


def test_misspelt_churn_reason_is_reported() -> None:
    with pytest.raises(
        InputError, match=r"unknown churn reason, found \{of_100:wating\}, hint: did you mean waiting"
    ):
        small_lesson(("right: 2\n", TAUGHT.replace("of_100:waiting", "of_100:wating")))
