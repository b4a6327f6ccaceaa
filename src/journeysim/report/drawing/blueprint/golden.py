"""Reading of a saved golden point (the improvement with the best return), which a diagram highlights."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from journeysim.errors import InputError
from journeysim.language import describe_os_error


@dataclass(frozen=True)
class SavedGoldenPoint:
    """The best improvement that ``journeysim optimise`` found, for display in the journey diagram.

    It has the touchpoints that are improved and the sentence to show below the diagram.
    """

    touchpoints: tuple[str, ...]
    sentence: str


def read_golden_point(file: Path) -> SavedGoldenPoint:
    """Read the recommended improvement from the saved output of ``journeysim optimise --json``.

    Raises
    ------
    InputError
        If the file cannot be read or does not contain that output.
    """

    def refused(problem: str, value: str = "") -> InputError:
        hint = "create the file with: journeysim optimise SCENARIO --json > golden.json"
        return InputError.at(str(file), problem, value, hint)

    try:
        document = json.loads(file.read_text(encoding="utf-8"))
    except OSError as error:
        raise refused("the file cannot be read", describe_os_error(error)) from error
    except ValueError as error:
        raise refused("the file must contain JSON") from error
    if not isinstance(document, dict) or not isinstance(document.get("answer"), str):
        raise refused("the file must contain the output of `journeysim optimise --json`")
    if "golden_point" not in document:
        raise refused("the file does not name a golden point")
    point: Any = document["golden_point"]
    names = [] if point is None else point.get("touchpoints") if isinstance(point, dict) else None
    if not isinstance(names, list) or not all(isinstance(name, str) for name in names):
        raise refused("the golden point must list its touchpoints")
    return SavedGoldenPoint(tuple(names), document["answer"])
