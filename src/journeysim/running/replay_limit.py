"""A time limit that leaves room to replay a run for its questions.

The replay must wait until the run has ended, because the run's results decide the groups of an answer. Its
duration is therefore predicted from trial replays of the first replications.

The run therefore ends near the limit rather than exactly on it. Replications that its folder already holds
are always replayed, however long that takes.
"""

from __future__ import annotations

import time
from bisect import bisect_right
from collections.abc import Callable
from typing import Any

from journeysim.running.outcome import RunData
from journeysim.running.parallel.processes import MIN_REPLICATIONS, TimeLimit, is_on_cluster, open_pool
from journeysim.running.parallel.processors import count_cores
from journeysim.running.progress import Progress

_MAX_TRIAL_S, _MAX_TRIAL_SHARE = 1.0, 0.3
"""The most that a further trial may take, in seconds and as a share of the remaining time."""
_WORKER_START_S, _SERIAL_SHARE = 3.0, 0.3
"""Assumption: the time that a replay's workers need to start, and the share of it that they cannot divide."""


class ReplayLimit(TimeLimit):
    """A deadline by which the replications must also have been replayed.

    Parameters
    ----------
    replay : replays a run with one job and no cache, if its questions need that, and reports the progress.
    jobs : see `Execution`.
    """

    def __init__(self, ends_at: float, replay: Callable[[Any, Progress], object], jobs: int | None) -> None:
        super().__init__(ends_at)
        self._replay, self._jobs, self._workers = replay, jobs, 1
        self._tried = 0  # the replications of the last trial
        self._replication_s = 0.0  # for all options; it stays 0 if the stored metrics answer every question

    def time_replay(self, complete: int, build_run: Callable[[int], RunData]) -> None:
        """Time a replay of the first replication, and later of more, over which its fixed costs spread."""
        left_s, count = self.ends_at - time.monotonic(), min(complete, 1)
        if self._replication_s:
            count = min(complete, int(min(_MAX_TRIAL_S, _MAX_TRIAL_SHARE * left_s) / self._replication_s))
        if left_s > 0 and count >= max(2 * self._tried, 1):
            self._tried, self._workers = count, _count_workers(self._jobs)
            # The reports of progress leave out imports and other work that is done only once.
            reported_at: list[float] = []
            self._replay(build_run(count), lambda _done, _total: reported_at.append(time.monotonic()))
            if reported_at:
                self._replication_s = (reported_at[-1] - reported_at[0]) / count

    def count_fitting_replications(self, first: int, count: int, seconds: float) -> int:
        """Return how many more replications can finish and still leave the time to replay all."""

        def estimate_end(more: int) -> float:
            return time.monotonic() + more * seconds + min(self._estimate_replay_s(first + more).values())

        fitting = bisect_right(range(1, (count if self._tried else 1) + 1), self.ends_at, key=estimate_end)
        return min(count, max(MIN_REPLICATIONS - first, fitting))

    def choose_jobs(self, replications: int) -> int | None:
        """Return the number of jobs with which the replay ends soonest."""
        seconds = self._estimate_replay_s(replications)
        return min(seconds, key=seconds.__getitem__) if self._tried else self._jobs

    def _estimate_replay_s(self, replications: int) -> dict[int, float]:
        """Return the duration of a replay with all workers and with one, by their number."""
        alone_s, workers = replications * self._replication_s, min(self._workers, replications)
        shared_s = _WORKER_START_S + alone_s * (_SERIAL_SHARE + (1 - _SERIAL_SHARE) / workers)
        return {workers: shared_s, 1: alone_s}


def _count_workers(jobs: int | None) -> int:
    if not is_on_cluster():
        return min(jobs or count_cores(), count_cores())
    with open_pool(jobs) as pool:
        return pool.jobs
