"""Detection of lasting changes in a branch's hours, staffing and demand, and of renamed needs."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from enum import Enum
from typing import Any

import numpy as np
import polars as pl

from journeysim.calibration.estimation.arrival_rates import (
    HALF_HOUR_SLOTS,
    OPEN_SHARE_THRESHOLD,
    count_by_half_hour,
)
from journeysim.calibration.estimation.likelihoods import MIN_SAMPLE_SIZE
from journeysim.journey.calendar.days import get_step_value
from journeysim.journey.checks.day_texts import WEEKDAY_PLURALS
from journeysim.journey.schema.model import Journey
from journeysim.language import gettext_noop, lazy_format
from journeysim.utils.units import FloatArray, IntArray, format_end_time, format_time

_MIN_DAYS = 5
"""Minimum number of days that a change must last."""
_MIN_WEEKS_BEFORE, _MIN_WEEKS_AFTER = 4, 3
"""Weeks of data needed before and after a staffing change, so that 2 weeks of leave do not count as one."""
_MIN_MISSED_ARRIVALS = 20.0
"""Minimum number of expected arrivals that must be missing before opening hours count as changed."""
_MIN_MISSED_SHARE = 0.02
"""Minimum missing arrivals as a share of all customers, so that a quiet Saturday evening is not a change."""
_MAX_STRAY_PER_DAY = 1
"""Number of tickets per day that are ignored as strays, such as a test of the machine after hours."""
_Z_THRESHOLD = 5.0
"""Minimum z-score of a change in level. It is high because about 100 candidate dates are tested."""
_WINDOW_DAYS = 30
"""Number of days compared on each side of a change. A short window excludes seasonal effects."""
_MIN_RELATIVE_CHANGE = 0.15
"""Smallest relative change in the demand for a need that is reported."""
_MIN_CHANGE_SHARE = 0.05
"""Smallest reported change in a need as a share of all customers, so that rare needs are ignored."""
_MIN_CONSISTENCY = 0.85
"""Share of the days on each side of a staffing change whose headcount must be consistent with the change."""
_MIN_DAILY_CUSTOMERS = 5
"""Minimum number of customers per day for a need to be tested for changes."""
_BASELINE_WEEKS = 8
"""Number of weeks of a map's typical days that the records are compared with."""
MIN_STABLE_DAYS = 10
"""Minimum number of days, before or after a change, needed to describe how a branch operates."""


class ChangePointKind(Enum):
    """The aspect of a branch that changed, such as its opening time or staffing.

    ``CUSTOMERS`` is a change in demand across the whole bank, and ``SHARE`` is a change in one branch's
    demand relative to the other branches; see `compare_with_peers`.
    """

    OPENING = "opening"
    CLOSING = "closing"
    WEEKDAY = "weekday"
    PEOPLE = "people"
    NEED = "need"
    CUSTOMERS = "customers"
    SHARE = "share"


_CHANGE_TEMPLATES = {
    ChangePointKind.OPENING: (
        gettext_noop("no customers arrive before {}"),
        gettext_noop("customers arrive from {} onwards"),
    ),
    ChangePointKind.CLOSING: (
        gettext_noop("customers arrive until {}"),
        gettext_noop("no customers arrive after {}"),
    ),
    ChangePointKind.WEEKDAY: (gettext_noop("the branch is also open"), gettext_noop("no customers arrive")),
    ChangePointKind.PEOPLE: (gettext_noop("{} employees are serving instead of {}"),) * 2,
    ChangePointKind.NEED: (
        gettext_noop("{:.0%} more customers come for {}"),
        gettext_noop("{:.0%} fewer customers come for {}"),
    ),
    ChangePointKind.CUSTOMERS: (
        gettext_noop("{:.0%} more customers arrive"),
        gettext_noop("{:.0%} fewer customers arrive"),
    ),
}
"""Message templates for each kind of change: one for an increase or a later time, one for the opposite."""


