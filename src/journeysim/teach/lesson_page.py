"""Assembly of the trainer's page: simulates each lesson's days and fills in its numbers.

Text between two asterisks is emphasised, as in ``"*3.5* times as many give up"``.
"""

from __future__ import annotations

import base64
import re
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from datetime import date
from functools import partial
from pathlib import Path
from typing import Any

from journeysim.animation.document import PAGE_FOLDER as ANIMATION_FOLDER
from journeysim.journey.schema.model import Journey
from journeysim.language import Language, _, gettext_noop, translate_name, use_language
from journeysim.pages.assembly import assemble_page
from journeysim.teach.generated_lessons import write_day_screens
from journeysim.teach.lesson import GAME_PAGE
from journeysim.teach.lesson_loader import Lesson
from journeysim.teach.lesson_numbers import (
    SEEDS,
    LessonBranch,
    LessonResults,
    PairedMetrics,
    fill_placeholders,
    make_lesson_branch,
    simulate_lesson,
    simulate_option_day,
)
from journeysim.teach.lunch import LunchGame, UnplayableGameError
from journeysim.teach.playback import PlaybackCase, PlaybackDay, choose_followed_customer, pack_days
from journeysim.teach.progress import ProgressFactory, ignore_progress
from journeysim.teach.summary_screen import build_summary_data
from journeysim.teach.year_projection import YearProjection, project_years
from journeysim.teach.year_screen import build_year_data, describe_months

_DEFAULT_CUSTOMER_NAME = gettext_noop("Mei")
_NO_RESULTS = LessonResults(PairedMetrics({}, {}), PairedMetrics({}, {}), {})
_FEELINGS_PLACEHOLDER = re.compile(r":(unhappy|fine|told_bad|grumble|complain|media)\b")
"""Pattern for the placeholders whose numbers depend on the behaviour parameters."""


@dataclass(frozen=True)
class _SimulatedLesson:
    """The simulation results of a lesson, shared by all its translations."""

    results: LessonResults
    pack: int = 0  # index of the pack that holds the lesson's days
    sides: tuple[PlaybackDay, ...] = ()  # the day that is played back, for both branches


