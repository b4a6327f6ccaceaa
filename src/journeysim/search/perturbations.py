"""Which numbers of a scenario can be moved, how far, and what improvements cost.

`sensitivity` moves each down and up, to the ends of a range, to see what an answer depends on; `golden` moves
what a branch can improve by one notch.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import product
from typing import Any

from pydantic_core import PydanticCustomError

from journeysim.answer import collect_assumptions, get_representative_days
from journeysim.branch import compute_weekly_paid_hours, plan_day
from journeysim.errors import InputError, parse_all, preview_value, suggest_name
from journeysim.experience import SELF_SERVICE_CHANNELS, ExperienceRules
from journeysim.journey import (
    Journey,
    get_nested,
    parse_document,
    parse_duration,
    split_path,
)
from journeysim.language import Language, _, gettext_noop, lazy_format, translate_lazy, use_language
from journeysim.market import MONTHS_PER_YEAR, OURS, Behaviour, Timeline
from journeysim.scenario import Option, Scenario
from journeysim.search.parameters import (
    DurationParameter,
    ExplicitValueParameter,
    MarginParameter,
    ParameterKind,
    ParameterLocation,
    Perturbation,
    PerturbationError,
    PerturbationMode,
    RosterParameter,
    ScalarParameter,
    ShareParameter,
    Shares,
    VariableParameter,
    get_branch_maps,
)
from journeysim.units import to_ticks

DEFAULT_RELATIVE_RANGE = 0.2
"""How far a number is moved down and up by default, as a share of itself: assumption."""

IMPROVEMENT_STEPS: Mapping[ParameterKind, Perturbation] = {
    ParameterKind.SERVICE: Perturbation(PerturbationMode.TIMES, 0.9),
    ParameterKind.ATTENTIVE: Perturbation(PerturbationMode.PLUS, 0.1),
    ParameterKind.FAILS: Perturbation(PerturbationMode.TIMES, 0.5),
}
"""Improvements of a branch by one notch. Assumption: each is about as hard to get as the others."""
_CONDITION_ORDER = ("seated", "informed", "explained", "occupied", "comfortable", "fair")
"""What makes waiting better, one notch after the other. Assumption: from what nearly every branch has to what
few have."""

_IMPROVEMENT_TEXTS = {
    ParameterKind.SERVICE: (gettext_noop("shorter service at {place}"), gettext_noop("service × {factor}")),
    ParameterKind.ATTENTIVE: (
        gettext_noop("more attentive service by {place}"),
        gettext_noop("attentive {before} → {after}"),
    ),
    ParameterKind.CONDITIONS: (
        gettext_noop("better waiting in {place}"),
        gettext_noop("waiting also {after}"),
    ),
    ParameterKind.FAILS: (
        gettext_noop("fewer failures at {place}"),
        gettext_noop("fails {before} → {after}"),
    ),
}
"""Title and detail of each."""
_ASSUMPTION_MARKER = "assumption"
"""This word is in the source of every constant that nobody has measured."""
_CALIBRATION_TARGETS = ("leaving.per_year", "leaving.for_service", "survey.")
"""Constants that only say what the baseline is scaled to."""
_RESCHEDULING_PATH = "choosing.another_time"
"""Matters only where an option closes when customers used to come."""
_FACTOR_PATTERN = re.compile(r"[x×]\s*([0-9]*\.?[0-9]+)")
_STEP_PATTERN = re.compile(r"[+-]\s*[0-9]*\.?[0-9]+(\s*[a-z]+)?")
_PERCENT_PATTERN = re.compile(r"\s*([0-9]*\.?[0-9]+)\s*%")
_SUM_TO_ONE = {
    "visits": ("peak", "end", "mean"),
    "complaints": ("grumble", "complain", "media"),
    "choosing": ("by_reputation", "by_strength", "by_convenience"),
}


_ParameterSpecs = Mapping[tuple[str, ...], tuple[Any, ...]]
"""Numbers by where they stand, ``*`` being every entry of a section: type, kind, title and limits."""
_MEASURED_SPECS: _ParameterSpecs = {
    ("segments", "*", "patience"): (DurationParameter, ParameterKind.PATIENCE, gettext_noop("patience of {segment}")),
    ("segments", "*", "acceptable_wait"): (
        DurationParameter, ParameterKind.ACCEPTABLE, gettext_noop("acceptable wait of {segment}"),
    ),
    ("touchpoints", "*", "fails"): (ScalarParameter, ParameterKind.FAILS, gettext_noop("failures at {place}"), 0, 1),
}  # fmt: skip
_MONEY_SPECS: _ParameterSpecs = {
    ("segments", "*", "margin_per_year"): (
        MarginParameter,
        ParameterKind.MONEY,
        gettext_noop("margin of {segment}"),
    ),
    ("staff", "*", "cost_per_hour"): (
        ScalarParameter,
        ParameterKind.MONEY,
        gettext_noop("cost of {group}"),
        0,
    ),
    ("outcomes", "*", "value"): (ScalarParameter, ParameterKind.MONEY, gettext_noop("value of {place}")),
    ("touchpoints", "*", "cost"): (
        ScalarParameter,
        ParameterKind.MONEY,
        gettext_noop("cost of a step at {place}"),
        0,
    ),
}
_OPTIONAL_SPECS: _ParameterSpecs = {
    ("queues", "*", "patience"): (DurationParameter, ParameterKind.PATIENCE, gettext_noop("patience in {queue}")),
    ("queues", "*", "capacity"): (ScalarParameter, ParameterKind.OTHER, gettext_noop("room in {queue}"), 0, 1e6),
    ("queues", "*", "balk", "probability"): (ScalarParameter, ParameterKind.OTHER, gettext_noop("balking at {queue}"), 0, 1),
    ("arrivals", "day_cv"): (ScalarParameter, ParameterKind.ARRIVALS, gettext_noop("spread of days"), 0),
    ("arrivals", "appointments", "no_show"): (
        ScalarParameter, ParameterKind.ARRIVALS, gettext_noop("share of appointments that are missed"), 0, 1,
    ),
    ("staff", "*", "sick"): (ScalarParameter, ParameterKind.OTHER, gettext_noop("illness of {group}"), 0, 1),
    ("staff", "*", "time_factor"): (ScalarParameter, ParameterKind.OTHER, gettext_noop("time factor of {group}"), 0.1, 10),
}  # fmt: skip


def _build_parameters(option: Option, specs: _ParameterSpecs) -> Iterator[VariableParameter]:
    """Some numbers of an option's maps, where these have them."""
    for (branch, journey), (loc, (parameter_type, kind, title, *limits)) in product(
        get_branch_maps(option).items(), specs.items()
    ):
        for name in getattr(journey, loc[0]) if "*" in loc else [""]:
            location = ParameterLocation(tuple(name if part == "*" else part for part in loc), branch)
            if get_nested(journey.document.data, location.loc):
                named = _(title).format(segment=name, place=name, queue=name, group=name)
                yield parameter_type(location, kind, named, *limits)


