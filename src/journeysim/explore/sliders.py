"""The sliders that a journey map offers, and the scenario changes that their values stand for."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from numbers import Integral
from typing import Any, Literal

from journeysim.branch.model.day_plan import DayPlan, plan_day
from journeysim.errors import InputError, Problem, preview_value, raise_if_problems, suggest_name
from journeysim.explore.delays import Delay, change_delays, list_delays
from journeysim.journey.checks.extra_waits import build_extra_wait_changes
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import join_path
from journeysim.journey.schema.servers import StaffGroup
from journeysim.journey.schema.touchpoints import find_skippable_touchpoints
from journeysim.journey.yaml.scalars import FACTOR_LIMITS
from journeysim.language import LANGUAGES, _, gettext_noop, lazy_format, translate_name, use_language
from journeysim.scenario.scenario import Option, Scenario
from journeysim.scenario.unasked_changes import keep_bookings
from journeysim.utils.quantities import format_days

SliderKind = Literal["staff", "delay", "visits", "service_time", "attentive", "extra_wait"]

_STAFF_STEPS = 2
"""Number of steps by which a staff slider moves in each direction."""
_DELAY_STEPS = 3
"""Number of steps in which a delay can be doubled or, as far as one day, removed."""
_VISIT_CHANGES = tuple(range(-50, 51, 5))
_SERVICE_TIME_CHANGES = tuple(range(-30, 51, 5))
_ATTENTIVE_SHARES = tuple(range(20, 101, 10))
_EXTRA_WAITS_MIN = tuple(range(0, 21, 5))
_MOVE_PHRASES = {
    "staff": (
        gettext_noop("{group} cut from {today} to {value}"),
        gettext_noop("{group} raised from {today} to {value}"),
    ),
    "delay": (
        gettext_noop("the wait for {step} cut from {today} to {value}"),
        gettext_noop("the wait for {step} raised from {today} to {value}"),
    ),
    "visits": (gettext_noop("{n} fewer visits"), gettext_noop("{n} more visits")),
    "calls": (gettext_noop("{n} fewer calls"), gettext_noop("{n} more calls")),
    "service_time": (gettext_noop("{n} shorter service"), gettext_noop("{n} longer service")),
    "attentive": (gettext_noop("attentiveness down to {value}"), gettext_noop("attentiveness up to {value}")),
    "extra_wait": (gettext_noop("{value} of extra waiting"),) * 2,
}
"""The description of a moved slider, below and above today's value."""


@dataclass(frozen=True)
class Slider:
    """A setting of a journey map that an `Explorer` can vary, with the values that the setting can take.

    Attributes
    ----------
    name : the key for the slider's value, such as ``staff.tellers`` or ``visits``.
    kind : ``staff`` (the usual number on duty), ``delay`` (mean days between two visits, or of outside work),
        ``visits`` (change in how often the same customers come, in percent), ``service_time`` (change in
        percent), ``attentive`` (percentage of attentive encounters) or ``extra_wait`` (minutes added once per
        visit).
    group : the name of the staff group for a ``staff`` slider, and otherwise None.
    today : the value that changes nothing.
    values : all allowed values, in ascending order.
    touchpoint : the touchpoint for which customers wait during a ``delay``, and otherwise None.
    in_working_days : whether a ``delay`` counts working days.
    """

    name: str
    kind: SliderKind
    group: str | None
    today: int
    values: tuple[int, ...]
    touchpoint: str | None = field(default=None, repr=False)
    in_working_days: bool = field(default=False, repr=False)


