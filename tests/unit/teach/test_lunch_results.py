"""What the game "Who eats at noon?" tells the room: stories, the year, the scores and the printed cards."""

from __future__ import annotations

import json
import re
from copy import deepcopy
from datetime import timedelta
from itertools import combinations
from pathlib import Path
from typing import Any

import pytest
from tests.conftest import ROOT
from tests.support.pages.trainer_page import Open, go_to, read_drawn_texts, record_drawn_texts, step

from journeysim import run
from journeysim.teach import LessonPage, load_lesson, load_lessons, lunch
from journeysim.teach.lunch import LunchGame
from journeysim.teach.lunch_days import select_rounds
from journeysim.teach.npv_need import omit_npv

pytestmark = pytest.mark.slow

MAP = ROOT / "journeys/four-tellers.yaml"
YEAR_LOSSES = {"0022": 0, "1012": 20, "1111": 96, "0301": 410, "0400": 530}
"""Fixed yearly losses by plan, which replace the simulated ones."""


@pytest.fixture(scope="module")
def shipped(lunch_document, tmp_path_factory: pytest.TempPathFactory) -> str:
    """Return the URL of the shipped game with `YEAR_LOSSES`."""
    document = deepcopy(lunch_document)
    document.lessons[0]["game"]["lost"] = YEAR_LOSSES
    path = tmp_path_factory.mktemp("game") / "game.html"
    path.write_text(document.render_html(), encoding="utf-8")
    return path.as_uri()


def press(page: Any, *keys: str) -> None:
    for key in keys:
        page.keyboard.press(key)


def count_lost(page: Any, keys: str) -> int:
    room = page.evaluate("plan => journeysim.room(plan)", [int(key) - 1 for key in keys])
    return sum(each["gaveUp"] for each in room)


def play_two_plans(page: Any, first: str, second: str) -> str:
    """Play two plans with one table, and return the headline about the year."""
    press(page, "1", "PageDown", *first)
    go_to(page, "replan")
    press(page, *second)
    go_to(page, "price")
    return page.inner_text("#message")


@pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
def test_year_consists_of_days_like_the_day_played_and_equals_a_run(tmp_path: Path) -> None:
    market = {"customers": 1500, "months": 1, "warm_up_months": 1}
    text = f"lesson: Lunch\npage: lunch\njourney: {MAP.as_posix()}\nmarket: {json.dumps(market)}\n"
    (tmp_path / "game.yaml").write_text(text, encoding="utf-8")
    game = LunchGame(load_lesson(tmp_path / "game.yaml"))
    played = game.played_days[0]
    scenario, monday = game.build_year_scenario(["1111"]), played.days[0].date
    assert (scenario.baseline, scenario.draws_worlds) == (game.best_plan, True)
    rates = played.journeys[0].per_hour_on(monday)
    year_rates = [scenario.options[1].journey.per_hour_on(monday + timedelta(days)) for days in range(7)]
    assert year_rates == [rates] * 5 + [()] * 2
    # The even plan is the best on typical days, but not on the days that the room has seen.
    game.simulate_years(["1111"], jobs=1)
    gain = run(omit_npv(scenario), jobs=1, steps=False).options[1].versus_baseline["customers_end"].difference
    assert game.lost["1111"] == round(-gain.difference, 1) > 0