def list_map_parameters(option: Option) -> Iterator[VariableParameter]:
    """The numbers of an option's maps that a planner chose or measured."""
    for branch, journey in get_branch_maps(option).items():
        yield ScalarParameter(
            ParameterLocation(("arrivals", "scale"), branch),
            ParameterKind.ARRIVALS,
            _("arrivals"),
            minimum=0,
            default=1.0,
        )
        for name, point in journey.touchpoints.items():
            wrap_up = (
                ()
                if point.wrap_up is None
                else (ParameterLocation(("touchpoints", name, "wrap_up"), branch),)
            )
            title = _("service at {place}").format(place=name)
            yield DurationParameter(
                ParameterLocation(("touchpoints", name, "service"), branch),
                ParameterKind.SERVICE,
                title,
                wrap_up,
            )
        for name, group in journey.staff.items():
            title = _("number of {group}").format(group=name)
            yield RosterParameter(
                ParameterLocation(("staff", name, "count"), branch), ParameterKind.STAFF, title
            )
            if group.kind != "machine":
                title, default_share = _("attentive {group}"), option.behaviour.encounters.attentive_share
                location = ParameterLocation(("staff", name, "attentive"), branch)
                yield ScalarParameter(
                    location, ParameterKind.ATTENTIVE, title.format(group=name), 0, 1, default_share
                )
        yield from _drop_redundant_shares(_list_segment_shares(branch, journey))
        yield from _drop_redundant_shares(_list_need_shares(branch, journey))
    yield from _build_parameters(option, _MEASURED_SPECS)


