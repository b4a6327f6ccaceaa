"""Where paid time differs from the roster: new midday closures, breaks beside a closure, and contracts.

Shifts that are derived from contracts cost exactly those, although they are rounded to half hours.
Shifts with names cost each person's contract, or their shifts if these are longer. A count, or shifts without
names, cost their hours, but at least the contracts of those whom no shift names.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from datetime import date
from itertools import pairwise
from typing import NamedTuple

from journeysim.journey.calendar.days import (
    OpeningHours,
    get_value_for_date,
    intersect_spans,
    sum_overlap_min,
)
from journeysim.journey.expected.own_shifts import (
    count_days_to_reopening,
    find_workforce,
    list_groups_with_own_shifts,
)
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import RosterFile, StaffGroup
from journeysim.journey.schema.shift_work import Shift
from journeysim.tables.cell_dates import Span
from journeysim.utils.identity_key import IdentityKey, cache_by_identity
from journeysim.utils.units import DAYS_PER_WEEK, MINUTES_PER_DAY, ONE_DAY


class _PaidWork(NamedTuple):
    """The time for which a shift or a count pays on one date, with absence."""

    day: date
    name: str  # empty for staff without names
    paid_min: float
    paid_break_min: int = 0  # the part of ``paid_min`` that is off the roster
    is_whole_day: bool = False  # whether it is a shift that lasts from opening to closing


def list_new_closures(journey: Journey, day: date) -> tuple[Span, ...]:
    """Return the parts of a date's midday closures that were open when the shifts were planned."""
    if not journey.has_other_hours or (hours := journey.hours_on(day)) is None:
        return ()
    if journey.planned_hours is None:
        return hours.pauses
    planned = get_value_for_date(journey.planned_hours.lines, journey.calendar, day)
    return intersect_spans(hours.pauses, planned.spans if planned else ())


def sum_paid_break_min(journey: Journey, group: str, day: date) -> int:
    """Return the minutes of a group's breaks that are paid, since an unpaid closure counts towards them."""
    hours = journey.hours_on(day)
    if hours is None or not hours.pauses:
        return 0
    return sum(work.paid_break_min for work in _iter_paid_work(journey, group, day))


def compute_contract_balance_min(journey: Journey, group: str, day: date) -> float:
    """Return an open day's share of what a group's contracts pay beyond the shifts of that calendar week."""
    if not journey.staff[group].people:
        return 0.0
    return _spread_contract_balances(journey, day - day.weekday() * ONE_DAY).get((group, day), 0.0)


def sum_closed_weeks_min(journey: Journey, group: str, day: date) -> float:
    """Return a group's contracted minutes in the wholly closed calendar weeks that follow an open day."""
    if not journey.staff[group].people:
        return 0.0
    weeks_to_reopening = (day.weekday() + (count_days_to_reopening(journey, day) or 0)) // DAYS_PER_WEEK
    if weeks_to_reopening <= 1:
        return 0.0
    return (weeks_to_reopening - 1) * sum(_compute_contract_min(journey, group, list_week(day)).values())


def sum_paid_min(journey: Journey, group: str, day: date) -> float:
    """Return the minutes for which a group's roster and contracts pay on a date."""
    rostered = sum(work.paid_min for work in _iter_paid_work(journey, group, day))
    return rostered + compute_contract_balance_min(journey, group, day)


def list_whole_day_paid_min(journey: Journey, group: str, day: date) -> list[float]:
    """Return the paid minutes, between opening and closing, of each shift worker who is there for both."""
    staff, hours = journey.staff[group], journey.hours_on(day)
    if hours is None or (staff.count and not staff.replaced_shifts) or not staff.shifts:
        return []
    longest = hours.close_min - hours.open_min
    return [min(work.paid_min, longest) for work in _iter_paid_work(journey, group, day) if work.is_whole_day]


def sum_uncontracted_min(journey: Journey, group: str, week: Sequence[date]) -> float:
    """Return the minutes of a week for which a group pays staff who have no contract."""
    if journey.staff[group].follows_contracts(journey.calendar, week[0]):
        return 0.0
    works = [work for day in week for work in _iter_paid_work(journey, group, day)]
    named = {work.name for work in works}
    unassigned = (
        due for name, due in _compute_contract_min(journey, group, week).items() if name not in named
    )
    contracts = journey.people
    return max(sum(work.paid_min for work in works if work.name not in contracts) - sum(unassigned), 0)


def list_week(day: date) -> list[date]:
    """Return the dates of a day's calendar week."""
    return [day + (number - day.weekday()) * ONE_DAY for number in range(DAYS_PER_WEEK)]


def make_week_key(journey: Journey, monday: date) -> tuple[IdentityKey, date]:
    """Return the cache key of a map's week, which all its parameter samples share."""
    return IdentityKey(journey.calendar, journey.staff, journey.document), monday


