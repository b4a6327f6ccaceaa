"""The signs of a scenario's changes, whose paths can lead into a map, the market or the behaviour."""

from __future__ import annotations

from typing import Any

from pydantic import BaseModel

from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import Patch
from journeysim.journey.schema.signs import Adjustment, drop_idle_signs, holds_adjustment, read_adjustment
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.settings import MarketFile


def find_adjustment(path: str, value: Any) -> Adjustment | None:
    """Return the relative change that a single value means at a path, or None if it is a new value."""
    return read_adjustment(*_find_section(path), value)


def is_relative(path: str, value: Any) -> bool:
    """Return whether a change builds on the old value, as a whole or in one of its entries."""
    return find_adjustment(path, value) is not None or holds_adjustment(*_find_section(path), value)


def to_saved_value(path: str, value: Any) -> Any:
    """Return the value of a change without the plus signs that mean nothing, as in ``{score: +0.3}``."""
    return drop_idle_signs(*_find_section(path), value)


def _find_section(path: str) -> tuple[type[BaseModel], list[str]]:
    match parts := Patch(path, None).parts:
        case ["market", *rest]:
            return MarketFile, rest
        case ["behaviour", *rest]:
            return Behaviour, rest
        case ["branches", _, *rest]:
            return Journey, rest
    return Journey, parts
