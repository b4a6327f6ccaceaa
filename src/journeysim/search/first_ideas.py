"""Suggested staffing options for a user who runs a map without a scenario."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from journeysim.answer.earlier.reading import read_any_run
from journeysim.answer.estimates.comparison import SERVICE_LEVEL
from journeysim.answer.estimates.peak_hours import has_worst_hour
from journeysim.answer.finished_run import run_scenario
from journeysim.answer.run_result import Run
from journeysim.answer.short.answer import rank_rows
from journeysim.answer.short.description import describe_weakest_steps
from journeysim.errors import InputError
from journeysim.journey.checks.day_texts import format_weekdays_key
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.language import _, join_sentences
from journeysim.roster.targets import find_file_groups, find_serving_groups
from journeysim.running.execution import Execution
from journeysim.scenario.file_format import DEFAULT_YEAR_REPLICATIONS
from journeysim.scenario.scenario import DEFAULT_OPTION_NAME, Scenario
from journeysim.scenario.unasked_changes import keep_bookings
from journeysim.search.extra_help import write_extra_help
from journeysim.search.ranking import claim_unique_name, reload_scenario
from journeysim.tables.cell_dates import Span
from journeysim.utils.units import HALF_HOUR_MIN, format_end_time, format_time

_IDEAS_FOLDER = "ideas"
"""The sub-folder of a map's run in which the run of the suggested options is saved."""
_EXTRA_SHIFT_MIN = 120
"""The length of the suggested extra shift, in minutes."""
_MIN_LATE_CUSTOMERS = 1.0
"""The number of customers a day who must wait too long before extra staff is suggested."""
_MAX_SIMULATED_DAYS = DEFAULT_YEAR_REPLICATIONS * 366
"""The maximum simulated days of a run that gets suggestions, which triple the run time.

A user who asks for more than the default years probably has a specific question already.
"""


def run_suggested_options(run: Run, execution: Execution) -> Run:
    """Simulate automatically suggested staffing changes and return results that include them.

    Parameters
    ----------
    run : a finished run. It is returned unchanged if it is long, has options, or has hardly any long waits
        and no backlog.
    execution : the execution settings. The new run is saved inside the folder of ``run``.
    """
    scenario = _build_suggestion_scenario(run)
    if scenario is None:
        return run
    out = None if run.folder is None else run.folder / _IDEAS_FOLDER
    tried = run_scenario(
        scenario, replace(execution, out=out, resume=True, replications=None, seed=None), engine=run.engine
    )
    return replace(tried, folder=run.folder)


def load_suggested_options(run: Run) -> Run:
    """Add the saved results of suggested staffing changes to a run."""
    suggested = None if run.scenario.settings.get("ask") else open_suggested_options(run)
    return run if suggested is None else replace(suggested, folder=run.folder)


def open_suggested_options(run: Run) -> Run | None:
    """Open the separate run in which staffing changes were suggested for a map, if there is one."""
    results = [] if run.folder is None else sorted((run.folder / _IDEAS_FOLDER).glob("*/result.json"))
    return read_any_run(results[-1].parent) if results else None


def _build_suggestion_scenario(run: Run) -> Scenario | None:
    """Build a scenario with one more employee where customers or files wait.

    Return None if the map is unsuitable.
    """
    scenario, journey = run.scenario, run.scenario.baseline_option.journey
    if [option.name for option in scenario.options] != [
        DEFAULT_OPTION_NAME
    ] or scenario.baseline_option.market:
        return None
    if scenario.replications * len(
        scenario.baseline_option.days
    ) > _MAX_SIMULATED_DAYS or scenario.settings.get("ask"):
        return None
    ideas = list(_suggest_for_backlog(run, journey))
    # In a journey of days, a few minutes in a queue are not what the answer should be about.
    if not any(row.figure.unit == "days" for row in rank_rows(run).weakest_steps):
        ideas += _suggest_for_waits(run, journey)
    if not ideas:
        return None
    options: dict[str, Any] = {_(DEFAULT_OPTION_NAME): {}}
    for title, changes in {
        title: changes for idea in ideas for title, changes in idea.options.items()
    }.items():
        options[claim_unique_name(title, set(options))] = {"set": changes}
    resolved = {
        **scenario.settings,
        "baseline": _(DEFAULT_OPTION_NAME),
        "options": options,
        "description": join_sentences(
            filter(None, (describe_weakest_steps(rank_rows(run)), *(idea.reason for idea in ideas)))
        ),
    }
    try:
        return reload_scenario(resolved, scenario.files)
    except InputError:
        return None  # for example, if the group's headcount is given by hour


class _Idea(NamedTuple):
    """A problem of the branch as a sentence, with the changes that could solve it, by option name."""

    reason: str
    options: dict[str, dict[str, Any]]


