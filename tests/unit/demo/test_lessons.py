"""Lessons: what is wrong with one is said with its place, and its numbers are those of a run."""

from __future__ import annotations

import json
from pathlib import Path
from statistics import median

import pytest
from tests.conftest import ROOT
from tests.support.commands import journeysim
from tests.support.pages.small_lesson import SMALL_LESSON, small_lesson

from journeysim.answer.finished_run import run
from journeysim.demo import (
    build_lesson_schema,
    describe_lesson_verdict,
    fill_placeholders,
    find_lesson_warnings,
    find_next_lesson,
    find_translated_file,
    format_ratio,
    load_lesson,
    simulate_lesson,
    simulate_playback_day,
)
from journeysim.demo.lesson import LessonFile
from journeysim.demo.lesson_page import generate_lessons
from journeysim.errors import InputError
from journeysim.journey import parse_leniently
from journeysim.scenario.scenario_loader import what_if


def problems(*changes: tuple[str, str]) -> list[str]:
    with pytest.raises(InputError) as caught:
        small_lesson(*changes)
    return [str(problem) for problem in caught.value.problems]


def test_all_that_is_wrong_is_said_at_once() -> None:
    found = problems(
        ("right: 2", "right: 2\nseeds: 4"),
        ("staff.tellers.count", "staff.teller.count"),
        ("{ratio:gave_up}", "{ratio:gaveup}"),
        ("mean: 4 min", "mean: 4"),
    )
    assert found[:3] == [
        "lesson.yaml:5:1: seeds: unknown key, hint: did you mean seed?",
        "lesson.yaml:6:34: staff.teller.count: unknown path, found teller, hint: did you mean tellers?",
        "lesson.yaml:8:9: reveal: nothing that is counted, found {ratio:gaveup}, hint: did you mean gave_up?",
    ]
    assert "write 4 min" in found[3]
    assert len(found) == 4


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("right: 2", "right: 3", ":4:8: right: the number of a guess is required, 1 to 2, found 3"),
        (
            'reveal: "{difference:gave_up} more, {ratio:gave_up} times as many."',
            "",
            "hint: for example reveal: Then",
        ),
        ("[none, many]", "[many, many]", "guesses must differ"),
        ('"09:10"', '"09:50"', "until must be later than from"),
        ('"09:10"', '"07:10"', "show.from: the branch is closed then, found 07:10"),
        ("{median:gave_up:today}", "{median:gave_up}", "hint: write {median:gave_up:today} or"),
        ("{ratio:gave_up}", "{ratio:gave_up:today}", "hint: write {ratio:gave_up}"),
        ("{ratio:gave_up}", "{rate:gave_up}", "unknown placeholder, found {rate:gave_up}"),
        ("right: 2", "right: 2\nyear: So many.", "year: only with a market, hint: for example market: {cust"),
        ("right: 2", "right: 2\nexpect: {gone: {ratio_at_least: 2}}", "expect.gone: nothing that is counted"),
        ("right: 2", "right: 2\nexpect: {fine: {}}", "at least one bound is required"),
        (
            "right: 2",
            "right: 2\nfault: {conter: bank}",
            "unknown touchpoint, found conter, hint: did you mean",
        ),
        ('show: {from: "09:10", until: "09:40"}\n', "", "the key show is missing"),
        ("right: 2", "right: 2\nyear_ask: How many?", "the key year is missing"),
        ("right: 2", "right: 2\nyear_guesses: [20, 20]", "guesses must differ"),
    ],
)
def test_slip_is_named_with_what_to_write(old: str, new: str, said: str) -> None:
    (found,) = problems((old, new))
    assert said in found


def test_a_room_may_watch_past_midnight() -> None:
    night = ("{open: 09:00, close: 10:00}", "{every day: '22:00-02:00'}")
    for begins, until, watched in (("23:30", "00:30", (1410, 1470)), ("00:00", "02:00", (1440, 1560))):
        lesson = small_lesson(night, ('"09:10"', f'"{begins}"'), ('"09:40"', f'"{until}"'))
        assert lesson.playback_span == watched
    (of_a_map,) = generate_lessons(what_if(lesson.today.journey, {}))
    assert of_a_map.playback_span == (1320, 1560)


def test_a_text_that_begins_with_a_number_wants_quotes() -> None:
    with pytest.raises(InputError, match=r'write typical: "{ratio:gave_up} more\."'):
        small_lesson(
            ('"Usually {median:gave_up:today} and {median:gave_up:changed}."', "{ratio:gave_up} more.")
        )