@cache_by_identity(maxsize=4096, key=make_week_key)
def _spread_contract_balances(journey: Journey, monday: date) -> dict[tuple[str, date], float]:
    """Spread each group's balance of a week over the open days, in proportion to its shifts."""
    week, shares = list_week(monday), {}
    works = {
        group: [work for day in week for work in _iter_paid_work(journey, group, day)]
        for group in journey.staff
    }
    open_days = list(filter(journey.hours_on, week))
    for group, own in works.items():
        balance = _compute_week_balance(journey, group, week, works)
        weights = {day: sum(work.paid_min for work in own if work.day == day) for day in open_days}
        total = sum(weights.values())
        for day, weight in weights.items():
            shares[group, day] = balance * (weight / total if total else 1 / len(open_days))
    return shares


def _compute_week_balance(
    journey: Journey, group: str, week: Sequence[date], works: dict[str, list[_PaidWork]]
) -> float:
    """Return the minutes that a group's contracts pay beyond a week's shifts."""
    due = _compute_contract_min(journey, group, week)
    if journey.staff[group].follows_contracts(journey.calendar, week[0]):
        # This can be negative, because derived shifts are rounded and wages are not.
        return sum(due.values()) - sum(work.paid_min for work in works[group])
    worked: dict[str, float] = {}
    for work in (work for of_group in works.values() for work in of_group):
        worked[work.name] = worked.get(work.name, 0.0) + work.paid_min
    on_contract = journey.staff[group].list_on_contract(journey.calendar, week[0])
    balances = {name: due[name] - worked[name] for name in due if name in worked}
    shortfall = sum(each for name, each in balances.items() if each > 0 or name in on_contract)
    # Employees whom no shift names are the ones who fill the count and the shifts without names.
    unassigned = sum(due[name] for name in due if name not in worked)
    unnamed = sum(work.paid_min for work in works[group] if not work.name)
    return shortfall + max(unassigned - unnamed, 0)


def _compute_contract_min(journey: Journey, group: str, week: Sequence[date]) -> dict[str, float]:
    """Return each contract's minutes in a week, scaled by the shifts that ``more`` copies or removes."""
    staff = journey.staff[group]
    count = staff.count.model_copy(update={"more": 0}) if isinstance(staff.count, RosterFile) else staff.count
    usual = _count_shifts(journey, staff.model_copy(update={"more": None, "count": count}), week)
    now = _count_shifts(journey, staff, week)
    return {
        name: 60 * employee.hours * (now[name] / usual[name] if usual[name] else 1)
        for name, employee in (staff.people or {}).items()
        if any(employee.can_work_on(journey.calendar, day) for day in week)  # a job can be seasonal
    }


def _count_shifts(journey: Journey, staff: StaffGroup, week: Sequence[date]) -> Counter[str]:
    """Count the shifts under each employee's contract. A derived shift bears the employee's name."""
    counts = Counter[str]()
    is_derived = staff.follows_contracts(journey.calendar, week[0])
    for day in filter(journey.hours_on, week):
        for name, shift in staff.shifts_on(journey.calendar, day, journey.hours_on(day)).items():
            counts.update([name] * shift.size if is_derived else shift.names)
    return counts


def _iter_paid_work(journey: Journey, group: str, day: date) -> Iterator[_PaidWork]:
    """Yield the paid time of each of a group's shift workers on a date, and that of its count."""
    if (workforce := find_workforce(journey, group, day)) is None:
        return
    staff, hours = workforce
    for shift, breaks in staff.breaks_on(journey.calendar, day, hours):
        spans, closures = _find_paid_spans(journey, group, day, shift, hours)
        length = sum(end - start - sum_overlap_min((start, end), closures) for start, end in spans)
        break_min = int(shift.break_min or 0)
        possible = ((start, start + break_min) for start in shift.break_starts(hours) if closures)
        docked = max((sum_overlap_min(each, closures) for each in possible), default=0)
        names = shift.names or [""] * shift.size
        begins, ends = shift.times(hours)
        is_whole_day = begins <= hours.open_min and hours.close_min <= ends
        for name, pause in zip(names, breaks or [(0, 0)] * shift.size, strict=True):
            off_duty = sum_overlap_min(pause, spans) - sum_overlap_min(pause, closures)
            unpaid = min(off_duty, break_min - docked)
            yield _PaidWork(day, name, length - unpaid, off_duty - unpaid, is_whole_day)
    steps = *staff.counted_on(journey.calendar, day, hours), (hours.close_min, 0)
    for (start, count), (end, _) in pairwise(steps):
        yield _PaidWork(day, "", count * sum_overlap_min((start, end), hours.spans))


def _find_paid_spans(
    journey: Journey, group: str, day: date, shift: Shift, hours: OpeningHours
) -> tuple[Sequence[Span], Sequence[Span]]:
    """Return the parts of a shift that are not cut at opening or closing, and its unpaid midday closures."""
    staff, times = journey.staff[group], shift.times(hours)
    if shift.hours is None or (staff.count is None and not staff.shifts):
        return [times], hours.pauses
    if group in list_groups_with_own_shifts(journey):
        return [times], ()
    opened = [(hours.open_min, hours.close_min)]
    if following := journey.hours_on(day + ONE_DAY):
        opened.append((following.open_min + MINUTES_PER_DAY, following.close_min + MINUTES_PER_DAY))
    return intersect_spans([times], opened), list_new_closures(journey, day)
