"""A lesson's year has the numbers of ``journeysim run``, and its screen shows one consistent answer."""

from __future__ import annotations

import json
import shutil
from dataclasses import replace
from itertools import pairwise
from pathlib import Path
from typing import Any

import numpy as np
import pytest
from tests.conftest import ROOT
from tests.support.pages.fake_years import make_year, use_fake_year
from tests.support.pages.small_lesson import SMALL_LESSON, small_lesson
from tests.support.pages.trainer_page import Open, go_to, read_drawn_texts, record_drawn_texts

from journeysim import load_scenario, run, what_if
from journeysim.running import tasks
from journeysim.scenario.resolved import compute_run_id
from journeysim.teach import Lesson, LessonPage, add_translations, load_lesson, load_lessons, year_projection
from journeysim.teach.npv_need import omit_npv
from journeysim.teach.year_projection import project_years
from journeysim.teach.year_screen import build_year_data, find_nearest_guess, generate_guesses

MARKET = {"customers": 300, "months": 2, "warm_up_months": 1}


def in_market(more: str = "", market: object = MARKET, tellers: int = 2) -> Lesson:
    return small_lesson(
        ("right: 2", f"right: 2\nseed: 6\nmarket: {json.dumps(market)}\n{more}"),
        ("staff.tellers.count: 2", f"staff.tellers.count: {tellers}"),
    )


