"""Reads YAML strictly: YAML 1.2 scalars, no surprises, and the line and column of every value.

Values are built from parse events, never composed: a hundred thousand ``[`` crash the C composer and
exhaust the pure one's stack. Everything that a planner would not expect is refused with its place: equal
keys, anchors, aliases, tags, merge keys, null, keys with nothing after them, several documents.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from importlib import metadata
from itertools import chain
from pathlib import Path
from typing import Any, NamedTuple, NoReturn

import yaml

from journeysim.errors import InputError, Problem, find_closest_name, raise_if_problems
from journeysim.examples import EXAMPLE_KINDS, list_shipped_names, resolve_file, resolve_recorded_map
from journeysim.journey.yaml.hints import (
    SyntaxMistake,
    are_day_keys,
    find_key_mistake,
    find_spacing_mistake,
    find_syntax_mistakes,
    rejoin_comma_split,
    to_half_width,
)
from journeysim.language import describe_os_error, gettext_noop, lazy_format
from journeysim.tables import UNICODE_SPACES, normalise_text

MAX_BYTES = 4_000_000
MAX_DEPTH = 40
MAX_NODES = 100_000
MAX_NUMBER_LENGTH = 40

Loc = tuple[str | int, ...]
"""Where a value stands: the keys and list positions on the way to it."""

_NUMBER_PARSERS: tuple[tuple[re.Pattern[str], Callable[[str], int | float]], ...] = (
    (re.compile(r"[-+]?[0-9]+"), int),
    (re.compile(r"0o[0-7]+|0x[0-9a-fA-F]+"), partial(int, base=0)),
    (re.compile(r"[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?"), float),
)
"""How numbers are written, and what reads them."""
_NOT_FINITE = re.compile(r"[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN)")
_NULL = frozenset({"~", "null", "Null", "NULL"})
_BOOL = {"true": True, "True": True, "TRUE": True, "false": False, "False": False, "FALSE": False}
_LOADER: Any = getattr(yaml, "CLoader", yaml.Loader)
_COMMA_IN_BRACES = gettext_noop("inside { } a comma ends the entry")
_KEY_WITH_VALUE = re.compile("[:\uff1a] *[{\\[\"']")
"""In a key: it ends before, and a bracket or a quotation mark begins its value."""
_WORKBOOK_SIGNATURES = b"PK\x03\x04", b"\xd0\xcf\x11\xe0"
"""How files of Excel and WPS begin."""
_UNPRINTABLE = re.compile("[^\t\n\r\x20-\x7e\x85\xa0-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")


@dataclass(frozen=True, order=True)
class FilePosition:
    """A place in a file; ``line`` and ``column`` count from 1 and are 0 where unknown."""

    file: str
    line: int = 0
    column: int = 0


class NodePosition(NamedTuple):
    """Where a value stands, and its key; None where it is an entry of a list, or the whole document."""

    value: FilePosition
    key: FilePosition | None = None


@dataclass(frozen=True)
class Document:
    """A file's content as plain data, and where each of its values stands."""

    data: Any  # dicts (text keys, in file order), lists, str, int, float and bool; never None
    file: str  # the name that messages use
    # where data files named by the document are looked for; None for a text without a file
    folder: Path | None = None
    marks: Mapping[Loc, NodePosition] = field(default_factory=dict, repr=False)  # where each value stands
    # locations of values that were left out because reading them found a problem
    refused: frozenset[Loc] = frozenset()
    # what the lines of a text lack that are entries but for their marks and spaces
    unspaced: Mapping[Loc, tuple[Problem, ...]] = field(default_factory=dict, repr=False)
    writer: WriterVersion | None = None  # the version of journeysim that wrote it; None where it does not say
    # content of data files that exist only in memory, such as a network given in Python, by name
    attached: Mapping[str, bytes] = field(default_factory=dict, repr=False)

    def where(self, loc: Loc) -> FilePosition:
        """Place of the value at ``loc``: a scalar's own, a block's key; the nearest outer one if unknown."""
        while loc and loc not in self.marks:
            loc = loc[:-1]
        mark = self.marks.get(loc, NodePosition(FilePosition(self.file)))
        is_block = isinstance(get_nested(self.data, loc), dict | list)
        return mark.key if mark.key is not None and is_block else mark.value

    def where_key(self, loc: Loc) -> FilePosition:
        """Place of the key at ``loc``, for problems with a name rather than with its value."""
        mark = self.marks.get(loc)
        return self.where(loc) if mark is None or mark.key is None else mark.key

    def part(self, loc: Loc) -> Document:
        """The part at ``loc`` as a document of its own, with its places in the file."""
        depth = len(loc)
        marks = {old[depth:]: mark for old, mark in self.marks.items() if old[:depth] == loc}
        refused = frozenset(old[depth:] for old in self.refused if old[:depth] == loc)
        return Document(get_nested(self.data, loc), self.file, self.folder, marks, refused)


