"""Limits that pages name are the program's: few runs come near them."""

from __future__ import annotations

from tests.conftest import ROOT

from journeysim.report.page import MIN_OPTIONS_FOR_OVERVIEW
from journeysim.report.page_figures import MAX_FIGURES, MAX_LINES
from journeysim.running.processes import MIN_REPLICATIONS

REPORT, COMMANDS = (
    " ".join((ROOT / name).read_text(encoding="utf-8").split())
    for name in ("docs/how-to/report.md", "docs/reference/cli.md")
)
WORDS = {5: "five", 6: "six"}


def test_limits_are_those_of_the_program() -> None:
    assert f"{WORDS[MAX_FIGURES]} at most" in REPORT
    assert f"Of more than {WORDS[MAX_LINES]} options" in REPORT
    assert f"the {WORDS[MAX_LINES - 1]} whose waits" in REPORT
    assert f"With {WORDS[MIN_OPTIONS_FOR_OVERVIEW]} options or more beside the baseline" in REPORT
    assert f"{MIN_REPLICATIONS} at least" in COMMANDS
