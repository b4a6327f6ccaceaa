"""The schema of the customer behaviour parameters, and the checks that involve several parameters.

The values and their sources are in market/presets/. Scores, satisfaction and reputation range from -1 to 1. A
preset defines every parameter, and other behaviours take missing parameters from a preset, so the defaults in
this module are not used.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Mapping
from functools import lru_cache
from itertools import pairwise
from typing import Annotated, Any, Final, Literal, NamedTuple

from pydantic import BeforeValidator, Field, PrivateAttr, TypeAdapter, ValidationError, WithJsonSchema
from pydantic.fields import FieldInfo

from journeysim.errors import Problem, preview_value
from journeysim.experience.parameters import ExperienceRules, Score
from journeysim.journey.schema.distributions import SHARES_TOLERANCE
from journeysim.journey.schema.hints.problems import describe_requirement, make_problem
from journeysim.journey.yaml.document import Document, Loc, format_loc, get_nested, overlaps_any
from journeysim.journey.yaml.scalars import (
    Count,
    Id,
    NonNegative,
    Positive,
    Rate,
    Share,
    StrictModel,
    Text,
    discriminate_by_shape,
    make_value_error,
    union_tag,
)
from journeysim.language import lazy_format
from journeysim.market.parameters.hazard_ratio import RatioIfKnown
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
    """Reject a Net Promoter Score that is written in points instead of as a fraction from -1 to 1."""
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
    *(f"threshold.{key}" for key in ThresholdForm.list_keys("sampled")),
    *(f"reviews.{key}" for key in ReviewsForm.list_keys("sampled")),
)
MAX_UNCERTAIN_PARAMETERS = 16
"""Maximum number of uncertain parameters, which is the number of columns of the Latin hypercube."""


class SatisfactionRules(StrictModel):
    """Parameters for how the score of a visit changes the customer's satisfaction."""

    first_visit: Share = Field(description="Weight (0 to 1) of the first case in satisfaction and setbacks.")
    later_visit: Share = Field(
        description="Weight (0 to 1) of each later case. Setbacks fade by 7/12 of it each month."
    )
    downwards: Positive = Field(
        description="How many times faster satisfaction falls than rises. It never falls past the visit's "
        "score."
    )


class LoyaltyTierRules(StrictModel):
    """Parameters that sort customers into loyalty tiers, by satisfaction and time since the last visit."""

    enthusiast: Score = Field(description="Lowest satisfaction in the top loyalty tier.")
    active: Score = Field(description="Lowest satisfaction in the second tier.")
    stable: Score = Field(description="Lowest satisfaction in the third tier.")
    indifferent: Score = Field(
        description="Lowest satisfaction in the fourth tier. Below it, customers are at risk."
    )
    freezing_gaps: Positive = Field(
        description="Absence after which a customer is dormant, in usual gaps between visits."
    )


class StoryRules(StrictModel):
    """These parameters set how often customers talk about a visit, and how many people they tell."""

    good_above: Score = Field(description="Score above which a visit makes a good story.")
    bad_below: Score = Field(description="Score below which a visit makes a bad story.")
    probability: Share = Field(description="Probability of talking about a good or bad visit.")
    intensity: Annotated[NonNegative, Field(le=10)] = Field(
        0.0,
        description="Exponent by which extreme visits are told more: the probability is multiplied by "
        "(|score|/0.5)^intensity.",
    )
    told_bad: NonNegative = Field(description="Mean number of people told a bad story.")
    told_good: NonNegative = Field(description="Mean number of people told a good story.")
    dispersion: Positive = Field(
        description="Negative binomial shape of the number told. At small values, a few customers do most "
        "of the talking."
    )
    relay: NonNegative = Field(description="Mean number of people to whom a listener retells a story.")


class ReputationRules(StrictModel):
    """Parameters for how word of mouth changes a person's opinion of a bank."""

    strong: Share = Field(
        description="How far (0 to 1) a story from a close friend or relative moves a person's opinion."
    )
    weak: Share = Field(
        description="How far (0 to 1) a story from an acquaintance or the media moves a person's opinion."
    )
    fading: Share = Field(description="Share of a reputation forgotten each month.")


class ResidualHarm(StrictModel):
    """The share of a customer's dissatisfaction that remains after each way of handling a complaint."""

    none: Share = Field(description="Share of dissatisfaction left after an ignored complaint.")
    unresolved: Share = Field(description="Share of dissatisfaction left after an unresolved complaint.")
    slow: Share = Field(description="Share of dissatisfaction left after a slow solution.")
    fast: Share = Field(description="Share of dissatisfaction left after an immediate solution.")


