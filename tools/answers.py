"""Check that no run of a shipped scenario recommends an option that another run rules out.

    python tools/answers.py                              # all scenarios, seeds 1 to 5 (takes hours)
    python tools/answers.py lunch-hour city --seeds 1 2  # selected scenarios and seeds

Each scenario is simulated once per seed, with 32 replications. Answers for fewer replications, and for the
options in reverse order, are derived from those runs. Runs are saved in runs/answers/, so repeating the
command resumes or reuses them. A table shows how many answers recommend each option and how many rule it out.
The exit code is 1 if an option is both recommended and ruled out, or if an answer recommends nothing although
there is a clear winner.
"""

from __future__ import annotations

import argparse
import gc
import sys
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import polars as pl

from journeysim import load_scenario
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.finished_run import run
from journeysim.answer.recommendation import recommend_option
from journeysim.answer.run_result import Run
from journeysim.running.outcome import build_run_data

ROOT = Path(__file__).resolve().parents[1]
RUNS = ROOT / "runs" / "answers"
REPLICATION_COUNTS = 4, 8, 12, 14, 16, 32
MIN_DECISIVE_REPLICATIONS = 6
"""With fewer replications, even a gain in all of them may be chance."""


@dataclass(frozen=True)
class Answer:
    """The options that one run recommends and rules out.

    Parameters
    ----------
    recommended : the name of the recommended option, or an empty set.
    ruled_out : names of the options that the run says do not pay off or do not help.
    replications : the number of replications behind the answer.
    """

    recommended: frozenset[str]
    ruled_out: frozenset[str]
    replications: int = REPLICATION_COUNTS[-1]


def truncate_run(full_run: Run, replications: int, *, reverse: bool = False) -> Run:
    """Return a run reduced to its first replications, optionally with its options in reverse order."""
    scenario = full_run.scenario.overridden(replications)
    options = scenario.options[::-1] if reverse else scenario.options
    metrics = full_run.metrics.filter(pl.col("replication") < replications)
    return build_run_data(Run, replace(scenario, options=options), metrics, engine=full_run.engine)


def extract_answer(part: Run) -> Answer:
    """Return a run's recommended and ruled-out options; keeping the baseline rules out all others."""
    advice, card = recommend_option(part), Scorecard(part)
    keeps_baseline = advice.option is None and advice.undecided is None
    ruled_out = {
        option.name
        for option in card.ranked_options
        if keeps_baseline or (card.has_market and card.get_gain_distribution(option).pays_off is False)
    }
    recommended = frozenset[str]() if advice.option is None else frozenset({advice.option})
    return Answer(recommended, frozenset(ruled_out), card.baseline.replications)


def extract_all_answers(full_run: Run) -> Iterator[Answer]:
    """Yield a run's answer for each number of replications and for both orders of the options."""
    for replications in REPLICATION_COUNTS:
        for reverse in (False, True):
            yield extract_answer(truncate_run(full_run, replications, reverse=reverse))


def find_contradictions(runs: Sequence[Run], answers: Sequence[Answer]) -> Iterator[str]:
    """Yield each contradiction among a scenario's answers.

    An option must not be both recommended and ruled out, and every answer with enough replications must make
    a recommendation if there is a clear winner: an option that beats the baseline in every replication.
    """
    for name in frozenset[str]().union(*(answer.recommended for answer in answers)):
        against = sum(name in answer.ruled_out for answer in answers)
        if against:
            yield f"{name}: recommended by some answers but ruled out by {against}"
    cards = [Scorecard(full_run) for full_run in runs]
    if not cards[0].has_market:
        return
    for option in cards[0].ranked_options:
        results = [(card, card.get_result(option.name)) for card in cards]
        if all(result and (card.get_gain_distribution(result).gains > 0).all() for card, result in results):
            silent = sum(
                not each.recommended for each in answers if each.replications >= MIN_DECISIVE_REPLICATIONS
            )
            if silent:
                yield f"{option.name}: a clear winner, but {silent} of the answers recommend nothing"


def main(arguments: Sequence[str] | None = None) -> int:
    """Simulate any missing runs, print a table for each scenario, and return the exit code."""
    shipped = sorted(path.stem for path in (ROOT / "scenarios").glob("*.yaml"))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument(
        "scenarios",
        nargs="*",
        default=shipped,
        help="scenario names or files (default: all shipped scenarios)",
    )
    parser.add_argument("--seeds", nargs="+", type=int, default=[1, 2, 3, 4, 5])
    parser.add_argument("--jobs", type=int, default=1, help="number of worker processes")
    parser.add_argument("--runs", type=Path, default=RUNS, help="folder in which the runs are saved")
    args = parser.parse_args(arguments)
    contradictions = 0
    for name in args.scenarios:
        path = Path(name) if name.endswith(".yaml") else ROOT / "scenarios" / f"{name}.yaml"
        runs = [
            run(
                replace(load_scenario(path), variants=()),
                replications=REPLICATION_COUNTS[-1],
                seed=seed,
                jobs=args.jobs,
                out=args.runs,
                resume=True,
                steps=False,
            )
            for seed in args.seeds
        ]
        answers = [answer for full_run in runs for answer in extract_all_answers(full_run)]
        recommended = Counter(name for answer in answers for name in answer.recommended)
        ruled_out = Counter(name for answer in answers for name in answer.ruled_out)
        print(f"\n{name}: {len(answers)} answers\n{'recommended':>13}{'ruled out':>11}")
        for option in Scorecard(runs[0]).ranked_options:
            print(f"{recommended[option.name]:13}{ruled_out[option.name]:11}  {option.name}")
        for fault in find_contradictions(runs, answers):
            contradictions += 1
            print(f"WRONG: {fault}")
        sys.stdout.flush()
    print(f"\nContradictions: {contradictions}" if contradictions else "\nNo answer contradicts another.")
    return int(contradictions > 0)


if __name__ == "__main__":
    gc.set_threshold(500_000)  # as in the journeysim command
    raise SystemExit(main())
