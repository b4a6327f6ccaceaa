"""Finding the place in a document that the path of a change names."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from journeysim.errors import suggest_name
from journeysim.journey.patching.staff_counts import (
    is_staff_count,
)
from journeysim.journey.schema.field_types import (
    get_entry_type,
    get_type_fields,
)
from journeysim.journey.schema.forms.other_forms import (
    ONLY_RULE,
    is_time_range,
)
from journeysim.journey.schema.forms.sketch import (
    DAILY_ARRIVALS,
    HOURLY_ARRIVALS,
)
from journeysim.journey.schema.touchpoints import ROUTE_KEYS, Queue
from journeysim.journey.yaml.document import (
    Loc,
    format_loc,
    get_nested,
)
from journeysim.journey.yaml.scalars import (
    is_time_like,
)
from journeysim.language import lazy_format


class PathError(Exception):
    """An error raised when a patch cannot be applied at its path."""

    def __init__(self, problem: str, found: str = "", hint: str = "", unknown: Loc = ()) -> None:
        super().__init__(problem)
        self.unknown = unknown  # the path up to its first unknown key
        self.parts = (problem, found, hint)


def locate(data: Any, parts: Sequence[str]) -> Loc:
    """Return the location of a path, with the index of each rule that it names."""
    loc: Loc = ()
    for part in parts:
        section = get_nested(data, loc)
        loc = (*loc, _find_rule_index(section, part, loc) if isinstance(section, list) else part)
    return loc


def resolve_path_part(current: Any, kind: Any, part: str, loc: Loc, *, last: bool) -> str | int:
    """Return the dictionary key or list index that one part of a path refers to."""
    if isinstance(current, list):
        return _find_rule_index(current, part, loc)
    if part in current or part in get_type_fields(kind):
        return part
    if get_entry_type(kind, part) is None:
        raise PathError("unknown path", part, unknown=(*loc, part))
    if not last:
        replace_all = (
            lazy_format("set the whole of {}, such as 08:30-18:00", part)
            if loc == ("hours",)
            else lazy_format("set the whole of {}", part)
        )
        raise PathError(
            "unknown path",
            part,
            replace_all if loc == ("hours",) else suggest_name(part, current) or replace_all,
        )
    return part


def _find_rule_index(rules: list[Any], part: str, loc: Loc) -> int:
    """Return the list index of a routing rule, looked up by its name, ``to`` or ``outcome`` value."""
    if loc[-1] not in ROUTE_KEYS:
        raise PathError(
            lazy_format("the entries of {} have no names", format_loc(loc)),
            part,
            "set the whole list instead",
        )
    if part == ONLY_RULE and len(rules) == 1:
        return 0
    entries = [rule if isinstance(rule, dict) else {} for rule in rules]
    for key in ("name", "to", "outcome"):
        positions = [number for number, rule in enumerate(entries) if rule.get(key) == part]
        if len(positions) == 1:
            return positions[0]
        if positions:
            raise PathError("several rules match", part, "give the rule a name and use that name in the path")
    names = [str(rule.get("name") or rule.get("outcome") or rule.get("to")) for rule in entries]
    known = [name for rule, name in zip(entries, names, strict=True) if isinstance(rule.get("to"), str)]
    hint = (
        "use the rule's name or its `to` instead of a number"
        if part.isdigit()
        else suggest_name(part, known) or "give the rule a name and use that name in the path"
    )
    raise PathError("unknown rule", part, hint)


def can_differ_by_day(loc: Loc) -> bool:
    """Return whether a journey map setting may have different values on different days."""
    is_ticket_limit = len(loc) == 3 and loc[0] == "queues" and loc[2] in Queue.list_keys("by_day")
    return loc in (("hours",), DAILY_ARRIVALS, HOURLY_ARRIVALS) or is_staff_count(loc) or is_ticket_limit


def prepare_day_entry(section: dict[str, Any], key: str, day: str, *, removing: bool) -> None:
    """Expand a setting into one value per kind of day, so that a single day can be changed."""
    if key == "count" and section.keys() & {"shifts", "people"} and not section["count"]:
        raise PathError(
            "this group has shifts instead of a count",
            hint="set the whole count, or write +1 to add one employee",
        )
    if not removing:
        section[key] = _to_value_by_day(section[key], day)


def _to_value_by_day(value: Any, key: str) -> Any:
    """Convert a constant setting to ``{every day: value}``, so that single days can be overridden."""
    own_keys = ("open", "close", "at_close", "before_close", "file", "sheet", "day", "time", "count")
    if is_time_range(key) and isinstance(value, int | float):
        return {"00:00": value}
    if is_time_like(key) or is_time_range(key) or key in own_keys:
        return value
    if not isinstance(value, dict) or "before_close" in value:
        return {"every day": value}
    if "open" in value:
        at_close = {name: inner for name, inner in value.items() if name == "at_close"}
        return {"every day": {name: inner for name, inner in value.items() if name != "at_close"}, **at_close}
    return {"every day": value} if value and all(map(is_time_like, value)) else value
