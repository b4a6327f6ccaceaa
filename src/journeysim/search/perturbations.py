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
from journeysim.errors import InputError, nearest, read_all, show
from journeysim.experience import SELF_SERVICE_CHANNELS, ExperienceRules
from journeysim.journey import (
    Journey,
    get_nested,
    parse_document,
    parse_duration,
    split_path,
)
from journeysim.language import Language, _, filled, marked, speaking, translated
from journeysim.market import MONTHS_PER_YEAR, OURS, Behaviour, Timeline
from journeysim.scenario import Option, Scenario
from journeysim.search.parameters import (
    Amount,
    CannotMove,
    Durations,
    How,
    Kind,
    Margin,
    Move,
    Parameter,
    Servers,
    Settable,
    ShareAmong,
    Shares,
    Spot,
    maps_of,
)
from journeysim.units import to_ticks

USUAL = 0.2
"""How far a number is moved down and up by default, as a share of itself: assumption."""

NOTCHES: Mapping[Kind, Move] = {
    Kind.SERVICE: Move(How.TIMES, 0.9),
    Kind.ATTENTIVE: Move(How.PLUS, 0.1),
    Kind.FAILS: Move(How.TIMES, 0.5),
}
"""Improvements of a branch by one notch. Assumption: each is about as hard to get as the others."""
_CONDITION_ORDER = ("seated", "informed", "explained", "occupied", "comfortable", "fair")
"""What makes waiting better, one notch after the other. Assumption: from what nearly every branch has to what
few have."""

_NOTCH_TEXTS = {
    Kind.SERVICE: (marked("shorter service at {place}"), marked("service × {factor}")),
    Kind.ATTENTIVE: (marked("more attentive service by {place}"), marked("attentive {before} → {after}")),
    Kind.CONDITIONS: (marked("better waiting in {place}"), marked("waiting also {after}")),
    Kind.FAILS: (marked("fewer failures at {place}"), marked("fails {before} → {after}")),
}
"""Title and detail of each."""
_ASSUMPTION = "assumption"
"""This word is in the source of every constant that nobody has measured."""
_SCALED_TO = ("leaving.per_year", "leaving.for_service", "survey.")
"""Constants that only say what the baseline is scaled to."""
_WHEN_CLOSED = "choosing.another_time"
"""Matters only where an option closes when customers used to come."""
_FACTOR = re.compile(r"[x×]\s*([0-9]*\.?[0-9]+)")
_STEP = re.compile(r"[+-]\s*[0-9]*\.?[0-9]+(\s*[a-z]+)?")
_PERCENT = re.compile(r"\s*([0-9]*\.?[0-9]+)\s*%")
_SUM_TO_ONE = {
    "visits": ("peak", "end", "mean"),
    "complaints": ("grumble", "complain", "media"),
    "choosing": ("by_reputation", "by_strength", "by_convenience"),
}


_Numbers = Mapping[tuple[str, ...], tuple[Any, ...]]
"""Numbers by where they stand, ``*`` being every entry of a section: type, kind, title and limits."""
_MEASURED: _Numbers = {
    ("segments", "*", "patience"): (Durations, Kind.PATIENCE, marked("patience of {segment}")),
    ("segments", "*", "acceptable_wait"): (
        Durations, Kind.ACCEPTABLE, marked("acceptable wait of {segment}"),
    ),
    ("touchpoints", "*", "fails"): (Amount, Kind.FAILS, marked("failures at {place}"), 0, 1),
}  # fmt: skip
_MONEY: _Numbers = {
    ("segments", "*", "margin_per_year"): (Margin, Kind.MONEY, marked("margin of {segment}")),
    ("staff", "*", "cost_per_hour"): (Amount, Kind.MONEY, marked("cost of {group}"), 0),
    ("outcomes", "*", "value"): (Amount, Kind.MONEY, marked("value of {place}")),
    ("touchpoints", "*", "cost"): (Amount, Kind.MONEY, marked("cost of a step at {place}"), 0),
}
_FURTHER: _Numbers = {
    ("queues", "*", "patience"): (Durations, Kind.PATIENCE, marked("patience in {queue}")),
    ("queues", "*", "capacity"): (Amount, Kind.OTHER, marked("room in {queue}"), 0, 1e6),
    ("queues", "*", "balk", "probability"): (Amount, Kind.OTHER, marked("balking at {queue}"), 0, 1),
    ("arrivals", "day_cv"): (Amount, Kind.ARRIVALS, marked("spread of days"), 0),
    ("arrivals", "appointments", "no_show"): (
        Amount, Kind.ARRIVALS, marked("share of appointments that are missed"), 0, 1,
    ),
    ("staff", "*", "sick"): (Amount, Kind.OTHER, marked("illness of {group}"), 0, 1),
    ("staff", "*", "time_factor"): (Amount, Kind.OTHER, marked("time factor of {group}"), 0.1, 10),
}  # fmt: skip


