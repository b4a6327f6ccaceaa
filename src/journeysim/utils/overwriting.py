"""The check that an output replaces neither an input of its job nor a part of a saved run.

A command names its output before it knows its inputs. Within `track_files`, readers and writers therefore
both announce their files, and whichever comes second is refused. That is before any simulation, which needs
the inputs. A Python call that writes has no such job, and passes the inputs of its run or map instead.
"""

from __future__ import annotations

import codecs
import os
import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path

from journeysim.errors import InputError

_YAML_SUFFIXES = (".yaml", ".yml")
_TITLE_KEY = re.compile(rb"(?m)^[^\w#\n]*(journey|scenario|lesson|behaviour)\W*:")
"""What tells a whole map or other input from a section of one."""
_RESERVED_IN_RUN = (
    "run.json",
    "variants.json",
    "scenario.yaml",
    "result.json",
    "answer.json",
    "reuse.json",
    "checksums.txt",
    "scenario.orig",
    "lock",
)
"""The names that a run would take for its own files, even if it has none of that name yet."""
_FIRST_HEADINGS = (b"option", b"variant")
"""How a table of results begins."""
_STORED_IN_RUN = ("chunks/*", "files/*", "tables/*.parquet", "questions/*.json")


@dataclass
class JobFiles:
    """The files that a job has read, and those that it is to write."""

    inputs: set[Path] = field(default_factory=set)
    outputs: set[Path] = field(default_factory=set)


_JOBS: ContextVar[tuple[JobFiles, ...]] = ContextVar("jobs", default=())


@contextmanager
def track_files() -> Iterator[JobFiles]:
    """Treat a block as one job, none of whose outputs may be one of its inputs. Jobs can be nested."""
    job = JobFiles()
    token = _JOBS.set((*_JOBS.get(), job))
    try:
        yield job
    finally:
        _JOBS.reset(token)


def note_input(path: Path) -> None:
    """Record that the current job reads a file, and raise `InputError` if it is also to write it."""
    for job in _JOBS.get():
        job.inputs.add(path.absolute())
        for output in job.outputs:
            _refuse_inputs(output, [path])


def check_output(path: Path, inputs: Iterable[Path] = (), *, is_yaml: bool = False) -> None:
    """Raise `InputError` if a result would replace an input, a part of a saved run or a YAML file.

    Parameters
    ----------
    inputs : what the result was made from, apart from the files that the current job reads.
    is_yaml : whether the result is a section in YAML, which may replace an earlier one.
    """
    check_edit(path, inputs)
    for job in _JOBS.get():
        _refuse_inputs(path, job.inputs)
        job.outputs.add(path)
    target = _follow_links(path)
    has_yaml_name = any(each.suffix.lower() in _YAML_SUFFIXES for each in (path, target))
    if not (has_yaml_name and os.access(target, os.R_OK) and target.is_file()):
        return
    if not is_yaml or _TITLE_KEY.search(target.read_bytes()):
        raise InputError.at(str(path), "the output would overwrite a YAML file", hint="choose another name")


def check_edit(path: Path, inputs: Iterable[Path] = ()) -> None:
    """Raise `InputError` if a file that a job is meant to edit belongs to a saved run or is in ``inputs``."""
    with suppress(OSError):  # the write will report a place that is out of reach
        if _is_part_of_run(_follow_links(path)):
            hint = "use a file outside the run's folder"
            raise InputError.at(str(path), "a saved run needs this file as it is", hint=hint)
    _refuse_inputs(path, inputs)


def _refuse_inputs(output: Path, inputs: Iterable[Path]) -> None:
    if any(_is_same_file(_follow_links(output), each) for each in inputs):
        raise InputError.at(str(output), "the output would overwrite an input", hint="choose another name")


def _follow_links(path: Path) -> Path:
    return Path(os.path.realpath(path))  # unlike `Path.resolve`, this tolerates a loop of links


def _is_same_file(output: Path, source: Path) -> bool:
    """Return whether an output is the source or, if that is a saved run's copy, may be its original."""
    try:
        may_be_copy = output.name == source.name and _is_part_of_run(source.absolute())
        return output.samefile(source) or (may_be_copy and not _is_table_of_results(output))
    except OSError:
        return False


def _is_table_of_results(path: Path) -> bool:
    with path.open("rb") as stream:
        return stream.readline().removeprefix(codecs.BOM_UTF8).startswith(_FIRST_HEADINGS)


def _is_part_of_run(path: Path) -> bool:
    patterns = (*_RESERVED_IN_RUN, *_STORED_IN_RUN) if path.exists() else _RESERVED_IN_RUN
    for folder in path.parents:
        name = path.relative_to(folder).as_posix().lower()
        if any(fnmatchcase(name, pattern) for pattern in patterns) and _is_run_folder(folder):
            return True
    return False


def _is_run_folder(folder: Path) -> bool:
    """Return whether a folder is a saved run, and does not merely hold an output named ``run.json``."""
    runs = [folder, *folder.iterdir()] if (folder / "variants.json").is_file() else [folder]
    return any((run / "run.json").is_file() and (run / "chunks").is_dir() for run in runs)
