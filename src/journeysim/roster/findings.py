"""What a roster search recommends, as findings: the cost, the targets that are missed and changed shifts."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date
from typing import TYPE_CHECKING, Final, Literal

from journeysim.answer.decision.records import Count, EnteredMoney, Finding, Share
from journeysim.journey.calendar.days import format_span
from journeysim.roster.shifts import SHIFTS_FOUND, TODAY
from journeysim.utils.units import format_end_time, format_time

if TYPE_CHECKING:
    from journeysim.roster.roster_problem import RosterPlan, Staffing

_CLEAR_FALL = 0.1
"""Assumption: an hour is worth a sentence if its service level is this far below today's and the target."""
_REPORTED_GAP = 0.05
"""The share of the wages that a possible saving must exceed to be reported."""


def find_roster_answer(staffing: Staffing) -> Iterator[Finding]:
    """Yield the findings of a roster search, without those of `find_solver_gap`."""
    is_named, dates = bool(staffing.plan.works), (staffing.kinds[0].dates[0], staffing.kinds[-1].dates[0])
    missed = tuple(_find_place(staffing, *each) for each in staffing.missed)
    near = tuple(_find_near_misses(staffing))
    if not is_named:
        yield from _find_cost(staffing, missed, near)
    else:
        if staffing.before is not None:
            yield from list(_find_shift_changes(staffing, staffing.before)) or [Finding.of("same_shifts")]
        kind: Final = "week_missed" if missed else "week_nearly_met" if near else "week_met"
        yield Finding.of(kind, days=dates, where=missed)
    if near:
        yield Finding.of("near_misses", places=near)
    if not staffing.keeps_today:
        yield from _find_worse_hour(staffing)
    if is_named and staffing.plan.lacks:
        yield Finding.of("broken_rules", violations=(staffing.journey, staffing.plan.lacks))


def find_solver_gap(staffing: Staffing) -> list[Finding]:
    """Return a warning if the solver stopped before proving that the roster is nearly optimal."""
    gap = staffing.plan.gap
    return [Finding.of("solver_gap", share=Share(gap))] if gap > _REPORTED_GAP else []


def list_near_misses(staffing: Staffing, *, of_today: bool) -> Iterator[tuple[str, str, float]]:
    """Yield the day type, touchpoint and service level of each shortfall that is within the tolerance."""
    for kind, target, today, proposed in staffing.results():
        served = today if of_today else proposed
        if served.mean < target.share and not target.missed_by(served):
            yield kind.name, target.touchpoint, served.mean


def _find_near_misses(staffing: Staffing) -> Iterator[Finding]:
    """Yield where the recommended roster, if there is one, falls short of a target within the tolerance."""
    if staffing.keeps_today or not staffing.missed:
        for kind, name, share in list_near_misses(staffing, of_today=staffing.keeps_today):
            yield Finding.of("near_miss", place=_find_place(staffing, kind, name), share=share)


def _find_worse_hour(staffing: Staffing) -> Iterator[Finding]:
    """Yield the worst of the hours that the proposed shifts put clearly below both today and the target."""
    falls = []
    for kind, target, _today, _proposed in staffing.results():
        today, proposed = (
            staffing.served_by_hour.get((option, kind.name, target.touchpoint), {})
            for option in (TODAY, SHIFTS_FOUND)
        )
        falls += [
            (after, today[start], start, kind.name, target.touchpoint)
            for start, after in proposed.items()
            if after <= min(today.get(start, 0.0), target.share) - _CLEAR_FALL
        ]
    if falls:
        after, before, start, days, name = min(falls)
        first, last = format_time(start), format_end_time(start + 60)
        place = _find_place(staffing, days, name)
        yield Finding.of("worse_hour", place=place, start=first, end=last, before=before, after=after)


def _find_cost(
    staffing: Staffing, missed: tuple[Finding, ...], near: tuple[Finding, ...]
) -> Iterator[Finding]:
    """Yield the cost of the proposed shifts, and the reason for any increase over today's roster."""
    today, cost = staffing.amounts_per_week
    costs = Finding.of(
        "same_weekly_cost" if not round(cost - today) else "cheaper_week" if cost < today else "dearer_week",
        cost=EnteredMoney(cost) if staffing.cost_per_week(TODAY) else Finding.of("paid_hours", n=Count(cost)),
        gap=Count(abs(cost - today)),
    )
    if staffing.keeps_today:
        yield Finding.of("keep_roster_nearly_met" if near else "keep_roster", costs=costs, where=missed)
        return
    kind: Final = "shifts_missed" if missed else "shifts_nearly_met" if near else "shifts_met"
    yield Finding.of(kind, costs=costs, where=missed)
    if cost > today and staffing.missed_today:
        yield Finding.of(
            "dearer_for_target" if staffing.to_match_today is None else "cheaper_at_todays_level",
            places=tuple(dict.fromkeys(name for _kind, name in staffing.missed_today)),
            saved=Count(today - (staffing.to_match_today or 0)),
        )


def _find_place(staffing: Staffing, kind: str, name: str) -> Finding:
    """Return a touchpoint, with the day if the plan differs between days."""
    if staffing.by_date:
        return Finding.of("place_on_date", place=name, days=date.fromisoformat(kind))
    return Finding.of("place_on_days" if len(staffing.kinds) > 1 else "place", place=name, days=kind)


def _find_shift_changes(staffing: Staffing, before: RosterPlan) -> Iterator[Finding]:
    """Yield each employee's day whose hours or staff group differ from the earlier roster."""
    now = staffing.plan.works
    for day, name in sorted({*now, *before.works}):
        was, shift = (
            None
            if each is None
            else Finding.of("shift", group=each.group, hours=format_span((each.start, each.end)))
            for each in (before.works.get((day, name)), now.get((day, name)))
        )
        if was != shift:
            kind: Literal["day_off", "extra_shift", "moved_shift"] = (
                "day_off" if shift is None else "extra_shift" if was is None else "moved_shift"
            )
            change = Finding.of(kind, name=name, then=was, **(shift.facts if shift else {}))
            yield (
                change if staffing.ill else Finding.of("on_date", day=date.fromisoformat(day), change=change)
            )