class ComplaintRules(StrictModel):
    """Parameters for how customers complain after a bad visit, and how the bank responds."""

    grumble: Share = Field(description="Share of dissatisfied visitors who only grumble.")
    complain: Share = Field(description="Share of dissatisfied visitors who complain to the bank.")
    media: Share = Field(description="Share of dissatisfied visitors who go to the media or regulator.")
    media_reach: Count = Field(
        description="People who learn of each public complaint, whatever the market's size."
    )
    recovery: Recovery = Field(
        description="Handling of complaints: none (no reply), unresolved, slow or fast."
    )
    harm_left: ResidualHarm = Field(
        description="Share of a customer's dissatisfaction that remains after each way of handling a "
        "complaint."
    )
    learning_rate: Share = Field(
        description="Rise in visit scores for every 100 complaints resolved per 10,000 customers."
    )
    lessons_most: Share = Field(description="Largest total rise in visit scores from complaints.")


class ChurnRules(StrictModel):
    """Parameters for how often customers leave the bank (churn), and for what reasons.

    Each reason for leaving the bank has its own annual churn rate (a hazard rate). Customers switch banks
    less often when they are satisfied and when their bank has a good reputation. In statistical terms, churn
    follows a proportional hazards model.
    """

    annual_rate: ShareIfKnown = Field(
        description="Today's annual churn, such as 0.12. Switching is scaled to match it, but deaths and "
        "moves are not."
    )
    for_service: ShareIfKnown = Field(
        UNKNOWN,
        description="Share of churn due to waiting or indifferent staff, such as 0.4. It leaves total churn "
        "unchanged.",
    )
    died: NonNegative = Field(description="Annual hazard of dying.")
    moved: NonNegative = Field(description="Annual hazard of moving away.")
    other_relationships: NonNegative = Field(
        description="Annual hazard of switching for family, employer or a contract."
    )
    rival: NonNegative = Field(description="Annual hazard of being won by a rival of normal reputation.")
    product: NonNegative = Field(
        description="Annual hazard of leaving for a customer wholly dissatisfied with the products."
    )
    indifferent_staff: NonNegative = Field(
        description="Annual hazard of leaving for a customer wholly dissatisfied with the staff."
    )
    waiting: NonNegative = Field(
        description="Annual hazard of leaving for a customer wholly dissatisfied with waiting."
    )
    reputation: NonNegative = Field(
        description="How strongly reputation retains customers. At 0.3, a rise of 0.1 cuts switching by 3%."
    )
    usual_heard: Score = Field(description="The normal reputation, which leaves churn unchanged.")
    satisfaction_effect: NonNegative = Field(
        0.0,
        description="How strongly satisfaction retains customers. At 0.8, a rise of 0.1 cuts switching by "
        "8%, except that for setbacks.",
    )
    usual_satisfied: Score = Field(
        0.0,
        description="The normal satisfaction, which leaves churn unchanged.",
    )
    price_elasticity: NonNegative = Field(
        0.0,
        description="Percentage rise in churn when prices rise by 1%.",
    )
    inconvenience_effect: NonNegative = Field(
        0.0,
        description="Customers who lose a convenient branch or hours leave exp(this) times as often.",
    )
    contagion: NonNegative = Field(
        description="Relative rise in the hazard for each contact who recently left."
    )
    contagion_strong: Positive = Field(
        1.0,
        description="Influence of a close friend's departure, relative to an acquaintance's. The average "
        "influence is unchanged.",
    )
    contagion_months: Positive = Field(description="Time constant with which a departure's influence decays.")
    newcomer_months: Count = Field(
        description="Months for which a customer is new, and cannot reach the top two loyalty tiers."
    )
    newcomer: Positive = Field(description="Multiplier on a new customer's hazard of switching.")
    heterogeneity: SpreadIfKnown = Field(
        UNKNOWN,
        description="Coefficient of variation of new customers' tendency to leave. `fit-churn` estimates it.",
    )
    pull: NonNegative = Field(
        description=(
            "How strongly the rivals' reputation attracts, times its weight in choosing a bank. At 0.5 "
            "and 6, a rise of 0.1 raises losses to rivals by 35%."
        )
    )
    pull_if_satisfied: NonNegative = Field(
        description="The pull of a rival's reputation is multiplied by 1 + this × satisfaction."
    )
    hazard_ratio_per_minute: RatioIfKnown = Field(
        UNKNOWN,
        description="Factor on the hazard per minute of recent waits, or a 95% interval to sample. It "
        "replaces the assumed effect of waiting and leaves total churn unchanged. `fit-churn` estimates it.",
        examples=["1.07 to 1.12"],
    )
    hazard_ratio_source: Literal["study", "tickets", "table"] = Field(
        "study",
        description="Origin of the hazard ratio, which the answer states: your study, a ticket log, or "
        "customers' mean waits, which cannot exclude confounding.",
    )


