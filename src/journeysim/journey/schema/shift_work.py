"""Employees and shifts: contracts, working hours and staggered breaks.

``staff.tellers.people`` holds an `Employee` for each name. A `Shift` defines who works when. Its ``people``
are a number or a list of names, which can include employees of other groups. `build_contract_shifts` derives
shifts for the employees who have none in a week (`StaffGroup.list_on_contract`). `Journey.people` lists all
names, and `StaffGroup.is_away` tells whether an employee is on leave on a date.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from functools import lru_cache
from itertools import accumulate, pairwise
from typing import Annotated, Any, NamedTuple

import numpy as np
from pydantic import BeforeValidator, Field, WithJsonSchema

from journeysim.journey.calendar.days import (
    Calendar,
    DayKey,
    DayKeys,
    OpeningHours,
    StepFunction,
    TimeSpan,
    format_span,
    get_value_for_date,
    intersect_spans,
    parse_span,
    sum_overlap_min,
)
from journeysim.journey.yaml.keys import Key
from journeysim.journey.yaml.scalars import (
    Boolean,
    Names,
    PositiveCount,
    PositiveDuration,
    ShortFormSchema,
    StrictModel,
    WeekHours,
    discriminate_by_shape,
    make_value_error,
    parse_time,
    union_tag,
)
from journeysim.language import gettext_noop
from journeysim.tables.cell_dates import Span
from journeysim.utils.units import MINUTES_PER_DAY

_STATUTORY_BREAKS_MIN = ((540, 45), (360, 30))
"""Pairs of (minutes worked, required break in minutes) under German law, which is typical of most countries.
"""


_DAY_OFF = 0, 0
_ALL_DAY = 0, 2 * MINUTES_PER_DAY
"""Unrestricted availability, which spans 2 days because a night shift can end the next morning."""
_AVAILABILITY_WORDS = {
    "off": _DAY_OFF,
    "休": _DAY_OFF,
    "休息": _DAY_OFF,
    "all day": _ALL_DAY,
    "全天": _ALL_DAY,
}
_AVAILABILITY_HINT = gettext_noop("for example 09:00-13:00, until 15:00, from 10:00, all day or off")


def _parse_availability(value: object) -> object:
    """Parse an availability such as ``09:00-13:00``, ``until 15:00``, ``from 10:00`` or ``off``."""
    if not isinstance(value, str):
        if isinstance(value, tuple):
            return value
        raise make_value_error("a time range is required", _AVAILABILITY_HINT)
    if value in _AVAILABILITY_WORDS:
        return _AVAILABILITY_WORDS[value]
    if match := re.fullmatch(r"(until|到|至) ?(.+)", value):
        return 0, parse_time(match[2])
    if match := re.fullmatch(r"(from|从) ?(.+?)起?", value):
        return parse_time(match[2]), _ALL_DAY[1]
    if not re.search(r"\d", value):
        raise make_value_error("a time range is required", _AVAILABILITY_HINT)
    return parse_span(value)


Availability = Annotated[Span, BeforeValidator(_parse_availability), WithJsonSchema({"type": "string"})]
"""The period of a day in which an employee is available, in minutes after midnight."""
DaysOfWork = Annotated[
    Annotated[DayKey, union_tag("text")]
    | Annotated[tuple[DayKey, ...], union_tag("list")]
    | Annotated[dict[DayKey, Availability], Field(min_length=1), union_tag("mapping")],
    discriminate_by_shape(
        "days are required", "for example mon-thu, or {mon-thu: until 15:00}", numbers_as_text=True
    ),
]


class WorkRules(StrictModel):
    """Working-time rules for employees who are listed by name in a roster."""

    rest: PositiveDuration = Field(
        660.0,
        description="Minimum rest between working days. Default: 11 h.",
        examples=["12 h"],
    )
    keys: PositiveCount | None = Field(
        None,
        description="Keyholders required at opening and closing. Default: 2, or 1 if there are too few.",
        examples=[1],
    )


class Employee(StrictModel):
    """A named employee's contracted hours, availability and additional roles."""

    hours: WeekHours = Field(description="Hours per week, paid in full even if unused.", examples=[37.5])
    on: DaysOfWork = Field(
        "every day",
        description="Days and times when the employee is available. Default: every day.",
        examples=["mon-thu", {"mon-tue": "until 15:00", "wed": "09:00-13:00", "thu": "all day"}],
    )
    also: Annotated[Names | None, Key(refers_to="staff")] = Field(
        None, description="Other groups in which the employee can work.", examples=["advisers"]
    )
    keys: Boolean = Field(
        False,
        description="Whether the employee holds keys to the safe.",
        examples=[True],
    )

    def can_work_on(self, calendar: Calendar, day: date) -> bool:
        """Return whether the employee is available on a date, ignoring leave."""
        start, end = self.window_on(calendar, day)
        return start < end

    def window_on(self, calendar: Calendar, day: date) -> Span:
        """Return the period in which the employee is available on a date, ignoring leave.

        On a day off, the start and end are equal.
        """
        if isinstance(self.on, dict):
            window: Span | None = get_value_for_date(self.on, calendar, day)
            return window or _DAY_OFF
        return _ALL_DAY if any(calendar.holds(key, day) for key in to_day_keys(self.on)) else _DAY_OFF

    def compute_workable_min(self, calendar: Calendar, day: date, hours: OpeningHours) -> int:
        """Return the longest time that the employee can work within a date's opening hours."""
        window = self.window_on(calendar, day)
        open_min = sum_overlap_min(window, hours.spans)
        break_min = max(get_required_break_min(open_min) - sum_overlap_min(window, hours.pauses), 0)
        return open_min - break_min


