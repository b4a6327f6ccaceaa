"""Assessment of a backtest: how close the simulation came, and whether the map is valid for what-ifs.

A map is valid if its mean wait is within 10% of the records, and its hourly waits are within 20% or within
what chance explains. It needs a refit if it meets these criteria only when service times are scaled to those
of the test days. This case is separate because past data cannot predict drift in service times, and a 5%
change in them changes waits by 20%. A map is invalid only if chance cannot explain the errors.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from enum import StrEnum
from functools import cached_property

import numpy as np
from scipy.special import stdtrit

from journeysim.calibration.validation.backtest import CUSTOMERS, GAVE_UP, WAIT_S, BackTest
from journeysim.journey.yaml.scalars import Trust
from journeysim.language import gettext_noop
from journeysim.statistics import Estimate, ratio_of_means
from journeysim.utils.units import FloatArray

MAX_RELATIVE_ERROR = 0.1
"""Largest relative error of a mean at which a map counts as accurate."""
BENCHMARK_NAMES = (gettext_noop("a simple formula (Erlang A)"), gettext_noop("repeating the previous month"))


def by_row(sums: FloatArray, which: int) -> FloatArray:
    """Divide totals, such as waiting time, by the number of customers.

    A row without customers gives NaN.
    """
    count = sums[CUSTOMERS]
    means: FloatArray = np.full(count.shape, math.nan)
    np.divide(sums[which], count, out=means, where=count > 0)
    return means


def over_days(sums: FloatArray, which: int) -> Estimate:
    """Estimate the mean wait or abandonment rate, with a confidence interval, from daily totals.

    The totals have shape (3, days).
    """
    has_arrivals = sums[CUSTOMERS] > 0
    return ratio_of_means(sums[which][has_arrivals], sums[CUSTOMERS][has_arrivals])


def jackknife_relative_error(simulated: FloatArray, observed: FloatArray) -> Estimate:
    """Return the relative error of a simulated mean, with a confidence interval.

    Parameters
    ----------
    simulated, observed : each day's number of customers and total of the measure, of shape (2, days).

    References
    ----------
    Efron & Tibshirani (1993), An introduction to the bootstrap, chapter 11 (the jackknife).
    """

    def ratio(one: FloatArray, other: FloatArray) -> FloatArray:
        return np.asarray(one[1] / one[0] / (other[1] / other[0]) - 1)

    days = observed.shape[1]
    # If leaving out a day makes the mean undefined, the interval is NaN.
    with np.errstate(divide="ignore", invalid="ignore"):
        mean = float(ratio(simulated.sum(axis=1), observed.sum(axis=1)))
        leave_one_out = ratio(*(sums.sum(axis=1, keepdims=True) - sums for sums in (simulated, observed)))
        half = float(stdtrit(days - 1, 0.975)) * math.sqrt((days - 1) * float(leave_one_out.var()))
    return Estimate(mean, mean - half, mean + half, days)


@dataclass(frozen=True)
class Closeness:
    """The accuracy of a simulation's mean wait or abandonment rate, compared with a log.

    Parameters
    ----------
    observed, simulated : the measure over all days, in seconds or as a share.
    off_by : the relative error, with its 95% confidence interval over days.
    errors : mean absolute hourly error, weighted by customers, of the map and then of each of
        `BENCHMARK_NAMES`. The last is NaN if there is no previous month.
    """

    observed: float
    simulated: float
    off_by: Estimate
    errors: tuple[float, float, float]

    @classmethod
    def of(cls, test: BackTest, which: int, simulated: FloatArray | None = None) -> Closeness:
        """Compute how closely a simulation matches a recorded statistic, such as the mean wait.

        If ``simulated`` is given, those sums replace the backtest's own.
        """
        own = test.simulated if simulated is None else simulated
        predictions = (own.sum(axis=(1, 3)), test.erlang.sum(axis=1), test.before)
        truth = by_row(test.observed.sum(axis=(1, 3)), which)
        weight = test.observed[CUSTOMERS].sum(axis=(0, 2))
        errors = []
        for prediction in predictions:
            gaps = (
                np.full(truth.size, math.nan)
                if prediction is None
                else np.abs(by_row(prediction, which) - truth)
            )
            known = ~np.isnan(gaps) & (weight > 0)
            errors.append(float(np.average(gaps[known], weights=weight[known])) if known.any() else math.nan)
        days = [totals[[CUSTOMERS, which]].sum(axis=(2, 3)) for totals in (own, test.observed)]
        mean, observed = (float(totals[1].sum() / totals[0].sum()) for totals in days)
        return cls(observed, mean, jackknife_relative_error(*days), (errors[0], errors[1], errors[2]))

    @property
    def is_within(self) -> bool:
        """Whether the simulated value is within 10% of the observed value."""
        return abs(self.off_by.mean) <= MAX_RELATIVE_ERROR

    @property
    def closer_rivals(self) -> tuple[str, ...]:
        """The names of the simple forecasting methods that match the log at least as well as the simulation.

        Accuracy is compared by hour.
        """
        own, *others = self.errors
        return tuple(name for name, error in zip(BENCHMARK_NAMES, others, strict=True) if error <= own)


_MAX_HALF_WIDTH = 0.3
"""Largest half-width of the error's 95% confidence interval at which a test is informative."""
_MAX_HOURLY_ERROR = 0.2
"""Mean hourly error, relative to the mean wait, that is always accepted."""
_Z_THRESHOLD = 3
"""Minimum z-score at which the hourly errors are statistically significant."""
_FIT_ERROR_FACTOR = math.sqrt(2)
"""Factor that widens an interval over days to include the sampling error of the days used in the fit."""
_MULTIPLE_TESTING_FACTOR = 1.5
"""Widens a test from 2 to 3 standard deviations, so that none of a bank's many maps fails by chance."""
_NO_QUEUE_THRESHOLD, _OTHER_WORK_THRESHOLD = 0.8, 0.3
"""Idle-server wait ratios (see `IdleServerWaits`) that indicate no real queue, and other work by staff. Three
hospitals gave 0.83 to 1.05, other work gave 0.34 to 0.52, and pauses and unplanned breaks gave 0.1 to
0.23.
"""
_MAX_SERVICE_DRIFT = 0.05
"""Largest relative change in service times at which a map fitted across the change is still accurate."""
_OUT_OF_TURN_THRESHOLD = 0.05
"""Difference in the share of out-of-turn calls above which the queue discipline differs from the map's."""
_NEGLIGIBLE_WAIT_S = 1.0
"""Mean wait below which there is almost no queueing, so that waits say nothing about staffing."""
_MAX_LISTED_HOURS = 3


