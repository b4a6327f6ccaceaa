"""Whether a branch got worse in a month, why, what that costs its customers a day, and what would help.

The month is lived again without each cause, which tells its price. Where several share the difference, each
counts with its Shapley value [1]_.

References
----------
.. [1] Shapley (1953), A value for n-person games.
"""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date
from itertools import accumulate, chain, combinations, pairwise, product

import numpy as np
import polars as pl

from journeysim import compiled
from journeysim.branch import DrawId, RandomStreams
from journeysim.calibration.estimation.change_points import Change
from journeysim.calibration.monitoring.month_causes import (
    ODD,
    BranchDays,
    Cause,
    InTime,
    Kind,
    Month,
    Pool,
    other_customers,
    pools_of,
)
from journeysim.units import BoolArray, FloatArray, IntArray

_OF_MODEL = 0.05
"""Relative error of a month lived again, seen where the truth is known."""
_MOST_CAUSES = 3
_LEAST_A_DAY, _LEAST_SHARE = 5.0, 0.04
"""Customers a day, and their share of all, from which on a branch is said to be worse or better."""
_CLEAR, _UNEXPLAINED = 3.0, 3.7
"""Standard errors from which on a month is looked into, and told though nobody sees why it is other."""


@dataclass(frozen=True)
class Cost:
    """What a cause costs while it lasts, or brings."""

    cause: Cause
    a_day: float  # customers who are no longer served in time; below 0: who now are
    error: float  # standard error
    in_time: InTime  # what the records alone say of these days
    is_over: bool = False  # whether all is as before on the last days of the month

    @property
    def is_clear(self) -> bool:
        """Whether it is so large that it is told."""
        least = max(_LEAST_A_DAY, _LEAST_SHARE * self.in_time.came)
        seen = self.in_time.clear * math.copysign(1, self.a_day)
        return (
            abs(self.a_day) >= least
            and abs(self.a_day) > 2 * self.error
            and seen > (1.0 if self.cause.kind is Kind.CUSTOMERS else 0.0)
        )


@dataclass(frozen=True)
class Diagnosis:
    """A branch in a month beside the days before."""

    in_time: InTime  # customers served in time in the whole month
    costs: tuple[Cost, ...] = ()
    one_more: float | None = None  # customers a day whom one more person would bring; None where nobody knows

    @property
    def lasting_since(self) -> list[date]:
        """Since when the branch is another for reasons that still hold."""
        return [cost.cause.since for cost in self.costs if cost.is_clear and not cost.is_over]

    def main_cost(self, sign: int = 1) -> Cost | None:
        """What costs customers most, or with ``sign`` -1 brings most; None: nobody can tell a difference."""
        clear = [cost for cost in self.costs if cost.is_clear and sign * cost.a_day > 0]
        if clear:
            return max(clear, key=lambda cost: abs(cost.a_day))
        whole = self.in_time
        if sign * whole.clear >= _UNEXPLAINED and sign * whole.lost >= max(
            _LEAST_A_DAY, _LEAST_SHARE * whole.came
        ):
            return Cost(Cause(Kind.UNKNOWN, date.min, date.max), whole.lost, whole.error, whole)
        return None


