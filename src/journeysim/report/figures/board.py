"""What the chain and the sweep are drawn on: one set of axes, in inches of a slide of 16 by 9."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import cache
from typing import Any

import numpy as np
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.textpath import text_to_path
from matplotlib.transforms import Bbox

from journeysim.answer.metric_columns import add_full_stop
from journeysim.answer.short.answer import explain_marks
from journeysim.language import join_sentences
from journeysim.report.caller_axes import AxesLike, parse_target_axes
from journeysim.report.fonts import list_font_families, make_font
from journeysim.report.sheet import wrap_lines
from journeysim.report.style import OwnFigure, use_own_style
from journeysim.utils.tones import OPTION_COLOUR, Tone

SOFT, PALE = "#5c6874", "#e9edf1"
NO_TONE = Tone("", SOFT, PALE, "#c9d0d7", "")
STRONG: Mapping[str, Any] = {"color": OPTION_COLOUR, "weight": "bold"}
WIDTH, HEIGHT, MARGIN = 16.0, 9.0, 0.4
_FOOTER, KEY, BANNER, LEGEND, _TITLE = 0.32, 0.69, 6.85, 7.5, 8.35
"""The heights of the picture's bands."""
_MEASURING_SIZE = 100


class Board:
    """Axes on which text is wrapped and shrunk to fit, and scaled with the picture."""

    def __init__(self, axes: Axes, scale: float, width: float = WIDTH) -> None:
        self.axes, self.scale, self.width = axes, scale, width

    def write(
        self, x: float, y: float, text: str, size: float, width: float, *, lines: int = 1, **style: Any
    ) -> float:
        """Write a text within a width and a number of lines, and return the width that it takes."""
        style = {"color": SOFT, "ha": "center", "va": "center", "weight": "normal"} | style
        # Each fallback font is searched for again at every size, so leave them out where possible.
        families = list_font_families(text)[: 1 if text.isascii() else None]
        font = make_font(families, _MEASURING_SIZE, style.pop("weight"))

        @cache
        def measure_once(line: str) -> float:
            return text_to_path.get_text_width_height_descent(line, font, ismath=False)[0]

        def measure(line: str) -> float:
            return measure_once(line) * (size / _MEASURING_SIZE) / 72

        parts = text.split("\n")
        room = width if lines == 1 else 0.85 * width * lines
        room = (
            width if max(map(measure, parts)) < 1.15 * width else room
        )  # slightly smaller reads better than broken
        least = 0.6 * size
        size = max(least, size * min(1.0, 0.99 * room / (max(map(measure, parts)) or 1.0)))
        while size > least and any(len(wrap_lines(part, width, measure=measure)) > lines for part in parts):
            size *= 0.93
        wrapped = [line for part in parts for line in wrap_lines(part, width, lines, measure)]
        if len(parts) < len(wrapped) == 2:
            evener = wrap_lines(text, min(width, 0.62 * measure(text)), 3, measure)
            wrapped = list(evener) if len(evener) == 2 else wrapped
        self.axes.text(x, y, "\n".join(wrapped), fontproperties=font, size=size * self.scale, **style)
        return max(map(measure, wrapped), default=0.0)

    def draw_line(self, x: Any, y: Any, colour: str, width: float = 1.5, **style: Any) -> None:
        """Draw a line whose width is in points."""
        self.axes.plot(x, y, color=colour, lw=width * self.scale, **style)

    def draw_mark(self, x: float, y: float, size: float = 11, **style: Any) -> None:
        """Draw a dot, or another ``marker``."""
        style.setdefault("marker", "o")
        self.axes.plot(x, y, ms=size * self.scale, mew=2.5 * self.scale, **style)

    def draw_banner(self, left: float, right: float, y: float, text: str, tone: Tone = NO_TONE) -> None:
        """Draw a heading on an arrow."""
        corners = [left, right - 0.16, right, right - 0.16, left, left + 0.16]
        self.axes.fill(corners, y + 0.26 * np.array([-1, -1, 0, 1, 1, 0]), color=tone.tint, lw=0)
        self.write((left + right) / 2, y, text, 17, right - left - 0.45, color=tone.colour, weight="bold")

    def write_title(self, title: str, footer: str) -> None:
        """Write the lines above and below the picture."""
        self.write(MARGIN, _TITLE, title, 25, WIDTH - 2 * MARGIN, lines=2, ha="left", **STRONG)
        self.write(MARGIN, _FOOTER, footer, 13, WIDTH - 2 * MARGIN, lines=2, ha="left")

    @contextmanager
    def explain_marks(self) -> Iterator[None]:
        """Add a key to any marks, such as "?", among the figures that are written in the block."""
        first = len(self.axes.texts)
        yield
        lines = [line for text in self.axes.texts[first:] for line in text.get_text().splitlines()]
        if key := join_sentences(map(add_full_stop, explain_marks(lines))):
            count = math.ceil(WIDTH / self.width)
            self.write(
                MARGIN, KEY, key, 13, self.width - 2 * MARGIN, lines=count, ha="left", color=OPTION_COLOUR
            )

    def draw_legend(self, marks: Mapping[str, Mapping[str, Any]], y: float = LEGEND) -> None:
        """Draw a line of names, each after a mark in its style."""
        x = MARGIN
        for at, (name, style) in enumerate(marks.items()):
            self.draw_mark(x + 0.13, y, **style)
            room = max((self.width - x) / (len(marks) - at) - 0.7, 0.5)
            x += 0.7 + self.write(x + 0.38, y, name, 16, room, lines=2, ha="left", color=OPTION_COLOUR)


@contextmanager
def open_board(
    ax: AxesLike | None, bottom: float = 0.0, top: float = HEIGHT, width: float = WIDTH
) -> Iterator[tuple[Figure, Board]]:
    """Yield a new figure with its board, or a board in the place of the caller's axes."""
    with use_own_style():
        if ax is None:
            figure: Figure = OwnFigure((width, top - bottom))
            axes = figure.add_axes((0, 0, 1, 1))
        else:
            target = parse_target_axes(ax)
            figure, axes = target.figure, target.axes[0]
            for other in target.axes[1:]:
                axes.set_position(Bbox.union([axes.get_position(), other.get_position()]))
                other.set_axis_off()
            # The picture's colours need white paper, whatever the colour of the caller's figure.
            axes.axhspan(bottom, top, color="white", linewidth=0, zorder=0)
        axes.set(xlim=(0, width), ylim=(bottom, top), aspect="equal")
        axes.set_axis_off()
        yield figure, Board(axes, axes.get_position().width * figure.get_figwidth() / width, width)
