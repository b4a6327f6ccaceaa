"""Cluster errors and chunk scheduling, tested without a real cluster."""

from __future__ import annotations

import sys
from concurrent.futures import Executor, Future
from dataclasses import dataclass, field
from typing import Any

import pytest
from tests.support.small_branch import small_scenario

import journeysim
from journeysim import InputError, StoppedEarly
from journeysim.running.parallel import cluster, processes as pools
from journeysim.running.storage.store import Chunk
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.scenario.resolved import RESULTS

HERE = dict.fromkeys(cluster._PACKAGES, "1.0") | {"python": "3.11.7.final.0"}


@pytest.fixture
def scenario():
    return parse_scenario(small_scenario("\ndays: 1\nseed: 3\n"))


@pytest.mark.slow
@pytest.mark.parametrize("address", ["nonsense", "", "http://host:8787", "tcp://host", "tcp://host:port"])
def test_invalid_address_is_rejected_immediately(scenario, address, tmp_path) -> None:
    with pytest.raises(
        InputError, match=r"cluster: the address of a Dask scheduler is required.*tcp://HOST:8786"
    ):
        journeysim.run(scenario, cluster=address, out=tmp_path)
    assert list(tmp_path.iterdir()) == []


@pytest.mark.slow
def test_missing_dependency_gives_an_install_hint(scenario, monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "distributed", None)
    with pytest.raises(InputError, match=r"pip install 'journeysim\[cluster\]'"):
        journeysim.run(scenario, cluster="tcp://127.0.0.1:8786")


@pytest.mark.slow
def test_tls_address_requires_certificates(scenario) -> None:
    with pytest.raises(InputError, match=r"certificates, but none are configured.*distributed\.comm\.tls"):
        journeysim.run(scenario, cluster="tls://127.0.0.1:8786")


@dataclass
class Versions:
    """A fake Dask client that reports the package versions of its machines."""

    workers: dict[str, dict[str, str | None]]
    scheduler: dict[str, str | None] = field(default_factory=lambda: dict(HERE))
    results: dict[str, Any] = field(default_factory=dict)

    def get_versions(self, packages: list[str]) -> dict[str, Any]:
        machines = {worker: {"packages": versions} for worker, versions in self.workers.items()}
        return {
            "client": {"packages": HERE},
            "scheduler": {"packages": self.scheduler},
            "workers": machines,
        }

    def run(self, function: object, on_error: str) -> dict[str, Any]:
        return dict.fromkeys(self.workers, RESULTS) | self.results


def version_mismatches(versions: Versions) -> list[str]:
    with pytest.raises(InputError) as refused:
        cluster._check_versions(versions)
    return [problem.found for problem in refused.value.problems]


def test_matching_versions_are_accepted() -> None:
    patched = HERE | {"python": "3.11.9.final.0"}
    cluster._check_versions(Versions({"tcp://a:1": HERE, "tcp://a:2": patched}))


def test_version_mismatches_are_reported_by_worker() -> None:
    other = HERE | {"polars": "1.1", "python": "3.13.0.final.0"}
    assert version_mismatches(Versions({"tcp://a:1": HERE, "tcp://b:1": other})) == [
        "worker tcp://b:1: Python 3.13 there, 3.11 here; polars 1.1 there, 1.0 here"
    ]
    assert version_mismatches(Versions({"tcp://a:1": HERE}, scheduler=HERE | {"journeysim": None})) == [
        "the scheduler: journeysim missing there, 1.0 here"
    ]


def test_results_version_is_checked_when_packages_match() -> None:
    workers = {"tcp://a:1": HERE, "tcp://b:1": HERE, "tcp://c:1": HERE}
    results = {"tcp://b:1": RESULTS - 1, "tcp://c:1": ModuleNotFoundError("no such module")}
    assert version_mismatches(Versions(workers, results=results)) == [
        f"worker tcp://b:1: RESULTS {RESULTS - 1} there, {RESULTS} here",
        f"worker tcp://c:1: RESULTS unknown there, {RESULTS} here",
    ]


def test_a_worker_that_leaves_during_the_check_is_no_mismatch() -> None:
    workers = {"tcp://a:1": HERE, "tcp://b:1": HERE | {"numpy": "2.0"}}
    found = version_mismatches(Versions(workers, results={"tcp://a:1": OSError("closed")}))
    assert found == ["worker tcp://b:1: numpy 2.0 there, 1.0 here"]


def test_long_list_of_mismatched_workers_is_truncated() -> None:
    lines = version_mismatches(Versions({f"tcp://a:{port}": HERE | {"numpy": "2.0"} for port in range(8)}))
    assert len(lines) == 6
    assert lines[-1] == "and 3 more"


class Counting(Executor):
    """An executor that defers its tasks and records the peak number pending."""

    def __init__(self) -> None:
        self.held: list[tuple[Future[Any], Any]] = []
        self.most = 0
        self.chunks: list[Chunk] = []

    def submit(self, fn: Any, /, *args: Any, **kwargs: Any) -> Future[Any]:
        assert kwargs == {}
        self.chunks.append(args[1])
        self.held.append((Future(), (fn, args)))
        self.most = max(self.most, len(self.held))
        return self.held[-1][0]


@dataclass
class FakeCluster:
    """A cluster that completes one chunk each time its workers are polled."""

    executor: Counting
    threads: int
    lose_after: int = 10**9
    done: int = 0

    def poll_workers(self) -> None:
        if self.done >= self.lose_after:
            raise cluster.WorkersLostError("no workers left")
        future, (fn, args) = self.executor.held.pop(0)
        future.set_result(fn(*args))
        self.done += 1


@pytest.fixture
def fake(monkeypatch):
    monkeypatch.setattr(pools, "Cluster", FakeCluster)
    cluster = FakeCluster(Counting(), threads=3)
    token = pools._shared_workers.set(cluster)
    yield cluster
    pools._shared_workers.reset(token)


@pytest.mark.parametrize(("jobs", "most"), [(None, 6), (1, 2), (50, 6)])
def test_at_most_two_chunks_per_thread_are_pending(fake, scenario, jobs, most) -> None:
    journeysim.run(scenario, replications=12, jobs=jobs)
    assert fake.executor.most == most
    assert sum(chunk.count for chunk in fake.executor.chunks) == 12


@pytest.mark.parametrize(("before", "after", "most"), [(1, 4, 8), (1, 0, 2)])
def test_pending_chunks_follow_the_size_of_the_cluster(fake, scenario, before, after, most) -> None:
    def resize(done: int, _total: int) -> None:
        fake.threads = after if done else before

    journeysim.run(scenario, replications=12, progress=resize)
    assert fake.executor.most == most
    assert sum(chunk.count for chunk in fake.executor.chunks) == 12


def test_empty_cluster_stops_the_run_and_finished_chunks_are_saved(fake, scenario, tmp_path) -> None:
    fake.lose_after = 4
    with pytest.raises(StoppedEarly, match="no workers left; the finished replications are saved"):
        journeysim.run(scenario, replications=12, out=tmp_path)
    assert len(list(tmp_path.rglob("metrics-*.parquet"))) == 4
    assert all(future.cancelled() for future, _ in fake.executor.held)
