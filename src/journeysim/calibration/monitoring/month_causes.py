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

from journeysim.calibration.estimation.change_points import MIN_STABLE_DAYS, ChangePoint
from journeysim.journey import merge_overlapping_sets
from journeysim.units import BoolArray, FloatArray

MIN_REPORTED_DAYS = 5
"""Days that something has to last before it is told."""
UNUSUAL_DAY_THRESHOLD = math.log(1.25)
"""By so much more or fewer come to most branches on a day that is compared with no other."""
_BASELINE_PERIOD = timedelta(weeks=13)
"""So long before a month days are compared with it: what was earlier is another season."""
_MIN_DAILY_CUSTOMERS = 5
"""Customers of a day that counts as one."""
_FULL_DAY_RATIO = 0.6
"""Customers over those of the busiest weekday, from which on a weekday is no short one, as Saturdays are."""


@dataclass(frozen=True)
class ReviewMonth:
    """A month in which branches are held to the days before."""

    first: date
    last: date
    target_min: float = 10.0  # within which customers are served in time
    # how many more came to most branches on a day than on such weekdays before, as a logarithm
    log_demand: Mapping[date, float] = field(default_factory=dict)
    branch_count: int = 1  # that tell it


@dataclass(frozen=True)
class ServiceLevelGap:
    """Customers served in time on some days, beside what the days before let expect."""

    arrivals_per_day: float = 0.0  # customers a day
    share: float = 0.0  # served in time
    expected: float = 0.0  # the same, by the days before
    error: float = 0.0  # standard error of ``lost``
    z_score: float = 0.0  # standard errors by which it is worse

    @property
    def lost_per_day(self) -> float:
        """Customers a day who would have been served in time before, and are not."""
        return self.arrivals_per_day * (self.expected - self.share)


