"""The processes that drive a branch day: arrivals, rosters and closing time."""

from __future__ import annotations

from simpy.events import ProcessGenerator

from journeysim.branch.simpy_engine.customer import customer
from journeysim.branch.simpy_engine.environment import (
    ARRIVAL,
    CAPACITY,
    CLOSING,
    SETTLED,
    BranchEnvironment,
)
from journeysim.branch.simpy_engine.resource import BranchDay
from journeysim.branch.simpy_engine.state import SKIPPED, VisitState


def simulate_day(branch: BranchDay) -> list[VisitState]:
    """Simulate a day to its end and return its visits."""
    env = branch.env
    for process in (closing, roster, arrivals):
        env.start(process(env, branch))
    env.run()
    branch.end_day()
    return branch.visits


def arrivals(env: BranchEnvironment, branch: BranchDay) -> ProcessGenerator:
    """Start a process for each customer who arrives (rule 1)."""
    for visit in branch.first_visits:
        yield env.at(visit.arrival_tick, ARRIVAL + visit.order)
        visit.process = env.start(customer(env, branch, visit))


def roster(env: BranchEnvironment, branch: BranchDay) -> ProcessGenerator:
    """Start and end shifts, and break and repair machines (rules 4 and 9)."""
    for tick in sorted(branch.changes):
        yield env.at(tick, CAPACITY)
        branch.change_capacity(branch.changes[tick])
        yield from wave_on(env, branch)


def wave_on(env: BranchEnvironment, branch: BranchDay) -> ProcessGenerator:
    """Let customers, one at a time, skip an optional touchpoint that no longer has staff (rule 4)."""
    for queue in branch.queues:
        while queue.is_unstaffed and (visit := branch.find_first_waiting(queue, branch.waits_for_courtesy)):
            branch.dequeue(visit)
            visit.process.interrupt(SKIPPED)
            yield env.at(branch.now, SETTLED)


def closing(env: BranchEnvironment, branch: BranchDay) -> ProcessGenerator:
    """Close the doors, and send waiting customers home unless the map serves them after closing (rule 8)."""
    yield env.at(branch.plan.day.closes, CLOSING)
    if not branch.plan.serves_after_close:
        branch.is_sending_home = True
        branch.send_home()