def list_sliders(today: Option, utilisation: Mapping[str, float]) -> tuple[Slider, ...]:
    """Return the sliders that can affect a journey map, in display order.

    The sliders for staff come first, the busiest group leading, and then the delays, the longest leading.

    Parameters
    ----------
    today : the baseline.
    utilisation : the share of rostered time that each staff group is busy.
    """
    journey = today.journey
    plans = plan_days(journey, today)
    sliders = _list_staff_sliders(journey, plans, utilisation)
    people = [each.group for each in sliders if each.group in find_people(journey)]
    sliders += map(_build_delay_slider, sorted(list_delays(journey), key=lambda delay: -delay.days))
    if journey.arrivals.recorded is not None or any(any(plan.rates) for plan in plans):
        sliders.append(Slider("visits", "visits", None, 0, _VISIT_CHANGES))
    if journey.staff:
        sliders.append(Slider("service_time", "service_time", None, 0, _SERVICE_TIME_CHANGES))
    if people:
        percent = round(100 * get_attentive_share(journey.staff[str(people[0])], today))
        levels = tuple(sorted({percent, *_ATTENTIVE_SHARES}))
        sliders.append(Slider("attentive", "attentive", None, percent, levels))
    if build_extra_wait_changes(journey, _EXTRA_WAITS_MIN[-1]):
        sliders.append(Slider("extra_wait", "extra_wait", None, 0, _EXTRA_WAITS_MIN))
    return tuple(sliders)


def plan_days(journey: Journey, today: Option) -> list[DayPlan]:
    """Return a map's plans for the days on which it opens in the baseline's whole weeks."""
    days = (plan_day(journey, day.date) for day in today.days if day.date in today.weeks)
    return [plan for plan in days if plan is not None]


