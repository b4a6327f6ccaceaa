"""The size of the town's film, and its CPU time beside that of its run: ``python -m bench.town``."""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path

from bench.release import ROOT, run_python

MAX_MB, MAX_RATIO = 2.0, 1.0


def check_town_film() -> bool:
    """Run the README's example and film its town. Print the costs, and return whether they are in bounds."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        run = run_python(["-m", "journeysim", "run", "advisers-help", "--jobs", "1"], ROOT, None, folder)
        saved = str(next((folder / "runs").glob("who-helps-*")))
        film = run_python(["-m", "journeysim", "animate", saved, "-o", "town.gif"], ROOT, None, folder)
        size_mb, ratio = (folder / "town.gif").stat().st_size / 1e6, film.cpu_s / run.cpu_s
    print(
        f"\nThe town's film has {size_mb:.1f} MB (at most {MAX_MB}) and takes {film.cpu_s:.1f} CPU s,",
        end=" ",
    )
    print(f"{ratio:.2f} times as much as its run (at most {MAX_RATIO})")
    return size_mb <= MAX_MB and ratio <= MAX_RATIO


if __name__ == "__main__":
    sys.exit(not check_town_film())