def list_share_parameters(option: Option) -> Iterator[VariableParameter]:
    """Shares of all segments and needs, even where there are two and one move changes both."""
    for branch, journey in get_branch_maps(option).items():
        yield from _list_segment_shares(branch, journey)
        yield from _list_need_shares(branch, journey)


def list_money_parameters(option: Option) -> Iterator[VariableParameter]:
    """Return the margins, the values of outcomes, and the costs of staff and steps, for each branch."""
    return _build_parameters(option, _MONEY_SPECS)


def list_optional_parameters(option: Option) -> Iterator[VariableParameter]:
    """Parameters varied only with ``--all``: routes, balking, room, bookings, days and staff that differ."""
    for branch, journey in get_branch_maps(option).items():
        yield from _list_route_shares(branch, journey)
    yield from _build_parameters(option, _OPTIONAL_SPECS)


def list_behaviour_parameters(scenario: Scenario, *, include_measured: bool) -> Iterator[VariableParameter]:
    """Constants of how people behave that the scenario uses: those assumed, or ``include_measured`` ones as well.

    Words are left out, and what the baseline is scaled to.
    """
    in_market, today = scenario.options[0].market is not None, scenario.baseline_option
    closes = any(option.expected_beside(today).missed.any() for option in scenario.options)
    for parameter in collect_assumptions(scenario).parameters:
        section, *_, last = split_path(parameter.path)
        is_used = in_market or section in ExperienceRules.model_fields
        if not (closes if parameter.path == _RESCHEDULING_PATH else is_used):
            continue
        if parameter.path.startswith(_CALIBRATION_TARGETS) or not (
            include_measured or _ASSUMPTION_MARKER in parameter.source
        ):
            continue
        location = ParameterLocation(("behaviour", *split_path(parameter.path)))
        if last in _SUM_TO_ONE.get(section, ()):
            locations = {
                name: ParameterLocation(("behaviour", section, name)) for name in _SUM_TO_ONE[section]
            }
            yield _build_share_parameter(locations, last, ParameterKind.BEHAVIOUR, parameter.path)
        elif _to_number(parameter.value) is not None:
            yield ScalarParameter(
                location, ParameterKind.BEHAVIOUR, parameter.path, *_get_schema_bounds(location.loc[1:])
            )


def describe_fixed_parameters(scenario: Scenario) -> list[str]:
    """What is never varied, and why."""
    if scenario.baseline_option.market is None:
        return []
    return [
        _("who is with which bank, the network and the horizon, because all options of a run share them"),
        _("behaviour.leaving.per_year and for_service, because the baseline is scaled to them"),
    ]


ParameterRange = tuple[VariableParameter, Perturbation, Perturbation]
"""A parameter, and its moves to the lower and the upper end."""


def build_default_range(parameter: VariableParameter) -> ParameterRange:
    """The range where none is given: one server less and one more, else a fifth less and a fifth more."""
    if isinstance(parameter, RosterParameter):
        return parameter, Perturbation(PerturbationMode.PLUS, -1), Perturbation(PerturbationMode.PLUS, 1)
    return (
        parameter,
        Perturbation(PerturbationMode.TIMES, 1 - DEFAULT_RELATIVE_RANGE),
        Perturbation(PerturbationMode.TIMES, 1 + DEFAULT_RELATIVE_RANGE),
    )


def parse_ranges(
    settings: Iterable[str], known: Sequence[VariableParameter], option: Option
) -> list[ParameterRange]:
    """Read which parameters to vary, and between which ends: ``PATH`` or ``PATH=LOW..HIGH``.

    An end is a value as the map writes it, a factor (``x0.7``) or a step (``+1``, ``-2 min``). Numbers that
    are not ``known`` are looked up in the option's map, and move without what belongs to them.
    """
    by_path = {parameter.path: parameter for parameter in known}
    return parse_all(lambda setting: _parse_range(setting, by_path, option), settings)


