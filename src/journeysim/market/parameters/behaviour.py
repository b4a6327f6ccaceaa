"""The schema of the customer behaviour parameters, and the checks that involve several parameters.

The values and their sources are in presets/. Scores, satisfaction and reputation range from -1 to 1. A preset
defines every parameter, and other behaviours take missing parameters from a preset, so the defaults in this
module are not used.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import pairwise
from typing import Annotated, Any, Final, Literal

from pydantic import BeforeValidator, Field, TypeAdapter, ValidationError, WithJsonSchema
from pydantic.fields import FieldInfo

from journeysim.errors import Problem, preview_value
from journeysim.experience import ExperienceRules, Score
from journeysim.journey import (
    SHARES_TOLERANCE,
    Count,
    Document,
    Id,
    Loc,
    NonNegative,
    Positive,
    Share,
    StrictModel,
    Text,
    describe_requirement,
    discriminate_by_shape,
    format_loc,
    get_nested,
    make_problem,
    make_value_error,
    overlaps_any,
    union_tag,
)
from journeysim.language import lazy_format
from journeysim.market.parameters.word_of_mouth_schema import ReviewsForm, ThresholdForm

Recovery = Literal["none", "unresolved", "slow", "fast"]

UNKNOWN: Final = "unknown"
ShareIfKnown = Annotated[
    Annotated[Share, union_tag("number")] | Annotated[Literal["unknown"], union_tag("text")],
    discriminate_by_shape("a share or unknown is required", "for example 0.12", words=frozenset({UNKNOWN})),
]


def _refuse_nps_scale(value: object) -> object:
    """Reject an NPS given on the scale of -100 to 100, with a hint that shows the value to enter."""
    if isinstance(value, int | float) and 1 < abs(value) <= 100:
        hint = lazy_format("for an NPS of {:g}, write {:g}", value, value / 100)
        raise make_value_error("a number from -1 to 1 or unknown is required", hint)
    return value


MAX_SPREAD: Final = 3.0
SpreadIfKnown = Annotated[
    Annotated[NonNegative, Field(le=MAX_SPREAD), union_tag("number")]
    | Annotated[Literal["unknown"], union_tag("text")],
    discriminate_by_shape(
        "a number from 0 to 3 or unknown is required", "for example 1", words=frozenset({UNKNOWN})
    ),
]

ScoreIfKnown = Annotated[
    Annotated[Score, BeforeValidator(_refuse_nps_scale), union_tag("number")]
    | Annotated[Literal["unknown"], union_tag("text")],
    discriminate_by_shape(
        "a number from -1 to 1 or unknown is required", "for example 0.33", words=frozenset({UNKNOWN})
    ),
]


_RANGE = re.compile(r"\s*(-?[0-9]*\.?[0-9]+)\s*(?:to|–|-)\s*(-?[0-9]*\.?[0-9]+)\s*")


def _parse_range(value: object) -> tuple[float, float]:
    """Parse a range such as ``0.03 to 0.2`` into its two ends."""
    match = _RANGE.fullmatch(value) if isinstance(value, str) else None
    if match is None:
        raise make_value_error("a range is required", "for example 0.03 to 0.2")
    return float(match[1]), float(match[2])


Range = Annotated[
    tuple[float, float],
    BeforeValidator(_parse_range),
    WithJsonSchema({"type": "string", "pattern": "^.+ to .+$"}),
]
"""The plausible range of an uncertain parameter, written as ``0.03 to 0.2``."""
MAP_FACTOR_PATHS = ("map.arrivals", "map.service", "map.margin_per_year")
"""Paths of the journey map's values that each replication multiplies by a sampled factor."""
MODEL_PATH_PREFIX = "market.word_of_mouth."
"""Prefix of the ranges for parameters of the word-of-mouth models."""
_SAMPLED_MODEL_KEYS = (
    "threshold.share",
    "threshold.retold",
    "reviews.posted",
    "reviews.half_life_months",
    "reviews.per_star",
)
MAX_UNCERTAIN_PARAMETERS = 16
"""Maximum number of uncertain parameters, which is the number of columns of the Latin hypercube."""


