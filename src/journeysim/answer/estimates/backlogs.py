"""The teams that work on files, whether they keep up, and the durations that are not stable if not."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from journeysim.answer.estimates.comparison import (
    BACKLOG,
    BACKLOG_GROWTH,
    CUSTOMERS,
    DAYS_TO_CLOSE,
    DAYS_TO_RESOLUTION,
    DAYS_TO_SUCCESS,
)
from journeysim.answer.estimates.results import MetricKey, OptionResult
from journeysim.branch.model.day_plan import OpenDay
from journeysim.branch.model.funnel import format_exit_name
from journeysim.journey.expected.attendance import estimate_attendance
from journeysim.journey.expected.closed_dates import mark_closed_dates
from journeysim.journey.expected.workload import find_overloads as find_planned_overloads
from journeysim.journey.schema.model import Journey
from journeysim.market.customers.state import OURS
from journeysim.scenario.scenario import Option

DURATIONS = (DAYS_TO_SUCCESS, DAYS_TO_CLOSE, DAYS_TO_RESOLUTION, "turnaround_days_mean")
_MIN_GROWTH = 0.02
"""A backlog is level if it changes by less than this fraction of the files done (assumption)."""
_BUSY, _SATURATED = 0.85, 0.99
"""A team is overloaded if it is this busy and its backlog clearly grows, or if it is never idle."""
_LATEST_PASSING_PEAK = 0.8
"""A backlog that peaks before this fraction of the run is over has stopped growing (assumption)."""


@dataclass(frozen=True)
class Team:
    """The staff groups that work on the files of some steps, and their backlog."""

    groups: tuple[str, ...]
    steps: tuple[str, ...]  # the touchpoints at which it works on files, the largest backlog first
    backlog: float  # mean number of files
    busy: float  # the highest utilisation of its groups; NaN if that is unknown
    is_overloaded: bool  # whether it has more files than it can finish
    growth_per_day: float  # 0 unless it is overloaded, or if cases expire as fast as they pile up
    excess: float  # the work that it cannot do, as a fraction of what it does; NaN if it does none
    files_per_day: float  # the files that it finishes
    busy_at_work: float = math.nan  # like ``busy``, but of the time that is left after sick leave

    @property
    def has_no_spare_time(self) -> bool:
        """Whether it is overloaded, or never idle at some branch."""
        return self.is_overloaded or self.busy_at_work >= _SATURATED

    @property
    def is_bottleneck(self) -> bool:
        """Whether files wait for the team because it is very busy, or wait for more than a day."""
        is_slow = self.busy_at_work >= _BUSY or self.backlog > self.files_per_day
        return self.is_overloaded or (is_slow and self.backlog >= 1)


def find_overloads(option: OptionResult, journey: Journey, days: Sequence[OpenDay] = ()) -> Iterator[Team]:
    """Yield an option's overloaded teams. A team that is clearing its backlog is not one of them."""
    return (team for team in find_teams(option, journey, days) if team.is_overloaded)


def find_bank_teams(option: OptionResult, definition: Option) -> list[Team]:
    """Return the teams of all our branches. Each is judged alone, and those with the same steps are added."""
    if definition.market is None or not option.by("branch_work"):
        return list(find_teams(option, definition.journey, definition.days))
    teams: dict[frozenset[str], list[Team]] = {}
    for branch in definition.market.banks[OURS].branches:
        for team in find_teams(option, branch.journey, definition.days, branch.name):
            teams.setdefault(frozenset(team.steps), []).append(team)
    return list(map(_add_teams, teams.values()))


def _add_teams(teams: Sequence[Team]) -> Team:
    """Return the files of several teams, with the load of the one that is worst off."""
    worst = max(teams, key=lambda each: (each.is_overloaded, each.growth_per_day, each.busy_at_work))
    return replace(
        worst,
        backlog=sum(each.backlog for each in teams),
        growth_per_day=sum(each.growth_per_day for each in teams),
        files_per_day=sum(each.files_per_day for each in teams),
    )


