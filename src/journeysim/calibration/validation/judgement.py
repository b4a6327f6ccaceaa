"""How close simulated days come to recorded ones, and whether the map can be trusted with what-ifs.

A map is fit if the mean wait is off by a tenth at most, and the waits by the hour by no more than a fifth or
than chance explains. It is fit once it is made again if that holds with services as long as on these days: no
window of the past foretells their length, and 5% of it is 20% of the wait. It is unfit only if neither is
chance.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from enum import StrEnum
from functools import cached_property

import numpy as np
from scipy.special import stdtrit

from journeysim.calibration.validation.backtest import CUSTOMERS, GAVE_UP, WAIT_S, BackTest
from journeysim.journey import Trust
from journeysim.language import gettext_noop
from journeysim.statistics import Estimate, ratio_of_means
from journeysim.units import FloatArray

MAX_RELATIVE_ERROR = 0.1
"""Relative error of a mean up to which a map is close."""
BENCHMARK_NAMES = (gettext_noop("a simple formula (Erlang A)"), gettext_noop("repeating the month before"))


def by_row(sums: FloatArray, which: int) -> FloatArray:
    """Mean wait or share who gave up in each row of some sums; NaN where nobody came."""
    count = sums[CUSTOMERS]
    return np.asarray(np.divide(sums[which], count, out=np.full(count.shape, math.nan), where=count > 0))


def over_days(sums: FloatArray, which: int) -> Estimate:
    """Mean wait or share who gave up, with its interval over days, from sums of shape (3, days)."""
    has_arrivals = sums[CUSTOMERS] > 0
    return ratio_of_means(sums[which][has_arrivals], sums[CUSTOMERS][has_arrivals])


def jackknife_relative_error(simulated: FloatArray, observed: FloatArray) -> Estimate:
    """Ratio of two means, less 1, and its interval by leaving out each day in turn.

    Parameters
    ----------
    simulated, observed : shape (2, days), customers and the sum over them.

    References
    ----------
    Efron & Tibshirani (1993), An introduction to the bootstrap, chapter 11 (the jackknife).
    """

    def ratio(one: FloatArray, other: FloatArray) -> FloatArray:
        return np.asarray(one[1] / one[0] / (other[1] / other[0]) - 1)

    days = observed.shape[1]
    # What has no mean without one of the days has no interval.
    with np.errstate(divide="ignore", invalid="ignore"):
        mean = float(ratio(simulated.sum(axis=1), observed.sum(axis=1)))
        leave_one_out = ratio(*(sums.sum(axis=1, keepdims=True) - sums for sums in (simulated, observed)))
        half = float(stdtrit(days - 1, 0.975)) * math.sqrt((days - 1) * float(leave_one_out.var()))
    return Estimate(mean, mean - half, mean + half, days)


@dataclass(frozen=True)
class Closeness:
    """How close a map is to one recorded value: the mean wait, or the share who gave up.

    Parameters
    ----------
    observed, simulated : over all days; seconds, or a share.
    off_by : simulated over observed, less 1, with its 95% interval over days.
    errors : mean absolute error by the hour, hours counting by their customers: of the map, then of each of
        `BENCHMARK_NAMES`; NaN where there is no month before.
    """

    observed: float
    simulated: float
    off_by: Estimate
    errors: tuple[float, float, float]

    @classmethod
    def of(cls, test: BackTest, which: int, simulated: FloatArray | None = None) -> Closeness:
        """How close the back test comes in one of its sums; ``simulated`` may stand in for its own."""
        own = test.simulated if simulated is None else simulated
        predictions = (own.sum(axis=(1, 3)), test.erlang.sum(axis=1), test.before)
        truth, weight = (
            by_row(test.observed.sum(axis=(1, 3)), which),
            test.observed[CUSTOMERS].sum(axis=(0, 2)),
        )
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
        """Whether it is off by a tenth at most."""
        return abs(self.off_by.mean) <= MAX_RELATIVE_ERROR

    @property
    def closer_rivals(self) -> tuple[str, ...]:
        """Rivals that come as close by the hour."""
        own, *others = self.errors
        return tuple(name for name, error in zip(BENCHMARK_NAMES, others, strict=True) if error <= own)


_MAX_HALF_WIDTH = 0.3
"""Half-width of the 95% interval of the error up to which the days tell anything."""
_MAX_HOURLY_ERROR = 0.2
"""Mean error of the waits by the hour, over the mean wait, up to which it decides nothing."""
_Z_THRESHOLD = 3
"""Standard deviations from which on an error by the hour is beyond chance."""
_FIT_ERROR_FACTOR = math.sqrt(2)
"""By so much an interval over days is too narrow: the map comes from days that had their luck as well."""
_MULTIPLE_TESTING_FACTOR = 1.5
"""From two standard deviations to three: a bank tests dozens of maps a month, and luck calls off none."""
_NO_QUEUE_THRESHOLD, _OTHER_WORK_THRESHOLD = 0.8, 0.3
"""Ratios of waits (see `IdleServerWaits`) from which on they are no queue, and people do other work as well.
Three hospitals have 0.83 to 1.05, other work 0.34 to 0.52, pauses and unplanned breaks 0.1 to 0.23.
"""
_MAX_SERVICE_DRIFT = 0.05
"""Relative change of the length of services up to which a map of the days before and after it is right."""
_OUT_OF_TURN_THRESHOLD = 0.05
"""Difference in the share who are called before others from which on the order in the line is another one."""
_NEGLIGIBLE_WAIT_S = 1.0
"""Mean wait below which hardly anybody waits, so that waits do not tell how many were on duty."""
_MAX_LISTED_HOURS = 3


def classify_trust(is_fit: bool | None, free_ratio: float, wait_s: float) -> Trust:
    """How far a map can be trusted.

    Parameters
    ----------
    is_fit : whether it is fit for what-ifs, by days that it had not seen; None where these do not tell.
    free_ratio : of recorded waits; see `IdleServerWaits`.
    wait_s : recorded mean; NaN where nobody noted waits.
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
    """Whether a map can be trusted with what-ifs."""

    FIT = "what-ifs"
    AGAIN = "what-ifs once made again"
    UNFIT = "no what-ifs"
    TOO_FEW = "too few days to tell"


