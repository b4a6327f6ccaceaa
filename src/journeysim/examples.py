"""Shipped scenarios, maps and lessons, and which file a name such as ``lunch-hour`` means."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from pathlib import Path

EXAMPLE_KINDS = ("scenarios", "journeys", "lessons")
"""Folders whose files can be called by name."""

_PACKAGED_DIR = Path(__file__).parent / "shipped"
SHIPPED_DIR = _PACKAGED_DIR if _PACKAGED_DIR.is_dir() else Path(__file__).parents[2]
"""Where these folders lie: in the package if it comes from a wheel, else in the project."""


def resolve_file(path: str | Path, kind: str = EXAMPLE_KINDS[0]) -> Path:
    """The file that a path or a name means; the path itself if there is none.

    The working folder and its folders of these kinds are searched before the shipped files.

    Parameters
    ----------
    path : such as ``lunch-hour``, ``lunch-hour.yaml`` or ``scenarios/lunch-hour.yaml``.
    kind : one of `EXAMPLE_KINDS`, which wins where files of several kinds have the same name.
    """
    path = Path(path)
    local = _find_first_existing([path, *_add_yaml_suffix(path), *_list_candidate_paths(path, kind)])
    return local or find_shipped_file(path, kind) or resolve_recorded_map(path)


def resolve_recorded_map(path: Path) -> Path:
    """The path; where the second map of ``fit`` is missing, the first, which has its days too."""
    first = path.with_name(path.name.replace("-recorded.", ".")) if path.name else path
    return _find_first_existing([path, first]) or path


def find_shipped_file(path: str | Path, kind: str = EXAMPLE_KINDS[0]) -> Path | None:
    """The shipped file of a name, whatever the working folder has; see `resolve_file`."""
    return _find_first_existing(
        SHIPPED_DIR / candidate for candidate in _list_candidate_paths(Path(path), kind)
    )


def resolve_records_file(path: Path) -> Path:
    """Records that a path means; where there are none, the shipped ones of that name."""
    shipped = SHIPPED_DIR / "journeys" / "data" / path.name
    return shipped if path.name and not path.exists() and shipped.is_file() else path


def is_shipped(path: str | Path) -> bool:
    """Whether a name means a shipped file rather than one of the working folder."""
    file = resolve_file(path)
    return file != Path(path) and file.is_relative_to(SHIPPED_DIR)


def _add_yaml_suffix(path: Path) -> list[Path]:
    """The path with ``.yaml`` at its end; nothing for a path without a name, such as ``.``."""
    return [path if path.suffix == ".yaml" else path.with_name(f"{path.name}.yaml")] if path.name else []


def _list_candidate_paths(path: Path, kind: str) -> list[Path]:
    """Where a file of this name could lie in the folders of `EXAMPLE_KINDS`, that of ``kind`` first."""
    folders = sorted(EXAMPLE_KINDS, key=lambda folder: folder != kind)
    allowed = [folder for folder in folders if str(path.parent) in (".", folder)]
    return [Path(folder, file.name) for file in _add_yaml_suffix(path) for folder in allowed]


def _find_first_existing(paths: Iterable[Path]) -> Path | None:
    try:
        return next((path for path in paths if path.exists()), None)
    except OSError:  # a name longer than any file's
        return None


def collect_referenced_files(file: Path) -> list[Path]:
    """A shipped file and all that it names: map, data, schema, translations, the next lesson."""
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
            # Without this file a lesson simulates its years anew, which takes minutes.
            names = [
                *re.findall(r"[\w.]+/[\w./-]+\w", text),
                *(f"{name}.yaml" for name in lessons),
                "data/years.json",
            ]
            referenced = [Path(os.path.normpath(path.parent / name)) for name in names]
            pending += [path for path in referenced if path.is_file() and path.is_relative_to(SHIPPED_DIR)]
            pending += path.parent.glob(f"{path.stem}.*.yaml")
    return files


def list_shipped_names(kind: str) -> list[str]:
    """Names of the shipped files of a kind, without translations."""
    return sorted(file.stem for file in (SHIPPED_DIR / kind).glob("*.yaml") if "." not in file.stem)
