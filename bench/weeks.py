"""Benchmark of a journey of weeks against a textbook SimPy model of it: ``python -m bench.weeks``."""

from __future__ import annotations

import json
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from statistics import median

from bench import machine, speed_page
from bench.jobs import GUIDE, write_example
from bench.release import ROOT, run_python

REPLICATIONS = 30
PAIRS = 3
MAX_DIFFERENCE = 0.02
"""The most by which the shares of applicants who sign may differ; chance accounts for about 0.01."""


def read_success_fractions(output: str) -> dict[str, float]:
    """Return each option's share of applicants who sign, from the output of ``run --json``."""
    options = json.loads(output)["options"]
    return {option["name"]: option["metrics"]["success_fraction"]["mean"] for option in options}


def find_disagreements(ours: Mapping[str, float], textbook: Mapping[str, float]) -> list[str]:
    """List the options in which the two models' shares of applicants who sign are too far apart."""
    return [
        f"{name}: {share:.1%} of applicants sign, but {textbook[name]:.1%} in the textbook model"
        for name, share in ours.items()
        if abs(share - textbook[name]) > MAX_DIFFERENCE
    ]


def run_weeks_benchmark(folder: Path | None) -> list[str]:
    """Time both programs in turn on the guide's mortgage, and return their disagreements.

    The results are printed, and also saved in ``folder`` unless it is None.
    """
    with tempfile.TemporaryDirectory() as name:
        scenario = write_example(ROOT / GUIDE, "mortgage.yaml", Path(name))
        settings = ["--replications", str(REPLICATIONS), "--jobs", "1", "--json"]
        command = ["-m", "journeysim", "run", str(scenario), *settings]
        script = ["-P", str(ROOT / "bench" / "textbook_mortgage.py"), str(REPLICATIONS)]
        ours, textbook = zip(*((run_python(command), run_python(script)) for _ in range(PAIRS)), strict=True)
        checks = [run_python(["-m", "journeysim", "check", str(scenario)]) for _ in range(PAIRS)]
    cpu_s, textbook_cpu_s, check_cpu_s = (
        round(median(each.cpu_s for each in runs), 2) for runs in (ours, textbook, checks)
    )
    print(f"\nThe guide's mortgage: {cpu_s:.1f} CPU seconds, and {textbook_cpu_s:.1f} in textbook SimPy")
    if folder is not None:
        results = {"cpu_s": cpu_s, "textbook_cpu_s": textbook_cpu_s, "check_cpu_s": check_cpu_s}
        machine.save_results(
            {"replications": REPLICATIONS, **results}, folder / speed_page.WEEKS_RESULTS_FOLDER
        )
    failures = find_disagreements(read_success_fractions(ours[0].output), json.loads(textbook[0].output))
    for failure in failures:
        print(f"DISAGREE {failure}")
    return failures


def main() -> int:
    """Run the benchmark from the command line; return 1 if the models disagree."""
    failures = run_weeks_benchmark(ROOT / "bench" / "results")
    speed_page.main()
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
