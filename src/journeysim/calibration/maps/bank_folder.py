"""Layout, settings and locking of a bank folder, which holds the records and maps of all branches.

Exports go in ``records/`` and generated files in ``made/``. Each branch has a map at the top level, which
users can edit. The folder may be on a network drive, so nothing here relies on file system locks.
"""

from __future__ import annotations

import contextlib
import getpass
import platform
import re
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Annotated

from filelock import SoftFileLock, Timeout
from pydantic import Field, ValidationError

from journeysim.errors import InputError
from journeysim.journey.schema.hints.problems import convert_validation_error
from journeysim.journey.yaml.reader import read_document
from journeysim.journey.yaml.scalars import PositiveDuration, StrictModel
from journeysim.language import gettext_noop, join_with_commas, lazy_format
from journeysim.tables.column_names import CUSTOM_NAMES_FILE
from journeysim.utils.files import make_folder, make_write_error, write_atomically

RECORDS_DIR, GENERATED_DIR, SETTINGS_FILE = "records", "made", "bank.yaml"


def is_bank_folder(folder: Path) -> bool:
    """Return whether a folder holds a bank's data, as shown by a ``records`` subfolder."""
    return (folder / RECORDS_DIR).is_dir()


def get_generated_folder(path: Path) -> Path:
    """Return the folder for the files that are generated from a journey map.

    This is ``made/`` in a bank folder, and otherwise the map's own folder.
    """
    return path.parent / GENERATED_DIR if is_bank_folder(path.parent) else path.parent


def is_map_file(path: Path) -> bool:
    """Return whether a file is a journey map, valid or not."""
    try:
        return path.is_file() and re.search(rb"(?m)^touchpoints *:", path.read_bytes()) is not None
    except OSError:  # the name is too long for the file system
        return False


def list_exports(bank: Path) -> list[Path]:
    """List the log files in a bank's ``records`` folder and its subfolders.

    Raises
    ------
    InputError
        The folder contains no exports.
    """
    paths = sorted((bank / RECORDS_DIR).rglob("*"))
    files = [
        path
        for path in paths
        if path.is_file() and path.name[0] not in ".~" and path.name != CUSTOM_NAMES_FILE
    ]
    if not files:
        hint = "put the exports from the ticket machines or the phone system in this folder"
        raise InputError.at(
            str(bank / RECORDS_DIR), "records are required", lazy_format("an empty folder"), hint
        )
    return files


class BankSettings(StrictModel):
    """Settings in ``bank.yaml``: facts about a bank's branches that the records do not contain."""

    moved: dict[str, str] = Field(
        default={},
        description="Each moved branch's old name with its new one, so that it keeps its map and scenarios.",
        examples=[{"Garton": "Garton Station"}],
    )
    wages: dict[str, Annotated[float, Field(ge=0, allow_inf_nan=False)]] = Field(
        default={},
        description="Hourly cost per employee, by staff group, unless a map sets its own.",
        examples=[{"tellers": 22}],
    )
    target_wait: PositiveDuration = Field(
        10.0, description="Target wait for the service level. Default: 10 min.", examples=["5 min"]
    )
    staff_names: bool = Field(
        default=False,
        description="Whether the review names employees who left or became slower. A team that slows down "
        "is reported as a team.",
        examples=["yes"],
    )


def load_bank_settings(bank: Path) -> BankSettings:
    """Load ``bank.yaml`` from a bank folder, or return the defaults if there is none.

    Raises
    ------
    InputError
        The file is invalid.
    """
    path = bank / SETTINGS_FILE
    if not path.is_file() or not path.read_bytes().strip() or is_map_file(path):
        return BankSettings()
    document = read_document(path)
    try:
        return BankSettings.model_validate(document.data or {})
    except ValidationError as error:
        raise InputError(convert_validation_error(error, document, BankSettings)) from None


def find_unmatched_wages(bank: Path, groups: Collection[str]) -> dict[str, str]:
    """Return a warning if ``bank.yaml`` gives a wage for an unknown staff group.

    The warning is keyed by file name.
    """
    unknown = [name for name in load_bank_settings(bank).wages if name not in groups]
    text = gettext_noop("it gives a wage for the staff group {}, which is not in any map; the maps have {}")
    return (
        {SETTINGS_FILE: lazy_format(text, unknown[0], join_with_commas(sorted(groups)))}
        if unknown and groups
        else {}
    )


@contextlib.contextmanager
def lock_bank_folder(bank: Path) -> Iterator[None]:
    """Lock a bank's data folder so that two users cannot update its journey maps at once.

    Raises
    ------
    InputError
        Another user holds the lock.
    """
    make_folder(bank / GENERATED_DIR)
    # Earlier versions left a stale file named "in-use" behind, so the lock has a different name.
    lock_path, owner_path = bank / GENERATED_DIR / "at-work", bank / GENERATED_DIR / "at-work-by.txt"
    lock = SoftFileLock(lock_path, timeout=0)
    try:
        lock.acquire()
    except Timeout:
        owner = lazy_format("another user")
        with contextlib.suppress(OSError):
            owner = owner_path.read_text(encoding="utf-8").strip() or owner
        problem = lazy_format("{} is refitting these maps right now, so nothing was changed", owner)
        hint = lazy_format(
            "try again in a few minutes; if no one is still working on them, delete {}", lock_path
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
    """Return the current user name and host name."""
    try:
        user = getpass.getuser()
    except OSError, KeyError, ImportError:  # no user name in the environment or the system database
        user = "?"
    return f"{user} ({platform.node()})"
