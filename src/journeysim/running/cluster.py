"""A Dask cluster, known by the address of its scheduler, to compute chunks on.

Dask would run what a lost worker had in hand again on another one, without a word. Here a worker that goes
ends the run with what had finished kept, as with processes of this machine: whatever ended one (memory, most
often) would go on to end the next.
"""

from __future__ import annotations

import contextlib
import logging
import re
import threading
import time
import warnings
from collections.abc import Iterator, Mapping
from concurrent.futures import Executor
from typing import Any

from journeysim.errors import InputError, Problem
from journeysim.language import join_messages, lazy_format
from journeysim.scenario import RESULTS

Client = Any
"""``distributed.Client``, whose own types are not complete."""

CONNECT_TIMEOUT_SECONDS = 5.0
"""In which the scheduler must answer, and have a worker."""

POLL_INTERVAL_SECONDS = 1.0
"""How often to look whether all workers are still there."""

STALL_SECONDS = 10.0
"""How long a cluster with paused workers may execute nothing before the run stops."""

_PACKAGES = ("journeysim", "numpy", "polars", "scipy", "simpy", "cloudpickle", "distributed")
"""Packages that numbers, or how work and results travel, depend on."""

_ADDRESS = re.compile(r"((tcp|tls)://)?(\[[0-9a-fA-F:.]+\]|[^\s:/\[\]]+):[0-9]{1,5}/?")
_LOGGERS = ("distributed", "distributed.client", "tornado.application", "asyncio")
_CLOSE_TIMEOUT_SECONDS = 2.0
_MAX_LISTED_WORKERS = 5


class WorkersLostError(Exception):
    """A worker of the cluster, or its scheduler, has gone; the message says which."""


class Cluster:
    """The workers of a cluster, all of this program's versions, as long as all of them are there.

    Parameters
    ----------
    address : of the scheduler.
    client : connected to it.
    workers : number of threads of each worker by its address; others that come later get nothing to do.
    """

    def __init__(self, address: str, client: Client, workers: Mapping[str, int]) -> None:
        self._address, self._client, self._workers = address, client, dict(workers)
        self._last_checked = time.monotonic()
        self._stalled_since: float | None = None
        self.threads = sum(self._workers.values())
        # Without pure=False, Dask would hand out the result of an equal call instead of calling.
        self.executor: Executor = client.get_executor(pure=False, workers=list(self._workers))

    def poll_workers(self) -> None:
        """Look, about once a second however often this is called, whether all workers are still there.

        Raises
        ------
        WorkersLost
            A worker or the scheduler is gone, or the work waits for paused workers.
        """
        if time.monotonic() < self._last_checked + POLL_INTERVAL_SECONDS:
            return
        self.check_workers()

    def check_workers(self) -> None:
        """Do the same at once."""
        try:
            present = self._client.nthreads() if self._client.status == "running" else None
            stalled = self._find_stalled_workers() if present else []
        except (OSError, RuntimeError):
            present = None
        if present is None:
            raise WorkersLostError(lazy_format("the scheduler at {} was lost", self._address))
        gone = [worker for worker in self._workers if worker not in present]
        if gone:
            lost = lazy_format("worker {} was", gone[0])
            if len(gone) > 1:
                lost = lazy_format("workers {} were", ", ".join(gone))
            raise WorkersLostError(
                lazy_format("{} lost (killed, out of memory, or its machine is gone)", lost)
            )
        self._last_checked = time.monotonic()
        if not stalled:
            self._stalled_since = None
        elif self._stalled_since is None:
            self._stalled_since = self._last_checked
        elif self._last_checked - self._stalled_since >= STALL_SECONDS:
            raise WorkersLostError(_describe_paused(stalled))

    def _find_stalled_workers(self) -> list[str]:
        """Return the paused workers if no worker is executing a task, otherwise an empty list.

        Dask pauses a worker at 80% of its memory limit and keeps listing it. A paused worker still finishes
        its current task, which may free enough memory for it to resume.
        """
        running = self._client.sync(self._client.scheduler.ncores_running)
        paused = [worker for worker in self._workers if worker not in running]
        return paused if paused and not self._client.call_stack() else []


