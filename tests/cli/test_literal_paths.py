"""A path names one file, even if it looks like a pattern that matches another."""

from __future__ import annotations

import shutil
from pathlib import Path

import polars as pl
import pytest
from tests.support.commands import journeysim

from journeysim.cli.app import expand_argument
from journeysim.tables.csv_files import write_csv
from journeysim.tables.parquet_files import keep_parts_beside, stream_parquet
from journeysim.tables.spreadsheets import read_parquet_columns, read_table

DECOY = "may 1"
PATTERNS = ["may [1]", "may *", "may ?", "may [", "~"]
TABLE = pl.DataFrame({"hour": ["nine"], "visitors": ["many"]})
WRITERS = {"csv": write_csv, "parquet": stream_parquet}


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    """Work in an empty folder, with the decoy as the home folder."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path / DECOY))
    Path(DECOY).mkdir()


@pytest.mark.parametrize("kind", WRITERS)
@pytest.mark.parametrize("name", PATTERNS)
def test_table_is_written_and_read_under_its_own_name(name, kind):
    Path(name).mkdir()
    for form in ("{0}.{1}", "{0}/table.{1}"):
        path = Path(form.format(name, kind))
        WRITERS[kind](Path(form.format(DECOY, kind)), pl.DataFrame({"other": ["a"], "table": ["b"]}))
        WRITERS[kind](path, TABLE)
        assert read_table(path, any, 10).cells.equals(TABLE)
        assert kind == "csv" or read_parquet_columns(path) == TABLE.columns


@pytest.mark.parametrize("name", PATTERNS)
def test_parts_of_an_output_are_kept_in_its_own_folder(name):
    with keep_parts_beside(Path(name, "steps.csv")) as keep:
        assert keep(TABLE).collect().equals(TABLE)


def test_windows_arguments_expand_wildcards_but_not_brackets():
    for name in ("may 1.csv", "may [1].csv"):
        Path(name).touch()
    assert expand_argument("may [1].csv") == expand_argument("may [1].*") == ["may [1].csv"]
    assert expand_argument("may [12].csv") == ["may [12].csv"]
    assert sorted(expand_argument("*.csv")) == ["may 1.csv", "may [1].csv"]


def run(*arguments):
    done = journeysim(*arguments)
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.mark.slow
@pytest.mark.parametrize(("folder", "kind"), [("m?y [*]", "csv"), ("~", "parquet")])
def test_run_is_saved_exported_and_fitted_under_any_name(folder, kind, cli, monkeypatch):
    monkeypatch.setenv("JOURNEYSIM_CACHE_DIR", str(Path(folder, "cache").absolute()))
    run("run", "scenario.yaml", "--replications", "2", "--jobs", "1", "--save-steps", "--runs-dir", folder)
    steps = f"{folder}/steps [1].{kind}"
    run("export", folder, "--format", kind, "--table", "steps", "-o", steps)
    shutil.copy(steps, f"steps.{kind}")
    Path(folder, f"steps 1.{kind}").write_text("another file")
    run("fit", steps, "-o", f"{folder}/fitted.yaml")
    run("fit", f"steps.{kind}", "-o", "fitted.yaml")
    fitted, plain = (Path(place, "fitted.yaml").read_text() for place in (folder, "."))
    assert fitted.replace(" [1]", "") == plain