@dataclass
class LessonPage:
    """A builder of the web page that presents staff training lessons."""

    lessons: Sequence[Lesson]  # at least one
    start_progress: ProgressFactory = ignore_progress  # called before each task starts
    _simulated: dict[tuple[str, LessonBranch, LessonBranch], _SimulatedLesson] = field(default_factory=dict)
    _packs: list[str] = field(default_factory=list)
    lunch_games: dict[str, LunchGame] = field(default_factory=dict)
    """The lunch games on the page, by lesson key."""
    notes: list[UnplayableGameError] = field(default_factory=list)
    """The errors that explain why a game was omitted."""
    _games: dict[str, dict[str, Any]] = field(default_factory=dict)

    def build_document(self, *, first_only: bool = False) -> PageDocument:
        """Simulate the training lessons and return the data for their web page.

        Parameters
        ----------
        first_only : include only the first lesson, and let the page fetch the others later (see
            `PageServer.set_complete_page`). Ignored if the first lesson is a game that cannot be played.

        Raises
        ------
        InputError
            If a lesson asks for a case that does not occur in the simulation.
        """
        chosen = [each for each in self.lessons if not first_only or each.name == self.lessons[0].name]
        lessons = []
        for lesson, year in zip(chosen, project_years(chosen, self.start_progress), strict=True):
            with use_language(lesson.spoken):
                try:
                    lessons.append(self._build_lesson_data(lesson, year))
                except UnplayableGameError as error:
                    # Skip the game but keep the other lessons.
                    self.notes.append(error)
        if not lessons and first_only:
            self.notes.clear()
            return self.build_document()
        if not lessons:
            raise self.notes[0]
        languages = {lesson.file.language: lesson.spoken for lesson in reversed(chosen)}
        return PageDocument(lessons, self._packs, first_only, languages=list(languages.values()))

    def _build_lesson_data(self, lesson: Lesson, year: YearProjection | None) -> dict[str, Any]:
        """Return the page data for one lesson, with its placeholders filled in."""
        if year and year.waits and lesson.is_generated and lesson.animation is None:
            lesson = write_day_screens(lesson, **year.waits)
        file, watched = lesson.file, lesson.playback_span
        simulated = self._simulate_days(lesson)
        results, name = simulated.results, file.follow or _(_DEFAULT_CUSTOMER_NAME)
        is_exact = lesson.year is not None and not lesson.year.draws_worlds
        baseline = _(translate_name(lesson.today.name))
        fill = partial(fill_placeholders, results=results, option=file.lesson, today=baseline)
        shown = {
            "key": lesson.name,  # the name that ``then`` refers to
            "language": file.language,
            "lesson": file.lesson,
            "page": file.page,  # ``day``, ``case`` or ``lunch`` (which only needs a map and a game)
            "is_generated": lesson.is_generated,
            "change": lesson.change,
            "news": lesson.news,
            "ask": fill(file.ask),
            "guesses": file.guesses,
            "right": file.right,  # number of the right guess, from 1
            "reveal": fill(file.reveal),
            "sides": _build_sides_data(lesson, results.cases[:1]),
            "follow": name,
            "typical": fill(file.typical or ""),
            "say": [fill(text) for text in file.say],
            "then": file.then or "",
            "year": year and build_year_data(lesson, year),
            # the name of the behaviour, if the year uses its values instead of sampling them
            "exact": _(lesson.today.behaviour.behaviour) if is_exact else "",
            "pack": simulated.pack,  # index of the pack with the lesson's days, one per side
        }
        if year and year.town:
            shown["town"] = year.town
        if year and year.chain and lesson.name == self.lessons[-1].name:
            shown["chain"] = build_summary_data(year.chain)
        if lesson.animation is not None:
            own = {"animation": lesson.animation, "typical": lesson.animation["headline"], "followed": True}
            return {**shown, "page": "journey", **own}
        if file.page == "case":
            return shown
        shown["map"] = build_map_data(lesson.today.journey, lesson.today.days[0].date, file.names)
        if file.page == GAME_PAGE:
            market = lesson.year and lesson.year.baseline_option.market
            period = describe_months(market.months) if market else ""  # over which customers are lost
            return {**shown, "game": self._build_game_data(lesson), "period": period}
        assert file.show is not None
        assert watched is not None
        pile, whole = file.show.pile, [results.by_seed[seed][0] for seed in SEEDS]
        today, changed = simulated.sides
        shows_feelings = _FEELINGS_PLACEHOLDER.search(f":{pile} {file.reveal} {file.typical}")
        return {
            **shown,
            # playback period (minutes after midnight), its length, and the outcome asked about (`PILES`)
            "show": {
                "from_min": watched[0],
                "until_min": watched[1],
                "seconds": file.show.seconds,
                "pile": pile,
            },
            # the name of the behaviour, if the counts of a day depend on its parameters
            "behaviour": _(lesson.today.behaviour.behaviour) if shows_feelings else "",
            # None if the change affects no visit
            "followed": choose_followed_customer(name, today, changed, pile, watched),
            # the question's metric for both branches: the median, then the value on each of the 20 days
            "usual_day": [round(side[pile]) for side in (results.typical.today, results.typical.changed)],
            "each_day": [
                [round(sides.today[pile]) for sides in whole],
                [round(sides.changed[pile]) for sides in whole],
            ],
        }

    def _simulate_days(self, lesson: Lesson) -> _SimulatedLesson:
        """Simulate a lesson's metrics and animation, reusing the result for all languages."""
        file, today, changed = lesson.file, lesson.today, lesson.changed
        if file.page == GAME_PAGE or lesson.animation is not None:
            return _SimulatedLesson(_NO_RESULTS)
        shown_part = file.model_dump_json(include={"page", "seed", "show", "calls", "fault"})
        key = shown_part, make_lesson_branch(lesson, today), make_lesson_branch(lesson, changed)
        if key not in self._simulated:
            results = simulate_lesson(lesson, self.start_progress(file.lesson, gettext_noop("days")))
            self._simulated[key] = _SimulatedLesson(results)
            if file.page == "day" and file.show is not None:
                sides = tuple(simulate_option_day(option, file.seed) for option in (today, changed))
                self._simulated[key] = _SimulatedLesson(results, self._add_pack(sides), sides)
        return self._simulated[key]

    def _build_game_data(self, lesson: Lesson) -> dict[str, Any]:
        """Return the web page data for the game about scheduling lunch breaks.

        The game is simulated once for all its translations.
        """
        if lesson.name not in self._games:
            lunch = LunchGame(lesson)
            days = self.start_progress(lesson.file.lesson, gettext_noop("days"))
            self._games[lesson.name] = lunch.build_game_data(self._add_pack, days)
            self.lunch_games[lesson.name] = lunch
        return self._games[lesson.name]

    def _add_pack(self, days: Sequence[PlaybackDay]) -> int:
        """Store simulated days as compressed text for embedding in HTML, and return the entry's index."""
        self._packs.append(base64.b64encode(pack_days(days)).decode("ascii"))
        return len(self._packs) - 1


