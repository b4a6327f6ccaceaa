"""A cache key that identifies large objects by identity, without comparing their contents."""

from __future__ import annotations

from operator import is_
from typing import Any


class IdentityKey:
    """A cache key that compares objects by identity instead of by value."""

    __slots__ = ("objects",)

    def __init__(self, *objects: Any) -> None:
        self.objects = objects

    def __hash__(self) -> int:
        return hash(tuple(map(id, self.objects)))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, IdentityKey) and all(map(is_, self.objects, other.objects))
