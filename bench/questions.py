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


@dataclass(frozen=True)
class QuestionCost:
    """The CPU seconds of the README's example, and of asking it one question twice."""

    run_cpu_s: float
    first_cpu_s: float  # with a replay
    repeated_cpu_s: float  # from the cached records, which is how any later question is answered
    cached_mb: float

    def describe(self) -> str:
        """Return the figures and their limits as one line."""
        return (
            f'{_SCENARIO} takes {self.run_cpu_s:.1f} CPU seconds; "{_QUESTION}" takes '
            f"{self.first_cpu_s / self.run_cpu_s:.2f} times that at first (at most {MAX_FIRST_RATIO}), "
            f"{self.repeated_cpu_s / self.run_cpu_s:.2f} when repeated (at most {MAX_REPEATED_RATIO}), "
            f"and caches {self.cached_mb:.0f} MB"
        )

    def find_failures(self) -> list[str]:
        """Return the description if a limit is exceeded."""
        allowed_s = max(self.first_cpu_s / MAX_FIRST_RATIO, self.repeated_cpu_s / MAX_REPEATED_RATIO)
        return [self.describe()] if allowed_s > self.run_cpu_s else []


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
        return QuestionCost(*(round(each, 1) for each in (run_cpu_s, *asked, measure_cache_mb() - before_mb)))


def main() -> int:
    """Measure the questions from the command line; return 1 if a limit is exceeded."""
    cost = measure_questions()
    print(cost.describe())
    return len(cost.find_failures())


if __name__ == "__main__":
    sys.exit(main())
