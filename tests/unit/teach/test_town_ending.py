"""With a market, the animation and the generated lessons end with the town."""

from __future__ import annotations

import base64
import io
import json
import re
import shutil
from dataclasses import replace

import pytest
from PIL import Image
from tests.support.pages.fake_years import make_year
from tests.support.pages.shop_lessons import FASTER, name_town, teach
from tests.support.pages.trainer_page import go_to, step, wait_for_frames

import journeysim
from journeysim.animation import document as animation_document
from journeysim.errors import InputError
from journeysim.teach import town_screen

pytestmark = pytest.mark.slow

PAINTED = "journeysim.townPlayer.painted"


@pytest.fixture(scope="module")
def taught(tmp_path_factory):
    """Return the folder of a scenario, the page of its lesson, and its run."""
    folder = tmp_path_factory.mktemp("shop")
    document, (run,) = teach(folder, FASTER, film=town_screen.build_town_data)
    (folder / "lesson.html").write_text(document.render_html(), encoding="utf-8")
    return folder, document.lessons[0], run


@pytest.fixture(scope="module")
def animation(taught):
    """Return the address of the run's animation, which borrows the lesson's film."""
    folder, lesson, run = taught
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(
            animation_document, "build_town_data", lambda _run, name: {"Faster": lesson["town"]}[name]
        )
        return journeysim.animate(run).save(folder / "animation.html").as_uri()


def read_town(animation):
    return json.loads(re.search(r'(?s)id="document">(.*?)</script>', animation.html)[1])["town"]


def is_still_shown(page):
    style = "(node) => getComputedStyle(node).opacity === '1' && node.checkVisibility()"
    still, film = (page.locator(f"#town .first {name}").evaluate(style) for name in ("img", "canvas"))
    assert still != film
    return still


def test_the_town_has_the_option_the_gain_and_the_doubt_of_the_year(taught):
    town, year = taught[1]["town"], taught[1]["year"]
    assert town["title"].startswith(f"Faster: {year['gains'][-1]} more customer")
    assert ("may be chance" in town["title"]) is ("no clear difference" in year["text"]) is True
    assert "bad stories heard" in town["description"]


def test_the_lesson_states_the_mean_wait_of_its_town_and_chain(taught):
    lesson = taught[1]
    waits = " → ".join(re.findall(r"([\d.]+) min", lesson["reveal"]))
    assert waits in lesson["town"]["description"]
    assert waits in lesson["chain"]["alt"]


def test_a_phone_stacks_the_towns_and_shows_the_narrow_chain(taught, opened):
    page = opened((taught[0] / "lesson.html").as_uri(), 390, 844, reduced_motion="reduce")
    go_to(page, "town")
    wait_for_frames(page)
    upper, lower = (page.locator(part).bounding_box() for part in ("#town .first", "#town .second"))
    assert upper["x"] == lower["x"] < 390 - lower["width"] < 100
    assert lower["y"] == pytest.approx(upper["y"] + upper["height"], abs=1)
    go_to(page, "chain")
    wait_for_frames(page)
    chain = page.locator("#narrow-chain").bounding_box()
    assert page.locator("#chain").is_hidden()
    assert 290 < chain["width"] < 390 < chain["height"]


def test_the_year_doubts_a_gain_that_the_answer_doubts():
    assert make_year(100).get_clear_difference() == 100
    assert replace(make_year(100), clear={"customers_end": False}).get_clear_difference() is None


def test_a_second_session_needs_no_run_in_either_language(taught, tmp_path):
    folder = shutil.copytree(taught[0], tmp_path / "shop")
    filmed = []

    def film(run, option):
        filmed.append(run)
        return name_town(run, option)

    (english, runs), (chinese, more) = (teach(folder, FASTER, each, film) for each in ("en", "zh"))
    assert runs == more == []
    assert (english.lessons[0]["town"], chinese.lessons[0]["town"]["title"]) == (taught[1]["town"], "Faster")
    (restored,) = filmed
    assert restored.differences.equals(taught[2].differences)


