"""How quick the trainer's page is: a frame of full branches."""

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
from journeysim.branch import list_open_days
from journeysim.demo.lesson_page import PageDocument, build_map_data
from journeysim.demo.playback import pack_days, simulate_playback_day
from journeysim.journey import load_journey
from journeysim.market.parameters.presets import default_behaviour

FRAME_TARGET_MS = 8
CITY = Path(__file__).parents[1] / "journeys" / "city-branch.yaml"
BUSY_DAY_CHANGES = {"arrivals.scale": 2.15, "staff.tellers.count": 8, "staff.advisers.count": 4}
"""Changes with which some 660 people come to the city branch."""
BROWSER = Path("/usr/bin/chromium")
OPENS_MIN, CLOSES_MIN, PLAYBACK_S = 540, 1020, 40
"""The day that is shown, minutes after midnight, and how long it takes on the wall."""

_TASK, _FRAME = "ThreadControllerImpl::RunTask", "FireAnimationFrame"
"""What the browser's trace calls a thread's piece of work, and the page's drawing of a frame."""


def has_browser() -> bool:
    """Whether the page can be measured here."""
    return importlib.util.find_spec("playwright") is not None and BROWSER.exists()


@contextmanager
def _open_page(address: str) -> Iterator[tuple[Any, Any]]:
    """The browser, and its tab with the page."""
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=BROWSER)
        tab = browser.new_page(viewport={"width": 1920, "height": 1080})
        tab.goto(address)
        tab.evaluate("journeysim.ready")
        yield browser, tab
        browser.close()


def measure_frames() -> tuple[int, float]:
    """People of the day, and the median frame's milliseconds of processor time."""
    page, people = _build_page()
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "page.html"
        file.write_text(page, encoding="utf-8")
        with _open_page(file.as_uri()) as (browser, tab):
            events = _record_trace(browser, tab)
    return people, statistics.median(_compute_frame_times(events))


def _record_trace(browser: Any, tab: Any) -> Any:
    """What the browser did from noon on."""
    tab.keyboard.press(" ")
    # By then the piles are half full.
    tab.wait_for_timeout(1000 * PLAYBACK_S / 3)
    browser.start_tracing(page=tab, categories=["toplevel", "devtools.timeline"])
    tab.wait_for_timeout(1000 * PLAYBACK_S / 4)
    return json.loads(browser.stop_tracing())["traceEvents"]


def _compute_frame_times(events: Sequence[Mapping[str, Any]]) -> list[float]:
    """Milliseconds that the page's main thread works from each frame to the next.

    Processor time, so that a busy machine changes little.
    """
    frames = [event for event in events if event["name"] == _FRAME]
    starts = sorted(event["ts"] for event in frames)
    work = [0.0] * (len(starts) + 1)
    for event in events:
        # A task that the end of the trace cut off has no duration.
        if event["name"] == _TASK and event["tid"] == frames[0]["tid"] and "dur" in event:
            work[bisect(starts, event["ts"] + event["dur"])] += event["tdur"] / 1000
    # The first and the last are cut off by the trace.
    return work[1:-1]


def _build_page() -> tuple[str, int]:
    """A lesson of two full days, shown from opening to closing."""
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
