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

from journeysim.calibration.estimation.arrival_rates import (
    HALF_HOUR_SLOTS,
    OPEN_SHARE_THRESHOLD,
    count_by_half_hour,
)
from journeysim.calibration.estimation.likelihoods import MIN_SAMPLE_SIZE
from journeysim.journey import WEEKDAY_PLURALS, Journey, get_step_value
from journeysim.language import gettext_noop, lazy_format
from journeysim.units import FloatArray, IntArray, format_end_time, format_time

_MIN_DAYS = 5
"""Days that a change has to last."""
_MIN_WEEKS_BEFORE, _MIN_WEEKS_AFTER = 4, 3
"""Weeks before and since a day that tell whether other people serve: two weeks of leave are no change."""
_MIN_MISSED_ARRIVALS = 20.0
"""Customers who would have come at a time at which nobody comes any more, so that it cannot be chance."""
_MIN_MISSED_SHARE = 0.02
"""Likewise as a share of all customers: a Saturday evening without calls changes no call centre."""
_MAX_STRAY_PER_DAY = 1
"""Tickets of a day that are no customers: a machine that is tried after hours."""
_Z_THRESHOLD = 5.0
"""Standard errors from which on a level has changed: some hundred places are looked at."""
_WINDOW_DAYS = 30
"""Days on either side of a change that are compared, so that a season is none."""
_MIN_RELATIVE_CHANGE = 0.15
"""Change of a need from which on it is told."""
_MIN_CHANGE_SHARE = 0.05
"""Likewise as a share of all customers: what few come for changes no branch."""
_MIN_CONSISTENCY = 0.85
"""Share of the days before and after a change on which there are fewer, then more, people."""
_MIN_DAILY_CUSTOMERS = 5
"""Customers a day from which on a need is looked at."""
_BASELINE_WEEKS = 8
"""Weeks of a map's usual days with which records are compared."""
MIN_STABLE_DAYS = 10
"""Days from which on they tell how a branch is: since a change, or before it."""


class ChangePointKind(Enum):
    """What has changed: when the first or last customers come, on which weekdays, who serves, or a need.

    Likewise all customers of a bank, and those of a single branch beside the others; see `compare_with_peers`.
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
        gettext_noop("nobody comes before {}"),
        gettext_noop("customers come from {} on"),
    ),
    ChangePointKind.CLOSING: (gettext_noop("customers come until {}"), gettext_noop("nobody comes after {}")),
    ChangePointKind.WEEKDAY: (gettext_noop("customers come as well"), gettext_noop("nobody comes")),
    ChangePointKind.PEOPLE: (gettext_noop("{} people serve, not {}"),) * 2,
    ChangePointKind.NEED: (
        gettext_noop("{:.0%} more customers come for {}"),
        gettext_noop("{:.0%} fewer customers come for {}"),
    ),
    ChangePointKind.CUSTOMERS: (
        gettext_noop("{:.0%} more customers come"),
        gettext_noop("{:.0%} fewer customers come"),
    ),
}
"""What is said where something is more, or later, and where it is less."""


@dataclass(frozen=True)
class ChangePoint:
    """Something that is other since a day.

    Parameters
    ----------
    since : first day on which it is.
    before, after : minutes after midnight of an opening or closing, people a day, or customers a day, of a
        need those with it; of a weekday 1 where the branch is open on it, else 0.
    weekday : on which alone it is other, Monday 0; None: on all days.
    need : of ``NEED``.
    """

    what: ChangePointKind
    since: date
    before: float
    after: float
    weekday: int | None = None
    need: str = ""

    @property
    def text(self) -> str:
        """What is other, in words, without since when."""
        what = ChangePointKind.CUSTOMERS if self.what is ChangePointKind.SHARE else self.what
        (more, less), relative_change = (
            _CHANGE_TEMPLATES[what],
            abs(self.after / self.before - 1) if self.before else math.inf,
        )
        values: Mapping[ChangePointKind, tuple[object, ...]] = {
            ChangePointKind.OPENING: (format_time(int(self.after)),),
            ChangePointKind.CLOSING: (format_end_time(int(self.after)),),
            ChangePointKind.PEOPLE: (int(self.after), int(self.before)),
            ChangePointKind.NEED: (relative_change, self.need),
        }
        text = lazy_format(more if self.after > self.before else less, *values.get(what, (relative_change,)))
        if what is ChangePointKind.PEOPLE and self.after == 1:
            text = lazy_format("one person serves, not {1}", *values[what])
        if what is ChangePointKind.NEED and min(self.before, self.after) < 1:
            sentence = (
                gettext_noop("customers come for {} as well")
                if self.after > self.before
                else gettext_noop("nobody comes for {}")
            )
            text = lazy_format(sentence, self.need)
        if self.what is ChangePointKind.SHARE:
            text = lazy_format("{}, unlike in other branches", text)
        return (
            text
            if self.weekday is None
            else lazy_format("on {} {}", lazy_format(WEEKDAY_PLURALS[self.weekday]), text)
        )


def detect_changes(tickets: pl.DataFrame) -> tuple[ChangePoint, ...]:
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
    """The last of some days that enough days follow, and from which on a branch is as it is today.

    Parameters
    ----------
    dates : of the records, each as often as it likes.

    Returns
    -------
    None where it is as it always was, or too few days follow.
    """
    days = dates.unique()
    return max((begin for begin in begins if (days >= begin).sum() >= MIN_STABLE_DAYS), default=None)


def detect_hours_drift(journey: Journey, tickets: pl.DataFrame) -> tuple[ChangePoint, ...]:
    """Tell since when the first or last customers of some records come at other times than a map has.

    Parameters
    ----------
    tickets : as `read_log` returns them.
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
    """Other hours, on all days or else on some weekdays; ``counts`` by date and half hour."""
    weekday_of = np.array([day.weekday() for day in dates])
    total = float(counts.sum())
    changes = list(_detect_boundary_shifts(counts, dates, weekday_of, None, total))
    for weekday in () if changes else range(7):
        rows = np.flatnonzero(weekday_of == weekday).tolist()
        changes += _detect_boundary_shifts(
            counts[rows], [dates[row] for row in rows], weekday_of[rows], weekday, total
        )
    return changes


