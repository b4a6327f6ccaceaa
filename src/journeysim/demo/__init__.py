"""The trainer's page: two branches side by side on the same customers, and the lessons shown on it.

Owns lesson files, the traces of days that the page draws, the page itself, and the server behind it. Nothing
moves on the page that was not simulated. It is made for the last row, who see it at 320 × 180 pixels: whoever
is fine leaves no mark, and only those who are missing or lost have strong colours. Must not know the command
line.
"""

from journeysim.demo.lesson import lesson_schema
from journeysim.demo.lesson_loader import (
    Lesson,
    in_language,
    is_lesson,
    lesson_after,
    lesson_from,
    load_lesson,
)
from journeysim.demo.lesson_numbers import (
    Begin,
    doubts,
    lesson_numbers,
    untold,
    verdict,
    with_numbers,
)
from journeysim.demo.lesson_page import FIRST_LESSON, LessonPage, lessons_in, with_translations
from journeysim.demo.playback import ShownDay, pack, shown_day
from journeysim.demo.server import USUAL_PORT, PageServer
from journeysim.demo.year_projection import ratio_text

__all__ = [
    "FIRST_LESSON", "USUAL_PORT", "Begin", "Lesson", "LessonPage", "PageServer", "ShownDay", "doubts",
    "in_language", "is_lesson", "lesson_after", "lesson_from", "lesson_numbers", "lesson_schema",
    "lessons_in", "load_lesson", "pack", "ratio_text", "shown_day", "untold", "verdict", "with_numbers",
    "with_translations",
]  # fmt: skip
