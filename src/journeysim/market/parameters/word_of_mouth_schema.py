"""The schema of the scenario keys ``market.word_of_mouth``, ``market.events`` and ``market.programmes``."""

from __future__ import annotations

from typing import Annotated, Literal, Self

from pydantic import Field, field_validator, model_validator

from journeysim.journey import (
    Count,
    DateText,
    Id,
    NonNegative,
    Positive,
    PositiveCount,
    Share,
    StrictModel,
    make_value_error,
)
from journeysim.journey.yaml.scalars import Number

_MAX_MONTHS = 600


class ThresholdForm(StrictModel):
    """Settings of the threshold model, in which people believe a story only from several senders."""

    contacts: PositiveCount = Field(
        2,
        description="Number of different people who must say the same thing about a bank. The default is the "
        "minimum for complex contagion (Centola & Macy 2007).",
        examples=[2],
    )
    share: Share = Field(
        0.0,
        description="Share of the recipient's ties who must say the same thing, if that is more than "
        "`contacts`. The default is an assumption.",
        examples=[0.2],
    )
    months: PositiveCount = Field(
        3,
        description="Number of months for which a sender counts towards the threshold. The default is an "
        "assumption.",
        examples=[3],
    )
    retold: Share = Field(
        0.05,
        description="Probability that a newly convinced person retells the story next month. The default is "
        "an assumption, and is sampled unless you enter a value.",
        examples=[0.05],
    )


class ReviewsForm(StrictModel):
    """A public star rating for each bank, which people see when they choose a bank."""

    rating: Annotated[Number, Field(ge=1, le=5)] | None = Field(
        None,
        description="Our actual rating today, from 1 to 5 stars. By default it is derived from our visit "
        "scores.",
        examples=[4.2],
    )
    count: PositiveCount | None = Field(
        None,
        description="Number of reviews behind our rating today. The more there are, the more slowly the "
        "rating changes. By default it is derived from `posted`.",
        examples=[150],
    )
    posted: Share = Field(
        0.01,
        description="Share of good or bad visits that are reviewed. The default is an assumption, and is "
        "sampled unless you enter a value.",
        examples=[0.01],
    )
    half_life_months: Annotated[Positive, Field(le=_MAX_MONTHS)] = Field(
        12.0,
        description="Months after which a review's weight is halved. The default is an assumption, and is "
        "sampled unless you enter a value.",
        examples=[12],
    )
    per_star: NonNegative = Field(
        0.25,
        description="Increase in the log odds of being chosen per star, among people who choose by "
        "reputation. The default is an assumption, and is sampled unless you enter a value.",
        examples=[0.25],
    )


class WordOfMouthForm(StrictModel):
    """Settings for word of mouth: the model of how stories spread, and optional online reviews."""

    model: Literal["cascade", "threshold", "well_mixed", "none"] = Field(
        "cascade",
        description="The word-of-mouth model. `cascade`: stories pass along ties. `threshold`: a story "
        "counts only after several people have said the same thing. `well_mixed`: anybody can hear from "
        "anybody. `none`: no word of mouth.",
        examples=["threshold"],
    )
    threshold: ThresholdForm | None = Field(
        None, description="Parameters of the threshold model.", examples=[{"contacts": 2}]
    )
    reviews: ReviewsForm | None = Field(
        None, description="Adds a public star rating to any model.", examples=[{"rating": 4.2}]
    )

    @field_validator("model", mode="before")
    @classmethod
    def _check_model(cls, model: object) -> object:
        if model == "reviews":
            raise make_value_error(
                "reviews is not a model, but an addition to one",
                "write reviews: {} instead of model: reviews",
            )
        return model

    @model_validator(mode="after")
    def _check_threshold(self) -> Self:
        if self.threshold is not None and self.model != "threshold":
            raise make_value_error("threshold has no effect with this model", "write model: threshold")
        return self

    @property
    def sections(self) -> dict[str, ThresholdForm | ReviewsForm]:
        """The settings of the word-of-mouth models that are in use, by scenario key."""
        threshold = (self.threshold or ThresholdForm.model_construct()) if self.model == "threshold" else None
        sections = {"threshold": threshold, "reviews": self.reviews}
        return {key: form for key, form in sections.items() if form is not None}


