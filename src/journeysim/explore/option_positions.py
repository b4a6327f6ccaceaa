"""Where a scenario's own options put the sliders, so that the page can show what an option changes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import product

from journeysim.branch.model.day_plan import DayPlan
from journeysim.explore.delays import list_delays
from journeysim.explore.sliders import (
    Slider,
    find_people,
    get_attentive_share,
    plan_days,
    sum_ticks_by_headcount,
)
from journeysim.journey.checks.extra_waits import build_extra_wait_changes
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.scenario.scenario import Option

_Settings = dict[object, float]
"""The numbers of a map that one slider changes together, such as the service time of every step."""


def find_positions(sliders: Sequence[Slider], today: Option, option: Option) -> dict[str, float | None]:
    """Return the value of each slider that an option moves, by name.

    The value is None if no single value describes the option, as when it shortens only one of several steps.
    """
    moves: dict[str, set[float]] = {slider.name: set() for slider in sliders}
    pairs = zip(today.branch_maps, option.branch_maps, strict=False)
    for before, after in {(id(old), id(new)): (old, new) for old, new in pairs}.values():
        plans = plan_days(before, today), plan_days(after, today)
        for slider in sliders:
            old = _read(slider, before, plans[0], today)
            new = _read(slider, after, plans[1], option)
            moves[slider.name] |= set(_measure_moves(slider, old, new))
    return {
        slider.name: slider.today + max(steps) if len(steps) == 1 else None
        for slider in sliders
        if (steps := moves[slider.name]) - {0}
    }


def _measure_moves(slider: Slider, old: _Settings, new: _Settings) -> Iterator[float]:
    """Yield how far each setting that both maps have has moved, in the slider's unit."""
    for key in old.keys() & new.keys():
        if slider.kind not in ("visits", "service_time"):
            yield round(new[key] - old[key], 2)
        elif old[key]:
            yield round(100 * (new[key] / old[key] - 1))


def _read(slider: Slider, journey: Journey, plans: Sequence[DayPlan], option: Option) -> _Settings:
    """Return the settings behind a slider, as a map has them."""
    match slider.kind:
        case "staff":
            return _read_staff(journey, plans, str(slider.group))
        case "delay":
            return {each.name: round(each.days) for each in list_delays(journey) if each.name == slider.name}
        case "visits":
            arrivals = sum(float(plan.cumulative_arrivals[1][-1]) for plan in plans)
            return {"visits": arrivals or journey.arrivals.visit_frequency}
        case "service_time":
            return _read_service_times(journey)
        case "attentive":
            people = find_people(journey).items()
            return {name: 100 * get_attentive_share(group, option) for name, group in people}
        case "extra_wait":
            paths = build_extra_wait_changes(journey, 1)
            waits = {name: sum(queue.extra_waits_min) for name, queue in journey.queues.items()}
            return {
                name: wait for name, wait in waits.items() if join_path("queues", name, "extra_wait") in paths
            }


def _read_staff(journey: Journey, plans: Sequence[DayPlan], group: str) -> _Settings:
    """Return a group's usual and mean number on duty, which move apart if only some hours change."""
    durations = (
        sum_ticks_by_headcount(plans, list(journey.staff).index(group)) if group in journey.staff else None
    )
    if not durations:
        return {"usual": 0}
    mean = sum(count * ticks for count, ticks in durations.items()) / durations.total()
    return {"usual": journey.count_usual_staff(group), "mean": mean}


def _read_service_times(journey: Journey) -> _Settings:
    """Return the mean time that each group of people takes for each step and kind of customer."""
    staff, times = find_people(journey) or journey.staff, _Settings()
    for name, point in journey.touchpoints.items():
        groups = staff.keys() & journey.groups_serving(journey.lines_of(point))
        for group, segment, need in product(groups, journey.segments, journey.needs):
            with suppress(LookupError):  # these customers never get here
                minutes = point.estimate_service_min(segment, need)
                times[name, group, segment, need] = minutes * staff[group].time_factor
    return times