def get_nested(data: Any, loc: Iterable[str | int]) -> Any:
    """Value at ``loc`` in plain data, or None where there is none."""
    for part in loc:
        if isinstance(data, dict):
            data = data.get(part)
        elif isinstance(data, list) and isinstance(part, int) and 0 <= part < len(data):
            data = data[part]
        else:
            return None
    return data


def overlaps_any(loc: Loc, others: Iterable[Loc]) -> bool:
    """Whether a location lies at, under or around one of ``others``."""
    return any(other[: len(loc)] == loc or loc[: len(other)] == other for other in others)


def read_document(path: str | Path) -> Document:
    """Read a YAML file strictly.

    Raises
    ------
    InputError
        The file cannot be read, is too large, is no UTF-8, or is not strict YAML; all problems at once.
    """
    document, problems = read_leniently(path)
    raise_if_problems(problems)
    return document


def parse_document(text: str | bytes, file_name: str, folder: Path | None = None) -> Document:
    """Read YAML strictly from text; see `read_document`."""
    document, problems = parse_leniently(text, file_name, folder)
    raise_if_problems(problems)
    return document


def read_leniently(path: str | Path, name: str | None = None) -> tuple[Document, list[Problem]]:
    """Read a YAML file as far as it makes sense, and return its problems.

    Lets a caller report the file's other problems together with these; see `read_document`.

    Parameters
    ----------
    path : the file, or the name of one; see `resolve_file`.
    name : what messages call it, where another file names it; then only the path itself is looked for.

    Raises
    ------
    InputError
        Nothing of the file makes sense.
    """
    path = resolve_recorded_map(Path(path)) if name is not None else resolve_file(path)
    display_text = name if name is not None else str(path)
    display_text = display_text.encode("utf-8", "replace").decode("utf-8")
    try:
        if path.is_dir():
            maps = (file for kind in (".", *EXAMPLE_KINDS) for file in sorted((path / kind).glob("*.yaml")))
            example = next((lazy_format("for example {}", file) for file in maps), "")
            raise InputError.at(display_text, "a file is required", lazy_format("a folder"), example)
        with path.open("rb") as stream:
            raw = stream.read(MAX_BYTES + 1)
        folder = path.resolve().parent
    except FileNotFoundError:
        hint = _suggest_file_name(path) if name is None else ""
        raise InputError.at(display_text, "there is no such file", hint=hint) from None
    except (OSError, ValueError, RuntimeError) as error:
        # ValueError: a NUL in the path; RuntimeError: a loop of symbolic links.
        reason = describe_os_error(error) if isinstance(error, OSError) else str(error)
        raise InputError.at(display_text, "the file cannot be read", reason) from None
    return parse_leniently(raw, display_text, folder)


def _suggest_file_name(path: Path) -> str:
    """Hint that names a file beside a missing one, or one that ships, if its name is much like it."""
    known = {name: name for kind in EXAMPLE_KINDS for name in list_shipped_names(kind)}
    known |= {file.stem: str(file) for file in path.parent.glob("*.yaml")}
    close = find_closest_name(path.stem, known)
    return "" if close is None else lazy_format("did you mean {}?", known[close])


