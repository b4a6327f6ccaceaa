"""Rows of the steps table for what happens while the customer is away."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from journeysim.utils.deferred import pl


class FileStep(NamedTuple):
    """A piece of work on a file, or the ending of a case between visits, with the columns of a steps table.

    Times are minutes after the midnight of ``date``, and are negative on earlier days.
    """

    day: int
    date: date
    case_id: int
    customer_id: int | None
    segment: str
    need: str
    touchpoint: str
    joined_min: float
    ended_min: float
    outcome: str
    started_min: float | None = None
    queue: str | None = None
    staff_group: str | None = None
    case_outcome: str | None = None
    step: int = 0


def append_file_steps(table: pl.DataFrame, rows: Sequence[FileStep]) -> pl.DataFrame:
    """Append rows to a steps table, leaving the columns that only visits have null."""
    if not rows:
        return table
    columns = zip(FileStep._fields, zip(*rows, strict=True), strict=True)
    files = [pl.Series(name, values, table.schema[name]) for name, values in columns if name in table.schema]
    return pl.concat([table, pl.DataFrame(files)], how="diagonal")
