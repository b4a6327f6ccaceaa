"""Loads a lesson with its map and both its branches, and reports everything that is wrong in one go.

A lesson is read as two scenarios: its day without a market, and the year after it with one. So maps, changes,
behaviours and markets are checked by the code that checks them everywhere.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from pydantic import ValidationError

from journeysim.demo.lesson import GAME_PAGE, GameFile, LessonFile, ShowFile
from journeysim.demo.playback import CASE_METRICS, DAY_METRICS, TOLD_BAD
from journeysim.errors import InputError, Problem, suggest_name
from journeysim.examples import resolve_file
from journeysim.journey import (
    Document,
    FilePosition,
    Journey,
    Loc,
    NodePosition,
    Span,
    convert_validation_error,
    get_nested,
    make_problem,
    read_leniently,
    sort_problems,
)
from journeysim.language import LANGUAGES, Language, gettext_noop, lazy_format
from journeysim.market.dynamics.churn import BASE_REASONS
from journeysim.scenario import Option, Scenario, resolve_extends, scenario_from_document
from journeysim.units import MINUTES_PER_DAY, format_time

LESSON_KEY = "lesson"
"""The key by which a file is known to be a lesson."""
TODAY, CHANGED, NO_BAD_STORIES = "Today", "Changed", "Untold"
"""Options of the scenarios that a lesson is read as, whatever it calls its branches. `NO_BAD_STORIES` is the changed
branch in a year in which nobody tells a bad story; only lessons about such stories have it."""
YEAR_METRICS = ("customers_end", "told_bad", "lost")
"""Counts of a year: customers at its end, people told a bad story, customers who left."""
YEAR_REPLICATIONS = 10

_SIDES = {"today": TODAY, "changed": CHANGED}
_NO_BAD_STORIES_PATCHES = {"behaviour.telling.told_bad": 0, "behaviour.complaints.media_reach": 0}
_SCENARIO_KEYS = ("journey", "behaviour", "seed")
TEXT_KEYS = ("reveal", "typical", "year", "say")
"""Keys whose texts may hold numbers."""
PLACEHOLDER = re.compile(r"\{([^{}]*)\}")


@dataclass(frozen=True)
class Lesson:
    """A lesson, loaded and checked."""

    file: LessonFile  # what the trainer wrote, with what it extends
    name: str  # the file's name without its endings, by which ``then`` names it
    folder: Path | None  # where the lesson after it is looked for; None for a text without a file
    day: Scenario  # both branches on the lesson's day
    year: Scenario | None  # both branches in the lesson's market; None without one
    document: Document = field(repr=False)  # the file as plain data with the places of its values

    @property
    def today(self) -> Option:
        """The branch on the left."""
        return self.day.options[0]

    @property
    def changed(self) -> Option:
        """The branch on the right."""
        return self.day.options[1]

    @property
    def playback_span(self) -> Span | None:
        """Minutes of the lesson's day between which the room watches; None where it watches nothing."""
        return None if self.file.show is None else _compute_playback_span(self.file.show, self.today)


def _compute_playback_span(show: ShowFile, option: Option) -> Span:
    hours = option.journey.hours_on(option.days[0].date)
    begins = show.from_ if hours is None else hours.minute(show.from_)
    return begins, begins + show.until - show.from_ + MINUTES_PER_DAY * (show.until <= show.from_)


def is_lesson(document: Document) -> bool:
    """Whether a document is meant as a lesson."""
    return isinstance(document.data, dict) and LESSON_KEY in document.data


def load_lesson(path: str | Path, original: Lesson | None = None) -> Lesson:
    """Read and check a lesson; see `parse_lesson`.

    Raises
    ------
    InputError
        Something is wrong with the lesson, its map or its changes; all problems at once.
    """
    document, problems = read_leniently(resolve_file(path, "lessons"))
    return parse_lesson(document, problems, original)


def find_translated_file(path: Path, language: Language) -> Path:
    """The file of a lesson in a language, where there is one: ``NAME.zh.yaml`` beside ``NAME.yaml``."""
    stem = _strip_language_suffix(path)
    translated = path.with_name(f"{stem}.{language}{path.suffix}")
    if translated.exists():
        return translated
    original = path.with_name(f"{stem}{path.suffix}")
    return original if language == LANGUAGES[0] and original.exists() else path


def find_next_lesson(lesson: Lesson) -> Path | None:
    """File of the lesson that comes next, in this one's language where there is one."""
    if lesson.file.then is None or lesson.folder is None:
        return None
    return find_translated_file(lesson.folder / f"{lesson.file.then}.yaml", lesson.file.language)


