"""Shared test configuration: the project root, Hypothesis profiles and pages in a browser."""

from __future__ import annotations

import contextlib
import gc
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from hypothesis import settings
from pydantic import BaseModel

from tests.support.shortcuts import repeat_last_reported_month, shorten_holdout, shorten_market_warm_up

pytest_plugins = ["tests.support.machine", "tests.support.tiers"]

ROOT = Path(__file__).resolve().parent.parent

BROWSER_FLAGS = (
    "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
    "--disable-background-networking", "--disable-component-update", "--disable-sync",
)  # fmt: skip
"""Chromium flags for running headless, without first-run setup or background network traffic."""

# Use the same examples on every machine, so that a CI failure can be reproduced locally. To search for new
# examples, run `make test ARGS=--hypothesis-profile=explore`.
settings.register_profile("same", derandomize=True, deadline=None, print_blob=True, max_examples=30)
settings.register_profile("explore", derandomize=False, deadline=None, max_examples=1000)
settings.load_profile("same")

# Many tests simulate a scenario twice and compare. Others switch reuse on through `with_reuse`.
os.environ["JOURNEYSIM_NO_REUSE"] = "1"

gc.set_threshold(500_000)  # as the command line does

# The first lock on a run folder adds an audit hook, which slows every `id()` in all later tests. It only
# refuses a fork in the middle of locking, and the commands that tests start as processes still have it.
sys.addaudithook = lambda _hook: None

# Pin each pytest-xdist worker, and the commands it starts, to one core. Otherwise its simulations would start
# processes on cores that the other workers are using.
_WORKER = int(os.environ.get("PYTEST_XDIST_WORKER", "gw0").removeprefix("gw"))
if "PYTEST_XDIST_WORKER" in os.environ and hasattr(os, "sched_setaffinity"):
    _cores = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, {_cores[_WORKER % len(_cores)]})


def _copy_known_fields(model, *, update=None, deep=False, copy=BaseModel.model_copy):
    """Fail on a misspelt or renamed field, whose change pydantic would silently ignore."""
    assert set(update or ()) <= type(model).model_fields.keys(), f"{type(model).__name__}: {[*update]}"
    return copy(model, update=update, deep=deep)


BaseModel.model_copy = _copy_known_fields


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector):
    """Have every second worker import the files backwards, so that each compiles only half in a new clone."""
    report = yield
    if _WORKER % 2 and isinstance(collector, pytest.Directory):
        report.result.reverse()
    return report


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Give all workers the same order."""
    items.sort(key=lambda item: item.path)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item):
    """Apply the marker `rough_npv` to a test and to the fixtures that it sets up."""
    with repeat_last_reported_month() if item.get_closest_marker("rough_npv") else contextlib.nullcontext():
        return (yield)


@pytest.fixture(scope="module", autouse=True)
def _freeze_survivors() -> None:
    """Spare the garbage collector the imports and caches that earlier modules have left."""
    gc.collect()
    gc.freeze()


@pytest.fixture(scope="session")
def root() -> Path:
    """Return the project root, which contains the built-in maps and scenarios."""
    return ROOT


@pytest.fixture
def with_reuse(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Let a test's commands reuse each other's simulations, as a user's do, starting from empty caches."""
    from journeysim.running import caches

    monkeypatch.delenv("JOURNEYSIM_NO_REUSE")
    monkeypatch.setenv("JOURNEYSIM_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.setattr(caches, "_MIN_FREE_BYTES", 0)
    monkeypatch.setattr(caches.MEMORY, "_entries", {})


@pytest.fixture
def short_warm_up(monkeypatch: pytest.MonkeyPatch) -> None:
    """Warm up a branch for a week, in tests that need returning customers but no steady state."""
    from journeysim.branch.cases import warm_up

    count_days = warm_up.count_warm_up_days
    monkeypatch.setattr(warm_up, "count_warm_up_days", lambda journey: min(count_days(journey), 7))


@pytest.fixture
def short_market_warm_up() -> Iterator[None]:
    with shorten_market_warm_up():
        yield


@pytest.fixture
def quick_holdout() -> Iterator[None]:
    with shorten_holdout():
        yield


@pytest.fixture
def chromium(browser: str, tmp_path: Path) -> Callable[..., str]:
    """Return a function that opens a page in Chromium with a temporary profile and returns the output."""

    def call(page: Path, *arguments: str) -> str:
        profile = f"--user-data-dir={tmp_path / 'profile'}"
        command = [browser, *BROWSER_FLAGS, profile, *arguments, page.as_uri()]
        return subprocess.run(command, capture_output=True, text=True, timeout=120, check=True).stdout

    return call


_PAGES: list[Any] = []
"""The pages that `opened` has opened, in order."""


@pytest.fixture(autouse=True)
def _close_pages() -> Iterator[None]:
    """Close a test's own pages, whose animations would slow down the rest of its module."""
    shared = len(_PAGES)
    yield
    while len(_PAGES) > shared:
        _PAGES.pop().context.close()


@pytest.fixture(scope="module")
def opened(browser: str) -> Iterator[Callable[..., Any]]:
    """Yield a function that opens each page in a new context of one shared browser."""
    from tests.support.pages.trainer_page import ready

    api = pytest.importorskip("playwright.sync_api")
    with api.sync_playwright() as driver:
        chromium = driver.chromium.launch(executable_path=browser, args=list(BROWSER_FLAGS[1:]))

        def open_page(
            address: str, width: int = 1280, height: int = 720, *, is_ours: bool = True, **settings: Any
        ) -> Any:
            page = chromium.new_context(viewport={"width": width, "height": height}, **settings).new_page()
            _PAGES.append(page)
            page.said, page.asked = [], []
            page.on("console", lambda message: page.said.append(message.text))
            page.on("pageerror", lambda error: page.said.append(str(error)))
            page.on("request", lambda request: page.asked.append(request.url))
            page.goto(address)
            if is_ours:
                ready(page)
            return page

        yield open_page
        _PAGES.clear()
        chromium.close()
