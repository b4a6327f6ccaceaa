"""Size limits of data files, and the choice of columns to read from a very wide table.

``docs/reference/limits.md`` lists the limits for users.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from functools import cache
from pathlib import Path

from journeysim.language import gettext_noop, lazy_format
from journeysim.tables.column_names import get_known_names, load_column_answers, normalise_name
from journeysim.tables.faults import DataFileError

MAX_FILE_BYTES = 500_000_000
"""Maximum size of a file on disk, and of a workbook when uncompressed."""
MAX_ROWS = 5_000_000
MAX_COLUMNS = 16_384
"""Maximum number of columns, the same as in Excel."""
MAX_WORKBOOK_CELLS = 10_000_000
"""Maximum number of cells in a workbook or HTML log; each cell becomes a Python object."""
MAX_GRID_CELLS = 2_000_000
"""Maximum number of cells in a count table, roster or customer table, which is searched by cell."""
MAX_COLUMNS_READ = 200
MIN_COLUMNS_READ = 20
MAX_CELLS_READ = 50_000_000
"""Fewer columns are read from a long table, down to `MIN_COLUMNS_READ`, to stay within this many cells."""
MAX_COLUMNS_COMPARED = 30
"""Maximum number of columns tried in all combinations to find the arrival, start and end."""

_SECTIONS = ("tickets", "steps", "displays", "rosters", "pieces")
_REDUCE_SIZE_HINT = gettext_noop("save only the rows and columns that you need as a CSV file")


def check_file_size(file: Path | int, found: str = "") -> None:
    """Raise `DataFileError` if a file, or a number of bytes, is larger than `MAX_FILE_BYTES`."""
    if (file if isinstance(file, int) else file.stat().st_size) > MAX_FILE_BYTES:
        raise DataFileError(
            "file",
            lazy_format("a data file must not be larger than {} MB", MAX_FILE_BYTES // 1_000_000),
            found,
        )


def check_unpacked_size(size_bytes: int) -> None:
    """Raise `DataFileError` if a workbook unpacks to more than `MAX_FILE_BYTES`."""
    if size_bytes > MAX_FILE_BYTES:
        problem = lazy_format(
            "a workbook must not be larger than {} MB when uncompressed", MAX_FILE_BYTES // 1_000_000
        )
        raise DataFileError("file", problem, f"{size_bytes / 1_000_000:,.0f} MB", _REDUCE_SIZE_HINT)


def check_width(columns: int) -> None:
    """Raise `DataFileError` if a table has more than `MAX_COLUMNS` columns."""
    if columns > MAX_COLUMNS:
        raise DataFileError(
            "file",
            lazy_format("a table must not have more than {:,} columns", MAX_COLUMNS),
            "",
            _REDUCE_SIZE_HINT,
        )


class CellBudget:
    """A limit on how many spreadsheet cells may be loaded from one file."""

    def __init__(self, limit: int) -> None:
        self.limit = limit
        self._used = 0

    def check(self, cells: int, found: str = "") -> None:
        """Raise `DataFileError` if loading more cells would exceed the limit on cells per file."""
        if self._used + cells > self.limit:
            problem = lazy_format("this kind of file must not have more than {:,} cells", self.limit)
            raise DataFileError("file", problem, found, _REDUCE_SIZE_HINT)

    def check_sheet(self, rows: int, columns: int) -> None:
        """Raise `DataFileError` if a sheet has too many columns or cells to load."""
        check_width(columns)
        self.check(rows * columns, lazy_format("cells spread over {:,} rows and {:,} columns", rows, columns))

    def add_sheet(self, rows: int, columns: int) -> None:
        """Check a sheet's size and add its cells to the total that is checked against the file's limit."""
        self.check_sheet(rows, columns)
        self._used += rows * columns


def choose_columns_to_read(
    names: Sequence[str], rows: int, folder: Path, required: Collection[str]
) -> list[str]:
    """Choose which columns of a table to read, skipping some only if the table is very large.

    ``rows`` is the approximate number of rows.

    Parameters
    ----------
    folder : the file's folder, which can contain the user's own column names.
    required : columns that the user specified.
    """
    limit = max(MIN_COLUMNS_READ, min(MAX_COLUMNS_READ, MAX_CELLS_READ // max(rows, 1)))
    if len(names) <= limit:
        return list(names)
    required = {*required, *load_column_answers(folder).values()}
    return choose_likeliest_columns(names, max(limit, len(required)), folder, required)


def choose_likeliest_columns(
    names: Sequence[str], limit: int, folder: Path | None = None, required: Collection[str] = ()
) -> list[str]:
    """Select a limited number of a log's columns, preferring those most likely to be useful.

    The original order is kept.

    Priority goes to required columns, then known names, then the leftmost columns, then known keywords.
    """
    if len(names) <= limit:
        return list(names)
    known = {
        name
        for section in _SECTIONS
        for aliases in get_known_names(section, folder).values()
        for name in aliases
    }

    def rank(place: int) -> tuple[bool, ...]:
        plain = normalise_name(names[place])
        return (
            names[place] in required,
            plain in known,
            place < limit // 4,
            bool(_build_known_word_pattern().search(plain)),
        )

    return [names[place] for place in sorted(sorted(range(len(names)), key=rank, reverse=True)[:limit])]


@cache
def _build_known_word_pattern() -> re.Pattern[str]:
    """Build a regular expression that matches the keywords found in the headings of ticket logs.

    See `find_longest_word`.
    """
    words = [word for aliases in get_known_names("tickets", kind="words").values() for word in aliases]
    spaced = "|".join(re.escape(word) for word in words if word < "\u2e80")
    unspaced = "|".join(re.escape(word) for word in words if word >= "\u2e80")
    return re.compile(rf"\b(?:{spaced})\b|{unspaced}")
