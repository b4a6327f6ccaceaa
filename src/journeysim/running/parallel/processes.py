"""Splitting of a run into chunks, and their execution in this process, local workers or a cluster.

A replication's random numbers depend only on the seed and the replication's number, so neither the split nor
the order in which chunks finish can change a result. They only affect load balancing and how much work is
lost if the run is killed.

All work goes through ``submit``, ``as_completed`` and ``Future.cancel`` with positional arguments, the
interface that local processes and Dask have in common.
"""

from __future__ import annotations

import contextlib
import sys
import time
import warnings
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import BrokenExecutor, CancelledError, Executor, Future, as_completed, wait
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import cache, partial

from journeysim.compiled import load_library
from journeysim.errors import EngineMismatchError, InputWarning, StoppedEarly
from journeysim.language import _, gettext_noop
from journeysim.running.engine_check import EngineCheck, get_engine_check, simulate_and_check
from journeysim.running.parallel.cluster import (
    POLL_INTERVAL_SECONDS,
    Cluster,
    WorkersLostError,
    connect_to_cluster,
)
from journeysim.running.parallel.processors import count_cores
from journeysim.running.parallel.workers import CAN_FORK, SerialExecutor, WorkerExecutor
from journeysim.running.storage.store import Chunk
from journeysim.running.tasks import (
    ChunkResult,
    EarlierWork,
    LocalTask,
    MarketTask,
    deserialise_task,
    may_call_polars,
    simulate_chunk,
)
from journeysim.scenario.scenario import Scenario


@dataclass(frozen=True)
class WorkerPool:
    """A pool of workers that simulates batches of replications (chunks).

    It limits the number of running and queued chunks.
    """

    executor: Executor  # receives the chunks
    jobs: int  # number of chunks that run at the same time
    max_queued: int  # number of further chunks that can be queued, so that no worker is idle
    # the cluster to monitor; None for local workers, whose loss the executor itself reports
    cluster: Cluster | None = None


_shared_workers: ContextVar[Callable[[bool], Executor] | Cluster | None] = ContextVar(
    "kept_workers", default=None
)
"""The workers shared between runs: a cluster, or a lazy factory of forked or spawned local processes."""


@contextlib.contextmanager
def shared_workers(jobs: int | None, cluster: str | None = None) -> Iterator[None]:
    """Make all runs within the block share their workers, which take seconds to start or connect.

    A nested block uses the workers of the outer block.

    Parameters
    ----------
    jobs : the number of processes. None uses one per core.
    cluster : address of a Dask scheduler, which is contacted immediately. None uses local processes, which
        start on first use.

    Raises
    ------
    InputError
        The cluster cannot be used.
    """
    if _shared_workers.get() is not None:
        yield
        return
    with contextlib.ExitStack() as stack:
        if cluster is None:
            token = _shared_workers.set(
                cache(lambda forked: stack.enter_context(_start_processes(jobs or count_cores(), forked)))
            )
        else:
            token = _shared_workers.set(stack.enter_context(connect_to_cluster(cluster)))
        try:
            yield
        finally:
            _shared_workers.reset(token)


def is_on_cluster() -> bool:
    """Return whether the currently shared pool of workers is a Dask cluster.

    The pool is that of the enclosing `shared_workers` block.
    """
    return isinstance(_shared_workers.get(), Cluster)


@contextlib.contextmanager
def open_pool(jobs: int | None, *, forked: bool = False) -> Iterator[WorkerPool]:
    """Open a pool of workers, reusing those of `shared_workers` if there are any.

    A single job runs in the calling process unless there is a cluster. Worker processes ignore Ctrl-C, which
    the parent handles, and exit soon after the parent is killed.

    Parameters
    ----------
    jobs : the number of chunks to run at the same time. None uses all cores of the machine or cluster.
    forked : see `WorkerExecutor`.
    """
    workers = _shared_workers.get()
    if isinstance(workers, Cluster):
        yield _size_cluster_pool(workers, jobs)
        return
    jobs = jobs or count_cores()
    if jobs == 1:
        # `submit` runs the chunk at once, so without a queue each is committed before the next starts.
        yield WorkerPool(SerialExecutor(), 1, 0)
    elif workers is not None:
        yield WorkerPool(workers(forked), jobs, jobs)
    else:
        with _start_processes(jobs, forked) as executor:
            yield WorkerPool(executor, jobs, jobs)


