"""Command-line entry point of the benchmark.

The benchmark fails if the engines disagree, if 8 times the work takes more than `MAX_TIME_RATIO` times as
long, if a delay between visits makes a market take more than `MAX_DELAY_RATIO` times as long, if same-day
contacts cost too much, if a command is slower than in the last release or misses its goal, or if the main
example is less precise than required.
"""

from __future__ import annotations

import argparse
import math
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

import polars as pl

from bench import machine, own, speed_page, textbook_ciw, textbook_simpy
from bench.agreement import RatioEstimate, estimate_metrics, find_disagreements
from bench.animation import check_animation
from bench.delays import check_delay_ratio, measure_delay_ratio
from bench.explore import run_explore_benchmark
from bench.market import SIZES, measure_market, print_markets
from bench.models import STEPS_SCHEMA, BenchmarkModel, load_model
from bench.own_rules import measure_rules, print_rules
from bench.precision import compare_with_release
from bench.records import ROWS, measure_fits, print_fits
from bench.release import LAST_RELEASE
from bench.same_day import check_same_day, measure_same_day
from bench.scaling import MAX_TIME_RATIO, measure_scaling, print_scaling
from bench.targets import measure_runs, measure_targets, print_runs, print_targets
from bench.town import check_town_film
from bench.trainers_page import FRAME_TARGET_MS, has_browser, measure_frames
from bench.weeks import run_weeks_benchmark
from journeysim.branch.theory.transient import Period, queue_day

Engine = Callable[[BenchmarkModel, int, int], pl.DataFrame]
ENGINES: dict[str, Engine] = {
    "textbook SimPy": textbook_simpy.run,
    "Ciw": textbook_ciw.run,
    "journeysim": own.run,
}
HELP_TARGET_S = 0.3
BUSY_LOAD_THRESHOLD = 0.7
"""Load average above which timings are unreliable."""
TITLES = {
    "a": "Model A: M/M/5 at load 0.9, around the clock",
    "b": "Model B: greeter, kiosks or tellers, advisers; two classes, abandonment, time-varying arrivals",
}


@dataclass(frozen=True)
class EngineTiming:
    """Run times and estimated metrics of one engine on one model."""

    seconds: list[float]
    customers: int
    steps: int
    estimates: dict[str, RatioEstimate]

    @property
    def customers_per_s(self) -> float:
        """Customers simulated per second, based on the median run time."""
        return self.customers / len(self.seconds) / statistics.median(self.seconds)


def main() -> int:
    """Run the benchmark, print and save the results, and return 1 if a check fails."""
    options = _parse_arguments()
    cores = machine.describe_machine()["cores"]
    print(f"{machine.get_processor_name()}, {cores} cores, Python {sys.version.split()[0]}")
    load = machine.get_load_average()
    if load > BUSY_LOAD_THRESHOLD:
        print(f"The machine is busy (load {load:.1f}): speeds will be too low and ratios unreliable.")
    results, mismatches = {}, []
    for name in options.models:
        bank = load_model(name)
        days = {"a": options.days_a, "b": options.days_b}[name]
        results[name] = measure_engines(bank, days, options.repeats)
        exact = compute_exact_waits(bank) if name == "a" else {}
        mismatches += find_disagreements({engine: m.estimates for engine, m in results[name].items()}, exact)
        print_model(name, bank, days, results[name], exact)
    targets = measure_targets(load_model("b"), options.days) if options.days else []
    runs = measure_runs(load_model("b")) if options.days else []
    rule_overheads = measure_rules(load_model("b")) if options.days else []
    scaling = measure_scaling() if options.days else []
    same_day_ms = measure_same_day() if options.days else {}
    if targets:
        print_targets(targets)
        print_rules(rule_overheads)
        print_runs(runs)
        print_scaling(scaling)
    help_s = [time_help() for _ in range(max(3, options.repeats))]
    markets = [measure_market(people) for people in options.people]
    if markets:
        print_markets(markets)
    delay_ratio = measure_delay_ratio() if options.days else None
    fits = measure_fits(options.rows)
    if fits:
        print_fits(fits)
    print(f"\njourneysim --help: {statistics.median(help_s):.2f} s (target {HELP_TARGET_S} s at most)")
    page_ms = {}
    if has_browser():
        people, page_ms["frame_ms"] = measure_frames()
        print(f"Trainer's page, median frame time with {people} customers:", end=" ")
        print(f"{page_ms['frame_ms']:.1f} ms (target {FRAME_TARGET_MS} ms at most)")
    if options.days:
        run_explore_benchmark(options.out if options.keep else None)
    for line in mismatches:
        print(f"DISAGREE {line}")
    if not mismatches:
        print("All engines agree on every mean wait and abandonment rate.")
    document = {
        "days": {"a": options.days_a, "b": options.days_b},
        "repeats": options.repeats,
        "load_before": None if math.isnan(load) else round(load, 2),
        "models": {name: _build_model_document(measured) for name, measured in results.items()},
        "targets": [asdict(target) for target in targets],
        "own_rules": [asdict(rule) for rule in rule_overheads],
        "runs": [asdict(run) for run in runs],
        "scaling": [asdict(scaled) for scaled in scaling],
        "markets": [
            asdict(market)
            | {
                "visits_per_s": round(market.visits_per_s),
                "customer_months_per_s": round(market.customer_months_per_s),
            }
            for market in markets
        ],
        "delay_ratio": delay_ratio,
        "same_day_ms": same_day_ms,
        "fits": [asdict(fit) for fit in fits],
        "help_s": [round(value, 4) for value in help_s],
        **{name: round(value, 2) for name, value in page_ms.items()},
    }
    failed = [scaled.what for scaled in scaling if scaled.ratio > MAX_TIME_RATIO]
    for what in failed:
        print(f"FAILED CPU time grows too fast with the number of {what}")
    failed += check_delay_ratio(delay_ratio)
    if options.days and has_browser() and not check_animation():
        failed.append("animation")
    failed += ["town"] if options.days and not check_town_film() else []
    failed += check_same_day(same_day_ms) if same_day_ms else []
    failed += run_weeks_benchmark(options.out if options.keep else None) if options.days else []
    if options.days and not options.no_release:
        failed += compare_with_release(options.release, options.out if options.keep else None)
    if options.keep:
        machine.save_results(document, options.out)
        if targets and markets and len(results) == len(TITLES):
            speed_page.main()
    return 1 if mismatches or failed else 0


