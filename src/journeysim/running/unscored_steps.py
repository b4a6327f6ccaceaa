"""Simulation of a branch for its steps alone, without the scores and metrics that a run computes."""

from __future__ import annotations

from dataclasses import dataclass, fields

import polars as pl

from journeysim.branch.batches import merge_days
from journeysim.branch.day_check import watch_option
from journeysim.branch.demand.appointments import compile_plan_with_bookings
from journeysim.branch.engines.steps import cast_names_to_text
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.branch.simulate import concat_by_day, resolve_engine_name, simulate_batches
from journeysim.running.execution import Execution
from journeysim.running.parallel.processes import run_chunks
from journeysim.running.storage.store import Chunk, find_missing_replications
from journeysim.running.tasks import (
    BranchTask,
    ChunkResult,
    OptionReplication,
    build_branch_tasks,
    serialise_task,
)
from journeysim.scenario.scenario import Scenario

_COLUMNS = "day", "date", "touchpoint", "queue", "staff_group", "joined_min", "started_min", "ended_min"


@dataclass(frozen=True)
class _UnscoredTask(BranchTask):
    """A task whose replications have steps but no metrics."""

    def run_replication(self, replication: int) -> list[OptionReplication]:
        with watch_option(self.option):
            batches = simulate_batches(
                self.journey,
                self.all_days,
                RandomStreams(self.seed, replication),
                engine=self.engine,
                map_plan=compile_plan_with_bookings(self.baseline_journey, self.journey, self.weeks),
                baseline=None if self.journey is self.baseline_journey else self.baseline_journey,
                demand_factor=self.crowding,
                joins_days=True,
            )
            measured = merge_days(batch for batch in batches if batch.days[0].number >= 0)
            tables = [batch.to_table().select(_COLUMNS) for batch in measured]
        return [OptionReplication(self.option, (), concat_by_day(tables))]


def simulate_unscored_steps(scenario: Scenario, execution: Execution) -> pl.DataFrame:
    """Return the places and times of all visits' steps in a scenario without a market or custom rules.

    The rows are those of `RunData.steps` that belong to a visit. Nothing is saved.
    """
    work = [
        serialise_task(_UnscoredTask(**{field.name: getattr(task, field.name) for field in fields(task)}))
        for task in build_branch_tasks(scenario, resolve_engine_name("auto"), steps=True)
    ]
    tables: dict[Chunk, pl.DataFrame] = {}

    def commit(result: ChunkResult) -> None:
        assert result.steps is not None
        tables[result.chunk] = result.steps
        if report := execution.watchers.replications:
            report(sum(chunk.count for chunk in tables), len(work) * scenario.replications)

    missing = find_missing_replications([], len(work), scenario.replications)
    run_chunks(work, missing, execution.jobs, commit, checked=scenario)
    return cast_names_to_text(pl.concat(tables[chunk] for chunk in sorted(tables)))