def find_teams(
    option: OptionResult, journey: Journey, days: Sequence[OpenDay], branch: str = ""
) -> Iterator[Team]:
    """Yield the teams that work on files during the simulated ``days``, at one branch if it is named."""
    prefix = f"{branch}: " if branch else ""
    rows = option.by("branch_work" if branch else "work").items()
    work = {name.removeprefix(prefix): metrics for name, metrics in rows if name.startswith(prefix)}
    for groups, steps in _group_steps(journey, work).items():
        steps.sort(key=lambda step: -work[step][BACKLOG].mean)
        backlog, growth, done = (
            sum(work[step][metric].mean for step in steps)
            for metric in (BACKLOG, BACKLOG_GROWTH, "files_per_day")
        )
        busy, at_work = _measure_busy_shares(option, journey, groups, prefix)
        # Sick days are random, so a team that never rests can fall short of its expected time at work.
        may_never_rest = at_work > busy and at_work >= _BUSY
        is_saturated = at_work >= _SATURATED or (may_never_rest and bool(_find_planned_load(journey, steps)))
        is_certain = any(work[step][BACKLOG_GROWTH].low > 0 for step in steps) and not at_work < _BUSY
        is_growing = growth > _MIN_GROWTH * done and (is_certain or is_saturated or not done)
        is_stuck = is_saturated and growth > -_MIN_GROWTH * done and backlog > done
        load = _find_planned_load(journey, steps) if is_growing or is_stuck else None
        # A team that copes in a typical week, and whose backlog peaked well before the end, is recovering.
        if load is None and _has_peaked(option, steps[0], days):
            is_growing = is_stuck = False
        # If it also has idle time, a few weeks' growth is chance. Only a market's demand can outgrow the map.
        if load is None and at_work < _SATURATED and CUSTOMERS not in option.metrics:
            is_growing = False
        # The growth alone understates the excess where cases expire or are withdrawn.
        excess = load - 1 if load is not None else growth / done if done else math.nan
        yield Team(
            groups,
            tuple(steps),
            backlog,
            busy,
            is_overloaded=is_growing or is_stuck,
            growth_per_day=growth if is_growing else 0.0,
            excess=excess,
            files_per_day=done,
            busy_at_work=at_work,
        )


def _has_peaked(option: OptionResult, step: str, days: Sequence[OpenDay]) -> bool:
    peak = option.by("work")[step].get("backlog_peak_day")
    return bool(days) and peak is not None and peak.mean < _LATEST_PASSING_PEAK * days[-1].number


def _group_steps(journey: Journey, work: Collection[str]) -> dict[tuple[str, ...], list[str]]:
    """Return the staffed steps of work on files, by the groups that serve them."""
    teams: dict[tuple[str, ...], list[str]] = {}
    for name, point in journey.touchpoints.items():
        if name in work and point.queue is not None:
            teams.setdefault(journey.groups_serving(journey.lines_of(point)), []).append(name)
    return teams


def _measure_busy_shares(
    option: OptionResult, journey: Journey, groups: Sequence[str], prefix: str
) -> tuple[float, float]:
    """Return the highest busy share of some groups' rostered time, and of their expected time at work."""
    rostered, at_work = [], []
    for name, metrics in option.by("staff").items():
        # With several branches, a group's name follows that of its branch.
        group = name if name in groups else name.partition(": ")[2]
        is_member = group in groups and name.startswith(prefix)
        if is_member and not math.isnan(share := metrics["utilisation"].mean):
            rostered.append(share)
            at_work.append(share / (estimate_attendance(journey, group) or 1.0))
    return max(rostered, default=math.nan), max(at_work, default=math.nan)


def _find_planned_load(journey: Journey, steps: Sequence[str]) -> float | None:
    """Return a typical week's work divided by the capacity according to the map, if that is above 1."""
    typical = mark_closed_dates(journey, ())
    overloads = (each for each in find_planned_overloads(typical) if each.weekly_growth_hours)
    return next((each.load for each in overloads if steps[0] in each.touchpoints), None)


def is_rising(key: MetricKey, option: OptionResult, overloads: tuple[Team, ...]) -> bool:
    """Return whether a metric is a duration that grows with the length of the run."""
    steps = [step for each in overloads if each.growth_per_day for step in each.steps]
    if key.scope == "need":
        rows = (MetricKey("need_funnel", format_exit_name(key.name, step), "cases_per_day") for step in steps)
        steps = [row.name for row in rows if row in option.estimates]
    return key.metric in DURATIONS and (key.name in steps if key.scope == "work" else bool(steps))
