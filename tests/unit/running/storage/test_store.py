"""The run folder: atomic writes, locking and recovery after a killed process."""

import contextlib
import errno
import json
import os
from dataclasses import asdict, replace
from pathlib import Path

import polars as pl
import pyarrow.parquet
import pytest
from tests.support.commands import signals_restored
from tests.support.small_branch import small_scenario

from journeysim.answer.finished_run import open_run, run
from journeysim.cli.guard import guard_command
from journeysim.errors import InputError, StoppedEarly
from journeysim.running.storage.store import Chunk, RunFolder, RunHeader, open_run_folder
from journeysim.scenario.loading.scenario_loader import parse_scenario
from journeysim.utils import files

HEADER = RunHeader("a" * 64, 1, "Lunch", 7, "simpy", False, {"python": "3.11"})


def metrics(option, replications):
    rows = [(option, number, "all", "", "wait_mean_min", float(number)) for number in replications]
    return pl.DataFrame(
        rows, schema=["option", "replication", "scope", "name", "metric", "value"], orient="row"
    )


def test_failed_write_leaves_the_old_file_intact(tmp_path, monkeypatch):
    path = tmp_path / "a.json"
    files.write_json(path, {"a": 1})

    def full(_handle):
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(files.os, "fsync", full)
    with pytest.raises(StoppedEarly, match=r"a\.json: cannot be written: No space left on device"):
        files.write_json(path, {"a": 2})
    assert json.loads(path.read_text()) == {"a": 1}
    assert [p.name for p in tmp_path.iterdir()] == ["a.json"]


def test_temporary_file_name_contains_the_process_id(tmp_path, monkeypatch):
    names = []
    monkeypatch.setattr(files.os, "fsync", lambda _handle: names.extend(p.name for p in tmp_path.iterdir()))
    files.write_atomically(tmp_path / "b.txt", b"x")
    assert names[0] == f".b.txt.{os.getpid()}.tmp"


@pytest.fixture
def scanned(monkeypatch):
    """Simulate a Windows virus scanner that blocks each replacement or deletion three times."""
    looks = []

    def when_free(change):
        def tried(path, *others):
            looks.append(path)
            if len(looks) % 4:
                raise PermissionError(errno.EACCES, "Sharing violation")
            return change(path, *others)

        return tried

    monkeypatch.setattr(files, "_IS_WINDOWS", True)
    monkeypatch.setattr(Path, "replace", when_free(Path.replace))
    monkeypatch.setattr(Path, "unlink", when_free(Path.unlink))
    return looks


def test_write_is_retried_while_a_virus_scanner_holds_the_file(tmp_path, scanned):
    files.write_atomically(tmp_path / "a.txt", b"new")
    assert (tmp_path / "a.txt").read_bytes() == b"new"
    files.delete_file(tmp_path / "a.txt")
    assert not list(tmp_path.iterdir())
    assert len(scanned) == 8


def test_file_open_in_another_program_is_rejected_up_front(tmp_path, monkeypatch):
    (tmp_path / "answer.xlsx").write_bytes(b"")

    def in_use(*_):
        raise PermissionError(errno.EACCES, "Sharing violation")

    monkeypatch.setattr(files, "_IS_WINDOWS", True)
    monkeypatch.setattr(files, "_LOCK_TIMEOUT_S", 0.0)
    monkeypatch.setattr(Path, "open", in_use)
    with pytest.raises(InputError, match="it is open in another program, hint: close the file"):
        files.check_writable_file(tmp_path / "answer.xlsx")


def test_json_output_rejects_nan(tmp_path):
    with pytest.raises(ValueError, match="not JSON compliant"):
        files.write_json(tmp_path / "a.json", {"a": float("nan")})


def test_categorical_columns_are_saved_as_strings(tmp_path):
    names = pl.DataFrame({"who": ["a", None, "b", "a"], "what": ["x", "x", "y", None], "n": [1, 2, 3, 4]})
    files.write_parquet(tmp_path / "t.parquet", names.cast({"who": pl.Categorical}))
    assert pl.read_parquet(tmp_path / "t.parquet").equals(names)
    kinds = pyarrow.parquet.read_schema(tmp_path / "t.parquet").types
    assert kinds == [pyarrow.large_string(), pyarrow.large_string(), pyarrow.int64()]


