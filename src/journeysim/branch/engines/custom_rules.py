"""Custom rules: Python methods that override routing, priorities, service times and patience.

::

    class ToTheMachine(OwnRules):
        asked_at = ("door",)                # other touchpoints follow the map at full speed

        def goes_to(self, visit, touchpoint):
            if visit.queue_length("counter_line") > 5 and visit.free("machines"):
                return "machine"
            return None                     # follow the map

See `OwnRules` for the information that a rule can use.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field
from types import FunctionType

from journeysim.errors import Problem, suggest_name
from journeysim.journey.schema.model import Journey
from journeysim.language import lazy_format


@dataclass(unsafe_hash=True)  # not frozen, because frozen dataclasses are slow to create
class CompletedStep:
    """A finished step of a visit, as seen by a custom rule."""

    touchpoint: str  # name of the touchpoint
    # joined_min, ended_min: minutes after midnight
    joined_min: float
    started_min: float | None  # minutes after midnight; None if the customer was not served
    ended_min: float
    outcome: str  # a value of the steps table's ``outcome`` column


def _return_zero(name: str) -> int:  # noqa: ARG001
    return 0


@dataclass(unsafe_hash=True)  # not frozen, because frozen dataclasses are slow to create
class VisitSoFar:
    """State of a visit and of the branch at the moment a custom rule is called.

    Attributes
    ----------
    segment, need : names of the customer's segment and need.
    now_min, arrived_min : current time and arrival time, in minutes after midnight.
    waited_min : total wait so far in this visit, in minutes.
    has_failed : whether a service has failed in this visit.
    steps : the completed steps in order, each with ``touchpoint``, ``outcome``, ``joined_min``,
        ``started_min`` (None if the customer was not served) and ``ended_min``.
    luck : returns this visit's uniform random number in (0, 1) for a name of your choice. The same name gives
        the same number in every option, regardless of other draws (common random numbers).
    queue_length : returns the number of other customers waiting in the named queue.
    on_duty : returns the number of servers on duty in the named staff group, excluding broken machines.
    free : returns the number of idle servers in the named staff group.
    """

    segment: str
    need: str
    now_min: float
    arrived_min: float
    waited_min: float
    has_failed: bool
    steps: tuple[CompletedStep, ...]
    luck: Callable[[str], float] = field(repr=False)
    queue_length: Callable[[str], int] = field(default=_return_zero, repr=False)
    on_duty: Callable[[str], int] = field(default=_return_zero, repr=False)
    free: Callable[[str], int] = field(default=_return_zero, repr=False)


class OwnRules:
    """Base class for user-written Python rules that control routing, priority and timing in a branch.

    Override the methods that you need, and return None to follow the map. A result must depend only on the
    method's arguments, including `VisitSoFar.luck`. Replications run in several processes, each with its own
    copy of the rules, so any state that a copy collects is lost after the run. Helper methods must begin with
    an underscore, and any other unknown method is rejected when the run starts.

    Attributes
    ----------
    asked_at : the touchpoints at which the rules are called, such as ``("counter",)``, or None for all. Fewer
        touchpoints make the run faster.
    """

    asked_at: Collection[str] | None = None
    _is_for_market = False  # whether `MARKET_RULE_NAMES` can be overridden as well

    def goes_to(self, visit: VisitSoFar, touchpoint: str) -> str | None:  # noqa: ARG002
        """Choose where a customer goes after a successful service.

        Return the name of a touchpoint, or ``"leave"``.
        """
        return None

    def priority(self, visit: VisitSoFar, touchpoint: str) -> int | None:  # noqa: ARG002
        """Return the customer's priority in a priority queue, where lower values are served first.

        The result replaces the segment's priority.
        """
        return None

    def service_min(self, visit: VisitSoFar, touchpoint: str) -> float | None:  # noqa: ARG002
        """Return the duration, in minutes, of the service that starts now.

        The duration must be at least 0, and applies regardless of who serves.
        """
        return None

    def patience_min(self, visit: VisitSoFar, touchpoint: str) -> float | None:  # noqa: ARG002
        """Return the minutes after which a customer who joins a queue now abandons it.

        Return ``math.inf`` for a customer who never abandons.
        """
        return None

    def starts_at(self, visit: VisitSoFar, touchpoint: str) -> str | None:  # noqa: ARG002
        """Choose the touchpoint at which an arriving customer starts, or None for the default."""
        return None


RULE_NAMES = tuple(name for name, value in vars(OwnRules).items() if isinstance(value, FunctionType))
"""Names of the methods that can be overridden, in the order of `enum Rule` in branch_day.h."""
MARKET_RULE_NAMES = ("spread", "churn_hazard")
"""Names of the methods that `journeysim.MarketRules` adds."""


def list_overridden_rules(rules: OwnRules) -> list[str]:
    """Return the names of the rule methods that a subclass overrides.

    Attributes that are not callable are ignored: ``self.patience_min = 10`` may be a setting for other rules.
    """
    methods = {name: getattr(rules, name) for name in RULE_NAMES}
    return [
        name
        for name, method in methods.items()
        if callable(method) and getattr(method, "__func__", None) is not vars(OwnRules)[name]
    ]


def find_ruled_touchpoints(rules: OwnRules | None, journey: Journey) -> frozenset[str]:
    """Return the touchpoints at which a rule can change a visit's course, even if they have no queue."""
    if rules is None or {"priority", "patience_min"}.issuperset(list_overridden_rules(rules)):
        return frozenset()
    return frozenset(journey.touchpoints if rules.asked_at is None else rules.asked_at)


