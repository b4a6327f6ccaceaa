"""The visits of each batch of days: first contacts, follow-ups that are due, and arrivals out of hours."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

import numpy as np

from journeysim.branch.cases.contact_rows import (
    DAY,
    PERSON,
    join_contacts,
    merge_stacks,
    stack_contacts,
    stack_visits,
)
from journeysim.branch.cases.follow_ups import PendingContacts
from journeysim.branch.cases.out_of_hours import (
    SOURCE_ID_SHIFT,
    draw_out_of_hours_arrivals,
    draw_out_of_hours_candidates,
)
from journeysim.branch.demand.channel_users import flag_channel_only_minutes
from journeysim.branch.demand.finite_source import draw_population_arrivals
from journeysim.branch.demand.paths import mask_visits_avoiding
from journeysim.branch.demand.unstaffed import find_unstaffed_touchpoints, has_unstaffed_touchpoints
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.plan import BranchPlan, compile_map
from journeysim.branch.sampling.arrivals import (
    ArrivalArrays,
    CandidateArrivals,
    draw_scheduled_arrivals,
    generate_arrivals,
    is_scheduled_visit,
    replay_candidates,
)
from journeysim.branch.sampling.catchment import BranchCustomers, Catchment, DrawCache
from journeysim.branch.sampling.draws import Draws, draw_capacities
from journeysim.branch.sampling.streams import RandomStreams
from journeysim.journey.expected.channel_hours import choose_usual_map, flag_channel_needs
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import FloatArray, IntArray, to_ticks


@dataclass(frozen=True)
class BranchInMarket:
    """A branch's customers and the other people who live nearby."""

    customers: BranchCustomers  # the branch's customers among the people nearby
    catchment: Catchment  # the people nearby, with their visit rates on the simulated days
    out_of_hours: Catchment  # the same people, with their visit rates in channels with their own hours
    cache: DrawCache  # draws shared among the options
    guests: tuple[BranchCustomers, ...] = ()  # customers of other branches that are closed
    # shape (people in the market,), the share of visits made by each person who has not yet learnt that a
    # touchpoint is unstaffed, and so still comes for it; 0 for a person who knows. None if everybody knows.
    unaware_share: FloatArray | None = None
    # the customers whose open cases continue, if they include some who begin none this month
    case_holders: BranchCustomers | None = None


