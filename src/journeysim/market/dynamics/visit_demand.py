"""The expected monthly visits to a branch under an option, compared with the baseline."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from functools import cached_property
from itertools import chain, takewhile

import numpy as np

from journeysim.branch.demand.appointments import compile_plan_with_bookings
from journeysim.branch.demand.channel_users import count_unmoved_users
from journeysim.branch.demand.demand_shift import (
    ExpectedVisits,
    count_out_of_hours_visits,
    shift_visits_to_open_days,
)
from journeysim.branch.demand.paths import compute_reach_share
from journeysim.branch.demand.unstaffed import find_unstaffed_touchpoints, has_unstaffed_touchpoints
from journeysim.journey.expected.own_shifts import count_days_to_reopening
from journeysim.journey.schema.model import Journey
from journeysim.market.settings import MarketBranch, TimelineMonth
from journeysim.market.timing import BranchTiming, find_branch_timing
from journeysim.utils.identity_key import IdentityKey, cache_by_identity
from journeysim.utils.units import FloatArray

_MIN_MISSED_SHARE = 1e-6


@dataclass(frozen=True)
class BranchDemand:
    """The expected monthly visits to a branch under a what-if option and in the baseline.

    The visits are keyed by month number.
    """

    baseline: MarketBranch  # the branch in the baseline
    branch: MarketBranch  # the branch under the option
    months: Sequence[TimelineMonth]  # the months of the horizon that have at least one day
    reschedule_share: float  # share of customers who reschedule if their usual time is closed, 0 to 1

    @cached_property
    def timing(self) -> BranchTiming:
        """When the branch differs from the baseline. There must be at least one month."""
        first = min(month.days[0][1] for month in self.months)
        return find_branch_timing(self.branch, self.baseline, first, len(self.months))

    @cached_property
    def is_unchanged(self) -> bool:
        """Whether a what-if option is certain to leave the number of branch visits unchanged.

        This holds if only staffing differs and everybody is served.
        """
        baseline, option = self.baseline.journey, self.branch.journey
        appointments = option.arrivals.appointments
        if self.baseline.period or self.branch.period or (appointments and appointments.has_slots):
            return False
        ignored = dict.fromkeys(("staff", *baseline.list_keys("description", "display")))
        if baseline.document.data | ignored != option.document.data | ignored:
            return False
        days = tuple(day for month in self.months for _, day in month.days)
        return baseline is option or not has_unstaffed_touchpoints(baseline, option, days)

    @property
    def changed_visits(self) -> dict[int, ExpectedVisits]:
        """Expected visits per month under a what-if option that changes demand.

        The visits are counted before any rescheduling. The result is empty if `is_unchanged` is true.
        """
        return {} if self.is_unchanged else self.visits_by_month

    @property
    def visits_by_month(self) -> dict[int, ExpectedVisits]:
        """Expected visits per month, assuming that customers come at their usual times.

        Visits are not yet rescheduled around closures. They are computed even if demand is unchanged.
        """
        return self._monthly_visits[0]

    @property
    def rescheduled_visits(self) -> dict[int, ExpectedVisits]:
        """The expected visits per month, after customers have rescheduled around closures."""
        return self._monthly_visits[1]

    @cached_property
    def total_visits(self) -> ExpectedVisits | None:
        """Expected visits summed over all months, or None if there are no months."""
        return ExpectedVisits.together(list(self._monthly_visits[0].values())) if self.months else None

    @property
    def has_channels(self) -> bool:
        """Whether a channel has its own hours in the baseline or in the option."""
        maps = self.baseline.journey, self.baseline.usual, self.branch.journey, self.branch.usual
        return any(journey.channels for journey in maps if journey is not None)

    def count_full_visits(self, month: TimelineMonth) -> FloatArray:
        """Return the visits of a simulated month that earn the full margin, in the baseline and the option.

        Visits beyond the baseline's earn no more. The shape is (2, segments).
        """
        visits = self.visits_by_month[month.number]
        full = (visits.usual + visits.booked) * np.array([np.ones_like(visits.ratio), visits.ratio.clip(1.0)])
        scale = self.branch.journey.arrivals.visit_frequency / self.baseline.journey.arrivals.visit_frequency
        moved = [_count_moved_visits(each, month, self.baseline) for each in (self.baseline, self.branch)]
        return np.asarray(full + np.array([scale * moved[0], moved[1]]))

    @cached_property
    def varies_by_month(self) -> bool:
        """Whether a what-if option changes or closes the branch in some months but not in others."""
        if self.is_unchanged or not self.months:
            return False
        if self.timing.ends or self.timing.begins_late:
            return True
        # Sums of shares leave a rounding error even when no visit is missed.
        closures = {
            (visits.missed.sum() > _MIN_MISSED_SHARE * visits.usual.sum(), visits.is_closed)
            for visits in self._visits_if_permanent
        }
        return len(closures) > 1

    @cached_property
    def closing_month(self) -> int | None:
        """The month in which a what-if option closes the branch permanently, or None.

        A branch that reopens within a year of the end of the NPV's months does not count as closed.
        """
        if self.is_unchanged:
            return None
        by_month = zip(self.months, self._visits_if_permanent, strict=True)
        closed = [month for month, _ in takewhile(lambda each: each[1].is_closed, reversed(list(by_month)))]
        return closed[-1].number if closed and self._stays_closed_after(closed[0]) else None

    def _stays_closed_after(self, month: TimelineMonth) -> bool:
        """Return whether a month without walk-ins belongs to a closure for good."""
        days = [day for _, day in month.days]
        if self.branch.last_open(days) is not None:  # it is open, but has no staff or no arrivals
            return not self._is_passing
        return self.timing.closed_from is not None and self.timing.closed_from <= days[-1]

    @property
    def _is_passing(self) -> bool:
        """Whether the branch is as in the baseline again after each change."""
        return self.timing.ends or self.timing.recurs_yearly

    @cached_property
    def first_unserved_month(self) -> int | None:
        """The first month in which customers need a service that is unstaffed, or None."""
        return min(
            (month for month, visits in self.changed_visits.items() if visits.unserved.any()), default=None
        )

    @cached_property
    def spares_visits(self) -> bool:
        """Whether the option changes how often customers visit in any month."""
        return any(visits.spared.any() for visits in self.changed_visits.values())

    def has_closed(self, month: int) -> bool:
        """Return whether the branch is permanently closed in the given month."""
        return self.closing_month is not None and month >= self.closing_month

    def serves_appointments(self, month: int) -> bool:
        """Return whether the branch has bookings in a month, and the staff for all of its touchpoints."""
        visits = self.visits_by_month.get(month)
        return visits is not None and bool(visits.booked_now.any()) and not visits.unserved.any()

    def takes_walk_ins(self, month: int) -> bool:
        """Return whether the branch has walk-ins under the option, and has not closed by the given month."""
        visits = self.total_visits
        return not self.has_closed(month) and visits is not None and bool(visits.walk_ins.any())

    def list_changed_days(self, month: TimelineMonth) -> tuple[date, ...]:
        """Return a month's dates from the first to the last on which the option acts."""
        return _list_changed_days(self.timing, tuple(day for _, day in month.days))

    def split_month(self, month: TimelineMonth) -> list[list[date]]:
        """Return a month's changed days and its other days. Appointments move only within each part."""
        changed = self.list_changed_days(month)
        others = [day for _, day in month.days if day not in changed]
        return [days for days in (list(changed), others) if days]

    def is_restricted_on(self, day: date) -> bool:
        """Return whether the branch is closed on a date, has other hours, or leaves a counter unstaffed."""
        if self.timing.is_closed_on(day) or self.timing.has_other_hours_on(day):
            return True
        return bool(find_unstaffed_touchpoints(self.baseline.on(day), self.branch.on(day), day))

    def compute_admitted_share(self, month: int) -> FloatArray:
        """Return the share of those who want to walk in during a month who do so at some time."""
        visits = self.visits_by_month[month]
        wanted, admitted = visits.wanted_walk_ins, visits.walk_ins + visits.moved
        overall = admitted.sum() / (wanted.sum() or 1.0)  # for a segment that the branch lacks
        return np.divide(admitted, wanted, out=np.full_like(wanted, overall), where=wanted > 0)

    def count_free_slots(self, visits: ExpectedVisits) -> FloatArray:
        """Return the further appointments that could be attended beside some of the branch's visits."""
        days = [day for _, day in self.months[0].days]
        rule = compile_plan_with_bookings(self.baseline.journey, self.branch.journey, days).appointments
        return visits.booked_now * (1 / rule.taken - 1 if rule and rule.has_slots and rule.taken else 0.0)

    def compare_days(self, days: Iterable[date], *, is_temporary: bool = False) -> ExpectedVisits:
        """Compare the visits on some dates with the baseline's. See `ExpectedVisits.between`."""
        days_by_maps: dict[IdentityKey, list[date]] = {}
        for day in days:
            days_by_maps.setdefault(IdentityKey(self.baseline.on(day), self.branch.on(day)), []).append(day)
        return ExpectedVisits.together(
            [
                ExpectedVisits.between(
                    maps.objects[0], maps.objects[1], dates, self.reschedule_share, passes=is_temporary
                )
                for maps, dates in days_by_maps.items()
            ]
        )

    @cached_property
    def _monthly_visits(self) -> tuple[dict[int, ExpectedVisits], dict[int, ExpectedVisits]]:
        if self.varies_by_month:
            dates = [[day for _, day in month.days] for month in self.months]
            compared = [self._compare_varying_month(month) for month in self.months]
            expected, rescheduled = shift_visits_to_open_days(compared, dates, self._count_stranded_visits)
        else:
            expected = rescheduled = self._visits_if_permanent
        numbers = [month.number for month in self.months]
        return dict(zip(numbers, expected, strict=True)), dict(zip(numbers, rescheduled, strict=True))

    @cached_property
    def _visits_if_permanent(self) -> list[ExpectedVisits]:
        return [self.compare_days(day for _, day in month.days) for month in self.months]

    def _compare_varying_month(self, month: TimelineMonth) -> ExpectedVisits:
        parts = []
        for days in self.split_month(month):
            can_wait = self._is_passing or self.branch.last_open(days) is None
            parts.append(self.compare_days(days, is_temporary=can_wait and not self.has_closed(month.number)))
        return ExpectedVisits.together(parts)

    def _count_stranded_visits(self, day: date) -> tuple[float, bool]:
        """Return the walk-ins who need another date if this one cannot serve all, and whether it can."""
        visits, is_open = self.branch.beside(self.baseline)(day)
        journey = self.branch.on(day)
        unstaffed = find_unstaffed_touchpoints(self.baseline.on(day), journey, day)
        if is_open and unstaffed and self._is_passing:
            share = compute_reach_share(journey, unstaffed) @ journey.walk_in_shares_on(day)
            return visits * float(share), False
        return visits, is_open


