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

from journeysim.calibration.estimation.change_points import (
    MIN_STABLE_DAYS,
    ChangePoint,
    ChangePointKind,
    find_change_point,
)
from journeysim.calibration.monitoring.month_causes import MIN_REPORTED_DAYS, ReviewMonth
from journeysim.tables import CLOSURE_THRESHOLD

_MIN_OTHER_BRANCHES = 2
"""Other branches beside which one is held: of two alone, nobody can tell which has changed."""
_MIN_DAY_CHANGE = 0.25
"""Change of the customers of a day from which on it is told."""
_MIN_LEVEL_CHANGE = 0.1
"""Likewise of those of all days since a date."""
_SAME_CHANGE_WINDOW = timedelta(weeks=2)
"""So near other hours or needs, these are why a branch has other customers, and no second reason."""
_BRANCH_AND_WEEKDAY = ("branch", pl.col("date").dt.weekday())

ArrivalsByBranch = Mapping[str, Mapping[date, int]]
"""Customers by branch and date."""


def _tabulate_log_arrivals(arrivals: ArrivalsByBranch) -> pl.DataFrame:
    """Customers of each branch and date, with their logarithm, ``level``."""
    rows = [(name, day, count) for name, of_branch in arrivals.items() for day, count in of_branch.items()]
    schema = {"branch": pl.String, "date": pl.Date, "customers": pl.Float64}
    return pl.DataFrame(rows, schema, orient="row").with_columns(level=(pl.col("customers") + 0.5).log())


def _compute_daily_median(levels: pl.DataFrame, min_branches: int = _MIN_OTHER_BRANCHES) -> pl.DataFrame:
    """Middle ``level`` of the branches that were open on each date, where they were several."""
    by_date = levels.group_by("date").agg(pl.len().alias("open"), middle=pl.col("level").median())
    return by_date.filter(pl.col("open") >= min_branches).select("date", "middle").sort("date")


def find_review_month(
    arrivals: ArrivalsByBranch, target_min: float, before: date = date.max
) -> ReviewMonth | None:
    """Return the last month with `MIN_REPORTED_DAYS` of records, and how busy most branches were; else None."""
    levels = _tabulate_log_arrivals(arrivals)
    months = levels.filter(pl.col("date") < before).group_by(first=pl.col("date").dt.month_start())
    recorded = months.agg(pl.col("date").n_unique().alias("days"), last=pl.col("date").max())
    known = recorded.filter(pl.col("days") >= MIN_REPORTED_DAYS).sort("first").select("first", "last").rows()
    if not known:
        return None
    first, last = known[-1]
    earlier = pl.when(pl.col("date") < first).then("level")
    usual = pl.when(earlier.count().over(_BRANCH_AND_WEEKDAY) > 1).then(
        earlier.median().over(_BRANCH_AND_WEEKDAY)
    )
    deviations = levels.with_columns(pl.col("level") - usual).drop_nulls("level")
    return ReviewMonth(
        first,
        last,
        target_min,
        dict(_compute_daily_median(deviations, _MIN_OTHER_BRANCHES + 1).iter_rows()),
        len(arrivals),
    )


@dataclass(frozen=True)
class PeerComparison:
    """What changed in most branches of a bank, and what in a single one."""

    # on which more or fewer came to most than on other days of the weekday: by how much
    unusual_days: Mapping[date, float]
    bank_wide_change: ChangePoint | None  # since when more or fewer come to most; None: as many as before
    branch_changes: Mapping[str, ChangePoint]  # the same of single branches, beside the others, by name


def compare_with_peers(
    arrivals: ArrivalsByBranch, own_changes: Mapping[str, Sequence[ChangePoint]]
) -> PeerComparison:
    """Hold the branches of a bank beside each other.

    Parameters
    ----------
    own_changes : what else changed in each branch: those of whom it explains more or fewer customers are not
        told again.
    """
    levels = _tabulate_log_arrivals(arrivals)
    busy = _compute_daily_median(
        levels.with_columns(pl.col("level") - pl.col("level").median().over(_BRANCH_AND_WEEKDAY))
    )
    unusual = busy.filter(pl.col("middle").abs() > math.log1p(_MIN_DAY_CHANGE))
    # The mean, as between few days with two levels the median jumps.
    deviations = pl.col("level") - pl.col("level").mean().over(_BRANCH_AND_WEEKDAY)
    levels = levels.join(unusual, on="date", how="anti").with_columns(deviations)
    bank_wide = _compute_daily_median(levels).with_columns(level="middle", middle=0.0)
    every_day = levels.group_by("date").agg(pl.col("customers").sum())
    return PeerComparison(
        {day: math.expm1(by) for day, by in unusual.iter_rows()},
        _detect_level_shift(bank_wide.join(every_day, on="date"), ChangePointKind.CUSTOMERS),
        {
            name: change
            for name, change in _detect_branch_shifts(levels, [*arrivals])
            if not any(_is_explanation(own, change) for own in own_changes.get(name, ()))
        },
    )


