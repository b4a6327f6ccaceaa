"""Which of a market's people come to a branch: anybody near it may, and customers of its bank do."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any

import numpy as np

from journeysim import compiled
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import Plan
from journeysim.branch.sampling.arrivals import (
    Arrivals,
    Points,
    customers_of_rows,
    generated_points,
    in_order,
    listed_arrivals,
    recorded_points,
)
from journeysim.branch.sampling.streams import Address, Luck
from journeysim.compiled import Rows
from journeysim.journey import RecordedArrivals
from journeysim.units import BoolArray, FloatArray, IntArray


class Memo:
    """Draws of a month that serve all options of a replication."""

    def __init__(self) -> None:
        self._results: dict[Hashable, Any] = {}

    def once(self, key: Hashable, make: Callable[[], Any]) -> Any:
        """Result of ``make``, made once for each key."""
        if key not in self._results:
            self._results[key] = make()
        return self._results[key]

    def clear(self) -> None:
        """Forget everything, at a month's end."""
        self._results.clear()


@dataclass(frozen=True)
class Prospects:
    """Everybody who may come on a batch of days; the customers among them do."""

    arrivals: Arrivals  # their visits, in any order
    place: IntArray  # shape (visits,), places of the visits by day, then arrival
    listed: int  # how many of them, the first, are places on a list of the branch that nobody has taken yet


@dataclass(frozen=True)
class Crowd:
    """The people of a market who live near a branch."""

    place: str  # name of the branch, in the addresses of its arrivals; empty where there is only one
    members: IntArray  # who they are, by segment of the map
    begin: IntArray  # shape (segments + 1,), where each segment begins among them, and the end
    # shape (segments,), members per customer of the branch at the start. The map's arrivals are those
    # of the branch's customers; the crowd comes so many times as often, to this branch or another
    # bank's.
    excess: FloatArray
    # the same people by segment, those first who were customers on the recorded days
    customers_first: IntArray = field(default_factory=lambda: np.zeros(0, np.int64))
    # shape (segments,), share of the members who were
    customers: FloatArray = field(default_factory=lambda: np.zeros(0))

    def on_recorded_days(self, is_customer: BoolArray) -> Crowd:
        """The same people, with who was a customer on the recorded days: shape (people of the market,)."""
        size, was_there = np.diff(self.begin), is_customer[self.members]
        segment = np.repeat(np.arange(size.size), size)
        customers = np.bincount(segment, was_there, size.size) / np.maximum(size, 1)
        customers_first = self.members[np.lexsort((~was_there, segment))]
        return replace(self, customers_first=customers_first, customers=customers)

    def points(self, plan: Plan, days: Sequence[OpenDay], luck: Luck, memo: Memo) -> Points:
        """When these people may come on a batch of days, and who: all of a segment are equally likely."""

        def drawn() -> Points:
            if plan.recorded is not None:
                return self._recorded(plan, days, luck, plan.recorded)
            points = generated_points(plan, days, luck, self.place, self.excess)
            u = luck.uniforms("arrivals/person", points.luck_address)
            person = compiled.name_people(u, points.segment, self.members, self.begin)
            return replace(points, person=person)

        points: Points = memo.once(("points", *self._key(days), plan.points_key), drawn)
        return points

    def _recorded(self, plan: Plan, days: Sequence[OpenDay], luck: Luck, log: RecordedArrivals) -> Points:
        """Those of a log, who were customers, and beside them those of other banks, in the same proportion.

        So the market begins with the recorded days. Were all drawn from the whole crowd, chance would come on
        top of what the log has of it, and waits would grow.
        """
        scale = plan.scale * self.excess
        points = recorded_points(plan, days, luck, log, self.place, scale)
        copy, row = np.divmod(points.order, log.minute.size)
        customers = self.customers[points.segment]
        was_there = copy < customers_of_rows(row, scale[points.segment] * customers)
        u = luck.uniforms("arrivals/person", points.luck_address)
        u = np.where(was_there, u * customers, customers + u * (1 - customers))
        person = compiled.name_people(u, points.segment, self.customers_first, self.begin)
        return replace(points, person=person)

    def prospects(self, plan: Plan, days: Sequence[OpenDay], luck: Luck, memo: Memo) -> Prospects:
        """All who may come on a batch of days, with appointments or without."""

        def drawn() -> Prospects:
            listed = listed_arrivals(plan, days, luck, self.place)
            points = self.points(plan, days, luck, memo).arrivals(plan, luck)
            everybody = Arrivals.together([*listed, points])
            return Prospects(everybody, in_order(everybody), sum(part.tick.size for part in listed))

        prospects: Prospects = memo.once(("all", *self._key(days), plan.arrivals_key), drawn)
        return prospects

    def _key(self, days: Sequence[OpenDay]) -> tuple[Hashable, ...]:
        return self.place, tuple(self.excess.tolist()), tuple(day.number for day in days)


