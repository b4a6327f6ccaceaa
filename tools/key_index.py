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
from journeysim.journey.yaml.keys import get_facts, get_model_fields, iter_inner_models
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.settings import MarketFile
from journeysim.scenario.file_format import BehaviourChoice, OptionFile, ScenarioFile
from journeysim.teach.lesson import GameFile, LessonFile

INDEX_FILE = Path(__file__).resolve().parents[1] / "src/journeysim/utils/key_index.json"
_MAX_DEPTH = 4
_Path = tuple[tuple[str, str], ...]
"""The current and the former name of each key on the way to a value."""


def build_index() -> dict[str, Any]:
    """Return the index as plain data."""
    sections: dict[str, Any] = {}
    for model in (Journey, Behaviour, BehaviourChoice, ScenarioFile, LessonFile, GameFile):
        _add_section(model, sections)
    paths = [
        *_walk_keys(MarketFile, (("market", "market"),)),
        *_walk_keys(Journey, ()),
        *_walk_keys(Behaviour, (("behaviour", "behaviour"),)),
    ]
    spelt = (map(".".join, zip(*path, strict=True)) for path in sorted(paths, key=len))
    return {
        "sections": {name: section for name, section in sections.items() if section},
        "scenario": _list_names(ScenarioFile),
        "option": _list_names(OptionFile),
        "paths": {current: "" if former == current else former for current, former in spelt},
    }


def _add_section(model: type[BaseModel], sections: dict[str, Any]) -> str:
    """Index a model and those below it, and return its section, which is empty if it needs none."""
    name, fields = model.__name__, get_model_fields(model)
    if name not in sections:
        sections[name] = None  # a distribution contains distributions
        below = {
            key: "*" * steps.count("*") + section
            for key, field in fields.items()
            for steps, inner in iter_inner_models(field.annotation)
            if (section := _add_section(inner, sections))
        } | {key: holds for key, field in fields.items() if (holds := get_facts(field).holds)}
        renamed = {key: former for key, field in fields.items() if (former := get_facts(field).former)}
        del sections[name]  # inner sections come first
        sections[name] = {"former": renamed, "below": below} if renamed or below else None
    return name if sections[name] else ""


def _list_names(model: type[BaseModel]) -> list[str]:
    """Return the current and former names of a model's keys."""
    formers = (get_facts(field).former for field in model.model_fields.values())
    return [*model.model_fields, *filter(None, formers)]


def _walk_keys(annotation: Any, path: _Path) -> Iterator[_Path]:
    """Yield the paths in a type, with NAME for a name of the user's."""
    if get_origin(annotation) is dict:
        yield from _walk_keys(get_args(annotation)[1], (*path, ("NAME", "NAME")))
    elif isinstance(annotation, type) and issubclass(annotation, BaseModel) and len(path) < _MAX_DEPTH:
        annotation.model_rebuild()  # resolves forward references, as loading a file would
        for name, field in annotation.model_fields.items():
            key = field.alias or name
            yield (inner := (*path, (key, get_facts(field).former or key)))
            yield from _walk_keys(field.annotation, inner)
    elif get_origin(annotation) not in (list, tuple):
        yield from (key for member in get_args(annotation) for key in _walk_keys(member, path))


if __name__ == "__main__":
    INDEX_FILE.write_text(json.dumps(build_index(), indent=1) + "\n", encoding="utf-8")
