"""The rules of a dated wait: its delay, the customer's withdrawal, and the contact that ends it."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, timedelta
from math import ceil, isnan

import numpy as np

from journeysim.branch.cases.contact_rows import Contact, join_contacts
from journeysim.branch.cases.dated_waits import BegunWaits, DatedWait
from journeysim.branch.cases.delays import (
    CONTACT_STREAM,
    DELAY_RATIO_SCALE,
    MAX_WAIT_DAYS,
    count_calendar_days,
)
from journeysim.branch.cases.follow_ups import PendingContacts
from journeysim.branch.cases.reference.waits import Origins
from journeysim.branch.cases.same_day import list_follow_up_steps
from journeysim.branch.cases.warm_up import MAX_WARM_UP_DAYS
from journeysim.branch.engines.steps import NONE, StepArrays
from journeysim.branch.model.day_plan import TICKS_PER_DAY, OpenDay
from journeysim.branch.model.plan import StepOutcome
from journeysim.branch.sampling.draws import Draws
from journeysim.journey.expected.closed_dates import get_actual_hours
from journeysim.journey.schema.model import Journey
from journeysim.utils.units import MINUTES_PER_DAY, BoolArray


def begin_dated_waits(
    journey: Journey,
    calendar: PendingContacts,
    batch: Sequence[OpenDay],
    draws: Draws,
    steps: StepArrays,
    is_held: BoolArray,
    is_enquiry: BoolArray,
) -> BegunWaits:
    """Return the waits that follow the visits of a batch of days. ``is_held`` is as in `Timing`.

    A delay is rounded up to whole days and lasts at least 1 day. Patience and the acceptable wait are
    compared with the calendar days until the contact takes place, including any weekend on which it falls
    due.
    """
    plan, visits, origins = draws.plan, draws.arrivals, Origins(draws)
    rules = np.full(visits.tick.size, NONE)
    days_away = np.zeros_like(rules)
    withdrawal_days = np.zeros_like(rules)
    waits: list[DatedWait] = []
    due: list[tuple[int, Contact[int], int]] = []
    numbers = visits.draw_id.day_number
    for row in list_follow_up_steps(plan, steps).tolist():
        visit = steps.visit.item(row)
        rule = steps.follow_up.item(row)
        rules[visit] = rule
        case, case_day, segment, need, contacts = (
            each.item(visit)
            for each in (visits.case, visits.case_day, visits.segment, visits.need, visits.contact)
        )
        if is_enquiry[visit] or is_held[need, rule]:
            continue
        day, today, follow_up = batch[visits.day.item(visit)], numbers.item(visit), plan.follow_ups[rule]
        delay, patience, acceptable = origins.draw_rule(plan, rule, 0, visit)  # a missing limit is NaN
        days = max(ceil(min(delay, MAX_WAIT_DAYS)), 1)
        days = count_calendar_days(journey, day.date, days, follow_up.in_working_days)
        skipped = calendar.count_skipped(today, today + days)
        position = int(calendar.day_numbers.searchsorted(today + days + skipped))

        # A gap in a log is missing data, not a closure that customers wait through.
        if position < calendar.day_numbers.size and journey.arrivals.recorded is None:
            opens = calendar.day_numbers.item(position)
            elapsed = opens - today - calendar.count_skipped(today, opens)
        else:
            elapsed = _count_days_to_opening(journey, day.date, days)
        if withdraws := patience < elapsed:
            days = withdrawal_days[visit] = max(ceil(patience), 1)
            position = calendar.day_numbers.size
        days_away[visit] = days

        origin = steps.touchpoint.item(row)
        left = (day.number - case_day) * TICKS_PER_DAY + steps.ended.item(row)
        waits.append(
            DatedWait(
                visit, rule, origin, case, case_day, segment, need, contacts, today, left, days, withdraws
            )
        )
        ratio = 0.0 if isnan(acceptable) else elapsed / max(acceptable, 1 / MINUTES_PER_DAY)
        low, high = origins.draw_words(CONTACT_STREAM, visit)
        results = steps.outcome[row + 1 - steps.step[row] : row + 1]
        contact = Contact(
            person=visits.person.item(visit),
            segment=segment,
            need=need,
            start=follow_up.touchpoint,
            case=case,
            case_day=case_day + (skipped if plan.outcomes else 0),
            contact=contacts + 1,
            delay_ratio=ceil(DELAY_RATIO_SCALE * ratio),
            has_failed=int(visits.has_failed[visit] or StepOutcome.FAILED in results),
            tick=NONE,
            low=low,
            high=high,
        )
        due.append((position, contact, visit))
    due.sort(key=lambda each: each[0])
    later = join_contacts([each for _, each, _ in due])
    positions = [each for each, _, _ in due]
    before = np.array([each for _, _, each in due], np.int64)
    return BegunWaits(rules, days_away, withdrawal_days, waits, later, positions, before)


def _count_days_to_opening(journey: Journey, today: date, days: int) -> int:
    """Return the days until the branch next opens, after a given minimum delay."""
    later = range(days, MAX_WARM_UP_DAYS)
    return next((n for n in later if get_actual_hours(journey, today + timedelta(n))), days)
