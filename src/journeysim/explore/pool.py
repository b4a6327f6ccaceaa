"""The warm-up of a market in the background, and the distribution of its replications over workers.

Each replication always goes to the same worker, which keeps the replication's warm-up.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Generator, Iterator, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, replace
from functools import partial
from queue import SimpleQueue
from typing import TypeVar

import numpy as np

from journeysim.explore.memory import compute_storage_budget, count_fitting_workers
from journeysim.explore.replications import Measurement, PreparedReplication, ReplicationStore
from journeysim.explore.results import Town
from journeysim.explore.workers import Job, LocalWorker, ProcessWorker, WorkerLost, make_checkpoint
from journeysim.market.projection.checkpoint import Checkpoint
from journeysim.running.parallel.processors import count_cores
from journeysim.running.tasks import MarketTask, build_market_task
from journeysim.scenario.scenario import Scenario
from journeysim.utils.units import FloatArray

T = TypeVar("T")

_DEFAULT_JOBS = 2
"""Further processes would leave too little memory for the warmed-up replications of a typical branch."""
_POLL_SECONDS = 0.02
_TYPICAL_QUANTILE = 0.4
"""The quantile of the reactions to the reference change at which a replication counts as typical."""


@dataclass(frozen=True)
class WarmUp:
    """The baseline results that are computed in advance, before any change is simulated."""

    replications: tuple[PreparedReplication, ...]
    order: tuple[int, ...]  # the replications, starting with those that are quickest and most typical
    town: Town  # today's stories in the first replication of ``order``


class WarmPool:
    """A pool of workers that prepare the baseline once and then simulate changes on request.

    Parameters
    ----------
    reference : a scenario with a market, whose options are today and the reference change.
    jobs : the maximum number of worker processes; 1 uses none, and None uses two if there are two cores.

    Attributes
    ----------
    steps : the number of steps of the warm-up.
    warm_up : the results of the warm-up; None until it has finished.
    error : the error that has made the pool unusable, if any.
    """

    def __init__(self, reference: Scenario, jobs: int | None) -> None:
        market = reference.baseline_option.market
        assert market is not None
        self._replications = reference.replications
        self.steps = self._replications + 1
        jobs = min(jobs or min(_DEFAULT_JOBS, count_cores()), self._replications)
        self._workers = _start_workers(jobs, market.people)
        self._closed = threading.Event()
        self._steps_done = 0
        self._today: dict[int, Measurement] = {}  # with the NPV, by replication
        self.warm_up: WarmUp | None = None
        self.error: Exception | None = None
        task = build_market_task(reference)
        threading.Thread(target=self._run_warm_up, args=(task,), daemon=True).start()

    def follow_warm_up(self, checkpoint: Checkpoint) -> Iterator[int]:
        """Yield progress counts until the workers have finished preparing the baseline."""
        reported = -1
        while self.warm_up is None:
            checkpoint()
            if self.error is not None:
                raise self.error
            if self._steps_done != reported:
                reported = self._steps_done
                yield reported
            else:
                time.sleep(_POLL_SECONDS)

    def measure(
        self, scenario: Scenario, checkpoint: Checkpoint, *, may_defer_npv: bool
    ) -> Iterator[Measurement]:
        """Simulate a what-if option in every replication, and yield the results as they arrive.

        Those that have an NPV come with `Measurement.today`.
        """
        assert self.warm_up is not None
        task, town = build_market_task(scenario), self.warm_up.town
        neighbours = range(town.first_person, town.first_person + town.people)
        jobs = {
            number: partial(
                ReplicationStore.measure,
                task=task,
                replication=number,
                neighbours=neighbours if number == town.replication else None,
                may_defer_npv=may_defer_npv,
                with_today=number not in self._today,
            )
            for number in self.warm_up.order
        }
        with closing(self._run_jobs(jobs, checkpoint)) as results:
            for result in results:
                if result.today is not None:
                    self._today[result.replication] = result.today
                yield replace(result, today=self._today.get(result.replication))

    def close(self) -> None:
        """Stop all simulations, end the worker processes and free their cached state."""
        self._closed.set()
        for worker in self._workers:
            worker.close()

    def _run_warm_up(self, task: MarketTask) -> None:
        checkpoint = make_checkpoint(self._closed)
        try:
            prepared = []
            jobs = {
                number: partial(ReplicationStore.prepare, task=task, replication=number)
                for number in range(self._replications)
            }
            for result in self._run_jobs(jobs, checkpoint):
                prepared.append(result)
                self._steps_done += 1
            prepared.sort(key=lambda each: each.today.replication)
            order = _order_replications(prepared)
            find_town = partial(ReplicationStore.find_town, task=task, replication=order[0])
            (town,) = self._run_jobs({order[0]: find_town}, checkpoint)
            self.warm_up = WarmUp(tuple(prepared), order, town)
        except Exception as error:  # noqa: BLE001 -- re-raised by `follow_warm_up`
            self.error = error

    def _run_jobs(self, jobs: Mapping[int, Job[T]], checkpoint: Checkpoint) -> Generator[T]:
        """Run jobs on their assigned workers, and yield the results as they arrive.

        ``jobs`` is keyed by replication. Closing the iterator cancels the remaining jobs.
        """
        results: SimpleQueue[T | Exception] = SimpleQueue()
        abandoned = threading.Event()
        check_pool = make_checkpoint(abandoned, self._closed)

        def check_all() -> None:
            check_pool()
            checkpoint()

        def work(index: int) -> None:
            try:
                for replication, job in jobs.items():
                    if replication % len(self._workers) == index:
                        results.put(self._workers[index].run(job, check_all))
            except Exception as error:  # noqa: BLE001 -- re-raised in the calling thread
                results.put(error)

        for index in range(len(self._workers)):
            threading.Thread(target=work, args=(index,), daemon=True).start()
        try:
            for _ in jobs:
                result = results.get()
                if isinstance(result, WorkerLost):
                    self.error = result
                if isinstance(result, Exception):
                    raise result
                yield result
        finally:
            abandoned.set()


def _start_workers(jobs: int, people: int) -> Sequence[LocalWorker | ProcessWorker]:
    """Start as many workers as fit into memory, up to ``jobs``, and divide the spare memory among them."""
    count = min(jobs, count_fitting_workers(people))
    processes: list[ProcessWorker] = []
    with suppress(OSError):  # a container may limit the number of processes
        while count > 1 and len(processes) < count:
            processes.append(ProcessWorker(compute_storage_budget(people, count)))
    return processes or [LocalWorker(compute_storage_budget(people, 1))]


def _order_replications(prepared: Sequence[PreparedReplication]) -> tuple[int, ...]:
    """Order the replications so that cached and typical ones come first.

    The first replication supplies the town, so its numbers of good and bad stories must be typical too.
    """
    lost = np.array([each.reference.metrics["lost"] - each.today.metrics["lost"] for each in prepared])
    told = np.log1p([[each.today.metrics[name] for name in ("told_good", "told_bad")] for each in prepared])
    by_churn = np.abs(lost - np.quantile(lost, _TYPICAL_QUANTILE)) / max(float(np.abs(lost).mean()), 1.0)
    by_stories = np.abs(told - np.log(np.exp(told).mean(axis=0))).sum(axis=1)

    def sort_by(distance: FloatArray) -> list[int]:
        return sorted(
            range(len(prepared)), key=lambda number: (not prepared[number].is_stored, distance[number])
        )

    return tuple(dict.fromkeys([sort_by(by_churn + by_stories)[0], *sort_by(by_churn)]))
