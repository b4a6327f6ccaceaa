"""The number of processor cores available to this process."""

from __future__ import annotations

import contextlib
import math
import os
from collections.abc import Iterator
from pathlib import Path, PurePosixPath


def count_cores() -> int:
    """Count the cores available to this process, given its affinity mask and any container CPU quota."""
    visible = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return max(1, min([visible, *map(math.ceil, read_cpu_quotas(Path("/")))]))


def read_cpu_quotas(root: Path) -> Iterator[float]:
    """Yield the CPU quota, in cores, of each Linux control group that limits this process.

    Parameters
    ----------
    root : the root of the file system.
    """
    for folder in _list_control_groups(root):
        # Version 2 writes "max" for no limit, version 1 writes -1.
        for names in (["cpu.max"], ["cpu.cfs_quota_us", "cpu.cfs_period_us"]):
            with contextlib.suppress(OSError, ValueError):
                quota, period = map(int, " ".join((folder / name).read_text() for name in names).split())
                if quota > 0 and period > 0:
                    yield quota / period


def _list_control_groups(root: Path) -> Iterator[Path]:
    """Yield the Linux cgroup directories that may limit this process's CPU use."""
    try:
        lines = (root / "proc/self/cgroup").read_text(errors="replace").splitlines()
    except OSError:
        return
    for line in lines:
        controllers, _, path = line.partition(":")[2].partition(":")
        if not controllers or "cpu" in controllers.split(","):
            group = PurePosixPath(path.lstrip("/"))
            yield from (root / "sys/fs/cgroup" / controllers / each for each in (group, *group.parents))
