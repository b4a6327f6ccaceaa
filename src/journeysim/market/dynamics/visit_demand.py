"""Who comes to a branch in an option, month by month, beside the baseline."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from functools import cached_property
from itertools import chain

import numpy as np

from journeysim.branch import (
    ExpectedVisits,
    has_unstaffed_touchpoints,
    is_accepting_customers,
    shift_visits_to_open_days,
)
from journeysim.identity_key import Same
from journeysim.market.settings import Branch, Month
from journeysim.units import FloatArray

_LEAST_SHARE = 1e-6


@dataclass(frozen=True)
class WhoComes:
    """What the maps of a branch say of its visitors, by number of the month."""

    usual: Branch  # on the baseline
    branch: Branch  # in the option
    months: Sequence[Month]  # of the horizon, but for those without days
    another_time: float  # share who come at another time when theirs is closed, 0..1

    @cached_property
    def as_usual(self) -> bool:
        """Whether it is plain that the same people come: only staff differ, and all are still served."""
        usual, option = self.usual.journey, self.branch.journey
        appointments = option.arrivals.appointments
        if self.usual.period or self.branch.period or (appointments and appointments.every_min):
            return False
        if usual.document.data | {"staff": None} != option.document.data | {"staff": None}:
            return False
        days = tuple(day for month in self.months for _, day in month.days)
        return usual is option or not has_unstaffed_touchpoints(usual, option, days)

    @property
    def expected(self) -> dict[int, ExpectedVisits]:
        """Expected visits by the month in which they would usually be; none where they are `as_usual`."""
        return {} if self.as_usual else self.compared

    @property
    def compared(self) -> dict[int, ExpectedVisits]:
        """The same, computed even where the visits are `as_usual`."""
        return self._by_month[0]

    @property
    def coming(self) -> dict[int, ExpectedVisits]:
        """The same by the month in which people come in place of a time that is closed."""
        return self._by_month[1]

    @cached_property
    def in_all(self) -> ExpectedVisits | None:
        """Expected visits of all months; None where there are none."""
        return ExpectedVisits.together([*self._by_month[0].values()]) if self.months else None

    @cached_property
    def varies(self) -> bool:
        """Whether the option changes the branch, or closes it, in some months alone."""
        if self.as_usual:
            return False
        period, days = self.branch.period, (day for month in self.months for _, day in month.days)
        if period is not None and any(day not in period for day in days):
            return True
        # Sums of shares leave a rest where nobody misses anything.
        closes = [visits.missed.sum() > _LEAST_SHARE * visits.usual.sum() for visits in self._if_it_lasts]
        return any(closes) and not all(closes)

    @cached_property
    def closes(self) -> int | None:
        """Month from which on the option keeps it closed; None where it is open again within a year."""
        open_in = [month for month, visits in self.expected.items() if not visits.is_closed]
        closed = [month for month in self.expected if month > max(open_in, default=-1)]
        return None if not closed or self._opens_again else min(closed)

    @property
    def _opens_again(self) -> bool:
        """Whether customers come again within a year after the horizon, in which they do not at its end."""
        dates = (day for month in self.months for _, day in month.days)
        last = self.usual.last_open(dates)
        if last is None:
            return False
        at_last = self.branch.on(last)
        is_shut = not is_accepting_customers(at_last, last)
        later = (last + timedelta(days=number) for number in range(1, 366))
        return any(
            is_accepting_customers(self.branch.on(day), day)
            and (is_shut or self.branch.on(day) is not at_last)
            for day in later
        )

    @cached_property
    def unserved_since(self) -> int | None:
        """First month in which people find nobody who serves them; None where they never do."""
        return min((month for month, visits in self.expected.items() if visits.unserved.any()), default=None)

    def has_closed(self, month: int) -> bool:
        """Whether it is closed for good by a month."""
        return self.closes is not None and month >= self.closes

    @cached_property
    def _by_month(self) -> tuple[dict[int, ExpectedVisits], dict[int, ExpectedVisits]]:
        expected = coming = self._if_it_lasts
        if self.varies:
            dates = [[day for _, day in month.days] for month in self.months]
            is_over = self.branch.is_over(self.usual, chain.from_iterable(dates))
            compared = self._compared(passes=is_over)
            expected, coming = shift_visits_to_open_days(compared, dates, self.branch.beside(self.usual))
        numbers = [month.number for month in self.months]
        return dict(zip(numbers, expected, strict=True)), dict(zip(numbers, coming, strict=True))

    @cached_property
    def _if_it_lasts(self) -> list[ExpectedVisits]:
        return self._compared(passes=False)

    def _compared(self, *, passes: bool) -> list[ExpectedVisits]:
        return [
            _expected(self.usual, self.branch, month, self.another_time, passes=passes)
            for month in self.months
        ]


def compute_visit_frequency(branches: Sequence[WhoComes], months: Sequence[Month]) -> FloatArray | float:
    """Return the factor by which ``visit_frequency`` changes the visits of a customer of these branches.

    Returns
    -------
    Shape (months, segments), relative to the baseline and including appointments; 1.0 if it changes nothing.
    """
    if not any(visits.spared.any() for branch in branches for visits in branch.expected.values()):
        return 1.0
    by_month = [branch.compared for branch in branches]
    factors = np.ones((len(months), *next(iter(by_month[0].values())).usual.shape))
    for factor, month in zip(factors, months, strict=True):
        if month.days:
            visits = ExpectedVisits.together([expected[month.number] for expected in by_month])
            now = visits.usual + visits.booked
            np.divide(now, now + visits.spared, out=factor, where=now > 0)
    return factors


def _expected(
    usual: Branch, branch: Branch, month: Month, another_time: float, *, passes: bool
) -> ExpectedVisits:
    """Compare the maps of a branch, which may hold on some days only; see `ExpectedVisits.between`."""
    days_by_maps: dict[Same, list[date]] = {}
    for _, day in month.days:
        days_by_maps.setdefault(Same(usual.on(day), branch.on(day)), []).append(day)
    return ExpectedVisits.together(
        [
            ExpectedVisits.between(maps.objects[0], maps.objects[1], days, another_time, passes=passes)
            for maps, days in days_by_maps.items()
        ]
    )