def _written(option: Option, numbers: _Numbers) -> Iterator[Parameter]:
    """Some numbers of an option's maps, where these have them."""
    for (branch, journey), (loc, (number, kind, title, *limits)) in product(
        maps_of(option).items(), numbers.items()
    ):
        for name in getattr(journey, loc[0]) if "*" in loc else [""]:
            spot = Spot(tuple(name if part == "*" else part for part in loc), branch)
            if get_nested(journey.document.data, spot.loc):
                named = _(title).format(segment=name, place=name, queue=name, group=name)
                yield number(spot, kind, named, *limits)


def map_parameters(option: Option) -> Iterator[Parameter]:
    """The numbers of an option's maps that a planner chose or measured."""
    for branch, journey in maps_of(option).items():
        yield Amount(Spot(("arrivals", "scale"), branch), Kind.ARRIVALS, _("arrivals"), least=0, default=1.0)
        for name, point in journey.touchpoints.items():
            wrap_up = () if point.wrap_up is None else (Spot(("touchpoints", name, "wrap_up"), branch),)
            title = _("service at {place}").format(place=name)
            yield Durations(Spot(("touchpoints", name, "service"), branch), Kind.SERVICE, title, wrap_up)
        for name, group in journey.staff.items():
            title = _("number of {group}").format(group=name)
            yield Servers(Spot(("staff", name, "count"), branch), Kind.STAFF, title)
            if group.kind != "machine":
                title, usual = _("attentive {group}"), option.behaviour.encounters.attentive_share
                spot = Spot(("staff", name, "attentive"), branch)
                yield Amount(spot, Kind.ATTENTIVE, title.format(group=name), 0, 1, usual)
        yield from _without_twins(_segment_shares(branch, journey))
        yield from _without_twins(_need_shares(branch, journey))
    yield from _written(option, _MEASURED)


def share_parameters(option: Option) -> Iterator[Parameter]:
    """Shares of all segments and needs, even where there are two and one move changes both."""
    for branch, journey in maps_of(option).items():
        yield from _segment_shares(branch, journey)
        yield from _need_shares(branch, journey)


def money_parameters(option: Option) -> Iterator[Parameter]:
    """Return the margins, the values of outcomes, and the costs of staff and steps, for each branch."""
    return _written(option, _MONEY)


def further_parameters(option: Option) -> Iterator[Parameter]:
    """Parameters varied only with ``--all``: routes, balking, room, bookings, days and staff that differ."""
    for branch, journey in maps_of(option).items():
        yield from _route_shares(branch, journey)
    yield from _written(option, _FURTHER)


def behaviour_parameters(scenario: Scenario, *, measured: bool) -> Iterator[Parameter]:
    """Constants of how people behave that the scenario uses: those assumed, or ``measured`` ones as well.

    Words are left out, and what the baseline is scaled to.
    """
    in_market, today = scenario.options[0].market is not None, scenario.baseline_option
    closes = any(option.expected_beside(today).missed.any() for option in scenario.options)
    for constant in collect_assumptions(scenario).parameters:
        section, *_, last = split_path(constant.path)
        is_used = in_market or section in ExperienceRules.model_fields
        if not (closes if constant.path == _WHEN_CLOSED else is_used):
            continue
        if constant.path.startswith(_SCALED_TO) or not (measured or _ASSUMPTION in constant.source):
            continue
        spot = Spot(("behaviour", *split_path(constant.path)))
        if last in _SUM_TO_ONE.get(section, ()):
            spots = {name: Spot(("behaviour", section, name)) for name in _SUM_TO_ONE[section]}
            yield _share_of(spots, last, Kind.BEHAVIOUR, constant.path)
        elif _size(constant.value) is not None:
            yield Amount(spot, Kind.BEHAVIOUR, constant.path, *_bounds(spot.loc[1:]))


