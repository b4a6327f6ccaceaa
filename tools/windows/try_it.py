"""Test the Windows zip from `build.py` under Wine, imitating a user on an office PC.

Run by ``make test-windows``. Requires the Debian packages ``wine``, ``gcc-mingw-w64-x86-64-win32`` and
``locales``. The zip has not been tested on a real Windows machine, so the effects of real virus scanners,
SmartScreen, AppLocker and network shares are unknown.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import zipfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from tools.windows.build import ROOT, WORK, report_time

PREFIX = WORK / "wine"
WORKING_FOLDER = WORK / "desk"
"""Working directory of the commands."""
INSTALL_FOLDER = PREFIX / "drive_c" / "Eigene Dateien 网点"
"""Folder into which the zip is unpacked. Its name has spaces and non-ASCII characters, as users' often do."""
PYTHON = INSTALL_FOLDER / "journeysim" / "program" / "python.exe"

_MISSING_IN_WINE = """#include <windows.h>
BOOLEAN NTAPI SystemFunction036(PVOID, ULONG);
__declspec(dllexport) BOOL WINAPI ProcessPrng(PBYTE data, SIZE_T size) {
    return SystemFunction036(data, (ULONG)size);
}
"""
"""C source of a function that Windows 10 provides but Wine 8 does not."""

_RUN_COMMANDS_SCRIPT = """
import json, sys
from glob import glob
from journeysim.cli import main
for words in json.loads(sys.argv[1]):
    sys.argv, code = ["journeysim", *(found for word in words for found in (glob(word) or [word]))], None
    try:
        main()
    except SystemExit as left:
        code = left.code
    print(f"<{code or 0}> {' '.join(words)}", flush=True)
"""
_COMMANDS = (
    ("--version",),
    ("guide", "--lang", "en"),
    ("new", "branch", "--lang", "en"),
    ("new", "网点", "--lang", "zh"),
    ("check", "网点\\what-if.yaml", "branch/branch.yaml", "saved.yaml"),
    ("fit", "tickets.csv", "-o", "fitted.yaml"),
    (
        "run",
        "branch/what-if.yaml",
        "--replications",
        "2",
        "--jobs",
        "1",
        "--save-steps",
        "--runs-dir",
        "kept",
        "--json",
    ),
    ("report", "kept/*", "-o", "page.html"),
    ("report", "kept/*", "-o", "book.xlsx"),
    ("export", "kept/*", "--format", "xes"),
    ("backtest", "fitted.yaml", "tickets.csv", "--replications", "2", "-o", "verdicts"),
    ("draw", "branch/branch.yaml", "-o", "map.svg"),
    (
        "roster",
        "branch/branch.yaml",
        "--week",
        "2027-02-01",
        "--replications",
        "2",
        "--confirm-replications",
        "2",
    ),
    ("teach", "one-teller-ill", "-o", "lesson.html"),
    ("explore", "one-desk.yaml", "--customers", "300", "--replications", "2", "-o", "sliders.html"),
)

_SCANNER_SCRIPT = """
import ctypes, os, sys, time
open_file = ctypes.windll.kernel32.CreateFileW
number, pointer = ctypes.c_uint32, ctypes.c_void_p
open_file.argtypes = [ctypes.c_wchar_p, number, number, pointer, number, number, pointer]
open_file.restype = pointer
seen, looks, ends_at = set(), 0, time.monotonic() + float(sys.argv[2])
while time.monotonic() < ends_at and not os.path.exists("stop-looking"):
    for folder, _, names in os.walk(sys.argv[1]):
        for name in names:
            path = os.path.join(folder, name)
            if path not in seen and name != "lock":
                seen.add(path)
                handle = open_file(path, 0x80000000, 1, None, 3, 0, None)  # shared with readers
                if handle not in (None, 2**64 - 1):
                    looks += 1
                    time.sleep(0.03)
                    ctypes.windll.kernel32.CloseHandle(pointer(handle))
    time.sleep(0.001)
print(f"looked at {looks} files")
"""
"""Script that imitates a virus scanner by locking each new file against replacement for 30 ms."""


