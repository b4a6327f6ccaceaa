"""Placement of a row of labels above narrow columns, in the largest type at which none overlap."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from journeysim.report.drawing.shapes import (
    Align,
    Font,
    TextBlock,
    TextRole,
    measure_text,
    measure_widest_line,
    place_text,
    wrap_to_width,
)
from journeysim.utils.tones import Tone

MIN_FONT_SIZE = 8


def measure_longest_word(text: str, font: Font) -> float:
    """Return the width below which a text cannot be wrapped well. Chinese can break after four characters."""
    words = (
        word if word.isascii() or word[0] < "\u2e80" else word[:4] for word in text.replace("-", "- ").split()
    )
    return max((measure_text(word, font) for word in words), default=0.0)


def choose_font(texts: Sequence[str], widths: Sequence[float], largest: Font, max_lines: int) -> Font | None:
    """Return the largest font in which all texts fit without splitting a word, or None if there is none."""
    for size in range(round(largest.size), MIN_FONT_SIZE - 1, -1):
        font = replace(largest, size=size)
        if all(
            measure_longest_word(text, font) <= width and len(wrap_to_width(text, font, width)) <= max_lines
            for text, width in zip(texts, widths, strict=True)
        ):
            return font
    return None


@dataclass(frozen=True)
class Room:
    """The horizontal space for a label, and the position on which it should be centred."""

    centre: float
    left: float
    right: float

    @property
    def width(self) -> float:
        """The width of the space."""
        return self.right - self.left

    def find_middle(self, width: float) -> float:
        """Return the x position nearest to the centre at which something of this width fits."""
        return min(max(self.centre, self.left + width / 2), self.right - width / 2)

    def place(self, text: str, font: Font, y: float, ink: TextRole) -> TextBlock:
        """Wrap a text to the space, and place it with its top at ``y``."""
        lines = wrap_to_width(text, font, self.width, 100)
        x = self.find_middle(measure_widest_line(lines, font))
        return place_text(lines, font, x, y, align=Align.CENTRE, ink=ink)


def mark_change(text: str, tone: Tone | None) -> str:
    """Put the mark for better or worse before the text of a clear change."""
    return f"{tone.mark}\N{NO-BREAK SPACE}{text}" if tone else text
