"""Four days of synthetic visits to two desks, for writing in the formats of various ticket systems."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import polars as pl

from journeysim.calibration import read_log

NO_SHOW_TIMEOUT = timedelta(seconds=25)
"""How long a desk waits for a no-show."""


@dataclass(frozen=True)
class Visit:
    number: str
    need: str
    server: str
    arrived: datetime
    called: datetime
    ended: datetime
    came: bool

    @property
    def wait(self) -> timedelta:
        return self.called - self.arrived

    @property
    def service(self) -> timedelta:
        return self.ended - self.called if self.came else timedelta()

    @property
    def started(self) -> datetime | None:
        return self.called if self.came else None


def visits() -> list[Visit]:
    """Return 100 visits; every ninth customer is a no-show unless called within a minute."""
    found = []
    for day in range(4):
        opening = datetime(2027, 3, 1 + day, 9, 0, 7)  # noqa: DTZ001 (the branch's own clock)
        free = {"1": opening, "2": opening}
        for at in range(25):
            arrived = opening + timedelta(seconds=233 * at + 61 * (at * 7 % 5))
            server = min(free, key=lambda one: (max(free[one], arrived), one))
            called = max(arrived + timedelta(seconds=4), free[server])
            need = "Advice" if at % 4 == 1 else "Cash"
            came = at % 9 != 8 or called - arrived < timedelta(minutes=1)
            length = timedelta(seconds=(1010 if need == "Advice" else 240) + at * 37 % 101)
            free[server] = ended = called + (length if came else NO_SHOW_TIMEOUT)
            found.append(Visit(f"{need[0]}{at + 1:03}", need, server, arrived, called, ended, came))
    return sorted(found, key=lambda visit: visit.arrived)


def write(path: Path, head: str | None, rows: Iterable[Sequence[Any]], separator: str = ",") -> Path:
    """Write a log with timestamps as 2027-03-01 09:00:07, durations as 00:04:00 and None as empty."""

    def text(cell: Any) -> str:
        if isinstance(cell, timedelta):
            seconds = int(cell.total_seconds())
            return f"{seconds // 3600:02}:{seconds // 60 % 60:02}:{seconds % 60:02}"
        return "" if cell is None else str(cell)

    lines = [separator.join(map(text, row)) for row in rows]
    path.write_text(
        "\n".join([*([head.replace(",", separator)] if head else []), *lines]) + "\n", encoding="utf-8"
    )
    return path


def measures(tickets: pl.DataFrame) -> tuple[float, ...]:
    """Return the customer count, mean wait and service time, and counts of no-shows, needs and servers."""
    served = tickets.filter("served")
    return (
        tickets.height,
        round(float(served["wait_s"].mean() or 0)),  # type: ignore[arg-type]
        round(float(served["service_s"].mean() or 0)),  # type: ignore[arg-type]
        tickets.height - served.height,
        tickets["need"].n_unique(),
        tickets["server"].drop_nulls().n_unique(),
    )


def truth(which: Callable[[Visit], bool] = lambda visit: True) -> tuple[float, ...]:
    """Return the expected result of `measures` for a log of the selected visits."""
    log = [visit for visit in visits() if which(visit)]
    served = [visit for visit in log if visit.came]
    wait, service = (
        round(sum(length.total_seconds() for length in lengths) / len(served))
        for lengths in ([visit.wait for visit in served], [visit.service for visit in served])
    )
    return len(log), wait, service, len(log) - len(served), 2, 2


def read(path: Path, **more: Any) -> tuple[float, ...]:
    return measures(read_log(path, **more).tickets)
