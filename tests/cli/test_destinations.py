"""Places that nothing can be written to are refused at the door, and only who keeps something says so."""

from __future__ import annotations

import signal
import time

import pytest
from tests.support.commands import signals_restored

from journeysim.answer.finished_run import run
from journeysim.cli.guard import guard_command
from journeysim.errors import StoppedEarly
from journeysim.files import make_write_error
from journeysim.scenario.scenario_loader import load_scenario

WAIT = ("--metric", "wait_mean_min")


@pytest.fixture(scope="module")
def kept(shared_cli):
    """A run's folder, and a file where other runs want theirs."""
    shared_cli.write("file", "")
    return run(load_scenario(shared_cli.folder / "scenario.yaml"), replications=2, jobs=1,
               out=shared_cli.folder / "runs", steps=False).folder  # fmt: skip


@pytest.mark.parametrize(
    "arguments",
    [
        ("run", "scenario.yaml"),
        ("golden", "scenario.yaml"),
        ("select", "scenario.yaml", *WAIT, "--lead", "1"),
        ("staff", "scenario.yaml", "--target", "80% in 10 min"),
        ("sensitivity", "scenario.yaml", *WAIT),
    ],
)
def test_a_folder_that_cannot_be_is_refused_before_the_scenario_is_read(shared_cli, kept, arguments):
    done = shared_cli(arguments[0], "none.yaml", *arguments[2:], "--out", "file/runs")
    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr == "file/runs: a folder is required, found a file, file, hint: give another place\n"


@pytest.mark.parametrize(
    ("command", "name"),
    [("draw", "a.svg"), ("report", "a.html"), ("export", "a.csv"), ("sensitivity", "a.svg")],
)
def test_a_file_in_no_folder_is_refused_before_anything_is_read(shared_cli, kept, command, name):
    more = {"export": ("--format", "csv"), "sensitivity": WAIT}.get(command, ())
    for folder, problem in (("nowhere", "a folder that exists is required, found no folder nowhere"),
                          ("file", "a folder is required, found a file, file")):  # fmt: skip
        done = shared_cli(command, "none.yaml", *more, "-o", f"{folder}/{name}")
        assert (done.returncode, done.stdout) == (2, "")
        assert done.stderr.startswith(f"{folder}/{name}: {problem}, hint: ")


@pytest.mark.parametrize("name", ["a.pdf", "a", "a.htm.gz"])
def test_a_report_is_never_written_into_what_is_no_html(shared_cli, kept, name):
    done = shared_cli("report", str(kept), "-o", name)
    assert done.returncode == 2
    assert "a name that ends in .html or .htm or .xlsx is required" in done.stderr
    assert ("hint: name it a.html and print it to PDF from the browser" in done.stderr) == (name == "a.pdf")
    assert not (shared_cli.folder / name).exists()


def test_a_report_beside_the_run_is_refused_where_something_stands(shared_cli, kept):
    (kept / "report.html").mkdir()
    refused = shared_cli("report", str(kept))
    assert refused.returncode == 2
    assert "report.html: the name of a file is required, found a folder" in refused.stderr
    (kept / "report.html").rmdir()


def press() -> None:
    signal.raise_signal(signal.SIGINT)


def press_where_python_ignores_errors() -> None:
    class Deleted:
        def __del__(self) -> None:
            press()

    Deleted()
    time.sleep(60)


@pytest.mark.parametrize("interrupted", [press, press_where_python_ignores_errors])
def test_an_interruption_is_heard_and_says_no_more_than_is_true(capsys, interrupted):
    def command() -> None:
        # Tests that a shell runs in the background would inherit that it is ignored.
        signal.signal(signal.SIGINT, signal.default_int_handler)
        interrupted()

    with signals_restored(), pytest.raises(SystemExit) as left:
        guard_command(command)()
    assert left.value.code == 3
    assert capsys.readouterr().err == "stopped\n"


def test_only_a_run_says_that_something_is_kept(tmp_path, monkeypatch, shared_cli, kept):
    full = OSError(28, "No space left on device")
    assert "what had finished" not in str(make_write_error(tmp_path / "a.html", full))

    def no_space(*_: object) -> None:
        raise make_write_error(tmp_path / "tables", full)

    monkeypatch.setattr("journeysim.running.store.RunFolder.write_table", no_space)
    with pytest.raises(StoppedEarly) as while_running:
        run(load_scenario(shared_cli.folder / "scenario.yaml"), replications=2, jobs=1, out=tmp_path)
    assert str(while_running.value) == (
        f"{tmp_path / 'tables'}: cannot be written: No space left on device; what had finished is kept in "
        f"{while_running.value.kept_in}"
    )
