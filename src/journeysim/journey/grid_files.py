"""Reading tables of counts and rosters from either a data file or a run's copy of it.

Each reader notes what it has used, of which the next copy is made; see `journeysim.tables.copies`.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence

from journeysim.journey.roster_rows import select_group_columns, split_name
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import RosterFile
from journeysim.tables.copies import UsedTable, note_used_table, read_copy, select_tables
from journeysim.tables.grids.copied_grids import (
    restore_counts,
    restore_roster,
    tabulate_counts,
    tabulate_roster,
)
from journeysim.tables.grids.count_tables import CountGrid, RosterRow, find_count_grid
from journeysim.tables.grids.rosters import find_written_roster
from journeysim.tables.rows import DataFile
from journeysim.tables.spreadsheets import read_sheets

_UNNAMED = "unnamed"
"""The word that stands in a copy for all words that are not part of a name in the map."""


def read_count_grid(file: DataFile, sheet: str | None) -> CountGrid:
    """Read a table of arrival counts."""
    request = {"kind": "counts", "sheet": sheet}
    if (tables := read_copy(file.path)) is None:
        grid = find_count_grid(read_sheets(file.path, sheet), 0)
    else:
        grid = restore_counts(select_tables(tables, request)[0])
    note_used_table(file.path, tabulate_counts(request, grid))
    return grid


def read_roster_grid(file: DataFile, journey: Journey, roster: RosterFile) -> CountGrid:
    """Read a staff group's roster of people or table of counts; see `find_written_roster`."""
    request = {"kind": "roster", "sheet": roster.sheet}
    known_words = frozenset[str]().union(*map(split_name, journey.people))
    chosen = set[str]()

    def choose_columns(headings: Sequence[str]) -> list[str]:
        own = select_group_columns(journey, roster, headings)
        chosen.update(own)
        return own

    if (tables := read_copy(file.path)) is None:
        grid = find_written_roster(read_sheets(file.path, roster.sheet), choose_columns)
    else:
        grid = _restore_roster_grid(select_tables(tables, request), known_words, choose_columns)
    if grid.people:
        people = _remove_unknown_names(grid.people, known_words)
        words = {word for row in people for label in row.labels for word in split_name(label)}
        table = tabulate_roster({**request, "names": sorted(words & known_words)}, people)
    else:
        table = tabulate_counts({**request, "columns": sorted(chosen)}, grid)
    note_used_table(file.path, table)
    return grid


def _restore_roster_grid(
    tables: Sequence[UsedTable],
    known_words: frozenset[str],
    choose_columns: Callable[[Sequence[str]], list[str]],
) -> CountGrid:
    """Return the roster in a copy that has most of a map's names, or the counts of a group's columns."""
    if rosters := [table for table in tables if "names" in table.request]:
        return restore_roster(max(rosters, key=lambda table: len(known_words & set(table.request["names"]))))
    headings = sorted({heading for table in tables for heading in table.request.get("columns", ())})
    own = choose_columns(headings) if headings else []
    return restore_counts(select_tables(tables, {"columns": own})[0])


def _remove_unknown_names(rows: Sequence[RosterRow], known_words: Collection[str]) -> list[RosterRow]:
    """Return a roster's rows with a serial number, and only those words that can match a map's people."""
    numbers: dict[tuple[str, ...], int] = {}
    people = []
    for row in rows:
        labels = [
            " ".join(sorted({word if word in known_words else _UNNAMED for word in words}))
            for words in map(split_name, row.labels)
            if not words.isdisjoint(known_words)
        ]
        leave = row.leave if labels else frozenset()
        # Days off are kept too, because an employee without a row would work their contract.
        if (labels and row.hours) or any(row.hours.values()):
            number = numbers.setdefault(row.labels, len(numbers) + 1)
            people.append(row._replace(labels=(*labels, f"{_UNNAMED} {number}"), leave=leave))
    return people
