"""The parts of a decision: its verdict, its findings, and the types of the facts that findings hold."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, fields, is_dataclass
from datetime import date
from enum import StrEnum, auto
from typing import TYPE_CHECKING, Any, ClassVar

from journeysim.answer.estimates.break_even import BreakEven
from journeysim.answer.estimates.comparable_metrics import waits_cover_all_visits
from journeysim.answer.estimates.effects import MetricEffect
from journeysim.answer.estimates.scorecard import Exclusion
from journeysim.answer.estimates.uncertainty import PayoffVerdict, Spread
from journeysim.answer.estimates.workloads import Levels
from journeysim.language import LazyMessage
from journeysim.scenario.effects.values_in_effect import ChangedSetting
from journeysim.scenario.scenario import Scenario
from journeysim.statistics import finite_or_none

if TYPE_CHECKING:
    from journeysim.answer.decision.kinds import FindingKinds


class Count(float):
    """A number of customers, visits or hours, which is shown as a whole number."""


class Change(float):
    """A difference, which is shown as a whole number with its sign."""


class Share(float):
    """A fraction, which is shown as a whole percentage."""


class Minutes(float):
    """A wait in minutes."""


class Money(float):
    """An amount of money, which is shown rounded and without its sign."""


class EstimatedMoney(Money):
    """An amount that varies so much between simulations that it is shown with only two digits."""


class EnteredMoney(float):
    """An amount of money that the user entered, which is shown in full and without its sign."""


class UnitPrice(float):
    """An amount of money for one hour or case, which is shown with three significant digits."""


class Key(str):  # noqa: SLOT000
    """The name of a segment, touchpoint or staff group in the map."""


@dataclass(frozen=True)
class Finding:
    """One statement of a decision. ``answer.wording`` has a phrase for every kind."""

    kind: str
    facts: Mapping[str, Any]  # names, numbers, dates, effects, further findings, or tuples of these
    # For one of an option's changes, what it sets or removes. ``--json`` has only the facts.
    settings: tuple[ChangedSetting, ...] = field(default=(), compare=False, repr=False, kw_only=True)

    if TYPE_CHECKING:
        of: ClassVar[FindingKinds]
    else:

        @classmethod
        def of(cls, kind: str, /, **facts: Any) -> Finding:
            """Return a finding of the given kind. ``kinds.pyi`` declares each kind's facts."""
            return cls(kind, facts)

    def add(self, **facts: tuple[Finding, ...] | tuple[str, ...] | MetricEffect) -> Finding:
        """Return the finding with its option's ``changes``, the changed ``journey`` or its ``branches``."""
        return Finding(self.kind, {**self.facts, **facts})

    def iter_facts(self) -> Iterator[Any]:
        """Yield all facts in reading order, including those of the findings that this one contains."""
        for value in self.facts.values():
            for fact in value if isinstance(value, tuple) else (value,):
                yield fact
                yield from fact.iter_facts() if isinstance(fact, Finding) else ()


class Verdict(StrEnum):
    """What a run says about the choice between its options."""

    CHOOSE = auto()  # an option is better than the baseline
    KEEP = auto()  # no option is clearly better than the baseline
    UNDECIDED = auto()  # an option may be better, but the run does not show it
    TRADE_OFF = auto()  # the best option has a clear gain, but also a harm or a cost that it does not cover
    TOO_FEW = auto()  # there are too few replications to tell
    NO_CHOICE = auto()  # there are no options, or none that can be ranked against the baseline


@dataclass(frozen=True)
class Choice:
    """A verdict with the option that it is about, and the reasons for it."""

    verdict: Verdict
    subject: str | None = None  # the chosen option or, without one, the option that may be better
    reasons: tuple[Finding, ...] = ()  # in reading order; in a `Decision`, the first gives the verdict
    metric: str = ""  # the deciding metric; empty for `Scorecard.default_metric`
    described: tuple[str, ...] = ()  # the options that the choice itself weighs

    @property
    def option(self) -> str | None:
        """The name of the chosen option, or None if no option is recommended."""
        return self.subject if self.verdict is Verdict.CHOOSE else None


@dataclass(frozen=True)
class Assessment:
    """What a run shows about one option."""

    changes: tuple[Finding, ...]  # its settings that differ from the baseline's
    exclusion: Exclusion | None  # why the option is not ranked
    payoff: PayoffVerdict | None  # None without a market, for an event, or if no verdict is justified
    effects: tuple[Finding, ...]  # its effects, their uncertainty and its side effects, in reading order
    side_effects: tuple[Finding, ...]  # its effects on prices and on customers who cannot come as usual


@dataclass(frozen=True)
class Terms:
    """The names and units in which the findings of a run are stated."""

    baseline: str
    currency: str
    target_wait_min: float
    period: str  # the "day", "week" or "year" to which running costs and counts of customers refer
    replications: int
    waits_cover_all_visits: bool = False  # because the options differ in who queues

    @classmethod
    def of(cls, scenario: Scenario, period: str = "day") -> Terms:
        """Return the terms of a scenario whose costs refer to the given period."""
        currency = scenario.baseline_option.journey.currency
        covers_all = len(scenario.options) > 1 and waits_cover_all_visits(scenario)
        return cls(
            scenario.baseline, currency, scenario.target_wait_min, period, scenario.replications, covers_all
        )


@dataclass(frozen=True, kw_only=True)
class Decision(Choice):
    """Everything that the answer to a run says, without any text."""

    discussed: str | None  # the option that the answer is mainly about, even if the baseline is kept
    runner_up: str | None  # the best of the other ranked options
    terms: Terms
    options: Mapping[str, Assessment]  # by name, without the baseline
    worse_off: tuple[Finding, ...]  # with the chosen option or, without one, customers turned away by any
    bottlenecks: tuple[Finding, ...]  # of the baseline
    caveats: tuple[Finding, ...]  # the sample size, followed by the assumptions and limits
    main_caveats: tuple[Finding, ...]  # the few that fit on a terminal
    notes: tuple[Finding, ...]  # on how the scenario was simulated
    # The reasons again, as the details list them: those on the whole run, and those on each option.
    overall: tuple[Finding, ...] = ()
    by_option: Mapping[str, tuple[Finding, ...]] = field(default_factory=dict)

    def to_document(self) -> dict[str, Any]:
        """Return the decision as JSON-compatible data."""
        document = {"verdict": self.verdict.value, "option": self.option, **_serialise(self)}
        document["options"] = [{"name": name, **each} for name, each in document["options"].items()]
        del document["overall"], document["by_option"]
        return document


def _serialise(value: Any) -> Any:
    match value:
        case Finding(kind, facts):
            return {"kind": kind, **_serialise(facts)}
        case MetricEffect():
            numbers = {name: getattr(value, name) for name in ("before", "after", "low", "high")}
            return _serialise({**value.key._asdict(), **numbers, "size": value.size.name.lower()})
        case BreakEven():
            return value.to_document()
        case Mapping():
            return {key: _serialise(each) for key, each in value.items() if not isinstance(each, LazyMessage)}
        case Spread() | Levels():
            return _serialise(value._asdict())
        case tuple() | list():
            return list(map(_serialise, value))
        case float():
            return finite_or_none(float(value))
        case date() | str():
            return str(value)
        case _ if is_dataclass(value):
            return _serialise({field.name: getattr(value, field.name) for field in fields(value)})
    return value
