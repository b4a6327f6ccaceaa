"""How far a run is, in a notebook and in a terminal, for those who call it from Python.

The bar of the command line is another one: it may use rich, which is the command line's alone.
"""

from __future__ import annotations

import shutil
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from html import escape
from typing import Any, Protocol

from journeysim.language import lazy_format, use_language

Progress = Callable[[int, int], None]
"""Called with what is done and all there is."""

MessageCallback = Callable[[str], None]
"""Called with what a search is about to do."""

BAR_DELAY_SECONDS = 0.5
"""A run that is over sooner shows no bar."""

_MIN_MEASUREMENT_SECONDS = 1.0
_MINUTE = 60
_HOUR = 3600
_BAR_WIDTH = 20


@dataclass(frozen=True)
class Watchers:
    """Functions to call as the work goes on; None where nobody looks."""

    replications: Progress | None = None  # with replications of all options
    stage: MessageCallback | None = None  # with what a search is about to do, before each of its stages
    # of whom they tell; None: the one that is spoken. A search speaks that of its document.
    language: str | None = None
    answer: MessageCallback | None = (
        None  # with the best answer so far, which takes the place of the one before
    )
    # with what a run of the first replications gives, while others are simulated
    first_runs: Callable[[Any], None] | None = None

    def begin(self, words: Callable[[], str]) -> None:
        """Say what a search is about to do; ``words`` are put together in the language of who is told."""
        if self.stage:
            with use_language(self.language):
                self.stage(words())

    def best(self, words: Callable[[], str]) -> None:
        """Say the best answer so far; see `begin`."""
        if self.answer:
            with use_language(self.language):
                self.answer(words())


class ProgressDisplay(Protocol):
    """Where a bar is shown."""

    def show(self, done: int, total: int, text: str) -> None:
        """Show the bar in place of what was shown before."""

    def clear(self) -> None:
        """Take it away."""


@contextmanager
def show_progress_if_interactive() -> Iterator[Watchers]:
    """Show a bar while the block runs: in a notebook's cell, or on stderr where it is a terminal."""
    screen = _detect_display()
    if screen is None:
        yield Watchers()
        return
    bar = ReplicationProgressBar(screen)
    try:
        yield Watchers(bar.update, lambda text: print(text, file=sys.stderr))
    finally:
        bar.close()


class ReplicationProgressBar:
    """The bar of one run.

    Parameters
    ----------
    screen : where it is shown.
    now : the clock, seconds.
    """

    def __init__(self, screen: ProgressDisplay, now: Callable[[], float] = time.monotonic) -> None:
        self._screen = screen
        self._now = now
        self._start_time = now()
        self._estimator = RemainingTimeEstimator()
        self._shown = False

    def update(self, done: int, total: int) -> None:
        """Show how far the replications are, and how long the rest takes if it goes on as it went."""
        left = format_time_left(self._estimator.estimate_seconds(done, total, self._now()))
        if self._shown or self._now() - self._start_time >= BAR_DELAY_SECONDS:
            self._shown = True
            self._screen.show(done, total, f"{done}/{total} replications{left}")

    def close(self) -> None:
        """Take the bar away."""
        if self._shown:
            self._screen.clear()


class RemainingTimeEstimator:
    """Estimates how long the rest takes, if possible from the pace after the first replications.

    Those also pay for starting processes and for what every process compiles once.
    """

    def __init__(self) -> None:
        self._start: tuple[float, int] | None = None
        self._after_warm_up: tuple[float, int] | None = None

    def estimate_seconds(self, done: int, total: int, now: float) -> float | None:
        """Seconds that the rest takes if it goes on as it went; None before anything is done.

        Parameters
        ----------
        done, total : replications done, and all there are.
        now : seconds, on any clock.
        """
        if self._start is None:
            self._start = (now, done)
        since, had = self._start
        if self._after_warm_up is None and done > had:
            self._after_warm_up = (now, done)
        elif (
            self._after_warm_up is not None
            and now - self._after_warm_up[0] >= _MIN_MEASUREMENT_SECONDS
            and done > self._after_warm_up[1]
        ):
            since, had = self._after_warm_up
        return estimate_seconds_left(done - had, total - done, now - since)


class TerminalDisplay:
    """One line of stderr, written over and over."""

    def show(self, done: int, total: int, text: str) -> None:
        """Show the bar; see `ProgressDisplay`."""
        full = _BAR_WIDTH * done // total if total else 0
        line = f"{'━' * full}{'─' * (_BAR_WIDTH - full)} {text}"
        self._write(line[: shutil.get_terminal_size().columns - 1])

    def clear(self) -> None:
        """Empty the line."""
        self._write("")

    def _write(self, text: str) -> None:
        try:
            sys.stderr.write(f"\r{text}\x1b[K")
            sys.stderr.flush()
        except (OSError, UnicodeEncodeError):
            # Somebody who cannot be told how far the run is still gets its result.
            pass


class NotebookDisplay:
    """One output of a notebook's cell, updated in place.

    Parameters
    ----------
    display : `IPython.display.display`.
    """

    def __init__(self, display: Callable[..., Any]) -> None:
        self._display = display
        self._handle: Any = None

    def show(self, done: int, total: int, text: str) -> None:
        """Show the bar; see `ProgressDisplay`."""
        html = f'<progress value="{done}" max="{max(total, 1)}"></progress> {escape(text)}'
        self._update({"text/html": html, "text/plain": text})

    def clear(self) -> None:
        """Leave an output with nothing in it."""
        self._update({"text/plain": ""})

    def _update(self, shown: dict[str, str]) -> None:
        if self._handle is None:
            self._handle = self._display(shown, raw=True, display_id=True)
        else:
            self._handle.update(shown, raw=True)


def estimate_seconds_left(done: int, left: int, seconds: float) -> float | None:
    """Seconds that the rest takes if it goes on as it went; None before anything is done."""
    return seconds / done * left if done > 0 else None


def format_time_left(seconds: float | None) -> str:
    """How long is left in words, no more exact than is known; empty where nothing is known or left."""
    if seconds is None or seconds < 0.5:
        return ""
    if seconds < 1.5 * _MINUTE:
        return lazy_format(", about {} s left", max(1, round(seconds)))
    if seconds < 1.5 * _HOUR:
        return lazy_format(", about {} min left", round(seconds / _MINUTE))
    return lazy_format(", about {:.1f} h left", seconds / _HOUR)


def _detect_display() -> ProgressDisplay | None:
    """The screen that somebody looks at; None where nobody does."""
    # Only a program that runs in a kernel has IPython loaded, and it is no dependency of ours.
    ipython = sys.modules.get("IPython")
    shell = ipython.get_ipython() if ipython is not None else None
    if getattr(shell, "kernel", None) is not None:
        return NotebookDisplay(sys.modules["IPython.display"].display)
    return TerminalDisplay() if sys.stderr is not None and sys.stderr.isatty() else None
