"""The schema of the scenario key ``market.states``."""

from __future__ import annotations

from typing import Annotated, Literal, Self

from pydantic import Field, model_validator

from journeysim.journey.yaml.keys import Key
from journeysim.journey.yaml.scalars import (
    Id,
    NonNegative,
    PositiveCount,
    Share,
    StrictModel,
    make_value_error,
)
from journeysim.language import gettext_noop

MAX_STATES = 20
"""Limit on the states of an option. Each is followed for every person in every month."""
_Months = Annotated[PositiveCount, Field(le=600)]
AnnualRate = Annotated[Share, Field(lt=1)]
_Factor = Annotated[NonNegative, Field(le=1000)]
_WayOfJoining = Literal[
    "word_of_mouth", "general_impression", "size", "convenience", "win_back", "referral", "new_customers"
]


class CustomerState(StrictModel):
    """A state that our customers enter, such as having a loan, and its effects while it lasts."""

    outcomes: tuple[Id, ...] = Field(
        (), description="Customers enter when a case ends in one of these outcomes.", examples=[["paid"]]
    )
    joined_by: tuple[_WayOfJoining, ...] = Field(
        (), description="Customers enter on joining us in one of these ways.", examples=[["word_of_mouth"]]
    )
    bad_visits: Annotated[PositiveCount, Field(le=20)] | None = Field(
        None, description="Customers enter after this many bad visits within `within_months`.", examples=[2]
    )
    within_months: _Months = Field(12, description="Months over which `bad_visits` count.", examples=[6])
    probability: Share = Field(
        1.0, description="Probability of entering after such an outcome, joining or visit.", examples=[0.1]
    )
    entering_per_year: AnnualRate = Field(
        0.0, description="Share of the other customers who enter in a year without a cause.", examples=[0.2]
    )
    initial_share: Annotated[Share | None, Key(label=gettext_noop("initial share of the state {name}"))] = (
        Field(
            None,
            description="Share of customers in the state on the first day. Default: none, but the "
            "warm-up fills "
            "a state of the baseline that has `months`.",
            examples=[0.1],
        )
    )
    segments: tuple[Id, ...] = Field(
        (), description="Segments that can enter. Default: all.", examples=[["young"]]
    )
    months: _Months | None = Field(
        None,
        description="Months that the state lasts after the latest entry. Default: until the customer leaves.",
        examples=[24],
    )
    churn_factor: Annotated[_Factor, Key(label=gettext_noop("factor on churn in the state {name}"))] = Field(
        1.0, description="Multiplier on the rate at which they switch banks.", examples=[0.5]
    )
    churn_per_year: AnnualRate | None = Field(
        None, description="Share of them who leave in a year, whatever their experience.", examples=[0.4]
    )
    margin_factor: Annotated[_Factor, Key(label=gettext_noop("factor on the margin in the state {name}"))] = (
        Field(
            1.0,
            description="Multiplier on their margin. It does not count as a price change.",
            examples=[1.5],
        )
    )
    visit_factor: Share = Field(
        1.0, description="Share of their usual visits that they make. Open cases continue.", examples=[0]
    )

    @model_validator(mode="after")
    def _check_keys(self) -> Self:
        if not (self.has_cause or {"entering_per_year", "initial_share"} & self.model_fields_set):
            raise make_value_error(
                "one of outcomes, joined_by, bad_visits, entering_per_year and initial_share is required",
                "for example initial_share: 0.1",
            )
        if self.probability != 1 and not self.has_cause:
            raise make_value_error("probability has no effect without outcomes, joined_by or bad_visits")
        if self.within_months != 12 and self.bad_visits is None:
            raise make_value_error("within_months has no effect without bad_visits")
        if self.churn_factor != 1 and self.churn_per_year is not None:
            raise make_value_error("give either churn_factor or churn_per_year, not both")
        return self

    @property
    def has_cause(self) -> bool:
        """Whether customers enter because of something that happens to them."""
        return bool(self.outcomes or self.joined_by or self.bad_visits)

    @property
    def duration(self) -> int:
        """The months that a new member has left. It is 1 in a lasting state, where time does not run."""
        return self.months or 1

    @property
    def changes_churn(self) -> bool:
        """Whether the members switch banks at another rate."""
        return self.churn_factor != 1 or self.churn_per_year is not None

    @property
    def fills_in_warm_up(self) -> bool:
        """Whether the warm-up determines who is in the state on the first day."""
        return self.months is not None and self.initial_share is None

    @property
    def has_effect(self) -> bool:
        """Whether the state changes what customers do or earn, as opposed to only counting them."""
        return self.changes_churn or (self.margin_factor, self.visit_factor) != (1, 1)
