"""Browser fixtures for the trainer's page, with the minimal lesson as a standalone file."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from tests.conftest import BROWSER_FLAGS
from tests.support.pages.small_lesson import small_lesson
from tests.support.pages.trainer_page import Open, ready

from journeysim.demo import Lesson, LessonPage


@pytest.fixture(scope="module")
def opened(browser: str) -> Iterator[Open]:
    """Yield a function that opens each page in a new context of one shared browser."""
    api = pytest.importorskip("playwright.sync_api")
    with api.sync_playwright() as driver:
        chromium = driver.chromium.launch(executable_path=browser, args=list(BROWSER_FLAGS[1:]))

        def open_page(
            address: str, width: int = 1280, height: int = 720, *, is_ours: bool = True, **settings: Any
        ) -> Any:
            page = chromium.new_context(viewport={"width": width, "height": height}, **settings).new_page()
            page.said, page.asked = [], []
            page.on("console", lambda message: page.said.append(message.text))
            page.on("pageerror", lambda error: page.said.append(str(error)))
            page.on("request", lambda request: page.asked.append(request.url))
            page.goto(address)
            if is_ours:
                ready(page)
            return page

        yield open_page
        chromium.close()


@pytest.fixture(scope="module")
def lesson() -> Lesson:
    return small_lesson(("right: 2", "right: 2\nseed: 6\nsay: [Look again.]"))


@pytest.fixture(scope="module")
def file(lesson: Lesson, tmp_path_factory: pytest.TempPathFactory) -> str:
    """Return the URL of the minimal lesson saved as a standalone file."""
    path = tmp_path_factory.mktemp("page") / "demo.html"
    path.write_text(LessonPage([lesson]).build_document().render_html(), encoding="utf-8")
    return path.as_uri()
