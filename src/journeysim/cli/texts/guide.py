"""The manual's page "Write a map" as plain text, from which its files and lines can be copied."""

from __future__ import annotations

import re
import textwrap

from markdown_it import MarkdownIt
from markdown_it.tree import SyntaxTreeNode

from journeysim.language import _
from journeysim.utils.text_tables import measure_display_width, wrap_text

_INDENT = "    "
_NO_BREAK_SPACE = "\u00a0"


def format_page(markdown: str, width: int) -> str:
    """Format headings, paragraphs, tables and code blocks, wrapping only the prose to ``width`` columns."""
    page = SyntaxTreeNode(MarkdownIt().enable("table").parse(markdown))
    return "\n\n".join(_format_block(block, width) for block in page.children)


def _format_block(block: SyntaxTreeNode, width: int) -> str:
    if block.type == "fence":
        return _format_code(block)
    if block.type == "table":
        _head, body = block.children
        return "\n".join(_format_row(row, width) for row in body.children)
    text = _join_text(block)
    if block.type == "heading":
        return f"{text}\n{('=' if block.tag == 'h1' else '-') * measure_display_width(text)}"
    return _wrap(text, width)


def _wrap(text: str, width: int) -> str:
    """Wrap prose, but not at the spaces within a command or key."""
    joined = re.sub("`[^`]+`", lambda code: code[0].replace(" ", _NO_BREAK_SPACE), text)
    return "\n".join(wrap_text(joined, "", width)).replace(_NO_BREAK_SPACE, " ")


def _format_code(block: SyntaxTreeNode) -> str:
    """Put a file between two YAML comments, which do no harm if copied with it, and indent any other code."""
    code = block.content.rstrip()
    name = block.info.partition("file=")[2]
    if not name:
        return textwrap.indent(code, _INDENT)
    title = f"# ---------- {name} ----------"
    return f"{title}\n{code}\n# {'-' * (measure_display_width(title) - 2)}"


def _format_row(row: SyntaxTreeNode, width: int) -> str:
    """Put a line to copy under its purpose and example, because side by side they would not fit."""
    purpose, example, line = map(_join_text, row.children)
    label = _("{} ({})").format(purpose, example)
    return f"{_wrap(label, width)}\n{_INDENT}{line.strip('`')}"


def _join_text(node: SyntaxTreeNode) -> str:
    """Return the text without emphasis or the targets of links, which an installation does not have."""
    if node.children:
        return "".join(map(_join_text, node.children))
    if node.type == "softbreak":
        return " "
    return f"`{node.content}`" if node.type == "code_inline" else node.content
