"""Parameters: numbers of a scenario that can be moved one at a time, and how each of them moves.

A service moves by the mean of its distribution, a roster by whole servers, a share together with the others
that it sums to 1 with. Every parameter moves from the value that it has in an option, whether the option
changes it or not.
"""

from __future__ import annotations

import math
from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from pydantic_core import PydanticCustomError

from journeysim.journey import (
    Distribution,
    Journey,
    get_nested,
    join_path,
    parse_duration,
    scale_distribution,
    scale_duration,
)
from journeysim.language import gettext_noop, lazy_format
from journeysim.market import OURS, list_parameters
from journeysim.scenario import Option

_DECIMALS = 9


class ParameterKind(StrEnum):
    """Kind of a parameter."""

    ARRIVALS = "arrivals"
    SERVICE = "service"
    PATIENCE = "patience"
    ACCEPTABLE = "acceptable wait"
    STAFF = "staff"
    ATTENTIVE = "attentive"
    CONDITIONS = "conditions"
    FAILS = "fails"
    SEGMENT = "segment"
    NEED = "need"
    ROUTE = "route"
    MONEY = "money"
    OTHER = "other"
    BEHAVIOUR = "behaviour"


class PerturbationMode(StrEnum):
    """How a move is given: as a factor, a step, or the value itself."""

    TIMES = "times"
    PLUS = "plus"
    TO = "to"


class PerturbationError(Exception):
    """A parameter cannot be moved this way; the message says why in plain words."""


@dataclass(frozen=True)
class Perturbation:
    """A factor, a step or a value; the value may be whatever the map can hold there."""

    mode: PerturbationMode
    amount: Any

    def apply(self, value: float) -> float:
        """Where a plain number is moved to."""
        if isinstance(self.amount, bool) or not isinstance(self.amount, int | float):
            raise PerturbationError(lazy_format("a number is required, found {}", self.amount))
        if self.mode is PerturbationMode.TIMES:
            return round(value * self.amount, _DECIMALS)
        return round(value + self.amount, _DECIMALS) if self.mode is PerturbationMode.PLUS else self.amount


@dataclass(frozen=True)
class PerturbedValue:
    """New value of a parameter in one option, by path and as a text such as ``4.8 min``.

    It is clipped where the move went beyond what is possible.
    """

    patches: Mapping[str, Any]
    text: str
    is_clipped: bool = False


def get_branch_maps(option: Option) -> dict[str, Journey]:
    """Maps of our branches by name; an only branch has none."""
    if option.market is None:
        return {"": option.journey}
    return {branch.name: branch.journey for branch in option.market.banks[OURS].branches}


@dataclass(frozen=True)
class ParameterLocation:
    """Where a number stands: in the map of a branch, or from ``behaviour`` on; an only branch has no name."""

    loc: tuple[str, ...]
    branch: str = ""

    @property
    def path(self) -> str:
        """As ``--set`` and ``--vary`` take it."""
        return join_path("branches", self.branch, *self.loc) if self.branch else join_path(*self.loc)

    def get_journey(self, option: Option) -> Journey:
        """The branch's map in an option."""
        return get_branch_maps(option).get(self.branch, option.journey)

    def get_value(self, option: Option, default: Any = None) -> Any:
        """The plain data that an option has there, else ``default``; `PerturbationError` where there is neither."""
        if self.loc[0] == "behaviour":
            known = {parameter.path: parameter.value for parameter in list_parameters(option.behaviour)}
            value: Any = known.get(join_path(*self.loc[1:]))
        else:
            journey = self.get_journey(option)
            value = get_nested(journey.document.data, self.loc)
            if value is None and self.loc[2:] == ("count",) and self.loc[1] in journey.staff:
                value = journey.count_of(self.loc[1])
        value = default if value is None else value
        if value is None:
            raise PerturbationError(gettext_noop("there is nothing there"))
        return value

    def get_distribution(self, option: Option) -> Distribution:
        """The distribution of durations there."""
        for loc, distribution in self.get_journey(option).distributions():
            if tuple(map(str, loc)) == self.loc:
                return distribution
        raise PerturbationError(gettext_noop("there is no distribution there"))


