"""Changes to a staff group's headcount, which a number, shifts or a roster file can give."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from pydantic import ValidationError

from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import StaffGroup
from journeysim.journey.schema.signs import (
    parse_staff_delta,
)
from journeysim.journey.yaml.document import (
    Loc,
    get_nested,
)
from journeysim.journey.yaml.scalars import (
    is_time_like,
)


def is_staff_count(loc: Loc) -> bool:
    """Return whether a location is a staff group's ``count``."""
    return loc[:1] == ("staff",) and loc[2:] == ("count",)


def parse_extra_staff(data: Any, parts: Sequence[str], change: Any) -> dict[str, int | None]:
    """Parse relative staffing changes that are given by day, such as ``+1`` on Mondays.

    This applies to a group without its own count on those days. The result is empty if ``change`` is not a
    relative change, or if it applies to ``count`` itself.
    """
    group, days = get_nested(data, parts[:2]), parts[3:]
    if not (is_staff_count(tuple(parts[:3])) and isinstance(group, dict)):
        return {}
    count = group.get("count")
    if days:
        lines = count if isinstance(count, dict) else {}
        is_counted = len(days) > 1 or days[0] in lines or ("file" in lines and days[0] == "more")
        change = {days[0]: change}
    elif isinstance(change, dict):
        is_counted = False
    else:
        is_counted = not follows_shifts(group)
        change = {"every day": change}
    people = {day: parse_staff_delta(number) for day, number in change.items()}
    is_other_change = is_counted or None in people.values() or any(map(is_time_like, people))
    return {} if is_other_change else people


def merge_staff_deltas(more: Any, by_day: Mapping[str, int | None]) -> dict[str, int]:
    """Add new headcount changes to the extra staff that a group already has on each day."""
    lines = dict(more) if isinstance(more, dict) else {"every day": more}
    return lines | {day: lines.get(day, 0) + (people or 0) for day, people in by_day.items()}


def convert_shifts_to_count(data: Any, group: dict[str, Any], name: str | int, key: str) -> None:
    """Replace a staff group's shifts with equivalent headcounts, so that a headcount can be edited.

    This is done only if ``key`` can then be set in ``count``.
    """
    try:
        count = Journey.model_validate(data).count_of(str(name))
    except ValidationError:
        return
    if count is not None and all(map(is_time_like, [key, *count] if is_time_like(key) else ())):
        clear_roster(group)
        group["count"] = count


def clear_roster(group: dict[str, Any]) -> None:
    """Remove all that says how many of a group are on duty."""
    for key in StaffGroup.list_keys("roster", "extra"):
        group.pop(key, None)


def has_recorded_roster(group: dict[str, Any]) -> bool:
    """Return whether a staff group has a roster file that overrides its planned shifts.

    Such a file has the key ``instead_of``.
    """
    count = group.get("count")
    return isinstance(count, dict) and "instead_of" in count


def follows_shifts(group: dict[str, Any]) -> bool:
    """Return whether shifts or contracts say who of a group is on duty, without a ``count`` of its own."""
    return bool(group.keys() & {"shifts", "people"}) and not has_explicit_count(group)


def has_explicit_count(group: dict[str, Any]) -> bool:
    """Return whether a staff group's headcount is set directly with the ``count`` key.

    A roster file that replaces the group's shifts does not count.
    """
    return group.get("count") is not None and not has_recorded_roster(group)
