"""The replay of a run for its records, which the workers tabulate and the cache keeps.

The records arrive one replication at a time, so that whoever sums them up never holds more.
"""

from __future__ import annotations

import io
import time
import zipfile
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field

import polars as pl

from journeysim.answer.records.tabulation import tabulate_branch, tabulate_market
from journeysim.answer.replay import refuse_replay, reproduces, require_custom_rules
from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.branch.metrics import Metric
from journeysim.market.projection.long_horizon import list_metrics_of_horizon
from journeysim.running.caches import MEMORY, Archives, FolderCache
from journeysim.running.earlier_results import UNUSABLE
from journeysim.running.execution import Execution
from journeysim.running.option_keys import compute_run_keys
from journeysim.running.outcome import RunData
from journeysim.running.processes import is_on_cluster, run_chunks
from journeysim.running.progress import show_progress_if_interactive
from journeysim.running.reuse import Reuse
from journeysim.running.store import Chunk
from journeysim.running.tasks import (
    METRICS_SCHEMA,
    AnyTask,
    BranchTask,
    ChunkResult,
    EarlierWork,
    SerialisedTasks,
    build_tasks,
    deserialise_task,
)
from journeysim.scenario.resolved import compute_run_id

_METRICS = "metrics"


@dataclass(frozen=True)
class Records:
    """The tables of one option in one replication, with the metrics that show whether they are the run's."""

    option: str
    replication: int
    packed: bytes = field(repr=False)  # a zip archive of Arrow files, which are faster than Parquet

    @classmethod
    def pack(
        cls, option: str, replication: int, tables: Mapping[str, pl.DataFrame], metrics: Iterable[Metric]
    ) -> Records:
        """Compress some tables."""
        schema, buffer = {name: METRICS_SCHEMA[name] for name in Metric._fields}, io.BytesIO()
        with zipfile.ZipFile(buffer, "w") as archive:
            for name, table in {**tables, _METRICS: pl.DataFrame([*metrics], schema, orient="row")}.items():
                table.write_ipc(file := io.BytesIO(), compression="lz4")
                archive.writestr(name, file.getvalue())
        return cls(option, replication, buffer.getvalue())

    def read(self, name: str, columns: Collection[str] | None = None) -> pl.DataFrame | None:
        """Return a table or those of some columns that it has, or None if the option lacks it."""
        with zipfile.ZipFile(io.BytesIO(self.packed)) as archive:
            if name not in archive.namelist():
                return None
            table = pl.scan_ipc(archive.read(name))
        return (
            table.select(pl.selectors.by_name(*columns, require_all=False)) if columns else table
        ).collect()

    def belongs_to(self, run: RunData) -> bool:
        """Return whether the simulation behind the tables gave the results that a run has stored."""
        metrics = self.read(_METRICS)
        assert metrics is not None
        return reproduces(run, self.replication, {self.option: map(Metric._make, metrics.iter_rows())})


@dataclass(frozen=True)
class _TabulatedChunk(ChunkResult):
    tables: Sequence[Records] = ()


def _tabulate_chunk(packed: bytes, chunk: Chunk, earlier: EarlierWork | None) -> ChunkResult:
    """Replay a batch of replications in a worker."""
    began, task = time.perf_counter(), deserialise_task(packed)
    archives = earlier.archives if earlier else None
    tables = [each for number in chunk.replications for each in _tabulate(task, number, archives)]
    return _TabulatedChunk(chunk, {}, None, time.perf_counter() - began, tables=tables)


def _tabulate(task: AnyTask, replication: int, archives: Archives | None) -> Iterator[Records]:
    if isinstance(task, BranchTask):
        (result,) = task.replay(replication)
        assert result.steps is not None
        satisfied_score = task.behaviour.visits.satisfied_score
        tables = tabulate_branch(result.steps, task.journey, satisfied_score, task.days[-1].date)
        yield Records.pack(task.option, replication, tables, result.metrics)
        return
    projections = task.project_again(replication, "customers", archives)
    for option, each in zip(task.alternatives, projections, strict=True):
        yield Records.pack(option.name, replication, tabulate_market(each), list_metrics_of_horizon(each))


