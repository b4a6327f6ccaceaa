"""The schema of the customer behaviour parameters, and the checks that involve several parameters.

The values and their sources are in presets/. Scores, satisfaction and reputation range from -1 to 1. A preset
defines every parameter, and other behaviours take missing parameters from a preset, so the defaults in this
module are not used.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Mapping
from itertools import pairwise
from typing import Annotated, Any, Final, Literal, NamedTuple

from pydantic import BeforeValidator, Field, PrivateAttr, TypeAdapter, ValidationError, WithJsonSchema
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
    Rate,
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
        description="Weight of a customer's first visit in their overall satisfaction with the bank, from 0 "
        "(no effect) to 1 (only this visit counts)."
    )
    later_visit: Share = Field(
        description="Weight of each repeat visit in a customer's overall satisfaction with the bank, from 0 "
        "(no effect) to 1 (only the latest visit counts)."
    )
    downwards: Positive = Field(
        description="How many times faster a customer's satisfaction falls after a disappointing visit than "
        "it rises after a pleasing one. If a disappointed customer rates a visit at -0.2, their overall "
        "satisfaction can fall to -0.2 but no further."
    )


class LoyaltyTierRules(StrictModel):
    """Parameters that sort customers into loyalty tiers, by satisfaction and time since the last visit."""

    enthusiast: Score = Field(
        description="Minimum satisfaction (-1 to 1) for a customer to be in the highest loyalty tier, "
        'called "enthusiast".'
    )
    active: Score = Field(
        description="Minimum satisfaction (-1 to 1) for a customer to be in the second-highest loyalty "
        'tier, called "active".'
    )
    stable: Score = Field(
        description="Minimum satisfaction (-1 to 1) for a customer to be in the third-highest loyalty tier, "
        'called "stable".'
    )
    indifferent: Score = Field(
        description="Minimum satisfaction (-1 to 1) for a customer to be in the loyalty tier called "
        '"indifferent". Customers whose satisfaction is too low for the "indifferent" tier are classed as at '
        "risk of leaving the bank."
    )
    freezing_gaps: Positive = Field(
        description="How long a customer must stay away to count as inactive (dormant), as a multiple of the "
        "usual gap between visits. If `ladder.freezing_gaps` is 2, a customer who usually comes monthly "
        "counts as inactive after 2 months without a visit."
    )


class StoryRules(StrictModel):
    """These parameters set how often customers talk about a visit, and how many people they tell."""

    good_above: Score = Field(
        description="A visit counts as good for word of mouth if the customer rates it above this value, on "
        "a scale of -1 to 1."
    )
    bad_below: Score = Field(
        description="A visit counts as bad for word of mouth if the customer rates it below this value, on "
        "a scale of -1 to 1."
    )
    probability: Share = Field(
        description="Probability that a customer tells other people about a good or bad visit."
    )
    intensity: Annotated[NonNegative, Field(le=10)] = Field(
        0.0,
        description="Exponent that makes customers talk more about very good or very bad visits than about "
        "mild ones (0 means no difference). If `word_of_mouth.intensity` is 1, a visit that pleases or "
        "annoys a customer twice as much is twice as likely to be talked about. A visit rated 0.5 or -0.5 is "
        "talked about with the probability set in `word_of_mouth.probability`. For other visits, that "
        "probability is multiplied by (|rating| ÷ 0.5) ^ `word_of_mouth.intensity`.",
    )
    told_bad: NonNegative = Field(
        description="How many people hear about a bad visit, on average, if the customer talks about it."
    )
    told_good: NonNegative = Field(
        description="How many people hear about a good visit, on average, if the customer talks about it."
    )
    dispersion: Positive = Field(
        description="How evenly word of mouth is spread over customers: with a smaller value, a few "
        "customers do most of the talking. The number of people that a customer tells about a visit follows "
        "a negative binomial distribution whose shape parameter is `word_of_mouth.dispersion`."
    )
    relay: NonNegative = Field(
        description="How many people, on average, a listener passes a customer's story on to."
    )


class ReputationRules(StrictModel):
    """Parameters for how word of mouth changes a person's opinion of a bank."""

    strong: Share = Field(
        description="How strongly a person's opinion of a bank changes on hearing about it once from a "
        "close friend or relative (0 to 1)."
    )
    weak: Share = Field(
        description="How strongly a person's opinion of a bank changes on hearing about it once from an "
        "acquaintance or the media (0 to 1)."
    )
    fading: Share = Field(
        description="Share of a bank's word-of-mouth reputation that people forget each month."
    )


