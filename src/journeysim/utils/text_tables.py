"""Tables of formatted text, and plain-text layout that aligns correctly with wide (Chinese) characters."""

from __future__ import annotations

import math
import re
import textwrap
from collections.abc import Sequence
from dataclasses import dataclass

from rich.cells import cell_len, set_cell_size

from journeysim.language import _, translate_name

DEFAULT_WIDTH = 100
"""The maximum width of a table, in terminal columns."""

COLUMN_GAP = 2
"""The number of spaces between table columns."""

LABEL_WIDTH = 16
"""The width of the label column of an answer, in terminal columns."""


@dataclass(frozen=True)
class DataTable:
    """A table of formatted text whose first column holds the row names."""

    caption: str  # text above the table
    head: Sequence[str]  # column headings; can contain line breaks
    rows: Sequence[Sequence[str]]  # cells of each row, one for each heading
    notes: tuple[str, ...] = ()  # sentences below the table
    words: bool = False  # whether cells hold words rather than numbers
    groups: tuple[tuple[str, str], ...] = ()  # each row's part and option, if its name consists of both
    trends: tuple[str, ...] = ()  # for each row, "worse", "better" or "" if there is no clear change

    def split(self, max_columns: int) -> list[DataTable]:
        """Divide the numeric columns evenly among tables that each repeat the row names."""
        columns = len(self.head) - 1
        if self.words or columns <= max_columns:
            return [self]
        size = math.ceil(columns / math.ceil(columns / max_columns))
        return [
            DataTable(
                self.caption if start == 1 else _("{table} (continued)").format(table=self.caption),
                (self.head[0], *self.head[start : start + size]),
                tuple((row[0], *row[start : start + size]) for row in self.rows),
                self.notes if start + size > columns else (),
            )
            for start in range(1, columns + 1, size)
        ]

    def format_lines(self, width: int = DEFAULT_WIDTH) -> list[str]:
        """Return the table as lines of at most ``width`` columns, giving long names their own line.

        Names are shown by their display labels and aligned left, and the other cells are aligned right.
        """
        heads = [heading.split("\n") for heading in self.head]
        height = max(len(parts) for parts in heads)
        head_rows = [
            [([""] * (height - len(parts)) + parts)[line] for parts in heads] for line in range(height)
        ]
        rows = [(translate_name(name), *cells) for name, *cells in self.rows]
        all_rows = [*head_rows, *rows]
        widths = [max(map(cell_len, cells)) for cells in zip(*all_rows, strict=True)]
        free_width = width - sum(column_width + COLUMN_GAP for column_width in widths[1:])
        # A row without cells is a subheading, which can be as long as it likes.
        name_widths = [cell_len(row[0]) for row in all_rows if any(row[1:]) or len(row) == 1]
        widths[0] = max((name_width for name_width in name_widths if name_width <= free_width), default=0)
        rule = "-" * min(width, sum(widths) + COLUMN_GAP * (len(widths) - 1))
        lines = [translate_name(self.caption)] if self.caption else []
        lines += [_format_row(row, widths) for row in head_rows]
        lines.append(rule)
        for row in rows:
            if cell_len(row[0]) > widths[0]:
                lines += filter(None, [truncate(row[0], width), _format_row(["", *row[1:]], widths)])
            else:
                lines.append(_format_row(row, widths))
        return lines


def format_paragraph_table(
    head: tuple[str, str, str], rows: Sequence[tuple[str, str, Sequence[str]]]
) -> list[str]:
    """Return the lines of a left-aligned table with two narrow columns and one of wrapped paragraphs.

    Each row has a name, a value and paragraphs, of which empty ones are skipped.
    """
    names = [truncate(name, DEFAULT_WIDTH // 2) for name, _, _ in rows]
    values = [truncate(value, DEFAULT_WIDTH // 4) for _, value, _ in rows]
    widths = [max(map(cell_len, column)) for column in ([head[0], *names], [head[1], *values])]
    free_width = DEFAULT_WIDTH - sum(widths) - 2 * COLUMN_GAP

    def format_row(*cells: str) -> str:
        return (" " * COLUMN_GAP).join([*map(set_cell_size, cells, widths), cells[2]]).rstrip()

    lines = [format_row(*head), "-" * DEFAULT_WIDTH]
    for name, value, (_name, _value, texts) in zip(names, values, rows, strict=True):
        first, *others = [line for text in texts if text for line in wrap_text(text, "  ", free_width)] or [
            ""
        ]
        lines += [format_row(name, value, first), *(format_row("", "", line) for line in others)]
    return lines


def pad(text: str, width: int) -> str:
    """Fill text with spaces, or cut it, to exactly ``width`` terminal columns."""
    return set_cell_size(text, width)


def truncate(text: str, width: int) -> str:
    """Shorten text to at most ``width`` terminal columns, ending with an ellipsis if it was cut."""
    return text if cell_len(text) <= width else set_cell_size(text, width - 1).rstrip() + "…"


# A token is a word or a Chinese character, with its leading spaces and any punctuation that must not start a
# line. A --set option with its value is one token, so that it can be copied.
_WRAP_TOKEN = re.compile(
    r" *(?:--set (?:'[^']*'|[^ ]+)|[\u3001-\u9fff\uff00-\uffef]|[^ \u3001-\u9fff\uff00-\uffef]+)"
    r"[、。，；：？！）元]*"
)


def wrap_text(text: str, indent: str = "    ", width: int = DEFAULT_WIDTH) -> list[str]:
    """Wrap text into lines of at most ``width`` columns, indenting all but the first line."""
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
    """Return wrapped texts as an indented block, with the label to the left of its first line.

    Each text starts on a new line. The result is empty if there are no texts.
    """
    lines = [line for text in texts for line in wrap_text(text, "", width - indent)]
    margins = [label + " " * (indent - cell_len(label)), *[" " * indent] * len(lines)]
    return [margin + line for margin, line in zip(margins, lines, strict=False)]


def _format_row(cells: Sequence[str], widths: Sequence[int]) -> str:
    """Format a table row with the first cell left-aligned and the other cells right-aligned."""
    parts = [cells[0] + " " * (widths[0] - cell_len(cells[0]))]
    parts += [
        " " * (width - cell_len(cell)) + cell for cell, width in zip(cells[1:], widths[1:], strict=True)
    ]
    return (" " * COLUMN_GAP).join(parts).rstrip()


def measure_display_width(text: str) -> int:
    """Return the width of text in columns, counting East Asian wide characters as 2."""
    return cell_len(text)


def wrap_heading(name: str, width: int) -> str:
    """Break a name into lines that fit above a column, at spaces where possible."""
    return textwrap.fill(name, width // 2 if cell_len(name) > len(name) else width)
