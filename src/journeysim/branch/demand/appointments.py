"""Appointments in an option beside the baseline: how many are wanted, who gets one, and how soon.

Assumption: as many are wanted as on the baseline, and everybody takes the first free slot. An option that
says which share of its slots is taken means it. Where all are taken today, more slots are taken as well:
nobody knows how many more would like one.
"""

from __future__ import annotations

import math
from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import date, timedelta
from functools import lru_cache
from itertools import accumulate

import numpy as np

from journeysim.branch.model.day_plan import dates_alike, plan_day
from journeysim.branch.model.plan import Plan, compile_map
from journeysim.identity_key import Same
from journeysim.journey import Appointments, BookedArrivals, Journey
from journeysim.units import FloatArray


@dataclass(frozen=True)
class Slots:
    """Slots for appointments in some weeks, and how many appointments are wanted."""

    wanted: tuple[float, ...]  # appointments that are asked for on each day
    there: tuple[int, ...]  # slots on each day, of which there are some

    @property
    def taken(self) -> float:
        """Share of the slots that are taken."""
        return min(sum(self.wanted) / sum(self.there), 1.0)

    @property
    def lacking(self) -> float:
        """Appointments that are wanted and find no slot."""
        return max(sum(self.wanted) - sum(self.there), 0.0)

    def days_until_free(self) -> float:
        """Mean days from asking for an appointment to the first free slot, where no slots are lacking."""
        ahead, days_waited, free = 0.0, 0.0, sum(self.there)
        # From the second round on all are alike.
        for _ in range(2):
            days_waited = 0.0
            for today, asked in enumerate(self.wanted):
                ahead = max(ahead - self.there[today], 0.0)
                rounds, left = divmod(ahead + asked / 2, free)
                coming = accumulate(self.there[today + 1 :] + self.there[: today + 1])
                days = next(day for day, slots in enumerate(coming, start=1) if slots > left)
                days_waited += asked * (rounds * len(self.there) + days)
                ahead += asked
        return days_waited / sum(self.wanted)


def slots_beside(baseline: Journey, option: Journey, days: Collection[date]) -> tuple[Slots, Slots] | None:
    """Slots of the baseline and of an option; None where either has none.

    Parameters
    ----------
    days : on which slots are counted; those that are left out are closed.
    """
    return _slots_beside(Same(baseline, option), tuple(days)) if days else None


@lru_cache(maxsize=64)
def _slots_beside(maps: Same, days: tuple[date, ...]) -> tuple[Slots, Slots] | None:
    if any(_minutes_between_slots(journey) is None for journey in maps.objects):
        return None
    first, counted = min(days), set(days)
    weeks = -(-((max(days) - first).days + 1) // 7)
    calendar = [first + timedelta(days=number) for number in range(7 * weeks)]
    before, there = (
        tuple(_slots_on(journey, day) if day in counted else 0 for day in calendar)
        for journey in maps.objects
    )
    if not any(before) or not any(there):
        return None
    usual, now = (journey.arrivals.appointments.taken for journey in maps.objects)
    wanted = min(usual, now) * sum(before)
    if now != usual or now == 1:
        wanted = max(wanted, now * sum(there))
    return (
        Slots(tuple(usual * slots for slots in before), before),
        Slots(tuple(wanted / sum(before) * slots for slots in before), there),
    )


def _minutes_between_slots(journey: Journey) -> float | None:
    """None where a map has no slots."""
    rule = journey.arrivals.appointments
    return None if rule is None else rule.every_min


def _slots_on(journey: Journey, day: date) -> int:
    if plan_day(journey, day) is None:
        return 0
    booked = journey.booked_on(day)
    return 0 if booked is None else booked.minute.size


def plan_with_slots_taken(baseline: Journey, option: Journey, days: Collection[date]) -> Plan:
    """The plan of an option's map, in which as many slots are taken as appointments are wanted.

    Parameters
    ----------
    days : on which slots are counted.
    """
    return _plan(Same(baseline, option), tuple(days))


@lru_cache(maxsize=64)
def _plan(maps: Same, days: tuple[date, ...]) -> Plan:
    baseline, option = maps.objects
    plan, rule, slots = (
        compile_map(option),
        option.arrivals.appointments,
        slots_beside(baseline, option, days),
    )
    if slots is None or math.isclose(slots[1].taken, rule.taken):
        return plan
    return replace(plan, appointments=rule.model_copy(update={"taken": slots[1].taken}))


@dataclass(frozen=True)
class Bookings:
    """Who comes by appointment on some days; all of shape (segments,)."""

    usual: FloatArray  # on the baseline
    kept: FloatArray  # in the option
    lacking: FloatArray  # who would come by appointment in the option, and gets none
    closed: FloatArray  # whose appointment, in a file, is when the option is closed


def bookings_beside(
    baseline: Journey, option: Journey, days: Collection[date], people: Journey, more_walk_ins: FloatArray
) -> Bookings:
    """Compare who comes by appointment to an option and to the baseline.

    Parameters
    ----------
    people : the map by whose segments the baseline's customers are told apart.
    more_walk_ins : shape (segments,), how many more come without an appointment than on the baseline.
    """
    rule = option.arrivals.appointments
    usual = _kept(baseline, days, people, baseline.arrivals.appointments)
    kept = _kept(option, days, option, plan_with_slots_taken(baseline, option, days).appointments)
    fewer, nobody = np.maximum(usual - kept, 0.0), np.zeros_like(usual)
    if rule is None:
        # They may come without one.
        return Bookings(usual, kept, np.maximum(fewer - more_walk_ins, 0.0), nobody)
    if rule.file is not None:
        return Bookings(usual, kept, nobody, fewer)
    slots = slots_beside(baseline, option, days)
    lacking = fewer if slots is None else slots[1].lacking * (1 - rule.no_show) * shares_of(option)
    return Bookings(usual, kept, lacking, nobody)


def _kept(journey: Journey, days: Collection[date], people: Journey, rule: Appointments | None) -> FloatArray:
    """Appointments for which somebody comes, shape (segments of ``people``,)."""
    kept = np.zeros(len(people.segments))
    if rule is None:
        return kept
    of_all = journey.arrivals.booked
    booked_on: list[tuple[BookedArrivals | None, int]]
    if of_all is not None and of_all.day is not None:
        booked_on = [(of_all, 1)]
    else:
        # Dates that share a plan have the same appointments.
        booked_on = [(journey.booked_on(day), number) for day, number in dates_alike(journey, days)]
    for booked, number in booked_on:
        if booked is None:
            continue
        times = np.full(booked.minute.size, float(number))
        if booked.day is not None:
            counted = {day for day in days if plan_day(journey, day) is not None}
            times = np.array([float(day in counted) for day in booked.dates])[booked.day]
        if booked.segment is None or people is not journey:
            kept += times.sum() * shares_of(people)
        else:
            kept += np.bincount(booked.segment, times, len(kept))
    return (1 - rule.missing) * kept


def shares_of(journey: Journey) -> FloatArray:
    """Share of each segment, shape (segments,)."""
    return np.array([segment.share or 0.0 for segment in journey.segments.values()])
