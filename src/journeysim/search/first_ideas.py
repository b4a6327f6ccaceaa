"""What to try first in a branch of which somebody has a map and no question yet."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from journeysim.answer import SERVICE_LEVEL, Run, open_run, run_scenario
from journeysim.errors import InputError
from journeysim.journey import Journey, Span, format_span, format_weekdays_key, join_path
from journeysim.language import _
from journeysim.running import Execution
from journeysim.scenario import DEFAULT_OPTION_NAME, Scenario
from journeysim.search.ranking import claim_unique_name, reload_scenario
from journeysim.search.staffing.targets import find_serving_groups
from journeysim.units import HALF_HOUR_MIN, format_end_time, format_time

_IDEAS_FOLDER = "ideas"
"""Folder within that of a map's run for the run that tries them."""
_EXTRA_SHIFT_MIN = 120
"""How long somebody helps out."""
_MIN_LATE_CUSTOMERS = 1.0
"""Customers a day who wait too long, from which on somebody more is worth trying."""
_MAX_SIMULATED_DAYS = 1_000
"""Days of a run, beyond which somebody has a question of their own: ideas would take three times as long."""


def run_suggested_options(run: Run, execution: Execution) -> Run:
    """A run of a map without options, with two changes worth trying beside it.

    Parameters
    ----------
    run : finished; one of many days, with options, or in which hardly anybody waits too long stays as it is.
    execution : how to simulate them; they are kept in the folder of the run.
    """
    scenario = _build_suggestion_scenario(run)
    if scenario is None:
        return run
    out = None if run.folder is None else run.folder / _IDEAS_FOLDER
    tried = run_scenario(scenario, replace(execution, out=out, resume=True, replications=None, seed=None))
    return replace(tried, folder=run.folder)


def load_suggested_options(run: Run) -> Run:
    """A kept run with the changes that were tried beside its only option; itself where there are none."""
    folders = [] if run.folder is None else sorted((run.folder / _IDEAS_FOLDER).glob("*/result.json"))
    return replace(open_run(folders[-1].parent), folder=run.folder) if folders else run


def _build_suggestion_scenario(run: Run) -> Scenario | None:
    """The question that somebody could ask first; None where nothing would help."""
    scenario, journey = run.scenario, run.scenario.baseline_option.journey
    if [option.name for option in scenario.options] != [
        DEFAULT_OPTION_NAME
    ] or scenario.baseline_option.market:
        return None
    if scenario.replications * len(scenario.baseline_option.days) > _MAX_SIMULATED_DAYS:
        return None
    late = _count_late_by_half_hour(run)
    group = _find_busiest_group(run, journey)
    if group is None or sum(late.values()) < _MIN_LATE_CUSTOMERS:
        return None
    hour, span = _find_worst_span(late, 60), _find_worst_span(late, _EXTRA_SHIFT_MIN)
    options: dict[str, Any] = {_(DEFAULT_OPTION_NAME): {}}
    shift = {"people": 1, "on": _format_open_weekdays(journey, span), "hours": format_span(span)}
    texts = {"group": group.replace("_", " "), "start": format_time(span[0]), "end": format_end_time(span[1])}
    for title, changes in (
        (
            _("One more of the {group} from {start} to {end}"),
            {join_path("staff", group, "shifts", _("extra help")): shift},
        ),
        (_("One more of the {group} all day"), {join_path("staff", group, "count"): "+1"}),
    ):
        options[claim_unique_name(title.format(**texts), {*options})] = {"set": changes}
    worst = _("The worst hour is from {start} to {end}: {n} customers a day wait too long then.")
    resolved = {
        **scenario.resolved,
        "baseline": _(DEFAULT_OPTION_NAME),
        "options": options,
        "description": worst.format(
            start=format_time(hour[0]),
            end=format_end_time(hour[1]),
            n=f"{_sum_late_customers(late, hour):.0f}",
        ),
    }
    try:
        return reload_scenario(resolved, scenario.files)
    except InputError:
        return None  # such as a group whose people are counted by the hour


def _count_late_by_half_hour(run: Run) -> dict[int, float]:
    """Customers a day who wait too long, by the minute at which each half hour begins."""
    metrics = run.baseline.by("half_hour")
    return {
        start: metrics[name]["visits_per_day"].mean * (1 - metrics[name][SERVICE_LEVEL].mean)
        for start, name in run.half_hours.items()
        if name in metrics and metrics[name][SERVICE_LEVEL].n
    }


def _sum_late_customers(late: Mapping[int, float], span: Span) -> float:
    return math.fsum(count for start, count in late.items() if span[0] <= start < span[1])


def _find_worst_span(late: Mapping[int, float], length: int) -> Span:
    """The time of the day, so long, in which most customers wait too long; the doors are open throughout."""
    spans = [
        (start, start + length)
        for start in late
        if all(minute in late for minute in range(start, start + length, HALF_HOUR_MIN))
    ]
    return max(
        spans or [(min(late), max(late) + HALF_HOUR_MIN)], key=lambda span: _sum_late_customers(late, span)
    )


def _find_busiest_group(run: Run, journey: Journey) -> str | None:
    """The staff group for which most customers wait too long; None where none of people serves."""
    late: dict[str, float] = {}
    places = run.baseline.by("touchpoint")
    for place, groups in find_serving_groups(journey).items():
        metrics = places.get(place, {})
        if SERVICE_LEVEL in metrics and metrics[SERVICE_LEVEL].n:
            for group, share in groups.items():
                waited = metrics["visits_per_day"].mean * (1 - metrics[SERVICE_LEVEL].mean)
                late[group] = late.get(group, 0.0) + share * waited
    return max(late, key=late.__getitem__, default=None)


def _format_open_weekdays(journey: Journey, span: Span) -> str:
    """Weekdays on which a branch is open at that time, as a map names them."""
    hours = {day.weekday(): journey.hours_on(day) for day in journey.open_dates}
    return format_weekdays_key(
        sorted(day for day, day_hours in hours.items() if day_hours and day_hours.includes(span[0]))
    )
