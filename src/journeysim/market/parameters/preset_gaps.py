"""Completion of a user's behaviour with the values of its preset."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from copy import deepcopy
from dataclasses import replace
from itertools import islice
from typing import Any

from pydantic import BaseModel

from journeysim.journey.yaml.document import Document, Loc, format_loc, get_nested
from journeysim.market.parameters.behaviour import MAX_UNCERTAIN_PARAMETERS, Behaviour
from journeysim.migration.presets import ADDED_EFFECTS

METADATA_KEYS = frozenset({"behaviour", "description", "preset", "known"})
"""Keys that describe a behaviour instead of holding its parameters."""


def has_all_sections(behaviour: object) -> bool:
    """Return whether the behaviour settings contain every required section.

    This is true of the scenario of a saved run.
    """
    sections = {
        name
        for name, field in Behaviour.model_fields.items()
        if field.is_required()
        and isinstance(field.annotation, type)
        and issubclass(field.annotation, BaseModel)
    }
    return isinstance(behaviour, dict) and sections <= behaviour.keys()


def fill_from_preset(behaviour: Document, preset: Document) -> tuple[Document, tuple[str, ...]]:
    """Fill in missing customer behaviour parameters from a preset.

    The key paths of the added parameters are returned too.
    """
    missing = tuple(_find_missing_keys(behaviour.data, preset.data, ()))
    if not missing:
        return behaviour, ()
    data = _merge_with_preset(behaviour.data, preset.data)
    if isinstance(own := behaviour.data.get("parameter_sampling"), dict):
        # The user's uncertain parameters take priority over new ones from the preset. The preset's order is
        # preserved, because a parameter's position determines its sampled value.
        uncertain = dict(islice(data["parameter_sampling"].items(), max(MAX_UNCERTAIN_PARAMETERS, len(own))))
        data["parameter_sampling"] = {
            name: uncertain[name] for name in preset.data["parameter_sampling"] if name in uncertain
        } | uncertain
    places = {loc: place for loc, place in preset.marks.items() if get_nested(behaviour.data, loc) is None}
    return replace(behaviour, data=data, marks={**places, **behaviour.marks}), tuple(map(format_loc, missing))


def _find_missing_keys(behaviour: Any, preset: Mapping[str, Any], loc: Loc) -> Iterator[Loc]:
    """Yield the location of each preset parameter that a user's behaviour file lacks."""
    for key, value in preset.items():
        if not loc and key in METADATA_KEYS:
            continue
        if isinstance(value, dict):
            if isinstance(inner := behaviour.get(key, {}), dict):
                yield from _find_missing_keys(inner, value, (*loc, key))
        elif key not in behaviour:
            yield (*loc, key)


def _merge_with_preset(behaviour: Mapping[str, Any], preset: Mapping[str, Any]) -> dict[str, Any]:
    """Fill in the behaviour parameters that the user left out with a preset's values.

    The user's keys come first, in their original order.
    """
    combined = {
        key: _merge_with_preset(value, preset[key])
        if isinstance(value, dict) and isinstance(preset.get(key), dict)
        else value
        for key, value in behaviour.items()
    }
    return combined | {
        key: value for key, value in preset.items() if key not in behaviour and key not in METADATA_KEYS
    }


def locate_effect_range(effect: Loc) -> Loc:
    """Return the key path of a parameter's uncertainty range in a customer behaviour file.

    The parameter is one of the `ADDED_EFFECTS`, and the path is within a behaviour.
    """
    return "parameter_sampling", "word_of_mouth", format_loc(effect)


def with_added_effects(behaviour: Document, preset: Document) -> Document:
    """Add default values for the parameters that an older customer behaviour file lacks.

    The behaviour must otherwise be complete. The parameters are listed in `ADDED_EFFECTS`, and both their
    values and their uncertainty ranges are copied from ``preset``.
    """
    data = deepcopy(behaviour.data)
    marks = dict(behaviour.marks)
    for effect in ADDED_EFFECTS:
        if get_nested(data, effect) is not None:
            continue
        for loc in (effect, locate_effect_range(effect)):
            section = get_nested(data, loc[:-1])
            value = get_nested(preset.data, loc)
            if isinstance(section, dict) and value is not None and loc[-1] not in section:
                section[loc[-1]], marks[loc] = value, preset.marks[loc]
    return replace(behaviour, data=data, marks=marks)


def remove_parameters(document: Document, removed: frozenset[Loc]) -> Document:
    """Return the behaviour settings with the given parameters removed.

    Sections that become empty are also removed.
    """

    def prune(data: Any, loc: Loc) -> Any:
        if not isinstance(data, dict):
            return data
        inner = {key: prune(value, (*loc, key)) for key, value in data.items() if (*loc, key) not in removed}
        return {key: value for key, value in inner.items() if value != {} or data[key] == {}}

    return replace(document, data=prune(document.data, ()))


def list_values(data: Mapping[str, Any], loc: Loc = ()) -> dict[str, Any]:
    """Return the values of a behaviour by their dotted paths."""
    values: dict[str, Any] = {}
    for key, value in data.items():
        inner = (*loc, key)
        values |= list_values(value, inner) if isinstance(value, dict) else {format_loc(inner): value}
    return values