def test_game_names_the_months_over_which_customers_are_lost(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(LunchGame, "build_game_data", lambda *_: {})
    text = f"lesson: Lunch\npage: lunch\njourney: {MAP.as_posix()}\nmarket: {{customers: 9000, months: 3}}\n"
    (tmp_path / "game.yaml").write_text(text, encoding="utf-8")
    (shown,) = LessonPage([load_lesson(tmp_path / "game.yaml")]).build_document().lessons
    assert shown["period"] == "3 months like this"


@pytest.mark.parametrize(
    ("first", "second", "headline"),
    [
        ("1234", "1344", "A year like this: the second plan keeps 76 more customers"),
        ("1234", "2222", "A year like this: the first plan keeps 434 more customers"),
        ("1234", "4321", "A year like this: the best plan keeps 96 more customers"),
        ("3344", "4433", "A year like this: no plan keeps more customers"),
    ],
)
def test_year_compares_the_two_plans(shipped: str, opened: Open, first, second, headline) -> None:
    assert play_two_plans(opened(shipped), first, second) == headline


def test_year_says_so_if_the_day_favoured_the_other_plan(shipped: str, opened: Open) -> None:
    page = opened(shipped)
    assert count_lost(page, "1234") < count_lost(page, "2222")
    page.evaluate("journeysim.lessons()[0].game.lost['0400'] = 50")
    headline = play_two_plans(page, "2222", "1234")
    assert headline == "One day can mislead. A year like this: the first plan keeps 46 more customers"


def test_no_plan_beats_the_best_plan_of_the_year_on_the_days_played(lunch_game: LunchGame) -> None:
    for first, _ in select_rounds(lunch_game.played_days, 3):
        lost = lunch_game.played_days[0].crowds[first].abandoned.cumsum(axis=1)[:, 7:60]
        assert (lost[lunch_game.plans.index(lunch_game.best_plan)] == lost.min(axis=0)).all()


def test_story_spreads_beyond_those_who_gave_up(shipped: str, opened: Open) -> None:
    page = opened(shipped)
    for people in (12, 21, 40, 60):
        page.evaluate("people => { journeysim.state.lunch.people = people; }", people)
        for plan in ([1, 1, 1, 2], [1, 1, 1, 1], [0, 0, 0, 0], [0, 1, 2, 3]):
            room = page.evaluate("plan => journeysim.room(plan)", plan)
            lost = {each["number"] for each in room if each["gaveUp"]}
            others = {each["number"] for each in room} - lost
            told = {number + side for number in lost for side in (-1, 1)} & others
            assert len(told) >= 0.7 * min(len(lost), len(others)), (people, plan)
    page.evaluate("journeysim.state.lunch.people = 21")
    press(page, "1", "PageDown", *"2223")
    go_to(page, "tell")
    press(page, "PageDown")
    informed = int(re.fullmatch(r"Now (\d+) of 21 know about it", page.inner_text("#message"))[1])
    assert informed >= 1.7 * count_lost(page, "2223")


def test_note_appears_if_one_plan_is_best_on_both_days(shipped: str, opened: Open) -> None:
    page = opened(shipped)
    press(page, "PageDown")
    assert page.inner_text("#message").startswith("Most customers come before 13:00")
    # If both days have the same customers, they have the same best plan.
    page.evaluate("() => { const { days } = journeysim.lessons()[0].game; days[1] = days[0]; }")
    page.evaluate("journeysim.newGame()")
    press(page, "PageDown")
    assert page.inner_text("#message") == "With 21 people, one plan is best on both days."


def print_cards(page: Any) -> list[str]:
    page.evaluate("() => { window.print = () => {}; }")
    press(page, "1")
    return page.evaluate(
        "[...document.querySelectorAll('#cards :is(h2, h3, p)')].map((one) => one.textContent)"
    )


def test_each_participant_has_one_name_on_the_cards(shipped: str, opened: Open) -> None:
    page = opened(shipped)
    press(page, "4", "PageDown", *"3344222212341234")
    go_to(page, "pension")
    press(page, *"3344112212341234")
    go_to(page, "monday")
    named = re.findall(r"^(.+), number (\d+),", "\n".join(print_cards(page)), re.MULTILINE)
    names, numbers = zip(*named, strict=True)
    assert len(named) == 4
    assert 1 < len(set(named)) == len(set(names)) == len(set(numbers)) < 4


def list_overlaps(texts: list[dict[str, Any]]) -> list[tuple[str, str]]:
    return [
        (one["text"], other["text"])
        for one, other in combinations(texts, 2)
        if min(one["right"], other["right"]) > max(one["left"], other["left"]) + 1
        and min(one["bottom"], other["bottom"]) > max(one["top"], other["top"]) + 1
    ]


@pytest.mark.parametrize(("width", "height"), [(1280, 720), (768, 1024), (390, 844)])
def test_no_texts_overlap_on_any_screen(shipped: str, opened: Open, width: int, height: int) -> None:
    page = opened(shipped, width, height, reduced_motion="reduce")
    record_drawn_texts(page)
    for tables in (1, 3, 6):
        page.evaluate("journeysim.newGame()")
        press(page, str(tables))
        checked = []
        while "monday" not in checked:
            press(page, "PageDown")
            if step(page) not in checked:
                checked.append(step(page))
                texts = read_drawn_texts(page)[0]
                assert list_overlaps(texts) == [], (tables, checked)
                panel = page.locator("canvas").first.bounding_box()["width"]
                assert [each for each in texts if each["left"] < -1 or each["right"] > panel + 1] == []
        assert any(each["text"].startswith(" = ") for each in texts)
    assert page.said == []


@pytest.mark.parametrize(("width", "height"), [(390, 844), (844, 390)])
def test_buttons_are_large_enough_for_a_finger(shipped: str, opened: Open, width: int, height: int) -> None:
    page = opened(shipped, width, height, has_touch=True, is_mobile=True)
    page.locator("#more").click()
    boxes = [each.bounding_box() for each in page.locator("button:visible, input:visible").all()]
    assert page.locator("#menu li").count() == 1  # a game alone has no closing screens
    assert len(boxes) >= 6
    assert min(min(box["width"], box["height"]) for box in boxes) >= 44


@pytest.mark.parametrize(
    ("language", "banking", "own"),
    [("en", "pension|teller|bank|branch|customer", "patient"), ("zh", "养老金|柜员|银行|网点|客户", "患者")],
)
def test_game_uses_the_words_of_a_clinic(
    opened: Open, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, language: Any, banking: str, own: str
) -> None:
    monkeypatch.setattr(lunch, "_ROUNDS", 1)
    words = "words: {en: {place: clinic, customer: patient}, zh: {place: 诊所, customer: 患者}}\n"
    text = MAP.read_text(encoding="utf-8").replace("tellers", "doctors").replace("柜员", "医生") + words
    (tmp_path / "clinic.yaml").write_text(text, encoding="utf-8")
    document = LessonPage(load_lessons(tmp_path / "clinic.yaml", language)).build_document()
    (tmp_path / "clinic.html").write_text(document.render_html(), encoding="utf-8")
    page = opened((tmp_path / "clinic.html").as_uri(), reduced_motion="reduce")
    seen = [*document.lessons[0]["say"]]
    press(page, "1")
    while step(page) != "monday":
        press(page, "PageDown")
        seen.append(page.inner_text("body"))
    seen += print_cards(page)
    while step(page) != "later":
        press(page, "PageDown")
        seen.append(page.inner_text("body"))
    assert re.findall(banking, " ".join(seen), re.IGNORECASE) == []
    assert own in " ".join(seen)
