"""Pickles of a user's code that load as independent copies, in this process or in any other."""

from __future__ import annotations

import contextlib
import io
import marshal
import sys
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from functools import cached_property, lru_cache
from types import CodeType, ModuleType
from typing import Any

import cloudpickle

ModuleValues = Mapping[ModuleType, Mapping[str, object]]
"""Some attributes of each module, by name."""
_CACHED_FUNCTION = type(lru_cache(len))


def pickle_copy(value: object, homes: Collection[str] = (), modules: ModuleValues | None = None) -> bytes:
    """Return a pickle that needs none of the user's modules, and whose loading alters none of their classes.

    Parameters
    ----------
    homes : the names of the modules whose functions and classes are copied, like those of a notebook.
    modules : the modules to which the code refers, which are copied with the given attributes.
    """
    with contextlib.ExitStack() as stack, io.BytesIO() as file:
        for name in (sys.modules.keys() & homes) - cloudpickle.list_registry_pickle_by_value():
            cloudpickle.register_pickle_by_value(sys.modules[name])
            stack.callback(cloudpickle.unregister_pickle_by_value, sys.modules[name])
        _CopyPickler(file, homes, modules or {}).dump(PickledCall(_fill_modules, (value, modules or {})))
        return file.getvalue()


def reduce_value(value: Any) -> str | tuple[Any, ...]:
    """Return how a value is rebuilt, in the form of ``__reduce__``. A cache is rebuilt empty."""
    if isinstance(value, _CACHED_FUNCTION):
        return _add_cache, (value.__wrapped__, value.cache_parameters())
    if isinstance(value, cached_property):
        return type(value), (value.func,), {"attrname": value.attrname}
    reducer = cloudpickle.Pickler.dispatch_table.get(type(value))
    parts: str | tuple[Any, ...] = reducer(value) if reducer else value.__reduce_ex__(4)
    return parts


@dataclass(frozen=True)
class PickledCall:
    """An object that is unpickled as the result of a call."""

    function: Callable[..., object]
    arguments: tuple[object, ...]

    def __reduce__(self) -> tuple[object, ...]:
        return self.function, self.arguments


class _CopyPickler(cloudpickle.Pickler):  # type: ignore[misc]
    """The pickler of `pickle_copy`."""

    def __init__(self, file: io.BytesIO, homes: Collection[str], modules: ModuleValues) -> None:
        super().__init__(file)
        self._homes, self._modules = homes, modules
        # A copied module and its copied functions must see the same variables.
        self.globals_ref.update({id(vars(module)): PickledCall(vars, (module,)) for module in modules})

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, ModuleType) and value in self._modules:
            return ModuleType, (value.__name__,)
        if isinstance(value, CodeType):  # cloudpickle would drop the file's name, which errors must show
            return marshal.loads, (marshal.dumps(value),)
        if isinstance(value, cached_property) or (
            isinstance(value, _CACHED_FUNCTION) and value.__module__ in self._homes
        ):
            return reduce_value(value)
        parts = super().reducer_override(value)
        if not isinstance(value, type) or parts is NotImplemented or not parts[2:]:
            return parts
        # cloudpickle tags a class, and on loading overwrites the methods of the class with that tag, freezing
        # their global variables. Only an exception keeps its tag, so that the user can still catch it.
        if issubclass(value, BaseException):
            return *parts[:-1], _add_missing_attributes
        build, (*arguments, _tag, extra), *state = parts
        return build, (*arguments, None, extra), *state


def _fill_modules(value: object, modules: ModuleValues) -> object:
    """Complete the copied modules, which start empty because they can refer to each other."""
    for module, attributes in modules.items():
        vars(module).update(attributes)
    return value


def _add_cache(function: Callable[..., object], parameters: Mapping[str, Any]) -> object:
    return lru_cache(**parameters)(function)


def _add_missing_attributes(owner: type, state: tuple[Mapping[str, object], object]) -> None:
    for name, value in state[0].items():
        if name not in vars(owner):
            setattr(owner, name, value)
