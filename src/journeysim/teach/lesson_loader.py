"""Loading and validation of a lesson, its map and its two branches, with all problems reported at once.

A lesson is converted to two scenarios: a single day without a market, and the following year with a market.
Maps, changes, behaviours and markets are therefore validated by the same code as in any scenario.
Only the year samples the uncertain assumptions, whereas the day uses fixed ones.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, cast

from pydantic import ValidationError

from journeysim.errors import InputError, Problem, suggest_name
from journeysim.examples import resolve_file
from journeysim.journey.patching.changes import CHANGE_KEYS
from journeysim.journey.schema.hints.problems import convert_validation_error, make_problem, sort_problems
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.document import Document, FilePosition, Loc, NodePosition, get_nested
from journeysim.journey.yaml.reader import read_leniently
from journeysim.language import LANGUAGES, Language, MapLanguage, gettext_noop, lazy_format
from journeysim.market.retention.churn import BASE_REASONS
from journeysim.migration.key_notes import note_former_keys
from journeysim.scenario.loading.scenario_loader import scenario_from_document
from journeysim.scenario.options.building import resolve_extends
from journeysim.scenario.scenario import Option, Scenario
from journeysim.tables.cell_dates import Span
from journeysim.teach.lesson import GAME_PAGE, GameFile, LessonFile, ShowFile
from journeysim.teach.playback import CASE_METRICS, DAY_METRICS, TOLD_BAD
from journeysim.utils.units import MINUTES_PER_DAY, format_time

LESSON_KEY = "lesson"
"""The top-level key that identifies a file as a lesson."""
TODAY, CHANGED, NO_BAD_STORIES = "Today", "Changed", "Untold"
"""Option names in a lesson's scenarios, independent of the names that the lesson gives its branches.

`NO_BAD_STORIES` is the changed branch with negative word of mouth switched off. Only lessons about bad
stories have this option.
"""
YEAR_METRICS = ("customers_end", "told_bad", "lost")
"""Metrics of a simulated year: final number of customers, people told a bad story, customers lost."""

_SIDES = {"today": TODAY, "changed": CHANGED}
_NO_BAD_STORIES_PATCHES = {"behaviour.word_of_mouth.told_bad": 0, "behaviour.complaints.media_reach": 0}
_DAY_KEYS = LessonFile.list_keys("document", "day_only")
_YEAR_KEYS = LessonFile.list_keys("document", "year_only")
"""Keys that a lesson passes to its year's scenario. The lesson's seed selects only the day shown."""
TEXT_KEYS = ("reveal", "typical", "year", "say")
"""Keys whose texts can contain placeholders for simulated numbers."""
PLACEHOLDER = re.compile(r"\{([^{}]*)\}")


@dataclass(frozen=True)
class Lesson:
    """A loaded and validated lesson."""

    file: LessonFile  # the lesson file, merged with the file that it extends
    name: str  # file name without language suffix and extension, as used by ``then``
    folder: Path | None  # folder in which to find the next lesson; None if there is no file
    day: Scenario  # both branches on the lesson's day
    year: Scenario | None  # both branches in the lesson's market; None if it has no market
    document: Document = field(repr=False)  # raw data with the file position of each value
    # what a lesson about a journey of several visits plays instead of a day; see `build_animation`
    animation: Mapping[str, Any] | None = field(default=None, repr=False)
    change: str = ""  # what the option of a generated lesson does
    news: str = "bad"  # whether its answer is ``good`` or ``bad`` news; empty if nothing changes

    @property
    def is_generated(self) -> bool:
        """Whether the lesson was generated from a scenario, rather than written by somebody."""
        return not self.document.data

    @property
    def notes(self) -> list[Problem]:
        """The notes about former keys in the files of the lesson, its map and its behaviour."""
        documents = self.document, self.today.journey.document, self.day.behaviour.base
        return list(note_former_keys(key for document in documents for key in document.former_keys))

    @property
    def today(self) -> Option:
        """The unchanged branch, which a training lesson shows on the left of the page."""
        return self.day.options[0]

    @property
    def changed(self) -> Option:
        """The bank branch after the proposed change, shown on the right of the page."""
        return self.day.options[1]

    @property
    def year_sides(self) -> tuple[str, str] | None:
        """The names of the two what-if options that a training lesson compares over a simulated year.

        Both are options of `year`. The value is None if the lesson compares none.
        """
        if self.year is None or self.file.page == GAME_PAGE:
            return None
        is_about_stories = self.file.show is not None and self.file.show.pile == TOLD_BAD
        return NO_BAD_STORIES if is_about_stories else self.today.name, self.changed.name

    @property
    def spoken(self) -> Language:
        """The language in which a training lesson is displayed.

        The language carries the display labels and custom terms of the lesson's journey map.
        """
        return choose_page_language(self.day, self.file.language)

    @property
    def playback_span(self) -> Span | None:
        """The start and end of the playback in minutes after midnight, or None if there is no playback."""
        return None if self.file.show is None else _compute_playback_span(self.file.show, self.today)


def choose_page_language(scenario: Scenario, language: Language | None) -> Language:
    """Return the language in which to display a scenario's training lessons.

    The language carries the scenario's display labels and custom terms. The planners' terms for tickets and
    calls are left out, because the page uses everyday words.
    """
    spoken = cast(MapLanguage, scenario.spoken(language))
    everyday = spoken.with_wording(spoken.wording)
    everyday.waiting_style = ""
    return cast(Language, everyday)


def _compute_playback_span(show: ShowFile, option: Option) -> Span:
    hours = option.journey.hours_on(option.days[0].date)
    begins = show.from_ if hours is None else hours.minute(show.from_)
    return begins, begins + show.until - show.from_ + MINUTES_PER_DAY * (show.until <= show.from_)


def is_lesson(document: Document) -> bool:
    """Return whether a YAML document is a lesson file."""
    return isinstance(document.data, dict) and LESSON_KEY in document.data


def load_lesson(path: str | Path, original: Lesson | None = None) -> Lesson:
    """Read and validate a lesson file; see `parse_lesson`.

    Raises
    ------
    InputError
        If the lesson, its map or its changes are invalid. All problems are reported at once.
    """
    document, problems = read_leniently(resolve_file(path, "lessons"))
    return parse_lesson(document, problems, original)


def find_translated_file(path: Path, language: Language) -> Path:
    """Return the path of a lesson's translation (``NAME.zh.yaml``), or ``path`` if there is none."""
    stem = _strip_language_suffix(path)
    translated = path.with_name(f"{stem}.{language}{path.suffix}")
    if translated.exists():
        return translated
    original = path.with_name(f"{stem}{path.suffix}")
    return original if language == LANGUAGES[0] and original.exists() else path