def test_folder_that_cannot_be_created_stops_the_run(tmp_path):
    (tmp_path / "file").write_text("")
    with pytest.raises(StoppedEarly, match="cannot be written"), RunFolder(tmp_path / "file" / "run").held():
        pass


def test_writability_checks_leave_no_files(tmp_path):
    files.check_writable_file(tmp_path / "a.svg")
    files.check_writable_folder(tmp_path / "deep" / "deeper")
    assert not list(tmp_path.iterdir())
    with pytest.raises(InputError, match="a file name is required, found a folder"):
        files.check_writable_file(tmp_path)
    with pytest.raises(InputError, match="found a special file"):
        files.check_writable_file(Path(os.devnull))
    for refuse in (files.check_writable_file, files.check_writable_folder):
        with pytest.raises(InputError, match="File name too long"):
            refuse(tmp_path / ("a" * 300))


def test_folder_without_permission_is_rejected(tmp_path, monkeypatch):
    def denied(*_: object) -> None:
        raise PermissionError(13, "Permission denied")

    monkeypatch.setattr(Path, "write_bytes", denied)
    for refuse in (files.check_writable_file, files.check_writable_folder):
        with pytest.raises(InputError, match=r"a writable location is required, .*Permission denied"):
            refuse(tmp_path / "a")


def test_intact_files_are_never_rewritten(tmp_path):
    folder = RunFolder(tmp_path / "run")
    with folder.held():
        folder.begin(HEADER, {"files/a.csv": b"1"})
        before = stamps(folder.path)
        folder.begin(HEADER, {"files/a.csv": b"1"})
    assert stamps(folder.path) == before
    assert folder.read_header() == HEADER


def test_unrelated_run_json_is_rejected(tmp_path):
    (tmp_path / "run.json").write_text('{"a": 1}')
    with pytest.raises(InputError, match="this is not a journeysim run"):
        RunFolder(tmp_path).read_header()


def test_partial_files_are_removed_when_the_folder_is_locked(tmp_path):
    folder = RunFolder(tmp_path / "run")
    with folder.held():
        folder.begin(HEADER, {"files/data/day.csv": b"1"})
    files_of_the_map = folder.path / "files" / "data"
    for inside in (folder.path, folder.chunks, folder.tables, files_of_the_map):
        (inside / ".name.99.tmp").write_text("half")
    with folder.held():
        assert list(folder.path.rglob("*.tmp")) == []
    assert (files_of_the_map / "day.csv").read_bytes() == b"1"


def test_steps_without_metrics_are_dropped_as_uncommitted(tmp_path):
    folder = RunFolder(tmp_path / "run")
    steps = pl.DataFrame({"replication": [0]})
    with folder.held():
        folder.commit(Chunk(0, 0, 1), metrics("A", [0]), steps)
        folder.commit(Chunk(0, 1, 1), metrics("A", [1]), steps)
        (folder.chunks / f"metrics-{Chunk(0, 1, 1).label}.parquet").unlink()
        folder.drop_uncommitted()
    assert folder.committed() == [Chunk(0, 0, 1)]
    assert [path.name for path in folder.chunks.glob("steps-*")] == [f"steps-{Chunk(0, 0, 1).label}.parquet"]


def test_steps_are_written_before_metrics(tmp_path, monkeypatch):
    folder = RunFolder(tmp_path / "run")
    order = []

    def note(_folder, path, _content):
        order.append(path.name.split("-")[0])

    monkeypatch.setattr("journeysim.running.storage.store.write_with_checksum", note)
    folder.commit(Chunk(0, 0, 1), metrics("A", [0]), pl.DataFrame({"replication": [0]}))
    assert order == ["steps", "metrics"]


def test_metrics_are_ordered_regardless_of_chunking(tmp_path):
    folder = RunFolder(tmp_path / "run")
    with folder.held():
        folder.commit(Chunk(1, 0, 12), metrics("B", range(12)), None)
        folder.commit(Chunk(0, 10, 2), metrics("A", range(10, 12)), None)
        folder.commit(Chunk(0, 0, 10), metrics("A", range(10)), None)
    table = folder.read_metrics(11)
    assert table.select("option", "replication").rows() == [
        (option, number) for option in "AB" for number in range(11)
    ]


