"""The ``staff`` section of a map: staff groups, their rosters and machine breakdowns."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date, timedelta
from functools import cached_property
from typing import Annotated, Literal

from pydantic import Field, PrivateAttr, Strict

from journeysim.journey.calendar.days import (
    Calendar,
    DayKey,
    OpeningHours,
    StepFunction,
    get_step_value,
    get_value_for_date,
    is_by_day,
)
from journeysim.journey.schema.contract_weeks import list_unplanned_people
from journeysim.journey.schema.distributions import Distribution
from journeysim.journey.schema.queue_rules import SpeedUp
from journeysim.journey.schema.shift_work import (
    COUNT_OR_NAMES,
    Contract,
    Shift,
    adjust_shift_headcount,
    build_contract_shifts,
    count_on_duty,
    list_break_requests,
    stagger_breaks,
)
from journeysim.journey.yaml.document import Loc
from journeysim.journey.yaml.keys import Key
from journeysim.journey.yaml.scalars import (
    MAX_COUNT,
    NO_WORDS,
    ONE_OR_MANY,
    Count,
    Factor,
    FieldConstraint,
    Id,
    Name,
    Names,
    NonNegative,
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
from journeysim.tables.cell_dates import Span, is_weekday_placeholder
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import DAYS_PER_WEEK, MINUTES_PER_DAY

StaffMemberId = tuple[str, int | str]
"""A server's identity: the shift name (empty for ``count``) and a name or a number starting at 1."""