class SatisfactionRules(StrictModel):
    """Parameters for how the score of a visit changes the customer's satisfaction."""

    first_visit: Share = Field(
        description="Part of the way that satisfaction moves to the score of the first visit to a bank."
    )
    later_visit: Share = Field(
        description="Part of the way that satisfaction moves to the score of any later visit."
    )
    downwards: Positive = Field(
        description="A step down is this many times a step up; at most the whole way."
    )


class LoyaltyTierRules(StrictModel):
    """The satisfaction thresholds of the loyalty tiers, and the time until a customer is dormant."""

    enthusiast: Score = Field(description="Lowest satisfaction of enthusiasts.")
    active: Score = Field(description="Lowest satisfaction of active customers.")
    stable: Score = Field(description="Lowest satisfaction of stable customers.")
    indifferent: Score = Field(
        description="Lowest satisfaction of indifferent customers; below it they are at risk."
    )
    freezing_gaps: Positive = Field(
        description="After this many usual gaps without a visit, a customer is freezing."
    )


class StoryRules(StrictModel):
    """Parameters for which visits customers talk about, and how many people they tell."""

    good_above: Score = Field(description="A visit that scores more than this is good.")
    bad_below: Score = Field(description="A visit that scores less than this is bad.")
    probability: Share = Field(description="Chance that a customer tells anybody of a good or a bad visit.")
    intensity: Annotated[NonNegative, Field(le=10)] = Field(
        0.0,
        description="How much more often stronger experiences are told: `probability` is multiplied by "
        "(size of the score ÷ 0.5) to this power. 0 switches it off.",
    )
    told_bad: NonNegative = Field(
        description="Number of people whom a customer tells of a bad visit, on average over those who tell."
    )
    told_good: NonNegative = Field(description="Number of people whom a customer tells of a good visit.")
    dispersion: Positive = Field(
        description="k of the negative binomial distribution; the smaller it is, the more is told by a few."
    )
    relay: NonNegative = Field(
        description="Number of people to whom a listener passes a story on, on average."
    )


class ReputationRules(StrictModel):
    """Parameters for how a story changes a bank's reputation with the people who hear it."""

    strong: Share = Field(description="Weight of one story from a strong tie.")
    weak: Share = Field(description="Weight of one story from an acquaintance or the media.")
    fading: Share = Field(description="Share of what was heard that is forgotten each month.")


class ResidualHarm(StrictModel):
    """The share of a bad visit's harm (dissatisfaction) that remains after each kind of recovery."""

    none: Share = Field(description="No answer.")
    unresolved: Share = Field(description="An answer that resolves nothing.")
    slow: Share = Field(description="Resolved, slowly.")
    fast: Share = Field(description="Resolved at once.")


class ComplaintRules(StrictModel):
    """Parameters for complaints after a bad visit, and for the bank's service recovery."""

    grumble: Share = Field(description="Share who only grumble to friends and family.")
    complain: Share = Field(description="Share who complain to the bank.")
    media: Share = Field(description="Share who go to the media or the regulator.")
    media_reach: Count = Field(
        description="Number of people whom one public complaint reaches, however large the market."
    )
    recovery: Recovery = Field(description="What a complaint leads to: none, unresolved, slow or fast.")
    harm_left: ResidualHarm = Field(description="Share of the visit's harm that is left, by recovery.")
    lessons: Share = Field(
        description="What the bank learns from complaints: added to every later score for each one "
        "resolved per 100 customers."
    )
    lessons_most: Share = Field(description="Most that the bank learns from complaints in all.")


