"""Text as it is meant, however a file was saved."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable

_CHINESE = re.compile(rb"[\xb0-\xf7][\xa1-\xfe]{3}|\d\xc4\xea\d")
"""Two Chinese characters in a row, or the one for "year" after a digit."""
_NON_ASCII = re.compile(rb"[\x80-\xff]+")
_DOUBLE_BYTE = re.compile(rb"[\x81-\xfe][\x40-\xfe]")
_COMMON_CHINESE = re.compile(rb"[\xa1-\xd7][\xa1-\xfe]")
"""Marks and the usual characters of Chinese; Cyrillic and Greek letters are mostly others."""
_POLISH = re.compile("[a-zó][¹³¿][a-zó]")
"""What ą, ł and ż look like where a Central European text is taken for a Western one."""
_MOJIBAKE = re.compile(
    r"\w*[a-zß-ÿ][‚„”†‡ˆ‰‹›˜™ŠŒŽŸ¡-§©¬®¯±-³µ¶¹¼-¿×÷][a-zß-ÿ]\w*|[À-ÖØ-öø-ÿ]{4,}"
    r"|\w*(?:ƒ\w|\ufffd|Ã[¡-¿€„†‡ˆ‰Š‹ŒŽ™š›œžŸ])\w*"
)
"""Signs amid small letters, accents only, or signs of no word: the text is in another encoding."""

_NUMBER_PATTERNS = {
    mark: re.compile(
        rf"[-+]?(?:\d+|[1-9]\d{{0,2}}(?:[{group}\s'’]\d{{3}})+)(?:[{mark}]\d+)?(?:[eE][-+]?\d+)?"
    )
    for mark, group in ((".", ","), (",", "."))
}
"""Numbers by the sign before their decimals; thousands may be set apart."""
_MONTH = re.compile(r"\d{1,2}\.(?:19|20)\d\d")
"""A month such as 03.2027, which looks like a number."""

NULL_MARKERS = (
    "", "none", "null", "nan", "n/a", "unknown", "#n/a", "#ref!", "#value!", "#div/0!", "#name?", "#num!",
)  # fmt: skip
"""What machines and spreadsheets write in place of something that is not known, in small letters."""
BLANK_MARKERS = (*NULL_MARKERS, "-")
"""The same in place of a name; a dash among numbers may be 0."""

UNICODE_SPACES = dict.fromkeys(map(ord, "\u0085\u00a0\u2007\u2028\u2029\u202f\u3000"), " ")
"""Spaces and breaks within a line that web pages and text programs write, for `str.translate`."""


def normalise_text(text: str) -> str:
    """A name without copied spaces, and with accents as one character, where macOS may write two."""
    return text if text.isascii() else unicodedata.normalize("NFC", text.translate(UNICODE_SPACES))


def detect_encoding(raw: bytes) -> str:
    """Encoding of a text file: UTF-8 or 16, with or without a mark, or else what old spreadsheets write.

    Raises
    ------
    ValueError
        It is none of these; the message is a word that would come out wrong.
    """
    if raw[:2] in (b"\xff\xfe", b"\xfe\xff"):
        return "utf-16"
    if raw[1:200:2].count(0) > len(raw[1:200:2]) / 2:
        return "utf-16-le"
    non_ascii = set(_NON_ASCII.findall(raw))
    valid_utf8 = sum(letters.decode("utf-8", "ignore").encode() == letters for letters in non_ascii)
    # Machines cut long names in the middle of a character.
    if not non_ascii or valid_utf8 > len(non_ascii) / 2:
        return "utf-8-sig"
    pairs = _DOUBLE_BYTE.findall(raw)
    if (
        _CHINESE.search(raw)
        and sum(_COMMON_CHINESE.match(pair) is not None for pair in pairs) > len(pairs) / 2
    ):
        return "gb18030"
    text = raw.decode("cp1252", "replace")
    if _POLISH.search(text):
        return "cp1250"
    if wrong := _MOJIBAKE.search(text):
        raise ValueError(wrong[0])
    return "cp1252"


def detect_decimal_mark(texts: Iterable[str], separator: str) -> tuple[str, bool]:
    """Sign before the decimals of a file's numbers, and whether that is certain.

    12,5 and 0.125 tell it, and commas between cells. 1.250 alone does not: it is taken for a thousand where
    other numbers have no sign at all, as those below a thousand would.
    """
    marks = set()
    for text in texts:
        if _MONTH.fullmatch(text):
            continue
        matches = [mark for mark, form in _NUMBER_PATTERNS.items() if form.fullmatch(text)]
        if len(matches) == 1:
            return matches[0], True
        if matches:
            marks.add(next((mark for mark in _NUMBER_PATTERNS if mark in text), ""))
    if separator == "," or marks <= {""}:
        return ".", True
    only_mark = min(marks - {""})
    # Spreadsheets put semicolons between cells where the comma stands before decimals.
    if "" not in marks or (only_mark, separator) == (",", ";"):
        return only_mark, True
    return ("," if only_mark == "." else "."), False


def normalise_number(text: str, mark: str) -> str | None:
    """A number as 1250.5, whatever it was written like; None where the text is none.

    Parameters
    ----------
    mark : the one before decimals, where a number can be read in two ways.
    """
    text = unicodedata.normalize("NFKC", text).strip()
    for point in sorted(_NUMBER_PATTERNS, key=lambda other: other != mark):
        if _NUMBER_PATTERNS[point].fullmatch(text):
            return re.sub(rf"[^\d{point}eE+-]", "", text).replace(",", ".")
    return None
