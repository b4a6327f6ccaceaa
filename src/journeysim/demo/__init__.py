"""The trainer's page: two branches side by side on the same customers, and the lessons shown on it.

Owns lesson files, the traces of days that the page draws, the page itself, and the server behind it. Nothing
moves on the page that was not simulated. It is made for the last row, who see it at 320 × 180 pixels: whoever
is fine leaves no mark, and only those who are missing or lost have strong colours. Must not know the command
line.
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
    ProgressFactory,
    describe_lesson_verdict,
    fill_placeholders,
    find_lesson_warnings,
    no_progress,
    simulate_lesson,
)
from journeysim.demo.lesson_page import FIRST_LESSON, LessonPage, add_translations, load_lessons
from journeysim.demo.playback import PlaybackDay, pack_days, simulate_playback_day
from journeysim.demo.server import DEFAULT_PORT, PageServer
from journeysim.demo.year_projection import format_ratio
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
    "is_lesson",
    "load_lesson",
    "load_lessons",
    "no_progress",
    "pack_days",
    "parse_lesson",
    "simulate_lesson",
    "simulate_playback_day",
]  # fmt: skip

if not TYPE_CHECKING:
    __getattr__ = forward_former_names(__name__)
