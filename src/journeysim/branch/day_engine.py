"""The engine of a run, together with the users' rules and processes that it applies."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from journeysim.branch import simpy_engine
from journeysim.branch.day_check import check_batch
from journeysim.branch.engines.custom_processes import AttachedProcesses
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.branch.engines.steps import StepArrays
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.sampling.draws import Draws

Engine = Callable[[BranchPlan, Draws], StepArrays]


class EngineDay(NamedTuple):
    """The visits of a batch of days, their steps, and what users' processes recorded."""

    draws: Draws
    steps: StepArrays
    records: Any = None


class DayEngine(NamedTuple):
    """Simulates whole days, and holds what a scheduler needs to open a live day."""

    simulate_visits: Engine  # applies the rules, but not the processes
    iter_realised: Callable[..., Iterable[tuple[Draws, StepArrays]]]  # see `iter_realised_visits`
    is_compiled: bool  # whether whole days are simulated in C
    rules: OwnRules | None
    processes: AttachedProcesses
    files: Mapping[str, int]  # by queue, the files at opening, if there are processes

    @property
    def has_user_code(self) -> bool:
        """Whether there are any custom rules or processes."""
        return self.rules is not None or bool(self.processes.selected)

    def simulate_days(self, days: Sequence[OpenDay], draws: Draws) -> EngineDay:
        """Simulate a batch of days, which is a single day if there are processes."""
        if self.processes.selected:
            draws, steps, records = simpy_engine.simulate_day_with_processes(
                draws, days[0], self.rules, self.processes, self.files
            )
        else:
            steps, records = self.simulate_visits(draws.plan, draws), None
            check_batch(days, draws, steps)
        ((draws, steps),) = self.iter_realised([(days, draws)], [steps])
        return EngineDay(draws, steps, records)
