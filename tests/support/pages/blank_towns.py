"""Towns with their words but without their pictures, for tests of other parts of a page."""

from __future__ import annotations

import pytest
from PIL import Image


def use_blank_towns(monkeypatch: pytest.MonkeyPatch) -> None:
    """Replace the frames of every town, which take seconds to draw, with two plain ones."""
    frames = [Image.new("RGB", (16, 9), colour) for colour in ("black", "white")]
    monkeypatch.setattr("journeysim.report.town.film._shoot", lambda *_: frames)
