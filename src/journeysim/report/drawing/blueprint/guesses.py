"""The values of a map that ``journeysim new`` has guessed."""

from __future__ import annotations

import re
from pathlib import Path

from journeysim.journey.schema.guesses import list_guesses
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import ROUTE_KEYS
from journeysim.language import LANGUAGES, get_translations

GUESS_MARK = "?"


class Guesses:
    """Looks up a map's ``guesses``, and the comments ``# guess`` that earlier versions wrote instead."""

    def __init__(self, journey: Journey) -> None:
        self._document = document = journey.document
        # Of a route, only the delay is drawn with a mark.
        self._listed = {
            loc[:3] for loc in list_guesses(document) if set(loc).isdisjoint(ROUTE_KEYS) or "after" in loc
        }
        words = "|".join(get_translations(language).gettext("guess") for language in LANGUAGES)
        file = document.folder and document.folder / Path(document.file).name
        lines = file.read_text("utf-8", "replace").split("\n") if file and file.is_file() else []
        self._lines = {n for n, line in enumerate(lines, 1) if re.search(rf"\s#\s*({words})\b", line)}

    def mark(self, *keys: str) -> str:
        """Return the mark to put after a value: `GUESS_MARK` for a guess, and otherwise nothing."""
        position = self._document.where(keys)
        is_written = keys in self._document.marks and position.file == self._document.file
        return GUESS_MARK if keys in self._listed or (is_written and position.line in self._lines) else ""