class ResidualHarm(StrictModel):
    """The share of a customer's dissatisfaction that remains after each way of handling a complaint."""

    none: Share = Field(
        description="Share of a customer's dissatisfaction that remains if the bank ignores their complaint."
    )
    unresolved: Share = Field(
        description="Share of a customer's dissatisfaction that remains if the bank answers their complaint "
        "but does not resolve it."
    )
    slow: Share = Field(
        description="Share of a customer's dissatisfaction that remains if the bank resolves their "
        "complaint slowly."
    )
    fast: Share = Field(
        description="Share of a customer's dissatisfaction that remains if the bank resolves their "
        "complaint immediately."
    )


class ComplaintRules(StrictModel):
    """Parameters for how customers complain after a bad visit, and how the bank responds."""

    grumble: Share = Field(
        description="Share of dissatisfied visitors who only grumble to friends and family."
    )
    complain: Share = Field(description="Share of dissatisfied visitors who complain to the bank.")
    media: Share = Field(
        description="Share of dissatisfied visitors who complain to the media or the regulator."
    )
    media_reach: Count = Field(
        description="Number of people who learn of each complaint made to the media or the regulator. The "
        "number of people who learn of a complaint does not grow with the size of the simulated town."
    )
    recovery: Recovery = Field(
        description="How the bank handles complaints: none (no reply), unresolved (a reply but no "
        "solution), slow (a slow solution) or fast (an immediate solution)."
    )
    harm_left: ResidualHarm = Field(
        description="Share of a customer's dissatisfaction that remains after each way of handling a "
        "complaint."
    )
    lessons: Share = Field(
        description="How much customers' ratings of their visits (-1 to 1) rise as the bank learns from "
        "complaints. With a value of 0.0005, a bank with 10,000 customers gains 0.0005 in rating for every "
        "100 complaints that it resolves."
    )
    lessons_most: Share = Field(
        description="The largest total rise in visit ratings (-1 to 1) that a bank can achieve by learning "
        "from complaints."
    )


