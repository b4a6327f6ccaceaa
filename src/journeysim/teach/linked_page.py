"""The what-if page to which the lessons link."""

from __future__ import annotations

from pathlib import Path

from journeysim.examples import DEFAULT_MAP, resolve_file
from journeysim.explore import Explorer
from journeysim.explore.live import LivePage
from journeysim.journey.yaml.reader import read_leniently
from journeysim.language import Language
from journeysim.teach.lesson_loader import is_lesson


def prepare_linked_page(what: Path | None, language: Language) -> LivePage:
    """Prepare the interactive what-if web page that is linked from the training lessons.

    Nothing is loaded or simulated yet.

    The page shows the journey map or scenario ``what``. For a lesson or no file, it shows the city branch.
    """

    def create_explorer() -> Explorer:

        file = what and resolve_file(what, "lessons")
        return Explorer(DEFAULT_MAP if file is None or is_lesson(read_leniently(file)[0]) else file)

    return LivePage(create_explorer, language)
