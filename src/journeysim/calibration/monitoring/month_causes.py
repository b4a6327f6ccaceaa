"""A branch's month beside the days before: how many were served in time, and what else is other in it."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, timedelta
from enum import Enum

import numpy as np
import polars as pl

from journeysim.calibration.estimation.change_points import ENOUGH_DAYS, Change
from journeysim.journey import merge_overlapping_sets
from journeysim.units import BoolArray, FloatArray

FEWEST_DAYS = 5
"""Days that something has to last before it is told."""
ODD = math.log(1.25)
"""By so much more or fewer come to most branches on a day that is compared with no other."""
_COMPARED = timedelta(weeks=13)
"""So long before a month days are compared with it: what was earlier is another season."""
_FEWEST_A_DAY = 5
"""Customers of a day that counts as one."""
_FULL = 0.6
"""Customers over those of the busiest weekday, from which on a weekday is no short one, as Saturdays are."""


@dataclass(frozen=True)
class Month:
    """A month in which branches are held to the days before."""

    first: date
    last: date
    target_min: float = 10.0  # within which customers are served in time
    # how many more came to most branches on a day than on such weekdays before, as a logarithm
    busy: Mapping[date, float] = field(default_factory=dict)
    branches: int = 1  # that tell it


@dataclass(frozen=True)
class InTime:
    """Customers served in time on some days, beside what the days before let expect."""

    came: float = 0.0  # customers a day
    share: float = 0.0  # served in time
    expected: float = 0.0  # the same, by the days before
    error: float = 0.0  # standard error of ``lost``
    clear: float = 0.0  # standard errors by which it is worse

    @property
    def lost(self) -> float:
        """Customers a day who would have been served in time before, and are not."""
        return self.came * (self.expected - self.share)


def in_minutes(tickets: pl.DataFrame) -> pl.DataFrame:
    """Tickets as `BranchDays` takes them: who waited until he was called, in vain or not.

    Parameters
    ----------
    tickets : see `Log`.
    """
    called = (pl.col("called") - pl.col("arrived")).dt.total_milliseconds() / 60_000
    return tickets.select(
        "date",
        "need",
        "server",
        "served",
        arrived=(pl.col("arrived") - pl.col("date").cast(pl.Datetime("us"))).dt.total_milliseconds() / 60_000,
        wait=pl.when("served").then(pl.col("wait_s") / 60).otherwise(called.fill_null(pl.col("wait_s") / 60)),
        service=pl.when("served").then(pl.col("service_s") / 60),
    ).filter(pl.col("wait") >= 0, pl.col("served").is_not_null())


class BranchDays:
    """Days of a branch up to the end of a month, with those customers who tell something, as arrays by date.

    Parameters
    ----------
    tickets : see `in_minutes`.
    since : day from which on the branch is as the last change left it that was told.
    """

    def __init__(self, tickets: pl.DataFrame, month: Month, since: date = date.min) -> None:
        begin = month.first - _COMPARED
        as_it_is = tickets.filter(pl.col("date").is_between(since, month.first, closed="left"))
        if as_it_is["date"].n_unique() >= ENOUGH_DAYS:
            begin = max(begin, since)
        self.month, self.tickets = month, tickets.filter(pl.col("date").is_between(begin, month.last))
        in_time = pl.col("served") & (pl.col("wait") <= month.target_min)
        days = self.tickets.group_by("date").agg(came=pl.len().cast(pl.Float64), in_time=in_time.mean())
        days = days.filter(pl.col("came") >= _FEWEST_A_DAY).sort("date")
        self.dates: list[date] = days["date"].to_list()
        busy = pl.Series([month.busy.get(day, 0.0) for day in self.dates], dtype=pl.Float64)
        usual, before, weekday = (
            pl.col("busy").abs() < ODD,
            pl.col("date") < month.first,
            pl.col("date").dt.weekday(),
        )
        # What weekday and other branches let expect, as a logarithm.
        known = pl.when(usual, before).then(pl.col("came").log() - pl.col("busy"))
        expected = pl.when(known.count().over(weekday) >= 2).then(known.mean().over(weekday) + pl.col("busy"))
        of_weekday = pl.col("came").mean().over(weekday)
        days = days.with_columns(busy=busy).with_columns(
            expected=expected, full=of_weekday >= _FULL * of_weekday.max()
        )
        self.came, self._share, self.expected, self._full = (
            days[name].to_numpy() for name in ("came", "in_time", "expected", "full")
        )
        usual &= pl.col("expected").is_not_null()
        self.before, self.now = (
            days.select(usual & side).to_series().to_numpy() for side in (before, ~before)
        )
        self.full_weekdays = {day.weekday() for day in days.filter("full")["date"]}
        if self.is_known:
            self._foretell()

    @property
    def is_known(self) -> bool:
        """Whether there are enough days on both sides."""
        return bool(self.before.sum() >= ENOUGH_DAYS and self.now.sum() >= FEWEST_DAYS)

    def _foretell(self) -> None:
        """Foretell the share served in time by how many are expected, from the days before."""
        full, before = self._full, self.before
        level = np.log(self.came[before & full]).mean()
        columns = [np.ones(full.size), *([1.0 - full] if (before & ~full).sum() >= 2 else [])]

        def by(came: FloatArray) -> FloatArray:
            return np.stack([np.where(full, came - level, 0.0), *columns], 1)

        weight = np.sqrt(self.came[before])
        known = by(np.log(self.came))[before] * weight[:, None]
        effects = np.linalg.lstsq(known, self._share[before] * weight, rcond=None)[0]
        self._apart = self._share - np.clip(by(self.expected) @ effects, 0, 1)
        squares = np.average(self._apart[before] ** 2, weights=self.came[before]) * before.sum()
        self._spread = math.sqrt(float(squares) / (int(before.sum()) - known.shape[1]))

    def between(self, since: date, until: date) -> BoolArray:
        """Which days lie between two."""
        return np.array([since <= day <= until for day in self.dates], dtype=np.bool_)

    def in_time(self, since: date, until: date) -> InTime:
        """Customers served in time on the days of the month between two."""
        days = self.now & self.between(since, until)
        if not days.any():
            return InTime()
        came, before = self.came[days], int(self.before.sum())
        apart, share = (float(np.average(of[days], weights=came)) for of in (self._apart, self._share))
        alike = came.sum() ** 2 / (came**2).sum()  # so many days of one size tell as much
        error = self._spread * math.sqrt(1 / alike + 1 / before)
        clear = clearness(-apart / error, before - 3) if error else 0.0
        return InTime(float(came.mean()), share, share - apart, error * float(came.mean()), clear)


def clearness(errors: float, free: int) -> float:
    """Standard errors that are as rare as some where the error itself comes from a few days.

    Parameters
    ----------
    free : degrees of freedom of Student's t.
    """
    from scipy.special import ndtri, stdtr

    as_rare = float(ndtri(max(stdtr(max(free, 1), -abs(errors)), 1e-300)))
    return math.copysign(as_rare, errors)


# -- causes ----------------------------------------------------------------------------------------------

_STANDS_IN = 0.05
"""Share of somebody's customers from which on he serves a need as others do."""
_FEWEST_SERVED = 3
"""Customers whom somebody served on a day on which he was on duty."""
_SHRUNK = 10
"""Services at the usual pace that count as seen of everybody, so that few make nobody quick or slow."""
_KNOWN = 100
"""Services before the month from which on somebody is no new colleague."""
_FEWEST_SERVICES = 60
"""Services that tell a pace."""
_OTHER_PACE = math.log(1.12)
_CLEAR_PACE = 5.0
"""Least change of somebody's pace, and its standard errors, from which on it counts: people are many."""
_OTHER_CUSTOMERS = math.log(1.06)
_CLEAR_CUSTOMERS, _CLEAR_SINCE = 3.2, 4.0
"""Likewise of the customers of the whole month, and of those since one of its days."""
_REPLACES = timedelta(weeks=2)
"""So long after somebody has left a new colleague takes his place."""


