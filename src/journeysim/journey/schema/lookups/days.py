"""What a map says about a date: its opening hours, arrivals, rosters and appointments."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Mapping
from datetime import date, timedelta
from functools import cached_property
from itertools import pairwise
from typing import Any, NamedTuple

import numpy as np

from journeysim.journey.calendar.days import (
    Calendar,
    OpeningHours,
    StepFunction,
    get_day_keys,
    get_step_value,
    get_value_for_date,
    is_by_day,
)
from journeysim.journey.calendar.working_days import WorkingDays
from journeysim.journey.schema.demand import Arrivals, BookedArrivals, DayFactors
from journeysim.journey.schema.lookups.queues import QueueLookups
from journeysim.journey.schema.servers import RosterFile
from journeysim.journey.schema.shift_work import to_day_keys
from journeysim.journey.schema.touchpoints import Queue
from journeysim.journey.yaml.document import Loc
from journeysim.tables.cell_dates import is_weekday_placeholder
from journeysim.utils.units import MINUTES_PER_DAY, WEEKDAYS, FloatArray, format_time


class SegmentDemand(NamedTuple):
    """What the segments' own day factors do to the walk-ins of one date."""

    factor: float = 1.0  # multiplier on the walk-ins of all segments together
    shares: tuple[float, ...] = ()  # each segment's share of them; empty if it has its usual share


class _LocalCache(dict[date, Any]):
    """Results by date that a pickle leaves out, because sending years of them costs more than it saves."""

    def __reduce__(self) -> tuple[type[_LocalCache], tuple[()]]:
        return _LocalCache, ()