def diagnosed(
    tickets: pl.DataFrame, month: Month, hours: Collection[Change] = (), since: date = date.min
) -> Diagnosis | None:
    """Look for causes in a branch's records, with what each costs; None where the days are too few.

    Parameters
    ----------
    tickets, since : see `BranchDays`.
    hours : changes of when the branch opens or closes.
    """
    branch = BranchDays(tickets, month, since)
    if not branch.is_known:
        return None
    last = branch.dates[-1]
    whole = branch.in_time(month.first, last)
    other_hours = [change for change in hours if month.first <= change.since <= last]
    pools = pools_of(branch)
    causes = [
        *chain.from_iterable(pool.causes for pool in pools),
        # Where hours are shorter, fewer customers are no reason of their own.
        *(cause for cause in other_customers(branch) if cause.size > 0 or not other_hours),
    ]
    causes = sorted(causes, key=lambda cause: -cause.clear)[:_MOST_CAUSES]
    if not causes and not other_hours and abs(whole.clear) < _CLEAR:
        return Diagnosis(whole)
    again = MonthAgain(branch, pools)
    costs = [*_costs(branch, again, causes)]
    if other_hours:
        first = min(other_hours, key=lambda change: change.since)
        cause = Cause(Kind.HOURS, first.since, last, hours=first)
        in_time = branch.in_time(cause.since, last)
        rest = in_time.lost - sum(cost.a_day for cost in costs)
        costs.append(Cost(cause, rest, in_time.error, in_time))
    since = causes[0].since if causes and causes[0].until == last else month.first
    # One more person undoes that one was missing all the time.
    full_days = {day: -1 for day in branch.dates if day.weekday() in branch.full_weekdays}
    missing = Cause(Kind.PEOPLE, month.first, last, pool=0, apart=full_days)
    more = again.in_time([missing], since, last) - again.in_time((), since, last)
    return Diagnosis(whole, tuple(costs), float(more.mean()))


def _costs(branch: BranchDays, again: MonthAgain, causes: Sequence[Cause]) -> Iterator[Cost]:
    for cause in causes:
        others = [other for other in causes if other is not cause]
        a_day = np.zeros(LUCKS)
        for number in range(len(causes)):
            for undone in combinations(others, number):
                with_it, without = (
                    again.in_time(of, cause.since, cause.until) for of in (undone, (*undone, cause))
                )
                a_day += (without - with_it) / len(causes) / math.comb(len(others), number)
        of_size = cause.error / abs(cause.size) if cause.error else 0.0
        error = math.hypot(float(a_day.std(ddof=1)), float(a_day.mean()) * math.hypot(of_size, _OF_MODEL))
        # The last day may be a Saturday, with few people anyway.
        is_over = (branch.dates[-1] - cause.until).days > 1
        yield Cost(cause, float(a_day.mean()), error, branch.in_time(cause.since, cause.until), is_over)


# -- the month lived again -------------------------------------------------------------------------------

LUCKS = 6
"""Times that a month is lived again."""
_BREAK_STEP_MIN = 5
_RARELY, _OFTEN = 0.2, 5
"""Services begun at a time of the day over those at others, below which somebody has a break, and how many
these have to be."""
_LIKE_WEEKDAYS = 4
"""Latest days of a weekday that tell when people are on duty on it."""
_NO_SHOW_MIN, _BETWEEN_MIN = 0.4, 0.15
"""How long a called ticket takes that nobody answers, and the way from one customer to the next."""
_PAUSE_MIN, _AT_ONCE_MIN = 2, 0.5
"""Time between two services from which on somebody may have been away, and a wait that is none."""
_FEWEST_GONE = 10
"""Customers who gave up from which on they tell how patient people are."""
_SHAPES, _SCALES = (0.8, 1.0, 1.25, 1.6, 2.0, 2.5), np.geomspace(5, 400, 40).tolist()
"""Of patience, among which the likeliest is taken."""
_SHORTEST_MIN = 0.01

Spans = tuple[tuple[float, float], ...]
"""Times from when to when, minutes after midnight."""


@dataclass(frozen=True)
class Shift:
    """Somebody on duty on a day."""

    name: str
    spans: Spans  # when
    pace: float = 1.0  # how long he takes over what is usual


Shifts = Sequence[Shift]


