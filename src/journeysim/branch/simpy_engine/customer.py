"""A customer as a SimPy process. Start reading the SimPy engine here.

All customers share one resource, `BranchDay`, which holds the queues and the staff and decides who is served
next. The numbered rules are in docs/explanation/branch-day.md.
"""

from __future__ import annotations

from collections.abc import Generator
from typing import Any, cast

from simpy import Event, Interrupt
from simpy.events import ProcessGenerator

from journeysim.branch.model.routing import LEAVE
from journeysim.branch.simpy_engine.environment import END_OF_SERVICE, BranchEnvironment
from journeysim.branch.simpy_engine.resource import BranchDay
from journeysim.branch.simpy_engine.state import CALLED, SKIPPED, VisitState, WaitOutcome


def customer(env: BranchEnvironment, branch: BranchDay, visit: VisitState) -> ProcessGenerator:
    """Take one customer from the door to the exit (rules 2 and 7)."""
    touchpoint = branch.enter(visit)
    while touchpoint > LEAVE:
        step = branch.begin_step(visit, touchpoint)
        try:
            outcome = yield from wait_for_turn(branch, visit)
        except Interrupt as interrupt:  # sent home, or the greeter has gone off duty
            outcome = cast("WaitOutcome", interrupt.cause)
        if outcome is CALLED:
            yield step.service
            touchpoint, keeps_server = branch.route_after_service(visit)
            branch.release(visit, touchpoint, keeps_server)
        elif outcome is SKIPPED:
            touchpoint = branch.skip_courtesy(visit)
        else:  # balked, rejected, reneged or closed
            touchpoint = branch.leave_unserved(visit, outcome)
    if visit in branch.next_visit:
        env.start(come_back(env, branch, visit))


def wait_for_turn(branch: BranchDay, visit: VisitState) -> Generator[Event, Any, WaitOutcome]:
    """Wait for a server, and return how the wait ended (rules 5, 13, 17 and 20)."""
    if visit.staying:  # the conversation goes on, so there is no queue
        request = branch.request_same_server(visit, visit.staying)
        if request.outcome is None:  # the server is helping somebody else
            yield request
        return CALLED
    refusal = branch.admit(visit)
    if refusal is None and (form := branch.start_extra_wait(visit)):
        if form not in (yield form | visit.patience):
            return branch.renege(visit)
        refusal = branch.finish_extra_wait(visit)
    if refusal is not None:
        return refusal
    request = branch.request(visit)
    if request.outcome is None:  # no server is free
        yield request.until(visit.patience)  # or, after accepting a callback, until called
    return branch.renege(visit) if request.outcome is None else request.outcome


def come_back(env: BranchEnvironment, branch: BranchDay, visit: VisitState) -> ProcessGenerator:
    """Bring back a member of a finite population, if the next visit falls before closing (rule 1)."""
    later = branch.next_visit[visit]
    tick = branch.now + later.arrival_tick - visit.arrival_tick
    if tick < branch.plan.day.closes:
        yield env.at(tick, END_OF_SERVICE + later.order)
        later.process = env.start(customer(env, branch, later))
