"""The ``arrivals`` section of a map: arrival rates, recorded arrivals, appointments and populations."""

from __future__ import annotations

import math
from collections.abc import Hashable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import date
from functools import cached_property
from typing import Annotated, Self

import numpy as np
from pydantic import Field, PrivateAttr

from journeysim.journey.calendar.days import Calendar, DayKey, OpeningHours, StepFunction, get_value_for_date
from journeysim.journey.schema.distributions import Distribution, DistributionBase, Lateness
from journeysim.journey.yaml.scalars import (
    NO_WORDS,
    FieldConstraint,
    Name,
    NonNegative,
    Positive,
    PositiveCount,
    PositiveDuration,
    Share,
    StrictModel,
    Text,
    TimeOfDay,
    discriminate_by_shape,
    union_tag,
)
from journeysim.language import gettext_noop
from journeysim.tables import CountGrid, DateOrder
from journeysim.units import MINUTES_PER_DAY, FloatArray, IntArray


@dataclass(frozen=True, eq=False)
class ListedArrivals:
    """Customer arrivals listed in a file, one per row.

    The row index, starting at 0, identifies each customer's random draws.
    """

    dates: tuple[date, ...]  # distinct dates in ascending order; empty if the file has no dates
    day: IntArray | None  # shape (rows,), index into ``dates``; None if the list applies to every day
    minute: FloatArray  # shape (rows,), minutes after midnight; negative on the eve of an overnight opening
    # Shape (rows,), index into the map's segments; None if the file has no such column.
    segment: IntArray | None
    need: IntArray | None  # shape (rows,), index into the map's needs; None if the file has no such column

    def on(self, hours: OpeningHours) -> Self:
        """Move arrivals after midnight to the end of the working day, if the branch is open overnight.

        Early-morning times move to the next day (1440 is added). This includes times after closing that are
        closer to closing than to the next opening; those customers find the branch closed.
        """
        if hours.close_min <= MINUTES_PER_DAY:
            return self
        night = self.minute < hours.nearer_to_opening_min - MINUTES_PER_DAY
        return replace(self, minute=self.minute + MINUTES_PER_DAY * night)


