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

from journeysim.branch.demand.appointments import bookings_beside, shares_of
from journeysim.branch.demand.paths import share_led_to
from journeysim.branch.demand.unstaffed import deserted
from journeysim.branch.model.day_plan import DayPlan, expected_arrivals, known_of_days, plan_day
from journeysim.identity_key import Same
from journeysim.journey import Journey, Span
from journeysim.units import MINUTES_PER_DAY, FloatArray, to_ticks

_NEAR_DAYS = 14
"""How far from the usual day another one may be: assumption."""
VisitsOn = Callable[[date], tuple[float, bool]]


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
        return _between(Same(baseline, option), tuple(days), another_time, passes)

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


def _closed_days(dates: Iterable[date], visits_on: VisitsOn) -> Iterator[tuple[date, float, list[date]]]:
    """Dates that an option closes, with the visits missed and the dates near them on which it is open."""
    known = {day: visits_on(day) for day in dates}
    for day, (visits, is_open) in known.items():
        if visits and not is_open:
            around = (day + timedelta(days=number) for number in range(-_NEAR_DAYS, _NEAR_DAYS + 1))
            yield day, visits, [other for other in around if other in known and known[other][1]]


def part_with_day_near(dates: Iterable[date], visits_on: VisitsOn) -> float:
    """Part of those who find an option closed on some of the dates for whom it is open on a day near."""
    closed = list(_closed_days(dates, visits_on))
    missed = sum(visits for _, visits, _ in closed)
    return sum(visits for _, visits, near in closed if near) / missed if missed else 1.0


def on_days_near(
    months: Sequence[ExpectedVisits], dates: Sequence[Sequence[date]], visits_on: VisitsOn
) -> tuple[list[ExpectedVisits], list[ExpectedVisits]]:
    """Expected visits where an option closes a branch for some days, weeks or months.

    Who finds it closed comes on a day up to two weeks earlier or later; who finds no such day stays away.

    Parameters
    ----------
    months, dates : consecutive months, and the dates of each.
    visits_on : expected visits of a date on the baseline, and whether the option is open on it.

    Returns
    -------
    The months in which people would usually come, then those in which they do.
    """
    month_of = {day: place for place, days in enumerate(dates) for day in days}
    missed, made_up = np.zeros(len(months)), np.zeros((len(months), len(months)))
    for day, visits, near in _closed_days(month_of, visits_on):
        missed[month_of[day]] += visits
        np.add.at(made_up[month_of[day]], [month_of[other] for other in near], visits / max(len(near), 1))
    usual, coming = [], np.zeros((len(months), *months[0].usual.shape))
    for place, month in enumerate(months):
        of_days = min(missed[place] / max(month.missed.sum(), 1e-9), 1.0)
        shares = of_days * made_up[place] / max(missed[place], 1e-9)
        come = 1 - of_days + shares.sum()
        at_another_time = month.moved + month.later
        coming += np.outer(shares, at_another_time)
        coming[place] += (1 - of_days) * month.moved
        usual.append(month.with_part_at_another_time(come))
    return usual, [replace(month, moved=moved) for month, moved in zip(months, coming, strict=True)]


@lru_cache(maxsize=512)
def _between(maps: Same, days: tuple[date, ...], another_time: float, passes: bool) -> ExpectedVisits:
    baseline, option = maps.objects
    # With other segments an option has the same people, told apart otherwise.
    people = baseline if list(baseline.segments) == list(option.segments) else option
    alike = [(_on_a_day(maps, day), number) for day, number in _days_alike(baseline, option, days)]
    avoided = [of_day.deserted for of_day, _ in alike if of_day.is_open]
    never_served = frozenset.intersection(*avoided) if avoided else frozenset()
    usual, met, served, served_now, walk_ins = np.zeros((5, len(people.segments)))
    of_people, of_option = shares_of(people), shares_of(option)
    for of_day, number in alike:
        finding_it_open = of_day.finding_it_open * of_people
        usual += number * of_day.usual * of_people
        met += number * finding_it_open
        served += number * of_day.led_on * finding_it_open
        served_now += number * of_day.led_on * of_day.at_usual_hours * of_option
        walk_ins += number * of_day.led_on * of_day.walk_ins * of_option
    # Customers who come less often have lost nothing, so the baseline is taken at the option's frequency.
    frequency = option.arrivals.visit_frequency / baseline.arrivals.visit_frequency
    spared = (1 - frequency) * usual
    usual, met, served = frequency * usual, frequency * met, frequency * served
    # Who no longer comes at the hours that are left does not come at them in place of others either.
    still = np.divide(served_now, served, out=np.ones_like(served), where=served > 0)
    missed = still * (usual - served)
    # Where no hour is left, or nobody ever serves them, there is no other time.
    can_move = np.where(walk_ins > 0, missed - still * usual * share_led_to(option, never_served), 0.0)
    # The map may have them at other hours itself, beside others whom these hours suit.
    elsewhere = np.clip(walk_ins - served_now, 0.0, another_time * can_move)
    moved = another_time * can_move - elsewhere
    bookings = bookings_beside(baseline, option, days, people, np.maximum(walk_ins - usual, 0.0))
    later = another_time * ((missed - can_move) * passes + bookings.closed)
    missed = missed + bookings.closed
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
        booked=bookings.usual,
        booked_now=bookings.kept,
        unbooked=bookings.lacking,
        booked_later=another_time * bookings.lacking * passes,
    )


