"""Lookup of bundled scenarios, maps and lessons, and resolution of names such as ``lunch-hour``."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Iterable
from pathlib import Path
from types import ModuleType
from typing import NoReturn

DEFAULT_MAP = "city-branch"
"""The example that the web pages show if the user names no map."""
EXAMPLE_KINDS = ("scenarios", "journeys", "lessons")
"""The folders whose files can be referred to by name alone."""

_PACKAGED_DIR = Path(__file__).parent / "shipped"
SHIPPED_DIR = _PACKAGED_DIR if _PACKAGED_DIR.is_dir() else Path(__file__).parents[2]
"""The parent of the example folders: inside the package for a wheel, and otherwise the project root."""


def resolve_file(path: str | Path, kind: str = EXAMPLE_KINDS[0]) -> Path:
    """Resolve a path or an example's name to an existing file, or return the path if none is found.

    The working directory and its example subfolders are searched before the bundled files.

    Parameters
    ----------
    path : a path or name, such as ``lunch-hour``, ``lunch-hour.yaml`` or ``scenarios/lunch-hour.yaml``.
    kind : one of `EXAMPLE_KINDS`, which takes precedence if several kinds have a file with this name.
    """
    path = Path(path)
    local = _find_first_existing([path, *_add_yaml_suffix(path), *_list_candidate_paths(path, kind)])
    return local or find_shipped_file(path, kind) or resolve_recorded_map(path)


def resolve_recorded_map(path: Path) -> Path:
    """Return the path of the example journey map that replays recorded days.

    If ``NAME-recorded.yaml`` does not exist, ``NAME.yaml`` is used, which also has the recorded days.
    """
    first = path.with_name(path.name.replace("-recorded.", ".")) if path.name else path
    return _find_first_existing([path, first]) or path


def find_shipped_file(path: str | Path, kind: str = EXAMPLE_KINDS[0]) -> Path | None:
    """Return the bundled file with a given name, ignoring the working directory, or None."""
    return _find_first_existing(
        SHIPPED_DIR / candidate for candidate in _list_candidate_paths(Path(path), kind)
    )


def resolve_records_file(path: Path) -> Path:
    """Return the path of a records file, or the bundled file of that name if the path does not exist."""
    shipped = SHIPPED_DIR / "journeys" / "data" / path.name
    return shipped if path.name and not path.exists() and shipped.is_file() else path


def is_shipped(path: str | Path) -> bool:
    """Return whether a name resolves to a bundled file and not to one in the working directory."""
    file = resolve_file(path)
    return file != Path(path) and file.is_relative_to(SHIPPED_DIR)


def _add_yaml_suffix(path: Path) -> list[Path]:
    """Add the suffix ``.yaml`` to a path if it is missing.

    The result is a list with that one path, or an empty list for a path such as ``.``.
    """
    return [path if path.suffix == ".yaml" else path.with_name(f"{path.name}.yaml")] if path.name else []


def _list_candidate_paths(path: Path, kind: str) -> list[Path]:
    """Return the paths at which to look for a bundled example file.

    The folder named by ``kind`` comes first.
    """
    folders = sorted(EXAMPLE_KINDS, key=lambda folder: folder != kind)
    allowed = [folder for folder in folders if str(path.parent) in (".", folder)]
    return [Path(folder, file.name) for file in _add_yaml_suffix(path) for folder in allowed]


def _find_first_existing(paths: Iterable[Path]) -> Path | None:
    try:
        return next((path for path in paths if path.exists()), None)
    except OSError:  # the name is too long for the file system
        return None


def collect_referenced_files(file: Path) -> list[Path]:
    """Return a bundled file and its dependencies: map, data, schema, translations and next lesson."""
    files: list[Path] = []
    pending = [file]
    while pending:
        path = pending.pop()
        if path in files:
            continue
        files.append(path)
        if path.suffix == ".yaml":
            text = path.read_text(encoding="utf-8")
            lessons = re.findall(r"^(?:extends|then): ([\w-]+)", text, re.MULTILINE)
            names = [*re.findall(r"[\w.]+/[\w./-]+\w", text), *(f"{name}.yaml" for name in lessons)]
            referenced = [Path(os.path.normpath(path.parent / name)) for name in names]
            pending += [path for path in referenced if path.is_file() and path.is_relative_to(SHIPPED_DIR)]
            pending += path.parent.glob(f"{path.stem}.*.yaml")
    return files


def list_shipped_names(kind: str) -> list[str]:
    """Return the names of the bundled example files of one type, excluding translations."""
    return sorted(file.stem for file in (SHIPPED_DIR / kind).glob("*.yaml") if "." not in file.stem)


class _ModuleWithHint(ModuleType):
    def __call__(self, *_: object, **__: object) -> NoReturn:
        raise TypeError('a module cannot be called; use journeysim.examples.list_shipped_names("scenarios")')


sys.modules[__name__].__class__ = _ModuleWithHint  # people try journeysim.examples()
