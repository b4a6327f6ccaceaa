"""The notes that tell the user which keys of a file have been renamed or removed."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import groupby
from typing import NamedTuple

from journeysim.errors import Problem
from journeysim.language import join_with_commas, lazy_format
from journeysim.migration.keys import KeyStatus


class FormerKey(NamedTuple):
    """A key or path of an earlier release, with its position in a file."""

    file: str
    line: int
    column: int
    written: str
    status: KeyStatus


def note_former_keys(keys: Iterable[FormerKey]) -> Iterator[Problem]:
    """Yield for each file one note about its renamed keys, and one about those that were dropped."""
    for file, group in groupby(sorted(set(keys)), key=lambda key: key.file):
        own = list(group)
        if renamed := [key for key in own if not key.status.is_removed]:
            problem = lazy_format("some keys have new names: {}", _list_keys(renamed))
            yield Problem(file, renamed[0].line, renamed[0].column, "", problem)
        if removed := [key for key in own if key.status.is_removed]:
            problem = lazy_format("these keys no longer exist and were ignored: {}", _list_keys(removed))
            yield Problem(file, removed[0].line, removed[0].column, "", problem)


def _list_keys(keys: Iterable[FormerKey]) -> str:
    """Name each key once, with all its lines."""
    lines: dict[tuple[str, KeyStatus], dict[str, None]] = {}
    for key in keys:
        lines.setdefault((key.written, key.status), {})[str(key.line)] = None
    return join_with_commas([_describe_key(*key, list(numbers)) for key, numbers in lines.items()])


def _describe_key(written: str, status: KeyStatus, lines: list[str]) -> str:
    numbers = join_with_commas(lines)
    place = lazy_format("on lines {}", numbers) if len(lines) > 1 else lazy_format("on line {}", numbers)
    if not status.is_removed:
        return lazy_format("{} is now {} ({})", written, status.current, place)
    if status.replacement:
        return lazy_format("{} ({}; see {})", written, place, status.replacement)
    return lazy_format("{} ({})", written, place)
