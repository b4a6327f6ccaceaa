"""Tests that the READMEs quote the program's output and refer to files that exist."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest
from tests.conftest import ROOT
from tests.support.docs.blocks import blocks
from tests.support.docs.quoted_outputs import check_output


@pytest.mark.parametrize("name", ["README.md", "README.zh.md"])
def test_referenced_files_exist(name: str) -> None:
    text = (ROOT / name).read_text(encoding="utf-8")
    named = re.findall(r"\]\(([^)#:]+)\)|`((?:journeys|scenarios|docs|schemas)/[^`*]*)`", text)
    files = {one or other for one, other in named}
    assert len(files) > 6
    assert [name for name in sorted(files) if not (ROOT / name).exists()] == []


@pytest.mark.claims
def test_main_scenario_answers_as_quoted(tmp_path: Path) -> None:
    (example,) = [block for block in blocks(ROOT / "README.md") if block.text.startswith("Lunch-hour relief")]
    done = subprocess.run(
        [sys.executable, "-m", "journeysim", "run", "scenarios/lunch-hour.yaml", "--out", str(tmp_path)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=True,
    )
    # The output folder differs between users.
    check_output(example, done.stdout.replace(str(tmp_path), "runs").replace(".venv/bin/", ""))
