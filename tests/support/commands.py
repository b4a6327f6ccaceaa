"""Run the command line in the test process, avoiding Python's start-up time."""

from __future__ import annotations

import contextlib
import io
import os
import signal
import sys
from collections.abc import Iterator
from pathlib import Path
from subprocess import CompletedProcess
from unittest import mock

from journeysim.cli import main


class Terminal(io.StringIO):
    """A text buffer that reports itself as a terminal."""

    def isatty(self) -> bool:
        return True


def journeysim(
    *arguments: str,
    folder: Path = Path(),
    columns: int = 80,
    at_terminal: bool = False,
    typed: io.StringIO | None = None,
) -> CompletedProcess[str]:
    """Run ``journeysim`` in a folder with a given terminal width and return its output.

    With ``at_terminal``, stderr is a terminal, so progress bars are shown. ``typed`` supplies stdin: pass a
    `Terminal` for interactive input or a plain buffer for piped input.
    """
    out, err, code = io.StringIO(), Terminal() if at_terminal else io.StringIO(), 0
    with (
        _passing_on_ctrl_c(),
        contextlib.chdir(folder),
        mock.patch.object(sys, "argv", ["journeysim", *arguments]),
        mock.patch.dict(os.environ, COLUMNS=str(columns)),
        mock.patch.object(sys, "stdin", typed or sys.stdin),
        contextlib.redirect_stdout(out),
        contextlib.redirect_stderr(err),
    ):
        try:
            main()
        except SystemExit as left:
            code = int(left.code or 0)
    return CompletedProcess(arguments, code, out.getvalue(), err.getvalue())


@contextlib.contextmanager
def _passing_on_ctrl_c() -> Iterator[None]:
    """Stop the suite after a real Ctrl-C, which a command would turn into an exit code."""
    pressed = []

    def interrupt(number: int, _frame: object) -> None:
        pressed.append(number)
        raise KeyboardInterrupt

    with signals_restored():
        signal.signal(signal.SIGINT, interrupt)
        yield
    if pressed:
        raise KeyboardInterrupt


@contextlib.contextmanager
def signals_restored() -> Iterator[None]:
    """Restore the signal handlers and signal mask that a command changes."""
    handlers = {number: signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)}
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, ())
    try:
        yield
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
