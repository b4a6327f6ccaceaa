"""Whether the simulated days of a run are typical of its year, judged from the calendar and the map."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from functools import cached_property, partial

import numpy as np

from journeysim.branch.model.day_plan import OpenDay, compute_daily_staff_cost, is_open, plan_day, plan_days
from journeysim.journey.checks.open_cases import count_days_to_fill
from journeysim.journey.checks.outcomes import can_lapse
from journeysim.journey.expected.routes import find_steps_from
from journeysim.journey.expected.withdrawals import get_delay
from journeysim.journey.expected.workload import compute_work_by_touchpoint, list_arrival_sources
from journeysim.journey.schema.model import Journey
from journeysim.journey.schema.patches import split_path
from journeysim.journey.schema.touchpoints import RoutingRule
from journeysim.scenario.calendar.special_days import list_dated_terms
from journeysim.scenario.calendar.year import (
    LOG_YEAR_WEEKS,
    count_changed_days,
    has_short_roster,
    has_uneven_weekdays,
    is_replayed,
    list_run_days,
    list_year_days,
    measure_changed_shares,
    misses_dates,
    select_changed_days,
    sum_rostered_ticks,
)
from journeysim.scenario.changes.shared_changes import list_shared_changes
from journeysim.scenario.questions.parsing import read_questions
from journeysim.scenario.scenario import Option, Scenario
from journeysim.utils.identity_key import cache_by_identity
from journeysim.utils.units import MINUTES_PER_DAY, TICKS_PER_MINUTE, FloatArray, IntArray

_DailyAmount = Callable[[date], float]

_TOLERANCE = 0.09
"""The share by which the simulated days may differ from the year's: 10%, less a margin for rounding."""
_INCOME_TOLERANCE = 0.03
"""The same for the load on staff who earn income, because losses in a queue grow faster than its load."""
_BACKLOG_TOLERANCE = 0.01
"""The same for the load of a team with files, whose backlog is the small difference of two large amounts."""
_SLIGHT_EXCESS = 0.02
"""The share of all demand by which peaks may be misjudged if an option's money hardly depends on them."""
_SLIGHT_PEAK = 0.2
"""The share by which the busiest simulated day may then fall short of the year's."""
_LIGHT_MEAN_LOAD, _LIGHT_PEAK_LOAD = 0.25, 0.5
"""Assumption: staff lose hardly any business below these busy shares of an average and of their worst day."""
_SLIGHT_BACKLOG_DAYS = 3.65
"""The days of arrivals below which a starting backlog holds less than 1% of a year's cases."""


@dataclass(frozen=True)
class _DaySample:
    """Some simulated dates, and the dates of the year for which they stand.

    Its amounts must follow from a date's plans in the maps, because dates with equal plans are measured once.
    """

    run: Sequence[date]
    year: Sequence[date]
    maps: Sequence[Journey]

    def move_back(self, delay: timedelta) -> _DaySample:
        """Return the sample of the dates that lie a delay earlier."""
        run = [day - delay for day in self.run]
        year = [day - delay for day in self.year]
        return _DaySample(run, year, self.maps)

    def misses_mean(self, amount: _DailyAmount, tolerance: float = _TOLERANCE) -> bool:
        """Return whether an amount has another mean in the run than in the year."""
        run, year = self.measure(amount)
        return not np.isclose(run.mean(), year.mean(), rtol=tolerance, atol=0.0)

    def misses_zeros(self, amount: _DailyAmount) -> bool:
        """Return whether an amount is 0 on another share of the days in the run than in the year."""
        return self.misses_mean(lambda day: float(not amount(day)))

    def misses_peak(self, amount: _DailyAmount, tolerance: float) -> bool:
        """Return whether an amount has another maximum in the run than in the year."""
        run, year = self.measure(amount)
        return not np.isclose(run.max(), year.max(), rtol=tolerance)

    def misses_excess(self, amount: _DailyAmount, slight_share: float) -> bool:
        """Return whether the run misjudges by how much an amount exceeds some level.

        Queues form only above a level that is unknown here, so each one clearly below the peak is tried.
        """
        run, year = self.measure(amount)
        levels = np.unique([0.0, *year[year < (1 - _TOLERANCE) * year.max()]])
        in_run, in_year = (np.subtract.outer(each, levels).clip(0).mean(axis=0) for each in (run, year))
        allowed = np.maximum(_TOLERANCE * in_year, slight_share * year.mean())
        return bool((abs(in_run - in_year) > allowed).any())

    def measure(self, amount: _DailyAmount) -> tuple[FloatArray, FloatArray]:
        """Return an amount on each date of the run, and on each of the year."""
        examples, positions = self._groups
        amounts = np.array(list(map(amount, examples)))[positions]
        return amounts[: len(self.run)], amounts[len(self.run) :]

    @cached_property
    def _groups(self) -> tuple[list[date], IntArray]:
        """One date for each combination of plans, and its position for each date of the run and the year."""
        days = [*self.run, *self.year]
        plan_ids = np.array([list(map(id, plan_days(journey, days))) for journey in self.maps])
        _, firsts, positions = np.unique(plan_ids, axis=1, return_index=True, return_inverse=True)
        return [days[first] for first in firsts], positions.ravel()


