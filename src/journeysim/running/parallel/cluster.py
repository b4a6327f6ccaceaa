"""Connection to a Dask cluster, given the address of its scheduler, for simulating chunks.

Workers may come and go, and Dask reruns the tasks of a lost one. Because a task can reach a worker that this
process has never seen, each task checks the versions where it runs.
"""

from __future__ import annotations

import contextlib
import logging
import pickle
import re
import threading
import time
import warnings
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Executor, Future
from dataclasses import dataclass
from functools import partial
from typing import Any, ParamSpec, TypeVar

import cloudpickle

from journeysim.errors import ClusterUnavailableError, InputError, Problem
from journeysim.language import join_messages, lazy_format
from journeysim.scenario.resolved import RESULTS

P = ParamSpec("P")
T = TypeVar("T")

Client = Any
"""Stand-in for ``distributed.Client``, whose type annotations are incomplete."""

CONNECT_TIMEOUT_SECONDS = 5.0
"""The time allowed for the scheduler to respond and to have a worker."""

POLL_INTERVAL_SECONDS = 1.0
"""The interval between checks on the scheduler and its workers."""

STALL_SECONDS = 10.0
"""The run stops after this long without workers, or with paused workers and nothing being executed."""

_PACKAGES = ("journeysim", "numpy", "polars", "scipy", "simpy", "holidays", "cloudpickle", "distributed")
"""The packages that affect the results or the serialisation of tasks and results."""

_ADDRESS = re.compile(r"((tcp|tls)://)?(\[[0-9a-fA-F:.]+\]|[^\s:/\[\]]+):[0-9]{1,5}/?")
_LOGGERS = ("distributed", "distributed.client", "tornado.application", "asyncio")
_CLOSE_TIMEOUT_SECONDS = 2.0
_MAX_LISTED_WORKERS = 5


class WorkersLostError(Exception):
    """Raised when a cluster cannot finish the work. The message says why."""


@dataclass(frozen=True)
class _CheckedCall:
    """A call that takes place when it is unpickled.

    A worker shuts down if it cannot load a task. This way, one without our code reports an error instead.
    """

    versions: Mapping[str, str | None]
    function: Callable[[], object]

    def __reduce__(self) -> tuple[Any, ...]:
        return _call_with_versions, (self.versions, self.function)


