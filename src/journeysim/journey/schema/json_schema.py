"""JSON Schema of the YAML formats, made from their pydantic models for completion in editors.

What helps the YAML language server: no null (no key may be null), no titles made from key names (they hide
the descriptions), nothing beside the patterns of keys (or ``9:00`` is accepted), no limit on the number of
keys of a distribution (completion goes silent at it; that exactly one is set is `check`'s business).
"""

from __future__ import annotations

from typing import Any

from pydantic import BaseModel
from pydantic.json_schema import GenerateJsonSchema, JsonSchemaValue
from pydantic_core import core_schema

from journeysim.journey.schema.model import Journey


class _SchemaGenerator(GenerateJsonSchema):
    """pydantic's generator without null and without automatic titles."""

    def nullable_schema(self, schema: core_schema.NullableSchema) -> JsonSchemaValue:
        # A missing value is None in Python; in a file the key is left out and null is refused. pydantic's
        # MISSING does that by itself, but every reader of the code would have to learn it.
        return self.generate_inner(schema["schema"])

    def default_schema(self, schema: core_schema.WithDefaultSchema) -> JsonSchemaValue:
        if schema.get("default", 0) is None:
            return self.generate_inner(schema["schema"])
        return super().default_schema(schema)

    def sort(self, value: JsonSchemaValue, parent_key: str | None = None) -> JsonSchemaValue:  # noqa: ARG002
        # Keys stay in the order of the models, which is the order a person would write them in.
        return value


_KEYWORD_REPLACEMENTS = {
    # Bounds that pydantic leaves under its own names where a validator of ours stands before them.
    "ge": "minimum",
    "gt": "exclusiveMinimum",
    "le": "maximum",
    "lt": "exclusiveMaximum",
    # The forms of a value exclude one another, and editors explain a failed anyOf better.
    "oneOf": "anyOf",
}


def to_json_schema(model: type[BaseModel], title: str) -> dict[str, Any]:
    """JSON Schema (2020-12) of a file format.

    Parameters
    ----------
    model : pydantic model of the whole file.
    title : what the file is, as editors show it.
    """
    schema = _clean_schema(model.model_json_schema(schema_generator=_SchemaGenerator))
    return {"$schema": GenerateJsonSchema.schema_dialect, "title": title, **schema}


def build_journey_schema() -> dict[str, Any]:
    """JSON Schema (2020-12) of journey maps; ``schemas/journey.json`` is a copy of it."""
    return to_json_schema(Journey, "journeysim journey map")


def _clean_schema(node: Any, *, names: bool = False) -> Any:
    """Copy of a schema without titles; ``names`` says that the keys of ``node`` are keys of the format."""
    if isinstance(node, list):
        return [_clean_schema(inner) for inner in node]
    if not isinstance(node, dict):
        return node
    if names:
        return {key: _clean_schema(inner) for key, inner in node.items()}
    cleaned = {}
    for key, inner in node.items():
        if key in {"examples", "default", "enum", "const", "required"}:
            cleaned[key] = inner
        elif key == "description":
            cleaned[key] = " ".join(str(inner).split())
        elif key != "title":
            names = key in {"properties", "patternProperties", "$defs"}
            cleaned[_KEYWORD_REPLACEMENTS.get(key, key)] = _clean_schema(inner, names=names)
    if "patternProperties" in cleaned:
        cleaned["additionalProperties"] = False
    return cleaned
