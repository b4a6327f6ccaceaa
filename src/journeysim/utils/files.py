"""Atomic file writes, YAML and JSON output, and early checks that an output path is writable."""

from __future__ import annotations

import contextlib
import io
import json
import os
import re
import time
from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache, partial
from pathlib import Path
from typing import Any

import yaml

from journeysim.errors import InputError, StoppedEarly
from journeysim.language import describe_os_error, lazy_format
from journeysim.utils.deferred import pl
from journeysim.utils.overwriting import check_edit, check_output

_IS_WINDOWS = os.name == "nt"
"""On Windows, a file that is open in another program cannot be replaced or deleted."""
_LOCK_TIMEOUT_S = 2.0
"""Seconds to wait for a virus scanner, indexer or cloud sync client to release a new file."""


def _retry_while_locked(operation: Callable[[], object]) -> None:
    """Run a file operation, retrying briefly on Windows while another program has the file open."""
    deadline = time.monotonic() + _LOCK_TIMEOUT_S * _IS_WINDOWS
    while True:
        try:
            operation()
        except PermissionError:
            if time.monotonic() >= deadline:
                raise
            time.sleep(0.01)
        else:
            return


def delete_file(path: Path) -> None:
    """Delete a file, retrying briefly if another program has it open."""
    _retry_while_locked(path.unlink)


@contextlib.contextmanager
def replace_atomically(path: Path) -> Iterator[Path]:
    """Yield a temporary path that atomically replaces ``path`` if the ``with`` block succeeds.

    If the process is killed, the result is the old file, the new file or no file, but never a partial one.

    Raises
    ------
    StoppedEarly
        If the file cannot be written, for example because the disk is full or the folder is read-only.
    """
    temp_path = _make_temp_path(path)
    try:
        try:
            yield temp_path
            _retry_while_locked(partial(_sync_file, temp_path))
            _retry_while_locked(partial(temp_path.replace, path))
        except BaseException:
            with contextlib.suppress(OSError):
                delete_file(temp_path)
            raise
        _sync_folder(path.parent)
    except OSError as error:
        raise make_write_error(path, error) from error


def _sync_file(path: Path) -> None:
    with path.open("rb+") as stream:
        os.fsync(stream.fileno())


def write_atomically(path: Path, content: bytes | memoryview) -> None:
    """Write bytes to a file atomically; see `replace_atomically`."""
    with replace_atomically(path) as temp_path:
        temp_path.write_bytes(content)


def write_parquet(path: Path, frame: pl.DataFrame) -> None:
    """Write a table to a Parquet file atomically, storing categorical columns as strings."""
    write_atomically(path, format_parquet(frame))


def format_parquet(frame: pl.DataFrame) -> bytes:
    """Return the content of the file that `write_parquet` writes."""
    buffer = io.BytesIO()
    types = _build_parquet_metadata(tuple(frame.schema.items()))
    # lz4 writes in half the time of zstd, and its files are about 50% larger.
    frame.write_parquet(buffer, compression="lz4", statistics=False, metadata=types)
    return buffer.getvalue()


@lru_cache
def _build_parquet_metadata(columns: tuple[tuple[str, pl.DataType], ...]) -> dict[str, str]:
    """Build the Arrow schema metadata for a Parquet file, declaring categorical columns as strings."""
    buffer = io.BytesIO()
    types = {name: pl.String() if kind == pl.Categorical else kind for name, kind in columns}
    pl.DataFrame(schema=types).write_parquet(buffer)
    buffer.seek(0)
    return {"ARROW:schema": pl.read_parquet_metadata(buffer)["ARROW:schema"]}


# Names, prose, durations and times of day are unquoted. Anything that YAML could misread is quoted.
_PLAIN_SCALAR = re.compile(r"[^\W\d_][\w ./-]*|\d+(\.\d+)? (s|min|h|day|days)|\d\d:\d\d", re.ASCII)


_SAFE_DUMPER = getattr(yaml, "CSafeDumper", yaml.SafeDumper)
_DUMPER: Any = type("_DUMPER", (_SAFE_DUMPER,), {"ignore_aliases": lambda *_: True})
"""The YAML dumper: no aliases, ambiguous strings quoted, and implemented in C if available."""


def _represent_text(dumper: yaml.SafeDumper, text: str) -> yaml.ScalarNode:
    letters_only = re.fullmatch(r"[^\W\d_]+", text) is not None
    plain = _PLAIN_SCALAR.fullmatch(text) is not None or (letters_only and not text.isascii())
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, style=None if plain else '"')


_DUMPER.add_representer(str, _represent_text)


def to_yaml(data: Any) -> str:
    """Serialise plain data as block-style YAML, preserving the order of keys."""
    text: str = yaml.dump(
        data, Dumper=_DUMPER, sort_keys=False, allow_unicode=True, default_flow_style=False, width=2**16
    )
    return text


def format_json(content: Any, *, ascii_only: bool = False) -> str:
    """Serialise plain data as indented, human-readable JSON."""
    return json.dumps(content, indent=2, ensure_ascii=ascii_only, allow_nan=False)


