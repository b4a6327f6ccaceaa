"""Variants of a scenario: the same options under other assumptions, each loaded as a scenario of its own.

A variant's changes apply to all options, after the scenario's own ``set``. Unlike an option, a variant can
therefore change what the warm-up depends on, such as the word-of-mouth model or the network.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import product
from pathlib import Path
from typing import Any

from journeysim.errors import InputError, Problem
from journeysim.journey.patching.changes import parse_setting, read_removals
from journeysim.journey.schema.hints.problems import make_problem, sort_problems
from journeysim.journey.schema.patches import REMOVE, Patch
from journeysim.journey.yaml.document import Document, Loc, get_nested
from journeysim.language import LazyMessage, join_names, lazy_format
from journeysim.scenario.changes.shared_changes import (
    read_shared_patches,
    write_shared_changes,
)
from journeysim.scenario.changes.typed_changes import to_saved_value
from journeysim.scenario.data_copies import DataFileCollector, index_copies, merge_copies
from journeysim.scenario.effects.key_uses import SHARED_MARKET_KEYS
from journeysim.scenario.file_format import MAX_VARIANTS
from journeysim.scenario.grid import SHARED_KEY_MESSAGE, expand_grid, name_variant
from journeysim.scenario.resolved import FILES_FOLDER
from journeysim.scenario.scenario import Scenario, Variant


def load_variants(
    base: Scenario,
    document: Document,
    map_folder: Path | None,
    load: Callable[[Sequence[Patch]], Scenario],
    swept: Mapping[str, Sequence[Patch]],
) -> Scenario:
    """Load a scenario's variants (alternative sets of assumptions) and attach them to the scenario.

    The returned scenario also includes the variants' warnings.

    Parameters
    ----------
    base : the scenario without variants.
    document : the parsed scenario, whose key ``variants`` is valid if it has one.
    map_folder : the folder that contains the map's data files.
    load : reloads the scenario with further changes for all options.
    swept : the variants that the grid makes, each of which is combined with each written one.

    Raises
    ------
    InputError
        If any variant is invalid. The problems of all variants are reported together.
    """
    variants: list[Variant] = []
    problems: dict[str, Sequence[Problem]] = {}
    pairs = list(product(document.data.get("variants", [""]), swept or [""]))
    if len(pairs) > MAX_VARIANTS:
        problem = lazy_format("from 2 to {} variants are required", MAX_VARIANTS)
        raise InputError([make_problem(document, ("grid",), problem, str(len(pairs)))])
    for number, (own, point) in enumerate(pairs, start=1):
        name = " and ".join(filter(None, (own, point)))
        try:
            patches = [*_read_patches(document, ("variants", own)), *swept.get(point, ())]
            scenario = load(patches)
        except InputError as error:
            problems[name] = error.problems
            continue
        # The variant's name comes first, so that it also begins the name of the variant's folder.
        title = f"{name}: {base.name}"
        scenario = replace(scenario, name=title, settings={**scenario.settings, "scenario": title})
        subfolder = f"variant-{number}"
        written, files = _resolve_variant(
            document, own, patches, map_folder, subfolder, base.files, scenario.files
        )
        variants.append(Variant(name, scenario, written, files))
    if problems:
        raise InputError(sort_problems(_merge_problems(problems, len(pairs))))
    # A variant can use other columns or sheets of a file than the scenario without variants does.
    widened = merge_copies(base.files, (each.scenario.files for each in variants))
    return attach_variants(base, [replace(each, files={**each.files, **widened}) for each in variants])


def attach_variants(base: Scenario, variants: Sequence[Variant]) -> Scenario:
    """Return a scenario with these variants, whose warnings replace its own."""
    warnings = _merge_problems({each.name: each.scenario.warnings for each in variants}, len(variants))
    return replace(base, variants=tuple(variants), warnings=tuple(warnings))


def split_grid(
    scenario: Document, problems: Iterable[Problem]
) -> tuple[Document, dict[str, tuple[Patch, ...]]]:
    """Take the keys that options may not change out of a grid, and combine them into variants.

    Return the scenario with the rest of its grid, and each variant's changes by its name. ``problems``
    are those of loading the whole grid as options, and name the keys that only this market refuses.
    """
    refused = [
        f"{each.problem.args[0]}."
        for each in problems
        if isinstance(each.problem, LazyMessage) and each.problem.template == SHARED_KEY_MESSAGE
    ]
    refused += [f"market.{key}." for key in SHARED_MARKET_KEYS]
    grid = scenario.data.get("grid", {})
    shared = {
        path: grid[path]
        for path in grid
        if any(f"{path}.".startswith(key) or key.startswith(f"{path}.") for key in refused)
    }
    rest = {path: grid[path] for path in grid if path not in shared}
    combined = expand_grid(scenario, shared, ()) if shared else {}
    short = {" and ".join(map(name_variant, patches)): patches for patches in combined.values()}
    variants = short if len(short) == len(combined) else combined
    return replace(scenario, data=scenario.data | {"grid": rest}), variants


def _read_patches(document: Document, loc: Loc) -> list[Patch]:
    """Read the edits that define one alternative set of assumptions.

    The edits are given as ``set`` and ``remove``, or as a list of ``PATH=VALUE``.
    """
    entry = get_nested(document.data, loc)
    if not isinstance(entry, list):
        return [*read_shared_patches(document, loc), *read_removals(document, loc)]
    patches = []
    for number, setting in enumerate(entry):
        place = document.where((*loc, number))
        try:
            patches.append(replace(parse_setting(setting), place=place))
        except InputError as error:
            at = replace(error.problems[0], file=place.file, line=place.line, column=place.column)
            raise InputError([replace(at, found=at.found or setting)]) from None
    return patches


def _merge_problems(by_variant: Mapping[str, Iterable[Problem]], count: int) -> list[Problem]:
    """Merge the errors and warnings from all scenario variants into one list.

    A problem that affects only some of the variants is labelled with their names.
    """
    names: dict[Problem, list[str]] = {}
    for name, problems in by_variant.items():
        for problem in dict.fromkeys(problems):
            names.setdefault(problem, []).append(name)
    return [
        problem
        if len(variants) == count
        else replace(
            problem,
            problem=lazy_format("{} (in variant {})", lazy_format(problem.problem), join_names(variants)),
        )
        for problem, variants in names.items()
    ]


def _resolve_variant(
    document: Document,
    name: str,
    patches: Sequence[Patch],
    map_folder: Path | None,
    subfolder: str,
    shared: Mapping[str, bytes],
    own: Mapping[str, bytes],
) -> tuple[dict[str, Any], dict[str, bytes]]:
    """Return the settings and files to save for one alternative set of assumptions.

    The files keep their names in a subfolder, so the saved scenario reproduces each variant's run id.

    Parameters
    ----------
    shared, own : the files of the scenario without variants, and of the variant's scenario.
    """
    copies = {source: own[copy] for source, copy in index_copies(own).items()}
    content = dict(shared)
    folder = f"{FILES_FOLDER}/{subfolder}"
    map_files = DataFileCollector(map_folder, content, {}, copies.__getitem__, f"{folder}/map")
    market_files = DataFileCollector(document.folder, content, document.attached, copies.__getitem__, folder)

    def relocate(patch: Patch) -> Any:
        files = market_files if patch.parts[0] == "market" else map_files
        return files.relocate_patch(patch.path, to_saved_value(patch.path, patch.value))

    entry = {
        "description": get_nested(document.data, ("variants", name, "description")),
        **write_shared_changes(
            (patch.path, relocate(patch)) for patch in patches if patch.value is not REMOVE
        ),
        "remove": [patch.path for patch in patches if patch.value is REMOVE],
    }
    added = {copy: content[copy] for copy in content if copy not in shared}
    return {key: value for key, value in entry.items() if value}, added
