"""Findings on staff time: where an option changes the work most, and what time it frees or only moves."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from journeysim.answer.decision.records import Count, Finding, Key, Money, Share
from journeysim.answer.estimates.comparison import BACKLOG_GROWTH, SERVED
from journeysim.answer.estimates.lost_work import discount_lost_work
from journeysim.answer.estimates.results import OptionResult
from journeysim.answer.estimates.scorecard import Scorecard
from journeysim.answer.estimates.workloads import MIN_FREED_SHARE, STAFF_MINUTES, Levels, Workload
from journeysim.journey.schema.patches import join_path
from journeysim.scenario.calendar.period import Period, find_level_period

_VOLUMES: dict[str, Literal["customers_a_day", "files_a_day", "tasks_a_day"]] = {
    "customers": "customers_a_day",
    "files": "files_a_day",
    "tasks": "tasks_a_day",
}
_MAX_LOSS_YEARS = 10
"""Even an uncertain loss of NPV outweighs the time freed if it exceeds its wages for this many years."""


@dataclass(frozen=True)
class FreedTime:
    """The working time that an option frees, less any that it adds for other groups."""

    groups: tuple[str, ...]  # those whose work falls, the largest fall first
    hours: float
    share: float  # of these groups' work in the baseline
    value: float | None  # the wages for these hours; None if a group has no wage
    period: Period

    @property
    def yearly_value(self) -> float:
        """The wages as they are set against an option's yearly cost, or 0 without them."""
        return (self.value or 0.0) / self.period.compared_years

    @property
    def finding(self) -> Finding:
        """The hours and the groups, as part of a sentence."""
        team = tuple(map(Key, self.groups))
        return Finding.of(
            "freed_time", hours=Count(self.hours), team=team, share=Share(self.share), period=self.period
        )

    def is_worth(self, yearly_cost: float, *, lost_npv: float) -> bool:
        """Return whether the time is free or its wages cover a cost, and it does not lose far more in NPV."""
        if self.value and lost_npv > _MAX_LOSS_YEARS * self.yearly_value:
            return False
        return yearly_cost <= 0 or yearly_cost < self.yearly_value


def find_freed_time(card: Scorecard, option: OptionResult) -> FreedTime | None:
    """Return the time that an option frees, if that is clearly at least 5% of a group's work.

    Work that is left undone, or disappears with lost customers, is not freed. Neither are paid hours that the
    option takes off the roster, because the costs already show these.
    """
    is_undone = card.adds_overload(option) or card.get_effect(option, BACKLOG_GROWTH).is_loss
    if is_undone or card.turns_customers_away(option) or option not in card.proposals:
        return None
    served = card.get_effect(option, SERVED)
    usual_hours = {
        each.name: each.hours.before for each in card.get_workloads(option) if each.kind == "staff"
    }
    relieved, burdened = _split_groups(card, option, discount_lost_work(card, option))
    if served.is_significant and served.gain < 0:  # then a busier group is merely short of staff
        relieved = [each for each in relieved if not each.utilisation.change > 0]
    return _sum_freed_time(relieved, burdened, usual_hours, card.get_change_period(option))


def find_added_time(card: Scorecard, option: OptionResult) -> FreedTime | None:
    """Return the time that an option adds, which is the time that undoing it would free."""
    undone = [each.reverse() for each in _list_changed_groups(card.get_workloads(option))]
    relieved = [each for each in undone if each.hours.change < 0]
    burdened = [each for each in undone if each.hours.change > 0]
    usual_hours = {each.name: each.hours.before for each in undone}
    return _sum_freed_time(relieved, burdened, usual_hours, card.get_change_period(option))


def _sum_freed_time(
    relieved: Sequence[Workload],
    burdened: Sequence[Workload],
    usual_hours: Mapping[str, float],
    period: Period,
) -> FreedTime | None:
    """Return what some groups are spared and others do not take on, or None if that is too little."""

    def is_enough(hours: float, group: Workload) -> bool:
        return hours > 0 and hours >= MIN_FREED_SHARE * usual_hours[group.name]

    spared = {group: _count_spared_hours(group) for group in relieved}
    freed = {group: hours for group, hours in spared.items() if is_enough(hours, group)}
    net = freed | {group: -group.hours.change for group in burdened}
    net_hours = sum(net.values())
    value = sum(hours * group.hourly_cost for group, hours in net.items())
    has_wages = all(group.hourly_cost for group in freed)
    if not any(is_enough(net_hours, group) for group in freed) or (has_wages and value <= 0):
        return None
    share = net_hours / sum(usual_hours[group.name] for group in freed)
    names = tuple(group.name for group in freed)
    return FreedTime(
        names, net_hours * period.years, share, value * period.years if has_wages else None, period
    )


def _count_spared_hours(group: Workload) -> float:
    """Return the fall in a group's work, less the paid hours that leave its roster."""
    unrostered = max(-group.rostered_hours.change, 0.0) if group.hourly_cost else 0.0
    return -group.hours.change - unrostered


