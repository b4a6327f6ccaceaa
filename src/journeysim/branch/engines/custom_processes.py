"""Users' SimPy processes on their way through a run: their checks and their names.

Processes are attached to the run's `OwnRules`, so they go wherever custom rules go: to worker processes, into
a market and into the id of a saved run. ``simpy_engine/user_processes`` runs them.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterator, Mapping, Sequence
from copy import copy
from dataclasses import dataclass, replace
from functools import partial
from numbers import Real
from types import FunctionType, MethodType
from typing import Any

from journeysim.branch.engines.custom_rules import OwnRules
from journeysim.errors import Problem, preview_value, suggest_name
from journeysim.language import gettext_noop, lazy_format

UserProcess = Callable[[Any, Any], Any]
"""A generator function ``(env, branch)``."""
Processes = Sequence[UserProcess] | Mapping[str, Sequence[UserProcess]]
"""The processes of all options, or those of each option by name."""

PROCESSES_ATTRIBUTE = "_attached_processes"
NOT_A_GENERATOR = gettext_noop("a list of generator functions (env, branch) is required")


@dataclass(frozen=True)
class AttachedProcesses:
    """The processes of a run, and the option and branch that are being simulated."""

    given: Processes = ()
    option: str = ""
    branch: str = ""  # empty if the bank has only one

    @property
    def selected(self) -> Sequence[UserProcess]:
        """The processes of the option that is being simulated."""
        return self.list_for(self.option)

    def list_for(self, option: str) -> Sequence[UserProcess]:
        """Return the processes of an option."""
        return self.given.get(option, ()) if isinstance(self.given, Mapping) else self.given

    def list_all(self) -> list[UserProcess]:
        """Return the processes of all options."""
        lists = self.given.values() if isinstance(self.given, Mapping) else [self.given]
        return [process for listed in lists for process in listed]


def get_processes(rules: OwnRules | None) -> AttachedProcesses:
    """Return the processes that are attached to custom rules, which may be none."""
    return getattr(rules, PROCESSES_ATTRIBUTE, AttachedProcesses())


def attach_processes(rules: OwnRules | None, processes: Processes | None) -> OwnRules | None:
    """Return a copy of the rules, or empty rules, with processes attached if there are any."""
    return _attach(rules, AttachedProcesses(processes or ()))


def select_processes(rules: OwnRules | None, **where: Any) -> OwnRules | None:
    """Return the rules for one ``option`` or ``branch``. Without processes, they are unchanged."""
    return _attach(rules, replace(get_processes(rules), **where))


def _attach(rules: OwnRules | None, processes: AttachedProcesses) -> OwnRules | None:
    if not processes.list_all():
        return rules
    rules = OwnRules() if rules is None else copy(rules)
    vars(rules)[PROCESSES_ATTRIBUTE] = processes  # the user's class may be frozen
    return rules


def check_processes(processes: Processes, options: Sequence[str]) -> Iterator[Problem]:
    """Yield a problem for each unknown option, and for whatever cannot be called with ``(env, branch)``."""
    if isinstance(processes, Mapping):
        for name in processes:
            if name not in options:
                hint = suggest_name(str(name), options)
                yield Problem("", 0, 0, "processes", lazy_format("no option is named {!r}", name), hint=hint)
    for listed in processes.values() if isinstance(processes, Mapping) else [processes]:
        if not isinstance(listed, list | tuple) or not all(map(_takes_env_and_branch, listed)):
            hint = "write processes=[manager], and set further arguments with functools.partial"
            yield Problem("", 0, 0, "processes", NOT_A_GENERATOR, preview_value(listed), hint)


def _takes_env_and_branch(process: Any) -> bool:
    try:
        inspect.signature(process).bind(None, None)
    except TypeError, ValueError:
        return False
    return True


def unwrap_process(process: Any) -> FunctionType | type:
    """Return the function, or else the class, whose code a process runs."""
    while isinstance(process, partial | MethodType):
        process = process.func if isinstance(process, partial) else process.__self__
    return process if isinstance(process, FunctionType | type) else type(process)


def name_process(process: UserProcess) -> str:
    """Return a name for reports that includes the process's settings, such as ``manager(length=5)``."""
    settings = _find_settings(process).items()
    shown = ", ".join(f"{name}={value}" for name, value in settings if isinstance(value, Real | str))
    return unwrap_process(process).__name__ + (f"({shown})" if shown else "")


def _find_settings(process: Any) -> dict[str, Any]:
    """Return the values that are bound to a partial function, a closure or an object."""
    if isinstance(process, partial):
        bound = inspect.signature(process.func).bind_partial(*process.args, **process.keywords)
        return _find_settings(process.func) | bound.arguments
    if isinstance(process, FunctionType):
        return dict(inspect.getclosurevars(process).nonlocals)
    return dict(getattr(getattr(process, "__self__", process), "__dict__", {}))