def find_next_lesson(lesson: Lesson) -> Path | None:
    """Return the path of the next lesson, in the current lesson's language if a translation exists."""
    if lesson.file.then is None or lesson.folder is None:
        return None
    return find_translated_file(lesson.folder / f"{lesson.file.then}.yaml", lesson.file.language)


def parse_lesson(
    document: Document, problems: Iterable[Problem] = (), original: Lesson | None = None
) -> Lesson:
    """Validate a YAML document and return the lesson that it describes.

    Parameters
    ----------
    problems : problems already found while reading the file; they are reported with any new ones.
    original : the lesson that this one translates. Unchanged branches are not validated again.

    Raises
    ------
    InputError
        If the lesson is invalid. All problems are reported, in file order.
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
        # File positions already refer to the lesson file; convert the key paths to match.
        for problem in error.problems:
            path = problem.path
            for side, option in (*_SIDES.items(), ("changed", NO_BAD_STORIES)):
                path = re.sub(rf"^options\.{option}\b", side, path)
            problems.append(replace(problem, path=path))
        return None


def _to_scenario_document(lesson: Document, *, in_market: bool) -> Document:
    """Convert a training lesson to a scenario that can be simulated.

    Each value keeps its position in the lesson file.
    """
    data: dict[str, Any] = {"scenario": "A year later" if in_market else "A day"}
    data |= {key: lesson.data[key] for key in (_YEAR_KEYS if in_market else _DAY_KEYS) if key in lesson.data}
    wanted = (*CHANGE_KEYS, "period") if in_market else CHANGE_KEYS
    options = {
        option: {key: changes[key] for key in wanted if key in changes}
        for side, option in _SIDES.items()
        if isinstance(changes := lesson.data.get(side, {}), dict)
    }
    if in_market and CHANGED in options and get_nested(lesson.data, ("show", "pile")) == TOLD_BAD:
        options[NO_BAD_STORIES] = _disable_bad_stories(options[CHANGED])
    data["options"] = options
    if not in_market:
        data |= {"days": 1, "replications": 1}

    def remap_marks(marks: Mapping[Loc, NodePosition]) -> dict[Loc, NodePosition]:
        """Return the source positions that let scenario errors point to lines in the lesson file.

        The scenario is generated from the lesson, whose changed branch becomes two options.
        """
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
    """Return a training lesson's scenario with a new set of what-if options.

    Each option is a named set of changes to today's branch.

    The scenario simulates the lesson's market if it has one, and a single day otherwise.
    """
    scenario = _to_scenario_document(lesson.document, in_market=lesson.year is not None)
    today = scenario.data["options"][TODAY]
    written = {name: _add_changes(today, changes) for name, changes in options.items()}
    return scenario_from_document(replace(scenario, data={**scenario.data, "options": written}))


def _add_changes(option: Mapping[str, Any], changes: Mapping[str, Any]) -> dict[str, Any]:
    """Merge further changes into the definition of a what-if option.

    The option's own changes inside a replaced section are dropped. A new ``count`` replaces the shifts.
    """
    replaced = tuple(f"{path}." for path in changes)
    kept = {path: value for path, value in option.get("set", {}).items() if not path.startswith(replaced)}
    removed = [path for path in option.get("remove", ()) if not path.startswith(replaced)]
    removed += [f"{path.removesuffix('count')}shifts" for path in changes if path.endswith(".count")]
    added = {
        path: more for path, more in option.get("add", {}).items() if not f"{path}.".startswith(replaced)
    }
    return {**option, "set": {**kept, **changes}, "add": added, "remove": removed}


def _disable_bad_stories(option: dict[str, Any]) -> dict[str, Any]:
    patches = option.get("set", {})
    # Invalid changes are reported for the original option, so they need no error here.
    return {**option, "set": {**patches, **_NO_BAD_STORIES_PATCHES}} if isinstance(patches, dict) else option


def get_page_metrics(page: str | None) -> tuple[str, ...]:
    """Return the names of the metrics available on a given type of lesson page."""
    return CASE_METRICS if page == "case" else DAY_METRICS


# The following checks use the raw document, so that their problems are reported together with schema errors.


def _check_texts(document: Document) -> Iterator[Problem]:
    """Yield a problem for each invalid placeholder in a lesson's texts."""
    for key in TEXT_KEYS:
        written = document.data.get(key)
        places = [(key, number) for number in range(len(written))] if isinstance(written, list) else [(key,)]
        for loc in places:
            text = get_nested(document.data, loc)
            if isinstance(text, str):
                for placeholder in PLACEHOLDER.findall(text):
                    wrong = _check_placeholder(placeholder, key, get_page_metrics(document.data.get("page")))
                    if wrong is not None:
                        yield make_problem(document, loc, wrong[0], f"{{{placeholder}}}", wrong[1])


