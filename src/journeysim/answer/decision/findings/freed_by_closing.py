"""The hours of contracts and salaries that shorter opening hours free, and that are paid all the same."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from journeysim.answer.decision.records import Count, Finding, Key
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.yearly.year import split_by_branch
from journeysim.branch.model.day_plan import plan_day
from journeysim.scenario.calendar.year_length import count_simulated_years
from journeysim.scenario.scenario import Option
from journeysim.utils.units import to_ticks


def find_hours_freed_by_closing(card: Scorecard) -> Iterator[Finding]:
    """Yield the paid hours that each option takes off the roster by opening for less time."""
    maps = (journey for option in card.definitions.values() for journey in option.branch_maps)
    has_fixed_pay = any(group.is_paid_whole for journey in maps for group in journey.staff.values())
    if not (has_fixed_pay and card.others):
        return
    baseline = card.definitions[card.baseline.name]
    usual_min, usual = _sum_time(baseline)
    for option in card.others:
        open_min, idle = _sum_time(card.definitions[option.name])
        period = card.get_change_period(option)
        scale = period.years / count_simulated_years(baseline)
        freed = {name: more for name, hours in idle.items() if (more := (hours - usual[name]) * scale) >= 1}
        if freed and open_min < usual_min:
            hours, team = Count(sum(freed.values())), tuple(map(Key, freed))
            yield Finding.of("freed_by_closing", option=option.name, hours=hours, team=team, period=period)


def _sum_time(option: Option) -> tuple[int, defaultdict[str, float]]:
    """Return the open minutes of the reported days, and each group's paid hours beyond its roster."""
    open_min, idle = 0, defaultdict[str, float](float)
    for number, branch in enumerate(split_by_branch(option)):
        for day in (each.date for each in branch.days):
            journey = option.our_branches[number].on(day) if option.market else option.journey
            if (plan := plan_day(journey, day)) and (hours := journey.hours_on(day)):
                open_min += hours.total_min
                for (name, group), ticks in zip(journey.staff.items(), plan.unrostered_ticks, strict=False):
                    if group.is_paid_whole and group.kind == "person":
                        idle[name] += ticks / to_ticks(60)
    return open_min, idle