def _detect_boundary_shifts(
    counts: FloatArray, dates: Sequence[date], weekday_of: IntArray, weekday: int | None, total: float
) -> Iterator[ChangePoint]:
    """First and last customers who come at another time than before.

    Parameters
    ----------
    counts : shape (dates, half hours).
    total : customers of all weekdays.
    """
    min_missed = _MIN_MISSED_SHARE * total / max(len(dates), 1)
    for what in (ChangePointKind.CLOSING, ChangePointKind.OPENING):
        # Seen from the other end of the day an opening is a closing, and longer hours were shorter before.
        of_day = counts if what is ChangePointKind.CLOSING else counts[:, ::-1]
        for longer in (False, True):
            in_order, weekdays = (of_day[::-1], weekday_of[::-1]) if longer else (of_day, weekday_of)
            quiet = _find_earlier_closing(in_order, weekdays, min_missed)
            if quiet is None:
                continue
            first, end = quiet
            while not longer and not in_order[first, max(end - 2, 0) :].any():
                first += 1  # a short day, such as New Year's Eve, begins nothing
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
    """From which day on nobody comes after which half hour, though many used to; None: people still do.

    Parameters
    ----------
    min_missed : customers a day that have to be missed.
    """
    best, best_missed = None, _MIN_MISSED_ARRIVALS
    for slot in range(1, HALF_HOUR_SLOTS):
        late = counts[:, slot:].sum(axis=1)
        busy = np.flatnonzero(late > _MAX_STRAY_PER_DAY)
        first = int(busy[-1]) + 1 if busy.size else 0
        # Where few came so late before, none may come for months.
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
    """Weekdays on which the branch no longer opens, or opens as well."""
    week = timedelta(weeks=1)
    for weekday in range(7):
        opened = [day for day in dates if day.weekday() == weekday]
        if len(opened) < _MIN_DAYS or (opened[-1] - opened[0]) / week > 1.25 * len(opened):
            continue  # never, or now and then
        if (dates[-1] - opened[-1]) / week > _MIN_DAYS:
            yield ChangePoint(ChangePointKind.WEEKDAY, opened[-1] + week, 1, 0, weekday)
        if (opened[0] - dates[0]) / week > _MIN_DAYS:
            yield ChangePoint(ChangePointKind.WEEKDAY, opened[0], 0, 1, weekday)


def _detect_staff_changes(tickets: pl.DataFrame, dates: Sequence[date]) -> Iterator[ChangePoint]:
    """More or fewer people who serve, on all days or else on some weekdays."""
    serving = tickets.filter("served", pl.col("server").is_not_null())
    by_date = dict(serving.group_by("date").agg(pl.col("server").n_unique()).iter_rows())
    people = np.array([by_date.get(day, 0) for day in dates])
    weekday_of = np.array([day.weekday() for day in dates])
    usual = {weekday: people[weekday_of == weekday].mean() for weekday in set(weekday_of.tolist())}
    # Saturdays have fewer people, and seldom get more when the other days do.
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
            before, after = float(np.median(headcounts[:at])), float(np.median(headcounts[at:]))
            yield ChangePoint(ChangePointKind.PEOPLE, dates[rows[at]], before, after, weekday)