def get_required_break_min(worked_min: float) -> int:
    """Return the legally required break for a given net working time, both in minutes."""
    return next((pause for longer, pause in _STATUTORY_BREAKS_MIN if worked_min > longer), 0)


def to_day_keys(keys: str | Iterable[str]) -> tuple[str, ...]:
    """Convert one day selector, such as ``mon-fri``, or a list of selectors to a tuple."""
    return (keys,) if isinstance(keys, str) else tuple(keys)


def _expand_contract(value: object) -> object:
    if isinstance(value, str) and not re.match(r"\d", value):
        raise make_value_error("the hours per week are required", "for example {hours: 20, on: mon-thu}")
    return {"hours": value} if isinstance(value, int | float | str) else value


Contract = Annotated[Employee, BeforeValidator(_expand_contract), ShortFormSchema({"type": "number"})]
"""An `Employee`, or only the weekly hours as a short form."""

COUNT_OR_NAMES = discriminate_by_shape(
    "a whole number or a list of names is required", "for example [Anna, Ben]"
)
ShiftStaff = Annotated[
    Annotated[PositiveCount, union_tag("number")]
    | Annotated[Names, union_tag("text")]
    | Annotated[Names, union_tag("list")],
    COUNT_OR_NAMES,
]
"""The staff of a shift, as a number or as names."""