def not_varied(scenario: Scenario) -> list[str]:
    """What is never varied, and why."""
    if scenario.baseline_option.market is None:
        return []
    return [
        _("who is with which bank, the network and the horizon, because all options of a run share them"),
        _("behaviour.leaving.per_year and for_service, because the baseline is scaled to them"),
    ]


Range = tuple[Parameter, Move, Move]
"""A parameter, and its moves to the lower and the upper end."""


def usual_range(parameter: Parameter) -> Range:
    """The range where none is given: one server less and one more, else a fifth less and a fifth more."""
    if isinstance(parameter, Servers):
        return parameter, Move(How.PLUS, -1), Move(How.PLUS, 1)
    return parameter, Move(How.TIMES, 1 - USUAL), Move(How.TIMES, 1 + USUAL)


def ranges_from(settings: Iterable[str], known: Sequence[Parameter], option: Option) -> list[Range]:
    """Read which parameters to vary, and between which ends: ``PATH`` or ``PATH=LOW..HIGH``.

    An end is a value as the map writes it, a factor (``x0.7``) or a step (``+1``, ``-2 min``). Numbers that
    are not ``known`` are looked up in the option's map, and move without what belongs to them.
    """
    by_path = {parameter.path: parameter for parameter in known}
    return read_all(lambda setting: _range(setting, by_path, option), settings)


def _range(setting: str, known: dict[str, Parameter], option: Option) -> Range:
    where = f"--vary {show(setting)}"
    match = re.fullmatch(r'((?:"[^"]*"|[^"=])*)=(.*)', setting, re.DOTALL)
    path, ends = (part.strip() for part in match.groups()) if match else (setting.strip(), "")
    try:
        parameter = known.get(path) or _at(path, option)
    except ValueError:
        problem, hint = "PATH or PATH=LOW..HIGH is required", "staff.tellers.count=3..6"
        raise InputError.at(where, problem, hint=hint) from None
    if match is None:
        if isinstance(parameter, Settable):
            hint = nearest(path, list(known)) or "give LOW..HIGH"
            problem = "there is no number that could be changed by itself"
            raise InputError.at(where, problem, path, hint)
        return usual_range(parameter)
    # Times of day and decimals hold single dots and colons, never two dots.
    low, dots, high = (part.strip() for part in ends.partition(".."))
    if not dots or not low or not high:
        hint = "x0.8..x1.2 for a fifth less and a fifth more"
        raise InputError.at(where, "LOW..HIGH is required", ends, hint)
    moves = _move(low, where), _move(high, where)
    if _is_upside_down(*moves):
        raise InputError.at(where, "the lower end comes first", ends, f"{path}={high}..{low}")
    return parameter, *moves


def _at(path: str, option: Option) -> Parameter:
    """The parameter at any other path."""
    spot = Spot(tuple(split_path(path)))
    settable = Settable(spot, Kind.OTHER, path)
    value = spot.data(option, "")
    if value == "":
        return settable
    if spot.loc[0] == "staff" and spot.loc[-1] == "count":
        return Servers(spot, Kind.STAFF, path)
    if any(tuple(map(str, loc)) == spot.loc for loc, _ in option.journey.distributions()):
        return Durations(spot, Kind.OTHER, path)
    is_number = _size(value) is not None and spot.loc[0] != "behaviour"
    return Amount(spot, Kind.OTHER, path) if is_number else settable