def _build_sides_data(
    lesson: Lesson, cases: Sequence[tuple[PlaybackCase, PlaybackCase]]
) -> list[dict[str, Any]]:
    """Return the web page data for the two branches that a training lesson shows side by side.

    Today's branch comes first.
    """
    file, today, changed = lesson.file, lesson.today.journey, lesson.changed.journey
    names = file.today.name or _("Today"), file.changed.name or _("Changed")
    return [
        {
            "name": name,
            "helps": find_extra_queues_served(here, there),
            "cases": [pair[side].with_names(file.names) for pair in cases],
        }
        for side, name, here, there in ((0, names[0], today, changed), (1, names[1], changed, today))
    ]


@dataclass(frozen=True)
class PageDocument:
    """All the data that is embedded in the web page of training lessons."""

    # in menu order; see `LessonPage`
    lessons: Sequence[Mapping[str, Any]]
    packs: Sequence[str]  # base64 of `pack_days`
    is_begun: bool = False  # whether the page must fetch further lessons from the server
    is_for_anybody: bool = False  # whether the page starts in the browser's language
    languages: Sequence[Language] = ()  # the page's languages, each with the words of its first lesson's map

    def render_html(self) -> str:
        """Return the web page of training lessons as a single self-contained HTML file."""
        document = {key: value for key, value in asdict(self).items() if key != "languages"}
        return assemble_page(
            _FOLDERS, "page.html", ["page.css", "player.css"], _SCRIPTS, document, self.languages
        )


_FOLDERS = (ANIMATION_FOLDER, Path(__file__).parent / "page")
_SCRIPTS = (
    "trace.js", "figures.js", "people.js", "cause.js", "scene.js", "film.js", "person.js", "days.js",
    "year.js", "hands.js", "quiz.js", "case.js", "screens.js", "lunch_scene.js", "lunch.js",
    "lunch_state.js", "lunch_cards.js", "staff.js", "crowd.js", "player.js", "town_player.js",
    "journey_lesson.js", "controls.js", "page.js",
)  # fmt: skip


def find_extra_queues_served(journey: Journey, other: Journey) -> tuple[tuple[int, int], ...]:
    """Compare two branch models, and find the extra queues that staff serve in the first.

    The result holds the (staff group, queue) index pairs that only ``journey`` has.
    """
    queues = list(journey.queues)
    return tuple(
        (number, queues.index(queue))
        for number, (name, group) in enumerate(journey.staff.items())
        for queue in group.serves
        if queue not in other.staff[name].serves
    )


def build_map_data(journey: Journey, day: date, names: Mapping[str, str]) -> dict[str, Any]:
    """Return the data needed to draw a branch in the browser for one day.

    The day must be an open day. ``names`` gives the display names.
    """
    queues = list(journey.queues)
    hours = journey.hours_on(day)
    assert hours is not None
    points = journey.touchpoints.values()
    in_front = {queue for point in points if point.lane == "front" for queue in journey.lines_of(point)}
    priorities = [
        journey.priority_of(segment, need) for segment in journey.segments for need in journey.needs
    ]
    return {
        "is_phone": journey.is_phone_line,  # whether customers phone rather than visit
        "is_bank": not (journey.words or journey.is_phone_line),  # whether the page may mention pensions
        # opening hours of the day shown, in minutes after midnight
        "opens_min": hours.open_min,
        "closes_min": hours.close_min,
        # whether each (segment, need) pair has priority
        "first_served": [one < max(priorities) for one in priorities],
        "touchpoints": [names.get(name, translate_name(name)) for name in journey.touchpoints],
        # whether each touchpoint, and each queue, is in the back office, where the customer does not go
        "back": [point.lane == "back" for point in points],
        "back_queues": [queue not in in_front for queue in queues],
        "groups": [
            {
                "name": names.get(name, translate_name(name)),
                "is_machine": group.kind == "machine",
                "serves": [queues.index(queue) for queue in group.serves],  # queue indices
            }
            for name, group in journey.staff.items()
        ],
    }
