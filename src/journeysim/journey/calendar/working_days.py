"""Which working day a moment of the calendar belongs to: a night counts under the day on which it began.

Files say when something was by date and clock; a simulated day goes on until its doors shut, past midnight
too. Whatever reads a file with dates or weekdays for a map asks here.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import replace
from datetime import date, timedelta
from itertools import pairwise

import polars as pl

from journeysim.journey.calendar.days import REFERENCE_WEEK, OpeningHours
from journeysim.tables import CountGrid
from journeysim.units import MINUTES_PER_DAY

CountsByDay = Mapping[date, Mapping[int, float]]
"""Numbers by day and by minute after its midnight; from 1440 on they are of the next morning."""

_DAY = timedelta(days=1)
_WEEKS_PER_YEAR = 52
_MIN_CLOSURE_MIN = 180
"""A place that is quiet for less than three hours a day never closes."""


class WorkingDays:
    """Says to which working day a moment belongs.

    What is noted between the end of a night and the next opening belongs to the nearer of the two.

    Parameters
    ----------
    hours_on : opening hours of a date; None where it is closed.
    are_weekdays : whether dates stand for weekdays, as in a `CountGrid`: after its Sunday comes its Monday.
    """

    def __init__(
        self, hours_on: Callable[[date], OpeningHours | None], *, are_weekdays: bool = False
    ) -> None:
        self._hours_on = hours_on
        self._are_weekdays = are_weekdays

    def begins_min(self, day: date) -> int:
        """Minute at which the working day of a date begins; until then it is still the night before."""
        before, own = self._hours_on(day - _DAY), self._hours_on(day)
        if before is None or before.close_min < MINUTES_PER_DAY:
            return 0
        ends = before.close_min - MINUTES_PER_DAY
        return max(ends, (ends + (MINUTES_PER_DAY if own is None else own.open_min)) // 2)

    def of_moments(self, dates: pl.Series, minutes: pl.Series) -> tuple[pl.Series, pl.Series]:
        """Working day of each moment, and its minutes after the midnight before that day."""
        begins = {day: self.begins_min(day) for day in dates.unique().drop_nulls()}
        if not any(begins.values()):
            return dates, minutes
        night = minutes < dates.replace_strict(begins, default=0, return_dtype=pl.Int64)
        since = minutes + night.cast(pl.Int64) * MINUTES_PER_DAY
        return dates.dt.offset_by("-1d").zip_with(night, dates), since

    def of_arrivals(self, dates: pl.Series, minutes: pl.Series) -> tuple[pl.Series, pl.Series]:
        """Likewise of arrivals; who comes in the evening before a night opens is of that night, below 0."""
        dates, minutes = self.of_moments(dates, minutes)
        recorded = set(dates.drop_nulls())
        evenings = {
            day: hours.evening_min
            for day in recorded
            if day + _DAY in recorded and (hours := self._hours_on(day)) is not None
        }
        early = minutes >= dates.replace_strict(evenings, default=2 * MINUTES_PER_DAY, return_dtype=pl.Int64)
        since = minutes - early.cast(pl.Int64) * MINUTES_PER_DAY
        return dates.dt.offset_by("1d").zip_with(early, dates), since

    def of_table(self, grid: CountGrid) -> CountGrid:
        """Counts by working day, and which are unknown while the doors are open.

        A column is a date or weekday of the calendar, unless more of its counts fall into the opening hours
        if it is a night.
        """
        working = self._for_typical_week() if grid.counts.keys() <= set(REFERENCE_WEEK) else self
        by_calendar = working._regroup_by_working_day(grid.counts)
        by_night = {
            day: numbers if hours is None else {hours.minute(at): number for at, number in numbers.items()}
            for day, numbers in grid.counts.items()
            for hours in (working._hours_on(day),)
        }
        counts = min(by_calendar, by_night, key=working._sum_outside_hours)
        unknown = tuple(
            (day, at) for day, at in grid.unknown if working._is_count_missing(day, at, grid, counts)
        )
        return replace(grid, counts=counts, unknown=unknown)

    def of_rosters(self, rosters: CountsByDay) -> CountsByDay:
        """People on duty by working day, each number from its minute on.

        Where a date does not say who opens, those do who were there last. A last date that says no more than
        how the night before ends has no roster, unless all dates are like that.
        """
        begins = {day: self.begins_min(day) for day in rosters}
        after_nights = {day for day in rosters if begins[day]}
        ends_of_nights = {day for day in after_nights if max(rosters[day]) < begins[day]}
        by_day: dict[date, dict[int, float]] = {}
        for day, numbers in sorted(rosters.items()):
            hours, next_morning = self._hours_on(day), rosters.get(day + _DAY, {})
            own = {minute: number for minute, number in numbers.items() if minute >= begins[day]}
            is_night_end_only = (
                day == max(rosters) and day in ends_of_nights and ends_of_nights != after_nights
            )
            if hours is not None and not is_night_end_only:
                if len(own) < len(numbers) and min(own, default=MINUTES_PER_DAY) > hours.open_min:
                    own[hours.open_min] = numbers[max(numbers.keys() - own.keys())]
                morning = {minute + MINUTES_PER_DAY: number for minute, number in next_morning.items()}
                own |= {minute: number for minute, number in morning.items() if minute < hours.close_min}
            if own:
                by_day[day] = dict(sorted(own.items()))
        return by_day

    def _regroup_by_working_day(self, table: CountsByDay) -> CountsByDay:
        """Numbers by working day, where each stands under the date of its clock or of its night."""
        by_day: dict[date, dict[int, float]] = {}
        dates_with_numbers = set()
        for day, numbers in table.items():
            for minute, number in numbers.items():
                calendar_date, working_day, at = self._locate_minute(day, minute)
                dates_with_numbers.add(calendar_date)
                by_day.setdefault(working_day, {})[at] = number
        by_day |= {day: {} for day in table.keys() - dates_with_numbers - by_day.keys()}
        return {day: dict(sorted(by_day[day].items())) for day in sorted(by_day)}

    def _locate_minute(self, day: date, minute: int) -> tuple[date, date, int]:
        """Date of a minute after the midnight of ``day``, its working day, and its minute then."""
        days, clock = divmod(minute, MINUTES_PER_DAY)
        calendar_date = self._add_days(day, days)
        if clock < self.begins_min(calendar_date):
            return calendar_date, self._add_days(calendar_date, -1), clock + MINUTES_PER_DAY
        return calendar_date, calendar_date, clock

    def _add_days(self, day: date, days: int) -> date:
        """The date so many days later."""
        later = day + days * _DAY
        return REFERENCE_WEEK[later.weekday()] if self._are_weekdays else later

    def _sum_outside_hours(self, table: CountsByDay) -> float:
        """Sum of the numbers outside the opening hours."""
        return sum(
            number
            for day, numbers in table.items()
            for hours in (self._hours_on(day),)
            for minute, number in numbers.items()
            if hours is None or not hours.open_min <= minute < hours.close_min
        )

    def _is_count_missing(self, day: date, minute: int, grid: CountGrid, counts: CountsByDay) -> bool:
        """Whether a count is missing while the doors are open, and not just as a file begins or ends."""
        _, working_day, start = self._locate_minute(day, minute)
        hours = self._hours_on(working_day)
        if hours is None or not any(
            start < closes_min and start + grid.slot_min > opens_min for opens_min, closes_min in hours.spans
        ):
            return False
        return not grid.counts[day] or bool(counts.get(working_day))

    def _for_typical_week(self) -> WorkingDays:
        """The same for weekdays, by the hours that each has most often in a year."""
        typical = [
            Counter(self._hours_on(day + 7 * week * _DAY) for week in range(_WEEKS_PER_YEAR)).most_common(1)
            for day in REFERENCE_WEEK
        ]
        return WorkingDays(lambda day: typical[day.weekday()][0][0], are_weekdays=True)


def group_by_working_day(grid: CountGrid) -> CountGrid:
    """Counts of a place whose hours are not known, by working day.

    Where customers come before and after midnight, a night ends with the longest time of the day without any.
    """
    busy = {
        minute % MINUTES_PER_DAY
        for numbers in grid.counts.values()
        for minute, count in numbers.items()
        if count > 0
    }
    around = [*sorted(busy), *(minute + MINUTES_PER_DAY for minute in sorted(busy)[:1])]
    last, opens = max(pairwise(around), key=lambda pause: pause[1] - pause[0], default=(0, 0))
    closes = last + grid.slot_min
    if opens - closes < _MIN_CLOSURE_MIN or opens >= MINUTES_PER_DAY:
        return WorkingDays(lambda _: None).of_table(grid)
    night = OpeningHours(((opens, closes + MINUTES_PER_DAY),), "serve")
    weekdays = {day.weekday() for day in grid.counts}
    return WorkingDays(lambda day: night if day.weekday() in weekdays else None).of_table(grid)
