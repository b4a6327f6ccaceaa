"""The lessons of a scenario end with the chain of the option that its verdict names."""

from __future__ import annotations

import base64
import shutil
from dataclasses import replace

import pytest
from tests.support.pages.shop_lessons import FASTER, SLOWER, teach
from tests.support.pages.trainer_page import go_to, read_drawn_texts, record_drawn_texts, step

pytestmark = [pytest.mark.slow, pytest.mark.rough_npv]


@pytest.fixture(scope="module")
def taught(tmp_path_factory):
    folder = tmp_path_factory.mktemp("shop")
    return folder, teach(folder, FASTER)[0]


@pytest.fixture
def folder(taught, tmp_path):
    return shutil.copytree(taught[0], tmp_path / "shop")


def test_the_summary_names_the_options_and_the_last_lesson_has_the_verdicts_chain(tmp_path, opened):
    document, (run,) = teach(tmp_path, FASTER + SLOWER)
    first, last = document.lessons
    assert "chain" not in first
    assert last["chain"]["title"] == run.recommendation["sentences"][0]
    assert "Today → Faster" in last["chain"]["alt"]
    lessons = [{**lesson, "town": None} for lesson in document.lessons]
    (tmp_path / "page.html").write_text(replace(document, lessons=lessons).render_html(), encoding="utf-8")
    page = opened((tmp_path / "page.html").as_uri(), reduced_motion="reduce")
    record_drawn_texts(page)
    script = "keys => { journeysim.state.shown = keys; return journeysim.open(keys[1], 'street'); }"
    page.evaluate(script, [first["key"], last["key"]])
    page.keyboard.press("PageDown")
    assert {first["lesson"], last["lesson"]} <= {each["text"] for each in read_drawn_texts(page)[0]}


def test_the_chain_replaces_a_summary_of_one_row(taught, opened, tmp_path):
    lessons = [{**lesson, "town": None} for lesson in taught[1].lessons]  # the stand-in cannot be played
    (tmp_path / "page.html").write_text(replace(taught[1], lessons=lessons).render_html(), encoding="utf-8")
    page = opened((tmp_path / "page.html").as_uri(), reduced_motion="reduce")
    go_to(page, "chain")
    page.wait_for_function("document.querySelector('#chain').naturalWidth > 0")
    assert page.is_visible("#chain")
    assert "rules of thumb" in page.inner_text("#aside")
    page.keyboard.press("PageUp")
    assert (step(page), page.is_visible("#chain"), page.said) == ("year", False, [])


def test_a_saved_year_gives_the_chain_in_both_languages(taught, folder):
    (english, runs), (chinese, more) = (teach(folder, FASTER, language) for language in ("en", "zh"))
    assert runs == more == []
    assert english.lessons[0]["chain"] == taught[1].lessons[0]["chain"]
    assert "现在 → Faster；平均等候" in chinese.lessons[0]["chain"]["alt"]


def test_the_browser_sets_the_text_if_a_font_is_missing(folder, monkeypatch):
    monkeypatch.setattr("journeysim.report.fonts._FONTS", ("DejaVu Sans",))
    picture = teach(folder, FASTER, "zh")[0].lessons[0]["chain"]["picture"]
    assert ">现在</text>" in base64.b64decode(picture.partition(",")[2]).decode()


def test_a_new_label_reaches_the_chain(folder):
    document, _runs = teach(folder, FASTER + "labels: {zh: {names: {Faster: 新机器}}}\n", "zh")
    assert "新机器" in document.lessons[0]["chain"]["title"]


def test_an_option_that_bypasses_service_has_no_chain(tmp_path):
    (lesson,) = teach(tmp_path, "  Flyers: {new_customers: 40}\n")[0].lessons
    assert lesson["year"]
    assert "chain" not in lesson
