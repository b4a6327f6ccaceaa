"""Which of a market's people come to a branch: anybody near it may, and customers of its bank do."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any

import numpy as np

from journeysim import compiled
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.sampling.arrivals import (
    ArrivalArrays,
    CandidateArrivals,
    argsort_arrivals,
    count_row_copies,
    draw_scheduled_arrivals,
    generate_candidates,
    replay_candidates,
)
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.compiled import StructArray
from journeysim.journey import RecordedArrivals
from journeysim.units import BoolArray, FloatArray, IntArray


class DrawCache:
    """Draws of a month that serve all options of a replication."""

    def __init__(self) -> None:
        self._results: dict[Hashable, Any] = {}

    def get_or_compute(self, key: Hashable, compute: Callable[[], Any]) -> Any:
        """Result of ``compute``, made once for each key."""
        if key not in self._results:
            self._results[key] = compute()
        return self._results[key]

    def clear(self) -> None:
        """Forget everything, at a month's end."""
        self._results.clear()


@dataclass(frozen=True)
class PotentialVisits:
    """Everybody who may come on a batch of days; the customers among them do."""

    arrivals: ArrivalArrays  # their visits, in any order
    sort_order: IntArray  # shape (visits,), places of the visits by day, then arrival
    scheduled_count: (
        int  # how many of them, the first, are places on a list of the branch that nobody has taken yet
    )


@dataclass(frozen=True)
class Catchment:
    """The people of a market who live near a branch."""

    branch_name: str  # name of the branch, in the addresses of its arrivals; empty where there is only one
    members: IntArray  # who they are, by segment of the map
    segment_offsets: IntArray  # shape (segments + 1,), where each segment begins among them, and the end
    # shape (segments,), members per customer of the branch at the start. The map's arrivals are those
    # of the branch's customers; the crowd comes so many times as often, to this branch or another
    # bank's.
    members_per_customer: FloatArray
    # the same people by segment, those first who were customers on the recorded days
    customers_first: IntArray = field(default_factory=lambda: np.zeros(0, np.int64))
    # shape (segments,), share of the members who were
    customer_share: FloatArray = field(default_factory=lambda: np.zeros(0))

    def with_recorded_customers(self, is_customer: BoolArray) -> Catchment:
        """The same people, with who was a customer on the recorded days: shape (people of the market,)."""
        size, was_customer = np.diff(self.segment_offsets), is_customer[self.members]
        segment = np.repeat(np.arange(size.size), size)
        customers = np.bincount(segment, was_customer, size.size) / np.maximum(size, 1)
        customers_first = self.members[np.lexsort((~was_customer, segment))]
        return replace(self, customers_first=customers_first, customer_share=customers)

    def draw_candidates(
        self, plan: BranchPlan, days: Sequence[OpenDay], streams: RandomStreams, cache: DrawCache
    ) -> CandidateArrivals:
        """When these people may come on a batch of days, and who: all of a segment are equally likely."""

        def draw() -> CandidateArrivals:
            if plan.recorded is not None:
                return self._replay_candidates(plan, days, streams, plan.recorded)
            points = generate_candidates(plan, days, streams, self.branch_name, self.members_per_customer)
            u = streams.uniforms("arrivals/person", points.draw_id)
            person = compiled.sample_members(u, points.segment, self.members, self.segment_offsets)
            return replace(points, person=person)

        points: CandidateArrivals = cache.get_or_compute(
            ("points", *self._make_cache_key(days), plan.candidates_key), draw
        )
        return points

    def _replay_candidates(
        self, plan: BranchPlan, days: Sequence[OpenDay], streams: RandomStreams, log: RecordedArrivals
    ) -> CandidateArrivals:
        """Those of a log, who were customers, and beside them those of other banks, in the same proportion.

        So the market begins with the recorded days. Were all drawn from the whole crowd, chance would come on
        top of what the log has of it, and waits would grow.
        """
        scale = plan.scale * self.members_per_customer
        points = replay_candidates(plan, days, streams, log, self.branch_name, scale)
        copy, row = np.divmod(points.order, log.minute.size)
        customers = self.customer_share[points.segment]
        was_customer = copy < count_row_copies(row, scale[points.segment] * customers)
        u = streams.uniforms("arrivals/person", points.draw_id)
        u = np.where(was_customer, u * customers, customers + u * (1 - customers))
        person = compiled.sample_members(u, points.segment, self.customers_first, self.segment_offsets)
        return replace(points, person=person)

    def draw_potential_visits(
        self, plan: BranchPlan, days: Sequence[OpenDay], streams: RandomStreams, cache: DrawCache
    ) -> PotentialVisits:
        """All who may come on a batch of days, with appointments or without."""

        def draw() -> PotentialVisits:
            scheduled = draw_scheduled_arrivals(plan, days, streams, self.branch_name)
            points = self.draw_candidates(plan, days, streams, cache).to_arrivals(plan, streams)
            all_arrivals = ArrivalArrays.together([*scheduled, points])
            return PotentialVisits(
                all_arrivals, argsort_arrivals(all_arrivals), sum(part.tick.size for part in scheduled)
            )

        potential: PotentialVisits = cache.get_or_compute(
            ("all", *self._make_cache_key(days), plan.arrivals_key), draw
        )
        return potential

    def _make_cache_key(self, days: Sequence[OpenDay]) -> tuple[Hashable, ...]:
        return self.branch_name, tuple(self.members_per_customer.tolist()), tuple(day.number for day in days)


