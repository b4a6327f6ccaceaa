"""The part of salaries that pays for hours which an option closes.

In each calendar week, a salaried group is paid at least for the time that its roster would have in the
baseline's opening hours and with the baseline's breaks. Hours that only move within a week therefore cost
nothing, and neither do they save.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date

from journeysim.journey.calendar.days import intersect_spans
from journeysim.journey.checks.paid_time import list_week, make_week_key, sum_closed_weeks_min, sum_paid_min
from journeysim.journey.expected.closed_dates import get_actual_hours
from journeysim.journey.expected.own_shifts import MAX_CLOSED_DAYS
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.salary_basis import SalaryBasis
from journeysim.journey.schema.servers import StaffGroup
from journeysim.journey.schema.shift_work import Shift
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import DAYS_PER_WEEK, ONE_DAY

_SHIFT_TIMES = "hours", "break_min", "between"


def compute_closed_hours_min(journey: Journey, group: str, day: date) -> float:
    """Return the salaried minutes beyond roster and contracts for which an open day pays."""
    basis = journey._salary_basis
    if basis is None or journey.staff[group].cost_per_year is None or _has_usual_terms(journey):
        return 0.0
    due = sum(
        _spread_week(journey, each - each.weekday() * ONE_DAY).get((group, each), 0.0)
        for each in _iter_paid_dates(journey, basis, day)
    )
    return due and max(due - sum_closed_weeks_min(journey, group, day), 0.0)


@cache_by_identity(maxsize=256)
def _has_usual_terms(journey: Journey) -> bool:
    """Return whether a branch plainly has the baseline's hours and breaks, on whatever date."""
    basis = journey._salary_basis
    assert basis is not None

    def read(each: Journey) -> object:
        return each.hours, each.day_types, each.country, each.arrivals.factors

    maps = filter(None, (journey, basis.inside, basis.outside))
    return all(
        read(each) == read(basis.baseline) and not _restore_shifts(each, basis.baseline) for each in maps
    )


def _iter_paid_dates(journey: Journey, basis: SalaryBasis, day: date) -> Iterator[date]:
    """Yield an open day, and the closed dates next to it for which it pays.

    A closed date counts towards the preceding open day, unless only the following one lies in the same year
    or week of the run. A closure of over `MAX_CLOSED_DAYS` is unpaid.
    """
    first = basis.first_day

    def locate(each: date) -> tuple[int, int]:
        return each.year - (each.month < first.month), (each - first).days // DAYS_PER_WEEK

    def rank(payer: date, closed: date) -> list[bool]:
        return [*(a != b for a, b in zip(locate(payer), locate(closed), strict=True)), payer > closed]

    yield day
    for step in (-ONE_DAY, ONE_DAY):
        closure = list[date]()
        for other in (day + number * step for number in range(1, MAX_CLOSED_DAYS + 2)):
            if get_actual_hours(basis.get_map(journey, other), other):
                yield from (each for each in closure if rank(day, each) < rank(other, each))
                break
            closure.append(other)


@cache_by_identity(maxsize=4096, key=make_week_key)
def _spread_week(journey: Journey, monday: date) -> dict[tuple[str, date], float]:
    """Spread each group's closed minutes of a week over the dates that lose them."""
    basis = journey._salary_basis
    assert basis is not None
    maps = {day: basis.get_map(journey, day) for day in list_week(monday)}
    opens_alike = all(each.hours_on(day) == basis.baseline.hours_on(day) for day, each in maps.items())
    if opens_alike and not any(_restore_shifts(each, basis.baseline) for each in maps.values()):
        return {}
    shares = {}
    for group in journey.staff:
        lost = {
            day: sum_paid_min(_open_as(each, basis.baseline), group, day) - sum_paid_min(each, group, day)
            for day, each in maps.items()
            if group in each.staff
        }
        losses = {day: minutes for day, minutes in lost.items() if minutes > 0}
        for day, minutes in losses.items():
            shares[group, day] = minutes / sum(losses.values()) * max(sum(lost.values()), 0.0)
    return shares


@cache_by_identity(maxsize=256)
def _open_as(journey: Journey, baseline: Journey) -> Journey:
    """Return a map with its own staff, and the baseline's opening hours, holidays and breaks."""
    own_types = {name: days for name, days in journey.day_types.items() if name != "holiday"}
    return baseline.with_sections(
        staff=journey.staff | _restore_shifts(journey, baseline),
        touchpoints=journey.touchpoints,
        day_types=own_types | baseline.day_types,
    )


@cache_by_identity(maxsize=256)
def _restore_shifts(journey: Journey, baseline: Journey) -> dict[str, StaffGroup]:
    """Return the groups whose shifts only have other breaks or fit other hours, with the baseline's times."""
    restored = {}
    for name, group in journey.staff.items():
        own, usual = group.shifts or {}, name in baseline.staff and baseline.staff[name].shifts
        shifts = {
            key: own[key].model_copy(update={each: getattr(shift, each) for each in _SHIFT_TIMES})
            for key, shift in (usual or {}).items()
            if key in own and _covers_same_hours(journey, own[key], shift)
        }
        if own | shifts != own:
            restored[name] = group.model_copy(update={"shifts": own | shifts})
    return restored


def _covers_same_hours(journey: Journey, shift: Shift, usual: Shift) -> bool:
    """Return whether two shifts begin and end alike once they are cut to a map's opening hours."""
    return shift.hours == usual.hours or all(
        intersect_spans([shift.times(hours)], hours.spans)
        == intersect_spans([usual.times(hours)], hours.spans)
        for day, hours in journey.hours_of(journey.calendar.open_weekdays).items()
        if shift.is_worked_on(journey.calendar, day)
    )
