"""Plain text that lines up in any script: tables, wrapped lines and labels."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from rich.cells import cell_len, set_cell_size

from journeysim.language import _

DEFAULT_WIDTH = 100
"""Columns of the terminal that a table may take."""

COLUMN_GAP = 2
"""Blanks between the columns of a table."""

LABEL_WIDTH = 14
"""Width of the labels before the lines of an answer."""


@dataclass(frozen=True)
class TextTable:
    """A table whose first column holds names and whose others hold numbers."""

    title: str  # stands above
    head: Sequence[str]  # heading of each column; a line break splits it over two lines
    rows: Sequence[Sequence[str]]  # cells of each row, as many as ``head``

    def format_lines(self, width: int = DEFAULT_WIDTH) -> list[str]:
        """Text lines of at most ``width`` columns; a name that is too long stands on a line of its own."""
        heads = [heading.split("\n") for heading in self.head]
        height = max(len(parts) for parts in heads)
        head_rows = [
            [([""] * (height - len(parts)) + parts)[line] for parts in heads] for line in range(height)
        ]
        all_rows = [*head_rows, *self.rows]
        widths = [max(map(cell_len, cells)) for cells in zip(*all_rows, strict=True)]
        free_width = width - sum(column_width + COLUMN_GAP for column_width in widths[1:])
        name_widths = [cell_len(row[0]) for row in all_rows]
        widths[0] = max((name_width for name_width in name_widths if name_width <= free_width), default=0)
        rule = "-" * min(width, sum(widths) + COLUMN_GAP * (len(widths) - 1))
        lines = [self.title] if self.title else []
        lines += [_format_row(row, widths) for row in head_rows]
        lines.append(rule)
        for row in self.rows:
            if cell_len(row[0]) > widths[0]:
                lines += [truncate(row[0], width), _format_row(["", *row[1:]], widths)]
            else:
                lines.append(_format_row(row, widths))
        return lines


@dataclass(frozen=True)
class ParagraphTable:
    """A table of two short columns and a wide one that holds several texts, each on lines of its own."""

    head: tuple[str, str, str]  # heading of each of the three columns
    # name, value and texts of each row; an empty text takes no line
    rows: Sequence[tuple[str, str, Sequence[str]]]

    def format_lines(self) -> list[str]:
        """Text lines, at most `DEFAULT_WIDTH` columns wide; all columns begin at the left."""
        names = [truncate(name, DEFAULT_WIDTH // 2) for name, _, _ in self.rows]
        values = [truncate(value, DEFAULT_WIDTH // 4) for _, value, _ in self.rows]
        widths = [max(map(cell_len, column)) for column in ([self.head[0], *names], [self.head[1], *values])]
        free_width = DEFAULT_WIDTH - sum(widths) - 2 * COLUMN_GAP
        lines = [self._format_row(self.head, widths), "-" * DEFAULT_WIDTH]
        for name, value, (_name, _value, texts) in zip(names, values, self.rows, strict=True):
            first, *others = [
                line for text in texts if text for line in wrap_text(text, "  ", free_width)
            ] or [""]
            lines.append(self._format_row((name, value, first), widths))
            lines += [self._format_row(("", "", line), widths) for line in others]
        return lines

    @staticmethod
    def _format_row(cells: tuple[str, str, str], widths: Sequence[int]) -> str:
        parts = [cell + " " * (width - cell_len(cell)) for cell, width in zip(cells[:2], widths, strict=True)]
        return (" " * COLUMN_GAP).join([*parts, cells[2]]).rstrip()


def truncate(text: str, width: int) -> str:
    """Return text of at most ``width`` columns, with an ellipsis for what is cut off."""
    return text if cell_len(text) <= width else set_cell_size(text, width - 1).rstrip() + "…"


# A word or a Chinese character, with the blanks before it and the punctuation that must not begin a line. A
# setting to copy is one word.
_WRAP_TOKEN = re.compile(
    r" *(?:--set (?:'[^']*'|[^ ]+)|[\u3001-\u9fff\uff00-\uffef]|[^ \u3001-\u9fff\uff00-\uffef]+)"
    r"[、。，；：？！）元]*"
)


def wrap_text(text: str, indent: str = "    ", width: int = DEFAULT_WIDTH) -> list[str]:
    """Return text as lines of at most ``width`` columns, all but the first indented by ``indent``."""
    lines: list[str] = []
    for token in _WRAP_TOKEN.findall(text):
        if lines and cell_len(lines[-1] + token) <= width:
            lines[-1] += token
        else:
            lines.append(truncate(indent + token.lstrip() if lines else token, width))
    return lines


def format_labelled(
    label: str, texts: Sequence[str], indent: int = LABEL_WIDTH, width: int = DEFAULT_WIDTH
) -> list[str]:
    """Lines of texts beside their label, each text on lines of its own; none without texts."""
    lines = [line for text in texts for line in wrap_text(text, "", width - indent)]
    margins = [label + " " * (indent - cell_len(label)), *[" " * indent] * len(lines)]
    return [margin + line for margin, line in zip(margins, lines, strict=False)]


def _format_row(cells: Sequence[str], widths: Sequence[int]) -> str:
    """A row of a table: its name to the left, numbers to the right of their columns."""
    parts = [cells[0] + " " * (widths[0] - cell_len(cells[0]))]
    parts += [
        " " * (width - cell_len(cell)) + cell for cell, width in zip(cells[1:], widths[1:], strict=True)
    ]
    return (" " * COLUMN_GAP).join(parts).rstrip()


def format_small_sample_warning(replications: int, recorded_days: int = 0) -> list[str]:
    """Lines that warn of too few replications; see `warn_few_replications`."""
    from journeysim.answer import warn_few_replications  # the help wraps its lines here, and needs no numbers

    warning = warn_few_replications(replications, recorded_days)
    return wrap_text(f"{warning}{_('.')}", "") if warning else []
