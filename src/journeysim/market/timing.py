"""When an option's changes act, whether they are written with a period, with dates or as a programme.

The record compares the option with the baseline date by date, so the notation makes no difference. Each fact
is worked out when it is first needed.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, timedelta
from functools import cached_property
from typing import Protocol

from journeysim.branch.demand.demand_shift import is_accepting_customers
from journeysim.branch.model.day_differences import DayDifference, compare_day, iter_groups_on_duty
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.document import Loc
from journeysim.market.money import NPV_MONTHS
from journeysim.market.parameters.behaviour import Behaviour
from journeysim.market.retention.programmes import is_active
from journeysim.market.settings import (
    MONTHS_PER_YEAR,
    DateRange,
    Market,
    MarketBranch,
    add_months,
    count_whole_months,
)
from journeysim.utils.identity_key import IdentityKey, cache_by_identity
from journeysim.utils.units import ONE_DAY

FOR_GOOD = date.max
"""The last day of a change that never ends."""
_LOOK_AHEAD_MONTHS = 120
"""A change that outlasts both these months and the simulated ones counts as lasting."""
_DATE = re.compile(r"\d{4}-\d\d-\d\d")


@dataclass(frozen=True, eq=False)
class BranchTiming:
    """When one branch differs from the same branch in the baseline."""

    branch: MarketBranch
    baseline: MarketBranch
    start_date: date
    months: int  # the simulated ones

    def compare(self, day: date) -> DayDifference:
        """Return how the branch differs on a date."""
        return compare_day(self.branch.on(day), self.baseline.on(day), day)

    def acts_on(self, day: date) -> bool:
        """Return whether the branch is run or paid differently on a date on which either side is open."""
        return any(self.compare(day))

    def singles_out(self, day: date) -> bool:
        """Return whether customers find the branch changed on a date, apart from changes for all days."""
        difference = self.compare(day)
        return difference.service if self.branch.period != self.baseline.period else difference.schedule

    def has_other_hours_on(self, day: date) -> bool:
        """Return whether the opening hours differ on a date."""
        return self.branch.on(day).hours_on(day) != self.baseline.on(day).hours_on(day)

    def is_closed_on(self, day: date) -> bool:
        """Return whether the branch takes no customers on a date on which it does in the baseline."""
        return _is_open(self.baseline, day) and not _is_open(self.branch, day)

    @cached_property
    def span(self) -> DateRange | None:
        """The first and last day on which any change acts, or None if none ever does."""
        span = self._find_span(self.acts_on)
        if span and self.branch.period is None and span.last != FOR_GOOD and self._repeats_roster:
            return DateRange(span.first, FOR_GOOD)
        return span

    @cached_property
    def changes_pay(self) -> bool:
        """Whether the planned wages differ on any day."""
        return self._find_span(lambda day: self.compare(day).pay) is not None

    @cached_property
    def other_hours(self) -> DateRange | None:
        """The first and last day with other opening hours."""
        return self._find_span(self.has_other_hours_on)

    @cached_property
    def closure(self) -> DateRange | None:
        """The first and last of the whole days that the option closes."""
        return self._find_span(self.is_closed_on)

    @property
    def ends(self) -> bool:
        """Whether the branch differs for a time, and is then as in the baseline for good."""
        return self.span is not None and self.span.last != FOR_GOOD

    @property
    def has_other_hours_for_good(self) -> bool:
        """Whether other hours or closed days never stop recurring."""
        return any(span and span.last == FOR_GOOD for span in (self.other_hours, self.closure))

    @property
    def reopens(self) -> bool:
        """Whether the option closes the branch on some days, but not for good."""
        return self.closure is not None and self.closed_from is None

    @cached_property
    def closed_from(self) -> date | None:
        """The day from which the branch is closed for good: for a year beyond both the run and the NPV."""
        if self.closure is None:
            return None
        end = add_months(self.start_date, max(self.months, NPV_MONTHS))
        closed_from = None
        for day in reversed(list_dates(self.start_date, add_months(end, MONTHS_PER_YEAR))):
            if _is_open(self.branch, day):
                break
            if day < end and self.is_closed_on(day):
                closed_from = day
        return closed_from

    @cached_property
    def is_steady(self) -> bool:
        """Whether the change is the same in every year, as one on Fridays or in each December is."""
        if self.span is None:
            return True
        if self.ends or self.branch.fading != self.baseline.fading:
            return False
        # A change that begins in the first year, and holds from then on, leaves the later years alike.
        second_year = add_months(self.start_date, MONTHS_PER_YEAR)
        return self.span.first < second_year and all(day < second_year for day in self.own_dates)

    @property
    def begins_late(self) -> bool:
        """Whether the change waits for a date, as opposed to holding from the start or recurring."""
        return self.awaited_date is not None

    @cached_property
    def awaited_date(self) -> date | None:
        """The date for which the change waits, if any. It is as written, even if the branch is closed."""
        if self.span is None:
            return None
        named = [day for day in self.own_dates if self.start_date < day <= self.span.first]
        earlier = list_dates(self.start_date, self.span.first)
        if named and any(_is_open(self.baseline, day) for day in earlier):
            return min(named)
        return None

    @cached_property
    def recurs_yearly(self) -> bool:
        """Whether the change never ends, but acts only in some months of each year."""
        if self.span is None or self.ends:
            return False
        months = {day.month for day in self._lasting_year if self.acts_on(day)}
        return 0 < len(months) < MONTHS_PER_YEAR

    def _find_span(self, holds: Callable[[date], bool]) -> DateRange | None:
        """Return the first and last day on which the branches differ in some way."""
        if self._is_same:
            return None
        before = list_dates(self.start_date, self._lasting_year[0])
        first = next(filter(holds, before + self._lasting_year), None)
        if first is None:
            return None
        if any(map(holds, self._lasting_year)):
            return DateRange(first, FOR_GOOD)
        return DateRange(first, next(filter(holds, reversed(before))))

    @cached_property
    def _is_same(self) -> bool:
        maps = _list_maps(self.branch) + _list_maps(self.baseline)
        return all(each is maps[0] or each.document.data == maps[0].document.data for each in maps)

    @cached_property
    def _limit(self) -> date:
        """The date up to which the record looks ahead."""
        return add_months(self.start_date, max(self.months, _LOOK_AHEAD_MONTHS))

    @cached_property
    def own_dates(self) -> set[date]:
        """The dates that either the branch or its baseline spells out, and the other does not."""
        own, usual = (_list_named_dates(each) for each in (self.branch, self.baseline))
        return {day for _place, day in own ^ usual if day < self._limit}

    @cached_property
    def _lasting_year(self) -> list[date]:
        """A year after every date that is spelt out, and which therefore stands for all later ones."""
        named = _list_named_dates(self.branch) | _list_named_dates(self.baseline)
        first = max([self.start_date, *(day + ONE_DAY for _place, day in named if day < self._limit)])
        if any(each.has_files_by_day for each in _list_maps(self.branch) + _list_maps(self.baseline)):
            first = max(first, add_months(self.start_date, max(self.months, NPV_MONTHS)))
        return list_dates(first, add_months(first, MONTHS_PER_YEAR))

    @property
    def _repeats_roster(self) -> bool:
        """Whether the baseline's roster runs out, so that a projection repeats it, and its changes too."""
        maps = ((self.baseline.on(day), day) for day in self._lasting_year)
        on_duty = (each.staff[name] for each, day in maps for name, _roster in iter_groups_on_duty(each, day))
        has_people = any(group.kind == "person" for group in self.baseline.journey.staff.values())
        return has_people and not any(group.kind == "person" for group in on_duty)


