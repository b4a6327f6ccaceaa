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
    """Arrivals listed in a file. The row index, starting at 0, identifies each customer's random draws."""

    dates: tuple[date, ...]  # distinct dates in ascending order; empty if the file has no dates
    day: IntArray | None  # shape (rows,), index into ``dates``; None if the list applies to every day
    minute: FloatArray  # shape (rows,), minutes after midnight; negative on the eve of an overnight opening
    # Shape (rows,), index into the map's segments; None if the file has no such column.
    segment: IntArray | None
    need: IntArray | None  # shape (rows,), index into the map's needs; None if the file has no such column

    def on(self, hours: OpeningHours) -> Self:
        """Return a list of undated customer arrivals with times adjusted to a day's opening hours.

        With overnight hours, early-morning times move to the next day (1440 is added). This includes times
        after
        closing that are closer to closing than to the next opening; those customers find the branch closed.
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
        """Return the mean recorded arrivals per hour for the day of the week of a given date."""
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
        """A hashable value that is equal for two files with the same appointments."""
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
    """Log columns with each customer's observed wait and outcome, for comparison with the simulation."""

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
        description="Column with the date and time of arrival, or only the time if `day` gives the date.",
        examples=["arrived_at"],
    )
    day: Text | None = Field(
        None, description="Column with the date, if `time` has only the time of day.", examples=["date"]
    )
    date_order: DateOrder | None = Field(
        None,
        description="Order of day, month and year (`dmy`, `mdy` or `ymd`). Needed only if the dates are "
        "ambiguous.",
        examples=["dmy"],
    )
    segment: Text | None = Field(
        None,
        description="Column with the customer's segment. By default, segments are sampled from their shares.",
        examples=["segment"],
    )
    need: Text | None = Field(
        None,
        description="Column with the customer's need. By default, needs are sampled from their shares.",
        examples=["need"],
    )
    service: dict[Name, Text] | None = Field(
        None,
        description="For each touchpoint, the column with the duration of the customer's first service "
        "there, as a quantile of the service-time distribution (0.5 is the median). Durations in empty "
        "cells are sampled.",
        examples=[{"counter": "counter service"}],
    )
    instead: dict[Name, dict[Name, NeedShare]] | None = Field(
        None,
        description="For each recorded need, the shares of its customers who are reassigned to other needs. "
        "This is set automatically when an option changes the shares of the needs.",
        examples=[{"cash": {"coins": 0.3}}],
    )
    place: Text | None = Field(
        None, description="The branch to use, if the file covers several.", examples=["High Street"]
    )
    observed: ObservedColumns | None = Field(
        None,
        description="Columns with the observed wait in minutes and the observed outcome (`served`, "
        "`reneged`, …), for comparison with the simulation. Cells can be empty if the value is unknown.",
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
        description="Column with the date and time of the appointment. Times without a date repeat every "
        "day.",
        examples=["slot"],
    )
    day: Text | None = Field(
        None, description="Column with the date, if `time` has only the time of day.", examples=["date"]
    )
    segment: Text | None = Field(
        None,
        description="Column with the customer's segment. By default, segments are sampled from their shares.",
        examples=["segment"],
    )
    need: Text | None = Field(
        None,
        description="Column with the customer's need or, with `every`, the name of the need. By default, "
        "needs are sampled from their shares.",
        examples=["need"],
    )
    every_min: Annotated[PositiveDuration, Field(ge=1)] | None = Field(
        None,
        alias="every",
        description="Interval between appointment slots, as an alternative to a file. Starting at opening "
        "time, each server on duty at the booked customers' first queue (after any greeting) has one slot "
        "per interval.",
        examples=["1 h"],
    )
    taken: Share = Field(1.0, description="Share of the slots that are booked.", examples=[0.85])
    lateness: LatenessDistribution | None = Field(
        None,
        description="How late customers arrive for their appointment; negative values are early. This is a "
        "normal distribution without truncation. By default, customers are on time.",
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
        """The share of appointments or slots that go unused, because of no-shows or unbooked slots."""
        return self.no_show if self.taken == 1 else 1 - self.taken * (1 - self.no_show)


class LatenessDistribution(DistributionBase):
    """The distribution of how late customers arrive for their appointments."""

    normal: Lateness = Field(
        description="Normal distribution without truncation.", examples=[{"mean": "-2 min", "sd": "5 min"}]
    )


class Population(StrictModel):
    """A fixed population of customers who keep returning, such as machines that need repeated repair."""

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
        description="Workbook sheet to read. By default, the first sheet with a table, plus any sheets with "
        "further dates.",
        examples=["February"],
    )
    _grid: CountGrid | None = PrivateAttr(None)

    @property
    def grid(self) -> CountGrid | None:
        """The table of counts, or None until `load_journey` has read the file."""
        return self._grid