def _size_cluster_pool(cluster: Cluster, jobs: int | None) -> WorkerPool:
    """Return a pool of the threads that a cluster has now. Without any, work waits for the next worker."""
    threads = max(min(jobs or cluster.threads, cluster.threads), 1)
    return WorkerPool(cluster.executor, threads, threads, cluster)


@contextlib.contextmanager
def _start_processes(jobs: int, forked: bool) -> Iterator[Executor]:
    if forked:
        load_library()  # otherwise every worker would load it, and compile it in a fresh checkout
    try:
        workers = WorkerExecutor(jobs, forked=forked)
    except OSError:  # a container may limit processes, or file descriptors may have run out
        yield SerialExecutor()
        return
    try:
        yield workers
    finally:
        # Running work is no longer needed: either all results are in or the run is being aborted.
        workers.shutdown()


CHUNK_SECONDS = 1.0
"""Target duration of a chunk, which is the work lost if the run is killed. Saving a chunk takes about 2 ms.
"""
MAX_CHUNK_REPLICATIONS = 64
_SPAWN_THRESHOLD_SECONDS, _FORK_THRESHOLD_SECONDS = 2.0, 0.2
"""Work that one process finishes within this time does not justify spawning or forking workers."""
_REPLAY_SECONDS_PER_WORKER = 12.0
"""The work for which a replay spawns one more worker, or their imports would cost more than the run did."""

MIN_REPLICATIONS = 2
"""Replications that run regardless of any time limit, since a confidence interval needs at least 2."""

_LOCAL_WARNING = gettext_noop(
    "a rule or process uses something that cannot be copied to workers, so it is simulated on one core of "
    "this computer"
)

Commit = Callable[[ChunkResult], None]
Prepare = Callable[[Chunk], EarlierWork | None]
Simulate = Callable[[bytes, Chunk, EarlierWork | None], ChunkResult]


@dataclass(frozen=True)
class TimeLimit:
    """A deadline after which no more replications are started."""

    ends_at: float  # in seconds, on the `time.monotonic` clock

    def count_fitting_replications(self, first: int, count: int, seconds: float) -> int:
        """Return how many more replications can finish before the deadline.

        There are at most ``count``, and each takes ``seconds``.

        Parameters
        ----------
        first : the number of the first of these replications, from 0.
        """
        due = max(0, MIN_REPLICATIONS - first)
        left = self.ends_at - time.monotonic()
        fit = 0 if left <= 0 else count if left >= count * seconds else int(left / seconds)
        return min(count, max(due, fit))


