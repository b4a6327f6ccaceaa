"""Simulate the years of the bundled lessons into lessons/data/years.json: ``make lessons``.

Years that are up to date are kept. Each lesson's answer is printed for proofreading.
"""

from __future__ import annotations

import json
import os

from journeysim.examples import SHIPPED_DIR
from journeysim.teach import FIRST_LESSON, load_lessons
from journeysim.teach.lunch import LunchGame
from journeysim.teach.stored_years import BUNDLED_YEARS_FILE
from journeysim.teach.year_projection import project_years
from journeysim.teach.year_screen import build_year_data
from journeysim.utils.files import write_atomically

FIRST = SHIPPED_DIR / FIRST_LESSON


def main() -> None:
    os.environ["JOURNEYSIM_NO_REUSE"] = "1"  # the cache may hold the results of unfinished code
    game, *lessons = load_lessons(FIRST)
    lessons += load_lessons(FIRST.with_name("how-many-tellers.yaml"))  # not part of the session
    years = {}
    for lesson, year in zip(lessons, project_years(lessons), strict=True):
        assert year is not None
        years[lesson.name] = year.to_data()
        shown = build_year_data(lesson, year)
        print(f"{lesson.name}: {shown['text']} 80% range {shown['range']}, guesses {list(shown['guesses'])}")
    lunch = LunchGame(game)
    lunch.simulate_years(lunch.plans)
    years[game.name] = lunch.year_data
    print(f"{game.name}: customers lost against plan {lunch.best_plan}: {lunch.lost}")
    # One line per lesson keeps diffs small.
    lines = [f"{json.dumps(name)}: {json.dumps(year)}" for name, year in sorted(years.items())]
    write_atomically(BUNDLED_YEARS_FILE, ("{\n" + ",\n".join(lines) + "\n}\n").encode())


if __name__ == "__main__":
    main()
