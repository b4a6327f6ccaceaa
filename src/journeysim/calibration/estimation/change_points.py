"""What is other in a branch than it was, and since when; and needs that are only called otherwise."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from enum import Enum
from typing import Any

import numpy as np
import polars as pl

from journeysim.calibration.estimation.arrival_rates import BUSY_FROM, HALF_HOURS, by_half_hour
from journeysim.calibration.estimation.likelihoods import FEWEST
from journeysim.journey import WEEKDAY_PLURALS, Journey, get_step_value
from journeysim.language import filled, marked
from journeysim.units import FloatArray, IntArray, show_end, show_time

_FEWEST = 5
"""Days that a change has to last."""
_WEEKS_BEFORE, _WEEKS_SINCE = 4, 3
"""Weeks before and since a day that tell whether other people serve: two weeks of leave are no change."""
_MISSED = 20.0
"""Customers who would have come at a time at which nobody comes any more, so that it cannot be chance."""
_MISSED_OF_ALL = 0.02
"""Likewise as a share of all customers: a Saturday evening without calls changes no call centre."""
_STRAY = 1
"""Tickets of a day that are no customers: a machine that is tried after hours."""
_CLEAR = 5.0
"""Standard errors from which on a level has changed: some hundred places are looked at."""
_AROUND = 30
"""Days on either side of a change that are compared, so that a season is none."""
_LEAST = 0.15
"""Change of a need from which on it is told."""
_LEAST_OF_ALL = 0.05
"""Likewise as a share of all customers: what few come for changes no branch."""
_MOSTLY = 0.85
"""Share of the days before and after a change on which there are fewer, then more, people."""
_FEWEST_A_DAY = 5
"""Customers a day from which on a need is looked at."""
_WEEKS_OF_MAP = 8
"""Weeks of a map's usual days with which records are compared."""
ENOUGH_DAYS = 10
"""Days from which on they tell how a branch is: since a change, or before it."""


class Changed(Enum):
    """What has changed: when the first or last customers come, on which weekdays, who serves, or a need.

    Likewise all customers of a bank, and those of a single branch beside the others; see `beside_others`.
    """

    OPENING = "opening"
    CLOSING = "closing"
    WEEKDAY = "weekday"
    PEOPLE = "people"
    NEED = "need"
    CUSTOMERS = "customers"
    SHARE = "share"


_SENTENCES = {
    Changed.OPENING: (marked("nobody comes before {}"), marked("customers come from {} on")),
    Changed.CLOSING: (marked("customers come until {}"), marked("nobody comes after {}")),
    Changed.WEEKDAY: (marked("customers come as well"), marked("nobody comes")),
    Changed.PEOPLE: (marked("{} people serve, not {}"),) * 2,
    Changed.NEED: (
        marked("{:.0%} more customers come for {}"),
        marked("{:.0%} fewer customers come for {}"),
    ),
    Changed.CUSTOMERS: (marked("{:.0%} more customers come"), marked("{:.0%} fewer customers come")),
}
"""What is said where something is more, or later, and where it is less."""


@dataclass(frozen=True)
class Change:
    """Something that is other since a day.

    Parameters
    ----------
    since : first day on which it is.
    before, after : minutes after midnight of an opening or closing, people a day, or customers a day, of a
        need those with it; of a weekday 1 where the branch is open on it, else 0.
    weekday : on which alone it is other, Monday 0; None: on all days.
    need : of ``NEED``.
    """

    what: Changed
    since: date
    before: float
    after: float
    weekday: int | None = None
    need: str = ""

    @property
    def text(self) -> str:
        """What is other, in words, without since when."""
        what = Changed.CUSTOMERS if self.what is Changed.SHARE else self.what
        (more, less), by = _SENTENCES[what], abs(self.after / self.before - 1) if self.before else math.inf
        values: Mapping[Changed, tuple[object, ...]] = {
            Changed.OPENING: (show_time(int(self.after)),),
            Changed.CLOSING: (show_end(int(self.after)),),
            Changed.PEOPLE: (int(self.after), int(self.before)),
            Changed.NEED: (by, self.need),
        }
        text = filled(more if self.after > self.before else less, *values.get(what, (by,)))
        if what is Changed.PEOPLE and self.after == 1:
            text = filled("one person serves, not {1}", *values[what])
        if what is Changed.NEED and min(self.before, self.after) < 1:
            sentence = (
                marked("customers come for {} as well")
                if self.after > self.before
                else marked("nobody comes for {}")
            )
            text = filled(sentence, self.need)
        if self.what is Changed.SHARE:
            text = filled("{}, unlike in other branches", text)
        return (
            text if self.weekday is None else filled("on {} {}", filled(WEEKDAY_PLURALS[self.weekday]), text)
        )


