"""Selection of a branch's visitors from the market population in its catchment area.

Candidate visits are drawn for everybody who lives nearby, and only those of the bank's customers take place.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from itertools import pairwise
from typing import Any

import numpy as np

from journeysim import compiled
from journeysim.branch.model.day_plan import OpenDay, is_open
from journeysim.branch.model.plan import BranchPlan
from journeysim.branch.sampling.arrivals import (
    ArrivalArrays,
    CandidateArrivals,
    argsort_arrivals,
    count_row_copies,
    draw_scheduled_arrivals,
    generate_candidates,
    is_booked_visit,
    replay_candidates,
)
from journeysim.branch.sampling.streams import DrawId, RandomStreams
from journeysim.compiled import StructArray
from journeysim.journey.schema.demand import RecordedArrivals
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import DAYS_PER_WEEK, BoolArray, FloatArray, IntArray

_MAX_QUEUE_GROWTH = 2
"""The factor up to which the queue at opening time grows with the customers."""


class DrawCache:
    """Cache of one month's random numbers, shared by all what-if options in a replication."""

    def __init__(self) -> None:
        self._results: dict[Hashable, Any] = {}

    def get_or_compute(self, key: Hashable, compute: Callable[[], Any]) -> Any:
        """Return the cached value for ``key``, calling ``compute`` on first use."""
        if key not in self._results:
            self._results[key] = compute()
        return self._results[key]

    def clear(self) -> None:
        """Discard the cached random numbers at the end of a simulated month."""
        self._results.clear()


@dataclass(frozen=True)
class PotentialVisits:
    """The visits that each local resident would make if they were a customer of the branch."""

    arrivals: ArrivalArrays  # the visits, unsorted
    sort_order: IntArray  # shape (visits,), indices that sort the visits by day and time
    # For each leading row, which is a scheduled visit with no person yet, the number of customers at which it
    # takes place, relative to the initial number.
    least_customers: FloatArray


@dataclass(frozen=True)
class Catchment:
    """The simulated people who live near a branch."""

    branch_name: str  # part of the arrivals' draw ids; empty if there is only one branch
    members: IntArray  # person indices, grouped by the map's segments
    segment_offsets: IntArray  # shape (segments + 1,), start of each segment in ``members``, then the end
    # shape (segments,), members per initial customer of the branch. The map's rates describe the branch's own
    # customers, so the whole catchment visits this or another bank that many times as often.
    members_per_customer: FloatArray
    # the members grouped by segment, starting with those who were customers on the recorded days
    customers_first: IntArray = field(default_factory=lambda: np.zeros(0, np.int64))
    # shape (segments,), share of the members who were customers on the recorded days
    customer_share: FloatArray = field(default_factory=lambda: np.zeros(0))
    strangers: tuple[int, ...] = ()  # the segments that the branch which they now visit does not have

    def with_recorded_customers(self, is_customer: BoolArray) -> Catchment:
        """Return a copy that marks which local residents were customers when arrivals were logged.

        ``is_customer`` has shape (people in the market,).
        """
        size, was_customer = np.diff(self.segment_offsets), is_customer[self.members]
        segment = np.repeat(np.arange(size.size), size)
        customers = np.bincount(segment, was_customer, size.size) / np.maximum(size, 1)
        customers_first = self.members[np.lexsort((~was_customer, segment))]
        return replace(self, customers_first=customers_first, customer_share=customers)

    def draw_candidates(
        self, plan: BranchPlan, days: Sequence[OpenDay], streams: RandomStreams, cache: DrawCache
    ) -> CandidateArrivals:
        """Sample the visits that local residents would make if they were all customers.

        Each arrival is assigned to a random resident in its segment.
        """

        def draw() -> CandidateArrivals:
            if plan.recorded is not None:
                return self._replay_candidates(plan, days, streams, plan.recorded)
            points = generate_candidates(
                plan, days, streams, self.branch_name, self.members_per_customer, self.strangers
            )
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
        """Replay logged arrivals for customers, and add similar arrivals for other local residents.

        The added arrivals are proportional to the log, and the market starts with exactly the recorded days.
        Sampling all visits from the whole catchment would add random variation to that already in the log,
        which would inflate the waits.
        """
        scale = plan.volume_factor * self.members_per_customer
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
        """Draw the visits that would occur if everyone in the catchment area were a customer.

        The result includes both scheduled visits and walk-ins.
        """

        def draw() -> PotentialVisits:
            scheduled, least_customers = self._draw_scheduled_visits(plan, days, streams)
            points = self.draw_candidates(plan, days, streams, cache).to_arrivals(plan, streams)
            all_arrivals = ArrivalArrays.together([*scheduled, points])
            return PotentialVisits(all_arrivals, argsort_arrivals(all_arrivals), least_customers)

        potential: PotentialVisits = cache.get_or_compute(
            ("all", *self._make_cache_key(days), plan.arrivals_key), draw
        )
        return potential

    def _draw_scheduled_visits(
        self, plan: BranchPlan, days: Sequence[OpenDay], streams: RandomStreams
    ) -> tuple[list[ArrivalArrays], FloatArray]:
        """Draw the visits of all slots and of longer opening queues, with their ``least_customers``."""
        rule, lines = plan.appointments, plan.starting_lines
        if rule is None and not lines:
            return [], np.zeros(0)
        longer = tuple(replace(line, count=_MAX_QUEUE_GROWTH * line.count) for line in lines)
        full = replace(
            plan, appointments=rule and rule.model_copy(update={"taken": 1.0}), starting_lines=longer
        )
        parts = draw_scheduled_arrivals(full, days, streams, self.branch_name)
        least = [streams.uniforms("arrivals/booking", part.draw_id) for part in parts]
        if rule is not None and len(parts) > len(lines):
            least[0] = least[0] / rule.taken if rule.taken else least[0] + np.inf
        for number, line in enumerate(lines, len(parts) - len(lines)):
            least[number] += parts[number].draw_id.low // line.count
        return parts, np.concatenate([np.zeros(0), *least])

    def _make_cache_key(self, days: Sequence[OpenDay]) -> tuple[Hashable, ...]:
        rates = tuple(self.members_per_customer.tolist()), self.strangers
        return self.branch_name, rates, tuple(day.number for day in days)


