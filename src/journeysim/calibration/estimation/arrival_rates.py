"""When people come: opening hours, arrivals by weekday and half hour, and days that are busier each time."""

from __future__ import annotations

import math
from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from itertools import groupby, pairwise

import numpy as np
import polars as pl
from scipy import special

from journeysim.calibration.estimation.likelihoods import Measured, Z
from journeysim.calibration.estimation.presence import numbers_of
from journeysim.journey import Span, format_ordinal, is_public_holiday, is_working_day, is_working_weekend
from journeysim.units import HALF_HOUR_MIN, MINUTES_PER_DAY, FloatArray, IntArray

HALF_HOURS = 96
"""Of a day and of the night after it, which counts under the day on which it began."""
BUSY_FROM = 0.1
"""Share of the arrivals of the fullest half hour from which on the doors count as open."""

_NO_CHANCE = 20
"""Customers who would usually come in some half hours: if none does, the doors are shut."""
_BY_CHANCE = 0.01
"""Probability of as few arrivals from which on a weekday may have the hours of the others."""


@dataclass(frozen=True)
class Days:
    """When people come."""

    hours: Mapping[int, Span]  # opening hours by weekday, Monday 0; weekdays without any are closed
    # arrivals an hour by weekday, then half hour (minutes after midnight), on usual days
    per_hour: Mapping[int, Mapping[int, Measured]]
    pooled: bool  # whether there were too few days to tell weekdays of the same hours apart
    day_cv: Measured | None  # how much days differ beyond weekday and chance; None where too few days tell
    outside: int  # arrivals outside the hours, which are left out
    others: tuple[ReturningDays, ...] = ()  # days that come back and differ, such as pay days
    country: str = ""  # whose public holidays the branch knows; empty: none
    on_holidays: bool = True  # whether it opens on them, as far as anybody knows

    @property
    def span_s(self) -> tuple[int, int]:
        """First opening and last closing, seconds after midnight."""
        begins, ends = zip(*self.hours.values(), strict=True)
        return 60 * min(begins), 60 * max(ends)

    def opened(self, weekday: int) -> tuple[Span, ...]:
        """When the doors are open on a weekday: without an hour or more in which nobody ever came."""
        rates = self.per_hour[weekday]
        usual = sum(rate.n for rate in rates.values()) / len(rates)
        begins, ends = self.hours[weekday]
        edges = [begins]
        for is_quiet, run in groupby(rates, lambda start: rates[start].n == 0):
            starts = [*run]
            shut, reopened = starts[0], starts[-1] + HALF_HOUR_MIN
            if not (is_quiet and len(starts) > 1 and usual * len(starts) > _NO_CHANCE):
                continue
            if shut <= MINUTES_PER_DAY <= reopened and reopened - shut >= begins + MINUTES_PER_DAY - ends:
                # A map reads so long a break over midnight as hours out of order, so it ends before midnight.
                reopened = MINUTES_PER_DAY - HALF_HOUR_MIN
            if begins < shut < reopened < ends:
                edges += [shut, reopened]
        return tuple(zip(edges[::2], [*edges[1::2], ends], strict=True))


