"""The text of a table's cells, without Markdown's markup and comments."""

from __future__ import annotations

import re

from markdown_it import MarkdownIt
from markdown_it.token import Token

TAG = re.compile(
    r"</?(a|b|big|br|center|code|del|div|em|font|h\d|hr|i|img|ins|kbd|li|mark|nobr|ol|p|s|small|span|strike"
    r"|strong|sub|sup|u|ul|wbr)(?:\s[^<>]*)?/?>",
    re.IGNORECASE,
)
"""An HTML tag that formats text. Anything else in angle brackets, such as ``<amount>``, is text."""
_CELL_PARSER = MarkdownIt()
_COMMENT_PARSER = MarkdownIt("zero", {"html": True}).enable(["html_inline", "backticks", "escape"])


class WrappedCell(str):  # noqa: SLOT000 -- a subclass of str cannot have slots with values
    """The text of a cell on one line, which remembers the lines in which it was typed."""

    lines: list[str]


class CrossedOutCell(str):
    """An empty text in place of one that was crossed out."""

    __slots__ = ()


def to_cell(text: str) -> str:
    """Return a text on one line, as a `WrappedCell` if it had several."""
    lines = [" ".join(line.split()) for line in text.splitlines() if line.strip()]
    if len(lines) < 2:
        return "".join(lines)
    cell = WrappedCell(" ".join(lines))
    cell.lines = lines
    return cell


def list_lines(cell: str) -> list[str]:
    """Return the lines in which a cell was typed."""
    return cell.lines if isinstance(cell, WrappedCell) else [cell]


def _parse(parser: MarkdownIt, text: str) -> list[Token]:
    return [child for block in parser.parseInline(text) for child in block.children or ()]


def strip_comments(text: str) -> str:
    """Return a text without its HTML comments, even those in fenced blocks, but with all its line breaks."""
    for part in _parse(_COMMENT_PARSER, re.sub(r"(?m)^```+", "", text)) if "<!--" in text else ():
        if part.type == "html_inline" and part.content.startswith("<!--"):
            written = "\n`*".join(map(re.escape, part.content.split("\n")))
            text = re.sub(written, "\n" * part.content.count("\n"), text, count=1)
    return text


def strip_markup(cell: str) -> str:
    """Return what a Markdown cell says, leaving out anything that is crossed out."""
    # Markdown ignores these marks beside a space or Chinese punctuation, but their writers mean them.
    cell = re.sub(r"~~(.+?)~~", r"<s>\1</s>", re.sub(r"\*\*(.+?)\*\*", r"<b>\1</b>", cell))
    kept, crossed_out, is_crossed_out = "", "", False
    for part in _parse(_CELL_PARSER, re.sub(r"(?<=\d)\*(?=\d)", r"\\*", cell)):
        tag = TAG.fullmatch(part.content.lower()) if part.type == "html_inline" else None
        if tag and tag[1] in ("s", "del", "strike"):
            is_crossed_out = not tag[0].startswith("</")
        elif tag:
            kept += "\n" if tag[1] in ("br", "li", "p", "div") else ""
        elif is_crossed_out:
            crossed_out += part.content
        else:
            kept += part.content
    return to_cell(kept.replace(r"\|", "|")) or (CrossedOutCell() if crossed_out else "")
