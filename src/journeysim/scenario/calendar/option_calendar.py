"""When an option differs from the baseline, with or without a market."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from functools import cached_property

from journeysim.market.money import NPV_MONTHS
from journeysim.market.settings import DateRange, MarketBranch, Timeline, add_months
from journeysim.market.timing import OptionTiming, find_branch_timing, find_timing, list_dates, list_own_dates
from journeysim.scenario.calendar.named_days import list_dated_terms
from journeysim.scenario.scenario import Option
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import ONE_DAY


@dataclass(frozen=True, eq=False)
class OptionCalendar:
    """The dates on which an option acts, and whether its changes recur, end or wait for a date."""

    option: Option
    baseline: Option

    @cached_property
    def timing(self) -> OptionTiming:
        """The option's changes by branch, which without a market are those of its one map."""
        if self.option.market is not None:
            return find_timing(self.option, self.baseline)
        own, usual = (MarketBranch("", 0, each.journey) for each in (self.option, self.baseline))
        branch = find_branch_timing(own, usual, self.reported.first, NPV_MONTHS)
        differs_otherwise = self.option.behaviour != self.baseline.behaviour
        return OptionTiming(self.reported.first, (branch,), has_lasting_change=differs_otherwise)

    @cached_property
    def reported(self) -> DateRange:
        """The first and last of the dates that the tables cover."""
        if (market := self.baseline.market) is not None:
            return DateRange(market.start_date, add_months(market.start_date, market.months) - ONE_DAY)
        dates = [day.date for each in (self.option, self.baseline) for day in (each.days[0], each.days[-1])]
        return DateRange(self.baseline.first_date, max(dates))

    @cached_property
    def _last_counted(self) -> date:
        """The last date on which a change can end with all its money counted."""
        return self.reported.last if self.baseline.market is None else self._last_of_npv

    @cached_property
    def shared_dates(self) -> list[date]:
        """The reported dates on which both the option and the baseline are open."""
        return sorted(collect_open_dates(self.option) & collect_open_dates(self.baseline))

    @cached_property
    def changed_dates(self) -> frozenset[date]:
        """Those of the `shared_dates` that the option singles out."""
        branches = self.timing.branches
        return frozenset(day for day in self.shared_dates if any(each.singles_out(day) for each in branches))

    @cached_property
    def is_dated(self) -> bool:
        """Whether any change begins or ends on a date, so that one year is not like the next."""
        return self.has_dated_maps or self._is_inside(self.timing.programmes)

    @cached_property
    def has_dated_maps(self) -> bool:
        """Whether a change to our branches begins or ends on a date."""
        named = (day for each in self.timing.branches for day in each.own_dates)
        return self.maps_end or any(self.reported.first < day <= self._last_considered for day in named)

    @cached_property
    def maps_end(self) -> bool:
        """Whether the option changes our branches, and only on simulated dates."""
        return not self._has_own_code and self.timing.do_maps_end_by(self._last_counted)

    @property
    def programmes_end(self) -> bool:
        """Whether the option changes the programmes, and only in simulated months."""
        return self._ends(self.timing.programmes)

    @cached_property
    def ends(self) -> bool:
        """Whether all of the option's changes end in the simulated time. Its ``cost_per_year`` lasts."""
        return self.is_dated and not self._has_own_code and self._ends(self.timing.span)

    @cached_property
    def ends_while_compared(self) -> bool:
        """Whether all changes end in the three years over which options compete, even after a short run."""
        if self.ends or self._has_own_code or not self.timing.do_maps_end_by(self._last_of_npv):
            return self.ends
        return self.timing.span is not None and self.timing.span.last <= self._last_of_npv

    @cached_property
    def acting_share(self) -> float:
        """The share of the reported open days on which an option with dates acts. Otherwise it is 1."""
        if not self.has_dated_maps:
            return 1.0
        dates = collect_open_dates(self.option) | collect_open_dates(self.baseline)
        acting = sum(any(each.acts_on(day) for each in self.timing.branches) for day in dates)
        return acting / len(dates) or 1.0

    @property
    def ends_in_reported_time(self) -> bool:
        """Whether the tables cover all the dates on which the option acts."""
        return self.ends and self.timing.span is not None and self.timing.span.last <= self.reported.last

    @cached_property
    def own_terms(self) -> set[str]:
        """The days, other than weekdays, for which the option's map adds a setting."""
        own, usual = (list_dated_terms(each.journey) for each in (self.option, self.baseline))
        return {term for _place, term in own - usual}

    @cached_property
    def is_unreached(self) -> bool:
        """Whether the option acts on days that the tables do not cover, and on none that they do."""
        span = self.timing.map_span
        if self.baseline.market is None:
            dates = collect_open_dates(self.option) | collect_open_dates(self.baseline)
            acts = span is None or any(map(self.timing.branches[0].acts_on, sorted(dates)))
            return bool(self.missed_days) or not acts
        return span is not None and span.first > self.reported.last and not self.maps_end

    @cached_property
    def missed_days(self) -> list[date]:
        """The days that the option names, if a run without a market has none. Later ones come first."""
        if self.baseline.market is not None or not self.own_terms:
            return []
        if any(self._is_named(day.date) for day in (*self.baseline.days, *self.option.days)):
            return []
        start, written = self.reported.first, list_own_dates(self.option.journey, self.baseline.journey)
        last = max([self._last_considered, *self.timing.branches[0].own_dates])
        earlier = sorted(day for day in written if day < start)
        return list(filter(self._is_named, [*list_dates(start, last + ONE_DAY), *earlier]))

    @property
    def _has_own_code(self) -> bool:
        """Whether the option has other processes than the baseline. A user's code never ends."""
        return self.option.processes != self.baseline.processes

    @property
    def _last_of_npv(self) -> date:
        return add_months(self.reported.first, NPV_MONTHS) - ONE_DAY

    @property
    def _last_considered(self) -> date:
        """The last date that can affect the choice."""
        return max(self.reported.last, self._last_of_npv)

    def _is_named(self, day: date) -> bool:
        return any(self.option.journey.calendar.holds(term, day) for term in self.own_terms)

    def _ends(self, span: DateRange | None) -> bool:
        return span is not None and span.last <= self._last_counted

    def _is_inside(self, span: DateRange | None) -> bool:
        """Return whether a span begins late or ends early."""
        return span is not None and (span.first > self.reported.first or self._ends(span))


@cache_by_identity(maxsize=256)
def find_calendar(option: Option, baseline: Option) -> OptionCalendar:
    """Return the calendar of an option."""
    return OptionCalendar(option, baseline)


@cache_by_identity(maxsize=256)
def collect_open_dates(option: Option) -> frozenset[date]:
    """Return the reported dates on which any of our branches is open."""
    if option.market is None:
        return frozenset(day.date for day in option.days)
    timeline = Timeline.of(option.market, 0)
    return frozenset(day.date for branch in option.our_branches for day in timeline.all_open_days(branch))
