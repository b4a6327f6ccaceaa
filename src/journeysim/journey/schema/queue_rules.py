"""Optional queue rules of a journey map: extra waits, callbacks, speed-ups and shared waiting areas."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from pydantic import Field

from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.yaml.scalars import (
    Count,
    Duration,
    Factor,
    FieldConstraint,
    Names,
    PositiveCount,
    Share,
    StrictModel,
    discriminate_by_shape,
    union_tag,
)

DEFAULT_CALLBACK_WAIT = "30 min"
"""Assumption: the wait for a callback that customers accept, unless the journey map gives another."""


class ExtraWait(StrictModel):
    """A fixed wait before a queue, in a part that always applies and a part that applies once per visit."""

    every_time_min: Duration = Field(
        0.0,
        alias="every_time",
        description="Extra wait each time that a customer comes to this queue.",
        examples=["30 s"],
    )
    once_per_visit_min: Duration = Field(
        0.0,
        alias="once_per_visit",
        description="Extra wait that a customer has only once per visit, at the first queue with this "
        "setting. At a later queue, the time that the customer has already spent on it is deducted.",
        examples=["5 min"],
    )


ExtraWaitForm = Annotated[
    Annotated[Duration, union_tag("text")] | Annotated[ExtraWait, union_tag("mapping")],
    discriminate_by_shape(
        "a duration is required", "for example 5 min or {once_per_visit: 5 min}", numbers_as_text=True
    ),
]


class Callback(StrictModel):
    """An offer to call waiting customers back when it is their turn, also known as a virtual queue."""

    after_min: Duration = Field(
        0.0,
        alias="after",
        description="Time in the queue after which a waiting customer is offered a callback.",
        examples=["1 min"],
    )
    probability: Share = Field(
        1.0, description="Probability that a customer accepts the offer of a callback.", examples=[0.6]
    )
    acceptable_wait: Distribution | None = Field(
        None,
        description="Time until the callback that customers find acceptable. A longer time lowers the "
        f"satisfaction score of the visit. By default, {DEFAULT_CALLBACK_WAIT}.",
        examples=[{"lognormal": {"median": "30 min", "sigma": 0.5}}],
    )

    def resolve_acceptable_wait(self, segment: str, need: str) -> Distribution:
        """Return the distribution of the acceptable time until a callback for one kind of customer."""
        if self.acceptable_wait is None:
            return Distribution.model_validate({"constant": DEFAULT_CALLBACK_WAIT})
        return self.acceptable_wait.resolve(segment, need)


class SpeedUp(StrictModel):
    """The queue length at which staff work faster, and their service times at that pace."""

    from_length: PositiveCount = Field(
        description="Staff work faster if at least this many other customers are waiting in the same queue "
        "when a service starts.",
        examples=[3],
    )
    time_factor: Factor = Field(
        description="Multiplier on the service time while the queue is long. For example, 0.8 means 20% "
        "shorter.",
        examples=[0.8],
    )


class WaitingArea(StrictModel):
    """A hall or waiting room whose space and seats are shared by the customers of several queues."""

    queues: Names = Field(
        description="Queues or line groups whose customers wait in this area.",
        examples=[["counter_line", "advice_line"]],
    )
    capacity: PositiveCount | None = Field(
        None,
        description="Maximum number of customers waiting in the area, seated or standing. A customer who "
        "would have to wait in a full area is turned away.",
        examples=[30],
    )
    seats: Count | None = Field(
        None,
        description="Number of seats in the area. The waiting condition `seated` applies only while a "
        "customer has a seat, and a free seat goes to the customer who has stood longest.",
        examples=[12],
    )

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        return (
            FieldConstraint(
                self.capacity is None and self.seats is None,
                "capacity or seats is required",
                "for example capacity: 30",
            ),
            FieldConstraint(
                self.capacity is not None and self.seats is not None and self.seats > self.capacity,
                "a waiting area cannot have more seats than its capacity",
                "raise capacity, which counts both seated and standing customers",
            ),
        )
