"""The state of the compiled scheduler of open cases, and the structs that it exchanges; see case_rules.h."""

from __future__ import annotations

import weakref
from enum import IntEnum
from typing import Any, NoReturn

import numpy as np
from numpy.typing import NDArray

from journeysim.compiled.binding import Struct, call, make_struct_dtype

WAIT_RULE_DTYPE, CASE_STEP_DTYPE, NEED_LIMITS_DTYPE, TEAM_DTYPE = map(
    make_struct_dtype, ("WaitRule", "CaseStep", "NeedLimits", "FileTeam")
)
STAFF_CHANGE_DTYPE, CHANNEL_SPAN_DTYPE, CONTACT_DTYPE = map(
    make_struct_dtype, ("StaffChange", "ChannelSpan", "CaseContact")
)


class CaseMap(Struct):
    """What a map says about cases, beyond its `EngineInputs`."""


class CaseDayInputs(Struct):
    """One open day's map, hours and date, and the arrays for its counts."""


class CaseVisits(Struct):
    """The visits of a day and their steps."""


class CaseResult(IntEnum):
    """The lists in which the scheduler leaves its results."""

    MORNING_CONTACTS, COMING_CONTACTS, CANCELLED_CONTACTS, WAITS, LEGS, REACHED, FILE_WORK, COSTS = range(8)


class WaitEvent(IntEnum):
    """What a record of `CaseResult.WAITS` reports."""

    BEGINS, ENDS_IN_MORNING, ENDS_NOW, ENDS_CASE, STAYS_OPEN = range(5)


_RESULT_DTYPES = (
    *[np.dtype(np.int64)] * 3,
    *map(make_struct_dtype, ("WaitRecord", "CaseLeg")),
    np.dtype(np.uint8),
    *map(make_struct_dtype, ("FileWork", "FileCost")),
)


class CaseState:
    """Open cases in the memory of the C library: none at first, or a copy of another state's."""

    def __init__(self, original: CaseState | None = None) -> None:
        self._handle = call("copy_cases", 0 if original is None else original._handle)
        self._buffer = np.empty(1 << 12, np.uint8)
        weakref.finalize(self, call, "free_cases", self._handle).atexit = False

    def __reduce__(self) -> NoReturn:
        raise TypeError("open cases cannot leave their process; copy them with CaseState(original)")

    def call(self, name: str, *arguments: Any) -> int:
        """Call a function of case_scheduler.c on this state."""
        return call(name, self._handle, *arguments)

    def take(self, kind: CaseResult) -> NDArray[Any]:
        """Remove and return one kind of result. Contacts come as a flat array of their fields."""
        while (size := call("take_case_results", self._handle, kind, self._buffer, self._buffer.size)) > (
            self._buffer.size
        ):
            self._buffer = np.empty(2 * size, np.uint8)
        return np.frombuffer(self._buffer[:size].tobytes(), _RESULT_DTYPES[kind])
