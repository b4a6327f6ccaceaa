"""The id of a run, which covers its scenario, its data files and the holidays that it simulates."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from datetime import date, timedelta

from journeysim.branch.cases.warm_up import list_warm_up_days
from journeysim.journey.calendar.public_holidays import is_public_holiday, is_working_day, is_working_weekend
from journeysim.scenario.resolved import compute_run_id
from journeysim.scenario.scenario import Option, Scenario

_MONTH = timedelta(days=31)
_MARKET_MARGIN = 60 * _MONTH
"""Covers a lengthened warm-up before a market's dates, and the months of the NPV after them."""


def identify_run(scenario: Scenario, extra_files: Mapping[str, bytes] | None = None) -> str:
    """Return the id of a scenario's run, without its variants; see `compute_run_id`.

    Parameters
    ----------
    extra_files : further files that identify the run, such as custom rules.
    """
    return add_holidays(
        compute_run_id(scenario.settings, {**scenario.files, **(extra_files or {})}), scenario
    )


def add_holidays(identity: str, scenario: Scenario) -> str:
    """Return an id that also covers a scenario's holidays. It is unchanged if no map has a country."""
    holidays = digest_holidays(scenario)
    return hashlib.sha256((identity + holidays).encode()).hexdigest() if holidays else identity


def digest_holidays(scenario: Scenario) -> str:
    """Return a hash of the holidays and weekends around the dates that a scenario simulates.

    A new version of the ``holidays`` package can move working days, and so change the results of an unchanged
    scenario. The result is empty if no map has a country.
    """
    options = [option for option in scenario.options if option.days]
    countries = {journey.country for option in options for journey in option.journeys if journey.country}
    if not countries:
        return ""
    ends = [day for option in options for day in _find_simulated_dates(option)]
    # A day such as "after holiday" or "last working day" depends on the days around it.
    first, last = min(ends).toordinal() - _MONTH.days, max(ends).toordinal() + _MONTH.days
    days = [date.fromordinal(number) for number in range(first, last + 1)]
    tests = is_public_holiday, is_working_day, is_working_weekend
    flags = (test(country, day) for country in sorted(countries) for day in days for test in tests)
    return hashlib.sha256(bytes(flags)).hexdigest()


def _find_simulated_dates(option: Option) -> tuple[date, date]:
    """Return the earliest and the latest date that an option may simulate, including its warm-up."""
    first, last = option.days[0], option.days[-1]
    if option.market is None:
        return (*list_warm_up_days(option.journey, first), first)[0].date, last.date
    return first.date - option.market.warm_up_months * _MONTH - _MARKET_MARGIN, last.date + _MARKET_MARGIN