class Arrivals(StrictModel):
    """Customer arrivals, given as rates over the day or replayed from a log."""

    per_hour: PerHour | None = Field(
        None,
        description="Arrival rate in customers per hour, for all segments together. It can vary by time of "
        "day and by day. Rates outside the opening hours describe the demand if the branch were open.",
        examples=[40, {"09:00": 24, "12:00": 55, "14:00": 30}, {"mon-fri": {"09:00": 24}, "sat": 12}],
    )
    counts: CountsFile | None = Field(
        None,
        description="A table of arrival counts, as an alternative to `per_hour`. Dates in the table use "
        "their own counts, and other dates use the mean for their weekday.",
        examples=[{"file": "tickets.xlsx"}],
    )
    scale: NonNegative = Field(
        1.0,
        description="Multiplier on all arrivals. With recorded arrivals, 1.1 adds an extra customer a few "
        "minutes from every 10th recorded one.",
        examples=[1.2],
    )
    visit_frequency: Positive = Field(
        1.0,
        description="Multiplier on how often the same customers visit without an appointment. In a market "
        "simulation, a `scale` below 1 means that some customers lose their branch, whereas this key "
        "only makes their visits less frequent.",
        examples=[0.8],
    )
    day_factor: DayFactors | None = Field(
        None,
        description="Multipliers on the arrival rate, by day. All factors that match a date are multiplied "
        "together, and 0 closes the branch.",
        examples=[{"mon": 1.2, "sat, sun": 0.6, "10th or before": 2}],
    )
    day_of_week: DayFactors | None = Field(
        None, description="Alias for `day_factor`.", examples=[{"sat": 0.6}]
    )
    day_cv: NonNegative = Field(
        0.0,
        le=2,
        description="Day-to-day variation in the arrival rate, in addition to Poisson variation, as a "
        "coefficient of variation (standard deviation ÷ mean).",
        examples=[0.15],
    )
    steadiness: Annotated[PositiveCount, Field(le=100)] = Field(
        1,
        description="Regularity of arrivals, for example when a door admits customers one at a time. With 4, "
        "interarrival times have a coefficient of variation of 1 ÷ √4, half that of Poisson arrivals. "
        "Not supported in a market simulation.",
        examples=[4],
    )
    from_log: ArrivalLogFile | None = Field(
        None,
        description="Recorded arrivals to replay instead of using rates, from a file with one row per "
        "arrival.",
        examples=[{"file": "data/day.csv", "time": "arrived_at", "need": "need"}],
    )
    appointments: Appointments | None = Field(
        None,
        description="Customers with appointments, in addition to other arrivals, from a file with one row "
        "per appointment or from regular slots.",
        examples=[{"file": "data/booked.csv", "time": "slot"}],
    )
    population: Population | None = Field(
        None,
        description="A fixed population of customers who keep returning, in addition to other arrivals, "
        "such as machines that need repair. `back_after` is the time until they return, counting opening "
        "hours only.",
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
        """The overall multiplier on walk-in arrivals: ``scale`` times ``visit_frequency``."""
        return self.scale * self.visit_frequency

    @property
    def factors(self) -> dict[str, float]:
        """The multipliers on the arrival rate for particular days, such as ``mon-fri``."""
        return {**(self.day_of_week or {}), **(self.day_factor or {})}

    def factor_on(self, calendar: Calendar, day: date) -> float:
        """Return the combined day-specific multiplier on the arrival rate for a date.

        The overall ``scale`` is not included.
        """
        return math.prod(factor for key, factor in self.factors.items() if calendar.holds(key, day))

    def per_hour_on(self, calendar: Calendar, day: date, hours: OpeningHours) -> StepFunction:
        """Return a date's hourly arrival rate as a step function, with all multipliers applied.

        The multipliers are ``scale`` and the day factors.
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
