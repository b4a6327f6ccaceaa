"""A released table keeps exactly its columns, because even an added one breaks a pivot or a concatenation.

Run this module to record the columns of a new table. It never changes those of a recorded one.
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
@pytest.mark.usefixtures("short_market_warm_up", "once_without_long_horizon")
def test_released_tables_gain_and_lose_no_column(scenario):
    recorded = {key: columns for key, columns in read_recorded().items() if key.startswith(f"{scenario}:")}
    assert list_columns(scenario) == recorded


def test_every_table_is_recorded():
    assert {key.split()[1] for key in read_recorded()} == {*RESULT_TABLES, *RECORD_TABLES}


def test_remedy_for_the_column_metric_name_gives_one_row_for_each_replication():
    metrics = journeysim.open_run(KEPT / "runs/a-second-cashier-a21c0bf7").metrics.filter(scope="all")
    assert metrics.drop("metric_name").pivot("metric", values="value").height == 2 * 2


if __name__ == "__main__":
    now = {key: columns for each in SCENARIOS for key, columns in list_columns(each).items()}
    RECORDED.write_text(json.dumps(now | read_recorded(), indent=1) + "\n", "utf-8")
