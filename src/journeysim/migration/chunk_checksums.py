"""The checksums of chunks that 1.3.0 kept in ``reuse.json``, before runs had a file of checksums."""

from __future__ import annotations

from pathlib import Path

from journeysim.utils.files import read_json_object


def read_former_checksums(folder: Path) -> dict[str, set[int]]:
    """Return the CRC-32 of each chunk that has one, by its path in the run's folder."""
    checksums = read_json_object(folder / "reuse.json").get("checksums")
    if not isinstance(checksums, dict):
        return {}
    return {f"chunks/{name}": {number} for name, number in checksums.items() if isinstance(number, int)}