def _parse_range(setting: str, known: dict[str, VariableParameter], option: Option) -> ParameterRange:
    where = f"--vary {preview_value(setting)}"
    match = re.fullmatch(r'((?:"[^"]*"|[^"=])*)=(.*)', setting, re.DOTALL)
    path, ends = (part.strip() for part in match.groups()) if match else (setting.strip(), "")
    try:
        parameter = known.get(path) or _build_parameter_for_path(path, option)
    except ValueError:
        problem, hint = "PATH or PATH=LOW..HIGH is required", "staff.tellers.count=3..6"
        raise InputError.at(where, problem, hint=hint) from None
    if match is None:
        if isinstance(parameter, ExplicitValueParameter):
            hint = suggest_name(path, list(known)) or "give LOW..HIGH"
            problem = "there is no number that could be changed by itself"
            raise InputError.at(where, problem, path, hint)
        return build_default_range(parameter)
    # Times of day and decimals hold single dots and colons, never two dots.
    low, dots, high = (part.strip() for part in ends.partition(".."))
    if not dots or not low or not high:
        hint = "x0.8..x1.2 for a fifth less and a fifth more"
        raise InputError.at(where, "LOW..HIGH is required", ends, hint)
    perturbations = _parse_perturbation(low, where), _parse_perturbation(high, where)
    if _is_reversed(*perturbations):
        raise InputError.at(where, "the lower end comes first", ends, f"{path}={high}..{low}")
    return parameter, *perturbations


def _build_parameter_for_path(path: str, option: Option) -> VariableParameter:
    """The parameter at any other path."""
    location = ParameterLocation(tuple(split_path(path)))
    settable = ExplicitValueParameter(location, ParameterKind.OTHER, path)
    value = location.get_value(option, "")
    if value == "":
        return settable
    if location.loc[0] == "staff" and location.loc[-1] == "count":
        return RosterParameter(location, ParameterKind.STAFF, path)
    if any(tuple(map(str, loc)) == location.loc for loc, _ in option.journey.distributions()):
        return DurationParameter(location, ParameterKind.OTHER, path)
    is_number = _to_number(value) is not None and location.loc[0] != "behaviour"
    return ScalarParameter(location, ParameterKind.OTHER, path) if is_number else settable


def _parse_perturbation(text: str, where: str) -> Perturbation:
    """Read an end: a factor, a step, a percentage, or a value as the map writes it."""
    if factor := _FACTOR_PATTERN.fullmatch(text):
        return Perturbation(PerturbationMode.TIMES, float(factor.group(1)))
    if share := _PERCENT_PATTERN.fullmatch(text):
        return Perturbation(PerturbationMode.TO, float(share.group(1)) / 100)
    if _STEP_PATTERN.fullmatch(text):
        return Perturbation(
            PerturbationMode.PLUS, parse_document(text.replace(" ", "").lstrip("+"), where).data
        )
    return Perturbation(PerturbationMode.TO, parse_document(text, where).data)


def _is_reversed(low: Perturbation, high: Perturbation) -> bool:
    """Whether the first end lies above the second, as far as the ends alone can tell."""
    first, second = _to_number(low.amount), _to_number(high.amount)
    return low.mode is high.mode and first is not None and second is not None and first > second


def _to_number(amount: object) -> float | None:
    """A number, or the minutes of a duration; None for anything else."""
    if isinstance(amount, int | float) and not isinstance(amount, bool):
        return float(amount)
    try:
        return parse_duration(amount)
    except PydanticCustomError:
        return None


@dataclass(frozen=True)
class Improvement:
    """One small improvement that a branch can make."""

    lever: ParameterKind  # kind of improvement
    branch: str  # whose map; empty for a bank's only one
    # the touchpoint, for attentive staff the group, for better waiting the queue or its line group
    place: str
    detail: str  # what changes, in a few words
    patches: Mapping[str, Any]  # new values by path, as an option of a scenario has them
    touches: tuple[str, ...]  # touchpoints that it changes, in map order
    groups: tuple[str, ...]  # staff groups that serve there, in map order
    option: str = ""  # name of the option that makes it; empty until there is one
    # None where nobody said it, or the map does not say what the staff costs
    cost_per_year: float | None = None
    language: Language | None = None  # of its title; None: that spoken where it is read

    @property
    def where(self) -> str:
        """The place, with its branch where there are several."""
        return f"{self.branch}: {self.place}" if self.branch else self.place

    @property
    def title(self) -> str:
        """Lever and place, such as ``shorter service at counter``."""
        with use_language(self.language):
            return _(_IMPROVEMENT_TEXTS[self.lever][0]).format(place=self.where)


