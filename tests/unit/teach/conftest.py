"""The minimal lesson, also as a standalone file, and the shipped lunch game."""

from __future__ import annotations

import pytest
from tests.support.pages.small_lesson import small_lesson

from journeysim.teach import Lesson, LessonPage, load_lesson
from journeysim.teach.lunch import LunchGame


@pytest.fixture(scope="module")
def lesson() -> Lesson:
    return small_lesson(("right: 2", "right: 2\nseed: 6\nsay: [Look again.]"))


@pytest.fixture(scope="module")
def file(lesson: Lesson, tmp_path_factory: pytest.TempPathFactory) -> str:
    """Return the URL of the minimal lesson saved as a standalone file."""
    path = tmp_path_factory.mktemp("page") / "demo.html"
    path.write_text(LessonPage([lesson]).build_document().render_html(), encoding="utf-8")
    return path.as_uri()


@pytest.fixture(scope="session")
def lunch_page() -> LessonPage:
    return LessonPage([load_lesson("who-eats-at-noon")])


@pytest.fixture(scope="session")
def lunch_document(lunch_page: LessonPage):
    return lunch_page.build_document()


@pytest.fixture(scope="session")
def lunch_game(lunch_page: LessonPage, lunch_document) -> LunchGame:
    """Return the game that was simulated for `lunch_document`."""
    return lunch_page.lunch_games["who-eats-at-noon"]
