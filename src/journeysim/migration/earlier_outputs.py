"""Recognition of the outputs of releases up to 1.3, which stored no receipts."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from journeysim.utils.default_outputs import RECEIPTS_FOLDER
from journeysim.utils.files import read_json_object, read_text_leniently

_DATA_FILE = re.compile(r'file: "?([^"\n]+?-(?:arrivals|patience|roster)\.csv)')


def list_fitted_files(map_path: Path, fitted_text: str, companions: Iterable[Path]) -> set[Path]:
    """Return the files of a fitted map that count as outputs although they have no receipt.

    These are the data files to which it still refers, the map of the recorded days if that uses them too, and
    its ``companions``. ``fitted_text`` is the map as the fit wrote it.
    """
    if RECEIPTS_FOLDER in fitted_text:  # which the header of every newer map mentions
        return set()
    names = _find_data_files(fitted_text)
    if map_path.exists():
        names &= _find_data_files(read_text_leniently(map_path))
    files = {map_path.parent / name for name in names}
    recorded = map_path.with_stem(f"{map_path.stem}-recorded")
    if names & _find_data_files(read_text_leniently(recorded)):
        files.add(recorded)
    return files | set(companions)


def _find_data_files(map_text: str) -> set[str]:
    return {name.replace("\\\\", "/") for name in _DATA_FILE.findall(map_text)}  # as written on Windows


def holds_verdicts(path: Path) -> bool:
    """Return whether a file is the history of a map's backtests."""
    return _holds_entries(path, "months", {"from", "until"})


def holds_forecasts(path: Path) -> bool:
    """Return whether a file has the forecasts of a scenario in a bank folder."""
    return _holds_entries(path, "promises", {"option", "today", "share"})


def holds_month_summary(path: Path) -> bool:
    """Return whether a file is the summary of a bank's latest review."""
    document = read_json_object(path)
    return document.keys() <= {"en", "zh", "since"} and _has_keys(document.get("en"), {"bank", "sections"})


def _holds_entries(path: Path, key: str, fields: set[str]) -> bool:
    document = read_json_object(path)
    if document.keys() != {key} or not isinstance(document[key], list):
        return False
    return all(_has_keys(entry, fields) for entry in document[key])


def _has_keys(entry: object, keys: set[str]) -> bool:
    return isinstance(entry, dict) and keys <= entry.keys()


def migrate_month_summary(summary: dict[str, Any]) -> dict[str, Any]:
    """Return the saved summary of a bank's month, in which a table's caption was its title before 0.8."""
    if figures := summary.get("figures"):
        return summary | {"figures": {"caption": figures.get("title")} | figures}
    return summary