def read_json_object(path: Path) -> dict[str, Any]:
    """Return the object in a JSON file, or an empty dict if the file is missing, damaged or has none."""
    try:
        content = json.loads(path.read_bytes())
    except OSError, ValueError:
        return {}
    return content if isinstance(content, dict) else {}


def read_text_leniently(path: Path) -> str:
    """Return the text of a file in any encoding, or an empty string if there is no readable file."""
    with contextlib.suppress(OSError):
        if path.is_file():
            return path.read_text(encoding="utf-8-sig", errors="replace")
    return ""


def encode_json(content: Any) -> bytes:
    """Return plain data as the content of a JSON file."""
    return f"{format_json(content)}\n".encode()


def write_json(path: Path, content: Any) -> None:
    """Write plain data to a JSON file atomically; see `write_atomically`."""
    write_atomically(path, encode_json(content))


def make_folder(path: Path) -> None:
    """Create a folder and any missing parent folders.

    Raises
    ------
    StoppedEarly
        If the folder cannot be created.
    """
    try:
        path.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise make_write_error(path, error) from error


def check_writable_file(path: Path, inputs: Iterable[Path] = (), *, is_yaml: bool = False) -> None:
    """Raise `InputError` unless an output can be written without loss; see `check_output`."""
    _check_location(path)
    check_output(path, inputs, is_yaml=is_yaml)


def check_editable_file(path: Path, inputs: Iterable[Path] = ()) -> None:
    """Raise `InputError` unless a file that a job is meant to edit can be written; see `check_edit`."""
    _check_location(path)
    check_edit(path, inputs)


def _check_location(path: Path) -> None:
    """Check that a file can be written, before starting the work that produces it.

    Raises
    ------
    InputError
        If its folder does not exist or is not writable, or if the path exists and is not a file.
    """
    folder = path.parent
    if not _exists(folder):
        raise _make_path_error(
            path,
            "the output folder must already exist",
            lazy_format("no folder {}", folder),
            "create the folder first",
        )
    if _exists(path) and not path.is_file():
        obstacle = lazy_format("a folder") if path.is_dir() else lazy_format("a special file")
        raise _make_path_error(path, "a file name is required", obstacle, "choose another file name")
    if _IS_WINDOWS and path.is_file():
        _check_not_locked(path)
    _probe_write(path, folder, _make_temp_path(path).name)


def _check_not_locked(path: Path) -> None:
    try:
        _retry_while_locked(lambda: path.open("rb+").close())
    except OSError as error:
        problem, hint = "the existing file cannot be replaced", "close the file, or choose another name"
        is_open = isinstance(error, PermissionError) and os.access(path, os.W_OK)
        cause = lazy_format("that it is open in another program") if is_open else describe_os_error(error)
        raise _make_path_error(path, problem, cause, hint) from None


def check_writable_folder(path: Path) -> None:
    """Check that an output folder can be created and written to, before starting the work.

    Raises
    ------
    InputError
        If the path or one of its parents is a file, or if the folder is not writable.
    UnicodeEncodeError
        If the name is not valid UTF-8, because polars could not read files from such a folder.
    """
    str(path).encode()
    folder = path
    while not _exists(folder) and folder != folder.parent:
        folder = folder.parent
    _probe_write(path, folder, f".{os.getpid()}.tmp")


def _probe_write(path: Path, folder: Path, name: str) -> None:
    """Check a folder by writing a test file, since permissions do not reveal a full or read-only disk."""
    if not folder.is_dir():
        raise _make_path_error(
            path, "a folder is required", lazy_format("a file, {}", folder), "choose another location"
        )
    probe = folder / name
    try:
        with contextlib.suppress(FileNotFoundError):
            path.lstat()  # raises if the name is too long
        probe.write_bytes(b"?")
    except OSError as error:
        problem = "a writable location is required"
        cause = lazy_format("{}: {}", folder, describe_os_error(error))
        raise _make_path_error(path, problem, cause, "choose another location") from None
    finally:
        with contextlib.suppress(OSError):
            delete_file(probe)


def _exists(path: Path) -> bool:
    """Return whether a path exists, treating any error such as a denied permission as False."""
    with contextlib.suppress(OSError):
        path.stat()
        return True
    return False


def _make_path_error(path: Path, problem: str, found: str, hint: str) -> InputError:
    return InputError.at(str(path), problem, found, hint)


def remove_stale_temp_files(folder: Path) -> None:
    """Delete the temporary files that killed processes left in a folder and its subfolders.

    The caller must hold the folder's lock.
    """
    for temp_path in folder.rglob(".*.tmp"):
        with contextlib.suppress(OSError):
            delete_file(temp_path)


def make_write_error(path: Path, error: OSError) -> StoppedEarly:
    """Build the error for a file or folder that cannot be written, with the system's reason."""
    return StoppedEarly(lazy_format("{}: cannot be written: {}", path, describe_os_error(error)))


def _make_temp_path(path: Path) -> Path:
    return path.with_name(f".{path.name}.{os.getpid()}.tmp")


def _sync_folder(folder: Path) -> None:
    # Without this, a power cut could lose the rename. Some systems cannot open a folder, so errors are
    # ignored.
    with contextlib.suppress(OSError):
        handle = os.open(folder, os.O_RDONLY)
        try:
            os.fsync(handle)
        finally:
            os.close(handle)
