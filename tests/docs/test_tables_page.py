"""Tests that docs/reference/tables.md lists every result table with exactly its columns."""

from __future__ import annotations

import re

import pytest
from tests.conftest import ROOT

import journeysim
from journeysim.answer.tables.by_name import RESULT_TABLES, list_table_names
from journeysim.report.exports import TABLES


def list_names(text: str) -> list[str]:
    return re.findall(r"`([\w.-]+)`", text)


def read_columns() -> dict[str, set[str]]:
    """Return each table's columns: those in its row, and those that its section's first paragraph names."""
    columns = {}
    for section in (ROOT / "docs/reference/tables.md").read_text(encoding="utf-8").split("\n## "):
        shared, _, rows = section.partition("\n| table |")
        for tables, own in re.findall(r"^\| (`.+?) \|.+\| (.+) \|$", rows, re.MULTILINE):
            columns |= {table: set(list_names(shared + own)) for table in list_names(tables)}
    return columns


COLUMNS = read_columns()


@pytest.fixture(scope="module")
def run() -> journeysim.Run:
    scenario = journeysim.what_if(
        "village-branch",
        {"One": {}, "Two": {"staff.tellers.count": 2}},
        market={"customers": 200, "months": 1, "warm_up_months": 1},
        set={"arrivals.volume_factor": 0.2},
        contrasts={"Twice": {"of": ["Two", "One"], "less": ["One", "Two"]}},
    )
    return journeysim.run(scenario, replications=2, jobs=1)


def test_page_lists_every_table() -> None:
    assert COLUMNS.keys() == {*TABLES, "run.npv"}


@pytest.mark.slow
def test_page_lists_every_column(run: journeysim.Run) -> None:
    # `Run.table` refuses an empty table, and adds `metric_name` to any other that has `metric`.
    found = {name: {*table.select(run).columns, "metric_name"} for name, table in RESULT_TABLES.items()}
    found |= {name: set(run.table(name).columns) for name in list_table_names([run])}
    assert found | {"run.npv": set(run.npv.columns)} == COLUMNS