def repeating(day: OpenDay, log: RecordedArrivals | None, luck: Luck) -> OpenDay:
    """The day with the recorded date of its weekday that it repeats; without one nobody comes.

    Which week that is goes by luck, the same for all days of a week and in every option.
    """
    alike = () if log is None else log.dates_like(day.date)
    if not alike:
        return day
    week = np.array([day.number + _DAYS_PER_WEEK - day.date.weekday()])
    u = float(luck.uniforms("arrivals/recorded week", Address.of(week, 0, np.zeros_like(week)))[0])
    return day._replace(log_day=alike[int(u * len(alike))])


_DAYS_PER_WEEK = 7
_MOST_NAMED = 200
"""A booking names up to so many people in turn; if none of them is a customer, nobody takes it."""


@dataclass(frozen=True)
class Attendance:
    """The customers of a branch among the people who live near it."""

    crowd: Crowd  # everybody who lives near
    is_customer: BoolArray  # shape (people of the market,), who is with the branch's bank

    def arrivals(self, prospects: Prospects, luck: Luck) -> Arrivals:
        """The visits of customers, by day, then arrival."""
        everybody, person = prospects.arrivals, prospects.arrivals.person.copy()
        listed = slice(prospects.listed)
        person[listed] = self._bookers(everybody.segment[listed], everybody.luck_address[listed], luck)
        coming = compiled.find_customers(prospects.place, person, self.is_customer)
        return replace(everybody[coming], person=person[coming])

    def walk_ins(self, plan: Plan, days: Sequence[OpenDay], luck: Luck, memo: Memo) -> Arrivals:
        """The visits of customers without an appointment, by day, then arrival."""
        everybody = self.crowd.points(plan, days, luck, memo).arrivals(plan, luck)
        return everybody[np.flatnonzero(self.comes(everybody.person))]

    def comes(self, person: IntArray) -> BoolArray:
        """Whether each is a customer of the branch, shape of ``person``."""
        comes: BoolArray = self.is_customer[person] & (person >= 0)
        return comes

    def _bookers(self, segment: IntArray, who: Address, luck: Luck) -> IntArray:
        """Customers who take the places on a list, or `STRANGER` where nobody does.

        The list is that of the branch at the start: with fewer customers some places stay free, with more it
        grows no longer. Each place names people in turn, and the first customer among them takes it, so that
        the others keep theirs when one customer leaves.
        """
        return compiled.find_bookers(
            (segment, who.low, who.high, who.day),
            (self.crowd.members, self.crowd.begin, self.crowd.excess),
            self.is_customer,
            luck.replication,
            _keys_of_bookers(luck.seed),
        )


@lru_cache(maxsize=64)
def _keys_of_bookers(seed: int) -> Rows:
    """Keys of whether a booking is taken, and of each person that it names."""
    named = [f"arrivals/person\0{nth}" for nth in range(1, _MOST_NAMED + 1)]
    return Luck(seed, 0).keys(["arrivals/booking", *named])