def parse_leniently(
    text: str | bytes, file_name: str, folder: Path | None = None
) -> tuple[Document, list[Problem]]:
    """Read YAML text as far as it makes sense; see `read_leniently`."""
    decoded = _decode_text(text, file_name)
    reader = _YamlReader(decoded, file_name)
    try:
        data = reader.read()
    except yaml.MarkedYAMLError as error:
        problems = _collect_syntax_problems(reader, error)
        raise InputError(
            sorted(problems, key=lambda problem: (problem.line, problem.column, problem.path))
        ) from None
    except yaml.YAMLError as error:
        problem = str(error).splitlines()[0] if str(error) else "cannot be read"
        raise InputError.at(file_name, lazy_format("not valid YAML: {}", problem)) from None
    refused = frozenset(reader.refused)
    document = Document(
        data,
        file_name,
        folder,
        reader.marks,
        refused,
        reader.unspaced,
        WriterVersion.of(decoded),
    )
    return document, reader.problems


def parse_scalar(text: str) -> str | int | float | bool:
    """Value of a plain scalar by the rules of the YAML 1.2 core schema.

    Raises
    ------
    ValueError
        For null and for numbers that are not finite or absurdly long; the message says which.
    """
    if text in _NULL:
        raise ValueError(gettext_noop("null is not allowed"))
    if text in _BOOL:
        return _BOOL[text]
    if _NOT_FINITE.fullmatch(text):
        raise ValueError(gettext_noop("a finite number is required"))
    for pattern, read in _NUMBER_PARSERS:
        if pattern.fullmatch(text):
            if len(text) > MAX_NUMBER_LENGTH:
                raise ValueError(lazy_format("a number has at most {} characters", MAX_NUMBER_LENGTH))
            if abs(number := read(text)) > 2**63:
                raise ValueError(gettext_noop("a number this large cannot be used"))
            return number
    return text