def count_days_to_simulate(baseline: Option) -> int:
    """Return the value of ``days`` with which a run covers its year."""
    return sum(is_open(baseline.journey, day) for day in baseline.year.list_dates()) if baseline.year else 0


def has_untypical_days(scenario: Scenario) -> bool:
    """Return whether simulating the whole year could change a scenario's yearly figures by over 10%.

    A target is judged on the simulated days, so these must also give each option's dates their due weight.

    The days are untypical if their arrivals, peaks, load on the staff or extra wages are about 10% off the
    year's, or a rare peak 20%. If outcomes have a value and the staff are not mostly idle, peaks get no such
    allowance, and 3% in the load is enough, or 1% for a team with files.
    """
    if overweights_dates(scenario) and _has_daily_target(scenario):
        return True
    baseline = scenario.baseline_option
    judged = [each for each in scenario.options if each is not baseline] or [baseline]
    return any(_is_untypical(each, baseline) for each in judged)


def overweights_dates(scenario: Scenario) -> bool:
    """Return whether any option `is_overweighted`."""
    return any(is_overweighted(each, scenario.baseline_option) for each in scenario.options)


def is_overweighted(option: Option, baseline: Option) -> bool:
    """Return whether an option acts on a clearly larger share of the simulated days than of the year."""
    if not count_changed_days(option, baseline):
        return False
    of_year, of_run = measure_changed_shares(option, baseline)
    return of_year < (1 - _TOLERANCE) * of_run


def _has_daily_target(scenario: Scenario) -> bool:
    return any(each.direction and not each.is_of_whole_options for each in read_questions(scenario))


def repeats_special_days(scenario: Scenario) -> bool:
    """Return whether the year consists of days that the scenario alters, or that a short roster covers."""
    baseline = scenario.baseline_option
    return _has_special_demand(scenario) or any(has_short_roster(each, baseline) for each in scenario.options)


def alters_demand(scenario: Scenario) -> bool:
    """Return whether a scenario's own arrivals may be those of a special day, such as a pay day.

    Another level of demand may just as well describe every day, so `repeats_special_days` asks for more.
    """
    paths = (*dict(list_shared_changes(scenario.settings)), *scenario.settings.get("remove", ()))
    # Scaling all arrivals (`arrivals.volume_factor`) describes every day, so it needs no caveat.
    return any(
        (path[0] == "arrivals" and path[1:] not in (["volume_factor"], ["visit_frequency"]))
        or path[-1] == "start_with"
        for path in map(split_path, paths)
    )


def _has_special_demand(scenario: Scenario) -> bool:
    """Return whether a scenario turns every day into a special one, such as a pay day."""
    if any(place[0] == "arrivals" for place, _term in list_dated_terms(scenario.baseline_option.journey)):
        return False
    return any(
        _reshapes_day(split_path(path), value) for path, value in list_shared_changes(scenario.settings)
    )


def _reshapes_day(path: Sequence[str], value: object) -> bool:
    """Return whether a change sets at what time of day customers come, and not just how many do."""
    match path:
        case ["queues", _, "start_with", *_] | ["arrivals", "counts", *_] | ["arrivals", "per_hour", _, *_]:
            return True
    return isinstance(value, Mapping) and any(_reshapes_day([*path, key], value[key]) for key in value)


def has_income(option: Option) -> bool:
    """Return whether any outcome of an option's map has a value."""
    return any(outcome.value for outcome in option.journey.outcomes.values())


@cache_by_identity(maxsize=256)
def _is_untypical(option: Option, baseline: Option) -> bool:
    if is_replayed(baseline):
        return _is_log_untypical(option, baseline)
    is_short = baseline.days[-1].number < (1 - _TOLERANCE) * 365
    maps = (*baseline.branch_maps, *option.branch_maps) if baseline.year or baseline.market else ()
    if is_short and any(_has_passing_backlog(each, baseline.days) for each in maps):
        return True
    year = list_year_days(option, baseline)
    if not year or has_short_roster(option, baseline):
        return False
    if len(baseline.days) == count_days_to_simulate(baseline):
        return False
    return any(_check_days(option, baseline, year))