class _RecordCache:
    """The records of a run in the cache folder or, if the run is not saved, in memory."""

    def __init__(self, run: RunData, tasks: SerialisedTasks, reuse: Reuse | None) -> None:
        self._run, self._reuse = run, reuse
        self._store = MEMORY if run.folder is None else FolderCache()
        self._keys: dict[str, str] = {}
        self._archives = ""  # the key of the warm-ups that the run has left in the cache
        if reuse is not None and not run.has_own_rules:  # what the user's code depends on cannot be known
            with suppress(*UNUSABLE):
                keys = compute_run_keys(run.scenario, [*map(deserialise_task, tasks)], run.engine)
                self._archives = keys.name_archives(run.scenario.baseline)
                self._keys = {
                    name: compute_run_id({"records": key}, {}) for name, key in keys.options.items()
                }

    def get(self, option: str, replication: int) -> Records | None:
        with suppress(zipfile.BadZipFile, *UNUSABLE):
            if self._keys and (entry := self._store.get(key := f"{self._keys[option]}-{replication}")):
                records = Records(option, replication, entry.removesuffix(key.encode()))
                return records if zipfile.ZipFile(io.BytesIO(records.packed)).testzip() is None else None
        return None

    def put(self, records: Records) -> None:
        if self._keys and self._reuse is not None:
            key = f"{self._keys[records.option]}-{records.replication}"
            self._store.put(key, records.packed, len(records.packed))
            self._reuse.uses_cache_folder |= self._store is not MEMORY

    def prepare(self, chunk: Chunk) -> EarlierWork | None:
        """Return the stored warm-ups of a market, which save a quarter of a replay."""
        market = self._run.scenario.baseline_option.market
        if market is None or not self._archives or is_on_cluster():
            return None
        archives = Archives(self._archives, None)
        if self._store is MEMORY:
            names = (archives.name_entry(number, market.months) for number in chunk.replications)
            archives.in_transit = {name: found for name in names if (found := MEMORY.get(name))}
        return EarlierWork(archives=archives)

    def trim(self) -> None:
        if self._keys and isinstance(self._store, FolderCache):
            self._store.evict()


@contextmanager
def _complete(execution: Execution | None, run: RunData) -> Iterator[Execution]:
    """Yield the given execution with its cluster connected, or else the usual one of Python's `run`."""
    if execution is None:
        with show_progress_if_interactive() as watchers:
            yield Execution(watchers=watchers, reuse=Reuse.unless_disabled(run.folder, is_wanted=True))
    else:
        with execution.workers():
            yield execution


def replay_records(
    run: RunData,
    rules: OwnRules | None,
    receive: Callable[[Records], None],
    execution: Execution | None = None,
    *,
    replications: Sequence[int] | None = None,
    may_differ: bool = False,
) -> None:
    """Pass the records of each option and replication to ``receive``, in no particular order.

    Parameters
    ----------
    execution : the workers, progress and cache. By default, all cores are used, and a progress bar is shown.
    replications : distinct numbers; all by default.
    may_differ : whether to accept a replay that does not reproduce the run.

    Raises
    ------
    InputError
        The run's custom rules are missing, or the replay does not reproduce the run.
    """
    require_custom_rules(run, rules)
    tasks = build_tasks(run.scenario, run.engine, steps="history", rules=rules)
    names = [option.name for option in run.scenario.options]
    options_by_task = [names] if len(tasks) == 1 else [[name] for name in names]
    numbers = range(run.scenario.replications) if replications is None else sorted(replications)
    with _complete(execution, run) as execution:
        cache, missing = _RecordCache(run, tasks, execution.reuse), [list[range]() for _ in tasks]
        for gaps, options in zip(missing, options_by_task, strict=True):
            for number in numbers:
                found = [each for name in options if (each := cache.get(name, number))]
                if len(found) == len(options) and all(each.belongs_to(run) for each in found):
                    for records in found:
                        receive(records)
                elif gaps and gaps[-1].stop == number:
                    gaps[-1] = range(gaps[-1].start, number + 1)
                else:
                    gaps.append(range(number, number + 1))
        done, total = 0, sum(len(gap) for gaps in missing for gap in gaps)
        report = execution.watchers.replications or (lambda _done, _total: None)

        def commit(result: ChunkResult) -> None:
            nonlocal done
            assert isinstance(result, _TabulatedChunk)
            for records in result.tables:
                if not (may_differ or records.belongs_to(run)):
                    raise refuse_replay(run, rules)
                cache.put(records)
                receive(records)
            cache.trim()
            report(done := done + result.chunk.count, total)

        if total:
            report(0, total)
            run_chunks(
                tasks, missing, execution.jobs, commit, prepare=cache.prepare, simulate=_tabulate_chunk
            )