@dataclass(frozen=True)
class _OnADay:
    """What `_between` needs to know of a date; visits are those of all segments.

    ``usual`` and ``walk_ins`` are expected on the baseline and in the option, ``finding_it_open`` and
    ``at_usual_hours`` those of them who come while the other one is open, too; ``led_on`` is the share of
    each segment that is not led to a touchpoint that is ``deserted``.
    """

    is_open: bool
    deserted: frozenset[str]
    led_on: FloatArray
    usual: float
    finding_it_open: float
    at_usual_hours: float
    walk_ins: float


@lru_cache(maxsize=512)
def _on_a_day(maps: Same, day: date) -> _OnADay:
    baseline, option = maps.objects
    avoided = deserted(baseline, option, day)
    return _OnADay(
        is_open=takes_customers(option, day),
        deserted=avoided,
        led_on=1 - share_led_to(option, avoided),
        usual=expected_arrivals(baseline, day),
        finding_it_open=_while_open(baseline, option, day),
        at_usual_hours=_while_open(option, baseline, day),
        walk_ins=expected_arrivals(option, day),
    )


def _days_alike(baseline: Journey, option: Journey, days: tuple[date, ...]) -> list[tuple[date, int]]:
    """A date of each kind that both maps tell apart, and how many there are of it."""
    known = known_of_days(Same(baseline.calendar, option.calendar))
    if days not in known:
        alike = Counter[date]()
        for day in days:
            plans = plan_day(baseline, day), plan_day(option, day)
            kind: tuple[Hashable, ...] = (Same(*plans), day.weekday())
            if _doors(baseline, plans[0]) != _doors(option, plans[1]):
                # Who finds a night open hangs on the days beside it, too.
                kind += (_while_open(baseline, option, day), _while_open(option, baseline, day))
            alike[known.setdefault(kind, day)] += 1
        known[days] = list(alike.items())
    of_days: list[tuple[date, int]] = known[days]
    return of_days


def _doors(journey: Journey, plan: DayPlan | None) -> tuple[object, ...]:
    """What `_spans` says, in ticks, of a date whose plan is at hand."""
    return () if plan is None or journey.arrivals.scale == 0 else (plan.opens, plan.closes, plan.pauses)


def takes_customers(journey: Journey, day: date) -> bool:
    """Whether anybody may come on a date."""
    return bool(_spans(journey, day))


def _spans(journey: Journey, day: date) -> tuple[Span, ...]:
    """When anybody may come on a date; ``arrivals.scale: 0`` closes a branch."""
    hours = journey.hours_on(day)
    return () if hours is None or journey.arrivals.scale == 0 else hours.spans


def _while_open(journey: Journey, other: Journey, day: date) -> float:
    """Walk-ins whom a map has on a date, and in its night, while another one is open."""
    if _doors(other, plan_day(other, day)) == _doors(journey, plan_day(journey, day)):
        return expected_arrivals(journey, day)
    # The same hours of a night may be of this day in one map and of the next in the other.
    around = [
        (opened + number * MINUTES_PER_DAY, shut + number * MINUTES_PER_DAY)
        for number in (-1, 0, 1)
        for opened, shut in _spans(other, day + timedelta(days=number))
    ]
    ends = to_ticks(1) * np.array(around, dtype=np.int64).reshape(-1, 2)
    # Where a day begins before the last night has ended, nobody comes twice.
    ends[1:, 0] = np.maximum(ends[1:, 0], ends[:-1, 1])
    return expected_arrivals(journey, day, ends)