def _has_passing_backlog(journey: Journey, days: Sequence[OpenDay]) -> bool:
    """Return whether a team clears a starting backlog, whose effects a short run cannot tell from the year's.

    Its withdrawals would seem to recur, and the files that remain after the run would seem never to earn.
    """
    for name, point in journey.touchpoints.items():
        if not (point.starting_backlog and journey.outcomes):
            continue
        clearing_days = count_days_to_clear(journey, name, days[0].date)
        age_days = count_days_to_fill(journey, name)
        if clearing_days == np.inf or age_days < 1:
            continue
        outlasts_run = clearing_days > days[-1].number
        earns = age_days > _SLIGHT_BACKLOG_DAYS and any(each.value for each in journey.outcomes.values())
        # The factor allows for the case's other steps, and for chance.
        lapses = any(can_lapse(journey, need, 2 * age_days) for need in journey.needs)
        if lapses or (earns and outlasts_run):
            return True
    return False


def count_days_to_clear(journey: Journey, step: str, first: date) -> float:
    """Return the calendar days in which spare capacity clears a step's starting backlog, or infinity."""
    busy = _estimate_weekly_busy_share(journey, step, first)
    return count_days_to_fill(journey, step) * busy / (1 - busy) if busy < 1 else np.inf


def _is_short_of_files(journey: Journey, first: date, day: date) -> bool:
    """Return whether an overloaded team still has under a day's files on a date, having started with few.

    Help on that date finds too little to do, unlike the same help later in the year.
    """
    for name, point in journey.touchpoints.items():
        if point.starting_backlog is None:
            continue
        busy = _estimate_weekly_busy_share(journey, name, first)
        if busy <= 1:
            continue
        added_days = (1 - 1 / busy) * (day - first).days
        if count_days_to_fill(journey, name) + added_days < 1:
            return True
    return False


def _estimate_weekly_busy_share(journey: Journey, step: str, first: date) -> float:
    """Return how busy the staff of a step would be in the week from a date."""
    week = [first + timedelta(number) for number in range(7)]
    return _estimate_busy_share(journey, journey.lines_of(journey.touchpoints[step]), *week)


def _is_log_untypical(option: Option, baseline: Option) -> bool:
    """Return whether a log misrepresents the days on which an unweighted option acts, or their demand."""
    if option is baseline or count_changed_days(option, baseline):
        return False
    of_year, of_run = measure_changed_shares(option, baseline)
    if of_run and not np.isclose(of_run, of_year, rtol=_TOLERANCE):
        return True
    if misses_dates(option, baseline) or not has_uneven_weekdays(option, baseline):
        return False
    run = list_run_days(option, baseline)
    counts = Counter(day.weekday() for day in run)
    even = [day for day in run for _ in range(round(LOG_YEAR_WEEKS / counts[day.weekday()]) or 1)]
    return any(_check_days(option, baseline, even))


def _check_days(option: Option, baseline: Option, year: Sequence[date]) -> Iterator[bool]:
    """Yield, for each way in which a run can misrepresent the year, whether it does."""
    before, after = baseline.journey, option.journey
    whole = _DaySample(list_run_days(option, baseline), year, (before, after))
    select_changed = partial(select_changed_days, option, baseline)
    changed = _DaySample(select_changed(whole.run), select_changed(whole.year), whole.maps)
    yield bool(changed.year) != bool(changed.run)
    acting = changed if count_changed_days(option, baseline) else whole

    def compute_extra_wages(day: date) -> float:
        old, new = (sum(compute_daily_staff_cost(each, day).values()) for each in (before, after))
        return round(new - old, 6)

    yield acting.misses_mean(compute_extra_wages)
    yield acting.misses_mean(lambda day: round(_count_arrivals(after, day) - _count_arrivals(before, day), 6))

    earns = has_income(option) or has_income(baseline)
    for journey in (before, after):
        yield from _check_demand(journey, acting, whole, earns=earns)
    if earns and acting is not whole:
        yield _is_short_of_files(before, whole.run[0], acting.run[0])
    if earns:
        for queues in _list_queues(before) & _list_queues(after):
            if not _is_lightly_loaded(before, queues, whole):
                yield acting.misses_mean(partial(_compute_extra_load, before, after, queues))