def list_improvements(option: Option) -> list[Improvement]:
    """Every improvement that an option's maps have room for, by branch, lever and map order.

    Notes
    -----
    What cannot be improved has no notch: a service that takes no time, staff who are always attentive or meet
    nobody, a line with every condition that makes waits feel shorter.
    """
    improvements = [*_list_waiting_improvements(option)]
    for parameter in list_map_parameters(option):
        if parameter.kind in IMPROVEMENT_STEPS:
            improvements += _build_improvement(parameter, option)
    branches, levers = list(get_branch_maps(option)), list(_IMPROVEMENT_TEXTS)
    return sorted(
        improvements,
        key=lambda improvement: (branches.index(improvement.branch), levers.index(improvement.lever)),
    )


def _build_improvement(parameter: VariableParameter, option: Option) -> Iterator[Improvement]:
    """An improvement, if there is room for it and anybody feels it."""
    perturbation, place, journey = (
        IMPROVEMENT_STEPS[parameter.kind],
        parameter.location.loc[1],
        parameter.location.get_journey(option),
    )
    try:
        perturbed = parameter.perturb(option, perturbation)
    except PerturbationError:
        return
    touches = groups = tuple[str, ...]([place])
    if parameter.kind is ParameterKind.ATTENTIVE:
        served = _find_touchpoints_for_lines(journey, journey.staff[place].serves)
        front = [name for name in served if journey.touchpoints[name].lane == "front"]
        touches = tuple(
            name for name in front if journey.touchpoints[name].channel not in SELF_SERVICE_CHANNELS
        )
    else:
        groups = journey.groups_serving(journey.lines_of(journey.touchpoints[place]))
    if perturbed.patches and touches:
        detail = _(_IMPROVEMENT_TEXTS[parameter.kind][1]).format(
            factor=f"{perturbation.amount:g}",
            before=translate_lazy(parameter.format_base_value(option)),
            after=translate_lazy(perturbed.text),
        )
        yield Improvement(
            parameter.kind, parameter.location.branch, place, detail, perturbed.patches, touches, groups
        )


def _find_touchpoints_for_lines(journey: Journey, lines: Iterable[str]) -> tuple[str, ...]:
    wanted = set(lines)
    return tuple(name for name, point in journey.touchpoints.items() if wanted & set(journey.lines_of(point)))


def _list_waiting_improvements(option: Option) -> Iterator[Improvement]:
    """The next condition that a line lacks and that makes a wait feel shorter; a group gets it together."""
    factors = option.behaviour.waiting.conditions.model_dump()
    helpful = [condition for condition in _CONDITION_ORDER if factors[condition] < 1]
    for branch, journey in get_branch_maps(option).items():
        queues, line_groups = journey.queues, journey.line_groups()
        for place in dict.fromkeys(queue.line_group or name for name, queue in queues.items()):
            lines = line_groups.get(place, (place,))
            touches, groups = _find_touchpoints_for_lines(journey, lines), journey.groups_serving(lines)
            for added in helpful:
                patches = {
                    ParameterLocation(("queues", name, "conditions"), branch).path: [
                        *queues[name].conditions,
                        added,
                    ]
                    for name in lines
                    if added not in queues[name].conditions
                }
                if patches and touches:
                    detail = _(_IMPROVEMENT_TEXTS[ParameterKind.CONDITIONS][1]).format(
                        after=translate_lazy(lazy_format(added))
                    )
                    yield Improvement(
                        ParameterKind.CONDITIONS, branch, place, detail, patches, touches, groups
                    )
                    break


def _build_share_parameter(
    locations: Mapping[str, ParameterLocation], key: str, kind: ParameterKind, name: str
) -> ShareParameter:
    """One of several numbers that sum to 1, each of which is set by itself."""

    def get_shares(option: Option) -> Shares:
        return {"": {other: float(location.get_value(option)) for other, location in locations.items()}}

    def build_patches(_: Option, perturbed: Shares) -> dict[str, Any]:
        return {locations[other].path: share for other, share in perturbed[""].items()}

    return ShareParameter(locations[key], kind, name, key, get_shares, build_patches)


def _list_segment_shares(branch: str, journey: Journey) -> list[VariableParameter]:
    if any(segment.share is None for segment in journey.segments.values()):
        return []
    title = _("share of {name}")
    locations = {name: ParameterLocation(("segments", name, "share"), branch) for name in journey.segments}
    return [
        _build_share_parameter(locations, name, ParameterKind.SEGMENT, title.format(name=name))
        for name in locations
    ]