class Kind(Enum):
    """What a cause is about; ``UNKNOWN``: the records do not say."""

    PEOPLE = "people"
    PACE = "pace"
    CUSTOMERS = "customers"
    HOURS = "hours"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Cause:
    """Something that is other on some days."""

    kind: Kind
    since: date
    until: date
    size: float = 0.0  # people more than before; length of services, or customers, over those before, less 1
    error: float = 0.0  # standard error of ``size``
    clear: float = 0.0  # by how much it is no chance
    who: tuple[str, ...] = ()  # as the records have them
    is_new: bool = False  # whether they came in the month
    pool: int | None = None  # place of the pool whose people it is about; None: all of them
    apart: Mapping[date, int] = field(default_factory=dict)  # people more than usual, by date
    pace_before: float = 0.0  # logarithm
    hours: Change | None = None  # of ``HOURS``, which


def pools_of(branch: BranchDays) -> list[Pool]:
    """Who stands in for whom, those with most customers first."""
    tickets = branch.tickets
    served = tickets.filter("served", pl.col("server").is_not_null())
    share = pl.col("len") / pl.col("len").sum().over("server")
    takes = served.group_by("server", "need").len().filter(share >= _STANDS_IN)
    alone, together = ([need] for need in tickets["need"].unique()), takes.group_by("server").agg("need")
    pools = merge_overlapping_sets(map(frozenset, [*alone, *together["need"]]))
    customers = [tickets.filter(pl.col("need").is_in(needs)) for needs in pools]
    in_order = sorted(customers, key=lambda own: (-own.height, own["need"].min()))
    return [_pool(branch, own, number) for number, own in enumerate(in_order)]