def measure_engines(bank: BenchmarkModel, days: int, repeats: int) -> dict[str, EngineTiming]:
    """Time each engine on a model, alternating engines so that changes in load affect all equally."""
    seconds: dict[str, list[float]] = {engine: [] for engine in ENGINES}
    steps: dict[str, list[pl.DataFrame]] = {engine: [] for engine in ENGINES}
    for engine in ENGINES.values():
        engine(bank, 1, 0)
    for repeat in range(repeats):
        for name, engine in ENGINES.items():
            start = time.perf_counter()
            table = engine(bank, days, repeat + 1)
            seconds[name].append(time.perf_counter() - start)
            numbered = table.with_columns(day=pl.col("day").cast(pl.Int64) + repeat * 1_000_000)
            steps[name].append(numbered.select(list(STEPS_SCHEMA)))
    first = next(iter(bank.servers))
    return {
        name: EngineTiming(
            seconds=seconds[name],
            customers=int((table["touchpoint"] == first).sum()),
            steps=table.height,
            estimates=estimate_metrics(table),
        )
        for name, table in ((name, pl.concat(tables)) for name, tables in steps.items())
    }


def compute_exact_waits(bank: BenchmarkModel) -> dict[str, float]:
    """Return the exact mean wait of model A, for days that start with an empty queue."""
    hours, (_, per_min) = bank.open_for_min / 60.0, bank.arrivals_until[0]
    day = queue_day([Period(hours, 60.0 * per_min, bank.servers["teller"])], bank.service_mean_min["teller"])
    return {"wait_mean_min of teller, customer": day.day.wait_mean_min}


def time_help() -> float:
    """Return the wall-clock time of ``journeysim --help``, in seconds."""
    start = time.perf_counter()
    subprocess.run([sys.executable, "-m", "journeysim", "--help"], stdout=subprocess.DEVNULL, check=True)
    return time.perf_counter() - start


def print_model(
    name: str, bank: BenchmarkModel, days: int, measured: dict[str, EngineTiming], exact: dict[str, float]
) -> None:
    """Print each engine's speed and estimated metrics for one model."""
    print(f"\n{TITLES[name]}: {days} days of {bank.customers_per_day:,.0f} customers")
    print(f"{'':18}{'customers/s':>14}{'steps/s':>12}{'median s':>10}   journeysim is")
    fastest = measured["journeysim"].customers_per_s
    for engine, result in measured.items():
        steps_per_s = result.customers_per_s * result.steps / result.customers
        note = "" if engine == "journeysim" else f"   {fastest / result.customers_per_s:.1f} times as fast"
        median = statistics.median(result.seconds)
        print(f"{engine:18}{result.customers_per_s:14,.0f}{steps_per_s:12,.0f}{median:10.2f}{note}")
    print(
        "\n" + f"{'':42}" + "".join(f"{engine:>18}" for engine in [*measured, *(["theory"] if exact else [])])
    )
    for what in next(iter(measured.values())).estimates:
        values = [result.estimates[what] for result in measured.values() if what in result.estimates]
        row = [f"{value.mean:.4f} ± {value.half_width:.4f}" for value in values]
        row += [f"{exact[what]:.4f}"] if what in exact else []
        print(f"{what:42}" + "".join(f"{text:>18}" for text in row))


def _build_model_document(measured: dict[str, EngineTiming]) -> dict[str, Any]:
    """Return each engine's results for one model as a dictionary for the JSON file."""
    fastest = measured["journeysim"].customers_per_s
    return {
        engine: {
            "customers_per_s": round(m.customers_per_s),
            "journeysim_times": round(fastest / m.customers_per_s, 2),
            "seconds": [round(value, 4) for value in m.seconds],
            "customers": m.customers,
            "steps": m.steps,
            "estimates": {what: asdict(value) for what, value in m.estimates.items()},
        }
        for engine, m in measured.items()
    }


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m bench", description=__doc__)
    parser.add_argument("--models", nargs="*", choices=["a", "b"], default=["a", "b"])
    parser.add_argument("--days-a", type=int, default=20, help="days of model A (at least 2)")
    parser.add_argument("--days-b", type=int, default=100, help="days of model B (at least 2)")
    parser.add_argument(
        "--days",
        type=int,
        default=10_000,
        help="days to simulate with the complete command; 0 skips the speed targets",
    )
    parser.add_argument("--people", type=int, nargs="*", default=list(SIZES), help="market sizes to simulate")
    parser.add_argument("--rows", type=int, nargs="*", default=list(ROWS), help="log sizes to fit")
    parser.add_argument("--repeats", type=int, default=3, help="number of runs of each engine")
    parser.add_argument("--release", default=LAST_RELEASE, help="Git revision to compare with")
    parser.add_argument("--no-release", action="store_true", help="leave that comparison to bench.precision")
    parser.add_argument("--out", type=Path, default=Path(__file__).parent / "results")
    parser.add_argument("--no-keep", dest="keep", action="store_false", help="do not save the results")
    return parser.parse_args()


if __name__ == "__main__":
    sys.exit(main())