def test_examples_in_hints_may_be_copied() -> None:
    for key in ("ask", "reveal", "typical", "year"):
        for example in LessonFile.model_fields[key].examples or ():
            assert parse_leniently(f"{key}: {example}", "lesson.yaml")[0].data == {key: example}


def test_a_translation_names_only_its_texts(tmp_path: Path) -> None:
    lesson, translation = tmp_path / "ill.yaml", tmp_path / "ill.zh.yaml"
    lesson.write_text(SMALL_LESSON.replace("right: 2", "right: 2\nthen: ill"), encoding="utf-8")
    written = "extends: ill.yaml\nlanguage: zh\nlesson: 病了\nchanged: {name: 两位}\n"
    translation.write_text(written, encoding="utf-8")
    loaded = load_lesson(translation)
    assert (loaded.file.lesson, loaded.file.changed.name, loaded.file.right) == ("病了", "两位", 2)
    assert loaded.changed.journey.staff["tellers"].count == 2
    assert find_next_lesson(loaded) == translation.resolve()
    assert find_translated_file(lesson, "zh") == translation
    assert find_translated_file(translation, "en") == lesson


def test_a_shown_day_counts_what_the_run_of_its_seed_does() -> None:
    lesson = small_lesson(("right: 2", "right: 2\nseed: 6"))
    done = run(lesson.day, jobs=1, steps=False, progress=None)
    for option, result in zip(lesson.day.options, done.options, strict=True):
        day = simulate_playback_day(option.journey, option.behaviour, option.days[0], lesson.day.seed)
        found, visits = day.compute_metrics(), day.departure_ticks.size
        of_run = {name: estimate.mean for name, estimate in result.metrics.items()}
        assert visits == of_run["visits_per_day"] > 20
        assert found["gave_up"] == pytest.approx(of_run["reneged_fraction"] * visits)
        assert found["wait_mean_min"] == pytest.approx(of_run["wait_mean_min"])
        assert found["busy"] == pytest.approx(of_run["utilisation"])
        assert sum(found[pile] for pile in ("gave_up", "unhappy", "fine")) == visits
        assert found["gave_up"] > 0
        # Who has left by a time has left later as well.
        assert 0 < day.compute_metrics(9 * 60 + 30)["fine"] < found["fine"]


def test_numbers_in_texts_are_of_the_day_shown_and_of_twenty_whole_ones() -> None:
    lesson = small_lesson(("right: 2", "right: 2\nseed: 3"))
    numbers = simulate_lesson(lesson)
    assert lesson.file.show

    def gave_up(option: int, seed: int, until: float | None) -> float:
        chosen = lesson.day.options[option]
        return simulate_playback_day(chosen.journey, chosen.behaviour, chosen.days[0], seed).compute_metrics(
            until
        )["gave_up"]

    today, changed = (gave_up(option, 3, lesson.file.show.until) for option in (0, 1))
    said = f"*{changed - today:.0f}* more, *{format_ratio(changed / today)}* times as many."
    assert fill_placeholders(lesson.file.reveal, numbers) == said
    usual = [median(gave_up(option, seed, None) for seed in range(1, 21)) for option in (0, 1)]
    assert fill_placeholders(lesson.file.typical or "", numbers) == "Usually *{:.0f}* and *{:.0f}*.".format(
        *usual
    )
    assert usual[1] > usual[0] > 0


def test_check_doubts_an_unusual_day_and_names_a_usual_one() -> None:
    by_seed = {
        seed: [
            one
            for one in find_lesson_warnings(small_lesson(("right: 2", f"right: 2\nseed: {seed}")))
            if one.path == "seed"
        ]
        for seed in range(1, 7)
    }
    unusual = [found[0] for found in by_seed.values() if found]
    assert 0 < len(unusual) < len(by_seed)
    advised = int(unusual[0].hint.split()[1])
    assert not [
        one
        for one in find_lesson_warnings(small_lesson(("right: 2", f"right: 2\nseed: {advised}")))
        if one.path == "seed"
    ]


def test_check_wants_the_right_guess_in_numbers() -> None:
    (found,) = [one for one in find_lesson_warnings(small_lesson()) if one.path == "right"]
    _, _, expect = found.hint.partition("expect: ")
    held = small_lesson(("right: 2", f"right: 2\nexpect: {expect}"))
    assert not [one for one in find_lesson_warnings(held) if one.path == "right"]