def test_lock_excludes_a_second_process(tmp_path):
    folder = RunFolder(tmp_path / "run")
    with (
        folder.held(),
        pytest.raises(InputError, match="another process is using this folder"),
        RunFolder(tmp_path / "run").held(),
    ):
        pass
    with folder.held():
        pass


def stamps(folder):
    """Return the modification time of each file in a folder tree, except the lock."""
    return {path: path.stat().st_mtime_ns for path in folder.rglob("*.*") if path.is_file()}


@pytest.fixture
def kept(tmp_path):
    """Return the folder of a finished run and a function that resumes it."""
    scenario = parse_scenario(small_scenario("days: 2\nreplications: 4\nseed: 2\n"))
    scenario = replace(scenario, files={"files/times.csv": b"minutes\n4\n"})

    def again(steps=True):
        return run(scenario, jobs=1, out=tmp_path / "runs", resume=True, steps=steps)

    return again().folder, again


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["metrics", "steps"])
def test_damaged_chunk_is_reported_and_simulated_again(kept, kind):
    folder, again = kept
    undamaged = open_run(folder)
    path = sorted((folder / "chunks").glob(f"{kind}-*"))[0]
    path.write_bytes(path.read_bytes()[:300])
    damaged = open_run(folder) if kind == "steps" else None
    with pytest.raises(InputError, match=rf"{path.name}: this file of the run is damaged, .*--resume"):
        _ = damaged.steps if damaged else open_run(folder)
    repaired = again()
    assert [note for note in repaired.notes if path.name in note]
    assert repaired.metrics.equals(undamaged.metrics)
    assert repaired.steps.equals(undamaged.steps)
    assert open_run(folder).metrics.equals(undamaged.metrics)


@pytest.mark.slow
@pytest.mark.parametrize("share", [0, 0.5])
@pytest.mark.parametrize(
    ("name", "is_shown"),
    [
        ("run.json", False),
        ("result.json", False),
        ("tables/summary.parquet", True),
    ],
)
def test_damaged_file_is_repaired_without_losing_replications(kept, name, is_shown, share):
    folder, again = kept
    chunks = stamps(folder / "chunks")
    undamaged = (folder / name).read_bytes()
    (folder / name).write_bytes(undamaged[: int(share * len(undamaged))])
    with contextlib.nullcontext() if is_shown else pytest.raises(InputError, match=r"hint: .*resume=True"):
        open_run(folder)
    again()
    assert (folder / name).read_bytes() == undamaged
    assert stamps(folder / "chunks") == chunks


def test_run_with_missing_replications_cannot_be_opened(kept):
    folder, _again = kept
    next((folder / "chunks").glob("metrics-*")).unlink()
    with pytest.raises(InputError, match=r"the run is unfinished, hint: resume it with .*--resume"):
        open_run(folder)


def test_modified_saved_scenario_is_rejected(kept):
    folder, _again = kept
    text = (folder / "scenario.yaml").read_text()
    (folder / "scenario.yaml").write_text(text.replace("seed: 2", "seed: 3"))
    (folder / "files/times.csv").unlink()  # the scenario does not refer to this file
    with pytest.raises(InputError, match=r"scenario\.yaml: this file has been changed"):
        run(folder / "scenario.yaml", out=folder, resume=True)


@pytest.mark.parametrize("name", ["chunks", "tables", "lock", "files/deeper"])
def test_symlink_in_a_run_folder_is_rejected(tmp_path, name):
    elsewhere = tmp_path / "elsewhere"
    elsewhere.mkdir()
    (elsewhere / ".precious.tmp").write_text("mine")
    link = tmp_path / "run" / name
    link.parent.mkdir(parents=True)
    link.symlink_to(elsewhere)
    folder = RunFolder(tmp_path / "run")
    with pytest.raises(InputError, match="this folder does not contain a saved run"):
        open_run(folder.path)
    files.write_json(folder.path / "run.json", asdict(HEADER))
    with pytest.raises(InputError, match="a run's folder must not contain symbolic links"), folder.held():
        pass
    with pytest.raises(InputError, match="a run's folder must not contain symbolic links"):
        open_run(folder.path)
    assert [path.name for path in elsewhere.iterdir()] == [".precious.tmp"]


