"""The command called in this process, which spares the seconds that Python takes to start."""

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
    """What a program takes for a terminal."""

    def isatty(self) -> bool:
        return True


def journeysim(
    *arguments: str,
    folder: Path = Path(),
    columns: int = 80,
    at_terminal: bool = False,
    typed: io.StringIO | None = None,
) -> CompletedProcess[str]:
    """Call ``journeysim`` in a folder, with so many columns, and return what it printed.

    ``at_terminal`` somebody looks on while it runs, and is shown progress bars. What is ``typed`` answers its
    questions: in a `Terminal`, or as another program writes it.
    """
    out, err, code = io.StringIO(), Terminal() if at_terminal else io.StringIO(), 0
    with (
        signals_restored(),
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
def signals_restored() -> Iterator[None]:
    """Undo what a command does to signals, for which its own process would end."""
    handlers = {number: signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)}
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, ())
    try:
        yield
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
