"""The copy of a data file that a run saves, which holds only the values that were used.

A copy is CSV text with one table for each way in which the file was read. A title line says what was asked::

    # journeysim copy {"request": {"kind": "log", "arrived": "Ticket time"}}
    arrived
    2027-03-01 09:00:47.000000

The values are those that the readers arrived at, so nothing is guessed or cleaned a second time. As a copy
depends only on them, the copy of a copy has the same bytes, and its run has the same id.
"""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextvars import ContextVar
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from journeysim.language import gettext_noop
from journeysim.tables.csv_files import format_csv, unescape_table
from journeysim.tables.faults import DataFileError
from journeysim.utils.deferred import Frame, pl
from journeysim.utils.polars_files import read_csv

_TITLE = b"# journeysim copy "
_TITLE_LINE = re.compile(b"\n" + _TITLE + rb"(.*)\n")
_ORIGINAL_HINT = gettext_noop("use the original map with its data files")


@dataclass(frozen=True, eq=False)
class UsedTable:
    """What one reading took from a data file."""

    request: Mapping[str, Any]  # the ``kind`` of table, and the settings that chose its columns
    rows: Frame  # all text, if it comes from a copy
    facts: Mapping[str, Any] = field(default_factory=dict)  # what is known of the table as a whole

    @property
    def title(self) -> str:
        """The JSON text that identifies the table within its file."""
        facts = {"facts": self.facts} if self.facts else {}
        return json.dumps({"request": self.request, **facts}, ensure_ascii=False)


UsedTables = dict[Path, dict[str, UsedTable]]
"""Tables by the resolved path of their file, and then by title."""
_USED: ContextVar[UsedTables] = ContextVar("used_tables")


@contextlib.contextmanager
def track_used_tables() -> Iterator[None]:
    """Remember what is taken from each data file during the block, for `list_used_tables`."""
    token = _USED.set({})
    try:
        yield
    finally:
        _USED.reset(token)


def note_used_table(path: Path, table: UsedTable) -> None:
    """Record that a table was taken from a file, if such tables are being tracked."""
    _USED.get({}).setdefault(path, {}).setdefault(table.title, table)


def list_used_tables(path: Path) -> list[UsedTable]:
    """Return the tables that the current block of `track_used_tables` has taken from a file."""
    return list(_USED.get().get(path, {}).values())


def format_copy(tables: Iterable[UsedTable]) -> bytes:
    """Return the content of a copy, which depends neither on the order of its tables nor on repeats."""
    by_title = {table.title: table for table in tables}
    parts = [_TITLE + f"{title}\n{_format_rows(by_title[title].rows)}".encode() for title in sorted(by_title)]
    return b"".join(parts) or _TITLE


def _format_rows(rows: pl.DataFrame) -> str:
    exact = rows.with_columns((pl.selectors.float() | pl.selectors.decimal()).cast(pl.Float64))
    return format_csv(exact)


def read_copy(path: Path) -> list[UsedTable] | None:
    """Return the tables of a copy, or None if the file is an original."""
    with path.open("rb") as stream:
        if stream.read(len(_TITLE)) != _TITLE:
            return None
    return parse_copy(path.read_bytes())


def parse_copy(content: bytes) -> list[UsedTable]:
    """Return the tables in the content of a copy, or raise `DataFileError` if it is damaged."""
    _, *parts = _TITLE_LINE.split(b"\n" + content.replace(b"\r\n", b"\n"))
    with report_damaged_copy():
        return [
            UsedTable(rows=unescape_table(read_csv(text, infer_schema=False)), **json.loads(title))
            for title, text in zip(parts[::2], parts[1::2], strict=True)
        ]


@contextlib.contextmanager
def report_damaged_copy() -> Iterator[None]:
    """Raise `DataFileError` if the block cannot interpret the text of a copy."""
    try:
        yield
    except LookupError, TypeError, ValueError, pl.exceptions.PolarsError:
        raise DataFileError("file", "this file of the run is damaged", hint=_ORIGINAL_HINT) from None


def select_tables(tables: Sequence[UsedTable], request: Mapping[str, Any]) -> list[UsedTable]:
    """Return the tables of a copy that answer a request, the closest first.

    Raises
    ------
    DataFileError
        If there is none.
    """
    found = [table for table in tables if request.items() <= table.request.items()]
    if not found:
        problem = "this is a saved run's copy, which holds only the data that the run used"
        raise DataFileError("file", problem, hint=_ORIGINAL_HINT)
    return sorted(found, key=lambda table: len(table.request))