def test_out_of_memory_stops_the_run_and_saves_finished_work(tmp_path):
    scenario = parse_scenario(small_scenario("days: 1\n"))
    opened = open_run_folder(tmp_path, scenario, "compiled", steps=False, resume=False)
    with pytest.raises(StoppedEarly, match=r"out of memory: .*; the finished replications") as error, opened:
        raise MemoryError
    assert error.value.kept_in is not None


def test_out_of_memory_without_a_folder_exits_with_code_3(capsys):
    def command():
        raise MemoryError

    with signals_restored(), pytest.raises(SystemExit) as left:
        guard_command(command)()
    assert left.value.code == 3
    assert "out of memory: use fewer --jobs" in capsys.readouterr().err


class Killed(BaseException):
    """An exception that simulates SIGKILL, because no handler catches it."""


def kill_at_write(monkeypatch, number):
    """Raise `Killed` halfway through write `number` (from 0), and return the list of files written."""
    written = []
    write_atomically = files.write_atomically

    def write(path, content):
        if len(written) == number:
            path.with_name(f".{path.name}.1.tmp").write_bytes(content[: len(content) // 2])
            raise Killed
        written.append(path.name)
        write_atomically(path, content)

    for module in ("utils.files", "running.storage.checksums"):
        monkeypatch.setattr(f"journeysim.{module}.write_atomically", write)
    return written


@pytest.fixture
def two_options():
    return parse_scenario(
        small_scenario(
            "days: 1\nreplications: 3\noptions: {Today: {}, More: {set: {staff.tellers.count: 4}}}\n"
        )
    )


def assert_same(continued, expected):
    assert continued.metrics.equals(expected.metrics)
    assert continued.steps.equals(expected.steps)
    assert continued.document["options"] == expected.document["options"]


@pytest.mark.slow
def test_run_killed_at_any_write_resumes_with_identical_results(two_options, tmp_path, monkeypatch):
    expected = run(two_options, jobs=1)
    number = 0
    while True:
        out = tmp_path / f"killed-{number}"
        with monkeypatch.context() as patch, contextlib.suppress(Killed):
            written = kill_at_write(patch, number)
            run(two_options, jobs=1, out=out)
        if len(written) < number:
            break
        continued = run(two_options, jobs=1, out=out, resume=True)
        assert_same(continued, expected)
        assert list(continued.folder.rglob("*.tmp")) == []
        steps = pl.concat(
            [pl.read_parquet(path) for path in sorted(continued.folder.rglob("steps*.parquet"))]
        )
        assert steps.height == expected.steps.height
        number += 1
    assert number > 12


@pytest.mark.slow
def test_result_is_the_last_file_that_a_new_run_writes(two_options, tmp_path):
    """Otherwise a kill could leave a partial file in a folder that counts as finished."""
    folder = run(two_options, out=tmp_path, jobs=1).folder
    assert (folder / "checksums.txt").read_text().split()[-1] == "result.json"


@pytest.mark.slow
def test_full_disk_stops_the_run_and_saves_finished_work(two_options, tmp_path, monkeypatch):
    write_atomically = files.write_atomically

    def full(path, content):
        if path.name.startswith("metrics-0001"):
            raise files.make_write_error(path, OSError(28, "No space left on device"))
        write_atomically(path, content)

    with monkeypatch.context() as patch:
        patch.setattr("journeysim.running.storage.checksums.write_atomically", full)
        with pytest.raises(StoppedEarly, match="No space left on device"):
            run(two_options, jobs=1, out=tmp_path)
    assert list(tmp_path.rglob("metrics-0000*.parquet"))
    assert_same(run(two_options, jobs=1, out=tmp_path, resume=True), run(two_options, jobs=1))


def test_folder_names_are_short(tmp_path):
    text = small_scenario("options: {Today: {}}")
    scenario = parse_scenario(text.replace("Small", "Ein langer Name" + " und mehr" * 9, 1))
    with open_run_folder(tmp_path, scenario, "simpy", steps=False, resume=False) as opened:
        path = opened.folder.path
    assert len(path.name) <= 49
