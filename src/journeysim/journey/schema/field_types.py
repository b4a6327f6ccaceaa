"""The type that a schema expects at each location of a document."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Union, get_type_hints

from pydantic import BaseModel
from pydantic.fields import FieldInfo

from journeysim.journey.schema.bounds import get_annotated_type
from journeysim.journey.yaml.document import Loc
from journeysim.journey.yaml.keys import get_model_fields, iter_model_types, iter_union_members
from journeysim.journey.yaml.scalars import TAG_PREFIX


def strip_union_tags(loc: Iterable[str | int]) -> Loc:
    """Convert a pydantic error location to a path of YAML keys.

    The tags that pydantic inserts to name a member of a union are removed.
    """
    return tuple(part for part in loc if not (isinstance(part, str) and part.startswith(TAG_PREFIX)))


def find_model(model: type[BaseModel], loc: Iterable[str | int]) -> type[BaseModel] | None:
    """Return the pydantic model of the value at ``loc``, or None if that value is not a model."""
    return next(iter(iter_model_types(find_type(model, loc))), None)


def find_type(model: type[BaseModel], loc: Iterable[str | int]) -> Any:
    """Return the type that the schema expects for a YAML key, or None if the key is unknown.

    The type includes its constraints.
    """
    current: Any = model
    for part in strip_union_tags(loc):
        current = get_entry_type(current, part)
    return current


def get_entry_type(annotation: Any, part: str | int) -> Any:
    """Return the type of one entry within a container or model type, or None if there is none."""
    for model in iter_model_types(annotation):
        if part in (fields := get_model_fields(model)):
            return get_annotated_type(fields[str(part)])
        if model.model_config.get("extra") == "allow":
            return get_type_hints(model, include_extras=True)["__pydantic_extra__"].__args__[1]
    containers = dict if isinstance(part, str) else (tuple, list)
    place = 1 if isinstance(part, str) else 0
    entries = tuple(
        inner.__args__[place]
        for inner in iter_union_members(annotation)
        if isinstance(origin := getattr(inner, "__origin__", None), type) and issubclass(origin, containers)
    )
    # There can be several types, because values by time of day and values by day are both mappings.
    return Union[entries] if entries else None  # noqa: UP007 -- | cannot unpack a tuple of types


def get_type_fields(kind: Any) -> dict[str, FieldInfo]:
    """Return the fields of the models that a type allows."""
    return {key: field for model in iter_model_types(kind) for key, field in get_model_fields(model).items()}
