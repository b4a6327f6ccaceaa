"""Reading and replacing a file's map, whether it is the whole file or written inside a scenario."""

from __future__ import annotations

import re
from pathlib import Path
from textwrap import indent
from typing import Any, NamedTuple

from journeysim.journey.yaml.document import get_entries
from journeysim.journey.yaml.editor import compose, find_last_node, node_to_data, replace_spans
from journeysim.journey.yaml.reader import read_document


def has_inner_map(data: Any) -> bool:
    """Return whether a file's data is a scenario that contains its map."""
    return "scenario" in get_entries(data) and bool(get_entries(data, "journey"))


def read_map_data(path: Path) -> Any:
    """Return a file's map as plain data, unvalidated and without any changes that a scenario makes."""
    data = read_document(path).data
    return data["journey"] if has_inner_map(data) else data


def read_map_text(path: Path) -> str:
    """Return the text of a file's map; see `extract_map`."""
    return extract_map(path.read_text(encoding="utf-8-sig"))


def extract_map(text: str) -> str:
    """Return the map in a valid YAML text as it would stand in a file of its own."""
    span = _find_inner_map(text)
    return text if span is None else _dedent(text[span.start : span.end], span.column)


def replace_map(text: str, new: str) -> str:
    """Return a file's text with a new map, keeping any scenario around it. The inverse of `extract_map`."""
    if (span := _find_inner_map(text)) is None:
        return new
    if span.column:
        old = text[span.start : span.end].splitlines()
        # A comment can stand further left than the map.
        as_written = {_dedent(line, span.column): line for line in old}
        lines = (as_written.get(line, indent(line, " " * span.column)) for line in new.splitlines())
        new = "\n".join(lines) + "\n"
    elif not new.startswith("{"):
        new = "\n" + indent(new.rstrip(), "  ")
    return replace_spans(text, [(span.start, span.end, new.replace("\r\n", "\n"))])


class _Span(NamedTuple):
    start: int
    end: int
    column: int  # the indentation of a block, whose span has whole lines; 0 for a map in braces


def _find_inner_map(text: str) -> _Span | None:
    root = compose(text)
    if root is None or not has_inner_map(node_to_data(root)):
        return None
    key, node = next(entry for entry in root.value if entry[0].value == "journey")
    if node.flow_style:
        return _Span(node.start_mark.index, node.end_mark.index, 0)
    column = node.start_mark.column
    last_line_and_comments = re.compile(rf".*\n?(\s*^ {{{column},}}#.*\n?)*", re.MULTILINE)
    tail = last_line_and_comments.match(text, find_last_node(node).end_mark.index - 1)
    assert tail is not None
    return _Span(text.find("\n", key.end_mark.index) + 1, tail.end(), column)


def _dedent(text: str, column: int) -> str:
    return re.sub(rf"(?m)^ {{0,{column}}}", "", text)
