"""Errors that say how to begin with a file that is not YAML, such as a table or a diagram."""

from __future__ import annotations

import re
from pathlib import Path

from journeysim.errors import InputError, format_shell_command
from journeysim.language import lazy_format
from journeysim.tables.plain_text import detect_encoding
from journeysim.tables.spreadsheets import TABLE_SUFFIXES

_WORKBOOK_SIGNATURES = b"PK\x03\x04", b"\xd0\xcf\x11\xe0"
"""The first bytes of Excel and WPS workbook files."""


def refuse_other_format(raw: bytes, file_name: str) -> None:
    """Raise `InputError` if a file that cannot be read as a map is a diagram or a table."""
    from journeysim.tables.sketches.documents import read_text_sketch  # needed only for this error

    refuse_bpmn(raw, file_name)
    command = format_shell_command(["journeysim", "new", "my-journey", "--from", file_name])
    if read_text_sketch(_decode_loosely(raw)[:100_000], {}).steps:
        hint = lazy_format("to make a map from it, use {}", command)
        raise InputError.at(
            file_name, "this file is a diagram or a table of steps, not a map or scenario", hint=hint
        )
    if raw.startswith(_WORKBOOK_SIGNATURES) or Path(file_name).suffix.lower() in TABLE_SUFFIXES - {".txt"}:
        hint = lazy_format("for steps or counts, use {}; for a log, use journeysim fit", command)
        raise InputError.at(file_name, "this file is a spreadsheet, not a map or scenario", hint=hint)


def refuse_bpmn(raw: bytes, file_name: str) -> None:
    """Raise `InputError` if a file is a BPMN process."""
    text = _decode_loosely(raw[:10_000])
    if Path(file_name).suffix.lower() != ".bpmn" and not re.search(r"<(\w+:)?definitions\b[^>]*BPMN", text):
        return
    hint = lazy_format(
        "list its tasks in a table with the columns {}, and use {}",
        lazy_format("stage, step, who, minutes"),
        "journeysim new my-journey --from steps.csv",
    )
    raise InputError.at(file_name, lazy_format("{} files are not read", "BPMN"), hint=hint)


def _decode_loosely(raw: bytes) -> str:
    """Decode a text file in any common encoding. The result is empty if the encoding is unknown."""
    try:
        return raw.decode(detect_encoding(raw), "replace").removeprefix("\ufeff")
    except ValueError:
        return ""
