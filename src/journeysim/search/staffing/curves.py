"""How many customers wait too long with so many people on duty: measured by simulating the map.

The branch is simulated with about as many people as are busy, with fewer and with more. That gives a falling
curve for each touchpoint, kind of day and half hour, which an integer program can read.

`propose_extra_shifts` says when one more person would meet most customers who wait too long.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import product
from typing import Any

import numpy as np
import polars as pl

from journeysim.answer import run_scenario
from journeysim.journey import Span
from journeysim.running import Execution
from journeysim.scenario import Option, Scenario
from journeysim.search.staffing.shifts import RosterDayKind, classify_days
from journeysim.search.staffing.targets import ServingGroups, Target, find_serving_groups, resolve_targets
from journeysim.units import HALF_HOUR_MIN, FloatArray, IntArray, format_time

STAFFING_LEVELS = (-1, 0, 1, 2, 4)
"""People beyond those who are busy on average, with whom the branch is simulated."""
_CARRY_OVER_WEIGHTS = {-1: 0.3, 0: 0.625, 1: 0.075}
"""How much the people of the half hour before, of the same and of the next count for who comes: assumption.

A queue outlives its cause.
"""
_ROUNDING_MIN = 1e-6

StaffOnDuty = Mapping[tuple[str, str], IntArray]
"""People on duty in each half hour, by staff group and kind of day."""
RosterSimulator = Callable[[Mapping[str, Mapping[str, Any]]], pl.DataFrame]
"""Steps of customers with each of some rosters, which are staff groups as a map has them."""


@dataclass(frozen=True)
class StaffingCurves:
    """Customers who wait too long on a day, by touchpoint and kind of day."""

    # with so many people on duty, shape (half hours, people + 1); convex
    late: Mapping[tuple[str, str], FloatArray]
    arrivals: Mapping[tuple[str, str], FloatArray]  # all who come, shape (half hours,)

    def build_carry_over_matrix(self, key: tuple[str, str]) -> FloatArray:
        """How much people on duty in each half hour count for who comes in one; shape (half hours, same)."""
        arrivals = self.arrivals[key]
        weights = np.zeros((len(arrivals), len(arrivals)))
        for at, (offset, weight) in product(range(len(arrivals)), _CARRY_OVER_WEIGHTS.items()):
            neighbour = min(max(at + offset, 0), len(arrivals) - 1)
            # Nobody queues from a time at which nobody comes.
            weights[at, neighbour if arrivals[neighbour] > 0 else at] += weight
        return weights

    def compute_attainable_targets(self, targets: Iterable[Target]) -> dict[tuple[str, str], float]:
        """Shares to be served in time; those that even plenty of people miss are what these reach."""
        shares = {target.touchpoint: target.share for target in targets}
        return {
            key: min(shares[key[0]], 0.995 - late.min(axis=1).sum() / self.arrivals[key].sum())
            for key, late in self.late.items()
            if self.arrivals[key].sum() > 0
        }


def measure_curves(
    simulate_rosters: RosterSimulator,
    group_settings: Mapping[str, Mapping[str, Any]],
    serving: ServingGroups,
    kinds: Sequence[RosterDayKind],
    targets: Sequence[Target],
    max_staff: int,
) -> StaffingCurves:
    """Simulate the map with plenty of people, then at several levels, and read the curves off.

    Parameters
    ----------
    group_settings : what the map says of each staff group, but for its roster.
    max_staff : with so many people nobody waits long.
    """

    def build_groups(duty: StaffOnDuty) -> dict[str, Any]:
        """Numbers of people as a map has them: ``count`` by day and time."""
        groups = {}
        for name, group in group_settings.items():
            # Days beside a week by date must not end with a queue that waits for its first morning.
            count: dict[str, Any] = {"every day": max(int(duty[name, kind.name].max()) for kind in kinds)}
            for kind in kinds:
                numbers = duty[name, kind.name].tolist()
                count[kind.name] = dict(zip(map(format_time, kind.slots), numbers, strict=True))
            groups[name] = {"count": count, **group}
        return groups

    ample_staff = {
        (name, kind.name): np.full(len(kind.slots), max_staff) for name in group_settings for kind in kinds
    }
    loads = _compute_offered_loads(simulate_rosters({"plenty": build_groups(ample_staff)}), kinds, serving)
    duties: dict[str, StaffOnDuty] = {}
    for level in STAFFING_LEVELS:
        duties[f"level {level}"] = duty = {}
        for key, load in loads.items():
            people = np.ceil(load + level * np.maximum(1.0, 0.4 * np.sqrt(load)) - 0.1)
            duty[key] = np.maximum(people, 1).astype(np.int64)
    steps = flag_steps_within_target(
        simulate_rosters({name: build_groups(duty) for name, duty in duties.items()}), kinds, targets
    )
    observed = [count_by_slot(steps.filter(option=name), kinds, serving) for name in duties]
    late, arrivals = {}, {}
    for key in observed[0]:
        people = np.array([count_on_duty(duty, serving[key[0]], key[1]) for duty in duties.values()])
        counts = np.array([level_counts[key] for level_counts in observed])
        arrivals[key] = counts[:, 0].mean(axis=0)
        half_hours = zip(people.T, counts[:, 1].T, arrivals[key], strict=True)
        late[key] = np.array(
            [_fit_convex_curve(*half_hour, int(people.max()) + 1) for half_hour in half_hours]
        )
    return StaffingCurves(late, arrivals)


def correct_curves(
    curves: StaffingCurves,
    observed: Mapping[tuple[str, str], FloatArray],
    duty: StaffOnDuty,
    serving: ServingGroups,
) -> StaffingCurves:
    """Curves that agree with what a roster showed, see `count_by_slot`: queues go on into the next half hour."""
    late = dict(curves.late)
    for key, curve in curves.late.items():
        if not all((group, key[1]) in duty for group in serving[key[0]]):
            continue
        staff_count = count_on_duty(duty, serving[key[0]], key[1])
        people = curves.build_carry_over_matrix(key) @ staff_count
        at = np.arange(curve.shape[1])
        expected = np.array([np.interp(n, at, row) for n, row in zip(people, curve, strict=True)])
        # Whoever passes by a greeting that nobody gives has no step, and was not served either.
        observed_late = np.where(staff_count, observed[key][1], curves.arrivals[key])
        # The half hours beside one say as much about it as it does itself.
        floor = 0.02 * max(float(curves.arrivals[key].mean()), 0.1)
        factor = np.clip((smooth(observed_late) + floor) / (smooth(expected) + floor), 0.25, 4)
        day_factor = np.clip((observed_late.sum() + floor) / (expected.sum() + floor), 0.25, 1)
        # Slowly down: the program would choose just those half hours that look good by luck. A day is surer.
        late[key] = curve * np.where(factor > 1, factor**0.8, factor**0.25 * day_factor**0.5)[:, None]
    return replace(curves, late=late)


def count_on_duty(duty: StaffOnDuty, groups: Iterable[str], kind: str) -> IntArray:
    """People of some groups together in each half hour."""
    return np.asarray(np.sum([duty[name, kind] for name in groups], axis=0))


def smooth(values: FloatArray) -> FloatArray:
    """Each value with a little of those beside it."""
    return np.convolve(np.pad(values, 1, mode="edge"), [0.125, 0.75, 0.125], mode="valid")


def flag_steps_within_target(
    steps: pl.DataFrame, kinds: Sequence[RosterDayKind], targets: Sequence[Target]
) -> pl.DataFrame:
    """Steps with a target: whether each customer was served in time, and the minute that decided it."""
    wait = pl.col("started_min") - pl.col("joined_min")
    return (
        _filter_queue_steps(steps, kinds)
        .join(pl.DataFrame(targets), on="touchpoint")
        .select(
            "option",
            "kind",
            "touchpoint",
            "replication",
            in_time=(wait <= pl.col("limit_min") + _ROUNDING_MIN).fill_null(value=False),
            decided_min=pl.col("joined_min") + pl.col("limit_min") / 2,
        )
    )


def count_by_slot(
    flagged_steps: pl.DataFrame, kinds: Sequence[RosterDayKind], touchpoints: Iterable[str]
) -> dict[tuple[str, str], FloatArray]:
    """Who comes on a mean day, and who of them waits too long; each of shape (2, half hours)."""
    replications = max(flagged_steps["replication"].n_unique(), 1)
    counts = {}
    for name, kind in product(touchpoints, kinds):
        steps, days = (
            flagged_steps.filter(touchpoint=name, kind=kind.name),
            max(len(kind.dates), 1) * replications,
        )
        places = np.searchsorted(kind.slots[1:], steps["decided_min"].to_numpy(), side="right")
        late = places[~steps["in_time"].to_numpy()]
        both = [np.bincount(slot_indices, minlength=len(kind.slots)) for slot_indices in (places, late)]
        counts[name, kind.name] = np.array(both) / days
    return counts


def _filter_queue_steps(steps: pl.DataFrame, kinds: Sequence[RosterDayKind]) -> pl.DataFrame:
    """Steps in which people may wait, on days that are judged, with their ``kind``."""
    days = [(day, kind.name) for kind in kinds for day in kind.dates]
    table = pl.DataFrame(days, schema=["date", "kind"], orient="row")
    return steps.filter(pl.col("queue").is_not_null()).join(table, on="date")


def _compute_offered_loads(
    steps: pl.DataFrame, kinds: Sequence[RosterDayKind], serving: ServingGroups
) -> dict[tuple[str, str], FloatArray]:
    """People busy on average about each half hour, by group and kind of day; groups share work equally."""
    served = _filter_queue_steps(steps, kinds).filter(pl.col("started_min").is_not_null())
    loads: dict[tuple[str, str], FloatArray] = {}
    for kind in kinds:
        slots, days = np.array(kind.slots), max(len(kind.dates), 1) * max(steps["replication"].n_unique(), 1)
        for point, groups in serving.items():
            part = served.filter(kind=kind.name, touchpoint=point)
            begun, ended = part["started_min"].to_numpy()[:, None], part["ended_min"].to_numpy()[:, None]
            busy = np.minimum(ended, slots + HALF_HOUR_MIN) - np.maximum(begun, slots)
            # Sums of floats may differ in their last bits from run to run; numbers of people must not.
            mean_busy = np.round(np.clip(busy, 0, None).sum(axis=0) / HALF_HOUR_MIN / days, 6)
            for name in groups:
                loads[name, kind.name] = loads.get((name, kind.name), 0.0) + mean_busy / len(groups)
    return {key: smooth(load) for key, load in loads.items()}


def _fit_convex_curve(people: IntArray, late: FloatArray, arrivals: float, max_staff: int) -> FloatArray:
    """Late customers of a half hour with 0 to ``max_staff`` people on duty, from what was seen with some.

    Convex from as many people on as are busy; with fewer it rises as steeply as it ever does. So it may say
    that more are late than come: whoever is missing now makes others wait later.
    """
    from scipy.optimize import isotonic_regression

    known: dict[int, list[float]] = {0: [arrivals]}
    for number, count in zip(people, late, strict=True):
        known.setdefault(int(number), []).append(float(count))
    numbers = sorted(known)
    falling = np.minimum.accumulate([np.mean(known[number]) for number in numbers])
    values, enough = (
        np.interp(np.arange(max_staff + 1), numbers, falling),
        int(people[STAFFING_LEVELS.index(0)]),
    )
    # With slopes that only rise it is the highest convex curve below these values.
    slopes = isotonic_regression(np.diff(values[enough:])).x
    curve = np.concatenate([values[: enough + 1], values[enough] + np.cumsum(slopes)])
    steepest = max(float((values[:-1] - values[1:]).max()), float(values[0]) / max(enough, 1))
    curve[:enough] = curve[enough] + steepest * (enough - np.arange(enough))
    return curve


_EXTRA_SHIFT_LENGTHS_MIN = (240, 480)
"""How long somebody more may be there; where the day is shorter, all day."""
_REPLICATIONS = 10
_MAX_MARKET_DAYS = 28


@dataclass(frozen=True)
class ExtraShift:
    """Hours of one more person."""

    group: str
    on: str  # days, as a map names them
    hours: Span  # of the day, in minutes after midnight
    late_per_hour: float  # customers a paid hour who wait too long or give up then, at what the group serves


def propose_extra_shifts(scenario: Scenario, option: Option, execution: Execution) -> Iterator[ExtraShift]:
    """When most customers of an option's only branch wait too long, by kind of day, group and length."""
    journey, targets = option.journey, resolve_targets(option.journey, (), scenario.target_wait_min)
    if not targets:
        return  # nobody can wait
    # A market's days go on for years.
    days = tuple(day for day in option.days if option.market is None or day.number < _MAX_MARKET_DAYS)
    kinds, serving = classify_days(journey, [day.date for day in days]), find_serving_groups(journey)
    today = scenario.with_options(
        "late hours", [replace(option, market=None, days=days)], {option.name: {}}, option.name
    ).overridden(_REPLICATIONS)
    flagged_steps = flag_steps_within_target(run_scenario(today, execution, steps=True).steps, kinds, targets)
    counts = count_by_slot(flagged_steps, kinds, serving)
    for kind in kinds:
        slots, opened, closed = np.array(kind.slots), kind.spans[0][0], kind.spans[-1][1]
        for group in sorted({group for groups in serving.values() for group in groups}):
            group_counts = [
                counts[point, kind.name][1] for point, groups in serving.items() if group in groups
            ]
            late = np.sum(group_counts, axis=0)
            for length in sorted({min(length, closed - opened) for length in _EXTRA_SHIFT_LENGTHS_MIN}):
                by_start = {
                    start: float(late[(start <= slots) & (slots < start + length)].sum())
                    for start in (*range(opened, closed - length, HALF_HOUR_MIN), closed - length)
                }
                start = max(by_start, key=by_start.__getitem__)
                if by_start[start]:
                    yield ExtraShift(group, kind.name, (start, start + length), by_start[start] / length * 60)
