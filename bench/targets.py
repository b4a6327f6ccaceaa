"""Speed targets for simulating a branch, expressed relative to textbook SimPy on the same machine.

Speeds are measured in CPU time on one core. A busy machine slows textbook SimPy more than the C engine, so
the targets come from an idle one, with about 15% of room for noise.
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from functools import partial
from pathlib import Path

import journeysim
from bench import own, textbook_simpy
from bench.labels import WITH_STEPS, get_label
from bench.machine import make_first_run_environment
from bench.models import FOLDER, BenchmarkModel, load_model
from bench.own import TARGET_WAIT_MIN
from journeysim.branch.model.day_plan import list_open_days
from journeysim.branch.simulate import simulate_replication

DAYS = 100
DAYS_PER_REPLICATION = 20
_ROUNDS = 4
_MEASURING_SCRIPT = r"""
import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print("\n", used.ru_utime + used.ru_stime, used.ru_maxrss)
"""
"""A small parent for a measured command, which would otherwise inherit the benchmark's peak memory."""


@dataclass(frozen=True)
class SpeedTarget:
    """A measured speed and its target.

    Attributes
    ----------
    customers_per_s : customers simulated per CPU second.
    times : the speed as a multiple of textbook SimPy's.
    wanted : the smallest acceptable multiple.
    """

    what: str
    customers_per_s: float
    times: float
    wanted: float

    @property
    def is_met(self) -> bool:
        """Whether the measured speed reaches the target."""
        return self.times >= self.wanted


@dataclass(frozen=True)
class RunTiming:
    """The run time of a complete command and its limit.

    Attributes
    ----------
    seconds : CPU time, or wall-clock time for a run on two cores.
    customers : number of customers that textbook SimPy simulates in the same time.
    most : the largest acceptable value of ``customers``.
    peak_mb : peak memory of the largest process.
    """

    what: str
    seconds: float
    customers: float
    most: float
    peak_mb: float

    @property
    def is_met(self) -> bool:
        """Whether the run time is within its limit."""
        return self.customers <= self.most


def measure_runs(bank: BenchmarkModel) -> list[RunTiming]:
    """Time two examples, a city of 1 million people, and the first run after installation."""
    textbook = _measure_textbook_rate(bank)
    small = ["run", "journeys/classic-bank.yaml", "--replications", "2", "--jobs", "1"]
    city = ["scenarios/city.yaml", "--set", "market.branches.Branch.count=100", "--replications", "1"]
    first_s, whole_s, peak_mb = _time_best_answers("lunch-hour")
    assert first_s is not None
    _, example_s, example_mb = _time_best_answers("advisers-help")
    city_s, city_mb = _time_command(["run", *city, "--jobs", "1"])
    measured = [
        RunTiming(what, seconds, seconds * textbook, max_customers, mb)
        for what, seconds, max_customers, mb in (
            ("advisers-help (make run)", example_s, 240_000, example_mb),
            ("the first answer to the main scenario, two cores", first_s, 210_000, peak_mb),
            ("the whole of it: 4 options, 16 worlds, 24 months", whole_s, 672_000, peak_mb),
            ("100 branches, 1,000,000 people, 12 months", city_s, 4_700_000, city_mb),
        )
    ]
    # Take the best of 5 runs, because a difference of two times is sensitive to noise.
    first, warm = [], []
    for _ in range(5):
        with tempfile.TemporaryDirectory() as nothing_compiled:
            first.append(_time_command(small, {"PYTHONPYCACHEPREFIX": nothing_compiled}))
        warm.append(_time_command(small))
    extra_s = max(min(first)[0] - min(warm)[0], 0.0)
    what = "more for a first run, Python files not compiled"
    measured.append(RunTiming(what, extra_s, extra_s * textbook, 45_000, min(first)[1]))
    return measured


def print_runs(runs: list[RunTiming]) -> None:
    """Print the time of each run, marking those over their limit as MISSED."""
    print(f"\nComplete runs{'seconds':>48}{'SimPy customers':>17}{'at most':>12}{'peak MB':>9}")
    for run in runs:
        verdict = "" if run.is_met else "   MISSED"
        print(
            f"{get_label(run.what):50}{run.seconds:11.1f}{run.customers:17,.0f}{run.most:12,.0f}{run.peak_mb:9,.0f}{verdict}"
        )


