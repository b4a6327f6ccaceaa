"""All months that count in money, simulated or not: what rosters cost in them, and whether an option differs.

A map says both for any date. So what it limits to some dates, or an option to a `Period`, is over when it is
over, and what comes back every month or year comes back.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from functools import lru_cache
from typing import Any

import numpy as np

from journeysim.branch import ServerSchedule, compute_daily_staff_cost, plan_day
from journeysim.identity_key import IdentityKey
from journeysim.journey import Journey
from journeysim.market.projection.money import NPV_MONTHS
from journeysim.market.settings import (
    MONTHS_PER_YEAR,
    Market,
    MarketBranch,
    MarketOption,
    add_months,
)
from journeysim.units import FloatArray

_DAILY_SECTIONS = frozenset({"hours", "days", "staff"})
"""Sections of a map that `DayPlan` holds for each date."""
_RATE_KEYS = frozenset({"per_hour", "day_factor", "day_of_week"})
_ROSTER_KEYS = frozenset({"count", "shifts", "people", "more", "absent", "cost_per_hour"})
"""Keys of a staff group that say who is there when and for how much, and not how they work."""


@dataclass(frozen=True)
class OptionOutlook:
    """The first `NPV_MONTHS` months of an option; both of shape (months,)."""

    roster_cost: FloatArray  # what people on the roster cost, without overtime
    changed_share: FloatArray  # part of each month in which the branches are not as on the baseline, 0..1

    @classmethod
    def from_option(cls, option: MarketOption, baseline: MarketOption) -> OptionOutlook:
        """Read them from the maps of our branches."""
        market = option.market
        pairs = list(zip(market.banks[0].branches, baseline.market.banks[0].branches, strict=True))
        by_branch = [_compute_branch_outlook(branch, baseline, market) for branch, baseline in pairs]
        rivals = market.banks[1:], baseline.market.banks[1:]
        always = _dump_simulated(option) != _dump_simulated(baseline) or rivals[0] != rivals[1]
        customers = [branch.customers for branch, _ in pairs]
        changed = np.average([months.changed_share for months in by_branch], axis=0, weights=customers)
        return cls(
            roster_cost=np.sum([months.roster_cost for months in by_branch], axis=0),
            changed_share=np.ones(NPV_MONTHS) if always else changed,
        )


def _dump_simulated(option: MarketOption) -> dict[str, Any]:
    """Return an option's behaviour without the keys that only describe it or calibrate the baseline."""
    unused: dict[str, Any] = dict.fromkeys(("behaviour", "description", "preset", "ladder", "survey"), True)
    return option.behaviour.model_dump(
        exclude=unused | {"known": True, "leaving": {"per_year", "for_service", "spread"}}, warnings=False
    )


def _compute_branch_outlook(branch: MarketBranch, baseline: MarketBranch, market: Market) -> OptionOutlook:
    # Plausible worlds change numbers of a map, and neither its rosters nor its document.
    parts = [
        part for each in (branch, baseline) for journey in (each.journey, each.usual) if journey is not None
        for part in (journey.document, journey.staff)
    ]  # fmt: skip
    limits = branch.period, branch.fading, baseline.period, baseline.fading
    cached = _get_cache_slot(IdentityKey(*parts), *limits, market.first_day, market.months, market.closed)
    if not cached:
        months = [_list_dates(market, month) for month in find_calendar_months(branch, market)]
        cached.append(
            OptionOutlook(
                roster_cost=np.array(
                    [
                        sum(sum(compute_daily_staff_cost(branch.on(day), day).values()) for day in dates)
                        for dates in months
                    ]
                ),
                changed_share=np.array([_compute_changed_share(branch, baseline, dates) for dates in months]),
            )
        )
    return cached[0]


@lru_cache(maxsize=256)
def _get_cache_slot(*key: object) -> list[OptionOutlook]:  # noqa: ARG001
    """Where the months of a branch are kept for the next replication."""
    return []


def find_calendar_months(branch: MarketBranch, market: Market) -> list[int]:
    """Return the calendar month, from 0, that stands for each of `NPV_MONTHS` months.

    That is the month itself, or the one a year before where the branch is open but has no roster yet.
    """
    months = list(range(NPV_MONTHS))
    last, year = market.months - 1, min(market.months, MONTHS_PER_YEAR)
    if last < NPV_MONTHS and _is_staffed(branch, _list_dates(market, last)):
        for month in range(last + 1, NPV_MONTHS):
            dates = _list_dates(market, month)
            if any(plan_day(branch.on(day), day) for day in dates) and not _is_staffed(branch, dates):
                months[month] = months[month - year]
    return months


def _list_dates(market: Market, month: int) -> list[date]:
    """Return the dates of a month, from 0, without those on which the scenario closes."""
    first, after = add_months(market.first_day, month), add_months(market.first_day, month + 1)
    dates = (first + timedelta(days=number) for number in range((after - first).days))
    return [day for day in dates if day not in market.closed]


def _is_staffed(branch: MarketBranch, dates: Iterable[date]) -> bool:
    """Whether any people are on duty on some dates."""
    maps = ((branch.on(day), day) for day in dates)
    return any(
        journey.staff[name].kind == "person"
        for journey, day in maps
        for name, _ in _iter_groups_on_duty(journey, day)
    )


def _compute_changed_share(branch: MarketBranch, baseline: MarketBranch, dates: Sequence[date]) -> float:
    """Part of the days on which either map is open and they differ in more than pay."""
    differs = [
        branch.strength_on(day) * _differs_on_day(branch.on(day), baseline.on(day), day)
        for day in dates
        if _is_open(branch, baseline, day)
    ]
    return sum(differs) / len(differs) if differs else 0.0


def _is_open(branch: MarketBranch, baseline: MarketBranch, day: date) -> bool:
    return any(plan_day(each.on(day), day) is not None for each in (branch, baseline))


def _differs_on_day(journey: Journey, other: Journey, day: date) -> bool:
    if journey is other:
        return False
    return _differs_every_day(IdentityKey(journey, other)) or _summarise_day(journey, day) != _summarise_day(
        other, day
    )


@lru_cache(maxsize=256)
def _differs_every_day(maps: IdentityKey) -> bool:
    """Whether two maps differ in what holds on all days."""
    lasting, others = (_drop_daily_sections(journey.document.data) for journey in maps.objects)
    return bool(lasting != others)


def _drop_daily_sections(data: dict[str, Any]) -> dict[str, Any]:
    arrivals = {key: value for key, value in data["arrivals"].items() if key not in _RATE_KEYS}
    return {key: value for key, value in data.items() if key not in _DAILY_SECTIONS} | {"arrivals": arrivals}


def _summarise_day(journey: Journey, day: date) -> object:
    """Hours and rates of a date, and who works on it and how."""
    plan = plan_day(journey, day)
    if plan is None:
        return None
    groups = journey.document.data.get("staff", {})
    staffing = {
        name: (roster, {key: value for key, value in groups[name].items() if key not in _ROSTER_KEYS})
        for name, roster in _iter_groups_on_duty(journey, day)
    }
    return (
        plan.opens,
        plan.closes,
        plan.pauses,
        plan.serves_after_close,
        plan.rate_ticks,
        plan.rates,
        staffing,
    )


def _iter_groups_on_duty(journey: Journey, day: date) -> Iterator[tuple[str, ServerSchedule]]:
    """Names and rosters of the groups that are there at any time of a date."""
    plan = plan_day(journey, day)
    if plan is not None:
        for name, roster in zip(journey.staff, plan.rosters, strict=True):
            if any(roster.counts):
                yield name, roster
