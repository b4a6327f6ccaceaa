"""Limits that pages name are the program's: few runs come near them."""

from __future__ import annotations

from tests.conftest import ROOT

from journeysim.report.page import LEAST_OPTIONS
from journeysim.report.page_figures import MOST_FIGURES, MOST_LINES
from journeysim.running.processes import MIN_REPLICATIONS

REPORT, COMMANDS = (
    " ".join((ROOT / name).read_text(encoding="utf-8").split())
    for name in ("docs/how-to/report.md", "docs/reference/cli.md")
)
WORDS = {5: "five", 6: "six"}


def test_limits_are_those_of_the_program() -> None:
    assert f"{WORDS[MOST_FIGURES]} at most" in REPORT
    assert f"Of more than {WORDS[MOST_LINES]} options" in REPORT
    assert f"the {WORDS[MOST_LINES - 1]} whose waits" in REPORT
    assert f"With {WORDS[LEAST_OPTIONS]} options or more beside the baseline" in REPORT
    assert f"{MIN_REPLICATIONS} at least" in COMMANDS