def check_custom_rules(
    rules: object, journeys: Iterable[Journey], *, in_market: bool = True
) -> list[Problem]:
    """Validate custom rules and return the problems found.

    The rules must be an instance of `OwnRules` with no unknown public methods. Market rules require a market,
    and every touchpoint in ``asked_at`` must exist in at least one map.
    """
    if not isinstance(rules, OwnRules):
        problem = "expected an instance of a subclass of OwnRules"
        return [Problem("", 0, 0, "rules", problem, repr(rules))]
    return _check_rule_methods(rules, in_market) + _check_rule_touchpoints(rules, journeys)


def _check_rule_touchpoints(rules: OwnRules, journeys: Iterable[Journey]) -> list[Problem]:
    where = f"rules.{type(rules).__name__}.asked_at"
    if isinstance(rules.asked_at, str):
        hint = lazy_format('write ("{}",)', rules.asked_at)
        return [Problem("", 0, 0, where, "expected a tuple of touchpoint names", repr(rules.asked_at), hint)]
    known = {name: None for journey in journeys for name in journey.touchpoints}
    return [
        Problem(
            "", 0, 0, where, "there is no touchpoint with this name", repr(name), suggest_name(name, known)
        )
        for name in rules.asked_at or ()
        if name not in known
    ]


def _check_rule_methods(rules: OwnRules, in_market: bool) -> list[Problem]:
    overridden = {
        (parent.__name__, name): None
        for parent in type(rules).__mro__
        if issubclass(parent, OwnRules) and not parent.__module__.startswith("journeysim.")
        for name, value in vars(parent).items()
        if isinstance(value, FunctionType | staticmethod | classmethod) and not name.startswith("_")
    }
    known = RULE_NAMES + MARKET_RULE_NAMES if rules._is_for_market else RULE_NAMES
    problems = []
    for parent, name in overridden:
        where = f"rules.{parent}.{name}"
        if name not in known:
            problem = "this is not the name of a rule, so the method would never be called"
            problems.append(Problem("", 0, 0, where, problem, "", _suggest_rule_name(name, known)))
        elif name in MARKET_RULE_NAMES and not in_market:
            problem = "this rule requires a scenario with a market"
            problems.append(Problem("", 0, 0, where, problem, hint="add market: {customers: 12000}"))
    return problems


def _suggest_rule_name(name: str, known: Collection[str]) -> str:
    if name in MARKET_RULE_NAMES:
        return lazy_format("make the class a subclass of journeysim.MarketRules")
    close = suggest_name(name, known)
    if close.endswith("?"):
        return lazy_format("{} If it is a helper method, start its name with _", close)
    return lazy_format("{}; if it is a helper method, start its name with _", close)
