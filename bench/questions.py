"""The CPU time of questions that a saved run answers from its records: ``python -m bench.questions``."""

from __future__ import annotations

import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from bench.release import run_python

MAX_FIRST_RATIO, MAX_REPEATED_RATIO = 2.0, 0.5
"""The most CPU time that a first and a repeated question may take, relative to the run itself."""
_SCENARIO = "advisers-help"
_QUESTION = "leaving by wait"
"""The dearest kind of question, which also computes the rest of the curve by wait."""
MAX_SMALL_BRANCH_RATIO = 3.0
"""The same limit for a first question to a small branch, where the tables cost more than the simulation."""
_ASK_SMALL_BRANCH = """
import time, journeysim

journey = {
    "journey": "Small",
    "hours": {"mon-fri": "09:00-17:00"},
    "arrivals": "20 per hour",
    "segments": {
        "regular": {"share": 0.7, "patience": "15 min"},
        "senior": {"share": 0.3, "patience": "25 min"},
    },
    "staff": {"tellers": 2},
    "touchpoints": {"counter": {"served_by": "tellers", "service_time": "5 min"}},
}

def measure(**ask):
    began, scenario = time.process_time(), {"scenario": "Small", "journey": journey, "days": 5, **ask}
    journeysim.run(scenario, replications=200, jobs=1, steps=False, reuse=False, progress=False)
    return time.process_time() - began

plain, asked = map(min, zip(*((measure(), measure(ask=["satisfaction by wait"])) for _ in range(3))))
print((asked - plain) / plain)
"""
"""A script that prints that ratio. It leaves out Python's start, which would hide the question's cost."""


@dataclass(frozen=True)
class QuestionCost:
    """The CPU seconds of the README's example, and of asking it one question twice."""

    run_cpu_s: float
    first_cpu_s: float  # with a replay
    repeated_cpu_s: float  # from the cached records, which is how any later question is answered
    cached_mb: float
    small_branch_ratio: float = 0.0  # 0 in results that were recorded without it

    def describe(self) -> str:
        """Return the figures and their limits as one line."""
        return (
            f'{_SCENARIO} takes {self.run_cpu_s:.1f} CPU seconds; "{_QUESTION}" takes '
            f"{self.first_cpu_s / self.run_cpu_s:.2f} times that at first (at most {MAX_FIRST_RATIO}), "
            f"{self.repeated_cpu_s / self.run_cpu_s:.2f} when repeated (at most {MAX_REPEATED_RATIO}), "
            f"and caches {self.cached_mb:.0f} MB; a question to a small branch takes "
            f"{self.small_branch_ratio:.2f} times its run (at most {MAX_SMALL_BRANCH_RATIO})"
        )

    def find_failures(self) -> list[str]:
        """Return the description if a limit is exceeded."""
        allowed_s = max(self.first_cpu_s / MAX_FIRST_RATIO, self.repeated_cpu_s / MAX_REPEATED_RATIO)
        is_slow = allowed_s > self.run_cpu_s or self.small_branch_ratio > MAX_SMALL_BRANCH_RATIO
        return [self.describe()] if is_slow else []


def measure_questions() -> QuestionCost:
    """Run the example as a user would, with all cores and an empty cache, and then ask the saved run."""
    with tempfile.TemporaryDirectory() as name:
        folder, command = Path(name), ["-m", "journeysim", "run"]

        def measure_cache_mb() -> float:
            return sum(each.stat().st_size for each in folder.rglob("*.npy")) / 1e6

        run_cpu_s, before_mb = run_python([*command, _SCENARIO], folder=folder).cpu_s, measure_cache_mb()
        saved = next(folder.rglob("run.json")).parent
        asked = [
            run_python([*command, str(saved), "--ask", _QUESTION], folder=folder).cpu_s for _ in range(2)
        ]
        figures = run_cpu_s, *asked, measure_cache_mb() - before_mb
    return QuestionCost(*(round(each, 1) for each in (*figures, measure_small_branch())))


def measure_small_branch() -> float:
    """Return the CPU time that a question adds to the run of a small branch, relative to that run."""
    return float(run_python(["-c", _ASK_SMALL_BRANCH]).output)


def main() -> int:
    """Measure the questions from the command line; return 1 if a limit is exceeded."""
    cost = measure_questions()
    print(cost.describe())
    return len(cost.find_failures())


if __name__ == "__main__":
    sys.exit(main())
