"""README.md and README.zh.md: the example is what the program answers, and files that they name are there."""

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
def test_files_that_it_names_are_there(name: str) -> None:
    text = (ROOT / name).read_text(encoding="utf-8")
    named = re.findall(r"\]\(([^)#:]+)\)|`((?:journeys|scenarios|docs|schemas)/[^`*]*)`", text)
    files = {one or other for one, other in named}
    assert len(files) > 6
    assert [name for name in sorted(files) if not (ROOT / name).exists()] == []


@pytest.mark.claims
def test_example_is_what_the_main_scenario_answers(tmp_path: Path) -> None:
    (example,) = [block for block in blocks(ROOT / "README.md") if block.text.startswith("Lunch-hour relief")]
    done = subprocess.run(
        [sys.executable, "-m", "journeysim", "run", "scenarios/lunch-hour.yaml", "--out", str(tmp_path)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=True,
    )
    # Where the run is kept is the reader's own.
    check_output(example, done.stdout.replace(str(tmp_path), "runs").replace(".venv/bin/", ""))
