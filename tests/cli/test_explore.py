"""Tests of ``journeysim explore``, which serves or writes the what-if page."""

from __future__ import annotations

import json
import re
import threading
import urllib.request
import webbrowser

import pytest
from tests.support.commands import journeysim
from tests.support.pages.explore_page import NO_MARKET_MAP, TINY_MAP
from tests.support.pages.small_lesson import SMALL_LESSON

from journeysim.pages.server import PageServer
from journeysim.teach.linked_page import prepare_linked_page


def read_page_data(html):
    return json.loads(re.search(r'id="document">(.*?)</script>', html, re.DOTALL)[1])


@pytest.fixture
def folder(tmp_path):
    scenario = "scenario: S\njourney: map.yaml\nmarket: {customers: 450, word_of_mouth: {model: threshold}}\n"
    files = {"map": TINY_MAP, "workshop": NO_MARKET_MAP, "scenario": scenario, "lesson": SMALL_LESSON}
    for name, text in files.items():
        (tmp_path / f"{name}.yaml").write_text(text, encoding="utf-8")
    return tmp_path


@pytest.fixture
def open_served_page(folder, monkeypatch):
    """Return a function that runs the command, fetches its page once, and then presses Ctrl-C."""
    pages, has_fetched = [], threading.Event()

    def fetch(address):
        pages.append(urllib.request.urlopen(address, timeout=30).read().decode())
        has_fetched.set()

    def serve_once(server):
        server.handle_request()
        assert has_fetched.wait(30)
        raise KeyboardInterrupt

    def run(*arguments):
        done = journeysim("explore", *arguments, folder=folder)
        assert done.returncode == 0, done.stderr
        return done, read_page_data(pages[0])

    monkeypatch.setattr(PageServer, "serve_forever", serve_once)
    monkeypatch.setattr(webbrowser, "open", fetch)
    return run


@pytest.mark.slow
def test_city_branch_is_served_without_an_argument(open_served_page):
    done, page = open_served_page()
    assert re.match(r"Opening the page in your browser: http://127\.0\.0\.1:\d+/\n", done.stdout)
    assert (page["header"]["name"], page["language"]) == ("City branch", "en")


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("map.yaml", (380, True, "cascade")),
        ("map.yaml --customers 700 --model none", (700, False, "none")),
        ("scenario.yaml", (450, False, "threshold")),
    ],
)
def test_market_comes_from_the_options_the_scenario_or_the_visits(open_served_page, arguments, expected):
    header = open_served_page(*arguments.split())[1]["header"]
    assert (header["customers"], header["customers_assumed"], header["model"]) == expected


def test_map_without_a_market_is_explained_in_the_requested_language(open_served_page):
    done, page = open_served_page("workshop.yaml", "--lang", "zh")
    assert (page["header"]["has_market"], page["language"]) == (False, "zh")
    assert "页面只显示等候和满意度" in done.stderr
    assert not re.search("[a-z]{2,} [a-z]{2,}", done.stderr)


@pytest.mark.parametrize(
    "arguments",
    [
        "nothing.yaml", "lesson.yaml", "map.yaml --customers 0", "map.yaml --model rumour",
        "map.yaml -o missing/page.html", "workshop.yaml --model none",
    ],
)  # fmt: skip
def test_invalid_input_is_rejected(folder, arguments):
    done = journeysim("explore", *arguments.split(), folder=folder)
    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr


@pytest.mark.slow
@pytest.mark.parametrize(("file", "name"), [("map.yaml", "Corner branch"), ("lesson.yaml", "City branch")])
def test_demo_links_to_its_own_map_or_else_to_the_city_branch(folder, file, name):
    page = prepare_linked_page(folder / file, "en")
    assert read_page_data(page.render_html())["header"]["name"] == name


@pytest.mark.slow
def test_file_is_written_with_a_progress_bar(folder, monkeypatch):
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setattr("journeysim.explore.offline._MAX_STOPS", 2)
    arguments = "workshop.yaml --replications 2 --jobs 1 -o page.html"
    done = journeysim("explore", *arguments.split(), folder=folder, at_terminal=True)
    assert done.returncode == 0, done.stderr
    assert re.fullmatch(r"page\.html: 0\.\d MB; works offline\n", done.stdout)
    assert re.search(r"\d+/\d+ slider settings", done.stderr)
    assert read_page_data((folder / "page.html").read_text(encoding="utf-8"))["pack"]
