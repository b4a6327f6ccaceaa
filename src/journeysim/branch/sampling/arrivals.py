"""Who comes to the branch and when: generated, recorded and booked arrivals, and who waits at opening.

Generated arrivals: each segment, clock hour and layer of ten arrivals an hour holds Poisson(10) points, each
with a time in the hour and a rate mark in the layer; a point arrives when its mark lies under the rate of its
moment. That is a Poisson process of exactly the map's rate, by thinning (Lewis & Shedler 1979), and more
demand adds people without moving anybody else.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from math import ceil, exp

import numpy as np

from journeysim import compiled
from journeysim.branch.model.day_plan import DayPlan, OpenDay
from journeysim.branch.model.plan import Plan, StartingLine
from journeysim.branch.sampling.durations import gamma, quantiles_of
from journeysim.branch.sampling.streams import Address, Columns, Luck, name_tag, normal
from journeysim.identity_key import Same
from journeysim.journey import Appointments, BookedArrivals, RecordedArrivals
from journeysim.units import BoolArray, FloatArray, IntArray, array_to_ticks

_ANY_NEED = -1
STRANGER = -1
"""Stands for a visitor who is nobody in the market; without a market all are strangers."""


@dataclass(frozen=True)
class Arrivals(Columns):
    """The visits of a batch of days, by day, then arrival, then address."""

    day: IntArray  # shape (visits,), position of the day in the batch
    tick: IntArray  # shape (visits,), ticks after midnight
    # segment, need: shape (visits,), numbers in map order
    segment: IntArray
    need: IntArray
    start: IntArray  # shape (visits,), touchpoint where the visit starts
    # shape (visits,), the queue in which a customer already waits at opening; -1 for all others
    line: IntArray
    order: IntArray  # shape (visits,), below 2**42, the address within the day; ties between visits go by it
    luck_address: Address  # whose luck each visit has
    case: IntArray  # shape (visits,), `visit_ids` of the case's first visit
    contact: IntArray  # shape (visits,), 1 for the first visit of a case, 2 for the second, and so on
    case_day: IntArray  # shape (visits,), number of the day on which the case began
    person: IntArray  # shape (visits,), who it is in the market; `STRANGER` without one
    # shape (visits,), ticks by which a customer comes before their appointment; 0 for all others
    early: IntArray
    delay_share: IntArray  # shape (visits,), see `Delays.share`; 0 for a first contact

    @classmethod
    def first_contacts(
        cls,
        plan: Plan,
        day: IntArray,
        tick: IntArray,
        segment: IntArray,
        need: IntArray,
        order: IntArray,
        luck_address: Address,
        person: IntArray | None = None,
    ) -> Arrivals:
        """Visits that each begin a case of their own, where their need starts."""
        number = luck_address.day_number
        return cls(
            day=day,
            tick=tick,
            segment=segment,
            need=need,
            start=plan.start[need],
            line=np.full_like(tick, -1),
            order=order,
            luck_address=luck_address,
            case=visit_ids(number, order),
            contact=np.ones_like(tick),
            case_day=number,
            person=np.full_like(tick, STRANGER) if person is None else person,
            early=np.zeros_like(tick),
            delay_share=np.zeros_like(tick),
        )

    @classmethod
    def merged(cls, parts: Sequence[Arrivals]) -> Arrivals:
        """The visits of all parts in their order."""
        visits = cls.together(parts)
        moment = visits.day << 40 | visits.tick
        return visits if (moment[1:] > moment[:-1]).all() else visits[in_order(visits)]

    @property
    def expected(self) -> IntArray:
        """Shape (visits,), ticks from which a wait counts: the arrival or a later appointment."""
        return self.tick + self.early

    @property
    def visit_id(self) -> IntArray:
        """Shape (visits,), `visit_ids` of each visit."""
        return visit_ids(self.luck_address.day_number, self.order)


def in_order(arrivals: Arrivals) -> IntArray:
    """Places of visits by day, then arrival, then address; quick where parts are in order already."""
    moment = arrivals.day << 40 | arrivals.tick
    place = np.argsort(moment, kind="stable")
    now, order = moment[place], arrivals.order[place]
    swapped = (now[1:] == now[:-1]) & (order[1:] < order[:-1])
    return np.lexsort((arrivals.order, moment)) if swapped.any() else place


def visit_ids(day_number: IntArray, order: IntArray) -> IntArray:
    """A number for each visit that is the same in every option: its day and address packed together."""
    return (day_number << 42) | order


@dataclass(frozen=True)
class Points(Columns):
    """Moments at which somebody may come, on a batch of days; whoever does becomes one of its `Arrivals`."""

    day: IntArray  # shape (points,), position of the day in the batch
    tick: IntArray  # shape (points,), ticks after midnight
    segment: IntArray  # shape (points,), number in map order
    person: IntArray  # shape (points,), who it is in the market; `STRANGER` without one
    # order, luck_address: as those of `Arrivals`
    order: IntArray
    luck_address: Address
    need: IntArray  # shape (points,), number in map order; `_ANY_NEED` where it is still to be drawn

    @classmethod
    def none(cls) -> Points:
        """No moment at all."""
        nobody = np.zeros(0, dtype=np.int64)
        return cls(nobody, nobody, nobody, nobody, nobody, Address.of(nobody, 0, nobody), nobody)

    def arrivals(self, plan: Plan, luck: Luck) -> Arrivals:
        """The visits, if everybody comes."""
        need = self.need
        if (need == _ANY_NEED).any():
            need = draw_needs(plan, self.segment, self.luck_address, luck)
        return Arrivals.first_contacts(
            plan, self.day, self.tick, self.segment, need, self.order, self.luck_address, self.person
        )


LAYER_HEIGHT = 10
"""Arrivals an hour in one layer, and the mean number of points in it."""
_MOST_POINTS = 63
"""No layer ever holds more points: P(Poisson(10) > 63) < 1e-28; six bits of an address."""
_HOUR = 60 << 20


def generated_arrivals(
    plan: Plan, days: Sequence[OpenDay], luck: Luck, excess: FloatArray | float = 1.0
) -> Arrivals:
    """Draw the arrivals of a batch of days, by day, then arrival; see `generated_points`.

    Where they are steadier than chance, so many times as many points are drawn, and one of so many arrives.
    Gaps with any coefficient of variation would need a second generator beside this one.
    """
    points = generated_points(plan, days, luck, excess=excess * plan.steadiness)
    if plan.steadiness > 1:
        day_number = np.array([day.number for day in days], dtype=np.int64)
        first = luck.uniforms("arrivals/first", Address.of(np.zeros_like(day_number), 0, day_number))
        place = np.arange(points.day.size) - np.searchsorted(points.day, points.day)
        points = points[place % plan.steadiness == (first * plan.steadiness).astype(np.int64)[points.day]]
    return points.arrivals(plan, luck)


def generated_points(
    plan: Plan, days: Sequence[OpenDay], luck: Luck, place: str = "", excess: FloatArray | float = 1.0
) -> Points:
    """Draw the points of a batch of days that share a plan, by day, then arrival.

    Parameters
    ----------
    days : in order.
    place : name of the branch, where there are several.
    excess : factor on the rates, one or that of each segment.
    """
    day_number = np.array([day.number for day in days], dtype=np.int64)
    factor = _day_factors(plan, day_number, luck)
    most = factor.max(initial=0.0) * excess * np.ones(len(plan.segments))
    segment, hour, layer = _strips(Same(plan.day), tuple(plan.segment_share.tolist()), tuple(most.tolist()))
    tags = np.array([name_tag(f"{place}{name}") for name in plan.segments], dtype=np.uint32)
    strip = np.tile(np.arange(segment.size), day_number.size)
    strip_address = Address.of(
        (hour[strip] << 27) | (layer[strip] << 6), tags[segment[strip]], np.repeat(day_number, segment.size)
    )
    points = np.searchsorted(_POISSON_CDF, luck.uniforms("arrivals/points", strip_address), side="right")
    strips = compiled.Strips(
        segment=segment,
        hour=hour,
        layer=layer,
        points=points,
        day_number=day_number,
        day_factor=factor,
        share=plan.segment_share * excess,
        tag=tags,
        rate_tick=np.array(plan.day.rate_ticks, dtype=np.int64),
        rate=np.array(plan.day.rates, dtype=np.float64),
        strips=segment.size,
        days=day_number.size,
        rates=len(plan.day.rates),
        opens=plan.day.opens,
        closes=plan.day.closes,
        replication=luck.replication,
        keys=luck.keys(["arrivals/time", "arrivals/mark"]),
    )
    (day, tick, order, of_segment), address = compiled.draw_arrivals(strips, int(points.sum()))
    nobody = np.full(day.size, STRANGER)
    return Points(day, tick, of_segment, nobody, order, Address(*address), np.full(day.size, _ANY_NEED))


def _day_factors(plan: Plan, day_number: IntArray, luck: Luck) -> FloatArray:
    """Factor on the rates of each day: gamma with mean 1, the same in every option.

    Assumption: the gamma family, which makes the counts of days negative binomial (Jongbloed & Koole 2001).
    """
    if plan.day_cv == 0:
        return np.ones(day_number.size)
    everybody = Address.of(np.zeros_like(day_number), 0, day_number)
    return quantiles_of(gamma(1.0, plan.day_cv**-2), luck.uniforms("arrivals/day", everybody))


@lru_cache(maxsize=64)
def _strips(
    key: Same, shares: tuple[float, ...], factors: tuple[float, ...]
) -> tuple[IntArray, IntArray, IntArray]:
    """Segment, hour and layer of every strip into which the rates of a day's plan reach.

    Parameters
    ----------
    shares, factors : by segment, on the rates.
    """
    day: DayPlan = key.objects[0]
    hours = range(day.opens // _HOUR, -(-day.closes // _HOUR))
    at_start = day.rate_at(np.array(hours, dtype=np.int64) * _HOUR).tolist()
    highest = dict(zip(hours, at_start, strict=True))
    for tick, rate in zip(day.rate_ticks, day.rates, strict=True):
        if tick // _HOUR in highest:
            highest[tick // _HOUR] = max(highest[tick // _HOUR], rate)
    strips = [
        (segment, hour, layer)
        for segment, (share, factor) in enumerate(zip(shares, factors, strict=True))
        for hour, rate in highest.items()
        for layer in range(ceil(rate * share * factor / LAYER_HEIGHT))
    ]
    segments, hours_of, layers = np.ascontiguousarray(np.array(strips, dtype=np.int64).reshape(-1, 3).T)
    return segments, hours_of, layers


def _poisson_cdf(mean: float, most: int) -> FloatArray:
    """P(N <= k) for k below ``most``; the number of a ``u`` is its place among them."""
    term, terms = exp(-mean), []
    for k in range(most):
        terms.append(term)
        term *= mean / (k + 1)
    return np.cumsum(terms)


_POISSON_CDF = _poisson_cdf(LAYER_HEIGHT, _MOST_POINTS)


_GOLDEN = (5**0.5 - 1) / 2
"""Multiples of it, less their whole part, lie evenly in 0 to 1."""
_APART_MIN = 15.0
"""Most minutes between a recorded customer and one who is added beside him."""


def recorded_points(
    plan: Plan, days: Sequence[OpenDay], luck: Luck, log: RecordedArrivals, place: str, scale: FloatArray
) -> Points:
    """Take the arrivals of a batch of days from a log; segments that it lacks are drawn.

    An arrival outside the opening hours does not enter. The address of a recorded visit is its row.

    Parameters
    ----------
    place : name of the branch, where there are several.
    scale : shape (segments,), customers for each recorded one. At 1.1 every tenth is followed or preceded by
        another of his kind some minutes apart, who has luck of his own; at 0.9 every tenth stays away.
    """
    rows = [np.flatnonzero(log.day == (-1 if day.log_day is None else day.log_day)) for day in days]
    row, in_batch = np.concatenate(rows), np.repeat(np.arange(len(days)), [of_day.size for of_day in rows])
    tick = array_to_ticks(log.minute[row])
    enters = plan.day.is_open(tick)
    row, in_batch, tick = row[enters], in_batch[enters], tick[enters]
    day_number, tag = np.array([day.number for day in days], np.int64), name_tag(f"{place}recorded arrivals")
    who = Address.of(row, tag, day_number[in_batch])
    segment = draw_segments(plan, who, luck) if log.segment is None else log.segment[row]
    count = customers_of_rows(row, scale[segment])
    copy = np.arange(count.sum()) - np.repeat(np.cumsum(count) - count, count)
    row, in_batch, tick, segment = (np.repeat(column, count) for column in (row, in_batch, tick, segment))
    address = copy * log.minute.size + row
    who = Address.of(address, tag, day_number[in_batch])
    if copy.any():
        apart = array_to_ticks(_APART_MIN * (2 * luck.uniforms("arrivals/apart", who) - 1))
        apart = np.where(plan.day.is_open(tick + apart), apart, -apart)
        tick = np.where((copy > 0) & plan.day.is_open(tick + apart), tick + apart, tick)
    need = np.full_like(row, _ANY_NEED) if log.need is None else log.need[row]
    points = Points(in_batch, tick, segment, np.full_like(row, STRANGER), address, who, need)
    return points[np.lexsort((tick, in_batch))] if copy.any() else points


def recorded_rows(case: IntArray, rows: int) -> IntArray:
    """Row in a log of so many rows of each case; -1 of who is not in it, also of one who was added beside."""
    address = case & ((1 << 42) - 1)
    return np.where(address < rows, address, -1)


def customers_of_rows(row: IntArray, scale: FloatArray) -> IntArray:
    """How many customers each row of a log stands for, evenly spread: more of the same as the scale grows."""
    return np.ceil(scale - row * _GOLDEN % 1).astype(np.int64).clip(0)


# These have such numbers in an address where others have a segment's, below 509.
POPULATION_PLACE = 509 << 32
_BOOKED_PLACE = 510 << 32
_STARTING_PLACE = 511 << 32
_BOOKED = "appointments"
_STARTING = "starting line"


def listed_arrivals(plan: Plan, days: Sequence[OpenDay], luck: Luck, place: str = "") -> list[Arrivals]:
    """Customers with appointments, and those who wait in each line when the doors open.

    Parameters
    ----------
    place : name of the branch, where there are several.
    """
    parts = []
    if plan.appointments is not None and plan.booked is not None:
        parts.append(_booked_arrivals(plan, days, luck, plan.appointments, plan.booked, place))
    lines = enumerate(plan.starting_lines)
    return parts + [_arrivals_at_opening(plan, days, luck, number, line, place) for number, line in lines]


def _booked_arrivals(
    plan: Plan, days: Sequence[OpenDay], luck: Luck, rule: Appointments, booked: BookedArrivals, place: str
) -> Arrivals:
    """The booked customers of a batch of days who do come, early or late.

    Who comes before opening waits for the doors; who comes at closing or later finds them shut. Bookings
    without dates hold on every day. The address of a booking is its row, at the branch ``place``.
    """
    if booked.day is None:
        in_batch, row = np.divmod(np.arange(len(days) * booked.minute.size), max(booked.minute.size, 1))
    else:
        places = {day.date: place for place, day in enumerate(days)}
        of_date = np.array([places.get(date, -1) for date in booked.dates], dtype=np.int64)
        row = np.argsort(of_date[booked.day], kind="stable")
        row = row[of_date[booked.day[row]] >= 0]
        in_batch = of_date[booked.day[row]]
    day_number = np.array([day.number for day in days], dtype=np.int64)
    who = Address.of(row, name_tag(f"{place}{_BOOKED}"), day_number[in_batch])
    late_min = np.zeros(row.size)
    if rule.lateness is not None:
        lateness = rule.lateness.normal
        late_min = normal(luck.uniforms("appointments/lateness", who), lateness.mean_min, lateness.sd_min)
    tick = np.maximum(array_to_ticks(booked.minute[row] + late_min), plan.day.opens)
    comes = luck.uniforms("appointments/no-show", who) >= rule.missing
    row, who = row[comes], who[comes]
    segment = draw_segments(plan, who, luck) if booked.segment is None else booked.segment[row]
    need = draw_needs(plan, segment, who, luck) if booked.need is None else booked.need[row]
    arrivals = Arrivals.first_contacts(
        plan, in_batch[comes], tick[comes], segment, need, _BOOKED_PLACE | row, who
    )
    return replace(arrivals, early=np.maximum(array_to_ticks(booked.minute[row]) - arrivals.tick, 0))


def _arrivals_at_opening(
    plan: Plan, days: Sequence[OpenDay], luck: Luck, number: int, line: StartingLine, branch: str
) -> Arrivals:
    """Customers who wait in a line when the doors open; their segments and needs go by the shares."""
    day = np.repeat(np.arange(len(days)), line.count)
    place: IntArray = np.tile(np.arange(line.count), len(days))
    day_number = np.array([d.number for d in days], dtype=np.int64)[day]
    who = Address.of(place, name_tag(f"{branch}{_STARTING}\0{plan.queues[line.queue]}"), day_number)
    segment = draw_segments(plan, who, luck)
    need = draw_needs(plan, segment, who, luck)
    tick = np.full(day.size, plan.day.opens)
    order = _STARTING_PLACE | (number << 20) | place
    arrivals = Arrivals.first_contacts(plan, day, tick, segment, need, order, who)
    start, queue = np.full(day.size, line.touchpoint), np.full(day.size, line.queue)
    return replace(arrivals, start=start, line=queue)


def were_booked(visit_id: IntArray) -> BoolArray:
    """Shape (visits,), whether each first visit of a case had an appointment; its number shows that."""
    booked: BoolArray = (visit_id & ((1 << 42) - 1)) >> 32 == _BOOKED_PLACE >> 32
    return booked


def draw_segments(plan: Plan, who: Address, luck: Luck) -> IntArray:
    """Segment of each visit by the segments' shares."""
    u = luck.uniforms("arrivals/segment", who)
    return compiled.pick(u, np.cumsum(plan.segment_share)[None, :], np.zeros(u.size, dtype=np.int64))


def draw_needs(plan: Plan, segment: IntArray, who: Address, luck: Luck) -> IntArray:
    """Need of each visit by the shares that hold for its segment."""
    return compiled.pick(luck.uniforms("arrivals/need", who), plan.need_shares, segment)
