"""Benchmark of a market at several sizes: 12 months in one process, with every visit simulated."""

from __future__ import annotations

import json
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from datetime import date
from pathlib import Path
from typing import Any

import numpy as np

from bench.machine import get_peak_memory_mb
from journeysim.branch.simulate import simulate_batches
from journeysim.journey.load import load_journey
from journeysim.market.dynamics import banks
from journeysim.market.dynamics.option_state import OptionState
from journeysim.market.parameters.presets import default_behaviour
from journeysim.market.projection import month as projection
from journeysim.market.projection.replication import project_options
from journeysim.market.settings import DEFAULT_NETWORK, Bank, Market, MarketBranch, MarketOption

MAP = Path(__file__).parents[1] / "journeys" / "measured-branch.yaml"
SIZES = (10_000, 100_000, 1_000_000)
OUR_SHARE = 0.35
MAP_CUSTOMERS = 12_000
"""Number of customers of the branch that the map's arrival rates describe."""
MONTHS = 12
MIN_PERSON_YEARS = 300_000
"""Minimum number of person-years to simulate. One year of a small market is too short to time reliably."""


@dataclass(frozen=True)
class MarketTiming:
    """Run time and memory use of a market simulation, with the warm-up timed separately.

    Attributes
    ----------
    people, branches : number of people in the market, and number of our bank's branches.
    years : number of simulated years. Each year is a separate replication.
    visits : visits to all banks.
    own_visits : visits to our bank, which are simulated step by step.
    seconds : time spent simulating the horizon.
    engine_s : part of ``seconds`` spent simulating and scoring our branch days.
    visits_s : part of ``seconds`` spent on the market's own processing of visits: sampling visitors, scoring
        visits to rivals, satisfaction and word of mouth.
    before_s : time spent before the horizon, on the network, customer histories and warm-up months.
    peak_mb : peak memory of the process.
    """

    people: int
    branches: int
    years: int
    visits: int
    own_visits: int
    seconds: float
    engine_s: float
    visits_s: float
    before_s: float
    peak_mb: float

    @property
    def months_s(self) -> float:
        """Seconds spent on month-end updates: reputation, churn, choice of bank and recording."""
        return self.seconds - self.engine_s - self.visits_s

    @property
    def customer_months_per_s(self) -> float:
        """Customer-months of all banks simulated per second of month-end updates."""
        return self.people * MONTHS * self.years / self.months_s

    @property
    def visits_per_s(self) -> float:
        """Visits to all banks processed per second of ``visits_s``."""
        return self.visits / self.visits_s


def measure_market(people: int) -> MarketTiming:
    """Time a market of the given size in a separate process, isolated from the other simulators."""
    command = [sys.executable, "-m", "bench.market", str(people)]
    done = subprocess.run(command, cwd=MAP.parents[1], capture_output=True, text=True, check=True)
    return MarketTiming(**json.loads(done.stdout))


