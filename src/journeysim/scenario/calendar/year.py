"""The year for which the simulated days stand without a market, and how often each day occurs in it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import date, timedelta
from statistics import fmean, median

from journeysim.branch.model.day_plan import (
    DayPlan,
    is_open,
    plan_day,
    plan_days,
)
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.document import Loc
from journeysim.market.timing import find_timing
from journeysim.scenario.calendar.special_days import list_dated_terms, list_missed_days
from journeysim.scenario.effects.detection import find_option_effect
from journeysim.scenario.scenario import Option
from journeysim.utils.identity_key import cache_by_identity

_ROSTER_KEYS = ("count", "more", "absent", "shifts", "people")
_LAST_DAYS = 28
"""A roster has run out if it leaves a queue unstaffed on this many open days at the end of the year."""
LOG_YEAR_WEEKS = 52


@cache_by_identity(maxsize=256)
def list_year_days(option: Option, baseline: Option) -> tuple[date, ...]:
    """Return the dates of the year on which either map is open, or nothing if the run's weeks just repeat."""
    maps = baseline.journey, option.journey
    if not baseline.year or any(each.arrivals.recorded for each in maps):
        return ()
    if not (has_dates(option, baseline) or has_uneven_weekdays(option, baseline)):
        return ()
    return tuple(day for day in baseline.year.list_dates() if any(is_open(each, day) for each in maps))


def has_dates(option: Option, baseline: Option) -> bool:
    """Return whether the scenario or either map names a day other than by its weekday."""
    is_closed = baseline.year is not None and bool(baseline.year.closed)
    return is_closed or any(list_dated_terms(each.journey) for each in (baseline, option))


@cache_by_identity(maxsize=256)
def has_uneven_weekdays(option: Option, baseline: Option) -> bool:
    """Return whether a run without a market has some open weekdays more often than others, or not at all."""
    if not baseline.year:
        return False
    run = list_run_days(option, baseline)
    week = (run[-1] + timedelta(number) for number in range(1, 8))
    opened = {day.weekday() for day in week if any(is_open(each.journey, day) for each in (baseline, option))}
    counts = Counter(day.weekday() for day in run)
    return len({counts[weekday] for weekday in (*counts, *opened)}) > 1


@cache_by_identity(maxsize=256)
def list_own_terms(option: Option, baseline: Option) -> set[str]:
    """Return the days, other than weekdays, for which an option's map adds a setting."""
    return {term for _place, term in list_dated_terms(option.journey) - list_dated_terms(baseline.journey)}


def is_named(option: Option, baseline: Option, day: date) -> bool:
    """Return whether a date is one of `list_own_terms`."""
    return any(option.journey.calendar.holds(term, day) for term in list_own_terms(option, baseline))


@cache_by_identity(maxsize=256)
def misses_dates(option: Option, baseline: Option) -> bool:
    """Return whether a run reaches none of the days that an option names, or ends before it acts."""
    run = list_run_days(option, baseline)
    if (span := find_timing(option, baseline).map_span) and span.first > run[-1]:
        return True
    if list_own_terms(option, baseline) and not any(is_named(option, baseline, day) for day in run):
        return True
    if is_replayed(baseline) and not select_changed_days(option, baseline, run):
        return bool(select_changed_days(option, baseline, list(iter_log_year(baseline))))
    return bool(list_missed_days(option, baseline, baseline.year.closed if baseline.year else ()))


@cache_by_identity(maxsize=256)
def count_changed_days(option: Option, baseline: Option) -> tuple[float, int] | None:
    """Return on how many days of the year and of the run an option acts, or None if it acts on all."""
    pair = option, baseline
    is_uneven_log = is_replayed(baseline) and (has_uneven_weekdays(*pair) or list_own_terms(*pair))
    if not (list_year_days(*pair) or is_uneven_log):
        return None
    if option.processes != baseline.processes or has_short_roster(*pair):
        return None
    paths = find_option_effect(*pair).effective
    if not all(_is_in_day_plan(path, baseline.journey) for path in paths):
        return None
    year_share, run_share = measure_changed_shares(*pair)
    if not (year_share and run_share) or year_share == run_share == 1:
        return None
    return round(year_share * count_year_days(*pair), 9), round(run_share * len(list_run_days(*pair)))


@cache_by_identity(maxsize=256)
def measure_changed_shares(option: Option, baseline: Option) -> tuple[float, float]:
    """Return the shares of the year's days and of the run's on which an option has another plan."""

    def is_changed(day: date) -> bool:
        return bool(select_changed_days(option, baseline, [day]))

    in_year: float
    if year := list_year_days(option, baseline):
        in_year = len(select_changed_days(option, baseline, year))
    else:
        in_year = sum_log_year(option, baseline, is_changed)
    run = list_run_days(option, baseline)
    in_run = len(select_changed_days(option, baseline, run))
    return in_year / count_year_days(option, baseline), in_run / len(run)