class BankChoiceRules(StrictModel):
    """Parameters for how people choose a new bank."""

    by_reputation: Share = Field(description="Share of people who choose by reputation.")
    by_size: Share = Field(description="Share of people who choose by size.")
    by_convenience: Share = Field(description="Share of people who choose the nearest bank.")
    reputation: NonNegative = Field(
        description="How strongly reputation attracts people who choose a bank (a logit coefficient)."
    )
    price: NonNegative = Field(
        0.0,
        description="How strongly prices deter people who choose a bank (the logit coefficient of log "
        "price).",
    )
    another_time: Share = Field(
        0.8,
        description="Share of customers who come at another time if an option closes the branch or counter "
        "at theirs, even without a market. The others stop visiting.",
    )


class SurveyRules(StrictModel):
    """Results of the bank's own customer survey, used to calibrate the simulated satisfaction."""

    satisfied: ShareIfKnown = Field(
        UNKNOWN,
        description="Share of satisfied customers in your own survey.",
    )
    promoter_score: ScoreIfKnown = Field(
        UNKNOWN,
        description="NPS in your own survey, such as 0.33 for 33.",
    )


class MoneyRules(StrictModel):
    """Financial parameters: customer acquisition and retention costs, margins and the discount rate."""

    acquisition_cost_ratio: NonNegative = Field(
        description="Cost of acquiring a customer, in years of retention cost."
    )
    retention_share: Share = Field(
        description="Annual cost of retaining a customer, as a share of their margin."
    )
    served_share: Share = Field(
        description="Share of the margin that depends on being served. An unserved case costs 1/7 of it."
    )
    discount_rate: Rate = Field(description="Annual discount rate of the NPV.")


class RelativeChange(NamedTuple):
    """An option's change to an uncertain parameter, such as ``+100%``, as a function of the sampled value."""

    factor: float
    offset: float
    limit: float  # the largest value that the parameter can have

    def apply(self, value: float) -> float:
        """Return the option's value for one of the baseline's sampled values."""
        return min(self.factor * value + self.offset, self.limit)


class Behaviour(ExperienceRules):
    """The parameters of customer behaviour, from scoring visits to churn and choice of bank."""

    behaviour: Text = Field(description="Name of this set of behaviour parameters.")
    description: Text = Field("", description="Description of the evidence that the parameters are based on.")
    preset: Text = Field("", description="The preset that supplies any parameters not given here.")
    satisfaction: SatisfactionRules = Field(description="How visit scores change satisfaction.")
    ladder: LoyaltyTierRules = Field(description="The loyalty tiers.")
    word_of_mouth: StoryRules = Field(
        description="Which visits customers talk about, and how many people they tell."
    )
    hearing: ReputationRules = Field(description="How word of mouth changes a bank's reputation.")
    complaints: ComplaintRules = Field(description="Complaints after a bad visit, and service recovery.")
    churn: ChurnRules = Field(description="How often customers leave the bank, and for what reasons.")
    choosing: BankChoiceRules = Field(description="How people choose a new bank.")
    money: MoneyRules = Field(
        description="Customer acquisition and retention costs, margins and the discount rate."
    )
    survey: SurveyRules = Field(
        SurveyRules.model_construct(), description="The results of the bank's own customer survey."
    )
    parameter_sampling: dict[Id, Annotated[dict[Text, Range], Field(min_length=1)]] = Field(
        {},
        max_length=MAX_UNCERTAIN_PARAMETERS,
        description="The uncertain parameters and their plausible ranges. Each replication of a market "
        "samples its own values. Parameters under the same name are sampled together.",
        examples=[{"leaving": {"churn.annual_rate": "0.03 to 0.2"}}],
    )
    known: tuple[Text, ...] = Field(
        (),
        description="Parameters that the bank has entered or measured, which are not sampled. By default, "
        "these are the parameters that differ from every preset.",
        examples=[["churn.annual_rate"]],
    )
    _relative_changes: Mapping[str, RelativeChange] = PrivateAttr({})

    @property
    def relative_changes(self) -> Mapping[str, RelativeChange]:
        """The changes by which an option's values follow the baseline's sampled ones, by path."""
        return self._relative_changes

    def with_relative_changes(self, changes: Mapping[str, RelativeChange]) -> Behaviour:
        """Return a copy with the given `relative_changes`."""
        changed = self.model_copy()
        changed._relative_changes = changes
        return changed


