"""A branch's cases from one month to the next, through changes of map and from a branch that closes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

import numpy as np

from journeysim.branch.cases.follow_ups import PendingContacts
from journeysim.branch.cases.handover import NewIds, hand_over, set_backlog
from journeysim.branch.cases.renaming import NewNames
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import compile_map
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.experience.cases import CaseMemory
from journeysim.journey.schema.model import Journey
from journeysim.market.dynamics.judgements import EarlyJudgements
from journeysim.utils.units import BoolArray, IntArray


@dataclass
class OngoingCases:
    """The unfinished cases of one branch: what is still to happen, and how they have felt so far."""

    pending: PendingContacts
    memory: CaseMemory | None = None  # None as long as every case is a single visit, judged as it is
    judged_early: EarlyJudgements = field(default_factory=EarlyJudgements)
    undone: IntArray = field(default_factory=lambda: np.zeros(0, np.int64))  # ids of those that earn nothing
    journey: Journey | None = None  # the latest map, whose names they have

    def carry_over(self, days: Sequence[OpenDay]) -> OngoingCases:
        """Return an independent copy for an option with other open days."""
        return replace(self, pending=self.pending.carry_over(days))

    def drop_people(self, is_gone: BoolArray) -> None:
        """Cancel all scheduled contacts with people who have died or moved away, and forget their cases."""
        self.pending.drop_people(is_gone)
        if self.memory is not None:
            self.memory = self.memory.drop_people(is_gone)

    def follow_map(self, journey: Journey) -> NewNames:
        """Go on under a map that may have renamed or removed needs and steps, and return their new names."""
        former, self.journey = self.journey, journey
        if self.memory is None or former is None or former is journey:
            return NewNames({}, {})
        names = NewNames.match(former, journey)
        self.pending.rename(names)
        if former.needs.keys() - journey.needs.keys():
            self.memory = self.memory.keep_needs(names.needs)
        return names

    def set_backlogs(
        self,
        usual: Journey,
        journey: Journey,
        customers: Sequence[IntArray],
        day: OpenDay,
        streams: RandomStreams,
    ) -> None:
        """Apply each ``starting_backlog`` that an option changes, given our customers in each segment."""
        names = NewNames.match(usual, journey).steps
        before = {new: usual.touchpoints[old].starting_backlog for old, new in names.items()}
        for step, point in journey.touchpoints.items():
            if point.starting_backlog not in (None, before.get(step)):
                set_backlog(self.pending, journey, step, customers, day, streams)

    def take_over(
        self, closed: OngoingCases, journey: Journey, is_gone: BoolArray, day: OpenDay, streams: RandomStreams
    ) -> dict[int, int]:
        """Continue a closed branch's cases from an open day with the given map, and return their new ids.

        ``is_gone``, shape (people,), marks those who are not our customers.
        """
        if closed.memory is None or closed.journey is None:
            return {}
        self.follow_map(journey)
        plan = compile_map(closed.journey)
        plan = closed.follow_map(journey).rename_plan(plan)
        if closed.pending.open_cases is not None:
            closed.pending.open_cases.drop_people(is_gone)
        ids, judged = NewIds(self.pending), closed.judged_early
        hand_over(closed.pending, plan, journey.needs, ids, day, streams)
        self.memory = (self.memory or CaseMemory(closed.memory.skipped)).take_over(closed.memory, ids.convert)
        self.judged_early = self.judged_early.join(judged._replace(case=ids.convert(judged.case)))
        self.undone = np.append(self.undone, ids.convert(closed.undone))
        closed.memory, closed.judged_early, closed.undone = None, EarlyJudgements(), closed.undone[:0]
        return ids.by_former
