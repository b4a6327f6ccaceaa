"""Rows of the steps table for what happens while the customer is away."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

import polars as pl

from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.sampling.arrivals import ANONYMOUS
from journeysim.units import TICKS_PER_MINUTE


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


@dataclass(slots=True)
class Work:
    """What the scheduler notes of a `FileStep`, which most runs never build. Times are on its clock."""

    case: int
    person: int
    segment: int
    need: str
    touchpoint: str
    joined: int
    ended: int
    outcome: str
    started: int | None = None
    queue: str | None = None
    group: str | None = None
    case_outcome: str | None = None

    def to_step(self, day: OpenDay, midnight: int, segments: Sequence[str]) -> FileStep:
        """Return the row for the day that begins at the tick ``midnight``."""
        person = None if self.person == ANONYMOUS else self.person
        joined, ended = ((tick - midnight) / TICKS_PER_MINUTE for tick in (self.joined, self.ended))
        started = None if self.started is None else (self.started - midnight) / TICKS_PER_MINUTE
        return FileStep(
            day.number, day.date, self.case, person, segments[self.segment], self.need, self.touchpoint,
            joined, ended, self.outcome, started, self.queue, self.group, self.case_outcome,
        )  # fmt: skip


def append_file_steps(table: pl.DataFrame, rows: Sequence[FileStep]) -> pl.DataFrame:
    """Append rows to a steps table, leaving the columns that only visits have null."""
    if not rows:
        return table
    columns = zip(FileStep._fields, zip(*rows, strict=True), strict=True)
    files = [pl.Series(name, values, table.schema[name]) for name, values in columns if name in table.schema]
    return pl.concat([table, pl.DataFrame(files)], how="diagonal")
