"""A snapshot of each table's columns, so that none changes by accident.

After an intended change, run this module to record the columns again.
"""

import json
from pathlib import Path

import pytest

import journeysim
from journeysim.answer.tables.by_name import RECORD_TABLES, RESULT_TABLES, list_table_names

RECORDED = Path(__file__).with_name("columns.json")
KEPT = Path(__file__).parents[1] / "kept/3"
SCENARIOS = ("desk", "mortgage-steps", "mortgage-market")


def list_columns(scenario):
    run = journeysim.run(KEPT / f"{scenario}.yaml", jobs=1, progress=None)
    tables = {name: run.table(name) for name in list_table_names([run])}
    # These exist as empty data even where the run has nothing to print.
    tables |= {
        name: each.select(run)
        for name, each in RESULT_TABLES.items()
        if name not in tables and not each.needs_market
    }
    return {f"{scenario}: {name}": " ".join(table.columns) for name, table in tables.items()}


def read_recorded():
    return json.loads(RECORDED.read_text("utf-8"))


@pytest.mark.slow
@pytest.mark.parametrize("scenario", SCENARIOS)
@pytest.mark.usefixtures("short_market_warm_up")
def test_tables_have_the_recorded_columns(scenario):
    recorded = {key: columns for key, columns in read_recorded().items() if key.startswith(f"{scenario}:")}
    assert list_columns(scenario) == recorded


def test_every_table_is_recorded():
    assert {key.split()[1] for key in read_recorded()} == {*RESULT_TABLES, *RECORD_TABLES}


if __name__ == "__main__":
    now = {key: columns for each in SCENARIOS for key, columns in list_columns(each).items()}
    RECORDED.write_text(json.dumps(now, indent=1) + "\n", "utf-8")
