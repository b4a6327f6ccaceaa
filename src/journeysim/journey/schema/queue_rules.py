"""Optional queue rules of a journey map, such as extra waits, callbacks and shared waiting areas."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from pydantic import Discriminator, Field

from journeysim.journey.calendar.days import DayKey
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.yaml.keys import Key
from journeysim.journey.yaml.scalars import (
    TAG_PREFIX,
    Count,
    Duration,
    Factor,
    FieldConstraint,
    Names,
    PositiveCount,
    PositiveDuration,
    Share,
    StrictModel,
    TimeOfDay,
    discriminate_by_shape,
    is_duration,
    union_tag,
)

DEFAULT_CALLBACK_WAIT = "30 min"
"""Assumption: the wait for a callback that customers accept, unless the journey map gives another."""


class ExtraWait(StrictModel):
    """A fixed delay before customers can join a queue, either each time or once per visit.

    Both kinds of delay can be combined.
    """

    every_time_min: Duration = Field(
        0.0,
        alias="every_time",
        description="Delay each time a customer comes to this queue.",
        examples=["30 s"],
    )
    once_per_visit_min: Duration = Field(
        0.0,
        alias="once_per_visit",
        description="Delay that applies once per visit. Of several queues' delays, only the longest counts.",
        examples=["5 min"],
    )


ExtraWaitForm = Annotated[
    Annotated[Duration, union_tag("text")] | Annotated[ExtraWait, union_tag("mapping")],
    discriminate_by_shape(
        "a duration is required", "for example 5 min or {once_per_visit: 5 min}", numbers_as_text=True
    ),
]


class LastTicket(StrictModel):
    """A rule that a queue stops admitting customers a fixed time before the branch closes."""

    before_close_min: PositiveDuration = Field(
        alias="before_close",
        description="Time from the last ticket to closing.",
        examples=["30 min"],
    )


_LastTicketOfDay = Annotated[
    Annotated[TimeOfDay, union_tag("text")] | Annotated[LastTicket, union_tag("mapping")],
    discriminate_by_shape(
        "a time of day in the form HH:MM is required",
        "for example 16:30 or {before_close: 30 min}",
        numbers_as_text=True,
    ),
]


def _classify_limit(value: object) -> str:
    """Tell a ticket limit that differs by day from one that does not, such as ``{before_close: 30 min}``."""
    is_days = isinstance(value, dict) and value and "before_close" not in value
    # A duration under another key is a misspelling of before_close.
    has_duration = isinstance(value, dict) and any(map(is_duration, value.values()))
    return TAG_PREFIX + ("days" if is_days and not has_duration else "constant")


LastTicketForm = Annotated[
    Annotated[_LastTicketOfDay, union_tag("constant")]
    | Annotated[dict[DayKey, _LastTicketOfDay], union_tag("days")],
    Discriminator(_classify_limit),
]
TicketQuotaForm = Annotated[
    Annotated[PositiveCount, union_tag("constant")] | Annotated[dict[DayKey, Count], union_tag("days")],
    Discriminator(_classify_limit),
]


class Callback(StrictModel):
    """An offer to call waiting customers back when it is their turn, also known as a virtual queue."""

    after_min: Duration = Field(
        0.0,
        alias="after",
        description="Wait before a callback is offered.",
        examples=["1 min"],
    )
    probability: Share = Field(1.0, description="Probability of accepting a callback.", examples=[0.6])
    acceptable_wait: Distribution | None = Field(
        None,
        description="Acceptable wait for a callback, beyond which the visit score falls. "
        f"Default: {DEFAULT_CALLBACK_WAIT}.",
        examples=[{"lognormal": {"median": "30 min", "sigma": 0.5}}],
    )

    def resolve_acceptable_wait(self, segment: str, need: str) -> Distribution:
        """Return the distribution of how long a given type of customer will wait for a callback."""
        if self.acceptable_wait is None:
            return Distribution.model_validate({"constant": DEFAULT_CALLBACK_WAIT})
        return self.acceptable_wait.resolve(segment, need)


class SpeedUp(StrictModel):
    """A rule that makes staff serve customers faster when the queue is long."""

    from_length: PositiveCount = Field(
        description="Number still waiting in the queue, when a service starts, from which staff speed up.",
        examples=[3],
    )
    time_factor: Factor = Field(
        description="Multiplier on service times while the queue is long.",
        examples=[0.8],
    )


class WaitingArea(StrictModel):
    """A hall or waiting room whose space and seats are shared by the customers of several queues."""

    queues: Annotated[Names, Key("route", refers_to="queues")] = Field(
        description="Queues or line groups that share the area.",
        examples=[["counter_line", "advice_line"]],
    )
    capacity: Annotated[PositiveCount | None, Key("route")] = Field(
        None,
        description="Most customers waiting, seated or standing. Others who would have to wait are turned "
        "away.",
        examples=[30],
    )
    seats: Count | None = Field(
        None,
        description="Number of seats, which make a wait feel shorter. A free seat goes to whoever has "
        "waited longest.",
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