class Shift(StrictModel):
    """A shift says how many employees work on which days, at what hours and with what breaks."""

    people: ShiftStaff = Field(description="Number or names of employees.", examples=[4, ["Anna", "Ben"]])
    on: DayKeys = Field(description="Days worked.", examples=["mon-fri", ["sat", "last day"]])
    not_on: DayKeys = Field(
        (),
        alias="except",
        description="Days to omit from `on`.",
        examples=["2027-02-01..2027-02-07"],
    )
    hours: TimeSpan | None = Field(
        None,
        description="Start and end. Default: the opening hours.",
        examples=["08:30-17:30"],
    )
    break_min: PositiveDuration | None = Field(
        None, alias="break", description="Length of each employee's break.", examples=["1 h"]
    )
    between: TimeSpan | None = Field(
        None,
        description="Window in which breaks are taken in turn.",
        examples=["11:30-14:30"],
    )

    @classmethod
    def of_hours(cls, name: str, on: str, hours: Sequence[Span]) -> Shift:
        """Create one employee's shift from a day's working periods, with the longest gap as the break."""
        pauses = [(end, start) for (_, end), (start, _) in pairwise(hours) if end < start]
        pause = max(pauses, key=lambda gap: gap[1] - gap[0], default=None)
        end = hours[-1][1] + MINUTES_PER_DAY * (hours[-1][1] <= hours[0][0])
        return cls.model_construct(
            people=(name,),
            on=on,
            not_on=(),
            hours=(hours[0][0], end),
            break_min=pause and pause[1] - pause[0],
            between=pause,
        )

    @property
    def written(self) -> dict[str, Any]:
        """The shift as plain data, as it would be written in a journey map file."""
        assert self.hours is not None
        entry: dict[str, Any] = {"people": list(self.names), "on": self.on, "hours": format_span(self.hours)}
        if self.between is not None:
            entry |= {"break": f"{self.break_min:g} min", "between": format_span(self.between)}
        return entry

    @property
    def names(self) -> tuple[str, ...]:
        """The names of the shift's staff; empty if the shift gives only a headcount."""
        return () if isinstance(self.people, int) else self.people

    @property
    def everybody(self) -> Sequence[int | str]:
        """The names of the shift's employees, or 1, 2, 3 and so on if they have no names."""
        return self.names or range(1, self.size + 1)

    @property
    def size(self) -> int:
        """The number of staff in the shift."""
        return self.people if isinstance(self.people, int) else len(self.people)

    def worked_by(self, people: Sequence[int | str]) -> Shift:
        """Return a copy of the shift with a different list of staff.

        If the staff are unnamed, only the length of the list is used.
        """
        if len(people) == self.size:
            return self
        return self.model_copy(update={"people": tuple(people) if self.names else len(people)})

    @property
    def keys(self) -> tuple[str, ...]:
        """The day selectors, such as ``mon-fri``, that say when the shift is worked."""
        return to_day_keys(self.on)

    def is_worked_on(self, calendar: Calendar, day: date) -> bool:
        """Return whether the shift is worked on a date."""
        return any(calendar.holds(key, day) for key in self.keys) and not any(
            calendar.holds(key, day) for key in to_day_keys(self.not_on)
        )

    def times(self, hours: OpeningHours) -> Span:
        """Return the shift's start and end in minutes after midnight, given the day's opening hours."""
        if self.hours is None:
            return hours.open_min, hours.close_min
        start = hours.minute(self.hours[0])
        return start, start + self.hours[1] - self.hours[0]

    def compute_working_min(self, hours: OpeningHours) -> float:
        """Return one employee's time at work, given the day's opening hours."""
        spans = hours.spans if self.hours is None else (self.times(hours),)
        return sum(end - start for start, end in spans) - (self.break_min or 0)

    def break_starts(self, hours: OpeningHours) -> range:
        """Return the possible start times of the shift's break, in minutes after midnight.

        If the whole break fits into a period when the branch is closed, only the earliest such minute is
        returned.
        """
        if self.break_min is None or self.between is None:
            return range(0)
        length, start = int(self.break_min), self.between[0]
        start += 1440 * (start < self.times(hours)[0])
        end = start + self.between[1] - self.between[0]
        for (_, closes), (opens, _) in pairwise(hours.spans):
            if min(end, opens) - max(start, closes) >= length:
                return range(max(start, closes), max(start, closes) + 1)
        return range(start, end - length + 1)


def build_contract_shifts(
    people: Mapping[str, Employee], calendar: Calendar, day: date, hours: OpeningHours
) -> dict[str, Shift]:
    """Create default shifts from employees' contracts for a date that has no roster.

    Each employee who is available on the date gets one shift. Each employee's weekly hours are spread evenly
    over their available days. Employees alternate between starting at opening time and finishing at closing
    time. Breaks are in the middle third of the shift; see `get_required_break_min`.
    """
    shifts = {}
    for number, (name, employee) in enumerate(people.items()):
        begin, end = employee.window_on(calendar, day)
        begin = max(begin, hours.open_min)
        end = min(end, hours.close_min)
        if begin >= end:
            continue
        closed_min = sum_overlap_min((begin, end), hours.pauses)
        workdays = sum(employee.can_work_on(calendar, weekday) for weekday in calendar.open_weekdays)
        paid_min = min(60 * employee.hours / max(workdays, 1), end - begin - closed_min)
        break_min = get_required_break_min(paid_min)
        length = min(_round_to_half_hour(paid_min + max(break_min, closed_min)), end - begin)
        start = begin if number % 2 == 0 else end - length
        middle = _round_to_half_hour(start + length / 3), _round_to_half_hour(start + 2 * length / 3)
        shifts[name] = Shift.model_construct(
            people=(name,),
            on="every day",
            hours=(start, start + length),
            break_min=break_min or None,
            between=middle if break_min else None,
        )
    return shifts


