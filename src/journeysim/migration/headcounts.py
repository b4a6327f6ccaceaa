"""Stored scenarios in which a plain ``count`` replaced a group's shifts, and must go on doing so."""

from __future__ import annotations

import copy
from collections.abc import Iterator
from typing import Any

_FIRST_RESULTS_WITH_KEPT_SHIFTS = 39


def migrate_plain_counts(stored: Any, results: int) -> Any:
    """Return a stored scenario whose changes name the shifts that their counts replaced."""
    ends = tuple(f"staff.{name}" for name in _iter_rostered_groups(stored))
    if results >= _FIRST_RESULTS_WITH_KEPT_SHIFTS or not ends:
        return stored
    data = copy.deepcopy(stored)
    for entry in (data, *_get_part(data, "options").values(), *_get_part(data, "variants").values()):
        counts = (path for path, value in _get_part(entry, "set").items() if type(value) is int and value > 0)
        groups = (path.removesuffix(".count") for path in counts)
        if removals := [f"{group}.shifts" for group in groups if group.replace('"', "").endswith(ends)]:
            entry["remove"] = list(dict.fromkeys([*entry.get("remove", ()), *removals]))
    return data


def _get_part(data: Any, key: str) -> dict[str, Any]:
    """Return the mapping under a key, or an empty one."""
    part = data.get(key) if isinstance(data, dict) else None
    return part if isinstance(part, dict) else {}


def _iter_rostered_groups(data: Any) -> Iterator[str]:
    """Yield the groups in a scenario's maps that have shifts or contracts, and no count of their own."""
    for name, group in _get_part(data, "staff").items():
        has_shifts = _get_part(group, "shifts") or _get_part(group, "people")
        if has_shifts and ("count" not in group or "instead_of" in _get_part(group, "count")):
            yield name
    for value in data.values() if isinstance(data, dict) else ():
        yield from _iter_rostered_groups(value)
