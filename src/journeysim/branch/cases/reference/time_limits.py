"""The promised times and deadlines of cases, on the clock of the open cases."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import date, timedelta
from functools import cached_property

from journeysim.branch.cases.delays import count_calendar_days
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.touchpoints import parse_time_limit


@dataclass
class CaseLimits:
    """What the time limits must remember of a case until it ends, beyond a single wait."""

    # By case and touchpoint, the day on which a step that starts a limit was first completed.
    starts: dict[int, dict[str, int]] = field(default_factory=dict)
    escalated: set[int] = field(default_factory=set)  # cases that a deadline has sent to another step


@dataclass(frozen=True)
class TimeLimits:
    """The time limits of a map, as seen on one day. A limit runs to the end of its last day."""

    journey: Journey
    today: int
    date: date
    cases: CaseLimits
    _last_days: dict[tuple[int, str], int] = field(default_factory=dict)  # by first day and limit

    @cached_property
    def starting_steps(self) -> set[str]:
        """The touchpoints from which a limit is counted."""
        needs = self.journey.needs.values()
        names = [
            *(need.promised_from for need in needs),
            *(need.deadline.start for need in needs if need.deadline),
        ]
        return {name for name in names if name is not None}

    def note_step(self, case: int, touchpoint: str, day: int) -> None:
        """Record that a case has completed one of the starting steps."""
        self.cases.starts.setdefault(case, {}).setdefault(touchpoint, day)

    def add_days(self, day: int, days: int, in_working_days: bool) -> int:
        """Return the day that lies a number of days or working days after another."""
        start = self.date + timedelta(days=day - self.today)
        return day + count_calendar_days(self.journey, start, days, in_working_days)

    def find_deadline(self, case: int, need: str, began: int) -> int | None:
        """Return the last day before a case misses its deadline, or None if no deadline is running."""
        deadline = self.journey.needs[need].deadline
        if deadline is None or case in self.cases.escalated:
            return None
        return self._find_last_day(case, began, deadline.after, deadline.start)

    def end_case(self, case: int, need: str, began: int, ended: int) -> bool | None:
        """Forget a case, and return whether it ended after its promised time; None if none was running."""
        limits, last_day = self.journey.needs[need], None
        if limits.promised_within is not None:
            last_day = self._find_last_day(case, began, limits.promised_within, limits.promised_from)
        self.cases.starts.pop(case, None)
        self.cases.escalated.discard(case)
        return None if last_day is None else ended > last_day

    def _find_last_day(self, case: int, began: int, limit: str, start: str | None) -> int | None:
        first = began if start is None else self.cases.starts.get(case, {}).get(start)
        if first is None:
            return None
        if (first, limit) not in self._last_days:
            self._last_days[first, limit] = self.add_days(first, *parse_time_limit(limit))
        return self._last_days[first, limit]