class ChurnRules(StrictModel):
    """Churn parameters: the annual hazard of each reason for leaving, and the effects that modify it."""

    per_year: ShareIfKnown = Field(
        description="Share of the customers who leave in a year on the baseline. If given, all hazards "
        "but death and moving are scaled to it."
    )
    for_service: ShareIfKnown = Field(
        UNKNOWN,
        description="Share of those who leave because of the service: waiting or indifferent staff. If "
        "given, the reasons are scaled to it, and just as many leave.",
    )
    died: NonNegative = Field(description="Yearly hazard of death.")
    moved: NonNegative = Field(description="Yearly hazard of moving away.")
    other_relationships: NonNegative = Field(
        description="Yearly hazard of leaving because of family, an employer or another contract."
    )
    rival: NonNegative = Field(
        description="Yearly hazard of being won over by a rival, while other banks are as attractive as "
        "usual."
    )
    product: NonNegative = Field(description="Yearly hazard for each unit of remembered harm by the product.")
    indifferent_staff: NonNegative = Field(
        description="Yearly hazard for each unit of remembered harm by indifferent staff."
    )
    waiting: NonNegative = Field(description="Yearly hazard for each unit of remembered harm by waiting.")
    heard: NonNegative = Field(description="Fall of the log hazard per unit of what was heard of the bank.")
    usual_heard: Score = Field(
        description="What people usually hear of the bank; it leaves the hazards as they are."
    )
    satisfied: NonNegative = Field(0.0, description="Fall of the log hazard per unit of satisfaction.")
    usual_satisfied: Score = Field(0.0, description="Usual satisfaction; it leaves the hazards as they are.")
    price: NonNegative = Field(
        0.0, description="Rise of the log hazard per unit by which the logarithm of the price rises."
    )
    branch: NonNegative = Field(
        0.0, description="Rise of the log hazard for customers whom the branch or its hours no longer suit."
    )
    contagion: NonNegative = Field(
        description="Rise of the hazard for each friend or relative who left the bank lately."
    )
    contagion_strong: Positive = Field(
        1.0,
        description="How many times as much a strong tie who left counts as a weak one; `contagion` is that "
        "of the average tie. 1 switches it off.",
    )
    contagion_months: Positive = Field(description="Time constant with which that rise wears off, in months.")
    newcomer_months: Count = Field(
        description="Months for which a customer is a newcomer, who stands no higher than stable."
    )
    newcomer: Positive = Field(description="Factor on a newcomer's hazard.")
    spread: SpreadIfKnown = Field(
        UNKNOWN,
        description="How much customers differ in their lasting propensity to leave: its standard deviation "
        "among new customers, divided by its mean. If given, the baseline's churn by tenure follows "
        "`per_year`, `newcomer` and this spread. `fit --customers` estimates all three.",
    )
    pull: NonNegative = Field(
        description=(
            "Rise of the log hazard of being won over per unit by which other banks become more attractive."
        )
    )
    pull_if_satisfied: NonNegative = Field(
        description="How much more that is for each unit of satisfaction, as a share."
    )


class BankChoiceRules(StrictModel):
    """Parameters for how people choose a new bank."""

    by_reputation: Share = Field(description="Share who choose the bank of which they have heard the best.")
    by_strength: Share = Field(description="Share who choose a bank for its size.")
    by_convenience: Share = Field(description="Share who choose the nearest bank.")
    reputation: NonNegative = Field(description="Rise of utility per unit of what was heard of the bank.")
    price: NonNegative = Field(
        0.0, description="Fall of utility per unit by which the logarithm of the price rises."
    )
    another_time: Share = Field(
        0.8,
        description="Share who come at another time if an option closes the branch or a counter at their "
        "usual time; the others stay away. It also counts without a market.",
    )


class SurveyRules(StrictModel):
    """The results of the bank's own customer survey, to which the baseline's satisfaction is scaled."""

    satisfied: ShareIfKnown = Field(
        UNKNOWN, description="Share of the customers who are satisfied, on the baseline."
    )
    promoter_score: ScoreIfKnown = Field(
        UNKNOWN, description="Share who would recommend the bank minus the share who would not, -1 to 1."
    )


class MoneyRules(StrictModel):
    """Financial parameters: customer acquisition and retention costs, margins and the discount rate."""

    acquisition: NonNegative = Field(description="Cost of winning a customer ÷ yearly cost of keeping one.")
    retention_share: Share = Field(description="Yearly cost of keeping a customer ÷ their margin.")
    served_share: Share = Field(
        description="Share of the margin that served cases earn; being a customer earns the rest."
    )
    discount: NonNegative = Field(description="Yearly interest on money to come.")


