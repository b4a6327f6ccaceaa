"""The runner of ``make release-check``, with shell commands as its checks."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
from pathlib import Path

import pytest
from tests.conftest import ROOT
from tests.support.commands import signals_restored
from tools.release import checks, runner

pytestmark = pytest.mark.skipif(not shutil.which("taskset"), reason="releases are checked on Linux")

SHIPPED_CHECKS = checks.CHECKS


@pytest.fixture(autouse=True)
def project(git, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(checks, "CHECKS", {})
    core = min(os.sched_getaffinity(0))
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: {core})
    subprocess.run([git, "init", "--quiet"], check=True)
    Path(".gitignore").write_text("build/\n")
    for folder in ("build", "src", "tests", "bench/results", "tools/release"):
        Path(folder).mkdir(parents=True)


def add_check(name, *scripts, **settings):
    commands = {
        str(number): ("sh", "-c", f"echo {name}{number} >> build/started; {script}")
        for number, script in enumerate(scripts, 1)
    }
    checks.CHECKS[name] = checks.Check(lambda _: commands, **settings)


def run(*arguments):
    """Return the exit code and the parts that were started."""
    Path("build/started").write_text("")
    return checks.main(arguments), Path("build/started").read_text().split()


def test_a_failure_holds_up_only_its_dependants_and_is_repeated(capsys):
    add_check("zip", "cat build/mended", "true")
    add_check("wine", "true", needs="zip")
    add_check("other", "true")
    assert run() == (1, ["zip1", "zip2", "other1"])
    _, *rows, log = capsys.readouterr().out.partition("\n\n")[2].splitlines()
    assert [" ".join(row.split()[:-1]) for row in rows] == [
        "zip FAILED 1 of 2",
        "wine unfinished 0 of 1",
        "other passed 1 of 1",
        "total FAILED 2 of 4",
    ]
    assert "build/mended" in Path(log.removeprefix("See ")).read_text()
    Path("build/mended").touch()
    assert run("--status") == (1, [])
    assert run("wine") == (0, ["zip1", "wine1"])
    assert run() == (0, [])


def test_an_interrupted_check_resumes_with_the_unfinished_part(monkeypatch):
    def interrupt(_seconds):
        if Path("build/pid").exists():
            patch.undo()
            raise KeyboardInterrupt

    hang_once = "test -e build/pid || { echo $$ > build/new; mv build/new build/pid; exec sleep 600; }"
    add_check("long", "true", hang_once, "true")
    with signals_restored(), monkeypatch.context() as patch:
        signal.signal(signal.SIGINT, signal.default_int_handler)
        patch.setattr(runner.time, "sleep", interrupt)
        assert run() == (1, ["long1", "long2"])
    assert not Path("/proc", Path("build/pid").read_text().strip()).exists()
    assert run() == (0, ["long2", "long3"])


@pytest.mark.parametrize(
    ("file", "repeated"),
    [
        ("src/code.py", ["speed1", "zip1", "claims1"]),
        ("bench/code.py", ["speed1", "claims1"]),
        ("tests/test.py", ["claims1"]),
        ("bench/results/today.json", []),
    ],
)
def test_results_hold_only_for_the_same_files(file, repeated):
    add_check("speed", "true", reads=("bench/",))
    add_check("zip", "true", reads=())
    add_check("claims", "true")
    Path(file).write_text("one")
    run()
    Path(file).write_text("two")
    assert run() == (0, repeated)


def test_each_path_that_a_check_reads_exists():
    named = {path for check in SHIPPED_CHECKS.values() for path in checks._PRODUCT + check.reads}
    assert [path for path in named if not any(ROOT.glob(path.rstrip("/") + "*"))] == []


def test_another_checkout_resumes_and_rebuilds_only_what_is_still_needed():
    add_check("other", "true")
    add_check("zip", "true")
    add_check("wine", "cat build/mended", needs="zip")
    assert run() == (1, ["other1", "zip1", "wine1"])
    assert run() == (1, ["wine1"])
    shutil.rmtree(checks.LOGS_FOLDER)
    Path("build/mended").touch()
    assert run() == (0, ["zip1", "wine1"])
    shutil.rmtree(checks.LOGS_FOLDER)
    assert run() == (0, [])


def test_a_result_is_ignored_if_the_code_changes_meanwhile():
    add_check("edit", "touch code.py", "true")
    assert run() == (1, ["edit1"])
    Path("code.py").unlink()
    assert run() == (1, ["edit1"])


def test_a_part_that_hangs_fails(monkeypatch, capsys):
    monkeypatch.setattr(runner, "TIME_LIMIT_S", 0)
    monkeypatch.setattr(runner, "_GRACE_S", 0.1)
    add_check("hang", "exec sleep 600")
    assert run()[0] == 1
    assert "FAILED   hang" in capsys.readouterr().out


def test_parts_run_side_by_side_except_those_that_measure_speed(monkeypatch, capsys):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: {0, 1})
    add_check("before", "true")
    add_check("speed", "true", is_alone=True)
    add_check("after", "true", "true", "true")
    run()
    starts = [line.startswith("started") for line in capsys.readouterr().out.splitlines()]
    assert starts[:8] == [True, False, True, False, True, True, False, True]


def test_a_second_start_is_refused():
    add_check("zip", "true")
    with checks.hold_lock(), pytest.raises(SystemExit, match="running already"):
        run()