def _list_need_shares(branch: str, journey: Journey) -> list[VariableParameter]:
    """Shares of needs, which sum to 1 for each segment."""
    if any(need.share is None for need in journey.needs.values()):
        return []
    title = _("share of {name}")
    locations = {name: ParameterLocation(("needs", name, "share"), branch) for name in journey.needs}

    def get_shares(option: Option) -> Shares:
        branch_map = ParameterLocation((), branch).get_journey(option)
        return {
            segment: {name: need.share_for(segment) for name, need in branch_map.needs.items()}
            for segment in branch_map.segments
        }

    def build_patches(_: Option, perturbed: Shares) -> dict[str, Any]:
        return {
            locations[name].path: {
                segment: shares_of_needs[name] for segment, shares_of_needs in perturbed.items()
            }
            for name in next(iter(perturbed.values()))
        }

    return [
        ShareParameter(
            locations[name], ParameterKind.NEED, title.format(name=name), name, get_shares, build_patches
        )
        for name, need in journey.needs.items()
        if any(map(need.share_for, journey.segments))
    ]


def _list_route_shares(branch: str, journey: Journey) -> Iterator[VariableParameter]:
    """Where customers go next: probabilities of rules, and shares of their targets."""
    for point, touchpoint in journey.touchpoints.items():
        rules_location = ParameterLocation(("touchpoints", point, "next"), branch)
        for number, rule in enumerate(touchpoint.next):
            if 0 < rule.probability < 1:
                yield _build_route_parameter(
                    rules_location, number, "", f" {_('or')} ".join(dict(rule.targets))
                )
            targets = [name for name, share in rule.targets if share > 0]
            yield from _drop_redundant_shares(
                [_build_route_parameter(rules_location, number, name, name) for name in targets]
            )


def _build_route_parameter(
    rules_location: ParameterLocation, number: int, target: str, onward: str
) -> VariableParameter:
    """The share of one target of a rule; without a target, the probability of the rule."""
    key = "to" if target else "probability"
    loc = (number, key, target) if target else (number, key)

    def get_shares(option: Option) -> Shares:
        rules = rules_location.get_value(option)
        if get_nested(rules, loc) is None:
            raise PerturbationError(gettext_noop("the option has other routes"))
        value = rules[number][key]
        return {"": dict(value) if target else {"": value, "not taken": 1 - value}}

    def build_patches(option: Option, perturbed: Shares) -> dict[str, Any]:
        rules = list(rules_location.get_value(option))
        rules[number] = {**rules[number], key: dict(perturbed[""]) if target else perturbed[""][""]}
        return {rules_location.path: rules}

    location = ParameterLocation((*rules_location.loc, str(number + 1), *loc[1:]), rules_location.branch)
    title = _("{place} to {next}").format(place=rules_location.loc[1], next=onward)
    return ShareParameter(location, ParameterKind.ROUTE, title, target, get_shares, build_patches)


def _drop_redundant_shares(shares: Sequence[VariableParameter]) -> Sequence[VariableParameter]:
    """Shares worth moving: of two, one move changes both; one alone cannot move."""
    return shares[:1] if len(shares) == 2 else shares if len(shares) > 2 else []


def _get_schema_bounds(loc: Sequence[str]) -> tuple[float, float]:
    """Range of a constant that the format allows, infinite where it has no limit."""
    *sections, last = loc
    model: Any = Behaviour
    for part in sections:
        model = model.model_fields[part].annotation
    metadata = model.model_fields[last].metadata
    minimum = next((limit.ge for limit in metadata if getattr(limit, "ge", None) is not None), float("-inf"))
    maximum = next((limit.le for limit in metadata if getattr(limit, "le", None) is not None), float("inf"))
    return minimum, maximum


_COST_PATTERN = re.compile(r"\s*([^=]+?)\s*=\s*([0-9]+(?:\.[0-9]*)?|\.[0-9]+)\s*(%?)\s*")
_MAX_COST = 1e12
_WEEKS_PER_YEAR = 52


