"""The choice of the chunks in which SimPy checks a day of the C engine; see `day_check`.

A run has one day of the baseline checked, and one of another option. The check happens in the worker, on the
very steps that become results, so it also covers a cluster's copy of the C library.

In a market the days follow the warm-up. The live page checks one day of the baseline when it starts, and a
backtest the first recorded day that it simulates. Reused results keep no record of an earlier check.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field, replace

from journeysim.branch.day_check import check_days
from journeysim.running.storage.store import Chunk
from journeysim.running.tasks import BranchTask, ChunkResult, EarlierWork, deserialise_task
from journeysim.scenario.scenario import Option, Scenario


@dataclass
class EngineCheck:
    """Which of its two days a run, or a search with all its runs, has yet to assign to a chunk."""

    needs_baseline: bool = True
    needs_other: bool = True
    passed_over: set[str] = field(default_factory=set)  # options without visits

    def assign(self, scenario: Scenario, packed: bytes, earlier: EarlierWork | None) -> list[Collection[str]]:
        """Return what `check_days` is to check in a task's next chunk, and count it as done."""
        if not (self.needs_baseline or self.needs_other):
            return []
        simulated = _list_compiled_options(packed) - (earlier or EarlierWork()).options
        wanted: list[Collection[str]] = []
        if self.needs_baseline and scenario.baseline in simulated:
            self.needs_baseline = False
            wanted.append({scenario.baseline})
        untried = simulated - self.passed_over - {scenario.baseline}
        if self.needs_other and untried and (others := untried - _list_copies_of_baseline(scenario)):
            self.needs_other = False
            wanted.append(others)
        return wanted

    def review(self, scenario: Scenario, result: ChunkResult) -> None:
        """Ask for a day of another option again if a finished chunk has found none to check."""
        if others := result.unchecked_options - {scenario.baseline}:
            self.passed_over |= others
            self.needs_other = True


def _list_copies_of_baseline(scenario: Scenario) -> set[str]:
    """Return the options whose day would only repeat the baseline's, unless there is no other."""

    def list_maps(option: Option) -> list[object]:
        return [journey.document.data for journey in option.journeys]

    maps = list_maps(scenario.baseline_option)
    copies = {option.name for option in scenario.options if list_maps(option) == maps}
    return copies if len(copies) < len(scenario.options) else set()


def _list_compiled_options(packed: bytes) -> set[str]:
    """Return the options that a task simulates in C, or none if it has rules, which must be called once."""
    task = deserialise_task(packed)
    if task.rules is not None:
        return set()
    if isinstance(task, BranchTask):
        return set() if task.engine == "simpy" else {task.option}
    requested = task.alternatives if task.only is None else [task.alternatives[each] for each in task.only]
    return {option.name for option in requested if option.engine != "simpy"}


_shared_check: ContextVar[EngineCheck | None] = ContextVar("engine_check", default=None)


def get_engine_check() -> EngineCheck:
    """Return the check of the enclosing `share_engine_check` block, or else a new one."""
    return _shared_check.get() or EngineCheck()


@contextmanager
def share_engine_check(check: EngineCheck) -> Iterator[None]:
    """Make all runs within the block share one check."""
    token = _shared_check.set(check)
    try:
        yield
    finally:
        _shared_check.reset(token)


def simulate_and_check(
    simulate: Callable[[bytes, Chunk, EarlierWork | None], ChunkResult],
    wanted: Sequence[Collection[str]],
    packed: bytes,
    chunk: Chunk,
    earlier: EarlierWork | None,
) -> ChunkResult:
    """Simulate a chunk in this process, and return its result with the days that were checked.

    Raises
    ------
    EngineMismatchError
        The engines disagree.
    """
    with check_days(wanted) as checked:
        result = simulate(packed, chunk, earlier)
    unchecked = (names for names in wanted if not any(day.option in names for day in checked))
    return replace(result, checked_days=tuple(checked), unchecked_options=frozenset().union(*unchecked))