class Behaviour(ExperienceRules):
    """The parameters of customer behaviour, from scoring visits to churn and choice of bank."""

    behaviour: Text = Field(description="Name of the set of constants.")
    description: Text = Field("", description="What it rests on.")
    preset: Text = Field("", description="The preset that has whatever is not written here.")
    satisfaction: SatisfactionRules = Field(description="How scores move satisfaction.")
    ladder: LoyaltyTierRules = Field(description="The rungs of loyalty.")
    telling: StoryRules = Field(description="Who tells how many.")
    hearing: ReputationRules = Field(description="What a story does.")
    complaints: ComplaintRules = Field(description="Consequences of a bad visit.")
    leaving: ChurnRules = Field(description="Who leaves when.")
    choosing: BankChoiceRules = Field(description="Who chooses which bank.")
    money: MoneyRules = Field(description="Cost and worth of customers.")
    survey: SurveyRules = Field(SurveyRules.model_construct(), description="What the bank's own survey says.")
    worlds: dict[Id, Annotated[dict[Text, Range], Field(min_length=1)]] = Field(
        {},
        max_length=MAX_UNCERTAIN_PARAMETERS,
        description="What nobody knows, and its plausible range: each replication of a market draws its "
        "own values. Constants under one name go together.",
        examples=[{"leaving": {"leaving.per_year": "0.03 to 0.2"}}],
    )
    known: tuple[Text, ...] = Field(
        (),
        description="Constants that the bank has entered or measured and that are not drawn; by default "
        "those that differ from every preset's.",
        examples=[["leaving.per_year"]],
    )


_SUM_TO_ONE_KEYS: tuple[tuple[Loc, tuple[str, ...]], ...] = (
    (("visits",), ("peak", "end", "mean")),
    (("complaints",), ("grumble", "complain", "media")),
    (("choosing",), ("by_reputation", "by_strength", "by_convenience")),
)
"""The section and keys of each group of shares that must sum to 1."""

_ASCENDING_KEYS: tuple[tuple[Loc, tuple[str, ...]], ...] = (
    (("encounters", "attentive"), ("low", "high")),
    (("encounters", "indifferent"), ("low", "high")),
    (("encounters", "linear"), ("worst", "best")),
    (("encounters", "attractive"), ("worst", "best")),
    (("encounters", "must_be"), ("worst", "best")),
    (("ladder",), ("indifferent", "stable", "active", "enthusiast")),
    (("telling",), ("bad_below", "good_above")),
)
"""The section and keys of each group of parameters that must be in non-decreasing order."""

_BELOW_ONE_KEYS: tuple[Loc, ...] = (("hearing", "strong"), ("hearing", "weak"), ("leaving", "per_year"))
"""Shares that must be below 1, because the model uses log(1 - share)."""


def check_behaviour(document: Document, invalid: frozenset[Loc]) -> list[Problem]:
    """Check the constraints between behaviour parameters, such as shares that must sum to 1.

    Parameters
    ----------
    document : the behaviour as plain data with file positions.
    invalid : locations that already have an error. Checks that depend on them are skipped.

    Returns
    -------
    All problems found. A problem that involves several parameters points at the first one that was
    overridden, if any.
    """
    checks = _check_sums, _check_order, _check_below_one, _check_ranges
    return [problem for check in checks for problem in check(document, invalid)]


def _check_sums(document: Document, invalid: frozenset[Loc]) -> Iterator[Problem]:
    for loc, names in _SUM_TO_ONE_KEYS:
        values = _get_numbers(document, loc, names, invalid)
        if values is not None and abs(sum(values) - 1) > SHARES_TOLERANCE:
            problem = lazy_format("{} must sum to 1", ", ".join(names))
            yield make_problem(
                document, _locate_error(document, loc, names), problem, f"{sum(values):.6g}", key=True
            )


