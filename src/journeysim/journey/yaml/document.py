"""A YAML file as plain data with the position of each value, and helpers for such nested data."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from importlib import metadata
from pathlib import Path
from typing import Any, NamedTuple

from journeysim.errors import Problem
from journeysim.language import lazy_format
from journeysim.migration.key_notes import FormerKey
from journeysim.migration.keys import QUESTIONS, KeyStatus, find_file_section, look_up_key, look_up_keys

Loc = tuple[str | int, ...]
"""The location of a value in a document, as the sequence of keys and list indices that lead to it."""


@dataclass(frozen=True, order=True)
class FilePosition:
    """A position in a file. ``line`` and ``column`` start at 1 and are 0 if unknown."""

    file: str
    line: int = 0
    column: int = 0


class NodePosition(NamedTuple):
    """The file positions of a value and its key. List items and the document root have no key."""

    value: FilePosition
    key: FilePosition | None = None
    # The user's spelling of the last keys of the value's location, if it can differ; see `adopt_names`.
    written: tuple[str, ...] = ()
    set_at: str = ""  # the path under ``set`` that put the value here, if any
    origin: Loc = ()  # where the user wrote the value, if it has been moved
    percentage: str = ""  # the text that the user wrote for a share, if it has been made a number
    typed: str = ""  # the text of a value that has been respelt, or of a number such as 90.000


class Implied(NamedTuple):
    """A value that the completion of a short map has put into a document."""

    value: Any
    written: Any  # the short form that the value replaces, or None
    default: str  # the kind of assumption that the value makes, if any


@dataclass(frozen=True)
class Document:
    """The content of a YAML file as plain data, with the source position of each value."""

    data: Any  # dicts (string keys, in file order), lists, str, int, float and bool; never None
    file: str  # the file name to show in messages
    # The folder in which to look for data files; None if the text did not come from a file.
    folder: Path | None = None
    marks: Mapping[Loc, NodePosition] = field(default_factory=dict, repr=False)  # positions by location
    # Locations of values that were omitted because the reader found a problem with them.
    refused: frozenset[Loc] = frozenset()
    # Problems to report if a string is rejected whose lines look like entries with wrong spacing or
    # punctuation, or if the stand-in is rejected for a form that could not be translated.
    unspaced: Mapping[Loc, tuple[Problem, ...]] = field(default_factory=dict, repr=False)
    writer: WriterVersion | None = None  # the journeysim version that wrote the file, if stated
    # Contents of data files that exist only in memory, such as a network passed from Python, by name.
    attached: Mapping[str, bytes] = field(default_factory=dict, repr=False)
    section: str = ""  # what the top of the document is, such as ``Journey``; see `migration.keys`
    implied: Mapping[Loc, Implied] = field(default_factory=dict, repr=False)  # see `complete_map`
    former_keys: tuple[FormerKey, ...] = field(default=(), repr=False)  # what `adopt_names` has found

    @property
    def path(self) -> Path | None:
        """The file that the document was read from, if any."""
        return None if self.folder is None else self.folder / Path(self.where(()).file).name

    def is_default(self, loc: Loc) -> bool:
        """Return whether a value was filled in, and not written in any form."""
        return loc in self.implied and self.implied[loc].written is None

    def spell(self, loc: Loc) -> Loc:
        """Return a location with its keys as the user wrote them, or else with their current names."""
        keys = list(loc)
        for depth in range(1, len(loc) + 1):
            written = self.marks[loc[:depth]].written if loc[:depth] in self.marks else ()
            for index, key in zip(reversed(range(depth)), reversed(written), strict=False):
                keys[index] = key if isinstance(loc[index], str) else loc[index]
        return tuple(keys)

    def trace(self, loc: Loc) -> Loc:
        """Return a location as the user wrote it, even if its value has been moved since."""
        depth = next((n for n in range(len(loc), 0, -1) if loc[:n] in self.marks), 0)
        origin = self.marks[loc[:depth]].origin if depth else ()
        return (*origin, *loc[depth:]) if origin else self.spell(loc)

    def copy_marks(self, source: Loc, target: Loc) -> Document:
        """Return a document in which errors at ``target`` point to what was written at ``source``."""
        part = self.part(source)
        marks = {
            (*target, *at): mark._replace(
                origin=self.trace((*source, *at)), written=mark.written if at else ()
            )
            for at, mark in part.marks.items()
        }
        refused = self.refused | {(*target, *at) for at in part.refused}
        return replace(self, marks={**self.marks, **marks}, refused=refused)

    def where(self, loc: Loc) -> FilePosition:
        """Return the position in the file of the value at a given path.

        For a mapping or list, return the position of its key. If the location is unknown, use the nearest
        enclosing one.
        """
        while loc and loc not in self.marks:
            loc = loc[:-1]
        mark = self.marks.get(loc, NodePosition(FilePosition(self.file)))
        is_block = isinstance(get_nested(self.data, loc), dict | list)
        return mark.key if mark.key is not None and is_block else mark.value

    def where_key(self, loc: Loc) -> FilePosition:
        """Return the line and column of a key in the YAML file, rather than those of its value."""
        mark = self.marks.get(loc)
        return self.where(loc) if mark is None or mark.key is None else mark.key

    def part(self, loc: Loc) -> Document:
        """Extract one section of a YAML document as a new document, keeping its line numbers.

        The section is the value at ``loc``.
        """
        depth = len(loc)
        marks = {old[depth:]: mark for old, mark in self.marks.items() if old[:depth] == loc}
        refused = frozenset(old[depth:] for old in self.refused if old[:depth] == loc)
        section = look_up_keys(self.section, loc)[-1].section if loc else self.section
        return Document(get_nested(self.data, loc), self.file, self.folder, marks, refused, section=section)


def adopt_names(document: Document, problems: list[Problem], section: str = "") -> Document:
    """Translate a document's keys and paths to their current names, remembering their spelling for errors.

    A key that no longer exists is dropped if it stands in a file, and otherwise left to be rejected.
    Translating a document again changes nothing.

    Parameters
    ----------
    problems : receives an error for each key that a mapping has under both of its names.
    section : what the top of the document is; by default, its keys tell.
    """
    section = section or find_file_section(document.data)
    translator = _Translator(document, problems)

    def relocate(loc: Loc) -> Loc:
        return tuple(key.current for key in look_up_keys(section, loc))

    data = translator.translate(document.data, section, (), ())
    marks: dict[Loc, NodePosition] = {}
    for loc, mark in document.marks.items():
        marks.setdefault(relocate(loc), mark)
    for loc, key in translator.spelt.items():
        mark = marks.get(loc) or NodePosition(replace(document, data=data, marks=marks).where(loc))
        marks[loc] = mark._replace(written=mark.written or (key,))
    return replace(
        document,
        data=data,
        marks=marks,
        refused=frozenset(map(relocate, document.refused)),
        unspaced={relocate(loc): found for loc, found in document.unspaced.items()},
        section=section,
        former_keys=(*document.former_keys, *translator.former_keys),
    )


@dataclass
class _Translator:
    """Translation of a document's data, which records the former keys that it meets."""

    document: Document
    problems: list[Problem]
    spelt: dict[Loc, str] = field(default_factory=dict)  # the former name of each key, by its new location
    former_keys: list[FormerKey] = field(default_factory=list)

    def translate(self, data: Any, section: str, loc: Loc, as_written: Loc) -> Any:
        """Return the data at a location with today's keys."""
        if isinstance(data, list | tuple) and section:
            return self._translate_items(data, section, loc, as_written)
        if isinstance(data, str) and section == QUESTIONS:
            self._adopt(data, status := look_up_key(section, data), loc, as_written)
            return status.current
        if not (isinstance(data, Mapping) and section):
            return data
        entries: dict[Any, Any] = {}
        for key, value in data.items():
            status = look_up_key(section, key)
            places = (*loc, status.current), (*as_written, key)
            if status.current in entries:
                self._refuse_second_name(*places)
            elif self._adopt(key, status, *places):
                entries[status.current] = self.translate(value, status.section, *places)
        return entries

    def _translate_items(self, items: Iterable[Any], section: str, loc: Loc, as_written: Loc) -> list[Any]:
        kept: list[Any] = []
        for number, item in enumerate(items):
            places = (*loc, len(kept)), (*as_written, number)
            if not (isinstance(item, str) and section.startswith(".")):
                kept.append(self.translate(item, section, *places))
            elif self._adopt(item, status := look_up_key(section, item), *places):
                kept.append(status.current)
        return kept

    def _adopt(self, key: Any, status: KeyStatus, loc: Loc, as_written: Loc) -> bool:
        """Record a key if it is a former one, and return whether it stays."""
        if key == status.current and not status.is_removed:
            return True
        place = self.document.where_key(as_written)
        is_in_file = as_written in self.document.marks and place.line > 0
        if is_in_file:
            self.former_keys.append(FormerKey(place.file, place.line, place.column, key, status))
        if is_in_file and status.is_removed:
            return False
        self.spelt[loc] = key
        return True

    def _refuse_second_name(self, loc: Loc, as_written: Loc) -> None:
        place, path = self.document.where_key(as_written), format_loc(as_written)
        first = self.spelt.get(loc, loc[-1])
        problem = lazy_format("{} and {} are two names for the same key", first, as_written[-1])
        hint = lazy_format("keep only {}", loc[-1])
        self.problems.append(Problem(place.file, place.line, place.column, path, problem, "", hint))


