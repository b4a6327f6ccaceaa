"""Run the parts of checks side by side, one on each core, and keep each result as soon as it is known."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shlex
import signal
import subprocess
import time
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path

from journeysim.utils.files import write_json

RESULTS_FILE = Path("tools/release/results.json")
"""The latest result of each part. It is committed, so that another checkout can resume."""
TIME_LIMIT_S = 2 * 3600
"""A part that takes longer is assumed to hang, and fails."""
_GRACE_S = 10
_POLL_S = 0.05
_MAKE_VARIABLES = ("MAKEFLAGS", "MAKEOVERRIDES", "ARGS", "PLATFORMS")
"""Variables through which our own arguments would reach the `make` of a part."""


@dataclass(frozen=True)
class Result:
    """The outcome of a part that has ended."""

    passed: bool
    seconds: float
    code: str  # identifies the command and the files that it ran on


def read_results() -> dict[str, Result]:
    """Return the saved results by the titles of their parts."""
    saved = json.loads(RESULTS_FILE.read_bytes()) if RESULTS_FILE.exists() else {}
    return {title: Result(**result) for title, result in saved.items()}


def save_results(results: dict[str, Result]) -> None:
    """Replace the saved results."""
    write_json(RESULTS_FILE, {title: asdict(results[title]) for title in sorted(results)})


@dataclass(frozen=True)
class Part:
    """One command of a check, which is the most work that an interruption can lose on a core."""

    check: str
    name: str
    command: tuple[str, ...]
    folder: Path  # for the log; each version of the code has its own
    needs: str = ""  # a check that builds what this one tests
    is_alone: bool = False  # whether it measures speed, and so needs all cores to itself

    @property
    def title(self) -> str:
        """The names of the check and of the part."""
        return f"{self.check} {self.name}".strip()

    @property
    def code(self) -> str:
        """A digest of the command and of the version of the code."""
        return hashlib.sha256(shlex.join([self.folder.name, *self.command]).encode()).hexdigest()[:12]

    @property
    def log(self) -> Path:
        """The file with the command's output."""
        return self.folder / (re.sub(r"\W+", "-", self.title) + ".log")

    def read_result(self) -> Result | None:
        """Return the saved result, if there is one for this version of the code."""
        result = read_results().get(self.title)
        return result if result and result.code == self.code else None

    def has_passed(self) -> bool:
        """Return whether the saved result is a success."""
        result = self.read_result()
        return result is not None and result.passed


@dataclass
class _Job:
    part: Part
    cores: Collection[int]
    process: subprocess.Popen[bytes]
    began: float = field(default_factory=time.monotonic)

    def stop(self) -> None:
        """End the command and its children, after giving them a chance to clean up."""
        for number in (signal.SIGINT, signal.SIGKILL):
            with suppress(ProcessLookupError, subprocess.TimeoutExpired):
                os.killpg(self.process.pid, number)
                self.process.wait(_GRACE_S)


@dataclass
class Runner:
    """A scheduler for the parts that have not passed yet."""

    parts: Sequence[Part]
    cores: Sequence[int]
    is_current: Callable[[Part], bool]  # whether the code is still that of the part's folder
    _jobs: list[_Job] = field(default_factory=list)

    def run(self) -> None:
        """Run all parts that can run, in order, and carry on after failures."""
        self._forget_missing_builds()
        unfinished = [part for part in self.parts if not part.has_passed()]
        # Failures are repeated last, so that they cannot use up every sitting.
        waiting = sorted(unfinished, key=lambda part: part.read_result() is not None)
        try:
            self._start_ready_parts(waiting)
            while self._jobs:
                self._record(self._wait_for_job())
                self._start_ready_parts(waiting)
        finally:
            for job in self._jobs:
                job.stop()

    def _forget_missing_builds(self) -> None:
        """Repeat the checks that ran in another checkout, if what they built there is still needed."""
        needed = {part.needs for part in self.parts if not part.has_passed()}
        missing = {part.title for part in self.parts if part.check in needed and not part.log.exists()}
        save_results({title: result for title, result in read_results().items() if title not in missing})

    def _start_ready_parts(self, waiting: list[Part]) -> None:
        for part in list(waiting):
            if not all(other.has_passed() for other in self.parts if other.check == part.needs):
                continue
            free = [core for core in self.cores if all(core not in job.cores for job in self._jobs)]
            if not free or (part.is_alone and self._jobs):
                return
            waiting.remove(part)
            if self.is_current(part):
                self._start(part, free if part.is_alone else free[:1])

    def _start(self, part: Part, cores: Collection[int]) -> None:
        print(f"started  {part.title}", flush=True)
        part.folder.mkdir(parents=True, exist_ok=True)
        environment = {name: value for name, value in os.environ.items() if name not in _MAKE_VARIABLES}
        with part.log.open("wb") as log:
            process = subprocess.Popen(
                ["taskset", "--cpu-list", ",".join(map(str, cores)), *part.command],
                env=environment | {"WORKERS": str(len(cores)), "PYTHONUNBUFFERED": "1"},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                process_group=0,
            )
            self._jobs.append(_Job(part, cores, process))

    def _wait_for_job(self) -> _Job:
        while True:
            for job in self._jobs:
                if time.monotonic() - job.began > TIME_LIMIT_S:
                    job.stop()
                if job.process.poll() is not None:
                    self._jobs.remove(job)
                    return job
            time.sleep(_POLL_S)

    def _record(self, job: _Job) -> None:
        part, seconds = job.part, time.monotonic() - job.began
        if not self.is_current(part):
            print(f"ignored  {part.title} (the code has changed)", flush=True)
            return
        passed = job.process.returncode == 0 and seconds <= TIME_LIMIT_S
        save_results(read_results() | {part.title: Result(passed, round(seconds), part.code)})
        print(f"{'passed' if passed else 'FAILED'}   {part.title}", flush=True)


def format_table(parts: Sequence[Part]) -> str:
    """Return each check's result and the time of its parts over all sittings, and the logs of failures."""
    checks = dict.fromkeys(part.check for part in parts)
    lines = [f"{'check':14}{'result':12}{'parts passed':>12}{'min:s':>9}"]
    lines += [_format_row(check, [part for part in parts if part.check == check]) for check in checks]
    lines.append(_format_row("total", parts))
    lines += [f"See {part.log}" for part in parts if part.read_result() and not part.has_passed()]
    return "\n".join(lines)


def _format_row(name: str, parts: Sequence[Part]) -> str:
    results = [result for part in parts if (result := part.read_result())]
    passed = sum(result.passed for result in results)
    verdict = "passed" if passed == len(parts) else "unfinished"
    if passed < len(results):
        verdict = "FAILED"
    minutes, seconds = divmod(round(sum(result.seconds for result in results)), 60)
    return f"{name:14}{verdict:12}{f'{passed} of {len(parts)}':>12}{minutes:6}:{seconds:02}"