class EventForm(StrictModel):
    """A story that becomes public on a date, such as a viral video, and is retold from month to month."""

    date: DateText = Field(description="The date on which the story becomes public.", examples=["2027-03-10"])
    story: Literal["good", "bad"] = Field(
        description="Whether the story is good or bad for the bank.", examples=["bad"]
    )
    reach: PositiveCount = Field(
        description="Number of people in this market, customers of any bank, who see the story immediately.",
        examples=[300],
    )
    retold: Share = Field(
        0.0,
        description="Probability that a person who hears the story for the first time retells it next month.",
        examples=[0.2],
    )
    bank: Id | None = Field(
        None,
        description="The rival that the story is about. By default it is about our bank.",
        examples=["Rival A"],
    )


NEUTRAL_EFFECT_SIZES = {"churn": 1.0, "win_back": 0.0, "referral": 0.0, "stars": 0.0}
"""The effects that a programme can have, each with the size at which it changes nothing."""


_DEFAULT_REFERRED_CHURN = 0.82


class Programme(StrictModel):
    """A retention or marketing programme of our bank, with exactly one effect."""

    churn: NonNegative | None = Field(
        None,
        description="Factor on the hazard of switching to another bank, for example because of onboarding.",
        examples=[0.6],
    )
    win_back: Share | None = Field(
        None, description="Share of the customers switching to another bank who are won back.", examples=[0.2]
    )
    referral: Share | None = Field(
        None,
        description="Probability that a customer's recommendation makes a rival's customer switch to us.",
        examples=[0.01],
    )
    stars: Number | None = Field(
        None, description="Stars added to our new reviews, for example by answering them.", examples=[1]
    )
    after_months: Count = Field(
        0,
        description="Months after a customer leaves at which `win_back` contacts them. 0 means just before "
        "they leave.",
        examples=[3],
    )
    referred_churn: NonNegative = Field(
        _DEFAULT_REFERRED_CHURN,
        description="Factor on the hazard of switching banks for the customers acquired through `referral`. "
        "The default is 18% less churn (Schmitt, Skiera & Van den Bulte 2011).",
        examples=[1],
    )
    up_to_stars: Annotated[PositiveCount, Field(le=5)] = Field(
        5, description="`stars` applies only to reviews with at most this many stars.", examples=[2]
    )
    segments: tuple[Id, ...] = Field(
        (),
        description="Segments that the programme covers. By default it covers all segments.",
        examples=[["young"]],
    )
    first_months: PositiveCount | None = Field(
        None,
        description="The programme covers customers only for this many months after they join. With "
        "`after_months`, it covers those who left within that time.",
        examples=[6],
    )
    from_: DateText | None = Field(
        None, alias="from", description="Any date in the programme's first month.", examples=["2027-03-01"]
    )
    until: DateText | None = Field(
        None, description="Any date in the programme's last month.", examples=["2027-05-31"]
    )
    cost_each: NonNegative = Field(
        0.0,
        description="Cost per customer per month (`churn`), per customer contacted (`win_back`), per "
        "referred customer (`referral`) or per review (`stars`).",
        examples=[50],
    )

    @model_validator(mode="after")
    def _check_effect(self) -> Self:
        if sum(getattr(self, name) is not None for name in NEUTRAL_EFFECT_SIZES) != 1:
            raise make_value_error("exactly one of churn, win_back, referral and stars is required")
        if self.after_months and self.win_back is None:
            raise make_value_error("after_months has no effect without win_back")
        if self.up_to_stars != 5 and self.stars is None:
            raise make_value_error("up_to_stars has no effect without stars")
        if self.referred_churn != _DEFAULT_REFERRED_CHURN and self.referral is None:
            raise make_value_error("referred_churn has no effect without referral")
        if self.from_ is not None and self.until is not None and self.until < self.from_:
            raise make_value_error("until is earlier than from", "swap the two dates")
        return self

    @property
    def effect(self) -> str:
        """The name of a retention or marketing programme's effect, such as ``win_back``."""
        return next(name for name in NEUTRAL_EFFECT_SIZES if getattr(self, name) is not None)

    @property
    def size(self) -> float:
        """The size of the programme's effect, such as the value of ``win_back``."""
        return float(getattr(self, self.effect))