@dataclass(frozen=True)
class VisitSampler:
    """Draws the random inputs of one branch's days. The first fields are as in `simulate_batches`."""

    journey: Journey
    streams: RandomStreams
    pending: PendingContacts
    market: BranchInMarket | None
    baseline: Journey | None
    demand_factor: FloatArray | float
    groups: Mapping[int, tuple[OpenDay, ...]]  # by day number, the equivalent days that are drawn together
    # by day number: its group's stack of first contacts, its position in the group, and its range of columns
    _drawn_ahead: dict[int, tuple[IntArray, int, int, int]] = field(default_factory=dict)

    def draw(self, plan: BranchPlan, batch: Sequence[OpenDay]) -> Draws:
        """Draw the visits in the opening hours of a batch of days, and the staff who are present."""
        arrivals = self._drop_unstaffed(plan, batch[0], self._draw_contacts(plan, batch))
        return Draws(plan, arrivals, draw_capacities(plan, batch, self.streams, self.journey), self.streams)

    def admits_all(self, days: Sequence[OpenDay]) -> bool:
        """Return whether every contact that a visit on some days leads to takes place as it is planned.

        Otherwise that is decided day by day. A log's run-out ends on the first day without a case, a
        population's visits depend on each other, and customers stay away from unstaffed touchpoints.
        """
        journey, market = self.journey, self.market
        if journey.arrivals.recorded is not None or compile_map(journey).population:
            return False
        dates = tuple(day.date for day in days)
        if self.baseline is not None and has_unstaffed_touchpoints(self.baseline, journey, dates):
            return False
        if market is None:
            return True
        is_holder = (market.case_holders or market.customers).is_customer
        has_strangers = any((each.is_customer & ~is_holder).any() for each in market.guests)
        return market.unaware_share is None and not has_strangers

    def draw_out_of_hours(self, plan: BranchPlan, day: OpenDay, until: int) -> list[ArrivalArrays]:
        """Draw the first contacts while the branch is closed, between a day's opening and ``until``."""
        parts = (part[~plan.day.is_open(part.tick)] for part in self._draw_for_channels(plan, day, until))
        return [part for part in parts if part.tick.size]

    def _draw_for_channels(self, plan: BranchPlan, day: OpenDay, until: int) -> list[ArrivalArrays]:
        """Draw the channels' first contacts while the branch is closed in this map or in the baseline."""
        journey, streams, market = self.journey, self.streams, self.market
        if not journey.channels:
            return []
        if market is None:
            parts = [
                draw_out_of_hours_arrivals(
                    journey, plan, day, until, streams, np.atleast_2d(self.demand_factor)[-1], self.baseline
                )
            ]
        else:
            parts = []
            for number, people in enumerate(
                [replace(market.customers, catchment=market.out_of_hours), *market.guests]
            ):
                candidates = draw_out_of_hours_candidates(
                    journey, plan, day, self.pending, people.catchment, streams, market.cache, self.baseline
                )
                parts.append(self._select_visits(plan, candidates, people, number))
        return parts

    def _select_visits(
        self, plan: BranchPlan, candidates: CandidateArrivals, people: BranchCustomers, number: int
    ) -> ArrivalArrays:
        """Keep the visits of customers. Each ``number`` of a catchment gives their cases different ids."""
        if plan.recorded is None:  # a logged visit's id is its row
            source = number * (len(self.journey.channels) + 1)
            candidates = replace(candidates, order=candidates.order + (source << SOURCE_ID_SHIFT))
        return candidates[people.has_customer(candidates.person)].to_arrivals(plan, self.streams)

    def _draw_contacts(self, plan: BranchPlan, batch: Sequence[OpenDay]) -> ArrivalArrays:
        """Merge the first contacts of a batch of days with the follow-ups that are due."""
        has_cases, group = plan.follow_ups or plan.outcomes, self.groups[batch[0].number]
        later = self.pending.pop_stack(plan, batch, self.streams) if has_cases else None
        if later is not None and self.market is not None:
            holders = self.market.case_holders or self.market.customers
            later = later.compress(holders.has_customer(later[PERSON]), axis=1)
        if batch[0].is_run_out:
            stacks = [stack_contacts(join_contacts([]), 0)]
        elif len(batch) < len(group):
            stacks = [self._take_first_contacts(plan, batch, group)]
        else:
            parts = self._draw_first_contacts(plan, group)
            if later is None:
                return parts[0] if self.market and len(parts) == 1 else ArrivalArrays.merge(parts)
            stacks = list(map(stack_visits, parts))
        return merge_stacks(stacks if later is None else [*stacks, later])

    def _take_first_contacts(
        self, plan: BranchPlan, batch: Sequence[OpenDay], group: Sequence[OpenDay]
    ) -> IntArray:
        """Draw a whole group of days at once, because first contacts do not depend on earlier days."""
        if batch[0].number not in self._drawn_ahead:
            stack = stack_visits(ArrivalArrays.merge(self._draw_first_contacts(plan, group)))
            bounds = stack[DAY].searchsorted(np.arange(len(group) + 1)).tolist()
            for position, day in enumerate(group):
                self._drawn_ahead[day.number] = stack, position, bounds[position], bounds[position + 1]
        taken = [self._drawn_ahead.pop(day.number) for day in batch]
        stack, first, begin, _ = taken[0]
        visits = stack[:, begin : taken[-1][-1]]
        visits[DAY] -= first
        return visits

    def _draw_first_contacts(self, plan: BranchPlan, batch: Sequence[OpenDay]) -> list[ArrivalArrays]:
        """Sample the arrivals that begin a case on a batch of days, including appointments."""
        journey, parts = self.journey, self._draw_visitors(plan, batch)
        if journey.channels and self.baseline is not None:
            is_in_channel = flag_channel_needs(journey, *journey.channels)
            others = [part[~is_in_channel[part.need]] for part in parts]
            users = [part[is_in_channel[part.need]] for part in self._draw_at_channel_rates(plan, batch)]
            parts = [ArrivalArrays.merge([*others, *users])]
        if plan.population is not None and plan.volume_factor > 0:
            parts.append(draw_population_arrivals(plan, batch, self.streams, journey, plan.population))
        return parts

    def _draw_at_channel_rates(self, plan: BranchPlan, batch: Sequence[OpenDay]) -> list[ArrivalArrays]:
        """Draw the opening hours' visitors without those whom other hours would add to the channels."""
        journey = self.journey
        market = self.market and replace(self.market, catchment=self.market.out_of_hours)
        sampler = replace(self, market=market, demand_factor=np.atleast_2d(self.demand_factor)[-1])
        visits, parts = ArrivalArrays.together(sampler._draw_visitors(plan, batch)), []
        for position, day in enumerate(batch):
            usual = choose_usual_map(journey, self.baseline, day.date)
            if usual.hours_on(day.date) == journey.hours_on(day.date):
                continue
            # In added hours, an open channel keeps its out-of-hours users instead of gaining walk-ins.
            for channel in journey.channels:
                added = np.flatnonzero(flag_channel_only_minutes(journey, channel, usual, day.date))
                is_added = (visits.day == position) & np.isin(visits.tick // to_ticks(1), added)
                is_user = flag_channel_needs(journey, channel)[visits.need] & ~is_scheduled_visit(visits.case)
                visits = visits[~(is_added & is_user)]
            users = self._draw_for_channels(plan, day, plan.day.closes)
            parts += [replace(part, day=part.day + position)[plan.day.is_open(part.tick)] for part in users]
        return [visits, *parts]

    def _draw_visitors(self, plan: BranchPlan, batch: Sequence[OpenDay]) -> list[ArrivalArrays]:
        """Sample the walk-ins, appointments and opening queues of a batch of days."""
        journey, streams, market = self.journey, self.streams, self.market
        log, factor = journey.arrivals.recorded, np.atleast_2d(self.demand_factor)[0]
        if market is not None:
            potential = market.catchment.draw_potential_visits(plan, batch, streams, market.cache)
            parts = [market.customers.select_arrivals(potential, streams, market.guests)]
            for number, guests in enumerate(market.guests, 1):
                candidates = guests.catchment.draw_candidates(plan, batch, streams, market.cache)
                parts.append(self._select_visits(plan, candidates, guests, number))
        elif log is not None:
            scale = factor * np.full(len(plan.segments), journey.arrivals.total_scale)
            replayed = replay_candidates(plan, batch, streams, log, "", scale).to_arrivals(plan, streams)
            parts = [*draw_scheduled_arrivals(plan, batch, streams), replayed]
        else:
            parts = [
                *draw_scheduled_arrivals(plan, batch, streams),
                generate_arrivals(plan, batch, streams, factor),
            ]
        return parts

    def _drop_unstaffed(self, plan: BranchPlan, day: OpenDay, arrivals: ArrivalArrays) -> ArrivalArrays:
        """Leave out the customers who know that only the baseline staffs a touchpoint that they need."""
        unstaffed: frozenset[str] = frozenset()
        if self.baseline is not None and self.baseline is not self.journey:
            unstaffed = find_unstaffed_touchpoints(self.baseline, self.journey, day.date)
        unaware_share = None if self.market is None else self.market.unaware_share
        if not unstaffed and unaware_share is None:
            return arrivals
        comes = mask_visits_avoiding(plan, arrivals, self.streams, unstaffed)
        if unaware_share is not None:
            share = unaware_share[arrivals.person]
            u = self.streams.uniforms("arrivals/surprised", arrivals.draw_id)
            comes = np.where(share > 0, u < share, comes)
        return arrivals[comes]
