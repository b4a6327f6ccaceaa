"""Conversion of Python objects in a scenario, such as ranges, arrays and graphs, to plain YAML data."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, MappingView, Sequence
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import Any

from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.errors import InputError, preview_value
from journeysim.journey.load import require_unedited
from journeysim.journey.patching.changes import build_patches
from journeysim.journey.schema.forms.sketch import to_short_map
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import Patch, to_plain_data
from journeysim.journey.yaml.document import Document
from journeysim.journey.yaml.scalars import MAX_COUNT
from journeysim.language import lazy_format
from journeysim.market.network.conversion import attach_networks
from journeysim.tables.plain_text import normalise_text

Changes = Mapping[str, Any] | Iterable[str]
"""Changes for all options: new values by path, or ``PATH=VALUE`` strings as for ``--set``."""


def convert_value(value: Any) -> Any:
    """Convert a Python value to plain YAML data, leaving unsupported types for validation to reject.

    Raises
    ------
    InputError
        If an iterable is infinite, or longer than any list that a scenario allows, or for custom rules.
    """
    if isinstance(value, OwnRules):
        name = type(value).__name__
        hint = lazy_format('pass them as rules={0}(), or for one variant as rules={{"NAME": {0}()}}', name)
        raise InputError.at(name, "custom rules cannot stand in a scenario", hint=hint)
    with suppress(ValueError):
        return to_plain_data(value)
    if isinstance(value, Mapping):
        return {normalise_text(str(key)): convert_value(inner) for key, inner in value.items()}
    if isinstance(value, Path):
        return str(value)
    is_collection = isinstance(value, Sequence | set | frozenset | Iterator | MappingView)
    if (is_collection and not isinstance(value, str | bytes)) or getattr(value, "ndim", None) == 1:
        return [convert_value(inner) for inner in _list_values(value)]
    return value


def _list_values(values: Iterable[Any]) -> list[Any]:
    listed = list(islice(values, MAX_COUNT + 1))
    if len(listed) > MAX_COUNT:
        raise InputError.at(type(values).__name__, lazy_format("at most {} values are allowed", MAX_COUNT))
    if not isinstance(values, set | frozenset):
        return listed
    # Sort sets, because the order of the options must not depend on hash order.
    with suppress(TypeError):
        return sorted(listed)
    return sorted(listed, key=repr)


def convert_settings(settings: Mapping[str, Any], attached: dict[str, bytes]) -> dict[str, Any]:
    """Convert scenario settings from Python objects to plain YAML data.

    The data files of any networks are added to ``attached``.
    """
    if isinstance(grid := settings.get("grid"), Mapping):
        settings = {**settings, "grid": {path: _list_levels(levels) for path, levels in grid.items()}}
    written: dict[str, Any] = convert_value(attach_networks(settings, attached))
    return written


def _list_levels(levels: Any) -> Any:
    """Return the values to try for one parameter, converting iterables to lists."""
    is_single = isinstance(levels, str | bytes | Mapping) or getattr(levels, "ndim", None) == 0
    return _list_values(levels) if isinstance(levels, Iterable) and not is_single else levels


def build_document(scenario: Mapping[str, Any]) -> Document:
    """Convert a scenario or a journey map that is given as a dict to a `Document`.

    A scenario's ``journey`` can be a loaded map.
    """
    attached: dict[str, bytes] = {}
    journey = scenario.get("journey")
    if "scenario" not in scenario and "touchpoints" in scenario:
        return Document(convert_value(scenario), "<map>", Path())
    if not isinstance(journey, Journey):
        data = convert_settings({"scenario": "What if", **scenario}, attached)
        return Document(data, "", Path(), attached=attached)
    require_unedited(journey)
    plan = to_short_map(journey.document)
    data = convert_settings({"scenario": "What if", **scenario, "journey": {}}, attached)
    marks = {("journey", *loc): mark for loc, mark in plan.marks.items()}
    return Document(data | {"journey": plan.data}, "", plan.folder, marks, attached=attached)


def convert_changes(
    changes: object, attached: dict[str, bytes], argument: str = "changes"
) -> tuple[str | Patch, ...]:
    """Convert changes given as Python objects to a tuple of `Patch` objects or strings.

    Any network files are added to ``attached``.

    Raises
    ------
    InputError
        If the changes are neither a mapping nor strings.
    """
    if isinstance(changes, Mapping):
        written = convert_settings(changes, attached)
        return tuple(build_patches(written, argument))
    listed = tuple(changes) if isinstance(changes, Iterable) and not isinstance(changes, str) else (changes,)
    if not all(isinstance(each, str) for each in listed):
        problem = "a mapping of paths to values is required"
        raise InputError.at(
            argument, problem, preview_value(listed), 'for example {"staff.tellers.count": 5}'
        )
    return listed
