"""Benchmark of the time that the trainer's page takes to draw one frame of a crowded branch."""

from __future__ import annotations

import importlib.util
import json
import statistics
import tempfile
from base64 import b64encode
from bisect import bisect
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import date
from pathlib import Path
from typing import Any

import journeysim
from journeysim.branch.model.day_plan import list_open_days
from journeysim.journey.load import load_journey
from journeysim.market.parameters.presets import default_behaviour
from journeysim.teach.lesson_page import PageDocument, build_map_data
from journeysim.teach.playback import pack_days, simulate_playback_day

FRAME_TARGET_MS = 8
CITY = Path(__file__).parents[1] / "journeys" / "city-branch.yaml"
BUSY_DAY_CHANGES = {"arrivals.volume_factor": 2.15, "staff.tellers.count": 8, "staff.advisers.count": 4}
"""Changes to the city branch that bring about 660 customers a day."""
BROWSER = Path("/usr/bin/chromium")
OPENS_MIN, CLOSES_MIN, PLAYBACK_S = 540, 1020, 40
"""Start and end of the day shown, in minutes after midnight, and the playback time in seconds."""

_TASK, _FRAME = "ThreadControllerImpl::RunTask", "FireAnimationFrame"
"""Names of the browser's trace events for a thread's task and for an animation frame."""


def has_browser() -> bool:
    """Return whether Playwright and Chromium are installed."""
    return importlib.util.find_spec("playwright") is not None and BROWSER.exists()


@contextmanager
def open_page(address: str) -> Iterator[tuple[Any, Any]]:
    """Open a page in Chromium and yield the browser and the tab."""
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=BROWSER)
        tab = browser.new_page(viewport={"width": 1920, "height": 1080})
        tab.goto(address)
        tab.evaluate("journeysim.ready")
        yield browser, tab
        browser.close()


def measure_frames() -> tuple[int, float]:
    """Return the number of customers in the day shown and the median CPU milliseconds per frame."""
    page, people = _build_page()
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "page.html"
        file.write_text(page, encoding="utf-8")
        with open_page(file.as_uri()) as (browser, tab):
            events = _record_trace(browser, tab)
    return people, statistics.median(compute_frame_times(events))


def _record_trace(browser: Any, tab: Any) -> Any:
    """Start the playback and return the browser's trace events from about noon onwards."""
    tab.keyboard.press(" ")
    # By then, the piles of customers who have left are half full.
    tab.wait_for_timeout(1000 * PLAYBACK_S / 3)
    browser.start_tracing(page=tab, categories=["toplevel", "devtools.timeline"])
    tab.wait_for_timeout(1000 * PLAYBACK_S / 4)
    return json.loads(browser.stop_tracing())["traceEvents"]


def compute_frame_times(events: Sequence[Mapping[str, Any]]) -> list[float]:
    """Return the CPU milliseconds that the page's main thread uses between consecutive frames.

    CPU time is used because it depends little on the machine's load.
    """
    frames = [event for event in events if event["name"] == _FRAME]
    starts = sorted(event["ts"] for event in frames)
    work = [0.0] * (len(starts) + 1)
    for event in events:
        # A task that was still running when the trace ended has no duration, and a brief one no CPU time.
        if event["name"] == _TASK and event["tid"] == frames[0]["tid"] and {"dur", "tdur"} <= event.keys():
            work[bisect(starts, event["ts"] + event["dur"])] += event["tdur"] / 1000
    # The trace covers the first and last frames only in part.
    return work[1:-1]


def _build_page() -> tuple[str, int]:
    """Build a lesson page that plays two busy days in full; return its HTML and the customer count."""
    fewer = {**BUSY_DAY_CHANGES, "staff.tellers.count": 7}
    scenario = journeysim.what_if(load_journey(CITY), {"Full": BUSY_DAY_CHANGES, "Fewer": fewer})
    days = [
        simulate_playback_day(
            option.journey, default_behaviour(), list_open_days(option.journey, date(2027, 1, 4), 1)[0], 1
        )
        for option in scenario.options
    ]
    sides: list[dict[str, Any]] = [{"name": name, "helps": (), "cases": ()} for name in ("Full", "Fewer")]
    lesson = {
        "key": "full",
        "language": "en",
        "lesson": "Full",
        "page": "day",
        "ask": "How many?",
        "guesses": ("few", "many"),
        "right": 1,
        "reveal": "Many.",
        "sides": sides,
        "follow": "Mei",
        "typical": "",
        "say": (),
        "then": "",
        "pack": 0,
        "map": build_map_data(scenario.options[0].journey, scenario.options[0].days[0].date, {}),
        "show": {"from_min": OPENS_MIN, "until_min": CLOSES_MIN, "seconds": PLAYBACK_S, "pile": "gave_up"},
        "each_day": (),
        "usual_day": (),
    }
    document = PageDocument([lesson], [b64encode(pack_days(days)).decode()])
    return document.render_html(), days[0].departure_ticks.size