def to_minute_columns(tickets: pl.DataFrame) -> pl.DataFrame:
    """Tickets as `BranchHistory` takes them: who waited until he was called, in vain or not.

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


class BranchHistory:
    """Days of a branch up to the end of a month, with those customers who tell something, as arrays by date.

    Parameters
    ----------
    tickets : see `to_minute_columns`.
    since : day from which on the branch is as the last change left it that was told.
    """

    def __init__(self, tickets: pl.DataFrame, month: ReviewMonth, since: date = date.min) -> None:
        begin = month.first - _BASELINE_PERIOD
        since_last_change = tickets.filter(pl.col("date").is_between(since, month.first, closed="left"))
        if since_last_change["date"].n_unique() >= MIN_STABLE_DAYS:
            begin = max(begin, since)
        self.month, self.tickets = month, tickets.filter(pl.col("date").is_between(begin, month.last))
        within_target = pl.col("served") & (pl.col("wait") <= month.target_min)
        days = self.tickets.group_by("date").agg(came=pl.len().cast(pl.Float64), in_time=within_target.mean())
        days = days.filter(pl.col("came") >= _MIN_DAILY_CUSTOMERS).sort("date")
        self.dates: list[date] = days["date"].to_list()
        busy = pl.Series([month.log_demand.get(day, 0.0) for day in self.dates], dtype=pl.Float64)
        usual, before, weekday = (
            pl.col("busy").abs() < UNUSUAL_DAY_THRESHOLD,
            pl.col("date") < month.first,
            pl.col("date").dt.weekday(),
        )
        # What weekday and other branches let expect, as a logarithm.
        known = pl.when(usual, before).then(pl.col("came").log() - pl.col("busy"))
        expected = pl.when(known.count().over(weekday) >= 2).then(known.mean().over(weekday) + pl.col("busy"))
        of_weekday = pl.col("came").mean().over(weekday)
        days = days.with_columns(busy=busy).with_columns(
            expected=expected, full=of_weekday >= _FULL_DAY_RATIO * of_weekday.max()
        )
        self.arrivals, self._service_level, self.log_expected, self._is_full_day = (
            days[name].to_numpy() for name in ("came", "in_time", "expected", "full")
        )
        usual &= pl.col("expected").is_not_null()
        self.in_baseline, self.in_month = (
            days.select(usual & side).to_series().to_numpy() for side in (before, ~before)
        )
        self.full_weekdays = {day.weekday() for day in days.filter("full")["date"]}
        if self.has_enough_days:
            self._fit_baseline()

    @property
    def has_enough_days(self) -> bool:
        """Whether there are enough days on both sides."""
        return bool(self.in_baseline.sum() >= MIN_STABLE_DAYS and self.in_month.sum() >= MIN_REPORTED_DAYS)

    def _fit_baseline(self) -> None:
        """Foretell the share served in time by how many are expected, from the days before."""
        full, before = self._is_full_day, self.in_baseline
        level = np.log(self.arrivals[before & full]).mean()
        columns = [np.ones(full.size), *([1.0 - full] if (before & ~full).sum() >= 2 else [])]

        def design_matrix(arrivals: FloatArray) -> FloatArray:
            return np.stack([np.where(full, arrivals - level, 0.0), *columns], 1)

        weight = np.sqrt(self.arrivals[before])
        known = design_matrix(np.log(self.arrivals))[before] * weight[:, None]
        effects = np.linalg.lstsq(known, self._service_level[before] * weight, rcond=None)[0]
        self._residuals = self._service_level - np.clip(design_matrix(self.log_expected) @ effects, 0, 1)
        squares = np.average(self._residuals[before] ** 2, weights=self.arrivals[before]) * before.sum()
        self._residual_sd = math.sqrt(float(squares) / (int(before.sum()) - known.shape[1]))

    def select_days(self, since: date, until: date) -> BoolArray:
        """Which days lie between two."""
        return np.array([since <= day <= until for day in self.dates], dtype=np.bool_)

    def compare_service_level(self, since: date, until: date) -> ServiceLevelGap:
        """Customers served in time on the days of the month between two."""
        days = self.in_month & self.select_days(since, until)
        if not days.any():
            return ServiceLevelGap()
        arrivals, before = self.arrivals[days], int(self.in_baseline.sum())
        residual, share = (
            float(np.average(of[days], weights=arrivals)) for of in (self._residuals, self._service_level)
        )
        effective_days = arrivals.sum() ** 2 / (arrivals**2).sum()  # so many days of one size tell as much
        error = self._residual_sd * math.sqrt(1 / effective_days + 1 / before)
        significance = t_to_z_score(-residual / error, before - 3) if error else 0.0
        return ServiceLevelGap(
            float(arrivals.mean()), share, share - residual, error * float(arrivals.mean()), significance
        )


def t_to_z_score(t_value: float, dof: int) -> float:
    """Standard errors that are as rare as some where the error itself comes from a few days.

    Parameters
    ----------
    dof : degrees of freedom of Student's t.
    """
    from scipy.special import ndtri, stdtr

    z_score = float(ndtri(max(stdtr(max(dof, 1), -abs(t_value)), 1e-300)))
    return math.copysign(z_score, t_value)


# -- causes ----------------------------------------------------------------------------------------------

_SKILL_SHARE_THRESHOLD = 0.05
"""Share of somebody's customers from which on he serves a need as others do."""
_MIN_SERVED_ON_DUTY = 3
"""Customers whom somebody served on a day on which he was on duty."""
_PRIOR_SERVICES = 10
"""Services at the usual pace that count as seen of everybody, so that few make nobody quick or slow."""
_MIN_EXPERIENCED_SERVICES = 100
"""Services before the month from which on somebody is no new colleague."""
_MIN_PACE_SERVICES = 60
"""Services that tell a pace."""
_MIN_PACE_CHANGE = math.log(1.12)
_PACE_Z_THRESHOLD = 5.0
"""Least change of somebody's pace, and its standard errors, from which on it counts: people are many."""
_MIN_DEMAND_CHANGE = math.log(1.06)
_DEMAND_Z_THRESHOLD, _PARTIAL_MONTH_Z_THRESHOLD = 3.2, 4.0
"""Likewise of the customers of the whole month, and of those since one of its days."""
_REPLACEMENT_WINDOW = timedelta(weeks=2)
"""So long after somebody has left a new colleague takes his place."""


class CauseKind(Enum):
    """What a cause is about; ``UNKNOWN``: the records do not say."""

    PEOPLE = "people"
    PACE = "pace"
    CUSTOMERS = "customers"
    HOURS = "hours"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Cause:
    """Something that is other on some days."""

    kind: CauseKind
    since: date
    until: date
    size: float = 0.0  # people more than before; length of services, or customers, over those before, less 1
    error: float = 0.0  # standard error of ``size``
    significance: float = 0.0  # by how much it is no chance
    servers: tuple[str, ...] = ()  # as the records have them
    is_new: bool = False  # whether they came in the month
    pool: int | None = None  # place of the pool whose people it is about; None: all of them
    headcount_change: Mapping[date, int] = field(default_factory=dict)  # people more than usual, by date
    pace_before: float = 0.0  # logarithm
    hours: ChangePoint | None = None  # of ``HOURS``, which