def _check_placeholder(placeholder: str, key: str, counted: tuple[str, ...]) -> tuple[str, str] | None:
    """Check a ``{...}`` field in a lesson's text, and return (error, hint) or None if it is valid."""
    known = YEAR_METRICS if key == "year" else counted
    kind, _, rest = placeholder.partition(":")
    name, _, side = rest.partition(":")
    if kind == "of_100" and key == "year":
        return (
            None
            if rest in BASE_REASONS
            else (gettext_noop("unknown churn reason"), suggest_name(rest, BASE_REASONS))
        )
    is_median, comparison = kind == "median", f"{{{kind}:{name}}}"
    sides = f"{{median:{name}:today}}", f"{{median:{name}:changed}}"
    faults = (
        (
            kind not in ("ratio", "difference", "median"),
            gettext_noop("unknown placeholder"),
            lazy_format("for example {}", f"{{difference:{known[0]}}}"),
        ),
        (name not in known, gettext_noop("unknown metric"), suggest_name(name, known)),
        (
            is_median and key == "year",
            gettext_noop("a median is not available for the year"),
            lazy_format("write {}", f"{{difference:{name}}}"),
        ),
        (
            is_median and side not in _SIDES,
            gettext_noop("a median needs a branch (today or changed)"),
            lazy_format("write {} or {}", *sides),
        ),
        (
            side and not is_median,
            lazy_format("{} compares both branches, so it takes no branch name", kind),
            lazy_format("write {}", comparison),
        ),
    )
    return next(((problem, hint) for is_wrong, problem, hint in faults if is_wrong), None)


def _check_metric_names(document: Document) -> Iterator[Problem]:
    """Yield a problem for each metric that a lesson refers to but cannot compute.

    These are unknown metrics under ``expect``, and ``year`` without ``market``.
    """
    expected = document.data.get("expect")
    known = get_page_metrics(document.data.get("page"))
    if isinstance(expected, dict):
        for name in expected:
            if name not in known:
                hint = suggest_name(name, known)
                yield make_problem(
                    document, ("expect", name), gettext_noop("unknown metric"), name, hint, key=True
                )
    if "year" in document.data and "market" not in document.data:
        hint = "for example market: {customers: 12000}"
        yield make_problem(document, ("year",), "this key requires a market", "", hint, key=True)


def _check_next_lesson(document: Document) -> Iterator[Problem]:
    """Yield a problem if the next training lesson (``then``) is not in the same folder."""
    then = document.data.get("then")
    if isinstance(then, str) and document.folder is not None:
        siblings = sorted({_strip_language_suffix(path) for path in document.folder.glob("*.yaml")})
        if then not in siblings:
            yield make_problem(
                document,
                ("then",),
                "there is no such lesson in this folder",
                then,
                suggest_name(then, siblings),
            )


def has_same_structure(today: Journey, changed: Journey) -> bool:
    """Return whether two journey maps have the same segments, staff groups, queues and touchpoints."""
    sections = ("segments", "staff", "queues", "touchpoints")
    return all(list(getattr(today, section)) == list(getattr(changed, section)) for section in sections)


def _check_against_map(document: Document, file: LessonFile, day: Scenario) -> Iterator[Problem]:
    """Check a training lesson's touchpoint names and playback start time against its journey map."""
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
            document, ("show", "from"), "the branch is closed at this time", format_time(file.show.from_)
        )
