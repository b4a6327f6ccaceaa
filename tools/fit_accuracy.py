"""Measure how well a fitted map predicts an unchanged branch, and the benefit of another teller.

    python -m tools.fit_accuracy 30

The branches are drawn as in `tools.review_coverage`. tests/theory/README.md quotes the results.
"""

from __future__ import annotations

import sys
from collections import Counter
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from statistics import fmean, stdev
from tempfile import TemporaryDirectory

import polars as pl
from numpy.random import default_rng  # noqa: TID251  # independent of the engine under test

import journeysim
from journeysim.calibration import Replay, Verdict, back_test
from journeysim.journey.schema.model import Journey
from tools.review_coverage import WEEKS, fit_map, measure_service_level, sample_branch


def predict_benefit(journey: Journey) -> float:
    """Return the rise in the service level that a map predicts for another teller."""
    options = {"Today": {}, "Another": {"set": {"staff.people.count": "+1"}}}
    run = journeysim.run(journey, options=options, days=5 * WEEKS, replications=25, jobs=1, steps=False)
    return float(run.differences.filter(scope="all", metric_name="service_level")["difference"].item())


def try_branch(trial: int) -> tuple[str, float]:
    """Return a random branch's backtest verdict, and the relative error of the predicted benefit."""
    rng = default_rng(trial)
    branch = sample_branch(rng)
    enlarged = replace(branch, tellers=branch.tellers + 1)
    true_benefit = measure_service_level(enlarged, rng) - measure_service_level(branch, rng)
    log = branch.generate_log(2 * WEEKS, rng)
    first_tested = log["date"][0] + timedelta(weeks=WEEKS)
    with TemporaryDirectory() as folder:
        journey = fit_map(log.filter(pl.col("date") < first_tested), Path(folder, "branch.yaml"))
        test = back_test(journey, log, Replay(first_tested))
        return Verdict(test).verdict, predict_benefit(journey) / true_benefit - 1


if __name__ == "__main__":
    verdicts, errors = zip(*map(try_branch, range(int(sys.argv[1]))), strict=True)
    for verdict, count in Counter(verdicts).most_common():
        print(f"{verdict}: {count}")
    print(f"error of the benefit: {fmean(errors):+.0%} ± {stdev(errors):.0%}")
    print(f"from {min(errors):+.0%} to {max(errors):+.0%}")
