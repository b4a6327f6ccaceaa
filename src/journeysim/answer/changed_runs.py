"""The stored tables of a run whose inputs have been changed, which `open_run` and ``export`` still give."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import polars as pl

from journeysim.answer.run_result import Run
from journeysim.answer.variant_comparison import VariantComparison
from journeysim.errors import InputError, InputWarning, JourneySimError, Problem
from journeysim.language import lazy_format, translate_lazy
from journeysim.running.storage.changed_files import describe_changed_inputs
from journeysim.running.storage.store import EXPORTS_FOLDER, DamagedRunError, RunFolder, read_chunk
from journeysim.tables.csv_files import write_csv
from journeysim.utils.default_outputs import claim_output
from journeysim.utils.files import make_folder, write_parquet

_MISFITS = (JourneySimError, LookupError, ValueError, pl.exceptions.PolarsError)
"""What reading a run raises if its inputs no longer load, or no longer fit its results."""


@dataclass(frozen=True)
class StoredTables:
    """All that is left of a run whose inputs no longer fit its results. Each table is also an attribute."""

    folder: Path
    notes: tuple[str, ...]  # the warnings about the changed inputs

    @property
    def names(self) -> list[str]:
        """The names of the tables."""
        saved = RunFolder(self.folder)
        names = sorted(path.stem for path in saved.tables.glob("*.parquet"))
        return [*names, "steps"] if saved.has_steps() else names

    def table(self, name: str) -> pl.DataFrame:
        """Return a table as it was saved, or raise `InputError` if the folder has none of this name."""
        saved = RunFolder(self.folder)
        if name not in self.names:
            raise InputError([self._describe_limit(name)])
        if name == "steps":
            return saved.read_steps(saved.count_finished_replications())
        path = saved.tables / f"{name}.parquet"
        saved.refuse_damaged([path])
        return read_chunk(path)

    def __getattr__(self, name: str) -> pl.DataFrame:
        if name.startswith("_") or name in ("folder", "names"):
            raise AttributeError(name)
        if name not in self.names:
            raise AttributeError(str(self._describe_limit(name)))
        return self.table(name)

    def export(self, to: str, file: Path | None, table: str | None, option: str | None) -> Path:
        """Write a table, or one option's rows of it, to a CSV or Parquet file, and return the file."""
        name = table or "steps"
        if to not in ("csv", "parquet") or name not in self.names:
            arguments = f"--table {name if name in self.names else 'summary'} -o table.csv"
            raise InputError(
                [replace(self._describe_limit(""), hint=lazy_format("for example {}", arguments))]
            )
        rows = self.table(name)
        if option is not None:
            rows = rows.filter(option=option)
        if rows.is_empty() and option is not None:
            raise InputError.at("--option", "no option has this name", option)
        write = write_csv if to == "csv" else write_parquet
        if file is None:
            make_folder(self.folder / EXPORTS_FOLDER)
        with claim_output(self.folder / EXPORTS_FOLDER / f"{name}.{to}", file) as path:
            write(path, rows)
        return path

    def _describe_limit(self, asked: str) -> Problem:
        problem = lazy_format(
            "the inputs of this run no longer fit its results, so only these tables are available: {}",
            ", ".join(self.names),
        )
        return Problem(str(self.folder), 0, 0, "", problem, asked)


def open_changed_run(
    folder: Path, changed: Sequence[Path], read: Callable[[], Run | VariantComparison]
) -> Run | VariantComparison | StoredTables:
    """Warn of a run's changed inputs, and return as much of the run as they still allow.

    Parameters
    ----------
    read : reads the run without checking its inputs.
    """
    problems = describe_changed_inputs(changed)
    notes = tuple(
        lazy_format("{}: {}; the tables are those that were saved; {}", each.file, each.problem, each.hint)
        for each in problems
    )
    for note in notes:
        warnings.warn(translate_lazy(note), InputWarning, stacklevel=4)
    try:
        saved = read()
        runs = [saved] if isinstance(saved, Run) else saved.runs.values()
        if all(map(_has_stored_summary, runs)):
            return _add_notes(saved, notes)
    except DamagedRunError:
        raise
    except _MISFITS:
        pass
    if not RunFolder(folder).result_path.exists():
        raise InputError(problems)
    return StoredTables(folder, notes)


def _has_stored_summary(run: Run) -> bool:
    """Return whether the summary that follows from a run's inputs is the one that was saved."""
    stored = StoredTables(run.folder or Path(), ()).table("summary")
    return run.summary.with_columns(pl.selectors.categorical().cast(pl.String)).equals(stored)


def _add_notes(saved: Run | VariantComparison, notes: tuple[str, ...]) -> Run | VariantComparison:
    def add(run: Run) -> Run:
        return replace(run, notes=(*notes, *run.notes))

    if isinstance(saved, Run):
        return add(saved)
    return replace(saved, runs={name: add(run) for name, run in saved.runs.items()})