def by_half_hour(tickets: pl.DataFrame, dates: Sequence[date], column: str = "came") -> IntArray:
    """Customers by date and half hour, shape (dates, `HALF_HOURS`).

    Parameters
    ----------
    column : the time at which each came.
    """
    minute = (pl.col(column) - pl.col("date").cast(pl.Datetime("us"))).dt.total_minutes()
    cells = tickets.select(numbers_of("date", dates), slot=minute // HALF_HOUR_MIN)
    day, slot = cells.filter(pl.col("slot").is_between(0, HALF_HOURS - 1)).to_numpy().T
    counts: IntArray = np.bincount(day * HALF_HOURS + slot, minlength=len(dates) * HALF_HOURS)
    return counts.reshape(-1, HALF_HOURS)


def within_hours(tickets: pl.DataFrame, days: Days) -> pl.DataFrame:
    """Steps without those that begin a case while the branch is closed.

    Parameters
    ----------
    tickets : one row a step, with ``date``, ``came`` and ``begins``. What comes later in a case stays: bank
        staff work on files in the evening, when no customer comes.
    """
    minute = (pl.col("came") - pl.col("date").cast(pl.Datetime("us"))).dt.total_seconds() / 60
    inside = pl.any_horizontal(
        (pl.col("date").dt.weekday() == weekday + 1) & minute.is_between(*span, closed="left")
        for weekday, span in days.hours.items()
    )
    return tickets.filter(~pl.col("begins") | inside)


def arrivals_by_day(
    tickets: pl.DataFrame, returning: Sequence[ReturningDays] | None = None, country: str = ""
) -> Days:
    """Opening hours, arrivals by weekday and half hour, and how much days differ.

    Parameters
    ----------
    tickets : one row a customer, with ``date`` and ``came``.
    returning : days that come back and differ, told from longer records; None: told from these.
    country : whose weekend and public holidays apply; see `returning_days`.

    Notes
    -----
    ``day_cv`` is what is left of the variance of daily totals when that between weekdays and that of Poisson
    arrivals are taken away (Jongbloed & Koole 2001).
    """
    dates = tickets["date"].unique().sort()
    weekday_of = (dates.dt.weekday() - 1).to_numpy().astype(np.int64)
    counts = by_half_hour(tickets, dates.to_list())
    hours = _opening_hours(counts, weekday_of)
    begins, ends = np.array([hours.get(weekday, (0, 0)) for weekday in weekday_of]).T[..., None]
    minute = 30 * np.arange(HALF_HOURS)
    counts = counts * ((begins <= minute) & (minute < ends))
    if returning is None:
        returning = returning_days(dict(tickets.group_by("date").len().iter_rows()), country)
    usual = ~dates.is_in([day for kind in returning for day in kind.dates]).to_numpy()
    pooled = int(np.bincount(weekday_of[usual], minlength=7)[[*hours]].min()) < FEWEST_ALIKE
    group_of = np.array(
        [min(d for d in hours if hours[d] == hours[w]) if pooled and w in hours else w for w in range(7)]
    )
    totals, group = counts.sum(axis=1), group_of[weekday_of]
    day_cv = _day_cv(totals[usual], group[usual])
    spread = 0.0 if day_cv is None else day_cv.value
    per_hour = {}
    for weekday, span in sorted(hours.items()):
        days = counts[usual & (group == group_of[weekday])]
        per_hour[weekday] = {
            slot * 30: _rate(days[:, slot], spread) for slot in range(span[0] // 30, span[1] // 30)
        }
    return Days(
        hours, per_hour, pooled, day_cv, tickets.height - int(counts.sum()), tuple(returning), country
    )


def closes_on_holidays(dates: Collection[date], country: str) -> bool:
    """Whether a branch that opened on some dates was closed on all public holidays between them, if any."""
    weekdays, first, last = {day.weekday() for day in dates}, min(dates), max(dates)
    days = (first + timedelta(days=number) for number in range((last - first).days))
    holidays = [day for day in days if day.weekday() in weekdays and is_public_holiday(country, day)]
    return bool(holidays) and not set(holidays).intersection(dates)


def _opening_hours(counts: IntArray, weekday_of: IntArray) -> dict[int, Span]:
    """From the first half hour to the last that has a tenth of the arrivals of the fullest.

    A weekday opens earlier, or closes later, as the others do, if it can be chance that so few came then.
    """
    usual = counts.mean(axis=0)
    first, last = _ends(usual)
    hours = {}
    for weekday in range(7):
        days = counts[weekday_of == weekday]
        if days.sum() == 0:
            continue
        begins, ends = _ends(days.mean(axis=0))
        if _may_be_chance(days[:, first:begins], usual[first:begins]):
            begins = min(first, begins)
        if _may_be_chance(days[:, ends:last], usual[ends:last]):
            ends = max(last, ends)
        # Hours that began after midnight would be read as the morning before, a day too early.
        hours[weekday] = (min(begins * 30, MINUTES_PER_DAY - HALF_HOUR_MIN), ends * 30)
    return hours


def _ends(mean: FloatArray) -> tuple[int, int]:
    """First busy half hour, and the one after the last."""
    busy = np.flatnonzero(mean >= BUSY_FROM * mean.max())
    return int(busy[0]), int(busy[-1]) + 1


def _may_be_chance(days: IntArray, usual: FloatArray) -> bool:
    """Whether no more than chance makes arrivals of some days fewer than usual."""
    return bool(special.pdtr(days.sum(), usual.sum() * len(days)) >= _BY_CHANCE)


def _rate(counts: IntArray, day_cv: float) -> Measured:
    """Arrivals an hour in a half hour that some days recorded.

    The interval holds all means from which the recorded one differs by no more than `Z` of *their* standard
    errors; unlike one about the recorded mean it is right for few arrivals, and for none.
    """
    n, mean = counts.size, float(counts.mean())
    curve = 1 - (Z * day_cv) ** 2 / n
    middle = mean + Z * Z / (2 * n)
    spread = math.sqrt(max(middle**2 - curve * mean**2, 0.0))
    low, high = ((middle - spread) / curve, (middle + spread) / curve) if curve > 0 else (0.0, math.inf)
    return Measured(2 * mean, 2 * low, 2 * high, int(counts.sum()))


def _day_cv(totals: IntArray, group: IntArray) -> Measured | None:
    """Standard deviation of days beyond their weekday's mean and chance, relative to the mean."""
    freedom = totals.size - np.unique(group).size
    if freedom < FEWEST_ALIKE:
        return None
    expected = (np.bincount(group, totals) / np.maximum(np.bincount(group), 1))[group]
    variance = float(((totals / expected - 1) ** 2).sum()) / freedom
    by_chance = float((1 / expected).mean())

    def beyond(total: float) -> float:
        return math.sqrt(max(total - by_chance, 0.0))

    low, high = (freedom / float(special.chdtri(freedom, tail)) for tail in (0.025, 0.975))
    return Measured(beyond(variance), beyond(variance * low), beyond(variance * high), totals.size)


# -- days that come back and differ ----------------------------------------------------------------------

FEWEST_ALIKE = 3
"""Days or steps of one kind from which on they tell what is usual of it."""
_CLEAR = 4.0
"""Standard errors from which on a kind differs: some hundred are tried."""
_MOST_OF_ONE = 3.0
"""Standard errors that a single day may count, so that no day of its own makes a kind."""
_LEAST = 0.15
"""Change of the customers from which on a kind is told."""
_NEIGHBOURS = 6
"""Days of the same weekday, the nearest ones, with which a day is compared: seasons change more slowly."""
_LONGEST_MOVE = 5
"""Days by which a day of the month is moved to a working day at most."""


@dataclass(frozen=True)
class ReturningDays:
    """Days that come back and differ from others of their weekday."""

    # as a map names them: ``10th or before``, with the bank day before where the 10th is none
    terms: tuple[str, ...]
    dates: tuple[date, ...]  # on which they fell
    factor: Measured  # customers over those of a usual day; ``n`` is the number of days


@dataclass(frozen=True)
class _Apart:
    """By how much the customers of a date differ from its neighbours', as a logarithm, and its error."""

    by: float
    error: float


def returning_days(customers: Mapping[date, int], country: str = "") -> tuple[ReturningDays, ...]:
    """Kinds of days on which clearly more or fewer come each time, the clearest first.

    Parameters
    ----------
    customers : how many came on each open date.
    country : whose public holidays count; empty: days of the month alone.

    Notes
    -----
    Each date is held to its neighbours of the same weekday, on the scale of logarithms, and to how much days
    differ among themselves. Where several keys name the same dates, the first of `_keys` does. The 10th and
    the 25th are one kind unless they clearly differ.
    """
    dates = sorted(customers)
    apart = _apart(dates, np.array([customers[day] for day in dates], dtype=np.int64))
    named = {key: [day for day in of_key if day in apart] for key, of_key in _keys(dates, country)}
    kinds: list[ReturningDays] = []
    while True:
        scores = {key: _score(of_key, apart) for key, of_key in named.items()}
        best = max(scores, key=scores.__getitem__, default="")
        if not best or scores[best] < _CLEAR:
            return tuple(kinds)
        taken = set(named.pop(best))
        own = _factor(taken, apart)
        alike = next((kind for kind in kinds if own.low <= kind.factor.value <= own.high), None)
        if alike is None:
            kinds.append(ReturningDays((best,), tuple(sorted(taken)), own))
        else:
            days = tuple(sorted(taken.union(alike.dates)))
            kinds[kinds.index(alike)] = ReturningDays((*alike.terms, best), days, _factor(days, apart))
        # What is left of a key is a kind only if most of its days are.
        named = {
            key: [day for day in of_key if day not in taken]
            for key, of_key in named.items()
            if 2 * len(taken.intersection(of_key)) < len(of_key)
        }


def _factor(dates: Collection[date], apart: Mapping[date, _Apart]) -> Measured:
    """Customers of some dates over those of usual days."""
    n = len(dates)
    mean = sum(apart[day].by for day in dates) / n
    half = Z * math.sqrt(sum(apart[day].error ** 2 for day in dates)) / n
    return Measured(math.exp(mean), math.exp(mean - half), math.exp(mean + half), n)


def _apart(dates: Sequence[date], customers: IntArray) -> dict[date, _Apart]:
    """Hold each date to its neighbours; those that have too few are left out."""
    logs, weekday_of = np.log(customers + 0.5), np.array([day.weekday() for day in dates])
    usual = np.full(len(dates), np.nan)
    for weekday in range(7):
        alike = np.flatnonzero(weekday_of == weekday)
        if alike.size <= FEWEST_ALIKE:
            continue
        for number, place in enumerate(alike):
            first = min(max(number - _NEIGHBOURS // 2, 0), max(alike.size - _NEIGHBOURS - 1, 0))
            near = alike[first : first + _NEIGHBOURS + 1]
            usual[place] = np.median(logs[near[near != place]])
    known = ~np.isnan(usual)
    by, by_chance = (logs - usual)[known], np.exp(-usual[known])
    if not by.size:
        return {}
    # 1.48 median deviations are a standard one, whatever a few odd days do.
    beyond = max((1.4826 * float(np.median(np.abs(by)))) ** 2 - float(by_chance.mean()), 0.0)
    errors: FloatArray = np.sqrt(beyond + by_chance * (1 + 1.57 / _NEIGHBOURS))
    days = [day for day, is_known in zip(dates, known, strict=True) if is_known]
    return {day: _Apart(*both) for day, *both in zip(days, by.tolist(), errors.tolist(), strict=True)}


def _score(dates: Sequence[date], apart: Mapping[date, _Apart]) -> float:
    """Standard errors by which some dates differ together; 0 where they are too few, or differ by little."""
    # The days of one public holiday are one time.
    times = sum((day - before).days > _LONGEST_MOVE for before, day in pairwise([date.min, *dates]))
    if times < FEWEST_ALIKE or abs(sum(apart[day].by for day in dates)) < len(dates) * math.log1p(_LEAST):
        return 0.0
    errors = (apart[day].by / apart[day].error for day in dates)
    return abs(sum(min(max(error, -_MOST_OF_ONE), _MOST_OF_ONE) for error in errors)) / math.sqrt(len(dates))


def _keys(dates: Sequence[date], country: str) -> Iterator[tuple[str, list[date]]]:
    """Every key for a day of the month or beside a holiday, with the dates among some that it names."""
    if country:
        yield from _beside_holidays(dates, country)
    opened, bank_days = set(dates), [day for day in dates if is_working_day(country, day)]
    months = sorted({day.replace(day=1) for day in dates})
    lasts = [(month + timedelta(days=31)).replace(day=1) - timedelta(days=1) for month in months]
    terms = {"last day": lasts} | {
        format_ordinal(number): [last.replace(day=number) for last in lasts if number <= last.day]
        for number in range(1, 32)
    }
    for term, days in terms.items():
        before = [bank_days[max(bisect_right(bank_days, day) - 1, 0)] for day in days if bank_days]
        after = [bank_days[min(bisect_left(bank_days, day), len(bank_days) - 1)] for day in days if bank_days]
        for key, moved in ((f"{term} or before", before), (f"{term} or after", after), (term, days)):
            yield (
                key,
                [
                    to
                    for day, to in zip(days, moved, strict=False)
                    if to in opened and abs(to - day).days <= _LONGEST_MOVE
                ],
            )


def _beside_holidays(dates: Sequence[date], country: str) -> Iterator[tuple[str, list[date]]]:
    """Public holidays, the working days before and after them, and weekends that are worked for them."""
    holidays = [day for day in dates if is_public_holiday(country, day)]
    worked = [day for day in dates if is_working_weekend(country, day)]
    bank_days = [day for day in dates if is_working_day(country, day)]
    around = [
        (before, after)
        for before, after in pairwise(bank_days)
        if any(
            is_public_holiday(country, before + timedelta(days=n)) for n in range(1, (after - before).days)
        )
    ]
    yield "holiday", holidays
    yield "working weekend", worked
    yield "before holiday", [before for before, _ in around]
    yield "after holiday", [after for _, after in around]