def parse_lesson(
    document: Document, problems: Iterable[Problem] = (), original: Lesson | None = None
) -> Lesson:
    """Check a document that was read, and return the lesson that it describes.

    Parameters
    ----------
    problems : what reading it found wrong already; reported together with the rest.
    original : the lesson that this one translates: its branches are not checked again.

    Raises
    ------
    InputError
        The lesson is wrong; all its problems, in file order.
    """
    problems_found = list(problems)
    merged = resolve_extends(document, problems_found, LESSON_KEY)
    file: LessonFile | None = None
    model = GameFile if merged.data.get("page") == GAME_PAGE else LessonFile
    try:
        file = model.model_validate(merged.data)
    except ValidationError as error:
        problems_found += convert_validation_error(error, merged, model)
    day = year = None
    if "journey" in merged.data:
        day = _build_scenario(merged, original, problems_found, in_market=False)
        if merged.data.get("market") is not None:
            year = _build_scenario(merged, original, problems_found, in_market=True)
    problems_found += [*_check_texts(merged), *_check_metric_names(merged), *_check_next_lesson(merged)]
    if file is not None and day is not None:
        problems_found += _check_against_map(merged, file, day)
    if problems_found or file is None or day is None:
        raise InputError(sort_problems(problems_found))
    return Lesson(file, _strip_language_suffix(Path(document.file)), document.folder, day, year, merged)


def _strip_language_suffix(path: Path) -> str:
    stem, _, language = path.stem.rpartition(".")
    return stem if stem and language in LANGUAGES else path.stem


def _build_scenario(
    lesson: Document, original: Lesson | None, problems: list[Problem], *, in_market: bool
) -> Scenario | None:
    document = _to_scenario_document(lesson, in_market=in_market)
    if original and document.data == _to_scenario_document(original.document, in_market=in_market).data:
        return original.year if in_market else original.day
    try:
        return scenario_from_document(document)
    except InputError as error:
        # Places are the lesson's own; paths are to be as well.
        for problem in error.problems:
            path = problem.path
            for side, option in (*_SIDES.items(), ("changed", NO_BAD_STORIES)):
                path = re.sub(rf"^options\.{option}\b", side, path)
            problems.append(replace(problem, path=path))
        return None


def _to_scenario_document(lesson: Document, *, in_market: bool) -> Document:
    """The lesson as a scenario of two options, in which every value keeps its place in the lesson's file."""
    data: dict[str, Any] = {"scenario": "A year later" if in_market else "A day"}
    data |= {key: lesson.data[key] for key in _SCENARIO_KEYS if key in lesson.data}
    wanted = ("set", "remove", "period") if in_market else ("set", "remove")
    options = {
        option: {key: changes[key] for key in wanted if key in changes}
        for side, option in _SIDES.items()
        if isinstance(changes := lesson.data.get(side, {}), dict)
    }
    if in_market and CHANGED in options and get_nested(lesson.data, ("show", "pile")) == TOLD_BAD:
        options[NO_BAD_STORIES] = _disable_bad_stories(options[CHANGED])
    data["options"] = options
    if in_market:
        data |= {"market": lesson.data["market"], "replications": YEAR_REPLICATIONS, "worlds": "none"}
    else:
        data |= {"days": 1, "replications": 1}

    def remap_marks(marks: Mapping[Loc, NodePosition]) -> dict[Loc, NodePosition]:
        """Places by where their values stand in the scenario: those of the changed branch in two options."""
        moved_marks = {}
        for loc, place in marks.items():
            side = str(loc[0]) if loc else ""
            moved_marks[("options", _SIDES[side], *loc[1:]) if side in _SIDES else loc] = place
            if side == "changed":
                moved_marks["options", NO_BAD_STORIES, *loc[1:]] = place
        return moved_marks

    refused = frozenset(remap_marks(dict.fromkeys(lesson.refused, NodePosition(FilePosition("")))))
    return Document(data, lesson.file, lesson.folder, remap_marks(lesson.marks), refused)


def build_scenario_with_options(lesson: Lesson, options: Mapping[str, Mapping[str, Any]]) -> Scenario:
    """The lesson's market, or its day without one, with other options: changes to today's map by name."""
    scenario = _to_scenario_document(lesson.document, in_market=lesson.year is not None)
    today = scenario.data["options"][TODAY]
    written = {name: {**today, "set": {**today.get("set", {}), **set_}} for name, set_ in options.items()}
    return scenario_from_document(replace(scenario, data={**scenario.data, "options": written}))


def build_year_scenario(lesson: Lesson, behaviour: str) -> Scenario:
    """The year of a lesson in which people judge, tell and leave by another behaviour."""
    year = _to_scenario_document(lesson.document, in_market=True)
    return scenario_from_document(replace(year, data={**year.data, "behaviour": behaviour}))