def _list_queues(journey: Journey) -> set[tuple[str, ...]]:
    return {journey.lines_of(each) for each in journey.touchpoints.values() if each.queue}


def _compute_extra_load(before: Journey, after: Journey, queues: tuple[str, ...], day: date) -> float:
    return _compute_load(after, queues, day) - _compute_load(before, queues, day)


def _check_demand(journey: Journey, acting: _DaySample, whole: _DaySample, *, earns: bool) -> Iterator[bool]:
    """Yield the checks of one map's arrivals and of the load on its staff."""
    points = [each for each in journey.touchpoints.values() if each.queue]
    busy = {queues for queues in _list_queues(journey) if not _is_lightly_loaded(journey, queues, whole)}
    is_light = not busy
    is_tight = earns and not is_light  # busy staff can lose income on a few days alone
    slight_share, peak_tolerance = (0.0, _TOLERANCE) if is_tight else (_SLIGHT_EXCESS, _SLIGHT_PEAK)
    arrivals = partial(_count_arrivals, journey)
    yield acting.misses_peak(arrivals, peak_tolerance) or acting.misses_excess(arrivals, slight_share)
    if is_tight and acting is not whole:  # a few days also depend on who returns on them
        for delay in _list_fixed_delays(journey, busy):
            yield acting.move_back(delay).misses_mean(arrivals)
    for point in points:
        load = partial(_compute_load, journey, journey.lines_of(point))
        yield acting.misses_mean(load) if is_light else acting.misses_excess(load, slight_share)
        yield earns and acting.misses_zeros(load)
        yield is_tight and acting.misses_mean(load, _INCOME_TOLERANCE)
        if point.without_customer:  # files outlast the days on which an option acts
            yield whole.misses_mean(load, _BACKLOG_TOLERANCE if is_tight else _TOLERANCE)


def _is_lightly_loaded(journey: Journey, queues: tuple[str, ...], days: _DaySample) -> bool:
    """Return whether the staff of some queues stay far below their capacity throughout the year."""
    _, loads = days.measure(partial(_compute_load, journey, queues))
    peak = _estimate_busy_share(journey, queues, days.year[int(loads.argmax())])
    return bool(peak < _LIGHT_PEAK_LOAD and peak * loads.mean() < _LIGHT_MEAN_LOAD * loads.max())


def _estimate_busy_share(journey: Journey, queues: Sequence[str], *days: date) -> float:
    """Return how busy the staff of some queues would be on some dates if nobody shared any of their work."""
    served = {queue for name in journey.groups_serving(queues) for queue in journey.staff[name].serves}
    steps = [name for name, point in journey.touchpoints.items() if served & set(journey.lines_of(point))]
    minutes = ticks = 0.0
    for day in days:
        if (hours := journey.hours_on(day)) is None:
            continue
        ticks += max(sum_rostered_ticks(journey, queue, day) for queue in queues)
        for source in list_arrival_sources(journey, day):
            work = compute_work_by_touchpoint(journey, source.mix, source.start)
            minutes += source.count_per_day(hours) * sum(work[step] for step in steps)
    return minutes * TICKS_PER_MINUTE / ticks if ticks else np.inf


def _list_fixed_delays(journey: Journey, queues: set[tuple[str, ...]]) -> set[timedelta]:
    """Return the calendar days after which all of a day's customers on a route come back to some queues."""
    points = journey.touchpoints

    def leads_to_queues(rule: RoutingRule) -> bool:
        targets = (name for name, _share in rule.targets if name in points)
        later = find_steps_from(journey, targets)
        return any(journey.lines_of(points[name]) in queues for name in later)

    rules = (rule for _loc, rule in journey.parts_of(RoutingRule) if not rule.in_working_days)
    minutes = (get_delay(rule).constant or 0.0 for rule in rules if leads_to_queues(rule))
    return {timedelta(math.ceil(each / MINUTES_PER_DAY)) for each in minutes if each >= MINUTES_PER_DAY}


def _count_arrivals(journey: Journey, day: date) -> float:
    plan = plan_day(journey, day)
    return float(plan.cumulative_arrivals[1][-1]) if plan else 0.0


def _compute_load(journey: Journey, queues: Sequence[str], day: date) -> float:
    """Return a date's walk-ins per tick on duty, or 0 without staff. Other demand counts as constant."""
    ticks = sum(sum_rostered_ticks(journey, queue, day) for queue in queues)
    return (_count_arrivals(journey, day) or 1.0) / ticks if ticks else 0.0
