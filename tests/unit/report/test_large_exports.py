"""Replayed tables are exported one replication at a time, and a failed write of Parquet is no bug."""

from __future__ import annotations

import subprocess
import sys
import weakref
from types import SimpleNamespace

import numpy as np
import polars as pl
import pytest
from polars.testing import assert_frame_equal
from tests.support.shortcuts import shorten_settling

import journeysim
from journeysim.calibration.logs.records import write_frame_to_file
from journeysim.errors import StoppedEarly
from journeysim.market.projection.archive import read_archive, write_archive
from journeysim.report import export
from journeysim.review.bank_month import _write_branch_records
from journeysim.tables.parquet_files import stream_parquet

pytestmark = pytest.mark.rough_npv

DESK = {
    "journey": "Desk",
    "arrivals": "5 per hour",
    "staff": {"tellers": 1},
    "touchpoints": {"desk": {"served_by": "tellers", "service_time": "5 min"}},
}


def simulate(**settings):
    options = {"Today": {}, "Two": {"set": {"staff.tellers": 2}}}
    scenario = {"scenario": "S", "journey": DESK, "options": options}
    return journeysim.run(scenario, replications=2, jobs=1, progress=None, **settings)


@pytest.fixture(scope="module")
def desk():
    return simulate(days=1)


@pytest.fixture(scope="module")
def town():
    with shorten_settling():
        yield simulate(market={"customers": 600, "months": 1})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("model", "table", "to"),
    [
        ("desk", "cases", "csv"),
        ("desk", "timeline", "parquet"),
        ("town", "customers", "csv"),
        ("town", "customer-months", "parquet"),
    ],
)
def test_each_replication_goes_to_disk_on_its_own(request, monkeypatch, tmp_path, model, table, to):
    run, parts, write = request.getfixturevalue(model), [], pl.DataFrame.write_parquet

    def record(part, *arguments, **options):
        parts.append(tuple(part["replication"].unique()))
        write(part, *arguments, **options)

    monkeypatch.setattr(pl.DataFrame, "write_parquet", record)
    file = export(run, to, tmp_path / f"table.{to}", table=table)
    assert {*parts} == {(0,), (1,)}
    assert [*tmp_path.iterdir()] == [file]
    whole = run.table(table)
    assert_frame_equal(
        pl.read_csv(file, schema=whole.schema) if to == "csv" else pl.read_parquet(file), whole
    )


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="Windows cannot limit the size of a file")
@pytest.mark.parametrize("table", ["metrics", "cases"])
def test_a_failed_export_exits_with_3_and_keeps_the_old_file(desk, tmp_path, table):
    folder, file = desk.save(tmp_path / "run"), tmp_path / "old.parquet"
    file.write_bytes(b"old")
    limited = ["sh", "-c", 'ulimit -f 2 && exec "$@"', "sh", sys.executable, "-B", "-m", "journeysim"]
    command = [*limited, "export", folder, "--table", table, "-o", file]
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    assert ended.returncode == 3
    assert "old.parquet: cannot be written: File too large" in ended.stderr
    assert file.read_bytes() == b"old"
    assert not [*tmp_path.glob(".*.tmp")]


def test_temporary_copies_of_logs_report_a_full_disk(monkeypatch, tmp_path):
    def fail(*_, **__):
        raise pl.exceptions.ComputeError("underlying IO error: No space left on device (os error 28)")

    rows = pl.DataFrame({"a": [1]})
    monkeypatch.setattr(pl.LazyFrame, "sink_parquet", fail)
    with pytest.raises(StoppedEarly, match="No space left"):
        write_frame_to_file(rows, tmp_path)
    with pytest.raises(StoppedEarly, match="No space left"):
        _write_branch_records(SimpleNamespace(names={}, tables=[rows]), tmp_path, 0)


def test_a_faulty_table_is_not_called_a_failed_write(tmp_path):
    with pytest.raises(pl.exceptions.PolarsError):
        stream_parquet(tmp_path / "table.parquet", pl.LazyFrame({"a": ["x"]}).cast(pl.Int64))


def test_a_stored_warm_up_is_freed_without_the_garbage_collector():
    state = weakref.ref(read_archive(write_archive(np.arange(3.0), None), None))
    assert state() is None
