"""Worth of customers: cash month by month, and its worth over three years.

Money is in the map's currency. What an option is worth is its difference from the baseline.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from journeysim.market.parameters.behaviour import MoneyRules
from journeysim.market.projection.records import MonthRecord
from journeysim.market.settings import MONTHS_PER_YEAR
from journeysim.units import FloatArray, IntArray

NPV_MONTHS = 36
"""Months over which options are weighed: customers who are kept go on paying after the first year."""
RECENT_MONTHS = 6
"""Last simulated months, which say how an option differs from the baseline."""
_MAX_GROWTH_FACTOR = 4.0
"""How many times as large as lately such a difference becomes at most, where it has hardly begun."""


@dataclass(frozen=True)
class CustomerLedger:
    """Customers and what they do; all of shape (months, segments) but ``people``."""

    # money a year that a customer brings as things are on the baseline; of at least `NPV_MONTHS` months
    margin: FloatArray
    customers: FloatArray  # at the end of each month
    # lost, acquired: within the month
    lost: FloatArray
    acquired: FloatArray
    cases: FloatArray  # served in the month, per case that as many customers usually have
    new_customers: IntArray  # of those who came, who did so because the option says so
    # what a customer buys for each 1 on the baseline, as more or fewer of them are satisfied
    purchase_factor: FloatArray
    people: IntArray  # shape (segments,), customers of all banks

    @classmethod
    def from_records(
        cls,
        months: Sequence[MonthRecord],
        segments: Sequence[str],
        margin: FloatArray,
        baseline_cases: FloatArray,
        new_customers: IntArray,
        purchase_factor: FloatArray,
        people: IntArray,
    ) -> CustomerLedger:
        """Customers and what they did over a horizon; ``baseline_cases`` are served cases of a customer a month."""

        def get_series(metric: str) -> FloatArray:
            return np.array(
                [[month.values["segment", name, metric] for name in segments] for month in months]
            )

        customers = get_series("customers")
        expected = customers * baseline_cases
        served = get_series("served_cases")
        cases = np.divide(served, expected, out=np.ones_like(served), where=expected > 0)
        return cls(
            margin,
            customers,
            get_series("lost"),
            get_series("acquired"),
            cases,
            new_customers,
            purchase_factor,
            people,
        )

    @property
    def _opening_customers(self) -> FloatArray:
        """Customers at the beginning of each month."""
        return self.customers + self.lost - self.acquired

    @property
    def churn_rate(self) -> FloatArray:
        """Part of our customers who leave in each month."""
        return _safe_divide(self.lost, self._opening_customers)

    @property
    def acquisition_rate(self) -> FloatArray:
        """Part of the others' customers who come to us in each month."""
        return _safe_divide(self.acquired, self.people - self._opening_customers)

    def extrapolate(
        self, baseline: CustomerLedger, changed: FloatArray, perceived: FloatArray
    ) -> CustomerLedger:
        """The first `NPV_MONTHS` months; those that were not simulated as `extrapolate_rates` has them.

        Parameters
        ----------
        changed, perceived : shape (months ahead,), how far the branch differs from the baseline's in each month,
            and how far customers go by that when they stay, leave or come.
        """
        simulated = len(self.customers)
        if simulated >= NPV_MONTHS:
            return self._truncate(NPV_MONTHS)
        loss = extrapolate_rates(self.churn_rate, baseline.churn_rate, perceived)
        gain = extrapolate_rates(self.acquisition_rate, baseline.acquisition_rate, perceived)
        cases = extrapolate_rates(self.cases, baseline.cases, changed)
        purchase_factor = extrapolate_rates(self.purchase_factor, baseline.purchase_factor, perceived)
        customers, lost, acquired = [self.customers[-1]], [], []
        for churn_rate, acquisition_rate in zip(np.minimum(loss, 1.0), np.minimum(gain, 1.0), strict=True):
            lost.append(customers[-1] * churn_rate)
            acquired.append((self.people - customers[-1]) * acquisition_rate)
            customers.append(customers[-1] - lost[-1] + acquired[-1])
        return replace(
            self,
            customers=np.vstack([self.customers, customers[1:]]),
            lost=np.vstack([self.lost, lost]),
            acquired=np.vstack([self.acquired, acquired]),
            cases=np.vstack([self.cases, cases]),
            new_customers=np.vstack(
                [self.new_customers, np.zeros((len(lost), self.people.size), dtype=np.int64)]
            ),
            purchase_factor=np.vstack([self.purchase_factor, purchase_factor]),
        )

    def _truncate(self, months: int) -> CustomerLedger:
        parts = ("customers", "lost", "acquired", "cases", "new_customers", "purchase_factor")
        return replace(self, **{name: getattr(self, name)[:months] for name in parts})

    @property
    def _margins(self) -> FloatArray:
        return self.margin[: len(self.customers)]

    def compute_margins(self, rules: MoneyRules) -> FloatArray:
        """Margins of each month, shape (months, segments): part by served cases, the rest by being there."""
        by_cases = 1 - rules.served_share + rules.served_share * self.cases
        return np.asarray(self.customers * by_cases * self.purchase_factor * self._margins / MONTHS_PER_YEAR)

    def compute_retention_cost(self, rules: MoneyRules) -> FloatArray:
        """Cost of keeping customers in each month, shape (months, segments)."""
        return np.asarray(self.customers * rules.retention_share * self._margins / MONTHS_PER_YEAR)

    def compute_acquisition_cost(self, rules: MoneyRules) -> FloatArray:
        """Cost of winning new customers in each month, shape (months, segments)."""
        new = self.acquired + self.new_customers
        return np.asarray(new * rules.acquisition * rules.retention_share * self._margins)

    def compute_cash_flow(self, rules: MoneyRules) -> FloatArray:
        """Margins of each month, shape (months,), less what keeping and winning customers costs."""
        return np.asarray(
            (
                self.compute_margins(rules)
                - self.compute_retention_cost(rules)
                - self.compute_acquisition_cost(rules)
            ).sum(axis=1)
        )


