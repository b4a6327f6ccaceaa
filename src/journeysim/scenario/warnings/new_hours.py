"""Warnings about added opening hours without arrivals, with lines that give arrivals to these hours alone."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import date
from math import inf, isclose
from typing import Any, NamedTuple

from journeysim.errors import Problem
from journeysim.journey.calendar.days import OpeningHours, get_day_keys, get_step_value, get_value_for_date
from journeysim.journey.checks.day_texts import describe_weekdays, format_weekdays_key
from journeysim.journey.schema.forms.sketch import DAILY_ARRIVALS, HOURLY_ARRIVALS
from journeysim.journey.schema.hints.problems import make_problem
from journeysim.journey.schema.model import Journey
from journeysim.journey.yaml.document import Document, Loc, get_nested
from journeysim.language import gettext_noop, lazy_format
from journeysim.scenario.changes.hint_lines import format_lines, format_path
from journeysim.scenario.changes.replacements import find_day_key
from journeysim.scenario.scenario import Option
from journeysim.utils.units import format_end_time, format_time

_EXAMPLE_RATE = 5
"""Arrival rate, in customers per hour, that is used in example hints."""
_EXAMPLE_FACTOR = 0.5


class _Assumption(NamedTuple):
    """What is assumed about arrivals, and an example of the changes that would state them."""

    problem: str
    lines: dict[Loc, Any]


def check_new_hours(scenario: Document, option: Option, baseline: Option) -> Iterator[Problem]:
    """Warn if an option adds opening hours for which its journey map gives no arrival rate."""
    branches: dict[str, dict[str, dict[Loc, Any]]] = {}
    maps = [(now.name, before.journey, now.journey) for before, now in option.branches_beside(baseline)]
    for name, before, journey in maps or [("", baseline.journey, option.journey)]:
        if journey is not before:
            for problem, lines in _find_assumed_demand(before, journey, baseline.weeks):
                branches.setdefault(problem, {})[name] = lines
    for problem, by_branch in branches.items():
        examples = list(by_branch.values())
        is_for_all = examples.count(examples[0]) >= option.branches
        changes = {
            format_path(loc if is_for_all else ("branches", name, *loc)): value
            for name, lines in by_branch.items()
            for loc, value in lines.items()
        }
        yield make_problem(
            scenario,
            ("options", option.name),
            problem,
            hint=lazy_format("specify the arrivals, for example {}", format_lines(changes)),
            key=True,
        )


def _find_assumed_demand(
    baseline_map: Journey, journey: Journey, weeks: Sequence[date]
) -> Iterator[_Assumption]:
    """Yield warnings about added opening hours that have no arrival data.

    A new day gets as many customers as other days, unless the map has an entry for that day alone. The day
    stays closed if the map has no arrivals for it. Each warning comes with an example fix.
    """
    arrivals, holds = journey.arrivals, journey.calendar.holds
    before = baseline_map.hours_of(weeks)
    now = journey.hours_of(weeks)
    opened = [
        key
        for key, hours in journey.hours.lines.items()
        if key != "every day" and hours is not None and hours != baseline_map.hours.lines.get(key)
    ]
    still_closed = [
        day for day in weeks if day not in now and find_day_key(journey.hours.lines, journey, day) in opened
    ]
    new_day_keys = [key for key in journey.arrival_day_keys if not any(holds(key, day) for day in before)]
    assumed_days = [
        day
        for day in now
        if day not in before
        and arrivals.per_hour is not None
        and not any(holds(key, day) for key in new_day_keys)
    ]
    for problem, days in (
        (gettext_noop("the branch stays closed on {}, because the map has no arrivals then"), still_closed),
        (
            gettext_noop("the map gives no arrivals for {}, so the same number as on other days is assumed"),
            assumed_days,
        ),
    ):
        if days:
            weekdays = describe_weekdays(sorted({day.weekday() for day in days}))
            yield _Assumption(lazy_format(problem, weekdays), _suggest_factors(journey, days, weeks))
    if not _has_own_daily_number(baseline_map.document, journey.document):
        yield from _find_assumed_rates(baseline_map, journey, weeks)


def _has_own_daily_number(baseline: Document, option: Document) -> bool:
    """Return whether an option says how many come in a day, which covers all of its hours."""
    is_daily = any(
        loc[:1] == ("arrivals",) and each.default == "even" for loc, each in option.implied.items()
    )
    return is_daily and any(
        get_nested(option.data, loc) != get_nested(baseline.data, loc)
        for loc in (DAILY_ARRIVALS, HOURLY_ARRIVALS)
    )


def _find_assumed_rates(
    baseline_map: Journey, journey: Journey, weeks: Sequence[date]
) -> Iterator[_Assumption]:
    """Yield warnings about added opening hours that have no arrival rate.

    Such a period gets either no arrivals or the preceding rate. A time that recurs on several weekdays is
    reported once.
    """
    periods: dict[int, dict[date, int]] = {}  # the end on each day, by start
    for day, hours in journey.hours_of(weeks).items():
        if baseline_map.hours_on(day) in (None, hours) or journey.arrivals.per_hour is None:
            continue
        times = _get_timetable(journey, day)
        for start, end, closed_since in journey.newly_open(baseline_map, day):
            if not any(closed_since <= time <= start for time in times):
                periods.setdefault(start, {})[day] = min([end, *(time for time in times if time > start)])
    for start, ends in periods.items():
        problem = _describe_assumed_rate(journey, start, ends)
        yield _Assumption(problem, _suggest_rates(journey, start, ends, weeks))


def _describe_assumed_rate(journey: Journey, start: int, ends: Mapping[date, int]) -> str:
    """Return the rate that a period gets, as it would be written under ``per_hour``."""
    texts = {"start": format_time(start), "end": format_end_time(next(iter(ends.values())))}
    simulated = [get_step_value(journey.per_hour_on(day), start) for day in ends]
    if not any(simulated):
        return lazy_format("the map gives no arrivals from {start} to {end}, so none are assumed", **texts)
    written = [_get_written_rate(journey, day, start) for day in ends]
    if all(map(isclose, simulated, written)):
        problem = gettext_noop(
            "the map gives no arrivals from {start} to {end}, so {rate} per hour are assumed"
        )
    else:
        problem = gettext_noop(
            "the map gives no arrivals from {start} to {end}, so {rate} per hour are assumed, "
            "before the map's factors"
        )
    limits = dict.fromkeys(f"{rate:.3g}" for rate in (min(written), max(written)))
    return lazy_format(problem, rate="-".join(limits), **texts)


def _get_written_rate(journey: Journey, day: date, minute: int) -> float:
    """Return the rate that holds at a time of an open day, before any factor."""
    hours, written = _get_hours_and_rate(journey, day)
    return get_step_value(hours.steps(written), minute)


def _suggest_factors(journey: Journey, days: Sequence[date], weeks: Sequence[date]) -> dict[Loc, Any]:
    """Return changes that give arrivals to some days, and to no others."""
    arrivals, calendar = journey.arrivals, journey.calendar
    zeros = [
        key
        for key, factor in arrivals.factors.items()
        if not factor and any(calendar.holds(key, day) for day in days)
    ]
    with_hours = [day for day in weeks if get_value_for_date(journey.hours.lines, calendar, day)]
    kept_closed = [
        day for day in with_hours if day not in days and any(calendar.holds(key, day) for key in zeros)
    ]
    factors = dict.fromkeys(zeros or _name_days(journey, days, with_hours), _EXAMPLE_FACTOR)
    factors |= dict.fromkeys(_name_days(journey, kept_closed, with_hours), 0)
    section = "day_factor" if arrivals.day_of_week is None else "day_of_week"
    lines: dict[Loc, Any] = {("arrivals", section, key): factor for key, factor in factors.items()}
    if keys := get_day_keys(arrivals.per_hour):
        without_rate = [day for day in days if not find_day_key(keys, journey, day)]
        lines |= {
            (*HOURLY_ARRIVALS, key): _EXAMPLE_RATE for key in _name_days(journey, without_rate, with_hours)
        }
    return lines


def _suggest_rates(
    journey: Journey, start: int, ends: Mapping[date, int], weeks: Sequence[date]
) -> dict[Loc, Any]:
    """Return changes that set the arrival rate for a period of some days, and at no other time."""
    hours = journey.hours_of(weeks)
    keys = {day: find_day_key(get_day_keys(journey.arrivals.per_hour), journey, day) for day in hours}
    alike: dict[tuple[str, tuple[tuple[int, float], ...]], list[date]] = {}
    for day, end in ends.items():
        alike.setdefault((keys[day], _insert_example_rate(journey, day, start, end)), []).append(day)
    lines: dict[Loc, Any] = {}
    for (key, steps), days in alike.items():
        loc = (*HOURLY_ARRIVALS, key) if key else HOURLY_ARRIVALS
        written = _get_timetable(journey, days[0])
        if not all(_has_rates(journey, day, steps) for day in hours if keys[day] == key and day not in days):
            own = _format_timetable(steps, until=max(hours[day].close_min for day in days))
            lines |= {(*HOURLY_ARRIVALS, name): own for name in _name_days(journey, days, hours)}
        elif written:
            added = _format_timetable([(time, rate) for time, rate in steps if time not in written])
            lines |= {(*loc, time): rate for time, rate in added.items()}
        else:
            lines[loc] = _format_timetable(steps)
    return lines


def _get_timetable(journey: Journey, day: date) -> dict[int, float]:
    """Return an open day's written rates by minute, or nothing if it has a single rate."""
    hours, written = _get_hours_and_rate(journey, day)
    return (
        {hours.minute(time): rate for time, rate in written.items()} if isinstance(written, Mapping) else {}
    )