def classify_trust(is_fit: bool | None, free_ratio: float, wait_s: float) -> Trust:
    """Rate how far a journey map can be trusted, based on its validation against a log.

    The rating depends on the backtest result and the nature of the recorded waits.

    Parameters
    ----------
    is_fit : whether the map proved valid for what-ifs on held-out days, or None if the test was inconclusive.
    free_ratio : the idle-server wait ratio of the records; see `IdleServerWaits`.
    wait_s : the recorded mean wait, or NaN if waits were not recorded.
    """
    if wait_s < _NEGLIGIBLE_WAIT_S:
        return "nobody-waited"
    if free_ratio >= _NO_QUEUE_THRESHOLD:
        return "no-queue"
    if is_fit is False:
        return "today"
    if free_ratio >= _OTHER_WORK_THRESHOLD:
        return "other-work"
    return "too-few-days" if is_fit is None else "what-ifs"


class MapFitness(StrEnum):
    """The conclusion on whether a journey map is accurate enough for what-if analysis.

    The map is valid, valid after a refit or invalid, or the test is inconclusive.
    """

    FIT = "what-ifs"
    AGAIN = "what-ifs once made again"
    UNFIT = "no what-ifs"
    TOO_FEW = "too few days to tell"


class ValidityScope(StrEnum):
    """The kinds of planning question that a validated journey map can answer."""

    BOTH = "waits and giving up"
    WAITS = "waits"
    WAITS_ONLY = "waits only"
    GIVING_UP = "giving up only"
    WORK_AND_TIME = "work and time"
    WORK = "work only"
    TIME = "time only"
    NEITHER = "neither"


