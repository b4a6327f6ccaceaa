"""The game "Who eats at noon?" uses simulated customers and works with any input device."""

from __future__ import annotations

import http.client
import json
import threading
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from tests.conftest import ROOT
from tests.support.pages.small_lesson import small_lesson
from tests.support.pages.trainer_page import Open, go_to, ready, step, wait_for_frames

from journeysim.pages.server import PageServer
from journeysim.teach import Lesson, LessonPage, load_lesson, lunch
from journeysim.teach.lunch import LunchGame, UnplayableGameError
from journeysim.teach.lunch_days import (
    LunchPlanResults,
    find_contrasting_days,
    select_rounds,
    simulate_lunch_plans,
)

MARKET = "market: {customers: 300, months: 1, warm_up_months: 1}\n"


def game(folder: Path, more: str = "", **changes: Any) -> Lesson:
    """Load the game for the shipped branch, with changes."""
    file = folder / "game.yaml"
    changed = ", ".join(f"{path.replace('__', '.')}: {value}" for path, value in changes.items())
    text = f"lesson: Lunch\npage: lunch\njourney: {ROOT.as_posix()}/journeys/four-tellers.yaml\n{more}"
    file.write_text(f"{text}today: {{set: {{{changed}}}}}\n", encoding="utf-8")
    return load_lesson(file)


