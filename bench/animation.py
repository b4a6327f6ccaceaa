"""Benchmark of the size of an animation's page, and of the time that it takes to draw one frame."""

from __future__ import annotations

import json
import statistics
import tempfile
from pathlib import Path

import journeysim
from bench.trainers_page import compute_frame_times, open_page

SCENARIO = "clear-the-backlog"
MAX_FRAME_MS, MAX_SIZE_MB = 16, 2
_TRACE_MS = 10_000


def check_animation() -> bool:
    """Print the page's size and CPU time per frame, and return whether both are within their limits."""
    animation = journeysim.animate(journeysim.run(SCENARIO, replications=2, progress=None))
    with tempfile.TemporaryDirectory() as folder:
        file = animation.save(Path(folder) / "page.html")
        size_mb, frames_ms = file.stat().st_size / 1e6, measure_frames(file)
    slow_ms = statistics.quantiles(frames_ms, n=20)[-1]
    print(
        f"Animation of {SCENARIO}: {size_mb:.1f} MB (at most {MAX_SIZE_MB}); CPU time per frame: median "
        f"{statistics.median(frames_ms):.1f} ms, 95th percentile {slow_ms:.1f} ms (at most {MAX_FRAME_MS})"
    )
    return size_mb < MAX_SIZE_MB and slow_ms <= MAX_FRAME_MS


def measure_frames(file: Path) -> list[float]:
    """Return the CPU milliseconds of each frame in the later part of a page, when its backlog is largest."""
    with open_page(file.as_uri()) as (browser, tab):
        tab.evaluate("journeysim.seek(0.75 * journeysim.player.animation.length)")
        browser.start_tracing(page=tab, categories=["toplevel", "devtools.timeline"])
        tab.wait_for_timeout(_TRACE_MS)
        return compute_frame_times(json.loads(browser.stop_tracing())["traceEvents"])


if __name__ == "__main__":
    raise SystemExit(not check_animation())