@dataclass(frozen=True)
class VariableParameter(ABC):
    """A number that can be moved, with its name within its branch."""

    location: ParameterLocation
    kind: ParameterKind
    name: str

    @property
    def path(self) -> str:
        """Where it stands, as ``--vary`` and ``--set`` take it."""
        return self.location.path

    @property
    def title(self) -> str:
        """What tables call it: with its branch, where there are several."""
        return f"{self.location.branch}: {self.name}" if self.location.branch else self.name

    @abstractmethod
    def format_base_value(self, option: Option) -> str:
        """Value in an option, in a few characters; `PerturbationError` where there is no such number."""

    @abstractmethod
    def perturb(self, option: Option, perturbation: Perturbation) -> PerturbedValue:
        """Value after the move in an option; `PerturbationError` where it cannot be moved."""


@dataclass(frozen=True)
class DurationParameter(VariableParameter):
    """A distribution of durations, moved as a whole: shape and family stay as they are.

    Others ``linked_locations`` move by the same factor, as the wrap-up does with its service.
    """

    linked_locations: tuple[ParameterLocation, ...] = ()

    def format_base_value(self, option: Option) -> str:
        """Its mean, or that it differs."""
        mean = self._compute_mean(option)
        return lazy_format("differs") if mean is None else _format_minutes(mean)

    def perturb(self, option: Option, perturbation: Perturbation) -> PerturbedValue:
        """Every duration times the factor that gives the wanted mean; what is 0 stays 0."""
        mean = self._compute_mean(option)
        if perturbation.mode is PerturbationMode.TIMES:
            factor = perturbation.apply(1.0)
        elif mean is None:
            raise PerturbationError(
                gettext_noop("it differs by need or segment: give factors, such as x0.8..x1.2")
            )
        elif mean == 0:
            raise PerturbationError(gettext_noop("it takes no time"))
        else:
            factor = _parse_minutes(perturbation.amount) / mean + (
                1.0 if perturbation.mode is PerturbationMode.PLUS else 0.0
            )
        if not factor > 0:
            raise PerturbationError(gettext_noop("a duration above 0 is required"))
        patches = {}
        for location in (self.location, *self.linked_locations):
            data = location.get_value(option)
            try:
                scaled = scale_distribution(location.get_distribution(option), data, factor)
            except ValueError as error:
                raise PerturbationError(error.args[0]) from None
            if scaled != data:
                patches[location.path] = scaled
        return PerturbedValue(
            patches, f"× {format_compact(factor)}" if mean is None else _format_minutes(mean * factor)
        )

    def _compute_mean(self, option: Option) -> float | None:
        """Minutes; None where it differs by need or segment."""
        distribution = self.location.get_distribution(option)
        differs = any(inner.by_need or inner.by_segment for _, inner in distribution.walk())
        return None if differs else distribution.mean_min()


@dataclass(frozen=True)
class RosterParameter(VariableParameter):
    """A roster, moved by whole servers in every slot that has any; the last one is never taken away."""

    def format_base_value(self, option: Option) -> str:
        """One number, or the smallest and the largest of the day."""
        return _format_roster(self.location.get_value(option))

    def perturb(self, option: Option, perturbation: Perturbation) -> PerturbedValue:
        """The roster with more or fewer servers in every slot that has any."""
        roster = self.location.get_value(option)
        if isinstance(roster, dict) and "file" in roster:
            if perturbation.mode is not PerturbationMode.PLUS or not isinstance(perturbation.amount, int):
                raise PerturbationError(gettext_noop("the roster is in a file"))
            more = roster.get("more", 0) + perturbation.amount
            return PerturbedValue({self.path: more if more < 0 else f"+{more}"}, f"{perturbation.amount:+}")
        perturbed, clipped = _perturb_roster(roster, perturbation)
        if perturbed == roster:
            fewer = perturbation.mode is not PerturbationMode.TO and perturbation.apply(1) < 1
            raise PerturbationError(
                gettext_noop("nobody can be spared") if fewer else gettext_noop("it stays as it is")
            )
        return PerturbedValue({self.path: perturbed}, _format_roster(perturbed), clipped)


