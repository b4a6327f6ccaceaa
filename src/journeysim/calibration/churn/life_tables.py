"""The life table: the one form to which every table of customers is converted before it is fitted."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.utils.units import BoolArray, FloatArray

_MAX_MONTHLY_HAZARD = 1.0


@dataclass(frozen=True)
class LifeTable:
    """Counts of the customers in one group who entered each interval of time, and who left during it.

    Times are in months since joining the bank or, for totals by period, in calendar months. The arrays have
    the shape (intervals,).
    """

    name: str  # name of the cohort or the file
    start: FloatArray
    end: FloatArray
    at_risk: FloatArray  # all above 0
    lost: FloatArray
    has_counts: bool = True  # False for shares or percentages, which say nothing about precision
    segment: str = ""
    remaining: float = 0.0  # customers at the end of observation

    @classmethod
    def from_spells(
        cls,
        name: str,
        entry: FloatArray,
        exit_: FloatArray,
        has_left: BoolArray,
        count: FloatArray,
        *,
        step: float,
        segment: str = "",
    ) -> LifeTable:
        """Count customers in intervals of ``step`` months, from their ages at entry and at exit or censoring.

        This is the actuarial method: a customer who is observed for part of an interval counts for that part,
        and one who leaves counts until the interval ends.
        """
        begin = np.round(entry / step, 9)
        end = np.round(exit_ / step, 9)
        end = np.where(has_left, np.maximum(np.ceil(end), 1), end)
        count = count * (end > begin)
        last: float = max(end.max(), begin.max())
        size = int(last) + 1

        def sum_time_before(ages: FloatArray) -> FloatArray:
            """Return the time that customers would spend in each interval between age 0 and ``ages``."""
            last = ages.astype(np.int64)
            beyond = count.sum() - np.cumsum(np.bincount(last, count, size))
            return np.asarray(beyond + np.bincount(last, count * (ages - last), size))

        lost = np.bincount(end[has_left].astype(np.int64) - 1, count[has_left], size).astype(np.float64)
        at_risk = np.maximum(np.round(sum_time_before(end) - sum_time_before(begin), 6), lost)
        seen = np.flatnonzero(at_risk > 0)
        start, remaining = seen.astype(np.float64) * step, float(count[~has_left].sum())
        return cls(name, start, start + step, at_risk[seen], lost[seen], True, segment, remaining)

    @property
    def customer_months(self) -> FloatArray:
        """The length of each interval times the customers who entered it."""
        return self.at_risk * (self.end - self.start)

    def estimate_hazard(self) -> float:
        """Return the departures per customer-month, as a constant hazard fitted by maximum likelihood."""
        from scipy.optimize import brentq

        length = self.end - self.start

        def score(hazard: float) -> float:
            return float(length @ (self.lost / -np.expm1(-hazard * length) - self.at_risk))

        if not self.lost.any():
            return 0.0
        if score(_MAX_MONTHLY_HAZARD) >= 0:
            return _MAX_MONTHLY_HAZARD
        return float(brentq(score, 1e-300, _MAX_MONTHLY_HAZARD))


def pool_tables(tables: Sequence[LifeTable], name: str = "") -> LifeTable:
    """Add up life tables, interval by interval."""
    start, end, at_risk, lost = (
        np.concatenate([getattr(table, field) for table in tables])
        for field in ("start", "end", "at_risk", "lost")
    )
    intervals, place = np.unique(np.column_stack([start, end]), axis=0, return_inverse=True)
    at_risk, lost = (np.bincount(place.ravel(), each).astype(np.float64) for each in (at_risk, lost))
    has_counts = all(each.has_counts for each in tables)
    remaining = sum(each.remaining for each in tables)
    return LifeTable(name, intervals[:, 0], intervals[:, 1], at_risk, lost, has_counts, "", remaining)


def to_annual_churn(monthly_hazard: float) -> float:
    """Return the share of customers who leave within a year at a constant hazard."""
    return -math.expm1(-MONTHS_PER_YEAR * max(monthly_hazard, 0.0))
