"""Cases that enter a branch's simulation midway: those of a closed branch, and an option's larger backlog."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field

import numpy as np

from journeysim.branch.cases.contact_rows import CASE, Contact, join_contacts, stack_contacts, unstack_visits
from journeysim.branch.cases.day_report import CaseSummary
from journeysim.branch.cases.follow_ups import CasePath, PendingContacts, Stranded
from journeysim.branch.engines.steps import NONE
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import BranchPlan, compile_map
from journeysim.branch.sampling.arrivals import (
    BACKLOG_ID_BASE,
    MOVED_ID_BASE,
    is_added_to_backlog,
    make_visit_ids,
)
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.journey.expected.routes import compute_case_steps
from journeysim.journey.expected.workload import compute_arrival_mix
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import IntArray


@dataclass
class NewIds:
    """The ids that some foreign cases get at a branch, where their own may be taken."""

    calendar: PendingContacts
    by_former: dict[int, int] = field(default_factory=dict)

    def __getitem__(self, case: int) -> int:
        if case not in self.by_former:
            self.calendar.foreign_cases += 1
            base = BACKLOG_ID_BASE if is_added_to_backlog(np.array(case)) else MOVED_ID_BASE
            self.by_former[case] = case >> 42 << 42 | base | self.calendar.foreign_cases
        return self.by_former[case]

    def convert(self, cases: IntArray) -> IntArray:
        """Return the new ids of several cases."""
        return np.array([self[case] for case in cases.tolist()], np.int64)


def hand_over(
    giver: PendingContacts,
    plan: BranchPlan,
    needs: Collection[str],
    ids: NewIds,
    day: OpenDay,
    streams: RandomStreams,
) -> None:
    """Move the open cases of the receiver's ``needs`` to the calendar of ``ids``, from an open day onwards.

    ``plan`` is the giver's latest, and must have the receiver's names. Delays run on, but a step that a file
    was in begins again, and its customer's patience and enquiries are forgotten until the next wait.
    """
    receiver = ids.calendar

    def convert(path: CasePath) -> CasePath:
        return path._replace(wait=path.wait._replace(case=ids[path.wait.case]))

    for due, origin, part in giver.pop_contacts():
        contacts = part.copy()
        contacts[CASE] = ids.convert(part[CASE])
        receiver.add_from(max(due, day.number), origin, contacts)
    receiver.paths |= {ids[case]: convert(path) for case, path in giver.paths.items()}
    receiver.withdrawals += [each._replace(path=convert(each.path)) for each in giver.withdrawals]
    cases = giver.open_cases.summarise() if giver.open_cases else []
    known = (each for each in cases if each.need in needs and each.step in plan.touchpoints)
    _add_open_cases(receiver, plan, [each._replace(case=ids[each.case]) for each in known], day, streams)
    giver.paths, giver.withdrawals, giver.open_cases = {}, [], None


def set_backlog(
    calendar: PendingContacts,
    journey: Journey,
    step: str,
    customers: Sequence[IntArray],
    day: OpenDay,
    streams: RandomStreams,
) -> None:
    """Give a step its ``starting_backlog`` on an open day, by finishing the oldest files or adding new ones.

    The new files belong to some ``customers``, who are listed by segment.
    """
    files = calendar.open_cases.count_files_at(step) if calendar.open_cases else 0
    change = (journey.touchpoints[step].starting_backlog or 0) - files
    if change <= 0:
        calendar.change_backlogs().finished[step] -= change
        return
    plan = compile_map(journey)
    weights = (
        compute_arrival_mix(journey).ravel() * compute_case_steps(journey)[plan.touchpoint_numbers[step]]
    )
    weights *= np.repeat([people.size > 0 for people in customers], len(plan.needs))
    if not weights.any():
        return
    ids, today, cases = NewIds(calendar), calendar.close_gap(day.number), []
    serial = np.arange(change)
    address = DrawId.of(serial, 0, np.full_like(serial, day.number))
    kinds, picks = (streams.uniforms(f"backlog/{each}\0{step}", address) for each in ("class", "person"))
    classes = np.cumsum(weights).searchsorted(kinds * weights.sum())
    numbers = make_visit_ids(address.day_number, BACKLOG_ID_BASE | serial)
    for number, klass, pick in zip(numbers.tolist(), classes.tolist(), picks.tolist(), strict=True):
        segment, need = divmod(klass, len(plan.needs))
        person = customers[segment].item(int(pick * customers[segment].size))
        cases.append(CaseSummary(ids[number], person, segment, plan.needs[need], step, today, 1))
    _add_open_cases(calendar, plan, cases, day, streams)


def _add_open_cases(
    calendar: PendingContacts,
    plan: BranchPlan,
    cases: Sequence[CaseSummary],
    day: OpenDay,
    streams: RandomStreams,
) -> None:
    """Have the scheduler of an open day, which must be the next, take over some cases."""
    gap = day.number - calendar.close_gap(day.number)

    def describe(case: CaseSummary) -> Contact[int]:
        who = case.person, case.segment, plan.needs.index(case.need), plan.touchpoint_numbers[case.step]
        history = case.case, case.began + gap, case.contacts + 1
        return Contact(*who, *history, delay_ratio=0, has_failed=case.has_failed, tick=NONE, low=0, high=0)

    if not cases:
        return
    rows = Contact(*join_contacts(list(map(describe, cases))))
    low, high = streams.words("handed over", DrawId.of(rows.case, 0, rows.case >> 42))
    visits = unstack_visits(stack_contacts(np.array(rows._replace(low=low, high=high), np.int64), day.number))
    due, is_gone = zip(*((each.due, bool(each.is_gone)) for each in cases), strict=True)
    calendar.incoming.append(Stranded(plan, visits, [None] * len(cases), due, is_gone))
    is_file = {
        name: point.without_customer
        for name, point in zip(plan.touchpoints, plan.touchpoint_plans, strict=True)
    }
    calendar.change_backlogs().added.update(
        each.step for each in cases if is_file[each.step] and not (each.due or each.is_gone)
    )