class ChurnRules(StrictModel):
    """Parameters for how often customers leave the bank (churn), and for what reasons.

    Each reason for leaving the bank has its own annual churn rate (a hazard rate). Customers switch banks
    less often when they are satisfied and when their bank has a good reputation. In statistical terms, churn
    follows a proportional hazards model.
    """

    per_year: ShareIfKnown = Field(
        description="Share of customers who leave the bank each year if nothing is changed. If you enter "
        "your bank's annual churn rate, journeysim adjusts how often customers switch banks until the "
        "simulation matches it. Entering a churn rate does not change how many customers die or move away."
    )
    for_service: ShareIfKnown = Field(
        UNKNOWN,
        description="Share of lost customers who leave because of poor service (waiting or indifferent "
        "staff). If you enter your bank's share of churn due to poor service, the simulated reasons for "
        "leaving change but total churn does not.",
    )
    died: NonNegative = Field(description="Annual rate at which customers die.")
    moved: NonNegative = Field(description="Annual rate at which customers move out of the area.")
    other_relationships: NonNegative = Field(
        description="Annual rate at which customers switch banks because of their family, their employer or "
        "a contract with another bank."
    )
    rival: NonNegative = Field(
        description="Annual rate at which customers are won over by a rival bank, as long as the rivals' "
        "reputation stays at its normal level."
    )
    product: NonNegative = Field(
        description="Churn hazard per year of customers who are completely dissatisfied with the bank's "
        "products (0.9 means that about 7% leave each month). The risk of leaving because of the products is "
        "proportional to the customer's dissatisfaction."
    )
    indifferent_staff: NonNegative = Field(
        description="Churn hazard per year of customers who are completely dissatisfied with the attitude of "
        "the staff (0.86 means that about 7% leave each month). The risk of leaving because of the staff is "
        "proportional to the customer's dissatisfaction."
    )
    waiting: NonNegative = Field(
        description="Churn hazard per year of customers who are completely dissatisfied with waiting times "
        "(0.6 means that about 5% leave each month). The risk of leaving because of waiting is proportional "
        "to the customer's dissatisfaction."
    )
    heard: NonNegative = Field(
        description="How strongly a good reputation (what people have heard about the bank) keeps customers "
        "from leaving. If `churn.reputation` is 0.3, churn falls by about 3% when the bank's reputation "
        "rises by 0.1."
    )
    usual_heard: Score = Field(
        description="The reputation (-1 to 1) that counts as normal for a bank, and neither raises nor "
        "lowers its churn. A better reputation than normal lowers churn, and a worse one raises it."
    )
    satisfied: NonNegative = Field(
        0.0,
        description="How strongly satisfaction keeps customers from leaving the bank (0 means not at all). "
        "If `churn.satisfaction_effect` is 0.8, a customer's risk of leaving falls by about 8% when their "
        "satisfaction rises by 0.1.",
    )
    usual_satisfied: Score = Field(
        0.0,
        description="The satisfaction (-1 to 1) at which customers leave the bank at the usual rate. "
        "Customers who are more satisfied than `churn.usual_satisfied` leave less often, and less "
        "satisfied customers leave more often.",
    )
    price: NonNegative = Field(
        0.0,
        description="Price elasticity of churn: the percentage by which churn rises when the bank's prices "
        "rise by 1%.",
    )
    branch: NonNegative = Field(
        0.0,
        description="How strongly an inconvenient branch or inconvenient opening hours drive customers away. "
        "If `churn.inconvenience_effect` is 1.2, customers who no longer have a convenient branch leave the "
        "bank exp(1.2) = 3.3 times as often as before.",
    )
    contagion: NonNegative = Field(
        description="Relative increase in a customer's risk of leaving the bank for each friend or relative "
        "who recently left (0.8 means 80%)."
    )
    contagion_strong: Positive = Field(
        1.0,
        description="Influence of a close friend who leaves the bank, compared with that of an acquaintance "
        "(2 means twice as strong). If you give close friends more influence, acquaintances get less, and "
        "the average over all of a customer's contacts stays the same.",
    )
    contagion_months: Positive = Field(
        description="How long a friend's departure from the bank keeps influencing a customer, in months "
        "(the time constant of an exponential decay)."
    )
    newcomer_months: Count = Field(
        description="Number of months for which a customer counts as new after joining a bank. While "
        'customers count as new, they cannot be classed as "active" or "enthusiast", the two most loyal '
        "groups."
    )
    newcomer: Positive = Field(
        description="How many times more likely a new customer is to switch banks than an established "
        "customer."
    )
    spread: SpreadIfKnown = Field(
        UNKNOWN,
        description="How much new customers differ in their tendency to leave the bank (standard deviation ÷ "
        "mean). If customers differ in loyalty, the least loyal leave first, so churn is lower among "
        "long-standing customers. `fit --customers` estimates `churn.heterogeneity`, `churn.annual_rate` and "
        "`churn.newcomer` from your customer records.",
    )
    pull: NonNegative = Field(
        description=(
            "How strongly a rival bank's good reputation draws customers away. With a value of 0.5, a rise "
            "of 0.1 in a rival's reputation (-1 to 1) draws away about 0.5 × 0.1 = 5% more customers."
        )
    )
    pull_if_satisfied: NonNegative = Field(
        description="Makes satisfied customers, who have learnt to value good service, more responsive to a "
        "rival bank's reputation. The effect of a rival's reputation is multiplied by 1 + this value × the "
        "customer's satisfaction (-1 to 1). With a value of 2, a rival's reputation matters twice as much at "
        "a satisfaction of 0.5 as at 0."
    )
    hazard_ratio_per_minute: RatioIfKnown = Field(
        UNKNOWN,
        description="The factor by which each minute of a customer's recent waits multiplies their risk of "
        "leaving: a number, or a 95% interval from which each replication samples. It replaces the assumed "
        "effect of waiting on churn, and leaves total churn unchanged. `fit-churn` estimates it.",
        examples=["1.07 to 1.12"],
    )
    hazard_ratio_source: Literal["study", "tickets", "table"] = Field(
        "study",
        description="Where the hazard ratio per minute comes from, for the answer to state: your own study, "
        "a ticket log, or a table of customers' mean waits, which cannot exclude confounding.",
    )


