"""Writing files so that they are whole or absent, and refusing early where nothing can be written."""

from __future__ import annotations

import contextlib
import io
import json
import os
import re
import time
from collections.abc import Callable, Iterator
from functools import lru_cache, partial
from pathlib import Path
from typing import Any

import polars as pl
import yaml

from journeysim.errors import InputError, StoppedEarly
from journeysim.language import describe_os_error, lazy_format

_IS_WINDOWS = os.name == "nt"
"""There a file that another program has open can be neither replaced nor deleted."""
_LOCK_TIMEOUT_S = 2.0
"""For which a virus scanner, an indexer or a cloud folder may look at a new file."""


def _retry_while_locked(operation: Callable[[], object]) -> None:
    """Change a file as soon as no other program looks at it."""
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
    """Delete a file."""
    _retry_while_locked(path.unlink)


@contextlib.contextmanager
def replace_atomically(path: Path) -> Iterator[Path]:
    """Name a file to write in place of another; when the block ends without an error it takes its place.

    A kill at any moment leaves the old file, the new one, or none.

    Raises
    ------
    StoppedEarly
        The file cannot be written (disk full, folder not writable, ...).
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
    """Write a file whole or not at all; see `replace_atomically`."""
    with replace_atomically(path) as temp_path:
        temp_path.write_bytes(content)


def write_parquet(path: Path, frame: pl.DataFrame) -> None:
    """Write a table as Parquet, whole or not at all, and its categories as text; see `write_atomically`."""
    buffer = io.BytesIO()
    types = _build_parquet_metadata(tuple(frame.schema.items()))
    # Half as long as with zstd, for files that are half as large again.
    frame.write_parquet(buffer, compression="lz4", statistics=False, metadata=types)
    write_atomically(path, buffer.getbuffer())


@lru_cache
def _build_parquet_metadata(columns: tuple[tuple[str, pl.DataType], ...]) -> dict[str, str]:
    """Metadata for the types of a Parquet file's columns, with text in place of categories."""
    buffer = io.BytesIO()
    types = {name: pl.String() if kind == pl.Categorical else kind for name, kind in columns}
    pl.DataFrame(schema=types).write_parquet(buffer)
    buffer.seek(0)
    return {"ARROW:schema": pl.read_parquet_metadata(buffer)["ARROW:schema"]}


# Names, prose, durations and times of day stand plain; whatever YAML might take for something else is quoted.
_PLAIN_SCALAR = re.compile(r"[^\W\d_][\w ./-]*|\d+(\.\d+)? (s|min|h|day|days)|\d\d:\d\d", re.ASCII)


_SAFE_DUMPER = getattr(yaml, "CSafeDumper", yaml.SafeDumper)
_DUMPER: Any = type("_DUMPER", (_SAFE_DUMPER,), {"ignore_aliases": lambda *_: True})
"""Block style, no aliases, texts quoted where in doubt; in C where PyYAML has it."""


def _represent_text(dumper: yaml.SafeDumper, text: str) -> yaml.ScalarNode:
    letters_only = re.fullmatch(r"[^\W\d_]+", text) is not None
    plain = _PLAIN_SCALAR.fullmatch(text) is not None or (letters_only and not text.isascii())
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, style=None if plain else '"')


_DUMPER.add_representer(str, _represent_text)


def to_yaml(data: Any) -> str:
    """YAML text of dicts, lists, texts, numbers and truth values, in their order."""
    text: str = yaml.dump(
        data, Dumper=_DUMPER, sort_keys=False, allow_unicode=True, default_flow_style=False, width=2**16
    )
    return text


def format_json(content: Any, *, ascii_only: bool = False) -> str:
    """Plain data as a JSON document that people can read too."""
    return json.dumps(content, indent=2, ensure_ascii=ascii_only, allow_nan=False)


def write_json(path: Path, content: Any) -> None:
    """Write plain data as JSON, whole or not at all; see `write_atomically`."""
    write_atomically(path, f"{format_json(content)}\n".encode())