def get_entries(data: Any, *loc: str | int) -> dict[str, Any]:
    """Return the mapping at ``loc`` in unvalidated YAML data, or an empty one."""
    entries = get_nested(data, loc)
    return entries if isinstance(entries, dict) else {}


def get_nested(data: Any, loc: Iterable[str | int]) -> Any:
    """Return the value at ``loc`` in nested dictionaries and lists, or None if it does not exist."""
    for part in loc:
        if isinstance(data, dict):
            data = data.get(part)
        elif isinstance(data, list) and isinstance(part, int) and 0 <= part < len(data):
            data = data[part]
        else:
            return None
    return data


def with_nested(data: Any, loc: Loc, value: Any) -> Any:
    """Return nested data with one value set or, for None, removed. Unchanged parts are shared."""
    if not loc:
        return value
    changed: Any = data.copy() if isinstance(data, dict | list) else {}
    changed[loc[0]] = with_nested(get_nested(data, loc[:1]), loc[1:], value)
    if changed[loc[0]] is None:
        del changed[loc[0]]
    return changed


def rewrite_values(data: Any, rule: Callable[[str, Any], Any], path: str = "") -> Any:
    """Return nested data with each value replaced by what a rule makes of its dotted path and itself."""
    if isinstance(data, dict):
        data = {key: rewrite_values(value, rule, f"{path}.{key}") for key, value in data.items()}
    elif isinstance(data, list):
        data = [rewrite_values(value, rule, path) for value in data]
    return rule(path, data)


