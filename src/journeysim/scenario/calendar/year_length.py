"""How many open days a year has, and how many years a run covers."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date, timedelta

from journeysim.branch.model.day_plan import OpenDay, is_open, list_open_days
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.scenario.calendar.named_days import list_dated_terms
from journeysim.scenario.scenario import Option, count_completed_years
from journeysim.utils.identity_key import cache_by_identity

DAYS_PER_YEAR = 365.25
WEEKS_PER_YEAR = DAYS_PER_YEAR / 7
_LOG_YEAR_WEEKS = 52
_SPARE_DAYS = 8
"""The days by which a run may miss whole years, as one of 52 weeks does that ends on a Friday."""


def count_whole_years(baseline: Option) -> int:
    """Return the years that a run's tables cover, or 0 unless they cover whole years."""
    if baseline.market is not None:
        years, months = divmod(baseline.market.months, MONTHS_PER_YEAR)
        return 0 if months else years
    length = baseline.days[-1].number + 1
    years = round(length / DAYS_PER_YEAR)
    if abs(length - years * DAYS_PER_YEAR) <= _SPARE_DAYS:
        return years
    if baseline.year is None:
        return 0
    last = baseline.days[-1].date  # after which the branch may be closed for the rest of the year
    return count_completed_years(baseline.journey, baseline.first_date, last, baseline.year.closed)


def count_simulated_years(baseline: Option) -> float:
    """Return the years, or the share of one, that a run's tables cover."""
    if baseline.market is not None:
        return baseline.market.months / MONTHS_PER_YEAR
    return len(baseline.days) / count_open_days_per_year(baseline)


@cache_by_identity(maxsize=256)
def count_open_days_per_year(option: Option) -> float:
    """Return the open days of a year: the simulated ones, those of the calendar, or those of whole weeks."""
    if option.market is not None:
        return len(option.days) / count_simulated_years(option)
    if years := count_whole_years(option):
        return len(option.days) / years
    if is_replayed(option):
        return len(list(_iter_log_year(option))) / _LOG_YEAR_WEEKS * WEEKS_PER_YEAR
    if option.year and (option.year.closed or list_dated_terms(option.journey)):
        return sum(is_open(option.journey, day) for day in option.year.list_dates())
    days = get_representative_days(option)
    last = days[-1]
    rest = (last.date + timedelta(days=number) for number in range(1, 7 - last.number % 7))
    weeks = last.number // 7
    if not any(is_open(option.journey, day) for day in rest):  # the last week is whole too
        weeks += 1
    weeks = max(weeks, 1)
    return max(sum(day.number < 7 * weeks for day in days), 1) / weeks * WEEKS_PER_YEAR


def get_representative_days(option: Option) -> Sequence[OpenDay]:
    """Return the simulated days or, if they span less than a week and are no log's, the first weeks."""
    days = option.days
    if days[-1].number >= 6 or option.journey.arrivals.recorded is not None:
        return days
    return list_open_days(option.journey, days[0].date)


def is_replayed(option: Option) -> bool:
    """Return whether an option without a market replays a log."""
    return option.year is not None and option.journey.arrivals.recorded is not None


def _iter_log_year(option: Option) -> Iterator[date]:
    """Yield the open days in the `_LOG_YEAR_WEEKS` from a log's first date, so that its gaps do not recur.

    A log of a week or more also shows on which weekdays anybody comes.
    """
    days, closed = option.days, option.year.closed if option.year else frozenset()
    weekdays = {day.date.weekday() for day in days} if days[-1].number >= 6 else range(7)
    dates = {days[0].date + timedelta(days=number) for number in range(7 * _LOG_YEAR_WEEKS)} - closed
    return (day for day in sorted(option.journey.hours_of(dates)) if day.weekday() in weekdays)
