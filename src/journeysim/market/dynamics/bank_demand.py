"""The demand that a market simulates at all our branches, summed up for notes and tables."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from typing import NamedTuple

import numpy as np

from journeysim.branch.demand.demand_shift import ExpectedVisits
from journeysim.market.dynamics.visit_demand import BranchDemand, find_receivers
from journeysim.market.money import NPV_MONTHS
from journeysim.market.settings import (
    MONTHS_PER_YEAR,
    DateRange,
    Market,
    Timeline,
    TimelineMonth,
    count_whole_months,
)
from journeysim.market.timing import FOR_GOOD, BranchTiming, find_branch_timing


class ClosedVisits(NamedTuple):
    """What becomes of the walk-ins who find one branch closed or unstaffed."""

    missed: float
    lost: float  # the part of ``missed`` that stays away
    # the part of ``lost`` that would switch branches, but finds that one closed too
    lost_at_receiver: float = 0.0
    weeks: float = 1.0  # the length of time that the numbers cover
    dates: DateRange | None = None  # when they find it so; None if they do in every month
    receiver: str | None = None  # the branch that takes them, if this one closes for good


@dataclass(frozen=True)
class BankDemand:
    """The demand at our branches over the same months, including the customers who switch between them."""

    branches: Sequence[BranchDemand]

    @classmethod
    def over(
        cls,
        market: Market,
        baseline: Market,
        months: Sequence[TimelineMonth],
        reschedule_share: float,
    ) -> BankDemand:
        """Return the demand in some months, leaving out those without a day."""
        pairs = zip(baseline.banks[0].branches, market.banks[0].branches, strict=True)
        months = [month for month in months if month.days]
        return cls([BranchDemand(*pair, months, reschedule_share) for pair in pairs])

    @property
    def varies_by_month(self) -> bool:
        """Whether any branch is changed in some months but not in others."""
        return any(each.varies_by_month for each in self.branches)

    @cached_property
    def weekly_visits(self) -> ExpectedVisits:
        """The visits in an average week of all the months."""
        days = [day for month in self.branches[0].months for _, day in month.days]
        visits = [visits for number in range(len(self.branches)) for visits in self._list_visits(number)]
        return ExpectedVisits.together(visits).divide(_count_calendar_weeks(days))

    @cached_property
    def weekly_visits_while_changed(self) -> ExpectedVisits:
        """The visits in an average week of the time in which the option acts on each branch."""
        if not self.varies_by_month:
            return self.weekly_visits
        return ExpectedVisits.together([self._average_changed_days(n) for n in range(len(self.branches))])

    @cached_property
    def closed_visits(self) -> list[ClosedVisits]:
        """What becomes of those who find each branch closed."""
        return [self._sum_closed_visits(number) for number in range(len(self.branches))]

    def _average_changed_days(self, number: int) -> ExpectedVisits:
        demand = self.branches[number]
        parts: list[ExpectedVisits] = []
        acting: list[date] = []
        for month, visits in zip(demand.months, self._list_visits(number), strict=True):
            if days := demand.list_changed_days(month):
                parts.append(_take_fates(demand.compare_days(days), visits))
                acting += filter(demand.timing.acts_on, days)
        if not parts:
            return BankDemand([demand]).weekly_visits
        return ExpectedVisits.together(parts).divide(_count_weeks(acting))

    def _sum_closed_visits(self, number: int) -> ClosedVisits:
        demand = self.branches[number]
        visits = ExpectedVisits.together(self._list_visits(number))
        days = [day for month in demand.months for _, day in month.days]
        weeks = _count_calendar_weeks(days)
        if self.varies_by_month and visits.missed.any():
            days = list(filter(demand.is_restricted_on, days)) or days
            weeks = _count_weeks(days)
        receiver = self._receivers[demand.months[-1].number].get(number)
        before_receiver = ExpectedVisits.together(self._list_visits(number, meets_receiver=False))
        return ClosedVisits(
            missed=float(visits.missed.sum()),
            lost=float(visits.lost.sum()),
            lost_at_receiver=float((visits.lost - before_receiver.lost).sum()),
            weeks=weeks,
            dates=DateRange(days[0], days[-1]) if demand.varies_by_month else None,
            receiver=None if receiver is None else self.branches[receiver].branch.name,
        )

    def _list_visits(self, number: int, *, meets_receiver: bool = True) -> list[ExpectedVisits]:
        """Return a branch's visits in each month, in which only simulated visits count as moved."""
        demand, by_month = self.branches[number], []
        for month, expected in demand.visits_by_month.items():
            visits = expected.without_later_visits()
            if (receiver := self._receivers[month].get(number)) is not None:
                other = self.branches[receiver]
                admitted = other.compute_admitted_share(month) if meets_receiver else 1.0
                free_slots = other.count_free_slots(other.visits_by_month[month])
                visits = visits.beside_another_branch(demand.reschedule_share * admitted, free_slots)
            by_month.append(visits)
        return by_month

    @cached_property
    def _receivers(self) -> dict[int, dict[int, int]]:
        return {
            month.number: find_receivers(self.branches, month.number) for month in self.branches[0].months
        }


def find_bank_demand(
    market: Market,
    baseline: Market,
    weeks: Sequence[date],
    reschedule_share: float,
    *,
    only_run: bool,
) -> BankDemand:
    """Return the demand month by month if it varies, and otherwise in some whole ``weeks``.

    The months are those of the run or, without ``only_run``, as many of the NPV's as show every change.
    """
    pairs = zip(market.banks[0].branches, baseline.banks[0].branches, strict=True)
    timings = [find_branch_timing(*pair, market.start_date, market.months) for pair in pairs]
    if any(map(_may_vary, timings)):
        count = market.months if only_run else max(map(_count_telling_months, timings))
        months = Timeline.of(market, 0, count).months
        demand = BankDemand.over(market, baseline, months, reschedule_share)
        if demand.varies_by_month:
            return demand
    sample = TimelineMonth(0, tuple(enumerate(weeks)))
    return BankDemand.over(market, baseline, [sample], reschedule_share)


def _may_vary(timing: BranchTiming) -> bool:
    if timing.span is None:
        return False
    return bool(
        timing.ends or timing.begins_late or timing.other_hours or timing.closure or timing.recurs_yearly
    )


def _count_telling_months(timing: BranchTiming) -> int:
    """Return the months until each of a branch's changes has ended or, if it never does, lasted a year."""
    months = 1
    for span in filter(None, (timing.span, timing.other_hours, timing.closure)):
        if span.last == FOR_GOOD:
            months = max(months, count_whole_months(timing.start_date, span.first) + MONTHS_PER_YEAR)
        else:
            months = max(months, count_whole_months(timing.start_date, span.last) + 1)
    return min(months, max(timing.months, NPV_MONTHS))


def _take_fates(visits: ExpectedVisits, month: ExpectedVisits) -> ExpectedVisits:
    """Return the visits of a month's changed days, with what becomes of those who miss them."""
    none = np.zeros_like(month.moved)
    return replace(visits, moved=month.moved, lost=month.lost, later=none, booked_later=none)


def _count_calendar_weeks(days: Sequence[date]) -> float:
    return ((max(days) - min(days)).days + 1) / 7


def _count_weeks(days: Sequence[date]) -> float:
    """Return the weeks over which some dates are spread, so that five Fridays make five weeks."""
    weekdays = {day.weekday() for day in days}
    return max(len(days) / len(weekdays), _count_calendar_weeks(days))
