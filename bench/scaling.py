"""Check that CPU time grows roughly linearly, by timing each task at one size and at 8 times that size.

A quadratic algorithm, such as a nested loop or repeated searches of a list, takes up to 64 times as long.
"""

from __future__ import annotations

import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import journeysim
from bench.market import build_market
from bench.models import FOLDER
from bench.records import generate_tickets
from journeysim.calibration import maps_from_log
from journeysim.market.projection.replication import project_options

SCALE_FACTOR = 8
MAX_TIME_RATIO = 16.0
"""Largest acceptable ratio of the CPU times at the larger and the smaller size."""


@dataclass(frozen=True)
class ScalingTiming:
    """CPU time of a task at one size and at `SCALE_FACTOR` times that size.

    Attributes
    ----------
    what : the quantity that is scaled.
    size : the smaller size.
    seconds, seconds_of_more : CPU time at the smaller and at the larger size.
    """

    what: str
    size: int
    seconds: float
    seconds_of_more: float

    @property
    def ratio(self) -> float:
        """CPU time at the larger size divided by CPU time at the smaller size."""
        return self.seconds_of_more / self.seconds


def measure_scaling(fraction: float = 1.0) -> list[ScalingTiming]:
    """Measure how CPU time grows with days, replications, people, touchpoints and log rows.

    ``fraction`` scales down the default sizes, for tests.
    """
    sizes: dict[str, tuple[Callable[[int], object], int]] = {
        "days": (lambda days: _run_days(days=days), 600),
        "replications": (lambda replications: _run_days(replications=replications), 50),
        "people": (_project_market, 25_000),
        "touchpoints": (_run_touchpoints, 10),
    }
    scaled = [
        _measure_growth(what, work, max(round(fraction * size), 2)) for what, (work, size) in sizes.items()
    ]
    with tempfile.TemporaryDirectory() as folder:
        return [
            *scaled,
            _measure_growth("rows of a log", _make_fit_task(Path(folder)), round(fraction * 50_000)),
        ]


def print_scaling(measured: list[ScalingTiming]) -> None:
    """Print the growth in CPU time of each task, marking excessive growth as MISSED."""
    print(
        f"\n{SCALE_FACTOR} times the size{'from':>13}{'small s':>9}{'large s':>9}{'ratio':>7}{'at most':>9}"
    )
    for scaled in measured:
        verdict = "" if scaled.ratio <= MAX_TIME_RATIO else "   MISSED"
        print(
            f"{scaled.what:15}{scaled.size:14,}{scaled.seconds:9.2f}{scaled.seconds_of_more:9.2f}"
            f"{scaled.ratio:7.1f}{MAX_TIME_RATIO:9.0f}{verdict}"
        )


def _measure_growth(what: str, work: Callable[[int], object], size: int) -> ScalingTiming:
    work(size)  # exclude one-off setup costs
    # Time the smaller size twice, because noise affects it more.
    seconds = min(_time_work(work, size) for _ in range(2))
    return ScalingTiming(what, size, seconds, _time_work(work, SCALE_FACTOR * size))


def _time_work(work: Callable[[int], object], size: int) -> float:
    began = time.process_time()
    work(size)
    return time.process_time() - began


def _run_days(days: int = 20, replications: int = 1, journey: Path = FOLDER / "model_b.yaml") -> object:
    scenario = journeysim.what_if(journey, {}, days=days, replications=replications)
    return journeysim.run(scenario, jobs=1, steps=False, progress=None, reuse=False).metrics


def _project_market(people: int) -> object:
    return project_options([build_market(people)], 0, seed=7, replication=0, target_wait_min=10.0)


def _run_touchpoints(count: int) -> object:
    """Simulate 100 days in which every customer visits ``count`` staffed touchpoints."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "map.yaml"
        path.write_text("\n".join(_generate_map_lines(count)), encoding="utf-8")
        return _run_days(days=100, journey=path)


def _generate_map_lines(count: int) -> Iterator[str]:
    yield "journey: Many touchpoints"
    yield "hours: {open: 09:00, close: 17:00}"
    yield "segments: {all: {share: 1}}"
    yield "needs: {all: {share: 1, start: p0}}"
    yield "arrivals: {per_hour: 40}"
    yield "staff:"
    yield from (f"  g{number}: {{count: 2, serves: [q{number}]}}" for number in range(count))
    yield "queues:"
    yield from (f"  q{number}: {{}}" for number in range(count))
    yield "touchpoints:"
    for number in range(count):
        onward = f", next: [{{to: p{number + 1}}}]" if number + 1 < count else ""
        yield f"  p{number}: {{stage: Transact, queue: q{number}, service: {{constant: 1 min}}{onward}}}"


def _make_fit_task(folder: Path) -> Callable[[int], object]:
    """Return a function that fits a map to a log of a given size, generating each log only once."""

    def fit_log(rows: int) -> object:
        log = folder / f"{rows}.csv"
        if not log.exists():
            generate_tickets(rows).write_csv(log, datetime_format="%Y-%m-%d %H:%M:%S")
        return maps_from_log(log, folder / f"{rows}.yaml")

    return fit_log
