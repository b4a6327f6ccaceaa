"""Counting the audience's votes, from the first key press to the follow-up quiz."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from tests.support.pages.trainer_page import go_to, ready, step

pytestmark = pytest.mark.slow


def read_votes(page: Any) -> list[int]:
    """Return the displayed vote count of each guess."""
    return [int(text or 0) for text in page.locator("#guesses em").all_inner_texts()]


def test_key_press_adds_a_vote_and_backspace_removes_it(opened, file) -> None:
    page = opened(file)
    for key in "2212":
        page.keyboard.press(key)
    # There is no third guess.
    page.keyboard.press("3")
    assert read_votes(page) == [1, 3]
    page.keyboard.press("Backspace")
    page.keyboard.press("Backspace")
    assert read_votes(page) == [0, 2]
    for _ in range(3):
        page.keyboard.press("Backspace")
    assert read_votes(page) == [0, 0]
    page.locator("#guesses button").first.click()
    assert read_votes(page) == [1, 0]


def test_votes_survive_playback_and_reload(opened, file) -> None:
    page = opened(file)
    for key in "21112":
        page.keyboard.press(key)
    page.keyboard.press(" ")
    assert step(page) == "watch"
    # Voting is closed once playback starts.
    page.keyboard.press("1")
    page.keyboard.press("Backspace")
    assert read_votes(page) == [3, 2]
    go_to(page, "reveal")
    page.reload()
    ready(page)
    assert read_votes(page) == [3, 2]
    assert page.locator("#guesses .right").inner_text().startswith("✓ many")


def test_follow_up_quiz_includes_the_votes(opened, file, tmp_path: Path) -> None:
    """The quiz is a single file that works on a phone and prints with the answers on page 2."""
    page = opened(file)
    for key in "1112":
        page.keyboard.press(key)
    go_to(page, "later")
    with page.expect_download() as download:
        page.keyboard.press("1")
    saved = tmp_path / download.value.suggested_filename
    download.value.save_as(saved)
    assert saved.stat().st_size < 20_000
    quiz = opened(saved.as_uri(), 390, 844, offline=True, is_ours=False)
    asked = quiz.locator("body > section").all()
    assert [one.locator("h2").inner_text() for one in asked] == [
        "How many more give up?",
        "2 tellers: how many customers give up on a typical day?",
    ]
    room = quiz.get_by_text("Most popular guess: none (3 of 4)").first
    assert not room.is_visible()
    asked[0].get_by_role("button", name="none").click()
    assert room.is_visible()
    # The first answer counts.
    asked[0].get_by_role("button", name="many").click()
    asked[1].locator("[data-right]").click()
    assert quiz.locator("output").inner_text() == "1 / 2"
    printed = opened(saved.as_uri(), is_ours=False)
    assert len(re.findall(rb"/Type /Page\b", printed.pdf(format="A4"))) == 2
    assert [one for one in quiz.asked if not one.startswith("file:")] == []
    assert page.said == quiz.said == printed.said == []


def test_tap_votes_and_advances_on_a_phone(opened, file) -> None:
    page = opened(file, 390, 844, has_touch=True, is_mobile=True)
    assert "space" not in page.locator("#aside").inner_text().lower()
    page.locator("#guesses button").last.tap()
    assert (read_votes(page), step(page)) == ([0, 1], "ask")
    assert page.locator("#next").bounding_box()["width"] > 200
    page.locator("main section").first.tap()
    assert step(page) == "watch"