@pytest.fixture(autouse=True)
def _one_round(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    if "shipped" not in request.fixturenames:
        monkeypatch.setattr(lunch, "_ROUNDS", 1)


@pytest.fixture(scope="module")
def shipped(lunch_document, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Write the page of the shipped game and return its path."""
    path = tmp_path_factory.mktemp("game") / "game.html"
    path.write_text(lunch_document.render_html(), encoding="utf-8")
    return path


def planned(page: Any) -> Any:
    return page.evaluate("journeysim.state.lunch.plans")


def begin(page: Any, tables: int, keys: str = "") -> None:
    """Set the number of tables and enter their first plans."""
    page.keyboard.press(str(tables))
    page.keyboard.press("PageDown")
    for key in keys:
        page.keyboard.press(key)


def headline(page: Any) -> str:
    return str(page.inner_text("#message"))


def find_two_days(lesson: Lesson) -> tuple[LunchGame, tuple[LunchPlanResults, LunchPlanResults] | None]:
    played = LunchGame(lesson)
    return played, find_contrasting_days(played.journeys, lesson.today.days[0], "tellers")


THREE = {"staff__tellers__count": 3, "arrivals__volume_factor": 0.5}


@pytest.mark.slow
@pytest.mark.parametrize("changes", [{}, THREE], ids=["shipped", "three tellers"])
def test_best_plan_differs_between_the_two_days(changes: dict[str, Any], tmp_path: Path) -> None:
    lesson = game(tmp_path, **changes)
    played, two = find_two_days(lesson)
    assert two is not None
    usual = simulate_lunch_plans(played.journeys, lesson.today.days[0], "tellers")
    for kind, other in (two, two[::-1]):
        gave_up = kind.abandonments.mean(axis=1)
        assert gave_up[other.best_plan] > 3 * gave_up[kind.best_plan] + 5
        # Staggered lunches are best on typical days, but not on either of these.
        assert gave_up[usual.best_plan] > gave_up[kind.best_plan] + 2
    # For any audience size on all days shown, a team must change its plan to get the best score on both days.
    early, late = two
    for first, second in select_rounds(two, 3):
        lost = [crowd.abandoned.cumsum(axis=1)[:, 7:] for crowd in (early.crowds[first], late.crowds[second])]
        assert (lost[0][late.best_plan] > lost[0][early.best_plan]).all()
        assert (lost[1][early.best_plan] > lost[1][late.best_plan]).all()
        sizes = min(each.shape[1] for each in lost)
        one_plan = (lost[0][:, :sizes] + lost[1][:, :sizes]).min(axis=0)
        assert (one_plan > lost[0][:, :sizes].min(axis=0) + lost[1][:, :sizes].min(axis=0)).all()


@pytest.mark.slow
def test_one_day_is_played_without_a_contrasting_day(tmp_path: Path, opened: Open) -> None:
    made = LessonPage([game(tmp_path, staff__tellers__count=3, arrivals__volume_factor=1.2)])
    path = tmp_path / "game.html"
    path.write_text(made.build_document().render_html(), encoding="utf-8")
    assert len(made.lunch_games["game"].played_days) == 1
    page = opened(path.as_uri())
    begin(page, 2)
    assert headline(page).startswith("Lunch times hardly matter here:")
    page.keyboard.press("PageDown")
    assert (headline(page), planned(page)) == ("3 tellers: when does each one eat?", [[[None] * 3] * 2])
    assert list_remaining_steps(page) == ["plan", "count", "stand", "monday"]


def list_remaining_steps(page: Any) -> list[str]:
    """Advance to the last step and return the steps visited."""
    steps = [step(page)]
    while steps[-1] != "monday":
        page.keyboard.press("PageDown")
        steps.append(step(page))
    return list(dict.fromkeys(steps))


@pytest.mark.slow
def test_audience_roles_match_simulated_customers(shipped: Path, lunch_game: LunchGame, opened: Open) -> None:
    page = opened(shipped.as_uri())
    two = lunch_game.played_days
    assert len(two) == 2
    for people, plan in ((5, [1, 1, 1, 1]), (21, [0, 1, 2, 3]), (40, [1, 1, 2, 3])):
        page.evaluate("people => { journeysim.state.lunch.people = people; }", people)
        number = lunch_game.plans.index("".join(str(plan.count(hour)) for hour in range(4)))
        for day, (kind, place) in enumerate(zip(two, select_rounds(two, 1)[0], strict=True)):
            crowd = kind.crowds[place]
            room = page.evaluate("([plan, day]) => journeysim.room(plan, day)", [plan, day])
            assert sorted(each["number"] for each in room) == [*range(1, people + 1)]
            assert sorted(each["joined"] for each in room) == [each["joined"] for each in room]
            assert sum(each["gaveUp"] for each in room) == crowd.abandoned[number, :people].sum()
            lost = [each for each in room if each["gaveUp"]]
            waits = [each["started"] - each["joined"] for each in lost]
            assert waits == pytest.approx([each["patience"] for each in lost], abs=0.1)


@pytest.mark.slow
def test_tables_are_scored_on_both_days(shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, 3, "334412342222")
    assert planned(page)[0] == [[2, 2, 3, 3], [0, 1, 2, 3], [1, 1, 1, 1]]
    go_to(page, "stand")
    page.keyboard.press("PageDown")
    lost = [_lost(page, plan, 0) for plan in planned(page)[0]]
    assert headline(page) == f"Table 1 lost the fewest: {lost[0]} of 21"
    assert lost[0] < lost[1] < lost[2]
    go_to(page, "pension")
    for key in "112233441234":
        page.keyboard.press(key)
    # The plan that suited the first day is the worst of the three on the second.
    late = [_lost(page, plan, 1) for plan in ([0, 0, 1, 1], [2, 2, 3, 3], [0, 1, 2, 3])]
    assert late[0] < late[2] < late[1]
    go_to(page, "monday")
    page.evaluate("() => { window.print = () => {}; }")
    page.keyboard.press("1")
    cards = page.evaluate("[...document.querySelectorAll('#cards article')].map((card) => card.textContent)")
    for table, card in enumerate(cards):
        assert f"Table {table + 1}" in card
        assert f"before 13:00: {lost[table]} of 21 gave up · Pension day: {late[table]} of 21" in card
        assert ("gave up after" in card) == (lost[table] + late[table] > 0)
    assert len(cards) == 3
    assert not page.said


def _lost(page: Any, plan: list[int], day: int) -> int:
    return len(
        page.evaluate("([plan, day]) => journeysim.room(plan, day).filter((one) => one.gaveUp)", [plan, day])
    )


@pytest.mark.slow
def test_game_is_playable_with_a_two_button_clicker(shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, 1)
    for _ in range(3):
        page.keyboard.press("PageUp")
    steps = list_remaining_steps(page)
    # Tellers without a chosen hour eat at noon.
    assert planned(page)[0] == [[2, 1, 1, 1]]
    assert steps == [
        "plan", "count", "stand", "tell", "replan", "compare", "price", "pension", "outcome", "monday",
    ]  # fmt: skip
    assert not page.said


@pytest.mark.slow
def test_keys_set_lunch_hours_and_plans_survive_reload(shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, 1, "1234")
    page.keyboard.press("ArrowUp")
    page.keyboard.press("2")
    assert planned(page)[0] == [[0, 1, 2, 1]]
    go_to(page, "replan")
    assert planned(page)[:2] == [[[0, 1, 2, 1]]] * 2
    page.keyboard.press("4")
    page.reload()
    ready(page)
    assert (step(page), planned(page)[:2]) == ("replan", [[[0, 1, 2, 1]], [[3, 1, 2, 1]]])
    # The other half of the audience starts with an empty plan.
    page.keyboard.press("h")
    assert planned(page)[1] == [[None] * 4]


@pytest.mark.slow
def test_game_survives_a_visit_to_the_next_lesson(lunch_document, tmp_path: Path, opened: Open) -> None:
    (first,) = lunch_document.lessons
    second = {**first, "key": "next", "game": {**first["game"], "id": "next"}}
    path = tmp_path / "page.html"
    path.write_text(replace(lunch_document, lessons=[first, second]).render_html(), encoding="utf-8")
    page = opened(path.as_uri())
    begin(page, 2, "33441234")
    go_to(page, "pension")
    page.keyboard.type("11224321")
    go_to(page, "monday")
    played = planned(page), page.evaluate("journeysim.room([0, 1, 2, 3])")
    page.keyboard.press("PageDown")
    page.wait_for_function("() => journeysim.state.lesson === 'next'")
    assert planned(page) == [[[None] * 4] * 3] * 2
    page.reload()
    ready(page)
    page.keyboard.press("PageUp")
    page.wait_for_function("() => journeysim.state.step === 'monday'")
    assert (planned(page), page.evaluate("journeysim.room([0, 1, 2, 3])")) == played
    assert not page.said


@pytest.mark.slow
@pytest.mark.parametrize("tables", [1, 2])
def test_going_back_through_the_game_changes_no_plan(tables, shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, tables, "3344" * tables)
    go_to(page, "pension")
    go_to(page, "monday")
    plans = planned(page)
    for key in ("h", *["PageUp"] * 25):
        page.keyboard.press(key)
        if step(page) == "room":
            break
    assert (step(page), planned(page)) == ("room", plans)


@pytest.mark.slow
def test_only_a_confirmed_new_game_erases_the_plans(shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, 2, "3344")
    plans = planned(page)
    page.keyboard.press("ArrowLeft")
    page.keyboard.press("ArrowUp")
    for key in ("PageDown", "PageUp", " ", "Enter", "Escape"):
        page.keyboard.press("4")
        assert page.is_visible("text=Start a new game?")
        page.keyboard.press(key)
        assert (page.is_visible("#menu"), step(page), planned(page)) == (False, "room", plans)
    go_to(page, "plan")
    page.click("#more")
    page.click("text=New game…")
    page.click("text=Erase the plans")
    assert (step(page), planned(page)) == ("room", [[[None] * 4] * 2] * 2)
    assert not page.said


@pytest.mark.slow
def test_another_game_at_the_same_address_starts_afresh(lunch_document, tmp_path: Path, opened: Open) -> None:
    path = tmp_path / "page.html"
    path.write_text(lunch_document.render_html(), encoding="utf-8")
    page = opened(path.as_uri())
    begin(page, 2, "3344")
    other = game(tmp_path, **THREE)
    same_name = (tmp_path / f"{other.name}.yaml").rename(tmp_path / "who-eats-at-noon.yaml")
    path.write_text(LessonPage([load_lesson(same_name)]).build_document().render_html(), encoding="utf-8")
    page.reload()
    ready(page)
    assert (step(page), planned(page)[0]) == ("room", [[None] * 3] * 3)
    assert not page.said


@pytest.mark.slow
def test_dragging_a_bowl_sets_the_lunch_hour(shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, 2)
    box = page.locator("main section").first.bounding_box()
    x, y = ([box[side] + part * box[size] for part in parts] for side, size, parts in (
        ("x", "width", (0.6, 0.97)), ("y", "height", (0.3, 0.8))
    ))  # fmt: skip
    page.mouse.move(x[0], y[0])
    page.mouse.down()
    assert planned(page)[0][1] == [0, None, None, None]
    page.mouse.move(x[1], y[1], steps=5)
    page.mouse.up()
    assert planned(page)[0][1] == [3, None, None, None]
    assert step(page) == "plan"


@pytest.mark.slow
def test_new_day_keeps_plans_and_changes_customers(shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, 1)
    go_to(page, "compare")
    plans, room = planned(page), page.evaluate("journeysim.room([0, 1, 2, 3])")
    page.keyboard.press("r")
    page.wait_for_function(
        "joined => journeysim.room([0, 1, 2, 3])[0].joined !== joined", arg=room[0]["joined"]
    )
    assert (step(page), planned(page)) == ("compare", plans)


@pytest.mark.slow
def test_optimal_first_plan_is_followed_by_a_selfish_round(shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, 1, "4433")
    go_to(page, "replan")
    assert headline(page) == "Now everybody eats when they like"
    assert planned(page)[1] == [[None] * 4]


@pytest.mark.slow
def test_space_pauses_playback_and_advances_after_it(shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, 1, "2222")
    go_to(page, "stand")
    page.keyboard.press(" ")
    stopped = page.evaluate("journeysim.state.time")
    wait_for_frames(page, 10)
    assert page.evaluate("journeysim.state.time") == stopped
    page.keyboard.press(" ")
    page.wait_for_function("time => journeysim.state.time > time", arg=stopped)
    page.keyboard.press("PageDown")
    assert headline(page).endswith("gave up. Stand up!")
    page.keyboard.press(" ")
    assert step(page) == "tell"


@pytest.mark.slow
def test_slow_computer_drops_frames_without_slowing_playback(shipped: Path, opened: Open) -> None:
    page = opened(shipped.as_uri())
    begin(page, 1)
    slow = "window.requestAnimationFrame = (draw) => setTimeout(() => draw(performance.now()), 500)"
    go_to(page, "count")
    page.evaluate(f"() => {{ {slow}; }}")
    page.keyboard.press(" ")
    began = page.evaluate("[performance.now(), journeysim.state.time]")
    wait_for_frames(page, 6)
    now = page.evaluate("[performance.now(), journeysim.state.time]")
    seconds = (now[0] - began[0]) / 1000
    # Lunchtime takes 20 seconds.
    assert now[1] - began[1] > (seconds - 1.5) * 240 / 20


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"hours__close": '"14:00"'}, "the branch is not open throughout 11:00 to 15:00"),
        (
            {"staff__tellers__count": 2},
            "the game needs 3 to 6 staff who serve the same queue throughout lunchtime, found tellers: 2",
        ),
        ({"queues__line__patience": "none"}, "nobody gives up, whatever the lunch plan"),
    ],
)
def test_unplayable_branch_is_rejected_with_a_reason(
    changes: dict[str, Any], reason: str, tmp_path: Path
) -> None:
    with pytest.raises(UnplayableGameError, match=reason):
        LunchGame(game(tmp_path, **changes)).build_game_data()


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_year_is_simulated_in_the_background_and_cached(tmp_path: Path) -> None:
    lesson = game(tmp_path, MARKET)
    page = LessonPage([lesson])
    html = page.build_document().render_html()
    with PageServer(html, lunch_games=page.lunch_games) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        assert request_json(server, "/year?game=other&plan=0400")[0] == 404
        assert request_json(server, "/year?game=game&plan=0500")[0] == 404
        answers = [request_json(server, "/year?game=game&plan=0400")]
        while "lost" not in answers[-1][1]:
            assert 0 <= answers[-1][1]["done"] <= 1
            time.sleep(0.2)
            answers.append(request_json(server, "/year?game=game&plan=0400"))
        server.shutdown()
    lost = answers[-1][1]["lost"]
    assert lost > 0
    assert LunchGame(lesson).lost == {"0400": lost, "0022": 0}


@pytest.mark.slow
def test_branch_without_a_market_has_no_year(tmp_path: Path) -> None:
    played = LunchGame(game(tmp_path))
    played.simulate_years(played.plans[:2])
    assert played.lost == {}


@pytest.mark.slow
def test_other_lessons_load_during_the_game(tmp_path: Path, opened: Open) -> None:
    made = LessonPage([game(tmp_path, **THREE), small_lesson()])
    with PageServer(
        made.build_document(first_only=True).render_html(), lunch_games=made.lunch_games
    ) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        page = opened(server.address)
        begin(page, 1, "2")
        assert page.evaluate("journeysim.lessons().length") == 1
        server.set_complete_page(made.build_document().render_html())
        page.wait_for_function("() => journeysim.lessons().length === 2")
        assert planned(page)[0] == [[1, None, None]]
        page.evaluate("journeysim.open(journeysim.lessons()[1].key)")
        assert step(page) == "ask"
        assert not page.said
        server.shutdown()


def request_json(server: PageServer, target: str) -> tuple[int, Any]:
    connection = http.client.HTTPConnection("127.0.0.1", server.server_port, timeout=60)
    connection.request("GET", target)
    response = connection.getresponse()
    return response.status, json.loads(response.read() or "{}")


@pytest.mark.slow
def test_lunch_cover_staff_are_not_in_the_plans(tmp_path: Path) -> None:
    """The shipped city branch has four tellers with a break each, and a fifth who covers the breaks."""
    plans = LunchGame(load_lunch_lesson(tmp_path, "city-branch")).plans
    assert {len(plan) for plan in plans} == {4}
    assert {sum(map(int, plan)) for plan in plans} == {4}


def load_lunch_lesson(folder: Path, journey: str) -> Lesson:
    file = folder / "other.yaml"
    file.write_text(
        f"lesson: Lunch\npage: lunch\njourney: {ROOT.as_posix()}/journeys/{journey}.yaml\n", "utf-8"
    )
    return load_lesson(file)