def _suggest_for_waits(run: Run, journey: Journey) -> Iterator[_Idea]:
    """Yield one more employee, at peak time or all day, if customers wait too long."""
    late = _count_late_by_half_hour(run)
    group = _find_busiest_group(run, journey)
    if group is None or sum(late.values()) < _MIN_LATE_CUSTOMERS:
        return
    span = _find_worst_span(late, _EXTRA_SHIFT_MIN)
    on = _format_open_weekdays(journey, span)
    change = write_extra_help(run.scenario.baseline_option, group, on, span, _("extra help"))
    title = _("One more of the {group} from {start} to {end}").format(
        group=group.replace("_", " "), start=format_time(span[0]), end=format_end_time(span[1])
    )
    yield _Idea(_describe_long_waits(run, late), {title: change} | _hire(journey, group))


def _describe_long_waits(run: Run, late: Mapping[int, float]) -> str:
    """Say how many customers wait too long in the worst hour or, if there is none, in the whole day."""
    card = rank_rows(run).card
    if not any(
        has_worst_hour(card, metric, run.baseline.name) for metric in (SERVICE_LEVEL, "visits_per_day")
    ):
        text = _("No hour is clearly the worst: {n} customers a day wait too long in all.")
        return text.format(n=f"{sum(late.values()):.0f}")
    hour = _find_worst_span(late, 60)
    return _("The worst hour is from {start} to {end}: {n} customers a day wait too long then.").format(
        start=format_time(hour[0]), end=format_end_time(hour[1]), n=f"{_sum_late_customers(late, hour):.0f}"
    )


def _suggest_for_backlog(run: Run, journey: Journey) -> Iterator[_Idea]:
    """Yield one more employee for the largest backlog of files that exceeds a day's work."""
    work = run.baseline.by("work")
    backlogs = [
        (work[place]["backlog_mean"].mean, place, group)
        for group, places in find_file_groups(journey).items()
        for place in places
        if place in work and work[place]["backlog_mean"].mean > max(work[place]["files_per_day"].mean, 1)
    ]
    if backlogs:
        _files, place, group = max(backlogs)
        reason = _("More than a day's work is waiting at {place}.").format(place=place.replace("_", " "))
        yield _Idea(reason, _hire(journey, group))


def _hire(journey: Journey, group: str) -> dict[str, dict[str, Any]]:
    title = _("One more of the {group} all day").format(group=group.replace("_", " "))
    return {
        title: {join_path("staff", group, "count"): "+1", **keep_bookings(journey, group, is_increase=True)}
    }


def _count_late_by_half_hour(run: Run) -> dict[int, float]:
    """Return how many customers wait too long in each half hour of an average day.

    The keys are the half hours' starting minutes.
    """
    metrics = run.baseline.by("half_hour")
    return {
        start: metrics[name]["visits_per_day"].mean * (1 - metrics[name][SERVICE_LEVEL].mean)
        for start, name in run.half_hours.items()
        if name in metrics and metrics[name][SERVICE_LEVEL].n
    }


def _sum_late_customers(late: Mapping[int, float], span: Span) -> float:
    return math.fsum(count for start, count in late.items() if span[0] <= start < span[1])


def _find_worst_span(late: Mapping[int, float], length: int) -> Span:
    """Return the period of a given length with the largest number of long waits."""
    spans = [
        (start, start + length)
        for start in late
        if all(minute in late for minute in range(start, start + length, HALF_HOUR_MIN))
    ]
    return max(
        spans or [(min(late), max(late) + HALF_HOUR_MIN)], key=lambda span: _sum_late_customers(late, span)
    )


def _find_busiest_group(run: Run, journey: Journey) -> str | None:
    """Return the staff group responsible for the most long waits.

    Machines are not considered. The result is None if no staff group serves a queue.
    """
    late: dict[str, float] = {}
    places = run.baseline.by("touchpoint")
    for place, groups in find_serving_groups(journey).items():
        metrics = places.get(place, {})
        if SERVICE_LEVEL in metrics and metrics[SERVICE_LEVEL].n:
            for group, share in groups.items():
                level = metrics.get("wait_all_within_target_fraction", metrics[SERVICE_LEVEL])
                waited = metrics["visits_per_day"].mean * (1 - level.mean)
                late[group] = late.get(group, 0.0) + share * waited
    return max(late, key=late.__getitem__, default=None)


def _format_open_weekdays(journey: Journey, span: Span) -> str:
    """Return the weekdays on which the branch is open at a given time, such as ``mon-fri``.

    The time is the start of ``span``, and the result is a map key.
    """
    hours = {day.weekday(): journey.hours_on(day) for day in journey.open_dates}
    return format_weekdays_key(
        sorted(day for day, day_hours in hours.items() if day_hours and day_hours.includes(span[0]))
    )