def test_nothing_is_written_beside_the_scenario(taught):
    names = {path.name for path in taught[0].iterdir() if path.suffix != ".html"}
    assert names == {"shop.yaml", "cache"}


def test_a_damaged_archive_is_replaced(taught, tmp_path):
    folder = shutil.copytree(taught[0], tmp_path / "shop")
    file = max((folder / "cache").iterdir(), key=lambda entry: entry.stat().st_size)
    content = bytearray(file.read_bytes())
    content[len(content) // 2] ^= 1
    file.write_bytes(content)
    document, runs = teach(folder, FASTER)
    assert (len(runs), document.lessons[0]["town"]["title"]) == (1, "Faster")


def test_the_lesson_plays_pauses_and_replays_the_town_after_the_year(taught, opened):
    page = opened((taught[0] / "lesson.html").as_uri(), reduced_motion="no-preference")
    go_to(page, "year")
    assert page.evaluate("journeysim.town()") is None
    go_to(page, "town")
    page.keyboard.press(" ")
    seen = page.evaluate("journeysim.state.seen")
    wait_for_frames(page)
    assert (page.evaluate("journeysim.state.seen"), is_still_shown(page)) == (seen, False)
    page.emulate_media(media="print")
    assert is_still_shown(page)
    page.emulate_media(media="screen")
    page.keyboard.press("PageDown")
    wait_for_frames(page)
    assert (step(page), is_still_shown(page)) == ("town", True)
    assert page.inner_text("#town p") == taught[1]["town"]["description"]
    page.click("#play")
    page.wait_for_function("journeysim.state.seen < 1")
    assert page.said == []


def test_the_lesson_shows_only_the_still_with_reduced_motion(taught, opened):
    page = opened((taught[0] / "lesson.html").as_uri(), reduced_motion="reduce")
    go_to(page, "town")
    wait_for_frames(page)
    assert (is_still_shown(page), page.is_visible("#play")) == (True, False)
    page.keyboard.press(" ")
    assert step(page) == "chain"


def test_the_animation_goes_on_to_the_film_and_paints_it_exactly(taught, animation, opened):
    page = opened(animation, reduced_motion="no-preference")
    assert (page.is_visible("#town"), page.evaluate(PAINTED)) == (False, 0)
    page.keyboard.press("End")
    page.evaluate("journeysim.state.rested = 5")
    page.wait_for_function(f"{PAINTED} > 2")
    page.keyboard.press(" ")
    wait_for_frames(page)
    count, picture = page.evaluate(f"[{PAINTED}, journeysim.townPlayer.canvases[0].toDataURL()]")
    film = Image.open(io.BytesIO(base64.b64decode(taught[1]["town"]["film"])))
    film.seek(count - 1)
    painted = Image.open(io.BytesIO(base64.b64decode(picture.partition(",")[2])))
    assert painted.convert("RGB").tobytes() == film.convert("RGB").tobytes()
    page.keyboard.press("Escape")
    assert (page.is_visible("#town"), page.is_visible(".result"), page.said) == (False, True, [])


def test_the_animation_shows_only_the_still_with_reduced_motion(taught, animation, opened):
    page = opened(animation, 390, 800, reduced_motion="reduce")
    for key in ("End", "PageDown", " "):
        page.keyboard.press(key)
    assert (is_still_shown(page), page.evaluate(PAINTED), page.is_visible("#play")) == (True, 0, False)
    assert page.inner_text("h1") == taught[1]["town"]["title"]
    assert page.evaluate("document.documentElement.scrollWidth") == 390
    page.click("#ending")
    assert page.is_visible("main")


def test_an_animation_without_a_comparison_or_a_replay_has_no_town(taught, monkeypatch):
    def refuse(_run, _option):
        raise InputError.at("run", "custom rules are required")

    monkeypatch.setattr(animation_document, "build_town_data", refuse)
    alone, refused = (journeysim.animate(taught[2], option) for option in ("Today", "Faster"))
    assert read_town(alone) is read_town(refused) is None
    assert ["The town is left out" in each.html for each in (alone, refused)] == [False, True]
