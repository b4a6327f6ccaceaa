"""Tests that docs/reference/outputs.md matches the exporters; test_blocks.py runs its commands."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import get_args, get_type_hints

import polars as pl
import pytest
from tests.conftest import ROOT
from tests.support.commands import journeysim
from tests.support.small_branch import SMALL_MAP, small_scenario

from journeysim.answer.finished_run import Run, run
from journeysim.answer.tables.by_name import list_table_names
from journeysim.cli.commands import runs as commands
from journeysim.report import export
from journeysim.scenario.loading.scenario_loader import parse_scenario

_, PAGE = (ROOT / "docs/reference/outputs.md").read_text(encoding="utf-8").split("\n## Exports\n")


@pytest.fixture(scope="module")
def found() -> Run:
    hasty = SMALL_MAP.replace("{regular: {share: 1}}", "{regular: {share: 1, patience: {constant: 9 s}}}")
    return run(parse_scenario(small_scenario("days: 2\n", hasty), "s.yaml"), replications=2, jobs=1)


def test_page_lists_the_supported_formats_and_every_table_exports(found: Run, tmp_path: Path) -> None:
    choice, _none = get_args(get_type_hints(commands.export)["format_"])
    formats = list(get_args(choice))
    help_text = journeysim("export", "--help", folder=tmp_path).stdout.split("Formats:")[1].split("\n\n")[0]
    assert re.findall(r"  (\w+)  +\w", help_text) == formats
    assert re.findall(r"^\| `(\w+)` \| ", PAGE, re.MULTILINE) == formats
    for table in list_table_names([found]):
        assert export(found, "csv", tmp_path / f"{table}.csv", table=table).is_file()


def test_page_lists_the_exported_event_names(found: Run, tmp_path: Path) -> None:
    log = json.loads(export(found, "ocel", tmp_path / "log.json").read_text(encoding="utf-8"))
    names = {event["name"] for event in log["eventTypes"]}
    names |= set(pl.read_csv(export(found, "vidigi", tmp_path / "log.csv"))["event"])
    named = {name for name in names if name.startswith("counter")}
    assert len(named) == 7
    assert [name for name in named if f"`{name}`" not in PAGE] == []