def _detect_branch_shifts(levels: pl.DataFrame, names: Sequence[str]) -> Iterable[tuple[str, ChangePoint]]:
    """Branches whose customers became more or fewer beside those of the others, the clearest first."""
    rest = set(names)
    while True:
        changes = {}
        for name in names:
            is_own = pl.col("branch") == name
            others = _compute_daily_median(levels.filter(pl.col("branch").is_in(rest), ~is_own))
            change = _detect_level_shift(levels.filter(is_own).join(others, on="date"), ChangePointKind.SHARE)
            if name in rest and change is not None:
                changes[name] = change
        if not changes:
            return
        # Where one loses its customers, others seem to gain some.
        largest = max(changes, key=lambda name: abs(math.log(changes[name].after / changes[name].before)))
        yield largest, changes[largest]
        rest.remove(largest)


def _detect_level_shift(days: pl.DataFrame, kind: ChangePointKind) -> ChangePoint | None:
    """Since when ``level`` is another beside ``middle``; None: it is what it was."""
    days = days.sort("date")
    levels, customers = (days["level"] - days["middle"]).to_numpy(), days["customers"].to_numpy()
    at = find_change_point(levels, 1 / (customers + 0.5), MIN_STABLE_DAYS)
    if at is None:
        return None
    ratio = float(np.exp(levels[at:].mean() - levels[:at].mean()))
    before = float(customers[:at].mean())
    return (
        ChangePoint(kind, days["date"][at], before, before * ratio)
        if abs(ratio - 1) >= _MIN_LEVEL_CHANGE
        else None
    )


def _is_explanation(own: ChangePoint, change: ChangePoint) -> bool:
    return own.what is not ChangePointKind.PEOPLE and abs(own.since - change.since) <= _SAME_CHANGE_WINDOW


# -- branches that closed ------------------------------------------------------------------------------------

_CLOSURE_WINDOW = timedelta(weeks=8)
"""Days on either side of a closing that are compared."""
_MIN_WINDOW_DAYS = 5
"""Days on either side."""
_Z_THRESHOLD = 4.0
"""Standard errors from which on more customers are no chance."""


@dataclass(frozen=True)
class CustomerMigration:
    """A branch with more customers since another closed."""

    branch: str
    closed_branch: str  # the other
    since: date  # first day after its last
    extra_per_day: float  # customers a day


def detect_migrations(arrivals: ArrivalsByBranch) -> Iterator[CustomerMigration]:
    """Find branches to which the customers of closed ones go."""
    last_days = {branch: max(days) for branch, days in arrivals.items() if days}
    for closed, last in last_days.items():
        if max(last_days.values()) - last <= CLOSURE_THRESHOLD:
            continue
        others = {name: arrivals[name] for name, day in last_days.items() if day - last > CLOSURE_THRESHOLD}
        levels = _compare_around_closure(others, last)
        for name, usual, now, error in levels.iter_rows():
            # With one other branch nobody can tell its luck from that of all.
            rest = levels.filter(pl.col("branch") != name)
            ratio = (rest["now"] / rest["usual"]).to_numpy()
            expected = usual * (float(np.median(ratio)) if ratio.size > 1 else 1.0)
            if now - expected > max(_Z_THRESHOLD * error, _MIN_LEVEL_CHANGE * expected):
                yield CustomerMigration(name, closed, last + timedelta(days=1), now - expected)