def _move(text: str, where: str) -> Move:
    """Read an end: a factor, a step, a percentage, or a value as the map writes it."""
    if factor := _FACTOR.fullmatch(text):
        return Move(How.TIMES, float(factor.group(1)))
    if share := _PERCENT.fullmatch(text):
        return Move(How.TO, float(share.group(1)) / 100)
    if _STEP.fullmatch(text):
        return Move(How.PLUS, parse_document(text.replace(" ", "").lstrip("+"), where).data)
    return Move(How.TO, parse_document(text, where).data)


def _is_upside_down(low: Move, high: Move) -> bool:
    """Whether the first end lies above the second, as far as the ends alone can tell."""
    first, second = _size(low.amount), _size(high.amount)
    return low.how is high.how and first is not None and second is not None and first > second


def _size(amount: object) -> float | None:
    """A number, or the minutes of a duration; None for anything else."""
    if isinstance(amount, int | float) and not isinstance(amount, bool):
        return float(amount)
    try:
        return parse_duration(amount)
    except PydanticCustomError:
        return None


@dataclass(frozen=True)
class Notch:
    """One small improvement that a branch can make."""

    lever: Kind  # kind of improvement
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
        with speaking(self.language):
            return _(_NOTCH_TEXTS[self.lever][0]).format(place=self.where)


def notches_of(option: Option) -> list[Notch]:
    """Every improvement that an option's maps have room for, by branch, lever and map order.

    Notes
    -----
    What cannot be improved has no notch: a service that takes no time, staff who are always attentive or meet
    nobody, a line with every condition that makes waits feel shorter.
    """
    notches = [*_better_waiting(option)]
    for parameter in map_parameters(option):
        if parameter.kind in NOTCHES:
            notches += _notch(parameter, option)
    branches, levers = list(maps_of(option)), list(_NOTCH_TEXTS)
    return sorted(notches, key=lambda notch: (branches.index(notch.branch), levers.index(notch.lever)))


def _notch(parameter: Parameter, option: Option) -> Iterator[Notch]:
    """An improvement, if there is room for it and anybody feels it."""
    move, place, journey = NOTCHES[parameter.kind], parameter.spot.loc[1], parameter.spot.journey(option)
    try:
        moved = parameter.moved(option, move)
    except CannotMove:
        return
    touches = groups = tuple[str, ...]([place])
    if parameter.kind is Kind.ATTENTIVE:
        served = _points_with(journey, journey.staff[place].serves)
        front = [name for name in served if journey.touchpoints[name].lane == "front"]
        touches = tuple(
            name for name in front if journey.touchpoints[name].channel not in SELF_SERVICE_CHANNELS
        )
    else:
        groups = journey.groups_serving(journey.lines_of(journey.touchpoints[place]))
    if moved.patches and touches:
        detail = _(_NOTCH_TEXTS[parameter.kind][1]).format(
            factor=f"{move.amount:g}",
            before=translated(parameter.middle(option)),
            after=translated(moved.text),
        )
        yield Notch(parameter.kind, parameter.spot.branch, place, detail, moved.patches, touches, groups)


def _points_with(journey: Journey, lines: Iterable[str]) -> tuple[str, ...]:
    wanted = set(lines)
    return tuple(name for name, point in journey.touchpoints.items() if wanted & set(journey.lines_of(point)))


def _better_waiting(option: Option) -> Iterator[Notch]:
    """The next condition that a line lacks and that makes a wait feel shorter; a group gets it together."""
    factors = option.behaviour.waiting.conditions.model_dump()
    helpful = [condition for condition in _CONDITION_ORDER if factors[condition] < 1]
    for branch, journey in maps_of(option).items():
        queues, line_groups = journey.queues, journey.line_groups()
        for place in dict.fromkeys(queue.line_group or name for name, queue in queues.items()):
            lines = line_groups.get(place, (place,))
            touches, groups = _points_with(journey, lines), journey.groups_serving(lines)
            for added in helpful:
                patches = {
                    Spot(("queues", name, "conditions"), branch).path: [*queues[name].conditions, added]
                    for name in lines
                    if added not in queues[name].conditions
                }
                if patches and touches:
                    detail = _(_NOTCH_TEXTS[Kind.CONDITIONS][1]).format(after=translated(filled(added)))
                    yield Notch(Kind.CONDITIONS, branch, place, detail, patches, touches, groups)
                    break