@dataclass(frozen=True)
class BacktestAssessment:
    """An assessment of how well a journey map reproduces a branch's recorded queues.

    The records are tickets or queue display snapshots. `Verdict` adds the wording.
    """

    test: BackTest

    @cached_property
    def wait(self) -> Closeness:
        """The comparison of the simulated and recorded mean wait, in seconds."""
        return Closeness.of(self.test, WAIT_S)

    @cached_property
    def gave_up(self) -> Closeness:
        """The comparison of the simulated and recorded abandonment rate."""
        return Closeness.of(self.test, GAVE_UP)

    @cached_property
    def _wait_at_observed_pace(self) -> Closeness:
        """The accuracy of the simulated mean wait, given the actual service speed.

        Service times are scaled to those of the test days.
        """
        return Closeness.of(self.test, WAIT_S, self.test.at_own_level)

    @cached_property
    def verdict(self) -> MapFitness:
        """The conclusion on whether the journey map is accurate enough for what-if analysis."""
        if self._has_negligible_waits:
            return MapFitness.FIT
        if self._has_non_queue_waits:
            return MapFitness.UNFIT
        if self.test.changes or self.test.missing_rules:
            return MapFitness.AGAIN
        error = self.wait.off_by
        # A wide interval can still show that the error is too large. A single day has no interval at all.
        if not (
            error.half_width <= _MAX_HALF_WIDTH
            or error.low > MAX_RELATIVE_ERROR
            or error.high < -MAX_RELATIVE_ERROR
        ):
            return MapFitness.TOO_FEW
        if self._is_close(self.wait, self.test.simulated):
            return MapFitness.FIT
        is_closer = abs(error.mean) - abs(self._wait_at_observed_pace.off_by.mean) > MAX_RELATIVE_ERROR / 2
        if is_closer and self._is_close(self._wait_at_observed_pace, self.test.at_own_level):
            return MapFitness.AGAIN
        too_few = self._is_inconclusive and not self.wait.is_within and not self._is_out_of_turn
        return MapFitness.TOO_FEW if too_few else MapFitness.UNFIT

    @property
    def _has_negligible_waits(self) -> bool:
        """Whether the mean wait is negligible both in the records and in the simulation."""
        return not self.test.of_displays and max(self.wait.observed, self.wait.simulated) < _NEGLIGIBLE_WAIT_S

    @property
    def _has_non_queue_waits(self) -> bool:
        """Whether customers waited about as long when a server was idle as when all were busy."""
        return self.test.free_ratio >= _NO_QUEUE_THRESHOLD

    @property
    def _is_out_of_turn(self) -> bool:
        """Whether customers were served in a different order than the journey map predicts."""
        observed, simulated = self.test.out_of_turn
        return abs(observed - simulated) > _OUT_OF_TURN_THRESHOLD

    def _is_close(self, wait: Closeness, simulated: FloatArray) -> bool:
        """Return whether simulated waits are close to the recorded waits, both overall and by hour."""
        by_hour = wait.errors[0] <= _MAX_HOURLY_ERROR * wait.observed
        return wait.is_within and (by_hour or not _is_hourly_error_significant(self.test.observed, simulated))

    @property
    def _is_inconclusive(self) -> bool:
        """Whether random variation could explain an inaccurate simulated mean wait."""
        error = self.wait.off_by
        return (
            abs(error.mean) - _MULTIPLE_TESTING_FACTOR * _FIT_ERROR_FACTOR * error.half_width
            < MAX_RELATIVE_ERROR
        )

    def fits(self, *, again: bool = False) -> bool | None:
        """Return whether the journey map is accurate enough for what-if analysis, or None if unclear.

        If ``again`` is true, the answer is for the map after a refit that includes the test days.
        """
        if self.verdict is MapFitness.TOO_FEW:
            return None
        if self.verdict is not MapFitness.AGAIN or self.test.missing_rules:
            return self.verdict is MapFitness.FIT
        # A map refitted to all days reflects only about half of the change, so the drift must be small.
        is_fixed_by_refit = again and abs(self.test.service_level - 1) <= _MAX_SERVICE_DRIFT
        return is_fixed_by_refit or (None if self._is_inconclusive else False)

    @property
    def trust(self) -> Trust:
        """The rating of how far the journey map can be trusted, based on its validation."""
        wait_s = math.nan if self.test.of_displays else self.wait.observed
        return classify_trust(self.fits(), self.test.free_ratio, wait_s)

    @cached_property
    def worst_hours(self) -> tuple[int, ...]:
        """The hours in which simulated and observed total waits differ most, worst first."""
        worst = np.argsort(-self._hourly_errors, kind="stable")[:_MAX_LISTED_HOURS]
        return tuple(int(hour) for hour in worst if self._hourly_errors[hour] > 0)

    @property
    def worst_share(self) -> float:
        """The share of the error in simulated waits that comes from the worst hours."""
        return float(self._hourly_errors[list(self.worst_hours)].sum() / max(self._hourly_errors.sum(), 1e-9))

    @cached_property
    def _hourly_errors(self) -> FloatArray:
        """The absolute difference between simulated and recorded total waits for each hour of the day.

        The waits are summed over all days. The shape is (hours,).
        """
        error = self.test.simulated[WAIT_S] - self.test.observed[WAIT_S]
        return np.asarray(np.abs(error.sum(axis=(0, 2))))


def _is_hourly_error_significant(observed: FloatArray, simulated: FloatArray) -> bool:
    """Return whether simulated and observed hourly waits differ significantly.

    Assumption: the hourly errors are normal and independent, so their expected absolute size is known.
    """
    (count, waited), (_, simulated_wait) = (totals[:2].sum(axis=3) for totals in (observed, simulated))
    customers, days = count.sum(axis=0), count.shape[0]
    gaps = (simulated_wait - waited).sum(axis=0) / np.maximum(customers, 1)
    residuals = simulated_wait - waited - gaps * count
    errors = np.sqrt((residuals**2).sum(axis=0) * days / max(days - 1, 1)) / np.maximum(customers, 1)
    errors *= _FIT_ERROR_FACTOR
    weights = customers / customers.sum()
    expected, spread = weights @ errors * math.sqrt(2 / math.pi), weights**2 @ errors**2 * (1 - 2 / math.pi)
    return bool(weights @ np.abs(gaps) > expected + _Z_THRESHOLD * math.sqrt(spread))