class _ClusterExecutor(Executor):
    """An executor whose calls fail on any worker with other versions than this process."""

    def __init__(self, client: Client) -> None:
        self._client, self._versions = client, _read_own_versions()

    def submit(self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        """Hand a call of ``fn`` to the scheduler."""
        import asyncio

        call = cloudpickle.dumps(_CheckedCall(self._versions, partial(fn, *args, **kwargs)))

        # Dask's own executor mistakes a result for an error if its worker is lost just after sending it.
        # This runs in Dask's thread, where Ctrl-C cannot leave a task half made.
        async def run() -> T:
            # Without pure=False, Dask would return the cached result of an identical call.
            task = self._client.submit(pickle.loads, call, pure=False)
            try:
                result: T = await task
                return result
            finally:
                task.release()

        return asyncio.run_coroutine_threadsafe(run(), self._client.loop.asyncio_loop)


class Cluster:
    """A connected Dask cluster with matching package versions, monitored for its ability to work.

    Parameters
    ----------
    address : the scheduler's address.
    client : a client connected to the scheduler.
    workers : the number of threads of each worker that has joined so far, by address.
    """

    def __init__(self, address: str, client: Client, workers: Mapping[str, int]) -> None:
        self._address, self._client = address, client
        self._last_checked = time.monotonic()
        self._stalled_since: float | None = None
        self.threads = sum(workers.values())  # at the latest check
        self.executor: Executor = _ClusterExecutor(client)

    def poll_workers(self) -> None:
        """Count the workers' threads and check that the work can go on, at most about once a second.

        Raises
        ------
        WorkersLostError
            The scheduler was lost, no worker is left, or the work is stalled on paused workers.
        """
        if time.monotonic() < self._last_checked + POLL_INTERVAL_SECONDS:
            return
        self.check_workers()

    def check_workers(self) -> None:
        """Make the check of `poll_workers` immediately."""
        try:
            present = self._client.nthreads() if self._client.status == "running" else None
            stalled = self._find_stalled_workers(present) if present else []
        except OSError, RuntimeError:
            present = None
        if present is None:
            raise WorkersLostError(
                lazy_format("the connection to the scheduler at {} was lost", self._address)
            )
        self.threads = sum(present.values())
        self._last_checked = time.monotonic()
        if present and not stalled:
            self._stalled_since = None
        elif self._stalled_since is None:
            self._stalled_since = self._last_checked
        elif self._last_checked - self._stalled_since >= STALL_SECONDS:
            none_left = lazy_format("the cluster has no workers left")
            raise WorkersLostError(_describe_paused(stalled) if stalled else none_left)

    def explain_failure(self, error: Exception) -> None:
        """Raise `WorkersLostError` or `InputError` if the cluster has caused the error of a task."""
        from distributed import KilledWorker

        self.check_workers()
        _check_versions(self._client)  # a newcomer may be unable even to load the task
        if isinstance(error, KilledWorker):
            problem = "the same task keeps killing workers, which may need a higher --memory-limit"
            raise WorkersLostError(lazy_format(problem)) from error

    def _find_stalled_workers(self, workers: Mapping[str, int]) -> list[str]:
        """Return the workers that Dask has paused for lack of memory, but only if no task is running.

        Dask pauses a worker at 80% of its memory limit and keeps listing it. A paused worker still finishes
        its current task, which may free enough memory for it to resume.
        """
        running = self._client.sync(self._client.scheduler.ncores_running)
        paused = [worker for worker in workers if worker not in running]
        try:
            return paused if paused and not self._client.call_stack() else []
        except OSError:  # a worker has just left
            return []


@contextlib.contextmanager
def connect_to_cluster(address: str) -> Iterator[Cluster]:
    """Connect to a Dask cluster and verify that it runs the same package versions as this process.

    Parameters
    ----------
    address : the scheduler's address, such as ``tcp://HOST:8786``. A ``tls://`` address uses the certificates
        in Dask's configuration.

    Raises
    ------
    InputError
        Dask is not installed, no scheduler responds, the cluster has no workers, or a worker or the
        scheduler has different versions.
    """
    try:
        import dask
        import distributed  # noqa: F401
    except ModuleNotFoundError:
        hint = "install it with: pip install 'journeysim[cluster]'"
        raise _make_cluster_error(
            "a cluster needs the package distributed, which is not installed", "", hint
        ) from None
    quietly = {"distributed.admin.large-graph-warning-threshold": "1 TB"}
    with _silence_dask_logs(), dask.config.set(quietly):
        client = _connect_client(address)
        # The loop reports the errors of cancelled tasks as they are collected, which can be after this block.
        client.loop.asyncio_loop.set_exception_handler(lambda _loop, _context: None)
        try:
            workers = _wait_for_workers(client, address)
            _check_versions(client)
            yield Cluster(address, client, workers)
        finally:
            # The scheduler may be gone already.
            with contextlib.suppress(OSError, RuntimeError):
                client.close(timeout=_CLOSE_TIMEOUT_SECONDS)


def get_results_version() -> int:
    """Return the version number of the simulation's results.

    This is the constant `RESULTS` of the calling process, which can be a cluster worker.
    """
    return RESULTS


def _read_own_versions() -> dict[str, str | None]:
    from distributed.versions import get_versions

    return _select_relevant_versions(get_versions(_PACKAGES)) | {"RESULTS": str(RESULTS)}


def _call_with_versions(expected: Mapping[str, str | None], function: Callable[[], T]) -> T:
    """Call a function on a worker, or raise `InputError` if its versions could give different results."""
    from distributed import get_worker

    if other := _describe_version_differences(_read_own_versions(), expected):
        raise _make_version_error([lazy_format("worker {}: {}", get_worker().address, other)])
    return function()


def _connect_client(address: str) -> Client:
    """Connect a Dask client in a separate thread, in case the connection attempt hangs.

    It hangs if another service has the port.
    """
    if not _ADDRESS.fullmatch(address):
        raise _make_cluster_error(
            "the address of a Dask scheduler is required", address, "such as tcp://HOST:8786"
        )
    if address.startswith("tls:") and _find_tls_context() is None:
        hint = "set them under distributed.comm.tls in Dask's configuration"
        raise _make_cluster_error(
            "a tls:// address needs certificates, but none are configured", address, hint
        )
    clients: list[Client] = []
    late = threading.Event()

    def connect() -> None:
        # Any failure means that there is no usable scheduler at this address.
        with contextlib.suppress(Exception):
            clients.append(
                _make_client_class()(address, timeout=CONNECT_TIMEOUT_SECONDS, set_as_default=False)
            )
            if late.is_set():
                clients[0].close(timeout=_CLOSE_TIMEOUT_SECONDS)

    thread = threading.Thread(target=connect, daemon=True)
    with warnings.catch_warnings():
        # Suppress Dask's version warnings, since `_check_versions` compares the relevant versions.
        warnings.simplefilter("ignore")
        thread.start()
        try:
            thread.join(CONNECT_TIMEOUT_SECONDS + 1)
        finally:
            late.set()
    if not clients:
        hint = (
            "start a scheduler with: dask scheduler; then use the address that it prints after 'Scheduler at'"
        )
        raise _make_outage_error("no Dask scheduler responded at this address", address, hint)
    return clients[0]


def _make_client_class() -> Any:
    import distributed

    class Client(distributed.Client):
        """A Dask client that skips its clean-up on deletion, to avoid a delay after a failed connection."""

        def __del__(self) -> None:
            pass

    return Client


def _find_tls_context() -> object:
    """Return the TLS context from Dask's configuration, or None if no certificates are configured."""
    import distributed

    security: Any = distributed.Security
    return security().get_connection_args("client").get("ssl_context")


def _wait_for_workers(client: Client, address: str) -> Mapping[str, int]:
    """Wait for the first worker, then return the number of threads of each worker by address."""
    try:
        client.wait_for_workers(1, timeout=CONNECT_TIMEOUT_SECONDS)
    except TimeoutError:
        if paused := list(client.nthreads()):  # the wait ignores paused workers
            raise _make_outage_error(_describe_paused(paused), "") from None
        hint = lazy_format("start one or more with: dask worker {} --nthreads 1", address)
        raise _make_outage_error("the scheduler has no workers", address, hint) from None
    workers: Mapping[str, int] = client.nthreads()
    return workers


def _describe_paused(workers: list[str]) -> str:
    return lazy_format(
        "Dask paused {} for lack of memory; restart the workers with a higher --memory-limit",
        ", ".join(workers[:_MAX_LISTED_WORKERS]),
    )


def _check_versions(client: Client) -> None:
    """Raise `InputError` if the scheduler or a worker has versions that could give different results."""
    machines: Any = client.get_versions(packages=list(_PACKAGES))
    ours = _select_relevant_versions(machines["client"])
    results = client.run(get_results_version, on_error="return")
    differences = []
    if other := _describe_version_differences(_select_relevant_versions(machines["scheduler"]), ours):
        differences.append(lazy_format("the scheduler: {}", other))
    for worker, versions in sorted(machines["workers"].items()):
        other = _describe_version_differences(_select_relevant_versions(versions), ours)
        number = results.get(worker)
        has_left = number is None or isinstance(number, OSError)
        if not (other or has_left) and number != RESULTS:
            theirs = number if isinstance(number, int) else lazy_format("unknown")
            other = lazy_format("{} {} there, {} here", "RESULTS", theirs, RESULTS)
        if other:
            differences.append(lazy_format("worker {}: {}", worker, other))
    if differences:
        raise _make_version_error(differences)


def _make_version_error(differences: list[str]) -> InputError:
    rest = len(differences) - _MAX_LISTED_WORKERS
    more = [lazy_format("and {} more", rest)] if rest > 0 else []
    return InputError(
        _make_cluster_problem(
            "all machines must have the same package versions",
            text,
            "install matching versions there, then restart the worker or scheduler",
        )
        for text in [*differences[:_MAX_LISTED_WORKERS], *more]
    )


def _select_relevant_versions(versions: Any) -> dict[str, str | None]:
    """Return the versions of Python and of the packages that can affect results.

    Python's patch number is dropped, since patch releases change neither results nor pickles.
    """
    packages: Mapping[str, str | None] = versions["packages"]
    python = ".".join(str(packages["python"]).split(".")[:2])
    return {"Python": python} | {name: packages.get(name) for name in _PACKAGES}


def _describe_version_differences(theirs: Mapping[str, str | None], ours: Mapping[str, str | None]) -> str:
    different = [name for name in ours if theirs[name] != ours[name]]
    texts = [
        lazy_format("{} {} there, {} here", name, theirs[name] or lazy_format("missing"), ours[name])
        for name in different
    ]
    return join_messages(texts) if texts else ""


def _make_cluster_error(problem: str, found: str, hint: str = "") -> InputError:
    return InputError([_make_cluster_problem(problem, found, hint)])


def _make_outage_error(problem: str, found: str, hint: str = "") -> ClusterUnavailableError:
    return ClusterUnavailableError([_make_cluster_problem(problem, found, hint)])


def _make_cluster_problem(problem: str, found: str, hint: str) -> Problem:
    return Problem("", 0, 0, "cluster", problem, found, hint)


@contextlib.contextmanager
def _silence_dask_logs() -> Iterator[None]:
    """Silence Dask's loggers within the block, since this module reports the relevant errors itself."""
    loggers = [logging.getLogger(name) for name in _LOGGERS]
    levels = [logger.level for logger in loggers]
    try:
        for logger in loggers:
            logger.setLevel(logging.CRITICAL + 1)
        yield
    finally:
        for logger, level in zip(loggers, levels, strict=True):
            logger.setLevel(level)