@dataclass(frozen=True)
class ChangePoint:
    """A lasting change in a branch and the date on which it began.

    Parameters
    ----------
    since : first day of the change.
    before, after : the value on each side of the change. Depending on the kind, this is an opening or closing
        time in minutes after midnight, staff per day, customers per day (in total or for one need), or 1 if
        the branch opens on the weekday and 0 if not.
    weekday : the only weekday affected (Monday is 0), or None if all days are affected.
    need : the affected need, for a change of kind ``NEED``.
    """

    what: ChangePointKind
    since: date
    before: float
    after: float
    weekday: int | None = None
    need: str = ""

    @property
    def text(self) -> str:
        """A description of the change in the branch, without a date."""
        what = ChangePointKind.CUSTOMERS if self.what is ChangePointKind.SHARE else self.what
        (more, less) = _CHANGE_TEMPLATES[what]
        relative_change = abs(self.after / self.before - 1) if self.before else math.inf
        values: Mapping[ChangePointKind, tuple[object, ...]] = {
            ChangePointKind.OPENING: (format_time(int(self.after)),),
            ChangePointKind.CLOSING: (format_end_time(int(self.after)),),
            ChangePointKind.PEOPLE: (int(self.after), int(self.before)),
            ChangePointKind.NEED: (relative_change, self.need),
        }
        text = lazy_format(more if self.after > self.before else less, *values.get(what, (relative_change,)))
        if what is ChangePointKind.PEOPLE and self.after == 1:
            text = lazy_format("1 employee is serving instead of {1}", *values[what])
        if what is ChangePointKind.NEED and min(self.before, self.after) < 1:
            sentence = (
                gettext_noop("customers now also come for {}")
                if self.after > self.before
                else gettext_noop("no customers come for {}")
            )
            text = lazy_format(sentence, self.need)
        if self.what is ChangePointKind.SHARE:
            text = lazy_format("{}, unlike at other branches", text)
        return (
            text
            if self.weekday is None
            else lazy_format("on {}, {}", lazy_format(WEEKDAY_PLURALS[self.weekday]), text)
        )


def detect_changes(tickets: pl.DataFrame) -> tuple[ChangePoint, ...]:
    """Detect lasting changes in a branch's records, and return them in date order.

    Parameters
    ----------
    tickets : the tickets of all days, as returned by `read_log`.
    """
    if tickets.is_empty():
        return ()
    dates = tickets["date"].unique().sort().to_list()
    return tuple(
        sorted(
            (
                *_detect_hours_changes(
                    count_by_half_hour(tickets, dates, "arrived").astype(np.float64), dates
                ),
                *_detect_weekday_changes(dates),
                *_detect_staff_changes(tickets, dates),
                *_detect_need_changes(tickets, dates),
            ),
            key=lambda change: change.since,
        )
    )


def find_stable_period_start(begins: Iterable[date], dates: pl.Series) -> date | None:
    """Return the date of the latest change at a branch.

    A change counts only if it is followed by at least `MIN_STABLE_DAYS` recorded days.

    Parameters
    ----------
    begins : dates on which changes began.
    dates : dates of the records. Duplicates are allowed.

    Returns
    -------
    The start of the current stable period, or None if nothing changed or too few days follow each change.
    """
    days = dates.unique()
    return max((begin for begin in begins if (days >= begin).sum() >= MIN_STABLE_DAYS), default=None)


def detect_hours_drift(journey: Journey, tickets: pl.DataFrame) -> tuple[ChangePoint, ...]:
    """Detect when a branch's recorded opening hours began to differ from its journey map.

    Parameters
    ----------
    tickets : as returned by `read_log`.
    """
    if tickets.is_empty():
        return ()
    dates = tickets["date"].unique().sort().to_list()
    weeks_before = [dates[0] - timedelta(days=day) for day in range(7 * _BASELINE_WEEKS, 0, -1)]
    opened = {day: hours for day in weeks_before if (hours := journey.hours_on(day)) is not None}
    middle = range(15, 30 * HALF_HOUR_SLOTS, 30)
    per_hour = {day: journey.per_hour_on(day) for day in opened}
    usual = [
        [get_step_value(per_hour[day], at) / 2 * hours.includes(at) for at in middle]
        for day, hours in opened.items()
    ]
    counts = np.vstack(
        [np.array(usual).reshape(-1, HALF_HOUR_SLOTS), count_by_half_hour(tickets, dates, "arrived")]
    )
    return tuple(
        change for change in _detect_hours_changes(counts, [*opened, *dates]) if change.since >= dates[0]
    )


