"""One open day of the open cases: its map, and the contacts that they cause."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cached_property

from journeysim.branch.cases.arrival_profile import ArrivalProfile
from journeysim.branch.cases.contact_rows import Contact
from journeysim.branch.cases.day_report import CaseDay, VisitKey
from journeysim.branch.cases.file_steps import FileStep
from journeysim.branch.cases.follow_ups import CasePath
from journeysim.branch.cases.reference.time_limits import TimeLimits
from journeysim.branch.cases.reference.waits import Task, WaitingCase
from journeysim.branch.cases.timing import Timing
from journeysim.branch.model.day_plan import TICKS_PER_DAY, OpenDay
from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.sampling.arrivals import ANONYMOUS
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import TICKS_PER_MINUTE


@dataclass
class Today:
    """The facts that both sides of a wait share on one day."""

    journey: Journey
    plan: BranchPlan
    day: OpenDay
    number: int  # the day on the clock of `Timers`
    until: int  # the end of the day, in ticks after midnight; see `find_day_end`
    timing: Timing
    limits: TimeLimits
    report: CaseDay
    earlier: dict[VisitKey, CasePath]  # the path before each later contact
    steps: list[FileStep] = field(default_factory=list)  # as in `CaseDay`
    enquiries: set[VisitKey] = field(default_factory=set)  # the visits that are status enquiries
    # coming, cancelled: contacts that the engine has yet to see, and enquiries that it must forget
    coming: list[Contact[int]] = field(default_factory=list)
    cancelled: list[VisitKey] = field(default_factory=list)
    must_stop: bool = False  # whether the clock must wait for the engine, because these affect open cases

    @cached_property
    def midnight(self) -> int:
        """The start of the day on the clock."""
        return self.number * TICKS_PER_DAY

    @cached_property
    def profile(self) -> ArrivalProfile:
        """The pattern of the day's arrivals."""
        return ArrivalProfile.of(self.plan)

    def to_day_number(self, clock_day: int) -> int:
        """Convert a day on the clock to the run's numbering of days."""
        return self.day.number - (self.number - clock_day)

    def make_step(
        self, case: WaitingCase, touchpoint: str, now: int, outcome: str, task: Task | None = None
    ) -> FileStep:
        """Return a row of the steps table for a piece of work that ends now, or for the ending of a case."""
        joined, started, queue, group = now, None, None, None
        if task is not None:
            joined, queue, group = task.position[1], self.journey.touchpoints[touchpoint].queue, task.group
            started = None if task.started is None else (task.started - self.midnight) / TICKS_PER_MINUTE
        return FileStep(
            self.day.number,
            self.day.date,
            case.number,
            None if case.person == ANONYMOUS else case.person,
            self.plan.segments[case.segment],
            case.need,
            touchpoint,
            (joined - self.midnight) / TICKS_PER_MINUTE,
            (now - self.midnight) / TICKS_PER_MINUTE,
            outcome,
            started,
            queue,
            group,
        )

    def count_ending(self, case: int, need: str, began: int, ended: int, is_decided: bool) -> bool:
        """Count an ended case against its promise, and return whether it broke it.

        A case that is abandoned before the promise falls due does not count.
        """
        is_late = self.limits.end_case(case, need, began, ended)
        if is_late is not None:
            self.report.counts["promised", need] += is_late or is_decided
            self.report.counts["in time", need] += is_decided and not is_late
        return bool(is_late)
