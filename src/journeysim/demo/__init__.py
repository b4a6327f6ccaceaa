"""The trainer's page: lessons that compare two branches side by side with the same customers.

- ``lesson`` and ``lesson_loader``: the format of lesson files, and their loading and validation.
- ``lesson_numbers``: the simulated numbers in a lesson's texts, and checks of the lesson's claims.
- ``playback``: simulated days and cases, packed for animation.
- ``lesson_sequence`` and ``generated_lessons``: the lessons for a lesson file, a scenario or a map.
- ``animation`` and ``journey_lessons``: customers who move through their journey, on a page or in a lesson.
- ``year_projection`` and ``year_screen``: the effect of a lesson's change on the number of customers after a
  year, and the question about that effect.
- ``lunch`` and ``lunch_days``: the game "Who eats at noon?", and the days on which it is played.
- ``lesson_page`` and ``page/``: the page's data, and its HTML, CSS and JavaScript.
- ``explore``: the what-if page with sliders. ``page_assembly`` builds the HTML file of either page.
- ``server``: the local web server.

Everything that moves on the page comes from a simulation. The page is designed for the back row of a room,
which sees it at about 320 × 180 pixels: satisfied customers leave no mark, and only absent staff and lost
customers have strong colours. This package must not import the command line.
"""

from typing import TYPE_CHECKING

from journeysim.demo.lesson import build_lesson_schema
from journeysim.demo.lesson_loader import (
    Lesson,
    find_next_lesson,
    find_translated_file,
    is_lesson,
    load_lesson,
    parse_lesson,
)
from journeysim.demo.lesson_numbers import (
    describe_lesson_verdict,
    fill_placeholders,
    find_lesson_warnings,
    format_ratio,
    simulate_lesson,
)
from journeysim.demo.lesson_page import LessonPage
from journeysim.demo.lesson_sequence import FIRST_LESSON, add_translations, load_lessons
from journeysim.demo.playback import PlaybackDay, pack_days, simulate_playback_day
from journeysim.demo.progress import ProgressFactory, ignore_progress
from journeysim.demo.server import DEFAULT_PORT, PageServer
from journeysim.former_names import forward_former_names

__all__ = [
    "DEFAULT_PORT",
    "FIRST_LESSON",
    "Lesson",
    "LessonPage",
    "PageServer",
    "PlaybackDay",
    "ProgressFactory",
    "add_translations",
    "build_lesson_schema",
    "describe_lesson_verdict",
    "fill_placeholders",
    "find_lesson_warnings",
    "find_next_lesson",
    "find_translated_file",
    "format_ratio",
    "ignore_progress",
    "is_lesson",
    "load_lesson",
    "load_lessons",
    "pack_days",
    "parse_lesson",
    "simulate_lesson",
    "simulate_playback_day",
]  # fmt: skip

if not TYPE_CHECKING:
    __getattr__ = forward_former_names(__name__)
