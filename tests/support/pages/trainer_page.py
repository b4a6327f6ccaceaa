"""Helpers that drive the trainer's page in a browser."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

Open = Callable[..., Any]
"""A function that opens a page, waits until it is ready and collects console output in ``page.said``."""


def ready(page: Any) -> None:
    """Wait until the first lesson has loaded."""
    page.wait_for_function("window.journeysim?.ready")
    page.evaluate("journeysim.ready")


def piles(page: Any) -> Any:
    """Return the number of customers in each pile, on the left and on the right."""
    return page.evaluate("journeysim.counts()")


def step(page: Any) -> str:
    return str(page.evaluate("journeysim.state.step"))


def go_to(page: Any, wanted: str) -> None:
    """Press Page Down until the lesson reaches the given step."""
    for _ in range(16):
        if step(page) == wanted:
            return
        page.keyboard.press("PageDown")
    raise AssertionError(f"no step {wanted}")
