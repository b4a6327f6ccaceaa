"""What was measured at touchpoints beside what the map gives, and which number of the map would explain it.

Each explanation changes one number and leaves all others: how long a service takes there, how many customers
come, or how many people are on duty. It is found by simulating the map's days again under the same luck: a
formula would be a second model, to be told of every rule.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cache, lru_cache

import numpy as np

from journeysim.branch.model.day_plan import OpenDay, compute_expected_arrivals, list_open_days
from journeysim.branch.simulate import simulate_replication
from journeysim.errors import InputError
from journeysim.identity_key import IdentityKey
from journeysim.journey import Distribution, Journey, scale_distribution
from journeysim.units import REFERENCE_MONDAY

_SERVICE_LEVEL_METRIC, _SERVICE_TIME_METRIC = "wait_within_target_fraction", "service_mean_min"
_OPEN_DAYS_PER_MONTH = 20
"""Open days of a month, in which such numbers are measured."""
_MIN_DAYS, _TARGET_VISITS = 5, 10_000
"""Where more come in a month, fewer days say as much."""
_BASELINE_MONTHS, _TRIAL_MONTHS = 8, 3
"""Months of the map, and of each change that is tried."""
_CONFIDENCE = 0.95
_MAX_FACTOR = 3.0
"""Assumption: nobody is wrong by more than that about services or customers without knowing it."""
_ROOT_TOLERANCE, _MAX_TRIALS = 0.01, 8
_MAX_STAFF_CHANGE, _STAFF_FIT_TOLERANCE = 3, 0.25
"""People come whole, so what they explain may be off by that share of what was measured."""


class MeasuredQuantity(StrEnum):
    """What is measured, such that more work makes it more."""

    WAIT = "wait_mean_min"
    ABANDONED = "reneged_fraction"
    LATE = "not served within a time"


@dataclass(frozen=True)
class TouchpointMeasurement:
    """A number that somebody measured."""

    touchpoint: str  # where
    quantity: MeasuredQuantity  # what
    value: float  # in minutes, or a share
    within_min: float = 1.0  # minutes beyond which a customer is late


@dataclass(frozen=True)
class GapExplanation:
    """One number of the map that would have to be wrong."""

    parameter: str  # ``service`` in minutes, ``customers`` as a factor, or ``people`` in a staff group
    # before, after: as the map has it, and as it would have to be; of people, how many more there would
    # be
    before: float
    after: float
    value: float  # of the measured number then
    group: str = ""  # the staff group; empty for the others


@dataclass(frozen=True)
class MeasurementComparison:
    """The map's number beside a measured one."""

    measurement: TouchpointMeasurement  # as it was measured
    simulated: float  # in the map's mean month; NaN where nobody comes there
    # low, high: between which 95% of the map's months lie
    low: float
    high: float
    # the most usual mistake first; none where the difference may be chance
    explanations: tuple[GapExplanation, ...] = ()

    @property
    def is_consistent(self) -> bool:
        """Whether a month of the map may well have the measured number."""
        return self.low <= self.measurement.value <= self.high


def compare_with_measurements(journey: Journey) -> tuple[MeasurementComparison, ...]:
    """Compare a map with all that was measured, in the order in which it stands there."""
    return _compare_with_measurements(IdentityKey(journey)) if journey.measured else ()


@lru_cache(maxsize=16)
def _compare_with_measurements(key: IdentityKey) -> tuple[MeasurementComparison, ...]:
    journey: Journey = key.objects[0]
    month = list_open_days(
        journey, REFERENCE_MONDAY, _OPEN_DAYS_PER_MONTH if journey.arrivals.recorded is None else None
    )
    visits = sum(compute_expected_arrivals(journey, day.date) for day in month)
    days = month[: max(round(len(month) * _TARGET_VISITS / max(visits, _TARGET_VISITS)), _MIN_DAYS)]
    return tuple(
        _compare_measurement(journey, measurement, days, len(days) / len(month))
        for measurement in _iter_measurements(journey)
    )


def _iter_measurements(journey: Journey) -> Iterator[TouchpointMeasurement]:
    for touchpoint, measured in journey.measured.items():
        if measured.wait_min is not None:
            yield TouchpointMeasurement(touchpoint, MeasuredQuantity.WAIT, measured.wait_min)
        if measured.served is not None:
            yield TouchpointMeasurement(
                touchpoint, MeasuredQuantity.LATE, 1 - measured.served.share, measured.served.within_min
            )
        if measured.gave_up is not None:
            yield TouchpointMeasurement(touchpoint, MeasuredQuantity.ABANDONED, measured.gave_up)


