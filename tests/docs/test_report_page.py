"""Tests that the report limits stated in the docs match the code."""

from __future__ import annotations

from tests.conftest import ROOT

from journeysim.report.html.chain_parts import MAX_DIFFERENT_OPTIONS
from journeysim.report.html.page import MIN_OPTIONS_FOR_OVERVIEW
from journeysim.running.parallel.processes import MIN_REPLICATIONS

REPORT, COMMANDS = (
    " ".join((ROOT / name).read_text(encoding="utf-8").split())
    for name in ("docs/reference/drawings.md", "docs/reference/cli.md")
)
WORDS = {3: "three", 6: "six"}


def test_documented_limits_match_the_code() -> None:
    assert f"up to {WORDS[MAX_DIFFERENT_OPTIONS]} options that differ most" in REPORT
    assert f"{WORDS[MIN_OPTIONS_FOR_OVERVIEW]} or more options besides the baseline" in REPORT
    assert f"fit in this time, such as 60s or 5min, but at least {MIN_REPLICATIONS}." in COMMANDS