def find_server_pools(branch: BranchHistory) -> list[ServerPool]:
    """Who stands in for whom, those with most customers first."""
    tickets = branch.tickets
    served = tickets.filter("served", pl.col("server").is_not_null())
    share = pl.col("len") / pl.col("len").sum().over("server")
    takes = served.group_by("server", "need").len().filter(share >= _SKILL_SHARE_THRESHOLD)
    alone, together = ([need] for need in tickets["need"].unique()), takes.group_by("server").agg("need")
    pools = merge_overlapping_sets(map(frozenset, [*alone, *together["need"]]))
    customers = [tickets.filter(pl.col("need").is_in(needs)) for needs in pools]
    in_order = sorted(customers, key=lambda own: (-own.height, own["need"].min()))
    return [_build_server_pool(branch, own, number) for number, own in enumerate(in_order)]


def _detect_headcount_causes(branch: BranchHistory, tickets: pl.DataFrame, pool: int) -> Iterator[Cause]:
    """The longest time into the month with fewer people than on such weekdays before, and with more.

    Parameters
    ----------
    tickets, pool : of one pool, and its place.
    """
    served = tickets.filter("served", pl.col("server").is_not_null()).group_by("date", "server").len()
    there = dict(
        served.filter(pl.col("len") >= _MIN_SERVED_ON_DUTY).group_by("date").agg("server").iter_rows()
    )
    present = {day: frozenset(there.get(day, ())) for day in branch.dates}
    before = [day for day in branch.dates if day < branch.month.first]
    typical = {
        weekday: float(np.median([len(present[day]) for day in before if day.weekday() == weekday]))
        for weekday, count in Counter(day.weekday() for day in before).items()
        if count >= 2
    }
    days = [day for day in branch.dates if day.weekday() in typical]
    for sign in (-1, 1):
        deviations = [math.floor(sign * (len(present[day]) - typical[day.weekday()])) for day in days]
        begin, end, significance = _find_strongest_run(
            deviations, sum(day < branch.month.first for day in days)
        )
        if end - begin < MIN_REPORTED_DAYS or significance < MIN_REPORTED_DAYS / 2:
            continue
        by_date = {day: by for day, by in zip(days[begin:end], deviations[begin:end], strict=True) if by > 0}
        size = float(np.mean([*by_date.values()]))
        earlier = [day for day in branch.dates if day < days[begin]]
        yield Cause(
            CauseKind.PEOPLE,
            days[begin],
            days[end - 1],
            sign * size,
            significance=significance,
            servers=tuple(_find_changed_servers(present, earlier, [*by_date], sign)[: round(size)]),
            pool=pool,
            headcount_change={day: sign * by for day, by in by_date.items()},
        )


def _find_strongest_run(deviations: Sequence[int], first: int) -> tuple[int, int, float]:
    """Where people were apart most of the time, up to ``first`` or later; and how clearly."""
    best, total, begin = (0, 0, 0.0), 0.0, 0
    for at, by in enumerate(deviations):
        if total < 0:
            total, begin = 0.0, at
        total += by - 0.5
        if total > best[2] and at >= first:
            best = (begin, at + 1, total)
    return best


def _find_changed_servers(
    present: Mapping[date, frozenset[str]], earlier: Sequence[date], days: Sequence[date], sign: int
) -> list[str]:
    """Who is hardly there any more on some days, of those who were on such weekdays; or who is new."""

    def count_expected_days(name: str) -> float:
        attendance = (
            [name in present[day] for day in earlier if day.weekday() == one.weekday()] for one in days
        )
        return math.fsum(sum(there) / len(there) for there in attendance if there)

    names = set[str]().union(*present.values())
    there = {name: float(sum(name in present[day] for day in days)) for name in names}
    expected = {name: count_expected_days(name) for name in names}
    more, less = (expected, there) if sign < 0 else (there, expected)
    changed = [name for name in names if more[name] >= len(days) / 2 and less[name] < more[name] / 5]
    return sorted(changed, key=lambda name: (less[name] - more[name], name))


