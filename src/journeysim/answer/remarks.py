"""Remarks beside the numbers: replications, horizon, costs, what was measured, and what is assumed."""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from dataclasses import asdict, dataclass, replace
from enum import StrEnum
from typing import Any

import numpy as np

from journeysim.answer.compared_run import ComparedRun
from journeysim.answer.metric_columns import currency_text, listed
from journeysim.answer.results import MetricKey, OptionResult
from journeysim.branch import (
    GapExplanation,
    MeasuredQuantity,
    MeasurementComparison,
    TouchpointMeasurement,
    compare_with_measurements,
)
from journeysim.errors import show
from journeysim.journey import Journey, format_days_heading, get_nested
from journeysim.language import _, filled, marked, plural, says, spoken_language, translated
from journeysim.market import (
    NO_SOURCE,
    OVERRIDE_SOURCE,
    BehaviourParameter,
    LoadedBehaviour,
    find_parameter_sources,
    is_modified_preset,
    list_parameters,
)
from journeysim.scenario import Scenario
from journeysim.statistics import CONFIDENCE, FEWEST_ALIKE
from journeysim.units import FloatArray, duration_text

LEAST_MONTHS = 4
_QUICKEST, _SLOWEST = 0.02, 3.0
"""Time constants that are tried, in horizons; a slower one leaves the final effect a guess."""
_TRIED = 10_000
_AT_THE_BOUND = 0.95
"""A constant above this part of the slowest one counts as the slowest."""
_MOST_UNEXPLAINED = 0.1
"""Share of the path's sum of squares beyond which the curve does not describe it."""
_MOST_APART = 0.1
"""How far the last third of the months may lie off the curve, as a part of it; if further, it still moves."""


