"""Taught figures on the page: the reach of a bad visit and the reasons for churn."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from tests.support.pages.fake_years import use_fake_year
from tests.support.pages.small_lesson import small_lesson
from tests.support.pages.trainer_page import Open, go_to, read_drawn_texts, record_drawn_texts

from journeysim.errors import InputError
from journeysim.teach import Lesson, LessonPage, load_lesson, simulate_lesson
from journeysim.teach.year_projection import project_years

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

COUNT_LISTENERS = """() => {
    const { prototype } = CanvasRenderingContext2D, { clearRect, roundRect } = prototype;
    prototype.clearRect = function (...box) { this.canvas.listeners = 0; clearRect.apply(this, box); };
    prototype.roundRect = function (...box) {
        this.canvas.listeners += Array.isArray(box[4]);
        roundRect.apply(this, box); }; }"""
"""A script that counts listeners by their shoulders, the only boxes with corners of different sizes."""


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
def test_screens_name_the_rules_of_thumb_that_they_show(opened: Open, tmp_path: Path) -> None:
    page = opened(saved(small_lesson(('until: "09:40"', 'until: "09:40", pile: unhappy')), tmp_path))
    for screen in ("reveal", "typical"):
        go_to(page, screen)
        assert "Basis of feelings and stories: Rules of thumb" in page.inner_text("#aside")
    # The number of customers who give up does not depend on the behaviour parameters.
    page = opened(saved(small_lesson(), tmp_path))
    go_to(page, "reveal")
    assert page.inner_text("#aside") == ""


@pytest.mark.slow
def test_picture_shows_as_many_listeners_as_its_caption(opened: Open, tmp_path: Path) -> None:
    path = tmp_path / "story.html"
    lesson = replace(load_lesson("bad-story"), year=None)
    path.write_text(LessonPage([lesson]).build_document().render_html(), encoding="utf-8")
    page = opened(path.as_uri(), reduced_motion="reduce")
    record_drawn_texts(page)
    page.evaluate(COUNT_LISTENERS)
    go_to(page, "person")
    caption = read_drawn_texts(page)[1][-1]["text"]
    listeners = page.evaluate("document.querySelectorAll('section canvas')[1].listeners")
    assert caption == f"Mei told {listeners} people"


@pytest.mark.slow
def test_story_lesson_year_isolates_word_of_mouth() -> None:
    in_market = ("right: 2", "right: 2\nmarket: {customers: 500, months: 2, warm_up_months: 1}")
    about_stories = small_lesson(in_market, ('until: "09:40"', 'until: "09:40", pile: told_bad'))
    of_stories, of_waits = project_years([about_stories, small_lesson(in_market)])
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
    use_fake_year(monkeypatch)
    page = opened(saved(small_lesson(("right: 2\n", TAUGHT)), tmp_path), reduced_motion="reduce")
    page.evaluate(KEEP_NUMBERS)
    go_to(page, "year")
    assert page.locator("h2").all_inner_texts() == ["Rule of thumb, as taught", "This branch"]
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
