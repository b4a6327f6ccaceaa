"""The sample of long tests and scenarios that a release checks.

It takes every n-th item, so that its cost varies little, and starts one item later with each version, so that
n successive versions cover an unchanged list.
"""

from __future__ import annotations

import re
import tomllib
from collections.abc import Sequence
from pathlib import Path
from typing import TypeVar

ROOT = Path(__file__).resolve().parents[2]
_Item = TypeVar("_Item")


def read_seed(project: Path = ROOT) -> int:
    """Return the seed of the project's version, which is the number of earlier versions in the changelog."""
    version = tomllib.loads((project / "pyproject.toml").read_text("utf-8"))["project"]["version"]
    listed = re.findall(r"^## (\d\S*)", (project / "CHANGELOG.md").read_text("utf-8"), re.MULTILINE)
    return len(set(listed) - {version})


def draw_sample(items: Sequence[_Item], one_in: int, seed: int) -> Sequence[_Item]:
    """Return one in every ``one_in`` items."""
    return items[seed % one_in :: one_in]
