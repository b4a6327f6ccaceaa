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
from journeysim.journey.schema.distributions import Distribution, Lateness
from journeysim.journey.yaml.keys import Key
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
from journeysim.tables.cell_dates import DateOrder
from journeysim.tables.grids.count_tables import CountGrid
from journeysim.utils.identity_key import EqualByContent
from journeysim.utils.units import MINUTES_PER_DAY, FloatArray, IntArray


@dataclass(frozen=True, eq=False)
class ListedArrivals(EqualByContent):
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
        description="Column with the time of arrival, and the date unless `day` has it.",
        examples=["arrived_at"],
    )
    day: Text | None = Field(
        None,
        description="Column with the date.",
        examples=["date"],
    )
    date_order: DateOrder | None = Field(
        None,
        description="Order of ambiguous dates: `dmy`, `mdy` or `ymd`.",
        examples=["dmy"],
    )
    segment: Text | None = Field(
        None,
        description="Column with the segment. Default: drawn from the map's shares.",
        examples=["segment"],
    )
    need: Text | None = Field(
        None,
        description="Column with the need. Default: drawn from the map's shares.",
        examples=["need"],
    )
    service: Annotated[dict[Name, Text] | None, Key(refers_to="touchpoints")] = Field(
        None,
        description="For each touchpoint, the column with the length of the first service there, as a rank "
        "from 0 (shortest) to 1 (longest), not in minutes. Blanks are drawn at random.",
        examples=[{"counter": "counter service"}],
    )
    instead: dict[Name, dict[Name, NeedShare]] | None = Field(
        None,
        description="Shares of recorded needs to turn into other needs. It is filled in automatically when "
        "an option changes the mix.",
        examples=[{"cash": {"coins": 0.3}}],
    )
    place: Text | None = Field(
        None,
        description="Branch to read, if the file covers several.",
        examples=["High Street"],
    )
    observed: ObservedColumns | None = Field(
        None,
        description="Columns with the real wait in minutes and its outcome (`served`, `reneged`, …), for "
        "comparison. Leave unknown cells empty.",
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
        description="Column with the appointment's time. Without a date, it repeats daily.",
        examples=["slot"],
    )
    day: Text | None = Field(
        None,
        description="Column with the date.",
        examples=["date"],
    )
    segment: Text | None = Field(
        None,
        description="Column with the segment or, without a file, the segment itself. Default: drawn from "
        "the map's shares.",
        examples=["segment"],
    )
    need: Text | None = Field(
        None,
        description="Column with the need or, without a file, the need itself. Default: drawn from the "
        "map's shares.",
        examples=["need"],
    )
    every_min: Annotated[PositiveDuration, Field(ge=1)] | None = Field(
        None,
        alias="every",
        description="Interval between slots from opening time, instead of a file. Each employee on duty at "
        "the visit's first queue (other than a greeter's) offers one booking per slot.",
        examples=["1 h"],
    )
    per_day: Annotated[PositiveCount, Field(le=10_000)] | None = Field(
        None,
        description="Fixed number of slots on each open day, instead of a file or `every`. They are spread "
        "evenly and end by closing time, whoever is on duty.",
        examples=[24],
    )
    taken: Share = Field(1.0, description="Share of slots booked.", examples=[0.85])
    lateness: LatenessDistribution | None = Field(
        None,
        description="Lateness of arrival, negative if early. Default: punctual.",
        examples=[{"normal": {"mean": "-2 min", "sd": "5 min"}}],
    )
    no_show: Share = Field(0.0, description="Share of booked customers who stay away.", examples=[0.1])

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        has_file = self.file is not None
        return (
            FieldConstraint(
                sum(key is not None for key in (self.file, self.every_min, self.per_day)) != 1,
                "exactly one of the keys file, every and per_day is required",
                "for example every: 1 h",
            ),
            FieldConstraint(
                has_file != (self.time is not None),
                "the keys file and time must be used together",
                "set time to the name of the column with the appointment times",
            ),
        )

    @property
    def has_slots(self) -> bool:
        """Whether the appointments are regular slots, and not the rows of a file."""
        return self.file is None

    def list_slot_times(self, hours: OpeningHours) -> FloatArray:
        """Return the minutes at which slots begin. All end by closing time, including a midday closure.

        The slots of ``per_day`` divide the opening hours equally. With a midday closure, each part of the day
        gets a whole number of them, in proportion to its length.
        """
        if (every := self.every_min) is not None:
            times = [np.arange(opens, closes - every + 1, every) for opens, closes in hours.spans]
        else:
            open_min = np.cumsum([0, *(closes - opens for opens, closes in hours.spans)])
            due = (self.per_day or 0) * open_min / open_min[-1]
            counts = np.diff(np.floor(due + 0.5))
            times = [
                np.linspace(opens, closes, int(count), endpoint=False)
                for (opens, closes), count in zip(hours.spans, counts, strict=True)
            ]
        return np.concatenate(times).astype(np.float64)

    @property
    def missing(self) -> float:
        """The share of appointment slots that are either not booked or booked by a no-show."""
        return self.no_show if self.taken == 1 else 1 - self.taken * (1 - self.no_show)


class LatenessDistribution(Distribution):
    """The distribution of how late customers arrive for their appointments."""

    normal: Lateness | None = Field(  # type: ignore[assignment]  # only lateness can be negative
        None,
        description="Normal distribution without truncation.",
        examples=[{"mean": "-2 min", "sd": "5 min"}],
    )


