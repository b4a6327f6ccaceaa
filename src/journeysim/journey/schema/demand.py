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
        """Return undated arrivals with their times adjusted to a day that has the given opening hours.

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
        """Return the mean arrivals in each hour, over the recorded dates on the same weekday as ``day``."""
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
        "a share, or shares by segment, are required", "for example {regular: 0.7, vip: 0.4}", words=NO_WORDS
    ),
]


class ObservedColumns(StrictModel):
    """Log columns with each customer's observed wait and outcome, for comparison with the simulation."""

    wait: Text | None = Field(None, description="Column with the wait in minutes.", examples=["wait_min"])
    outcome: Text | None = Field(
        None, description="Column with the outcome, in the words of the steps table.", examples=["outcome"]
    )


class ArrivalLogFile(StrictModel):
    """A log of recorded arrivals, with one row per customer."""

    file: Text = Field(description="CSV, Excel or Parquet file.", examples=["data/day.csv"])
    time: Text = Field(
        description="Column with the date and time of arrival, or with the time alone if `day` has the date.",
        examples=["arrived_at"],
    )
    day: Text | None = Field(
        None, description="Column with the date, if `time` has only the time of day.", examples=["date"]
    )
    date_order: DateOrder | None = Field(
        None,
        description="`dmy`, `mdy` or `ymd`: order of day, month and year, if dates can be read in two ways.",
        examples=["dmy"],
    )
    segment: Text | None = Field(
        None, description="Column with the segment; without it the shares decide.", examples=["segment"]
    )
    need: Text | None = Field(
        None, description="Column with the need; without it the shares decide.", examples=["need"]
    )
    service: dict[Name, Text] | None = Field(
        None,
        description="By touchpoint, the column with the length of the customer's first service there, as the "
        "share of services that are shorter: 0.5 is the usual length. Empty cells are drawn.",
        examples=[{"counter": "counter service"}],
    )
    instead: dict[Name, dict[Name, NeedShare]] | None = Field(
        None,
        description="Shares of a need's customers who come for another need than on record. An option "
        "with other shares of needs writes this itself.",
        examples=[{"cash": {"coins": 0.3}}],
    )
    place: Text | None = Field(
        None, description="Which branch, if the file has several.", examples=["High Street"]
    )
    observed: ObservedColumns | None = Field(
        None,
        description="Columns with the wait in minutes and the outcome (`served`, `reneged`, …), to show "
        "beside the simulation; empty if unknown.",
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
        description="Column with the booked date and time; times without dates are booked every day.",
        examples=["slot"],
    )
    day: Text | None = Field(
        None, description="Column with the date, if `time` has only the time of day.", examples=["date"]
    )
    segment: Text | None = Field(
        None, description="Column with the segment; without it the shares decide.", examples=["segment"]
    )
    need: Text | None = Field(
        None,
        description="Column with the need, or with `every` the need itself; without it the shares decide.",
        examples=["need"],
    )
    every_min: Annotated[PositiveDuration, Field(ge=1)] | None = Field(
        None,
        alias="every",
        description="In place of a file: from opening on, a slot this often for each server on duty at "
        "the first queue of those who book, after any greeting.",
        examples=["1 h"],
    )
    taken: Share = Field(1.0, description="Share of the slots that are booked.", examples=[0.85])
    lateness: LatenessDistribution | None = Field(
        None,
        description="How late people come, early if negative; by default on time. Normal, not truncated.",
        examples=[{"normal": {"mean": "-2 min", "sd": "5 min"}}],
    )
    no_show: Share = Field(0.0, description="Share who never come.", examples=[0.1])

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        has_file = self.file is not None
        return (
            FieldConstraint(
                has_file != (self.every_min is None),
                "either a file or every is required",
                "for example every: 1 h",
            ),
            FieldConstraint(
                has_file != (self.time is not None),
                "file and time are only used together",
                "time: the name of the column with the times",
            ),
        )

    @property
    def missing(self) -> float:
        """The share of appointments or slots that go unused, because of no-shows or unbooked slots."""
        return self.no_show if self.taken == 1 else 1 - self.taken * (1 - self.no_show)


class LatenessDistribution(DistributionBase):
    """The distribution of how late customers arrive for their appointments."""

    normal: Lateness = Field(
        description="Normal, not truncated.", examples=[{"mean": "-2 min", "sd": "5 min"}]
    )


class Population(StrictModel):
    """A fixed population of customers who keep returning, such as machines that need repeated repair."""

    count: Annotated[PositiveCount, Field(le=1000)] = Field(
        description="How many there are, here and away.", examples=[10]
    )
    back_after: Distribution = Field(
        description="Opening time from leaving until being back.", examples=[{"exponential": {"mean": "5 h"}}]
    )


