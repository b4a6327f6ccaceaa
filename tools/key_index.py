"""Write the index of the file formats' keys from their models: ``python -m tools.key_index``.

`journeysim.utils.key_index` reads it, and explains why it exists. ``make schemas`` runs this tool.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any, get_args, get_origin

from pydantic import BaseModel

from journeysim.journey.schema.model import Journey
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.settings import MarketFile
from journeysim.scenario.file_format import OptionFile, ScenarioFile

INDEX_FILE = Path(__file__).resolve().parents[1] / "src/journeysim/utils/key_index.json"
_MAX_DEPTH = 4
_Path = tuple[str, ...]


def build_index() -> dict[str, Any]:
    """Return the index as plain data."""
    paths = [
        *_walk_keys(MarketFile, ("market",)),
        *_walk_keys(Journey, ()),
        *_walk_keys(Behaviour, ("behaviour",)),
    ]
    return {
        "scenario": list(ScenarioFile.model_fields),
        "option": list(OptionFile.model_fields),
        "paths": list(dict.fromkeys(".".join(path) for path in sorted(paths, key=len))),
    }


def _walk_keys(annotation: Any, path: _Path) -> Iterator[_Path]:
    """Yield the paths in a type, with NAME for a name of the user's."""
    if get_origin(annotation) is dict:
        yield from _walk_keys(get_args(annotation)[1], (*path, "NAME"))
    elif isinstance(annotation, type) and issubclass(annotation, BaseModel) and len(path) < _MAX_DEPTH:
        annotation.model_rebuild()  # resolves forward references, as loading a file would
        for name, field in annotation.model_fields.items():
            yield (inner := (*path, field.alias or name))
            yield from _walk_keys(field.annotation, inner)
    elif get_origin(annotation) not in (list, tuple):
        yield from (key for member in get_args(annotation) for key in _walk_keys(member, path))


if __name__ == "__main__":
    INDEX_FILE.write_text(json.dumps(build_index(), indent=1) + "\n", encoding="utf-8")
