"""The folder that keeps a run, so that a killed run continues and a finished one is extended.

::

    <slug>-<id8>/
      run.json        first, never rewritten: versions, seed, engine, id
      scenario.yaml   resolved, with files/ beside it where the map names data files
      lock            held while running
      chunks/         steps-*.parquet, then metrics-*.parquet: the commit mark of a chunk
      tables/         rebuilt from the chunks
      result.json     last; absent while unfinished

A chunk is one or more whole replications of one option, or of all options of a market, which share their
people. Its name says which, so what is done can be read from the names alone, and how the work was cut cannot
change a number.
"""

from __future__ import annotations

import contextlib
import functools
import importlib.metadata
import json
import os
import platform
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, fields, replace
from pathlib import Path
from typing import Any

import numpy as np
import polars as pl
from filelock import FileLock, SoftFileLock, Timeout

from journeysim.errors import (
    OUT_OF_MEMORY_MESSAGE,
    InputError,
    StoppedEarly,
    format_shell_command,
    preview_value,
)
from journeysim.files import (
    check_writable_folder,
    delete_file,
    make_folder,
    make_write_error,
    remove_stale_temp_files,
    write_atomically,
    write_json,
    write_parquet,
)
from journeysim.journey import Document, read_document
from journeysim.language import gettext_noop, join_messages, lazy_format
from journeysim.scenario import (
    KEYS_EXCLUDED_FROM_ID,
    RESULTS,
    Scenario,
    compute_run_id,
    find_differences,
    format_folder_name,
    format_saved_scenario,
)

_DAMAGED_MESSAGE = gettext_noop("a damaged file of a run")
RESUME_ADVICE = gettext_noop("repeat the command that began the run, with --resume")
SELECTION_FILE = "files/selection.txt"
"""A file beside the replications by which `select` chose, which `run` cannot go on with."""
FORMAT = 3
"""Raised when a folder is laid out in another way than before, or means something else. Older ones are still
read; those without a number, from before there was one, are read alike."""
_OLD_VERSION_GUARD_KEY = "a newer version of journeysim made this run: update journeysim"
"""A key of ``run.json`` for versions without formats: they refuse a run by the first key unknown to them."""
_CHUNK_NAME = re.compile(r"(metrics|steps)-(\d+)-(\d+)-(\d+)\.parquet")


@dataclass(frozen=True, order=True)
class Chunk:
    """Consecutive replications of one task, committed together."""

    task: int  # position of the option in the scenario, from 0; 0 stands for all options of a market together
    first: int  # first replication, from 0
    count: int  # number of replications, >= 1

    @property
    def replications(self) -> range:
        """Replications in the chunk."""
        return range(self.first, self.first + self.count)

    @property
    def label(self) -> str:
        """Part of the file names; sorts by task, then replication."""
        return f"{self.task:04d}-{self.first:07d}-{self.first + self.count - 1:07d}"


@dataclass(frozen=True)
class RunHeader:
    """Header of a run, fixed when it begins; the content of ``run.json``."""

    id: str  # hash of the resolved scenario without replications, of its data files and of ``results``
    results: int  # the RESULTS number of the program that began the run
    scenario: str  # the scenario's name
    seed: int  # seed of all luck
    engine: str  # the engine that simulates
    steps: bool  # whether every step is kept
    versions: Mapping[str, str]  # of journeysim, Python and the packages that numbers depend on
    format: int = FORMAT  # of the folder; see `FORMAT`


class DamagedRunError(InputError):
    """A file of a run that cannot be read, and is written or simulated again with ``--resume``."""