def count_year_days(option: Option, baseline: Option) -> int:
    """Return the number of `list_year_days`, or else that of the days in a log's year."""
    return len(list_year_days(option, baseline) or list(iter_log_year(baseline)))


def is_replayed(option: Option) -> bool:
    """Return whether an option replays a log, whose days stand for a year."""
    return option.year is not None and option.journey.arrivals.recorded is not None


def iter_log_year(option: Option) -> Iterator[date]:
    """Yield the open days in the `LOG_YEAR_WEEKS` from a log's first date, so that its gaps do not recur.

    A log of a week or more also shows on which weekdays anybody comes.
    """
    days, closed = option.days, option.year.closed if option.year else frozenset()
    weekdays = {day.date.weekday() for day in days} if days[-1].number >= 6 else range(7)
    dates = {days[0].date + timedelta(days=number) for number in range(7 * LOG_YEAR_WEEKS)} - closed
    return (day for day in sorted(option.journey.hours_of(dates)) if day.weekday() in weekdays)


def sum_log_year(option: Option, baseline: Option, amount: Callable[[date], float]) -> float:
    """Return an amount's total over a log's year, in which each day is like the log's days of its weekday.

    Only the dates that the option names are read from the calendar, since recorded rosters end with the log.
    Without such rosters, so are the weekdays that the log lacks.
    """
    by_weekday: dict[int, list[float]] = {}
    for day in list_run_days(option, baseline):
        if not is_named(option, baseline, day):
            by_weekday.setdefault(day.weekday(), []).append(amount(day))
    means = {weekday: fmean(amounts) for weekday, amounts in by_weekday.items()}
    usual = median(means.values()) if means else 0.0

    def estimate(day: date) -> float:
        is_unseen = day.weekday() not in means and not baseline.journey.has_files_by_day
        return (
            amount(day) if is_unseen or is_named(option, baseline, day) else means.get(day.weekday(), usual)
        )

    return sum(map(estimate, iter_log_year(baseline)))


def list_run_days(option: Option, baseline: Option) -> list[date]:
    """Return the simulated dates on which either map is open."""
    return sorted({day.date for day in (*baseline.days, *option.days)})


def select_changed_days(option: Option, baseline: Option, days: Sequence[date]) -> list[date]:
    """Return the dates on which an option has other hours, arrival rates or rosters than the baseline."""
    before, after = baseline.journey, option.journey
    plans = zip(days, plan_days(before, days), plan_days(after, days), strict=True)
    return [day for day, old, new in plans if old != _drop_idle_teams(new, after, before)]


def _drop_idle_teams(plan: DayPlan | None, after: Journey, before: Journey) -> DayPlan | None:
    """Return an option's plan for a date, without its new teams if none of them is paid on it."""
    count = len(before.staff)
    added = range(count, len(after.staff))
    if plan is None or not added or any(map(plan.sum_paid_ticks, added)):
        return plan
    return replace(
        plan,
        rosters=plan.rosters[:count],
        paid_rosters=plan.paid_rosters[:count],
        absent_ticks=plan.absent_ticks[:count],
        unrostered_ticks=plan.unrostered_ticks[:count],
        outside_rosters=tuple(each for each in plan.outside_rosters if each.group < count),
    )


def _is_in_day_plan(path: Loc, before: Journey) -> bool:
    """Return whether a changed key acts only through the hours, arrival rates and rosters of some days."""
    if path[0] == "staff":
        return len(path) > 1 and (path[1] not in before.staff or (len(path) > 2 and path[2] in _ROSTER_KEYS))
    return path[0] in ("hours", "day_types", "country") or "day_factor" in path


@cache_by_identity(maxsize=256)
def has_short_roster(option: Option, baseline: Option) -> bool:
    """Return whether one of today's queues has no staff at the end of the year, as with a month's roster."""

    def is_staffed(journey: Journey, queue: str, days: Sequence[date]) -> bool:
        return any(sum_rostered_ticks(journey, queue, day) for day in days)

    maps = baseline.journey, option.journey
    run, last = list_run_days(option, baseline), list_year_days(option, baseline)[-_LAST_DAYS:]
    served = {queue for group in baseline.journey.staff.values() for queue in group.serves}
    queues = (queue for queue in served if all(is_staffed(each, queue, run) for each in maps))
    return bool(last) and any(not is_staffed(each, queue, last) for queue in queues for each in maps)


def sum_rostered_ticks(journey: Journey, queue: str, day: date) -> int:
    """Return the time on duty, on a date, of all groups that serve a queue."""
    if (plan := plan_day(journey, day)) is None:
        return 0
    groups = zip(journey.staff.values(), plan.rostered_ticks, strict=True)
    return sum(ticks for group, ticks in groups if queue in group.serves)