def build_market(people: int) -> MarketOption:
    """Build a market of the given size, with enough branches for our bank's customers."""
    customers = round(people * OUR_SHARE)
    count = max(round(customers / MAP_CUSTOMERS), 1)
    scale = customers / count / MAP_CUSTOMERS
    journey = load_journey(MAP).patched({"arrivals.volume_factor": scale})
    sizes = [customers // count + (k < customers % count) for k in range(count)]
    names = [""] if count == 1 else [f"Branch {k + 1}" for k in range(count)]
    segments = journey.segments
    share = np.array([segment.share or 0.0 for segment in segments.values()])
    market = Market(
        people=people,
        segments=tuple(segments),
        segment_share=share,
        banks=(
            Bank(
                "", OUR_SHARE, tuple(MarketBranch(*pair, journey) for pair in zip(names, sizes, strict=True))
            ),
            Bank("Rival A", 0.4),
            Bank("Rival B", 0.25),
        ),
        network=DEFAULT_NETWORK,
        start_date=date(2027, 1, 4),
        months=MONTHS,
        warm_up_months=1,
    )
    return MarketOption("Today", market, default_behaviour())


def _measure(people: int) -> MarketTiming:
    option = build_market(people)
    started = time.perf_counter()
    clock = _Stopwatch()
    years = max(MIN_PERSON_YEARS // people, 1)
    own_visits = all_visits = 0.0
    with _instrument(clock):
        for replication in range(years):
            done = project_options([option], 0, seed=7, replication=replication, target_wait_min=10.0)
            clock.stop()
            own_visits += sum(record["visits"] for record in done[0].months)
            all_visits += sum(record["visits_all_banks"] for record in done[0].months)
    return MarketTiming(
        people=people,
        branches=len(option.market.banks[0].branches),
        years=years,
        visits=int(all_visits),
        own_visits=int(own_visits),
        seconds=clock.seconds["horizon"],
        engine_s=clock.seconds["engine"],
        visits_s=clock.seconds["visits"] - clock.seconds["engine"],
        before_s=time.perf_counter() - started - clock.seconds["horizon"],
        peak_mb=get_peak_memory_mb(),
    )


class _Stopwatch:
    """Timer for the simulated horizon, in total and by kind of work."""

    def __init__(self) -> None:
        self.seconds = dict.fromkeys(("horizon", "engine", "visits"), 0.0)
        self._started: float | None = None

    def start(self) -> None:
        """Start timing a horizon."""
        self._started = time.perf_counter()

    def stop(self) -> None:
        """Stop timing the horizon and add its duration to the total."""
        assert self._started is not None
        self.seconds["horizon"] += time.perf_counter() - self._started
        self._started = None

    def add(self, kind: str, seconds: float) -> None:
        """Add time to one kind of work, but only while a horizon is being timed."""
        if self._started is not None:
            self.seconds[kind] += seconds


@contextmanager
def _instrument(clock: _Stopwatch) -> Iterator[None]:
    """Temporarily wrap the market's functions with timers for branch days and visit processing."""

    def timed(kind: str, call: Any) -> Any:
        def inner(*args: Any, **kwargs: Any) -> Any:
            begin = time.perf_counter()
            result = call(*args, **kwargs)
            clock.add(kind, time.perf_counter() - begin)
            return result

        return inner

    branch_out = OptionState.fork

    def days(*args: Any, **kwargs: Any) -> Iterator[Any]:
        batches = simulate_batches(*args, **kwargs)
        next_batch = timed("engine", lambda: next(batches, None))
        while (batch := next_batch()) is not None:
            yield batch

    def begin(*args: Any, **kwargs: Any) -> OptionState:
        clock.start()
        return branch_out(*args, **kwargs)

    changes: list[tuple[Any, str, Any]] = [
        (banks, "simulate_batches", days),
        (OptionState, "fork", begin),
        *((banks, name, timed("engine", getattr(banks, name))) for name in ("score_visits", "sum_ratings")),
        *(
            (projection, name, timed("visits", getattr(projection, name)))
            for name in ("simulate_visits", "update_satisfaction", "sample_stories", "spread_word_of_mouth")
        ),
    ]
    before = [(owner, name, getattr(owner, name)) for owner, name, _ in changes]
    for owner, name, new in changes:
        setattr(owner, name, new)
    try:
        yield
    finally:
        for owner, name, old in before:
            setattr(owner, name, old)


def print_markets(markets: list[MarketTiming]) -> None:
    """Print the timings of each market size."""
    print("\nMarket: every visit simulated, in one process; start-up and warm-up excluded")
    print(
        f"{'people':>10}{'branches':>9}{'years':>6}{'our visits':>12}{'seconds':>9}{'branches':>10}"
        f"{'visits':>8}{'months':>8}{'visits/s':>12}{'customer-months/s':>19}{'peak MB':>9}"
    )
    for market in markets:
        print(
            f"{market.people:10,}{market.branches:9}{market.years:6}{market.own_visits:12,}{market.seconds:9.1f}{market.engine_s:10.1f}"
            f"{market.visits_s:8.2f}{market.months_s:8.2f}{market.visits_per_s:12,.0f}"
            f"{market.customer_months_per_s:19,.0f}{market.peak_mb:9,.0f}"
        )
    print("Rates cover all banks and exclude the time spent on branch days.")
    print("Targets: 1 million visits and 5 million customer-months per second.")


if __name__ == "__main__":
    print(json.dumps(asdict(_measure(int(sys.argv[1])))))
