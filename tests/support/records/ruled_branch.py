"""Synthetic ticket logs of a branch that calls in a ratio, loses time on no-shows or hurries in a rush."""

from __future__ import annotations

import math
import random
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path

import polars as pl


@dataclass(frozen=True)
class Ticket:
    """One customer's ticket. Times are in minutes after opening."""

    arrived: float
    kind: str
    work: float
    patience: float


@dataclass(frozen=True)
class RuledBranch:
    """A branch with one queue that is open from 09:00 to 13:00. Durations are in minutes."""

    tellers: int = 2
    per_hour: float = 23
    service: float = 5
    shares: Mapping[str, float] = field(default_factory=lambda: {"regular": 1})
    calls: Mapping[str, int] = field(default_factory=dict)
    head_start: Mapping[str, float] = field(default_factory=dict)
    patience: float = math.inf
    no_show: float = 0
    speed_up: tuple[int, float] = (1, 1)
    wrap_up: float = 0
    break_chance: float = 0  # chance of a break after each service; breaks last 4 minutes on average
    quick_rush: bool = False  # whether 10:00 to 11:00 brings twice the customers, with shorter requests

    def simulate(self, days: int = 20, seed: int = 1) -> pl.DataFrame:
        """Return the log of a ticket machine that records the calls of customers who have left."""
        rng, rows = random.Random(seed), []
        for number in range(days):
            opens = datetime(2027, 3, 1, 9) + timedelta(days=number // 5 * 7 + number % 5)  # noqa: DTZ001
            for ticket, called, ended, teller, came in self._serve(self._draw_tickets(rng), rng):
                times = (ticket.arrived, called, ended, min(ticket.arrived + ticket.patience, called))
                stamps = [opens + timedelta(seconds=round(60 * time)) for time in times]
                rows.append((*stamps, f"desk {teller}", ticket.kind, "served" if came else "no show"))
        columns = ["arrived", "called", "ended", "left", "counter", "segment", "status"]
        return pl.DataFrame(rows, schema=columns, orient="row").sort("arrived")

    def _draw_tickets(self, rng: random.Random) -> list[Ticket]:
        now, is_rush, tickets = 0.0, False, []
        while (now := now + rng.expovariate(self.per_hour * (2 if is_rush else 1) / 60)) < 240:
            is_rush = self.quick_rush and 60 <= now < 120
            (kind,) = rng.choices([*self.shares], [*self.shares.values()])
            work = rng.gammavariate(3, self.service / 3) * (0.65 if is_rush else 1)
            tickets.append(Ticket(now, kind, work, rng.expovariate(1) * self.patience))
        return tickets

    def _serve(self, tickets: list[Ticket], rng: random.Random):
        """Yield (ticket, time called, time finished, teller, whether the customer came) for one day."""
        free, turns = [0.0] * self.tellers, [*self.calls]
        last, run = next(iter(turns), ""), 0
        while tickets:
            teller = free.index(min(free))
            now = max(free[teller], tickets[0].arrived)
            waiting = [ticket for ticket in tickets if ticket.arrived <= now]
            waiting.sort(key=lambda ticket: ticket.arrived - self.head_start.get(ticket.kind, 0))
            ticket = waiting[0]
            if turns:
                first = turns.index(last) + (run >= self.calls[last])
                in_turn = [(turns * 2)[first + step] for step in range(len(turns))]
                ticket = min(waiting, key=lambda ticket: in_turn.index(self._name_turn(ticket)))
                last, run = self._name_turn(ticket), run + 1 if self._name_turn(ticket) == last else 1
            tickets.remove(ticket)
            present = [other for other in waiting if other.arrived + other.patience >= now]
            came = ticket in present
            factor = self.speed_up[1] if len(present) - 1 >= self.speed_up[0] else 1
            ended = now + (ticket.work * factor if came else self.no_show)
            pause = self.wrap_up + (rng.expovariate(1 / 4) if rng.random() < self.break_chance else 0)
            free[teller] = ended + (pause if came else 0)
            yield ticket, now, ended, teller, came

    def _name_turn(self, ticket: Ticket) -> str:
        return ticket.kind if ticket.kind in self.calls else "other"


def write_log(log: pl.DataFrame, folder: Path, no_shows: str = "called") -> Path:
    """Write a log in which customers who left have a call (``called``), a time ``left``, or ``nothing``."""
    came = pl.col("status") == "served"
    if no_shows != "called":
        log = log.with_columns(pl.when(came).then(pl.col("called", "ended", "counter"))).with_columns(
            left=pl.when(~came).then("left")
        )
    unused = {"called": ["left"], "left": ["status"], "nothing": ["left", "status"]}[no_shows]
    log.drop(unused).write_csv(folder / "log.csv", datetime_format="%Y-%m-%d %H:%M:%S")
    return folder / "log.csv"