@contextlib.contextmanager
def connect_to_cluster(address: str) -> Iterator[Cluster]:
    """Reach the workers of a cluster and make sure that they compute what this process would.

    Parameters
    ----------
    address : of the scheduler, such as ``tcp://HOST:8786``; ``tls://`` with the certificates that Dask's
        own configuration names.

    Raises
    ------
    InputError
        Dask is not installed, nobody answers at the address, it has no workers, or one of them or the
        scheduler has other versions.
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
        try:
            workers = _wait_for_workers(client, address)
            _check_versions(client)
            yield Cluster(address, client, workers)
        finally:
            # The scheduler may be gone already.
            with contextlib.suppress(OSError, RuntimeError):
                client.close(timeout=_CLOSE_TIMEOUT_SECONDS)


def get_results_version() -> int:
    """Return `RESULTS` of the program that is asked."""
    return RESULTS


def _connect_client(address: str) -> Client:
    """Connect in a thread, as Dask's client waits for ever where something else listens."""
    if not _ADDRESS.fullmatch(address):
        raise _make_cluster_error(
            "the address of a Dask scheduler is required", address, "such as tcp://HOST:8786"
        )
    if address.startswith("tls:") and _find_tls_context() is None:
        hint = "name them in Dask's configuration, under distributed.comm.tls"
        raise _make_cluster_error("this address needs certificates, and none are configured", address, hint)
    clients: list[Client] = []
    late = threading.Event()

    def connect() -> None:
        # Whatever goes wrong, nobody usable answers there.
        with contextlib.suppress(Exception):
            clients.append(
                _make_client_class()(address, timeout=CONNECT_TIMEOUT_SECONDS, set_as_default=False)
            )
            if late.is_set():
                clients[0].close(timeout=_CLOSE_TIMEOUT_SECONDS)

    thread = threading.Thread(target=connect, daemon=True)
    with warnings.catch_warnings():
        # Versions are compared below, with those that matter here among them.
        warnings.simplefilter("ignore")
        thread.start()
        try:
            thread.join(CONNECT_TIMEOUT_SECONDS + 1)
        finally:
            late.set()
    if not clients:
        hint = "start it with: dask scheduler; the address is what it says under 'Scheduler at'"
        raise _make_cluster_error("no Dask scheduler answered at this address", address, hint)
    return clients[0]


def _make_client_class() -> Any:
    import distributed

    class Client(distributed.Client):
        """Closed by its user only: one that never connected would take seconds to clean itself up."""

        def __del__(self) -> None:
            pass

    return Client


def _find_tls_context() -> object:
    """Certificates in Dask's configuration; None without any."""
    import distributed

    security: Any = distributed.Security
    return security().get_connection_args("client").get("ssl_context")


def _wait_for_workers(client: Client, address: str) -> Mapping[str, int]:
    """Number of threads of every worker; waits for the first one."""
    try:
        client.wait_for_workers(1, timeout=CONNECT_TIMEOUT_SECONDS)
    except TimeoutError:
        if paused := list(client.nthreads()):  # only running workers were waited for
            raise _make_cluster_error(_describe_paused(paused), "") from None
        hint = lazy_format("start one or more with: dask worker {} --nthreads 1", address)
        raise _make_cluster_error("the scheduler has no workers", address, hint) from None
    workers: Mapping[str, int] = client.nthreads()
    return workers


def _describe_paused(workers: list[str]) -> str:
    return lazy_format(
        "Dask paused {} for lack of memory; restart the workers with a higher --memory-limit",
        ", ".join(workers[:_MAX_LISTED_WORKERS]),
    )


def _check_versions(client: Client) -> None:
    """Refuse a cluster that runs other versions anywhere: it could compute something else."""
    machines: Any = client.get_versions(packages=list(_PACKAGES))
    ours = _select_relevant_versions(machines["client"])
    results = client.run(get_results_version, on_error="return")
    differences = []
    if other := _describe_version_differences(_select_relevant_versions(machines["scheduler"]), ours):
        differences.append(lazy_format("the scheduler: {}", other))
    for worker, versions in sorted(machines["workers"].items()):
        other = _describe_version_differences(_select_relevant_versions(versions), ours)
        if not other and results.get(worker) != RESULTS:
            number = results.get(worker)
            theirs = number if isinstance(number, int) else lazy_format("unknown")
            other = lazy_format("{} {} there, {} here", "RESULTS", theirs, RESULTS)
        if other:
            differences.append(lazy_format("worker {}: {}", worker, other))
    if differences:
        rest = len(differences) - _MAX_LISTED_WORKERS
        more = [lazy_format("and {} more", rest)] if rest > 0 else []
        raise InputError(
            _make_cluster_problem(
                "the same versions are required on all machines",
                text,
                "install the same there, and start it again",
            )
            for text in [*differences[:_MAX_LISTED_WORKERS], *more]
        )


def _select_relevant_versions(versions: Any) -> dict[str, str | None]:
    """Versions that matter, of Python the first two numbers: patches change no numbers and no pickles."""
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


def _make_cluster_problem(problem: str, found: str, hint: str) -> Problem:
    return Problem("", 0, 0, "cluster", problem, found, hint)


@contextlib.contextmanager
def _silence_dask_logs() -> Iterator[None]:
    """Silence Dask's loggers: what matters is reported here."""
    loggers = [logging.getLogger(name) for name in _LOGGERS]
    levels = [logger.level for logger in loggers]
    try:
        for logger in loggers:
            logger.setLevel(logging.CRITICAL + 1)
        yield
    finally:
        for logger, level in zip(loggers, levels, strict=True):
            logger.setLevel(level)