class MonthAgain:
    """A month that can be lived again."""

    def __init__(self, branch: BranchDays, pools: Sequence[Pool]) -> None:
        self._dates = [day for day in branch.dates if day >= branch.month.first]
        self._came = branch.came[len(branch.dates) - len(self._dates) :]
        self._pools = [_PoolAgain(branch, pool, self._dates) for pool in pools]

    def in_time(self, undone: Sequence[Cause], since: date, until: date) -> FloatArray:
        """Customers a day who are served in time between two days, each time that the month is lived.

        Parameters
        ----------
        undone : causes without which it is lived.
        """
        days = [since <= day <= until for day in self._dates]
        of_pools = [
            pool.lived([cause for cause in undone if cause.pool in (None, number)])
            for number, pool in enumerate(self._pools)
        ]
        in_time, came = np.sum(of_pools, axis=0)[..., days].sum(axis=2)
        return np.asarray(self._came[days].mean() * in_time / came)


class _PoolAgain:
    """Customers of a month who are served by the same people."""

    def __init__(self, branch: BranchDays, pool: Pool, dates: Sequence[date]) -> None:
        self._month, self._pool, self._dates, tickets = branch.month, pool, dates, pool.tickets
        self._lived: dict[frozenset[int], FloatArray] = {}
        is_full = (pl.col("date").dt.weekday() - 1).is_in([*branch.full_weekdays])
        on_full_days = tickets.filter("served", is_full).partition_by("server", as_dict=True)
        breaks = {name: _breaks(own) for (name,), own in on_full_days.items()}
        days = tickets.partition_by("date", as_dict=True)

        def spans_on(day: date) -> dict[str, Spans]:
            """When each person was on duty, without the breaks that nobody sees where nobody waits."""
            spans = _spans(days[day,]) if (day,) in days else {}
            if day.weekday() not in branch.full_weekdays:
                return spans
            return {name: _without(own, breaks.get(name, ())) or own for name, own in spans.items()}

        pace = {name: math.exp(by) for name, by in pool.pace.items()}
        self._shifts = [
            [Shift(name, spans, pace.get(name, 1.0)) for name, spans in spans_on(day).items()]
            for day in dates
        ]
        before = [
            day
            for day in branch.dates
            if day < self._month.first and abs(self._month.busy.get(day, 0.0)) < ODD
        ]
        alike = {weekday: [day for day in before if day.weekday() == weekday] for weekday in range(7)}
        self._usual = {weekday: [*map(spans_on, own[-_LIKE_WEEKDAYS:])] for weekday, own in alike.items()}
        place = pl.col("date").replace_strict(dates, range(len(dates)), default=None, return_dtype=pl.Int64)
        month = tickets.with_columns(day=place).drop_nulls("day").sort("day", "arrived", maintain_order=True)
        usual_pace = pl.Series([pace.get(name, 1.0) for name in month["server"]], dtype=pl.Float64)
        self._customers = month.with_columns(work=pl.when("served").then(pl.col("service") / usual_pace))
        self._patience = _patience(tickets["wait"].to_numpy(), tickets["served"].to_numpy())

    def lived(self, undone: Sequence[Cause]) -> FloatArray:
        """Customers served in time, and all of them, without some causes; shape (2, times, days)."""
        causes = frozenset(map(id, undone))
        if causes not in self._lived:
            times = [self._lived_once(RandomStreams(1, luck), undone) for luck in range(LUCKS)]
            self._lived[causes] = np.stack(times, 1)
        return self._lived[causes]

    def _lived_once(self, luck: RandomStreams, undone: Sequence[Cause]) -> FloatArray:
        """Customers served in time, and all of them, by day."""
        day, wait, served, work = (
            self._customers[name].to_numpy() for name in ("day", "wait", "served", "work")
        )
        everybody = DrawId.of(np.arange(day.size), 0, day)
        # Of each is known whether his patience was longer than his wait.
        (scale, shape), u = self._patience, luck.uniforms("patience", everybody)
        left = np.exp(-((np.maximum(wait, _SHORTEST_MIN) / scale) ** shape))
        stay = np.where(served, u * left, left + u * (1 - left))
        patience = scale * (-np.log(np.maximum(stay, 1e-12))) ** (1 / shape)
        works = work[work > 0]
        drawn = works[(luck.uniforms("work", everybody) * works.size).astype(np.int64)]
        copies = np.ones(day.size, dtype=np.int64)
        for cause in undone:
            if cause.kind is Kind.CUSTOMERS:
                among = np.floor(1 / (1 + cause.size) + luck.uniforms("customers", everybody))
                days = np.array([cause.since <= day <= cause.until for day in self._dates])
                copies = np.where(days[day], among, copies).astype(np.int64)
        which = np.repeat(np.arange(copies.size), copies)
        numbers = np.arange(len(self._dates))
        chances = luck.uniforms("shifts", DrawId.of(numbers, 1, np.zeros(numbers.size, dtype=np.int64)))
        shifts = [self._shifts_without(at, undone, chance) for at, chance in enumerate(chances.tolist())]
        in_time = _served_in_time(
            self._customers[which],
            shifts,
            patience[which],
            np.where(np.isnan(work), drawn, work)[which],
            self._month.target_min,
        )
        return np.stack([in_time, np.bincount(day[which], minlength=numbers.size)]).astype(np.float64)

    def _shifts_without(self, at: int, undone: Sequence[Cause], u: float) -> Shifts:
        """Who is on duty on a day without some causes."""
        day, shifts = self._dates[at], self._shifts[at]
        for cause in undone:
            if not cause.since <= day <= cause.until:
                continue
            if cause.kind is Kind.PACE:
                pace = math.exp(cause.pace_before)
                shifts = [replace(shift, pace=pace) if shift.name in cause.who else shift for shift in shifts]
            # Of people only, by how many they were more.
            by = cause.apart.get(day, 0)
            for turn in range(-by):
                who = cause.who[turn : turn + 1]
                pace = math.exp(sum(self._pool.pace_before.get(name, 0.0) for name in who))
                shifts = [*shifts, Shift("", self._usual_spans(day, who, u), pace)]
            if by > 0:
                shifts = sorted(shifts, key=lambda shift: shift.name in cause.who)[:-by]
        return shifts

    def _usual_spans(self, day: date, who: Sequence[str], u: float) -> Spans:
        """When one of some people, or of all, was on duty on such a weekday before."""
        of_days = self._usual[day.weekday()]
        spans = [own for of_day in of_days for name, own in of_day.items() if not who or name in who]
        return spans[int(u * len(spans))] if spans else ((0.0, 1440.0),)