def _time_best_answers(scenario: str) -> tuple[float | None, float, float]:
    return min((_time_answers(scenario) for _ in range(2)), key=lambda answers: answers[1])


def _time_answers(scenario: str) -> tuple[float | None, float, float]:
    """Return the seconds to a scenario's preliminary answer, if any, and final one, and the peak MB."""
    import pty

    controller, terminal = pty.openpty()
    with tempfile.TemporaryDirectory() as folder:
        began, first_s, shown = time.monotonic(), None, b""
        command = [sys.executable, "-m", "journeysim", "run", scenario, "--jobs", "2"]
        process = subprocess.Popen(
            [sys.executable, "-c", _MEASURING_SCRIPT, *command, "--lang", "en", "--runs-dir", folder],
            stdin=terminal,
            stdout=terminal,
            stderr=terminal,
            cwd=FOLDER.parent,
            env=make_first_run_environment(folder) | {"COLUMNS": "100", "LINES": "40", "TERM": "xterm"},
        )
        os.close(terminal)
        with contextlib.suppress(OSError):  # raised when the process exits
            while read := os.read(controller, 1 << 16):
                shown = shown[-100:] + read
                if first_s is None and b"Preliminary answer" in shown:
                    first_s = time.monotonic() - began
        os.close(controller)
        status = process.wait()
        whole_s = time.monotonic() - began
    assert status == 0
    return first_s, whole_s, int(shown.split()[-1]) / 1024


def _time_command(arguments: list[str], environment: dict[str, str] | None = None) -> tuple[float, float]:
    """Return the CPU seconds and peak memory (MB) of a ``journeysim`` command that saves its run."""
    with tempfile.TemporaryDirectory() as folder:
        command = [sys.executable, "-m", "journeysim", *arguments, "--runs-dir", folder]
        return measure_cpu_time(command, make_first_run_environment(folder) | (environment or {}))


def measure_cpu_time(command: list[str], environment: dict[str, str] | None = None) -> tuple[float, float]:
    """Return the CPU seconds of a command and its workers, and the largest peak memory in MB."""
    done = subprocess.run(
        [sys.executable, "-c", _MEASURING_SCRIPT, *command],
        cwd=FOLDER.parent,
        env=environment,
        check=True,
        capture_output=True,
        text=True,
    )
    seconds, peak_kb = map(float, done.stdout.split()[-2:])
    return seconds, peak_kb / 1024


