"""Whether the simulated days of a run without a market are typical of its year, judged from the calendar."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from functools import partial

import numpy as np

from journeysim.branch.model.day_plan import compute_daily_staff_cost, is_open, plan_day
from journeysim.journey.schema.model import Journey
from journeysim.scenario.scenario import Option, Scenario
from journeysim.scenario.special_days import list_dated_terms
from journeysim.scenario.year import (
    alters_demand,
    count_changed_days,
    has_short_roster,
    list_run_days,
    list_year_days,
    select_changed_days,
    sum_rostered_ticks,
)
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import FloatArray

_DailyAmount = Callable[[date], float]

_TOLERANCE = 0.09
"""The share by which the simulated days may differ from the year's: 10%, less a margin for rounding."""
_INCOME_TOLERANCE = 0.03
"""The same for the load on staff who earn income, because losses in a queue grow faster than its load."""
_BACKLOG_TOLERANCE = 0.01
"""The same for the load of a team with files, whose backlog is the small difference of two large amounts."""
_SLIGHT_EXCESS = 0.02
"""The share of all demand by which peaks may be misjudged if an option's money hardly depends on them."""


@dataclass(frozen=True)
class _DaySample:
    """Some simulated dates, and the dates of the year for which they stand."""

    run: Sequence[date]
    year: Sequence[date]

    def misses_mean(self, amount: _DailyAmount, tolerance: float = _TOLERANCE) -> bool:
        """Return whether an amount has another mean in the run than in the year."""
        run, year = self._measure(amount)
        return not np.isclose(run.mean(), year.mean(), rtol=tolerance, atol=0.0)

    def misses_zeros(self, amount: _DailyAmount) -> bool:
        """Return whether an amount is 0 on another share of the days in the run than in the year."""
        return self.misses_mean(lambda day: float(not amount(day)))

    def misses_peak(self, amount: _DailyAmount) -> bool:
        """Return whether an amount has another maximum in the run than in the year."""
        run, year = self._measure(amount)
        return not np.isclose(run.max(), year.max(), rtol=_TOLERANCE)

    def misses_excess(self, amount: _DailyAmount, slight_share: float) -> bool:
        """Return whether the run misjudges by how much an amount exceeds some level.

        Queues form only above a level that is unknown here, so each one clearly below the peak is tried.
        """
        run, year = self._measure(amount)
        levels = np.unique([0.0, *year[year < (1 - _TOLERANCE) * year.max()]])
        in_run, in_year = (np.subtract.outer(each, levels).clip(0).mean(axis=0) for each in (run, year))
        allowed = np.maximum(_TOLERANCE * in_year, slight_share * year.mean())
        return bool((abs(in_run - in_year) > allowed).any())

    def _measure(self, amount: _DailyAmount) -> tuple[FloatArray, FloatArray]:
        return np.array([*map(amount, self.run)]), np.array([*map(amount, self.year)])


def count_days_to_simulate(baseline: Option) -> int:
    """Return the value of ``days`` with which a run covers its year."""
    return sum(is_open(baseline.journey, day) for day in baseline.year.list_dates()) if baseline.year else 0


def has_untypical_days(scenario: Scenario) -> bool:
    """Return whether simulating the whole year could change a scenario's yearly figures by over 10%."""
    baseline = scenario.baseline_option
    judged = [each for each in scenario.options if each is not baseline] or [baseline]
    return any(_is_untypical(each, baseline) for each in judged)


def repeats_special_days(scenario: Scenario) -> bool:
    """Return whether the year consists of days that the scenario alters, or that a short roster covers."""
    baseline = scenario.baseline_option
    if baseline.year is None:
        return False
    has_dated_demand = any(place[0] == "arrivals" for place, _term in list_dated_terms(baseline.journey))
    is_altered = alters_demand(scenario) and not has_dated_demand
    return is_altered or any(has_short_roster(each, baseline) for each in scenario.options)


def has_income(option: Option) -> bool:
    """Return whether any outcome of an option's map has a value."""
    return any(outcome.value for outcome in option.journey.outcomes.values())


@cache_by_identity(maxsize=256)
def _is_untypical(option: Option, baseline: Option) -> bool:
    year = list_year_days(option, baseline)
    if not year or has_short_roster(option, baseline):
        return False
    if len(baseline.days) == count_days_to_simulate(baseline):
        return False
    return any(_check_days(option, baseline, _DaySample(list_run_days(option, baseline), year)))


def _check_days(option: Option, baseline: Option, whole: _DaySample) -> Iterator[bool]:
    """Yield, for each way in which a run can misrepresent the year, whether it does."""
    before, after = baseline.journey, option.journey
    changed = _DaySample(*(select_changed_days(option, baseline, days) for days in (whole.run, whole.year)))
    yield bool(changed.year) != bool(changed.run)
    acting = changed if count_changed_days(option, baseline) else whole

    def compute_extra_wages(day: date) -> float:
        old, new = (sum(compute_daily_staff_cost(each, day).values()) for each in (before, after))
        return round(new - old, 6)

    yield acting.misses_mean(compute_extra_wages)
    yield acting.misses_mean(lambda day: round(_count_arrivals(after, day) - _count_arrivals(before, day), 6))

    # Income and overtime can come from a few busy days alone, unlike wages.
    earns = has_income(option) or has_income(baseline)
    is_mostly_wages = not earns and (option is baseline or any(map(compute_extra_wages, acting.run)))
    slight_share = _SLIGHT_EXCESS if is_mostly_wages else 0.0
    for journey in (before, after):
        arrivals = partial(_count_arrivals, journey)
        yield acting.misses_peak(arrivals) or acting.misses_excess(arrivals, slight_share)
        for point in (each for each in journey.touchpoints.values() if each.queue):
            load = partial(_compute_load, journey, journey.lines_of(point))
            yield acting.misses_excess(load, slight_share)
            if earns:
                yield acting.misses_mean(load, _INCOME_TOLERANCE) or acting.misses_zeros(load)
            if point.without_customer:  # files outlast the days on which an option acts
                yield whole.misses_mean(load, _BACKLOG_TOLERANCE if earns else _TOLERANCE)


def _count_arrivals(journey: Journey, day: date) -> float:
    plan = plan_day(journey, day)
    return float(plan.cumulative_arrivals[1][-1]) if plan else 0.0


def _compute_load(journey: Journey, queues: Sequence[str], day: date) -> float:
    """Return a date's walk-ins per tick on duty, or 0 without staff. Other demand counts as constant."""
    ticks = sum(sum_rostered_ticks(journey, queue, day) for queue in queues)
    return (_count_arrivals(journey, day) or 1.0) / ticks if ticks else 0.0