class RunFolder:
    """A run's folder; opened with `held`, which keeps every other process out.

    Parameters
    ----------
    path : the run's own folder.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.chunks = path / "chunks"
        self.tables = path / "tables"

    @property
    def scenario_path(self) -> Path:
        """The resolved scenario."""
        return self.path / "scenario.yaml"

    @property
    def result_path(self) -> Path:
        """The document that says the run is finished."""
        return self.path / "result.json"

    def refusal(self, problem: str, hint: str) -> InputError:
        """Message for a folder that cannot be used in the way that was asked."""
        return InputError.at(str(self.path), problem, "", hint)

    @contextlib.contextmanager
    def mended_by_resume(self) -> Iterator[None]:
        """Say so of files of the folder that the block reads and finds wrong."""
        try:
            yield
        except InputError as error:
            header = self.read_header()
            if header is None or header.results != RESULTS:
                raise
            ours = f"{self.path}{os.sep}"
            raise InputError(
                replace(problem, hint=RESUME_ADVICE) if problem.file.startswith(ours) else problem
                for problem in error.problems
            ) from None

    @contextlib.contextmanager
    def held(self) -> Iterator[None]:
        """Create the folder if need be and hold its lock.

        Raises
        ------
        InputError
            Another process is running in it, or it holds a link.
        StoppedEarly
            It cannot be created or written.
        """
        make_folder(self.path)
        self.refuse_links()
        lock = FileLock(self.path / "lock", timeout=0)
        try:
            lock.acquire()
        except Timeout:
            problem, hint = (
                "another process is running in this folder",
                "wait for it, or choose another --out",
            )
            if isinstance(lock, SoftFileLock):
                # There the file alone is the lock, also one that a run on another drive left behind.
                hint = lazy_format(
                    "this drive knows no locks: if nothing is running, delete {}", self.path / "lock"
                )
            raise self.refusal(problem, hint) from None
        except OSError as error:
            raise make_write_error(self.path / "lock", error) from error
        try:
            for folder in (self.path, self.chunks, self.tables):
                make_folder(folder)
            remove_stale_temp_files(self.path)
            yield
        finally:
            lock.release()

    def refuse_links(self) -> None:
        """Refuse links within the folder: what is written or tidied up here would change files elsewhere.

        Raises
        ------
        InputError
            There is one.
        """
        link = next((path for path in self.path.rglob("*") if path.is_symlink()), None)
        if link is not None:
            problem, hint = "a link within the folder of a run", "put the files themselves in its place"
            raise InputError.at(str(link), problem, "", hint)

    def read_header(self) -> RunHeader | None:
        """Read ``run.json``; None where there is none yet.

        Raises
        ------
        Damaged
            The file cannot be read.
        InputError
            It is no run's header, or that of a newer version.
        """
        path = self.path / "run.json"
        try:
            content = json.loads(path.read_text(encoding="utf-8"))
            # A newer version may say more.
            known = {field.name: content[field.name] for field in fields(RunHeader) if field.name in content}
            header = RunHeader(**known)
        except FileNotFoundError:
            return None
        except ValueError as error:
            raise DamagedRunError.at(str(path), _DAMAGED_MESSAGE, str(error), RESUME_ADVICE) from None
        except (OSError, TypeError) as error:
            raise InputError.at(str(path), "this is no run of journeysim", str(error)) from None
        for name, number, ours in (("format", header.format, FORMAT), ("RESULTS", header.results, RESULTS)):
            if number > ours:
                problem = "a newer version of journeysim made this run"
                numbers = lazy_format("{} {}, this version reads up to {}", name, number, ours)
                raise InputError.at(str(path), problem, numbers, "update journeysim")
        return header

    def is_of_earlier_version(self, scenario: str | None = None) -> bool:
        """Whether it holds a run of an earlier version, to which nothing can be added.

        Parameters
        ----------
        scenario : what the run's is called; None: anything.
        """
        with contextlib.suppress(InputError):
            header = self.read_header()
            return header is not None and header.results != RESULTS and scenario in (None, header.scenario)
        return False

    def begin(self, header: RunHeader, files: Mapping[str, bytes]) -> None:
        """Write what is fixed when a run begins, where it is missing or damaged.

        Parameters
        ----------
        header : written first; an existing one is never rewritten.
        files : content of the data files that the scenario names, by their path below the folder.
        """
        if self.read_header() is None:
            write_json(self.path / "run.json", {_OLD_VERSION_GUARD_KEY: FORMAT, **asdict(header)})
        for name, content in files.items():
            if not self.holds(name, content):
                make_folder((self.path / name).parent)
                write_atomically(self.path / name, content)

    def holds(self, name: str, content: bytes) -> bool:
        """Whether a file has this content."""
        path = self.path / name
        return path.is_file() and path.read_bytes() == content

    def data_files(self) -> dict[str, bytes]:
        """Content of the files beside the scenario, by their path below the folder."""
        paths = (path for path in self.path.glob("files/**/*") if path.is_file())
        return {path.relative_to(self.path).as_posix(): path.read_bytes() for path in paths}

    def write_scenario(self, resolved: Mapping[str, Any]) -> None:
        """Write the resolved scenario."""
        write_atomically(self.scenario_path, format_saved_scenario(resolved).encode())

    def reopen(self) -> None:
        """Say that the run is unfinished, before more replications are added."""
        with contextlib.suppress(FileNotFoundError):
            delete_file(self.result_path)

    def commit(self, chunk: Chunk, metrics: pl.DataFrame, steps: pl.DataFrame | None) -> None:
        """Keep a finished chunk: its steps, then its metrics as the mark that it is done."""
        if steps is not None:
            write_parquet(self.chunks / f"steps-{chunk.label}.parquet", steps)
        write_parquet(self.chunks / f"metrics-{chunk.label}.parquet", metrics)

    def drop_damaged(self, *, steps: bool) -> list[str]:
        """Delete tables that cannot be read, so that they are made again; return a note for each chunk.

        Parameters
        ----------
        steps : whether the run keeps its steps.
        """
        for path in self.tables.glob("*.parquet"):
            try:
                read_chunk(path)
            except DamagedRunError:
                delete_file(path)
                self.reopen()
        notes = []
        for chunk in self.committed():
            for kind in ("metrics", "steps")[: 1 + steps]:
                path = self.chunks / f"{kind}-{chunk.label}.parquet"
                try:
                    read_chunk(path)
                except DamagedRunError:
                    notes.append(lazy_format("{} cannot be read: its replications are simulated again", path))
                    # The mark that the chunk is done; steps without it go by themselves.
                    delete_file(self.chunks / f"metrics-{chunk.label}.parquet")
                    break
        return notes

    def committed(self) -> list[Chunk]:
        """Chunks that are done, by option and replication."""
        return sorted(self._list_chunks("metrics"))

    def has_steps(self) -> bool:
        """Whether steps are kept."""
        return bool(self._list_chunks("steps"))

    def next_task(self) -> int:
        """Number above the tasks of all chunks done, for tasks whose files need names of their own."""
        return max((chunk.task for chunk in self.committed()), default=-1) + 1

    def drop_uncommitted(self) -> None:
        """Delete the steps of chunks that were killed before their metrics were written."""
        done = set(self._list_chunks("metrics"))
        for chunk in self._list_chunks("steps"):
            if chunk not in done:
                with contextlib.suppress(OSError):
                    delete_file(self.chunks / f"steps-{chunk.label}.parquet")

    def read_metrics(self, replications: int) -> pl.DataFrame:
        """Metrics of the first replications of every option, in order of option and replication."""
        return self._read_chunks("metrics", replications)

    def read_steps(self, replications: int) -> pl.DataFrame:
        """Steps of the first replications of every option, in order of option and replication."""
        return self._read_chunks("steps", replications)

    def steps_files(self) -> list[Path]:
        """Files that hold the steps, each step in exactly one of them."""
        return [self.chunks / f"steps-{chunk.label}.parquet" for chunk in self.committed()]

    def metrics_files(self) -> list[Path]:
        """Files that hold the metrics, by option and replication."""
        return [self.chunks / f"metrics-{chunk.label}.parquet" for chunk in self.committed()]

    def write_table(self, name: str, frame: pl.DataFrame) -> None:
        """Write a table that is derived from the chunks."""
        write_parquet(self.tables / f"{name}.parquet", frame)

    def write_result(self, document: dict[str, Any]) -> None:
        """Write the document that says the run is finished."""
        write_json(self.result_path, document)

    def read_result(self) -> dict[str, Any]:
        """Read the document that says the run is finished.

        Raises
        ------
        Damaged
            It is not whole.
        """
        try:
            content = json.loads(self.result_path.read_text(encoding="utf-8"))
        except (OSError, ValueError) as error:
            raise self._make_result_error(str(error)) from None
        if not isinstance(content, dict):
            raise self._make_result_error("")
        return content

    def _make_result_error(self, found: str) -> DamagedRunError:
        problem = "this is no result of journeysim"
        return DamagedRunError.at(str(self.result_path), problem, found, RESUME_ADVICE)

    def _list_chunks(self, kind: str) -> list[Chunk]:
        chunks = []
        for path in self.chunks.glob(f"{kind}-*.parquet"):
            match = _CHUNK_NAME.fullmatch(path.name)
            if match:
                task, first, last = (int(part) for part in match.groups()[1:])
                chunks.append(Chunk(task, first, last - first + 1))
        return chunks

    def _read_chunks(self, kind: str, replications: int) -> pl.DataFrame:
        frames = [
            read_chunk(self.chunks / f"{kind}-{chunk.label}.parquet")
            for chunk in self.committed()
            if chunk.first < replications
        ]
        return pl.concat(frames).filter(pl.col("replication") < replications)


def read_chunk(path: Path) -> pl.DataFrame:
    """Read the metrics or the steps of a chunk.

    Raises
    ------
    Damaged
        The file cannot be read or is missing.
    """
    try:
        return pl.read_parquet(path, glob=False)
    except (pl.exceptions.PolarsError, pl.exceptions.PanicException, OSError) as error:
        reason = (str(error).splitlines() or ["unreadable"])[0]
        raise DamagedRunError.at(str(path), _DAMAGED_MESSAGE, reason, RESUME_ADVICE) from None


def count_complete_replications(done: Sequence[Chunk], tasks: int) -> int:
    """Count the replications, from the first on without a gap, that every task has.

    Parameters
    ----------
    done : committed chunks.
    tasks : number of options, or 1 for all options of a market.
    """
    most = max((chunk.first + chunk.count for chunk in done), default=0)
    missing = find_missing_replications(done, tasks, most)
    return min((gaps[0].start if gaps else most for gaps in missing), default=0)


def find_missing_replications(done: Sequence[Chunk], tasks: int, replications: int) -> list[list[range]]:
    """Replications of each task that are still to be simulated, as ranges in ascending order.

    Parameters
    ----------
    done : committed chunks.
    tasks : number of options, or 1 for all options of a market.
    replications : number wanted of each.
    """
    missing: list[list[range]] = [[] for _ in range(tasks)]
    begin = [0] * tasks
    for chunk in [*sorted(done), *(Chunk(task, replications, 0) for task in range(tasks))]:
        gap = range(begin[chunk.task], min(chunk.first, replications))
        if gap:
            missing[chunk.task].append(gap)
        begin[chunk.task] = max(begin[chunk.task], chunk.first + chunk.count)
    return missing


_MAX_LISTED_DIFFERENCES = 5


@dataclass(frozen=True)
class LockedRunFolder:
    """A folder whose lock is held and whose run is the scenario's."""

    folder: RunFolder  # where the run is kept
    steps: bool  # whether this run keeps its steps, decided when it began
    notes: tuple[str, ...]  # what the caller should know


