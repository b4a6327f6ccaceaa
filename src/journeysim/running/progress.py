"""Progress bars for runs started from Python, in a notebook or a terminal.

The command line has its own progress bar, because only the command line is allowed to import rich.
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
from journeysim.utils.quantities import choose_time_unit, format_number

Progress = Callable[[int, int], None]
"""A callback that receives the finished and total numbers of replications."""

MessageCallback = Callable[[str], None]
"""A callback that receives a status message from a search."""

BAR_DELAY_SECONDS = 0.5
"""No progress bar is shown for a run that finishes within this time."""

_MIN_MEASUREMENT_SECONDS = 1.0
_BAR_WIDTH = 20


@dataclass(frozen=True)
class Watchers:
    """Optional callbacks that report the progress of a run or search."""

    replications: Progress | None = None  # receives replication counts, summed over all options
    stage: MessageCallback | None = None  # receives a description of each stage of a search before it starts
    # language of the messages; None uses the current language, which in a search is that of its document
    language: str | None = None
    answer: MessageCallback | None = None  # receives the best answer so far, which replaces the previous one
    # receives a preliminary run built from the first replications
    first_runs: Callable[[Any], None] | None = None

    def begin(self, words: Callable[[], str]) -> None:
        """Announce the next stage of a search to the progress callbacks.

        ``words`` is called in the watchers' language.
        """
        if self.stage:
            with use_language(self.language):
                self.stage(words())

    def best(self, words: Callable[[], str]) -> None:
        """Report the best solution so far of an optimisation to the progress callbacks.

        ``words`` is called in the watchers' language.
        """
        if self.answer:
            with use_language(self.language):
                self.answer(words())


class ProgressDisplay(Protocol):
    """The interface of an output that can show a progress bar."""

    def show(self, done: int, total: int, text: str) -> None:
        """Draw the progress bar, replacing the previous one."""

    def clear(self) -> None:
        """Remove the progress bar."""


@contextmanager
def show_progress_if_interactive() -> Iterator[Watchers]:
    """Show a progress bar during the block, in a notebook cell or on stderr if that is a terminal."""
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
    """A progress bar for the replications of one run.

    Parameters
    ----------
    screen : the output that shows the bar.
    now : a clock that returns seconds.
    """

    def __init__(self, screen: ProgressDisplay, now: Callable[[], float] = time.monotonic) -> None:
        self._screen = screen
        self._now = now
        self._start_time = now()
        self._estimator = RemainingTimeEstimator()
        self._shown = False

    def update(self, done: int, total: int) -> None:
        """Show the number of finished replications and the estimated time remaining."""
        left = format_time_left(self._estimator.estimate_seconds(done, total, self._now()))
        if self._shown or self._now() - self._start_time >= BAR_DELAY_SECONDS:
            self._shown = True
            self._screen.show(done, total, f"{done}/{total} simulations{left}")

    def close(self) -> None:
        """Remove the progress bar if it was shown."""
        if self._shown:
            self._screen.clear()


class RemainingTimeEstimator:
    """An estimator of a run's remaining time.

    The first replications are ignored if possible, because they include process start-up and one-off
    compilation.
    """

    def __init__(self) -> None:
        self._start: tuple[float, int] | None = None
        self._after_warm_up: tuple[float, int] | None = None

    def estimate_seconds(self, done: int, total: int, now: float) -> float | None:
        """Estimate the remaining seconds at the current pace, or return None before any progress.

        Parameters
        ----------
        done, total : the finished and total numbers of replications.
        now : the current time in seconds, on any clock.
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
    """A progress display that rewrites one line of stderr."""

    def show(self, done: int, total: int, text: str) -> None:
        """Draw the progress bar on the current line of stderr."""
        full = _BAR_WIDTH * done // total if total else 0
        line = f"{'━' * full}{'─' * (_BAR_WIDTH - full)} {text}"
        self._write(line[: shutil.get_terminal_size().columns - 1])

    def clear(self) -> None:
        """Erase the line that shows the progress bar."""
        self._write("")

    def _write(self, text: str) -> None:
        try:
            sys.stderr.write(f"\r{text}\x1b[K")
            sys.stderr.flush()
        except OSError, UnicodeEncodeError:
            # A failure to show progress must not stop the run.
            pass


class NotebookDisplay:
    """A progress display that updates one output of a notebook cell in place.

    Parameters
    ----------
    display : `IPython.display.display`.
    """

    def __init__(self, display: Callable[..., Any]) -> None:
        self._display = display
        self._handle: Any = None

    def show(self, done: int, total: int, text: str) -> None:
        """Draw the progress bar as an HTML element in the cell's output."""
        html = f'<progress value="{done}" max="{max(total, 1)}"></progress> {escape(text)}'
        self._update({"text/html": html, "text/plain": text})

    def clear(self) -> None:
        """Replace the progress bar with an empty output."""
        self._update({"text/plain": ""})

    def _update(self, shown: dict[str, str]) -> None:
        if self._handle is None:
            self._handle = self._display(shown, raw=True, display_id=True)
        else:
            self._handle.update(shown, raw=True)


def estimate_seconds_left(done: int, left: int, seconds: float) -> float | None:
    """Extrapolate the remaining seconds from the pace so far, or return None if nothing is done yet."""
    return seconds / done * left if done > 0 else None


def format_time_left(seconds: float | None) -> str:
    """Format a rounded remaining time such as ", about 3 min left"; empty if unknown or almost zero."""
    if seconds is None or seconds < 0.5:
        return ""
    unit_min, text = choose_time_unit(seconds / 60)
    number = format_number(max(seconds / 60 / unit_min, 1), int(unit_min > 1))
    return lazy_format(", about {} left", lazy_format(text, n=number))


def _detect_display() -> ProgressDisplay | None:
    """Return the display for a notebook or terminal, or None if the session is not interactive."""
    # IPython is not a dependency, but it is always loaded already in a notebook kernel.
    ipython = sys.modules.get("IPython")
    shell = ipython.get_ipython() if ipython is not None else None
    if getattr(shell, "kernel", None) is not None:
        return NotebookDisplay(sys.modules["IPython.display"].display)
    return TerminalDisplay() if sys.stderr is not None and sys.stderr.isatty() else None
