"""A run whose files were edited or damaged is never shown as sound, and never written over."""

from __future__ import annotations

import json
import shutil
import zlib
from pathlib import Path
from unittest import mock

import pytest
from tests.support.commands import journeysim as command

import journeysim
from journeysim.errors import InputError, InputWarning
from journeysim.running.storage import checksums
from journeysim.running.storage.store import RunFolder

pytestmark = pytest.mark.slow

MAP = """\
journey: Replay
hours: {mon-fri: 09:00-11:00}
arrivals: {from_log: {file: log.csv, time: arrived}}
staff: {tellers: {count: 2}}
touchpoints: {counter: {served_by: tellers, service_time: 6 min}}
"""
LOG = "arrived\n" + "".join(f"2027-03-0{day} 09:{at}:00\n" for day in (1, 2) for at in range(10, 30, 2))
SCENARIO = "scenario: S\njourney: map.yaml\nreplications: 2\noptions: {Today: {}}\n"
VARIANTS = "variants: {a: {}, b: {set: {staff.tellers.count: 3}}}\n"


@pytest.fixture(autouse=True)
def inputs(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    texts = {"map.yaml": MAP, "log.csv": LOG, "s.yaml": SCENARIO, "v.yaml": SCENARIO + VARIANTS}
    for name, text in texts.items():
        Path(name).write_text(text, encoding="utf-8")


def run(file="s.yaml", **options):
    return journeysim.run(file, out="runs", jobs=1, steps=False, **options)


def cli(*arguments):
    result = command(*map(str, arguments))
    return result.returncode, result.stdout + result.stderr


def edit(path, old, new):
    assert old in path.read_bytes()
    path.write_bytes(path.read_bytes().replace(old, new))


def flip_bit(path):
    content = bytearray(path.read_bytes())
    content[len(content) // 4] ^= 1
    path.write_bytes(content)


@pytest.mark.parametrize(
    ("file", "name", "old", "new", "hint"),
    [
        ("s.yaml", "scenario.yaml", b"count: 2", b"count: 5", "to simulate the edited scenario"),
        ("s.yaml", "scenario.yaml", b"count: 2", b"count: [", "to simulate the edited scenario"),
        ("s.yaml", "files/log.csv", b"03-02", b"03-01", "run the original"),
        ("s.yaml", "files/log.csv", b"03-02", b"rubbish", "run the original"),
        ("v.yaml", "b-*/scenario.yaml", b"count: 2", b"count: 5", "to simulate the edited scenario"),
    ],
)
def test_changed_input_is_refused_but_the_tables_remain(file, name, old, new, hint):
    first = run(file)
    (path,) = first.folder.glob(name)
    edit(path, old, new)
    for arguments in (["run"], ["report"], ["draw"], ["run", "--resume"]):
        code, text = cli(*arguments, first.folder)
        assert code == 2
        assert f"{path}: this file has been changed" in text
        assert hint in text
    with pytest.warns(InputWarning, match="has been changed"):
        assert journeysim.open_run(first.folder).summary.equals(first.summary)
    code, text = cli("export", first.folder, "--table", "summary", "-o", "summary.csv")
    assert code == 0
    assert "has been changed" in text
    second = run(file, resume=True)
    assert second.folder.name == f"{first.folder.name}-2"
    assert any("its folder is kept" in note for note in second.notes)
    assert new in path.read_bytes()


def test_repeat_leaves_a_folder_with_any_foreign_file():
    folder = run().folder
    shutil.copytree(folder, "sound")
    for path in [each for each in folder.rglob("*") if each.is_file() and each.name != "lock"]:
        shutil.copytree("sound", folder, dirs_exist_ok=True)
        path.write_text("mine")
        assert run().folder.name == f"{folder.name}-2"
        assert path.read_text() == "mine"


def test_damaged_chunk_is_refused_until_resume_repairs_it():
    first = run()
    flip_bit(next(first.folder.glob("chunks/metrics-*")))
    code, text = cli("run", first.folder)
    assert code == 2
    assert f"journeysim run {first.folder} --resume" in text
    assert cli("run", first.folder, "--resume", "--jobs", 1)[0] == 0
    assert journeysim.open_run(first.folder).metrics.equals(first.metrics)


def test_run_with_windows_line_endings_opens_and_extends():
    folder = run().folder.rename("moved")
    for path in folder.rglob("*.*"):
        if path.suffix != ".parquet":
            edit(path, b"\n", b"\r\n")
    assert cli("run", folder)[0] == 0
    assert cli("run", folder, "--replications", 3, "--jobs", 1)[0] == 0
    assert journeysim.open_run(folder).scenario.replications == 3


def test_crash_between_checksum_and_file_leaves_the_run_sound():
    first = run()
    with mock.patch.object(checksums, "write_atomically"):
        RunFolder(first.folder).write("scenario.yaml", b"longer")
    assert cli("run", first.folder)[0] == 0


def test_older_run_is_checked_as_far_as_it_has_checksums():
    folder = run().folder
    (folder / checksums.CHECKSUMS_FILE).unlink()
    chunk = next(folder.glob("chunks/metrics-*"))
    (folder / "reuse.json").write_text(
        json.dumps({"checksums": {chunk.name: zlib.crc32(chunk.read_bytes())}})
    )
    journeysim.open_run(folder)
    flip_bit(chunk)
    with pytest.raises(InputError, match="simulate the damaged part"):
        journeysim.open_run(folder)


def test_export_gives_a_stored_table_under_its_default_name_if_a_data_file_is_lost():
    folder = run().folder
    (folder / "files/log.csv").unlink()
    done = command("export", str(folder), "--table", "summary", "--format", "csv")
    assert "this file of the run is missing" in done.stderr
    assert "wait_mean_min" in (folder / "exports/summary.csv").read_text(encoding="utf-8")


def test_a_run_that_has_lost_its_checksums_is_not_shown_as_sound():
    folder = run().folder
    (folder / "checksums.txt").unlink()
    done = command("run", str(folder))
    assert done.returncode == 2
    assert "checksums.txt: this file of the run is missing" in done.stderr
