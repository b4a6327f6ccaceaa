"""Opening the folder of a run that has a lower results version."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path

import polars as pl

from journeysim.answer.decision.decide import SAVED_ANSWER_FILE
from journeysim.answer.earlier.run import EarlierRun, StoredResults
from journeysim.answer.earlier.saved_scenario import load_saved_scenario
from journeysim.answer.run_result import Run, count_replications, read_run, restore_custom_code
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.catalogue.metric_table import add_metric_names
from journeysim.errors import format_shell_command
from journeysim.language import lazy_format
from journeysim.migration.metrics import rename_metrics
from journeysim.migration.runs import add_missing_step_columns, list_reread_changes, migrate_result
from journeysim.running.outcome import build_run_data
from journeysim.running.stopping import StopResult
from journeysim.running.storage.store import (
    DamagedRunError,
    RunFolder,
    RunHeader,
    count_result_replications,
    read_chunk,
)
from journeysim.scenario.resolved import CUSTOM_RULES_FILE, RESULTS
from journeysim.utils.files import read_json_object

_OTHER_PRESET_FOLDER = "other-rules"
"""The subfolder that holds the runs under another behaviour preset."""
_STORED_TABLES = ("summary", "differences", "contrasts")
_MAX_LISTED_PATHS = 3


def read_any_run(folder: Path, rules: OwnRules | None = None) -> Run:
    """Return the saved run, of any version, in a folder that has no variants; see `open_run`."""
    run_folder = RunFolder(folder)
    header = run_folder.read_header()
    if header is None or header.results == RESULTS:
        return read_run(folder, rules)
    return _read_earlier_run(run_folder, header, rules)


def _read_earlier_run(folder: RunFolder, header: RunHeader, rules: OwnRules | None) -> EarlierRun:
    folder.refuse_links()
    folder.refuse_damaged([folder.result_path, *folder.tables.glob("*.parquet")])
    scenario, left_out = load_saved_scenario(folder.path)
    scenario = restore_custom_code(scenario, folder, rules)
    reread = [*left_out, *list_reread_changes(scenario.settings, header.results)]
    notes = list(_describe_differences(header, reread))
    document = migrate_result(folder.read_result() if folder.result_path.exists() else {}, header.results)
    # A stopped extension has already written a higher number into the scenario.
    asked = count_result_replications(document) or scenario.replications
    rename = partial(rename_metrics, results=header.results, in_market=bool(scenario.baseline_option.market))
    metrics = folder.read_metrics(asked) if folder.committed() else None
    done = 0 if metrics is None else count_replications(metrics, len(scenario.options))
    if metrics is None or not done:
        command = format_shell_command(["journeysim", "run", str(folder.scenario_path)])
        raise folder.refusal("the run is unfinished", lazy_format("resume it with {}", command))
    if done < asked:
        notes.append(lazy_format("stopped: {} of {} replications are saved in {}", done, asked, folder.path))
    if done != scenario.replications:
        scenario = scenario.overridden(done)
    tables = _read_tables(folder) if document["options"] else {}
    others = sorted((folder.path / _OTHER_PRESET_FOLDER).glob("*/result.json"))
    stored = StoredResults(
        document,
        {name: add_metric_names(rename(table)) for name, table in tables.items()},
        read_json_object(folder.path / SAVED_ANSWER_FILE),
        tuple(read_any_run(each.parent) for each in others),
    )
    return build_run_data(
        partial(EarlierRun, _stored=stored, _rules=rules),
        scenario,
        rename(metrics.filter(pl.col("replication") < done)),
        engine=header.engine,
        folder=folder.path,
        asked=asked,
        notes=tuple(notes),
        stop=StopResult.from_document(document["stop"]) if document.get("stop") else None,
        steps=(lambda: add_missing_step_columns(folder.read_steps(done))) if header.steps else None,
        has_custom_rules=(folder.path / CUSTOM_RULES_FILE).is_file(),
        records=folder.read_records(done),
    )


def _read_tables(folder: RunFolder) -> dict[str, pl.DataFrame]:
    """Return those of the `_STORED_TABLES` that are there, since the replications can replace the others."""
    tables = {}
    for name in _STORED_TABLES:
        with contextlib.suppress(DamagedRunError):
            tables[name] = read_chunk(folder.tables / f"{name}.parquet")
    return tables


def _describe_differences(header: RunHeader, reread_paths: Sequence[str]) -> Iterator[str]:
    """Yield notes on how the run differs from a new one."""
    yield lazy_format(
        "these results were computed with RESULTS version {}, and a new run would use version {}; see "
        "docs/reference/results.md for the differences",
        header.results,
        RESULTS,
    )
    if paths := list(dict.fromkeys(reread_paths)):
        more = ["..."] if len(paths) > _MAX_LISTED_PATHS else []
        yield lazy_format(
            "the change to {} is now read differently: the saved numbers are unchanged, but the settings "
            "shown and any new simulation may not match them",
            ", ".join([*paths[:_MAX_LISTED_PATHS], *more]),
        )
