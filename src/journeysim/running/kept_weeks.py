"""The weeks of a simulated year whose steps a run keeps, and which its pictures simulate again.

A year's steps would take gigabytes at a busy hotline. The metrics always cover the whole run.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, timedelta
from statistics import fmean
from typing import TYPE_CHECKING

from journeysim.branch.model.day_plan import compute_expected_arrivals
from journeysim.journey.checks.day_texts import format_date_range
from journeysim.journey.expected.routes import compute_case_contacts
from journeysim.language import _
from journeysim.market.settings import DateRange
from journeysim.scenario.calendar.option_calendar import collect_open_dates, find_calendar
from journeysim.scenario.scenario import Option, Scenario
from journeysim.utils.identity_key import cache_by_identity

if TYPE_CHECKING:
    from journeysim.running.outcome import RunData

_MIN_WEEKS, _MAX_WEEKS = 4, 24
_KEPT_VISITS = 24_000
"""The expected visits that the weeks of one replication hold, if their number allows."""
_MIN_COVERAGE = 0.8
"""Weeks show an option if they hold this share of the most of its dates that any weeks hold."""
_DEMAND_STEP = 0.05
"""Weeks whose demand is within this share of the year's are equally typical."""


@cache_by_identity(maxsize=64)
def find_kept_weeks(scenario: Scenario) -> DateRange | None:
    """Return the weeks whose steps a run keeps, or None if it keeps all; see `_choose_weeks`."""
    return _choose_weeks(scenario.baseline_option, scenario.options)


def find_pictured_weeks(scenario: Scenario, options: Sequence[Option]) -> DateRange | None:
    """Return the kept weeks or, if they miss the dates of one of some options, those of these options."""
    if (kept := find_kept_weeks(scenario)) is None:
        return None
    baseline = scenario.baseline_option
    if all(kept in _list_showing_weeks(option, baseline) for option in options):
        return kept
    return _choose_weeks(baseline, options)


def _choose_weeks(baseline: Option, options: Sequence[Option]) -> DateRange | None:
    """Return the consecutive weeks that show the most options, and of those the first with usual demand."""
    if not baseline.simulates_year:
        return None
    arrivals = _expect_arrivals(baseline)
    usual = fmean(arrivals.values()) or 1.0
    showing = [_list_showing_weeks(option, baseline) for option in options]

    def rank(weeks: DateRange) -> tuple[bool, int, int]:
        own = [count for day, count in arrivals.items() if day in weeks]
        deviation = abs(fmean(own or [0.0]) / usual - 1)
        return not own, sum(weeks not in each for each in showing), int(deviation / _DEMAND_STEP)

    return min(_list_candidates(baseline), key=rank)


@cache_by_identity(maxsize=64)
def _expect_arrivals(baseline: Option) -> dict[date, float]:
    return {day.date: compute_expected_arrivals(baseline.journey, day.date) for day in baseline.days}


@cache_by_identity(maxsize=64)
def _list_candidates(baseline: Option) -> list[DateRange]:
    """Return the stretches that begin in each week of a run, and the one that ends with it."""
    run_days = baseline.days[-1].number + 1
    contacts, _delay_days = compute_case_contacts(baseline.journey)
    weekly_visits = max(1.0, 7 * contacts * sum(_expect_arrivals(baseline).values()) / run_days)
    days = 7 * min(max(int(_KEPT_VISITS / weekly_visits), _MIN_WEEKS), _MAX_WEEKS)
    starts = [*range(0, run_days - days, 7), run_days - days]
    firsts = (baseline.first_date + timedelta(number) for number in starts)
    return [DateRange(first, first + timedelta(days - 1)) for first in firsts]


@cache_by_identity(maxsize=256)
def _list_showing_weeks(option: Option, baseline: Option) -> frozenset[DateRange]:
    """Return the stretches that hold enough of an option's dates. All do if it has none of its own."""
    dates = list_acting_dates(option, baseline)
    counts = {weeks: sum(day in weeks for day in dates) for weeks in _list_candidates(baseline)}
    enough = _MIN_COVERAGE * max(counts.values())
    return frozenset(weeks for weeks, count in counts.items() if count >= enough)


def list_acting_dates(option: Option, baseline: Option) -> frozenset[date]:
    """Return the dates that an option singles out, opens or closes, or none if that is every date."""
    if option is baseline:
        return frozenset()
    own, usual = collect_open_dates(option), collect_open_dates(baseline)
    dates = find_calendar(option, baseline).changed_dates | (own ^ usual)
    return frozenset() if dates >= usual else dates


def find_weeks_of_steps(run: RunData) -> DateRange | None:
    """Return the weeks that a run's steps cover, or None if they cover all, as in earlier versions."""
    return find_kept_weeks(run.scenario) if run.has_steps and not run._is_earlier else None


def describe_kept_steps(run: RunData) -> list[str]:
    """Return the note that says which weeks a run's steps and visits cover, unless they cover all."""
    if (weeks := find_weeks_of_steps(run)) is None:
        return []
    text = _("The steps and visits cover {dates} of each simulation. The results cover the whole run.")
    return [text.format(dates=format_date_range(weeks.first, weeks.last))]
