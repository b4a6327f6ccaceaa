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
from journeysim.language import filled, marked
from journeysim.market import OURS, list_parameters
from journeysim.scenario import Option

_DECIMALS = 9


class Kind(StrEnum):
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


class How(StrEnum):
    """How a move is given: as a factor, a step, or the value itself."""

    TIMES = "times"
    PLUS = "plus"
    TO = "to"


class CannotMove(Exception):
    """A parameter cannot be moved this way; the message says why in plain words."""


@dataclass(frozen=True)
class Move:
    """A factor, a step or a value; the value may be whatever the map can hold there."""

    how: How
    amount: Any

    def of(self, value: float) -> float:
        """Where a plain number is moved to."""
        if isinstance(self.amount, bool) or not isinstance(self.amount, int | float):
            raise CannotMove(filled("a number is required, found {}", self.amount))
        if self.how is How.TIMES:
            return round(value * self.amount, _DECIMALS)
        return round(value + self.amount, _DECIMALS) if self.how is How.PLUS else self.amount


@dataclass(frozen=True)
class Moved:
    """New value of a parameter in one option, by path and as a text such as ``4.8 min``.

    It is clipped where the move went beyond what is possible.
    """

    patches: Mapping[str, Any]
    text: str
    clipped: bool = False


def maps_of(option: Option) -> dict[str, Journey]:
    """Maps of our branches by name; an only branch has none."""
    if option.market is None:
        return {"": option.journey}
    return {branch.name: branch.journey for branch in option.market.banks[OURS].branches}


@dataclass(frozen=True)
class Spot:
    """Where a number stands: in the map of a branch, or from ``behaviour`` on; an only branch has no name."""

    loc: tuple[str, ...]
    branch: str = ""

    @property
    def path(self) -> str:
        """As ``--set`` and ``--vary`` take it."""
        return join_path("branches", self.branch, *self.loc) if self.branch else join_path(*self.loc)

    def journey(self, option: Option) -> Journey:
        """The branch's map in an option."""
        return maps_of(option).get(self.branch, option.journey)

    def data(self, option: Option, default: Any = None) -> Any:
        """The plain data that an option has there, else ``default``; `CannotMove` where there is neither."""
        if self.loc[0] == "behaviour":
            known = {constant.path: constant.value for constant in list_parameters(option.behaviour)}
            value: Any = known.get(join_path(*self.loc[1:]))
        else:
            journey = self.journey(option)
            value = get_nested(journey.document.data, self.loc)
            if value is None and self.loc[2:] == ("count",) and self.loc[1] in journey.staff:
                value = journey.count_of(self.loc[1])
        value = default if value is None else value
        if value is None:
            raise CannotMove(marked("there is nothing there"))
        return value

    def distribution(self, option: Option) -> Distribution:
        """The distribution of durations there."""
        for loc, distribution in self.journey(option).distributions():
            if tuple(map(str, loc)) == self.loc:
                return distribution
        raise CannotMove(marked("there is no distribution there"))


@dataclass(frozen=True)
class Parameter(ABC):
    """A number that can be moved, with its name within its branch."""

    spot: Spot
    kind: Kind
    name: str

    @property
    def path(self) -> str:
        """Where it stands, as ``--vary`` and ``--set`` take it."""
        return self.spot.path

    @property
    def title(self) -> str:
        """What tables call it: with its branch, where there are several."""
        return f"{self.spot.branch}: {self.name}" if self.spot.branch else self.name

    @abstractmethod
    def middle(self, option: Option) -> str:
        """Value in an option, in a few characters; `CannotMove` where there is no such number."""

    @abstractmethod
    def moved(self, option: Option, move: Move) -> Moved:
        """Value after the move in an option; `CannotMove` where it cannot be moved."""


