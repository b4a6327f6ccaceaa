"""Synthetic ticket logs of a branch with a known roster, service time and patience."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Sequence
from datetime import date, datetime, time, timedelta
from itertools import count

import numpy as np
import polars as pl

PICKS: dict[str, Callable[[dict[int, float]], int]] = {
    "free longest": lambda free: min(free, key=free.__getitem__),
    "lowest number": min,
    "free shortest": lambda free: max(free, key=free.__getitem__),
}
"""Rules for choosing a server from a mapping of server number to the time it became free."""


def tickets(
    days: int,
    per_hour: float,
    roster: Sequence[tuple[int, int]],
    pick: str = "free longest",
    service_min: float = 6.0,
    patience_min: float = 21.0,
    seed: int = 1,
) -> pl.DataFrame:
    """Simulate tickets from 09:00 to 17:00 in the format of `read_log`; the roster is (hour, headcount)."""
    rng = np.random.default_rng(seed)
    rows = []
    for number in range(days):
        # Skip weekends.
        day = date(2027, 3, 1) + timedelta(days=number // 5 * 7 + number % 5)
        for row in _day(rng, per_hour, roster, PICKS[pick], service_min, patience_min):
            moments = [
                None if at is None else datetime.combine(day, time()) + timedelta(seconds=at)
                for at in row[:4]
            ]
            rows.append([day, *moments, row[4]])
    columns = {name: pl.Datetime("us") for name in ("arrived", "started", "ended", "left")}
    table = pl.DataFrame(rows, schema={"date": pl.Date, **columns, "server": pl.String}, orient="row")
    until = pl.coalesce("started", "left") - pl.col("arrived")
    return table.sort("arrived").with_columns(
        need=pl.lit("any"),
        segment=pl.lit(None, pl.String),
        id=pl.lit(None, pl.String),
        wait_s=until.dt.total_milliseconds() / 1000,
        service_s=(pl.col("ended") - pl.col("started")).dt.total_milliseconds() / 1000,
        served=pl.col("started").is_not_null(),
        usual_day=pl.lit(value=True),
    )


def _day(
    rng: np.random.Generator,
    per_hour: float,
    roster: Sequence[tuple[int, int]],
    pick: Callable[[dict[int, float]], int],
    service_min: float,
    patience_min: float,
) -> list[tuple[int | None, int | None, int | None, int | None, str | None]]:
    """Simulate one day as (arrived, started, ended, left, server), in whole seconds after midnight."""
    order = count()
    events = [(hour * 3600.0, 0, next(order), ("roster", people)) for hour, people in roster]
    now = 9 * 3600.0
    while (now := now + rng.exponential(3600 / per_hour)) < 17 * 3600:
        events.append((now, 2, next(order), ("arrival", 0)))
    heapq.heapify(events)
    free: dict[int, float] = {}
    busy: set[int] = set()
    queue: list[tuple[float, float]] = []
    rows: list[tuple[int | None, int | None, int | None, int | None, str | None]] = []
    wanted = 0
    while events:
        now, _, _, (what, number) = heapq.heappop(events)
        if what == "arrival":
            queue.append((now, now + rng.exponential(60 * patience_min)))
        elif what == "roster":
            wanted = number
        else:
            busy.discard(number)
        free = {one: free.get(one, now) for one in range(wanted) if one not in busy}
        while queue and free:
            joined, until = queue.pop(0)
            if until < now:
                rows.append((round(joined), None, None, round(until), None))
                continue
            server = pick(free)
            del free[server]
            busy.add(server)
            # Lognormal with a standard deviation of 0.77 of its mean.
            end = now + 60 * service_min * rng.lognormal(-0.235, 0.47**0.5)
            rows.append((round(joined), round(now), round(end), None, f"desk {server}"))
            heapq.heappush(events, (end, 1, next(order), ("free", server)))
    rows += [(round(joined), None, None, round(until), None) for joined, until in queue]
    return rows
