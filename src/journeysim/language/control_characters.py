"""Escape control characters, so that text from a user's files cannot send commands to a terminal."""

from __future__ import annotations

import contextlib
import re
import sys
from collections.abc import Iterable, Iterator
from typing import Any, TextIO, cast

_CONTROL = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\u202d\u202e]")
"""C0 and C1 control characters except tab and line feed, and the overrides of the writing direction."""


def escape_controls(text: str) -> str:
    r"""Return the text with each control character written as an escape, such as ``\x1b``.

    JSON stays valid: the characters that it leaves unescaped are written in its own notation, ``\u009b``.
    """
    return _CONTROL.sub(_escape, text.replace("\r\n", "\n"))


def _escape(match: re.Match[str]) -> str:
    code = ord(match[0])
    return f"\\x{code:02x}" if match[0] < " " else f"\\u{code:04x}"


class _EscapingStream:
    """A text stream that escapes control characters before it passes text on to ``target``."""

    def __init__(self, target: TextIO) -> None:
        self.target = target

    def write(self, text: str) -> int:
        self.target.write(escape_controls(text))
        return len(text)

    def writelines(self, lines: Iterable[str]) -> None:
        for line in lines:
            self.write(line)

    def __getattr__(self, name: str) -> Any:
        return getattr(self.target, name)


@contextlib.contextmanager
def escape_output() -> Iterator[None]:
    """Escape control characters in everything that the block writes to stdout and stderr."""
    stdout, stderr = (cast(TextIO, _EscapingStream(stream)) for stream in (sys.stdout, sys.stderr))
    with contextlib.redirect_stdout(stdout), contextlib.redirect_stderr(stderr):
        yield


def get_raw_stderr() -> TextIO:
    """Return stderr without the escaping of `escape_output`, for a progress bar that moves the cursor."""
    stream: Any = sys.stderr
    while isinstance(stream, _EscapingStream):
        stream = stream.target
    return cast(TextIO, stream)
