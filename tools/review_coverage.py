"""Measure how well `review` recovers the known effect of a change on the service level.

    python -m tools.review_coverage 10

An independent generator writes each branch's tickets for four weeks before and after each change, and much
longer logs give the true effect. The table is quoted in tests/theory/README.md.
"""

from __future__ import annotations

import sys
from dataclasses import dataclass, replace
from datetime import timedelta
from pathlib import Path
from statistics import fmean, stdev
from tempfile import TemporaryDirectory
from typing import Any

import polars as pl
from numpy.random import Generator, default_rng  # noqa: TID251  # independent of the engine under test
from tests.support.records.known_branch import tickets

from journeysim.calibration import fit_branch, write_map
from journeysim.journey.load import load_journey
from journeysim.journey.schema.model import Journey
from journeysim.review.realised_effects import RealisedEffect, estimate_realised_effect

WEEKS, LONG_RUN_WEEKS = 4, 100
TARGET_MIN = 10
OPENS, CLOSES = 9, 17


@dataclass(frozen=True)
class Branch:
    """The true settings of a branch with one queue."""

    tellers: int
    visits_per_day: float
    service_min: float
    closes: int = CLOSES

    def generate_log(self, weeks: int, rng: Generator) -> pl.DataFrame:
        """Return the tickets of some weeks, which always start on the same Monday."""
        per_hour = self.visits_per_day / (self.closes - OPENS)
        seed = int(rng.integers(2**32))
        log = tickets(5 * weeks, per_hour, [(OPENS, self.tellers)], service_min=self.service_min, seed=seed)
        return log.filter(pl.col("arrived").dt.hour() < self.closes)


def sample_branch(rng: Generator) -> Branch:
    tellers, service_min, load = int(rng.integers(2, 5)), rng.uniform(5, 8), rng.uniform(0.7, 0.95)
    return Branch(tellers, load * tellers * 60 * (CLOSES - OPENS) / service_min, service_min)


def list_changes(branch: Branch) -> dict[str, tuple[Branch, dict[str, Any]]]:
    """Return the branch after each change, and the change as an option would set it."""
    return {
        "another employee": (replace(branch, tellers=branch.tellers + 1), {"staff.people.count": "+1"}),
        "closing 2 hours earlier": (replace(branch, closes=15), {"hours": {"mon-fri": "09:00-15:00"}}),
        "20% shorter service": (
            replace(branch, service_min=0.8 * branch.service_min),
            {"touchpoints.counter.service_time": "-20%"},
        ),
    }


def measure_service_level(branch: Branch, rng: Generator) -> float:
    is_on_time = pl.col("served") & (pl.col("wait_s") <= 60 * TARGET_MIN)
    return float(branch.generate_log(LONG_RUN_WEEKS, rng).select(is_on_time.mean()).item())


def fit_map(log: pl.DataFrame, path: Path) -> Journey:
    fit = fit_branch(log)
    return load_journey(write_map(path, fit, [], recorded=(fit.steps, fit.presence)))


def try_branch(trial: int) -> dict[str, tuple[float, RealisedEffect]]:
    """Return the true and the estimated effect of each change at one random branch."""
    rng = default_rng(trial)
    branch = sample_branch(rng)
    level = measure_service_level(branch, rng)
    postponed = pl.col("date", "arrived", "started", "ended", "left") + timedelta(weeks=WEEKS)
    effects = {}
    with TemporaryDirectory() as folder:
        before = fit_map(branch.generate_log(WEEKS, rng), Path(folder, "before.yaml"))
        for name, (changed, settings) in list_changes(branch).items():
            log = changed.generate_log(WEEKS, rng).with_columns(postponed)
            after = fit_map(log, Path(folder, f"{name}.yaml"))
            estimate = estimate_realised_effect(after, before, settings, TARGET_MIN)
            effects[name] = measure_service_level(changed, rng) - level, estimate
    return effects


def format_row(name: str, effects: list[tuple[float, RealisedEffect]]) -> str:
    truths = [100 * true for true, _ in effects]
    errors = [100 * (estimate.change - true) for true, estimate in effects]
    held = sum(estimate.low <= true <= estimate.high for true, estimate in effects)
    return (
        f"| {name} | {min(truths):+.1f} to {max(truths):+.1f} | {fmean(errors):+.1f} ± {stdev(errors):.1f} "
        f"| {held} of {len(effects)} |"
    )


if __name__ == "__main__":
    trials = [try_branch(trial) for trial in range(int(sys.argv[1]))]
    for change in trials[0]:
        print(format_row(change, [effects[change] for effects in trials]))