def _find_headcount_step(people: IntArray, min_days: tuple[int, int], min_consistency: float) -> int | None:
    """From which day on more people serve than nearly ever before, or fewer; None: there is no such day.

    Parameters
    ----------
    min_days : days before and since.
    min_consistency : share of the days on either side that must be so; leave and illness make others.
    """
    best, best_consistency = None, min_consistency
    for threshold in range(int(people.min(initial=0)), int(people.max(initial=0))):
        more = people > threshold
        for at in range(min_days[0], len(people) - min_days[1] + 1):
            before, after = more[:at].mean(), more[at:].mean()
            consistency = max(min(1 - before, after), min(before, 1 - after))
            if consistency > best_consistency or (best is None and consistency == best_consistency):
                best, best_consistency = at, consistency
    return best


def _detect_need_changes(tickets: pl.DataFrame, dates: Sequence[date]) -> Iterator[ChangePoint]:
    """Needs with more or fewer customers, while those of the others stayed as many."""
    # No need has an empty name, but one may be called "date".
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
        # Where one need goes, the share of every other one rises.
        if (
            shift > max(math.log1p(_MIN_RELATIVE_CHANGE), largest_shift)
            and abs(after - before) > _MIN_CHANGE_SHARE * total.mean()
        ):
            largest_shift, best_change = (
                shift,
                ChangePoint(ChangePointKind.NEED, dates[at], before, after, need=need),
            )
    if best_change is not None:
        yield best_change


def find_change_point(levels: FloatArray, min_variance: FloatArray, min_days: int) -> int | None:
    """From which day on a level is clearly another and stays so; None: it is the same all the time.

    Parameters
    ----------
    min_variance : least variance of each day.
    min_days : days on either side.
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


# -- needs that only have a new name ----------------------------------------------------------------------

_MAX_STRAY_TICKETS = 2
"""Tickets of a name outside its time: somebody tries the new machine, or uses the old one once more."""
_MAX_GAP_CUSTOMERS = 5
"""Customers who would have come between two names of one need: so many do not stay away by chance."""
_MAX_RENAME_DISTANCE = 0.4
"""Largest distance between two names of one need; see `_compute_distance`."""

Proportions = Mapping[Any, float]
"""Parts of a whole, which sum to 1."""


@dataclass(frozen=True)
class _NeedProfile:
    """What records know of a need under one name."""

    name: str
    first_day: int  # day on which it begins, counted from the first in the records
    last_day: int
    per_day: float  # customers
    served_by: Proportions
    hours: Proportions  # at which customers come
    durations: Proportions  # of their services, in steps that double every second time


def detect_renamed_needs(tickets: pl.DataFrame) -> dict[str, str]:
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
    """The same where the records before are gone, but not the map that was made of them."""

    def get_share_and_work(journey: Journey, name: str) -> tuple[float, float]:
        need, segments = journey.needs[name], journey.segments
        share = sum((segment.share or 0) * need.share_for(kind) for kind, segment in segments.items())
        return share, journey.touchpoints[need.start].service.mean_min(next(iter(segments)), name)

    pairs = []
    for old in before.needs.keys() - now.needs.keys():
        for new in now.needs.keys() - before.needs.keys():
            ratios = zip(get_share_and_work(before, old), get_share_and_work(now, new), strict=True)
            share, work = (abs(math.log(max(one, 1e-9) / max(other, 1e-9))) for one, other in ratios)
            pairs.append((share / 2 + work, old, new))
    return _match_nearest_pairs(sorted(pair for pair in pairs if pair[0] < _MAX_RENAME_DISTANCE))


def _match_nearest_pairs(pairs: Iterable[tuple[float, str, str]]) -> dict[str, str]:
    """New names by old ones, of pairs by distance; each name stands for one need."""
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
    """How far two needs are apart: by customers a day, and by shares who would have to be others.

    ``last_days``: of whoever serves.
    """
    pairs = [(old.hours, new.hours), (old.durations, new.durations)]
    # A new machine may know people by new numbers as well.
    if any(last_days[server] >= new.first_day for server in old.served_by):
        pairs.append((old.served_by, new.served_by))
    distance = abs(math.log(old.per_day / new.per_day)) / 2
    for one, other in pairs:
        if one and other:
            distance += sum(abs(one.get(key, 0) - other.get(key, 0)) for key in {*one, *other}) / 2
    return distance
