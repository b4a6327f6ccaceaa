"""A script that runs a journeysim command, and then prints the CPU seconds that it spent on the cache.

The functions are timed directly, because the difference between two whole runs is noisier than their share.
"""

from __future__ import annotations

import atexit
import time
from typing import Any

from journeysim.cli import main
from journeysim.market.projection.shared_month import SharedMonth
from journeysim.market.projection.stored_baseline import StoredBaseline
from journeysim.running.caches import Archives

_CACHE_METHODS = ((SharedMonth, "keep_talk_if_baseline"), (StoredBaseline, "to_bytes"), (Archives, "put"))


def time_calls(owner: type, name: str, seconds: list[float]) -> None:
    """Make a method append the CPU time of each call to ``seconds``."""
    method = getattr(owner, name)

    def timed(*arguments: Any) -> Any:
        start = time.process_time()
        result = method(*arguments)
        seconds.append(time.process_time() - start)
        return result

    setattr(owner, name, timed)


if __name__ == "__main__":
    spent: list[float] = []
    for owner, name in _CACHE_METHODS:
        time_calls(owner, name, spent)
    atexit.register(lambda: print(sum(spent)))
    main()
