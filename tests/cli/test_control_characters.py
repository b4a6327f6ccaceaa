"""Tests that control characters in files and arguments never reach the terminal."""

from __future__ import annotations

import json
import re

import pytest
from tests.support.commands import journeysim

from journeysim.language.control_characters import escape_controls

MAP = """\
journey: Square
hours: {mon-fri: 09:00-10:00}
segments: {customer: {share: 1}}
needs: {cash: {share: 1, start: counter}}
arrivals: {per_hour: 6}
staff: {tellers: {count: 1, serves: [line]}}
queues: {line: {}}
touchpoints: {counter: {stage: Serve, queue: line, service_time: {constant: 3 min}}}
"""
SCENARIO = r"""
scenario: "s\e]0;title\a"
description: "\e[31mred\x9b2J\rover\b"
journey: branch.yaml
days: 1
replications: 2
options: {Today: {}, Fewer: {set: {arrivals.volume_factor: 0.5}}}
"""
CONTROL = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f]")


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "branch.yaml").write_text(MAP)
    (tmp_path / "s.yaml").write_text(SCENARIO)
    (tmp_path / "name.yaml").write_text(SCENARIO.replace("Fewer", r'"\e[31mred"'))
    return tmp_path


@pytest.mark.parametrize(
    "arguments",
    [
        ("run", "s.yaml", "--jobs", "1"),
        ("check", "s.yaml"),
        ("check", "name.yaml"),
        ("check", "\x1b[2J.yaml"),
        ("check", "--\x1b[2J"),
    ],
)
def test_output_and_errors_show_control_characters_as_escapes(folder, arguments):
    done = journeysim(*arguments, folder=folder)
    assert not CONTROL.search(done.stdout + done.stderr)
    assert r"\x1b" in done.stdout + done.stderr


@pytest.mark.slow
def test_progress_bar_moves_the_cursor_but_escapes_its_title(folder, monkeypatch):
    monkeypatch.setenv("TERM", "xterm")
    done = journeysim("run", "s.yaml", "--jobs", "1", folder=folder, at_terminal=True)
    assert "\x1b[?25l" in done.stderr
    assert r"s\x1b]0;title\x07" in done.stderr
    assert "\x1b]0;" not in done.stdout + done.stderr


def test_escaped_json_keeps_its_values():
    text = "".join(map(chr, range(0xA1))) + "\u202e网点"
    printed = escape_controls(json.dumps(text, ensure_ascii=False))
    assert not CONTROL.search(printed)
    assert json.loads(printed) == text
