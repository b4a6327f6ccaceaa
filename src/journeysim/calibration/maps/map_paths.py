"""Where a fitted map and its companions go, and which existing files a fit may take for its own."""

from __future__ import annotations

import os
import re
import zlib
from collections.abc import Mapping
from pathlib import Path

from journeysim.calibration.maps.bank_folder import SETTINGS_FILE, get_generated_folder, is_map_file
from journeysim.language import gettext_noop, lazy_format
from journeysim.migration.earlier_outputs import list_fitted_files
from journeysim.tables.column_names import CUSTOM_NAMES_FILE
from journeysim.tables.logs.branches import make_branch_key
from journeysim.utils.default_outputs import FileTest, find_output, has_receipt, iter_names
from journeysim.utils.files import read_text_leniently

_RESERVED_FILES = (SETTINGS_FILE, CUSTOM_NAMES_FILE, "behaviour.yaml")
"""YAML file names in a bank folder that the program uses itself, in lower case to match branch keys."""
_WINDOWS_DEVICE = re.compile(r"con|prn|aux|nul|(com|lpt)[0-9¹²³]")
"""File names that Windows reserves for devices, whatever the extension."""
_MAX_STEM_BYTES = 120
"""Maximum length of a map's file stem. File systems allow 255 bytes, and generated files add suffixes."""
_FIT_HEADER = re.compile(
    r"(?m)^\s*# .*(Fitted by journeysim|（journeysim）根据|A starter map from|生成的初始旅程图)"
)
"""The comment with which a fitted map or a starter map begins, in each language."""
_MAP_SECTION = re.compile(r"\btouchpoints\W*:")


def get_companion_path(path: Path, suffix: str) -> Path:
    """Return the default path of a map's companion, such as ``fitted`` for its unedited copy."""
    return get_generated_folder(path) / f"{path.stem}-{suffix}{path.suffix}"


def is_fitted_map(path: Path) -> bool:
    """Return whether a file is a map that a fit wrote, however it was edited since."""
    text = read_text_leniently(path)
    if _FIT_HEADER.search(text):
        return True
    return bool(_MAP_SECTION.search(text) and _FIT_HEADER.search(read_fitted_copy(path)))


def read_fitted_copy(path: Path) -> str:
    """Return the text of a map's unedited copy, or an empty string if it has none."""
    text = read_text_leniently(_find_copy(path))
    return text if _MAP_SECTION.search(text) else ""


def _find_copy(path: Path) -> Path:
    return find_output(get_companion_path(path, "fitted"))


def choose_map(default: Path) -> Path:
    """Return the first name that is free or holds a fitted map, which is refitted with its edits."""
    return next(path for path in iter_names(default) if not os.path.lexists(path) or is_fitted_map(path))


def recognise_earlier_files(path: Path) -> FileTest:
    """Return a test for the files of a map whose last fit left no receipts."""
    copy, files = _find_copy(path), set[Path]()
    texts = filter(_FIT_HEADER.search, map(read_text_leniently, (copy, path)))
    if not has_receipt(copy) and (text := next(texts, None)):
        companions = (copy, get_companion_path(path, "before"))
        fitted = (each for each in companions if _FIT_HEADER.search(read_text_leniently(each)))
        files = list_fitted_files(path, text, fitted)
    return lambda file: file in files


def get_map_path(bank: Path, branch: str) -> Path:
    """Return the path of a branch's journey map, avoiding reserved names and files that no fit wrote."""
    default = get_default_map_path(bank, branch)
    spare = _get_spare_path(bank, make_branch_key(branch))
    if is_fitted_map(default) or not (os.path.lexists(default) or is_fitted_map(spare)):
        return default
    return choose_map(spare)


def get_default_map_path(bank: Path, branch: str) -> Path:
    """Return the path named after a branch or, if that is unusable and holds no map, its spare path."""
    key = make_branch_key(branch)
    plain = bank / f"{key}.yaml"
    is_reserved = plain.name in _RESERVED_FILES or _WINDOWS_DEVICE.fullmatch(key)
    is_usable = 0 < len(key.encode()) <= _MAX_STEM_BYTES and not is_reserved
    return plain if is_usable or is_map_file(plain) else _get_spare_path(bank, key)


def _get_spare_path(bank: Path, key: str) -> Path:
    """Return a path with a suffix after two hyphens, which is in no other branch's key."""
    if len(key.encode()) <= _MAX_STEM_BYTES:
        return bank / f"{key or 'unnamed'}--branch.yaml"
    start = key.encode()[:_MAX_STEM_BYTES].decode(errors="ignore").rstrip("-")
    return bank / f"{start}--{zlib.crc32(key.encode()):08x}.yaml"


def find_obsolete_maps(bank: Path, former: Mapping[str, str]) -> dict[str, str]:
    """Warn about duplicate journey maps that are left over after a branch relocated.

    Such maps were fitted before the move was declared.

    The warnings are returned by file name.
    """
    replacements = {get_map_path(bank, new): get_map_path(bank, old) for new, old in former.items()}
    text = gettext_noop(
        "this branch now uses the map {}: copy your manual edits into that map, then delete this one"
    )
    return {
        path.name: lazy_format(text, other.name) for path, other in replacements.items() if path.is_file()
    }