def test_check_calls_a_guess_right_only_where_the_days_say_so() -> None:
    said = {
        "": "nothing says whether guess 2 is right (many)",
        "\nexpect: {gave_up: {ratio_at_least: 1.5}}": "guess 2 is right (many)",
        "\nexpect: {gave_up: {ratio_at_most: 1.1}}": "guess 2 is not right (many)",
    }
    for expect, found in said.items():
        assert describe_lesson_verdict(small_lesson(("right: 2", f"right: 2{expect}"))).startswith(
            f"{found}; usually gave_up "
        )


NOTHING = {
    "nobody has a patience": (
        (", patience: {exponential: {mean: 10 min}}", ""),
        "nobody ever gives up, as no segment has a patience, found gave_up 0 and 0",
        "none of the guesses can be right",
    ),
    "hardly anybody comes": (
        ("right: 2", "right: 2\ntoday: {set: {arrivals.scale: 0.05}}"),
        "nothing to guess: people wait 0 min, and the busiest staff work ",
        "none of the guesses can be right",
    ),
    "only the unhappy are more": (
        ("staff.tellers.count: 2", "staff.tellers.attentive: 0"),
        "the same in both branches on every day; what changes is unhappy ",
        "nothing says whether guess 2 is right",
    ),
    "nothing is changed": (
        ("staff.tellers.count: 2", "staff.tellers.count: 3"),
        "the same in both branches on every day: the change affects nobody, found gave_up ",
        "nothing says whether guess 2 is right",
    ),
}
"""What makes a lesson empty, what `check` then names as the reason, and what it says of the guess."""


@pytest.mark.parametrize("name", NOTHING)
def test_check_names_the_reason_where_nothing_happens(name: str) -> None:
    change, reason, judged = NOTHING[name]
    changes = [change]
    if name == "hardly anybody comes":
        changes.append(("staff.tellers.count: 2", "arrivals.scale: 0.05"))
    lesson = small_lesson(*changes)
    (found,) = [str(doubt) for doubt in find_lesson_warnings(lesson) if doubt.path == "right"]
    assert reason in found
    assert ", hint: " in found
    assert describe_lesson_verdict(lesson).startswith(judged)


def test_check_says_when_what_is_expected_is_not_true(tmp_path: Path) -> None:
    false = SMALL_LESSON.replace(
        "right: 2", "right: 2\nexpect: {gave_up: {ratio_at_least: 1, ratio_at_most: 1.1}}"
    )
    (tmp_path / "lesson.yaml").write_text(false, encoding="utf-8")
    done = journeysim("check", "lesson.yaml", folder=tmp_path)
    usual = simulate_lesson(small_lesson()).typical
    assert done.returncode == 0
    today, changed = (f"{one['gave_up']:.0f}" for one in (usual.today, usual.changed))
    assert (
        f"lesson.yaml: ok, One teller is ill: guess 2 is not right (many); usually gave_up {today} and "
        f"{changed}, {format_ratio(usual.compute_ratio('gave_up'))} times as many" in done.stdout
    )
    assert "warning: lesson.yaml:5:" in done.stderr
    assert "expect.gave_up.ratio_at_most: not true on usual days, found " in done.stderr
    assert "then guess 2 (many) may be wrong as well" in done.stderr
    assert "ratio_at_least" not in done.stderr


def test_schema_file_is_what_the_models_say() -> None:
    text = (ROOT / "schemas" / "lesson.json").read_text(encoding="utf-8")
    fresh = json.dumps(build_lesson_schema(), ensure_ascii=False, indent=2) + "\n"
    assert text == fresh, "renew it: journeysim schema lesson > schemas/lesson.json"


def test_the_year_after_it_rests_on_the_presets_own_values() -> None:
    year = load_lesson(ROOT / "lessons/one-teller-ill.yaml").year
    assert year is not None
    assert year.worlds == "none"


def test_the_day_of_a_scenarios_lesson_agrees_with_its_right_guess() -> None:
    """A few more or fewer are easily as many on one day: such a day would contradict the guess."""
    for factor in (0.94, 0.97, 1.03, 1.06):
        (lesson,) = generate_lessons(
            what_if(small_lesson().today.journey, {"Today": {}, "Other": {"arrivals.scale": factor}})
        )
        shown = simulate_lesson(lesson).shown
        assert lesson.file.show is not None
        difference = round(shown.compute_difference(lesson.file.show.pile))
        assert lesson.file.right == 2 + (difference > 0) - (difference < 0), factor