def _share_of(spots: Mapping[str, Spot], key: str, kind: Kind, name: str) -> ShareAmong:
    """One of several numbers that sum to 1, each of which is set by itself."""

    def shares(option: Option) -> Shares:
        return {"": {other: float(spot.data(option)) for other, spot in spots.items()}}

    def patches(_: Option, moved: Shares) -> dict[str, Any]:
        return {spots[other].path: share for other, share in moved[""].items()}

    return ShareAmong(spots[key], kind, name, key, shares, patches)


def _segment_shares(branch: str, journey: Journey) -> list[Parameter]:
    if any(segment.share is None for segment in journey.segments.values()):
        return []
    title = _("share of {name}")
    spots = {name: Spot(("segments", name, "share"), branch) for name in journey.segments}
    return [_share_of(spots, name, Kind.SEGMENT, title.format(name=name)) for name in spots]


def _need_shares(branch: str, journey: Journey) -> list[Parameter]:
    """Shares of needs, which sum to 1 for each segment."""
    if any(need.share is None for need in journey.needs.values()):
        return []
    title = _("share of {name}")
    spots = {name: Spot(("needs", name, "share"), branch) for name in journey.needs}

    def shares(option: Option) -> Shares:
        branch_map = Spot((), branch).journey(option)
        return {
            segment: {name: need.share_for(segment) for name, need in branch_map.needs.items()}
            for segment in branch_map.segments
        }

    def patches(_: Option, moved: Shares) -> dict[str, Any]:
        return {
            spots[name].path: {segment: shares_of_needs[name] for segment, shares_of_needs in moved.items()}
            for name in next(iter(moved.values()))
        }

    return [
        ShareAmong(spots[name], Kind.NEED, title.format(name=name), name, shares, patches)
        for name, need in journey.needs.items()
        if any(map(need.share_for, journey.segments))
    ]


def _route_shares(branch: str, journey: Journey) -> Iterator[Parameter]:
    """Where customers go next: probabilities of rules, and shares of their targets."""
    for point, touchpoint in journey.touchpoints.items():
        where = Spot(("touchpoints", point, "next"), branch)
        for number, rule in enumerate(touchpoint.next):
            if 0 < rule.probability < 1:
                yield _route(where, number, "", f" {_('or')} ".join(dict(rule.targets)))
            targets = [name for name, share in rule.targets if share > 0]
            yield from _without_twins([_route(where, number, name, name) for name in targets])


def _route(where: Spot, number: int, target: str, onward: str) -> Parameter:
    """The share of one target of a rule; without a target, the probability of the rule."""
    key = "to" if target else "probability"
    loc = (number, key, target) if target else (number, key)

    def shares(option: Option) -> Shares:
        rules = where.data(option)
        if get_nested(rules, loc) is None:
            raise CannotMove(marked("the option has other routes"))
        value = rules[number][key]
        return {"": dict(value) if target else {"": value, "not taken": 1 - value}}

    def patches(option: Option, moved: Shares) -> dict[str, Any]:
        rules = list(where.data(option))
        rules[number] = {**rules[number], key: dict(moved[""]) if target else moved[""][""]}
        return {where.path: rules}

    spot = Spot((*where.loc, str(number + 1), *loc[1:]), where.branch)
    title = _("{place} to {next}").format(place=where.loc[1], next=onward)
    return ShareAmong(spot, Kind.ROUTE, title, target, shares, patches)


def _without_twins(shares: Sequence[Parameter]) -> Sequence[Parameter]:
    """Shares worth moving: of two, one move changes both; one alone cannot move."""
    return shares[:1] if len(shares) == 2 else shares if len(shares) > 2 else []


def _bounds(loc: Sequence[str]) -> tuple[float, float]:
    """Range of a constant that the format allows, infinite where it has no limit."""
    *sections, last = loc
    model: Any = Behaviour
    for part in sections:
        model = model.model_fields[part].annotation
    metadata = model.model_fields[last].metadata
    least = next((limit.ge for limit in metadata if getattr(limit, "ge", None) is not None), float("-inf"))
    most = next((limit.le for limit in metadata if getattr(limit, "le", None) is not None), float("inf"))
    return least, most