def _breaks(services: pl.DataFrame) -> Spans:
    """When somebody hardly ever begins one of his services on full days, though he is there."""
    edges = np.arange(0, 2 * 1440 + 1, _BREAK_STEP_MIN)
    begun = np.histogram((services["arrived"] + services["wait"]).to_numpy(), edges)[0]
    usual = float(np.median(begun[begun > 0])) if begun.any() else 0.0
    is_idle = (begun < _RARELY * usual) & (usual >= _OFTEN)
    return _merged(np.stack([edges[:-1], edges[1:]], 1)[is_idle].astype(np.float64))


def _served_in_time(
    customers: pl.DataFrame,
    days: Sequence[Shifts],
    patience_min: FloatArray,
    work_min: FloatArray,
    target_min: float,
) -> IntArray:
    """How many are served in time, by day.

    Parameters
    ----------
    customers : by ``day`` and time, ``arrived``.
    days : who is on duty on each.
    patience_min, work_min : of each customer; the work at the usual pace.
    """
    everybody = [shift for of_day in days for shift in of_day]
    spans = np.array([span for shift in everybody for span in shift.spans]).reshape(-1, 2)
    in_time = np.zeros(len(days), dtype=np.int64)
    compiled.replay_queue(
        compiled.ReplayArgs(
            days=len(days),
            customer=np.searchsorted(customers["day"].to_numpy(), np.arange(len(days) + 1)).astype(np.int64),
            arrived=customers["arrived"].to_numpy(),
            work_min=work_min,
            patience_min=patience_min,
            shift=_begins(days),
            time_factor=np.array([shift.pace for shift in everybody], dtype=np.float64),
            span=_begins([shift.spans for shift in everybody]),
            begin=np.ascontiguousarray(spans[:, 0], dtype=np.float64),
            end=np.ascontiguousarray(spans[:, 1], dtype=np.float64),
            no_show_min=_NO_SHOW_MIN,
            between_min=_BETWEEN_MIN,
            target_min=target_min,
            free_since=np.zeros(len(everybody)),
            within_target=in_time,
        )
    )
    return in_time