@dataclass(frozen=True)
class Durations(Parameter):
    """A distribution of durations, moved as a whole: shape and family stay as they are.

    Others ``also`` move by the same factor, as the wrap-up does with its service.
    """

    also: tuple[Spot, ...] = ()

    def middle(self, option: Option) -> str:
        """Its mean, or that it differs."""
        mean = self._mean(option)
        return filled("differs") if mean is None else _minutes(mean)

    def moved(self, option: Option, move: Move) -> Moved:
        """Every duration times the factor that gives the wanted mean; what is 0 stays 0."""
        mean = self._mean(option)
        if move.how is How.TIMES:
            factor = move.of(1.0)
        elif mean is None:
            raise CannotMove(marked("it differs by need or segment: give factors, such as x0.8..x1.2"))
        elif mean == 0:
            raise CannotMove(marked("it takes no time"))
        else:
            factor = _parsed(move.amount) / mean + (1.0 if move.how is How.PLUS else 0.0)
        if not factor > 0:
            raise CannotMove(marked("a duration above 0 is required"))
        patches = {}
        for spot in (self.spot, *self.also):
            data = spot.data(option)
            try:
                scaled = scale_distribution(spot.distribution(option), data, factor)
            except ValueError as error:
                raise CannotMove(error.args[0]) from None
            if scaled != data:
                patches[spot.path] = scaled
        return Moved(patches, f"× {short(factor)}" if mean is None else _minutes(mean * factor))

    def _mean(self, option: Option) -> float | None:
        """Minutes; None where it differs by need or segment."""
        distribution = self.spot.distribution(option)
        differs = any(inner.by_need or inner.by_segment for _, inner in distribution.walk())
        return None if differs else distribution.mean_min()


@dataclass(frozen=True)
class Servers(Parameter):
    """A roster, moved by whole servers in every slot that has any; the last one is never taken away."""

    def middle(self, option: Option) -> str:
        """One number, or the smallest and the largest of the day."""
        return _roster_text(self.spot.data(option))

    def moved(self, option: Option, move: Move) -> Moved:
        """The roster with more or fewer servers in every slot that has any."""
        roster = self.spot.data(option)
        if isinstance(roster, dict) and "file" in roster:
            if move.how is not How.PLUS or not isinstance(move.amount, int):
                raise CannotMove(marked("the roster is in a file"))
            more = roster.get("more", 0) + move.amount
            return Moved({self.path: more if more < 0 else f"+{more}"}, f"{move.amount:+}")
        moved, clipped = _every_count(roster, move)
        if moved == roster:
            fewer = move.how is not How.TO and move.of(1) < 1
            raise CannotMove(marked("nobody can be spared") if fewer else marked("it stays as it is"))
        return Moved({self.path: moved}, _roster_text(moved), clipped)


def _every_count(roster: Any, move: Move) -> tuple[Any, bool]:
    """A roster by time, by day or both after a move, and whether fewer were asked for than possible."""
    if not isinstance(roster, dict):
        return _servers(roster, move)
    moved = {key: _every_count(inner, move) for key, inner in roster.items()}
    return {key: inner for key, (inner, _) in moved.items()}, any(clipped for _, clipped in moved.values())


def _servers(count: int, move: Move) -> tuple[int, bool]:
    """Servers after a move, and whether it asked for fewer than possible."""
    wanted = move.of(count) if count else 0
    if move.how is How.TIMES:
        wanted = round(wanted)
    elif wanted != int(wanted):
        below = math.floor(move.amount)
        away = math.copysign(math.ceil(abs(move.amount)), move.amount)
        hint = filled("{} or {}", below, below + 1) if move.how is How.TO else f"{away:+.0f}"
        raise CannotMove(filled("a whole number is required, found {:g}, hint: {}", move.amount, hint))
    least = 1 if count and move.how is not How.TO else 0
    return max(int(wanted), least), int(wanted) < least


def _roster_text(roster: Any) -> str:
    if isinstance(roster, dict) and "file" in roster:
        return filled("from a file")
    return _span(_counts(roster), digits=12)


def _counts(roster: Any) -> list[int]:
    """All numbers of a roster by time, by day or both."""
    if not isinstance(roster, dict):
        return [roster]
    return [count for inner in roster.values() for count in _counts(inner)]


def _span(values: Collection[float], digits: int = 3) -> str:
    """The smallest and the largest value, or the only one."""
    low, high = (short(value, digits) for value in (min(values), max(values)))
    return low if low == high else filled("{} to {}", low, high)


def short(value: float, digits: int = 3) -> str:
    """A number with so many digits, never as 1.08e+04."""
    return f"{float(f'{value:.{digits}g}'):.12g}"


def _minutes(minutes: float) -> str:
    return filled("{n} min", n=short(minutes))


def _parsed(duration: object) -> float:
    """Minutes of a duration; `CannotMove` where it is none."""
    try:
        return parse_duration(duration)
    except PydanticCustomError as error:
        context = error.context or {}
        reason = filled("{}, {}", filled(context["problem"]), filled(context["hint"]))
        raise CannotMove(reason) from None