def changes_in(tickets: pl.DataFrame) -> tuple[Change, ...]:
    """Tell what changed within some records, by date.

    Parameters
    ----------
    tickets : as `read_log` returns them, all days.
    """
    if tickets.is_empty():
        return ()
    dates = tickets["date"].unique().sort().to_list()
    return tuple(
        sorted(
            (
                *_hours(by_half_hour(tickets, dates, "arrived").astype(np.float64), dates),
                *_weekdays(dates),
                *_people(tickets, dates),
                *_needs(tickets, dates),
            ),
            key=lambda change: change.since,
        )
    )


def lasting_since(begins: Iterable[date], dates: pl.Series) -> date | None:
    """The last of some days that enough days follow, and from which on a branch is as it is today.

    Parameters
    ----------
    dates : of the records, each as often as it likes.

    Returns
    -------
    None where it is as it always was, or too few days follow.
    """
    days = dates.unique()
    return max((begin for begin in begins if (days >= begin).sum() >= ENOUGH_DAYS), default=None)


def changes_from(journey: Journey, tickets: pl.DataFrame) -> tuple[Change, ...]:
    """Tell since when the first or last customers of some records come at other times than a map has.

    Parameters
    ----------
    tickets : as `read_log` returns them.
    """
    if tickets.is_empty():
        return ()
    dates = tickets["date"].unique().sort().to_list()
    weeks_before = [dates[0] - timedelta(days=day) for day in range(7 * _WEEKS_OF_MAP, 0, -1)]
    opened = {day: hours for day in weeks_before if (hours := journey.hours_on(day)) is not None}
    middle = range(15, 30 * HALF_HOURS, 30)
    per_hour = {day: journey.per_hour_on(day) for day in opened}
    usual = [
        [get_step_value(per_hour[day], at) / 2 * hours.includes(at) for at in middle]
        for day, hours in opened.items()
    ]
    counts = np.vstack([np.array(usual).reshape(-1, HALF_HOURS), by_half_hour(tickets, dates, "arrived")])
    return tuple(change for change in _hours(counts, [*opened, *dates]) if change.since >= dates[0])


def _hours(counts: FloatArray, dates: Sequence[date]) -> list[Change]:
    """Other hours, on all days or else on some weekdays; ``counts`` by date and half hour."""
    weekday_of = np.array([day.weekday() for day in dates])
    every = float(counts.sum())
    found = list(_ends_moved(counts, dates, weekday_of, None, every))
    for weekday in () if found else range(7):
        rows = np.flatnonzero(weekday_of == weekday).tolist()
        found += _ends_moved(counts[rows], [dates[row] for row in rows], weekday_of[rows], weekday, every)
    return found


