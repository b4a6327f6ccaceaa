"""Response times and memory of ``journeysim explore`` on the city branch: ``python -m bench.explore``.

The benchmark starts the command and sends the requests that the page sends. The times are wall-clock times,
so the targets apply only to a machine with two idle cores. Memory is measured on Linux only.
"""

from __future__ import annotations

import argparse
import itertools
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass
from pathlib import Path
from statistics import median
from typing import Any
from urllib.parse import urlencode
from urllib.request import ProxyHandler, build_opener

from bench import machine, speed_page
from bench.models import FOLDER

_STAFF_MOVE = {"staff.tellers": 3}
_VISITS_MOVE = {"visits": 20}
SLIDER_MOVES = (
    _STAFF_MOVE,
    _VISITS_MOVE,
    {"service_time": 20},
    {"attentive": 40},
    {"extra_wait": 15},
    {"staff.tellers": 5, "visits": -20},
    {"staff.tellers": 2, "visits": 50, "extra_wait": 5},
)
DEFAULT_WHAT_IFS = 60
_TIMEOUT_S = 600
_SAMPLE_SECONDS = 0.1
_OPENER = build_opener(ProxyHandler({}))  # the server is on this machine

Snapshot = Mapping[str, Any]


@dataclass(frozen=True)
class ExploreMeasurement:
    """A response time or an amount of memory, and its limit."""

    what: str
    unit: str
    typical: float  # the median
    worst: float
    limit: float | None  # None if there is no target

    @property
    def is_met(self) -> bool:
        """Whether even the worst value is within the limit."""
        return self.limit is None or self.worst <= self.limit


def measure_explore(what_ifs: int = DEFAULT_WHAT_IFS) -> list[ExploreMeasurement]:
    """Time the start and the sliders of the live page, then measure its memory over ``what_ifs`` moves."""
    began = time.monotonic()
    with _start_server() as (address, process_id), _sample_memory(process_id) as memory_mb:
        with _OPENER.open(address, timeout=_TIMEOUT_S) as page:
            page.read()
        _time_request(address, {}, lambda _: True)
        start_s = time.monotonic() - began
        cold = [_time_request(address, values, lambda _: True)[0] for values in SLIDER_MOVES]
        _time_request(address, {}, _is_final)
        warm_up_s = time.monotonic() - began
        # Each request is abandoned after its first estimate, so the next one must cancel it.
        branch, year = zip(*(_time_request(address, each, _has_year) for each in SLIDER_MOVES), strict=True)
        _, staff_s = _time_request(address, _STAFF_MOVE, _is_final)
        _, visits_s = _time_request(address, _VISITS_MOVE, _is_final)
        settings = itertools.product(range(-30, 51, 5), range(-50, 51, 10), (3, 5))
        for service, visits, tellers in itertools.islice(settings, what_ifs):
            values = {"service_time": service, "visits": visits, "staff.tellers": tellers}
            _time_request(address, values, _has_year)
        switch_s = _time_request(address, {"model": "threshold", **_STAFF_MOVE}, _has_year)[1]
    samples = (
        ("branch panels after starting the command", "s", [start_s], 3.0),
        ("warm market after starting the command", "s", [warm_up_s], None),
        ("branch panels after a slider move, during the warm-up", "s", cold, 0.3),
        ("branch panels after a slider move", "s", branch, 0.4),
        ("first estimate of the year after a slider move", "s", year, 1.5),
        ("final figures after changing the staff", "s", [staff_s], None),
        ("final figures after changing the visits", "s", [visits_s], None),
        ("first estimate after switching the word-of-mouth model", "s", [switch_s], None),
        ("memory of all processes together", "MB", memory_mb, 1000.0),
    )
    return [
        ExploreMeasurement(what, unit, round(median(values), 3), round(max(values), 3), limit)
        for what, unit, values, limit in samples
        if any(values)
    ]


def _has_year(snapshot: Snapshot) -> bool:
    return snapshot["effect"] is not None


def _is_final(snapshot: Snapshot) -> bool:
    return bool(snapshot["final"])


