"""A small scenario and fixtures for running the command-line interface."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest
from tests.support.commands import journeysim

MAP = """\
journey: Small branch
hours: {open: 09:00, close: 11:00}
segments:
  regular: {share: 0.8, priority: 2, patience: {exponential: {mean: 8 min}}}
  贵宾: {share: 0.2}
needs:
  cash: {share: 1, start: counter}
arrivals: {per_hour: {09:00: 28, 10:00: 38}}
staff:
  tellers: {count: 3, serves: [line], cost_per_hour: 60}
queues:
  line: {discipline: priority}
touchpoints:
  counter:
    stage: Transact
    queue: line
    service_time: {gamma: {mean: 4 min, cv: 0.7}}
    failure_rate: 0.1
    if_failed: counter
"""

SCENARIO = """\
scenario: Small question
journey: map.yaml
days: 10
replications: 6
seed: 3
options:
  Today: {}
  One more teller: {set: {staff.tellers.count: 4}}
  Nothing changed: {}
"""
NO_EFFECT_WARNING = (
    'warning: scenario.yaml:9:3: options."Nothing changed": option Nothing changed cannot affect the '
    "simulation: it is identical to the baseline\nhint: list the option's changes under set\n"
)


@dataclass(frozen=True)
class Cli:
    """A command runner with a temporary folder that contains ``map.yaml`` and ``scenario.yaml``."""

    folder: Path

    def environment(self, **more: str) -> dict[str, str]:
        return {**os.environ, "COLUMNS": "80", **more}

    def __call__(self, *arguments: str, **environment: str) -> subprocess.CompletedProcess[str]:
        """Run the command in this process, or in a subprocess if environment variables are given."""
        if not environment:
            return journeysim(*arguments, folder=self.folder)
        return subprocess.run(
            [sys.executable, "-m", "journeysim", *arguments],
            cwd=self.folder,
            env=self.environment(**environment),
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )

    def start(self, *arguments: str, **environment: str) -> subprocess.Popen[str]:
        """Start the command as a process group leader, so that a test can signal the whole group."""
        # Background jobs of a shell ignore SIGINT, and child processes would inherit that.
        signal.signal(signal.SIGINT, signal.default_int_handler)
        return subprocess.Popen(
            [sys.executable, "-m", "journeysim", *arguments],
            cwd=self.folder,
            env=self.environment(**environment),
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    def write(self, name: str, text: str) -> Path:
        path = self.folder / name
        path.write_text(text, encoding="utf-8")
        return path


@pytest.fixture
def cli(tmp_path):
    command = Cli(tmp_path)
    command.write("map.yaml", MAP)
    command.write("scenario.yaml", SCENARIO)
    return command


@pytest.fixture(scope="module")
def shared_cli(tmp_path_factory):
    command = Cli(tmp_path_factory.mktemp("shared"))
    command.write("map.yaml", MAP)
    command.write("scenario.yaml", SCENARIO)
    return command