def _compare_around_closure(arrivals: ArrivalsByBranch, last: date) -> pl.DataFrame:
    """Each ``branch`` with ``usual`` customers a day by weekdays up to a date, and those ``now``."""
    is_before = pl.col("date") <= last
    near = pl.col("date").is_between(last - _CLOSURE_WINDOW, last + _CLOSURE_WINDOW, closed="right")
    before = pl.when(is_before).then("customers")
    days = (
        _tabulate_log_arrivals(arrivals)
        .filter(near)
        .with_columns(usual=before.mean().over(_BRANCH_AND_WEEKDAY), known=before)
    )
    days = days.with_columns(pl.col("known").count().over("branch")).filter(~is_before).drop_nulls("usual")
    # Days differ by chance at least.
    spread = pl.max_horizontal(
        (pl.col("customers") - pl.col("usual")).std(ddof=0), pl.col("usual").mean().sqrt()
    )
    enough = days.filter(pl.min_horizontal("known", pl.len().over("branch")) >= _MIN_WINDOW_DAYS)
    return enough.group_by("branch", maintain_order=True).agg(
        pl.col("usual").mean(),
        now=pl.col("customers").mean(),
        error=spread * (1 / pl.len() + 1 / pl.col("known").first()).sqrt(),
    )


# -- exports that are missing --------------------------------------------------------------------------------

_MIN_GAP_DAYS, _MIN_UNCONFIRMED_GAP_DAYS = 5, 10
"""Open days in a row without records that are no holiday: where most other branches have some, and else."""
_MAJORITY_SHARE = 0.6
"""Share of the other branches that are most of them; they are two at least."""
_GAP_REPORTING_WINDOW = timedelta(weeks=13)
"""What has been missing for longer is known, and not asked about every month."""
_RELOCATION_WINDOW = timedelta(weeks=3)
"""So soon after a branch has closed it opens elsewhere."""


@dataclass(frozen=True)
class ExportGap:
    """Open days without records."""

    branch: str  # empty: all branches
    since: date
    until: date | None  # None: up to now
    moved_to: str = ""  # the branch that has records since then, if it may be the same


def find_export_gaps(arrivals: ArrivalsByBranch) -> list[ExportGap]:
    """Find long times without records: of all branches, then of each."""
    days = {branch: sorted(by_date) for branch, by_date in arrivals.items() if by_date}
    branches_by_date = Counter(day for own in days.values() for day in own)
    if not branches_by_date:
        return []
    first, last = min(branches_by_date), max(branches_by_date)
    bank_gaps = [*_find_branch_gaps("", sorted(branches_by_date), branches_by_date, 0)]
    missing = []
    for branch, own in days.items():
        begun = {
            other: of_other[0] for other, of_other in days.items() if of_other[0] - first > _RELOCATION_WINDOW
        }
        moved_to = [
            other for other, day in begun.items() if timedelta() < day - own[-1] <= _RELOCATION_WINDOW
        ]
        for gap in _find_branch_gaps(branch, own, branches_by_date, len(days) - 1):
            if any(of.since <= (gap.until or last) and gap.since <= (of.until or last) for of in bank_gaps):
                continue
            is_moved = gap.until is None and len(moved_to) == 1
            missing.append(replace(gap, moved_to=moved_to[0]) if is_moved else gap)
    return [*bank_gaps, *missing]


def _find_branch_gaps(
    branch: str, own: Sequence[date], branches_by_date: Mapping[date, int], others: int
) -> Iterator[ExportGap]:
    """Open days of a branch that have no records, unless they have been missing for long.

    Parameters
    ----------
    own : dates with records, in order.
    branches_by_date : how many branches have some, by date.
    others : how many other branches there are.
    """
    opened, last, run = set(own), max(branches_by_date), list[date]()
    weekdays = Counter(day.weekday() for day in own)
    for number in range((last - own[0]).days + 2):
        day = own[0] + timedelta(days=number)
        if day <= last and day not in opened:
            run += [day] if 2 * weekdays[day.weekday()] >= max(weekdays.values()) else []
            continue
        confirmed_days = sum(
            branches_by_date.get(missed, 0) >= max(_MAJORITY_SHARE * others, 2) for missed in run
        )
        if confirmed_days >= _MIN_GAP_DAYS or len(run) >= _MIN_UNCONFIRMED_GAP_DAYS:
            until = run[-1] if day <= last else None
            if (until or run[0]) > last - _GAP_REPORTING_WINDOW:
                yield ExportGap(branch, run[0], until)
        run = []
