"""Processes of this machine that work for this one, as an executor that can be ended at any moment.

They are forked where that is safe, and then know all that this process has imported and worked out. Others
begin with a Python of their own, which also suits notebooks and scripts without a main guard.
"""

from __future__ import annotations

import contextlib
import gc
import os
import pickle
import signal
import subprocess
import sys
import threading
import time
import traceback
import warnings
from collections.abc import Callable, Iterator
from concurrent.futures import BrokenExecutor, Executor, Future
from dataclasses import dataclass
from queue import SimpleQueue
from typing import IO, Any, ParamSpec, TypeVar

import cloudpickle

P = ParamSpec("P")
T = TypeVar("T")

CAN_FORK = sys.platform == "linux"
"""Elsewhere the system's own libraries do not survive it."""
_PARENT_POLL_SECONDS = 0.5
_BOOTSTRAP_CODE = """
import pickle, sys
try:
    sys.path[:] = pickle.load(sys.stdin.buffer)
except EOFError:  # whoever started it has ended meanwhile
    sys.exit()
from journeysim.running.workers import begin_worker
begin_worker({parent})
"""
# What a lost worker was at is no news to people.
_ENVIRONMENT = {"POLARS_MAX_THREADS": "1", "OMP_NUM_THREADS": "1", "PYTHONFAULTHANDLER": ""}


class SerialExecutor(Executor):
    """Does the work in this process, at once."""

    def submit(self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        """Call ``fn`` now and return a future that is done; Ctrl-C goes through."""
        future: Future[T] = Future()
        future.set_running_or_notify_cancel()
        try:
            future.set_result(fn(*args, **kwargs))
        except Exception as error:  # noqa: BLE001 -- handed to whoever asks for the result
            future.set_exception(error)
        return future


@dataclass(frozen=True)
class _WorkerProcess:
    """A process, the way to it and the way back."""

    terminate: Callable[[], None]
    requests: IO[bytes]
    responses: IO[bytes]


class WorkerExecutor(Executor):
    """Processes that each do one thing at a time; one that is lost breaks the executor.

    Parameters
    ----------
    number : how many.
    forked : whether they are copies of this process. These must never call polars, whose threads they lack.

    Raises
    ------
    OSError
        The system gives no more processes or files.
    """

    def __init__(self, number: int, *, forked: bool = False) -> None:
        self._calls: SimpleQueue[tuple[Future[Any], bytes] | None] = SimpleQueue()
        self._workers: list[_WorkerProcess] = []
        self._is_broken = False
        try:
            with _defer_sigint():
                for _ in range(number):
                    self._workers.append(_fork_worker() if forked else _spawn_worker())
            for worker in self._workers:
                threading.Thread(target=self._dispatch_calls, args=(worker,), daemon=True).start()
        except BaseException:
            self.shutdown()
            raise

    def submit(self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        """Let the next worker that is free call ``fn``; what it needs and returns is pickled."""
        future: Future[T] = Future()
        self._calls.put((future, cloudpickle.dumps((fn, args, kwargs))))
        return future

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:  # noqa: ARG002
        """End all workers at once, whatever they are at."""
        self._is_broken = True
        for worker in self._workers:
            worker.terminate()
            self._calls.put(None)
        self._workers = []

    def _dispatch_calls(self, worker: _WorkerProcess) -> None:
        """Hand calls to a worker, in a thread of this process."""
        with contextlib.suppress(OSError), worker.requests, worker.responses:
            while (call := self._calls.get()) is not None:
                future, packed = call
                if not future.set_running_or_notify_cancel():
                    continue
                try:
                    if self._is_broken:
                        raise EOFError
                    _send(worker.requests, packed)
                    result, error = pickle.loads(pickle.load(worker.responses))  # noqa: S301 -- from our child
                except (OSError, EOFError, pickle.UnpicklingError):
                    self._is_broken = True
                    result, error = None, BrokenExecutor("a worker process was lost")
                except Exception as unreadable:  # noqa: BLE001 -- handed to whoever asks for the result
                    result, error = None, unreadable
                if error is None:
                    future.set_result(result)
                else:
                    future.set_exception(error)


@contextlib.contextmanager
def _defer_sigint() -> Iterator[None]:
    """Let a Ctrl-C wait for the end of the block; who is born in it never hears of one."""
    if sys.platform == "win32":
        yield  # `_spawn_worker` sees to it
        return
    before = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT})
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, before)


