"""Estimation of arrival rates, day factors and day-to-day variation from counts by date."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import date
from statistics import fmean

from journeysim.journey.schema.model import Journey
from journeysim.language import _, translate_plural
from journeysim.tables import CountGrid
from journeysim.units import WEEKDAYS, format_time


def estimate_arrivals_yaml(table: CountGrid, journey: Journey) -> str:
    """Estimate arrival rates from customer counts, and return them as YAML for a journey map.

    The result is the ``arrivals`` section. Only counts during opening hours are used.

    The rates are means over the typical days of each weekday. A day is typical unless it matches one of the
    map's day names or directly follows such a day (``after``). Names that cover every date of a weekday are
    ignored. The factor for a name is the mean ratio of its days' totals to the typical total for the same
    weekday. Unknown cells are excluded from both totals.

    Notes
    -----
    ``day_cv`` is estimated from the variance of the typical days, less the variance expected of Poisson
    arrivals (Jongbloed & Koole 2001).
    """
    calendar, grid = journey.calendar, _restrict_to_open_hours(journey, journey.working_days.of_table(table))
    names = [prefix + name for name in calendar.names for prefix in ("", "after ")]
    by_weekday = [[day for day in grid.counts if day.weekday() == number] for number in range(7)]
    # A weekly event, such as a market every Thursday, is already part of the weekday rates, as is the next
    # day.
    names = [
        name
        for name in names
        if not any(days and all(calendar.holds(name, day) for day in days) for days in by_weekday)
    ]
    named = {day: [name for name in names if calendar.holds(name, day)] for day in sorted(grid.counts)}
    typical = _compute_mean_counts(grid, [day for day, day_names in named.items() if not day_names])
    from_days, days = _("from {n} days"), sum(map(bool, grid.counts.values()))
    lines = ["arrivals:", f"  per_hour:  # {from_days.format(n=days)}"]
    for weekday, by_minute in typical.items():
        rates = {format_time(minute): count * 60 / grid.slot_min for minute, count in by_minute.items()}
        written = ", ".join(f"{start}: {rate:.1f}" for start, rate in rates.items())
        lines.append(f"    {WEEKDAYS[weekday]}: {{{written}}}")
    ratios: dict[date, float] = {}
    expected: dict[date, float] = {}
    for day in named:
        minutes_known = grid.counts[day].keys() & typical.get(day.weekday(), {}).keys()
        if total := sum(typical[day.weekday()][minute] for minute in sorted(minutes_known)):
            expected[day] = total
            ratios[day] = sum(grid.counts[day][minute] for minute in minutes_known) / total
    factors = {name: [ratio for day, ratio in ratios.items() if name in named[day]] for name in names}
    if any(factors.values()):
        lines.append("  day_factor:")
    for name, factor in factors.items():
        if factor:
            low, high = f"{min(factor):.2f}", f"{max(factor):.2f}"
            span = f", {_('{low} to {high}').format(low=low, high=high)}" if len(factor) > 1 else ""
            days_text = translate_plural("{n} day", "{n} days", len(factor)).format(n=len(factor))
            lines.append(f"    {name}: {fmean(factor):.2f}  # {days_text}{span}")
    ordinary_days = [day for day in ratios if not named[day]]
    degrees_of_freedom = len(ordinary_days) - len({day.weekday() for day in ordinary_days})
    if degrees_of_freedom > 0:
        variance = sum((ratios[day] - 1) ** 2 for day in ordinary_days) / degrees_of_freedom
        poisson_variance = fmean(1 / expected[day] for day in ordinary_days)
        lines.append(f"  day_cv: {max(variance - poisson_variance, 0.0) ** 0.5:.2f}")
    return "\n".join(lines)


def _restrict_to_open_hours(journey: Journey, grid: CountGrid) -> CountGrid:
    """Return a table of arrival counts without the time slots in which the branch is closed."""
    counts = {
        day: {
            minute: count
            for minute, count in numbers.items()
            if hours.open_min < minute + grid.slot_min and minute < hours.close_min
        }
        for day, numbers in grid.counts.items()
        if (hours := journey.hours_on(day)) is not None
    }
    return replace(grid, counts=counts)


def _compute_mean_counts(grid: CountGrid, days: Iterable[date]) -> dict[int, dict[int, float]]:
    """Average a table of counts over the given dates, for each weekday and time of day."""
    samples: dict[int, dict[int, list[float]]] = {}
    for day in days:
        for minute, count in grid.counts[day].items():
            samples.setdefault(day.weekday(), {}).setdefault(minute, []).append(count)
    return {
        weekday: {minute: fmean(counts) for minute, counts in sorted(by_minute.items())}
        for weekday, by_minute in sorted(samples.items())
    }
