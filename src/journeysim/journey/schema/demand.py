"""When the branch is open, and who comes: by rates, as a log recorded them, and with appointments."""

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
    """Customers whom a file lists; the row, counted from 0, is the address of each."""

    dates: tuple[date, ...]  # the distinct dates, ascending; empty where the file has none
    day: IntArray | None  # shape (rows,), index into ``dates``; None where the list holds on every day
    minute: FloatArray  # shape (rows,), minutes after midnight; below 0 in the evening before a night opens
    # shape (rows,), index into the map's segments, or None where the file does not say
    segment: IntArray | None
    need: IntArray | None  # shape (rows,), index into the map's needs, or None where the file does not say

    def on(self, hours: OpeningHours) -> Self:
        """Who comes without dates on a day with these hours; those of its night are after midnight.

        So are those of the time after it until the next opening is nearer: they find the doors shut.
        """
        if hours.close_min <= MINUTES_PER_DAY:
            return self
        night = self.minute < hours.nearer_to_opening_min - MINUTES_PER_DAY
        return replace(self, minute=self.minute + MINUTES_PER_DAY * night)


@dataclass(frozen=True, eq=False)
class RecordedArrivals(ListedArrivals):
    """The arrivals that a log recorded."""

    day: IntArray
    # shape (rows,), minutes, NaN where nothing was noted; None without such a column
    observed_wait_min: FloatArray | None
    # one of the outcomes of the steps table a row, "" where nothing was noted; None without
    observed_outcome: tuple[str, ...] | None
    # by touchpoint, shape (rows,), how long the first service there took: the share of such services
    # that are shorter, NaN where nothing was noted. Without it lengths are drawn.
    service: Mapping[str, FloatArray] = field(default_factory=dict)

    def dates_like(self, day: date) -> tuple[int, ...]:
        """Places of the dates on the weekday of a day."""
        return tuple(place for place, known in enumerate(self.dates) if known.weekday() == day.weekday())

    def per_hour_on(self, day: date) -> StepFunction:
        """Mean arrivals in each hour of the dates on the weekday of a day."""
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
    """The booked customers of a file; without dates they are booked every day."""

    @cached_property
    def content(self) -> Hashable:
        """All of it: equal where two files say the same."""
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
    """Columns of the log that say what became of each customer, to compare a simulation with."""

    wait: Text | None = Field(None, description="Column with the wait in minutes.", examples=["wait_min"])
    outcome: Text | None = Field(
        None, description="Column with the outcome, in the words of the steps table.", examples=["outcome"]
    )


class ArrivalLogFile(StrictModel):
    """Recorded arrivals: a file with one row per arrival."""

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
    """Booked customers, beside the others: from a file with one row per appointment, or by slots."""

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
        """Share of the appointments or slots for which nobody comes."""
        return self.no_show if self.taken == 1 else 1 - self.taken * (1 - self.no_show)


class LatenessDistribution(DistributionBase):
    """Distribution of lateness."""

    normal: Lateness = Field(
        description="Normal, not truncated.", examples=[{"mean": "-2 min", "sd": "5 min"}]
    )


class Population(StrictModel):
    """A fixed number who come again and again, such as machines that break down and are mended."""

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
    """A table of counted arrivals, as a ticket machine gives it."""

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
        """The table, or None before `load_journey` has read the file."""
        return self._grid


class Arrivals(StrictModel):
    """The customers who come: by rates over the day, or as a log recorded them."""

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
        """The recorded arrivals, or None where arrivals come by rates."""
        return self._recorded

    @property
    def doubts(self) -> tuple[str, ...]:
        """Faults in rows of the log of arrivals, and how they were dealt with."""
        return self._warnings

    @property
    def booked(self) -> BookedArrivals | None:
        """The booked customers, or None where the map has no appointments."""
        return self._booked

    @property
    def total_scale(self) -> float:
        """Factor on the walk-ins of every day: ``scale`` times ``visit_frequency``."""
        return self.scale * self.visit_frequency

    @property
    def factors(self) -> dict[str, float]:
        """Factors on the rates by day."""
        return {**(self.day_of_week or {}), **(self.day_factor or {})}

    def factor_on(self, calendar: Calendar, day: date) -> float:
        """Factor on the rates of a date, ``scale`` left out."""
        return math.prod(factor for key, factor in self.factors.items() if calendar.holds(key, day))

    def per_hour_on(self, calendar: Calendar, day: date, hours: OpeningHours) -> StepFunction:
        """Arrivals an hour from each minute of an open day on, ``scale`` and factors included."""
        factor = self.factor_on(calendar, day)
        if self.counts is not None and self.counts.grid is not None:
            steps = self.counts.grid.per_hour_on(day)
        elif self.recorded is not None:
            steps = self.recorded.per_hour_on(day)
        else:
            steps = hours.steps(get_value_for_date(self.per_hour, calendar, day))
        # Nobody comes while the doors are shut.
        return hours.while_open(tuple((minute, rate * self.total_scale * factor) for minute, rate in steps))