def _ends_moved(
    counts: FloatArray, dates: Sequence[date], weekday_of: IntArray, weekday: int | None, every: float
) -> Iterator[Change]:
    """First and last customers who come at another time than before.

    Parameters
    ----------
    counts : shape (dates, half hours).
    every : customers of all weekdays.
    """
    least = _MISSED_OF_ALL * every / max(len(dates), 1)
    for what in (Changed.CLOSING, Changed.OPENING):
        # Seen from the other end of the day an opening is a closing, and longer hours were shorter before.
        of_day = counts if what is Changed.CLOSING else counts[:, ::-1]
        for longer in (False, True):
            in_order, weekdays = (of_day[::-1], weekday_of[::-1]) if longer else (of_day, weekday_of)
            quiet = _quiet_since(in_order, weekdays, least)
            if quiet is None:
                continue
            first, end = quiet
            while not longer and not in_order[first, max(end - 2, 0) :].any():
                first += 1  # a short day, such as New Year's Eve, begins nothing
            usual = in_order[:first].mean(axis=0)
            ends = end, int(np.flatnonzero(usual >= BUSY_FROM * usual.max())[-1]) + 1
            here, there = (30 * (slot if what is Changed.CLOSING else HALF_HOURS - slot) for slot in ends)
            before, after = (here, there) if longer else (there, here)
            yield Change(what, dates[len(dates) - first if longer else first], before, after, weekday)


def _quiet_since(counts: FloatArray, weekday_of: IntArray, least: float) -> tuple[int, int] | None:
    """From which day on nobody comes after which half hour, though many used to; None: people still do.

    Parameters
    ----------
    least : customers a day that have to be missed.
    """
    best, most = None, _MISSED
    for slot in range(1, HALF_HOURS):
        late = counts[:, slot:].sum(axis=1)
        busy = np.flatnonzero(late > _STRAY)
        first = int(busy[-1]) + 1 if busy.size else 0
        # Where few came so late before, none may come for months.
        if len(late) - first < _FEWEST or 2 * (late[:first] > _STRAY).sum() <= first:
            continue
        missed = sum(
            (weekday_of[first:] == weekday).sum() * late[:first][weekday_of[:first] == weekday].mean()
            for weekday in set(weekday_of[:first].tolist())
        )
        if missed > max(most, least * (len(late) - first)):
            best, most = (first, slot), float(missed)
    return best


def _weekdays(dates: Sequence[date]) -> Iterator[Change]:
    """Weekdays on which the branch no longer opens, or opens as well."""
    week = timedelta(weeks=1)
    for weekday in range(7):
        opened = [day for day in dates if day.weekday() == weekday]
        if len(opened) < _FEWEST or (opened[-1] - opened[0]) / week > 1.25 * len(opened):
            continue  # never, or now and then
        if (dates[-1] - opened[-1]) / week > _FEWEST:
            yield Change(Changed.WEEKDAY, opened[-1] + week, 1, 0, weekday)
        if (opened[0] - dates[0]) / week > _FEWEST:
            yield Change(Changed.WEEKDAY, opened[0], 0, 1, weekday)


def _people(tickets: pl.DataFrame, dates: Sequence[date]) -> Iterator[Change]:
    """More or fewer people who serve, on all days or else on some weekdays."""
    serving = tickets.filter("served", pl.col("server").is_not_null())
    by_date = dict(serving.group_by("date").agg(pl.col("server").n_unique()).iter_rows())
    people = np.array([by_date.get(day, 0) for day in dates])
    weekday_of = np.array([day.weekday() for day in dates])
    usual = {weekday: people[weekday_of == weekday].mean() for weekday in set(weekday_of.tolist())}
    # Saturdays have fewer people, and seldom get more when the other days do.
    full = np.isin(weekday_of, [day for day, mean in usual.items() if mean >= 0.8 * max(usual.values())])
    is_told = False
    for weekday in (None, *usual):
        rows = np.flatnonzero(full if weekday is None else weekday_of == weekday)
        of_days = people[rows]
        weekdays = len(set(weekday_of[rows].tolist()))
        fewest = _WEEKS_BEFORE * weekdays, _WEEKS_SINCE * weekdays
        at = _step(of_days, fewest, _MOSTLY if weekday is None else 1.0)
        if at is not None and not is_told:
            is_told = weekday is None
            before, after = float(np.median(of_days[:at])), float(np.median(of_days[at:]))
            yield Change(Changed.PEOPLE, dates[rows[at]], before, after, weekday)