def _check_order(document: Document, invalid: frozenset[Loc]) -> Iterator[Problem]:
    for loc, names in _ASCENDING_KEYS:
        for lower, upper in pairwise(names):
            values = _get_numbers(document, loc, (lower, upper), invalid)
            if values is not None and values[0] > values[1]:
                place = _locate_error(document, loc, (lower, upper), default=lower)
                culprit = place[-1] if len(place) > len(loc) else lower
                limit = upper if culprit == lower else lower
                bound = get_nested(document.data, (*loc, limit))
                problem = lazy_format(
                    "at least {} ({}) is required", format_loc((*loc, limit)), preview_value(bound)
                )
                if limit == upper:
                    problem = lazy_format(
                        "at most {} ({}) is required", format_loc((*loc, limit)), preview_value(bound)
                    )
                yield make_problem(document, place, problem, preview_value(get_nested(document.data, place)))


def _check_below_one(document: Document, invalid: frozenset[Loc]) -> Iterator[Problem]:
    for loc in _BELOW_ONE_KEYS:
        values = _get_numbers(document, loc[:-1], (str(loc[-1]),), invalid)
        if values is not None and values[0] >= 1:
            yield make_problem(document, loc, "a number below 1 is required", preview_value(values[0]))


def _check_ranges(document: Document, invalid: frozenset[Loc]) -> Iterator[Problem]:
    """Yield a problem for each uncertainty range with an unknown parameter or an invalid endpoint."""
    uncertain = document.data.get("worlds", {})
    for name, ranges in uncertain.items() if isinstance(uncertain, dict) else ():
        for path, text in ranges.items() if isinstance(ranges, dict) else ():
            loc: Loc = ("worlds", name, path)
            if overlaps_any(loc, invalid):
                continue
            validator = _find_validator(path)
            if validator is None:
                hint = lazy_format(
                    "for example leaving.per_year, or of the map {}", ", ".join(MAP_FACTOR_PATHS)
                )
                yield make_problem(document, loc, "the path of a constant is required", path, hint, key=True)
                continue
            for end in _parse_range(text):
                try:
                    validator.validate_python(end)
                except ValidationError as error:
                    problem = lazy_format(
                        "{} cannot be {:g}: {}", path, end, describe_requirement(error.errors()[0])
                    )
                    yield make_problem(document, loc, problem, text)
                    break


def _find_validator(path: str) -> TypeAdapter[Any] | None:
    """Return a validator for the behaviour or map parameter at a path, or None if there is none."""
    if path in MAP_FACTOR_PATHS:
        return TypeAdapter(Positive)
    model: Any = Behaviour
    *sections, name = path.split(".")
    if path.startswith(MODEL_PATH_PREFIX) and path.removeprefix(MODEL_PATH_PREFIX) in _SAMPLED_MODEL_KEYS:
        model = ThresholdForm if sections[-1] == "threshold" else ReviewsForm
        return _build_validator(model.model_fields[name])
    for section in sections:
        field = getattr(model, "model_fields", {}).get(section)
        model = None if field is None else field.annotation
    field = getattr(model, "model_fields", {}).get(name) if sections else None
    return None if field is None else _build_validator(field)


def _build_validator(field: FieldInfo) -> TypeAdapter[Any]:
    """Return a validator for the values of a pydantic field."""
    allowed: Any = Annotated[(field.annotation, *field.metadata)] if field.metadata else field.annotation
    return TypeAdapter(allowed)


def _get_numbers(
    document: Document, loc: Loc, names: tuple[str, ...], invalid: frozenset[Loc]
) -> list[float] | None:
    """Return the numeric values of several keys, or None if any of them is missing or invalid."""
    values = []
    for name in names:
        value = get_nested(document.data, (*loc, name))
        if isinstance(value, bool) or not isinstance(value, int | float):
            return None
        if overlaps_any((*loc, name), invalid):
            return None
        values.append(float(value))
    return values


def _locate_error(document: Document, loc: Loc, names: tuple[str, ...], default: str = "") -> Loc:
    """Return the location at which to report an error that involves several keys.

    This is the first key that was overridden from outside the file, if any.
    """
    for name in names:
        if document.where_key((*loc, name)).file != document.file:
            return (*loc, name)
    return (*loc, default) if default else loc
