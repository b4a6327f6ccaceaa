"""Editing the text of a YAML file while keeping its comments and layout.

`replace_spans` changes single places, which the nodes from `compose` locate. To merge or reorder whole keys,
`parse_entries` splits the text into a tree of `MapEntry`, and `format_map` joins it again.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

import yaml

from journeysim.tables.plain_text import UNICODE_SPACES

_PLAIN_KEY = re.compile(r"[^\W\d_]([\w -]*\w)?")
_LOADER: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
_PLAIN_VALUE = re.compile(r"[\d:.-]+|\d+ (min|h)")


def compose(text: str) -> Any:
    """Return the root of a YAML text's nodes, which know their positions in it."""
    return yaml.compose(text.translate(UNICODE_SPACES), Loader=_LOADER)


def find_last_node(node: Any) -> Any:
    """Return the node with which a value ends, because a block's own end mark follows any later comments."""
    if isinstance(node, yaml.ScalarNode) or node.flow_style or not node.value:
        return node
    last = node.value[-1]
    return find_last_node(last[1] if isinstance(last, tuple) else last)


def replace_spans(text: str, edits: Iterable[tuple[int, int, str]]) -> str:
    """Return a text in which each span, given by its start and end, is replaced, keeping its line ends."""
    line_end = "\r\n" if "\r\n" in text else "\n"
    for start, end, new in sorted(edits, reverse=True):
        text = text[:start] + new.replace("\n", line_end) + text[end:]
    return text


def set_line(text: str, key: str, line: str, section: str = "") -> str:
    """Replace the line that a key begins, or else add a line to its ``section`` or to the end of the text.

    The result is not valid YAML if the key shares a line with others, so the caller must parse it.
    """
    entries, tail = getattr(compose(text), "value", ()), (len(text.rstrip()), len(text))
    edit = (*tail, f"\n{line}\n")
    if owner := next((entry for entry in entries if entry[0].value == section), None):
        end = _find_line_end(text, owner[0].start_mark.index)
        edit, entries = (end, end, f"\n{line}"), owner[1].value
    elif section:
        edit, entries = (*tail, f"\n\n{section}:\n{line}\n"), ()
    mark = next((name.start_mark for name, _value in entries if name.value == key), None)
    if mark and not text[mark.index - mark.column : mark.index].strip():
        edit = (mark.index - mark.column, _find_line_end(text, mark.index), line)
    return replace_spans(text, [edit])


def replace_entry(text: str, loc: Sequence[str | int], new: str = "") -> str:
    """Replace or remove the key at ``loc`` with its value, if it is there, keeping the comment after it."""
    owner = key = value = compose(text)
    for part in loc:
        owner = value
        key, value = next((entry for entry in owner.value if entry[0].value == part), (None, None))
        if key is None:
            return text
    rest = text[find_last_node(value).end_mark.index :]
    if not new and len(owner.value) == 1 and not owner.flow_style:
        new = "{}"
    return text[: key.start_mark.index] + new + (rest if new else rest.lstrip(" ,"))


def _find_line_end(text: str, start: int) -> int:
    return start + len(re.split(r"[\r\n]", text[start:], maxsplit=1)[0])


def replace_in_line(line: str, column: int, old: str, new: str) -> str:
    """Replace the first ``old`` from a column on, keeping an aligned comment in place if there is room."""
    rest, gain = line[column:].replace(old, new, 1), len(old) - len(new)
    if not re.search("[\"']", rest.partition("#")[0]):  # otherwise the # may be part of a text
        rest = re.sub(r" {5,}(?=#)", lambda gap: " " * max(len(gap[0]) + gain, 2), rest, count=1)
    return line[:column] + rest


def format_yaml_key(name: str) -> str:
    """Format a name for YAML, quoting it if it would not otherwise be read back as the same string."""
    is_plain = _PLAIN_KEY.fullmatch(name) and name.lower() not in ("true", "false", "null")
    return name if is_plain else json.dumps(name, ensure_ascii=False)


def format_yaml_value(value: object) -> str:
    """Format plain data as YAML on one line."""
    if isinstance(value, dict):
        entries = (f"{format_yaml_value(key)}: {format_yaml_value(inner)}" for key, inner in value.items())
        return f"{{{', '.join(entries)}}}"
    if isinstance(value, list):
        return f"[{', '.join(map(format_yaml_value, value))}]"
    is_name = isinstance(value, str) and not _PLAIN_VALUE.fullmatch(value)
    return format_yaml_key(str(value)) if is_name else str(value)