@contextmanager
def _start_server() -> Iterator[tuple[str, int]]:
    """Start ``journeysim explore`` without a browser, and yield its address and process id."""
    with (
        tempfile.TemporaryDirectory() as folder,
        subprocess.Popen(
            [sys.executable, "-m", "journeysim", "explore", "--lang", "en"],
            cwd=FOLDER.parent,
            env=machine.make_first_run_environment(folder) | {"BROWSER": "true"},
            stdout=subprocess.PIPE,
            text=True,
        ) as process,
    ):
        try:
            assert process.stdout is not None
            address = re.search(r"http://127\.0\.0\.1:\d+/", process.stdout.readline())
            assert address is not None, "the command printed no address"
            yield address[0], process.pid
        finally:
            process.send_signal(signal.SIGTERM)


def _time_request(
    address: str, values: Mapping[str, object], is_enough: Callable[[Snapshot], bool]
) -> tuple[float, float]:
    """Request a what-if, and return the seconds to its first result and to the first that is good enough."""
    began, first_s = time.monotonic(), None
    with _OPENER.open(f"{address}explore/results?{urlencode(values)}", timeout=_TIMEOUT_S) as response:
        for line in response:
            seconds, snapshot = time.monotonic() - began, json.loads(line)
            assert "error" not in snapshot, snapshot
            first_s = first_s or seconds
            if is_enough(snapshot):
                return first_s, seconds
    raise AssertionError(f"the results for {values} ended early")


@contextmanager
def _sample_memory(process_id: int) -> Iterator[list[float]]:
    """Yield a list that receives the resident memory of a process and its children, in MB, until the end."""
    samples, finished = list[float](), threading.Event()

    def sample() -> None:
        while not finished.wait(_SAMPLE_SECONDS):
            samples.append(sum_resident_mb(process_id))

    thread = threading.Thread(target=sample, daemon=True)
    thread.start()
    try:
        yield samples
    finally:
        finished.set()
        thread.join()


def sum_resident_mb(process_id: int) -> float:
    """Return the resident memory of a process and all its descendants in MB, or 0 except on Linux.

    Shared libraries are counted once for each process, so the result is an upper bound.
    """
    folder, total = Path(f"/proc/{process_id}"), 0.0
    with suppress(OSError):  # the process has ended
        total += int((folder / "statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE") / 1e6
        for children in folder.glob("task/*/children"):
            with suppress(OSError):  # the thread has ended
                total += sum(sum_resident_mb(int(child)) for child in children.read_text().split())
    return total


def run_explore_benchmark(folder: Path | None, what_ifs: int = DEFAULT_WHAT_IFS) -> list[ExploreMeasurement]:
    """Measure the live page and print the results, which are also saved in ``folder`` unless it is None."""
    measurements = measure_explore(what_ifs)
    print(f"\n{'journeysim explore, city branch':62}{'median':>9}{'worst':>9}{'at most':>9}")
    for each in measurements:
        cells = "".join(f"{text:>9}" for text in speed_page.format_explore_cells(asdict(each)))
        print(f"{f'{each.what}, {each.unit}':62}{cells}{'' if each.is_met else '   MISSED'}")
    if folder is not None:
        results = {"what_ifs": what_ifs, "measurements": [asdict(each) for each in measurements]}
        machine.save_results(results, folder / speed_page.EXPLORE_RESULTS_FOLDER)
    return measurements


def main() -> int:
    """Run the benchmark of the live page from the command line; return 1 if a target is missed."""
    parser = argparse.ArgumentParser(prog="python -m bench.explore", description=__doc__)
    parser.add_argument(
        "--what-ifs", type=int, default=DEFAULT_WHAT_IFS, help="further slider moves for measuring the memory"
    )
    parser.add_argument("--no-keep", dest="keep", action="store_false", help="do not save the results")
    options = parser.parse_args()
    measurements = run_explore_benchmark(FOLDER / "results" if options.keep else None, options.what_ifs)
    if options.keep:
        speed_page.main()
    return 0 if all(each.is_met for each in measurements) else 1


if __name__ == "__main__":
    sys.exit(main())
