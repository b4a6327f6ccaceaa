"""The state of the cases whose next contact has no date yet, which lasts from one day to the next."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from journeysim.branch.cases.day_report import CaseSummary
from journeysim.branch.cases.reference.backlog import Backlog
from journeysim.branch.cases.reference.time_limits import CaseLimits
from journeysim.branch.cases.reference.timers import ARRIVE, END, Timers
from journeysim.branch.cases.reference.waits import FileQueue, Strand, WaitingCase
from journeysim.branch.cases.renaming import NewNames
from journeysim.branch.model.plan import BranchPlan
from journeysim.journey.schema.touchpoints import BUILT_IN_OUTCOMES, Deadline
from journeysim.utils.units import BoolArray

WITHDRAWN_NAME, UNSERVED_NAME, OTHER_NAME = BUILT_IN_OUTCOMES


class Ending(NamedTuple):
    """How a case ends between visits."""

    outcome: str
    touchpoint: str = ""  # where the funnel shows it; by default, where the wait began
    is_decided: bool = False  # whether a routing rule named the outcome
    cause: str = ""  # the funnel's cause, if it is not the outcome


class Call(NamedTuple):
    """A request that the customer make the next contact of a case."""

    strand: Strand
    touchpoint: str
    is_timed: bool  # whether the wait ended at a moment, rather than on a date


class Enquiry(NamedTuple):
    """A customer's wish to ask about a case."""

    case: WaitingCase
    words: tuple[int, int]  # address of the contact's random numbers
    day: int  # on the clock
    share: float  # the time of day, as the share of a day's arrivals that come earlier


@dataclass
class OpenCases:
    """The open waits, with their files and timers."""

    cases: dict[int, WaitingCase] = field(default_factory=dict)
    timers: Timers = field(default_factory=Timers)
    backlog: Backlog = field(default_factory=Backlog)
    in_hand: Counter[str] = field(default_factory=Counter)  # unfinished files by touchpoint
    limits: CaseLimits = field(default_factory=CaseLimits)
    # due, asking: the contacts that wait for the next opening
    due: list[Call] = field(default_factory=list)
    asking: list[Enquiry] = field(default_factory=list)
    queues: dict[str, FileQueue] = field(default_factory=dict)  # of the touchpoints that work on files
    layout: Hashable = None  # the previous day's needs, steps and ``queues``, to detect a change of map
    plans: dict[str, BranchPlan] = field(default_factory=dict)  # by touchpoint, the latest map that had it
    renamed: dict[str, str] = field(default_factory=dict)  # the current names of those maps' steps

    def copy(self) -> OpenCases:
        """Return an independent copy, which shares only the maps."""
        return deepcopy(self, {id(plan): plan for plan in self.plans.values()})

    def get_name(self, plan: BranchPlan, touchpoint: int) -> str:
        """Return the current name of a touchpoint of any map."""
        name = plan.touchpoints[touchpoint]
        return self.renamed.get(name, name)

    def count_cases(self) -> int:
        """Return the number of open waits."""
        return len(self.cases)

    def count_files(self) -> dict[str, int]:
        """Return the number of files in each queue, which between two days includes the interrupted ones."""
        return {queue: len(files) for queue, files in self.backlog.queues.items() if isinstance(queue, str)}

    def count_files_at(self, step: str) -> int:
        """Return the number of unfinished files at a step."""
        return self.in_hand[step]

    def summarise(self) -> list[CaseSummary]:
        """Describe the open waits, in the order in which they began."""
        calls = {call.strand: (call.touchpoint, 0) for call in self.due}
        for tick, kind, _, _, call in self.timers.heap:
            if isinstance(call, Call):
                calls[call.strand] = call.touchpoint, tick if kind == ARRIVE else 0
        summaries = []
        for case in self.cases.values():
            main = case.strands[0]
            step, due = calls.get(main) or (main.task.touchpoint if main.task else case.origin, 0)
            who = case.number, case.person, case.segment, case.need
            summaries.append(
                CaseSummary(*who, step, case.began, case.contacts, case.has_failed, due, case.is_gone)
            )
        return summaries

    def rename(self, names: NewNames) -> None:
        """Give the needs and steps of the cases their new names."""
        rename = names.rename_step

        def rename_subject(subject: Any) -> Any:
            if isinstance(subject, Call | Ending):
                return subject._replace(touchpoint=rename(subject.touchpoint))
            if isinstance(subject, Deadline) and subject.to is not None:
                return subject.model_copy(update={"to": rename(subject.to)})
            return subject

        for case in self.cases.values():
            case.rename(names)
        self.timers.heap = [(*event[:4], rename_subject(event[4])) for event in self.timers.heap]
        self.due = list(map(rename_subject, self.due))
        self.in_hand = Counter({rename(step): files for step, files in self.in_hand.items()})
        for case_id, starts in self.limits.starts.items():
            self.limits.starts[case_id] = {rename(step): day for step, day in starts.items()}
        self.renamed = {old: rename(new) for old, new in self.renamed.items()} | dict(names.steps)
        self.plans = {rename(step): plan for step, plan in self.plans.items()}

    def drop_people(self, is_gone: BoolArray) -> None:
        """Withdraw the cases of people who have left the bank or the market, shape (people,)."""
        for case in self.cases.values():
            if not case.is_gone and is_gone[case.person]:
                case.is_gone = True
                self.timers.set(self.timers.now, END, case, Ending(WITHDRAWN_NAME))
