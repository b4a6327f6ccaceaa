"""A reader for the ``.po`` files that contain the translations."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from pathlib import Path

_PO_LINE = re.compile(r'([^\s"]*)\s*"([^"\\]*(?:\\[nt"\\][^"\\]*)*)"')
"""A line of a ``.po`` file: an optional keyword, and a quoted string with only the supported escapes."""
_PO_ESCAPES = {r"\n": "\n", r"\t": "\t", r"\"": '"', r"\\": "\\"}
_NEXT_PO_KEYWORDS = {
    "msgid": ("msgstr", "msgid_plural"),
    "msgid_plural": ("msgstr[0]",),
    "msgstr": ("msgid",),
    "msgstr[0]": ("msgid",),
}
"""The supported ``.po`` keywords, each with the keywords that can follow it."""


class CatalogueError(ValueError):
    """An error for a ``.po`` file that is malformed or uses a gettext feature that is not supported."""

    def __init__(self, file: str, line: int, reason: str) -> None:
        super().__init__(f"{file}:{line}: {reason}")


def parse_po(text: str, file: str = "<text>") -> dict[str, str]:
    """Parse the text of a ``.po`` file into a mapping from English messages to translations.

    Only the subset of the format that a language without plural forms needs is supported. An entry with a
    plural is keyed by its singular. Comments, obsolete entries (``#~``) and the header are skipped.

    Parameters
    ----------
    file : the file name to show in errors.

    Raises
    ------
    CatalogueError
        If the text is malformed, or has a fuzzy entry, ``msgctxt``, a plural form other than ``msgstr[0]``,
        an unknown keyword or a duplicate message.
    """
    return _parse_po_files({file: text})


def read_po_folder(folder: Path) -> dict[str, str]:
    """Read a folder of ``.po`` files into a mapping from English messages to translations.

    Raises
    ------
    CatalogueError
        If a file is invalid (see `parse_po`), or if a message appears in more than one file.
    """
    paths = sorted(folder.glob("*.po"))
    return _parse_po_files({str(path): path.read_text(encoding="utf-8") for path in paths})


def _parse_po_files(texts: Mapping[str, str]) -> dict[str, str]:
    """Parse several ``.po`` files into one dictionary, rejecting duplicate messages."""
    translations: dict[str, str] = {}
    positions: dict[str, tuple[str, int]] = {}
    for file, text in texts.items():
        for line, message, translation in _iter_po_entries(text, file):
            if message in positions:
                first_file, first_line = positions[message]
                raise CatalogueError(
                    file, line, f"duplicate msgid {message!r}, first defined at {first_file}:{first_line}"
                )
            if message:  # the header has an empty msgid
                translations[message], positions[message] = translation, (file, line)
    return translations


def _iter_po_entries(text: str, file: str) -> Iterator[tuple[int, str, str]]:
    """Yield (line, English message, translation) for each ``.po`` entry, checking the order of keywords."""
    expected: tuple[str, ...] = ("msgid",)
    entry_line, message = 0, ""
    for line, keyword, value in _read_po_fields(text, file):
        if keyword not in _NEXT_PO_KEYWORDS:
            supported = ", ".join(_NEXT_PO_KEYWORDS)
            raise CatalogueError(file, line, f"{keyword} is not supported; use only {supported}")
        if keyword not in expected:
            raise CatalogueError(file, line, f"expected {' or '.join(expected)}, found {keyword}")
        expected = _NEXT_PO_KEYWORDS[keyword]
        if keyword == "msgid":
            entry_line, message = line, value
        elif keyword != "msgid_plural":
            yield entry_line, message, value
    if "msgid" not in expected:
        raise CatalogueError(file, entry_line, f"this entry has no {expected[0]}")


def _read_po_fields(text: str, file: str) -> list[tuple[int, str, str]]:
    """Return (line, keyword, string) for each keyword in a ``.po`` text, joining continued strings."""
    fields: list[tuple[int, str, str]] = []
    for line, content in enumerate(map(str.strip, text.split("\n")), 1):
        if content.startswith("#,") and "fuzzy" in re.split(r"[\s,]+", content):
            raise CatalogueError(file, line, "fuzzy entries are not supported; review and remove the flag")
        if not content or content.startswith("#"):
            continue
        match = _PO_LINE.fullmatch(content)
        if match is None:
            escapes = " ".join(_PO_ESCAPES)
            raise CatalogueError(file, line, f"expected one quoted string, with only the escapes {escapes}")
        keyword, value = match.groups()
        if "\\" in value:
            value = re.sub(r"\\.", lambda escape: _PO_ESCAPES[escape[0]], value)
        if keyword:
            fields.append((line, keyword, value))
        elif fields:
            first_line, keyword, start = fields[-1]
            fields[-1] = first_line, keyword, start + value
        else:
            raise CatalogueError(file, line, "expected msgid before this string")
    return fields
