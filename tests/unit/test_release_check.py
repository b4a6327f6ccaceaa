"""The runner of ``make release-check``, with shell commands as its checks, and what it samples."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from tests.conftest import ROOT
from tests.support.commands import signals_restored
from tools.release import checks, runner
from tools.release.checks import NIGHT_CHECKS, RELEASE_CHECKS
from tools.release.sample import draw_sample, read_seed
from tools.windows.explore_page import STOPS, CoarseExplorer

from journeysim.examples import DEFAULT_MAP

pytestmark = pytest.mark.skipif(not shutil.which("taskset"), reason="releases are checked on Linux")


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(checks, "RELEASE_CHECKS", [])
    monkeypatch.setattr(runner, "_GRACE_S", 0.1)
    core = min(os.sched_getaffinity(0))
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: {core})


def add_check(name, script="true", **settings):
    checks.RELEASE_CHECKS.append(runner.Check(name, f"echo {name} >> started; {script}", **settings))


def run(*arguments):
    """Return the exit code and the checks that were started."""
    Path("started").write_text("")
    return checks.main(arguments), Path("started").read_text().split()


def read_table(capsys):
    """Return the rows of the final table, without their times."""
    _, *rows = capsys.readouterr().out.partition("\n\n")[2].splitlines()
    return [" ".join(re.sub(r"\d+:\d\d", "", row).split()) for row in rows]


def test_a_failure_holds_up_only_its_dependants(capsys):
    add_check("zip", "cat missing")
    add_check("wine", needs="zip")
    add_check("other")
    assert run() == (1, ["zip", "other"])
    log = Path("build/release/zip.log")
    assert read_table(capsys) == [f"zip FAILED see {log}", "wine not run", "other passed", "total 1 of 3"]
    assert "No such file" in log.read_text()


def test_a_repeated_check_rebuilds_what_it_tests():
    add_check("wheel")
    add_check("zip", needs="wheel")
    add_check("wine", needs="zip")
    add_check("other")
    assert run("wheel", "other") == (0, ["wheel", "other"])
    assert run("wine") == (0, ["wheel", "zip", "wine"])
    with pytest.raises(SystemExit, match="2"):
        run("whine")


def test_ctrl_c_ends_the_running_check_and_prints_the_table(monkeypatch, capsys):
    def interrupt(_seconds):
        if Path("pid").exists():
            patch.undo()
            raise KeyboardInterrupt

    add_check("first")
    add_check("long", "echo $$ > new; mv new pid; exec sleep 600")
    add_check("last")
    with signals_restored(), monkeypatch.context() as patch:
        signal.signal(signal.SIGINT, signal.default_int_handler)
        patch.setattr(runner.time, "sleep", interrupt)
        assert run() == (1, ["first", "long"])
    assert not Path("/proc", Path("pid").read_text().strip()).exists()
    assert read_table(capsys)[:3] == [
        "first passed",
        "long stopped see build/release/long.log",
        "last not run",
    ]


def test_a_check_that_hangs_fails(capsys):
    add_check("hang", "trap '' INT; exec sleep 600", time_limit_h=0)
    assert run()[0] == 1
    assert read_table(capsys)[0].startswith("hang TIMED OUT")


def test_checks_run_side_by_side_except_those_that_measure_speed(monkeypatch, capsys):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: {0, 1})
    for name in ("before", "speed", "one", "two", "three"):
        add_check(name, is_alone=name == "speed")
    run()
    starts = [line.endswith("started") for line in capsys.readouterr().out.splitlines()]
    assert starts[1:8] == [True, False, True, False, True, True, False]


def test_a_second_start_is_refused():
    add_check("zip")
    with checks.hold_lock(), pytest.raises(SystemExit, match="running already"):
        run()


def test_successive_versions_sample_everything_once(tmp_path):
    changelog, sampled = "", []
    for version in ("0.9.0", "0.10.0", "0.10.1", "0.11.0", "1.0.0"):
        changelog = f"## {version} (a date)\n{changelog}"
        Path("CHANGELOG.md").write_text(changelog)
        Path("pyproject.toml").write_text(f'project.version = "{version}"')
        sampled += draw_sample(range(23), 5, read_seed(tmp_path))
    assert sorted(sampled) == list(range(23))


TESTS_OF_EACH_KIND = """
from pytest import mark
def test_fast(): ...
@mark.slow
def test_slow(): ...
@mark.night
def test_night(): ...
@mark.claims
@mark.parametrize("number", range(10))
def test_claim(number): ...
"""


def collect(command):
    """Return the tests that a pytest command selects in the current folder."""
    options = "--collect-only --verbosity=-1 --disable-warnings --assert=plain -p tests.support.tiers"
    environment = os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    listed = subprocess.check_output(["sh", "-c", f"{command} {options}"], env=environment, text=True)
    return [line for line in listed.splitlines() if "::" in line]


@pytest.mark.slow
def test_every_test_runs_once_in_ci_the_release_check_or_the_night():
    sizes = {
        "theory/test_laws": 10,
        "docs/test_page": 10,
        "combinations/test_pairs": 1,
        "theory/test_other": 2,
    }
    Path("pytest.ini").touch()
    for file in (Path(f"tests/{name}.py") for name in sizes):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(TESTS_OF_EACH_KIND)
    in_ci = re.findall(r'^test(?:-slow)?:.*\n.*(-m ".*")', (ROOT / "Makefile").read_text(), re.MULTILINE)
    ci = [test for markers in in_ci for test in collect(f"{shlex.quote(sys.executable)} -m pytest {markers}")]
    partly_in_ci = "changes", "figures", "year"
    unrepeated = [check for check in RELEASE_CHECKS if check.name not in partly_in_ci]
    release, night = (
        [test for check in each if "-m pytest" in check.command for test in collect(check.command)]
        for each in (unrepeated, NIGHT_CHECKS)
    )
    assert len(ci + release + night) == len({*ci, *release, *night}) == 13 * len(sizes)
    assert {name: sum(name in test for test in release) for name in sizes} == sizes


@pytest.mark.slow
def test_the_sliders_of_the_zip_stop_at_valid_positions_and_at_today():
    with CoarseExplorer(DEFAULT_MAP, jobs=1) as explorer:
        allowed = {slider.name: set(slider.values) for slider in explorer.sliders}
        offered = explorer.describe()["sliders"]
    assert {slider["name"]: slider["values"] for slider in offered} == STOPS
    assert all({each["today"]} < set(each["values"]) <= allowed[each["name"]] for each in offered)