@dataclass(frozen=True, eq=False)
class OptionTiming:
    """When an option's changes act. Without a market, it has no branches and no dates."""

    start_date: date = FOR_GOOD
    branches: tuple[BranchTiming, ...] = ()  # in the order of our bank's
    programmes: DateRange | None = None  # the whole months in which the running programmes differ
    has_lasting_change: bool = False  # whether behaviour, rivals, complaints or talk differ, which never ends

    @cached_property
    def map_span(self) -> DateRange | None:
        """The first and last day on which any of our branches differs."""
        return _cover([each.span for each in self.branches])

    @cached_property
    def span(self) -> DateRange | None:
        """The first and last day on which a branch, a programme or anything lasting differs."""
        lasting = DateRange(self.start_date, FOR_GOOD) if self.has_lasting_change else None
        return _cover([self.map_span, self.programmes, lasting])

    @property
    def other_hours(self) -> DateRange | None:
        """The first and last day on which any of our branches has other opening hours."""
        return _cover([each.other_hours for each in self.branches])

    @property
    def ends(self) -> bool:
        """Whether the option changes something, and all of its changes end."""
        return self.span is not None and self.span.last != FOR_GOOD

    @property
    def maps_end(self) -> bool:
        """Whether the option changes our branches, and all of those changes end."""
        return self.map_span is not None and self.map_span.last != FOR_GOOD

    def do_maps_end_by(self, last: date) -> bool:
        """Return whether the option changes our branches on dates that it names, and none after a day."""
        has_dates = any(each.own_dates for each in self.branches)
        return has_dates and self.map_span is not None and self.map_span.last <= last

    @property
    def is_temporary(self) -> bool:
        """Whether the option has no long-term effect, because its changes end or fade."""
        return self.ends or any(each.branch.fading is not None for each in self.branches)

    @property
    def delayed_start(self) -> date | None:
        """The day on which the option first acts, if it changes our branches and nothing before a date."""
        if self.span is None or self.map_span is None or self.span.first < self.map_span.first:
            return None
        dates = [each.awaited_date for each in self.branches if each.span]
        return min(filter(None, dates)) if all(dates) else None

    @property
    def begins_late(self) -> bool:
        """Whether any change waits for a date."""
        is_late = self.programmes is not None and self.programmes.first > self.start_date
        return is_late or any(each.begins_late for each in self.branches)

    @property
    def recurs_yearly(self) -> bool:
        """Whether any change acts only in some months of each year."""
        return any(each.recurs_yearly for each in self.branches)

    @property
    def is_steady(self) -> bool:
        """Whether no change ends or fades, and none begins after the first year."""
        if (span := self.programmes) is not None:
            is_late = count_whole_months(self.start_date, span.first) >= MONTHS_PER_YEAR
            if is_late or span.last != FOR_GOOD:
                return False
        return all(each.is_steady for each in self.branches)