@cache_by_identity(maxsize=2048, by_value=["days"])
def _list_changed_days(timing: BranchTiming, days: tuple[date, ...]) -> tuple[date, ...]:
    span = timing.span
    possible = [day for day in days if span is not None and day in span]
    first = next(filter(timing.acts_on, possible), None)
    if first is None:
        return ()
    last = next(filter(timing.acts_on, reversed(possible)))
    return tuple(day for day in possible if first <= day <= last)


def find_receivers(demands: Sequence[BranchDemand], month: int) -> dict[int, int]:
    """Return the position of the branch that takes each closed branch's customers, if any is still open."""
    branches, receivers = [each.branch for each in demands], {}
    for number, demand in enumerate(demands):
        if demand.has_closed(month):
            still_open = (n for n in _follow_nearest(branches, number) if demands[n].takes_walk_ins(month))
            if (receiver := next(still_open, None)) is not None:
                receivers[number] = receiver
    return receivers


def _follow_nearest(branches: Sequence[MarketBranch], number: int) -> Iterator[int]:
    """Yield the positions of the other branches, each the nearest to the one before.

    Where ``nearest`` is missing or leads back in a ring, the next untried branch in the list follows.
    """
    untried = {branch.name: position for position, branch in enumerate(branches) if position != number}
    while untried:
        following = (each.name for each in chain(branches[number:], branches))
        name = next(name for name in chain([branches[number].nearest], following) if name in untried)
        yield (number := untried.pop(str(name)))


