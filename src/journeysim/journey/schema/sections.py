"""The top-level keys of a journey map, which define its format, and its recorded and measured figures.

The keys, defaults, bounds, descriptions and examples in this module and those it imports are the single
source for `journeysim check`, the JSON Schema and the reference documentation. Consistency between values,
such as shares that sum to 1 or queues that are served, is checked in `journeysim.journey.checks.check`.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated, Any, Literal

from pydantic import Field

from journeysim.journey.calendar.days import DayKeys, DayName, HoursByDay
from journeysim.journey.schema.channels import Channel
from journeysim.journey.schema.customers import Need, Segment
from journeysim.journey.schema.demand import ArrivalLogFile, Arrivals
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.limitations import Limitation
from journeysim.journey.schema.queue_rules import WaitingArea
from journeysim.journey.schema.servers import Roster, StaffGroup
from journeysim.journey.schema.shift_work import Shift, WorkRules
from journeysim.journey.schema.touchpoints import CaseOutcome, Queue, Touchpoint
from journeysim.journey.schema.wording import Labels, Words
from journeysim.journey.yaml.keys import Key
from journeysim.journey.yaml.scalars import (
    MAX_KINDS,
    Duration,
    FieldConstraint,
    Id,
    Number,
    PositiveDuration,
    Share,
    StrictModel,
    Text,
    Trust,
)
from journeysim.language import Language, gettext_noop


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


class JourneySections(StrictModel):
    """The keys of a map. Only the subclass `Journey` has instances."""

    name: Annotated[Text, Field(min_length=1), Key("description")] = Field(
        alias="journey", description="Name of the branch or journey.", examples=["City branch"]
    )
    description: Annotated[Text, Key("description")] = Field(
        "",
        description="A short description of the map.",
        examples=["A walk-in branch with counters and advisers."],
    )
    currency: Annotated[Text, Key("description")] = Field(
        "", description="Currency of all amounts in the map.", examples=["CNY"]
    )
    language: Annotated[Language, Key("description")] = Field(
        "en", description="Language of results, reports and drawings.", examples=["zh"]
    )
    country: Text = Field(
        "",
        description="Code of the country or region, such as `DE-BY`. It defines the days `holiday` (public "
        "and bank holidays) and `working weekend` (official working Saturdays and Sundays).",
        examples=["CN", "DE-BY"],
    )
    day_types: dict[DayName, DayKeys] = Field(
        {},
        max_length=200,
        description="Names for special days, usable wherever a setting varies by day. `10th or before` "
        "moves earlier if the 10th is a weekend or holiday.",
        examples=[{"pay day": ["10th or before", "25th or before"], "holiday": ["2027-01-01"]}],
    )
    hours: Annotated[
        HoursByDay,
        Key(label=gettext_noop("opening hours"), entry_labels={"*": gettext_noop("opening hours {days}")}),
    ] = Field(
        description="Opening hours. The branch is closed on unlisted days. Default: `{mon-fri: "
        "09:00-17:00}`.",
        examples=["09:00-17:00", {"mon-fri": "08:30-17:30", "sat": "09:00-13:00"}],
    )
    channels: dict[Id, Channel] = Field(
        {},
        max_length=50,
        description="Channels that are also open while the branch is closed.",
        examples=[{"app": {"hours": "00:00-24:00", "out_of_hours_per_hour": 0.5}}],
    )
    segments: Annotated[
        dict[Id, Segment], Key("unordered", entry_labels={"*": gettext_noop("segment {name}")})
    ] = Field(
        min_length=1,
        max_length=MAX_KINDS,
        description="Customer segments. Default: one, named `customers`.",
        examples=[{"regular": {"share": 0.9}, "vip": {"share": 0.1}}],
    )
    needs: Annotated[dict[Id, Need], Key("unordered", entry_labels={"*": gettext_noop("need {name}")})] = (
        Field(
            min_length=1,
            max_length=MAX_KINDS,
            description="What customers come for. Default: one need, named `visit`.",
            examples=[{"cash": {"share": 1, "start": "welcome"}}],
        )
    )
    arrivals: Annotated[Arrivals, Key(label=gettext_noop("arrivals"))] = Field(
        description="When customers arrive, or simply a rate such as `12 per hour`. A map without arrivals "
        "can only be drawn.",
        examples=[{"per_hour": {"09:00": 24, "12:00": 55}}],
    )
    staff: Annotated[dict[Id, StaffGroup], Key(entry_labels={"*": gettext_noop("staff group {name}")})] = (
        Field(
            {},
            max_length=500,
            description="Groups of interchangeable employees or machines. `clerks: 2` is short for `clerks: "
            "{count: 2}`.",
            examples=[{"tellers": {"count": 3, "serves": ["line"]}}],
        )
    )
    working_time_rules: WorkRules = Field(
        WorkRules(),
        description="Rules for employees who are listed by name.",
        examples=[{"rest": "12 h"}],
    )
    queues: Annotated[dict[Id, Queue], Key(entry_labels={"*": gettext_noop("queue {name}")})] = Field(
        {},
        max_length=500,
        description="Queues that have settings of their own.",
        examples=[{"counter_line": {}}],
    )
    waiting_areas: dict[Id, WaitingArea] = Field(
        {},
        max_length=500,
        description="Halls whose space and seats several queues share.",
        examples=[{"hall": {"queues": ["counter_line", "advice_line"], "capacity": 30, "seats": 12}}],
    )
    touchpoints: Annotated[dict[Id, Touchpoint], Key(entry_labels={"*": gettext_noop("step {name}")})] = (
        Field(
            min_length=1,
            max_length=500,
            description="The steps of the journey.",
            examples=[{"counter": {"stage": "Transact", "service_time": {"constant": "5 min"}}}],
        )
    )
    patience: Annotated[Distribution | None, Key("exponential", label=gettext_noop("patience"))] = Field(
        None,
        description="Patience of segments that have none of their own.",
        examples=[{"exponential": {"mean": "20 min"}}],
    )
    margin_per_year: Annotated[Number | None, Key(label=gettext_noop("annual margin"))] = Field(
        None, description="Annual margin of segments that have none of their own.", examples=[300]
    )
    outcomes: Annotated[dict[Id, CaseOutcome], Key("unordered")] = Field(
        {},
        max_length=50,
        description="The ways in which a case can end.",
        examples=[{"signed": {"kind": "success", "value": 1800}, "declined": {"kind": "loss"}}],
    )
    recorded: RecordedDays | None = Field(
        None,
        description="Real arrivals and rosters, which are replayed unless a scenario changes something that "
        "they cannot reflect, such as longer hours.",
        examples=[{"arrivals": {"from_log": {"file": "data/day.csv", "time": "arrived_at"}}}],
    )
    assumed: tuple[Literal["margin_per_year", "arrivals", "service"], ...] = Field(
        ("arrivals", "service"),
        description="Inputs that are guessed, and therefore sampled in each replication of a market. "
        "Default: service times, and arrivals unless they come from data.",
        examples=[["margin_per_year", "arrivals", "service"]],
    )
    guesses: Annotated[dict[str, Any], Key("display")] = Field(
        {},
        description="Values that `new` guessed, by path. Results are called an illustration until each is "
        "changed in the map or deleted here.",
        examples=[{"staff.tellers.count": 3}],
    )
    validation_status: Trust | None = Field(
        None,
        description="How reliable the map proved against records. `fit` writes it, and every run reports it.",
        examples=["today"],
    )
    limitations: tuple[Limitation, ...] = Field(
        (),
        description="Patterns that `fit` found in the records and the map cannot reproduce. Runs warn of "
        "them.",
        examples=[["shared-servers"]],
    )
    observed_satisfaction: Share | None = Field(
        None,
        description="Share of satisfied customers in the branch's own ratings, which `fit` records for "
        "comparison.",
        examples=[0.96],
    )
    measured: Annotated[dict[Id, TouchpointMeasurements], Key(refers_to="touchpoints")] = Field(
        {},
        description="Real figures by touchpoint. `check` and `run` compare the simulation with them and "
        "suggest causes of differences.",
        examples=[{"counter": {"wait": "7 min"}}],
    )
    words: Annotated[dict[Language, Words], Key("display")] = Field(
        {},
        description="Replacements for the vocabulary of a bank, by language.",
        examples=[{"en": {"place": "clinic", "customer": "patient", "staff": "nurse"}}],
    )
    labels: Annotated[dict[Language, Labels], Key("display")] = Field(
        {},
        description="Text to display in place of the map's names, by language.",
        examples=[{"zh": {"names": {"counter": "柜台"}}}],
    )