class WineEnvironment:
    """An isolated Wine prefix, extended with the parts of Windows 10 that Wine 8 lacks."""

    def __init__(self) -> None:
        self.environment = {
            **os.environ,
            "HOME": str(WORK / "home"),  # Wine puts Documents here
            "WINEPREFIX": str(PREFIX),
            "WINEARCH": "win64",
            "WINEDEBUG": "-all",
            "WINEDLLOVERRIDES": "ucrtbase=n,b;mscoree,mshtml,winebrowser.exe=",
            "LC_ALL": "C.UTF-8",
        }
        if not (PREFIX / "system.reg").exists():
            self.run("wineboot", "--init")
            # By default Wine 8 reports Windows 7, where Python waits indefinitely for its worker processes.
            self.run("reg", "add", r"HKCU\Software\Wine", "/v", "Version", "/d", "win10", "/f")
            subprocess.run(["wineserver", "-w"], env=self.environment, check=True)
        system = PREFIX / "drive_c" / "windows" / "system32"
        source = WORK / "missing.c"
        source.write_text(_MISSING_IN_WINE)
        library = ("-shared", source, "-o", system / "bcryptprimitives.dll", "-ladvapi32")
        subprocess.run(["x86_64-w64-mingw32-gcc", *library], check=True)
        shutil.copy(WORK / "win-64" / "ucrtbase.dll", system)

    def start(self, *words: object) -> subprocess.Popen[bytes]:
        """Start a program under Wine, using pipes because Wine cannot pass Python ordinary files."""
        pipes: dict[str, Any] = {
            "stdin": subprocess.PIPE,
            "stdout": subprocess.PIPE,
            "stderr": subprocess.STDOUT,
        }
        return subprocess.Popen(["wine", *map(str, words)], env=self.environment, cwd=WORKING_FOLDER, **pipes)

    def run(self, *words: object, typed: str = "") -> str:
        """Run a program under Wine and return its output."""
        printed, _ = self.start(*words).communicate(typed.encode(), timeout=900)
        return printed.decode("utf-8", "replace").replace("\r", "")

    def run_journeysim(self, *words: object) -> str:
        """Run a journeysim command under Wine and return its output."""
        return self.run(PYTHON, "-m", "journeysim", *words)


def try_every_command(windows: WineEnvironment) -> None:
    """Check each main command, using input files encoded as Excel and Notepad save them in China."""
    records = (ROOT / "journeys/data/quhao.csv").read_text("utf-8")
    (WORKING_FOLDER / "tickets.csv").write_bytes(records.encode("gbk"))
    branch = (ROOT / "journeys/classic-bank.yaml").read_text("utf-8")
    (WORKING_FOLDER / "saved.yaml").write_text(branch, encoding="utf-8-sig", newline="\r\n")
    shutil.copy(ROOT / "tools/one-desk.yaml", WORKING_FOLDER)
    printed = windows.run(PYTHON, "-X", "utf8", "-c", _RUN_COMMANDS_SCRIPT, json.dumps(_COMMANDS))
    assert printed.count("<0>") == len(_COMMANDS), printed


def try_numbers(windows: WineEnvironment) -> None:
    """Check that a parallel run matches Linux, and that each system can open the other's runs."""
    words = ("run", "vip-window", "--replications", "4", "--jobs", "2", "--json")
    on_windows = windows.run_journeysim(*words, "--runs-dir", "there")
    on_linux = _run_on_linux(*words, "--runs-dir", "here")
    _assert_close(_extract_json(on_windows), json.loads(on_linux))
    for folder in ("there", "here"):
        (run,) = (WORKING_FOLDER / folder).iterdir()
        _run_on_linux("report", run.relative_to(WORKING_FOLDER), "-o", f"{folder}-linux.html")
        windows.run_journeysim("report", run.relative_to(WORKING_FOLDER), "-o", f"{folder}-windows.html")
        assert (WORKING_FOLDER / f"{folder}-windows.html").is_file()


def try_same_day_contacts(windows: WineEnvironment) -> None:
    """Check that the compiled engine simulates same-day contacts as both engines do on Linux."""
    shutil.copy(ROOT / "tools/windows/same-day.yaml", WORKING_FOLDER)
    words = ("run", "same-day.yaml", "--replications", "2", "--jobs", "1", "--no-reuse", "--json")
    printed = windows.run_journeysim(*words, "--engine", "compiled", "--runs-dir", "same-day")
    for engine in ("compiled", "simpy"):
        on_linux = _run_on_linux(*words, "--engine", engine, "--runs-dir", f"same-day-{engine}")
        _assert_close(_extract_json(printed)["options"], json.loads(on_linux)["options"])


def _extract_json(printed: str) -> Any:
    """Return the JSON document that follows a command's messages."""
    start = re.search(r"^\{", printed, re.MULTILINE)
    assert start, printed
    return json.loads(printed[start.start() :])


def try_virus_scanner(windows: WineEnvironment) -> None:
    """Check that a run completes while another program briefly locks each of its files."""
    (WORKING_FOLDER / "scanned").mkdir()
    scanner = windows.start(PYTHON, "-c", _SCANNER_SCRIPT, "scanned", 300)
    printed = windows.run_journeysim(
        "run", "vip-window", "--replications", "8", "--jobs", "2", "--runs-dir", "scanned"
    )
    (WORKING_FOLDER / "stop-looking").touch()
    looked = scanner.communicate()[0].decode()
    assert "looked at 0" not in looked, looked
    assert list(WORKING_FOLDER.glob("scanned/*/result.json")), printed


def try_kill(windows: WineEnvironment) -> None:
    """Check that killing a run leaves no worker processes behind and that the run can be resumed."""
    run, processes = _start_long_run(windows, "killed")
    os.kill(min(processes), signal.SIGKILL)
    run.communicate()
    _wait_until(lambda: not _find_python_processes() & processes, 20)
    (killed,) = (WORKING_FOLDER / "killed").iterdir()
    command = ("run", "vip-window", "--jobs", "1", "--runs-dir", "killed")
    printed = windows.run_journeysim(*command, "--replications", "2")
    assert "--resume" in printed, printed
    printed = windows.run_journeysim(*command, "--replications", "30", "--resume")
    assert (killed / "result.json").is_file(), printed


