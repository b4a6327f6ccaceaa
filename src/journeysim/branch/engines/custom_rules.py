"""An analyst's own rules: where customers go, who is next, and how long things take, as functions in Python.

::

    class ToTheMachine(OwnRules):
        asked_at = ("door",)                # elsewhere the map decides, as fast as ever

        def goes_to(self, visit, touchpoint):
            if visit.queue_length("counter_line") > 5 and visit.free("machines"):
                return "machine"
            return None                     # the map decides

See `OwnRules` for what a rule may depend on.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field
from types import FunctionType

from journeysim.errors import Problem, suggest_name
from journeysim.journey import Journey
from journeysim.language import lazy_format


@dataclass(unsafe_hash=True)  # not frozen, which would make it slow to create
class CompletedStep:
    """One step that a visit has taken."""

    touchpoint: str  # its name
    # joined_min, ended_min: minutes after midnight
    joined_min: float
    started_min: float | None  # minutes after midnight; None where nobody served
    ended_min: float
    outcome: str  # one of the outcomes of the steps table


def _return_zero(name: str) -> int:  # noqa: ARG001
    return 0


@dataclass(unsafe_hash=True)  # not frozen, which would make it slow to create
class VisitSoFar:
    """A visit, and the branch around it, at the moment when a rule is called.

    Attributes
    ----------
    segment, need : names.
    now_min, arrived_min : minutes after midnight.
    waited_min : total wait so far in this visit, minutes.
    has_failed : whether a service has failed in this visit.
    steps : the steps that are over, in order, each with ``touchpoint``, ``outcome``, ``joined_min``,
        ``started_min`` (None where nobody served) and ``ended_min``.
    luck : a number in (0, 1) by name, the visit's own: the same name gives the same number again, in every
        option, whatever else is drawn.
    queue_length : how many others wait in a queue, by its name.
    on_duty : how many of a staff group are on duty, by its name; broken machines are not.
    free : how many of them have nothing to do.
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
    """Rules in place of the map's; each returns None where the map decides. Override what you need.

    An answer must depend on nothing but what the rule sees and the visit's luck: replications are shared out
    among processes, each with a copy of the rules, and what a copy counts or collects is gone after the run.
    Methods of your own begin with an underscore; any other is refused when a run begins.

    Attributes
    ----------
    asked_at : touchpoints at which the rules are asked, such as ``("counter",)``: fewer take less time. None
        stands for all.
    """

    asked_at: Collection[str] | None = None
    _is_for_market = False  # whether `MARKET_RULE_NAMES` may be overridden as well

    def goes_to(self, visit: VisitSoFar, touchpoint: str) -> str | None:  # noqa: ARG002
        """Where a customer goes after a service that succeeded: a touchpoint, or ``leave``."""
        return None

    def priority(self, visit: VisitSoFar, touchpoint: str) -> int | None:  # noqa: ARG002
        """Priority in place of the segment's, where a queue goes by it; lower is served first."""
        return None

    def service_min(self, visit: VisitSoFar, touchpoint: str) -> float | None:  # noqa: ARG002
        """Minutes that the service which starts now takes, 0 or more, whoever serves."""
        return None

    def patience_min(self, visit: VisitSoFar, touchpoint: str) -> float | None:  # noqa: ARG002
        """Minutes after which a customer who joins a queue now gives up; ``math.inf``: never."""
        return None

    def starts_at(self, visit: VisitSoFar, touchpoint: str) -> str | None:  # noqa: ARG002
        """Touchpoint at which a customer who comes in begins, in place of ``touchpoint``."""
        return None


RULE_NAMES = tuple(name for name, value in vars(OwnRules).items() if isinstance(value, FunctionType))
"""Names of the methods that may be overridden, in the order in which C knows them."""
MARKET_RULE_NAMES = ("spread", "churn_hazard")
"""Names of the methods that `journeysim.MarketRules` adds."""


def list_overridden_rules(rules: OwnRules) -> list[str]:
    """Names of the rules that somebody wrote; all others leave everything to the map.

    A number by such a name is none: ``self.patience_min = 10`` may be what other rules go by.
    """
    methods = {name: getattr(rules, name) for name in RULE_NAMES}
    return [
        name
        for name, method in methods.items()
        if callable(method) and getattr(method, "__func__", None) is not vars(OwnRules)[name]
    ]


def check_custom_rules(
    rules: object, journeys: Iterable[Journey], *, in_market: bool = True
) -> list[Problem]:
    """Problems with an analyst's rules.

    They are not a subclass of `OwnRules`, have a method that is no rule, have market rules without a market,
    or are asked at a touchpoint that no map has.
    """
    if not isinstance(rules, OwnRules):
        problem = "an instance of a class made from OwnRules is required"
        return [Problem("", 0, 0, "rules", problem, repr(rules))]
    return _check_rule_methods(rules, in_market) + _check_rule_touchpoints(rules, journeys)


def _check_rule_touchpoints(rules: OwnRules, journeys: Iterable[Journey]) -> list[Problem]:
    where = f"rules.{type(rules).__name__}.asked_at"
    if isinstance(rules.asked_at, str):
        hint = lazy_format('write ("{}",)', rules.asked_at)
        return [Problem("", 0, 0, where, "several names are required", repr(rules.asked_at), hint)]
    known = {name: None for journey in journeys for name in journey.touchpoints}
    return [
        Problem("", 0, 0, where, "no touchpoint has this name", repr(name), suggest_name(name, known))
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
            problem = "no rule has this name, so it would never be used"
            problems.append(Problem("", 0, 0, where, problem, "", _suggest_rule_name(name, known)))
        elif name in MARKET_RULE_NAMES and not in_market:
            problem = "this rule needs a scenario with a market"
            problems.append(Problem("", 0, 0, where, problem, hint="add market: {customers: 12000}"))
    return problems


def _suggest_rule_name(name: str, known: Collection[str]) -> str:
    if name in MARKET_RULE_NAMES:
        return lazy_format("derive the class from journeysim.MarketRules")
    close = suggest_name(name, known)
    if close.endswith("?"):
        return lazy_format("{} methods of your own begin with _", close)
    return lazy_format("{}; methods of your own begin with _", close)
