"""The span that a list of customers really covers, which a few stray rows must not stretch.

A notice for next year or a mistyped date would otherwise add months in which everybody seems to stay.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from journeysim.calibration.churn.cells import DAYS_PER_MONTH
from journeysim.utils.units import FloatArray

_MAX_MISSING_EVENTS = 10
"""Events expected beyond a day, above which the records cannot reach further if they have none.

If that many are expected, the chance of none is 1 in 22,000.
"""
_EXPECTED_PER_STRAY = 3
"""Further events that must be expected beyond a day for each one that is recorded there."""
_FEW_EVENTS = 5
_STRAY_SHARE, _NOTICE_SHARE = 0.01, 0.05
"""The share of the rows that can be stray, which is higher at the end because customers give notice."""
_NEARBY_SHARE, _MIN_NEARBY_EVENTS = 0.25, 30
"""The events next to an edge that give the rate to expect there."""
_STRAY_TENURE_FACTOR = 2
_EARLY_EXIT_SHARE = 0.25
"""The share of the departures that can fall within a minimum term, through deaths or broken contracts."""
_CLEAR_LEAD = 3.0
"""The lead in log likelihood that makes one explanation of a gap clearly the better: odds of 20 to 1."""
_USUAL_TERM_MONTHS = (6, 12, 24)


@dataclass(frozen=True)
class MinimumTerm:
    """A time after joining in which hardly anybody leaves."""

    months: float
    is_clear: bool  # False if records that begin late would look much the same

    @property
    def is_usual(self) -> bool:
        """Whether contracts often have this length, given that the first departure comes a little later."""
        return any(-0.5 <= self.months - usual <= 1 for usual in _USUAL_TERM_MONTHS)


@dataclass(frozen=True)
class Exposure:
    """The ordinal days between which each row's customers were with the bank; shape (rows,).

    The methods take the day of each row's event, such as leaving, or NaN if it has none.
    """

    begin: FloatArray
    end: FloatArray
    count: FloatArray

    def find_last_day(self, events: FloatArray) -> float:
        """Return the day of the last event that is not stray, or minus infinity without events."""
        edge = self._find_edge(events, _NOTICE_SHARE)
        return float(np.nanmax(events[self.count > 0], initial=-np.inf)) if edge is None else edge

    def find_late_start(self, events: FloatArray, stray_share: float = _STRAY_SHARE) -> float | None:
        """Return the day before which events are clearly missing, if there is one."""
        edge = Exposure(-self.end, -self.begin, self.count)._find_edge(-events, stray_share)
        return None if edge is None else -edge

    def find_minimum_term(self, departures: FloatArray, first_day: float) -> MinimumTerm | None:
        """Return the term that can explain why departures begin only on ``first_day``, if there is one.

        A term also holds back those who join later, whereas missing records also hide old customers' exits.

        Where everybody joined at about the same time, the two look alike, so only about 6, 12 or 24 months
        are read as a term.
        """
        tenures = departures - self.begin
        by_tenure = Exposure(np.zeros_like(self.begin), self.end - self.begin, self.count)
        days = by_tenure.find_late_start(tenures, _EARLY_EXIT_SHARE)
        if days is None or days <= 0:
            return None
        after_term = Exposure(self.begin + days, self.end, self.count)
        if after_term.find_late_start(np.where(tenures >= days, departures, np.nan)) is not None:
            return None
        # A first departure that merely passed for stray must not count against missing records.
        as_gap = max(self._score_split(departures, day) for day in (first_day, np.nanmin(departures)))
        lead = by_tenure._score_split(tenures, days) - as_gap
        return MinimumTerm(days / DAYS_PER_MONTH, lead > _CLEAR_LEAD) if lead > -_CLEAR_LEAD else None

    def _score_split(self, events: FloatArray, day: float) -> float:
        """Return the log likelihood of one rate of events before a day and another from then on."""
        counts = np.array([self.count[events < day].sum(), self.count[events >= day].sum()])
        customer_days = np.diff(self._count_customer_days(np.array([day, self.end.max()])), prepend=0)
        return float(counts @ np.log(counts.clip(1e-9) / customer_days.clip(1)))

    def _find_edge(self, events: FloatArray, stray_share: float) -> float | None:
        """Return the day after which there are far fewer events per customer-day than before, if any."""
        has_event = np.isfinite(events) & (self.count > 0)
        days, place = np.unique(events[has_event], return_inverse=True)
        if not days.size:
            return None
        so_far = np.cumsum(np.bincount(place, self.count[has_event]))
        total, exposure = so_far[-1], self._count_customer_days(days)

        # The lower of two rates allows both for falling churn and for a recent wave of closures.
        nearby = np.minimum(max(_NEARBY_SHARE * total, _MIN_NEARBY_EVENTS), so_far)
        nearby_exposure = exposure - np.interp(so_far - nearby, [0, *so_far], [0, *exposure])
        days_per_event = np.maximum(nearby_exposure / nearby, exposure / so_far)
        later_exposure = self._count_customer_days(self.end.max(keepdims=True)) - exposure
        expected, later = later_exposure / np.maximum(days_per_event, 1e-9), total - so_far

        are_few = later <= min(max(stray_share * total, _FEW_EVENTS), _NEARBY_SHARE * total)
        missing = np.where(are_few, expected - _EXPECTED_PER_STRAY * later, 0)
        return float(days[missing.argmax()]) if missing.max() > _MAX_MISSING_EVENTS else None

    def _count_customer_days(self, days: FloatArray) -> FloatArray:
        """Return the customer-days up to each of some days."""
        edges = np.concatenate([self.begin, np.maximum(self.end, self.begin)])
        changes, place = np.unique(edges, return_inverse=True)
        customers = np.cumsum(np.bincount(place, np.concatenate([self.count, -self.count])))
        return np.asarray(np.interp(days, changes, [0, *np.cumsum(customers[:-1] * np.diff(changes))]))


def find_longest_tenure(tenures: FloatArray, count: FloatArray) -> float:
    """Return the longest tenure apart from a few that far exceed the rest, as placeholders do."""
    order = np.argsort(tenures)
    so_far = np.cumsum(count[order])
    usual = tenures[order][np.searchsorted(so_far, (1 - _STRAY_SHARE) * so_far[-1])]
    return float(tenures[tenures <= _STRAY_TENURE_FACTOR * usual].max())
