"""The hook through which a caller can cancel the simulation of a market."""

from __future__ import annotations

from collections.abc import Callable

Checkpoint = Callable[[], None]
"""A function that is called before each simulated month, and can cancel the simulation by raising."""


def carry_on() -> None:
    """Never cancel the simulation."""