def _disable_bad_stories(option: dict[str, Any]) -> dict[str, Any]:
    patches = option.get("set", {})
    # What is wrong is said of the option itself.
    return {**option, "set": {**patches, **_NO_BAD_STORIES_PATCHES}} if isinstance(patches, dict) else option


def get_page_metrics(page: str | None) -> tuple[str, ...]:
    """Counts of a kind of page, before the year later."""
    return CASE_METRICS if page == "case" else DAY_METRICS


# What follows takes the lesson as it was read, so that its problems are found beside those of its format.


def _check_texts(document: Document) -> Iterator[Problem]:
    """Yield a problem for every placeholder that no number can take."""
    for key in TEXT_KEYS:
        written = document.data.get(key)
        places = [(key, number) for number in range(len(written))] if isinstance(written, list) else [(key,)]
        for loc in places:
            text = get_nested(document.data, loc)
            for placeholder in PLACEHOLDER.findall(text) if isinstance(text, str) else ():
                wrong = _check_placeholder(placeholder, key, get_page_metrics(document.data.get("page")))
                if wrong is not None:
                    yield make_problem(document, loc, wrong[0], f"{{{placeholder}}}", wrong[1])


def _check_placeholder(placeholder: str, key: str, counted: tuple[str, ...]) -> tuple[str, str] | None:
    """Problem of a placeholder and how to mend it; None where a number can take its place."""
    known = YEAR_METRICS if key == "year" else counted
    kind, _, rest = placeholder.partition(":")
    name, _, side = rest.partition(":")
    if kind == "of_100" and key == "year":
        return (
            None
            if rest in BASE_REASONS
            else (gettext_noop("no reason to leave"), suggest_name(rest, BASE_REASONS))
        )
    is_median, comparison = kind == "median", f"{{{kind}:{name}}}"
    sides = f"{{median:{name}:today}}", f"{{median:{name}:changed}}"
    faults = (
        (
            kind not in ("ratio", "difference", "median"),
            gettext_noop("unknown placeholder"),
            lazy_format("for example {}", f"{{difference:{known[0]}}}"),
        ),
        (name not in known, gettext_noop("nothing that is counted"), suggest_name(name, known)),
        (
            is_median and key == "year",
            gettext_noop("a year has no median"),
            lazy_format("write {}", f"{{difference:{name}}}"),
        ),
        (
            is_median and side not in _SIDES,
            gettext_noop("today or changed is missing"),
            lazy_format("write {} or {}", *sides),
        ),
        (
            side and not is_median,
            lazy_format("{} compares both branches", kind),
            lazy_format("write {}", comparison),
        ),
    )
    return next(((problem, hint) for is_wrong, problem, hint in faults if is_wrong), None)


def _check_metric_names(document: Document) -> Iterator[Problem]:
    """Yield a problem for everything that is expected of something else than what is counted."""
    expected, known = document.data.get("expect"), get_page_metrics(document.data.get("page"))
    for name in expected if isinstance(expected, dict) else ():
        if name not in known:
            hint = suggest_name(name, known)
            yield make_problem(
                document, ("expect", name), gettext_noop("nothing that is counted"), name, hint, key=True
            )
    if "year" in document.data and "market" not in document.data:
        hint = "for example market: {customers: 12000}"
        yield make_problem(document, ("year",), "only with a market", "", hint, key=True)


def _check_next_lesson(document: Document) -> Iterator[Problem]:
    """Yield a problem if the lesson after this one does not stand beside it."""
    then = document.data.get("then")
    if isinstance(then, str) and document.folder is not None:
        siblings = sorted({_strip_language_suffix(path) for path in document.folder.glob("*.yaml")})
        if then not in siblings:
            yield make_problem(
                document, ("then",), "no lesson beside this one", then, suggest_name(then, siblings)
            )


def has_same_structure(today: Journey, changed: Journey) -> bool:
    """Whether two maps can be drawn side by side: they differ in numbers, not in what there is."""
    sections = ("segments", "staff", "queues", "touchpoints")
    return all(list(getattr(today, section)) == list(getattr(changed, section)) for section in sections)


def _check_against_map(document: Document, file: LessonFile, day: Scenario) -> Iterator[Problem]:
    """Yield a problem for what does not fit the lesson's map."""
    option = day.options[0]
    for name in file.fault:
        if name not in option.journey.touchpoints:
            hint = suggest_name(name, option.journey.touchpoints)
            yield make_problem(document, ("fault", name), "unknown touchpoint", name, hint, key=True)
    hours = option.journey.hours_on(option.days[0].date)
    if file.show is None or hours is None:
        return
    if not hours.open_min <= _compute_playback_span(file.show, option)[0] < hours.close_min:
        yield make_problem(
            document, ("show", "from"), "the branch is closed then", format_time(file.show.from_)
        )
