"""The text of a table's cells, without Markdown's markup and comments."""

from __future__ import annotations

import re

from markdown_it import MarkdownIt

TAG = re.compile(
    r"</?(a|b|big|br|center|code|del|div|em|font|h\d|hr|i|img|ins|kbd|li|mark|nobr|ol|p|s|small|span|strike"
    r"|strong|sub|sup|u|ul|wbr)(?:\s[^<>]*)?/?>",
    re.IGNORECASE,
)
"""An HTML tag that formats text. Anything else in angle brackets, such as ``<amount>``, is text."""
_CELL_PARSER = MarkdownIt()
_CODE_OR_COMMENT = re.compile(r"(?<!`)(`+)(?!`).*?\1|\\.|(?P<comment><!--(?s:.*?)-->)")
FOOTNOTE = re.compile(r"(?i)<sup\b[^>]*>(?!st|nd|rd|th).*?</sup>|\[\^\w+\]|(?<!\bm)[⁰¹²³⁴-⁹⁽⁾]+|[†‡]")
_LAST_FOOTNOTE = re.compile(r"(?<=\w)( ?\[注?\d\]|[①-⑨※])$")


class WrappedCell(str):  # noqa: SLOT000 -- a subclass of str cannot have slots with values
    """The text of a cell on one line, which remembers the lines in which it was typed."""

    lines: list[str]


class CrossedOutCell(str):
    """An empty text in place of one that was crossed out."""

    __slots__ = ()


def to_cell(text: str) -> str:
    """Return a text on one line and without footnote marks, as a `WrappedCell` if it had several."""
    text = _LAST_FOOTNOTE.sub("", re.sub(r"^([^*]+)\*+$", r"\1", FOOTNOTE.sub("", text).strip()))
    lines = [" ".join(line.split()) for line in text.splitlines() if line.strip()]
    if len(lines) < 2:
        return "".join(lines)
    cell = WrappedCell(" ".join(lines))
    cell.lines = lines
    return cell


def list_lines(cell: str) -> list[str]:
    """Return the lines in which a cell was typed."""
    return cell.lines if isinstance(cell, WrappedCell) else [cell]


def strip_comments(text: str) -> str:
    """Return a text without its HTML comments, even those in fenced blocks, but with all its line breaks."""
    return _CODE_OR_COMMENT.sub(lambda part: "\n" * part[0].count("\n") if part["comment"] else part[0], text)


def strip_markup(cell: str) -> str:
    """Return what a Markdown cell says, leaving out anything that is crossed out."""
    # Markdown ignores these marks beside a space or Chinese punctuation, but their writers mean them.
    cell = re.sub(r"~~(.+?)~~", r"<s>\1</s>", re.sub(r"\*\*(.+?)\*\*", r"<b>\1</b>", FOOTNOTE.sub("", cell)))
    kept, crossed_out, is_crossed_out = "", "", False
    for part in _CELL_PARSER.parseInline(re.sub(r"(?<=\d)\*(?=\d)", r"\\*", cell))[0].children or ():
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