@dataclass(frozen=True)
class Amount(Parameter):
    """A number or a single duration; ``default`` is what it is where the map has none."""

    least: float = -math.inf
    most: float = math.inf
    default: float | None = None

    def middle(self, option: Option) -> str:
        """The number."""
        value = self._value(option)
        return _minutes(_parsed(value)) if isinstance(value, str) else short(value, 4)

    def moved(self, option: Option, move: Move) -> Moved:
        """The number moved, within its limits."""
        value = self._value(option)
        if isinstance(value, str):
            duration = (
                scale_duration(value, move.of(1.0))
                if move.how is How.TIMES
                else f"{_parsed(move.amount) + (_parsed(value) if move.how is How.PLUS else 0):.12g} min"
            )
            return Moved({self.path: duration}, _minutes(_parsed(duration)))
        if value == 0 and move.how is How.TIMES:
            raise CannotMove(marked("it is 0"))
        wanted = move.of(value)
        if isinstance(value, int) and self.kind in (Kind.OTHER, Kind.BEHAVIOUR) and move.how is How.TIMES:
            # A whole number moves by one at least.
            rounded = round(wanted)
            wanted = rounded if rounded != value else value + (1 if wanted > value else -1)
        new = min(max(wanted, self.least), self.most)
        if new == value:
            raise CannotMove(filled("it is at its limit of {:g}", new))
        return Moved({self.path: new}, short(new, 4), new != wanted)

    def _value(self, option: Option) -> int | float | str:
        value = self.spot.data(option, self.default)
        if isinstance(value, bool) or not isinstance(value, int | float | str):
            raise CannotMove(marked("there is no number there"))
        return value


@dataclass(frozen=True)
class Margin(Amount):
    """What customers bring: an estimate that moves is no price, so they buy as much more instead."""

    def moved(self, option: Option, move: Move) -> Moved:
        """The margin moved by what is sold."""
        moved = super().moved(option, move)
        factor = moved.patches[self.path] / self._value(option)
        if factor <= 0:
            return moved
        spot = replace(self.spot, loc=(*self.spot.loc[:-1], "sold"))
        sold = Amount(spot, self.kind, self.name, default=1.0).moved(option, Move(How.TIMES, factor))
        return replace(moved, patches=sold.patches)


Shares = Mapping[str, Mapping[str, float]]
"""Shares by name that sum to 1, for one or more kinds of customers each."""


@dataclass(frozen=True)
class ShareAmong(Parameter):
    """One of several shares that sum to 1; what it gains, the others lose in proportion."""

    key: str  # its name among the others
    shares: Callable[[Option], Shares]  # all of them in an option
    patches: Callable[[Option, Shares], Mapping[str, Any]]  # what to set in an option to get other shares

    def middle(self, option: Option) -> str:
        """The share, or the smallest and the largest where it differs by customers."""
        return _span([shares[self.key] for shares in self.shares(option).values()])

    def moved(self, option: Option, move: Move) -> Moved:
        """The share moved, with the others adjusted."""
        before = self.shares(option)
        after, clipped = dict(before), False
        for customers, shares in before.items():
            value = shares[self.key]
            # A share that is 0 or 1 for some customers stays so unless it is set outright.
            wanted = value if value in (0, 1) and move.how is not How.TO else move.of(value)
            new = min(max(wanted, 0.0), 1.0)
            clipped = clipped or new != wanted
            if new == value:
                continue
            others = math.fsum(share for name, share in shares.items() if name != self.key)
            if others <= 0:
                raise CannotMove(marked("no other share can take up what it gives"))
            after[customers] = {
                name: round(new if name == self.key else share * (1 - new) / others, _DECIMALS)
                for name, share in shares.items()
            }
        if after == before:
            raise CannotMove(marked("no other share can take up what it gives"))
        text = _span([shares[self.key] for shares in after.values()])
        return Moved(self.patches(option, after), text, clipped)


@dataclass(frozen=True)
class Settable(Parameter):
    """Anything else that can be set: it has no usual range, so its values must be named."""

    def middle(self, option: Option) -> str:
        """The present value, where it is short."""
        value = self.spot.data(option, "")
        return "" if isinstance(value, dict | list) else str(value)

    def moved(self, option: Option, move: Move) -> Moved:  # noqa: ARG002 -- the same in every option
        """The value named."""
        if move.how is not How.TO:
            raise CannotMove(marked("there is no number there: give the values themselves, LOW..HIGH"))
        text = str(move.amount)
        return Moved({self.path: move.amount}, text if len(text) <= 16 else f"{text[:15]}…")
