"""The folder of a run with variants: one run folder per variant, plus an index and joint results.

::

    <slug>-<id8>/
      variants.json      identity and name of the run, and the folder of each variant
      scenario.yaml      resolved, with its variants; files/ holds what they use of any data files
      checksums.txt      as in the folder of a variant
      <variant>-<id8>/   see `journeysim.running.storage.store`
      tables/            rebuilt from the variants
      result.json        the document of ``--json``
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

import polars as pl
from pydantic import TypeAdapter

from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.branch.simulate import ENGINES
from journeysim.errors import InputError, StoppedEarly, format_shell_command
from journeysim.language import lazy_format
from journeysim.running.saving import copy_run_folder, has_files
from journeysim.running.storage.identity import add_holidays, identify_run
from journeysim.running.storage.store import (
    RESUME_ADVICE,
    VARIANT_INDEX_FILE,
    DamagedRunError,
    RunFolder,
    count_result_replications,
    describe_passed_run,
    hold_free_folder,
)
from journeysim.scenario.custom_code import list_rule_files
from journeysim.scenario.resolved import RESULTS, compute_run_id, format_folder_name
from journeysim.scenario.scenario import Scenario
from journeysim.utils.files import check_writable_folder

_FORMAT = 1
"""The version of the folder format, incremented when the layout changes."""


@dataclass(frozen=True)
class SavedVariant:
    """The entry in ``variants.json`` that describes one set of model assumptions."""

    folder: str  # name of its run folder, inside that of the whole run
    written: dict[str, Any]  # its entry in the resolved scenario


@dataclass(frozen=True)
class VariantIndex:
    """The metadata of a run with several sets of assumptions, saved as ``variants.json``."""

    id: str  # hash of the resolved scenario with its variants, see `compute_run_id`
    results: int  # the RESULTS version of the program that started the run
    scenario: str  # the scenario's name
    description: str
    replications: int  # the number finished in every variant, or the target until it is reached
    variants: dict[str, SavedVariant]  # by name, in the order of the scenario
    format: int = _FORMAT


def has_variants(folder: Path) -> bool:
    """Return whether a folder holds a run that compares several sets of assumptions (variants)."""
    return (folder / VARIANT_INDEX_FILE).is_file()


def is_saved_run(folder: Path) -> bool:
    """Return whether a folder is that of a run, with or without variants."""
    return (folder / "run.json").is_file() or has_variants(folder)


def locate_saved_run(folder: Path) -> Path:
    """Return the only run inside a folder, or the folder itself if it is a run or holds none.

    Raises
    ------
    InputError
        If the folder holds several runs.
    """
    if is_saved_run(folder):
        return folder
    inside = sorted(
        {file.parent for name in ("run.json", VARIANT_INDEX_FILE) for file in folder.glob(f"*/{name}")}
    )
    if len(inside) > 1:
        problem = lazy_format("this folder holds {} runs", len(inside))
        raise InputError.at(
            str(folder), problem, hint=lazy_format("name one of them: {}", ", ".join(map(str, inside)))
        )
    return inside[0] if inside else folder


def read_variant_index(folder: Path) -> VariantIndex | None:
    """Read the list of model variants in a saved run, or return None if there is no such list.

    Raises
    ------
    InputError
        The index is damaged, or a newer version wrote it.
    """
    path = folder / VARIANT_INDEX_FILE
    if not has_variants(folder):
        return None
    try:
        content = json.loads(path.read_text(encoding="utf-8"))
        if isinstance(content, dict) and content.get("format", _FORMAT) != _FORMAT:
            problem = "this run was saved by a newer version of journeysim"
            raise InputError.at(str(path), problem, "", "update journeysim")
        index = TypeAdapter(VariantIndex).validate_python(content)
    except OSError, ValueError:
        index = None
    names = [] if index is None else [variant.folder for variant in index.variants.values()]
    if not names or any(name in ("", "..") or Path(name).name != name for name in names):
        raise DamagedRunError.at(str(path), "this file of the run is damaged", "", RESUME_ADVICE)
    return index


def list_variant_folders(folder: Path, index: VariantIndex) -> dict[str, Path]:
    """Return the results folder of each model variant in a saved run, keyed by variant name.

    Raises
    ------
    InputError
        A variant is unfinished, or the folder contains a link.
    """
    saved = RunFolder(folder)
    saved.refuse_links()
    folders = {name: folder / variant.folder for name, variant in index.variants.items()}
    is_finished = all(RunFolder(path).result_path.exists() for path in folders.values())
    if not is_finished and not 0 < min(count_finished_variants(folder, index).values()) < index.replications:
        command = format_shell_command(["journeysim", "run", str(folder), "--resume"])
        raise saved.refusal("the run is unfinished", lazy_format("resume it with {}", command))
    return folders


def count_finished_variants(folder: Path, index: VariantIndex) -> dict[str, int]:
    """Return the replications with which the whole run last finished, by variant's folder; 0 if never."""
    names = [variant.folder for variant in index.variants.values()]
    with contextlib.suppress(DamagedRunError):
        results = RunFolder(folder).read_result().get("variants")
        if isinstance(results, list) and len(results) == len(names):
            return dict(zip(names, map(count_result_replications, results), strict=True))
    return dict.fromkeys(names, min(RunFolder(folder / name).count_finished_replications() for name in names))


