"""A metric has one name, in Python and in every table."""

import pandas as pd
import polars as pl
import pytest
from tests.support.smallest import MAP, SCENARIO

import journeysim
from journeysim.answer.tables.by_name import RESULT_TABLES, list_table_names

RENAMED = {"npv_3_years", "abandonment_rate", "service_level"}

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::journeysim.InputWarning")]


@pytest.fixture(scope="module")
def comparison(tmp_path_factory):
    folder = tmp_path_factory.mktemp("names")
    (folder / "map.yaml").write_text(MAP, encoding="utf-8")
    market = "market: {customers: 900, months: 1, warm_up_months: 1}\n"
    (folder / "market.yaml").write_text(SCENARIO + market, encoding="utf-8")
    variants = {"a": {}, "b": {"market.word_of_mouth.model": "threshold"}}
    return journeysim.compare(folder / "market.yaml", variants, jobs=1, progress=False)


def iter_tables(comparison, folder):
    run = comparison["a"]
    for source in (run, comparison):
        for name in ("metrics", "summary", "differences"):
            yield name, getattr(source, name)
        for name in RESULT_TABLES.keys() & list_table_names([run]):
            yield name, source.table(name)
    yield "variants", comparison.table
    yield "variants", comparison.table("variants")
    for name in ("variants", "metrics", "changes"):
        yield (
            name,
            pl.read_csv(journeysim.report.export(comparison, "csv", folder / f"{name}.csv", table=name)),
        )
    for file in comparison.save(folder / "saved").rglob("tables/*.parquet"):
        yield f"stored {file.stem}", pl.read_parquet(file)


def test_every_table_with_metric_has_an_equal_metric_name(comparison, tmp_path):
    tables = [(name, table) for name, table in iter_tables(comparison, tmp_path) if "metric" in table.columns]
    assert {"variants", "months", "stored variants", "stored metrics"} <= {name for name, _table in tables}
    for name, table in tables:
        assert "metric_name" in table.columns, name
        assert table["metric_name"].equals(table["metric"]), name


def test_names_of_the_manual_work_in_pandas_and_in_tables(comparison):
    run = comparison["a"]
    assert {*pd.Series(run["Today"]).index} & {*run.to_pandas()} & {*run.summary["metric"]} >= RENAMED
    assert {"npv_3_years", "service_level"} <= {*comparison.table("variants")["metric"]}
    assert "worth_3_years" not in comparison.to_json()
