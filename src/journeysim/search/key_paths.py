"""The settings that a path means, so that the searches treat a key alike under each of its names."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from journeysim.journey.schema.forms.other_forms import ONLY_RULE, translate_path
from journeysim.journey.schema.forms.sketch import DAILY_ARRIVALS, HOURLY_ARRIVALS
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import split_path
from journeysim.journey.schema.touchpoints import ROUTE_KEYS
from journeysim.journey.yaml.document import get_entries, get_nested, overlaps_any
from journeysim.migration.keys import to_current_path
from journeysim.scenario.effects.values_in_effect import get_branch_maps
from journeysim.scenario.scenario import Option
from journeysim.search.parameters import ParameterLocation, find_rule


def resolve_path(option: Option | None, path: str, value: Any = 1) -> list[ParameterLocation]:
    """Return the settings that a change means, by their current and long names, in each branch concerned.

    For example, ``margin_per_year`` means the margin of each segment that has none of its own.

    Parameters
    ----------
    option : whose maps the path refers to. Without one, only former names are resolved.
    value : the new value, since ``staff.tellers`` means the count only if it is given a number.

    Raises
    ------
    ValueError
        If the path is malformed.
    """
    parts = split_path(to_current_path(path))
    typed = [ParameterLocation(tuple(parts))]
    if option is None or parts[0] in ("behaviour", "market"):
        return typed
    entry = ""
    if parts[0] == "branches" and len(parts) > 1:
        _, entry, *parts = parts
    found = [
        ParameterLocation(tuple(keys), branch)
        for branch, journey in get_branch_maps(option, entry).items()
        for keys in _resolve_in_map(journey, parts, value)
    ]
    return found or typed


def _resolve_in_map(journey: Journey, parts: list[str], value: Any) -> list[list[str]]:
    """Return the keys of a completed map that a path means."""
    data = journey.document.data
    parts = translate_path(data, parts, value)
    match parts:
        case ["touchpoints", step, route, name, *rest] if route in ROUTE_KEYS:
            return [[*parts[:3], _name_rule(journey, step, route, name), *rest]]
        case ["touchpoints", step, "patience", *rest]:
            queue = str(get_nested(data, ("touchpoints", step, "queue")))
            if _inherits(journey, ("queues", queue, "patience"), parts[:3]):
                return [["queues", queue, "patience", *rest]]
        case [key, *rest]:
            names = get_entries(data, "segments")
            if heirs := [name for name in names if _inherits(journey, ("segments", name, key), [key])]:
                return [["segments", name, key, *rest] for name in heirs]
    return [parts]


def _name_rule(journey: Journey, step: str, route: str, name: str) -> str:
    """Return the usual name of a routing rule, given any of its names or its number."""
    rules = journey.touchpoints[step].get_rules(route) if step in journey.touchpoints else ()
    index = find_rule(journey, step, route, name)
    if index is None and name.isdecimal():
        index = int(name) - 1
    if index is None or not 0 <= index < len(rules):
        return name
    usual = rules[index].name or rules[index].targets[0][0]
    if find_rule(journey, step, route, usual) == index:
        return usual
    return ONLY_RULE if len(rules) == 1 else str(index + 1)


def _inherits(journey: Journey, loc: tuple[str, ...], source: list[str]) -> bool:
    """Return whether the completion of a map has copied a value from another key."""
    implied = journey.document.implied.get(loc)
    if implied is None or implied.written is not None:
        return False
    return bool(implied.value == get_nested(journey.document.data, source))


def share_settings(option: Option | None, first: Mapping[str, Any], second: Mapping[str, Any]) -> bool:
    """Return whether two sets of new values by path change the same setting of an option."""
    settings = list(_list_settings(option, first))
    return any(overlaps_any(loc, settings) for loc in _list_settings(option, second))


def _list_settings(option: Option | None, changes: Mapping[str, Any]) -> Iterator[tuple[str, ...]]:
    for path, value in changes.items():
        for place in resolve_path(option, path, value):
            loc = place.loc
            if loc[:2] == DAILY_ARRIVALS:  # the same setting in another unit
                loc = (*HOURLY_ARRIVALS, *loc[2:])
            yield ("branches", place.branch, *loc) if place.branch else loc