def extrapolate_rates(option: FloatArray, baseline: FloatArray, in_force: FloatArray) -> FloatArray:
    """Monthly rates of an option after the simulated months.

    They are those of the baseline in its last year, and beside them what the option has changed lately, as
    far as that is still in force.

    Parameters
    ----------
    option, baseline : shape (simulated months, ...), rates of the option and of the baseline.
    in_force : shape (months ahead,), how far the option's changes hold in each month, 0..1.

    Returns
    -------
    Shape (months ahead less simulated ones, ...), at least 0.
    """
    return np.maximum(extrapolate_amounts(option, baseline, in_force), 0.0)


def extrapolate_amounts(option: FloatArray, baseline: FloatArray, in_force: FloatArray) -> FloatArray:
    """Return `extrapolate_rates` for amounts that may be negative."""
    simulated = len(option)
    recent, later = in_force[max(simulated - RECENT_MONTHS, 0) : simulated].mean(), in_force[simulated:]
    difference = (option - baseline)[-RECENT_MONTHS:].mean(axis=0)
    known = max(recent, later.max(initial=0.0) / _MAX_GROWTH_FACTOR)
    factor = later / known if known > 0 else np.zeros_like(later)
    baseline_mean = baseline[-MONTHS_PER_YEAR:].mean(axis=0)
    return np.asarray(baseline_mean + np.multiply.outer(factor, difference))


def smooth_perception(changed: FloatArray, awareness_rate: float) -> FloatArray:
    """How far customers go by a change in each month: their visits tell them of it, and that it is over.

    Parameters
    ----------
    changed : shape (months,), how far the change holds, 0..1.
    awareness_rate : part of what is new that people have taken in after a month.
    """
    perceived, by_month = 0.0, []
    for share in changed.tolist():
        perceived += awareness_rate * (share - perceived)
        by_month.append(perceived)
    return np.array(by_month)


def _safe_divide(numerator: FloatArray, denominator: FloatArray) -> FloatArray:
    return np.asarray(np.divide(numerator, denominator, out=np.zeros_like(numerator), where=denominator > 0))


def compute_discount_factors(rules: MoneyRules) -> FloatArray:
    """Today's worth of 1 in each of `NPV_MONTHS` months."""
    month = np.arange(1, NPV_MONTHS + 1)
    return np.asarray((1 + rules.discount) ** (-month / MONTHS_PER_YEAR))