def _build_delay_slider(delay: Delay) -> Slider:
    days = round(delay.days)
    step = max(1, days // _DELAY_STEPS)
    stops = sorted({max(1, days + number * step) for number in range(-_DELAY_STEPS, _DELAY_STEPS + 1)})
    return Slider(delay.name, "delay", None, days, tuple(stops), delay.awaited, delay.in_working_days)


def _list_staff_sliders(
    journey: Journey, plans: Sequence[DayPlan], utilisation: Mapping[str, float]
) -> list[Slider]:
    """Return a slider for each staff group on duty: people before machines, and the busiest first."""
    ranked = []
    for index, (name, group) in enumerate(journey.staff.items()):
        durations = sum_ticks_by_headcount(plans, index)
        if not durations:
            continue
        usual = journey.count_usual_staff(name)
        step = max(1, round(usual / 10))
        counts = range(usual - _STAFF_STEPS * step, usual + _STAFF_STEPS * step + 1, step)
        stops = tuple(count for count in counts if count >= (0 if _is_dispensable(name, journey) else 1))
        slider = Slider(f"staff.{name}", "staff", name, usual, stops)
        work = utilisation.get(name, 0.0) * sum(count * ticks for count, ticks in durations.items())
        ranked.append((group.kind == "machine", -work, index, slider))
    return [slider for *_rank, slider in sorted(ranked)]


def _is_dispensable(group: str, journey: Journey) -> bool:
    """Return whether every step of a staff group is optional, such as a greeting, or has other staff too."""
    skippable = find_skippable_touchpoints(journey.touchpoints)
    return all(
        name in skippable or journey.groups_always_serving([line]) != (group,)
        for name, point in journey.touchpoints.items()
        for line in journey.lines_of(point)
    )


def sum_ticks_by_headcount(plans: Sequence[DayPlan], group: int) -> Counter[int]:
    """Return how long a staff group works with each number of people on duty.

    Durations are in ticks, and times with nobody on duty are left out.
    """
    durations = Counter[int]()
    for plan in plans:
        roster = plan.paid_rosters[group]
        ends = (*roster.ticks[1:], plan.closes)
        for start, end, count in zip(roster.ticks, ends, roster.counts, strict=True):
            if count:
                durations[count] += end - start
    return durations


def find_people(journey: Journey) -> dict[str, StaffGroup]:
    """Return a journey map's groups of human staff, leaving out machines."""
    return {name: group for name, group in journey.staff.items() if group.kind != "machine"}


def get_attentive_share(group: StaffGroup, today: Option) -> float:
    """Return a staff group's share of attentive encounters, or else the usual share."""
    return (
        today.behaviour.encounters.attentive_share if group.attentive_share is None else group.attentive_share
    )


def check_values(sliders: Sequence[Slider], values: object) -> dict[str, int]:
    """Validate slider values, and return those that differ from the baseline, in slider order.

    Raises
    ------
    InputError
        If a name is unknown, or a value is not one of the slider's values.
    """
    if not isinstance(values, Mapping):
        problem = "a mapping of slider names to values is required"
        raise InputError.at("values", problem, preview_value(values), 'for example {"visits": 20}')
    by_name = {slider.name: slider for slider in sliders}
    problems = []
    for name, value in values.items():
        if name not in by_name:
            hint = suggest_name(str(name), by_name)
            problems.append(Problem("values", 0, 0, "", "no slider has this name", preview_value(name), hint))
        elif isinstance(value, bool) or not isinstance(value, Integral) or value not in by_name[name].values:
            allowed = ", ".join(map(str, by_name[name].values))
            problem = lazy_format("one of the values {} is required", allowed)
            problems.append(Problem("values", 0, 0, name, problem, preview_value(value)))
    raise_if_problems(problems)
    return {
        slider.name: int(values[slider.name])
        for slider in sliders
        if values.get(slider.name, slider.today) != slider.today
    }


def describe_moves(
    sliders: Sequence[Slider], values: Mapping[str, int], scenario: Scenario, option: str | None = None
) -> dict[str, list[str]]:
    """Return a phrase for the option and each move, such as "tellers cut from 4 to 3", by language."""

    def describe(slider: Slider, value: int) -> str:
        is_calls = slider.kind == "visits" and scenario.baseline_option.journey.is_phone_line
        days = format_days(value, in_working_days=slider.in_working_days)
        unit = {"attentive": "{n}%", "extra_wait": _("{n} min"), "delay": days}.get(slider.kind, "{n}")
        lowered, raised = _MOVE_PHRASES["calls" if is_calls else slider.kind]
        return _(raised if value > slider.today else lowered).format(
            group=translate_name(slider.group or "").replace("_", " "),
            step=translate_name(slider.touchpoint or "").replace("_", " "),
            today=slider.today,
            value=unit.format(n=value),
            n=f"{abs(value)}%",
        )

    moves = {}
    for language in LANGUAGES:
        with use_language(scenario.spoken(language)):
            named = [f"“{translate_name(option)}”"] if option else []
            moves[str(language)] = named + [
                describe(each, values[each.name]) for each in sliders if each.name in values
            ]
    return moves


def convert_to_changes(sliders: Sequence[Slider], values: Mapping[str, int], today: Option) -> dict[str, Any]:
    """Convert slider values to the journey map changes that define a what-if option.

    The values must be valid. The result is the option's ``set`` entry in a scenario.

    The sliders apply to all our branches. If the branches need different changes, each path names its branch.
    """
    steps = {slider.name: values.get(slider.name, slider.today) - slider.today for slider in sliders}

    def change_map(journey: Journey) -> dict[str, Any]:
        return {
            path: value
            for slider in sliders
            if steps[slider.name]
            for path, value in _iter_changes(slider, steps[slider.name], journey, today)
        } | dict(change_delays(journey, steps))

    common = change_map(today.journey)
    by_branch = {branch.name: change_map(branch.journey) for branch in today.our_branches}
    if all(changes == common for changes in by_branch.values()):
        return common
    return {
        f"branches.{name}.{path}": value
        for name, changes in by_branch.items()
        for path, value in changes.items()
    }


def _iter_changes(slider: Slider, step: int, journey: Journey, today: Option) -> Iterator[tuple[str, Any]]:
    """Yield the journey map settings that change when a slider moves, with their new values.

    Each setting is given by its path. The slider moves by ``step`` from today's value. Delays are left
    to `change_delays`.
    """
    match slider.kind:
        case "staff":
            if slider.group in journey.staff:
                yield join_path("staff", slider.group, "count"), f"+{step}" if step > 0 else step
                yield from keep_bookings(journey, slider.group, is_increase=step > 0).items()
        case "visits":
            yield "arrivals.visit_frequency", round(journey.arrivals.visit_frequency * (1 + step / 100), 4)
        case "service_time":
            for name, group in (find_people(journey) or journey.staff).items():
                factor = _clip(group.time_factor * (1 + step / 100), *FACTOR_LIMITS)
                yield join_path("staff", name, "time_factor"), factor
        case "attentive":
            for name, group in find_people(journey).items():
                share = _clip(get_attentive_share(group, today) + step / 100, 0.0, 1.0)
                yield join_path("staff", name, "attentive_share"), share
        case "extra_wait":
            yield from build_extra_wait_changes(journey, step).items()


def _clip(value: float, low: float, high: float) -> float:
    return round(min(max(value, low), high), 4)
