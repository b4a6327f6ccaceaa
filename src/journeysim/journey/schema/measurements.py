"""The ``recorded`` and ``measured`` sections of a map, which hold what a bank has observed."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from pydantic import Field

from journeysim.journey.schema.demand import ArrivalLogFile
from journeysim.journey.schema.servers import Roster
from journeysim.journey.schema.shift_work import Shift
from journeysim.journey.yaml.keys import Key
from journeysim.journey.yaml.scalars import (
    Duration,
    FieldConstraint,
    Id,
    PositiveDuration,
    Share,
    StrictModel,
)


class RecordedArrivalsSection(StrictModel):
    """The section of a journey map that names the log of historical customer arrivals."""

    from_log: ArrivalLogFile = Field(
        description="Arrival log, with the same keys as under `arrivals`.",
        examples=[{"file": "data/day.csv", "time": "arrived_at"}],
    )


class RecordedRosterSection(StrictModel):
    """A recorded roster says how many employees of a staff group were on duty at the real branch."""

    count: Roster = Field(
        description="Number really on duty, or a roster file.",
        examples=[{"file": "data/agents.csv", "day": "date", "time": "from", "count": "agents"}],
    )
    usual: Roster | None = Field(
        None,
        description="Typical number on duty. The real roster is replayed only while the group's `count` "
        "equals it.",
        examples=[{"09:00": 2, "12:00": 3}],
    )
    shifts: Annotated[dict[Id, Shift], Field(min_length=1, max_length=200)] | None = Field(
        None,
        description="Typical shifts, instead of `usual`.",
        examples=[{"full day": {"people": 4, "on": "mon-fri"}}],
    )


class RecordedDays(StrictModel):
    """The historical arrivals and staff rosters to which a journey map was fitted.

    They can be replayed instead of a typical day.
    """

    arrivals: RecordedArrivalsSection = Field(
        description="The file of real arrivals.",
        examples=[{"from_log": {"file": "data/day.csv", "time": "arrived_at"}}],
    )
    staff: Annotated[dict[Id, RecordedRosterSection], Key(refers_to="staff")] = Field(
        {},
        description="Each group's real roster. Groups without one follow the map's `staff`.",
        examples=[{"tellers": {"count": {"file": "data/agents.csv", "day": "date"}}}],
    )


class ServedWithin(StrictModel):
    """A service level: the share of customers who were served within a given wait."""

    share: Share = Field(description="Share of all customers who came to the queue.", examples=[0.85])
    within_min: PositiveDuration = Field(
        alias="within", description="Target wait for the service level.", examples=["10 min"]
    )


class TouchpointMeasurements(StrictModel):
    """Waits, service level and abandonment rate that were measured at a real touchpoint."""

    wait_min: Duration | None = Field(
        None,
        alias="wait",
        description="Mean wait, including customers served immediately.",
        examples=["7 min"],
    )
    served: ServedWithin | None = Field(
        None,
        description="Service level, over all customers.",
        examples=[{"share": 0.85, "within": "10 min"}],
    )
    gave_up: Share | None = Field(
        None,
        description="Share of all customers who abandoned the queue.",
        examples=[0.05],
    )

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        is_empty = self.wait_min is None and self.served is None and self.gave_up is None
        return (
            FieldConstraint(is_empty, "wait, served or gave_up is required", "for example {wait: 7 min}"),
        )
