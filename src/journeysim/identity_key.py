"""Two ways to compare large objects: by identity, for caches, and by the contents of their arrays."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import fields
from operator import is_
from typing import Any

import numpy as np


class IdentityKey:
    """A cache key that compares objects by identity instead of by value."""

    __slots__ = ("objects",)

    def __init__(self, *objects: Any) -> None:
        self.objects = objects

    def __hash__(self) -> int:
        return hash(tuple(map(id, self.objects)))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, IdentityKey) and all(map(is_, self.objects, other.objects))


class EqualByContent:
    """A base for dataclasses with ``eq=False`` whose fields hold arrays, which ``==`` cannot compare."""

    def __hash__(self) -> int:
        return hash(tuple(value.shape for value in _list_values(self) if isinstance(value, np.ndarray)))

    def __eq__(self, other: object) -> bool:
        return type(self) is type(other) and all(map(_are_equal, _list_values(self), _list_values(other)))


def _list_values(instance: Any) -> list[Any]:
    return [getattr(instance, field.name) for field in fields(instance) if field.compare]


def _are_equal(one: Any, other: Any) -> bool:
    if isinstance(one, Mapping) and isinstance(other, Mapping):
        return one.keys() == other.keys() and all(_are_equal(one[key], other[key]) for key in one)
    if isinstance(one, np.ndarray) or isinstance(other, np.ndarray):
        return type(one) is type(other) and np.array_equal(one, other, equal_nan=True)
    return bool(one == other)
