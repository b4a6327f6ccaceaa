"""Whom an option's map expects, beside the baseline's: who comes more often, at another time, or no longer.

A map says who is expected, by segment, day and hour, and an option finds the same people there. So with more
visits each of them comes more often, and visits that are missing are business that goes elsewhere. But who
finds the branch closed, or nobody at the counter, may come at another time.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, fields, replace
from datetime import date, timedelta
from functools import lru_cache

import numpy as np

from journeysim.branch.demand.appointments import compare_bookings, get_segment_shares
from journeysim.branch.demand.paths import compute_reach_share
from journeysim.branch.demand.unstaffed import find_unstaffed_touchpoints
from journeysim.branch.model.day_plan import DayPlan, compute_expected_arrivals, get_calendar_cache, plan_day
from journeysim.identity_key import IdentityKey
from journeysim.journey import Journey, Span
from journeysim.units import MINUTES_PER_DAY, FloatArray, to_ticks

_MAX_SHIFT_DAYS = 14
"""How far from the usual day another one may be: assumption."""
DailyVisitsLookup = Callable[[date], tuple[float, bool]]


@dataclass(frozen=True)
class ExpectedVisits:
    """Visits that are expected on some days of an option; all of shape (segments,)."""

    usual: FloatArray  # walk-ins on the baseline, if customers came as often as in the option
    spared: FloatArray  # the baseline's walk-ins that a lower `visit_frequency` saves; may be negative
    met: FloatArray  # those of them who find the branch open in the option
    walk_ins: FloatArray  # in the option, as its map has them, without those whom nobody would serve all day
    missed: FloatArray  # who would find the branch closed at their usual time, or nobody who serves them
    unserved: FloatArray  # those of them who find it open, but nobody who serves them all day
    lost: FloatArray  # those of them who stay away
    # those of them who come at other hours of these days, beside whom the map has there itself, or to
    # another branch
    moved: FloatArray
    added: FloatArray  # who comes at times at which the baseline is closed, beside those who move there
    # those of them who come at times that are not simulated: after these days, because what keeps them
    # away passes, or to another appointment of a file
    later: FloatArray
    booked: FloatArray  # appointments on the baseline
    booked_now: FloatArray  # appointments in the option
    unbooked: FloatArray  # who want an appointment on these days of the option, and get none
    booked_later: FloatArray  # those of them who have one after these days, because what they lacked passes

    @classmethod
    def between(
        cls,
        baseline: Journey,
        option: Journey,
        days: Collection[date],
        another_time: float,
        *,
        passes: bool = False,
    ) -> ExpectedVisits:
        """Compare the maps of a branch on some days.

        Parameters
        ----------
        another_time : share who come at another time when theirs is closed, 0..1.
        passes : whether the option is as the baseline before or after these days.
        """
        return _compute_expected_visits(IdentityKey(baseline, option), tuple(days), another_time, passes)

    @classmethod
    def in_a_week(
        cls,
        baseline: Journey,
        option: Journey,
        days: Collection[date],
        another_time: float,
        *,
        passes: bool = False,
    ) -> ExpectedVisits:
        """Compare them in a mean week of some days; see `between`."""
        whole = cls.between(baseline, option, days, another_time, passes=passes)
        weeks = max(round(((max(days) - min(days)).days + 1) / 7), 1)
        return cls(*(getattr(whole, each.name) / weeks for each in fields(cls)))

    @classmethod
    def together(cls, parts: Sequence[ExpectedVisits]) -> ExpectedVisits:
        """Those of all parts, of which there is at least one."""
        return cls(*(np.sum([getattr(part, each.name) for part in parts], axis=0) for each in fields(cls)))

    @property
    def ratio(self) -> FloatArray:
        """Shape (segments,), expected visits for each one on the baseline; 1 for a segment without any."""
        usual = self.usual + self.booked
        coming = self.walk_ins + self.moved + self.later + self.booked_now + self.booked_later
        return np.divide(coming, usual, out=np.ones_like(usual), where=usual > 0)

    @property
    def ratio_by_arrivals(self) -> float:
        """The same of all segments together, if there were no more appointments."""
        usual = float((self.usual + self.booked).sum())
        coming = self.walk_ins + self.moved + self.later + np.minimum(self.booked, self.booked_now)
        return float(coming.sum()) / usual if usual else 1.0

    @property
    def turned_away(self) -> float:
        """How many want to come and never do: it is closed, nobody serves them, or no appointment is free."""
        return float((self.lost + self.unbooked - self.booked_later).sum())

    @property
    def let_in(self) -> float:
        """Share who come on these days, of all who want to."""
        coming = float((self.walk_ins + self.moved + self.booked_now).sum())
        return coming / (coming + self.turned_away) if self.turned_away else 1.0

    @property
    def is_closed(self) -> bool:
        """Whether nobody can walk in any more."""
        return bool(self.usual.any()) and not self.walk_ins.any()

    def beside_another_branch(self, share: float) -> ExpectedVisits:
        """The same of a closed branch if so many of those whom it loses go to another one of the bank."""
        return replace(self, moved=self.moved + share * self.lost, lost=(1 - share) * self.lost)

    def with_part_at_another_time(self, part: float) -> ExpectedVisits:
        """The same if only a part of those who would come at another time find one."""
        moved, later = part * self.moved, part * self.later
        return replace(
            self, moved=moved, later=later, lost=self.lost + self.moved - moved + self.later - later
        )

    def crowding(self, kept: FloatArray | float) -> FloatArray:
        """Factor on the map's walk-ins, with which everybody who still comes does so as often as expected.

        Parameters
        ----------
        kept : shape (segments,) or one for all, share of the customers who still come.
        """
        coming, usual = self.walk_ins + self.moved, self.walk_ins * kept
        return np.divide(coming, usual, out=np.ones_like(usual), where=usual > 0)


def _iter_closed_days(
    dates: Iterable[date], get_visits: DailyVisitsLookup
) -> Iterator[tuple[date, float, list[date]]]:
    """Dates that an option closes, with the visits missed and the dates near them on which it is open."""
    cached = {day: get_visits(day) for day in dates}
    for day, (visits, is_open) in cached.items():
        if visits and not is_open:
            around = (day + timedelta(days=number) for number in range(-_MAX_SHIFT_DAYS, _MAX_SHIFT_DAYS + 1))
            yield day, visits, [other for other in around if other in cached and cached[other][1]]


def compute_shiftable_share(dates: Iterable[date], get_visits: DailyVisitsLookup) -> float:
    """Part of those who find an option closed on some of the dates for whom it is open on a day near."""
    closed = list(_iter_closed_days(dates, get_visits))
    missed = sum(visits for _, visits, _ in closed)
    return sum(visits for _, visits, nearby_days in closed if nearby_days) / missed if missed else 1.0


def shift_visits_to_open_days(
    months: Sequence[ExpectedVisits], dates: Sequence[Sequence[date]], get_visits: DailyVisitsLookup
) -> tuple[list[ExpectedVisits], list[ExpectedVisits]]:
    """Expected visits where an option closes a branch for some days, weeks or months.

    Who finds it closed comes on a day up to two weeks earlier or later; who finds no such day stays away.

    Parameters
    ----------
    months, dates : consecutive months, and the dates of each.
    get_visits : expected visits of a date on the baseline, and whether the option is open on it.

    Returns
    -------
    The months in which people would usually come, then those in which they do.
    """
    month_index = {day: index for index, days in enumerate(dates) for day in days}
    missed, shifted = np.zeros(len(months)), np.zeros((len(months), len(months)))
    for day, visits, nearby_days in _iter_closed_days(month_index, get_visits):
        missed[month_index[day]] += visits
        np.add.at(
            shifted[month_index[day]],
            [month_index[other] for other in nearby_days],
            visits / max(len(nearby_days), 1),
        )
    usual, coming = [], np.zeros((len(months), *months[0].usual.shape))
    for index, month in enumerate(months):
        closed_share = min(missed[index] / max(month.missed.sum(), 1e-9), 1.0)
        shares = closed_share * shifted[index] / max(missed[index], 1e-9)
        come = 1 - closed_share + shares.sum()
        rescheduled = month.moved + month.later
        coming += np.outer(shares, rescheduled)
        coming[index] += (1 - closed_share) * month.moved
        usual.append(month.with_part_at_another_time(come))
    return usual, [replace(month, moved=moved) for month, moved in zip(months, coming, strict=True)]


@lru_cache(maxsize=512)
def _compute_expected_visits(
    maps: IdentityKey, days: tuple[date, ...], reschedule_share: float, is_temporary: bool
) -> ExpectedVisits:
    baseline, option = maps.objects
    # With other segments an option has the same people, told apart otherwise.
    segment_map = baseline if list(baseline.segments) == list(option.segments) else option
    equivalent = [
        (_compare_day(maps, day), number) for day, number in _group_equivalent_days(baseline, option, days)
    ]
    unstaffed = [comparison.unstaffed for comparison, _ in equivalent if comparison.is_open]
    never_served = frozenset.intersection(*unstaffed) if unstaffed else frozenset()
    usual, met, served, served_now, walk_ins = np.zeros((5, len(segment_map.segments)))
    baseline_shares, option_shares = get_segment_shares(segment_map), get_segment_shares(option)
    for comparison, number in equivalent:
        overlap = comparison.baseline_overlap * baseline_shares
        usual += number * comparison.baseline_walk_ins * baseline_shares
        met += number * overlap
        served += number * comparison.served_share * overlap
        served_now += number * comparison.served_share * comparison.option_overlap * option_shares
        walk_ins += number * comparison.served_share * comparison.walk_ins * option_shares
    # Customers who come less often have lost nothing, so the baseline is taken at the option's frequency.
    frequency = option.arrivals.visit_frequency / baseline.arrivals.visit_frequency
    spared = (1 - frequency) * usual
    usual, met, served = frequency * usual, frequency * met, frequency * served
    # Who no longer comes at the hours that are left does not come at them in place of others either.
    retained = np.divide(served_now, served, out=np.ones_like(served), where=served > 0)
    missed = retained * (usual - served)
    # Where no hour is left, or nobody ever serves them, there is no other time.
    can_move = np.where(
        walk_ins > 0, missed - retained * usual * compute_reach_share(option, never_served), 0.0
    )
    # The map may have them at other hours itself, beside others whom these hours suit.
    elsewhere = np.clip(walk_ins - served_now, 0.0, reschedule_share * can_move)
    moved = reschedule_share * can_move - elsewhere
    bookings = compare_bookings(baseline, option, days, segment_map, np.maximum(walk_ins - usual, 0.0))
    later = reschedule_share * ((missed - can_move) * is_temporary + bookings.while_closed)
    missed = missed + bookings.while_closed
    return ExpectedVisits(
        usual=usual,
        spared=spared,
        met=met,
        walk_ins=walk_ins,
        missed=missed,
        unserved=met - served,
        lost=missed - elsewhere - moved - later,
        moved=moved,
        added=np.maximum(walk_ins - served_now - elsewhere, 0.0),
        later=later,
        booked=bookings.baseline,
        booked_now=bookings.option,
        unbooked=bookings.unmet,
        booked_later=reschedule_share * bookings.unmet * is_temporary,
    )


@dataclass(frozen=True)
class _DayComparison:
    """What `_compute_expected_visits` needs to know of a date; visits are those of all segments.

    ``baseline_walk_ins`` and ``walk_ins`` are expected on the baseline and in the option, ``baseline_overlap`` and
    ``option_overlap`` those of them who come while the other one is open, too; ``served_share`` is the share of
    each segment that is not led to a touchpoint that is ``unstaffed``.
    """

    is_open: bool
    unstaffed: frozenset[str]
    served_share: FloatArray
    baseline_walk_ins: float
    baseline_overlap: float
    option_overlap: float
    walk_ins: float


@lru_cache(maxsize=512)
def _compare_day(maps: IdentityKey, day: date) -> _DayComparison:
    baseline, option = maps.objects
    unstaffed = find_unstaffed_touchpoints(baseline, option, day)
    return _DayComparison(
        is_open=is_accepting_customers(option, day),
        unstaffed=unstaffed,
        served_share=1 - compute_reach_share(option, unstaffed),
        baseline_walk_ins=compute_expected_arrivals(baseline, day),
        baseline_overlap=_count_overlap_arrivals(baseline, option, day),
        option_overlap=_count_overlap_arrivals(option, baseline, day),
        walk_ins=compute_expected_arrivals(option, day),
    )


def _group_equivalent_days(
    baseline: Journey, option: Journey, days: tuple[date, ...]
) -> list[tuple[date, int]]:
    """A date of each kind that both maps tell apart, and how many there are of it."""
    cached = get_calendar_cache(IdentityKey(baseline.calendar, option.calendar))
    if days not in cached:
        equivalent = Counter[date]()
        for day in days:
            plans = plan_day(baseline, day), plan_day(option, day)
            kind: tuple[Hashable, ...] = (IdentityKey(*plans), day.weekday())
            if _get_opening_ticks(baseline, plans[0]) != _get_opening_ticks(option, plans[1]):
                # Who finds a night open hangs on the days beside it, too.
                kind += (
                    _count_overlap_arrivals(baseline, option, day),
                    _count_overlap_arrivals(option, baseline, day),
                )
            equivalent[cached.setdefault(kind, day)] += 1
        cached[days] = list(equivalent.items())
    groups: list[tuple[date, int]] = cached[days]
    return groups


def _get_opening_ticks(journey: Journey, plan: DayPlan | None) -> tuple[object, ...]:
    """What `_get_open_spans` says, in ticks, of a date whose plan is at hand."""
    return () if plan is None or journey.arrivals.scale == 0 else (plan.opens, plan.closes, plan.pauses)


def is_accepting_customers(journey: Journey, day: date) -> bool:
    """Whether anybody may come on a date."""
    return bool(_get_open_spans(journey, day))


def _get_open_spans(journey: Journey, day: date) -> tuple[Span, ...]:
    """When anybody may come on a date; ``arrivals.scale: 0`` closes a branch."""
    hours = journey.hours_on(day)
    return () if hours is None or journey.arrivals.scale == 0 else hours.spans


def _count_overlap_arrivals(journey: Journey, other: Journey, day: date) -> float:
    """Walk-ins whom a map has on a date, and in its night, while another one is open."""
    if _get_opening_ticks(other, plan_day(other, day)) == _get_opening_ticks(journey, plan_day(journey, day)):
        return compute_expected_arrivals(journey, day)
    # The same hours of a night may be of this day in one map and of the next in the other.
    around = [
        (opened + number * MINUTES_PER_DAY, closed + number * MINUTES_PER_DAY)
        for number in (-1, 0, 1)
        for opened, closed in _get_open_spans(other, day + timedelta(days=number))
    ]
    ends = to_ticks(1) * np.array(around, dtype=np.int64).reshape(-1, 2)
    # Where a day begins before the last night has ended, nobody comes twice.
    ends[1:, 0] = np.maximum(ends[1:, 0], ends[:-1, 1])
    return compute_expected_arrivals(journey, day, ends)