def _perturb_roster(roster: Any, perturbation: Perturbation) -> tuple[Any, bool]:
    """A roster by time, by day or both after a move, and whether fewer were asked for than possible."""
    if not isinstance(roster, dict):
        return _perturb_server_count(roster, perturbation)
    perturbed = {key: _perturb_roster(inner, perturbation) for key, inner in roster.items()}
    return {key: inner for key, (inner, _) in perturbed.items()}, any(
        clipped for _, clipped in perturbed.values()
    )


def _perturb_server_count(count: int, perturbation: Perturbation) -> tuple[int, bool]:
    """Servers after a move, and whether it asked for fewer than possible."""
    wanted = perturbation.apply(count) if count else 0
    if perturbation.mode is PerturbationMode.TIMES:
        wanted = round(wanted)
    elif wanted != int(wanted):
        below = math.floor(perturbation.amount)
        rounded_step = math.copysign(math.ceil(abs(perturbation.amount)), perturbation.amount)
        hint = (
            lazy_format("{} or {}", below, below + 1)
            if perturbation.mode is PerturbationMode.TO
            else f"{rounded_step:+.0f}"
        )
        raise PerturbationError(
            lazy_format("a whole number is required, found {:g}, hint: {}", perturbation.amount, hint)
        )
    minimum = 1 if count and perturbation.mode is not PerturbationMode.TO else 0
    return max(int(wanted), minimum), int(wanted) < minimum


def _format_roster(roster: Any) -> str:
    if isinstance(roster, dict) and "file" in roster:
        return lazy_format("from a file")
    return _format_value_range(_flatten_counts(roster), digits=12)


def _flatten_counts(roster: Any) -> list[int]:
    """All numbers of a roster by time, by day or both."""
    if not isinstance(roster, dict):
        return [roster]
    return [count for inner in roster.values() for count in _flatten_counts(inner)]


def _format_value_range(values: Collection[float], digits: int = 3) -> str:
    """The smallest and the largest value, or the only one."""
    low, high = (format_compact(value, digits) for value in (min(values), max(values)))
    return low if low == high else lazy_format("{} to {}", low, high)


def format_compact(value: float, digits: int = 3) -> str:
    """A number with so many digits, never as 1.08e+04."""
    return f"{float(f'{value:.{digits}g}'):.12g}"


def _format_minutes(minutes: float) -> str:
    return lazy_format("{n} min", n=format_compact(minutes))


def _parse_minutes(duration: object) -> float:
    """Minutes of a duration; `PerturbationError` where it is none."""
    try:
        return parse_duration(duration)
    except PydanticCustomError as error:
        context = error.context or {}
        reason = lazy_format("{}, {}", lazy_format(context["problem"]), lazy_format(context["hint"]))
        raise PerturbationError(reason) from None


@dataclass(frozen=True)
class ScalarParameter(VariableParameter):
    """A number or a single duration; ``default`` is what it is where the map has none."""

    minimum: float = -math.inf
    maximum: float = math.inf
    default: float | None = None

    def format_base_value(self, option: Option) -> str:
        """The number."""
        value = self._get_value(option)
        return _format_minutes(_parse_minutes(value)) if isinstance(value, str) else format_compact(value, 4)

    def perturb(self, option: Option, perturbation: Perturbation) -> PerturbedValue:
        """The number moved, within its limits."""
        value = self._get_value(option)
        if isinstance(value, str):
            duration = (
                scale_duration(value, perturbation.apply(1.0))
                if perturbation.mode is PerturbationMode.TIMES
                else f"{_parse_minutes(perturbation.amount) + (_parse_minutes(value) if perturbation.mode is PerturbationMode.PLUS else 0):.12g} min"
            )
            return PerturbedValue({self.path: duration}, _format_minutes(_parse_minutes(duration)))
        if value == 0 and perturbation.mode is PerturbationMode.TIMES:
            raise PerturbationError(gettext_noop("it is 0"))
        wanted = perturbation.apply(value)
        if (
            isinstance(value, int)
            and self.kind in (ParameterKind.OTHER, ParameterKind.BEHAVIOUR)
            and perturbation.mode is PerturbationMode.TIMES
        ):
            # A whole number moves by one at least.
            rounded = round(wanted)
            wanted = rounded if rounded != value else value + (1 if wanted > value else -1)
        new = min(max(wanted, self.minimum), self.maximum)
        if new == value:
            raise PerturbationError(lazy_format("it is at its limit of {:g}", new))
        return PerturbedValue({self.path: new}, format_compact(new, 4), new != wanted)

    def _get_value(self, option: Option) -> int | float | str:
        value = self.location.get_value(option, self.default)
        if isinstance(value, bool) or not isinstance(value, int | float | str):
            raise PerturbationError(gettext_noop("there is no number there"))
        return value


