"""The schema of ``market.survey``, the bank's survey of word of mouth, and its sampling error."""

from __future__ import annotations

import math
from statistics import NormalDist
from typing import NamedTuple, Self

from pydantic import Field, model_validator

from journeysim.journey.yaml.scalars import PositiveCount, Share, StrictModel, make_value_error

SURVEY_PATH_PREFIX = "market.survey."
RECOMMENDED, WARNED, NEW_CUSTOMERS = "recommended_us", "warned_against_us", "new_customers_by_recommendation"
_Z_95 = 1.96


class SurveyQuestion(NamedTuple):
    """A figure that the survey can give."""

    size_key: str  # the key of the number of people who were asked
    fitted_path: str  # the behaviour parameter that the figure replaces
    metric: str  # reports how much of the figure a replication could reproduce


QUESTIONS = {
    RECOMMENDED: SurveyQuestion("respondents", "word_of_mouth.probability", "survey_recommended_fraction"),
    WARNED: SurveyQuestion("respondents", "word_of_mouth.probability", "survey_warned_fraction"),
    NEW_CUSTOMERS: SurveyQuestion(
        "new_customers_asked", "choosing.by_reputation", "survey_new_customers_fraction"
    ),
}


class WordOfMouthSurvey(StrictModel):
    """What the bank's customers say about word of mouth, which each replication's baseline reproduces."""

    recommended_us: Share | None = Field(
        None,
        description="Share of customers who recommended us after a visit in the last 12 months. It replaces "
        "`behaviour.word_of_mouth.probability`.",
        examples=[0.35],
    )
    warned_against_us: Share | None = Field(
        None,
        description="Share of customers who warned somebody against us after a visit in the last 12 months.",
        examples=[0.08],
    )
    respondents: PositiveCount | None = Field(
        None, description="Customers who answered these two questions.", examples=[400]
    )
    new_customers_by_recommendation: Share | None = Field(
        None,
        description="Share of new customers whose main reason was a recommendation. It replaces "
        "`behaviour.choosing.by_reputation`.",
        examples=[0.28],
    )
    new_customers_asked: PositiveCount | None = Field(
        None, description="New customers who gave their main reason.", examples=[150]
    )

    @model_validator(mode="after")
    def _check_sample_sizes(self) -> Self:
        if not self.figures:
            raise make_value_error(
                "the survey has no figure", "for example {recommended_us: 35%, respondents: 400}"
            )
        if self.respondents is None and self.figures.keys() & {RECOMMENDED, WARNED}:
            raise make_value_error(
                "the number of customers who were asked is required", "for example respondents: 400"
            )
        if self.new_customers_asked is None and NEW_CUSTOMERS in self.figures:
            raise make_value_error(
                "the number of new customers who were asked is required",
                "for example new_customers_asked: 150",
            )
        return self

    @property
    def figures(self) -> dict[str, float]:
        """The shares that were entered, by key."""
        return {key: share for key in QUESTIONS if (share := getattr(self, key)) is not None}

    def compute_interval(self, key: str) -> tuple[float, float]:
        """Return Wilson's 95% confidence interval of a figure."""
        share, z = self.figures[key], _Z_95 / math.sqrt(getattr(self, QUESTIONS[key].size_key))
        centre, half_width = share + z * z / 2, z * math.sqrt(share * (1 - share) + z * z / 4)
        return round((centre - half_width) / (1 + z * z), 6), round((centre + half_width) / (1 + z * z), 6)


def compute_share_quantile(low: float, high: float, quantile: float) -> float:
    """Return a quantile of the share whose 95% confidence interval is given.

    The sampling error is nearly normal on the arcsine scale, even for a share close to 0 or 1.
    """
    first, last = (math.asin(math.sqrt(end)) for end in (low, high))
    return math.sin((first + last + (last - first) * NormalDist().inv_cdf(quantile) / _Z_95) / 2) ** 2
