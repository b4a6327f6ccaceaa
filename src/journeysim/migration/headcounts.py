"""Stored scenarios in which a plain ``count`` replaced a group's shifts, and must go on doing so."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from journeysim.journey.yaml.document import Document, get_entries, with_nested

_FIRST_RESULTS_WITH_KEPT_SHIFTS = 39


def migrate_plain_counts(scenario: Document) -> Document:
    """Return a stored scenario whose changes name the shifts that their counts replaced."""
    if scenario.writer is None or scenario.writer.results >= _FIRST_RESULTS_WITH_KEPT_SHIFTS:
        return scenario
    data = scenario.data
    ends = tuple(f"staff.{name}" for name in _iter_rostered_groups(data))
    named = [(section, name) for section in ("options", "variants") for name in get_entries(data, section)]
    for loc in ((), *named):
        entry = get_entries(data, *loc)
        counts = (path for path, value in get_entries(entry, "set").items() if _is_plain(value))
        groups = (path.removesuffix(".count") for path in counts)
        if removals := [f"{group}.shifts" for group in groups if group.replace('"', "").endswith(ends)]:
            paths = list(dict.fromkeys([*entry.get("remove", ()), *removals]))
            data = with_nested(data, (*loc, "remove"), paths)
    return replace(scenario, data=data)


def _is_plain(value: Any) -> bool:
    return type(value) is int and value > 0


def _iter_rostered_groups(data: Any) -> Iterator[str]:
    """Yield the groups in a scenario's maps that have shifts or contracts, and no count of their own."""
    for name, group in get_entries(data, "staff").items():
        keys = get_entries(group).keys()
        if keys & {"shifts", "people"} and (
            "count" not in keys or "instead_of" in get_entries(group, "count")
        ):
            yield name
    for value in get_entries(data).values():
        yield from _iter_rostered_groups(value)
