"""Which files of a saved run have been changed, and what follows for reading it or writing to it.

Each function also covers the runs inside the folder, such as its variants.
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from journeysim.errors import Problem, format_shell_command, raise_if_problems
from journeysim.journey.yaml.document import Document
from journeysim.journey.yaml.reader import parse_document, read_document
from journeysim.language import lazy_format
from journeysim.running.storage.checksums import CHECKSUMS_FILE, find_changed_files, read_checksums
from journeysim.scenario.resolved import FILES_FOLDER

SCENARIO_FILE = "scenario.yaml"
SPARE_SCENARIO_FILE = "scenario.orig"
"""A second copy of the scenario, with which the results can still be read after the first was edited."""
_RUN_FILES = (SCENARIO_FILE, "run.json", "variants.json", "result.json")


def find_changed_inputs(folder: Path, *, with_missing: bool = True) -> list[Path]:
    """Return the scenarios and data files in a run's folder that were edited, damaged or deleted."""
    changed = []
    for run in _list_runs(folder):
        inputs = [run / name for name in read_checksums(run) if _is_input(name)]
        changed += find_changed_files(run, inputs)
        # An unfinished run may have stopped between a checksum and its file.
        if with_missing and (run / "result.json").exists():
            needed = [*inputs, run / CHECKSUMS_FILE] if (run / SPARE_SCENARIO_FILE).exists() else inputs
            changed += [path for path in needed if not path.is_file()]
    return changed


def refuse_changed_inputs(folder: Path, *, with_missing: bool = True) -> None:
    """Raise an `InputError` that names each changed input of a run, if there are any."""
    raise_if_problems(describe_changed_inputs(find_changed_inputs(folder, with_missing=with_missing)))


def describe_changed_inputs(paths: Iterable[Path]) -> list[Problem]:
    """Return a problem for each changed input, with the way to get sound results."""
    problems = []
    for path in paths:
        problem = lazy_format("this file has been changed since the run was saved")
        hint = lazy_format("run the original scenario again, with its data files")
        if not path.is_file():
            problem = lazy_format("this file of the run is missing")
        elif path.name == SCENARIO_FILE:
            command = format_shell_command(["journeysim", "run", str(path)])
            hint = lazy_format("to simulate the edited scenario, use {}", command)
        problems.append(Problem(str(path), 0, 0, "", problem, hint=hint))
    return problems


def find_foreign_file(folder: Path, *, resume: bool) -> Path | None:
    """Return a file that a new run in this folder could replace, although no run wrote it like that.

    With ``resume`` only the inputs count, since everything else is repaired.
    """
    for run in _list_runs(folder):
        names = dict.fromkeys((*_RUN_FILES, *read_checksums(run)))
        paths = [run / name for name in names if _is_input(name) or not resume]
        if changed := find_changed_files(run, paths, trusts_unlisted=False):
            return changed[0]
    return None


def read_simulated_scenario(folder: Path) -> Document:
    """Read the scenario of a saved run as it was simulated, if possible even after an edit."""
    path, spare = folder / SCENARIO_FILE, folder / SPARE_SCENARIO_FILE
    is_lost = not path.is_file() or find_changed_files(folder, [path])
    if is_lost and spare.is_file() and not find_changed_files(folder, [spare]):
        return parse_document(spare.read_bytes(), str(path), folder.resolve())
    return read_document(path)


def _list_runs(folder: Path) -> list[Path]:
    """Return a run's folder and those of the runs inside it."""
    if not (folder / CHECKSUMS_FILE).is_file():
        return [folder]
    inner = [*folder.glob(f"*/{CHECKSUMS_FILE}"), *folder.glob(f"*/*/{CHECKSUMS_FILE}")]
    return [folder, *sorted(path.parent for path in inner)]


def _is_input(name: str) -> bool:
    return name == SCENARIO_FILE or name.startswith(f"{FILES_FOLDER}/")
