"""The trainer's page as tests drive it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

Open = Callable[..., Any]
"""Opens a page and returns it when it is ready; collects what its console says in ``page.said``."""


def ready(page: Any) -> None:
    """Wait until the first lesson is there."""
    page.wait_for_function("window.journeysim?.ready")
    page.evaluate("journeysim.ready")


def piles(page: Any) -> Any:
    """How many lie in each pile, left and right."""
    return page.evaluate("journeysim.counts()")


def step(page: Any) -> str:
    return str(page.evaluate("journeysim.state.step"))


def go_to(page: Any, wanted: str) -> None:
    """Press the clicker until a step of the lesson is reached."""
    for _ in range(16):
        if step(page) == wanted:
            return
        page.keyboard.press("PageDown")
    raise AssertionError(f"no step {wanted}")
