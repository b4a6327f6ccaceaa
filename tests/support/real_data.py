"""Access to real records, which are kept outside the project; see ``journeys/data/README.md``."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

VARIABLE = "JOURNEYSIM_REAL_DATA"
# Resolved on import, because tests change the working directory.
FOLDER = Path(os.environ[VARIABLE]).resolve() if os.environ.get(VARIABLE) else None


def find_real_file(name: str) -> Path:
    """Return the path of a file of real records, or skip the test if it is not available."""
    if FOLDER is None:
        pytest.skip(f"{VARIABLE} does not name a folder of real records")
    if not FOLDER.is_dir():
        pytest.fail(f"{VARIABLE} names {FOLDER}, which is not a folder")
    if not (FOLDER / name).is_file():
        pytest.skip(f"{name} is not in {FOLDER}")
    return FOLDER / name
