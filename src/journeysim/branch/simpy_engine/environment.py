"""A SimPy environment in which simultaneous timeouts are processed in the order of rule 11.

The clock is in minutes after midnight. A tick is 2**-20 minutes, so a float holds every time exactly.

Every rank below is greater than SimPy's own priorities. Whatever a timeout sets in motion (granted requests,
conditions, interrupts and new processes) is therefore complete before the next timeout is processed.
"""

from __future__ import annotations

from simpy import Environment, Event, Process, Timeout
from simpy.core import SimTime
from simpy.events import NORMAL, EventPriority, ProcessGenerator

from journeysim.utils.units import TICKS_PER_MINUTE

# Rule 11: the order of timeouts within one tick. The visit's id within its day is added to break ties.
SETTLED = 2  # everybody has reacted to what has just happened
WATCH = 3  # users' processes check the conditions that they wait for
CLOSING = 4
CAPACITY = 5
USER = 6  # a plain ``env.timeout()``, which only users' own processes create
END_OF_SERVICE = 2 << 48
TIMER = 3 << 48
END_OF_PATIENCE = 4 << 48
ARRIVAL = 5 << 48


class RankedTimeout(Timeout):
    """A timeout that is processed before simultaneous timeouts with a greater rank."""

    def __init__(self, env: Environment, delay: float, rank: int) -> None:
        self.rank = EventPriority(rank)
        super().__init__(env, delay)


class BranchEnvironment(Environment):
    """The environment of one day."""

    def __init__(self, start: int) -> None:
        super().__init__(start / TICKS_PER_MINUTE)

    def at(self, tick: int, rank: int) -> RankedTimeout:
        """Return a timeout that ends at a given tick."""
        return RankedTimeout(self, tick / TICKS_PER_MINUTE - self.now, rank)

    def schedule(self, event: Event, priority: EventPriority = NORMAL, delay: SimTime = 0) -> None:
        """Schedule an event, using a timeout's rank as its priority."""
        if type(event) is RankedTimeout:
            priority = event.rank
        Environment.schedule(self, event, priority, delay)

    def start(self, generator: ProcessGenerator) -> Process:
        """Start a process whose exceptions end the run unchanged. SimPy itself would raise a copy."""
        process = Process(self, generator)
        process.callbacks.append(_raise_if_failed)
        return process


def _raise_if_failed(process: Event) -> None:
    if isinstance(error := process.value, BaseException):
        raise error
