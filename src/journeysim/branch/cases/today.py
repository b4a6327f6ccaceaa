"""One open day of the open cases: its map, the contacts that they cause, and what happened to them."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from typing import NamedTuple

from journeysim.branch.cases.arrival_profile import ArrivalProfile
from journeysim.branch.cases.case_draws import CaseDraws, compile_case_draws
from journeysim.branch.cases.contact_rows import Contact
from journeysim.branch.cases.file_steps import FileStep, Work
from journeysim.branch.cases.follow_ups import CasePath
from journeysim.branch.cases.legs import Wait
from journeysim.branch.cases.time_limits import TimeLimits
from journeysim.branch.cases.timing import Timing
from journeysim.branch.cases.waits import WaitingCase
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import BranchPlan
from journeysim.identity_key import IdentityKey
from journeysim.journey import Journey

VisitKey = tuple[int, int]
"""Identifies a visit by its case and its number within the case."""


class ClosedCase(NamedTuple):
    """A case that ended while the customer was away."""

    case: int
    person: int  # `ANONYMOUS` without a market, or if the customer has left the bank
    segment: int
    need: int
    outcome: int  # as in `CaseEndings`
    touchpoint: str  # where the funnel shows the ending
    cause: str  # the funnel's cause; empty if it is the outcome
    reached: frozenset[str]
    contacts: int
    days: int  # calendar days since the first contact
    delay_ratio: float  # the last wait divided by the acceptable wait; 0 if there is none
    is_late: bool  # whether it broke its promise
    is_felt: bool  # false if the customer has left the bank
    words: tuple[int, int]  # address of the random numbers for telling others about it
    wait: Wait


@dataclass
class CaseDay:
    """What happened to the open cases since the previous open day ended."""

    day: OpenDay
    midnight: int  # on the clock of `Timers`
    segments: tuple[str, ...]
    busy: list[int]  # by staff group, ticks of work on files
    promises: tuple[str, ...]  # the needs that have a promised time
    closed: list[ClosedCase] = field(default_factory=list)
    costs: list[tuple[float, int]] = field(default_factory=list)  # each with the age of its case in days
    work: list[Work] = field(default_factory=list)
    # By touchpoint: files ``joined``, ``done`` and ``cancelled``, the ``ticks`` that the finished ones took,
    # the ticks ``worked`` by employees, and the ``backlog`` at the end of the day. By need: cases
    # ``promised`` and closed ``in time``, and ``enquiries``, whose total has an empty name.
    counts: defaultdict[tuple[str, str], int] = field(default_factory=lambda: defaultdict(int))

    @property
    def number(self) -> int:
        """The number of the day."""
        return self.day.number

    @property
    def steps(self) -> list[FileStep]:
        """The day's work and endings as rows of the steps table."""
        return [each.to_step(self.day, self.midnight, self.segments) for each in self.work]


@dataclass(slots=True)
class Today:
    """The facts that both sides of a wait share on one day."""

    journey: Journey
    plan: BranchPlan
    day: OpenDay
    number: int  # the day on the clock of `Timers`
    midnight: int  # its first tick
    until: int  # the end of the day, in ticks after midnight; see `find_day_end`
    profile: ArrivalProfile
    timing: Timing
    limits: TimeLimits
    report: CaseDay
    earlier: dict[VisitKey, CasePath] = field(default_factory=dict)  # the path before each later contact
    enquiries: set[VisitKey] = field(default_factory=set)  # the visits that are status enquiries
    # coming, cancelled: contacts that the engine has yet to see, and enquiries that it must forget
    coming: list[Contact[int]] = field(default_factory=list)
    cancelled: list[VisitKey] = field(default_factory=list)
    must_stop: bool = False  # whether the clock must wait for the engine, because these affect open cases
    _draws: dict[tuple[int, int], CaseDraws] = field(default_factory=dict)  # by a plan's id and a seed

    def get_draws(self, plan: BranchPlan, case: WaitingCase) -> CaseDraws:
        """Return the source of a case's random numbers under today's map or an earlier one."""
        key = id(plan), case.streams.seed
        if (draws := self._draws.get(key)) is None:
            draws = self._draws[key] = compile_case_draws(IdentityKey(plan), case.streams.seed)
        return draws

    def to_day_number(self, clock_day: int) -> int:
        """Convert a day on the clock to the run's numbering of days."""
        return self.day.number - (self.number - clock_day)

    def record_ending(self, case: WaitingCase, touchpoint: str, now: int, outcome: str) -> None:
        """Note the outcome of a case on the work that has just ended, or else on a row of its own."""
        work = self.report.work
        if not (work and work[-1].case == case.number and work[-1].ended == now):
            work.append(
                Work(case.number, case.person, case.segment, case.need, touchpoint, now, now, "reneged")
            )
        work[-1].case_outcome = outcome

    def count_ending(self, case: int, need: str, began: int, ended: int, is_decided: bool) -> bool:
        """Count an ended case against its promise, and return whether it broke it.

        A case that is abandoned before the promise falls due does not count.
        """
        is_late = self.limits.end_case(case, need, began, ended)
        if is_late is not None:
            self.report.counts["promised", need] += is_late or is_decided
            self.report.counts["in time", need] += is_decided and not is_late
        return bool(is_late)
