"""The clock of the open cases, and the events that are scheduled on it.

The clock counts ticks from day number 0, leaving out the gap in a market's day numbers. It cannot use dates,
because a market's warm-up repeats them.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from heapq import heappush
from typing import Any

from journeysim.branch.cases.reference.waits import WaitingCase

END, DEADLINE, CALL, ARRIVE, FINISH, ENQUIRE = range(6)
"""The kinds of event, in the order in which simultaneous ones happen: a case ends, its deadline passes, the
customer is asked to come, a delay is over, work on a file is done, and the customer wants news."""


@dataclass
class Timers:
    """The current time and a heap of events, each a tuple of tick, kind, serial number, case and subject."""

    now: int = 0
    serial: int = 0  # breaks ties between events, and between files that join a queue together
    heap: list[tuple[int, int, int, WaitingCase, Any]] = field(default_factory=list)

    def set(self, tick: int, kind: int, case: WaitingCase, subject: Any = None) -> None:
        """Schedule an event. It is ignored if the wait has ended by then."""
        self.serial += 1
        heappush(self.heap, (tick, kind, self.serial, case, subject))