def _step(people: IntArray, fewest: tuple[int, int], mostly: float) -> int | None:
    """From which day on more people serve than nearly ever before, or fewer; None: there is no such day.

    Parameters
    ----------
    fewest : days before and since.
    mostly : share of the days on either side that must be so; leave and illness make others.
    """
    best, clearest = None, mostly
    for most in range(int(people.min(initial=0)), int(people.max(initial=0))):
        more = people > most
        for at in range(fewest[0], len(people) - fewest[1] + 1):
            before, after = more[:at].mean(), more[at:].mean()
            clear = max(min(1 - before, after), min(before, 1 - after))
            if clear > clearest or (best is None and clear == clearest):
                best, clearest = at, clear
    return best


def _needs(tickets: pl.DataFrame, dates: Sequence[date]) -> Iterator[Change]:
    """Needs with more or fewer customers, while those of the others stayed as many."""
    # No need has an empty name, but one may be called "date".
    by_date = tickets.group_by("date", "need").len().rename({"date": "", "len": " "})
    counts = by_date.pivot("need", index="", values=" ").sort("").fill_null(0)
    every = counts.drop("").sum_horizontal().to_numpy().astype(np.float64)
    clearest, found = 0.0, None
    for need in counts.columns[1:]:
        own = counts[need].to_numpy().astype(np.float64)
        rest = every - own
        if min(own.mean(), rest.mean()) < _FEWEST_A_DAY:
            continue
        levels = np.log((own + 0.5) / (rest + 0.5))
        at = split(levels, 1 / (own.mean() + 0.5) + 1 / (rest + 0.5), _FEWEST)
        if at is None:
            continue
        shares = own[:at].sum() / rest[:at].sum(), own[at:].sum() / rest[at:].sum()
        by = abs(math.log(max(shares[1], 1e-9) / max(shares[0], 1e-9)))
        before = float(own[:at].mean())
        after = before * shares[1] / max(shares[0], 1e-9)
        # Where one need goes, the share of every other one rises.
        if by > max(math.log1p(_LEAST), clearest) and abs(after - before) > _LEAST_OF_ALL * every.mean():
            clearest, found = by, Change(Changed.NEED, dates[at], before, after, need=need)
    if found is not None:
        yield found


