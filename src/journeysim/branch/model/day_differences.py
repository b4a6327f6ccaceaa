"""How two maps of a branch differ on a date."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date
from typing import Any, NamedTuple

from journeysim.branch.model.day_plan import ServerSchedule, compute_daily_staff_cost, plan_day
from journeysim.journey.expected.own_shifts import list_groups_with_own_shifts
from journeysim.journey.schema.customers import Segment
from journeysim.journey.schema.demand import Arrivals
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.servers import StaffGroup
from journeysim.utils.identity_key import cache_by_identity

_DAILY_SECTIONS = frozenset({"hours", "day_types", "staff"})
"""Sections of a journey map that `DayPlan` resolves for each date."""
_STAFFING_KEYS = StaffGroup.list_keys("roster", "contracts", "extra", "absence", "price")
"""Keys of a staff group that define its roster and pay, as opposed to how it works."""


class DayDifference(NamedTuple):
    """The ways in which two maps differ on a date."""

    schedule: bool = False  # in the hours, the demand or the staff on duty
    rules: bool = False  # in anything that is the same on every day, such as a service time
    pay: bool = False

    @property
    def service(self) -> bool:
        """Whether customers can notice a difference."""
        return self.schedule or self.rules


def compare_day(journey: Journey, other: Journey, day: date) -> DayDifference:
    """Return how two maps differ on a date. They do not if both are closed."""
    if journey is other:
        return DayDifference()
    own, usual = _summarise_day(journey, day), _summarise_day(other, day)
    if own is None and usual is None:
        return DayDifference()
    return DayDifference(
        schedule=own != usual,
        rules=_differs_every_day(journey, other),
        pay=_list_wages(journey, day) != _list_wages(other, day),
    )


def _list_wages(journey: Journey, day: date) -> dict[str, float]:
    return {group: round(cost, 2) for group, cost in compute_daily_staff_cost(journey, day).items() if cost}


@cache_by_identity(maxsize=256)
def _differs_every_day(journey: Journey, other: Journey) -> bool:
    """Return whether two branch models differ in more than their day-specific settings."""
    lasting, others = (_drop_daily_sections(each.document.data) for each in (journey, other))
    return bool(lasting != others)


def _drop_daily_sections(data: dict[str, Any]) -> dict[str, Any]:
    arrivals = {
        key: value for key, value in data["arrivals"].items() if key not in Arrivals.list_keys("by_day")
    }
    segments = {
        name: {key: value for key, value in segment.items() if key not in Segment.list_keys("by_day")}
        for name, segment in data["segments"].items()
    }
    lasting = {key: value for key, value in data.items() if key not in _DAILY_SECTIONS}
    return lasting | {"arrivals": arrivals, "segments": segments}


def _summarise_day(journey: Journey, day: date) -> object:
    """Return a date's opening hours, arrival rates and staffing in a form that can be compared."""
    plan = plan_day(journey, day)
    if plan is None:
        return None
    groups = journey.document.data.get("staff", {})
    staffing = {
        name: (roster, {key: value for key, value in groups[name].items() if key not in _STAFFING_KEYS})
        for name, roster in iter_groups_on_duty(journey, day)
    }
    return (
        plan.opens,
        plan.closes,
        plan.pauses,
        plan.serves_after_close,
        plan.rate_ticks,
        plan.rates,
        plan.segment_shares,
        staffing,
        plan.outside_rosters,
    )


def iter_groups_on_duty(journey: Journey, day: date) -> Iterator[tuple[str, ServerSchedule]]:
    """Yield the name and roster of each staff group that is on duty at any time on a date."""
    plan = plan_day(journey, day)
    if plan is not None:
        for name, roster in zip(journey.staff, plan.rosters, strict=True):
            if any(roster.counts) or name in list_groups_with_own_shifts(journey):
                yield name, roster