def _list_changed_groups(workloads: Iterable[Workload]) -> list[Workload]:
    """Return the staff groups whose work clearly changes, the largest change first."""
    groups = (
        each for each in workloads if each.kind == "staff" and STAFF_MINUTES in each.significant_metrics
    )
    return sorted(groups, key=lambda group: -abs(group.hours.change))


def _split_groups(
    card: Scorecard, option: OptionResult, workloads: Iterable[Workload]
) -> tuple[list[Workload], list[Workload]]:
    """Return the staff groups whose work clearly falls, and those that take on more.

    A group that gets more staff for work which the baseline leaves undone takes nothing on from others,
    unless it shares a queue with them.
    """
    groups = _list_changed_groups(workloads)
    overloaded = {name for team in card.overloads[card.baseline.name] for name in team.groups}
    serves_more = card.get_effect(option, SERVED).is_gain
    relieved = [each for each in groups if each.hours.change < 0]
    maps = card.definitions[option.name].branch_maps
    shared = (journey.groups_serving([queue]) for journey in maps for queue in journey.queues)
    helping = {name for names in shared if any(each.name in names for each in relieved) for name in names}

    def catches_up(group: Workload) -> bool:
        has_more_staff = group.rostered_hours.after > (1 + MIN_FREED_SHARE) * group.rostered_hours.before > 0
        return has_more_staff and (serves_more or group.name in overloaded) and group.name not in helping

    return relieved, [each for each in groups if each.hours.change > 0 and not catches_up(each)]


def mentions_freed_time(findings: Iterable[Finding]) -> bool:
    """Return whether any of the findings gives the hours that an option frees."""
    facts = (fact for finding in findings for fact in finding.iter_facts())
    return any(isinstance(fact, Finding) and fact.kind == "freed_time" for fact in facts)


def find_work(card: Scorecard, option: OptionResult, said: Sequence[Finding]) -> Iterator[Finding]:
    """Yield the time that an option frees or moves, and the step or staff group that it changes most.

    ``said`` are the findings on the option so far, which may already give the freed hours.
    """
    if freed := find_freed_time(card, option):
        is_in_lead = mentions_freed_time(said)
        if not is_in_lead:
            yield Finding.of("also", effect=Finding.of("frees", time=freed.finding))
        # An option that has more important gains is not bought for its freed time alone.
        cost = Money(card.compute_yearly_cost(option) * freed.period.compared_years if is_in_lead else 0.0)
        if freed.value is not None:
            yield Finding.of(
                "freed_value_and_cost" if cost > 0 else "freed_value",
                value=Money(freed.value),
                cost=cost,
                period=freed.period,
            )
        else:
            yield from _ask_for_wage(card, option, freed)
            if cost > 0:
                yield Finding.of("hour_must_be_worth", amount=Money(cost / freed.hours))
    yield from _find_largest_change(card, option)
    yield from _find_moved_work(card, option)


def _ask_for_wage(card: Scorecard, option: OptionResult, freed: FreedTime) -> Iterator[Finding]:
    """Yield the key of the first wage that the freed time lacks. An entered 0 is not missing."""
    entered = {each.name for each in card.get_workloads(option) if each.is_wage_entered}
    if missing := [name for name in freed.groups if name not in entered]:
        yield Finding.of("freed_without_wage", key=join_path("staff", missing[0], "cost_per_hour"))


def _find_moved_work(card: Scorecard, option: OptionResult) -> Iterator[Finding]:
    relieved, burdened = (
        [each for each in groups if each.hours.relative_change >= MIN_FREED_SHARE]
        for groups in _split_groups(card, option, card.get_workloads(option))
    )
    if relieved and burdened:
        period = card.get_change_period(option)
        yield Finding.of(
            "work_moves",
            relieved=tuple(Key(each.name) for each in relieved),
            fewer=Count(-sum(each.hours.change for each in relieved) * period.years),
            burdened=tuple(Key(each.name) for each in burdened),
            more=Count(sum(each.hours.change for each in burdened) * period.years),
            period=period,
        )


def _find_largest_change(card: Scorecard, option: OptionResult) -> Iterator[Finding]:
    """Yield the workload that changes most or, if none does, the busiest one whose settings change."""
    workloads = card.get_workloads(option)
    changed = [each for each in workloads if each.is_changed]
    edited = [each for each in workloads if each.is_edited]
    if changed:
        work = changed[0]
    elif edited:
        work = max(edited, key=lambda each: each.volume.before)
    else:
        return
    volume, hours, share = (
        each if work.significant_metrics else Levels(each.before, each.before)
        for each in (work.volume, work.hours, work.utilisation)
    )
    name, period = Key(work.name), find_level_period(card.run.scenario)
    hours = hours.scale(period.years)
    amount = Finding.of(_VOLUMES[work.unit], n=volume)
    if work.rostered_hours.after:
        yield Finding.of(
            "group_changes_most", name=name, volume=amount, hours=hours, utilisation=share, period=period
        )
    elif any(hours):
        yield Finding.of("step_changes_most", name=name, volume=amount, hours=hours, period=period)
    else:
        yield Finding.of("unstaffed_step_changes_most", name=name, volume=amount, hours=hours, period=period)
