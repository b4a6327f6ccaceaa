"""Simulating a scenario under each of its variants, and reading the saved runs back."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path

from journeysim.answer.earlier.comparison import EarlierComparison
from journeysim.answer.earlier.reading import read_any_run
from journeysim.answer.replay import is_of_earlier_version
from journeysim.answer.run_result import Run
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.journey.yaml.document import Document, adopt_names
from journeysim.migration.runs import migrate_comparison
from journeysim.running.execution import Execution, choose_engine
from journeysim.running.outcome import get_run_header
from journeysim.running.parallel.processes import TimeLimit
from journeysim.running.progress import Progress
from journeysim.running.storage.store import RunFolder
from journeysim.running.variant_folder import VariantIndex, list_variant_folders, open_variant_folder
from journeysim.scenario.resolved import CUSTOM_RULES_FILE
from journeysim.scenario.scenario import Scenario
from journeysim.utils.files import read_json_object


def simulate_variants(
    scenario: Scenario,
    execution: Execution,
    simulate: Callable[..., Run],
    limit: TimeLimit | None,
    rules: Mapping[str, OwnRules | None],
    *,
    engine: str,
    steps: bool,
) -> VariantComparison:
    """Simulate a scenario once under each of its alternative sets of assumptions.

    The runs are saved together if ``execution.out`` is set.

    Parameters
    ----------
    simulate : `run_scenario` with the engine and steps for all variants.
    limit : the deadline for starting replications. Each variant gets an equal share of the remaining time.
    rules : the custom rules of each variant.
    engine, steps : those that ``simulate`` uses.
    """

    def simulate_all(out: Path | None) -> VariantComparison:
        runs: dict[str, Run] = {}
        count, progress = len(scenario.variants), execution.watchers.replications
        with execution.workers():
            for number, variant in enumerate(scenario.variants):
                report = None if progress is None else partial(_report_progress, progress, number, count)
                watchers = replace(execution.watchers, replications=report, first_runs=None)
                now = time.monotonic()
                share = None if limit is None else TimeLimit(now + (limit.ends_at - now) / (count - number))
                runs[variant.name] = simulate(
                    variant.scenario,
                    replace(execution, out=out, watchers=watchers),
                    rules=rules[variant.name],
                    limit=share,
                )
        changes = {each.name: each.written for each in scenario.variants}
        return VariantComparison(scenario.name, scenario.description, runs, changes, out, scenario)

    if execution.out is None:
        return simulate_all(None)
    engine = choose_engine(engine, next(iter(rules.values())))  # it depends on the processes, which all share
    with open_variant_folder(
        execution.out, scenario, {}, resume=execution.resume, engine=engine, steps=steps, rules=rules
    ) as folder:
        result = simulate_all(folder.path)
        result._write_result(folder)
    if not folder.notes:
        return result
    runs = {name: replace(run, notes=(*folder.notes, *run.notes)) for name, run in result.runs.items()}
    return replace(result, runs=runs)


def _report_progress(progress: Progress, number: int, count: int, done: int, total: int) -> None:
    progress(number * total + done, count * total)


def open_variants(
    folder: Path, index: VariantIndex, rules: Mapping[str, OwnRules | None]
) -> VariantComparison:
    """Load the saved runs of all model variants without simulating anything.

    Only the variants that were simulated with custom rules get theirs.
    """
    runs = {
        name: read_any_run(path, rules[name] if (path / CUSTOM_RULES_FILE).is_file() else None)
        for name, path in list_variant_folders(folder, index).items()
    }
    changes = {name: variant.written for name, variant in index.variants.items()}
    first = next(iter(runs.values()))
    if not is_of_earlier_version(first):
        return VariantComparison(index.scenario, index.description, runs, changes, folder)
    changes = {
        name: adopt_names(Document(each, ""), [], "VariantFile").data for name, each in changes.items()
    }
    stored = migrate_comparison(
        read_json_object(RunFolder(folder).result_path), get_run_header(first).results
    )
    return EarlierComparison(index.scenario, index.description, runs, changes, folder, _stored=stored)