_SUM_TO_ONE_KEYS: tuple[tuple[Loc, tuple[str, ...]], ...] = (
    (("visits",), ("peak", "end", "mean")),
    (("complaints",), ("grumble", "complain", "media")),
    (("choosing",), ("by_reputation", "by_size", "by_convenience")),
)
"""The section and keys of each group of shares that must sum to 1."""

_ASCENDING_KEYS: tuple[tuple[Loc, tuple[str, ...]], ...] = (
    (("encounters", "attentive"), ("low", "high")),
    (("encounters", "indifferent"), ("low", "high")),
    (("encounters", "linear"), ("worst", "best")),
    (("encounters", "attractive"), ("worst", "best")),
    (("encounters", "must_be"), ("worst", "best")),
    (("ladder",), ("indifferent", "stable", "active", "enthusiast")),
    (("word_of_mouth",), ("bad_below", "good_above")),
)
"""The section and keys of each group of parameters that must be in non-decreasing order."""

_BELOW_ONE_KEYS: tuple[Loc, ...] = (("hearing", "strong"), ("hearing", "weak"), ("churn", "annual_rate"))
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
            problem = lazy_format(
                "{} must sum to 1", ", ".join(str(document.spell((*loc, name))[-1]) for name in names)
            )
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
                    "the value must be at least {} ({})",
                    format_loc(document.spell((*loc, limit))),
                    preview_value(bound),
                )
                if limit == upper:
                    problem = lazy_format(
                        "the value must be at most {} ({})",
                        format_loc(document.spell((*loc, limit))),
                        preview_value(bound),
                    )
                yield make_problem(document, place, problem, preview_value(get_nested(document.data, place)))


def _check_below_one(document: Document, invalid: frozenset[Loc]) -> Iterator[Problem]:
    for loc in _BELOW_ONE_KEYS:
        values = _get_numbers(document, loc[:-1], (str(loc[-1]),), invalid)
        if values is not None and values[0] >= 1:
            yield make_problem(document, loc, "a number below 1 is required", preview_value(values[0]))


def _check_ranges(document: Document, invalid: frozenset[Loc]) -> Iterator[Problem]:
    """Yield a problem for each uncertainty range with an unknown parameter or an invalid endpoint."""
    uncertain = document.data.get("parameter_sampling", {})
    if isinstance(uncertain, dict):
        for name, ranges in uncertain.items():
            if isinstance(ranges, dict):
                for path, text in ranges.items():
                    loc: Loc = ("parameter_sampling", name, path)
                    if overlaps_any(loc, invalid):
                        continue
                    validator = _find_validator(path)
                    if validator is None:
                        hint = lazy_format(
                            "for example churn.annual_rate, or for the map {}", ", ".join(MAP_FACTOR_PATHS)
                        )
                        yield make_problem(
                            document,
                            loc,
                            "the path of a parameter is required",
                            str(document.spell(loc)[-1]),
                            hint,
                            key=True,
                        )
                        continue
                    for end in _parse_range(text):
                        try:
                            validator.validate_python(end)
                        except ValidationError as error:
                            problem = lazy_format(
                                "{} cannot be {:g}: {}",
                                document.spell(loc)[-1],
                                end,
                                describe_requirement(error.errors()[0]),
                            )
                            yield make_problem(document, loc, problem, text)
                            break


def find_upper_limit(path: str) -> float:
    """Return the largest value that a behaviour parameter can have; only shares and scores have a limit."""
    if tuple(path.split(".")) in _BELOW_ONE_KEYS:
        return 0.999
    try:
        (_find_validator(path) or TypeAdapter(float)).validate_python(2.0)
    except ValidationError:
        return 1.0
    return math.inf


@lru_cache(maxsize=256)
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
    """Return a validator that checks a single value against a pydantic field's type and limits."""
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
    """Choose which of several conflicting YAML keys an error message should point to.

    This is the first key that was overridden from outside the file, if any.
    """
    for name in names:
        if document.where_key((*loc, name)).file != document.file:
            return (*loc, name)
    return (*loc, default) if default else loc