@dataclass
class ChunkScheduler:
    """A scheduler that divides the remaining replications into batches for the workers.

    It advances all tasks evenly.
    """

    missing: Sequence[list[range]]  # the replications still to run for each task, as ascending ranges
    # measured duration of one replication, by task
    seconds: dict[int, float] = field(default_factory=dict)
    limit: TimeLimit | None = None  # None for no time limit
    # returns the number of replications per task that are currently needed; None means all
    goal: Callable[[], int] | None = None
    prepare: Prepare | None = None  # None if nothing is reused
    simulate: Simulate | None = None  # what the workers call in place of `simulate_chunk`
    checked: Scenario | None = None  # see `run_chunks`
    check: EngineCheck = field(default_factory=get_engine_check)

    def submit(self, executor: Executor, packed: Sequence[bytes], chunk: Chunk) -> Future[ChunkResult]:
        """Hand a chunk to an executor, with what it can reuse and the days that SimPy is to check."""
        task, earlier = packed[chunk.task], self.prepare and self.prepare(chunk)
        simulate = self.simulate or simulate_chunk
        if self.checked is not None and (wanted := self.check.assign(self.checked, task, earlier)):
            simulate = partial(simulate_and_check, simulate, wanted)
        return executor.submit(simulate, task, chunk, earlier)

    def receive(self, future: Future[ChunkResult], cluster: Cluster | None = None) -> ChunkResult:
        """Return the result of a finished chunk, and note what SimPy could not check in it."""
        result = _get_chunk_result(future, cluster)
        if self.checked is not None:
            self.check.review(self.checked, result)
        return result

    def count_remaining(self) -> int:
        """Return how many replications still have to be scheduled."""
        return sum(self._count_pending_by_task())

    def estimate_remaining_seconds(self) -> float:
        """Estimate the run time of the replications that have not started yet.

        The result is 0 before the first measurement.
        """
        return sum(
            count * self._estimate_replication_seconds(at)
            for at, count in enumerate(self._count_pending_by_task())
        )

    def record_duration(self, result: ChunkResult) -> None:
        """Record the mean time per replication of a finished batch."""
        self.seconds[result.chunk.task] = result.seconds / result.chunk.count

    def next_chunk(self, jobs: int) -> Chunk | None:
        """Return the next batch of replications to simulate, keeping all tasks at similar progress.

        The result is None if no work or no time is left.
        """
        wanted = self._count_pending_by_task()
        waiting = [task for task, count in enumerate(wanted) if count]
        if not waiting:
            return None
        task = min(waiting, key=lambda at: (self.missing[at][0].start, at))
        gap = self.missing[task][0]
        count = min(self._choose_chunk_size(task, jobs), wanted[task], len(gap))
        if self.limit is not None:
            count = self.limit.count_fitting_replications(
                gap.start, count, self._estimate_replication_seconds(task)
            )
            if count == 0:
                return None
        self.missing[task][:1] = [gap[count:]] if count < len(gap) else []
        return Chunk(task, gap.start, count)

    def _count_pending_by_task(self) -> list[int]:
        """Return how many replications still have to be scheduled, for each simulation job."""
        goal = sys.maxsize if self.goal is None else self.goal()
        return [sum(len(range(gap.start, min(gap.stop, goal))) for gap in gaps) for gaps in self.missing]

    def _estimate_replication_seconds(self, task: int) -> float:
        """Estimate the seconds that one replication of a task takes.

        A task that has not been timed yet gets the mean of the other tasks.
        """
        known = list(self.seconds.values())
        return self.seconds.get(task, sum(known) / len(known) if known else 0.0)

    def _choose_chunk_size(self, task: int, jobs: int) -> int:
        if task not in self.seconds:
            return 1
        fitting = int(CHUNK_SECONDS / max(self.seconds[task], 1e-6))
        # Chunks shrink towards the end, so that no worker is left running a large one alone.
        fair = self.count_remaining() // (2 * jobs) if jobs > 1 else MAX_CHUNK_REPLICATIONS
        return max(1, min(fitting, fair, MAX_CHUNK_REPLICATIONS))


def run_chunks(
    packed: Sequence[bytes],
    missing: Sequence[list[range]],
    jobs: int | None,
    commit: Commit,
    *,
    limit: TimeLimit | None = None,
    goal: Callable[[], int] | None = None,
    prepare: Prepare | None = None,
    simulate: Simulate | None = None,
    checked: Scenario | None = None,
) -> None:
    """Simulate every missing replication in batches, saving each batch as it finishes.

    Parameters
    ----------
    packed : the tasks, each serialised by `serialise_task`.
    missing : the replications still to run for each task, as ascending ranges.
    jobs : number of processes. 1 runs in the calling process. None uses all available cores, or only the
        calling process for a small run. On a cluster, the number of threads to keep busy, or None for all.
    commit : called in this process with every chunk, in order of completion.
    limit : the deadline for starting chunks. Chunks that are already running are allowed to finish.
    goal : called before every chunk for the number of replications per task that are currently needed, which
        a commit can raise. None means all.
    prepare : called in this process before every chunk, for what earlier runs have simulated of it.
    simulate : what the workers call in place of `simulate_chunk`.
    checked : the tasks' scenario, if SimPy is to check the C engine; see `EngineCheck`.

    Raises
    ------
    EngineMismatchError
        The engines disagree. The caller must discard the chunks that have been committed.
    StoppedEarly
        A local worker was lost, or the cluster cannot go on.
    KeyboardInterrupt
        The user pressed Ctrl-C. Finished chunks are committed first.
    """
    scheduler = ChunkScheduler(
        [list(gaps) for gaps in missing],
        limit=limit,
        goal=goal,
        prepare=prepare,
        simulate=simulate,
        checked=checked,
    )
    if scheduler.count_remaining() == 0:
        return
    if isinstance(packed[0], LocalTask):
        if (jobs or 1) > 1 or is_on_cluster():
            warnings.warn(_(_LOCAL_WARNING), InputWarning, stacklevel=2)
        _dispatch_chunks(WorkerPool(SerialExecutor(), 1, 0), 1, packed, scheduler, commit)
        return
    # The first task is typical of the run, and forked workers inherit it already deserialised.
    task = deserialise_task(packed[0])
    forked = CAN_FORK and not may_call_polars(task)
    if jobs is None and not is_on_cluster():
        is_long = isinstance(task, MarketTask)
        threshold_s = _FORK_THRESHOLD_SECONDS if forked else _SPAWN_THRESHOLD_SECONDS
        jobs = (
            count_cores() if forked and is_long else _run_pilot_chunks(packed, scheduler, commit, threshold_s)
        )
    if scheduler.count_remaining() == 0:
        return
    with open_pool(None if jobs is None else min(jobs, scheduler.count_remaining()), forked=forked) as pool:
        _dispatch_chunks(pool, jobs, packed, scheduler, commit)