@pytest.fixture
def runs(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """Return a list that receives the number of options of each simulated year."""
    sizes, run_year = [], year_projection.run_year

    def count_options(scenario: Any, progress: Any) -> Any:
        sizes.append(len(scenario.options))
        return run_year(scenario, progress, jobs=1)

    monkeypatch.setattr(year_projection, "run_year", count_options)
    return sizes


@pytest.mark.slow
def test_bundled_lesson_has_the_year_of_a_scenario_with_default_settings() -> None:
    year = load_lesson("one-teller-ill").year
    options = {"Today": {}, "Changed": {"staff.tellers.absent": {"every day": 1}}}
    written = {
        "scenario": year.name,
        "journey": str(ROOT / "journeys/city-branch.yaml"),
        "market": {"customers": 12000, "months": 12},
        "options": {name: {"set": changes} for name, changes in options.items()},
    }
    scenario = load_scenario(written)
    assert compute_run_id(year.settings, year.files) == compute_run_id(scenario.settings, scenario.files)
    assert (year.replications, year.draws_worlds) == (scenario.replications, True)


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
def test_lessons_share_one_run_and_have_the_numbers_of_separate_runs(runs: list[int]) -> None:
    lessons = [in_market(tellers=2), in_market(tellers=1)]
    years = project_years(lessons)
    assert runs == [3]
    for lesson, year, tellers in zip(lessons, years, (2, 1), strict=True):
        options = {"Today": {}, "Fewer": {"staff.tellers.count": tellers}}
        result = run(omit_npv(what_if(lesson.today.journey, options, market=MARKET)), jobs=1, steps=False)
        today, fewer = result.options
        gain = fewer.versus_baseline["customers_end"].difference
        assert gain.high < 0
        assert year.differences["customers_end"] == pytest.approx(
            (gain.difference, gain.low, gain.high), abs=0.051
        )
        ends = result.metrics.filter(scope="all", metric="customers_end").sort("replication")
        gains = ends.filter(option="Fewer")["value"] - ends.filter(option="Today")["value"]
        assert year.percentiles == pytest.approx(np.quantile(gains, (0.1, 0.9), method="hazen"), abs=0.051)
        shown = build_year_data(lesson, year)
        assert shown["customers"][-1] == pytest.approx(today.metrics["customers_end"].mean, abs=0.6)
        assert shown["text"] == f"2 months like this: about *{-round(gain.difference)}* fewer customers."


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::journeysim.errors.InputWarning")
@pytest.mark.usefixtures("runs", "with_reuse")
def test_written_lesson_simulates_no_npv_and_a_later_run_does(monkeypatch: pytest.MonkeyPatch) -> None:
    months, list_metrics = [], tasks.list_metrics_of_horizon

    def record_months(projection: Any) -> Any:
        months.append(len(projection.months))
        return list_metrics(projection)

    monkeypatch.setattr(tasks, "list_metrics_of_horizon", record_months)
    lesson = in_market(market=MARKET | {"programmes": {"Call": {"churn_factor": 0.9}}})
    (year,) = project_years([replace(lesson, year=lesson.year.overridden(1))])
    assert months == [2, 2]
    today, _ = run(lesson.year, replications=1, jobs=1, steps=False).options
    assert "npv_3_years" in today.metrics
    assert year.means["lost"] == round(today.metrics["lost"].mean, 1)


@pytest.mark.slow
@pytest.mark.usefixtures("with_reuse")
def test_year_is_simulated_once_for_all_languages_and_kept_only_in_the_cache(
    tmp_path: Path, runs: list[int]
) -> None:
    (tmp_path / "ill.yaml").write_text(f"market: {json.dumps(MARKET)}\n{SMALL_LESSON}", encoding="utf-8")
    (tmp_path / "ill.zh.yaml").write_text("extends: ill.yaml\nlanguage: zh\nlesson: 病了\n", encoding="utf-8")
    own = tmp_path / "data" / "years.json"
    own.parent.mkdir()
    own.write_text("[2025, 2026]", encoding="utf-8")
    lessons = [*add_translations(load_lessons(tmp_path / "ill.yaml"))]
    english, chinese = project_years(lessons)
    assert english == chinese
    assert project_years(lessons)[1].today == english.today
    assert runs == [2]
    assert own.read_text(encoding="utf-8") == "[2025, 2026]"
    shutil.rmtree(tmp_path / "cache")
    project_years(lessons)
    assert runs == [2, 2]


@pytest.mark.slow
def test_copy_of_a_bundled_lesson_needs_no_simulation(tmp_path: Path, runs: list[int]) -> None:
    for folder in ("lessons", "journeys"):
        shutil.copytree(ROOT / folder, tmp_path / folder, ignore=shutil.ignore_patterns("years.json"))
    (year,) = project_years([load_lesson(tmp_path / "lessons" / "one-teller-ill.yaml")])
    assert (year.replications, runs) == (16, [])


@pytest.mark.parametrize("right", [1, 2, 3, 4])
def test_generated_guesses_contain_the_answer_and_are_possible(right: int) -> None:
    assert generate_guesses(100, right, 12_000).index(100) == right - 1
    for answer in (0.6, 1, 2.4, 2.5, 37, 79, 80, 163, 228, 996, 5000, 11_000):
        guesses = generate_guesses(answer, right, 12_000)
        assert len(guesses) == 4
        assert guesses[find_nearest_guess(guesses, answer) - 1] == round(answer)
        assert all(1 <= low < high / 1.9 and high <= 12_000 for low, high in pairwise(guesses))
    assert generate_guesses(None, right, 12_000) == generate_guesses(0.2, right, 12_000) == ()


@pytest.mark.parametrize("right", [1, 2, 3, 4])
def test_no_wrong_guess_about_the_year_is_rounder_than_the_right_one(right: int) -> None:
    for answer in range(1, 3000):
        guesses = generate_guesses(answer, right, 12_000)
        assert answer in guesses
        for unit in (5, 10, 100):
            assert answer % unit == 0 or all(guess % unit for guess in guesses)
        assert answer % 10 or all(guess % 10 == 0 for guess in guesses if guess > 10)


def test_lesson_keeps_its_own_texts_and_guesses() -> None:
    own = "year: '{difference:customers_end} gone.'\nyear_ask: How many?\nyear_guesses: [20, 300, 2000]"
    shown = build_year_data(in_market(own), make_year(-396))
    assert (shown["ask"], shown["text"]) == ("How many?", "*396* gone.")
    assert (shown["guesses"], shown["right"]) == ((20, 300, 2000), 2)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("gain", "more", "headline", "right_panel", "footnote"),
    [
        (-77, "", "about 77 fewer customers.", "77 fewer customers", "80% range: 38 to 154"),
        (163, "", "about 163 more customers.", "+163 more customers", "80% range: 82 to 326"),
        (
            -30,
            "",
            "no clear difference.",
            "≈ no clear difference",
            "16 simulations with different assumptions",
        ),
        (
            -510,
            "worlds: none",
            "about 510 fewer customers.",
            "510 fewer customers",
            "Rules of thumb, taken as exact",
        ),
    ],
)
def test_headline_panels_and_right_guess_show_the_same_difference(
    opened: Open, tmp_path: Path, monkeypatch, gain, more, headline, right_panel, footnote
) -> None:
    use_fake_year(monkeypatch, gain)
    lesson = in_market(f"year_right: 2\n{more}", {"customers": 12000, "months": 12})
    path = tmp_path / "year.html"
    path.write_text(LessonPage([lesson]).build_document().render_html(), encoding="utf-8")
    page = opened(path.as_uri(), reduced_motion="reduce")
    record_drawn_texts(page)
    go_to(page, "year")
    guesses = page.locator("#guesses button").count()
    if guesses:
        page.keyboard.press(" ")
        assert page.inner_text("#guesses .right span") == f"✓ about {abs(gain)}"
    assert guesses == (0 if "no clear" in headline else 4)
    assert page.inner_text("#message") == f"A year like this: {headline}"
    left, right = (" ".join(each["text"] for each in panel) for panel in read_drawn_texts(page))
    assert left.endswith("11,580 customers in total")
    assert right.removesuffix(" one figure = 20 customers").endswith(right_panel)
    assert footnote in page.inner_text("#aside")
    assert page.said == []