@dataclass(frozen=True, eq=False)
class RecordedArrivals(ListedArrivals):
    """Arrivals read from a log, with any observed waits, outcomes and service times."""

    day: IntArray
    # Shape (rows,), in minutes, NaN if not recorded; None if the log has no such column.
    observed_wait_min: FloatArray | None
    # For each row, an outcome as in the steps table, or "" if not recorded; None if there is no such column.
    observed_outcome: tuple[str, ...] | None
    # For each touchpoint, the duration of the customer's first service there as a quantile of the
    # service-time distribution, shape (rows,). Durations that are NaN or missing are sampled.
    service: Mapping[str, FloatArray] = field(default_factory=dict)

    def dates_like(self, day: date) -> tuple[int, ...]:
        """Return the indices of the recorded dates that fall on the same weekday as ``day``."""
        return tuple(place for place, known in enumerate(self.dates) if known.weekday() == day.weekday())

    def per_hour_on(self, day: date) -> StepFunction:
        """Return the mean hourly arrivals on the recorded days that have the same weekday as ``day``."""
        if day.weekday() not in self._per_hour_cache:
            same_weekday = self.dates_like(day)
            hours = (self.minute[np.isin(self.day, same_weekday)] // 60).astype(np.int64)
            counts = np.bincount(hours[hours >= 0], minlength=1) / max(len(same_weekday), 1)
            self._per_hour_cache[day.weekday()] = tuple(
                (60 * hour, float(n)) for hour, n in enumerate(counts)
            )
        return self._per_hour_cache[day.weekday()]

    @cached_property
    def _per_hour_cache(self) -> dict[int, StepFunction]:
        return {}


@dataclass(frozen=True, eq=False)
class BookedArrivals(ListedArrivals):
    """Appointments read from a file. Appointments without dates repeat every day."""

    @cached_property
    def content(self) -> Hashable:
        """A hashable key for testing whether two files list the same appointments."""
        columns = (self.day, self.minute, self.segment, self.need)
        return self.dates, *(None if column is None else column.tobytes() for column in columns)


NeedShare = Annotated[
    Annotated[Share, union_tag("number")]
    | Annotated[dict[Name, Share], Field(min_length=1), union_tag("mapping")],
    discriminate_by_shape(
        "either one share or a share for each segment is required",
        "for example {regular: 0.7, vip: 0.4}",
        words=NO_WORDS,
    ),
]


class ObservedColumns(StrictModel):
    """The arrival log's columns that record each customer's real wait and how that wait ended.

    They are used for comparison with the simulation.
    """

    wait: Text | None = Field(
        None, description="Column with the observed wait, in minutes.", examples=["wait_min"]
    )
    outcome: Text | None = Field(
        None,
        description="Column with the observed outcome, using the values of the steps table (`served`, "
        "`reneged`, …).",
        examples=["outcome"],
    )


class ArrivalLogFile(StrictModel):
    """A log of recorded arrivals, with one row per customer."""

    file: Text = Field(description="CSV, Excel or Parquet file.", examples=["data/day.csv"])
    time: Text = Field(
        description="Column with each customer's date and time of arrival, or only the time if a separate "
        "`day` column has the date.",
        examples=["arrived_at"],
    )
    day: Text | None = Field(
        None,
        description="Column with the date, needed if the `time` column has only the time of day.",
        examples=["date"],
    )
    date_order: DateOrder | None = Field(
        None,
        description="Order of day, month and year in the file's dates (`dmy`, `mdy` or `ymd`). `date_order` "
        "is needed only if the dates in the file are ambiguous.",
        examples=["dmy"],
    )
    segment: Text | None = Field(
        None,
        description="Heading of the file's column that gives each customer's segment. Without a `segment` "
        "column, customers are assigned to segments at random, using the shares in the journey map.",
        examples=["segment"],
    )
    need: Text | None = Field(
        None,
        description="Column with each customer's type of request. Without a `need` column, each customer "
        "gets a random type of request, using the shares in the journey map.",
        examples=["need"],
    )
    service: dict[Name, Text] | None = Field(
        None,
        description="The columns that contain the customers' real service times, one column per touchpoint. "
        "If a customer is served at one touchpoint several times, the file sets the length of only the first "
        "service. In the file of arrivals, give each service time as its rank among all service times, from "
        "0 (shortest) to 1 (longest), not in minutes. A rank of 0.9 means that the service took longer than "
        "90% of all services at that touchpoint. A service time that is left blank in the file of arrivals "
        "is drawn at random.",
        examples=[{"counter": "counter service"}],
    )
    instead: dict[Name, dict[Name, NeedShare]] | None = Field(
        None,
        description="Changes what some customers in a file of real arrivals come for, to simulate a "
        "different mix of requests. With `{cash: {coins: 0.3}}`, the simulation turns 30% of the recorded "
        "`cash` requests into `coins` requests. You rarely need to write `instead` yourself, because "
        "journeysim fills it in when a what-if option changes the mix of request types.",
        examples=[{"cash": {"coins": 0.3}}],
    )
    place: Text | None = Field(
        None,
        description="Name of the branch whose rows to use, if the file covers several branches.",
        examples=["High Street"],
    )
    observed: ObservedColumns | None = Field(
        None,
        description="Columns with each customer's real wait in minutes and how that wait ended (`served`, "
        "`reneged`, …), for comparison with the simulation. Leave a cell in the `observed` columns empty if "
        "its value is unknown.",
        examples=[{"wait": "wait_min", "outcome": "outcome"}],
    )


class Appointments(StrictModel):
    """Customers with appointments, in addition to walk-ins, from a file or from regular time slots."""

    file: Text | None = Field(
        None,
        description="CSV, Excel or Parquet file.",
        examples=["data/booked.csv"],
    )
    time: Text | None = Field(
        None,
        description="Column with the date and time of each appointment. An appointment with a time but no "
        "date is repeated every day.",
        examples=["slot"],
    )
    day: Text | None = Field(
        None,
        description="Column with the date, needed if the `time` column has only the time of day.",
        examples=["date"],
    )
    segment: Text | None = Field(
        None,
        description="Heading of the file's column that gives each customer's segment. Without a `segment` "
        "column, customers are assigned to segments at random, using the shares in the journey map.",
        examples=["segment"],
    )
    need: Text | None = Field(
        None,
        description="Column with each customer's type of request. If you have no file of appointments, "
        "`need` names what all booked customers come for, as in `need: advice`. Without `need`, each "
        "appointment gets a random type of request, using the shares in the journey map.",
        examples=["need"],
    )
    every_min: Annotated[PositiveDuration, Field(ge=1)] | None = Field(
        None,
        alias="every",
        description="Interval between regular appointment slots, as an alternative to a file of "
        "appointments. Regular appointment slots start at opening time. At each appointment time, one "
        "customer can book with each employee on duty. The employees who take appointments are those who "
        "serve the first queue of the visit. A greeter's queue does not count as the first queue of a visit.",
        examples=["1 h"],
    )
    taken: Share = Field(
        1.0, description="Share of the regular appointment slots that are booked.", examples=[0.85]
    )
    lateness: LatenessDistribution | None = Field(
        None,
        description="How late customers arrive for their appointments, as a normal distribution in which "
        "negative values mean early. By default, customers arrive exactly on time for their appointments.",
        examples=[{"normal": {"mean": "-2 min", "sd": "5 min"}}],
    )
    no_show: Share = Field(
        0.0, description="Share of the booked customers who do not turn up.", examples=[0.1]
    )

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        has_file = self.file is not None
        return (
            FieldConstraint(
                has_file != (self.every_min is None),
                "exactly one of the keys file and every is required",
                "for example every: 1 h",
            ),
            FieldConstraint(
                has_file != (self.time is not None),
                "the keys file and time must be used together",
                "set time to the name of the column with the appointment times",
            ),
        )

    @property
    def missing(self) -> float:
        """The share of appointment slots that are either not booked or booked by a no-show."""
        return self.no_show if self.taken == 1 else 1 - self.taken * (1 - self.no_show)


class LatenessDistribution(DistributionBase):
    """The distribution of how late customers arrive for their appointments."""

    normal: Lateness = Field(
        description="Normal distribution without truncation.", examples=[{"mean": "-2 min", "sd": "5 min"}]
    )


class Population(StrictModel):
    """A fixed set of customers who return again and again (a finite-source queueing model).

    Machines that need repeated repair are an example.
    """

    count: Annotated[PositiveCount, Field(le=1000)] = Field(
        description="Size of the population, counting customers both in the branch and away.", examples=[10]
    )
    back_after: Distribution = Field(
        description="Time from leaving until the next visit, counting opening hours only.",
        examples=[{"exponential": {"mean": "5 h"}}],
    )


_NUMBERS_HINT = gettext_noop("for example {09:00: 24, 12:00: 55}")
PerHourOfDay = Annotated[
    Annotated[NonNegative, union_tag("number")]
    | Annotated[dict[TimeOfDay, NonNegative], union_tag("mapping")],
    discriminate_by_shape(
        "either one number or a number for each time of day is required", _NUMBERS_HINT, words=NO_WORDS
    ),
]
PerHour = Annotated[
    Annotated[NonNegative, union_tag("number")]
    | Annotated[dict[TimeOfDay, NonNegative], union_tag("mapping")]
    | Annotated[dict[DayKey, PerHourOfDay], union_tag("days")],
    discriminate_by_shape(
        "either one number or a number for each time of day is required",
        _NUMBERS_HINT,
        by_day=True,
        words=NO_WORDS,
    ),
]
DayFactors = dict[DayKey, NonNegative]


class CountsFile(StrictModel):
    """A table of arrival counts by time and day, such as an export from a ticket machine."""

    file: Text = Field(
        description="Excel or CSV file with times of day in the rows and weekdays or dates in the columns, "
        "or vice versa.",
        examples=["tickets.xlsx"],
    )
    sheet: Text | None = Field(
        None,
        description="Sheet of the Excel workbook that contains the staff roster. By default, the roster is "
        "read from the first sheet that contains a table.",
        examples=["February"],
    )
    _grid: CountGrid | None = PrivateAttr(None)

    @property
    def grid(self) -> CountGrid | None:
        """The customer counts by date and time, or None until `load_journey` has read the file."""
        return self._grid


class Arrivals(StrictModel):
    """Customer arrivals, given as rates over the day or replayed from a log."""

    per_hour: PerHour | None = Field(
        None,
        description="Number of customers who arrive per hour, over all customer segments. The arrival rate "
        "can vary by time of day and by day. You can also give arrival rates outside opening hours, to say "
        "how many customers would come if the branch were open.",
        examples=[40, {"09:00": 24, "12:00": 55, "14:00": 30}, {"mon-fri": {"09:00": 24}, "sat": 12}],
    )
    counts: CountsFile | None = Field(
        None,
        description="A spreadsheet of counted customer arrivals, as an alternative to `per_hour`. A "
        "simulated date that is missing from the spreadsheet of arrival counts uses the mean counts for its "
        "weekday.",
        examples=[{"file": "tickets.xlsx"}],
    )
    scale: NonNegative = Field(
        1.0,
        description="Multiplier on the number of arriving customers. If the arrivals come from a real log, a "
        "multiplier of 1.1 adds one extra customer for every 10 real ones. To keep the real peaks in demand, "
        "each extra customer arrives within a few minutes of a real one. In a market, a value below 1 has a "
        "second meaning: the missing customers have lost their branch, and are more likely to churn.",
        examples=[1.2],
    )
    visit_frequency: Positive = Field(
        1.0,
        description="Multiplier on how often each customer visits the branch without an appointment (1 means "
        "no change). With `visit_frequency: 0.8`, every customer of the bank visits 20% less often. To make "
        "20% of the bank's customers stop visiting altogether, use `arrivals.volume_factor: 0.8`. In a "
        "scenario without a `market` section, `visit_frequency` and `arrivals.volume_factor` have the same "
        "effect on walk-in visits.",
        examples=[0.8],
    )
    day_factor: DayFactors | None = Field(
        None,
        description="Multipliers on the arrival rate for particular days, such as weekdays or dates in the "
        "month. If several entries of `day_factor` match a date, they are multiplied together. A "
        "`day_factor` of 0 closes the branch on that day.",
        examples=[{"mon": 1.2, "sat, sun": 0.6, "10th or before": 2}],
    )
    day_of_week: DayFactors | None = Field(
        None, description="Alias for `day_factor`.", examples=[{"sat": 0.6}]
    )
    day_cv: NonNegative = Field(
        0.0,
        le=2,
        description="How much the arrival rate varies at random from day to day (standard deviation ÷ mean). "
        "Busy and quiet days add to the variation that random (Poisson) arrivals already have.",
        examples=[0.15],
    )
    steadiness: Annotated[PositiveCount, Field(le=100)] = Field(
        1,
        description="How evenly spaced the arrivals are, from 1 (purely random) to 100 (almost regular). "
        "Arrivals are more even if, for example, a door admits customers one at a time. With `steadiness: "
        "4`, the times between arrivals vary half as much (1 ÷ √4) as with purely random (Poisson) arrivals. "
        "A scenario with a `market` section cannot use evenly spaced arrivals.",
        examples=[4],
    )
    from_log: ArrivalLogFile | None = Field(
        None,
        description="A file of real customer arrivals, one per row, to replay instead of generating random "
        "arrivals.",
        examples=[{"file": "data/day.csv", "time": "arrived_at", "need": "need"}],
    )
    appointments: Appointments | None = Field(
        None,
        description="Customers who come by appointment, in addition to walk-in customers. Appointments can "
        "come from a file with one row per appointment, or from regular time slots.",
        examples=[{"file": "data/booked.csv", "time": "slot"}],
    )
    population: Population | None = Field(
        None,
        description="A fixed group of regular customers who keep coming back, in addition to all other "
        "arrivals. Each regular customer returns a while after leaving, and `back_after` sets how long, "
        "counting only opening hours.",
        examples=[{"count": 10, "back_after": {"exponential": {"mean": "5 h"}}}],
    )
    _recorded: RecordedArrivals | None = PrivateAttr(None)
    _booked: BookedArrivals | None = PrivateAttr(None)
    _warnings: tuple[str, ...] = PrivateAttr(())

    @property
    def recorded(self) -> RecordedArrivals | None:
        """The recorded arrivals, or None if the map uses arrival rates."""
        return self._recorded

    @property
    def doubts(self) -> tuple[str, ...]:
        """Warnings about faulty rows in the arrival log, and how those rows were handled."""
        return self._warnings

    @property
    def booked(self) -> BookedArrivals | None:
        """The appointments read from a file, or None if the map has no appointments file."""
        return self._booked

    @property
    def total_scale(self) -> float:
        """The overall multiplier on the arrival rate of customers without an appointment.

        It is ``scale`` times ``visit_frequency``.
        """
        return self.scale * self.visit_frequency

    @property
    def factors(self) -> dict[str, float]:
        """The multipliers on the arrival rate for particular days, such as ``mon-fri``."""
        return {**(self.day_of_week or {}), **(self.day_factor or {})}

    def factor_on(self, calendar: Calendar, day: date) -> float:
        """Return the product of the arrival rate multipliers that apply to a date, such as a pay day's.

        The overall ``scale`` is not included.
        """
        return math.prod(factor for key, factor in self.factors.items() if calendar.holds(key, day))

    def per_hour_on(self, calendar: Calendar, day: date, hours: OpeningHours) -> StepFunction:
        """Return the arrival rate per hour throughout a date, as a step function of time.

        The rate includes ``scale`` and the day factors.
        """
        factor = self.factor_on(calendar, day)
        if self.counts is not None and self.counts.grid is not None:
            steps = self.counts.grid.per_hour_on(day)
        elif self.recorded is not None:
            steps = self.recorded.per_hour_on(day)
        else:
            steps = hours.steps(get_value_for_date(self.per_hour, calendar, day))
        # No customers arrive while the branch is closed between opening periods.
        return hours.while_open(tuple((minute, rate * self.total_scale * factor) for minute, rate in steps))
