"""The weekdays and months of a run as sets of days, whose metrics only a replay gives."""

from __future__ import annotations

from collections import Counter
from datetime import date, timedelta
from typing import NamedTuple

from journeysim.branch.model.day_plan import is_open
from journeysim.language import _
from journeysim.market.settings import Market, add_months
from journeysim.market.timing import list_dates
from journeysim.scenario.calendar.option_calendar import collect_open_dates
from journeysim.scenario.scenario import Option, Scenario
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import WEEKDAYS

WEEKDAY, MONTH = "every ", "month "
"""How the names of these sets begin. Unlike ``mon``, ``every mon`` includes a Monday that is a pay day."""


class MonthDates(NamedTuple):
    """The first and the last day of a month in a run."""

    first: date
    last: date

    @classmethod
    def of_market(cls, market: Market, month: int) -> MonthDates:
        """Return the dates of a market's month. Months count from 1, and begin on ``start_date``."""
        first, end = (add_months(market.start_date, number) for number in (month - 1, month))
        return cls(first, end - timedelta(1))

    def describe(self) -> str:
        """Return a text such as "2027-02-04 to 03-03"."""
        return _("{low} to {high}").format(low=self.first, high=f"{self.last:%m-%d}")


def find_odd_dates(scenario: Scenario, month: int) -> MonthDates | None:
    """Return the dates of a month, numbered as in `name_month`, unless it is a whole calendar month."""
    baseline = scenario.baseline_option
    if baseline.market is not None:
        return None if baseline.market.start_date.day == 1 else MonthDates.of_market(baseline.market, month)
    begin = date(*divmod(month, 100), 1)
    dates = list_dates(begin, add_months(begin, 1))
    first = max(dates[0], baseline.first_date)
    last = min(dates[-1], max(option.days[-1].date for option in scenario.options))
    closed = baseline.year.closed if baseline.year else ()
    missed = (day for day in dates if not first <= day <= last and day not in closed)
    is_cut = first <= last and any(is_open(baseline.journey, day) for day in missed)
    return MonthDates(first, last) if is_cut else None


def name_weekday(day: date) -> str:
    """Return the name of the set of days that share a date's weekday."""
    return WEEKDAY + WEEKDAYS[day.weekday()]


def name_month(day: date, option: Option) -> str:
    """Return the name of a date's month: that of a market's horizon, or else one such as ``month 202603``."""
    if (market := option.market) is None:
        return f"{MONTH}{day:%Y%m}"
    begun = sum(add_months(market.start_date, month) <= day for month in range(market.months))
    return f"{MONTH}{begun}"


@cache_by_identity(maxsize=16)
def count_calendar_days(option: Option) -> Counter[str]:
    """Return an option's open days in each weekday and month, by the names of these sets."""
    return Counter(
        name for day in list_open_dates(option) for name in (name_weekday(day), name_month(day, option))
    )


def list_open_dates(option: Option) -> list[date]:
    """Return the simulated dates on which any of an option's branches is open, in order."""
    return sorted(collect_open_dates(option))