def _begins(parts: Sequence[Sequence[object]]) -> IntArray:
    """Where each part begins if all stand in a row, and where the last one ends."""
    return np.array([0, *accumulate(map(len, parts))], dtype=np.int64)


def _patience(wait: FloatArray, served: BoolArray) -> tuple[float, float]:
    """Scale in minutes and shape of the likeliest Weibull, from who was still there when called."""
    if (~served).sum() < _FEWEST_GONE:
        return (1e6 if served.all() else 60.0), 1.0
    waited = np.maximum(wait, _SHORTEST_MIN)

    def likelihood(scale_and_shape: tuple[float, float]) -> float:
        scale, shape = scale_and_shape
        hazard = (waited / scale) ** shape
        return float(np.log(-np.expm1(-hazard[~served])).sum() - hazard[served].sum())

    return max(product(_SCALES, _SHAPES), key=likelihood)


def _merged(times: FloatArray) -> Spans:
    """Times that overlap as one; shape (times, 2)."""
    spans: list[list[float]] = []
    for begin, end in sorted(times.tolist()):
        if spans and begin <= spans[-1][1]:
            spans[-1][1] = max(spans[-1][1], end)
        elif end > begin:
            spans.append([begin, end])
    return tuple((begin, end) for begin, end in spans)


def _without(spans: Spans, breaks: Spans) -> Spans:
    """Times less some others."""
    for away, back in breaks:
        parts = (
            part
            for begin, end in spans
            for part in (
                [(begin, min(end, away)), (max(begin, back), end)]
                if begin < back and away < end
                else [(begin, end)]
            )
        )
        spans = tuple((begin, end) for begin, end in parts if end > begin)
    return spans


def _spans(day: pl.DataFrame) -> dict[str, Spans]:
    """When each person was on duty on a day: not while he served nobody though somebody waited.

    Parameters
    ----------
    day : its customers; see `in_minutes`.
    """
    arrived, called = day["arrived"].to_numpy(), (day["arrived"] + day["wait"]).to_numpy()
    waited = np.stack([arrived + _AT_ONCE_MIN, called], 1)
    waiting = _merged(waited[called > arrived + _AT_ONCE_MIN])
    opens, closes = float(arrived.min()), float(arrived.max()) + 0.01
    ended = called + day["service"].fill_null(_NO_SHOW_MIN).to_numpy()
    services = (
        day.select("server", called=called, ended=ended).drop_nulls().partition_by("server", as_dict=True)
    )
    return {
        name: _on_duty(sorted(own.select("called", "ended").rows()), waiting, opens, closes)
        for (name,), own in services.items()
    }


def _on_duty(services: Sequence[tuple[float, float]], waiting: Spans, opens: float, closes: float) -> Spans:
    """When somebody was on duty who had some services, by time."""
    begins, stops = [begin for begin, _ in waiting], [end for _, end in waiting]
    spans, since = [], opens
    for (_, end), (start, _) in pairwise([(opens, opens), *services, (closes, closes)]):
        if start - end <= _PAUSE_MIN:
            continue
        first, last = bisect_left(stops, end), bisect_left(begins, start) - 1
        if first <= last:
            away, back = max(begins[first], end), min(stops[last], start)
            if back - away > 1:
                spans += [(since, away)] if away > since else []
                since = back
    return (*spans, (since, closes)) if closes > since else tuple(spans)
