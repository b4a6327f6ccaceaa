"""A local Dask cluster on the loopback interface, started with Dask's own command line."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Self

import pytest

SCHEDULER = ("scheduler", "--host", "127.0.0.1", "--port", "0", "--no-dashboard", "--no-show", "--no-jupyter")
WORKER = ("worker", "--host", "127.0.0.1", "--nthreads", "1", "--no-dashboard", "--no-nanny")


class LocalDaskCluster:
    """Context manager that starts and stops the processes of a local cluster.

    Parameters
    ----------
    folder : for the processes' files and logs.
    scheduler : extra arguments for the scheduler.
    environment : extra environment variables for all processes.
    """

    def __init__(self, folder: Path, scheduler: Sequence[str] = (), **environment: str) -> None:
        pytest.importorskip("distributed", reason="Dask is not installed")
        self._folder = folder
        self._environment = environment
        self.workers: list[subprocess.Popen[bytes]] = []
        file = folder / "scheduler.json"
        self.scheduler = self._start(*SCHEDULER, *scheduler, "--scheduler-file", str(file))
        # The file is created before its contents are written.
        wait_until(lambda: file.exists() and file.read_text().endswith("}"))
        self.address: str = json.loads(file.read_text())["address"]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for process in (*self.workers, self.scheduler):
            process.kill()
            process.wait()

    def add_workers(self, command: str) -> None:
        """Start workers from a documented command line, substituting this scheduler's address."""
        words = command.replace("tcp://10.0.0.5:8786", self.address).split()
        here = ("--host", "127.0.0.1", "--no-dashboard", "--local-directory", str(self._folder / "scratch"))
        self.workers.append(self._start(*words[1:], *here))

    def add_worker(self, **environment: str) -> None:
        """Start one worker, optionally with extra environment variables."""
        scratch = self._folder / "scratch"
        self.workers.append(
            self._start(*WORKER, "--local-directory", str(scratch), self.address, environment=environment)
        )

    def wait_for_workers(self, count: int) -> None:
        """Wait until ``count`` workers have registered with the scheduler."""
        from distributed import Client

        with Client(self.address, set_as_default=False) as client:
            client.wait_for_workers(count, timeout=120)

    def _start(
        self, *arguments: str, environment: Mapping[str, str] | None = None
    ) -> subprocess.Popen[bytes]:
        with (self._folder / "dask.log").open("ab") as log:
            return subprocess.Popen(
                [sys.executable, "-m", "dask", *arguments],
                cwd=self._folder,
                env={**os.environ, **self._environment, **(environment or {})},
                stdout=log,
                stderr=log,
            )


def wait_until(condition: Callable[[], bool], seconds: float = 120) -> None:
    """Poll a condition until it is true, failing after a timeout."""
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)
