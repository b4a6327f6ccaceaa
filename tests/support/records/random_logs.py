"""Seeded random logs of tickets, steps and displays, with awkward calendars and opening hours."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, time, timedelta

import numpy as np
import polars as pl

WEEKENDS = {
    None: (5, 6),
    "Asia/Jerusalem": (4, 5),
    "Asia/Hong_Kong": (6,),
    "Asia/Shanghai": (5, 6),
    "America/New_York": (),
}
"""Closed weekdays by the time zone that is passed to ``fit``."""


@dataclass(frozen=True)
class RandomLog:
    kind: str
    zone: str | None
    rows: pl.DataFrame


def generate_log(seed: int) -> RandomLog:
    """Generate a log of one to five open days (sometimes up to 15) that starts just before a month ends."""
    rng = np.random.default_rng(seed)
    zone = list(WEEKENDS)[rng.integers(len(WEEKENDS))]
    first = date(2027, int(rng.integers(1, 13)), 1) - timedelta(days=int(rng.integers(0, 6)))
    days = [first + timedelta(days=number) for number in range(28)]
    days = [day for day in days if day.weekday() not in WEEKENDS[zone]]
    days = days[: rng.integers(1, 6) if rng.random() < 0.8 else rng.integers(6, 16)]
    usual, per_hour = _draw_hours(rng), rng.choice([1.5, 6, 15, 30])
    arrivals = sorted(
        datetime.combine(day, time()) + timedelta(seconds=round(3600 * hour))
        for day in days
        for opens, closes in (usual if rng.random() < 0.75 else _draw_hours(rng))
        for hour in rng.uniform(opens, closes, rng.poisson(per_hour * (closes - opens)))
    ) or [datetime.combine(first, time(9))]
    kind = ("tickets", "tickets", "steps", "displays")[seed % 4]
    tickets = _serve(rng, arrivals, per_hour)
    if kind == "tickets":
        return RandomLog(kind, zone, tickets)
    return RandomLog(kind, zone, _add_steps(rng, tickets) if kind == "steps" else _read_displays(tickets))


def _draw_hours(rng):
    """Draw a day's open spans in hours after midnight; they may have a closure and run past midnight."""
    if rng.random() < 0.1:
        return [(0, 24)]
    opens = rng.choice([0, 5, 7, 8.5, 9, 9.25, 13, 18, 22, 23.5])
    closes = opens + rng.choice([1, 4, 8, 10, 17.5])
    if closes - opens < 8 or rng.random() < 0.4:
        return [(opens, closes)]
    reopens = rng.choice([opens + 4, opens + 5.5, closes - 0.5])
    return [(opens, opens + 3), (reopens, closes)]


def _serve(rng, arrivals, per_hour):
    """Serve arrivals first come, first served; some abandon, and some services are never closed."""
    mean_s = rng.choice([60, 300, 600])
    free = [arrivals[0]] * int(per_hour * mean_s / 3600 + rng.choice([1, 1, 2, 3]))
    needs, patience_s = ["cash", "advice", "loan"][: rng.integers(1, 4)], rng.choice([300, 1e9])
    shares, rows = rng.dirichlet([0.7] * len(needs)), []
    for number, arrived in enumerate(arrivals):
        server, need = free.index(min(free)), str(rng.choice(needs, p=shares))
        started, left = (
            max(arrived, free[server]),
            arrived + timedelta(seconds=round(rng.exponential(patience_s)) + 1),
        )
        if left < started:
            rows.append((number, need, arrived, None, None, left, None))
            continue
        free[server] = started + timedelta(seconds=round(rng.gamma(2, mean_s / 2)) + 1)
        rows.append(
            (
                number,
                need,
                arrived,
                started,
                free[server] if rng.random() < 0.98 else None,
                None,
                f"desk {server}",
            )
        )
    times = dict.fromkeys(("arrived", "started", "ended", "left"), pl.Datetime("us"))
    return pl.DataFrame(
        rows, {"ticket": pl.Int64, "need": pl.String, **times, "server": pl.String}, orient="row"
    )


def _add_steps(rng, tickets):
    """Join tickets into cases at random, so that cases continue on the same day or a later one."""
    cases = rng.integers(0, max(int(tickets.height * rng.choice([0.3, 2, 20])), 1), tickets.height)
    steps = tickets.select(
        case=cases, activity="need", resource="server", queued="arrived", start="started", end="ended"
    )
    steps = steps.filter(pl.col("start").is_not_null())
    return steps if rng.random() < 0.5 else steps.drop("queued")


def _read_displays(tickets):
    """Read the queue display every ten minutes."""
    served = tickets.drop_nulls("started")
    moments = pl.datetime_range(served["arrived"].min(), served["started"].max(), "10m", eager=True)
    came, called = (served[key].sort().search_sorted(moments, side="right") for key in ("arrived", "started"))
    is_open = came.cast(pl.Int64).diff().fill_null(1).rolling_sum(6, min_samples=1) > 0
    counters = is_open.cast(pl.Int64) * served["server"].n_unique()
    return pl.DataFrame(
        {"at": moments, "waiting": came - called, "counters_open": counters, "current_ticket": called}
    )
