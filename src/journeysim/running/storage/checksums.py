"""The checksums of the files that a run has written, which reveal edits and damage.

`CHECKSUMS_FILE` has a line with the CRC-32 and the name for every version of every file. The line is added
before the file is written, and any version counts as sound, so a crash between the two writes does no harm.
"""

from __future__ import annotations

import os
import re
import zlib
from collections.abc import Iterable
from pathlib import Path

from journeysim.migration.chunk_checksums import read_former_checksums
from journeysim.utils.files import make_folder, make_write_error, write_atomically

CHECKSUMS_FILE = "checksums.txt"
_LINE = re.compile(r"^([0-9a-f]{8}) (.+?)\r?\n", re.MULTILINE)


def write_with_checksum(folder: Path, path: Path, content: bytes) -> None:
    """Write a file inside a run's folder atomically, and record its checksum."""
    make_folder(path.parent)
    line = f"{_compute_checksum(path, content):08x} {path.relative_to(folder).as_posix()}\n"
    try:
        with (folder / CHECKSUMS_FILE).open("ab+") as stream:
            stream.seek(max(stream.tell() - 1, 0))
            is_cut_short = stream.read() not in (b"", b"\n")
            stream.write((f"\n{line}" if is_cut_short else line).encode())
            stream.flush()
            os.fsync(stream.fileno())
    except OSError as error:
        raise make_write_error(folder / CHECKSUMS_FILE, error) from error
    write_atomically(path, content)


def read_checksums(folder: Path) -> dict[str, set[int]]:
    """Return the checksums of all versions of a run's files, by path relative to its folder."""
    try:
        text = (folder / CHECKSUMS_FILE).read_bytes().decode(errors="replace")
    except OSError:
        return read_former_checksums(folder)
    checksums: dict[str, set[int]] = {}
    for number, name in _LINE.findall(text):
        # The file may come from anywhere, and must not lead outside the folder.
        if not Path(name).anchor and ".." not in Path(name).parts:
            checksums.setdefault(name, set()).add(int(number, 16))
    return checksums


def find_changed_files(folder: Path, paths: Iterable[Path], *, trusts_unlisted: bool = True) -> list[Path]:
    """Return those files of a run that exist, but not as the run wrote them.

    Parameters
    ----------
    trusts_unlisted : whether a file without a checksum, as in an older run, counts as sound.
    """
    # The list is read last, so that it covers whatever a running simulation has written meanwhile.
    found = {path: _read_checksum(path) for path in paths if path.is_file()}
    listed = read_checksums(folder)
    changed = []
    for path, checksum in found.items():
        known = listed.get(path.relative_to(folder).as_posix(), set())
        if checksum not in known and (known or not trusts_unlisted):
            changed.append(path)
    return changed


def _read_checksum(path: Path) -> int | None:
    try:
        return _compute_checksum(path, path.read_bytes())
    except OSError:
        return None


def _compute_checksum(path: Path, content: bytes) -> int:
    """Return the CRC-32 of a file's content, which for text is the same with Windows line endings."""
    return zlib.crc32(content if path.suffix == ".parquet" else content.replace(b"\r\n", b"\n"))