def shown_of_final(differences: FloatArray) -> float | None:
    """Part of a final effect that is reached by the end of a horizon, 0..1.

    A curve that levels off, D (1 - exp(-t/T)), is fitted to the path by least squares: for a given T the best
    D is linear in the path, so only T is tried.

    Parameters
    ----------
    differences : shape (months,), mean difference from the baseline at the end of each month; NaN where
        nothing was observed.

    Returns
    -------
    None where the fit means nothing: with fewer than four months, where the path returns or changes its sign,
    and where it has hardly begun to level off.

    Notes
    -----
    Noise in a single month moves the result, so use it for differences that are real.

    Assumption: opinions move towards what visits are now like by a constant share of the distance; that is
    exact for exponential smoothing, which is what each visit does to its visitor's satisfaction.
    """
    count = differences.size
    if count < LEAST_MONTHS or np.isnan(differences).any() or not differences.any():
        return None
    months = np.geomspace(_QUICKEST * count, _SLOWEST * count, _TRIED)
    shapes = -np.expm1(-np.arange(1, count + 1) / months[:, np.newaxis])
    final = shapes @ differences / (shapes**2).sum(axis=1)
    curves = final[:, np.newaxis] * shapes
    unexplained = ((differences - curves) ** 2).sum(axis=1)
    best = int(np.argmin(unexplained))
    last = max(2, count // 3)
    at_the_end = curves[best, -last:].mean()
    if (
        unexplained[best] > _MOST_UNEXPLAINED * (differences**2).sum()
        or abs(differences[-last:].mean() - at_the_end) > _MOST_APART * abs(at_the_end)
        or months[best] > _AT_THE_BOUND * months[-1]
    ):
        return None
    return float(shapes[best, -1])


REAL = marked("real: p < .05 after Holm's adjustment for the number of options")
"""What the star beside a difference means."""

UNADJUSTED = marked("p < .05, not adjusted for the number of contrasts")
"""What the star beside a difference of differences means."""

_OPINION = "satisfaction_mean"
_ALL_OF_IT = 0.995
_MONTHS_A_YEAR = 12


def sampling_text(run: ComparedRun) -> str:
    """How many replications the numbers come from, and their seed."""
    count = run.options[0].replications
    sampled = plural("{n} replication", "{n} replications", count).format(n=count)
    if run.asked > count:
        kept = _("{replications} (the time was not enough for all {asked})")
        sampled = kept.format(replications=sampled, asked=run.asked)
    option = run.scenario.baseline_option
    if option.market is None:
        span = plural("{n} day", "{n} days", len(option.days)).format(n=len(option.days))
    else:
        months = plural("{n} month", "{n} months", option.market.months)
        span = _("{months} in a market of {people} people").format(
            months=months.format(n=option.market.months), people=f"{option.market.people:,}"
        )
    sentence = (
        _(
            "{replications} of {span}, seed {seed}; each number is a mean ± half its {confidence} "
            "interval, which comes from how the recorded days differ"
        )
        if run.recorded_days
        else _(
            "{replications} of {span}, seed {seed}; each number is a mean ± half its {confidence} interval "
            "over replications"
        )
    )
    return sentence.format(
        replications=sampled, span=span, seed=run.scenario.seed, confidence=f"{CONFIDENCE:.0%}"
    )


def few_text(replications: int, recorded_days: int = 0) -> str:
    """Warn of too few replications; empty where there are enough, or where recorded days make intervals.

    Parameters
    ----------
    replications : of each option, >= 1.
    recorded_days : see `Run.recorded_days`.

    Returns
    -------
    A sentence without its full stop.
    """
    if recorded_days:
        return ""
    if replications < 2:
        return _("One replication has no interval: nothing here can be told from chance")
    if replications < FEWEST_ALIKE:
        return _(
            "{n} replications are few: with another seed, the intervals could look quite different, and a "
            "difference that is the same in all of them has no interval, because that may be chance"
        ).format(n=replications)
    return ""


def pairing_text(others: Sequence[OptionResult]) -> str:
    """How much variance sharing luck removed from the difference in waits; empty with few replications.

    Parameters
    ----------
    others : options without the baseline.
    """
    removed = [
        comparison.difference.variance_removed
        for option in others
        if (comparison := option.versus_baseline.get("wait_mean_min")) is not None
        and comparison.difference.n >= FEWEST_ALIKE
    ]
    known = sorted(value for value in removed if not math.isnan(value))
    if not known:
        return ""
    low, high = f"{known[0]:.0%}", f"{known[-1]:.0%}"
    saved = low if low == high else _("{low} to {high}").format(low=low, high=high)
    return _(
        "Giving all options the same luck removed {share} of the variance of the difference in waits"
    ).format(share=saved)


def lasting(run: ComparedRun) -> list[OptionResult]:
    """Options whose changes last, without the baseline; a change for some days has no final effect."""
    names = {option.name for option in run.scenario.options if not option.passes}
    return [option for option in run.options if option.name in names and option.name != run.scenario.baseline]


def effect_shown(option: OptionResult, months: int) -> float | None:
    """Part of an option's final effect on satisfaction that a horizon shows; None if unknown or all of it."""
    path = [MetricKey("all", "", _OPINION, month) for month in range(1, months + 1)]
    if not (last := option.comparisons.get(path[-1])) or not last.real:
        return None
    shown = shown_of_final(np.array([option.comparisons[key].difference.difference for key in path]))
    return None if shown is None or shown >= _ALL_OF_IT else shown


def horizon_text(options: Sequence[OptionResult], months: int) -> str:
    """Say what part of an option's final effect on satisfaction the horizon shows.

    Parameters
    ----------
    options : whose changes last; without the baseline.
    months : of the horizon.

    Returns
    -------
    A sentence without its full stop; empty if that is known of no option.
    """
    parts: list[str] = []
    for option in options:
        shown = effect_shown(option, months)
        if shown is not None:
            part = (
                _("{share} of that of {option}")
                if parts
                else _("{share} of the final effect on satisfaction of {option}")
            )
            parts.append(part.format(share=f"{shown:.0%}", option=option.name))
    if not parts:
        return ""
    return _("A horizon of {n} months shows about {shares}: opinions take months to follow").format(
        n=months, shares=_(", ").join(parts)
    )


def year_text(months: int) -> str:
    """How a year's money is computed from another horizon; empty for a horizon of a year."""
    if months == _MONTHS_A_YEAR:
        return ""
    return plural(
        "Money for a year is that of the one month times {year}/{n}",
        "Money for a year is that of the {n} months times {year}/{n}",
        months,
    ).format(n=months, year=_MONTHS_A_YEAR)


def behaviour_text(scenario: Scenario) -> str:
    """Which behaviour a market follows, and how far to trust it; no full stop."""
    name, changed = scenario.behaviour.behaviour.behaviour, is_modified_preset(scenario.behaviour)
    return _(
        "Behaviour: {name}. Take customers and money as an illustration until you have calibrated them "
        "with the bank's own records"
    ).format(name=_("{behaviour}, with changes").format(behaviour=_(name)) if changed else _(name))


def name_days(name: str) -> str:
    """Return a set of days as an adverbial, such as "on the 1st" or "from 2027-03-04 to 2027-04-03"."""
    if span := re.fullmatch(r"([\d-]{10})\.\.([\d-]{10})( \((\d+)/\d+\))?", name):
        text = _("on {n} days from {first} to {last}") if span[3] else _("from {first} to {last}")
        return text.format(first=span[1], last=span[2], n=span[4])
    is_ordinal = spoken_language() == "en" and re.match(r"\d+(st|nd|rd|th)\b", name)
    return _("on {days}").format(days=f"the {name}" if is_ordinal else format_days_heading(name))


def cost_texts(scenario: Scenario) -> list[str]:
    """A sentence without its full stop for each cost or saving that an option has beside its staff."""
    unit = currency_text(scenario.baseline_option.journey.currency)
    texts = []
    for option in scenario.options:
        yearly, once = option.cost_per_year, option.cost_once
        if yearly > 0:
            texts.append((_("Apart from staff, {option} costs {amount} a year"), option.name, yearly))
        elif yearly < 0:
            texts.append((_("Apart from staff, {option} saves {amount} a year"), option.name, -yearly))
        if once > 0:
            texts.append((_("{option} costs {amount} once"), option.name, once))
        elif once < 0:
            texts.append((_("{option} brings in {amount} once"), option.name, -once))
    return [text.format(option=name, amount=f"{amount:,.0f} {unit}".rstrip()) for text, name, amount in texts]


SET_BY_SCENARIO = marked("set by the scenario"), marked("set by the scenario, in place of {value}")
"""Source of a constant that a scenario has changed, where nothing stood before, and where something did."""


def source_text(source: str) -> str:
    """Where a constant comes from, in the language that is spoken; comments of own files stay as they are."""
    return translated(filled(source))


_ASSUMPTION, _TRAINING = "assumption", "service training"


class SourceKind(StrEnum):
    """Kind of source of a constant, the firmest first."""

    PUBLISHED = marked("measured and published")
    PARTLY = marked("published in part, with an assumed size")
    TRAINING = marked("taught in service training: popular rather than measured")
    SCENARIO = marked("set by this scenario")
    ASSUMPTION = marked("assumption")
    NONE = marked("no source given")


def kind_of(source: str) -> SourceKind:
    """Kind of a constant's source, by how comments in behaviour files begin, or as the program says it."""
    if any(says(source, sentence) for sentence in (*SET_BY_SCENARIO, OVERRIDE_SOURCE)):
        return SourceKind.SCENARIO
    if source == NO_SOURCE:
        return SourceKind.NONE
    if source.startswith(_ASSUMPTION):
        return SourceKind.ASSUMPTION
    if source.startswith(_TRAINING):
        return SourceKind.TRAINING
    return SourceKind.PARTLY if _ASSUMPTION in source else SourceKind.PUBLISHED


@dataclass(frozen=True)
class Changed:
    """A constant that an option changes."""

    option: str  # the option's name
    # before, after: the constant in the scenario, and in this option
    before: BehaviourParameter
    after: BehaviourParameter


@dataclass(frozen=True)
class Assumptions:
    """Assumptions about how people behave."""

    # name, description: of the behaviour
    name: str
    description: str
    constants: tuple[BehaviourParameter, ...]  # all, in the order of the behaviour file
    changes: tuple[Changed, ...] = ()  # constants that options change, option by option

    def document(self) -> dict[str, Any]:
        """The same as plain data, as ``--json`` prints it."""
        options: dict[str, list[dict[str, Any]]] = {}
        for change in self.changes:
            entry = {"path": change.after.path, "value": change.after.value, "before": change.before.value}
            options.setdefault(change.option, []).append(entry)
        return {
            "behaviour": self.name,
            "description": self.description,
            "constants": [asdict(constant) for constant in self.constants],
            "options": [{"name": name, "changes": changes} for name, changes in options.items()],
        }


def assumptions_of(subject: Scenario | LoadedBehaviour) -> Assumptions:
    """Return what a scenario or a behaviour assumes.

    The source of a constant that the scenario sets for all options is the scenario, with the former value.
    """
    loaded = subject.behaviour if isinstance(subject, Scenario) else subject
    rows = tuple(
        _with_setting(constant, loaded)
        for constant in list_parameters(loaded.behaviour, find_parameter_sources(loaded))
    )
    changes = _changes(subject, rows) if isinstance(subject, Scenario) else ()
    behaviour = loaded.behaviour
    return Assumptions(behaviour.behaviour, behaviour.description, rows, changes)


def _with_setting(constant: BehaviourParameter, loaded: LoadedBehaviour) -> BehaviourParameter:
    loc = tuple(constant.path.split("."))
    if loaded.document.where(loc) == loaded.base.where(loc):
        return constant
    before = get_nested(loaded.base.data, loc)
    anew, in_place = SET_BY_SCENARIO
    source = filled(anew) if before is None else filled(in_place, value=show(before))
    return replace(constant, source=source)


def _changes(scenario: Scenario, common: tuple[BehaviourParameter, ...]) -> tuple[Changed, ...]:
    return tuple(
        Changed(option.name, before, after)
        for option in scenario.options
        for before, after in zip(common, list_parameters(option.behaviour), strict=True)
        if before.value != after.value
    )


def measured_lines(journey: Journey) -> tuple[str, ...]:
    """Lines without a full stop on every measured number of a map; none where nothing was measured."""
    return tuple(map(_line, compare_with_measurements(journey)))


def _line(beside: MeasurementComparison) -> str:
    """How far the map is from a number, and what would explain it."""
    number = beside.measurement
    texts = {
        "place": number.touchpoint.replace("_", " "),
        "measured": _value(number, number.value),
        "found": _value(number, beside.simulated),
        "target": duration_text(number.within_min),
    }
    line = {
        MeasuredQuantity.WAIT: _("{place}: the mean wait was {measured}, but the map gives {found}"),
        MeasuredQuantity.LATE: _(
            "{place}: {measured} were served within {target}, but the map gives {found}"
        ),
        MeasuredQuantity.ABANDONED: _("{place}: {measured} gave up, but the map gives {found}"),
    }[number.quantity].format(**texts)
    if beside.is_consistent:
        return _("{line}, which may be chance").format(line=line)
    if not beside.explanations:
        more = _(
            "{line}; neither service times, nor customers, nor people on duty explain that by themselves"
        )
        return more.format(line=line)
    reasons = [_reason(beside, explanation) for explanation in beside.explanations]
    more = _("{line}; it would give {measured} {reasons}")
    return more.format(line=line, reasons=listed(reasons, _("or")), **texts)


def _reason(beside: MeasurementComparison, explanation: GapExplanation) -> str:
    if explanation.parameter == "service":
        before, after = map(_mean_text, (explanation.before, explanation.after))
        return _("if a service took {after} instead of {before}").format(after=after, before=before)
    if explanation.parameter == "customers":
        text = (
            _("if {share} more customers came")
            if explanation.after > 1
            else _("if {share} fewer customers came")
        )
        return text.format(share=f"{abs(explanation.after - 1):.0%}")
    text = (
        _("with {n} more on duty in {group} ({value})")
        if explanation.after > 0
        else _("with {n} fewer on duty in {group} ({value})")
    )
    group, value = explanation.group.replace("_", " "), _value(beside.measurement, explanation.value)
    return text.format(n=f"{abs(explanation.after):.0f}", group=group, value=value)


def _value(number: TouchpointMeasurement, value: float) -> str:
    """A value of the measured number in the words in which it is known."""
    if number.quantity == MeasuredQuantity.WAIT:
        return _mean_text(value)
    return f"{1 - value if number.quantity == MeasuredQuantity.LATE else value:.0%}"


def _mean_text(minutes: float) -> str:
    """A mean duration, to the second below a minute and to a tenth of a minute above."""
    return duration_text(round(60 * minutes) / 60 if minutes < 1 else round(minutes, 1))