def _detect_hours_changes(counts: FloatArray, dates: Sequence[date]) -> list[ChangePoint]:
    """Detect changes in a branch's opening hours.

    Individual weekdays are checked only if no change affects all days. ``counts`` holds the arrivals by date
    and half hour.
    """
    weekday_of = np.array([day.weekday() for day in dates])
    total = float(counts.sum())
    changes = list(_detect_boundary_shifts(counts, dates, weekday_of, None, total))
    if not changes:
        for weekday in range(7):
            rows = np.flatnonzero(weekday_of == weekday).tolist()
            changes += _detect_boundary_shifts(
                counts[rows], [dates[row] for row in rows], weekday_of[rows], weekday, total
            )
    return changes


def _detect_boundary_shifts(
    counts: FloatArray, dates: Sequence[date], weekday_of: IntArray, weekday: int | None, total: float
) -> Iterator[ChangePoint]:
    """Yield changes in the times at which the first and last customers of the day arrive.

    Parameters
    ----------
    counts : arrivals, of shape (dates, half hours).
    total : number of customers on all weekdays together.
    """
    min_missed = _MIN_MISSED_SHARE * total / max(len(dates), 1)
    for what in (ChangePointKind.CLOSING, ChangePointKind.OPENING):
        # Reversing the half hours turns an opening into a closing. Reversing the dates turns longer hours
        # into shorter ones.
        of_day = counts if what is ChangePointKind.CLOSING else counts[:, ::-1]
        for longer in (False, True):
            in_order, weekdays = (of_day[::-1], weekday_of[::-1]) if longer else (of_day, weekday_of)
            quiet = _find_earlier_closing(in_order, weekdays, min_missed)
            if quiet is None:
                continue
            first, end = quiet
            while not longer and not in_order[first, max(end - 2, 0) :].any():
                first += 1  # a short day, such as New Year's Eve, does not start a change
            usual = in_order[:first].mean(axis=0)
            ends = end, int(np.flatnonzero(usual >= OPEN_SHARE_THRESHOLD * usual.max())[-1]) + 1
            new_boundary, old_boundary = (
                30 * (slot if what is ChangePointKind.CLOSING else HALF_HOUR_SLOTS - slot) for slot in ends
            )
            before, after = (new_boundary, old_boundary) if longer else (old_boundary, new_boundary)
            yield ChangePoint(what, dates[len(dates) - first if longer else first], before, after, weekday)


def _find_earlier_closing(
    counts: FloatArray, weekday_of: IntArray, min_missed: float
) -> tuple[int, int] | None:
    """Detect whether a branch began to close earlier.

    Return the indices of the first such day and of the half hour, or None.

    Parameters
    ----------
    min_missed : minimum number of expected arrivals per day that must be missing.
    """
    best, best_missed = None, _MIN_MISSED_ARRIVALS
    arrivals = counts.sum(axis=0)
    for slot in range(1, HALF_HOUR_SLOTS):
        if slot > 1 and arrivals[slot - 1] == 0:
            continue  # the late arrivals are those of the previous slot
        late = counts[:, slot:].sum(axis=1)
        busy = np.flatnonzero(late > _MAX_STRAY_PER_DAY)
        first = int(busy[-1]) + 1 if busy.size else 0
        # If late arrivals were already rare, months without any can be due to chance.
        if len(late) - first < _MIN_DAYS or 2 * (late[:first] > _MAX_STRAY_PER_DAY).sum() <= first:
            continue
        missed = sum(
            (weekday_of[first:] == weekday).sum() * late[:first][weekday_of[:first] == weekday].mean()
            for weekday in set(weekday_of[:first].tolist())
        )
        if missed > max(best_missed, min_missed * (len(late) - first)):
            best, best_missed = (first, slot), float(missed)
    return best


