"""What is said while a run goes on, and how to go on with one that was stopped."""

from __future__ import annotations

import io
import sys
from types import SimpleNamespace

import pytest
from rich.console import Console

from journeysim.cli import terminal
from journeysim.cli.guard import format_resume_command
from journeysim.cli.terminal import InterimAnswer, progress_bar
from journeysim.language import _, use_language
from journeysim.running import Watchers
from journeysim.running.progress import (
    NotebookDisplay,
    RemainingTimeEstimator,
    ReplicationProgressBar,
    format_time_left,
    show_progress_if_interactive,
)


@pytest.mark.parametrize(
    ("seconds", "text"),
    [
        (None, ""),
        (0.0, ""),
        (0.7, ", about 1 s left"),
        (59.6, ", about 60 s left"),
        (100, ", about 2 min left"),
        (5000, ", about 83 min left"),
        (7200, ", about 2.0 h left"),
    ],
)
def test_time_left_is_said_no_more_exactly_than_it_is_known(seconds, text):
    assert format_time_left(seconds) == text


def test_what_is_paid_once_is_not_expected_again():
    pace = RemainingTimeEstimator()
    assert pace.estimate_seconds(0, 1000, 0.0) is None
    # Two processes started and compiled for ten seconds.
    assert pace.estimate_seconds(1, 1000, 10.0) == 10.0 * 999
    assert pace.estimate_seconds(2, 1000, 10.1) > 1000
    assert pace.estimate_seconds(101, 1000, 12.0) == pytest.approx(899 / 50)


def test_what_was_done_before_says_nothing_of_the_pace():
    pace = RemainingTimeEstimator()
    assert pace.estimate_seconds(500, 1000, 0.0) is None
    assert pace.estimate_seconds(510, 1000, 5.0) == 245.0


@pytest.fixture
def clock(monkeypatch):
    now = [100.0]
    monkeypatch.setattr(terminal.time, "monotonic", lambda: now[0])
    return now


def shown(title, within_s, clock, steps):
    """All that was written while calling the watchers, each step after some seconds."""
    text = io.StringIO()
    console = Console(file=text, force_terminal=True, width=120)
    with progress_bar(title, within_s, console) as watchers:
        for seconds, name, done, total in steps:
            clock[0] += seconds
            getattr(watchers, name)(done, total)
    return text.getvalue()


def test_it_says_what_is_going_on_and_how_long_is_left(clock):
    steps = [(5, "replications", 0, 10), (20, "replications", 2, 10)]
    text = shown("[/red] Name", None, clock, steps)
    assert "[/red] Name" in text
    assert "2/10 replications, about 80 s left" in text


def test_no_more_is_left_than_the_time_allows(clock):
    steps = [(5, "replications", 0, 10), (20, "replications", 2, 10)]
    assert "2/10 replications, about 35 s left" in shown("Name", 60, clock, steps)


def test_the_best_answer_so_far_stands_above_the_bar_and_stays_where_it_was_stopped(capsys):
    text, so_far = io.StringIO(), InterimAnswer()
    console = Console(file=text, force_terminal=True, width=120)
    with progress_bar("Name", None, console, interim=so_far) as bar:
        bar.answer("Take [b]one")
        bar.answer("Take another")
        shown = text.getvalue()
    with pytest.raises(KeyboardInterrupt), so_far:
        raise KeyboardInterrupt
    assert shown.index("Take [b]one") < shown.index("Take another") < shown.rindex("Name")
    assert capsys.readouterr().out == "Take another\n\n"


def test_nobody_is_told_where_nobody_looks():
    with progress_bar("Name") as watchers:
        assert watchers.replications is None


class Screen:
    def __init__(self) -> None:
        self.shown: list[str] = []

    def show(self, done, total, text):
        self.shown.append(text)

    def clear(self):
        self.shown.append("")


def test_a_bar_appears_only_where_there_is_something_to_wait_for():
    clock = iter([0.0, 0.1, 0.1, 1.1, 1.1])
    screen = Screen()
    bar = ReplicationProgressBar(screen, lambda: next(clock))
    bar.update(0, 10)
    assert screen.shown == []
    bar.update(5, 10)
    assert screen.shown == ["5/10 replications, about 1 s left"]
    bar.close()
    assert screen.shown[-1] == ""
    quick = Screen()
    ReplicationProgressBar(quick, lambda: 0.0).close()
    assert quick.shown == []


def test_a_bar_in_a_notebook_is_one_output_that_empties_itself():
    shown = []
    handle = SimpleNamespace(update=lambda data, raw: shown.append(data))

    def display(data, *, raw, display_id):
        assert raw
        assert display_id
        shown.append(data)
        return handle

    cell = NotebookDisplay(display)
    cell.show(1, 4, "<1> of 4")
    cell.show(2, 4, "2 of 4")
    cell.clear()
    assert shown[0]["text/html"] == '<progress value="1" max="4"></progress> &lt;1&gt; of 4'
    assert shown[1]["text/plain"] == "2 of 4"
    assert shown[2] == {"text/plain": ""}


@pytest.mark.parametrize(("terminal", "seen"), [(True, True), (False, False)])
def test_a_bar_is_for_terminals_and_notebooks(monkeypatch, terminal, seen):
    monkeypatch.delitem(sys.modules, "IPython", raising=False)
    monkeypatch.setattr(sys, "stderr", SimpleNamespace(isatty=lambda: terminal))
    with show_progress_if_interactive() as watchers:
        assert (watchers.replications is not None) == seen


def test_the_command_that_continues():
    assert format_resume_command(["run", "my map.yaml", "--set", 'staff."No. 3".count=2']) == (
        """journeysim run 'my map.yaml' --set 'staff."No. 3".count=2' --resume"""
    )
    assert format_resume_command(["run", "a.yaml", "--resume"]) == "journeysim run a.yaml --resume"


def test_a_search_tells_its_stages_in_the_language_of_who_reads_them():
    told = []
    with use_language("en"):
        Watchers(stage=told.append, language="zh").begin(lambda: _("yes"))
        Watchers(stage=told.append).begin(lambda: _("yes"))
    assert told == ["是", "yes"]