def _compare_measurement(
    journey: Journey, measurement: TouchpointMeasurement, days: Sequence[OpenDay], month_fraction: float
) -> MeasurementComparison:
    """Compare a number with the map's, and explain it where it is not chance.

    Parameters
    ----------
    days, month_fraction : simulated in place of a whole month, and their part of it.
    """
    from scipy import special  # it loads slowly, and few maps have measured numbers

    baseline = _simulate_months(journey, measurement, days, _BASELINE_MONTHS)
    values = np.array([month.get(measurement.quantity, math.nan) for month in baseline])
    mean = float(values.mean())
    quantile = float(special.stdtrit(len(baseline) - 1, (1 + _CONFIDENCE) / 2))
    half_width = quantile * float(values.std(ddof=1)) * math.sqrt(month_fraction + 1 / len(baseline))
    comparison = MeasurementComparison(measurement, mean, max(mean - half_width, 0.0), mean + half_width)
    if comparison.is_consistent or math.isnan(mean):
        return comparison
    # Under the same luck a change is known better than what it starts from.
    correction = mean - float(values[:_TRIAL_MONTHS].mean())

    def evaluate(changed: Journey) -> float:
        tried = [
            month[measurement.quantity]
            for month in _simulate_months(changed, measurement, days, _TRIAL_MONTHS)
        ]
        return float(np.mean(tried)) + correction

    touchpoint, measured = measurement.touchpoint, measurement.value
    service_min = float(np.mean([month[_SERVICE_TIME_METRIC] for month in baseline]))
    service = _solve_factor(
        lambda factor: evaluate(_scale_service_time(journey, touchpoint, factor)), mean, measured
    )
    customers = _solve_factor(lambda factor: evaluate(_scale_arrivals(journey, factor)), mean, measured)
    explanations = (
        None if service is None else GapExplanation("service", service_min, service * service_min, measured),
        None if customers is None else GapExplanation("customers", 1.0, customers, measured),
        _explain_by_staffing(journey, touchpoint, evaluate, mean, measured),
    )
    return replace(comparison, explanations=tuple(each for each in explanations if each is not None))


def _simulate_months(
    journey: Journey, measurement: TouchpointMeasurement, days: Sequence[OpenDay], months: int
) -> list[dict[str, float]]:
    """Metrics of a number's touchpoint in some months, each under luck of its own."""
    by_month = []
    for month in range(months):
        simulated = simulate_replication(
            journey, days, seed=0, replication=month, target_wait_min=measurement.within_min
        )
        scope_key = ("touchpoint", measurement.touchpoint)
        metrics = {
            each.metric: each.value for each in simulated.metrics if (each.scope, each.name) == scope_key
        }
        by_month.append({**metrics, MeasuredQuantity.LATE: 1 - metrics.get(_SERVICE_LEVEL_METRIC, math.nan)})
    return by_month


def _solve_factor(evaluate: Callable[[float], float], baseline: float, measured: float) -> float | None:
    """The factor with which a number of the map gives what was measured; None without any that is plausible.

    Parameters
    ----------
    evaluate : the measured number of the map with a factor; it grows with that.
    baseline : the same with the factor 1.
    """
    from scipy import optimize

    @cache
    def gap(exponent: float) -> float:
        return (evaluate(math.exp(exponent)) if exponent else baseline) - measured

    furthest = math.copysign(math.log(_MAX_FACTOR), measured - baseline)
    if not gap(0.0) * gap(furthest) < 0:
        return None
    root = optimize.brentq(gap, 0.0, furthest, xtol=_ROOT_TOLERANCE, maxiter=_MAX_TRIALS, disp=False)
    return math.exp(root)


def _scale_service_time(journey: Journey, touchpoint: str, factor: float) -> Journey:
    point, data = journey.touchpoints[touchpoint], journey.document.data["touchpoints"][touchpoint]
    try:
        service = Distribution.model_validate(scale_distribution(point.service, data["service"], factor))
    except ValueError:  # a file with more values than a map may hold: they stay as they are
        return journey
    points = {**journey.touchpoints, touchpoint: point.model_copy(update={"service": service})}
    return journey.model_copy(update={"touchpoints": points})


def _scale_arrivals(journey: Journey, factor: float) -> Journey:
    arrivals = journey.arrivals.model_copy(update={"scale": journey.arrivals.scale * factor})
    return journey.model_copy(update={"arrivals": arrivals})


def _explain_by_staffing(
    journey: Journey, touchpoint: str, evaluate: Callable[[Journey], float], baseline: float, measured: float
) -> GapExplanation | None:
    """How many more or fewer people in the first group there come nearest to what was measured, if any."""
    groups = journey.groups_serving(journey.lines_of(journey.touchpoints[touchpoint]))
    nearest, step = baseline, -1 if measured > baseline else 1
    best = None
    for staff_change in range(step, step * (_MAX_STAFF_CHANGE + 1), step):
        try:
            change = staff_change if staff_change < 0 else f"+{staff_change}"
            changed = journey.patched({f'staff."{groups[0]}".count': change})
        except InputError:
            break
        if not changed.counts_on_duty(groups[0]):
            break
        trial_value = evaluate(changed)
        if abs(trial_value - measured) < abs(nearest - measured):
            nearest, best = trial_value, GapExplanation("people", 0, staff_change, trial_value, groups[0])
        if (trial_value - measured) * (baseline - measured) <= 0:
            break
    return best if abs(nearest - measured) <= _STAFF_FIT_TOLERANCE * measured else None