class DayLookups(QueueLookups):
    """The methods of a `Journey` that depend on the calendar."""

    @cached_property
    def calendar(self) -> Calendar:
        """The calendar that decides which dates match terms such as ``mon-fri`` or a named holiday."""
        names = {name: (keys,) if isinstance(keys, str) else keys for name, keys in self.day_types.items()}
        schedules = [self.arrivals.per_hour, *(group.count for group in self.staff.values())]
        return Calendar(names, self.hours, self.country, self.day_keys, list(filter(is_by_day, schedules)))

    @property
    def working_days(self) -> WorkingDays:
        """An object that maps a calendar date and time to the branch's working day."""
        return WorkingDays(
            lambda day: get_value_for_date(self.hours.lines, self.calendar, day), self.calendar
        )

    def days_named(self) -> Iterator[tuple[Loc, str]]:
        """Yield every day selector in the journey map, such as ``mon-fri``, with its location.

        Each item is (location, day key).
        """
        arrivals, groups = self.arrivals, self.staff.items()
        values: dict[Loc, Any] = {("hours",): self.hours.lines}
        values |= {
            ("arrivals", key): getattr(arrivals, key) for key in reversed(Arrivals.list_keys("by_day"))
        }
        values |= {("segments", name, "day_factor"): each.day_factor for name, each in self.segments.items()}
        values |= {
            ("staff", name, key): getattr(group, key)
            for key in ("count", "absent", "more")
            for name, group in groups
        }
        for name, queue in self.queues.items():
            values |= {("queues", name, key): getattr(queue, key) for key in Queue.list_keys("by_day")}
        for name, channel in self.channels.items():
            values["channels", name, "hours"] = channel.hours.lines
            values["channels", name, "out_of_hours_per_hour"] = channel.out_of_hours_per_hour
        yield from (((*loc, key), key) for loc, value in values.items() for key in get_day_keys(value))
        for name, group in groups:
            for shift_name, shift in (group.shifts or {}).items():
                yield from ((("staff", name, "shifts", shift_name, "on"), key) for key in shift.keys)
                yield from (
                    (("staff", name, "shifts", shift_name, "except"), key)
                    for key in to_day_keys(shift.not_on)
                )
        for name, group in groups:
            for person, employee in (group.people or {}).items():
                yield from (
                    (("staff", name, "people", person, "on"), key) for key in to_day_keys(employee.on)
                )

    @cached_property
    def day_keys(self) -> tuple[str, ...]:
        """The distinct day selectors, such as ``mon-fri``, that the journey map uses.

        They come from its hours, arrivals, segments, rosters, absences and ticket limits.
        """
        return tuple(dict.fromkeys(key for _, key in self.days_named()))

    def kind_of(self, day: date) -> Hashable:
        """Return a key that identifies a date's opening hours, arrival rates and staff rosters.

        If data files can make any date different, the key is the date itself.
        """
        if self.has_files_by_day:
            return day
        if day not in self._kinds:
            dates = (day, day - timedelta(days=1)) if self._has_night_shifts else (day,)
            matches = (self.calendar.holds(key, date_) for date_ in dates for key in self.day_keys)
            groups = [group for group in self.staff.values() if group.people]
            planned = (group.is_planned(self.calendar, day) for group in groups)
            on_contract = (group.list_on_contract(self.calendar, day) for group in groups)
            self._kinds[day] = *matches, *planned, *on_contract
        return self._kinds[day]

    @cached_property
    def _kinds(self) -> dict[date, Hashable]:
        """The results of `kind_of`. Like the calendar, they are shared with the map's parameter samples."""
        return {}

    @cached_property
    def _has_night_shifts(self) -> bool:
        """Whether any shift runs past midnight into the next day."""
        shifts = [shift for group in self.staff.values() for shift in (group.shifts or {}).values()]
        return any(shift.hours is not None and shift.hours[1] > MINUTES_PER_DAY for shift in shifts)

    @cached_property
    def has_files_by_day(self) -> bool:
        """Whether arrival counts or staff rosters are read from files and so may differ on every date."""
        return self.arrivals.counts is not None or any(
            isinstance(group.count, RosterFile) for group in self.staff.values()
        )

    @cached_property
    def open_dates(self) -> tuple[date, ...]:
        """Sorted example dates on which the branch is open, covering each kind of day that it has."""
        return tuple(self.hours_of(self.calendar.sample(self.day_keys)))

    @cached_property
    def distinct_open_dates(self) -> Mapping[date, int]:
        """The first of the `open_dates` of each kind and weekday, with the number that it stands for."""
        first: dict[Hashable, date] = {}
        return Counter(first.setdefault((self.kind_of(day), day.weekday()), day) for day in self.open_dates)

    def hours_of(self, dates: Iterable[date]) -> dict[date, OpeningHours]:
        """Return the opening hours by date, leaving out dates on which the branch is closed."""
        return {day: hours for day in dates if (hours := self.hours_on(day)) is not None}

    def hours_on(self, day: date) -> OpeningHours | None:
        """Return the opening hours on a date, or None if the branch is closed.

        A day factor of 0 also closes the branch. A table's weekday heading has that weekday's usual hours.
        """
        if day not in self._daily_hours:
            meant = self.calendar.usual_week[day.weekday()] if is_weekday_placeholder(day) else day
            written = self.calendar.get_written_hours(meant)
            self._daily_hours[day] = written, self.arrivals.factor_on(self.calendar, meant)
        hours, factor = self._daily_hours[day]
        return None if factor == 0 and self.arrivals.recorded is None else hours

    @cached_property
    def _daily_hours(self) -> dict[date, tuple[OpeningHours | None, float]]:
        """The written hours and the day factor of the dates asked for so far, shared like `_kinds`."""
        return _LocalCache()

    def newly_open(self, usual: DayLookups, day: date) -> Iterator[tuple[int, int, int]]:
        """Yield the extra opening periods that this journey map has on a date, compared with ``usual``.

        ``usual`` is the journey map with the usual hours. Each period is (start, end, time at which ``usual``
        last closed), in minutes after midnight.
        """
        opened = [
            (start + number * MINUTES_PER_DAY, end + number * MINUTES_PER_DAY)
            for number in (-2, -1, 0, 1, 2)
            if (hours := usual.hours_on(day + timedelta(days=number))) is not None
            for start, end in hours.spans
        ]
        now = self.hours_on(day)
        if now is not None:
            for start, end in now.spans:
                for (_, closes), (reopens, _) in pairwise(
                    [(0, -MINUTES_PER_DAY), *opened, (2 * MINUTES_PER_DAY, 0)]
                ):
                    if max(start, closes) < min(end, reopens):
                        yield max(start, closes), min(end, reopens), closes

    def goes_on(self, day: date) -> bool:
        """Return whether the branch stays open into the next day, so that its queues carry over."""
        today = self.hours_on(day)
        tomorrow = self.hours_on(day + timedelta(days=1))
        if today is None or tomorrow is None:
            return False
        return today.close_min == tomorrow.open_min + MINUTES_PER_DAY

    def per_hour_on(self, day: date) -> StepFunction:
        """Return a date's hourly arrival rate as a step function, or an empty one if closed.

        All multipliers are applied.
        """
        hours = self.hours_on(day)
        steps = () if hours is None else self.arrivals.per_hour_on(self.calendar, day, hours)
        factor = self.segment_demand_on(day).factor
        return steps if factor == 1 else tuple((minute, rate * factor) for minute, rate in steps)

    @property
    def has_arrival_rates(self) -> bool:
        """Whether walk-ins are drawn from rates, which are either written in the map or counted in a file."""
        return self.arrivals.per_hour is not None or self.arrivals.counts is not None

    @property
    def segment_day_factors(self) -> dict[str, DayFactors]:
        """The day factors of the segments that have their own. They apply only to arrival rates."""
        own = {name: segment.day_factor for name, segment in self.segments.items() if segment.day_factor}
        return own if own and self.has_arrival_rates else {}

    @property
    def arrival_day_keys(self) -> list[str]:
        """The day selectors that have their own arrival rates or factors."""
        by_segment = (key for factors in self.segment_day_factors.values() for key in factors)
        return [*get_day_keys(self.arrivals.per_hour), *self.arrivals.factors, *by_segment]

    def segment_demand_on(self, day: date) -> SegmentDemand:
        """Return the total and the mix of a date's walk-ins that follow from the segments' day factors."""
        if not (own := self.segment_day_factors):
            return SegmentDemand()
        factors = [
            math.prod(factor for key, factor in own.get(name, {}).items() if self.calendar.holds(key, day))
            for name in self.segments
        ]
        shares = [segment.share or 0.0 for segment in self.segments.values()]
        distinct = {factor for factor, share in zip(factors, shares, strict=True) if share}
        if len(distinct) < 2:  # without rounding, so that ordinary days stay exactly as they are
            return SegmentDemand(max(distinct, default=1.0))
        scaled = [factor * share for factor, share in zip(factors, shares, strict=True)]
        mean = sum(scaled) / sum(shares)
        return SegmentDemand(mean, tuple(share / mean for share in scaled))

    def walk_in_shares_on(self, day: date) -> FloatArray:
        """Return each segment's share of a date's walk-ins, shape (segments,)."""
        shares = self.segment_demand_on(day).shares
        return np.array(shares or [segment.share or 0.0 for segment in self.segments.values()])

    def roster_on(self, group: str, day: date) -> StepFunction:
        """Return a staff group's number of servers on duty on a date as a step function; empty if closed."""
        hours = self.hours_on(day)
        return () if hours is None else self.staff[group].roster_on(self.calendar, day, hours)

    def count_of(self, group: str) -> dict[str, Any] | None:
        """Return a staff group's roster as data that can be written to a YAML file.

        The result is a ``count`` value, by time or by weekday and time. Absences are ignored. Return None if
        the roster differs between dates on the same weekday.
        """
        counts_by_weekday: dict[str, dict[str, int]] = {}
        for day, hours in self.hours_of(self.open_dates).items():
            steps = self.staff[group].roster_on(self.calendar, day, hours, with_absent=True)
            counts = {format_time(minute): int(count) for minute, count in steps if minute < hours.close_min}
            counts = counts or {format_time(hours.open_min): 0}
            if counts_by_weekday.setdefault(WEEKDAYS[day.weekday()], counts) != counts:
                return None
        first, *others = counts_by_weekday.values()
        return dict(counts_by_weekday) if any(other != first for other in others) else dict(first)

    def sum_minutes_by_headcount(self, group: str) -> Counter[int]:
        """Return the open minutes by a group's number on duty. Zero counts only if nobody ever works."""
        minutes = Counter[int]()
        for day, hours in self.hours_of(self.distinct_open_dates if group in self.staff else ()).items():
            for (start, count), (end, _) in pairwise([*self.roster_on(group, day), (hours.close_min, 0)]):
                length = min(end, hours.close_min) - max(start, hours.open_min)
                if count and length > 0:
                    minutes[int(count)] += self.distinct_open_dates[day] * length
        return minutes or Counter([0])

    def count_usual_staff(self, group: str) -> int:
        """Return the number that a group has on duty for most of the time."""
        return self.sum_minutes_by_headcount(group).most_common(1)[0][0]

    def counts_on_duty(self, group: str) -> tuple[int, ...]:
        """Return the distinct numbers of staff that a staff group ever has on duty, smallest first.

        Zero is left out.
        """
        count, shifts = self.staff[group].count, self.staff[group].shifts
        if isinstance(count, RosterFile) and count.table is not None and not (shifts or count.names_people):
            days = count.table.by_date or self.open_dates[:1]
            rosters = [count.on(day) for day in days]
        else:
            rosters = [self.roster_on(group, day) for day in self.open_dates]
        return tuple(sorted({int(number) for roster in rosters for _, number in roster if number > 0}))

    def booked_on(self, day: date) -> BookedArrivals | None:
        """Return the appointments that apply to a date.

        These are the whole appointments file, or the slots of that date.
        """
        rule, hours = self.arrivals.appointments, self.hours_on(day)
        booked = self.arrivals.booked
        if booked is not None and booked.day is None and hours is not None:
            return booked.on(hours)
        if rule is None or not rule.has_slots or hours is None:
            return booked
        minutes = rule.list_slot_times(hours)
        if rule.every_min is not None:
            rosters = [self.roster_on(group, day) for group in self.groups_with_slots()]
            servers = [int(sum(get_step_value(roster, int(slot)) for roster in rosters)) for slot in minutes]
            minutes = np.repeat(minutes, servers)
        segment, need = (
            np.full(len(minutes), names.index(name), dtype=np.int64) if name in names else None
            for name, names in (
                (rule.segment or "", list(self.segments)),
                (rule.need or "", list(self.needs)),
            )
        )
        return BookedArrivals((), None, minutes, segment, need)
