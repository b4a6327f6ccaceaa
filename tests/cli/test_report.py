"""Tests of ``journeysim report`` and ``run --report``."""

from __future__ import annotations

import pytest


@pytest.mark.slow
def test_report_from_run_and_from_saved_folder_are_identical(cli):
    cli.write("scenario.yaml", "scenario: 一天 <b>\njourney: map.yaml\ndays: 1\nreplications: 2\n")
    done = cli("run", "scenario.yaml", "--report", "--jobs", "1")
    assert done.returncode == 0, done.stderr
    last_line = done.stdout.splitlines()[-1]
    (folder,) = (cli.folder / "runs").iterdir()
    assert last_line == f"Report saved to runs/{folder.name}/report.html"
    page = (folder / "report.html").read_bytes()
    assert "一天 &lt;b&gt;</h1>".encode() in page
    again = cli("report", str(folder), "-o", "board.html")
    assert (again.returncode, again.stdout) == (0, "Report saved to board.html\n")
    assert (cli.folder / "board.html").read_bytes() == page
    assert str(cli.folder).encode() not in page


@pytest.mark.slow
def test_report_path_goes_to_stderr_with_json(cli):
    done = cli("run", "map.yaml", "--replications", "1", "--json", "--report")
    assert done.returncode == 0, done.stderr
    assert done.stdout.startswith("{")
    assert done.stdout.endswith("}\n")
    assert "report.html" in done.stderr


def test_folder_without_a_run_is_rejected(cli):
    refused = cli("report", ".")
    assert (refused.returncode, refused.stdout) == (2, "")
    assert "this folder does not contain a saved run" in refused.stderr