def _count_moved_visits(branch: MarketBranch, month: TimelineMonth, baseline: MarketBranch) -> FloatArray:
    """Return the out-of-hours visits that a month gains, as closed days go with the preceding open day."""
    segment_map = baseline.journey

    def count_visits(journey: Journey, usual: Journey, days: list[date]) -> FloatArray:
        by_day, _ = count_unmoved_users(usual, journey, days, segment_map)
        return by_day + count_out_of_hours_visits(journey, days, segment_map, baseline=usual)

    moved = np.zeros(len(segment_map.segments))
    dates = [day for _, day in month.days]
    opened = [day for day in dates if branch.on(day).hours_on(day)]
    for day in dates[: dates.index(opened[0])] if opened else dates:
        moved -= count_visits(branch.on(day), baseline.on(day), [day])
    if opened:
        last = opened[-1]
        journey = branch.on(last)
        closed = (last + timedelta(days=n) for n in range(1, count_days_to_reopening(journey, last) or 1))
        moved += count_visits(journey, baseline.on(last), [day for day in closed if day > dates[-1]])
    return moved


def compute_visit_frequency(
    branches: Sequence[BranchDemand], months: Sequence[TimelineMonth]
) -> FloatArray | float:
    """Return the factor by which a what-if option changes how often customers visit.

    The factor comes from ``visit_frequency`` at these branches.

    Returns
    -------
    Shape (months, segments), relative to the baseline and including appointments; 1.0 if it changes nothing.
    """
    if not any(branch.spares_visits for branch in branches):
        return 1.0
    by_month = [branch.visits_by_month for branch in branches]
    factors = np.ones((len(months), *next(iter(by_month[0].values())).usual.shape))
    for factor, month in zip(factors, months, strict=True):
        if month.days:
            visits = ExpectedVisits.together([expected[month.number] for expected in by_month])
            now = visits.usual + visits.booked
            np.divide(now, now + visits.spared, out=factor, where=now > 0)
    return factors
