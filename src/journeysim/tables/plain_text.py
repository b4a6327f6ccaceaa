"""Detection of encodings and decimal marks, and normalisation of text and numbers."""

from __future__ import annotations

import math
import re
import unicodedata
from collections.abc import Iterable, Sequence

from journeysim.language import join_messages, lazy_format

_CHINESE = re.compile(rb"[\xb0-\xf7][\xa1-\xfe]{3}|\d\xc4\xea\d")
"""Two consecutive Chinese characters, or the character for "year" after a digit, in GB encoding."""
_NON_ASCII = re.compile(rb"[\x80-\xff]+")
_DOUBLE_BYTE = re.compile(rb"[\x81-\xfe][\x40-\xfe]")
_COMMON_CHINESE = re.compile(rb"[\xa1-\xd7][\xa1-\xfe]")
"""Chinese punctuation and common characters; Cyrillic and Greek text mostly uses other bytes."""
_POLISH = re.compile("[a-zó][¹³¿][a-zó]")
"""How ą, ł and ż appear when Central European text is decoded as Western European."""
_MOJIBAKE = re.compile(
    r"\w*[a-zß-ÿ][‚„”†‡ˆ‰‹›˜™ŠŒŽŸ¡-§©¬®¯±-³µ¶¹¼-¿×÷][a-zß-ÿ]\w*|[À-ÖØ-öø-ÿ]{4,}"
    r"|\w*(?:ƒ\w|\ufffd|Ã[¡-¿€„†‡ˆ‰Š‹ŒŽ™š›œžŸ])\w*"
)
"""Evidence of a wrong encoding: symbols within words, runs of accents, or invalid characters."""

_NUMBER_PATTERNS = {
    mark: re.compile(
        rf"[-+]?(?:\d+|[1-9]\d{{0,2}}(?:[{group}\s'’]\d{{3}})+)(?:[{mark}]\d+)?(?:[eE][-+]?\d+)?"
    )
    for mark, group in ((".", ","), (",", "."))
}
"""Number patterns by decimal mark, with optional thousands separators."""
_MONTH = re.compile(r"\d{1,2}\.(?:19|20)\d\d")
"""A month such as 03.2027, which looks like a number."""

NULL_MARKERS = (
    "", "none", "null", "nan", "n/a", "unknown", "#n/a", "#ref!", "#value!", "#div/0!", "#name?", "#num!",
)  # fmt: skip
"""The markers, in lower case, that systems and spreadsheets write for a missing value."""
BLANK_MARKERS = (*NULL_MARKERS, "-")
"""The markers for a missing name, which include a dash; among numbers, a dash can mean 0."""
NAMES_LIKE_MARKERS = ("Nan", "NAN", "Null")
"""People's names that differ from a marker only in letter case, and that programs do not write for one."""

UNICODE_SPACES = dict.fromkeys(map(ord, "\u0085\u00a0\u2007\u2028\u2029\u202f\u3000"), " ")
"""A `str.translate` table that replaces Unicode spaces and line separators with a plain space."""


def normalise_text(text: str) -> str:
    """Return text with plain spaces and composed accents (NFC), which macOS may have decomposed."""
    return text if text.isascii() else unicodedata.normalize("NFC", text.translate(UNICODE_SPACES))


def format_short_list(texts: Sequence[str], limit: int = 5) -> str:
    """Join the first few texts and say how many more there are."""
    some = join_messages(texts[:limit], "{}, {}")
    return lazy_format("{} and {} more", some, len(texts) - limit) if len(texts) > limit else some


def detect_encoding(raw: bytes) -> str:
    """Return the encoding of a text file: UTF-8, UTF-16 or a legacy spreadsheet code page.

    Raises
    ------
    ValueError
        If the encoding is none of these. The message is a word that would be garbled.
    """
    if raw[:2] in (b"\xff\xfe", b"\xfe\xff"):
        return "utf-16"
    if raw[1:200:2].count(0) > len(raw[1:200:2]) / 2:
        return "utf-16-le"
    non_ascii = set(_NON_ASCII.findall(raw))
    valid_utf8 = sum(letters.decode("utf-8", "ignore").encode() == letters for letters in non_ascii)
    # Tolerate some invalid bytes, because systems truncate long names in the middle of a character.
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
    """Return the decimal mark of a file's numbers, and whether it is certain.

    Values such as 12,5 or 0.125 determine the mark, as does a comma separator. 1.250 alone is ambiguous: it
    is read as 1250 if other numbers have no mark at all, as numbers below 1000 would.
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
    # Spreadsheets use semicolons as separators in locales with a decimal comma.
    if "" not in marks or (only_mark, separator) == (",", ";"):
        return only_mark, True
    return ("," if only_mark == "." else "."), False


def parse_number(cell: object) -> float | None:
    """Return the finite number in a cell, or None. A percentage becomes a share: 84% is 0.84."""
    if not isinstance(cell, int | float):
        text = re.sub(r"^([-+]?)\.", r"\g<1>0.", str(cell).rstrip("户人."))
        is_percent = text.endswith(("%", "％"))
        # No percentage is in the thousands, so its comma is a decimal mark.
        digits = normalise_number(text.rstrip("%％"), "," if is_percent and "," in text else ".")
        cell = float(digits or "nan") / (100 if is_percent else 1)
    return float(cell) if math.isfinite(cell) else None


def normalise_number(text: str, mark: str) -> str | None:
    """Rewrite a number in the form 1250.5, or return None if the text is not a number.

    Parameters
    ----------
    mark : the decimal mark to assume if the number is ambiguous.
    """
    text = unicodedata.normalize("NFKC", text).strip()
    for point in sorted(_NUMBER_PATTERNS, key=lambda other: other != mark):
        if _NUMBER_PATTERNS[point].fullmatch(text):
            return re.sub(rf"[^\d{point}eE+-]", "", text).replace(",", ".")
    return None