@dataclass(frozen=True)
class MapEntry:
    """One key of a journey map's YAML file, with its value, nested entries and comments."""

    key_text: str = ""  # the key exactly as written
    above: Sequence[str] = ()  # comment lines before the key, indented relative to it
    value: str = ""  # text after the key; empty if a block follows
    comment: str = ""  # end-of-line comment, including the spaces before it
    below: Sequence[str] = ()  # continuation lines of the value, indented relative to the key
    data: Any = ""  # the parsed value, with scalars as strings; set only by parsing
    # Nested entries of a block mapping. A flow mapping (in braces) is treated as a single value.
    entries: Mapping[str, MapEntry] = field(default_factory=dict)
    end: Sequence[str] = ()  # comments after the nested entries, at their indentation; used only in writing

    def format_lines(self, indent: str = "") -> Iterator[str]:
        """Yield the lines of YAML text for this entry and its nested entries."""
        value = f" {self.value}" if self.value else ""
        own = [*self.above, f"{self.key_text}:{value}{self.comment}", *self.below]
        yield from (f"{indent}{line}" if line else "" for line in own)
        for entry in self.entries.values():
            yield from entry.format_lines(f"{indent}  ")
        yield from (f"{indent}  {line}" for line in self.end)


def parse_entries(text: str) -> MapEntry:
    """Parse the YAML text of a valid journey map into a tree of entries.

    The comments at the end of the text are stored in ``below``.
    """
    lines = text.splitlines()
    root = compose(text)
    entries, end = _parse_mapping(root, lines, -1)
    return MapEntry(entries=entries, data=node_to_data(root), below=lines[end + 1 :])


def _parse_mapping(node: yaml.MappingNode, lines: Sequence[str], end: int) -> tuple[dict[str, MapEntry], int]:
    """Parse a YAML block mapping, and return its entries and the number of its last line.

    ``end`` is the last line of the preceding content.
    """
    entries = {}
    for key, value in node.value:
        at, column = key.start_mark.line, key.start_mark.column
        above = [_dedent(line, column) for line in lines[end + 1 : at]]
        entry = MapEntry(lines[at][column : key.end_mark.column], above, data=node_to_data(value))
        rest = lines[at][key.end_mark.column :].partition(":")[2].rstrip()
        if isinstance(value, yaml.MappingNode) and not value.flow_style:
            inner, end = _parse_mapping(value, lines, at)
            entries[key.value] = replace(entry, comment=rest, entries=inner)
            continue
        last = find_last_node(value)
        end, last_column = last.end_mark.line, last.end_mark.column
        if getattr(last, "style", "") in ("|", ">"):  # a block of text ends after its last line break
            end, last_column = max(end - 1, last.start_mark.line), 0
        below = [_dedent(line, column) for line in lines[at + 1 : end + 1]]
        if value.start_mark.line > at:
            entries[key.value] = replace(entry, comment=rest, below=below)
        elif below:
            entries[key.value] = replace(entry, value=rest.strip(), below=below)
        else:
            written, comment = lines[at][value.start_mark.column : last_column], lines[at][last_column:]
            entries[key.value] = replace(entry, value=written, comment=comment.rstrip())
    return entries, end


def _dedent(line: str, column: int) -> str:
    """Remove up to ``column`` characters of indentation from a line."""
    return line[:column].lstrip() + line[column:].rstrip()


def node_to_data(node: yaml.Node) -> Any:
    """Convert a YAML node to plain dicts and lists, with all scalars as strings."""
    if isinstance(node, yaml.MappingNode):
        return {key.value: node_to_data(value) for key, value in node.value}
    return [node_to_data(item) for item in node.value] if isinstance(node, yaml.SequenceNode) else node.value


def make_entry(
    key: str,
    value: str = "",
    note: str = "",
    entries: Iterable[MapEntry] = (),
    *,
    above: Sequence[str] = (),
    below: Sequence[str] = (),
    end: Sequence[str] = (),
) -> MapEntry:
    """Create a YAML entry for a journey map, with an optional end-of-line comment."""
    comment = f"    # {note}" if note else ""
    return MapEntry(
        key, above, value, comment, below, entries={inner.key_text: inner for inner in entries}, end=end
    )


def format_map(entries: Iterable[MapEntry], end: Iterable[str] = ()) -> str:
    """Format YAML entries as the text of a journey map, followed by any closing comments."""
    return "\n".join([*(line for one in entries for line in one.format_lines()), *end, ""])