def _fork_worker() -> _WorkerProcess:
    parent, (request_read, request_write), (response_read, response_write) = os.getpid(), os.pipe(), os.pipe()
    with warnings.catch_warnings():
        # Python warns of threads that a copy lacks: it needs none of them.
        warnings.simplefilter("ignore", DeprecationWarning)
        child = os.fork()
    if child == 0:
        try:
            gc.freeze()
            _run_worker_loop(os.fdopen(request_read, "rb"), os.fdopen(response_write, "wb"), parent)
        finally:
            os._exit(0)
    os.close(request_read)
    os.close(response_write)

    def terminate() -> None:
        with contextlib.suppress(ProcessLookupError, ChildProcessError):  # somebody else has looked after it
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, 0)

    return _WorkerProcess(terminate, os.fdopen(request_write, "wb"), os.fdopen(response_read, "rb"))


def _spawn_worker() -> _WorkerProcess:
    process = subprocess.Popen(  # noqa: S603
        # Without -P, a user's types.py in the working folder would shadow the standard library.
        [sys.executable, "-P", "-c", _BOOTSTRAP_CODE.format(parent=os.getpid())],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        env=os.environ | _ENVIRONMENT,
        # Windows tells nobody in a new group of a Ctrl-C.
        creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
    )
    assert process.stdin is not None
    assert process.stdout is not None

    def terminate() -> None:
        process.kill()
        process.wait()

    pickle.dump(sys.path, process.stdin)
    return _WorkerProcess(terminate, process.stdin, process.stdout)


def begin_worker(parent: int) -> None:
    """Work for the process that started this one, through standard input and output."""
    responses = os.fdopen(os.dup(1), "wb")
    os.dup2(2, 1)  # what an analyst's rules print must not get between the answers
    _run_worker_loop(sys.stdin.buffer, responses, parent)


def _run_worker_loop(requests: IO[bytes], responses: IO[bytes], parent: int) -> None:
    """Answer calls until nobody asks any more."""
    signal.signal(signal.SIGTERM, signal.SIG_DFL)  # whoever is forked has the parent's way to answer it
    # What is imported stays: Python need not search it for garbage.
    gc.set_threshold(500_000)
    threading.Thread(target=_exit_with_parent, args=(parent,), daemon=True).start()
    while True:
        try:
            packed = pickle.load(requests)  # noqa: S301 -- from our parent
        except EOFError:
            return
        try:
            function, args, kwargs = pickle.loads(packed)  # noqa: S301 -- likewise
            response = cloudpickle.dumps((function(*args, **kwargs), None))
        except Exception as error:  # noqa: BLE001 -- handed to whoever asks for the result
            error.add_note(f"In a worker process:\n{traceback.format_exc()}")
            response = cloudpickle.dumps((None, error))
        _send(responses, response)


def _send(stream: IO[bytes], packed: bytes) -> None:
    """Send something pickled as a whole, so that one that cannot be read leaves the next one readable."""
    pickle.dump(packed, stream)
    stream.flush()


def _exit_with_parent(parent: int) -> None:
    if sys.platform == "win32":
        # There a process goes on naming its parent when that has ended.
        import _winapi

        with contextlib.suppress(OSError):  # it has ended already
            _winapi.WaitForSingleObject(
                _winapi.OpenProcess(_winapi.SYNCHRONIZE, False, parent), _winapi.INFINITE
            )
    else:
        while os.getppid() == parent:
            time.sleep(_PARENT_POLL_SECONDS)
    os._exit(1)