@contextlib.contextmanager
def open_run_folder(
    out: Path, scenario: Scenario, engine: str, *, steps: bool, resume: bool
) -> Iterator[LockedRunFolder]:
    """Open and lock the folder of a scenario's run, a new one if need be.

    Parameters
    ----------
    out : folder in which the run gets its own folder, or a run's folder itself.
    scenario : what is run.
    engine : the engine that simulates.
    steps : whether steps are asked for.
    resume : whether an unfinished run may be continued.

    Raises
    ------
    InputError
        The folder is in use, cannot be written, or holds another run, or an unfinished one that was not to be
        continued.
    StoppedEarly
        The folder can no longer be written, or what is done in it stopped; it keeps what had finished.
    """
    identity = compute_run_id(scenario.resolved, scenario.files)
    is_run = (out / "run.json").is_file()
    folder = RunFolder(out if is_run else _locate_run_folder(out, scenario.name, identity))
    header = RunHeader(
        identity, RESULTS, scenario.name, scenario.seed, engine, steps, get_package_versions(engine)
    )
    check_writable_folder(folder.path)
    with folder.held(), _add_folder_to_errors(folder):
        existing = _recover_header(folder, header, resume=resume)
        notes: tuple[str, ...] = ()
        if existing is not None:
            _check_same_run(folder, existing, header, scenario)
            if folder.result_path.exists():
                try:
                    folder.read_result()
                except DamagedRunError:
                    folder.reopen()
            if not folder.result_path.exists() and not resume:
                raise folder.refusal(
                    "there is an unfinished run of this scenario here", "add --resume to continue it"
                )
            damaged = folder.drop_damaged(steps=existing.steps) if resume else []
            notes = (*_describe_version_changes(existing, header), *damaged)
        _initialise_folder(folder, existing or header, scenario)
        folder.drop_uncommitted()
        yield LockedRunFolder(folder, header.steps if existing is None else existing.steps, notes)