class ValidityScope(StrEnum):
    """Questions for which a map can be trusted."""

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
    """What a back test on tickets or displays tells of the map; `Verdict` puts it into words."""

    test: BackTest

    @cached_property
    def wait(self) -> Closeness:
        """How close the mean wait is, seconds."""
        return Closeness.of(self.test, WAIT_S)

    @cached_property
    def gave_up(self) -> Closeness:
        """How close the share who gave up is."""
        return Closeness.of(self.test, GAVE_UP)

    @cached_property
    def _wait_at_observed_pace(self) -> Closeness:
        """How close the mean wait would be with services as long as on these days."""
        return Closeness.of(self.test, WAIT_S, self.test.at_own_level)

    @cached_property
    def verdict(self) -> MapFitness:
        """Whether the map can be trusted with what-ifs."""
        if self._has_negligible_waits:
            return MapFitness.FIT
        if self._has_non_queue_waits:
            return MapFitness.UNFIT
        if self.test.changes:
            return MapFitness.AGAIN
        error = self.wait.off_by
        # Days that tell little of how far it is off may still tell that it is; a single one tells nothing.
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
        """Whether hardly anybody waits, on these days and in the map."""
        return not self.test.of_displays and max(self.wait.observed, self.wait.simulated) < _NEGLIGIBLE_WAIT_S

    @property
    def _has_non_queue_waits(self) -> bool:
        """Whether people waited just as long when somebody was free."""
        return self.test.free_ratio >= _NO_QUEUE_THRESHOLD

    @property
    def _is_out_of_turn(self) -> bool:
        """Whether people are called in another order than in the map."""
        observed, simulated = self.test.out_of_turn
        return abs(observed - simulated) > _OUT_OF_TURN_THRESHOLD

    def _is_close(self, wait: Closeness, simulated: FloatArray) -> bool:
        """Whether simulated waits are near those that happened, over all days and by the hour."""
        by_hour = wait.errors[0] <= _MAX_HOURLY_ERROR * wait.observed
        return wait.is_within and (by_hour or not _is_hourly_error_significant(self.test.observed, simulated))

    @property
    def _is_inconclusive(self) -> bool:
        """Whether the days are too few to tell that the mean wait is off by more than a tenth."""
        error = self.wait.off_by
        return (
            abs(error.mean) - _MULTIPLE_TESTING_FACTOR * _FIT_ERROR_FACTOR * error.half_width
            < MAX_RELATIVE_ERROR
        )

    def fits(self, *, again: bool = False) -> bool | None:
        """Whether the map is fit for what-ifs, or is once it is made again; None: the days do not tell."""
        if self.verdict is MapFitness.TOO_FEW:
            return None
        if self.verdict is not MapFitness.AGAIN:
            return self.verdict is MapFitness.FIT
        # Made of all days, it has about half of what these changed.
        is_fixed_by_refit = again and abs(self.test.service_level - 1) <= _MAX_SERVICE_DRIFT
        return is_fixed_by_refit or (None if self._is_inconclusive else False)

    @property
    def trust(self) -> Trust:
        """How far the map can be trusted."""
        wait_s = math.nan if self.test.of_displays else self.wait.observed
        return classify_trust(self.fits(), self.test.free_ratio, wait_s)

    @cached_property
    def worst_hours(self) -> tuple[int, ...]:
        """Hours of the day whose waits, over all days, add most to the error; the worst first."""
        worst = np.argsort(-self._hourly_errors, kind="stable")[:_MAX_LISTED_HOURS]
        return tuple(int(hour) for hour in worst if self._hourly_errors[hour] > 0)

    @property
    def worst_share(self) -> float:
        """Part of the error that these hours make up."""
        return float(self._hourly_errors[list(self.worst_hours)].sum() / max(self._hourly_errors.sum(), 1e-9))

    @cached_property
    def _hourly_errors(self) -> FloatArray:
        """Shape (hours,), by how much the total wait of all days is off."""
        error = self.test.simulated[WAIT_S] - self.test.observed[WAIT_S]
        return np.asarray(np.abs(error.sum(axis=(0, 2))))


def _is_hourly_error_significant(observed: FloatArray, simulated: FloatArray) -> bool:
    """Whether mean waits by the hour are further from those simulated than the spread of days explains.

    Assumption: errors of the hours are normal and independent, so that their mean size is known.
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