def _detect_weekday_changes(dates: Sequence[date]) -> Iterator[ChangePoint]:
    """Yield the weekdays on which the branch has stopped or started opening."""
    week = timedelta(weeks=1)
    for weekday in range(7):
        opened = [day for day in dates if day.weekday() == weekday]
        if len(opened) < _MIN_DAYS or (opened[-1] - opened[0]) / week > 1.25 * len(opened):
            continue  # never or only occasionally open on this weekday
        if (dates[-1] - opened[-1]) / week > _MIN_DAYS:
            yield ChangePoint(ChangePointKind.WEEKDAY, opened[-1] + week, 1, 0, weekday)
        if (opened[0] - dates[0]) / week > _MIN_DAYS:
            yield ChangePoint(ChangePointKind.WEEKDAY, opened[0], 0, 1, weekday)


def _detect_staff_changes(tickets: pl.DataFrame, dates: Sequence[date]) -> Iterator[ChangePoint]:
    """Yield changes in the number of staff serving, across all days or on individual weekdays."""
    serving = tickets.filter("served", pl.col("server").is_not_null())
    by_date = dict(serving.group_by("date").agg(pl.col("server").n_unique()).iter_rows())
    people = np.array([by_date.get(day, 0) for day in dates])
    weekday_of = np.array([day.weekday() for day in dates])
    usual = {weekday: people[weekday_of == weekday].mean() for weekday in set(weekday_of.tolist())}
    # Saturdays have fewer staff, and rarely gain staff when the other days do.
    full = np.isin(weekday_of, [day for day, mean in usual.items() if mean >= 0.8 * max(usual.values())])
    is_reported = False
    for weekday in (None, *usual):
        rows = np.flatnonzero(full if weekday is None else weekday_of == weekday)
        headcounts = people[rows]
        weekdays = len(set(weekday_of[rows].tolist()))
        min_days = _MIN_WEEKS_BEFORE * weekdays, _MIN_WEEKS_AFTER * weekdays
        at = _find_headcount_step(headcounts, min_days, _MIN_CONSISTENCY if weekday is None else 1.0)
        if at is not None and not is_reported:
            is_reported = weekday is None
            before = float(np.median(headcounts[:at]))
            after = float(np.median(headcounts[at:]))
            yield ChangePoint(ChangePointKind.PEOPLE, dates[int(rows[at])], before, after, weekday)


def _find_headcount_step(people: IntArray, min_days: tuple[int, int], min_consistency: float) -> int | None:
    """Return the index of the day on which the daily headcount steps up or down, or None.

    Parameters
    ----------
    min_days : minimum number of days before and after the step.
    min_consistency : share of the days on each side that must be consistent with the step. Leave and sickness
        cause exceptions.
    """
    best, best_consistency = None, min_consistency
    for threshold in range(int(people.min(initial=0)), int(people.max(initial=0))):
        more = people > threshold
        for at in range(min_days[0], len(people) - min_days[1] + 1):
            before = more[:at].mean()
            after = more[at:].mean()
            consistency = max(min(1 - before, after), min(before, 1 - after))
            if consistency > best_consistency or (best is None and consistency == best_consistency):
                best, best_consistency = at, consistency
    return best