def _round_to_half_hour(minutes: float) -> int:
    return 30 * round(minutes / 30)


def adjust_shift_headcount(shifts: dict[str, Shift], more: int) -> dict[str, Shift]:
    """Change the headcount of the shift whose hours are worked by the most employees.

    Staff are removed if ``more`` is negative.
    """
    if more > 0 and not shifts:
        # There is no existing shift to copy the hours from.
        return {"more": Shift(people=more, on="every day")}
    result = dict(shifts)
    for number in range(abs(more) if shifts else 0):
        size_by_hours = Counter[object]()
        for shift in result.values():
            size_by_hours[shift.hours, shift.break_min] += shift.size
        by_people = {
            name: (size_by_hours[shift.hours, shift.break_min], shift.size) for name, shift in result.items()
        }
        name = max(by_people, key=by_people.__getitem__)
        now = result[name].everybody
        result[name] = result[name].worked_by([*now, f"+{number + 1}"] if more > 0 else now[:-1])
        result = {name: shift for name, shift in result.items() if shift.size}
        if not result:
            break
    return result


@lru_cache(maxsize=4096)
def count_on_duty(shifts: tuple[Shift, ...], people: tuple[int, ...], hours: OpeningHours) -> StepFunction:
    """Return the number of staff at work as a step function, given each shift's headcount."""
    changes: Counter[int] = Counter()
    for shift, number in zip(shifts, people, strict=True):
        for start, end in hours.spans if shift.hours is None else (shift.times(hours),):
            changes[start] += number
            changes[end] -= number
    for index, pause in stagger_breaks(list_break_requests(shifts, people, hours)):
        # A break taken while the branch is closed must not be subtracted twice.
        for begin, until in intersect_spans([pause], hours.spans) if shifts[index].hours is None else [pause]:
            changes[begin] -= 1
            changes[until] += 1
    minutes = sorted(minute for minute, change in changes.items() if change)
    counts = (max(count, 0) for count in accumulate(changes[minute] for minute in minutes))
    return tuple(zip(minutes, counts, strict=True))


class _BreakRequest(NamedTuple):
    """A request to schedule one break within an employee's shift."""

    starts: range
    length: int
    shift: int


def list_break_requests(
    shifts: Sequence[Shift], people: Sequence[int], hours: OpeningHours
) -> list[_BreakRequest]:
    """Return the breaks that must be scheduled, one for each employee whose shift includes a break."""
    return [
        _BreakRequest(starts, int(shift.break_min or 0), number)
        for number, (shift, count) in enumerate(zip(shifts, people, strict=True))
        if (starts := shift.break_starts(hours))
        for _ in range(count)
    ]


def stagger_breaks(requests: Sequence[_BreakRequest]) -> list[tuple[int, Span]]:
    """Schedule breaks with minimal overlap, and return (shift index, time range) for each break.

    Breaks are placed greedily, starting with the window that ends first and, in a tie, the longer break. Each
    starts at the earliest time that minimises its overlap, in person-minutes, with the breaks already placed.
    """
    on_break = np.zeros(
        max((request.starts.stop + request.length for request in requests), default=0), dtype=np.int64
    )
    scheduled = []
    for starts, length, shift in sorted(
        requests, key=lambda request: (request.starts.stop + request.length, -request.length)
    ):
        until = np.concatenate([[0], np.cumsum(on_break)])
        overlap = until[starts.start + length : starts.stop + length] - until[starts.start : starts.stop]
        begin = starts.start + int(np.argmin(overlap))
        on_break[begin : begin + length] += 1
        scheduled.append((shift, (begin, begin + length)))
    return scheduled
