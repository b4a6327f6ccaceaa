"""Run the checks before a release unattended, and print a table of results and times.

``make release-check`` calls this, on Linux, and ``make night-check`` adds ``--night``. Logs are written to
build/release/. The exit code is 1 unless all selected checks pass.
"""

from __future__ import annotations

import argparse
import fcntl
import os
import shlex
import signal
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from tools.release.runner import LOGS_FOLDER, Check, Runner
from tools.release.sample import ROOT, draw_sample, read_seed

_PYTHON = shlex.quote(sys.executable)
_PYTEST = f"{_PYTHON} -m pytest --verbose --durations=10"
_SAMPLED_TESTS = f"{_PYTEST} -m 'claims and not night'"
_LAWS = "tests/theory/test_*laws.py"
_CHANGE_TRIALS = f"JOURNEYSIM_CHANGE_TRIALS=3000 JOURNEYSIM_CHANGE_SEED={read_seed()}"
_FIGURE_SCENARIOS = f"JOURNEYSIM_FIGURE_SCENARIOS=all JOURNEYSIM_FIGURE_SEED={read_seed()}"
_YEAR_TRIALS = f"JOURNEYSIM_YEAR_TRIALS=400 JOURNEYSIM_YEAR_SEED={read_seed()}"
_PAIRS = "tests/combinations"
# The runs of an earlier check would be resumed, although the code may have changed since.
_ANSWERS = f"rm -rf {LOGS_FOLDER}/runs && {_PYTHON} tools/answers.py --runs {LOGS_FOLDER}/runs"
_SCENARIOS = sorted(path.stem for path in ROOT.glob("scenarios/*.yaml"))
_SAMPLED_SCENARIOS = shlex.join(draw_sample(_SCENARIOS, one_in=10, seed=read_seed()))

RELEASE_CHECKS = (
    Check("speed", "make bench ARGS=--no-release", is_alone=True),
    Check("wheels", "make wheels"),
    Check("windows", f"{_PYTHON} -m tools.windows.build", needs="wheels"),
    Check("wine", "make test-windows", needs="windows"),
    Check("claims", f"{_SAMPLED_TESTS} --ignore={_PAIRS} --ignore-glob='{_LAWS}'"),
    Check("laws", f"{_SAMPLED_TESTS} {_LAWS}"),
    Check("changes", f"{_CHANGE_TRIALS} {_PYTEST} tests/property/test_change_laws.py"),
    Check("figures", f"{_FIGURE_SCENARIOS} {_PYTEST} tests/property/test_figure_laws.py"),
    Check("year", f"{_YEAR_TRIALS} {_PYTEST} tests/property/test_year_law.py"),
    # This half of the benchmark runs both versions on the same core at once, so other work does not bias it.
    Check("cpu", f"{_PYTHON} -m bench.precision --only-cpu"),
    Check("answers", f"{_ANSWERS} {_SAMPLED_SCENARIOS} --seeds 1 2"),
    Check("fresh", "make test-fresh"),
    Check("pairs", f"{_SAMPLED_TESTS} {_PAIRS}"),
    Check("lowest", "make test-lowest"),
    Check("newest", "make test-newest"),
)
"""The checks in the order in which they start. Short ones come last, so that the cores finish together."""

NIGHT_CHECKS = (
    Check("all-answers", _ANSWERS, time_limit_h=12),
    Check("sweeps", f"{_PYTEST} -m night", time_limit_h=8),
    Check("noise", f"{_PYTHON} -m bench.precision --only-noise", time_limit_h=4),
)
"""Everything that neither CI nor the release check runs."""


def select_checks(checks: Sequence[Check], names: Sequence[str]) -> list[Check]:
    """Return the named checks and the builds that they need, so that none tests an outdated build."""
    selected = set(names)
    for check in reversed(checks):
        if check.name in selected:
            selected.add(check.needs)
    return [check for check in checks if check.name in selected]


@contextmanager
def hold_lock() -> Iterator[None]:
    """Exit if the checks are running already, because both would build in the same folders."""
    LOGS_FOLDER.mkdir(parents=True, exist_ok=True)
    with (LOGS_FOLDER / "lock").open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit(f"the checks are running already; their logs are in {LOGS_FOLDER}")
        yield


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the selected checks and return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checks", nargs="*", help="the names of checks, as in the table (default: all)")
    parser.add_argument("--night", action="store_true", help="run what the release check leaves out")
    args = parser.parse_args(arguments)
    checks = NIGHT_CHECKS if args.night else RELEASE_CHECKS
    names = [check.name for check in checks]
    if unknown := set(args.checks).difference(names):
        parser.error(f"unknown checks: {', '.join(sorted(unknown))}; choose from {', '.join(names)}")
    runner = Runner(select_checks(checks, args.checks or names), sorted(os.sched_getaffinity(0)))
    with hold_lock():
        print(f"This version's sample has the seed {read_seed()}. The logs in {LOGS_FOLDER} list it.")
        return int(not runner.run())


def _stop_on_signals() -> None:
    """Treat the first request to end as Ctrl-C, and ignore the repeats that `make` passes on."""
    numbers = [signal.SIGINT, signal.SIGTERM]
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # as it is under nohup
        numbers.append(signal.SIGHUP)

    def stop(*_: object) -> None:
        for number in numbers:
            signal.signal(number, signal.SIG_IGN)
        raise KeyboardInterrupt

    for number in numbers:
        signal.signal(number, stop)


if __name__ == "__main__":
    _stop_on_signals()
    sys.exit(main())
