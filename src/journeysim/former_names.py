"""Former names of modules, classes, functions and constants, which programs can still import.

The table covers the imports that released guides and notebooks use, and the names in the ``__all__`` of each
top-level package in version 0.4.1. A name that was renamed raises a `DeprecationWarning`; a name that only
moved does not. The package itself uses none of them.
"""

from __future__ import annotations

import importlib
import sys
import warnings
from collections.abc import Callable
from importlib.machinery import ModuleSpec
from types import ModuleType

FORMER_NAMES: dict[str, dict[str, str]] = {
    "branch": {
        "formulas": "branch.theory.formulas",
    },
    "experiment": {
        "Execution": "running:Execution",
        "Run": "answer:Run",
        "Scenario": "scenario:Scenario",
        "load_scenario": "scenario:load_scenario",
        "open_run": "answer:open_run",
        "run": "answer:run",
        "what_if": "scenario:what_if",
    },
    "market.market_metrics": {
        "reproduction": "market:reproduction",
    },
    "market.network": {
        "scale_free": "market.network.graph:scale_free",
        "small_world": "market.network.graph:small_world",
    },
}
"""The current ``module`` or ``module:name`` of each former name, relative to the package."""

_PREFIX = "journeysim."


def forward_former_names(module: str) -> Callable[[str], object]:
    """Return a ``__getattr__`` function that resolves the former names of a module."""

    def resolve(name: str) -> object:
        target = FORMER_NAMES[module.removeprefix(_PREFIX)].get(name)
        if target is None:
            raise AttributeError(f"module {module!r} has no attribute {name!r}")
        home, _, current = target.partition(":")
        imported = importlib.import_module(_PREFIX + home)
        if not current:
            return imported
        if current != name:
            message = f"{module}.{name} is deprecated; use {_PREFIX}{home}.{current}"
            warnings.warn(message, DeprecationWarning, stacklevel=2)
        return getattr(imported, current)

    return resolve


class FormerModuleFinder:
    """An import hook for modules that no longer have a file; Python tries it after its own finders."""

    def find_spec(self, fullname: str, *_: object) -> ModuleSpec | None:
        """Return the specification of a former module, or None for any other name."""
        if not fullname.startswith(_PREFIX):
            return None
        is_former = fullname.removeprefix(_PREFIX) in FORMER_NAMES or _find_moved_module(fullname)
        return ModuleSpec(fullname, self) if is_former else None  # type: ignore[arg-type]

    def create_module(self, _: ModuleSpec) -> None:
        """Use Python's default module object."""

    def exec_module(self, module: ModuleType) -> None:
        """Replace the empty module with the one that moved, or make it forward its former names."""
        name = module.__name__
        if moved := _find_moved_module(name):
            sys.modules[name] = importlib.import_module(_PREFIX + moved)
        else:
            names = list(FORMER_NAMES[name.removeprefix(_PREFIX)])
            vars(module).update(__all__=names, __getattr__=forward_former_names(name))


def _find_moved_module(fullname: str) -> str | None:
    """Return the current name of a module that moved as a whole, or None."""
    package, _, name = fullname.removeprefix(_PREFIX).rpartition(".")
    target = FORMER_NAMES.get(package, {}).get(name)
    return None if target is None or ":" in target else target