def _locate_run_folder(out: Path, name: str, identity: str) -> Path:
    """Where a run lies, or will."""
    former = out / format_folder_name(name, identity, former=True)
    return former if former.exists() else out / format_folder_name(name, identity)


EARLIER_VERSION_NOTE = gettext_noop(
    "an earlier version began this run in {}. Its results cannot be continued, so everything is simulated "
    "again; {} shows them"
)


def describe_earlier_version_runs(
    out: Path, scenario: Scenario, continued: Path | None = None
) -> Iterator[str]:
    """Say of a run that is to be continued that it is one of an earlier version.

    Parameters
    ----------
    out : where the run gets its own folder.
    continued : folder of the run that is to be continued, where it was named.
    """
    own = _locate_run_folder(out, scenario.name, compute_run_id(scenario.resolved, scenario.files))
    if (out / "run.json").exists() or own.exists():
        return
    siblings = {header.parent for header in out.glob("*/run.json")}
    for path in sorted(siblings if continued is None else {continued}):
        folder = RunFolder(path)
        if (
            folder.is_of_earlier_version(scenario.name)
            and folder.committed()
            and _has_same_scenario(folder, scenario)
        ):
            yield lazy_format(
                EARLIER_VERSION_NOTE, path, format_shell_command(["journeysim", "run", str(path)])
            )


