"""The town with which the animation and the generated lessons end, as data for ``town_player.js``."""

from __future__ import annotations

import base64
from typing import Any

from journeysim.answer.run_result import Run


def build_town_data(run: Run, option: str) -> dict[str, Any]:
    """Return the film of an option's town, its last frame and its texts, in the current language."""
    # Pages without a market need neither the drawing nor the time to import it.
    from journeysim.report.fonts import describe_missing_fonts
    from journeysim.report.town.film import film_town

    film = film_town(run, option)
    return {
        "title": film.title,
        "description": film.description,
        # whether the picture has boxes in place of letters, which the reader's browser may well have
        "lacks_font": bool(describe_missing_fonts(film.description)),
        "film": base64.b64encode(film.gif).decode(),
        "still": f"data:image/png;base64,{base64.b64encode(film.png).decode()}",
    }
