"""Branches beside each other: what was busy everywhere, who alone lost customers, closed or lacks records.

All of it is told from how many customers came to each branch on each date.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta

import numpy as np
import polars as pl

from journeysim.calibration.estimation.change_points import ENOUGH_DAYS, Change, Changed, split
from journeysim.calibration.monitoring.month_causes import FEWEST_DAYS, Month
from journeysim.tables import CLOSED_AFTER

_FEWEST = 2
"""Other branches beside which one is held: of two alone, nobody can tell which has changed."""
_LEAST_OF_DAY = 0.25
"""Change of the customers of a day from which on it is told."""
_LEAST = 0.1
"""Likewise of those of all days since a date."""
_ONE_CHANGE = timedelta(weeks=2)
"""So near other hours or needs, these are why a branch has other customers, and no second reason."""
_WEEKDAY = ("branch", pl.col("date").dt.weekday())

Came = Mapping[str, Mapping[date, int]]
"""Customers by branch and date."""


def _levels(came: Came) -> pl.DataFrame:
    """Customers of each branch and date, with their logarithm, ``level``."""
    rows = [(name, day, count) for name, of_branch in came.items() for day, count in of_branch.items()]
    schema = {"branch": pl.String, "date": pl.Date, "customers": pl.Float64}
    return pl.DataFrame(rows, schema, orient="row").with_columns(level=(pl.col("customers") + 0.5).log())


def _middle(levels: pl.DataFrame, fewest: int = _FEWEST) -> pl.DataFrame:
    """Middle ``level`` of the branches that were open on each date, where they were several."""
    by_date = levels.group_by("date").agg(pl.len().alias("open"), middle=pl.col("level").median())
    return by_date.filter(pl.col("open") >= fewest).select("date", "middle").sort("date")


def month_of(came: Came, target_min: float, before: date = date.max) -> Month | None:
    """Return the last month with `FEWEST_DAYS` of records, and how busy most branches were; else None."""
    levels = _levels(came)
    months = levels.filter(pl.col("date") < before).group_by(first=pl.col("date").dt.month_start())
    recorded = months.agg(pl.col("date").n_unique().alias("days"), last=pl.col("date").max())
    known = recorded.filter(pl.col("days") >= FEWEST_DAYS).sort("first").select("first", "last").rows()
    if not known:
        return None
    first, last = known[-1]
    earlier = pl.when(pl.col("date") < first).then("level")
    usual = pl.when(earlier.count().over(_WEEKDAY) > 1).then(earlier.median().over(_WEEKDAY))
    apart = levels.with_columns(pl.col("level") - usual).drop_nulls("level")
    return Month(first, last, target_min, dict(_middle(apart, _FEWEST + 1).iter_rows()), len(came))


@dataclass(frozen=True)
class BesideOthers:
    """What changed in most branches of a bank, and what in a single one."""

    # on which more or fewer came to most than on other days of the weekday: by how much
    days: Mapping[date, float]
    everywhere: Change | None  # since when more or fewer come to most; None: as many as before
    alone: Mapping[str, Change]  # the same of single branches, beside the others, by name


def beside_others(came: Came, own_changes: Mapping[str, Sequence[Change]]) -> BesideOthers:
    """Hold the branches of a bank beside each other.

    Parameters
    ----------
    own_changes : what else changed in each branch: those of whom it explains more or fewer customers are not
        told again.
    """
    levels = _levels(came)
    busy = _middle(levels.with_columns(pl.col("level") - pl.col("level").median().over(_WEEKDAY)))
    odd = busy.filter(pl.col("middle").abs() > math.log1p(_LEAST_OF_DAY))
    # The mean, as between few days with two levels the median jumps.
    apart = pl.col("level") - pl.col("level").mean().over(_WEEKDAY)
    levels = levels.join(odd, on="date", how="anti").with_columns(apart)
    most = _middle(levels).with_columns(level="middle", middle=0.0)
    every_day = levels.group_by("date").agg(pl.col("customers").sum())
    return BesideOthers(
        {day: math.expm1(by) for day, by in odd.iter_rows()},
        _change(most.join(every_day, on="date"), Changed.CUSTOMERS),
        {
            name: change
            for name, change in _alone(levels, [*came])
            if not any(_explains(own, change) for own in own_changes.get(name, ()))
        },
    )


def _alone(levels: pl.DataFrame, names: Sequence[str]) -> Iterable[tuple[str, Change]]:
    """Branches whose customers became more or fewer beside those of the others, the clearest first."""
    rest = set(names)
    while True:
        changes = {}
        for name in names:
            is_own = pl.col("branch") == name
            others = _middle(levels.filter(pl.col("branch").is_in(rest), ~is_own))
            change = _change(levels.filter(is_own).join(others, on="date"), Changed.SHARE)
            if name in rest and change is not None:
                changes[name] = change
        if not changes:
            return
        # Where one loses its customers, others seem to gain some.
        clearest = max(changes, key=lambda name: abs(math.log(changes[name].after / changes[name].before)))
        yield clearest, changes[clearest]
        rest.remove(clearest)


def _change(days: pl.DataFrame, what: Changed) -> Change | None:
    """Since when ``level`` is another beside ``middle``; None: it is what it was."""
    days = days.sort("date")
    levels, customers = (days["level"] - days["middle"]).to_numpy(), days["customers"].to_numpy()
    at = split(levels, 1 / (customers + 0.5), ENOUGH_DAYS)
    if at is None:
        return None
    by = float(np.exp(levels[at:].mean() - levels[:at].mean()))
    before = float(customers[:at].mean())
    return Change(what, days["date"][at], before, before * by) if abs(by - 1) >= _LEAST else None


def _explains(own: Change, change: Change) -> bool:
    return own.what is not Changed.PEOPLE and abs(own.since - change.since) <= _ONE_CHANGE


# -- branches that closed ------------------------------------------------------------------------------------

_AROUND = timedelta(weeks=8)
"""Days on either side of a closing that are compared."""
_FEWEST_AROUND = 5
"""Days on either side."""
_CLEAR = 4.0
"""Standard errors from which on more customers are no chance."""


@dataclass(frozen=True)
class Heir:
    """A branch with more customers since another closed."""

    branch: str
    closed: str  # the other
    since: date  # first day after its last
    more: float  # customers a day


def heirs(came: Came) -> Iterator[Heir]:
    """Find branches to which the customers of closed ones go."""
    last_days = {branch: max(days) for branch, days in came.items() if days}
    for closed, last in last_days.items():
        if max(last_days.values()) - last <= CLOSED_AFTER:
            continue
        others = {name: came[name] for name, day in last_days.items() if day - last > CLOSED_AFTER}
        levels = _since_closing(others, last)
        for name, usual, now, error in levels.iter_rows():
            # With one other branch nobody can tell its luck from that of all.
            rest = levels.filter(pl.col("branch") != name)
            ratio = (rest["now"] / rest["usual"]).to_numpy()
            expected = usual * (float(np.median(ratio)) if ratio.size > 1 else 1.0)
            if now - expected > max(_CLEAR * error, _LEAST * expected):
                yield Heir(name, closed, last + timedelta(days=1), now - expected)


def _since_closing(came: Came, last: date) -> pl.DataFrame:
    """Each ``branch`` with ``usual`` customers a day by weekdays up to a date, and those ``now``."""
    is_before = pl.col("date") <= last
    near = pl.col("date").is_between(last - _AROUND, last + _AROUND, closed="right")
    before = pl.when(is_before).then("customers")
    days = _levels(came).filter(near).with_columns(usual=before.mean().over(_WEEKDAY), known=before)
    days = days.with_columns(pl.col("known").count().over("branch")).filter(~is_before).drop_nulls("usual")
    # Days differ by chance at least.
    spread = pl.max_horizontal(
        (pl.col("customers") - pl.col("usual")).std(ddof=0), pl.col("usual").mean().sqrt()
    )
    enough = days.filter(pl.min_horizontal("known", pl.len().over("branch")) >= _FEWEST_AROUND)
    return enough.group_by("branch", maintain_order=True).agg(
        pl.col("usual").mean(),
        now=pl.col("customers").mean(),
        error=spread * (1 / pl.len() + 1 / pl.col("known").first()).sqrt(),
    )


# -- exports that are missing --------------------------------------------------------------------------------

_MISSED, _MISSED_ALONE = 5, 10
"""Open days in a row without records that are no holiday: where most other branches have some, and else."""
_MOST = 0.6
"""Share of the other branches that are most of them; they are two at least."""
_ASKED_FOR = timedelta(weeks=13)
"""What has been missing for longer is known, and not asked about every month."""
_MOVES = timedelta(weeks=3)
"""So soon after a branch has closed it opens elsewhere."""


@dataclass(frozen=True)
class Missing:
    """Open days without records."""

    branch: str  # empty: all branches
    since: date
    until: date | None  # None: up to now
    moved_to: str = ""  # the branch that has records since then, if it may be the same


def missing_exports(came: Came) -> list[Missing]:
    """Find long times without records: of all branches, then of each."""
    days = {branch: sorted(by_date) for branch, by_date in came.items() if by_date}
    everywhere = Counter(day for own in days.values() for day in own)
    if not everywhere:
        return []
    first, last = min(everywhere), max(everywhere)
    everybody = [*_gaps("", sorted(everywhere), everywhere, 0)]
    missing = []
    for branch, own in days.items():
        begun = {other: of_other[0] for other, of_other in days.items() if of_other[0] - first > _MOVES}
        moved_to = [other for other, day in begun.items() if timedelta() < day - own[-1] <= _MOVES]
        for gap in _gaps(branch, own, everywhere, len(days) - 1):
            if any(of.since <= (gap.until or last) and gap.since <= (of.until or last) for of in everybody):
                continue
            is_moved = gap.until is None and len(moved_to) == 1
            missing.append(replace(gap, moved_to=moved_to[0]) if is_moved else gap)
    return [*everybody, *missing]


def _gaps(branch: str, own: Sequence[date], everywhere: Mapping[date, int], others: int) -> Iterator[Missing]:
    """Open days of a branch that have no records, unless they have been missing for long.

    Parameters
    ----------
    own : dates with records, in order.
    everywhere : how many branches have some, by date.
    others : how many other branches there are.
    """
    opened, last, run = set(own), max(everywhere), list[date]()
    weekdays = Counter(day.weekday() for day in own)
    for number in range((last - own[0]).days + 2):
        day = own[0] + timedelta(days=number)
        if day <= last and day not in opened:
            run += [day] if 2 * weekdays[day.weekday()] >= max(weekdays.values()) else []
            continue
        told = sum(everywhere.get(missed, 0) >= max(_MOST * others, 2) for missed in run)
        if told >= _MISSED or len(run) >= _MISSED_ALONE:
            until = run[-1] if day <= last else None
            if (until or run[0]) > last - _ASKED_FOR:
                yield Missing(branch, run[0], until)
        run = []