def split(levels: FloatArray, by_chance: FloatArray, fewest: int) -> int | None:
    """From which day on a level is clearly another and stays so; None: it is the same all the time.

    Parameters
    ----------
    by_chance : least variance of each day.
    fewest : days on either side.
    """
    best, clearest = None, _CLEAR
    for at in range(fewest, len(levels) - fewest + 1):
        sides = levels[max(at - _AROUND, 0) : at], levels[at : at + _AROUND]
        spread = sum(((side - side.mean()) ** 2).sum() for side in sides) / (sum(map(len, sides)) - 2)
        variance = max(float(spread), float(by_chance[max(at - _AROUND, 0) : at + _AROUND].mean()))
        step = sides[1].mean() - sides[0].mean()
        apart = abs(step) / math.sqrt(variance * sum(1 / len(side) for side in sides))
        later = np.array_split(levels[at:], max(2 * (len(levels) - at) // _AROUND, 1))
        if apart > clearest and all((part.mean() - sides[0].mean()) / step > 1 / 2 for part in later):
            best, clearest = at, apart
    return best


# -- needs that only have a new name ----------------------------------------------------------------------

_STRAY_TICKETS = 2
"""Tickets of a name outside its time: somebody tries the new machine, or uses the old one once more."""
_BY_CHANCE = 5
"""Customers who would have come between two names of one need: so many do not stay away by chance."""
_ALIKE = 0.4
"""Largest distance between two names of one need; see `_distance`."""

Shares = Mapping[Any, float]
"""Parts of a whole, which sum to 1."""


@dataclass(frozen=True)
class _Need:
    """What records know of a need under one name."""

    name: str
    first: int  # day on which it begins, counted from the first in the records
    last: int
    a_day: float  # customers
    served_by: Shares
    hours: Shares  # at which customers come
    lengths: Shares  # of their services, in steps that double every second time


def renamed_needs(tickets: pl.DataFrame) -> dict[str, str]:
    """Find needs that have another name since a day.

    Parameters
    ----------
    tickets : as `read_log` returns them, of all days.

    Returns
    -------
    The newest name of each by those before.
    """
    days = {day: number for number, day in enumerate(tickets["date"].unique().sort())}
    by_name = tickets.drop_nulls("need").partition_by("need", maintain_order=True)
    needs = [_need(own, days) for own in by_name if own.height >= FEWEST]
    last_days = {
        server: days[day] for server, day in tickets.group_by("server").agg(pl.col("date").max()).iter_rows()
    }
    pairs = sorted(
        (distance, old.name, new.name)
        for old in needs
        for new in needs
        if 0 < new.first - old.last <= 1 + _BY_CHANCE / min(old.a_day, new.a_day)
        if (distance := _distance(old, new, last_days)) < _ALIKE
    )
    following = _nearest_pairs(pairs)
    return {name: _last_of(name, following) for name in following}


def renamed_in_maps(before: Journey, now: Journey) -> dict[str, str]:
    """The same where the records before are gone, but not the map that was made of them."""

    def share_and_work(journey: Journey, name: str) -> tuple[float, float]:
        need, segments = journey.needs[name], journey.segments
        share = sum((segment.share or 0) * need.share_for(kind) for kind, segment in segments.items())
        return share, journey.touchpoints[need.start].service.mean_min(next(iter(segments)), name)

    pairs = []
    for old in before.needs.keys() - now.needs.keys():
        for new in now.needs.keys() - before.needs.keys():
            ratios = zip(share_and_work(before, old), share_and_work(now, new), strict=True)
            share, work = (abs(math.log(max(one, 1e-9) / max(other, 1e-9))) for one, other in ratios)
            pairs.append((share / 2 + work, old, new))
    return _nearest_pairs(sorted(pair for pair in pairs if pair[0] < _ALIKE))


def _nearest_pairs(pairs: Iterable[tuple[float, str, str]]) -> dict[str, str]:
    """New names by old ones, of pairs by distance; each name stands for one need."""
    following: dict[str, str] = {}
    for _, old, new in pairs:
        if old not in following and new not in following.values():
            following[old] = new
    return following


def _last_of(name: str, following: Mapping[str, str]) -> str:
    while name in following:
        name = following[name]
    return name


def _need(tickets: pl.DataFrame, days: Mapping[date, int]) -> _Need:
    dates = tickets["date"].sort()
    first, last = days[dates[_STRAY_TICKETS]], days[dates[-1 - _STRAY_TICKETS]]
    length = (2 * pl.col("service_s").clip(1).log(2)).round()
    return _Need(
        tickets["need"][0],
        first,
        last,
        tickets.height / (last - first + 1),
        _shares(tickets["server"]),
        _shares(tickets["arrived"].dt.hour()),
        _shares(tickets.select(length).to_series()),
    )


def _shares(values: pl.Series) -> Shares:
    return dict(values.drop_nulls().value_counts(normalize=True).iter_rows())


def _distance(old: _Need, new: _Need, last_days: Mapping[str, int]) -> float:
    """How far two needs are apart: by customers a day, and by shares who would have to be others.

    ``last_days``: of whoever serves.
    """
    pairs = [(old.hours, new.hours), (old.lengths, new.lengths)]
    # A new machine may know people by new numbers as well.
    if any(last_days[server] >= new.first for server in old.served_by):
        pairs.append((old.served_by, new.served_by))
    apart = abs(math.log(old.a_day / new.a_day)) / 2
    for one, other in pairs:
        if one and other:
            apart += sum(abs(one.get(key, 0) - other.get(key, 0)) for key in {*one, *other}) / 2
    return apart
