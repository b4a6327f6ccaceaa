"""The two benchmark models, read from journey maps so that all engines use the same parameters."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from pathlib import Path

import polars as pl

from journeysim.journey.load import load_journey
from journeysim.journey.schema.model import Journey

FOLDER = Path(__file__).parent
MONDAY = date(2027, 1, 4)

STEPS_SCHEMA = {
    "day": pl.Int32,
    "segment": pl.String,
    "touchpoint": pl.String,
    "joined_min": pl.Float64,
    "started_min": pl.Float64,
    "ended_min": pl.Float64,
    "outcome": pl.String,
}
"""Columns that every engine returns for each step.

``outcome`` is served or reneged. ``started_min`` is null for customers who reneged.
"""


@dataclass(frozen=True)
class BenchmarkModel:
    """Parameters of a benchmark queueing model, with all times in minutes after opening."""

    journey: Journey
    opening_min: int
    open_for_min: int
    arrivals_until: tuple[tuple[float, float], ...]
    """Piecewise-constant arrival rate, as (end minute, arrivals per minute) in time order."""
    share: dict[str, float]
    priority: dict[str, int]
    patience_mean_min: dict[str, float | None]
    service_mean_min: dict[str, float]
    servers: dict[str, int]
    routing: dict[str, dict[str, float]]
    """Routing probabilities from each touchpoint to the next. The remaining customers leave."""

    @property
    def customers_per_day(self) -> float:
        """Expected number of customers per day."""
        customers, before = 0.0, 0.0
        for until, per_min in self.arrivals_until:
            customers += (until - before) * per_min
            before = until
        return customers


def load_model(name: str) -> BenchmarkModel:
    """Load the benchmark model in ``model_<name>.yaml``.

    The map must have only exponential distributions, one staff group per touchpoint and a single need.
    """
    journey = load_journey(FOLDER / f"model_{name}.yaml")
    hours = journey.hours_on(MONDAY)
    assert hours is not None
    rates = journey.per_hour_on(MONDAY)
    changes = [minute - hours.open_min for minute, _ in rates[1:]] + [hours.close_min - hours.open_min]
    group_by_queue = {group.serves[0]: group for group in journey.staff.values()}
    routing: dict[str, dict[str, float]] = {}
    for touchpoint, station in journey.touchpoints.items():
        remaining, moves = 1.0, {}
        for rule in station.next:
            for target, share in rule.targets:
                if target != "leave":
                    moves[target] = remaining * rule.probability * share
            remaining *= 1.0 - rule.probability
        routing[touchpoint] = moves
    return BenchmarkModel(
        journey=journey,
        opening_min=hours.open_min,
        open_for_min=hours.close_min - hours.open_min,
        arrivals_until=tuple(
            (float(until), per_hour / 60.0) for until, (_, per_hour) in zip(changes, rates, strict=True)
        ),
        share={name: segment.share or 0.0 for name, segment in journey.segments.items()},
        priority={name: segment.priority for name, segment in journey.segments.items()},
        patience_mean_min={
            name: segment.patience.mean_min() if segment.patience else None
            for name, segment in journey.segments.items()
        },
        service_mean_min={
            name: station.service_time.mean_min() for name, station in journey.touchpoints.items()
        },
        servers={
            name: group_by_queue[station.queue or ""].roster_steps()[0][1]
            for name, station in journey.touchpoints.items()
        },
        routing=routing,
    )