def assign_log_day(
    day: OpenDay, log: RecordedArrivals | None, streams: RandomStreams, journey: Journey | None = None
) -> OpenDay:
    """Choose at random which date of the arrival log a simulated day replays.

    The recorded date has the same weekday as the simulated day, and is not one that ``journey`` closes.

    All days of a week use the same random number, as do all options. If the log has no such date, the day is
    returned unchanged and has no arrivals.
    """
    if log is None or not (matching_days := log.dates_like(day.date)):
        return day
    week = np.array([day.number + DAYS_PER_WEEK - day.date.weekday()])
    u = float(streams.uniforms("arrivals/recorded week", DrawId.of(week, 0, np.zeros_like(week)))[0])
    place, remainder = divmod(u * len(matching_days), 1)
    chosen = matching_days[int(place)]
    if journey is None or is_open(journey, log.dates[chosen]):
        return day._replace(log_day=chosen)
    # Only a closed date is drawn again, so that options that close different dates share all other days.
    open_days = [each for each in matching_days if is_open(journey, log.dates[each])]
    return day._replace(log_day=open_days[int(remainder * len(open_days))]) if open_days else day


_MAX_BOOKING_ATTEMPTS = 200
"""Number of random people to whom a booking is offered. If none is a customer, the slot stays empty."""


@dataclass(frozen=True)
class BranchCustomers:
    """The customers of a branch among the people in its catchment area."""

    catchment: Catchment  # everybody who lives nearby
    is_customer: BoolArray  # shape (people in the market,), true for customers of the branch's bank
    # If they come from a closed branch, shape (segments,): the appointments that they would want if all
    # residents were customers, as a multiple of the other branch's usual bookings. None if they want none.
    bookings: FloatArray | None = None

    def select_arrivals(
        self, potential: PotentialVisits, streams: RandomStreams, guests: Sequence[BranchCustomers] = ()
    ) -> ArrivalArrays:
        """Filter the visits of local residents down to those by the branch's current customers.

        The customers of closed branches take the slots that remain. The visits are ordered by day and time.
        """
        all_arrivals, person = potential.arrivals, potential.arrivals.person.copy()
        if (least := potential.least_customers).size:
            customers = self._customer_share * self.catchment.members_per_customer
            taken = np.flatnonzero(least < customers[all_arrivals.segment[: least.size]])
            person[taken] = self._draw_bookers(
                all_arrivals.segment[taken], all_arrivals.draw_id[taken], streams
            )
            for others in guests:
                if others.bookings is None:
                    continue
                segment = all_arrivals.segment[: least.size]
                is_slot = is_booked_visit(all_arrivals.case[: least.size])
                before, customers = customers, customers + others._customer_share * others.bookings
                taken = np.flatnonzero(is_slot & (least >= before[segment]) & (least < customers[segment]))
                person[taken] = others._draw_bookers(segment[taken], all_arrivals.draw_id[taken], streams)
        selected = compiled.find_customers(potential.sort_order, person, self.is_customer)
        return replace(all_arrivals, person=person)[selected]

    def count_walk_ins(self, batches: Sequence[CandidateArrivals]) -> FloatArray:
        """Return the sampled and the expected number of walk-in visits by the branch's customers.

        The result has shape (2, segments). Its rows have the same mean, unless the candidates replay a log.
        """
        share = self._customer_share
        counts = np.zeros((2, len(share)))
        for candidates in batches:
            comes = self.has_customer(candidates.person)
            for segment in range(len(share)):
                is_member = candidates.segment == segment
                counts[0, segment] += np.count_nonzero(is_member & comes)
                counts[1, segment] += np.count_nonzero(is_member)
        counts[1] *= share
        return counts

    @cached_property
    def _customer_share(self) -> FloatArray:
        """The share of the people nearby who are customers, shape (segments,)."""
        offsets = self.catchment.segment_offsets.tolist()
        is_customer = self.is_customer.take(self.catchment.members)
        return np.array([np.count_nonzero(is_customer[a:b]) / max(b - a, 1) for a, b in pairwise(offsets)])

    def has_customer(self, person: IntArray) -> BoolArray:
        """Return whether each given person is a customer of the branch."""
        comes: BoolArray = self.is_customer.take(person) & (person >= 0)
        return comes

    def _draw_bookers(self, segment: IntArray, draw_id: DrawId, streams: RandomStreams) -> IntArray:
        """Draw a random customer for each booking, or `ANONYMOUS` if none is found.

        Each slot is offered to random people in turn and goes to the first customer, so other bookings are
        unaffected when one customer leaves.
        """
        return compiled.find_bookers(
            (segment, draw_id.low, draw_id.high, draw_id.day),
            (self.catchment.members, self.catchment.segment_offsets),
            self.is_customer,
            streams.replication,
            _make_booking_keys(streams.seed),
        )


@lru_cache(maxsize=64)
def _make_booking_keys(seed: int) -> StructArray:
    """Return the generator keys for randomly assigning appointment slots to customers."""
    stream_names = [f"arrivals/person\0{nth}" for nth in range(1, _MAX_BOOKING_ATTEMPTS + 1)]
    return RandomStreams(seed, 0).keys(stream_names)