_NUMBERS_HINT = gettext_noop("for example {09:00: 24, 12:00: 55}")
PerHourOfDay = Annotated[
    Annotated[NonNegative, union_tag("number")]
    | Annotated[dict[TimeOfDay, NonNegative], union_tag("mapping")],
    discriminate_by_shape("a number or numbers by time of day are required", _NUMBERS_HINT, words=NO_WORDS),
]
PerHour = Annotated[
    Annotated[NonNegative, union_tag("number")]
    | Annotated[dict[TimeOfDay, NonNegative], union_tag("mapping")]
    | Annotated[dict[DayKey, PerHourOfDay], union_tag("days")],
    discriminate_by_shape(
        "a number or numbers by time of day are required", _NUMBERS_HINT, by_day=True, words=NO_WORDS
    ),
]
DayFactors = dict[DayKey, NonNegative]


class CountsFile(StrictModel):
    """A table of arrival counts by time and day, such as an export from a ticket machine."""

    file: Text = Field(
        description="Excel or CSV file: times of day down and weekdays or dates across, or the other way "
        "round.",
        examples=["tickets.xlsx"],
    )
    sheet: Text | None = Field(
        None,
        description="Sheet of a workbook; by default the first with a table, and those with further dates.",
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
        description="Arrivals an hour, of all segments together; also by time and by day. Those of closed "
        "hours say how many would come.",
        examples=[40, {"09:00": 24, "12:00": 55, "14:00": 30}, {"mon-fri": {"09:00": 24}, "sat": 12}],
    )
    counts: CountsFile | None = Field(
        None,
        description="A table of counted arrivals in place of `per_hour`. Its dates have their own "
        "counts, other days the mean of their weekday.",
        examples=[{"file": "tickets.xlsx"}],
    )
    scale: NonNegative = Field(
        1.0,
        description="Factor on all arrivals. On record, 1.1 adds another customer beside every tenth, "
        "some minutes apart.",
        examples=[1.2],
    )
    visit_frequency: Positive = Field(
        1.0,
        description="Factor on how often the same customers walk in. Unlike a `scale` below 1, it takes "
        "nobody's branch away in a market.",
        examples=[0.8],
    )
    day_factor: DayFactors | None = Field(
        None,
        description="Factor on the rates by day; all that fit a date multiply, and 0 closes.",
        examples=[{"mon": 1.2, "sat, sun": 0.6, "10th or before": 2}],
    )
    day_of_week: DayFactors | None = Field(
        None, description="Another name of `day_factor`.", examples=[{"sat": 0.6}]
    )
    day_cv: NonNegative = Field(
        0.0,
        le=2,
        description="How much days differ beyond chance: standard deviation ÷ mean of their rates.",
        examples=[0.15],
    )
    steadiness: Annotated[PositiveCount, Field(le=100)] = Field(
        1,
        description="For doors that let people in one by one: gaps between arrivals have a cv of 1 ÷ √4, "
        "half of that by chance. Not in a market.",
        examples=[4],
    )
    from_log: ArrivalLogFile | None = Field(
        None,
        description="Recorded arrivals in place of rates, from a file with a row for each.",
        examples=[{"file": "data/day.csv", "time": "arrived_at", "need": "need"}],
    )
    appointments: Appointments | None = Field(
        None,
        description="Customers with an appointment, beside the others: from a file with a row for each, or "
        "by slots.",
        examples=[{"file": "data/booked.csv", "time": "slot"}],
    )
    population: Population | None = Field(
        None,
        description="A fixed number who come again and again, beside the others, such as machines to be "
        "mended; `back_after` is the opening time until they are back.",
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
        """The multipliers on the arrival rate, by day key."""
        return {**(self.day_of_week or {}), **(self.day_factor or {})}

    def factor_on(self, calendar: Calendar, day: date) -> float:
        """Return the product of the day factors that apply to a date, excluding ``scale``."""
        return math.prod(factor for key, factor in self.factors.items() if calendar.holds(key, day))

    def per_hour_on(self, calendar: Calendar, day: date, hours: OpeningHours) -> StepFunction:
        """Return a date's arrivals per hour as a step function, including ``scale`` and day factors."""
        factor = self.factor_on(calendar, day)
        if self.counts is not None and self.counts.grid is not None:
            steps = self.counts.grid.per_hour_on(day)
        elif self.recorded is not None:
            steps = self.recorded.per_hour_on(day)
        else:
            steps = hours.steps(get_value_for_date(self.per_hour, calendar, day))
        # No customers arrive while the branch is closed between opening periods.
        return hours.while_open(tuple((minute, rate * self.total_scale * factor) for minute, rate in steps))
