"""The sequence of lessons that the trainer's page shows for a lesson file, a scenario or a journey map."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from journeysim.errors import InputError
from journeysim.examples import resolve_file
from journeysim.journey.yaml.reader import read_leniently
from journeysim.language import LANGUAGES, Language, lazy_format
from journeysim.scenario.loading.scenario_loader import load_scenario
from journeysim.teach.generated_lessons import build_change_scenario, build_game_lesson, generate_lessons
from journeysim.teach.lesson_loader import (
    Lesson,
    find_next_lesson,
    find_translated_file,
    is_lesson,
    load_lesson,
    parse_lesson,
)
from journeysim.teach.progress import ProgressFactory, ignore_progress

FIRST_LESSON = Path("lessons") / "who-eats-at-noon.yaml"
"""The lesson that the page opens with by default."""


def load_lessons(
    path: Path,
    language: Language | None = None,
    start_progress: ProgressFactory = ignore_progress,
    *,
    settings: Sequence[str] = (),
    report: Callable[[str], object] = lambda _note: None,
) -> list[Lesson]:
    """Load a lesson and the lessons that follow it, or generate lessons from a scenario or map.

    Parameters
    ----------
    path : a lesson, scenario or map file. Shipped files can be given by name; see `resolve_file`.
    language : preferred language, used where a translation exists; defaults to the file's language.
    start_progress : called before each simulation task starts, which happens when lessons are generated.
    settings : changes as ``PATH=VALUE``. They apply to every option of a scenario. For a map, they are the
        subject of the only lesson.
    report : called with each note, such as one about a part of a scenario that the lessons leave out.

    Raises
    ------
    InputError
        If a file is invalid. All its problems are reported at once.
    """
    path = resolve_file(path, "lessons")
    if language is not None:
        path = find_translated_file(path, language)
    document, problems = read_leniently(path)
    if not is_lesson(document):
        return _generate_from_file(path, language, start_progress, settings, report)
    if settings:
        raise InputError.at(
            "--set",
            "a lesson's answers hold only for the branches in its file",
            hint="give a journey map or a scenario instead of the lesson",
        )
    lessons = [_set_language(parse_lesson(document, problems), language)]
    while (after := find_next_lesson(lessons[-1])) is not None:
        lesson = _set_language(load_lesson(after), language)
        if lesson.name in [known.name for known in lessons]:
            break
        lessons.append(lesson)
    for note in dict.fromkeys(note for lesson in lessons for note in lesson.notes):
        report(note.in_language(lessons[0].file.language))
    return lessons


def _generate_from_file(
    path: Path,
    language: Language | None,
    start_progress: ProgressFactory,
    settings: Sequence[str],
    report: Callable[[str], object],
) -> list[Lesson]:
    """Generate the lessons for a scenario or a journey map; see `load_lessons`."""
    # Load with the settings first, so that a mistake in a setting is reported as `run` reports it.
    scenario = load_scenario(path, changes=settings)
    game = []
    if settings and scenario.is_bare_map:
        scenario = build_change_scenario(load_scenario(path).baseline_option.journey, settings)
        if (market := scenario.baseline_option.market) is not None:
            customers = market.banks[0].branches[0].customers
            report(lazy_format("The year assumes {:,} customers, estimated from the visits.", customers))
    elif scenario.is_bare_map:
        game = [build_game_lesson(path, scenario.baseline_option.journey, language)]
    lessons = generate_lessons(scenario, language, start_progress)
    shown = {scenario.baseline, *(lesson.name for lesson in lessons)}
    for name in (option.name for option in scenario.options if option.name not in shown):
        report(lazy_format("{} is not shown, because it adds or removes a part of the branch.", name))
    if scenario.baseline_option.market is not None and lessons[0].year is None:
        report(lazy_format("To see the year in the scenario's market, add a second option."))
    return [*game, *lessons]


def _set_language(lesson: Lesson, language: Language | None) -> Lesson:
    """Return a copy of a training lesson with a different user interface language.

    The lesson's own texts are unchanged.
    """
    if language is None:
        return lesson
    return replace(lesson, file=lesson.file.model_copy(update={"language": language}))


def add_translations(lessons: Sequence[Lesson]) -> Iterator[Lesson]:
    """Yield each lesson, followed by any translations found in its folder."""
    for lesson in lessons:
        yield lesson
        if lesson.folder is None:
            continue
        for language in LANGUAGES:
            path = find_translated_file(lesson.folder / f"{lesson.name}.yaml", language)
            if language != lesson.file.language and path.exists():
                translated = load_lesson(path, lesson)
                if translated.file.language == language:
                    yield translated
