"""Convert signatures and docstrings to Markdown, for the Python reference.

The docstrings follow numpydoc, except that ``name :`` is followed by the description, because the type stands
in the signature. Double backticks mark code, and single ones a name that may have an entry of its own.
"""

from __future__ import annotations

import ast
import inspect
import re
import textwrap
from collections.abc import Callable, Iterator
from enum import Enum
from itertools import groupby, pairwise
from typing import Any

SIGNATURE_WIDTH = 80
_LIST_SECTIONS = {"Parameters", "Attributes", "Raises"}

Linker = Callable[[str], str]
"""Formats a name as Markdown, with a link if it has an entry."""


def format_type(annotation: object) -> str:
    """Return an annotation as the source spells it, with the choices of a ``Literal`` as alternatives."""
    if annotation is inspect.Parameter.empty:
        return ""
    if not isinstance(annotation, str):
        raise TypeError(f"the module of {annotation} needs `from __future__ import annotations`")
    return re.sub(r"Literal\[(.+?)\]", lambda match: match[1].replace(", ", " | "), annotation)


def _format_default(value: object) -> str:
    """Return a default as source code, or as ``...`` if its ``repr`` could be long or hold an address."""
    if isinstance(value, Enum):
        return f"{type(value).__name__}.{value.name}"
    if isinstance(value, tuple):
        return repr(value) if all(isinstance(each, str | int | float) for each in value) else "..."
    return repr(value) if value is None or isinstance(value, str | int | float) else "..."


def _list_parameters(function: Any) -> list[inspect.Parameter]:
    parameters = inspect.signature(function).parameters.values()
    return [each for each in parameters if each.name not in {"self", "cls"}]


def format_signature(name: str, function: Any, docstring: str, *, is_constructor: bool = False) -> str:
    """Return a signature as a code block, with the types of only those parameters that are not described."""
    described = {
        each
        for title, text in _split_sections(docstring)
        if title in _LIST_SECTIONS
        for names, _ in _split_items(text)
        for each in names
    }
    words: list[str] = []
    for each in _list_parameters(function):
        if each.kind is each.KEYWORD_ONLY and not any(word.startswith("*") for word in words):
            words.append("*")
        word = {"VAR_POSITIONAL": "*", "VAR_KEYWORD": "**"}.get(each.kind.name, "") + each.name
        kind = "" if each.name in described else format_type(each.annotation)
        word += f": {kind}" if kind else ""
        if each.default is not each.empty:
            word += f"{' = ' if kind else '='}{_format_default(each.default)}"
        words.append(word)
    returned = "" if is_constructor else format_type(inspect.signature(function).return_annotation)
    return f"```python\n{_wrap_call(name, words, f' -> {returned}' if returned else '')}\n```"


def _wrap_call(name: str, words: list[str], ending: str) -> str:
    """Put a call on one line if it fits, and otherwise fill indented lines with its arguments."""
    line = f"{name}({', '.join(words)}){ending}"
    if len(line) <= SIGNATURE_WIDTH or not words:
        return line
    rows: list[str] = []
    for word in words:
        if rows and len(f"{rows[-1]} {word},") <= SIGNATURE_WIDTH:
            rows[-1] += f" {word},"
        else:
            rows.append(f"    {word},")
    return "\n".join([f"{name}(", *rows, f"){ending}"])


def read_field_docstrings(kind: type) -> str:
    """Return an Attributes section for the fields that have a docstring beside them, if there are any."""
    (definition,) = ast.parse(textwrap.dedent(inspect.getsource(kind))).body
    assert isinstance(definition, ast.ClassDef)
    items = []
    for field, following in pairwise(definition.body):
        match field, following:
            case (
                ast.AnnAssign(target=ast.Name(name)) | ast.Assign(targets=[ast.Name(name)]),
                ast.Expr(ast.Constant(str(text))),
            ) if not name.startswith("_"):
                items.append(f"{name} : {' '.join(text.split())}")
    return "\n".join(["\n\nAttributes\n---", *items]) if items else ""


def select_attributes(docstring: str, names: list[str]) -> str:
    """Return a class's description with these attributes alone, in place of all its sections."""
    (_, description), *sections = _split_sections(docstring)
    meanings = {
        name: " ".join(meaning.split())
        for title, text in sections
        if title in _LIST_SECTIONS
        for described, meaning in _split_items(text)
        for name in described
    }
    items = [f"{name} : {meanings[name]}" for name in names]
    return "\n".join([description, "\nAttributes\n---", *items])


def _split_sections(docstring: str) -> list[tuple[str, str]]:
    """Return the title and text of each section. The first, which is the description, has no title."""
    parts = ["", *re.split(r"^(\w[\w ]*)\n-{3,}$", docstring, flags=re.MULTILINE)]
    return [(title, text.strip("\n")) for title, text in zip(parts[::2], parts[1::2], strict=True)]


def _split_items(text: str) -> Iterator[tuple[list[str], str]]:
    """Yield the names and description of each item in a list of parameters, attributes or errors."""
    for item in re.split(r"\n+(?=\S)", text):
        names, *description = re.split(r" : |\n", item, maxsplit=1)
        yield [name.lstrip("*") for name in names.split(", ")], "".join(description)


def _format_text(text: str, link: Linker) -> str:
    """Convert a paragraph to one line of Markdown."""

    def convert(match: re.Match[str]) -> str:
        code, name, special = match.groups()
        if special:
            return f"\\{special}"
        return f"`{code}`" if code else link(name)

    return re.sub(r"``(.+?)``|`(.+?)`|([$]|<(?=\w))", convert, " ".join(text.split()))


def _format_paragraphs(text: str, link: Linker) -> Iterator[str]:
    for paragraph in filter(str.strip, text.split("\n\n")):
        if paragraph.startswith(">>>"):
            yield f"```python\n{paragraph}\n```"
        else:
            items = re.split(r"\n(?=- )", paragraph)
            yield "\n".join(_format_text(item, link) for item in items)


def _format_items(title: str, text: str, types: dict[str, str], link: Linker) -> Iterator[str]:
    for names, description in _split_items(text):
        if title == "Raises":
            subject = ", ".join(map(link, names))
        else:
            subject = ", ".join(
                ", ".join(f"**`{name}`**" for name in group) + (f" (`{kind}`)" if kind else "")
                for kind, group in groupby(names, types.get)
            )
        yield f"- {subject}: {_format_text(description, link)}".removesuffix(": ")


def format_docstring(docstring: str, function: Any, link: Linker) -> Iterator[str]:
    """Yield a docstring's paragraphs as Markdown, with the parameters' types from the function, if any."""
    parameters = _list_parameters(function) if function else []
    types = {each.name: format_type(each.annotation) for each in parameters}
    for title, text in _split_sections(docstring):
        if title:
            yield f"**{title}**"
        if title in _LIST_SECTIONS:
            yield "\n".join(_format_items(title, text, types, link))
        else:
            yield from _format_paragraphs(text, link)
