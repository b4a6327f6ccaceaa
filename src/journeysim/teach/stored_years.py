"""The simulated years that spare a session its wait: those of the bundled lessons, and the user's cache."""

from __future__ import annotations

import contextlib
import json
import zlib
from collections.abc import Mapping
from importlib.metadata import version
from typing import Any, Literal

from journeysim.examples import SHIPPED_DIR
from journeysim.running.caches import FolderCache
from journeysim.running.reuse.lookup import Reuse
from journeysim.scenario.resolved import compute_run_id
from journeysim.utils.files import read_json_object

BUNDLED_YEARS_FILE = SHIPPED_DIR / "lessons" / "data" / "years.json"
"""The years of the bundled lessons by name, which only ``make lessons`` writes."""

Part = Literal["year", "town"]


def load_year(year_id: str) -> dict[str, Any]:
    """Return the cached or bundled results of a year, or nothing if it must be simulated."""
    bundled = (year for year in read_json_object(BUNDLED_YEARS_FILE).values() if year["run"] == year_id)
    return read_cache("year", year_id) or next(bundled, {})


def read_cache(part: Part, year_id: str) -> dict[str, Any]:
    """Return a part of a year's results, or nothing if it is missing or damaged."""
    key = _name_entry(part, year_id)
    if _is_cache_on() and (entry := FolderCache().get(key)):
        with contextlib.suppress(zlib.error):  # the compression includes a checksum
            return dict(json.loads(zlib.decompress(entry.removesuffix(key.encode()))))
    return {}


def write_cache(part: Part, year_id: str, content: Mapping[str, Any]) -> None:
    """Keep a part of a year's results for later sessions."""
    if _is_cache_on():
        packed = zlib.compress(json.dumps(content).encode())
        cache = FolderCache()
        cache.put(_name_entry(part, year_id), packed, len(packed))
        cache.evict()


def _is_cache_on() -> bool:
    return Reuse.unless_disabled(None, is_wanted=True) is not None


def _name_entry(part: Part, year_id: str) -> str:
    """Return a key that differs between releases, so that each reads only what it wrote."""
    identity = compute_run_id({part: year_id, "release": version("journeysim")}, {})
    return f"{identity}-0"