def measure_targets(bank: BenchmarkModel, days: int) -> list[SpeedTarget]:
    """Measure the speed of the engines, the command line and `what_if` against their targets.

    Parameters
    ----------
    days : number of days that the command simulates. With ``--save-steps`` it simulates 20% as many, to limit
        memory use.
    """
    textbook, engine, whole, with_steps = _measure_in_turns(
        partial(_measure_textbook_rate, bank),
        partial(measure_engine_rate, bank),
        partial(_measure_command_rate, bank, days, []),
        partial(_measure_command_rate, bank, max(days // 5, 1), ["--save-steps"]),
    )
    targets = [
        SpeedTarget("branch days alone", engine, engine / textbook, 80),
        SpeedTarget("the whole command", whole, whole / textbook, 55),
        SpeedTarget(f"the whole command{WITH_STEPS}", with_steps, with_steps / textbook, 18),
        SpeedTarget("a changed day, from what_if to its table", *_measure_what_if_rate(bank, textbook), 1),
        *(
            _measure_reference_engine(load_model(name), name, wanted)
            for name, wanted in (("a", 0.35), ("b", 1.0))
        ),
    ]
    # cimba's Numba needs an older NumPy, so uv lays both over this environment for the one process.
    uv = [sys.executable, "-m", "uv", "run", "--no-project", "--python", sys.executable, "--with", "cimba"]
    command = [*uv, "python", "-m", "bench.compiled_cimba", str(DAYS)]
    printed = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    cimba_rate, served = map(float, printed.split())
    print(f"cimba: {cimba_rate:,.0f} customers per CPU second, {served:.1%} served")
    return [*targets, SpeedTarget("the same, beside cimba", engine, engine / textbook, cimba_rate / textbook)]


def print_targets(targets: list[SpeedTarget]) -> None:
    """Print each measured speed, marking those below their target as MISSED."""
    print(f"\nModel B on one core{'customers/s':>41}{'x SimPy':>10}{'target':>9}")
    for target in targets:
        verdict = "" if target.is_met else "   MISSED"
        print(
            f"{get_label(target.what):46}{target.customers_per_s:14,.0f}{target.times:10.1f}{target.wanted:9.1f}{verdict}"
        )


def _measure_in_turns(*measures: Callable[[], float]) -> list[float]:
    """Return the best rate of each measurement.

    They take turns, so that a slow minute of the machine does not distort their ratios.
    """
    rounds = [[measure() for measure in measures] for _ in range(_ROUNDS)]
    return [max(rates) for rates in zip(*rounds, strict=True)]


def _measure_textbook_rate(bank: BenchmarkModel) -> float:
    days = DAYS // 10
    return _measure_best_rate(partial(textbook_simpy.run, bank, days, 1), bank.customers_per_day * days)


def _measure_best_rate(run: Callable[[], object], customers: float, repeats: int = 3) -> float:
    """Return the customers per CPU second of the fastest of several runs, after one untimed run."""
    run()
    return customers / min(_time_call(run) for _ in range(repeats))


def _time_call(run: Callable[[], object]) -> float:
    start = time.process_time()
    run()
    return time.process_time() - start


def measure_engine_rate(bank: BenchmarkModel, repeats: int = 3) -> float:
    """Return the customers per CPU second for random sampling, simulation and metrics together.

    The list of open days is built once and not timed, because the replications of a run share it.
    """
    days = list_open_days(bank.journey, date(2027, 1, 4), DAYS)

    def replication() -> object:
        return simulate_replication(
            bank.journey, days, seed=1, replication=0, target_wait_min=TARGET_WAIT_MIN
        ).metrics

    return _measure_best_rate(replication, bank.customers_per_day * DAYS, repeats)


def _measure_reference_engine(bank: BenchmarkModel, name: str, wanted: float) -> SpeedTarget:
    """Measure the SimPy reference engine against textbook SimPy, from the map to the table of steps."""
    customers = bank.customers_per_day * DAYS_PER_REPLICATION
    run_ours = partial(own.run, bank, DAYS_PER_REPLICATION, 1, engine="simpy")
    run_textbook = partial(textbook_simpy.run, bank, DAYS_PER_REPLICATION, 1)
    ours, textbook = _measure_in_turns(
        lambda: customers / _time_call(run_ours), lambda: customers / _time_call(run_textbook)
    )
    return SpeedTarget(f"the engine to read, on model {name.upper()}", ours, ours / textbook, wanted)


def _measure_command_rate(bank: BenchmarkModel, days: int, options: list[str]) -> float:
    """Return the customers per CPU second of ``journeysim run``, including start-up."""
    with tempfile.TemporaryDirectory() as folder:
        scenario = Path(folder) / "scenario.yaml"
        journey = f"journey: {FOLDER / 'model_b.yaml'}"
        # Naming an option stops the command from also simulating two suggested options.
        option = "options: {As it is: {}}"
        scenario.write_text(f"scenario: Model B\n{journey}\ndays: {days}\nreplications: 1\n{option}\n")
        seconds, _ = _time_command(["run", str(scenario), "--jobs", "1", *options])
    return days * bank.customers_per_day / seconds


def _measure_what_if_rate(bank: BenchmarkModel, textbook: float) -> tuple[float, float]:
    """Return one-day what-if runs per CPU second, and per 1,000 customers of textbook SimPy."""
    tellers = iter(range(1, 100))

    def ask() -> object:
        changed = {"staff.tellers.count": next(tellers)}
        scenario = journeysim.what_if(bank.journey, {"Changed": changed}, days=1, replications=1)
        return journeysim.run(scenario, jobs=1, progress=None, reuse=False).metrics

    per_s = _measure_best_rate(ask, 1)
    return per_s, per_s * 1000 / textbook
