"""The memory limit of an interactive analysis: how many workers fit, and what each of them may keep.

The sizes are resident memory as measured on Linux; ``python -m bench.explore`` checks the total.
"""

from __future__ import annotations

import ctypes
import gc
import sys
from dataclasses import dataclass
from inspect import isroutine

from journeysim.market.projection.stored_baseline import StoredBaseline

_MB = 1_000_000
_WORKERS_BYTES = 760 * _MB
"""Memory for all workers together, which leaves 240 MB of 1 GB for the main process and as a reserve."""
_PROCESS_BYTES = 120 * _MB
"""Memory that a worker needs for Python, the libraries and the engine's caches."""
_WORKING_BYTES_PER_PERSON = 1_500
"""Memory that a worker needs to simulate one replication, per person in the market."""
_TABLES_BYTES = 4 * _MB
"""Memory that a stored replication needs for its compiled maps and monthly totals."""


def count_fitting_workers(people: int) -> int:
    """Return how many workers can simulate a market of the given size at once; at least 1."""
    return max(_WORKERS_BYTES // _count_working_bytes(people), 1)


def compute_storage_budget(people: int, workers: int) -> int:
    """Return how many bytes each worker process may use to cache replications."""
    return _WORKERS_BYTES // workers - _count_working_bytes(people)


def count_stored_bytes(baseline: StoredBaseline) -> int:
    """Return the memory needed to store one replication of the baseline, in bytes."""
    return baseline.count_bytes() + _TABLES_BYTES


def _count_working_bytes(people: int) -> int:
    return _PROCESS_BYTES + people * _WORKING_BYTES_PER_PERSON


@dataclass
class CacheSweeper:
    """A helper that clears the caches of compiled journey maps and calendars at regular intervals.

    The caches are sized for one run. Every what-if brings new maps, which would fill them with hundreds of
    megabytes that are never used again.
    """

    interval: int  # number of uses between two sweeps
    _uses: int = 0

    def count_use(self) -> None:
        """Count one more simulation towards the next clearing of the caches."""
        self._uses += 1

    def sweep_if_due(self) -> None:
        """Clear the package's size-limited caches once every ``interval`` simulations."""
        if self._uses < self.interval:
            return
        self._uses = 0
        modules = [module for name, module in sys.modules.copy().items() if name.startswith("journeysim.")]
        for value in (value for module in modules for value in list(vars(module).values())):
            is_cached = isroutine(value) and hasattr(value, "cache_clear")
            # Caches without a size limit hold constants, such as the compiled library.
            if is_cached and value.cache_info().maxsize is not None:
                value.cache_clear()
        gc.collect()  # the command and its workers rarely run the garbage collector by themselves
        _release_free_memory()


def _release_free_memory() -> None:
    """Return freed memory to the operating system, where the C library would otherwise keep it."""
    if sys.platform == "linux" and (trim := getattr(ctypes.CDLL(None), "malloc_trim", None)) is not None:
        trim(0)