def _other_people(branch: BranchDays, tickets: pl.DataFrame, pool: int) -> Iterator[Cause]:
    """The longest time into the month with fewer people than on such weekdays before, and with more.

    Parameters
    ----------
    tickets, pool : of one pool, and its place.
    """
    served = tickets.filter("served", pl.col("server").is_not_null()).group_by("date", "server").len()
    there = dict(served.filter(pl.col("len") >= _FEWEST_SERVED).group_by("date").agg("server").iter_rows())
    present = {day: frozenset(there.get(day, ())) for day in branch.dates}
    before = [day for day in branch.dates if day < branch.month.first]
    usual = {
        weekday: float(np.median([len(present[day]) for day in before if day.weekday() == weekday]))
        for weekday, count in Counter(day.weekday() for day in before).items()
        if count >= 2
    }
    days = [day for day in branch.dates if day.weekday() in usual]
    for sign in (-1, 1):
        apart = [math.floor(sign * (len(present[day]) - usual[day.weekday()])) for day in days]
        begin, end, clear = _longest(apart, sum(day < branch.month.first for day in days))
        if end - begin < FEWEST_DAYS or clear < FEWEST_DAYS / 2:
            continue
        by_date = {day: by for day, by in zip(days[begin:end], apart[begin:end], strict=True) if by > 0}
        size = float(np.mean([*by_date.values()]))
        earlier = [day for day in branch.dates if day < days[begin]]
        yield Cause(
            Kind.PEOPLE,
            days[begin],
            days[end - 1],
            sign * size,
            clear=clear,
            who=tuple(_who_changed(present, earlier, [*by_date], sign)[: round(size)]),
            pool=pool,
            apart={day: sign * by for day, by in by_date.items()},
        )


def _longest(apart: Sequence[int], first: int) -> tuple[int, int, float]:
    """Where people were apart most of the time, up to ``first`` or later; and how clearly."""
    best, total, begin = (0, 0, 0.0), 0.0, 0
    for at, by in enumerate(apart):
        if total < 0:
            total, begin = 0.0, at
        total += by - 0.5
        if total > best[2] and at >= first:
            best = (begin, at + 1, total)
    return best


def _who_changed(
    present: Mapping[date, frozenset[str]], earlier: Sequence[date], days: Sequence[date], sign: int
) -> list[str]:
    """Who is hardly there any more on some days, of those who were on such weekdays; or who is new."""

    def usually(name: str) -> float:
        alike = ([name in present[day] for day in earlier if day.weekday() == one.weekday()] for one in days)
        return math.fsum(sum(there) / len(there) for there in alike if there)

    names = set[str]().union(*present.values())
    there = {name: float(sum(name in present[day] for day in days)) for name in names}
    usual = {name: usually(name) for name in names}
    more, less = (usual, there) if sign < 0 else (there, usual)
    changed = [name for name in names if more[name] >= len(days) / 2 and less[name] < more[name] / 5]
    return sorted(changed, key=lambda name: (less[name] - more[name], name))


@dataclass(frozen=True)
class Pool:
    """Customers served by people who stand in for each other."""

    tickets: pl.DataFrame
    # how long each of these people takes over what is usual for the same needs, in the month and before it;
    # logarithms by name
    pace: Mapping[str, float]
    pace_before: Mapping[str, float]
    causes: tuple[Cause, ...]  # who is missing or new, slower or quicker than before


