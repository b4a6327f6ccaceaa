"""Adapter that runs the benchmark models on journeysim, from the map to the steps and metrics."""

from __future__ import annotations

from datetime import date

import polars as pl

from bench.models import BenchmarkModel
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.simulate import simulate_replication

TARGET_WAIT_MIN = 10.0


def run(bank: BenchmarkModel, days: int, seed: int, engine: str = "auto") -> pl.DataFrame:
    """Simulate days that start empty and run until the last customer leaves; return one row per step."""
    calendar = list_open_days(bank.journey, date(2027, 1, 4), days)
    result = simulate_replication(
        bank.journey,
        calendar,
        seed=seed,
        replication=0,
        target_wait_min=TARGET_WAIT_MIN,
        engine=engine,
        keep_steps=True,
    )
    assert result.steps is not None
    return result.steps