_COST = re.compile(r"\s*([^=]+?)\s*=\s*([0-9]+(?:\.[0-9]*)?|\.[0-9]+)\s*(%?)\s*")
_MOST = 1e12
_WEEKS = 52


@dataclass(frozen=True)
class CostRule:
    """Yearly cost of an improvement."""

    value: float  # a share of what the staff groups that serve there cost a year, or a sum; >= 0
    is_share: bool  # whether it is a share. For better waiting, a sum is per line that is equipped.
    meaning: str = marked("as set")  # what the money is for

    @property
    def text(self) -> str:
        """As the command line takes it: ``5%`` or ``5000``."""
        return f"{self.value * 100:g}%" if self.is_share else f"{self.value:.12g}"


Costs = Mapping[str, CostRule]
"""Rules by lever, such as ``service``, and of single places, such as ``service.counter``."""

DEFAULT_COSTS: Costs = {
    Kind.SERVICE: CostRule(0.05, True, marked("training and tools")),
    Kind.ATTENTIVE: CostRule(0.05, True, marked("training and coaching")),
    Kind.CONDITIONS: CostRule(5000.0, False, marked("furniture, displays and their upkeep")),
    Kind.FAILS: CostRule(0.20, True, marked("maintenance and better equipment")),
}
"""Assumptions, in the currency of the map: no published costs are known to hold for branches in general, so
planners should set their own."""


def notch_costs(settings: Iterable[str] = (), notches: Iterable[Notch] = ()) -> Costs:
    """The default costs, with those that settings replace; a place must be that of a notch.

    Each setting is ``LEVER=VALUE`` or ``LEVER.PLACE=VALUE``; a value with % is a share, one without a sum.
    """
    places = [(notch.lever, notch.place) for notch in notches]
    return {**DEFAULT_COSTS, **dict(read_all(lambda setting: _cost_rule(setting, places), settings))}


def _cost_rule(setting: str, places: Sequence[tuple[str, str]]) -> tuple[str, CostRule]:
    """Read the cost of a lever, or of one of the places where it can be pulled."""
    where, match = f"--cost {show(setting)}", _COST.fullmatch(setting)
    if match is None or not float(match.group(2)) <= _MOST:
        hint = "service=5% of the yearly cost of those who serve there, or conditions=3000 a year"
        raise InputError.at(where, "LEVER=VALUE is required", hint=hint)
    name, value, percent = match.groups()
    lever, _, place = name.partition(".")
    if lever not in DEFAULT_COSTS:
        hint = nearest(lever, list(DEFAULT_COSTS))
        raise InputError.at(where, "no lever has this name", lever, hint)
    if place and (lever, place) not in places:
        hint = nearest(place, [other for of_lever, other in places if of_lever == lever])
        raise InputError.at(where, filled("nothing can be improved by {} there", lever), place, hint)
    return name, CostRule(float(value) / (100 if percent else 1), bool(percent))


def cost_per_year(notch: Notch, costs: Costs, group_costs: Mapping[str, float]) -> float | None:
    """Yearly cost of a notch; None where it is a share of staff costs that the map does not give."""
    rule = costs.get(f"{notch.lever}.{notch.place}", costs[notch.lever])
    if not rule.is_share:
        return rule.value * (len(notch.patches) if notch.lever is Kind.CONDITIONS else 1)
    base = math.fsum(group_costs[name] for name in notch.groups)
    return rule.value * base if base > 0 or rule.value == 0 else None


def staff_costs(option: Option) -> dict[str, dict[str, float]]:
    """Yearly cost of every staff group of our branches, by branch and name; an only branch has no name.

    It counts rostered hours within opening hours, also of the absent, without overtime.
    """
    market = option.market
    if market is None:
        hours = compute_weekly_paid_hours(
            option.journey, [day.date for day in get_representative_days(option)]
        )
        staff = option.journey.staff
        return {"": {name: _WEEKS * staff[name].cost_per_hour * paid for name, paid in hours.items()}}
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
