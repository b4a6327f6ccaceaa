"""The folder of a bank: exports in ``records/``, maps beside it, and in ``made/`` what is the program's own.

Each branch has a map, which people own. It may lie on a network drive, so nothing here needs a lock of the
file system.
"""

from __future__ import annotations

import contextlib
import getpass
import platform
import re
import zlib
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Annotated

from filelock import SoftFileLock, Timeout
from pydantic import Field, ValidationError

from journeysim.errors import InputError
from journeysim.files import make_folder, make_write_error, write_atomically
from journeysim.journey import PositiveDuration, StrictModel, convert_validation_error, read_document
from journeysim.language import gettext_noop, join_with_commas, lazy_format
from journeysim.tables import CUSTOM_NAMES_FILE, make_branch_key

RECORDS_DIR, GENERATED_DIR, SETTINGS_FILE = "records", "made", "bank.yaml"
_RESERVED_FILES = (SETTINGS_FILE, CUSTOM_NAMES_FILE, "behaviour.yaml")
"""YAML files in a bank's folder that the program reads or writes; in lower case, as branch keys are."""
_WINDOWS_DEVICE = re.compile(r"con|prn|aux|nul|(com|lpt)[0-9¹²³]")
"""Names that Windows reserves for devices, with any extension."""
_MAX_STEM_BYTES = 120
"""File systems allow 255 bytes, and the program's own files add suffixes to the stem."""


def is_bank_folder(folder: Path) -> bool:
    """Whether a folder is that of a bank."""
    return (folder / RECORDS_DIR).is_dir()


def get_generated_folder(path: Path) -> Path:
    """Where the program keeps its own files of a map: beside it, in a bank's folder apart."""
    return path.parent / GENERATED_DIR if is_bank_folder(path.parent) else path.parent


def get_map_path(bank: Path, branch: str) -> Path:
    """Return the path of a branch's map, which is none of the program's own files on any system.

    A name that cannot be used as it is gets a suffix after two hyphens, which `make_branch_key` never produces.
    A map that is already stored under the plain name keeps it.
    """
    key = make_branch_key(branch)
    plain = bank / f"{key}.yaml"
    if len(key.encode()) > _MAX_STEM_BYTES:
        start = key.encode()[:_MAX_STEM_BYTES].decode(errors="ignore").rstrip("-")
        safe = f"{start}--{zlib.crc32(key.encode()):08x}"
    elif not key or plain.name in _RESERVED_FILES or _WINDOWS_DEVICE.fullmatch(key):
        safe = f"{key or 'unnamed'}--branch"
    else:
        return plain
    return plain if _is_map_file(plain) else bank / f"{safe}.yaml"


def _is_map_file(path: Path) -> bool:
    """Return whether a file is a journey map, valid or not."""
    try:
        return path.is_file() and re.search(rb"(?m)^touchpoints *:", path.read_bytes()) is not None
    except OSError:  # the name is too long for the file system
        return False


def list_exports(bank: Path) -> list[Path]:
    """Files in the records of a bank, at any depth.

    Raises
    ------
    InputError
        There are none.
    """
    paths = sorted((bank / RECORDS_DIR).rglob("*"))
    files = [
        path
        for path in paths
        if path.is_file() and path.name[0] not in ".~" and path.name != CUSTOM_NAMES_FILE
    ]
    if not files:
        hint = "put the exports of the ticket machines or the phone system there"
        raise InputError.at(
            str(bank / RECORDS_DIR), "records are required", lazy_format("an empty folder"), hint
        )
    return files


class BankSettings(StrictModel):
    """What only people know of a bank's branches: ``bank.yaml``."""

    moved: dict[str, str] = Field(
        default={},
        description="Branches that moved, by the name before, with the name in later records.",
        examples=[{"Garton": "Garton Station"}],
    )
    wages: dict[str, Annotated[float, Field(ge=0, allow_inf_nan=False)]] = Field(
        default={},
        description="What somebody costs an hour, by staff group, where nobody typed it into a map.",
        examples=[{"tellers": 22}],
    )
    target_wait: PositiveDuration = Field(
        10.0, description="A wait up to this counts as in time; 10 min by default.", examples=["5 min"]
    )
    staff_names: bool = Field(
        default=False,
        description="Whether a month names people who left, or who take longer.",
        examples=["yes"],
    )


def load_bank_settings(bank: Path) -> BankSettings:
    """What ``bank.yaml`` says.

    Raises
    ------
    InputError
        It is wrong.
    """
    path = bank / SETTINGS_FILE
    if not path.is_file() or not path.read_bytes().strip() or _is_map_file(path):
        return BankSettings()
    document = read_document(path)
    try:
        return BankSettings.model_validate(document.data or {})
    except ValidationError as error:
        raise InputError(convert_validation_error(error, document, BankSettings)) from None


def find_unmatched_wages(bank: Path, groups: Collection[str]) -> dict[str, str]:
    """Wages of staff groups that no map has, with those that some have, by file."""
    unknown = [name for name in load_bank_settings(bank).wages if name not in groups]
    text = gettext_noop("no map has the staff group {} that has a wage there; they have {}")
    return (
        {SETTINGS_FILE: lazy_format(text, unknown[0], join_with_commas(sorted(groups)))}
        if unknown and groups
        else {}
    )


def find_obsolete_maps(bank: Path, former: Mapping[str, str]) -> dict[str, str]:
    """Maps that were made before anybody said that the branch had moved, with what to do, by file."""
    replacements = {get_map_path(bank, new): get_map_path(bank, old) for new, old in former.items()}
    text = gettext_noop("the branch now has the map {}: copy there what you typed here, then delete this one")
    return {
        path.name: lazy_format(text, other.name) for path, other in replacements.items() if path.is_file()
    }


@contextlib.contextmanager
def lock_bank_folder(bank: Path) -> Iterator[None]:
    """Keep others from making the maps of a bank meanwhile.

    Raises
    ------
    InputError
        Somebody else is at it.
    """
    make_folder(bank / GENERATED_DIR)
    # Earlier versions left a file "in-use" behind, which means nothing.
    lock_path, owner_path = bank / GENERATED_DIR / "at-work", bank / GENERATED_DIR / "at-work-by.txt"
    lock = SoftFileLock(lock_path, timeout=0)
    try:
        lock.acquire()
    except Timeout:
        owner = lazy_format("somebody else")
        with contextlib.suppress(OSError):
            owner = owner_path.read_text(encoding="utf-8").strip() or owner
        problem = lazy_format("{} is renewing these maps right now, so nothing was changed", owner)
        hint = lazy_format(
            "try again in a few minutes; if nobody is working on them any more, delete {}", lock_path
        )
        raise InputError.at(str(bank), problem, "", hint) from None
    except OSError as error:
        raise make_write_error(lock_path, error) from error
    try:
        write_atomically(owner_path, _describe_lock_owner().encode(errors="replace"))
        yield
    finally:
        with contextlib.suppress(OSError):
            owner_path.unlink()
        lock.release()


def _describe_lock_owner() -> str:
    """Who runs the program, and on which machine."""
    try:
        user = getpass.getuser()
    except (OSError, KeyError, ImportError):  # no name in the environment, nor in the system's list
        user = "?"
    return f"{user} ({platform.node()})"