@dataclass(frozen=True)
class ServerPool:
    """Customers served by people who stand in for each other."""

    tickets: pl.DataFrame
    # how long each of these people takes over what is usual for the same needs, in the month and before it;
    # logarithms by name
    pace: Mapping[str, float]
    pace_before: Mapping[str, float]
    causes: tuple[Cause, ...]  # who is missing or new, slower or quicker than before


def _build_server_pool(branch: BranchHistory, tickets: pl.DataFrame, pool: int) -> ServerPool:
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
    current_pace: dict[str, float] = {}
    causes = [*_detect_headcount_causes(branch, tickets, pool)]
    for (name,), own in services.filter(~before).partition_by("server", as_dict=True).items():
        work, dates = own["work"].to_numpy(), own["date"].to_list()
        current_pace[name] = float(work.sum()) / (work.size + _PRIOR_SERVICES)
        mean, n = earlier.get(name, (0.0, 0))
        is_new = n < _MIN_EXPERIENCED_SERVICES
        if is_new:
            departed = [
                pace
                for other, pace in earlier.items()
                if pace[1] >= _MIN_EXPERIENCED_SERVICES
                and timedelta() < dates[0] - last_seen[other] < _REPLACEMENT_WINDOW
            ]
            mean, error = (
                (departed[0][0], spread / math.sqrt(departed[0][1])) if len(departed) == 1 else (0.0, 0.08)
            )
        else:
            error = spread / math.sqrt(n)
        begins = [0] if is_new else [at for at in range(work.size) if at == 0 or dates[at] != dates[at - 1]]
        parts = [(dates[at], work[at:] - mean) for at in begins if work.size - at >= _MIN_PACE_SERVICES]
        if not parts:
            continue
        since, part = max(parts, key=lambda of_part: abs(of_part[1].sum()) / math.sqrt(of_part[1].size))
        shift = float(part.mean())
        sampling_error = math.hypot(spread / math.sqrt(part.size), 0.0 if is_new else error)
        if abs(shift) > _MIN_PACE_CHANGE and abs(shift) > _PACE_Z_THRESHOLD * sampling_error:
            current_pace[name] = mean + shift
            causes.append(
                Cause(
                    CauseKind.PACE,
                    since,
                    branch.dates[-1],
                    math.expm1(shift),
                    math.hypot(sampling_error, error),
                    abs(shift) / sampling_error,
                    (name,),
                    is_new,
                    pool,
                    pace_before=mean,
                )
            )
    return ServerPool(
        tickets,
        current_pace,
        {name: mean * n / (n + _PRIOR_SERVICES) for name, (mean, n) in earlier.items()},
        tuple(causes),
    )


def detect_demand_cause(branch: BranchHistory) -> Iterator[Cause]:
    """More or fewer customers than weekday and other branches let expect, since the day that fits best."""
    excess: FloatArray = np.log(branch.arrivals) - branch.log_expected
    before, month_days = branch.in_baseline, np.flatnonzero(branch.in_month)
    weight = np.minimum(
        branch.arrivals / branch.arrivals[before].mean(), 1.0
    )  # days with few customers tell less
    days = int(before.sum())
    weekdays = len({day.weekday() for day, is_before in zip(branch.dates, before, strict=True) if is_before})
    variance = float(np.average(excess[before] ** 2, weights=weight[before])) * days / (days - weekdays)
    # What the other branches let expect has its luck as well.
    variance *= 1 + math.pi / 2 / branch.month.branch_count
    causes = []
    for at in range(month_days.size - MIN_REPORTED_DAYS + 1):
        later = month_days[at:]
        size = float(np.average(excess[later], weights=weight[later]))
        error = math.sqrt(variance * (1 / weight[later].sum() + 1 / days))
        significance = abs(t_to_z_score(size / error, days - weekdays)) if error else 0.0
        if abs(size) > _MIN_DEMAND_CHANGE and significance > (
            _PARTIAL_MONTH_Z_THRESHOLD if at else _DEMAND_Z_THRESHOLD
        ):
            since, until = branch.dates[later[0]], branch.dates[-1]
            causes.append(Cause(CauseKind.CUSTOMERS, since, until, math.expm1(size), error, significance))
    if causes:
        yield max(causes, key=lambda cause: abs(math.log1p(cause.size)) / cause.error)