@dataclass(frozen=True)
class MarginParameter(ScalarParameter):
    """What customers bring: an estimate that moves is no price, so they buy as much more instead."""

    def perturb(self, option: Option, perturbation: Perturbation) -> PerturbedValue:
        """The margin moved by what is sold."""
        perturbed = super().perturb(option, perturbation)
        factor = perturbed.patches[self.path] / self._get_value(option)
        if factor <= 0:
            return perturbed
        location = replace(self.location, loc=(*self.location.loc[:-1], "sold"))
        sold = ScalarParameter(location, self.kind, self.name, default=1.0).perturb(
            option, Perturbation(PerturbationMode.TIMES, factor)
        )
        return replace(perturbed, patches=sold.patches)


Shares = Mapping[str, Mapping[str, float]]
"""Shares by name that sum to 1, for one or more kinds of customers each."""


@dataclass(frozen=True)
class ShareParameter(VariableParameter):
    """One of several shares that sum to 1; what it gains, the others lose in proportion."""

    key: str  # its name among the others
    get_shares: Callable[[Option], Shares]  # all of them in an option
    build_patches: Callable[
        [Option, Shares], Mapping[str, Any]
    ]  # what to set in an option to get other shares

    def format_base_value(self, option: Option) -> str:
        """The share, or the smallest and the largest where it differs by customers."""
        return _format_value_range([shares[self.key] for shares in self.get_shares(option).values()])

    def perturb(self, option: Option, perturbation: Perturbation) -> PerturbedValue:
        """The share moved, with the others adjusted."""
        before = self.get_shares(option)
        after, clipped = dict(before), False
        for customers, shares in before.items():
            value = shares[self.key]
            # A share that is 0 or 1 for some customers stays so unless it is set outright.
            wanted = (
                value
                if value in (0, 1) and perturbation.mode is not PerturbationMode.TO
                else perturbation.apply(value)
            )
            new = min(max(wanted, 0.0), 1.0)
            clipped = clipped or new != wanted
            if new == value:
                continue
            others = math.fsum(share for name, share in shares.items() if name != self.key)
            if others <= 0:
                raise PerturbationError(gettext_noop("no other share can take up what it gives"))
            after[customers] = {
                name: round(new if name == self.key else share * (1 - new) / others, _DECIMALS)
                for name, share in shares.items()
            }
        if after == before:
            raise PerturbationError(gettext_noop("no other share can take up what it gives"))
        text = _format_value_range([shares[self.key] for shares in after.values()])
        return PerturbedValue(self.build_patches(option, after), text, clipped)


@dataclass(frozen=True)
class ExplicitValueParameter(VariableParameter):
    """Anything else that can be set: it has no usual range, so its values must be named."""

    def format_base_value(self, option: Option) -> str:
        """The present value, where it is short."""
        value = self.location.get_value(option, "")
        return "" if isinstance(value, dict | list) else str(value)

    def perturb(self, option: Option, perturbation: Perturbation) -> PerturbedValue:  # noqa: ARG002 -- the same in every option
        """The value named."""
        if perturbation.mode is not PerturbationMode.TO:
            raise PerturbationError(
                gettext_noop("there is no number there: give the values themselves, LOW..HIGH")
            )
        text = str(perturbation.amount)
        return PerturbedValue({self.path: perturbation.amount}, text if len(text) <= 16 else f"{text[:15]}…")