def _has_same_scenario(folder: RunFolder, scenario: Scenario) -> bool:
    """Whether a run of an earlier version has a scenario; it may lack keys and have other constants."""
    document = _read_saved_scenario(folder)
    return document is not None and all(
        path.startswith("behaviour.") or (before is None and not path.startswith(("set", "options")))
        for path, before, _now in _find_scenario_differences(document, scenario)
    )


def _recover_header(folder: RunFolder, requested: RunHeader, *, resume: bool) -> RunHeader | None:
    """The header of the run that lies in a folder; None where there is none.

    One that was lost is that of the run wanted, if the folder's name says so.
    """
    try:
        existing = folder.read_header()
    except DamagedRunError:
        if not resume or folder.path != _locate_run_folder(
            folder.path.parent, requested.scenario, requested.id
        ):
            raise
        delete_file(folder.path / "run.json")
        existing = None
    if existing is None and folder.committed():
        return replace(requested, steps=folder.has_steps())
    return existing


@contextlib.contextmanager
def _add_folder_to_errors(folder: RunFolder) -> Iterator[None]:
    try:
        yield
    except (StoppedEarly, MemoryError) as error:
        if isinstance(error, MemoryError):
            reason = lazy_format(OUT_OF_MEMORY_MESSAGE)
        elif error.kept_in is None:
            reason = lazy_format(error.args[0])
        else:
            raise
        message = lazy_format("{}; what had finished is kept in {}", reason, folder.path)
        raise StoppedEarly(message, folder.path) from error


def _initialise_folder(folder: RunFolder, header: RunHeader, scenario: Scenario) -> None:
    folder.begin(header, scenario.files)
    document = _read_saved_scenario(folder)
    if document is None or _find_scenario_differences(document, scenario):
        # Lost or damaged: the run is the one that is wanted.
        folder.reopen()
    if not folder.result_path.exists():
        folder.write_scenario(scenario.resolved)
    elif scenario.stop_rule is None:
        # How far a stop rule goes is known only at the end.
        extend_finished_run(folder, scenario)


