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
    discriminate_by_shape(
        "a share or the word unknown is required", "for example 0.12", words=frozenset({UNKNOWN})
    ),
]


def _refuse_nps_scale(value: object) -> object:
    """Reject an NPS given on the scale of -100 to 100, with a hint that shows the value to enter."""
    if isinstance(value, int | float) and 1 < abs(value) <= 100:
        hint = lazy_format("for an NPS of {:g}, write {:g}", value, value / 100)
        raise make_value_error("a number from -1 to 1 or the word unknown is required", hint)
    return value


MAX_SPREAD: Final = 3.0
SpreadIfKnown = Annotated[
    Annotated[NonNegative, Field(le=MAX_SPREAD), union_tag("number")]
    | Annotated[Literal["unknown"], union_tag("text")],
    discriminate_by_shape(
        "a number from 0 to 3 or the word unknown is required", "for example 1", words=frozenset({UNKNOWN})
    ),
]

ScoreIfKnown = Annotated[
    Annotated[Score, BeforeValidator(_refuse_nps_scale), union_tag("number")]
    | Annotated[Literal["unknown"], union_tag("text")],
    discriminate_by_shape(
        "a number from -1 to 1 or the word unknown is required",
        "for example 0.33",
        words=frozenset({UNKNOWN}),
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
        description="Share of the gap between satisfaction and the visit's score that is closed by the "
        "first visit to a bank."
    )
    later_visit: Share = Field(
        description="Share of the gap between satisfaction and the visit's score that is closed by each "
        "later visit."
    )
    downwards: Positive = Field(
        description="How many times larger a fall in satisfaction is than a rise. A step never exceeds the "
        "whole gap."
    )


class LoyaltyTierRules(StrictModel):
    """The satisfaction thresholds of the loyalty tiers, and the time until a customer is dormant."""

    enthusiast: Score = Field(description="Minimum satisfaction for the enthusiast tier.")
    active: Score = Field(description="Minimum satisfaction for the active tier.")
    stable: Score = Field(description="Minimum satisfaction for the stable tier.")
    indifferent: Score = Field(
        description="Minimum satisfaction for the indifferent tier. Customers below it are at risk."
    )
    freezing_gaps: Positive = Field(
        description="Time without a visit after which a customer is dormant, as a multiple of the usual time "
        "between visits."
    )


class StoryRules(StrictModel):
    """Parameters for which visits customers talk about, and how many people they tell."""

    good_above: Score = Field(description="Score above which a visit counts as good.")
    bad_below: Score = Field(description="Score below which a visit counts as bad.")
    probability: Share = Field(
        description="Probability that a customer tells other people about a good or bad visit."
    )
    intensity: Annotated[NonNegative, Field(le=10)] = Field(
        0.0,
        description="How much more often customers talk about stronger experiences: `probability` is "
        "multiplied by (absolute score ÷ 0.5) to this power. 0 switches the effect off.",
    )
    told_bad: NonNegative = Field(
        description="Mean number of people told by a customer who talks about a bad visit."
    )
    told_good: NonNegative = Field(
        description="Mean number of people told by a customer who talks about a good visit."
    )
    dispersion: Positive = Field(
        description="Dispersion k of the negative binomial number of people told. With a smaller k, a few "
        "customers account for more of the word of mouth."
    )
    relay: NonNegative = Field(
        description="Mean number of people to whom the recipient of a story passes it on."
    )


class ReputationRules(StrictModel):
    """Parameters for how a story changes a bank's reputation with the people who hear it."""

    strong: Share = Field(description="Weight on the bank's reputation of one story from a strong tie.")
    weak: Share = Field(
        description="Weight on the bank's reputation of one story from an acquaintance or the media."
    )
    fading: Share = Field(description="Share of a bank's word-of-mouth reputation that fades each month.")


class ResidualHarm(StrictModel):
    """The share of a customer's dissatisfaction that remains after each way of handling a complaint."""

    none: Share = Field(description="Share of the harm that remains if the complaint gets no response.")
    unresolved: Share = Field(
        description="Share of the harm that remains if the response does not resolve the complaint."
    )
    slow: Share = Field(description="Share of the harm that remains if the complaint is resolved slowly.")
    fast: Share = Field(
        description="Share of the harm that remains if the complaint is resolved immediately."
    )


class ComplaintRules(StrictModel):
    """Parameters for complaints after a bad visit, and for the bank's service recovery."""

    grumble: Share = Field(
        description="Share of dissatisfied visitors who only grumble to friends and family."
    )
    complain: Share = Field(description="Share of dissatisfied visitors who complain to the bank.")
    media: Share = Field(description="Share of dissatisfied visitors who go to the media or the regulator.")
    media_reach: Count = Field(
        description="Number of people that one public complaint reaches, regardless of the market's size."
    )
    recovery: Recovery = Field(
        description="How the bank responds to complaints: none, unresolved, slow or fast."
    )
    harm_left: ResidualHarm = Field(
        description="Share of a visit's harm that remains after each kind of recovery."
    )
    lessons: Share = Field(
        description="Service improvement from complaints: the amount added to all later scores for each "
        "resolved complaint per 100 customers."
    )
    lessons_most: Share = Field(
        description="Maximum total improvement in scores from learning from complaints."
    )


class ChurnRules(StrictModel):
    """Churn parameters: the annual hazard of each reason for leaving, and the effects that modify it."""

    per_year: ShareIfKnown = Field(
        description="Annual churn rate in the baseline. If given, all hazards except death and moving away "
        "are scaled to match it."
    )
    for_service: ShareIfKnown = Field(
        UNKNOWN,
        description="Share of churn that is due to service (waiting or indifferent staff). If given, the "
        "reasons are rescaled to match it, and total churn is unchanged.",
    )
    died: NonNegative = Field(description="Annual hazard of death.")
    moved: NonNegative = Field(description="Annual hazard of moving away.")
    other_relationships: NonNegative = Field(
        description="Annual hazard of leaving because of family, an employer or another contract."
    )
    rival: NonNegative = Field(
        description="Annual hazard of being won over by a rival, when rivals are as attractive as usual."
    )
    product: NonNegative = Field(
        description="Annual churn hazard per unit of remembered harm caused by the product."
    )
    indifferent_staff: NonNegative = Field(
        description="Annual churn hazard per unit of remembered harm caused by indifferent staff."
    )
    waiting: NonNegative = Field(
        description="Annual churn hazard per unit of remembered harm caused by waiting."
    )
    heard: NonNegative = Field(
        description="Decrease in the log churn hazard per unit of the bank's reputation."
    )
    usual_heard: Score = Field(
        description="The bank's typical reputation, at which reputation has no effect on the hazards."
    )
    satisfied: NonNegative = Field(
        0.0, description="Decrease in the log churn hazard per unit of satisfaction."
    )
    usual_satisfied: Score = Field(
        0.0, description="Typical satisfaction, at which satisfaction has no effect on the hazards."
    )
    price: NonNegative = Field(
        0.0, description="Increase in the log churn hazard per unit increase in the log price."
    )
    branch: NonNegative = Field(
        0.0,
        description="Increase in the log churn hazard for customers whose branch or opening hours are no "
        "longer convenient.",
    )
    contagion: NonNegative = Field(
        description="Relative increase in the churn hazard for each friend or relative who recently left "
        "the bank."
    )
    contagion_strong: Positive = Field(
        1.0,
        description="Weight of a strong tie relative to a weak one in churn contagion; `contagion` applies "
        "to the average tie. 1 switches the effect off.",
    )
    contagion_months: Positive = Field(
        description="Time constant with which churn contagion decays, in months."
    )
    newcomer_months: Count = Field(
        description="Number of months for which a customer is a newcomer, whose loyalty tier is at most "
        "stable."
    )
    newcomer: Positive = Field(description="Factor on a newcomer's churn hazard.")
    spread: SpreadIfKnown = Field(
        UNKNOWN,
        description="Variation in customers' long-term propensity to churn, as the coefficient of variation "
        "among new customers. If given, the baseline's churn by tenure follows `per_year`, `newcomer` and "
        "this spread. `fit --customers` estimates all three.",
    )
    pull: NonNegative = Field(
        description=(
            "Increase in the log hazard of being won over by a rival, per unit increase in the rivals' "
            "attractiveness."
        )
    )
    pull_if_satisfied: NonNegative = Field(
        description="Relative increase in `pull` per unit of satisfaction."
    )


class BankChoiceRules(StrictModel):
    """Parameters for how people choose a new bank."""

    by_reputation: Share = Field(description="Share of people who choose the bank with the best reputation.")
    by_strength: Share = Field(description="Share of people who choose a bank for its size.")
    by_convenience: Share = Field(description="Share of people who choose the nearest bank.")
    reputation: NonNegative = Field(description="Increase in a bank's utility per unit of reputation.")
    price: NonNegative = Field(
        0.0, description="Decrease in a bank's utility per unit increase in the log price."
    )
    another_time: Share = Field(
        0.8,
        description="Share of customers who come at another time if an option closes the branch or a "
        "counter at their usual time. The rest stay away. This also applies without a market.",
    )


class SurveyRules(StrictModel):
    """The results of the bank's own customer survey, to which the baseline's satisfaction is scaled."""

    satisfied: ShareIfKnown = Field(
        UNKNOWN, description="Share of customers who are satisfied in the baseline."
    )
    promoter_score: ScoreIfKnown = Field(
        UNKNOWN,
        description="Net Promoter Score (NPS) on a scale of -1 to 1: the share of promoters minus the share "
        "of detractors.",
    )


class MoneyRules(StrictModel):
    """Financial parameters: customer acquisition and retention costs, margins and the discount rate."""

    acquisition: NonNegative = Field(
        description="Cost of acquiring a customer ÷ annual cost of retaining one."
    )
    retention_share: Share = Field(
        description="Annual cost of retaining a customer ÷ the customer's annual margin."
    )
    served_share: Share = Field(
        description="Share of the margin that depends on cases being served. The rest is earned from every "
        "customer."
    )
    discount: NonNegative = Field(description="Annual discount rate.")


class Behaviour(ExperienceRules):
    """The parameters of customer behaviour, from scoring visits to churn and choice of bank."""

    behaviour: Text = Field(description="Name of this set of behaviour parameters.")
    description: Text = Field("", description="Description of the evidence that the parameters are based on.")
    preset: Text = Field("", description="The preset that supplies any parameters not given here.")
    satisfaction: SatisfactionRules = Field(description="How visit scores change satisfaction.")
    ladder: LoyaltyTierRules = Field(description="The loyalty tiers.")
    telling: StoryRules = Field(
        description="Which visits customers talk about, and how many people they tell."
    )
    hearing: ReputationRules = Field(description="How stories change a bank's reputation.")
    complaints: ComplaintRules = Field(description="Complaints after a bad visit, and service recovery.")
    leaving: ChurnRules = Field(description="Churn hazards by reason, and the effects that modify them.")
    choosing: BankChoiceRules = Field(description="How people choose a new bank.")
    money: MoneyRules = Field(
        description="Customer acquisition and retention costs, margins and the discount rate."
    )
    survey: SurveyRules = Field(
        SurveyRules.model_construct(), description="The results of the bank's own customer survey."
    )
    worlds: dict[Id, Annotated[dict[Text, Range], Field(min_length=1)]] = Field(
        {},
        max_length=MAX_UNCERTAIN_PARAMETERS,
        description="The uncertain parameters and their plausible ranges. Each replication of a market "
        "samples its own values. Parameters under the same name are sampled together.",
        examples=[{"leaving": {"leaving.per_year": "0.03 to 0.2"}}],
    )
    known: tuple[Text, ...] = Field(
        (),
        description="Parameters that the bank has entered or measured, which are not sampled. By default, "
        "these are the parameters that differ from every preset.",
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
                    "the value must be at least {} ({})", format_loc((*loc, limit)), preview_value(bound)
                )
                if limit == upper:
                    problem = lazy_format(
                        "the value must be at most {} ({})", format_loc((*loc, limit)), preview_value(bound)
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
                    "for example leaving.per_year, or for the map {}", ", ".join(MAP_FACTOR_PATHS)
                )
                yield make_problem(document, loc, "the path of a parameter is required", path, hint, key=True)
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
    """Return the values of several numeric parameters, or None if any is missing or invalid."""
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