def _decode_text(text: str | bytes, file_name: str) -> str:
    if len(text) > MAX_BYTES:
        raise InputError.at(file_name, lazy_format("the file is larger than {} MB", MAX_BYTES // 1_000_000))
    if isinstance(text, bytes):
        text = _decode_bytes(text, file_name)
    text = text.removeprefix("\ufeff").translate(UNICODE_SPACES)
    if bad := _UNPRINTABLE.search(text):
        display_text = f"U+{ord(bad.group()):04X}"
        raise _make_character_error(
            file_name, text[: bad.start()], "a character that text cannot hold", display_text
        )
    return text


def _decode_bytes(raw: bytes, file_name: str) -> str:
    if raw.startswith(_WORKBOOK_SIGNATURES):
        raise InputError.at(
            file_name,
            "this is a spreadsheet, and no map or scenario",
            hint="to make a map of records, use journeysim fit",
        )
    try:
        # Windows writes UTF-16 where the output of a command goes to a file.
        return raw.decode("utf-16" if raw[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8")
    except UnicodeDecodeError as error:
        before, display_text = raw[: error.start].decode("utf-8", "replace"), f"0x{raw[error.start]:02x}"
        raise _make_character_error(
            file_name,
            before,
            "the file is not UTF-8 text",
            lazy_format("byte {}", display_text),
            "save it as UTF-8",
        ) from None


def _make_character_error(
    file_name: str, before: str, problem: str, found: str, hint: str = ""
) -> InputError:
    """Error at the character that comes after a text."""
    lines = before.split("\n")
    return InputError([Problem(file_name, len(lines), len(lines[-1]) + 1, "", problem, found, hint)])


MAX_REPARSED_CHARS = 3_000_000
"""Characters that are read again at most, to find further slips."""


def _collect_syntax_problems(reader: _YamlReader, error: yaml.MarkedYAMLError | None) -> list[Problem]:
    """Everything that stops the parser: each slip is mended as its hint says, and the text read on."""
    problems: list[Problem] = []
    budget, known = MAX_REPARSED_CHARS, set[tuple[int, str]]()
    while error is not None:
        mistakes = find_syntax_mistakes(reader.lines, error)
        if not mistakes:
            mark = error.problem_mark or error.context_mark
            line, column = (mark.line + 1, mark.column + 1) if mark else (0, 0)
            problem = lazy_format(
                "not valid YAML: {}", lazy_format(error.problem or error.context or "cannot be read")
            )
            problems.append(Problem(reader.file, line, column, "", problem))
            break
        mistake, fixed_line = mistakes[0], mistakes[0].fixed_line
        budget -= sum(map(len, reader.lines))
        if (mistake.line, mistake.problem) in known:
            break
        known.add((mistake.line, mistake.problem))
        problems += map(reader.to_problem, mistakes)
        if fixed_line is None or budget < 0:
            break
        lines = [*reader.lines]
        lines[mistake.line - 1] = fixed_line
        reader, error = _YamlReader("\n".join(lines), reader.file), None
        try:
            reader.read()
        except yaml.MarkedYAMLError as next_error:
            error = next_error
        except InputError:
            # Its problems are the reader's.
            break
    # A name may hold a colon, too; what it names is a key.
    keys = {loc: mark.key for loc, mark in reader.marks.items() if mark.key is not None}
    names = {loc[-1] for loc in keys}
    unspaced = (
        mistakes
        for loc, mistakes in reader.unspaced.items()
        if str(get_nested(reader.root, loc)) not in names
    )
    times = (place.line for loc, place in keys.items() if "\uff1a" in str(loc[-1]))
    in_times = (find_spacing_mistake(reader.lines, line) for line in dict.fromkeys(times))
    problems += [reader.to_problem(mistake) for mistake in in_times if mistake is not None]
    return [*reader.problems, *problems, *chain.from_iterable(unspaced)]


class _RawEntry(NamedTuple):
    """The latest key of a mapping with a plain text for a value, as it was written."""

    key: str = ""
    text: str = ""


class _YamlReader:
    """Turns parse events into plain data, noting places and problems.

    What is read is in its place at once, because a syntax error may follow.
    """

    def __init__(self, text: str, file: str) -> None:
        self.file = file
        self.problems: list[Problem] = []
        self.marks: dict[Loc, NodePosition] = {}
        self.refused: set[Loc] = set()
        self.unspaced: dict[Loc, tuple[Problem, ...]] = {}
        self.lines = text.splitlines()
        self.root: Any = None
        self._events: Iterator[Any] = yaml.parse(text, Loader=_LOADER)
        self._node_count = 0

    def read(self) -> Any:
        """All of the text as plain data."""
        documents = 0
        for event in self._events:
            if isinstance(event, yaml.DocumentStartEvent):
                documents += 1
                if documents > 1:
                    self._fail(event, (), "a file can hold only one document", lazy_format("a second one"))
                if event.version or event.tags:
                    self._add_problem(event, (), "directives (%) are not allowed")
                self._read_value(self._next_event(()), (), partial(setattr, self, "root"))
        if documents == 0:
            raise InputError([Problem(self.file, 1, 1, "", "the file is empty")])
        return self.root

    def _next_event(self, loc: Loc) -> Any:
        """The next event; what decorates a value is refused, and so are too many values."""
        event = next(self._events)
        if isinstance(event, yaml.AliasEvent):
            self._add_problem(
                event, loc, "aliases (*) are not allowed", f"*{event.anchor}", "write the value out"
            )
        if not isinstance(event, yaml.ScalarEvent | yaml.CollectionStartEvent):
            return event
        self._node_count += 1
        if self._node_count > MAX_NODES:
            self._fail(
                event,
                loc,
                lazy_format("more than {} values in one file", MAX_NODES),
                hint="put long lists into a data file",
            )
        if len(loc) >= MAX_DEPTH:
            self._fail(event, loc, lazy_format("nested deeper than {} levels", MAX_DEPTH))
        if event.anchor is not None:
            self._add_problem(
                event,
                loc,
                "anchors (&) are not allowed",
                f"&{event.anchor}",
                "write the value out where needed",
            )
        if event.tag is not None:
            self._add_problem(event, loc, "tags (!) are not allowed", event.tag, "remove it")
        if isinstance(event, yaml.ScalarEvent):
            event.value = normalise_text(event.value)
            if not event.value.isascii() and any("\ud800" <= char <= "\udfff" for char in event.value):
                self._fail(event, loc, "this text has an incomplete character")
        return event

    def _read_value(self, event: Any, loc: Loc, put: Callable[[Any], None] | None) -> None:
        """Read the value that begins with an event, and hand it to ``put``.

        Without ``put`` it stands under a refused key: it is read for its own problems, but keeps no place.
        """
        value: Any = None
        if isinstance(event, yaml.ScalarEvent):
            value = self._read_scalar(event, loc)
        elif isinstance(event, yaml.CollectionStartEvent):
            value = {} if isinstance(event, yaml.MappingStartEvent) else []
        if put is None:
            loc = (*loc, "")
        else:
            existing = self.marks.get(loc)
            self.marks[loc] = NodePosition(self._get_position(event), existing and existing.key)
            if value is None:
                self.refused.add(loc)
            else:
                put(value)
        if isinstance(event, yaml.MappingStartEvent):
            self._read_mapping(loc, value, is_flow=bool(event.flow_style))
        elif isinstance(event, yaml.SequenceStartEvent):
            while not isinstance(entry := self._next_event((*loc, len(value))), yaml.SequenceEndEvent):
                self._read_value(entry, (*loc, len(value)), value.append)

    def _read_scalar(self, event: Any, loc: Loc) -> str | int | float | None:
        """Value of a text; None if it has none."""
        text: str = event.value
        if not event.implicit[0]:
            return text
        if text == "":
            if not loc:
                self._fail(event, loc, "the file is empty")
            if isinstance(loc[-1], int):
                self._add_problem(event, loc, "an empty list entry", "", "remove it")
            return None
        self._record_spacing_mistakes(event, loc)
        try:
            return text if _is_increment(text, loc[:-1]) else parse_scalar(text)
        except ValueError as error:
            hint = "leave the key out" if text in _NULL else ""
            self._add_problem(event, loc, error.args[0], text[:40], hint)
            return None

    def _record_spacing_mistakes(self, event: Any, loc: Loc) -> None:
        """Remember a text on lines of its own that all look like entries without a right colon."""
        first, last = event.start_mark, event.end_mark.line
        is_prose = not re.search("[:\uff1a]", event.value) or re.search("[。！？]", event.value)
        if is_prose or self.lines[first.line][: first.column].strip(" -"):
            return
        mistakes = [
            find_spacing_mistake(self.lines, line + 1)
            for line in range(first.line, last + 1)
            if self.lines[line]
        ]
        if None not in mistakes:
            self.unspaced[loc] = tuple(
                self.to_problem(mistake) for mistake in mistakes if mistake is not None
            )

    def _read_mapping(self, loc: Loc, entries: dict[str, Any], *, is_flow: bool) -> None:
        """Read the entries of a mapping."""
        previous = _RawEntry()
        while not isinstance(event := self._next_event(loc), yaml.MappingEndEvent):
            if isinstance(event, yaml.AliasEvent):
                self._fail(event, loc, "a key must be text", lazy_format("an alias"))
            if isinstance(event, yaml.CollectionStartEvent):
                self._fail(
                    event,
                    loc,
                    "a key must be text",
                    lazy_format("a list, or keys with values"),
                    "put it in quotation marks if it is text",
                )
            key = event.value
            if previous.text == "," and ":" not in previous.key and are_day_keys(previous.key, key):
                self.problems[-1] = replace(
                    self.problems[-1],
                    problem=_COMMA_IN_BRACES,
                    hint=lazy_format("put `{}, {}: …` on a line of its own", previous.key, key),
                )
            is_valid = self._check_key(event, (*loc, key))
            value = self._next_event((*loc, key))
            # In braces, a key without a colon is what follows a comma.
            after_comma = is_flow and value.start_mark.index == event.end_mark.index
            if isinstance(value, yaml.ScalarEvent) and value.implicit[0]:
                previous = (
                    _RawEntry(key, value.value)
                    if value.value
                    else self._reject_empty_value(event, loc, entries, previous, after_comma=after_comma)
                )
            self._read_value(value, (*loc, key), partial(entries.__setitem__, key) if is_valid else None)

    def _check_key(self, event: Any, loc: Loc) -> bool:
        """Note what is wrong with a key, else its place."""
        key, place, is_plain, existing = (
            event.value,
            self._get_position(event),
            event.implicit[0],
            self.marks.get(loc),
        )
        mistake = (
            find_spacing_mistake(self.lines, place.line) if _KEY_WITH_VALUE.search(key) and is_plain else None
        )
        if key == "":
            self._add_problem(event, loc, "a key without a name")
        elif mistake is not None:
            self.problems.append(self.to_problem(mistake))
            self.refused.add((*loc[:-1], to_half_width(key).partition(":")[0]))
        elif is_plain and key == "<<":
            self._add_problem(event, loc, "merge keys (<<) are not allowed", "", "write the keys out")
        elif existing is not None and existing.key is not None:
            self._add_problem(
                event,
                loc,
                "the same key twice",
                key,
                lazy_format("line {} already has it", existing.key.line),
            )
        else:
            self.marks[loc] = NodePosition(place, place)
            return True
        return False

    def _reject_empty_value(
        self, event: Any, loc: Loc, entries: dict[str, Any], previous: _RawEntry, *, after_comma: bool
    ) -> _RawEntry:
        """Refuse ``hours:`` with nothing after it, and what a comma cut in two, as in ``{mean: 5,5 min}``.

        Returns
        -------
        What the next key has above it.
        """
        key, place, cut = event.value, self._get_position(event), (*loc, previous.key)
        rejoined = rejoin_comma_split(previous.text, key) if after_comma and cut in self.marks else None
        if rejoined is None:
            problem = self._make_problem(
                place,
                (*loc, key),
                "nothing follows this key",
                "",
                "write its value, or leave the key out; after a name without values, write {}",
            )
            self.refused |= {(*loc, entry.partition(":")[0]) for entry in to_half_width(key).split(", ")}
            latest = _RawEntry(key, "," if after_comma else "")
        else:
            latest, hint = _RawEntry(previous.key, rejoined[0]), lazy_format("write {}", rejoined[1])
            problem = self._make_problem(self.marks[cut].value, cut, _COMMA_IN_BRACES, rejoined[0], hint)
            if entries.pop(previous.key, None) is None:
                self.problems.pop()  # It told of the parts before this one.
            self.refused.add(cut)
        mistake = find_key_mistake(self.lines, place.line, key)
        if mistake is not None:
            problem = self.to_problem(mistake)
        # One slip tells how the whole line is written.
        if problem not in self.problems[-1:]:
            self.problems.append(problem)
        return latest

    def to_problem(self, mistake: SyntaxMistake) -> Problem:
        """A slip as a problem of the file."""
        return Problem(
            self.file, mistake.line, mistake.column, "", mistake.problem, mistake.found, mistake.hint
        )

    def _get_position(self, event: Any) -> FilePosition:
        return FilePosition(self.file, event.start_mark.line + 1, event.start_mark.column + 1)

    def _make_problem(self, place: FilePosition, loc: Loc, problem: str, found: str, hint: str) -> Problem:
        return Problem(self.file, place.line, place.column, format_loc(loc), problem, found, hint)

    def _add_problem(self, event: Any, loc: Loc, problem: str, found: str = "", hint: str = "") -> None:
        self.problems.append(self._make_problem(self._get_position(event), loc, problem, found, hint))

    def _fail(self, event: Any, loc: Loc, problem: str, found: str = "", hint: str = "") -> NoReturn:
        self._add_problem(event, loc, problem, found, hint)
        raise InputError(self.problems)


def _is_increment(text: str, section: Loc) -> bool:
    """Whether a number such as ``+1`` stands among changes, where it means one more."""
    keys = section[-2:]
    is_by_day = keys[:1] == ("set",) and str(keys[-1]).endswith(".count")
    return text.startswith("+") and (keys[-1:] == ("set",) or "grid" in keys or is_by_day)


def format_loc(loc: Iterable[str | int]) -> str:
    """Path of a location as messages and patches write it: names holding a dot or space are quoted."""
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
    """A version of journeysim and the number of its results, named in the first line of a kept scenario.

    The line is a comment, because versions that do not know a key refuse it.
    """

    version: str
    results: int

    @classmethod
    def here(cls, results: int) -> WriterVersion:
        """The version that is running."""
        return cls(metadata.version("journeysim"), results)

    @classmethod
    def of(cls, text: str) -> WriterVersion | None:
        """The version that wrote a text; None where it does not say."""
        match = _WRITTEN_BY_LINE.match(text)
        return match and cls(match[1], int(match[2]))

    def signed(self, text: str) -> str:
        """A text whose first line says that this version wrote it."""
        return f"# Written by journeysim {self.version}, RESULTS {self.results}\n{text}"

    def is_newer_than(self, other: WriterVersion) -> bool:
        """Whether it came after another version."""
        return self._version_parts > other._version_parts or self.results > other.results

    @property
    def _version_parts(self) -> list[int]:
        return [int(number) for number in re.findall(r"\d+", self.version)]
