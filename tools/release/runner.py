"""Run checks side by side, one on each core, and report each result as soon as it is known."""

from __future__ import annotations

import os
import signal
import subprocess
import time
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

LOGS_FOLDER = Path("build/release")
_GRACE_S = 10
_POLL_S = 0.05
_MAKE_VARIABLES = ("MAKEFLAGS", "MAKEOVERRIDES", "ARGS", "PLATFORMS")
"""Variables through which our own arguments would reach the `make` of a check."""


@dataclass(frozen=True)
class Check:
    """A shell command that must succeed."""

    name: str
    command: str
    needs: str = ""  # an earlier check, which builds what this one uses
    is_alone: bool = False  # whether it measures speed, and so needs all cores to itself
    time_limit_h: float = 1.5  # after which it is assumed to hang, and fails

    @property
    def log(self) -> Path:
        """The file with the command's output."""
        return LOGS_FOLDER / f"{self.name}.log"


@dataclass
class _Job:
    check: Check
    cores: Collection[int]
    process: subprocess.Popen[bytes]
    began_s: float = field(default_factory=time.monotonic)

    def stop(self) -> None:
        """End the command and its children, after giving them a chance to clean up."""
        with suppress(ProcessLookupError):  # all have ended
            os.killpg(self.process.pid, signal.SIGINT)
            for _ in range(round(_GRACE_S / _POLL_S)):
                time.sleep(_POLL_S)
                self.process.poll()
                os.killpg(self.process.pid, 0)
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()


class Runner:
    """A scheduler that starts checks in order, and carries on after failures."""

    def __init__(self, checks: Sequence[Check], cores: Sequence[int]) -> None:
        self._cores = cores
        self._waiting = list(checks)
        self._jobs: list[_Job] = []
        self._passed: set[str] = set()
        self._rows = {check.name: _format_row(check.name, "not run", 0) for check in checks}

    def run(self) -> bool:
        """Run the checks, print their table even if interrupted, and return whether all have passed."""
        began_s = time.monotonic()
        try:
            with suppress(KeyboardInterrupt):
                self._start_ready_checks()
                while self._jobs:
                    time.sleep(_POLL_S)
                    self._collect_results()
                    self._start_ready_checks()
        finally:
            for job in self._jobs:
                job.stop()
        for job in list(self._jobs):
            self._record(job, "stopped")
        total = _format_row("total", f"{len(self._passed)} of {len(self._rows)}", time.monotonic() - began_s)
        print(f"\n{'check':14}{'result':10}{'min:s':>7}", *self._rows.values(), total, sep="\n")
        return self._passed == self._rows.keys()

    def _start_ready_checks(self) -> None:
        for check in [each for each in self._waiting if not each.needs or each.needs in self._passed]:
            free = [core for core in self._cores if all(core not in job.cores for job in self._jobs)]
            if not free or (check.is_alone and self._jobs):
                return
            self._waiting.remove(check)
            self._start(check, free if check.is_alone else free[:1])

    def _start(self, check: Check, cores: Collection[int]) -> None:
        print(f"{check.name:14}started", flush=True)
        environment = {name: value for name, value in os.environ.items() if name not in _MAKE_VARIABLES}
        with check.log.open("wb") as log:
            process = subprocess.Popen(
                ["taskset", "--cpu-list", ",".join(map(str, cores)), "sh", "-xc", check.command],
                env=environment | {"WORKERS": str(len(cores)), "PYTHONUNBUFFERED": "1"},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                process_group=0,
            )
            self._jobs.append(_Job(check, cores, process))

    def _collect_results(self) -> None:
        for job in list(self._jobs):
            if job.process.poll() is not None:
                self._record(job, "FAILED" if job.process.returncode else "passed")
            elif time.monotonic() - job.began_s > 3600 * job.check.time_limit_h:
                job.stop()
                self._record(job, "TIMED OUT")

    def _record(self, job: _Job, result: str) -> None:
        self._jobs.remove(job)
        name = job.check.name
        self._rows[name] = _format_row(name, result, time.monotonic() - job.began_s)
        if result == "passed":
            self._passed.add(name)
        else:
            self._rows[name] += f"  see {job.check.log}"
        print(self._rows[name], flush=True)


def _format_row(name: str, result: str, duration_s: float) -> str:
    minutes, seconds = divmod(round(duration_s), 60)
    return f"{name:14}{result:10}{minutes:4}:{seconds:02}"