def _get_hours_and_rate(journey: Journey, day: date) -> tuple[OpeningHours, Any]:
    return journey.hours_of([day])[day], get_value_for_date(journey.arrivals.per_hour, journey.calendar, day)


def _insert_example_rate(journey: Journey, day: date, start: int, end: int) -> tuple[tuple[int, float], ...]:
    """Return a day's timetable with the example rate in a period, after which the old rate resumes."""
    hours, written = _get_hours_and_rate(journey, day)
    rates = _get_timetable(journey, day) or {hours.open_min: written or 0}
    if end < hours.close_min:
        rates[end] = get_step_value(hours.steps(written), end)
    return tuple(sorted((rates | {start: _EXAMPLE_RATE}).items()))


def _has_rates(journey: Journey, day: date, steps: Sequence[tuple[int, float]]) -> bool:
    """Return whether a timetable with added times gives a day the arrivals that it already has."""
    hours, written = _get_hours_and_rate(journey, day)
    return all(
        get_step_value(steps, minute) == get_step_value(hours.steps(written), minute)
        for opens, closes in hours.spans
        for minute in (opens, *(time for time, _ in steps if opens < time < closes))
    )


def _format_timetable(steps: Sequence[tuple[int, float]], until: float = inf) -> dict[str, str]:
    return {format_time(time): f"{rate:g}" for time, rate in steps if time < until}


def _name_days(journey: Journey, days: Sequence[date], among: Collection[date]) -> list[str]:
    """Return day keys that select some days among others: weekdays, keys of ``hours`` or else dates."""
    others = [day for day in among if day not in days]
    weekdays = sorted({day.weekday() for day in days} - {day.weekday() for day in others})
    names = format_weekdays_key(weekdays).split(", ") if weekdays else []
    for day in days:
        if day.weekday() not in weekdays:
            key = find_day_key(journey.hours.lines, journey, day)
            names.append(str(day) if any(journey.calendar.holds(key, each) for each in others) else key)
    return names