def extend_finished_run(folder: RunFolder, scenario: Scenario) -> None:
    """Give a finished run a scenario that asks for more than it has answered, and reopen it."""
    document = _read_saved_scenario(folder)
    have = 0 if document is None else document.data.get("replications", 0)
    contrasts = scenario.resolved.get("contrasts")
    other_contrasts = document is not None and document.data.get("contrasts") != contrasts
    # A finished run of more replications also holds the answer for fewer: its own scenario stays.
    if have < scenario.replications or (have == scenario.replications and other_contrasts):
        # Even if it has all the numbers: what is derived from them is written again.
        folder.write_scenario(scenario.resolved)
        folder.reopen()


def _read_saved_scenario(folder: RunFolder) -> Document | None:
    """The scenario as it was kept; None where it cannot be read."""
    with contextlib.suppress(InputError):
        return read_document(folder.scenario_path)
    return None


def _find_scenario_differences(saved: Document, scenario: Scenario) -> list[tuple[str, Any, Any]]:
    """Path and both values of everything in which the numbers of a scenario may differ from those kept."""
    return [
        (path, before, now)
        for path, before, now in find_differences(dict(saved.data), dict(scenario.resolved))
        if path.partition(".")[0] not in KEYS_EXCLUDED_FROM_ID
    ]


def _check_same_run(folder: RunFolder, existing: RunHeader, requested: RunHeader, scenario: Scenario) -> None:
    if existing.results != requested.results:
        numbers = lazy_format("RESULTS {}, now {}", existing.results, requested.results)
        problem = lazy_format(
            "another version made these numbers, so nothing can be added to them: {}", numbers
        )
        shown = format_shell_command(["journeysim", "run", str(folder.path)])
        raise folder.refusal(
            problem,
            lazy_format("{} shows what is there; with another --out, everything is simulated again", shown),
        )
    if existing.id != requested.id:
        document = _read_saved_scenario(folder)
        texts = [
            lazy_format("{}: {} there, {} here", path, _format_value(before), _format_value(now))
            for path, before, now in (_find_scenario_differences(document, scenario) if document else ())
        ]
        rest = len(texts) - _MAX_LISTED_DIFFERENCES
        more = [lazy_format("and {} more", rest)] if rest > 0 else []
        if not texts and folder.data_files() == scenario.files:
            # What is wanted was read from this folder.
            raise folder.refusal("files of this run were changed or damaged since it began", RESUME_ADVICE)
        difference = join_messages(
            [*texts[:_MAX_LISTED_DIFFERENCES], *more] or [lazy_format("the content of a data file")]
        )
        problem = lazy_format("there is another run here, which differs in {}", difference)
        raise folder.refusal(problem, "choose another --out")
    if existing.engine != requested.engine:
        problem = lazy_format("the run was begun with engine {}, now {}", existing.engine, requested.engine)
        raise folder.refusal(problem, "choose another --out")
    if requested.steps and not existing.steps:
        raise folder.refusal(
            "the run was begun without --steps", "leave --steps out, or choose another --out"
        )


def _describe_version_changes(existing: RunHeader, requested: RunHeader) -> tuple[str, ...]:
    changed = [
        lazy_format(
            "{} was {}, and is now {}", name, existing.versions.get(name, lazy_format("unknown")), version
        )
        for name, version in requested.versions.items()
        if existing.versions.get(name) != version
    ]
    if not changed:
        return ()
    note = gettext_noop("the run was begun with other versions: {}; numbers agree to about 1e-9")
    return (lazy_format(note, join_messages(changed)),)


@functools.cache
def get_package_versions(engine: str) -> Mapping[str, str]:
    """Versions of this program, Python and the packages that the numbers of an engine depend on."""
    numbers = {
        "python": platform.python_version(),
        "journeysim": importlib.metadata.version("journeysim"),
        "numpy": np.__version__,
        "polars": pl.__version__,
    }
    return numbers | ({"simpy": importlib.metadata.version("simpy")} if engine == "simpy" else {})


def _format_value(value: object) -> str:
    return lazy_format("nothing") if value is None else preview_value(value)
