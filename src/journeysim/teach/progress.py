"""Progress reports for the simulations behind the trainer's page."""

from __future__ import annotations

from collections.abc import Callable

from journeysim.running.progress import Progress

ProgressFactory = Callable[[str, str], Progress | None]
"""A function that takes the name and unit of the next task and returns its progress callback."""


def ignore_progress(_what: str, _unit: str) -> None:
    """Return None in place of a progress callback, so that no progress is shown.

    This is the default `ProgressFactory`.
    """