def _run_pilot_chunks(
    packed: Sequence[bytes], scheduler: ChunkScheduler, commit: Commit, threshold_s: float
) -> int:
    """Time the first few replications to decide how many worker processes to use.

    These replications run in this process.
    """
    warm = False
    while len(scheduler.seconds) < len(packed):
        chunk = scheduler.next_chunk(1)
        if chunk is None:
            break
        result = scheduler.receive(scheduler.submit(SerialExecutor(), packed, chunk))
        commit(result)
        if warm or result.seconds > threshold_s:
            scheduler.record_duration(result)
            if (remaining_s := scheduler.estimate_remaining_seconds()) > threshold_s:
                most = max(2, int(remaining_s / _REPLAY_SECONDS_PER_WORKER))
                return count_cores() if scheduler.simulate is None else min(count_cores(), most)
        # The first replication includes one-off start-up costs, so its duration is not representative.
        warm = True
    return 1


def _dispatch_chunks(
    pool: WorkerPool, jobs: int | None, packed: Sequence[bytes], scheduler: ChunkScheduler, commit: Commit
) -> None:
    running: set[Future[ChunkResult]] = set()
    try:
        while True:
            if pool.cluster is not None:
                pool = _size_cluster_pool(pool.cluster, jobs)
            # Under a time limit no chunks are queued, since they might start after the deadline.
            max_running = pool.jobs + (pool.max_queued if scheduler.limit is None else 0)
            while len(running) < max_running:
                chunk = scheduler.next_chunk(pool.jobs)
                if chunk is None:
                    break
                running.add(scheduler.submit(pool.executor, packed, chunk))
            if not running:
                return
            completed = _wait_for_first_completed(running, pool.cluster)
            if completed is None:
                continue
            result = scheduler.receive(completed, pool.cluster)
            running.discard(completed)
            scheduler.record_duration(result)
            commit(result)
    except (BrokenExecutor, WorkersLostError) as error:
        _commit_completed(running, commit)
        process = gettext_noop("a worker process was lost (killed, or out of memory)")
        raise StoppedEarly(process if isinstance(error, BrokenExecutor) else error.args[0]) from error
    except KeyboardInterrupt:
        _commit_completed(running, commit)
        raise
    except EngineMismatchError:
        if pool.cluster is None:  # or a worker could add to the cache after the caller has cleared it
            wait([future for future in running if not future.cancel()])
        raise
    finally:
        for future in running:
            future.cancel()


def _wait_for_first_completed(
    running: set[Future[ChunkResult]], cluster: Cluster | None
) -> Future[ChunkResult] | None:
    """Return a finished chunk, or None when it is time to look for new workers on a cluster."""
    if cluster is None:
        return next(as_completed(running))
    cluster.poll_workers()
    try:
        return next(as_completed(running, timeout=POLL_INTERVAL_SECONDS))
    except TimeoutError:
        return None


def _get_chunk_result(completed: Future[ChunkResult], cluster: Cluster | None) -> ChunkResult:
    try:
        return completed.result()
    except Exception as error:
        if cluster is not None:
            cluster.explain_failure(error)
        if isinstance(error, CancelledError):
            # This module never cancels a chunk that it is waiting for, so Dask must have lost the connection.
            raise WorkersLostError("the connection to the cluster was lost") from error
        raise


def _commit_completed(running: set[Future[ChunkResult]], commit: Commit) -> None:
    """Save the batches of replications that finished before the run was aborted."""
    for future in running:
        if future.done() and not future.cancelled() and future.exception() is None:
            commit(future.result())
