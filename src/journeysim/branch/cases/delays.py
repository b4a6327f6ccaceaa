"""Delays between the contacts of a case: their length, withdrawals, and the acceptable wait."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from functools import lru_cache
from itertools import islice
from typing import NamedTuple

import numpy as np

from journeysim.branch.cases.follow_ups import PendingContacts
from journeysim.branch.cases.warm_up import MAX_DAYS
from journeysim.branch.engines.steps import NONE
from journeysim.branch.model.day_plan import is_open
from journeysim.branch.model.plan import Plan
from journeysim.branch.model.routing import FollowUp
from journeysim.branch.sampling.arrivals import Arrivals
from journeysim.branch.sampling.durations import DurationTable, minutes_of
from journeysim.branch.sampling.streams import Columns, Luck
from journeysim.identity_key import Same
from journeysim.journey import Journey
from journeysim.units import MINUTES_PER_DAY, FloatArray, IntArray

DELAY_PARTS = 1 << 20
"""The ratio of a delay to the acceptable wait is kept as a whole number of these parts."""


@dataclass(frozen=True)
class Delays(Columns):
    """The time until the next contact of some cases; all of shape (cases,)."""

    days: IntArray  # calendar days until the contact is due
    withdrawal_days: IntArray  # calendar days until patience ends; 0 where it lasts until the contact
    share: IntArray  # elapsed time over the acceptable wait, in `DELAY_PARTS`; 0 where the rule has none


def draw_delays(
    journey: Journey,
    plan: Plan,
    today: date,
    origin: Arrivals,
    follow_up: IntArray,
    contacts: PendingContacts,
    luck: Luck,
) -> Delays:
    """Draw the delays that follow some visits of one day, and how the customers take them.

    A delay is rounded up to whole days, at least one. Patience and the acceptable wait are compared with the
    calendar days until the contact takes place, including a weekend on which it falls due.

    Parameters
    ----------
    origin : the visits.
    follow_up : shape (visits,), number of the plan's follow-up that each leads to.
    contacts : has the days on which the run is open.
    """
    tables = _tables(Same(plan.follow_ups, plan.touchpoints))
    klass = origin.segment * len(plan.needs) + origin.need
    keys = tables.durations.keys(luck, [""])

    def draw_minutes(numbers: IntArray) -> FloatArray:
        return minutes_of(tables.durations, numbers[follow_up, klass], keys, origin.luck_address, luck)

    days = np.maximum(np.ceil(draw_minutes(tables.delay) / MINUTES_PER_DAY), 1).astype(np.int64)
    counts_working_days = np.array([rule.in_working_days for rule in plan.follow_ups])[follow_up]
    if counts_working_days.any():
        days[counts_working_days] = _to_calendar_days(journey, today, days[counts_working_days])
    if not any(rule.patience or rule.acceptable for rule in plan.follow_ups):
        return Delays(days, np.zeros_like(days), np.zeros_like(days))

    elapsed = contacts.days_until_open(origin.luck_address.day_number, days)
    # A gap in a log is missing data, not a closure that customers wait through.
    by_calendar = (elapsed == NONE) | (journey.arrivals.recorded is not None)
    elapsed[by_calendar] = [_next_open(journey, today, due) for due in days[by_calendar].tolist()]
    # Both are NaN where a rule has none, and NaN compares as false.
    patience_days = draw_minutes(tables.patience) / MINUTES_PER_DAY
    acceptable_days = np.maximum(draw_minutes(tables.acceptable), 1.0) / MINUTES_PER_DAY
    return Delays(
        days=days,
        withdrawal_days=np.where(patience_days < elapsed, np.ceil(patience_days).clip(1), 0).astype(np.int64),
        share=np.nan_to_num(np.ceil(DELAY_PARTS * elapsed / acceptable_days)).astype(np.int64),
    )


class _Tables(NamedTuple):
    """The distributions of all follow-ups, and their numbers in arrays of shape (follow-ups, classes)."""

    durations: DurationTable
    delay: IntArray
    patience: IntArray
    acceptable: IntArray


@lru_cache(maxsize=64)
def _tables(key: Same) -> _Tables:
    follow_ups: Sequence[FollowUp] = key.objects[0]
    table, delay, patience, acceptable = DurationTable(), [], [], []
    for rule in follow_ups:
        absent = [None] * len(rule.delay)
        way = f"{rule.origin}\0{key.objects[1][rule.touchpoint]}"
        of_delay = table.add_stream(f"follow-up/delay\0{rule.origin}\0{rule.rule}")
        of_patience = table.add_stream(f"follow-up/patience\0{way}")
        of_acceptable = table.add_stream(f"follow-up/acceptable\0{way}")
        delay.append(table.add_by_class(rule.delay, of_delay))
        patience.append(table.add_by_class(rule.patience or absent, of_patience))
        acceptable.append(table.add_by_class(rule.acceptable or absent, of_acceptable))
    return _Tables(table, np.array(delay), np.array(patience), np.array(acceptable))


def _to_calendar_days(journey: Journey, today: date, working_days: IntArray) -> IntArray:
    """Convert numbers of working days after today to calendar days, at most `MAX_DAYS`."""
    calendar_days = _working_days_ahead(Same(journey.calendar), today, int(working_days.max()))
    return np.asarray(calendar_days[np.minimum(working_days, calendar_days.size) - 1])


@lru_cache(maxsize=4096)
def _working_days_ahead(key: Same, today: date, count: int) -> IntArray:
    """Return the calendar days until each of the next working days, followed by `MAX_DAYS`."""
    (calendar,) = key.objects
    later = (n for n in range(1, MAX_DAYS) if calendar.is_bank_day(today + timedelta(n)))
    return np.array([*islice(later, count), MAX_DAYS])


def _next_open(journey: Journey, today: date, days: int) -> int:
    """Return the days until the first open day that is at least ``days`` after today."""
    later = range(days, MAX_DAYS)
    return next((n for n in later if is_open(journey, today + timedelta(n))), days)
