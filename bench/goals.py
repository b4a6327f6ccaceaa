"""The cost and gain of the cache, and a quick check of the speed goals: ``python -m bench.goals``.

The check times only the main example and the commands with their own limit, and saves nothing.
"""

from __future__ import annotations

import argparse
import json
import sys
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from bench.release import (
    GOALS,
    LAST_RELEASE,
    MAIN_RUN,
    ROOT,
    check_out,
    find_slowdowns,
    measure_pairs,
    print_pairs,
    run_python,
    run_together,
)
from journeysim.journey.yaml.reader import read_document

MAX_SECOND_SHARE = 0.4
"""The most CPU time that a second question may take, as a share of the same run from scratch."""
MAX_CACHE_MB, MAX_CACHE_SHARE = 85, 0.03
"""The most that a first run may write to the cache, and the largest share of its CPU time for doing so."""
_SECOND_QUESTIONS = {
    "lunch-hour with a fifth option": {"Five tellers all day": {"set": {"staff.tellers.count": 5}}},
    "lunch-hour with an edited option": {
        "One more machine": {"description": "The branch gets two more.", "set": {"staff.machines.count": 5}}
    },
}


@dataclass(frozen=True)
class SecondQuestion:
    """The CPU seconds of a changed scenario after the original has run, and from scratch."""

    what: str
    cpu_s: float
    scratch_cpu_s: float

    @property
    def ratio(self) -> float:
        """The CPU time relative to the run from scratch."""
        return self.cpu_s / self.scratch_cpu_s


@dataclass(frozen=True)
class CacheCost:
    """What a first run of lunch-hour writes to the cache, and the share of its CPU time that this takes."""

    written_mb: float
    share: float

    def describe(self) -> str:
        """Return both figures and their limits as one line."""
        return (
            f"lunch-hour writes {self.written_mb:.0f} MB to the cache (at most {MAX_CACHE_MB}), "
            f"in {self.share:.1%} of its CPU time (at most {MAX_CACHE_SHARE:.0%})"
        )

    def find_failures(self) -> list[str]:
        """Return the description if a limit is exceeded."""
        return [self.describe()] if self.written_mb > MAX_CACHE_MB or self.share > MAX_CACHE_SHARE else []


def _fill_cache(scenario: Path) -> CacheCost:
    script = ["-P", str(ROOT / "bench" / "cache_cost.py")]
    first = run_python([*script, "run", str(scenario), "--jobs", "1"], folder=scenario.parent)
    written = sum(each.stat().st_size for each in scenario.parent.rglob("*.npy"))
    return CacheCost(round(written / 1e6, 1), round(float(first.output.split()[-1]) / first.cpu_s, 4))


def measure_cache() -> tuple[CacheCost, list[SecondQuestion]]:
    """Run lunch-hour, and then time each change to it in the same folder and in an empty one."""
    original = ROOT / "scenarios" / "lunch-hour.yaml"
    scenario = read_document(original).data
    scenario["journey"] = str(original.parent / scenario["journey"])
    measured = []
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        path = folder / original.name
        arguments = ["-m", "journeysim", "run", str(path)]
        path.write_text(json.dumps(scenario), encoding="utf-8")
        cost = _fill_cache(path)
        for what, options in _SECOND_QUESTIONS.items():
            path.write_text(
                json.dumps(scenario | {"options": scenario["options"] | options}), encoding="utf-8"
            )
            both = run_together([*arguments, "--jobs", "1"], [(ROOT, folder), (ROOT, None)])
            measured.append(SecondQuestion(what, *(round(each.cpu_s, 2) for each in both)))
    return cost, measured


def print_cache(cost: CacheCost, measured: Sequence[SecondQuestion]) -> None:
    """Print the cost of the cache, and the CPU times with and without reuse."""
    print(f"\n{cost.describe()}")
    print(f"\n{'CPU seconds of a second question':44}{'now':>9}{'scratch':>9}{'ratio':>8}{'at most':>9}")
    for each in measured:
        print(
            f"{each.what:44}{each.cpu_s:9.1f}{each.scratch_cpu_s:9.1f}{each.ratio:8.2f}{MAX_SECOND_SHARE:9.2f}"
        )


def find_slow_questions(measured: Sequence[SecondQuestion]) -> list[str]:
    """List the second questions that take too long."""
    return [
        f"{each.what}: {each.ratio:.2f} times the run from scratch"
        for each in measured
        if each.ratio > MAX_SECOND_SHARE
    ]


def main() -> int:
    """Measure the goals from the command line; return 1 if one is missed."""
    parser = argparse.ArgumentParser(prog="python -m bench.goals", description=__doc__)
    parser.add_argument(
        "--only", choices=["first", "second"], help="time only first runs or second questions"
    )
    only, failures = parser.parse_args().only, []
    if only != "second":
        with check_out(LAST_RELEASE) as release:
            print_pairs(pairs := measure_pairs(release, [MAIN_RUN, *GOALS]))
        failures += find_slowdowns(pairs)
    if only != "first":
        cost, questions = measure_cache()
        print_cache(cost, questions)
        failures += cost.find_failures() + find_slow_questions(questions)
    for failure in failures:
        print(f"FAILED {failure}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
