"""Teams that cannot keep up with their files, and the durations that are therefore not stable."""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass

from journeysim.answer.comparison import BACKLOG, BACKLOG_GROWTH, DAYS_TO_RESOLUTION, DAYS_TO_SUCCESS
from journeysim.answer.results import MetricKey, OptionResult
from journeysim.branch import format_exit_name
from journeysim.journey import Journey

DURATIONS = (DAYS_TO_SUCCESS, DAYS_TO_RESOLUTION, "turnaround_days_mean")
_MIN_GROWTH = 0.02
"""A backlog is level if it changes by less than this fraction of the files done (assumption)."""
_BUSY, _SATURATED = 0.85, 0.99
"""A team is overloaded if it is this busy and its backlog clearly grows, or if it is never idle."""


@dataclass(frozen=True)
class Overload:
    """A team that has more files than it can finish."""

    groups: tuple[str, ...]
    steps: tuple[str, ...]  # the touchpoints at which it works on files
    backlog: float  # mean number of files
    growth_per_day: float  # 0 if the backlog is level, as when cases expire as fast as they pile up


def find_overloads(option: OptionResult, journey: Journey) -> Iterator[Overload]:
    """Yield an option's overloaded teams. A team that is clearing its backlog is not one of them."""
    work, staff = option.by("work"), option.by("staff")
    teams: dict[tuple[str, ...], list[str]] = {}
    for name, point in journey.touchpoints.items():
        if name in work and point.queue is not None:
            teams.setdefault(journey.groups_serving(journey.lines_of(point)), []).append(name)
    for groups, steps in teams.items():
        backlog, growth, done = (
            sum(work[step][metric].mean for step in steps)
            for metric in (BACKLOG, BACKLOG_GROWTH, "files_per_day")
        )
        shares = (staff[group]["utilisation"].mean for group in groups if group in staff)
        busy = max((share for share in shares if not math.isnan(share)), default=math.nan)
        is_certain = any(work[step][BACKLOG_GROWTH].low > 0 for step in steps) and not busy < _BUSY
        if growth > _MIN_GROWTH * done and (is_certain or busy >= _SATURATED or not done):
            yield Overload(groups, tuple(steps), backlog, growth)
        elif busy >= _SATURATED and growth > -_MIN_GROWTH * done and backlog > done:
            yield Overload(groups, tuple(steps), backlog, 0.0)


def is_rising(key: MetricKey, option: OptionResult, overloads: tuple[Overload, ...]) -> bool:
    """Return whether a metric is a duration that grows with the length of the run."""
    steps = [step for each in overloads if each.growth_per_day for step in each.steps]
    if key.scope == "need":
        rows = (MetricKey("need_funnel", format_exit_name(key.name, step), "cases_per_day") for step in steps)
        steps = [row.name for row in rows if row in option.estimates]
    return key.metric in DURATIONS and (key.name in steps if key.scope == "work" else bool(steps))