@dataclass(frozen=True)
class VariantFolder:
    """The output folder of a run with several sets of assumptions, locked while in use."""

    path: Path
    index: VariantIndex
    is_outdated: bool  # False if it holds the result of more replications than were asked for this time
    notes: tuple[str, ...] = ()  # remarks for the user

    def write_result(
        self, document: dict[str, Any], tables: Mapping[str, pl.DataFrame], replications: int
    ) -> None:
        """Save the results for all sets of assumptions, unless a longer run is already saved."""
        if self.is_outdated:
            # A time limit or a stop rule may have ended the run early.
            RunFolder(self.path).write_json(
                VARIANT_INDEX_FILE, asdict(replace(self.index, replications=replications))
            )
            for name, table in tables.items():
                RunFolder(self.path).write_table(name, table)
            RunFolder(self.path).write_result(document)


@contextlib.contextmanager
def open_variant_folder(
    out: Path,
    scenario: Scenario,
    extra_files: Mapping[str, bytes],
    *,
    resume: bool,
    engine: str = ENGINES[0],
    steps: bool = False,
    rules: Mapping[str, OwnRules | None] | None = None,
    fills_empty_folder: bool = False,
) -> Iterator[VariantFolder]:
    """Open and lock the results folder of a scenario with several model variants.

    The folder is created if necessary.

    Parameters
    ----------
    out : folder in which the run gets its own folder, or the run's folder itself.
    extra_files : further files that identify the run of every variant, such as custom rules.
    resume : whether a damaged index may be written again.
    engine, steps : what the variants of a saved run must have for it to be opened.
    rules : the custom rules of each variant, whose source also identifies its run.
    fills_empty_folder : whether ``out`` is the run's own folder if it is empty or missing.

    Raises
    ------
    InputError
        The folder is in use, cannot be written, or holds another run.
    """
    resolved, files = scenario.resolve_with_variants()
    own_files = {
        each.name: {**extra_files, **list_rule_files((rules or {}).get(each.name))}
        for each in scenario.variants
    }
    identity = add_holidays(compute_run_id(resolved, {**files, **_merge_files(own_files)}), scenario)

    def suits(folder: RunFolder) -> bool:
        variants = (RunFolder(header.parent) for header in folder.path.glob("*/run.json"))
        return all(each.has_settings(engine, steps=steps) for each in variants)

    is_own = has_variants(out) or (fills_empty_folder and not has_files(out))
    usual = out if is_own else out / format_folder_name(scenario.name, identity)
    with hold_free_folder(usual, None if usual == out else suits, resume=resume) as saved:
        with contextlib.suppress(OSError):
            saved.chunks.rmdir()  # only the variants have chunks
        before = None
        with contextlib.suppress(*([DamagedRunError] if resume else [])):
            before = read_variant_index(saved.path)
        if before is not None and before.id != identity:
            raise saved.refusal("this folder contains another run with variants", "choose another --runs-dir")
        index = _make_index(scenario, identity, own_files)
        saved_replications = 0
        if before is not None and saved.result_path.exists():
            saved_replications = min(count_finished_variants(saved.path, before).values())
        if scenario.replications >= saved_replications:
            for name, content in files.items():
                if not saved.holds(name, content):
                    saved.write(name, content)
            saved.write_scenario(resolved)
            saved.write_json(VARIANT_INDEX_FILE, asdict(index))
        try:
            yield VariantFolder(
                saved.path,
                index,
                is_outdated=scenario.replications >= saved_replications,
                notes=describe_passed_run(usual, saved.path),
            )
        except StoppedEarly as error:
            # The user must resume the whole run, not only the interrupted variant.
            raise StoppedEarly(error.args[0], saved.path) from None


def copy_variant_folder(source: Path, index: VariantIndex, out: Path) -> Path:
    """Copy a saved run into ``out`` or, if that holds other files, into a new folder inside it."""
    is_own = has_variants(out) or not has_files(out)
    target = RunFolder(out if is_own else out / format_folder_name(index.scenario, index.id))
    check_writable_folder(target.path)
    if (before := read_variant_index(target.path)) is None:
        copy_run_folder(RunFolder(source), target)
    elif (before.id, before.replications) != (index.id, index.replications):
        raise target.refusal("this folder contains another run", "choose another folder")
    return target.path


def _merge_files(by_variant: Mapping[str, Mapping[str, bytes]]) -> Mapping[str, bytes]:
    """Return the files that all variants share, or else each one's files under its name."""
    first, *others = by_variant.values()
    if all(each == first for each in others):
        return first
    return {f"{name}/{path}": files[path] for name, files in by_variant.items() for path in files}


def _make_index(
    scenario: Scenario, identity: str, own_files: Mapping[str, Mapping[str, bytes]]
) -> VariantIndex:
    variants = {
        each.name: SavedVariant(
            format_folder_name(each.scenario.name, identify_run(each.scenario, own_files[each.name])),
            dict(each.written),
        )
        for each in scenario.variants
    }
    return VariantIndex(
        identity, RESULTS, scenario.name, scenario.description, scenario.replications, variants
    )
