"""The two caches between runs, one in a folder and one in memory, which drop their oldest entries first.

Nothing depends on them, so an entry that cannot be written or read is simply missing.
"""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import sys
import threading
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from uuid import uuid4

DEFAULT_LIMIT_MB = 1000
_MIN_FREE_BYTES = 10**9
"""The disk space that the cache leaves free, so that it never keeps a run from being saved."""
_MAX_UNUSED_S = 14 * 24 * 3600
"""The time after which an unused entry is removed, as those of earlier versions then are."""
_ENTRY_NAME = re.compile(r"[0-9a-f]{64}-[\d-]+\.npy(\.[0-9a-f]{32})?")
"""The name of an entry, or of one that is being written. No other file is ever deleted."""


def get_limit_bytes() -> int:
    """Return the size of each cache, which ``JOURNEYSIM_CACHE_MB`` sets."""
    written = os.environ.get("JOURNEYSIM_CACHE_MB", "")
    return 10**6 * (int(written) if written.isdecimal() else DEFAULT_LIMIT_MB)


def locate_cache_folder() -> Path:
    """Return ``JOURNEYSIM_CACHE_DIR``, or else a folder among the user's other caches."""
    if chosen := os.environ.get("JOURNEYSIM_CACHE_DIR"):
        return Path(chosen).expanduser()
    variable = "LOCALAPPDATA" if sys.platform == "win32" else "XDG_CACHE_HOME"
    usual = "~/Library/Caches" if sys.platform == "darwin" else "~/.cache"
    folder = Path(os.environ.get(variable, "")).expanduser()
    if not folder.is_absolute():  # the XDG specification says to ignore a relative path
        folder = Path(usual).expanduser()
    return folder / "journeysim" / "baselines"


def claim_announcement() -> bool:
    """Return True once for a cache folder that has entries, so that the user is told of it once."""
    with contextlib.suppress(OSError, RuntimeError):
        folder = locate_cache_folder()
        if any(_ENTRY_NAME.fullmatch(path.name) for path in folder.iterdir()):
            (folder / ".announced").touch(exist_ok=False)
            return True
    return False


class FolderCache:
    """Archives in the user's cache folder, which several processes can use at once.

    Each file ends with its key, which a reader of archives ignores, so that it cannot pass for another.
    """

    def get(self, key: str) -> bytes | None:
        """Return an entry, which then counts as new, or None."""
        content = None
        with contextlib.suppress(OSError, RuntimeError):  # the user may have no home folder
            path = locate_cache_folder() / f"{key}.npy"
            written = path.read_bytes()
            content = written if written.endswith(key.encode()) else None
            os.utime(path)
        return content

    def put(self, key: str, content: bytes, size: int) -> None:
        """Add an entry of a given size, if the disk has room for it. Call `evict` after the last one."""
        with contextlib.suppress(OSError, RuntimeError):
            folder = locate_cache_folder()
            folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            if size <= get_limit_bytes() and shutil.disk_usage(folder).free >= size + _MIN_FREE_BYTES:
                unfinished = folder / f"{key}.npy.{uuid4().hex}"
                try:
                    with unfinished.open("wb") as file:
                        file.writelines([content, key.encode()])
                    unfinished.replace(folder / f"{key}.npy")
                finally:
                    unfinished.unlink(missing_ok=True)

    def discard(self, prefix: str) -> None:
        """Remove the entries whose keys begin with a prefix."""
        with contextlib.suppress(OSError, RuntimeError):
            for path in locate_cache_folder().iterdir():
                if path.name.startswith(prefix) and _ENTRY_NAME.fullmatch(path.name):
                    path.unlink(missing_ok=True)

    def evict(self) -> None:
        """Remove the entries that are too old or exceed the limit. This examines the whole folder."""
        with contextlib.suppress(OSError, RuntimeError):
            _drop_oldest(locate_cache_folder(), get_limit_bytes())


def _drop_oldest(folder: Path, room: int) -> None:
    entries = []
    for path in folder.iterdir():
        with contextlib.suppress(FileNotFoundError):  # another process was faster
            entries += [(path.stat(), path)] if _ENTRY_NAME.fullmatch(path.name) else []
    for status, path in sorted(entries, key=lambda entry: -entry[0].st_mtime_ns):
        room -= status.st_size
        if room < 0 or time.time() - status.st_mtime > _MAX_UNUSED_S:
            path.unlink(missing_ok=True)


@dataclass
class MemoryCache:
    """Archives and results in this process."""

    _entries: dict[str, tuple[Any, int]] = field(default_factory=dict)  # with their sizes, the oldest first
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def get(self, key: str) -> Any:
        """Return an entry, which then counts as new, or None."""
        with self._lock:
            if key in self._entries:
                self._entries[key] = self._entries.pop(key)
            return self._entries.get(key, (None, 0))[0]

    def list_entries(self) -> list[Any]:
        """Return all entries, the newest first."""
        with self._lock:
            return [content for content, _size in reversed(self._entries.values())]

    def put(self, key: str, content: object, size: int) -> None:
        """Add an entry of a given size, if there is room for it."""
        with self._lock:
            self._entries.pop(key, None)
            if size <= (limit := get_limit_bytes()):
                self._entries[key] = content, size
            excess = sum(each for _content, each in self._entries.values()) - limit
            while excess > 0:
                excess -= self._entries.pop(next(iter(self._entries)))[1]

    def discard(self, prefix: str) -> None:
        """Remove the entries whose keys begin with a prefix."""
        with self._lock:
            self._entries = {key: each for key, each in self._entries.items() if not key.startswith(prefix)}


MEMORY = MemoryCache()


@dataclass
class Archives:
    """The stored baselines of a scenario, by replication and number of months, as a worker uses them.

    A worker reads and writes the cache folder itself, because sending an archive costs as much as storing it.
    """

    key: str  # identifies the baseline
    in_transit: dict[str, bytes] | None  # entries on their way from or to `MEMORY`; None to use the folder
    has_served: bool = False  # whether an archive has saved a warm-up

    def name_entry(self, replication: int, months: int) -> str:
        """Return the key of an archive in either cache."""
        return f"{self.key}-{replication}-{months}"

    def take(self, replication: int, months: int) -> bytes | None:
        """Return an archive, or None."""
        name = self.name_entry(replication, months)
        return FolderCache().get(name) if self.in_transit is None else self.in_transit.pop(name, None)

    def put(self, replication: int, months: int, archive: bytes) -> None:
        """Store an archive."""
        if self.in_transit is None:
            FolderCache().put(self.name_entry(replication, months), archive, len(archive))
        else:
            self.in_transit[self.name_entry(replication, months)] = archive
