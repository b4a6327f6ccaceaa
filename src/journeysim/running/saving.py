"""Saving a finished run afterwards, in the folder that it would have had if it had been saved as it ran."""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path

import polars as pl

from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.running.outcome import RunData, get_run_header
from journeysim.running.storage.changed_files import refuse_changed_inputs
from journeysim.running.storage.store import (
    Chunk,
    RunFolder,
    find_missing_replications,
    is_result_outdated,
    open_run_folder,
)
from journeysim.scenario.custom_code import list_rule_files
from journeysim.scenario.resolved import RESULTS, format_folder_name
from journeysim.utils.files import check_writable_folder, make_folder, make_write_error


def save_run(run: RunData, out: Path, rules: OwnRules | None) -> Path:
    """Save a run in ``out`` or, if that holds other files, in a new folder inside it; see `Run.save`."""
    if rules is not None:
        files = {**list_rule_files(rules), **run.scenario.files}
        run = replace(run, scenario=replace(run.scenario, files=files))
    header = get_run_header(run)
    is_taken = has_files(out) and not (out / "run.json").is_file()
    folder = RunFolder(out / format_folder_name(run.scenario.name, header.id) if is_taken else out)
    check_writable_folder(folder.path)
    existing = folder.read_header()
    if existing is not None and replace(existing, versions=header.versions) != header:
        raise folder.refusal("this folder contains another run", "choose another folder")
    if existing is None and run.folder is not None and run.folder.is_dir():
        # Only a copy keeps the version that computed the results, and what searches have added.
        copy_run_folder(RunFolder(run.folder), folder)
    elif header.results == RESULTS:
        refuse_changed_inputs(folder.path, with_missing=False)
        folder.begin(header, run.scenario.files)
        _write_results(replace(run, folder=folder.path), folder)
    return folder.path


def has_files(folder: Path) -> bool:
    """Return whether a folder exists and holds anything."""
    return folder.is_dir() and any(folder.iterdir())


def copy_run_folder(source: RunFolder, target: RunFolder) -> None:
    """Copy all files of a saved run, with or without variants."""
    source.refuse_links()
    # The files are listed first, since the target may be inside the source. The result marks it as finished.
    files = [path for path in source.path.rglob("*") if path.is_file() and path.name != "lock"]
    for path in sorted(files, key=lambda path: path == source.result_path):
        copy = target.path / path.relative_to(source.path)
        make_folder(copy.parent)
        try:
            shutil.copyfile(path, copy)
        except OSError as error:
            raise make_write_error(copy, error) from error


def _write_results(run: RunData, folder: RunFolder) -> None:
    """Write the replications that a folder lacks, and then its tables and result."""
    scenario = run.scenario
    names = [option.name for option in scenario.options]
    tasks = [[name] for name in names] if scenario.baseline_option.market is None else [names]
    parts = (run.metrics.drop("metric_name", strict=False), run._parameter_samples, run._leave_one_out)
    metrics = pl.concat(part for part in parts if part is not None)
    steps = None if run._steps is None else run._steps()
    with open_run_folder(folder.path, scenario, run.engine, steps=run.has_steps, resume=True):
        missing = find_missing_replications(folder.committed(), len(tasks), scenario.replications)
        for task, gap in ((task, gap) for task, gaps in enumerate(missing) for gap in gaps):
            is_own = pl.col("option").is_in(tasks[task]) & pl.col("replication").is_in(gap)
            logs = (None if table is None else table.filter(is_own) for table in (steps, run._records))
            folder.commit(Chunk(task, gap.start, len(gap)), metrics.filter(is_own), *logs)
        if is_result_outdated(folder, scenario):
            finish_run(run, folder)


def finish_run(run: RunData, folder: RunFolder) -> None:
    """Write a run's tables and result, which replace those of a shorter run."""
    tables, document = run.tables, run.document  # computed first, so that a stop leaves the old ones whole
    for name, table in tables.items():
        folder.write_table(name, table)
    folder.write_result(document)
    folder.write_scenario(run.scenario.settings)
