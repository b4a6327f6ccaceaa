"""The value that a relative change makes of a number, a duration or a schedule of numbers."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from journeysim.errors import preview_value
from journeysim.journey.patching.paths import (
    PathError,
    can_differ_by_day,
)
from journeysim.journey.schema.distributions import (
    scale_duration,
)
from journeysim.journey.schema.field_types import get_type_fields
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.signs import (
    Adjustment,
    is_single_duration,
    parse_sign,
    read_adjustment,
)
from journeysim.journey.schema.touchpoints import ROUTE_KEYS
from journeysim.journey.yaml.document import (
    Loc,
)
from journeysim.journey.yaml.scalars import (
    as_calendar_days,
    parse_duration,
    parse_percentage,
)
from journeysim.language import gettext_noop, lazy_format
from journeysim.utils.units import MINUTES_PER_DAY

_NUMBER_AND_UNIT = re.compile(r"([0-9]+(?:\.[0-9]+)?)(\D*)")
_ZERO_IF_UNSET = frozenset({"service_time", "wrap_up", "head_start", "break", "extra_wait", "lateness"})
"""The durations whose absence means that no time passes. Others are unlimited or inherited."""


def apply_adjustment(change: Adjustment, old: Any, default: float | str | None = None, loc: Loc = ()) -> Any:
    """Return a value, or its default if it is unset, after a relative change; or raise `PathError`.

    An unset wrap-up or delay counts as 0, so a duration can be added to it. An unset limit, such as
    ``acceptable_wait``, has nothing to add to and is refused, as is a percentage that leaves a fraction where
    a whole number is required.
    """
    if old is None and (default or change.factor is None):  # a percentage of 0 would change nothing
        old = default
    if change.factor is not None:
        return scale_value(old, change.factor, can_differ_by_day(loc) or can_differ_by_day(loc[:-1]))
    if change.amount is None:
        is_zero = old is None and _is_zero_if_unset(loc)
        return change.text.removeprefix("+") if is_zero else _add_durations(old, change.text)
    if isinstance(old, str):
        return change.text  # validation asks for the unit
    return round(old + change.amount, 12) if type(old) in (int, float) else add_to_value(old, change.amount)


def _is_zero_if_unset(loc: Loc) -> bool:
    keys = [key for key in loc if key not in ("mean", "constant", "once_per_visit")]
    is_route = any(key in ROUTE_KEYS for key in keys)
    return bool(keys) and (keys[-1] in _ZERO_IF_UNSET or (keys[-1] == "after" and is_route))


def add_to_new_value(path: Sequence[str], value: Any, amount: str) -> Any:
    """Return a patch's value after a relative change, or None unless both sides are plain new values."""
    if (change := parse_sign(amount)) is None or read_adjustment(Journey, path, value):
        return None
    if (share := parse_percentage(value)) is not value:
        new = add_to_new_value(path, share, amount)
        return new if new is None or new < 0 else f"{100 * new:.10g}%"  # a sign would make it a change
    if isinstance(value, int | float) or is_single_duration(value):
        with suppress(PathError):
            new = apply_adjustment(change, value)
            return None if read_adjustment(Journey, path, new) else new
    return None


def get_default(kind: Any, key: str | int) -> float | str | None:
    """Return the default of a model's key as one would write it, if it is a number or a duration."""
    field = get_type_fields(kind).get(str(key))
    if field is None or not isinstance(field.default, int | float):
        return None
    is_duration = any(getattr(each, "func", None) is parse_duration for each in field.metadata)
    return f"{field.default:g} min" if is_duration else field.default


def _add_durations(old: Any, amount: str) -> str:
    if not is_single_duration(old):
        found = "" if old is None else preview_value(old)
        raise PathError("there is no duration to add to", found, "set the whole value instead")
    days = as_calendar_days(old)
    more_days = as_calendar_days(amount)
    if days and more_days:
        return f"{(parse_duration(days) + parse_duration(more_days)) / MINUTES_PER_DAY:.10g} working days"
    if days or more_days:
        raise PathError("working days cannot be added to other units", old, "use the same unit for both")
    return f"{parse_duration(old) + parse_duration(amount):.10g} min"


def scale_value(old: Any, factor: float, by_day: bool) -> Any:
    """Multiply a setting by a factor.

    The setting can be a number, a duration or a schedule of numbers.
    """
    if by_day and isinstance(old, dict) and "file" not in old:
        return {key: scale_value(inner, factor, by_day) for key, inner in old.items()}
    if isinstance(old, str) and (match := _NUMBER_AND_UNIT.fullmatch(old)):
        return f"{float(match[1]) * factor:.10g}{match[2]}"
    if is_single_duration(old):  # with a sign, as in a lateness of -2 min
        return scale_duration(old, factor)
    if isinstance(old, bool) or not isinstance(old, int | float):
        raise PathError(
            "a percentage change needs an existing number",
            lazy_format("nothing") if old is None else preview_value(old),
            "give the path of a number",
        )
    new = float(f"{old * factor:.10g}")
    return int(new) if isinstance(old, int) and new.is_integer() else new


def add_to_value(old: Any, amount: float) -> Any:
    """Add an amount to a numeric setting, without letting the result fall below 0.

    The setting can be a number or a mapping of numbers by day and time.
    """
    if isinstance(old, dict) and "file" not in old:
        return {key: add_to_value(inner, amount) for key, inner in old.items()}
    if isinstance(old, dict) and isinstance(amount, int):
        return {**old, "more": old.get("more", 0) + amount}
    if isinstance(old, bool) or not isinstance(old, int | float):
        problem = (
            gettext_noop("there is no number to subtract from")
            if amount < 0
            else gettext_noop("there is no number to add to")
        )
        raise PathError(problem, lazy_format("nothing") if old is None else preview_value(old))
    return old + amount if amount > 0 else max(old + amount, 0)