def assign_log_day(day: OpenDay, log: RecordedArrivals | None, streams: RandomStreams) -> OpenDay:
    """The day with the recorded date of its weekday that it repeats; without one nobody comes.

    Which week that is goes by luck, the same for all days of a week and in every option.
    """
    matching_days = () if log is None else log.dates_like(day.date)
    if not matching_days:
        return day
    week = np.array([day.number + _DAYS_PER_WEEK - day.date.weekday()])
    u = float(streams.uniforms("arrivals/recorded week", DrawId.of(week, 0, np.zeros_like(week)))[0])
    return day._replace(log_day=matching_days[int(u * len(matching_days))])


_DAYS_PER_WEEK = 7
_MAX_BOOKING_ATTEMPTS = 200
"""A booking names up to so many people in turn; if none of them is a customer, nobody takes it."""


@dataclass(frozen=True)
class BranchCustomers:
    """The customers of a branch among the people who live near it."""

    catchment: Catchment  # everybody who lives near
    is_customer: BoolArray  # shape (people of the market,), who is with the branch's bank

    def select_arrivals(self, potential: PotentialVisits, streams: RandomStreams) -> ArrivalArrays:
        """The visits of customers, by day, then arrival."""
        all_arrivals, person = potential.arrivals, potential.arrivals.person.copy()
        scheduled = slice(potential.scheduled_count)
        person[scheduled] = self._draw_bookers(
            all_arrivals.segment[scheduled], all_arrivals.draw_id[scheduled], streams
        )
        selected = compiled.find_customers(potential.sort_order, person, self.is_customer)
        return replace(all_arrivals[selected], person=person[selected])

    def draw_walk_ins(
        self, plan: BranchPlan, days: Sequence[OpenDay], streams: RandomStreams, cache: DrawCache
    ) -> ArrivalArrays:
        """The visits of customers without an appointment, by day, then arrival."""
        all_arrivals = self.catchment.draw_candidates(plan, days, streams, cache).to_arrivals(plan, streams)
        return all_arrivals[np.flatnonzero(self.has_customer(all_arrivals.person))]

    def has_customer(self, person: IntArray) -> BoolArray:
        """Whether each is a customer of the branch, shape of ``person``."""
        comes: BoolArray = self.is_customer[person] & (person >= 0)
        return comes

    def _draw_bookers(self, segment: IntArray, draw_id: DrawId, streams: RandomStreams) -> IntArray:
        """Customers who take the places on a list, or `ANONYMOUS` where nobody does.

        The list is that of the branch at the start: with fewer customers some places stay free, with more it
        grows no longer. Each place names people in turn, and the first customer among them takes it, so that
        the others keep theirs when one customer leaves.
        """
        return compiled.find_bookers(
            (segment, draw_id.low, draw_id.high, draw_id.day),
            (self.catchment.members, self.catchment.segment_offsets, self.catchment.members_per_customer),
            self.is_customer,
            streams.replication,
            _make_booking_keys(streams.seed),
        )


@lru_cache(maxsize=64)
def _make_booking_keys(seed: int) -> StructArray:
    """Keys of whether a booking is taken, and of each person that it names."""
    stream_names = [f"arrivals/person\0{nth}" for nth in range(1, _MAX_BOOKING_ATTEMPTS + 1)]
    return RandomStreams(seed, 0).keys(["arrivals/booking", *stream_names])