def _detect_need_changes(tickets: pl.DataFrame, dates: Sequence[date]) -> Iterator[ChangePoint]:
    """Yield the largest significant change in the mix of customer requests, if there is one."""
    # Use blank column names: a need can be called "date", but cannot have an empty name.
    by_date = tickets.group_by("date", "need").len().rename({"date": "", "len": " "})
    counts = by_date.pivot("need", index="", values=" ").sort("").fill_null(0)
    total = counts.drop("").sum_horizontal().to_numpy().astype(np.float64)
    largest_shift, best_change = 0.0, None
    for need in counts.columns[1:]:
        own = counts[need].to_numpy().astype(np.float64)
        rest = total - own
        if min(own.mean(), rest.mean()) < _MIN_DAILY_CUSTOMERS:
            continue
        levels = np.log((own + 0.5) / (rest + 0.5))
        at = find_change_point(levels, 1 / (own.mean() + 0.5) + 1 / (rest + 0.5), _MIN_DAYS)
        if at is None:
            continue
        shares = own[:at].sum() / rest[:at].sum(), own[at:].sum() / rest[at:].sum()
        shift = abs(math.log(max(shares[1], 1e-9) / max(shares[0], 1e-9)))
        before = float(own[:at].mean())
        after = before * shares[1] / max(shares[0], 1e-9)
        # When one need declines, the shares of all others rise, so only the largest shift is reported.
        if (
            shift > max(math.log1p(_MIN_RELATIVE_CHANGE), largest_shift)
            and abs(after - before) > _MIN_CHANGE_SHARE * total.mean()
        ):
            largest_shift = shift
            best_change = ChangePoint(ChangePointKind.NEED, dates[at], before, after, need=need)
    if best_change is not None:
        yield best_change


