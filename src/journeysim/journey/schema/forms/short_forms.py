"""Expansion of percentages in a document, so that code which reads its plain data finds only numbers."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from pydantic import BaseModel

from journeysim.journey.schema.field_types import find_type
from journeysim.journey.yaml.document import Document, Loc
from journeysim.journey.yaml.scalars import PERCENT, parse_percentage


def expand_percentages(document: Document, model: type[BaseModel]) -> Document:
    """Return a document in which each share that is written like ``80%`` is a number."""
    expanded: dict[Loc, str] = {}

    def expand(data: Any, loc: Loc) -> Any:
        if isinstance(data, dict):
            return {key: expand(value, (*loc, key)) for key, value in data.items()}
        if isinstance(data, list):
            return [expand(value, (*loc, number)) for number, value in enumerate(data)]
        if (share := parse_percentage(data)) is data or not _takes_percentage(find_type(model, loc)):
            return data
        expanded[loc] = data
        return share

    data = expand(document.data, ())
    marks = {
        loc: document.marks[loc]._replace(percentage=text)
        for loc, text in expanded.items()
        if loc in document.marks
    }
    return replace(document, data=data, marks={**document.marks, **marks}) if expanded else document


def _takes_percentage(annotation: Any) -> bool:
    if getattr(annotation, "__origin__", None) in (dict, tuple, list):
        return False
    is_marked = any(each is PERCENT for each in getattr(annotation, "__metadata__", ()))
    return is_marked or any(map(_takes_percentage, getattr(annotation, "__args__", ())))
