"""An executor with local worker processes that can be terminated at any moment.

Workers are forked where that is safe, and then inherit all imports and caches of the parent. Otherwise they
start a fresh interpreter, which also works in notebooks and in scripts without a main guard.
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

from journeysim.utils.code_pickling import pickle_copy

P = ParamSpec("P")
T = TypeVar("T")

CAN_FORK = sys.platform == "linux"
"""Forking is limited to Linux, because system libraries on other platforms are not fork-safe."""
_PARENT_POLL_SECONDS = 0.5
_LOW_PRIORITY_NICENESS = 15
_BOOTSTRAP_CODE = """
import pickle, sys
try:
    sys.path[:] = pickle.load(sys.stdin.buffer)
except EOFError:  # the parent has already exited
    sys.exit()
from journeysim.running.parallel.workers import begin_worker
begin_worker({parent})
"""
# The fault handler is disabled because a crashed worker's traceback is of no use to users.
_ENVIRONMENT = {"POLARS_MAX_THREADS": "1", "OMP_NUM_THREADS": "1", "PYTHONFAULTHANDLER": ""}


class SerialExecutor(Executor):
    """An executor that runs each call immediately in the calling process."""

    def submit(self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        """Call ``fn`` now and return a completed future. `KeyboardInterrupt` is not caught."""
        future: Future[T] = Future()
        future.set_running_or_notify_cancel()
        try:
            future.set_result(fn(*args, **kwargs))
        except Exception as error:  # noqa: BLE001 -- re-raised by Future.result
            future.set_exception(error)
        return future


@dataclass(frozen=True)
class _WorkerProcess:
    """A handle on a worker process, with its request and response pipes."""

    terminate: Callable[[], None]
    requests: IO[bytes]
    responses: IO[bytes]


class WorkerExecutor(Executor):
    """A pool of worker processes that each run one call at a time. Losing a worker breaks the pool.

    Parameters
    ----------
    number : the number of processes.
    forked : whether to fork the workers. Forked workers must never call polars, whose threads they lack.
    low_priority : whether spawned workers yield the processor to other programs, from their very start.

    Raises
    ------
    OSError
        The system cannot create more processes or open more files.
    """

    def __init__(self, number: int, *, forked: bool = False, low_priority: bool = False) -> None:
        self._calls: SimpleQueue[tuple[Future[Any], bytes] | None] = SimpleQueue()
        self._workers: list[_WorkerProcess] = []
        self._is_broken = False
        try:
            with _defer_sigint():
                for _ in range(number):
                    self._workers.append(_fork_worker() if forked else _spawn_worker(low_priority))
            for worker in self._workers:
                threading.Thread(target=self._dispatch_calls, args=(worker,), daemon=True).start()
        except BaseException:
            self.shutdown()
            raise

    def submit(self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        """Queue a call of ``fn`` for the next free worker. The arguments and result are pickled."""
        future: Future[T] = Future()
        self._calls.put((future, cloudpickle.dumps((fn, args, kwargs))))
        return future

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:  # noqa: ARG002
        """Kill all workers immediately, even if they are busy."""
        self._is_broken = True
        for worker in self._workers:
            worker.terminate()
            self._calls.put(None)
        self._workers = []

    def _dispatch_calls(self, worker: _WorkerProcess) -> None:
        """Send queued calls to one worker and collect the results, in a thread of the parent process."""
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
                except OSError, EOFError, pickle.UnpicklingError:
                    self._is_broken = True
                    result, error = None, BrokenExecutor("a worker process was lost")
                except Exception as unreadable:  # noqa: BLE001 -- re-raised by Future.result
                    result, error = None, unreadable
                if error is None:
                    future.set_result(result)
                else:
                    future.set_exception(error)


@contextlib.contextmanager
def _defer_sigint() -> Iterator[None]:
    """Postpone Ctrl-C (SIGINT) until the ``with`` statement ends.

    Processes started in the meantime never receive the signal.
    """
    if sys.platform == "win32":
        yield  # `_spawn_worker` shields workers from Ctrl-C on Windows
        return
    before = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT})
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, before)


def _fork_worker() -> _WorkerProcess:
    parent = os.getpid()
    (request_read, request_write) = os.pipe()
    (response_read, response_write) = os.pipe()
    with warnings.catch_warnings():
        # Python warns that a forked child lacks the parent's threads, but workers need none of them.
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
        with contextlib.suppress(ProcessLookupError, ChildProcessError):  # the child was already reaped
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, 0)

    return _WorkerProcess(terminate, os.fdopen(request_write, "wb"), os.fdopen(response_read, "rb"))


def _spawn_worker(low_priority: bool) -> _WorkerProcess:
    priority_flag = getattr(subprocess, "BELOW_NORMAL_PRIORITY_CLASS", 0) if low_priority else 0
    process = subprocess.Popen(  # noqa: S603
        # Without -P, a user's types.py in the working folder would shadow the standard library.
        [sys.executable, "-P", "-c", _BOOTSTRAP_CODE.format(parent=os.getpid())],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        env=os.environ | _ENVIRONMENT,
        # Windows does not send Ctrl-C to a new process group.
        creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0) | priority_flag,
    )
    if low_priority and sys.platform != "win32":
        with contextlib.suppress(PermissionError):  # this process already has an even lower priority
            os.setpriority(os.PRIO_PROCESS, process.pid, _LOW_PRIORITY_NICENESS)
    assert process.stdin is not None
    assert process.stdout is not None

    def terminate() -> None:
        process.kill()
        process.wait()

    pickle.dump(sys.path, process.stdin)
    process.stdin.flush()  # after an early Ctrl-C, closing the pipe would fail on what is left in its buffer
    return _WorkerProcess(terminate, process.stdin, process.stdout)


def begin_worker(parent: int) -> None:
    """Run a spawned worker, which talks to its parent through standard input and output."""
    responses = os.fdopen(os.dup(1), "wb")
    os.dup2(2, 1)  # keep anything that custom rules print out of the response stream
    _run_worker_loop(sys.stdin.buffer, responses, parent)


def _run_worker_loop(requests: IO[bytes], responses: IO[bytes], parent: int) -> None:
    """Execute calls from the request pipe and send back their results until the pipe closes."""
    signal.signal(signal.SIGTERM, signal.SIG_DFL)  # a forked worker inherits the parent's handler
    # Run the garbage collector rarely, since most objects come from imports and are never freed.
    gc.set_threshold(500_000)
    threading.Thread(target=_exit_with_parent, args=(parent,), daemon=True).start()
    while True:
        try:
            packed = pickle.load(requests)  # noqa: S301 -- from our parent
        except EOFError:
            return
        try:
            function, args, kwargs = pickle.loads(packed)  # noqa: S301 -- from our parent
            response = cloudpickle.dumps((function(*args, **kwargs), None))
        except Exception as error:  # noqa: BLE001 -- re-raised by Future.result
            error.add_note(f"In a worker process:\n{traceback.format_exc()}")
            response = pickle_copy((None, error))
        _send(responses, response)


def _send(stream: IO[bytes], packed: bytes) -> None:
    """Write already pickled bytes to a stream as one message.

    They are pickled again, so that a payload that fails to load does not corrupt the stream.
    """
    pickle.dump(packed, stream)
    stream.flush()


def _exit_with_parent(parent: int) -> None:
    if sys.platform == "win32":
        # On Windows, getppid still returns the parent's id after the parent has exited.
        import _winapi

        with contextlib.suppress(OSError):  # the parent has already exited
            _winapi.WaitForSingleObject(
                _winapi.OpenProcess(_winapi.SYNCHRONIZE, False, parent), _winapi.INFINITE
            )
    else:
        while os.getppid() == parent:
            time.sleep(_PARENT_POLL_SECONDS)
    os._exit(1)
