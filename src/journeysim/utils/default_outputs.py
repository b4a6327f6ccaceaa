"""The rule for every file whose name the user did not give: replace only an unedited earlier output.

Any other file stays, and the output takes the first free name of ``x-2.csv``, ``x-3.csv`` and so on. An
output is recognised by its receipt, a file with its checksum in the hidden folder beside it. Each output has
a receipt of its own, so that parallel workers need no lock. A lost receipt costs one free name, never a file.
"""

from __future__ import annotations

import glob
import hashlib
import os
import re
import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from itertools import count
from pathlib import Path

from journeysim.errors import InputWarning, StoppedEarly
from journeysim.language import gettext_noop, lazy_format, translate_lazy
from journeysim.utils.files import delete_file, make_folder, write_atomically

RECEIPTS_FOLDER = ".journeysim"
KEEP_RECEIPTS_ADVICE = gettext_noop("Keep the hidden folder .journeysim with this map and its files.")
_RECEIPT_SUFFIX = ".sha256"
_CHECKSUM = re.compile(rb"[0-9a-f]{64}")
_BLOCK_BYTES = 1 << 20

FileTest = Callable[[Path], bool]

_LISTENER: ContextVar[Callable[[str], None] | None] = ContextVar("listener", default=None)


@contextmanager
def send_notes_to(listener: Callable[[str], None]) -> Iterator[None]:
    """Pass the block's notes on free names to a function, instead of issuing them as warnings."""
    token = _LISTENER.set(listener)
    try:
        yield
    finally:
        _LISTENER.reset(token)


def note_free_name(default: Path, path: Path) -> None:
    """Say so if an output was written under another name than its default; see `send_notes_to`."""
    if path == default:
        return
    note = lazy_format("{} may hold your own work, so it was left alone and {} was written", default, path)
    if listener := _LISTENER.get():
        listener(note)
    else:
        warnings.warn(translate_lazy(note), InputWarning, stacklevel=2)


def iter_names(default: Path) -> Iterator[Path]:
    """Yield a default name and then its numbered ones, without end."""
    yield default
    for number in count(2):
        yield default.with_stem(f"{default.stem}-{number}")


def choose_output(default: Path, is_earlier: FileTest | None = None) -> Path:
    """Return the first name that is free or holds an unedited earlier output.

    ``is_earlier`` recognises an output that has no receipt; see `journeysim.migration.earlier_outputs`.
    """
    return next(path for path in iter_names(default) if _is_replaceable(path, is_earlier))


def record_output(default: Path, path: Path) -> None:
    """Store the receipt of an output that was written to the path from `choose_output`."""
    receipt = _locate_receipt(path)
    with suppress(OSError, StoppedEarly):  # in a shared folder, the receipts may belong to someone else
        make_folder(receipt.parent)
        write_atomically(receipt, _compute_checksum(path) + b"\n")
    note_free_name(default, path)


@contextmanager
def claim_output(default: Path, named: Path | None = None) -> Iterator[Path]:
    """Yield the path that the block is to write: the one that the user named, or else by `choose_output`."""
    path = named or choose_output(default)
    yield path
    if named is None:
        record_output(default, path)


def write_output(default: Path, content: bytes, is_earlier: FileTest | None = None) -> Path:
    """Write an output atomically to the path from `choose_output`, and return that path."""
    path = choose_output(default, is_earlier)
    write_atomically(path, content)
    record_output(default, path)
    return path


def find_output(default: Path) -> Path:
    """Return the file from which to read an output back, which need not exist.

    That is the unedited output or, failing that, the last edited one or the default name.
    """
    outputs = _list_outputs(default)
    return next(filter(_is_unedited, outputs), outputs[-1] if outputs else default)


def delete_output(default: Path) -> None:
    """Delete the unedited earlier outputs of a name, because nothing takes their place."""
    for path in filter(_is_unedited, _list_outputs(default)):
        with suppress(OSError):
            delete_file(path)
            delete_file(_locate_receipt(path))


def has_receipt(path: Path) -> bool:
    """Return whether an output was ever written to a path."""
    return _read_receipt(path) is not None


def _list_outputs(default: Path) -> list[Path]:
    """List the existing files that were written under a default name or its numbered ones, in order."""
    family = re.compile(rf"{re.escape(default.stem)}(-\d+)?{re.escape(default.suffix)}")
    receipts = _locate_receipt(default).parent.glob(f"{glob.escape(default.stem)}*")
    names = (receipt.name.removesuffix(_RECEIPT_SUFFIX) for receipt in receipts)
    paths = (default.with_name(name) for name in names if family.fullmatch(name))
    return sorted(filter(os.path.isfile, paths), key=lambda path: (len(path.name), path.name))


def _is_replaceable(path: Path, is_earlier: FileTest | None) -> bool:
    if has_receipt(path):
        return not os.path.lexists(path) or _is_unedited(path)
    if os.path.lexists(_locate_receipt(path)):  # not a receipt, and so not ours to replace either
        return False
    if not os.path.lexists(path):
        return True
    return is_earlier is not None and _is_plain_file(path) and is_earlier(path)


def _is_unedited(path: Path) -> bool:
    try:
        return _is_plain_file(path) and _read_receipt(path) == _compute_checksum(path)
    except OSError:
        return False


def _is_plain_file(path: Path) -> bool:
    return not path.is_symlink() and path.is_file()


def _locate_receipt(path: Path) -> Path:
    def can_hold_receipts(folder: Path) -> bool:
        return not os.path.lexists(folder) or (not folder.is_symlink() and folder.is_dir())

    folder = next(filter(can_hold_receipts, iter_names(path.parent / RECEIPTS_FOLDER)))
    return folder / f"{path.name}{_RECEIPT_SUFFIX}"


def _read_receipt(path: Path) -> bytes | None:
    receipt = _locate_receipt(path)
    with suppress(OSError):
        if _is_plain_file(receipt) and _CHECKSUM.fullmatch(checksum := receipt.read_bytes().strip()):
            return checksum
    return None


def _compute_checksum(path: Path) -> bytes:
    """Return a file's checksum, which a conversion of its line endings does not change."""
    digest = hashlib.sha256()
    with path.open("rb") as stream:
        while block := stream.read(_BLOCK_BYTES):
            digest.update(block.replace(b"\r", b""))
    return digest.hexdigest().encode()
