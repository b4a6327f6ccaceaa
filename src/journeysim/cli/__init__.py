"""The command line: parses arguments, calls one function, prints.

Owns the commands, their exit codes, the tables and messages on the terminal:

- ``commands`` on runs, ``map_commands``, ``record_commands``, ``search_commands``, ``new_branch`` and
  ``demo_command``: options, and what is done with them. ``app`` puts them together, with their help.
- ``format_answer``, ``format_ranking``, ``record_texts``, ``format_month``, ``search_texts`` and
  ``format_staffing``: what they say. ``create_branch``: what ``new`` writes.
- ``guard``: printing, and what happens when something goes wrong. ``terminal``: reading a scenario, progress.
  ``text_tables``: text that lines up.

Must not compute anything that Python code could not get without it.
"""

from __future__ import annotations

import atexit
import codecs
import gc
import os
import signal
import sys
import warnings
from pathlib import Path

__all__ = [
    "main",
]  # fmt: skip

_FAST_STARTUP_ENV = {"PYDANTIC_DISABLE_PLUGINS": "__all__", "OPENBLAS_NUM_THREADS": "1"}
"""Environment in which nobody asks every installed package whether it is a plugin, nor starts threads for
matrices, of which there are no large ones."""


def main() -> None:
    """Run the ``journeysim`` command with the arguments of this process and leave with its exit code."""
    if hasattr(signal, "pthread_sigmask"):
        # Ctrl-C waits until there is a command that can say how to go on; see `guard.guarded`.
        signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT, signal.SIGTERM})
    # What is imported stays: Python need not search it for garbage, neither before it ends.
    gc.set_threshold(500_000)
    atexit.register(gc.freeze)
    for name, value in _FAST_STARTUP_ENV.items():
        os.environ.setdefault(name, value)
    from journeysim.cli.app import build_app, run_app
    from journeysim.cli.guard import exit_on_error, replace_unencodable
    from journeysim.control_characters import escape_output
    from journeysim.errors import InputWarning

    warnings.simplefilter("ignore", InputWarning)  # commands say it in their own words
    codecs.register_error(replace_unencodable.__name__, replace_unencodable)
    for name in ("stdin", "stdout", "stderr"):
        # Whoever began this may have closed it, and the next file opened would take its place.
        if getattr(sys, name) is None:
            setattr(sys, name, Path(os.devnull).open("r+", encoding="utf-8"))  # noqa: SIM115
    for stream in (sys.stdout, sys.stderr):
        # Pipes on Windows and old terminals lack some signs, the minus of a loss among them.
        if hasattr(stream, "reconfigure"):
            stream.reconfigure(errors=replace_unencodable.__name__)
    with escape_output(), exit_on_error():
        run_app(build_app(*sys.argv[1:2]))
