"""Simulate the years of the bundled lessons into lessons/data/years.json: ``python tools/lesson_years.py``.

Years that are up to date are kept, so an interrupted run continues where it stopped. Each lesson's answer is
printed for proofreading.
"""

from __future__ import annotations

import json
from pathlib import Path

from journeysim.teach import FIRST_LESSON, load_lessons
from journeysim.teach.lunch import LunchGame
from journeysim.teach.year_projection import SAVED_YEARS_FILE, project_years, write_saved_years
from journeysim.teach.year_screen import build_year_data

FIRST = Path(__file__).resolve().parent.parent / FIRST_LESSON


def main() -> None:
    game, *lessons = load_lessons(FIRST)
    lessons += load_lessons(FIRST.with_name("how-many-tellers.yaml"))  # not part of the session
    for lesson, year in zip(lessons, project_years(lessons), strict=True):
        assert year is not None
        shown = build_year_data(lesson, year)
        print(f"{lesson.name}: {shown['text']} 80% range {shown['range']}, guesses {list(shown['guesses'])}")
    lunch = LunchGame(game)
    lunch.simulate_years(lunch.plans)
    print(f"{game.name}: customers lost against plan {lunch.best_plan}: {lunch.lost}")
    file = FIRST.parent / SAVED_YEARS_FILE
    saved = json.loads(file.read_text(encoding="utf-8"))
    write_saved_years(file, {lesson.name: saved[lesson.name] for lesson in (game, *lessons)})


if __name__ == "__main__":
    main()