def _pool(branch: BranchDays, tickets: pl.DataFrame, pool: int) -> Pool:
    """A pool with everybody's pace in the month and before, and whose has changed.

    A new colleague is held to whom he replaces, where one alone has left.

    Parameters
    ----------
    tickets, pool : of one pool, and its place.
    """
    services = tickets.filter("served", pl.col("service") > 0, pl.col("server").is_not_null())
    services = services.with_columns(work=pl.col("service").log())
    before = pl.col("date") < branch.month.first
    usual = services.filter(before).group_by("need").agg(usual=pl.col("work").mean(), n=pl.len())
    services = services.join(usual.filter(pl.col("n") >= 20), on="need")
    services = services.with_columns(pl.col("work") - pl.col("usual")).sort("date", maintain_order=True)
    spread = float(services["work"].to_numpy().std(ddof=1)) if services.height > 1 else 0.0
    by_server = services.filter(before).group_by("server").agg(pl.col("work").mean(), pl.len())
    earlier = {name: (mean, n) for name, mean, n in by_server.iter_rows()}
    last_seen = dict(services.group_by("server").agg(pl.col("date").max()).iter_rows())
    now: dict[str, float] = {}
    causes = [*_other_people(branch, tickets, pool)]
    for (name,), own in services.filter(~before).partition_by("server", as_dict=True).items():
        work, dates = own["work"].to_numpy(), own["date"].to_list()
        now[name] = float(work.sum()) / (work.size + _SHRUNK)
        mean, n = earlier.get(name, (0.0, 0))
        is_new = n < _KNOWN
        if is_new:
            left = [
                pace
                for other, pace in earlier.items()
                if pace[1] >= _KNOWN and timedelta() < dates[0] - last_seen[other] < _REPLACES
            ]
            mean, error = (left[0][0], spread / math.sqrt(left[0][1])) if len(left) == 1 else (0.0, 0.08)
        else:
            error = spread / math.sqrt(n)
        begins = [0] if is_new else [at for at in range(work.size) if at == 0 or dates[at] != dates[at - 1]]
        parts = [(dates[at], work[at:] - mean) for at in begins if work.size - at >= _FEWEST_SERVICES]
        if not parts:
            continue
        since, part = max(parts, key=lambda of_part: abs(of_part[1].sum()) / math.sqrt(of_part[1].size))
        by = float(part.mean())
        by_chance = math.hypot(spread / math.sqrt(part.size), 0.0 if is_new else error)
        if abs(by) > _OTHER_PACE and abs(by) > _CLEAR_PACE * by_chance:
            now[name] = mean + by
            causes.append(
                Cause(
                    Kind.PACE,
                    since,
                    branch.dates[-1],
                    math.expm1(by),
                    math.hypot(by_chance, error),
                    abs(by) / by_chance,
                    (name,),
                    is_new,
                    pool,
                    pace_before=mean,
                )
            )
    return Pool(
        tickets,
        now,
        {name: mean * n / (n + _SHRUNK) for name, (mean, n) in earlier.items()},
        tuple(causes),
    )


def other_customers(branch: BranchDays) -> Iterator[Cause]:
    """More or fewer customers than weekday and other branches let expect, since the day that fits best."""
    beyond: FloatArray = np.log(branch.came) - branch.expected
    before, now = branch.before, np.flatnonzero(branch.now)
    weight = np.minimum(branch.came / branch.came[before].mean(), 1.0)  # days with few customers tell less
    days = int(before.sum())
    weekdays = len({day.weekday() for day, is_before in zip(branch.dates, before, strict=True) if is_before})
    variance = float(np.average(beyond[before] ** 2, weights=weight[before])) * days / (days - weekdays)
    # What the other branches let expect has its luck as well.
    variance *= 1 + math.pi / 2 / branch.month.branches
    causes = []
    for at in range(now.size - FEWEST_DAYS + 1):
        later = now[at:]
        size = float(np.average(beyond[later], weights=weight[later]))
        error = math.sqrt(variance * (1 / weight[later].sum() + 1 / days))
        clear = abs(clearness(size / error, days - weekdays)) if error else 0.0
        if abs(size) > _OTHER_CUSTOMERS and clear > (_CLEAR_SINCE if at else _CLEAR_CUSTOMERS):
            since, until = branch.dates[later[0]], branch.dates[-1]
            causes.append(Cause(Kind.CUSTOMERS, since, until, math.expm1(size), error, clear))
    if causes:
        yield max(causes, key=lambda cause: abs(math.log1p(cause.size)) / cause.error)
