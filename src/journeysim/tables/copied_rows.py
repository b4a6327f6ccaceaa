"""Reading named columns from either a data file or a run's copy of it; see `journeysim.tables.copies`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from journeysim.tables.copies import UsedTable, read_copy, report_damaged_copy, select_tables
from journeysim.tables.faults import DataFileError
from journeysim.tables.rows import DataFile, RowReader
from journeysim.utils.deferred import pl


class _CopiedRowReader(RowReader):
    """A reader of a copy, whose ``time`` is in minutes and whose ``day`` has the date, if there is one."""

    def read_dates_and_minutes(self) -> tuple[pl.Series | None, pl.Series]:
        with report_damaged_copy():
            minutes = self.get_raw("time").fill_null("").cast(pl.Float64)
            if "day" not in self._frame:
                return None, minutes
            return self.get_raw("day").fill_null("").str.to_date("%F"), minutes


def read_copied_rows(file: DataFile, kind: str, columns: Mapping[str, str | None]) -> pl.DataFrame | None:
    """Return the rows that a copy holds for some columns, as `RowReader` takes them; None for an original."""
    if (tables := read_copy(file.path)) is None:
        return None
    rows = select_tables(tables, _build_request(kind, columns))[0].rows
    if rows.is_empty():
        raise DataFileError("file", "the data file has no rows", file.shown)
    return rows.with_row_index("row")


def open_rows(file: DataFile, kind: str, columns: dict[str, str | None]) -> RowReader:
    """Return a reader of some columns of a data file or its copy, given their headings by key."""
    if (rows := read_copied_rows(file, kind, columns)) is None:
        return RowReader(file, columns)
    reader = _CopiedRowReader(replace(file, is_text=False), columns, frame=rows)
    with report_damaged_copy():
        for key in filter(reader.has_column, columns):
            reader.get_raw(key)
    return reader


def build_used_table(
    kind: str, columns: Mapping[str, str | None], values: Mapping[str, pl.Series | None]
) -> UsedTable:
    """Return the table to save for the values, by key, that were read from some columns."""
    rows = pl.DataFrame({key: column for key, column in values.items() if column is not None})
    return UsedTable(_build_request(kind, columns), rows)


def _build_request(kind: str, columns: Mapping[str, str | None]) -> dict[str, str]:
    return {"kind": kind} | {key: name for key, name in columns.items() if name is not None}