def overlaps_any(loc: Loc, others: Iterable[Loc]) -> bool:
    """Return whether a path in a document equals, contains or lies within any of the other paths."""
    return any(other[: len(loc)] == loc or loc[: len(other)] == other for other in others)


def format_loc(loc: Iterable[str | int]) -> str:
    """Format the location of a value in a YAML document as a dotted path, such as ``queues.main``.

    Names that contain a dot or a space are quoted.
    """
    path = ""
    for part in loc:
        if isinstance(part, int):
            path += f"[{part + 1}]"
        else:
            name = f'"{part}"' if re.search(r'[.\s"\[\]=]', part) or not part else part
            path += f".{name}" if path else name
    return path


_WRITTEN_BY_LINE = re.compile(r"# Written by journeysim (\d+(?:\.\d+)*), RESULTS (\d+)")


@dataclass(frozen=True)
class WriterVersion:
    """The version of journeysim that wrote a saved scenario, as stated in its first line.

    It includes the ``RESULTS`` number. The line is a YAML comment, because older versions would reject an
    unknown key.
    """

    version: str
    results: int

    @classmethod
    def here(cls, results: int) -> WriterVersion:
        """Return the version of the running program."""
        return cls(metadata.version("journeysim"), results)

    @classmethod
    def of(cls, text: str) -> WriterVersion | None:
        """Return the version stated in the first line of a text, or None if there is none."""
        match = _WRITTEN_BY_LINE.match(text)
        return match and cls(match[1], int(match[2]))

    def signed(self, text: str) -> str:
        """Return the text with a header line that gives the journeysim version."""
        return f"# Written by journeysim {self.version}, RESULTS {self.results}\n{text}"

    def is_newer_than(self, other: WriterVersion) -> bool:
        """Return whether this version of journeysim is newer than another.

        A version is newer if its version number or its ``RESULTS`` number is higher.
        """
        return self._version_parts > other._version_parts or self.results > other.results

    @property
    def _version_parts(self) -> list[int]:
        return [int(number) for number in re.findall(r"\d+", self.version)]