class _Side(Protocol):
    """An option of a scenario, or of a market's simulation."""

    @property
    def market(self) -> Market | None: ...
    @property
    def behaviour(self) -> Behaviour: ...


@cache_by_identity(maxsize=256)
def find_timing(option: _Side, baseline: _Side) -> OptionTiming:
    """Return when an option differs from the baseline."""
    market, usual = option.market, baseline.market
    if market is None or usual is None:
        return OptionTiming()
    pairs = zip(market.banks[0].branches, usual.banks[0].branches, strict=True)
    return OptionTiming(
        market.start_date,
        tuple(find_branch_timing(*pair, market.start_date, market.months) for pair in pairs),
        _find_programme_span(market, usual),
        _list_lasting_settings(market, option.behaviour) != _list_lasting_settings(usual, baseline.behaviour),
    )


def _make_key(branch: MarketBranch, baseline: MarketBranch, start_date: date, months: int) -> Hashable:
    # Parameter samples, and branches with one map, share its document and rosters, and so one record.
    maps = _list_maps(branch) + _list_maps(baseline)
    parts = [part for journey in maps for part in (journey.document, journey.staff, journey.hours)]
    limits = branch.period, branch.fading, baseline.period, baseline.fading
    return IdentityKey(*parts), limits, start_date, months


@cache_by_identity(maxsize=256, key=_make_key)
def find_branch_timing(
    branch: MarketBranch, baseline: MarketBranch, start_date: date, months: int
) -> BranchTiming:
    """Return when a branch differs from its baseline, in a run of the given months."""
    return BranchTiming(branch, baseline, start_date, months)


def _list_lasting_settings(market: Market, behaviour: Behaviour) -> list[object]:
    return [behaviour, market.banks[1:], market.complaint_factor, market.talk_factors]


def _find_programme_span(market: Market, baseline: Market) -> DateRange | None:
    if market.programmes == baseline.programmes:
        return None

    def list_running(side: Market, month: int) -> list[object]:
        return [
            each.model_copy(update={"from_": None, "until": None})
            for each in side.programmes.values()
            if is_active(each, side, month)
        ]

    last = max(market.months, _LOOK_AHEAD_MONTHS)
    months = [n for n in range(last + 1) if list_running(market, n) != list_running(baseline, n)]
    if not months:
        return None
    end = FOR_GOOD if months[-1] == last else add_months(market.start_date, months[-1] + 1) - ONE_DAY
    return DateRange(add_months(market.start_date, months[0]), end)


def _cover(spans: list[DateRange | None]) -> DateRange | None:
    """Return the shortest range that includes the given ones."""
    if not (known := list(filter(None, spans))):
        return None
    return DateRange(min(each.first for each in known), max(each.last for each in known))


def list_own_dates(journey: Journey, other: Journey) -> set[date]:
    """Return the dates that either map spells out at a place where the other does not."""
    return {day for _place, day in set(_iter_map_dates(journey)) ^ set(_iter_map_dates(other))}


def _list_named_dates(branch: MarketBranch) -> set[tuple[Loc, date]]:
    named = {each for journey in _list_maps(branch) for each in _iter_map_dates(journey)}
    if branch.period is not None:
        named |= {(("period",), day) for day in (branch.period.first, branch.period.last)}
    return named


def _iter_map_dates(journey: Journey) -> Iterator[tuple[Loc, date]]:
    day_types = [((name,), key) for name, keys in journey.calendar.names.items() for key in keys]
    for place, key in (*journey.days_named(), *day_types):
        for text in _DATE.findall(key):
            with suppress(ValueError):  # a name that only looks like a date
                yield place, date.fromisoformat(text)


def _list_maps(branch: MarketBranch) -> list[Journey]:
    return [branch.journey, branch.usual or branch.journey]


def list_dates(first: date, end: date) -> list[date]:
    """Return the dates from the first up to, but without, the end."""
    return [first + timedelta(days=number) for number in range((end - first).days)]


def _is_open(branch: MarketBranch, day: date) -> bool:
    return is_accepting_customers(branch.on(day), day)
