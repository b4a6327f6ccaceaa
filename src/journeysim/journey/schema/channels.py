"""Channels that stay open while the branch is closed, such as an app."""

from __future__ import annotations

from typing import Annotated

from pydantic import Field

from journeysim.journey.calendar.days import HoursByDay
from journeysim.journey.schema.demand import PerHour
from journeysim.journey.yaml.keys import Key
from journeysim.journey.yaml.scalars import StrictModel
from journeysim.language import gettext_noop


class Channel(StrictModel):
    """The longer hours of the touchpoints that name this `channel`. They must have no queue."""

    hours: Annotated[HoursByDay, Key(label=gettext_noop("opening hours of {name}"))] = Field(
        description="Hours in which the channel is open, besides the branch's. Staff keep their own hours.",
        examples=["00:00-24:00", {"mon-sat": "06:00-23:00"}],
    )
    out_of_hours_per_hour: PerHour | None = Field(
        None,
        description="Further arrivals per hour while only the channel is open. They have the needs that "
        "start in the channel.",
        examples=[0.5, {"00:00": 0.1, "07:00": 0.5, "17:00": 2}],
    )