def try_ctrl_c(windows: WineEnvironment) -> None:
    """Check that Ctrl-C stops a run with a hint on how to resume it and without a traceback."""
    run, processes = _start_long_run(windows, "stopped")
    os.kill(min(processes), signal.SIGINT)
    printed = run.communicate()[0].decode("utf-8", "replace")
    assert "--resume" in printed, printed
    assert "Traceback" not in printed, printed


def _start_long_run(windows: WineEnvironment, folder: str) -> tuple[subprocess.Popen[bytes], set[int]]:
    """Start a long run, wait until it has saved results, and return it with its process ids."""
    before = _find_python_processes()
    command = ("run", "vip-window", "--replications", "2000", "--jobs", "2", "--runs-dir", folder)
    run = windows.start(PYTHON, "-m", "journeysim", *command)
    _wait_until(lambda: len(list(WORKING_FOLDER.glob(f"{folder}/*/*/metrics-*"))) > 1, 120)
    return run, _find_python_processes() - before


def try_start(windows: WineEnvironment) -> None:
    """Check the first menu item of Start.cmd, and its warning when it is started inside the zip."""
    printed = windows.run("cmd", "/c", INSTALL_FOLDER / "journeysim" / "Start.cmd", typed="1\r\n0\r\n")
    assert re.search(r"^Waiting +mean wait, min +\d", printed, re.MULTILINE), printed
    assert "edit this file in Notepad" in printed, printed
    alone = WORK / "alone" / "Start.cmd"
    alone.parent.mkdir(exist_ok=True)
    shutil.copy(INSTALL_FOLDER / "journeysim" / "Start.cmd", alone)
    printed = windows.run("cmd", "/c", alone, typed="\r\n")
    assert "Extract All" in printed, printed


def _run_on_linux(*words: object) -> str:
    command = [str(ROOT / ".venv/bin/journeysim"), *map(str, words)]
    return subprocess.run(command, cwd=WORKING_FOLDER, capture_output=True, text=True, check=True).stdout


def _find_python_processes() -> set[int]:
    """Return the Linux process ids of all running instances of the unpacked Windows Python."""
    pids = set()
    for folder in Path("/proc").glob("[0-9]*"):
        try:
            command = (folder / "cmdline").read_bytes()
        except OSError:
            continue
        if re.search(rb"program[/\\]python\.exe", command):
            pids.add(int(folder.name))
    return pids


def _wait_until(is_true: Any, seconds: float) -> None:
    ends_at = time.monotonic() + seconds
    while not is_true():
        assert time.monotonic() < ends_at, "timed out"
        time.sleep(0.2)


def _assert_close(on_windows: object, on_linux: object, path: str = "") -> None:
    """Assert that two JSON results match, allowing for rounding differences between maths libraries."""
    if isinstance(on_linux, dict) and isinstance(on_windows, dict) and on_linux.keys() == on_windows.keys():
        for key, value in on_linux.items():
            if key not in ("run", "versions", "command"):
                _assert_close(on_windows[key], value, f"{path}.{key}")
    elif isinstance(on_linux, list) and isinstance(on_windows, list) and len(on_linux) == len(on_windows):
        for number, (one, other) in enumerate(zip(on_windows, on_linux, strict=True)):
            _assert_close(one, other, f"{path}[{number}]")
    elif isinstance(on_linux, float) and isinstance(on_windows, float):
        assert abs(on_windows - on_linux) <= 1e-9 * max(1.0, abs(on_linux)), (path, on_windows, on_linux)
    else:
        assert on_windows == on_linux, (path, on_windows, on_linux)


def main(names: Sequence[str]) -> None:
    """Run the named checks, or all of them, stopping at the first failure."""
    tries = {
        "every command": try_every_command,
        "the numbers of Linux": try_numbers,
        "same-day contacts": try_same_day_contacts,
        "a virus scanner": try_virus_scanner,
        "a kill": try_kill,
        "Ctrl-C": try_ctrl_c,
        "a double click": try_start,
    }
    if unknown := set(names) - tries.keys():
        sys.exit(f"unknown checks: {', '.join(sorted(unknown))}; choose from: {', '.join(tries)}")
    if shutil.which("wine") is None:
        sys.exit("make test-windows needs the Debian packages wine, gcc-mingw-w64-x86-64-win32 and locales")
    for folder in (WORKING_FOLDER, INSTALL_FOLDER, WORK / "home"):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
    with report_time("Wine"):
        windows = WineEnvironment()
    try:
        with report_time("unpacking"), zipfile.ZipFile(next(WORK.glob("*-windows.zip"))) as archive:
            archive.extractall(INSTALL_FOLDER)
        for name, try_ in tries.items():
            if not names or name in names:
                with report_time(name):
                    try_(windows)
    finally:
        subprocess.run(["wineserver", "-k"], env=windows.environment, check=False)


if __name__ == "__main__":
    main(sys.argv[1:])