@dataclass(frozen=True)
class CostRule:
    """Yearly cost of an improvement."""

    value: float  # a share of what the staff groups that serve there cost a year, or a sum; >= 0
    is_share: bool  # whether it is a share. For better waiting, a sum is per line that is equipped.
    meaning: str = gettext_noop("as set")  # what the money is for

    @property
    def text(self) -> str:
        """As the command line takes it: ``5%`` or ``5000``."""
        return f"{self.value * 100:g}%" if self.is_share else f"{self.value:.12g}"


Costs = Mapping[str, CostRule]
"""Rules by lever, such as ``service``, and of single places, such as ``service.counter``."""

DEFAULT_COSTS: Costs = {
    ParameterKind.SERVICE: CostRule(0.05, True, gettext_noop("training and tools")),
    ParameterKind.ATTENTIVE: CostRule(0.05, True, gettext_noop("training and coaching")),
    ParameterKind.CONDITIONS: CostRule(5000.0, False, gettext_noop("furniture, displays and their upkeep")),
    ParameterKind.FAILS: CostRule(0.20, True, gettext_noop("maintenance and better equipment")),
}
"""Assumptions, in the currency of the map: no published costs are known to hold for branches in general, so
planners should set their own."""


def parse_improvement_costs(settings: Iterable[str] = (), improvements: Iterable[Improvement] = ()) -> Costs:
    """The default costs, with those that settings replace; a place must be that of a notch.

    Each setting is ``LEVER=VALUE`` or ``LEVER.PLACE=VALUE``; a value with % is a share, one without a sum.
    """
    places = [(improvement.lever, improvement.place) for improvement in improvements]
    return {**DEFAULT_COSTS, **dict(parse_all(lambda setting: _parse_cost_rule(setting, places), settings))}


def _parse_cost_rule(setting: str, places: Sequence[tuple[str, str]]) -> tuple[str, CostRule]:
    """Read the cost of a lever, or of one of the places where it can be pulled."""
    where, match = f"--cost {preview_value(setting)}", _COST_PATTERN.fullmatch(setting)
    if match is None or not float(match.group(2)) <= _MAX_COST:
        hint = "service=5% of the yearly cost of those who serve there, or conditions=3000 a year"
        raise InputError.at(where, "LEVER=VALUE is required", hint=hint)
    name, value, percent = match.groups()
    lever, _, place = name.partition(".")
    if lever not in DEFAULT_COSTS:
        hint = suggest_name(lever, list(DEFAULT_COSTS))
        raise InputError.at(where, "no lever has this name", lever, hint)
    if place and (lever, place) not in places:
        hint = suggest_name(place, [other for other_lever, other in places if other_lever == lever])
        raise InputError.at(where, lazy_format("nothing can be improved by {} there", lever), place, hint)
    return name, CostRule(float(value) / (100 if percent else 1), bool(percent))


def compute_improvement_cost(
    improvement: Improvement, costs: Costs, group_costs: Mapping[str, float]
) -> float | None:
    """Yearly cost of a notch; None where it is a share of staff costs that the map does not give."""
    rule = costs.get(f"{improvement.lever}.{improvement.place}", costs[improvement.lever])
    if not rule.is_share:
        return rule.value * (len(improvement.patches) if improvement.lever is ParameterKind.CONDITIONS else 1)
    base = math.fsum(group_costs[name] for name in improvement.groups)
    return rule.value * base if base > 0 or rule.value == 0 else None


def compute_annual_staff_costs(option: Option) -> dict[str, dict[str, float]]:
    """Yearly cost of every staff group of our branches, by branch and name; an only branch has no name.

    It counts rostered hours within opening hours, also of the absent, without overtime.
    """
    market = option.market
    if market is None:
        hours = compute_weekly_paid_hours(
            option.journey, [day.date for day in get_representative_days(option)]
        )
        staff = option.journey.staff
        return {
            "": {name: _WEEKS_PER_YEAR * staff[name].cost_per_hour * paid for name, paid in hours.items()}
        }
    timeline, years = Timeline.of(market, 0), market.months / MONTHS_PER_YEAR
    costs = {}
    for branch in market.banks[OURS].branches:
        plans = [plan_day(branch.journey, day.date) for day in timeline.all_open_days(branch)]
        costs[branch.name] = {
            name: group.cost_per_hour
            * math.fsum(plan.sum_paid_ticks(place) / to_ticks(60) for plan in plans if plan is not None)
            / years
            for place, (name, group) in enumerate(branch.journey.staff.items())
        }
    return costs