class Population(StrictModel):
    """A fixed set of customers who return again and again (a finite-source queueing model).

    Machines that need repeated repair are an example.
    """

    count: Annotated[PositiveCount, Field(le=1000)] = Field(
        description="Size of the population, counting customers both in the branch and away.", examples=[10]
    )
    back_after: Annotated[Distribution, Key("exponential")] = Field(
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
PerDay = Annotated[
    Annotated[NonNegative, union_tag("number")]
    | Annotated[dict[DayKey, NonNegative], Field(min_length=1), union_tag("mapping")],
    discriminate_by_shape(
        "either one number or a number for each day is required",
        "for example {mon-fri: 180, sat: 60}",
        words=NO_WORDS,
    ),
]


class CountsFile(StrictModel):
    """A table of arrival counts by time and day, such as an export from a ticket machine."""

    file: Text = Field(
        description="Excel or CSV file with times of day in the rows and weekdays or dates in the columns, "
        "or vice versa.",
        examples=["tickets.xlsx"],
    )
    sheet: Text | None = Field(
        None,
        description="Sheet of the Excel workbook that contains the counts. Default: the first with a table.",
        examples=["February"],
    )
    _grid: CountGrid | None = PrivateAttr(None)

    @property
    def grid(self) -> CountGrid | None:
        """The customer counts by date and time, or None until `load_journey` has read the file."""
        return self._grid


class Arrivals(StrictModel):
    """Customer arrivals, given as rates over the day or replayed from a log."""

    per_hour: Annotated[PerHour | None, Key("by_day", label=gettext_noop("arrivals per hour"))] = Field(
        None,
        description="Arrivals per hour, over all segments. Rates outside opening hours say who would come "
        "if the branch were open.",
        examples=[40, {"09:00": 24, "12:00": 55, "14:00": 30}, {"mon-fri": {"09:00": 24}, "sat": 12}],
    )
    per_day: Annotated[PerDay | None, Key("by_day", label=gettext_noop("arrivals per day"))] = Field(
        None,
        description="Arrivals on an open day, spread evenly over its hours, instead of `per_hour`. An option "
        "that changes only the hours keeps the hourly rate.",
        examples=[180, {"mon-fri": 180, "sat": 60}],
    )
    counts: Annotated[CountsFile | None, Key("file")] = Field(
        None,
        description="A table of counted arrivals (`file`, `sheet`), instead of `per_hour`. A missing date "
        "takes its weekday's mean.",
        examples=[{"file": "tickets.xlsx"}],
    )
    volume_factor: Annotated[NonNegative, Key("scale", label=gettext_noop("factor on arrivals"))] = Field(
        1.0,
        description="Multiplier on arrivals. With a log, each extra customer arrives within minutes of a "
        "real one. In a market, a value below 1 means that the missing customers have lost their branch and "
        "churn more.",
        examples=[1.2],
    )
    visit_frequency: Annotated[
        Positive, Key("scale", label=gettext_noop("factor on how often customers come"))
    ] = Field(
        1.0,
        description="Multiplier on how often every customer walks in. Without a market, it acts on walk-ins "
        "like `volume_factor`.",
        examples=[0.8],
    )
    day_factor: Annotated[DayFactors | None, Key("by_day")] = Field(
        None,
        description="Multipliers on arrivals by day. Those that match a date are multiplied, and 0 closes "
        "the branch.",
        examples=[{"mon": 1.2, "sat, sun": 0.6, "10th or before": 2}],
    )
    day_of_week: Annotated[DayFactors | None, Key("by_day")] = Field(
        None, description="Alias for `day_factor`.", examples=[{"sat": 0.6}]
    )
    day_cv: NonNegative = Field(
        0.0,
        le=2,
        description="Coefficient of variation of the daily arrival rate, on top of Poisson variation.",
        examples=[0.15],
    )
    steadiness: Annotated[PositiveCount, Field(le=100)] = Field(
        1,
        description="Evenness of arrivals: the gaps vary 1/√steadiness times as much as with Poisson "
        "arrivals. Not available in a market.",
        examples=[4],
    )
    from_log: Annotated[ArrivalLogFile | None, Key("file")] = Field(
        None,
        description="A file of real arrivals to replay, one per row.",
        examples=[{"file": "data/day.csv", "time": "arrived_at", "need": "need"}],
    )
    appointments: Annotated[Appointments | None, Key("file", label=gettext_noop("appointments"))] = Field(
        None,
        description="Booked customers, in addition to walk-ins, from a file or in regular slots.",
        examples=[{"file": "data/booked.csv", "time": "slot"}],
    )
    population: Population | None = Field(
        None,
        description="A fixed group of additional customers, who return after a time (`back_after`) counted "
        "in opening hours.",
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

        It is ``volume_factor`` times ``visit_frequency``.
        """
        return self.volume_factor * self.visit_frequency

    @property
    def factors(self) -> dict[str, float]:
        """The multipliers on the arrival rate for particular days, such as ``mon-fri``."""
        return {**(self.day_of_week or {}), **(self.day_factor or {})}

    def factor_on(self, calendar: Calendar, day: date) -> float:
        """Return the product of the arrival rate multipliers that apply to a date, such as a pay day's.

        The overall ``volume_factor`` is not included.
        """
        if not self.day_of_week and not self.day_factor:
            return 1
        return math.prod(factor for key, factor in self.factors.items() if calendar.holds(key, day))

    def per_hour_on(self, calendar: Calendar, day: date, hours: OpeningHours) -> StepFunction:
        """Return the arrival rate per hour throughout a date, as a step function of time.

        The rate includes ``volume_factor`` and the day factors.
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