@dataclass(frozen=True)
class RosterTable:
    """A roster read from a file, either the same for every day or given by date."""

    every_day: StepFunction | None  # in file order, if the file has no dates; otherwise None
    by_date: Mapping[date, StepFunction]  # in date order; empty if the file has no dates
    doubts: tuple[tuple[str, str], ...] = ()  # warnings about ignored content; see `CountGrid.doubts`
    # Shifts of named employees by date, who are not counted in ``by_date``; None if the file has no names.
    shifts: Mapping[date, Mapping[str, Shift]] | None = None
    # Dates that are not in the file and were filled in with the roster of another date.
    lacking: Collection[date] = ()
    # For each employee, the day keys (as in ``absent``) on which the file shows leave or sickness.
    leave: Mapping[str, list[str]] = field(default_factory=dict)
    # The map's employees who have no row, unless rows with other names may stand for them.
    unlisted: Collection[str] = ()

    def dates_like(self, day: date) -> list[date]:
        """Return the roster file's dates that fall on the same weekday as ``day``, in ascending order."""
        return [known for known in self.by_date if known.weekday() == day.weekday()]

    def on(self, day: date) -> StepFunction:
        """Return the number of staff on duty at each time of a date; see `StaffGroup.roster_on`."""
        if self.every_day is not None:
            return self.every_day
        return self.by_date.get(self._find_source_date(day) or day, ())

    def shifts_on(self, day: date) -> Mapping[str, Shift]:
        """Return the shifts of the named employees on a date."""
        return (self.shifts or {}).get(self._find_source_date(day) or day, {})

    def has(self, day: date) -> bool:
        """Return whether the roster file covers a date, either directly or through a weekly pattern."""
        is_there = day in self.by_date and day not in self.lacking
        return is_there or any(map(is_weekday_placeholder, self.dates_like(day)))

    def _find_source_date(self, day: date) -> date | None:
        """Return the date in the roster file that supplies the roster for a given day.

        This is ``day`` itself or a date on the same weekday.
        """
        if day in self.by_date:
            return day
        same_weekday = self.dates_like(day)
        return (
            same_weekday[(day - same_weekday[0]).days // DAYS_PER_WEEK % len(same_weekday)]
            if same_weekday
            else None
        )


class RosterFile(StrictModel):
    """A roster file is a spreadsheet that says when staff are on duty.

    The file can have one column per day, or a row for each time at which the number of staff changes.
    """

    file: Text = Field(description="CSV, Excel or Parquet file.", examples=["data/agents.csv"])
    sheet: Text | None = Field(
        None,
        description="Excel sheet. Default: the first with a table.",
        examples=["February"],
    )
    team: Names | None = Field(
        None,
        description="Teams that make up the group. Default: the team of the same name.",
        examples=[["Counter", "Trainees"]],
    )
    day: Text | None = Field(
        None,
        description="Column with the date. Default: every day is alike.",
        examples=["date"],
    )
    time: Text | None = Field(
        None,
        description="Column with the time from which each count applies. Without it, the file needs a "
        "column per day.",
        examples=["from"],
    )
    count: Text | None = Field(
        None,
        description="Column with the number on duty, used with `time`.",
        examples=["agents"],
    )
    more: Annotated[int, Strict(), Field(ge=-MAX_COUNT, le=MAX_COUNT)] = Field(
        0,
        description="Staff to add at all times, negative for fewer.",
        examples=[1],
    )
    instead_of: Annotated[dict[Id, Shift], Field(min_length=1, max_length=200)] | None = Field(
        None,
        description="Copy of the regular shifts that the file replaces. Any difference from the group's "
        "current `shifts` is applied on top of the file.",
        examples=[{"full day": {"people": 4, "on": "mon-fri"}}],
    )
    _table: RosterTable | None = PrivateAttr(None)

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        return (
            FieldConstraint(
                (self.time is None) != (self.count is None),
                "the keys time and count must be used together",
                "use both if the file has one row per time, and neither if it has one column per date or "
                "weekday",
            ),
            FieldConstraint(
                self.team is not None and self.count is not None,
                "team cannot be combined with time and count",
                "set count to the name of the team's column",
            ),
        )

    @property
    def table(self) -> RosterTable | None:
        """The roster table, or None until `load_journey` has read the file."""
        return self._table

    @property
    def names_people(self) -> bool:
        """Whether the roster file lists employees by name."""
        return self._table is not None and self._table.shifts is not None

    @property
    def shifts(self) -> dict[str, Shift]:
        """The shifts of all employees who are named in the file."""
        by_date = {} if self._table is None else self._table.shifts or {}
        return {name: shift for shifts in by_date.values() for name, shift in shifts.items()}

    def on(self, day: date) -> StepFunction:
        """Return the number of staff on duty at each time of a date, including any extra staff.

        Raises
        ------
        ValueError
            If the file has not been read. `load_journey` reads it; validation alone does not.
        """
        if self._table is None:
            raise ValueError("the roster file has not been read")
        steps = self._table.on(day)
        if not self.more or self.names_people:
            return steps
        return tuple((minute, max(count + self.more, 0)) for minute, count in steps)


class Breakdown(StrictModel):
    """How long a machine runs between breakdowns, and how long repairs take.

    A running period or a repair that is unfinished at closing time continues on the next day.
    """

    uptime: Annotated[Distribution, Key("exponential")] = Field(
        description="Time until a machine breaks down, counting opening hours only.",
        examples=[{"exponential": {"mean": "20 h"}}],
    )
    repair: Distribution = Field(
        description="Time to repair a machine, counting opening hours only.",
        examples=[{"constant": "30 min"}],
    )


Absentees = Annotated[
    Annotated[Count, union_tag("number")]
    | Annotated[Names, union_tag("text")]
    | Annotated[Names, union_tag("list")],
    COUNT_OR_NAMES,
]
"""The absent staff, as a number or as names."""

_ROSTER_HINT = gettext_noop("for example {09:00: 3, 11:30: 4}")
RosterOfDay = Annotated[
    Annotated[Count, union_tag("number")]
    | Annotated[dict[TimeOfDay, Count], Field(min_length=1), union_tag("mapping")],
    discriminate_by_shape(
        "either one whole number or a number for each time of day is required", _ROSTER_HINT, words=NO_WORDS
    ),
]
Roster = Annotated[
    Annotated[Count, union_tag("number")]
    | Annotated[dict[TimeOfDay, Count], Field(min_length=1), union_tag("mapping")]
    | Annotated[dict[DayKey, RosterOfDay], union_tag("days")]
    | Annotated[RosterFile, union_tag("file")],
    discriminate_by_shape(
        "either one whole number or a number for each time of day is required",
        _ROSTER_HINT,
        by_day=True,
        file_form=True,
        words=NO_WORDS,
    ),
]


class QueueThreshold(StrictModel):
    """The queue length or the wait at which a staff group starts to help with a queue."""

    from_length: PositiveCount | None = Field(
        None,
        description="Queue length at which the group starts to serve the queue. It continues until the "
        "queue is empty. For a queue of a line group that has no regular staff, the customers in all queues "
        "of the line group are counted.",
        examples=[6],
    )
    from_wait_min: PositiveDuration | None = Field(
        None,
        alias="from_wait",
        description="The group serves any customer who has been in the queue for this long. The customer "
        "stays in the same queue, and their patience does not restart.",
        examples=["1 min"],
    )

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        return (
            FieldConstraint(
                self.from_length is None and self.from_wait_min is None,
                "from_length or from_wait is required",
                "for example {from_length: 6} or {from_wait: 5 min}",
            ),
        )


ServedQueue = Annotated[
    Annotated[Name, union_tag("text")]
    | Annotated[dict[Name, QueueThreshold], Field(min_length=1), union_tag("mapping")],
    discriminate_by_shape("a queue is required", "for example {counter_line: {from_length: 6}}"),
]


_StaffDelta = Annotated[int, Strict(), Field(ge=-MAX_COUNT, le=MAX_COUNT)]
_StaffDeltaByDay = Annotated[dict[DayKey, _StaffDelta], Field(min_length=1), union_tag("days")]

TWO_COSTS = gettext_noop("cost_per_hour and cost_per_year cannot be combined")
TWO_COSTS_HINT = gettext_noop("keep one of them; each is the whole cost of one person or machine")


class StaffGroup(StrictModel):
    """A group of interchangeable servers (employees or machines) with a roster."""

    count: Annotated[
        Roster | None, Key("roster", "by_day", "file", label=gettext_noop("number of {name}"))
    ] = Field(
        None,
        description="Number on duty, or a roster file. Nobody is on duty before the first listed time.",
        examples=[3, {"09:00": 3, "11:30": 4, "14:00": 3}, {"mon-fri": 3, "sat": 2}],
    )
    shifts: Annotated[
        Annotated[dict[Id, Shift], Field(min_length=1, max_length=200)] | None,
        Key("roster", label=gettext_noop("shifts of {name}")),
    ] = Field(
        None,
        description="Named shifts, instead of or in addition to `count`. They are cut to the opening hours, "
        "unless the group works only on files.",
        examples=[{"full day": {"people": 4, "on": "mon-fri", "hours": "08:30-17:30"}}],
    )
    people: Annotated[
        Annotated[dict[Id, Contract], Field(min_length=1, max_length=200)] | None, Key("contracts")
    ] = Field(
        None,
        description="Employees by name, with weekly hours. Without `count` or `shifts`, shifts are derived "
        "from these hours.",
        examples=[{"Anna": 37.5, "Eva": {"hours": 20, "on": "mon-thu"}}],
    )
    more: Annotated[
        Annotated[
            Annotated[_StaffDelta, union_tag("number")] | _StaffDeltaByDay,
            discriminate_by_shape(
                "a whole number is required", "for example {mon: 1}", by_day=True, words=NO_WORDS
            ),
        ]
        | None,
        Key("extra", "by_day"),
    ] = Field(
        None,
        description="Extra staff by day (negative for fewer), on that day's most common shift. Entries that "
        "match a date are added.",
        examples=[{"mon": 1}],
    )
    absent: Annotated[
        Annotated[dict[DayKey, Absentees], Field(min_length=1)] | None,
        Key("absence", "by_day", label=gettext_noop("absences of {name}")),
    ] = Field(
        None,
        description="Number or names of absent employees, by day. They are still paid.",
        examples=[{"2027-02-10": 1, "2027-02-11": "Ben"}],
    )
    sickness_rate: Annotated[Share | None, Key("sickness")] = Field(
        None,
        description="Daily probability that an employee is on paid sick leave, on top of `absent`.",
        examples=[0.05],
    )
    served: Annotated[
        tuple[ServedQueue, ...],
        *ONE_OR_MANY,
        Key(refers_to="queues", label=gettext_noop("queues served by {name}")),
    ] = Field(
        alias="serves",
        description="Queues served, in order of preference. With `from_length`, the group helps from that "
        "queue length until the queue is empty. With `from_wait`, it takes only customers who have waited "
        "that long.",
        examples=[["vip_line", "counter_line"], ["advice_line", {"counter_line": {"from_length": 6}}]],
    )
    takes: Literal["by_preference", "longest_wait"] = Field(
        "by_preference",
        description="Whom an employee calls next: a customer from the first non-empty queue in `serves` "
        "(`by_preference`, the default), or the one with the `longest_wait`.",
        examples=["longest_wait"],
    )
    kind: Literal["person", "machine"] = Field(
        "person",
        description="Whether each server is a `person` (the default) or a `machine`.",
        examples=["machine"],
    )
    cost_per_hour: Annotated[NonNegative, Key("price", label=gettext_noop("hourly cost of {name}"))] = Field(
        0.0, description="Cost per server and scheduled hour.", examples=[60]
    )
    cost_per_year: Annotated[
        NonNegative | None, Key("price", label=gettext_noop("yearly cost of {name}"))
    ] = Field(
        None,
        description="One person's salary, instead of `cost_per_hour`. It pays for their contract's hours, "
        "or else for the baseline's opening hours up to 40 a week. Shorter opening hours do not lower it.",
        examples=[32000],
    )
    time_factor: Annotated[Factor, Key(label=gettext_noop("factor on the service times of {name}"))] = Field(
        1.0,
        description="Multiplier on this group's service and wrap-up times.",
        examples=[1.4],
    )
    speeds_up: SpeedUp | None = Field(
        None,
        description="Faster service while the queue is long.",
        examples=[{"from_length": 3, "time_factor": 0.8}],
    )
    attentive_share: Annotated[Share | None, Key(label=gettext_noop("attentive share of {name}"))] = Field(
        None,
        description="Probability of attentive service. Default: the behaviour's "
        "`encounters.attentive_share`.",
        examples=[0.8],
    )
    breakdown: Breakdown | None = Field(
        None,
        description="A machine's time to failure and to repair, counted in opening hours.",
        examples=[{"uptime": {"exponential": {"mean": "20 h"}}, "repair": {"constant": "30 min"}}],
    )

    _leave: Mapping[str, list[str]] = PrivateAttr({})
    # The day keys on which other groups' shifts name each of this group's employees.
    _lent: Mapping[str, list[str]] = PrivateAttr({})

    def _list_constraints(self) -> Iterable[FieldConstraint]:
        has_both = self.cost_per_year is not None and "cost_per_hour" in self.model_fields_set
        return (FieldConstraint(has_both, TWO_COSTS, TWO_COSTS_HINT),)

    @property
    def is_paid_whole(self) -> bool:
        """Whether the group has paid contracts or salaries, on which shorter opening hours save nothing."""
        return bool(self.cost_per_year or (self.people and self.cost_per_hour))

    @cached_property
    def serves(self) -> tuple[str, ...]:
        """The names of the queues that this group serves, in order of preference."""
        return tuple(queue for _, queue, _ in self.served_from())

    def from_length(self, queue: str) -> int:
        """Return the queue length at which the staff group starts to help with a queue, or 0 if unset.

        Once started, the group serves the queue until it is empty.
        """
        threshold = self.get_threshold(queue)
        return 0 if threshold is None else threshold.from_length or 0

    def get_threshold(self, queue: str) -> QueueThreshold | None:
        """Return the queue length or wait at which the staff group starts to help with a queue.

        The result is None if neither is set.
        """
        return next((threshold for _, served, threshold in self.served_from() if served == queue), None)

    def served_from(self) -> Iterator[tuple[Loc, str, QueueThreshold | None]]:
        """Yield each queue that the staff group serves, with any rule for when the group helps there.

        Each item is (location under ``serves``, queue, threshold or None).
        """
        for number, entry in enumerate(self.served):
            if isinstance(entry, str):
                yield (number,), entry, None
            else:
                for queue, rule in entry.items():
                    yield (number, queue), queue, rule

    def roster_on(
        self,
        calendar: Calendar,
        day: date,
        hours: OpeningHours,
        *,
        with_absent: bool = False,
        ill_on: Callable[[date], Collection[StaffMemberId]] = lambda _: (),
    ) -> StepFunction:
        """Return the number of servers on duty at each time of a day on which the branch is open.

        With ``with_absent``, absent staff are counted as present. ``ill_on`` returns the members of
        `people_on` who are off sick on a date. No servers are on duty between two opening periods, except in
        shifts whose own hours cover that time. The staff who are present take their breaks in turn.

        With a roster file that has dates, a date in the file uses its own roster. Any other date uses the
        roster of a date on the same weekday: for example, the file's Mondays repeat cyclically, week by week,
        both forwards and backwards in time. A weekday that is not in the file has no staff, but validation
        ensures that every open weekday is covered.

        Raises
        ------
        ValueError
            If the roster file has not been read. `load_journey` reads it; validation alone does not.
        """
        today, before = (
            self.count_on_shift(calendar, date_, hours, ill_on(date_), with_absent=with_absent)
            for date_ in (day, day - timedelta(days=1))
        )
        in_shifts = _add_overnight_staff(today, before, hours)
        if self.count is None:
            return in_shifts if self.shifts else hours.while_open(in_shifts)
        if self.replaced_shifts:
            replaced = self.model_copy(update={"shifts": self.replaced_shifts, "count": None, "more": None})
            in_shifts = _combine_rosters(
                in_shifts, replaced.roster_on(calendar, day, hours, with_absent=True), -1
            )
        counted = self._compute_counts(calendar, day, hours, with_absent=with_absent)
        if sick := [number for shift, number in ill_on(day) if not shift]:
            counted = tuple((minute, n - sum(int(number) <= n for number in sick)) for minute, n in counted)
        combined = _combine_rosters(hours.while_open(counted), in_shifts)
        return tuple((minute, max(count, 0)) for minute, count in combined)

    def _compute_counts(
        self, calendar: Calendar, day: date, hours: OpeningHours, *, with_absent: bool
    ) -> StepFunction:
        """Return a staff group's configured headcount on a date as a step function.

        The values come from ``count`` and include closed periods.
        """
        absent = 0 if with_absent else self._count_all_absent(calendar, day)
        if isinstance(self.count, RosterFile):
            steps = self.count.on(day)
            if self.count.table is not None and self.count.table.every_day is not None:
                steps = hours.steps(dict(steps))
        else:
            steps = hours.steps(get_value_for_date(self.count, calendar, day))
        more = 0 if self.replaced_shifts or self._named_table else self._count_extra_staff(calendar, day)
        absent -= more
        return tuple((minute, max(count - absent, 0)) for minute, count in steps) if absent else steps

    def is_away(self, person: int | str, calendar: Calendar, day: date) -> bool:
        """Return whether an employee is on leave on a date. Unnamed (numbered) staff never are."""
        return any(calendar.holds(key, day) for key in self._leave.get(str(person), ()))

    def _count_all_absent(self, calendar: Calendar, day: date) -> int:
        """Return the number of staff who are absent on a date, whether named or not.

        This number is subtracted from ``count``. Named absentees are not subtracted from a roster file, which
        already reflects their leave.
        """
        if not self.absent or isinstance(self.count, RosterFile):
            return 0 if self._named_table else self._count_unnamed_absent(calendar, day)
        in_shifts = {name for shift in self.shifts_on(calendar, day, None).values() for name in shift.names}
        return self._count_unnamed_absent(calendar, day) + sum(
            employee.can_work_on(calendar, day) and self.is_away(name, calendar, day)
            for name, employee in (self.people or {}).items()
            if name not in in_shifts
        )

    def _count_unnamed_absent(self, calendar: Calendar, day: date) -> int:
        numbers = {key: absent for key, absent in (self.absent or {}).items() if isinstance(absent, int)}
        return (get_value_for_date(numbers, calendar, day) if numbers else 0) or 0

    def _count_extra_staff(self, calendar: Calendar, day: date) -> int:
        """Return the number of extra staff (``more``) on a date, which is negative for fewer staff."""
        if not isinstance(self.more, dict):
            return self.more or 0
        return sum(people for key, people in self.more.items() if calendar.holds(key, day))

    @property
    def replaced_shifts(self) -> dict[str, Shift] | None:
        """The planned shifts that the staff group's roster file overrides, or None."""
        return self.count.instead_of if isinstance(self.count, RosterFile) else None

    def shifts_on(self, calendar: Calendar, day: date, hours: OpeningHours | None) -> dict[str, Shift]:
        """Return the staff group's shifts on a date.

        They include those derived for the employees in `list_on_contract`.
        """
        shifts = {
            name: shift for name, shift in (self.shifts or {}).items() if shift.is_worked_on(calendar, day)
        }
        if self._has_plain_count:
            return shifts
        if self.people and hours is not None and (names := self.list_on_contract(calendar, day)):
            derived = build_contract_shifts(self.people, calendar, day, hours)
            shifts = {name: shift for name, shift in derived.items() if name in names} | shifts
        more = self._count_extra_staff(calendar, day)
        if table := self._named_table:
            assert isinstance(self.count, RosterFile)
            return adjust_shift_headcount({**shifts, **table.shifts_on(day)}, more + self.count.more)
        return adjust_shift_headcount(shifts, more)

    def list_on_contract(self, calendar: Calendar, day: date) -> tuple[str, ...]:
        """Return the employees whose shifts in the calendar week of a date are derived from their contracts.

        They are those for whom neither that week's shifts nor a roster file have a place. A ``count`` says
        how many of them are on duty, so it leaves none.
        """
        table = self._named_table
        if not self.people or self._has_plain_count:
            return ()
        if not table and not self.is_planned(calendar, day):
            return tuple(self.people)
        monday = day - timedelta(days=day.weekday())
        names = list_unplanned_people(calendar, self.people, self.shifts, self._lent, self._leave, monday)
        return tuple(name for name in names if name in table.unlisted) if table else names

    def follows_contracts(self, calendar: Calendar, day: date) -> bool:
        """Return whether all the shifts in the calendar week of a date are derived from contracts."""
        is_planned = self._named_table or self.is_planned(calendar, day)
        return not is_planned and bool(self.list_on_contract(calendar, day))

    def list_named_days(self) -> list[tuple[str, str]]:
        """Return each name in the group's shifts with each of its day keys. A roster file always applies."""
        shifts = (self.shifts or {}).values()
        named = [(name, key) for shift in shifts for name in shift.names for key in shift.keys]
        if table := self._named_table:
            in_file = (shift for of_day in (table.shifts or {}).values() for shift in of_day.values())
            named += sorted({(name, "every day") for shift in in_file for name in shift.names})
        return named

    @property
    def _has_plain_count(self) -> bool:
        """Whether ``count`` says how many are on duty, without naming them or replacing any shifts."""
        return self.count is not None and not self.replaced_shifts and not self._named_table

    @property
    def _named_table(self) -> RosterTable | None:
        """The table read from a roster file that names employees, or None if there is no such file."""
        return self.count.table if isinstance(self.count, RosterFile) and self.count.names_people else None

    def is_planned(self, calendar: Calendar, day: date) -> bool:
        """Return whether any shifts are planned in the calendar week (Monday to Sunday) of a date."""
        monday = day - timedelta(days=day.weekday())
        return _is_week_planned(calendar, self.shifts, self._named_table, monday)

    def people_on(
        self, calendar: Calendar, day: date, hours: OpeningHours | None
    ) -> tuple[StaffMemberId, ...]:
        """Return the identifiers of all servers who are due to work on a date.

        Servers from ``count`` are numbered: server n is on duty while the count is at least n.
        """
        shifts = (
            {} if self.replaced_shifts else self._get_attended_shifts(calendar, day, hours, with_absent=False)
        )
        people = [(name, person) for name, shift in shifts.items() for person in shift.everybody]
        if self.count is not None and hours is not None:
            steps = hours.while_open(self._compute_counts(calendar, day, hours, with_absent=False))
            max_count = int(max((count for _, count in steps), default=0))
            people += [("", number) for number in range(1, max_count + 1)]
        return tuple(people)

    def _get_attended_shifts(
        self, calendar: Calendar, day: date, hours: OpeningHours | None, *, with_absent: bool
    ) -> dict[str, Shift]:
        """Return a date's shifts without the absent staff, or with all staff if ``with_absent`` is true.

        Unnamed absences are taken from ``count`` if there is one, and otherwise from the largest shifts.
        """
        shifts = self.shifts_on(calendar, day, hours)
        if with_absent:
            return shifts
        present = {
            name: [person for person in shift.everybody if not self.is_away(person, calendar, day)]
            for name, shift in shifts.items()
        }
        is_counted = not self._named_table and get_value_for_date(self.count, calendar, day) not in (None, 0)
        absent = 0 if is_counted else self._count_unnamed_absent(calendar, day)
        for _ in range(min(absent, sum(map(len, present.values())))):
            max(present.values(), key=len).pop()
        return {name: shifts[name].worked_by(people) for name, people in present.items() if people}

    def count_on_shift(
        self,
        calendar: Calendar,
        day: date,
        hours: OpeningHours,
        sick: Collection[StaffMemberId],
        *,
        with_absent: bool,
    ) -> StepFunction:
        """Return the number of shift workers on duty at each time of a date."""
        shifts = self._get_attended_shifts(calendar, day, hours, with_absent=with_absent)
        sick_by_shift = Counter(shift for shift, _ in sick)
        # Staff who are off sick take no break, so the others need not cover one.
        at_work = tuple(shift.size - sick_by_shift[name] for name, shift in shifts.items())
        return count_on_duty(tuple(shifts.values()), at_work, hours)

    def counted_on(
        self, calendar: Calendar, day: date, hours: OpeningHours, *, with_absent: bool = True
    ) -> StepFunction:
        """Return a date's headcount over time, as given by the ``count`` setting.

        With ``with_absent``, absent staff are counted as present.
        """
        if self.count is None or self.replaced_shifts:
            return ()
        return hours.while_open(self._compute_counts(calendar, day, hours, with_absent=with_absent))

    def breaks_on(
        self, calendar: Calendar, day: date, hours: OpeningHours, *, with_absent: bool = True
    ) -> list[tuple[Shift, tuple[Span, ...]]]:
        """Return each shift of a date together with the staggered breaks of its staff.

        With ``with_absent``, absent staff are counted as present.
        """
        worked = list(self._get_attended_shifts(calendar, day, hours, with_absent=with_absent).values())
        breaks = stagger_breaks(list_break_requests(worked, [shift.size for shift in worked], hours))
        return [
            (shift, tuple(sorted(span for shift_index, span in breaks if shift_index == number)))
            for number, shift in enumerate(worked)
        ]

    def roster_steps(self) -> list[tuple[int, int]]:
        """Return a fixed daily roster as (start minute, number of staff) pairs.

        Raises
        ------
        TypeError
            If the roster can differ by day.
        """
        if isinstance(self.count, int):
            return [(0, self.count)]
        if self.count is None or isinstance(self.count, RosterFile) or is_by_day(self.count):
            raise TypeError("this roster can differ by day, so it must be requested for a specific date")
        return sorted((int(minute), int(str(count))) for minute, count in self.count.items())


@cache_by_identity(maxsize=4096, by_value=["monday"])
def _is_week_planned(
    calendar: Calendar, shifts: Mapping[str, Shift] | None, table: RosterTable | None, monday: date
) -> bool:
    """Return whether a roster table or a shift covers any day of a week."""
    week = [monday + timedelta(days=number) for number in range(DAYS_PER_WEEK)]
    is_in_table = table is not None and any(map(table.has, week))
    return is_in_table or any(
        shift.is_worked_on(calendar, day) for day in week for shift in (shifts or {}).values()
    )


def _add_overnight_staff(today: StepFunction, before: StepFunction, hours: OpeningHours) -> StepFunction:
    """Add to a day's roster the staff from the previous day who are still on duty at opening time."""
    night = tuple((minute - MINUTES_PER_DAY, count) for minute, count in before)
    if not get_step_value(night, hours.open_min):
        return today
    minutes = sorted({hours.open_min, *(minute for minute, _ in (*night, *today) if minute > hours.open_min)})
    return tuple(
        (minute, get_step_value(night, minute) + get_step_value(today, minute)) for minute in minutes
    )


def _combine_rosters(steps: StepFunction, others: StepFunction, sign: int = 1) -> StepFunction:
    """Add two rosters of the same day, or subtract the second from the first if ``sign`` is -1."""
    if not others:
        return steps
    if sign < 0 and steps == others:
        return ()
    minutes = sorted({minute for minute, _ in (*steps, *others)})
    return tuple(
        (minute, int(get_step_value(steps, minute) + sign * get_step_value(others, minute)))
        for minute in minutes
    )