def find_change_point(levels: FloatArray, min_variance: FloatArray, min_days: int) -> int | None:
    """Return the index of the day on which a series shifts significantly and lastingly, or None.

    Parameters
    ----------
    min_variance : lower bound on the variance of each day's value.
    min_days : minimum number of days on each side of the shift.
    """
    best, best_z = None, _Z_THRESHOLD
    for at in range(min_days, len(levels) - min_days + 1):
        sides = levels[max(at - _WINDOW_DAYS, 0) : at], levels[at : at + _WINDOW_DAYS]
        spread = sum(((side - side.mean()) ** 2).sum() for side in sides) / (sum(map(len, sides)) - 2)
        variance = max(
            float(spread), float(min_variance[max(at - _WINDOW_DAYS, 0) : at + _WINDOW_DAYS].mean())
        )
        step = sides[1].mean() - sides[0].mean()
        z_score = abs(step) / math.sqrt(variance * sum(1 / len(side) for side in sides))
        later = np.array_split(levels[at:], max(2 * (len(levels) - at) // _WINDOW_DAYS, 1))
        if z_score > best_z and all((part.mean() - sides[0].mean()) / step > 1 / 2 for part in later):
            best, best_z = at, z_score
    return best


# -- renamed needs ----------------------------------------------------------------------------------------

_MAX_STRAY_TICKETS = 2
"""Tickets ignored at each end of a name's period of use, such as early tests of a new ticket machine."""
_MAX_GAP_CUSTOMERS = 5
"""Maximum expected arrivals in the gap between a need's old and new name. A longer gap is not chance."""
_MAX_RENAME_DISTANCE = 0.4
"""Maximum distance between two profiles that are treated as the same need; see `_compute_distance`."""

Proportions = Mapping[Any, float]
"""Shares by category, which sum to 1."""


@dataclass(frozen=True)
class _NeedProfile:
    """Summary statistics for one type of customer request.

    Similar statistics under two names suggest that the request was renamed.
    """

    name: str
    first_day: int  # first day on which the name is used, counted from the start of the records
    last_day: int
    per_day: float  # customers per day
    served_by: Proportions
    hours: Proportions  # share of arrivals in each hour of the day
    durations: Proportions  # share of service times in each bin; bin edges grow by a factor of sqrt(2)


def detect_renamed_needs(tickets: pl.DataFrame) -> dict[str, str]:
    """Find the types of customer request that were renamed partway through a log.

    Parameters
    ----------
    tickets : the tickets of all days, as returned by `read_log`.

    Returns
    -------
    A mapping from each former name to the need's latest name.
    """
    days = {day: number for number, day in enumerate(tickets["date"].unique().sort())}
    by_name = tickets.drop_nulls("need").partition_by("need", maintain_order=True)
    needs = [_build_need_profile(own, days) for own in by_name if own.height >= MIN_SAMPLE_SIZE]
    last_days = {
        server: days[day] for server, day in tickets.group_by("server").agg(pl.col("date").max()).iter_rows()
    }
    pairs = sorted(
        (distance, old.name, new.name)
        for old in needs
        for new in needs
        if 0 < new.first_day - old.last_day <= 1 + _MAX_GAP_CUSTOMERS / min(old.per_day, new.per_day)
        if (distance := _compute_distance(old, new, last_days)) < _MAX_RENAME_DISTANCE
    )
    successors = _match_nearest_pairs(pairs)
    return {name: _resolve_latest_name(name, successors) for name in successors}


def match_renamed_needs(before: Journey, now: Journey) -> dict[str, str]:
    """Find the types of request that were renamed between two versions of a journey map.

    This is used when the old records are no longer available.
    """

    def get_share_and_work(journey: Journey, name: str) -> tuple[float, float]:
        need, segments = journey.needs[name], journey.segments
        share = sum((segment.share or 0) * need.share_for(kind) for kind, segment in segments.items())
        return share, journey.touchpoints[need.start].estimate_service_min(next(iter(segments)), name)

    pairs = []
    for old in before.needs.keys() - now.needs.keys():
        for new in now.needs.keys() - before.needs.keys():
            ratios = zip(get_share_and_work(before, old), get_share_and_work(now, new), strict=True)
            share, work = (abs(math.log(max(one, 1e-9) / max(other, 1e-9))) for one, other in ratios)
            pairs.append((share / 2 + work, old, new))
    return _match_nearest_pairs(sorted(pair for pair in pairs if pair[0] < _MAX_RENAME_DISTANCE))


def _match_nearest_pairs(pairs: Iterable[tuple[float, str, str]]) -> dict[str, str]:
    """Match each renamed request type to its most similar new name.

    The matching is greedy and one-to-one. The candidate pairs must be sorted by distance.
    """
    successors: dict[str, str] = {}
    for _, old, new in pairs:
        if old not in successors and new not in successors.values():
            successors[old] = new
    return successors


def _resolve_latest_name(name: str, successors: Mapping[str, str]) -> str:
    while name in successors:
        name = successors[name]
    return name


def _build_need_profile(tickets: pl.DataFrame, days: Mapping[date, int]) -> _NeedProfile:
    dates = tickets["date"].sort()
    first, last = days[dates[_MAX_STRAY_TICKETS]], days[dates[-1 - _MAX_STRAY_TICKETS]]
    length = (2 * pl.col("service_s").clip(1).log(2)).round()
    return _NeedProfile(
        tickets["need"][0],
        first,
        last,
        tickets.height / (last - first + 1),
        _compute_proportions(tickets["server"]),
        _compute_proportions(tickets["arrived"].dt.hour()),
        _compute_proportions(tickets.select(length).to_series()),
    )


def _compute_proportions(values: pl.Series) -> Proportions:
    return dict(values.drop_nulls().value_counts(normalize=True).iter_rows())


def _compute_distance(old: _NeedProfile, new: _NeedProfile, last_days: Mapping[str, int]) -> float:
    """Return a dissimilarity score for two request types, where 0 means identical.

    Daily volume, arrival hours, durations and servers are compared. ``last_days`` gives the last recorded day
    of each server.
    """
    pairs = [(old.hours, new.hours), (old.durations, new.durations)]
    # A new ticket machine may also use new staff numbers, so compare servers only if the old ones recur.
    if any(last_days[server] >= new.first_day for server in old.served_by):
        pairs.append((old.served_by, new.served_by))
    distance = abs(math.log(old.per_day / new.per_day)) / 2
    for one, other in pairs:
        if one and other:
            distance += sum(abs(one.get(key, 0) - other.get(key, 0)) for key in {*one, *other}) / 2
    return distance
