"""Runs that look as if another version had saved them."""

import json

import journeysim
from journeysim.running.storage.checksums import write_with_checksum


def rewrite_header(folder, **changes):
    """Change a run's header as its writer would, so that the run does not count as edited."""
    path = folder / "run.json"
    write_with_checksum(folder, path, json.dumps(json.loads(path.read_bytes()) | changes).encode())


def open_as_of(folder, results):
    rewrite_header(folder, results=results)
    return journeysim.open_run(folder)