class BankChoiceRules(StrictModel):
    """Parameters for how people choose a new bank."""

    by_reputation: Share = Field(description="Share of people who choose the bank with the best reputation.")
    by_strength: Share = Field(
        description="Share of people who choose a bank because it is large, which they take as a sign of "
        "financial strength."
    )
    by_convenience: Share = Field(description="Share of people who choose the nearest bank.")
    reputation: NonNegative = Field(
        description="How strongly a good reputation attracts people who are choosing a bank (0 means not at "
        "all). If `choosing.reputation` is 6, raising a bank's reputation by 0.1 multiplies its odds of "
        "being chosen by 1.8 (a logit model)."
    )
    price: NonNegative = Field(
        0.0,
        description="How strongly high prices deter people who are choosing a bank (the coefficient of log "
        "price in a logit choice model).",
    )
    another_time: Share = Field(
        0.8,
        description="Share of customers who come at another time if a what-if option closes the branch or a "
        "counter at their usual time. If the branch closes at a customer's usual time and they cannot come "
        "at another, they stop visiting. Changes of visiting time are simulated even in a scenario without a "
        "`market` section.",
    )


class SurveyRules(StrictModel):
    """Results of the bank's own customer survey, used to calibrate the simulated satisfaction."""

    satisfied: ShareIfKnown = Field(
        UNKNOWN,
        description="Share of the bank's customers who are satisfied today, according to its own survey.",
    )
    promoter_score: ScoreIfKnown = Field(
        UNKNOWN,
        description="The Net Promoter Score (NPS) from the bank's own survey, divided by 100: enter 0.33 for "
        "an NPS of 33. The NPS is the share of customers who are promoters minus the share who are "
        "detractors.",
    )


class MoneyRules(StrictModel):
    """Financial parameters: customer acquisition and retention costs, margins and the discount rate."""

    acquisition: NonNegative = Field(
        description="Cost of acquiring a new customer, as a multiple of the annual cost of retaining an "
        "existing one."
    )
    retention_share: Share = Field(
        description="Annual cost of retaining a customer, as a share of the annual profit margin earned "
        "from that customer."
    )
    served_share: Share = Field(
        description="Share of the bank's income from customers that depends on serving them when they visit. "
        "With a value of 0.2, a customer who is never served at the branch still brings in 80% of the usual "
        "income, for example from deposits."
    )
    discount: Rate = Field(description="Annual discount rate used to calculate the net present value (NPV).")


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
    telling: StoryRules = Field(
        description="Which visits customers talk about, and how many people they tell."
    )
    hearing: ReputationRules = Field(description="How word of mouth changes a bank's reputation.")
    complaints: ComplaintRules = Field(description="Complaints after a bad visit, and service recovery.")
    leaving: ChurnRules = Field(description="How often customers leave the bank, and for what reasons.")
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
    uncertain = document.data.get("worlds", {})
    for name, ranges in uncertain.items() if isinstance(uncertain, dict) else ():
        for path, text in ranges.items() if isinstance(ranges, dict) else ():
            loc: Loc = ("worlds", name, path)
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