def make_folder(path: Path) -> None:
    """Create a folder with its parents where it is missing.

    Raises
    ------
    StoppedEarly
        It cannot be created.
    """
    try:
        path.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise make_write_error(path, error) from error


def check_writable_file(path: Path) -> None:
    """Refuse a file that cannot be written, before the work that would go into it.

    Raises
    ------
    InputError
        Its folder does not exist or takes no files, or its name belongs to something that is no file.
    """
    folder = path.parent
    if not _exists(folder):
        raise _make_path_error(
            path,
            "a folder that exists is required",
            lazy_format("no folder {}", folder),
            "make the folder first",
        )
    if _exists(path) and not path.is_file():
        obstacle = lazy_format("a folder") if path.is_dir() else lazy_format("something that is no file")
        raise _make_path_error(path, "the name of a file is required", obstacle, "give the file another name")
    if _IS_WINDOWS and path.is_file():
        _check_not_locked(path)
    _probe_write(path, folder, _make_temp_path(path).name)


def _check_not_locked(path: Path) -> None:
    try:
        _retry_while_locked(lambda: path.open("rb+").close())
    except OSError as error:
        problem, hint = "a file that can be replaced is required", "close it there, or give another name"
        is_open = isinstance(error, PermissionError) and os.access(path, os.W_OK)
        cause = lazy_format("it is open in another program") if is_open else describe_os_error(error)
        raise _make_path_error(path, problem, cause, hint) from None


def check_writable_folder(path: Path) -> None:
    """Refuse a folder that cannot be made or written to, before the work that would go into it.

    Raises
    ------
    InputError
        A file is in its place or that of a parent, or the folder takes no files.
    UnicodeEncodeError
        Its name is not in UTF-8: polars would find nothing in it.
    """
    str(path).encode()
    folder = path
    while not _exists(folder) and folder != folder.parent:
        folder = folder.parent
    _probe_write(path, folder, f".{os.getpid()}.tmp")


def _probe_write(path: Path, folder: Path, name: str) -> None:
    """Refuse a folder that takes no files; permissions alone do not show that a disk is full or read-only."""
    if not folder.is_dir():
        raise _make_path_error(
            path, "a folder is required", lazy_format("a file, {}", folder), "give another place"
        )
    probe = folder / name
    try:
        with contextlib.suppress(FileNotFoundError):
            path.lstat()  # whose name may be too long
        probe.write_bytes(b"?")
    except OSError as error:
        problem = "a place that can be written to is required"
        cause = lazy_format("{}: {}", folder, describe_os_error(error))
        raise _make_path_error(path, problem, cause, "give another place") from None
    finally:
        with contextlib.suppress(OSError):
            delete_file(probe)


def _exists(path: Path) -> bool:
    """Whether there is something at a path, as far as permissions let one see."""
    with contextlib.suppress(OSError):
        path.stat()
        return True
    return False


def _make_path_error(path: Path, problem: str, found: str, hint: str) -> InputError:
    return InputError.at(str(path), problem, found, hint)


def remove_stale_temp_files(folder: Path) -> None:
    """Delete what killed processes left half-written, at any depth; only for a folder whose lock is held."""
    for temp_path in folder.rglob(".*.tmp"):
        with contextlib.suppress(OSError):
            delete_file(temp_path)


def make_write_error(path: Path, error: OSError) -> StoppedEarly:
    """Build the error for a file or folder that cannot be written, with the system's reason."""
    return StoppedEarly(lazy_format("{}: cannot be written: {}", path, describe_os_error(error)))


def _make_temp_path(path: Path) -> Path:
    return path.with_name(f".{path.name}.{os.getpid()}.tmp")


def _sync_folder(folder: Path) -> None:
    # Without it a power cut may forget the rename. Not every system can open a folder.
    with contextlib.suppress(OSError):
        handle = os.open(folder, os.O_RDONLY)
        try:
            os.fsync(handle)
        finally:
            os.close(handle)
